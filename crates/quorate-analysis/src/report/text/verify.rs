//! The result of `verify` as CSV.

use crate::analysis::verify::Verification;
use std::fmt::Write;

/// One row for each quantity and engine.
pub fn csv(result: &Verification) -> String {
    let mut text = String::from("of,quantity,engine,estimate,low,high,confidence\n");
    for comparison in &result.comparisons {
        for finding in &comparison.found {
            let value = &finding.value;
            let _ = writeln!(
                text,
                "{},{},{},{},{},{},{}",
                comparison.of,
                comparison.quantity,
                finding.engine,
                value.estimate,
                value.low,
                value.high,
                value.confidence
            );
        }
    }
    text
}
