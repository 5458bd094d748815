//! DRBD: a block device mirrored between nodes, of which one is primary.
//!
//! Sources: (DM) drbd.conf-9.0(5) of drbd-utils 9.22.0; (UG) The DRBD User's Guide; (DS)
//! the source of 9.2.19 and 8.4. Nothing was measured: the lab could not load the kernel module.
//!
//! **Roles** are given from outside (`primary`, usually by Pacemaker). A node can be
//! promoted if its data are UpToDate as far as it knows, or a peer's whom it reaches (DS
//! drbd_state.c): also the target of a resync, and a diskless node. **A node that was away and has
//! not met anybody since still takes its old data for current** (DM; only a fencing policy
//! or quorum outdates it).
//!
//! **Writes** go to the local disk and to all connected peers. Protocol C is done when
//! all of them have written; once a peer is lost the primary goes on alone, and what it
//! then writes exists once. With A the last writes of a primary that crashes are on no
//! other disk; with B only if the peer loses power in the same moment, which is not shown.
//!
//! **Loss of a peer** is noticed when `ping_int` and `ping_timeout` have passed since its last
//! acknowledgement or ping; `timeout` counts only while the send buffer is full (DS
//! drbd_receiver.c). Meanwhile writes freeze (B, C). A peer that leaves gracefully (`stopped`, or
//! the resource taken down on a node that runs) freezes nothing.
//!
//! **Return**: the side that has changes which the other lacks is the source; the target is
//! Inconsistent until everything has been copied, and reads through its peer. A crashed
//! primary has its activity log copied. How much: see `amount.rs`. The target of an Outdated
//! source ends Outdated. A target keeps its old data generation until the end: if its source dies,
//! a disk of an older generation is outdated (`outdated.rs`), but one of the same or a newer
//! generation becomes the source, and the writes made during the resynchronisation are lost.
//! `quorum.minimum_redundancy` prevents those writes.
//!
//! **Split brain**: both sides have changes that the other lacks. It is found when they
//! meet, and by default both stay alone until an operator discards one side; the automatic
//! policies throw one side's writes away (DM after-sb). With quorum, a side that lacks it gives
//! way to one that has it.
//!
//! **Fencing policies**: with `resource-only` a primary that loses a peer has it outdated if
//! it can be reached another way; with `resource-and-stonith` its writes wait until that
//! has happened or the peer is off. The same holds for a node that is promoted while it is not
//! connected. With either policy, a peer that is down while the primary writes counts as Outdated,
//! which stands for the constraint of `crm-fence-peer`.
//!
//! **Quorum** (DRBD 9, `quorum.rs`): without it nobody is
//! promoted, and writes are suspended or fail (`on_no_quorum`).
//!
//! **Disks**: a primary whose disk fails goes on with that of a peer. A new disk is filled
//! completely. Slow and stalled disks: `gray.rs`.
//!
//! **Packet loss** stalls the TCP connection, and a long stall is the loss of a peer. A one-way cut
//! stops it altogether. The data and control sockets count as one connection.
//!
//! NOT modelled: a full file system, other values of `ko-count` and `disk-timeout` than the
//! defaults, two primaries, stacked resources, proxies, checksums, online verification, resync
//! controllers (the rate is constant), on-congestion, writes that are in flight when all nodes lose
//! power, the fence-peer handler at the promotion of a Consistent disk (it is assumed to succeed),
//! and that DRBD refuses a graceful disconnect that would cost the primary its quorum (here the
//! secondary leaves, and the primary's writes stop).

mod amount;
mod flows;
mod gray;
mod link;
mod outdated;
mod quorum;
mod reasons;
mod settings;
mod sync;

use super::optional_set::OptionalSet;
use super::{About, Protocol, ProtocolContext, Resolver, names};
use crate::automaton::narration::{Narrator, Remark};
use crate::automaton::voting::Voting;
use crate::automaton::{
    Automaton, Command, Counters, Mark, Node, NodeSet, Reason, Registry, Replication, SetId, Sets,
    State, Step, Timer, TimerClass, Timers,
};
use crate::scenario::error::Result;
use crate::world::WorldSignals;
use gray::SlowDisks;
use quorate_core::{signals, variables};
use settings::{Fencing, Settings};

