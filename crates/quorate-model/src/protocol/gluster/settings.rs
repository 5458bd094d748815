//! The validated settings of a volume.

use crate::automaton::{Delay, DistributionId, Nanos, Node, NodeSet, Registry};
use crate::protocol::ProtocolContext;
use crate::scenario::error::Result;

/// Which bricks a client must see.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Quorum {
    /// More than half, or exactly half with brick 1.
    Auto,
    /// At least this many.
    Count(usize),
}

impl Quorum {
    /// `afr_has_quorum`: whether the bricks that a client sees suffice, out of `bricks`.
    pub fn holds<const W: usize>(self, seen: NodeSet<W>, first: Node, bricks: usize) -> bool {
        let count = seen.len();
        match self {
            Quorum::Auto => 2 * count > bricks || (2 * count == bricks && seen.contains(first)),
            Quorum::Count(needed) => count >= needed,
        }
    }
}

/// When glusterd takes its own brick down.
pub struct ServerQuorum {
    /// Peers that must be there, itself included.
    pub needed: usize,
    pub notice: Delay,
}

/// The validated parameters.
pub struct Settings {
    pub writes: bool,
    pub quorum: Quorum,
    pub server_quorum: Option<ServerQuorum>,
    /// From the silence of a brick to the end of the connection; None: it never ends.
    pub ping: Option<Delay>,
    pub connect_link: Delay,
    pub connect_boot: Delay,
    pub connect_restart: Delay,
    pub connect_mount: Delay,
    pub stall_link: Delay,
    pub stall_boot: Delay,
    pub heal_timeout: Nanos,
    pub heal_missed: f64,
    pub heal_link: DistributionId,
    pub heal_boot: Delay,
    pub heal_restart: Delay,
}

impl Settings {
    /// Reads and checks the parameters, given the number of bricks.
    pub fn new<const W: usize>(
        ctx: &ProtocolContext<'_>,
        registry: &mut Registry<W>,
        bricks: usize,
    ) -> Result<Self> {
        let params = ctx.parameters;
        let ping = params.duration("network.ping_timeout")?;
        let heal_link = params.distribution("heal.link", ctx.files)?;
        Ok(Settings {
            writes: params.flag("writes")?,
            quorum: quorum(ctx, bricks)?,
            server_quorum: server_quorum(ctx, registry, bricks)?,
            // A ping goes out every T and has T to be answered.
            ping: (ping > Nanos::ZERO).then(|| Delay::between(ping, ping.times(2))),
            connect_link: ctx.delay("connect.link", registry)?,
            connect_boot: ctx.delay("connect.boot", registry)?,
            connect_restart: ctx.delay("connect.restart", registry)?,
            connect_mount: ctx.delay("connect.mount", registry)?,
            stall_link: ctx.delay("return_stall.link", registry)?,
            stall_boot: ctx.delay("return_stall.boot", registry)?,
            heal_timeout: params.positive_duration("cluster.heal_timeout")?,
            heal_missed: params.share("heal.missed")?,
            heal_link: registry.distribution(heal_link),
            heal_boot: ctx.delay("heal.boot", registry)?,
            heal_restart: ctx.delay("heal.restart", registry)?,
        })
    }
}

fn quorum(ctx: &ProtocolContext<'_>, bricks: usize) -> Result<Quorum> {
    const COUNT: &str = "cluster.quorum_count";
    let params = ctx.parameters;
    let by_default = if bricks > 2 {
        Quorum::Auto
    } else {
        Quorum::Count(1)
    };
    let count = params.integer(COUNT, 1, i64::from(u16::MAX))? as usize;
    let words = [
        ("default", by_default),
        ("auto", Quorum::Auto),
        ("none", Quorum::Count(1)),
        ("fixed", Quorum::Count(count)),
    ];
    if count > bricks {
        let message = format!(
            "the quorum is {count} bricks, but `{}` has {bricks}",
            ctx.name
        );
        return Err(params.error(COUNT, message));
    }
    params.word("cluster.quorum_type", &words)
}

fn server_quorum<const W: usize>(
    ctx: &ProtocolContext<'_>,
    registry: &mut Registry<W>,
    bricks: usize,
) -> Result<Option<ServerQuorum>> {
    let params = ctx.parameters;
    let on = params.word(
        "cluster.server_quorum_type",
        &[("none", false), ("server", true)],
    )?;
    let ratio = params.integer("cluster.server_quorum_ratio", 1, 100)? as usize;
    let notice = params.distribution("server_quorum.notice", ctx.files)?;
    Ok(on.then(|| ServerQuorum {
        needed: (bricks * ratio).div_ceil(100),
        notice: registry.delay(&notice),
    }))
}
