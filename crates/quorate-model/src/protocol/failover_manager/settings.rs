//! The parameters that every manager has.

use crate::automaton::{Delay, Nanos, NodeSet, Registry};
use crate::protocol::ProtocolContext;
use crate::protocol::streaming::Standbys;
use crate::scenario::error::Result;

/// The shortest pause between two passes of a monitor that is late (X `calc_next_tick_start`).
const SHORTEST_PAUSE: Nanos = Nanos(100_000_000);

/// The parameter of a cluster manager that says how long a silent node stays Ready.
const GRACE_PERIOD: &str = "node_monitor_grace_period";

/// The role of a primary whose process starts again.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Restart {
    Primary,
    ReadOnly,
    /// Whatever the manager or the API server says.
    Told,
}

pub(super) struct Settings<const W: usize> {
    pub interval: Nanos,
    /// From the first failed check to the last, if the primary refuses and if it is silent.
    pub refused: Nanos,
    pub silent: Nanos,
    /// What one more check of a silent server adds.
    pub pass: Nanos,
    pub auto_failover: bool,
    pub asks_replicas: bool,
    pub witness: NodeSet<W>,
    pub never_promoted: NodeSet<W>,
    pub preferred: NodeSet<W>,
    pub promote: Delay,
    pub block_period: Option<Delay>,
    pub auto_rejoin: bool,
    pub restart: Restart,
    pub makes_writable: bool,
    /// The probability that a crashed primary has writes that its successor lacks.
    pub diverges: f64,
    pub isolation_timeout: Option<Delay>,
    pub standbys: Standbys,
    /// For how many replicas a commit waits, and how long.
    pub semi_sync: Option<(usize, Delay)>,
}

impl<const W: usize> Settings<W> {
    pub fn read(ctx: &ProtocolContext<'_>, registry: &mut Registry<W>) -> Result<Self> {
        let params = ctx.parameters;
        let interval = params.positive_duration("monitor.interval")?;
        // MaxScale takes a failcount of 0 for 1.
        let retries = (params.integer("monitor.attempts", 0, 10_000)? as u64).saturating_sub(1);
        let (timeout, delay) = (check_timeout(ctx)?, params.duration("failover_delay")?);
        let retry_interval = params.duration_if_any("monitor.retry_interval")?;
        let pause = retry_interval.unwrap_or(interval);
        let (pass, silent) = if params.flag("monitor.start_to_start")? && retry_interval.is_none() {
            let period = |work: Nanos| interval.max(work + SHORTEST_PAUSE);
            // The first pass waits twice: for the open connection, and for a new one.
            let silent = match retries {
                0 => timeout.times(2),
                _ => period(timeout.times(2)) + period(timeout).times(retries - 1) + timeout,
            };
            (period(timeout), silent)
        } else {
            (pause + timeout, (pause + timeout).times(retries) + timeout)
        };
        let semi_sync = (
            params.integer("semi_sync_replicas", 1, 1024)? as usize,
            ctx.delay("semi_sync_timeout", registry)?,
        );
        let block_period = ctx.delay_if_any("block_period", registry)?;
        Ok(Settings {
            interval,
            refused: pause.times(retries) + delay,
            silent: silent + delay,
            pass,
            auto_failover: params.flag("auto_failover")?,
            asks_replicas: params.flag("asks_replicas")?,
            witness: ctx.nodes_or("witness", NodeSet::EMPTY, registry)?,
            never_promoted: ctx.nodes_or("never_promoted", NodeSet::EMPTY, registry)?,
            preferred: ctx.nodes_or("preferred", NodeSet::EMPTY, registry)?,
            promote: ctx.delay("promote", registry)?,
            block_period,
            auto_rejoin: params.flag("auto_rejoin")?,
            restart: params.word(
                "restarts_as",
                &[
                    ("primary", Restart::Primary),
                    ("read_only", Restart::ReadOnly),
                    ("told", Restart::Told),
                ],
            )?,
            makes_writable: params.flag("makes_primary_writable")?,
            diverges: params.share("diverges")?,
            isolation_timeout: ctx.delay_if_any("isolation_timeout", registry)?,
            standbys: Standbys::read(ctx, registry)?,
            semi_sync: params.flag("semi_sync")?.then_some(semi_sync),
        })
    }
}

/// A manager that relies on pod readiness waits as long as the scenario's control plane does.
fn check_timeout(ctx: &ProtocolContext<'_>) -> Result<Nanos> {
    let params = ctx.parameters;
    let mut others = ctx.protocols.iter().map(|other| &other.parameters);
    match others.find(|other| other.get(GRACE_PERIOD).is_some()) {
        Some(cluster) if params.flag("needs_api_server")? && !params.is_own("monitor.timeout") => {
            cluster.duration(GRACE_PERIOD)
        }
        _ => params.duration("monitor.timeout"),
    }
}
