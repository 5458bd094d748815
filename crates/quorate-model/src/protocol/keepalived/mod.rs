//! Keepalived 2.2: a virtual address that moves between nodes by VRRP.
//!
//! Sources: (KS) keepalived source, tag v2.2.7; (KM) keepalived.conf(5) of 2.2.7;
//! (M) measured by this project's lab on keepalived 2.2.7, Debian 12
//! (`crates/quorate-model/tests/protocols/keepalived/keepalived.csv`, whose experiments the
//! numbers after M name). RFC 3768 (version 2) and RFC 5798 (version 3) describe the protocol;
//! where the daemon differs, the daemon counts.
//!
//! **Election.** A master sends an advertisement every `advert_int` = a
//! from the moment it becomes master. A backup restarts its timer, 3a + skew, on
//! every advertisement that it accepts: of its own priority or more, or any with
//! `nopreempt` or within `preempt_delay`. The skew is (256 - priority)/256 s in
//! version 2, times a in version 3 (KS VRRP_TIMER_SKEW_CALC). A lower
//! advertisement is discarded and the timer goes on: pre-emption waits for the
//! backup's own full timer (KS vrrp_state_backup; M 3, 5a). An advertisement of
//! priority 0 (a graceful leave) leaves the backups their skew only (M 2). A
//! master that hears a higher one (or an equal one of a higher address: later in
//! the list of members) steps down at once; one that hears a lower one answers at
//! once, so two masters that meet are one again at the next advertisement of
//! either (KS vrrp_state_master_rx; M 7).
//!
//! **States.** A daemon starts as BACKUP with a full timer, `state MASTER` or
//! not; left-over addresses are removed first (KS vrrp_init_state; M 9, 6).
//! `state MASTER` only clears `nopreempt` and `preempt_delay` (M 5m). Loss of
//! carrier, or a failed check script without weight, makes FAULT: no address, no
//! votes; then BACKUP with a full timer again.
//!
//! **Daemon.** SIGTERM, an orderly shutdown of the node, and SIGKILL of the
//! parent alone are graceful (the child has a death signal) (M 2, 6_parent).
//! SIGKILL of the child alone: silent, respawned after 30..230 ms as BACKUP (M
//! 6_child). SIGKILL of both, which is also how a crash of the process counts:
//! silent, and **the address stays on the node** until the node goes down or
//! the daemon starts again (M 6_both). SIGSTOP, a frozen node and an isolated one
//! keep the address as well (M 6b, 7b); after SIGCONT the queued advertisements
//! are read at once.
//!
//! **Check script**: see `script.rs`; a tracked process: `process.rs`; a sync group: `group.rs`;
//! who gets the packets of the clients: `caches.rs`; one-way cuts and packet loss: `gray.rs`.
//! VRRP uses neither the disk nor TCP, so only a check script can notice their faults.
//!
//! **Timers.** Advertisements that arrive are not simulated: a backup that *follows* a master
//! (hears and accepts it) runs no timer. When it stops following, the master's next advertisement
//! is due after U(0,a), and the backup's timer ends 2a and its skew later. All backups of one
//! master share that schedule as long as any of them depends on it, whether they lose the master
//! together or one by one. A full timer is simulated as a wait of 3a and then the skew, so that a
//! change of priority in between shifts it.
//!
//! NOT modelled: the transient second master of a loaded machine (the skews of neighbouring
//! priorities are 3.9 ms apart; seen in 11 of 118 trials with ordinary scheduling); priority 255
//! (address owner); address owners by IPv6; gratuitous ARP that a switch ignores; a backup whose
//! path heals during the very skew in which it would take over; a rise of priority within that skew
//! (78 ms at most for -20).

mod caches;
mod election;
mod gray;
mod group;
mod process;
mod reasons;
mod script;
mod settings;

use super::optional_set::OptionalSet;
use super::{About, Protocol, ProtocolContext, Resolver};
use crate::automaton::gray::{Detector, Transport};
use crate::automaton::narration::{Narrator, Remark};
use crate::automaton::{
    Automaton, Command, Counters, Delay, KillTarget, Mark, Nanos, Node, NodeSet, ProcessCommand,
    Reason, Registry, SetId, Sets, State, Step, Timer, Timers,
};
use crate::scenario::error::Result;
use crate::world::WorldSignals;
use crate::world::process::ProcessSignals;
use crate::world::step::StepExt;
use caches::Caches;
use gray::Impaired;
use process::TrackedProcess;
use quorate_core::{signals, variables};
use script::Script;
use settings::Settings;

