//! Pacemaker 2.1: resources kept running on the nodes of a cluster, with fencing.
//!
//! Sources: (PM) metadata of the daemons of 2.1.5 and "Pacemaker Explained"; (PS) its
//! source; (M) measured by this project's lab on pacemaker 2.1.5 over corosync 3.1.7,
//! Debian 12 (`crates/quorate-model/tests/protocols/pacemaker/*.csv`).
//!
//! **Who decides.** The nodes of one Corosync ring whose Pacemaker takes part are a
//! partition; the first of them plays the designated controller (DC). A ring that
//! changes costs the scheduler's overhead, 0.2 s, or 1.2 s when other updates of the CIB
//! are pending (M: bimodal; PS sleep(1)). A stack that starts and finds a DC joins it in
//! about a second; one that finds none waits `dc_deadtime` (20 s) and then elects one (M:
//! 21 to 24 s after every full outage). A DC that hangs, or that the others have excluded without
//! its knowledge, commands nothing: its orders travel through Corosync.
//!
//! **Quorum** comes from Corosync. Without it: `stop` stops everything, `freeze` keeps
//! what runs and starts nothing, `ignore` goes on as if there were quorum (which also
//! cancels wait_for_all, M), `demote` keeps promotable clones without a promoted instance,
//! `suicide` (`fence` since 2.1.9) fences its own nodes once it has had a quorum (PM). A partition
//! can fence its own members without quorum (PS pe_can_fence).
//!
//! **Where** things run: see `schedule.rs`. **How**: one operation for each resource and
//! node at a time, in the order of the constraints; a resource that has to stop first
//! stops what was started after it. A primitive that is active twice is stopped
//! everywhere and started once (PM multiple-active; M).
//!
//! **A failure** is seen by the next monitor for the role of the instance, U(0, interval), of one
//! that hangs after the time-out of the monitor; without a monitor never (M). `on_fail` says
//! what follows: the resource is restarted where it was, with all that comes after it (M), until
//! `migration_threshold`. Stop and start are one transition: the scheduler counts it as running. A
//! start that fails bans the node (PM start-failure-is-fatal; M 5 of 5). A stop that fails, or
//! times out, gets the node fenced, or without fencing blocks the resource for ever (M).
//!
//! **A node that is lost**, not stopped cleanly, is unclean under `stonith_enabled`: nothing is
//! started or promoted until it has been fenced, has come back, or an operator confirms that it is
//! down (PS pcmk_sched_fencing.c). See `fence.rs`. Without fencing it counts as dead: a partition
//! runs everything twice (M 16 of 16). With fencing enabled and no device, nothing is ever started
//! (M).
//!
//! **Corosync killed** alone: its node is lost to the others while its resources go on
//! (M 6 of 6, both copies stay). **Pacemaker killed** alone: nothing moves (M; its other
//! daemons go on). **Pacemaker stopped**: everything is moved away first (M 0.3 to 0.7 s).
//!
//! Orders to a process of a resource's name reach the resource: `kill`, `stop`. The monitors also find
//! the crashes and hangs that the environment gives its software, but not a bad release.
//!
//! **One-way cuts and packet loss** act through the rings of Corosync alone. A disk fault fails only
//! the resources whose `needs` name it, such as `node.disk_ok`; operations do not hang on it.
//!
//! NOT modelled: rules, tickets, utilisation, optional and serialised orders, resource
//! sets, bundles, remote nodes, levels of several devices that all have to work, unfencing,
//! migration of virtual machines, the CIB on disk, clone-max below the number of nodes,
//! load of the executor (`batch-limit`), operations that stand still on a frozen node.

pub mod constraint;
mod device;
mod fence;
mod narration;
mod operate;
mod partition;
mod reasons;
mod resource;
pub mod schedule;
mod settings;
mod vms;
mod watchdog;

use super::membership::Membership;
use super::{About, Protocol, ProtocolContext, Resolver, names};
use crate::automaton::narration::Narrator;
use crate::automaton::registry::ManagedVms;
use crate::automaton::{
    Automaton, Command, Mark, Node, NodeSet, ProcessCommand, Reason, Registry, SetId, Sets, Step,
    Timer, Timers,
};
use crate::scenario::error::Result;
use crate::world::WorldSignals;
use crate::world::process::ProcessSignals;
use crate::world::sets::union_of;
use fence::Fencing;
use quorate_core::{signals, variables};
use resource::Resource;
use schedule::Policy;
use settings::{Names, Settings};
use watchdog::Watchdog;

