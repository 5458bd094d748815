//! An error means that the daemon refuses the file. That is not certain of a file that is filled in
//! before use, or that was read only in part.

use super::rules::BROKEN;
use super::{Finding, Severity, context};
use crate::configuration::ansible::UNKNOWN;
use crate::configuration::secret::has_secret;
use crate::configuration::syntax::placeholders::is_placeholder;
use crate::configuration::syntax::shape::contains_any;
use std::collections::{BTreeMap, BTreeSet};

/// Whether a condition names a setting whose value a rendered template left unknown.
pub(super) fn lacks_value(text: &str, condition: &str) -> bool {
    let unknown = text
        .lines()
        .filter(|line| line.contains(UNKNOWN) && !has_secret(line));
    let mut keys = unknown.filter_map(|line| line.trim().split([' ', '\t', '=', ':']).next());
    text.contains(UNKNOWN)
        && keys
            .any(|key| !key.starts_with(['#', '!', ';']) && condition.contains(&context::key(key)))
}

fn is_template(text: &str) -> bool {
    if text.trim_start().starts_with('<') {
        return contains_any(text, &["{{", "{%", "<%", "${"]);
    }
    // `NODE_ID` as a value is left for `sed`.
    let is_blank = |word: &str| word.contains('_') && !word.contains(char::is_lowercase);
    let mut lines = text.lines().filter_map(|line| line.split('#').next());
    lines.any(|line| {
        is_placeholder(line)
            || line.trim_start().starts_with(".if ")
            || line.split_whitespace().skip(1).any(is_blank)
    })
}

/// Turns the errors that are not certain into warnings.
pub(super) fn demote_uncertain(findings: &mut [Finding]) {
    // No daemon reads a file such as `config.yml.in`, so its syntax may differ.
    for one in findings.iter_mut().filter(|one| one.code == BROKEN) {
        let source = &one.place.source;
        if source.path.ends_with(".in") && is_template(&source.text) {
            one.severity = Severity::Note;
        }
    }
    let broken = findings.iter().filter(|one| one.code == BROKEN);
    let broken = BTreeSet::from_iter(broken.map(|one| one.place.source.path.clone()));
    let mut templates = BTreeMap::new();
    for one in findings
        .iter_mut()
        .filter(|one| one.severity == Severity::Error)
    {
        let source = &one.place.source;
        let known = templates.entry(source.path.clone());
        let is_misread = one.code != BROKEN && broken.contains(&source.path);
        if is_misread || *known.or_insert_with(|| is_template(&source.text)) {
            one.severity = Severity::Warning;
        }
    }
}
