//! Results that this crate builds itself, and renderers that need the importer or the manual.
//! All others are in `quorate-analysis`, which an edit to an importer or a page does not rebuild.

#[cfg(feature = "terminal")]
pub(crate) mod asked_measures;
pub(crate) mod audit;
pub(crate) mod audit_details;
#[cfg(feature = "terminal")]
pub(crate) mod audit_summary;
pub(crate) mod check;
#[cfg(feature = "terminal")]
pub(crate) mod check_summary;
#[cfg(feature = "terminal")]
pub(crate) mod import_summary;
pub(crate) mod sarif;
pub(crate) mod schema;
#[cfg(feature = "studies")]
pub(crate) mod study_cost;
#[cfg(feature = "terminal")]
pub(crate) mod sweep_summary;
#[cfg(feature = "studies")]
pub(crate) mod sweep_table;

use quorate_core::diagnostic::{Language, Wording};

/// Diagnostics as the command line shows them: `rel_err` is `--rel-err`.
pub(crate) const FLAGS: Wording = Wording::new(Language::English, |name, value| {
    let flag = format!("--{}", name.replace('_', "-"));
    value.map_or_else(|| flag.clone(), |value| format!("{flag} {value}"))
});
