//! CloudNativePG: instances that depend on the API server, whether or not the operator runs.
//!
//! An instance starts only if it reaches an API server, and as the primary if the Cluster still names
//! it (C `verifyPgDataCoherenceForPrimary`). The operator fails over only from a pod that is neither
//! Ready nor reachable (C `evaluatePodReadinessGuards`).
//!
//! Without an API server the primary's liveness probe fails as soon as *one* instance does not answer
//! (C `ensureInstancesAreReachable`). After `isolation_timeout` the kubelet begins a smart shutdown, in
//! which open sessions commit for `smart_shutdown_timeout` (C `TryShuttingDownSmartFast`).
//!
//! `failover_quorum` allows a failover only if the ready replicas and the number that a commit waits
//! for exceed the listed standbys (C `evaluateQuorumCheckWithStatus`). With `data_durability =
//! "preferred"` the operator lists ready replicas only, and lowers that number to theirs.

use super::FailoverManager;
use super::settings::Restart;
use crate::automaton::{Delay, Nanos, Node, NodeSet, Reason, Registry, SetId, Step, Timer, Waits};
use crate::protocol::ProtocolContext;
use crate::protocol::optional_set::OptionalSet;
use crate::protocol::streaming::Quorum;
use crate::scenario::error::Result;
use quorate_core::variables;

pub(super) struct ApiServer<const W: usize> {
    pub nodes: OptionalSet<W>,
    smart_shutdown: Nanos,
    /// How many replicas must confirm a commit; 0 leaves it to `synchronous_standby_names`.
    number: usize,
    is_preferred: bool,
    failover_quorum: bool,
    vars: Variables,
}

variables! {
    struct Variables {
        /// The nodes of the managers at the start, which stand for the control plane by default.
        hosts: SetId,
        /// Instances that have ended and have not read the Cluster since.
        starting: SetId,
        /// Replicas that the operator has taken off the list of synchronous standbys.
        unlisted: SetId,
        smart_shutdown: Waits,
        standby_list: Waits,
    }
}

impl<const W: usize> ApiServer<W> {
    pub fn read(ctx: &ProtocolContext<'_>, registry: &mut Registry<W>) -> Result<Option<Self>> {
        let params = ctx.parameters;
        let nodes = OptionalSet::read(ctx, "api_server", NodeSet::EMPTY)?;
        let timeout = params.duration("smart_shutdown_timeout")?;
        let smart_shutdown = timeout.times(u64::from(params.flag("open_sessions")?));
        let number = params.integer("synchronous_number", 0, 1024)? as usize;
        let durability = [("required", false), ("preferred", true)];
        let is_preferred = params.word("data_durability", &durability)?;
        let failover_quorum = params.flag("failover_quorum")?;
        Ok(params.flag("needs_api_server")?.then(|| ApiServer {
            nodes,
            smart_shutdown,
            number,
            is_preferred,
            failover_quorum,
            vars: Variables::register(ctx.name, registry),
        }))
    }
}

impl<const W: usize> FailoverManager<W> {
    pub(super) fn begin_api(&self, managers: NodeSet<W>, step: &mut Step<'_, W>) {
        if let Some(api) = self.api.as_ref().filter(|api| !api.nodes.is_given()) {
            step.put(api.vars.hosts, managers);
        }
    }

    fn api_servers(&self, api: &ApiServer<W>, step: &Step<'_, W>) -> NodeSet<W> {
        let nodes = match (api.nodes.is_given(), self.managers.is_given()) {
            (true, _) => api.nodes.value(step),
            (false, true) => step.get(api.vars.hosts) | self.managers.value(step),
            (false, false) => self.all_nodes,
        };
        nodes & step.get(self.db.servers.world.running)
    }

    /// The subset of `nodes` that reach an API server or need none.
    pub(super) fn with_api(&self, nodes: NodeSet<W>, step: &Step<'_, W>) -> NodeSet<W> {
        let Some(api) = &self.api else { return nodes };
        let servers = self.api_servers(api, step);
        nodes.filter(|node| self.db.servers.reach(node, step).intersects(servers))
    }

    /// The instances that learn of a primary through an API server that it reaches too.
    pub(super) fn sharing_api(&self, primary: Node, step: &Step<'_, W>) -> Option<NodeSet<W>> {
        let (servers, api) = (&self.db.servers, self.api.as_ref()?);
        let shared = self.api_servers(api, step) & servers.reach(primary, step);
        Some(servers.reaching(shared, step) - api.vars.smart_shutdown.nodes(step))
    }

    /// Whether the API server that a manager asks calls an instance Ready.
    pub(super) fn is_ready(&self, instance: Node, manager: Node, step: &Step<'_, W>) -> bool {
        self.sharing_api(manager, step)
            .is_some_and(|ready| (ready & self.live(step)).contains(instance))
    }

    pub(super) fn starting(&self, step: &Step<'_, W>) -> NodeSet<W> {
        self.api
            .as_ref()
            .map_or(NodeSet::EMPTY, |api| step.get(api.vars.starting))
    }

