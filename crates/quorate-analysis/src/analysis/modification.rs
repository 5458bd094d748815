//! Generates the variants that `advise` and `plan` evaluate: the catalogue's changes, one node more
//! or fewer in each group, and shorter timers where downtime is attributed to waiting for them. See
//! `docs/contributing/algorithms.md` for the attribution.

use miette::Diagnostic as _;
use quorate_core::diagnostic::Diagnostic;
use quorate_core::scenario::advice::{
    Catalogue, Costs, Headline, Overrides, Proposal, Risk, Timer, Tuning, Variant,
};
use quorate_core::scenario::error::ScenarioError;
use quorate_core::scenario::read::settings::ranges;
use quorate_core::scenario::{Scenario, refused};
use quorate_runner::design::inventory::{Inventory, SITE};
use quorate_runner::design::part::{Read, told};
use quorate_runner::estimators::simulation;
use quorate_runner::execution::{ProgressObserver, RunConfig, RunError};
use quorate_runner::experiments::explain::importance;
use quorate_runner::experiments::inspect;
use quorate_runner::record::RunOutcome;
use std::sync::LazyLock;

/// The ids of changes that come from the diagnosis begin with this.
pub(crate) const TUNE: &str = "tune-";
/// The id prefix of tuning changes that lengthen a timeout.
pub(crate) const LONGER: &str = "tune-longer-";
/// The ids of changes that add a node to a group begin with this.
pub(crate) const ONE_MORE: &str = "one-more-node";
/// The ids of changes that remove a node from a group begin with this.
pub(crate) const ONE_FEWER: &str = "one-node-fewer";
/// The largest size of a node group that a search tries.
pub(crate) const MAX_NODES: u64 = 64;

/// A setting is tuned if its timers may account for this share of the downtime, and are estimated
/// at half of it or more.
const SIGNIFICANT: f64 = 0.1;
/// The maximum number of replications of the diagnosis, as in `explain`.
const MAX_REPLICATIONS: u64 = 100;
/// The event budget of the diagnosis, which reduces the replications of a large model.
const EVENTS: u64 = 1_000_000;
/// The diagnosis has at least this many replications, whatever the budget.
const MIN_REPLICATIONS: u64 = 16;

pub(crate) static CATALOGUE: LazyLock<Option<Catalogue>> =
    LazyLock::new(|| Catalogue::built_in().ok());

/// The name of lost writes among the `causes` that a change addresses.
pub(crate) const LOST_WRITES: &str = "lost_writes";

pub(crate) fn headline(id: &str) -> Option<(&'static Headline, Option<&str>)> {
    CATALOGUE.as_ref()?.headline(id)
}

/// Whether a change is known to lose more writes, or fewer.
pub(crate) fn changes_lost_writes(id: &str) -> bool {
    headline(id)
        .is_some_and(|(headline, _)| headline.risks_data() || headline.addresses(LOST_WRITES))
}

/// A single change of a design.
pub(crate) struct Modification {
    pub id: String,
    pub text: String,
    /// Items of the price list, and how many of each.
    cost: Vec<(String, f64)>,
    /// Whether it only changes the size of a node group.
    pub resizes: bool,
    edit: Edit,
}

enum Edit {
    /// A scenario fragment.
    Merge(String),
    Set(Overrides),
    /// A setting for which no acceptable value was found, and why.
    Refused(String),
}

/// Why a variant cannot be evaluated.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Rejection {
    /// The scenario does not say where added nodes go, or which ones are removed.
    Ambiguous,
    /// It is no valid scenario.
    Invalid,
    /// The real software would refuse its settings.
    Refused,
}

#[derive(Clone, Debug)]
pub(crate) struct Rejected {
    pub kind: Rejection,
    pub reason: String,
    /// `reason` as data, where it names an option.
    pub diagnostic: Option<Diagnostic>,
}

impl Rejected {
    pub fn new(kind: Rejection, reason: String) -> Rejected {
        Rejected {
            kind,
            reason,
            diagnostic: None,
        }
    }

    /// A diagnostic with this as its `reason`, so that a front end can spell the options in it.
    pub fn quoted_in(&self, outer: Diagnostic) -> Diagnostic {
        match &self.diagnostic {
            Some(diagnostic) => outer.value("reason", diagnostic),
            None => outer.value("reason", &self.reason),
        }
    }