const ACTIONS: [&str; 7] = names(ABOUT.actions);
/// Names that a resource cannot have: signals of the cluster itself.
const RESERVED_NAMES: [&str; 5] = ["online", "controller", "unclean", "fencing", "off"];

/// One cluster.
pub struct Pacemaker<const W: usize> {
    name: String,
    members: NodeSet<W>,
    settings: Settings,
    resources: Vec<Resource<W>>,
    vms: Option<ManagedVms>,
    policy: Policy,
    fencing: Fencing<W>,
    watchdog: Watchdog,
    world: WorldSignals,
    membership: Membership,
    process: ProcessSignals,
    signals: Signals,
    vars: Variables,
    timers: ClusterTimers,
}

signals! {
    /// The signals that scenarios can use, besides the resources.
    struct Signals {
        /// Nodes that are online in the cluster.
        online,
        /// Designated controllers (DC). Two of them mean that the cluster is partitioned.
        controller,
        /// Nodes that are waiting to be fenced.
        unclean,
        /// Nodes that are being fenced.
        fencing,
        /// Fenced nodes that have not been powered on again.
        off,
    }
}

/// The user documentation of this protocol.
pub const ABOUT: About = About {
    system: "Pacemaker",
    version: "2.1.5",
    models: "scheduler scores, groups, constraints, promotable clones, monitors by role, \
             timeouts, quorum policies, fencing and fence races, fencing topology, SBD and \
             watchdogs, maintenance, joining, dc-deadtime",
    leaves_out: "rules, tickets, utilisation, optional order constraints, remote nodes",
    evidence: "lab",
    faults: "`kill`, `stop` and `freeze` of a resource, named as `process`; the faults of the \
             Corosync instance `cluster`; node failure, with or without loss of power to its \
             fence device.",
    signals: &[
        ("NAME", Signals::MEANINGS),
        ("NAME.RESOURCE", resource::Signals::MEANINGS),
    ],
    actions: &[
        (
            "confirm",
            "Runs stonith_admin --confirm, which declares these nodes down.",
        ),
        ("cleanup", "Clears failures and unblocks resources."),
        (
            "standby",
            "Puts these nodes in standby, so that they run no resources.",
        ),
        ("unstandby", "Lets these nodes run resources again."),
        (
            "maintenance",
            "Puts these nodes in maintenance mode: nothing on them is started, stopped, monitored \
             or fenced.",
        ),
        ("manage", "Ends maintenance mode."),
        ("power_on", "Powers on nodes that fencing left off."),
    ],
};

variables! {
    struct Variables {
        /// The hosts of the partitions that each run all VMs.
        vms_twice: SetId,
        /// Each node's ring at the last reaction.
        ring: Sets,
        quorate: SetId,
        /// Nodes that have joined. A dead node remains a member until its ring changes.
        members: SetId,
        /// Running stacks that have not joined yet.
        pending: SetId,
        /// Nodes being drained before a clean stop, and nodes that have stopped cleanly.
        leaving: SetId,
        away: SetId,
        standby: SetId,
        /// Nodes whose resources are unmanaged.
        maintenance: SetId,
        /// Nodes that have had a quorum since their stack started.
        had_quorum: SetId,
        /// For each node: those that it regards as unclean.
        unclean: Sets = "regarded_unclean",
        /// Fenced nodes that have neither left the ring nor restarted yet.
        shot: SetId,
    }
}

variables! {
    struct ClusterTimers {
        /// Per DC: until the scheduler acts.
        scheduler: Timers = "think",
        join: Timers,
        elect: Timers,
    }
}

