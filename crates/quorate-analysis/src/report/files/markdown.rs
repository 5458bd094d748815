//! Markdown, for documents: escaped table rows, code blocks, and the table of a run.

use crate::diagnostic::Wording;
use crate::report::escape::markdown_cell;
use crate::report::text::load::requests;
use crate::report::text::numbers;
use crate::report::text::{data_loss, forecast_table, table};
use crate::runner::RunOutcome;
use std::fmt::Write;

/// Text for a terminal, in a fence that is longer than any run of backticks in it.
#[cfg(feature = "terminal")]
pub fn code_block(text: &str) -> String {
    let longest = text.split(|c| c != '`').map(str::len).max().unwrap_or(0);
    let fence = "`".repeat(longest.max(2) + 1);
    format!("{fence}text\n{}\n{fence}\n", text.trim_end())
}

/// One row for each design and service; below, one for each system that has lost writes, and notes.
pub fn designs(designs: &[RunOutcome]) -> String {
    designs_worded(designs, Wording::NEUTRAL)
}

/// [`designs`], with diagnostics in this wording.
pub fn designs_worded(designs: &[RunOutcome], wording: Wording) -> String {
    let mut text = forecast_table::ranges(designs).markdown();
    if !text.is_empty() {
        text += &forecast_table::inputs(designs).markdown();
        text += &format!("{}\n\n", forecast_table::AT_CENTRAL_VALUES);
    }
    text.push_str(
        "| design | service | availability | nines | downtime per year | outages per year | failover p50, p99 |\n\
         | --- | --- | --- | --- | --- | --- | --- |\n",
    );
    for design in designs {
        for (name, service) in &design.services {
            let cells = [
                numbers::availability(&service.unavailability),
                numbers::nines(&service.unavailability),
                numbers::duration(&service.downtime_s_per_year),
                numbers::plain(&service.outages_per_year),
                table::failover(service),
            ];
            row(&mut text, design, name, &cells);
        }
    }
    let requests = requests::markdown(designs);
    let mut losses = String::new();
    for design in designs {
        for (name, found) in design
            .data_loss
            .iter()
            .filter(|(_, found)| found.rpo_s.is_some())
        {
            row(&mut losses, design, name, &data_loss::cells(found));
        }
    }
    if !losses.is_empty() {
        text += "\n| design | system | write loss events per year | total lost per year | RPO p50, p99 | RTO p50, p99 |\n\
                 | --- | --- | --- | --- | --- | --- |\n";
    }
    text += &(requests + &losses);
    for design in designs {
        for remark in table::notes(design, wording) {
            let remark = markdown_cell(&format!("Note, {}: {remark}.", design.scenario));
            let _ = write!(text, "\n{remark}\n");
        }
    }
    text
}

fn row(text: &mut String, design: &RunOutcome, name: &str, cells: &[numbers::TwoLines]) {
    let _ = write!(
        text,
        "| {} | {} |",
        markdown_cell(&design.scenario),
        markdown_cell(name)
    );
    for (value, interval) in cells {
        let _ = match interval.as_str() {
            "" => write!(text, " {value} |"),
            _ => write!(text, " {value} ({interval}) |"),
        };
    }
    text.push('\n');
}
