//! The parameters of an instance, read and checked.

use crate::automaton::{Delay, Nanos, Registry};
use crate::protocol::ProtocolContext;
use crate::scenario::error::Result;

/// The cap on the time between two heartbeats (SS heartbeat.c).
const MAX_HEARTBEAT_INTERVAL_S: u64 = 30;
/// A fresh backup sleeps 5 s and then 1 s before its first ping (SS run_backup).
pub const FIRST_PING: Nanos = Nanos(6 * Nanos::SECOND.0);

/// The settings of slurm.conf, and measured overheads.
pub struct Settings {
    pub timeout: Nanos,
    /// From one ping of a backup to the next.
    pub ping: Nanos,
    /// From one heartbeat in the state folder to the next.
    pub beat: Nanos,
    /// None: silent compute nodes are never DOWN.
    pub slurmd_timeout: Option<Nanos>,
    pub message_timeout: Nanos,
    pub tcp_timeout: Nanos,
    /// How long a request for control waits for a peer that accepts it but does not reply.
    pub control_timeout: Nanos,
    pub return_to_service: i64,
    pub refuse_unreadable: bool,
    /// Whether a standby's reply makes a command wait. Newer versions try the next controller.
    pub standby_delays: bool,
    /// The chance to hang at the 1st, 2nd ... give-back, given that it has not yet.
    pub hang: Vec<f64>,
    pub hung_backup_wait: Delay,
    pub start: Delay,
    pub control: Delay,
    pub takeover: Delay,
    pub purge: Delay,
}

impl Settings {
    pub fn read<const W: usize>(
        ctx: &ProtocolContext<'_>,
        registry: &mut Registry<W>,
    ) -> Result<Settings> {
        let params = ctx.parameters;
        let timeout = params.positive_duration("slurmctld_timeout")?;
        if !timeout.0.is_multiple_of(Nanos::SECOND.0) {
            let message = "SlurmctldTimeout must be in whole seconds";
            return Err(params
                .error("slurmctld_timeout", message)
                .help("write \"10s\", \"120s\" ..."));
        }
        let seconds = timeout.0 / Nanos::SECOND.0;
        let whole = |seconds: u64| Nanos::SECOND.times(seconds.max(1));
        let message_timeout = params.positive_duration("message_timeout")?;
        let half = Nanos(message_timeout.0 / 2);
        let mut delay = |path: &str| ctx.delay(path, registry);
        Ok(Settings {
            timeout,
            ping: whole(seconds / 3),
            beat: whole((seconds / 4).min(MAX_HEARTBEAT_INTERVAL_S)),
            slurmd_timeout: Some(params.duration("slurmd_timeout")?)
                .filter(|time| *time > Nanos::ZERO),
            message_timeout,
            tcp_timeout: params.positive_duration("tcp_timeout")?,
            control_timeout: half.max(whole(2)).min(whole(10)),
            return_to_service: params.integer("return_to_service", 0, 2)?,
            refuse_unreadable: params
                .word("unreadable_state", &[("empty", false), ("refuse", true)])?,
            standby_delays: params.word("clients.standby", &[("wait", true), ("next", false)])?,
            hang: hang_chances(ctx)?,
            hung_backup_wait: delay("give_back.patience")?,
            start: delay("overhead.start")?,
            control: delay("overhead.control")?,
            takeover: delay("overhead.takeover")?,
            purge: delay("overhead.purge")?,
        })
    }
}

/// Converts the fractions of processes that hang at each give-back to conditional probabilities.
fn hang_chances(ctx: &ProtocolContext<'_>) -> Result<Vec<f64>> {
    let params = ctx.parameters;
    let shares = params.weights("give_back.hangs_at")?;
    if !params.flag("give_back.may_hang")? {
        return Ok(Vec::new());
    }
    let mut left = 1.0;
    Ok(shares
        .iter()
        .map(|share| {
            let chance = if left > 1e-9 { share / left } else { 1.0 };
            left -= share;
            chance.clamp(0.0, 1.0)
        })
        .collect())
}
