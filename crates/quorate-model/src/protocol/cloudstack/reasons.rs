//! Explains why VMs do not run.

use super::{Cloudstack, Storage};
use crate::automaton::{Node, NodeSet, Reason, Step};

impl<const W: usize> Cloudstack<W> {
    pub(super) fn explain(&self, step: &Step<'_, W>) -> Vec<Reason<'_, W>> {
        let mut reasons = Vec::new();
        let mute = step.get(self.signals.fencing) - self.responsive_bmcs(step);
        if !mute.is_empty() {
            reasons.push(Reason::keyed("cloudstack.cannot_fence", mute));
        }
        let waiting = step.count(self.vars.queue) as usize;
        let stranded = step.get(self.signals.stranded);
        if (waiting > 0 || !stranded.is_empty()) && !self.is_managed(step) {
            reasons.push(Reason::keyed("cloudstack.no_management", stranded));
        } else if waiting > 0 {
            reasons.extend(self.no_capacity(waiting, step));
        }
        let (alert, sound) = (step.get(self.signals.alert), self.sound(step));
        let stuck = [
            ("cloudstack.host_in_alert", alert & sound),
            ("cloudstack.not_investigated", (alert - sound) & stranded),
            ("cloudstack.shut_down", step.get(self.vars.shut) & stranded),
        ];
        let stuck = stuck.into_iter().filter(|(_, hosts)| !hosts.is_empty());
        reasons.extend(stuck.map(|(key, hosts)| Reason::keyed(key, hosts)));
        let down = |host: Node| step.count(self.vars.plain_down.at(host)) > 0;
        let plain = (self.hosts - self.sound(step)).filter(down);
        if !plain.is_empty() {
            let machines = plain
                .iter()
                .map(|host| step.count(self.vars.plain_down.at(host)));
            reasons.push(
                Reason::keyed("cloudstack.machines_without_ha", plain)
                    .with([machines.sum::<u64>() as usize]),
            );
        }
        reasons
    }

    /// The reason why no host takes the queued VMs.
    fn no_capacity(&self, waiting: usize, step: &Step<'_, W>) -> Option<Reason<'_, W>> {
        if self.settings.targets.is_empty() {
            return Some(
                Reason::keyed("cloudstack.no_tagged_host", NodeSet::EMPTY).with([waiting]),
            );
        }
        if self.settings.storage == Storage::Local {
            return None;
        }
        let (targets, room) = (self.targets(step), self.free_capacity(step));
        let numbers = [waiting, room as usize, targets.len()];
        (room < waiting as u64)
            .then(|| Reason::keyed("cloudstack.no_capacity", targets).with(numbers))
    }
}
