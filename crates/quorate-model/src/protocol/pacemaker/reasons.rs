//! Explains why resources run nowhere.

use super::Pacemaker;
use super::settings::NoQuorum;
use crate::automaton::{Node, NodeSet, Reason, Step};

impl<const W: usize> Pacemaker<W> {
    pub(super) fn explain(&self, step: &Step<'_, W>) -> Vec<Reason<'_, W>> {
        let mut reasons = Vec::new();
        if self.settings.stonith && !self.can_fence() {
            return vec![Reason::keyed("pacemaker.no_fence_device", NodeSet::EMPTY)];
        }
        let controllers = self.controllers(step);
        for controller in controllers {
            match self.no_quorum(controller, step) {
                Some(reason) => reasons.push(reason),
                None => reasons.extend(self.fencing_reasons(controller, step)),
            }
        }
        self.resource_reasons(&mut reasons, step);
        if reasons.is_empty() {
            let held = |controller| self.no_place(controller, step);
            reasons.extend(controllers.iter().filter_map(held));
        }
        reasons
    }

    fn no_quorum(&self, controller: Node, step: &Step<'_, W>) -> Option<Reason<'_, W>> {
        let key = match self.without_quorum(controller, step)? {
            NoQuorum::Stop => "pacemaker.no_quorum_stop",
            NoQuorum::Freeze => "pacemaker.no_quorum_freeze",
            NoQuorum::Suicide => "pacemaker.no_quorum_suicide",
            NoQuorum::Demote => "pacemaker.no_quorum_demote",
            NoQuorum::Ignore => return None,
        };
        Some(Reason::keyed(key, self.partition(controller, step)).follows())
    }

    /// A reason for each unclean node that cannot be fenced.
    fn fencing_reasons(&self, controller: Node, step: &Step<'_, W>) -> Vec<Reason<'_, W>> {
        let unclean = step.get(self.vars.unclean.at(controller));
        let why = |target: Node| {
            let key = self.fencing.obstacle(controller, target, step)?;
            Some(Reason::keyed(key, NodeSet::single(target)))
        };
        unclean.iter().filter_map(why).collect()
    }

    /// Resources that block themselves: they could not be stopped, or have failed too often.
    fn resource_reasons<'a>(&'a self, reasons: &mut Vec<Reason<'a, W>>, step: &Step<'_, W>) {
        for resource in &self.resources {
            let (signals, vars) = (&resource.signals, &resource.vars);
            let blocked = step.get(signals.blocked);
            if !blocked.is_empty() {
                let reason =
                    Reason::keyed("pacemaker.resource_blocked", blocked).about(&resource.name);
                reasons.push(reason.needs_operator());
            }
            let banned = step.get(signals.banned);
            let runs = step.get(vars.running) | step.get(vars.starting);
            if !banned.is_empty() && runs.is_empty() {
                let reason =
                    Reason::keyed("pacemaker.resource_banned", banned).about(&resource.name);
                reasons.push(match resource.failure_timeout.0 {
                    0 => reason.needs_operator(),
                    _ => reason,
                });
            }
        }
    }

    /// The first resource, in assignment order, that cannot be placed or promoted.
    fn no_place(&self, controller: Node, step: &Step<'_, W>) -> Option<Reason<'_, W>> {
        let places = self.places(controller, step);
        let partition = self.partition(controller, step);
        self.policy.turn.iter().find_map(|&index| {
            let (resource, placement) = (&self.resources[index], &places[index]);
            if placement.nodes.is_empty() {
                return Some(
                    Reason::keyed("pacemaker.no_allowed_node", partition).about(&resource.name),
                );
            }
            let unpromoted = resource.promoted_max > 0 && placement.promoted.is_empty();
            unpromoted.then(|| {
                Reason::keyed("pacemaker.not_promotable", partition)
                    .about(&resource.name)
                    .follows()
            })
        })
    }
}