const ACTIONS: [&str; 2] = names(ABOUT.actions);
/// The most nodes that DRBD 9 connects (UG).
const MAX_MEMBERS: usize = 32;

/// One mirrored device.
pub struct Drbd<const W: usize> {
    name: String,
    order: Vec<Node>,
    /// The index of each node in `order`, by node.
    position: Vec<usize>,
    members: NodeSet<W>,
    /// Members with a disk.
    data: NodeSet<W>,
    settings: Settings<W>,
    alive: OptionalSet<W>,
    promoted: OptionalSet<W>,
    stopped: OptionalSet<W>,
    world: WorldSignals,
    signals: Signals,
    vars: Variables,
    pairs: Pairs,
    timers: DrbdTimers,
    disk: Option<Timers>,
    slow_disks: Option<SlowDisks<W>>,
}

signals! {
    /// The signals that scenarios can use.
    struct Signals {
        /// Nodes in the Primary role.
        primary,
        /// Primaries on which writes complete.
        writable,
        /// Primaries on which writes are blocked.
        frozen,
        /// Nodes that consider their data up to date.
        up_to_date,
        /// Nodes that can be promoted.
        promotable,
        /// Nodes that are the target of a resynchronisation.
        syncing,
        /// Nodes that know that their data is outdated.
        outdated,
        /// Nodes that are StandAlone after a split brain.
        split,
        /// Primaries whose latest writes are not replicated.
        alone,
        /// Primaries that lack acknowledged writes, which are lost permanently or until a disk
        /// returns.
        stale,
        /// Nodes whose acknowledged writes are being discarded.
        discarding,
    }
}

/// The user documentation of this protocol.
pub const ABOUT: About = About {
    system: "DRBD",
    version: "8.4, 9",
    models: "protocols A, B and C, suspended writes, resynchronisation, activity log, split brain \
             and its policies, fencing policies, quorum with tie-breakers, disk failures, init \
             script, slow and stalled disks, packet loss",
    leaves_out: "dual-primary mode, stacking, proxies, the resync controller",
    evidence: "source code and documentation",
    faults: "Node failure, `cut` and `partition`. Nodes in the set `stopped` count as shut down \
             gracefully.",
    signals: &[("NAME", Signals::MEANINGS)],
    actions: &[
        (
            "discard",
            "After a split brain, discards the changes on the named nodes. By default, keeps those \
             of the current or most recent primary.",
        ),
        (
            "force",
            "Runs primary --force, which declares the data on these nodes up to date and, if they \
             lack quorum, their missing peers outdated. By default, takes a node with the newest \
             data if none is up to date.",
        ),
    ],
};

variables! {
    /// What the nodes know, and what is true of their data.
    struct Variables {
        /// Nodes on which the resource was up last time.
        up: SetId,
        /// The connected peers of each node; then the peers that it refuses after a split brain.
        linked: Sets,
        refused: Sets,
        /// Peers that lack changes of this node.
        behind: Sets,
        inconsistent: SetId,
        /// Disks that have failed.
        failed: SetId,
        /// Nodes that crashed as primary and have not connected since.
        hot: SetId,
        /// Peers of a crashed primary that have been running since.
        survivors: SetId,
        /// Nodes that have come up and are in a handshake with a reachable peer.
        joining: SetId,
        /// The init script waits for peers.
        waiting: SetId,
        /// Nodes that will discard their changes after a split brain.
        yielding: SetId,
        /// The most recently promoted node.
        youngest: SetId,
        /// Nodes that have all acknowledged writes.
        newest: SetId,
        /// Nodes with quorum, and the peers that each knows to be outdated.
        quorate: SetId,
        known_outdated: Sets,
        /// Missing peers that each node has outlasted with quorum.
        quorumless: Sets,
        /// Primaries whose file system has had errors.
        errors: SetId,
        /// Primaries whose fence-peer handler has not outdated all lost peers.
        unfenced: SetId,
        /// The source of each target.
        source: Counters,
    }
}

