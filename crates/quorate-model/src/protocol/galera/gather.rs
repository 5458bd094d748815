//! Galera's GATHER state: from the first join message to the installation of a view.
//!
//! A *view* is the membership that members agree on; it is *primary* if it has quorum. A
//! *formation* is one attempt to agree, during which writes block. Each *component* (a set of
//! members that reach each other) can have its own. A formation is stored in a *slot*: a node index
//! that keeps its state and timers even if that node dies.
//!
//! Join messages are retransmitted in *rounds* of evs.join_retrans_period, each of which ends in a
//! *tick*. The view is installed at the first tick at which every member has joined or been
//! declared gone, and no *extra rounds* remain. The real protocol often needs such rounds;
//! `step.choose` draws their number from frequencies that were measured for each cause and cluster
//! size. `settings.rounds(n, t)` is the delay of n rounds plus up to t of processing time.

use super::Galera;
use crate::automaton::{Delay, Nanos, Node, NodeSet, Step};

/// Why a view is formed.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum FormationCause {
    /// A member fell silent.
    Crash,
    /// A member left gracefully.
    Leave,
}

impl<const W: usize> Galera<W> {
    /// The slot of the formation that a node takes part in.
    pub(super) fn slot_of(&self, node: Node, step: &Step<'_, W>) -> Option<Node> {
        let mut busy = step.get(self.formations.slots).iter();
        busy.find(|slot| step.has(self.formations.joined.at(*slot), node))
    }

    pub(super) fn is_gathering(&self, nodes: NodeSet<W>, step: &Step<'_, W>) -> bool {
        let joined = |slot: Node| step.get(self.formations.joined.at(slot));
        step.get(self.formations.slots)
            .iter()
            .any(|slot| joined(slot).intersects(nodes))
    }

