//! Windows Server failover clustering: dynamic quorum, a witness, and clustered roles.
//!
//! # Specification
//!
//! No source code is public and nothing was measured. Sources, all by Microsoft: "Understanding
//! cluster and pool quorum", "Configure and manage quorum", "Recover a failover cluster without
//! quorum", the reference of the cluster, group and resource properties, and the articles
//! "Behavior of Dynamic Witness on Windows Server 2012 R2" and "Virtual Machine Compute
//! Resiliency". Rules that they do not state are marked as assumed.
//!
//! **Regroup** (`quorum`). A node is missed after `threshold` heartbeats, one every `delay`; a
//! Cluster service that crashes is missed at once (assumed). All failures until then count as
//! simultaneous. The nodes that all reach each other and have a majority of the current votes
//! remain the cluster, and the others stop their roles. If two sides could each win with the
//! witness, one gets it at random (assumed).
//!
//! **Dynamic quorum** (`quorum`). The votes are reassigned only after a successful regroup, a
//! join, or before a graceful shutdown. An even number of nodes is made odd by the witness or,
//! without a working one, by taking the vote of one node: `lower_quorum_priority_node_id`, or one at
//! random. So two nodes without a witness survive any graceful shutdown but only half of the
//! crashes. A cluster with a witness never goes below three votes: its last node needs the witness.
//!
//! **Cold start** (`quorum`) needs a majority of the last votes. A disk witness holds the cluster
//! database. A file share or cloud witness only records which copy is the newest, so it helps only
//! nodes that include a member of the last cluster (a partition in time).
//!
//! **Forced quorum** starts a cluster with the nodes present. If another partition is still
//! running, both run the roles until they meet, and the forced one then prevails. Nodes that start
//! later are assumed to be started with `-PreventQuorum`.
//!
//! **Roles** (`roles`). The roles of a lost node start on the first available preferred owner, or
//! else on the node with the fewest (assumed). A virtual machine first waits `resiliency_default_period` for its
//! node to return, and is paused meanwhile, as on block storage. A role that fails is restarted
//! `restart_threshold` times in `restart_period`, then moved `failover_threshold` times in
//! `failover_period`, and then left failed for `retry_period_on_failure`. Moves after the loss of a
//! node do not count (assumed).
//!
//! **Preferred owners** are an ordered list. With `auto_failback`, a role moves to one that joins
//! and precedes its owner (Microsoft's help, "To specify preferred owners of a group"). A role that
//! fails moves to the next node of the list, which all other nodes follow ("Preferred Owners in a
//! Cluster").
//!
//! **Quarantine.** A node that drops out `quarantine_threshold` times within an hour cannot join
//! for `quarantine_duration`. At most a quarter of the nodes are quarantined, but at least one, and
//! only while the cluster runs (assumed).
//!
//! # Not modelled
//!
//! Storage Spaces Direct and its pool quorum (use `needs`); SQL Server availability groups and
//! their data loss; several cluster networks; sites and `PreferredSite`; dependencies and
//! priorities of roles; disk-only quorum; virtual machines on SMB storage, which keep running on an
//! isolated node; DNS caching after a failover across subnets.

mod quorum;
mod roles;

use super::hosted::{self, Hosted};
use super::optional_set::OptionalSet;
use super::{About, Protocol, ProtocolContext, Resolver, by_node, names};
use crate::automaton::narration::{Narrator, Remark};
use crate::automaton::registry::ManagedVms;
use crate::automaton::voting::Voting;
use crate::automaton::{
    Automaton, Command, Counters, Delay, Mark, Nanos, Node, NodeSet, Reason, Registry, SetId,
    State, Step, Timer, Timers,
};
use crate::scenario::error::Result;
use crate::world::WorldSignals;
use crate::world::process::ProcessSignals;
use quorate_core::{signals, variables};
use roles::Role;

const ACTIONS: [&str; 3] = names(ABOUT.actions);

#[derive(Clone, Copy, PartialEq, Eq)]
enum Witness {
    None,
    Disk,
    /// A file share or a cloud witness: the two differ only in where they are.
    Share,
}

const WITNESSES: [(&str, Witness); 4] = [
    ("none", Witness::None),
    ("disk", Witness::Disk),
    ("file_share", Witness::Share),
    ("cloud", Witness::Share),
];

/// One cluster.
pub(crate) struct Wsfc<const W: usize> {
    name: String,
    members: NodeSet<W>,
    world: WorldSignals,
    process: ProcessSignals,
    process_name: String,
    /// Nodes with a NodeWeight of 1.
    weighted: NodeSet<W>,
    lower_priority: NodeSet<W>,
    other_subnet: NodeSet<W>,
    dynamic: bool,
    drains: bool,
    witness: Witness,
    witness_host: Option<Node>,
    witness_reach: OptionalSet<W>,
    quarantine_threshold: u64,
    times: Times,
    roles: Vec<Role<W>>,
    vms: Option<ManagedVms>,
    signals: Signals,
    vars: Variables,
}

