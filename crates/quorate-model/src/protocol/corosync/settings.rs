//! The parameters of an instance, read and checked.

use super::broken_path::BrokenPath;
use super::qdevice::{Algorithm, DeviceSettings, Preferred, Server};
use super::votes::{Rules, TieBreaker};
use crate::automaton::gray::{Detector, Transport};
use crate::automaton::{Delay, Nanos, Node, NodeSet, Registry};
use crate::protocol::optional_set::OptionalSet;
use crate::protocol::{ProtocolContext, by_node};
use crate::scenario::error::Result;

/// Each pair of members has a timer of its own, so their number is kept small.
pub const MAX_MEMBERS: usize = 64;
/// votequorum.c keeps the quorum in eight bits.
const MAX_VOTES: u64 = 255;
/// The interval that corosync adds for rounding: 1000 / HZ (totemconfig.c).
const ROUNDING_MILLISECONDS: f64 = 10.0;

/// The delays of totem and knet.
pub struct Timing {
    /// From the last sign of a member to the loss of the token.
    pub token_loss: Delay,
    pub consensus: Delay,
    pub token_retransmit: Nanos,
    /// The time until a link is up: from a process that has just started, to such a process, and
    /// between two running processes after a cut.
    pub link_up_fresh: Delay,
    pub link_up: Delay,
    pub link_healed: Delay,
    pub link_down: Delay,
    pub(super) pings: Detector,
    pub start: Delay,
    pub form: Delay,
    pub leave: Delay,
    pub merge: Delay,
    /// The merge after 1, 2, ... lost commit tokens.
    pub lost_commits: Vec<f64>,
    pub broken_path: BrokenPath,
}

fn milliseconds(count: f64) -> Nanos {
    Nanos::from_seconds(count / 1000.0)
}

/// The value of a parameter, or `derived` if it is zero.
fn or_derived(ctx: &ProtocolContext<'_>, path: &str, derived: Nanos) -> Result<Nanos> {
    let given = ctx.parameters.duration(path)?;
    Ok(if given == Nanos::ZERO { derived } else { given })
}

impl Timing {
    /// Reads the timing of a cluster with `members` nodes.
    pub fn read<const W: usize>(
        ctx: &ProtocolContext<'_>,
        registry: &mut Registry<W>,
        members: usize,
    ) -> Result<Timing> {
        let params = ctx.parameters;
        // With one or two nodes the coefficient does not apply.
        let extra = params
            .duration("token_coefficient")?
            .times(members.saturating_sub(2) as u64);
        let token = params.positive_duration("token")? + extra;
        let retransmits = params.integer("token_retransmits_before_loss_const", 1, 1000)? as f64;
        let token_ms = token.seconds() * 1000.0;
        // Whole milliseconds, as in the source.
        let retransmit_ms = (token_ms / (retransmits + 0.2)).floor();
        let hold_ms = (retransmit_ms * 0.8 - ROUNDING_MILLISECONDS)
            .floor()
            .max(1.0);
        let hold = or_derived(ctx, "hold", milliseconds(hold_ms))?;
        if hold >= token {
            return Err(params.error("hold", "hold must be shorter than the token timeout"));
        }
        let consensus = or_derived(ctx, "consensus", milliseconds(1.2 * token_ms))?;
        let pongs = params.integer("knet.pong_count", 1, 255)? as u64;
        let interval = Nanos(token.0 / (2 * pongs));
        let interval = or_derived(ctx, "knet.ping_interval", interval)?;
        let tick = params.positive_duration("knet.tick")?;
        let period = tick.times(interval.0.div_ceil(tick.0));
        let pong_time = period.times(pongs);
        let timeout = or_derived(ctx, "knet.ping_timeout", Nanos(token.0 / pongs))?;
        let healed = pong_time + params.duration("overhead.heal")?;
        let broken_path = BrokenPath::read(ctx, token, consensus, registry)?;
        let mut delay = |path: &str| ctx.delay(path, registry);
        Ok(Timing {
            token_loss: Delay::between(token - hold, token),
            consensus: Delay::Fixed(consensus),
            token_retransmit: milliseconds(retransmit_ms),
            link_up_fresh: Delay::Fixed(pong_time),
            link_up: Delay::after(pong_time, period),
            link_healed: Delay::after(healed, period),
            pings: Detector {
                transport: Transport::Ping,
                interval: period,
                timeout: token,
            },
            link_down: Delay::Fixed(timeout),
            start: delay("overhead.start")?,
            form: delay("overhead.form")?,
            leave: delay("overhead.leave")?,
            merge: delay("overhead.merge")?,
            lost_commits: params.weights("overhead.lost_commits")?,
            broken_path,
        })
    }
}

