//! Estimates the distribution of lost writes from weighted histograms, whichever engine has filled them.
//!
//! See docs/contributing/algorithms.md#data-loss.

use super::loss_bins::Bins;
use crate::execution::RunConfig;
use crate::record::loss_sizes::{
    CenturyLoss, LARGE_FACTOR, LossCauses, LossClass, LossSizes, MIN_LARGE_S, RARE_PER_YEAR,
    StoreLosses,
};
use quorate_core::scenario::{Scenario, units};
use quorate_engine::estimate::{Estimate, SizeBin, SizeHistogram};
use std::ops::Range;

/// A usual loss of up to this multiple of the replication lag is put down to that lag.
pub(crate) const LAG_FACTOR: f64 = 2.0;

/// The losses of one replicated system, in independent replications of the horizon.
pub(super) struct StoreSample<'a> {
    pub name: &'a str,
    pub replications: Vec<SizeHistogram>,
}

pub(super) struct SizeEstimator<'a> {
    pub scenario: &'a Scenario,
    pub config: &'a RunConfig,
    /// The upper bound of the yearly rate of a kind of loss that the sample lacks.
    pub unseen_per_year: f64,
}

impl SizeEstimator<'_> {
    /// The losses of a service that depends on these stores.
    pub fn estimate(&self, stores: &[StoreSample<'_>]) -> LossSizes {
        let count = stores.first().map_or(0, |store| store.replications.len());
        let mut together = vec![SizeHistogram::default(); count];
        for store in stores {
            let pairs = together.iter_mut().zip(&store.replications);
            pairs.for_each(|(sum, one)| sum.add(one, 1.0));
        }
        if together.is_empty() {
            return LossSizes::default();
        }
        LossSizes {
            stores: stores
                .iter()
                .filter_map(|store| self.of_store(store))
                .collect(),
            century: self.century(&Bins::of(&together)),
        }
    }

    /// None if it has lost nothing.
    fn of_store(&self, store: &StoreSample<'_>) -> Option<StoreLosses> {
        let (bins, confidence) = (Bins::of(&store.replications), self.config.confidence);
        let class = |range: Range<usize>| {
            (!range.is_empty()).then(|| LossClass {
                per_year: self.per_year(&bins, range.clone()),
                median_s: bins.median_s(range, confidence),
            })
        };
        let large_s = MIN_LARGE_S.max(LARGE_FACTOR * class(bins.all())?.median_s.estimate);
        let first_large = bins.first_above(large_s);
        let usual = class(0..first_large)?;
        let is_lag = |lag_s: f64| usual.median_s.estimate <= LAG_FACTOR * lag_s;
        Some(StoreLosses {
            store: store.name.to_owned(),
            usual,
            large: class(first_large..bins.pooled.len()),
            is_lag_assumed: self.assumed_lag_s(store.name).is_some_and(is_lag),
            large_above_s: large_s,
            causes: LossCauses::default(),
        })
    }

    fn assumed_lag_s(&self, store: &str) -> Option<f64> {
        let mut protocols = self.scenario.protocols.iter();
        let protocol = protocols.find(|protocol| protocol.name == store)?;
        units::duration_s(&protocol.assumed_lag()?).ok()
    }

    /// The rate of the losses in some bins.
    fn per_year(&self, bins: &Bins, range: Range<usize>) -> Estimate {
        let mut rate = bins.per_year(range, self.config);
        rate.high = rate.estimate + libm::hypot(rate.high - rate.estimate, self.unseen_per_year);
        rate
    }

    fn century(&self, bins: &Bins) -> CenturyLoss {
        let end = bins.pooled.len();
        // The rate of the losses in each bin or above, and last that of losses larger than any seen.
        let rates = Vec::from_iter((0..=end).map(|from| self.per_year(bins, from..end)));
        let size_s = |rate: fn(&Estimate) -> f64, size: fn(&SizeBin) -> f64| match rates
            .iter()
            .rposition(|all| rate(all) > RARE_PER_YEAR)
        {
            None => Some(0.0),
            Some(last) => bins.pooled.get(last).map(size),
        };
        CenturyLoss {
            low_s: size_s(|rate| rate.low, |bin| bin.least),
            estimate_s: size_s(|rate| rate.estimate, SizeBin::mean),
            high_s: size_s(|rate| rate.high, |bin| bin.most),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing;

    /// Ten replications of ten years, each with 90 losses of 10 ms and this weight of losses of an hour.
    fn sizes(hours: f64, unseen_per_year: f64) -> LossSizes {
        let scenario = testing::scenario(
            "schema = 1\nname = 't'\nservice.s.up = 'any(node.up)'\n\
             node = [{ name = 'n', count = 2, mtbf = '1y', mttr = '8h' }]",
        );
        let mut histogram = SizeHistogram::default();
        for _ in 0..100 {
            histogram.record(0.01, 0.9);
            histogram.record(3600.0, hours / 100.0);
        }
        let estimator = SizeEstimator {
            scenario: &scenario,
            config: &RunConfig::counted(&scenario.run, 10),
            unseen_per_year,
        };
        estimator.estimate(&[StoreSample {
            name: "db",
            replications: vec![histogram; 10],
        }])
    }

    #[test]
    fn the_usual_and_the_large_loss_are_apart() {
        let store = &sizes(1.25, 0.0).stores[0];
        let figures = |class: LossClass| {
            (
                class.median_s.estimate,
                (class.per_year.estimate * 8.0).round(),
            )
        };
        assert_eq!(figures(store.usual), (0.01, 72.0));
        assert_eq!(figures(store.large.unwrap()), (3600.0, 1.0));
    }

    #[test]
    fn long_usual_losses_may_include_the_large_ones_of_another_design() {
        let mut store = sizes(1.25, 0.0).stores.remove(0);
        assert!((store.most_per_year_of(180.0) - 0.125).abs() < 1e-9);
        store.usual.median_s = Estimate::exact(36.0, 0.95);
        assert!((store.most_per_year_of(180.0) - 9.125).abs() < 1e-9);
    }

    #[test]
    fn a_large_loss_sets_the_rpo_unless_it_is_rarer_than_once_a_century() {
        let ends = |sizes: LossSizes| [sizes.century.low_s, sizes.century.high_s];
        assert_eq!(ends(sizes(1.0, 0.0)), [Some(3600.0); 2]);
        assert_eq!(ends(sizes(0.01, 0.0)), [Some(0.01); 2]);
        // A sample that could miss a loss in every fifty years bounds nothing.
        assert_eq!(ends(sizes(0.0, 0.02)), [Some(0.01), None]);
    }
}
