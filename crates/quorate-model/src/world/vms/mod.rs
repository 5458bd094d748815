//! Virtual machines on hosts.
//!
//! A VM is a node whose power comes from its host: it goes down with that host, and boots once it
//! has been started. It hangs while its host hangs or lacks its storage, and fails if the storage
//! stays away. `moves` has restarts on other hosts and migrations. The network reads the placement,
//! so that a VM has the paths of its host.

mod moves;
mod replication;

use super::WorldSignals;
use crate::automaton::evaluate::Set;
use crate::automaton::registry::ManagedVms;
use crate::automaton::variables::Variable;
use crate::automaton::{
    Automaton, Command, Delay, Mark, Nanos, NodeCommand, NodeSet, Probability, Reason, Registry,
    Replication, SetId, Sets, State, Step, Timer, TimerClass, Waits,
};
use crate::scenario::Scenario;
use crate::scenario::vms::{Restart, VMS, VmGroup, Vms};
use crate::world::sets::union_of;
use crate::world::step::StepExt;
use quorate_core::variables;

/// Assumed: a manager checks its VMs as often as Proxmox VE does.
const MONITOR_INTERVAL: Nanos = Nanos(10 * Nanos::SECOND.0);

/// The VMs on each host. An unplaced VM stays listed under its last host.
#[derive(Clone, Copy)]
pub(crate) struct Guests<const W: usize> {
    pub vms: NodeSet<W>,
    pub hosts: NodeSet<W>,
    of_host: Sets,
}

impl<const W: usize> Guests<W> {
    pub fn register(spec: &Vms, registry: &mut Registry<W>) -> Self {
        let groups = || spec.groups.iter();
        Guests {
            vms: NodeSet::of_indices(groups().flat_map(|group| &group.nodes)),
            hosts: NodeSet::of_indices(groups().flat_map(|group| &group.hosts)),
            of_host: registry.private_sets("vm.guests"),
        }
    }

    /// The VMs on these nodes.
    pub fn on(&self, nodes: NodeSet<W>, step: &Step<'_, W>) -> NodeSet<W> {
        let each = (nodes & self.hosts)
            .iter()
            .map(|host| self.of_host.at(host));
        union_of(each, |guests| step.get(guests))
    }

    /// The hosts in `among` that have any of `vms`.
    fn hosts_of(&self, vms: NodeSet<W>, among: NodeSet<W>, state: &State<W>) -> NodeSet<W> {
        among
            .when(!vms.is_empty())
            .filter(|host| state.set(self.of_host.at(host)).intersects(vms))
    }

    pub fn sets(&self) -> impl Iterator<Item = SetId> + use<W> {
        let of_host = self.of_host;
        self.hosts.iter().map(move |host| of_host.at(host))
    }
}

/// One group of VMs. Its index is that in [`Vms::groups`].
struct Group<const W: usize> {
    name: String,
    nodes: NodeSet<W>,
    hosts: NodeSet<W>,
    is_pinned: bool,
    migrates: bool,
    manager: Option<ManagedVms>,
    /// For a plain restart delay: the hosts whose VMs wait for it.
    restart: Option<(Waits, Delay)>,
    storage: Option<Storage<W>>,
    failback_timer: Timer,
    failback: Delay,
}

struct Storage<const W: usize> {
    works: Set<W>,
    /// The hosts without it at the last update.
    seen: SetId,
    /// The hosts whose VMs hang without it.
    lacking: Waits,
    timeout: Option<Nanos>,
}

/// The restarts that do not work, from `[environment.failover]`.
struct FailedRestarts {
    probability: Probability,
    intervenes: Delay,
    intervention: Timer,
    /// Never expires: it tells whether random events are enabled.
    luck: Timer,
}

variables! {
    struct Variables {
        /// VMs that have power from their host, and those of them that were frozen here.
        started: SetId,
        stalled: SetId,
        /// Started VMs whose host hangs or lacks their storage.
        hanging: SetId,
        /// VMs that were given up on their host, and have no other yet.
        unplaced: SetId,
        /// Unplaced VMs whose restart has failed, and the hosts that they came from.
        abandoned: SetId,
        abandoned_on: SetId,
        /// VMs that are not on their usual host, and those that left it for a shutdown.
        away: SetId,
        evacuated: SetId,
        /// Hosts that were shut down gracefully.
        shut_down: SetId,
        /// VMs that have died by themselves, until their manager notices.
        dead: SetId,
        monitor: Timer,
    }
}