/// The rules of votequorum; refuses what corosync refuses or silently disables.
pub fn rules<const W: usize>(
    ctx: &ProtocolContext<'_>,
    registry: &Registry<W>,
    members: &[Node],
    device: Option<&DeviceSettings>,
) -> Result<Rules> {
    let params = ctx.parameters;
    let votes = by_node::numbers(ctx, registry, "quorum.votes", members, MAX_VOTES as i64)?;
    let sum: u64 = members.iter().map(|node| votes[node.index()]).sum();
    let device_votes = device.map_or(0, |device| device.votes);
    let expected = match params.integer("quorum.expected_votes", 0, MAX_VOTES as i64)? as u64 {
        0 => sum + device_votes,
        given => given,
    };
    if sum == 0 || sum + device_votes > MAX_VOTES {
        let message = format!("{} votes in all", sum + device_votes);
        return Err(params
            .error("quorum.votes", message)
            .help(format!("there must be 1 to {MAX_VOTES}")));
    }
    let two_node = params.flag("quorum.two_node")?;
    let wait = [("auto", None), ("on", Some(true)), ("off", Some(false))];
    let wait_for_all = params
        .word("quorum.wait_for_all", &wait)?
        .unwrap_or(two_node);
    let rules = Rules {
        votes,
        expected,
        device_votes,
        two_node,
        wait_for_all,
        last_man_standing: params.flag("quorum.last_man_standing")?,
        window: Delay::Fixed(params.positive_duration("quorum.last_man_standing_window")?),
        tie_breaker: tie_breaker(ctx, registry, members)?,
    };
    check(ctx, &rules, members.len(), sum, device.is_some())?;
    Ok(rules)
}

fn check(
    ctx: &ProtocolContext<'_>,
    rules: &Rules,
    members: usize,
    sum: u64,
    device: bool,
) -> Result<()> {
    let params = ctx.parameters;
    let tie_breaker = rules.tie_breaker.is_some();
    let refuse =
        |path: &str, message: &str, help: &str| Err(params.error(path, message).help(help));
    if rules.two_node && members != 2 {
        let message = format!("two_node with {members} members");
        return refuse(
            "quorum.two_node",
            &message,
            "two_node needs exactly two members",
        );
    }
    if rules.two_node && (tie_breaker || device) {
        return refuse(
            "quorum.two_node",
            "two_node cannot be combined with auto_tie_breaker or a quorum device",
            "choose one: a partition is decided by a fencing race, by the node id, or by qnetd",
        );
    }
    if device && rules.last_man_standing {
        return refuse(
            "quorum.last_man_standing",
            "last_man_standing does not go with a quorum device: corosync disables the device",
            "leave it away; the algorithm `lms` of the device does the same",
        );
    }
    if device && tie_breaker {
        return refuse(
            "quorum.auto_tie_breaker",
            "auto_tie_breaker does not go with a quorum device: corosync disables the device",
            "leave it away; the device has a tie_breaker of its own",
        );
    }
    if tie_breaker && sum % 2 == 1 && !rules.wait_for_all {
        return refuse(
            "quorum.auto_tie_breaker",
            "auto_tie_breaker with an odd number of votes needs wait_for_all: corosync disables it",
            "add wait_for_all = \"on\"",
        );
    }
    if rules.last_man_standing && rules.votes.iter().any(|votes| *votes > 1) {
        return refuse(
            "quorum.last_man_standing",
            "last_man_standing needs members with one vote each: corosync disables it",
            "leave quorum.votes away",
        );
    }
    Ok(())
}

fn tie_breaker<const W: usize>(
    ctx: &ProtocolContext<'_>,
    registry: &Registry<W>,
    members: &[Node],
) -> Result<Option<TieBreaker>> {
    const PATH: &str = "quorum.auto_tie_breaker_node";
    if !ctx.parameters.flag("quorum.auto_tie_breaker")? {
        return Ok(None);
    }
    Ok(Some(match ctx.parameters.text(PATH)? {
        "lowest" => TieBreaker::Lowest,
        "highest" => TieBreaker::Highest,
        names => TieBreaker::List(
            names
                .split_whitespace()
                .map(|name| member(ctx, registry, members, PATH, name))
                .collect::<Result<Vec<Node>>>()?,
        ),
    }))
}

