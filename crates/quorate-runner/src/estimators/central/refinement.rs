//! Replaces the simulated mean of each service by the first of these that has an answer. The order is
//! that of their precision for the cost:
//!
//! 1. the exact solution, if the Markov chain of that service is small;
//! 2. incident sampling, if most of the scenario's events are routine, such as deploys and reboots;
//! 3. the simulation itself, if its interval is narrow enough;
//! 4. importance splitting, if no single event takes the service down;
//! 5. many more replications of that service alone;
//! 6. incident sampling in other scenarios, for downtime, failed requests or lost writes that are still
//!    imprecise.
//!
//! *Incident sampling* injects each kind of fault into a healthy cluster, and simulates until it is
//! healthy again. *Importance splitting* clones a run that comes close to a *cut set*, a set of
//! failures that together stop the service.
//!
//! Outage lengths, monthly figures, load and the results of single replications remain those of the
//! simulation.

use super::{CentralEstimator, Wanted, mostly_up, service_names};
use crate::design::part::restricted_to;
use crate::estimators::refine::ShortestCut;
use crate::execution::RunError;
use crate::plan::{Budget, applicability};
use crate::record::method::MeanMethod;
use crate::record::precision::{has_imprecise_losses, is_precise, needs_incidents};
use crate::record::{EngineKind, RunOutcome, ServiceOutcome};
use quorate_core::diagnostic::Diagnostic;

/// More replications aim at an upper interval end that is this fraction above the mean.
const TARGET_EXCESS: f64 = 0.1;
/// A [`Budget`] counts the events of splitting without its clones. With them, splitting may take this
/// multiple. The value is a heuristic, which trades waiting time against how often splitting is
/// refused.
const WITH_CLONES: u64 = 4;
/// Splitting and the last resort are not started with less effort than this many replications. A
/// smaller sample would estimate its own variance poorly.
const MIN_REPLICATIONS: u64 = 32;

/// Caps the growth of the sample for a service without any downtime, whose relative error is unbounded.
const MAX_GROWTH: f64 = 1e9;

/// A run after an attempt at splitting, and the services whose means came from it.
struct AfterSplitting {
    run: RunOutcome,
    services: Vec<String>,
}

