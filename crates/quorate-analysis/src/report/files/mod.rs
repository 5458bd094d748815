//! Machine-readable output formats, file locking and atomic writes.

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
#[doc(hidden)]
pub mod version;
