//! Which nodes are the cluster, and which of them vote.

use super::{Witness, Wsfc};
use crate::automaton::voting::{Ballot, Voter, Voting};
use crate::automaton::{
    Delay, KillTarget, Nanos, Node, NodeSet, ProcessCommand, Reason, Step, Timer,
};
use crate::world::step::StepExt;

/// The time in which `quarantine_threshold` is counted.
const HOUR: Nanos = Nanos(3600 * Nanos::SECOND.0);

impl<const W: usize> Wsfc<W> {
    /// Whether any of these nodes reaches the witness.
    fn reaches_witness(&self, nodes: NodeSet<W>, step: &Step<'_, W>) -> bool {
        let paths = match (self.witness, self.witness_host) {
            (Witness::None, _) => NodeSet::EMPTY,
            (_, Some(host)) => step
                .get(self.world.reach.at(host))
                .when(step.has(self.world.running, host)),
            // A disk is on the storage network, and anything else where the clients are.
            (Witness::Disk, None) => self.members,
            (Witness::Share, None) => step.get(self.world.clients),
        };
        nodes.intersects(paths & self.witness_reach.value(step))
    }

    /// The votes that these nodes have, and all current votes.
    fn votes(&self, nodes: NodeSet<W>, step: &Step<'_, W>) -> (usize, usize) {
        let voters = step.get(self.signals.voter);
        let witness = !step.get(self.vars.witness_votes).is_empty();
        let is_current =
            self.witness == Witness::Disk || nodes.intersects(step.get(self.vars.current));
        let has_witness = witness && is_current && self.reaches_witness(nodes, step);
        let votes = (nodes & voters).len() + usize::from(has_witness);
        (votes, voters.len() + usize::from(witness))
    }

    fn has_majority(&self, nodes: NodeSet<W>, step: &Step<'_, W>) -> bool {
        let (votes, all) = self.votes(nodes, step);
        2 * votes > all
    }

    /// `group`, and as many of `others` as can be added while all reach each other.
    fn extend(&self, mut group: NodeSet<W>, others: NodeSet<W>, step: &Step<'_, W>) -> NodeSet<W> {
        for node in others {
            if group.is_subset(step.get(self.world.reach.at(node))) {
                group.insert(node);
            }
        }
        group
    }

    /// The largest groups of these nodes that all reach each other; with `majority`, of those that
    /// have one.
    fn largest(&self, nodes: NodeSet<W>, majority: bool, step: &Step<'_, W>) -> Vec<NodeSet<W>> {
        let mut groups: Vec<NodeSet<W>> = Vec::new();
        let mut seen = NodeSet::EMPTY;
        for node in nodes {
            if seen.contains(node) {
                continue;
            }
            let group = self.extend(NodeSet::single(node), nodes, step);
            seen |= group;
            if !majority || self.has_majority(group, step) {
                groups.push(group);
            }
        }
        let max = groups.iter().map(NodeSet::len).max();
        groups.retain(|group| Some(group.len()) == max);
        groups
    }

    /// The first of the largest groups, with or without a majority; empty if there is none.
    fn largest_group(&self, nodes: NodeSet<W>, step: &Step<'_, W>) -> NodeSet<W> {
        let groups = self.largest(nodes, false, step);
        groups.first().copied().unwrap_or_default()
    }

    /// The group of these nodes that gets quorum; empty if none does.
    fn winner(&self, nodes: NodeSet<W>, step: &mut Step<'_, W>) -> NodeSet<W> {
        let groups = self.largest(nodes, true, step);
        match groups.len() {
            0 => NodeSet::EMPTY,
            1 => groups[0],
            count => groups[step.choose(&vec![1.0; count])],
        }
    }

    /// Reassigns the votes among the nodes of a cluster that has quorum.
    fn assign_votes(&self, cluster: NodeSet<W>, step: &mut Step<'_, W>) {
        let has_witness = self.witness != Witness::None;
        let online = !step.get(self.vars.witness_online).is_empty();
        let before = step.get(self.signals.voter);
        let mut voters = cluster & self.weighted;
        let is_last = voters.len() == 1 && has_witness && before.len() == 2;
        if voters.is_empty() || is_last && voters.is_subset(before) {
            return;
        }
        let even = voters.len().is_multiple_of(2);
        let witness = even && has_witness && (online || voters.len() == 2);
        if even && !witness {
            let without = voters - before;
            let spare = if voters.intersects(self.lower_priority) {
                self.lower_priority
            } else if without.len() == 1 && without.is_subset(step.get(self.vars.current)) {
                // A member that already has no vote stays without one.
                without
            } else {
                voters
            };
            voters -= step.choose_node(spare).into_iter().collect();
        }
        step.put(self.signals.voter, voters);
        step.put_private(self.vars.witness_votes, self.members.when(witness));
    }

