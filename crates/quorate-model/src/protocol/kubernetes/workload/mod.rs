//! The pods of one Deployment, StatefulSet or DaemonSet: what the control plane records, what the
//! kubelets run, and where kube-proxy sends requests.

mod ledger;
mod operator;
mod pods;
mod reasons;
mod scheduler;
mod settings;

use super::Cluster;
use super::zones::Zones;
use crate::automaton::evaluate::Count;
use crate::automaton::{Delay, Level, Node, NodeSet, Registry, SetId, Step, Timer, Waits};
use crate::protocol::optional_set::OptionalSet;
use crate::protocol::placement::RandomPlacement;
use crate::protocol::pool::{Members, Pool};
use crate::protocol::software::Software;
use crate::protocol::{Meanings, ProtocolContext, Resolver};
use crate::scenario::error::Result;
use ledger::{Ledger, Phase, Pod};
use pods::Pods;
use quorate_core::{signals, variables};
use scheduler::View;
use settings::{Kind, Settings, Volume};

pub struct Workload<const W: usize> {
    name: String,
    settings: Settings<W>,
    /// The nodes through whose kube-proxy requests enter.
    entrances: NodeSet<W>,
    /// The nodes on which its pods work, and pass their readiness probe.
    passing: OptionalSet<W>,
    software: Option<Software<W>>,
    ledger: Ledger,
    operator: Option<RandomPlacement>,
    signals: Signals,
    available: Level,
    endpoints: Level,
    /// The signals that services can read.
    outputs: [SetId; 4],
    vars: Variables,
}

signals! {
    /// The signals that scenarios can use.
    pub struct Signals {
        /// Nodes with a pod that receives and answers requests.
        serving = "",
        /// Nodes with evicted pods that cannot be replaced elsewhere.
        stuck,
    }
}

pub const LEVELS: Meanings = &[
    (
        "available",
        "Number of pods that receive and answer requests, for `level(...)`.",
    ),
    (
        "endpoints",
        "Number of pods that receive requests, including failed ones, for `level(...)`.",
    ),
];

variables! {
    struct Variables {
        /// Pods that the API assigns to a node, and those of them that the endpoints list.
        bound: Pods,
        listed: Pods,
        /// Pods whose containers run. A kubelet stops evicted ones only when it hears of it.
        running: Pods,
        /// The endpoints as kube-proxy last heard them.
        routed: Pods,
        /// Nodes whose routed addresses belong to pods from before a reboot.
        outdated: SetId,
        /// Nodes with evicted pods that are in the way of their replacements.
        terminating: SetId,
        /// Nodes that hold volumes of deleted pods, and those whose unmount wait is over.
        attached: SetId,
        detachable: SetId,
        /// Nodes whose toleration is over.
        expired: SetId,
        /// Nodes whose kubelet has marked the pods as not ready.
        unready: SetId,
        start: Waits,
        toleration: Waits,
        detach: Waits,
        probe: Waits,
    }
}

impl<const W: usize> Workload<W> {
    pub fn new(
        ctx: &ProtocolContext<'_>,
        name: &str,
        workers: NodeSet<W>,
        zones: &Zones<W>,
        registry: &mut Registry<W>,
    ) -> Result<Self> {
        let full = format!("{}.{name}", ctx.name);
        if registry.signal_named(&full).is_some() {
            let message = format!("`{full}` is a signal of the cluster itself");
            return Err(ctx
                .parameters
                .error(&format!("workload.{name}.replicas"), message)
                .help("give the workload another name"));
        }
        let settings = Settings::read(ctx, name, workers, zones, registry)?;
        let (nodes, replicas) = (settings.scheduler.nodes, settings.replicas);
        let signals = Signals::register(&full, nodes, registry);
        let [available, endpoints] = ["available", "endpoints"]
            .map(|what| registry.level(&format!("{full}.{what}"), replicas));
        let identities = replicas as usize * usize::from(settings.has_identities());
        let probe = format!("workload.{name}.readiness_probe.ok");
        Ok(Workload {
            name: name.to_owned(),
            settings,
            entrances: workers | nodes,
            passing: OptionalSet::read(ctx, &probe, nodes)?,
            software: Software::of(ctx, name),
            ledger: Ledger::new(identities, registry),
            signals,
            available,
            endpoints,
            outputs: [
                signals.serving,
                signals.stuck,
                available.changed,
                endpoints.changed,
            ],
            vars: Variables::register(&full, registry),
            operator: (replicas == 1 && identities == 0 && operator::is_operator(ctx, &full))
                .then(|| RandomPlacement::new(&full, registry)),
        })
    }

    pub fn link(&mut self, resolve: &Resolver<'_, W>) -> Result<()> {
        self.passing.link(resolve)
    }

