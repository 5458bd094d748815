//! What the transition function has answered before.
//!
//! A step depends on nothing but the state, the timer that fired, which others run, and what chance
//! chooses. A cluster goes through the same positions again and again, so a step that
//! was made once is written down as actions in a graph: what it did to time, where it
//! asked, which bits it changed. The next time it is only played back. No result can change by
//! that: the same delays are drawn from the same streams in the same order, and a path that is new
//! is made by the transition function.
//!
//! Where positions hardly ever come back (a thousand nodes, counters that only grow) the memory is
//! not worth its price, and is given up.

mod action;
mod graph;
mod learner;
mod position;
mod published;
mod worth;

use super::ledger::Ledger;
use super::readings::Found;
use crate::automaton::{Disturbance, Driver, State, Timer};
use crate::model::{Cause, Model};
use graph::Place;
use hashbrown::HashTable;
use learner::Steps;
use position::Position;
pub use published::{Learner, Memory, Outcome};
use worth::Worth;

/// A memory holds no more than this, by a rough count; then it begins anew.
const MAX_BYTES: usize = 64 << 20;
/// Larger states take longer to compare than any step to make.
const MAX_STATE_BYTES: usize = 64 << 10;
/// So many of the first positions are kept whole, and more while they fit into so many bytes.
pub(super) const KEPT: usize = 64;
const KEPT_BYTES: usize = 256 << 10;

/// Steps that are known, and where a replication is among them.
pub(super) struct Memo<const W: usize> {
    steps: Steps,
    /// The fingerprint of each position, and their numbers by it.
    fingerprints: Vec<u128>,
    numbers: HashTable<u32>,
    /// The first positions. As long as these are all, a known step only changes `number`, and `now`
    /// is out of date.
    kept: Vec<Position<W>>,
    keeps_all: bool,
    number: u32,
    now: Position<W>,
    /// Where the step began that is being learnt.
    before: Position<W>,
    worth: Worth,
}

/// What has become of a memory by a new step.
pub(super) enum Learnt {
    Added,
    /// It was full: the numbers of states have lost their meaning.
    BegunAnew,
    NotWorthIt,
}

impl<const W: usize> Memo<W> {
    /// An empty memory, unless the states of the model are too large for one.
    pub fn new(model: &Model<W>) -> Option<Memo<W>> {
        let blueprint = model.blueprint();
        let now = Position::new(blueprint.blank_state(), blueprint.timer_count());
        (now.state.bytes() <= MAX_STATE_BYTES).then(|| Memo {
            steps: Steps::default(),
            fingerprints: Vec::new(),
            numbers: HashTable::new(),
            kept: Vec::new(),
            keeps_all: false,
            number: 0,
            before: now.clone(),
            worth: Worth::new(now.state.bytes()),
            now,
        })
    }

    /// The state as it is now.
    #[inline]
    pub fn state(&self) -> &State<W> {
        match self.keeps_all {
            true => self.numbered(self.number as usize),
            false => &self.now.state,
        }
    }

    /// Its number. One state has several where it comes with different timers.
    #[inline]
    pub fn number(&self) -> u32 {
        self.number
    }

    /// The state of one of the first [`KEPT`] numbers.
    #[inline]
    pub fn numbered(&self, number: usize) -> &State<W> {
        &self.kept[number].state
    }

    /// Plays a step back that is known and asks nothing, as most do.
    #[inline(always)]
    pub fn play(&mut self, timer: Timer, driver: &mut impl Driver) -> Option<&Disturbance> {
        let edge = self.steps.graph.find(self.number, timer)?;
        let action = self.steps.actions.get(edge.action)?;
        if action.question.is_some() {
            return None;
        }
        self.number = edge.next;
        action.enact(driver);
        if !self.keeps_all {
            self.now.apply(&action.change);
        }
        Some(&action.disturbance)
    }

    /// Plays a step back as far as it is known. Where that is not to its end, [`Memo::learn`]
    /// has to follow.
    pub fn play_on(&mut self, timer: Timer, driver: &mut impl Driver) -> Option<Disturbance> {
        let steps = &mut self.steps;
        steps.answers.clear();
        steps.effects = 0;
        let mut place = steps.graph.place(self.number, timer);
        loop {
            let edge = *steps.graph.at(place);
            let Some(action) = steps.actions.get(edge.action) else {
                steps.place = Some(place);
                return None;
            };
            action.enact(driver);
            let Some(question) = &action.question else {
                self.number = edge.next;
                if !self.keeps_all {
                    self.now.apply(&action.change);
                }
                return Some(action.disturbance);
            };
            let answer = question.ask(driver);
            steps.effects += action.effects();
            steps.answers.push(answer);
            place = Place::Further(edge.next + answer);
        }
    }

