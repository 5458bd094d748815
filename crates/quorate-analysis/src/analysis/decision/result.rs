//! The choice among compared designs. Its field names are the JSON keys under `decision`.
//!
//! A [`TargetStatus`] is ordered from best to worst: met, undecided, missed. As an `Option`, None means that
//! nothing is asked for, and comes before them all.

use super::prices::{DataLoss, Prices};
use super::reversal::{DecisiveDefault, Reversal, SearchedInput, UnsearchedInput};
use crate::analysis::figures::{Findings, Sources};
use crate::analysis::stated_goals::{GoalStatuses, PeakAfterLoss};
use quorate_core::automaton::Nanos;
use quorate_core::data::words::Text;
use quorate_core::diagnostic::Diagnostic;
use quorate_core::figures::{self, InJson, Interval, Unit};
use quorate_core::scenario::safety::DataRisk;
use quorate_engine::estimate::Estimate;
use quorate_runner::design::inventory::Cost;
use quorate_runner::experiments::load::state::exceeds;
use quorate_runner::record::RunOutcome;
use quorate_runner::record::data_loss::LostWrites;
pub use quorate_runner::record::failover::FailoverTime;
use quorate_runner::record::loss_sizes::StoreLosses;
use quorate_runner::record::recovery::{DisasterRecovery, Objective};
use quorate_runner::record::target::TargetStatus;
use quorate_runner::serde_adapters::{in_order, read_in_order};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value, json};

/// Which design to choose, and why.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Decision {
    /// The name of the design to choose. None if every design is unsafe, lacks capacity or misses a target, if
    /// fewer than two are ranked, the comparison was interrupted, a price is missing, or it has `cases`.
    pub recommended: Option<String>,
    /// If no design will do: the one to start from.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub closest: Option<String>,
    /// A change of the recommended or closest design against its main cause of downtime. It is given if the design
    /// misses a target, or if the change is a better buy than another node.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub remedy: Option<Remedy>,
    /// A change that limits the lost writes of that design. It is not simulated.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lost_writes_remedy: Option<Remedy>,
    /// The servers that would carry the peak, if no design does.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub servers_needed: Option<ServersNeeded>,
    /// Whether it keeps more writes than another design by waiting for replicas. That latency is not modelled.
    #[serde(default)]
    pub adds_commit_latency: bool,
    /// The design that the rule chooses, even if all are unsafe or overloaded.
    pub best_for_service: Option<String>,
    /// The design whose unpriced parts keep the choice open: it is the best if they are free.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub needs_price: Option<String>,
    /// How it was chosen.
    pub rule: DecisionRule,
    /// A design that sampling error alone could make the choice.
    pub close_rival: Option<String>,
    /// The prices of downtime between which the choice holds. None if a target takes the place of the price.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub price_band: Option<PriceBand>,
    /// The conditions on single inputs that would change the choice. None without a choice.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) reversals: Option<Vec<Reversal>>,
    /// The inputs along which they were sought; none if the search was left out.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) searched_inputs: Vec<SearchedInput>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) unsearched_inputs: Vec<UnsearchedInput>,
    /// The recorded assumptions of a template that would change the choice.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) decisive_defaults: Vec<DecisiveDefault>,
    /// Whether the search was stopped before it had tried all inputs.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) is_search_interrupted: bool,
    /// The service that decides.
    pub service: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) label: Option<Text>,
    /// Whether failed requests count as its downtime, as they do with a demand.
    pub is_by_requests: bool,
    /// Whether the comparison was stopped before it was complete.
    pub interrupted: bool,
    /// The currency of all prices.
    pub currency: String,
    /// Whether the prices are the built-in assumptions.
    pub has_example_prices: bool,
    /// The price of an hour of downtime, if one was given.
    pub downtime_cost_per_hour: Option<f64>,
    /// The example price from the price list, if none was given.
    #[serde(default)]
    pub example_downtime_cost_per_hour: Option<f64>,
    /// The prices in the total costs. None in the results of earlier releases, and if cases differ in them.
    #[serde(default)]
    pub prices: Option<Prices>,
    /// Whether a service that counts has an availability target.
    #[serde(skip)]
    pub(super) has_target: bool,
    /// The designs, in the order in which they were given.
    pub designs: Vec<DesignFigures>,
    /// The other services that count.
    pub other_services: Vec<OtherService>,
    /// With a list of conditions or goals: the decision for each value.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub cases: Vec<DecisionCase>,
}

/// The values of the listed conditions and goals, by their paths.
pub type Conditions = Vec<(String, String)>;

/// The decision at one value of each listed condition and goal.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct DecisionCase {
    /// Those values, by their paths.
    #[serde(serialize_with = "in_order", deserialize_with = "read_in_order")]
    pub conditions: Conditions,
    /// The choice among the designs that have them.
    pub decision: Decision,
}

