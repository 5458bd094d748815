//! A pass or fail check of a design for continuous integration: against targets, and against a
//! baseline.
//!
//! It is a group-sequential test. The sample size doubles between interim analyses, and the error
//! probability is divided among all analyses and checks (Bonferroni), so it holds wherever the test
//! stops. See docs/contributing/algorithms.md#gate.
//!
//! Reference: Jennison and Turnbull, *Group Sequential Methods with Applications to Clinical
//! Trials*, 2000, chapter 9 (repeated confidence intervals).

mod checks;
mod designs;
mod incidents;
mod records;
pub mod result;
mod rule;
mod sample;

use crate::analysis::assumptions::{Assumed, Basis};
use crate::analysis::load::year::YearLoad;
use designs::Designs;
use incidents::IncidentSample;
use quorate_core::diagnostic::{Diagnosed, Diagnostic};
use quorate_engine::estimate::Estimate;
use quorate_runner::design::Design;
use quorate_runner::estimators::cases::CaseIncidents;
use quorate_runner::estimators::simulation::target;
use quorate_runner::evaluation::{Evaluator, HALVING};
use quorate_runner::execution::{ProgressObserver, RunConfig, RunError};
use quorate_runner::experiments::disaster;
use quorate_runner::experiments::error::AnalysisError;
use quorate_runner::record::SCHEMA;
use records::Records;
use result::{GateCheck, GateCheckKind, GateMethod, GateReport, GateTolerance, GateVerdict};
use rule::{Rule, Series, UnobservedOutage};
use sample::{EVENTS_PER_CASE, RUNS_PER_CASE, Sample};

/// The maximum number of runs of each design.
pub const MAX_RUNS: u64 = 4_000_000;
/// The limit on runs times checks, because all their values are kept in memory.
/// That is 200 MB for each design.
const MAX_VALUES: u64 = 25_000_000;
/// The Sobol sequence of plausible cases has this many points.
const MAX_CASES: u64 = 1 << 16;
/// No analysis has fewer plausible cases, unless the caller has limited the runs.
const MIN_CASES: u64 = 32;
/// Plausible cases at each analysis, where every case is solved exactly.
/// The last two are taken only if the budget allows.
const SOLVED_CASES: [usize; 5] = [64, 256, 1024, 4096, 16_384];
/// If a larger share of the plausible cases is invalid, the others say too little.
const MAX_INVALID: f64 = 0.1;
/// Outages are rare if the sample has less downtime than this many repairs take.
/// With 100 outages, plain simulation still has a standard error of about 10%.
const RARE: f64 = 100.0;

/// What a gate checks, and what it may spend.
pub struct Query<'a> {
    /// Replaces the availability targets of the scenario.
    pub target: Option<f64>,
    pub tolerance: GateTolerance,
    /// With ranges: the share of plausible cases that must meet each target.
    pub probability: Option<f64>,
    /// Empty for all.
    pub services: &'a [String],
    pub max_runs: u64,
    pub max_events: Option<u64>,
    /// The largest chain that is solved. With none, only plain simulation is used.
    pub states: Option<usize>,
}

