//! The environment, the protocols, and the transition function that composes them.
//!
//! Internal to Quorate: programs use the crate `quorate`.

pub mod model;
pub mod protocol;
pub mod world;

use quorate_core::{automaton, data, grouping, scenario, sort};
