//! Causes of lost writes. [`LagTracker`] measures the loss; the changes of the writers at that
//! instant explain it.

use crate::automaton::narration::Remark;
use crate::automaton::{Flow, Nanos, NodeSet, Replication, SetId, State};
use crate::engine::replication_lag::{DataLoss, LagTracker};
use crate::model::Model;

/// The changes of the writers at one instant. Only writers that clients reach count.
#[derive(Clone, Copy)]
struct Handover<const W: usize> {
    at: Nanos,
    /// Nodes that have begun, and ceased, to be current writers of a shard.
    new: NodeSet<W>,
    old: NodeSet<W>,
    /// All current writers, and the replaced primaries that still acknowledge writes.
    current: NodeSet<W>,
    stale: NodeSet<W>,
}

/// The writers of one replicated system over time.
pub(super) struct WriteHistory<'m, const W: usize> {
    pub automaton: usize,
    system: &'m dyn Replication<W>,
    pub tracker: LagTracker<'m, W>,
    clients: SetId,
    flows: Vec<Flow<W>>,
    /// For each shard, its last current writers, even while it has none.
    writers: Vec<NodeSet<W>>,
    handovers: Vec<Handover<W>>,
}

impl<'m, const W: usize> WriteHistory<'m, W> {
    /// Creates a history for each replicated system.
    pub fn all(model: &'m Model<W>) -> Vec<Self> {
        let systems = model.replicated().iter().filter_map(|entry| {
            let system = model.automata().nth(entry.automaton)?.replication()?;
            Some((entry.automaton, system))
        });
        let with_trackers = systems.zip(LagTracker::all(model, Nanos::ZERO));
        with_trackers
            .map(|((automaton, system), tracker)| WriteHistory {
                automaton,
                system,
                tracker,
                clients: model.clients(),
                flows: Vec::new(),
                writers: vec![NodeSet::EMPTY; system.shards()],
                handovers: Vec::new(),
            })
            .collect()
    }

    /// The flows at the last update.
    pub fn flows(&self) -> &[Flow<W>] {
        &self.flows
    }

    /// Updates after an event.
    pub fn follow(&mut self, state: &State<W>, at: Nanos) {
        self.tracker.follow(state, at);
        self.flows.clear();
        self.system.flows(state, &mut self.flows);
        let [mut new, mut old, mut current, mut stale] = [NodeSet::EMPTY; 4];
        let is_reached = |flow: &&Flow<W>| flow.writers.intersects(state.set(self.clients));
        for (shard, last) in self.writers.iter_mut().enumerate() {
            let mut writers = NodeSet::EMPTY;
            let reached = self.flows.iter().filter(is_reached);
            for flow in reached.filter(|flow| flow.shard == shard) {
                if flow.is_stale {
                    stale |= flow.writers.when(flow.from.intersects(self.tracker.routed));
                } else {
                    writers |= flow.writers;
                }
            }
            if !writers.is_empty() {
                new |= writers - *last;
                old |= *last - writers;
                current |= writers;
                *last = writers;
            }
        }
        let last = self.handovers.last().copied();
        let is_same = last.is_some_and(|last| (last.current, last.stale) == (current, stale));
        if is_same && (new | old).is_empty() {
            return;
        }
        if let Some(earlier) = self.handovers.pop_if(|last| last.at == at) {
            new |= earlier.new;
            old |= earlier.old;
        }
        self.handovers.push(Handover {
            at,
            new,
            old,
            current,
            stale,
        });
    }

    /// Ends the replication in this state and returns its losses.
    pub fn finish(&mut self, state: &State<W>, end: Nanos) -> Vec<DataLoss> {
        self.tracker.finish(state, end).losses
    }

    /// The sentence for a loss.
    pub fn cause(&self, loss: &DataLoss) -> Remark<'static, W> {
        let until_then = self
            .handovers
            .partition_point(|change| change.at <= loss.at);
        let Some(last) = self.handovers[..until_then].last() else {
            return Remark::new("writes-lost", NodeSet::EMPTY);
        };
        let [new, old] = [last.new, last.old].map(|nodes| nodes.when(last.at == loss.at));
        let earlier = self.handovers[..until_then - 1].last();
        let resumed = earlier.map_or(NodeSet::EMPTY, |earlier| last.current - earlier.current);
        let is_same_writer = last.at == loss.at && (new | old | last.stale).is_empty();
        if is_same_writer && !resumed.is_empty() && self.system.volatile().is_some() {
            return Remark::new("writes-lost-in-restart", resumed).by(resumed);
        }
        match (!new.is_empty(), !old.is_empty(), !last.stale.is_empty()) {
            (true, _, true) => Remark::new("writes-lost-to-both-primaries", new).by(last.stale),
            (false, _, true) => {
                Remark::new("writes-lost-on-old-primary", last.stale).by(last.stale)
            }
            (true, true, false) => Remark::new("writes-lost-in-failover", new).by(old),
            (false, true, false) => Remark::new("writes-lost-with-writer", last.current).by(old),
            (_, false, false) => Remark::new("writes-lost", last.current),
        }
    }
}
