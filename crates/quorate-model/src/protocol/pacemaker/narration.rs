//! Fencing and doubly active resources, for timelines.

use super::Pacemaker;
use crate::automaton::narration::{Narrator, Remark};
use crate::automaton::{NodeSet, State, Timer};

impl<const W: usize> Narrator<W> for Pacemaker<W> {
    fn fencing(&self, timer: Timer, before: &State<W>, _: &State<W>) -> Option<Remark<'_, W>> {
        if let Some(node) = self.watchdog.node(timer) {
            let target = NodeSet::single(node);
            let code = if before.has(self.world.running, node) {
                "watchdog-fences-without-quorum"
            } else {
                "watchdog-fences-hung-node"
            };
            return Some(Remark::new(code, target).by(target));
        }
        let done = self.fencing.carried_out(timer, before)?;
        let target = NodeSet::single(done.target);
        // The request outlives its sender, which may be no controller any more.
        let others = done.requesters - target;
        let controllers = others & before.set(self.signals.controller);
        let by = [controllers, others].into_iter().find(|by| !by.is_empty());
        let is_late = by.is_some_and(|by| !by.intersects(before.set(self.world.running)));
        let code = match (done.by_device, by, self.settings.reboot) {
            (false, ..) => "fencing-assumed",
            (true, None, _) => "node-fences-itself",
            (true, Some(_), true) if is_late => "rebooted-on-earlier-request",
            (true, Some(_), false) if is_late => "powered-off-on-earlier-request",
            (true, Some(_), true) => "fenced-by-reboot",
            (true, Some(_), false) => "fenced-by-power-off",
        };
        Some(Remark::new(code, target).by(by.unwrap_or(target)))
    }

    fn split_brains(&self, state: &State<W>) -> Vec<Remark<'_, W>> {
        let remarks = self.resources.iter().filter_map(|resource| {
            let active = state.set(resource.vars.running);
            let promoted = active & state.set(resource.signals.promoted);
            let remark = if resource.is_clone {
                (promoted.len() > resource.promoted_max)
                    .then(|| Remark::new("resource-promoted-twice", promoted))
            } else {
                Remark::if_several("resource-active-twice", active)
            };
            Some(remark?.about(&resource.name))
        });
        remarks
            .chain(Remark::if_several(
                "vms-active-twice",
                state.set(self.vars.vms_twice),
            ))
            .collect()
    }
}
