//! The leader race: eligibility, promotion of the winner, and switchover.

use super::Patroni;
use super::settings::Mode;
use crate::automaton::{Delay, Node, NodeSet, Step};
use crate::world::sets::union_of;

impl<const W: usize> Patroni<W> {
    /// Members that could be promoted by hand.
    pub(super) fn promotable(&self, step: &Step<'_, W>) -> NodeSet<W> {
        let settings = &self.settings;
        ((step.get(self.vars.connected) & self.readable(step)) - settings.nofailover)
            .when(!settings.lacks_watchdog)
    }

    /// Promotable members that are neither too far behind nor on an old timeline.
    fn current(&self, step: &Step<'_, W>) -> NodeSet<W> {
        self.promotable(step) - step.get(self.signals.lagging) - step.get(self.vars.outdated)
    }

    /// Members to which a leader may hand over.
    pub(super) fn eligible(&self, step: &Step<'_, W>) -> NodeSet<W> {
        self.current(step) & self.voters(step)
    }

    /// Members that the synchronous mode lets race. In quorum mode the others' votes decide.
    pub(super) fn admitted(&self, step: &Step<'_, W>) -> NodeSet<W> {
        match self.settings.mode {
            Mode::Quorum => self.agents.members,
            _ => self.voters(step),
        }
    }

    /// Members that enter the race when the key is free.
    pub(super) fn racers(&self, step: &Step<'_, W>) -> NodeSet<W> {
        let racers = self.current(step) & self.admitted(step) & self.acting(step);
        if self.settings.failsafe {
            racers & step.get(self.vars.topology)
        } else {
            racers
        }
    }

    /// The members whose answers a candidate counts, which may include itself.
    pub(super) fn respondents(&self, node: Node, step: &Step<'_, W>) -> NodeSet<W> {
        let listed = step.get(self.vars.topology) | step.get(self.vars.registered);
        let queried = listed & self.peers(node) & self.voters(step);
        let answering = queried & self.agents.reach(node, step) & self.looping(step);
        let refusing = self.refusals.nodes(step).without(node);
        (answering & self.readable(step)) - self.settings.nofailover - refusing
    }

    fn is_healthiest(&self, node: Node, step: &Step<'_, W>) -> bool {
        let (respondents, priority) = (
            self.respondents(node, step),
            &self.settings.failover_priority,
        );
        let others = (respondents - step.get(self.vars.promoted)).without(node);
        let compared = match self.settings.mode {
            Mode::Off => respondents,
            _ => others,
        };
        let is_preferred = |other: Node| {
            priority[other.index()] > priority[node.index()]
                && self.db.ahead(other, NodeSet::single(node), step).is_empty()
        };
        !respondents.with(node).intersects(self.db.primaries(step))
            && self.db.ahead(node, compared, step).is_empty()
            && !others.iter().any(is_preferred)
            && self.has_votes(node, respondents, step)
            && !self.is_overtaken(node, others, step)
    }

    /// A candidate reads its own position before it asks the others. While an old primary still
    /// writes to them, each finds the other ahead.
    fn is_overtaken(&self, node: Node, others: NodeSet<W>, step: &Step<'_, W>) -> bool {
        let (settings, db) = (&self.settings, &self.db.signals);
        let writing = (step.get(db.writable) | step.get(db.stale)) & self.peers(node);
        settings.mode == Mode::Quorum
            && settings.longest_lag.is_some()
            && writing.iter().any(|primary| {
                let fed = self.db.replicas(primary, step);
                fed.contains(node) && fed.intersects(others)
            })
    }

    /// Old primaries that can tell from the store that another one has been promoted since.
    pub(super) fn superseded(&self, step: &Step<'_, W>) -> NodeSet<W> {
        (self.db.primaries(step) - step.get(self.vars.promoted)).when(self.settings.knows_timeline)
    }

    /// Members that take the key of their cluster, if it is free.
    pub(super) fn contenders(&self, step: &Step<'_, W>) -> NodeSet<W> {
        let vacant = self.agents.members - self.clusters_of(step.get(self.signals.key));
        if vacant.is_empty() {
            return vacant;
        }
        let primaries = (self.promotable(step) & self.db.primaries(step)) - self.superseded(step);
        // A running primary or a designated candidate takes the key without a race.
        let unopposed = (primaries | step.get(self.vars.candidate)) & vacant;
        let racers = (self.racers(step) & vacant) - self.clusters_of(unopposed);
        unopposed | racers.filter(|node| self.is_healthiest(node, step))
    }

    /// A member that loses a race tries again in its next loop, and follows no primary until then.
    /// Returns those that have just closed their replication connection.
    pub(super) fn update_losers(&self, step: &mut Step<'_, W>) -> NodeSet<W> {
        let trying = (self.acting(step) & self.readable(step))
            - self.clusters_of(step.get(self.signals.key));
        step.retain(self.vars.beaten, trying);
        if trying.is_empty() {
            return trying;
        }
        let losers = trying - self.contenders(step);
        step.insert_all(self.vars.beaten, losers);
        // A primary whose Patroni answers takes the key again, or keeps them in failsafe mode.
        let managed = self.db.primaries(step) & self.looping(step);
        let running = step.get(self.db.signals.primary).iter();
        let following = union_of(running, |node| self.db.followers(node, step));
        let detached = ((losers & following) - step.get(self.signals.standby))
            .filter(|node| !(managed & self.peers(node)).intersects(self.agents.reach(node, step)));
        self.db.detach(detached, step);
        detached
    }

