//! The result of capacity planning. See docs/contributing/load-model.md#capacity-planning.

use crate::analysis::assumptions::Assumed;
use quorate_core::diagnostic::Diagnostic;
use quorate_core::scenario::question::Lost;
use quorate_runner::design::description::Description;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

/// Headroom, the first shortfall and a purchase schedule.
///
/// Times are days from today, unless `series_end` or `after_days` moves day 0.
/// Rates are those of the busiest hour, summed over all services.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct CapacityPlan {
    /// Version of this format.
    pub schema: u32,
    /// The name of the scenario.
    pub scenario: String,
    /// The loss that the schedule covers.
    pub lost: Lost,
    /// The planning horizon.
    pub years: f64,
    /// If the demand was measured: the date on which its series ends, which stands for today.
    pub series_end: Option<String>,
    /// The days from that date, or from today, to day 0: `after` of `[load]`.
    #[serde(default)]
    pub after_days: f64,
    /// The utilisation that should not be exceeded.
    pub limit: f64,
    /// Today's demand.
    pub peak_per_s: f64,
    /// Whether the design has no demand, so that the load is the memory of its VMs.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_load_of_vms: bool,
    /// The growth of demand: 0.4 is 40% a year. None if it is unknown.
    pub growth_per_year: Option<f64>,
    /// When demand first exceeds the capacity with that loss: 0 if it does today, none if it does
    /// not within the horizon.
    pub first_shortfall_days: Option<f64>,
    /// What falls short, or why nothing does.
    pub first_shortfall_reason: ShortfallReason,
    /// The date over the ranges of the inputs, if any affects the load.
    pub first_shortfall_range_days: Option<DayRange>,
    /// Likewise, the probability of a shortfall within the horizon.
    pub shortfall_probability: Option<f64>,
    /// By how much today's demand can grow with that loss; none if a service is down.
    pub headroom: Option<f64>,
    /// What limits it.
    pub bottleneck: Option<Bottleneck>,
    /// Today's design with nothing lost, at N+1, at N+2 and with the loss `lost`.
    pub losses: Vec<Headroom>,
    /// What to buy, in the order in which it is needed.
    pub purchases: Vec<Purchase>,
    /// The date from which no purchase covers the demand, if any. A warning says why.
    pub unmet_from_days: Option<f64>,
    /// The currency of all costs.
    pub currency: String,
    /// Whether the prices are the built-in assumptions.
    pub has_assumed_prices: bool,
    /// The services that a retry storm can keep overloaded.
    pub retry_storms: Vec<RetryStorm>,
    /// The ranges that affect the load, the largest effect on the first shortfall first.
    pub inputs: Vec<ShortfallInput>,
    /// Demand over the horizon, as points of a line.
    pub demand: Vec<RatePoint>,
    /// Capacity with that loss, as steps: today's, then one for each delivery.
    pub capacity: Vec<RatePoint>,
    /// All notes and warnings.
    pub diagnostics: Vec<Diagnostic>,
    /// The structure and failure model of the design, for reports.
    #[serde(skip_deserializing, skip_serializing_if = "Option::is_none")]
    #[doc(hidden)]
    pub design: Option<Description>,
    /// The inputs and options that produced it.
    #[serde(default, skip_serializing_if = "Map::is_empty")]
    pub settings: Map<String, Value>,
    /// What the result assumes and leaves out. In JSON its two lists are at the top level.
    #[serde(flatten, skip_deserializing)]
    pub assumed: Assumed,
}

impl CapacityPlan {
    /// The entry of `losses` for the loss that the schedule covers.
    pub fn planned_loss(&self) -> Option<&Headroom> {
        self.losses.iter().find(|row| row.lost == self.lost)
    }
}

/// What falls short first, or why nothing does.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum ShortfallReason {
    /// A node exceeds the utilisation limit.
    Utilisation,
    /// A service misses its latency objective.
    Latency,
    /// The loss takes a service down, whatever the demand.
    ServiceDown,
    /// Demand does not grow, and fits.
    NoGrowth,
    /// Demand fits today, and its growth is unknown.
    UnknownGrowth,
    /// Demand fits until the end of the horizon.
    BeyondHorizon,
}

/// A date over the ranges of the inputs. A percentile is none if it lies more than 30 years ahead.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct DayRange {
    /// The 5th percentile.
    pub low: Option<f64>,
    /// The 50th percentile.
    pub median: Option<f64>,
    /// The 95th percentile.
    pub high: Option<f64>,
}

/// The first limit that a growing demand reaches.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Bottleneck {
    /// Which limit.
    pub resource: LimitedResource,
    /// The service that misses its objective, or makes most of the node's work.
    pub service: String,
    /// The tier that makes most of the node's work. An unnamed tier has the name of the node group.
    pub tier: String,
    /// The node that reaches the limit; for latency, the busiest node of the service.
    pub node: String,
}

/// What a demand can run out of.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum LimitedResource {
    /// The utilisation limit, for processors.
    Cpu,
    /// The utilisation limit, for memory.
    Memory,
    /// The latency objective.
    Latency,
}

