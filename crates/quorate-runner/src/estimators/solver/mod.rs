//! The engine `solve`: numerical solution of a continuous-time Markov chain (CTMC) or semi-Markov
//! chain.
//!
//! A *measure* is a service or a *tally*, which is a count such as the number of nodes that are down.
//! Measures are numbered with the services first. The model consists of *automata* (state machines),
//! and measures that depend on the same automata share one chain. For each chain:
//!
//! 1. Its states are generated, and equivalent ones are merged (ordinary lumping).
//! 2. Its steady state is solved, and if possible its *span*: the means over the horizon, the finite
//!    period that a run covers.
//! 3. If it needed approximations, it is solved again with coarser ones. The difference estimates the
//!    error, and widens the intervals.
//!
//! `W` is the number of words in a set of nodes.
//!
//! Reference: Stewart, Introduction to the Numerical Solution of Markov Chains, 1994.

mod bounds;
mod error;
mod numbers;
mod steady;
mod timeouts;

use super::chain_causes::{CausesWanted, Traced};
use super::year;
use crate::execution::{ProgressObserver, RunConfig, RunError};
use crate::record::causes::Causes;
use crate::record::{EngineKind, RunOutcome, YearOutcome, approximation_error, requests};
pub(crate) use error::SolveError;
use quorate_core::diagnostic::Diagnostic;
use quorate_core::grouping::group_entry;
use quorate_core::scenario::{Files, Scenario};
use quorate_engine::engine::causes::Sources;
use quorate_engine::engine::solve::generate::{Generated, generate_traced};
use quorate_engine::engine::solve::lumping::merged_cancellable;
use quorate_engine::engine::solve::measures::{self, ServiceAnswer, TallyAnswer};
use quorate_engine::engine::solve::transient::{self, Span};
use quorate_engine::engine::solve::{Chain, Limits, check_exact, stationary};
use quorate_model::model::{Model, build, with_width};
use std::collections::BTreeMap;
use std::sync::Arc;
pub(crate) use steady::steady_state;
use timeouts::Timeouts;

/// Solves a scenario. Every number is exact, or its interval covers the error of the approximations
/// that the notes name.
pub fn run(
    scenario: &Scenario,
    files: &dyn Files,
    config: &RunConfig,
    limits: &Limits,
    observer: &dyn ProgressObserver,
) -> Result<RunOutcome, RunError> {
    Ok(try_run(scenario, files, config, limits, observer)?)
}

/// [`run`], with the reason for a refusal as data.
pub(super) fn try_run(
    scenario: &Scenario,
    files: &dyn Files,
    config: &RunConfig,
    limits: &Limits,
    observer: &dyn ProgressObserver,
) -> Result<RunOutcome, SolveError> {
    let outcome = with_width!(scenario, W => Solver::<W>::new(scenario, files, config, limits, observer)?.run());
    // A chain has no queues, so it would miss the client requests that fail by overload. The request
    // availability of a service with traffic is therefore marked as unknown.
    Ok(requests::withdrawn(outcome?, scenario))
}

/// A coarse solution ignores interruptions of a time-out that are up to this many times as probable. The
/// factor is a heuristic: large enough for the error of ignoring them to show.
const COARSE_PATIENCE: f64 = 10.0;

/// A bit set of automata, and the measures that depend on exactly those.
type MeasureGroup = (u128, Vec<usize>);

struct Solver<'a, const W: usize> {
    scenario: &'a Scenario,
    files: &'a dyn Files,
    config: &'a RunConfig,
    limits: &'a Limits,
    observer: &'a dyn ProgressObserver,
    whole: Model<W>,
}

/// The lumped chain of a part of the model.
struct Lumped<const W: usize> {
    model: Model<W>,
    chain: Chain,
    /// Number of states before lumping.
    states: usize,
    /// What root causes are computed from; none where the chain is too large.
    traced: Option<Traced<W>>,
    approximations: Vec<Diagnostic>,
}

