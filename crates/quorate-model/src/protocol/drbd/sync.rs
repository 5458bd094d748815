//! Data generations: replication of writes, resynchronisation and split brain.

use super::Drbd;
use super::settings::{NoPrimary, OnePrimary, Protocol, Quorum};
use crate::automaton::{Delay, Mark, Nanos, Node, NodeSet, Step};
use crate::world::step::StepExt;

impl<const W: usize> Drbd<W> {
    /// Applies the current writes to the primaries and their connected peers, and to no other disk.
    pub(super) fn write(&self, step: &mut Step<'_, W>) {
        for primary in step.get(self.signals.writable) {
            let fresh = self.answering(primary, step).with(primary) & self.disks(step);
            // A sync target keeps its generation until the end (DS drbd_uuid_received_new_current).
            for node in fresh - step.get(self.vars.inconsistent) {
                let missing = self.data - fresh;
                for peer in missing - step.get(self.vars.behind.at(node)) {
                    self.diverge(node, peer, step);
                }
                step.insert_all_private(self.vars.behind.at(node), missing);
            }
            let newest = step.get(self.vars.newest);
            if newest.is_empty() || newest.intersects(fresh) {
                step.put_private(self.vars.newest, fresh - step.get(self.vars.inconsistent));
            }
            self.ban_absent_peers(primary, step);
        }
    }

    /// From now on a node has changes that a peer lacks.
    fn diverge(&self, node: Node, peer: Node, step: &mut Step<'_, W>) {
        let pair = self.pair(node, peer);
        step.set_count(self.pairs.steps_apart.nth(pair), 0);
        self.wait_for_next(pair, step);
    }

    fn wait_for_next(&self, pair: usize, step: &mut Step<'_, W>) {
        let now = step.count(self.pairs.steps_apart.nth(pair));
        if let Some(length) = self.settings.change_steps.length(now) {
            step.arm(self.pairs.apart.nth(pair), Delay::Fixed(length));
        }
    }

    /// Advances the amount of changed data by one step.
    pub(super) fn drift(&self, pair: usize, step: &mut Step<'_, W>) {
        let now = step.count(self.pairs.steps_apart.nth(pair)) + 1;
        step.set_count(self.pairs.steps_apart.nth(pair), now);
        self.wait_for_next(pair, step);
    }

    /// A peer has all changes of a node.
    fn mark_in_sync(&self, node: Node, peer: Node, step: &mut Step<'_, W>) {
        step.remove_private(self.vars.behind.at(node), peer);
        let pair = self.pair(node, peer);
        step.cancel(self.pairs.apart.nth(pair));
        step.set_count(self.pairs.steps_apart.nth(pair), 0);
    }

    /// A primary has crashed: under protocol A its last writes are nowhere else.
    pub(super) fn crashed(&self, node: Node, step: &mut Step<'_, W>) {
        let newest = step.get(self.vars.newest);
        if self.settings.protocol == Protocol::A && newest.contains(node) {
            step.put_private(self.vars.newest, NodeSet::single(node));
        }
    }

    /// Connects two nodes, unless the handshake finds an unresolved split brain.
    pub(super) fn connect(&self, a: Node, b: Node, step: &mut Step<'_, W>) {
        let disks = self.disks(step);
        if disks.contains(a) && disks.contains(b) && !self.handshake(a, b, step) {
            for (node, peer) in [(a, b), (b, a)] {
                step.insert_private(self.vars.refused.at(node), peer);
            }
            return;
        }
        for (node, peer) in [(a, b), (b, a)] {
            step.insert_private(self.vars.linked.at(node), peer);
            step.remove_private(self.vars.known_outdated.at(node), peer);
            step.remove_private(self.vars.quorumless.at(node), peer);
        }
        let hot = step.get(self.vars.hot).without(a).without(b);
        step.put_private(self.vars.hot, hot);
        if hot.is_empty() {
            step.put_private(self.vars.survivors, NodeSet::EMPTY);
        }
    }

