//! Keeps the record of load while a model is played: charts integrated over time, and
//! backlogs followed as fluids.
//!
//! A service that is down refuses requests, or lets them wait as long as their
//! time-out: then those of the last such span before its return are a backlog. At
//! an overloaded node without any limit the backlog is what comes beyond its
//! capacity. A backlog drains with what capacity there is to spare; until it is
//! gone everybody waits.

use super::chart::{self, Chart, DEMAND_COLUMNS, HOUR, NODE_COLUMNS};
use super::record::{DemandRecord, Disruption, LoadRecord, NodeRecord};
use super::work::Work;
use crate::automaton::Nanos;
use crate::engine::memory::{Fingerprint, Table};
use crate::engine::play::Player;
use crate::engine::record::Recorder;
use crate::model::measure::Condition;
use crate::world::load::Load;

/// Charts that are kept; a cluster that has more states than this begins anew.
const MAX_CHARTS: usize = 1024;

/// What is remembered of a demand between two changes.
#[derive(Clone, Copy, Debug, Default)]
struct Backlog {
    /// Requests that wait.
    requests: f64,
    /// Are they waiting for the service to return? Then nobody has counted them as late.
    for_return: bool,
    /// At which rate they came, in that case.
    arrivals_per_s: f64,
    /// The stretch of trouble at hand: the sums at its beginning, and the largest backlog.
    trouble: Option<Disruption>,
}

/// Watches a player and keeps the record.
pub struct LoadRecorder<const W: usize> {
    from: Nanos,
    charts: Vec<Chart>,
    /// Whether the peaks of this replication have seen all of each.
    is_seen: Vec<bool>,
    /// Their numbers, by the fingerprint of their work.
    known: Table,
    /// The chart at hand, and that fingerprint.
    at: usize,
    of: Option<Fingerprint>,
    since: Nanos,
    /// As it was read last, where nobody else reads it.
    work: Work<W>,
    sums: Vec<f64>,
    peaks: Vec<f64>,
    backlogs: Vec<Backlog>,
    troubles: Vec<Vec<Disruption>>,
}

impl<const W: usize> LoadRecorder<W> {
    /// A recorder that counts from `warm_up` on.
    pub fn new(load: &Load<W>, warm_up: Nanos) -> Self {
        let columns = chart::columns(load);
        LoadRecorder {
            from: warm_up,
            charts: Vec::new(),
            is_seen: Vec::new(),
            known: Table::default(),
            at: 0,
            of: None,
            since: Nanos::ZERO,
            work: Work::default(),
            sums: vec![0.0; columns],
            peaks: vec![0.0; columns],
            backlogs: vec![Backlog::default(); load.demands.len()],
            troubles: vec![Vec::new(); load.demands.len()],
        }
    }

    /// Starts a record with the state in which the player begins.
    pub fn begin(&mut self, load: &Load<W>, player: &Player<'_, W>, services: &Recorder) {
        self.since = Nanos::ZERO;
        self.sums.fill(0.0);
        self.peaks.fill(0.0);
        self.is_seen.fill(false);
        self.backlogs.fill(Backlog::default());
        self.troubles.iter_mut().for_each(Vec::clear);
        self.update(load, player, services);
    }

    /// Something has changed that may matter. The services have been read before.
    pub fn update(&mut self, load: &Load<W>, player: &Player<'_, W>, services: &Recorder) {
        let mut work = std::mem::take(&mut self.work);
        work.read(load, player.state(), |service| services.reading(service));
        self.update_to(load, &work, player.now());
        self.work = work;
    }

    /// The same where the work is known.
    #[inline]
    pub(crate) fn update_to(&mut self, load: &Load<W>, work: &Work<W>, now: Nanos) {
        if self.of.replace(work.fingerprint) != Some(work.fingerprint) {
            self.pass(load, now);
            self.at = match self.known.get(work.fingerprint) {
                Some(at) => at as usize,
                None => self.draw_chart(load, work),
            };
        }
    }

