//! The models of real systems, one file or folder each. Its doc comment is its specification, with
//! sources. Its defaults are in `models/KIND/parameters.toml`, and its texts in `models/KIND/words.toml`.
//!
//! A protocol is a type that implements [`Protocol`] and [`Automaton`], with a `mod` line and an entry
//! in the table below. `docs/contributing/first-protocol.md` is the checklist for adding one.

use crate::automaton::evaluate::{Groups, Set};
use crate::automaton::gray::{Channel, Detector};
use crate::automaton::registry::ManagedVms;
use crate::automaton::{Automaton, Delay, Node, NodeSet, Registry, SetId, TimerClass};
use crate::grouping::distinct;
use crate::scenario::error::{Origin, Result, ScenarioError};
use crate::scenario::nearest::suggestion;
use crate::scenario::parameters::{LocatedSet, Parameters, in_expression};
use crate::scenario::{Files, Group, ProcessSpec, ProtocolSpec};
use crate::world::WorldSignals;
use crate::world::process::ProcessSignals;
use membership::Membership;
use std::cell::RefCell;

mod backlog;
pub mod by_node;
mod ceph;
mod client;
pub mod cloudstack;
mod connection;
pub mod copysets;
pub mod corosync;
pub mod daemons;
pub mod drbd;
pub mod dynamic_voting;
pub mod enough_replicas;
pub mod failover_manager;
mod full_disks;
pub mod galera;
pub mod generations;
pub mod gluster;
pub mod group_replication;
pub mod haproxy;
pub(crate) mod hosted;
pub mod kafka;
pub mod keepalived;
pub mod kubernetes;
mod last_writes;
pub mod mariadb_replication;
pub mod membership;
pub mod mongodb;
pub mod optional_set;
pub mod pacemaker;
mod pair_timers;
pub mod patroni;
mod phases;
mod placement;
pub(crate) mod pool;
pub mod prometheus;
pub(crate) mod proxmox;
pub mod rabbitmq;
pub mod raft;
mod redis_claim;
pub mod redis_cluster;
mod redis_persistence;
pub mod redis_sentinel;
mod redis_slow_disks;
mod redis_sync;
mod refusals;
pub mod registered;
pub mod resync;
pub mod router;
pub mod slurm;
mod software;
pub mod standby;
mod start_deadline;
pub mod streaming;
pub(crate) mod wsfc;

/// The protocols: kind, file, type.
macro_rules! protocols {
    ($($kind:literal => $module:ident :: $type:ident),* $(,)?) => {
        /// Every built-in kind of protocol with the text of its parameter file.
        pub const CATALOGUE: &[(&str, &str)] = &[
            $(($kind, crate::data::text($kind, "parameters.toml"))),*
        ];

        /// The user documentation of a kind of protocol.
        pub fn about(kind: &str) -> Option<&'static About> {
            match kind {
                $($kind => Some(&$module::ABOUT),)*
                _ => None,
            }
        }

        /// Builds a protocol instance of the given kind.
        pub fn build<const W: usize>(
            kind: &str,
            ctx: &ProtocolContext<'_>,
            registry: &mut Registry<W>,
        ) -> Result<Box<dyn Protocol<W>>> {
            match kind {
                $($kind => Ok(Box::new($module::$type::<W>::new(ctx, registry)?)),)*
                _ => match registered::constructor(kind) {
                    Some(build) => build(ctx, registry),
                    None => Err(ScenarioError::at(
                        ctx.parameters.origin(),
                        format!("there is no protocol `{kind}`"),
                        "unknown protocol",
                    )),
                },
            }
        }
    };
}

protocols! {
    "ceph" => ceph::Ceph,
    "client" => client::Client,
    "cloudstack" => cloudstack::Cloudstack,
    "copysets" => copysets::Copysets,
    "corosync" => corosync::Corosync,
    "drbd" => drbd::Drbd,
    "dynamic_voting" => dynamic_voting::DynamicVoting,
    "failover_manager" => failover_manager::FailoverManager,
    "galera" => galera::Galera,
    "gluster" => gluster::Gluster,
    "group_replication" => group_replication::GroupReplication,
    "haproxy" => haproxy::Haproxy,
    "kafka" => kafka::Kafka,
    "keepalived" => keepalived::Keepalived,
    "kubernetes" => kubernetes::Kubernetes,
    "mariadb_replication" => mariadb_replication::MariadbReplication,
    "mongodb" => mongodb::Mongodb,
    "pacemaker" => pacemaker::Pacemaker,
    "patroni" => patroni::Patroni,
    "prometheus" => prometheus::Prometheus,
    "proxmox" => proxmox::Proxmox,
    "rabbitmq" => rabbitmq::Rabbitmq,
    "raft" => raft::Raft,
    "redis_cluster" => redis_cluster::RedisCluster,
    "redis_sentinel" => redis_sentinel::RedisSentinel,
    "resync" => resync::Resync,
    "router" => router::Router,
    "slurm" => slurm::Slurm,
    "standby" => standby::Standby,
    "wsfc" => wsfc::Wsfc,
}

