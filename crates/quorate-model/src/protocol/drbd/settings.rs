//! The parameters of a mirrored device, read and checked.

use super::amount::Ladder;
use crate::automaton::gray::{Detector, Transport};
use crate::automaton::{Blueprint, Delay, Distribution, Life, Nanos, NodeSet};
use crate::protocol::Site;
use crate::scenario::document::Value;
use crate::scenario::error::Result;

/// When a write counts as done.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Protocol {
    A,
    B,
    C,
}

const PROTOCOLS: [(&str, Protocol); 3] =
    [("A", Protocol::A), ("B", Protocol::B), ("C", Protocol::C)];

/// Whose changes are thrown away when neither side is primary any more.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NoPrimary {
    Disconnect,
    DiscardYounger,
    DiscardOlder,
    DiscardZero,
    DiscardLeast,
}

const NO_PRIMARY: [(&str, NoPrimary); 5] = [
    ("disconnect", NoPrimary::Disconnect),
    ("discard-younger-primary", NoPrimary::DiscardYounger),
    ("discard-older-primary", NoPrimary::DiscardOlder),
    ("discard-zero-changes", NoPrimary::DiscardZero),
    ("discard-least-changes", NoPrimary::DiscardLeast),
];

/// Whose changes are thrown away when one side is primary.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OnePrimary {
    Disconnect,
    DiscardSecondary,
    Consensus,
}

const ONE_PRIMARY: [(&str, OnePrimary); 3] = [
    ("disconnect", OnePrimary::Disconnect),
    ("discard-secondary", OnePrimary::DiscardSecondary),
    ("consensus", OnePrimary::Consensus),
];

/// What a primary does about a peer that it has lost.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fencing {
    DontCare,
    ResourceOnly,
    /// Its writes wait until the peer is outdated or fenced.
    ResourceAndStonith,
}

const FENCING: [(&str, Fencing); 3] = [
    ("dont-care", Fencing::DontCare),
    ("resource-only", Fencing::ResourceOnly),
    ("resource-and-stonith", Fencing::ResourceAndStonith),
];

/// How many nodes a node must see.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Quorum {
    Off,
    Majority,
    All,
    /// So many.
    Count(usize),
}

impl Quorum {
    /// The number required among so many voters.
    pub fn of(self, voters: usize) -> usize {
        match self {
            Quorum::Off => 0,
            Quorum::Majority => voters / 2 + 1,
            Quorum::All => voters,
            Quorum::Count(count) => count,
        }
    }
}

const QUORUM: [(&str, Quorum); 3] = [
    ("off", Quorum::Off),
    ("majority", Quorum::Majority),
    ("all", Quorum::All),
];

/// Everything that the automaton does not change.
pub struct Settings<const W: usize> {
    pub protocol: Protocol,
    pub diskless: NodeSet<W>,
    pub ladder: Ladder,
    /// Resynchronisation of what a crashed primary may have written alone.
    pub activity_log: Nanos,
    /// From the silence of a peer to the end of the connection.
    pub loss: Delay,
    pub retry: Delay,
    pub connect: Delay,
    pub no_primary: NoPrimary,
    pub one_primary: OnePrimary,
    pub fencing: Fencing,
    pub fence_peer: Delay,
    /// The lives of each disk, and the time until a new one is there.
    pub disk: Option<(Life, Delay)>,
    pub quorum: Quorum,
    /// How many of the connected disks must be UpToDate.
    pub redundancy: Quorum,
    /// Do writes fail without quorum, instead of waiting?
    pub errors_without_quorum: bool,
    /// How long the init script waits for its peers: after an orderly life, and after
    /// one that ended without them; none where it does not, or waits for ever.
    pub wait: Option<(Nanos, Nanos)>,
    /// With protocol A: how far a peer is behind.
    pub lag: Nanos,
}

