//! Incident sampling: stratified sampling of the faults of a cluster.
//!
//! An *incident* lasts from a fault until the cluster is healthy again, so all downtime lies in
//! incidents. A *stratum* is a class of them, such as node crashes that meet a second fault. One
//! replication takes healthy start states from a plain simulation, injects faults into them, and
//! weights each incident by its probability. An [`Allocation`] gives the number of incidents for each
//! stratum.
//!
//! 1. A pilot samples all strata alike, and shows which of them matter.
//! 2. The `plan` divides the work accordingly (Neyman allocation). A variant of a design takes the
//!    design's plan and so meets the same incidents, which makes their difference precise.
//! 3. The replications run, with a second stage if they are imprecise. The pilot is not among them: it
//!    has decided their allocation, and would bias the mean.
//!
//! `W` is the number of words in a set of nodes.
//!
//! See docs/explanation/methods.md#incident-sampling.

mod breakdown;
mod estimates;
mod plan;
mod replications;
mod risks;
mod sample;

use crate::design::absorbing::LastingLosses;
use crate::execution::pool::Pool;
use crate::execution::{ProgressObserver, RunConfig, RunError, parallel};
use crate::record::incident_means::IncidentEstimates;
use crate::record::incident_sample::{IncidentPlan, IncidentSample};
use quorate_core::diagnostic::{Diagnostic, message};
use quorate_core::scenario::{Files, Scenario};
use quorate_engine::engine::SimulationError;
use quorate_engine::engine::causes::Sources;
use quorate_engine::engine::incidents::{
    Allocation, IncidentSampler, IncidentTotals, StratumTotals,
};
use quorate_model::model::{Model, build, with_width};
pub(crate) use replications::Replications;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

/// The size of a pilot. A larger one allocates better, but its work adds nothing to the estimate.
struct PilotSize {
    replications: u64,
    incidents_per_stratum: u32,
}

const PILOT: PilotSize = PilotSize {
    replications: 6,
    incidents_per_stratum: 8,
};
const SMALL_PILOT: PilotSize = PilotSize {
    replications: 3,
    incidents_per_stratum: 2,
};
/// Fewer configured replications than this ask for a rough answer, which gets the small pilot.
const FEW_RUNS: u64 = 16;
/// The number of a replication selects its random numbers. Those of an estimate count from zero, and the
/// pilot's begin here, so the two are independent.
const FIRST_PILOT: u64 = 1 << 48;
/// The same for the replications of [`Incidents::replicate`].
const FIRST_CASE: u64 = 2 << 48;
/// An incident that is open for this share of the horizon is taken to be permanent.
const PERMANENT: f64 = 0.1;
/// The method is given up if a replication has more events. Its incidents then hardly end, and plain
/// simulation is cheaper.
const MAX_EVENTS: u64 = 20_000_000;

/// The result, or in the inner error why the method does not apply, so that the caller can use another.
/// The outer error ends the run.
pub(crate) type Applied<T> = Result<Result<T, Diagnostic>, RunError>;

/// The bit set of these services, by their indices in the scenario.
pub(super) fn mask(scenario: &Scenario, services: &[String]) -> u64 {
    let all = scenario.services.iter().enumerate();
    all.map(|(index, spec)| u64::from(services.contains(&spec.name)) << index)
        .sum()
}

/// The index of a service's demand (its stream of requests), if it has one.
pub(crate) fn demand_of<const W: usize>(model: &Model<W>, service: usize) -> Option<usize> {
    model
        .load()?
        .demands
        .iter()
        .position(|demand| demand.service == service)
}

/// One design, ready to be sampled.
pub struct Incidents<'a> {
    pub scenario: &'a Scenario,
    pub files: &'a dyn Files,
    pub config: &'a RunConfig,
    pub observer: &'a dyn ProgressObserver,
}