/// One virtual router on several nodes. `W` is the width of a node set in 64-bit words.
pub struct Keepalived<const W: usize> {
    name: String,
    process_name: String,
    members: NodeSet<W>,
    settings: Settings,
    script: Option<Script<W>>,
    tracked: TrackedProcess<W>,
    /// The nodes on which the other instances of its sync group have no fault.
    group: OptionalSet<W>,
    world: WorldSignals,
    /// For each node, those whose advertisements reach it.
    receives_from: Sets,
    /// Packet loss and one-way cuts. `None` if the scenario has none.
    impaired: Option<Impaired<W>>,
    process: ProcessSignals,
    /// The *holders*: nodes that have the address configured. A master becomes one after a delay.
    address: SetId,
    address_name: String,
    /// The clients' ARP caches, which decide which holder gets their packets.
    caches: Caches,
    signals: Signals,
    vars: Variables,
    timers: RouterTimers,
    seen: Seen,
}

signals! {
    /// The signals that scenarios can use, besides the address.
    struct Signals {
        /// Nodes whose daemon is in the MASTER state, even if it hangs.
        master,
        /// Nodes whose daemon is in the BACKUP state.
        backup,
        /// Nodes whose daemon is in the FAULT state, because the link is down or a script without
        /// weight has failed.
        fault,
        /// Nodes on which this instance has no fault of its own; used by the other instances of a
        /// sync group.
        sound,
        /// The one holder of the virtual IP that the clients' ARP caches name. A service's `path`
        /// follows it.
        receiver,
    }
}

/// The user documentation of this protocol.
pub const ABOUT: About = About {
    system: "Keepalived",
    version: "2.2.7",
    models: "VRRP elections, check scripts, tracked processes, sync groups, preemption, crashes \
             of the parent and child processes, ARP caches, one-way cuts, packet loss",
    leaves_out: "a second holder of the virtual IP caused by overload",
    evidence: "lab",
    faults: "`kill` of `process`, or of only its parent or child; `stop` and `freeze` of \
             `process`; `cut` with and without `carrier`; `freeze` and failure of nodes.",
    signals: &[
        ("NAME", Signals::MEANINGS),
        ("NAME", &[("demoted", DEMOTED)]),
        ("ADDRESS", &[("", ADDRESS)]),
    ],
    actions: &[],
};

const ADDRESS: &str = "The virtual IP, named by the parameter `address`: nodes that hold it. Two \
                       holders are a split brain. In a service, a holder counts only if clients \
                       reach it, which a stale ARP cache can prevent.";
const DEMOTED: &str = "Nodes whose check script has failed, which lowers their priority or, if \
                       the script has no weight, puts them in FAULT.";

// A string after a field is the name under which data files and traces know it.
variables! {
    /// What the daemons know.
    struct Variables {
        /// Daemons that have not reached their first state yet.
        starting: SetId,
        /// Starting daemons that have removed left-over addresses.
        flushed: SetId,
        /// Backups that hear a master whose advertisements they accept.
        following: SetId = "held",
        /// Backups that have stopped following, until the master's next advertisement is due.
        awaiting_missed_advertisement: SetId,
        /// Nodes whose timer ran out while they were frozen.
        overdue: SetId,
        /// Backups whose `preempt_delay` is over.
        may_preempt: SetId = "impatient",
        /// Masters that will step down before the higher master has heard them.
        unheard: SetId,
        /// Masters that have started their `notify_master` script, which moves the address.
        notify_started: SetId = "notified",
        /// The master that a backup followed last. A new master keeps it, because it fixes the
        /// offset between their advertisements.
        last_master: Counters = "heard",
        /// The priority from which the skew timer was computed.
        skew_priority: Counters = "skewed_by",
    }
}

variables! {
    struct RouterTimers {
        /// Per master: until its next advertisement is due.
        advert_due: Timers = "silence",
        /// Per master: until it and a lower master in reach exchange an advertisement.
        masters_meet: Timers = "meet",
        /// Per backup: the master-down timer without the skew, and then the skew.
        master_down: Timers = "wait",
        skew: Timers,
        /// From becoming master to having the address.
        add_address: Timers = "take",
        /// Per starting daemon: until the current stage of its start ends.
        boot: Timers = "start",
        /// From the loss of carrier to FAULT.
        carrier_loss: Timers = "link",
        preempt_delay: Timers = "preempt_delay",
    }
}