    fn of(kind: Rejection, error: &ScenarioError) -> Rejected {
        let reason = match error.help() {
            Some(help) => format!("{error}; {help}"),
            None => error.to_string(),
        };
        Rejected {
            kind,
            reason,
            diagnostic: error.with_advice(),
        }
    }
}

impl Modification {
    /// What it buys. Further sites are counted in the changed design, if that is valid.
    pub fn items(&self, before: &Scenario, after: Option<&Scenario>) -> Vec<(String, f64)> {
        let mut items = self.cost.clone();
        if let Some(after) = after {
            let [before, after] =
                [before, after].map(|design| Inventory::of(design).further_sites as f64);
            items.retain(|(item, _)| item != SITE);
            items.extend((before != after).then(|| (SITE.to_owned(), after - before)));
        }
        items
    }

    /// One attempt of a tuning.
    pub fn tuned(id: String, tuning: &Tuning, set: &Overrides, purpose: &str) -> Modification {
        let mut values: Vec<String> = set
            .iter()
            .map(|(path, to)| format!("{path} = {}", ranges::shown(path, to)))
            .collect();
        if !tuning.now.is_empty() {
            values[0] += &format!(" instead of {}", tuning.now);
        }
        Modification {
            id,
            text: format!("{}, {purpose}", values.join(", ")),
            cost: vec![("day".to_owned(), tuning.days)],
            resizes: false,
            edit: Edit::Set(set.clone()),
        }
    }

    /// The design with this change.
    pub fn apply<'a>(&self, design: &Variant<'a>) -> Result<Variant<'a>, Rejected> {
        match &self.edit {
            Edit::Merge(fragment) => design
                .merge(&self.id, fragment)
                .map_err(|error| Rejected::of(Rejection::Invalid, &error)),
            Edit::Set(set) => Ok(design.with(set)),
            Edit::Refused(reason) => Err(Rejected::new(Rejection::Refused, reason.clone())),
        }
    }
}

impl From<Proposal> for Modification {
    fn from(proposal: Proposal) -> Modification {
        Modification {
            id: proposal.id,
            text: proposal.text,
            cost: proposal.cost,
            resizes: proposal.resizes,
            edit: Edit::Merge(proposal.over),
        }
    }
}

/// Reads a variant and checks that its model can be built.
pub(crate) fn built(variant: &Variant<'_>) -> Result<Scenario, Rejected> {
    let invalid = |error: Box<ScenarioError>| Rejected::of(Rejection::Invalid, &error);
    let scenario = variant
        .scenario()
        .map_err(|error| match variant.document() {
            Err(_) => Rejected::of(Rejection::Ambiguous, &error),
            Ok(_) => invalid(error),
        })?;
    inspect::check(&scenario, variant.files).map_err(invalid)?;
    Ok(scenario)
}

/// Like [`built`], but also rejects settings that the real software accepts in `before` and would
/// refuse in the variant.
pub(crate) fn accepted(variant: &Variant<'_>, before: &Scenario) -> Result<Scenario, Rejected> {
    let scenario = built(variant)?;
    match refused::newly(before, &scenario) {
        Some(reason) => Err(Rejected::new(Rejection::Refused, reason)),
        None => Ok(scenario),
    }
}

/// The changes of the catalogue that suit a design.
pub(crate) fn from_catalogue(
    catalogue: &Catalogue,
    design: &Variant<'_>,
) -> Result<Vec<Modification>, Box<ScenarioError>> {
    let proposals = catalogue.proposals_among(&design.document_to_change()?, design.files)?;
    Ok(proposals.into_iter().map(Modification::from).collect())
}

/// The changes of the built-in catalogue that suit a design and address a cause.
pub(crate) fn addressing(
    cause: &str,
    design: &Variant<'_>,
) -> Result<Vec<Modification>, Box<ScenarioError>> {
    let Some(catalogue) = &*CATALOGUE else {
        return Ok(Vec::new());
    };
    let proposals =
        catalogue.proposals_for(Some(cause), &design.document_to_change()?, design.files)?;
    Ok(proposals.into_iter().map(Modification::from).collect())
}

