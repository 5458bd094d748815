//! Slurm 22.05: one active controller, backups that wait for its silence.
//!
//! Sources: (SD) slurm.conf(5) and the administrator guides of 22.05; (SS) its
//! source (backup.c, heartbeat.c, controller.c, slurm_protocol_api.c); (M) measured
//! by this project's lab on 22.05.8, Debian 12 (`crates/quorate-model/tests/protocols/slurm/slurm.csv`);
//! (T) follows from the source, not measured.
//!
//! **Controllers**: the members in order are the SlurmctldHost lines. The first is
//! the primary, the others stand by. It is not multi-master, and it looks at no
//! floating address (M vip_moved_to_backup).
//!
//! **The heartbeat** in StateSaveLocation is written every min(T/4, 30 s), T =
//! SlurmctldTimeout, by the controller that acts (`state`: where that folder works).
//!
//! **A backup** pings all earlier controllers every T/3 (whole seconds; one that
//! cannot be connected costs TCPTimeout, once, in parallel). Any answer will do, of a
//! standby as well, so time-outs of several ranks do not add up. It takes over at the
//! first failed ping at which the last answer, and the heartbeat, are older than T in
//! whole seconds (SS run_backup). A crash of the process is noticed no faster than a
//! power-off (M kill9). So T=10: 9 to 14 s; T=20: 20 to 26; T=120: 90 to 162. A
//! heartbeat that still moves forbids it: a primary that is cut off and still writes
//! is never replaced, the folder is the arbiter (M isolated_primary). A heartbeat of a
//! later rank is not trusted: a backup that comes back takes control from a later
//! one, after T. One that cannot read the folder goes by the network alone (M
//! state_folder_lost). Before it acts it asks the other backups for control, which
//! costs TCPTimeout if one of them is off (M, third of four: 2.0 s), and so does each round of
//! pings before: its answers count from its end (M, 13.0 s instead of 11.0 s).
//!
//! **An unreadable state folder**: at a take-over 22.05 starts with an EMPTY state:
//! waiting jobs are forgotten, running ones are killed 5.7 s later (M 17.2, 17.4 s);
//! without the database it ends instead ("no TRES", SS). 24.05 and later refuse
//! (`unreadable_state = "refuse"`, SS). That they compare two readings of the heartbeat
//! costs no time: the first is that of the first failed ping, long before T. A daemon
//! that starts without the folder ends at once (T); systemd's rules for the process
//! decide what follows. A controller that loses the folder while it acts goes on.
//!
//! **The primary returns**: it asks the acting backups for control and has it 0.05 to
//! 1.3 s after its start (M). A backup that it cannot reach goes on: two controllers,
//! as also after a freeze, after a partition in which both sides took the other for
//! dead, or when the primary starts during those 2 s of a take-over; nothing in 22.05
//! resolves that (T). Sometimes (`give_back`) the backup hangs while
//! it gives back: the primary then needs 29 s, nobody answers meanwhile, and the hung
//! process writes heartbeats on: **the next failure of the primary has no take-over**,
//! until somebody restarts it (M 5 of 49). systemd sees nothing.
//!
//! **Clients** on the members take the first controller, in order, that accepts. A
//! standby makes them sleep T/2 and try again, up to 1.5 T: they hang. With c =
//! TCPTimeout for each dead host before it, tries come at c + k (T/2 + c): 16 s for
//! T=10, 126 or 188 for T=120 (M). A call that gives up is made again at once; after
//! two such calls only the phase of the tries is kept. If nobody accepts, commands
//! fail after MessageTimeout rounds of 1 s + c (M 29 and 149 s). A standby before the
//! one that acts makes clients hang as well; newer ones ask the next controller
//! (`clients.standby`, SS).
//!
//! **Compute nodes**: jobs go on without any controller (M). A slurmd that is silent
//! is set DOWN 2/3 to 4/3 of SlurmdTimeout after its last sign of life, seldom later (SS
//! ping_nodes.c), and its jobs are requeued; with 0 never. ReturnToService (SS
//! node_mgr.c): 0 stays DOWN until `resume`; 1 returns by itself from a silence, but not
//! after a reboot ("Node unexpectedly rebooted"), however long it was away; 2 from both.
//!
//! **slurmdbd** down: the controller goes on and queues its records.
//!
//! NOT modelled: jobs and queues, state lost because it is saved every 5 s (M 1 of
//! 12), `scontrol takeover`, clients outside the members, SlurmctldPrimaryOnProg,
//! the 90 s after which systemd kills a `Type=forking` unit that runs `slurmctld -D`
//! (`start_timeout` and `ready` of the process), the +2 s that each command costs
//! while the primary's host is off, federations.

