//! Proxmox VE HA: guests are restarted on another node after their own has fenced itself.
//!
//! # Specification
//!
//! Sources: pve-ha-manager 5.2.0 (`CRM.pm`, `LRM.pm`, `Manager.pm`, `NodeStatus.pm`,
//! `Env/PVE2.pm`, `watchdog-mux.c`, and the logs that its regression tests expect) and
//! pve-cluster 9.1.6 (`pmxcfs/memdb.c`). Nothing was measured. Membership and quorum come from an
//! instance of `corosync`, with or without a QDevice.
//!
//! **Locks** (`locks`). The master (CRM) and each active LRM renew a lock in the cluster file
//! system in every round of 10 s. That needs quorum and a ring that delivers messages. A lock
//! expires 120 s after its last renewal. A node that has rebooted waits for its own old lock too,
//! and when all nodes were down the 120 s begin again at the first boot.
//!
//! **Watchdog** (`locks`). Each renewal also updates the watchdog. 60 s after the last update, or
//! at once if the daemon crashes, the reset becomes certain, and it follows 10 s later. An LRM is
//! active from its first guest until 10 min after its last, so idle nodes survive a loss of quorum
//! and all others reset. The master closes its watchdog when it loses quorum: it resets its node
//! only if it hangs or crashes. The software watchdog does not reset a node that hangs.
//!
//! **Fencing** (`guests`). When a node with guests has been out of the master's ring for 60 s, the
//! master marks it for fencing. A new master counts from its own start. The mark stays even if the
//! node returns, and ends when the master gets the node's lock. The guests then go to the online
//! node of the highest priority that has the fewest. A guest is thus started about 2 min after its
//! node fails, and about 3 min after if that node was also the master.
//!
//! **Starts** (`guests`). An LRM starts a guest that is not running in its next round. A failed
//! start is repeated `max_restart` times, then the guest is relocated `max_relocate` times, and
//! then it stays in the state `error` until an operator disables and enables it. Only the
//! existence of a guest is checked: one that hangs or loses its storage is not recovered.
//!
//! **Graceful shutdown** releases the locks. Stopping the LRM alone freezes its guests: they keep
//! running, and are not recovered until that LRM is back. For a node, `shutdown_policy` decides.
//! Maintenance counts as a reboot, and the fault `stop` as a power-off. With the policy `migrate`,
//! a power-off hangs while a guest has no node to migrate to, and that guest keeps running
//! (`shutdown_request` in `LRM.pm`; "Migrate" in `ha-manager.adoc`). It ends when a target appears,
//! or with the action `force_shutdown`; the fault `start` withdraws it. In maintenance, the operator
//! is assumed to stop such a guest at once.
//!
//! **Nodes that are VMs** (`vms`) count as guests of their host. They have no start failures.
//!
//! **Two quorate partitions**, which `two_node` and `pvecm expected` allow, each elect a master
//! and run the guests. When they merge, one copy is assumed to be stopped.
//!
//! # Not modelled
//!
//! Resource affinity; the static and dynamic schedulers; manual maintenance mode and disarming;
//! the time that a shutdown or migration takes while the guest still runs; data lost by storage
//! replication; guests that HA does not manage; failures of pmxcfs and watchdog-mux themselves.

mod guests;
mod locks;
mod vms;

use super::hosted::{self, Hosted};
use super::membership::Membership;
use super::{About, Protocol, ProtocolContext, Resolver, names};
use crate::automaton::narration::{Narrator, Remark};
use crate::automaton::registry::ManagedVms;
use crate::automaton::{
    Automaton, Command, Delay, Mark, Nanos, Node, NodeCommand, NodeSet, Reason, Registry, SetId,
    State, Step, Timer, Timers,
};
use crate::scenario::error::Result;
use crate::world::WorldSignals;
use crate::world::process::ProcessSignals;
use guests::Guest;
use quorate_core::{signals, variables};

const ACTIONS: [&str; 3] = names(ABOUT.actions);

/// What becomes of the guests of a node that shuts down.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Policy {
    Conditional,
    Freeze,
    Failover,
    Migrate,
}

