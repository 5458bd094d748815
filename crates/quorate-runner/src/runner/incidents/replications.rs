//! Means and intervals over the replications of incident sampling.

use crate::engine::incidents::{IncidentTotals, Losses, StratumTotals};
use crate::estimate::{Estimate, Moments, weighted_total};
use crate::runner::RunConfig;
use crate::runner::data_loss::LostWrites;
use std::collections::BTreeMap;

/// The replications of one design.
#[derive(Clone, Copy)]
pub(super) struct Replications<'a> {
    pub all: &'a [IncidentTotals],
    pub config: &'a RunConfig,
}

impl Replications<'_> {
    pub fn strata(&self) -> impl Iterator<Item = &StratumTotals> {
        self.all.iter().flat_map(|one| &one.strata)
    }

    pub fn totals(&self, measure: &dyn Fn(&StratumTotals) -> f64) -> impl Iterator<Item = f64> {
        (self.all.iter()).map(move |one| one.strata.iter().map(measure).sum())
    }

    /// A measure in each replication, for the strata that have any of it.
    pub fn by_stratum(
        &self,
        measure: &dyn Fn(&StratumTotals) -> f64,
    ) -> BTreeMap<String, Vec<f64>> {
        let mut all: BTreeMap<String, Vec<f64>> = BTreeMap::new();
        for (replication, totals) in self.all.iter().enumerate() {
            for one in totals.strata.iter().filter(|one| measure(one) > 0.0) {
                let values = all.entry(one.name.clone()).or_default();
                values.resize(self.all.len(), 0.0);
                values[replication] = measure(one);
            }
        }
        all
    }

    pub fn largest(&self, of: impl Fn(&StratumTotals) -> f64) -> f64 {
        self.strata().map(of).fold(0.0, f64::max)
    }

    /// The mean per year of a sum over strata, to which one incident adds at most `largest`.
    pub fn per_year(&self, measure: &dyn Fn(&StratumTotals) -> f64, largest: f64) -> Estimate {
        let mut totals = Moments::new();
        self.totals(measure).for_each(|total| totals.push(total));
        // No incident adds more than its stratum does.
        let bound = Some(self.largest(measure)).filter(|bound| *bound > 0.0);
        let largest = bound.map_or(largest, |bound| bound.min(largest));
        let total = weighted_total(&totals, largest, self.config.confidence);
        total.scaled(1.0 / self.config.horizon.years())
    }

    /// The relative half width of a service's downtime; zero if there was none.
    pub fn relative_error(&self, service: usize) -> f64 {
        let largest_s = self.largest(|one| one.failed[service].largest);
        let downtime = self.per_year(&|one| one.services[service].down_s, largest_s);
        match downtime.estimate > 0.0 {
            true => downtime.relative_half_width(),
            false => 0.0,
        }
    }

    pub fn lost_writes(&self, systems: &[usize]) -> LostWrites {
        let sum = |one: &StratumTotals, of: fn(&Losses) -> f64| -> f64 {
            systems.iter().map(|system| of(&one.losses[*system])).sum()
        };
        let events = self.largest(|one| one.lost_events.largest);
        let seconds = self.largest(|one| one.lost_seconds.largest);
        LostWrites {
            data_loss_events: self.per_year(&|one| sum(one, |lost| lost.events), events),
            lost_seconds: self.per_year(&|one| sum(one, |lost| lost.seconds), seconds),
        }
    }
}