mod backup;
mod clients;
mod compute;
mod control;
mod reasons;
mod settings;

use super::optional_set::OptionalSet;
use super::{About, Protocol, ProtocolContext, Resolver, names};
use crate::automaton::narration::{Narrator, Remark};
use crate::automaton::{
    Automaton, Command, Counters, Mark, Node, NodeSet, Reason, Registry, SetId, State, Step, Timer,
    Timers,
};
use crate::scenario::error::Result;
use crate::world::WorldSignals;
use crate::world::process::ProcessSignals;
use quorate_core::{signals, variables};
use settings::Settings;

const ACTIONS: [&str; 2] = names(ABOUT.actions);

/// The controllers of one cluster and its compute nodes.
pub struct Slurm<const W: usize> {
    name: String,
    process_name: String,
    /// The members by rank, and all before each.
    order: Vec<Node>,
    before: Vec<NodeSet<W>>,
    /// The rank of each member, by node.
    rank: Vec<usize>,
    members: NodeSet<W>,
    compute_nodes: NodeSet<W>,
    /// The members on which client commands are simulated.
    clients: NodeSet<W>,
    settings: Settings,
    /// The nodes on which StateSaveLocation works.
    state: OptionalSet<W>,
    accounting: OptionalSet<W>,
    world: WorldSignals,
    process: ProcessSignals,
    slurmd: Option<ProcessSignals>,
    slurmdbd: Option<ProcessSignals>,
    signals: Signals,
    vars: Variables,
    timers: SlurmTimers,
}

signals! {
    /// The signals that scenarios can use.
    struct Signals {
        /// Controllers that are active and responding. Two of them are a split brain.
        controller,
        /// Backup controllers that are monitoring the active one.
        standby,
        /// Controllers that are becoming active.
        taking_over,
        /// Controllers that hang while handing control back. Until an operator restarts them, there
        /// is no failover if the primary fails again.
        hung,
        /// Controllers that are active with an empty state, so that queued jobs are lost.
        forgetful,
        /// Members on which a command gets a response, including a command that has been waiting
        /// since the fault.
        responding,
        /// Members on which a command hangs.
        hanging,
        /// Compute nodes that are in service and have a working slurmd.
        compute,
        /// Compute nodes in the DOWN state.
        down,
        /// Compute nodes whose jobs were killed by a controller with an empty state.
        jobs_killed,
        /// Controllers that queue their accounting records because accounting is unavailable.
        queueing,
    }
}

/// The user documentation of this protocol.
pub const ABOUT: About = About {
    system: "Slurm",
    version: "22.05.8",
    models: "failover, heartbeat file, hangs during failback, clients, slurmd",
    leaves_out: "jobs and queues, federations",
    evidence: "lab",
    faults: "`kill`, `stop` and `freeze` of `process`, `slurmd` and `slurmdbd`; loss of the state \
             directory (`state`); `cut` and node failure.",
    signals: &[("NAME", Signals::MEANINGS)],
    actions: &[
        (
            "resume",
            "Runs scontrol update state=resume on the compute nodes that respond.",
        ),
        (
            "restart",
            "Restarts each slurmctld that hangs, or that is active although a higher-priority \
             controller is active too.",
        ),
    ],
};

variables! {
    /// What the daemons know, frozen ones too.
    struct Variables {
        /// Daemons in control, and backups that stand by.
        acting: SetId,
        waits: SetId,
        /// Backups that have not pinged yet.
        fresh: SetId,
        /// Backups whose pings are not simulated: they fail, but the heartbeat forbids a takeover.
        resigned: SetId,
        /// Backups for which the heartbeat is older than the timeout, or will be within a second.
        stale: SetId,
        nearly_stale: SetId,
        /// Backups whose rounds of pings wait for an earlier controller that is off.
        late: SetId,
        /// Daemons whose `control` timer expired while they were frozen.
        overdue: SetId,
        /// Compute nodes that have lost power or kernel since slurmd last registered.
        rebooted: SetId,
        /// DOWN for another reason than silence.
        barred: SetId,
        /// Give-backs of each process.
        gave_back: Counters,
        /// Nanoseconds since the last answer, at the last or next ping, and what that ping costs.
        silent: Counters,
        ping_cost: Counters,
        /// The stage of a startup or takeover (see `control.rs`), or 0.
        stage: Counters,
        /// How long a client's call has lasted at its last try; calls that gave up.
        waited: Counters,
        calls: Counters,

    }
}

