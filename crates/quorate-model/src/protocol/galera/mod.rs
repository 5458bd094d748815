//! MariaDB Galera: virtually synchronous multi-master replication.
//!
//! # Specification
//!
//! Sources: the provider's code (gcomm `evs_proto.cpp`, `pc_proto.cpp`, `view.cpp`,
//! gcs, release 26.4.18), its documentation, and this project's measurements of
//! MariaDB 10.11.19 with Galera 26.4.23 on Debian 12 (`crates/quorate-model/tests/protocols/galera/`).
//! The defaults are in `models/galera/parameters.toml`.
//!
//! **Views** (`view`). A *view* is the set of members that deliver write sets in the same order.
//! Each member has installed one, which is *primary* if it has quorum. Members that reach each
//! other, directly or through others (gmcast relays), form a *component*. A restarted process is a
//! new incarnation with an empty view: the others still have to notice that the old one is missing.
//!
//! **Writes** complete while every member of the primary view answers. From the
//! first silent member until the next view every COMMIT hangs on every node; local
//! reads go on. A peer that comes back before it is suspected costs only the hang
//! and a moment to catch up. Where only the direct path between two members is cut,
//! writes hang until its connection counts as failed (gmcast.peer_timeout and
//! U(0, 0.5 s) for the liveness check, gmcast.cpp `check_liveness`) and a third
//! member relays; the view does not change (not measured).
//!
//! **From silence to the next view** (`detection`, `gather`). GATHER is the state in which members
//! exchange join messages until they agree on the next view; one such exchange is a *formation*.
//! In the lab it often took *extra rounds* of retransmission, whose number is drawn at random.
//!
//! ```text
//! idle --silent for evs.suspect_timeout--> suspect pending
//!      --first member's inactivity check, U(0, evs.inactive_check_period)--> GATHER
//! idle --a member leaves gracefully, or members of different views meet--> GATHER
//! GATHER --retransmission tick, every evs.join_retrans_period--> is every missing
//!      member declared gone, nobody dead who had sent a join message, and no extra
//!      round left? then the view is installed, else wait for the next tick
//! GATHER --evs.install_timeout--> who died after its join message is declared
//!      gone; with `install.breakup` three or more survivors drop each other, and
//!      merge again without quorum when the timer has run once more
//! ```
//!
//! After a crash, writes therefore stall for evs.suspect_timeout (5 s), plus the time to the first
//! inactivity check of any survivor, plus evs.join_retrans_period (1 s) for the first round and for
//! each extra one. A closed connection does not shorten this. It counts from the last message of
//! the dead peer, which without writes (`traffic = false`, or no primary component) is up to
//! evs.keepalive_period older than the crash. evs.inactive_timeout caps evs.suspect_timeout.
//!
//! **Quorum** (`view`; `Proto::have_quorum`): with P the last primary view,
//! `2 W(here & P) + W(left & P) > W(P)`; W is the total pc.weight, `here` are the members
//! present and `left` those that left gracefully. P shrinks with every view, and half is not enough.
//!
//! **Coming back** (`view`; `is_prim`, `deliver_view`): each node remembers its last
//! primary view, a running one in memory, a crashed one in gvwstate.dat, which an
//! orderly stop deletes. (1) A primary component takes everybody. (2) Without one,
//! if somebody present has run since the newest such view, all its members must
//! be present; others do not hinder. (3) If all present were restarted, they must be
//! exactly its members. (4) Else an operator: `bootstrap`, `new_cluster`,
//! `force_bootstrap` (`operator`). (5) A member that was stopped gracefully waits
//! pc.wait_prim_timeout for a primary component and gives up; one with gvwstate.dat
//! waits for ever, with its client port closed.
//!
//! **State transfer** (`transfer`): a node that is up to date is Synced at once. Another gets the
//! missing write sets (IST) while the write-set cache has them, else a full copy (SST). One donor
//! serves one joiner; an rsync SST blocks the donor's writes; a joiner whose donor
//! leaves the view aborts (`gu_abort`, an abnormal end). Donors in the joiner's
//! gmcast.segment come first (gcs_group.cpp). A donor whose joiner falls silent stays blocked
//! (`abandoned_copy`).
//!
//! **garbd** (`arbitrator`) is a member without data. As packaged it cannot write gvwstate.dat, so
//! every restart gives it a new identity, and rules 2 and 3 wait for the old one in vain.
//!
//! **Flow control**: where a member of the primary view cannot keep up (`slow`), its queue
//! grows to gcs.fc_limit, and from then on every COMMIT waits for it.
//! Packet loss, delay and disk faults are specified in `gray`.
//!
//! # Not modelled
//!
//! Certification conflicts, automatic eviction, failed IST under load, overflow pages of
//! the write-set cache, restarts that fail with the port in use, evs.max_install_timeouts
//! (never reached in the experiments), that inactivity checks run in step with the last
//! view, the few writes that slip through between two extra rounds, and positions finer than the
//! sequence of primary views.

