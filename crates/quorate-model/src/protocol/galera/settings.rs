//! The validated settings of a cluster, from `models/galera/parameters.toml` and the scenario.

use crate::automaton::{Delay, Nanos, Node, NodeSet, Registry};
use crate::protocol::{ProtocolContext, by_node};
use crate::scenario::error::Result;

/// The largest pc.weight that the provider takes.
const MAX_WEIGHT: i64 = 255;
/// The largest gmcast.segment that the provider takes.
const MAX_SEGMENT: i64 = 255;

/// The measured frequencies of 0, 1, 2, ... extra retransmission rounds that members need to agree
/// on a view (a new membership), by their number.
pub struct Rounds {
    of_two: Vec<f64>,
    of_three: Vec<f64>,
    of_more: Vec<f64>,
}

impl Rounds {
    fn new(ctx: &ProtocolContext<'_>, path: &str) -> Result<Self> {
        let weights = |size: &str| ctx.parameters.weights(&format!("rounds.{path}.{size}"));
        Ok(Rounds {
            of_two: weights("two")?,
            of_three: weights("three")?,
            of_more: weights("more")?,
        })
    }

    /// The weights of 0, 1, 2, ... extra rounds for a view of size `nodes`.
    pub fn of(&self, nodes: usize) -> &[f64] {
        match nodes {
            // A single node has nobody to agree with.
            0 | 1 => &[1.0],
            2 => &self.of_two,
            3 => &self.of_three,
            _ => &self.of_more,
        }
    }
}

/// gmcast looks this often whether its connections are alive (gmcast.cpp,
/// `check_period_`; no option).
const LIVENESS_CHECK: Nanos = Nanos(500_000_000);

/// The validated parameters.
pub struct Settings {
    /// evs.suspect_timeout in a primary view.
    pub silence: Delay,
    /// `silence` without writes: shorter by the age of the last keepalive.
    pub silence_idle: Delay,
    /// evs.inactive_check_period.
    check_period: Nanos,
    /// evs.join_retrans_period.
    pub round: Nanos,
    /// evs.install_timeout.
    pub install: Delay,
    /// gmcast.peer_timeout.
    pub peer_timeout: Delay,
    /// The duration of a view change after a graceful leave, if it needs no retransmission.
    pub leave: Delay,
    /// The most that processing adds to the timers of a view change.
    pub processing_time: Nanos,
    /// The extra rounds after a crash, and after a graceful leave.
    pub after_crash: Rounds,
    pub after_leave: Rounds,
    /// The extra rounds when members merge of which none is primary.
    pub merge: Rounds,
    /// The extra rounds when members that kept running return to a primary view.
    pub rejoin: Rounds,
    /// The weights of 0, 1, 2, ... more rounds after evs.install_timeout.
    pub expired: Vec<f64>,
    /// The probability that the survivors evict each other at that timeout.
    pub breakup: f64,
    /// Until members make contact after a start, a healed partition or a thaw.
    pub contact_start: Delay,
    pub contact_heal: Delay,
    pub contact_thaw: Delay,
    /// How long writes block while a started node joins.
    pub join_stall: Delay,
    pub join_stall_of_two: Delay,
    /// How long writes still block after a cut shorter or longer than `peer_timeout`, or a thaw.
    pub hang_short: Delay,
    pub hang_long: Delay,
    pub hang_thaw: Delay,
    /// Until a cut path counts as failed and a third member relays.
    pub hang_detour: Delay,
    /// pc.recovery, pc.ignore_quorum, pc.ignore_sb (split brain) and pc.wait_prim_timeout.
    pub pc_recovery: bool,
    pub ignore_quorum: bool,
    pub ignore_sb: bool,
    pub wait_prim: Delay,
    /// gmcast.segment by node.
    pub segments: Vec<u64>,
    /// The members whose pc.weight is not 1, with theirs.
    weights: Vec<(Node, u64)>,
    /// How long an absence the write-set cache bridges; `None`: any.
    pub gcache_window: Option<Delay>,
    /// The stages of a state transfer: the handshake, then the copy and the catching up of an
    /// incremental (IST) or a full one (SST). `ist_finish_running` is for a server that has not
    /// restarted.
    pub prepare: Delay,
    pub ist_copy: Delay,
    pub ist_finish: Delay,
    pub ist_finish_running: Delay,
    pub sst_copy: Delay,
    pub sst_finish: Delay,
    pub sst_blocks_donor: bool,
    /// Whether the cluster has just been set up, so that no member has restarted yet.
    pub(super) is_new_cluster: bool,
    /// The time that pc.bootstrap=YES takes.
    pub bootstrap: Delay,
    /// The time from a start with --wsrep-new-cluster to the primary view.
    pub new_cluster: Delay,
}

