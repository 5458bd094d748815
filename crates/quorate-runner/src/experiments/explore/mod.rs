//! Bounded state-space exploration. It injects faults, and follows every reaction of the software until the cluster
//! is *quiescent* (has finished reacting). It finds:
//!
//! - *survivability*: the condition of each service after every loss of up to k nodes;
//! - *minimal cut sequences*: the shortest orders of faults that stop a service. A sequence has *stages*, each with
//!   faults that strike at once. Its *order* is its number of faults, and the least order is the service's
//!   *distance* to an outage;
//! - *windows*: how soon a second loss must follow the first to stop a service that survives them far apart;
//! - optionally *dead ends*, from which no repair or operator restores a service, and weaknesses that appear only
//!   after a node has been lost and has returned.
//!
//! Services that depend on the same automata (parts of the model) share one model of just those. Tasks run in
//! parallel and are merged in a fixed order, so the result does not depend on the number of threads.
//!
//! References: E. M. Clarke, O. Grumberg and D. A. Peled, *Model Checking*, 1999; Z. Tang and J. B. Dugan, "Minimal
//! Cut Set/Sequence Generation for Dynamic Fault Trees", 2004.

mod dead_ends;
mod further;
mod left_out;
mod losses;
pub mod outcome;
mod reasons;
mod schedule;
mod sequences;
mod slow;
mod windows;

use super::error::AnalysisError;
use super::failover;
use crate::execution::{ProgressObserver, RunError, parallel};
pub use dead_ends::dead_ends;
pub use dead_ends::search_dead_ends;
use losses::MaxLost;
pub use outcome::DeadEnd;
use outcome::Findings;
pub use outcome::{
    AfterReturn, CutSequence, FurtherCut, Possible, Return, ReturnedState, Survival, Window,
};
use quorate_core::automaton::Node;
use quorate_core::diagnostic::Diagnostic;
use quorate_core::grouping::group_entry;
use quorate_core::scenario::{Files, Scenario};
use quorate_core::sort::Sort;
use quorate_engine::engine::budget;
use quorate_engine::engine::explore::{ExploreError, Explorer, Limits, QuiescentStates, cuts};
use quorate_model::model::{Model, build, with_width};
use std::sync::atomic::Ordering;

/// Default maximum number of lost nodes. Three break the majority of a five-node cluster.
const DEFAULT_LOST: usize = 3;

/// Default maximum number of faults in a cut sequence. Each further one multiplies the sequences by
/// about the number of possible faults.
pub const USUAL_ORDER: usize = 3;
/// Maximum number of sequences tried for one group of services. Beyond it only the shorter sequences are complete,
/// and a note says so.
const MAX_TRIES: usize = 2_000;
/// Quiescent states kept after each fault of a sequence. More would find rarer outcomes, but the next
/// fault is tried from each.
const KEPT_STATES: usize = 4;

/// The parameters of an exploration.
#[derive(Clone, Debug)]
pub struct ExploreQuery {
    /// The maximum number of lost nodes. The default is 3, or fewer in a large cluster.
    pub lost: Option<usize>,
    /// The maximum number of faults in a cut sequence; 0 skips the search.
    pub order: usize,
    /// Only these services; empty: all.
    pub services: Vec<String>,
    /// Limits on the states, and on the timer offsets (where a fault falls between two heartbeats) that are tried.
    pub limits: Limits,
}

impl Default for ExploreQuery {
    fn default() -> Self {
        ExploreQuery {
            lost: None,
            order: USUAL_ORDER,
            services: Vec::new(),
            limits: Limits::default(),
        }
    }
}

