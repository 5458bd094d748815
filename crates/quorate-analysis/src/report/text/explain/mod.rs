//! An [`Explanation`] as CSV.

pub mod outage;
pub(crate) mod uncertainty;

use crate::analysis::explain::Explanation;
use crate::estimate::Estimate;
use crate::report::escape::csv_cell;
use std::fmt::Write;

/// One row for each importance measure, elasticity and option, and three for each risk.
pub fn csv(explanation: &Explanation) -> String {
    let mut text = String::from("kind,name,estimate,low,high\n");
    let mut row = |kind: &str, name: &str, e: &Estimate| {
        let _ = writeln!(text, "{kind},{name},{},{},{}", e.estimate, e.low, e.high);
    };
    for one in &explanation.importance {
        row("fussell_vesely", &one.component, &one.fussell_vesely);
        row("birnbaum", &one.component, &one.birnbaum);
    }
    for one in &explanation.sensitivity {
        row("elasticity", &one.parameter, &one.elasticity);
    }
    for one in &explanation.flips {
        row(
            "flip_minutes_per_year",
            &one.parameter,
            &one.minutes_per_year,
        );
    }
    for one in &explanation.risks {
        let (cause, downtime) = (csv_cell(&one.cause), &one.downtime_s_per_year);
        let cause = format!("\"{}\"", cause.replace('"', "\"\""));
        let per_year = Estimate::exact(one.per_year, downtime.confidence);
        row("risk_per_year", &cause, &per_year);
        row(
            "risk_downtime_s_each",
            &cause,
            &downtime.scaled(1.0 / one.per_year),
        );
        row("risk_downtime_s_per_year", &cause, downtime);
    }
    text
}
