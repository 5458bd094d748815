//! What an operator can do to a Redis Cluster.

use super::{Instance, RedisCluster};
use crate::automaton::{NodeSet, Step};
use crate::world::sets::first_largest;

impl<const W: usize> RedisCluster<W> {
    /// `nodes` are those that the operator named; empty: the operator chooses.
    pub(super) fn operate(&self, action: &str, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        let vars = &self.vars;
        let alive = step.get(vars.alive);
        if action == "fix" {
            let on = if nodes.is_empty() {
                self.all
            } else {
                self.on(nodes)
            };
            step.put(vars.fixing, on);
            step.arm(self.timers.fix, self.settings.fix);
            return;
        }
        let forced = matches!(action, "failover_force" | "takeover");
        let named = self.on(nodes);
        let chosen = match action {
            "drain" => self.drain(named, step),
            "spread" => self.spreading(if nodes.is_empty() { self.all } else { named }, step),
            "failover" | "failover_force" | "takeover" if !nodes.is_empty() => named,
            "failover_force" | "takeover" => self.all,
            // Fail back to the original masters.
            "failover" => {
                let first = |i: Instance| i.index() < self.layout.shards;
                self.all.filter(first)
            }
            _ => return,
        };
        for i in chosen & alive {
            // FORCE and TAKEOVER on a named replica also work while its master answers.
            let answers = step.has(self.opinions.contact.at(i), self.master(i, step));
            let forced = forced && (nodes.is_empty() || !answers);
            if self.may_take_over(i, forced, step) {
                step.assign(vars.forced, i, forced);
                step.assign(vars.takeover, i, action == "takeover");
                step.arm(self.timers.manual.at(i), self.settings.manual);
            }
        }
    }

    /// Marks the masters among these instances as drained, and returns a replica of each.
    fn drain(&self, leaving: NodeSet<W>, step: &mut Step<'_, W>) -> NodeSet<W> {
        let alive = step.get(self.vars.alive);
        let masters = (leaving & alive).filter(|i| self.is_owner(i, step));
        step.insert_all(self.vars.drained, masters);
        let ready = (alive - leaving).filter(|i| self.may_take_over(i, false, step));
        masters
            .iter()
            .filter_map(|master| ready.iter().find(|i| self.master(*i, step) == master))
            .collect()
    }

    /// Gives drained masters their shards back after their restart. Otherwise a round of maintenance
    /// could leave most masters on one node.
    pub(super) fn fail_back(&self, step: &mut Step<'_, W>) {
        let vars = &self.vars;
        if (step.get(vars.drained) | step.get(vars.returning)).is_empty() {
            return;
        }
        let alive = step.get(vars.alive);
        let stopped = step.get(vars.drained) - alive;
        step.remove_all(vars.drained, stopped);
        step.insert_all(
            vars.returning,
            stopped.filter(|i| i.index() < self.layout.shards),
        );
        step.remove_all(
            vars.returning,
            (alive & step.get(vars.ok)).filter(|i| self.is_owner(i, step)),
        );
        let back =
            (alive & step.get(vars.returning)).filter(|i| self.may_take_over(i, false, step));
        step.remove_all(vars.returning, back);
        for replica in back {
            step.arm(self.timers.manual.at(replica), self.settings.manual);
        }
    }

    /// Replicas on nodes without a master whose own master shares its node with another:
    /// one from each such node, and one to each free one.
    fn spreading(&self, among: NodeSet<W>, step: &Step<'_, W>) -> NodeSet<W> {
        let alive = step.get(self.vars.alive);
        let mut taken = NodeSet::<W>::EMPTY;
        let mut crowded = NodeSet::<W>::EMPTY;
        for owner in alive.iter().filter(|i| self.is_owner(*i, step)) {
            let node = self.node(owner);
            if taken.contains(node) {
                crowded.insert(node);
            }
            taken.insert(node);
        }
        let mut chosen = NodeSet::<W>::EMPTY;
        for i in (among & alive).iter() {
            let (to, from) = (self.node(i), self.node(self.master(i, step)));
            let relieves = !taken.contains(to) && crowded.contains(from);
            if relieves && self.may_take_over(i, false, step) {
                taken.insert(to);
                crowded.remove(from);
                chosen.insert(i);
            }
        }
        chosen
    }

    /// A replica in sync; or, forced, one whose master does not answer.
    fn may_take_over(&self, i: Instance, forced: bool, step: &Step<'_, W>) -> bool {
        if self.is_owner(i, step) {
            return false;
        }
        let master = self.master(i, step);
        if forced {
            !step.has(self.opinions.contact.at(i), master)
        } else {
            step.has(self.vars.synced, i) && step.has(self.opinions.contact.at(master), i)
        }
    }

    /// The replica takes over now, if it still can.
    pub(super) fn manual_failover(&self, i: Instance, step: &mut Step<'_, W>) {
        let forced = step.has(self.vars.forced, i);
        step.remove(self.vars.forced, i);
        let takeover = step.has(self.vars.takeover, i);
        step.remove(self.vars.takeover, i);
        if !self.may_take_over(i, forced, step) {
            return;
        }
        let master = self.master(i, step);
        if !takeover {
            self.elect(i, master, true, step);
            return;
        }
        // TAKEOVER needs no votes.
        let epoch = self.next_epoch(step.get(self.opinions.contact.at(i)).with(i), step);
        self.replace(master, i, epoch, step);
    }

    /// Shards whose owner is out of reach go to owners within reach, one after the other.
    pub(super) fn fix(&self, step: &mut Step<'_, W>) {
        let vars = &self.vars;
        let from = step.get(vars.fixing) & step.get(vars.alive);
        step.put(vars.fixing, NodeSet::EMPTY);
        let contacts = |i| step.get(self.opinions.contact.at(i)).len();
        let Some(entry) = first_largest(from, contacts) else {
            return;
        };
        let heard = step.get(self.opinions.contact.at(entry)).with(entry);
        let takers: NodeSet<W> = heard.iter().filter(|i| self.is_owner(*i, step)).collect();
        let epoch = self.next_epoch(self.all, step);
        let mut next_takers = takers.iter();
        for shard in 0..self.layout.shards {
            let owner = self.view(entry, shard, step).owner();
            if heard.contains(owner) {
                continue;
            }
            let Some(taker) = next_takers.next().or(takers.first()) else {
                return;
            };
            self.claim(taker, shard, epoch + shard as u64, step);
        }
    }
}
