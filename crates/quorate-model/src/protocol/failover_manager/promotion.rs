//! Changes of role: promotion, switchover and rejoining.
//!
//! `block_period` follows every recovery that a manager registers, a switchover included (O
//! `GracefulMasterTakeover`, `AttemptRecoveryRegistration`). If no `preferred` replica is the most
//! advanced, one of them first replicates from that one and then replaces it (O
//! `SuggestReplacementForPromotedReplica`). A primary on a cordoned node is switched over to a
//! streaming replica (C `setPrimaryOnSchedulableNode`).

use super::FailoverManager;
use crate::automaton::{Delay, Nanos, Node, NodeSet, Step};

impl<const W: usize> FailoverManager<W> {
    /// Completes a promotion: repoints the replicas that learn of it, and starts the block period.
    pub(super) fn promoted(&self, node: Node, step: &mut Step<'_, W>) {
        let (db, settings, promoted) = (&self.db, &self.settings, NodeSet::single(node));
        let (previous, is_ordered) = (db.newest(step), step.has(self.vars.ordered, node));
        let old = db.source(node, step).unwrap_or(previous);
        let informed = self.informed(node, step);
        let notified = if is_ordered {
            db.followers(old, step) | db.followers(previous, step) | step.get(self.vars.yielding)
        } else {
            self.notified(db.followers(old, step), informed, step)
        };
        step.put(self.vars.yielding, NodeSet::EMPTY);
        step.remove(self.vars.ordered, node);
        self.make_newest(node, informed, step);
        // repmgrd does not follow a sibling that it is ahead of.
        let refusing = db
            .diverged(step)
            .when(self.election.is_some() && !is_ordered);
        self.repoint((notified - refusing) & self.answering(node, step), step);
        // A crashed primary may have had no writes that its successor lacks.
        if old != node && db.servers.ended(step).contains(old) && !step.chance(settings.diverges) {
            db.forgive(NodeSet::single(old).when(old == previous), step);
        }
        let is_recovery = node != previous || settings.makes_writable && !is_ordered;
        if is_recovery && !informed.is_empty() {
            self.block(promoted, step);
        }
        let is_second_best = !settings.preferred.is_empty() && !settings.preferred.contains(node);
        let relays = is_second_best && !is_ordered && node != previous;
        step.put(self.vars.relay, promoted.when(relays));
    }

    /// The managers that carry out the promotion of a node or accept its result.
    fn informed(&self, node: Node, step: &Step<'_, W>) -> NodeSet<W> {
        let near = step.get(self.signals.acting) & self.db.servers.reach(node, step);
        if self.selection.is_none() || step.has(self.vars.ordered, node) {
            return near;
        }
        let searching = near.filter(|manager| {
            let working = self.answering(manager, step) & step.get(self.db.signals.primary);
            !working.contains(self.view(manager, step))
        });
        // A failover that has begun is completed even if the old primary returns.
        searching.or(near)
    }

    /// The replicas that an automatic failover points at the new primary.
    fn notified(&self, replicas: NodeSet<W>, by: NodeSet<W>, step: &Step<'_, W>) -> NodeSet<W> {
        if self.election.is_some() {
            // repmgrd reads the notification only while it misses its own upstream.
            (replicas & by).filter(|standby| !self.sees_primary(standby, step))
        } else if self.api.is_some() {
            self.with_api(replicas, step)
        } else {
            replicas & self.db.servers.reaching(by, step)
        }
    }

    /// Begins a new timeline on a node. Managers that are not `informed` keep their primary.
    pub(super) fn make_newest(&self, node: Node, informed: NodeSet<W>, step: &mut Step<'_, W>) {
        let (db, previous) = (&self.db, self.db.newest(step));
        // On the other side of a split brain, the replicas of the same branch have not diverged.
        let branch = db.source(node, step).unwrap_or(node);
        let siblings = db.followers(branch, step).when(branch != previous);
        let siblings = siblings - db.ahead(node, siblings, step);
        let managers = step.get(self.signals.acting).when(self.election.is_none());
        let views = Vec::from_iter(
            managers
                .iter()
                .map(|manager| (manager, self.view(manager, step))),
        );
        db.promote(node, step);
        db.forgive(siblings, step);
        for (manager, view) in views {
            let view = if informed.contains(manager) {
                node
            } else {
                view
            };
            self.set_view(manager, view, step);
        }
        step.remove_all(self.signals.suspecting, informed & managers);
    }

    /// Restarts the block period for a new primary; without one, ends it.
    pub(super) fn block(&self, primary: NodeSet<W>, step: &mut Step<'_, W>) {
        if let Some(period) = self.settings.block_period {
            self.waits.block_period.keep(NodeSet::EMPTY, period, step);
            self.waits.block_period.keep(primary, period, step);
        }
    }

    /// Points servers at the newest primary. They connect at once.
    pub(super) fn repoint(&self, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        let nodes = nodes & self.db.astray(step);
        self.start_replicas(nodes, step);
        self.db.follow(nodes, step);
    }

    fn cordoned_servers(&self, step: &Step<'_, W>) -> NodeSet<W> {
        (step.get(self.vars.cordoned) | self.cordoned.value(step)) & self.db.servers.members
    }