impl<const W: usize> Pacemaker<W> {
    /// Reads the parameters and registers what the instance needs.
    pub fn new(ctx: &ProtocolContext<'_>, registry: &mut Registry<W>) -> Result<Self> {
        let (params, name, members) = (ctx.parameters, ctx.name, ctx.members());
        let signals = Signals::register(name, members, registry);
        let names = params.names("resource");
        let mut resources = Vec::new();
        for resource in names {
            if RESERVED_NAMES.contains(&resource.as_str()) {
                let path = format!("resource.{resource}.start");
                return Err(
                    params.error(&path, format!("a resource cannot be called `{resource}`"))
                );
            }
            if ctx.process_named(resource).is_some() {
                let message = format!("`{resource}` is a process and a resource");
                let path = format!("resource.{resource}.start");
                return Err(params
                    .error(&path, message)
                    .help("a resource that Pacemaker starts needs no [process] table"));
            }
            resources.push(Resource::new(resource, ctx, members, registry)?);
        }
        let vms = ctx.vms(registry);
        if resources.is_empty() && vms.is_none() {
            return Err(params
                .error("resource_stickiness", format!("`{name}` has no resources"))
                .help(format!("add [protocol.{name}.resource.NAME]")));
        }
        ctx.may_need_operator(registry);
        let primitives = resources
            .iter()
            .map(|resource| resource.primitive(registry.nodes()))
            .collect();
        let policy = Names::new(ctx, registry, names)?.policy(primitives)?;
        let timers = ClusterTimers::register(name, registry);
        Ok(Pacemaker {
            name: name.to_owned(),
            members,
            settings: Settings::read(ctx, registry)?,
            resources,
            vms,
            policy,
            fencing: Fencing::read(ctx, registry)?,
            watchdog: Watchdog::read(ctx, registry)?,
            world: ctx.signals,
            membership: ctx.membership("cluster")?,
            process: ctx.process("process")?,
            vars: Variables::register(name, registry),
            signals,
            timers,
        })
    }

    /// The ring of a node, as Corosync has it now.
    fn ring(&self, node: Node, step: &Step<'_, W>) -> NodeSet<W> {
        step.get(self.membership.views.at(node)) & self.members
    }

    /// Nodes whose stack runs: Corosync, and a Pacemaker that was not stopped.
    fn stacks(&self, step: &Step<'_, W>) -> NodeSet<W> {
        let runs = |node: Node| !self.ring(node, step).is_empty();
        let up = self.members.filter(runs);
        up - step.get(self.vars.away)
    }

    /// The members of a node's partition.
    fn partition(&self, node: Node, step: &Step<'_, W>) -> NodeSet<W> {
        self.ring(node, step) & step.get(self.vars.members)
    }

    /// The designated controller of a node's partition.
    fn controller(&self, node: Node, step: &Step<'_, W>) -> Option<Node> {
        self.partition(node, step).first()
    }

    /// The designated controllers of all partitions.
    fn controllers(&self, step: &Step<'_, W>) -> NodeSet<W> {
        let online = step.get(self.vars.members) & self.stacks(step);
        let leads = |node: Node| self.controller(node, step) == Some(node);
        online.filter(leads)
    }

    /// Writes the signals that follow from what the nodes know.
    fn publish(&self, step: &mut Step<'_, W>) {
        self.follow_software(step);
        let online = step.get(self.vars.members) & self.stacks(step);
        step.put(self.signals.online, online);
        step.put(self.signals.controller, self.controllers(step));
        let unclean = union_of(step.get(self.signals.online), |node| {
            step.get(self.vars.unclean.at(node))
        });
        step.put(self.signals.unclean, unclean);
        step.put(
            self.signals.fencing,
            self.fencing.targets(self.members, step),
        );
    }

    /// Whether a controller's commands arrive: not if it hangs, or if its ring has excluded it.
    fn can_command(&self, controller: Node, step: &Step<'_, W>) -> bool {
        let has_left = |node: Node| {
            let ring = self.ring(node, step);
            !ring.is_empty() && !ring.contains(controller)
        };
        let mut partition = self.partition(controller, step).iter();
        step.has(self.world.running, controller) && !partition.any(has_left)
    }

    /// Whether a controller's scheduler has finished computing, and its commands arrive.
    fn is_acting(&self, controller: Node, step: &Step<'_, W>) -> bool {
        !step.is_armed(self.timers.scheduler.at(controller)) && self.can_command(controller, step)
    }

    /// Applies a command for a process to the resource of that name.
    fn handle_process_command(
        &self,
        index: usize,
        command: &ProcessCommand,
        nodes: NodeSet<W>,
        step: &mut Step<'_, W>,
    ) {
        match command {
            ProcessCommand::Freeze | ProcessCommand::Thaw => {
                let frozen = *command == ProcessCommand::Freeze;
                step.mark(if frozen { Mark::Fault } else { Mark::Return });
                for node in nodes & self.members {
                    self.set_hung(index, node, frozen, step);
                }
            }
            ProcessCommand::Kill(_) | ProcessCommand::Exit | ProcessCommand::Stop => {
                let ending = step.get(self.resources[index].vars.running) & nodes;
                if !ending.is_empty() {
                    step.mark(Mark::Fault);
                }
                for node in ending {
                    self.fail(index, node, step);
                }
            }
            _ => {}
        }
    }

