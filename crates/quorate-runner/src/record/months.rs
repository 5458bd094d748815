//! Downtime per calendar month and year of simulated time, for service level objectives.
//!
//! See docs/contributing/algorithms.md#measures.

use quorate_core::automaton::Nanos;
use quorate_engine::engine::record::{MONTHS, ServiceRecord};

/// At most this many single months are kept for the distributions of monthly and yearly downtime.
/// That is over 300,000 years.
const MAX_MONTHS: usize = 4_000_000;

/// Downtime and outages of each simulated month.
#[derive(Clone, Debug, Default)]
pub struct Months {
    /// The assumed length of an unobserved outage, in seconds: the slowest repair.
    #[doc(hidden)]
    pub unseen_s: f64,
    /// Months in one replication.
    #[doc(hidden)]
    pub in_replication: usize,
    /// Seconds not up in each month, replication by replication.
    pub(crate) down_s: Vec<f64>,
    /// Outages that began in each year, replication by replication.
    #[doc(hidden)]
    pub outages: Vec<u32>,
}

impl Months {
    /// Adds the months of one replication.
    #[doc(hidden)]
    pub fn add(&mut self, record: &ServiceRecord) {
        self.in_replication = record.month_ns.len();
        self.down_s
            .extend(record.month_ns.iter().map(|down| Nanos(*down).seconds()));
        let first = self.outages.len();
        let years = record.month_ns.len().div_ceil(MONTHS);
        self.outages.resize(first + years, 0);
        for month in &record.outage_months {
            let year = (*month as usize / MONTHS).min(years - 1);
            self.outages[first + year] += 1;
        }
    }

    /// Adds the months of one replication, as seconds of full outage that fail as many requests.
    pub(crate) fn add_failed(&mut self, failed: &[f64], requests_per_s: f64) {
        self.in_replication = failed.len();
        let seconds = |failed: &f64| {
            if *failed > 0.0 {
                failed / requests_per_s
            } else {
                0.0
            }
        };
        self.down_s.extend(failed.iter().map(seconds));
    }

    /// Whether another replication may be added.
    pub(crate) fn has_room(&self) -> bool {
        self.down_s.len() < MAX_MONTHS
    }

    /// Sets the assumed length of an unobserved outage.
    pub(crate) fn with_unseen(self, unseen_s: f64) -> Months {
        Months { unseen_s, ..self }
    }

    #[doc(hidden)]
    pub fn replications(&self) -> impl Iterator<Item = &[f64]> {
        self.down_s.chunks(self.in_replication.max(1))
    }

    /// Seconds not up in each whole year.
    #[doc(hidden)]
    pub fn yearly_downtime_s(&self) -> Vec<f64> {
        self.replications()
            .flat_map(|months| months.as_chunks::<MONTHS>().0)
            .map(|year| year.iter().sum())
            .collect()
    }
}
