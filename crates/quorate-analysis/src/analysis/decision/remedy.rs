//! The changes that a comparison names: one for the main cause of its design, one for lost writes, and the
//! servers that a peak needs.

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

/// A remedy is worth a sentence if it saves this share of the downtime, and this many seconds a year.
const NOTABLE_SHARE: f64 = 0.01;
const NOTABLE_S: f64 = 60.0;
/// The cause, in the advice catalogue, of a tier that has only one server.
const LONE_SERVER: &str = "lone_server";

/// The changes that would make a design lose fewer writes, and are as safe, each with the design that it gives.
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

/// A root cause as `causes` of the advice catalogue names it.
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

/// The inputs of the search for remedies.
pub struct RemedySearch<'a> {
    pub variants: &'a [Variant<'a>],
    pub designs: &'a [Design<'a>],
    pub outcomes: &'a [RunOutcome],
    pub costs: &'a Costs,
    pub evaluator: &'a Evaluator,
}

/// The cost and the saved downtime that a remedy must improve on.
struct ValueToBeat {
    cost: f64,
    saved_s: f64,
    /// The price of an hour of downtime, if the remedy has to pay for itself.
    price: Option<f64>,
}

impl RemedySearch<'_> {
    /// Adds the remedies to a decision. It simulates one design at most.
    pub fn complete(
        &self,
        decision: &mut Decision,
        progress: &dyn ProgressObserver,
    ) -> Result<(), RunError> {
        let Some((index, design)) = decision.featured() else {
            return Ok(());
        };
        let mut of_losses = None;
        if design
            .lost_writes_per_year
            .is_some_and(|events| events.low > 0.0)
            && design.rpo_status() != Some(TargetStatus::Met)
        {
            of_losses = self
                .cheapest(index, self.addressing(index, modification::LOST_WRITES)?)
                .map(|(remedy, _)| remedy);
        }
        let mut adds_commit_latency = false;
        for (position, other) in decision.designs.iter().enumerate() {
            if loses_clearly_more(other.lost_writes(), design.lost_writes())
                && self.is_asynchronous(position)?
            {
                adds_commit_latency = !self.is_asynchronous(index)?;
                break;
            }
        }
        let step = match decision.recommended {
            // Beside a target that is met, less downtime is worth nothing.
            Some(_) if decision.rule == DecisionRule::Targets => None,
            Some(_) => self.next_node(decision, index),
            None => (design.targets > design.rpo_status()
                && !design.meets_targets()
                && design.targets > design.goals.worst()
                && !design.lacks_capacity())
            .then_some(ValueToBeat {
                cost: f64::INFINITY,
                saved_s: 0.0,
                price: None,
            }),
        };
        let servers_needed = (design.lacks_capacity())
            .then(|| self.servers_needed(index, progress.stop()))
            .flatten();
        if let Some(step) = step {
            let service = self.outcomes[index].own_name(&decision.service);
            decision.remedy = match self.for_lone_server(index, design)? {
                Some(change) => self.if_it_saves(index, change, service, progress)?,
                None => self.of_main_cause(index, design, service, &step, progress)?,
            };
        }
        decision.lost_writes_remedy = of_losses;
        decision.servers_needed = servers_needed;
        decision.adds_commit_latency = adds_commit_latency;
        Ok(())
    }

    /// The step to the next larger design. For the largest, the step that led to it is an upper bound.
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

    /// A substitute for the server that alone stops the service. No size of the other tier would help.
    fn for_lone_server(
        &self,
        index: usize,
        design: &DesignFigures,
    ) -> Result<Option<(Remedy, Scenario)>, RunError> {
        if design.failures_tolerated != Some(0) || design.weakest_tier.is_none() {
            return Ok(None);
        }
        Ok(self.cheapest(index, self.addressing(index, LONE_SERVER)?))
    }

    /// The remedy with its saving, if that is notable beyond doubt.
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

    fn of_main_cause(
        &self,
        index: usize,
        design: &DesignFigures,
        service: &str,
        step: &ValueToBeat,
        progress: &dyn ProgressObserver,
    ) -> Result<Option<Remedy>, RunError> {
        let (scenario, before) = (self.designs[index].scenario, &self.outcomes[index]);
        let Some(result) = before.service(service) else {
            return Ok(None);
        };
        let share = result
            .expected_share(design.failed_share.is_some())
            .estimate;
        let bottleneck = design.busiest_tier.as_ref().filter(|_| {
            design
                .utilisation_one_lost
                .is_some_and(|load| exceeds(load, 1.0))
        });
        let (changes, max_saving) = match (bottleneck, result.expected_causes().root_causes.first())
        {
            (Some(tier), _) => (
                Vec::from_iter(modification::one_more(scenario, tier, self.costs)),
                share,
            ),
            (None, Some(root)) => (
                self.addressing(index, cause_key(root, scenario))?,
                root.share * share,
            ),
            (None, None) => return Ok(None),
        };
        let beats_step = |saved: f64| {
            saved > NOTABLE_SHARE * share
                && saved * Nanos::SECONDS_PER_YEAR > step.saved_s.max(NOTABLE_S)
        };
        let pays = |remedy: &Remedy, saved| {
            step.price
                .is_none_or(|price| downtime_cost(price, saved) > remedy.cost_per_year)
        };
        let candidate = self.cheapest(index, changes).filter(|(remedy, _)| {
            remedy.cost_per_year <= step.cost && beats_step(max_saving) && pays(remedy, max_saving)
        });
        let Some(change) = candidate else {
            return Ok(None);
        };
        let is_worthwhile = |remedy: &Remedy| {
            let saved =
                (remedy.saved_s_per_year).map(|it| it.scaled(1.0 / Nanos::SECONDS_PER_YEAR));
            saved.is_some_and(|saved| beats_step(saved.low) && pays(remedy, saved.estimate))
        };
        let remedy = self.if_it_saves(index, change, service, progress)?;
        Ok(remedy.filter(is_worthwhile))
    }

    /// The expected share of downtime or failed requests that a change saves.
    fn saving(
        &self,
        before: &RunOutcome,
        changed: Design<'_>,
        service: &str,
        progress: &dyn ProgressObserver,
    ) -> Result<Estimate, RunError> {
        // A paired forecast is more precise than a second record, and much quicker.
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
        let both = [
            before.clone(),
            self.evaluator.availability(changed, progress)?,
        ];
        if both[1].interrupted {
            return Err(RunError::Interrupted);
        }
        Ok(Downtimes::of(&both, service, &paired_runs(&both)).excess(0, 1))
    }

    fn is_asynchronous(&self, design: usize) -> Result<bool, RunError> {
        modification::is_asynchronous(&self.variants[design]).map_err(RunError::Scenario)
    }

    fn addressing(&self, design: usize, cause: &str) -> Result<Vec<Modification>, RunError> {
        modification::addressing(cause, &self.variants[design]).map_err(RunError::Scenario)
    }

    fn cheapest(&self, design: usize, changes: Vec<Modification>) -> Option<(Remedy, Scenario)> {
        let (base, before) = (&self.variants[design], self.designs[design].scenario);
        let first = priced(changes, base, before, self.costs)
            .into_iter()
            .next()?;
        Some((first.remedy, first.scenario))
    }

    /// What a design lacks to carry its peak after the loss. None if its servers are not the reason.
    fn servers_needed(&self, design: usize, stop: &AtomicBool) -> Option<ServersNeeded> {
        let (variant, scenario) = (&self.variants[design], self.designs[design].scenario);
        let seed = self.outcomes[design].seed;
        let Some(counts) = demand_sizes::after_loss(variant, scenario, seed, stop)? else {
            return Some(ServersNeeded::Larger);
        };
        let groups = modification::group_sizes(scenario).into_iter().zip(counts);
        let short = groups.filter(|((_, now), needed)| needed > now);
        let short = Vec::from_iter(short.map(|((group, _), needed)| (group, needed)));
        (!short.is_empty()).then_some(ServersNeeded::More(short))
    }
}
