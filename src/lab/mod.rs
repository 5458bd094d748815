//! The classroom: an interactive cluster in which faults are injected by hand, and exercises that
//! ask for a prediction first.
//!
//! [`request::answer`] is the entry point for pages; [`exercise`] and [`answer`] also serve the
//! command line.

pub mod answer;
pub mod bench;
mod context;
pub(crate) mod course;
mod design;
mod devices;
mod diagnostics;
pub mod exercise;
pub mod failed;
pub(crate) mod key;
pub mod language;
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
