//! Stratified simulation of incidents.
//!
//! A cluster is *healthy* while its services are up and only background timers run: times to
//! failure, and schedules. An *incident* lasts from the event that ends a healthy period to the
//! next healthy state, so all downtime lies in incidents. One replication works in three steps:
//!
//! 1. A plain simulation of the horizon supplies healthy start states, and the expected number of
//!    incidents that each source of events initiates in them. It also counts the requests that fail
//!    outside incidents.
//! 2. Incidents of each source are simulated along their *usual course*: without a second fault, and
//!    without the unlikely branch of a choice, such as a failed failover. Their weight includes the
//!    probability of that course.
//! 3. Some of these are replayed up to a random point, where a second fault or an unlikely branch
//!    is forced. Third and later faults are forced in the same way.
//!
//! A course that meets a fault by chance counts as zero, because the forced ones stand for it. So the
//! weighted totals have the expectation of plain simulation, for any numbers of samples.
//! Replications are independent.
//!
//! A *brief* fault, such as a pause of seconds, is forced only soon after another event, where it can
//! race with a failover. At other times it is left to chance, and does not end the course. Otherwise it
//! would move an outage of hours, which it does not change, into a stratum with few samples.
//!
//! Incidents can also draw the uncertain [`inputs`] of a design.
//!
//! See `docs/contributing/algorithms.md`.

mod allocation;
mod background;
mod classify;
mod driver;
mod incident;
mod inputs;
mod later_faults;
mod losses;
mod pilot;
mod prolongation;
mod record;
mod requests;
mod sampler;
mod selection;
mod starts;
mod timers;
mod totals;
mod trajectory;
mod variates;
mod victims;

pub use allocation::Allocation;
pub use classify::{Classified, Classifier};
pub use inputs::{Base, IncidentInputs, Power, Scaling, ScalingId};
pub use losses::Losses;
pub use record::{Harm, Incident};
pub use requests::BadRequests;
pub use sampler::IncidentSampler;
pub use starts::Initiator;
pub use totals::{Course, IncidentTotals, Spread, Stratum, StratumTotals};
