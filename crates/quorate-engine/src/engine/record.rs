//! Output statistics of one replication: time-weighted measures of each service and tally.
//!
//! Reference: Law, *Simulation Modeling and Analysis*, 5th ed. (2015), chapter 9.

use super::causes::CauseTimes;
use super::event_loop::EventLoop;
use super::load::record::LoadRecord;
use super::readings::ServiceReading;
use super::replication_lag::LagRecord;
use super::tallies::Tallies;
use crate::automaton::{Nanos, State};
use crate::model::Model;
use crate::model::measure::{Condition, Reading};

/// Number of outage classes by nodes down at the start: 0, 1, 2, and 3 or more.
pub const LOST_LEVELS: usize = 4;

/// One service in one replication. Times are nanoseconds within the measured period.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct ServiceRecord {
    /// Time not up (down or read only).
    pub down_ns: u64,
    /// Read-only part of the downtime.
    pub read_only_ns: u64,
    /// Time up in which some requests failed.
    pub degraded_ns: u64,
    /// Share of failed requests integrated over time, in seconds.
    pub failed_s: f64,
    /// Lengths of the outages that began in the measured period, truncated at the end of the
    /// replication.
    pub outages_ns: Vec<u64>,
    /// Failover times, from fault to restored service, of outages that follow a fault and end
    /// without any repair. The gap of a failback is an outage but not a failover.
    pub failovers_ns: Vec<u64>,
    /// Outages that follow a fault, whether they end in a failover or not.
    pub outages_after_fault: u64,
    /// Downtime by cause index (see `Blame`).
    pub cause_ns: Vec<u64>,
    /// Downtime by root cause and mechanism, if traced.
    pub root_causes: CauseTimes,
    /// Planned part of the downtime (see [`crate::world::planned`]).
    pub planned_ns: u64,
    /// Outages that were entirely planned.
    pub planned_outages: u64,
    /// Downtime by the number of nodes down when the outage began. The last entry includes all
    /// larger numbers.
    pub lost_ns: [u64; LOST_LEVELS],
    /// Downtime in each month (a twelfth of a year) of the measured period.
    pub month_ns: Vec<u64>,
    /// Month in which each of `outages_ns` began.
    pub outage_months: Vec<u32>,
    /// Whether the service was up at the end of the replication.
    pub up_at_end: bool,
    /// Start of the first outage, including the warm-up; `None` if there was none.
    pub first_outage_ns: Option<u64>,
}

impl ServiceRecord {
    /// Upper bound, within a month, on the end of the longest outage, counted from the start of the
    /// measured period.
    #[doc(hidden)]
    pub fn after_longest_outage(&self) -> Nanos {
        let longest = self.outages_ns.iter().zip(&self.outage_months).max();
        longest.map_or(Nanos::ZERO, |(length, month)| {
            Nanos(MONTH_NS).times(u64::from(*month) + 1) + Nanos(*length)
        })
    }
}

/// Record of one replication.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct ReplicationRecord {
    /// Index of the replication.
    pub replication: u64,
    /// Number of events simulated.
    pub events: u64,
    /// The services, in the order of the scenario.
    pub services: Vec<ServiceRecord>,
    /// For each tally the time at each value of its count.
    pub tallies: Vec<Vec<u64>>,
    /// For each maintenance: rounds begun, completed, abandoned, postponed.
    pub rounds: Vec<[u64; 4]>,
    /// Load results, if the scenario has demands.
    pub load: Option<LoadRecord>,
    /// Data loss of each replicated system.
    pub ledgers: Vec<LagRecord>,
}

#[derive(Clone, Copy)]
struct Current {
    reading: Reading,
    /// Whether the service is in planned downtime.
    planned: bool,
    /// Whether the current outage has been entirely planned so far.
    all_planned: bool,
    /// When the present reading (and cause) began.
    since: Nanos,
    cause: usize,
    outage_began: Nanos,
    /// Nodes down when the outage began.
    lost: usize,
    /// The fault that the outage follows, if it follows one.
    fault_before: Option<Nanos>,
    restorations_before: u64,
}

/// Context of an event that all services share.
struct EventContext {
    now: Nanos,
    is_planned: bool,
    restorations: u64,
    fault_behind: Option<Nanos>,
    /// Number of nodes down, computed on demand.
    lost: Option<usize>,
}

impl EventContext {
    #[inline(always)]
    fn of<const W: usize>(event_loop: &EventLoop<'_, W>) -> EventContext {
        EventContext {
            now: event_loop.now(),
            is_planned: event_loop.model().is_planned(event_loop.state()),
            restorations: event_loop.restorations(),
            fault_behind: event_loop.fault_behind(),
            lost: None,
        }
    }
}

