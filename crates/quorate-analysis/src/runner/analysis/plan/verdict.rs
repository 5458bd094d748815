//! Judges a design against its targets by the conservative end of each confidence interval. A
//! target is met, missed or unknown, and unknown never counts as met. See `docs/explanation/methods.md` for the
//! intervals.

use super::{Further, Measured, TargetKind, Targets, Unknown};
use crate::diagnostic::Diagnostic;
use crate::engine::loss::Loss;
use crate::estimate::{Estimate, Quantiles};
use crate::runner::analysis::latency_target::{self, Missed};
use crate::runner::analysis::load::{self, Question, Row};
use crate::runner::analysis::objective;
use crate::runner::analysis::uncertain::TargetForecast;
use crate::runner::outcome::ServiceOutcome;
use crate::runner::{RunError, RunOutcome};
use crate::scenario::{Files, Scenario};
use std::sync::atomic::AtomicBool;

/// Rounding error allowed where a utilisation equals its limit.
pub(super) const ROUNDING: f64 = 1e-9;

/// Enough for every way to lose 3 of 64 nodes.
pub(super) const MAX_CHOICES_TO_CONFIRM: usize = 42_000;

#[derive(Clone, Debug, PartialEq)]
pub(super) enum Verdict {
    Met,
    Missed,
    Unknown(Diagnostic),
}

impl Measured {
    /// `missed` is the text for a target that is known to be missed.
    pub(super) fn record(&mut self, target: TargetKind, missed: String, verdict: Verdict) {
        match verdict {
            Verdict::Met => {}
            Verdict::Missed => {
                self.brief_misses.push(missed.clone());
                self.misses.push(missed);
                self.missed.push(target);
            }
            Verdict::Unknown(diagnostic) => {
                let reason = diagnostic.to_string();
                self.brief_misses.push(format!("{target} is unknown"));
                self.misses.push(format!("{target} is unknown ({reason})"));
                self.unknown.push(Unknown {
                    target,
                    reason,
                    diagnostic,
                });
            }
        }
    }
}