/// Checks a design. The evaluator's replications are the sample size of the first analysis.
pub fn run(
    design: Design<'_>,
    baseline: Option<Design<'_>>,
    query: &Query<'_>,
    evaluator: &Evaluator,
    progress: &dyn ProgressObserver,
) -> Result<GateReport, AnalysisError> {
    let config = evaluator.config();
    target(config, 1, u64::MAX)?;
    let (scenario, before) = (
        design.scenario,
        baseline.map(|Design { scenario, .. }| scenario),
    );
    let (checks, mut diagnostics) = checks::list(scenario, before, query)?;
    let designs = Designs::new(
        [design].into_iter().chain(baseline).collect(),
        evaluator.clone(),
    )?;
    let over_ranges = designs.evaluator.has_ranges();
    diagnostics.extend(checks::latency_cautions(scenario, &checks));
    let has_target = checks
        .iter()
        .any(|check| check.kind == GateCheckKind::Target);
    let probability = query.probability.filter(|_| over_ranges && has_target);
    if query.probability != probability {
        diagnostics.push(Diagnostic::warning("gate-probability-unused"));
    }
    let sizes = sample_sizes(config.replications, query, checks.len().max(1), over_ranges);
    let confidence = single_confidence(config.confidence, &checks, query, sizes.len());
    let mut search = Search {
        records: Records {
            designs: &designs,
            config: RunConfig {
                confidence,
                ..*config
            },
            observer: progress,
            cache: Default::default(),
            events: 0,
        },
        rule: Rule {
            tolerance: query.tolerance,
            confidence,
        },
        query,
        probability,
        sizes: &sizes,
        checks,
        runs: 0,
        diagnostics,
    };
    let year = YearLoad::of(scenario, design.files, config.seed, progress.stop());
    let interrupted = match search.decide() {
        Err(AnalysisError::Run(RunError::Interrupted)) => true,
        other => other.map(|()| false)?,
    };
    if let Some(year) = year {
        let (all, confidence) = (&mut search.checks, config.confidence);
        let outgrown = checks::add_planning_year(all, scenario, year, query, confidence);
        search.diagnostics.splice(0..0, outgrown);
    }
    search.add_recovery(design, baseline, config);
    let verdicts = search.checks.iter().map(|check| check.verdict);
    let labels = before.into_iter().chain([scenario]);
    let mut report = GateReport {
        schema: SCHEMA,
        version: env!("CARGO_PKG_VERSION"),
        scenario: scenario.name.clone(),
        baseline: before.map(|design| design.name.clone()),
        verdict: verdicts.min().unwrap_or(GateVerdict::Undecided),
        checks: search.checks,
        tolerance: before.map(|_| query.tolerance),
        over_ranges,
        required_probability: probability,
        confidence: config.confidence,
        seed: config.seed,
        horizon_years: config.horizon.years(),
        replications: search.runs,
        max_replications: sizes.last().copied().unwrap_or_default(),
        events: search.records.events,
        max_events: query.max_events,
        interrupted,
        notes: Vec::new(),
        warnings: Vec::new(),
        diagnostics: Vec::new(),
        settings: serde_json::Map::new(),
        assumed: Assumed::of(scenario, Basis::Forecast),
        labels: labels.flat_map(|design| design.labels.clone()).collect(),
    };
    report.diagnose(search.diagnostics);
    Ok(report)
}

/// The number of runs at each analysis.
fn sample_sizes(first: u64, query: &Query<'_>, checks: usize, over_ranges: bool) -> Vec<u64> {
    let (mut first, mut max) = (first, query.max_runs.min(MAX_VALUES / checks as u64));
    if over_ranges {
        let whole = |runs: u64| runs.div_ceil(RUNS_PER_CASE).min(MAX_CASES) * RUNS_PER_CASE;
        (first, max) = (whole(first.max(MIN_CASES * RUNS_PER_CASE)), whole(max));
    }
    let next = |runs: &u64| (*runs < max).then(|| max.min(2 * runs));
    std::iter::successors(Some(first.min(max)), next).collect()
}

/// The confidence level of each interval, such that all hold together at `overall`.
fn single_confidence(
    overall: f64,
    checks: &[GateCheck],
    query: &Query<'_>,
    analyses: usize,
) -> f64 {
    let tests = |check| rule::tests(check, &query.tolerance);
    // The other engines have analyses of their own.
    let others = query.states.map_or(0, |_| analyses.max(SOLVED_CASES.len()));
    let intervals = checks.iter().map(tests).sum::<usize>() * (analyses + others);
    (1.0 - (1.0 - overall) / intervals.max(1) as f64).min(1.0 - 1e-12)
}

/// The state of a gate while it runs.
struct Search<'a> {
    records: Records<'a>,
    rule: Rule,
    query: &'a Query<'a>,
    probability: Option<f64>,
    sizes: &'a [u64],
    checks: Vec<GateCheck>,
    runs: u64,
    diagnostics: Vec<Diagnostic>,
}

/// For each design, the latest estimate of an engine other than plain simulation.
type Estimates = [Option<(Estimate, GateMethod)>; 2];

/// A check that needs simulation.
struct PendingCheck {
    index: usize,
    estimates: Estimates,
}