impl Current {
    /// Whether the reading changed. Branch-free, because the affected services are unpredictable.
    #[inline(always)]
    fn differs(&self, evaluated: &ServiceReading, context: &EventContext) -> bool {
        (evaluated.reading.condition != self.reading.condition)
            | (evaluated.reading.success != self.reading.success)
            | (evaluated.cause != self.cause)
            | ((evaluated.reading.is_down() & context.is_planned) != self.planned)
    }

    /// Accounts for the time since the last change, as far as it lies after `from`.
    #[inline(always)]
    fn close_segment(&self, record: &mut ServiceRecord, from: Nanos, now: Nanos) {
        let begin = self.since.max(from);
        let length = now.since(begin).0;
        if self.reading.condition == Condition::Up || length == 0 {
            return;
        }
        if self.reading.is_down() {
            let part = |applies: bool| length * u64::from(applies);
            record.down_ns += length;
            record.planned_ns += part(self.planned);
            record.read_only_ns += part(self.reading.condition == Condition::ReadOnly);
            record.cause_ns[self.cause] += length;
            record.lost_ns[self.lost] += length;
            spread_over_months(&mut record.month_ns, begin.since(from).0, length);
        } else {
            record.degraded_ns += length;
        }
        if self.reading.success < 1.0 {
            record.failed_s += (1.0 - self.reading.success) * Nanos(length).seconds();
        }
    }

    /// Records an outage that began in the measured period and ends now.
    #[inline(always)]
    fn close_outage(&self, record: &mut ServiceRecord, from: Nanos, now: Nanos) {
        record.outages_ns.push(now.since(self.outage_began).0);
        record
            .outage_months
            .push(month(self.outage_began.since(from)));
        record.planned_outages += u64::from(self.all_planned);
    }
}

/// Builds the record of a replication during simulation.
pub struct Recorder {
    from: Nanos,
    services: Vec<Current>,
    pub(super) tallies: Tallies,
    /// Services that are down, one bit each.
    down: u64,
    record: ReplicationRecord,
}

/// Months in a year.
pub const MONTHS: usize = 12;
/// Length of a month in nanoseconds.
const MONTH_NS: u64 = (Nanos::SECONDS_PER_YEAR * 1e9) as u64 / MONTHS as u64;

impl Recorder {
    /// A recorder that counts from `warm_up` on.
    pub fn new(warm_up: Nanos) -> Recorder {
        Recorder {
            from: warm_up,
            services: Vec::new(),
            tallies: Tallies::new(warm_up),
            down: 0,
            record: ReplicationRecord::default(),
        }
    }

    /// Starts a record from the initial state.
    pub fn begin<const W: usize>(
        &mut self,
        event_loop: &EventLoop<'_, W>,
        replication: u64,
        end: Nanos,
    ) {
        let model = event_loop.model();
        let months = end.since(self.from).0.div_ceil(MONTH_NS).max(1) as usize;
        self.record = ReplicationRecord {
            replication,
            events: 0,
            services: model
                .services()
                .iter()
                .map(|service| ServiceRecord {
                    cause_ns: vec![0; service.blame.causes().len()],
                    month_ns: vec![0; months],
                    first_outage_ns: service.read(event_loop.state()).is_down().then_some(0),
                    ..ServiceRecord::default()
                })
                .collect(),
            tallies: Vec::new(),
            rounds: rounds(event_loop),
            load: None,
            ledgers: Vec::new(),
        };
        self.services = model
            .services()
            .iter()
            .map(|service| {
                let ServiceReading { reading, cause } =
                    ServiceReading::of(service, event_loop.state());
                Current {
                    reading,
                    planned: false,
                    all_planned: false,
                    since: Nanos::ZERO,
                    cause,
                    outage_began: Nanos::ZERO,
                    lost: nodes_lost(model, event_loop.state()),
                    fault_before: None,
                    restorations_before: 0,
                }
            })
            .collect();
        let is_down =
            |(index, current): (usize, &Current)| u64::from(current.reading.is_down()) << index;
        self.down = self.services.iter().enumerate().map(is_down).sum();
        self.tallies.begin(event_loop);
    }

    /// Starts the measured period. Earlier maintenance rounds do not count.
    pub fn begin_counting<const W: usize>(&mut self, event_loop: &EventLoop<'_, W>) {
        self.record.rounds = rounds(event_loop);
    }

    /// The services that are down, one bit each.
    #[inline]
    pub fn down(&self) -> u64 {
        self.down
    }

    /// Latest reading of a service.
    #[inline]
    pub fn reading(&self, service: usize) -> Reading {
        self.services[service].reading
    }

    /// Updates the tallies after an event.
    #[inline(always)]
    pub fn follow<const W: usize>(&mut self, event_loop: &EventLoop<'_, W>, touched: u64) {
        self.tallies.follow(event_loop, touched);
    }