    /// These nodes are the cluster from now on.
    fn form(&self, cluster: NodeSet<W>, step: &mut Step<'_, W>) {
        step.put_private(self.vars.cluster, cluster);
        let online = self.reaches_witness(cluster, step);
        step.put_private(self.vars.witness_online, self.members.when(online));
        if cluster.is_empty() {
            step.put(self.signals.quarantined, NodeSet::EMPTY);
            return step.put(self.signals.isolated, NodeSet::EMPTY);
        }
        if self.dynamic {
            self.assign_votes(cluster, step);
        }
        step.put_private(self.vars.current, cluster);
    }

    pub(super) fn initialise_votes(&self, step: &mut Step<'_, W>) {
        step.put(self.signals.voter, self.weighted);
        let witness = self.witness != Witness::None;
        step.put_private(self.vars.witness_votes, self.members.when(witness));
        step.put_private(self.vars.current, self.members);
        self.form(self.largest_group(self.ready(step), step), step);
    }

    /// Nodes that can form or join a cluster.
    fn ready(&self, step: &Step<'_, W>) -> NodeSet<W> {
        (step.get(self.process.works) & self.members) - step.get(self.signals.quarantined)
    }

    /// Members that send heartbeats. A driver sends them, even while the Cluster service hangs.
    fn beating(&self, step: &Step<'_, W>) -> NodeSet<W> {
        step.get(self.world.running) - step.get(self.vars.lost)
    }

    /// The time until these nodes have regrouped, if one of them misses another.
    fn detection(&self, nodes: NodeSet<W>, step: &Step<'_, W>) -> Option<Delay> {
        let beating = self.beating(step);
        let mut delay = None;
        for node in nodes & beating {
            let missed = nodes - (step.get(self.world.reach.at(node)) & beating);
            let near = if self.other_subnet.contains(node) {
                self.other_subnet
            } else {
                self.members - self.other_subnet
            };
            if missed.intersects(near) {
                return Some(self.times.same_subnet);
            }
            if !missed.is_empty() {
                delay = Some(self.times.cross_subnet);
            }
        }
        delay
    }

    /// Members shut down gracefully, one after the other. Each hands over its vote first.
    fn leave(&self, leaving: NodeSet<W>, step: &mut Step<'_, W>) {
        let staying = step.get(self.vars.cluster) - leaving;
        // A cluster that stops as a whole keeps its votes.
        for node in leaving.when(!staying.is_empty()) {
            let rest = step.get(self.vars.cluster).without(node);
            if self.dynamic {
                self.assign_votes(rest, step);
            }
            self.form(rest.when(self.has_majority(rest, step)), step);
        }
        if staying.is_empty() {
            self.form(staying, step);
        }
        self.drain(leaving, step);
    }

    /// The members have noticed that the cluster is not whole.
    fn regroup(&self, step: &mut Step<'_, W>) {
        let (before, beating) = (step.get(self.vars.cluster), self.beating(step));
        let cluster = self.winner(before & beating, step);
        self.form(cluster, step);
        let forced = self.largest_group(step.get(self.vars.forced) & beating, step);
        step.put_private(self.vars.forced, forced);
        let dropped = (before - cluster).when(!cluster.is_empty());
        self.isolate(dropped, step);
        for node in dropped.when(self.quarantine_threshold > 0) {
            let drops = (step.count(self.vars.drops.at(node)) + 1).min(self.quarantine_threshold);
            step.set_count(self.vars.drops.at(node), drops);
            step.arm_if_idle(self.vars.quarantine_window.at(node), Delay::Fixed(HOUR));
            let has_room =
                step.get(self.signals.quarantined).len() < (self.members.len() / 4).max(1);
            if drops == self.quarantine_threshold && has_room {
                step.insert(self.signals.quarantined, node);
                step.remove(self.signals.isolated, node);
            }
        }
    }

    /// Makes these nodes the cluster, whatever votes they have.
    fn impose(&self, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        let voters = nodes & self.weighted;
        // Microsoft's procedure gives the nodes of a backup site their votes as part of the recovery.
        step.put(self.signals.voter, voters.or(nodes));
        step.put_private(self.vars.witness_votes, NodeSet::EMPTY);
        step.put_private(self.vars.forced, NodeSet::EMPTY);
        step.put(self.signals.isolated, NodeSet::EMPTY);
        self.form(nodes, step);
    }

