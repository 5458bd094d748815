//! The ledger of a replicated system: which copies hold how many seconds of acknowledged writes.
//!
//! Writes come evenly wherever a node that clients reach acknowledges them. They are *lost* when
//! writing goes on and none of the copies that are written to has them, whether or not a disk
//! somewhere still does. So a cluster that waits for its last copy loses time and no data.

use crate::automaton::{Flow, Nanos, NodeSet, Replication, SetId, State};
use crate::model::Model;
use crate::model::measure::Replicated;

/// Acknowledged writes that were lost together.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DataLoss {
    /// When writing went on without them.
    pub at: Nanos,
    /// For how long they had been coming. One of three shards counts a third.
    pub lost: Nanos,
}

/// One replicated system in one replication.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LedgerRecord {
    pub losses: Vec<DataLoss>,
    /// Lengths of the times in which some of the data took no writes.
    pub interruptions: Vec<Nanos>,
}

/// Writes that the same copies have.
#[derive(Clone, Copy)]
struct Entry<const W: usize> {
    shard: usize,
    holders: NodeSet<W>,
    length: Nanos,
}

/// See [`Ledger::sources`].
#[derive(PartialEq)]
pub(super) struct Sources<const W: usize> {
    pub bit: u64,
    flows: Vec<Flow<W>>,
    merging: NodeSet<W>,
}

/// Follows one replicated system through a replication.
pub struct Ledger<'m, const W: usize> {
    system: &'m dyn Replication<W>,
    /// Its bit among the measures of a step.
    pub bit: u64,
    clients: SetId,
    /// Nothing counts before.
    from: Nanos,
    flows: Vec<Flow<W>>,
    /// See [`Replication::merging`]; none before the first look.
    merging: Option<NodeSet<W>>,
    since: Nanos,
    /// Room for the next flows.
    next: Vec<Flow<W>>,
    entries: Vec<Entry<W>>,
    /// The last loss has gone on until then: what follows without a gap belongs to it.
    losing_until: Option<Nanos>,
    interrupted_since: Option<Nanos>,
    record: LedgerRecord,
}

impl<'m, const W: usize> Ledger<'m, W> {
    /// One for each replicated system of a model, counting from a time on.
    pub fn all(model: &'m Model<W>, from: Nanos) -> Vec<Self> {
        let of = |one: &Replicated| {
            let system = model.automata().nth(one.automaton)?.replication()?;
            Some(Ledger::new(system, one.bit, model.clients(), from))
        };
        model.replicated().iter().filter_map(of).collect()
    }

    /// What the ledger of an automaton goes by, if it has one with a bit of its own: a call that
    /// leaves this as it is leaves nothing to enter. It also depends on whom the clients reach.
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
        Ledger {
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
            record: LedgerRecord::default(),
        }
    }

    /// A replication begins in this state.
    pub fn begin(&mut self, state: &State<W>) {
        *self = Ledger::new(self.system, self.bit, self.clients, self.from);
        self.follow(state, Nanos::ZERO);
    }

    /// The flows may have changed.
    pub fn follow(&mut self, state: &State<W>, now: Nanos) {
        read_flows(self.system, state, self.clients, &mut self.next);
        let merging = self.system.merging(state);
        if self.next != self.flows {
            self.book(state, now);
            std::mem::swap(&mut self.flows, &mut self.next);
        } else if self.merging == Some(merging) {
            return;
        }
        self.merging = Some(merging);
        self.spread();
        self.judge(merging, now);
    }

    /// The replication ends in this state.
    pub fn finish(&mut self, state: &State<W>, end: Nanos) -> LedgerRecord {
        self.book(state, end);
        self.end_interruption(end);
        std::mem::take(&mut self.record)
    }

    /// Enters what was written since the flows began.
    fn book(&mut self, state: &State<W>, now: Nanos) {
        let began = std::mem::replace(&mut self.since, now);
        for place in 0..self.flows.len() {
            let flow = &self.flows[place];
            if flow.writers.is_empty() || now == began {
                continue;
            }
            if flow.is_stale {
                self.lose(now.since(began.max(self.from)), began, now);
                continue;
            }
            let (shard, mut holders, mut rest) = (flow.shard, flow.to, now.since(began));
            let mut late = flow.to - flow.synchronous;
            if late.is_empty() {
                self.enter(shard, holders, rest);
                continue;
            }
            for source in flow.from {
                late -= self.system.flushed_to(source, state);
            }
            while let Some(lag) = late.iter().map(|copy| self.system.lag(copy)).max() {
                self.enter(shard, holders, rest.since(lag));
                rest = rest.min(lag);
                holders -= late.filter(|copy| self.system.lag(copy) == lag);
                late &= holders;
            }
            self.enter(shard, holders, rest);
        }
    }

    fn enter(&mut self, shard: usize, holders: NodeSet<W>, length: Nanos) {
        let mut all = self.entries.iter_mut();
        match all.find(|entry| entry.shard == shard && entry.holders == holders) {
            Some(entry) => entry.length = entry.length + length,
            None if length == Nanos::ZERO => {}
            None => self.entries.push(Entry {
                shard,
                holders,
                length,
            }),
        }
    }

    /// Who follows a copy has what that has.
    fn spread(&mut self) {
        let mut place = 0;
        while let Some(&entry) = self.entries.get(place) {
            let mut holders = entry.holders;
            for flow in &self.flows {
                if flow.shard == entry.shard && flow.from.intersects(holders) {
                    holders |= flow.to;
                }
            }
            if holders == entry.holders {
                place += 1;
            } else {
                self.entries.swap_remove(place);
                self.enter(entry.shard, holders, entry.length);
            }
        }
    }

    /// What none of those has who are written to is lost.
    fn judge(&mut self, merging: NodeSet<W>, now: Nanos) {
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
                let is_lost = entry.shard == shard && !entry.holders.intersects(written | merging);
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
        if length == Nanos::ZERO || until < self.from {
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

/// Which of its writers the clients reach makes no difference to a flow, only whether any.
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