/// Timers and counters for each ordered pair of nodes.
struct Pairs {
    /// Until a node notices that a peer is silent.
    loss: Timers,
    /// Until two sides meet.
    connect: Timers,
    /// The time since they diverged, in steps, and the timer of the next step.
    steps_apart: Counters,
    apart: Timers,
}

impl Pairs {
    fn register<const W: usize>(name: &str, pairs: usize, registry: &mut Registry<W>) -> Pairs {
        let mut row = |what: &str| registry.timer_row(name, what, pairs, TimerClass::Reaction);
        Pairs {
            loss: row("loss"),
            connect: row("connect"),
            apart: row("apart"),
            steps_apart: registry.counters(pairs),
        }
    }
}

variables! {
    struct DrbdTimers {
        sync: Timers,
        fence_peer: Timers,
        wait: Timers,
    }
}

impl<const W: usize> Drbd<W> {
    /// Reads the parameters, and registers signals, variables and timers.
    pub fn new(ctx: &ProtocolContext<'_>, registry: &mut Registry<W>) -> Result<Self> {
        let (params, name, members) = (ctx.parameters, ctx.name, ctx.members());
        if members.len() > MAX_MEMBERS {
            let message = format!("DRBD connects at most {MAX_MEMBERS} nodes");
            return Err(params.error("protocol", message));
        }
        if params.set("primary")?.is_none() {
            let message = format!("nothing promotes a node of `{name}` to primary");
            return Err(params
                .error("primary", message)
                .help("name the nodes that are promoted, e.g. primary = \"crm.DRBD.promoted\""));
        }
        let settings = Settings::read(ctx, registry)?;
        ctx.may_need_operator(registry);
        let mut position = vec![usize::MAX; registry.nodes()];
        for (index, node) in ctx.nodes.iter().enumerate() {
            position[node.index()] = index;
        }
        let pairs = ctx.nodes.len() * ctx.nodes.len();
        let pairs = Pairs::register(name, pairs, registry);
        let timers = DrbdTimers::register(name, registry);
        let disk = settings
            .disk
            .is_some()
            .then(|| registry.timers_per_node(&format!("{name}.disk"), TimerClass::Chance));
        let detector = settings::detector(ctx, registry.gray.client_timeout)?;
        let channel = ctx.channel("connection", detector, members, registry);
        Ok(Drbd {
            name: name.to_owned(),
            order: ctx.nodes.clone(),
            position,
            members,
            data: members - settings.diskless,
            settings,
            alive: OptionalSet::read(ctx, "alive", members)?,
            promoted: OptionalSet::read(ctx, "primary", NodeSet::EMPTY)?,
            stopped: OptionalSet::read(ctx, "stopped", NodeSet::EMPTY)?,
            world: ctx.through(channel).signals,
            signals: Signals::register(name, members, registry),
            vars: Variables::register(name, registry),
            pairs,
            timers,
            disk,
            slow_disks: SlowDisks::new(name, params.duration("net.timeout")?, registry),
        })
    }

    /// The index of an ordered pair of nodes.
    fn pair(&self, of: Node, with: Node) -> usize {
        self.position[of.index()] * self.order.len() + self.position[with.index()]
    }

    /// The inverse of `pair`.
    fn ends(&self, pair: usize) -> (Node, Node) {
        let count = self.order.len();
        (self.order[pair / count], self.order[pair % count])
    }

    /// Nodes on which the resource is up.
    fn up(&self, step: &Step<'_, W>) -> NodeSet<W> {
        self.alive.value(step) & step.get(self.world.up) & self.members
    }

    /// Nodes with a disk that works.
    fn disks(&self, step: &Step<'_, W>) -> NodeSet<W> {
        self.data - step.get(self.vars.failed)
    }

    /// Nodes that take their data for current.
    fn up_to_date(&self, step: &Step<'_, W>) -> NodeSet<W> {
        (self.up(step) & self.disks(step))
            - step.get(self.vars.inconsistent)
            - step.get(self.signals.outdated)
    }

