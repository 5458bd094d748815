//! Following a leader, missing it, and electing another.
//!
//! A member whose elections could change nothing is *parked*: its election timer stays unarmed
//! until it could win or disturb another member.

use super::Raft;
use super::settings::System;
use crate::automaton::{Delay, Nanos, Node, NodeSet, Step};
use crate::world::sets::union_of;
use crate::world::step::StepExt;

impl<const W: usize> Raft<W> {
    /// Handles the processes that have ended or started. Returns whether any has started.
    pub(super) fn follow_processes(&self, step: &mut Step<'_, W>) -> bool {
        let (before, now) = (step.get(self.vars.live), self.working(step));
        let frozen = step.get(self.process.frozen) | step.get(self.world.frozen);
        // A frozen leader keeps its memory, so it resumes as a leader when it thaws.
        let hung_before = step.get(self.vars.hung_leaders);
        let hung_leaders = (step.get(self.signals.leader) - step.get(self.vars.syncing)) & frozen;
        step.put_private(self.vars.hung_leaders, hung_before & frozen | hung_leaders);
        if before == now {
            return false;
        }
        step.put_private(self.vars.live, now);
        let stopped = (before - now) & step.get(self.process.stopped);
        let mut successors = NodeSet::<W>::EMPTY;
        if self.settings.hands_over {
            for leader in stopped & step.get(self.signals.committing) {
                let followers = step.get(self.vars.followers.at(leader)) & now;
                let successor =
                    ((followers & self.voters_of(leader, step)) - self.stalled(step)).first();
                successors |= successor.map_or(NodeSet::EMPTY, NodeSet::single);
                // Followers accept the successor although they have just heard the leader.
                followers.iter().for_each(|node| self.forget(node, step));
            }
        }
        if let Some(autopilot) = &self.autopilot {
            self.leave(autopilot, stopped, step);
        }
        for node in before - now {
            self.reset(node, step);
        }
        let electors = self.electors(step);
        for node in (now - before) & electors {
            if hung_before.contains(node) {
                step.insert(self.signals.leader, node);
            } else {
                self.arm_first_timeout(node, step);
            }
        }
        for node in successors {
            self.campaign(node, step);
        }
        !(now - before).is_empty()
    }

    pub(super) fn arm_first_timeout(&self, node: Node, step: &mut Step<'_, W>) {
        let first = match self.voters_of(node, step).len() {
            1 => self.timing.after_start_alone,
            _ => self.timing.after_start,
        };
        let timer = self.timers.election.at(node);
        step.arm(timer, first.plus(self.timing.startup));
    }

    /// The servers that consider themselves voters, including those that a forced new cluster
    /// has left behind (`abandoned`).
    fn electors(&self, step: &Step<'_, W>) -> NodeSet<W> {
        step.get(self.signals.voter) | step.get(self.vars.abandoned)
    }

    /// Clears a node's volatile state.
    pub(super) fn reset(&self, node: Node, step: &mut Step<'_, W>) {
        self.step_down(node, step);
        self.forget(node, step);
        step.cancel(self.timers.election.at(node));
    }

    /// Makes a node forget its leader, before it gets a new timeout.
    fn forget(&self, node: Node, step: &mut Step<'_, W>) {
        step.set_node(self.vars.known_leader.at(node), None);
        step.set_node(self.vars.slot.at(node), None);
        step.remove_private(self.vars.awaiting, node);
        step.remove_private(self.vars.parked, node);
    }

    /// Ends a node's role as leader or candidate.
    fn step_down(&self, node: Node, step: &mut Step<'_, W>) {
        let timers = &self.timers;
        if step.has(self.signals.leader, node) {
            for row in [timers.check_quorum, timers.overruled, timers.takeover] {
                step.cancel(row.at(node));
            }
            step.remove(self.signals.leader, node);
            step.remove_private(self.vars.syncing, node);
            step.put_private(self.vars.followers.at(node), NodeSet::EMPTY);
        }
        if step.has(self.signals.candidate, node) {
            step.cancel(timers.request.at(node));
            step.cancel(timers.answer.at(node));
            step.remove(self.signals.candidate, node);
        }
    }

