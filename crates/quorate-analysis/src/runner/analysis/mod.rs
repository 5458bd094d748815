//! Analyses that go beyond a single run: each simulates or solves many variants of a scenario. See
//! `docs/explanation/methods.md`.

pub mod advise;
#[cfg(feature = "history")]
pub mod backtest;
pub mod capacity;
pub(crate) mod choices;
pub mod claims;
pub mod decision;
pub mod demand_sizes;
pub mod error;
pub mod explain;
pub mod explore;
pub mod gate;
pub mod latency_target;
pub mod load;
pub mod load_latency;
pub mod loss_scope;
#[cfg(feature = "history")]
pub mod measured;
pub(crate) mod modification;
pub mod objective;
pub mod part;
pub mod plan;
pub mod planning_year;
pub mod replay;
pub mod scripted;
mod sizing;
pub mod slo;
pub mod solve_for;
pub(crate) mod target;
mod trajectory;
pub mod uncertain;
pub mod verify;
mod weigh;