/// The automaton of all virtual machines.
pub(crate) struct VirtualMachines<const W: usize> {
    spec: Vms,
    guests: Guests<W>,
    groups: Vec<Group<W>>,
    /// Each manager with its VMs.
    managers: Vec<(ManagedVms, NodeSet<W>)>,
    world: WorldSignals,
    all: NodeSet<W>,
    /// The nodes that get power from the shared components.
    supplied: SetId,
    /// The nodes of each gray failure of the network, and the same with their VMs.
    impaired: Vec<(SetId, SetId)>,
    failures: Option<FailedRestarts>,
    /// The VMs whose disks are copied.
    replicated: NodeSet<W>,
    inputs: Vec<Input<W>>,
    vars: Variables,
}

/// A set on which the placement depends. Most events concern single VMs, and change none of these.
struct Input<const W: usize> {
    set: SetId,
    /// The nodes that matter in it, and which of them it had at the last update.
    among: NodeSet<W>,
    seen: SetId,
}

impl<const W: usize> Input<W> {
    fn value(&self, step: &Step<'_, W>) -> NodeSet<W> {
        step.get(self.set) & self.among
    }
}

impl<const W: usize> Group<W> {
    fn new(spec: &VmGroup, registry: &mut Registry<W>) -> Self {
        let (name, hosts) = (&spec.name, NodeSet::of_indices(&spec.hosts));
        let restart = match &spec.restart {
            Restart::After(delay) => Some(registry.delay(delay)),
            _ => None,
        };
        let failback_timer = registry.timer(name, "failback", TimerClass::Chance);
        Group {
            name: name.clone(),
            nodes: NodeSet::of_indices(&spec.nodes),
            hosts,
            is_pinned: spec.is_pinned(),
            migrates: spec.migrates,
            manager: spec.manager().map(|name| manager(name, registry)),
            restart: restart.map(|delay| (Waits::register(name, "restart", registry), delay)),
            storage: spec.storage.as_ref().map(|_| Storage {
                works: Set::Fixed(hosts),
                seen: registry.private_set(&format!("{name}.seen_without_storage")),
                lacking: Waits::register(name, "storage_timeout", registry),
                timeout: spec.storage_timeout,
            }),
            failback_timer,
            failback: registry.delay(&spec.failback),
        }
    }

    /// Its hosts on which its storage does not work.
    fn without_storage(&self, step: &Step<'_, W>) -> NodeSet<W> {
        self.storage.as_ref().map_or(NodeSet::EMPTY, |storage| {
            self.hosts - step.value(&storage.works)
        })
    }
}

/// The sets of a manager, which all its groups share.
fn manager<const W: usize>(name: &str, registry: &mut Registry<W>) -> ManagedVms {
    if let Some((_, sets)) = registry.vm_managers.iter().find(|entry| entry.0 == name) {
        return *sets;
    }
    let mut set = |what: &str| registry.private_set(&format!("{name}.vms.{what}"));
    let sets = ManagedVms {
        occupied: set("occupied"),
        waiting: set("waiting"),
        migratable: set("migratable"),
        released: set("released"),
        eligible: set("eligible"),
        starting: set("starting"),
        stopping: set("stopping"),
        vacated: set("vacated"),
    };
    registry.vm_managers.push((name.to_owned(), sets));
    sets
}

impl<const W: usize> VirtualMachines<W> {
    /// It derives `world.powered` from `supplied`.
    pub fn new(
        scenario: &Scenario,
        guests: Guests<W>,
        world: WorldSignals,
        supplied: SetId,
        registry: &mut Registry<W>,
    ) -> Self {
        let specs = &scenario.vms.groups;
        let groups = Vec::from_iter(specs.iter().map(|spec| Group::new(spec, registry)));
        let with_vms = |(name, sets): &(String, ManagedVms)| {
            let managed = specs.iter().filter(|group| group.manager() == Some(name));
            (
                *sets,
                NodeSet::of_indices(managed.flat_map(|group| &group.nodes)),
            )
        };
        let managers = Vec::from_iter(registry.vm_managers.iter().map(with_vms));
        let decisions = Vec::from_iter(managers.iter().flat_map(|entry| entry.0.decisions()));
        let failover = scenario.environment.failover.as_ref();
        let mut vms = VirtualMachines {
            spec: scenario.vms.clone(),
            guests,
            groups,
            managers,
            world,
            all: registry.all_nodes(),
            supplied,
            impaired: Vec::new(),
            failures: failover.map(|spec| FailedRestarts {
                probability: registry.probability(1.0 - spec.works),
                intervenes: registry.delay(&spec.intervenes),
                intervention: registry.timer(VMS, "intervention", TimerClass::Chance),
                luck: registry.timer(VMS, "luck", TimerClass::Chance),
            }),
            inputs: Vec::new(),
            replicated: NodeSet::of_indices(
                specs
                    .iter()
                    .filter(|group| group.replicate_every.is_some())
                    .flat_map(|group| &group.nodes),
            ),
            vars: Variables::register(VMS, registry),
        };
        let of_hosts = [world.up, world.running, world.clients].into_iter();
        for set in of_hosts.chain(decisions) {
            vms.watch(set, guests.hosts, registry);
        }
        vms.watch(supplied, vms.all, registry);
        vms
    }

