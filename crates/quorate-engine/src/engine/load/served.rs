//! The requests that one simulation run serves, by what determines their response time.
//!
//! A run only counts the time spent in each hour of each profile, and the waits in backlogs. The
//! distributions are evaluated once, for all runs together. See docs/contributing/load-model.md#latency.

use super::latency::Route;
use super::steady::Steady;
use crate::automaton::Nanos;
use crate::engine::memo::{Fingerprint, digest};
use std::collections::BTreeMap;
use std::sync::Arc;

pub(super) const HOUR: Nanos = Nanos(3_600_000_000_000);

/// The table of profiles is cleared between two runs once it has this many.
const MAX_PROFILES: usize = 2048;
/// Waits are binned by their leading `f64` bits. This shift keeps 6 of the mantissa's 52: 64
/// classes per doubling, each at most 1.6% wide.
const CLASS_SHIFT: u32 = 46;
/// A shorter stay in a profile evaluates only its own hours.
const FEW_HOURS: u64 = 6;

/// One demand in one state of the cluster.
#[derive(Debug)]
pub struct Profile {
    pub id: Fingerprint,
    /// One for each distinct level of demand.
    pub levels: Vec<Level>,
    /// The level of each hour.
    hours: Vec<usize>,
}

#[derive(Debug)]
pub struct Level {
    /// The route of the requests that stay out of a growing backlog.
    pub route: Route,
    served_per_s: f64,
    /// The share of served requests that join a growing backlog.
    backlogged: f64,
}

impl PartialEq for Profile {
    fn eq(&self, other: &Profile) -> bool {
        self.id == other.id
    }
}

impl Profile {
    pub fn new(solved: &[Steady<'_>], hours: &[usize], demand: usize, is_open: bool) -> Profile {
        let level = |steady: &Steady<'_>| {
            let (mut route, flow) = (Route::of(steady, demand), steady.demands[demand].flow);
            let backlogged = if flow.growth_per_s > 0.0 {
                std::mem::take(&mut route.unbounded)
            } else {
                0.0
            };
            let served = f64::from(is_open) * (1.0 - route.failed) * (1.0 - backlogged);
            Level {
                route,
                served_per_s: flow.arrivals_per_s * served,
                backlogged,
            }
        };
        let levels: Vec<Level> = solved.iter().map(level).collect();
        let key = |level: &Level| (digest(&level.route), level.served_per_s.to_bits());
        Profile {
            id: digest(&levels.iter().map(key).collect::<Vec<_>>()),
            levels,
            hours: hours.to_vec(),
        }
    }

    fn level(&self, hour: u64) -> usize {
        self.hours[(hour % self.hours.len() as u64) as usize]
    }
}

/// Response times that are uniformly distributed in pieces. The number of requests beyond a time
/// `t` is a sum of hinges `slope * max(0, at - t)`, which are kept by the class of `at`.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Waits {
    /// By ascending class: the sums of `slope` and of `slope * at`.
    hinges: Vec<(u64, [f64; 2])>,
    pub requests: f64,
    /// The requests that wait in a backlog that never drains.
    pub unbounded: f64,
}

impl Waits {
    fn add_hinge(&mut self, class: u64, [slope, moment]: [f64; 2]) {
        match self.hinges.binary_search_by_key(&class, |hinge| hinge.0) {
            Ok(at) => {
                self.hinges[at].1[0] += slope;
                self.hinges[at].1[1] += moment;
            }
            Err(at) => self.hinges.insert(at, (class, [slope, moment])),
        }
    }

    fn add_between(&mut self, requests: f64, [from_s, to_s]: [f64; 2]) {
        self.requests += requests;
        if to_s.is_infinite() {
            self.unbounded += requests;
            return;
        }
        let slope = requests / (to_s - from_s);
        for (at, slope) in [(from_s, -slope), (to_s, slope)] {
            self.add_hinge(at.to_bits() >> CLASS_SHIFT, [slope, slope * at]);
        }
    }

    /// Adds a share of other requests.
    pub fn add(&mut self, other: &Waits, share: f64) {
        self.requests += share * other.requests;
        self.unbounded += share * other.unbounded;
        for (class, sums) in &other.hinges {
            self.add_hinge(*class, sums.map(|sum| share * sum));
        }
    }

    /// The requests that take longer than `seconds`; exact at the bounds of classes.
    pub fn above(&self, seconds: f64) -> f64 {
        let from_class = |class: u64| {
            let start = f64::from_bits(class << CLASS_SHIFT);
            let later = self
                .hinges
                .iter()
                .rev()
                .take_while(|hinge| hinge.0 >= class);
            let sum: f64 = later
                .map(|(_, [slope, moment])| moment - slope * start)
                .sum();
            (start, sum)
        };
        let class = seconds.to_bits() >> CLASS_SHIFT;
        let ((from, more), (to, fewer)) = (from_class(class), from_class(class + 1));
        self.unbounded + (more + (fewer - more) * ((seconds - from) / (to - from))).max(0.0)
    }
}

