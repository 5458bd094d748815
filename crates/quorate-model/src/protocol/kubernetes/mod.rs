//! Kubernetes: its control plane, and pods that it keeps running.
//!
//! # Specification
//!
//! Sources: (H) the flags of kube-controller-manager, kube-apiserver and kubelet 1.34; (S) the source
//! files named below; (M) a few trials with the control plane of 1.34.3, simulated kubelets and a
//! simulated CSI attacher. etcd is a protocol of the kind `raft`.
//!
//! **API servers** work while their etcd does: the one on the same node if `stacked`, else any in reach.
//! Kubelets, kube-proxy and operators reach them through `address`.
//!
//! **Controllers** (controller manager and scheduler, as one) use the API server of their own node, as
//! kubeadm sets them up. One holds a lease, and exits if it cannot renew it within `renew_deadline`. A
//! candidate acquires the lease `lease_duration` after it saw the last change, so one that has just
//! started waits that long however old the lease is (S `leaderelection.go`). A graceful shutdown does
//! not release the lease.
//!
//! **Nodes** renew a `Lease` every 10 s and are NotReady `node_monitor_grace_period` after the last
//! renewal; a new controller counts from the beginning. The next pass queues them for the taint, which
//! each zone applies at `node_eviction_rate`. Where at least three nodes and `unhealthy_zone_threshold`
//! of a zone are NotReady, a large zone slows down and a small one stops; a zone that is lost whole
//! keeps the normal rate. If no node at all is Ready, all taints are removed
//! (S `node_lifecycle_controller.go`, M).
//!
//! **Zones** are the scenario's zones and sites, or the groups in `zones`. Nodes without one count as
//! one more zone for eviction.
//!
//! **Decisions take effect where they are heard.** A kubelet starts and stops pods only while it reaches
//! an API server. Requests enter through kube-proxy on the workers that clients reach, and follow the
//! newest endpoints that any of them has heard. So pods keep serving while the control plane is off or
//! isolated: nothing moves, dead pods keep their share of the requests, and a node that boots starts
//! none. When an isolated control plane returns, its old decisions arrive; kube-proxy is assumed to
//! reconnect when the kubelet of its node does.
//!
//! **Eviction** follows `toleration` after the taint, or a drain as far as the disruption budget allows.
//! The pod is then Terminating until its kubelet confirms. A Deployment replaces it at once, but a
//! ReadWriteOnce volume stays attached while the old pod exists, and a StatefulSet waits in any case (M).
//! With `OrderedReady` a StatefulSet creates a pod only when all lower ordinals are ready
//! (S `stateful_set_control.go`, M). A DaemonSet tolerates the taint and is not drained. Nothing moves
//! back.
//!
//! **A dead node** releases its pods in three ways (S `podgc/gc_controller.go`,
//! `attachdetach/reconciler/reconciler.go`):
//!
//! | | the pods are deleted | their volumes are detached |
//! | --- | --- | --- |
//! | `out_of_service` | in the collector's next pass once the node is NotReady (M) | at once |
//! | `force_delete` | at once | `force_detach` later (M) |
//! | `node_deletion` | `pod_gc.quarantine` after the cloud provider deletes the Node | `force_detach` later |
//!
//! The out-of-service taint stays, and keeps pods off the node, until `in_service` or
//! `out_of_service_removal` after the node is Ready again. A deleted Node registers again when the
//! node returns, which stands for its replacement.
//!
//! **The scheduler** filters by volume, required anti-affinity and `DoNotSchedule`. Terminating pods
//! count for anti-affinity but not for the skew, and a failed zone counts for the skew unless
//! `node_taints_policy` is `Honor`. Without a constraint it spreads over nodes and zones
//! (S `podtopologyspread`, M). It takes the first of equal nodes, and `on` acts as a node selector.
//!
//! **Gray failures.** Heartbeats suffer from loss (`connections.rs`), and a full disk evicts pods
//! (`pressure.rs`). A slow disk acts only through etcd, because a heartbeat writes nothing on its node.
//!
//! # Not modelled
//!
//! Crash back-off, resources that workloads compete for, several spread constraints on one workload,
//! autoscaling of nodes, DNS and network plugins, a container runtime that hangs on a stalled disk,
//! kubelets before 1.11 that hang after a crash or a two-way cut of their API server,
//! graceful node shutdown (off by default).