impl Incidents<'_> {
    /// Estimates all services. It follows the plan of another design if given, or else that of a pilot.
    pub fn estimate(&self, plan: Option<&Arc<IncidentPlan>>) -> Applied<IncidentEstimates> {
        let all_services = u64::MAX;
        with_width!(self.scenario, W => self.estimate_with_width::<W>(all_services, plan))
    }

    /// Like [`Self::estimate`], for a subset of the services.
    pub(super) fn estimate_of(
        &self,
        services: &[String],
        plan: Option<&Arc<IncidentPlan>>,
    ) -> Applied<IncidentEstimates> {
        let measured = mask(self.scenario, services);
        let mut result =
            with_width!(self.scenario, W => self.estimate_with_width::<W>(measured, plan))?;
        if let Ok(estimates) = &mut result {
            estimates
                .services
                .retain(|(name, _)| services.contains(name));
        }
        Ok(result)
    }

    /// Samples a variant in the incidents of another design, until their difference in `service` is
    /// precise enough. Empty if the method does not apply to the variant.
    pub fn of_variant(
        &self,
        (service, baseline): (&str, &IncidentSample),
    ) -> Result<BTreeMap<String, Arc<IncidentSample>>, RunError> {
        let sample = |plan| {
            let estimates = self.estimate(Some(plan))?;
            Ok(estimates
                .map(IncidentEstimates::samples)
                .unwrap_or_default())
        };
        // The interim plan has only the first replications of the baseline's, which mostly suffice. If
        // they do not, the full plan runs from its start, because an estimate cannot be continued.
        let plan = baseline.plan.interim();
        let first = sample(&plan)?;
        match first.get(service) {
            Some(variant) if !baseline.resolves_difference(variant) => sample(&baseline.plan),
            _ => Ok(first),
        }
    }

    /// Runs the steps of the header for the services in the bit set `measured`.
    fn estimate_with_width<const W: usize>(
        &self,
        measured: u64,
        plan: Option<&Arc<IncidentPlan>>,
    ) -> Applied<IncidentEstimates> {
        let (model, sources) = model::<W>(self.scenario, self.files)?;
        let (config, stop) = (self.config, self.observer.stop());
        let traces = self.scenario.traces_causes;
        let pool = Pool::new(|| {
            sampler(self.scenario, &model, &sources, config, traces)
                .measuring(measured)
                .cancellable(stop)
        });
        let (done, observer) = (AtomicU64::new(0), self.observer);
        // Runs `count` replications in parallel, numbered from `first`.
        let replicate = |first: u64, count: u64, allocation: &Allocation| {
            done.store(0, Ordering::Relaxed);
            let all = parallel::try_count(count as usize, &|index| {
                let number = first + index as u64;
                let result = pool.with(|sampler| sampler.replicate(number, allocation));
                observer.progress(done.fetch_add(1, Ordering::Relaxed) + 1, count);
                checked(result, number)
            })?;
            Ok::<_, RunError>(all.into_iter().collect::<Result<Vec<_>, Diagnostic>>())
        };
        let mut all = Vec::new();
        // Appends the replications of a stage, or returns why the method does not apply.
        let run_stage = |(allocation, count): &(Allocation, u64), all: &mut Vec<IncidentTotals>| {
            let stage = replicate(all.len() as u64, *count, allocation)?;
            Ok::<_, RunError>(stage.map(|stage| all.extend(stage)).err())
        };
        let plan = match plan {
            Some(plan) => plan.clone(),
            None => {
                let (count, allocation) = self.pilot_size();
                let pilot = replicate(FIRST_PILOT, count, &allocation)?;
                let mut plan = match pilot.and_then(|pilot| suitable(pilot, config)) {
                    Ok(pilot) => IncidentPlan::new(pilot, config),
                    Err(reason) => return Ok(Err(reason)),
                };
                if let Some(reason) = run_stage(&plan.stages[0], &mut all)? {
                    return Ok(Err(reason));
                }
                plan.extend(&all, config);
                Arc::new(plan)
            }
        };
        // The first stage of a new plan has already run.
        let stages_done = usize::from(!all.is_empty());
        for stage in &plan.stages[stages_done..] {
            if let Some(reason) = run_stage(stage, &mut all)? {
                return Ok(Err(reason));
            }
        }
        Ok(Ok(IncidentEstimates::of(
            self.scenario,
            &model,
            &sources,
            config,
            plan,
            &all,
        )))
    }

    /// The number of replications of the pilot, and the allocation of each.
    fn pilot_size(&self) -> (u64, Allocation) {
        let size = if self.config.replications < FEW_RUNS {
            SMALL_PILOT
        } else {
            PILOT
        };
        (
            size.replications,
            Allocation::even(size.incidents_per_stratum),
        )
    }

    /// Runs only a pilot and returns its plan, for a caller that then runs its own replications with
    /// [`Self::replicate`].
    ///
    /// The pilot goes through that method too, with numbers far beyond any case's. So its random
    /// numbers differ from those of the pilot of [`Self::estimate`], which affects only the allocation.
    pub fn pilot(&self) -> Applied<IncidentPlan> {
        let (count, allocation) = self.pilot_size();
        let mut pilot = Vec::new();
        for number in FIRST_PILOT..FIRST_PILOT + count {
            match self.replicate(number, &allocation)? {
                Ok(totals) => pilot.push(totals),
                Err(reason) => return Ok(Err(reason)),
            }
        }
        Ok(suitable(pilot, self.config).map(|pilot| IncidentPlan::new(pilot, self.config)))
    }

    /// One replication in a model of its own. It serves a caller that samples many *cases*, each a draw
    /// of the uncertain inputs and so another scenario. `replication` is the number of the case.
    pub fn replicate(&self, replication: u64, allocation: &Allocation) -> Applied<IncidentTotals> {
        with_width!(self.scenario, W => {
            let (model, sources) = model::<W>(self.scenario, self.files)?;
            // The caller gets the raw totals and may want their root causes, so these are recorded whatever the
            // scenario says. That costs some time, but changes no total.
            let traces_causes = true;
            let mut sampler = sampler(self.scenario, &model, &sources, self.config, traces_causes)
                .cancellable(self.observer.stop());
            checked(sampler.replicate(FIRST_CASE + replication, allocation), replication)
        })
    }
}

