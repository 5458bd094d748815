//! Importance sampling by failure biasing on regenerative cycles.
//!
//! A *cycle* lasts from the initial state until the model returns to it. In a *biased* cycle failures
//! are made more likely, and the result is weighted by its likelihood ratio. Each steady-state measure
//! is a ratio, such as unavailability = E[downtime of a cycle] / E[length of a cycle]. Its numerator
//! comes from biased cycles, and its denominator from independent unbiased ones. The means of batches
//! of cycles are the observations for the intervals.
//!
//! Reference: Goyal, Shahabuddin, Heidelberger, Nicola and Glynn, A unified framework for
//! simulating Markovian models of highly dependable systems, 1992.

use super::{empty_outcome, sums};
use crate::estimators::chain_causes::{long_run_causes, unknown_note};
use crate::execution::{ProgressObserver, RunConfig, RunError, parallel};
use crate::record::causes::Causes;
use crate::record::method::MeanMethod;
use crate::record::{RunOutcome, ServiceOutcome, unknown_share};
use quorate_core::automaton::Nanos;
use quorate_core::diagnostic::Diagnostic;
use quorate_core::scenario::{Files, Scenario, ServiceSpec};
use quorate_engine::engine::rare::biasing::{Cycles, ImportanceSampler, Lengths, NotBiased};
use quorate_engine::estimate::{Concentration, Estimate, Moments, mean, rare_total};
use quorate_model::model::{Model, build};

/// The cycles of a batch. Most are biased, because downtime is harder to estimate than the length
/// of a cycle.
const BIASED_CYCLES: u64 = 64;
const UNBIASED_CYCLES: u64 = 16;
/// The fewest consecutive batches that one thread simulates as a chunk.
const CHUNK: u64 = 16;
/// Chunks grow so that there are at most this many, because each builds its own state table.
const MAX_CHUNKS: u64 = 8;
/// Number of batches at the first check of the stopping rule. An earlier check could stop on a variance
/// that still lacks the rare cycles of large weight.
const FIRST_CHECK: u64 = 256;
/// Most batches with a requested precision, and without one.
const MAX_BATCHES: u64 = 1_000_000;
const DEFAULT_MAX_BATCHES: u64 = 20_000;
/// The default target for the relative half width.
const DEFAULT_ERROR: f64 = 0.01;

/// The next check comes at this multiple of the predicted sample size, so that it is likely to pass.
const SIZE_MARGIN: f64 = 1.1;
/// What one unobserved outage adds to a count of outages.
const ONE_OUTAGE: f64 = 1.0;

/// The running sums of one service. Each [`Moments`] gets one value per batch: the mean over its cycles.
#[derive(Default)]
struct CycleSums {
    /// Seconds down, read-only and of failed requests in a biased cycle.
    down: Moments,
    read_only: Moments,
    failed: Moments,
    /// The number of outages in a biased cycle.
    outages: Moments,
    /// The probability that a cycle has any outage.
    with_outage: Moments,
    /// The seconds of an unbiased cycle.
    length: Moments,
    /// The seconds until its first outage, or until its end if it has none.
    until_outage_or_end: Moments,
    /// The downtime of each batch.
    totals: Vec<f64>,
    /// The downtime by the part of the service's condition that was false.
    cause_s: Vec<f64>,
    cycles: u64,
    steps: u64,
    /// The most states in the table that a sampler builds of those it has visited.
    states: usize,
    interrupted: bool,
    confidence: f64,
}

