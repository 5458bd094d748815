//! Quorate: how many nines does this cluster really have, and why not more?
//!
//! A simulator and capacity-planning model for high-availability clusters.
//!
//! * [`api`] is the library: load a [`Design`](api::Design) and ask questions about it. The
//!   command line, the Python package and the lab all go through it.
//! * [`automaton`] is the toolkit for modelling another system.
//!
//! All other modules are internal and hidden here. Paths that an earlier release made public keep
//! working. `docs/contributing/architecture.md` has the code map.
//!
//! | feature | adds | default |
//! | --- | --- | --- |
//! | `threads` | parallel replications | yes |
//! | `files` | reading and writing files | yes |
//! | `pictures` | figures as PNG and SVG | yes |
//! | `studies` | sweeps and studies in a folder | yes |
//! | `terminal` | the command line | yes |
//! | `parquet` | Parquet export of studies | no |
//!
//! Without any feature the library builds for WebAssembly.

#![warn(missing_docs)]

pub mod api;
#[cfg(feature = "terminal")]
#[doc(hidden)]
pub mod cli;
// Leaving it out of the unit-test build proves that the crate itself uses no old path.
#[cfg(not(test))]
mod compat;
#[doc(hidden)]
pub mod lab;
mod render;
#[cfg(feature = "studies")]
#[doc(hidden)]
pub mod study;

#[cfg(not(test))]
#[doc(hidden)]
pub use compat::{
    configuration, diagnostic, engine, estimate, model, protocol, report, runner, scenario, world,
};
#[doc(inline)]
pub use quorate_core::{automaton, signals, variables};

/// Compiles the examples of the protocol tutorial.
#[cfg(doctest)]
#[doc = include_str!("../docs/contributing/first-protocol.md")]
mod first_protocol {}

/// The examples on the page about the library run.
#[cfg(doctest)]
#[doc = include_str!("../docs/reference/library.md")]
mod library_page {}