struct Times {
    /// From a failure to the end of the regroup, within a subnet and across subnets.
    same_subnet: Delay,
    cross_subnet: Delay,
    regroup: Nanos,
    join: Delay,
    hang: Nanos,
    witness_check: Nanos,
    witness_retry: Nanos,
    resiliency: Nanos,
    quarantine: Nanos,
}

signals! {
    struct Signals {
        /// Nodes in the active membership of a cluster that has quorum.
        member,
        /// Nodes that have a vote at present (DynamicWeight).
        voter,
        /// Nodes that have dropped out, and whose virtual machines wait for their return.
        isolated,
        /// Nodes that may not join because they have dropped out too often.
        quarantined,
        /// Nodes whose Cluster service runs while no cluster exists or can form.
        no_quorum,
    }
}

variables! {
    struct Variables {
        /// The cluster that has quorum, and one that was forced beside it.
        cluster: SetId,
        forced: SetId,
        /// Members whose Cluster service has ended without the others knowing yet.
        lost: SetId,
        /// Nodes that have the newest cluster database.
        current: SetId,
        /// Flags, which hold all members or none.
        witness_votes: SetId,
        witness_online: SetId,
        drops: Counters,
        heartbeat: Timer,
        regroup: Timer,
        join: Timer,
        witness_check: Timer,
        witness_retry: Timer,
        hang: Timers,
        resiliency: Timers,
        quarantine: Timers,
        quarantine_window: Timers,
    }
}

/// The user documentation of this protocol.
pub(crate) const ABOUT: About = About {
    system: "Windows Server failover clustering",
    version: "2012 R2 to 2025",
    models: "heartbeats, dynamic quorum and witness, disk, file share and cloud witnesses, cold \
             start, forced quorum, restart and failover limits of roles, drain on shutdown, \
             virtual machine resiliency, quarantine",
    leaves_out: "Storage Spaces Direct, availability groups, several cluster networks, preferred \
                 sites, dependencies between roles",
    evidence: "documentation",
    faults: "`kill`, `stop` and `freeze` of `process` or a role; `cut`, `partition` and node \
             failure.",
    signals: &[
        ("NAME", Signals::MEANINGS),
        ("NAME.ROLE", hosted::Signals::MEANINGS),
    ],
    actions: &[
        (
            "force_quorum",
            "Runs Start-ClusterNode -FixQuorum: in the partition of the named nodes, or by default \
             in the largest if no cluster can form.",
        ),
        (
            "start_role",
            "Runs Start-ClusterGroup for the failed roles.",
        ),
        (
            "clear_quarantine",
            "Runs Start-ClusterNode -ClearQuarantine.",
        ),
    ],
};

impl<const W: usize> Wsfc<W> {
    /// Reads the parameters, and registers signals and timers.
    pub(crate) fn new(ctx: &ProtocolContext<'_>, registry: &mut Registry<W>) -> Result<Self> {
        let (params, name, members) = (ctx.parameters, ctx.name, ctx.members());
        let weights = by_node::numbers(ctx, registry, "node_weight", &ctx.nodes, 1)?;
        let weighted = members.filter(|node| weights[node.index()] > 0);
        if weighted.is_empty() {
            let error = params.error("node_weight", format!("no node of `{name}` has a vote"));
            return Err(error.help("give at least one node the weight 1"));
        }
        let host = ctx.nodes_or("witness_host", NodeSet::EMPTY, registry)?;
        if host.len() > 1 {
            let error = params.error("witness_host", "`witness_host` must be one node");
            return Err(error.help("describe a clustered file server with `witness_reach`"));
        }
        // Get-ClusterNode numbers the nodes from 1.
        let id =
            params.integer("lower_quorum_priority_node_id", 0, ctx.nodes.len() as i64)? as usize;
        let regroup = params.duration("regroup")?;
        let detection = |subnet: &str| -> Result<Delay> {
            let delay = params.positive_duration(&format!("{subnet}_subnet_delay"))?;
            let threshold =
                params.integer(&format!("{subnet}_subnet_threshold"), 1, 10_000)? as u64;
            Ok(Delay::after(delay.times(threshold - 1) + regroup, delay))
        };
        let signals = Signals::register(name, members, registry);
        let mut roles = Vec::new();
        let vms = ctx.vms(registry);
        for role in hosted::names(ctx, "role", Signals::MEANINGS, vms.is_some())? {
            roles.push(Role::new(ctx, role, registry)?);
        }
        Ok(Wsfc {
            name: name.to_owned(),
            members,
            world: ctx.signals,
            process: ctx.process("process")?,
            process_name: params.text("process")?.to_owned(),
            weighted,
            lower_priority: ctx.nodes[..id].last().copied().into_iter().collect(),
            other_subnet: ctx.nodes_or("other_subnet", NodeSet::EMPTY, registry)?,
            dynamic: params.flag("dynamic_quorum")?,
            drains: params.flag("drain_on_shutdown")?,
            witness: params.word("witness", &WITNESSES)?,
            witness_host: host.first(),
            witness_reach: OptionalSet::read(ctx, "witness_reach", members)?,
            quarantine_threshold: params.integer("quarantine_threshold", 0, i64::from(u32::MAX))?
                as u64,
            times: Times {
                same_subnet: detection("same")?,
                cross_subnet: detection("cross")?,
                regroup,
                join: ctx.delay("join", registry)?,
                hang: params.positive_duration("hang_timeout")?,
                witness_check: params.positive_duration("witness_check")?,
                witness_retry: params.positive_duration("witness_retry")?,
                resiliency: params.duration("resiliency_default_period")?,
                quarantine: params.duration("quarantine_duration")?,
            },
            roles,
            vms,
            signals,
            vars: Variables::register(name, registry),
        })
    }

