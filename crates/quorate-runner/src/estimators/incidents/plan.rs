//! The effort of incident sampling, and its division into stages.
//!
//! Incident sampling is stratified sampling of the periods from a fault until the cluster is healthy
//! again. A *stage* is an [`Allocation`], which gives each stratum its number of incidents, and a
//! number of replications. Neyman allocation makes a stratum's number proportional to its standard
//! deviation over the square root of its cost, both taken from a pilot.
//!
//! Work is counted in simulated events. It follows from n, the number of plain Monte Carlo runs that
//! the user has configured.

use super::replications::Replications;
use crate::execution::RunConfig;
use crate::record::incident_sample::IncidentPlan;
use quorate_engine::engine::incidents::{Allocation, IncidentTotals};
use std::sync::Arc;

/// The first stage has 1.5 √n replications, within these limits. The rule is a heuristic: a few large
/// replications stratify better, but an interval needs several.
const REPLICATIONS_PER_ROOT: f64 = 1.5;
const MIN_REPLICATIONS: u64 = 8;
const MAX_REPLICATIONS: u64 = 128;
/// The first stage gets this share of the events that the n plain runs would take. This and the next value
/// are heuristics, which trade time against precision.
const RELATIVE_EVENTS: f64 = 0.15;
/// It gets at least this many events times √n, for designs whose plain runs have few events.
const MIN_EVENTS: f64 = 25_000.0;
/// The relative half width that is aimed at is this value over √n: 2.5% for the usual n of 300.
const ERROR: f64 = 0.43;
/// The work of a second stage, relative to the first. The maximum quadruples the total, which
/// halves the interval.
const MIN_SECOND_STAGE: f64 = 0.5;
const MAX_SECOND_STAGE: f64 = 3.0;
/// The interim plan of a variant has the replications of the first stage divided by this. Its standard
/// error is then about 1.7 times as large.
const INTERIM_DIVISOR: u64 = 3;

impl IncidentPlan {
    /// A plan with its first stage, allocated by the `pilot`.
    pub(super) fn new(pilot: Vec<IncidentTotals>, config: &RunConfig) -> IncidentPlan {
        let runs = config.replications as f64;
        let mut plan = IncidentPlan {
            pilot: pilot.into(),
            is_interim: false,
            events: MIN_EVENTS * runs.sqrt(),
            stages: Vec::new(),
        };
        plan.events = plan
            .events
            .max(RELATIVE_EVENTS * runs * plan.plain_events());
        let count = ((runs.sqrt().floor() * REPLICATIONS_PER_ROOT) as u64)
            .clamp(MIN_REPLICATIONS, MAX_REPLICATIONS);
        let allocation = Allocation::neyman(&plan.pilot, plan.events / count as f64);
        plan.stages.push((allocation, count));
        plan
    }

    /// Adds a second stage if the `first` is imprecise, mostly because it met an outage that the
    /// pilot lacked. The first stage is then the pilot of the second, and stays in the estimate.
    pub(super) fn extend(&mut self, first: &[IncidentTotals], config: &RunConfig) {
        let runs = Replications { all: first, config };
        let wanted = ERROR / (config.replications as f64).sqrt();
        let excess = runs.relative_error() / wanted;
        if excess > 1.0 {
            let count = first.len() as f64;
            let allocation = Allocation::neyman(first, self.events / count);
            // The error falls with the square root of the work, so the total has to grow by `excess`
            // squared.
            let more = count * (excess * excess - 1.0).clamp(MIN_SECOND_STAGE, MAX_SECOND_STAGE);
            self.stages.push((allocation, more as u64));
        }
    }

    /// A plan of only the first replications. A variant of a design tries it first, because a paired
    /// difference needs fewer replications than a mean.
    pub fn interim(&self) -> Arc<IncidentPlan> {
        let (allocation, count) = &self.stages[0];
        Arc::new(IncidentPlan {
            pilot: self.pilot.clone(),
            events: self.events,
            stages: vec![(
                allocation.clone(),
                (count / INTERIM_DIVISOR).max(MIN_REPLICATIONS),
            )],
            is_interim: true,
        })
    }

    /// The mean number of events in one plain run, as the pilot has measured it.
    pub fn plain_events(&self) -> f64 {
        let all = self.pilot.iter().map(|totals| totals.plain_events);
        all.sum::<u64>() as f64 / self.pilot.len() as f64
    }

    /// [`Self::for_events`] with this share of the plan's events. It is for the points of a sensitivity
    /// analysis, each of which is the design with one setting changed.
    pub fn for_points(&self, share: f64) -> Allocation {
        self.for_events(share * self.events)
    }

    /// The allocation for a replication of only this many events, for a caller that evaluates many
    /// scenarios cheaply. Plain Neyman allocation would give minor strata less than one incident.
    /// `Allocation::small` gives each at least one, so that every cause shows in every scenario.
    pub fn for_events(&self, events: f64) -> Allocation {
        Allocation::small(&self.pilot, events)
    }
}
