//! HAProxy 2.6: a load balancer that believes what its health checks say.
//!
//! Sources: (HD) configuration.txt of HAProxy 2.6; (HS) its source, tag v2.6.0;
//! (M) measured by this project's lab on HAProxy 2.6.12, Debian 12
//! (`crates/quorate-model/tests/protocols/haproxy/haproxy.csv`).
//!
//! **A check** of the application (`option httpchk`, `tcp-check expect` ...) passes
//! where the server answers well, fails at once where the connection is refused or the
//! answer is an error; a plain `check` (`check.layer = "tcp"`) passes where the connection
//! stands, so that it never sees a server that hangs (HD server `check`). It stalls where packets
//! vanish (the node does not run or cannot be reached) or where the server accepts
//! and does not answer. A stalled check fails when its time is over: `check.inter`
//! for the whole check, or, with `check.timeout`, the smaller of
//! `timeout.connect` and `check.inter` for the connection and `check.timeout` for
//! the answer (HD `timeout check`). A connection that is under way when the path
//! returns succeeds at the kernel's next SYN, 1, 3, 7 ... s after its first (M b
//! recover: two humps); one that waits for an answer gets it at once when the
//! server wakes.
//!
//! **The next check** starts an interval after the END of the last one:
//! `fastinter` between the states, `downinter` where the server is fully down,
//! else `inter` (HS check.c process_chk_conn).
//!
//! **The belief**: a health of 0 to rise + fall - 1; a failure takes one, and below
//! `rise` means 0 and DOWN; a success adds one, and at `rise` or above it means UP and
//! full health: `fall` failures in a row are needed (HS check.c set_server_check_status).
//! So a refusal is noticed after
//! `U(0,i) + (fall-1) i`, and a black hole after `U(0,i) + i + (fall-1) 2i`: 10 to
//! 12 s, not 6 (M a, b). A balancer that starts trusts every server with a health of
//! `rise`: one failure is then enough; first checks are spread over `inter`.
//!
//! **Requests** go in turn to the servers believed UP; to `backup` servers only where no
//! other is, and then to the first of them (`allbackups`: to all). Without
//! `option redispatch` every retry stays on its server, so whatever does not answer
//! well fails; with it (and `retries` > 0) the first retry goes elsewhere, except with a hash
//! up to 3.3, which picks the same server until it is marked down (M). A refusal then costs
//! nothing, and a black hole costs `timeout.connect`.
//! Only failed connections are tried again (HD `retry-on`): a server that takes a request and hangs
//! (504), or answers with an error, fails it (M a, b, f). If no server answers well, all fail. On a
//! busy site (`requests.busy`) a hung server keeps its connections, and gets no more with
//! `leastconn` or at `maxconn`. With `leastconn`, a server that fails at once has no connections,
//! and so gets every request.
//!
//! **A demand on `pool`** loses the requests that go to `failing` servers, and those to `slow` ones
//! whose client gives up before the retry reaches another server (`pool.rs`).
//!
//! **Connections that clients keep** follow a service's path (`client/`). `sessions.rs` has the rules
//! that close them, and the signals of `sessions = true`.
//!
//! **Packet loss and delay**: `gray.rs`. A server that refuses new connections fails its checks at
//! once and keeps its sessions. HAProxy itself does not use the disk; a server's disk counts where
//! `check.ok` or `requests.ok` name it.
//!
//! A check is only simulated while the belief differs from the truth or the health
//! lies between its ends; the phase of the first one is then unknown, and if the
//! server was a black hole, so is whether a check was under way.
//!
//! Where every server is full and hangs, requests wait in a queue, and fail after `timeout.queue`:
//! a standstill that is shorter costs time and no request.
//!
//! NOT modelled: stickiness, agent checks, `on-error`, `observe`, `retry-on`, slow start,
//! server weights, the second connection of a check through a name server, HAProxy processes that
//! reload.

mod check;
mod gray;
mod pool;
mod servers;
mod sessions;

