//! Which Galera members reach each other, which share a view, and where writes block as a result.
//!
//! - A *component* is a set of living members that reach each other, directly or through others
//!   (gmcast relays). Its first member, the *leader*, holds its timers.
//! - A *view* is the membership that a member has agreed on with its peers. A member that has just
//!   started has none.
//! - A *formation* is the exchange of join messages that leads to the next view. Its state is
//!   stored in a *slot*.
//! - A *hang* blocks the writes of a component while connections recover, without a change of view.
//! - A *thawed* member was frozen, has resumed, and has not rejoined its peers yet.

use super::Galera;
use crate::automaton::{Delay, Node, NodeSet, Step};
use crate::world::step::StepExt;

impl<const W: usize> Galera<W> {
    /// Finds the components of the living members by flood fill. Returns whether any has changed.
    pub(super) fn find_components(&self, alive: NodeSet<W>, step: &mut Step<'_, W>) -> bool {
        let mut changed = false;
        let mut rest = alive;
        while let Some(seed) = rest.first() {
            let mut component = NodeSet::single(seed);
            let mut frontier = component;
            while let Some(node) = frontier.first() {
                let reached = (step.get(self.reach.at(node)) & alive) - component;
                component |= reached;
                frontier = frontier.without(node) | reached;
                if component == rest {
                    break;
                }
            }
            if !self.vars.component.is_whole(&component, step.state()) {
                self.vars.component.form(component, step);
                changed = true;
            }
            rest -= component;
        }
        changed
    }

    /// Handles changes of the direct paths. If two members of a view lose theirs but stay in one
    /// component, writes hang until gmcast relays through a third member. Returns whether such a
    /// hang has begun.
    pub(super) fn notice_detours(&self, alive: NodeSet<W>, step: &mut Step<'_, W>) -> bool {
        let mut detours = false;
        let severed = step.get(self.severed) & self.members;
        // `severed` holds the nodes with a cut path. Only those that have one, or had one at the
        // last reaction, can have changed.
        let concerned = severed | step.get(self.vars.known_severed);
        if concerned.is_empty() {
            return false;
        }
        // `put_private` notifies no reader; only this automaton reads the set.
        step.put_private(self.vars.known_severed, severed);
        for node in concerned {
            let seen = self.vars.known_reach.at(node);
            let now = step.get(self.reach.at(node)) & self.members;
            if now == step.get(seen) {
                continue;
            }
            let cut = step.get(seen) - now;
            let regained = now - step.get(seen);
            // If packet loss had only stalled the path, writes need not wait for a relay any more.
            self.end_hang_if_connections_recovered(node, regained, step);
            step.put(seen, now);
            let view_peers = self.component(node, step) & self.view(node, step);
            let is_gathering = self.slot_of(node, step).is_some();
            // A formation blocks writes anyway.
            if !alive.contains(node) || is_gathering || !cut.intersects(view_peers) {
                continue;
            }
            if let Some(leader) = self.component(node, step).first() {
                self.hang(leader, self.settings.hang_detour, step);
                detours = true;
            }
        }
        detours
    }

    /// Blocks the writes in the component of `leader` for `delay`.
    pub(super) fn hang(&self, leader: Node, delay: Delay, step: &mut Step<'_, W>) {
        step.insert(self.vars.hanging, leader);
        step.arm(self.timers.hang.at(leader), delay);
    }

    /// Ends the hangs whose leader is among `nodes`.
    pub(super) fn end_hang(&self, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        for leader in nodes & step.get(self.vars.hanging) {
            step.remove(self.vars.hanging, leader);
            step.cancel(self.timers.hang.at(leader));
        }
    }

    pub(super) fn component(&self, node: Node, step: &Step<'_, W>) -> NodeSet<W> {
        self.vars.component.of(node, step.state())
    }

    pub(super) fn view(&self, node: Node, step: &Step<'_, W>) -> NodeSet<W> {
        self.vars.view.of(node, step.state())
    }

    /// The members of its component that share their view with `node`, itself included.
    pub(super) fn view_peers(&self, node: Node, step: &Step<'_, W>) -> NodeSet<W> {
        // A cohort is the members that installed a view together and have installed none since.
        let mutual = self.vars.view.cohort(node, step.state());
        (mutual & self.component(node, step)).with(node)
    }

