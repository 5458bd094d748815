//! Replication-lag tracking: measures the recovery point (RPO) as seconds of acknowledged writes
//! that are lost.
//!
//! Writes arrive at a constant rate at each node that acknowledges them and that clients reach (by
//! their path, if they have one). They are *lost* when writing continues and none of the copies
//! being written has them, even if another disk still does. So a cluster that waits for its last
//! copy loses time but no data. A loss is withdrawn if a copy that still has the writes later
//! becomes the only one being written: of two histories, only the one that loses counts. A
//! [`Volatile`] copy forgets its unsaved writes when its process ends.
//!
//! The split of writes among several primaries is unknown, so a second counts once and in full if
//! any of its writes is lost. See `docs/reference/systems.md` and `docs/contributing/algorithms.md`.

pub mod write_log;

pub use super::flapping::Flapping;
use super::flapping::PrimaryMoves;
use crate::automaton::{Flow, Nanos, Node, NodeSet, Replication, SetId, State, Volatile};
use crate::model::Model;
use crate::model::measure::Replicated;

/// Acknowledged writes that were lost together.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DataLoss {
    /// Time at which writing continued without them.
    pub at: Nanos,
    /// Length of the lost interval of writes. One of three shards counts a third.
    pub lost: Nanos,
}

/// One replicated system in one replication.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LagRecord {
    pub losses: Vec<DataLoss>,
    /// Durations for which some shard accepted no writes.
    pub interruptions: Vec<Nanos>,
    /// The longest series in which the primary kept moving.
    pub flapping: Option<Flapping>,
}

/// The losses of a replication that is still running.
#[derive(PartialEq)]
pub struct RunningLoss {
    pub count: usize,
    /// The length of the lost writes, which grows at `rate` from `since` on.
    pub lost: Nanos,
    pub rate: f64,
    pub since: Nanos,
}

/// An interval of writes held by the same copies.
#[derive(Clone)]
struct Entry<const W: usize> {
    shard: usize,
    holders: NodeSet<W>,
    /// Holders of the writes that other primaries acknowledged in the same interval.
    concurrent: Vec<NodeSet<W>>,
    length: Nanos,
    /// The end of the interval, while some copy may not have saved it; zero afterwards.
    until: Nanos,
    /// The index of the loss that counts these writes, if they are lost.
    loss: Option<usize>,
    /// The node that acknowledged them, in a tracker that [keeps all](LagTracker::keeps_all).
    writer: Option<Node>,
}

impl<const W: usize> Entry<W> {
    fn parts(&self) -> impl Iterator<Item = NodeSet<W>> {
        std::iter::once(self.holders).chain(self.concurrent.iter().copied())
    }

    /// Builds an entry from one or more sets of holders.
    fn of(shard: usize, mut parts: impl Iterator<Item = NodeSet<W>>, length: Nanos) -> Self {
        let holders = parts.next().unwrap_or(NodeSet::EMPTY);
        let mut concurrent = Vec::new();
        for part in parts {
            if part != holders && !concurrent.contains(&part) {
                concurrent.push(part);
            }
        }
        Entry {
            shard,
            holders,
            concurrent,
            length,
            until: Nanos::ZERO,
            loss: None,
            writer: None,
        }
    }

    /// The same writes after `change` is applied to each set of holders; `None` if nothing changes.
    fn with_holders(&self, change: impl Fn(NodeSet<W>) -> NodeSet<W>) -> Option<Self> {
        self.parts()
            .any(|part| change(part) != part)
            .then(|| Entry {
                until: self.until,
                loss: self.loss,
                writer: self.writer,
                ..Entry::of(self.shard, self.parts().map(change), self.length)
            })
    }
}

/// Inputs of a tracker; see [`LagTracker::sources`].
#[derive(PartialEq)]
pub(super) struct Sources<const W: usize> {
    pub bit: u64,
    flows: Vec<Flow<W>>,
    merging: NodeSet<W>,
}

