//! Replication-lag tracking: measures the recovery point (RPO) as seconds of acknowledged writes
//! that are lost.
//!
//! Writes arrive at a constant rate wherever a node that clients reach acknowledges them. They are
//! *lost* when writing continues and none of the copies being written has them, even if another
//! disk still does. So a cluster that waits for its last copy loses time but no data.
//!
//! The split of writes among several primaries is unknown, so a second counts once and in full if
//! any of its writes is lost. See `docs/explanation/replication.md` and `docs/explanation/methods.md`.

pub use super::flapping::Flapping;
use super::flapping::PrimaryMoves;
use crate::automaton::{Flow, Nanos, NodeSet, Replication, SetId, State};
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
struct Entry<const W: usize> {
    shard: usize,
    holders: NodeSet<W>,
    /// Holders of the writes that other primaries acknowledged in the same interval.
    rivals: Vec<NodeSet<W>>,
    length: Nanos,
}

impl<const W: usize> Entry<W> {
    fn parts(&self) -> impl Iterator<Item = NodeSet<W>> {
        std::iter::once(self.holders).chain(self.rivals.iter().copied())
    }

    /// Builds an entry from one or more sets of holders.
    fn of(shard: usize, mut parts: impl Iterator<Item = NodeSet<W>>, length: Nanos) -> Self {
        let holders = parts.next().unwrap_or(NodeSet::EMPTY);
        let mut rivals = Vec::new();
        for part in parts {
            if part != holders && !rivals.contains(&part) {
                rivals.push(part);
            }
        }
        Entry {
            shard,
            holders,
            rivals,
            length,
        }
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
pub struct LagTracker<'m, const W: usize> {
    system: &'m dyn Replication<W>,
    /// Its bit among the measures of a step.
    pub bit: u64,
    clients: SetId,
    /// Start of the measured period.
    from: Nanos,
    flows: Vec<Flow<W>>,
    /// See [`Replication::merging`]; `None` before the first update.
    merging: Option<NodeSet<W>>,
    since: Nanos,
    /// Scratch buffer for the next flows.
    next: Vec<Flow<W>>,
    entries: Vec<Entry<W>>,
    /// End of the last loss. A loss that follows without a gap is merged with it.
    losing_until: Option<Nanos>,
    interrupted_since: Option<Nanos>,
    /// By shard.
    moves: Vec<PrimaryMoves<W>>,
    record: LagRecord,
}

impl<'m, const W: usize> LagTracker<'m, W> {
    /// Creates a tracker for each replicated system, measuring after the time `from`.
    pub fn all(model: &'m Model<W>, from: Nanos) -> Vec<Self> {
        let of = |one: &Replicated| {
            let system = model.automata().nth(one.automaton)?.replication()?;
            Some(LagTracker::new(system, one.bit, model.clients(), from))
        };
        model.replicated().iter().filter_map(of).collect()
    }

    /// Inputs of an automaton's tracker, if it has one with its own measure bit. A call that leaves
    /// them unchanged needs no update. They also depend on which nodes the clients reach.
    pub(super) fn sources(
        model: &Model<W>,
        automaton: usize,
        state: &State<W>,
    ) -> Option<Sources<W>> {
        let all = model.replicated();
        let bit = all.iter().find(|one| one.automaton == automaton)?.bit;
        let system = model.automata().nth(automaton)?.replication()?;
        let mut flows = Vec::new();
        read_flows(system, state, model.clients(), &mut flows);
        let merging = system.merging(state);
        let is_alone = all.iter().filter(|one| one.bit == bit).count() == 1;
        is_alone.then_some(Sources {
            bit,
            flows,
            merging,
        })
    }

    fn new(system: &'m dyn Replication<W>, bit: u64, clients: SetId, from: Nanos) -> Self {
        LagTracker {
            system,
            bit,
            clients,
            from,
            flows: Vec::new(),
            merging: None,
            since: Nanos::ZERO,
            next: Vec::new(),
            entries: Vec::new(),
            losing_until: None,
            interrupted_since: None,
            moves: vec![PrimaryMoves::NONE; system.shards()],
            record: LagRecord::default(),
        }
    }

    /// Starts a replication in this state.
    pub fn begin(&mut self, state: &State<W>) {
        *self = LagTracker::new(self.system, self.bit, self.clients, self.from);
        self.follow(state, Nanos::ZERO);
    }

    /// Updates the tracker after an event that may have changed the write flows.
    pub fn follow(&mut self, state: &State<W>, now: Nanos) {
        read_flows(self.system, state, self.clients, &mut self.next);
        let merging = self.system.merging(state);
        if self.next != self.flows {
            self.record_writes(state, now);
            std::mem::swap(&mut self.flows, &mut self.next);
            self.follow_primaries(now);
        } else if self.merging == Some(merging) {
            return;
        }
        self.merging = Some(merging);
        self.propagate();
        self.detect_losses(merging, now);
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
        std::mem::take(&mut self.record)
    }

