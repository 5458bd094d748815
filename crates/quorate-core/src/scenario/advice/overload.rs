//! The facts about a demand, at its central values, that templates of overload remedies can use.

use crate::scenario::traffic::{Behaviour, Serving};
use crate::scenario::{Scenario, ServiceSpec};
use serde::Serialize;

/// The demand of a service whose servers are sometimes overloaded.
#[derive(Clone, Debug, Serialize)]
pub struct OverloadedDemand {
    pub(super) service: String,
    /// Its table in the scenario.
    path: String,
    timeout_s: Option<f64>,
    attempts: u32,
    backoff_s: f64,
    multiplier: f64,
    jitter: f64,
    budget: Option<f64>,
    cancels: bool,
    sheds: bool,
    operator_after_s: Option<f64>,
    unresponsive_s: Option<f64>,
    /// The number of its tiers, overloaded or not.
    depth: usize,
    pub(super) tiers: Vec<OverloadedTier>,
}

/// A tier with a server that is sometimes overloaded.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct OverloadedTier {
    /// Empty for the work that stands in the demand itself.
    pub(super) name: String,
    path: String,
    servers: usize,
    /// Whether an added server would take an equal part of its work.
    scales_out: bool,
    /// The calls that a standard server completes in a second.
    per_server: Option<f64>,
    queue: Option<u32>,
    cold_factor: Option<f64>,
    autoscale_max: Option<u32>,
    autoscale_delay_s: Option<f64>,
}

/// What the model says about a tier.
pub struct TierFacts<'a> {
    pub serving: &'a Serving,
    pub servers: usize,
    pub scales_out: bool,
    pub per_server: Option<f64>,
    pub queue: Option<u32>,
}

impl OverloadedDemand {
    /// `tiers` are the overloaded ones.
    pub fn new(
        scenario: &Scenario,
        service: &ServiceSpec,
        behaviour: &Behaviour,
        tiers: &[TierFacts<'_>],
    ) -> OverloadedDemand {
        let path = format!("service.{}.demand", service.name);
        let tier = |facts: &TierFacts<'_>| OverloadedTier {
            name: facts.serving.name.clone(),
            path: match facts.serving.name.as_str() {
                "" => path.clone(),
                name => format!("{path}.tiers.{name}"),
            },
            servers: facts.servers,
            scales_out: facts.scales_out,
            per_server: facts.per_server,
            queue: facts.queue,
            cold_factor: facts.serving.cold.as_ref().map(|cold| cold.factor),
            autoscale_max: facts.serving.autoscale.map(|policy| policy.max),
            autoscale_delay_s: facts.serving.autoscale.map(|policy| policy.delay.seconds()),
        };
        let (clients, retry) = (behaviour.clients, behaviour.clients.retry);
        let timeout = service.demand.as_ref().and_then(|demand| demand.timeout);
        OverloadedDemand {
            service: service.name.clone(),
            timeout_s: timeout.map(|timeout| timeout.seconds()),
            attempts: retry.attempts,
            backoff_s: retry.backoff_s,
            multiplier: retry.multiplier,
            jitter: retry.jitter,
            budget: retry.budget.is_finite().then_some(retry.budget),
            cancels: !clients.wastes_work,
            sheds: clients.shed.is_some(),
            operator_after_s: clients.operator.map(|operator| operator.after.seconds()),
            unresponsive_s: scenario.traffic.unresponsive_s,
            depth: behaviour.tiers().count(),
            tiers: tiers.iter().map(tier).collect(),
            path,
        }
    }
}
