//! Builds a model from a scenario: world, processes, protocols, signals, services.

mod environment;
mod gray;
mod load;
mod pace;
mod runbook;
mod upkeep;
mod vms;
mod width;

use super::blame;
use super::demand;
use super::derived::DerivedSignal;
use super::measure::{Blame, Replicated, Service, Tally};
use super::pools::Pools;
use super::{MAX_AUTOMATA, MAX_MEASURES, MAX_TALLY, MAX_TIMERS, Model};
use crate::automaton::evaluate::{Count, Groups, LookupError, Set, Share, Test};
use crate::automaton::{
    Automaton, Interest, Nanos, Node, NodeSet, Owner, Registry, Rights, SetId, Timer,
};
use crate::protocol::{self, Missing, Protocol, ProtocolContext};
use crate::scenario::error::{Origin, Result, ScenarioError};
use crate::scenario::maintenance::LocatedCondition;
use crate::scenario::parameters::{LocatedSet, in_expression};
use crate::scenario::{Files, OperatorSpec, Scenario, Target};
use crate::world::WorldSignals;
use crate::world::calendar::Calendars;
use crate::world::component::Components;
use crate::world::coverage::CoverageSignals;
use crate::world::feedback::Meaning;
use crate::world::load::Load;
use crate::world::maintenance::RoundCounters;
use crate::world::network::Network;
use crate::world::node::Nodes;
use crate::world::operator::Operator;
use crate::world::planned::MaintenanceSignals;
use crate::world::process::{ProcessSignals, Processes};
use crate::world::shock::{Partitions, Shocks};
use crate::world::transition::Place;
use crate::world::vms::{Guests, VirtualMachines};
use std::cell::RefCell;
pub use width::{model, set_width, with_width};

fn assemble<const W: usize>(scenario: &Scenario, files: &dyn Files) -> Result<Model<W>> {
    let mut builder = Builder::new(scenario);
    builder.world();
    builder.dependencies();
    builder.gray_failures();
    builder.protocols(files)?;
    builder.link_gray_failures();
    builder.name_maintenances();
    builder.name_coverages()?;
    builder.name_counters();
    builder.name_derived()?;
    builder.link()?;
    builder.finish()
}

struct Builder<'a, const W: usize> {
    scenario: &'a Scenario,
    registry: Registry<W>,
    groups: Groups<W>,
    automata: Vec<Box<dyn Automaton<W>>>,
    nodes: Option<Nodes<W>>,
    guests: Option<Guests<W>>,
    vms: Option<(usize, VirtualMachines<W>)>,
    processes: Option<Processes<W>>,
    process_owner: usize,
    protocols: Vec<(usize, Box<dyn Protocol<W>>)>,
    coverages: Vec<CoverageSignals>,
    maintenances: Vec<MaintenanceSignals>,
    rounds: Vec<(String, RoundCounters)>,
    planned: Option<SetId>,
    healthy: Option<SetId>,
    powered: Option<SetId>,
    places: Vec<Place>,
    net_owner: usize,
    derived: Vec<SetId>,
    /// The signals `load.*`, the levels first.
    load_signals: Vec<(Meaning, SetId)>,
    load: Option<Load<W>>,
    pools: Pools<W>,
    signals: WorldSignals,
    gray: gray::GrayParts,
    process_signals: Vec<ProcessSignals>,
}

/// Reserves an automaton's position until the automaton can be linked.
struct Placeholder;

