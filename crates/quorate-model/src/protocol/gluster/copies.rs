//! Pending heals: which copy accuses which of having missed writes, and how it is healed.

use super::Gluster;
use crate::automaton::{Delay, Node, NodeSet, Step};
use crate::world::sets::union_of;
use crate::world::step::StepExt;

impl<const W: usize> Gluster<W> {
    /// The bricks that one of `witnesses` accuses.
    fn accused_by(&self, witnesses: NodeSet<W>, step: &Step<'_, W>) -> NodeSet<W> {
        union_of(witnesses, |brick| step.get(self.vars.accuses.at(brick)))
    }

    /// Whether one of the `linked` bricks has the newest data. Without an arbiter, the model
    /// assumes that each file has a good copy.
    pub(super) fn sees_a_good_copy(&self, linked: NodeSet<W>, step: &Step<'_, W>) -> bool {
        self.arbiter.is_empty()
            || !((linked - self.arbiter) - self.accused_by(linked, step)).is_empty()
    }

    /// Accuses the bricks that a writing client does not see. A client that sees no good copy of a
    /// file cannot write it.
    pub(super) fn note_writes(&self, step: &mut Step<'_, W>) {
        if !self.settings.writes {
            return;
        }
        let writable = step.get(self.signals.writable);
        for client in self
            .clients
            .iter()
            .filter(|client| writable.contains(client.node))
        {
            let linked = step.get(client.linked);
            let missing = self.all_bricks - linked;
            if missing.is_empty() || linked.is_subset(self.accused_by(linked, step)) {
                continue;
            }
            for brick in linked {
                let id = self.vars.accuses.at(brick);
                step.insert_all(id, missing);
            }
        }
    }

    /// Starts and stops heals, and publishes which bricks are healthy.
    pub(super) fn update_copies(&self, step: &mut Step<'_, W>) {
        let signals = &self.signals;
        let working = self.working(step);
        let accused = self.accused_by(self.all_bricks, step);
        let sources = self.all_bricks - accused;
        let split = if sources.is_empty() {
            self.in_mutual_accusation(step)
        } else {
            NodeSet::EMPTY
        };
        // A brick cannot heal while a client still writes without it.
        let seen = step.get(signals.seen);
        let before = step.get(self.vars.healing);
        let mut healing = NodeSet::EMPTY;
        for brick in accused & working & seen {
            let reach = step.get(self.world.reach.at(brick));
            if ((sources & working) - self.arbiter).intersects(reach) {
                healing.insert(brick);
            }
        }
        step.cancel_all(self.timers.heal, before - healing);
        for brick in healing - before {
            self.start_healing(brick, step);
        }
        step.put(self.vars.healing, healing);
        step.put(self.vars.accused, accused);
        step.put(signals.bricks, working);
        step.put(signals.healing, accused & working);
        step.put(signals.healthy, working - accused);
        step.put(signals.split_brain, split);
    }

    fn in_mutual_accusation(&self, step: &Step<'_, W>) -> NodeSet<W> {
        let accuses = |a: Node, b: Node| step.has(self.vars.accuses.at(a), b);
        self.all_bricks.filter(|a| {
            let others = step.get(self.vars.accuses.at(a));
            others.iter().any(|b| accuses(b, a))
        })
    }

    fn start_healing(&self, brick: Node, step: &mut Step<'_, W>) {
        let (vars, settings) = (&self.vars, &self.settings);
        let delay = if !step.has(vars.same_process, brick) {
            if step.has(vars.node_failed, brick) {
                settings.heal_boot
            } else {
                settings.heal_restart
            }
        } else if step.chance(settings.heal_missed) {
            Delay::FixedThenDrawn(settings.heal_timeout, settings.heal_link)
        } else {
            Delay::Drawn(settings.heal_link)
        };
        step.arm(self.timers.heal.at(brick), delay);
    }

    /// Nothing is left to heal on this brick.
    pub(super) fn healed(&self, brick: Node, step: &mut Step<'_, W>) {
        step.remove(self.vars.healing, brick);
        for witness in self.all_bricks {
            step.remove(self.vars.accuses.at(witness), brick);
        }
    }

    /// `resolve_split_brain`: keeps only the accusations against bricks that the winner accuses.
    pub(super) fn operate(&self, action: &str, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        if action != "resolve_split_brain" || step.get(self.signals.split_brain).is_empty() {
            return;
        }
        let working = self.working(step);
        let chosen = |brick: &&Node| {
            working.contains(**brick) && (nodes.is_empty() || nodes.contains(**brick))
        };
        let Some(&winner) = self.bricks.iter().find(chosen) else {
            return;
        };
        let losers = step.get(self.vars.accuses.at(winner));
        for brick in self.all_bricks {
            let id = self.vars.accuses.at(brick);
            let left = (step.get(id) & losers).when(!losers.contains(brick));
            step.put(id, left);
        }
        // The command heals at once, as the crawl after the start of a brick does.
        for id in [self.vars.same_process, self.vars.node_failed] {
            step.remove_all(id, losers);
        }
        self.follow_up(step);
    }
}