variables! {
    struct SlurmTimers {
        /// The end of the current `stage`.
        control: Timers,
        ping: Timers,
        /// Until an unanswered ping has failed.
        verdict: Timers,
        heartbeat: Timers,
        /// Until a controller with an empty state kills the running jobs.
        purge: Timers,
        retry: Timers,
        down: Timers = "slurmd_timeout",
    }
}

/// The process that the parameter names, if it names one.
fn optional_process(ctx: &ProtocolContext<'_>, path: &str) -> Result<Option<ProcessSignals>> {
    if ctx.parameters.text(path)?.trim().is_empty() {
        return Ok(None);
    }
    ctx.process(path).map(Some)
}

impl<const W: usize> Slurm<W> {
    /// Reads the parameters and registers what the instance needs.
    pub fn new(ctx: &ProtocolContext<'_>, registry: &mut Registry<W>) -> Result<Self> {
        let params = ctx.parameters;
        let (name, members) = (ctx.name, ctx.members());
        let compute_nodes = ctx.nodes_or("compute", members, registry)?;
        let settings = Settings::read(ctx, registry)?;
        ctx.may_need_operator(registry);
        let process = ctx.process("process")?;
        let slurmd = optional_process(ctx, "slurmd")?;
        let slurmdbd = optional_process(ctx, "slurmdbd")?;

        let mut rank = vec![usize::MAX; registry.nodes()];
        for (index, node) in ctx.nodes.iter().enumerate() {
            rank[node.index()] = index;
        }
        let before = (0..ctx.nodes.len())
            .map(|rank| ctx.nodes[..rank].iter().copied().collect())
            .collect();
        let signals = Signals::register(name, members, registry);
        for id in [signals.compute, signals.down, signals.jobs_killed] {
            registry.set_domain(id, compute_nodes);
        }
        Ok(Slurm {
            name: name.to_owned(),
            process_name: params.text("process")?.to_owned(),
            order: ctx.nodes.clone(),
            before,
            rank,
            members,
            compute_nodes,
            clients: members,
            settings,
            state: OptionalSet::read(ctx, "state", members)?,
            accounting: OptionalSet::read(ctx, "accounting", members)?,
            world: ctx.signals,
            process,
            slurmd,
            slurmdbd,
            signals,
            vars: Variables::register(name, registry),
            timers: SlurmTimers::register(name, registry),
        })
    }

    /// Daemons that run and are not frozen.
    #[inline]
    fn live(&self, step: &Step<'_, W>) -> NodeSet<W> {
        step.get(self.process.works) & self.members
    }

    /// Nodes with a daemon, frozen or not, as far as this automaton knows.
    fn daemons(&self, step: &Step<'_, W>) -> NodeSet<W> {
        step.get(self.vars.acting)
            | step.get(self.vars.waits)
            | step.get(self.signals.taking_over)
            | step.get(self.signals.hung)
    }

    fn rank(&self, node: Node) -> usize {
        self.rank[node.index()]
    }

    /// Nodes that packets from `from` get to and that run.
    fn reached(&self, from: Node, step: &Step<'_, W>) -> NodeSet<W> {
        step.get(self.world.reach.at(from)) & step.get(self.world.running)
    }

    /// Controllers with a database beside them.
    fn accounted(&self, step: &Step<'_, W>) -> NodeSet<W> {
        let available = self.accounting.value(step);
        match &self.slurmdbd {
            Some(slurmdbd) => available & step.get(slurmdbd.works),
            None => available,
        }
    }

    /// Writes the signals that follow from what the daemons know.
    fn publish(&self, step: &mut Step<'_, W>) {
        let live = self.live(step);
        let acting = step.get(self.vars.acting) & live;
        step.put(self.signals.controller, acting);
        step.put(self.signals.standby, step.get(self.vars.waits) & live);
        step.put(self.signals.queueing, acting - self.accounted(step));
        let forgetful = step.get(self.signals.forgetful) & step.get(self.vars.acting);
        step.put(self.signals.forgetful, forgetful);
        if forgetful.is_empty() {
            step.put(self.signals.jobs_killed, NodeSet::EMPTY);
        }
    }

