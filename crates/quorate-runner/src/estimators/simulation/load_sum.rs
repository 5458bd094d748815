//! Accumulates failed and delayed requests and node utilisation over replications.
//!
//! A *demand* is the stream of requests to one service. Each replication covers the same period, the
//! *horizon*.
//!
//! Totals get a gamma interval for rare events, in one of two forms. Both are given the size of an
//! outage that the sample may lack. `open_total` always adds such an outage to the upper bound, whereas
//! `rare_total` uses it only if it has seen nothing at all.
//!
//! See docs/contributing/algorithms.md#load.

use crate::execution::RunConfig;
use crate::record::latency::{LatencyObjectiveOutcome, ServedSum};
use crate::record::months::Months;
use crate::record::{DemandOutcome, NodeLoad, NodesOutcome, Utilisation};
use quorate_core::automaton::Nanos;
use quorate_core::diagnostic::Diagnostic;
use quorate_core::scenario::service_time::cautions;
use quorate_core::scenario::traffic::LatencyObjective;
use quorate_engine::engine::load::record::{DemandRecord, Disruption, LoadRecord};
use quorate_engine::estimate::{
    Durations, Estimate, Moments, Quantiles, mean, open_total, rare_total, unseen_share,
};
use quorate_model::world::load::Load;
use quorate_model::world::workload::Stream;

/// The running sums of the load in one run.
pub struct LoadSum {
    config: RunConfig,
    /// The utilisation that the scenario allows a node, such as 0.8.
    limit: f64,
    /// Each demand with the index of its service.
    demands: Vec<(usize, DemandSum)>,
    nodes: Vec<NodeSum>,
    /// The seconds of a replication in which some node is above that limit.
    above_limit: Moments,
    /// The seconds in which some node gets more work than it can do.
    overload: Moments,
}

/// The sums of one demand. Each [`Moments`] gets one total per replication.
#[derive(Default)]
struct DemandSum {
    rate_per_s: f64,
    /// Whether requests queue for as long as it takes, and are never shed.
    waits_without_limit: bool,
    requests: Moments,
    failed: Moments,
    /// The requests that were served late.
    delayed: Moments,
    /// The waiting time of all requests, in seconds.
    waited: Moments,
    /// The requests that each single disruption has failed, delayed and queued. See [`as_duration`].
    failed_per_outage: Durations,
    delayed_per_outage: Durations,
    queued_per_outage: Durations,
    /// The failed requests of each month, as the seconds of a full outage that would fail as many.
    /// A limit on the number of months bounds the memory.
    months: Months,
    /// The response times of the served requests.
    served: ServedSum,
    objective: Option<LatencyObjective>,
    /// The requests that failed or missed the latency objective, in total and by month.
    missed: Moments,
    missed_months: Months,
    /// Notes on where the queueing formulas are only approximate for this demand.
    cautions: Vec<Diagnostic>,
}

/// The index of each resource in the arrays of a node.
const CPU: usize = 0;
const MEMORY: usize = 1;

struct NodeSum {
    name: String,
    /// For each resource, its utilisation integrated over a replication, in seconds.
    busy: [Moments; 2],
    /// For each resource, its highest utilisation.
    peak: [f64; 2],
}

impl LoadSum {
    /// An empty sum. `names` are those of the serving nodes.
    pub fn new<const W: usize>(load: &Load<W>, names: Vec<String>, config: &RunConfig) -> LoadSum {
        LoadSum {
            config: *config,
            limit: load.settings.limit,
            demands: load
                .demands
                .iter()
                .zip(&load.workload().streams)
                .map(|(demand, stream)| (demand.service, DemandSum::new(stream)))
                .collect(),
            nodes: names
                .into_iter()
                .map(|name| NodeSum {
                    name,
                    busy: [Moments::new(), Moments::new()],
                    peak: [0.0; 2],
                })
                .collect(),
            above_limit: Moments::new(),
            overload: Moments::new(),
        }
    }

