//! The parameters of Patroni.

use crate::automaton::{Blueprint, Delay, Nanos, NodeSet};
use crate::protocol::Site;
use crate::protocol::streaming::{Diverged, Standbys};
use crate::scenario::error::Result;
use crate::scenario::parameters::Parameters;

/// `synchronous_mode`.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Mode {
    Off,
    On,
    Quorum,
}

/// Where the keys are kept.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Store {
    Etcd,
    Consul,
    Zookeeper,
    Kubernetes,
}

const STORES: [(&str, Store); 4] = [
    ("etcd", Store::Etcd),
    ("consul", Store::Consul),
    ("zookeeper", Store::Zookeeper),
    ("kubernetes", Store::Kubernetes),
];

pub struct Settings<const W: usize> {
    pub ttl: Nanos,
    pub loop_wait: Nanos,
    pub retry_timeout: Nanos,
    pub store: Store,
    /// How much later than `ttl` the store removes a key, and what a new leader of it adds.
    pub revocation: Nanos,
    pub extension: Nanos,
    /// The time in which `maximum_lag_on_failover` is written; none without writes.
    pub longest_lag: Option<Nanos>,
    pub primary_start_timeout: Nanos,
    pub mode: Mode,
    pub is_strict: bool,
    pub node_count: usize,
    pub standbys: Standbys,
    pub failsafe: bool,
    pub knows_timeline: bool,
    pub paused: bool,
    /// From the last loop until the machine is reset.
    pub watchdog: Option<Nanos>,
    pub retakes_key: f64,
    pub nofailover: NodeSet<W>,
    pub nosync: NodeSet<W>,
    pub noloadbalance: NodeSet<W>,
    pub api_timeout: Nanos,
    pub cycle: Delay,
    pub promote: Delay,
    pub recovery: Delay,
    pub shutdown: Delay,
}

impl<const W: usize> Settings<W> {
    pub fn read(site: &Site<'_>, blueprint: &mut Blueprint<W>) -> Result<Self> {
        let p = site.parameters;
        let [ttl, loop_wait, retry_timeout] = timeouts(p)?;
        let (rate, most) = (
            p.bytes("wal_per_second")?,
            p.bytes("maximum_lag_on_failover")?,
        );
        let store = p.word("dcs", &STORES)?;
        let of_etcd = |path| {
            p.duration(path)
                .map(|time| time.times(u64::from(store == Store::Etcd)))
        };
        let margin = p.duration("watchdog.safety_margin")?;
        let tag = |path| site.nodes_or(path, NodeSet::EMPTY, blueprint);
        Ok(Settings {
            ttl,
            loop_wait,
            retry_timeout,
            store,
            revocation: of_etcd("etcd.revocation")?,
            extension: of_etcd("etcd.extension")?,
            longest_lag: (rate > 0.0).then(|| Nanos::from_seconds(most / rate)),
            primary_start_timeout: p.duration("primary_start_timeout")?,
            mode: match p.flag("synchronous_mode") {
                Ok(true) => Mode::On,
                Ok(false) => Mode::Off,
                Err(_) => p.word(
                    "synchronous_mode",
                    &[
                        ("off", Mode::Off),
                        ("on", Mode::On),
                        ("quorum", Mode::Quorum),
                    ],
                )?,
            },
            is_strict: p.flag("synchronous_mode_strict")?,
            node_count: p.integer("synchronous_node_count", 1, 1024)? as usize,
            standbys: Standbys::read(site, blueprint)?,
            failsafe: p.flag("failsafe_mode")?,
            knows_timeline: p.flag("primary_checks_timeline")?,
            paused: p.flag("pause")?,
            watchdog: p
                .word(
                    "watchdog.mode",
                    &[("off", false), ("automatic", true), ("required", true)],
                )?
                .then(|| ttl.since(margin)),
            retakes_key: if store == Store::Etcd {
                p.share("etcd.retakes_key")?
            } else {
                0.0
            },
            nofailover: tag("tags.nofailover")?,
            nosync: tag("tags.nosync")?,
            noloadbalance: tag("tags.noloadbalance")?,
            api_timeout: p.duration("api_timeout")?,
            cycle: site.delay("cycle", blueprint)?,
            promote: site.delay("promote", blueprint)?,
            recovery: site.delay("recovery", blueprint)?,
            shutdown: site.delay("shutdown", blueprint)?,
        })
    }

    /// Until the next loop of a Patroni that sleeps.
    pub fn next_loop(&self) -> Delay {
        Delay::phase(self.loop_wait)
    }
}

/// `ttl`, `loop_wait` and `retry_timeout`, as Patroni takes them (config.py).
fn timeouts(p: &Parameters) -> Result<[Nanos; 3]> {
    let (ttl, pause, retry) = (
        p.positive_duration("ttl")?,
        p.positive_duration("loop_wait")?,
        p.positive_duration("retry_timeout")?,
    );
    if !p.flag("adjusts_timeouts")? {
        if pause >= ttl {
            let message = "the leader key would expire between two loops";
            return Err(p
                .error("loop_wait", message)
                .help("keep loop_wait + 2 * retry_timeout within ttl"));
        }
        return Ok([ttl, pause, retry]);
    }
    let second = Nanos::SECOND;
    let (ttl, retry) = (ttl.max(second.times(20)), retry.max(second.times(3)));
    Ok(match ttl.since(retry.times(2)) {
        room if room < second => [ttl, second, second.times((ttl.0 / second.0 - 1) / 2)],
        room => [ttl, pause.clamp(second, room), retry],
    })
}

/// What becomes of an old primary.
pub fn diverged(p: &Parameters) -> Result<Diverged> {
    Ok(
        match (
            p.flag("use_pg_rewind")?,
            p.flag("remove_data_directory_on_diverged_timelines")?,
        ) {
            (true, _) => Diverged::Rewind,
            (_, true) => Diverged::Rebuild,
            _ => Diverged::Stay,
        },
    )
}