    /// Starts a formation in which `joined` send join messages. Returns its slot.
    pub(super) fn start_gather(
        &self,
        joined: NodeSet<W>,
        cause: FormationCause,
        step: &mut Step<'_, W>,
    ) -> Option<Node> {
        let settings = &self.settings;
        let misses_peer = !self.lost_by_any(joined, step).is_empty();
        if cause == FormationCause::Crash || misses_peer {
            let extra = step.choose(settings.after_crash.of(joined.len()));
            // If a leave starts the formation while a silent peer is still undetected, the ticks
            // only poll for its detection. The model puts those at whole rounds.
            let processing_time = if misses_peer && cause == FormationCause::Leave {
                Nanos::ZERO
            } else {
                settings.processing_time
            };
            return self.open_slot(joined, settings.rounds(1, processing_time), extra, step);
        }
        // Nobody is missed, so the view can be complete without a retransmission. Here the draw
        // counts all rounds, including the one that ends in the first tick.
        match step.choose(settings.after_leave.of(joined.len())) {
            0 => self.open_slot(joined, settings.leave, 0, step),
            rounds => self.open_slot(
                joined,
                settings.rounds(1, settings.processing_time),
                rounds - 1,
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
        // A member that the others have excluded meanwhile learns now that it is no longer primary.
        // That decides which case applies below.
        self.give_up_stale_views(joined, step);
        let settings = &self.settings;
        let non_primary = joined - step.get(self.vars.in_primary);
        let is_starting = |node| self.view(node, step).is_empty();
        if non_primary != joined && non_primary.iter().all(is_starting) {
            // Freshly started members join a primary view. The write stall was measured as a whole,
            // so no rounds are drawn. It was always short when a member joined a single node.
            let stall = match joined.len() {
                2 => settings.join_stall_of_two,
                _ => settings.join_stall,
            };
            self.open_slot(joined, stall, 0, step);
        } else {
            // Either no member is primary, or members that kept running return to a primary view.
            let rounds = if non_primary == joined {
                &settings.merge
            } else {
                &settings.rejoin
            };
            let extra = step.choose(rounds.of(joined.len()));
            self.open_slot(
                joined,
                settings.rounds(1, settings.processing_time),
                extra,
                step,
            );
        }
    }

    /// Stores a new formation in a free slot and arms its timers. Returns the slot, or `None` if
    /// all are in use. Any slot would work, but timers are named after theirs, so that of a member
    /// makes traces easier to read.
    fn open_slot(
        &self,
        joined: NodeSet<W>,
        first_tick: Delay,
        extra_rounds: usize,
        step: &mut Step<'_, W>,
    ) -> Option<Node> {
        let free = self.members - step.get(self.formations.slots);
        let slot = (joined & free).first().or(free.first())?;
        step.insert(self.formations.slots, slot);
        step.remove(self.formations.broken_up, slot);
        step.put(self.formations.joined.at(slot), joined);
        step.put(self.formations.gone.at(slot), NodeSet::EMPTY);
        step.put(self.formations.dropped_out.at(slot), NodeSet::EMPTY);
        step.set_count(self.formations.extra_rounds.at(slot), extra_rounds as u64);
        step.arm(self.timers.round.at(slot), first_tick);
        step.arm(self.timers.install.at(slot), self.settings.install);
        // Writes may have been waiting for connections to recover. Now they wait for the view.
        self.end_hang(joined, step);
        Some(slot)
    }

    pub(super) fn close_slot(&self, slot: Node, step: &mut Step<'_, W>) {
        step.remove(self.formations.slots, slot);
        step.put(self.formations.joined.at(slot), NodeSet::EMPTY);
        step.put(self.formations.gone.at(slot), NodeSet::EMPTY);
        step.put(self.formations.dropped_out.at(slot), NodeSet::EMPTY);
        step.remove(self.formations.broken_up, slot);
        step.set_count(self.formations.extra_rounds.at(slot), 0);
        step.cancel(self.timers.round.at(slot));
        step.cancel(self.timers.install.at(slot));
    }

    /// Removes a member that leaves gracefully from all formations, which do not wait for it.
    pub(super) fn leave_gathers(&self, node: Node, step: &mut Step<'_, W>) {
        for slot in step.get(self.formations.slots) {
            step.remove(self.formations.joined.at(slot), node);
        }
    }

    /// Updates the formations after a change of connectivity. The component of the first living
    /// member keeps the slot, and records the others as dropped out. Each part that is cut off
    /// starts its own formation.
    pub(super) fn update_gathers(&self, step: &mut Step<'_, W>) {
        for slot in step.get(self.formations.slots) {
            let joined = step.get(self.formations.joined.at(slot));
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
                let dropped_out = step.get(self.formations.dropped_out.at(slot)) | others;
                step.put(self.formations.joined.at(slot), staying);
                step.put(self.formations.dropped_out.at(slot), dropped_out);
            }
            self.readmit(slot, first, component, step);
            while let Some(node) = rest.first() {
                let part = rest & self.component(node, step);
                rest -= part;
                self.split_formation(part, joined - part, step);
            }
        }
    }

    /// Starts a formation for a `part` that was cut off from the `others`. To it they seem to have
    /// crashed after their join message.
    fn split_formation(&self, part: NodeSet<W>, others: NodeSet<W>, step: &mut Step<'_, W>) {
        let extra = step.choose(self.settings.after_crash.of(part.len()));
        let delay = self.settings.rounds(1, self.settings.processing_time);
        if let Some(slot) = self.open_slot(part, delay, extra, step) {
            step.put(self.formations.dropped_out.at(slot), others);
        }
    }

    /// Adds members that are back in reach to the formation, unless they have been declared gone or
    /// have restarted. `first` is a member of the formation, and `component` is its component.
    fn readmit(&self, slot: Node, first: Node, component: NodeSet<W>, step: &mut Step<'_, W>) {
        let joined = step.get(self.formations.joined.at(slot));
        let dropped_out = step.get(self.formations.dropped_out.at(slot));
        // `view_peers` are the members that share the view of `first` and are in its component.
        let returning = (self.view_peers(first, step) | (dropped_out & component))
            - joined
            - step.get(self.formations.gone.at(slot));
        for node in returning {
            let has_restarted = self.view(node, step).is_empty();
            if !has_restarted
                && self.slot_of(node, step).is_none()
                && step.has(self.vars.alive, node)
            {
                step.insert(self.formations.joined.at(slot), node);
                step.remove(self.formations.dropped_out.at(slot), node);
            }
        }
    }

    /// Whether every member has either joined or been declared gone.
    fn has_consensus(&self, slot: Node, step: &Step<'_, W>) -> bool {
        let gone = step.get(self.formations.gone.at(slot));
        step.get(self.formations.dropped_out.at(slot)).is_empty()
            && self
                .lost_by_any(step.get(self.formations.joined.at(slot)), step)
                .is_subset(gone)
    }

    /// Handles a tick. Returns whether it has installed the view.
    pub(super) fn tick(&self, slot: Node, step: &mut Step<'_, W>) -> bool {
        let again = Delay::Fixed(self.settings.round);
        if !self.has_consensus(slot, step) {
            step.arm(self.timers.round.at(slot), again);
            return false;
        }
        let extra = step.count(self.formations.extra_rounds.at(slot));
        if extra > 0 {
            step.set_count(self.formations.extra_rounds.at(slot), extra - 1);
            step.arm(self.timers.round.at(slot), again);
            return false;
        }
        let joined = step.get(self.formations.joined.at(slot));
        let is_broken_up = step.has(self.formations.broken_up, slot);
        self.close_slot(slot, step);
        self.form_view(joined, is_broken_up, step);
        true
    }

    /// Handles evs.install_timeout, which ends the wait for a member that dropped out after its
    /// join message. Everybody who is lost or has dropped out is declared gone, and the view
    /// follows after a drawn number of rounds.
    pub(super) fn install_expired(&self, slot: Node, step: &mut Step<'_, W>) {
        let dropped_out = step.get(self.formations.dropped_out.at(slot));
        let joined = step.get(self.formations.joined.at(slot));
        let gone =
            step.get(self.formations.gone.at(slot)) | dropped_out | self.lost_by_any(joined, step);
        step.put(self.formations.gone.at(slot), gone);
        step.put(self.formations.dropped_out.at(slot), NodeSet::EMPTY);
        step.set_count(self.formations.extra_rounds.at(slot), 0);
        let is_broken_up = step.has(self.formations.broken_up, slot);
        // When a member had dropped out, the survivors in the lab sometimes also evicted each
        // other, and so lost quorum. That was measured with five nodes; the model applies it to
        // three or more survivors.
        if !is_broken_up
            && !dropped_out.is_empty()
            && joined.len() >= 3
            && step.chance(self.settings.breakup)
        {
            // They merge again, without further rounds, when the install timer has run once more.
            step.insert(self.formations.broken_up, slot);
            step.cancel(self.timers.round.at(slot));
            return step.arm(self.timers.install.at(slot), self.settings.install);
        }
        let rounds = if is_broken_up {
            0
        } else {
            step.choose(&self.settings.expired)
        };
        step.arm(
            self.timers.round.at(slot),
            self.settings.rounds(rounds, self.settings.processing_time),
        );
        step.arm(self.timers.install.at(slot), self.settings.install);
    }
}
