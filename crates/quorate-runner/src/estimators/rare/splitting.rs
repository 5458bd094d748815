//! Importance splitting (RESTART): a run is cloned whenever it comes closer to an outage, and its
//! weight is divided among the clones.
//!
//! A *cut set* is a set of failures that together stop a service. The importance function is the
//! *distance*, the number of failures that the nearest minimal cut set still lacks. The [`Levels`] say
//! how many clones each distance gets. Services with the same cut sets share one *pass*, which has
//! three steps:
//!
//! 1. A pilot run tunes the levels.
//! 2. If there is a budget, a few trial replications show whether the pass fits into it.
//! 3. Replications run until their number or the requested precision is reached.
//!
//! A *tally* is a count that the scenario asks for, such as the number of nodes down. The model
//! consists of *automata* (state machines), and `W` is the number of words in a set of its nodes.
//!
//! Reference: Villén-Altamirano and Villén-Altamirano, RESTART: a method for accelerating rare
//! event simulations, 1991.

use super::sums::{self, IntervalRule, SplittingSum};
use super::{empty_outcome, roles};
use crate::estimators::cause_names::Names;
use crate::estimators::simulation::{max_rows, target};
use crate::estimators::tally_sum::{self, TallySum};
use crate::execution::batch::{self, Batch, Results};
use crate::execution::pool::Pool;
use crate::execution::{ProgressObserver, RunConfig, RunError, parallel};
use crate::record::{ReplicationRow, RunOutcome, worst_relative_error};
use quorate_core::automaton::Nanos;
use quorate_core::diagnostic::Diagnostic;
use quorate_core::scenario::{Files, Scenario};
use quorate_engine::engine::SimulationError;
use quorate_engine::engine::branch::{CutLimits, Cuts, Distance, cuts, searcher};
use quorate_engine::engine::causes::Sources;
use quorate_engine::engine::rare::{Levels, Splitter, Totals, TreeError};
use quorate_engine::engine::solve::stop::check_cancelled;
use quorate_engine::estimate::Concentration;
use quorate_model::model::measure::Condition;
use quorate_model::model::{Model, build};
use std::sync::Arc;
use std::sync::atomic::Ordering;

/// Consecutive replications that one thread simulates. Few, because clones make their cost uneven.
const CHUNK: u64 = 4;
/// Sample size at the first check of the stopping rule. Student's 95% quantile is then within 5% of the
/// normal one.
const FIRST_CHECK: u64 = 32;
/// No concentration warning is given if the effective sample size is this fraction of the
/// replications. Their coefficient of variation is then at most 1.
const MIN_EFFECTIVE_SHARE: f64 = 0.5;
/// Limit on the events of one replication with all its clones.
const MAX_TREE_EVENTS: u64 = 200_000_000;

/// Replications whose cost tells whether a pass fits its budget. They are no part of the estimate.
const TRIALS: std::ops::Range<u64> = 1 << 48..(1 << 48) + 4;

/// Untuned levels can clone without end, so a replication of the pilot gets a budget divided by this.
const PILOT_DIVISOR: u64 = 8;

/// Each thread gets this many chunks between two progress reports, which evens out their costs.
const CHUNKS_PER_THREAD: u64 = 4;
/// The next check comes at this multiple of the predicted sample size, so that it is likely to pass.
const SIZE_MARGIN: f64 = 1.1;
/// The bit set of all automata.
const WHOLE_MODEL: u128 = u128::MAX;

/// Where a pass lies in the progress of the whole run, in replications.
#[derive(Clone, Copy)]
struct PassProgress {
    before: u64,
    total: u64,
}

/// Services that share their levels.
struct LevelGroup {
    services: Vec<usize>,
    /// The bit set of the automata that they need.
    needed: u128,
    cuts: Cuts,
}

/// The results of one pass.
struct Pass {
    /// The index and the sums of each of its services.
    services: Vec<(usize, SplittingSum)>,
    tallies: Vec<TallySum>,
    /// For each replication and service: seconds down, seconds failed, outages.
    rows: Vec<Vec<(f64, f64, f64)>>,
    /// The events of each replication, with its clones.
    events: Vec<u64>,
    /// Describes the levels.
    note: Diagnostic,
    interrupted: bool,
}