/// The requests of one demand that one simulation run served.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Served {
    /// Each visited profile, with the requests at each of its levels.
    #[doc(hidden)]
    pub steady: Vec<(Arc<Profile>, Vec<f64>)>,
    /// The requests that waited out an outage or a backlog.
    #[doc(hidden)]
    pub waits: Waits,
}

struct Visit {
    profile: Arc<Profile>,
    /// The time in each hour of this run, less that in the hour before, in nanoseconds.
    steps: Vec<i64>,
    is_visited: bool,
    /// For each level, once it is needed: requests per second that miss the objective.
    slow_per_s: Vec<Option<f64>>,
    /// Prefix sums of those requests over the hours, computed on demand.
    slow_before: Vec<f64>,
}

impl Visit {
    /// Adds or subtracts all the time before `until`.
    #[inline]
    fn add_until(&mut self, until: Nanos, sign: i64) {
        let (count, hour) = (self.profile.hours.len() as u64, until.0 / HOUR.0);
        let (at, part) = ((hour % count) as usize, (until.0 % HOUR.0) as i64);
        let whole = (hour / count * HOUR.0) as i64 + HOUR.0 as i64;
        for (index, time) in [(0, whole), (at, part - HOUR.0 as i64), (at + 1, -part)] {
            self.steps[index] = self.steps[index].wrapping_add(sign * time);
        }
    }

    fn slow_in(&mut self, hour: u64, under_s: f64) -> f64 {
        let index = self.profile.level(hour);
        let level = &self.profile.levels[index];
        *self.slow_per_s[index].get_or_insert_with(|| {
            if level.served_per_s > 0.0 {
                level.served_per_s * level.route.latency().share_slower_than(under_s)
            } else {
                0.0
            }
        })
    }

    fn slow_between(&mut self, from: Nanos, to: Nanos, under_s: f64) -> f64 {
        let (first, last) = (from.0 / HOUR.0, to.0 / HOUR.0);
        let count = self.profile.hours.len() as u64;
        if count == 1 {
            return self.slow_in(0, under_s) * (to - from).seconds();
        }
        if last - first < FEW_HOURS {
            let slow = |hour: u64| {
                let within = to.0.min((hour + 1) * HOUR.0) - from.0.max(hour * HOUR.0);
                self.slow_in(hour, under_s) * Nanos(within).seconds()
            };
            return (first..=last).map(slow).sum();
        }
        if self.slow_before.is_empty() {
            let mut before = vec![0.0];
            for hour in 0..count {
                before.push(before[hour as usize] + self.slow_in(hour, under_s) * HOUR.seconds());
            }
            self.slow_before = before;
        }
        let days = (last / count - first / count) as f64 * self.slow_before[count as usize];
        let [from, to] = [from, to].map(|time| {
            let part_s = Nanos(time.0 % HOUR.0).seconds();
            let hour = time.0 / HOUR.0 % count;
            self.slow_before[hour as usize] + self.slow_in(hour, under_s) * part_s
        });
        (days + to - from).max(0.0)
    }
}

/// The requests that have joined a backlog, and those of them that will miss the objective.
#[derive(Clone, Copy)]
pub(super) struct Waiting {
    requests: f64,
    slow: f64,
}

/// Records the served requests of one demand.
pub(super) struct ServedLog {
    /// The time of the latency objective, in seconds.
    under_s: Option<f64>,
    indices: BTreeMap<Fingerprint, usize>,
    visits: Vec<Visit>,
    /// The profiles of this run.
    visited: Vec<usize>,
    waits: Waits,
    /// The requests that have joined the current backlog, some of which may yet fail.
    pending: Waits,
    /// Served requests that miss the objective in each month; and those of the current backlog.
    slow: Vec<f64>,
    slow_pending: Vec<(usize, f64)>,
}

impl ServedLog {
    pub fn new(under_s: Option<f64>) -> ServedLog {
        ServedLog {
            under_s,
            indices: BTreeMap::new(),
            visits: Vec::new(),
            visited: Vec::new(),
            waits: Waits::default(),
            pending: Waits::default(),
            slow: vec![0.0],
            slow_pending: Vec::new(),
        }
    }

    /// Starts a run. Returns whether the indices of earlier profiles are still valid.
    pub fn begin(&mut self) -> bool {
        if !self.visited.is_empty() || self.pending.requests > 0.0 {
            // The last run was interrupted.
            self.finish();
        }
        self.waits = Waits::default();
        self.slow.clear();
        self.slow.push(0.0);
        let has_room = self.visits.len() < MAX_PROFILES;
        if !has_room {
            *self = ServedLog::new(self.under_s);
        }
        has_room
    }

    pub fn waiting(&self) -> Waiting {
        Waiting {
            requests: self.pending.requests,
            slow: self.slow_pending.iter().map(|(_, slow)| slow).sum(),
        }
    }

