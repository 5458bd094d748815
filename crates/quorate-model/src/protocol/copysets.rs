//! Where the copies of many pieces of data lie, and how many pieces are lost.
//!
//! # Specification
//!
//! Sources: (C) Cidon et al., "Copysets: reducing the frequency of data loss in cloud
//! storage", USENIX ATC 2013; (RS) van Renesse and Schneider 2004, chain replication.
//!
//! Each piece has `copies` copies on different nodes, a *copyset* (C); it is lost, or out of
//! reach, while fewer than `needed` of them are alive. `placement`:
//!
//! * `random`: every one of `pieces` pieces lies on random nodes (C);
//! * `copysets`: the nodes in random order are cut into copysets, several times over, so that
//!   each shares copysets with `scatter_width` others (C: the permutation phase; a rest that
//!   is too small for a copyset is left out, as there);
//! * `chained`: each node with those that follow it in the order of `on`, in a ring (RS);
//! * `groups`: the nodes in the order of `on`, cut into copysets once (mirrored pairs).
//!
//! Random placements depend on `seed` and on nothing else, so that a scenario has one.
//!
//! NOT modelled: copying to other nodes (repair is that of the nodes), pieces that differ.

use super::optional_set::OptionalSet;
use super::{About, Protocol, ProtocolContext, Resolver};
use crate::automaton::{
    Automaton, Command, Level, Node, NodeSet, Reason, Registry, SetId, Step, Timer,
};
use crate::scenario::error::Result;
use std::collections::BTreeSet;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Placement {
    Random,
    Copysets,
    Chained,
    Groups,
}

const PLACEMENTS: [(&str, Placement); 4] = [
    ("random", Placement::Random),
    ("copysets", Placement::Copysets),
    ("chained", Placement::Chained),
    ("groups", Placement::Groups),
];

/// Limits the pieces, because each change of a node scans every copyset.
const MAX_PIECES: i64 = 100_000;

/// Pieces of data and where their copies lie.
pub struct Copysets<const W: usize> {
    name: String,
    members: NodeSet<W>,
    alive: OptionalSet<W>,
    needed: usize,
    sets: Vec<NodeSet<W>>,
    intact: SetId,
    lost: Level,
}

/// The user documentation of this protocol.
pub const ABOUT: About = About {
    system: "Replica placement on many nodes",
    version: "",
    models: "random replication, copysets, chains, mirrored pairs",
    leaves_out: "re-replication to other nodes",
    evidence: "papers",
    faults: "Node failure.",
    signals: &[(
        "NAME",
        &[
            (
                "intact",
                "All members, as long as every copyset has enough replicas.",
            ),
            (
                "lost",
                "Number of copysets with too few replicas, for `level(...)`.",
            ),
        ],
    )],
    actions: &[],
};

impl<const W: usize> Copysets<W> {
    /// Reads the parameters and places the copies.
    pub fn new(ctx: &ProtocolContext<'_>, registry: &mut Registry<W>) -> Result<Self> {
        let params = ctx.parameters;
        let name = ctx.name;
        let copies = params.integer("copies", 1, 1024)? as usize;
        if copies > ctx.nodes.len() {
            let nodes = ctx.nodes.len();
            let message = format!("{copies} replicas do not fit on {nodes} nodes");
            return Err(params.error("copies", message));
        }
        let needed = params.integer("needed", 1, copies as i64)? as usize;
        let message = "`alive` is not set, so no node can hold a replica";
        let help = "name the nodes that can hold one, e.g. alive = \"node.up\"";
        let alive = OptionalSet::read_or_refuse(ctx, "alive", message, help)?;
        let mut shuffle = Shuffle(params.integer("seed", 0, i64::MAX)? as u64);
        let sets = match params.word("placement", &PLACEMENTS)? {
            Placement::Random => {
                let pieces = params.integer("pieces", 1, MAX_PIECES)? as usize;
                random(&ctx.nodes, copies, pieces, &mut shuffle)
            }
            Placement::Copysets => {
                let min_width = copies.max(2) as i64 - 1;
                let width = params.integer("scatter_width", min_width, 1024)? as usize;
                let rounds = width.div_ceil(copies.max(2) - 1);
                permuted(&ctx.nodes, copies, rounds, &mut shuffle)
            }
            Placement::Chained => chained(&ctx.nodes, copies),
            Placement::Groups => groups(&ctx.nodes, copies),
        };
        let sets: Vec<NodeSet<W>> = sets.into_iter().collect();
        let members = ctx.members();
        Ok(Copysets {
            name: name.to_owned(),
            members,
            alive,
            needed,
            intact: registry.signal(&format!("{name}.intact"), members),
            lost: registry.level(&format!("{name}.lost"), sets.len() as u64),
            sets,
        })
    }