    /// Updates the signals, backups, clients and compute nodes.
    fn settle(&self, step: &mut Step<'_, W>) {
        self.publish(step);
        for node in step.get(self.vars.waits) {
            self.watch(node, step);
        }
        for node in self.clients {
            self.serve(node, step);
        }
        self.follow_compute(step);
    }

    fn handle_timer(&self, timer: Timer, step: &mut Step<'_, W>) {
        let timers = &self.timers;
        if let Some(node) = timers.ping.node(timer) {
            self.send_ping(node, step);
        } else if let Some(node) = timers.verdict.node(timer) {
            self.ping_failed(node, step);
        } else if let Some(node) = timers.heartbeat.node(timer) {
            self.heartbeat_ages(node, step);
        } else if let Some(node) = timers.control.node(timer) {
            self.advance(node, step);
        } else if let Some(node) = timers.retry.node(timer) {
            self.retried(node, step);
        } else if let Some(node) = timers.purge.node(timer) {
            if step.has(self.signals.forgetful, node) {
                step.put(self.signals.jobs_killed, step.get(self.signals.compute));
            }
        } else if let Some(node) = timers.down.node(timer) {
            self.set_down(node, step);
        }
    }
}

impl<const W: usize> Protocol<W> for Slurm<W> {
    fn link(&mut self, resolve: &Resolver<'_, W>) -> Result<()> {
        self.state.link(resolve)?;
        self.accounting.link(resolve)
    }
}

impl<const W: usize> Narrator<W> for Slurm<W> {
    fn split_brains(&self, state: &State<W>) -> Vec<Remark<'_, W>> {
        let controllers = state.set(self.signals.controller);
        Vec::from_iter(Remark::if_several("second-controller", controllers))
    }
}

impl<const W: usize> Automaton<W> for Slurm<W> {
    fn name(&self) -> &str {
        &self.name
    }

    fn narrator(&self) -> Option<&dyn Narrator<W>> {
        Some(self)
    }

    fn reads(&self) -> Vec<SetId> {
        let (process, world) = (self.process, self.world);
        let mut reads = vec![
            process.works,
            process.present,
            process.frozen,
            world.running,
            world.up,
        ];
        reads.extend(
            self.slurmd
                .iter()
                .chain(&self.slurmdbd)
                .map(|daemon| daemon.works),
        );
        reads.extend(self.world.reach.of(self.members));
        self.state.signals(&mut reads);
        self.accounting.signals(&mut reads);
        reads
    }

    fn skip_unread(&mut self, is_read: &dyn Fn(SetId) -> bool) {
        self.clients = self
            .members
            .when(is_read(self.signals.responding) || is_read(self.signals.hanging));
    }

    fn commands(&self) -> Vec<&str> {
        vec!["proc"]
    }

    /// The state of a cluster that has been running for a long time.
    fn begin(&self, step: &mut Step<'_, W>) {
        let live = self.live(step);
        let first = self.order.iter().find(|node| live.contains(**node));
        let acting = first.map_or(NodeSet::EMPTY, |node| NodeSet::single(*node));
        step.put(self.vars.acting, acting);
        step.put(self.vars.waits, live - acting);
        let served = match first {
            Some(_) => step.get(self.world.running) & self.members,
            None => NodeSet::EMPTY,
        };
        step.put(self.signals.responding, served);
        self.publish(step);
        let alive = self.slurmd_works(step);
        step.put(self.signals.compute, alive);
    }

    // The storage of the state folder may still be initialising.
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
        self.follow_daemons(step);
        self.settle(step);
    }

    fn fire(&self, timer: Timer, step: &mut Step<'_, W>) {
        self.handle_timer(timer, step);
        self.settle(step);
    }

    fn hears(&self, command: &Command<W>) -> bool {
        command.action_for(self.name()).is_some()
    }

    fn obey(&self, command: &Command<W>, step: &mut Step<'_, W>) {
        let Some((action, nodes)) = command.action_for(&self.name) else {
            return;
        };
        let all = nodes.is_empty();
        match action {
            "resume" => self.resume(if all { self.compute_nodes } else { nodes }, step),
            "restart" => self.restart(if all { self.members } else { nodes }, step),
            _ => return,
        }
        step.mark(Mark::Return);
        self.settle(step);
    }

    fn actions(&self) -> &[&'static str] {
        &ACTIONS
    }
}
