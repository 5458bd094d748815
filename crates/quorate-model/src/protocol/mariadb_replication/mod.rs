//! MariaDB (MySQL) asynchronous replication, two-way or in a chain, with clients that fail
//! over by themselves.
//!
//! Sources: (M) measured by this project's lab on MariaDB 10.11.19, Debian 12; (MD) the
//! server's documentation; (CJ) Connector/J's failover mode; (CS) apache/cloudstack, which
//! uses it; (T) follows from these, not measured.
//!
//! **Commits return before anybody else has them.** When a source dies, acknowledged writes
//! are missing on its replicas in 5 of 9 cases (M); all that was written since the replica
//! lost touch, always (M). They come back with the source's disk (M 14 of 14).
//!
//! **Replication**: a source that vanishes is noticed `slave_net_timeout` after its last packet;
//! heartbeats come each half of that. Then the replica tries at once, and again every
//! `connect_retry` (MD slave.cc). A source whose kernel answers is missed at once, and tried
//! likewise. After `master-retry-count` attempts (60 days by default) the replica stops until an
//! operator or a restart starts it. **Semi-synchronous** (`semi_sync`): a commit waits for a replica, so that none of
//! what was acknowledged is lost; where none answers, writes wait `semi_sync_timeout` and go on
//! without; so do those of a source that starts before its replica reconnects.
//!
//! **Clients** (Connector/J, CJ): a list of servers, the members in order. At the first error a
//! client goes to the next server that answers, and stays there until `queries_before_retry`
//! queries of each connection or `seconds_before_retry`, whichever comes first. Connections
//! return at different times while new ones go to the first server at once: **until the
//! slowest has returned, both servers are written to** (T). A server that vanishes in
//! silence is noticed only by TCP, after a quarter of an hour. A pool that tests its connections
//! (`clients.pool = "hikari"`, CloudStack since 4.20) notices in half a minute, and keeps none
//! longer than ten minutes (CS TransactionLegacy).
//!
//! **Conflicts** while two servers are written to and replicate each other: error 1062 stops
//! both sides until an operator acts, or rows differ from then on and nobody is told (M).
//!
//! NOT modelled: relay log purges, full disks, replicas used
//! for reading, delay of replication under load, GTID gaps, several clusters of clients.

mod clients;
mod flows;
mod reasons;
mod replica;

use super::optional_set::OptionalSet;
use super::{About, Protocol, ProtocolContext, Resolver, names};
use crate::automaton::{
    Automaton, Command, Counters, Delay, Mark, Nanos, Node, NodeSet, Reason, Registry, Replication,
    SetId, Sets, Step, Timer, TimerClass, Timers,
};
use crate::scenario::error::Result;
use crate::world::WorldSignals;
use crate::world::process::ProcessSignals;
use crate::world::step::StepExt;
use quorate_core::{signals, variables};

const ACTIONS: [&str; 2] = names(ABOUT.actions);
/// The default of `master-retry-count` (mysqld--help.result of MariaDB 10.3).
const RETRY_COUNT: u64 = 86_400;

/// Servers and the clients that use them.
pub struct MariadbReplication<const W: usize> {
    name: String,
    order: Vec<Node>,
    members: NodeSet<W>,
    /// (source, replica) of each stream of replication.
    streams: Vec<(Node, Node)>,
    client_nodes: NodeSet<W>,
    client_alive: OptionalSet<W>,
    settings: Settings,
    world: WorldSignals,
    process: ProcessSignals,
    signals: Signals,
    vars: Variables,
    by_stream: Streams,
    timers: ClientTimers,
    conflict: Timer,
}

/// The validated parameters.
struct Settings {
    net_timeout: Delay,
    retry: Nanos,
    /// From the last simulated attempt to the last real one.
    give_up: Delay,
    catch_up: Delay,
    loss: f64,
    /// The longest that a connection stays away from the first server; None: for good.
    away: Option<Nanos>,
    /// How long writes wait for a replica that does not answer; None: they never do.
    semi_sync: Option<Delay>,
    read_only: bool,
    silent: Delay,
    connect: Delay,
    refused: Delay,
    /// Seconds between conflicts while two are written to; none where there are none.
    conflict: Option<Delay>,
    stops: f64,
    /// How far a replica is behind.
    lag: Nanos,
}

