//! VMs change hosts: they are restarted after a failure, migrated before a shutdown, and moved back.

use super::{Group, VirtualMachines};
use crate::automaton::{Command, Node, NodeCommand, NodeSet, Step};
use crate::scenario::vms::{Allocation, Strategy};
use crate::world::step::StepExt;

impl<const W: usize> VirtualMachines<W> {
    pub(super) fn home(&self, vm: Node) -> Node {
        Node(self.spec.homes[vm.index()] as u16)
    }

    /// The hosts to which VMs of a group can move.
    pub(super) fn targets(&self, group: &Group<W>, step: &Step<'_, W>) -> NodeSet<W> {
        let eligible = group
            .manager
            .map_or(self.world.clients, |sets| sets.eligible);
        self.usable_hosts(group, step) & step.get(eligible)
    }

    fn allocation(&self, step: &Step<'_, W>) -> Allocation<'_> {
        let mut allocation = Allocation::empty(&self.spec);
        let placed = self.guests.vms - step.get(self.vars.unplaced);
        for host in self.guests.hosts {
            let guests = step.get(self.guests.of_host.at(host)) & placed;
            for (index, group) in self.groups.iter().enumerate() {
                allocation.set(index, host.index(), (guests & group.nodes).len());
            }
        }
        allocation
    }

    /// Reserves room for a VM: on its usual host, or else on the least loaded of `targets`.
    fn reserve(
        &self,
        group: usize,
        vm: Node,
        targets: NodeSet<W>,
        allocation: &mut Allocation<'_>,
    ) -> Option<Node> {
        let home = self.home(vm);
        let host = if targets.contains(home) && allocation.admits(group, home.index()) {
            home.index()
        } else {
            allocation.choose(group, targets.iter().map(Node::index), Strategy::Balance)?
        };
        allocation.add(group, host);
        Some(Node(host as u16))
    }

    fn host_of(&self, vm: Node, among: NodeSet<W>, step: &Step<'_, W>) -> Option<Node> {
        among
            .iter()
            .find(|host| step.has(self.guests.of_host.at(*host), vm))
    }

    /// Moves a VM that is listed under one of the hosts `from`.
    fn assign(&self, vm: Node, from: NodeSet<W>, host: Node, step: &mut Step<'_, W>) {
        let from = self.host_of(vm, from, step);
        step.remove(self.guests.of_host.at(from.expect("it counts to one")), vm);
        step.insert(self.guests.of_host.at(host), vm);
        step.remove_private(self.vars.unplaced, vm);
        step.assign(self.vars.away, vm, host != self.home(vm));
        step.remove_private(self.vars.evacuated, vm);
    }

    /// Gives up those of `vms` that are on these hosts.
    pub(super) fn release(&self, vms: NodeSet<W>, hosts: NodeSet<W>, step: &mut Step<'_, W>) {
        for host in hosts {
            let guests = step.get(self.guests.of_host.at(host));
            let lost = (vms & guests) - step.get(self.vars.unplaced);
            if lost.is_empty() {
                continue;
            }
            step.insert_all(self.vars.unplaced, lost);
            step.remove_all(self.vars.started, lost);
            // One that still runs must go down before it starts again.
            self.power_off(lost & step.get(self.world.up), NodeCommand::SwitchOff, step);
            let is_planned = step.has(self.vars.shut_down, host);
            if let Some(failures) = self.failures.as_ref().filter(|_| !is_planned)
                && step.chance_has_a_say(failures.luck)
                && step.happens(failures.probability)
            {
                step.insert_all(self.vars.abandoned, lost);
                step.insert_private(self.vars.abandoned_on, host);
            }
        }
    }

    /// Takes VMs down. They boot again as soon as they have power.
    fn power_off(&self, vms: NodeSet<W>, how: NodeCommand, step: &mut Step<'_, W>) {
        if !vms.is_empty() {
            step.order(Command::Nodes(how, vms));
            step.order(Command::Nodes(NodeCommand::Release, vms));
        }
    }

    /// Finds hosts for the VMs without one, in the order of priority.
    pub(super) fn place(&self, step: &mut Step<'_, W>) {
        self.follow_failed_restarts(step);
        let ready = step.get(self.vars.unplaced) - step.get(self.vars.abandoned);
        if ready.is_empty() {
            return;
        }
        let mut allocation = self.allocation(step);
        for (index, group) in self.groups.iter().enumerate() {
            let targets = self.targets(group, step);
            // Room is kept for VMs of a higher priority whose restart has yet to begin.
            let lost = self.guests.on(group.hosts - step.get(self.world.up), step);
            let ready = step.get(self.vars.unplaced) - step.get(self.vars.abandoned);
            let wanted = ready | (lost - step.get(self.vars.unplaced)).when(!group.is_pinned);
            for vm in (wanted & group.nodes).when(!targets.is_empty()) {
                let mut host = self.reserve(index, vm, targets, &mut allocation);
                if host.is_none() && ready.contains(vm) && self.spec.groups[index].preempts {
                    host = self.preempt(index, targets, &mut allocation, step);
                }
                if let Some(host) = host.filter(|_| ready.contains(vm)) {
                    self.assign(vm, group.hosts, host, step);
                }
            }
        }
    }

    /// Reserves room for a VM of a group by stopping as few of a lower priority as it takes.
    fn preempt(
        &self,
        group: usize,
        targets: NodeSet<W>,
        allocation: &mut Allocation<'_>,
        step: &mut Step<'_, W>,
    ) -> Option<Node> {
        let choices = targets
            .iter()
            .filter_map(|host| Some((host, self.victims(group, host, allocation, step)?)));
        let (host, victims) = choices.min_by_key(|(_, victims)| victims.len())?;
        victims
            .iter()
            .for_each(|(other, _)| allocation.remove(*other, host.index()));
        allocation.add(group, host.index());
        let vms = victims.iter().map(|(_, vm)| *vm).collect();
        step.insert_all(self.vars.unplaced, vms);
        step.remove_all(self.vars.started, vms);
        self.power_off(vms & step.get(self.world.up), NodeCommand::Hold, step);
        Some(host)
    }

    /// The VMs, each with its group, without which a host would admit one of `group`. They are
    /// removed from `allocation` on trial, and put back.
    fn victims(
        &self,
        group: usize,
        host: Node,
        allocation: &mut Allocation<'_>,
        step: &Step<'_, W>,
    ) -> Option<Vec<(usize, Node)>> {
        let specs = &self.spec.groups;
        let guests = step.get(self.guests.of_host.at(host)) - step.get(self.vars.unplaced);
        let lower = (0..specs.len()).rev().filter(|other| {
            specs[*other].priority < specs[group].priority
                && specs[*other].manager() == specs[group].manager()
        });
        let mut victims = Vec::new();
        let fits = lower
            .flat_map(|other| {
                (guests & self.groups[other].nodes)
                    .iter()
                    .map(move |vm| (other, vm))
            })
            .any(|victim| {
                allocation.remove(victim.0, host.index());
                victims.push(victim);
                allocation.admits(group, host.index())
            });
        victims
            .iter()
            .for_each(|(other, _)| allocation.add(*other, host.index()));
        fits.then_some(victims)
    }

    /// A failed restart ends with an operator, or when the host is back.
    fn follow_failed_restarts(&self, step: &mut Step<'_, W>) {
        let Some(failures) = &self.failures else {
            return;
        };
        let hosts = step.get(self.vars.abandoned_on);
        let mut abandoned = step.get(self.vars.abandoned);
        for group in self.groups.iter().filter(|_| !hosts.is_empty()) {
            abandoned -= group.nodes & self.guests.on(hosts & self.targets(group, step), step);
        }
        step.put_private(self.vars.abandoned, abandoned);
        step.put_private(self.vars.abandoned_on, hosts.when(!abandoned.is_empty()));
        let waits = !abandoned.is_empty();
        step.arm_while(failures.intervention, waits, failures.intervenes);
    }

    /// Hosts shut down gracefully: their VMs are migrated, and the others are shut down too.
    pub(super) fn evacuate(&self, hosts: NodeSet<W>, step: &mut Step<'_, W>) {
        let running = self.guests.on(hosts, step) & step.get(self.vars.started);
        step.insert_all(
            self.vars.shut_down,
            self.guests.hosts_of(running, hosts, step.state()),
        );
        self.migrate(running, hosts, step);
        let staying = running & self.guests.on(hosts, step);
        self.power_off(staying & step.get(self.world.up), NodeCommand::Hold, step);
    }

    /// Migrates `vms` off these hosts, as far as possible.
    pub(super) fn migrate(&self, vms: NodeSet<W>, hosts: NodeSet<W>, step: &mut Step<'_, W>) {
        let leaving = vms & self.guests.on(hosts, step) & step.get(self.vars.started);
        if leaving.is_empty() {
            return;
        }
        let mut allocation = self.allocation(step);
        for (index, group) in self.groups.iter().enumerate() {
            let targets = (self.targets(group, step) - hosts).when(group.migrates);
            for vm in (leaving & group.nodes).when(!targets.is_empty()) {
                if let Some(host) = self.reserve(index, vm, targets, &mut allocation) {
                    self.assign(vm, hosts, host, step);
                    step.assign(self.vars.evacuated, vm, host != self.home(vm));
                }
            }
        }
    }

    /// The `vms` that can migrate to their usual host now, each with its present host.
    pub(super) fn returning(&self, vms: NodeSet<W>, step: &Step<'_, W>) -> Vec<(Node, Node)> {
        let away = vms & step.get(self.vars.away) & step.get(self.vars.started);
        let mut waiting = Vec::new();
        for (index, group) in self.groups.iter().enumerate() {
            let displaced = away & group.nodes;
            if displaced.is_empty() {
                continue;
            }
            let targets = self.targets(group, step);
            let displaced = displaced
                .iter()
                .filter(|vm| targets.contains(self.home(*vm)));
            waiting.extend(
                displaced.filter_map(|vm| Some((index, vm, self.host_of(vm, targets, step)?))),
            );
        }
        let mut returning = Vec::new();
        if waiting.is_empty() {
            return returning;
        }
        let mut allocation = self.allocation(step);
        // One that leaves may make room for another.
        loop {
            let before = waiting.len();
            waiting.retain(|(group, vm, host)| {
                let home = self.home(*vm).index();
                let fits = allocation.admits(*group, home);
                if fits {
                    allocation.remove(*group, host.index());
                    allocation.add(*group, home);
                    returning.push((*vm, *host));
                }
                !fits
            });
            if waiting.len() == before {
                return returning;
            }
        }
    }

    /// VMs return at once after a shutdown of their host, and after `failback` otherwise.
    pub(super) fn move_back(&self, step: &mut Step<'_, W>) {
        for (vm, host) in self.returning(step.get(self.vars.evacuated), step) {
            self.assign(vm, NodeSet::single(host), self.home(vm), step);
        }
        let waiting = self.returning(self.all, step);
        for group in &self.groups {
            let waits = waiting.iter().any(|(vm, _)| group.nodes.contains(*vm));
            step.arm_while(group.failback_timer, waits, group.failback);
        }
    }
}
