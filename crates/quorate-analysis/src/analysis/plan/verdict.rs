//! Judges a design against its targets by the conservative end of each confidence interval. A
//! target is met, missed or unknown, and unknown never counts as met. See `docs/contributing/algorithms.md` for the
//! intervals.

use super::{Measured, SearchCriteria, TargetKind, Targets, Unknown};
use crate::analysis::latency_target::{self, Missed};
use crate::analysis::load::year::YearLoad;
use crate::analysis::objective;
use crate::analysis::uncertain::TargetForecast;
use quorate_core::diagnostic::Diagnostic;
use quorate_core::grouping::push_new;
use quorate_core::scenario::question::FailoverLimit;
use quorate_core::scenario::{Files, Scenario, safety};
use quorate_engine::estimate::Estimate;
use quorate_runner::experiments::{disaster, failover};
use quorate_runner::record::RunOutcome;
use quorate_runner::record::recovery::Objective;
use quorate_runner::record::target::TargetStatus;
use std::sync::atomic::AtomicBool;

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

/// A design with its targets, and what the analyses beside its run need.
pub(super) struct TargetChecker<'a> {
    pub targets: &'a Targets,
    pub criteria: &'a SearchCriteria<'a>,
    pub scenario: &'a Scenario,
    pub files: &'a dyn Files,
    pub seed: u64,
    pub stop: &'a AtomicBool,
}

