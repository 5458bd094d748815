//! An automaton names in `reads()` all whose changes concern it. Who leaves one out is not called
//! when that changes, and does late what it should have done at once. So after every step each
//! automaton is called once more: if it still has anything to do, it was not called.

use crate::support::catalogue;
use crate::support::scenarios;
use quorate_core::automaton::{
    Command, Delay, Driver, Interest, KillTarget, Node, NodeCommand, NodeSet, ProcessCommand,
    State, Step, StreamId, Timer,
};
use quorate_core::scenario::{NoFiles, Scenario, read};
use quorate_model::model::{Cause, Model, build};
use quorate_model::protocol::CATALOGUE;
use std::collections::BTreeSet;

/// Things that happen to each scenario, between and after its own timers.
const TROUBLES: usize = 200;
/// Timers that run out after each of them.
const TIMERS: usize = 12;

/// SplitMix64: the same troubles every time.
struct Dice(u64);

impl Dice {
    fn below(&mut self, end: usize) -> usize {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut z = self.0;
        z = (z ^ (z >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        ((z ^ (z >> 31)) % end as u64) as usize
    }
}

/// Plays time and chance.
struct Clock {
    now: u64,
    /// Distributions of what never comes.
    never: Vec<bool>,
    due: Vec<Option<u64>>,
    dice: Dice,
}

impl Driver for Clock {
    fn arm(&mut self, timer: Timer, delay: Delay, _: StreamId) {
        let share = self.dice.below(1000) as u64;
        let delay = match delay {
            Delay::Fixed(time) => time.0,
            Delay::Uniform { low, high } => low.0 + (high.0 - low.0) / 1000 * share,
            Delay::FixedThenDrawn(time, _) => time.0 + share * 1_000_000,
            Delay::Drawn(id) if self.never[id.0 as usize] => return self.cancel(timer),
            Delay::Drawn(_) => share * 10_000_000,
        };
        self.due[timer.0 as usize] = Some(self.now.saturating_add(delay));
    }
    fn cancel(&mut self, timer: Timer) {
        self.due[timer.0 as usize] = None;
    }
    fn pace(&mut self, _: Timer, _: f64) {}
    fn is_armed(&self, timer: Timer) -> bool {
        self.due[timer.0 as usize].is_some()
    }
    fn choose(&mut self, _: StreamId, weights: &[f64]) -> usize {
        let able: Vec<usize> = (0..weights.len()).filter(|i| weights[*i] > 0.0).collect();
        able[self.dice.below(able.len())]
    }
}

/// Writes down which timers would be another than before.
struct Probe<'a> {
    clock: &'a Clock,
    now: Vec<Option<bool>>,
    asked: bool,
}

impl Driver for Probe<'_> {
    fn arm(&mut self, timer: Timer, _: Delay, _: StreamId) {
        self.now[timer.0 as usize] = Some(true);
    }
    fn cancel(&mut self, timer: Timer) {
        let was = self.clock.is_armed(timer);
        self.now[timer.0 as usize] = was.then_some(false);
    }
    fn pace(&mut self, _: Timer, _: f64) {}
    fn is_armed(&self, timer: Timer) -> bool {
        self.now[timer.0 as usize].unwrap_or_else(|| self.clock.is_armed(timer))
    }
    fn choose(&mut self, _: StreamId, weights: &[f64]) -> usize {
        self.asked = true;
        weights.iter().position(|weight| *weight > 0.0).unwrap_or(0)
    }
}

/// What automata still have to do.
fn forgotten(
    model: &Model<1>,
    state: &State<1>,
    clock: &Clock,
    found: &mut BTreeSet<String>,
    after: &str,
) {
    let registry = model.registry();
    let interest = vec![Interest::default(); registry.set_count()];
    for automaton in model.automata() {
        let mut copy = state.clone();
        let mut probe = Probe {
            clock,
            now: vec![None; clock.due.len()],
            asked: false,
        };
        automaton.react(&mut Step::new(&mut copy, &interest, &mut probe));
        let sets = copy.sets().iter().zip(state.sets()).enumerate();
        let changed = sets
            .filter(|(_, (now, before))| now != before)
            .map(|(set, _)| {
                let set = quorate_core::automaton::SetId(set as u32);
                registry.set_info(set).name.clone()
            });
        let timers = probe
            .now
            .iter()
            .enumerate()
            .filter(|(_, now)| now.is_some());
        let timers = timers.map(|(timer, _)| registry.timer_info(Timer(timer as u32)).name.clone());
        let what: Vec<String> = changed.chain(timers).collect();
        if !what.is_empty() || probe.asked || copy != *state {
            found.insert(format!("{} after {after}: {what:?}", automaton.name()));
        }
    }
}

