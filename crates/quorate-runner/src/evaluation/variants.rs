//! Rough estimates of the many variants that a search tries, at the central values. Each is paired
//! with its baseline, and stops once it lies on one side of the target.
//!
//! The central values are the best guesses of uncertain inputs. A `part` is the slice of a variant that
//! the service depends on. *Incident sampling* injects faults into healthy states instead of waiting
//! for them. To *refine* a run is to replace its simulated mean by a more precise one, from slower
//! methods within a budget: `Budget::AMONG_MANY` is the small one of a variant, and `Budget::ALONE`
//! the large one of a single design.
//!
//! Reference: A. M. Law, *Simulation Modeling and Analysis*, 5th ed., 2015 (sequential procedures).

use super::sequential::ChangeEvaluator;
use crate::estimators::central::{CentralEstimator, IncidentEffort};
use crate::estimators::simulation::{InterimAnalysis, run_until};
pub use crate::evaluation::sequential::VariantEstimate;
use crate::execution::{ProgressObserver, RunConfig, RunError};
use crate::plan::{Budget, applicability};
use crate::record::target::TargetStatus;
use crate::record::{RunOutcome, ServiceOutcome, paired};
use quorate_core::scenario::{Files, Scenario};
use quorate_engine::estimate::Estimate;

/// The pilot run uses the requested replications divided by this. Its interval is then about twice
/// as wide.
const PILOT_DIVISOR: u64 = 4;
/// An undecided run goes on to this many times its replications, within its budget of events. That
/// narrows its interval by a factor of up to eight.
const EXTENSION: u64 = 64;
/// The limit of such an extension.
const MAX_REPLICATIONS: u64 = 100_000;
/// A run stops before its last replication only where its interval is this narrow.
const PRECISE: f64 = 0.1;

/// How a search simulates its variants.
#[derive(Clone, Copy)]
pub struct Sampling<'a> {
    pub config: &'a RunConfig,
    /// Whether a variant may get more or fewer replications than `config` has.
    pub adaptive: bool,
}

/// How many replications a variant gets.
#[derive(Clone, Copy, PartialEq)]
pub enum Stopping {
    /// The configured number.
    Fixed,
    /// More, while a target for requests is open.
    Late,
    /// Also fewer, once its verdict and its saving are clear.
    Early,
}

/// The paired difference of two runs in a measure of one service.
pub type Difference = fn(&RunOutcome, &RunOutcome, &str) -> Option<Estimate>;

/// Estimates one service in variants of a design.
pub struct Variants<'a> {
    pub service: &'a str,
    pub files: &'a dyn Files,
    pub config: &'a RunConfig,
    pub stopping: Stopping,
    /// The bad share that the target allows, and the share of a result that is compared with it.
    pub allowed: f64,
    pub judged: fn(&ServiceOutcome, f64) -> Estimate,
    pub progress: &'a dyn ProgressObserver,
}

