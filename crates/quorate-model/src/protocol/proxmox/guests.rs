//! Where guests run: what the master decides in its rounds, and what the LRMs do in theirs.

use super::{Policy, Proxmox};
use crate::automaton::{
    Command, Counter, Delay, Mark, Nanos, Node, NodeCommand, NodeSet, Reason, Registry, SetId,
    State, Step, Timer,
};
use crate::protocol::hosted::{Hosted, least_loaded};
use crate::protocol::{ProtocolContext, by_node};
use crate::scenario::error::Result;
use crate::world::step::StepExt;
use quorate_core::variables;

/// A dry run tells whether the timer of the next round is needed.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Round {
    Act,
    DryRun,
}

/// A virtual machine or container that HA manages.
pub(super) struct Guest<const W: usize> {
    pub hosted: Hosted<W>,
    /// The nodes that may run it, in groups of falling priority.
    ranks: Vec<NodeSet<W>>,
    allowed: NodeSet<W>,
    first_node: NodeSet<W>,
    failback: bool,
    max_restart: u64,
    max_relocate: u64,
    migration: Delay,
    vars: Variables,
}

variables! {
    struct Variables {
        /// Its node, while it is in the state `freeze`.
        frozen: SetId,
        /// The node that it was migrated from for a shutdown, and returns to.
        fallback: SetId,
        /// The node whose LRM has reported that it cannot start it, and all such nodes.
        refused: SetId,
        tried: SetId,
        /// Its node, if it was running there when the LRM last looked.
        was_running: SetId,
        restarts: Counter,
        relocations: Counter,
    }
}

impl<const W: usize> Guest<W> {
    pub fn new(ctx: &ProtocolContext<'_>, name: &str, registry: &mut Registry<W>) -> Result<Self> {
        let (params, members) = (ctx.parameters, ctx.members());
        let path = |what: &str| format!("guest.{name}.{what}");
        let listed = ctx.nodes_or(&path("nodes"), members, registry)? & members;
        let priority = by_node::numbers_or(ctx, registry, &path("priority"), &ctx.nodes, 1000, 0)?;
        let (mut ranks, mut rest) = (Vec::new(), listed);
        while let Some(top) = rest.iter().map(|node| priority[node.index()]).max() {
            let rank = rest.filter(|node| priority[node.index()] == top);
            ranks.push(rank);
            rest -= rank;
        }
        let others = (members - listed).when(!params.flag(&path("strict"))?);
        ranks.push(others);
        Ok(Guest {
            hosted: Hosted::new(ctx, "guest", name, registry)?,
            ranks,
            allowed: listed | others,
            first_node: ctx.nodes_or(&path("node"), members, registry)?,
            failback: params.flag(&path("failback"))?,
            max_restart: params.integer(&path("max_restart"), 0, 1000)? as u64,
            max_relocate: params.integer(&path("max_relocate"), 0, 1000)? as u64,
            migration: ctx.delay(&path("migration"), registry)?,
            vars: Variables::register(&format!("{}.{name}", ctx.name), registry),
        })
    }

    /// The `online` nodes with the highest priority.
    fn best(&self, online: NodeSet<W>) -> NodeSet<W> {
        let rank = self.ranks.iter().find(|rank| rank.intersects(online));
        rank.map_or(NodeSet::EMPTY, |rank| *rank & online)
    }

    /// Its node, unless it is frozen or in the error state.
    fn managed(&self, step: &Step<'_, W>) -> NodeSet<W> {
        self.managed_in(step.state())
    }

    fn managed_in(&self, state: &State<W>) -> NodeSet<W> {
        let hosted = &self.hosted;
        state.set(hosted.vars.home) - state.set(self.vars.frozen) - state.set(hosted.signals.failed)
    }

    /// Its node, if the LRM there has to start it.
    fn to_start(&self, step: &Step<'_, W>) -> NodeSet<W> {
        self.managed(step) - step.get(self.hosted.vars.alive) - step.get(self.vars.refused)
    }

    fn forget_failures(&self, step: &mut Step<'_, W>) {
        step.put_private(self.vars.tried, NodeSet::EMPTY);
        step.set_count(self.vars.restarts, 0);
        step.set_count(self.vars.relocations, 0);
    }

    /// A running guest is migrated, and any other is only assigned to the target.
    fn migrate(&self, from: Node, to: Node, step: &mut Step<'_, W>) {
        let vars = &self.hosted.vars;
        let (runs, boots) = (step.has(vars.alive, from), step.has(vars.starting, from));
        let hung = step.has(vars.hung, from);
        self.hosted.assign(NodeSet::single(from), Some(to), step);
        if runs {
            let delay = if boots {
                self.hosted.boot
            } else {
                self.migration
            };
            self.hosted.launch(to, delay, step);
            step.insert_all_private(vars.hung, NodeSet::single(to).when(hung));
        }
    }
}