    /// Decides the direction of the resync. Returns false for an unresolved split brain.
    fn handshake(&self, a: Node, b: Node, step: &mut Step<'_, W>) -> bool {
        let inconsistent = step.get(self.vars.inconsistent);
        let has_source = |node: Node| step.node(self.vars.source.at(node)).is_some();
        match (inconsistent.contains(a), inconsistent.contains(b)) {
            (true, true) => return true,
            // A target is resynchronised over one connection at a time.
            (true, false) if has_source(a) => return true,
            (false, true) if has_source(b) => return true,
            // An older generation is no source; `follow_outdated` outdates it.
            (true, false) if self.is_newer(a, b, step) => return true,
            (false, true) if self.is_newer(b, a, step) => return true,
            (true, false) => return self.start_resync(a, b, step),
            (false, true) => return self.start_resync(b, a, step),
            (false, false) => {}
        }
        let ahead = |node: Node, peer: Node| step.has(self.vars.behind.at(node), peer);
        match (ahead(a, b), ahead(b, a)) {
            (true, true) => match self.loser(a, b, step) {
                Some(loser) if loser == a => self.discard_changes(a, b, step),
                Some(_) => self.discard_changes(b, a, step),
                None => false,
            },
            (true, false) => self.start_resync(b, a, step),
            (false, true) => self.start_resync(a, b, step),
            (false, false) => self.replay_activity_log(a, b, step),
        }
    }

    /// The activity log of a crashed primary is copied from it, or, with protocol C, from an
    /// UpToDate peer that has been running ever since (DS drbd_uuid_compare).
    fn replay_activity_log(&self, a: Node, b: Node, step: &mut Step<'_, W>) -> bool {
        let hot = step.get(self.vars.hot);
        let (crashed, peer) = match (hot.contains(a), hot.contains(b)) {
            (true, false) => (a, b),
            (false, true) => (b, a),
            _ => return true,
        };
        let survived = step.get(self.vars.survivors) & self.up_to_date(step);
        if self.settings.protocol == Protocol::C && survived.contains(peer) {
            self.start_resync(crashed, peer, step)
        } else {
            self.start_resync(peer, crashed, step)
        }
    }

    /// Makes `target` a sync target of `source`. Returns true, as a successful handshake.
    pub(super) fn start_resync(&self, target: Node, source: Node, step: &mut Step<'_, W>) -> bool {
        step.insert_private(self.vars.inconsistent, target);
        self.copy(target, source, step);
        true
    }

    pub(super) fn cancel_resync(&self, target: Node, step: &mut Step<'_, W>) {
        step.cancel(self.timers.sync.at(target));
        step.set_node(self.vars.source.at(target), None);
    }

    /// A node throws its own changes away.
    fn discard_changes(&self, loser: Node, winner: Node, step: &mut Step<'_, W>) -> bool {
        for peer in step.get(self.vars.behind.at(loser)) {
            self.mark_in_sync(loser, peer, step);
        }
        step.insert(self.signals.discarding, loser);
        step.remove_private(self.vars.yielding, loser);
        step.remove_private(self.vars.newest, loser);
        self.reconnect(loser, step);
        self.start_resync(loser, winner, step)
    }

    /// Whose changes are thrown away after a split brain.
    fn loser(&self, a: Node, b: Node, step: &Step<'_, W>) -> Option<Node> {
        let yields = |node: Node| step.has(self.vars.yielding, node);
        match (yields(a), yields(b)) {
            (true, false) => return Some(a),
            (false, true) => return Some(b),
            _ => {}
        }
        // The side without quorum gives way (DS drbd_sync_handshake).
        let quorate = |node: Node| self.has_quorum(node, step);
        if self.settings.quorum != Quorum::Off && quorate(a) != quorate(b) {
            return Some(if quorate(a) { b } else { a });
        }
        let primary = |node: Node| step.has(self.signals.primary, node);
        match (primary(a), primary(b)) {
            (true, true) => None,
            (false, false) => self.loser_without_primary(a, b, step),
            (first, _) => {
                let secondary = if first { b } else { a };
                match self.settings.one_primary {
                    OnePrimary::Disconnect => None,
                    OnePrimary::DiscardSecondary => Some(secondary),
                    OnePrimary::Consensus => self
                        .loser_without_primary(a, b, step)
                        .filter(|node| *node == secondary),
                }
            }
        }
    }