mod collector;
mod connections;
mod election;
mod nodes;
mod pressure;
mod workload;
mod zones;

use super::daemons::Daemons;
use super::optional_set::OptionalSet;
use super::pool::Pool;
use super::{About, Protocol, ProtocolContext, Resolver, names};
use crate::automaton::{Automaton, Command, Mark, NodeSet, Reason, Registry, SetId, Step, Timer};
use crate::scenario::error::Result;
use collector::Collector;
use connections::Connections;
use election::Election;
use nodes::Lifecycle;
use pressure::Pressure;
use quorate_core::signals;
use workload::Workload;
use zones::Zones;

/// One cluster.
pub struct Kubernetes<const W: usize> {
    name: String,
    kubelets: Daemons<W>,
    api_servers: Daemons<W>,
    controllers: Daemons<W>,
    store: OptionalSet<W>,
    address: OptionalSet<W>,
    is_stacked: bool,
    election: Election,
    lifecycle: Lifecycle<W>,
    collector: Collector,
    connections: Option<Connections<W>>,
    pressure: Option<Pressure>,
    workloads: Vec<Workload<W>>,
    signals: Signals,
}

/// The state of the control plane and the nodes.
struct Cluster<const W: usize> {
    /// Whether a controller believes that it leads, and keeps its timers; whether it can act.
    has_leader: bool,
    is_controlled: bool,
    up: NodeSet<W>,
    /// Nodes that run and that clients reach.
    answering: NodeSet<W>,
    /// Answering nodes whose kube-proxy reaches an API server.
    informed: NodeSet<W>,
    /// Nodes whose kubelet reaches an API server.
    connected: NodeSet<W>,
    ready: NodeSet<W>,
    /// Nodes with the taint `unreachable`.
    tainted: NodeSet<W>,
    cordoned: NodeSet<W>,
    /// Nodes with the condition DiskPressure.
    pressured: NodeSet<W>,
    out_of_service: NodeSet<W>,
    /// Out-of-service nodes whose pods and volumes that taint releases.
    released: NodeSet<W>,
    deleted: NodeSet<W>,
}

signals! {
    /// The signals that scenarios can use.
    struct Signals {
        /// API servers that work and can use etcd, so that they pass a `/readyz` check.
        api,
        /// API servers in `api` that are behind the control plane endpoint.
        reachable,
        /// The node whose controllers hold the leader lease and are active.
        controller,
        /// Nodes that the control plane considers Ready.
        ready,
        /// Nodes that receive no new pods because they are being drained.
        cordoned,
        /// Cordoned nodes that have no pods left.
        drained,
        /// Failed nodes with pods that the cluster does not replace until an operator acts.
        stranded,
        /// Nodes that have the out-of-service taint.
        out_of_service,
    }
}

