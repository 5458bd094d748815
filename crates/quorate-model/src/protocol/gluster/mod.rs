//! GlusterFS 10: one replicated volume, a brick on each member, FUSE mounts.
//!
//! # Specification
//!
//! Sources: the program's code (xlators/cluster/afr, rpc/rpc-lib; v10.3), its option
//! texts, and this project's measurements of GlusterFS 10.3 on Debian 12
//! (`crates/quorate-model/tests/protocols/gluster/gluster.csv`). The defaults are in `models/gluster/parameters.toml`.
//! Parameters are named as the options are, with `_` for `-`.
//!
//! **No view, no agreement.** Each client judges from its own connections to the
//! bricks, and each finds out for itself (`connection`).
//!
//! **Quorum** (`settings`; `afr_has_quorum`). `auto`: more than half of the bricks, or
//! exactly half with brick 1, the first member in the order of `on`. `none`: one
//! brick. `fixed`: cluster.quorum_count. `default` is `auto` with more than two
//! bricks and `none` below, although `volume get` prints "none (DEFAULT)" (M). Without
//! quorum a client gets ENOTCONN at once for everything: **reads and `ls` too** (S
//! `afr_read_txn`; M). So two of four survivors work if brick 1 is one of them, and
//! else do nothing; one of four never does, with its data intact.
//!
//! **Silence** (`rpc-clnt-ping.c`): a ping goes out every T = network.ping_timeout and
//! has T to be answered. Where a brick falls silent (power, link, a frozen process)
//! every operation of a client hangs until that client gives the brick up, T to
//! 2T after the silence, each client in its own phase; new requests do not stretch it
//! (M). Where only the process dies, the kernel says so and nothing hangs.
//! A silent brick that answers again before that is not given up. A machine that is
//! shut down in order is silent too (assumed: Debian's units leave the bricks to the
//! last moment, glusterfs issue 1767), unless its brick is stopped first.
//!
//! **Return.** A client connects again after `connect.link` where brick and mount have
//! run on, `connect.boot` after the start of a brick on a node that was down,
//! `connect.restart` after one on a node that was up. A client that had given a silent brick up
//! hangs once more: `return_stall.link` for the locks of the old connection,
//! `return_stall.boot` if the brick is a new process. A new mount connects to all
//! bricks together after `connect.mount`.
//!
//! **Copies** (`copies`). While a client writes (`writes`), the bricks that it sees
//! accuse those that it does not see. An accused brick serves as before, and is
//! healed when it works, every connected client sees it, and a brick that nobody
//! accuses is there: after `heal.boot` or `heal.restart` by the crawl that the start
//! of a brick sets off. After a mere link cut that crawl leaves something behind
//! with the chance `heal.missed`, and the next one comes after cluster.heal_timeout.
//! If every brick is accused, two sides have written: a **split brain**, which
//! quorum `auto` cannot have, because any two quorums share a brick. It stays until
//! an operator does `resolve_split_brain`.
//!
//! **An arbiter** (`replica 3 arbiter 1`) is the last brick. It counts for quorum and knows who
//! has missed writes, but has no data: a client that sees the arbiter and a copy that it
//! accuses gets an error (GS afr-transaction.c:539), and no copy is healed from it.
//!
//! **Server quorum** (`peers`; off by default): a glusterd that sees fewer than
//! cluster.server_quorum_ratio per cent of the bricks' nodes stops its own brick
//! after `server_quorum.notice`, and starts it when they are back.
//!
//! **A split brain** concerns the files that both sides wrote: one side goes on reading its own
//! version, the other gets EIO (M). The model does not know files, so `readable` and `writable`
//! stay.
//!
//! **Gray failures** (`disks`). A write waits for every connected brick (S `__afr_inode_write_cbk`),
//! and a brick answers pings without its disk. So one stalled disk stalls all clients of that brick,
//! until the repair or the brick's disconnection (M: `quorate-analysis/tests/measure/gray/gluster.csv`).
//! Lookups hang too (M: in four of five trials with a stalled device, after 5 s or 51 s; here at
//! once), and reads of open files continue (M: in four of five). A disk that is slower than
//! `client_timeout` is assumed to do the same.
//!
//! # Not modelled
//!
//! Full disks; healing that waits for a stalled disk.
//! Thin arbiters, peers without bricks, NFS and Samba gateways, snapshots; files: how
//! much there is to heal, a client that sees no good copy of some file (EIO), locks
//! that a dead client holds; cluster.quorum-type changed while the volume runs (M: back
//! to auto after a split brain, the entries in split brain fell from 22 to 2: the
//! self-heal daemon had picked a side, and acknowledged writes of the other were gone
//! without a message); a disk that was replaced, with everything to copy; clients'
//! phases in step with each other because they all connected in the same
//! instant, as in the lab; TCP's retransmission interval when a link is back before
//! anybody gave up; glusterd apart from its brick; a brick that stops and starts
//! in one instant.

