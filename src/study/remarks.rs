//! Diagnostics about the inputs of a sweep or study, such as node placement and ineffective paths.

use super::Host;
use super::points::Points;
use quorate_analysis::report::files::sweep::{Columns, Row};
use quorate_core::automaton::fnv::fnv1a;
use quorate_core::diagnostic::{Diagnostic, Severity};
use quorate_core::scenario::study::axis;
use std::collections::{HashMap, HashSet};

/// The limit on distinct remarks of each severity; further ones are counted.
const MAX_SHOWN: usize = 12;

/// Reports each remark about some points once, warnings first.
pub(super) fn show<'a>(remarks: impl Iterator<Item = &'a [Diagnostic]> + Clone, host: &dyn Host) {
    for severity in [Severity::Warning, Severity::Note] {
        let all = remarks.clone().flatten();
        let mut seen = HashSet::new();
        for diagnostic in all.filter(|note| note.severity == severity) {
            if seen.insert(diagnostic) && seen.len() <= MAX_SHOWN {
                host.tell(diagnostic);
            }
        }
        if seen.len() > MAX_SHOWN {
            let mut more =
                Diagnostic::note("sweep-more-remarks").value("count", seen.len() - MAX_SHOWN);
            more.severity = severity;
            host.tell(&more);
        }
    }
}

/// A hash of the figures in the rows of one point. None where a service was never seen down: equal
/// upper bounds do not show that the designs are equal.
pub(super) fn figures_hash(rows: &[Row], columns: &Columns) -> Option<u64> {
    if rows.iter().any(|row| row.unavailability().estimate == 0.0) {
        return None;
    }
    let measures = columns.measures();
    let estimates = rows
        .iter()
        .flat_map(|row| measures.iter().map(|name| row.found(name)));
    let numbers = estimates.flat_map(|value| [value.estimate, value.low, value.high]);
    let extras = rows.iter().flat_map(|row| row.extra_text().bytes());
    Some(fnv1a(numbers.flat_map(f64::to_le_bytes).chain(extras)))
}

/// Warns of each swept path whose values all give the same figures, whatever the other paths are.
/// `figures` has the hash of each point, in order.
pub(super) fn warn_of_flat_paths(points: &dyn Points, figures: &[u64], host: &dyn Host) {
    for (column, path) in points.paths().iter().enumerate() {
        let mut of_others: HashMap<u64, u64> = HashMap::new();
        let is_flat = figures.iter().enumerate().all(|(index, hash)| {
            let mut others = points.point(index);
            others.remove(column);
            let key = fnv1a(others.join("\n").bytes());
            of_others.entry(key).or_insert(*hash) == hash
        });
        if is_flat && of_others.len() < figures.len() && !axis::is_target(path) {
            host.tell(&Diagnostic::warning("sweep-path-without-effect").value("path", path));
        }
    }
}