/// Tracks the writes of one replicated system through a replication.
#[derive(Clone)]
pub struct LagTracker<'m, const W: usize> {
    system: &'m dyn Replication<W>,
    /// Its bit among the measures of a step.
    pub bit: u64,
    clients: SetId,
    /// See [`Model::receivers`].
    receivers: &'m [SetId],
    /// The writers that get writes.
    pub(super) routed: NodeSet<W>,
    /// Start of the measured period.
    from: Nanos,
    flows: Vec<Flow<W>>,
    /// See [`Replication::merging`]; `None` before the first update.
    merging: Option<NodeSet<W>>,
    since: Nanos,
    /// Scratch buffer for the next flows.
    next: Vec<Flow<W>>,
    entries: Vec<Entry<W>>,
    volatile: Option<&'m dyn Volatile<W>>,
    /// Writes of this age are saved by every copy that saves at all.
    saved_after: Nanos,
    /// See [`Volatile::ended`].
    ended: NodeSet<W>,
    /// By copy: the last start of its process. Missing ones have run from the beginning.
    started: Vec<Nanos>,
    /// End of the last loss. A loss that follows without a gap is merged with it.
    losing_until: Option<Nanos>,
    interrupted_since: Option<Nanos>,
    /// By shard.
    moves: Vec<PrimaryMoves<W>>,
    /// Until the replication ends, its losses are sums over the shards, and zero if withdrawn.
    record: LagRecord,
    /// Whether each flow's writes have entries of their own, which are never merged or dropped. The
    /// record then counts concurrent writes twice, so only [`write_log`] uses such a tracker.
    keeps_all: bool,
}

impl<'m, const W: usize> LagTracker<'m, W> {
    /// Creates a tracker for each replicated system, measuring after the time `from`.
    pub fn all(model: &'m Model<W>, from: Nanos) -> Vec<Self> {
        let tracker = |entry: &Replicated| {
            let system = model.automata().nth(entry.automaton)?.replication()?;
            Some(LagTracker {
                receivers: model.receivers(entry),
                ..LagTracker::new(system, entry.bit, model.clients(), from)
            })
        };
        model.replicated().iter().filter_map(tracker).collect()
    }

    /// Inputs of an automaton's tracker, if it has one with its own measure bit. A call that leaves
    /// them unchanged needs no update. They also depend on which nodes the clients reach.
    pub(super) fn sources(
        model: &Model<W>,
        automaton: usize,
        state: &State<W>,
    ) -> Option<Sources<W>> {
        let all = model.replicated();
        let bit = all.iter().find(|entry| entry.automaton == automaton)?.bit;
        let system = model.automata().nth(automaton)?.replication()?;
        let mut flows = Vec::new();
        read_flows(system, state, model.clients(), &mut flows);
        let merging = system.merging(state);
        let is_alone = all.iter().filter(|entry| entry.bit == bit).count() == 1;
        is_alone.then_some(Sources {
            bit,
            flows,
            merging,
        })
    }

    fn new(system: &'m dyn Replication<W>, bit: u64, clients: SetId, from: Nanos) -> Self {
        let volatile = system.volatile();
        LagTracker {
            system,
            bit,
            clients,
            receivers: &[],
            routed: NodeSet::EMPTY,
            from,
            flows: Vec::new(),
            merging: None,
            since: Nanos::ZERO,
            next: Vec::new(),
            entries: Vec::new(),
            volatile,
            saved_after: volatile.map_or(Nanos::ZERO, Volatile::longest_save_interval),
            ended: NodeSet::EMPTY,
            started: Vec::new(),
            losing_until: None,
            interrupted_since: None,
            moves: vec![PrimaryMoves::NONE; system.shards()],
            record: LagRecord::default(),
            keeps_all: false,
        }
    }

    /// Starts a replication in this state.
    pub fn begin(&mut self, state: &State<W>) {
        *self = LagTracker {
            receivers: self.receivers,
            ..LagTracker::new(self.system, self.bit, self.clients, self.from)
        };
        self.follow(state, Nanos::ZERO);
    }

    /// Updates the tracker after an event that may have changed the write flows.
    pub fn follow(&mut self, state: &State<W>, now: Nanos) {
        self.update(state, now);
    }