impl<const W: usize> Automaton<W> for Placeholder {
    fn name(&self) -> &str {
        "placeholder"
    }
    fn reads(&self) -> Vec<SetId> {
        Vec::new()
    }
    fn begin(&self, _: &mut crate::automaton::Step<'_, W>) {}
    fn react(&self, _: &mut crate::automaton::Step<'_, W>) {}
    fn fire(&self, _: crate::automaton::Timer, _: &mut crate::automaton::Step<'_, W>) {}
}

impl<'a, const W: usize> Builder<'a, W> {
    fn new(scenario: &'a Scenario) -> Self {
        let names = scenario.nodes.iter().map(|node| node.name.clone());
        let mut registry = Registry::new(names.collect());
        registry.set_ages(scenario.ages);
        registry.vms = registry.all_nodes() - NodeSet::first_n(scenario.machines());
        let sites = scenario.zones().into_iter().chain(scenario.regions());
        registry.set_sites(
            sites
                .map(|site| NodeSet::of_indices(&site.members))
                .collect(),
        );
        let all = registry.all_nodes();
        let signals = WorldSignals {
            up: registry.signal("node.up", all),
            frozen: registry.signal("node.frozen", all),
            running: registry.signal("node.running", all),
            carrier: registry.signal("net.carrier", all),
            clients: registry.signal("net.clients", all),
            reach: registry.private_sets("net.reach"),
            severed: registry.private_set("net.severed"),
            powered: registry.private_set("node.powered"),
            unplugged: registry.private_set("node.unplugged"),
        };
        let groups = scenario
            .node_sets()
            .map(|group| (group.name.clone(), NodeSet::of_indices(&group.members)))
            .collect();
        Builder {
            scenario,
            registry,
            groups: Groups {
                groups,
                votes: scenario.nodes.iter().map(|node| node.votes).collect(),
                for_clients: false,
            },
            automata: Vec::new(),
            nodes: None,
            guests: None,
            vms: None,
            processes: None,
            process_owner: 0,
            protocols: Vec::new(),
            coverages: Vec::new(),
            maintenances: Vec::new(),
            rounds: Vec::new(),
            planned: None,
            healthy: None,
            powered: None,
            places: Vec::new(),
            net_owner: 0,
            derived: Vec::new(),
            load_signals: Vec::new(),
            load: None,
            pools: Pools::default(),
            signals,
            gray: Default::default(),
            process_signals: Vec::new(),
        }
    }

    /// Assigns what is registered from now on to the next automaton added, and returns its index.
    fn claim_owner(&mut self) -> usize {
        let owner = self.automata.len();
        self.registry.set_owner(Owner(owner as u32));
        owner
    }

    fn add(&mut self, automaton: impl Automaton<W> + 'static) {
        self.automata.push(Box::new(automaton));
    }

    fn world(&mut self) {
        let scenario = self.scenario;
        let powered = self.signals.powered;
        let connected = self.registry.private_set("net.connected");
        let calendars = upkeep::calendars(scenario);
        let attended = (!calendars.is_empty()).then(|| self.registry.private_set("node.attended"));
        self.claim_owner();
        let nodes = Nodes::new(
            &mut self.registry,
            &self.signals,
            (powered, attended),
            &scenario.nodes,
            &scenario.crews,
        );
        self.healthy = Some(nodes.healthy());
        self.nodes = Some(nodes);
        // The power of a VM also depends on its host.
        let powered = if scenario.vms.is_empty() {
            powered
        } else {
            self.registry.private_set("node.supplied")
        };
        self.powered = Some(powered);
        self.add(Placeholder);
        if let Some(attended) = attended {
            self.claim_owner();
            let calendars = Calendars::new(&mut self.registry, attended, &calendars);
            self.add(calendars);
        }
        self.claim_owner();
        let partition_sets = (
            self.registry.private_sets("net.weather"),
            self.registry.private_set("net.weather_clients"),
        );
        let wired = self.wired_network();
        let mut network = Network::new(&mut self.registry, &wired, connected, partition_sets);
        self.guests =
            (!scenario.vms.is_empty()).then(|| Guests::register(&scenario.vms, &mut self.registry));
        let listed = self
            .guests
            .map(|guests| network.carry(guests, &mut self.registry));
        self.add(network);
        if !scenario.components.is_empty() {
            self.claim_owner();
            let components =
                Components::new(&mut self.registry, powered, connected, &scenario.components);
            self.add(components);
        }
        self.virtual_machines(powered);
        if !scenario.shocks.is_empty() {
            self.claim_owner();
            let shocks = Shocks::new(&mut self.registry, &scenario.shocks);
            self.add(shocks);
        }
        if !scenario.partitions.is_empty() {
            self.claim_owner();
            let (sides, clients) = partition_sets;
            let partitions =
                Partitions::new(&mut self.registry, sides, clients, &scenario.partitions);
            self.add(partitions.within(scenario, listed));
        }
        self.add_processes();
    }

    fn add_processes(&mut self) {
        let scenario = self.scenario;
        if scenario.processes.is_empty() {
            return;
        }
        self.process_signals = scenario
            .processes
            .iter()
            .map(|process| {
                ProcessSignals::register(
                    &mut self.registry,
                    &process.name,
                    NodeSet::of_indices(&process.nodes),
                )
            })
            .collect();
        self.process_owner = self.claim_owner();
        self.processes = Some(Processes::new(
            &mut self.registry,
            &self.signals,
            &scenario.processes,
            &self.process_signals,
        ));
        self.add(Placeholder);
    }

    fn protocols(&mut self, files: &dyn Files) -> Result<()> {
        let mut memberships = Vec::new();
        let missing = RefCell::default();
        let node_sets = Vec::from_iter(self.scenario.node_sets().cloned());
        for spec in &self.scenario.protocols {
            let owner = self.claim_owner();
            let ctx = ProtocolContext {
                name: &spec.name,
                nodes: spec.nodes.iter().map(|&i| Node(i as u16)).collect(),
                parameters: &spec.parameters,
                signals: self.signals,
                processes: self
                    .scenario
                    .processes
                    .iter()
                    .zip(&self.process_signals)
                    .map(|(spec, signals)| (spec.name.as_str(), *signals))
                    .collect(),
                memberships: memberships.clone(),
                protocols: &self.scenario.protocols,
                groups: &node_sets,
                files,
                missing: &missing,
            };
            let built = match protocol::build(&spec.kind, &ctx, &mut self.registry) {
                // Missing processes are reported first, all together.
                Err(_) if !missing.borrow().is_empty() => continue,
                Err(error) => return Err(error),
                Ok(built) => built,
            };
            memberships.extend(built.membership().map(|sets| (spec.name.as_str(), sets)));
            self.protocols.push((owner, built));
            self.add(Placeholder);
        }
        Missing::together(missing.take()).map_or(Ok(()), Err)
    }

    fn check_new_name(&self, name: &str, origin: &Origin) -> Result<()> {
        let taken = self.registry.signal_named(name).is_some()
            || self.registry.node_named(name).is_some()
            || self.groups.groups.iter().any(|(group, _)| group == name);
        if !taken {
            return Ok(());
        }
        let message = format!("`{name}` is already the name of a signal, a node or a group");
        Err(ScenarioError::at(origin, message, "here"))
    }

    /// Registers the scenario's derived signals, so that expressions can name them.
    fn name_derived(&mut self) -> Result<()> {
        let all = self.registry.all_nodes();
        for spec in &self.scenario.signals {
            self.check_new_name(&spec.name, &spec.origin)?;
            let id = self.registry.signal(&spec.name, all);
            self.derived.push(id);
        }
        self.name_load();
        Ok(())
    }

    fn compile_set(&self, located: &LocatedSet) -> Result<Set<W>> {
        Set::compile(&located.expression, &self.registry, &self.groups)
            .map_err(|error| locate(error, &located.origin))
    }

    fn compile_test(&self, located: &LocatedCondition) -> Result<Test<W>> {
        Test::compile(&located.expression, &self.registry, &self.groups)
            .map_err(|error| locate(error, &located.origin))
    }

    /// Looks up the names in all set expressions, now that every signal exists.
    fn link(&mut self) -> Result<()> {
        // Signals may be made of coverages and coverages of signals.
        self.narrow_coverages()?;
        self.link_derived()?;
        self.narrow_coverages()?;
        self.link_paces()?;
        self.link_virtual_machines()?;
        self.link_processes()?;
        let mut protocols = std::mem::take(&mut self.protocols);
        for (_, protocol) in &mut protocols {
            protocol.read_units(&self.scenario.processes);
            protocol.link(&|located| self.compile_set(located))?;
            self.pools.pools.extend(protocol.pools());
            self.pools.receivers.extend(protocol.receivers());
        }
        for (owner, mut protocol) in protocols {
            protocol.read_pools(&self.pools.pools);
            self.automata[owner] = protocol;
        }
        self.link_coverages()?;
        self.link_transitions()?;
        self.link_maintenances()?;
        if let Some(processes) = self.processes.take() {
            self.automata[self.process_owner] = Box::new(processes);
        }
        self.link_load()?;
        self.link_human_errors();
        self.link_hangs();
        self.link_failovers()?;
        self.link_operators()
    }

    fn link_derived(&mut self) -> Result<()> {
        for (index, id) in self.derived.clone().into_iter().enumerate() {
            let spec = &self.scenario.signals[index];
            let set = Set::compile(&spec.expression, &self.registry, &self.for_clients())
                .map_err(|error| locate(error, &spec.origin))?;
            let mut reads = Vec::new();
            set.signals(&mut reads);
            if reads
                .iter()
                .any(|read| *read >= id && self.derived.contains(read))
            {
                return Err(ScenarioError::at(
                    &spec.origin,
                    format!(
                        "`{}` depends on itself or on a signal that is defined later",
                        spec.name
                    ),
                    "here",
                )
                .help("define each signal before the signals that use it"));
            }
            self.registry.set_domain(id, set.domain(&self.registry));
            if set.is_external(&self.registry) {
                self.registry.mark_external(id);
            }
            self.pools.named.push((id, set.clone()));
            self.claim_owner();
            self.registry.adopt(id);
            self.add(DerivedSignal::new(spec.name.clone(), id, set));
        }
        Ok(())
    }

    fn link_processes(&mut self) -> Result<()> {
        if let Some(mut processes) = self.processes.take() {
            for (index, spec) in self.scenario.processes.iter().enumerate() {
                if let Some(ready) = &spec.ready {
                    processes.set_ready(index, self.compile_set(ready)?);
                }
                if !spec.failure_pace.is_empty() {
                    processes.set_failure_pace(index, self.pace(&spec.failure_pace)?);
                }
                if self.may_be_spoilt(&spec.name) {
                    processes.may_be_spoilt(index, &mut self.registry);
                }
                if let Some(heeds) = &spec.heeds_stop {
                    let set = self.compile_set(heeds)?;
                    processes.set_heeds_stop(index, set);
                }
            }
            self.processes = Some(processes);
        }
        Ok(())
    }

    fn link_operators(&mut self) -> Result<()> {
        for spec in &self.scenario.operators {
            self.check_operator(spec)?;
            self.claim_owner();
            let when = Test::compile(&spec.when, &self.registry, &self.groups)
                .map_err(|error| locate(error, &spec.when_origin))?;
            let Some(task) = self.task(spec) else {
                continue;
            };
            let operator = Operator::new(&mut self.registry, spec, when, task);
            self.add(operator.killing(self.killed_by(spec)));
        }
        Ok(())
    }

    fn check_operator(&self, spec: &OperatorSpec) -> Result<()> {
        let scenario = self.scenario;
        let names = || {
            let protocols = scenario.protocols.iter().map(|spec| spec.name.as_str());
            protocols.chain(scenario.coverages.iter().map(|spec| spec.name.as_str()))
        };
        let Target::Protocol(protocol) = &spec.target else {
            return Ok(());
        };
        let Some(target) = self.automata.iter().find(|other| other.name() == protocol) else {
            return Err(ScenarioError::at(
                &spec.action_origin,
                format!(
                    "operator `{}` acts on `{}`, which is not a protocol of this scenario",
                    spec.name, protocol
                ),
                "this action has no target",
            )
            .maybe_help(crate::scenario::nearest::suggestion(protocol, names())));
        };
        if target.actions().contains(&spec.action.as_str()) {
            return Ok(());
        }
        Err(ScenarioError::at(
            &spec.action_origin,
            format!(
                "there is no action `{}` for the protocol `{}`",
                spec.action, protocol
            ),
            "unknown action",
        )
        .maybe_help(crate::scenario::nearest::suggestion(
            &spec.action,
            target.actions().iter().copied(),
        )))
    }

    /// The groups for expressions that are evaluated from the clients' point of view.
    fn for_clients(&self) -> Groups<W> {
        Groups {
            for_clients: true,
            ..self.groups.clone()
        }
    }

    /// `with_overload`: whether a service is down while overload fails most of its requests.
    fn services(&self, with_overload: bool) -> Result<Vec<Service<W>>> {
        let depths = blame::depths(&self.registry, &self.automata);
        let groups = self.for_clients();
        let compile = |test: &crate::scenario::expression::Condition, origin: &Origin| {
            Test::compile(test, &self.registry, &groups).map_err(|error| locate(error, origin))
        };
        self.scenario
            .services
            .iter()
            .map(|spec| {
                let mut up = self.unless_failover_failed(spec, compile(&spec.up, &spec.up_origin)?);
                up = self.unless_restoring(spec, up);
                if with_overload {
                    up = self.unless_overloaded(spec, up);
                }
                let read_only = spec
                    .read_only
                    .as_ref()
                    .map(|(test, origin)| compile(test, origin))
                    .transpose()?;
                let success = spec
                    .success
                    .as_ref()
                    .map(|(share, origin)| {
                        Share::compile(share, &self.registry, &groups)
                            .map_err(|error| locate(error, origin))
                    })
                    .transpose()?;
                let success = success
                    .or_else(|| self.pools.success(self.scenario, spec, &up, &self.registry));
                Ok(Service {
                    name: spec.name.clone(),
                    blame: Blame::upstream_first(&up, &self.registry, self.signals.up, &depths),
                    up,
                    read_only,
                    success,
                })
            })
            .collect()
    }

    fn tallies(&self) -> Result<Vec<Tally<W>>> {
        self.scenario
            .tallies
            .iter()
            .map(|spec| {
                let of = Count::compile(&spec.of, &self.registry, &self.groups)
                    .map_err(|error| locate(error, &spec.origin))?;
                let mut signals = Vec::new();
                of.signals(&mut signals);
                if signals.is_empty() {
                    return Err(ScenarioError::at(
                        &spec.origin,
                        "this count never changes, so a tally (time-weighted statistic) has nothing to measure",
                        "nothing to count",
                    )
                    .help("count the members of a signal, e.g. count(node.up), or name a level"));
                }
                let limit = of.limit(&self.registry);
                if limit > MAX_TALLY {
                    let message = format!("this count has {limit} possible values");
                    return Err(ScenarioError::at(
                        &spec.origin,message,
                        format!("the limit is {MAX_TALLY}"),
                    ));
                }
                Ok(Tally {
                    name: spec.name.clone(),
                    of,
                    limit,
                })
            })
            .collect()
    }

    fn finish(mut self) -> Result<Model<W>> {
        let followed = self.link_queues()?;
        let load = self.load.take();
        let measures = self.scenario.services.len()
            + self.scenario.tallies.len()
            + usize::from(load.is_some());
        self.check_limits(measures)?;
        let services = self.services(true)?;
        let tallies = self.tallies()?;
        let mut interest = vec![Interest::default(); self.registry.set_count()];
        for (index, automaton) in self.automata.iter().enumerate() {
            for id in automaton.reads() {
                interest[id.0 as usize].automata |= 1 << index;
            }
        }
        let mut watch = |signals: Vec<SetId>, bit: usize| {
            for id in signals {
                interest[id.0 as usize].measures |= 1 << bit;
            }
        };
        for (bit, service) in services.iter().enumerate() {
            let mut signals = Vec::new();
            service.signals(&mut signals);
            watch(signals, bit);
        }
        for (bit, tally) in tallies.iter().enumerate() {
            let mut signals = Vec::new();
            tally.of.signals(&mut signals);
            watch(signals, services.len() + bit);
        }
        if let Some(load) = &load {
            let mut signals = Vec::new();
            load.signals(&mut signals);
            signals.extend(followed.as_ref().map(|queues| queues.running));
            for demand in &load.demands {
                services[demand.service].signals(&mut signals);
            }
            watch(signals, measures - 1);
        }
        let mut replicated = Vec::new();
        let systems = self.automata.iter().enumerate();
        let systems = systems.filter(|_| self.scenario.counts_data_loss);
        let systems = systems
            .filter_map(|(index, system)| Some((index, system.name(), system.replication()?)));
        for ((automaton, name, system), bit) in systems.zip((measures..MAX_MEASURES).cycle()) {
            watch([system.watched(), vec![self.signals.clients]].concat(), bit);
            watch(self.pools.receivers_of(name), bit);
            replicated.push(Replicated {
                name: name.to_owned(),
                automaton,
                bit: 1 << bit,
            });
        }
        for (bit, service) in services.iter().enumerate() {
            for id in self.planned.iter().chain([&service.blame.alive()]) {
                interest[id.0 as usize].blames |= 1 << bit;
            }
        }
        let automata = self
            .automata
            .into_iter()
            .map(|automaton| {
                let stream = self.registry.stream(automaton.name(), "choice");
                (automaton, stream)
            })
            .collect();

        let owners = (0..self.registry.timer_count())
            .map(|i| self.registry.timer_info(Timer(i as u32)).owner.0)
            .collect();
        let mut model = Model {
            owners,
            registry: self.registry,
            automata,
            interest,
            rights: Rights::default(),
            services,
            tallies,
            load,
            followed,
            receivers: replicated
                .iter()
                .map(|system| (system.automaton, self.pools.receivers_of(&system.name)))
                .collect(),
            replicated,
            node_up: self.signals.up,
            clients: self.signals.clients,
            planned: self.planned,
            rounds: self.rounds,
            derived: self.derived,
            slowest_repair: Nanos::from_seconds(upkeep::slowest_recovery_s(self.scenario)),
        };
        if cfg!(debug_assertions) {
            model.rights = model.rights();
        }
        Ok(model)
    }

    fn check_limits(&self, measures: usize) -> Result<()> {
        let scenario = self.scenario;
        let origin = scenario
            .services
            .first()
            .map(|spec| spec.up_origin.clone())
            .or_else(|| Some(scenario.protocols.first()?.parameters.origin().clone()))
            .or_else(|| scenario.signals.first().map(|spec| spec.origin.clone()))
            .or_else(|| scenario.tallies.first().map(|spec| spec.origin.clone()));
        let limits = [
            (
                measures,
                MAX_MEASURES,
                "services and tallies (demands count as one)",
            ),
            (
                self.automata.len(),
                MAX_AUTOMATA,
                "protocols, coverages, dependencies, signals, maintenance tasks, operators and human errors",
            ),
            (self.registry.timer_count(), MAX_TIMERS, "timers"),
        ];
        for (count, limit, what) in limits {
            if count > limit
                && let Some(origin) = &origin
            {
                let message = format!("the scenario needs {count} {what}; the limit is {limit}");
                return Err(ScenarioError::at(origin, message, "too many"));
            }
        }
        Ok(())
    }
}

fn locate(error: LookupError, origin: &Origin) -> Box<ScenarioError> {
    in_expression(origin, &error.span, error.message, error.help)
}