/// Names with their descriptions.
pub type Meanings = &'static [(&'static str, &'static str)];

/// The user documentation of a protocol, from which `quorate protocols` and
/// docs/generated/protocols.md are generated.
pub struct About {
    /// The real system, or the class of systems.
    pub system: &'static str,
    /// Its version that the model was checked against; none for textbook models.
    pub version: &'static str,
    /// What is modelled.
    pub models: &'static str,
    /// Notable omissions. The protocol's module documentation has the full list.
    pub leaves_out: &'static str,
    /// Where the facts come from: this project's lab, the source, the documentation, papers.
    pub evidence: &'static str,
    /// The faults that it understands, as fault scripts and loads name them.
    pub faults: &'static str,
    /// Signals, grouped by prefix. NAME is the name of the instance.
    pub signals: &'static [(&'static str, Meanings)],
    /// What operators can do.
    pub actions: Meanings,
}

/// The names without their descriptions.
const fn names<const N: usize>(meanings: Meanings) -> [&'static str; N] {
    assert!(meanings.len() == N);
    let mut names = [""; N];
    let mut index = 0;
    while index < N {
        names[index] = meanings[index].0;
        index += 1;
    }
    names
}

/// Looks up a set expression of the scenario.
pub type Resolver<'a, const W: usize> = dyn Fn(&LocatedSet) -> Result<Set<W>> + 'a;

/// An automaton that models a real system.
pub trait Protocol<const W: usize>: Automaton<W> + upcast::Upcast<W> {
    /// Looks up the set expressions among the parameters. Called once, when all
    /// signals of the scenario have their names.
    fn link(&mut self, _resolve: &Resolver<'_, W>) -> Result<()> {
        Ok(())
    }

    /// Reads the scenario's processes, for protocols that depend on systemd's restart policy.
    #[doc(hidden)]
    fn read_units(&mut self, _units: &[ProcessSpec]) {}

    /// The membership signals, if the protocol is a membership service.
    fn membership(&self) -> Option<Membership> {
        None
    }

    /// Its signals in which failed servers keep receiving requests until they are detected.
    #[doc(hidden)]
    fn pools(&self) -> Vec<pool::Pool<W>> {
        Vec::new()
    }

    /// Reads the pools of all protocols, once they are linked.
    #[doc(hidden)]
    fn read_pools(&mut self, _pools: &[pool::Pool<W>]) {}

    /// For each replicated system that it writes to, the set of the nodes that get the writes.
    #[doc(hidden)]
    fn receivers(&self) -> Vec<(String, SetId)> {
        Vec::new()
    }

    /// The protocol as a plain automaton.
    fn into_automaton(self: Box<Self>) -> Box<dyn Automaton<W>>
    where
        Self: 'static,
    {
        self.upcast()
    }
}

/// Lets [`Protocol::into_automaton`] have a default, where `Self` is not known to be sized.
mod upcast {
    use crate::automaton::Automaton;

    pub trait Upcast<const W: usize> {
        fn upcast(self: Box<Self>) -> Box<dyn Automaton<W>>
        where
            Self: 'static;
    }

    impl<const W: usize, T: Automaton<W>> Upcast<W> for T {
        fn upcast(self: Box<Self>) -> Box<dyn Automaton<W>>
        where
            Self: 'static,
        {
            self
        }
    }
}

