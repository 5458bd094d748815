//! Means and intervals over the independent replications of incident sampling.
//!
//! An *incident* lasts from a fault until the cluster is healthy again. A *stratum* is a class of
//! incidents that is sampled by itself, such as node crashes that meet a second fault. A replication
//! has the weighted sums of each stratum over the horizon, the period that a run covers. One that came
//! from plain simulation instead has the single stratum [`Stratum::UNDIVIDED`].
//!
//! The intervals are gamma intervals (Fay and Feuer, 1997). Their upper end counts one more incident,
//! as large as the largest weighted one, because a sample may lack a rare large incident.

use crate::estimators::loss_causes::CauseEstimator;
use crate::estimators::loss_sizes::{SizeEstimator, StoreSample};
use crate::execution::RunConfig;
use crate::record::data_loss::LostWrites;
use crate::record::loss_sizes::LossSizes;
use quorate_core::scenario::Scenario;
use quorate_engine::engine::incidents::{
    BadRequests, Course, IncidentTotals, Losses, Stratum, StratumTotals,
};
use quorate_engine::engine::rare::ServiceTotals;
use quorate_engine::estimate::{Estimate, Moments, SizeHistogram, weighted_total};
use quorate_model::model::Model;
use std::collections::BTreeMap;

/// The replications of one design.
#[derive(Clone, Copy)]
pub(crate) struct Replications<'a> {
    pub all: &'a [IncidentTotals],
    pub config: &'a RunConfig,
}

/// The samples of one stratum in all replications, and what they stand for.
#[derive(Default)]
struct SampledIncidents {
    /// The incidents that were simulated.
    samples: u32,
    /// The expected number of real incidents that they stand for.
    incidents: f64,
    /// The downtime of those, if each were one long outage.
    if_all_down_s: f64,
}

