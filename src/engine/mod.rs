//! The engines, one replication at a time.
//!
//! [`play`] gives meaning to time and chance: it keeps the agenda, draws the
//! delays and answers the choices. [`simulate`] plays by chance and records
//! what the services did; [`replay`] lets a fault script decide; [`story`] writes down what
//! led to an outage.

pub mod agenda;
pub mod branch;
pub(crate) mod budget;
pub mod causes;
pub mod changes;
mod clock;
pub mod components;
pub mod critical_path;
pub mod explore;
pub mod importance;
pub mod ledger;
pub mod load;
pub mod loss;
pub mod memory;
pub mod play;
mod pulse;
pub mod rare;
mod readings;
pub mod record;
pub mod replay;
pub mod simulate;
pub mod solve;
pub mod story;
pub mod streams;
pub mod tallies;
pub mod units;
pub mod why;

pub use play::{PlayError, Player};
