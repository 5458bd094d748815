//! Clients and proxies that have to find a database's primary: a list of hosts in libpq, PgBouncer,
//! MySQL Router, ProxySQL.
//!
//! # Specification
//!
//! Sources: those of each preset in `models/router/parameters.toml`. Measured, in a few trials each: libpq 15 with
//! a server process that hangs, and PgBouncer 1.18 in front of a virtual IP.
//!
//! A router keeps its server while that is in `primary` and answers. A server can stop answering in
//! three ways:
//!
//! | the server | what ends the wait |
//! | --- | --- |
//! | closes the connection: a crash of the process, or a graceful shutdown | nothing is waited for |
//! | acknowledges nothing: the node is off or hangs, or the path is cut | `tcp_user_timeout`, by default a quarter of an hour of retransmissions; `query_timeout`; a monitor |
//! | hangs as a process, while its kernel acknowledges everything | `query_timeout`; a monitor. No TCP timeout or keepalive helps |
//!
//! `silent_timeout` is a timeout of the application for both kinds of silence, and replaces the
//! kernel's default. A monitor derives it from `failed_checks`.
//!
//! A connection without acknowledgements resumes, or is reset, at its next retransmission after the
//! server is back (`connection.rs`). So is one to a `virtual_ip` that another primary has taken over, and the
//! router then connects at once. Connections to `hosts` or a `dns` name stay with the old address.
//!
//! A router searches once in `retry`, without ever giving up, and takes the first of `servers` that is
//! a primary, new or old. With `every_primary` it uses all of them. Without a monitor, each unresponsive
//! host ahead of the primary costs `connect_timeout`; libpq without one waits for ever for a hung
//! process. A router that `monitors` leaves an unresponsive server as soon as it sees another primary.
//! MySQL Router asks the last primary first, twice in each refresh, so an unresponsive one slows down
//! every refresh (`serial_attempts`).
//!
//! A router without a monitor keeps a server that refuses new connections, but cannot return to it.
//!
//! A demand on `target` loses the requests that routers still send to an unresponsive server.
//!
//! # Not modelled
//!
//! Pools whose connections notice one by one, idle connections and their keepalives, queries that wait
//! in the router (a `timeout` of the service's demand does that), reads on replicas (a second router
//! whose `primary` is `NAME.readable`).

mod settings;

use super::connection::Retransmissions;
use super::daemons::Daemons;
use super::optional_set::OptionalSet;
use super::pool::{Forwarding, Members, Pool, Route};
use super::refusals::Refusals;
use super::{About, Protocol, ProtocolContext, Resolver};
use crate::automaton::evaluate::Set;
use crate::automaton::narration::{Narrator, Remark};
use crate::automaton::{
    Automaton, Command, Delay, Node, NodeSet, Reason, Registry, SetId, Sets, State, Step, Timer,
    Waits,
};
use crate::scenario::error::Result;
use crate::world::process::ProcessSignals;
use quorate_core::{signals, variables};
use settings::{Endpoint, Settings};

/// The routers of one database.
pub struct Router<const W: usize> {
    name: String,
    members: NodeSet<W>,
    /// Where a router runs.
    works: SetId,
    process: Option<ProcessSignals>,
    servers: Daemons<W>,
    refusals: Refusals,
    primary: OptionalSet<W>,
    settings: Settings,
    retransmissions: Retransmissions,
    signals: Signals,
    vars: Variables,
}

signals! {
    /// The signals that scenarios can use.
    struct Signals {
        /// Servers that receive writes from a router that clients can reach. In a service, use
        /// `any(NAME.target & db.writable)`.
        target,
        /// Routers that have a server to send writes to.
        connected,
        /// Routers that get a response from any server, primary or not.
        serving,
        /// Routers that are waiting for an unresponsive server.
        hanging,
    }
}

/// The user documentation of this protocol.
pub const ABOUT: About = About {
    system: "Clients and proxies that route to a primary",
    version: "",
    models: "connections to a failed server or a hung process, TCP retransmissions, host lists, virtual IPs, DNS names, monitors, retries, split brain",
    leaves_out: "individual connections of a pool, idle connections, queued queries",
    evidence: "source code, default configuration files and a few trials",
    faults: "`kill`, `stop` and `freeze` of `process` and `server_process`; `cut`, `partition` \
             and node failure.",
    signals: &[("NAME", Signals::MEANINGS)],
    actions: &[],
};

