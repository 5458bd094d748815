//! Service level objectives and their error budgets, as a list and as CSV.

mod lines;

pub use lines::Line;
pub(crate) use lines::all as all_lines;
pub use lines::by_risk;

use crate::analysis::slo::SloReport;
use std::fmt::Write;

/// A row for each service and period, in seconds and shares.
pub fn csv(report: &SloReport) -> String {
    let mut text = String::from(
        "service,target,period,budget_s,breach_probability,breach_low,breach_high,budget_used,\
         p50_s,p95_s,p99_s,measure\n",
    );
    for line in lines::all(report) {
        let name = line.service;
        for (word, period) in line.periods() {
            let breach = &period.breach_probability;
            let _ = writeln!(
                text,
                "{name},{},{word},{},{},{},{},{},{},{},{},{}",
                line.target,
                period.budget_s,
                breach.estimate,
                breach.low,
                breach.high,
                period.budget_used.estimate,
                period.p50_s.estimate,
                period.p95_s.estimate,
                period.p99_s.estimate,
                line.measure
            );
        }
    }
    text
}