    /// Makes the rest of that step, which is the player's event of this number, and keeps it.
    pub fn learn(
        &mut self,
        model: &Model<W>,
        timer: Timer,
        event: u64,
        driver: &mut impl Driver,
    ) -> (Disturbance, Learnt) {
        let (disturbance, calls) = self.make(model, Cause::Fire(timer), driver);
        let learnt = match self.worth.after(calls, event) {
            true => self.make_room(),
            false => Learnt::NotWorthIt,
        };
        (disturbance, learnt)
    }

    /// Makes a step that is not worth remembering.
    pub fn pass(
        &mut self,
        model: &Model<W>,
        cause: Cause<'_, W>,
        driver: &mut impl Driver,
    ) -> (Disturbance, Learnt) {
        self.steps.answers.clear();
        self.steps.effects = 0;
        (self.make(model, cause, driver).0, self.make_room())
    }

    /// Asks the transition function; returns what it has disturbed and how often it has turned to timers.
    fn make(
        &mut self,
        model: &Model<W>,
        cause: Cause<'_, W>,
        driver: &mut impl Driver,
    ) -> (Disturbance, u64) {
        let now = &mut self.now;
        if self.keeps_all {
            now.copy_from(&self.kept[self.number as usize]);
        }
        self.before.copy_from(now);
        match cause {
            Cause::Begin => now.clear(),
            Cause::Fire(timer) => now.running.set(timer, Some(false)),
            Cause::Obey(_) => {}
        }
        let mut learner = learner::Learner::new(&mut self.steps, &mut now.running, driver);
        let mut disturbance = model.step(&mut now.state, cause, &mut learner);
        let calls = learner.calls();
        if self.steps.place.is_some() {
            let same = unchanged(model, &disturbance, [&self.before.state, &now.state]);
            disturbance.measures &= !same;
            disturbance.blames &= !same;
        }
        now.changed_from(&self.before, &mut self.steps.draft.change);
        self.steps.draft.disturbance = disturbance;
        self.number = self.find_number();
        self.steps.close(self.number);
        (disturbance, calls)
    }

    /// The number of the present position, a new one where it is new.
    fn find_number(&mut self) -> u32 {
        let (wanted, all) = (self.now.fingerprint, &mut self.fingerprints);
        if let Some(known) = (self.numbers).find(wanted as u64, |n| all[*n as usize] == wanted) {
            return *known;
        }
        let number = all.len();
        all.push(wanted);
        (self.numbers).insert_unique(wanted as u64, number as u32, |n| all[*n as usize] as u64);
        self.steps.graph.add_position();
        self.keeps_all = number < KEPT || number * self.now.state.bytes() < KEPT_BYTES;
        if self.keeps_all {
            self.kept.push(self.now.clone());
        }
        number as u32
    }

    fn make_room(&mut self) -> Learnt {
        let steps = self.steps.graph.bytes() + self.steps.actions.bytes();
        if steps + size_of_val(&self.fingerprints[..]) <= MAX_BYTES {
            return Learnt::Added;
        }
        self.steps = Steps::default();
        self.fingerprints.clear();
        self.numbers.clear();
        self.kept.clear();
        self.number = self.find_number();
        Learnt::BegunAnew
    }
}

/// The services that a step has touched and left as they were, and the load and the ledgers likewise.
/// Found out once, they need not be read each time that the step comes again.
fn unchanged<const W: usize>(
    model: &Model<W>,
    step: &Disturbance,
    [old, new]: [&State<W>; 2],
) -> u64 {
    let touched = step.measures | step.blames;
    if touched == 0 || model.is_planned(old) != model.is_planned(new) {
        return 0;
    }
    let mut same = 0;
    for (place, service) in model.services().iter().enumerate() {
        if touched >> place & 1 == 0 || Found::of(service, old) == Found::of(service, new) {
            same |= 1 << place;
        }
    }
    if let Some(load) = model.load().filter(|_| same == model.service_bits()) {
        let (mut was, mut is) = (Vec::new(), Vec::new());
        load.places(old, &mut was);
        load.places(new, &mut is);
        same |= u64::from(was == is) << (model.services().len() + model.tallies().len());
    }
    let (mut systems, mut changed) = (0, 0);
    for one in model
        .replicated()
        .iter()
        .filter(|one| touched & one.bit != 0)
    {
        systems |= one.bit;
        if Ledger::has_news(model, one, [old, new]) {
            changed |= one.bit;
        }
    }
    same | systems & !changed
}
