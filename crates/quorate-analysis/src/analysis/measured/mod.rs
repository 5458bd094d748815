//! A replay against the log of a client in a real drill: finds the outages of both, and aligns
//! their clocks. See docs/reference/commands.md#comparing-with-a-drill.

mod compare;
mod numbers;
mod partial;
mod steps;

pub(crate) use compare::TOLERANCE;
pub use compare::{
    Agreement, ComparedOutage, MeasuredOutages, OutageComparison, OutageSpan, PredictedDowntime,
    PredictedRun, compare_outages,
};
pub use steps::ScriptStep;

use crate::analysis::assumptions::Assumed;
use crate::analysis::replay::Replay;
use compare::{CLOCK_ERROR_S, TAIL, TOLERANCE_S};
use numbers::{quantile, to_milliseconds};
use partial::PartialFailure;
use quorate_core::diagnostic::{Diagnostic, Language};
use quorate_history::history::{Clock, ProbeLog};
use quorate_runner::experiments::replay::{Event, Timeline};
use quorate_runner::record::SCHEMA;
use serde::Serialize;
use serde_json::{Map, Value};

/// If at least this many probes precede the first fault and all fail, the log is misread.
const EARLY_PROBES: usize = 3;
/// A log sees no success where this share of the requests fails.
const NEARLY_ALL: f64 = 0.99;
/// The default threshold is the larger of this time and `THRESHOLD_INTERVALS` probe intervals.
const THRESHOLD_S: f64 = 0.75;
const THRESHOLD_INTERVALS: f64 = 3.0;

/// A time on the log's clock that the user knows.
#[derive(Clone, Copy, Debug)]
pub enum Anchor {
    ScriptStart(f64),
    FirstFault(f64),
}

/// The predicted and the measured outages of one service under a fault script.
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct MeasuredReplay {
    schema: u32,
    /// The name of the scenario.
    pub scenario: String,
    /// The name of the fault script.
    pub script: String,
    /// The name of the log.
    pub log: String,
    /// The service that is compared.
    pub service: String,
    /// The seed of all random streams.
    pub seed: u64,
    /// The number of simulation runs.
    pub replications: usize,
    /// Whether it was interrupted, so that some simulation runs are missing.
    pub interrupted: bool,
    /// The time on the log's clock at which the script starts.
    pub script_start: String,
    /// Whether that time is a guess.
    pub script_start_guessed: bool,
    /// The verdict and its rows. In JSON its keys are at the top level.
    #[serde(flatten)]
    pub comparison: OutageComparison,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) partial_failure: Option<PartialFailure>,
    /// All notes and warnings.
    pub diagnostics: Vec<Diagnostic>,
    /// What the result assumes and leaves out. In JSON its two lists are at the top level.
    #[serde(flatten)]
    pub assumed: Assumed,
    /// The inputs and options that produced it.
    #[serde(skip_serializing_if = "Map::is_empty")]
    pub settings: Map<String, Value>,
    /// The first simulation run, which translates the faults.
    #[serde(skip)]
    pub(crate) first_run: Timeline,
}

impl MeasuredReplay {
    pub(crate) fn fault_in<'a>(&'a self, fault: &'a str, language: Language) -> &'a str {
        self.first_run.fault_in(fault, language)
    }
}

/// The threshold that the user gave, if it suits the log, or the default.
pub fn threshold_s(log: &ProbeLog, given_s: Option<f64>) -> Result<f64, Diagnostic> {
    let interval_s = to_milliseconds(log.interval_s());
    let default_s = THRESHOLD_S.max(to_milliseconds(THRESHOLD_INTERVALS * interval_s));
    match given_s {
        Some(given_s) if given_s <= interval_s => {
            let error = Diagnostic::error("measured-threshold-too-low").value("file", &log.file);
            Err(error
                .value("threshold", given_s)
                .value("interval", interval_s))
        }
        _ => Ok(given_s.unwrap_or(default_s)),
    }
}

