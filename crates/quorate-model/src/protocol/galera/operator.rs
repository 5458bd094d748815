//! What an operator can do when Galera's primary view does not come back by itself.
//!
//! A *view* is the membership that members have agreed on; it is *primary* if it has quorum. A
//! *component* is a set of members that reach each other, and the `view_peers` of a member are
//! those in its component that share its view. A *bootstrap* declares a view primary: either
//! pc.bootstrap=YES on a running server, or galera_new_cluster, which starts a server as a cluster
//! of one.

use super::Galera;
use crate::automaton::{KillTarget, Node, NodeSet, ProcessCommand, Step};
use crate::world::sets::first_largest;
use crate::world::step::StepExt;

/// How galera_new_cluster treats the flag that marks the last server to leave the cluster.
#[derive(Clone, Copy, PartialEq, Eq)]
enum SafeToBootstrap {
    /// Only a server with `safe_to_bootstrap: 1` starts.
    Required,
    /// The operator sets the flag by hand first.
    Overridden,
}

impl<const W: usize> Galera<W> {
    /// Carries out an action on the best of the named `nodes`. If none is named, the operator is to
    /// recover the whole cluster: they choose among all servers, and start the stopped members once
    /// there is a primary view.
    pub(super) fn operate(&self, action: &str, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        let chosen = if nodes.is_empty() {
            self.servers
        } else {
            nodes & self.servers
        };
        let primary = step.get(self.vars.in_primary) & step.get(self.vars.alive);
        let has_primary = !(primary & self.servers).is_empty();
        if nodes.is_empty() && has_primary {
            self.start_stopped_members(step);
            return;
        }
        // The state has no booleans, so a set that is not empty stands for true.
        let recovers_all = self.servers.when(nodes.is_empty());
        step.put(self.vars.start_others_after_bootstrap, recovers_all);
        match action {
            // The whole procedure of the manual: pc.bootstrap=YES on a running server, or else a
            // new cluster from the newest data, with safe_to_bootstrap set by hand.
            "bootstrap" => match self.best_survivor(chosen, step) {
                Some(node) => step.arm(self.timers.bootstrap.at(node), self.settings.bootstrap),
                None => self.start_new_cluster(chosen, SafeToBootstrap::Overridden, step),
            },
            // The other two actions only run galera_new_cluster, without and with setting that
            // flag.
            "new_cluster" => self.start_new_cluster(chosen, SafeToBootstrap::Required, step),
            "force_bootstrap" => self.start_new_cluster(chosen, SafeToBootstrap::Overridden, step),
            _ => {}
        }
    }

    /// Starts mariadbd and garbd on the nodes that are up without them, so that they join the
    /// primary view.
    fn start_stopped_members(&self, step: &mut Step<'_, W>) {
        step.put(self.vars.start_others_after_bootstrap, NodeSet::EMPTY);
        let stopped = step.get(self.node_up) - step.get(self.vars.present);
        for (process, nodes) in [
            (&self.process, stopped & self.servers),
            (&self.garbd_process, stopped & self.arbitrators()),
        ] {
            if !nodes.is_empty() {
                step.order_process(ProcessCommand::Start, process, nodes);
            }
        }
    }

    /// The server for pc.bootstrap=YES. That is an SQL statement, so the server must run outside a
    /// primary view with its client port open. The one with most such view peers brings most
    /// servers back.
    fn best_survivor(&self, chosen: NodeSet<W>, step: &Step<'_, W>) -> Option<Node> {
        let vars = &self.vars;
        let survivors =
            (chosen & step.get(vars.alive) & step.get(vars.port_open)) - step.get(vars.in_primary);
        first_largest(survivors, |node| {
            (self.view_peers(node, step) & survivors).len()
        })
    }

    /// Runs galera_new_cluster on the candidate with the newest data.
    fn start_new_cluster(&self, chosen: NodeSet<W>, flag: SafeToBootstrap, step: &mut Step<'_, W>) {
        let vars = &self.vars;
        let present = step.get(vars.present);
        let idle = (chosen & step.get(self.node_up)) - present;
        // A mariadbd that is starting, waiting, stopping or hung is killed first. That takes a node
        // that is running, which means up and not frozen.
        let primary = step.get(vars.in_primary) & step.get(vars.alive);
        let replaced = (chosen & present & step.get(self.node_running)) - primary;
        let mut candidates = idle | replaced;
        if flag == SafeToBootstrap::Required {
            candidates &= step.get(vars.safe_to_bootstrap);
        }
        // Prefer a server that was not interrupted in a state transfer.
        let with_full_data = candidates & step.get(vars.has_full_data);
        let best = self
            .newest(with_full_data, step)
            .or(self.newest(candidates, step));
        let Some(node) = best else { return };
        if step.has(vars.new_cluster_ordered, node) && present.contains(node) {
            // An earlier bootstrap is still starting it.
            return;
        }
        // An arbitrator that is alone in a primary view would make every joining server abort.
        self.restart_lone_arbitrators(step);
        step.insert(vars.new_cluster_ordered, node);
        // Without a primary view mariadbd ignores SIGTERM. It is started again when it has ended.
        let order = if present.contains(node) {
            ProcessCommand::Kill(KillTarget::All)
        } else {
            ProcessCommand::Start
        };
        self.order_process(node, order, step);
    }

    /// Lets a bootstrap take effect: the node's view, or the node alone if it has none, becomes
    /// primary. Does nothing if the node has died, or reaches a primary view by now.
    pub(super) fn bootstrap(&self, node: Node, step: &mut Step<'_, W>) {
        let vars = &self.vars;
        let primary = step.get(vars.in_primary) & step.get(vars.alive);
        if !step.has(vars.alive, node) || self.component(node, step).intersects(primary) {
            return;
        }
        let nodes = if self.view(node, step).is_empty() {
            NodeSet::single(node)
        } else {
            self.view_peers(node, step)
        };
        // Cancel any agreement on a new view (a formation, stored in a slot) that these nodes are
        // in. The bootstrap decides their view.
        for slot in step.get(self.formations.slots) {
            if step.get(self.formations.joined.at(slot)).intersects(nodes) {
                self.close_slot(slot, step);
            }
        }
        // If no server has all data, what this one has becomes the data of the cluster.
        if !(nodes & self.servers).intersects(step.get(vars.has_full_data)) {
            step.insert(vars.has_full_data, node);
        }
        self.install_primary(nodes, step);
        if !step.get(vars.start_others_after_bootstrap).is_empty() {
            self.start_stopped_members(step);
        }
    }
}
