//! The shared helpers that these tests need.
// Each test binary uses a part of them.
#![allow(dead_code)]

#[path = "../../../../tests/support/catalogue.rs"]
pub mod catalogue;
#[path = "../../../../tests/support/lab.rs"]
pub mod lab;
#[path = "../../../../tests/support/paths.rs"]
pub mod paths;
#[path = "../../../../tests/support/scenarios.rs"]
pub mod scenarios;
#[path = "../../../../tests/support/tools.rs"]
pub mod tools;

pub use lab::*;

pub fn median(values: &[f64]) -> f64 {
    let mut sorted = values.to_vec();
    sorted.sort_by(f64::total_cmp);
    sorted[sorted.len() / 2]
}