/// Estimates each service in a model of only the parts that it needs. `W` is the number of words in a
/// set of nodes.
pub fn run<const W: usize>(
    scenario: &Scenario,
    files: &dyn Files,
    config: &RunConfig,
    observer: &dyn ProgressObserver,
) -> Result<RunOutcome, RunError> {
    let whole: Model<W> = build::model(scenario, files)?;
    let (mut services, mut diagnostics) = (Vec::new(), Vec::new());
    if !scenario.tallies.is_empty() {
        // Tallies are counts that the scenario asks for, such as the number of nodes down.
        diagnostics.push(Diagnostic::note("tallies-not-computed"));
    }
    let (mut cycles, mut states, mut events, mut interrupted) = (0, 0, 0, false);
    for (index, spec) in scenario.services.iter().enumerate() {
        let model = build::model(scenario, files)?;
        let model: Model<W> = model.restricted_to(whole.needed_by(index));
        let of = scenario.services.len() as u64;
        observer.progress(index as u64, of);
        let sum = simulate(&model, index, config, observer)?;
        let causes = model.services()[index].blame.causes();
        let mut result = sum.outcome(spec, causes);
        if result.unavailability.estimate > 0.0 {
            // Cycles trace no root causes, so those come from the Markov chain if it is small enough.
            result.causes = long_run_causes(&model, scenario, index, observer.stop())
                .unwrap_or_else(|| {
                    diagnostics.push(unknown_note(&spec.name));
                    Causes::unknown()
                });
        }
        services.push((spec.name.clone(), result));
        diagnostics.extend(concentration(&sum.totals).map(|warning| warning.service(&spec.name)));
        cycles += sum.cycles;
        states = states.max(sum.states);
        events += sum.steps;
        interrupted |= sum.interrupted;
    }
    diagnostics.push(Diagnostic::note("biasing-is-steady-state"));
    let outcome = RunOutcome {
        method: Some(format!("failure biasing, {cycles} cycles, {states} states")),
        services,
        events,
        interrupted,
        ..empty_outcome(scenario, config)
    };
    let stopped = interrupted.then(|| Diagnostic::warning("cycles-interrupted"));
    Ok(outcome
        .with_diagnostics(diagnostics)
        .with_first_diagnostics(stopped))
}

/// A warning if the mean rests on few of the batches with these total downtimes.
fn concentration(totals: &[f64]) -> Option<Diagnostic> {
    let spread = Concentration::of(totals);
    spread.diagnostic()?;
    let warning = match spread.replications_with_any {
        0 => Diagnostic::warning("no-downtime-in-cycles"),
        _ => Diagnostic::warning("downtime-concentrated-in-cycles")
            .value("half", spread.replications_for_half)
            .value("outages", (spread.effective_events.round() as u64).max(1)),
    };
    Some(warning.value("batches", totals.len()))
}

/// Simulates batches until the unavailability is precise enough. The stopping rule is checked only at
/// sample sizes that do not depend on the threads.
fn simulate<const W: usize>(
    model: &Model<W>,
    service: usize,
    config: &RunConfig,
    observer: &dyn ProgressObserver,
) -> Result<CycleSums, RunError> {
    let refuse = |error: NotBiased| {
        let name = &model.services()[service].name;
        match error {
            NotBiased::Stopped => RunError::Interrupted,
            error => RunError::Rare(format!("`{name}`: {error}")),
        }
    };
    let stop = observer.stop();
    let new = || Ok(ImportanceSampler::new(model, service, config.seed)?.cancellable(stop));
    let mut sum = CycleSums::new(new().map_err(refuse)?.states(), config.confidence);
    let (wanted, limit) = match config.relative_error {
        Some(wanted) => (wanted, MAX_BATCHES),
        None => (DEFAULT_ERROR, DEFAULT_MAX_BATCHES),
    };
    let mut next_check = FIRST_CHECK;
    loop {
        let from = sum.totals.len() as u64;
        let size = CHUNK.max((next_check - from).div_ceil(MAX_CHUNKS));
        let chunks: Vec<u64> = (from..next_check).step_by(size as usize).collect();
        let results = parallel::map(&chunks, |&first| {
            // Each chunk has its own state table: its size is reported, and must not depend on the
            // threads.
            let mut sampler = new()?;
            let mut batches = Vec::new();
            for batch in first..next_check.min(first + size) {
                match sampler.play(batch, BIASED_CYCLES, UNBIASED_CYCLES) {
                    Err(NotBiased::Stopped) => break,
                    results => batches.push(results?),
                }
            }
            Ok((batches, sampler.states()))
        });
        for (chunk, first) in results.into_iter().zip(chunks) {
            let (batches, states) = chunk.map_err(refuse)?;
            sum.states = sum.states.max(states);
            sum.interrupted |= (batches.len() as u64) < size.min(next_check - first);
            // Only the batches before the first incomplete chunk count, so that they form an unbroken
            // sequence.
            if !sum.interrupted {
                batches
                    .iter()
                    .for_each(|(cycles, lengths)| sum.add(cycles, lengths));
            }
        }
        let done = sum.totals.len() as u64;
        let error = sum.share(&sum.down).relative_half_width();
        if sum.interrupted || error <= wanted || done >= limit {
            if done == 0 {
                return Err(RunError::Interrupted);
            }
            return Ok(sum);
        }
        // The error falls with the square root of the sample size. It is itself noisy, and infinite
        // without any outage, so the sample grows by at least a quarter and at most fourfold.
        let needed = (done as f64 * (error / wanted).powi(2) * SIZE_MARGIN).min(1e18) as u64;
        next_check = needed
            .clamp(done + done / 4, done * 4)
            .next_multiple_of(CHUNK)
            .min(limit);
    }
}

