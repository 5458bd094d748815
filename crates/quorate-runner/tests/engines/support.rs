//! The shared helpers that these tests need.
// Each test binary uses a part of them.
#![allow(dead_code, unused_imports)]

#[path = "../../../../tests/support/cases.rs"]
pub mod cases;
#[path = "../../../../tests/support/catalogue.rs"]
pub mod catalogue;
#[path = "../../../../tests/support/elimination.rs"]
pub mod elimination;
#[path = "../../../../tests/support/lab.rs"]
pub mod lab;
#[path = "../../../../tests/support/paths.rs"]
pub mod paths;
#[path = "../../../../tests/support/scenarios.rs"]
pub mod scenarios;

pub use lab::*;
