//! Which primaries acknowledge commits.

use super::FailoverManager;
use crate::automaton::{Node, NodeSet, Step};
use crate::protocol::streaming::Quorum;

impl<const W: usize> FailoverManager<W> {
    pub(super) fn quorum(&self, primary: Node, step: &Step<'_, W>) -> Quorum<W> {
        let of = self.db.connected(primary, step);
        match self.settings.semi_sync {
            Some(_) if step.has(self.signals.unconfirmed, primary) => Quorum { count: 0, of },
            Some((count, _)) => Quorum { count, of },
            None => self.synchronous_standbys(primary, of, step),
        }
    }

    pub(super) fn acknowledge_commits(&self, step: &mut Step<'_, W>) {
        let db = &self.db;
        if let Some((count, timeout)) = self.settings.semi_sync {
            let alone = step
                .get(db.signals.primary)
                .filter(|node| db.replicas(node, step).len() < count);
            step.retain(self.signals.unconfirmed, alone);
            self.waits
                .semi_sync
                .keep(alone - step.get(self.signals.unconfirmed), timeout, step);
        }
        self.update_standby_list(step);
        let quorum = |primary, step: &Step<'_, W>| {
            if step.has(self.vars.relay, primary) || self.withheld(primary, step).is_some() {
                // The primary gets no writes; an unattainable quorum makes it acknowledge none.
                Quorum {
                    count: usize::MAX,
                    of: NodeSet::EMPTY,
                }
            } else {
                self.quorum(primary, step)
            }
        };
        db.acknowledge(&quorum, step);
    }
}
