//! Causal tracing during simulation: root causes and critical paths of outages.
//!
//! While all services are up, only external events are recorded. During an outage every event is
//! logged, and the log is walked backwards when the outage ends. See `docs/contributing/algorithms.md`.

use super::{CauseTimes, Kind, Mechanism, Origin, Root, Sources};
use crate::automaton::{Disturbance, Nanos, State, Timer};
use crate::engine::critical_path::{LogEntry, walk};
use crate::engine::event_queue::EventQueue;
use crate::engine::why::RuleFinder;
use crate::model::Model;
use crate::sort::Sort;
use std::sync::Arc;

/// Maximum length of the log. When it is full the older half is dropped, and its time goes to the
/// first remaining wait.
const MAX_LOG: usize = 1 << 16;
/// Maximum number of failures per outage at which the tracer checks whether recovery had stalled.
/// Later failures reuse the last answer, which bounds the cost of a long outage.
const MAX_ACCIDENTS: usize = 8;

/// What [`Tracer::before`] keeps for [`Tracer::after`].
struct CurrentEvent {
    /// Used only if the event turns out to be external.
    origin: Origin,
    arming: u64,
    armings_before: u64,
    may_stop_nodes: bool,
}

/// An outage in progress.
#[derive(Clone)]
struct OpenOutage {
    root: Root,
    began: Nanos,
    /// Index of its first event in the log.
    first: usize,
    /// Failures during the outage, each with the timer on which recovery had stalled.
    accidents: Vec<(Nanos, Option<Timer>)>,
}

/// Weighted downtime of one service in nanoseconds: for each root cause a table by timer row. The
/// last entry of a table is the unknown mechanism.
#[derive(Clone, Default)]
struct Sums {
    tables: Vec<(Root, Vec<f64>)>,
    /// Tables of zeros, kept for their allocations.
    spare: Vec<Vec<f64>>,
}

impl Sums {
    #[inline]
    fn of(&mut self, root: Root, rows: usize) -> &mut [f64] {
        let index = self.tables.iter().position(|(other, _)| *other == root);
        let index = index.unwrap_or_else(|| {
            let table = self.spare.pop().unwrap_or_else(|| vec![0.0; rows + 1]);
            self.tables.push((root, table));
            self.tables.len() - 1
        });
        &mut self.tables[index].1
    }

    /// Returns the sums in seconds and resets them, keeping the allocations.
    fn take(&mut self, rows: &[Timer]) -> CauseTimes {
        self.tables.order_by_key(|(root, _)| *root);
        let mut times = CauseTimes::default();
        for (root, mut table) in self.tables.drain(..) {
            for (row, sum) in table.iter_mut().enumerate().filter(|(_, sum)| **sum > 0.0) {
                let mechanism = rows
                    .get(row)
                    .map_or(Mechanism::Unknown, |timer| Mechanism::Timer(*timer));
                times
                    .0
                    .push(((root, mechanism), std::mem::take(sum) * 1e-9));
            }
            self.spare.push(table);
        }
        times
    }
}

/// Splits the downtime of services by root cause and mechanism.
pub(crate) struct Tracer<'m, const W: usize> {
    model: &'m Model<W>,
    sources: Arc<Sources<W>>,
    /// Downtime before this does not count.
    from: Nanos,
    /// The last external event.
    origin: Origin,
    /// Time of the last external event.
    origin_at: Nanos,
    /// Last change of the daily load. It causes only outages that begin at that instant.
    load: Option<(Nanos, Origin)>,
    /// The cause of the current overload, and so of all outages until it ends or something fails.
    overload: Option<(Nanos, Origin)>,
    /// The services that are down, one bit each.
    down: u64,
    open: Vec<OpenOutage>,
    log: Vec<LogEntry>,
    event: CurrentEvent,
    rules: Option<(RuleFinder<W>, State<W>)>,
    /// Most recent critical path, as timer rows with weighted nanoseconds.
    path: Vec<(usize, f64)>,
    sums: Vec<Sums>,
}

impl<'m, const W: usize> Tracer<'m, W> {
    /// Creates a tracer that counts downtime after the time `from`.
    pub fn new(model: &'m Model<W>, sources: Arc<Sources<W>>, from: Nanos) -> Box<Self> {
        let open = OpenOutage {
            root: Root::UNKNOWN,
            began: Nanos::ZERO,
            first: 0,
            accidents: Vec::new(),
        };
        Box::new(Tracer {
            model,
            sources,
            from,
            origin: Origin::START,
            origin_at: Nanos::ZERO,
            load: None,
            overload: None,
            down: 0,
            open: vec![open; model.services().len()],
            log: Vec::new(),
            event: CurrentEvent {
                origin: Origin::START,
                arming: 0,
                armings_before: 0,
                may_stop_nodes: false,
            },
            rules: None,
            path: Vec::new(),
            sums: vec![Sums::default(); model.services().len()],
        })
    }

