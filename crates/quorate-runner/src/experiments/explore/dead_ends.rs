//! Search for absorbing failure states ("dead ends"): states from which neither repairs nor the scenario's
//! operators bring a service back.
//!
//! This is a bounded check of the recoverability property AG EF up. It tries the losses after which clusters
//! typically cannot restart. The outcome can depend on the *timer offsets*, which say where a fault falls between
//! two heartbeats. Each trial runs with every offset at its midpoint, and a finding is confirmed with random
//! offsets.
//!
//! A *quiescent* state is one in which the software has finished reacting. A service's `position` is its index
//! within its group, which has the services that depend on the same parts.
//!
//! Reference: E. M. Clarke, O. Grumberg and D. A. Peled, *Model Checking*, 1999, chapter 3.

use super::outcome::DeadEnd;
use super::sequences::{self, End, FaultStep};
use super::{ServiceGroup, refused};
use crate::execution::{ProgressObserver, RunError};
use quorate_core::automaton::{Command, KillTarget, Nanos, NodeSet, ProcessCommand};
use quorate_core::diagnostic::Diagnostic;
use quorate_core::grouping::distinct;
use quorate_core::scenario::{Files, Scenario};
use quorate_core::sort::Sort;
use quorate_engine::engine::budget;
use quorate_engine::engine::explore::rescue::{self, Remedy};
use quorate_engine::engine::explore::survive::LossOrder;
use quorate_engine::engine::explore::{Act, ExploreError, Explorer, Limits, QuiescentStates};
use quorate_model::model::with_width;

/// The largest protocol whose members are all lost. Larger ones would take too long for a check that accompanies
/// other commands.
const MAX_NODES: usize = 9;
/// The largest cluster in which each node is lost alone. Every node adds three trials.
const MAX_ALONE: usize = 16;
/// One path with every timer offset at its midpoint, enough to tell whether anything restores the
/// service.
const MIDPOINTS: Limits = Limits {
    // The values that are tried for each offset.
    points: 1,
    // Beyond this many states after one event, offsets are drawn at random instead, `draws` times.
    situations: 5_000,
    draws: 1,
    // A cluster that passes through more states after one event counts as never quiescent.
    restless: 10_000,
    // The quiescent states from which the next event is tried.
    rests: 1,
    seed: 1,
};

/// A few random timer offsets. They break the ties between members that return at the same instant.
const SAMPLED: Limits = Limits {
    points: 16,
    // Nothing is enumerated, so offsets are always drawn.
    situations: 0,
    draws: 4,
    ..MIDPOINTS
};

/// Each of the two explorers of a group may spend 1/`BUDGET_DIVISOR` of the budget of a search. It is a heuristic
/// that keeps this check cheaper than the main search. A larger divisor would leave more trials out.
const BUDGET_DIVISOR: u64 = 4;

/// The dead ends of a scenario, one for each service at most. Takes a fraction of a second for
/// clusters of ten nodes.
pub fn dead_ends(
    scenario: &Scenario,
    files: &dyn Files,
    progress: &dyn ProgressObserver,
) -> Result<Vec<DeadEnd>, RunError> {
    Ok(search_dead_ends(scenario, files, progress)?.list)
}

/// Dead ends, and what the search for them has left out.
pub struct DeadEnds {
    pub list: Vec<DeadEnd>,
    pub left_out: Vec<Diagnostic>,
}

/// [`dead_ends`], and what the search for them has left out.
pub fn search_dead_ends(
    scenario: &Scenario,
    files: &dyn Files,
    progress: &dyn ProgressObserver,
) -> Result<DeadEnds, RunError> {
    let budget = budget::of_search(scenario.nodes.len());
    with_width!(scenario, W => {
        let all_services = &[];
        let groups = super::groups::<W>(scenario, files, all_services)?;
        of_groups(&groups, scenario, progress, budget)
    })
}

