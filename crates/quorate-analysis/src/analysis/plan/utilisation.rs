//! Judges the busiest hour of the planning year after a loss against a utilisation limit.

use super::peak::BusiestHour;
use super::verdict::{MAX_CHOICES_TO_CONFIRM, Verdict};
use super::{Measured, TargetKind};
use crate::analysis::latency_target::LatencyTarget;
use crate::analysis::load::survey_within;
use crate::analysis::planning_year;
use crate::diagnostic::Diagnostic;
use crate::experiment::load::state::exceeds;
use crate::experiment::load::{self, Question, Reach, Row};
use crate::experiment::lost::Lost;
use crate::runner::RunError;
use crate::scenario::{Files, Scenario};
use std::sync::atomic::AtomicBool;

impl Measured {
    /// Judges the limit with `lost` nodes lost, or with an `area` lost if one is given. In that
    /// case the latency objective of the service has to hold too.
    pub(super) fn add_utilisation(
        &mut self,
        (service, (limit, lost), area): (&str, (f64, usize), Option<Lost>),
        design: (&Scenario, &dyn Files),
        seed: u64,
        stop: &AtomicBool,
    ) {
        let (question, loss) = (
            Question::at_once(lost, Some(limit), seed),
            area.unwrap_or(Lost::Nodes(lost)),
        );
        let survey = |choices| {
            let surge = planning_year::surge(design.0);
            after_loss(
                design,
                &question,
                Reach {
                    choices,
                    surge,
                    area,
                },
                stop,
            )
        };
        let mut row = survey(load::MAX_CHOICES);
        // A sample can show that the limit is missed, but not that it is met.
        if row
            .as_ref()
            .is_ok_and(|row| row.is_sample() && !exceeds(row.busiest(), limit))
        {
            row = survey(MAX_CHOICES_TO_CONFIRM);
        }
        let verdict = match &row {
            Ok(row) => self.judge_utilisation(row, service, (limit, loss)),
            Err(reason) => Verdict::Unknown(reason.clone()),
        };
        self.record(
            TargetKind::Utilisation,
            format!("utilisation with {loss} lost"),
            verdict,
        );
        let objective = area.and(LatencyTarget::of(design.0, service));
        let hour =
            objective.and_then(|_| BusiestHour::of(row.as_ref().ok()?, service, objective, limit));
        if hour.is_some_and(|hour| hour.holds == Some(false)) {
            self.record(
                TargetKind::PeakLatency,
                format!("peak latency with {loss} lost"),
                Verdict::Missed,
            );
        }
    }

    fn judge_utilisation(
        &mut self,
        row: &Row,
        service: &str,
        (limit, loss): (f64, Lost),
    ) -> Verdict {
        // Work that no node takes is missing from every utilisation.
        let unserved = row.capacity.not_up.iter().filter(|name| *name == service);
        let unserved = row.unserved.iter().chain(unserved).next();
        let is_above = exceeds(row.busiest(), limit);
        self.utilisation = (is_above || unserved.is_none()).then_some(row.busiest());
        match (unserved, loss) {
            _ if is_above => Verdict::Missed,
            (Some(name), Lost::Nodes(lost)) => {
                let down = Diagnostic::warning("plan-service-can-be-down");
                Verdict::Unknown(down.service(name).value("lost", lost))
            }
            (Some(_), _) => Verdict::Missed,
            (None, _) if row.is_sample() => Verdict::Unknown(
                Diagnostic::warning("plan-losses-sampled")
                    .value("checked", row.choices)
                    .value("choices", row.of_choices)
                    .value("lost", row.lost),
            ),
            (None, _) => Verdict::Met,
        }
    }
}

/// The row of `load` for the loss in question, or why there is none.
fn after_loss(
    design: (&Scenario, &dyn Files),
    question: &Question,
    reach: Reach,
    stop: &AtomicBool,
) -> Result<Row, Diagnostic> {
    if design.0.services.iter().all(|spec| spec.demand.is_none()) {
        return Err(Diagnostic::warning("plan-no-demand"));
    }
    let failed = |error: RunError| {
        Diagnostic::warning("plan-capacity-analysis-failed").value("reason", error.to_string())
    };
    let mut survey = survey_within(design, question, reach, stop).map_err(failed)?;
    let lost = question.most;
    let row = survey
        .rows
        .pop()
        .filter(|row| reach.area.is_some() || row.lost == lost);
    row.ok_or_else(|| Diagnostic::warning("plan-no-node-left").value("lost", lost))
}
