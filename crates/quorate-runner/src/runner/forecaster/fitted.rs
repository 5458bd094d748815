//! Turns the fitted responses of a service into its forecasts.

use crate::estimate::Estimate;
use crate::estimate::surface::{REPLICATES, Surface};
use crate::runner::forecast::{Cases, Forecast};
use crate::runner::outcome::EngineKind;
use crate::runner::solve;
use crate::scenario::ServiceSpec;
use std::sync::Arc;

/// The forecasts of one service.
#[derive(Clone, Debug)]
pub struct ServiceForecast {
    pub unavailability: Forecast,
    /// The share of requests that fail, if the service has a demand or a `success` share.
    pub failed_requests: Option<Forecast>,
    /// The share of requests that miss the latency objective, and the share that may.
    pub missed_latency: Option<(Forecast, f64)>,
    pub(super) engine: EngineKind,
}

/// A service's fitted responses.
pub(super) struct Fitted {
    pub down: Surface,
    /// The fraction of downtime in which requests fail, and the requests that fail at other times.
    pub requests: (f64, Surface),
    pub engine: EngineKind,
    /// The solution at the central values, if the service was solved.
    pub solved: Option<Solved>,
}

/// A steady state, with the relative error of the chain's approximations and of leaving out the
/// initial transient.
#[derive(Clone, Copy)]
pub(super) struct Solved {
    pub unavailability: f64,
    pub error: f64,
}

impl Fitted {
    /// None if no outage was seen. `plain` is the unavailability of the plain run.
    pub fn forecast(
        self,
        spec: &ServiceSpec,
        plain: Option<&Estimate>,
        cases: &Arc<Cases>,
    ) -> Option<ServiceForecast> {
        let down = anchored(&self, plain, cases.ranges.len())?;
        let bias = self.solved.map_or(0.0, |solved| solved.error);
        let forecast = |surface| Forecast::new(surface, bias, cases.clone());
        let (fraction, excess) = self.requests;
        let has_requests = spec.demand.is_some() || spec.success.is_some();
        Some(ServiceForecast {
            failed_requests: has_requests
                .then(|| forecast(down.clone().scaled(fraction).plus(excess))),
            unavailability: forecast(down),
            missed_latency: None,
            engine: self.engine,
        })
    }
}

/// The half width of an interval on the log scale; infinite without a positive lower end.
pub(super) fn error_of(estimate: &Estimate) -> f64 {
    match estimate.high <= solve::SMALLEST {
        true => 0.0,
        false => 0.5 * libm::log(estimate.high / estimate.low.max(0.0)),
    }
}

/// The surface, scaled to the precision-weighted mean of its own central value and the plain run's.
/// None if it is zero only because no outage was seen.
fn anchored(fitted: &Fitted, plain: Option<&Estimate>, inputs: usize) -> Option<Surface> {
    let (surface, centre) = (fitted.down.clone(), vec![0.0; inputs]);
    if surface.is_zero() {
        return (fitted.engine == EngineKind::Solve).then_some(surface);
    }
    if surface.has_known_structure {
        return Some(surface);
    }
    // Errors are half widths of 95% intervals on the log scale.
    let (own, own_error) = match fitted.solved {
        Some(solved) => (solved.unavailability, solved.error),
        None => {
            let own = surface.value(&centre);
            let errors = (0..REPLICATES).map(|r| libm::log(surface.replicate(r, &centre) / own));
            let variance = errors.map(|error| error * error).sum::<f64>() / REPLICATES as f64;
            (own, 2.0 * variance.sqrt())
        }
    };
    let is_usable = own > 0.0 && own_error > 0.0 && own_error.is_finite();
    let Some(plain) = plain.filter(|plain| is_usable && plain.low > 0.0) else {
        return Some(surface);
    };
    let ratio = error_of(plain) / own_error;
    let weight = 1.0 / (1.0 + ratio * ratio);
    Some(surface.scaled(libm::pow(plain.estimate / own, weight)))
}