/// The prices of an hour of downtime between which a design has the lowest total cost.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct PriceBand {
    /// The price below which a cheaper design takes over. None if none does.
    pub from: Option<PriceBoundary>,
    /// The price above which a dearer design takes over, or may do so.
    pub to: Option<PriceBoundary>,
}

/// One end of a [`PriceBand`].
#[derive(Clone, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct PriceBoundary {
    /// The name of the design that wins beyond it.
    pub design: String,
    /// The price at which both cost the same. None if the dearer one is not estimated to save anything.
    pub per_hour: Option<f64>,
    /// The low end of the confidence interval of that price.
    pub low: f64,
    /// The high end. None if the saving is not significant.
    pub high: Option<f64>,
}

impl PriceBoundary {
    /// The break-even price. If the saving is not significant, only the low end of its interval is known, and is
    /// given instead.
    pub(crate) fn known_per_hour(&self) -> f64 {
        self.high.and(self.per_hour).unwrap_or(self.low)
    }
}

/// What it takes to carry a peak that none of the compared designs carries.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum ServersNeeded {
    /// These groups need so many servers.
    More(Vec<(String, u64)>),
    /// No number of servers will do.
    Larger,
}

/// The rule by which a design is chosen among those that meet the targets.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum DecisionRule {
    /// The lowest sum of the costs of its machines, its expected downtime and its lost data.
    TotalCost,
    /// The same without the cost of downtime, which an availability target replaces.
    Targets,
    /// Only in the results of earlier releases: the cheapest within 25% or 1 min of the least downtime.
    Value,
}

/// One design in a [`Decision`]. A figure is None where it is unknown or does not apply.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[non_exhaustive]
pub struct DesignFigures {
    /// The name of the design.
    pub name: String,
    /// Its number of nodes, if nothing else sets it apart.
    pub size: Option<u64>,
    /// A group and its number of nodes, if nothing else sets the design apart.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub group_size: Option<(String, u64)>,
    /// Whether that size was asked for with a witness, which it does not count.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_witness: bool,
    /// The site of its witness, if it has several sites.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) witness_site: Option<String>,
    /// The names of the systems that it runs.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) systems: Vec<String>,
    /// Whether it competes. False for a static k-of-n model beside real designs, and without the deciding service.
    pub is_ranked: bool,
    /// The cost of its machines, further sites and priced parts. None if it has an unpriced part that
    /// another design lacks, or only unpriced ones.
    pub cost_per_year: Option<f64>,
    /// Where that is None, the cost of what has a price.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cost_at_least_per_year: Option<f64>,
    /// The parts that have no price, and that its cost leaves out.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub unpriced: Vec<String>,
    /// What the writes and the data that it is expected to lose in a year are worth.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub data_cost_per_year: Option<Estimate>,
    /// Its cost with that of its lost data and, unless a target replaces its price, of its expected downtime.
    pub total_cost_per_year: Option<f64>,
    /// The expected downtime: with ranges, the mean over the plausible cases.
    pub downtime_s_per_year: Option<Estimate>,
    /// The range of the downtime in 90% of the plausible cases.
    pub downtime_range_s: Option<[f64; 2]>,
    /// The expected share of requests that fail, with a demand.
    pub failed_share: Option<Estimate>,
    /// How many nodes, whichever they are, may lose power at once.
    pub failures_tolerated: Option<u64>,
    /// How many nodes may lose power one after another.
    pub failures_tolerated_in_sequence: Option<u64>,
    /// Whether these two are lower bounds, because more losses have too many combinations.
    pub may_tolerate_more: bool,
    /// Whether it recovers from the crash of any one node, but not from every loss of a node's power.
    #[serde(default)]
    pub tolerates_only_crashes: bool,
    /// With several sites: whether it recovers by itself from the loss of any one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub survives_site_loss: Option<bool>,
    /// If it survives the loss of a site: the other services that count, and do not survive it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) others_stopped_by_site_loss: Vec<String>,
    /// The time of its automatic failovers at the central values. [`Self::figure`] has the figures of all crashes.
    pub failover_s: FailoverTime,
    /// With several tiers: the one whose failover that is, or that has none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub failover_tier: Option<String>,
    /// With several tiers: one in which a further loss stops the service.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub weakest_tier: Option<String>,
    /// With several tiers: that of the busiest node after the loss of one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub busiest_tier: Option<String>,
    /// Its busiest resource, `cpu` or `memory`, if any demand needs memory.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub busiest_resource: Option<String>,
    /// Why the losses of nodes could not be examined.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub diagnostics: Vec<Diagnostic>,
    /// The utilisation of the busiest node at the peak, with all nodes up.
    pub utilisation: Option<f64>,
    /// `utilisation` after the worst loss of one node. None also if that stops a service.
    pub utilisation_one_lost: Option<f64>,
    /// `utilisation` in the busiest hour of the planning year, with growth and dated peaks.
    #[serde(default)]
    pub utilisation_in_planning_year: Option<f64>,
    /// With a demand: its busiest hour after the loss of servers that it must survive, by default of one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub peak_after_loss: Option<PeakAfterLoss>,
    /// Without a demand: the factor by which the loss of one node raises the load of the busiest one.
    pub load_factor_one_lost: Option<f64>,
    /// The expected number of events that lose acknowledged writes.
    pub lost_writes_per_year: Option<Estimate>,
    /// The seconds of writes that they lose together.
    #[serde(default)]
    pub lost_seconds_per_year: Option<Estimate>,
    /// The usual and the large loss of each system that loses writes.
    #[serde(default)]
    pub lost_writes_by_store: Vec<StoreLosses>,
    /// The settings that keep it from being recommended.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub data_risks: Vec<DataRisk>,
    /// A compared value that the software would refuse or replace, which keeps it from being recommended.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub overridden: Option<String>,
    /// The change that it was given to meet a goal. Its figures are those with the change.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub needed_change: Option<Remedy>,
    /// Whether the compared settings have the values that the scenario has without them.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) is_default: bool,
    /// The expected share of its data that is lost for good within a year.
    #[serde(skip)]
    pub(crate) share_destroyed: Option<Estimate>,
    /// Whether it would have been chosen but for the writes or the data that it loses.
    #[serde(default)]
    pub loses_by_lost_writes: bool,
    /// RPO, RTO and permanent loss of each data set.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub disaster_recovery: Vec<DisasterRecovery>,
    /// Whether it meets the targets and limits of its scenario, if that states any.
    pub targets: Option<TargetStatus>,
    /// The availability that its deciding service must reach.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) availability_target: Option<f64>,
    /// The part of `targets` that is due to a limit on failovers or a stated loss of servers.
    #[serde(default, skip_serializing_if = "GoalStatuses::is_empty")]
    pub(crate) goals: GoalStatuses,
    /// What it gains over the best cheaper design.
    pub step: Option<Step>,
    /// The figures that the catalogue of figures (`figures::all`) declares, and that have no field here, by key.
    /// They are JSON values, so that a result with the figures of a later release still opens.
    #[serde(flatten)]
    pub(crate) listed: Map<String, Value>,
}