/// The user documentation of this protocol.
pub const ABOUT: About = About {
    system: "Kubernetes",
    version: "1.31",
    models: "stacked and external etcd, leader election, node leases, zones, eviction and its limits, Deployments, StatefulSets, DaemonSets, network, zonal and local volumes, anti-affinity, topology spread, readiness probes, disruption budgets, drains, disk pressure",
    leaves_out: "crash back-off, resources, node autoscaling, DNS",
    evidence: "source code, command-line flags and a few trials",
    faults: "`kill`, `stop` and `freeze` of `process`, `controller_process` and \
             `kubelet_process`; `cut`, `degrade`, `partition`, `disk` and node failure; any fault \
             of etcd or the control plane endpoint.",
    signals: &[
        ("NAME", Signals::MEANINGS),
        ("NAME.WORKLOAD", workload::Signals::MEANINGS),
        ("NAME.WORKLOAD", workload::LEVELS),
    ],
    actions: &[
        (
            "drain",
            "Runs kubectl drain on the named nodes. A maintenance task does this with `drain = \
             \"NAME\"`.",
        ),
        (
            "uncordon",
            "Runs kubectl uncordon on the named nodes, or by default on all nodes.",
        ),
        (
            "out_of_service",
            "Applies the out-of-service taint to the named nodes, or by default to all NotReady \
             nodes, which releases their pods and volumes. The taint stays until it is removed.",
        ),
        (
            "in_service",
            "Removes the out-of-service taint from the named nodes, or by default from all Ready \
             nodes.",
        ),
        (
            "force_delete",
            "Runs kubectl delete pod --force for the pods on the named nodes, or by default on all \
             NotReady nodes. Their volumes are detached after `force_detach`.",
        ),
    ],
};

const ACTIONS: [&str; 5] = names(ABOUT.actions);

impl<const W: usize> Kubernetes<W> {
    /// Reads the parameters, and registers signals, variables and timers.
    pub fn new(ctx: &ProtocolContext<'_>, registry: &mut Registry<W>) -> Result<Self> {
        let (params, name, members) = (ctx.parameters, ctx.name, ctx.members());
        let (kubelets, mut api_servers) = (
            Daemons::of(ctx, "kubelet_process")?,
            Daemons::of(ctx, "process")?,
        );
        let controllers = ctx.process("controller_process")?;
        api_servers.members &= registry.set_info(api_servers.process.works).domain;
        let kubelets = Daemons {
            members: members & registry.set_info(kubelets.process.works).domain,
            ..kubelets
        };
        let others = kubelets.members - api_servers.members;
        let workers = others.or(kubelets.members);
        let signals = Signals::register(name, kubelets.members, registry);
        for id in [signals.api, signals.reachable, signals.controller] {
            registry.set_domain(id, api_servers.members);
        }
        let zones = Zones::read(ctx, kubelets.members, registry)?;
        let workloads = params
            .names("workload")
            .iter()
            .map(|workload| Workload::new(ctx, workload, workers, &zones, registry))
            .collect::<Result<_>>()?;
        let help = "add [process.etcd] and [protocol.etcd] with kind = \"raft\", and write store = \"etcd.writable\" here";
        Ok(Kubernetes {
            name: name.to_owned(),
            kubelets,
            api_servers,
            controllers: Daemons {
                process: controllers,
                ..api_servers
            },
            store: OptionalSet::required(ctx, "store", help)?,
            address: OptionalSet::read(ctx, "address", api_servers.members)?,
            is_stacked: params.word("topology", &[("stacked", true), ("external", false)])?,
            election: Election::new(ctx, registry)?,
            lifecycle: Lifecycle::new(ctx, signals.ready, &zones, registry)?,
            collector: Collector::new(ctx, signals.out_of_service, registry)?,
            connections: Connections::new(ctx, kubelets, api_servers.members, registry)?,
            pressure: Pressure::new(name, registry),
            workloads,
            signals,
        })
    }

    /// Finds the API servers that work.
    fn update_api(&self, step: &mut Step<'_, W>) {
        let store = self.store.value(step);
        let api = if self.is_stacked {
            self.api_servers.live(step) & store
        } else {
            self.api_servers.reaching(store, step)
        };
        step.put(self.signals.api, api);
        step.put(self.signals.reachable, api & self.address.value(step));
    }

    /// The controllers that have an API server.
    fn candidates(&self, step: &Step<'_, W>) -> NodeSet<W> {
        step.get(self.signals.api) & self.controllers.live(step)
    }