impl CycleSums {
    fn new(states: usize, confidence: f64) -> CycleSums {
        CycleSums {
            states,
            confidence,
            ..CycleSums::default()
        }
    }

    fn add(&mut self, cycles: &Cycles, lengths: &Lengths) {
        let (biased, unbiased) = (BIASED_CYCLES as f64, UNBIASED_CYCLES as f64);
        self.down.push(cycles.down_s / biased);
        self.read_only.push(cycles.read_only_s / biased);
        self.failed.push(cycles.failed_s / biased);
        self.outages.push(cycles.outages / biased);
        self.with_outage.push(cycles.with_outage / biased);
        self.length.push(lengths.length_s / unbiased);
        self.until_outage_or_end
            .push(lengths.up_to_outage_s / unbiased);
        self.totals.push(cycles.down_s);
        self.cause_s.resize(cycles.cause_s.len(), 0.0);
        for (sum, part) in self.cause_s.iter_mut().zip(&cycles.cause_s) {
            *sum += part;
        }
        self.cycles += BIASED_CYCLES + UNBIASED_CYCLES;
        self.steps += lengths.steps;
    }

    /// The ratio of a mean over biased cycles to a mean over unbiased ones. The two are independent, so
    /// their relative errors add in quadrature. If the numerator is zero in all batches, its upper
    /// bound allows for one batch with the value `unobserved`.
    fn ratio(&self, numerator: &Moments, denominator: &Moments, unobserved: f64) -> Estimate {
        let numerator = rare_total(numerator, unobserved, self.confidence);
        let denominator = mean(denominator, self.confidence);
        let estimate = numerator.estimate / denominator.estimate;
        let spread = estimate * denominator.relative_half_width();
        let low = libm::hypot(estimate - numerator.low / denominator.estimate, spread);
        let high = libm::hypot(numerator.high / denominator.estimate - estimate, spread);
        Estimate {
            estimate,
            low: (estimate - low).max(0.0),
            high: estimate + high,
            confidence: self.confidence,
        }
    }

    /// The share of time of a quantity in seconds per biased cycle.
    fn share(&self, seconds: &Moments) -> Estimate {
        // An unobserved outage is assumed to last one mean cycle.
        let assumed = self.length.mean();
        self.ratio(seconds, &self.length, assumed).clamped(0.0, 1.0)
    }

    /// The service's steady-state figures. `causes` has the names for `cause_s`.
    fn outcome(&self, spec: &ServiceSpec, causes: &[String]) -> ServiceOutcome {
        let unavailability = self.share(&self.down);
        let outages_per_s = self.ratio(&self.outages, &self.length, ONE_OUTAGE);
        // The regenerative formula: 1 / MTTF = P(a cycle has an outage) / E[time until its outage or
        // its end].
        let rate = self.ratio(&self.with_outage, &self.until_outage_or_end, ONE_OUTAGE);
        let has_outages = outages_per_s.estimate > 0.0;
        // The mean length of a down or up period is its share of the time over the outage rate. The two
        // are correlated, so the interval conservatively combines the ends of both.
        let length = |seconds: &Estimate| Estimate {
            estimate: seconds.estimate / outages_per_s.estimate,
            low: seconds.low / outages_per_s.high,
            high: seconds.high / outages_per_s.low,
            confidence: self.confidence,
        };
        ServiceOutcome {
            request_availability: self.share(&self.failed).complement(),
            read_only: spec
                .read_only
                .is_some()
                .then(|| self.share(&self.read_only)),
            outages_per_year: outages_per_s.scaled(Nanos::SECONDS_PER_YEAR),
            up_at_end: unavailability.complement(),
            mttf_s: Estimate {
                estimate: 1.0 / rate.estimate,
                low: 1.0 / rate.high,
                high: 1.0 / rate.low,
                confidence: self.confidence,
            },
            mttf_assumes_constant_rate: false,
            // The probability of a whole horizon without an outage is no steady-state figure.
            no_outage: unknown_share(self.confidence),
            mean_outage_s: has_outages.then(|| length(&unavailability)),
            mean_time_between_outages_s: has_outages.then(|| length(&unavailability.complement())),
            attribution: sums::attribution(causes, &self.cause_s),
            claimed: spec.claimed,
            ..ServiceOutcome::of_downtime(unavailability, MeanMethod::Rare)
        }
    }
}