    pub(super) fn force_quorum(&self, named: NodeSet<W>, step: &mut Step<'_, W>) {
        let free = self.ready(step) - step.get(self.signals.member);
        let nodes = if named.is_empty() {
            // An operator prefers the side that serves clients.
            let waiting = step.get(self.signals.no_quorum);
            let served = waiting & step.get(self.world.clients);
            self.largest_group(served.or(waiting), step)
        } else {
            (named & free).at_most(1)
        };
        if !nodes.is_empty() {
            step.insert_all_private(self.vars.forced, self.extend(nodes, free, step));
        }
    }

    /// Whether a node can join the cluster, or a cluster can form.
    fn can_grow(&self, step: &Step<'_, W>) -> bool {
        let cluster = step.get(self.vars.cluster);
        let outside = self.ready(step) - step.get(self.signals.member);
        if cluster.is_empty() {
            !self.largest(outside, true, step).is_empty()
        } else {
            self.extend(cluster, outside, step) != cluster
        }
    }

    pub(super) fn update_membership(&self, step: &mut Step<'_, W>) {
        let vars = &self.vars;
        let present = step.get(self.process.present);
        let stopped = step.get(self.process.stopped);
        step.remove_all_private(vars.forced, stopped);
        let cluster = step.get(vars.cluster);
        let leaving = (cluster & stopped) - step.get(vars.lost);
        // A shutdown during an undetected failure cannot hand over its vote.
        if !leaving.is_empty() && !step.is_armed(vars.heartbeat) && !step.is_armed(vars.regroup) {
            self.leave(leaving, step);
        }
        let both = step.get(vars.cluster) | step.get(vars.forced);
        step.put_private(
            vars.lost,
            (step.get(vars.lost) | (both - present) | stopped) & both,
        );
        let beating = self.beating(step);
        if !step.get(vars.cluster).is_empty()
            && step.get(vars.cluster).is_subset(step.get(vars.lost))
        {
            self.form(NodeSet::EMPTY, step);
        }
        if step.get(vars.forced).is_subset(step.get(vars.lost)) {
            step.put_private(vars.forced, NodeSet::EMPTY);
        }
        let (cluster, forced) = (step.get(vars.cluster), step.get(vars.forced));
        // A forced cluster prevails once the other one is gone or in reach.
        let meets = self.extend(forced, cluster & beating, step) != forced;
        if !forced.is_empty() && (cluster.is_empty() || meets) {
            self.impose(forced, step);
        }
        let (cluster, forced) = (step.get(vars.cluster), step.get(vars.forced));
        let lost = step.get(vars.lost) & (cluster | forced);
        step.put_private(vars.lost, lost);
        step.put(self.signals.member, (cluster | forced) - lost);
        self.update_cluster_timers(beating, step);
        self.update_node_timers(beating, step);
    }

    /// Runs the timers of failure detection, joins and the witness, and publishes `no_quorum`.
    fn update_cluster_timers(&self, beating: NodeSet<W>, step: &mut Step<'_, W>) {
        let (vars, times) = (&self.vars, &self.times);
        let (cluster, forced) = (step.get(vars.cluster), step.get(vars.forced));
        let lost = step.get(vars.lost);

        let detection = self
            .detection(cluster, step)
            .or(self.detection(forced, step));
        // A cluster whose members all hang ends too, so that other nodes can form one.
        let all_hang = !cluster.is_empty() && !cluster.intersects(beating);
        let delay = detection.unwrap_or(times.same_subnet);
        step.arm_while(vars.heartbeat, detection.is_some() || all_hang, delay);
        let crashed = lost.intersects(step.get(self.world.up));
        step.arm_while(vars.regroup, crashed, Delay::Fixed(times.regroup));

        let whole = !step.is_armed(vars.heartbeat);
        let grows = self.can_grow(step);
        step.arm_while(vars.join, grows && whole, times.join);
        let waiting = self.ready(step).when(cluster.is_empty() && !grows);
        step.put(self.signals.no_quorum, waiting);
        let online = !step.get(vars.witness_online).is_empty();
        let reached = self.reaches_witness(cluster, step);
        step.arm_while(
            vars.witness_check,
            online && !reached,
            Delay::phase(times.witness_check),
        );
        step.arm_while(
            vars.witness_retry,
            !online && reached,
            Delay::phase(times.witness_retry),
        );
    }

    /// Runs each node's timers for a hung Cluster service and for the end of its quarantine.
    fn update_node_timers(&self, beating: NodeSet<W>, step: &mut Step<'_, W>) {
        let (vars, times) = (&self.vars, &self.times);
        let hung = (step.get(self.signals.member) & beating) - step.get(self.process.works);
        for node in self.members {
            step.arm_while(
                vars.hang.at(node),
                hung.contains(node),
                Delay::Fixed(times.hang),
            );
            let barred = step.has(self.signals.quarantined, node);
            step.arm_while(
                vars.quarantine.at(node),
                barred,
                Delay::Fixed(times.quarantine),
            );
        }
    }