use super::pool::Pool;
use super::{About, Protocol, ProtocolContext, Resolver, names};
use crate::automaton::{
    Automaton, Command, Counters, Delay, Nanos, Node, NodeSet, Reason, Registry, SetId, Step,
    Timer, TimerClass, Timers,
};
use crate::protocol::pair_timers::PairTimers;
use crate::scenario::error::Result;
use crate::world::WorldSignals;
use crate::world::process::ProcessSignals;
use crate::world::sets::first_listed;
use crate::world::sets::positions_of;
use check::Checks;
use gray::Impaired;
use quorate_core::{signals, variables};
use servers::{ServerStates, Servers};
use sessions::Sessions;

/// Balancers in front of the same servers.
pub struct Haproxy<const W: usize> {
    name: String,
    servers: Vec<Node>,
    all_servers: NodeSet<W>,
    /// The index of each node in `servers`.
    position: Vec<usize>,
    /// Servers that get requests only if no other is UP: the first alone, or all.
    backups: NodeSet<W>,
    all_backups: bool,
    behind: Servers<W>,
    checks: Checks,
    sessions: Sessions,
    redispatch: bool,
    /// Whether a hash sends every retry to the same server until that is marked down.
    rehashes: bool,
    /// See [`Forwarding::bypassed`](super::pool::Forwarding).
    bypassed: SetId,
    /// The servers under maintenance.
    disabled: SetId,
    retries: u64,
    connect_timeout: Nanos,
    /// Whether a server that fails at once gets every request, as with `leastconn`.
    errors_attract: bool,
    /// Whether a hung server fills up and gets no more requests.
    hung_fills_up: bool,
    /// How long a request waits where all are full, and a timer for each balancer.
    queue: Option<(Nanos, Timers)>,
    world: WorldSignals,
    process: ProcessSignals,
    /// One for each balancer. A parameter `view` is an index into this list.
    views: Vec<View>,
    signals: Signals,
    /// By balancer and server, in rows.
    health: Counters,
    /// How many retransmissions a stalled connection has behind it, `ANSWER` or `LOST`.
    stage: Counters,
    check_timers: PairTimers,
    session_timers: Option<PairTimers>,
    impaired: Option<Impaired<W>>,
    /// The balancers that refuse new connections, if any can.
    refusing: Option<SetId>,
}

signals! {
    /// The signals that scenarios can use.
    struct Signals {
        /// Servers that a working load balancer considers UP and sends requests to.
        pool,
        /// Servers in the pool on which requests fail. The fraction of requests that fail is
        /// `count(NAME.failing) / count(NAME.pool)`.
        failing,
        /// Servers in the pool on which requests are delayed by `timeout.connect` or by retries.
        slow,
        /// Servers with persistent client connections, if `sessions = true`.
        sessions,
        /// Servers that hold persistent connections but do not respond to them correctly.
        stuck,
        /// Nodes on which HAProxy is working.
        balancers,
        /// Load balancers with at least one server that responds correctly.
        serving,
    }
}

/// The user documentation of this protocol.
pub const ABOUT: About = About {
    system: "HAProxy",
    version: "2.6.12",
    models: "health checks, retries, redispatch, queues, black holes, backup servers, persistent \
             connections, packet loss and delay, refused connections",
    leaves_out: "stickiness, slow start, weights",
    evidence: "lab",
    faults: "`kill`, `stop` and `freeze` of `process`, and any fault that changes `check.ok`; \
             `cut` and `partition` between load balancers and servers.",
    signals: &[("NAME", Signals::MEANINGS)],
    actions: &[
        (
            "disable",
            "Sends no new connections to the named servers, unless no other is UP.",
        ),
        (
            "enable",
            "Ends that for the named servers, or by default for all.",
        ),
    ],
};

const ACTIONS: [&str; 2] = names(ABOUT.actions);

/// The `balance` algorithms, and whether each sends the first retry to another server.
const BALANCES: [(&str, bool); 6] = [
    ("roundrobin", true),
    ("static-rr", true),
    ("random", true),
    ("leastconn", true),
    ("source", false),
    ("first", true),
];