struct Runner<'a, const W: usize> {
    scenario: &'a Scenario,
    files: &'a dyn Files,
    config: &'a RunConfig,
    observer: &'a dyn ProgressObserver,
    whole: Model<W>,
    /// The sources of external events, by which root causes are traced.
    sources: Arc<Sources<W>>,
}

/// Runs all passes, unless they would take more events than a `budget`.
pub fn run<const W: usize>(
    scenario: &Scenario,
    files: &dyn Files,
    config: &RunConfig,
    budget: Option<u64>,
    observer: &dyn ProgressObserver,
) -> Result<RunOutcome, RunError> {
    let runner = Runner::<W>::new(scenario, files, config, observer)?;
    // The most replications of a pass.
    let target = target(config, scenario.services.len(), max_rows(scenario))?;
    let mut passes = Vec::new();
    let groups = runner.groups()?;
    let count = groups.len() as u64;
    for (index, group) in groups.into_iter().enumerate() {
        let progress = PassProgress {
            before: index as u64 * target,
            total: count * target,
        };
        let events_each = budget.map(|events| events / (count * target));
        // Tallies belong to no service, and every pass would estimate them alike. So only the first
        // does.
        let with_tallies = index == 0;
        let pass = runner.pass(&group, with_tallies, target, events_each, progress)?;
        let interrupted = pass.interrupted;
        if interrupted && pass.rows.is_empty() {
            return Err(RunError::Interrupted);
        }
        passes.push(pass);
        if interrupted {
            break;
        }
    }
    if passes.len() as u64 != count {
        // Some services would have no answer at all.
        return Err(RunError::Interrupted);
    }
    Ok(runner.outcome(&passes))
}

impl<'a, const W: usize> Runner<'a, W> {
    fn new(
        scenario: &'a Scenario,
        files: &'a dyn Files,
        config: &'a RunConfig,
        observer: &'a dyn ProgressObserver,
    ) -> Result<Self, RunError> {
        let whole: Model<W> = build::model(scenario, files)?;
        Ok(Runner {
            scenario,
            files,
            config,
            observer,
            sources: Arc::new(Sources::new(&whole, scenario)),
            whole,
        })
    }

    /// The levels of a group before a pilot run has tuned them.
    fn untuned(&self, group: &LevelGroup, model: &Model<W>) -> Levels {
        let registry = model.registry();
        // The search found the cut sets with each role, such as the primary, on its first node. A
        // failover moves the role, so the same sets are added for the other nodes.
        let cuts = roles::for_every_placement(&group.cuts.cuts, self.scenario, model);
        // A failure is identified by its timer, so the distance keeps a table of all timers.
        let distance = Distance::new(&cuts, registry.timer_count());
        let service_mask = group.services.iter().fold(0, |all, at| all | 1 << at);
        Levels::new(registry, distance, service_mask)
    }

    /// Groups the services that need the same automata and have the same cut sets.
    fn groups(&self) -> Result<Vec<LevelGroup>, RunError> {
        let mut groups: Vec<LevelGroup> = Vec::new();
        for service in 0..self.whole.services().len() {
            let needed = self.needed(service);
            let cuts = self.cuts(service, CutLimits::default())?;
            let same =
                |group: &&mut LevelGroup| group.needed == needed && group.cuts.cuts == cuts.cuts;
            match groups.iter_mut().find(same) {
                Some(group) => group.services.push(service),
                None => groups.push(LevelGroup {
                    services: vec![service],
                    needed,
                    cuts,
                }),
            }
        }
        Ok(groups)
    }

    /// The automata to simulate for a service. Fewer are faster, but tallies and the figures of
    /// maintenance (`rounds`) can come from automata that the service does not need. With those, all
    /// are kept.
    fn needed(&self, service: usize) -> u128 {
        if self.whole.tallies().is_empty() && self.whole.rounds().is_empty() {
            self.whole.needed_by(service)
        } else {
            WHOLE_MODEL
        }
    }