impl<const W: usize> Settings<W> {
    pub fn read(site: &Site<'_>, blueprint: &mut Blueprint<W>) -> Result<Self> {
        let p = site.parameters;
        let diskless = site.nodes_or("diskless", NodeSet::EMPTY, blueprint)?;
        if site.members() - diskless == NodeSet::EMPTY {
            return Err(p.error("diskless", "at least one node needs a disk"));
        }
        let rate = p.bytes("resync_rate")?;
        let (size, changes) = (p.bytes("size")?, p.bytes("changes")?);
        for (path, value) in [("resync_rate", rate), ("size", size), ("changes", changes)] {
            if value <= 0.0 {
                return Err(p.error(path, format!("`{path}` must be more than zero")));
            }
        }
        // Both go on with the disk of a peer.
        p.word("disk.on_io_error", &[("detach", ()), ("pass-on", ())])?;
        let failure = p.distribution("disk.failure", site.files)?;
        let replacement = p.distribution("disk.replacement", site.files)?;
        let disk = (failure != Distribution::Never).then(|| {
            let lives = blueprint.life_of_part(&failure, !replacement.is_never());
            (lives, blueprint.delay(&replacement))
        });
        let mut delay = |path: &str| -> Result<Delay> {
            Ok(blueprint.delay(&p.distribution(path, site.files)?))
        };
        let (connect, fence_peer) = (delay("net.connect")?, delay("disk.fence_peer")?);
        Ok(Settings {
            lag: p.duration("lag")?,
            protocol: p.word("protocol", &PROTOCOLS)?,
            diskless,
            ladder: Ladder::new(size, changes, rate),
            activity_log: Nanos::from_seconds(p.bytes("activity_log")?.min(size) / rate),
            loss: loss(site)?,
            retry: Delay::phase(p.positive_duration("net.connect_int")?),
            connect,
            no_primary: p.word("net.after_sb_0pri", &NO_PRIMARY)?,
            one_primary: p.word("net.after_sb_1pri", &ONE_PRIMARY)?,
            fencing: p.word("disk.fencing", &FENCING)?,
            fence_peer,
            disk,
            quorum: quorum(site, "quorum.votes")?,
            redundancy: quorum(site, "quorum.minimum_redundancy")?,
            errors_without_quorum: p.word(
                "quorum.on_no_quorum",
                &[("suspend-io", false), ("io-error", true)],
            )?,
            wait: wait(site)?,
        })
    }
}

fn quorum(site: &Site<'_>, path: &str) -> Result<Quorum> {
    let p = site.parameters;
    match p.item(path).value {
        Value::Integer(_) => Ok(Quorum::Count(p.integer(path, 1, 32)? as usize)),
        _ => p.word(path, &QUORUM),
    }
}

/// A peer is pinged when nothing has come from it for `ping_int`, and a ping has `ping_timeout` to
/// be answered. On a busy link its last acknowledgement is as old as its silence.
fn loss(site: &Site<'_>) -> Result<Delay> {
    let p = site.parameters;
    let timeout = p.positive_duration("net.timeout")?;
    let interval = p.positive_duration("net.ping_int")?;
    let patience = p.positive_duration("net.ping_timeout")?;
    for path in ["net.connect_int", "net.ping_int"] {
        if p.duration(path)? <= timeout {
            let message = format!("`net.timeout` must be less than `{path}`");
            return Err(p.error("net.timeout", message));
        }
    }
    Ok(if p.flag("net.busy")? {
        Delay::Fixed(interval + patience)
    } else {
        Delay::Uniform {
            low: patience,
            high: interval + patience,
        }
    })
}

/// An idle connection carries only pings. On a busy one, a stall matters as soon as clients give up.
pub(super) fn detector(site: &Site<'_>, client_timeout: Nanos) -> Result<Detector> {
    let p = site.parameters;
    let (ping, patience) = (p.duration("net.ping_int")?, p.duration("net.ping_timeout")?);
    let interval = if p.flag("net.busy")? {
        Detector::BUSY_INTERVAL
    } else {
        ping
    };
    Ok(Detector {
        transport: Transport::Request,
        interval,
        timeout: client_timeout.max(interval + patience).min(ping + patience),
    })
}

fn wait(site: &Site<'_>) -> Result<Option<(Nanos, Nanos)>> {
    let p = site.parameters;
    let (normal, degraded) = (
        p.duration("startup.wfc_timeout")?,
        p.duration("startup.degr_wfc_timeout")?,
    );
    Ok(p.flag("startup.init_script")?.then_some((normal, degraded)))
}
