//! Installs Galera views, and decides whether they are primary.
//!
//! A *view* is the membership that members have agreed on. It is *primary* if it has quorum: a
//! majority of the last primary view, not counting members that left gracefully. Primary views are
//! numbered (`primary_view_seq`). Each member remembers its last one, in memory
//! (`remembers_primary`) and across a crash in the file gvwstate.dat.
//!
//! Members are servers, which hold data, or arbitrators (garbd), which only vote. A server that is
//! behind needs a state transfer: incremental (IST), or a full copy (SST).

use super::Galera;
use crate::automaton::{KillTarget, Node, NodeSet, ProcessCommand, Step};
use crate::world::sets::union_of;
use crate::world::step::StepExt;

impl<const W: usize> Galera<W> {
    /// Installs the view on which `nodes` have agreed. It is primary if those that come from the
    /// newest primary view have quorum, or else if an earlier primary view can be restored.
    ///
    /// If the members `broke_up`, they evicted each other on the way, and the view is never
    /// primary.
    pub(super) fn form_view(&self, mut nodes: NodeSet<W>, broke_up: bool, step: &mut Step<'_, W>) {
        let primary = nodes & step.get(self.vars.in_primary);
        let of_newest_primary = self.vars.primary_view_seq.newest(primary, step);
        if let Some(head) = of_newest_primary.first() {
            let last = self.last_primary(head, step);
            let left = self.graceful_leavers(of_newest_primary, step);
            nodes -= self.abort_conflicting_primaries(
                primary - of_newest_primary,
                of_newest_primary,
                step,
            );
            if !broke_up && self.settings.quorum(of_newest_primary, left, last) {
                // An arbitrator that was alone in the last primary view makes joining servers
                // abort.
                let nodes = self.abort_servers_if_garbd_was_alone(nodes, last, step);
                self.install_primary(nodes, step);
                return;
            }
        }
        // Quorum is lost even if it is restored at once: state transfers end, and no member is
        // Synced until `install_primary` has compared their data.
        self.install_non_primary(nodes, step);
        if !broke_up && self.may_restore_primary(nodes, step) {
            let nodes = self.abort_servers_if_garbd_was_alone(
                nodes,
                self.newest_remembered_primary(nodes, step),
                step,
            );
            self.install_primary(nodes, step);
        }
    }

    /// The first of the nodes with the newest last primary view.
    pub(super) fn newest(&self, nodes: NodeSet<W>, step: &Step<'_, W>) -> Option<Node> {
        self.vars.primary_view_seq.newest(nodes, step).first()
    }

    pub(super) fn last_primary(&self, node: Node, step: &Step<'_, W>) -> NodeSet<W> {
        self.vars.last_primary.of(node, step.state())
    }

    /// Those of `nodes` that know their last primary view: from memory, or with pc.recovery from
    /// gvwstate.dat.
    pub(super) fn remembering_primary(&self, nodes: NodeSet<W>, step: &Step<'_, W>) -> NodeSet<W> {
        let running = nodes & step.get(self.vars.remembers_primary);
        if self.settings.pc_recovery {
            running | nodes & step.get(self.vars.has_gvwstate)
        } else {
            running
        }
    }

    /// The newest primary view that any of `nodes` remembers; empty if none does.
    pub(super) fn newest_remembered_primary(
        &self,
        nodes: NodeSet<W>,
        step: &Step<'_, W>,
    ) -> NodeSet<W> {
        let newest = self.newest(self.remembering_primary(nodes, step), step);
        newest.map_or(NodeSet::EMPTY, |node| self.last_primary(node, step))
    }

    /// Records `nodes` as the newest primary view.
    pub(super) fn remember_primary(&self, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        let vars = &self.vars;
        vars.last_primary.form(nodes, step);
        vars.primary_view_seq.renew(nodes, self.members, step);
        // Only the order of the numbers matters. Renumbering keeps the state space finite.
        vars.primary_view_seq.close_gaps(self.members, step);
    }

    /// The peers that any of `nodes` saw leave its view gracefully.
    pub(super) fn graceful_leavers(&self, nodes: NodeSet<W>, step: &Step<'_, W>) -> NodeSet<W> {
        let left = |node| step.get(self.vars.left_gracefully.at(node));
        union_of(nodes & step.get(self.vars.saw_leave), left)
    }

    /// Kills those of `others` that belong to a rival primary view, and returns them. Only an
    /// operator or pc.ignore_quorum can have made two. The older one aborts ("conflicting prims")
    /// and needs an SST. A member whose view overlaps the `winners` has merely missed their newer
    /// view, and joins it.
    fn abort_conflicting_primaries(
        &self,
        others: NodeSet<W>,
        winners: NodeSet<W>,
        step: &mut Step<'_, W>,
    ) -> NodeSet<W> {
        let mut losers = NodeSet::EMPTY;
        for node in others {
            if !self.view(node, step).intersects(winners) {
                losers.insert(node);
                step.insert(self.transfers.needs_sst, node);
                self.order_process(node, ProcessCommand::Kill(KillTarget::All), step);
            }
        }
        losers
    }