    fn model(&self, needed: u128) -> Result<Model<W>, RunError> {
        let model = build::model(self.scenario, self.files)?;
        Ok(if needed == WHOLE_MODEL {
            model
        } else {
            model.restricted_to(needed)
        })
    }

    /// Searches the minimal cut sets of a service. Read-only counts as down.
    fn cuts(&self, service: usize, limits: CutLimits) -> Result<Cuts, RunError> {
        let model = self.model(self.whole.needed_by(service))?;
        let mut generator = searcher(&model);
        let target = &model.services()[service];
        let down = |state: &_| target.read(state).condition >= Condition::ReadOnly;
        let stop = self.observer.stop();
        let result = cuts(&mut generator, &down, limits, stop);
        // The search may have ended before it knew them all.
        check_cancelled(stop)?;
        result.map_err(|overflow| RunError::Rare(overflow.to_string()))
    }

    /// Runs the steps of the header, with at most `target` replications. `events_each` is the budget of
    /// one replication, if there is one.
    fn pass(
        &self,
        group: &LevelGroup,
        with_tallies: bool,
        target: u64,
        events_each: Option<u64>,
        progress: PassProgress,
    ) -> Result<Pass, RunError> {
        let model = self.model(group.needed)?;
        let levels = self.untuned(group, &model);
        // Without any cut set there is nothing to tune, and the pass is a plain simulation.
        let levels = if levels.knows_anything() {
            let max_events = events_each.map_or(u64::MAX, |events| events * target / PILOT_DIVISOR);
            splitter(&model, levels, &self.config.limited_to(max_events))
                .cancellable(self.observer.stop())
                .tune()
                .map_err(|error| failed("the pilot run", error))?
        } else {
            levels
        };
        if let Some(events_each) = events_each {
            self.check_cost(&model, &levels, events_each)?;
        }
        let mut pass = self.empty_pass(group, &model, with_tallies, &levels);
        let mut check_at = match self.config.relative_error {
            Some(_) => FIRST_CHECK.max(self.config.replications).min(target),
            None => target,
        };
        loop {
            self.simulate_until(&model, &levels, check_at, progress, &mut pass)?;
            let done = pass.rows.len() as u64;
            let worst = self.worst_relative_error(&pass);
            let wanted = self.config.relative_error.unwrap_or(f64::INFINITY);
            if pass.interrupted || done >= target || worst <= wanted {
                return Ok(pass);
            }
            check_at = next_check(done, worst / wanted).min(target);
        }
    }

    /// Fails if a replication with all its clones takes more events than this, on average.
    fn check_cost(
        &self,
        model: &Model<W>,
        levels: &Levels,
        events_each: u64,
    ) -> Result<(), RunError> {
        let allowed = events_each * (TRIALS.end - TRIALS.start);
        let config = RunConfig {
            max_events: allowed,
            ..*self.config
        };
        let mut splitter =
            splitter(model, levels.clone(), &config).cancellable(self.observer.stop());
        let trials =
            TRIALS.map(|replication| splitter.replicate(replication).map(|totals| totals.events));
        match trials.sum::<Result<u64, _>>() {
            Ok(events) if events <= allowed => Ok(()),
            Ok(_) => Err(failed("the trial", TreeError::TooLarge { events: allowed })),
            Err(error) => Err(failed("the trial", error)),
        }
    }

    fn empty_pass(
        &self,
        group: &LevelGroup,
        model: &Model<W>,
        with_tallies: bool,
        levels: &Levels,
    ) -> Pass {
        let causes = |service: &usize| model.services()[*service].blame.causes().len();
        let tallies = model.tallies().iter().zip(&self.scenario.tallies);
        Pass {
            services: group
                .services
                .iter()
                .map(|service| (*service, SplittingSum::new(causes(service))))
                .collect(),
            tallies: tallies
                .filter(|_| with_tallies)
                .map(|(tally, spec)| TallySum::new(tally.limit, spec))
                .collect(),
            rows: Vec::new(),
            events: Vec::new(),
            note: self.describe(group, levels),
            interrupted: false,
        }
    }

