//! Turns the replications of incident sampling into estimates with confidence intervals.
//!
//! An *incident* lasts from a fault until the cluster is healthy again. Each replication has a weighted
//! sum of incidents for each *stratum*, a class of incidents that is sampled by itself.

use super::replications::Replications;
use crate::estimators::cause_names::Names;
use crate::estimators::rare::nodes_down;
use crate::execution::RunConfig;
use crate::record::PlannedOutcome;
use crate::record::breakdown::Breakdown;
use crate::record::incident_means::{IncidentEstimates, IncidentMeans};
use crate::record::incident_sample::{IncidentPlan, IncidentSample};
use quorate_core::automaton::Nanos;
use quorate_core::scenario::Scenario;
use quorate_engine::engine::causes::Sources;
use quorate_engine::engine::incidents::IncidentTotals;
use quorate_engine::engine::rare::ServiceTotals;
use quorate_model::model::Model;
use std::collections::BTreeMap;
use std::sync::Arc;

impl IncidentEstimates {
    /// The means of each service and the lost writes of each replicated system, from `all` replications
    /// of a `plan`.
    pub(super) fn of<const W: usize>(
        scenario: &Scenario,
        model: &Model<W>,
        sources: &Sources<W>,
        config: &RunConfig,
        plan: Arc<IncidentPlan>,
        all: &[IncidentTotals],
    ) -> IncidentEstimates {
        let (runs, names) = (
            Replications { all, config },
            Names::new(model, scenario, sources),
        );
        let means = |service| IncidentMeans::of(runs, service, scenario, model, &names, &plan);
        let services = scenario.services.iter().enumerate();
        IncidentEstimates {
            services: services
                .map(|(index, spec)| (spec.name.clone(), means(index)))
                .collect(),
            losses: Vec::from_iter((0..model.replicated().len()).map(|at| runs.lost_writes(&[at]))),
            incidents: runs.strata().map(|sums| u64::from(sums.samples)).sum(),
            events: all.iter().map(|sums| sums.events).sum(),
        }
    }

    /// Keeps only the replications of each service, for a caller that compares designs replication by
    /// replication.
    pub(super) fn samples(self) -> BTreeMap<String, Arc<IncidentSample>> {
        let services = self.services.into_iter();
        services.map(|(name, means)| (name, means.sample)).collect()
    }
}

impl IncidentMeans {
    /// The means of the service with this index.
    fn of<const W: usize>(
        runs: Replications<'_>,
        service: usize,
        scenario: &Scenario,
        model: &Model<W>,
        names: &Names,
        plan: &Arc<IncidentPlan>,
    ) -> IncidentMeans {
        // A sample may lack a rare, large incident. So the upper end of each interval allows for one more
        // like the largest weighted incident in the sample.
        //
        // Its seconds are tracked only for failed requests. Those include all downtime, whether planned or
        // read-only, so they bound each of these measures.
        let largest_s = runs.largest(|sums| sums.failed[service].largest);
        // Unlike the totals in `services`, a stratum's `outages` has the most that one incident added.
        let most_outages = runs.largest(|sums| sums.outages[service]);
        let per_year = |of: fn(&ServiceTotals) -> f64, largest| {
            runs.per_year(&|sums| of(&sums.services[service]), largest)
        };
        let share_of_time = |of| {
            let seconds = per_year(of, largest_s);
            seconds
                .scaled(1.0 / Nanos::SECONDS_PER_YEAR)
                .clamped(0.0, 1.0)
        };
        let sample = IncidentSample::of(
            runs,
            service,
            super::demand_of(model, service),
            share_of_time(|sums| sums.down_s),
            plan.clone(),
        );
        let down_s_by_nodes_down = runs.sum(service).lost_s;
        IncidentMeans {
            unavailability: sample.mean,
            failed: share_of_time(|sums| sums.failed_s),
            read_only: share_of_time(|sums| sums.read_only_s),
            outages_per_year: per_year(|sums| sums.outages, most_outages),
            planned: PlannedOutcome {
                planned_downtime_s_per_year: per_year(|sums| sums.planned_s, largest_s),
                unplanned_downtime_s_per_year: per_year(
                    |sums| sums.down_s - sums.planned_s,
                    largest_s,
                ),
                planned_outages_per_year: per_year(|sums| sums.planned_outages, most_outages),
                unplanned_outages_per_year: per_year(
                    |sums| sums.outages - sums.planned_outages,
                    most_outages,
                ),
            },
            breakdown: Breakdown::of(runs, service, scenario, model, names),
            nodes_down: nodes_down(&down_s_by_nodes_down),
            sample: Arc::new(sample),
        }
    }
}
