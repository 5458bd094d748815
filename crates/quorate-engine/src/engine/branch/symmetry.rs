//! Symmetry reduction: maps timed states that differ only by a permutation of interchangeable nodes
//! to one canonical form.
//!
//! Nodes of a symmetry class ([`Alike`]) are sorted by a signature: set membership, timer states
//! and queue positions. Among nodes with equal signatures, one event represents all, with their
//! summed rate.
//!
//! Reference: Ip and Dill, "Better verification through symmetry" (1996).

use super::timed_state::{Pending, TimedState, Wait};
use crate::automaton::{Alike, Node, NodeSet, Timer, Timers};
use crate::model::Model;

/// Canonicalises timed states under the symmetries of a model.
pub struct Symmetry<const W: usize> {
    alike: Alike<W>,
    classes: Vec<Vec<Node>>,
    /// Symmetry class of each node, if it has one.
    class_of: Vec<Option<usize>>,
}

/// Signature of each node: `stride` words per node.
struct Signatures {
    words: Vec<u64>,
    stride: usize,
}

impl Signatures {
    fn of(&self, node: Node) -> &[u64] {
        &self.words[node.index() * self.stride..][..self.stride]
    }

    fn put(&mut self, node: Node, index: usize, word: u64) {
        self.words[node.index() * self.stride + index] = word;
    }
}

/// Encodes a timer's state independently of its node. A running clock is identified by its position
/// in the expiry order, which also separates ties.
fn words(pending: &Pending, index: usize) -> [u64; 2] {
    const SUSPENDED: u64 = 1 << 62;
    const STAGE: u64 = 1 << 63;
    let pace = pending.pace().to_bits();
    match pending.wait {
        Wait::Stage(fit, stage) => [STAGE | u64::from(fit) << 16 | u64::from(stage), pace],
        _ if pending.time_left().is_some() => [index as u64 + 1, pace],
        Wait::Clock(left) => [SUSPENDED | left.0, 0],
        Wait::ClockThenStage(left, fit) => [SUSPENDED | left.0, u64::from(fit) + 1],
    }
}

impl<const W: usize> Symmetry<W> {
    /// Returns `None` if the model has no interchangeable nodes.
    pub fn of(model: &Model<W>) -> Option<Self> {
        let alike = model.alike()?;
        let classes = alike.classes();
        let mut class_of = vec![None; model.registry().nodes()];
        for (number, class) in classes.iter().enumerate() {
            for node in class {
                class_of[node.index()] = Some(number);
            }
        }
        (!classes.is_empty()).then_some(Symmetry {
            alike,
            classes,
            class_of,
        })
    }

    fn nodes(&self) -> Vec<Node> {
        (0..self.class_of.len()).map(|i| Node(i as u16)).collect()
    }

    fn signatures(&self, situation: &TimedState<W>) -> Signatures {
        let Alike {
            sets,
            timers,
            queues,
            ..
        } = &self.alike;
        let set_words = sets.len().div_ceil(64);
        let stride = set_words + 2 * timers.len() + queues.len();
        let mut signatures = Signatures {
            words: vec![0; self.class_of.len() * stride],
            stride,
        };
        for (bit, id) in sets.iter().enumerate() {
            for node in situation.state.set(*id) {
                signatures.words[node.index() * stride + bit / 64] |= 1 << (bit % 64);
            }
        }
        for (index, pending) in situation.pending.iter().enumerate() {
            if let Some((row, node)) = owner(timers, pending.timer) {
                let [wait, pace] = words(pending, index);
                signatures.put(node, set_words + 2 * row, wait);
                signatures.put(node, set_words + 2 * row + 1, pace);
            }
        }
        for (queue, (length, slots)) in queues.iter().enumerate() {
            for index in 0..situation.state.counter(*length) {
                let node = situation.state.counter(slots.nth(index as usize));
                let word = set_words + 2 * timers.len() + queue;
                signatures.put(Node(node as u16), word, index + 1);
            }
        }
        signatures
    }

    /// Permutes the nodes of a timed state into canonical order.
    pub fn settle(&self, situation: &mut TimedState<W>) {
        let signatures = self.signatures(situation);
        let mut renamed = self.nodes();
        let mut moved = false;
        for class in &self.classes {
            if class.is_sorted_by(|a, b| signatures.of(*a) <= signatures.of(*b)) {
                continue;
            }
            moved = true;
            let mut order = class.clone();
            order.sort_by(|a, b| signatures.of(*a).cmp(signatures.of(*b)));
            for (index, node) in class.iter().zip(order) {
                renamed[node.index()] = *index;
            }
        }
        if !moved {
            return;
        }
        for id in &self.alike.sets {
            let members = situation.state.set(*id);
            let moved = members.iter().map(|node| renamed[node.index()]);
            situation
                .state
                .replace_set(*id, moved.collect::<NodeSet<W>>());
        }
        for (length, slots) in &self.alike.queues {
            for index in 0..situation.state.counter(*length) as usize {
                let node = situation.state.counter(slots.nth(index)) as usize;
                situation
                    .state
                    .replace_counter(slots.nth(index), u64::from(renamed[node].0));
            }
        }
        for pending in &mut situation.pending {
            if let Some((row, node)) = owner(&self.alike.timers, pending.timer) {
                pending.timer = self.alike.timers[row].at(renamed[node.index()]);
            }
        }
        situation.normalise();
    }

    /// Merges symmetric timers and sums their rates. The state must be canonical.
    pub fn join(&self, situation: &TimedState<W>, rates: Vec<(Timer, f64)>) -> Vec<(Timer, f64)> {
        let signatures = self.signatures(situation);
        let mut first = self.nodes();
        for class in &self.classes {
            for pair in class.windows(2) {
                if signatures.of(pair[0]) == signatures.of(pair[1]) {
                    first[pair[1].index()] = first[pair[0].index()];
                }
            }
        }
        let mut joined: Vec<(Timer, f64)> = Vec::with_capacity(rates.len());
        for (timer, rate) in rates {
            let representative = owner(&self.alike.timers, timer)
                .map(|(row, node)| self.alike.timers[row].at(first[node.index()]));
            let representative = representative.unwrap_or(timer);
            // Symmetric timers are close together, so search from the end.
            match joined
                .iter_mut()
                .rev()
                .find(|(other, _)| *other == representative)
            {
                Some((_, sum)) if representative != timer => *sum += rate,
                _ => joined.push((timer, rate)),
            }
        }
        joined
    }

    /// Symmetry class and timer row of a per-node timer, if its node is in a class.
    pub fn kind(&self, timer: Timer) -> Option<(usize, usize)> {
        let (row, node) = owner(&self.alike.timers, timer)?;
        Some((self.class_of[node.index()]?, row))
    }
}

/// Row and node of a per-node timer.
fn owner(rows: &[Timers], timer: Timer) -> Option<(usize, Node)> {
    let mut rows = rows.iter().enumerate();
    rows.find_map(|(row, timers)| Some((row, timers.node(timer)?)))
}