    pub fn reads(&self, reads: &mut Vec<SetId>) {
        self.passing.signals(reads);
        reads.extend(self.software.iter().flat_map(Software::reads));
    }

    pub fn has_software(&self) -> bool {
        self.software.is_some()
    }

    /// The nodes on which the software of its pods is in a state. A Deployment starts a new pod
    /// before it stops an old one, so the stop for a release takes none away.
    fn software_is(
        &self,
        state: fn(&Software<W>, &Step<'_, W>) -> NodeSet<W>,
        step: &Step<'_, W>,
    ) -> NodeSet<W> {
        let surges = self.settings.kind == Kind::Deployment;
        let nodes =
            |software: &Software<W>| state(software, step) - software.stopped(step).when(surges);
        self.software.as_ref().map_or(NodeSet::EMPTY, nodes)
    }

    /// Requests are divided among the endpoints, whether or not their pods answer.
    pub fn pool(&self) -> Pool<W> {
        let replicas = self.settings.replicas;
        Pool {
            signal: self.signals.serving,
            members: Members::Instances {
                answering: Count::Level(self.available, replicas),
                all: Count::Level(self.endpoints, replicas),
            },
        }
    }

    fn is_daemon(&self) -> bool {
        self.settings.kind == Kind::DaemonSet
    }

    fn is_stateful(&self) -> bool {
        self.settings.kind == Kind::StatefulSet
    }

    /// The nodes to which pods are bound.
    pub fn hosts(&self, step: &Step<'_, W>) -> NodeSet<W> {
        self.vars.bound.hosts(step)
    }

    pub fn terminating(&self, step: &Step<'_, W>) -> NodeSet<W> {
        step.get(self.vars.terminating)
    }

    /// The nodes with pods that a drain waits for.
    pub fn undrained(&self, step: &Step<'_, W>) -> NodeSet<W> {
        let nodes = self.hosts(step) | self.vars.running.hosts(step) | self.terminating(step);
        nodes.when(!self.is_daemon())
    }

    fn unbound(&self, step: &Step<'_, W>) -> u64 {
        self.settings.replicas - self.vars.bound.total(step)
    }

    /// The nodes whose terminating pods block replacements, and that no controller will clear.
    fn blocking(&self, cluster: &Cluster<W>, step: &Step<'_, W>) -> NodeSet<W> {
        let left = self.terminating(step) - cluster.released - cluster.deleted;
        left.when(!left.is_empty() && self.unbound(step) > 0)
    }

    /// The nodes from which no controller will detach the volumes.
    fn undetached(&self, cluster: &Cluster<W>, step: &Step<'_, W>) -> NodeSet<W> {
        (step.get(self.vars.attached) - cluster.released).when(self.settings.detach.is_none())
    }

    /// The nodes whose pods only an operator can move. Pods on `spared` are not evicted.
    pub fn stranded(
        &self,
        spared: NodeSet<W>,
        cluster: &Cluster<W>,
        step: &Step<'_, W>,
    ) -> NodeSet<W> {
        let kept = (self.hosts(step) & spared) - cluster.out_of_service;
        let nodes = kept | self.blocking(cluster, step) | self.undetached(cluster, step);
        nodes.when(!self.is_daemon() && self.settings.volume != Volume::Local)
    }

    pub fn begin(&self, ready: NodeSet<W>, step: &mut Step<'_, W>) {
        let vars = &self.vars;
        let view = View {
            open: ready,
            deleted: NodeSet::EMPTY,
            bound: vars.bound,
            terminating: NodeSet::EMPTY,
        };
        self.schedule(view, false, step);
        for pods in [vars.running, vars.listed, vars.routed] {
            pods.copy(vars.bound, step);
        }
        self.ledger
            .advance(ready, Phase::Starting, Phase::Started, step);
    }

    fn view(&self, cluster: &Cluster<W>, step: &Step<'_, W>) -> View<W> {
        let cordoned = cluster.cordoned.when(!self.is_daemon());
        View {
            open: cluster.ready - cordoned - cluster.out_of_service - cluster.pressured,
            deleted: cluster.deleted,
            bound: self.vars.bound,
            terminating: self.terminating(step),
        }
    }

    /// The nodes that can use the volume of a pod that last ran on `last`.
    fn usable(&self, last: Option<Node>) -> NodeSet<W> {
        let scheduler = &self.settings.scheduler;
        match (self.settings.volume, last) {
            (Volume::Local, Some(node)) => NodeSet::single(node),
            (Volume::Zonal, Some(node)) => scheduler.zones.of(node) & scheduler.nodes,
            _ => scheduler.nodes,
        }
    }

    fn is_ready(&self, pod: Pod, step: &Step<'_, W>) -> bool {
        pod.phase == Phase::Started && pod.is_on(self.vars.listed.hosts(step))
    }

    fn bind(&self, last: Option<Node>, view: View<W>, step: &mut Step<'_, W>) -> Option<Node> {
        let scheduler = &self.settings.scheduler;
        let node = scheduler.choose(self.usable(last), view, step).ok()?;
        let others = view.bound.on(node, step);
        // The container of a deleted pod must not pass for that of the new one.
        self.vars.running.limit(node, others, step);
        view.bound.put(node, others + 1, step);
        Some(node)
    }

    /// Creates the missing pods, and binds the pending ones.
    fn schedule(&self, view: View<W>, is_ordered: bool, step: &mut Step<'_, W>) {
        let mut unbound = self.unbound(step);
        if unbound == 0 || !self.settings.has_identities() {
            while unbound > 0 && self.bind(None, view, step).is_some() {
                unbound -= 1;
            }
            return;
        }
        let mut may_create = true;
        for ordinal in 0..self.ledger.len {
            let mut pod = self.ledger.get(ordinal, step);
            if pod.phase == Phase::Missing && may_create {
                pod.phase = Phase::Pending;
            }
            if pod.phase == Phase::Pending
                && let Some(node) = self.bind(pod.node, view, step)
            {
                (pod.phase, pod.node) = (Phase::Starting, Some(node));
            }
            self.ledger.put(ordinal, pod, step);
            may_create &= !is_ordered || self.is_ready(pod, step);
        }
    }

    /// Evicts all but `left` pods of a node, those first that have not started.
    fn evict(&self, node: Node, left: u64, step: &mut Step<'_, W>) {
        let vars = &self.vars;
        let mut count = vars.bound.on(node, step) - left;
        if count == 0 {
            return;
        }
        vars.bound.put(node, left, step);
        vars.listed.limit(node, left, step);
        if self.settings.has_identities() || self.settings.scheduler.reserves_zones() {
            step.insert(vars.terminating, node);
        }
        for from in [Phase::Starting, Phase::Started] {
            let (nodes, to) = (NodeSet::single(node), Phase::Terminating);
            count = self.ledger.advance_some(nodes, from, to, count, step);
        }
    }

    /// Removes the terminating pods of these nodes from the API.
    fn finish(&self, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        let nodes = nodes & self.terminating(step);
        step.remove_all(self.vars.terminating, nodes);
        let next = if self.settings.attaches() {
            Phase::Detaching
        } else {
            Phase::Missing
        };
        step.insert_all(self.vars.attached, nodes.when(self.settings.attaches()));
        self.ledger.advance(nodes, Phase::Terminating, next, step);
    }

    /// Deletes the pods of these nodes without waiting for their kubelets.
    pub fn force_delete(&self, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        for node in nodes & self.hosts(step) {
            self.evict(node, 0, step);
        }
        self.finish(nodes, step);
    }

    /// Updates the endpoints, and evicts because of taints and drains.
    fn control(&self, cluster: &Cluster<W>, step: &mut Step<'_, W>) {
        let (vars, hosts) = (&self.vars, self.hosts(step));
        vars.listed.clear(hosts - cluster.ready, step);
        let unready = step.get(vars.unready) | self.software_is(Software::inactive, step);
        for node in hosts & cluster.ready & cluster.connected {
            let running = vars.running.on(node, step).min(vars.bound.on(node, step));
            let passing = running * u64::from(!unready.contains(node));
            vars.listed.put(node, passing, step);
        }
        let failed = cluster.pressured & cluster.connected;
        for node in hosts & (step.get(vars.expired) | cluster.out_of_service | failed) {
            self.evict(node, 0, step);
        }
        for node in (hosts & cluster.cordoned).when(!self.is_daemon()) {
            if let Some(spare) = vars.listed.total(step).checked_sub(self.settings.budget) {
                self.evict(node, vars.listed.on(node, step).saturating_sub(spare), step);
            }
        }
    }

    fn detach(&self, cluster: &Cluster<W>, step: &mut Step<'_, W>) {
        let vars = &self.vars;
        let forced = (step.get(vars.detachable) - cluster.ready) | cluster.released;
        let freed = step.get(vars.attached) & (cluster.connected | forced);
        step.remove_all(vars.attached, freed);
        self.ledger
            .advance(freed, Phase::Detaching, Phase::Missing, step);
    }

    pub fn reconcile(&self, cluster: &Cluster<W>, step: &mut Step<'_, W>) {
        let vars = &self.vars;
        let off = self.settings.scheduler.nodes - cluster.up;
        vars.running.clear(off | cluster.pressured, step);
        step.retain(vars.expired, cluster.tainted.when(cluster.has_leader));
        if cluster.is_controlled {
            self.control(cluster, step);
        }
        for node in vars.running.hosts(step) & cluster.connected {
            vars.running.limit(node, vars.bound.on(node, step), step);
        }
        if self.terminating(step).intersects(cluster.connected) {
            self.finish(cluster.connected, step);
        }
        if cluster.is_controlled {
            self.detach(cluster, step);
            self.schedule(self.view(cluster, step), self.settings.is_ordered, step);
        }
        if let Some(software) = &self.software {
            software.reset_except(vars.running.hosts(step), step);
        }
        self.keep_timers(cluster, step);
        self.route(off, cluster, step);
        self.place_operator(cluster, step);
        step.put(self.signals.stuck, self.stuck(step));
    }

    fn keep_timers(&self, cluster: &Cluster<W>, step: &mut Step<'_, W>) {
        let (vars, settings, hosts) = (&self.vars, &self.settings, self.hosts(step));
        let starting = ((hosts & cluster.connected) - cluster.pressured)
            .filter(|node| vars.running.on(node, step) < vars.bound.on(node, step));
        vars.start.keep(starting, settings.start, step);
        let tolerating = (hosts & cluster.tainted) - step.get(vars.expired);
        let tolerating = tolerating.when(cluster.has_leader && !self.is_daemon());
        vars.toleration.keep(tolerating, settings.toleration, step);
        if let Some(delay) = settings.detach.filter(|_| settings.attaches()) {
            let attached = step.get(vars.attached).when(cluster.has_leader);
            step.retain(vars.detachable, attached);
            vars.detach
                .keep(attached - step.get(vars.detachable), delay, step);
        }
        if self.passing.is_given() {
            let running = vars.running.hosts(step);
            step.retain(vars.unready, running);
            let (failing, unready) = (running - self.passing.value(step), step.get(vars.unready));
            let period = settings.probe_period;
            let delay = |node, _: &Step<'_, W>| {
                if failing.contains(node) {
                    Delay::after(period.times(settings.failure_threshold - 1), period)
                } else {
                    Delay::phase(period)
                }
            };
            let changing = ((failing - unready) | (unready - failing)) & cluster.connected;
            vars.probe.keep_each(changing, &delay, step);
        }
    }

