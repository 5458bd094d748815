//! Handles Markov chains that are too large to generate in full, or to solve over the horizon (the
//! finite period that a run covers).
//!
//! State-space truncation generates the most probable states, and puts one state `beyond` in place of
//! the rest. That state counts as up in the lower bound of the downtime and as down in the upper bound,
//! so its probability is the distance between them. A result whose bounds are too far apart is refused.
//!
//! A *measure* is a service or a *tally*, which is a count such as the number of nodes that are down.
//! Measures are numbered with the services first, and the tallies after them.
//!
//! Reference: Muntz, de Souza e Silva and Goyal, Bounding availability of repairable computer
//! systems, 1989.

use super::{SolveError, Solver};
use quorate_core::diagnostic::Diagnostic;
use quorate_engine::engine::solve::generate::generate_traced;
use quorate_engine::engine::solve::lumping::merged_cancellable;
use quorate_engine::engine::solve::stationary::{self, SteadyState};
use quorate_engine::engine::solve::transient::Span;
use quorate_engine::engine::solve::{Chain, Limits, exceeds_limits};
use quorate_model::model::Model;

/// Absorption that changes a mean over the horizon by more than this fraction needs a transient
/// analysis. *Absorption* is the entry into states that the chain never leaves, as after a failure that
/// is never repaired.
const ABSORPTION_MATTERS: f64 = 0.1;

/// A result is refused if its bounds are further apart than this fraction of it.
const MAX_BOUND_WIDTH: f64 = 0.5;
/// The pre-check generates 1/64 and 1/16 of the allowed state space. Two sizes give a trend, for under
/// 8% of the states.
const PILOT_DIVISORS: [usize; 2] = [64, 16];

/// The pre-check allows the unavailability to be this many times its extrapolation. This heuristic margin
/// favours trying: a needless attempt costs time, but a wrong refusal loses an answer.
const EXTRAPOLATION_MARGIN: f64 = 2.0;
/// A tally's result is the probability of each of its values, so its error is judged against their sum.
const TALLY_TOTAL: f64 = 1.0;

/// The effect of the truncation on one measure.
#[derive(Clone, Copy)]
pub(super) struct Truncation {
    measure: usize,
    /// What the error is compared with: the unavailability of a service within the generated states, or
    /// [`TALLY_TOTAL`].
    value: f64,
    /// Steady-state probability of the truncated states.
    beyond: f64,
}

impl Truncation {
    pub(super) fn is_useless(&self) -> bool {
        self.beyond > MAX_BOUND_WIDTH * self.value
    }
}

/// The mean per second of a quantity that adds up to `transient_total` in the `transient_s` before absorption, and
/// has the mean `steady` afterwards. If absorption takes longer than the horizon, the horizon sees only the mean
/// before it.
fn mean_over_horizon(transient_total: f64, transient_s: f64, steady: f64, horizon_s: f64) -> f64 {
    let period_s = horizon_s.max(transient_s);
    transient_total / period_s + (1.0 - transient_s / period_s) * steady
}

