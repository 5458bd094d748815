//! The paths outside `api` and `automaton` that earlier releases made public.
//!
//! Items are listed by name, so that what an inner crate makes public for its siblings does not
//! become public here. Add nothing: new items belong in `api`.

#![allow(missing_docs)]

pub mod configuration;
pub mod diagnostic;
pub mod engine;
pub mod estimate;
mod lab;
pub mod model;
pub mod protocol;
mod renamed;
mod renderers;
pub mod report;
pub mod runner;
pub mod scenario;
mod settings;
pub mod world;