    /// Whether a primary's writes are blocked.
    fn is_frozen(&self, node: Node, step: &Step<'_, W>) -> bool {
        let silent = self.silent(node, step);
        let waits = self.settings.protocol != settings::Protocol::A && self.data.intersects(silent);
        let fencing = self.settings.fencing == Fencing::ResourceAndStonith
            && (step.is_armed(self.timers.fence_peer.at(node))
                || step.has(self.vars.unfenced, node));
        waits
            || fencing
            || !self.awaited_disks(node, step).is_empty()
            || (!silent.is_empty() && self.confirms_quorum(node, step))
    }

    /// Whether a node has UpToDate data, locally or through a peer.
    fn has_data(&self, node: Node, step: &Step<'_, W>) -> bool {
        let current = self.up_to_date(step);
        let remote = step.get(self.vars.linked.at(node)).intersects(current);
        current.contains(node) || remote
    }

    /// Writes the signals that follow from what the nodes know.
    fn publish(&self, step: &mut Step<'_, W>) {
        let up = self.up(step);
        let primary = self.promoted.value(step) & up;
        step.put(self.signals.primary, primary);
        self.follow_errors(primary, step);
        let errors = step.get(self.vars.errors);
        let (mut frozen, mut writable, mut alone) =
            (NodeSet::EMPTY, NodeSet::EMPTY, NodeSet::EMPTY);
        for node in primary {
            if self.is_frozen(node, step) {
                frozen.insert(node);
            } else if self.has_quorum(node, step)
                && self.has_data(node, step)
                && !errors.contains(node)
            {
                writable.insert(node);
            }
            let copies = step.get(self.vars.linked.at(node)).with(node) & self.up_to_date(step);
            if copies.len() == 1 && self.data.len() > 1 {
                alone.insert(node);
            }
        }
        step.put(self.signals.frozen, frozen);
        step.put(self.signals.writable, writable);
        step.put(self.signals.alone, alone);
        let current = self.up_to_date(step);
        step.put(self.signals.up_to_date, current);
        let able = |node: Node| self.has_quorum(node, step) && self.has_data(node, step);
        let promotable = up.filter(able);
        let busy = step.get(self.vars.waiting) | step.get(self.vars.joining);
        step.put(self.signals.promotable, promotable - busy);
        let stale = writable - self.fresh_from(step);
        step.put(self.signals.stale, stale);
        let split = |node: Node| !step.get(self.vars.refused.at(node)).is_empty();
        step.put(self.signals.split, self.members.filter(split));
    }

    /// Nodes whose data, or whose peers' data, contain all acknowledged writes.
    fn fresh_from(&self, step: &Step<'_, W>) -> NodeSet<W> {
        let newest = step.get(self.vars.newest);
        if newest.is_empty() {
            return self.members;
        }
        let meets = |node: Node| {
            step.get(self.vars.linked.at(node))
                .with(node)
                .intersects(newest)
        };
        self.members.filter(meets)
    }

    /// Brings links, resynchronisations and the spreading of writes up to date.
    fn settle(&self, step: &mut Step<'_, W>) {
        self.follow_links(step);
        self.follow_outdated(step);
        self.follow_quorum(step);
        self.follow_roles(step);
        self.follow_syncs(step);
        self.publish(step);
        self.write(step);
        self.publish(step);
        self.follow_slow_disks(step);
    }

    /// Roles are given from outside.
    fn follow_roles(&self, step: &mut Step<'_, W>) {
        let before = step.get(self.signals.primary);
        let now = self.promoted.value(step) & self.up(step);
        if let Some(node) = (now - before).first() {
            step.put_private(self.vars.youngest, NodeSet::single(node));
        }
        for node in now - before {
            self.fence_at_promotion(node, step);
        }
    }
}

impl<const W: usize> Protocol<W> for Drbd<W> {
    fn link(&mut self, resolve: &Resolver<'_, W>) -> Result<()> {
        self.alive.link(resolve)?;
        self.promoted.link(resolve)?;
        self.stopped.link(resolve)
    }
}

impl<const W: usize> Narrator<W> for Drbd<W> {
    fn fencing(&self, timer: Timer, before: &State<W>, after: &State<W>) -> Option<Remark<'_, W>> {
        let primary = NodeSet::single(self.timers.fence_peer.node(timer)?);
        let peers = after.set(self.signals.outdated) - before.set(self.signals.outdated);
        (!peers.is_empty()).then(|| Remark::new("peer-outdated", peers).by(primary))
    }
}