    /// Returns whether any of its inputs has changed.
    fn update(&mut self, state: &State<W>, now: Nanos) -> bool {
        read_flows(self.system, state, self.clients, &mut self.next);
        let merging = self.system.merging(state);
        let ended = self
            .volatile
            .map_or(NodeSet::EMPTY, |copies| copies.ended(state));
        let writers = self
            .next
            .iter()
            .fold(NodeSet::EMPTY, |all, flow| all | flow.writers);
        let receivers = self
            .receivers
            .iter()
            .map(|set| state.set(*set))
            .reduce(|all, nodes| all | nodes);
        let routed = writers & receivers.unwrap_or(writers);
        if self.next != self.flows || routed != self.routed {
            self.record_writes(state, now);
            self.routed = routed;
            std::mem::swap(&mut self.flows, &mut self.next);
            self.follow_primaries(now);
        } else if self.merging == Some(merging) && self.ended == ended {
            return false;
        }
        self.merging = Some(merging);
        self.propagate();
        self.follow_processes(ended, state, now);
        self.detect_losses(merging, now);
        true
    }

    /// Notes the starts of volatile copies, and takes the unsaved writes from those that have ended.
    fn follow_processes(&mut self, ended: NodeSet<W>, state: &State<W>, now: Nanos) {
        let Some(volatile) = self.volatile else {
            return;
        };
        let before = std::mem::replace(&mut self.ended, ended);
        for copy in before - ended {
            let count = self.started.len().max(copy.index() + 1);
            self.started.resize(count, Nanos::ZERO);
            self.started[copy.index()] = now;
        }
        for copy in ended - before {
            let started = self.started.get(copy.index()).copied();
            let running = now.since(started.unwrap_or(Nanos::ZERO));
            // A save that is due at this instant is not complete.
            let unsaved = |interval: Nanos| match (running.0, interval.0) {
                (0, _) | (_, 0) => Nanos::ZERO,
                (running, interval) => Nanos((running - 1) % interval + 1),
            };
            let interval = volatile.save_interval(copy, state);
            self.forget(copy, interval.map(|interval| now.since(unsaved(interval))));
        }
    }

    /// A copy loses the writes after its last save, or all if there was none.
    fn forget(&mut self, copy: Node, saved: Option<Nanos>) {
        for entry in std::mem::take(&mut self.entries) {
            let unsaved = saved.map_or(entry.length, |at| entry.until.since(at).min(entry.length));
            let forgotten = entry.with_holders(|holders| holders.without(copy));
            let Some(forgotten) = forgotten.filter(|_| unsaved > Nanos::ZERO) else {
                self.enter(entry);
                continue;
            };
            self.enter(Entry {
                length: unsaved,
                ..forgotten
            });
            if unsaved < entry.length {
                self.enter(Entry {
                    length: entry.length.since(unsaved),
                    until: entry.until.since(unsaved),
                    ..entry
                });
            }
        }
    }

    /// Merges the entries that are too old to be unsaved.
    fn merge_saved(&mut self, now: Nanos) {
        let saved = now.since(self.saved_after);
        let is_saved = |entry: &Entry<W>| entry.until > Nanos::ZERO && entry.until <= saved;
        while let Some(index) = self.entries.iter().position(is_saved) {
            let entry = self.entries.swap_remove(index);
            self.enter(Entry {
                until: Nanos::ZERO,
                ..entry
            });
        }
    }

    /// [`Entry::until`] for new writes that end at this time.
    fn unsaved_until(&self, end: Nanos) -> Nanos {
        if self.saved_after == Nanos::ZERO {
            Nanos::ZERO
        } else {
            end
        }
    }

    fn follow_primaries(&mut self, now: Nanos) {
        for (shard, moves) in self.moves.iter_mut().enumerate() {
            let series = moves.follow(self.flows.iter().filter(|flow| flow.shard == shard), now);
            let both = series.into_iter().chain(self.record.flapping);
            self.record.flapping = both.max_by_key(|series| series.moves);
        }
    }

    /// Ends the replication in this state and returns its record.
    pub fn finish(&mut self, state: &State<W>, end: Nanos) -> LagRecord {
        self.record_writes(state, end);
        self.end_interruption(end);
        self.record.losses = self.losses().collect();
        std::mem::take(&mut self.record)
    }

    /// The losses that still count.
    pub(crate) fn losses(&self) -> impl Iterator<Item = DataLoss> {
        let shards = self.system.shards() as u64;
        let counted = self
            .record
            .losses
            .iter()
            .filter(|loss| loss.lost > Nanos::ZERO);
        counted.map(move |loss| DataLoss {
            at: loss.at,
            lost: Nanos(loss.lost.0.div_ceil(shards)),
        })
    }