    /// Adds the next replication.
    pub fn add(&mut self, record: &LoadRecord) {
        for ((_, sum), demand) in self.demands.iter_mut().zip(&record.demands) {
            sum.add(demand);
        }
        for (sum, node) in self.nodes.iter_mut().zip(&record.nodes) {
            for (resource, moments) in sum.busy.iter_mut().enumerate() {
                moments.push(node.busy_s[resource]);
                sum.peak[resource] = sum.peak[resource].max(node.peak[resource]);
            }
        }
        self.above_limit.push(record.above_limit_s);
        self.overload.push(record.overload_s);
    }

    /// Each service with a demand, and the share of its requests that failed in one replication.
    pub fn failed_shares(&self, record: &LoadRecord) -> impl Iterator<Item = (usize, f64)> {
        let demands = self.demands.iter().zip(&record.demands);
        demands
            .map(|((service, _), sum)| (*service, sum.failed / sum.requests.max(f64::MIN_POSITIVE)))
    }

    /// The outcome for a service, if it has a demand. `assumed_s` is the length of an unobserved
    /// outage.
    pub fn demand(&self, service: usize, assumed_s: f64) -> Option<DemandOutcome> {
        let (_, sum) = self.demands.iter().find(|(number, _)| *number == service)?;
        let confidence = self.config.confidence;
        let years = self.config.horizon.years();
        // The requests that arrive during an unobserved outage.
        let assumed = sum.rate_per_s * assumed_s;
        // A long outage fails requests, and makes them miss the latency objective, so those two figures
        // always allow for one. Delays and waits are secondary figures, and get the plain interval.
        let failed = open_total(&sum.failed, assumed, confidence);
        let delayed = rare_total(&sum.delayed, assumed, confidence);
        // The number of requests is deterministic.
        let requests = sum.requests.mean();
        let share = |total: Estimate| {
            if requests > 0.0 {
                total.scaled(1.0 / requests).clamped(0.0, 1.0)
            } else {
                Estimate::exact(0.0, confidence)
            }
        };
        let served = requests - sum.failed.mean();
        // Each request of an unobserved outage would wait for up to its whole length.
        let waited = rare_total(&sum.waited, assumed * assumed_s, confidence);
        let per_outage = |counts: &Durations| counts.quantiles(confidence).map(as_requests);
        // The upper ends of the latency percentiles allow for the requests of an unobserved outage.
        // `unseen_share` gives their number, divided by a number of samples. The response times of
        // all replications are pooled in one histogram, so they need the undivided number.
        let pooled_samples = 1;
        let unobserved_requests = unseen_share(assumed, pooled_samples, confidence);
        Some(DemandOutcome {
            requests_per_s: sum.rate_per_s,
            failed_requests_per_year: failed.scaled(1.0 / years),
            delayed_requests_per_year: delayed.scaled(1.0 / years),
            failed_share: share(failed),
            delayed_share: share(delayed),
            mean_wait_s: (served > 0.0).then(|| waited.scaled(1.0 / served)),
            failed_per_outage: per_outage(&sum.failed_per_outage),
            delayed_per_outage: per_outage(&sum.delayed_per_outage),
            queued_per_outage: per_outage(&sum.queued_per_outage),
            waits_without_limit: sum.waits_without_limit,
            // The caller fills this in, because it has the service's downtime.
            failed_while_up: 0.0,
            // Analyses of an error budget read these months together with the service's monthly
            // downtime, which already allows for an unobserved outage. The months of the latency
            // objective below are read alone, so `with_unseen` adds that allowance to them.
            months: sum.months.clone(),
            latency: sum.served.distribution(unobserved_requests, confidence),
            latency_objective: sum.objective.map(|objective| LatencyObjectiveOutcome {
                under_s: objective.under_s,
                share: objective.share,
                // A forecast over the uncertain inputs fills this in later, if there is one.
                expected_missed_share: None,
                missed_share: share(open_total(&sum.missed, assumed, confidence)),
                months: sum.missed_months.clone().with_unseen(assumed_s),
            }),
            latency_cautions: sum.cautions.clone(),
        })
    }