/// The solution of one chain.
#[derive(Clone)]
struct Solution {
    /// The answer for each service, with its index.
    services: Vec<(usize, ServiceAnswer)>,
    /// The distribution of yearly downtime, by the index of the service.
    years: BTreeMap<usize, YearOutcome>,
    /// Root causes of each service, where they could be computed.
    causes: BTreeMap<usize, Causes>,
    /// The answer for each tally, with its index among the tallies.
    tallies: Vec<(usize, TallyAnswer)>,
    /// Number of states generated.
    states: usize,
    /// Number of states after lumping.
    lumped: usize,
    approximations: Vec<Diagnostic>,
    /// Relative numerical error.
    error: f64,
    /// The further error from long time-outs that had no room for phases.
    timeout_error: f64,
    method: &'static str,
    /// Steady-state probability of the states beyond the truncation, if there is one.
    beyond: Option<f64>,
    /// Whether the span is approximate, because the chain has transient states and is too large for a
    /// transient analysis.
    approximates_absorption: bool,
    /// The services that are down in some state, however unlikely.
    can_fail: Vec<usize>,
}

impl Solution {
    fn is_exact(&self) -> bool {
        self.approximations.is_empty()
            && self.beyond.is_none()
            && self.error == 0.0
            && !self.approximates_absorption
    }

    /// The solution with steady-state results only.
    fn without_spans(&self) -> Solution {
        let mut solved = self.clone();
        for (_, service) in &mut solved.services {
            service.span = None;
        }
        for (_, tally) in &mut solved.tallies {
            tally.span = None;
        }
        solved
    }
}

impl<'a, const W: usize> Solver<'a, W> {
    fn new(
        scenario: &'a Scenario,
        files: &'a dyn Files,
        config: &'a RunConfig,
        limits: &'a Limits,
        observer: &'a dyn ProgressObserver,
    ) -> Result<Self, SolveError> {
        if scenario.follows_queues() {
            return Err(SolveError::refused(Diagnostic::note(
                "queues-need-simulation",
            )));
        }
        // Some gray failures, such as packet loss, have no representation in a chain.
        if let Some(reason) = scenario.gray.needs_simulation() {
            return Err(SolveError::refused(reason));
        }
        Ok(Solver {
            scenario,
            files,
            config,
            limits,
            observer,
            whole: build::model(scenario, files).map_err(RunError::Scenario)?,
        })
    }

    /// Solves the chain of each group of measures, and combines the results.
    fn run(&self) -> Result<RunOutcome, SolveError> {
        let groups = self.groups();
        let mut generated = self.generate_exact(&groups)?;
        let (mut solved, mut refused) = (Vec::new(), Vec::new());
        // List k has the kth alternative solution of each chain that has one.
        let mut others: Vec<Vec<Solution>> = Vec::new();
        for (index, (needed, measures)) in groups.iter().enumerate() {
            self.observer.progress(index as u64, groups.len() as u64);
            let generated = generated.get_mut(index).and_then(Option::take);
            match self.solve(*needed, measures, generated) {
                Ok((part, coarse)) => {
                    solved.push(part);
                    others.resize_with(others.len().max(coarse.len()), Vec::new);
                    for (list, other) in others.iter_mut().zip(coarse) {
                        list.push(other);
                    }
                }
                // When engines are compared, a partial answer is still useful.
                Err(SolveError::Refused(refusal)) if self.limits.compared => {
                    let names = measures.iter().map(|measure| self.name(*measure));
                    let note = Diagnostic::note("chain-unsolved").services(names);
                    refused.push(note.value("reason", refusal.reason));
                }
                Err(error) => return Err(error),
            }
        }
        self.observer
            .progress(groups.len() as u64, groups.len() as u64);
        if solved.is_empty() && !refused.is_empty() {
            let reasons = Diagnostic::note("all-chains-unsolved").value("reasons", refused);
            return Err(SolveError::refused(reasons));
        }
        // Each alternative widens the intervals of the measures in which it differs.
        let others = others.iter().map(|other| self.outcome(other));
        let outcome = others.fold(self.outcome(&solved), |outcome, other| {
            approximation_error::widened(outcome, &other)
        });
        Ok(outcome.with_first_diagnostics(refused))
    }