    /// Starts instances that reach an API server: as replicas, unless the Cluster names them as
    /// its primary. A primary that is being replaced waits for the end of the promotion.
    pub(super) fn start_instances(&self, ended: NodeSet<W>, step: &mut Step<'_, W>) {
        let (db, Some(api)) = (&self.db, &self.api) else {
            return;
        };
        let named = NodeSet::single(db.newest(step));
        let starting = self.starting(step) | ended.when(self.settings.restart == Restart::Told);
        let successors = self.waits.promote.nodes(step) & self.live(step);
        let replaced = named.when(!(successors - named).is_empty());
        let started = self.with_api((starting & db.servers.live(step)) - replaced, step);
        db.demote(started - named, step);
        step.put(api.vars.starting, starting - started);
    }

    /// The primaries whose liveness probe fails; `None` without an API server.
    pub(super) fn failing_probe(&self, step: &Step<'_, W>) -> Option<NodeSet<W>> {
        let (db, api) = (&self.db, self.api.as_ref()?);
        let primaries = step.get(db.signals.primary) - api.vars.smart_shutdown.nodes(step);
        let cut_off = primaries - self.with_api(primaries, step);
        Some(cut_off.filter(|node| self.answering(node, step) != db.servers.members))
    }

    /// Lets the kubelet stop a primary. Returns false outside Kubernetes.
    pub(super) fn begin_shutdown(&self, node: Node, step: &mut Step<'_, W>) -> bool {
        let Some(api) = &self.api else { return false };
        let (wait, time) = (api.vars.smart_shutdown, Delay::Fixed(api.smart_shutdown));
        wait.keep(wait.nodes(step).with(node), time, step);
        true
    }

    pub(super) fn update_shutdowns(&self, step: &mut Step<'_, W>) {
        if let Some(api) = &self.api {
            let (wait, time) = (api.vars.smart_shutdown, Delay::Fixed(api.smart_shutdown));
            let running = self.db.primaries(step) - self.db.servers.ended(step);
            wait.keep(wait.nodes(step) & running, time, step);
        }
    }

    /// The standbys that a primary lists, and how many of them confirm a commit.
    fn standby_list(&self, api: &ApiServer<W>, primary: Node, step: &Step<'_, W>) -> Quorum<W> {
        let (standbys, others) = (
            &self.settings.standbys,
            self.db.servers.members.without(primary),
        );
        let (count, listed) = match api.number {
            0 => (
                standbys.quorum(others).count,
                others.filter(|node| !standbys.quorum(NodeSet::<W>::single(node)).of.is_empty()),
            ),
            number => (number, others),
        };
        let of = listed - step.get(api.vars.unlisted);
        let count = if api.is_preferred {
            count.min(of.len())
        } else {
            count
        };
        Quorum { count, of }
    }

    /// What a commit waits for, given the replicas that the primary takes to be connected.
    pub(super) fn synchronous_standbys(
        &self,
        primary: Node,
        connected: NodeSet<W>,
        step: &Step<'_, W>,
    ) -> Quorum<W> {
        let Some(api) = &self.api else {
            return self.settings.standbys.quorum(connected);
        };
        let Quorum { count, of } = self.standby_list(api, primary, step);
        let of = match api.number {
            0 => self.settings.standbys.quorum(connected & of).of,
            _ => connected & of,
        };
        Quorum { count, of }
    }

    /// With `data_durability = "preferred"`, the operator lists only the ready replicas.
    pub(super) fn update_standby_list(&self, step: &mut Step<'_, W>) {
        let (db, settings, primary) = (&self.db, &self.settings, self.db.newest(step));
        let Some(api) = self.api.as_ref().filter(|api| api.is_preferred) else {
            return;
        };
        let ready = self.with_api(step.get(db.signals.readable), step);
        let is_updated = !step.get(self.signals.acting).is_empty()
            && (ready & step.get(db.signals.primary)).contains(primary);
        let back = (ready & db.replicas(primary, step)).with(primary);
        step.remove_all(api.vars.unlisted, back.when(is_updated));
        let lost = db.servers.members - ready - step.get(api.vars.unlisted);
        let notice = |node, step: &Step<'_, W>| {
            if db.servers.silent(primary, step).contains(node) {
                Delay::after(settings.silent, settings.interval)
            } else {
                Delay::phase(settings.interval)
            }
        };
        api.vars
            .standby_list
            .keep_each(lost.when(is_updated), &notice, step);
    }

    pub(super) fn check_failover_quorum(
        &self,
        primary: Node,
        ready: NodeSet<W>,
        step: &Step<'_, W>,
    ) -> std::result::Result<(), Reason<'_, W>> {
        let Some(api) = self.api.as_ref().filter(|api| api.failover_quorum) else {
            return Ok(());
        };
        let Quorum { count, of } = self.standby_list(api, primary, step);
        let is_asynchronous = api.number == 0 && self.settings.standbys.quorum(of).count == 0;
        let ready = (ready & of).len();
        if is_asynchronous || count > 0 && ready + count > of.len() {
            Ok(())
        } else {
            Err(
                Reason::keyed("failover_manager.no_failover_quorum", of).with([
                    ready,
                    of.len(),
                    count,
                ]),
            )
        }
    }

    pub(super) fn fire_api(&self, timer: Timer, step: &mut Step<'_, W>) {
        let Some(api) = &self.api else { return };
        if let Some(node) = api.vars.smart_shutdown.over(timer, step) {
            self.db.flush(node, step);
            step.insert(api.vars.starting, node);
        } else if let Some(node) = api.vars.standby_list.over(timer, step) {
            step.insert(api.vars.unlisted, node);
        }
    }
}
