//! Records the replay of a fault script as animation frames: the state after each instant with a
//! change, why each service is down, and the timers that run until the next change.
//!
//! A *signal* is a named set of nodes. A *rule* is a protocol's reason to keep a service down, such as
//! a lack of quorum. An *arming* is one start of a timer; armings are numbered in sequence.

use super::countdowns::{self, TimerRun};
use super::scene::{Scene, numbers};
use super::writes::WriteRecorder;
use super::{gray, text};
use crate::design::conditions;
use crate::design::waits::TimerRule;
use crate::experiments::event_loops;
use quorate_core::automaton::{Nanos, NodeSet, SetId, State, Timer, TimerClass};
use quorate_core::diagnostic::{Language, Wording, message};
use quorate_core::scenario::Scenario;
use quorate_core::scenario::waits::WaitWords;
use quorate_core::sort::Sort;
use quorate_engine::engine::chronicle::Chronicle;
use quorate_engine::engine::replay::{self, Plan, Witness};
use quorate_engine::engine::why::{RuleFinder, false_condition};
use quorate_engine::engine::{EventLoop, SimulationError};
use quorate_model::model::Model;
use quorate_model::model::measure::Reading;
use quorate_model::world::gray::faults::GRAY_FAULTS;
use quorate_model::world::gray::paths::GRAY_PATHS;
use serde_json::{Map, Value, json};
use std::collections::BTreeMap;

/// The sets of nodes that reach each other, one for each node.
const REACH: &str = "net.reach";
/// While nothing visible changes, the reason why a service is down may be stale for at most this long.
/// Finding it after every event would be slow.
const CHECK_INTERVAL: Nanos = Nanos(10 * Nanos::SECOND.0);

/// The state from an instant on. Signals and services are included only if they changed.
struct Frame<const W: usize> {
    at: Nanos,
    /// Faults of the script, by number.
    faults: Vec<usize>,
    signals: BTreeMap<SetId, NodeSet<W>>,
    services: BTreeMap<usize, ServiceStatus<W>>,
    /// The changes of roles, votes, messages and harm.
    scene: Value,
    /// Reactions of the software that are under way, and until when.
    running: Vec<(Nanos, Timer)>,
}

/// The state of a service, and the reason if it is down.
#[derive(Clone, PartialEq)]
struct ServiceStatus<const W: usize> {
    reading: Reading,
    why: Option<DownReason<W>>,
}

/// Why a service is down.
#[derive(Clone, PartialEq)]
struct DownReason<const W: usize> {
    part: String,
    says: String,
    nodes: NodeSet<W>,
    /// Whether a protocol rule keeps it down. Otherwise it may be about to recover.
    is_rule: bool,
}

/// A replay as JSON.
pub(super) struct Recorded {
    /// One for each instant with a change.
    pub frames: Vec<Value>,
    /// The timers waited for.
    pub waits: Vec<Value>,
    pub writes: Vec<Value>,
}

/// Replays a script.
pub(super) fn play<const W: usize>(
    model: &Model<W>,
    scenario: &Scenario,
    plan: &Plan<W>,
    language: Language,
    wait_words: &WaitWords,
) -> Result<Recorded, SimulationError> {
    let mut event_loop = event_loops::without_random_faults(model, scenario.run.max_events);
    let replication = 0;
    event_loop.begin(scenario.run.seed, replication)?;
    let mut recorder = FrameRecorder::new(model, scenario, language);
    replay::play(&mut event_loop, plan, &mut recorder)?;
    Ok(Recorded {
        frames: recorder.to_json(),
        waits: countdowns::describe(model, scenario, &recorder.waits(scenario, wait_words)),
        writes: recorder
            .writes
            .iter()
            .flat_map(WriteRecorder::to_json)
            .collect(),
    })
}