    /// Runs the race, shutdown and promotion timers. Newly `detached` members sleep a whole loop.
    pub(super) fn update_race(&self, detached: NodeSet<W>, step: &mut Step<'_, W>) {
        let (waits, settings) = (&self.waits, &self.settings);
        let (key, standby) = (step.get(self.signals.key), step.get(self.signals.standby));
        step.retain(self.vars.candidate, self.promotable(step) - (key & standby));
        let candidates = step.get(self.vars.candidate);
        let race_delay = |node, step: &Step<'_, W>| self.race_delay(node, detached, step);
        waits
            .race
            .keep_each(self.contenders(step), &race_delay, step);
        // Leaders that make way for a candidate.
        let leaving =
            (key & step.get(self.vars.connected) & self.clusters_of(candidates)) - candidates;
        // A graceful shutdown writes a checkpoint.
        let parting = step.get(self.vars.parting);
        waits.shutdown.keep(
            (leaving - self.db.stalled(step)) | (parting & key),
            settings.shutdown,
            step,
        );
        let already_promoted = step.get(self.db.signals.primary)
            & step.get(self.vars.promoted)
            & step.get(self.signals.replaced).with(self.db.newest(step));
        let promoting = key & self.readable(step) & (self.acting(step) | candidates);
        waits.promote.keep(
            promoting - already_promoted - leaving - parting - standby,
            settings.promote,
            step,
        );
    }

    /// The time until a contender takes the key: its next loop, and the wait for silent peers.
    fn race_delay(&self, node: Node, detached: NodeSet<W>, step: &Step<'_, W>) -> Delay {
        let settings = &self.settings;
        if step.has(self.vars.candidate, node) {
            return settings.cycle;
        }
        let listed = step.get(self.vars.topology) & self.voters(step) & self.peers(node);
        let silent = self.agents.silent(node, step) | step.get(self.db.servers.process.frozen);
        let times_out =
            (listed - settings.nofailover - step.get(self.vars.parting)).intersects(silent);
        let pause = match (detached.contains(node), step.has(self.vars.beaten, node)) {
            (true, _) => settings.cycle.plus(settings.loop_wait),
            (false, true) => settings.next_loop(),
            (false, false) => settings.cycle,
        };
        pause.plus(settings.api_timeout.times(u64::from(times_out)))
    }

    pub(super) fn promote(&self, node: Node, step: &mut Step<'_, W>) {
        let (vars, peers) = (&self.vars, self.peers(node));
        if step.has(self.signals.replaced, node) {
            self.db.promote_aside(node, step);
        } else {
            self.db.promote(node, step);
        }
        self.inherit_standbys(node, step);
        for id in [vars.promoted, vars.candidate, vars.outdated] {
            step.remove_all(id, peers);
        }
        step.insert(vars.promoted, node);
        let others = peers.without(node);
        step.insert_all(vars.outdated, others.when(self.settings.check_timeline));
    }

    /// The most advanced of these members, and among equals the one with the highest priority.
    fn best(&self, among: NodeSet<W>, step: &Step<'_, W>) -> NodeSet<W> {
        let level = self.db.most_advanced(among, step);
        let priority = |node: Node| self.settings.failover_priority[node.index()];
        let highest = level.iter().map(priority).max();
        level
            .filter(|node| Some(priority(node)) == highest)
            .at_most(1)
    }

    /// The leader's PostgreSQL does not come up in time: it leaves the key to the best replica.
    pub(super) fn give_up(&self, leader: Node, step: &mut Step<'_, W>) {
        let peers = self.peers(leader);
        let successor = self.best(self.eligible(step) & peers, step);
        step.remove_all(self.vars.candidate, peers);
        step.insert_all(self.vars.candidate, successor);
        self.release(NodeSet::single(leader), step);
    }

    /// An operator asks for another leader: one of `nodes`, or any. A leader that runs decides
    /// whether to step down, and checks the lag first.
    pub(super) fn hand_over(&self, nodes: NodeSet<W>, by_force: bool, step: &mut Step<'_, W>) {
        let targets = if nodes.is_empty() {
            self.main(step)
        } else {
            nodes
        };
        let Some(member) = (targets & self.agents.members).first() else {
            return;
        };
        let peers = self.peers(member);
        let leader = step.get(self.signals.key) & step.get(self.vars.connected) & peers;
        let possible = match (leader.first(), by_force) {
            (Some(leader), true) => self.current(step) & self.agents.reach(leader, step),
            (Some(leader), false) => self.eligible(step) & self.agents.reach(leader, step),
            (None, _) => self.promotable(step).when(by_force),
        };
        let chosen = self.best((possible & peers & targets) - leader, step);
        step.remove_all(self.vars.candidate, peers);
        step.insert_all(self.vars.candidate, chosen);
        self.db.step_down(leader.when(!chosen.is_empty()), step);
    }
}
