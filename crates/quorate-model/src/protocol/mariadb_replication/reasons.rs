//! Explains why clients cannot write, or data are wrong.

use super::MariadbReplication;
use crate::automaton::{Reason, Step};

impl<const W: usize> MariadbReplication<W> {
    pub(super) fn explain(&self, step: &Step<'_, W>) -> Vec<Reason<'_, W>> {
        let clients = self.clients(step);
        let nowhere = clients.when(self.works(step).is_empty());
        let reads = step.get(self.signals.connected) - step.get(self.signals.writing);
        let reasons = [
            Reason::keyed("mariadb_replication.no_server", nowhere).with([self.order.len()]),
            Reason::keyed(
                "mariadb_replication.read_only_failover",
                reads.when(self.settings.read_only),
            ),
            Reason::keyed(
                "mariadb_replication.writes_missing",
                step.get(self.signals.lost),
            ),
            Reason::keyed(
                "mariadb_replication.stopped_by_conflict",
                step.get(self.signals.stopped) - step.get(self.vars.gave_up),
            )
            .needs_operator(),
            Reason::keyed("mariadb_replication.gave_up", step.get(self.vars.gave_up))
                .needs_operator(),
            Reason::keyed(
                "mariadb_replication.diverged",
                step.get(self.signals.diverged),
            )
            .needs_operator(),
        ];
        reasons
            .into_iter()
            .filter(|reason| !reason.nodes.is_empty())
            .collect()
    }
}