/// Records frames during a replay.
struct FrameRecorder<'a, const W: usize> {
    model: &'a Model<W>,
    scenario: &'a Scenario,
    language: Language,
    rules: RuleFinder<W>,
    chronicle: Chronicle<'a, W>,
    scene: Scene<'a, W>,
    writes: Vec<WriteRecorder<'a, W>>,
    /// A scratch copy of the state, so that inspecting it cannot disturb the replay.
    state: State<W>,
    /// The sets that are shown, each with its last recorded value.
    signals: Vec<(SetId, Option<NodeSet<W>>)>,
    gray: gray::Entries,
    services: Vec<Option<ServiceStatus<W>>>,
    checked_at: Nanos,
    frames: Vec<Frame<W>>,
    /// The timers that caused a change, directly or indirectly, keyed by expiry. The value is the
    /// start time; `None` if the timer was already running at the previous change.
    critical_timers: BTreeMap<(Nanos, Timer), Option<Nanos>>,
    /// The events since the last change.
    trail: Vec<PendingEvent>,
    /// The number of armings up to the last change.
    armings: u64,
}

/// An event that has changed nothing yet.
struct PendingEvent {
    at: Nanos,
    timer: Timer,
    /// The sequence number of the arming that expired.
    arming: u64,
    /// The total number of armings after this event.
    armings: u64,
}

impl<'a, const W: usize> FrameRecorder<'a, W> {
    fn new(model: &'a Model<W>, scenario: &'a Scenario, language: Language) -> Self {
        let registry = model.registry();
        let sets = registry.sets();
        let gray = gray::entries(registry, scenario);
        let shown = sets.filter(|set| {
            let info = registry.set_info(*set);
            info.public || info.name == REACH || gray.contains_key(set)
        });
        FrameRecorder {
            model,
            scenario,
            language,
            rules: RuleFinder::new(model),
            chronicle: Chronicle::new(model),
            scene: Scene::new(model, scenario, language),
            writes: WriteRecorder::all(model),
            state: registry.blank_state(),
            signals: shown.map(|id| (id, None)).collect(),
            gray,
            services: vec![None; model.services().len()],
            checked_at: Nanos::ZERO,
            frames: Vec::new(),
            critical_timers: BTreeMap::new(),
            trail: Vec::new(),
            armings: 0,
        }
    }

    /// The frame of this instant.
    fn frame(&mut self, at: Nanos) -> &mut Frame<W> {
        if self.frames.last().is_none_or(|last| last.at != at) {
            self.frames.push(Frame {
                at,
                faults: Vec::new(),
                signals: BTreeMap::new(),
                services: BTreeMap::new(),
                scene: Value::Null,
                running: Vec::new(),
            });
        }
        let last = self.frames.len() - 1;
        &mut self.frames[last]
    }

    /// Records changed signals and, once the instant is over, services. States between the events
    /// of one instant have zero duration and are not shown. `more_at_once` says that further scripted
    /// faults follow at this instant.
    fn observe(&mut self, event_loop: &EventLoop<'_, W>, more_at_once: bool) {
        let at = event_loop.now();
        self.rules.follow(event_loop.state());
        for index in 0..self.signals.len() {
            let (id, last) = &mut self.signals[index];
            let (id, value) = (*id, event_loop.state().set(*id));
            if last.replace(value) != Some(value) {
                self.frame(at).signals.insert(id, value);
            }
        }
        let next = event_loop.next_time().unwrap_or(Nanos::NEVER);
        for writes in &mut self.writes {
            writes.follow(event_loop.state(), at);
        }
        let is_instant_over = !more_at_once && next > at;
        if !is_instant_over {
            return;
        }
        self.update_scene(event_loop);
        for writes in &mut self.writes {
            writes.end_instant(at);
        }
        // The next chance to check is at the next event, so check now if that would be too late.
        let would_go_stale = next >= self.checked_at + CHECK_INTERVAL;
        if self.has_frame_at(at) || would_go_stale {
            self.update_services(event_loop);
        }
    }

    /// Whether anything visible has changed at the current instant, `at`.
    fn has_frame_at(&self, at: Nanos) -> bool {
        self.frames.last().is_some_and(|last| last.at == at)
    }

