//! The `solve` engine: numerical solution of a CTMC or semi-Markov chain.
//!
//! 1. `check_exact` quickly rules out an exact chain, if one is required.
//! 2. [`generate()`] builds the chain from the reachable timed states.
//! 3. [`lumping`] lumps equivalent states.
//! 4. [`stationary`] computes the steady state by GTH elimination or Gauss-Seidel iteration.
//! 5. [`transient`] computes means over the horizon by uniformisation, or with [`mixing`] if the
//!    chain mixes early. [`year`] computes the distribution of downtime.
//! 6. [`measures`] evaluates services and tallies.
//! 7. `causes` splits the downtime by root cause and mechanism.
//!
//! Reference: Stewart, *Introduction to the Numerical Solution of Markov Chains* (1994). See also
//! `docs/contributing/algorithms.md`.

pub mod causes;
pub mod chain;
mod diagnosis;
pub mod eliminate;
pub mod generate;
pub mod lumping;
pub mod measures;
pub mod mixing;
mod precheck;
pub mod stationary;
pub mod stop;
pub mod transient;
pub mod year;

pub use chain::Chain;
pub use diagnosis::ChainError;
pub use generate::{GenerateError, Limits, generate};
pub use measures::{ServiceAnswer, TallyAnswer};
pub use precheck::{check_exact, exceeds_limits};