impl Settings {
    /// Reads and checks the parameters; `members` in the order of a weight list.
    pub fn new<const W: usize>(
        ctx: &ProtocolContext<'_>,
        registry: &mut Registry<W>,
        members: &[Node],
    ) -> Result<Self> {
        let params = ctx.parameters;
        let (silence, silence_idle) = silence(ctx)?;
        let peer_timeout = params.positive_duration("gmcast.peer_timeout")?;
        Ok(Settings {
            silence,
            silence_idle,
            check_period: params.positive_duration("evs.inactive_check_period")?,
            round: params.positive_duration("evs.join_retrans_period")?,
            install: Delay::Fixed(install(ctx)?),
            peer_timeout: Delay::Fixed(peer_timeout),
            hang_detour: Delay::after(peer_timeout, LIVENESS_CHECK),
            leave: ctx.delay("leave.time", registry)?,
            processing_time: params.duration("rounds.overhead")?,
            after_crash: Rounds::new(ctx, "crash")?,
            after_leave: Rounds::new(ctx, "leave")?,
            merge: Rounds::new(ctx, "merge")?,
            rejoin: Rounds::new(ctx, "rejoin")?,
            expired: params.weights("rounds.expired")?,
            breakup: params.share("install.breakup")?,
            contact_start: ctx.delay("contact.start", registry)?,
            contact_heal: ctx.delay("contact.heal", registry)?,
            contact_thaw: ctx.delay("contact.thaw", registry)?,
            join_stall: ctx.delay("join.stall", registry)?,
            join_stall_of_two: ctx.delay("join.stall_of_two", registry)?,
            hang_short: ctx.delay("hang.short_cut", registry)?,
            hang_long: ctx.delay("hang.long_cut", registry)?,
            hang_thaw: ctx.delay("hang.thaw", registry)?,
            pc_recovery: params.flag("pc.recovery")?,
            ignore_quorum: params.flag("pc.ignore_quorum")?,
            ignore_sb: params.flag("pc.ignore_sb")?,
            wait_prim: Delay::Fixed(params.positive_duration("pc.wait_prim_timeout")?),
            segments: by_node::numbers(ctx, registry, "gmcast.segment", members, MAX_SEGMENT)?,
            weights: weights(ctx, registry, members)?,
            gcache_window: ctx.derived_delay("gcache.window", registry),
            prepare: ctx.delay("transfer.prepare", registry)?,
            ist_copy: ctx.delay("ist.copy", registry)?,
            ist_finish: ctx.delay("ist.finish", registry)?,
            ist_finish_running: ctx.delay("ist.finish_running", registry)?,
            sst_copy: ctx.delay("sst.copy", registry)?,
            sst_finish: ctx.delay("sst.fixed", registry)?,
            is_new_cluster: params.is_new_cluster(),
            sst_blocks_donor: params.flag("sst.blocks_donor")?,
            bootstrap: ctx.delay("bootstrap.time", registry)?,
            new_cluster: ctx.delay("bootstrap.new_cluster", registry)?,
        })
    }

    /// The time to the first inactivity check among `members` nodes: exact for one; for more,
    /// uniform with the mean of the smallest of their offsets.
    pub fn first_check(&self, members: usize) -> Delay {
        let longest = 2 * u128::from(self.check_period.0) / (members as u128 + 1);
        Delay::phase(Nanos(longest as u64))
    }

    /// `count` whole rounds, plus up to `overhead` of processing time.
    pub fn rounds(&self, count: usize, overhead: Nanos) -> Delay {
        let low = self.round.times(count as u64);
        Delay::after(low, overhead)
    }

    /// The votes of a set of nodes.
    pub fn votes<const W: usize>(&self, nodes: NodeSet<W>) -> u64 {
        let others = self
            .weights
            .iter()
            .filter(|(node, _)| nodes.contains(*node));
        others.fold(nodes.len() as u64, |votes, (_, weight)| votes + weight - 1)
    }

    /// The quorum rule of `Proto::have_quorum`: who is here, who left gracefully, and
    /// who was in the last primary view.
    pub fn quorum<const W: usize>(
        &self,
        here: NodeSet<W>,
        left: NodeSet<W>,
        of: NodeSet<W>,
    ) -> bool {
        let votes = 2 * self.votes(here & of) + self.votes(left & of);
        let all = self.votes(of);
        self.ignore_quorum || votes > all || (self.ignore_sb && votes == all)
    }
}

/// The time from the failure of a peer until it is suspected, in a primary view and outside one.
/// The timeout counts from its last message. With steady writes that is at the failure; otherwise
/// it is a keepalive, up to one period earlier.
fn silence(ctx: &ProtocolContext<'_>) -> Result<(Delay, Delay)> {
    let params = ctx.parameters;
    let inactive = params.positive_duration("evs.inactive_timeout")?;
    let suspect = params
        .positive_duration("evs.suspect_timeout")?
        .min(inactive);
    let keepalive = params.positive_duration("evs.keepalive_period")?;
    if keepalive >= suspect {
        return Err(params.error(
            "evs.suspect_timeout",
            "evs.suspect_timeout must be longer than evs.keepalive_period: idle nodes would suspect each other",
        ));
    }
    let idle = Delay::between(suspect - keepalive, suspect);
    let writing = if params.flag("traffic")? {
        Delay::Fixed(suspect)
    } else {
        idle
    };
    Ok((writing, idle))
}

/// evs.install_timeout, by default half of evs.inactive_timeout.
fn install(ctx: &ProtocolContext<'_>) -> Result<Nanos> {
    const PATH: &str = "evs.install_timeout";
    let params = ctx.parameters;
    match params.text(PATH) {
        Ok("") => Ok(Nanos(
            params.positive_duration("evs.inactive_timeout")?.0 / 2,
        )),
        _ => params.positive_duration(PATH),
    }
}

/// The weights that are not 1; arbitrators come last in a list.
fn weights<const W: usize>(
    ctx: &ProtocolContext<'_>,
    registry: &Registry<W>,
    members: &[Node],
) -> Result<Vec<(Node, u64)>> {
    const PATH: &str = "pc.weight";
    let weights = by_node::numbers(ctx, registry, PATH, members, MAX_WEIGHT)?;
    if members.iter().all(|node| weights[node.index()] == 0) {
        let message = "no member has a vote: all weights are zero";
        return Err(ctx.parameters.error(PATH, message));
    }
    let all = members.iter().map(|node| (*node, weights[node.index()]));
    Ok(all.filter(|(_, weight)| *weight != 1).collect())
}