impl<'a> Search<'a> {
    fn decide(&mut self) -> Result<(), AnalysisError> {
        let mut open = Vec::new();
        for index in 0..self.checks.len() {
            let mut check = self.checks[index].clone();
            let estimates = self.without_sampling(&mut check)?;
            self.checks[index] = check;
            open.extend(estimates.map(|estimates| PendingCheck { index, estimates }));
        }
        if open.is_empty() {
            return Ok(());
        }
        let checks = open
            .iter()
            .map(|pending| self.checks[pending.index].clone());
        let mut sample = Sample::new(self.records.designs, checks.collect(), &self.records.config)?;
        let (before, mut incidents) = (self.records.events, None);
        for (analysis, size) in self.sizes.iter().enumerate() {
            self.records.observer.about(&format!("{size} runs"));
            let spent = sample.events;
            sample.extend(*size, self.records.observer)?;
            self.records.events += sample.events - spent;
            self.runs = *size;
            self.note_invalid_cases(&sample)?;
            for (position, pending) in open.iter_mut().enumerate() {
                if self.checks[pending.index].verdict == GateVerdict::Undecided {
                    self.analyse(pending, &sample.series(position), analysis)?;
                }
            }
            self.consult_incidents(&open, &mut incidents)?;
            let is_open = |pending: &PendingCheck| {
                self.checks[pending.index].verdict == GateVerdict::Undecided
            };
            // The next analysis costs as much as all before it.
            if self.has_failed()
                || !open.iter().any(is_open)
                || !self.affords(self.records.events - before)
            {
                break;
            }
        }
        Ok(())
    }