/// Searches groups that are already built. Each has an allowance of its own, in proportion to `budget`.
pub(super) fn of_groups<const W: usize>(
    groups: &[ServiceGroup<W>],
    scenario: &Scenario,
    progress: &dyn ProgressObserver,
    budget: u64,
) -> Result<DeadEnds, RunError> {
    let mut over_budget = false;
    let mut ends: Vec<(usize, DeadEnd)> = Vec::new();
    for group in groups {
        let [mut explorer, mut sampled] =
            [MIDPOINTS, SAMPLED].map(|limits| Explorer::new(&group.model, &group.services, limits));
        for explorer in [&mut explorer, &mut sampled] {
            explorer.set_cancellation(progress.stop());
            explorer.allow(budget / BUDGET_DIVISOR);
        }
        match of_group(&mut explorer, &mut sampled, scenario, &mut ends) {
            Ok(()) => {}
            // The budget is spent, or the user has cancelled. What was found so far is kept.
            Err(ExploreError::Interrupted) => {
                over_budget |= explorer.is_exhausted() || sampled.is_exhausted()
            }
            Err(error) => return Err(refused(error)),
        }
    }
    ends.order_by_key(|(service, _)| *service);
    let mut left_out = Vec::new();
    if over_budget {
        left_out.push(Diagnostic::note("dead-ends-over-budget"));
    }
    left_out.extend(skipped_trials(scenario));
    Ok(DeadEnds {
        list: ends.into_iter().map(|(_, dead_end)| dead_end).collect(),
        left_out,
    })
}

/// A note on the [`trials`] that the cluster is too large for. Only scenarios with a protocol can
/// have such dead ends.
fn skipped_trials(scenario: &Scenario) -> Option<Diagnostic> {
    let largest = scenario
        .protocols
        .iter()
        .map(|protocol| protocol.nodes.len())
        .max()?;
    Some(
        match (scenario.machines() > MAX_ALONE, largest > MAX_NODES) {
            (false, false) => return None,
            (true, false) => {
                Diagnostic::note("dead-ends-limited-by-nodes").value("max_nodes", MAX_ALONE)
            }
            (false, true) => {
                Diagnostic::note("dead-ends-limited-by-members").value("max_members", MAX_NODES)
            }
            (true, true) => Diagnostic::note("dead-ends-limited-by-size")
                .value("max_nodes", MAX_ALONE)
                .value("max_members", MAX_NODES),
        },
    )
}

/// A sequence of steps. The cluster becomes quiescent between them.
struct FaultSequence<const W: usize> {
    /// Each command, with its step of a fault script. The duration of a step is not yet known.
    steps: Vec<(Command<W>, FaultStep)>,
    /// The steps in words, for the report.
    history: Diagnostic,
}

/// Runs the trials on one group, and adds the first dead end of each service to `ends`, with the index of the
/// service.
fn of_group<const W: usize>(
    explorer: &mut Explorer<'_, W>,
    sampled: &mut Explorer<'_, W>,
    scenario: &Scenario,
    ends: &mut Vec<(usize, DeadEnd)>,
) -> Result<(), ExploreError> {
    let healthy = explorer.start()?;
    let services = explorer.services().to_vec();
    let mut still_recovering: Vec<usize> = (0..services.len())
        .filter(|position| rescue::works(&healthy, *position))
        .collect();
    for trial in trials(scenario) {
        if still_recovering.is_empty() {
            break;
        }
        let mut states: QuiescentStates<W> = healthy.clone();
        let mut steps = Vec::new();
        for (command, step_of_script) in &trial.steps {
            states = explorer.after(&states, &[Act::Order(command.clone())])?;
            steps.push(step_of_script.lasting(states.after));
        }
        // A service that works in some outcome is not stuck, so the costly search for repairs can be skipped.
        if still_recovering
            .iter()
            .all(|position| rescue::may_work(&states, *position))
        {
            continue;
        }
        let mut recovers = rescue::recovers(explorer, &healthy, &states)?;
        // With equal offsets, members can tie as they never would in reality. So a dead end must also hold with
        // random ones.
        if still_recovering.iter().any(|position| !recovers[*position]) {
            for (position, may_recover) in recovers_with_random_offsets(sampled, &trial)?
                .into_iter()
                .enumerate()
            {
                recovers[position] |= may_recover;
            }
        }
        for &position in still_recovering
            .iter()
            .filter(|position| !recovers[**position])
        {
            let remedy = rescue::remedy(explorer, &states, position)?;
            let name = &scenario.services[services[position]].name;
            let timeline = sequences::timeline(&steps, End::of(&states.outcomes, position, name));
            let title = format!("An unrecoverable state of {}", scenario.name);
            let script_name = format!("{name} stays down");
            let titles = (title.as_str(), script_name.as_str());
            let script = sequences::script(titles, healthy.after, &steps, &timeline);
            let dead_end = dead_end(name, &trial.history, remedy, script);
            ends.push((services[position], dead_end));
        }
        still_recovering.retain(|position| recovers[*position]);
    }
    Ok(())
}

