//! The backlog of each node as a fluid, and the regime that follows from it.
//!
//! A backlog is measured as queueing delay, and grows at the utilisation minus one. All rates are
//! constant until `due`: the next threshold, hour, peak, deadline or step of the retries.

mod samples;

pub use samples::Sample;

use super::Placement;
use super::cache::SharedCache;
use super::controls::Controls;
use super::outlook::{Outlook, Stall, Verdict};
use super::retries::Retries;
use crate::automaton::Nanos;
use crate::engine::load::chart::HOUR;
use crate::engine::memo::{Fingerprint, digest};
use crate::engine::streams::split_mix;
use crate::world::workload::{Regime, Stream, Workload};
use std::sync::Arc;

/// A threshold is overshot by this share, so that rounding cannot stop just short of it.
const OVERSHOOT: f64 = 1e-9;
/// Hysteresis: a node answers health checks again at this share of the delay at which it stopped.
const RESPONSIVE_FRACTION: f64 = 0.5;
/// Enough for autoscaling to reach any size at the start.
const MAX_ROUNDS: usize = 2048;

/// The state of one demand.
#[derive(Clone)]
struct Demand<'m> {
    stream: &'m Stream,
    retries: Retries,
    tiers: Vec<Controls<'m>>,
    /// The attempts for each new request, until `due`.
    attempts: f64,
    /// The rate of random retry storms per second, until `due`.
    hazard: f64,
    /// The cumulative hazard that remains until a random retry storm.
    hazard_budget: f64,
    /// When the operator acts.
    paged: Option<Nanos>,
    /// Since when its service is down, overload aside.
    down_since: Option<Nanos>,
}

#[derive(Clone)]
pub(crate) struct Fluid<'m> {
    workload: &'m Workload,
    now: Nanos,
    due: Nanos,
    placement: Arc<Placement>,
    regime: Regime,
    /// Identifies the placement and the regime.
    fingerprint: Fingerprint,
    outlook: Arc<Outlook>,
    outlooks: SharedCache<Arc<Outlook>>,
    /// The queueing delay of each node, in seconds.
    backlogs_s: Vec<f64>,
    /// Their growth per second.
    drifts: Vec<f64>,
    unresponsive: Vec<usize>,
    demands: Vec<Demand<'m>>,
    /// The state of a SplitMix generator; `None` under a fault script.
    random: Option<u64>,
    follows_demand: bool,
    sampler: Option<samples::Sampler>,
}

/// The time `seconds` after `now`, rounded up.
pub(super) fn after(now: Nanos, seconds: f64) -> Nanos {
    now + Nanos::from_seconds(seconds) + Nanos(1)
}

/// The time until a backlog crosses a threshold, in seconds.
pub(super) fn crossing_s(backlog_s: f64, drift: f64, threshold_s: f64) -> f64 {
    let is_below = backlog_s < threshold_s;
    if is_below && drift > 0.0 {
        (threshold_s * (1.0 + OVERSHOOT) - backlog_s) / drift
    } else if !is_below && drift < 0.0 {
        (threshold_s * (1.0 - OVERSHOOT) - backlog_s) / drift
    } else {
        f64::INFINITY
    }
}

/// Replaces a list unless it has these items; returns whether it did.
pub(super) fn replace_if_new<T: Copy + PartialEq>(
    list: &mut Vec<T>,
    items: impl Iterator<Item = T> + Clone,
) -> bool {
    let is_new = !items.clone().eq(list.iter().copied());
    if is_new {
        list.clear();
        list.extend(items);
    }
    is_new
}