mod ballot;
mod connection;
mod copies;
mod disks;
mod flows;
mod peers;
mod reasons;
mod settings;

use super::{About, Protocol, ProtocolContext, names};
use crate::automaton::voting::Voting;
use crate::automaton::{
    Automaton, Command, Node, NodeSet, Reason, Registry, Replication, SetId, Sets, Step, Timer,
    Timers,
};
use crate::protocol::pair_timers::PairTimers;
use crate::scenario::error::Result;
use crate::world::WorldSignals;
use crate::world::process::ProcessSignals;
use crate::world::sets::positions_of;
use disks::SlowDisks;
use quorate_core::{signals, variables};
use settings::Settings;

/// A replicated volume and its clients.
pub struct Gluster<const W: usize> {
    name: String,
    /// In the order of the volume: the first breaks ties.
    bricks: Vec<Node>,
    all_bricks: NodeSet<W>,
    /// The brick that has names and no data.
    arbiter: NodeSet<W>,
    /// The index of each node in `bricks`.
    position: Vec<usize>,
    clients: Vec<Client>,
    brick: ProcessSignals,
    mount: Option<ProcessSignals>,
    world: WorldSignals,
    settings: Settings,
    slow_disks: Option<SlowDisks<W>>,
    vars: Variables,
    timers: AllTimers,
    links: PairTimers,
    signals: Signals,
}

signals! {
    /// The signals that scenarios can use.
    struct Signals {
        /// Clients on which a write, create or rename completes: they have quorum and are not
        /// stalled.
        writable,
        /// Clients on which a lookup, open or `ls` completes: the same nodes as `writable`. For a
        /// service that needs every file, use `NAME.readable - NAME.split_brain`.
        readable,
        /// Clients that can read an already open file: they have quorum, and either their local
        /// brick responds or they are not stalled by a silent or returning brick.
        open_reads,
        /// Clients that believe they have quorum.
        connected,
        /// Connected clients whose operations hang. A disconnected mount gets ENOTCONN instead.
        stalled,
        /// Working bricks.
        bricks,
        /// Bricks to which every connected client believes it has a connection.
        seen,
        /// Working bricks with pending heals.
        healing,
        /// Working bricks without pending heals.
        healthy,
        /// Bricks in split brain: they blame each other, and none can be the source of a heal.
        split_brain,
    }
}

/// The user documentation of this protocol.
pub const ABOUT: About = About {
    system: "GlusterFS",
    version: "10.3",
    models: "client quorum, arbiters, stalls, self-heal, split brain, slow and stalled disks",
    leaves_out: "thin arbiters, geo-replication, tiering; model a distributed volume as several \
                 instances",
    evidence: "lab",
    faults: "`kill`, `stop` and `freeze` of bricks (`process`) and mounts (`mount`); `cut`, \
             `partition` and node failure.",
    signals: &[("NAME", Signals::MEANINGS)],
    actions: &[(
        "resolve_split_brain",
        "Heals the other bricks from the named node, or by default from the first working brick.",
    )],
};

const ACTIONS: [&str; 1] = names(ABOUT.actions);

variables! {
    /// What one mount knows of the bricks.
    struct Client(node: Node) {
        /// Bricks whose node it exchanges packets with, and those that answer.
        path: SetId,
        answers: SetId,
        /// Connected, as it believes.
        linked: SetId,
        /// Connected bricks that do not answer.
        silent: SetId,
        /// Bricks whose process has ended since it was connected to them.
        stale: SetId,
        /// Bricks that it lost in silence and does not have back.
        quiet: SetId,
    }
}

variables! {
    struct Variables {
        /// Bricks whose process exists, as seen at the last reaction.
        present: SetId,
        /// Bricks that last went down together with their node.
        node_failed: SetId = "dark",
        /// Bricks that clients have lost and found as the same process.
        same_process: SetId,
        /// Bricks that glusterd keeps down for want of peers, and nodes last seen up.
        held: SetId,
        seen_up: SetId,
        /// Clients with a mount, that execute, that wait for their first connections,
        /// and that hang after a return.
        mounted: SetId,
        awake: SetId,
        starting: SetId,
        settling: SetId,
        /// Whom the copy on each brick accuses of having missed writes.
        accuses: Sets,
        accused: SetId,
        /// Bricks whose healing is under way.
        healing: SetId = "mending",
    }
}