    /// Adds the checks of RPO and RTO, and warns of data that the baseline protects better.
    fn add_recovery(
        &mut self,
        design: Design<'_>,
        baseline: Option<Design<'_>>,
        config: &RunConfig,
    ) {
        let (scenario, stop) = (design.scenario, self.records.observer.stop());
        let recover = |Design { scenario, files }: Design<'_>| {
            disaster::of(scenario, files, config.seed, stop)
        };
        let is_judged = baseline.is_some() || scenario.has_recovery_targets();
        let now = is_judged.then_some(design).map(recover).unwrap_or_default();
        let earlier = baseline.map(recover).unwrap_or_default();
        for recovery in &now {
            self.checks
                .extend(checks::of_recovery(recovery, config.confidence));
        }
        self.diagnostics
            .extend(checks::less_protected(&now, &earlier));
        // They come first, because they say why a check has failed.
        self.diagnostics
            .splice(0..0, disaster::cautions(scenario, &now));
        self.diagnostics.extend(disaster::scope_warning(scenario));
    }

    fn has_failed(&self) -> bool {
        self.checks
            .iter()
            .any(|check| check.verdict == GateVerdict::Fail)
    }

    fn affords(&self, events: u64) -> bool {
        self.query
            .max_events
            .is_none_or(|max| self.records.events + events <= max)
    }

    fn required_probability(&self, check: &GateCheck) -> Option<f64> {
        self.probability
            .filter(|_| check.kind == GateCheckKind::Target)
    }

    /// Tries everything but paired simulation. If that is still needed, returns what is known.
    fn without_sampling(&mut self, check: &mut GateCheck) -> Result<Option<Estimates>, RunError> {
        let designs = self.records.designs;
        if check.kind == GateCheckKind::Presence {
            return Ok(None);
        }
        if check.kind == GateCheckKind::Regression && designs.are_identical(check) {
            (check.verdict, check.method) = (GateVerdict::Pass, Some(GateMethod::Identical));
            check.change = Some(Estimate::exact(0.0, self.rule.confidence));
            return Ok(None);
        }
        let mut estimates = [None; 2];
        if let Some(required) = self.required_probability(check) {
            return Ok((!self.by_forecast(check, Some(required))?).then_some(estimates));
        }
        let Some(states) = self.query.states else {
            return Ok(Some(estimates));
        };
        if designs.evaluator.has_ranges() {
            // Unweighted cases miss the tails of the ranges, which can hold most of the mean.
            let is_judged = match check.kind {
                GateCheckKind::Target => self.by_forecast(check, None)?,
                _ => self.fails_by_forecasts(check)?,
            };
            return Ok((!is_judged && !self.by_solved_cases(check)?).then_some(estimates));
        }
        for (side, slot) in estimates.iter_mut().enumerate().take(check.sides()) {
            let solved = self.records.solve(side, None, check, states)?;
            *slot = solved.map(|share| (share, GateMethod::Solve));
        }
        let solved = Vec::from_iter(estimates.iter().flatten().map(|(share, _)| *share));
        if solved.len() == check.sides() {
            self.rule.by_estimates(check, &solved, GateMethod::Solve);
        } else if check.kind == GateCheckKind::Target {
            estimates[0] = self.expected(0, check, self.sizes[0])?;
            if let Some((share, method)) = estimates[0] {
                self.rule.by_estimates(check, &[share], method);
            }
        }
        Ok((check.verdict == GateVerdict::Undecided).then_some(estimates))
    }

    /// Judges a target by the mean of a forecast, or by the `required` share of its cases.
    /// False if there is no forecast.
    fn by_forecast(
        &mut self,
        check: &mut GateCheck,
        required: Option<f64>,
    ) -> Result<bool, RunError> {
        let max = self.query.max_runs;
        let first = self.records.config.replications.min(max);
        let sizes = std::iter::successors(Some(first), |size| {
            Some(HALVING * size).filter(|next| *next <= max)
        });
        for size in sizes.take(self.sizes.len().max(SOLVED_CASES.len())) {
            let before = self.records.events;
            let Some(forecast) = self.records.forecast(0, check, size)? else {
                break;
            };
            self.runs = self.runs.max(size);
            let mean = forecast.expected(self.records.config.confidence);
            self.rule.by_estimates(check, &[mean], GateMethod::Forecast);
            if let Some(required) = required {
                let share = self.records.share_within(&forecast, rule::allowed(check));
                rule::by_probability(check, share, required);
            }
            if check.verdict != GateVerdict::Undecided
                || self.has_failed()
                || !self.affords(HALVING * (self.records.events - before))
            {
                break;
            }
        }
        Ok(check.method.is_some())
    }

    /// Whether the forecasts of both designs show a regression. Smaller ones need paired runs.
    fn fails_by_forecasts(&mut self, check: &mut GateCheck) -> Result<bool, RunError> {
        let runs = self.records.config.replications.min(self.sizes[0]);
        let mut means = Vec::new();
        for side in 0..check.sides() {
            let Some((mean, _)) = self.expected(side, check, runs)? else {
                return Ok(false);
            };
            means.push(mean);
        }
        let mut judged = check.clone();
        self.rule
            .by_estimates(&mut judged, &means, GateMethod::Forecast);
        let has_failed = judged.verdict == GateVerdict::Fail;
        if has_failed {
            *check = judged;
        }
        Ok(has_failed)
    }

    /// Judges a check by the exact solutions of plausible cases. False if there are none.
    fn by_solved_cases(&mut self, check: &mut GateCheck) -> Result<bool, RunError> {
        let mut sides = vec![Series::default(); check.sides()];
        let mut done = 0;
        for cases in SOLVED_CASES {
            if !self.records.solve_cases(done..cases, check, &mut sides)? {
                return Ok(false);
            }
            self.records.events += EVENTS_PER_CASE * ((cases - done) * sides.len()) as u64;
            done = cases;
            self.rule.by_samples(check, &sides, GateMethod::Solve);
            let next = EVENTS_PER_CASE * (3 * cases * sides.len()) as u64;
            let is_spent = cases >= SOLVED_CASES[2] && !self.affords(next);
            if check.verdict != GateVerdict::Undecided || is_spent {
                break;
            }
        }
        Ok(true)
    }

    /// One interim analysis of one check.
    fn analyse(
        &mut self,
        open: &mut PendingCheck,
        runs: &[Series],
        analysis: usize,
    ) -> Result<(), RunError> {
        let mut check = self.checks[open.index].clone();
        let per_case = if self.records.designs.evaluator.has_ranges() {
            RUNS_PER_CASE as usize
        } else {
            1
        };
        let sides = Vec::from_iter(runs.iter().map(|side| side.by_case(per_case)));
        self.rule
            .by_samples(&mut check, &sides, GateMethod::Simulate);
        let required = self.required_probability(&check);
        if let Some(required) = required {
            let share = runs[0].share_within(per_case, rule::allowed(&check), self.rule.confidence);
            rule::by_probability(&mut check, share, required);
        }
        self.checks[open.index] = check.clone();
        let is_decided = check.verdict != GateVerdict::Undecided || required.is_some();
        if is_decided || self.query.states.is_none() {
            return Ok(());
        }
        for (side, series) in sides.iter().enumerate() {
            let is_solved = matches!(open.estimates[side], Some((_, GateMethod::Solve)));
            // Every second analysis halves the error of a record.
            let is_due = analysis.is_multiple_of(2) && !self.records.designs.needs_load(&check);
            if !is_solved && is_due && is_rare(series) && !self.has_failed() {
                open.estimates[side] = self
                    .expected(side, &check, self.runs)?
                    .or(open.estimates[side]);
            }
        }
        self.judge_unpaired(open, &sides);
        Ok(())
    }

    /// Judges a check by the narrowest estimate of each design, from whichever engine. That replaces the
    /// paired result if it decides the check or has a narrower interval.
    fn judge_unpaired(&mut self, open: &PendingCheck, sides: &[Series]) {
        let check = &self.checks[open.index];
        let best = |(side, other): (&Series, &Option<(Estimate, GateMethod)>)| {
            let simulated = side.mean(self.rule.confidence);
            let other = other.filter(|(share, _)| share.half_width() < simulated.half_width());
            let (share, method) = other.unzip();
            (share.unwrap_or(simulated), method)
        };
        let (means, methods): (Vec<_>, Vec<_>) =
            sides.iter().zip(&open.estimates).map(best).unzip();
        // An exact side is not what limits the answer.
        let methods = methods.into_iter().flatten();
        let Some(method) = methods.min_by_key(|method| *method == GateMethod::Solve) else {
            return;
        };
        let mut unpaired = check.clone();
        self.rule.by_estimates(&mut unpaired, &means, method);
        let width =
            |check: &GateCheck| check.change.or(check.value).map(|share| share.half_width());
        if unpaired.verdict != GateVerdict::Undecided || width(&unpaired) < width(check) {
            self.checks[open.index] = unpaired;
        }
    }

    /// Whether incident sampling could decide a check that is still open.
    fn suits_incidents(&self, check: &GateCheck) -> bool {
        let Records {
            designs, config, ..
        } = &self.records;
        check.verdict == GateVerdict::Undecided
            && check.method == Some(GateMethod::Simulate)
            && self.required_probability(check).is_none()
            && self.query.states.is_some()
            && !designs.needs_load(check)
            && designs
                .all
                .iter()
                .all(|Design { scenario, .. }| CaseIncidents::suit(scenario, config))
    }

    /// Judges the open checks by incidents. Those can miss a rare race in routine maintenance, so
    /// their verdict counts only if the estimate of plain simulation lies on the same side.
    fn consult_incidents(
        &mut self,
        open: &[PendingCheck],
        sample: &mut Option<IncidentSample<'a>>,
    ) -> Result<(), RunError> {
        let mut indices = Vec::from_iter(open.iter().map(|pending| pending.index));
        indices.retain(|index| self.suits_incidents(&self.checks[*index]) && !self.has_failed());
        let Records {
            designs,
            config,
            observer,
            ..
        } = self.records;
        let checks = Vec::from_iter(indices.iter().map(|index| self.checks[*index].clone()));
        if !checks.is_empty() {
            let sample = match sample {
                Some(sample) => sample,
                None => sample.insert(IncidentSample::new(designs, checks, &config, observer)?),
            };
            let spent = sample.events;
            sample.extend(self.runs / RUNS_PER_CASE)?;
            self.records.events += sample.events - spent;
        }
        for index in indices {
            let mut check = self.checks[index].clone();
            if let Some(sides) = sample.as_ref().and_then(|sample| sample.series(&check)) {
                self.rule
                    .by_samples(&mut check, sides, GateMethod::Incidents);
            }
            if check.verdict == rule::leaning(&self.checks[index]) {
                self.checks[index] = check;
            }
        }
        Ok(())
    }

    fn expected(
        &mut self,
        side: usize,
        check: &GateCheck,
        runs: u64,
    ) -> Result<Option<(Estimate, GateMethod)>, RunError> {
        let expected = self.records.expected(side, check, runs)?;
        self.runs = self.runs.max(runs);
        Ok(expected)
    }

    fn note_invalid_cases(&mut self, sample: &Sample<'_>) -> Result<(), AnalysisError> {
        let Some(reason) = sample.invalid.first() else {
            return Ok(());
        };
        let share = (sample.invalid.len() as u64 * RUNS_PER_CASE) as f64 / sample.runs as f64;
        let with_values = |text: Diagnostic| {
            text.value("share", share)
                .value("reason", reason.to_string())
        };
        if share > MAX_INVALID {
            let error = Diagnostic::error("gate-cases-invalid");
            return Err(AnalysisError::Refused(with_values(error)));
        }
        self.diagnostics
            .retain(|note| !note.is("gate-cases-left-out"));
        self.diagnostics
            .push(with_values(Diagnostic::warning("gate-cases-left-out")));
        Ok(())
    }
}

fn is_rare(series: &Series) -> bool {
    let total: f64 = series.values.iter().sum();
    match series.unseen {
        UnobservedOutage::Share(outage) => total < RARE * outage,
        UnobservedOutage::Unknown => total == 0.0,
        UnobservedOutage::Nothing => false,
    }
}
