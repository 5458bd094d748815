//! votequorum: how each member derives quorum from its ring.
//!
//! The functions follow `exec/votequorum.c` message by message, because its result depends on the
//! order: a quorum never decreases by itself, an inquorate member adopts the expected votes of a
//! quorate one, and every loss of quorum re-enables wait_for_all.
//! `crates/quorate-model/tests/protocols/corosync/vqsim.rs` runs the same scripts against the
//! original. With wait_for_all, last_man_standing or auto_tie_breaker, the outcome for an inquorate
//! member in its next ring depends, in the original, on the order in which the members send their
//! previous state. Here they send in the order of their ids.
//!
//! Not modelled: allow_downscale and expected_votes_tracking (off by default, and
//! allow_downscale is marked as dangerous), changes of the configuration at run time,
//! master_wins (no device of corosync 3 asks for it).

use crate::automaton::voting::{Ballot, Voter};
use crate::automaton::{
    Counter, Counters, Delay, Node, NodeSet, Reason, Registry, SetId, Sets, Step, Timer, Timers,
};
use crate::world::sets::positions_of;
use crate::world::step::StepExt;
use quorate_core::variables;

/// The member that wins a tie.
pub enum TieBreaker {
    Lowest,
    Highest,
    List(Vec<Node>),
}

/// The configuration, which is the same on all members.
pub struct Rules {
    /// By the index of the node.
    pub votes: Vec<u64>,
    pub expected: u64,
    pub device_votes: u64,
    pub two_node: bool,
    pub wait_for_all: bool,
    pub last_man_standing: bool,
    pub window: Delay,
    pub tie_breaker: Option<TieBreaker>,
}

/// The state of votequorum on every member.
pub struct Votes<const W: usize> {
    rules: Rules,
    positions: Vec<usize>,
    members: usize,
    pub vars: Variables,
    /// The expected votes that each member (row) knows of each other.
    expected: Counters,
    // A new ring counts the votes for each pair of members. These two spare a third loop over them.
    /// The votes of one member, if all have as many.
    votes_each: Option<u64>,
    /// An upper bound on the expected votes, which a healthy cluster attains.
    max_expected: u64,
}

variables! {
    /// What the members know.
    pub struct Variables {
        /// The ring of each member, and the one before (for ties).
        pub view: Sets,
        before: Sets = "view_before",
        /// Members that count themselves quorate.
        pub quorate: SetId = "has_quorum",
        /// Members for which `wait_for_all` is in effect.
        waiting: SetId = "waits_for_all",
        /// Members to which the device gives its votes.
        pub cast: SetId = "device_votes",
        quorum: Counters,
        /// The lowest and the highest member when there last was a quorum.
        lowest: Counters,
        highest: Counters,
        window: Timers = "last_man_standing",
    }
}

/// Whether the quorum may decrease.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Decrease {
    Never,
    Allowed,
    /// Allowed, and the expected votes become the members that are present.
    ToPresent,
}

/// The state that a member broadcasts when a ring forms or its device's vote changes.
#[derive(Clone, Copy)]
struct NodeInfo {
    quorate: bool,
    waiting: bool,
    expected: u64,
}

impl<const W: usize> Votes<W> {
    /// Registers the state of these members.
    pub fn new(name: &str, rules: Rules, members: &[Node], registry: &mut Registry<W>) -> Self {
        let positions = positions_of(members, registry.nodes());
        let votes = || members.iter().map(|member| rules.votes[member.index()]);
        let all_votes = votes().sum::<u64>() + rules.device_votes;
        let all_voters = members.len() as u64 + u64::from(rules.device_votes > 0);
        Votes {
            votes_each: votes()
                .min()
                .filter(|fewest| votes().max() == Some(*fewest)),
            max_expected: rules.expected.max(all_votes).max(all_voters),
            rules,
            positions,
            members: members.len(),
            vars: Variables::register(name, registry),
            expected: registry.counters(members.len() * members.len()),
        }
    }

    /// The ring of a member; empty where the process does not run.
    pub fn ring(&self, node: Node, step: &Step<'_, W>) -> NodeSet<W> {
        step.get(self.vars.view.at(node))
    }

    /// The member whose `last_man_standing_window` this timer is, if any.
    pub fn window_of(&self, timer: Timer) -> Option<Node> {
        self.vars.window.node(timer)
    }