/// Builds the model, and lists its sources of external events, such as nodes and maintenance. Each
/// source begins the incidents of some strata.
pub(crate) fn model<const W: usize>(
    scenario: &Scenario,
    files: &dyn Files,
) -> Result<(Model<W>, Arc<Sources<W>>), RunError> {
    let model: Model<W> = build::model(scenario, files)?;
    // For speed, the model stops updating the signals that no measured figure reads.
    let model = model.for_measures();
    let sources = Arc::new(Sources::new(&model, scenario));
    Ok((model, sources))
}

/// A sampler of incidents. If it `traces`, it also records the root cause of each outage.
pub(crate) fn sampler<'m, const W: usize>(
    scenario: &Scenario,
    model: &'m Model<W>,
    sources: &Arc<Sources<W>>,
    config: &RunConfig,
    traces: bool,
) -> IncidentSampler<'m, W> {
    let (seed, period) = (config.seed, (config.warm_up, config.horizon));
    let limit = config.max_events.min(MAX_EVENTS);
    // If no operator restarts a cluster that has lost all its nodes, the service stays down to the end of
    // the run. Long chains of faults then matter although they are very rare, so the sampler favours them.
    let may_stay_down = LastingLosses::of(scenario, model, config).are_possible();
    let sampler = IncidentSampler::new(model, sources.clone(), seed, period, limit)
        .staying_down(may_stay_down);
    if traces { sampler.tracing() } else { sampler }
}

/// Turns a replication that failed into the reason why the method does not apply. The sampler returns
/// no totals if the cluster is too seldom healthy to supply start states. An error of the model is left
/// to plain simulation, which reports it if it meets it too.
fn checked(
    result: Result<Option<IncidentTotals>, SimulationError>,
    replication: u64,
) -> Applied<IncidentTotals> {
    match result {
        Ok(totals) => Ok(totals.ok_or_else(|| message("incidents-rarely-healthy"))),
        Err(SimulationError::Stopped) => Err(RunError::Interrupted),
        Err(SimulationError::TooManyEvents { .. }) => Ok(Err(message("incidents-too-long"))),
        Err(error) => {
            let reason = RunError::of_replication(replication, error).to_string();
            Ok(Err(message("incidents-failed").value("reason", reason)))
        }
    }
}

/// The pilot, unless it shows an incident that never ends. Such an incident takes away the healthy time
/// in which all others would begin.
fn suitable(
    pilot: Vec<IncidentTotals>,
    config: &RunConfig,
) -> Result<Vec<IncidentTotals>, Diagnostic> {
    let is_permanent = |totals: &StratumTotals| {
        totals.longest_open.seconds() > PERMANENT * config.horizon.seconds()
    };
    let mut strata = pilot.iter().flat_map(|totals| &totals.strata);
    if strata.any(is_permanent) {
        return Err(message("incidents-permanent"));
    }
    Ok(pilot)
}
