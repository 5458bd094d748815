//! The answer of a command as one document: a verdict, one table, and labelled facts. The terminal,
//! the report and the lab only lay it out.
//!
//! Each command builds a [`Summary`] in a file of this folder. Its texts are in
//! `assets/diagnostics/summary-*.toml`.

pub mod advise;
mod answer;
#[cfg(feature = "terminal")]
pub mod backtest;
pub mod capacity;
pub mod claim;
#[cfg(feature = "terminal")]
pub mod claims;
pub mod compare;
pub mod design;
#[cfg(feature = "terminal")]
pub mod explain;
#[cfg(feature = "terminal")]
pub mod explore;
#[cfg(feature = "terminal")]
pub mod fit;
#[cfg(feature = "terminal")]
pub mod fit_demand;
#[cfg(feature = "terminal")]
pub mod gate;
mod latency;
pub mod load;
#[cfg(feature = "terminal")]
pub mod loads;
#[cfg(feature = "history")]
pub mod measured;
#[cfg(feature = "terminal")]
pub mod outage;
pub mod plan;
#[cfg(feature = "terminal")]
pub mod replay;
pub mod run;
#[cfg(feature = "terminal")]
pub mod scores;
mod screen;
pub mod slo;
pub mod solve_for;
pub(crate) mod targets;
#[cfg(feature = "terminal")]
pub mod timeline;
#[cfg(feature = "terminal")]
pub mod verify;

pub use super::fact::{Fact, Shown, Topic};
use answer::AssumptionStyle;
pub use answer::{LabelledLine, Parts, Summary, TableTexts};
pub use screen::Screen;