/// Today's design after the worst loss of one kind.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Headroom {
    /// The kind of loss.
    pub lost: Lost,
    /// The nodes of the worst such loss.
    pub lost_nodes: Vec<String>,
    /// Whether a worse loss may exist, because only a sample was tried.
    pub is_sampled: bool,
    /// The services that it takes down. If there are any, the figures below are none or empty.
    pub down: Vec<String>,
    /// By how much today's demand can grow: 0.2 is 20%. Negative if it exceeds the capacity.
    pub headroom: Option<f64>,
    /// The highest demand within the utilisation limit and the latency objectives.
    pub capacity_per_s: Option<f64>,
    /// What limits it.
    pub bottleneck: Option<Bottleneck>,
    /// When demand first exceeds it, even after the horizon; none if not within 30 years.
    pub shortfall_days: Option<f64>,
    /// Each tier against the utilisation limit.
    pub tiers: Vec<TierHeadroom>,
    /// Each service that has a latency objective.
    pub latency: Vec<LatencyHeadroom>,
    /// The changes that make today's demand fit: empty if it does, none if no change helps.
    pub needs_today: Option<Vec<Expansion>>,
}

/// One tier after the loss that is worst for it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct TierHeadroom {
    /// The service whose requests pass it.
    pub service: String,
    /// Its name, or that of its node group.
    pub tier: String,
    /// Its first node to reach the limit.
    pub node: String,
    /// The resource that reaches the limit.
    pub resource: LimitedResource,
    /// Today's utilisation of that resource, by all the work of the node.
    pub utilisation: f64,
    /// By how much today's demand can grow until then.
    pub headroom: f64,
    /// When demand reaches the limit; none if not within 30 years.
    pub shortfall_days: Option<f64>,
}

/// The latency objective of one service after the loss that is worst for it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct LatencyHeadroom {
    /// Its name.
    pub service: String,
    /// The share of requests that must be served in time.
    pub share: f64,
    /// That time, in seconds.
    pub under_s: f64,
    /// Today's percentile `share` of the latency of served requests; none if it is unbounded.
    pub latency_s: Option<f64>,
    /// By how much today's demand can grow until the objective is missed.
    pub headroom: f64,
    /// When the objective is first missed; none if not within 30 years.
    pub shortfall_days: Option<f64>,
}

/// A way to raise the capacity.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum ExpansionKind {
    /// More servers like those of a node group.
    AddServers,
    /// More servers do not help: all servers of the group are replaced by larger ones.
    LargerServers,
    /// A higher `max` for the autoscaling of a tier.
    RaiseAutoscaleMax,
}

/// One change of the design.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Expansion {
    /// What changes.
    pub kind: ExpansionKind,
    /// The node group.
    pub group: String,
    /// The servers that are added or replaced.
    pub servers: u64,
    /// The servers of the group afterwards, or the new `max`.
    pub total: u64,
    /// Their `size` afterwards.
    pub size: f64,
    /// The override that makes the change, as `path=value`.
    pub set: String,
}

/// One entry of the schedule.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Purchase {
    /// What is bought. In JSON its keys are at this level.
    #[serde(flatten)]
    pub expansion: Expansion,
    /// The limit that requires it; none if it keeps a service up.
    pub bottleneck: Option<Bottleneck>,
    /// When it must be in service.
    pub needed_days: f64,
    /// That date over the ranges of the inputs.
    pub needed_range_days: Option<DayRange>,
    /// The time from order to service.
    pub lead_time_days: f64,
    /// When to order; negative if that date has passed.
    pub order_days: f64,
    /// That date over the ranges of the inputs.
    pub order_range_days: Option<DayRange>,
    /// The purchase price. All costs are none for autoscaling.
    pub cost_once: Option<f64>,
    /// The additional running costs.
    pub cost_per_year: Option<f64>,
    /// The purchase price, and the running costs until the end of the horizon.
    pub cost: Option<f64>,
    /// The sum of `cost` up to this purchase.
    pub cumulative_cost: f64,
}

/// The demand above which the retries of a service keep it overloaded, once it is.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct RetryStorm {
    /// Its name.
    pub service: String,
    /// The attempts for each request while all of them time out.
    pub amplification: f64,
    /// The threshold with all nodes up.
    pub recovers_below_per_s: f64,
    /// The threshold while the loss lasts; none if the loss takes a service down.
    pub recovers_after_loss_below_per_s: Option<f64>,
    /// When demand first exceeds the lower of the two; none if not within 30 years.
    pub from_days: Option<f64>,
}

/// The effect of one uncertain input, with all others at their central values.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct ShortfallInput {
    /// The path or name of the range.
    pub input: String,
    /// Its two ends, in the syntax of a scenario.
    pub between: [String; 2],
    /// The first shortfall at each end; none if not within 30 years.
    pub shortfall_days: [Option<f64>; 2],
}

/// A request rate at a date.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct RatePoint {
    /// The date.
    pub days: f64,
    /// The rate at the central values of the inputs.
    pub per_s: f64,
    /// Its 5th and 95th percentile over their ranges.
    pub range_per_s: Option<[f64; 2]>,
}