/// The changes that would save writes, whatever the RPO.
fn that_save_writes(design: &Variant<'_>) -> Result<Vec<Proposal>, Box<ScenarioError>> {
    let Some(catalogue) = &*CATALOGUE else {
        return Ok(Vec::new());
    };
    catalogue.proposals_without_rpo(LOST_WRITES, &design.document_to_change()?, design.files)
}

/// Whether any setting would save writes.
pub(crate) fn can_save_writes(design: &Variant<'_>) -> Result<bool, Box<ScenarioError>> {
    Ok(!that_save_writes(design)?.is_empty())
}

/// Whether slower commits would save writes.
pub(crate) fn is_asynchronous(design: &Variant<'_>) -> Result<bool, Box<ScenarioError>> {
    Ok(that_save_writes(design)?
        .iter()
        .filter_map(|change| headline(&change.id))
        .any(|(headline, _)| matches!(headline.risk, Some(Risk::Latency))))
}

/// The name and size of each node group.
pub(crate) fn group_sizes(scenario: &Scenario) -> Vec<(String, u64)> {
    let groups = scenario.groups.iter();
    groups
        .map(|group| (group.name.clone(), group.members.len() as u64))
        .collect()
}

/// The size of each node group.
pub(crate) fn group_counts(scenario: &Scenario) -> Vec<u64> {
    let groups = scenario.groups.iter();
    groups.map(|group| group.members.len() as u64).collect()
}

/// The override that resizes a group.
pub(crate) fn resize(group: &str, count: u64) -> (String, String) {
    (format!("node.{group}.count"), count.to_string())
}

/// The overrides that give the groups of a scenario these sizes.
pub(crate) fn resize_all(scenario: &Scenario, counts: &[u64]) -> Overrides {
    let groups = group_sizes(scenario).into_iter().zip(counts);
    groups
        .filter(|((_, now), count)| now != *count)
        .map(|((group, _), count)| resize(&group, *count))
        .collect()
}

/// Where the nodes are that `after` has more or fewer than `before`.
pub(crate) fn placement(before: &Scenario, after: &Scenario) -> Vec<Diagnostic> {
    let is_new =
        |note: &&Diagnostic| note.is("design-resized") && !before.diagnostics.contains(note);
    after.diagnostics.iter().filter(is_new).cloned().collect()
}

/// One server more in each group, and one fewer where two or more are left.
pub(crate) fn resizes(scenario: &Scenario, costs: &Costs) -> Vec<Modification> {
    let (mut changes, inventory) = (Vec::new(), Inventory::of(scenario));
    let mut groups = group_sizes(scenario);
    groups.retain(|(name, _)| scenario.has_nodes && !scenario.vms.has_group(name));
    for (index, (group, now)) in groups.into_iter().enumerate() {
        let mut add = |id: &str, word: &str, count: u64| {
            changes.push(Modification {
                id: match index {
                    0 => id.to_owned(),
                    _ => format!("{id}-{group}"),
                },
                text: format!("one {word} {group} node: {count} instead of {now}"),
                cost: vec![(inventory.item(&group, costs), count as f64 - now as f64)],
                resizes: true,
                edit: Edit::Set(vec![resize(&group, count)]),
            });
        };
        add(ONE_MORE, "more", now + 1);
        if now > 2 {
            add(ONE_FEWER, "fewer", now - 1);
        }
    }
    changes
}

/// One server more in a group.
pub(crate) fn one_more(scenario: &Scenario, group: &str, costs: &Costs) -> Option<Modification> {
    let (_, now) = group_sizes(scenario)
        .into_iter()
        .find(|(name, _)| name == group)?;
    let wanted = [resize(group, now + 1)];
    resizes(scenario, costs)
        .into_iter()
        .find(|change| matches!(&change.edit, Edit::Set(set) if *set == wanted))
}

/// A way to shorten timers, and the downtime that is spent waiting for them.
struct TuningCandidate {
    tuning: Tuning,
    /// The longest of these waits, in words.
    wait: String,
    share: f64,
    share_high: f64,
}

/// Short simulations of one service, which decide the changes that are tried.
pub(crate) struct Diagnosis<'a> {
    pub catalogue: &'a Catalogue,
    pub design: &'a Variant<'a>,
    /// `design`, already read.
    pub scenario: &'a Scenario,
    pub service: &'a str,
    pub config: &'a RunConfig,
    pub progress: &'a dyn ProgressObserver,
}