variables! {
    struct AllTimers {
        mount: Timers,
        settle: Timers,
        heal: Timers,
        peers: Timers,
    }
}

impl<const W: usize> Gluster<W> {
    /// Reads the parameters, and registers signals, variables and timers.
    pub fn new(ctx: &ProtocolContext<'_>, registry: &mut Registry<W>) -> Result<Self> {
        let name = ctx.name;
        let brick = ctx.process("process")?;
        let all_bricks = ctx.members::<W>();
        require_process(ctx, "process", brick, all_bricks, registry)?;
        let clients = ctx.nodes_or("clients", all_bricks, registry)?;
        let mount = ctx.process_if_any("mount")?;
        if let Some(mount) = mount {
            require_process(ctx, "mount", mount, clients, registry)?;
        }
        let position = positions_of(&ctx.nodes, registry.nodes());
        let settings = Settings::new(ctx, registry, ctx.nodes.len())?;
        ctx.may_need_operator(registry);
        let timers = AllTimers::register(name, registry);
        let mounts = Vec::from_iter(clients);
        let links = PairTimers::register(name, "link_of", &mounts, &ctx.nodes, registry);
        let signals = Signals::register(name, clients, registry);
        let of_bricks = [signals.bricks, signals.seen, signals.healing];
        for id in of_bricks
            .into_iter()
            .chain([signals.healthy, signals.split_brain])
        {
            registry.set_domain(id, all_bricks);
        }
        Ok(Gluster {
            name: name.to_owned(),
            bricks: ctx.nodes.clone(),
            all_bricks,
            arbiter: if ctx.parameters.flag("arbiter")? {
                ctx.nodes.last().copied().into_iter().collect()
            } else {
                NodeSet::EMPTY
            },
            position,
            clients: clients
                .iter()
                .map(|node| {
                    let client = format!("{name}.{}", registry.node_name(node));
                    Client::register(&client, node, registry)
                })
                .collect(),
            brick,
            mount,
            world: ctx.signals,
            settings,
            slow_disks: SlowDisks::new(name, registry),
            vars: Variables::register(name, registry),
            links,
            timers,
            signals,
        })
    }

    /// The bricks that serve.
    fn working(&self, step: &Step<'_, W>) -> NodeSet<W> {
        (self.all_bricks & step.get(self.brick.works)) - step.get(self.vars.held)
    }

    /// Whether a client that sees these bricks has quorum.
    fn has_quorum(&self, seen: NodeSet<W>) -> bool {
        let quorum = self.settings.quorum;
        quorum.holds(seen, self.bricks[0], self.bricks.len())
    }

    fn is_mounted(&self, client: Node, step: &Step<'_, W>) -> bool {
        let exists = self.mount.map_or(self.world.up, |mount| mount.present);
        step.has(exists, client)
    }

    fn is_awake(&self, client: Node, step: &Step<'_, W>) -> bool {
        let works = self.mount.map_or(self.world.running, |mount| mount.works);
        step.has(works, client)
    }

    /// Follows the world; true where something has changed.
    fn observe(&self, step: &mut Step<'_, W>) -> bool {
        self.watch_peers(step);
        let present = (self.all_bricks & step.get(self.brick.present)) - step.get(self.vars.held);
        let before = step.get(self.vars.present);
        let ended = before - present;
        step.put(self.vars.present, present);
        if !ended.is_empty() {
            let node_failed = ended - step.get(self.world.up);
            step.put(
                self.vars.node_failed,
                (step.get(self.vars.node_failed) - ended) | node_failed,
            );
        }
        let bricks = self.brick_states(step);
        let mut changed = bricks.working != step.get(self.signals.bricks);
        changed |= self.observe_disks(step);
        // A change of the paths between bricks can change the sources of a heal.
        changed |= !step.get(self.vars.accused).is_empty();
        for client in 0..self.clients.len() {
            changed |= self.follow_client(client, bricks, ended, step);
        }
        changed
    }

    /// Updates signals, accusations and heals after a change.
    fn follow_up(&self, step: &mut Step<'_, W>) {
        self.publish(step);
        self.note_writes(step);
        self.update_copies(step);
    }