/// Compares a log with the timelines of a replay.
pub fn run(
    mut replay: Replay,
    service: &str,
    log: &ProbeLog,
    threshold_s: f64,
    timeout_s: f64,
    anchor: Option<Anchor>,
) -> Result<MeasuredReplay, Diagnostic> {
    let runs = Vec::from_iter(replay.timelines.iter().map(|run| predicted(run, service)));
    let gaps = gaps(log, threshold_s);
    let (start_s, assumption) = script_start(log, &gaps, &runs, threshold_s, anchor)?;
    let in_script = |time_s: f64| to_milliseconds(time_s - start_s);
    let shifted = |gap: &OutageSpan| OutageSpan {
        start_s: in_script(gap.start_s),
        end_s: in_script(gap.end_s),
        recovered: gap.recovered,
    };
    let probes = Vec::from_iter(
        log.probes
            .iter()
            .map(|(time_s, is_success)| (in_script(*time_s), *is_success)),
    );
    let (slow, outages): (Vec<_>, Vec<_>) = gaps
        .iter()
        .map(shifted)
        .partition(|gap| is_slow_success(gap, &probes, &runs, timeout_s));
    let measured = MeasuredOutages {
        outages,
        from_s: in_script(log.span().0),
        to_s: in_script(log.span().1),
        probe_interval_s: to_milliseconds(log.interval_s()),
        threshold_s,
    };
    let mut comparison = compare_outages(&measured, &runs);
    let mut diagnostics = Vec::new();
    let quiet_s = 0.0..comparison.steps.first().map_or(0.0, |step| step.at_s);
    let is_early = |probe: &&(f64, bool)| quiet_s.contains(&in_script(probe.0));
    let early = Vec::from_iter(log.probes.iter().filter(is_early));
    match assumption {
        _ if log.probes.iter().all(|(_, is_success)| !is_success) => {
            comparison.leave_undecided(Diagnostic::warning("measured-no-success"));
        }
        _ if early.len() >= EARLY_PROBES && early.iter().all(|(_, is_success)| !is_success) => {
            comparison.leave_undecided(Diagnostic::warning("measured-fails-before-fault"));
        }
        Some(why) if why.is("measured-not-aligned") => comparison.leave_undecided(why),
        other => diagnostics.extend(other),
    }
    diagnostics.extend(log.diagnostics.iter().cloned());
    diagnostics.extend(cautions(&comparison, &measured, &runs));
    diagnostics.extend((!slow.is_empty()).then(|| {
        Diagnostic::warning("measured-slow-successes")
            .value("count", slow.len())
            .value("timeout", timeout_s)
    }));
    let partial_failure = PartialFailure::of(
        &comparison,
        &probes,
        &Vec::from_iter(replay.timelines.iter().zip(&runs)),
        service,
    );
    if let Some(partial) = &partial_failure {
        comparison.verdict = comparison.verdict.max(partial.agreement);
    }
    diagnostics.append(&mut replay.diagnostics);
    Ok(MeasuredReplay {
        schema: SCHEMA,
        scenario: replay.scenario,
        script: replay.script,
        log: log.file.clone(),
        service: service.to_owned(),
        seed: replay.seed,
        replications: runs.len(),
        interrupted: replay.interrupted,
        script_start: log.written(start_s),
        script_start_guessed: anchor.is_none() && !matches!(log.clock, Clock::Elapsed(_)),
        comparison,
        partial_failure,
        diagnostics,
        assumed: replay.assumed,
        settings: Map::new(),
        first_run: replay.timelines.swap_remove(0),
    })
}

fn predicted(timeline: &Timeline, service: &str) -> PredictedRun {
    let faults = timeline.events().filter_map(|(t_s, event)| match event {
        Event::Fault(text) => Some((t_s, text.clone())),
        _ => None,
    });
    // Overload makes a service count as down while half of its requests still succeed.
    let mut changes: Vec<(f64, bool)> = if timeline.has_overload() {
        timeline
            .failed_shares(service)
            .iter()
            .map(|(span, share)| (span.start, *share > NEARLY_ALL))
            .collect()
    } else {
        timeline
            .changes_of(service)
            .iter()
            .map(|change| (change.t_s, change.is_outage()))
            .collect()
    };
    changes.dedup_by_key(|(_, is_outage)| *is_outage);
    let outage = |at: usize| OutageSpan {
        start_s: changes[at].0,
        end_s: changes
            .get(at + 1)
            .map_or(timeline.until_s(), |(t_s, _)| *t_s),
        recovered: at + 1 < changes.len(),
    };
    let starts = (0..changes.len()).filter(|at| changes[*at].1);
    PredictedRun {
        faults: faults.collect(),
        outages: starts.map(outage).collect(),
        until_s: timeline.until_s(),
    }
}

/// The gaps between successes, on the log's clock. Unlike failures, they show a client that hangs.
fn gaps(log: &ProbeLog, threshold_s: f64) -> Vec<OutageSpan> {
    let (mut since_s, last_s) = log.span();
    let successes = log.probes.iter().copied().filter(|probe| probe.1);
    let gaps = successes
        .chain([(last_s, false)])
        .map(|(end_s, recovered)| OutageSpan {
            start_s: std::mem::replace(&mut since_s, end_s),
            end_s,
            recovered,
        });
    gaps.filter(|gap| gap.length_s() > threshold_s).collect()
}