fn member<const W: usize>(
    ctx: &ProtocolContext<'_>,
    registry: &Registry<W>,
    members: &[Node],
    path: &str,
    name: &str,
) -> Result<Node> {
    let named = registry.node_named(name);
    named.filter(|node| members.contains(node)).ok_or_else(|| {
        let message = format!("`{}` has no member `{name}`", ctx.name);
        ctx.parameters
            .error(path, message)
            .help("give \"lowest\", \"highest\", or members by name")
    })
}

/// The quorum device, if there is one.
pub fn device<const W: usize>(
    ctx: &ProtocolContext<'_>,
    registry: &mut Registry<W>,
    members: &[Node],
) -> Result<Option<DeviceSettings>> {
    let params = ctx.parameters;
    let algorithms = [
        ("", None),
        ("ffsplit", Some(Algorithm::FiftyFifty)),
        ("lms", Some(Algorithm::LastManStanding)),
    ];
    let Some(algorithm) = params.word("qdevice.algorithm", &algorithms)? else {
        return Ok(None);
    };
    let one_each = by_node::numbers(ctx, registry, "quorum.votes", members, MAX_VOTES as i64)?
        .iter()
        .all(|votes| *votes == 1);
    let votes = match (params.integer("qdevice.votes", 0, 255)? as u64, algorithm) {
        (0, Algorithm::FiftyFifty) => 1,
        (0, Algorithm::LastManStanding) => members.len().saturating_sub(1) as u64,
        (given, _) => given,
    };
    if algorithm == Algorithm::FiftyFifty && (votes != 1 || !one_each) {
        let message = "ffsplit works only if the device and every member have exactly one vote";
        return Err(params.error("qdevice.votes", message));
    }
    const TIE: &str = "qdevice.tie_breaker";
    let tie_breaker = match params.text(TIE)? {
        "lowest" => Preferred::Lowest,
        "highest" => Preferred::Highest,
        name => Preferred::Member(member(ctx, registry, members, TIE, name)?),
    };
    let timeout = params.positive_duration("qdevice.timeout")?;
    let mut delay = |path: &str| ctx.delay(path, registry);
    Ok(Some(DeviceSettings {
        algorithm,
        votes,
        tie_breaker,
        // qdevice-net-instance.c, qnet-config.h: the heartbeat interval is 0.8 * timeout. qnetd
        // drops a client after 1.5 intervals of silence. A client that asks too early retries after
        // a quarter of an interval.
        lost: Delay::between(Nanos(timeout.0 / 10 * 8), Nanos(timeout.0 / 10 * 16)),
        dropped: Delay::between(Nanos(timeout.0 / 10 * 4), Nanos(timeout.0 / 10 * 12)),
        again: Delay::Fixed(Nanos(timeout.0 / 10 * 2)),
        keeps_active: params.flag("qdevice.keep_active_partition_tie_breaker")?,
        sync: Delay::Fixed(params.positive_duration("qdevice.sync_timeout")?),
        answer: delay("qdevice.answer")?,
        connect: delay("qdevice.connect")?,
        wait_for_all: params.text("quorum.wait_for_all")? == "on",
    }))
}

/// Where qnetd is: on a node of the scenario, or wherever `reach` leads.
pub fn server<const W: usize>(
    ctx: &ProtocolContext<'_>,
    registry: &Registry<W>,
    members: NodeSet<W>,
) -> Result<Server<W>> {
    let params = ctx.parameters;
    let name = params.text("qdevice.host")?;
    let host = match (name, registry.node_named(name)) {
        ("", _) => None,
        (_, Some(node)) => Some(node),
        _ => {
            let message = format!("there is no node `{name}` for qnetd");
            return Err(params.error("qdevice.host", message).help(
                "add a [[node]] that is not a member, or list the nodes that reach it in qdevice.reach",
            ));
        }
    };
    let works = match params.text("qdevice.host_process")? {
        "" => ctx.signals.running,
        _ => ctx.process("qdevice.host_process")?.works,
    };
    Ok(Server {
        reach: OptionalSet::read(ctx, "qdevice.reach", members)?,
        host: host.map(|node| (node, works)),
        paths: ctx.signals.reach,
    })
}
