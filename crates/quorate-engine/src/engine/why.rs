//! Explanation of an outage by backward slicing: the rules that apply in the parts of the model
//! that a service depends on, most relevant first.
//!
//! This module knows no protocol. The false part of the service's expression names signals. Their
//! writers, and everything upstream, are asked for their rules
//! ([`Automaton::reasons`](crate::automaton::Automaton::reasons)).
//!
//! Reference: Weiser, "Program slicing" (1984).

use super::units::Units;
use crate::automaton::{NodeSet, Reason, SetId, State, Timer};
use crate::model::Model;
use crate::protocol::OPERATOR_WAIT;
use crate::scenario::vms::VMS;
use crate::sort::Sort;
use crate::world::gray::faults::GRAY_FAULTS;
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::sync::Arc;

/// Automata at which the slice stops, because their signals do not tell which of their inputs
/// matter.
const SLICE_BOUNDARY: [&str; 2] = ["node", "proc"];

/// A rule that currently applies.
#[derive(Clone, Copy, Debug)]
pub struct Held<'a, const W: usize> {
    /// Index of the automaton that reports it; `None` for machines and processes.
    pub by: Option<usize>,
    /// The rule.
    pub reason: Reason<'a, W>,
    /// The timer that represents the required operator action; `None` if the rule needs none.
    pub somebody: Option<Timer>,
}

/// Finds the rules that keep a service of one model down.
pub struct RuleFinder<const W: usize> {
    /// For each set, the mask of the automata that write it.
    authors: Vec<u128>,
    /// For each automaton, the mask of all automata upstream of it.
    upstream: Vec<u128>,
    /// For each automaton, the timer that represents an operator.
    operator_timers: Vec<Option<Timer>>,
    up: SetId,
    units: Units<W>,
    /// Cache of slices, keyed by the signals at fault.
    slices: RefCell<BTreeMap<Vec<SetId>, Arc<Slice>>>,
}

/// What the rules are needed for. Only timelines ask the narrators, so that a sentence never
/// changes a figure.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Purpose {
    Timeline,
    Attribution,
}

/// Backward slice of the false part of a service's expression.
struct Slice {
    /// Automata, the nearest first.
    parts: Vec<usize>,
    /// Processes.
    units: Vec<usize>,
}

impl<const W: usize> RuleFinder<W> {
    /// Computes the dependencies between automata.
    pub fn new(model: &Model<W>) -> Self {
        let authors = model.authors();
        let mut upstream = vec![0; model.automata().count()];
        for (set, authors) in authors.iter().enumerate() {
            for reader in ones(model.readers(set)) {
                upstream[reader] |= authors;
            }
        }
        // A VM is down for a reason: its manager, its storage or a lack of room.
        let vms = model.automata().position(|part| part.name() == VMS);
        for (position, automaton) in model.automata().enumerate() {
            if SLICE_BOUNDARY.contains(&automaton.name()) {
                upstream[position] = vms.map_or(0, |vms| 1 << vms);
            }
        }
        // Transitive closure, by Warshall's algorithm.
        for by in 0..upstream.len() {
            for position in 0..upstream.len() {
                if upstream[position] >> by & 1 == 1 {
                    upstream[position] |= upstream[by];
                }
            }
        }
        let mut operator_timers = vec![None; upstream.len()];
        for (index, stream) in model.registry().timer_streams().iter().enumerate() {
            if stream.purpose == OPERATOR_WAIT {
                let timer = Timer(index as u32);
                operator_timers[model.registry().timer_info(timer).owner.0 as usize] = Some(timer);
            }
        }
        RuleFinder {
            authors,
            upstream,
            operator_timers,
            up: model.node_up(),
            units: Units::new(model),
            slices: RefCell::default(),
        }
    }

    /// Updates after an event. A start-limit failure is only recognisable from the history.
    pub fn follow(&mut self, state: &State<W>) {
        self.units.follow(state);
    }