    /// Raises the term of `node` to that of `other`. Returns whether it was lower.
    fn adopt_term(&self, node: Node, other: Node, step: &mut Step<'_, W>) -> bool {
        let is_higher = self.vars.terms.follow(node, other, step);
        if is_higher {
            step.set_node(self.vars.vote.at(node), None);
        }
        is_higher
    }

    pub(super) fn follow_leaders(&self, step: &mut Step<'_, W>) {
        for leader in step.get(self.signals.leader) {
            // A leader with a higher term may just have deposed it.
            if step.has(self.signals.leader, leader) {
                self.lead(leader, step);
            }
        }
        step.put_private(self.vars.in_election, NodeSet::EMPTY);
        self.publish(step);
    }

    /// A leader is heard by those that it reaches, or learns from them that it is deposed.
    fn lead(&self, leader: Node, step: &mut Step<'_, W>) {
        if self.is_outpaced(leader, step) {
            return self.resign(leader, step);
        }
        let (timers, peers) = (&self.timers, self.peers(leader, step));
        let (newer, same) = self.vars.terms.against(leader, peers, step);
        let next_heartbeat = Delay::phase(self.timing.heartbeat);
        let overruled = timers.overruled.at(leader);
        step.arm_while(overruled, !newer.is_empty(), next_heartbeat);
        let before = step.get(self.vars.followers.at(leader));
        // Peers in a higher term, and rival leaders in this term, do not follow.
        let now = peers - newer - (same & step.get(self.signals.leader));
        step.put_private(self.vars.followers.at(leader), now);
        // A follower that took part in an election has to accept the leader again.
        let joining = now - (before - step.get(self.vars.in_election));
        for node in joining | self.listeners(leader, step) {
            self.adopt_term(node, leader, step);
            self.reset(node, step);
            step.set_node(self.vars.known_leader.at(node), Some(leader));
        }
        if self.has_quorum(leader, now, step) {
            // What is committed from now on is newer than the log of those that have gone, also
            // if they went while there was no majority.
            if !(before - now).is_empty() || !self.has_quorum(leader, before, step) {
                self.vars.logs.renew(now.with(leader), self.servers, step);
            } else {
                self.vars.logs.copy(leader, now, step);
            }
            step.put(self.vars.level, now.with(leader));
            step.cancel(timers.check_quorum.at(leader));
        } else if self.hears_quorum(leader, step) {
            step.cancel(timers.check_quorum.at(leader));
        } else if self.settings.check_quorum && !step.is_armed(timers.check_quorum.at(leader)) {
            step.arm(timers.check_quorum.at(leader), self.timing.resign);
        }
    }

    /// Leaders and those that hear them.
    fn led(&self, step: &Step<'_, W>) -> NodeSet<W> {
        let leaders = step.get(self.signals.leader).iter();
        union_of(leaders, |leader| {
            self.group_of(leader, step) | self.listeners(leader, step)
        })
    }

    /// Voters that hear no leader begin to wait.
    pub(super) fn follow_silence(&self, has_started: bool, step: &mut Step<'_, W>) {
        let led = self.led(step);
        let parked = step.get(self.vars.parked);
        if !parked.is_empty() {
            let startup = if has_started {
                self.timing.startup
            } else {
                Nanos::ZERO
            };
            for node in self.effective_candidates(parked, led, step) {
                step.remove_private(self.vars.parked, node);
                let timer = self.timers.election.at(node);
                step.arm(timer, self.timing.rest_of_wait.plus(startup));
            }
        }
        // Followers that lose one leader together share a heartbeat timer.
        let mut batch = None;
        for node in (step.get(self.vars.live) & self.electors(step)) - led - parked {
            let timer = self.timers.election.at(node);
            if step.is_armed(timer) {
                continue;
            }
            let Some(leader) = step.node(self.vars.known_leader.at(node)) else {
                step.arm(timer, self.timing.wait);
                continue;
            };
            if let Some(wait) = self.after_close(leader, node, step) {
                self.forget(node, step);
                step.arm(timer, wait);
            } else if !step.has(self.vars.awaiting, node) {
                let slot = match batch {
                    Some((lost, slot)) if lost == leader => slot,
                    _ => self.begin_silence(leader, step),
                };
                batch = Some((leader, slot));
                step.insert_private(self.vars.awaiting, node);
                step.set_node(self.vars.slot.at(node), Some(slot));
            }
        }
    }