    pub(super) fn membership_timer(&self, timer: Timer, step: &mut Step<'_, W>) {
        let vars = &self.vars;
        if [
            vars.heartbeat,
            vars.regroup,
            vars.witness_check,
            vars.witness_retry,
        ]
        .contains(&timer)
        {
            self.regroup(step);
        } else if timer == vars.join {
            let before = step.get(vars.cluster);
            let outside = self.ready(step) - step.get(self.signals.member);
            let cluster = if before.is_empty() {
                self.winner(outside, step)
            } else {
                self.extend(before, outside, step)
            };
            if !self.dynamic && !(cluster & self.weighted).is_subset(step.get(self.signals.voter)) {
                self.rejoin_static(cluster, step);
            }
            self.form(cluster, step);
            self.on_join(cluster - before, step);
        } else if let Some(node) = vars.hang.node(timer) {
            let kill = ProcessCommand::Kill(KillTarget::All);
            step.order_process(kill, &self.process_name, NodeSet::single(node));
        } else if let Some(node) = vars.quarantine.node(timer) {
            step.remove(self.signals.quarantined, node);
        } else if let Some(node) = vars.quarantine_window.node(timer) {
            step.set_count(vars.drops.at(node), 0);
        }
    }

    /// Without dynamic quorum, a forced cluster returns to the configured votes once it has a majority
    /// of them.
    fn rejoin_static(&self, cluster: NodeSet<W>, step: &mut Step<'_, W>) {
        let witness = self.witness != Witness::None;
        let votes =
            (cluster & self.weighted).len() + usize::from(self.reaches_witness(cluster, step));
        if 2 * votes > self.weighted.len() + usize::from(witness) {
            step.put(self.signals.voter, self.weighted);
            step.put_private(self.vars.witness_votes, self.members.when(witness));
        }
    }

    /// Why no cluster forms.
    pub(super) fn quorum_reason(&self, step: &Step<'_, W>) -> Option<Reason<'_, W>> {
        let groups = self.largest(step.get(self.signals.no_quorum), false, step);
        let nodes = *groups.first()?;
        let (votes, all) = self.votes(nodes, step);
        let witness = !step.get(self.vars.witness_votes).is_empty() && 2 * (votes + 1) > all;
        let is_stale =
            self.witness == Witness::Share && !nodes.intersects(step.get(self.vars.current));
        Some(match (witness, self.reaches_witness(nodes, step)) {
            (true, true) if is_stale => Reason::keyed("wsfc.partition_in_time", nodes),
            (true, false) => Reason::keyed("wsfc.no_witness", nodes).with([votes, all]),
            _ => Reason::keyed("wsfc.no_majority", nodes).with([votes, all]),
        })
    }
}

impl<const W: usize> Voting<W> for Wsfc<W> {
    fn observers(&self, step: &Step<'_, W>) -> NodeSet<W> {
        self.ready(step) | (step.get(self.signals.member) & self.beating(step))
    }

    fn ballot(&self, node: Node, step: &Step<'_, W>) -> Ballot {
        let (running, cluster) = (self.observers(step), step.get(self.vars.cluster));
        let group = self.extend(NodeSet::single(node), running, step);
        let members = group & step.get(self.signals.member);
        let here = members | group.when(members.is_empty());
        let voters = step.get(self.signals.voter);
        let (votes, all) = self.votes(here, step);
        let reaches = votes > (here & voters).len();
        // Only one side can lock the witness; the regroup decides which.
        let rivals = (cluster & self.beating(step)) - here;
        let has_rival = !self.largest(rivals, true, step).is_empty();
        let is_contested =
            reaches && has_rival && here.intersects(cluster) && self.has_majority(here, step);
        let witness = Voter {
            node: self.witness_host,
            kind: Some("witness"),
            votes: (all - voters.len()) as u64,
            counts: reaches && !has_rival,
        };
        let ballot = Ballot::majority(voters, here).with(witness);
        let quorate = ballot.quorate || here.intersects(step.get(self.vars.forced));
        let idle_witness = self.witness != Witness::None && all == voters.len();
        ballot
            .decided(quorate, "forced")
            .noting(is_contested, "contested")
            .noting(!quorate && !members.is_empty(), "unnoticed")
            .noting(
                self.dynamic && (voters != self.weighted || idle_witness),
                "dynamic",
            )
    }
}