variables! {
    /// The inputs at the last reaction.
    struct Seen {
        works: SetId,
        up: SetId,
        present: SetId,
        carrier: SetId,
        /// Nodes on which the check script passed, and those on which it hung.
        pass: SetId,
        hang: SetId,
        tracked: SetId,
        group: SetId,
        /// Nodes that were frozen as a whole, with their kernel.
        frozen_nodes: SetId = "stood",
        receives_from: Sets = "reach",
    }
}

/// What becomes of the address on a node whose daemon ends.
#[derive(Clone, Copy, PartialEq, Eq)]
enum AddressAtExit {
    Removed,
    LeftBehind,
}

impl<const W: usize> Keepalived<W> {
    /// Reads the parameters, and registers signals, variables and timers.
    pub fn new(ctx: &ProtocolContext<'_>, registry: &mut Registry<W>) -> Result<Self> {
        let members = ctx.members();
        let settings = Settings::read(ctx, registry)?;
        let script = Script::read(ctx, registry, members)?;
        let tracked = TrackedProcess::read(ctx, members)?;
        let group = OptionalSet::read(ctx, "sync_group", members)?;
        let process = ctx.process("process")?;
        let name = ctx.name;
        let address_name = settings::address_name(ctx, registry)?;
        let address = registry.signal(&address_name, members);
        let detector = Detector {
            transport: Transport::Datagram,
            interval: settings.advert_int,
            timeout: settings.master_down,
        };
        let channel = ctx.channel("advertisements", detector, members, registry);
        Ok(Keepalived {
            name: name.to_owned(),
            process_name: ctx.parameters.text("process")?.to_owned(),
            members,
            settings,
            script,
            tracked,
            group,
            world: ctx.through(channel).signals,
            receives_from: channel.hears,
            impaired: Impaired::new(name, registry),
            process,
            address,
            address_name,
            caches: Caches::read(ctx, address, registry)?,
            signals: Signals::register(name, members, registry),
            vars: Variables::register(name, registry),
            timers: RouterTimers::register(name, registry),
            seen: Seen::register(&format!("{name}.seen"), registry),
        })
    }

    /// Daemons that send and receive advertisements.
    #[inline]
    fn live(&self, step: &Step<'_, W>) -> NodeSet<W> {
        step.get(self.process.works) & self.members
    }

    /// Daemons in the MASTER state that are not frozen.
    #[inline]
    fn advertising(&self, step: &Step<'_, W>) -> NodeSet<W> {
        step.get(self.signals.master) & self.live(step)
    }

    /// Nodes with a daemon, frozen or not, as far as this automaton knows.
    fn daemons(&self, step: &Step<'_, W>) -> NodeSet<W> {
        step.get(self.signals.master)
            | step.get(self.signals.backup)
            | step.get(self.signals.fault)
            | step.get(self.vars.starting)
    }

    /// Whether any input has changed since the last reaction. Most reactions end here.
    fn inputs_changed(&self, step: &Step<'_, W>) -> bool {
        let same = |now: NodeSet<W>, seen: SetId| now & self.members == step.get(seen);
        let same_checks = self.script.as_ref().is_none_or(|script| {
            same(script.passing(step), self.seen.pass) && same(script.hanging(step), self.seen.hang)
        });
        let tracked = &self.tracked.ok;
        let same_processes = !tracked.is_given() || same(tracked.value(step), self.seen.tracked);
        let same_group = !self.group.is_given() || same(self.group.value(step), self.seen.group);
        let same_nodes = same_checks
            && same_processes
            && same_group
            && step.get(self.world.up) - step.get(self.world.running)
                == step.get(self.seen.frozen_nodes)
            && same(step.get(self.process.works), self.seen.works)
            && same(step.get(self.process.present), self.seen.present)
            && same(step.get(self.world.up), self.seen.up)
            && same(step.get(self.world.carrier), self.seen.carrier);
        let same_paths = |node: Node| {
            same(
                step.get(self.receives_from.at(node)),
                self.seen.receives_from.at(node),
            )
        };
        !(same_nodes && self.members.iter().all(same_paths))
    }

