//! Experiments on one design: crashing and losing nodes, replaying faults, searching for failures and
//! perturbing settings. Most inject their faults, so their results do not depend on failure rates.
//!
//! Each returns a value. [`failover`] and [`disaster`] become part of the record. The analyses choose
//! among the others, and judge their results.

pub mod after_losses;
pub mod bad_shares;
pub mod capacity_losses;
pub mod choices;
pub mod disaster;
pub mod error;
pub(crate) mod event_loops;
pub mod explain;
pub mod explore;
pub mod failover;
pub mod failure_table;
pub mod false_failovers;
pub mod harm;
pub mod inspect;
pub mod intact;
pub mod load;
pub mod load_latency;
pub mod loss_scope;
pub mod node_loss;
pub mod recorded_outages;
pub mod replay;
pub mod replay_cache;
pub mod scripted;
mod trajectory;
