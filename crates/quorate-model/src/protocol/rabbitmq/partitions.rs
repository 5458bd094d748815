//! What a node with Mnesia does when it loses another one, and when it meets it again.

use super::{Pause, Rabbitmq};
use crate::automaton::{Node, NodeSet, Sets, Step, Timer, Timers};

impl<const W: usize> Rabbitmq<W> {
    /// The nodes that neither answer nor close their connection.
    pub(super) fn silent(&self, to: Node, step: &Step<'_, W>) -> NodeSet<W> {
        self.nodes.silent(to, step) - (self.nodes.stopped(step) & self.nodes.reach(to, step))
    }

    /// A node times two groups of silent nodes. A third joins one of them.
    fn silences(&self) -> [(Sets, Timers); 2] {
        let vars = &self.vars;
        [
            (vars.silent, vars.tick),
            (vars.also_silent, vars.second_tick),
        ]
    }

    /// Closes and opens connections, and times those that are silent.
    pub(super) fn follow_links(&self, step: &mut Step<'_, W>) {
        let (vars, live) = (&self.vars, self.nodes.live(step));
        for node in self.nodes.ended(step) {
            step.put(vars.linked.at(node), NodeSet::EMPTY);
        }
        for node in live {
            // A connection that the other end has given up is reset when the two meet again.
            let kept = self
                .nodes
                .answering(node, step)
                .filter(|other| step.has(vars.linked.at(other), node));
            let closed = step.get(vars.linked.at(node)) - kept - self.silent(node, step);
            self.lose(node, closed, step);
        }
        for node in self.nodes.members {
            let mut silent = NodeSet::EMPTY;
            if live.contains(node) {
                let answering = self.nodes.answering(node, step);
                step.insert_all(vars.linked.at(node), answering);
                silent = step.get(vars.linked.at(node)) - answering;
            }
            self.time_silence(node, silent, step);
        }
    }

    fn time_silence(&self, node: Node, silent: NodeSet<W>, step: &mut Step<'_, W>) {
        let mut new = silent;
        for (group, timers) in self.silences() {
            let before = step.get(group.at(node));
            new -= before;
            step.put(group.at(node), before & silent);
            if !before.is_empty() && !before.intersects(silent) {
                step.cancel(timers.at(node));
            }
        }
        if new.is_empty() {
            return;
        }
        let mut groups = self.silences().into_iter();
        match groups.find(|(group, _)| step.get(group.at(node)).is_empty()) {
            Some((group, timers)) => {
                step.put(group.at(node), new);
                step.arm(timers.at(node), self.tick);
            }
            None => step.insert_all(self.vars.also_silent.at(node), new),
        }
    }

    pub(super) fn miss_ticks(&self, timer: Timer, step: &mut Step<'_, W>) {
        for (group, timers) in self.silences() {
            if let Some(node) = timers.node(timer) {
                self.lose(node, step.get(group.at(node)), step);
                step.put(group.at(node), NodeSet::EMPTY);
            }
        }
    }

    /// Erlang reports `nodedown`, the only moment at which a node decides to pause.
    fn lose(&self, node: Node, lost: NodeSet<W>, step: &mut Step<'_, W>) {
        let (vars, running) = (&self.vars, self.running(step));
        step.remove_all(vars.linked.at(node), lost);
        if lost.is_empty() || !running.contains(node) {
            return;
        }
        step.remove_all(vars.peers.at(node), lost);
        let runs_with_lost = |third: Node| {
            let peers = step.get(vars.peers.at(third)) & self.nodes.answering(third, step);
            peers.intersects(lost & running)
        };
        let thirds = step.get(vars.peers.at(node)) & self.nodes.answering(node, step) & running;
        let thirds = thirds.filter(runs_with_lost);
        let wants_all = self.pause == Pause::InMinority && !thirds.is_empty();
        if wants_all || !self.may_run(step.get(vars.linked.at(node))) {
            self.stop_app(node, step);
            step.insert(self.signals.paused, node);
            step.assign(vars.wants_all, node, wants_all);
        } else {
            step.remove_all(vars.peers.at(node), thirds);
            for third in thirds {
                step.remove(vars.peers.at(third), node);
            }
        }
    }

    /// Whether the `seen` nodes prevent a pause. Paused nodes count, since their process answers.
    fn may_run(&self, seen: NodeSet<W>) -> bool {
        match self.pause {
            Pause::Never => true,
            Pause::InMinority => self.is_majority(seen),
            Pause::IfAllDown => seen.intersects(self.listed),
        }
    }

    /// Ends pauses, and heals a split brain.
    pub(super) fn recover(&self, step: &mut Step<'_, W>) {
        let (vars, all) = (&self.vars, self.nodes.members);
        let paused = step.get(self.signals.paused) - step.get(vars.restarting);
        let resuming = (paused & self.nodes.live(step)).filter(|node| {
            let seen = self.nodes.answering(node, step);
            seen == all || !step.has(vars.wants_all, node) && self.may_run(seen)
        });
        self.restart_app(resuming, step);
        if self.autoheals
            && self.running(step) == all
            && all
                .iter()
                .all(|node| self.nodes.answering(node, step) == all)
        {
            self.restart_app(self.losers(step), step);
        }
    }

    pub(super) fn partitioned(&self, step: &Step<'_, W>) -> NodeSet<W> {
        let running = self.running(step).when(!self.has_khepri);
        running.filter(|node| {
            let seen = (self.nodes.answering(node, step) & running).without(node);
            !seen.is_subset(step.get(self.vars.peers.at(node)))
        })
    }

    /// The nodes that have to restart to end a split brain.
    pub(super) fn losers(&self, step: &Step<'_, W>) -> NodeSet<W> {
        let involved = self.nodes.reaching(self.partitioned(step), step) & self.running(step);
        involved - self.largest_side(involved, step)
    }

    /// The largest group of these nodes that share their metadata; of equal ones, the last.
    pub(super) fn largest_side(&self, among: NodeSet<W>, step: &Step<'_, W>) -> NodeSet<W> {
        let side_of = |first: Node| {
            let mut side = NodeSet::single(first);
            for node in among.without(first) {
                if side.is_subset(step.get(self.vars.peers.at(node))) {
                    side.insert(node);
                }
            }
            side
        };
        let sides = among.iter().map(side_of);
        sides.max_by_key(NodeSet::len).unwrap_or(NodeSet::EMPTY)
    }
}
