//! Memoisation of the transition function.
//!
//! A step depends only on the state, the timer that fired, which timers are armed, and the random
//! choices. Clusters revisit the same states, so a step is recorded once and then replayed. Results
//! are bit-identical, because the same delays are drawn from the same streams in the same order.
//!
//! `steps` caches whole steps by state, which suits small models. The states of a large design are
//! products of its subsystems' states and rarely repeat, so `calls` caches single automaton calls.
//!
//! Reference: Michie, "Memo functions and machine learning" (1968). See also `docs/contributing/algorithms.md`.

mod calls;
mod digest;
mod effect;
mod steps;
mod table;

pub(super) use calls::{CallCache, Scheduler};
pub use digest::{Fingerprint, digest};
pub use steps::{Outcome, StepCache, StepRecorder};
pub(super) use table::FingerprintTable;
