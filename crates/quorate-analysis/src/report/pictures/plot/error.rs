//! The errors of drawing and writing charts.

use std::io;
use std::path::PathBuf;

/// A failure to draw or write a chart.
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
        /// The underlying I/O error.
        source: io::Error,
    },
}
