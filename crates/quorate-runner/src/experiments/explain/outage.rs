//! The timeline of one outage, by deterministic re-execution. A replication is simulated once to find its outages,
//! and again from the same seed to record three things about one of them:
//!
//! - its *root cause*, the last external event before it began;
//! - the changes of services and *signals* (named sets of nodes) around it;
//! - its *critical path*, the chain of timers that led from its start to its end.

use super::Subject;
use crate::design::waits::TimerRule;
use crate::estimators::cause_names::Names;
use crate::execution::{ProgressObserver, RunError};
use crate::experiments::error::AnalysisError;
use crate::experiments::event_loops;
use crate::experiments::replay::{Timeline, signals_of_services};
use crate::record::causes;
use quorate_core::automaton::Nanos;
use quorate_core::diagnostic::Diagnostic;
use quorate_core::scenario::waits::WaitWords;
use quorate_core::scenario::{Files, Scenario};
use quorate_engine::engine::EventLoop;
use quorate_engine::engine::causes::Sources;
use quorate_engine::engine::outage_timeline::{self, Outage, Replication};
use quorate_model::model::{Model, build, with_width};
use serde::Serialize;
use serde_json::Value;
use std::sync::Arc;
use std::sync::atomic::Ordering;

/// The timeline reaches back to events at most this long before the outage.
const MAX_BEFORE: Nanos = Nanos(24 * 3_600 * 1_000_000_000);
/// It continues for this long after the outage.
const AFTER: Nanos = Nanos(60 * 1_000_000_000);
/// The prefix of the signal of a shared component, which is empty while the component is down.
pub const COMPONENT: &str = "component.";

/// Selects one outage of a run.
pub struct OutageQuery {
    #[doc(hidden)]
    pub subject: Subject,
    /// Counted from 1 through the replications of the run.
    #[doc(hidden)]
    pub number: u64,
    /// Shorter outages are not counted.
    #[doc(hidden)]
    pub at_least: Nanos,
    #[doc(hidden)]
    pub seed: u64,
    /// Report every signal, not only those of the service and of shared components.
    #[doc(hidden)]
    pub all_signals: bool,
}

/// Finds the outage and reconstructs what led to it.
pub fn trace(
    scenario: &Scenario,
    files: &dyn Files,
    query: &OutageQuery,
    progress: &dyn ProgressObserver,
) -> Result<Reconstruction, AnalysisError> {
    with_width!(scenario, W => {
        let model = build::model::<W>(scenario, files)?;
        let event_loop = &mut event_loops::with_random_faults(&model, scenario.run.max_events);
        let (replication, outage) = find(event_loop, scenario, query, progress)?;
        Ok(reconstruct(event_loop, scenario, query, &replication, &outage)?)
    })
}

/// Simulates replications in order until the selected outage occurs.
fn find<const W: usize>(
    event_loop: &mut EventLoop<'_, W>,
    scenario: &Scenario,
    query: &OutageQuery,
    progress: &dyn ProgressObserver,
) -> Result<(Replication, Outage), AnalysisError> {
    let (run, service) = (&scenario.run, query.subject.index);
    let mut seen = 0;
    for number in 0..run.replications {
        if progress.stop().load(Ordering::Relaxed) {
            return Err(RunError::Interrupted.into());
        }
        let replication = Replication {
            seed: query.seed,
            number,
            warm_up: run.warm_up,
            end: run.warm_up + run.horizon,
        };
        let outages = outage_timeline::outages(event_loop, service, &replication)
            .map_err(|error| RunError::of_replication(number, error))?;
        let is_counted = |outage: &Outage| outage.ended.since(outage.began) >= query.at_least;
        for outage in outages.into_iter().filter(is_counted) {
            seen += 1;
            if seen == query.number {
                return Ok((replication, outage));
            }
        }
    }
    let longer = format!("run.replications={}", 10 * run.replications);
    Err(AnalysisError::Refused(
        Diagnostic::error("no-such-outage")
            .service(&scenario.services[service].name)
            .value("outages", seen)
            .value("replications", run.replications)
            .value("outage", query.number)
            .value("override", longer),
    ))
}

