//! Import and audit of the configuration files of real daemons.
//!
//! Internal to Quorate: programs use the crate `quorate`.

#![allow(clippy::match_bool)]

pub mod configuration;
pub mod data;

use quorate_core::{diagnostic, grouping, scenario, sort};