/// Searches within a work budget. With `further`, it also looks for dead ends and starts from other
/// states than the initial one.
pub fn find(
    scenario: &Scenario,
    files: &dyn Files,
    query: &ExploreQuery,
    progress: &dyn ProgressObserver,
    further: bool,
    budget: u64,
) -> Result<Findings, AnalysisError> {
    with_width!(scenario, W => {
        let search = FailureSearch::<W>::new(scenario, files, query, progress, budget)?;
        let mut findings = search.run(further)?;
        // Two further steps simulate the findings. They use the whole model, so that they agree with what a user
        // sees on running a finding's fault script with the `replay` command.
        let model: Model<W> = build::model(&with_working_failovers(scenario), files)?;
        // Say which rule of the software keeps the service down after each cut sequence.
        reasons::add(&mut findings, &model, scenario, progress);
        // Warn of losses that are survived too slowly, or not after maintenance. If this simulation fails, that
        // is a warning too, and the findings stand.
        let warnings = slow::warnings(scenario, &model, &findings, progress.stop());
        findings.diagnostics.extend(warnings.unwrap_or_else(failover::not_examined));
        Ok(findings)
    })
}

/// The scenario without failovers that fail by chance. A search follows every outcome, however unlikely, so with
/// them it would call every node of every design a single point of failure.
fn with_working_failovers(scenario: &Scenario) -> Scenario {
    let mut scenario = scenario.clone();
    scenario.environment.failover = None;
    // Under gray failures, such as packet loss, a model need not become quiescent. Another search simulates those.
    scenario.gray.faults.clear();
    scenario
}

/// Maximum number of faults in a sequence of [`short_cuts`].
const SHORT_ORDER: usize = 2;

/// The result of [`short_cuts`].
#[derive(Default)]
pub struct ShortCuts {
    /// Each sequence as its stages, and each stage as the names of its faults.
    pub sequences: Vec<Vec<Vec<String>>>,
    /// What the search has omitted.
    pub left_out: Vec<Diagnostic>,
}

/// The minimal cut sequences of one service with up to [`SHORT_ORDER`] faults.
pub fn short_cuts(
    scenario: &Scenario,
    files: &dyn Files,
    service: &str,
    seed: u64,
    progress: &dyn ProgressObserver,
) -> Result<ShortCuts, AnalysisError> {
    let query = ExploreQuery {
        // No losses are searched, but `FailureSearch::new` refuses a query that would have too many. It never refuses
        // 1.
        lost: Some(1),
        order: SHORT_ORDER,
        services: vec![service.to_owned()],
        limits: Limits {
            seed,
            ..Limits::default()
        },
    };
    // The list is only a supplement to the explanation of a downtime, so it gets half the usual budget.
    let budget = budget::of_search(scenario.nodes.len()) / 2;
    with_width!(scenario, W => FailureSearch::<W>::new(scenario, files, &query, progress, budget)?.short_cuts())
}

/// The cut sequences of one group, and the work spent on them.
struct GroupCuts {
    cuts: cuts::Cuts,
    work: u64,
    over_budget: bool,
    /// Names of the events whose outcomes were sampled.
    sampled: Vec<String>,
}

/// Services that depend on the same parts, and the model of those parts.
struct ServiceGroup<const W: usize> {
    services: Vec<usize>,
    model: Model<W>,
}

/// Groups the services in `only` (empty: all) by the automata that they depend on.
fn groups<const W: usize>(
    scenario: &Scenario,
    files: &dyn Files,
    only: &[String],
) -> Result<Vec<ServiceGroup<W>>, RunError> {
    let scenario = &with_working_failovers(scenario);
    let whole: Model<W> = build::model(scenario, files)?;
    let is_selected =
        |index: &usize| only.is_empty() || only.contains(&scenario.services[*index].name);
    // Each bit mask of automata, with the services that need exactly those.
    let mut parts: Vec<(u128, Vec<usize>)> = Vec::new();
    for service in (0..scenario.services.len()).filter(is_selected) {
        let needed = whole.needed_by(service);
        group_entry(&mut parts, needed).push(service);
    }
    parts
        .into_iter()
        .map(|(needed, services)| {
            let model = build::model(scenario, files)?;
            Ok(ServiceGroup {
                services,
                model: model.restricted_to(needed),
            })
        })
        .collect()
}