    /// Stores the inputs, so that the next reaction can tell what has changed.
    fn remember_inputs(&self, step: &mut Step<'_, W>) {
        let world = [
            (self.process.works, self.seen.works),
            (self.process.present, self.seen.present),
            (self.world.up, self.seen.up),
            (self.world.carrier, self.seen.carrier),
        ];
        for (now, seen) in world {
            step.put(seen, step.get(now) & self.members);
        }
        step.put(
            self.seen.tracked,
            self.tracked.ok.value(step) & self.members,
        );
        step.put(self.seen.group, self.group.value(step) & self.members);
        let frozen = step.get(self.world.up) - step.get(self.world.running);
        step.put(self.seen.frozen_nodes, frozen);
        for node in self.members {
            step.put(
                self.seen.receives_from.at(node),
                step.get(self.receives_from.at(node)) & self.members,
            );
        }
        if let Some(script) = &self.script {
            step.put(self.seen.pass, script.passing(step) & self.members);
            step.put(self.seen.hang, script.hanging(step) & self.members);
        }
    }

    /// Handles daemons that have ended, started or thawed since the last reaction.
    fn follow_daemons(&self, step: &mut Step<'_, W>) {
        let (works, seen) = (self.live(step), step.get(self.seen.works));
        let up = step.get(self.world.up);
        let daemons = self.daemons(step);
        for node in daemons - works {
            // A daemon that worked at the last reaction handles SIGTERM, even if its node has
            // finished shutting down by now. So does a frozen daemon on a running node, because
            // systemd sends SIGCONT after SIGTERM.
            let gets_sigterm = seen.contains(node) || step.has(self.world.running, node);
            if gets_sigterm && step.has(self.process.stopped, node) {
                self.send_priority_zero(node, step);
                self.forget(node, AddressAtExit::Removed, step);
            } else if !step.has(self.process.present, node) {
                // It was killed and tells nobody. Only a node that goes down loses the address.
                let address = if up.contains(node) {
                    AddressAtExit::LeftBehind
                } else {
                    AddressAtExit::Removed
                };
                self.forget(node, address, step);
            }
        }
        step.retain(self.address, up);
        for node in works - seen {
            if daemons.contains(node) {
                self.thaw(node, step);
            } else {
                step.insert(self.vars.starting, node);
                step.arm(self.timers.boot.at(node), self.settings.start_flush);
            }
        }
    }

    /// Resumes a frozen daemon. A timer that ran out meanwhile fires now, and a master soon meets
    /// the one that replaced it.
    fn thaw(&self, node: Node, step: &mut Step<'_, W>) {
        if step.has(self.vars.overdue, node) {
            step.remove(self.vars.overdue, node);
            let late = if step.has(self.vars.starting, node) {
                self.timers.boot
            } else {
                self.timers.skew
            };
            step.arm(late.at(node), Delay::Fixed(Nanos::ZERO));
        }
        if step.has(self.signals.master, node) {
            self.schedule_meeting_after_thaw(node, self.settings.thaw, step);
        }
    }

    /// Moves daemons into and out of FAULT. The loss of carrier causes FAULT after a short delay,
    /// and a dead tracked process or a fault in the sync group at once. A failed check script
    /// causes it when its result is counted, in `script.rs`. FAULT ends only when none of these
    /// causes holds.
    fn update_fault_states(&self, step: &mut Step<'_, W>) {
        let carrier = step.get(self.world.carrier);
        for node in self.live(step) & (self.daemons(step) - step.get(self.vars.starting)) {
            let link = self.timers.carrier_loss.at(node);
            if carrier.contains(node) {
                step.cancel(link);
                if step.has(self.signals.fault, node) && !self.checks_force_fault(node, step) {
                    step.remove(self.signals.fault, node);
                    step.insert(self.signals.backup, node);
                }
            } else if !step.has(self.signals.fault, node) && !step.is_armed(link) {
                step.arm(link, self.settings.carrier_loss);
            }
            if self.process_or_group_forces_fault(node, step) && !step.has(self.signals.fault, node)
            {
                self.enter_fault(node, step);
            }
        }
    }

    /// Enters FAULT. A master first advertises priority 0, so that a backup takes over soon.
    fn enter_fault(&self, node: Node, step: &mut Step<'_, W>) {
        self.send_priority_zero(node, step);
        self.drop_roles(node, step);
        step.remove(self.address, node);
        step.insert(self.signals.fault, node);
    }