/// The start of the script on the log's clock, and what was assumed to find it.
fn script_start(
    log: &ProbeLog,
    gaps: &[OutageSpan],
    runs: &[PredictedRun],
    threshold_s: f64,
    anchor: Option<Anchor>,
) -> Result<(f64, Option<Diagnostic>), Diagnostic> {
    let faults = runs.iter().filter_map(|run| Some(run.faults.first()?.0));
    let fault_s = quantile(faults, 0.5);
    let first_outage_s = |run: &PredictedRun| {
        let mut counted = run
            .outages
            .iter()
            .filter(|span| span.length_s() > threshold_s);
        counted.next().map_or(f64::INFINITY, |span| span.start_s)
    };
    let outage_s = quantile(runs.iter().map(first_outage_s), 0.5).filter(|at_s| at_s.is_finite());
    // Failures at the top of a log do not say when their outage began.
    let first_success = log.probes.iter().find(|probe| probe.1);
    let gap = first_success.and_then(|probe| gaps.iter().find(|gap| gap.start_s >= probe.0));
    Ok(match (anchor, gap.zip(outage_s.or(fault_s))) {
        (Some(Anchor::ScriptStart(time_s)), _) => (time_s, None),
        (Some(Anchor::FirstFault(time_s)), _) => {
            let fault_s = fault_s.ok_or_else(|| Diagnostic::error("measured-no-fault"))?;
            (time_s - fault_s, None)
        }
        _ if matches!(log.clock, Clock::Elapsed(_)) => {
            (0.0, Some(Diagnostic::note("measured-start-is-zero")))
        }
        (None, Some((gap, predicted_s))) => {
            let start_s = gap.start_s - predicted_s;
            let guess = Diagnostic::warning("measured-start-guessed");
            let guess = guess.value("start", log.written(start_s));
            (start_s, Some(guess.value("is_outage", outage_s.is_some())))
        }
        (None, None) => (
            log.span().0,
            Some(Diagnostic::warning("measured-not-aligned")),
        ),
    })
}

/// Whether a gap shows only slow successes: no probe failed or timed out, and few runs have an outage then.
fn is_slow_success(
    gap: &OutageSpan,
    probes: &[(f64, bool)],
    runs: &[PredictedRun],
    timeout_s: f64,
) -> bool {
    let later = &probes[probes.partition_point(|(at_s, _)| *at_s < gap.start_s)..];
    let overlaps = |outage: &OutageSpan| {
        outage.start_s < gap.end_s + CLOCK_ERROR_S && gap.start_s < outage.end_s
    };
    let mut during = later.iter().take_while(|(at_s, _)| *at_s <= gap.end_s);
    let with_outage = runs.iter().filter(|run| run.outages.iter().any(overlaps));
    gap.length_s() < timeout_s
        && during.all(|(_, is_success)| *is_success)
        && 2 * with_outage.count() < runs.len()
}

fn cautions(
    result: &OutageComparison,
    log: &MeasuredOutages,
    runs: &[PredictedRun],
) -> impl Iterator<Item = Diagnostic> + use<> {
    let widened = Diagnostic::warning("measured-tolerance-widened")
        .value("least", result.least_tolerance_s())
        .value("one_sided", result.one_sided_tolerance_s());
    let is_outside =
        |span: &&OutageSpan| span.end_s <= result.from_s || span.start_s >= result.to_s;
    let outside = log.outages.iter().filter(is_outside).count();
    let do_times_vary = runs.windows(2).any(|pair| pair[0].faults != pair[1].faults);
    let slack_s = result.least_tolerance_s();
    let is_shifted = |span: &&OutageSpan| {
        let overlaps = |other: &OutageSpan| {
            other.start_s < span.end_s + slack_s && span.start_s < other.end_s + slack_s
        };
        let matching = runs.iter().filter(|run| run.outages.iter().any(overlaps));
        span.length_s() > result.one_sided_tolerance_s()
            && (matching.count() as f64) < TAIL * runs.len() as f64
    };
    let shifted = result.measured_outages.iter().find(is_shifted);
    let shifted = shifted.filter(|_| result.verdict == Agreement::Agrees);
    let all = [
        shifted.map(|span| Diagnostic::warning("measured-other-time").value("at", span.start_s)),
        (result.one_sided_tolerance_s() > TOLERANCE_S).then_some(widened),
        (outside > 0)
            .then(|| Diagnostic::warning("measured-outages-outside").value("count", outside)),
        do_times_vary.then(|| Diagnostic::warning("measured-fault-times-vary")),
    ];
    all.into_iter().flatten()
}
