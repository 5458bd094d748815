//! Replication streams: failure detection, reconnection, and the writes that each replica lacks.

use super::MariadbReplication;
use crate::automaton::{Delay, Nanos, Node, NodeSet, Step};
use crate::world::step::StepExt;

/// Failed reconnects that are simulated individually. After them only the timer's offset matters.
/// More would time the end of longer outages exactly, at one event each.
pub(super) const ATTEMPTS_SIMULATED: u64 = 3;

impl<const W: usize> MariadbReplication<W> {
    /// Servers that have started or ended, and streams that are cut or can flow.
    pub(super) fn follow_servers(&self, step: &mut Step<'_, W>) {
        let (before, now) = (step.get(self.vars.works), self.works(step));
        for node in before - now {
            if !step.has(self.process.stopped, node) {
                self.on_crash(node, step);
            }
        }
        step.put_private(self.vars.works, now);
        // A restart of the server starts its replication threads again.
        let restarted = step.get(self.vars.gave_up) - step.get(self.process.present);
        self.start_replicas(restarted, step);
        for index in 0..self.streams.len() {
            self.follow_stream(index, step);
        }
        for node in now - before {
            if self.streams.iter().any(|(source, _)| *source == node) {
                self.misses_replica(node, step);
            }
        }
    }

    /// START SLAVE.
    pub(super) fn start_replicas(&self, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        step.remove_all(self.signals.stopped, nodes);
        step.remove_all_private(self.vars.gave_up, nodes);
    }

    /// The replica has used up its attempts (`master-retry-count`).
    pub(super) fn give_up(&self, stream: usize, step: &mut Step<'_, W>) {
        let (_, replica) = self.streams[stream];
        if !step.has(self.signals.stopped, replica) {
            step.insert(self.signals.stopped, replica);
            step.insert_private(self.vars.gave_up, replica);
        }
    }

    /// A server dies: what it has acknowledged last may be nowhere else.
    fn on_crash(&self, source: Node, step: &mut Step<'_, W>) {
        if !step.has(self.signals.written, source) {
            return;
        }
        let mut lacking = NodeSet::EMPTY;
        for (index, (from, replica)) in self.streams.iter().enumerate() {
            if *from == source && self.is_connected(index, step) {
                lacking.insert(*replica);
            }
        }
        let safe = self.settings.semi_sync.is_some() && !step.has(self.vars.waiting, source);
        if !lacking.is_empty() && !safe && step.chance(self.settings.loss) {
            // What the direct replica lacks, those behind it in the chain lack as well.
            let all = self.downstream(lacking, source);
            step.insert_all_private(self.vars.ahead.at(source), all);
        }
    }

    /// The servers `from` and all that replicate from them, except `source`.
    fn downstream(&self, from: NodeSet<W>, source: Node) -> NodeSet<W> {
        let mut reached = from;
        for _ in 0..self.order.len() {
            for (origin, replica) in &self.streams {
                if reached.contains(*origin) && *replica != source {
                    reached.insert(*replica);
                }
            }
        }
        reached
    }

    fn follow_stream(&self, index: usize, step: &mut Step<'_, W>) {
        let (source, replica) = self.streams[index];
        let alive = (self.works(step) - step.get(self.vars.gave_up)).contains(replica);
        let can_connect = alive && self.can_use(replica, source, step);
        let (notice, retry) = (
            self.by_stream.notice.nth(index),
            self.by_stream.retry.nth(index),
        );
        if self.is_connected(index, step) {
            if can_connect {
                return;
            }
            step.set_count(self.by_stream.flows.nth(index), 0);
            step.cancel(self.by_stream.catch_up.nth(index));
            self.misses_replica(source, step);
            // A kernel that answers ends the connection at once.
            if alive && !self.refuses(replica, source, step) {
                step.arm(notice, self.settings.net_timeout);
            }
        }
        let (failed, give_up) = (
            self.by_stream.failed.nth(index),
            self.by_stream.give_up.nth(index),
        );
        if !alive {
            for timer in [notice, retry, give_up] {
                step.cancel(timer);
            }
            step.set_count(failed, 0);
        } else if step.count(failed) == ATTEMPTS_SIMULATED {
            if can_connect && !step.is_armed(retry) {
                step.arm(retry, Delay::phase(self.settings.retry));
            }
        } else if !step.is_armed(notice)
            && !step.is_armed(retry)
            && !step.is_armed(self.by_stream.catch_up.nth(index))
        {
            // The first try comes at once.
            step.arm(retry, Delay::Fixed(Nanos::ZERO));
        }
    }

