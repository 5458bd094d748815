//! Outage timelines by deterministic replay: reruns a replication of `simulate` to find its
//! outages, and again to record what led to one of them. See `docs/contributing/algorithms.md`.

use super::causal_trace::CausalTrace;
use super::causes::{Root, Sources, Tracer};
use super::changes::{Change, Recording, Writer};
use super::chronicle::Chronicle;
use super::critical_path::Wait;
use super::event_loop::{EventLoop, SimulationError};
use crate::automaton::Nanos;
use crate::model::measure::{Condition, Service};
use std::sync::Arc;

/// An incident ends when all nodes have been up for this long. Earlier events, such as a member
/// rejoining, still belong to it.
const INCIDENT_GAP: Nanos = Nanos(600 * 1_000_000_000);

/// One replication of a run.
#[derive(Clone, Copy, Debug)]
pub struct Replication {
    /// The seed of the run.
    pub seed: u64,
    /// Index of the replication.
    pub number: u64,
    /// Outages before this do not count.
    pub warm_up: Nanos,
    /// End time of the replication.
    pub end: Nanos,
}

/// An interval in which a service was not up.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Outage {
    /// Start of the incident that led to the outage. If no node was down, this is the preceding
    /// fault, or else the start of the outage.
    pub trouble: Nanos,
    /// Start of the outage.
    pub began: Nanos,
    /// End of the outage, or of the replication.
    pub ended: Nanos,
    /// Whether the outage ended before the replication did.
    pub is_over: bool,
}

/// The outages of a service in a replication.
pub fn outages<const W: usize>(
    event_loop: &mut EventLoop<'_, W>,
    service: usize,
    replication: &Replication,
) -> Result<Vec<Outage>, SimulationError> {
    event_loop.begin(replication.seed, replication.number)?;
    let service = &event_loop.model().services()[service];
    let mut result = Vec::new();
    let mut incident = IncidentTracker::default();
    let mut open: Option<Outage> = None;
    loop {
        incident.update(event_loop);
        match (open, is_down(service, event_loop)) {
            (None, true) => {
                let began = event_loop.now();
                let fault = event_loop.fault_behind().filter(|fault| *fault <= began);
                open = Some(Outage {
                    trouble: incident.since.or(fault).unwrap_or(began),
                    began,
                    ended: replication.end,
                    is_over: false,
                });
            }
            (Some(outage), false) => {
                result.push(Outage {
                    ended: event_loop.now(),
                    is_over: true,
                    ..outage
                });
                open = None;
            }
            _ => {}
        }
        if event_loop.advance(replication.end).is_none() {
            break;
        }
    }
    event_loop.failure()?;
    result.extend(open);
    result.retain(|outage| outage.began >= replication.warm_up && outage.ended > outage.began);
    Ok(result)
}

/// Tracks the start of the current incident.
#[derive(Default)]
struct IncidentTracker {
    since: Option<Nanos>,
    /// Time since which all nodes have been up.
    all_up_since: Nanos,
    is_all_up: bool,
}

impl IncidentTracker {
    fn update<const W: usize>(&mut self, event_loop: &EventLoop<'_, W>) {
        let now = event_loop.now();
        if self.since.is_some() && self.is_all_up && now.since(self.all_up_since) > INCIDENT_GAP {
            self.since = None;
        }
        let all = event_loop.model().registry().all_nodes();
        let is_all_up = event_loop.state().set(event_loop.model().node_up()) == all;
        match (self.is_all_up, is_all_up) {
            (false, true) => self.all_up_since = now,
            (_, false) => self.since = self.since.or(Some(now)),
            (true, true) => {}
        }
        self.is_all_up = is_all_up;
    }
}

fn is_down<const W: usize>(service: &Service<W>, event_loop: &EventLoop<'_, W>) -> bool {
    service.read(event_loop.state()).condition > Condition::Degraded
}

/// The root cause of an outage, and when it happened.
pub fn root<const W: usize>(
    event_loop: &mut EventLoop<'_, W>,
    sources: Arc<Sources<W>>,
    service: usize,
    replication: &Replication,
    outage: &Outage,
) -> Result<(Root, Nanos), SimulationError> {
    event_loop.begin(replication.seed, replication.number)?;
    event_loop.tracer = Some(Tracer::new(event_loop.model(), sources, Nanos::ZERO));
    while event_loop.advance(outage.began).is_some() {}
    let target = &event_loop.model().services()[service];
    while !is_down(target, event_loop) && event_loop.advance(outage.began + Nanos(1)).is_some() {}
    let tracer = event_loop.tracer.take().expect("it was set above");
    event_loop.failure()?;
    Ok(tracer.root(service, outage.began))
}

/// Critical path of an outage in time order; empty if the outage did not end.
pub fn waits<const W: usize>(
    event_loop: &mut EventLoop<'_, W>,
    service: usize,
    replication: &Replication,
    outage: &Outage,
) -> Result<Vec<Wait>, SimulationError> {
    event_loop.begin(replication.seed, replication.number)?;
    while event_loop.advance(outage.began).is_some() {}
    let mut trace = CausalTrace::of(service);
    let service = &event_loop.model().services()[service];
    let mut down = is_down(service, event_loop);
    trace.begin(event_loop);
    // The service may go down and up several times at the instant at which the outage starts.
    while trace.advance(event_loop, replication.end) {
        match (down, is_down(service, event_loop)) {
            (false, true) => trace.begin(event_loop),
            (true, false) if event_loop.now() >= outage.ended => {
                let mut waits = trace.waits(event_loop.model());
                waits.reverse();
                return Ok(waits);
            }
            _ => {}
        }
        down = is_down(service, event_loop);
    }
    event_loop.failure()?;
    Ok(Vec::new())
}

/// Timeline from `from` to `until`. The first entries give the state at `from`.
pub fn changes<const W: usize>(
    event_loop: &mut EventLoop<'_, W>,
    replication: &Replication,
    from: Nanos,
    until: Nanos,
) -> Result<Vec<Change<W>>, SimulationError> {
    Ok(record(event_loop, replication, from, until)?.changes)
}

/// Like [`changes`], but also returns the incidents. Losses are among those only.
pub fn record<const W: usize>(
    event_loop: &mut EventLoop<'_, W>,
    replication: &Replication,
    from: Nanos,
    until: Nanos,
) -> Result<Recording<W>, SimulationError> {
    event_loop.begin(replication.seed, replication.number)?;
    // The writes that a failover loses may be older than the timeline.
    let mut chronicle = Chronicle::new(event_loop.model());
    chronicle.event(event_loop);
    while event_loop.advance(from).is_some() {
        chronicle.event(event_loop);
    }
    event_loop.failure()?;
    chronicle.start_over(event_loop.state(), from);
    let mut writer = Writer::default();
    writer.write(event_loop);
    for change in &mut writer.changes {
        change.at = from;
    }
    while event_loop.advance(until).is_some() {
        writer.write(event_loop);
        chronicle.event(event_loop);
    }
    event_loop.failure()?;
    Ok(Recording {
        load: Vec::new(),
        changes: writer.changes,
        incidents: chronicle.finish(event_loop.state(), (from, until)).0,
        losses: Vec::new(),
        stalled_rounds: Vec::new(),
    })
}
