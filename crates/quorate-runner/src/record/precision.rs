//! Tells which estimates need another engine.
//!
//! The last such engine samples *incidents*: it injects a fault into a healthy cluster, and simulates
//! until the cluster is healthy again.

use crate::record::ServiceOutcome;
use quorate_engine::estimate::Estimate;

/// Smaller probabilities and yearly rates lose their digits in a float, and become an upper bound.
/// Normal `f64` values end at 2e-308.
pub const SMALLEST: f64 = 1e-300;
/// A service with a larger unavailability would keep incidents from ending. Plain simulation
/// measures it well.
pub(crate) const MOSTLY_UP: f64 = 0.05;
/// A mean needs no refinement if its interval extends at most this fraction of it to each side. The
/// value is a heuristic, which trades precision against time.
const PRECISE_ENOUGH: f64 = 0.2;

pub(crate) fn is_precise(service: &ServiceOutcome) -> bool {
    is_narrow(&service.unavailability)
}

/// Whether to sample incidents as the last resort, because the other engines have left the downtime or
/// the failed requests imprecise.
pub(crate) fn needs_incidents(service: &ServiceOutcome) -> bool {
    let down = service.unavailability.estimate;
    let has_imprecise_requests = service
        .load
        .as_ref()
        .is_some_and(|load| !is_narrow(&load.failed_share));
    // A service that no engine has seen down keeps its upper bound. This heuristic saves work: incidents
    // may find no outage either, and then bound nothing. Failed requests get no such exception, since
    // the solver and splitting have not looked for them.
    let has_imprecise_downtime = down > 0.0 && !is_precise(service);
    down < MOSTLY_UP && (has_imprecise_requests || has_imprecise_downtime)
}

/// Whether a service loses writes, and a few large losses could change their sum.
pub(crate) fn has_imprecise_losses(service: &ServiceOutcome) -> bool {
    let lost_s = service.lost_writes.map(|lost| lost.lost_seconds);
    service.unavailability.estimate < MOSTLY_UP
        && lost_s.is_some_and(|lost_s| lost_s.estimate > 0.0 && !is_narrow(&lost_s))
}

/// Whether an interval is narrow enough, or lies so low that no engine could resolve it.
pub(crate) fn is_narrow(down: &Estimate) -> bool {
    let extent = (down.high - down.estimate).max(down.estimate - down.low);
    extent <= PRECISE_ENOUGH * down.estimate || down.high <= SMALLEST
}