impl<const W: usize> Proxmox<W> {
    /// Places the guests of a cluster that has been running for long; returns their nodes.
    pub(super) fn initialise(&self, step: &mut Step<'_, W>) -> NodeSet<W> {
        self.hosted()
            .for_each(|hosted| hosted.initialise(NodeSet::EMPTY, step));
        let mut used = NodeSet::EMPTY;
        for guest in &self.guests {
            let online = self.writing(self.lrm, step) & guest.hosted.needs.value(step);
            let named = guest.best(online & guest.first_node);
            let nodes = if named.is_empty() {
                guest.best(online)
            } else {
                named
            };
            let node = least_loaded(nodes, self.hosted(), step)
                .into_iter()
                .collect();
            guest.hosted.initialise(node, step);
            used |= node;
        }
        used
    }

    pub(super) fn freeze(&self, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        let frozen = nodes & self.with_vms(step);
        step.insert_all_private(self.vars.frozen_vms, frozen);
        for guest in &self.guests {
            step.insert_all_private(guest.vars.frozen, guest.managed(step) & nodes);
        }
    }

    /// The nodes to which a guest can migrate from `node`, while `leaving` shut down.
    fn targets(
        &self,
        guest: &Guest<W>,
        node: Node,
        leaving: NodeSet<W>,
        state: &State<W>,
    ) -> NodeSet<W> {
        let online = state.set(self.membership.views.at(node)) & state.set(self.vars.reporting);
        let unavailable = state.set(self.signals.fence) | state.set(self.signals.shutting_down);
        guest.best(online - leaving - unavailable) & guest.hosted.needs.in_state(state)
    }

    /// The `nodes` whose shutdown waits for a guest without a target, or for VMs to migrate.
    pub(super) fn held_up(&self, nodes: NodeSet<W>, state: &State<W>) -> NodeSet<W> {
        let waiting = (nodes & state.set(self.vars.reporting)) - state.set(self.vars.forced);
        waiting.when(self.policy == Policy::Migrate).filter(|node| {
            self.vms.is_some_and(|vms| state.has(vms.migratable, node))
                || self.guests.iter().any(|guest| {
                    guest.managed_in(state).contains(node)
                        && self.targets(guest, node, nodes, state).is_empty()
                })
        })
    }

    /// Completes the shutdowns that no longer hang.
    pub(super) fn resume_shutdowns(&self, step: &mut Step<'_, W>) {
        step.retain(self.signals.shutting_down, step.get(self.world.up));
        let hanging = step.get(self.signals.shutting_down);
        if hanging.is_empty() {
            return;
        }
        // An LRM without quorum cannot get rid of its guests.
        let free = (hanging & step.get(self.vars.reporting)) - self.held_up(hanging, step.state());
        let going = free | step.get(self.vars.forced);
        if !going.is_empty() {
            step.remove_all(self.signals.shutting_down, going);
            step.order(Command::Nodes(NodeCommand::Stop, going));
        }
    }

    /// Nodes shut down gracefully. Those without quorum cannot tell anyone.
    pub(super) fn shut_down(&self, nodes: NodeSet<W>, reboot: bool, step: &mut Step<'_, W>) {
        let leaving = nodes & step.get(self.vars.reporting);
        // The nodes have heard the command first, so those that are still up were held up.
        let hanging = leaving & step.get(self.world.up);
        step.insert_all(self.signals.shutting_down, hanging);
        step.remove_all_private(self.vars.forced, nodes);
        if self.policy == Policy::Freeze || self.policy == Policy::Conditional && reboot {
            self.freeze(leaving, step);
        }
        for guest in self
            .guests
            .iter()
            .filter(|_| self.policy == Policy::Migrate)
        {
            for node in guest.managed(step) & leaving {
                let targets = self.targets(guest, node, nodes, step.state());
                if let Some(target) = least_loaded(targets, self.hosted(), step) {
                    guest.migrate(node, target, step);
                    step.put_private(guest.vars.fallback, NodeSet::single(node));
                }
            }
        }
        self.release(leaving - hanging, step);
        // No node has gone down, so nothing else leads to a reaction.
        if hanging == nodes && !nodes.is_empty() {
            self.update_guests(step);
            self.update_vms(step);
        }
    }

    /// Nodes with guests that these masters do not see, and have not yet marked for fencing.
    pub(super) fn missed(&self, masters: NodeSet<W>, step: &Step<'_, W>) -> NodeSet<W> {
        let mut missed = NodeSet::EMPTY;
        for master in masters {
            missed |= self.with_managed_vms(step) - self.ring(master, step);
            for guest in &self.guests {
                let seen = step
                    .get(guest.hosted.vars.home)
                    .intersects(self.ring(master, step));
                missed |= guest.managed(step).when(!seen);
            }
        }
        missed - step.get(self.signals.fence)
    }