impl Diagnosis<'_> {
    pub fn run(&self, part: &Scenario, config: &RunConfig) -> Result<RunOutcome, RunError> {
        simulation::run(part, self.design.files, config, self.progress)
    }

    /// The configuration that keeps a simulation of `part` within the event budget.
    pub fn short_config(&self, part: &Scenario) -> Result<RunConfig, RunError> {
        let limit = self
            .config
            .replications
            .clamp(MIN_REPLICATIONS, MAX_REPLICATIONS);
        let mut config = RunConfig {
            replications: 1,
            relative_error: None,
            ..*self.config
        };
        let events = self.run(part, &config)?.events;
        config.replications = (EVENTS / events.max(1)).clamp(MIN_REPLICATIONS, limit);
        Ok(config)
    }
}

/// Adds changes of the settings whose timers account for a tenth of a service's downtime, by the
/// attribution of `explain`. Skips those that give the same design as one of `changes`.
pub(super) fn add_tuned(
    changes: &mut Vec<Modification>,
    diagnosis: &Diagnosis<'_>,
) -> Result<(), RunError> {
    let (design, scenario, service) = (diagnosis.design, diagnosis.scenario, diagnosis.service);
    let settings = design.settings(scenario).map_err(RunError::Scenario)?;
    let part = Read::downtime_of(service).of(scenario, design.files);
    let (config, progress) = (diagnosis.short_config(&part)?, diagnosis.progress);
    let attribution = importance::run(&part, design.files, service, &[], &config, progress)?;
    let mut candidates: Vec<TuningCandidate> = Vec::new();
    for waited in &attribution.waited {
        let Some(rule) = &waited.rule else {
            continue;
        };
        let timer = Timer {
            kind: &rule.kind,
            part: &rule.part,
            about: &rule.about,
            name: &rule.timer,
        };
        for tuning in diagnosis.catalogue.tunings.of(timer, scenario, &settings) {
            match candidates
                .iter_mut()
                .find(|entry| entry.tuning.path == tuning.path)
            {
                Some(existing) => {
                    existing.share += waited.share.estimate;
                    existing.share_high += waited.share.high;
                }
                None => candidates.push(TuningCandidate {
                    tuning,
                    wait: rule.words.clone(),
                    share: waited.share.estimate,
                    share_high: waited.share.high,
                }),
            }
        }
    }
    candidates.retain(|wait| wait.share >= SIGNIFICANT / 2.0 && wait.share_high >= SIGNIFICANT);
    let tuned = |candidate: &TuningCandidate| candidate.modification(design, scenario);
    add_new(changes, candidates.iter().map(tuned).collect(), design);
    Ok(())
}

/// Adds the changes in `proposed` that the catalogue does not have under a name of its own.
pub(super) fn add_new(
    changes: &mut Vec<Modification>,
    mut proposed: Vec<Modification>,
    design: &Variant<'_>,
) {
    let result = |change: &Modification| Some(told(&change.apply(design).ok()?.scenario().ok()?));
    if !proposed.is_empty() {
        let existing: Vec<String> = changes
            .iter()
            .filter(|change| !change.resizes)
            .filter_map(result)
            .collect();
        proposed.retain(|change| result(change).is_none_or(|design| !existing.contains(&design)));
    }
    changes.extend(proposed);
}

impl TuningCandidate {
    /// The first attempt that the model and the real software accept.
    fn modification(&self, design: &Variant<'_>, scenario: &Scenario) -> Modification {
        let path = &self.tuning.path;
        let id = format!("{TUNE}{path}");
        let purpose = format!("to shorten the wait for {}", self.wait);
        let mut reason = String::new();
        for set in &self.tuning.attempts {
            match accepted(&design.with(set), scenario) {
                Err(rejected) => reason = rejected.reason,
                Ok(_) => return Modification::tuned(id, &self.tuning, set, &purpose),
            }
        }
        Modification {
            id,
            text: format!("a lower {path}, {purpose}"),
            cost: vec![("day".to_owned(), self.tuning.days)],
            resizes: false,
            edit: Edit::Refused(reason),
        }
    }
}