    /// The replicas to which a drain or a preference moves the primary once they stream.
    fn successors(&self, step: &Step<'_, W>) -> NodeSet<W> {
        let (db, settings, primary) = (&self.db, &self.settings, self.db.newest(step));
        let (cordoned, relays) = (
            self.cordoned_servers(step),
            step.has(self.vars.relay, primary),
        );
        if !relays && !cordoned.contains(primary) {
            return NodeSet::EMPTY;
        }
        let managers = step.get(self.signals.acting) & db.servers.reach(primary, step);
        let is_managed = !managers.is_empty() || !self.managers.is_given();
        let successors = db.followers(primary, step) & self.answering(primary, step);
        let successors =
            successors - cordoned - settings.never_promoted - step.get(db.signals.broken);
        let successors = if relays {
            successors & settings.preferred
        } else {
            successors
        };
        successors.when(is_managed && step.has(db.signals.primary, primary))
    }

    /// Schedules the switchover that a drain or a preference asks for.
    pub(super) fn update_handover(&self, step: &mut Step<'_, W>) {
        let (db, primary) = (&self.db, NodeSet::single(self.db.newest(step)));
        let promoting = self.waits.promote.nodes(step);
        let leaving = step.get(self.vars.yielding).when(!promoting.is_empty());
        let busy = primary & step.get(db.signals.primary) | promoting | leaving;
        step.put(self.signals.drained, self.cordoned_servers(step) - busy);
        let successors = self.successors(step).when(promoting.is_empty());
        step.retain(self.vars.relay, primary.when(!successors.is_empty()));
        // In an event of its own, so that the log is seen to reach a replica that has just caught up.
        let is_ready = successors.intersects(step.get(db.signals.streaming));
        self.waits
            .handover
            .keep(primary.when(is_ready), Delay::Fixed(Nanos::ZERO), step);
    }

    pub(super) fn hand_over(&self, step: &mut Step<'_, W>) {
        self.switch_over(self.successors(step), step);
    }

    /// Schedules the rejoin of old primaries, and of replicas that have missed a failover.
    pub(super) fn update_strays(&self, step: &mut Step<'_, W>) {
        let (db, settings, primary) = (&self.db, &self.settings, self.db.newest(step));
        let (astray, live) = (db.astray(step), self.live(step));
        let mut rejoining = NodeSet::EMPTY;
        if astray.intersects(live) && step.has(db.signals.primary, primary) {
            rejoining = self.degraded_followers(step);
            if settings.auto_rejoin {
                let aware = step.get(self.signals.acting) - step.get(self.vars.unaware);
                let managers = aware & db.servers.reach(primary, step);
                rejoining |= self
                    .sharing_api(primary, step)
                    .unwrap_or_else(|| db.servers.reaching(managers, step));
            }
        }
        self.waits.rejoin.keep(
            rejoining & astray & live,
            Delay::phase(settings.interval),
            step,
        );
        let stuck = step.get(db.signals.broken)
            | step.get(self.signals.disconnected)
            | step.get(self.signals.exited);
        step.put(
            self.signals.astray,
            (astray | stuck) & (live | step.get(self.signals.fenced)),
        );
    }

    /// An operator promotes the most advanced node of `among`.
    pub(super) fn promote_by_hand(&self, among: NodeSet<W>, step: &mut Step<'_, W>) {
        let (db, primary) = (&self.db, self.db.newest(step));
        if (among & step.get(db.signals.primary)).contains(primary) {
            return;
        }
        let fenced = step.get(self.signals.fenced) & db.servers.live(step);
        let eligible = among & (step.get(db.signals.readable) | fenced);
        let best = db.most_advanced(eligible, step);
        // Among equals the primary stays where it is, which spares the others a rejoin.
        let best = if best.contains(primary) {
            NodeSet::single(primary)
        } else {
            best.at_most(1)
        };
        if best.is_empty() {
            return;
        }
        db.demote(best & fenced, step);
        step.remove_all(self.signals.fenced, best);
        step.put(self.vars.ordered, best);
        self.waits.promote.keep(best, self.settings.promote, step);
    }

    pub(super) fn switch_over(&self, to: NodeSet<W>, step: &mut Step<'_, W>) {
        let primary = self.db.newest(step);
        let successors = self.db.replicas(primary, step) & to;
        if !successors.is_empty() {
            let preferred = successors & self.settings.preferred;
            self.promote_by_hand(preferred.or(successors), step);
            self.db.step_down(NodeSet::single(primary), step);
            step.insert(self.vars.yielding, primary);
        }
    }

    pub(super) fn rejoin(&self, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        let (db, primary) = (&self.db, self.db.newest(step));
        if !step.has(db.signals.primary, primary) {
            return;
        }
        let nodes = nodes & db.servers.answering(primary, step);
        step.remove_all(self.signals.fenced, nodes);
        self.repoint(nodes, step);
        self.start_replicas(nodes, step);
        self.start_daemons(nodes, step);
        self.update_streams(step);
        for broken in nodes & step.get(db.signals.broken) {
            db.reinitialize(NodeSet::single(broken), step);
        }
    }
}