impl<const W: usize> Solver<'_, W> {
    /// Refuses early if even the largest allowed chain would give no useful bound, which saves
    /// generating it. If the state space clearly exceeds the limit, this extrapolates from two small
    /// truncations. `needed` is the bit set of the model's parts that the measures depend on.
    pub(super) fn precheck_truncation(
        &self,
        model: &Model<W>,
        needed: u128,
        measures: &[usize],
        limits: &Limits,
    ) -> Result<(), SolveError> {
        let stop = self.observer.stop();
        if !exceeds_limits(model, limits, stop)? {
            return Ok(());
        }
        let mut pilots = Vec::new();
        for part in PILOT_DIVISORS {
            let pilot = Limits {
                states: limits.states / part,
                bytes: limits.most_bytes() / part,
                ..*limits
            };
            let chain =
                merged_cancellable(generate_traced(model, None, &pilot, stop)?.chain, stop)?;
            let steady = stationary::long_run_cancellable(&chain, stop)?;
            pilots.extend(self.worst_truncation(model, &chain, &steady, measures));
        }
        // A pilot that was not truncated shows that the whole chain fits.
        let [first, second] = pilots[..] else {
            return Ok(());
        };
        // The second pilot has four times the states of the first, and the limit is two more such steps
        // away. Optimistically, each step shrinks the truncated probability by the same factor.
        let shrinks = (second.beyond / first.beyond).powi(2);
        let beyond_at_limit = second.beyond * shrinks.min(1.0);
        let is_service = second.measure < model.services().len();
        let value_at_limit = if is_service {
            // Optimistically again, all of the decrease turns out to be downtime.
            EXTRAPOLATION_MARGIN * (second.value + second.beyond - beyond_at_limit)
        } else {
            second.value
        };
        if second.is_useless() && beyond_at_limit > MAX_BOUND_WIDTH * value_at_limit {
            // No full-size chain exists to tell which limit it would hit, so the one on states is named.
            let by_states = true;
            Err(self.too_large(needed, &second, by_states))
        } else {
            Ok(())
        }
    }

    /// Approximates the means over the horizon (a [`Span`]) of a chain that is too large for a
    /// transient analysis. The chain is taken to spend its expected time in each transient state, and
    /// the rest of the horizon in the steady state. See [`mean_over_horizon`].
    ///
    /// None if there are no transient states, so that the steady state serves. It refuses if absorption
    /// changes a measure too much for this approximation.
    pub(super) fn span_with_absorption(
        &self,
        chain: &Chain,
        steady: &SteadyState,
        measures: &[usize],
    ) -> Result<Option<Span>, SolveError> {
        let transient = stationary::on_the_way(chain, self.observer.stop())?;
        let transient_s: f64 = transient.time_s.iter().sum();
        if transient_s == 0.0 {
            return Ok(None);
        }
        let horizon_s = self.config.horizon.seconds();
        let transient_share = (transient_s / horizon_s).min(1.0);
        let services = self.whole.services().len();
        let matters = measures.iter().any(|measure| {
            // The measure in a state: 1 if a service is down and 0 if not, or the count of a tally.
            let value = |state: usize| match measure.checked_sub(services) {
                None => f64::from(chain.look(state, *measure).is_down()),
                Some(tally) => f64::from(chain.level(state, tally)),
            };
            let mean = |times: &[f64]| -> f64 {
                let times = times.iter().enumerate();
                times.map(|(state, time)| time * value(state)).sum()
            };
            // Its mean before absorption, and after it.
            let (before, after) = (mean(&transient.time_s) / transient_s, mean(&steady.share));
            transient_share * (before - after).abs() > ABSORPTION_MATTERS * before.max(after)
        });
        if matters {
            let reason = Diagnostic::note("absorption-within-horizon")
                .value("states", chain.len())
                .value("years", self.config.horizon.years());
            let help = "help: use a shorter horizon, or the engine `simulate`";
            return Err(SolveError::refused_with_help(reason, vec![help.to_owned()]));
        }
        let over_horizon = |transient_total: &[f64], steady: &[f64]| -> Vec<f64> {
            let each = transient_total.iter().zip(steady);
            each.map(|(total, steady)| mean_over_horizon(*total, transient_s, *steady, horizon_s))
                .collect()
        };
        Ok(Some(Span {
            share: over_horizon(&transient.time_s, &steady.share),
            visits_per_s: over_horizon(&transient.visits, &steady.visits_per_s),
            at_end: steady.share.clone(),
        }))
    }

    /// The measure that the truncation affects most; none if the chain is complete. The truncated
    /// probability is the same for all, so it is the one with the smallest value.
    pub(super) fn worst_truncation(
        &self,
        model: &Model<W>,
        chain: &Chain,
        steady: &SteadyState,
        measures: &[usize],
    ) -> Option<Truncation> {
        let beyond = steady.share[chain.beyond? as usize];
        let down = |service: usize| {
            let states = (0..chain.len()).filter(|state| chain.look(*state, service).is_down());
            states.fold(0.0, |sum, state| sum + steady.share[state])
        };
        let cut = measures.iter().map(|measure| Truncation {
            measure: *measure,
            value: if *measure < model.services().len() {
                down(*measure)
            } else {
                TALLY_TOTAL
            },
            beyond,
        });
        cut.min_by(|a, b| a.value.total_cmp(&b.value))
    }

    /// The refusal of a result whose truncation error is too large. `by_states` tells whether the limit
    /// on states cut the chain, or else that on memory. The message lists the `needed` parts of the
    /// model, so that the user knows what to simplify.
    pub(super) fn too_large(&self, needed: u128, cut: &Truncation, by_states: bool) -> SolveError {
        let parts: Vec<&str> = self.whole.names_in(needed).collect();
        let truncation = if by_states {
            Diagnostic::note("state-space-truncated").value("states", self.limits.states)
        } else {
            Diagnostic::note("state-space-out-of-memory")
                .value("gigabytes", self.limits.most_bytes() as f64 / 1e9)
        };
        let truncation = truncation
            .value("measure", self.name(cut.measure))
            .value("beyond", cut.beyond);
        let reason = if cut.measure < self.whole.services().len() {
            Diagnostic::note("truncated-beside-downtime")
                .value("truncation", truncation)
                .value("unavailability", cut.value)
        } else {
            truncation
        };
        let nodes = self.scenario.nodes.len();
        let depends = format!(
            "It depends on {nodes} node{} and these parts: {}",
            if nodes == 1 { "" } else { "s" },
            parts.join(", "),
        );
        let help = "help: remove nodes or components from the scenario, make distributions exponential, \
                    or use the engine `simulate` or `rare`, which do not enumerate states";
        SolveError::refused_with_help(reason, vec![depends, help.to_owned()])
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_mean_that_absorption_does_not_change_holds_for_any_horizon() {
        for horizon_s in [10.0, 100.0, 1000.0] {
            let mean = mean_over_horizon(25.0, 100.0, 0.25, horizon_s);
            assert!((mean - 0.25).abs() < 1e-12, "{horizon_s} s: {mean}");
        }
    }
}