struct FailureSearch<'a, const W: usize> {
    scenario: &'a Scenario,
    query: &'a ExploreQuery,
    progress: &'a dyn ProgressObserver,
    groups: Vec<ServiceGroup<W>>,
    max_lost: MaxLost,
    /// Work for the losses of each group, and as much again for its cut sequences.
    budget: u64,
    left_out: Vec<Diagnostic>,
}

impl<'a, const W: usize> FailureSearch<'a, W> {
    fn new(
        scenario: &'a Scenario,
        files: &'a dyn Files,
        query: &'a ExploreQuery,
        progress: &'a dyn ProgressObserver,
        budget: u64,
    ) -> Result<Self, AnalysisError> {
        let groups = groups(scenario, files, &query.services)?;
        if groups.is_empty() {
            return Err(RunError::Explore(format!(
                "`{}` has no service, so there is nothing to explore; add one, e.g. \
                 [service.web] up = \"any(node.up)\"",
                scenario.name
            ))
            .into());
        }
        let mut left_out = Vec::new();
        let max_lost = max_lost(scenario.machines(), query.lost, &mut left_out)?;
        Ok(FailureSearch {
            scenario,
            query,
            progress,
            groups,
            max_lost,
            budget,
            left_out,
        })
    }

    /// The initial quiescent states of each group.
    fn starts(&self) -> Result<Vec<(Explorer<'_, W>, QuiescentStates<W>)>, AnalysisError> {
        parallel::try_map(&self.groups, |group| {
            let mut explorer = Explorer::new(&group.model, &group.services, self.query.limits);
            explorer.set_cancellation(self.progress.stop());
            explorer.allow(self.budget);
            let states = explorer.start().map_err(|error| {
                if explorer.is_exhausted() {
                    AnalysisError::Refused(
                        Diagnostic::error("start-over-budget")
                            .value("nodes", self.scenario.nodes.len())
                            .value("override", "nodes=N"),
                    )
                } else {
                    refused(error).into()
                }
            })?;
            // Each later search sets its own allowance.
            explorer.allow(u64::MAX);
            Ok::<_, AnalysisError>((explorer, states))
        })
    }

    fn short_cuts(&self) -> Result<ShortCuts, AnalysisError> {
        let starts = self.starts()?;
        let mut left_out = Vec::new();
        let (_, cuts) = self.name_cuts(&starts, &self.cuts(&starts)?, &mut left_out);
        Ok(ShortCuts {
            sequences: cuts.into_iter().map(|cut| cut.stages).collect(),
            left_out,
        })
    }

    /// Searches losses and cut sequences in parallel, and then takes the steps that build on them.
    fn run(&self, further: bool) -> Result<Findings, AnalysisError> {
        let mut left_out = self.left_out.clone();
        let starts = self.starts()?;
        let (lost, cuts) = parallel::join(|| self.losses(&starts), || self.cuts(&starts));
        let (lost, cuts) = (lost?, cuts?);
        let is_stopped = || self.progress.stop().load(Ordering::Relaxed);
        // The losses are *cut short* if some were not tried. That is blamed on the budget only if the user has not
        // stopped the search, which is reported separately.
        let cut_short = lost.cut_short && !is_stopped();
        // Only physical machines are lost, and they come first among the nodes. A scenario of external dependencies
        // alone has just a placeholder node, which is not lost.
        let nodes = if self.scenario.has_nodes {
            self.scenario.machines()
        } else {
            0
        };
        if lost.max_lost.at_once < self.max_lost.at_once {
            // The budget is the tighter limit, so omit the notes on the fixed limits.
            left_out.clear();
        }
        left_out.extend(left_out::of_losses(
            nodes,
            self.max_lost,
            lost.max_lost,
            cut_short,
        ));
        let (distance, minimal_cut_sequences) = self.name_cuts(&starts, &cuts, &mut left_out);
        let names = |node: Node| self.scenario.nodes[node.index()].name.clone();
        let services: Vec<String> = self
            .scenario
            .services
            .iter()
            .map(|service| service.name.clone())
            .collect();
        let sets = losses::all_sets::<W>(nodes, lost.max_lost.at_once);
        let survivability = losses::rows(&lost.groups, &sets, &names, &services);
        let windows = self.windows(&survivability)?;
        let mut non_initial = further::NonInitialFindings::default();
        let mut dead_ends = Vec::new();
        if further {
            let ends =
                dead_ends::of_groups(&self.groups, self.scenario, self.progress, self.budget)?;
            dead_ends = ends.list;
            left_out.extend(ends.left_out);
            // Non-initial states are compared with the losses of the initial one, which must be complete for that.
            if cut_short {
                left_out.push(Diagnostic::note("histories-over-budget"));
            } else {
                non_initial = self.explore_non_initial(
                    &starts,
                    lost.groups,
                    lost.max_lost,
                    &cuts,
                    &mut left_out,
                )?;
            }
        }
        let interrupted = is_stopped();
        if interrupted && survivability.is_empty() && minimal_cut_sequences.is_empty() {
            return Err(RunError::Interrupted.into());
        }
        let start = self.initial_conditions(&starts);
        let sampled = sampled_offsets(&survivability, self.query.limits.draws);
        Ok(Findings {
            nodes: self.scenario.nodes[..nodes]
                .iter()
                .map(|node| node.name.clone())
                .collect(),
            seed: self.query.limits.seed,
            lost: lost.max_lost.at_once,
            start,
            survivability,
            windows,
            distance,
            minimal_cut_sequences,
            dead_ends,
            returned_states: non_initial.states,
            after_return: non_initial.losses,
            further_cut_sequences: non_initial.cuts,
            interrupted,
            left_out,
            diagnostics: Vec::from_iter(sampled),
        })
    }

