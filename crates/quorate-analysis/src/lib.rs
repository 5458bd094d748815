//! Analyses and renderers.
//!
//! Internal to Quorate: programs use the crate `quorate`.

pub mod analysis;
pub mod report;

use quorate_core::{automaton, data, diagnostic, grouping, scenario, sort};
use quorate_engine::{engine, estimate};
#[cfg(feature = "history")]
use quorate_history::history;
use quorate_model::{model, protocol, world};
use quorate_runner::{experiment, runner};
