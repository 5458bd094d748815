//! Helpers of the integration tests. Inner crates include single files with `#[path]`.
// Each test binary uses a part of them.
#![allow(dead_code, unused_imports)]

pub mod cases;
pub mod catalogue;
pub mod elimination;
pub mod lab;
pub mod paths;
pub mod program;
pub mod scenarios;
pub mod shards;
pub mod tools;

pub use lab::*;
