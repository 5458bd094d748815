//! Galera's failure detection: from a silent peer to the start of a new view.
//!
//! A *view* is the membership that a member has agreed on with its peers; it is *primary* if it has
//! quorum. A peer passes through these stages:
//!
//! 1. It is *lost* when it becomes unreachable or restarts, and *missing* from then until stage 3.
//! 2. It is *suspected* when its silence timer (evs.suspect_timeout) expires.
//! 3. It is *declared gone* at the next periodic inactivity check of a member that misses it.
//!
//! That check starts a *formation*, the exchange of join messages that leads to the next view. Its
//! state is stored in a *slot*. Only the checks that would find something are simulated.
//!
//! Members with the same knowledge form a class (`take_equivalent`), for which one is examined. A
//! *component* is a set of members that reach each other; its first member, the *leader*, holds its
//! timers. A *thawed* member was frozen and has resumed.

use super::Galera;
use super::gather::FormationCause;
use crate::automaton::{Node, NodeSet, Step};
use crate::world::step::StepExt;

/// If more members than this miss the same peers, only their first inactivity check is simulated.
/// Above it, the mean wait for that check is under 8 ms by default, and not worth a timer each.
const MAX_SEPARATE_CHECKS: usize = 64;

impl<const W: usize> Galera<W> {
    /// Updates the set of missing members, with one silence timer for each, and schedules the
    /// inactivity checks that follow from it.
    pub(super) fn watch_missing_peers(&self, step: &mut Step<'_, W>) {
        let vars = &self.vars;
        let alive = step.get(vars.alive);
        let (mut missing, mut missed_by_primary) = (NodeSet::EMPTY, NodeSet::EMPTY);
        let observers = step.get(vars.view.all) & alive;
        let mut rest = observers;
        while let Some((node, class)) = self.take_equivalent(&mut rest, step) {
            let undeclared = self.not_declared_gone(node, step);
            missing |= undeclared;
            if step.get(vars.in_primary).intersects(class) {
                missed_by_primary |= undeclared;
            }
        }
        let before = step.get(vars.missing);
        if missing.is_empty() && before.is_empty() && step.get(vars.thawed).is_empty() {
            return;
        }
        for peer in before - missing {
            step.cancel(self.timers.silence.at(peer));
            step.remove(vars.suspected, peer);
        }
        for peer in missing - before {
            let settings = &self.settings;
            // Writes flow only in a primary view. Elsewhere the peer's last message was a
            // keepalive, some time before it went missing, so less of the timeout remains.
            let silence = if missed_by_primary.contains(peer) {
                settings.silence
            } else {
                settings.silence_idle
            };
            step.arm(self.timers.silence.at(peer), silence);
            // If its node is paused, time the pause for `on_peers_return`.
            if let Some(pauses) = &self.pauses {
                pauses.goes_missing(peer, step);
            }
        }
        step.put(vars.missing, missing);
        self.on_peers_return((before - missing) & alive, step);
        self.update_peer_timeout(missing, step);
        self.update_checks(observers, step);
    }

    /// Schedules an inactivity check for each member that would find something: it misses a
    /// suspected peer, or has missed a view while frozen. Cancels the other checks.
    fn update_checks(&self, mut observers: NodeSet<W>, step: &mut Step<'_, W>) {
        let vars = &self.vars;
        let (alive, suspected) = (step.get(vars.alive), step.get(vars.suspected));
        let thawed = step.get(vars.thawed) & alive;
        // A frozen member drops out of `checking` but keeps its timer, so a thawed one may have
        // one.
        let before = (step.get(vars.checking) | thawed) & alive;
        let mut checking = thawed.filter(|node| self.missed_a_view(node, step));
        if suspected.is_empty() {
            observers = NodeSet::EMPTY;
        }
        while let Some((node, class)) = self.take_equivalent(&mut observers, step) {
            if !self.not_declared_gone(node, step).intersects(suspected) {
                continue;
            }
            // A node set has `W` words of 64 bits, so with one word no class can exceed the limit.
            if W == 1 || class.len() <= MAX_SEPARATE_CHECKS {
                checking |= class;
            } else {
                checking.insert(node);
                self.await_check(node, class.len(), step);
            }
        }
        step.cancel_all(self.timers.check, before - checking);
        for node in checking {
            self.await_check(node, 1, step);
        }
        step.put(vars.checking, checking);
    }

