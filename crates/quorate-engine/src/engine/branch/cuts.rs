//! Breadth-first search for minimal cut sets: the smallest sets of random events after which a
//! service stays down.
//!
//! Events enabled in the initial state are tried in sets of growing size, both in sequence (with
//! time to stabilise in between) and simultaneously. A set is a cut set if the service is down in a
//! resulting quiescent state. Each set is tried in one order and the search has a budget, so the
//! list may be incomplete. That suffices for the importance function of splitting.
//!
//! Reference: Rausand and Høyland, *System Reliability Theory*, 2nd ed. (2004).

use super::distance::Event;
use super::{Overflow, Phases, SuccessorGenerator, TimedState, Wait, Waiting};
use crate::automaton::{Nanos, State, Timer};
use crate::engine::budget;
use crate::grouping::push_new;
use crate::model::Model;
use std::sync::atomic::{AtomicBool, Ordering};

/// Maximum simulated time to reach a quiescent state: one day.
const MAX_REACTION_TIME: Nanos = Nanos(86_400_000_000_000);
/// Maximum number of clock expiries to reach a quiescent state.
const MAX_CLOCKS: usize = 2_000;
/// Maximum number of random alternatives followed in parallel. Each is run to quiescence; with fewer, a
/// cut set that needs an unlikely outcome is more easily missed.
const MAX_ALTERNATIVES: usize = 8;

/// An event with more outcomes than this is sampled instead of enumerated.
const MAX_ENUMERATED: usize = 1024;
/// Number of draws for a sampled event. They find an outcome of probability 1% nine times in ten.
const SAMPLES: usize = 256;

/// Points per distribution. Any value above 1 makes timer offsets random.
const POINTS: usize = 2;
/// Memory limit for the successors of one event, in bytes.
const MAX_SUCCESSOR_BYTES: usize = 256 << 20;
/// Memory limit for all stored timed states, in bytes.
const MAX_STORED_BYTES: usize = 1 << 30;

/// Limits of the cut-set search.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct CutLimits {
    /// Maximum number of events in a cut set.
    pub order: usize,
    /// Maximum number of sets tried.
    pub tries: usize,
    /// Maximum number of cut sets returned.
    pub cuts: usize,
}

impl Default for CutLimits {
    fn default() -> Self {
        CutLimits {
            order: 6,
            tries: 4_000,
            cuts: 256,
        }
    }
}

/// Result of the cut-set search.
#[derive(Clone, Debug, Default)]
pub struct Cuts {
    /// Minimal cut sets, shortest first.
    pub cuts: Vec<Vec<Event>>,
    /// All sets of up to this size were tried.
    pub complete_to: usize,
    /// Whether the service is down in the initial state.
    pub down_at_start: bool,
    /// Whether the work budget ended the search.
    pub over_budget: bool,
}

/// A set of events that leaves the service up, and the states it leads to.
struct SearchNode {
    /// Event indices, ascending.
    set: Vec<usize>,
    /// Indices of the states reached if the model stabilises after each event.
    quiescent: Vec<usize>,
    /// Indices of the states reached if all events are simultaneous, before any reaction.
    at_once: Vec<usize>,
}

struct Search<'b, 'm, const W: usize> {
    generator: &'b mut SuccessorGenerator<'m, W>,
    down: &'b dyn Fn(&State<W>) -> bool,
    stop: &'b AtomicBool,
    events: Vec<Event>,
    states: Vec<TimedState<W>>,
    limits: CutLimits,
    tries: usize,
    /// Memory used by the stored states, in bytes.
    bytes: usize,
    cut_sets: Vec<Vec<usize>>,
}

/// Creates the successor generator for [`cuts`]. Timer offsets are drawn with a fixed seed: with
/// equal offsets an election would split its votes for ever.
pub fn searcher<const W: usize>(model: &Model<W>) -> SuccessorGenerator<'_, W> {
    let waiting = Waiting::untimed(model.registry().distributions(), POINTS);
    let mut generator = SuccessorGenerator::new(model, waiting, 0);
    generator.set_phases(Phases::Drawn(0), MAX_ENUMERATED);
    generator.set_samples(SAMPLES);
    generator.meter.allow(budget::of_model(model));
    generator
}