    /// The utilisation of each node, and the shares of time above the limit and in overload. If these
    /// were never seen, their upper bounds allow for an outage of `assumed_s` that causes them.
    pub fn nodes(&self, assumed_s: f64) -> NodesOutcome {
        let horizon = self.config.horizon.seconds();
        let confidence = self.config.confidence;
        let share = |seconds: &Moments| {
            rare_total(seconds, assumed_s, confidence)
                .scaled(1.0 / horizon)
                .clamped(0.0, 1.0)
        };
        // Utilisation is offered work over capacity, so an overloaded node exceeds 1.
        let utilisation = |node: &NodeSum, resource: usize| Utilisation {
            mean: mean(&node.busy[resource], confidence)
                .scaled(1.0 / horizon)
                .clamped(0.0, f64::INFINITY),
            peak: node.peak[resource],
        };
        NodesOutcome {
            limit: self.limit,
            above_limit: share(&self.above_limit),
            overload: share(&self.overload),
            nodes: self
                .nodes
                .iter()
                .map(|node| {
                    let load = NodeLoad {
                        cpu: utilisation(node, CPU),
                        memory: utilisation(node, MEMORY),
                    };
                    (node.name.clone(), load)
                })
                .collect(),
        }
    }
}

impl DemandSum {
    fn new(stream: &Stream) -> DemandSum {
        DemandSum {
            rate_per_s: stream.rate_per_s,
            waits_without_limit: !stream.sheds_load(),
            objective: stream.clients.latency,
            cautions: cautions(
                stream
                    .stages
                    .iter()
                    .map(|tier| (&tier.serving, tier.places)),
                &stream.clients,
            ),
            ..DemandSum::default()
        }
    }

    fn add(&mut self, record: &DemandRecord) {
        self.requests.push(record.requests);
        self.failed.push(record.failed);
        self.delayed.push(record.delayed);
        self.waited.push(record.waited_s);
        if self.months.has_room() {
            self.months
                .add_failed(&record.failed_by_month, self.rate_per_s);
        }
        self.served.add(&record.served);
        self.missed.push(record.missed);
        if self.objective.is_some() && self.missed_months.has_room() {
            self.missed_months
                .add_failed(&record.missed_by_month, self.rate_per_s);
        }
        let mut counts = Vec::with_capacity(record.troubles.len());
        let mut record_each = |histogram: &mut Durations, requests: fn(&Disruption) -> f64| {
            counts.clear();
            counts.extend(record.troubles.iter().map(requests).map(as_duration));
            histogram.record_all(&counts);
        };
        record_each(&mut self.failed_per_outage, |disruption| disruption.failed);
        record_each(&mut self.delayed_per_outage, |disruption| {
            disruption.delayed
        });
        record_each(&mut self.queued_per_outage, |disruption| disruption.queued);
    }
}

/// Request counts are stored in a histogram of durations, at this many requests per second. It
/// resolves a hundredth of a request and holds up to 9e13.
const REQUESTS_PER_SECOND: f64 = 1e4;

fn as_duration(requests: f64) -> u64 {
    Nanos::from_seconds(requests / REQUESTS_PER_SECOND).0
}

fn as_requests(mut quantiles: Quantiles) -> Quantiles {
    let ends = &mut quantiles.intervals;
    let ends = [&mut ends.p50, &mut ends.p95, &mut ends.p99, &mut ends.mean];
    let values = [
        &mut quantiles.p50,
        &mut quantiles.p95,
        &mut quantiles.p99,
        &mut quantiles.max,
        &mut quantiles.mean,
    ];
    for value in values.into_iter().chain(ends.into_iter().flatten()) {
        *value *= REQUESTS_PER_SECOND;
    }
    quantiles
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn request_counts_round_trip_through_durations() {
        for requests in [12.5, 1.6e11] {
            let mut durations = Durations::new();
            durations.record(as_duration(requests));
            let quantiles = as_requests(durations.quantiles(0.95).expect("one"));
            assert!((quantiles.max / requests - 1.0).abs() < 1e-12);
        }
    }
}
