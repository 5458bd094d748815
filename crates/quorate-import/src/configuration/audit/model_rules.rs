//! The rules that are decided by the model of a cluster, not by its lines.

use super::Severity;

pub struct ModelRule {
    pub code: &'static str,
    pub severity: Severity,
    pub text: &'static str,
}

pub(super) const SOURCE: &str = "the model of the cluster (docs/reference/audit.md)";
pub const ALL: [&ModelRule; 4] = [&MACHINE, &PROCESS, &PATH, &AVAILABILITY];

pub const MACHINE: ModelRule = ModelRule {
    code: "Q9001",
    severity: Severity::Warning,
    text: "a machine is a single point of failure: after its crash a service is still down at the recovery deadline",
};
pub const PROCESS: ModelRule = ModelRule {
    code: "Q9002",
    severity: Severity::Warning,
    text: "no failover follows when a process fails and does not restart, although its machine is redundant",
};
pub const PATH: ModelRule = ModelRule {
    code: "Q9003",
    severity: Severity::Note,
    text: "no failover follows when one network path fails, although the machines at its ends are redundant",
};
pub const AVAILABILITY: ModelRule = ModelRule {
    code: "Q9004",
    severity: Severity::Warning,
    text: "a service is available less than 99% of the time, or is down without any fault",
};

/// A rule in words, for `audit --explain`.
pub(super) fn describe(code: &str) -> Option<String> {
    let rule = ALL
        .iter()
        .find(|rule| rule.code.eq_ignore_ascii_case(code))?;
    Some(format!(
        "{}, {}\n\n{}\nSource: {SOURCE}\n\nFor the fault scripts, import the cluster and run: quorate explore SCENARIO\n",
        rule.code,
        rule.severity.name(),
        rule.text
    ))
}
