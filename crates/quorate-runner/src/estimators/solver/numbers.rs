//! Converts the solution of a chain into estimates for services and tallies.
//!
//! See docs/contributing/algorithms.md#markov-chain-solution.

use super::{Solution, Solver};
use crate::estimators::rare::attribution_of;
use crate::record::causes::Causes;
use crate::record::method::MeanMethod;
use crate::record::precision::SMALLEST;
use crate::record::{ServiceOutcome, TallyLevel, TallyMean, unknown_share};
use quorate_core::automaton::Nanos;
use quorate_core::diagnostic::Diagnostic;
use quorate_core::scenario::ServiceSpec;
use quorate_engine::engine::solve::Limits;
use quorate_engine::engine::solve::measures::{ServiceAnswer, Shares, TallyAnswer};
use quorate_engine::estimate::Estimate;

/// If the mean over the horizon differs from the steady state by more than this fraction, the
/// former is reported.
pub(super) const START_MATTERS: f64 = 0.01;

impl<const W: usize> Solver<'_, W> {
    /// A value with an interval for its relative `error` and for the truncated probability
    /// `beyond`.
    fn estimate(&self, value: f64, error: f64, beyond: f64) -> Estimate {
        Estimate {
            estimate: value,
            // Avoids infinity times zero.
            low: if error < 1.0 {
                value * (1.0 - error)
            } else {
                0.0
            },
            high: value * (1.0 + error) + beyond,
            confidence: self.config.confidence,
        }
    }

    pub(super) fn service(
        &self,
        index: usize,
        spec: &ServiceSpec,
        answer: &ServiceAnswer,
        solution: &Solution,
        causes: &[String],
        notes: &mut Vec<Diagnostic>,
    ) -> ServiceOutcome {
        let matters = |span: &&Shares| start_matters(span.down, answer.steady.down, 1.0);
        let span = span_of(answer, self.limits);
        if span.as_ref().is_some_and(matters) {
            let note = Diagnostic::note("start-matters").service(&spec.name);
            notes.push(note.value("steady_state_unavailability", answer.steady.down));
        }
        let shares: &Shares = span.unwrap_or(&answer.steady);
        let error = self.relative_error(solution, span.is_some());
        let share = |value: f64| self.estimate(value, error, answer.beyond).clamped(0.0, 1.0);
        let plain = |value: f64| self.estimate(value, error, 0.0);
        // Outages in truncated states are assumed to be as long as the others.
        let truncated = shares.outages_per_s * answer.beyond / shares.down.max(f64::MIN_POSITIVE);
        let outages_per_s = self.estimate(shares.outages_per_s, error, truncated);
        let underflows = shares.down < SMALLEST && solution.can_fail.contains(&index);
        let bounded = |value: Estimate, bound: f64| {
            if underflows {
                Estimate {
                    estimate: 0.0,
                    low: 0.0,
                    high: value.high.max(bound),
                    ..value
                }
            } else {
                value
            }
        };
        let unavailability = bounded(share(shares.down), SMALLEST);
        if underflows {
            let note = Diagnostic::note("unavailability-underflows").service(&spec.name);
            notes.push(note.value("bound", SMALLEST));
        }
        let failed = share(shares.failed);
        let attribution = attribution_of(causes, &shares.causes, shares.down);
        let mean = |time: f64| {
            let mean_s = time / shares.outages_per_s;
            (shares.outages_per_s > 0.0).then(|| self.estimate(mean_s, error, 0.0))
        };
        let causes = match solution.causes.get(&index) {
            Some(causes) => causes.clone(),
            None if attribution.is_empty() => Causes::default(),
            None => {
                notes.push(crate::estimators::chain_causes::unknown_note(&spec.name));
                Causes::unknown()
            }
        };
        ServiceOutcome {
            request_availability: failed.complement(),
            read_only: spec.read_only.is_some().then(|| share(shares.read_only)),
            outages_per_year: bounded(outages_per_s.scaled(Nanos::SECONDS_PER_YEAR), SMALLEST),
            up_at_end: share(answer.up_at_end.map_or(answer.steady.down, |up| 1.0 - up))
                .complement(),
            mttf_s: plain(answer.mttf_s),
            mttf_assumes_constant_rate: false,
            no_outage: answer
                .no_outage
                .map_or(unknown_share(self.config.confidence), |value| {
                    // A fixed time-out can make an outage certain, so its error is absolute here.
                    let mut chance = plain(value);
                    chance.low -= solution.timeout_error;
                    chance.high += solution.timeout_error;
                    chance.clamped(0.0, 1.0)
                }),
            mean_outage_s: mean(shares.down),
            mean_time_between_outages_s: mean(1.0 - shares.down),
            causes,
            attribution,
            claimed: spec.claimed,
            year: solution.years.get(&index).copied(),
            ..ServiceOutcome::of_downtime(unavailability, MeanMethod::Solve)
        }
    }

    fn relative_error(&self, solution: &Solution, has_span: bool) -> f64 {
        solution.error + solution.timeout_error + self.start_share(has_span)
    }

    /// Relative error of a steady-state mean that is compared with means over the horizon: the
    /// initial transient lasts about one repair.
    fn start_share(&self, has_span: bool) -> f64 {
        let repair = self.whole.slowest_repair().seconds();
        if self.limits.compared && !has_span {
            (repair / self.config.horizon.seconds()).min(1.0)
        } else {
            0.0
        }
    }

    pub(super) fn tally(
        &self,
        answer: &TallyAnswer,
        solution: &Solution,
        flow_per_s: Option<f64>,
    ) -> (Vec<TallyLevel>, TallyMean) {
        let mean_of = |levels: &[f64]| -> f64 {
            levels
                .iter()
                .enumerate()
                .map(|(value, share)| value as f64 * share)
                .sum()
        };
        let max = answer.steady.len().saturating_sub(1) as f64;
        let span = answer.span.as_ref().filter(|span| {
            self.limits.compared || start_matters(mean_of(span), mean_of(&answer.steady), max)
        });
        let levels = span.unwrap_or(&answer.steady);
        let error = self.relative_error(solution, span.is_some());
        // Truncated states may have any value of the tally.
        let truncated = solution.beyond.unwrap_or(0.0);
        let widened = |value: Estimate, max: f64| Estimate {
            low: (value.low - truncated * max).max(0.0),
            high: value.high + truncated * max,
            ..value
        };
        let highest = levels.len().saturating_sub(1) as f64;
        let mean = widened(self.estimate(mean_of(levels), error, 0.0), highest);
        let shares = levels
            .iter()
            .enumerate()
            .map(|(value, share)| TallyLevel {
                value: value as u64,
                share: widened(self.estimate(*share, error, 0.0), 1.0).clamped(0.0, 1.0),
            })
            .collect();
        let mean_time_s = flow_per_s.map(|flow| mean.scaled(1.0 / flow));
        (shares, TallyMean { mean, mean_time_s })
    }
}

/// The means over the horizon, where they are reported instead of the long run.
pub(super) fn span_of<'a>(answer: &'a ServiceAnswer, limits: &Limits) -> Option<&'a Shares> {
    let span = answer.span.as_ref();
    span.filter(|span| limits.compared || start_matters(span.down, answer.steady.down, 1.0))
}

/// Whether two means between 0 and `max` differ. Their complements are compared too, because
/// absorption can make the uptime the small quantity.
fn start_matters(span: f64, steady: f64, max: f64) -> bool {
    let differ = |a: f64, b: f64| (a - b).abs() > START_MATTERS * a.max(b);
    differ(span, steady) || differ(max - span, max - steady)
}
