//! Lists and line wrapping that all text reports share.

pub use crate::diagnostic::wrap::{WIDTH, display_width, wrapped};
use crate::diagnostic::{Diagnostic, message};
use crate::report::grouping::distinct;
use crate::runner::RunOutcome;

/// Names listed in a sentence before the rest are counted.
const LISTED: usize = 3;

/// The first few items, and the number of the others.
pub(crate) fn listed(items: &[impl serde::Serialize]) -> Diagnostic {
    match items.len().saturating_sub(LISTED) {
        0 | 1 => message("list-whole").value("items", items),
        more => (message("list-cut").value("items", &items[..LISTED])).value("more", more),
    }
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
