//! Audit rules about the parameters of a scenario: `[[trap]]` in `models/*/metadata.toml`.

use super::Severity;
use crate::data::parameters::{self, Trap};

pub fn severity(trap: &Trap) -> Severity {
    let severity = trap.severity.clone().try_into();
    severity.unwrap_or_else(|error| panic!("rule {}: {error}", trap.code))
}

/// A trap in words, for `audit --explain`.
pub(super) fn describe(code: &str) -> Option<String> {
    let (kind, trap) = parameters::traps().find(|(_, one)| one.code.eq_ignore_ascii_case(code))?;
    Some(format!(
        "{}, {} ({kind}, in a scenario)\n\n{}\nFix: {}\nSource: {}\n\nFor example: {}\n",
        trap.code,
        severity(trap).name(),
        trap.text.en,
        trap.write.en,
        trap.source,
        trap.example.join(", ")
    ))
}