    /// Lets every partition act whose scheduler is not still computing.
    fn settle(&self, step: &mut Step<'_, W>) {
        for controller in self.controllers(step) {
            if self.is_acting(controller, step) {
                self.act(controller, step);
            }
        }
        self.update_watchdogs(step);
        self.update_vms(step);
        self.publish(step);
    }
}

impl<const W: usize> Protocol<W> for Pacemaker<W> {
    fn link(&mut self, resolve: &Resolver<'_, W>) -> Result<()> {
        for resource in &mut self.resources {
            resource.link(resolve)?;
        }
        self.fencing.link(resolve)
    }
}

impl<const W: usize> Automaton<W> for Pacemaker<W> {
    fn name(&self) -> &str {
        &self.name
    }

    fn narrator(&self) -> Option<&dyn Narrator<W>> {
        Some(self)
    }

    fn reads(&self) -> Vec<SetId> {
        let mut reads = vec![
            self.world.up,
            self.world.running,
            self.world.powered,
            self.world.unplugged,
            self.process.works,
            self.process.stopped,
            self.membership.quorate,
            self.membership.left,
        ];
        reads.extend(self.membership.views.of(self.members));
        self.fencing.signals(&mut reads);
        reads.extend(self.vms.iter().flat_map(|vms| vms.requests()));
        reads.extend(self.vms.map(|_| self.world.clients));
        for resource in &self.resources {
            reads.extend(
                resource
                    .software
                    .iter()
                    .flat_map(|software| software.reads()),
            );
            resource.needs.signals(&mut reads);
            resource.promotable.signals(&mut reads);
            resource.preferred.signals(&mut reads);
        }
        reads
    }

    fn writes(&self) -> Vec<SetId> {
        self.vms.iter().flat_map(|vms| vms.decisions()).collect()
    }

    fn commands(&self) -> Vec<&str> {
        let mut commands = vec!["node"];
        let has_software = |resource: &Resource<W>| resource.software.is_some();
        if self.resources.iter().any(has_software) {
            commands.push("proc");
        }
        commands
    }

    fn begin(&self, step: &mut Step<'_, W>) {
        self.initialise(step);
        self.publish(step);
    }

    // Corosync and what the resources need may still be initialising.
    fn begin_again(&self, step: &mut Step<'_, W>) {
        self.begin(step);
    }

    fn begun(&self, step: &mut Step<'_, W>) {
        for resource in &self.resources {
            if let Some((timers, life)) = &resource.life {
                for node in step.get(resource.vars.running) {
                    step.arm(timers.at(node), life.first);
                }
            }
        }
        self.settle(step);
    }

    fn reasons(&self, step: &Step<'_, W>) -> Vec<Reason<'_, W>> {
        self.explain(step)
    }

    fn react(&self, step: &mut Step<'_, W>) {
        self.follow_nodes(step);
        self.follow_rings(step);
        self.follow_process(step);
        self.follow_needs(step);
        self.settle(step);
    }

    fn fire(&self, timer: Timer, step: &mut Step<'_, W>) {
        let timers = &self.timers;
        if let Some(node) = timers.join.node(timer) {
            self.joined(node, step);
        } else if let Some(node) = timers.elect.node(timer) {
            self.elected(node, step);
        } else if timers.scheduler.node(timer).is_none()
            && !self.fence_timer(timer, step)
            && !self.watchdog_timer(timer, step)
        {
            self.resource_timer(timer, step);
        }
        self.settle(step);
    }

    fn obey(&self, command: &Command<W>, step: &mut Step<'_, W>) {
        match command {
            Command::Process(order, name, nodes) => {
                let Some(index) = self
                    .resources
                    .iter()
                    .position(|resource| resource.name == *name)
                else {
                    return;
                };
                self.handle_process_command(index, order, *nodes, step);
            }
            _ => {
                let Some((action, nodes)) = command.action_for(&self.name) else {
                    return;
                };
                let nodes = nodes.or(self.members);
                if !self.operator(action, nodes, step) {
                    return;
                }
            }
        }
        self.settle(step);
    }

    fn actions(&self) -> &[&'static str] {
        &ACTIONS
    }

    fn processes(&self) -> Vec<(String, NodeSet<W>)> {
        let names = self.resources.iter().map(|resource| resource.name.clone());
        names.map(|name| (name, self.members)).collect()
    }
}