    /// If only exact chains are accepted, generates all of them before solving any, so that a
    /// refusal comes early.
    fn generate_exact(
        &self,
        groups: &[MeasureGroup],
    ) -> Result<Vec<Option<Lumped<W>>>, SolveError> {
        if !self.limits.exact {
            return Ok(Vec::new());
        }
        let mut models = Vec::new();
        for (needed, _) in groups {
            let model = self.model(*needed)?;
            check_exact(&model, self.limits, self.observer.stop())?;
            models.push(model);
        }
        let generated = models.into_iter();
        generated
            .map(|model| self.generate(model, self.limits).map(Some))
            .collect()
    }

    /// The name of a measure: a service, or after those a tally.
    fn name(&self, measure: usize) -> &str {
        let services = self.whole.services();
        match measure.checked_sub(services.len()) {
            None => services[measure].name.as_str(),
            Some(tally) => self.whole.tallies()[tally].name.as_str(),
        }
    }

    /// Measures that depend on the same automata share a chain.
    fn groups(&self) -> Vec<MeasureGroup> {
        let count = self.whole.services().len() + self.whole.tallies().len();
        let mut groups: Vec<MeasureGroup> = Vec::new();
        for measure in 0..count {
            let needed = self.whole.needed_by(measure);
            group_entry(&mut groups, needed).push(measure);
        }
        groups
    }

    /// Solves the chain of the `needed` automata, which may be `generated` already. If the solution is
    /// approximate, this also returns alternative ones, whose differences from it estimate its error.
    fn solve(
        &self,
        needed: u128,
        measures: &[usize],
        generated: Option<Lumped<W>>,
    ) -> Result<(Solution, Vec<Solution>), SolveError> {
        let (warm_up, horizon) = (self.config.warm_up, self.config.horizon);
        let limits = Limits {
            horizon_s: (warm_up + horizon).seconds(),
            ..*self.limits
        };
        let generated = match generated {
            Some(generated) => generated,
            None => {
                let model = self.model(needed)?;
                self.precheck_truncation(&model, needed, measures, &limits)?;
                self.generate(model, &limits)?
            }
        };
        let solved = self.answer(generated, measures, needed, &limits)?;
        let mut others = Vec::new();
        if solved.approximates_absorption {
            // The steady state shows how much the approximate span matters.
            others.push(solved.without_spans());
        }
        if solved.approximations.is_empty() {
            return Ok((solved, others));
        }
        for limits in coarser_limits(&limits, &solved.approximations) {
            let generated = self.generate(self.model(needed)?, &limits)?;
            others.push(self.answer(generated, measures, needed, &limits)?);
        }
        Ok((solved, others))
    }

    /// The model restricted to the `needed` automata.
    fn model(&self, needed: u128) -> Result<Model<W>, SolveError> {
        let model: Model<W> =
            build::model(self.scenario, self.files).map_err(RunError::Scenario)?;
        Ok(model.restricted_to(needed))
    }

    /// Generates the chain of a model and lumps it. Root causes need a copy from before the lumping.
    fn generate(&self, model: Model<W>, limits: &Limits) -> Result<Lumped<W>, SolveError> {
        let stop = self.observer.stop();
        // A coarse solution only widens intervals, so it needs no root causes.
        let sources = (!limits.coarse).then(|| Arc::new(Sources::for_chain(&model, self.scenario)));
        let Generated {
            chain,
            trace,
            approximations,
        } = generate_traced(&model, sources, limits, stop)?;
        let traced = trace.map(|trace| Traced {
            trace,
            chain: chain.clone(),
        });
        let states = chain.len();
        let chain = merged_cancellable(chain, stop)?;
        Ok(Lumped {
            model,
            chain,
            states,
            traced,
            approximations,
        })
    }