/// Searches the minimal cut sets of the condition `down`, with a generator from [`searcher`].
pub fn cuts<const W: usize>(
    generator: &mut SuccessorGenerator<'_, W>,
    down: &dyn Fn(&State<W>) -> bool,
    limits: CutLimits,
    stop: &AtomicBool,
) -> Result<Cuts, Overflow> {
    generator.limit_bytes(MAX_SUCCESSOR_BYTES);
    let mut search = Search {
        generator,
        down,
        stop,
        events: Vec::new(),
        states: Vec::new(),
        limits,
        tries: 0,
        bytes: 0,
        cut_sets: Vec::new(),
    };
    let start = match search.start() {
        Err(Overflow::Stopped) => Vec::new(),
        start => start?,
    };
    let down_at_start = start.iter().any(|index| search.is_down(*index));
    let complete_to = if down_at_start || start.is_empty() {
        0
    } else {
        search.run(start)?
    };
    let events = search.events;
    Ok(Cuts {
        cuts: search
            .cut_sets
            .iter()
            .map(|set| set.iter().map(|number| events[*number]).collect())
            .collect(),
        complete_to,
        down_at_start,
        over_budget: search.generator.meter.is_exhausted(),
    })
}

impl<const W: usize> Search<'_, '_, W> {
    /// Returns the quiescent initial states and collects the events enabled in them, most frequent
    /// first.
    fn start(&mut self) -> Result<Vec<usize>, Overflow> {
        let mut quiescent = Vec::new();
        for successor in self.generator.begin()?.into_iter().take(MAX_ALTERNATIVES) {
            quiescent.extend(self.stabilise(successor.situation)?);
        }
        quiescent.truncate(MAX_ALTERNATIVES);
        for situation in &quiescent {
            for event in self.events_in(situation) {
                push_new(&mut self.events, event);
            }
        }
        self.events
            .sort_by(|a, b| a.mean_s.total_cmp(&b.mean_s).then(a.timer.cmp(&b.timer)));
        Ok(quiescent
            .into_iter()
            .map(|state| self.store(state))
            .collect())
    }

    fn events_in(&self, situation: &TimedState<W>) -> Vec<Event> {
        let registry = self.generator.model().registry();
        situation
            .pending
            .iter()
            .filter(|pending| registry.is_random(pending.timer))
            .filter(|pending| pending.pace() > 0.0)
            .filter_map(|pending| Some((pending.timer, self.mean_of(pending.wait)?)))
            .map(|(timer, mean_s)| Event { timer, mean_s })
            .collect()
    }

    /// Mean delay of a random timer in seconds. An untimed search gives each a single phase.
    fn mean_of(&self, wait: Wait) -> Option<f64> {
        match wait {
            Wait::Stage(fit, _) => Some(self.generator.waiting().fit(fit).mean_s),
            _ => None,
        }
    }

    fn store(&mut self, situation: TimedState<W>) -> usize {
        self.bytes += situation.bytes();
        self.states.push(situation);
        self.states.len() - 1
    }

    fn is_down(&self, index: usize) -> bool {
        (self.down)(&self.states[index].state)
    }

    /// Tries sets of growing size. Returns the size up to which the search is complete.
    fn run(&mut self, start: Vec<usize>) -> Result<usize, Overflow> {
        let mut frontier = vec![SearchNode {
            set: Vec::new(),
            quiescent: start.clone(),
            at_once: start,
        }];
        for order in 1..=self.limits.order {
            let mut next = Vec::new();
            for parent in frontier {
                let from = parent.set.last().map_or(0, |last| last + 1);
                for event in from..self.events.len() {
                    if self.tries >= self.limits.tries
                        || self.bytes > MAX_STORED_BYTES
                        || self.cut_sets.len() >= self.limits.cuts
                        || self.stop.load(Ordering::Relaxed)
                    {
                        return Ok(order - 1);
                    }
                    match self.attempt(&parent, event) {
                        Err(Overflow::Stopped) => return Ok(order - 1),
                        child => next.extend(child?),
                    }
                }
            }
            if next.is_empty() {
                return Ok(self.limits.order);
            }
            frontier = next;
        }
        Ok(self.limits.order)
    }