    fn hosted(&self) -> impl Iterator<Item = &Hosted<W>> + Clone {
        self.roles.iter().map(|role| &role.hosted)
    }

    fn update(&self, step: &mut Step<'_, W>) {
        self.update_membership(step);
        self.update_roles(step);
        self.update_vms(step);
    }
}

impl<const W: usize> Protocol<W> for Wsfc<W> {
    fn link(&mut self, resolve: &Resolver<'_, W>) -> Result<()> {
        self.witness_reach.link(resolve)?;
        self.roles
            .iter_mut()
            .try_for_each(|role| role.hosted.needs.link(resolve))
    }
}

impl<const W: usize> Automaton<W> for Wsfc<W> {
    fn name(&self) -> &str {
        &self.name
    }

    fn voting(&self) -> Option<&dyn Voting<W>> {
        Some(self)
    }

    fn reads(&self) -> Vec<SetId> {
        let (world, process) = (&self.world, &self.process);
        let mut reads = vec![world.up, world.running, world.clients];
        reads.extend([process.works, process.present, process.stopped]);
        let nodes = self.members.iter().chain(self.witness_host);
        reads.extend(nodes.map(|node| world.reach.at(node)));
        self.witness_reach.signals(&mut reads);
        self.hosted().for_each(|role| role.reads(&mut reads));
        reads.extend(self.vms.iter().flat_map(|vms| vms.requests()));
        reads
    }

    fn writes(&self) -> Vec<SetId> {
        self.vms.iter().flat_map(|vms| vms.decisions()).collect()
    }

    fn commands(&self) -> Vec<&str> {
        vec!["proc"]
    }

    fn begin(&self, step: &mut Step<'_, W>) {
        self.initialise_votes(step);
        self.initialise_roles(step);
        self.update(step);
    }

    // The witness and what the roles need may still be initialising.
    fn begin_again(&self, step: &mut Step<'_, W>) {
        self.begin(step);
    }

    fn react(&self, step: &mut Step<'_, W>) {
        self.update(step);
    }

    fn fire(&self, timer: Timer, step: &mut Step<'_, W>) {
        self.membership_timer(timer, step);
        self.role_timer(timer, step);
        self.update(step);
    }

    fn obey(&self, command: &Command<W>, step: &mut Step<'_, W>) {
        if let Some((action, nodes)) = command.action_for(&self.name) {
            match action {
                "force_quorum" => self.force_quorum(nodes, step),
                "start_role" => self.roles.iter().for_each(|role| role.clear(step)),
                "clear_quarantine" if nodes.is_empty() => {
                    step.put(self.signals.quarantined, NodeSet::EMPTY);
                }
                "clear_quarantine" => step.remove_all(self.signals.quarantined, nodes),
                _ => return,
            }
            step.mark(Mark::Return);
            self.update(step);
        } else if let Command::Process(_, name, _) = command
            && let Some(role) = self.hosted().find(|role| role.name == *name)
        {
            role.obey(command, step);
            self.update(step);
        }
    }

    fn reasons(&self, step: &Step<'_, W>) -> Vec<Reason<'_, W>> {
        match self.quorum_reason(step) {
            Some(reason) => vec![reason],
            None => self
                .roles
                .iter()
                .filter_map(|role| self.role_reason(role, step))
                .collect(),
        }
    }

    fn narrator(&self) -> Option<&dyn Narrator<W>> {
        Some(self)
    }

    fn actions(&self) -> &[&'static str] {
        &ACTIONS
    }

    fn processes(&self) -> Vec<(String, NodeSet<W>)> {
        self.hosted()
            .map(|role| (role.name.clone(), self.members))
            .collect()
    }
}

impl<const W: usize> Narrator<W> for Wsfc<W> {
    fn split_brains(&self, state: &State<W>) -> Vec<Remark<'_, W>> {
        self.hosted()
            .filter_map(|role| role.split_brain(state))
            .collect()
    }
}
