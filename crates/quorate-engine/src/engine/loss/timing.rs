//! Repeats a crash under other conditions, to learn what the plain trial cannot show: how long the cluster
//! itself took, and how long an outage lasts that needs people.
//!
//! Both change which timers may run, so their injector must have no cache.

use super::{Injector, MAX_REACTION_TIME, SETTLED, working_hours_and};
use crate::automaton::{Command, Nanos, Node, NodeCommand, NodeSet, Timer};
use crate::engine::backtest::timers_for;
use crate::engine::event_loop::{EventLoop, SimulationError};

/// An outage that lasts a year is taken to be permanent.
const MAX_OUTAGE: Nanos = Nanos(365 * MAX_REACTION_TIME.0);
const WEEK_S: f64 = 7.0 * 86_400.0;
/// Multiples of the golden ratio spread evenly over the week, however many trials there are.
const GOLDEN_RATIO: f64 = 0.618_033_988_749_895;
/// Shares of successful requests that differ by less are equal.
const ROUNDING: f64 = 1e-9;

/// One crash, and the service that is watched. The same crash always takes the same course.
#[doc(hidden)]
#[derive(Clone, Copy)]
pub struct Crash {
    pub node: Node,
    pub trial: u64,
    pub service: usize,
}

/// What follows a crash if the node is repaired and operators act.
#[doc(hidden)]
#[derive(Clone, Copy)]
pub struct AttendedOutage {
    /// None if it never ends.
    pub length: Option<Nanos>,
    /// The time that was drawn for the repair, if that began at once.
    pub repair: Option<Nanos>,
}

impl<const W: usize> Injector<'_, W> {
    /// The time from a crash until the cluster has done its part: from then on, the service would recover
    /// even if none of the `cluster` timers ran again. In the plain trial it recovered after `recovery`.
    #[doc(hidden)]
    pub fn cluster_time(
        &mut self,
        crash: Crash,
        recovery: Nanos,
        cluster: &[Timer],
    ) -> Result<Nanos, SimulationError> {
        let at = self.begin_crash(crash)?;
        let mut times = vec![Nanos::ZERO];
        while let Some((timer, _)) = self.event_loop.next_arming() {
            if self.event_loop.advance(at + recovery + Nanos(1)).is_none() {
                break;
            }
            if cluster.contains(&timer) {
                times.push(self.event_loop.now().since(at));
            }
        }
        self.event_loop.failure()?;
        let success = self.success(crash.service);
        self.count_work();
        times.dedup();

        // Bisection. After the last of its timers, the cluster has certainly done its part.
        let (mut low, mut high) = (0, times.len() - 1);
        while low < high {
            let middle = (low + high) / 2;
            let at = self.begin_crash(crash)?;
            run_until(&mut self.event_loop, at + times[middle] + Nanos(1))?;
            let before = self.event_loop.disable(cluster);
            let result = run_until(&mut self.event_loop, at + recovery + recovery + SETTLED);
            self.event_loop.restore_disabled(before);
            result?;
            self.count_work();
            if self.success(crash.service) >= success - ROUNDING {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        Ok(times[high])
    }

    #[doc(hidden)]
    pub fn attended_outage(&mut self, crash: Crash) -> Result<AttendedOutage, SimulationError> {
        let before = self.event_loop.enable(&self.schedules());
        let outage = self.follow_attended(crash);
        self.event_loop.restore_disabled(before);
        self.count_work();
        outage
    }

    fn follow_attended(&mut self, crash: Crash) -> Result<AttendedOutage, SimulationError> {
        // Working hours make the time of the week matter.
        let in_week = (crash.trial as f64 * GOLDEN_RATIO).fract();
        let at = self.begin(crash.trial)? + Nanos::from_seconds(in_week * WEEK_S);
        run_until(&mut self.event_loop, at)?;
        // No part has a pending failure, so what starts from here on is a consequence of the crash.
        self.event_loop.restore_disabled(Vec::new());
        let fault = Command::Nodes(NodeCommand::Crash, NodeSet::single(crash.node));
        self.event_loop.obey(at, &fault)?;
        let find = || timers_for(self.event_loop.model(), "fate", true);
        let fate = self.fates.get_or_insert_with(find)[crash.node.index()];
        let repair = self.event_loop.time_of(fate).map(|end| end.since(at));
        let (mut up_since, mut was_down) = (None, false);
        loop {
            if self.is_down(crash.service) {
                (up_since, was_down) = (None, true);
            } else {
                up_since.get_or_insert(self.event_loop.now());
            }
            let until = match up_since {
                None => at + MAX_OUTAGE,
                Some(since) if was_down => since + SETTLED,
                Some(_) => at + MAX_REACTION_TIME,
            };
            if self.event_loop.advance(until).is_none() {
                self.event_loop.failure()?;
                let length = up_since.map(|since| since.since(at));
                return Ok(AttendedOutage { length, repair });
            }
        }
    }

    /// The random timers that run in a healthy cluster and cause no fault: working hours, and periodic checks.
    fn schedules(&self) -> Vec<Timer> {
        working_hours_and(self.event_loop.model(), |stream| stream.purpose == "look")
    }

    /// Returns the time of the crash.
    fn begin_crash(&mut self, crash: Crash) -> Result<Nanos, SimulationError> {
        let at = self.begin(crash.trial)?;
        let fault = Command::Nodes(NodeCommand::Crash, NodeSet::single(crash.node));
        self.event_loop.obey(at, &fault)?;
        Ok(at)
    }

    fn is_down(&self, service: usize) -> bool {
        let service = &self.event_loop.model().services()[service];
        service.read(self.event_loop.state()).is_down()
    }

    /// The share of requests that succeed now.
    fn success(&self, service: usize) -> f64 {
        let reading = self.event_loop.model().services()[service].read(self.event_loop.state());
        if reading.is_down() {
            0.0
        } else {
            reading.success
        }
    }
}

/// Simulates all events before `end`.
pub(super) fn run_until<const W: usize>(
    event_loop: &mut EventLoop<'_, W>,
    end: Nanos,
) -> Result<(), SimulationError> {
    while event_loop.advance(end).is_some() {}
    event_loop.failure()
}
