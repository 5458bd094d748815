//! Runs the [root finding](super) of `solve-for` on a scenario, then confirms with a full run that
//! the rounded value meets the target. See `docs/contributing/algorithms.md` for the intervals.

use super::demand::HighestDemand;
use super::variable::{NODES, Variable};
use super::{Solved, count, factor, meets, threshold};
use crate::analysis::demand_sizes::{Needed, Sizer};
use crate::analysis::latency_target::{self, Missed};
use crate::analysis::modification::{self, MAX_NODES, Rejected, Rejection};
use crate::analysis::objective;
use crate::analysis::sizing::{self, Score};
use quorate_core::diagnostic::Diagnostic;
use quorate_core::scenario::advice::{Overrides, Variant, assignments};
use quorate_core::scenario::read::settings::Setting;
use quorate_core::scenario::safety::{self, DataRisk};
use quorate_core::scenario::{Files, Scenario};
use quorate_engine::estimate::Estimate;
use quorate_runner::design::Design;
use quorate_runner::evaluation::variants::{Stopping, Variants};
use quorate_runner::evaluation::{Allowance, Evaluator, HALVING};
use quorate_runner::execution::{ProgressObserver, RunConfig, RunError};
use quorate_runner::experiments::disaster;
use quorate_runner::experiments::error::AnalysisError;
use quorate_runner::record::RunOutcome;
use quorate_runner::record::recovery::{self, DisasterRecovery};
use quorate_runner::record::target::TargetStatus;
use std::sync::atomic::Ordering;

/// Attempts to find a written value that meets the target.
const CONFIRMATIONS: usize = 12;
/// The smallest step towards the safe side, in ln(factor). Written values have three digits.
const MIN_STEP: f64 = 0.001;
/// The largest such step.
const MAX_STEP: f64 = 0.7;
/// Bounds the relative error of the break-even factor from values written with three digits: 0.5%
/// in the nearest run, and as much again through the slope that is extrapolated from it.
const WRITING_ERROR: f64 = 0.01;

/// The steps to the safe side where a full run does not confirm a number of the load, in ln(factor).
const RETREATS: [f64; 8] = [0.0, 0.005, 0.015, 0.03, 0.06, 0.12, 0.25, 0.5];

/// The search uses rough runs, and confirms its answer with a full one.
#[derive(Clone, Copy, PartialEq)]
enum Precision {
    Rough,
    Full,
}

/// The result of one set of values.
#[derive(Clone)]
pub struct Trial {
    /// The factor or the count; of the first group where several are resized.
    pub at: f64,
    pub set: Overrides,
    pub unavailability: Estimate,
    /// The share of requests that fail, if the service has a demand.
    pub failed_share: Option<Estimate>,
    /// The requests that miss the latency objective, if it has one.
    pub missed: Option<Missed>,
    /// For settings of a data set: its RPO or RTO as a multiple of the target, whichever is larger.
    pub recovery: f64,
    /// Notes and warnings about these values.
    pub remarks: Vec<Diagnostic>,
    precision: Precision,
}

impl Trial {
    /// The unavailability that the availability target is about.
    pub fn down(&self) -> Estimate {
        self.failed_share.unwrap_or(self.unavailability)
    }

    /// One unavailability for that target, the latency objective, and the RPO and RTO.
    pub fn judged(&self, allowed: f64) -> Estimate {
        let joint = latency_target::joint(self.down(), allowed, self.missed);
        let floor = (self.recovery * allowed).min(1.0);
        latency_target::larger(joint, Estimate::exact(floor, joint.confidence))
    }
}

#[derive(Default)]
pub struct Answer {
    pub solved: Solved,
    /// The paths that are varied, with their present values.
    pub settings: Overrides,
    /// The values that meet the target.
    pub chosen: Option<Trial>,
    pub trials: Vec<Trial>,
    /// The answer for the demand.
    pub demand: Option<HighestDemand>,
    pub notes: Vec<Diagnostic>,
    /// Why the search was abandoned.
    refusal: Option<Diagnostic>,
}

/// The question of `solve-for`.
pub struct Query<'a> {
    pub design: Variant<'a>,
    /// The design as it is.
    pub scenario: &'a Scenario,
    pub files: &'a (dyn Files + Sync),
    pub evaluator: Evaluator,
    pub allowance: Allowance,
    pub service: &'a str,
    /// The unavailability that the target allows.
    pub allowed: f64,
    /// The configuration of each run of the search.
    pub config: &'a RunConfig,

    /// Whether a run may go on while it leaves a target for requests undecided.
    pub may_extend: bool,
    pub progress: &'a dyn ProgressObserver,
}