    fn publish(&self, step: &mut Step<'_, W>) {
        let awake = step.get(self.vars.awake);
        let settling = step.get(self.vars.settling);
        let slow = self.slow_bricks(step);
        let (mut connected, mut seen) = (NodeSet::EMPTY, self.all_bricks);
        let (mut stalled, mut open_reads) = (settling, NodeSet::EMPTY);
        for client in self
            .clients
            .iter()
            .filter(|client| awake.contains(client.node))
        {
            let (linked, silent) = (step.get(client.linked), step.get(client.silent));
            if !self.has_quorum(linked) || !self.sees_a_good_copy(linked, step) {
                continue;
            }
            connected.insert(client.node);
            seen &= linked;
            if !silent.is_empty() {
                stalled.insert(client.node);
            }
            if (linked - silent).contains(client.node) || !stalled.contains(client.node) {
                open_reads.insert(client.node);
            }
            // Comes last, because a slow disk does not stall reads of open files.
            if linked.intersects(slow) {
                stalled.insert(client.node);
            }
        }
        let signals = &self.signals;
        step.put(signals.connected, connected);
        step.put(signals.stalled, connected & stalled);
        step.put(signals.writable, connected - stalled);
        step.put(signals.readable, connected - stalled);
        step.put(signals.open_reads, open_reads);
        step.put(signals.seen, seen.when(!connected.is_empty()));
    }
}

/// The members need the process that a parameter names.
fn require_process<const W: usize>(
    ctx: &ProtocolContext<'_>,
    path: &str,
    process: ProcessSignals,
    nodes: NodeSet<W>,
    registry: &Registry<W>,
) -> Result<()> {
    let domain = registry.set_info(process.works).domain;
    let Some(node) = (nodes - domain).first() else {
        return Ok(());
    };
    let (node, name) = (registry.node_name(node), ctx.parameters.text(path)?);
    let message = format!(
        "`{}` needs `{name}` on `{node}`, but it does not run there",
        ctx.name
    );
    Err(ctx.parameters.error(path, message))
}

impl<const W: usize> Protocol<W> for Gluster<W> {}

impl<const W: usize> Automaton<W> for Gluster<W> {
    fn name(&self) -> &str {
        &self.name
    }

    fn voting(&self) -> Option<&dyn Voting<W>> {
        Some(self)
    }

    fn replication(&self) -> Option<&dyn Replication<W>> {
        Some(self)
    }

    fn reads(&self) -> Vec<SetId> {
        let world = &self.world;
        let mut reads = vec![
            world.up,
            world.running,
            self.brick.works,
            self.brick.present,
        ];
        reads.extend(
            self.mount
                .iter()
                .flat_map(|mount| [mount.works, mount.present]),
        );
        let clients: NodeSet<W> = self.clients.iter().map(|client| client.node).collect();
        reads.extend(world.reach.of(clients | self.all_bricks));
        reads.extend(
            self.slow_disks
                .iter()
                .flat_map(|slow| slow.gray.disk_reads()),
        );
        reads
    }

    fn begin(&self, step: &mut Step<'_, W>) {
        let vars = &self.vars;
        let present = self.all_bricks & step.get(self.brick.present);
        step.put(vars.present, present);
        step.put(vars.seen_up, self.all_bricks & step.get(self.world.up));
        let bricks = self.brick_states(step);
        for client in &self.clients {
            if !self.is_mounted(client.node, step) {
                continue;
            }
            let awake = self.is_awake(client.node, step);
            let (path, answers) = self.connectivity(client.node, awake, bricks, step);
            step.insert(vars.mounted, client.node);
            step.assign(vars.awake, client.node, awake);
            step.put(client.path, path);
            step.put(client.answers, answers);
            step.put(client.linked, answers);
            step.put(client.stale, self.all_bricks - present);
        }
        self.follow_up(step);
    }

    fn reasons(&self, step: &Step<'_, W>) -> Vec<Reason<'_, W>> {
        self.explain(step)
    }

    fn react(&self, step: &mut Step<'_, W>) {
        if self.observe(step) {
            self.follow_up(step);
        }
    }

    fn fire(&self, timer: Timer, step: &mut Step<'_, W>) {
        if let Some((client, brick)) = self.links.ends(timer) {
            self.link_expires(client, self.bricks[brick], step);
        } else if let Some(node) = self.timers.settle.node(timer) {
            step.remove(self.vars.settling, node);
        } else if let Some(node) = self.timers.heal.node(timer) {
            self.healed(node, step);
        } else if let Some(node) = self.timers.mount.node(timer) {
            if let Some(client) = self.clients.iter().position(|client| client.node == node) {
                self.mount(client, step);
            }
        } else if let Some(node) = self.timers.peers.node(timer) {
            step.insert(self.vars.held, node);
            self.observe(step);
        }
        self.follow_up(step);
    }

    fn hears(&self, command: &Command<W>) -> bool {
        command.action_for(self.name()).is_some()
    }

    fn obey(&self, command: &Command<W>, step: &mut Step<'_, W>) {
        if let Some((action, nodes)) = command.action_for(&self.name) {
            self.operate(action, nodes, step);
        }
    }

    fn actions(&self) -> &[&'static str] {
        &ACTIONS
    }
}
