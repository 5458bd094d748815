//! What operators do to a group.

use super::GroupReplication;
use crate::automaton::{Node, NodeSet, Step};

impl<const W: usize> GroupReplication<W> {
    fn most_advanced(&self, among: NodeSet<W>, step: &Step<'_, W>) -> Option<Node> {
        among
            .iter()
            .find(|node| self.positions().against(*node, among, step).0.is_empty())
    }

    /// An action at the running servers `among`.
    pub(super) fn operate(&self, action: &str, among: NodeSet<W>, step: &mut Step<'_, W>) {
        let may = |what: &str| action == what || action == "recover";
        if step.get(self.signals.online).is_empty() {
            let survivor = self.most_advanced(among & step.get(self.vars.recovered), step);
            let best = self.most_advanced(among, step);
            // `recover` bootstraps instead if a server outside the group has newer data.
            let is_good = |node: &Node| {
                !may("bootstrap")
                    || best.is_none_or(|best| !self.positions().is_newer(best, *node, step))
            };
            if let Some(node) = survivor.filter(|node| may("force_members") && is_good(node)) {
                self.expel(
                    self.servers.members - (self.heard(node, step) & among),
                    step,
                );
            } else if let Some(node) = best.filter(|_| may("bootstrap")) {
                self.expel(self.servers.members, step);
                self.join(node, step);
                step.insert(self.vars.recovered, node);
            }
        }
        // `force_members` is refused while a majority exists, so the primary is made to join anew.
        let stranded = among & self.stranded(step);
        for node in stranded.when(action == "recover") {
            step.remove(self.vars.active, node);
            step.remove(self.vars.recovered, node);
            self.try_again(NodeSet::single(node), step);
        }
        let idle = (step.get(self.signals.outside) | step.get(self.vars.pausing))
            - step.get(self.vars.active);
        self.try_again((among & idle).when(may("rejoin")), step);
    }

    /// The server refuses unless all members are online and reach each other.
    pub(super) fn set_as_primary(&self, among: NodeSet<W>, step: &mut Step<'_, W>) {
        let (view, settings) = (step.get(self.signals.view), &self.settings);
        let is_whole = step.get(self.signals.online) == view
            && view.iter().all(|node| self.heard(node, step) == view);
        let chosen = self.heaviest((among & view) - step.get(self.vars.elected));
        if settings.single_primary && is_whole && !chosen.is_empty() {
            step.put(self.vars.elected, chosen);
            self.waits
                .backlog
                .keep(chosen, settings.backlog.plus(settings.leaving), step);
        }
    }
}
