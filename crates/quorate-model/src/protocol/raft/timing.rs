//! The timers of each system, derived from the settings that its daemon has.

use super::settings::System;
use crate::automaton::gray::{Detector, Transport};
use crate::automaton::{Delay, Distribution, Nanos, Registry};
use crate::protocol::ProtocolContext;
use crate::scenario::ages::Ages;
use crate::scenario::error::Result;
use crate::scenario::parameters::Parameters;

/// How long a KRaft leader holds a fetch request: `KafkaRaftClient.MAX_FETCH_WAIT_MS`.
const FETCH_WAIT: Nanos = Nanos(500_000_000);
/// After this silence etcd opens a stream again: `ConnReadTimeout` of `rafthttp/peer.go`.
const STREAM_TIMEOUT: Nanos = Nanos(5_000_000_000);
/// `DEFAULT_ELECTION_MULT` of Ra.
const RA_MULTIPLIER: u64 = 5;

pub(super) struct Timing {
    pub heartbeat: Nanos,
    /// The shortest election timeout.
    pub timeout: Nanos,
    /// None if the reaction to packet loss is not modelled.
    pub detector: Option<Detector>,
    pub message: Delay,
    /// From the loss of a leader until its followers miss it.
    pub silence: Delay,
    /// The election timeout of a follower from then on, and after a closed connection.
    pub after_silence: Delay,
    pub after_crash: Delay,
    pub after_stop: Delay,
    /// The first election timeout of a process, and that of an only voter.
    pub after_start: Delay,
    pub after_start_alone: Delay,
    /// The election timeout of a candidate, and every other one.
    pub retry: Delay,
    pub wait: Delay,
    /// What is left of a `wait` that has been repeated for long.
    pub rest_of_wait: Delay,
    /// Until a leader without a majority steps down.
    pub resign: Delay,
    /// From the start of a process until it answers its peers.
    pub startup: Nanos,
    /// From an election to the first commit; none if that exceeds ZooKeeper's `initLimit`.
    pub takeover: Option<Nanos>,
}

fn between(low: Nanos, high: Nanos) -> Delay {
    Delay::Uniform { low, high }
}

fn rest_of<const W: usize>(low: Nanos, high: Nanos, registry: &mut Registry<W>) -> Delay {
    let (low, high) = (low.seconds(), high.seconds());
    let whole = Distribution::Uniform { low, high };
    registry.life(&whole, Some(Ages::Mixed)).first
}

/// The election timeout and the heartbeat interval.
fn base_times(params: &Parameters, system: System) -> Result<(Nanos, Nanos)> {
    let mut timeout = params.positive_duration("election_timeout")?;
    let mut heartbeat = params.positive_duration("heartbeat_interval")?;
    if system == System::Consul {
        let multiplier = params.integer("raft_multiplier", 1, 1000)? as u64;
        if !params.is_own("election_timeout") {
            timeout = Nanos::SECOND.times(multiplier);
        }
        if !params.is_own("heartbeat_interval") {
            heartbeat = Nanos(timeout.0 / 10);
        }
    }
    if heartbeat >= timeout {
        let message = "heartbeat_interval must be shorter than election_timeout";
        return Err(params.error("heartbeat_interval", message));
    }
    Ok((timeout, heartbeat))
}

