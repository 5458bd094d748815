//! The search for harm by systematic fault injection: broken paths, one-way cuts, disk faults, bad
//! releases, and a second fault during a failover.
//!
//! It replays scripts instead of enumerating states, because lost writes are not part of the state,
//! and a model under a gray failure need not become quiescent. Timer offsets are thus sampled: a
//! finding is certain to replay, but a rare race may be missed. See docs/contributing/algorithms.md.

mod cases;
mod outcome;
#[cfg(feature = "files")]
pub mod single_points;
mod words;

use cases::{Case, Step, Trial};
pub use outcome::{FaultCoverage, FaultKind, FullExploration, HarmFinding, HarmKind, HarmSearch};
use quorate_core::automaton::Nanos;
use quorate_core::scenario::claims::written;
use quorate_core::scenario::error::{Origin, Result};
use quorate_core::scenario::gray::{Effect, warnings};
use quorate_core::scenario::{Files, Scenario, document};
use quorate_core::sort::Sort;
use quorate_engine::engine::budget::Meter;
use quorate_runner::execution::ProgressObserver;
use quorate_runner::experiments::explore::ExploreQuery;
use quorate_runner::experiments::harm::{GRACE, Harm, Harms, Replayer, START, replayer};
use quorate_runner::experiments::replay::is_selected;
use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::rc::Rc;
use std::sync::atomic::Ordering;

/// The work budget for single faults. Pairs get the same again.
const BUDGET: f64 = 50e6;
/// Replays of each single fault, with different timer offsets.
/// More would find rarer races, but leave the budget for fewer faults.
const REPLICATIONS: u64 = 3;
/// A reaction that never ends is interrupted only within its first changes.
const REACTION_CHANGES: usize = 12;

/// Searches with the default budget multiplied by `factor`.
pub fn search(
    scenario: &Scenario,
    files: &dyn Files,
    query: &ExploreQuery,
    progress: &dyn ProgressObserver,
    factor: f64,
) -> Result<HarmSearch> {
    let mut search = Search::new(scenario, files, query, progress)?;
    let roles = search.plain.roles();
    let nodes = cases::representatives(&roles);
    let cases = cases::singles(scenario, &roles, &nodes, &search.origin);
    let budget = (factor * BUDGET) as u64;
    search.meter.allow(budget);
    let singles = Vec::from_iter(cases.iter().filter_map(|case| search.single(case)));
    if query.order > 1 {
        search.meter.allow(budget);
        search.pairs(&singles);
    }
    let mut result = search.result;
    result.findings.order_by_key(rank);
    result.nodes = Vec::from_iter(nodes.iter().map(|node| scenario.nodes[*node].name.clone()));
    result.complete = result.faults.iter().all(|kind| kind.skipped == 0);
    Ok(result)
}

/// The order of findings. The length of an outage is that of its script, so it does not count, and
/// a cut path to the clients stops nearly every design with one primary, so it comes late.
fn rank(finding: &HarmFinding) -> (HarmKind, bool, usize, Reverse<Nanos>, bool) {
    let seconds = if finding.harm == HarmKind::Outage {
        0.0
    } else {
        finding.seconds
    };
    (
        finding.harm,
        !finding.not_modelled.is_empty(),
        finding.kinds.len(),
        Reverse(Nanos::from_seconds(seconds)),
        finding.kinds.contains(&FaultKind::ClientPath),
    )
}

/// A fault whose effect is known, and the harm that it does alone.
struct Single<'c> {
    case: &'c Case,
    harms: Harms,
}

/// Findings of the same shape and harm are reported once.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Shape {
    Single { class: usize },
    Pair(FaultKind, FaultKind),
}

struct Search<'a> {
    scenario: &'a Scenario,
    files: &'a dyn Files,
    query: &'a ExploreQuery,
    progress: &'a dyn ProgressObserver,
    origin: Origin,
    /// The replayer for all scripts without gray failures.
    plain: Rc<dyn Replayer>,
    /// The parts of the model that the selected services depend on.
    parts: Vec<String>,
    /// The harm that occurs without any fault.
    baseline: Harms,
    /// The services that stay up when clients reach no node.
    without_clients: Vec<String>,
    meter: Meter,
    /// Indices into the findings.
    reported: BTreeMap<(Shape, Harm), usize>,
    result: HarmSearch,
}

