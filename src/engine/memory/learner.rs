//! The driver behind a step that is new: it writes down what the step does and asks.

use super::action::{Action, Actions, Effect, Question};
use super::graph::{Graph, Place};
use super::position::Running;
use crate::automaton::{Delay, DistributionId, Driver, StreamId, Timer};
use std::cell::RefCell;

/// The steps that are known, and the one that is being added.
#[derive(Default)]
pub struct Steps {
    pub graph: Graph,
    pub actions: Actions,
    /// The action that is being written, and its edge; none for a step that is not kept.
    pub draft: Action,
    pub place: Option<Place>,
    /// What was played back of the step at hand before it turned out to be new.
    pub answers: Vec<u32>,
    pub effects: usize,
}

impl Steps {
    /// The draft is complete, and this is what follows it.
    pub fn close(&mut self, next: u32) {
        if let Some(place) = self.place.take() {
            let edge = self.graph.at(place);
            (edge.action, edge.next) = (self.actions.number(&self.draft), next);
        }
        self.draft.clear();
    }
}

/// Passes on to another driver what has not been played back, and writes it down. Most calls of
/// protocols are about timers that do not run; the position knows that, so they are left out.
pub struct Learner<'a, D>(
    // A question changes nothing for who asks, but it is written down.
    RefCell<Pen<'a, D>>,
);

struct Pen<'a, D> {
    steps: &'a mut Steps,
    running: &'a mut Running,
    driver: &'a mut D,
    answered: usize,
    calls: u64,
}

impl<'a, D: Driver> Learner<'a, D> {
    pub fn new(steps: &'a mut Steps, running: &'a mut Running, driver: &'a mut D) -> Self {
        Learner(RefCell::new(Pen {
            steps,
            running,
            driver,
            answered: 0,
            calls: 0,
        }))
    }

    /// How often the step has turned to timers: a measure of its work.
    pub fn calls(self) -> u64 {
        self.0.into_inner().calls
    }
}

impl<D: Driver> Pen<'_, D> {
    fn runs(&mut self, timer: Timer) -> Option<bool> {
        self.calls += 1;
        self.running.get(timer)
    }

    fn arm(&mut self, timer: Timer, effect: Effect) {
        self.calls += 1;
        self.running.set(timer, None);
        self.enact(effect);
    }

    #[inline(never)]
    fn enact(&mut self, effect: Effect) {
        if self.steps.effects > 0 {
            self.steps.effects -= 1;
            return;
        }
        effect.enact(self.driver);
        self.steps.draft.push(effect);
    }

    /// A question ends the action, and each answer has an edge of its own.
    #[inline(never)]
    fn ask(&mut self, question: Question) -> u32 {
        let steps = &mut *self.steps;
        if let Some(answer) = steps.answers.get(self.answered) {
            self.answered += 1;
            return *answer;
        }
        let answer = question.ask(self.driver);
        if steps.place.is_some() {
            let first = steps.graph.add_edges(question.answers());
            steps.draft.question = Some(question);
            steps.close(first);
            steps.place = Some(Place::Further(first + answer));
        }
        answer
    }
}

impl<D: Driver> Driver for Learner<'_, D> {
    fn arm(&mut self, timer: Timer, delay: Delay, stream: StreamId) {
        (self.0.get_mut()).arm(timer, Effect::Arm(timer, delay, stream));
    }

    fn arm_drawn(&mut self, timer: Timer, delay: DistributionId, stream: StreamId) {
        (self.0.get_mut()).arm(timer, Effect::ArmDrawn(timer, delay, stream));
    }

    fn cancel(&mut self, timer: Timer) {
        let pen = self.0.get_mut();
        if pen.runs(timer) != Some(false) {
            pen.running.set(timer, Some(false));
            pen.enact(Effect::Cancel(timer));
        }
    }

    fn pace(&mut self, timer: Timer, factor: f64) {
        let pen = self.0.get_mut();
        if pen.runs(timer) != Some(false) {
            pen.enact(Effect::Pace(timer, factor));
        }
    }

    fn is_armed(&self, timer: Timer) -> bool {
        let pen = &mut *self.0.borrow_mut();
        pen.runs(timer).unwrap_or_else(|| {
            let runs = pen.ask(Question::IsArmed(timer)) == 1;
            pen.running.set(timer, Some(runs));
            runs
        })
    }

    fn choose(&mut self, stream: StreamId, weights: &[f64]) -> usize {
        (self.0.get_mut()).ask(Question::Choice(stream, weights.into())) as usize
    }
}