impl<'m> Fluid<'m> {
    pub fn new(workload: &'m Workload, by_chance: bool) -> Self {
        let nodes = workload.sizes.len();
        let demand = |stream: &'m Stream| Demand {
            stream,
            retries: Retries::new(stream),
            tiers: stream
                .stages
                .iter()
                .map(|tier| Controls::new(tier, nodes))
                .collect(),
            attempts: 1.0,
            hazard: 0.0,
            hazard_budget: 0.0,
            paged: None,
            down_since: None,
        };
        Fluid {
            workload,
            now: Nanos::ZERO,
            due: Nanos::NEVER,
            placement: Arc::default(),
            regime: Regime {
                is_followed: true,
                ..workload.at_rest()
            },
            fingerprint: 0,
            outlook: Arc::default(),
            outlooks: SharedCache::default(),
            backlogs_s: vec![0.0; nodes],
            drifts: vec![0.0; nodes],
            unresponsive: Vec::new(),
            demands: workload.streams.iter().map(demand).collect(),
            random: by_chance.then_some(0),
            follows_demand: true,
            sampler: None,
        }
    }

    /// Starts with empty queues, warm caches, and the servers that autoscaling wants.
    pub fn begin(&mut self, placement: Arc<Placement>, seed: u64) {
        (self.now, self.placement, self.follows_demand) = (Nanos::ZERO, placement, true);
        self.random = self.random.map(|_| seed);
        self.backlogs_s.fill(0.0);
        self.unresponsive.clear();
        self.regime.surge = 1f64.to_bits();
        for (demand, regime) in self.demands.iter_mut().zip(&mut self.regime.streams) {
            (demand.paged, demand.down_since, regime.is_shedding) = (None, None, false);
            demand.hazard_budget = hazard_budget(&mut self.random);
            demand.retries.reset(0.0);
            regime.stalled.clear();
            for (tier, regime) in demand.tiers.iter_mut().zip(&mut regime.stages) {
                tier.begin(&self.placement.members);
                (regime.added, regime.fresh) = (0, 0);
                regime.cold.clear();
            }
        }
        self.scale_out_at_once();
        self.update();
    }

    /// Adds servers without the autoscalers' delays, until they want no more.
    fn scale_out_at_once(&mut self) {
        for _ in 0..MAX_ROUNDS {
            self.refresh_outlook();
            let wanted = self.outlook.at(self.now).verdict.wanted.iter().flatten();
            let tiers = self
                .regime
                .streams
                .iter_mut()
                .flat_map(|stream| &mut stream.stages);
            let mut is_short = false;
            for (tier, wanted) in tiers.zip(wanted) {
                is_short |= *wanted > tier.added;
                tier.added = tier.added.max(*wanted);
            }
            if !is_short {
                break;
            }
        }
    }

    /// The time until which nothing changes.
    pub fn due(&self) -> Nanos {
        self.due
    }

    pub fn placement(&self) -> &Placement {
        &self.placement
    }

    pub fn regime(&self) -> &Regime {
        &self.regime
    }

    pub fn fingerprint(&self) -> Fingerprint {
        self.fingerprint
    }

    pub fn verdict(&self) -> &Verdict {
        &self.outlook.at(self.now).verdict
    }

    pub fn unresponsive(&self) -> &[usize] {
        &self.unresponsive
    }

    /// Whether the current backlog began with a change in demand, not in the cluster.
    pub fn follows_demand(&self) -> bool {
        self.follows_demand
    }

    /// Moves on to `due`; returns whether the regime or a signal has changed.
    pub fn wake(&mut self) -> bool {
        let (fingerprint, before) = (self.fingerprint, self.now);
        let was_empty = self.is_empty();
        self.integrate(self.due);
        let (old, new) = (self.outlook.at(before), self.outlook.at(self.now));
        let is_new_verdict = old.factor != new.factor && old.verdict != new.verdict;
        let old_factor = old.factor;
        let has_storm = self.start_storms();
        let is_new_signal = self.update();
        let has_risen = self.outlook.at(self.now).factor > old_factor;
        // A peak that meets a lost server is blamed on that loss.
        let is_intact = self.placement.stopped.is_empty();
        self.follows_demand |= was_empty && is_intact && (has_storm || has_risen);
        is_new_verdict || is_new_signal || self.fingerprint != fingerprint
    }

    /// Takes note of the cluster at `now`. Returns whether a service has come back up.
    pub fn observe(&mut self, placement: Arc<Placement>, now: Nanos) -> bool {
        if placement.fingerprint == self.placement.fingerprint {
            return false;
        }
        self.integrate(now);
        self.follows_demand &= !self.is_empty();
        let before = std::mem::replace(&mut self.placement, placement);
        self.empty_departed(&before);
        self.refresh_outlook();
        let has_reopened = self.release_waiting();
        self.update();
        has_reopened
    }

    /// Whether a queue is long or growing.
    pub fn is_overloaded(&self) -> bool {
        let mut nodes = self.drifts.iter().zip(&self.outlook.nodes);
        !self.is_empty() || nodes.any(|(drift, node)| *drift > 0.0 && node.limit_s > 0.0)
    }

    /// Whether the queues are empty, and stay so until the cluster changes.
    pub fn is_at_rest(&self) -> bool {
        self.due == Nanos::NEVER && !self.is_overloaded()
    }

    fn is_empty(&self) -> bool {
        self.backlogs_s.iter().all(|backlog| *backlog == 0.0)
    }

    fn integrate(&mut self, to: Nanos) {
        if self.sampler.is_some() {
            self.sample(to);
        }
        let seconds = to.since(self.now).seconds();
        self.now = to;
        let nodes = self.drifts.iter().zip(&self.outlook.nodes);
        for (backlog, (drift, node)) in self.backlogs_s.iter_mut().zip(nodes) {
            *backlog = (*backlog + drift * seconds).clamp(0.0, node.limit_s);
        }
        for (demand, regime) in self.demands.iter_mut().zip(&self.regime.streams) {
            demand.hazard_budget -= demand.hazard * seconds;
            for (tier, regime) in demand.tiers.iter_mut().zip(&regime.stages) {
                tier.warm(regime, seconds);
                tier.fill(
                    &self.drifts,
                    |node| self.outlook.nodes[node].limit_s,
                    seconds,
                );
            }
        }
    }

    /// A server that stops loses its queue and its cache. So does one that leaves its tier, unless
    /// a health check took it out because of its queue.
    fn empty_departed(&mut self, before: &Placement) {
        let (now, unresponsive) = (&*self.placement, &self.unresponsive);
        let departed = |set: usize, is_pool: bool| {
            let has_left = move |node: &&usize| now.members[set].binary_search(node).is_err();
            let left = before.members[set].iter().filter(has_left);
            left.filter(move |node| !(is_pool && unresponsive.contains(node)))
                .chain(&now.stopped)
        };
        let stages = || {
            self.workload
                .streams
                .iter()
                .flat_map(|stream| &stream.stages)
        };
        let serves = |node: &usize| stages().any(|tier| now.members[tier.on].contains(node));
        let tiers = self.demands.iter_mut().flat_map(|demand| &mut demand.tiers);
        for (stage, tier) in stages().zip(tiers) {
            departed(stage.caching(), stage.cache.is_none()).for_each(|node| tier.flush(*node));
            for node in departed(stage.on, true) {
                if self.backlogs_s[*node] > 0.0 && (!serves(node) || now.stopped.contains(node)) {
                    self.backlogs_s[*node] = 0.0;
                }
            }
        }
    }

    /// The attempts that have waited for a service reach its servers all at once when it is back.
    fn release_waiting(&mut self) -> bool {
        let hour = self.outlook.at(self.now);
        let mut has_reopened = false;
        for (index, demand) in self.demands.iter_mut().enumerate() {
            let is_open = !self.placement.readings[index].is_down();
            let Some(since) = demand.down_since.take_if(|_| is_open) else {
                continue;
            };
            has_reopened = true;
            let timeout_s = demand.stream.timeout_s.unwrap_or(0.0);
            let waited_s = self.now.since(since).seconds().min(timeout_s);
            let attempts = demand.retries.attempts(self.now.seconds() - 0.5 * waited_s);
            let seconds = waited_s * hour.factor * attempts.min(hour.demands[index].admissible);
            let nodes = self.outlook.loads[index].iter().zip(&self.outlook.nodes);
            for (backlog, (load, node)) in self.backlogs_s.iter_mut().zip(nodes) {
                *backlog = (*backlog + seconds * load).min(node.limit_s);
            }
        }
        has_reopened
    }

    /// Starts the random retry storms that are due; returns whether there was one.
    fn start_storms(&mut self) -> bool {
        let mut has_storm = false;
        for (demand, stalls) in self.demands.iter_mut().zip(&self.outlook.stalls) {
            if demand.hazard_budget > 0.0 {
                continue;
            }
            has_storm = true;
            demand.hazard_budget = hazard_budget(&mut self.random);
            demand.retries.reset(1.0);
            let hour = self.outlook.at(self.now);
            for &Stall { node, delay_s } in stalls.iter().filter(|stall| hour.may_tip(stall.node)) {
                let storm_backlog_s = (2.0 * delay_s).min(self.outlook.nodes[node].limit_s);
                self.backlogs_s[node] = self.backlogs_s[node].max(storm_backlog_s);
            }
        }
        has_storm
    }

    /// Finds the outlook of the placement and the regime.
    fn refresh_outlook(&mut self) {
        self.fingerprint = digest(&(self.placement.fingerprint, &self.regime));
        let new = || Arc::new(Outlook::new(self.workload, &self.placement, &self.regime));
        self.outlook = self.outlooks.get_or_insert_with(self.fingerprint, new);
    }

    /// Brings the regime up to date and plans the next step. Returns whether the unresponsive nodes
    /// have changed.
    fn update(&mut self) -> bool {
        while self.update_regime() || self.update_controls() {
            self.refresh_outlook();
        }
        self.plan();
        let Some(threshold_s) = self.workload.unresponsive_s else {
            return false;
        };
        let is_unresponsive = |node: &usize| {
            if self.unresponsive.contains(node) {
                self.backlogs_s[*node] >= RESPONSIVE_FRACTION * threshold_s
            } else {
                self.backlogs_s[*node] >= threshold_s
            }
        };
        let nodes = (0..self.backlogs_s.len()).filter(is_unresponsive).collect();
        std::mem::replace(&mut self.unresponsive, nodes) != self.unresponsive
    }

    /// Updates what follows from the time and the backlogs; returns whether anything changed.
    fn update_regime(&mut self) -> bool {
        let peaks = self
            .workload
            .peaks
            .iter()
            .filter(|peak| peak.phase(self.now).0);
        let surge = peaks.map(|peak| peak.factor).product::<f64>().to_bits();
        let mut is_new = std::mem::replace(&mut self.regime.surge, surge) != surge;
        for (index, regime) in self.regime.streams.iter_mut().enumerate() {
            let stalls = self.outlook.stalls[index].iter();
            let stalled = stalls.filter(|stall| self.backlogs_s[stall.node] >= stall.delay_s);
            let stalled: Vec<Stall> = stalled.copied().collect();
            is_new |= replace_if_new(&mut regime.stalled, stalled.iter().map(|stall| stall.node));
            for (tier, regime) in self.demands[index].tiers.iter_mut().zip(&mut regime.stages) {
                is_new |= tier.update_caches(&self.placement.members, regime);
                is_new |= tier.update_fresh(&stalled, &self.placement.members, regime);
            }
        }
        is_new
    }

    /// Lets operators and autoscalers act; returns whether the regime changed.
    fn update_controls(&mut self) -> bool {
        let (now, verdict) = (self.now, &self.outlook.at(self.now).verdict);
        let mut is_new = false;
        for (index, regime) in self.regime.streams.iter_mut().enumerate() {
            let demand = &mut self.demands[index];
            let tiers = demand.tiers.iter_mut().zip(&mut regime.stages);
            for ((tier, regime), wanted) in tiers.zip(&verdict.wanted[index]) {
                is_new |= tier.scale(now, *wanted, regime);
            }
            let Some(operator) = demand.stream.clients.operator else {
                continue;
            };
            let is_down = self.placement.readings[index].is_down();
            let is_alarming = verdict.fails[index] || (is_down && !self.unresponsive.is_empty());
            if demand.paged.take_if(|at| *at <= now).is_some() {
                // The operator arrives, empties the queues and sheds load.
                let servers = self.outlook.loads[index].iter().enumerate();
                let servers = servers
                    .filter(|(_, load)| **load > 0.0)
                    .map(|(node, _)| node);
                for node in servers.chain(self.unresponsive.iter().copied()) {
                    self.backlogs_s[node] = 0.0;
                }
                (regime.is_shedding, is_new) = (true, true);
            } else if regime.is_shedding && verdict.fits[index] {
                // Traffic is let back in gradually, so that no wave of retries comes with it.
                demand.retries.reset(0.0);
                (regime.is_shedding, is_new) = (false, true);
            } else if is_alarming && !regime.is_shedding {
                demand.paged.get_or_insert(now + operator.after);
            }
        }
        is_new
    }

    /// Sets the rates, and the time until which they hold.
    fn plan(&mut self) {
        let (now, outlook) = (self.now, Arc::clone(&self.outlook));
        let hour = outlook.at(now);
        let next_hour = match self.workload.settings.day.len() {
            1 => Nanos::NEVER,
            _ => Nanos((now.0 / HOUR.0 + 1) * HOUR.0),
        };
        let peaks = self.workload.peaks.iter().map(|peak| peak.phase(now).1);
        let mut due = peaks.fold(Nanos::NEVER, Nanos::min);
        let retries_matter = !(outlook.is_harmless && self.is_empty());
        let only_mean_matters = retries_matter && self.stays_stalled(hour.factor);
        // Whether retries, caches and added servers are all constant, so that hours may be skipped.
        let mut is_settled = true;
        for (index, demand) in self.demands.iter_mut().enumerate() {
            let pressure = &hour.demands[index];
            if self.placement.readings[index].is_down() {
                demand.down_since.get_or_insert(now);
            }
            demand.retries.fail(now, pressure.attempt_failure);
            let step = demand
                .retries
                .next_step(now, only_mean_matters)
                .filter(|_| retries_matter);
            is_settled &= step.is_none();
            demand.attempts = demand.retries.mean_attempts(now, step.unwrap_or(now));
            due = step.into_iter().chain(demand.paged).fold(due, Nanos::min);
            let regimes = &self.regime.streams[index].stages;
            for (tier, regime) in demand.tiers.iter_mut().zip(regimes) {
                tier.warm_at(if demand.down_since.is_some() {
                    0.0
                } else {
                    pressure.success
                });
                is_settled &= (regime.cold.is_empty() || tier.warming == 0.0) && regime.fresh == 0;
                due = due.min(tier.due(now, regime));
            }
        }
        let leap = (is_settled && next_hour < due)
            .then(|| self.leap())
            .flatten();
        self.set_rates(leap.is_some());
        due = due.min(leap.unwrap_or(next_hour));
        for demand in self.demands.iter().filter(|demand| demand.hazard > 0.0) {
            due = due.min(after(now, demand.hazard_budget / demand.hazard));
        }
        self.due = due.min(after(now, self.next_threshold_s()));
    }

    /// Whether every server is stalled and overloaded by first attempts alone, so that the timing of
    /// retries changes only the length of its queue.
    fn stays_stalled(&self, factor: f64) -> bool {
        let outlook = &*self.outlook;
        let first_attempts = |node: usize| outlook.loads.iter().map(|load| load[node]).sum::<f64>();
        let streams = self.regime.streams.iter().zip(&self.workload.streams);
        let mut streams = streams.zip(&outlook.loads);
        self.workload.unresponsive_s.is_none()
            && streams.all(|((regime, stream), load)| {
                let mut servers = (0..load.len()).filter(|node| load[*node] > 0.0);
                let is_lost =
                    |node| regime.stalled.contains(&node) && factor * first_attempts(node) >= 1.0;
                let is_plain = regime.stages.iter().all(|stage| stage.added == 0);
                is_plain && stream.clients.shed.is_none() && servers.all(is_lost)
            })
    }

    /// A time up to which the hours need not be followed one by one, because no queue crosses a
    /// threshold in any of them.
    fn leap(&self) -> Option<Nanos> {
        let period_s = self.workload.settings.day.len() as f64 * HOUR.seconds();
        let timeouts = self
            .workload
            .streams
            .iter()
            .filter_map(|stream| stream.timeout_s);
        let highest_threshold_s = timeouts
            .chain(self.workload.unresponsive_s)
            .fold(0.0, f64::max);
        let is_any_down = self
            .demands
            .iter()
            .any(|demand| demand.down_since.is_some());
        let mut nodes = self.backlogs_s.iter().zip(&self.outlook.nodes);
        // Each queue must stay empty, or stay above all thresholds. It drains by at most one second per
        // second, so a margin of one period outlasts the quiet hours.
        let stays = nodes.all(|(backlog, node)| {
            if *backlog == 0.0 {
                node.highest <= 1.0 || node.limit_s == 0.0
            } else if is_any_down {
                false
            } else if node.lowest >= 1.0 {
                *backlog >= highest_threshold_s.min(node.limit_s)
            } else {
                node.mean >= 1.0 && *backlog > period_s + highest_threshold_s
            }
        });
        let demands = self.demands.iter().zip(&self.outlook.hazards);
        let at_risk = demands.filter(|(_, hazard)| **hazard > 0.0);
        let calm_s = at_risk.map(|(demand, hazard)| demand.hazard_budget / hazard);
        let calm_s = calm_s.fold(f64::INFINITY, f64::min) - period_s;
        (stays && self.outlook.is_uniform && calm_s > period_s).then(|| after(self.now, calm_s))
    }

    /// Sets the drifts and hazards: those of this hour, or their means over the hours.
    fn set_rates(&mut self, is_mean: bool) {
        let (outlook, hour) = (&*self.outlook, self.outlook.at(self.now));
        for (drift, node) in self.drifts.iter_mut().zip(&outlook.nodes) {
            *drift = if is_mean { node.mean } else { node.base } - 1.0;
        }
        for (index, demand) in self.demands.iter_mut().enumerate() {
            let pressure = &hour.demands[index];
            demand.hazard = match demand.down_since {
                Some(_) => 0.0,
                None if is_mean => outlook.hazards[index],
                None => pressure.hazard,
            };
            if !is_mean && demand.down_since.is_none() {
                let factor = hour.factor * demand.attempts.min(pressure.admissible);
                for (drift, load) in self.drifts.iter_mut().zip(&outlook.loads[index]) {
                    *drift += factor * load;
                }
            }
        }
        for (drift, backlog) in self.drifts.iter_mut().zip(&self.backlogs_s) {
            if drift.abs() < OVERSHOOT || (*backlog == 0.0 && *drift < 0.0) {
                *drift = 0.0;
            }
        }
    }

    /// The time until a backlog crosses a threshold, is empty or is full.
    fn next_threshold_s(&self) -> f64 {
        let until = |node: usize, threshold_s: f64| {
            if threshold_s <= self.outlook.nodes[node].limit_s {
                crossing_s(self.backlogs_s[node], self.drifts[node], threshold_s)
            } else {
                f64::INFINITY
            }
        };
        let stalls = self.outlook.stalls.iter().flatten();
        let mut soonest = stalls
            .map(|stall| until(stall.node, stall.delay_s))
            .fold(f64::INFINITY, f64::min);
        let tiers = self.demands.iter().flat_map(|demand| &demand.tiers);
        soonest = tiers
            .map(|tier| tier.next_stall_s(&self.drifts))
            .fold(soonest, f64::min);
        let checks = self
            .workload
            .unresponsive_s
            .map(|s| [s, RESPONSIVE_FRACTION * s]);
        for (node, outlook) in self.outlook.nodes.iter().enumerate() {
            if self.drifts[node] != 0.0 {
                let full = (self.drifts[node] > 0.0).then_some(outlook.limit_s);
                let empty = (self.drifts[node] < 0.0).then_some(0.0);
                let thresholds = checks.into_iter().flatten().chain(full).chain(empty);
                soonest = thresholds
                    .map(|level| until(node, level))
                    .fold(soonest, f64::min);
            }
        }
        soonest
    }
}

/// An exponential variate with mean 1, or under a fault script its median.
fn hazard_budget(random: &mut Option<u64>) -> f64 {
    let Some(state) = random else {
        return std::f64::consts::LN_2;
    };
    *state = split_mix(*state);
    -libm::log(((*state >> 11) as f64 + 0.5) / (1u64 << 53) as f64)
}
