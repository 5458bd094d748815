//! Statistics of the pilot run that tunes the splitting levels. See `docs/contributing/algorithms.md`.

/// Statistics of one level.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Counts {
    /// Trajectories that reached this level from a greater distance.
    pub arrivals: u64,
    /// Sum over all windows of the probability that an awaited event occurs.
    pub probability: f64,
    /// Number of windows.
    pub windows: u64,
    /// Clones made at this level.
    pub clones: u64,
    /// Clones that got closer to an outage.
    pub successes: u64,
    /// Completed sojourns at this level.
    pub departures: u64,
    /// Their total duration in seconds.
    pub sojourn_s: f64,
}

/// A pilot run in progress.
#[derive(Clone, Debug, Default)]
pub(super) struct Pilot {
    counts: Vec<Counts>,
}

impl Pilot {
    /// The statistics of a level.
    pub fn at(&mut self, distance: u32) -> &mut Counts {
        let index = distance as usize;
        if self.counts.len() <= index {
            self.counts.resize(index + 1, Counts::default());
        }
        &mut self.counts[index]
    }

    pub fn counts(&self) -> &[Counts] {
        &self.counts
    }
}
