//! `synchronous_mode`: the leader names the standbys that its commits wait for.

use super::Patroni;
use super::settings::Mode;
use crate::automaton::{Node, NodeSet, Step};
use crate::protocol::streaming::Quorum;

impl<const W: usize> Patroni<W> {
    /// Whom the commits of a primary wait for.
    pub(super) fn quorum(&self, primary: Node, step: &Step<'_, W>) -> Quorum<W> {
        let (s, named) = (&self.settings, step.get(self.own.standbys.at(primary)));
        match s.mode {
            Mode::Off => s.standbys.quorum(self.db.connected(primary, step)),
            _ if named.is_empty() => Quorum {
                count: usize::from(s.is_strict),
                of: self.agents.members,
            },
            _ => Quorum {
                count: named.len().min(s.node_count),
                of: named,
            },
        }
    }

    /// Those that take part in a race: the key `/sync`.
    pub(super) fn voters(&self, step: &Step<'_, W>) -> NodeSet<W> {
        let leader = self.db.newest(step);
        match self.settings.mode {
            Mode::Off => self.agents.members,
            _ => step.get(self.own.standbys.at(leader)).with(leader),
        }
    }

    /// Is one of those that a candidate sees sure to have every commit?
    pub(super) fn sees_quorum(&self, node: Node, seen: NodeSet<W>, step: &Step<'_, W>) -> bool {
        let leader = self.db.newest(step);
        let Quorum { count, of } = self.quorum(leader, step);
        self.settings.mode != Mode::Quorum || node == leader || (of - seen).len() < count
    }

    /// Those that are named stay so while they seem to be there; others fill the places.
    fn wanted_standbys(&self, leader: Node, step: &Step<'_, W>) -> NodeSet<W> {
        let s = &self.settings;
        let fit = step.get(self.own.registered) - s.nosync;
        let mut named =
            step.get(self.own.standbys.at(leader)) & self.db.connected(leader, step) & fit;
        let others = (self.db.replicas(leader, step) & fit) - named;
        match s.mode {
            Mode::Off => {}
            Mode::Quorum => named |= others,
            Mode::On => {
                let kept = std::mem::replace(&mut named, NodeSet::EMPTY);
                let nearest = self.db.most_advanced(others - s.nofailover, step);
                for next in [
                    kept - s.nofailover,
                    nearest,
                    others - s.nofailover,
                    kept,
                    others,
                ] {
                    named |= (next - named).at_most(s.node_count - named.len());
                }
            }
        }
        named
    }

    pub(super) fn name_standbys(&self, leader: Node, step: &mut Step<'_, W>) {
        step.put(
            self.own.standbys.at(leader),
            self.wanted_standbys(leader, step),
        );
    }

    pub(super) fn tend_standbys(&self, step: &mut Step<'_, W>) {
        let leader = step.get(self.signals.key)
            & step.get(self.db.signals.primary)
            & step.get(self.own.connected);
        let changing = leader.filter(|node| {
            self.wanted_standbys(node, step) != step.get(self.own.standbys.at(node))
        });
        self.waits
            .synchronous
            .keep(changing, self.settings.next_loop(), step);
    }
}