    /// Arms a timer that no follower of an earlier loss is waiting for, and returns its slot.
    fn begin_silence(&self, leader: Node, step: &mut Step<'_, W>) -> Node {
        let awaiting = step.get(self.vars.awaiting).iter();
        let taken = awaiting.filter_map(|node| step.node(self.vars.slot.at(node)));
        let free = self.servers - taken.collect();
        let slot = if free.contains(leader) {
            leader
        } else {
            free.first().unwrap_or(leader)
        };
        step.arm(self.timers.heartbeat.at(slot), self.timing.silence);
        slot
    }

    /// The timeout of a follower whose connection to the leader has been closed, if it notices that.
    fn after_close(&self, leader: Node, follower: Node, step: &Step<'_, W>) -> Option<Delay> {
        if !self.settings.notices_close || !step.has(self.world.reach.at(follower), leader) {
            return None;
        }
        if step.has(self.process.stopped, leader) {
            return Some(self.timing.after_stop);
        }
        let answers =
            step.has(self.world.running, leader) && !step.has(self.process.frozen, leader);
        answers.then_some(self.timing.after_crash)
    }

    /// The followers that wait for this slot have missed their leader.
    pub(super) fn miss_leader(&self, slot: Node, step: &mut Step<'_, W>) {
        for node in step.get(self.vars.awaiting) {
            if step.node(self.vars.slot.at(node)) == Some(slot) {
                let leader = step.node(self.vars.known_leader.at(node));
                self.forget(node, step);
                if self.settings.has_own_timer {
                    step.set_node(self.vars.known_leader.at(node), leader);
                }
                step.arm(self.timers.election.at(node), self.timing.after_silence);
            }
        }
    }

    /// The peers that would vote for a node, except for `deaf` ones.
    fn supporters(&self, node: Node, deaf: NodeSet<W>, step: &Step<'_, W>) -> NodeSet<W> {
        let peers = self.peers(node, step) - deaf - self.stalled(step);
        let (with_newer_log, _) = self.vars.logs.against(node, peers, step);
        peers - with_newer_log
    }

    pub(super) fn can_win(&self, node: Node, deaf: NodeSet<W>, step: &Step<'_, W>) -> bool {
        self.has_quorum(node, self.peers(node, step) - deaf, step)
            && self.has_quorum(node, self.supporters(node, deaf, step), step)
    }

    /// The `nodes` whose next election could succeed or disturb another member.
    fn effective_candidates(
        &self,
        nodes: NodeSet<W>,
        led: NodeSet<W>,
        step: &Step<'_, W>,
    ) -> NodeSet<W> {
        let nodes = nodes - self.abstaining(nodes, step);
        // The members that would ignore a request for their vote.
        let deaf = if self.settings.is_sticky {
            led
        } else {
            step.get(self.signals.leader).when(self.settings.pre_vote)
        };
        let winners = nodes.filter(|node| self.can_win(node, deaf, step));
        if self.settings.pre_vote || winners == nodes {
            return winners;
        }
        // A higher term also deposes leaders and delays the elections of others.
        let electorate = |node| (self.peers(node, step) & self.voters_of(node, step)) - deaf;
        let near = union_of(nodes, electorate);
        let disturbed = near.filter(|node| led.contains(node) || self.can_win(node, deaf, step));
        winners | nodes.filter(|node| electorate(node).intersects(disturbed))
    }

    /// Whether a member ignores a candidate because it believes in another leader.
    fn ignores(&self, member: Node, candidate: Node, step: &Step<'_, W>) -> bool {
        let believed = step.node(self.vars.known_leader.at(member));
        self.settings.is_sticky
            && (step.has(self.signals.leader, member)
                || believed.is_some_and(|leader| leader != candidate))
    }

