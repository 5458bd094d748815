//! The released paths below `quorate::diagnostic`.

pub use quorate_core::diagnostic::{Diagnostic, Language, Severity, Wording};