const POLICIES: [(&str, Policy); 4] = [
    ("conditional", Policy::Conditional),
    ("freeze", Policy::Freeze),
    ("failover", Policy::Failover),
    ("migrate", Policy::Migrate),
];

/// One cluster.
pub(crate) struct Proxmox<const W: usize> {
    name: String,
    cluster: String,
    members: NodeSet<W>,
    world: WorldSignals,
    membership: Membership,
    /// Corosync's members, and those of them whose ring delivers no messages.
    answering: SetId,
    forming: SetId,
    lrm: ProcessSignals,
    crm: ProcessSignals,
    policy: Policy,
    hardware_watchdog: bool,
    times: Times,
    guests: Vec<Guest<W>>,
    vms: Option<ManagedVms>,
    signals: Signals,
    vars: Variables,
}

struct Times {
    round: Nanos,
    lock: Nanos,
    watchdog: Nanos,
    reset: Nanos,
    fence_delay: Nanos,
    idle: Nanos,
}

impl Times {
    /// What is left of a timeout that began again in every round.
    fn rest_of(&self, timeout: Nanos) -> Delay {
        Delay::between(timeout.since(self.round), timeout)
    }
}

signals! {
    struct Signals {
        /// The node whose CRM is the master.
        master,
        /// Nodes whose LRM is active. Their watchdog resets them if they lose quorum.
        active,
        /// Nodes that the master has marked for fencing.
        fence,
        /// Nodes that run Corosync while no partition has quorum.
        no_quorum,
        /// Nodes whose shutdown hangs, because a guest cannot migrate.
        shutting_down,
    }
}

variables! {
    struct Variables {
        /// CRMs that will be master whenever they have quorum, because their lock is still valid.
        elected: SetId,
        /// Nodes whose locks have not expired.
        manager_locked: SetId,
        agent_locked: SetId,
        /// LRMs that could write their status at the last reaction.
        reporting: SetId,
        /// Nodes whose watchdog can no longer be stopped, and those that it has switched off.
        expired: SetId,
        resetting: SetId,
        /// Nodes whose shutdown an operator is forcing.
        forced: SetId,
        /// Nodes whose VMs are in the state `freeze`.
        frozen_vms: SetId,
        manager_lock: Timers,
        agent_lock: Timers,
        watchdog: Timers,
        reset: Timers,
        fence_delay: Timers,
        lrm_round: Timers,
        idle: Timers,
        election: Timer,
        crm_round: Timer,
    }
}

/// The user documentation of this protocol.
pub(crate) const ABOUT: About = About {
    system: "Proxmox VE HA",
    version: "9",
    models: "master and LRM locks, watchdog self-fencing, fence delay, recovery of guests, \
             max_restart and max_relocate, shutdown policies, node affinity and failback",
    leaves_out: "resource affinity, load-based scheduling, manual maintenance mode, data lost by \
                 the storage replication of a `guest` (groups of VMs have `replicate_every`)",
    evidence: "source",
    faults: "`kill`, `stop` and `freeze` of `process`, `crm_process` or a guest; the faults of the \
             Corosync instance `cluster`; node failure.",
    signals: &[
        ("NAME", Signals::MEANINGS),
        ("NAME.GUEST", hosted::Signals::MEANINGS),
    ],
    actions: &[
        (
            "expected_votes",
            "Runs pvecm expected with the votes present: in the partition of the named nodes, or \
             by default in the largest if none has quorum.",
        ),
        (
            "enable",
            "Disables and starts the guests that are in the error state (ha-manager set).",
        ),
        (
            "force_shutdown",
            "Stops the guests that hold up the shutdown of the named nodes, or by default of any node.",
        ),
    ],
};

