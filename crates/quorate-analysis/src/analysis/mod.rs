//! Analyses that go beyond a single run: each simulates or solves many variants of a scenario. See
//! `docs/contributing/algorithms.md`.

pub mod advise;
pub mod arguments;
pub mod assumptions;
#[cfg(feature = "history")]
pub mod backtest;
pub mod capacity;
pub mod claims;
pub mod comparison;
pub mod decision;
pub mod demand_sizes;
pub mod examination;
pub mod explain;
pub mod explore;
pub mod figures;
#[cfg(feature = "history")]
pub mod fit;
#[cfg(feature = "history")]
pub mod fit_demand;
pub mod gate;
pub mod latency_target;
pub mod load;
pub mod meaning;
#[cfg(feature = "history")]
pub mod measured;
pub(crate) mod modification;
pub(crate) mod numeric;
pub mod objective;
pub mod plan;
pub mod planning_year;
pub mod protocols;
pub mod replay;
mod sizing;
pub mod slo;
pub mod solve_for;
pub mod spread;
pub mod stated_goals;
pub mod uncertain;
pub mod verify;
