//! Runs the engines on a scenario.
//!
//! Models and engines are generic over the width of node sets, and generic code is compiled in the
//! crate that calls it. This crate makes those calls, so the engines are compiled once, with
//! optimisation. Its functions take a scenario and return plain data.
//!
//! Internal to Quorate: programs use the crate `quorate`.

pub mod experiment;
pub mod runner;
pub mod sandbox;

use quorate_core::{automaton, data, diagnostic, grouping, scenario, sort};
use quorate_engine::{engine, estimate};
use quorate_model::{model, protocol, world};