impl<const W: usize> Proxmox<W> {
    /// Reads the parameters, and registers signals and timers.
    pub(crate) fn new(ctx: &ProtocolContext<'_>, registry: &mut Registry<W>) -> Result<Self> {
        let (params, name, members) = (ctx.parameters, ctx.name, ctx.members());
        let membership = ctx.membership("cluster")?;
        let cluster = params.text("cluster")?;
        let of_cluster = |what: &str| {
            let signal = registry.signal_named(&format!("{cluster}.{what}"));
            let covers = |id: &SetId| members.is_subset(registry.set_info(*id).domain);
            signal.filter(covers).ok_or_else(|| {
                let message = format!("`{name}` has nodes that are not in `{cluster}`");
                params
                    .error("cluster", message)
                    .help("give both protocols the same `on`; a QDevice is a member of neither")
            })
        };
        let (answering, forming) = (of_cluster("member")?, of_cluster("forming")?);
        let signals = Signals::register(name, members, registry);
        let mut guests = Vec::new();
        let vms = ctx.vms(registry);
        for guest in hosted::names(ctx, "guest", Signals::MEANINGS, vms.is_some())? {
            guests.push(Guest::new(ctx, guest, registry)?);
        }
        ctx.may_need_operator(registry);
        Ok(Proxmox {
            name: name.to_owned(),
            cluster: cluster.to_owned(),
            members,
            world: ctx.signals,
            membership,
            answering,
            forming,
            lrm: ctx.process("process")?,
            crm: ctx.process("crm_process")?,
            policy: params.word("shutdown_policy", &POLICIES)?,
            hardware_watchdog: params
                .word("watchdog", &[("softdog", false), ("hardware", true)])?,
            times: Times {
                round: params.positive_duration("round")?,
                lock: params.positive_duration("lock_timeout")?,
                watchdog: params.positive_duration("watchdog_timeout")?,
                reset: params.positive_duration("watchdog_reset")?,
                fence_delay: params.positive_duration("fence_delay")?,
                idle: params.positive_duration("idle_after")?,
            },
            guests,
            vms,
            signals,
            vars: Variables::register(name, registry),
        })
    }

    fn ring(&self, node: Node, step: &Step<'_, W>) -> NodeSet<W> {
        step.get(self.membership.views.at(node)) & self.members
    }

    /// Nodes on which this daemon works and can write to the cluster file system.
    fn writing(&self, daemon: ProcessSignals, step: &Step<'_, W>) -> NodeSet<W> {
        let delivering = step.get(self.answering) - step.get(self.forming);
        step.get(daemon.works) & step.get(self.membership.quorate) & delivering & self.members
    }

    /// Nodes that are in every quorate ring: all who can act see their locks renewed.
    fn heard(&self, step: &Step<'_, W>) -> NodeSet<W> {
        let nodes = self.writing(self.crm, step).iter();
        nodes.fold(self.members, |all, node| all & self.ring(node, step))
    }

    fn hosted(&self) -> impl Iterator<Item = &Hosted<W>> + Clone {
        self.guests.iter().map(|guest| &guest.hosted)
    }

    fn update(&self, step: &mut Step<'_, W>) {
        self.follow_daemons(step);
        self.update_locks(step);
        self.update_guests(step);
        self.update_vms(step);
        self.resume_shutdowns(step);
        let quorate = step.get(self.membership.quorate) & step.get(self.answering);
        let waiting = step.get(self.answering) & self.members;
        step.put(self.signals.no_quorum, waiting.when(quorate.is_empty()));
    }
}

impl<const W: usize> Protocol<W> for Proxmox<W> {
    fn link(&mut self, resolve: &Resolver<'_, W>) -> Result<()> {
        self.guests
            .iter_mut()
            .try_for_each(|guest| guest.hosted.needs.link(resolve))
    }
}

impl<const W: usize> Automaton<W> for Proxmox<W> {
    fn name(&self) -> &str {
        &self.name
    }

    fn reads(&self) -> Vec<SetId> {
        let mut reads = vec![
            self.world.up,
            self.world.running,
            self.membership.quorate,
            self.answering,
            self.forming,
        ];
        for daemon in [self.lrm, self.crm] {
            reads.extend([daemon.works, daemon.present, daemon.stopped]);
        }
        reads.extend(self.membership.views.of(self.members));
        self.hosted().for_each(|guest| guest.reads(&mut reads));
        reads.extend(self.vms.iter().flat_map(|vms| vms.requests()));
        reads
    }

    fn writes(&self) -> Vec<SetId> {
        self.vms.iter().flat_map(|vms| vms.decisions()).collect()
    }

