//! What an external failover manager needs to know about the streams, or do to them.

use super::Streaming;
use crate::automaton::{Node, NodeSet, Step};

impl<const W: usize> Streaming<W> {
    /// The server that a replica is set up to stream from.
    pub(crate) fn source(&self, replica: Node, step: &Step<'_, W>) -> Option<Node> {
        let mut all = std::iter::once(self.newest(step)).chain(self.servers.members);
        all.find(|source| self.followers(*source, step).contains(replica))
    }

    /// Servers that have transactions which the newest primary lacks.
    pub(crate) fn diverged(&self, step: &Step<'_, W>) -> NodeSet<W> {
        step.get(self.vars.diverged)
    }

    /// A primary is about to stop gracefully: its connected replicas get all of the log.
    pub(crate) fn flush(&self, primary: Node, step: &mut Step<'_, W>) {
        step.insert(self.vars.flushed, primary);
    }

    /// A replica that is catching up has nothing to fetch.
    pub(crate) fn skip_catch_up(&self, replica: Node, step: &mut Step<'_, W>) {
        if self.waits.catch_up.nodes(step).contains(replica) {
            step.insert(self.signals.streaming, replica);
            step.remove(self.vars.flushed, replica);
        }
    }
}
