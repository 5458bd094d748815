//! The shared helpers that these tests need.
// Each test binary uses a part of them.
#![allow(dead_code)]

#[path = "../../../../tests/support/lab.rs"]
pub mod lab;
#[path = "../../../../tests/support/paths.rs"]
pub mod paths;

pub use lab::*;