    /// The losses so far, including the writes that a replaced primary is acknowledging.
    pub(crate) fn running_loss(&self) -> RunningLoss {
        let (shards, losses) = (self.system.shards(), &self.record.losses);
        let is_stale = |shard: &usize| {
            (self.flows.iter())
                .any(|flow| flow.shard == *shard && flow.is_stale && !flow.writers.is_empty())
        };
        let stale = (0..shards).filter(is_stale).count();
        let is_new = stale > 0 && self.losing_until.is_none_or(|last| last < self.since);
        RunningLoss {
            count: losses.len() + usize::from(is_new),
            lost: Nanos(losses.iter().map(|loss| loss.lost.0).sum()),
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
        let written = |shard| {
            let all = flows.iter();
            all.filter(move |flow| flow.shard == shard && !flow.writers.is_empty())
        };
        for shard in 0..self.system.shards() {
            if written(shard).any(|flow| flow.is_stale) {
                self.lose(now.since(began), began, now);
            } else if written(shard).next().is_some() {
                self.record_shard_writes(shard, written(shard), state, now.since(began));
            }
        }
        self.flows = flows;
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
            late => (flow.from.iter())
                .fold(late, |late, source| late - system.flushed_to(source, state)),
        };
        let all_late = flows
            .clone()
            .fold(NodeSet::EMPTY, |all, flow| all | late(flow));
        let mut age = length;
        while age > Nanos::ZERO {
            let behind = all_late.filter(|copy| system.lag(copy) >= age);
            let lags = (all_late - behind).iter().map(|copy| system.lag(copy));
            let younger = lags.max().unwrap_or(Nanos::ZERO);
            let holders = flows.clone().map(|flow| match behind.is_empty() {
                true => flow.to,
                false => flow.to - (late(flow) & behind),
            });
            self.enter(Entry::of(shard, holders, age.since(younger)));
            age = younger;
        }
    }

    fn enter(&mut self, new: Entry<W>) {
        let same = self.entries.iter_mut().find(|entry| {
            entry.shard == new.shard && entry.holders == new.holders && entry.rivals == new.rivals
        });
        match same {
            Some(entry) => entry.length = entry.length + new.length,
            None => self.entries.push(new),
        }
    }

    /// Propagates writes from each copy to its followers.
    fn propagate(&mut self) {
        let mut index = 0;
        while let Some(entry) = self.entries.get(index) {
            let with_followers = |mut holders: NodeSet<W>| {
                for flow in &self.flows {
                    if flow.shard == entry.shard && flow.from.intersects(holders) {
                        holders |= flow.to;
                    }
                }
                holders
            };
            if entry.parts().all(|part| with_followers(part) == part) {
                index += 1;
            } else {
                let new = Entry::of(entry.shard, entry.parts().map(with_followers), entry.length);
                self.entries.swap_remove(index);
                self.enter(new);
            }
        }
    }

    /// Declares lost the writes that no copy being written holds.
    fn detect_losses(&mut self, merging: NodeSet<W>, now: Nanos) {
        let (mut lost, mut is_whole) = (Nanos::ZERO, true);
        for shard in 0..self.system.shards() {
            let mut written = NodeSet::EMPTY;
            for flow in self.flows.iter().filter(|flow| flow.shard == shard) {
                if !flow.is_stale && !flow.writers.is_empty() {
                    written |= flow.from;
                }
            }
            if written.is_empty() {
                is_whole = false;
                continue;
            }
            self.entries.retain(|entry| {
                let is_lost = entry.shard == shard
                    && entry
                        .parts()
                        .any(|part| !part.intersects(written | merging));
                if is_lost {
                    lost = lost + entry.length;
                }
                !is_lost
            });
        }
        self.lose(lost, now, now);
        if is_whole {
            self.end_interruption(now);
        } else {
            self.interrupted_since.get_or_insert(now);
        }
    }

    fn lose(&mut self, length: Nanos, at: Nanos, until: Nanos) {
        if length == Nanos::ZERO {
            return;
        }
        let lost = Nanos(length.0.div_ceil(self.system.shards() as u64));
        let goes_on = self
            .losing_until
            .replace(until)
            .is_some_and(|last| last >= at);
        match self.record.losses.last_mut() {
            Some(last) if goes_on => last.lost = last.lost + lost,
            _ => self.record.losses.push(DataLoss { at, lost }),
        }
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