    /// Ends the record at the horizon and hands it over.
    pub fn finish(&mut self, load: &Load<W>, end: Nanos) -> LoadRecord {
        self.pass(load, end);
        let count = load.demands.len();
        for demand in 0..count {
            self.close_trouble(demand);
        }
        let (demands, nodes) = self.sums.split_at(count * DEMAND_COLUMNS);
        let peaks = &self.peaks[count * DEMAND_COLUMNS..];
        let last = nodes.len() - 2;
        LoadRecord {
            demands: demands
                .chunks_exact(DEMAND_COLUMNS)
                .zip(&self.troubles)
                .map(|(sums, troubles)| DemandRecord {
                    requests: sums[0],
                    failed: sums[1],
                    delayed: sums[2],
                    waited_s: sums[3],
                    troubles: troubles.clone(),
                })
                .collect(),
            nodes: nodes[..last]
                .chunks_exact(NODE_COLUMNS)
                .zip(peaks.chunks_exact(NODE_COLUMNS))
                .map(|(busy, peak)| NodeRecord {
                    busy_s: [busy[0], busy[1]],
                    peak: [peak[0], peak[1]],
                })
                .collect(),
            above_limit_s: nodes[last],
            overload_s: nodes[last + 1],
        }
    }

    /// The number of a new chart.
    fn draw_chart(&mut self, load: &Load<W>, work: &Work<W>) -> usize {
        if self.charts.len() >= MAX_CHARTS {
            self.charts.clear();
            self.is_seen.clear();
            self.known = Table::default();
        }
        self.known
            .insert(work.fingerprint, self.charts.len() as u32);
        self.charts
            .push(Chart::new(load, &work.places, &work.readings));
        self.is_seen.push(false);
        self.charts.len() - 1
    }

    /// Books the time since the last change.
    fn pass(&mut self, load: &Load<W>, now: Nanos) {
        let begin = self.since.max(self.from);
        self.since = now;
        if now <= begin {
            return;
        }
        let chart = &self.charts[self.at];
        if !std::mem::replace(&mut self.is_seen[self.at], load.settings.day.len() == 1) {
            chart.raise(begin, now, &mut self.peaks);
        }
        if chart.is_steady && self.backlogs.iter().all(|b| b.requests == 0.0) {
            for demand in 0..load.demands.len() {
                if self.charts[self.at].demands[demand].reading.condition == Condition::Up {
                    self.close_trouble(demand);
                } else {
                    self.open_trouble(demand);
                }
            }
            self.charts[self.at].integrate(begin, now, &mut self.sums);
            return;
        }
        let mut at = begin;
        while at < now {
            let hour = at.0 / HOUR.0;
            let end = match load.settings.day.len() {
                1 => now,
                _ => Nanos((hour + 1) * HOUR.0).min(now),
            };
            self.pass_hour(load, hour, (end - at).seconds());
            at = end;
        }
    }

    /// Books a part of one hour, with the backlogs.
    fn pass_hour(&mut self, load: &Load<W>, hour: u64, seconds: f64) {
        let first = load.demands.len() * DEMAND_COLUMNS;
        let row = self.charts[self.at].row(hour);
        for (sum, rate) in self.sums[first..].iter_mut().zip(&row[first..]) {
            *sum += rate * seconds;
        }
        for (demand, placed) in load.demands.iter().enumerate() {
            let timeout = placed.timeout.map(|timeout| timeout.seconds());
            self.pass_demand(demand, hour, seconds, timeout);
        }
    }