impl Query<'_> {
    pub fn answer(&self, variable: &Variable) -> Result<Answer, AnalysisError> {
        let mut answer = Answer::default();
        let sizer = self.sizer();
        let unreachable = sizer.unreachable_objective();
        if let Some(reason) = unreachable.filter(|_| !variable.may_change_service_time()) {
            answer.notes.push(reason);
            return Ok(answer);
        }
        let searched = match variable {
            Variable::Demand(scale) => self.highest_demand(scale, &mut answer),
            Variable::OfLoad(settings) => self.bisect(settings, None, &mut answer),
            Variable::Count { path, now } => self.least_count(path, *now, &mut answer),
            Variable::Tiers => self.fewest_nodes(&mut answer),
            Variable::Values(settings) => self.scale(settings, &mut answer),
        };
        if let Some(reason) = answer.refusal.take() {
            let error = Diagnostic::error("request-not-feasible");
            return Err(AnalysisError::Refused(error.value("reason", reason)));
        }
        searched?;
        answer.notes.extend(self.allowance.warning());
        Ok(answer)
    }

    fn sizer(&self) -> Sizer<'_, '_> {
        Sizer {
            design: &self.design,
            scenario: self.scenario,
            service: self.service,
            surge: 1.0,
            seed: self.config.seed,
            stop: self.progress.stop(),
        }
    }

    /// The sizes that the demand needs. Below them all designs fail alike, so no search would move.
    fn needed(&self, answer: &mut Answer) -> Option<Needed> {
        let mut needed = self.sizer().needed(1.0)?;
        answer.notes.append(&mut needed.diagnostics);
        Some(needed)
    }

    fn least_count(&self, path: &str, now: u64, answer: &mut Answer) -> Result<(), RunError> {
        answer.settings = vec![(path.to_owned(), now.to_string())];
        let groups = modification::group_sizes(self.scenario);
        let group = groups
            .iter()
            .position(|(group, n)| modification::resize(group, *n).0 == path);
        let group = group.or((path == NODES).then_some(0));
        let needed = group.and_then(|group| self.needed(answer)?.counts[group]);
        let from = now.max(needed.unwrap_or_default());
        let set_of = |at: f64| vec![(path.to_owned(), at.to_string())];
        answer.chosen = self.confirmed_search(answer, &mut |answer| {
            answer.solved = count(self.allowed, from, MAX_NODES, &mut |at| {
                self.record_once(at, set_of(at), answer)
            })?;
            Ok(answer.solved.at.map(|at| set_of(at.estimate)))
        })?;
        Ok(())
    }

    fn fewest_nodes(&self, answer: &mut Answer) -> Result<(), RunError> {
        let (groups, now): (Vec<String>, Vec<u64>) =
            modification::group_sizes(self.scenario).into_iter().unzip();
        let sizes = groups
            .iter()
            .zip(&now)
            .filter(|(group, _)| !self.scenario.vms.has_group(group));
        answer.settings = sizes
            .map(|(group, n)| modification::resize(group, *n))
            .collect();
        // VM groups keep their size: they are the workload for which the hosts are sized.
        let sizes = |(group, now): (&String, &u64)| {
            if self.scenario.vms.has_group(group) {
                vec![*now]
            } else {
                (1..=MAX_NODES.max(*now)).collect()
            }
        };
        let allowed = Vec::from_iter(groups.iter().zip(&now).map(sizes));
        let mut starts = vec![now.clone()];
        if let Some(needed) = self.needed(answer).filter(|needed| needed.exceeds(&now, 0)) {
            starts.extend([0, 1].map(|spares| needed.with_spares(spares, &now)));
        }
        answer.chosen = self.confirmed_search(answer, &mut |answer| {
            let result = sizing::search(&allowed, starts.clone(), &mut |counts| {
                let set = modification::resize_all(self.scenario, counts);
                let down = self.record_once(counts[0] as f64, set, answer)?;
                Ok(down.map(|down| Score {
                    misses: usize::from(!meets(&down, self.allowed)),
                    unavailability: down.estimate,
                    cost: counts.iter().sum::<u64>() as f64,
                }))
            })?;
            answer.notes.push(if result.is_over_budget {
                Diagnostic::note("solve-for-over-budget")
            } else {
                Diagnostic::note("solve-for-groups-searched")
            });
            let best = result.best.filter(|(_, score)| score.misses == 0);
            Ok(best.map(|(counts, _)| modification::resize_all(self.scenario, &counts)))
        })?;
        answer.solved.at = answer
            .chosen
            .as_ref()
            .map(|chosen| Estimate::exact(chosen.at, self.config.confidence));
        Ok(())
    }

    fn scale(&self, settings: &[Setting], answer: &mut Answer) -> Result<(), RunError> {
        answer.settings = present_values(settings);
        let written = |at: f64| -> Overrides {
            // One exact value in place of a range would also remove its uncertainty, which is no gain.
            let value = |setting: &Setting| {
                let scaled = setting.scaled_ranges(at).or_else(|| setting.written(at));
                Some((setting.path.clone(), scaled?))
            };
            settings.iter().filter_map(value).collect()
        };
        let mut solved = factor(self.allowed, &mut |at| self.record(at, written(at), answer))?;
        if let (Some(at), Some(grows)) = (solved.at, solved.grows) {
            let slope = solved.slope().abs();
            answer.chosen =
                self.confirm(at.estimate, if grows { -slope } else { slope }, &written)?;
        }
        // The runs used written values, which differ from the factors that the search asked for.
        if let Some(at) = &mut solved.at {
            at.low /= 1.0 + WRITING_ERROR;
            at.high *= 1.0 + WRITING_ERROR;
        }
        answer.solved = solved;
        Ok(())
    }

    fn highest_demand(&self, scale: &Setting, answer: &mut Answer) -> Result<(), RunError> {
        self.bisect(std::slice::from_ref(scale), Some(true), answer)?;
        let factor = answer.chosen.as_ref().map(|chosen| chosen.at);
        answer.demand = factor.and_then(|at| HighestDemand::of(self.scenario, self.service, at));
        Ok(())
    }

    /// Searches numbers of the load: one whole number, or a factor on all of `settings`.
    fn bisect(
        &self,
        settings: &[Setting],
        grows: Option<bool>,
        answer: &mut Answer,
    ) -> Result<(), RunError> {
        answer.settings = present_values(settings);
        let whole = settings[0].count();
        let written = |factor: f64| -> (f64, Overrides) {
            let count = whole.map(|now| (now.max(1) as f64 * factor).round().max(1.0));
            let value = |setting: &Setting| {
                let value = count
                    .map(|count| count.to_string())
                    .or(setting.written(factor))?;
                Some((setting.path.clone(), value))
            };
            let at = count.unwrap_or_else(|| settings[0].written_factor(factor));
            (at, settings.iter().filter_map(value).collect())
        };
        let bracket = threshold::search(self.allowed, grows, &mut |factor| {
            let (at, set) = written(factor);
            self.record_once(at, set, answer)
        })?;
        let Some(bracket) = bracket else {
            return Ok(());
        };
        let to_safety = (bracket.met - bracket.not_met).signum();
        let mut values =
            Vec::from(RETREATS.map(|step| written(bracket.met * libm::exp(to_safety * step))));
        values.dedup();
        answer.chosen = self.first_confirmed(values)?;
        let Some(at) = answer.chosen.as_ref().map(|chosen| chosen.at) else {
            return Ok(());
        };
        // The break-even point lies between the answer and the nearest value that clearly misses.
        let misses = |trial: &&Trial| {
            (at - trial.at) * to_safety > 0.0 && trial.judged(self.allowed).low > self.allowed
        };
        let missed = answer.trials.iter().filter(misses).map(|trial| trial.at);
        let nearest = missed.min_by(|a, b| (a - at).abs().total_cmp(&(b - at).abs()));
        let other = match whole {
            Some(_) => at,
            None => nearest.unwrap_or(written(bracket.not_met).0),
        };
        answer.solved.grows = Some(to_safety < 0.0);
        answer.solved.at = Some(Estimate {
            low: at.min(other),
            high: at.max(other),
            ..Estimate::exact(at, self.config.confidence)
        });
        Ok(())
    }

    /// The first of these values whose full run meets the target, up to one that the scenario rejects.
    fn first_confirmed(&self, values: Vec<(f64, Overrides)>) -> Result<Option<Trial>, RunError> {
        for (at, set) in values {
            let Ok(trial) = self.run(at, set, Precision::Full)? else {
                break;
            };
            if meets(&trial.judged(self.allowed), self.allowed) {
                return Ok(Some(trial));
            }
        }
        Ok(None)
    }

    /// Moves from the break-even factor to the safe side until the value, as it is written, meets
    /// the target with its whole interval. `gain` is -d ln(unavailability) / d ln(factor).
    fn confirm(
        &self,
        mut at: f64,
        gain: f64,
        written: &dyn Fn(f64) -> Overrides,
    ) -> Result<Option<Trial>, RunError> {
        for _ in 0..CONFIRMATIONS {
            let set = written(at);
            let trial = self.run(at, set.clone(), Precision::Full)?;
            let Ok(trial) = trial else {
                return Ok(None);
            };
            let down = trial.judged(self.allowed);
            if meets(&down, self.allowed) {
                return Ok(Some(trial));
            }
            let step = ((down.high / self.allowed).ln() / gain.abs()).clamp(MIN_STEP, MAX_STEP);
            // Far enough for another written value; ten of the least steps reach the third digit.
            let next = (1..=16).map(|steps| at * (gain.signum() * step * f64::from(steps)).exp());
            match next.into_iter().find(|next| written(*next) != set) {
                Some(next) => at = next,
                None => break,
            }
        }
        Ok(None)
    }

    fn record_once(
        &self,
        at: f64,
        set: Overrides,
        answer: &mut Answer,
    ) -> Result<Option<Estimate>, RunError> {
        match answer.trials.iter().find(|trial| trial.set == set) {
            Some(trial) => Ok(Some(trial.judged(self.allowed))),
            None => self.record(at, set, answer),
        }
    }

    /// Runs a set of values for the search; none where the scenario does not take them.
    fn record(
        &self,
        at: f64,
        set: Overrides,
        answer: &mut Answer,
    ) -> Result<Option<Estimate>, RunError> {
        if !self.allowance.permits_variant() {
            return Ok(None);
        }
        let words = in_words(&set);
        let mut result = self.run(at, set.clone(), Precision::Rough)?;
        // Whole numbers are not confirmed later, so a rough forecast must not pass one over.
        let is_open = |trial: &Trial| {
            TargetStatus::at_most(&trial.judged(self.allowed), self.allowed)
                == TargetStatus::Undecided
        };
        let is_count = set.iter().all(|(_, value)| value.parse::<u64>().is_ok());
        if is_count && !self.scenario.ranges().is_empty() && result.as_ref().is_ok_and(is_open) {
            result = self.run(at, set, Precision::Full)?;
        }
        match result {
            Ok(trial) => {
                let down = trial.judged(self.allowed);
                answer.trials.push(trial);
                Ok(Some(down))
            }
            Err(rejected) if rejected.kind == Rejection::Ambiguous => {
                let error = Diagnostic::error("solve-for-cannot-try").value("values", words);
                answer.refusal = Some(rejected.quoted_in(error));
                Err(RunError::Effort(rejected.reason))
            }
            Err(rejected) => {
                let note = Diagnostic::note("solve-for-value-impossible").value("values", words);
                answer.notes.push(rejected.quoted_in(note));
                Ok(None)
            }
        }
    }

    /// The result of a set of values, or why the scenario does not take them.
    fn run(
        &self,
        at: f64,
        set: Overrides,
        precision: Precision,
    ) -> Result<Result<Trial, Rejected>, RunError> {
        if self.progress.stop().load(Ordering::Relaxed) {
            return Err(RunError::Interrupted);
        }
        let scenario = match modification::built(&self.design.with(&set)) {
            Ok(scenario) => scenario,
            Err(rejected) => return Ok(Err(rejected)),
        };
        self.progress.about(&in_words(&set));
        let (service, run) = (self.service, self.evaluate(&scenario, precision)?);
        self.allowance.charge(run.work());
        let Some(outcome) = run.service(service) else {
            let reason = format!("it has no service `{service}`");
            return Ok(Err(Rejected::new(Rejection::Invalid, reason)));
        };
        // Wrapped, because a result does not list the diagnostics of a design among its notes.
        let placed = |note| Diagnostic::note("solve-for-placement").value("placement", note);
        let refused = |why| Diagnostic::warning("solve-for-value-refused").value("reason", why);
        let placement = modification::placement(self.scenario, &scenario);
        let mut diagnostics: Vec<Diagnostic> = placement.into_iter().map(placed).collect();
        diagnostics
            .extend(quorate_core::scenario::refused::newly(self.scenario, &scenario).map(refused));
        let (files, stop) = (self.design.files, self.progress.stop());
        diagnostics.extend(safety::data_risks(&scenario).iter().map(DataRisk::warning));
        let mut recovery = 0.0;
        if scenario.has_recovery_targets() && set.iter().any(|(path, _)| path.starts_with("data."))
        {
            recovery = disaster::of(&scenario, files, run.seed, stop)
                .iter()
                .map(DisasterRecovery::share_of_targets)
                .fold(0.0, f64::max);
            diagnostics.push(Diagnostic::warning("solve-for-recovery-targets"));
        } else {
            diagnostics.extend(recovery::missed_targets(&disaster::with_targets(
                &scenario, files, run.seed, stop,
            )));
        }
        Ok(Ok(Trial {
            at,
            set,
            recovery,
            unavailability: outcome.judged_share(false),
            failed_share: outcome.load.as_ref().map(|_| outcome.judged_share(true)),
            missed: Missed::of(outcome),
            remarks: diagnostics,
            precision,
        }))
    }

    /// A full evaluation is the record, unless that leaves a target for requests open.
    fn evaluate(&self, scenario: &Scenario, precision: Precision) -> Result<RunOutcome, RunError> {
        let Query {
            service,
            files,
            allowed,
            progress,
            ..
        } = *self;
        let evaluator = self.evaluator.of_variant(Design::new(scenario, files));
        let by_requests = objective::has_demand(scenario, service);
        let read = objective::read_by_target(scenario, service);
        let stopping = if self.may_extend {
            Stopping::Late
        } else {
            Stopping::Fixed
        };
        let variants = Variants {
            service,
            files,
            config: self.config,
            stopping,
            allowed,
            judged: objective::joint_unavailability,
            progress,
        };
        if precision == Precision::Full {
            let record =
                evaluator.availability_of(&read, Design::new(scenario, files), progress)?;
            let is_open = record.service(service).is_some_and(|outcome| {
                TargetStatus::at_most(&objective::joint_unavailability(outcome, allowed), allowed)
                    == TargetStatus::Undecided
            });
            if is_open && by_requests && self.may_extend && !evaluator.has_ranges() {
                return variants.extended(&objective::with_demands_only(scenario));
            }
            Ok(record)
        } else if evaluator.has_ranges() {
            let mut part = scenario.clone();
            part.counts_data_loss = false;
            part.services
                .retain(|spec| spec.name == service || spec.demand.is_some());
            let rough = evaluator.sized(evaluator.config().replications.div_ceil(HALVING));
            rough.availability(Design::new(&part, files), progress)
        } else if by_requests {
            Ok(variants
                .requests(&objective::with_demands_only(scenario), None)?
                .run)
        } else {
            Ok(variants.downtime(&read.of(scenario, files), None)?.run)
        }
    }

    /// Repeats a search over whole numbers, with the record in place of the rough estimate of its last
    /// answer, until that answer stands.
    fn confirmed_search(
        &self,
        answer: &mut Answer,
        search: &mut dyn FnMut(&mut Answer) -> Result<Option<Overrides>, RunError>,
    ) -> Result<Option<Trial>, RunError> {
        let notes = answer.notes.len();
        loop {
            answer.notes.truncate(notes);
            let chosen = search(answer)?;
            let Some(trial) = answer
                .trials
                .iter_mut()
                .find(|trial| Some(&trial.set) == chosen.as_ref())
            else {
                return Ok(None);
            };
            if trial.precision == Precision::Full {
                return Ok(Some(trial.clone()));
            }
            let Ok(full) = self.run(trial.at, trial.set.clone(), Precision::Full)? else {
                return Ok(None);
            };
            *trial = full;
        }
    }
}

fn present_values(settings: &[Setting]) -> Overrides {
    let value = |setting: &Setting| (setting.path.clone(), setting.value.clone());
    settings.iter().map(value).collect()
}

fn in_words(set: &Overrides) -> String {
    assignments(set).join(", ")
}
