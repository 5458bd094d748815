//! Starting and stopping the application of a node.

use super::Rabbitmq;
use crate::automaton::{Node, NodeSet, ProcessCommand, Step};

impl<const W: usize> Rabbitmq<W> {
    /// Processes that have ended forget all that is not on disk.
    pub(super) fn follow_exits(&self, step: &mut Step<'_, W>) {
        let (vars, signals, ended) = (&self.vars, &self.signals, self.nodes.ended(step));
        let booting = step.get(vars.booting);
        for node in (booting & self.nodes.live(step)).when(booting.intersects(ended)) {
            let seen_going = (booting & ended) - self.silent(node, step);
            step.remove_all(vars.peers.at(node), seen_going);
        }
        let (started, restarting) = (vars.started, vars.restarting);
        for set in [
            started,
            restarting,
            vars.booting,
            vars.resumed,
            vars.wants_all,
            signals.paused,
            signals.halted,
        ] {
            step.remove_all(set, ended);
        }
    }

    /// Lets the nodes run that can get their metadata.
    pub(super) fn follow_boots(&self, step: &mut Step<'_, W>) {
        let (vars, signals, live) = (&self.vars, &self.signals, self.nodes.live(step));
        let busy = [
            vars.started,
            vars.booting,
            vars.restarting,
            signals.paused,
            signals.halted,
        ];
        let new = busy.iter().fold(live, |new, set| new - step.get(*set));
        step.insert_all(vars.booting, new);
        // Mnesia looks at its own records only once, when it starts.
        let forced =
            step.get(vars.forced) | (new - step.get(vars.resumed)).when(self.always_forces_boot);
        let alone = new.filter(|node| forced.contains(node) || self.is_last(node, step));
        // Each node that joins may let others join.
        loop {
            let waiting = step.get(vars.booting) & live;
            let able = waiting.filter(|node| {
                let seen = self.nodes.answering(node, step);
                if self.has_khepri {
                    self.reaches_quorum(node, step)
                } else {
                    alone.contains(node)
                        || seen.intersects(step.get(vars.started))
                        || (seen & waiting) == self.nodes.members
                }
            });
            for node in (waiting - able).when(!self.has_khepri) {
                let met = self.nodes.answering(node, step) & waiting;
                step.insert_all(vars.peers.at(node), met.without(node));
            }
            let hopeful = waiting.filter(|node| self.is_last(node, step));
            let joining = self.boot.admit(waiting, able, hopeful, step);
            if joining.is_empty() {
                return;
            }
            for node in joining {
                self.join(node, step);
            }
        }
    }

    /// Whether a node's Mnesia has seen every other node go.
    fn is_last(&self, node: Node, step: &Step<'_, W>) -> bool {
        !self.has_khepri && step.get(self.vars.peers.at(node)).is_empty()
    }

    fn join(&self, node: Node, step: &mut Step<'_, W>) {
        let vars = &self.vars;
        if !self.has_khepri {
            let seen = self.nodes.answering(node, step) & step.get(vars.started);
            let side = self.largest_side(seen, step);
            step.put(vars.peers.at(node), side);
            for peer in side {
                step.insert(vars.peers.at(peer), node);
            }
        }
        for set in [vars.booting, vars.resumed, vars.forced] {
            step.remove(set, node);
        }
        step.insert(vars.started, node);
    }

    /// A failed boot ends the process; a failed `rabbit:start()` only logs its error.
    pub(super) fn fail_boot(&self, node: Node, step: &mut Step<'_, W>) {
        if step.has(self.vars.resumed, node) {
            self.stop_app(node, step);
            step.insert(self.signals.halted, node);
        } else {
            self.boot.exit(node, step);
        }
    }

    /// The application stops and the process stays. Nodes that run or boot with it see it go.
    pub(super) fn stop_app(&self, node: Node, step: &mut Step<'_, W>) {
        let vars = &self.vars;
        let active = step.get(vars.started) | step.get(vars.booting);
        for peer in (self.nodes.answering(node, step) & active).when(active.contains(node)) {
            step.remove(vars.peers.at(peer), node);
        }
        for set in [vars.started, vars.booting, vars.resumed] {
            step.remove(set, node);
        }
    }

    pub(super) fn restart_app(&self, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        for node in nodes & self.nodes.live(step) {
            self.stop_app(node, step);
            step.remove(self.signals.halted, node);
            step.remove(self.vars.wants_all, node);
            step.insert(self.vars.restarting, node);
        }
    }

    pub(super) fn force_boot(&self, named: NodeSet<W>, step: &mut Step<'_, W>) {
        let (vars, waiting) = (&self.vars, step.get(self.signals.waiting));
        let (forced, others) = if named.is_empty() {
            let awaited = |node: &Node| step.get(vars.peers.at(*node)).len();
            let last = waiting.iter().min_by_key(awaited);
            (last.into_iter().collect(), waiting - step.get(vars.booting))
        } else {
            // The command refuses a node that runs.
            (
                (named & self.nodes.members) - step.get(vars.started),
                NodeSet::EMPTY,
            )
        };
        step.insert_all(vars.forced, forced);
        self.restart_app(forced | others, step);
        let absent = (forced | others) & self.nodes.ended(step);
        if !absent.is_empty() {
            self.boot.order(ProcessCommand::Start, absent, step);
        }
    }
}
