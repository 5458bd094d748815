//! Which copies hold which writes. A [`LagTracker`] only needs the amounts, so it merges writes of
//! different times and forgets lost ones. The log runs the same rules and keeps every write.

use super::{Entry, LagTracker};
use crate::automaton::{Flow, Nanos, Node, NodeSet, Replication, State};
use crate::model::Model;
use crate::sort::Sort;

/// The writes that one primary acknowledged in an interval, and that share one fate.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Span<const W: usize> {
    pub shard: usize,
    pub from: Nanos,
    pub until: Nanos,
    /// The node that acknowledged them; the first, if several did together.
    pub writer: Option<Node>,
    /// The copies that have them now.
    pub holders: NodeSet<W>,
    pub is_lost: bool,
}

/// The writes that one primary has been acknowledging since the flows last changed.
#[derive(Clone, Debug, PartialEq)]
pub struct Stream {
    pub shard: usize,
    pub from: Nanos,
    /// As in a [`Span`].
    pub writer: Option<Node>,
    pub receivers: Vec<Receiver>,
    /// Whether the primary has been replaced.
    pub is_lost: bool,
}

/// A copy that gets each write of a stream `lag` after it is acknowledged.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Receiver {
    pub copy: Node,
    pub lag: Nanos,
}

/// Follows the writes of one replicated system through a replay.
pub struct WriteLog<'m, const W: usize> {
    tracker: LagTracker<'m, W>,
}

impl<'m, const W: usize> WriteLog<'m, W> {
    /// A log for each of [`Model::replicated`].
    pub fn all(model: &'m Model<W>) -> Vec<Self> {
        let log = |tracker| WriteLog {
            tracker: LagTracker {
                keeps_all: true,
                // Only the entries that may be unsaved keep their time.
                saved_after: Nanos::NEVER,
                ..tracker
            },
        };
        let trackers = LagTracker::all(model, Nanos::ZERO);
        trackers.into_iter().map(log).collect()
    }

    pub fn system(&self) -> &'m dyn Replication<W> {
        self.tracker.system
    }

    /// Call for the initial state and after each event. Returns whether the log may have changed.
    pub fn follow(&mut self, state: &State<W>, now: Nanos) -> bool {
        let has_changed = self.tracker.update(state, now);
        if has_changed {
            self.join_entries();
        }
        has_changed
    }

    /// The writes before the flows last changed, by shard and time.
    pub fn spans(&self) -> impl Iterator<Item = Span<W>> {
        self.tracker.entries.iter().map(|entry| Span {
            shard: entry.shard,
            from: start_of(entry),
            until: entry.until,
            writer: entry.writer,
            holders: entry.holders,
            is_lost: entry.loss.is_some(),
        })
    }

    /// The writes after them.
    pub fn streams(&self) -> impl Iterator<Item = Stream> {
        let tracker = &self.tracker;
        let flows = tracker.flows.iter();
        let written = flows.filter(|flow| flow.writers.intersects(tracker.routed));
        written.map(|flow| {
            let late = (flow.to - flow.synchronous).when(!flow.is_stale);
            let receiver = |copy| Receiver {
                copy,
                lag: if late.contains(copy) {
                    tracker.system.lag(copy)
                } else {
                    Nanos::ZERO
                },
            };
            Stream {
                shard: flow.shard,
                from: tracker.since,
                writer: tracker.writer_of(flow),
                receivers: flow.to.iter().map(receiver).collect(),
                is_lost: flow.is_stale,
            }
        })
    }

    /// The copies of a shard that data flow to now.
    pub fn copies(&self, shard: usize) -> NodeSet<W> {
        let flows = self.tracker.flows.iter().filter(|flow| flow.shard == shard);
        flows.fold(NodeSet::EMPTY, |all, flow| all | flow.to)
    }

    /// Joins the entries that follow each other and share their fate, and sorts them.
    fn join_entries(&mut self) {
        let entries = &mut self.tracker.entries;
        entries.order_by_key(|entry| (entry.shard, entry.writer, start_of(entry)));
        let fate = |entry: &Entry<W>| {
            let is_lost = entry.loss.is_some();
            (entry.shard, entry.writer, entry.holders, is_lost)
        };
        entries.dedup_by(|later, earlier| {
            let continues = fate(earlier) == fate(later) && earlier.until == start_of(later);
            if continues {
                earlier.length = earlier.length + later.length;
                earlier.until = later.until;
            }
            continues
        });
        entries.order_by_key(|entry| (entry.shard, start_of(entry), entry.writer));
    }
}

fn start_of<const W: usize>(entry: &Entry<W>) -> Nanos {
    entry.until.since(entry.length)
}

impl<const W: usize> LagTracker<'_, W> {
    /// Records the writes of one flow from `began` until the change that ends it.
    pub(super) fn record_flow(&mut self, flow: &Flow<W>, state: &State<W>, began: Nanos) {
        let (first, now) = (self.entries.len(), self.since);
        let length = now.since(began);
        if flow.is_stale {
            let loss = Some(self.lose(length, began, now));
            self.enter(Entry {
                loss,
                until: now,
                ..Entry::of(flow.shard, std::iter::once(flow.to), length)
            });
        } else {
            self.record_shard_writes(flow.shard, std::iter::once(flow), state, length);
        }
        let writer = self.writer_of(flow);
        for entry in &mut self.entries[first..] {
            entry.writer = writer;
        }
    }

    /// The node of the flow's first source. [`Flow::writers`] is normalised to the sources here.
    fn writer_of(&self, flow: &Flow<W>) -> Option<Node> {
        let mut sources = flow.writers.iter();
        sources.find_map(|copy| self.system.stored_on(copy))
    }
}
