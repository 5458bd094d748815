//! The engines, each working on one replication or one state space.
//!
//! | module | method |
//! | --- | --- |
//! | [`simulate`] | discrete-event Monte Carlo simulation |
//! | [`incidents`] | stratified simulation of incidents |
//! | [`replay`] | discrete-event simulation of a fault script |
//! | [`solve`] | numerical solution of a CTMC or semi-Markov chain |
//! | [`rare`] | importance splitting, and importance sampling with failure biasing |
//! | [`explore`] | explicit-state search for quiescent states and cut sequences |
//!
//! All run the same transition function, [`Model::step`](crate::model::Model::step).
//! `docs/contributing/algorithms.md` gives their assumptions, limits and references.

pub mod backtest;
pub mod branch;
pub mod budget;
pub mod causal_trace;
pub mod causes;
pub mod changes;
pub mod chronicle;
mod clock;
pub mod components;
pub mod critical_path;
mod delays;
mod dependency_faults;
pub mod event_loop;
pub mod event_queue;
pub mod explore;
mod flapping;
pub mod forced_incident;
mod gray_faults;
pub mod importance;
pub mod incidents;
pub mod load;
pub mod loss;
pub mod memo;
mod observation;
pub mod outage_timeline;
pub mod rare;
mod readings;
pub mod record;
pub mod replay;
pub mod replication_lag;
pub mod simulate;
pub mod solve;
pub mod stalled_rounds;
pub mod streams;
pub mod tallies;
#[cfg(test)]
mod testing;
pub mod units;
mod watchdog;
pub mod why;

pub use event_loop::{EventLoop, SimulationError};