    /// The note that tells the user how the runs of a group were cloned, or why they were not.
    fn describe(&self, group: &LevelGroup, levels: &Levels) -> Diagnostic {
        let names = group
            .services
            .iter()
            .map(|service| &self.scenario.services[*service].name);
        if !levels.knows_anything() {
            let note = Diagnostic::note("splitting-not-applicable").services(names);
            return note.value("down_at_start", group.cuts.down_at_start);
        }
        let weight = |(distance, factor)| {
            let weight = Diagnostic::note("splitting-weight").value("distance", distance);
            weight.value("factor", factor)
        };
        let weights: Vec<Diagnostic> = levels.describe().into_iter().map(weight).collect();
        let note = if weights.is_empty() {
            Diagnostic::note("splitting-without-clones")
        } else {
            Diagnostic::note("splitting-levels").value("weights", weights)
        };
        note.services(names)
            .value("cuts", group.cuts.cuts.len())
            .value("shortest", group.cuts.cuts.first().map_or(0, Vec::len))
    }

    /// Simulates replications in parallel until the pass has `until` of them. They are added in their
    /// order, so that the result does not depend on the threads.
    fn simulate_until(
        &self,
        model: &Model<W>,
        levels: &Levels,
        until: u64,
        progress: PassProgress,
        pass: &mut Pass,
    ) -> Result<(), RunError> {
        let length = CHUNK * CHUNKS_PER_THREAD * parallel::current_num_threads() as u64;
        let (stop, config) = (self.observer.stop(), self.config);
        let batch = Batch::new(self.observer);
        let (sources, traces) = (&self.sources, self.scenario.traces_causes);
        let pool = Pool::new(|| {
            let splitter = splitter(model, levels.clone(), config).cancellable(stop);
            if traces {
                splitter.tracing(sources.clone())
            } else {
                splitter
            }
        });
        while (pass.rows.len() as u64) < until {
            let from = pass.rows.len() as u64;
            let to = (from + length).min(until);
            let chunks: Vec<u64> = (from..to).step_by(CHUNK as usize).collect();
            let results: Vec<Results<Totals>> = parallel::map(&chunks, |&first| {
                pool.with(|splitter| {
                    batch.simulate(first..to.min(first + CHUNK), |replication| {
                        let totals = splitter.replicate(replication);
                        totals.map_err(|error| failed(&format!("replication {replication}"), error))
                    })
                })
            });
            batch::in_order(results, from, |totals| {
                pass.add(&totals, self.config.horizon);
            })?;
            self.observer
                .progress(progress.before + pass.rows.len() as u64, progress.total);
            if stop.load(Ordering::Relaxed) {
                pass.interrupted = true;
                return Ok(());
            }
        }
        Ok(())
    }

    /// How intervals are computed. If no replication had an outage, the upper bound has to assume a
    /// length for one. It takes the slowest repair, up to the horizon.
    fn interval_rule(&self) -> IntervalRule {
        let horizon_s = self.config.horizon.seconds();
        IntervalRule {
            config: *self.config,
            unobserved_outage_s: self.whole.slowest_repair().seconds().min(horizon_s),
        }
    }

    /// The largest relative half width among the unavailabilities and the tallies' shares of time, for
    /// the stopping rule.
    fn worst_relative_error(&self, pass: &Pass) -> f64 {
        let rule = self.interval_rule();
        let services = pass.services.iter();
        let shares = pass
            .tallies
            .iter()
            .flat_map(|tally| tally.shares(&rule.config, rule.unobserved_outage_s));
        worst_relative_error(
            services.map(|(_, sum)| sum.unavailability(&rule)),
            shares.map(|level| level.share),
        )
    }

