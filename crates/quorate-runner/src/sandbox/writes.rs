//! Records the engine's write log as changes, from which the board draws the writes on each node.

use super::scene::numbers;
use quorate_core::automaton::{Nanos, NodeSet, State};
use quorate_engine::engine::replication_lag::write_log::{Span, Stream, WriteLog};
use quorate_model::model::Model;
use quorate_model::model::measure::Replicated;
use serde_json::{Value, json};

/// Follows one replicated system.
pub(super) struct WriteRecorder<'a, const W: usize> {
    part: &'a str,
    log: WriteLog<'a, W>,
    /// Whether the log may have changed in this instant.
    is_due: bool,
    shards: Vec<Shard<W>>,
}

/// One shard as it was last recorded, and its changes so far.
#[derive(Clone, Default)]
struct Shard<const W: usize> {
    /// All copies that data have flowed to.
    copies: NodeSet<W>,
    spans: Vec<Span<W>>,
    streams: Vec<Stream>,
    changes: Vec<Value>,
}

impl<'a, const W: usize> WriteRecorder<'a, W> {
    /// A recorder for each system that streams the writes of clients. Periodic copies have no order
    /// of writes to show.
    pub fn all(model: &'a Model<W>) -> Vec<Self> {
        let logs = model.replicated().iter().zip(WriteLog::all(model));
        logs.filter(|(entry, log)| log.system().period().is_none() && !coordinates(model, entry))
            .map(|(entry, log)| WriteRecorder {
                part: &entry.name,
                shards: vec![Shard::default(); log.system().shards()],
                is_due: false,
                log,
            })
            .collect()
    }

    /// Call for the initial state and after each event.
    pub fn follow(&mut self, state: &State<W>, now: Nanos) {
        self.is_due |= self.log.follow(state, now);
    }

    /// Records what the events of this instant have changed.
    pub fn end_instant(&mut self, now: Nanos) {
        if std::mem::take(&mut self.is_due) {
            for index in 0..self.shards.len() {
                self.record_shard(index, now);
            }
        }
    }

    fn record_shard(&mut self, index: usize, now: Nanos) {
        self.shards[index].copies |= self.log.copies(index);
        let spans = Vec::from_iter(self.log.spans().filter(|span| span.shard == index));
        let streams = Vec::from_iter(self.log.streams().filter(|stream| stream.shard == index));
        let last = &self.shards[index];
        if spans == last.spans && streams == last.streams {
            return;
        }
        let pairs = spans.iter().zip(&last.spans);
        let keep = pairs.take_while(|(new, old)| new == old).count();
        let change = json!({
            "t_s": now.seconds(),
            "keep": keep,
            "spans": Value::from_iter(spans[keep..].iter().map(|span| self.span_json(span))),
            "streams": Value::from_iter(streams.iter().map(|stream| self.stream_json(stream))),
        });
        let shard = &mut self.shards[index];
        shard.changes.push(change);
        (shard.spans, shard.streams) = (spans, streams);
    }

    /// One object for each shard that has a copy on some node.
    pub fn to_json(&self) -> impl Iterator<Item = Value> {
        let shards = self.shards.iter().enumerate();
        let stored = shards.filter(|(_, shard)| !self.nodes_of(shard.copies).is_empty());
        stored.map(|(index, shard)| {
            json!({
                "part": self.part,
                "shard": (self.shards.len() > 1).then_some(index),
                "nodes": numbers(self.nodes_of(shard.copies)),
                "changes": shard.changes,
            })
        })
    }

    fn span_json(&self, span: &Span<W>) -> Value {
        json!({
            "from_s": span.from.seconds(),
            "until_s": span.until.seconds(),
            "by": span.writer.map(|node| node.0),
            "on": numbers(self.nodes_of(span.holders)),
            "lost": span.is_lost,
        })
    }

    fn stream_json(&self, stream: &Stream) -> Value {
        let receivers = stream.receivers.iter().filter_map(|receiver| {
            let node = self.log.system().stored_on(receiver.copy)?;
            Some(json!({ "node": node.0, "lag_s": receiver.lag.seconds() }))
        });
        json!({
            "from_s": stream.from.seconds(),
            "by": stream.writer.map(|node| node.0),
            "to": Value::from_iter(receivers),
            "lost": stream.is_lost,
        })
    }

    fn nodes_of(&self, copies: NodeSet<W>) -> NodeSet<W> {
        let stored_on = |copy| self.log.system().stored_on(copy);
        copies.iter().filter_map(stored_on).collect()
    }
}

/// Whether another replicated system keeps its own state in this one, such as a leader key. A node
/// that has only such data is a witness.
fn coordinates<const W: usize>(model: &Model<W>, system: &Replicated) -> bool {
    let others = model.replicated().iter();
    others
        .filter(|other| other.automaton != system.automaton)
        .filter_map(|other| model.automata().nth(other.automaton))
        .flat_map(|other| other.reads())
        .any(|set| model.registry().set_info(set).owner.0 as usize == system.automaton)
}
