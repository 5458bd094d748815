//! Simulates the compared designs with some of their inputs changed, and hands their figures to the rule of
//! `compare`: the lowest total cost among the designs that meet the goals. That shows whether the recommended
//! design, the *winner*, still wins after the change.

use super::ReversalSearch;
use crate::api::compare::candidates::{self, Entrant};
use crate::api::compare::judge;
use crate::api::observer::{Silent, WithRows};
use crate::api::{Diagnostic, Error, Progress};
use quorate_analysis::analysis::decision::reversal::Trial;
use quorate_analysis::analysis::decision::{Contenders, TargetStatus};
use quorate_analysis::analysis::examination::Examination;
use quorate_analysis::analysis::stated_goals::PeakAfterLoss;
use quorate_core::scenario::advice::{Costs, Overrides};
use quorate_runner::design::Design;
use quorate_runner::design::description::Description;
use quorate_runner::evaluation::{Evaluator, Experiments};
use quorate_runner::execution::RunError;
use quorate_runner::plan::Purpose;
use quorate_runner::record::{RunOutcome, main_service};
use std::collections::BTreeMap;

/// All designs of a comparison with the same change. Each is simulated when a trial first needs it.
pub(super) struct ChangedDesigns<'a> {
    search: &'a ReversalSearch,
    progress: &'a dyn Progress,
    /// What the progress line calls the change.
    name: String,
    pub entrants: Vec<Entrant>,
    /// It has the draws that `compare` would have with this change, so that both give the same figures.
    evaluator: Evaluator,
    /// By the index of their design.
    figures: BTreeMap<usize, Figures>,
}

struct Figures {
    record: RunOutcome,
    examination: Examination,
    description: Description,
}

impl<'a> ChangedDesigns<'a> {
    /// `overrides` gives all overrides of a design after the change. Fails if a design refuses them.
    pub fn new(
        search: &'a ReversalSearch,
        name: String,
        overrides: &dyn Fn(&Entrant) -> Overrides,
        progress: &'a dyn Progress,
    ) -> Result<ChangedDesigns<'a>, Error> {
        // The change stands for one that the user makes, so no override is marked as derived by the comparison.
        let no_derived = Vec::new;
        let changed = |entrant: &Entrant| entrant.with_overrides(overrides(entrant), no_derived());
        let entrants: Vec<_> = (search.entrants.iter().map(changed)).collect::<Result<_, _>>()?;
        let designs = Vec::from_iter(entrants.iter().map(Entrant::for_runner));
        let request = search.options.simulation.request();
        let evaluator = Evaluator::new(&request, &designs, Purpose::Compared)?;
        // With uncertain inputs, an evaluation is a run at the centres of their ranges, and a forecast of the means
        // over them. The rule reads that run only for a demand (its latency), an RPO or RTO, or a stated loss of
        // servers. Without these, `for_forecasts` saves time by cutting the run to a token size.
        let needs_only_forecasts = designs.iter().all(|Design { scenario, .. }| {
            !scenario.has_demand()
                && !scenario.has_recovery_targets()
                && scenario.criteria.lost.is_none()
        });
        Ok(ChangedDesigns {
            search,
            progress,
            name,
            evaluator: if needs_only_forecasts {
                evaluator.for_forecasts()
            } else {
                evaluator
            },
            entrants,
            figures: BTreeMap::new(),
        })
    }

    /// Whether a design carries its peak demand after the loss of servers that it must survive; true without a
    /// demand. This takes no simulation.
    pub fn carries_peak(&self, design: usize) -> bool {
        let (seed, stop) = (self.evaluator.config().seed, self.progress.stop());
        let peak = PeakAfterLoss::of(self.entrants[design].for_runner(), seed, stop);
        peak.is_none_or(|peak| peak.status == TargetStatus::Met)
    }

    /// Applies the rule to the designs with these indices, and simulates those that are new. `winner` is an index
    /// too.
    pub fn trial(
        &mut self,
        designs: &[usize],
        winner: usize,
        costs: &Costs,
    ) -> Result<Trial, Error> {
        for design in designs {
            if !self.figures.contains_key(design) {
                let figures = self.simulate(&self.entrants[*design])?;
                self.figures.insert(*design, figures);
            }
        }
        let figures = || designs.iter().map(|design| &self.figures[design]);
        let entrants = Vec::from_iter(designs.iter().map(|design| &self.entrants[*design]));
        let descriptions = Vec::from_iter(figures().map(|one| &one.description));
        let records = Vec::from_iter(figures().map(|one| one.record.clone()));
        let mains = descriptions.iter().map(|one| one.main_service.as_deref());
        let options = &self.search.options;
        let contenders = Contenders {
            // As in `compare`, designs without a common service get their main ones repeated under the name `main`.
            outcomes: &main_service::added(records, mains),
            designs: &candidates::of(&entrants, &descriptions, &options.service, costs)?,
            examinations: &Vec::from_iter(figures().map(|one| one.examination.clone())),
        };
        // The price of downtime is the highest that any design states. It must not depend on which of them take
        // part here, so it comes from all designs of the original comparison.
        let criteria = judge::criteria(&Vec::from_iter(&self.search.entrants), options, costs);
        Trial::of(contenders, &criteria, designs, winner)
            .ok_or_else(|| Error::invalid(Diagnostic::error("compare-incomparable")))
    }

    /// Evaluates one changed design. An interruption is an error, since partial figures must not be judged.
    fn simulate(&self, entrant: &Entrant) -> Result<Figures, RunError> {
        let (design, progress) = (entrant.for_runner(), self.progress);
        progress.about(&format!("{}, {}", self.name, entrant.scenario.name));
        let experiments = Experiments {
            // The rule reads failover times only to judge a stated loss of servers.
            failover: entrant.scenario.criteria.lost.is_some(),
            // This experiment also finds the data that is lost for good, which is part of every total cost.
            recovery: true,
        };
        // The search reports its own progress, so `Silent` passes on only a cancellation. `WithRows` keeps the result of
        // every run, from which the paired differences between designs are computed.
        let observer = WithRows(&Silent(progress));
        let record = self.evaluator.evaluate(design, experiments, &observer)?;
        if record.interrupted {
            return Err(RunError::Interrupted);
        }
        let services = &self.search.options.service;
        Ok(Figures {
            examination: Examination::new(design, &record, services, progress.stop()),
            description: Description::of(&entrant.scenario),
            record,
        })
    }
}