variables! {
    struct Variables {
        /// For each router: the servers that it has connections to.
        servers: Sets,
        /// The subset of `servers` that has not acknowledged the router's data.
        unacknowledged: Sets,
        silent_timeout: Waits,
        query_timeout: Waits,
        tcp_user_timeout: Waits,
        connect: Waits,
    }
}

impl<const W: usize> Router<W> {
    /// Reads the parameters and registers what the instance needs.
    pub fn new(ctx: &ProtocolContext<'_>, registry: &mut Registry<W>) -> Result<Self> {
        let (name, members) = (ctx.name, ctx.members());
        let mut servers = Daemons::of(ctx, "server_process")?;
        servers.members = ctx.nodes_or(
            "servers",
            registry.set_info(servers.process.works).domain,
            registry,
        )?;
        let signals = Signals::register(name, members, registry);
        registry.set_domain(signals.target, servers.members);
        let process = ctx.process_if_any("process")?;
        Ok(Router {
            name: name.to_owned(),
            members,
            works: process.map_or(ctx.signals.running, |process| process.works),
            process,
            servers,
            refusals: Refusals::of(ctx, &servers, registry),
            primary: OptionalSet::required(
                ctx,
                "primary",
                "say which servers look like a primary: primary = \"db.primary\"",
            )?,
            settings: Settings::read(ctx, registry)?,
            retransmissions: Retransmissions::new(name, registry),
            signals,
            vars: Variables::register(name, registry),
        })
    }

    /// The servers that answer a router, on an open connection or a new one.
    fn answering(&self, router: Node, step: &Step<'_, W>) -> NodeSet<W> {
        let closed = self.refusals.nodes(step) - step.get(self.vars.servers.at(router));
        self.servers.answering(router, step) - closed
    }

    /// The primaries that answer a router.
    fn primaries(&self, router: Node, step: &Step<'_, W>) -> NodeSet<W> {
        self.primary.value(step) & self.answering(router, step)
    }

    /// The servers that acknowledge nothing, unless they were heard to close their connections.
    fn dead(&self, router: Node, step: &Step<'_, W>) -> NodeSet<W> {
        let (servers, reach) = (&self.servers, self.servers.reach(router, step));
        servers.members - (reach & (step.get(servers.world.running) | servers.stopped(step)))
    }

    fn unacknowledged(&self, router: Node, step: &Step<'_, W>) -> NodeSet<W> {
        step.get(self.vars.unacknowledged.at(router))
    }

    /// Whether the next retransmission of a router will be answered.
    fn is_recovering(&self, router: Node, step: &Step<'_, W>) -> bool {
        let stalled = self.unacknowledged(router, step);
        !stalled.is_subset(self.dead(router, step))
            || !stalled.is_empty() && self.has_moved(router, step)
    }

    /// The servers whose process hangs while their kernel answers.
    fn hung(&self, router: Node, step: &Step<'_, W>) -> NodeSet<W> {
        let servers = &self.servers;
        let reachable = servers.reach(router, step) & step.get(servers.world.running);
        servers.members & reachable & step.get(servers.process.frozen)
    }

    /// The unresponsive servers that a router tries before the first of `wanted`.
    fn ahead(&self, router: Node, wanted: NodeSet<W>, step: &Step<'_, W>) -> NodeSet<W> {
        let silent = self.servers.silent(router, step);
        silent.filter(|server| Some(server) < wanted.first())
    }

    /// Whether every search ends at a hung server, for lack of a timeout.
    fn is_blocked(&self, router: Node, step: &Step<'_, W>) -> bool {
        self.settings.walks_list()
            && self.settings.connect_to_hung.is_none()
            && self
                .ahead(router, self.primaries(router, step), step)
                .intersects(self.hung(router, step))
    }

    /// The time until a router has found the primary.
    fn search(&self, router: Node, step: &Step<'_, W>) -> Delay {
        let settings = &self.settings;
        let attempts = |count: usize| settings.connect_to_dead.times(count as u64);
        if settings.walks_list() {
            let ahead = self.ahead(router, self.primaries(router, step), step);
            return Delay::after(attempts(ahead.len()), settings.retry);
        }
        let last = step.get(self.vars.servers.at(router)) & self.servers.silent(router, step);
        let ahead = last | self.ahead(router, self.servers.answering(router, step), step);
        let serial = settings.serial_attempts * u64::from(settings.monitors);
        Delay::phase(settings.retry + attempts(ahead.len()).times(serial))
    }