    /// One round of a master. Returns whether there is anything to do.
    fn manage(&self, master: Node, round: Round, step: &mut Step<'_, W>) -> bool {
        let acts = round == Round::Act;
        let ring = self.ring(master, step);
        let fence = step.get(self.signals.fence);
        let lrm = self.writing(self.lrm, step);
        // A mark on a node of its own ring that others do not see is another partition's.
        let fenced = fence - step.get(self.vars.agent_locked) - (ring - self.heard(step));
        let online = ring - fence - step.get(self.signals.shutting_down);
        let thawed = step.get(self.vars.frozen_vms) & ring & lrm;
        let mut busy = !(fenced | thawed).is_empty();
        if acts {
            self.release_vms(fenced, step);
            step.remove_all_private(self.vars.frozen_vms, thawed);
            step.remove_all(self.signals.fence, fenced);
            // The master now holds their locks, and lets them expire.
            step.insert_all_private(self.vars.agent_locked, fenced);
        }
        for guest in &self.guests {
            let (hosted, vars) = (&guest.hosted, &guest.vars);
            let taken = (guest.managed(step) & fenced).when(acts);
            // The node may still run it, if it hangs or has a quorum of its own.
            step.remove_all_private(hosted.vars.home, taken - (lrm - ring));
            step.remove_all_private(vars.refused, taken);
            let home = step.get(hosted.vars.home);
            let best = guest.best(online);
            let Some(node) = (home & ring).first() else {
                // Recovery: the guest has no node in this partition.
                if (home.is_empty() || !taken.is_empty()) && !best.is_empty() {
                    busy = true;
                    if acts {
                        hosted.assign(
                            NodeSet::EMPTY,
                            least_loaded(best, self.hosted(), step),
                            step,
                        );
                    }
                }
                continue;
            };
            let here = NodeSet::single(node);
            // Extra copies are left when two quorate partitions merge.
            let copies =
                ((home | step.get(hosted.vars.alive)) & ring) - here - step.get(self.vars.expired);
            let thaws = step.has(vars.frozen, node) && lrm.contains(node);
            let refused = step.has(vars.refused, node) && !fence.contains(node);
            // It returns to the node that it left for a shutdown, or fails back by priority.
            let back = step.get(vars.fallback) & online & lrm;
            let better = if (back & best).is_empty() {
                best.when(guest.failback && !best.contains(node))
            } else {
                back - here
            };
            let movable = guest.managed(step) & step.get(hosted.vars.alive) & self.unfenced(step);
            let better = (better & hosted.needs.value(step)).when(movable.contains(node));
            busy |= thaws || refused || !(copies | back | better).is_empty();
            if !acts {
                continue;
            }
            hosted.assign(copies, None, step);
            step.remove_all_private(vars.frozen, here.when(thaws) | copies);
            step.remove_all_private(vars.fallback, back);
            if refused {
                self.relocate(guest, node, best, step);
            } else if let Some(target) = least_loaded(better, self.hosted(), step) {
                guest.migrate(node, target, step);
            }
        }
        busy
    }

    /// The LRM of `node` has given up starting a guest.
    fn relocate(&self, guest: &Guest<W>, node: Node, best: NodeSet<W>, step: &mut Step<'_, W>) {
        let vars = &guest.vars;
        step.remove_private(vars.refused, node);
        step.insert_private(vars.tried, node);
        let relocations = step.count(vars.relocations) + 1;
        step.set_count(vars.relocations, relocations);
        if relocations > guest.max_relocate {
            guest.forget_failures(step);
            step.insert(guest.hosted.signals.failed, node);
        } else if let Some(next) = least_loaded(best - step.get(vars.tried), self.hosted(), step) {
            guest.migrate(node, next, step);
        }
    }

    /// One round of an LRM: it becomes active, and starts the guests that are not running.
    fn start_guests(&self, node: Node, step: &mut Step<'_, W>) {
        step.insert(self.signals.active, node);
        self.start_vms(node, step);
        for guest in &self.guests {
            if !guest.to_start(step).contains(node) {
                continue;
            }
            let restarts = step.count(guest.vars.restarts);
            if !guest.hosted.start_fails(node, step) {
                if step.has(guest.vars.was_running, node) {
                    step.mark(Mark::Return);
                }
                guest.forget_failures(step);
                guest.hosted.launch(node, guest.hosted.boot, step);
            } else if restarts < guest.max_restart {
                step.set_count(guest.vars.restarts, restarts + 1);
                step.arm(self.vars.lrm_round.at(node), Delay::Fixed(self.times.round));
            } else {
                step.set_count(guest.vars.restarts, 0);
                step.insert_private(guest.vars.refused, node);
            }
        }
    }

