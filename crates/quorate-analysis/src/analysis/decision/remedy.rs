//! The changes that a comparison suggests for its *featured* design, which is the recommended one, or else the
//! closest to the goals: one against its main cause of downtime, one against lost writes, and the servers that its
//! peak needs.
//!
//! The changes come from the advice catalogue, which lists them by the cause that they address. With a demand (a
//! load of requests), unavailability is the share of failed requests, and otherwise that of the time.

use super::downtime::Downtimes;
use super::result::{DecisionRule, Remedy, ServersNeeded};
use super::{
    Decision, DesignFigures, TargetStatus, downtime_cost, loses_clearly_more, paired_runs,
};
use crate::analysis::demand_sizes;
use crate::analysis::modification::{self, Modification};
use crate::analysis::uncertain::{DesignForecast, ServiceForecaster};
use quorate_core::automaton::Nanos;
use quorate_core::diagnostic::Diagnostic;
use quorate_core::scenario::advice::{Costs, Overrides, Variant, assignments};
use quorate_core::scenario::{ComponentKind, Scenario, safety};
use quorate_core::sort::Sort;
use quorate_engine::estimate::Estimate;
use quorate_runner::design::Design;
use quorate_runner::evaluation::Evaluator;
use quorate_runner::execution::{ProgressObserver, RunError};
use quorate_runner::experiments::load::state::exceeds;
use quorate_runner::record::RunOutcome;
use quorate_runner::record::causes::RootCause;
use std::sync::atomic::AtomicBool;

/// A remedy is worth a sentence if it saves this share of the downtime, and this many seconds a year. Both are
/// heuristics: lower values would fill the answer with trivial advice.
const NOTABLE_SHARE: f64 = 0.01;
const NOTABLE_S: f64 = 60.0;
/// The cause, in the advice catalogue, of a tier that has only one server.
const LONE_SERVER: &str = "lone_server";

/// The changes that would make a design lose fewer writes, and are as safe, each with the overrides that it adds.
/// The cheapest come first.
pub fn for_lost_writes(
    design: &Variant<'_>,
    scenario: &Scenario,
    costs: &Costs,
) -> Result<Vec<(Remedy, Overrides)>, RunError> {
    let changes = modification::addressing(modification::LOST_WRITES, design);
    let all = priced(
        changes.map_err(RunError::Scenario)?,
        design,
        scenario,
        costs,
    );
    Ok(all
        .into_iter()
        .map(|change| (change.remedy, change.set))
        .collect())
}

/// A warning if a design states an RPO, but lacks a setting that keeps writes.
pub fn lacks_setting_for_rpo(design: &Variant<'_>, scenario: &Scenario) -> Option<Diagnostic> {
    let loses_writes = || modification::can_save_writes(design).unwrap_or(false);
    (!scenario.rpo_targets_s.is_empty() && loses_writes())
        .then(|| Diagnostic::warning("new-rpo-needs-settings"))
}

/// A change with its price, and the design that it gives.
struct PricedChange {
    remedy: Remedy,
    /// The overrides that it adds.
    set: Overrides,
    scenario: Scenario,
}

/// Those of the changes that have a price, and give a valid design that is as safe; the cheapest first.
fn priced(
    changes: Vec<Modification>,
    base: &Variant<'_>,
    before: &Scenario,
    costs: &Costs,
) -> Vec<PricedChange> {
    let risks = safety::data_risks(before);
    let mut all = Vec::from_iter(changes.into_iter().filter_map(|change| {
        let variant = change.apply(base).ok()?;
        let scenario = modification::accepted(&variant, before)
            .ok()
            .filter(|after| safety::new_risk(after, &risks).is_none())?;
        // A change appends its overrides to those of the base.
        let set = variant.set[base.set.len()..].to_vec();
        let remedy = Remedy {
            set: assignments(&set),
            cost_per_year: costs
                .per_year(&change.items(before, Some(&scenario)))
                .ok()?,
            id: change.id,
            saved_s_per_year: None,
        };
        Some(PricedChange {
            remedy,
            set,
            scenario,
        })
    }));
    all.order_by(|a, b| a.remedy.cost_per_year.total_cmp(&b.remedy.cost_per_year));
    all
}