impl DesignFigures {
    /// A figure that has no field here, by its JSON key. One without an interval is exact.
    pub fn figure(&self, key: &str) -> Option<Estimate> {
        let full_confidence = 1.0;
        let exact = |value: f64| Estimate::exact(value, full_confidence);
        match self.listed.get(key)? {
            Value::Number(number) => number.as_f64().map(exact),
            Value::Bool(flag) => Some(exact(f64::from(*flag))),
            other => Estimate::deserialize(other).ok(),
        }
    }

    /// Stores each figure of the catalogue that has a JSON key of its own and no field, for the deciding `service`.
    /// The JSON type follows from its declaration, and a missing figure becomes null.
    pub(super) fn add_catalogue_figures(
        &mut self,
        run: &RunOutcome,
        service: &str,
        findings: Findings<'_>,
    ) {
        let sources = run.service(service).map(|service| Sources {
            run,
            service,
            findings,
        });
        for figure in figures::all().iter().filter(|one| one.json == InJson::Key) {
            let value = sources.and_then(|sources| sources.read(figure));
            let value = value.map(|value| match (figure.interval, figure.unit) {
                (Interval::Confidence, _) => json!(value),
                (_, Unit::Count) => json!(value.estimate as u64),
                (_, Unit::Flag) => json!(value.estimate != 0.0),
                _ => json!(value.estimate),
            });
            self.listed.insert(figure.key.clone(), value.into());
        }
    }

    pub(crate) fn lost_writes(&self) -> Option<LostWrites> {
        Some(LostWrites {
            data_loss_events: self.lost_writes_per_year?,
            lost_seconds: self.lost_seconds_per_year?,
        })
    }

    /// The two kinds of lost data that have a price: lost writes, and data that is destroyed.
    pub(crate) fn data_loss(&self) -> DataLoss {
        DataLoss::new(self.lost_writes(), self.share_destroyed)
    }

    /// The yearly downtime in seconds by which it is judged. With a demand, a share of failed requests counts as
    /// that share of the year. It is infinite if unknown, so that such a design sorts last.
    pub(crate) fn judged_s(&self) -> f64 {
        let of_requests = self
            .failed_share
            .map(|share| share.scaled(Nanos::SECONDS_PER_YEAR));
        // `abs` turns -0.0 into 0.0, because callers sort by `total_cmp` or by bits, where the two differ.
        of_requests
            .or(self.downtime_s_per_year)
            .map_or(f64::INFINITY, |time| time.estimate.abs())
    }

