//! Tables and sentences: one file for each command, and the formatting that they share.

pub mod advise;
pub mod assumptions;
#[cfg(feature = "history")]
#[cfg_attr(not(feature = "terminal"), allow(dead_code))]
pub mod backtest;
pub mod capacity;
pub mod claims;
mod comparison;
mod crashes;
pub mod decision;
pub mod details;
mod disaster;
pub mod explain;
pub mod explore;
pub mod fact;
#[cfg(feature = "history")]
pub mod fit;
#[cfg(feature = "history")]
#[cfg_attr(not(feature = "terminal"), allow(dead_code))]
pub mod fit_demand;
#[cfg_attr(not(feature = "terminal"), allow(dead_code))]
pub mod forecast;
pub mod gate;
pub mod harm;
pub mod inputs;
pub mod layout;
pub mod load;
#[cfg_attr(not(feature = "terminal"), allow(dead_code))]
mod lost_writes;
#[cfg(feature = "history")]
pub mod measured;
pub mod numbers;
pub mod plan;
pub mod protocols;
pub(crate) mod recovery;
pub mod replay;
pub mod replay_load;
pub(crate) mod risks;
pub mod slo;
pub mod solve_for;
pub mod summary;
#[cfg(feature = "studies")]
pub mod survey;
pub mod sweep;
pub mod target;
pub mod verify;
