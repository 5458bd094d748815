//! totemsrp: the membership protocol, which forms rings.
//!
//! * **operational**: the token goes round. A member that is silent (crashed, killed, frozen, cut
//!   off) takes it along; all members of the ring miss it together, `token` after each
//!   has seen it last, and an idle ring holds it for up to `hold`
//!   (`timer_function_orf_token_timeout`). A member that leaves gracefully, and a stranger
//!   whose links are up, end this state at once.
//! * **gather**: everybody who is reached has joined and is waited for; the ring is
//!   agreed on as soon as nobody is missing, or `consensus` after the last news. Then
//!   those that have not joined are given up. A member that joined and then fell silent
//!   is not among them: it is missed in the next round, another `consensus` later
//!   (`memb_state_consensus_timeout_expired`: only those without consensus are failed).
//!   A stranger who joins meanwhile is news: the time-out starts again
//!   (`memb_join_process`).
//! * The agreed ring takes a moment (commit, recovery). A commit token that is lost on a
//!   link that one end does not call up yet costs `token_retransmit`; so joint rings
//!   may take longer than the links.
//!
//! Each side of a partition forms its own ring. Where members do not all reach each
//! other, `broken_path` decides who stays; the others form rings of their own and do
//! not join one that they reach only in part.

use super::broken_path::{Cycle, passes_token};
use super::links::Links;
use super::settings::Timing;
use super::votes::Votes;
use crate::automaton::{Delay, Node, NodeSet, Registry, SetId, Sets, Step, Timer, Timers, Waits};
use crate::world::sets::union_of;
use crate::world::step::StepExt;
use quorate_core::variables;

variables! {
    /// The state of totemsrp on all members; there are `slots`, one for each node of the scenario.
    pub struct Totem(slots: usize) {
        /// Members that run and answer, whose process has come up.
        pub answering: SetId,
        /// For each member: the peers in its ring; then those it could form a ring with.
        unit: Sets,
        group: Sets,
        /// Rings that miss the token, each in some slot, with their members.
        token: Timers,
        halted: Sets,
        busy: SetId = "token_lost",
        gathering: SetId,
        /// For each member: the peers that have joined, are awaited, and fell silent after joining.
        joined: Sets,
        awaited: Sets,
        late: Sets,
        consensus: Timers,
        form: Timers,
        /// Members that a broken path excludes from a ring that has not been replaced yet.
        left_out: SetId,
        /// Gathering members whose next ring an outsider delays.
        delayed: SetId,
        /// The leaders of rings that deliver messages until an outsider interrupts them.
        interruption: Waits,
    }
}

/// The parts of Corosync that totem reads.
pub struct Context<'a, const W: usize> {
    pub links: &'a Links,
    pub votes: &'a Votes<W>,
    pub timing: &'a Timing,
    pub reach: Sets,
    /// Members whose process has ended gracefully.
    pub left: NodeSet<W>,
}

/// Members that can share a ring.
struct Group<const W: usize> {
    members: NodeSet<W>,
    /// The nodes with which every member exchanges packets.
    common_reach: NodeSet<W>,
}

/// Why members gather.
#[derive(Clone, Copy, PartialEq, Eq)]
enum GatherCause {
    Loss,
    Leave,
    Merge,
}

impl Totem {
    /// Registers the state of an instance.
    pub fn new<const W: usize>(name: &str, registry: &mut Registry<W>) -> Totem {
        Totem::register(name, registry.nodes(), registry)
    }

    /// A member no longer takes part.
    pub fn drop_out<const W: usize>(&self, node: Node, step: &mut Step<'_, W>) {
        step.remove_private(self.answering, node);
        self.end_gather(NodeSet::single(node), step);
        self.resume(NodeSet::single(node), step);
        step.put_private(self.unit.at(node), NodeSet::EMPTY);
        step.put_private(self.group.at(node), NodeSet::EMPTY);
    }

    fn end_gather<const W: usize>(&self, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        step.remove_all_private(self.gathering, nodes);
        step.remove_all_private(self.delayed, nodes);
        for node in nodes {
            for sets in [self.joined, self.awaited, self.late] {
                step.put_private(sets.at(node), NodeSet::EMPTY);
            }
            step.cancel(self.consensus.at(node));
            step.cancel(self.form.at(node));
        }
    }

    /// Ends the wait of `nodes` for a lost token.
    fn resume<const W: usize>(&self, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        for slot in step.get(self.busy) {
            let left = step.get(self.halted.at(slot)) - nodes;
            step.put_private(self.halted.at(slot), left);
            if left.is_empty() {
                step.cancel(self.token.at(slot));
                step.remove_private(self.busy, slot);
            }
        }
    }