    /// Advances the start of a daemon, which has two stages. After the first it removes a left-over
    /// address. After the second it runs its check script, and enters BACKUP or FAULT.
    fn on_boot_timer(&self, node: Node, step: &mut Step<'_, W>) {
        if !step.has(self.process.works, node) {
            step.insert(self.vars.overdue, node);
            return;
        }
        step.remove(self.address, node);
        if !step.has(self.vars.flushed, node) {
            step.insert(self.vars.flushed, node);
            step.arm(self.timers.boot.at(node), self.settings.start_after_flush);
            return;
        }
        step.remove(self.vars.starting, node);
        step.remove(self.vars.flushed, node);
        self.first_check(node, step);
        let eligible = step.has(self.world.carrier, node) && !self.checks_force_fault(node, step);
        step.insert(
            if eligible {
                self.signals.backup
            } else {
                self.signals.fault
            },
            node,
        );
    }

    /// Forgets a daemon that has ended. Its address may stay behind.
    fn forget(&self, node: Node, address: AddressAtExit, step: &mut Step<'_, W>) {
        self.drop_roles(node, step);
        for id in [self.signals.fault, self.vars.starting, self.vars.flushed] {
            step.remove(id, node);
        }
        step.cancel(self.timers.boot.at(node));
        step.cancel(self.timers.carrier_loss.at(node));
        if address == AddressAtExit::Removed {
            step.remove(self.address, node);
        }
        if let Some(script) = &self.script {
            script.forget(node, step);
        }
    }

    /// Handles SIGKILL of only the parent or only the child.
    ///
    /// The automaton that manages processes knows one process per daemon. It gets the command
    /// first, treats a kill of the parent as a crash, and ignores a kill of the child. This runs
    /// before `react`, which would take that crash for a silent one.
    fn on_partial_kill(&self, target: KillTarget, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        for node in nodes & self.daemons(step) & step.get(self.seen.works) {
            let present = step.has(self.process.present, node);
            match target {
                KillTarget::Parent if !present => {
                    // The child gets its death signal, and leaves gracefully.
                    self.send_priority_zero(node, step);
                    self.forget(node, AddressAtExit::Removed, step);
                }
                KillTarget::Child if step.has(self.process.works, node) => {
                    // The parent respawns the child, whose start has only the second stage.
                    self.forget(node, AddressAtExit::LeftBehind, step);
                    step.insert(self.vars.starting, node);
                    step.insert(self.vars.flushed, node);
                    step.arm(self.timers.boot.at(node), self.settings.respawn);
                    // Start the clock of the failover statistics, as the process automaton does for
                    // other kills. This is unrelated to the FAULT state.
                    step.mark(Mark::Fault);
                }
                _ => {}
            }
        }
    }

    /// Gives a new master the address. If a `notify_master` script has to move it, as in a cloud,
    /// the timer first runs once more for that script.
    fn on_add_address_timer(&self, master: Node, step: &mut Step<'_, W>) {
        match self.settings.notify {
            Some(notify) if !step.has(self.vars.notify_started, master) => {
                step.insert(self.vars.notify_started, master);
                step.arm(self.timers.add_address.at(master), notify);
            }
            _ => {
                step.insert(self.address, master);
                self.send_garp(master, step);
            }
        }
    }

    fn on_timer(&self, timer: Timer, step: &mut Step<'_, W>) {
        if let Some(master) = self.timers.advert_due.node(timer) {
            self.on_advert_due(master, step);
        } else if let Some(node) = self.timers.skew.node(timer) {
            self.on_skew_expired(node, step);
        } else if let Some(node) = self.timers.add_address.node(timer) {
            self.on_add_address_timer(node, step);
        } else if self.on_arp_cache_timer(timer, step) {
            // The caches have handled their timer.
        } else if let Some(node) = self.timers.master_down.node(timer) {
            self.arm_skew(node, step);
        } else if let Some(node) = self.timers.masters_meet.node(timer) {
            self.resolve_masters(node, step);
        } else if let Some(node) = self.timers.boot.node(timer) {
            self.on_boot_timer(node, step);
        } else if let Some(node) = self.timers.carrier_loss.node(timer) {
            if step.has(self.process.works, node) {
                self.enter_fault(node, step);
            }
        } else if let Some(node) = self.timers.preempt_delay.node(timer) {
            step.insert(self.vars.may_preempt, node);
        } else if let Some(script) = &self.script
            && let Some(node) = script.runs.check.node(timer)
        {
            self.checked(script, node, step);
        } else if let Some(impaired) = &self.impaired {
            impaired.fire(timer, step);
        }
    }
}

