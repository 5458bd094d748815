//! Lists and line wrapping that all text reports share.

pub use quorate_core::diagnostic::wrap::{WIDTH, display_width, wrapped, wrapped_to};
use quorate_core::diagnostic::{Diagnostic, message};
use quorate_core::grouping::distinct;
use quorate_runner::record::RunOutcome;

/// The cell of a figure that does not exist.
pub(crate) const NONE: &str = "-";
/// Names listed in a sentence before the rest are counted.
const LISTED: usize = 3;

/// The first few items, and the number of the others.
pub(crate) fn listed(items: &[impl serde::Serialize]) -> Diagnostic {
    // A single further item is no longer than its count.
    let has_one_more = items.len() == LISTED + 1;
    first_items(items, LISTED + usize::from(has_one_more))
}

/// The first `count` items, and the number of the others.
pub fn first_items(items: &[impl serde::Serialize], count: usize) -> Diagnostic {
    match items.len().saturating_sub(count) {
        0 => message("list-whole").value("items", items),
        more => message("list-cut")
            .value("items", &items[..count])
            .value("more", more),
    }
}

/// A message with its `count`, unless that is zero.
pub fn if_any(text: Diagnostic, count: usize) -> Option<Diagnostic> {
    (count > 0).then(|| text.value("count", count))
}

/// The name of a variant in JSON.
pub(crate) fn identifier(variant: &impl serde::Serialize) -> String {
    let value = serde_json::to_value(variant).unwrap_or_default();
    value.as_str().unwrap_or_default().to_owned()
}

/// Wraps lines at the table width, and indents the continuations.
pub fn folded(text: &str) -> String {
    text.lines()
        .map(|line| wrapped(line, 0, 2) + "\n")
        .collect()
}

/// All service names in the order in which they first appear.
pub(in crate::report) fn all_services(designs: &[RunOutcome]) -> Vec<&str> {
    let services = designs.iter().flat_map(|design| &design.services);
    distinct(services.map(|(name, _)| name.as_str()))
}
