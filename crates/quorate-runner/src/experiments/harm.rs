//! Replays a fault script, and measures the harm that it does: lost writes, split brain and outages.
//!
//! The search for harmful faults calls this for many scripts, and charges the work to its budget (a `Meter`). It
//! uses the model that the `replay` command builds, so that a user can reproduce each finding.

use super::event_loops;
use super::node_loss::is_in_time;
use super::replay::{Timeline, is_selected, timeline_of};
use super::trajectory::is_served;
use quorate_core::automaton::{Nanos, Node, Timer};
use quorate_core::scenario::error::Result;
use quorate_core::scenario::faults::FaultScript;
use quorate_core::scenario::{Files, Scenario};
use quorate_engine::engine::budget::{self, Meter};
use quorate_engine::engine::chronicle::{Chronicle, Incident, IncidentKind};
use quorate_engine::engine::event_loop::EventLoop;
use quorate_engine::engine::replay::{self, Plan, Witness};
use quorate_model::model::{Model, build, with_width};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The time of the first fault of every script. The cluster has settled by then.
pub const START: Nanos = Nanos(5 * 60 * Nanos::SECOND.0);
/// A failover may take this long after the last fault. Only a service that is down later has suffered an outage.
pub const GRACE: Nanos = Nanos(15 * 60 * Nanos::SECOND.0);
/// A replay with more events is abandoned, so that a cluster that never settles cannot use up the budget.
const MAX_EVENTS: u64 = 50_000;
/// The work of starting a replay, and of building a model, in events.
const START_EVENTS: u64 = 40;
const BUILD_EVENTS: u64 = 400;

/// A kind of harm, the most serious first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum HarmKind {
    /// Acknowledged writes are lost.
    LostWrites,
    /// Two nodes are writers, or hold another exclusive role, at the same time.
    SplitBrain,
    /// A service is down or read-only, and no prompt failover ends that.
    Outage,
}

/// A kind of harm, and the service or system that suffers it.
pub type Harm = (HarmKind, String);
/// The seconds of each harm.
pub type Harms = BTreeMap<Harm, f64>;

/// What one replay shows.
pub struct Observation {
    /// Lost writes, split brains, and the outages that outlast the [`GRACE`].
    pub harms: Harms,
    /// The downtime of every service, however brief.
    pub downtimes: Harms,
    /// The services that are down after the scenario's recovery deadline.
    pub late: Vec<String>,
}

/// Replays scripts on one model, whatever the width of its node sets. A replay gives `None` if it cannot be
/// finished.
pub trait Replayer {
    /// The scenario, with the gray failures that the model can replay.
    fn scenario(&self) -> &Scenario;
    /// Replays a script for its harm alone. Each `replication` has its own offsets of the periodic timers.
    fn observe(
        &self,
        script: &FaultScript,
        replication: u64,
        meter: &mut Meter,
    ) -> Option<Observation>;
    /// Repeats a replay with a full timeline, which is slower.
    fn timeline(&self, script: &FaultScript, replication: u64) -> Option<Timeline>;
    /// For each node, the first node with the same role. Nodes of one group have the same role if, before any
    /// fault, they are members of the same signals (named sets of nodes, such as the primaries). Faults on such
    /// nodes probably have the same effect.
    fn roles(&self) -> Vec<usize>;
    /// The parts that these services (empty: all) depend on, and whether each replicates writes.
    fn parts(&self, services: &[String]) -> Vec<(String, bool)>;
}

/// Builds the model of a scenario, and charges that work to the meter.
pub fn replayer(
    scenario: Scenario,
    files: &dyn Files,
    seed: u64,
    meter: &mut Meter,
) -> Result<Box<dyn Replayer>> {
    with_width!(&scenario, W => {
            let model = build::model::<W>(&scenario, files)?;
            // An event is charged by the size of the state alone, as if no timer were armed.
    let armed_timers = 0;
    let event_work = budget::of_transition(&model.registry().blank_state(), armed_timers);
            meter.charge(BUILD_EVENTS * event_work);
            Ok(Box::new(ModelReplayer { scenario, model, seed, event_work }))
        })
}

struct ModelReplayer<const W: usize> {
    scenario: Scenario,
    model: Model<W>,
    seed: u64,
    /// The budget that one event costs.
    event_work: u64,
}

impl<const W: usize> Replayer for ModelReplayer<W> {
    fn scenario(&self) -> &Scenario {
        &self.scenario
    }

    fn observe(
        &self,
        script: &FaultScript,
        replication: u64,
        meter: &mut Meter,
    ) -> Option<Observation> {
        let plan = Plan::new(script, &self.model, &self.scenario).ok()?;
        let mut event_loop = event_loops::without_random_faults(&self.model, MAX_EVENTS);
        let mut observer = Observer {
            chronicle: Chronicle::new(&self.model),
            services: vec![Downtime::default(); self.model.services().len()],
            last_fault: START,
        };
        let result = event_loop
            .begin(self.seed, replication)
            .and_then(|()| replay::play(&mut event_loop, &plan, &mut observer));
        meter.charge((START_EVENTS + event_loop.events()) * self.event_work);
        result.ok()?;
        let span = (Nanos::ZERO, script.until);
        let (incidents, _) = observer.chronicle.finish(event_loop.state(), span);
        let mut harms = of_incidents(&incidents, script.until.seconds());
        let (mut downtimes, mut late) = (Harms::new(), Vec::new());
        for (mut down, service) in observer.services.into_iter().zip(self.model.services()) {
            down.end(script.until);
            let outage = (HarmKind::Outage, service.name.clone());
            if down.last_end > observer.last_fault + GRACE {
                harms.insert(outage.clone(), down.total.seconds());
            }
            if !is_in_time(
                &self.scenario,
                Some(down.last_end.since(observer.last_fault)),
            ) {
                late.push(service.name.clone());
            }
            downtimes.insert(outage, down.total.seconds());
        }
        Some(Observation {
            harms,
            downtimes,
            late,
        })
    }