    fn halted<const W: usize>(&self, step: &Step<'_, W>) -> NodeSet<W> {
        let slots = step.get(self.busy);
        union_of(slots, |slot| step.get(self.halted.at(slot)))
    }

    /// Members whose ring delivers nothing: the token is lost, or they gather.
    pub fn stalled<const W: usize>(&self, step: &Step<'_, W>) -> NodeSet<W> {
        self.halted(step) | step.get(self.gathering)
    }

    /// The members with which `node` could form a ring.
    pub fn group_of<const W: usize>(&self, node: Node, step: &Step<'_, W>) -> NodeSet<W> {
        step.get(self.group.at(node))
    }

    /// The members that are missing from the rings of `nodes`.
    fn lost<const W: usize>(
        &self,
        nodes: NodeSet<W>,
        context: &Context<'_, W>,
        step: &Step<'_, W>,
    ) -> NodeSet<W> {
        union_of(nodes, |node| {
            context.votes.ring(node, step) - step.get(self.unit.at(node))
        })
    }

    /// The cycle of a group that an outsider disturbs.
    fn cycle<const W: usize>(
        &self,
        group: NodeSet<W>,
        context: &Context<'_, W>,
        step: &Step<'_, W>,
    ) -> Option<Cycle> {
        context
            .timing
            .broken_path
            .cycle(group, step.get(self.answering), context.reach, step)
    }

    /// Finds who shares a ring and who could form one.
    pub fn regroup<const W: usize>(&self, context: &Context<'_, W>, step: &mut Step<'_, W>) {
        let answering = step.get(self.answering);
        let mut groups: Vec<Group<W>> = Vec::new();
        let (mut rest, mut left_out) = (answering, NodeSet::EMPTY);
        while let Some(seed) = rest.first() {
            let unit = self.surviving_unit(seed, rest, &mut left_out, context, step);
            rest -= unit.members;
            for node in unit.members {
                step.put_private(self.unit.at(node), unit.members);
            }
            let can_merge = |group: &Group<W>| {
                unit.members.is_subset(group.common_reach)
                    && group.members.is_subset(unit.common_reach)
            };
            match groups.iter_mut().find(|group| can_merge(group)) {
                Some(group) => {
                    group.members |= unit.members;
                    group.common_reach &= unit.common_reach;
                }
                None => groups.push(unit),
            }
        }
        step.put_private(self.left_out, left_out);
        for Group { members, .. } in groups {
            for node in members {
                step.put_private(self.group.at(node), members);
            }
        }
    }

    /// Whether two members belong to different rings that cannot merge, whatever the state of the link
    /// between them. A change of that link then changes no group. This holds for all links but the last
    /// of a member that joins.
    pub fn stay_apart<const W: usize>(
        &self,
        [one, other]: [Node; 2],
        context: &Context<'_, W>,
        step: &Step<'_, W>,
    ) -> bool {
        let answering = step.get(self.answering);
        let lacks_other_links = |node, peer| {
            let passing = context.links.passing(node, answering, context.reach, step);
            !step
                .get(self.unit.at(peer))
                .is_subset(passing.with(peer).with(node))
        };
        let ring = |node| context.votes.ring(node, step).with(node);
        // With a broken path, each regrouping may choose its survivors anew.
        step.get(self.left_out).is_empty()
            && !ring(one).intersects(ring(other))
            && (lacks_other_links(one, other) || lacks_other_links(other, one))
    }