impl Timing {
    pub fn read<const W: usize>(
        ctx: &ProtocolContext<'_>,
        system: System,
        registry: &mut Registry<W>,
    ) -> Result<Self> {
        let params = ctx.parameters;
        let (timeout, heartbeat) = base_times(params, system)?;
        let wait = Delay::after(timeout, timeout);
        // The timeout began with the last heartbeat, one interval before the missed one.
        let after_silence = Delay::after(timeout.since(heartbeat), timeout);
        let mut timing = Timing {
            heartbeat,
            timeout,
            detector: None,
            rest_of_wait: rest_of(timeout, timeout.times(2), registry),
            message: ctx.delay("message", registry)?,
            silence: Delay::phase(heartbeat),
            after_silence,
            after_crash: wait,
            after_stop: wait,
            after_start: wait,
            after_start_alone: wait,
            retry: wait,
            wait,
            resign: wait,
            startup: params.duration("startup")?,
            takeover: Some(params.duration("takeover")?),
        };
        match system {
            // adjustTicks advances the clock of an only member to its last tick.
            System::Etcd => {
                timing.after_start_alone = between(heartbeat, timeout);
                timing.detect(Transport::Reconnecting(STREAM_TIMEOUT), heartbeat, timeout);
            }
            // runFollower checks the last contact only when a free-running timer expires.
            System::Consul => {
                (timing.silence, timing.after_silence) =
                    (Delay::Fixed(timeout), timing.rest_of_wait);
                let lease = Nanos(timeout.0 / 2);
                timing.resign = Delay::Fixed(lease);
                timing.detect(Transport::Request, heartbeat, lease);
            }
            System::ZooKeeper => timing.for_zookeeper(params)?,
            System::Kraft => {
                let fetch = params.positive_duration("fetch_timeout")?;
                timing.silence = Delay::Fixed(fetch.since(FETCH_WAIT));
                timing.after_silence = Delay::phase(FETCH_WAIT.min(fetch));
                timing.resign = Delay::Fixed(fetch + Nanos(fetch.0 / 2));
                timing.after_start_alone = Delay::Fixed(Nanos::ZERO);
                timing.detect(Transport::Request, FETCH_WAIT.min(fetch), fetch);
            }
            System::QuorumQueue => timing.for_ra(params, timeout, registry)?,
        }
        if let Some(silence) = ctx.delay_if_any("silence", registry)? {
            (timing.silence, timing.after_silence) = (silence, after_silence);
        }
        if let Some(resign) = ctx.delay_if_any("resigns_after", registry)? {
            timing.resign = resign;
        }
        Ok(timing)
    }

    fn detect(&mut self, transport: Transport, interval: Nanos, timeout: Nanos) {
        self.detector = Some(Detector {
            transport,
            interval,
            timeout,
        });
    }

    fn for_zookeeper(&mut self, params: &Parameters) -> Result<()> {
        let tick = params.positive_duration("tick_time")?;
        let ticks = |path| {
            params
                .integer(path, 1, 1_000_000)
                .map(|n| tick.times(n as u64))
        };
        let (sync_limit, init_limit) = (ticks("sync_limit")?, ticks("init_limit")?);
        // The read timeout of the socket counts from the last write.
        self.silence = Delay::Fixed(sync_limit);
        self.resign = Delay::after(sync_limit, tick);
        // Leader.lead pings twice in each tick.
        self.detect(
            Transport::Reconnecting(sync_limit),
            Nanos(tick.0.div_ceil(2)),
            sync_limit,
        );
        self.after_stop = self.wait.plus(params.duration("shutdown")?);
        self.takeover = self.takeover.filter(|time| *time <= init_limit);
        Ok(())
    }

    /// `election_timeout_action` of `ra_server_proc.erl`.
    fn for_ra<const W: usize>(
        &mut self,
        params: &Parameters,
        broadcast: Nanos,
        registry: &mut Registry<W>,
    ) -> Result<()> {
        let poll = params.positive_duration("poll_interval")?;
        // The next poll finds the node silent, and the long timeout begins with a whole interval.
        self.silence = Delay::after(poll, poll);
        if params.is_own("election_timeout") {
            return Ok(());
        }
        let short = Delay::after(broadcast, broadcast.times(RA_MULTIPLIER));
        let spread = broadcast.times(2 * RA_MULTIPLIER);
        // Each node polls at its own phase, which spreads the followers more than the timeout does.
        (self.silence, self.after_silence) = (Delay::after(poll, spread), Delay::phase(poll));
        self.after_stop = Delay::phase(broadcast);
        (self.after_crash, self.retry) = (short, short);
        (self.after_start, self.after_start_alone) = (short, short);
        self.wait = Delay::after(poll, spread);
        self.rest_of_wait = rest_of(poll, poll + spread, registry);
        Ok(())
    }
}