    fn timeline(&self, script: &FaultScript, replication: u64) -> Option<Timeline> {
        let plan = Plan::new(script, &self.model, &self.scenario).ok()?;
        let run = (self.seed, replication);
        timeline_of(&self.model, &self.scenario, &plan, run, MAX_EVENTS).ok()
    }

    fn roles(&self) -> Vec<usize> {
        let mut event_loop = event_loops::without_random_faults(&self.model, MAX_EVENTS);
        // Let the cluster settle until the first fault would come.
        let replication = 0;
        if event_loop.begin(self.seed, replication).is_ok() {
            while event_loop.advance(START).is_some() {}
        }
        let mut first = BTreeMap::new();
        let role = |node: usize| {
            let signals = self.model.registry().signals();
            let is_in =
                signals.map(|(_, id)| event_loop.state().set(id).contains(Node(node as u16)));
            let signature = (self.scenario.nodes[node].group, Vec::from_iter(is_in));
            *first.entry(signature).or_insert(node)
        };
        (0..self.scenario.nodes.len()).map(role).collect()
    }

    fn parts(&self, services: &[String]) -> Vec<(String, bool)> {
        let all = self.model.services().iter().enumerate();
        let selected = all.filter(|(_, service)| is_selected(services, &service.name));
        // A bit mask of the parts (automata) of the model, by index.
        let needed = selected.fold(0, |all, (index, _)| all | self.model.needed_by(index));
        let replicates = |index| {
            self.model
                .replicated()
                .iter()
                .any(|system| system.automaton == index)
        };
        self.model
            .automata()
            .enumerate()
            .filter(|(index, _)| services.is_empty() || needed >> index & 1 == 1)
            .map(|(index, part)| (part.name().to_owned(), replicates(index)))
            .collect()
    }
}

/// The lost writes of each system, and the time for which it has any split brain.
fn of_incidents(incidents: &[Incident], until_s: f64) -> Harms {
    let mut harms = Harms::new();
    let mut open: Vec<&Incident> = Vec::new();
    for incident in incidents {
        let mut add = |kind, seconds: f64| {
            *harms.entry((kind, incident.part.clone())).or_default() += seconds
        };
        let is_split = |open: &[&Incident]| open.iter().any(|other| other.part == incident.part);
        let was_split = is_split(&open);
        match incident.kind {
            IncidentKind::LostWrites => {
                add(HarmKind::LostWrites, incident.lost_s.unwrap_or_default())
            }
            IncidentKind::SplitBrain => open.push(incident),
            // A system can be split over several roles at once. `about` names the role.
            IncidentKind::SplitBrainEnd => open.retain(|other| {
                other.part != incident.part
                    || other.sentence.values.get("about") != incident.sentence.values.get("about")
            }),
            IncidentKind::Fencing | IncidentKind::Routing => {}
        }
        // A split is charged up to the end of the script when it opens, and the unused time is taken back when it
        // closes. So overlapping splits count once, and one that never closes needs no special case.
        match (was_split, is_split(&open)) {
            (false, true) => add(HarmKind::SplitBrain, until_s - incident.t_s),
            (true, false) => add(HarmKind::SplitBrain, incident.t_s - until_s),
            _ => {}
        }
    }
    harms
}

/// The outages of one service so far.
#[derive(Clone, Default)]
struct Downtime {
    /// The start of the current outage.
    since: Option<Nanos>,
    total: Nanos,
    /// The end of the latest outage.
    last_end: Nanos,
}

impl Downtime {
    /// Ends the current outage, if there is one. One of zero length does not count.
    fn end(&mut self, now: Nanos) {
        if let Some(since) = self.since.take().filter(|since| *since < now) {
            self.total = self.total + now.since(since);
            self.last_end = now;
        }
    }
}

/// Follows a replay for its incidents (the `chronicle`) and downtimes. It records no timeline, which would take
/// longer than the simulation.
struct Observer<'m, const W: usize> {
    chronicle: Chronicle<'m, W>,
    services: Vec<Downtime>,
    last_fault: Nanos,
}

impl<const W: usize> Observer<'_, W> {
    fn read_services(&mut self, event_loop: &EventLoop<'_, W>) {
        for (down, service) in self.services.iter_mut().zip(event_loop.model().services()) {
            if is_served(service.read(event_loop.state()).condition) {
                down.end(event_loop.now());
            } else {
                down.since = down.since.or(Some(event_loop.now()));
            }
        }
    }
}

impl<const W: usize> Witness<W> for Observer<'_, W> {
    fn fault(&mut self, event_loop: &EventLoop<'_, W>, _index: usize, more_at_once: bool) {
        self.last_fault = event_loop.now();
        self.chronicle.fault(event_loop, more_at_once);
        self.read_services(event_loop);
    }

    fn event(&mut self, event_loop: &EventLoop<'_, W>, _arming: Option<(Timer, u64)>) {
        self.chronicle.event(event_loop);
        self.read_services(event_loop);
    }
}
