//! A fault script played for somebody who looks on: how things stand after every instant at which
//! anything changes, why each service is down, and what runs until the next change.

use super::gray;
use super::scene::{Scene, numbers};
use super::text;
use crate::automaton::{Nanos, NodeSet, SetId, State, Timer, TimerClass};
use crate::diagnostic::Language;
use crate::diagnostic::{Wording, message};
use crate::engine::chronicle::Chronicle;
use crate::engine::replay::{self, Plan, Witness};
use crate::engine::why::RuleFinder;
use crate::engine::{EventLoop, SimulationError};
use crate::model::Model;
use crate::model::measure::{Reading, Service};
use crate::runner::conditions;
use crate::runner::waits::Rule;
use crate::scenario::Scenario;
use crate::scenario::waits::WaitWords;
use crate::sort::Sort;
use crate::world::gray::faults::GRAY_FAULTS;
use crate::world::gray::paths::GRAY_PATHS;
use serde_json::{Map, Value, json};
use std::collections::BTreeMap;

/// The sets of nodes that reach each other, one for each node.
const REACH: &str = "net.reach";
/// The signal of the nodes that clients reach.
const REACHED: &str = "net.clients";
/// While nothing else changes, rules are asked for at most so often.
const PAUSE: Nanos = Nanos(10 * Nanos::SECOND.0);

/// How things stand from an instant on; of sets and services only what is new.
struct Frame<const W: usize> {
    at: Nanos,
    /// Faults of the script, by number.
    faults: Vec<usize>,
    signals: BTreeMap<SetId, NodeSet<W>>,
    services: BTreeMap<usize, Seen<W>>,
    /// The changes of roles, votes, messages and harm.
    scene: Value,
    /// Reactions of the software that are under way, and until when.
    running: Vec<(Nanos, Timer)>,
}

/// A service as it is seen.
#[derive(Clone, PartialEq)]
struct Seen<const W: usize> {
    reading: Reading,
    why: Option<Why<W>>,
}

/// Why a service is down.
#[derive(Clone, PartialEq)]
struct Why<const W: usize> {
    part: String,
    says: String,
    nodes: NodeSet<W>,
    /// Does a rule forbid it? Else the software may be about to help itself.
    is_rule: bool,
}

/// Plays a script: a frame for each instant at which something changes, and what was waited for.
pub(super) fn play<const W: usize>(
    model: &Model<W>,
    scenario: &Scenario,
    plan: &Plan<W>,
    language: Language,
    wait_words: &WaitWords,
) -> Result<(Vec<Value>, Vec<Value>), SimulationError> {
    let mut player = EventLoop::new(model, false, scenario.run.max_events);
    player.begin(scenario.run.seed, 0)?;
    let mut camera = Camera::new(model, scenario, language);
    replay::play(&mut player, plan, &mut camera)?;
    Ok((camera.tell(), camera.waits(scenario, wait_words)))
}

/// Makes frames while a script is played.
struct Camera<'a, const W: usize> {
    model: &'a Model<W>,
    scenario: &'a Scenario,
    language: Language,
    rules: RuleFinder<W>,
    chronicle: Chronicle<'a, W>,
    scene: Scene<'a, W>,
    state: State<W>,
    signals: Vec<(SetId, Option<NodeSet<W>>)>,
    gray: gray::Entries,
    services: Vec<Option<Seen<W>>>,
    asked_at: Nanos,
    frames: Vec<Frame<W>>,
    /// Timers whose end has changed something, or has led to that, with their end. They began with
    /// this event; none: they ran when the change before was made, or longer.
    telling: BTreeMap<(Nanos, Timer), Option<Nanos>>,
    /// The events since the last change, and the armings before them.
    trail: Vec<Step>,
    armings: u64,
}

/// An event that has changed nothing yet.
struct Step {
    at: Nanos,
    timer: Timer,
    /// The number of the arming that has run out.
    arming: u64,
    /// Armings up to its end.
    armings: u64,
}

