//! Starting and stopping the application of a node.

use super::Rabbitmq;
use crate::automaton::{Node, NodeSet, ProcessCommand, Step};

impl<const W: usize> Rabbitmq<W> {
    /// Processes that have ended forget all that is not on disk.
    pub(super) fn follow_exits(&self, step: &mut Step<'_, W>) {
        let (own, signals, ended) = (&self.own, &self.signals, self.nodes.ended(step));
        let booting = step.get(own.booting);
        for node in (booting & self.nodes.live(step)).when(booting.intersects(ended)) {
            let seen_going = (booting & ended) - self.silent(node, step);
            step.remove_all(own.peers.at(node), seen_going);
        }
        let (started, restarting) = (own.started, own.restarting);
        for set in [
            started,
            restarting,
            own.booting,
            own.resumed,
            own.wants_all,
            signals.paused,
            signals.halted,
        ] {
            step.remove_all(set, ended);
        }
    }

    /// Lets the nodes run that can get their metadata.
    pub(super) fn follow_boots(&self, step: &mut Step<'_, W>) {
        let (own, signals, live) = (&self.own, &self.signals, self.nodes.live(step));
        let busy = [
            own.started,
            own.booting,
            own.restarting,
            signals.paused,
            signals.halted,
        ];
        let new = busy.iter().fold(live, |new, set| new - step.get(*set));
        step.insert_all(own.booting, new);
        // Mnesia looks at its own records only once, when it starts.
        let forced =
            step.get(own.forced) | (new - step.get(own.resumed)).when(self.always_forces_boot);
        let alone = new.filter(|node| forced.contains(node) || self.is_last(node, step));
        loop {
            let waiting = step.get(own.booting) & live;
            let able = waiting.filter(|node| {
                let seen = self.nodes.answering(node, step);
                match self.has_khepri {
                    true => self.reaches_quorum(node, step),
                    false => {
                        alone.contains(node)
                            || seen.intersects(step.get(own.started))
                            || (seen & waiting) == self.nodes.members
                    }
                }
            });
            for node in (waiting - able).when(!self.has_khepri) {
                let met = self.nodes.answering(node, step) & waiting;
                step.insert_all(own.peers.at(node), met.without(node));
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
        !self.has_khepri && step.get(self.own.peers.at(node)).is_empty()
    }

    fn join(&self, node: Node, step: &mut Step<'_, W>) {
        let own = &self.own;
        if !self.has_khepri {
            let seen = self.nodes.answering(node, step) & step.get(own.started);
            let side = self.largest_side(seen, step);
            step.put(own.peers.at(node), side);
            for peer in side {
                step.insert(own.peers.at(peer), node);
            }
        }
        for set in [own.booting, own.resumed, own.forced] {
            step.remove(set, node);
        }
        step.insert(own.started, node);
    }

    /// A failed boot ends the process; a failed `rabbit:start()` only logs its error.
    pub(super) fn fail_boot(&self, node: Node, step: &mut Step<'_, W>) {
        if step.has(self.own.resumed, node) {
            self.stop_app(node, step);
            step.insert(self.signals.halted, node);
        } else {
            self.boot.exit(node, step);
        }
    }

    /// The application stops and the process stays. Nodes that run or boot with it see it go.
    pub(super) fn stop_app(&self, node: Node, step: &mut Step<'_, W>) {
        let own = &self.own;
        let active = step.get(own.started) | step.get(own.booting);
        for peer in (self.nodes.answering(node, step) & active).when(active.contains(node)) {
            step.remove(own.peers.at(peer), node);
        }
        for set in [own.started, own.booting, own.resumed] {
            step.remove(set, node);
        }
    }

    pub(super) fn restart_app(&self, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        for node in nodes & self.nodes.live(step) {
            self.stop_app(node, step);
            step.remove(self.signals.halted, node);
            step.remove(self.own.wants_all, node);
            step.insert(self.own.restarting, node);
        }
    }

    pub(super) fn force_boot(&self, named: NodeSet<W>, step: &mut Step<'_, W>) {
        let (own, waiting) = (&self.own, step.get(self.signals.waiting));
        let (forced, others) = match named.is_empty() {
            true => {
                let awaited = |node: &Node| step.get(own.peers.at(*node)).len();
                let last = waiting.iter().min_by_key(awaited);
                (last.into_iter().collect(), waiting - step.get(own.booting))
            }
            // The command refuses a node that runs.
            false => (
                (named & self.nodes.members) - step.get(own.started),
                NodeSet::EMPTY,
            ),
        };
        step.insert_all(own.forced, forced);
        self.restart_app(forced | others, step);
        let absent = (forced | others) & self.nodes.ended(step);
        if !absent.is_empty() {
            self.boot.order(ProcessCommand::Start, absent, step);
        }
    }
}