    /// Regroups, and returns whether that has changed nothing. For assertions.
    pub fn keeps_groups<const W: usize>(
        &self,
        context: &Context<'_, W>,
        step: &mut Step<'_, W>,
    ) -> bool {
        let answering = step.get(self.answering);
        let groups = |step: &Step<'_, W>| -> Vec<_> {
            let sets = self.unit.of(answering).chain(self.group.of(answering));
            sets.chain([self.left_out]).map(|id| step.get(id)).collect()
        };
        let before = groups(step);
        self.regroup(context, step);
        before == groups(step)
    }

    /// The members of `rest` that stay together in the ring of `seed`. Those that a broken path
    /// excludes, possibly `seed` itself, are added to `left_out`.
    fn surviving_unit<const W: usize>(
        &self,
        seed: Node,
        rest: NodeSet<W>,
        left_out: &mut NodeSet<W>,
        context: &Context<'_, W>,
        step: &mut Step<'_, W>,
    ) -> Group<W> {
        let answering = step.get(self.answering);
        let passing = |node: Node, step: &Step<'_, W>| {
            context
                .links
                .passing(node, answering, context.reach, step)
                .with(node)
        };
        let (mut unit, mut all_reach) = (NodeSet::single(seed), passing(seed, step));
        let mut any_reach = all_reach;
        let ring = context.votes.ring(seed, step);
        let peers = (rest & ring).filter(|node| context.votes.ring(node, step).contains(seed));
        for node in peers.without(seed) {
            let reached = passing(node, step);
            if all_reach.contains(node) && unit.is_subset(reached) {
                unit.insert(node);
                all_reach &= reached;
                any_reach |= reached;
            }
        }
        // A broken path, not a partition.
        if any_reach.intersects(peers - unit) {
            unit = if peers == ring && passes_token(ring, |node| passing(node, step)) {
                ring
            } else {
                let before = step.get(self.left_out);
                context
                    .timing
                    .broken_path
                    .survivors(peers, before, passing, step)
            };
            *left_out |= peers - unit;
            all_reach = unit
                .iter()
                .fold(answering, |all, node| all & passing(node, step));
        }
        Group {
            members: unit,
            common_reach: all_reach,
        }
    }

    /// Starts gather phases and token timeouts after a change of groups or rings.
    pub fn reconcile<const W: usize>(&self, context: &Context<'_, W>, step: &mut Step<'_, W>) {
        let (mut rest, mut disturbed) = (step.get(self.answering), NodeSet::EMPTY);
        let has_broken_path = rest
            .iter()
            .any(|node| !rest.is_subset(step.get(context.reach.at(node)).with(node)));
        while let Some(first) = rest.first() {
            let group = self.group_of(first, step);
            rest -= group;
            let lost = self.lost(group, context, step);
            let one_ring = step.get(self.unit.at(first)) == group;
            if group.intersects(step.get(self.gathering)) {
                self.update_gather(group, context, step);
                if step.has(self.delayed, first) && self.cycle(group, context, step).is_none() {
                    // The outsider is gone, so the next round is the last.
                    step.cancel(self.form.at(first));
                    self.start_consensus(group, context, step);
                }
            } else if !one_ring {
                self.gather(group, GatherCause::Merge, context, step);
            } else if lost.intersects(context.left) {
                self.gather(group, GatherCause::Leave, context, step);
            } else if lost.is_empty() {
                self.resume(group, step);
                if has_broken_path && group.len() > 1 && self.cycle(group, context, step).is_some()
                {
                    disturbed.insert(first);
                }
            } else {
                self.miss_token(group, context, step);
            }
        }
        let window = |leader, step: &Step<'_, W>| {
            let cycle = self.cycle(self.group_of(leader, step), context, step);
            cycle.map_or(context.timing.consensus, |cycle| cycle.window)
        };
        self.interruption.keep_each(disturbed, &window, step);
    }

    /// Starts the token timeout. Members that lost the same token share one timer.
    fn miss_token<const W: usize>(
        &self,
        group: NodeSet<W>,
        context: &Context<'_, W>,
        step: &mut Step<'_, W>,
    ) {
        let Some(first) = (group - self.halted(step)).first() else {
            return;
        };
        let ring = context.votes.ring(first, step);
        let busy = step.get(self.busy);
        let shared = |slot: &Node| {
            let others = step.get(self.halted.at(*slot)) & ring;
            others
                .iter()
                .any(|other| context.votes.ring(other, step).contains(first))
        };
        let slot = match busy.iter().find(shared) {
            Some(slot) => slot,
            None => {
                // A busy slot has a member that waits there and not here, so there are
                // more slots than busy ones.
                let slots = NodeSet::<W>::first_n(self.slots);
                let Some(free) = (slots - busy).first() else {
                    return;
                };
                step.put_private(self.busy, busy.with(free));
                step.put_private(self.halted.at(free), NodeSet::EMPTY);
                step.arm(self.token.at(free), context.timing.token_loss);
                free
            }
        };
        step.insert_all_private(self.halted.at(slot), group);
    }

    /// A group begins to gather.
    fn gather<const W: usize>(
        &self,
        group: NodeSet<W>,
        cause: GatherCause,
        context: &Context<'_, W>,
        step: &mut Step<'_, W>,
    ) {
        self.resume(group, step);
        let awaited = self.lost(group, context, step) - group - context.left;
        step.insert_all_private(self.gathering, group);
        self.wait_for(group, awaited, NodeSet::EMPTY, step);
        step.cancel_all(self.form, group);
        if awaited.is_empty() {
            self.agree(group, cause, context, step);
        } else {
            self.start_consensus(group, context, step);
        }
    }

    fn wait_for<const W: usize>(
        &self,
        group: NodeSet<W>,
        awaited: NodeSet<W>,
        late: NodeSet<W>,
        step: &mut Step<'_, W>,
    ) {
        for node in group {
            step.put_private(self.joined.at(node), group);
            step.put_private(self.awaited.at(node), awaited);
            step.put_private(self.late.at(node), late);
        }
    }

    fn start_consensus<const W: usize>(
        &self,
        group: NodeSet<W>,
        context: &Context<'_, W>,
        step: &mut Step<'_, W>,
    ) {
        step.remove_all_private(self.delayed, group);
        for node in group {
            step.arm(self.consensus.at(node), context.timing.consensus);
        }
    }

    /// Nobody is missing: the ring forms in a moment, unless an outsider disturbs it.
    fn agree<const W: usize>(
        &self,
        group: NodeSet<W>,
        cause: GatherCause,
        context: &Context<'_, W>,
        step: &mut Step<'_, W>,
    ) {
        let Some(leader) = group.first() else { return };
        step.cancel_all(self.consensus, group);
        if let Some(cycle) = self.cycle(group, context, step) {
            step.insert_all_private(self.delayed, group);
            return step.arm(self.form.at(leader), cycle.stall);
        }
        step.remove_all_private(self.delayed, group);
        let timing = context.timing;
        let delay = match cause {
            GatherCause::Loss => timing.form,
            GatherCause::Leave => timing.leave,
            GatherCause::Merge => {
                let lost = step.choose(&timing.lost_commits) as u64;
                after(timing.token_retransmit.times(lost), timing.merge)
            }
        };
        step.arm(self.form.at(leader), delay);
    }

    /// Updates a gathering group after a member has joined, left or returned.
    fn update_gather<const W: usize>(
        &self,
        group: NodeSet<W>,
        context: &Context<'_, W>,
        step: &mut Step<'_, W>,
    ) {
        let old = group & step.get(self.gathering);
        let newcomers = group - old;
        let (mut joined, mut awaited, mut late) = (NodeSet::EMPTY, NodeSet::EMPTY, NodeSet::EMPTY);
        for node in old {
            joined |= step.get(self.joined.at(node));
            awaited |= step.get(self.awaited.at(node));
            late |= step.get(self.late.at(node));
        }
        let before = (awaited, late);
        awaited = (awaited | self.lost(newcomers, context, step)) - group - context.left;
        // A member that joined and then vanished is missed only in the next consensus round.
        late = (late | (joined - group)) - group - context.left - awaited;
        if newcomers.is_empty() && joined == group && before == (awaited, late) {
            return;
        }
        self.resume(newcomers, step);
        step.insert_all_private(self.gathering, group);
        self.wait_for(group, awaited, late, step);
        step.cancel_all(self.form, joined | group);
        let waiting = group
            .iter()
            .any(|node| step.is_armed(self.consensus.at(node)));
        if awaited.is_empty() && late.is_empty() {
            let cause = if waiting {
                GatherCause::Loss
            } else {
                GatherCause::Merge
            };
            self.agree(group, cause, context, step);
        } else if !waiting || !newcomers.is_empty() {
            self.start_consensus(group, context, step);
        }
    }

    /// Handles an expired timer. Returns the leader of a ring that may form now.
    pub fn fire<const W: usize>(
        &self,
        timer: Timer,
        context: &Context<'_, W>,
        step: &mut Step<'_, W>,
    ) -> Option<Node> {
        if let Some(slot) = self.token.node(timer) {
            let halted = step.get(self.halted.at(slot));
            self.resume(halted, step);
            let mut rest = halted;
            while let Some(first) = rest.first() {
                let group = self.group_of(first, step).with(first);
                rest -= group;
                self.gather(group, GatherCause::Loss, context, step);
            }
            return None;
        }
        if let Some(node) = self.consensus.node(timer) {
            let group = self.group_of(node, step);
            let late = step.get(self.late.at(node));
            self.wait_for(group, late, NodeSet::EMPTY, step);
            if late.is_empty() {
                self.agree(group, GatherCause::Loss, context, step);
            } else {
                self.start_consensus(group, context, step);
            }
            return None;
        }
        if let Some(leader) = self.interruption.over(timer, step) {
            let group = self.group_of(leader, step);
            step.insert_all_private(self.gathering, group);
            self.wait_for(group, NodeSet::EMPTY, NodeSet::EMPTY, step);
            self.start_consensus(group, context, step);
            return None;
        }
        self.form.node(timer)
    }

    /// The members of the ring that forms now under this leader.
    pub fn formed<const W: usize>(&self, leader: Node, step: &mut Step<'_, W>) -> NodeSet<W> {
        let group = self.group_of(leader, step);
        self.end_gather(group, step);
        group
    }
}

/// A delay after a fixed time.
fn after(fixed: crate::automaton::Nanos, delay: Delay) -> Delay {
    match delay {
        Delay::Fixed(value) => Delay::Fixed(fixed + value),
        Delay::Uniform { low, high } => Delay::between(fixed + low, fixed + high),
        Delay::Drawn(id) => Delay::FixedThenDrawn(fixed, id),
        Delay::FixedThenDrawn(value, id) => Delay::FixedThenDrawn(fixed + value, id),
    }
}
