//! `--threads`, for commands that have no [`EffortOptions`](super::options::EffortOptions).

use super::Failure;
use clap::Args;

/// The number of worker threads.
#[derive(Clone, Copy, Debug, Args)]
pub(super) struct ThreadOptions {
    /// Worker threads; the result is the same for any number [default: one per core]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..=1024))]
    pub(super) threads: Option<u16>,
}

impl ThreadOptions {
    /// Sets up the worker threads.
    pub(super) fn start(self) -> Result<(), Failure> {
        if let Some(threads) = self.threads {
            rayon::ThreadPoolBuilder::new()
                .num_threads(usize::from(threads))
                .build_global()
                .map_err(|error| format!("cannot start {threads} threads: {error}"))?;
        }
        Ok(())
    }
}