    /// Records the services whose status has changed and, in a frame of this instant, the running timers.
    fn update_services(&mut self, event_loop: &EventLoop<'_, W>) {
        let at = event_loop.now();
        self.checked_at = at;
        for index in 0..self.services.len() {
            let reading = self.model.services()[index].read(event_loop.state());
            let why = reading.is_down().then(|| self.why(event_loop, index));
            let status = ServiceStatus { reading, why };
            if self.services[index].as_ref() != Some(&status) {
                self.services[index] = Some(status.clone());
                self.frame(at).services.insert(index, status);
            }
        }
        if self.has_frame_at(at) {
            self.frame(at).running = running(self.model, event_loop);
        }
    }

    /// Merges the changes of roles, votes, messages and harm into the frame of this instant.
    fn update_scene(&mut self, event_loop: &EventLoop<'_, W>) {
        let at = event_loop.now();
        let current = self.frames.last_mut().filter(|last| last.at == at);
        let mut changes = current.map_or(Value::Null, |frame| frame.scene.take());
        self.state.copy_from(event_loop.state());
        self.model.inspect(&mut self.state, |step| {
            self.scene.update(step, &self.chronicle, at, &mut changes);
        });
        if !changes.is_null() {
            self.frame(at).scene = changes;
        }
    }

    /// Why a service is down. Takes the first that applies, from the most telling: a rule that holds it
    /// down, the aftermath of an incident such as fencing, nodes that are down, a false condition.
    fn why(&mut self, event_loop: &EventLoop<'_, W>, service: usize) -> DownReason<W> {
        self.state.copy_from(event_loop.state());
        let (model, rules) = (self.model, &self.rules);
        let held = rules.reasons(model, service, &mut self.state);
        let first = held.first().map(|held| (held.by, held.reason));
        let is_rule = first.is_some();
        let nodes_down = rules.machines(model, service, &self.state);
        let down = nodes_down.map_or(NodeSet::EMPTY, |reason| reason.nodes);
        if !is_rule && let Some(aftermath) = self.chronicle.aftermath(service, down) {
            return DownReason {
                part: aftermath.part,
                says: aftermath.sentence.text(Wording::neutral(self.language)),
                nodes: aftermath.nodes,
                is_rule,
            };
        }
        let Some((by, reason)) = first.or(nodes_down.map(|reason| (None, reason))) else {
            let name = &model.services()[service].name;
            let cause = false_condition(model, service, &self.state);
            let clause = conditions::describe(self.scenario, name, cause);
            return DownReason {
                part: String::new(),
                says: clause.get(self.language).to_owned(),
                nodes: NodeSet::EMPTY,
                is_rule: false,
            };
        };
        let part = by.and_then(|by| model.automata().nth(by));
        let says = if !is_rule && self.scenario.nodes.len() == 1 {
            message("board-only-server-off").text(Wording::neutral(self.language))
        } else {
            text::reason(&reason, self.language)
        };
        DownReason {
            part: part.map_or_else(String::new, |part| part.name().to_owned()),
            says,
            nodes: reason.nodes,
            is_rule,
        }
    }

    /// Records the critical path of a change: the timer that expired, the timer whose expiry armed
    /// it, and so on back to the previous change.
    fn trace_critical_path(&mut self, event_loop: &EventLoop<'_, W>) {
        let mut cursor = self.trail.len().checked_sub(1);
        while let Some(index) = cursor {
            let PendingEvent {
                at, timer, arming, ..
            } = self.trail[index];
            let earlier = &self.trail[..index];
            // The event that armed this timer is the first after which the count had reached its number.
            // The path ends at a timer that was armed before the previous change.
            let cause = earlier.partition_point(|step| step.armings < arming);
            cursor = (arming > self.armings && cause < index).then_some(cause);
            let from = cursor.map(|cause| self.trail[cause].at);
            self.critical_timers.insert((at, timer), from);
        }
        self.trail.clear();
        self.armings = event_loop.armings();
    }