fn unrepaired(steps: &[Step]) -> Trial {
    Trial {
        steps: steps.to_vec(),
        is_repaired: false,
    }
}

/// Without the repair, then with it if there is one: some harm shows only when a node returns.
fn trials(steps: &[Step]) -> impl Iterator<Item = Trial> {
    let repaired = steps
        .iter()
        .all(|step| step.repair.is_some())
        .then(|| Trial {
            steps: steps.to_vec(),
            is_repaired: true,
        });
    std::iter::once(unrepaired(steps)).chain(repaired)
}

impl<'a> Search<'a> {
    fn new(
        scenario: &'a Scenario,
        files: &'a dyn Files,
        query: &'a ExploreQuery,
        progress: &'a dyn ProgressObserver,
    ) -> Result<Self> {
        let mut meter = Meter::default();
        let origin = document::parse("harm.toml", "")?.origin;
        let plain = replayer(scenario.clone(), files, query.limits.seed, &mut meter)?;
        let mut harms = |steps: &[Step]| {
            let seen = plain.observe(&unrepaired(steps).script(&origin), 0, &mut meter);
            seen.map(|seen| seen.harms).unwrap_or_default()
        };
        let (baseline, cut_off) = (harms(&[]), harms(&[cases::without_clients(&origin)]));
        let mut without_clients = services(scenario, query);
        without_clients.retain(|name| !cut_off.contains_key(&(HarmKind::Outage, name.clone())));
        let parts = plain.parts(&query.services);
        let replicated = parts.iter().filter(|(_, replicates)| *replicates);
        let untried = |kind| FaultCoverage {
            kind,
            name: words::kind(kind),
            tried: 0,
            unknown: 0,
            skipped: 0,
            not_modelled: Vec::new(),
        };
        Ok(Search {
            result: HarmSearch {
                faults: FaultKind::ALL.map(untried).into(),
                replicated: replicated.map(|(name, _)| name.clone()).collect(),
                ..HarmSearch::default()
            },
            parts: parts.into_iter().map(|(name, _)| name).collect(),
            plain: plain.into(),
            reported: BTreeMap::new(),
            scenario,
            files,
            query,
            progress,
            origin,
            baseline,
            without_clients,
            meter,
        })
    }

    fn must_stop(&self) -> bool {
        self.meter.is_exhausted() || self.progress.stop().load(Ordering::Relaxed)
    }

    /// None beyond the budget, or if the design is too large for the fault.
    fn replayer(&mut self, case: &Case) -> Option<Rc<dyn Replayer>> {
        if self.must_stop() {
            return None;
        }
        if case.steps.iter().all(|step| step.action.gray().is_none()) {
            return Some(self.plain.clone());
        }
        let script = unrepaired(&case.steps).script(&self.origin);
        let scenario = self.scenario.for_script(&script).ok()?;
        let seed = self.query.limits.seed;
        let built = replayer(scenario, self.files, seed, &mut self.meter);
        built.ok().map(Rc::from)
    }

    /// The harm of one replay that concerns the question.
    fn harms(&mut self, replayer: &dyn Replayer, trial: &Trial, replication: u64) -> Option<Harms> {
        let mut observe = |trial: &Trial| {
            replayer.observe(&trial.script(&self.origin), replication, &mut self.meter)
        };
        let mut seen = observe(trial)?;
        if let Some(good) = trial.with_good_release() {
            // A rollback ends the outage, and a good round may have downtime too.
            let planned = observe(&good)?.downtimes;
            let margin_s = self.scenario.gray.client_timeout.seconds();
            seen.downtimes
                .retain(|outage, down_s| *down_s > 2.0 * planned[outage] + margin_s);
            seen.harms.retain(|(kind, _), _| *kind != HarmKind::Outage);
            seen.harms.append(&mut seen.downtimes);
        }
        let is_relevant = |(kind, subject): &Harm| match kind {
            HarmKind::Outage => is_selected(&self.query.services, subject),
            _ => self.parts.contains(subject),
        };
        seen.harms
            .retain(|harm, _| is_relevant(harm) && !self.baseline.contains_key(harm));
        Some(seen.harms)
    }

