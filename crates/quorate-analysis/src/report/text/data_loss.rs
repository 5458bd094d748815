//! How much replicated systems lose, and how often.

use crate::estimate::Estimate;
use crate::report::text::layout::{folded, plain_table};
use crate::report::text::numbers;
use crate::runner::RunOutcome;
use crate::runner::data_loss::DataLossOutcome;

/// A row for each system that has lost writes, and a line about the others.
pub fn table(designs: &[RunOutcome]) -> String {
    let mut table = plain_table();
    table.set_header([
        "acknowledged\nwrites lost",
        "events\nper year",
        "total lost\nper year",
        "RPO\np50, p99",
        "RTO\np50, p99",
    ]);
    let (mut whole, mut at_most) = (Vec::new(), 0.0);
    for design in designs {
        let place = match designs.len() {
            1 => String::new(),
            _ => format!(" in {}", design.scenario),
        };
        let mut names = Vec::new();
        for (name, found) in &design.data_loss {
            if found.rpo_s.is_none() {
                names.push(name.as_str());
                at_most = found.per_year.data_loss_events.high.max(at_most);
                continue;
            }
            let cells = cells(found);
            let mut row = vec![format!("{name}{place}")];
            row.extend(cells.map(|(above, below)| format!("{above}\n{below}")));
            table.add_row(row);
        }
        if !names.is_empty() {
            whole.push(format!("{}{place}", names.join(", ")));
        }
    }
    let mut text = if table.is_empty() {
        String::new()
    } else {
        format!("{table}\n")
    };
    if !whole.is_empty() {
        let (names, at_most) = (whole.join("; "), numbers::significant(at_most, 2));
        text += &folded(&format!(
            "No loss of acknowledged writes seen (at most {at_most} a year): {names}."
        ));
    }
    text
}

/// How often, how much in a year, RPO and RTO.
pub fn cells(found: &DataLossOutcome) -> [numbers::TwoLines; 4] {
    [
        numbers::plain(&found.per_year.data_loss_events),
        lost(&found.per_year.lost_seconds),
        numbers::quantiles(found.rpo_s.as_ref()),
        numbers::quantiles(found.rto_s.as_ref()),
    ]
}

/// The interval allows for one loss of hours beside many of milliseconds: then each end has its unit.
fn lost(seconds: &Estimate) -> numbers::TwoLines {
    let (value, interval) = numbers::duration(seconds);
    match seconds.high > 100.0 * seconds.estimate {
        true => (
            value,
            format!(
                "{}..{}",
                numbers::length(seconds.low),
                numbers::length(seconds.high)
            ),
        ),
        false => (value, interval),
    }
}
