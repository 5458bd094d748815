//! Divides the lost writes of incident sampling among their causes.
//!
//! See docs/reference/systems.md#lost-writes.

use super::cause_names::Names;
use super::loss_bins::Bins;
use crate::execution::RunConfig;
use crate::record::causes::{RootName, UNKNOWN};
use crate::record::loss_sizes::{LossCause, LossCauses, LossClass, StoreLosses};
use quorate_core::scenario::Scenario;
use quorate_core::sort::Sort;
use quorate_engine::engine::causes::Sources;
use quorate_engine::engine::incidents::{Course, IncidentTotals, Stratum};
use quorate_engine::estimate::{Estimate, Moments, SizeHistogram, weighted_total};
use quorate_model::model::Model;
use std::collections::BTreeMap;
use std::ops::Range;

/// A cause with a smaller share is not listed. Courses with many forced faults have weights near zero.
const MIN_CAUSE_SHARE: f64 = 1e-4;

/// The event that begins an incident, and whether a second fault follows.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct CauseKey {
    initiator: RootName,
    with_second_fault: bool,
}

/// Divides losses among the strata of incident sampling in which they happen.
pub(crate) struct CauseEstimator<'a> {
    replications: &'a [IncidentTotals],
    config: &'a RunConfig,
    names: Names,
    stores: Vec<&'a str>,
}

impl<'a> CauseEstimator<'a> {
    pub fn new<const W: usize>(
        replications: &'a [IncidentTotals],
        scenario: &Scenario,
        model: &'a Model<W>,
        config: &'a RunConfig,
    ) -> Self {
        CauseEstimator {
            replications,
            config,
            names: Names::new(model, scenario, &Sources::new(model, scenario)),
            stores: Vec::from_iter(model.replicated().iter().map(|system| &system.name[..])),
        }
    }

    /// The causes of the sampled losses of a store, which are usual or large by the limit of `losses`.
    pub fn estimate(&self, losses: &StoreLosses) -> LossCauses {
        let by_cause = self.histograms(&losses.store);
        let mut together = vec![SizeHistogram::default(); self.replications.len()];
        for replications in by_cause.values() {
            let pairs = together.iter_mut().zip(replications);
            pairs.for_each(|(sum, one)| sum.add(one, 1.0));
        }
        let whole = Bins::of(&together);
        let parts = Vec::from_iter(by_cause.into_iter().map(|(key, all)| (key, Bins::of(&all))));
        let of_class = |class: Range<usize>| {
            let causes = parts.iter();
            let causes = causes.filter_map(|(key, part)| self.cause(key, part, &whole, &class));
            let mut causes = Vec::from_iter(causes);
            causes.retain(|cause| cause.share.estimate >= MIN_CAUSE_SHARE);
            causes.order_by(|a, b| b.share.estimate.total_cmp(&a.share.estimate));
            causes
        };
        let first_large = whole.first_above(losses.large_above_s);
        LossCauses {
            usual: of_class(0..first_large),
            large: of_class(first_large..whole.pooled.len()),
        }
    }

    /// For each cause with any loss, its losses in each replication.
    fn histograms(&self, store: &str) -> BTreeMap<CauseKey, Vec<SizeHistogram>> {
        let mut by_cause = BTreeMap::new();
        let Some(system) = self.stores.iter().position(|name| *name == store) else {
            return by_cause;
        };
        let empty = || vec![SizeHistogram::default(); self.replications.len()];
        for (number, totals) in self.replications.iter().enumerate() {
            for sums in &totals.strata {
                let sizes = &sums.loss_sizes[system];
                if sizes.bins().next().is_some() {
                    let of_cause = by_cause.entry(self.key(&sums.stratum));
                    of_cause.or_insert_with(empty)[number].add(sizes, 1.0);
                }
            }
        }
        by_cause
    }

    fn key(&self, stratum: &Stratum) -> CauseKey {
        CauseKey {
            initiator: if *stratum == Stratum::UNDIVIDED {
                (UNKNOWN, String::new())
            } else {
                self.names.initiator(stratum.initiator.source)
            },
            with_second_fault: stratum.course == Course::SecondFault,
        }
    }

    /// The losses of one cause in some bins of the `whole`. None if it has none there.
    fn cause(
        &self,
        key: &CauseKey,
        part: &Bins,
        whole: &Bins,
        class: &Range<usize>,
    ) -> Option<LossCause> {
        let own = Some(part.within(whole, class.clone())).filter(|own| !own.is_empty())?;
        let RunConfig {
            confidence,
            horizon,
            ..
        } = *self.config;
        let sum = |sums: &[f64], bins: &Range<usize>| sums[bins.start] - sums[bins.end];
        let pairs = whole.at_least.iter().zip(&part.at_least);
        let others = pairs.map(|(all, its)| (sum(all, class) - sum(its, &own)).max(0.0));
        // The other causes may have one more loss than the sample, even if it has none of them.
        let heaviest = whole.heaviest(class.clone());
        let others = weighted_total(&Moments::from_iter(others), heaviest, confidence)
            .scaled(1.0 / horizon.years());
        let per_year = part.per_year(own.clone(), self.config);
        let share = Estimate {
            estimate: per_year.estimate / (per_year.estimate + others.estimate),
            low: per_year.low / (per_year.low + others.high),
            high: 1.0 / (1.0 + others.low / per_year.high),
            confidence,
        };
        let losses = LossClass {
            per_year,
            median_s: part.median_s(own, confidence),
        };
        let initiator = key.initiator.clone();
        Some(LossCause::new(
            initiator,
            key.with_second_fault,
            losses,
            share,
        ))
    }
}
