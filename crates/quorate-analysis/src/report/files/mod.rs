//! What programs read, and how a file takes its place.

pub mod csv;
pub mod json;
pub(crate) mod junit;
#[cfg(feature = "files")]
pub mod lock;

#[cfg(feature = "parquet")]
pub mod parquet;
#[cfg(feature = "files")]
pub mod replace;
pub mod sweep;
pub mod sweep_extras;
pub mod trace;