signals! {
    /// The signals that scenarios can use.
    struct Signals {
        /// Servers that receive writes.
        written,
        /// Client nodes that are connected to a server.
        connected,
        /// Client nodes that can write.
        writing,
        /// Servers that lack acknowledged writes.
        behind,
        /// Servers that receive writes but lack acknowledged writes of a failed server.
        lost,
        /// Replicas that are replicating from their source.
        replicating,
        /// Replicas stopped by a conflict, or because they have used up their attempts to reconnect.
        stopped,
        /// Servers whose data has permanently diverged.
        diverged,
    }
}

/// The user documentation of this protocol.
pub const ABOUT: About = About {
    system: "MariaDB replication, Connector/J",
    version: "10.11.19",
    models: "two-way and chained replication, lost writes, semi-synchronous commits, \
             reconnection, client failover and failback, conflicts",
    leaves_out: "relay logs, replication lag under load",
    evidence: "lab (lost writes, conflicts), source code (clients)",
    faults: "`kill` and `stop` of `process`; `cut`, `partition` and node failure.",
    signals: &[("NAME", Signals::MEANINGS)],
    actions: &[
        (
            "skip",
            "Skips the conflict, if there is one, and runs START SLAVE on the stopped replicas.",
        ),
        (
            "rebuild",
            "Rebuilds the named nodes as replicas; by default, all nodes but the first.",
        ),
    ],
};

variables! {
    /// What servers have, and where clients are.
    struct Variables {
        works: SetId,
        /// For each server: those that lack acknowledged writes of it.
        ahead: Sets,
        /// Client nodes whose connections have all returned to the first server.
        home: SetId,
        /// Client nodes that had a connection to their server when it was last there.
        established: SetId,
        /// Client nodes that know that their server refuses connections.
        refused: SetId,
        /// Servers whose writes wait for a replica.
        waiting: SetId,
        /// Stopped replicas that have used up their attempts to reconnect.
        gave_up: SetId,
        /// Client nodes whose attempts to return fail, and are not simulated, while the first
        /// server is down.
        exiled: SetId,
        /// The server to which a client node has failed over.
        server: Counters,
    }
}

/// Timers and counters for each replication stream.
struct Streams {
    /// 1 while it flows.
    flows: Counters,
    /// Until the replica notices, and until it tries again.
    notice: Timers,
    retry: Timers,
    catch_up: Timers,
    /// Failed attempts to reconnect, and the last attempt.
    failed: Counters,
    give_up: Timers,
}

impl Streams {
    fn register<const W: usize>(name: &str, count: usize, registry: &mut Registry<W>) -> Streams {
        let mut row = |what: &str| registry.timer_row(name, what, count, TimerClass::Reaction);
        Streams {
            notice: row("notice"),
            retry: row("retry"),
            catch_up: row("catch_up"),
            give_up: row("give_up"),
            flows: registry.counters(count),
            failed: registry.counters(count),
        }
    }
}

variables! {
    struct ClientTimers {
        detect: Timers,
        away: Timers,
        semi_sync: Timers,
    }
}