    fn pass_demand(&mut self, demand: usize, hour: u64, seconds: f64, timeout_s: Option<f64>) {
        let chart = &self.charts[self.at];
        let fare = &chart.demands[demand];
        let flow = fare.flows[chart.hour_of_day(hour)];
        let steady = demand * DEMAND_COLUMNS;
        let rates = [0, 1, 2, 3].map(|column| chart.row(hour)[steady + column]);
        let (is_open, reading) = (fare.is_open(), fare.reading);
        let overloaded = is_open && flow.growth_per_s > 0.0;
        if reading.condition != Condition::Up || overloaded {
            self.open_trouble(demand);
        } else if self.backlogs[demand].requests == 0.0 {
            self.close_trouble(demand);
        }
        if !is_open {
            self.wait_for_return(demand, flow.arrivals_per_s, seconds, timeout_s);
            return;
        }
        let backlog = &mut self.backlogs[demand];
        let sums = &mut self.sums[steady..steady + DEMAND_COLUMNS];
        if std::mem::take(&mut backlog.for_return) && backlog.requests > 0.0 {
            // They came evenly, so the mean of them has waited half as long as the first.
            sums[2] += backlog.requests;
            sums[3] += backlog.requests * backlog.requests / (2.0 * backlog.arrivals_per_s);
        }
        let taken = flow.arrivals_per_s * reading.success;
        let mut rest = seconds;
        if overloaded {
            let growth = flow.growth_per_s * reading.success;
            sums[0] += flow.arrivals_per_s * seconds;
            sums[1] += (flow.arrivals_per_s - taken) * seconds;
            sums[2] += taken * flow.late * seconds;
            let grown = backlog.requests + growth * seconds;
            sums[3] += (backlog.requests + grown) / 2.0 * seconds;
            backlog.requests = grown;
            rest = 0.0;
        } else if backlog.requests > 0.0 {
            let spare = (flow.capacity_per_s - taken).max(0.0);
            let drained_s = if spare > 0.0 {
                backlog.requests / spare
            } else {
                f64::INFINITY
            };
            let busy = seconds.min(drained_s);
            let left = if drained_s <= seconds {
                0.0
            } else {
                backlog.requests - spare * busy
            };
            sums[0] += flow.arrivals_per_s * busy;
            sums[1] += (flow.arrivals_per_s - taken) * busy;
            sums[2] += taken * busy;
            sums[3] += (backlog.requests + left) / 2.0 * busy;
            backlog.requests = left;
            rest = seconds - busy;
            if left == 0.0 && reading.condition == Condition::Up {
                self.close_trouble(demand);
            }
        }
        let sums = &mut self.sums[steady..steady + DEMAND_COLUMNS];
        for (sum, rate) in sums.iter_mut().zip(rates) {
            *sum += rate * rest;
        }
        let backlog = &mut self.backlogs[demand];
        if let Some(trouble) = &mut backlog.trouble {
            trouble.queued = trouble.queued.max(backlog.requests);
        }
    }

    /// The service is down: requests fail at once, or when they have waited too long.
    fn wait_for_return(
        &mut self,
        demand: usize,
        arrivals_per_s: f64,
        seconds: f64,
        timeout_s: Option<f64>,
    ) {
        let backlog = &mut self.backlogs[demand];
        let sums = &mut self.sums[demand * DEMAND_COLUMNS..][..DEMAND_COLUMNS];
        let arrived = arrivals_per_s * seconds;
        let before = backlog.requests;
        let most = timeout_s.map_or(0.0, |timeout| arrivals_per_s * timeout);
        // What was there already does not vanish because fewer come now; it times out as more
        // come.
        let waiting = (before + arrived).min(most.max(before - arrived).max(0.0));
        sums[0] += arrived;
        sums[1] += before + arrived - waiting;
        backlog.requests = if timeout_s.is_some() { waiting } else { 0.0 };
        if timeout_s.is_none() {
            sums[1] += waiting;
        }
        backlog.for_return = true;
        backlog.arrivals_per_s = arrivals_per_s;
        if let Some(trouble) = &mut backlog.trouble {
            trouble.queued = trouble.queued.max(backlog.requests);
        }
    }

    #[inline(always)]
    fn open_trouble(&mut self, demand: usize) {
        let sums = &self.sums[demand * DEMAND_COLUMNS..];
        self.backlogs[demand].trouble.get_or_insert(Disruption {
            failed: sums[1],
            delayed: sums[2],
            queued: 0.0,
        });
    }

    #[inline(always)]
    fn close_trouble(&mut self, demand: usize) {
        let sums = &self.sums[demand * DEMAND_COLUMNS..];
        if let Some(begin) = self.backlogs[demand].trouble.take() {
            self.troubles[demand].push(Disruption {
                failed: sums[1] - begin.failed,
                delayed: sums[2] - begin.delayed,
                queued: begin.queued,
            });
        }
    }
}
