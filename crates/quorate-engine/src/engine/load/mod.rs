//! Load model: waiting times, failed requests and node utilisation.
//!
//! | file | content |
//! | --- | --- |
//! | `tier` | steady-state queues of one tier |
//! | `steady` | all demands in one cluster state at one demand level, with retries |
//! | `flow` | the same for a single demand with one tier |
//! | `latency` | the distribution of its response time |
//! | `dynamics` | queues through time, where overload can sustain itself |
//! | `recovery` | the demand below which an overload ends by itself |
//! | `chart` | daily profile of one cluster state |
//! | `recorder` | integration over one replication, with fluid backlogs |
//! | `monthly` | failed requests by calendar month |
//! | `served` | served requests by what determines their response time |
//! | `record` | results |
//!
//! Queues are quasi-stationary: they reach their steady state in seconds, while the cluster changes
//! in hours. Only the backlog of an outage or overload is followed through time, as a fluid.
//!
//! Reference: Kleinrock, *Queueing Systems*, vols. 1 and 2 (1975, 1976). See also
//! `docs/contributing/algorithms.md`.

pub mod chart;
pub mod dynamics;
pub mod flow;
pub mod latency;
mod monthly;
pub mod record;
pub mod recorder;
pub mod recovery;
pub mod served;
pub mod steady;
pub(crate) mod tier;
pub(super) mod work;
