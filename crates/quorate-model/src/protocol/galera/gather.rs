//! GATHER: from the first join message to the installation of a view.
//!
//! Several views can be formed at once, one in each component; each formation
//! has a slot, named after some member, that keeps its timers while members die.

use super::Galera;
use super::membership::FormationCause;
use crate::automaton::{Delay, Nanos, Node, NodeSet, Step};

impl<const W: usize> Galera<W> {
    /// The slot of the formation that a node takes part in.
    pub(super) fn slot_of(&self, node: Node, step: &Step<'_, W>) -> Option<Node> {
        let mut busy = step.get(self.slots.busy).iter();
        busy.find(|slot| step.has(self.slots.joined.at(*slot), node))
    }

    pub(super) fn is_gathering(&self, nodes: NodeSet<W>, step: &Step<'_, W>) -> bool {
        let joined = |slot: Node| step.get(self.slots.joined.at(slot));
        step.get(self.slots.busy)
            .iter()
            .any(|slot| joined(slot).intersects(nodes))
    }

    /// Starts a formation in which `joined` send join messages. Returns its slot.
    pub(super) fn gather(
        &self,
        joined: NodeSet<W>,
        cause: FormationCause,
        step: &mut Step<'_, W>,
    ) -> Option<Node> {
        let settings = &self.settings;
        let waits = !self.lost_by_any(joined, step).is_empty();
        if cause == FormationCause::Crash || waits {
            let extra = step.choose(settings.after_crash.of(joined.len()));
            // After a leave, members that still wait for a silent peer tick at whole rounds.
            let overhead = if waits && cause == FormationCause::Leave {
                Nanos::ZERO
            } else {
                settings.overhead
            };
            return self.open_slot(joined, settings.rounds(1, overhead), extra, step);
        }
        // Nobody is missed: with everybody's join message the view is complete.
        match step.choose(settings.after_leave.of(joined.len())) {
            0 => self.open_slot(joined, settings.leave, 0, step),
            extra => self.open_slot(
                joined,
                settings.rounds(1, settings.overhead),
                extra - 1,
                step,
            ),
        }
    }

    /// Starts to merge the members of a component, which have made contact, into one view.
    pub(super) fn merge(&self, leader: Node, step: &mut Step<'_, W>) {
        let joined = self.component(leader, step);
        if joined.is_empty() || !step.has(self.vars.alive, leader) {
            return;
        }
        self.give_up_stale_views(joined, step);
        let settings = &self.settings;
        let non_primary = joined - step.get(self.vars.prim);
        let is_starting = |node| self.view(node, step).is_empty();
        if non_primary != joined && non_primary.iter().all(is_starting) {
            let stall = match joined.len() {
                2 => settings.join_stall_of_two,
                _ => settings.join_stall,
            };
            self.open_slot(joined, stall, 0, step);
        } else {
            let rounds = if non_primary == joined {
                &settings.merge
            } else {
                &settings.rejoin
            };
            let extra = step.choose(rounds.of(joined.len()));
            self.open_slot(joined, settings.rounds(1, settings.overhead), extra, step);
        }
    }

    fn open_slot(
        &self,
        joined: NodeSet<W>,
        first_tick: Delay,
        extra_rounds: usize,
        step: &mut Step<'_, W>,
    ) -> Option<Node> {
        let free = self.members - step.get(self.slots.busy);
        let slot = (joined & free).first().or(free.first())?;
        step.insert(self.slots.busy, slot);
        step.remove(self.slots.broken, slot);
        step.put(self.slots.joined.at(slot), joined);
        step.put(self.slots.gone.at(slot), NodeSet::EMPTY);
        step.put(self.slots.dead.at(slot), NodeSet::EMPTY);
        step.set_count(self.slots.extra_rounds.at(slot), extra_rounds as u64);
        step.arm(self.timers.round.at(slot), first_tick);
        step.arm(self.timers.install.at(slot), self.settings.install);
        self.end_hang(joined, step);
        Some(slot)
    }

    pub(super) fn close_slot(&self, slot: Node, step: &mut Step<'_, W>) {
        step.remove(self.slots.busy, slot);
        step.put(self.slots.joined.at(slot), NodeSet::EMPTY);
        step.put(self.slots.gone.at(slot), NodeSet::EMPTY);
        step.put(self.slots.dead.at(slot), NodeSet::EMPTY);
        step.remove(self.slots.broken, slot);
        step.set_count(self.slots.extra_rounds.at(slot), 0);
        step.cancel(self.timers.round.at(slot));
        step.cancel(self.timers.install.at(slot));
    }

    /// Removes a member that leaves gracefully from all formations, which do not wait for it.
    pub(super) fn leave_gathers(&self, node: Node, step: &mut Step<'_, W>) {
        for slot in step.get(self.slots.busy) {
            step.remove(self.slots.joined.at(slot), node);
        }
    }