/// The key under which the advice catalogue lists the changes for a root cause. It tells shared components apart by
/// their kind, and has one key for all crashes of servers.
pub(crate) fn cause_key(root: &RootCause, scenario: &Scenario) -> &'static str {
    let component = scenario
        .components
        .iter()
        .find(|component| component.name == root.subject);
    match (root.kind, component.map(|component| component.kind)) {
        ("component", _)
            if scenario
                .regions()
                .iter()
                .any(|region| region.name == root.subject) =>
        {
            "region"
        }
        ("component", Some(ComponentKind::Power)) => "power",
        ("component", Some(ComponentKind::Switch)) => "switch",
        ("component", Some(ComponentKind::Site)) => "zone",
        ("primary_crash" | "active_crash" | "overlapping_crashes", _) => "server_crash",
        (kind, _) => kind,
    }
}

/// The inputs of the search for remedies. Each list has an entry for each compared design.
pub struct RemedySearch<'a> {
    /// The designs as scenario texts with overrides, to which changes can be applied.
    pub variants: &'a [Variant<'a>],
    /// The same designs as they were read for simulation.
    pub designs: &'a [Design<'a>],
    pub outcomes: &'a [RunOutcome],
    pub costs: &'a Costs,
    pub evaluator: &'a Evaluator,
}

/// The yearly cost that a remedy must not exceed, and the seconds of downtime a year that it must save more than.
struct ValueToBeat {
    cost: f64,
    saved_s: f64,
    /// The price of an hour of downtime, if the remedy has to pay for itself.
    price: Option<f64>,
}

