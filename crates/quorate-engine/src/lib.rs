//! Simulation, rare-event sampling, the Markov solver and statistics.
//!
//! Internal to Quorate: programs use the crate `quorate`.

pub mod engine;
pub mod estimate;

use quorate_core::{automaton, diagnostic, grouping, scenario, sort};
use quorate_model::{model, protocol, world};