    /// Updates the formations after a change of connectivity. Members that died or were cut off
    /// after their join message are recorded; each part that is cut off starts its own formation.
    pub(super) fn update_gathers(&self, step: &mut Step<'_, W>) {
        for slot in step.get(self.slots.busy) {
            let joined = step.get(self.slots.joined.at(slot));
            let mut rest = joined & step.get(self.vars.alive);
            let Some(first) = rest.first() else {
                self.close_slot(slot, step);
                continue;
            };
            let component = self.component(first, step);
            let staying = rest & component;
            rest -= component;
            let others = joined - staying;
            if !others.is_empty() {
                let dead = step.get(self.slots.dead.at(slot)) | others;
                step.put(self.slots.joined.at(slot), staying);
                step.put(self.slots.dead.at(slot), dead);
            }
            self.readmit(slot, first, component, step);
            while let Some(node) = rest.first() {
                let part = rest & self.component(node, step);
                rest -= part;
                self.split_formation(part, joined - part, step);
            }
        }
    }

    /// A part of a formation that lost the others begins again by itself.
    fn split_formation(&self, part: NodeSet<W>, others: NodeSet<W>, step: &mut Step<'_, W>) {
        let extra = step.choose(self.settings.after_crash.of(part.len()));
        let delay = self.settings.rounds(1, self.settings.overhead);
        if let Some(slot) = self.open_slot(part, delay, extra, step) {
            step.put(self.slots.dead.at(slot), others);
        }
    }

    /// Members of the same view that are back in reach take part (again), unless
    /// they have been declared gone or are a new incarnation.
    fn readmit(&self, slot: Node, first: Node, component: NodeSet<W>, step: &mut Step<'_, W>) {
        let joined = step.get(self.slots.joined.at(slot));
        let dead = step.get(self.slots.dead.at(slot));
        let returning = (self.view_peers(first, step) | (dead & component))
            - joined
            - step.get(self.slots.gone.at(slot));
        for node in returning {
            let fresh = self.view(node, step).is_empty();
            if !fresh && self.slot_of(node, step).is_none() && step.has(self.vars.alive, node) {
                step.insert(self.slots.joined.at(slot), node);
                step.remove(self.slots.dead.at(slot), node);
            }
        }
    }

    /// Whether every member has either joined or been declared gone.
    fn has_consensus(&self, slot: Node, step: &Step<'_, W>) -> bool {
        let gone = step.get(self.slots.gone.at(slot));
        step.get(self.slots.dead.at(slot)).is_empty()
            && self
                .lost_by_any(step.get(self.slots.joined.at(slot)), step)
                .is_subset(gone)
    }

    /// A retransmission tick; true if the view is installed with it.
    pub(super) fn tick(&self, slot: Node, step: &mut Step<'_, W>) -> bool {
        let again = Delay::Fixed(self.settings.round);
        if !self.has_consensus(slot, step) {
            step.arm(self.timers.round.at(slot), again);
            return false;
        }
        let extra = step.count(self.slots.extra_rounds.at(slot));
        if extra > 0 {
            step.set_count(self.slots.extra_rounds.at(slot), extra - 1);
            step.arm(self.timers.round.at(slot), again);
            return false;
        }
        let joined = step.get(self.slots.joined.at(slot));
        let broken = step.has(self.slots.broken, slot);
        self.close_slot(slot, step);
        self.form_view(joined, broken, step);
        true
    }

    /// evs.install_timeout: whoever has not kept up is declared gone.
    pub(super) fn install_expired(&self, slot: Node, step: &mut Step<'_, W>) {
        let dead = step.get(self.slots.dead.at(slot));
        let joined = step.get(self.slots.joined.at(slot));
        let gone = step.get(self.slots.gone.at(slot)) | dead | self.lost_by_any(joined, step);
        step.put(self.slots.gone.at(slot), gone);
        step.put(self.slots.dead.at(slot), NodeSet::EMPTY);
        step.set_count(self.slots.extra_rounds.at(slot), 0);
        let broken = step.has(self.slots.broken, slot);
        if !broken && !dead.is_empty() && joined.len() >= 3 && step.chance(self.settings.breakup) {
            // They have dropped each other, and find out when the timer has run once more.
            step.insert(self.slots.broken, slot);
            step.cancel(self.timers.round.at(slot));
            return step.arm(self.timers.install.at(slot), self.settings.install);
        }
        let rounds = if broken {
            0
        } else {
            step.choose(&self.settings.expired)
        };
        step.arm(
            self.timers.round.at(slot),
            self.settings.rounds(rounds, self.settings.overhead),
        );
        step.arm(self.timers.install.at(slot), self.settings.install);
    }
}
