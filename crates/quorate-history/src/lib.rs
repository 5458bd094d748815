//! Readers of outage records, probe logs and traffic measurements.
//!
//! Internal to Quorate: programs use the crate `quorate`.

pub mod history;

use quorate_core::{automaton, diagnostic, scenario, sort};