    /// Removes the first member of `rest` and its equivalence class, and returns both. The class
    /// has the same view, component and formation, and saw the same peers leave, so callers examine
    /// one member for all. Usually there is only one class, which keeps large clusters cheap.
    pub(super) fn take_equivalent(
        &self,
        rest: &mut NodeSet<W>,
        step: &Step<'_, W>,
    ) -> Option<(Node, NodeSet<W>)> {
        let (vars, node) = (&self.vars, rest.first()?);
        let mut class = self.view_peers(node, step) & *rest & step.get(vars.alive);
        if !step.has(vars.alive, node) {
            class = NodeSet::EMPTY;
        } else if step.has(vars.saw_leave, node) {
            let left = step.get(vars.left_gracefully.at(node));
            class = class.filter(|member| step.get(vars.left_gracefully.at(member)) == left);
        } else {
            class -= step.get(vars.saw_leave);
        }
        for slot in step.get(self.formations.slots) {
            let joined = step.get(self.formations.joined.at(slot));
            class = if joined.contains(node) {
                class & joined
            } else {
                class - joined
            };
        }
        class.insert(node);
        let knowledge = |member| (self.view(member, step), self.lost_peers(member, step));
        debug_assert!(
            class
                .iter()
                .all(|member| knowledge(member) == knowledge(node))
        );
        *rest -= class;
        Some((node, class))
    }

    /// The union of the [`lost_peers`](Self::lost_peers) of `nodes`.
    pub(super) fn lost_by_any(&self, mut nodes: NodeSet<W>, step: &Step<'_, W>) -> NodeSet<W> {
        let mut lost = NodeSet::EMPTY;
        while let Some((node, _)) = self.take_equivalent(&mut nodes, step) {
            lost |= self.lost_peers(node, step);
        }
        lost
    }

    /// The members of a node's view that have vanished without notice, and must be detected by a
    /// timeout: they are unreachable, or have restarted and so have no view. A reachable peer that
    /// has installed another view says so itself, and is not waited for.
    pub(super) fn lost_peers(&self, node: Node, step: &Step<'_, W>) -> NodeSet<W> {
        let view = self.view(node, step) - step.get(self.vars.left_gracefully.at(node));
        // `view.all` holds the members that have a view.
        let reachable = self.component(node, step) & step.get(self.vars.view.all);
        (view - reachable).without(node)
    }

    /// Whether exactly the live members form one view and one component, with nothing pending.
    pub(super) fn is_stable(&self, step: &Step<'_, W>) -> bool {
        let (vars, state) = (&self.vars, step.state());
        let alive = step.get(vars.alive);
        let under_way = [
            vars.missing,
            self.formations.slots,
            vars.seeking,
            vars.thawed,
            vars.hanging,
        ];
        under_way.iter().all(|id| step.get(*id).is_empty())
            && vars.view.is_whole(&alive, state)
            && vars.component.is_whole(&alive, state)
    }

    /// The members on which a COMMIT blocks, because it needs an answer from the whole view: those
    /// in a formation, those in a hanging component, and those of `serving` that miss a view peer.
    pub(super) fn blocked_by_membership(
        &self,
        serving: NodeSet<W>,
        step: &Step<'_, W>,
    ) -> NodeSet<W> {
        let vars = &self.vars;
        let mut stalled = NodeSet::EMPTY;
        for slot in step.get(self.formations.slots) {
            stalled |= step.get(self.formations.joined.at(slot));
        }
        for leader in step.get(vars.hanging) & step.get(vars.alive) {
            let component = self.component(leader, step);
            // A hang is stored under the leader. If the component has a new leader, members have
            // joined it, and their formation takes the place of the hang.
            stalled |= component.when(component.first() == Some(leader));
        }
        let mut rest = serving - stalled;
        while let Some(node) = rest.first() {
            let view_peers = self.view_peers(node, step);
            if view_peers != self.view(node, step) {
                stalled |= view_peers;
            }
            rest -= view_peers;
        }
        stalled
    }

    /// Arms a contact timer in each component whose members do not share a view and are not forming
    /// one. When it expires they merge.
    pub(super) fn seek_contact(&self, step: &mut Step<'_, W>) {
        let alive = step.get(self.vars.alive);
        let mut leaders = NodeSet::EMPTY;
        let mut rest = alive;
        while let Some(leader) = rest.first() {
            let component = self.component(leader, step);
            rest -= component;
            let shares_view =
                step.has(self.vars.view.all, leader) && self.view_peers(leader, step) == component;
            if shares_view || self.is_gathering(component, step) {
                continue;
            }
            leaders.insert(leader);
            let timer = self.timers.contact.at(leader);
            if !step.is_armed(timer) {
                step.arm(timer, self.contact_delay(component, step));
            }
        }
        step.cancel_all(self.timers.contact, step.get(self.vars.seeking) - leaders);
        step.put(self.vars.seeking, leaders);
    }

    /// The time until the members make contact, as measured after a freeze, after a start (some
    /// member has no view), or after a partition has healed.
    fn contact_delay(&self, component: NodeSet<W>, step: &Step<'_, W>) -> Delay {
        let settings = &self.settings;
        if component.intersects(step.get(self.vars.thawed)) {
            settings.contact_thaw
        } else if !component.is_subset(step.get(self.vars.view.all)) {
            settings.contact_start
        } else {
            settings.contact_heal
        }
    }
}