variables! {
    /// What one balancer knows.
    struct View(node: Node) {
        /// Not empty where there is a process with a belief.
        alive: SetId,
        /// Not empty where it worked last time.
        works: SetId,
        /// Servers that it has marked UP.
        believed: SetId,
        /// Servers that get its new connections, and those whose connections it leaves open.
        used: SetId,
        kept: SetId,
        /// Servers whose check is under way without an answer.
        stalled: SetId,
        /// From here to `open`: the fields of `ServerStates` at the last reaction.
        answers: SetId,
        vanished: SetId,
        mute: SetId,
        good: SetId,
        silent: SetId,
        open: SetId,
        /// Servers with connections that clients keep.
        held: SetId,
        /// Not empty where requests have waited for too long in the queue.
        expired: SetId = "tired",
    }
}

impl<const W: usize> Haproxy<W> {
    /// Reads the parameters, and registers signals, variables and timers.
    pub fn new(ctx: &ProtocolContext<'_>, registry: &mut Registry<W>) -> Result<Self> {
        let params = ctx.parameters;
        let name = ctx.name;
        let members = ctx.members();
        let all_servers = ctx.fixed_nodes("servers", registry)?;
        let servers: Vec<Node> = all_servers.iter().collect();
        let position = positions_of(&servers, registry.nodes());
        let checks = Checks::read(ctx)?;
        let retries_elsewhere = params.word("balance", &BALANCES)?;
        let redispatches_hashes =
            params.word("redispatch_first", &[("roundrobin", false), ("any", true)])?;
        let backups = ctx.nodes_or("backup", NodeSet::EMPTY, registry)? & all_servers;
        let busy = params.flag("requests.busy")?;
        let errors_attract = busy && params.text("balance")? == "leastconn";
        let maxconn = params.integer("maxconn", 0, i64::from(u32::MAX))?;
        let sessions = Sessions::read(ctx)?;
        let retries = params.integer("retries", 0, 1000)?;
        let redispatch = params.flag("redispatch")? && retries > 0;
        let rehashes = redispatch && !retries_elsewhere && !redispatches_hashes;
        let connect_timeout = params.positive_duration("timeout.connect")?;
        let process = ctx.process("process")?;
        let signals = Signals::register(name, members, registry);
        for id in [
            signals.pool,
            signals.failing,
            signals.slow,
            signals.sessions,
            signals.stuck,
        ] {
            registry.set_domain(id, all_servers);
        }
        let views: Vec<View> = ctx
            .nodes
            .iter()
            .map(|node| {
                let balancer = format!("{name}.{}", registry.node_name(*node));
                View::register(&balancer, *node, registry)
            })
            .collect();
        let pairs = views.len() * servers.len();
        let mut timers =
            |purpose| PairTimers::register(name, purpose, &ctx.nodes, &servers, registry);
        let check_timers = timers("check_by");
        let session_timers = sessions.followed.then(|| timers("session_by"));
        let hung_fills_up = busy && maxconn > 0;
        let queue_timeout = match params.text_if_any("timeout.queue") {
            Some("") => connect_timeout,
            _ => params.positive_duration("timeout.queue")?,
        };
        let purpose = format!("{name}.queue");
        let queue = hung_fills_up.then(|| {
            let timers = registry.timers_per_node(&purpose, TimerClass::Reaction);
            (queue_timeout, timers)
        });
        Ok(Haproxy {
            impaired: Impaired::new(ctx, &servers, checks.inter.seconds(), registry),
            refusing: registry.gray.refusing(process.works),
            name: name.to_owned(),
            servers,
            all_servers,
            position,
            backups,
            all_backups: params.flag("allbackups")?,
            behind: Servers::read(ctx, all_servers, registry)?,
            checks,
            sessions,
            redispatch: redispatch && !rehashes,
            rehashes,
            bypassed: registry.private_set(&format!("{name}.bypassed")),
            disabled: registry.private_set(&format!("{name}.disabled")),
            retries: retries as u64,
            connect_timeout,
            errors_attract,
            hung_fills_up: errors_attract || hung_fills_up,
            queue,
            world: ctx.signals,
            process,
            views,
            signals,
            health: registry.counters(pairs),
            stage: registry.counters(pairs),
            check_timers,
            session_timers,
        })
    }

    fn pair(&self, view: usize, server: Node) -> usize {
        view * self.servers.len() + self.position[server.index()]
    }