impl CentralEstimator<'_> {
    /// A simulation with the best means of the `wanted` services that the budget allows. If it is
    /// interrupted, it keeps what it has and says so.
    pub fn refined(
        &self,
        run: RunOutcome,
        wanted: Wanted<'_>,
        budget: &Budget,
    ) -> Result<RunOutcome, RunError> {
        if run.engine_kind() != EngineKind::Simulate || run.interrupted || run.replications == 0 {
            return Ok(run);
        }
        let all = service_names(&run, |name, _| wanted(name));
        // A chain omits load and maintenance, so it cannot answer for services that have those.
        let may_solve = !all.is_empty()
            && !self.is_stopped()
            && applicability::omission(&restricted_to(self.scenario, &all)).is_none();
        let mut better = None;
        if may_solve {
            better = self.refiner().solve(&all, budget.states)?;
        }
        // The incidents of a service that is often down would not end, and the simulation measures it
        // well.
        let names = mostly_up(&run, wanted);
        // `takes_incidents` is the condition of step 2.
        let may_sample = !names.is_empty()
            && !self.is_stopped()
            && applicability::takes_incidents(self.scenario, self.config);
        if better.is_none() && may_sample {
            better = self.refiner().incidents(&names)?;
        }
        self.refined_by_sampling(run.refined_by(better), wanted, budget)
    }

    /// [`Self::refined`] for one service of one of many variants of a design, with a smaller budget.
    /// With cluster software (`protocols`), splitting takes several times as long as incident sampling,
    /// so step 6 comes before steps 4 and 5.
    pub fn refined_variant(&self, run: RunOutcome, service: &str) -> Result<RunOutcome, RunError> {
        let (budget, wanted) = (Budget::AMONG_MANY, &|name: &str| name == service);
        // A budget without events leaves only steps 1 to 3.
        let without_sampling = Budget {
            events: 0,
            ..budget
        };
        let run = self.refined(run, wanted, &without_sampling)?;
        let mut sampled = None;
        if !self.scenario.protocols.is_empty()
            && !run.interrupted
            && run.service(service).is_some_and(needs_incidents)
        {
            let replications = self.config.replications.min(budget.split);
            let refiner = self.refiner().sized(replications);
            sampled = refiner.incidents_last(&[service.to_owned()])?;
        }
        let run = run.refined_by(sampled);
        match run
            .service(service)
            .and_then(|result| result.unavailability_method)
        {
            Some(MeanMethod::Incidents) => Ok(run),
            _ => self.refined_by_sampling(run, wanted, &budget),
        }
    }

    /// Steps 3 to 6.
    pub(super) fn refined_by_sampling(
        &self,
        run: RunOutcome,
        wanted: Wanted<'_>,
        budget: &Budget,
    ) -> Result<RunOutcome, RunError> {
        if run.interrupted || run.replications == 0 {
            return Ok(run);
        }
        let affordable = budget.replications(&run);
        // A replication of these methods costs more than a plain one, so they have a limit of their own.
        let for_rare_events = budget.split.min(affordable);
        // A mean from incidents is kept, because the later steps would do no better for their cost.
        let mut imprecise = service_names(&run, |name, service| {
            wanted(name) && !is_precise(service) && service.incidents.is_none()
        });
        let split = self.by_splitting(run, &imprecise, for_rare_events, budget)?;
        imprecise.retain(|name| !split.services.contains(name));
        let run = self.by_more_replications(split.run, &imprecise, affordable)?;
        let run = self.by_last_incidents(run, wanted, for_rare_events)?;
        if self.is_stopped() {
            return Ok(run.cut_short(Some(Diagnostic::warning("refinement-interrupted"))));
        }
        Ok(run)
    }

    /// Step 4.
    fn by_splitting(
        &self,
        run: RunOutcome,
        imprecise: &[String],
        replications: u64,
        budget: &Budget,
    ) -> Result<AfterSplitting, RunError> {
        let unchanged = |run| AfterSplitting {
            run,
            services: Vec::new(),
        };
        if !self.is_worth_starting(imprecise)
            || !applicability::can_split(self.scenario)
            || replications < MIN_REPLICATIONS
        {
            return Ok(unchanged(run));
        }
        let refiner = self.refiner().sized(replications);
        let mut cuts = refiner.shortest_cuts(imprecise)?;
        let run = run.refined_by(cuts.iter().filter_map(ShortestCut::note));
        // The order of a cut set is the number of its failures. If one event takes a service down,
        // splitting makes no clones and is a slow simulation.
        cuts.retain(|cut| imprecise.contains(&cut.service) && cut.order > 1);
        let services = Vec::from_iter(cuts.iter().map(|cut| cut.service.clone()));
        if services.is_empty() {
            return Ok(unchanged(run));
        }
        let Some(means) = refiner.split(&services, WITH_CLONES * budget.events)? else {
            return Ok(unchanged(run));
        };
        let run = run.refined_by([means]);
        // Splitting can miss faults that stop cluster software only in quick succession, since they
        // form no cut set. Incident sampling looks for those, and corrects the mean if it finds more
        // downtime.
        let check = refiner.check_of_splitting(&run, &services)?;
        // The loss of a whole cluster that no operator restarts is too rare for any sample, but lasts
        // to the end of a run. An analytic bound on its downtime raises the upper end of the interval.
        let permanent_losses = cuts.iter().map(ShortestCut::absorbing_failure);
        Ok(AfterSplitting {
            run: run.refined_by(check).refined_by(permanent_losses),
            services,
        })
    }

    /// Step 5.
    fn by_more_replications(
        &self,
        run: RunOutcome,
        imprecise: &[String],
        affordable: u64,
    ) -> Result<RunOutcome, RunError> {
        let replications = replications_needed(&run, imprecise).min(affordable);
        // The longer run starts again, so it has to be much longer to gain anything.
        if !self.is_worth_starting(imprecise) || replications < 2 * run.replications {
            return Ok(run);
        }
        Ok(run.refined_by(self.refiner().sized(replications).simulate(imprecise)?))
    }

    /// Step 6.
    fn by_last_incidents(
        &self,
        run: RunOutcome,
        wanted: Wanted<'_>,
        affordable: u64,
    ) -> Result<RunOutcome, RunError> {
        let remaining = service_names(&run, |name, service| {
            wanted(name) && (needs_incidents(service) || has_imprecise_losses(service))
        });
        let replications = affordable.min(run.replications);
        // If inputs are uncertain ranges, the main result is the forecast over them. These means at
        // their central values are then only a detail, and not worth the work.
        if !self.is_worth_starting(&remaining)
            || replications < MIN_REPLICATIONS
            || !self.scenario.ranges().is_empty()
        {
            return Ok(run);
        }
        let refiner = self.refiner().sized(replications);
        Ok(run.refined_by(refiner.incidents_last(&remaining)?))
    }

    fn is_worth_starting(&self, services: &[String]) -> bool {
        !services.is_empty() && !self.is_stopped()
    }
}

/// Replications that bring the upper end of each service's interval within [`TARGET_EXCESS`] of its
/// mean. That end is mostly the allowance for unobserved outages, which shrinks as 1/n.
fn replications_needed(run: &RunOutcome, services: &[String]) -> u64 {
    let needed = |service: &ServiceOutcome| {
        let down = &service.unavailability;
        let excess = (down.high - down.estimate) / down.estimate.max(f64::MIN_POSITIVE);
        run.replications as f64 * (excess / TARGET_EXCESS).min(MAX_GROWTH)
    };
    let services = services.iter().filter_map(|name| run.service(name));
    services.map(needed).fold(0.0, f64::max) as u64
}