    /// Makes `nodes` the view of each of them.
    fn install(&self, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        self.forget_leavers(nodes, step);
        self.vars.view.form(nodes, step);
    }

    /// Clears the graceful leaves that `nodes` saw, which count only for the view that is ending.
    /// The `_private` setters notify no reader, because no other automaton reads these sets.
    pub(super) fn forget_leavers(&self, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        let vars = &self.vars;
        for node in nodes & step.get(vars.saw_leave) {
            step.put_private(vars.left_gracefully.at(node), NodeSet::EMPTY);
            step.remove_private(vars.saw_leave, node);
        }
    }

    /// Takes the primary status from those of `nodes` whose former peers, also among `nodes`, have
    /// installed a newer primary view without them.
    pub(super) fn give_up_stale_views(&self, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        let primary = nodes & step.get(self.vars.in_primary);
        let current = self.vars.primary_view_seq.newest(primary, step);
        for node in primary - current {
            if self.view(node, step).intersects(current) {
                self.lose_primary(node, step);
            }
        }
    }

    /// Takes a member out of its primary view, outside which it can neither be Synced nor receive a
    /// state transfer.
    fn lose_primary(&self, node: Node, step: &mut Step<'_, W>) {
        self.drop_transfer(node, step);
        step.remove(self.vars.in_primary, node);
        step.remove(self.vars.synced, node);
    }

    fn install_non_primary(&self, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        self.install(nodes, step);
        for node in nodes {
            self.lose_primary(node, step);
            // `thawed` marks a member that has resumed after a freeze, until it has rejoined a
            // peer. One that is alone keeps the mark, which selects the time that it needs to make
            // contact.
            if nodes.len() > 1 {
                step.remove(self.vars.thawed, node);
            }
        }
    }

    /// Whether `nodes` restore the newest primary view that any of them remembers.
    ///
    /// All its members must be here and remember a primary view, because an absent one might have
    /// gone on without the others. If all were restarted, Galera's recovery from gvwstate.dat also
    /// demands that nobody else is here.
    fn may_restore_primary(&self, nodes: NodeSet<W>, step: &Step<'_, W>) -> bool {
        let all_restarted = (nodes & step.get(self.vars.remembers_primary)).is_empty();
        let remembering = self.remembering_primary(nodes, step);
        let Some(newest) = self.newest(remembering, step) else {
            return false;
        };
        let last = self.last_primary(newest, step);
        last.is_subset(remembering) && (!all_restarted || nodes == last)
    }

    /// Installs `nodes` as a primary view. The servers with the newest complete data are Synced at
    /// once; the others need a state transfer.
    pub(super) fn install_primary(&self, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        let vars = &self.vars;
        let sources = nodes & self.servers & step.get(vars.has_full_data);
        let up_to_date = vars.primary_view_seq.newest(sources, step);
        let last = up_to_date
            .first()
            .map_or(NodeSet::EMPTY, |head| self.last_primary(head, step));
        // Servers that are left out miss writes from now on, and in time an IST no longer suffices.
        for node in (last & self.servers) - nodes {
            self.begin_absence(node, step);
        }
        self.install(nodes, step);
        self.remember_primary(nodes, step);
        // pc.wait_prim_timeout runs only from the start of a process to its first primary view.
        step.cancel_all(
            self.timers.wait_prim,
            nodes - step.get(vars.remembers_primary),
        );
        // Only the sole member of a primary view is sure to have the newest data.
        step.put(
            vars.safe_to_bootstrap,
            (step.get(vars.safe_to_bootstrap) - nodes) | nodes.when(nodes.len() == 1),
        );
        for id in [vars.in_primary, vars.remembers_primary] {
            step.put(id, step.get(id) | nodes);
        }
        step.insert_all(vars.has_gvwstate, nodes & self.saves_gvwstate);
        // Members that had been frozen have now rejoined.
        step.put(vars.thawed, step.get(vars.thawed) - nodes);
        // A pending galera_new_cluster is void once a server is primary.
        if nodes.intersects(self.servers) {
            step.put(vars.new_cluster_ordered, NodeSet::EMPTY);
        }
        self.synchronise(nodes, up_to_date, step);
    }

    /// Sends a command to a member's process: mariadbd on a server, garbd on an arbitrator.
    pub(super) fn order_process(
        &self,
        node: Node,
        command: ProcessCommand,
        step: &mut Step<'_, W>,
    ) {
        let name = if self.servers.contains(node) {
            &self.process
        } else {
            &self.garbd_process
        };
        let nodes = NodeSet::single(node);
        step.order_process(command, name, nodes);
    }
}