impl<const W: usize> Automaton<W> for Drbd<W> {
    fn name(&self) -> &str {
        &self.name
    }

    fn voting(&self) -> Option<&dyn Voting<W>> {
        (self.settings.quorum != settings::Quorum::Off).then_some(self)
    }

    fn narrator(&self) -> Option<&dyn Narrator<W>> {
        Some(self)
    }

    fn replication(&self) -> Option<&dyn Replication<W>> {
        Some(self)
    }

    fn reads(&self) -> Vec<SetId> {
        let mut reads = vec![self.world.up, self.world.running];
        reads.extend(self.world.reach.of(self.members));
        self.alive.signals(&mut reads);
        self.promoted.signals(&mut reads);
        self.stopped.signals(&mut reads);
        reads.extend(
            self.slow_disks
                .iter()
                .flat_map(|slow| slow.gray.disk_reads()),
        );
        reads
    }

    /// The state of a device that has been running for a long time.
    fn begin(&self, step: &mut Step<'_, W>) {
        let up = self.up(step);
        step.put_private(self.vars.up, up);
        for node in self.members {
            let reached = step.get(self.world.reach.at(node)) & up;
            let linked = reached.without(node).when(up.contains(node));
            step.put_private(self.vars.linked.at(node), linked);
        }
        step.put_private(self.vars.newest, up & self.data);
        step.put_private(self.vars.quorate, up);
        for node in self.members {
            step.put_private(self.vars.quorumless.at(node), NodeSet::EMPTY);
        }
        self.follow_quorum(step);
        self.publish(step);
    }

    // The inputs `alive` and `primary` may still be initialising.
    fn begin_again(&self, step: &mut Step<'_, W>) {
        self.begin(step);
    }

    fn begun(&self, step: &mut Step<'_, W>) {
        if let (Some(timers), Some((life, _))) = (self.disk, &self.settings.disk) {
            for node in self.data {
                step.arm(timers.at(node), life.first);
            }
        }
        self.settle(step);
    }

    fn reasons(&self, step: &Step<'_, W>) -> Vec<Reason<'_, W>> {
        self.explain(step)
    }

    fn react(&self, step: &mut Step<'_, W>) {
        self.settle(step);
    }

    fn fire(&self, timer: Timer, step: &mut Step<'_, W>) {
        let timers = &self.timers;
        if let Some(pair) = self.pairs.loss.position(timer) {
            let (node, peer) = self.ends(pair);
            self.lost(node, peer, step);
        } else if let Some(pair) = self.pairs.connect.position(timer) {
            let (a, b) = self.ends(pair);
            self.connect(a, b, step);
        } else if let Some(pair) = self.pairs.apart.position(timer) {
            self.drift(pair, step);
        } else if let Some(node) = timers.sync.node(timer) {
            self.synced(node, step);
        } else if let Some(node) = timers.fence_peer.node(timer) {
            self.peers_outdated(node, step);
        } else if let Some(node) = timers.wait.node(timer) {
            step.remove_private(self.vars.waiting, node);
        } else if let Some(node) = self.disk.and_then(|disk| disk.node(timer)) {
            self.disk_event(node, step);
        } else {
            self.drop_overdue(timer, step);
        }
        self.settle(step);
    }

    fn hears(&self, command: &Command<W>) -> bool {
        command.action_for(self.name()).is_some()
    }

    fn obey(&self, command: &Command<W>, step: &mut Step<'_, W>) {
        let Some((action, nodes)) = command.action_for(&self.name) else {
            return;
        };
        match action {
            "discard" => self.discard(nodes, step),
            "force" if nodes.is_empty() => self.force(self.last_resort(step), step),
            "force" => self.force(nodes & self.up(step) & self.disks(step), step),
            _ => return,
        }
        step.mark(Mark::Return);
        self.settle(step);
    }

    fn actions(&self) -> &[&'static str] {
        &ACTIONS
    }
}
