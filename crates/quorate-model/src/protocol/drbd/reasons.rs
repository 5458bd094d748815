//! Explains why writes or promotions are impossible.

use super::Drbd;
use super::settings::Quorum;
use crate::automaton::{Node, NodeSet, Reason, Step};

impl<const W: usize> Drbd<W> {
    pub(super) fn explain(&self, step: &Step<'_, W>) -> Vec<Reason<'_, W>> {
        let up = self.up(step);
        let stale = up.when(self.up_to_date(step).is_empty());
        let waits = self
            .settings
            .wait
            .is_some_and(|(normal, degraded)| normal.min(degraded).0 == 0);
        let waiting = (up & step.get(self.vars.waiting)).when(waits);
        let awaited = step
            .get(self.signals.primary)
            .iter()
            .flat_map(|primary| self.awaited_disks(primary, step));
        let reasons = [
            Reason::keyed("drbd.slow_disk", awaited.collect()),
            Reason::keyed("drbd.peer_not_fenced", up & step.get(self.vars.unfenced)),
            Reason::keyed("drbd.no_current_copy", stale),
            Reason::keyed("drbd.waiting_for_peers", waiting),
            Reason::keyed("drbd.split_brain", step.get(self.signals.split)).needs_operator(),
        ];
        let reasons = reasons
            .into_iter()
            .filter(|reason| !reason.nodes.is_empty());
        self.no_quorum(up, step)
            .into_iter()
            .chain(reasons)
            .collect()
    }

    /// Names the nodes without quorum, and the most disks that any of them sees.
    fn no_quorum(&self, up: NodeSet<W>, step: &Step<'_, W>) -> Option<Reason<'_, W>> {
        // Reachable peers are about to connect, unless both have changes.
        let could_see = |node: Node| {
            let reachable = step.get(self.world.reach.at(node)) & step.get(self.world.running) & up;
            step.get(self.vars.linked.at(node)) | (reachable - step.get(self.vars.refused.at(node)))
        };
        let suffices = |node: Node| self.suffices(node, could_see(node), step);
        let inquorate = up.filter(|node| !self.has_quorum(node, step) && !suffices(node));
        // Diskless nodes only follow the others.
        let inquorate = inquorate & self.data;
        let voted = inquorate.filter(|node| self.has_votes(node, could_see(node), step));
        if let Some(node) = voted.first() {
            let (current, required) = self.redundancy(node, could_see(node), step);
            return Some(
                Reason::keyed("drbd.too_little_redundancy", voted).with([current, required]),
            );
        }
        let seen = inquorate
            .iter()
            .map(|node| (step.get(self.vars.linked.at(node)).with(node) & self.data).len());
        let key = match self.settings.quorum {
            Quorum::All => "drbd.not_all_nodes",
            Quorum::Count(_) => "drbd.too_few_disks",
            _ => "drbd.no_majority",
        };
        Some(Reason::keyed(key, inquorate).with([seen.max()?, self.data.len()]))
    }
}