    /// Whether an operator can use kubectl.
    fn is_operable(&self, step: &Step<'_, W>) -> bool {
        step.get(self.signals.reachable)
            .intersects(step.get(self.kubelets.world.clients))
    }

    fn cluster(&self, step: &Step<'_, W>) -> Cluster<W> {
        let (kubelets, world) = (&self.kubelets, &self.kubelets.world);
        let (reachable, ready) = (
            step.get(self.signals.reachable),
            step.get(self.signals.ready),
        );
        let in_reach = match &self.connections {
            Some(connections) => connections.in_reach(reachable, step),
            None => kubelets
                .members
                .filter(|node| kubelets.reach(node, step).intersects(reachable)),
        };
        let connected = in_reach & kubelets.live(step);
        let answering = step.get(world.running) & step.get(world.clients);
        Cluster {
            has_leader: self.election.has_leader(step),
            is_controlled: !step.get(self.signals.controller).is_empty(),
            up: step.get(world.up),
            answering,
            informed: (answering & in_reach) - (connected - ready),
            connected,
            ready,
            tainted: self.lifecycle.tainted(step),
            cordoned: step.get(self.signals.cordoned),
            pressured: self
                .pressure
                .as_ref()
                .map_or(NodeSet::EMPTY, |pressure| pressure.nodes(step)),
            out_of_service: step.get(self.signals.out_of_service),
            released: self.collector.released(step),
            deleted: self.collector.deleted(step),
        }
    }

    fn settle(&self, step: &mut Step<'_, W>) {
        self.update_api(step);
        if let Some(connections) = &self.connections {
            connections.reconcile(step.get(self.signals.reachable), step);
        }
        if let Some(pressure) = &self.pressure {
            pressure.reconcile(self.kubelets.live(step), step);
        }
        let (able, ended) = (self.candidates(step), self.controllers.ended(step));
        let acting = self.election.reconcile(able, ended, step);
        step.put(self.signals.controller, acting);
        let mut cluster = self.cluster(step);
        self.collector
            .update_nodes(self.kubelets.members, &cluster, step);
        cluster.deleted = self.collector.deleted(step);
        self.lifecycle.reconcile(&cluster, step);
        cluster.tainted = self.lifecycle.tainted(step);

        let spared = self.lifecycle.spared(&cluster);
        let [mut hosts, mut terminating, mut undrained, mut stranded] = [NodeSet::EMPTY; 4];
        for workload in &self.workloads {
            workload.reconcile(&cluster, step);
            hosts |= workload.hosts(step);
            terminating |= workload.terminating(step);
            undrained |= workload.undrained(step);
            stranded |= workload.stranded(spared, &cluster, step);
        }
        self.collector
            .update_pods(hosts, terminating, &cluster, step);
        step.put(self.signals.drained, cluster.cordoned - undrained);
        // An operator checks that a node has really failed before taking its pods away.
        let failed = (stranded - cluster.ready - cluster.answering).when(self.is_operable(step));
        step.put(self.signals.stranded, failed);
    }

    fn force_delete(&self, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        for workload in &self.workloads {
            workload.force_delete(nodes, step);
        }
    }
}

impl<const W: usize> Protocol<W> for Kubernetes<W> {
    fn link(&mut self, resolve: &Resolver<'_, W>) -> Result<()> {
        for workload in &mut self.workloads {
            workload.link(resolve)?;
        }
        self.store.link(resolve)?;
        self.address.link(resolve)
    }

    fn pools(&self) -> Vec<Pool<W>> {
        self.workloads.iter().map(Workload::pool).collect()
    }
}

impl<const W: usize> Automaton<W> for Kubernetes<W> {
    fn name(&self) -> &str {
        &self.name
    }