    /// The steady-state and transient solution of a chain.
    fn answer(
        &self,
        generated: Lumped<W>,
        measures: &[usize],
        needed: u128,
        limits: &Limits,
    ) -> Result<Solution, SolveError> {
        let Lumped {
            model,
            chain,
            states,
            traced,
            mut approximations,
        } = generated;
        let is_lumped = chain.len() < states;
        let timeouts = Timeouts::of(&chain, limits);
        let chain = timeouts.applied_to(chain, limits, &mut approximations)?;
        let stop = self.observer.stop();
        let steady = stationary::long_run_cancellable(&chain, stop)?;
        // A chain is truncated if it exceeds the limits, and refused if the states left out are too
        // probable. A coarse chain is exempt, because it only serves the error estimate.
        let worst = self.worst_truncation(&model, &chain, &steady, measures);
        if let Some(cut) = worst.filter(|cut| cut.is_useless() && !limits.coarse) {
            // The message names the limit that cut the chain: states, or else memory. A chain at the
            // limit on states has one more, which stands for the truncated rest.
            let hit_state_limit = states > limits.states;
            return Err(self.too_large(needed, &cut, hit_state_limit));
        }
        let (warm_up, horizon) = (self.config.warm_up, self.config.horizon);
        let (warm_up_s, horizon_s) = (warm_up.seconds(), horizon.seconds());
        let mut span = transient::span_cancellable(&chain, &steady, warm_up_s, horizon_s, stop)?;
        let has_transient_solution = span.is_some();
        if !has_transient_solution {
            // The chain is too large for a transient analysis. If it has transient states, the span is
            // approximated from the expected time in them.
            span = self.span_with_absorption(&chain, &steady, measures)?;
            if span.is_some() && limits.exact {
                return Err(SolveError::refused(Diagnostic::note("early-absorption")));
            }
        }
        let mut solved = Solution {
            services: Vec::new(),
            years: BTreeMap::new(),
            causes: BTreeMap::new(),
            tallies: Vec::new(),
            states,
            lumped: chain.len(),
            approximations,
            error: steady.error,
            timeout_error: timeouts.error(),
            method: steady.method,
            beyond: chain.beyond.map(|state| steady.share[state as usize]),
            approximates_absorption: span.is_some() && !has_transient_solution,
            can_fail: Vec::new(),
        };
        for measure in measures {
            self.add_measure(
                &model,
                &chain,
                &steady,
                span.as_ref(),
                (*measure, limits),
                &mut solved,
            )?;
        }
        if let Some(traced) = &traced {
            // The traced chain has the states as generated. The solution above fits it only if neither
            // lumping nor the phases of time-outs have changed them.
            let has_same_states = !is_lumped && chain.len() == states;
            let solution = has_same_states.then_some((&steady, span.as_ref()));
            let services: Vec<_> = solved
                .services
                .iter()
                .map(|(service, answer)| CausesWanted {
                    service: *service,
                    is_over_horizon: numbers::span_of(answer, limits).is_some(),
                })
                .collect();
            solved.causes = traced.causes(
                &model,
                self.scenario,
                self.config,
                solution,
                &services,
                stop,
            )?;
        }
        Ok(solved)
    }

    /// Computes one measure from the steady state and the span, and adds it to `solved`.
    fn add_measure(
        &self,
        model: &Model<W>,
        chain: &Chain,
        steady: &stationary::SteadyState,
        span: Option<&Span>,
        (measure, limits): (usize, &Limits),
        solved: &mut Solution,
    ) -> Result<(), SolveError> {
        let stop = self.observer.stop();
        match measure.checked_sub(model.services().len()) {
            None => {
                // These are not root causes, but the parts of the service's condition. Downtime is divided by the part
                // that is false.
                let causes = model.services()[measure].blame.causes().len();
                let total = self.config.warm_up + self.config.horizon;
                let total_s = total.seconds();
                let answer = measures::service_cancellable(
                    chain, steady, span, measure, causes, total_s, stop,
                )?;
                solved.services.push((measure, answer));
                if (0..chain.len()).any(|state| chain.look(state, measure).is_down()) {
                    solved.can_fail.push(measure);
                }
                if limits.years {
                    let year = year::solved(chain, steady, self.config, measure, stop)?;
                    solved.years.extend(year.map(|year| (measure, year)));
                }
            }
            Some(tally) => {
                // The largest value that the tally can have.
                let limit = model.tallies()[tally].limit;
                let answer = measures::tally(chain, steady, span, tally, limit);
                solved.tallies.push((tally, answer));
            }
        }
        Ok(())
    }