    /// The verdict of after-sb-0pri.
    fn loser_without_primary(&self, a: Node, b: Node, step: &Step<'_, W>) -> Option<Node> {
        let young = |node: Node| step.has(self.vars.youngest, node);
        let younger = match (young(a), young(b)) {
            (true, _) => Some(a),
            (_, true) => Some(b),
            _ => None,
        };
        let changed =
            |of: Node, with: Node| step.count(self.pairs.steps_apart.nth(self.pair(of, with)));
        match self.settings.no_primary {
            // Both sides have changes, or there would be nothing to decide.
            NoPrimary::Disconnect | NoPrimary::DiscardZero => None,
            NoPrimary::DiscardYounger => younger,
            NoPrimary::DiscardOlder => younger.map(|node| if node == a { b } else { a }),
            NoPrimary::DiscardLeast => match changed(a, b).cmp(&changed(b, a)) {
                std::cmp::Ordering::Less => Some(a),
                std::cmp::Ordering::Greater => Some(b),
                std::cmp::Ordering::Equal => None,
            },
        }
    }

    /// Starts the copying of what the target lacks.
    fn copy(&self, target: Node, source: Node, step: &mut Step<'_, W>) {
        let lacks = step.has(self.vars.behind.at(source), target);
        let steps = step.count(self.pairs.steps_apart.nth(self.pair(source, target)));
        let mut time = if lacks {
            self.settings.change_steps.resync(steps)
        } else {
            Nanos::ZERO
        };
        let hot = step.get(self.vars.hot);
        if hot.contains(target) || hot.contains(source) {
            time = time + self.settings.activity_log;
        }
        step.set_node(self.vars.source.at(target), Some(source));
        step.arm(self.timers.sync.at(target), Delay::Fixed(time));
    }

    /// Targets that have lost their source look for another one.
    pub(super) fn follow_syncs(&self, step: &mut Step<'_, W>) {
        let current = self.up_to_date(step);
        let targets = step.get(self.vars.inconsistent) & self.up(step);
        for target in targets {
            let sources = (self.answering(target, step) & current)
                .filter(|source| !self.is_newer(target, source, step));
            if step.node(self.vars.source.at(target)).is_none()
                && let Some(source) = sources.first()
            {
                self.copy(target, source, step);
            }
        }
        let copies = |node: Node| step.node(self.vars.source.at(node)).is_some();
        step.put(self.signals.syncing, targets.filter(copies));
    }

    /// A target has everything that its source has.
    pub(super) fn synced(&self, target: Node, step: &mut Step<'_, W>) {
        let Some(source) = step.node(self.vars.source.at(target)) else {
            return;
        };
        step.set_node(self.vars.source.at(target), None);
        let whole = self.disks(step) - step.get(self.vars.inconsistent);
        if !(self.answering(target, step) & whole).contains(source) {
            return;
        }
        step.remove_private(self.vars.inconsistent, target);
        let outdated = step.has(self.signals.outdated, source);
        step.assign(self.signals.outdated, target, outdated);
        step.remove(self.signals.discarding, target);
        for node in self.data.without(target) {
            // The target now has the other nodes' changes that the source has.
            if node == source || !step.has(self.vars.behind.at(node), source) {
                self.mark_in_sync(node, target, step);
            }
            if !step.has(self.vars.behind.at(source), node) {
                self.mark_in_sync(target, node, step);
            } else if !step.has(self.vars.behind.at(target), node) {
                step.insert_private(self.vars.behind.at(target), node);
                let steps = step.count(self.pairs.steps_apart.nth(self.pair(source, node)));
                step.set_count(self.pairs.steps_apart.nth(self.pair(target, node)), steps);
                self.wait_for_next(self.pair(target, node), step);
            }
        }
        step.assign_private(self.vars.newest, target, step.has(self.vars.newest, source));
        self.pass_on(target, step);
    }