    fn timer(&self, pair: usize) -> Timer {
        self.check_timers.nth(pair)
    }

    fn session_timer(&self, pair: usize) -> Option<Timer> {
        self.session_timers.map(|timers| timers.nth(pair))
    }

    /// The servers believed UP that are not under maintenance. An operator disables no server
    /// without another one to take its requests.
    fn enabled(&self, believed: NodeSet<W>, step: &Step<'_, W>) -> NodeSet<W> {
        let enabled = believed - step.get(self.disabled);
        enabled.or(believed)
    }

    /// The servers that get requests, out of those believed UP.
    fn used(&self, believed: NodeSet<W>) -> NodeSet<W> {
        let active = believed - self.backups;
        if !active.is_empty() {
            active
        } else if self.all_backups {
            believed
        } else {
            first_listed(&self.servers, believed, 1)
        }
    }

    /// The `used` servers that get new requests while the others have connections open.
    fn under_load(&self, used: NodeSet<W>, actual: ServerStates<W>) -> NodeSet<W> {
        let failing_fast = (used & actual.open) - actual.good - actual.silent;
        let answering = used - actual.silent;
        if self.errors_attract && !failing_fast.is_empty() {
            failing_fast
        } else if self.hung_fills_up && !answering.is_empty() {
            answering
        } else {
            used
        }
    }

    /// Whether new requests wait in the queue without timing out. Queued requests are answered when
    /// the servers resume, so the first `timeout.queue` of a stall loses none.
    fn update_queue(&self, view: usize, all_hang: bool, step: &mut Step<'_, W>) -> bool {
        let Some((queue_timeout, timers)) = self.queue else {
            return false;
        };
        let View { node, expired, .. } = self.views[view];
        let timer = timers.at(node);
        if !all_hang {
            step.cancel(timer);
            step.put(expired, NodeSet::EMPTY);
        } else if step.get(expired).is_empty() && !step.is_armed(timer) {
            step.arm(timer, Delay::Fixed(queue_timeout));
        }
        all_hang && step.get(expired).is_empty()
    }

    fn works(&self, view: usize, step: &Step<'_, W>) -> bool {
        step.has(self.process.works, self.views[view].node)
    }

    fn seen(&self, view: usize, step: &Step<'_, W>) -> ServerStates<W> {
        let view = &self.views[view];
        ServerStates {
            answers: step.get(view.answers),
            vanished: step.get(view.vanished),
            mute: step.get(view.mute),
            good: step.get(view.good),
            silent: step.get(view.silent),
            open: step.get(view.open),
        }
    }

    fn remember(&self, view: usize, actual: ServerStates<W>, step: &mut Step<'_, W>) {
        let view = &self.views[view];
        step.put(view.answers, actual.answers);
        step.put(view.vanished, actual.vanished);
        step.put(view.mute, actual.mute);
        step.put(view.good, actual.good);
        step.put(view.silent, actual.silent);
        step.put(view.open, actual.open);
    }

    /// Balancers that have run for a long time believe what is true.
    fn initialise(&self, step: &mut Step<'_, W>) {
        for view in 0..self.views.len() {
            let actual = self.actual(view, step);
            self.remember(view, actual, step);
            let works = self.works(view, step);
            let balancer = &self.views[view];
            let node = NodeSet::single(balancer.node);
            let alive = node.when(works);
            step.put(balancer.alive, alive);
            step.put(balancer.works, alive);
            step.put(balancer.believed, actual.answers.when(works));
            for server in actual.answers {
                step.set_count(
                    self.health.nth(self.pair(view, server)),
                    self.checks.max_health(),
                );
            }
            for server in self.all_servers - actual.answers {
                step.set_count(self.health.nth(self.pair(view, server)), 0);
            }
        }
    }