    fn watch(&mut self, set: SetId, among: NodeSet<W>, registry: &mut Registry<W>) {
        let seen = registry.private_set(&format!("{VMS}.seen{}", self.inputs.len()));
        self.inputs.push(Input { set, among, seen });
    }

    /// Says on which hosts the storage of a group works.
    pub fn set_storage(&mut self, group: usize, works: Set<W>) {
        if let Some(storage) = &mut self.groups[group].storage {
            storage.works = works;
        }
    }

    /// Returns a set that holds the nodes of `nodes` and the VMs on them.
    pub fn with_guests(&mut self, nodes: SetId, registry: &mut Registry<W>) -> SetId {
        let wider = registry.private_set(&format!("{VMS}.impaired{}", self.impaired.len()));
        self.impaired.push((nodes, wider));
        self.watch(nodes, self.all, registry);
        wider
    }

    /// Whether anything has changed on which the placement depends.
    fn is_outdated(&self, step: &Step<'_, W>) -> bool {
        let has_other_storage = |group: &Group<W>| {
            group
                .storage
                .as_ref()
                .is_some_and(|storage| group.without_storage(step) != step.get(storage.seen))
        };
        self.inputs
            .iter()
            .any(|input| input.value(step) != step.get(input.seen))
            || self.groups.iter().any(has_other_storage)
    }

    fn remember_inputs(&self, step: &mut Step<'_, W>) {
        for input in &self.inputs {
            step.put_private(input.seen, input.value(step));
        }
        for group in &self.groups {
            if let Some(storage) = &group.storage {
                step.put_private(storage.seen, group.without_storage(step));
            }
        }
    }

    fn update(&self, step: &mut Step<'_, W>) {
        self.remember_inputs(step);
        self.follow_hosts(step);
        self.place(step);
        self.start(step);
        self.move_back(step);
        self.keep_timers(step);
        self.publish(step);
    }

    /// Stops the VMs whose host is down or whose manager says so.
    fn follow_hosts(&self, step: &mut Step<'_, W>) {
        let up = step.get(self.world.up);
        let mut ended = self.guests.on(self.guests.hosts - up, step);
        for (manager, vms) in &self.managers {
            ended |= *vms & self.guests.on(step.get(manager.stopping), step);
            self.migrate(*vms, step.get(manager.vacated), step);
            self.release(*vms, step.get(manager.released), step);
        }
        step.remove_all(self.vars.started, ended);
        step.remove_all(self.vars.shut_down, up);
    }

    /// The hosts on which a VM of a group could work.
    fn usable_hosts(&self, group: &Group<W>, step: &Step<'_, W>) -> NodeSet<W> {
        (group.hosts & step.get(self.world.running)) - group.without_storage(step)
    }

    /// The VMs that have a host, but do not run.
    fn stopped(&self, step: &Step<'_, W>) -> NodeSet<W> {
        self.guests.vms - step.get(self.vars.started) - step.get(self.vars.unplaced)
    }

    fn start(&self, step: &mut Step<'_, W>) {
        let stopped = self.stopped(step);
        for group in self
            .groups
            .iter()
            .filter(|group| group.nodes.intersects(stopped))
        {
            let mut hosts = self.usable_hosts(group, step);
            if let Some(manager) = group.manager {
                hosts &= step.get(manager.starting) - step.get(manager.stopping);
            }
            let starting = stopped & group.nodes & self.guests.on(hosts, step);
            if !starting.is_empty() {
                // The return of a host has its own mark, and a restart elsewhere is a failover.
                step.act_by_itself();
                step.insert_all(self.vars.started, starting);
            }
        }
    }

    /// The dead VMs on hosts where their manager can act.
    fn restartable(&self, step: &Step<'_, W>) -> NodeSet<W> {
        let dead = step.get(self.vars.dead);
        let managers = self.managers.iter().filter(|(_, vms)| vms.intersects(dead));
        union_of(managers, |(manager, vms)| {
            dead & *vms & self.guests.on(step.get(manager.eligible), step)
        })
    }