/// For each service: whether it recovers from the trial for some random timer offsets.
fn recovers_with_random_offsets<const W: usize>(
    sampled: &mut Explorer<'_, W>,
    trial: &FaultSequence<W>,
) -> Result<Vec<bool>, ExploreError> {
    let healthy = sampled.start()?;
    let mut states = healthy.clone();
    for (command, _) in &trial.steps {
        states = sampled.after(&states, &[Act::Order(command.clone())])?;
    }
    rescue::recovers(sampled, &healthy, &states)
}

/// Builds the finding. `remedy` is the operator action that would restore the service, on a protocol or on a
/// process.
fn dead_end(
    service: &str,
    history: &Diagnostic,
    remedy: Option<Remedy>,
    script: String,
) -> DeadEnd {
    let (protocol, process) = match &remedy {
        Some(remedy) if remedy.process => (None, Some(remedy.part.clone())),
        Some(remedy) => (Some(remedy.part.clone()), None),
        None => (None, None),
    };
    DeadEnd {
        service: service.to_owned(),
        after: history.to_string(),
        history: history.clone(),
        script,
        protocol,
        process,
        action: remedy.map(|remedy| remedy.action),
    }
}

/// The trials: each node is lost and returns, in three ways; then all members of each protocol;
/// then each process that can crash is killed on all its nodes.
fn trials<const W: usize>(scenario: &Scenario) -> Vec<FaultSequence<W>> {
    let names = |nodes: &[usize]| -> Vec<&str> {
        let nodes = nodes.iter();
        let nodes = nodes.map(|index| scenario.nodes[*index].name.as_str());
        nodes.collect()
    };
    let all: NodeSet<W> = NodeSet::first_n(scenario.machines());
    // The partitions of scripts list only the physical machines, which come first among the nodes. A virtual
    // machine that was listed would stay on that side, instead of following its host.
    let all_names = names(&Vec::from_iter(0..scenario.machines()));
    // Loses the nodes in batches of `at_a_time`, and then brings all of them back.
    let lose = |how: LossOrder, nodes: &[usize], at_a_time: usize| {
        let batches = nodes.chunks(at_a_time);
        let mut steps = Vec::from_iter(batches.map(|batch| {
            let step = FaultStep::loss(how, &names(batch), &all_names, Nanos::ZERO);
            (how.command(NodeSet::of_indices(batch), all), step)
        }));
        let back = FaultStep::back(how, &names(nodes), Nanos::ZERO);
        steps.push((how.undo(NodeSet::of_indices(nodes)), back));
        steps
    };
    let mut trials = Vec::new();
    let alone = [
        (LossOrder::AtOnce, "after-node-failed"),
        (LossOrder::Stopped, "after-node-stopped"),
        (LossOrder::CutOff, "after-node-cut-off"),
    ];
    // A single machine cannot be cut off from others, so it skips the last way.
    let alone = &alone[..if scenario.machines() > 1 { 3 } else { 2 }];
    if scenario.machines() <= MAX_ALONE {
        for (node, spec) in scenario.nodes[..scenario.machines()].iter().enumerate() {
            for &(how, code) in alone {
                trials.push(FaultSequence {
                    steps: lose(how, &[node], 1),
                    history: Diagnostic::note(code).value("node", &spec.name),
                });
            }
        }
    }
    let members = scenario.protocols.iter().map(|spec| &spec.nodes[..]);
    for nodes in distinct(members.filter(|nodes| (2..=MAX_NODES).contains(&nodes.len()))) {
        for (how, at_a_time, code) in [
            (LossOrder::InSequence, 1, "after-members-failed-in-sequence"),
            (
                LossOrder::AtOnce,
                nodes.len(),
                "after-members-failed-at-once",
            ),
            (LossOrder::Stopped, 1, "after-members-stopped"),
        ] {
            trials.push(FaultSequence {
                steps: lose(how, nodes, at_a_time),
                history: Diagnostic::note(code).value("nodes", names(nodes)),
            });
        }
    }
    for process in scenario.declared_processes() {
        if process.failure.mean().is_finite() {
            let (name, nodes) = (&process.name, &process.nodes[..]);
            let kill = ProcessCommand::Kill(KillTarget::All);
            let command = Command::Process(kill, name.clone(), NodeSet::of_indices(nodes));
            trials.push(FaultSequence {
                steps: vec![(command, FaultStep::kill(name, &names(nodes), Nanos::ZERO))],
                history: match nodes.len() {
                    1 => Diagnostic::note("after-process-crashed"),
                    _ => Diagnostic::note("after-process-crashed-everywhere"),
                }
                .value("process", name),
            });
        }
    }
    trials
}
