//! Analyses, outage records and renderers.
//!
//! Internal to Quorate: programs use the crate `quorate`.

pub mod analysis;
#[cfg(feature = "history")]
pub mod history;
pub mod report;

use quorate_core::{automaton, data, diagnostic, scenario, sort};
use quorate_engine::{engine, estimate};
use quorate_model::{model, protocol, world};
use quorate_runner::{experiment, runner};