    pub(super) fn update_guests(&self, step: &mut Step<'_, W>) {
        let (vars, times) = (&self.vars, &self.times);
        let up = step.get(self.world.up);
        let (mut homes, mut managed) = (self.with_vms(step), self.with_managed_vms(step));
        let mut to_start = self.with_waiting_vms(step);
        for guest in &self.guests {
            let hosted = &guest.hosted;
            hosted.end(self.members - up, step);
            hosted.publish(step.get(self.world.running), step);
            let home = step.get(hosted.vars.home);
            let ran = step.get(guest.vars.was_running) | step.get(hosted.vars.alive);
            step.put_private(guest.vars.was_running, ran & home & up);
            homes |= home;
            managed |= guest.managed(step);
            to_start |= guest.to_start(step);
        }
        let masters = step.get(self.signals.master);
        let missed = self.missed(masters & step.get(self.crm.works), step);
        let masters = masters & self.writing(self.crm, step);
        let (active, lrm) = (step.get(self.signals.active), self.unfenced(step));
        // An idle LRM with guests becomes active once its lock is free.
        let activating = managed - active - step.get(vars.agent_locked);
        let due = lrm & ((to_start & active) | activating);
        let idle = (active - homes) & step.get(self.lrm.works) & step.get(self.membership.quorate);
        for node in self.members {
            let delay = times.rest_of(times.fence_delay);
            step.arm_while(vars.fence_delay.at(node), missed.contains(node), delay);
            step.arm_while(
                vars.idle.at(node),
                idle.contains(node),
                Delay::Fixed(times.idle),
            );
            // An LRM repeats a command only when the master has seen its result.
            let is_due = due.contains(node) && self.ring(node, step).intersects(masters);
            // An idle LRM looks twice as often.
            let round = Nanos(times.round.0 >> u32::from(!active.contains(node)));
            step.arm_while(vars.lrm_round.at(node), is_due, Delay::phase(round));
        }
        let busy = masters
            .iter()
            .any(|master| self.manage(master, Round::DryRun, step));
        step.arm_while(vars.crm_round, busy, Delay::phase(times.round));
    }

    pub(super) fn guest_timer(&self, timer: Timer, step: &mut Step<'_, W>) {
        let marked = self.vars.fence_delay.node(timer);
        if let Some(node) = marked {
            step.insert(self.signals.fence, node);
        }
        if marked.is_some() || timer == self.vars.crm_round {
            for master in step.get(self.signals.master) & self.writing(self.crm, step) {
                self.manage(master, Round::Act, step);
            }
        } else if let Some(node) = self.vars.lrm_round.node(timer) {
            self.start_guests(node, step);
        }
        for hosted in self.hosted() {
            hosted.fire(timer, step);
        }
    }

    /// The rule that keeps a guest from working.
    pub(super) fn reason<'a>(
        &self,
        guest: &'a Guest<W>,
        step: &Step<'_, W>,
    ) -> Option<Reason<'a, W>> {
        let hosted = &guest.hosted;
        if !step.get(hosted.signals.works).is_empty() {
            return None;
        }
        let home = step.get(hosted.vars.home);
        let alive = step.get(hosted.vars.alive) & step.get(self.world.running);
        let quorate = step.get(self.membership.quorate) & step.get(self.answering);
        let keyed = |key| Reason::keyed(key, home);
        let reason = if !step.get(hosted.signals.failed).is_empty() {
            keyed("proxmox.error_state").needs_operator()
        } else if alive.intersects(step.get(hosted.vars.hung)) {
            keyed("proxmox.guest_hangs").needs_operator()
        } else if !alive.is_empty() {
            (!alive.intersects(hosted.needs.value(step))).then(|| keyed("proxmox.no_storage"))?
        } else if quorate.is_empty() {
            Reason::keyed("proxmox.no_quorum", step.get(self.signals.no_quorum)).follows()
        } else if !step.get(guest.vars.frozen).is_empty() {
            keyed("proxmox.frozen")
        } else if !quorate.intersects(step.get(self.crm.works)) {
            Reason::keyed("proxmox.no_crm", quorate).follows()
        } else if home.is_empty() && !quorate.intersects(guest.allowed) {
            Reason::keyed("proxmox.no_recovery_node", guest.allowed)
        } else if (home & quorate).intersects(self.members - step.get(self.lrm.works)) {
            keyed("proxmox.no_lrm").follows()
        } else {
            return None;
        };
        let signals = std::slice::from_ref(&hosted.signals.works);
        Some(reason.about(&hosted.name).only_for(signals))
    }
}
