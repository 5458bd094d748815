//! The mean of a forecast: the unavailability, or a share of bad requests, averaged over the uncertain
//! inputs.
//!
//! A *point* is one draw of the inputs from a Sobol sequence. Its value is the share that was simulated
//! there, times its likelihood ratio. The points of one sequence are not independent, so the interval
//! comes from several independent scramblings of the sequence. Two designs use the same scramblings,
//! which pairs their estimates.

use super::Forecast;
use quorate_engine::estimate::{
    self, Estimate, Joint, Moments, weighted_total as mean_with_allowance,
};
use std::any::Any;
use std::sync::Arc;

/// How the forecaster drew the points, so that it can give a variant the same ones. Nothing else reads it.
pub(crate) type OpaquePlan = Arc<dyn Any + Send + Sync>;

/// Independent scramblings of the Sobol sequence, whose spread gives the interval with seven
/// degrees of freedom. Point `n` belongs to scrambling `n % SCRAMBLINGS`.
pub(crate) const SCRAMBLINGS: usize = 8;

pub(crate) struct Mean {
    pub plan: OpaquePlan,
    /// The weighted value of each point.
    pub values: Vec<f64>,
    /// The estimate of each scrambling.
    pub(super) estimates: [f64; SCRAMBLINGS],
}

impl std::fmt::Debug for Mean {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        self.estimates.fmt(f)
    }
}

/// The mean of the values of each scrambling.
fn by_scrambling(values: &[f64]) -> [f64; SCRAMBLINGS] {
    let each = (values.len() / SCRAMBLINGS) as f64;
    std::array::from_fn(|first| values[first..].iter().step_by(SCRAMBLINGS).sum::<f64>() / each)
}

impl Mean {
    /// A *variant* is a changed design, evaluated at only the first points of the unchanged one, its
    /// `baseline`. The baseline is then a control variate: its error at those points is known from all
    /// its points, and is subtracted from the variant's estimate.
    pub fn new(values: Vec<f64>, plan: OpaquePlan, baseline: Option<&Forecast>) -> Mean {
        let mut estimates = by_scrambling(&values);
        if let Some(baseline) = baseline.and_then(|forecast| forecast.average.as_ref())
            && let Some(shared) = baseline.values.get(..values.len())
        {
            let common: f64 = values
                .iter()
                .zip(shared)
                .map(|(this, other)| this.min(*other))
                .sum();
            // The variant shares that error only as far as it shares the downtime, so the coefficient
            // is the fraction of the baseline's downtime that both designs have.
            let slope =
                (common / shared.iter().sum::<f64>().max(f64::MIN_POSITIVE)).clamp(0.0, 1.0);
            for (index, of_shared) in by_scrambling(shared).into_iter().enumerate() {
                estimates[index] =
                    (estimates[index] - slope * of_shared) + slope * baseline.estimates[index];
            }
        }
        Mean {
            plan,
            values,
            estimates,
        }
    }

    /// The mean of the scramblings, with a gamma interval within 0 to 1, since it is a share. The
    /// values have a long tail that a sample may lack, so the upper bound allows for one more point as
    /// far above the mean as the largest.
    pub(super) fn estimate(&self, confidence: f64) -> Estimate {
        let points = Moments::from_iter(self.values.iter().copied());
        let points_per_scrambling = (self.values.len() / SCRAMBLINGS) as f64;
        // What such a point would add to the estimate of its scrambling.
        let extra_point = (points.max() - points.mean()).max(0.0) / points_per_scrambling;
        let scramblings = Moments::from_iter(self.estimates);
        mean_with_allowance(&scramblings, extra_point, confidence).clamped(0.0, 1.0)
    }

    /// The logarithm of the ratio of two means, with an interval by the delta method.
    pub(super) fn log_ratio(&self, other: &Mean, confidence: f64) -> Estimate {
        let mut joint = Joint::default();
        self.estimates
            .into_iter()
            .zip(other.estimates)
            .for_each(|pair| joint.push(pair.into()));
        let [this, other] = joint.means();
        let gradient = [1.0 / this, -1.0 / other];
        joint.smooth(libm::log(this / other), gradient, confidence)
    }

    /// The difference of two means, scrambling by scrambling, so that their common error cancels.
    pub(super) fn minus(&self, other: &Mean, confidence: f64) -> Estimate {
        let differences = self
            .estimates
            .iter()
            .zip(other.estimates)
            .map(|(this, other)| this - other);
        estimate::mean(&Moments::from_iter(differences), confidence).clamped(-1.0, 1.0)
    }
}
