//! Tests whether incidents may draw the uncertain inputs, from a sample in which they drew some or all.
//!
//! A forecast averages the downtime over *points*, and draws each input at one of two *levels*:
//!
//! - *Per model*: a point draws the input, and gets a model of its own. That is always valid, but slow.
//! - *Per incident*: each incident, the period from a fault until the cluster is healthy again, draws
//!   it anew.
//!
//! The second is a shortcut. Incidents start in the healthy states of a cluster at its mean rates, and
//! correct only for the share of the time that is healthy. That is exact for a cluster that is always
//! healthy between short incidents. Where the test finds that this does not hold, the caller samples
//! again with more inputs per model.
//!
//! A point is *plain* if its cluster was too seldom healthy for incidents, so that plain simulation
//! took their place. *Harm* is the measure that is forecast, such as downtime or failed requests.
//!
//! See docs/contributing/algorithms.md#the-level-of-the-inputs.

use crate::forecast::points::{Measure, Point};
use crate::forecast::{DrawLevel, HarmSample, LevelReason};
use quorate_core::automaton::Nanos;
use quorate_engine::engine::incidents::Incident;

/// The limit on the share of the time that is not healthy, weighted by the harm of the incidents.
/// Below it, the bias of the mean is under 3% in designs with closed forms.
const MAX_UNHEALTHY: f64 = 0.2;
/// The limit on the share of the downtime at plain points. Beyond it, incidents no longer carry the
/// mean, and the shortcut is of no use.
const MAX_PLAIN_HARM: f64 = 0.1;
/// The limit on the share of the time in which a healthy cluster has a fault that nothing repairs. Such
/// faults accumulate with their drawn rate, which the start states do not follow.
const MAX_DEGRADED: f64 = 1e-3;
/// An incident counts as permanent if the end of the run cuts it off after more than this share of the
/// run.
const PERMANENT: f64 = 0.1;
/// The limit on the share of the harm in permanent incidents. Each takes the healthy time that all
/// others need.
const MAX_PERMANENT: f64 = 0.05;
/// The limit on the ratio of the mean to the value at the central inputs. Incidents are drawn at the
/// inputs that carry the mean. Beyond this ratio, those lie too far out to also give the percentiles.
const MAX_SKEW: f64 = 30.0;

/// The inputs that have to be drawn per model after all.
pub(super) struct Rejection {
    /// The indices of the inputs; none for all of them.
    pub inputs: Option<Vec<usize>>,
    pub reason: LevelReason,
}

/// The part of the test that reads only how healthy the cluster was at each point, so that a small
/// pilot can already fail it. `level` is `Incident` if incidents drew all inputs, and `Both` if the
/// points drew some.
pub(super) fn check_states(
    points: &[Point],
    level: DrawLevel,
    has_failed_points: bool,
) -> Option<Rejection> {
    let degraded = points
        .iter()
        .map(|point| point.weight * point.degraded_share);
    // If incidents draw all inputs, all points share one model at the central values. A plain point has
    // then drawn no input at all, so even one makes the sample wrong.
    let has_plain_model = level == DrawLevel::Incident && points.iter().any(Point::is_plain);
    if has_plain_model || has_much_plain_harm(points) {
        of_all(LevelReason::OftenUnhealthy)
    } else if degraded.sum::<f64>() > MAX_DEGRADED * points.len() as f64 {
        of_all(LevelReason::LatentFaults)
    } else if points.is_empty() || has_failed_points {
        // The simulation fails at some inputs, so they do more than scale the model. Per model, just
        // those draws are left out. Per incident, one of them loses the whole point with all its other
        // draws.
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

/// The part of the test that reads the incidents of each measure. `horizon` is the length of a run.
pub(super) fn check_incidents(measures: &[HarmSample], horizon: Nanos) -> Option<Rejection> {
    let is_permanent = |incident: &Incident| {
        incident.is_cut_off && incident.duration.seconds() > PERMANENT * horizon.seconds()
    };
    let mut inputs = Vec::new();
    for harm in measures {
        // `mean_of` weights each incident by its harm.
        if harm.mean_of(|incident| f64::from(is_permanent(incident))) > MAX_PERMANENT {
            return of_all(LevelReason::PermanentOutages);
        }
        if harm.unhealthy_share() > MAX_UNHEALTHY {
            return of_all(LevelReason::OftenUnhealthy);
        }
        // The percentiles come from a regression of the harm on the inputs: a sum of power laws.
        let laws = harm.response();
        if laws.mean_over_centre() > MAX_SKEW {
            return of_all(LevelReason::Skewed);
        }
        // At a threshold, as where a repair outlasts a battery, the harm departs from any power law,
        // and the percentiles would be wrong. Only such inputs move to the models, whose fit is
        // checked.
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