    /// Whether a replaced primary is acknowledging writes.
    pub(super) fn is_losing(&self) -> bool {
        self.flows
            .iter()
            .any(|flow| flow.is_stale && flow.writers.intersects(self.routed))
    }

    /// The losses so far, including the writes that a replaced primary is acknowledging.
    pub(crate) fn running_loss(&self) -> RunningLoss {
        let shards = self.system.shards();
        let is_stale = |shard: &usize| {
            self.flows.iter().any(|flow| {
                flow.shard == *shard && flow.is_stale && flow.writers.intersects(self.routed)
            })
        };
        let stale = (0..shards).filter(is_stale).count();
        let is_new = stale > 0 && self.losing_until.is_none_or(|last| last < self.since);
        RunningLoss {
            count: self.losses().count() + usize::from(is_new),
            lost: Nanos(self.losses().map(|loss| loss.lost.0).sum()),
            rate: stale as f64 / shards as f64,
            since: if stale > 0 { self.since } else { Nanos::ZERO },
        }
    }

    /// Records the writes made since the flows last changed.
    fn record_writes(&mut self, state: &State<W>, now: Nanos) {
        let began = std::mem::replace(&mut self.since, now).max(self.from);
        if now <= began {
            return;
        }
        let flows = std::mem::take(&mut self.flows);
        let routed = self.routed;
        let written = |shard| {
            let all = flows.iter();
            all.filter(move |flow| flow.shard == shard && flow.writers.intersects(routed))
        };
        for shard in 0..self.system.shards() {
            if self.keeps_all {
                for flow in written(shard) {
                    self.record_flow(flow, state, began);
                }
            } else if written(shard).any(|flow| flow.is_stale) {
                let loss = Some(self.lose(now.since(began), began, now));
                // With several primaries, one's writes are lost whichever prevails.
                if written(shard).count() == 1 {
                    let holders = written(shard).map(|flow| flow.to);
                    self.enter(Entry {
                        loss,
                        until: self.unsaved_until(now),
                        ..Entry::of(shard, holders, now.since(began))
                    });
                }
            } else if written(shard).next().is_some() {
                self.record_shard_writes(shard, written(shard), state, now.since(began));
            }
        }
        self.flows = flows;
        if self.saved_after > Nanos::ZERO {
            self.merge_saved(now);
        }
    }