impl Variants<'_> {
    /// The downtime of a variant, and what it saves of that of `base`. It prefers incident sampling,
    /// which is cheapest where it applies, and otherwise simulates until the target is decided.
    pub fn downtime(
        &self,
        part: &Scenario,
        base: Option<&RunOutcome>,
    ) -> Result<VariantEstimate, RunError> {
        let Variants {
            service,
            files,
            config,
            progress,
            ..
        } = *self;
        if let Some(run) = self.by_incidents(part, base)? {
            let saved = base.and_then(|base| paired::unavailability(base, &run, service));
            return Ok(VariantEstimate { run, saved });
        }
        let Some(before) = base else {
            return self.downtime_without_base(part);
        };
        let evaluator = ChangeEvaluator {
            service,
            before,
            files,
            config,
        };
        let run_to_continue = None;
        let decides = &|down: &Estimate| self.decides(down);
        evaluator.evaluate(
            part,
            run_to_continue,
            self.first_analysis(before),
            decides,
            progress,
        )
    }

    /// Simulates and refines a design that has no baseline to pair with.
    fn downtime_without_base(&self, part: &Scenario) -> Result<VariantEstimate, RunError> {
        // A short run may have missed rare long outages, so it is trusted only if its downtime is steady.
        let is_enough = |run: &RunOutcome| {
            self.has_steady_downtime(run)
                && run
                    .service(self.service)
                    .is_some_and(|result| self.decides(&result.unavailability))
        };
        let run = self.simulate(part, self.config, self.pilot(), &is_enough)?;
        let run = self.refined(run, part)?;
        Ok(VariantEstimate { run, saved: None })
    }

    /// The replications after which a variant is first compared with `base`; none to run them all.
    fn first_analysis(&self, base: &RunOutcome) -> Option<u64> {
        if self.stopping == Stopping::Early && self.has_steady_downtime(base) {
            // Steady downtime needs fewer replications: a pilot of the pilot. `paired::GLANCE` is the
            // least that measures it.
            Some((self.config.replications / PILOT_DIVISOR / PILOT_DIVISOR).max(paired::GLANCE))
        } else {
            self.pilot()
        }
    }

    /// Whether all replications of a run have nearly the same downtime, so that a few measure it.
    fn has_steady_downtime(&self, run: &RunOutcome) -> bool {
        paired::is_even(run, self.service)
    }

    /// Like [`Self::downtime`], for a measure of requests.
    pub fn requests(
        &self,
        part: &Scenario,
        base: Option<(&RunOutcome, Difference)>,
    ) -> Result<VariantEstimate, RunError> {
        let saved = |run: &RunOutcome| {
            base.and_then(|(base, difference)| difference(base, run, self.service))
        };
        if let Some(run) = self.by_incidents(part, base.map(|(run, _)| run))? {
            return Ok(VariantEstimate {
                saved: saved(&run),
                run,
            });
        }
        // Only a run with an interim analysis can be extended. Without a pilot, hold it after all the
        // configured replications.
        let all = (self.stopping != Stopping::Fixed).then_some(self.config.replications);
        let mut run = self.until_decided(part, self.pilot().or(all), &Budget::AMONG_MANY)?;
        let saved = saved(&run);
        // Refinement is wasted on a change without effect.
        if saved.is_none_or(|saved| saved.low > 0.0) {
            run = self.refined(run, part)?;
        }
        Ok(VariantEstimate { run, saved })
    }

    /// A longer run, for a design whose target is still open.
    pub fn extended(&self, part: &Scenario) -> Result<RunOutcome, RunError> {
        let run = self.until_decided(part, Some(2 * self.config.replications), &Budget::ALONE)?;
        let is_selected = &|name: &str| name == self.service;
        self.estimator(part)
            .refined(run, is_selected, &Budget::ALONE)
    }

    /// Whether the interval of a share lies wholly on one side of the target.
    fn decides(&self, share: &Estimate) -> bool {
        TargetStatus::at_most(share, self.allowed) != TargetStatus::Undecided
    }

    /// The size of the pilot run. None without early stopping, or if it would be below
    /// `paired::FEWEST`, the smallest sample from which a change can be judged in general.
    fn pilot(&self) -> Option<u64> {
        Some(self.config.replications / PILOT_DIVISOR)
            .filter(|pilot| self.stopping == Stopping::Early && *pilot >= paired::FEWEST)
    }

    /// Estimates by incident sampling; none unless that suits both the variant and its `base`.
    fn by_incidents(
        &self,
        part: &Scenario,
        base: Option<&RunOutcome>,
    ) -> Result<Option<RunOutcome>, RunError> {
        let sample = base.and_then(|run| run.service(self.service)?.incidents.as_ref());
        let base_cannot_pair = base.is_some() && sample.is_none();
        if self.stopping == Stopping::Fixed
            || !applicability::takes_incidents(part, self.config)
            || base_cannot_pair
        {
            return Ok(None);
        }
        let effort = IncidentEffort {
            // With the plan of its base, the variant meets the same incidents.
            plan: sample.map(|sample| &sample.plan),
            // A design without a base is reported in full, with the distributions of its outage and failover times. A
            // variant needs only its mean.
            with_distributions: base.is_none(),
            ..IncidentEffort::new(Budget::AMONG_MANY)
        };
        let is_selected = &|name: &str| name == self.service;
        self.estimator(part)
            .by_incidents(is_selected, effort)
            .map(Some)
    }

    /// Simulates until the interval lies on one side of the target, or the budget is spent.
    fn until_decided(
        &self,
        part: &Scenario,
        first: Option<u64>,
        budget: &Budget,
    ) -> Result<RunOutcome, RunError> {
        let configured = self.config.replications;
        let is_enough = |run: &RunOutcome| {
            run.service(self.service).is_none_or(|result| {
                let share = (self.judged)(result, self.allowed);
                if run.replications < configured {
                    self.decides(&share) && share.relative_half_width() <= PRECISE
                } else {
                    self.decides(&share) || run.events > budget.events
                }
            })
        };
        let limit = (configured * first.map_or(1, |_| EXTENSION)).min(MAX_REPLICATIONS);
        let extended = RunConfig {
            replications: limit.max(configured),
            ..*self.config
        };
        self.simulate(part, &extended, first, &is_enough)
    }

    /// Simulates, with interim analyses from `first` replications on if that is given.
    fn simulate(
        &self,
        part: &Scenario,
        config: &RunConfig,
        first: Option<u64>,
        is_enough: &dyn Fn(&RunOutcome) -> bool,
    ) -> Result<RunOutcome, RunError> {
        let analyses = first.map(|first| InterimAnalysis {
            partial: None,
            first,
            is_enough,
        });
        Ok(run_until(part, self.files, config, analyses, self.progress)?.finish())
    }

    fn refined(&self, run: RunOutcome, part: &Scenario) -> Result<RunOutcome, RunError> {
        self.estimator(part).refined_variant(run, self.service)
    }

    fn estimator<'a>(&'a self, part: &'a Scenario) -> CentralEstimator<'a> {
        CentralEstimator {
            scenario: part,
            files: self.files,
            config: self.config,
            observer: self.progress,
        }
    }
}