    fn keep_timers(&self, step: &mut Step<'_, W>) {
        step.arm_while(
            self.vars.monitor,
            !self.restartable(step).is_empty(),
            Delay::phase(MONITOR_INTERVAL),
        );
        let started = step.get(self.vars.started);
        for group in &self.groups {
            let hosts_of =
                |vms, hosts, step: &Step<'_, W>| self.guests.hosts_of(vms, hosts, step.state());
            if let Some(storage) = &group.storage
                && let Some(timeout) = storage.timeout
            {
                let hanging = hosts_of(group.nodes & started, group.without_storage(step), step);
                storage.lacking.keep(hanging, Delay::Fixed(timeout), step);
            }
            if let Some((waits, delay)) = group.restart {
                // Without a working host, nothing could notice or act.
                let is_noticed = !self.targets(group, step).is_empty();
                let placed = group.nodes - step.get(self.vars.unplaced);
                let silent = hosts_of(placed, group.hosts - step.get(self.world.running), step);
                let failed = hosts_of(placed - started, group.without_storage(step), step);
                waits.keep((silent | failed).when(is_noticed), delay, step);
            }
        }
    }

    /// Passes power and hangs on to the nodes, and tells the managers where their VMs are.
    fn publish(&self, step: &mut Step<'_, W>) {
        let started = step.get(self.vars.started);
        let powered = step.get(self.supplied) - (self.guests.vms - started);
        step.put(self.world.powered, powered);
        let [mut hanging, mut migrating] = [NodeSet::EMPTY; 2];
        for group in &self.groups {
            migrating |= group.nodes.when(group.migrates);
            hanging |= group.nodes
                & self
                    .guests
                    .on(group.hosts - self.usable_hosts(group, step), step);
        }
        step.put_private(self.vars.hanging, hanging & started);
        self.stall(step);
        let (placed, stopped) = (self.all - step.get(self.vars.unplaced), self.stopped(step));
        for (manager, vms) in &self.managers {
            let occupied = self
                .guests
                .hosts_of(*vms & placed, self.guests.hosts, step.state());
            step.put(manager.occupied, occupied);
            step.put(
                manager.migratable,
                self.guests
                    .hosts_of(*vms & started & migrating, occupied, step.state()),
            );
            let mut waiting = NodeSet::EMPTY;
            for group in self
                .groups
                .iter()
                .filter(|group| group.nodes.intersects(*vms & stopped))
            {
                let hosts = self.usable_hosts(group, step);
                waiting |= self
                    .guests
                    .hosts_of(group.nodes & stopped, hosts, step.state());
            }
            step.put(manager.waiting, waiting);
        }
        for (nodes, wider) in &self.impaired {
            let nodes = step.get(*nodes);
            step.put(*wider, nodes | self.guests.on(nodes, step));
        }
    }

    /// Freezes the VMs that hang, and thaws those that it had frozen before.
    fn stall(&self, step: &mut Step<'_, W>) {
        let hanging = step.get(self.vars.hanging);
        let stalled = step.get(self.vars.stalled) & step.get(self.vars.started);
        let freezing = hanging & step.get(self.world.running);
        let thawing = (stalled - hanging) & step.get(self.world.frozen);
        step.put_private(self.vars.stalled, (stalled & hanging) | freezing);
        if !freezing.is_empty() {
            step.order(Command::Nodes(NodeCommand::Freeze, freezing));
        }
        if !thawing.is_empty() {
            step.act_by_itself();
            step.order(Command::Nodes(NodeCommand::Thaw, thawing));
        }
    }

    /// The rules that keep VMs of a group down.
    fn reasons_of<'a>(&self, group: &'a Group<W>, step: &Step<'_, W>) -> Vec<Reason<'a, W>> {
        let abandoned = step.get(self.vars.abandoned);
        let homeless = step.get(self.vars.unplaced) - abandoned;
        let has_target = !self.targets(group, step).is_empty();
        let running = step.get(self.world.running);
        let on = |hosts| self.guests.on(hosts, step) - step.get(self.vars.unplaced);
        let rules = [
            ("common.vm_restart_failed", abandoned),
            ("common.vm_no_room", homeless.when(has_target)),
            (
                "common.vm_no_storage",
                on(group.without_storage(step) & running),
            ),
            (
                "common.vm_pinned",
                on(group.hosts - running).when(group.is_pinned),
            ),
            (
                "common.vm_no_host",
                homeless.when(!has_target)
                    | on(group.hosts - running).when(self.usable_hosts(group, step).is_empty()),
            ),
        ];
        let reason = |(key, vms): (&'static str, NodeSet<W>)| {
            let vms = vms & group.nodes;
            (!vms.is_empty()).then(|| Reason::keyed(key, vms).about(&group.name))
        };
        rules.into_iter().filter_map(reason).collect()
    }
}