    /// Adds one event to a set. Returns the resulting states if the service stays up.
    fn attempt(
        &mut self,
        parent: &SearchNode,
        event: usize,
    ) -> Result<Option<SearchNode>, Overflow> {
        let mut set = parent.set.clone();
        set.push(event);
        let contains = |cut: &Vec<usize>| cut.iter().all(|event| set.contains(event));
        if self.cut_sets.iter().any(contains) {
            return Ok(None);
        }
        self.tries += 1;
        // Under packet loss or flapping no state is quiescent, and an outage may come at any time.
        let mut intermittent = self.generator.model().registry().gray.intermittent.iter();
        if intermittent.any(|row| row.position(self.events[event].timer).is_some()) {
            self.cut_sets.push(set);
            return Ok(None);
        }
        let mut quiescent = Vec::new();
        for index in &parent.quiescent {
            for situation in self.fire(*index, event)? {
                quiescent.extend(self.stabilise(situation)?);
            }
        }
        let mut at_once = Vec::new();
        for index in &parent.at_once {
            at_once.extend(self.fire(*index, event)?);
        }
        at_once.truncate(MAX_ALTERNATIVES);
        let mut ends = quiescent.clone();
        if !parent.set.is_empty() {
            for situation in &at_once {
                ends.extend(self.stabilise(situation.clone())?);
            }
        }
        if ends.is_empty() {
            return Ok(None);
        }
        if ends.iter().any(|end| (self.down)(&end.state)) {
            self.cut_sets.push(set);
            return Ok(None);
        }
        quiescent.truncate(MAX_ALTERNATIVES);
        Ok(Some(SearchNode {
            set,
            quiescent: quiescent
                .into_iter()
                .map(|state| self.store(state))
                .collect(),
            at_once: at_once.into_iter().map(|state| self.store(state)).collect(),
        }))
    }

    /// Immediate successors of an event; empty if it is not enabled.
    fn fire(&mut self, index: usize, event: usize) -> Result<Vec<TimedState<W>>, Overflow> {
        let from = &self.states[index];
        let Event { timer, mean_s } = self.events[event];
        let possible = from
            .pending
            .iter()
            .any(|pending| pending.timer == timer && self.mean_of(pending.wait) == Some(mean_s));
        if !possible {
            return Ok(Vec::new());
        }
        let from = from.clone();
        self.fire_now(&from, timer)
    }

    fn fire_now(
        &mut self,
        from: &TimedState<W>,
        timer: Timer,
    ) -> Result<Vec<TimedState<W>>, Overflow> {
        let mut successors = self.generator.fire(from, timer)?;
        successors.sort_by(|a, b| b.probability.total_cmp(&a.probability));
        successors.truncate(MAX_ALTERNATIVES);
        Ok(successors.into_iter().map(|next| next.situation).collect())
    }

    /// Runs the clocks of every alternative until the state is quiescent.
    fn stabilise(&mut self, from: TimedState<W>) -> Result<Vec<TimedState<W>>, Overflow> {
        let mut open = vec![(from, Nanos::ZERO, 0)];
        let mut quiescent: Vec<TimedState<W>> = Vec::new();
        while let Some((situation, passed, clocks)) = open.pop() {
            if self.stop.load(Ordering::Relaxed) {
                return Err(Overflow::Stopped);
            }
            let left = situation.next_clock().map(|(left, _)| left);
            match left {
                Some(left) if passed + left <= MAX_REACTION_TIME && clocks < MAX_CLOCKS => {
                    let mut next = self.generator.run_clock(&situation)?;
                    next.sort_by(|a, b| a.probability.total_cmp(&b.probability));
                    let capacity = MAX_ALTERNATIVES.saturating_sub(open.len() + quiescent.len());
                    let skip = next.len().saturating_sub(capacity.max(1));
                    open.extend(
                        next.into_iter()
                            .skip(skip)
                            .map(|next| (next.situation, passed + left, clocks + 1)),
                    );
                }
                _ if quiescent.contains(&situation) => {}
                _ => quiescent.push(situation),
            }
        }
        Ok(quiescent)
    }
}