    /// Peers that connected while a node was Inconsistent catch up with its new generation.
    fn pass_on(&self, source: Node, step: &mut Step<'_, W>) {
        let consistent = self.disks(step) - step.get(self.vars.inconsistent);
        for peer in self.answering(source, step) & consistent {
            if self.is_newer(source, peer, step) && !step.has(self.signals.outdated, peer) {
                self.start_resync(peer, source, step);
            }
        }
    }

    /// An operator discards one side of a split brain.
    pub(super) fn discard(&self, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        let losers = if nodes.is_empty() {
            self.default_losers(step)
        } else {
            step.get(self.signals.split) & nodes
        };
        for loser in losers {
            // The latest command wins.
            let others = step.get(self.vars.refused.at(loser)) - losers;
            let yielding = step.get(self.vars.yielding) - others;
            step.put_private(self.vars.yielding, yielding.with(loser));
            self.reconnect(loser, step);
        }
    }

    /// The secondaries that disagree with the primary, or else with the most recent one. Of two
    /// sides that both discard their data, neither would give way.
    fn default_losers(&self, step: &Step<'_, W>) -> NodeSet<W> {
        let (split, primary) = (step.get(self.signals.split), step.get(self.signals.primary));
        let preferred = [primary, step.get(self.vars.youngest), self.up(step), split];
        let winner = preferred.iter().find_map(|nodes| (*nodes & split).first());
        winner.map_or(NodeSet::EMPTY, |node| {
            step.get(self.vars.refused.at(node)) - primary
        })
    }

    /// A StandAlone node and its peers try to connect again.
    fn reconnect(&self, node: Node, step: &mut Step<'_, W>) {
        for peer in step.get(self.vars.refused.at(node)) {
            step.remove_private(self.vars.refused.at(peer), node);
        }
        step.put_private(self.vars.refused.at(node), NodeSet::EMPTY);
    }

    /// The node to force while none is up to date. An operator waits for the newest data.
    pub(super) fn last_resort(&self, step: &Step<'_, W>) -> NodeSet<W> {
        let newest = step.get(self.vars.newest);
        let present = self.up(step) & self.disks(step);
        let candidates = if newest.is_empty() {
            present
        } else {
            present & newest
        };
        let node = candidates.first().map_or(NodeSet::EMPTY, NodeSet::single);
        node.when(self.up_to_date(step).is_empty())
    }

    /// An operator declares the data of these nodes up to date.
    pub(super) fn force(&self, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        for node in nodes {
            self.cancel_resync(node, step);
            step.remove(self.signals.outdated, node);
            step.remove_private(self.vars.inconsistent, node);
            step.remove_private(self.vars.waiting, node);
            let linked = step.get(self.vars.linked.at(node));
            // Its data becomes the newest generation among the connected nodes.
            for peer in linked & self.disks(step) & step.get(self.vars.inconsistent) {
                self.mark_in_sync(peer, node, step);
            }
            // Without quorum, it declares the missing peers outdated (DS drbd_set_role).
            if !self.has_quorum(node, step) {
                self.record_outdated(node, self.data - linked.with(node), step);
            }
        }
    }

    /// A disk fails, or a new one is there, which is filled completely.
    pub(super) fn disk_event(&self, node: Node, step: &mut Step<'_, W>) {
        let (Some(timers), Some((life, replacement))) = (self.disk, &self.settings.disk) else {
            return;
        };
        let failed = step.get(self.vars.failed);
        if failed.contains(node) {
            step.put_private(self.vars.failed, failed.without(node));
            step.insert_private(self.vars.inconsistent, node);
            for peer in self.data.without(node) {
                step.insert_private(self.vars.behind.at(peer), node);
                step.cancel(self.pairs.apart.nth(self.pair(peer, node)));
                step.set_count(
                    self.pairs.steps_apart.nth(self.pair(peer, node)),
                    self.settings.change_steps.last(),
                );
            }
            step.mark(Mark::Return);
            return step.arm(timers.at(node), life.next);
        }
        step.put_private(self.vars.failed, failed.with(node));
        step.remove_private(self.vars.newest, node);
        self.cancel_resync(node, step);
        for peer in step.get(self.vars.behind.at(node)) {
            self.mark_in_sync(node, peer, step);
        }
        step.mark(Mark::Fault);
        step.arm(timers.at(node), *replacement);
    }
}