    fn reads(&self) -> Vec<SetId> {
        let world = &self.kubelets.world;
        let mut reads = [
            self.kubelets.reads(),
            self.api_servers.reads(),
            self.controllers.reads(),
            vec![world.up, world.clients],
        ]
        .concat();
        reads.extend(self.connections.iter().flat_map(Connections::reads));
        reads.extend(
            self.pressure
                .iter()
                .flat_map(|pressure| &pressure.full_disks),
        );
        self.store.signals(&mut reads);
        self.address.signals(&mut reads);
        for workload in &self.workloads {
            workload.reads(&mut reads);
        }
        reads
    }

    fn commands(&self) -> Vec<&str> {
        Vec::from_iter(
            self.workloads
                .iter()
                .any(Workload::has_software)
                .then_some("proc"),
        )
    }

    fn begin(&self, step: &mut Step<'_, W>) {
        step.put(self.signals.ready, self.kubelets.members);
        if let Some(first) = self.controllers.live(step).first() {
            self.election.acquire(first, step);
        }
        for workload in &self.workloads {
            workload.begin(self.kubelets.members, step);
        }
        self.settle(step);
    }

    fn react(&self, step: &mut Step<'_, W>) {
        self.settle(step);
    }

    fn fire(&self, timer: Timer, step: &mut Step<'_, W>) {
        self.election.fire(timer, step);
        self.lifecycle.fire(timer, step);
        if let Some(connections) = &self.connections {
            connections.fire(timer, step);
        }
        if let Some(pressure) = &self.pressure {
            pressure.fire(timer, step);
        }
        if let Some(node) = self.collector.fire(timer, step) {
            self.force_delete(NodeSet::single(node), step);
        }
        for workload in &self.workloads {
            workload.fire(timer, step);
        }
        self.settle(step);
    }

    fn reasons(&self, step: &Step<'_, W>) -> Vec<Reason<'_, W>> {
        let (cluster, control) = (self.cluster(step), self.api_servers.members);
        if step.get(self.signals.reachable).is_empty() {
            return vec![Reason::keyed("kubernetes.no_api_server", control).follows()];
        }
        let mut reasons = self.lifecycle.explain(&cluster);
        let hanging = self.connections.as_ref().map(|links| links.hanging(step));
        if let Some(nodes) = hanging.filter(|nodes| !nodes.is_empty()) {
            reasons.push(Reason::keyed("kubernetes.dead_connection", nodes));
        }
        if !cluster.pressured.is_empty() {
            reasons.push(Reason::keyed("kubernetes.disk_pressure", cluster.pressured));
        }
        if self.candidates(step).is_empty() {
            reasons.push(Reason::keyed("kubernetes.no_controller", control).follows());
        }
        for workload in &self.workloads {
            reasons.extend(workload.explain(&cluster, step));
        }
        reasons
    }

    fn hears(&self, command: &Command<W>) -> bool {
        command.action_for(self.name()).is_some()
    }

    fn obey(&self, command: &Command<W>, step: &mut Step<'_, W>) {
        let Some((action, nodes)) = command.action_for(&self.name) else {
            return;
        };
        let (signals, all) = (&self.signals, self.kubelets.members);
        let ready = step.get(signals.ready);
        let named_or = |otherwise| {
            if nodes.is_empty() {
                otherwise
            } else {
                nodes & all
            }
        };
        match action {
            // These two are repeated until the API answers: only the controllers act on a cordon.
            "drain" => step.insert_all(signals.cordoned, nodes & all),
            "uncordon" => step.remove_all(signals.cordoned, named_or(all)),
            _ if !self.is_operable(step) => return,
            "out_of_service" => step.insert_all(signals.out_of_service, named_or(all - ready)),
            "in_service" => step.remove_all(signals.out_of_service, named_or(ready)),
            "force_delete" => self.force_delete(named_or(all - ready), step),
            _ => return,
        }
        if !matches!(action, "drain" | "uncordon") {
            step.mark(Mark::Return);
        }
        self.settle(step);
    }

    fn actions(&self) -> &[&'static str] {
        &ACTIONS
    }
}
