//! The parameters of Group Replication.

use crate::automaton::{Delay, Nanos, Registry};
use crate::protocol::ProtocolContext;
use crate::scenario::error::Result;

/// The server reduces a longer `member_expel_timeout` to this.
const LONGEST_EXPEL_TIMEOUT: Nanos = Nanos(3600 * Nanos::SECOND.0);

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Consistency {
    Eventual,
    Before,
    After,
}

const LEVELS: [(&str, Consistency); 5] = [
    ("EVENTUAL", Consistency::Eventual),
    ("BEFORE_ON_PRIMARY_FAILOVER", Consistency::Before),
    ("BEFORE", Consistency::Before),
    ("AFTER", Consistency::After),
    ("BEFORE_AND_AFTER", Consistency::After),
];

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Exit {
    ReadOnly,
    Offline,
    Abort,
}

pub struct Settings {
    pub single_primary: bool,
    pub consistency: Consistency,
    pub exit: Exit,
    pub start_on_boot: bool,
    pub tries: u64,
    pub stall: Delay,
    /// From the beginning of the silence.
    pub expel: Delay,
    pub majority_timeout: Option<Delay>,
    pub backlog: Delay,
    pub leaving: Nanos,
    pub join: Delay,
    pub join_timeout: Delay,
    pub rejoin_pause: Delay,
    pub recovery: Delay,
}

impl Settings {
    pub fn read<const W: usize>(
        ctx: &ProtocolContext<'_>,
        registry: &mut Registry<W>,
    ) -> Result<Self> {
        let params = ctx.parameters;
        let (detection, period) = (
            params.duration("detection")?,
            params.positive_duration("suspicion_period")?,
        );
        let timeout = params
            .duration("member_expel_timeout")?
            .min(LONGEST_EXPEL_TIMEOUT);
        let checks = timeout.0.div_ceil(period.0);
        let unreachable = params.duration("unreachable_majority_timeout")?;
        let single_primary = params.flag("single_primary_mode")?;
        Ok(Settings {
            single_primary,
            consistency: params.word("consistency", &LEVELS)?,
            exit: params.word(
                "exit_state_action",
                &[
                    ("READ_ONLY", Exit::ReadOnly),
                    ("OFFLINE_MODE", Exit::Offline),
                    ("ABORT_SERVER", Exit::Abort),
                ],
            )?,
            start_on_boot: params.flag("start_on_boot")?,
            tries: params.integer("autorejoin_tries", 0, 2016)? as u64,
            stall: ctx.delay(
                if single_primary {
                    "stall"
                } else {
                    "multi_primary_stall"
                },
                registry,
            )?,
            expel: ctx
                .delay("view_change", registry)?
                .plus(detection + period.times(checks)),
            majority_timeout: (unreachable > Nanos::ZERO)
                .then(|| Delay::Fixed(detection + unreachable)),
            backlog: ctx.delay("backlog", registry)?,
            leaving: params.duration("leaving")?,
            join: ctx.delay("join", registry)?,
            join_timeout: ctx.delay("join_timeout", registry)?,
            rejoin_pause: ctx.delay("rejoin_pause", registry)?,
            recovery: ctx.delay("recovery", registry)?,
        })
    }
}