    fn count(&self, step: &mut Step<'_, W>) {
        let alive = self.alive.value(step);
        let is_lost = |set: &&NodeSet<W>| (**set & alive).len() < self.needed;
        let lost = self.sets.iter().filter(is_lost).count() as u64;
        step.put_level(self.lost, lost);
        let intact = self.members.when(lost == 0);
        step.put(self.intact, intact);
    }
}

/// Distinct copysets: pieces that lie on the same nodes are lost together.
type Sets<const W: usize> = BTreeSet<NodeSet<W>>;

fn random<const W: usize>(
    nodes: &[Node],
    copies: usize,
    pieces: usize,
    shuffle: &mut Shuffle,
) -> Sets<W> {
    let mut order = nodes.to_vec();
    (0..pieces)
        .map(|_| {
            shuffle.first(&mut order, copies);
            order[..copies].iter().copied().collect()
        })
        .collect()
}

fn permuted<const W: usize>(
    nodes: &[Node],
    copies: usize,
    rounds: usize,
    shuffle: &mut Shuffle,
) -> Sets<W> {
    let mut order = nodes.to_vec();
    let mut sets = Sets::new();
    for _ in 0..rounds {
        let all = order.len();
        shuffle.first(&mut order, all);
        sets.extend(groups(&order, copies));
    }
    sets
}

fn chained<const W: usize>(nodes: &[Node], copies: usize) -> Sets<W> {
    let at = |index: usize| nodes[index % nodes.len()];
    (0..nodes.len())
        .map(|first| (first..first + copies).map(at).collect())
        .collect()
}

fn groups<const W: usize>(nodes: &[Node], copies: usize) -> Sets<W> {
    let whole = nodes.chunks_exact(copies);
    whole.map(|group| group.iter().copied().collect()).collect()
}

/// SplitMix64 (Steele, Lea and Flood 2014), independent of the simulation's random streams: a
/// placement is part of the design, so it stays fixed.
struct Shuffle(u64);

impl Shuffle {
    fn next(&mut self) -> u64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut z = self.0;
        z = (z ^ (z >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        z ^ (z >> 31)
    }

    /// Moves `count` random elements to the front (Fisher and Yates).
    fn first(&mut self, order: &mut [Node], count: usize) {
        for index in 0..count {
            let remaining = (order.len() - index) as u64;
            // The modulo bias is remaining / 2^64.
            let other = index + (self.next() % remaining) as usize;
            order.swap(index, other);
        }
    }
}

impl<const W: usize> Protocol<W> for Copysets<W> {
    fn link(&mut self, resolve: &Resolver<'_, W>) -> Result<()> {
        self.alive.link(resolve)
    }
}

impl<const W: usize> Automaton<W> for Copysets<W> {
    fn name(&self) -> &str {
        &self.name
    }

    fn reads(&self) -> Vec<SetId> {
        let mut reads = Vec::new();
        self.alive.signals(&mut reads);
        reads
    }

    fn begin(&self, step: &mut Step<'_, W>) {
        self.count(step);
    }

    /// Why pieces of the data are out of reach.
    fn reasons(&self, step: &Step<'_, W>) -> Vec<Reason<'_, W>> {
        let lost = step.level(self.lost) as usize;
        if lost == 0 {
            return Vec::new();
        }
        let missing = self.members - self.alive.value(step);
        vec![Reason::keyed("copysets.too_few_copies", missing).with([
            lost,
            self.sets.len(),
            self.needed,
        ])]
    }

    fn react(&self, step: &mut Step<'_, W>) {
        self.count(step);
    }

    fn fire(&self, _timer: Timer, _step: &mut Step<'_, W>) {}

    fn hears(&self, _: &Command<W>) -> bool {
        false
    }
}