    /// The worst status of the RPOs of its data sets. None if no RPO is stated.
    pub(crate) fn rpo_status(&self) -> Option<TargetStatus> {
        let statuses = self
            .disaster_recovery
            .iter()
            .filter_map(|data| Some(data.status(Objective::Rpo, data.rpo_target_s?)));
        statuses.max()
    }

    /// Whether it is safe, runs as it is configured, and carries its demand.
    pub(crate) fn is_sound(&self) -> bool {
        self.data_risks.is_empty() && self.overridden.is_none() && !self.lacks_capacity()
    }

    /// Whether it is overloaded, or is not shown to carry its peak after the loss of servers that it must survive.
    pub(crate) fn lacks_capacity(&self) -> bool {
        let status = self.peak_after_loss.map(|peak| peak.status);
        self.is_overloaded() || status > Some(TargetStatus::Met)
    }

    /// Whether it meets all its targets, or has none.
    pub(crate) fn meets_targets(&self) -> bool {
        self.targets <= Some(TargetStatus::Met)
    }

    /// The cost of its priced parts, with the list of the others.
    pub(crate) fn cost(&self) -> Option<Cost> {
        Some(Cost {
            per_year: self.cost_per_year.or(self.cost_at_least_per_year)?,
            unpriced: self.unpriced.clone(),
        })
    }

    pub(super) fn set_cost(&mut self, cost: &Cost) {
        (self.cost_per_year, self.unpriced) = (Some(cost.per_year), cost.unpriced.clone());
    }

    /// Whether a peak of the planning year exceeds its capacity even with all nodes up.
    pub(crate) fn is_overloaded(&self) -> bool {
        self.utilisation_in_planning_year
            .or(self.utilisation)
            .is_some_and(|share| exceeds(share, 1.0))
    }
}

/// The step from a cheaper design to a more expensive one.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Step {
    /// The name of the cheaper design.
    pub from: String,
    /// The expected downtime that the step saves.
    pub saved_s_per_year: Estimate,
    /// The price of an hour of downtime from which it pays, lost data included. None without a significant saving.
    pub break_even_per_hour: Option<f64>,
    /// The confidence interval of that price.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub break_even_interval: Option<[f64; 2]>,
}

/// A service that does not decide.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct OtherService {
    /// Its name.
    pub service: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) label: Option<Text>,
    /// The design that the rule chooses for it, if that of the deciding service is significantly worse for it.
    pub prefers: Option<String>,
    /// Whether its figures are failed requests, as seconds of full outage, because time hides them.
    pub is_by_requests: bool,
    /// Its expected downtime in each design.
    pub downtime_s_per_year: Vec<Option<Estimate>>,
    /// Its failover time in each design.
    #[serde(default)]
    pub failover_s: Vec<Option<FailoverTime>>,
}

impl Decision {
    /// The recommended design, or else the closest, with its index.
    #[doc(hidden)]
    pub fn featured(&self) -> Option<(usize, &DesignFigures)> {
        let name = self.recommended.as_ref().or(self.closest.as_ref())?;
        self.designs
            .iter()
            .enumerate()
            .find(|(_, design)| design.name == *name)
    }

    pub(crate) fn recommended_index(&self) -> Option<usize> {
        let name = self.recommended.as_ref()?;
        self.designs.iter().position(|design| design.name == *name)
    }

    /// The same decision with the figures of only some designs, by their indices. The lists of the other services
    /// run parallel to `designs`, so they are cut alike.
    pub(crate) fn restricted_to(&self, indices: &[usize]) -> Decision {
        fn picked<T: Clone>(all: &[T], indices: &[usize]) -> Vec<T> {
            let items = indices.iter().filter_map(|index| all.get(*index));
            items.cloned().collect()
        }
        let mut part = self.clone();
        part.designs = picked(&self.designs, indices);
        for other in &mut part.other_services {
            other.downtime_s_per_year = picked(&other.downtime_s_per_year, indices);
            other.failover_s = picked(&other.failover_s, indices);
        }
        part
    }

    /// The design with this name.
    pub fn design(&self, name: &str) -> Option<&DesignFigures> {
        self.designs.iter().find(|design| design.name == name)
    }
}

/// A change of the recommended or closest design.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Remedy {
    /// Its id in `advise`.
    pub id: String,
    /// The overrides that make it, as `PATH=VALUE`.
    pub set: Vec<String>,
    /// What it adds to the cost.
    pub cost_per_year: f64,
    /// The expected downtime that it saves, if it was simulated.
    pub saved_s_per_year: Option<Estimate>,
}
