//! The one-screen answer of a command: verdict, one table, findings, cautions and the next command.
//!
//! Each command builds a [`Summary`] in a file of this folder. Its texts are in
//! `assets/diagnostics/summary-*.toml`.

mod screen;

pub(crate) use super::digits;
pub(crate) use screen::{Summary, SummaryTable, Tone};