impl Replications<'_> {
    pub fn strata(&self) -> impl Iterator<Item = &StratumTotals> {
        self.all.iter().flat_map(|run| &run.strata)
    }

    /// The sum of a measure over the strata, for each replication.
    pub fn totals(&self, measure: &dyn Fn(&StratumTotals) -> f64) -> impl Iterator<Item = f64> {
        self.all
            .iter()
            .map(move |run| run.strata.iter().map(measure).sum())
    }

    /// The totals of a service over all strata and replications.
    pub fn sum(&self, service: usize) -> ServiceTotals {
        let mut sum = ServiceTotals::default();
        self.strata()
            .for_each(|totals| sum.add(&totals.services[service], 1.0));
        sum
    }

    /// The maximum of a value over all strata and replications.
    pub fn largest(&self, of: impl Fn(&StratumTotals) -> f64) -> f64 {
        self.strata().map(of).fold(0.0, f64::max)
    }

    /// The mean per year of a sum over strata, to which one incident adds at most `largest`.
    pub fn per_year(&self, measure: &dyn Fn(&StratumTotals) -> f64, largest: f64) -> Estimate {
        let totals = Moments::from_iter(self.totals(measure));
        // No incident adds more than its stratum does. A measure that was never seen gives no such
        // bound.
        let bound = Some(self.largest(measure)).filter(|bound| *bound > 0.0);
        let largest = bound.map_or(largest, |bound| bound.min(largest));
        let total = weighted_total(&totals, largest, self.config.confidence);
        total.scaled(1.0 / self.config.horizon.years())
    }

    /// The share of a demand's requests that fail, or that miss their latency objective, as `kind`
    /// says. Requests are counted in seconds of the demand's mean rate, so the whole is the horizon.
    pub fn bad_share(&self, demand: usize, kind: BadRequests) -> Estimate {
        let totals = Moments::from_iter(
            self.all
                .iter()
                .map(|totals| totals.requests_s(demand, kind)),
        );
        let largest_s = self.largest(|totals| totals.requests[demand][kind as usize].largest);
        weighted_total(&totals, largest_s, self.config.confidence)
            .scaled(1.0 / self.config.horizon.seconds())
            .clamped(0.0, 1.0)
    }

    /// The largest relative half width of any downtime or share of failed requests above zero.
    pub fn relative_error(&self) -> f64 {
        let Some(first) = self.strata().next() else {
            return 0.0;
        };
        let downtimes = (0..first.services.len()).map(|service| {
            let largest_s = self.largest(|sums| sums.failed[service].largest);
            self.per_year(&|sums| sums.services[service].down_s, largest_s)
        });
        let requests =
            (0..first.requests.len()).map(|demand| self.bad_share(demand, BadRequests::Failed));
        let positive = downtimes.chain(requests).filter(|mean| mean.estimate > 0.0);
        positive
            .map(|mean| mean.relative_half_width())
            .fold(0.0, f64::max)
    }

    /// Upper bounds per year on the losses of writes that the sample may lack.
    ///
    /// A loss needs a second fault in a short window, which a sample can miss. So the bounds allow for
    /// one loss in the stratum where a single sample stands for the most. It may take all the writes of
    /// its incident.
    fn unseen_losses(&self) -> Losses {
        let (mut events, mut seconds) = (0.0, 0.0);
        let mut second_faults = BTreeMap::<&Stratum, SampledIncidents>::new();
        for totals in self.strata() {
            if totals.stratum == Stratum::UNDIVIDED {
                // Plain simulation can miss a loss too. That would count once, times any weight that a forecast has
                // given the replication (`largest_weight`). It has no incidents whose length could bound the seconds.
                events = totals.largest_weight.max(events);
            } else if totals.stratum.course == Course::SecondFault {
                let sum = second_faults.entry(&totals.stratum).or_default();
                sum.samples += totals.samples;
                sum.incidents += totals.incidents;
                sum.if_all_down_s += totals.if_all_down_s();
            }
        }
        for sum in second_faults.values() {
            let samples = f64::from(sum.samples.max(1));
            events = (sum.incidents / samples).max(events);
            seconds = (sum.if_all_down_s / samples).max(seconds);
        }
        Losses {
            events: self.bound_if_never_seen(events),
            seconds: self.bound_if_never_seen(seconds),
        }
    }

    /// The Poisson upper bound per year of something that no replication has, and that would add `size`.
    fn bound_if_never_seen(&self, size: f64) -> f64 {
        self.per_year(&|_| 0.0, size).high
    }

    /// The losses of these replicated systems, by their size.
    pub fn loss_sizes<const W: usize>(
        &self,
        systems: &[usize],
        scenario: &Scenario,
        model: &Model<W>,
    ) -> LossSizes {
        if systems.is_empty() {
            return LossSizes::default();
        }
        let sample = |system: &usize| {
            let of_replication = |totals: &IncidentTotals| {
                let mut sum = SizeHistogram::default();
                for stratum in &totals.strata {
                    sum.add(&stratum.loss_sizes[*system], 1.0);
                }
                sum
            };
            StoreSample {
                name: &model.replicated()[*system].name,
                replications: self.all.iter().map(of_replication).collect(),
            }
        };
        let estimator = SizeEstimator {
            scenario,
            config: self.config,
            unseen_per_year: self.unseen_losses().events,
        };
        let mut sizes = estimator.estimate(&Vec::from_iter(systems.iter().map(sample)));
        for store in &mut sizes.stores {
            store.causes =
                CauseEstimator::new(self.all, scenario, model, self.config).estimate(store);
        }
        sizes
    }

    /// The yearly number of losses in these replicated systems, and the seconds of writes that they
    /// take. The upper bounds allow for losses that the sample lacks.
    pub fn lost_writes(&self, systems: &[usize]) -> LostWrites {
        let sum = |sums: &StratumTotals, of: fn(&Losses) -> f64| -> f64 {
            systems.iter().map(|system| of(&sums.losses[*system])).sum()
        };
        let events = self.largest(|sums| sums.lost_events.largest);
        let seconds = self.largest(|sums| sums.lost_seconds.largest);
        let mut lost = LostWrites {
            data_loss_events: self.per_year(&|sums| sum(sums, |lost| lost.events), events),
            lost_seconds: self.per_year(&|sums| sum(sums, |lost| lost.seconds), seconds),
        };
        let unseen = self.unseen_losses();
        let (events, seconds) = (&mut lost.data_loss_events, &mut lost.lost_seconds);
        let seconds_each = seconds.estimate / events.estimate.max(f64::MIN_POSITIVE);
        // An unseen loss is taken to be at least as large as the mean of those seen. That matters where
        // `unseen.seconds` is too low or zero, as after plain simulation.
        let unseen_s = unseen.seconds.max(unseen.events * seconds_each);
        for (mean, missed) in [(events, unseen.events), (seconds, unseen_s)] {
            // The sampling error and the allowance are independent margins, so they add in quadrature.
            mean.high = mean.estimate + libm::hypot(mean.high - mean.estimate, missed);
        }
        lost
    }
}