    fn commands(&self) -> Vec<&str> {
        let mut commands = vec!["node", &self.cluster];
        if self.hosted().any(|guest| guest.software.is_some()) {
            commands.push("proc");
        }
        commands
    }

    fn begin(&self, step: &mut Step<'_, W>) {
        let master = self.writing(self.crm, step).at_most(1);
        step.put_private(self.vars.elected, master);
        step.put_private(self.vars.manager_locked, master);
        let active = self.initialise(step) | self.with_vms(step);
        step.put(self.signals.active, active);
        step.put_private(self.vars.agent_locked, active);
        self.update(step);
    }

    // Corosync and the guests' storage may still be initialising.
    fn begin_again(&self, step: &mut Step<'_, W>) {
        self.begin(step);
    }

    fn react(&self, step: &mut Step<'_, W>) {
        self.update(step);
    }

    fn fire(&self, timer: Timer, step: &mut Step<'_, W>) {
        self.lock_timer(timer, step);
        self.guest_timer(timer, step);
        self.update(step);
    }

    fn delays_shutdown(&self, nodes: NodeSet<W>, state: &State<W>) -> NodeSet<W> {
        self.held_up(nodes, state)
    }

    fn obey(&self, command: &Command<W>, step: &mut Step<'_, W>) {
        if let Command::Nodes(order @ (NodeCommand::Stop | NodeCommand::Hold), nodes) = command {
            return self.shut_down(*nodes, *order == NodeCommand::Hold, step);
        }
        if let Command::Nodes(NodeCommand::Start, nodes) = command {
            step.remove_all(self.signals.shutting_down, *nodes);
        }
        self.hosted().for_each(|guest| guest.obey(command, step));
        match command.action_for(&self.name) {
            Some((action @ "expected_votes", nodes))
                if !(nodes | step.get(self.signals.no_quorum)).is_empty() =>
            {
                step.order(Command::Operator {
                    protocol: self.cluster.clone(),
                    action: action.to_owned(),
                    nodes,
                });
            }
            Some(("force_shutdown", nodes)) => {
                let hanging = step.get(self.signals.shutting_down);
                let named = nodes.or(hanging);
                step.put_private(self.vars.forced, hanging & named);
            }
            Some(("enable", _)) => {
                step.mark(Mark::Return);
                for guest in self.hosted() {
                    step.put(guest.signals.failed, NodeSet::EMPTY);
                }
            }
            _ => {}
        }
        // Commands to nodes and daemons take effect through their signals, once those have settled.
        let is_guest = |name: &String| self.hosted().any(|guest| guest.name == *name);
        match command {
            Command::Process(_, name, _) if is_guest(name) => self.update(step),
            Command::Operator { .. } => self.update(step),
            _ => {}
        }
    }

    fn reasons(&self, step: &Step<'_, W>) -> Vec<Reason<'_, W>> {
        let reasons = self
            .guests
            .iter()
            .filter_map(|guest| self.reason(guest, step));
        reasons.chain(self.reason_for_vms(step)).collect()
    }

    fn narrator(&self) -> Option<&dyn Narrator<W>> {
        Some(self)
    }

    fn actions(&self) -> &[&'static str] {
        &ACTIONS
    }

    fn processes(&self) -> Vec<(String, NodeSet<W>)> {
        self.hosted()
            .map(|guest| (guest.name.clone(), self.members))
            .collect()
    }
}

impl<const W: usize> Narrator<W> for Proxmox<W> {
    fn fencing(&self, timer: Timer, before: &State<W>, _: &State<W>) -> Option<Remark<'_, W>> {
        let node = self.vars.reset.node(timer)?;
        let code = if !before.has(self.world.running, node) {
            "watchdog-fences-hung-node"
        } else if !before.has(self.membership.quorate, node) {
            "watchdog-fences-without-quorum"
        } else {
            "watchdog-not-updated"
        };
        Some(Remark::new(code, NodeSet::single(node)).by(NodeSet::single(node)))
    }

    fn split_brains(&self, state: &State<W>) -> Vec<Remark<'_, W>> {
        self.hosted()
            .filter_map(|guest| guest.split_brain(state))
            .collect()
    }
}