    /// Gives a run that has just begun the backlog of another.
    pub fn resume(&mut self, waiting: Waiting) {
        self.pending.requests = waiting.requests;
        self.slow_pending
            .extend((waiting.slow > 0.0).then_some((0, waiting.slow)));
    }

    /// The requests so far that miss the objective without failing, if there is one.
    pub fn slow(&self) -> Option<f64> {
        Some(self.slow_by_month()?.iter().sum::<f64>() + self.waiting().slow)
    }

    /// The index of a profile. States that differ only in the names of nodes share one.
    pub fn index_of(&mut self, profile: &Arc<Profile>) -> usize {
        *self.indices.entry(profile.id).or_insert_with(|| {
            self.visits.push(Visit {
                profile: Arc::clone(profile),
                steps: vec![0; profile.hours.len() + 1],
                is_visited: false,
                slow_per_s: vec![None; profile.levels.len()],
                slow_before: Vec::new(),
            });
            self.visits.len() - 1
        })
    }

    /// Accounts for a time in a profile, within one month.
    #[inline]
    pub fn stay(&mut self, index: usize, from: Nanos, to: Nanos) {
        let visit = &mut self.visits[index];
        if !std::mem::replace(&mut visit.is_visited, true) {
            self.visited.push(index);
        }
        if visit.steps.len() == 2 {
            visit.steps[0] += (to - from).0 as i64;
        } else {
            visit.add_until(to, 1);
            visit.add_until(from, -1);
        }
        if let Some((under_s, slow)) = self.under_s.zip(self.slow.last_mut()) {
            *slow += visit.slow_between(from, to, under_s);
        }
    }

    /// Accounts for requests that join a backlog, with uniform waits between two times.
    pub fn wait(&mut self, index: usize, hour: u64, requests: f64, waits_s: [f64; 2]) {
        if requests <= 0.0 {
            return;
        }
        let profile = &self.visits[index].profile;
        let service_s = profile.levels[profile.level(hour)].route.service_s;
        let [a, b] = waits_s.map(|wait_s| service_s + wait_s.max(0.0));
        // Keep the interval non-empty, because the density divides by its width.
        let (from_s, to_s) = (a.min(b), a.max(b).max(1.001 * a.min(b) + 1e-9));
        self.pending.add_between(requests, [from_s, to_s]);
        if let Some(under_s) = self.under_s {
            let slow = if to_s.is_finite() {
                requests * ((to_s - under_s) / (to_s - from_s)).clamp(0.0, 1.0)
            } else {
                requests
            };
            match (self.slow.len() - 1, self.slow_pending.last_mut()) {
                (now, Some((month, sum))) if *month == now => *sum += slow,
                (now, _) => self.slow_pending.push((now, slow)),
            }
        }
    }

    /// The share of served requests that join a growing backlog.
    pub fn backlogged(&self, index: usize, hour: u64) -> f64 {
        let profile = &self.visits[index].profile;
        profile.levels[profile.level(hour)].backlogged
    }

    /// Ends the current backlog, of which `failed` requests fail.
    pub fn end_backlog(&mut self, failed: f64) {
        if self.pending.requests > 0.0 {
            let served = (1.0 - failed / self.pending.requests).max(0.0);
            self.waits.add(&self.pending, served);
            for (month, slow) in self.slow_pending.drain(..) {
                self.slow[month] += served * slow;
            }
            self.pending = Waits::default();
        }
    }

    /// Marks the current backlog as one that never drains: its waits grow with the horizon.
    pub fn never_drains(&mut self) {
        self.pending.hinges.clear();
        self.pending.unbounded = self.pending.requests;
    }

    pub fn end_month(&mut self) {
        if self.under_s.is_some() {
            self.slow.push(0.0);
        }
    }

    /// The served requests of each month that miss the objective, if there is one.
    pub fn slow_by_month(&self) -> Option<&[f64]> {
        self.under_s.map(|_| &self.slow[..])
    }

    /// Ends a run.
    pub fn finish(&mut self) -> Served {
        self.end_backlog(0.0);
        let mut steady = Vec::with_capacity(self.visited.len());
        for index in self.visited.drain(..) {
            let visit = &mut self.visits[index];
            let (levels, mut time) = (&visit.profile.levels, 0i64);
            let mut requests = vec![0.0; levels.len()];
            for (step, level) in visit.steps.iter().zip(&visit.profile.hours) {
                time = time.wrapping_add(*step);
                requests[*level] += time as f64 * 1e-9 * levels[*level].served_per_s;
            }
            visit.steps.fill(0);
            visit.is_visited = false;
            if requests.iter().any(|count| *count > 0.0) {
                steady.push((Arc::clone(&visit.profile), requests));
            }
        }
        let waits = std::mem::take(&mut self.waits);
        Served { steady, waits }
    }
}