impl TargetChecker<'_> {
    /// Judges a design by its run and, for a utilisation limit, by a capacity analysis. A judgement
    /// over the ranges takes the place of the run's verdicts on availability and latency.
    pub fn measure(
        &self,
        run: &RunOutcome,
        judgement: Option<&Judgement>,
    ) -> Result<Measured, String> {
        let (targets, criteria, scenario) = (self.targets, self.criteria, self.scenario);
        let Some(service) = run.service(&targets.service) else {
            return Err(format!("it has no service `{}`", targets.service));
        };
        let failovers = service.failover_s.as_ref();
        let mut diagnostics = run.remarks_on(&targets.service);
        for warning in judgement
            .iter()
            .flat_map(|judgement| &judgement.diagnostics)
        {
            push_new(&mut diagnostics, warning.clone());
        }
        let mut measured = Measured {
            unavailability: service.unavailability,
            failed_share: objective::failed_share(service),
            failover_s: failovers.map(|times| (times.p99, times.intervals.p99[1])),
            failovers: None,
            failovers_within_limit: None,
            remarks: diagnostics.iter().map(ToString::to_string).collect(),
            diagnostics,
            brief_misses: Vec::new(),
            missed: Vec::new(),
            utilisation: None,
            misses: Vec::new(),
            unknown: Vec::new(),
            forecast: judgement.and_then(|judged| judged.forecast.clone()),
            latency: Missed::of(service),
            latency_p99_s: criteria
                .peak
                .is_shown
                .then(|| latency_target::p99_s(service))
                .flatten(),
            peak: Vec::new(),
            central: None,
            is_final: false,
            recovery_cautions: None,
            expected: None,
            data: Default::default(),
            has_lost_writes: false,
        };
        let by_requests = measured.failed_share.is_some();
        measured.expected = match &measured.forecast {
            Some(forecast) => Some(forecast.design.of(by_requests).expected(run.confidence)),
            None => scenario.ranges().is_empty().then(|| measured.judged()),
        };
        self.add_availability_and_latency(&mut measured, judgement);
        if let Some(limit_s) = targets.failover_s {
            self.add_failover(&mut measured, limit_s, run.confidence);
        }
        if let Some((limit, lost)) = targets.utilisation {
            self.add_utilisation(&mut measured, limit, lost);
        }
        if let Some(risk) = criteria
            .accepted_risks
            .and_then(|accepted| safety::new_risk(scenario, accepted))
        {
            let kind = TargetKind::DataSafety;
            measured.record(kind, format!("{kind} ({})", risk.code), Verdict::Missed);
            measured.diagnostics.push(risk.warning());
        }
        if scenario.has_recovery_targets() {
            self.add_recovery(&mut measured);
        }
        Ok(measured)
    }

    fn add_availability_and_latency(&self, measured: &mut Measured, judgement: Option<&Judgement>) {
        let (target, is_latency_only) = (self.targets.availability, self.criteria.is_latency_only);
        let kind = match measured.failed_share {
            Some(_) => TargetKind::RequestAvailability,
            None => TargetKind::Availability,
        };
        let mut verdicts = Vec::new();
        if let Some(judgement) = judgement {
            // One verdict covers both targets, and is listed under the one that binds.
            let is_latency = is_latency_only || measured.binding_latency(1.0 - target).is_some();
            let kind = if is_latency {
                TargetKind::Latency
            } else {
                kind
            };
            verdicts.push((kind, judgement.verdict.clone()));
        } else {
            if !is_latency_only {
                verdicts.push((kind, Verdict::of(&measured.judged(), target)));
            }
            if let Some(missed) = measured.latency {
                let verdict = Verdict::of(&missed.share, missed.target.share);
                verdicts.push((TargetKind::Latency, verdict));
            }
        }
        let outgrown = measured
            .failed_share
            .and_then(|_| YearLoad::outgrown(self.scenario, self.files, self.seed, self.stop));
        for (kind, verdict) in verdicts {
            let verdict = match (verdict, &outgrown) {
                (Verdict::Met, Some(reason)) => Verdict::Unknown(reason.clone()),
                (verdict, _) => verdict,
            };
            measured.record(kind, kind.to_string(), verdict);
        }
    }

    fn add_failover(&self, measured: &mut Measured, seconds: f64, confidence: f64) {
        let limit = FailoverLimit {
            seconds,
            share: self.criteria.failover_share,
        };
        let question = (self.targets.service.as_str(), limit);
        let sampled =
            failover::against_limit(self.scenario, self.files, question, self.seed, self.stop);
        let (outages, failure) = match sampled {
            Ok(outages) => (outages, None),
            Err(error) => (None, failover::not_examined(error).pop()),
        };
        measured.failovers = outages.as_ref().and_then(|all| all.figures(confidence));
        measured.failovers_within_limit = (outages.as_ref())
            .filter(|_| limit.share.and(measured.failovers).is_some())
            .map(|all| all.share_within(seconds, confidence));
        let p99 = measured.failovers.and_then(|figures| figures.clients_p99_s);
        measured.failover_s = p99.map(|p99| (p99.estimate, p99.high));
        let verdict = match outages {
            Some(outages) => Verdict::of_status(outages.status(limit), "plan-few-failovers"),
            None => Verdict::Unknown(failure.unwrap_or(Diagnostic::warning("plan-no-failover"))),
        };
        let kind = TargetKind::Failover;
        measured.record(kind, kind.to_string(), verdict);
    }

    fn add_recovery(&self, measured: &mut Measured) {
        let recoveries = disaster::of(self.scenario, self.files, self.seed, self.stop);
        measured.recovery_cautions = Some(disaster::cautions(self.scenario, &recoveries));
        for recovery in recoveries {
            for (objective, _, status) in recovery.targets() {
                let kind = match objective {
                    Objective::Rpo => TargetKind::Rpo,
                    Objective::Rto => TargetKind::Rto,
                };
                let verdict = Verdict::of_status(status, "plan-recovery-unknown");
                measured.record(kind, format!("{kind} of {}", recovery.data), verdict);
            }
        }
    }
}

impl Verdict {
    /// Judges a bad share against the good share that `target` requires.
    pub(super) fn of(share: &Estimate, target: f64) -> Verdict {
        let status = TargetStatus::of(share, target);
        Verdict::of_status(status, "plan-interval-includes-target")
    }

    /// `undecided` is the code of the warning for that status.
    fn of_status(status: TargetStatus, undecided: &str) -> Verdict {
        match status {
            TargetStatus::Met => Verdict::Met,
            TargetStatus::Undecided => Verdict::Unknown(Diagnostic::warning(undecided)),
            TargetStatus::Missed => Verdict::Missed,
        }
    }
}

/// The verdict over the ranges, with the forecast if it took one.
#[derive(Clone)]
pub(super) struct Judgement {
    pub verdict: Verdict,
    pub forecast: Option<TargetForecast>,
    pub diagnostics: Vec<Diagnostic>,
    /// The work of that forecast.
    pub events: u64,
}

impl Judgement {
    pub fn without_forecast(verdict: Verdict) -> Judgement {
        Judgement {
            verdict,
            forecast: None,
            diagnostics: Vec::new(),
            events: 0,
        }
    }
}
