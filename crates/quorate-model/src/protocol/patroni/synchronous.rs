//! `synchronous_mode`: the leader names the standbys that its commits wait for.

use super::Patroni;
use super::settings::Mode;
use crate::automaton::{Delay, Nanos, Node, NodeSet, Replication, Step};
use crate::protocol::streaming::Quorum;

impl<const W: usize> Patroni<W> {
    /// The standbys that the commits of a primary wait for.
    pub(super) fn quorum(&self, primary: Node, step: &Step<'_, W>) -> Quorum<W> {
        let (settings, named) = (&self.settings, step.get(self.vars.standbys.at(primary)));
        let direct = self.direct(primary, step);
        match settings.mode {
            Mode::Off => settings
                .standbys
                .quorum(self.db.connected(primary, step) & direct),
            _ if named.is_empty() => Quorum {
                count: usize::from(settings.is_strict),
                of: direct,
            },
            _ => Quorum {
                count: self.awaited(primary, step),
                of: named & direct,
            },
        }
    }

    /// How many of its named standbys a primary waits for.
    fn awaited(&self, primary: Node, step: &Step<'_, W>) -> usize {
        let more = usize::from(step.has(self.vars.outsider, primary));
        let named = step.get(self.vars.standbys.at(primary));
        named.len().min(self.settings.node_count + more)
    }

    /// The members queried in a race: those in the key `/sync`, or all if there is no such key.
    pub(super) fn voters(&self, step: &Step<'_, W>) -> NodeSet<W> {
        let leaders = step
            .get(self.vars.promoted)
            .when(self.settings.mode != Mode::Off);
        let unlisted = self.agents.members - self.clusters_of(leaders);
        leaders.iter().fold(unlisted, |all, leader| {
            all | step.get(self.vars.standbys.at(leader)).with(leader)
        })
    }

    /// Whether one of the `respondents` that a candidate has caught up with must have every commit.
    pub(super) fn has_votes(
        &self,
        node: Node,
        respondents: NodeSet<W>,
        step: &Step<'_, W>,
    ) -> bool {
        let leader = self.last_promoted(node, step);
        let Some(leader) =
            leader.filter(|last| self.settings.mode == Mode::Quorum && *last != node)
        else {
            return true;
        };
        let named = step.get(self.vars.standbys.at(leader));
        let votes = respondents - self.db.ahead(node, respondents, step);
        votes.len() > named.len() - self.awaited(leader, step)
    }

    /// In quorum mode a new primary waits for the same members as its predecessor, that one
    /// included. In the other mode it begins alone.
    pub(super) fn inherit_standbys(&self, node: Node, step: &mut Step<'_, W>) {
        let (vars, peers) = (&self.vars, self.peers(node));
        let before = self
            .last_promoted(node, step)
            .filter(|_| self.settings.mode == Mode::Quorum);
        let voters = before.map_or(NodeSet::EMPTY, |last| {
            step.get(vars.standbys.at(last)).with(last)
        });
        for other in peers - self.db.primaries(step) {
            step.put(vars.standbys.at(other), NodeSet::EMPTY);
        }
        step.put(vars.standbys.at(node), voters.without(node));
        if before != Some(node) {
            step.remove_all(vars.settling, peers);
            step.remove_all(vars.outsider, peers);
            step.assign(vars.settling, node, before.is_some());
            step.assign(
                vars.outsider,
                node,
                before.is_some() && !voters.contains(node),
            );
        }
    }

    /// The replicas that a leader may name. A named one stays so while it seems to be there.
    fn possible_standbys(&self, leader: Node, step: &Step<'_, W>) -> NodeSet<W> {
        let named = step.get(self.vars.standbys.at(leader));
        let present = named & self.db.connected(leader, step) | self.db.replicas(leader, step);
        let fit = (present & step.get(self.vars.registered) & self.peers(leader))
            - self.settings.nosync
            - step.get(self.vars.trailing);
        let fit = fit & self.direct(leader, step);
        let Some(longest) = self.settings.longest_sync_lag else {
            return fit;
        };
        // The lag counts from the best replica, or from the primary if there is only one.
        let synchronous = step.get(self.db.signals.synchronous);
        let lag = |node| {
            self.db
                .lag(node)
                .times(u64::from(!synchronous.contains(node)))
        };
        let best = fit.iter().map(lag).min().filter(|_| fit.len() > 1);
        fit.filter(|node| lag(node).since(best.unwrap_or(Nanos::ZERO)) <= longest)
    }

    fn wanted_standbys(&self, leader: Node, step: &Step<'_, W>) -> NodeSet<W> {
        let settings = &self.settings;
        if settings.mode == Mode::Off {
            return NodeSet::EMPTY;
        }
        let possible = self.possible_standbys(leader, step);
        let kept = step.get(self.vars.standbys.at(leader));
        let mut wanted = (possible - settings.nofailover).when(settings.mode == Mode::Quorum);
        for rank in &settings.sync_ranks {
            let equals = (possible & *rank) - wanted;
            // Within a rank: the current standbys, then the most advanced, then any.
            for next in [equals & kept, self.db.most_advanced(equals, step), equals] {
                wanted |= (next - wanted).at_most(settings.node_count.saturating_sub(wanted.len()));
            }
        }
        wanted
    }

    pub(super) fn name_standbys(&self, leader: Node, step: &mut Step<'_, W>) {
        step.put(
            self.vars.standbys.at(leader),
            self.wanted_standbys(leader, step),
        );
        step.remove(self.vars.settling, leader);
        step.remove(self.vars.outsider, leader);
    }

    /// A standby that shuts down waits until the leader has released it, so no commit waits.
    /// `connected` are those that reached the store until now.
    pub(super) fn release_standbys(
        &self,
        leaving: NodeSet<W>,
        connected: NodeSet<W>,
        step: &mut Step<'_, W>,
    ) {
        for leader in step.get(self.signals.key) & step.get(self.db.signals.primary) & connected {
            if step.get(self.vars.standbys.at(leader)).intersects(leaving) {
                self.name_standbys(leader, step);
            }
        }
    }

    pub(super) fn update_standbys(&self, step: &mut Step<'_, W>) {
        let (settings, db) = (&self.settings, &self.db.signals);
        if settings.mode == Mode::Off {
            return;
        }
        let leaders = step.get(self.signals.key) & step.get(db.primary);
        if let Some(longest) = settings.longest_sync_lag {
            // While commits wait, next to nothing is written and no standby falls behind.
            let (mut silent, mut falling) = (NodeSet::EMPTY, NodeSet::EMPTY);
            for leader in leaders {
                let missing =
                    step.get(self.vars.standbys.at(leader)) - self.db.replicas(leader, step);
                silent |= missing;
                falling |= missing.when(step.has(db.writable, leader));
            }
            step.retain(self.vars.trailing, silent);
            let falling = falling - step.get(self.vars.trailing);
            self.waits
                .sync_lag
                .keep(falling, Delay::Fixed(longest), step);
        }
        let settling = step.get(self.vars.settling);
        let changing = (leaders & step.get(self.vars.connected)).filter(|node| {
            settling.contains(node)
                || self.wanted_standbys(node, step) != step.get(self.vars.standbys.at(node))
        });
        let delay = |node, _: &Step<'_, W>| {
            if settling.contains(node) {
                Delay::Fixed(settings.loop_wait)
            } else {
                settings.next_loop()
            }
        };
        self.waits.synchronous.keep_each(changing, &delay, step);
    }
}
