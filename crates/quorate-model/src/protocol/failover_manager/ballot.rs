//! The majority that a failover needs: of the standbys, or of the locks on the servers.

use super::FailoverManager;
use crate::automaton::voting::{Ballot, Voting};
use crate::automaton::{Node, NodeSet, Step};

impl<const W: usize> Voting<W> for FailoverManager<W> {
    fn observers(&self, step: &Step<'_, W>) -> NodeSet<W> {
        match &self.election {
            Some(election) => self.electors(election, step),
            None => self.managers.value(step),
        }
    }

    fn ballot(&self, node: Node, step: &Step<'_, W>) -> Ballot {
        let ballot = match (&self.election, self.locks) {
            (Some(election), _) => {
                let (voters, visible) = self.electorate(election, node, step);
                Some(Ballot::majority(voters, visible).noting(true, "standbys"))
            }
            (None, locks) => locks.map(|locks| self.lock_ballot(locks, node, step)),
        };
        ballot.unwrap_or_default()
    }
}
