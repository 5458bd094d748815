//! Explains why no node, or a useless one, holds the address.

use super::Keepalived;
use crate::automaton::{Node, NodeSet, Reason, Step};

impl<const W: usize> Keepalived<W> {
    pub(super) fn explain(&self, step: &Step<'_, W>) -> Vec<Reason<'_, W>> {
        let live = self.live(step);
        let fault = step.get(self.signals.fault) & live;
        if !live.is_empty() && fault == live {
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

    /// A holder that clients cannot use, and whose advertisements keep the backups waiting.
    fn still_heard(&self, step: &Step<'_, W>) -> Option<Reason<'_, W>> {
        let holders = step.get(self.signals.master);
        let is_useless = !holders.is_empty() && (holders - self.unusable(step)).is_empty();
        (is_useless && !step.get(self.vars.held).is_empty())
            .then(|| Reason::keyed("keepalived.still_heard", holders))
    }

    /// A holder whose check fails, and that nobody replaces.
    fn failing_master_stays(&self, live: NodeSet<W>, step: &Step<'_, W>) -> Option<Reason<'_, W>> {
        let script = self.script.as_ref()?;
        let failing = step.get(script.failing);
        let holder = (step.get(self.address) & failing & live).first()?;
        let better = (step.get(self.signals.backup) & live) - failing;
        let best = better.iter().map(|node| self.priority(node, step)).max()?;
        let priority = self.priority(holder, step);
        let numbers = [usize::from(priority), usize::from(best)];
        let never_preempts = |node: Node| self.settings.nopreempt[node.index()];
        let key = if priority >= best {
            "keepalived.priority_still_highest"
        } else if better.iter().all(never_preempts) {
            "keepalived.nopreempt"
        } else {
            return None;
        };
        Some(Reason::keyed(key, NodeSet::single(holder)).with(numbers))
    }
}
