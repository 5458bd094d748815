//! Failed requests of one demand by calendar month. See `docs/contributing/algorithms.md`.

/// Attributes failures to the month in which the requests arrived. A backlog may fail months
/// after it has built up, and would otherwise spend the error budget of one month only.
#[derive(Clone, Debug, Default)]
pub(super) struct MonthlyFailures {
    /// Cumulative failures at the end of each month.
    totals: Vec<f64>,
    /// The backlog at the end of each month since it was last empty.
    queued: Vec<f64>,
}

impl MonthlyFailures {
    pub fn clear(&mut self) {
        self.totals.clear();
        self.queued.clear();
    }

    /// Ends a month with the cumulative failures and the backlog.
    pub fn end_month(&mut self, failed: f64, backlog: f64) {
        self.totals.push(failed);
        if backlog > 0.0 {
            self.queued.push(backlog);
        } else {
            self.queued.clear();
        }
    }

    /// Records that the backlog was served.
    pub fn backlog_drained(&mut self) {
        self.queued.clear();
    }

    /// Empties the backlog, of which `requests` fail.
    pub fn backlog_failed(&mut self, mut requests: f64) {
        for (total, queued) in self.totals.iter_mut().rev().zip(self.queued.iter().rev()) {
            requests = requests.min(*queued);
            *total += requests;
        }
        self.queued.clear();
    }

    /// Failed requests in each month.
    pub fn counts(&self) -> Vec<f64> {
        let before = std::iter::once(&0.0).chain(&self.totals);
        let months = self.totals.iter().zip(before);
        months
            .map(|(now, before)| (now - before).max(0.0))
            .collect()
    }
}