    fn expected(&self, node: Node, of: Node) -> Counter {
        let row = self.positions[node.index()] * self.members;
        self.expected.nth(row + self.positions[of.index()])
    }

    /// Clears the state of a process that has ended.
    pub fn forget(&self, node: Node, step: &mut Step<'_, W>) {
        for id in [self.vars.quorate, self.vars.waiting, self.vars.cast] {
            step.remove(id, node);
        }
        step.put(self.vars.view.at(node), NodeSet::EMPTY);
        step.put_private(self.vars.before.at(node), NodeSet::EMPTY);
        for index in 0..self.members {
            let row = self.positions[node.index()] * self.members;
            step.set_count(self.expected.nth(row + index), 0);
        }
        for counters in [self.vars.quorum, self.vars.lowest, self.vars.highest] {
            step.set_count(counters.at(node), 0);
        }
        step.cancel(self.vars.window.at(node));
    }

    /// `votequorum_exec_init_fn`: the process has read its configuration. It still is in
    /// no ring; the first one, of itself alone, comes right after.
    pub fn start(&self, node: Node, step: &mut Step<'_, W>) {
        step.set_count(self.expected(node, node), self.rules.expected);
        step.assign(self.vars.waiting, node, self.rules.wait_for_all);
        let alone = NodeSet::single(node);
        self.recalculate(node, alone, Decrease::Never, step);
        self.form(alone, step);
    }

    /// A ring has formed: `votequorum_sync_init` on all, the messages of all to all in
    /// the order of the node ids, and, behind a barrier (`exec/sync.c`),
    /// `votequorum_sync_activate` on all.
    pub fn form(&self, ring: NodeSet<W>, step: &mut Step<'_, W>) {
        let mut stayed = Vec::with_capacity(ring.len());
        for node in ring {
            stayed.push(self.sync(node, ring, step));
        }
        let messages: Vec<(Node, NodeInfo)> = ring
            .iter()
            .map(|member| (member, self.info(member, step)))
            .collect();
        let mut heard = NodeSet::EMPTY;
        for (sender, info) in messages {
            heard.insert(sender);
            for (node, stayed) in ring.iter().zip(&stayed) {
                self.handle_node_info(node, sender, info, *stayed | heard, step);
            }
        }
        for node in ring {
            self.recalculate(node, ring, Decrease::Never, step);
        }
    }

    /// `votequorum_sync_init`: takes the new ring, and returns who has stayed in it.
    fn sync(&self, node: Node, ring: NodeSet<W>, step: &mut Step<'_, W>) -> NodeSet<W> {
        let old = self.ring(node, step);
        let stayed = (old & ring).with(node);
        for left in old - ring {
            step.set_count(self.expected(node, left), 0);
        }
        if self.rules.last_man_standing {
            let (size, quorum) = (ring.len() as u64, step.count(self.vars.quorum.at(node)));
            let lowest = self.lowest_is_here(node, stayed, step);
            let tie = self.rules.tie_breaker.is_some() && lowest;
            let has_shrunk = !old.is_subset(ring);
            if (size >= quorum && has_shrunk) || (size <= quorum && tie) {
                step.arm(self.vars.window.at(node), self.rules.window);
            }
        }
        if self.rules.tie_breaker.is_some() {
            step.put_private(self.vars.before.at(node), old);
        }
        step.put(self.vars.view.at(node), ring);
        stayed
    }

    fn info(&self, node: Node, step: &Step<'_, W>) -> NodeInfo {
        NodeInfo {
            quorate: step.has(self.vars.quorate, node),
            waiting: step.has(self.vars.waiting, node),
            expected: step.count(self.expected(node, node)),
        }
    }

    /// `message_handler_req_exec_votequorum_nodeinfo` on `node`, which now knows that
    /// `here` are members.
    fn handle_node_info(
        &self,
        node: Node,
        sender: Node,
        info: NodeInfo,
        here: NodeSet<W>,
        step: &mut Step<'_, W>,
    ) {
        let mut decrease = Decrease::Never;
        if info.quorate && !step.has(self.vars.quorate, node) {
            decrease = Decrease::Allowed;
            step.set_count(self.expected(node, node), info.expected);
        }
        let expected = if info.quorate {
            info.expected
        } else {
            step.count(self.expected(node, node))
        };
        step.set_count(self.expected(node, sender), expected);
        self.recalculate(node, here, decrease, step);
        if self.rules.wait_for_all && info.quorate && !info.waiting {
            step.remove(self.vars.waiting, node);
        }
    }