    /// The election timeout of a node has expired.
    pub(super) fn time_out(&self, node: Node, step: &mut Step<'_, W>) {
        self.forget(node, step);
        let alone = NodeSet::single(node);
        if self
            .effective_candidates(alone, self.led(step), step)
            .is_empty()
        {
            self.step_down(node, step);
            step.insert_private(self.vars.parked, node);
            // Without pre-vote, each futile election raises the term. One jump stands for all.
            if !self.settings.pre_vote && self.abstaining(alone, step).is_empty() {
                self.vars.terms.renew(alone, self.servers, step);
                step.set_node(self.vars.vote.at(node), Some(node));
                step.insert_private(self.vars.inflated, node);
                step.insert(self.signals.candidate, node);
            }
            return;
        }
        if self.settings.pre_vote {
            let supporters = self.supporters(node, step.get(self.signals.leader), step);
            let granted = supporters.filter(|peer| !self.ignores(peer, node, step));
            if !self.has_quorum(node, granted, step) {
                return step.arm(self.timers.election.at(node), self.timing.wait);
            }
        }
        self.campaign(node, step);
    }

    /// A node requests votes in a new term.
    fn campaign(&self, node: Node, step: &mut Step<'_, W>) {
        step.insert_private(self.vars.in_election, node);
        self.vars.terms.advance(node, self.servers, step);
        // Unreachable members kept raising their terms while parked, so they stay ahead.
        let ahead = step.get(self.vars.inflated) - self.peers(node, step).with(node);
        step.put_private(self.vars.inflated, ahead);
        if !ahead.is_empty() {
            self.vars.terms.renew(ahead, self.servers, step);
        }
        step.set_node(self.vars.vote.at(node), Some(node));
        step.insert(self.signals.candidate, node);
        step.arm(self.timers.election.at(node), self.timing.retry);
        step.cancel(self.timers.answer.at(node));
        step.arm(self.timers.request.at(node), self.vote_delay(node, step));
    }

    /// The requests of a candidate arrive.
    pub(super) fn deliver_requests(&self, node: Node, step: &mut Step<'_, W>) {
        let (terms, logs) = (self.vars.terms, self.vars.logs);
        for peer in (self.peers(node, step) & self.voters_of(node, step)) - self.stalled(step) {
            if self.ignores(peer, node, step) || terms.is_newer(peer, node, step) {
                continue;
            }
            let timer = self.timers.election.at(peer);
            let mut restarts_wait = false;
            if self.adopt_term(peer, node, step) {
                // becomeFollower of etcd resets the timer, even if the vote is then refused.
                restarts_wait = self.settings.system == System::Etcd
                    || !step.is_armed(timer)
                    || step.node(self.vars.known_leader.at(peer)).is_some();
                self.step_down(peer, step);
            }
            if step.node(self.vars.vote.at(peer)).is_none() && !logs.is_newer(peer, node, step) {
                step.set_node(self.vars.vote.at(peer), Some(node));
                restarts_wait = true;
            }
            if restarts_wait {
                step.insert_private(self.vars.in_election, peer);
                self.forget(peer, step);
                step.arm(timer, self.timing.wait);
            }
        }
        step.arm(self.timers.answer.at(node), self.vote_delay(node, step));
    }

    /// The answers have arrived: a majority makes a leader.
    pub(super) fn count_votes(&self, node: Node, step: &mut Step<'_, W>) {
        let peers = self.peers(node, step);
        let (newer, same) = self.vars.terms.against(node, peers, step);
        let votes = same.filter(|peer| step.node(self.vars.vote.at(peer)) == Some(node));
        if !self.has_quorum(node, votes, step) {
            // A refusal carries the higher term.
            if let Some(ahead) = self.vars.terms.newest(newer, step).first() {
                self.adopt_term(node, ahead, step);
                self.step_down(node, step);
            }
            return;
        }
        self.reset(node, step);
        step.insert(self.signals.leader, node);
        // The first entry of a new term is newer than any other.
        let alone = NodeSet::single(node);
        self.vars.logs.renew(alone, self.servers, step);
        if self.timing.takeover != Some(Nanos::ZERO) {
            step.insert_private(self.vars.syncing, node);
            if let Some(time) = self.timing.takeover {
                step.arm(self.timers.takeover.at(node), Delay::Fixed(time));
            }
        }
    }

    /// A leader steps down, because it has no majority or has learnt of a higher term.
    pub(super) fn resign(&self, leader: Node, step: &mut Step<'_, W>) {
        let newest = self.vars.terms.newest(self.peers(leader, step), step);
        if let Some(other) = newest.first() {
            self.adopt_term(leader, other, step);
        }
        self.step_down(leader, step);
        step.arm(self.timers.election.at(leader), self.timing.wait);
    }
}