/// Where a protocol instance is set up.
#[derive(Clone)]
pub struct ProtocolContext<'a> {
    /// The name of the instance; its signals begin with it.
    pub name: &'a str,
    /// Its nodes in the order in which the scenario lists them.
    pub nodes: Vec<Node>,
    /// Its parameters.
    pub parameters: &'a Parameters,
    /// The signals of the world.
    pub signals: WorldSignals,
    /// The processes of the scenario by name.
    pub processes: Vec<(&'a str, ProcessSignals)>,
    /// The membership services that come before it in the scenario, by name.
    pub memberships: Vec<(&'a str, Membership)>,
    /// All protocols of the scenario, for what one must know of another's settings.
    pub protocols: &'a [ProtocolSpec],
    /// The groups of nodes, for parameters that name nodes.
    pub groups: &'a [Group],
    /// Finds files that distributions name.
    pub files: &'a dyn Files,
    /// Processes that protocols need and the scenario lacks. They are reported in one error.
    pub missing: &'a RefCell<Vec<Missing>>,
}

/// A process that a protocol needs and the scenario does not have.
pub struct Missing {
    needs: String,
    table: String,
    error: Box<ScenarioError>,
}

impl Missing {
    /// Combines the missing processes into one error, if there are any.
    pub fn together(all: Vec<Missing>) -> Option<Box<ScenarioError>> {
        let unique = |field: fn(&Missing) -> &str| distinct(all.iter().map(field)).join(", ");
        let (needs, tables) = (unique(|item| &item.needs), unique(|item| &item.table));
        let several = tables.contains(',');
        let first = all.into_iter().next()?.error;
        Some(if several {
            first.saying(needs).help(format!("add {tables}"))
        } else {
            first
        })
    }
}

/// The purpose of a timer that never runs. Timers identify what a service waits for, and this one
/// represents the operator that a rule of the protocol needs
/// ([`Reason::needs_operator`](crate::automaton::Reason::needs_operator)).
pub const OPERATOR_WAIT: &str = "somebody";

impl ProtocolContext<'_> {
    /// The network as a failure detector sees it whose heartbeats run between the members and
    /// `peers`. `what` names the heartbeats.
    pub(crate) fn channel<const W: usize>(
        &self,
        what: &str,
        detector: Detector,
        peers: NodeSet<W>,
        registry: &mut Registry<W>,
    ) -> Channel {
        let name = format!("{}.{what}", self.name);
        let WorldSignals { reach, severed, .. } = self.signals;
        let channel = registry.channel(&name, detector, (self.members(), peers));
        channel.unwrap_or(Channel {
            reach,
            hears: reach,
            severed,
        })
    }

    /// This context with the paths of a channel in place of the network's.
    pub(crate) fn through(&self, channel: Channel) -> Self {
        let mut ctx = self.clone();
        (ctx.signals.reach, ctx.signals.severed) = (channel.reach, channel.severed);
        ctx
    }

    /// The sets that it shares with the VMs that name it as their `manager`, if there are any.
    pub(crate) fn vms<const W: usize>(&self, registry: &Registry<W>) -> Option<ManagedVms> {
        let mut managers = registry.vm_managers.iter();
        managers
            .find(|entry| entry.0 == self.name)
            .map(|entry| entry.1)
    }

    /// Registers the [`OPERATOR_WAIT`] timer, for a protocol with rules that wait for an operator.
    #[doc(hidden)]
    pub fn may_need_operator<const W: usize>(&self, registry: &mut Registry<W>) {
        registry.timer(self.name, OPERATOR_WAIT, TimerClass::Reaction);
    }

    #[doc(hidden)] // The released name.
    pub fn may_need_somebody<const W: usize>(&self, registry: &mut Registry<W>) {
        self.may_need_operator(registry)
    }

    /// Like [`fixed_nodes`](Self::fixed_nodes), but an empty parameter means `default`.
    pub fn nodes_or<const W: usize>(
        &self,
        path: &str,
        default: NodeSet<W>,
        registry: &Registry<W>,
    ) -> Result<NodeSet<W>> {
        match self.parameters.set(path)? {
            Some(_) => self.fixed_nodes(path, registry),
            None => Ok(default),
        }
    }

    /// The nodes that the set expression in a parameter names: nodes and groups
    /// only, because what is registered for each of them must be known now.
    pub fn fixed_nodes<const W: usize>(
        &self,
        path: &str,
        registry: &Registry<W>,
    ) -> Result<NodeSet<W>> {
        let Some(located) = self.parameters.set(path)? else {
            return Err(self
                .parameters
                .error(path, format!("`{path}` must name nodes or groups")));
        };
        let groups = Groups {
            groups: self
                .groups
                .iter()
                .map(|group| (group.name.clone(), NodeSet::of_indices(&group.members)))
                .collect(),
            ..Groups::default()
        };
        let set = Set::compile(&located.expression, registry, &groups).map_err(|error| {
            in_expression(&located.origin, &error.span, error.message, error.help)
        })?;
        let mut signals = Vec::new();
        set.signals(&mut signals);
        // Without signals the value is the same in every state.
        let nodes = set.value(&registry.blank_state());
        if !signals.is_empty() || nodes.is_empty() {
            return Err(self
                .parameters
                .error(path, format!("`{path}` must name nodes or groups"))
                .help("this list is fixed, so it cannot use signals, which change over time"));
        }
        Ok(nodes)
    }

    /// The distribution in a parameter, registered.
    pub fn delay<const W: usize>(&self, path: &str, registry: &mut Registry<W>) -> Result<Delay> {
        Ok(registry.delay(&self.parameters.distribution(path, self.files)?))
    }

    /// Like [`delay`](Self::delay), but `None` for an empty parameter.
    pub fn delay_if_any<const W: usize>(
        &self,
        path: &str,
        registry: &mut Registry<W>,
    ) -> Result<Option<Delay>> {
        match self.parameters.text_if_any(path) {
            Some("") => Ok(self.derived_delay(path, registry)),
            _ => self.delay(path, registry).map(Some),
        }
    }

    /// A time that follows from the amount of data or the write rate. None if there is no such time, or
    /// if it never ends.
    pub(crate) fn derived_delay<const W: usize>(
        &self,
        name: &str,
        registry: &mut Registry<W>,
    ) -> Option<Delay> {
        let time = self.parameters.derived_time(name)?;
        time.mean().is_finite().then(|| registry.delay(time))
    }

    /// The members as a set.
    pub fn members<const W: usize>(&self) -> NodeSet<W> {
        self.nodes.iter().copied().collect()
    }

    /// The names of the members.
    pub(crate) fn member_names<'r, const W: usize>(
        &self,
        registry: &'r Registry<W>,
    ) -> Vec<&'r str> {
        Vec::from_iter(self.nodes.iter().map(|node| registry.node_name(*node)))
    }

    /// The member with this name, which is written at `origin`.
    pub(crate) fn member_named<const W: usize>(
        &self,
        name: &str,
        origin: &Origin,
        registry: &Registry<W>,
    ) -> Result<Node> {
        let node = registry.node_named(name);
        node.filter(|node| self.nodes.contains(node))
            .ok_or_else(|| {
                let message = format!("`{}` has no member `{name}`", self.name);
                ScenarioError::at(origin, message, "unknown member")
                    .maybe_help(suggestion(name, self.member_names(registry)))
            })
    }

    /// The membership service that the parameter `path` names.
    pub fn membership(&self, path: &str) -> Result<Membership> {
        let name = self.parameters.text(path)?;
        let entry = self.memberships.iter().find(|(key, _)| *key == name);
        entry.map(|(_, membership)| *membership).ok_or_else(|| {
            let message = format!("`{}` needs a membership service `{name}`", self.name);
            self.parameters.error(path, message).help(format!(
                "add [protocol.{name}] with kind = \"corosync\" before it, or name another one with {path} = \"...\""
            ))
        })
    }

    /// The signals of the scenario's process with this name.
    pub(crate) fn process_named(&self, name: &str) -> Option<ProcessSignals> {
        let entry = self.processes.iter().find(|(key, _)| *key == name);
        entry.map(|(_, signals)| *signals)
    }

    /// Like [`process`](Self::process), but `None` for an empty parameter.
    pub(crate) fn process_if_any(&self, path: &str) -> Result<Option<ProcessSignals>> {
        match self.parameters.text(path)? {
            "" => Ok(None),
            _ => self.process(path).map(Some),
        }
    }

    /// The signals of the process that the parameter `path` names.
    pub fn process(&self, path: &str) -> Result<ProcessSignals> {
        let name = self.parameters.text(path)?;
        if let Some(signals) = self.process_named(name) {
            return Ok(signals);
        }
        let needs = format!("`{}` needs a process `{name}`", self.name);
        let table = format!("[process.{name}]");
        let help = format!("add {table}, or name another process with {path} = \"...\"");
        self.missing.borrow_mut().push(Missing {
            error: self.parameters.error(path, &needs).help(help),
            needs,
            table,
        });
        // Placeholders: the model is rejected once all missing processes have been collected.
        let any = self.signals.up;
        Ok(ProcessSignals {
            works: any,
            present: any,
            active: any,
            frozen: any,
            stopped: any,
        })
    }
}