    /// The last replica of a source is lost: its commits wait for one until they give up.
    fn misses_replica(&self, source: Node, step: &mut Step<'_, W>) {
        let follows = |(index, (from, _)): (usize, &(Node, Node))| {
            *from == source && self.is_connected(index, step)
        };
        if let Some(timeout) = self.settings.semi_sync
            && !self.streams.iter().enumerate().any(follows)
        {
            step.insert_private(self.vars.waiting, source);
            step.arm(self.timers.semi_sync.at(source), timeout);
        }
    }

    pub(super) fn noticed(&self, stream: usize, step: &mut Step<'_, W>) {
        step.arm(self.by_stream.retry.nth(stream), Delay::Fixed(Nanos::ZERO));
    }

    pub(super) fn retried(&self, stream: usize, step: &mut Step<'_, W>) {
        let (source, replica) = self.streams[stream];
        let by_stream = &self.by_stream;
        let (failed, give_up) = (by_stream.failed.nth(stream), by_stream.give_up.nth(stream));
        if self.can_use(replica, source, step) {
            step.set_count(failed, 0);
            step.cancel(give_up);
            step.cancel(by_stream.retry.nth(stream));
            return step.arm(by_stream.catch_up.nth(stream), self.settings.catch_up);
        }
        let attempts = step.count(failed) + 1;
        step.set_count(failed, attempts.min(ATTEMPTS_SIMULATED));
        if attempts < ATTEMPTS_SIMULATED {
            step.arm(
                by_stream.retry.nth(stream),
                Delay::Fixed(self.settings.retry),
            );
        } else if attempts == ATTEMPTS_SIMULATED {
            step.arm(give_up, self.settings.give_up);
        }
    }

    /// A replica has all that its source had for it.
    pub(super) fn caught_up(&self, stream: usize, step: &mut Step<'_, W>) {
        let (source, replica) = self.streams[stream];
        if !self.can_use(replica, source, step) {
            return;
        }
        step.set_count(self.by_stream.flows.nth(stream), 1);
        step.remove_private(self.vars.waiting, source);
        step.cancel(self.timers.semi_sync.at(source));
        self.propagate(step);
    }

    /// The streams that carry changes now: source and replica.
    fn flowing(&self, step: &Step<'_, W>) -> impl Iterator<Item = (Node, Node)> {
        let numbered = self.streams.iter().enumerate();
        numbered.filter_map(|(index, (source, replica))| {
            let flows = self.is_connected(index, step) && !step.has(self.signals.stopped, *replica);
            flows.then_some((*source, *replica))
        })
    }

    /// Propagates writes along the flowing streams: a replica gets all that its source has.
    fn propagate(&self, step: &mut Step<'_, W>) {
        for origin in self.members {
            let mut lacking = step.get(self.vars.ahead.at(origin));
            for _ in 0..self.order.len() {
                for (source, replica) in self.flowing(step) {
                    if !lacking.contains(source) {
                        lacking.remove(replica);
                    }
                }
            }
            step.put_private(self.vars.ahead.at(origin), lacking);
        }
    }

    /// Servers that are written to get ahead of all that do not follow them.
    pub(super) fn write(&self, step: &mut Step<'_, W>) {
        for origin in step.get(self.signals.written) {
            let mut current = NodeSet::single(origin);
            for _ in 0..self.order.len() {
                for (source, replica) in self.flowing(step) {
                    if current.contains(source) {
                        current.insert(replica);
                    }
                }
            }
            step.insert_all_private(self.vars.ahead.at(origin), self.members - current);
        }
        self.propagate(step);
    }

    /// Rebuilds `nodes` as copies of the first server that is not among them.
    pub(super) fn rebuild(&self, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        let all_but_first = self.members.without(self.order[0]);
        let nodes = if nodes.is_empty() {
            all_but_first
        } else {
            nodes & self.members
        };
        for origin in self.members {
            let lacking =
                (step.get(self.vars.ahead.at(origin)) - nodes).when(!nodes.contains(origin));
            step.put_private(self.vars.ahead.at(origin), lacking);
        }
        let left = step.get(self.signals.diverged) - nodes;
        let diverged = left.when(left.len() > 1);
        step.put(self.signals.diverged, diverged);
        self.start_replicas(nodes, step);
        for (index, (_, replica)) in self.streams.iter().enumerate() {
            if nodes.contains(*replica) && !self.is_connected(index, step) {
                self.retried(index, step);
            }
        }
    }
}
