//! Whether a design carries the load of its planning year with all nodes up.

use super::state::exceeds;
use super::{Question, Reach, Row, ServiceRow, survey_within};
use crate::diagnostic::Diagnostic;
use crate::runner::analysis::planning_year::{stated_limit, surge};
use crate::runner::analysis::target::TargetStatus;
use crate::scenario::{Files, Scenario};
use std::sync::atomic::AtomicBool;

/// The load of the planning year with all nodes up.
pub struct YearLoad {
    /// That of the busiest node in the busiest hour. None if some requests find no node.
    pub utilisation: Option<f64>,
    /// Set if growth alone overloads the design or breaks a latency objective. Simulations keep the
    /// demand of day 0 between peaks, so they cannot show then that a target is met.
    pub outgrown: Option<Diagnostic>,
}

impl YearLoad {
    /// None without a demand.
    pub fn of(design: (&Scenario, &dyn Files), seed: u64, stop: &AtomicBool) -> Option<YearLoad> {
        let scenario = design.0;
        scenario.services.iter().find(|one| one.demand.is_some())?;
        let all_up = |surge: f64| {
            let (question, reach) = (Question::at_once(0, None, seed), Reach::at(surge));
            survey_within(design, &question, reach, stop)
                .ok()?
                .rows
                .pop()
        };
        let growth = scenario.traffic.growth_in_planning_year();
        let grows = growth > 1.0 && scenario.autoscaled_services().is_empty();
        let ends = grows.then(|| all_up(1.0).zip(all_up(growth))).flatten();
        Some(YearLoad {
            utilisation: all_up(surge(scenario))?.known_utilisation(),
            outgrown: ends.and_then(|(first, last)| outgrown(&first, &last)),
        })
    }

    pub fn status(&self, limit: f64) -> TargetStatus {
        match self.utilisation {
            Some(share) if exceeds(share, limit) => TargetStatus::Missed,
            Some(_) => TargetStatus::Met,
            None => TargetStatus::Undecided,
        }
    }

    /// For a result that gives no verdict on them: a missed limit, and an outgrown design.
    pub fn warnings(self, scenario: &Scenario) -> impl Iterator<Item = Diagnostic> + use<> {
        let missed =
            stated_limit(scenario).filter(|limit| self.status(*limit) == TargetStatus::Missed);
        let warning = |limit: f64| {
            (Diagnostic::warning("year-above-limit").value("limit", limit))
                .value("utilisation", self.utilisation)
        };
        missed.map(warning).into_iter().chain(self.outgrown)
    }
}

/// Compares the busiest hours of the first and the last day.
fn outgrown(first: &Row, last: &Row) -> Option<Diagnostic> {
    if exceeds(last.busiest(), 1.0) {
        return Some(Diagnostic::warning("year-overloaded").value("utilisation", last.busiest()));
    }
    let holds = |service: &ServiceRow| service.latency_objective.map(|one| one.holds);
    let mut services = first.services.iter().zip(&last.services);
    let (slow, _) = services.find(|(before, after)| holds(before) > holds(after))?;
    Some(Diagnostic::warning("year-too-slow").service(&slow.service))
}