    /// The rules that keep a service down in this state, nearest first. Rules that merely propagate
    /// another failure come last.
    pub fn reasons<'a>(
        &'a self,
        model: &'a Model<W>,
        service: usize,
        state: &mut State<W>,
    ) -> Vec<Held<'a, W>> {
        self.find(model, service, state, Purpose::Timeline)
    }

    fn find<'a>(
        &'a self,
        model: &'a Model<W>,
        service: usize,
        state: &mut State<W>,
        purpose: Purpose,
    ) -> Vec<Held<'a, W>> {
        let slice = self.slice(model, service, state);
        let mut result: Vec<Held<'a, W>> = Vec::new();
        for &part in &slice.parts {
            let mut held = model.reasons(part, state);
            if purpose == Purpose::Timeline {
                held.extend(model.further_reason(part, state));
            }
            if model
                .automata()
                .nth(part)
                .is_some_and(|owner| owner.name() == VMS)
            {
                let blame = &model.services()[service].blame;
                let needed = blame.candidates(state, model.registry());
                held.retain(|rule| rule.nodes.intersects(needed));
            }
            let held = held.into_iter();
            // A rule about signals counts only if the slice or the service reads one of them.
            let matters = |id: &SetId| {
                let is_read =
                    ones(model.readers(id.0 as usize)).any(|by| slice.parts.contains(&by));
                is_read || model.services()[service].blame.missing(state).contains(id)
            };
            let held =
                held.filter(|rule| rule.signals.is_empty() || rule.signals.iter().any(matters));
            result.extend(held.map(|reason| Held {
                by: Some(part),
                reason,
                somebody: self.operator_timers[part].filter(|_| reason.needs_somebody),
            }));
        }
        let restarted = |process: &str| {
            let narrators = model.automata().filter_map(|part| part.narrator());
            narrators.fold(NodeSet::EMPTY, |all, part| {
                all | part.restarts(process, state)
            })
        };
        let world = match purpose {
            Purpose::Timeline => {
                self.units
                    .reasons_unless_restarted(&slice.units, state, &restarted)
            }
            Purpose::Attribution => self.units.reasons(&slice.units, state),
        };
        result.extend(world.into_iter().map(|(reason, operator_timer)| Held {
            by: None,
            reason,
            somebody: operator_timer,
        }));
        result.order_by_key(|held| held.reason.is_consequence);
        result
    }

    /// Fallback reason: the machines that the service could run on but that are down.
    pub fn machines(
        &self,
        model: &Model<W>,
        service: usize,
        state: &State<W>,
    ) -> Option<Reason<'static, W>> {
        let blame = &model.services()[service].blame;
        let all = blame.candidates(state, model.registry());
        let down = all - state.set(self.up);
        (!down.is_empty())
            .then(|| Reason::keyed("common.machines_down", down).with([down.len(), all.len()]))
    }

    /// The timer that represents the missing action if recovery has stalled: a restart that nothing
    /// triggers, or an operator who does not come.
    pub fn waits_in_vain(
        &self,
        model: &Model<W>,
        service: usize,
        state: &mut State<W>,
    ) -> Option<Timer> {
        self.find(model, service, state, Purpose::Attribution)
            .first()?
            .somebody
    }

    fn slice(&self, model: &Model<W>, service: usize, state: &State<W>) -> Arc<Slice> {
        let missing = model.services()[service].blame.missing(state);
        let mut slices = self.slices.borrow_mut();
        let find = |sets: &Vec<SetId>| Arc::new(self.compute_slice(model, sets.clone()));
        slices.entry(missing).or_insert_with_key(find).clone()
    }

    fn compute_slice(&self, model: &Model<W>, mut sets: Vec<SetId>) -> Slice {
        let nearest = sets
            .iter()
            .fold(0, |all, set| all | self.authors[set.0 as usize]);
        let all = ones(nearest).fold(nearest, |all, part| all | self.upstream[part]);
        let mut parts: Vec<usize> = ones(nearest).chain(ones(all & !nearest)).collect();
        let automata: Vec<_> = model.automata().collect();
        for part in &parts {
            if !SLICE_BOUNDARY.contains(&automata[*part].name()) {
                sets.extend(automata[*part].reads());
            }
        }
        // Gray failures also act through nodes and processes, where the slice stops.
        let gray = automata.iter().position(|part| part.name() == GRAY_FAULTS);
        parts.retain(|part| Some(*part) != gray);
        parts.extend(gray);
        let units = self.units.among(&sets);
        Slice { parts, units }
    }
}

/// Indices of the set bits.
fn ones(mut bits: u128) -> impl Iterator<Item = usize> {
    std::iter::from_fn(move || {
        let index = bits.trailing_zeros() as usize;
        bits &= bits.wrapping_sub(1);
        (index < 128).then_some(index)
    })
}

/// The signal of the nodes that clients can reach.
pub(super) const REACHABLE: &str = "net.clients";

/// The part of a service's expression that best explains why it is down.
#[doc(hidden)]
pub fn false_condition<'m, const W: usize>(
    model: &'m Model<W>,
    service: usize,
    state: &State<W>,
) -> &'m str {
    let blame = &model.services()[service].blame;
    let cause = &blame.causes()[blame.cause(state)];
    let signal = model.registry().signal_named(cause);
    let working = signal.map_or(NodeSet::EMPTY, |signal| state.set(signal));
    // The system works, but on the other side of a partition.
    let is_cut_off = blame.causes().iter().any(|cause| cause == REACHABLE)
        && !working.is_empty()
        && !working.intersects(state.set(model.clients()));
    if is_cut_off { REACHABLE } else { cause }
}
