//! The test that decides whether incidents may draw the inputs, from a sample in which they did.
//!
//! They start in the healthy states of a cluster at its mean rates, and correct only the share of the
//! time that is healthy. That is exact for a cluster that is always healthy between short incidents.
//! See docs/contributing/algorithms.md#the-level-of-the-inputs.

use crate::forecast::points::{Measure, Point};
use crate::forecast::{DrawLevel, HarmSample, LevelReason};
use quorate_core::automaton::Nanos;
use quorate_engine::engine::incidents::Incident;

/// The limit on the share of the time that is not healthy, weighted by the harm of the incidents.
/// Below it, the bias of the mean is under 3% in designs with closed forms.
const MAX_UNHEALTHY: f64 = 0.2;
/// The limit on the share of the downtime at points with plain simulation, which draws no inputs.
const MAX_PLAIN_HARM: f64 = 0.1;
/// The limit on the time in which a healthy cluster has a fault that nothing repairs. Such faults
/// accumulate with their rate, which the start states do not follow.
const MAX_DEGRADED: f64 = 1e-3;
/// An incident is permanent from this share of the horizon, and such incidents may have this share of
/// the harm. Each takes the healthy time that all others need.
const PERMANENT: f64 = 0.1;
const MAX_PERMANENT: f64 = 0.05;
/// The limit on the mean over the value at the central inputs. The incidents lie where the mean does,
/// and beyond this too far from the percentiles to give them.
const MAX_SKEW: f64 = 30.0;

/// The inputs that have to be drawn per model after all.
pub(super) struct Rejection {
    /// None for all of them.
    pub inputs: Option<Vec<usize>>,
    pub reason: LevelReason,
}

/// The part of the test that reads only the plain simulations, so that a pilot can fail it.
pub(super) fn check_states(
    points: &[Point],
    level: DrawLevel,
    has_failed_points: bool,
) -> Option<Rejection> {
    let degraded = points
        .iter()
        .map(|point| point.weight * point.degraded_share);
    // A single model has no other way to draw the inputs than by incidents.
    let has_plain_model = level == DrawLevel::Incident && points.iter().any(Point::is_plain);
    if has_plain_model || has_much_plain_harm(points) {
        of_all(LevelReason::OftenUnhealthy)
    } else if degraded.sum::<f64>() > MAX_DEGRADED * points.len() as f64 {
        of_all(LevelReason::LatentFaults)
    } else if points.is_empty() || has_failed_points {
        // Points can leave out the inputs at which a model fails; a replication would lose them all.
        of_all(LevelReason::ChangesModel)
    } else {
        None
    }
}

/// Whether a service has much of its downtime at points that are too seldom healthy for incidents.
fn has_much_plain_harm(points: &[Point]) -> bool {
    let services = points.first().map_or(0, |point| point.services.len());
    (0..services).any(|service| {
        let harm = |point: &Point| point.weight * point.services[service].total(Measure::Downtime);
        let plain: f64 = points
            .iter()
            .filter(|point| point.is_plain())
            .map(harm)
            .sum();
        plain > MAX_PLAIN_HARM * points.iter().map(harm).sum::<f64>()
    })
}

/// The part of the test that reads the incidents of each measure.
pub(super) fn check_incidents(measures: &[HarmSample], horizon: Nanos) -> Option<Rejection> {
    let is_permanent = |incident: &Incident| {
        incident.is_cut_off && incident.duration.seconds() > PERMANENT * horizon.seconds()
    };
    let mut inputs = Vec::new();
    for harm in measures {
        if harm.mean_of(|incident| f64::from(is_permanent(incident))) > MAX_PERMANENT {
            return of_all(LevelReason::PermanentOutages);
        }
        if harm.unhealthy_share() > MAX_UNHEALTHY {
            return of_all(LevelReason::OftenUnhealthy);
        }
        let laws = harm.response();
        if laws.mean_over_centre() > MAX_SKEW {
            return of_all(LevelReason::Skewed);
        }
        inputs.extend(harm.inputs_with_thresholds(&laws));
    }
    (!inputs.is_empty()).then_some(Rejection {
        inputs: Some(inputs),
        reason: LevelReason::Threshold,
    })
}

fn of_all(reason: LevelReason) -> Option<Rejection> {
    Some(Rejection {
        inputs: None,
        reason,
    })
}