mod abandoned_copy;
mod arbitrator;
mod ballot;
mod detection;
mod flows;
mod gather;
mod gray;
mod groups;
mod membership;
mod operator;
mod processes;
mod reasons;
mod settings;
mod transfer;
mod view;

use super::generations::Generations;
use super::optional_set::OptionalSet;
use super::{About, Protocol, ProtocolContext, Resolver, names};
use crate::automaton::gray::Gray;
use crate::automaton::voting::Voting;
use crate::automaton::{
    Automaton, Command, Counters, Node, NodeSet, Reason, Registry, Replication, SetId, Sets, Step,
    Timer, Timers,
};
use crate::scenario::error::Result;
use crate::world::process::ProcessSignals;
use groups::Groups;
use quorate_core::{signals, variables};
use settings::Settings;

/// A Galera cluster. `W` is the width of a node set in 64-bit words.
pub struct Galera<const W: usize> {
    name: String,
    /// The names by which commands address mariadbd and garbd.
    process: String,
    garbd_process: String,
    mariadb: ProcessSignals,
    garbd: Option<ProcessSignals>,
    /// Nodes that are switched on, even if frozen.
    node_up: SetId,
    /// Nodes that are switched on and not frozen.
    node_running: SetId,
    /// For each node, the nodes to which it has a direct path.
    reach: Sets,
    /// Nodes with at least one cut path.
    severed: SetId,
    /// Servers and arbitrators.
    members: NodeSet<W>,
    /// Members that run mariadbd and hold data.
    servers: NodeSet<W>,
    /// Members that can write gvwstate.dat.
    saves_gvwstate: NodeSet<W>,
    abandoned: abandoned_copy::AbandonedCopies,
    /// Members that cannot keep up with the writes.
    slow: OptionalSet<W>,
    /// Gray failures: packet loss, delay and disk faults. `None` if the scenario has none.
    gray: Option<Gray<W>>,
    pauses: Option<gray::Pauses>,
    settings: Settings,
    vars: Variables,
    formations: Formations,
    transfers: Transfers,
    timers: AllTimers,
    signals: Signals,
}

signals! {
    /// The signals that scenarios can use.
    struct Signals {
        /// Members of a Primary Component that serve reads (`wsrep_ready` is ON).
        primary,
        /// Members on which a COMMIT completes.
        writable,
        /// Members without quorum: `SELECT 1` works, but queries on tables fail with error 1047.
        nonprimary,
        /// Running members that are neither `primary` nor `nonprimary`.
        joining,
        /// Members that are sending a state transfer.
        donor,
        /// Members that have opened their client port and reported readiness to systemd. A
        /// `start_timeout` in the scenario must allow for an SST, although the real unit extends
        /// its timeout automatically.
        ready,
    }
}

/// The user documentation of this protocol.
pub const ABOUT: About = About {
    system: "MariaDB Galera",
    version: "10.11, Galera 26.4.23",
    models: "failure detection, views, quorum, weights, IST and SST, segments, flow control, \
             bootstrap, packet loss, disk faults",
    leaves_out: "certification conflicts, automatic eviction",
    evidence: "lab",
    faults: "`kill`, `stop`, `freeze` and `restart` of `process` and `arbitrators`; `cut`, \
             `partition` and node failure.",
    signals: &[("NAME", Signals::MEANINGS)],
    actions: &[
        (
            "bootstrap",
            "Sets pc.bootstrap=YES on a running survivor, or otherwise acts like \
             `force_bootstrap`. If no nodes are named, it also starts stopped members and \
             arbitrators on running nodes.",
        ),
        (
            "new_cluster",
            "Runs galera_new_cluster, which fails unless safe_to_bootstrap is 1. A mariadbd that is \
             still starting or waiting for a Primary Component is killed first.",
        ),
        (
            "force_bootstrap",
            "Sets safe_to_bootstrap to 1, and then runs galera_new_cluster. A garbd that holds the \
             Primary Component alone is restarted first.",
        ),
    ],
};

const ACTIONS: [&str; 3] = names(ABOUT.actions);