    /// A balancer may have started, ended, frozen or woken up.
    fn follow_process(&self, view: usize, step: &mut Step<'_, W>) {
        let balancer = &self.views[view];
        let alive = !step.get(balancer.alive).is_empty();
        let worked = !step.get(balancer.works).is_empty();
        let works = self.works(view, step);
        if alive && !step.has(self.process.present, balancer.node) {
            self.forget(view, step);
        } else if works && !alive {
            self.start(view, step);
        } else if works && !worked {
            // Woken up: what its checks waited for has an answer or timed out.
            let actual = self.actual(view, step);
            step.put(balancer.stalled, NodeSet::EMPTY);
            for server in self.all_servers {
                self.watch(view, server, actual, step);
            }
        }
        step.put(balancer.works, NodeSet::single(balancer.node).when(works));
    }

    fn forget(&self, view: usize, step: &mut Step<'_, W>) {
        let balancer = &self.views[view];
        for id in [
            balancer.alive,
            balancer.believed,
            balancer.used,
            balancer.kept,
            balancer.stalled,
            balancer.held,
            balancer.expired,
        ] {
            step.put(id, NodeSet::EMPTY);
        }
        if let Some((_, timers)) = self.queue {
            step.cancel(timers.at(balancer.node));
        }
        for server in self.all_servers {
            let pair = self.pair(view, server);
            step.cancel(self.timer(pair));
            if let Some(session) = self.session_timer(pair) {
                step.cancel(session);
            }
        }
    }

    /// Every server counts as UP, but falls at its first failure, unless `init-state` says otherwise.
    fn start(&self, view: usize, step: &mut Step<'_, W>) {
        let balancer = &self.views[view];
        step.put(balancer.alive, NodeSet::single(balancer.node));
        let trusted = self.checks.first >= self.checks.rise;
        step.put(balancer.believed, self.all_servers.when(trusted));
        step.put(balancer.stalled, NodeSet::EMPTY);
        for (index, server) in self.servers.iter().enumerate() {
            let pair = self.pair(view, *server);
            step.set_count(self.health.nth(pair), self.checks.first);
            let spacing = self.checks.inter.0 / self.servers.len() as u64;
            step.arm(
                self.timer(pair),
                Delay::Fixed(Nanos(spacing).times(index as u64)),
            );
        }
    }

    fn publish(&self, step: &mut Step<'_, W>) {
        let (mut pool, mut failing, mut slow) = (NodeSet::EMPTY, NodeSet::EMPTY, NodeSet::EMPTY);
        let (mut balancers, mut serving) = (NodeSet::EMPTY, NodeSet::EMPTY);
        let mut receiving = NodeSet::EMPTY;
        let (mut sessions, mut stuck) = (NodeSet::EMPTY, NodeSet::EMPTY);
        for (view, balancer) in self.views.iter().enumerate() {
            if !self.works(view, step) {
                continue;
            }
            let actual = self.seen(view, step);
            let believed = step.get(balancer.believed);
            let used = self.under_load(self.used(self.enabled(believed, step)), actual);
            // Redispatch moves requests from closed ports to open ones.
            receiving |= if self.redispatch && used.intersects(actual.open) {
                used & actual.open
            } else {
                used
            };
            step.put(balancer.used, used);
            step.put(balancer.kept, self.kept(believed, used));
            balancers.insert(balancer.node);
            pool |= used;
            let answered = used.intersects(actual.good);
            let refuses = |set| step.has(set, balancer.node);
            if answered && !self.refusing.is_some_and(refuses) {
                serving.insert(balancer.node);
            }
            let all_hang = !used.is_empty() && (used - actual.silent).is_empty();
            if self.update_queue(view, all_hang, step) {
                slow |= used;
            } else if self.redispatch && answered {
                // Only failed connections are retried; a black hole costs `timeout.connect` first.
                failing |= (used & actual.open) - actual.good;
                slow |= (used & actual.vanished) - actual.open;
            } else {
                failing |= used - actual.good;
            }
            self.follow_sessions(view, used, actual, step);
            let held = step.get(balancer.held);
            sessions |= held;
            stuck |= held - actual.good - self.behind.only_refusing(actual, step);
        }
        for (id, value) in [
            (self.signals.pool, pool),
            (self.bypassed, pool - receiving),
            (self.signals.failing, failing),
            (self.signals.slow, slow - failing),
            (self.signals.balancers, balancers),
            (self.signals.serving, serving),
            (self.signals.sessions, sessions),
            (self.signals.stuck, stuck),
        ] {
            step.put(id, value);
        }
        self.await_lost_checks(step);
    }
}

