//! Chooses the nodes whose crash measures the failover of a service.
//!
//! A pilot has crashed every node in a few trials. The *active* node is the one whose crash interrupts the
//! service longest, such as a primary. Nodes belong to groups, such as the web servers or the databases. A group
//! is *fatal* if in every trial the crash of one of its nodes leaves the service down: it has no failover.

/// The trials of the pilot, each with other offsets of the timers. It takes several to see whether the active
/// role moves with the offsets, and each costs a crash per node.
pub(super) const PILOT: usize = 4;
/// A node may be the active one if its crash interrupts for at least this share of the trial's longest
/// interruption. It is a heuristic: a larger share mistakes the scatter of failover times for a moving role, and
/// a smaller one takes the brief interruption by a standby for a failover.
const LONG_SHARE: f64 = 0.5;

/// For each trial, how many seconds the crash of one node interrupts the service; None if the service stays down.
pub(super) type Pilot = [Option<f64>; PILOT];

/// The nodes whose crash is tried on one service.
pub(super) struct Victims {
    /// With a failover, the active node, or all candidates if that role moves. Without one, the nodes of a fatal
    /// group whose crash can leave the service down.
    pub nodes: Vec<usize>,
    /// Whether an active node was found.
    pub can_fail_over: bool,
    /// The group that reports name: the one of all active nodes, or the one that should fail over but cannot.
    pub group: Option<usize>,
    /// Whether any crash of the pilot has left the service down.
    pub is_any_fatal: bool,
}

impl Victims {
    /// `pilots` and `groups` have an entry for each node. `clustered` lists the groups that are meant to fail over.
    pub fn of(pilots: &[Pilot], groups: &[usize], clustered: &[usize]) -> Victims {
        let fatal = fatal_groups(pilots, groups);
        let is_any_fatal = pilots.iter().flatten().any(Option::is_none);
        // A cluster that cannot fail over is the finding. The failover time of another group would hide it.
        let broken_cluster = fatal
            .iter()
            .copied()
            .find(|group| clustered.contains(group));
        let active = match broken_cluster {
            Some(_) => Vec::new(),
            None => active_nodes(pilots, groups, &fatal),
        };
        if let Some(first) = active.first() {
            let group = groups[*first];
            let is_one_group = active.iter().all(|node| groups[*node] == group);
            return Victims {
                nodes: active,
                can_fail_over: true,
                group: is_one_group.then_some(group),
                is_any_fatal,
            };
        }
        // Without a failover, crash the nodes that stop the service, to measure the outage until people end it.
        let fatal_group = broken_cluster.or(fatal.first().copied());
        let can_stop =
            |node: &usize| Some(groups[*node]) == fatal_group && pilots[*node].contains(&None);
        Victims {
            nodes: (0..groups.len()).filter(can_stop).collect(),
            can_fail_over: false,
            group: broken_cluster,
            is_any_fatal,
        }
    }
}

/// The fatal groups. The node that stops the service may differ between trials, because roles can move.
fn fatal_groups(pilots: &[Pilot], groups: &[usize]) -> Vec<usize> {
    let is_fatal = |group: &usize, trial: usize| {
        pilots
            .iter()
            .zip(groups)
            .any(|(pilot, other)| other == group && pilot[trial].is_none())
    };
    groups
        .iter()
        .copied()
        .filter(|group| (0..PILOT).all(|trial| is_fatal(group, trial)))
        .collect()
}

/// The active node outside the `fatal` groups, or all candidates if that role moves with the timer offsets.
fn active_nodes(pilots: &[Pilot], groups: &[usize], fatal: &[usize]) -> Vec<usize> {
    let nodes = 0..groups.len();
    let viable = Vec::from_iter(nodes.filter(|node| !fatal.contains(&groups[*node])));
    // A crash that leaves the service down has no failover time, so it adds nothing to a node's rank.
    let time = |node: usize, trial: usize| pilots[node][trial].unwrap_or(0.0);
    let longest = |trial| {
        viable
            .iter()
            .map(|node| time(*node, trial))
            .fold(0.0, f64::max)
    };
    let is_long = |node: usize, trial: usize| time(node, trial) >= LONG_SHARE * longest(trial);
    let trials = || 0..PILOT;
    // If one group is fatal and the other nodes interrupt nothing, those are mere standbys or witnesses. Without
    // a fatal group, no interruption means a seamless failover, which is reported as one of 0 s.
    if !fatal.is_empty() && trials().all(|trial| longest(trial) == 0.0) {
        return Vec::new();
    }
    let total = |node: &usize| trials().map(|trial| time(*node, trial)).sum::<f64>();
    let always_long = viable
        .iter()
        .copied()
        .filter(|node| trials().all(|trial| is_long(*node, trial)));
    if let Some(node) = always_long.max_by(|a, b| total(a).total_cmp(&total(b))) {
        return vec![node];
    }
    // The role moves, so in later trials it may be on any node of a group that has held it.
    let ever_long = viable
        .iter()
        .filter(|node| trials().any(|trial| is_long(**node, trial)));
    let candidate_groups = Vec::from_iter(ever_long.map(|node| groups[*node]));
    let is_candidate = |node: &usize| candidate_groups.contains(&groups[*node]);
    viable.iter().copied().filter(is_candidate).collect()
}
