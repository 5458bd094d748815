//! Reachability graph from an event to the quiescent states, which are its bottom strongly
//! connected components.
//!
//! Reference: Baier and Katoen, *Principles of Model Checking* (2008), chapter 10.

use super::watchdog::{ExploreError, Watchdog};
use crate::automaton::{Disturbance, Nanos};
use crate::engine::branch::hash::{Numbers, hash_of};
use crate::engine::branch::{SuccessorGenerator, TimedState};
use crate::engine::solve::stationary::Components;
use crate::grouping::add_to_entry;

/// The timed states reachable through clocks alone, with transition probabilities.
pub(super) struct Graph<const W: usize> {
    situations: Vec<TimedState<W>>,
    /// Longest time since the event at which each state was reached.
    after: Vec<Nanos>,
    rows: Vec<Vec<(u32, f64)>>,
    start: Vec<(u32, f64)>,
    /// Whether the graph was truncated at its size limit.
    pub cut_off: bool,
    pub flags: EventFlags,
}

/// Flags of an event and its consequences, combined over all alternatives.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct EventFlags {
    pub fault: bool,
    pub planned: bool,
    /// Something was restored before anything broke.
    pub restored_first: bool,
}

impl EventFlags {
    pub fn add(&mut self, disturbance: &Disturbance) {
        self.restored_first |=
            disturbance.restorations() > 0 && !self.fault && !disturbance.fault();
        self.fault |= disturbance.fault();
        self.planned |= disturbance.planned();
    }

    pub fn join(&mut self, other: EventFlags) {
        self.fault |= other.fault;
        self.planned |= other.planned;
        self.restored_first |= other.restored_first;
    }
}

/// A bottom component: one quiescent state, or a cycle of states.
pub(super) struct BottomComponent<'g, const W: usize> {
    pub probability: f64,
    pub situations: Vec<&'g TimedState<W>>,
    pub after: Nanos,
}

impl<const W: usize> Graph<W> {
    /// Expands the start states until all paths are quiescent or there are more than `limit`
    /// states.
    pub fn list(
        generator: &mut SuccessorGenerator<'_, W>,
        (start, flags): (Vec<(f64, TimedState<W>)>, EventFlags),
        limit: usize,
        watchdog: Watchdog<'_>,
    ) -> Result<Graph<W>, ExploreError> {
        let mut graph = Graph {
            situations: Vec::new(),
            after: Vec::new(),
            rows: Vec::new(),
            start: Vec::new(),
            cut_off: false,
            flags,
        };
        let mut numbers = Numbers::default();
        for (probability, situation) in start {
            let state = graph.number(&mut numbers, generator, situation, Nanos::ZERO);
            graph.start.push((state, probability));
        }
        let mut next = 0;
        while next < graph.situations.len() {
            if graph.situations.len() > limit {
                graph.cut_off = true;
                break;
            }
            let situation = &graph.situations[next];
            let mut row: Vec<(u32, f64)> = Vec::new();
            if let Some((left, _)) = situation.next_clock() {
                let after = graph.after[next] + left;
                let successors = generator.run_clock(situation)?;
                watchdog.check()?;
                for successor in successors {
                    graph.flags.add(&successor.disturbance);
                    let state = graph.number(&mut numbers, generator, successor.situation, after);
                    add_to_entry(&mut row, state, successor.probability);
                }
            }
            graph.rows.push(row);
            next += 1;
        }
        graph.rows.resize(graph.situations.len(), Vec::new());
        Ok(graph)
    }

    fn number(
        &mut self,
        numbers: &mut Numbers,
        generator: &mut SuccessorGenerator<'_, W>,
        situation: TimedState<W>,
        after: Nanos,
    ) -> u32 {
        let hash = hash_of(&situation);
        let existing = numbers.find(hash, |state| self.situations[state as usize] == situation);
        if let Some(state) = existing {
            let latest = &mut self.after[state as usize];
            *latest = (*latest).max(after);
            generator.recycle(situation);
            return state;
        }
        let state = self.situations.len() as u32;
        numbers.insert(hash, state);
        self.situations.push(situation);
        self.after.push(after);
        state
    }

    /// Returns the states to the generator's pool.
    pub fn recycle(self, generator: &mut SuccessorGenerator<'_, W>) {
        // Reverse order makes a small graph reuse the same cache lines.
        for situation in self.situations.into_iter().rev() {
            generator.recycle(situation);
        }
    }

    /// The bottom components with their absorption probabilities.
    pub fn ends(&self) -> Vec<BottomComponent<'_, W>> {
        let parts = Components::of(&self.rows);
        let total = self.total();
        let start: Vec<(u32, f64)> = self.start.iter().map(|(s, p)| (*s, p / total)).collect();
        let weights = parts.absorption(&self.rows, &start);
        parts
            .closed
            .iter()
            .zip(weights)
            .map(|(part, probability)| BottomComponent {
                probability: probability * total,
                situations: part
                    .iter()
                    .map(|state| &self.situations[*state as usize])
                    .collect(),
                after: part
                    .iter()
                    .map(|state| self.after[*state as usize])
                    .fold(Nanos::ZERO, Nanos::max),
            })
            .collect()
    }

    fn total(&self) -> f64 {
        self.start.iter().map(|(_, p)| p).sum()
    }

    /// The later half of a truncated graph, which stands for a cluster that never becomes
    /// quiescent.
    pub fn tail(&self) -> BottomComponent<'_, W> {
        let later = &self.situations[self.situations.len() / 2..];
        BottomComponent {
            probability: self.total(),
            // Latest state first, since the search continues from it.
            situations: later.iter().rev().collect(),
            after: self.after.last().copied().unwrap_or(Nanos::ZERO),
        }
    }
}
