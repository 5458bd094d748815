//! Explains why clients cannot read or write.

use super::Gluster;
use super::settings::Quorum;
use crate::automaton::{NodeSet, Reason, Step};
use crate::world::sets::union_of;

impl<const W: usize> Gluster<W> {
    pub(super) fn explain(&self, step: &Step<'_, W>) -> Vec<Reason<'_, W>> {
        let mut reasons = Vec::new();
        let held = step.get(self.vars.held);
        if let Some(quorum) = &self.settings.server_quorum
            && !held.is_empty()
        {
            reasons.push(
                Reason::keyed("gluster.no_server_quorum", held)
                    .with([quorum.needed, self.bricks.len()]),
            );
        }
        reasons.extend(self.no_quorum(step));
        reasons.extend(self.only_stale_data(step));
        let linked = union_of(&self.clients, |client| step.get(client.linked));
        let awaited = self.slow_bricks(step) & self.working(step) & linked;
        if !awaited.is_empty() {
            reasons.push(Reason::keyed("gluster.slow_brick", awaited));
        }
        let split = step.get(self.signals.split_brain);
        if !split.is_empty() {
            reasons.push(
                Reason::keyed("gluster.split_brain", split)
                    .with([split.len()])
                    .needs_operator(),
            );
        }
        reasons
    }

    /// Clients that have quorum through the arbiter, which blames every data brick they reach.
    fn only_stale_data(&self, step: &Step<'_, W>) -> Option<Reason<'_, W>> {
        let (awake, working) = (step.get(self.vars.awake), self.working(step));
        let stuck = self.clients.iter().filter(|client| {
            let seen = step.get(self.world.reach.at(client.node)) & working;
            awake.contains(client.node)
                && self.has_quorum(seen)
                && !self.sees_a_good_copy(seen, step)
        });
        let nodes: NodeSet<W> = stuck.map(|client| client.node).collect();
        (!nodes.is_empty()).then(|| Reason::keyed("gluster.only_stale_data", nodes))
    }

    /// Clients that see too few bricks, with what the best of them sees.
    fn no_quorum(&self, step: &Step<'_, W>) -> Option<Reason<'_, W>> {
        let awake = step.get(self.vars.awake);
        let working = self.working(step);
        // Reachable bricks count too, because the client is about to reconnect to them.
        let inquorate = self.clients.iter().filter(|client| {
            let reached = step.get(self.world.reach.at(client.node)) & working;
            let seen = step.get(client.linked) | reached;
            awake.contains(client.node) && !self.has_quorum(seen)
        });
        let inquorate: Vec<_> = inquorate.collect();
        let seen = inquorate
            .iter()
            .map(|client| step.get(client.linked).len())
            .max()?;
        let nodes: NodeSet<W> = inquorate.iter().map(|client| client.node).collect();
        let all = self.bricks.len();
        Some(match self.settings.quorum {
            Quorum::Auto if 2 * seen == all => {
                Reason::keyed("gluster.half_without_first_brick", nodes).with([seen, all])
            }
            Quorum::Auto => Reason::keyed("gluster.no_quorum", nodes).with([seen, all]),
            Quorum::Count(needed) => {
                Reason::keyed("gluster.too_few_bricks", nodes).with([seen, all, needed])
            }
        })
    }
}
