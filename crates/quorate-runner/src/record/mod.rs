//! The *record*: the result of evaluating a design, a [`RunOutcome`]. It is plain data: reading it
//! simulates nothing.
//!
//! Only this module changes a record, and always by taking one and returning another:
//!
//! 1. An engine simulates or solves the design with each uncertain input at its central value, and
//!    builds the record of that run.
//! 2. `refinement` replaces imprecise means by better ones from other engines.
//! 3. `assembly` adds the sentence on each service's largest cause of downtime, the forecasts (the
//!    means over the uncertain inputs), and the results of experiments such as injected crashes. It
//!    comes after step 2, because better means can change which cause is the largest.
//! 4. `selection` and [`main_service`] derive the records that a command shows, such as one with fewer
//!    services. `stored` fills in what a record lacks that was read from a file.

pub(crate) mod approximation_error;
pub(crate) mod assembly;
pub mod breakdown;
pub mod causes;
pub mod crash_outages;
pub mod data_loss;
mod expected;
pub mod failover;
pub mod forecasts;
pub mod incident_means;
pub mod incident_sample;
pub mod latency;
mod load;
pub mod loss_sizes;
pub mod main_cause;
pub mod main_service;
pub mod method;
pub mod months;
pub mod node_losses;
pub mod paired;
pub mod precision;
pub mod recovery;
pub(crate) mod refinement;
pub mod requests;
pub mod risks;
mod run;
mod selection;
mod service;
pub mod stored;
pub mod target;

pub use causes::CauseShare;
pub use load::{DemandOutcome, NodeLoad, NodesOutcome, Utilisation};
pub(crate) use run::worst_relative_error;
pub use run::{
    EngineKind, ReplicationRow, RoundsOutcome, RunOutcome, SCHEMA, TallyLevel, TallyMean,
    marks_static_model,
};
pub(crate) use service::unknown_share;
pub use service::{NodesDown, PlannedOutcome, ServiceOutcome, YearOutcome};