    /// Broadcasts a member's state to its ring, e.g. after its device's vote has changed.
    pub fn announce(&self, node: Node, step: &mut Step<'_, W>) {
        let info = self.info(node, step);
        let ring = self.ring(node, step);
        for other in ring {
            if self.ring(other, step).contains(node) {
                self.handle_node_info(other, node, info, self.ring(other, step), step);
            }
        }
    }

    /// `recalculate_quorum`.
    fn recalculate(
        &self,
        node: Node,
        here: NodeSet<W>,
        decrease: Decrease,
        step: &mut Step<'_, W>,
    ) {
        let expected = self.expected(node, node);
        let max_votes = self.votes(here) + self.rules.device_votes;
        if max_votes > step.count(expected) {
            step.set_count(expected, max_votes);
        }
        let counted = (decrease == Decrease::ToPresent)
            .then(|| here.len() as u64 + u64::from(self.rules.device_votes > 0));
        let (quorum, total) = self.calculate(node, here, decrease, counted, step);
        step.set_count(self.vars.quorum.at(node), quorum);
        if let Some(counted) = counted {
            for member in here {
                step.set_count(self.expected(node, member), counted);
            }
        }
        self.update_quorate(node, here, total, step);
    }

    /// The rule by which a ring has no quorum.
    pub fn reason(&self, ring: NodeSet<W>, step: &Step<'_, W>) -> Option<Reason<'_, W>> {
        let node = ring
            .first()
            .filter(|node| !step.has(self.vars.quorate, *node))?;
        let (needed, total) = self.calculate(node, ring, Decrease::Never, None, step);
        let expected = step.count(self.expected(node, node));
        let [total, expected, needed] = [total, expected, needed].map(|votes| votes as usize);
        Some(if total >= needed {
            Reason::keyed("corosync.waiting_for_all", ring).with([total, expected])
        } else {
            Reason::keyed("corosync.no_majority", ring).with([total, expected, needed])
        })
    }

    /// The votes of those `here` and of the device, out of the votes that a member expects.
    pub(super) fn ballot(
        &self,
        node: Node,
        here: NodeSet<W>,
        members: NodeSet<W>,
        host: Option<Node>,
        has_device: bool,
        step: &Step<'_, W>,
    ) -> Ballot {
        let (rules, expected) = (&self.rules, step.count(self.expected(node, node)));
        // A lowered expectation is only a number: it does not say whose votes are missing.
        let is_lowered = expected < self.votes(members) + rules.device_votes;
        let voters = if is_lowered {
            self.ring(node, step)
        } else {
            members
        };
        let device = Voter {
            node: host,
            kind: Some("device"),
            votes: rules.device_votes,
            counts: has_device,
        };
        let ballot =
            Ballot::weighted(voters, here, &|voter| rules.votes[voter.index()]).with(device);
        let absent = Voter {
            node: None,
            kind: Some("absent"),
            votes: expected.saturating_sub(ballot.total()),
            counts: false,
        };
        let ballot = ballot
            .with(absent)
            .needing(step.count(self.vars.quorum.at(node)));
        let breaks_tie = ballot.is_tie() && rules.tie_breaker.is_some();
        ballot
            .noting(rules.two_node, "two_node")
            .noting(breaks_tie, "tie_breaker")
            .noting(is_lowered, "lowered")
    }

    fn votes(&self, nodes: NodeSet<W>) -> u64 {
        match self.votes_each {
            Some(each) => each * nodes.len() as u64,
            None => nodes
                .iter()
                .map(|node| self.rules.votes[node.index()])
                .sum(),
        }
    }

    /// The most votes that any member `here` expects, as far as `node` knows.
    fn highest_expected(&self, node: Node, here: NodeSet<W>, step: &Step<'_, W>) -> u64 {
        let mut highest = 0;
        for member in here {
            highest = highest.max(step.count(self.expected(node, member)));
            debug_assert!(highest <= self.max_expected);
            if highest == self.max_expected {
                break;
            }
        }
        highest
    }

    /// `calculate_quorum`: the quorum and the votes that are here.
    fn calculate(
        &self,
        node: Node,
        here: NodeSet<W>,
        decrease: Decrease,
        expected: Option<u64>,
        step: &Step<'_, W>,
    ) -> (u64, u64) {
        let casts = step.has(self.vars.cast, node);
        let device = if casts { self.rules.device_votes } else { 0 };
        let total = self.votes(here) + device;
        let expected = expected.unwrap_or_else(|| self.highest_expected(node, here, step));
        let mut quorum = (expected.max(total) + 2) / 2;
        if decrease == Decrease::Never {
            quorum = quorum.max(step.count(self.vars.quorum.at(node)));
        }
        if self.rules.two_node && here.len() + usize::from(casts) <= 2 {
            quorum = 1;
        }
        (quorum, total)
    }

    /// `are_we_quorate`.
    fn update_quorate(&self, node: Node, here: NodeSet<W>, total: u64, step: &mut Step<'_, W>) {
        let expected = step.count(self.expected(node, node));
        if self.rules.wait_for_all && step.has(self.vars.waiting, node) {
            if total != expected {
                return;
            }
            step.remove(self.vars.waiting, node);
        }
        let quorum = step.count(self.vars.quorum.at(node));
        let enough = total >= quorum;
        if enough && self.rules.tie_breaker.is_some() {
            step.set_node(self.vars.lowest.at(node), here.first());
            step.set_node(self.vars.highest.at(node), here.iter().last());
        }
        let quorate = enough || self.wins_tie(node, here, total, expected, quorum, step);
        step.assign(self.vars.quorate, node, quorate);
        if self.rules.wait_for_all {
            step.assign(self.vars.waiting, node, !quorate);
        }
    }

    /// Half of the votes are here, and the tie goes to this half.
    fn wins_tie(
        &self,
        node: Node,
        here: NodeSet<W>,
        total: u64,
        expected: u64,
        quorum: u64,
        step: &Step<'_, W>,
    ) -> bool {
        let Some(tie_breaker) = &self.rules.tie_breaker else {
            return false;
        };
        let (ring, before) = (self.ring(node, step), step.get(self.vars.before.at(node)));
        // The other side might have a quorum without a tie.
        let others = before.len() as i64 - ring.len() as i64;
        if total != expected / 2 || others >= quorum as i64 {
            return false;
        }
        match tie_breaker {
            TieBreaker::Lowest => self.lowest_is_here(node, here, step),
            TieBreaker::Highest => is_here(step.node(self.vars.highest.at(node)), here),
            TieBreaker::List(list) => {
                let first = list
                    .iter()
                    .find(|member| ring.contains(**member) || before.contains(**member));
                first.is_some_and(|member| ring.contains(*member))
            }
        }
    }

    fn lowest_is_here(&self, node: Node, here: NodeSet<W>, step: &Step<'_, W>) -> bool {
        is_here(step.node(self.vars.lowest.at(node)), here)
    }

    /// Ends the last_man_standing window: the expected votes drop to the members present.
    pub fn window_is_over(&self, node: Node, step: &mut Step<'_, W>) {
        if step.has(self.vars.quorate, node) {
            let here = self.ring(node, step);
            self.recalculate(node, here, Decrease::ToPresent, step);
        }
    }

    /// `corosync-quorumtool -e N` on a member, with the votes that are here as N, the
    /// least that corosync takes: its ring expects no more.
    pub fn expect_present(&self, node: Node, step: &mut Step<'_, W>) {
        let ring = self.ring(node, step);
        let (_, total) = self.calculate(node, ring, Decrease::Allowed, None, step);
        for other in ring {
            if self.ring(other, step) != ring {
                continue;
            }
            for member in ring {
                step.set_count(self.expected(other, member), total);
            }
            self.recalculate(other, ring, Decrease::Allowed, step);
        }
    }

    /// quorum.cancel_wait_for_all on a member: nobody in its ring waits for all. Writing the key
    /// makes it read its configuration again, so that the configured expected votes are back.
    pub fn cancel_wait_for_all(&self, node: Node, step: &mut Step<'_, W>) {
        let ring = self.ring(node, step);
        for member in ring {
            let counter = self.expected(node, member);
            step.set_count(counter, step.count(counter).max(self.rules.expected));
        }
        for other in ring {
            if self.ring(other, step) == ring {
                step.remove(self.vars.waiting, other);
                self.recalculate(other, ring, Decrease::Never, step);
            }
        }
    }
}

fn is_here<const W: usize>(member: Option<Node>, here: NodeSet<W>) -> bool {
    member.is_some_and(|member| here.contains(member))
}
