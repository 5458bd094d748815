//! Follows the Galera members' processes (mariadbd and garbd) as they start, freeze, resume and
//! end.
//!
//! A *view* is the membership that a member has agreed on with its peers; it is *primary* if it has
//! quorum. A *formation* is the exchange of join messages that leads to the next view, and
//! `slot_of` finds the one that a member is in. A *component* is a set of members that reach each
//! other. gvwstate.dat keeps the last primary view across a crash. The `_private` setters notify no
//! other automaton.

use super::Galera;
use super::gather::FormationCause;
use crate::automaton::{Node, NodeSet, ProcessCommand, Step};

impl<const W: usize> Galera<W> {
    /// Returns the members that are *alive* (running and not frozen), and those that are *present*
    /// (their process exists).
    pub(super) fn processes(&self, step: &Step<'_, W>) -> (NodeSet<W>, NodeSet<W>) {
        let arbitrators = self.arbitrators();
        let mut alive = step.get(self.mariadb.works) & self.servers;
        let mut present = step.get(self.mariadb.present) & self.servers;
        if let Some(garbd) = self.garbd {
            alive |= step.get(garbd.works) & arbitrators;
            present |= step.get(garbd.present) & arbitrators;
        }
        (alive, present)
    }

    /// The members that were told to shut down, as opposed to those that crashed.
    fn stopped(&self, step: &Step<'_, W>) -> NodeSet<W> {
        let servers = step.get(self.mariadb.stopped) & self.servers;
        servers
            | self.garbd.map_or(NodeSet::EMPTY, |garbd| {
                step.get(garbd.stopped) - self.servers
            })
    }

    /// Compares processes and network paths with those of the last reaction, and handles the
    /// changes. Returns whether there were any.
    pub(super) fn observe(&self, step: &mut Step<'_, W>) -> bool {
        let vars = &self.vars;
        let (alive, present) = self.processes(step);
        let (was_alive, was_present) = (step.get(vars.alive), step.get(vars.present));
        if alive == was_alive && present == was_present {
            let changed = self.find_components(alive, step);
            // A detour is a cut direct path that gmcast relays through a third member.
            return self.notice_detours(alive, step) || changed;
        }
        step.put(vars.alive, alive);
        step.put(vars.present, present);
        let leaving = (was_alive - alive) & self.stopped(step);
        // Leavers tell the component that they were in, so this precedes `find_components`.
        if !leaving.is_empty() {
            self.leave_gracefully(leaving, alive, step);
        }
        for node in (was_present - present) - leaving {
            self.on_process_end(node, step);
            // An operator has killed it in order to start it again with --wsrep-new-cluster.
            if step.has(vars.new_cluster_ordered, node) {
                self.order_process(node, ProcessCommand::Start, step);
            }
        }
        self.find_components(alive, step);
        self.notice_detours(alive, step);
        for node in alive - was_alive {
            self.on_alive(node, step);
        }
        if !leaving.is_empty() {
            self.gather_after_leave(alive, step);
        }
        true
    }

    /// Handles a process that has started as a new incarnation, or has thawed.
    fn on_alive(&self, node: Node, step: &mut Step<'_, W>) {
        let vars = &self.vars;
        if !self.view(node, step).is_empty() {
            // It still has its view, so it was only frozen.
            step.insert(vars.thawed, node);
        } else if step.has(vars.new_cluster_ordered, node) {
            step.remove(vars.new_cluster_ordered, node);
            step.arm(self.timers.bootstrap.at(node), self.settings.new_cluster);
        } else if !(self.settings.pc_recovery && step.has(vars.has_gvwstate, node)) {
            // Only a member that recovers its view from gvwstate.dat waits without a timeout.
            step.arm(self.timers.wait_prim.at(node), self.settings.wait_prim);
        }
    }

    /// Handles members that shut down: they tell their peers and delete gvwstate.dat. The last
    /// server to leave a primary view has the newest data, and gets `safe_to_bootstrap: 1`.
    fn leave_gracefully(&self, leaving: NodeSet<W>, alive: NodeSet<W>, step: &mut Step<'_, W>) {
        let vars = &self.vars;
        for node in leaving {
            let component = self.component(node, step);
            for peer in component & alive {
                if self.view(peer, step).contains(node) {
                    step.insert(vars.left_gracefully.at(peer), node);
                    step.insert_private(vars.saw_leave, peer);
                }
            }
            // Members that leave at the same instant are taken to leave in the order of their
            // indices.
            let view = self.view(node, step);
            let is_last = view.is_subset(leaving) && view.iter().all(|member| member.0 <= node.0);
            if is_last && step.has(vars.in_primary, node) && self.servers.contains(node) {
                step.insert(vars.safe_to_bootstrap, node);
            }
        }
        for node in leaving {
            self.leave_gathers(node, step);
            self.on_process_end(node, step);
            step.remove(vars.has_gvwstate, node);
        }
    }

    /// Starts a formation for the members that saw a graceful leave. They need no timeout to detect
    /// it.
    fn gather_after_leave(&self, alive: NodeSet<W>, step: &mut Step<'_, W>) {
        for node in alive & step.get(self.vars.saw_leave) {
            if self.slot_of(node, step).is_none() {
                let view_peers = self.view_peers(node, step);
                self.start_gather(view_peers, FormationCause::Leave, step);
            }
        }
    }

    /// Clears the in-memory state of a process that has ended.
    fn on_process_end(&self, node: Node, step: &mut Step<'_, W>) {
        let vars = &self.vars;
        self.drop_transfer(node, step);
        for id in [
            vars.in_primary,
            vars.remembers_primary,
            vars.synced,
            vars.port_open,
            vars.thawed,
        ] {
            step.remove(id, node);
        }
        let alone = NodeSet::single(node);
        self.forget_leavers(alone, step);
        vars.view.leave(alone, step);
        // A *hang* blocks the writes of a component while connections recover, and its timer is
        // stored under one member. If that is this one, the hang ends: the others now wait for the
        // next view instead.
        self.end_hang(alone, step);
        let all_timers = &self.timers;
        for timers in [
            all_timers.check,
            all_timers.wait_prim,
            all_timers.bootstrap,
            all_timers.contact,
        ] {
            step.cancel(timers.at(node));
        }
    }

    /// Handles pc.wait_prim_timeout: a member that has found no primary view exits with status 1.
    pub(super) fn give_up_waiting(&self, node: Node, step: &mut Step<'_, W>) {
        if step.has(self.vars.alive, node) && !step.has(self.vars.in_primary, node) {
            // systemd's `Restart=on-abnormal` does not restart it after an exit.
            self.order_process(node, ProcessCommand::Exit, step);
        }
    }
}
