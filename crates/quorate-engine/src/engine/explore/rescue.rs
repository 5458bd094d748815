//! Detection of absorbing failure states by a greedy recovery search.
//!
//! Repairs and operator actions are applied one at a time. If the service stays down, only another
//! failure could bring it back. See `docs/contributing/algorithms.md`.

use super::quiescent::{Act, Explorer, QuiescentStates};
use super::watchdog::ExploreError;
use crate::automaton::{Command, NodeSet, ProcessCommand, SetId, Timer};
use crate::engine::branch::Wait;
use crate::model::Model;
use crate::model::measure::Condition;
use crate::sort::Sort;
use crate::world::hang::HANGS;

/// Maximum number of recovery steps.
const MAX_RECOVERY_STEPS: usize = 64;

/// An operator action that restores a service.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Remedy {
    /// The protocol or process that the action applies to.
    pub part: String,
    /// The action, e.g. `bootstrap` or `start`.
    pub action: String,
    /// Whether `part` is a process.
    pub process: bool,
}

/// Whether the service with this index works in every outcome.
pub fn works<const W: usize>(states: &QuiescentStates<W>, index: usize) -> bool {
    let mut seen = states.outcomes.iter().map(|(seen, _)| seen[index].worst());
    seen.all(|condition| condition <= Condition::Degraded)
}

/// Whether the service with this index works in at least one outcome.
pub fn may_work<const W: usize>(states: &QuiescentStates<W>, index: usize) -> bool {
    let mut seen = states.outcomes.iter().map(|(seen, _)| seen[index].worst());
    seen.any(|condition| condition <= Condition::Degraded)
}

/// For each service, whether the scenario's repairs and operators can restore it without further
/// failures. `healthy` is the cluster before any failure.
pub fn recovers<const W: usize>(
    explorer: &mut Explorer<'_, W>,
    healthy: &QuiescentStates<W>,
    from: &QuiescentStates<W>,
) -> Result<Vec<bool>, ExploreError> {
    let mut recovered = vec![false; explorer.services().len()];
    after_repairs(explorer, healthy, from, |states| {
        for (index, done) in recovered.iter_mut().enumerate() {
            *done |= may_work(states, index);
        }
        recovered.iter().all(|done| *done)
    })?;
    Ok(recovered)
}

/// Applies the scenario's repairs and operator actions one at a time, until none helps or `enough`
/// holds. Random timers that are also armed in the `healthy` cluster count as failures and are
/// skipped, except for periodic checks by operators.
pub fn after_repairs<const W: usize>(
    explorer: &mut Explorer<'_, W>,
    healthy: &QuiescentStates<W>,
    from: &QuiescentStates<W>,
    mut enough: impl FnMut(&QuiescentStates<W>) -> bool,
) -> Result<QuiescentStates<W>, ExploreError> {
    let usual = waits(healthy);
    // Visited states: an operator's unsuccessful retry returns to one of them.
    let mut visited: Vec<QuiescentStates<W>> = Vec::new();
    let mut now = from.clone();
    let mut last = None;
    for _ in 0..MAX_RECOVERY_STEPS {
        if enough(&now) {
            break;
        }
        let mut next = None;
        // Round robin, so that an operator whose actions do not help cannot starve the others.
        let mut pending = waits(&now);
        pending.order_by_key(|(timer, _)| Some(*timer) <= last);
        for (timer, wait) in pending {
            let is_usual = usual.contains(&(timer, wait));
            let is_operator = may_respond(explorer, timer);
            let is_failure = is_usual && !is_operator;
            if is_failure || !is_random(explorer, timer) {
                continue;
            }
            let after = explorer.after(&now, &[Act::Happen(timer, wait)])?;
            let is_visited =
                after.are_among(&now) || visited.iter().any(|old| after.are_among(old));
            // An operator who responds to the incident may have to stop a hung process.
            let breaks = after.breaks && (is_usual || !is_operator);
            if breaks || after.planned || is_visited {
                continue;
            }
            (next, last) = (Some(after), Some(timer));
            break;
        }
        let Some(after) = next else { break };
        visited.push(std::mem::replace(&mut now, after));
    }
    Ok(now)
}

/// Finds a single operator action that restores the service.
pub fn remedy<const W: usize>(
    explorer: &mut Explorer<'_, W>,
    from: &QuiescentStates<W>,
    index: usize,
) -> Result<Option<Remedy>, ExploreError> {
    for (remedy, command) in possible_remedies(explorer.model(), from) {
        if works(&explorer.after(from, &[Act::Order(command)])?, index) {
            return Ok(Some(remedy));
        }
    }
    Ok(None)
}

/// Every action of every protocol, then the start of each process that is missing somewhere.
fn possible_remedies<const W: usize>(
    model: &Model<W>,
    from: &QuiescentStates<W>,
) -> Vec<(Remedy, Command<W>)> {
    let registry = model.registry();
    let all = registry.all_nodes();
    let mut candidates: Vec<(Remedy, Command<W>)> = Vec::new();
    for automaton in model.automata() {
        for action in automaton.actions() {
            let (protocol, action) = (automaton.name().to_owned(), (*action).to_owned());
            let remedy = Remedy {
                part: protocol.clone(),
                action: action.clone(),
                process: false,
            };
            let nodes = NodeSet::EMPTY;
            candidates.push((
                remedy,
                Command::Operator {
                    protocol,
                    action,
                    nodes,
                },
            ));
        }
    }
    let processes: Vec<(String, SetId)> = registry
        .signals()
        .filter_map(|(name, id)| {
            let process = name.strip_prefix("proc.")?.strip_suffix(".present")?;
            Some((process.to_owned(), id))
        })
        .collect();
    for (process, present) in processes {
        let domain = registry.set_info(present).domain;
        let mut states = from.list.iter();
        if states.all(|state| domain.is_subset(state.situation.state.set(present))) {
            continue;
        }
        let start = Command::Process(ProcessCommand::Start, process.clone(), all);
        let remedy = Remedy {
            part: process,
            action: "start".to_owned(),
            process: true,
        };
        candidates.push((remedy, start));
    }
    candidates
}

/// The timers running in any of these quiescent states, sorted.
fn waits<const W: usize>(states: &QuiescentStates<W>) -> Vec<(Timer, Wait)> {
    let mut waits: Vec<(Timer, Wait)> = states
        .list
        .iter()
        .flat_map(|state| &state.situation.pending)
        .filter(|pending| pending.pace() > 0.0)
        .map(|pending| (pending.timer, pending.wait))
        .collect();
    waits.order();
    waits.dedup();
    waits
}

fn is_random<const W: usize>(explorer: &Explorer<'_, W>, timer: Timer) -> bool {
    explorer.model().registry().is_random(timer)
}

/// Whether a timer may be a response to an outage. Maintenance and hangs issue commands too, but
/// come whether or not anything is wrong.
fn may_respond<const W: usize>(explorer: &Explorer<'_, W>, timer: Timer) -> bool {
    let owner = explorer.model().registry().timer_info(timer).owner.0 as usize;
    let mut automata = explorer.model().automata();
    automata.nth(owner).is_some_and(|owner| {
        let is_routine = owner.name() == HANGS || owner.name().starts_with("maintenance.");
        !is_routine && !owner.commands().is_empty()
    })
}