    /// Starts a replication; `down` is the mask of services that are down.
    pub fn begin(&mut self, down: u64) {
        (self.origin, self.origin_at) = (Origin::START, Nanos::ZERO);
        (self.load, self.overload, self.down) = (None, None, 0);
        self.log.clear();
        // Discard the sums that a failed replication left behind.
        self.take().for_each(drop);
        self.follow(down, Nanos::ZERO, 1.0);
    }

    /// The last external event.
    pub fn origin(&self) -> Origin {
        self.origin
    }

    /// Switches to another trajectory of the replication, whose last external event was `origin`.
    pub fn resume(&mut self, origin: Origin) {
        (self.origin, self.load, self.overload) = (origin, None, None);
    }

    pub fn sources(&self) -> &Sources<W> {
        &self.sources
    }

    /// Whether an outage is in progress, so that no event may be skipped.
    #[inline]
    pub fn is_logging(&self) -> bool {
        self.down != 0
    }

    /// Whether [`Tracer::before`] and [`Tracer::after`] must be called for this timer's event.
    #[inline(always)]
    pub fn watches(&self, timer: Timer) -> bool {
        self.down != 0 || self.sources.kind(timer) != Kind::Unknown
    }

    /// Call before the next event in the queue, that of `timer` at `now`.
    #[inline]
    pub fn before(&mut self, timer: Timer, now: Nanos, queue: &EventQueue, state: &State<W>) {
        self.event.arming = queue.next_arming();
        self.event.armings_before = queue.armings();
        self.event.may_stop_nodes = false;
        if self.sources.kind(timer) != Kind::Unknown {
            self.before_external(timer, now, state);
        }
    }

    /// Replaces the arming of the event announced by [`Tracer::before`].
    pub fn was_armed_by(&mut self, arming: u64) {
        self.event.arming = arming;
    }

    /// Tracks the cause of an overload. `demand` is the timer of the demand, if a change in demand
    /// has made the queues grow.
    pub fn follow_queues(
        &mut self,
        are_long: bool,
        demand: Option<Timer>,
        now: Nanos,
        state: &State<W>,
    ) {
        if are_long && self.overload.is_none() {
            let by_demand = demand.map(|timer| (now, self.sources.origin(timer, state)));
            self.overload = by_demand.or(Some((self.origin_at, self.origin)));
        } else if !are_long && self.down == 0 {
            self.overload = None;
        }
    }

    #[inline(never)]
    fn before_external(&mut self, timer: Timer, now: Nanos, state: &State<W>) {
        self.event.origin = self.sources.origin(timer, state);
        self.event.may_stop_nodes = self.down != 0 && self.sources.may_stop_nodes(timer, state);
        if !self.event.may_stop_nodes {
            return;
        }
        for service in bits(self.down) {
            if self.open[service].accidents.len() < MAX_ACCIDENTS {
                let waited = self.waits_in_vain(service, state);
                self.open[service].accidents.push((now, waited));
            }
        }
    }

    /// Call after the event announced by [`Tracer::before`].
    #[inline]
    pub fn after(
        &mut self,
        timer: Timer,
        step: &Disturbance,
        queue: &EventQueue,
        state: &State<W>,
    ) {
        let origin = self.event.origin;
        match self.sources.kind(timer) {
            Kind::Unknown => {}
            Kind::Load => self.load = Some((queue.now(), origin)),
            _ if self.sources.is_external(timer, step) => {
                self.origin = self.sources.complete(origin, step.fault(), state);
                self.origin_at = queue.now();
                self.overload.take_if(|_| step.fault());
            }
            _ => {}
        }
        if self.down == 0 {
            return;
        }
        if self.sources.kind(timer) == Kind::Maintenance {
            self.blame_bad_release(self.sources.complete(origin, false, state));
        }
        if self.log.len() == MAX_LOG {
            self.shorten_log();
        }
        let woken = step.woken();
        let others = woken & !(1 << (self.model.owner(timer) % 64));
        self.log.push(LogEntry {
            at: queue.now(),
            timer,
            arming: self.event.arming,
            first_arming: self.event.armings_before + 1,
            // An unsuccessful poll re-arms itself and wakes no other automaton.
            changed: others != 0 || !queue.is_armed(timer),
            restores: step.restorations() > 0,
            readers: u128::from(woken) << 64 | u128::from(woken),
            accident: (self.event.may_stop_nodes && step.fault()).then_some(timer),
        });
    }