impl RemedySearch<'_> {
    /// Adds the remedies for the featured design to a decision. It simulates one changed design at most.
    pub fn complete(
        &self,
        decision: &mut Decision,
        progress: &dyn ProgressObserver,
    ) -> Result<(), RunError> {
        let Some((index, design)) = decision.featured() else {
            return Ok(());
        };
        let lost_writes_remedy = self.against_lost_writes(index, design)?;
        let adds_commit_latency = self.adds_commit_latency(decision, index)?;
        let to_beat = self.value_to_beat(decision, index);
        let servers_needed = (design.lacks_capacity())
            .then(|| self.servers_needed(index, progress.stop()))
            .flatten();
        if let Some(to_beat) = to_beat {
            // The decision may know the service by an alias, which the scenario lacks.
            let service = self.outcomes[index].own_name(&decision.service);
            // A tier with a single server is a single point of failure that no compared size removes. The user should
            // learn of it at any price, so its remedy only has to save notable downtime.
            decision.remedy = match self.for_lone_server(index, design)? {
                Some(change) => self.if_it_saves(index, change, service, progress)?,
                None => self.of_main_cause(index, design, service, &to_beat, progress)?,
            };
        }
        decision.lost_writes_remedy = lost_writes_remedy;
        decision.servers_needed = servers_needed;
        decision.adds_commit_latency = adds_commit_latency;
        Ok(())
    }

    /// The cheapest change against lost writes, if the design certainly loses some, and no met RPO allows that.
    fn against_lost_writes(
        &self,
        index: usize,
        design: &DesignFigures,
    ) -> Result<Option<Remedy>, RunError> {
        let loses_writes = design
            .lost_writes_per_year
            .is_some_and(|events| events.low > 0.0);
        if !loses_writes || design.rpo_status() == Some(TargetStatus::Met) {
            return Ok(None);
        }
        let changes = self.addressing(index, modification::LOST_WRITES)?;
        Ok(self.cheapest(index, changes).map(|(remedy, _)| remedy))
    }

    /// Whether a design keeps clearly more writes than an asynchronous rival by replicating synchronously. The wait
    /// for replicas is not modelled, so the answer has to mention it.
    fn adds_commit_latency(&self, decision: &Decision, index: usize) -> Result<bool, RunError> {
        let lost_writes = decision.designs[index].lost_writes();
        for (rival, figures) in decision.designs.iter().enumerate() {
            if loses_clearly_more(figures.lost_writes(), lost_writes)
                && self.is_asynchronous(rival)?
            {
                return Ok(!self.is_asynchronous(index)?);
            }
        }
        Ok(false)
    }

    /// What a remedy for the downtime of the featured design must achieve. None if no such remedy is of use.
    fn value_to_beat(&self, decision: &Decision, index: usize) -> Option<ValueToBeat> {
        if decision.recommended.is_some() {
            return match decision.rule {
                // Beside a target that is met, less downtime is worth nothing.
                DecisionRule::Targets => None,
                _ => self.next_node(decision, index),
            };
        }
        // No design will do. Less downtime helps only if the design fails by its availability, and then any cost is
        // acceptable. `targets` is the worst status of all that is asked for, in the order met, undecided, missed.
        // If it is worse than those of the RPO and of the `goals` (failover time, loss of servers), they are not why.
        let design = &decision.designs[index];
        let fails_by_availability = !design.meets_targets()
            && design.targets > design.rpo_status()
            && design.targets > design.goals.worst()
            && !design.lacks_capacity();
        fails_by_availability.then_some(ValueToBeat {
            cost: f64::INFINITY,
            saved_s: 0.0,
            price: None,
        })
    }

    /// What the next larger design costs and saves, since a remedy must be a better buy than more nodes. It is read
    /// from the `step` of that design, which is its gain over the best cheaper one. Further nodes save less and
    /// less, so for the largest design its own step serves as an upper bound.
    fn next_node(&self, decision: &Decision, chosen: usize) -> Option<ValueToBeat> {
        let size = |design: usize| self.outcomes[design].nodes;
        let mut larger = Vec::from_iter(
            (0..decision.designs.len()).filter(|design| size(*design) > size(chosen)),
        );
        larger.order_by_key(|design| (size(*design), &decision.designs[*design].name));
        larger.into_iter().chain([chosen]).find_map(|to| {
            let step = decision.designs[to].step.as_ref()?;
            let from = decision
                .designs
                .iter()
                .position(|design| design.name == step.from)
                .filter(|from| size(*from) < size(to))?;
            Some(ValueToBeat {
                cost: decision.designs[to].cost_per_year? - decision.designs[from].cost_per_year?,
                saved_s: step.saved_s_per_year.estimate.max(0.0),
                price: decision.downtime_cost_per_hour,
            })
        })
    }

    /// The cheapest change that backs up a tier with a single server, such as the only load balancer in front of a
    /// cluster. Its failure stops the service however large the other tiers are, so no compared size helps.
    fn for_lone_server(
        &self,
        index: usize,
        design: &DesignFigures,
    ) -> Result<Option<(Remedy, Scenario)>, RunError> {
        // Only a design with several tiers has a `weakest_tier`. With one tier, a larger size is itself the remedy.
        if design.failures_tolerated != Some(0) || design.weakest_tier.is_none() {
            return Ok(None);
        }
        Ok(self.cheapest(index, self.addressing(index, LONE_SERVER)?))
    }

    /// Simulates the changed design, and returns the remedy with its saving if even the low end of that is notable.
    fn if_it_saves(
        &self,
        index: usize,
        (mut remedy, changed): (Remedy, Scenario),
        service: &str,
        progress: &dyn ProgressObserver,
    ) -> Result<Option<Remedy>, RunError> {
        let changed = Design::new(&changed, self.designs[index].files);
        let saved = self.saving(&self.outcomes[index], changed, service, progress)?;
        let saved_s = saved.scaled(Nanos::SECONDS_PER_YEAR);
        remedy.saved_s_per_year = Some(saved_s);
        Ok((saved_s.low > NOTABLE_S).then_some(remedy))
    }

    /// The cheapest change against the design's main cause of unavailability, if it is worthwhile: its saving is
    /// notable, it beats `to_beat`, and it pays for itself. These tests are first applied to the most that it could
    /// save, which often spares the simulation.
    fn of_main_cause(
        &self,
        index: usize,
        design: &DesignFigures,
        service: &str,
        to_beat: &ValueToBeat,
        progress: &dyn ProgressObserver,
    ) -> Result<Option<Remedy>, RunError> {
        let (scenario, before) = (self.designs[index].scenario, &self.outcomes[index]);
        let Some(result) = before.service(service) else {
            return Ok(None);
        };
        let by_requests = design.failed_share.is_some();
        let unavailability = result.expected_share(by_requests).estimate;
        // If the loss of one node overloads a tier, that is taken as the main cause, and one more server as its remedy.
        // Otherwise it is the first root cause, which has the largest share of the unavailability.
        let bottleneck = design.busiest_tier.as_ref().filter(|_| {
            design
                .utilisation_one_lost
                .is_some_and(|load| exceeds(load, 1.0))
        });
        let (changes, max_saving) = match (bottleneck, result.expected_causes().root_causes.first())
        {
            (Some(tier), _) => (
                Vec::from_iter(modification::one_more(scenario, tier, self.costs)),
                unavailability,
            ),
            (None, Some(root)) => (
                self.addressing(index, cause_key(root, scenario))?,
                root.share * unavailability,
            ),
            (None, None) => return Ok(None),
        };
        let saves_enough = |saved: f64| {
            saved > NOTABLE_SHARE * unavailability
                && saved * Nanos::SECONDS_PER_YEAR > to_beat.saved_s.max(NOTABLE_S)
        };
        let pays = |remedy: &Remedy, saved| {
            to_beat
                .price
                .is_none_or(|price| downtime_cost(price, saved) > remedy.cost_per_year)
        };
        let candidate = self.cheapest(index, changes).filter(|(remedy, _)| {
            remedy.cost_per_year <= to_beat.cost
                && saves_enough(max_saving)
                && pays(remedy, max_saving)
        });
        let Some(change) = candidate else {
            return Ok(None);
        };
        let is_worthwhile = |remedy: &Remedy| {
            let saved =
                (remedy.saved_s_per_year).map(|it| it.scaled(1.0 / Nanos::SECONDS_PER_YEAR));
            saved.is_some_and(|saved| saves_enough(saved.low) && pays(remedy, saved.estimate))
        };
        let remedy = self.if_it_saves(index, change, service, progress)?;
        Ok(remedy.filter(is_worthwhile))
    }

    /// The expected unavailability that a change saves, with its confidence interval.
    fn saving(
        &self,
        before: &RunOutcome,
        changed: Design<'_>,
        service: &str,
        progress: &dyn ProgressObserver,
    ) -> Result<Estimate, RunError> {
        // A design with uncertain inputs has a forecast: its mean over their ranges. Repeating that on the same
        // samples is more precise than a second full evaluation, and much quicker.
        if let Some(baseline) = DesignForecast::in_record(before, service) {
            let forecaster = ServiceForecaster {
                evaluator: self.evaluator.clone(),
                files: changed.files,
                service,
            };
            if let Some(after) = forecaster.paired(changed.scenario, &baseline, progress)? {
                let outcomes = std::slice::from_ref(before);
                let by_requests =
                    Downtimes::of(outcomes, service, &paired_runs(outcomes)).is_by_requests;
                return Ok(baseline
                    .of(by_requests)
                    .minus(after.of(by_requests), before.confidence));
            }
        }
        let after = self.evaluator.availability(changed, progress)?;
        if after.interrupted {
            return Err(RunError::Interrupted);
        }
        let both = [before.clone(), after];
        let (index_before, index_after) = (0, 1);
        Ok(
            Downtimes::of(&both, service, &paired_runs(&both))
                .difference(index_before, index_after),
        )
    }

    fn is_asynchronous(&self, design: usize) -> Result<bool, RunError> {
        modification::is_asynchronous(&self.variants[design]).map_err(RunError::Scenario)
    }

    /// The changes of the catalogue that address this cause in a design.
    fn addressing(&self, design: usize, cause: &str) -> Result<Vec<Modification>, RunError> {
        modification::addressing(cause, &self.variants[design]).map_err(RunError::Scenario)
    }

    /// The cheapest of the changes that is valid and safe, with the scenario that it gives.
    fn cheapest(&self, design: usize, changes: Vec<Modification>) -> Option<(Remedy, Scenario)> {
        let (base, before) = (&self.variants[design], self.designs[design].scenario);
        let first = priced(changes, base, before, self.costs)
            .into_iter()
            .next()?;
        Some((first.remedy, first.scenario))
    }

    /// The servers that a design needs to carry its peak after the loss of servers that it must survive. None if it
    /// has no demand, the search fails, or it has enough servers already.
    fn servers_needed(&self, design: usize, stop: &AtomicBool) -> Option<ServersNeeded> {
        let (variant, scenario) = (&self.variants[design], self.designs[design].scenario);
        let seed = self.outcomes[design].seed;
        let counts_by_group = demand_sizes::after_loss(variant, scenario, seed, stop)?;
        let Some(counts) = counts_by_group else {
            // No number of these servers is enough, so each would have to be larger.
            return Some(ServersNeeded::Larger);
        };
        let groups = modification::group_sizes(scenario).into_iter().zip(counts);
        let short = groups.filter(|((_, now), needed)| needed > now);
        let short = Vec::from_iter(short.map(|((group, _), needed)| (group, needed)));
        (!short.is_empty()).then_some(ServersNeeded::More(short))
    }
}
