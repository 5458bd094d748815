//! Recording of an automaton call after a cache miss. See `docs/contributing/algorithms.md`.

use super::Scheduler;
use super::action::{Actions, TimerOperation};
use super::fingerprint::{self, Fingerprint};
use crate::automaton::{Delay, Driver, StreamId, Timer};
use crate::engine::memo::effect::Effect;

/// Timer operations and random choices of the current call so far, replayed or new.
#[derive(Default)]
pub struct CallLog {
    pub operations: Vec<TimerOperation>,
    pub answers: Vec<usize>,
}

impl CallLog {
    #[inline]
    pub fn clear(&mut self) {
        self.operations.clear();
        self.answers.clear();
    }

    pub fn is_empty(&self) -> bool {
        self.operations.is_empty() && self.answers.is_empty()
    }

    /// Logs timer operations and the choice that follows them; returns the key of the choice.
    pub fn answer(&mut self, operations: &[TimerOperation], answer: usize) -> Fingerprint {
        self.operations.extend_from_slice(operations);
        self.answers.push(answer);
        fingerprint::of_answer(self.answers.len() - 1, answer)
    }

    /// Logs the operations up to `last`, whose replay diverged from the recording.
    #[cold]
    pub fn log_divergence(&mut self, operations: &[TimerOperation], last: &TimerOperation) {
        let earlier = operations
            .iter()
            .take_while(|operation| !std::ptr::eq(*operation, last));
        self.operations.extend(earlier);
        self.operations.push(TimerOperation {
            is_armed: !last.is_armed,
            ..*last
        });
    }

    /// Fingerprint of the timers that were armed or cancelled.
    pub fn change_of_timers(&self) -> Fingerprint {
        let changed = self
            .operations
            .iter()
            .filter(|operation| operation.was_armed != operation.is_armed);
        changed.fold(0, |sum, operation| {
            sum ^ fingerprint::of_running(operation.effect.timer())
        })
    }
}

/// Driver that re-executes a call from its start. It skips the part that was already replayed, and
/// records and forwards the rest.
pub struct CallRecorder<'a, const W: usize, C: Scheduler> {
    log: &'a mut CallLog,
    clock: &'a mut C,
    actions: &'a mut Actions<W>,
    /// Number of logged timer operations that the re-execution has passed.
    done: usize,
    /// Number of logged choices that it has passed.
    answered: usize,
    /// Index of the first timer operation after the last choice.
    pub since: usize,
    /// Indices of the actions that end with new choices.
    pub choices: Vec<u32>,
}

impl<'a, const W: usize, C: Scheduler> CallRecorder<'a, W, C> {
    pub fn new(log: &'a mut CallLog, clock: &'a mut C, actions: &'a mut Actions<W>) -> Self {
        CallRecorder {
            log,
            clock,
            actions,
            done: 0,
            answered: 0,
            since: 0,
            choices: Vec::new(),
        }
    }

    #[inline(never)]
    fn apply(&mut self, effect: Effect) {
        if self.done == self.log.operations.len() {
            let was_armed = self.clock.is_armed(effect.timer());
            effect.apply(self.clock);
            let is_armed = self.clock.is_armed(effect.timer());
            self.log.operations.push(TimerOperation {
                effect,
                was_armed,
                is_armed,
            });
        }
        self.done += 1;
    }
}

impl<const W: usize, C: Scheduler> Driver for CallRecorder<'_, W, C> {
    fn arm(&mut self, timer: Timer, delay: Delay, stream: StreamId) {
        if !self.clock.is_disabled(timer) {
            self.apply(Effect::Arm(timer, delay, stream));
        }
    }

    fn cancel(&mut self, timer: Timer) {
        if self.is_armed(timer) || self.clock.observes_cancel(timer) {
            self.apply(Effect::Cancel(timer));
        }
    }

    fn pace(&mut self, timer: Timer, factor: f64) {
        if self.is_armed(timer) {
            self.apply(Effect::Pace(timer, factor));
        }
    }

    #[inline(always)]
    fn is_armed(&self, timer: Timer) -> bool {
        // The scheduler is ahead by the operations already replayed.
        for operation in &self.log.operations[self.done..] {
            if operation.effect.timer() == timer {
                return operation.was_armed;
            }
        }
        self.clock.is_armed(timer)
    }

    fn choose(&mut self, stream: StreamId, weights: &[f64]) -> usize {
        if self.answered == self.log.answers.len() {
            let operations = &self.log.operations[self.since..];
            self.choices
                .push(self.actions.choosing(operations, stream, weights));
            self.log.answers.push(self.clock.choose(stream, weights));
        }
        self.since = self.done;
        self.answered += 1;
        self.log.answers[self.answered - 1]
    }
}