impl<const W: usize> Automaton<W> for VirtualMachines<W> {
    fn name(&self) -> &str {
        VMS
    }

    fn reads(&self) -> Vec<SetId> {
        let mut reads = vec![self.world.frozen];
        reads.extend(self.inputs.iter().map(|input| input.set));
        let storages = self.groups.iter().flat_map(|group| &group.storage);
        storages.for_each(|storage| storage.works.signals(&mut reads));
        reads
    }

    fn writes(&self) -> Vec<SetId> {
        let impaired = self.impaired.iter().map(|(_, wider)| *wider);
        let power = [self.world.powered, self.supplied];
        let seen = self.inputs.iter().map(|input| input.seen);
        Vec::from_iter(self.guests.sets().chain(impaired).chain(power).chain(seen))
    }

    fn commands(&self) -> Vec<&str> {
        vec!["node"]
    }

    fn begin(&self, step: &mut Step<'_, W>) {
        step.put(self.supplied, self.all);
        for vm in self.guests.vms {
            step.insert(self.guests.of_host.at(self.home(vm)), vm);
        }
        step.put_private(self.vars.started, self.guests.vms);
        for (manager, vms) in &self.managers {
            step.put(
                manager.occupied,
                self.guests.hosts_of(*vms, self.guests.hosts, step.state()),
            );
        }
    }

    // Storage and managers are still initialising.
    fn begin_again(&self, _: &mut Step<'_, W>) {}

    fn begun(&self, step: &mut Step<'_, W>) {
        self.update(step);
    }

    fn react(&self, step: &mut Step<'_, W>) {
        if self.is_outdated(step) {
            self.update(step);
        } else {
            self.stall(step);
        }
    }

    fn fire(&self, timer: Timer, step: &mut Step<'_, W>) {
        for group in &self.groups {
            let lacking = group.storage.as_ref().map(|storage| storage.lacking);
            if let Some(host) = lacking.and_then(|waits| waits.over(timer, step)) {
                let vms = group.nodes & step.get(self.guests.of_host.at(host));
                step.remove_all(self.vars.started, vms);
            } else if let Some(host) = group
                .restart
                .and_then(|restart| restart.0.over(timer, step))
            {
                self.release(group.nodes, NodeSet::single(host), step);
            } else if timer == group.failback_timer {
                let returning = self.returning(self.all, step).into_iter();
                let vms = NodeSet::from_iter(returning.map(|(vm, _)| vm));
                step.insert_all(self.vars.evacuated, group.nodes & vms);
            }
        }
        if timer == self.vars.monitor {
            let vms = self.restartable(step);
            step.remove_all(self.vars.dead, vms);
            step.act_by_itself();
            step.order(Command::Nodes(NodeCommand::Start, vms));
        }
        if self
            .failures
            .as_ref()
            .is_some_and(|failures| failures.intervention == timer)
        {
            step.mark(Mark::Return);
            step.put_private(self.vars.abandoned, NodeSet::EMPTY);
        }
        self.update(step);
    }

    fn hears(&self, command: &Command<W>) -> bool {
        match command {
            Command::Nodes(NodeCommand::Stop | NodeCommand::Hold, nodes) => {
                nodes.intersects(self.guests.hosts)
            }
            Command::Nodes(NodeCommand::PowerOff | NodeCommand::Crash, nodes) => {
                self.managers.iter().any(|(_, vms)| nodes.intersects(*vms))
            }
            _ => false,
        }
    }

    fn obey(&self, command: &Command<W>, step: &mut Step<'_, W>) {
        match command {
            Command::Nodes(NodeCommand::Stop | NodeCommand::Hold, nodes) => {
                self.evacuate(*nodes & self.guests.hosts, step)
            }
            Command::Nodes(NodeCommand::PowerOff | NodeCommand::Crash, nodes) => {
                step.insert_all(self.vars.dead, *nodes & self.guests.vms)
            }
            _ => return,
        }
        self.update(step);
    }

    fn replication(&self) -> Option<&dyn Replication<W>> {
        (!self.replicated.is_empty()).then_some(self)
    }

    fn reasons(&self, step: &Step<'_, W>) -> Vec<Reason<'_, W>> {
        let groups = self.groups.iter();
        groups
            .flat_map(|group| self.reasons_of(group, step))
            .collect()
    }
}
