//! State-space generation, shared by `solve`, `explore` and `rare`.
//!
//! A timed state ([`TimedState`], a `situation` in the code) is a model state together with its
//! armed timers, which is all that determines the future. The successor generator
//! ([`SuccessorGenerator`]) runs the transition function for every combination of random choices
//! and returns each successor with its probability.
//!
//! Delays take one of two forms ([`waiting`]). Long ones, such as failures and repairs, are
//! phase-type distributions; the code calls their phases *stages*. Short ones, such as timeouts,
//! are *clocks* that keep their exact remaining time, so that they expire in the right order. A
//! random timer offset (`Phases` in the code) is discretised into a few equally likely points.
//!
//! Reference: Baier and Katoen, *Principles of Model Checking* (2008). See also `docs/contributing/algorithms.md`.

pub mod cuts;
pub mod distance;
mod driver;
pub mod hash;
mod sampling;
mod successor;
mod successor_set;
mod symmetry;
mod timed_state;
pub mod waiting;

pub use cuts::{CutLimits, Cuts, cuts, searcher};
pub use distance::{Distance, Event};
pub use driver::uniform;
pub use driver::{Phases, SuccessorGenerator};
pub use successor::{Overflow, Successor};
pub use symmetry::Symmetry;
pub use timed_state::{Pending, TimedState, Wait};
pub use waiting::{Fit, Treatment, Waiting};
