//! Parallel runs, analyses, outage records and renderers.
//!
//! Internal to Quorate: programs use the crate `quorate`.

#[cfg(feature = "history")]
pub mod history;
pub mod report;
pub mod runner;

use quorate_core::{automaton, data, diagnostic, scenario};
use quorate_engine::{engine, estimate};
use quorate_model::{model, protocol, world};