/// Simulates the replication again for the root cause, the timeline and the critical path of the outage.
fn reconstruct<const W: usize>(
    event_loop: &mut EventLoop<'_, W>,
    scenario: &Scenario,
    query: &OutageQuery,
    replication: &Replication,
    outage: &Outage,
) -> Result<Reconstruction, RunError> {
    let (model, service) = (event_loop.model(), query.subject.index);
    let name = &scenario.services[service].name;
    let failed = |error| RunError::of_replication(replication.number, error);

    let sources = Arc::new(Sources::new(model, scenario));
    let (root, root_at) =
        outage_timeline::root(event_loop, sources.clone(), service, replication, outage)
            .map_err(failed)?;
    let root = Names::new(model, scenario, &sources).root(root);

    // Start one second before the first related event, to show the state that it changed. That event is the root
    // cause, or the earlier start of the `trouble`, when the cluster ceased to be healthy.
    let earliest = Nanos(outage.began.0.saturating_sub(MAX_BEFORE.0));
    let first_event = outage.trouble.min(root_at).max(earliest);
    let from = Nanos(first_event.0.saturating_sub(Nanos::SECOND.0));
    let until = (outage.ended + AFTER).min(replication.end);
    let recording =
        outage_timeline::record(event_loop, replication, from, until).map_err(failed)?;
    let (from_s, until_s) = (from.seconds(), until.seconds());
    let fault_script = None;
    let timeline = Timeline::of_recording(
        model,
        scenario,
        fault_script,
        replication.number,
        recording,
        (from_s, until_s),
    );
    let signals = if query.all_signals {
        timeline.signals()
    } else {
        relevant_signals(model, name, &timeline)
    };

    let details = OutageDetails {
        number: query.number,
        replication: replication.number,
        from_s,
        began_s: outage.began.seconds(),
        lasted_s: outage.ended.since(outage.began).seconds(),
        is_over: outage.is_over,
        waited_for: waits(event_loop, scenario, service, replication, outage, from)?,
        // The caller fills this in from the `Timeline`, when it builds the JSON.
        timeline: Value::Null,
    };
    let cause = causes::words(&root);
    let (kind, subject) = root;
    let root_cause = RootEvent {
        t_s: root_at.seconds() - from_s,
        cause,
        kind,
        subject,
    };
    Ok(Reconstruction {
        details,
        root_cause,
        timeline,
        signals,
    })
}

/// The signals that the service reads, then those of shared components.
fn relevant_signals<const W: usize>(
    model: &Model<W>,
    service: &str,
    timeline: &Timeline,
) -> Vec<String> {
    let mut signals = signals_of_services(model, &[service.to_owned()]);
    let mut components = timeline.signals();
    components.retain(|name| name.starts_with(COMPONENT) && !signals.contains(name));
    signals.extend(components);
    signals
}

/// The critical path of the outage, with times relative to `from`.
fn waits<const W: usize>(
    event_loop: &mut EventLoop<'_, W>,
    scenario: &Scenario,
    service: usize,
    replication: &Replication,
    outage: &Outage,
    from: Nanos,
) -> Result<Vec<OutageWait>, RunError> {
    let words = WaitWords::built_in()?;
    let model = event_loop.model();
    let path = outage_timeline::waits(event_loop, service, replication, outage)
        .map_err(|error| RunError::of_replication(replication.number, error))?;
    let mut waits: Vec<OutageWait> = Vec::new();
    for wait in path {
        let component = &model.registry().timer_streams()[wait.timer.0 as usize].component;
        let node = model.registry().node_named(component);
        let next = OutageWait {
            from_s: wait.from.since(from).seconds(),
            lasted_s: wait.to.since(wait.from).seconds(),
            node: node.map(|_| component.clone()),
            rule: TimerRule::of(model, scenario, &words, wait.timer),
        };
        // Consecutive runs of a periodic timer are one wait.
        match waits.last_mut() {
            Some(last) if last.rule == next.rule && last.node == next.node => {
                last.lasted_s += next.lasted_s;
            }
            _ => waits.push(next),
        }
    }
    Ok(waits)
}

/// One outage, from its root cause to the recovery.
pub struct Reconstruction {
    pub details: OutageDetails,
    pub root_cause: RootEvent,
    pub timeline: Timeline,
    /// The signals to show.
    pub signals: Vec<String>,
}

/// The root cause of one outage.
#[derive(Clone, Debug, Serialize)]
pub struct RootEvent {
    /// Seconds from the start of the timeline; negative if the event was earlier.
    pub t_s: f64,
    /// A description.
    pub cause: String,
    /// The kind of event, as in [`RootCause`](crate::record::causes::RootCause).
    pub kind: &'static str,
    /// The node group, process or component that it happened to.
    pub subject: String,
}

/// The times and events of one outage.
#[derive(Clone, Debug, Serialize)]
pub struct OutageDetails {
    /// Its number in the run, from 1.
    pub number: u64,
    /// The replication in which it occurred.
    pub replication: u64,
    /// The time in that replication at which the timeline starts, in seconds.
    pub from_s: f64,
    /// The time in that replication at which the service went down, in seconds.
    pub began_s: f64,
    /// Its duration in seconds.
    pub lasted_s: f64,
    /// Whether the service recovered before the end of the replication.
    pub is_over: bool,
    /// What the service waited for while it was down, in order; empty if it did not recover.
    pub waited_for: Vec<OutageWait>,
    /// The changes of the service and the selected signals. The first ones give the initial state.
    pub timeline: Value,
}

/// One step of the critical path of an outage.
#[derive(Clone, Debug, Serialize)]
pub struct OutageWait {
    /// Seconds from the start of the timeline.
    pub from_s: f64,
    /// Its duration in seconds.
    pub lasted_s: f64,
    /// The node whose timer ran, if the timer belongs to one node.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub node: Option<String>,
    /// What was waited for.
    #[serde(flatten)]
    pub rule: TimerRule,
}
