//! Keeps a service's result in each replication of incident sampling. Two designs that were sampled by
//! the same plan can then be compared by their paired differences.
//!
//! An *incident* lasts from a fault until the cluster is healthy again, and a replication is a weighted
//! sum of incidents.

use super::replications::Replications;
use crate::record::incident_sample::{IncidentPlan, IncidentSample};
use quorate_engine::engine::incidents::{BadRequests, StratumTotals};
use quorate_engine::estimate::Estimate;
use std::sync::Arc;

impl IncidentSample {
    /// The downtime of a service in each replication, as a share of the time. `mean` is its estimate.
    /// If the service has a `demand` (a stream of requests), two nested samples have the shares of the
    /// requests that fail, and of those that miss the latency objective.
    ///
    /// Each sample also keeps `largest_s`, the most seconds that one weighted incident has added. The
    /// interval of a difference uses it to allow for a large incident that the sample lacks.
    pub(super) fn of(
        runs: Replications<'_>,
        service: usize,
        demand: Option<usize>,
        mean: Estimate,
        plan: Arc<IncidentPlan>,
    ) -> IncidentSample {
        let horizon_s = runs.config.horizon.seconds();
        let down = |totals: &StratumTotals| totals.services[service].down_s / horizon_s;
        // Requests are counted in seconds of the demand's mean rate, so the whole is the horizon.
        let of_requests = |demand: usize, kind: BadRequests| IncidentSample {
            plan: plan.clone(),
            mean: runs.bad_share(demand, kind),
            shares: runs
                .all
                .iter()
                .map(|totals| totals.requests_s(demand, kind) / horizon_s)
                .collect(),
            requests: Vec::new(),
            largest_s: runs.largest(|totals| totals.requests[demand][kind as usize].largest),
            config: *runs.config,
        };
        // The nested samples are looked up by their kind, so they are in the order of the enum.
        let kinds = [BadRequests::Failed, BadRequests::Missed].into_iter();
        IncidentSample {
            requests: kinds
                .filter_map(|kind| Some(of_requests(demand?, kind)))
                .collect(),
            plan,
            mean,
            shares: runs.totals(&down).collect(),
            // The largest incident is tracked only for the seconds of failed requests. Those include
            // all downtime, so they bound it.
            largest_s: runs.largest(|totals| totals.failed[service].largest),
            config: *runs.config,
        }
    }
}
