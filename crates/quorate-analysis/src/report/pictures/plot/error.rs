//! Why a chart did not reach the disk or the page.

use std::io;
use std::path::PathBuf;

/// Why a chart did not reach the disk or the page.
#[derive(Debug, thiserror::Error)]
pub enum PlotError {
    /// The chart could not be drawn or encoded.
    #[error("cannot draw the chart: {0}")]
    Drawing(String),
    /// A file could not be written.
    #[error("cannot write {}: {source}", path.display())]
    Io {
        /// The file concerned.
        path: PathBuf,
        /// What the operating system said.
        source: io::Error,
    },
}