impl<const W: usize> Protocol<W> for Keepalived<W> {
    fn link(&mut self, resolve: &Resolver<'_, W>) -> Result<()> {
        self.tracked.ok.link(resolve)?;
        self.group.link(resolve)?;
        match &mut self.script {
            Some(script) => script.link(resolve),
            None => Ok(()),
        }
    }
}

impl<const W: usize> Narrator<W> for Keepalived<W> {
    fn split_brains(&self, state: &State<W>) -> Vec<Remark<'_, W>> {
        let remark = Remark::if_several("virtual-ip-held-twice", state.set(self.address));
        Vec::from_iter(remark.map(|remark| remark.about(&self.address_name)))
    }
}

impl<const W: usize> Automaton<W> for Keepalived<W> {
    fn name(&self) -> &str {
        &self.name
    }

    fn narrator(&self) -> Option<&dyn Narrator<W>> {
        Some(self)
    }

    fn reads(&self) -> Vec<SetId> {
        let mut reads = vec![
            self.process.works,
            self.process.present,
            self.process.stopped,
            self.world.up,
            self.world.running,
            self.world.carrier,
            self.world.clients,
        ];
        self.tracked.ok.signals(&mut reads);
        self.group.signals(&mut reads);
        reads.extend(self.world.reach.of(self.members));
        if let Some(script) = &self.script {
            script.signals(&mut reads);
        }
        if let Some(impaired) = &self.impaired {
            reads.extend(self.receives_from.of(self.members));
            reads.extend(impaired.reads(self.members));
        }
        reads
    }

    /// The state of a cluster that has been running for a long time.
    fn begin(&self, step: &mut Step<'_, W>) {
        let live = self.live(step);
        if let Some(script) = &self.script {
            let failed = live - script.passing(step);
            step.put(script.failing, failed);
        }
        self.publish_to_group(step);
        let eligible = live & step.get(self.signals.sound) & self.group.value(step);
        let best = eligible.iter().max_by_key(|node| self.rank(*node, step));
        let holder = best.map_or(NodeSet::EMPTY, NodeSet::single);
        step.put(self.address, holder);
        step.put(self.signals.master, holder);
        step.put(self.signals.backup, eligible - holder);
        step.put(self.vars.following, eligible - holder);
        step.put(self.signals.fault, live - eligible);
        for backup in eligible - holder {
            step.set_node(self.vars.last_master.at(backup), best);
        }
        best.into_iter().for_each(|node| self.send_garp(node, step));
        self.update_arp_caches(step);
        self.remember_inputs(step);
    }

    // The inputs of the script may still be initialising.
    fn begin_again(&self, step: &mut Step<'_, W>) {
        self.begin(step);
    }

    fn reasons(&self, step: &Step<'_, W>) -> Vec<Reason<'_, W>> {
        self.explain(step)
    }

    fn react(&self, step: &mut Step<'_, W>) {
        if self.inputs_changed(step) {
            self.follow_daemons(step);
            self.update_fault_states(step);
            self.watch_checks(step);
            // This compares the paths with those last seen, so it precedes `remember_inputs`.
            self.yield_to_higher_master(step);
            self.remember_inputs(step);
            // Last, start and stop the timers of backups and masters to fit the new states.
            self.update_election(step);
        } else {
            // Loss rates and the paths to the clients are not remembered, so they may have changed.
            // They decide whether a master hears a lower one and repeats its gratuitous ARP, and
            // which holder the clients reach.
            self.repeat_garp_on_lower_advert(step);
            self.update_arp_caches(step);
        }
    }

    fn fire(&self, timer: Timer, step: &mut Step<'_, W>) {
        self.on_timer(timer, step);
        // The timer may have made a new master, or changed a priority.
        self.yield_to_higher_master(step);
        self.update_election(step);
    }

    fn hears(&self, command: &Command<W>) -> bool {
        matches!(command, Command::Process(_, name, _) if *name == self.process_name)
    }

    /// Handles a kill of one of the two processes. A kill of both shows in the process signals.
    fn obey(&self, command: &Command<W>, step: &mut Step<'_, W>) {
        if let Command::Process(ProcessCommand::Kill(target), name, nodes) = command
            && *name == self.process_name
            && *target != KillTarget::All
        {
            self.on_partial_kill(*target, *nodes, step);
            self.update_election(step);
        }
    }
}