    /// Combines the passes into one result. Its rows end with the shortest pass, because each row needs
    /// all services.
    fn outcome(&self, passes: &[Pass]) -> RunOutcome {
        let rule = self.interval_rule();
        let (mut services, mut diagnostics) = (Vec::new(), Vec::new());
        let maintained = !self.whole.rounds().is_empty();
        let names = Names::new(&self.whole, self.scenario, &self.sources);
        let mut columns = Vec::new();
        for (index, spec) in self.scenario.services.iter().enumerate() {
            let (pass, at) = passes
                .iter()
                .find_map(|pass| {
                    Some((pass, pass.services.iter().position(|(at, _)| *at == index)?))
                })
                .expect("every service has a pass");
            let causes = self.whole.services()[index].blame.causes();
            let (_, sum) = &pass.services[at];
            let service = sum.outcome(spec, causes, &names, maintained, &rule);
            services.push((spec.name.clone(), service));
            let totals: Vec<f64> = pass
                .rows
                .iter()
                .map(|row| row[at])
                .map(|(down_s, _, _)| down_s)
                .collect();
            diagnostics.extend(concentration(&totals).map(|warning| warning.service(&spec.name)));
            columns.push((pass, at));
        }
        let replications = passes.iter().map(|pass| pass.rows.len()).min().unwrap_or(0);
        let per_replication = (0..replications)
            .map(|run| ReplicationRow {
                services: columns
                    .iter()
                    .map(|(pass, at)| pass.rows[run][*at])
                    .collect(),
                events: passes.iter().map(|pass| pass.events[run]).sum(),
            })
            .collect();
        diagnostics.extend(passes.iter().map(|pass| pass.note.clone()));
        let all: usize = passes.iter().map(|pass| pass.rows.len()).sum();
        let interrupted = passes.iter().any(|pass| pass.interrupted);
        let outcome = RunOutcome {
            method: Some("splitting".to_owned()),
            replications: replications as u64,
            simulated_years: self.config.horizon.years() * all as f64,
            events: passes.iter().flat_map(|pass| &pass.events).sum(),
            interrupted,
            services,
            per_replication,
            tallies: tally_sum::levels(&passes[0].tallies, &rule.config, rule.unobserved_outage_s),
            tally_means: tally_sum::means(&passes[0].tallies, &rule.config),
            ..empty_outcome(self.scenario, self.config)
        };
        let stopped = || Diagnostic::warning("run-interrupted").value("replications", replications);
        outcome
            .with_diagnostics(diagnostics)
            .with_first_diagnostics(interrupted.then(stopped))
    }
}

impl Pass {
    fn add(&mut self, totals: &Totals, horizon: Nanos) {
        let row = self.services.iter_mut().map(|(service, sum)| {
            sum.add(&totals.services[*service]);
            sums::row(totals, *service)
        });
        self.rows.push(row.collect());
        for (tally, seconds) in self.tallies.iter_mut().zip(&totals.tallies) {
            tally.add(seconds, horizon.seconds());
        }
        self.events.push(totals.events);
    }
}

fn splitter<'m, const W: usize>(
    model: &'m Model<W>,
    levels: Levels,
    config: &RunConfig,
) -> Splitter<'m, W> {
    Splitter::new(
        model,
        levels,
        config.seed,
        (config.warm_up, config.horizon),
        config.max_events.min(MAX_TREE_EVENTS),
    )
}

/// A warning if the mean rests on few replications. Each one sums over many clones, so a small
/// sample with similar totals needs none.
fn concentration(totals: &[f64]) -> Option<Diagnostic> {
    let concentration = Concentration::of(totals);
    let is_even = concentration.effective_events >= MIN_EFFECTIVE_SHARE * totals.len() as f64;
    concentration.diagnostic().filter(|_| !is_even)
}

/// The sample size at the next check, given that the error after `done` replications is `too_large`
/// times the target.
fn next_check(done: u64, too_large: f64) -> u64 {
    // The error falls with the square root of the sample size. It is itself noisy, and infinite without
    // any outage, so the sample grows by at least a quarter and at most fourfold.
    let needed = (done as f64 * too_large * too_large * SIZE_MARGIN).min(1e18);
    (needed as u64)
        .clamp(done + done / 4 + 1, done * 4)
        .next_multiple_of(CHUNK)
}

/// The error of the run, given that its step `what` has failed. A cancellation is no failure.
fn failed(what: &str, error: TreeError) -> RunError {
    match error {
        TreeError::Play(SimulationError::Stopped) => RunError::Interrupted,
        error => RunError::Rare(format!("{what}: {error}")),
    }
}