    fn connect(&self, router: Node, step: &mut Step<'_, W>) {
        let limit = if self.settings.every_primary {
            usize::MAX
        } else {
            1
        };
        step.put(
            self.vars.servers.at(router),
            self.primaries(router, step).at_most(limit),
        );
    }

    /// Whether a primary other than its servers has taken over the address that a router uses.
    fn has_moved(&self, router: Node, step: &Step<'_, W>) -> bool {
        let (kept, primaries) = (
            step.get(self.vars.servers.at(router)),
            self.primaries(router, step),
        );
        self.settings.endpoint == Endpoint::VirtualIp
            && !primaries.is_empty()
            && !primaries.intersects(kept)
    }

    /// Drops the connections that were closed. Returns the servers that do not acknowledge, and
    /// those whose process hangs.
    fn update_connections(&self, router: Node, step: &mut Step<'_, W>) -> [NodeSet<W>; 2] {
        let id = self.vars.servers.at(router);
        let kept = step.get(id).when(step.has(self.works, router));
        let stalled = kept & (self.dead(router, step) | self.unacknowledged(router, step));
        let hung = kept & self.hung(router, step);
        step.put(id, stalled | hung | (kept & self.primaries(router, step)));
        // A monitor opens new connections, and does not wait for a retransmission.
        let retransmitted = stalled.when(!self.settings.monitors);
        step.put(self.vars.unacknowledged.at(router), retransmitted);
        [stalled, hung]
    }

    fn settle(&self, step: &mut Step<'_, W>) {
        let (settings, vars) = (&self.settings, &self.vars);
        let [mut target, mut connected, mut hanging, mut searching] = [NodeSet::EMPTY; 4];
        let [mut waiting, mut stalling] = [NodeSet::EMPTY; 2];
        for router in self.members {
            let [stalled, hung] = self.update_connections(router, step);
            let (kept, this) = (step.get(vars.servers.at(router)), NodeSet::single(router));
            let primaries = self
                .primaries(router, step)
                .when(step.has(self.works, router));
            let usable = kept - stalled - hung;
            target |= usable.when(step.has(self.servers.world.clients, router));
            connected |= this.when(!usable.is_empty());
            waiting |= this.when(usable != kept);
            stalling |= this.when(!stalled.is_empty());
            let searches =
                kept.is_empty() || settings.every_primary || settings.monitors && usable.is_empty();
            if searches && !primaries.is_subset(kept) {
                if self.is_blocked(router, step) {
                    hanging |= this
                } else {
                    searching |= this
                }
            }
        }
        let search = |router, step: &Step<'_, W>| self.search(router, step);
        vars.connect.keep_each(searching, &search, step);
        if !settings.monitors {
            self.retransmissions.keep(stalling, step);
        }
        for (timers, routers, delay) in [
            (vars.silent_timeout, waiting, settings.silent_timeout),
            (vars.query_timeout, waiting, settings.query_timeout),
            (vars.tcp_user_timeout, stalling, settings.tcp_timeout),
        ] {
            if let Some(delay) = delay {
                timers.keep(routers, delay, step);
            }
        }
        step.put(self.signals.target, target);
        step.put(
            self.signals.serving,
            (self.members & step.get(self.works))
                .filter(|router| !self.answering(router, step).is_empty()),
        );
        step.put(self.signals.connected, connected);
        step.put(self.signals.hanging, hanging | waiting);
    }

    /// Why a router does not use the primary that it could reach.
    fn obstacle(&self, router: Node, step: &Step<'_, W>) -> &'static str {
        let settings = &self.settings;
        if step.get(self.vars.servers.at(router)).is_empty() {
            "router.connecting_to_hung_server"
        } else if self.is_recovering(router, step) {
            "router.waiting_for_retransmission"
        } else if settings.query_timeout.is_some() {
            "router.waiting_for_query_timeout"
        } else if settings.silent_timeout.is_some() {
            "router.waiting_for_old_primary"
        } else if self.unacknowledged(router, step).is_empty() {
            "router.waiting_for_hung_server"
        } else {
            "router.waiting_for_tcp"
        }
    }
}

impl<const W: usize> Protocol<W> for Router<W> {
    fn link(&mut self, resolve: &Resolver<'_, W>) -> Result<()> {
        self.primary.link(resolve)
    }