impl<const W: usize> Protocol<W> for Haproxy<W> {
    fn link(&mut self, resolve: &Resolver<'_, W>) -> Result<()> {
        self.behind.link(resolve)
    }

    fn pools(&self) -> Vec<Pool<W>> {
        vec![self.pool()]
    }
}

impl<const W: usize> Automaton<W> for Haproxy<W> {
    fn name(&self) -> &str {
        &self.name
    }

    fn reads(&self) -> Vec<SetId> {
        let mut reads = vec![self.process.works, self.process.present, self.world.running];
        reads.extend(self.views.iter().map(|view| self.world.reach.at(view.node)));
        self.behind.signals(&mut reads);
        reads.extend(self.refusing);
        reads.extend(self.impaired.iter().flat_map(|net| net.reads(&self.views)));
        reads
    }

    fn begin(&self, step: &mut Step<'_, W>) {
        self.initialise(step);
        self.publish(step);
    }

    // The inputs of the checks may still be initialising.
    fn begin_again(&self, step: &mut Step<'_, W>) {
        self.begin(step);
    }

    /// Why no balancer has anybody to send requests to.
    fn reasons(&self, step: &Step<'_, W>) -> Vec<Reason<'_, W>> {
        let views = (0..self.views.len()).filter(|view| self.works(*view, step));
        let views: Vec<usize> = views.collect();
        let answered = |view: &usize| !self.actual(*view, step).answers.is_empty();
        if views.is_empty() || views.iter().any(answered) {
            return Vec::new();
        }
        vec![
            Reason::keyed("haproxy.no_healthy_server", self.all_servers)
                .with([self.servers.len()])
                .follows(),
        ]
    }

    fn react(&self, step: &mut Step<'_, W>) {
        // Gray failures can change without a change of `ServerStates`.
        let mut changed =
            self.impaired.is_some() || self.refusing.or(self.behind.refusing).is_some();
        for (view, balancer) in self.views.iter().enumerate() {
            let worked = !step.get(balancer.works).is_empty();
            let ended = !step.get(balancer.alive).is_empty()
                && !step.has(self.process.present, balancer.node);
            let (before, now) = (self.seen(view, step), self.actual(view, step));
            if worked == self.works(view, step) && !ended && before == now {
                continue;
            }
            changed = true;
            self.remember(view, now, step);
            self.follow_process(view, step);
            if self.works(view, step) {
                let same = (before.answers & now.answers)
                    | (before.vanished & now.vanished)
                    | (before.mute & now.mute);
                for server in self.all_servers - same {
                    self.watch(view, server, before, step);
                }
            }
        }
        if changed {
            self.publish(step);
        }
    }

    fn fire(&self, timer: Timer, step: &mut Step<'_, W>) {
        if let Some(node) = self.queue.and_then(|(_, timers)| timers.node(timer)) {
            for view in self.views.iter().filter(|view| view.node == node) {
                step.insert(view.expired, node);
            }
            return self.publish(step);
        }
        if let Some((view, server)) = self.lost_check(timer) {
            return self.lose_check(view, server, step);
        }
        if let Some((view, server)) = self.check_timers.ends(timer) {
            self.check(view, self.servers[server], step);
            self.publish(step);
        } else if let Some((view, server)) = self.session_timers.and_then(|row| row.ends(timer)) {
            self.sessions_time_out(view, self.servers[server], step);
            self.publish(step);
        }
    }

    fn hears(&self, command: &Command<W>) -> bool {
        command.action_for(&self.name).is_some()
    }

    fn obey(&self, command: &Command<W>, step: &mut Step<'_, W>) {
        let disabled = step.get(self.disabled);
        match command.action_for(&self.name) {
            Some(("disable", nodes)) => step.put_private(self.disabled, disabled | nodes),
            Some(("enable", nodes)) => {
                step.put_private(self.disabled, (disabled - nodes).when(!nodes.is_empty()))
            }
            _ => return,
        }
        self.publish(step);
    }

    fn actions(&self) -> &[&'static str] {
        &ACTIONS
    }
}