    /// Combines the solutions of the chains into one result. A measure whose chain is not among them is
    /// left out.
    fn outcome(&self, solved: &[Solution]) -> RunOutcome {
        let scenario = self.scenario;
        let mut services = Vec::new();
        let mut notes = Vec::new();
        for (index, spec) in scenario.services.iter().enumerate() {
            let Some((part, answer)) = find(solved, |part| &part.services, index) else {
                continue;
            };
            let causes = self.whole.services()[index].blame.causes();
            services.push((
                spec.name.clone(),
                self.service(index, spec, answer, part, causes, &mut notes),
            ));
        }
        let mut tallies = BTreeMap::new();
        let mut tally_means = BTreeMap::new();
        for (index, spec) in scenario.tallies.iter().enumerate() {
            let Some((part, answer)) = find(solved, |part| &part.tallies, index) else {
                continue;
            };
            let (levels, mean) = self.tally(answer, part, spec.flow_per_s);
            tallies.insert(spec.name.clone(), levels);
            tally_means.insert(spec.name.clone(), mean);
        }
        for part in solved {
            let absorption = part
                .approximates_absorption
                .then(|| Diagnostic::note("early-absorption"));
            let reasons = part.approximations.iter().chain(&absorption);
            notes.extend(
                reasons.map(|why| Diagnostic::note("chain-approximate").value("reason", why)),
            );
        }
        let exact = solved.iter().all(Solution::is_exact);
        let outcome = RunOutcome {
            method: Some(method(solved, exact)),
            exact,
            services,
            tallies,
            tally_means,
            ..RunOutcome::empty(scenario, self.config, EngineKind::Solve)
        };
        outcome.with_diagnostics(notes)
    }
}

/// The settings with which a chain that has these `approximations` is solved again, to estimate its error.
fn coarser_limits(limits: &Limits, approximations: &[Diagnostic]) -> Vec<Limits> {
    let coarser = Limits {
        // A fault strikes at a uniformly random *offset* within the period of a heartbeat. The chain
        // represents that offset by this number of points.
        points: (limits.points - 1).max(1),
        // A failure that would interrupt a time-out with less than this probability waits for it instead.
        patience: COARSE_PATIENCE * limits.patience,
        // Non-exponential times get coarser phase-type fits.
        coarse: true,
        // The distribution of yearly downtime is slow, and has no interval to widen.
        years: false,
        ..*limits
    };
    let mut all = vec![coarser];
    // If offsets decide which of two timers fires first, the rarer order may need an offset near an end of
    // its period, which inner points all miss. So a further solution puts points at the `ends`.
    if approximations
        .iter()
        .any(|reason| reason.is("racing-offsets"))
    {
        all.push(Limits {
            ends: true,
            ..coarser
        });
    }
    all
}

/// The answer for the service or tally with this index, and the solution that has it.
fn find<'s, A>(
    solved: &'s [Solution],
    of: impl Fn(&'s Solution) -> &'s Vec<(usize, A)>,
    index: usize,
) -> Option<(&'s Solution, &'s A)> {
    solved.iter().find_map(|part| {
        let (_, answer) = of(part).iter().find(|(key, _)| *key == index)?;
        Some((part, answer))
    })
}

/// Describes for the user how the largest chain was solved.
fn method(solved: &[Solution], exact: bool) -> String {
    let largest = solved.iter().max_by_key(|part| part.states);
    let states = largest.map_or_else(String::new, |part| {
        if part.lumped < part.states {
            format!("{} states merged to {}, ", part.states, part.lumped)
        } else {
            format!("{} states, ", part.states)
        }
    });
    let method = largest.map_or("", |part| part.method);
    format!(
        "{}, {states}{method}",
        if exact { "exact" } else { "approximate" }
    )
}