impl Settings {
    fn read<const W: usize>(
        ctx: &ProtocolContext<'_>,
        registry: &mut Registry<W>,
    ) -> Result<Settings> {
        let params = ctx.parameters;
        let slowest = params.rate("clients.slowest_connection")?;
        let seconds = params.duration("clients.seconds_before_retry")?;
        let queries = params.integer("clients.queries_before_retry", 0, 1_000_000_000)? as f64;
        // Zero switches either limit off.
        let by_queries =
            (slowest > 0.0 && queries > 0.0).then(|| Nanos::from_seconds(queries / slowest));
        let by_time = (seconds.0 > 0).then_some(seconds);
        let tested = params.word("clients.pool", &[("plain", false), ("hikari", true)])?;
        let by_lifetime = tested
            .then(|| params.positive_duration("clients.longest_life"))
            .transpose()?;
        let away = [by_queries, by_time, by_lifetime]
            .into_iter()
            .flatten()
            .min();
        let silent = if tested {
            "clients.test_timeout"
        } else {
            "clients.silent_timeout"
        };
        let rate = params.rate("conflict.rate")?;
        let conflict = (rate > 0.0).then(|| {
            let mean = 1.0 / rate;
            registry.delay(&crate::automaton::Distribution::Exponential { mean })
        });
        let retry = params.positive_duration("connect_retry")?;
        let net_timeout = params.positive_duration("slave_net_timeout")?;
        let mut delay = |path: &str| ctx.delay(path, registry);
        Ok(Settings {
            lag: params.duration("lag")?,
            net_timeout: Delay::between(Nanos(net_timeout.0 / 2), net_timeout),
            retry,
            give_up: Delay::Fixed(retry.times(RETRY_COUNT - replica::ATTEMPTS_SIMULATED)),
            catch_up: delay("catch_up")?,
            loss: params.share("loss")?,
            away: away.filter(|time| time.0 < u64::MAX),
            semi_sync: if params.flag("semi_sync")? {
                Some(Delay::Fixed(params.positive_duration("semi_sync_timeout")?))
            } else {
                None
            },
            read_only: params.flag("clients.fail_over_read_only")?,
            silent: delay(silent)?,
            connect: delay("clients.connect_timeout")?,
            refused: delay("clients.refused")?,
            conflict,
            stops: params.share("conflict.stops")?,
        })
    }
}

impl<const W: usize> MariadbReplication<W> {
    /// Reads the parameters, and registers signals, variables and timers.
    pub fn new(ctx: &ProtocolContext<'_>, registry: &mut Registry<W>) -> Result<Self> {
        let (params, name, members) = (ctx.parameters, ctx.name, ctx.members());
        ctx.may_need_operator(registry);
        let two_way = params.word("topology", &[("two-way", true), ("chain", false)])?;
        let mut streams: Vec<(Node, Node)> = ctx
            .nodes
            .windows(2)
            .map(|pair| (pair[0], pair[1]))
            .collect();
        if two_way && ctx.nodes.len() > 1 {
            streams.push((ctx.nodes[1], ctx.nodes[0]));
        }
        let client_nodes = ctx.nodes_or("clients.on", members, registry)?;
        let signals = Signals::register(name, members, registry);
        for id in [signals.connected, signals.writing] {
            registry.set_domain(id, client_nodes);
        }
        Ok(MariadbReplication {
            name: name.to_owned(),
            order: ctx.nodes.clone(),
            members,
            client_nodes,
            client_alive: OptionalSet::read(ctx, "clients.alive", client_nodes)?,
            settings: Settings::read(ctx, registry)?,
            world: ctx.signals,
            process: ctx.process("process")?,
            signals,
            vars: Variables::register(name, registry),
            by_stream: Streams::register(name, streams.len().max(1), registry),
            timers: ClientTimers::register(name, registry),
            conflict: registry.timer(name, "conflict", TimerClass::Chance),
            streams,
        })
    }

    fn works(&self, step: &Step<'_, W>) -> NodeSet<W> {
        step.get(self.process.works) & self.members
    }

    /// Whether the replica of a stream is connected to its source and has caught up.
    fn is_connected(&self, stream: usize, step: &Step<'_, W>) -> bool {
        step.count(self.by_stream.flows.nth(stream)) == 1
    }

    /// Whether a client or replica on `from` can talk to `server`.
    #[inline]
    fn can_use(&self, from: Node, server: Node, step: &Step<'_, W>) -> bool {
        self.members.contains(server)
            && step.has(self.process.works, server)
            && step.has(self.world.reach.at(from), server)
            && step.has(self.world.reach.at(server), from)
    }

    /// Whether the kernel of a server refuses connections because no process listens.
    fn refuses(&self, from: Node, server: Node, step: &Step<'_, W>) -> bool {
        step.has(self.world.running, server)
            && step.has(self.world.reach.at(from), server)
            && !step.has(self.process.present, server)
    }

    /// Client nodes on which a program runs.
    fn clients(&self, step: &Step<'_, W>) -> NodeSet<W> {
        self.client_alive.value(step) & step.get(self.world.running) & self.client_nodes
    }

