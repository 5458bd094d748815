//! Estimates the saving of one change for one service by sequential sampling: the replications
//! double until the paired confidence interval is decisive.
//!
//! A saving is *clear* if it is measured precisely, negligible, or significantly negative. To *refine*
//! a run is to replace its simulated mean by that of a slower method for rare outages, such as a
//! Markov solver or incident sampling, which injects faults into healthy states.
//!
//! Reference: A. M. Law, *Simulation Modeling and Analysis*, 5th ed., 2015 (sequential procedures;
//! paired confidence intervals).

use crate::estimators::central::CentralEstimator;
use crate::estimators::simulation::{InterimAnalysis, PartialRun, run_until};
use crate::execution::{ProgressObserver, RunConfig, RunError};
use crate::record::method::MeanMethod;
use crate::record::{RunOutcome, paired};
use quorate_core::scenario::{Files, Scenario};
use quorate_engine::estimate::Estimate;

/// Compares variants with a baseline for one service.
pub(super) struct ChangeEvaluator<'a> {
    /// The name of the service.
    pub service: &'a str,
    /// The baseline run, with its replications and the refined estimate of the service.
    pub before: &'a RunOutcome,
    /// Where scenarios find their files.
    pub files: &'a dyn Files,
    /// The configuration for a variant that stays undecided.
    pub config: &'a RunConfig,
}

/// The run of a variant and the unavailability that it saves (`None` if it lacks the service).
pub struct VariantEstimate {
    pub run: RunOutcome,
    pub saved: Option<Estimate>,
}

impl ChangeEvaluator<'_> {
    /// Evaluates a variant. It is decided once its saving is clear and `decides` accepts the remaining
    /// unavailability.
    ///
    /// 1. Simulate, with interim analyses after `first` replications and after each doubling,
    ///    continuing `partial` if given. Without `first`, simulate all replications from the start.
    /// 2. If that does not decide, refine the run.
    /// 3. If that does not either, simulate the remaining replications and refine again.
    pub(super) fn evaluate(
        &self,
        changed: &Scenario,
        partial: Option<PartialRun>,
        first: Option<u64>,
        decides: &dyn Fn(&Estimate) -> bool,
        progress: &dyn ProgressObserver,
    ) -> Result<VariantEstimate, RunError> {
        let simulate = |analysis| run_until(changed, self.files, self.config, analysis, progress);
        let is_complete = |run: &RunOutcome| run.replications >= self.config.replications;
        // None if outages are too rare for the replications so far to show a change.
        let interim = |run: &RunOutcome| paired::first_look(self.before, run, self.service);
        let is_clear = |seen: &paired::Seen| seen.is_clear && decides(&seen.down);
        // The run stops when the saving is clear. It also stops if `interim` sees too few outages,
        // because refinement will then do better than more replications.
        let can_stop =
            &|run: &RunOutcome| !is_complete(run) && interim(run).as_ref().is_none_or(is_clear);
        let partial = simulate(first.map(|first| InterimAnalysis {
            partial,
            first,
            is_enough: can_stop,
        }))?;
        let mut run = partial.in_full();
        let stopped_early = !is_complete(&run);
        if stopped_early && let Some(seen) = interim(&run).filter(is_clear) {
            return Ok(self.with_interim(run, &seen));
        }
        // A shortcut before step 2, for a run below the usual minimum sample (`paired::FEWEST`).
        // `interim` gives None whenever the downtime so far rests on a few replications. So such a
        // small run can pass its first analysis, and then be stopped by one unusual outage. Having
        // passed shows that its outages are not rare. Refinement would add little, so the plain
        // paired estimate is tried first.
        let was_extended = first.is_some_and(|first| first < run.replications);
        if was_extended && run.replications < paired::FEWEST {
            let evaluation = self.with_saving(run);
            if self.is_decisive(&evaluation, decides) {
                return Ok(evaluation);
            }
            run = evaluation.run;
        }
        // Other engines estimate outages that are too rare for plain simulation.
        let evaluation = self.refined(run, changed, progress)?;
        // More replications would only lead to the same incidents again.
        let is_sampled = self.is_by_incidents(&evaluation.run);
        if !stopped_early || is_sampled || self.is_decisive(&evaluation, decides) {
            return Ok(evaluation);
        }
        // Still undecided: spend all remaining replications.
        let remainder = InterimAnalysis {
            partial: Some(partial),
            first: self.config.replications,
            is_enough: can_stop,
        };
        self.refined(simulate(Some(remainder))?.finish(), changed, progress)
    }

    /// The result of a run that stopped early: the estimates on which the stop was decided.
    fn with_interim(&self, run: RunOutcome, seen: &paired::Seen) -> VariantEstimate {
        VariantEstimate {
            run: run.with_unavailability(self.service, seen.down),
            saved: Some(seen.saved),
        }
    }

    fn is_by_incidents(&self, run: &RunOutcome) -> bool {
        run.service(self.service)
            .is_some_and(|service| service.unavailability_method == Some(MeanMethod::Incidents))
    }

    /// The stopping rule, applied to a finished estimate.
    fn is_decisive(
        &self,
        evaluation: &VariantEstimate,
        decides: &dyn Fn(&Estimate) -> bool,
    ) -> bool {
        let down = |run: &RunOutcome| Some(run.service(self.service)?.unavailability);
        let estimates = down(self.before)
            .zip(down(&evaluation.run))
            .zip(evaluation.saved);
        estimates.is_some_and(|((before, down), saved)| {
            paired::is_clear(&saved, before.estimate) && decides(&down)
        })
    }

    fn refined(
        &self,
        run: RunOutcome,
        changed: &Scenario,
        progress: &dyn ProgressObserver,
    ) -> Result<VariantEstimate, RunError> {
        let estimator = CentralEstimator {
            scenario: changed,
            files: self.files,
            config: self.config,
            observer: progress,
        };
        Ok(self.with_saving(estimator.refined_variant(run, self.service)?))
    }

    fn with_saving(&self, run: RunOutcome) -> VariantEstimate {
        let saved = paired::unavailability(self.before, &run, self.service);
        VariantEstimate { run, saved }
    }
}