    /// The systems without a rule for the replayer's gray failure; for a disk that nothing in the
    /// model uses, the group of its node.
    fn without_rule(&self, replayer: &dyn Replayer) -> Vec<String> {
        let scenario = replayer.scenario();
        let mut names = Vec::new();
        for fault in scenario
            .gray
            .faults
            .iter()
            .filter(|fault| fault.arrival.is_none())
        {
            let systems = warnings::unmodelled(fault, scenario)
                .into_iter()
                .map(str::to_owned);
            names.extend(systems.filter(|name| self.parts.contains(name)));
            if matches!(fault.effect, Effect::Disk(_)) {
                let is_bare = |node: &&usize| !scenario.uses_disk(**node);
                let group =
                    |node: &usize| scenario.groups[scenario.nodes[*node].group].name.clone();
                names.extend(fault.nodes.iter().filter(is_bare).map(group));
            }
        }
        names
    }

    /// The services whose definition cannot notice this kind of fault.
    fn blind_to(&self, kind: FaultKind) -> Vec<String> {
        match kind {
            FaultKind::ClientPath => self.without_clients.clone(),
            FaultKind::Path | FaultKind::Isolation | FaultKind::OneWayCut
                if self.scenario.protocols.is_empty() =>
            {
                services(self.scenario, self.query)
            }
            _ => Vec::new(),
        }
    }

