//! Outage records: reading them, and estimating failure and repair rates from them.
//!
//! See docs/reference/history.md. [`demand`] fits measured series of requests with the same readers.

mod clean;
pub mod demand;
mod events;
pub mod files;
pub mod fit;
mod logs;
mod outage;
mod planned;
mod probes;
pub mod read;
mod read_options;
mod samples;
mod selection;
mod spans;
mod table;
pub mod time;

pub use outage::History;
pub(crate) use outage::{Outage, Record, Unobserved};
pub(crate) use probes::Clock;
pub use probes::ProbeLog;
pub use read_options::{ColumnNames, ReadOptions};
pub use samples::SampleOptions;
pub use selection::Condition;