// A string after a field is the name under which data files and traces know it.
variables! {
    /// The state of the members, in memory and on disk.
    struct Variables {
        /// Members whose process runs and is not frozen, as of the last reaction.
        alive: SetId,
        /// Members whose process exists, even if it is frozen.
        present: SetId,
        /// The component of each living member. Its first member, the *leader*, has its timers.
        component: Groups,
        /// `Galera::reach` and `Galera::severed` at the last reaction, to detect changes.
        known_reach: Sets = "paths",
        known_severed: SetId = "severed",
        /// The view that each member has installed.
        view: Groups,
        /// For each member, the peers that have left its view gracefully.
        left_gracefully: Sets = "left",
        /// Members whose `left_gracefully` is not empty.
        saw_leave: SetId = "bereft",
        /// The last primary view of each member.
        last_primary: Groups = "last",
        /// The sequence number of that view. Only the order of these numbers is stored.
        primary_view_seq: Generations = "sequence",
        /// Members whose view is primary.
        in_primary: SetId = "prim",
        /// Members whose process has been in a primary view since it started.
        remembers_primary: SetId = "memory",
        /// Members whose last primary view is saved in gvwstate.dat.
        has_gvwstate: SetId = "record",
        /// Members that have all data of their last primary view.
        has_full_data: SetId = "complete",
        /// Servers in the state Synced or Donor.
        synced: SetId,
        /// Servers that have opened their client port, which they do when first Synced.
        port_open: SetId = "opened",
        /// Members that were frozen and have resumed, but have not rejoined their peers yet.
        thawed: SetId,
        /// Servers whose grastate.dat says `safe_to_bootstrap: 1`.
        safe_to_bootstrap: SetId = "safe",
        /// Servers that are to start with --wsrep-new-cluster.
        new_cluster_ordered: SetId = "new_cluster",
        /// A flag (any member means true): the operator starts the others after the bootstrap.
        start_others_after_bootstrap: SetId = "operator_helps",
        /// Members that a peer has lost and not yet declared gone.
        missing: SetId,
        /// Missing members that have been silent for evs.suspect_timeout.
        suspected: SetId = "silent",
        /// Members whose next inactivity check is scheduled.
        checking: SetId,
        /// Leaders of components whose members have different views and have yet to make contact.
        seeking: SetId,
        /// Leaders of components whose writes hang until connections have recovered.
        hanging: SetId,
        /// A flag (any member means true): the present cut has outlasted gmcast.peer_timeout.
        long_cut: SetId,
        /// Absent servers whose `gcache_window` timer is paused, because no member writes.
        gcache_window_paused: SetId = "coverage_rests",
    }
}

variables! {
    /// The view formations under way. Each occupies a *slot*: a node index under which its state
    /// and timers are stored.
    struct Formations {
        /// The slots in use.
        slots: SetId = "busy",
        /// Members that have sent a join message and still take part.
        joined: Sets,
        /// Members that have been declared gone.
        gone: Sets,
        /// Members that died or were cut off after their join message.
        dropped_out: Sets = "dead",
        /// Slots whose members have evicted each other.
        broken_up: SetId = "broken",
        /// The extra rounds that remain.
        extra_rounds: Counters,
    }
}

variables! {
    /// State transfers, by joiner.
    struct Transfers {
        /// Joiners that wait for a donor.
        queued: SetId,
        /// Joiners in the handshake with their donor.
        preparing: SetId,
        /// Joiners that receive data.
        copying: SetId,
        /// Joiners that have the data and are catching up.
        finishing: SetId,
        /// Joiners whose transfer is an SST.
        by_sst: SetId = "full",
        /// Servers that need an SST when they come back.
        needs_sst: SetId = "stale",
        /// Servers outside the primary view for which an IST is still possible.
        absent: SetId,
        /// The node index of the donor of each joiner.
        donor_of: Counters,
    }
}

variables! {
    struct AllTimers {
        /// Per missing peer: until it is suspected.
        silence: Timers,
        /// Per observer: until its next inactivity check.
        check: Timers,
        /// Per slot: until the next retransmission of join messages.
        round: Timers,
        /// Per slot: evs.install_timeout.
        install: Timers,
        /// Per component leader: until the members make contact.
        contact: Timers,
        /// Per component leader: until writes resume.
        hang: Timers,
        /// Per started member: pc.wait_prim_timeout.
        wait_prim: Timers,
        /// Per joiner: until the current stage of its transfer ends.
        transfer: Timers,
        /// Per absent server: until the write-set cache no longer allows an IST.
        gcache_window: Timers = "coverage",
        /// Per server: until an operator's bootstrap takes effect.
        bootstrap: Timers,
        /// Until the present cut has lasted gmcast.peer_timeout.
        peer_timeout: Timer,
    }
}