    /// The timers on the critical paths, in order of expiry.
    fn waits(&self, scenario: &Scenario, wait_words: &WaitWords) -> Vec<TimerRun> {
        let registry = self.model.registry();
        let waits = self
            .critical_timers
            .iter()
            .filter_map(|(&(ends, timer), from)| {
                let rule = TimerRule::of(self.model, scenario, wait_words, timer);
                // Gray-failure timers also schedule the next fault, for which no service waits.
                if [GRAY_FAULTS, GRAY_PATHS].contains(&rule.part.as_str()) {
                    return None;
                }
                let ran = |frame: &&Frame<W>| frame.running.contains(&(ends, timer));
                let seen = || Some(self.frames.iter().find(ran)?.at);
                let from = from.or_else(seen)?;
                let component = &registry.timer_streams()[timer.0 as usize].component;
                Some(TimerRun {
                    from,
                    until: ends,
                    node: registry.node_named(component),
                    rule,
                })
            });
        waits.collect()
    }

    /// All frames, with names.
    fn to_json(&self) -> Vec<Value> {
        let registry = self.model.registry();
        // The reach sets are consecutive, so the offset from the first one is the number of the node.
        let first_reach = self.signals.iter().find(|(id, _)| {
            let info = registry.set_info(*id);
            info.name == REACH
        });
        let first_reach = first_reach.map_or(0, |(id, _)| id.0);
        let to_json = |frame: &Frame<W>| {
            let (mut signals, mut reach) = (Map::new(), Map::new());
            for (id, value) in &frame.signals {
                if self.gray.contains_key(id) {
                    continue;
                }
                let info = registry.set_info(*id);
                if info.public {
                    signals.insert(info.name.clone(), numbers(*value))
                } else {
                    reach.insert((id.0 - first_reach).to_string(), numbers(*value))
                };
            }
            let services = frame.services.iter().map(|(index, status)| {
                let why = status.why.as_ref().map(
                    |why| json!({ "part": why.part, "says": why.says, "nodes": numbers(why.nodes), "is_rule": why.is_rule }),
                );
                let object = json!({
                    "state": status.reading.condition.word(),
                    "success": status.reading.success,
                    "why": why,
                });
                (self.model.services()[*index].name.clone(), object)
            });
            let mut object = json!({
                "t_s": frame.at.seconds(),
                "faults": frame.faults,
                "signals": signals,
                "reach": reach,
                "services": services.collect::<Map<String, Value>>(),
            });
            for (key, changes) in frame.scene.as_object().into_iter().flatten() {
                object[key] = changes.clone();
            }
            for (id, (table, key)) in &self.gray {
                if let Some(nodes) = frame.signals.get(id) {
                    object[*table][key] = numbers(*nodes);
                }
            }
            object
        };
        self.frames.iter().map(to_json).collect()
    }
}

impl<const W: usize> Witness<W> for FrameRecorder<'_, W> {
    fn fault(&mut self, event_loop: &EventLoop<'_, W>, index: usize, more_at_once: bool) {
        self.frame(event_loop.now()).faults.push(index);
        self.chronicle.fault(event_loop, more_at_once);
        // A scripted fault is a change that no timer caused, so critical paths start anew after it.
        self.observe(event_loop, more_at_once);
        self.trail.clear();
        self.armings = event_loop.armings();
    }

    fn event(&mut self, event_loop: &EventLoop<'_, W>, arming: Option<(Timer, u64)>) {
        self.chronicle.event(event_loop);
        let more_faults_at_once = false;
        self.observe(event_loop, more_faults_at_once);
        if let Some((timer, arming)) = arming {
            self.trail.push(PendingEvent {
                at: event_loop.now(),
                timer,
                arming,
                armings: event_loop.armings(),
            });
        }
        if self.has_frame_at(event_loop.now()) {
            self.trace_critical_path(event_loop);
        }
    }
}

/// The reactions of the software that are under way, the nearest first.
fn running<const W: usize>(model: &Model<W>, event_loop: &EventLoop<'_, W>) -> Vec<(Nanos, Timer)> {
    let timers = model.registry().timers();
    let is_reaction =
        |timer: &Timer| model.registry().timer_info(*timer).class == TimerClass::Reaction;
    let mut pending: Vec<(Nanos, Timer)> = timers
        .filter(is_reaction)
        .filter_map(|timer| Some((event_loop.time_of(timer)?, timer)))
        .collect();
    pending.order();
    pending
}