    /// The windows of all groups, for the pairs of nodes in the survivability table.
    fn windows(&self, rows: &[Survival]) -> Result<Vec<Window>, RunError> {
        let (seed, stop) = (self.query.limits.seed, self.progress.stop());
        let mut all = Vec::new();
        for ServiceGroup { services, model } in &self.groups {
            all.extend(windows::windows(
                model,
                services,
                self.scenario,
                rows,
                seed,
                stop,
            )?);
        }
        Ok(all)
    }

    /// The condition of each service before any loss, in the order of the scenario.
    fn initial_conditions(
        &self,
        starts: &[(Explorer<'_, W>, QuiescentStates<W>)],
    ) -> Vec<(String, quorate_model::model::measure::Condition)> {
        let mut all = Vec::new();
        for (explorer, states) in starts {
            for (position, service) in explorer.services().iter().enumerate() {
                let worst = losses::worst_of(std::iter::once(&states.outcomes), position);
                all.push((*service, worst));
            }
        }
        all.order_by_key(|(service, _)| *service);
        all.into_iter()
            .map(|(service, worst)| (self.scenario.services[service].name.clone(), worst))
            .collect()
    }

    /// Searches the cut sequences of each group, within the budget.
    fn cuts(
        &self,
        starts: &[(Explorer<'_, W>, QuiescentStates<W>)],
    ) -> Result<Vec<GroupCuts>, RunError> {
        parallel::try_map(starts, |(explorer, states)| {
            let mut explorer = explorer.clone();
            explorer.keep_rests(KEPT_STATES);
            let (order, stop) = (self.query.order, self.progress.stop());
            let begin = explorer.work();
            explorer.allow(self.budget);
            let cuts = cuts::search(&mut explorer, states, order, MAX_TRIES, stop);
            let mut cuts = unless_stopped(cuts)?.unwrap_or_default();
            // A search that was stopped has no lists at all, but later steps expect one for each service.
            if cuts.sequences.is_empty() {
                cuts.sequences = vec![Vec::new(); explorer.services().len()];
            }
            Ok(GroupCuts {
                cuts,
                work: explorer.work() - begin,
                over_budget: explorer.is_exhausted(),
                sampled: explorer.sampled(),
            })
        })
    }

    /// The distance and the cut sequences of each service, in the order of the scenario. Adds a
    /// note for each search that was incomplete.
    fn name_cuts(
        &self,
        starts: &[(Explorer<'_, W>, QuiescentStates<W>)],
        groups: &[GroupCuts],
        notes: &mut Vec<Diagnostic>,
    ) -> (Vec<(String, Option<usize>)>, Vec<CutSequence>) {
        let mut all = Vec::new();
        for ((explorer, states), of_group) in starts.iter().zip(groups) {
            let cuts = &of_group.cuts;
            let mut names = Vec::new();
            for (position, service) in explorer.services().iter().enumerate() {
                let name = &self.scenario.services[*service].name;
                names.push(name.as_str());
                // The fault script of a sequence must wait until the new cluster has become quiescent, which takes
                // `states.after`.
                let (model, begin) = (explorer.model(), states.after);
                let of_service = &cuts.sequences[position];
                let named = sequences::Naming::new(cuts, model, self.scenario, begin);
                let named = named.all(of_service, name);
                all.push((*service, named));
            }
            notes.extend(left_out::of_cuts(&names, of_group, self.query.order));
        }
        all.order_by_key(|(service, _)| *service);
        let distance = all
            .iter()
            .map(|(service, cuts)| {
                let name = self.scenario.services[*service].name.clone();
                (name, cuts.iter().map(|cut| cut.order).min())
            })
            .collect();
        (
            distance,
            all.into_iter().flat_map(|(_, cuts)| cuts).collect(),
        )
    }
}

/// The result, or `None` if the user has stopped the search or its budget is spent. The explorer reports both as
/// `Interrupted`, and `is_exhausted` tells them apart.
fn unless_stopped<T>(result: Result<T, ExploreError>) -> Result<Option<T>, RunError> {
    match result {
        Ok(value) => Ok(Some(value)),
        Err(ExploreError::Interrupted) => Ok(None),
        Err(error) => Err(refused(error)),
    }
}

fn refused(error: ExploreError) -> RunError {
    match error {
        ExploreError::Interrupted => RunError::Interrupted,
        other => RunError::Explore(other.to_string()),
    }
}

/// The maximum number of lost nodes within the fixed limits. A default that exceeds them is lowered with a note. A
/// `requested` number with too many sets is refused.
fn max_lost(
    nodes: usize,
    requested: Option<usize>,
    notes: &mut Vec<Diagnostic>,
) -> Result<MaxLost, AnalysisError> {
    let wanted = requested.unwrap_or(DEFAULT_LOST).min(nodes);
    let fits = |limit: usize, count: fn(usize, usize) -> usize| {
        (1..=wanted)
            .rfind(|k| count(nodes, *k) <= limit)
            .unwrap_or(1)
    };
    let sets = fits(losses::MAX_SETS, losses::sets);
    if requested.is_some() && sets < wanted {
        return Err(AnalysisError::Refused(
            Diagnostic::error("too-many-losses")
                .value("sets", losses::sets(nodes, wanted))
                .value("lost", wanted)
                .value("nodes", nodes)
                .value("max", losses::MAX_SETS)
                .value("possible", sets),
        ));
    }
    let orders = fits(losses::MAX_ORDERS, losses::orders).min(sets);
    if sets < wanted {
        notes.push(
            Diagnostic::note("loss-sets-limited")
                .value("lost", wanted)
                .value("nodes", nodes)
                .value("sets", losses::sets(nodes, wanted))
                .value("tried", sets),
        );
    }
    if orders < sets {
        notes.push(
            Diagnostic::note("loss-orders-limited")
                .value("lost", sets)
                .value("nodes", nodes)
                .value("orders", losses::orders(nodes, sets))
                .value("tried", orders),
        );
    }
    Ok(MaxLost {
        at_once: sets,
        in_sequence: orders,
    })
}

/// A note if the timer offsets of some losses were sampled, not enumerated.
fn sampled_offsets(rows: &[Survival], draws: usize) -> Option<Diagnostic> {
    let sampled = rows.iter().filter(|row| !row.exhaustive).count();
    (sampled > 0).then(|| {
        Diagnostic::note("timer-offsets-sampled")
            .value("sampled", sampled)
            .value("losses", rows.len())
            .value("draws", draws)
    })
}