impl<const W: usize> Galera<W> {
    /// Sets up an instance and its signals.
    pub fn new(ctx: &ProtocolContext<'_>, registry: &mut Registry<W>) -> Result<Self> {
        let mariadb = ctx.process("process")?;
        let garbd_process = ctx.parameters.text("arbitrators")?.to_owned();
        let garbd = ctx.process_if_any("arbitrators")?;
        let hosts_of = |registry: &Registry<W>, process: ProcessSignals| {
            registry.set_info(process.works).domain
        };
        let arbitrator_nodes = garbd.map_or(NodeSet::EMPTY, |process| hosts_of(registry, process));
        let servers = (ctx.members::<W>() & hosts_of(registry, mariadb)) - arbitrator_nodes;
        if servers.is_empty() {
            let message = format!("`{}` has no member with data", ctx.name);
            return Err(ctx.parameters.error("process", message));
        }
        if let Some(node) = (ctx.members::<W>() - servers - arbitrator_nodes).first() {
            return Err(ctx.parameters.error(
                "process",
                format!(
                    "`{}` has the member `{}`, which runs neither its process nor an arbitrator",
                    ctx.name,
                    registry.node_name(node)
                ),
            ));
        }
        // A list in pc.weight or gmcast.segment has the servers first, then the arbitrators.
        let mut list_order: Vec<Node> = ctx
            .nodes
            .iter()
            .copied()
            .filter(|node| servers.contains(*node))
            .collect();
        list_order.extend(arbitrator_nodes);
        let settings = Settings::new(ctx, registry, &list_order)?;
        ctx.may_need_operator(registry);
        let channel = gray::channel(ctx, servers | arbitrator_nodes, registry)?;
        Ok(Galera {
            name: ctx.name.to_owned(),
            process: ctx.parameters.text("process")?.to_owned(),
            garbd_process,
            mariadb,
            garbd,
            node_up: ctx.signals.up,
            node_running: ctx.signals.running,
            reach: channel.reach,
            severed: channel.severed,
            members: servers | arbitrator_nodes,
            servers,
            saves_gvwstate: servers | arbitrator_nodes.when(arbitrator::saves_view(ctx)?),
            abandoned: abandoned_copy::AbandonedCopies::new(ctx.name, registry),
            slow: OptionalSet::read(ctx, "slow", NodeSet::EMPTY)?,
            gray: registry.gray.if_any(),
            pauses: gray::Pauses::new(ctx, registry)?,
            settings,
            vars: Variables::register(ctx.name, registry),
            formations: Formations::register(ctx.name, registry),
            transfers: Transfers::register(ctx.name, registry),
            timers: AllTimers::register(ctx.name, registry),
            signals: Signals::register(ctx.name, servers, registry),
        })
    }

    /// Advances failure detection, formations and state transfers after a change, and then
    /// publishes the signals.
    fn follow_up(&self, step: &mut Step<'_, W>) {
        let is_stable = self.is_stable(step);
        // In a stable cluster all living members share one view, and no change of it is pending.
        if !is_stable {
            self.update_gathers(step);
            self.watch_missing_peers(step);
            self.seek_contact(step);
        }
        // A donor whose process has ended no longer waits for its silent joiner.
        self.abandoned.retain(step.get(self.vars.present), step);
        self.match_donors(step);
        self.publish(is_stable, step);
    }

    /// Derives the signals from the state. If the cluster `is_stable`, no member is missing or
    /// joining, which saves the search for writes that wait for one.
    fn publish(&self, is_stable: bool, step: &mut Step<'_, W>) {
        let vars = &self.vars;
        let running = step.get(vars.alive) & self.servers;
        let serving = running & step.get(vars.in_primary) & step.get(vars.synced);
        let non_primary = (running & step.get(vars.port_open)) - step.get(vars.in_primary);
        let mut writable = serving - self.blocked_by_gray_failure(serving, step);
        if !is_stable {
            writable -= self.blocked_by_membership(serving, step);
        }
        if self.slow.is_given() {
            // Flow control: a slow member blocks the writes of its whole view.
            for slow in self.slow.value(step) & serving {
                writable -= vars.view.with(slow, writable, step.state());
            }
        }
        let donors = self.donors(step);
        if self.settings.sst_blocks_donor && !donors.is_empty() {
            writable -= self.blocked_donors(step);
        }
        let signals = &self.signals;
        step.put(signals.primary, serving);
        step.put(signals.writable, writable);
        step.put(signals.nonprimary, non_primary);
        step.put(signals.joining, running - serving - non_primary);
        step.put(signals.donor, donors & running);
        step.put(
            signals.ready,
            step.get(vars.port_open) & step.get(vars.present),
        );
        // Without a serving member nothing is written, so the write-set cache does not fill.
        self.pause_gcache_windows(serving.is_empty(), step);
    }
}