fn trouble(scenario: &Scenario, dice: &mut Dice) -> Command<1> {
    let nodes = scenario.nodes.len();
    let node = Node(dice.below(nodes) as u16);
    let one = NodeSet::single(node);
    let processes = &scenario.processes;
    if !processes.is_empty() && dice.below(2) == 0 {
        let orders = [
            ProcessCommand::Kill(KillTarget::All),
            ProcessCommand::Stop,
            ProcessCommand::Start,
            ProcessCommand::Restart,
            ProcessCommand::Freeze,
            ProcessCommand::Thaw,
        ];
        let name = &processes[dice.below(processes.len())].name;
        return Command::Process(orders[dice.below(orders.len())], name.clone(), one);
    }
    match dice.below(12) {
        0 => Command::CutNodes {
            nodes: one,
            carrier: false,
        },
        1 => Command::CutNodes {
            nodes: one,
            carrier: true,
        },
        2 => Command::CutLink(None, Some(node)),
        3 => Command::CutLink(Some(node), Some(Node(dice.below(nodes) as u16))),
        4 | 5 => Command::Heal(NodeSet::EMPTY),
        place => {
            let orders = [
                NodeCommand::PowerOff,
                NodeCommand::Crash,
                NodeCommand::Stop,
                NodeCommand::Start,
                NodeCommand::Freeze,
                NodeCommand::Thaw,
            ];
            Command::Nodes(orders[place - 6], one)
        }
    }
}

fn play(scenario: &Scenario, model: &Model<1>, seed: u64) -> BTreeSet<String> {
    let timers = model.registry().timer_count();
    let mut clock = Clock {
        now: 0,
        never: (model.registry().distributions().iter())
            .map(|law| law.mean().is_infinite())
            .collect(),
        due: vec![None; timers],
        dice: Dice(seed),
    };
    let mut state = model.registry().blank_state();
    let mut found = BTreeSet::new();
    model.step(&mut state, Cause::Begin, &mut clock);
    for _ in 0..TROUBLES {
        let command = trouble(scenario, &mut clock.dice);
        model.step(&mut state, Cause::Obey(&command), &mut clock);
        forgotten(model, &state, &clock, &mut found, &format!("{command:?}"));
        for _ in 0..TIMERS {
            let due = clock.due.iter().enumerate();
            let next = due
                .filter_map(|(timer, due)| due.map(|due| (due, timer)))
                .min();
            let Some((at, timer)) = next else { break };
            (clock.now, clock.due[timer]) = (at, None);
            let timer = Timer(timer as u32);
            model.step(&mut state, Cause::Fire(timer), &mut clock);
            let name = &model.registry().timer_info(timer).name;
            forgotten(model, &state, &clock, &mut found, name);
        }
    }
    found
}

#[test]
fn every_automaton_subscribes_to_all_signals_it_reacts_to() {
    let mut found = BTreeSet::new();
    for case in catalogue::cases() {
        let around = read::ReadContext {
            files: &NoFiles,
            catalogue: CATALOGUE,
            profile: None,
            overrides: &[],
        };
        let scenario = read::scenario("case.toml", &case.scenario(), &around)
            .unwrap_or_else(|e| panic!("{:?}", miette::Report::new(*e)));
        let model: Model<1> = build::model(&scenario, &NoFiles).expect("a model");
        for seed in 0..8 {
            found.extend(play(&scenario, &model, seed));
        }
    }
    for path in [
        "full-copy/3-node-with-replicas",
        "pacemaker-drbd/three-nodes",
        "mold/as-described",
    ] {
        let (scenario, files) = scenarios::load(&format!("scenarios/{path}.toml"), &[]);
        let model: Model<1> = build::model(&scenario, &files).expect("a model");
        found.extend(play(&scenario, &model, 1));
    }
    let shown: Vec<&String> = found.iter().take(40).collect();
    assert!(found.is_empty(), "{} of them: {shown:#?}", found.len());
}
