//! Explains why Keepalived's virtual IP serves no clients: no node holds it, or the wrong one does.

use super::Keepalived;
use crate::automaton::{Node, NodeSet, Reason, Step};

impl<const W: usize> Keepalived<W> {
    /// The first of these reasons that applies: all daemons are in FAULT, stale ARP caches bypass
    /// the holder, a master stays although its check fails, or one stays although clients cannot
    /// use it.
    pub(super) fn explain(&self, step: &Step<'_, W>) -> Vec<Reason<'_, W>> {
        let live = self.live(step);
        let fault = step.get(self.signals.fault) & live;
        if !live.is_empty() && fault == live {
            // FAULT results from another failure, such as that of a link or a checked process.
            // `follows` marks the reason as such a consequence, so that the cause is preferred.
            return vec![
                Reason::keyed("keepalived.all_in_fault", fault)
                    .with([live.len()])
                    .follows(),
            ];
        }
        let missed = self.bypassed_holders(step);
        if !missed.is_empty() {
            return vec![Reason::keyed("keepalived.stale_arp_caches", missed)];
        }
        Vec::from_iter(
            self.failing_master_stays(live, step)
                .or_else(|| self.still_heard(step)),
        )
    }

    /// Reports masters that packet loss or a one-way cut makes unusable for clients, while backups
    /// still receive their advertisements (are `following`) and so do not take over.
    fn still_heard(&self, step: &Step<'_, W>) -> Option<Reason<'_, W>> {
        let masters = step.get(self.signals.master);
        let is_useless = !masters.is_empty() && (masters - self.unusable(step)).is_empty();
        (is_useless && !step.get(self.vars.following).is_empty())
            .then(|| Reason::keyed("keepalived.still_heard", masters))
    }

    /// Reports a holder whose check script fails, and that no healthy backup replaces: its lowered
    /// priority is still the highest, or all of them have `nopreempt`.
    fn failing_master_stays(&self, live: NodeSet<W>, step: &Step<'_, W>) -> Option<Reason<'_, W>> {
        let script = self.script.as_ref()?;
        let failing = step.get(script.failing);
        let holder = (step.get(self.address) & failing & live).first()?;
        let healthy_backups = (step.get(self.signals.backup) & live) - failing;
        let best = healthy_backups
            .iter()
            .map(|node| self.priority(node, step))
            .max()?;
        let priority = self.priority(holder, step);
        let numbers = [usize::from(priority), usize::from(best)];
        let never_preempts = |node: Node| self.settings.nopreempt[node.index()];
        let key = if priority >= best {
            "keepalived.priority_still_highest"
        } else if healthy_backups.iter().all(never_preempts) {
            "keepalived.nopreempt"
        } else {
            return None;
        };
        Some(Reason::keyed(key, NodeSet::single(holder)).with(numbers))
    }
}