    /// An outage that began with the planned stop for a release belongs to that release if it is bad.
    fn blame_bad_release(&mut self, origin: Origin) {
        let Some(root) = origin.bad_release() else {
            return;
        };
        for service in bits(self.down) {
            if self.open[service].root.source == root.source {
                self.open[service].root = root;
            }
        }
    }

    /// Records an external event that was simulated without [`Tracer::before`] and
    /// [`Tracer::after`].
    pub fn skipped(&mut self, timer: Timer, is_fault: bool, now: Nanos, states: [&State<W>; 2]) {
        let origin = self.sources.origin(timer, states[0]);
        self.origin = self.sources.complete(origin, is_fault, states[1]);
        self.origin_at = now;
    }

    #[cold]
    fn shorten_log(&mut self) {
        self.log.drain(..MAX_LOG / 2);
        for open in &mut self.open {
            open.first = open.first.saturating_sub(MAX_LOG / 2);
        }
    }

    /// Updates the mask of services that are down. Outages that have ended count with `weight`.
    #[inline]
    pub fn follow(&mut self, down: u64, now: Nanos, weight: f64) {
        if down != self.down {
            self.update_outages(down, now, weight);
        }
    }

    /// Root cause, with its time, of an outage of `service` that begins now.
    pub fn root(&self, service: usize, now: Nanos) -> (Root, Nanos) {
        let load = self.load.filter(|(at, _)| *at == now);
        let (at, origin) = self
            .overload
            .or(load)
            .unwrap_or((self.origin_at, self.origin));
        (self.sources.root(origin, service), at)
    }

    #[inline(never)]
    fn update_outages(&mut self, down: u64, now: Nanos, weight: f64) {
        let (sources, from) = (&*self.sources, self.from);
        // Services that fail and recover together share one critical path.
        let mut walked = None;
        for service in bits(self.down & !down) {
            let open = &self.open[service];
            let key = open
                .accidents
                .is_empty()
                .then_some((open.first, open.began));
            if key.is_none() || key != walked {
                let stalled_on = |event: &LogEntry| {
                    event.accident?;
                    open.accidents.iter().rfind(|(at, _)| *at <= event.at)?.1
                };
                self.path.clear();
                for wait in walk(&self.log[open.first..], open.began, self.model, stalled_on) {
                    let counted = wait.to.since(wait.from.max(from)).0 as i64;
                    self.path
                        .push((sources.row_index(wait.timer), weight * counted as f64));
                }
                walked = key;
            }
            let table = self.sums[service].of(open.root, sources.rows().len());
            for (row, time) in &self.path {
                table[*row] += time;
            }
        }
        if self.down & down == 0 {
            self.log.clear();
        }
        for service in bits(down & !self.down) {
            let (root, _) = self.root(service, now);
            let open = &mut self.open[service];
            (open.root, open.began, open.first) = (root, now, self.log.len());
            open.accidents.clear();
        }
        self.down = down;
    }

    /// Ends a trajectory in this state. Open outages count with `weight`.
    pub fn cut_off(&mut self, state: &State<W>, end: Nanos, weight: f64) {
        for service in bits(self.down) {
            let OpenOutage { root, began, .. } = self.open[service];
            let waited = self.waits_in_vain(service, state);
            let rows = self.sources.rows().len();
            let row = waited.map_or(rows, |timer| self.sources.row_index(timer));
            self.sums[service].of(root, rows)[row] +=
                weight * end.since(began.max(self.from)).0 as f64;
        }
        self.down = 0;
        self.log.clear();
    }

    /// The downtime of each service since [`Tracer::begin`].
    pub fn take(&mut self) -> impl Iterator<Item = CauseTimes> {
        let rows = self.sources.rows();
        self.sums.iter_mut().map(|sums| sums.take(rows))
    }

    fn waits_in_vain(&mut self, service: usize, state: &State<W>) -> Option<Timer> {
        let model = self.model;
        let new = || (RuleFinder::new(model), state.clone());
        let (rules, scratch) = self.rules.get_or_insert_with(new);
        scratch.copy_from(state);
        rules.waits_in_vain(model, service, scratch)
    }
}

/// Indices of the set bits.
fn bits(mut mask: u64) -> impl Iterator<Item = usize> {
    std::iter::from_fn(move || {
        let index = (mask != 0).then(|| mask.trailing_zeros() as usize);
        mask &= mask.wrapping_sub(1);
        index
    })
}