    fn pools(&self) -> Vec<Pool<W>> {
        let signals = &self.signals;
        let route = |router| {
            let kept = Set::Signal(self.vars.servers.at(router));
            let target = Set::Signal(signals.target);
            Route {
                balancer: router,
                works: Set::Signal(self.servers.world.clients),
                used: kept.clone(),
                failing: Set::Without(Box::new(kept.clone()), Box::new(target)),
                late: None,
                unusable: Set::Signal(self.vars.unacknowledged.at(router)),
                kept,
            }
        };
        vec![Pool {
            signal: signals.target,
            members: Members::Servers {
                routes: self.members.iter().map(route).collect(),
                entrances: vec![signals.connected, signals.serving],
                forwarding: Forwarding {
                    name: self.name.clone(),
                    process: self.process,
                    ..Forwarding::default()
                },
            },
        }]
    }
}

impl<const W: usize> Narrator<W> for Router<W> {
    fn routing(&self, primaries: NodeSet<W>, state: &State<W>) -> Option<Remark<'_, W>> {
        let targets = state.set(self.signals.target);
        // It may be the router of another database, or one for reads.
        if self.primary.in_state(state) != primaries || targets.is_empty() {
            return None;
        }
        let code = match (self.settings.every_primary, targets.len()) {
            // Its monitor is about to find the other one.
            (true, 1) => return None,
            (false, 1) => "router-writes-to-one-primary",
            (true, _) => "router-writes-to-every-primary",
            (false, _) => "routers-disagree",
        };
        Some(Remark::new(code, targets))
    }
}

impl<const W: usize> Automaton<W> for Router<W> {
    fn name(&self) -> &str {
        &self.name
    }

    fn narrator(&self) -> Option<&dyn Narrator<W>> {
        Some(self)
    }

    fn reads(&self) -> Vec<SetId> {
        let (mut reads, world) = (self.servers.reads(), &self.servers.world);
        reads.extend([self.works, world.clients]);
        reads.extend(world.reach.of(self.members));
        reads.extend(self.refusals.0);
        self.primary.signals(&mut reads);
        reads
    }

    fn begin(&self, step: &mut Step<'_, W>) {
        for router in self.members {
            self.connect(router, step);
        }
        self.settle(step);
    }

    fn begin_again(&self, step: &mut Step<'_, W>) {
        self.begin(step);
    }

    fn react(&self, step: &mut Step<'_, W>) {
        self.settle(step);
    }

    fn fire(&self, timer: Timer, step: &mut Step<'_, W>) {
        let vars = &self.vars;
        if let Some(node) = vars.connect.over(timer, step) {
            self.connect(node, step);
        } else if let Some(node) = self.retransmissions.fire(timer, step) {
            if self.has_moved(node, step) {
                self.connect(node, step);
            }
            step.retain(vars.unacknowledged.at(node), self.dead(node, step));
        } else if let Some(node) = vars.tcp_user_timeout.over(timer, step) {
            let stalled = self.dead(node, step) | self.unacknowledged(node, step);
            step.remove_all(vars.servers.at(node), stalled);
        } else if let Some(node) = vars
            .silent_timeout
            .over(timer, step)
            .or_else(|| vars.query_timeout.over(timer, step))
        {
            let usable = self.primaries(node, step) - self.unacknowledged(node, step);
            step.retain(vars.servers.at(node), usable);
        }
        self.settle(step);
    }

    fn reasons(&self, step: &Step<'_, W>) -> Vec<Reason<'_, W>> {
        let running = step.get(self.works) & self.members;
        let seeing = running.filter(|router| !self.primaries(router, step).is_empty());
        if seeing.is_empty() && !running.is_empty() {
            let reason = Reason::keyed("router.no_primary", running);
            return vec![reason.with([self.servers.members.len()]).follows()];
        }
        let mut reasons = Vec::new();
        let mut stuck = (seeing & step.get(self.signals.hanging)).when(!self.settings.monitors);
        while let Some(first) = stuck.first() {
            let key = self.obstacle(first, step);
            let affected = stuck.filter(|router| self.obstacle(router, step) == key);
            reasons.push(Reason::keyed(key, affected));
            stuck -= affected;
        }
        reasons
    }

    fn hears(&self, _: &Command<W>) -> bool {
        false
    }
}