impl<'a, const W: usize> Camera<'a, W> {
    fn new(model: &'a Model<W>, scenario: &'a Scenario, language: Language) -> Self {
        let blueprint = model.blueprint();
        let sets = (0..blueprint.set_count()).map(|set| SetId(set as u32));
        let gray = gray::entries(blueprint, scenario);
        let shown = sets.filter(|set| {
            let info = blueprint.set_info(*set);
            info.public || info.name == REACH || gray.contains_key(set)
        });
        Camera {
            model,
            scenario,
            language,
            rules: RuleFinder::new(model),
            chronicle: Chronicle::new(model),
            scene: Scene::new(model, scenario, language),
            state: blueprint.blank_state(),
            signals: shown.map(|id| (id, None)).collect(),
            gray,
            services: vec![None; model.services().len()],
            asked_at: Nanos::ZERO,
            frames: Vec::new(),
            telling: BTreeMap::new(),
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

    /// Looks at the sets, and once the instant is over at the services: what holds for no time at
    /// all, between the events of one instant, is no state that anybody sees.
    fn look(&mut self, player: &EventLoop<'_, W>, more_at_once: bool) {
        let at = player.now();
        self.rules.follow(player.state());
        for place in 0..self.signals.len() {
            let (id, last) = &mut self.signals[place];
            let (id, value) = (*id, player.state().set(*id));
            if last.replace(value) != Some(value) {
                self.frame(at).signals.insert(id, value);
            }
        }
        let next = player.next_time().unwrap_or(Nanos::NEVER);
        if !more_at_once && next > at {
            self.update_scene(player);
        }
        let is_new = self.frames.last().is_some_and(|last| last.at == at);
        if more_at_once || next <= at || !(is_new || next >= self.asked_at + PAUSE) {
            return;
        }
        self.asked_at = at;
        for index in 0..self.services.len() {
            let reading = self.model.services()[index].read(player.state());
            let why = reading.is_down().then(|| self.why(player, index));
            let seen = Seen { reading, why };
            if self.services[index].as_ref() != Some(&seen) {
                self.services[index] = Some(seen.clone());
                self.frame(at).services.insert(index, seen);
            }
        }
        if self.frames.last().is_some_and(|last| last.at == at) {
            self.frame(at).running = running(self.model, player);
        }
    }

    fn update_scene(&mut self, player: &EventLoop<'_, W>) {
        let at = player.now();
        let current = self.frames.last_mut().filter(|last| last.at == at);
        let mut changes = current.map_or(Value::Null, |frame| frame.scene.take());
        self.state.copy_from(player.state());
        self.model.inspect(&mut self.state, |step| {
            self.scene.update(step, &self.chronicle, at, &mut changes);
        });
        if !changes.is_null() {
            self.frame(at).scene = changes;
        }
    }

    /// The rule that explains most, or else an incident, or the nodes or signals that are missing.
    fn why(&mut self, player: &EventLoop<'_, W>, service: usize) -> Why<W> {
        self.state.copy_from(player.state());
        let (model, rules) = (self.model, &self.rules);
        let held = rules.reasons(model, service, &mut self.state);
        let first = held.first().map(|held| (held.by, held.reason));
        let is_rule = first.is_some();
        let nodes_down = rules.machines(model, service, &self.state);
        let down = nodes_down.map_or(NodeSet::EMPTY, |reason| reason.nodes);
        if !is_rule && let Some(aftermath) = self.chronicle.aftermath(service, down) {
            return Why {
                part: aftermath.part,
                says: (aftermath.sentence).text(Wording::neutral(self.language)),
                nodes: aftermath.nodes,
                is_rule,
            };
        }
        let Some((by, reason)) = first.or(nodes_down.map(|reason| (None, reason))) else {
            let Service { name, blame, .. } = &model.services()[service];
            let cause = &blame.causes()[blame.cause(&self.state)];
            let nodes = |signal: &str| {
                let found = model.blueprint().signal_named(signal);
                found.map_or(NodeSet::EMPTY, |id| self.state.set(id))
            };
            // The system works, but on the other side of a partition.
            let is_cut_off = blame.causes().iter().any(|cause| cause == REACHED)
                && !nodes(cause).is_empty()
                && !nodes(cause).intersects(nodes(REACHED));
            let cause = if is_cut_off { REACHED } else { cause };
            let clause = conditions::describe(self.scenario, name, cause);
            return Why {
                part: String::new(),
                says: clause.get(self.language).to_owned(),
                nodes: NodeSet::EMPTY,
                is_rule: false,
            };
        };
        let part = by.and_then(|by| model.automata().nth(by));
        let says = match !is_rule && self.scenario.nodes.len() == 1 {
            true => message("board-only-server-off").text(Wording::neutral(self.language)),
            false => text::reason(&reason, self.language),
        };
        Why {
            part: part.map_or_else(String::new, |part| part.name().to_owned()),
            says,
            nodes: reason.nodes,
            is_rule,
        }
    }

    /// Something has changed: the timer that ran out, the one whose end set that one off, and so on
    /// back to the change before are what was waited for.
    fn look_back(&mut self, player: &EventLoop<'_, W>) {
        let mut place = self.trail.len().checked_sub(1);
        while let Some(index) = place {
            let Step {
                at, timer, arming, ..
            } = self.trail[index];
            let earlier = &self.trail[..index];
            let cause = earlier.partition_point(|step| step.armings < arming);
            place = (arming > self.armings && cause < index).then_some(cause);
            let from = place.map(|cause| self.trail[cause].at);
            self.telling.insert((at, timer), from);
        }
        self.trail.clear();
        self.armings = player.armings();
    }

    /// What was waited for, in the order in which it ended.
    fn waits(&self, scenario: &Scenario, wait_words: &WaitWords) -> Vec<Value> {
        let blueprint = self.model.blueprint();
        let waits = self.telling.iter().filter_map(|(&(ends, timer), from)| {
            let rule = Rule::of(self.model, scenario, wait_words, timer);
            // Their timers also bring the next fault, for which no service waits.
            if [GRAY_FAULTS, GRAY_PATHS].contains(&rule.part.as_str()) {
                return None;
            }
            let ran = |frame: &&Frame<W>| frame.running.contains(&(ends, timer));
            let seen = || Some(self.frames.iter().find(ran)?.at);
            let from = from.or_else(seen)?;
            let component = &blueprint.timer_streams()[timer.0 as usize].component;
            Some(json!({
                "from_s": from.seconds(),
                "until_s": ends.seconds(),
                "node": blueprint.node_named(component).map(|node| node.0),
                "part": rule.part,
                "says": rule.words,
            }))
        });
        waits.collect()
    }

    /// All frames, with names.
    fn tell(&self) -> Vec<Value> {
        let blueprint = self.model.blueprint();
        let first_reach = self.signals.iter().find(|(id, _)| {
            let info = blueprint.set_info(*id);
            info.name == REACH
        });
        let first_reach = first_reach.map_or(0, |(id, _)| id.0);
        let tell = |frame: &Frame<W>| {
            let (mut signals, mut reach) = (Map::new(), Map::new());
            for (id, value) in &frame.signals {
                if self.gray.contains_key(id) {
                    continue;
                }
                let info = blueprint.set_info(*id);
                match info.public {
                    true => signals.insert(info.name.clone(), numbers(*value)),
                    false => reach.insert((id.0 - first_reach).to_string(), numbers(*value)),
                };
            }
            let services = frame.services.iter().map(|(index, seen)| {
                let why = seen.why.as_ref().map(
                    |why| json!({ "part": why.part, "says": why.says, "nodes": numbers(why.nodes), "is_rule": why.is_rule }),
                );
                let told = json!({
                    "state": seen.reading.condition.word(),
                    "success": seen.reading.success,
                    "why": why,
                });
                (self.model.services()[*index].name.clone(), told)
            });
            let mut told = json!({
                "t_s": frame.at.seconds(),
                "faults": frame.faults,
                "signals": signals,
                "reach": reach,
                "services": services.collect::<Map<String, Value>>(),
            });
            for (key, changes) in frame.scene.as_object().into_iter().flatten() {
                told[key] = changes.clone();
            }
            for (id, (table, key)) in &self.gray {
                if let Some(nodes) = frame.signals.get(id) {
                    told[*table][key] = numbers(*nodes);
                }
            }
            told
        };
        self.frames.iter().map(tell).collect()
    }
}

impl<const W: usize> Witness<W> for Camera<'_, W> {
    fn fault(&mut self, player: &EventLoop<'_, W>, index: usize, more_at_once: bool) {
        self.frame(player.now()).faults.push(index);
        self.chronicle.fault(player, more_at_once);
        self.look(player, more_at_once);
        self.trail.clear();
        self.armings = player.armings();
    }

    fn event(&mut self, player: &EventLoop<'_, W>, arming: Option<(Timer, u64)>) {
        self.chronicle.event(player);
        self.look(player, false);
        if let Some((timer, arming)) = arming {
            self.trail.push(Step {
                at: player.now(),
                timer,
                arming,
                armings: player.armings(),
            });
        }
        if self
            .frames
            .last()
            .is_some_and(|last| last.at == player.now())
        {
            self.look_back(player);
        }
    }
}

/// The reactions of the software that are under way, the nearest first.
fn running<const W: usize>(model: &Model<W>, player: &EventLoop<'_, W>) -> Vec<(Nanos, Timer)> {
    let timers = (0..model.blueprint().timer_count()).map(|index| Timer(index as u32));
    let is_reaction =
        |timer: &Timer| model.blueprint().timer_info(*timer).class == TimerClass::Reaction;
    let mut found: Vec<(Nanos, Timer)> = timers
        .filter(is_reaction)
        .filter_map(|timer| Some((player.time_of(timer)?, timer)))
        .collect();
    found.order();
    found
}
