//! A Markdown table, for documents.

use crate::report::escape::markdown_cell;
use crate::report::numbers;
use crate::report::text::data_loss;
use crate::runner::RunOutcome;
use std::fmt::Write;

/// One row for each design and service; below, one for each system that has lost writes.
pub fn designs(designs: &[RunOutcome]) -> String {
    let mut text = String::from(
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
                numbers::quantiles(service.failover_s.as_ref()),
            ];
            row(&mut text, design, name, &cells);
        }
    }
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
        text += "\n| design | system | losses of writes per year | lost per year | RPO p50, p99 | RTO p50, p99 |\n\
                 | --- | --- | --- | --- | --- | --- |\n";
    }
    text + &losses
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
