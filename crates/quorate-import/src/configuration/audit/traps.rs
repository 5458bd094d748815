//! Audit rules about the parameters of a scenario: `[[trap]]` in `models/*/metadata.toml`.

use super::{Evidence, Rules, Severity};
use crate::data::parameters::{self, Trap};
use crate::diagnostic::Language;

pub fn severity(trap: &Trap) -> Severity {
    let severity = trap.severity.clone().try_into();
    severity.unwrap_or_else(|error| panic!("rule {}: {error}", trap.code))
}

/// What a trap says, as certainly as its evidence allows.
pub fn text(trap: &Trap, language: Language) -> String {
    let evidence = Evidence::of(&trap.source, None);
    match (language, evidence) {
        (Language::Korean, Evidence::Reasoned(_)) => format!("추정: {}", trap.text.ko),
        (Language::Korean, _) => trap.text.ko.clone(),
        _ => evidence.qualify(&trap.text.en),
    }
}

/// A trap in words, for `audit --explain`.
pub(super) fn describe(code: &str, rules: &Rules) -> Option<String> {
    let (kind, trap) = parameters::traps().find(|(_, one)| one.code.eq_ignore_ascii_case(code))?;
    Some(format!(
        "{}, {} ({kind}, in a scenario)\n\n{}\nFix: {}\n{}\n\nFor example: {}\n",
        trap.code,
        severity(trap).name(),
        text(trap, Language::English),
        trap.write.en,
        rules.basis(&trap.code, &trap.source),
        trap.example.join(", ")
    ))
}