    /// Passes the endpoints on to kube-proxy, and counts the pods that get requests.
    fn route(&self, off: NodeSet<W>, cluster: &Cluster<W>, step: &mut Step<'_, W>) {
        let vars = &self.vars;
        let listed = vars.listed.hosts(step);
        if cluster.informed.intersects(self.entrances) {
            vars.routed.copy(vars.listed, step);
            let current = cluster.connected.when(cluster.is_controlled);
            step.retain(vars.outdated, listed - current);
        }
        let routed = vars.routed.hosts(step);
        step.insert_all(vars.outdated, off & (listed | routed));
        let working = vars.running.hosts(step) & cluster.answering & self.passing.value(step);
        let working = working - self.software_is(Software::broken, step);
        let serving = (working & routed) - step.get(vars.outdated);
        let available = serving
            .iter()
            .map(|node| vars.running.on(node, step).min(vars.routed.on(node, step)))
            .sum();
        step.put(self.signals.serving, serving);
        step.put_level(self.available, available);
        step.put_level(self.endpoints, vars.routed.total(step));
    }

    fn stuck(&self, step: &Step<'_, W>) -> NodeSet<W> {
        let held = self.terminating(step) | step.get(self.vars.attached);
        let is_local = self.settings.volume == Volume::Local;
        if (held.is_empty() && !is_local) || self.unbound(step) == 0 {
            return NodeSet::EMPTY;
        }
        let pods = self.ledger.pods(step);
        let waiting = pods.filter(|pod| is_local && pod.phase == Phase::Pending);
        held | waiting.filter_map(|pod| pod.node).collect::<NodeSet<W>>()
    }

    pub fn fire(&self, timer: Timer, step: &mut Step<'_, W>) {
        let vars = &self.vars;
        if let Some(node) = vars.start.over(timer, step) {
            if vars.running.on(node, step) == 0 && !self.passing.value(step).contains(node) {
                step.insert(vars.unready, node);
            }
            vars.running.put(node, vars.bound.on(node, step), step);
            self.ledger
                .advance(NodeSet::single(node), Phase::Starting, Phase::Started, step);
        } else if let Some(node) = vars.toleration.over(timer, step) {
            step.insert(vars.expired, node);
        } else if let Some(node) = vars.detach.over(timer, step) {
            step.insert(vars.detachable, node);
        } else if let Some(node) = vars.probe.over(timer, step) {
            step.assign(vars.unready, node, !step.has(vars.unready, node));
        }
    }
}
