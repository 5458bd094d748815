//! The `explore` engine: explicit-state exploration of node losses and the quiescent states they
//! lead to.
//!
//! Random failures and operators are disabled: only the software reacts, until no clock is left
//! ([`quiescent`]). Timeouts keep their lengths, so they expire in the right order. Timer offsets
//! are tried at a few points in all combinations, or sampled if there are too many. Instantaneous
//! random choices (a failed take-over, the victims of a shock) are enumerated, or sampled if they
//! have hundreds of outcomes.
//!
//! The engine finds what remains of each service after a loss of nodes ([`survive`]), whether it
//! recovers when they return ([`survive::Loss::repaired`]), and its minimal cut sequences
//! ([`cuts`]).
//!
//! Reference: Baier and Katoen, *Principles of Model Checking* (2008). See also `docs/contributing/algorithms.md`.

pub mod cuts;
mod graph;
pub mod quiescent;
pub mod rescue;
pub mod survive;
mod watchdog;
pub mod window;

pub use quiescent::{Act, Explorer, Limits, QuiescentConditions, QuiescentState, QuiescentStates};
pub use watchdog::ExploreError;