    /// Reads the services that an event has touched.
    #[inline]
    pub fn update<const W: usize>(&mut self, event_loop: &EventLoop<'_, W>, mut touched: u64) {
        let (model, state) = (event_loop.model(), event_loop.state());
        let mut context = EventContext::of(event_loop);
        while touched != 0 {
            let index = touched.trailing_zeros() as usize;
            touched &= touched - 1;
            let evaluated = ServiceReading::of(&model.services()[index], state);
            if self.services[index].differs(&evaluated, &context) {
                self.change(event_loop, &mut context, index, evaluated);
            }
        }
    }

    /// Like [`Self::update`], given the readings of all services.
    #[inline]
    pub(super) fn update_to<const W: usize>(
        &mut self,
        event_loop: &EventLoop<'_, W>,
        all: &[ServiceReading],
    ) {
        let (mut context, mut changed) = (EventContext::of(event_loop), 0u64);
        let services = &self.services[..all.len()];
        for index in 0..all.len() {
            changed |= u64::from(services[index].differs(&all[index], &context)) << index;
        }
        while changed != 0 {
            let index = changed.trailing_zeros() as usize;
            changed &= changed - 1;
            self.change(event_loop, &mut context, index, all[index]);
        }
    }

    /// Records a changed reading of a service.
    #[inline(always)]
    fn change<const W: usize>(
        &mut self,
        event_loop: &EventLoop<'_, W>,
        context: &mut EventContext,
        index: usize,
        ServiceReading { reading, cause }: ServiceReading,
    ) {
        let (current, record) = (&mut self.services[index], &mut self.record.services[index]);
        let (from, now) = (self.from, context.now);
        let (was_down, down) = (current.reading.is_down(), reading.is_down());
        current.close_segment(record, from, now);
        (current.reading, current.cause, current.since) = (reading, cause, now);
        current.planned = down & context.is_planned;
        self.down ^= u64::from(down != was_down) << index;
        if down && !was_down {
            current.outage_began = now;
            current.all_planned = current.planned;
            current.lost = *context
                .lost
                .get_or_insert_with(|| nodes_lost(event_loop.model(), event_loop.state()));
            current.fault_before = context.fault_behind;
            current.restorations_before = context.restorations;
            record.first_outage_ns.get_or_insert(now.0);
        } else if down {
            current.all_planned &= current.planned;
        } else if was_down && current.outage_began >= from {
            current.close_outage(record, from, now);
            record.outages_after_fault += u64::from(current.fault_before.is_some());
            let nothing_came_back = context.restorations == current.restorations_before;
            if let Some(fault) = current.fault_before.filter(|_| nothing_came_back) {
                record.failovers_ns.push(now.since(fault).0);
            }
        }
    }

    /// Ends the record at the horizon and returns it.
    pub fn finish<const W: usize>(
        &mut self,
        event_loop: &EventLoop<'_, W>,
        end: Nanos,
    ) -> ReplicationRecord {
        for (current, record) in self.services.iter().zip(&mut self.record.services) {
            current.close_segment(record, self.from, end);
            record.up_at_end = !current.reading.is_down();
            if !record.up_at_end && (self.from..end).contains(&current.outage_began) {
                current.close_outage(record, self.from, end);
                record.outages_after_fault += u64::from(current.fault_before.is_some());
            }
        }
        self.record.tallies = self.tallies.finish(end);
        let before = std::mem::take(&mut self.record.rounds);
        self.record.rounds = rounds(event_loop);
        for (now, before) in self.record.rounds.iter_mut().zip(before) {
            now.iter_mut().zip(before).for_each(|(now, b)| *now -= b);
        }
        self.record.events = event_loop.events();
        std::mem::take(&mut self.record)
    }
}

/// Rounds of each maintenance so far.
fn rounds<const W: usize>(event_loop: &EventLoop<'_, W>) -> Vec<[u64; 4]> {
    let counters = event_loop.model().rounds().iter();
    counters
        .map(|(_, rounds)| {
            rounds
                .all()
                .map(|counter| event_loop.state().counter(counter))
        })
        .collect()
}

/// Number of nodes down, as an index into `ServiceRecord::lost_ns`.
pub(super) fn nodes_lost<const W: usize>(model: &Model<W>, state: &State<W>) -> usize {
    let up = state.set(model.node_up()).len();
    (model.registry().nodes() - up).min(LOST_LEVELS - 1)
}

/// Month index of an offset into the measured period.
fn month(since: Nanos) -> u32 {
    (since.0 / MONTH_NS) as u32
}

#[inline(always)]
fn spread_over_months(months: &mut [u64], mut offset: u64, mut length: u64) {
    let mut month = (offset / MONTH_NS) as usize;
    // Time beyond the last month is added to it.
    while month + 1 < months.len() && offset + length > (month as u64 + 1) * MONTH_NS {
        let part = (month as u64 + 1) * MONTH_NS - offset;
        months[month] += part;
        (month, offset, length) = (month + 1, offset + part, length - part);
    }
    months[month.min(months.len() - 1)] += length;
}