    fn publish(&self, step: &mut Step<'_, W>) {
        self.publish_clients(step);
        let written = step.get(self.signals.written);
        let works = self.works(step);
        let (mut behind, mut lost) = (NodeSet::EMPTY, NodeSet::EMPTY);
        for node in self.members {
            let lacking = step.get(self.vars.ahead.at(node));
            behind |= lacking;
            if !works.contains(node) {
                lost |= lacking & written;
            }
        }
        step.put(self.signals.behind, behind);
        step.put(self.signals.lost, lost);
        let stopped = step.get(self.signals.stopped);
        let mut replicating = self.members;
        for (index, (_, replica)) in self.streams.iter().enumerate() {
            if !self.is_connected(index, step) || stopped.contains(*replica) {
                replicating.remove(*replica);
            }
        }
        step.put(self.signals.replicating, replicating & works);
    }

    fn settle(&self, step: &mut Step<'_, W>) {
        self.follow_servers(step);
        self.follow_clients(step);
        self.publish(step);
        self.write(step);
        self.follow_conflicts(step);
        self.publish(step);
    }

    /// Two servers that are written to may be given the same rows.
    fn follow_conflicts(&self, step: &mut Step<'_, W>) {
        let Some(delay) = self.settings.conflict else {
            return;
        };
        let both = step.get(self.signals.written).len() > 1;
        step.arm_while(self.conflict, both, delay);
    }

    fn conflict(&self, step: &mut Step<'_, W>) {
        let written = step.get(self.signals.written);
        if step.chance(self.settings.stops) {
            let replicas = self.streams.iter().filter(|(source, replica)| {
                written.contains(*source) && written.contains(*replica)
            });
            let stopped: NodeSet<W> = replicas.map(|(_, replica)| *replica).collect();
            step.insert_all(self.signals.stopped, stopped);
        } else {
            step.insert_all(self.signals.diverged, written);
        }
        step.mark(Mark::Fault);
    }
}

impl<const W: usize> Protocol<W> for MariadbReplication<W> {
    fn link(&mut self, resolve: &Resolver<'_, W>) -> Result<()> {
        self.client_alive.link(resolve)
    }
}

impl<const W: usize> Automaton<W> for MariadbReplication<W> {
    fn name(&self) -> &str {
        &self.name
    }

    fn replication(&self) -> Option<&dyn Replication<W>> {
        Some(self)
    }

    fn reads(&self) -> Vec<SetId> {
        let process = &self.process;
        let mut reads = vec![
            process.works,
            process.present,
            process.stopped,
            self.world.running,
        ];
        let nodes = self.members | self.client_nodes;
        reads.extend(self.world.reach.of(nodes));
        self.client_alive.signals(&mut reads);
        reads
    }

    fn begin(&self, step: &mut Step<'_, W>) {
        step.put_private(self.vars.works, self.works(step));
        step.put_private(self.vars.home, self.client_nodes);
        for node in self.client_nodes {
            step.set_node(self.vars.server.at(node), Some(self.order[0]));
        }
        for (index, (source, replica)) in self.streams.iter().enumerate() {
            let flows =
                self.can_use(*replica, *source, step) && self.works(step).contains(*replica);
            step.set_count(self.by_stream.flows.nth(index), u64::from(flows));
        }
        self.publish(step);
    }

    fn begin_again(&self, step: &mut Step<'_, W>) {
        self.begin(step);
    }

    fn begun(&self, step: &mut Step<'_, W>) {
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
        if let Some(stream) = self.by_stream.notice.position(timer) {
            self.noticed(stream, step);
        } else if let Some(stream) = self.by_stream.retry.position(timer) {
            self.retried(stream, step);
        } else if let Some(stream) = self.by_stream.catch_up.position(timer) {
            self.caught_up(stream, step);
        } else if let Some(stream) = self.by_stream.give_up.position(timer) {
            self.give_up(stream, step);
        } else if let Some(node) = timers.detect.node(timer) {
            self.fail_over(node, step);
        } else if let Some(node) = timers.away.node(timer) {
            self.fail_back(node, step);
        } else if let Some(node) = timers.semi_sync.node(timer) {
            step.remove_private(self.vars.waiting, node);
        } else if timer == self.conflict {
            self.conflict(step);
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
            "skip" => self.start_replicas(self.members, step),
            "rebuild" => self.rebuild(nodes, step),
            _ => return,
        }
        step.mark(Mark::Return);
        self.settle(step);
    }

    fn actions(&self) -> &[&'static str] {
        &ACTIONS
    }
}