impl<const W: usize> Automaton<W> for Galera<W> {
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
        let mut reads: Vec<SetId> = self.reach.of(self.members).collect();
        reads.extend([self.severed, self.node_up, self.node_running]);
        self.slow.signals(&mut reads);
        reads.extend(self.pauses.iter().flat_map(|pauses| &pauses.nodes));
        if let Some(gray) = &self.gray {
            reads.extend([gray.network_reads(), gray.disk_reads()].concat());
        }
        for process in [Some(self.mariadb), self.garbd].into_iter().flatten() {
            reads.extend([process.works, process.present, process.stopped]);
        }
        reads
    }

    /// The recipients of its commands: "proc" is the automaton that starts and kills processes.
    fn commands(&self) -> Vec<&str> {
        vec!["proc"]
    }

    /// Starts as a healthy cluster: all living members are Synced in one primary view.
    fn begin(&self, step: &mut Step<'_, W>) {
        let (alive, present) = self.processes(step);
        let vars = &self.vars;
        step.put(vars.alive, alive);
        step.put(vars.present, present);
        self.find_components(alive, step);
        for id in [vars.in_primary, vars.remembers_primary, vars.has_full_data] {
            step.put(id, alive);
        }
        step.put(vars.has_gvwstate, alive & self.saves_gvwstate);
        for id in [vars.synced, vars.port_open] {
            step.put(id, alive & self.servers);
        }
        for node in self.members {
            step.put(
                vars.known_reach.at(node),
                step.get(self.reach.at(node)) & self.members,
            );
        }
        step.put(vars.known_severed, step.get(self.severed) & self.members);
        vars.view.form(alive, step);
        self.remember_primary(alive, step);
        // Galera sets safe_to_bootstrap on the only member of a primary view.
        if alive.len() == 1 {
            step.put(vars.safe_to_bootstrap, alive);
        }
        self.publish(false, step);
    }

    fn reasons(&self, step: &Step<'_, W>) -> Vec<Reason<'_, W>> {
        self.explain(step)
    }

    fn react(&self, step: &mut Step<'_, W>) {
        if self.observe(step) {
            self.follow_up(step);
        } else if self.slow.is_given() || self.gray.is_some() {
            // A slow member or a gray failure can block writes without any change of membership.
            self.publish(false, step);
        }
    }

    /// Dispatches a timer. A timer that can change neither a view nor a signal returns early, which
    /// saves the work of `follow_up`.
    fn fire(&self, timer: Timer, step: &mut Step<'_, W>) {
        let timers = &self.timers;
        if let Some(peer) = timers.silence.node(timer) {
            step.insert(self.vars.suspected, peer);
            self.watch_missing_peers(step);
            return;
        } else if let Some(observer) = timers.check.node(timer) {
            self.inactivity_check(observer, step);
        } else if let Some(slot) = timers.round.node(timer) {
            let is_view_installed = self.tick(slot, step);
            if !is_view_installed {
                return;
            }
        } else if let Some(slot) = timers.install.node(timer) {
            self.install_expired(slot, step);
        } else if let Some(node) = timers.contact.node(timer) {
            self.merge(node, step);
        } else if let Some(node) = timers.transfer.node(timer) {
            self.advance_transfer(node, step);
        } else if let Some(node) = timers.bootstrap.node(timer) {
            self.bootstrap(node, step);
        } else if let Some(node) = timers.wait_prim.node(timer) {
            self.give_up_waiting(node, step);
        } else if let Some(leader) = timers.hang.node(timer) {
            step.remove(self.vars.hanging, leader);
        } else if let Some(node) = timers.gcache_window.node(timer) {
            step.remove(self.transfers.absent, node);
            step.insert(self.transfers.needs_sst, node);
            return;
        } else if timer == timers.peer_timeout {
            step.put(self.vars.long_cut, self.members);
            return;
        } else {
            let reached = |donor, step: &Step<'_, W>| self.hosts_reached(donor, step);
            self.abandoned.fire(timer, reached, step);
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

impl<const W: usize> Protocol<W> for Galera<W> {
    fn link(&mut self, resolve: &Resolver<'_, W>) -> Result<()> {
        self.slow.link(resolve)
    }
}
