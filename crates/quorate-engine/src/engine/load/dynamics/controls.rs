//! Cold caches and autoscaling, which change the work or the capacity of a tier over minutes.

use super::outlook::Stall;
use crate::automaton::Nanos;
use crate::world::workload::{COLD_STEPS, Stage, StageRegime};

/// Keeps a rounding error from counting as one more step of cache warming.
const STEP_TOLERANCE: f64 = 1e-9;

/// The caches and the autoscaler of one tier.
#[derive(Clone)]
pub(super) struct Controls<'m> {
    stage: &'m Stage,
    /// The share of each node's cache that is missing; empty without a cache.
    missing: Vec<f64>,
    /// The share of a cache that is filled per second.
    pub warming: f64,
    /// The pending scaling action: its time, and the number of added servers after it.
    scaling: Option<(Nanos, u32)>,
    /// The added servers by their time of arrival: how many, and their backlog in seconds.
    cohorts: Vec<(u32, f64)>,
    /// The stalled node whose drift they share, and the backlog at which it stalls.
    pub stalled: Option<Stall>,
}

impl<'m> Controls<'m> {
    pub fn new(stage: &'m Stage, nodes: usize) -> Self {
        Controls {
            stage,
            missing: vec![1.0; stage.serving.cold.as_ref().map_or(0, |_| nodes)],
            warming: 0.0,
            scaling: None,
            cohorts: Vec::new(),
            stalled: None,
        }
    }

    /// Starts with warm caches on the nodes that have been serving.
    pub fn begin(&mut self, members: &[Vec<usize>]) {
        (self.scaling, self.stalled) = (None, None);
        self.cohorts.clear();
        let caching = &members[self.stage.caching()];
        for (node, missing) in self.missing.iter_mut().enumerate() {
            *missing = f64::from(caching.binary_search(&node).is_err());
        }
    }

    /// Empties the cache of a node.
    pub fn flush(&mut self, node: usize) {
        if let Some(missing) = self.missing.get_mut(node) {
            *missing = 1.0;
        }
    }

    /// Sets the speed of warming. A look-aside cache is filled only by requests that succeed.
    pub fn warm_at(&mut self, success: f64) {
        if let Some(cold) = &self.stage.serving.cold {
            self.warming = self.stage.cache.map_or(1.0, |_| success) / cold.warm_up_s;
        }
    }

    pub fn warm(&mut self, regime: &StageRegime, seconds: f64) {
        for (node, _) in &regime.cold {
            self.missing[*node] = (self.missing[*node] - self.warming * seconds).max(0.0);
        }
    }

    /// Updates the cold nodes of the regime; returns whether they changed.
    pub fn update_caches(&self, members: &[Vec<usize>], regime: &mut StageRegime) -> bool {
        if self.missing.is_empty() {
            return false;
        }
        let steps = |node: usize| {
            (self.missing[node] * f64::from(COLD_STEPS) - STEP_TOLERANCE).ceil() as u8
        };
        let caching = members[self.stage.caching()].iter();
        let cold = caching
            .map(|node| (*node, steps(*node)))
            .filter(|(_, steps)| *steps > 0);
        super::fluid::replace_if_new(&mut regime.cold, cold)
    }

    /// Moves towards `wanted` added servers; returns whether their number changed.
    pub fn scale(&mut self, now: Nanos, wanted: u32, regime: &mut StageRegime) -> bool {
        let Some(autoscale) = self.stage.serving.autoscale else {
            return false;
        };
        let before = regime.added;
        self.scaling = match self.scaling {
            // Servers that have been ordered arrive.
            Some((at, count)) if count > before && at <= now => {
                regime.added = count;
                None
            }
            Some((_, count)) if count > before => self.scaling,
            // Scaling in keeps the most servers that were wanted at any time during the delay.
            Some((at, count)) if wanted < before && at <= now => {
                regime.added = count.max(wanted);
                None
            }
            Some((at, count)) if wanted < before => Some((at, count.max(wanted))),
            _ => (wanted != before).then(|| (now + autoscale.delay, wanted)),
        };
        regime.added != before
    }

    /// Counts the added servers that are not stalled; returns whether their number changed. While no
    /// node of the tier is stalled, they all have the same backlog as its nodes.
    pub fn update_fresh(
        &mut self,
        stalled: &[Stall],
        members: &[Vec<usize>],
        regime: &mut StageRegime,
    ) -> bool {
        if self.stage.serving.autoscale.is_none() {
            return false;
        }
        let is_in_tier = |stall: &&Stall| members[self.stage.on].contains(&stall.node);
        let was_stalled = self.stalled.is_some();
        self.stalled = stalled.iter().find(is_in_tier).copied();
        let stall_s = self.stalled.map_or(0.0, |stall| stall.delay_s);
        if !was_stalled || self.stalled.is_none() {
            self.cohorts = vec![(regime.added, stall_s)];
        }
        // The newest servers leave first, and new ones start without a backlog.
        let mut left = regime.added;
        for (count, _) in &mut self.cohorts {
            *count = left.min(*count);
            left -= *count;
        }
        if left > 0 {
            self.cohorts.push((left, 0.0));
        }
        let fresh = self
            .cohorts
            .iter()
            .filter(|(_, backlog_s)| *backlog_s < stall_s);
        let fresh = fresh.map(|(count, _)| count).sum();
        std::mem::replace(&mut regime.fresh, fresh) != fresh
    }

    /// Lets the backlogs of the added servers follow these drifts of the nodes.
    pub fn fill(&mut self, drifts: &[f64], limits_s: impl Fn(usize) -> f64, seconds: f64) {
        if let Some(Stall { node, .. }) = self.stalled {
            for (_, backlog_s) in &mut self.cohorts {
                *backlog_s = (*backlog_s + drifts[node] * seconds).clamp(0.0, limits_s(node));
            }
        }
    }

    /// The time until an added server stalls or ceases to, in seconds.
    pub fn next_stall_s(&self, drifts: &[f64]) -> f64 {
        let Some(Stall { node, delay_s }) = self.stalled else {
            return f64::INFINITY;
        };
        let until = |(_, backlog_s): &(u32, f64)| {
            super::fluid::crossing_s(*backlog_s, drifts[node], delay_s)
        };
        self.cohorts.iter().map(until).fold(f64::INFINITY, f64::min)
    }

    /// The time of the next change of caches or servers.
    pub fn due(&self, now: Nanos, regime: &StageRegime) -> Nanos {
        let next_step = |(node, steps): &(usize, u8)| {
            let rest = self.missing[*node] - f64::from(steps - 1) / f64::from(COLD_STEPS);
            super::fluid::after(now, rest / self.warming)
        };
        let scaled = self.scaling.map_or(Nanos::NEVER, |(at, _)| at);
        regime.cold.iter().map(next_step).fold(scaled, Nanos::min)
    }
}