    /// Records the writes of the last `length`, oldest first, since a lagging copy lacks the
    /// newest.
    fn record_shard_writes<'f>(
        &mut self,
        shard: usize,
        flows: impl Iterator<Item = &'f Flow<W>> + Clone,
        state: &State<W>,
        length: Nanos,
    ) {
        let system = self.system;
        let late = |flow: &Flow<W>| match flow.to - flow.synchronous {
            late if late.is_empty() => late,
            late => flow
                .from
                .iter()
                .fold(late, |late, source| late - system.flushed_to(source, state)),
        };
        let all_late = flows
            .clone()
            .fold(NodeSet::EMPTY, |all, flow| all | late(flow));
        // A copy that is due at this instant is not complete.
        let since_copy = system
            .period()
            .map(|period| Nanos((self.since.0 - 1) % period.0 + 1));
        let lag = |copy| since_copy.unwrap_or_else(|| system.lag(copy));
        // A change of the flows makes no periodic copy, so the gap may be older than they are.
        let mut age = since_copy
            .filter(|_| !all_late.is_empty())
            .map_or(length, |gap| gap.max(length));
        // Each round takes the writes between two lags, which the same copies lack.
        while age > Nanos::ZERO {
            let behind = all_late.filter(|copy| lag(copy) >= age);
            let lags = (all_late - behind).iter().map(lag);
            let younger = lags.max().unwrap_or(Nanos::ZERO);
            let holders = flows.clone().map(|flow| {
                if behind.is_empty() {
                    flow.to
                } else {
                    flow.to - (late(flow) & behind)
                }
            });
            self.enter(Entry {
                until: self.unsaved_until(self.since.since(younger)),
                ..Entry::of(shard, holders, age.since(younger))
            });
            age = younger;
        }
    }

    /// Adds an entry, or its length to one that is otherwise equal.
    fn enter(&mut self, new: Entry<W>) {
        if self.keeps_all {
            return self.entries.push(new);
        }
        let same = self.entries.iter_mut().find(|entry| {
            (entry.shard, entry.holders, entry.loss) == (new.shard, new.holders, new.loss)
                && entry.until == new.until
                && entry.concurrent == new.concurrent
        });
        match same {
            Some(entry) => entry.length = entry.length + new.length,
            None => self.entries.push(new),
        }
    }

    /// Propagates writes from each copy to its followers. A copy that follows another history
    /// discards the lost writes that it holds.
    fn propagate(&mut self) {
        let mut index = 0;
        while let Some(entry) = self.entries.get(index) {
            let with_followers = |mut holders: NodeSet<W>| {
                let flows = self.flows.iter().filter(|flow| flow.shard == entry.shard);
                let mut overwritten = NodeSet::EMPTY;
                for flow in flows {
                    if entry.loss.is_some() && !flow.from.is_subset(holders) {
                        overwritten |= flow.to;
                    } else if flow.from.intersects(holders) {
                        holders |= flow.to;
                    }
                }
                holders - overwritten
            };
            match entry.with_holders(with_followers) {
                None => index += 1,
                Some(new) => {
                    self.entries.swap_remove(index);
                    self.enter(new);
                }
            }
        }
    }

    /// Declares lost the writes that no copy being written holds, and withdraws the loss of those
    /// that all of them hold.
    fn detect_losses(&mut self, merging: NodeSet<W>, now: Nanos) {
        let mut is_writable = true;
        for shard in 0..self.system.shards() {
            let mut written = NodeSet::EMPTY;
            for flow in self.flows.iter().filter(|flow| flow.shard == shard) {
                if !flow.is_stale && !flow.writers.is_empty() {
                    written |= flow.from;
                }
            }
            if written.is_empty() {
                is_writable = false;
                continue;
            }
            self.withdraw_losses(shard, written);
            for index in 0..self.entries.len() {
                let entry = &self.entries[index];
                let is_missing = |part: NodeSet<W>| !part.intersects(written | merging);
                if entry.shard == shard && entry.loss.is_none() && entry.parts().any(is_missing) {
                    self.entries[index].loss = Some(self.lose(entry.length, now, now));
                }
            }
        }
        // Lost writes are kept only while their loss can still be withdrawn.
        if !self.keeps_all {
            self.entries.retain(|entry| {
                entry.loss.is_none() || !entry.holders.is_empty() && entry.concurrent.is_empty()
            });
        }
        if is_writable {
            self.end_interruption(now);
        } else {
            self.interrupted_since.get_or_insert(now);
        }
    }

    fn withdraw_losses(&mut self, shard: usize, written: NodeSet<W>) {
        for entry in &mut self.entries {
            let prevails = entry.shard == shard && written.is_subset(entry.holders);
            if let Some(index) = entry.loss.take_if(|_| prevails) {
                let loss = &mut self.record.losses[index];
                loss.lost = loss.lost.since(entry.length);
                // What the other history loses now is a new event, with another cause.
                self.losing_until = None;
            }
        }
    }

    /// Counts lost writes, and returns the index of their loss.
    fn lose(&mut self, lost: Nanos, at: Nanos, until: Nanos) -> usize {
        let continues = self
            .losing_until
            .replace(until)
            .is_some_and(|last| last >= at);
        match self.record.losses.last_mut() {
            Some(last) if continues => last.lost = last.lost + lost,
            _ => self.record.losses.push(DataLoss { at, lost }),
        }
        self.record.losses.len() - 1
    }

    fn end_interruption(&mut self, now: Nanos) {
        let began = self.interrupted_since.take();
        let counted = began.filter(|began| (self.from..now).contains(began));
        self.record
            .interruptions
            .extend(counted.map(|began| now.since(began)));
    }
}

/// Reads the write flows, normalised: it only matters whether clients reach any writer.
fn read_flows<const W: usize>(
    system: &dyn Replication<W>,
    state: &State<W>,
    clients: SetId,
    flows: &mut Vec<Flow<W>>,
) {
    flows.clear();
    system.flows(state, flows);
    for flow in flows {
        flow.writers = flow.from.when(flow.writers.intersects(state.set(clients)));
    }
}