    /// Tries one fault. None if its effect remains unknown.
    fn single<'c>(&mut self, case: &'c Case) -> Option<Single<'c>> {
        let result = self.replayer(case).and_then(|replayer| {
            Some((
                self.harms_alone(&*replayer, case)?,
                self.without_rule(&*replayer),
            ))
        });
        let blind = self.blind_to(case.kind);
        let is_noticed = blind.len() < services(self.scenario, self.query).len();
        let coverage = &mut self.result.faults[case.kind as usize];
        let Some((harms, without_rule)) = result else {
            coverage.skipped += 1;
            return None;
        };
        let is_known = is_noticed && without_rule.is_empty();
        coverage.tried += usize::from(is_known);
        coverage.unknown += usize::from(!is_known);
        coverage
            .not_modelled
            .extend(without_rule.into_iter().chain(blind));
        coverage.not_modelled.order();
        coverage.not_modelled.dedup();
        is_known.then_some(Single { case, harms })
    }

    fn harms_alone(&mut self, replayer: &dyn Replayer, case: &Case) -> Option<Harms> {
        let mut all = Harms::new();
        for trial in trials(&case.steps) {
            for replication in 0..REPLICATIONS {
                for (harm, seconds) in self.harms(replayer, &trial, replication)? {
                    // The state search reports the outages after a crash.
                    let is_reported = (case.kind, harm.0) == (FaultKind::Crash, HarmKind::Outage);
                    if all.insert(harm.clone(), seconds).is_none() && !is_reported {
                        let shape = Shape::Single { class: case.class };
                        self.report(replayer, (shape, harm), &trial, replication, seconds)?;
                    }
                }
            }
        }
        Some(all)
    }

    /// Follows one fault of each symmetry class by every crash, then isolation, then cut path.
    fn pairs(&mut self, singles: &[Single<'_>]) {
        let is_first = |(_, single): &(usize, &Single<'_>)| {
            single.case.rank == 0 && single.case.kind != FaultKind::BadRelease
        };
        for kind in [FaultKind::Crash, FaultKind::Isolation, FaultKind::Path] {
            for (index, first) in singles.iter().enumerate().filter(is_first) {
                // A second partition would replace the first.
                if (first.case.kind, kind) == (FaultKind::Isolation, FaultKind::Isolation) {
                    continue;
                }
                let prepared = self
                    .replayer(first.case)
                    .and_then(|replayer| Some((self.moments(&*replayer, first.case)?, replayer)));
                let others = singles[..index].iter().chain(&singles[index + 1..]);
                for second in others.filter(|single| single.case.kind == kind) {
                    let done = match &prepared {
                        Some((moments, replayer)) if !self.must_stop() => {
                            self.pair(&**replayer, [first, second], moments)
                        }
                        _ => None,
                    };
                    let coverage = &mut self.result.faults[FaultKind::SecondFault as usize];
                    coverage.tried += usize::from(done.is_some());
                    coverage.skipped += usize::from(done.is_none());
                }
            }
        }
    }

    /// Times within the first, the middle and the last phase of the reaction to a fault. A phase
    /// lasts from one change of the timeline to the next.
    fn moments(&self, replayer: &dyn Replayer, case: &Case) -> Option<Vec<Nanos>> {
        let mut script = unrepaired(&case.steps).script(&self.origin);
        script.until = START + GRACE;
        let timeline = replayer.timeline(&script, 0)?;
        let changes_ms = timeline.events().map(|(t_s, _)| (t_s * 1e3).round() as u64);
        let in_nanos = |ms: u64| Nanos(ms * 1_000_000);
        let mut changes = Vec::from_iter(changes_ms.filter(|ms| in_nanos(*ms) >= START));
        changes.dedup();
        changes.truncate(REACTION_CHANGES);
        let phases = Vec::from_iter(
            changes
                .windows(2)
                .map(|ends| in_nanos((ends[0] + ends[1]).div_ceil(2))),
        );
        let chosen = [phases.first(), phases.get(phases.len() / 2), phases.last()];
        let mut moments = Vec::from_iter(chosen.into_iter().flatten().copied());
        moments.dedup();
        Some(moments)
    }

    /// Reports the harm that neither fault does alone. Two faults stop most small clusters, so an
    /// outage counts only if the same faults cause none when the first failover is over.
    fn pair(
        &mut self,
        replayer: &dyn Replayer,
        [first, second]: [&Single<'_>; 2],
        moments: &[Nanos],
    ) -> Option<()> {
        let settled = START + GRACE;
        let mut seen = first.harms.clone();
        seen.extend(second.harms.clone());
        for &at in std::iter::once(&settled).chain(moments) {
            let mut later = second.case.steps.clone();
            later.iter_mut().for_each(|step| step.at = at);
            for trial in trials(&[&first.case.steps[..], &later[..]].concat()) {
                for (harm, seconds) in self.harms(replayer, &trial, 0)? {
                    let is_expected = at == settled && harm.0 == HarmKind::Outage;
                    if seen.insert(harm.clone(), seconds).is_none() && !is_expected {
                        let shape = Shape::Pair(first.case.kind, second.case.kind);
                        self.report(replayer, (shape, harm), &trial, 0, seconds)?;
                    }
                }
            }
        }
        Some(())
    }

    /// The trial without one of its faults, if that does the same harm, and the seconds of it.
    fn shorter(
        &mut self,
        replayer: &dyn Replayer,
        harm: &Harm,
        trial: &Trial,
        replication: u64,
    ) -> Option<(Trial, f64)> {
        let removable = (0..trial.steps.len()).filter(|_| trial.steps.len() > 1);
        removable.rev().find_map(|index| {
            let mut shorter = trial.clone();
            shorter.steps.remove(index);
            let seconds = *self.harms(replayer, &shorter, replication)?.get(harm)?;
            Some((shorter, seconds))
        })
    }

    /// Adds a finding with its minimal script, or counts it as similar to an earlier one.
    fn report(
        &mut self,
        replayer: &dyn Replayer,
        key: (Shape, Harm),
        trial: &Trial,
        replication: u64,
        seconds: f64,
    ) -> Option<()> {
        if let Some(index) = self.reported.get(&key) {
            self.result.findings[*index].similar += 1;
            return Some(());
        }
        if let Some((shorter, seconds)) = self.shorter(replayer, &key.1, trial, replication) {
            return self.report(replayer, key, &shorter, replication, seconds);
        }
        let ((harm, subject), faults) = (key.1.clone(), words::faults(trial));
        let is_same =
            |old: &HarmFinding| (old.harm, &old.subject, &old.faults) == (harm, &subject, &faults);
        if self.result.findings.iter().any(is_same) {
            return Some(());
        }
        let mut script = trial.script(&self.origin);
        script.name.clone_from(&faults.en);
        let finding = HarmFinding {
            harm,
            subject,
            kinds: trial.steps.iter().map(|step| step.kind).collect(),
            seconds,
            faults,
            reason: words::reason(&replayer.timeline(&script, replication)?, &key.1),
            similar: 0,
            not_modelled: self.without_rule(replayer),
            script: written::script(&script),
            replication,
        };
        self.reported.insert(key, self.result.findings.len());
        self.result.findings.push(finding);
        Some(())
    }
}

/// The names of the selected services.
fn services(scenario: &Scenario, query: &ExploreQuery) -> Vec<String> {
    let names = scenario.services.iter().map(|spec| spec.name.clone());
    names
        .filter(|name| is_selected(&query.services, name))
        .collect()
}
