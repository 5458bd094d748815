//! The one-screen answer of a command: verdict, one table, findings, cautions and the next command.
//!
//! Each command builds a [`Summary`] in a file of this folder. Its texts are in
//! `assets/diagnostics/summary-*.toml`.

pub mod advise;
pub mod backtest;
pub mod capacity;
pub mod claim;
pub mod claims;
pub mod compare;
pub mod design;
pub mod explain;
pub mod explore;
pub mod fit;
pub mod fit_demand;
pub mod gate;
mod latency;
pub mod load;
pub mod loads;
pub mod outage;
pub mod plan;
pub mod replay;
pub mod run;
pub mod scores;
mod screen;
pub mod slo;
pub mod solve_for;
mod targets;
pub mod timeline;
pub mod verify;

pub use super::digits;
pub use screen::{Summary, SummaryTable, Tone};
