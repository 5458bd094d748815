//! The classroom: an interactive cluster in which faults are injected by hand, and exercises that
//! ask for a prediction first.
//!
//! [`request::answer`] is the entry point for pages; [`exercise`] and [`answer`] also serve the
//! command line.

pub mod answer;
mod context;
pub(crate) mod course;
mod design;
mod devices;
mod diagnostics;
pub mod exercise;
pub mod failed;
pub(crate) mod key;
pub mod language;
mod loaded;
pub(crate) mod opened;
#[cfg(feature = "terminal")]
pub(crate) mod packed;
mod period;
pub(crate) mod progress;
mod quiz;
mod reply;
pub mod request;
pub mod results;
mod study;
pub mod tell;

/// The released names of a loaded cluster and its source.
pub mod bench {
    pub use super::loaded::{LoadedCluster as Bench, Subject};
}