/// Judges a design by its run and, for a utilisation limit, by a capacity analysis. A judgement
/// over the ranges takes the place of the run's verdicts on availability and latency.
pub(super) fn measure(
    (targets, further): (&Targets, &Further<'_>),
    (scenario, files): (&Scenario, &dyn Files),
    (run, judgement): (&RunOutcome, Option<&Judgement>),
    seed: u64,
    stop: &AtomicBool,
) -> Result<Measured, String> {
    let Some(service) = run.service(&targets.service) else {
        return Err(format!("it has no service `{}`", targets.service));
    };
    let failovers = service.failover_s.as_ref();
    let mut diagnostics = run.remarks_on(&targets.service);
    diagnostics.extend(judgement.iter().flat_map(|one| one.diagnostics.clone()));
    let mut found = Measured {
        unavailability: service.unavailability,
        failed_share: objective::failed_share(service),
        failover_s: failovers.map(|q| (q.p99, q.intervals.p99[1])),
        remarks: diagnostics.iter().map(ToString::to_string).collect(),
        diagnostics,
        brief_misses: Vec::new(),
        missed: Vec::new(),
        utilisation: None,
        misses: Vec::new(),
        unknown: Vec::new(),
        forecast: judgement.and_then(|one| one.forecast.clone()),
        latency: Missed::of(service),
        latency_p99_s: (further.peak.is_shown)
            .then(|| latency_target::p99_s(service))
            .flatten(),
        peak: Vec::new(),
        central: None,
    };
    let kind = match found.failed_share {
        Some(_) => TargetKind::RequestAvailability,
        None => TargetKind::Availability,
    };
    let allowed = 1.0 - targets.availability;
    let verdicts = match judgement {
        Some(judgement) => {
            let is_latency = further.is_latency_only || found.binding_latency(allowed).is_some();
            let kind = if is_latency {
                TargetKind::Latency
            } else {
                kind
            };
            [Some((kind, judgement.verdict.clone())), None]
        }
        None => [
            (!further.is_latency_only).then(|| (kind, availability(&found.judged(), allowed))),
            (found.latency).map(|one| {
                (
                    TargetKind::Latency,
                    availability(&one.share, one.target.allowed()),
                )
            }),
        ],
    };
    for (kind, verdict) in verdicts.into_iter().flatten() {
        found.record(kind, kind.to_string(), verdict);
    }
    if let Some(limit_s) = targets.failover_s {
        let verdict = failover(service, limit_s, run.confidence);
        found.record(
            TargetKind::Failover,
            TargetKind::Failover.to_string(),
            verdict,
        );
    }
    if let Some((limit, lost)) = targets.utilisation {
        let question = Question {
            most: lost,
            how: Loss::AtOnce,
            limit: Some(limit),
            seed,
        };
        let mut judge = |choices| match after_losses(scenario, files, &question, choices, stop) {
            Ok(row) => (
                utilisation(&row, &targets.service, limit, &mut found),
                is_sample(&row),
            ),
            Err(reason) => (Verdict::Unknown(reason), false),
        };
        // A sample can show that the limit is missed, but not that it is met.
        let verdict = match judge(load::MAX_CHOICES) {
            (Verdict::Unknown(_), true) => judge(MAX_CHOICES_TO_CONFIRM).0,
            (verdict, _) => verdict,
        };
        let missed = format!("utilisation with {lost} lost");
        found.record(TargetKind::Utilisation, missed, verdict);
    }
    Ok(found)
}

/// The whole confidence interval has to lie within the target.
fn availability(down: &Estimate, allowed: f64) -> Verdict {
    match () {
        () if down.high <= allowed => Verdict::Met,
        () if down.estimate <= allowed => {
            Verdict::Unknown(Diagnostic::warning("plan-interval-includes-target"))
        }
        () => Verdict::Missed,
    }
}

fn failover(service: &ServiceOutcome, limit_s: f64, confidence: f64) -> Verdict {
    let within = |lengths: &Quantiles| p99_within(lengths, limit_s, confidence);
    match (&service.failover_s, &service.outage_s) {
        (Some(failovers), _) => within(failovers),
        // Failovers are outages, so a bound on all outages holds for them too.
        (None, Some(outages)) if within(outages) == Verdict::Met => Verdict::Met,
        (None, _) => Verdict::Unknown(Diagnostic::warning("plan-no-failover")),
    }
}

fn p99_within(lengths: &Quantiles, limit_s: f64, confidence: f64) -> Verdict {
    match () {
        () if lengths.intervals.p99[1] > limit_s => Verdict::Missed,
        () if lengths.encloses_p99(confidence) => Verdict::Met,
        () => Verdict::Unknown(Diagnostic::warning("plan-few-failovers")),
    }
}

/// The row of `load` for the most lost nodes, or why there is none.
fn after_losses(
    scenario: &Scenario,
    files: &dyn Files,
    question: &Question,
    most_choices: usize,
    stop: &AtomicBool,
) -> Result<Row, Diagnostic> {
    if scenario.services.iter().all(|one| one.demand.is_none()) {
        return Err(Diagnostic::warning("plan-no-demand"));
    }
    let survey = load::survey_of_choices(scenario, files, question, most_choices, stop);
    let failed = |error: RunError| {
        Diagnostic::warning("plan-capacity-analysis-failed").value("reason", error.to_string())
    };
    let mut rows = survey.map_err(failed)?.rows.into_iter();
    let lost = question.most;
    rows.find(|row| row.lost == lost)
        .ok_or_else(|| Diagnostic::warning("plan-no-node-left").value("lost", lost))
}

/// Whether a row covers only some of the ways to lose its nodes.
pub(super) fn is_sample(row: &Row) -> bool {
    (row.choices as f64) < row.of_choices.round()
}

/// The limit applies to the busiest node at the daily peak.
fn utilisation(row: &Row, service: &str, limit: f64, found: &mut Measured) -> Verdict {
    let (busiest, lost) = (row.cpu.peak_worst.max(row.memory.peak_worst), row.lost);
    // Work that no node takes is missing from every utilisation.
    let unserved = row.capacity.not_up.iter().filter(|name| *name == service);
    let unserved = row.unserved.iter().chain(unserved).next();
    let is_above = busiest > limit * (1.0 + ROUNDING);
    found.utilisation = (is_above || unserved.is_none()).then_some(busiest);
    match unserved {
        _ if is_above => Verdict::Missed,
        Some(name) => {
            let down = Diagnostic::warning("plan-service-can-be-down");
            Verdict::Unknown(down.service(name).value("lost", lost))
        }
        None if is_sample(row) => Verdict::Unknown(
            Diagnostic::warning("plan-losses-sampled")
                .value("checked", row.choices)
                .value("choices", row.of_choices)
                .value("lost", lost),
        ),
        None => Verdict::Met,
    }
}

/// The verdict on a required probability, with the forecast if it took one.
#[derive(Clone)]
pub(super) struct Judgement {
    pub verdict: Verdict,
    pub forecast: Option<TargetForecast>,
    pub diagnostics: Vec<Diagnostic>,
}

impl Judgement {
    pub fn without_forecast(verdict: Verdict) -> Judgement {
        Judgement {
            verdict,
            forecast: None,
            diagnostics: Vec::new(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::estimate::Durations;

    fn lengths(count: u64, longest_s: u64) -> Quantiles {
        let mut durations = Durations::new();
        (0..count).for_each(|i| durations.record((1 + i % longest_s) * 1_000_000_000));
        durations.quantiles(0.95).expect("some")
    }

    #[test]
    fn only_an_interval_within_the_target_meets_it() {
        let down = |estimate, high| Estimate {
            estimate,
            low: 0.0,
            high,
            confidence: 0.95,
        };
        assert_eq!(availability(&down(1e-5, 9e-5), 1e-4), Verdict::Met);
        let uncertain = availability(&down(1e-5, 2e-4), 1e-4);
        assert!(matches!(uncertain, Verdict::Unknown(_)));
        assert_eq!(availability(&down(2e-4, 3e-4), 1e-4), Verdict::Missed);
    }

    #[test]
    fn failovers_are_in_time_where_enough_of_them_were() {
        assert_eq!(p99_within(&lengths(1000, 7), 5.0, 0.95), Verdict::Missed);
        assert_eq!(p99_within(&lengths(1000, 4), 5.0, 0.95), Verdict::Met);
        let pilot = p99_within(&lengths(20, 4), 5.0, 0.95);
        assert!(matches!(pilot, Verdict::Unknown(_)));
    }
}