    /// Arms the check of `node`, which stands for the earliest check among `members` nodes.
    fn await_check(&self, node: Node, members: usize, step: &mut Step<'_, W>) {
        let check = self.timers.check.at(node);
        if !step.is_armed(check) {
            step.arm(check, self.settings.first_check(members));
        }
    }

    /// The lost members that a node has not declared gone yet.
    fn not_declared_gone(&self, node: Node, step: &Step<'_, W>) -> NodeSet<W> {
        let lost = self.lost_peers(node, step);
        if lost.is_empty() {
            return lost;
        }
        match self.slot_of(node, step) {
            Some(slot) => lost - step.get(self.formations.gone.at(slot)),
            None => lost,
        }
    }

    /// Whether the others installed a view while this node was frozen. To it they seem to have been
    /// silent all the time, so its next check finds them inactive.
    fn missed_a_view(&self, node: Node, step: &Step<'_, W>) -> bool {
        let vars = &self.vars;
        let unaware = step.has(vars.thawed, node) && step.has(vars.in_primary, node);
        let peers = self.view(node, step) & self.component(node, step);
        let moved_on = |peer: Node| {
            let view = self.view(peer, step);
            !view.is_empty() && !view.contains(node)
        };
        unaware && peers.iter().any(moved_on) && self.slot_of(node, step).is_none()
    }

    /// Handles missing peers that are back before they were declared gone. The view stays, but
    /// writes hang until the connections have recovered, which was measured separately after a
    /// freeze, a short cut and a long cut.
    fn on_peers_return(&self, peers: NodeSet<W>, step: &mut Step<'_, W>) {
        let vars = &self.vars;
        for peer in peers {
            let view_peers = self.view_peers(peer, step);
            // `view_peers` includes the node itself, and a member that is alone has no connections
            // to recover.
            let is_view_whole = view_peers.len() >= 2 && self.lost_peers(peer, step).is_empty();
            // Otherwise writes wait for the next view, not for these connections.
            if !is_view_whole || self.slot_of(peer, step).is_some() {
                continue;
            }
            let settings = &self.settings;
            let hang = if step.has(vars.thawed, peer) {
                settings.hang_thaw
            } else if step.get(vars.long_cut).is_empty() {
                settings.hang_short
            } else {
                settings.hang_long
            };
            step.remove(vars.thawed, peer);
            // A pause of the node within one keepalive period is assumed to disturb no connection.
            let was_brief_pause = self
                .pauses
                .iter()
                .any(|pauses| pauses.was_brief(peer, step));
            if let Some(leader) = self.component(peer, step).first()
                && !step.has(vars.hanging, leader)
                && !was_brief_pause
            {
                self.hang(leader, hang, step);
            }
        }
    }

    /// Times the present cut. When gmcast.peer_timeout expires, `long_cut` is set: gmcast has
    /// closed the connections, and opening them again takes another time than a TCP retransmission.
    fn update_peer_timeout(&self, missing: NodeSet<W>, step: &mut Step<'_, W>) {
        // A member that is missing although it is alive is cut off.
        let cut = missing & step.get(self.vars.alive);
        let timer = self.timers.peer_timeout;
        if cut.is_empty() {
            step.cancel(timer);
            step.put(self.vars.long_cut, NodeSet::EMPTY);
        } else if !step.is_armed(timer) && step.get(self.vars.long_cut).is_empty() {
            step.arm(timer, self.settings.peer_timeout);
        }
    }

    /// Runs a member's inactivity check: it declares its suspected peers gone, and starts a
    /// formation unless it is in one.
    pub(super) fn inactivity_check(&self, observer: Node, step: &mut Step<'_, W>) {
        let suspected = step.get(self.vars.suspected);
        let inactive = self.not_declared_gone(observer, step) & suspected;
        if inactive.is_empty() && !self.missed_a_view(observer, step) {
            return;
        }
        let slot = match self.slot_of(observer, step) {
            Some(slot) => slot,
            None => {
                let view_peers = self.view_peers(observer, step);
                // Members cannot tell why a peer is silent, so every silence counts as a crash.
                match self.start_gather(view_peers, FormationCause::Crash, step) {
                    Some(slot) => slot,
                    // No slot is free. There is one for each member, and this member is in no
                    // formation, so that is not expected to happen.
                    None => return,
                }
            }
        };
        let id = self.formations.gone.at(slot);
        step.put(id, step.get(id) | inactive);
    }
}
