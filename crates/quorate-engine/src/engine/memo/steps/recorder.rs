//! Recording of a whole step after a cache miss. See `docs/contributing/algorithms.md`.

use super::{Effect, SegmentEnd, StepCache};
use crate::automaton::{Delay, DistributionId, Driver, StreamId, Timer};
use std::cell::RefCell;

/// Driver that records a step and forwards it to another driver. It skips the prefix that was
/// already replayed.
pub struct StepRecorder<'a, const W: usize, R>(
    // `Driver::is_armed` takes `&self` but has to be recorded.
    RefCell<RecorderState<'a, W, R>>,
);

struct RecorderState<'a, const W: usize, R> {
    cache: &'a mut StepCache<W>,
    driver: &'a mut R,
    /// The segment that is being written.
    at: u32,
    /// Number of replayed effects still to skip.
    effects: u32,
    /// Number of replayed answers already consumed.
    answered: usize,
}

impl<'a, const W: usize, R: Driver> StepRecorder<'a, W, R> {
    /// Starts recording at the unknown segment that [`StepCache::play_on`] returned.
    pub fn new(cache: &'a mut StepCache<W>, driver: &'a mut R, segment: u32) -> Self {
        let effects = cache.done;
        let mut recorder = RecorderState {
            cache,
            driver,
            at: segment,
            effects,
            answered: 0,
        };
        recorder.begin(segment);
        StepRecorder(RefCell::new(recorder))
    }

    /// The segment in which the step has ended.
    pub fn segment(self) -> u32 {
        self.0.into_inner().at
    }
}

impl<const W: usize, R: Driver> RecorderState<'_, W, R> {
    fn begin(&mut self, segment: u32) {
        self.at = segment;
        let index = self.cache.effects.len() as u32;
        let segment = &mut self.cache.segments[segment as usize];
        (segment.from, segment.to) = (index, index);
    }

    /// Records an effect and forwards it to the driver, unless it was already replayed.
    #[inline]
    fn apply(&mut self, effect: Effect) {
        if self.effects > 0 {
            self.effects -= 1;
            return;
        }
        let segment = &mut self.cache.segments[self.at as usize];
        if let (0, Effect::ArmDrawn(timer, delay, stream)) = (segment.len(), effect) {
            segment.arms = Some((timer, delay, stream));
        } else {
            segment.to += 1;
            self.cache.effects.push(effect);
        }
        effect.apply(self.driver);
    }

    /// The next replayed answer, if any is left.
    fn answer(&mut self) -> Option<u32> {
        let answer = self.cache.answers.get(self.answered).copied();
        self.answered += usize::from(answer.is_some());
        answer
    }

    /// Ends the segment with a query, allocating one successor segment per answer.
    fn ask(&mut self, answers: usize, answer: u32, end: impl FnOnce(u32) -> SegmentEnd) {
        let next = self.cache.blank(answers);
        self.cache.segments[self.at as usize].end = end(next);
        self.begin(next + answer);
    }
}

impl<const W: usize, R: Driver> Driver for StepRecorder<'_, W, R> {
    fn arm(&mut self, timer: Timer, delay: Delay, stream: StreamId) {
        self.0.get_mut().apply(Effect::Arm(timer, delay, stream));
    }

    fn arm_drawn(&mut self, timer: Timer, delay: DistributionId, stream: StreamId) {
        self.0
            .get_mut()
            .apply(Effect::ArmDrawn(timer, delay, stream));
    }

    fn cancel(&mut self, timer: Timer) {
        self.0.get_mut().apply(Effect::Cancel(timer));
    }

    fn pace(&mut self, timer: Timer, factor: f64) {
        self.0.get_mut().apply(Effect::Pace(timer, factor));
    }

    fn is_armed(&self, timer: Timer) -> bool {
        let recorder = &mut *self.0.borrow_mut();
        if let Some(answer) = recorder.answer() {
            return answer == 1;
        }
        let runs = recorder.driver.is_armed(timer);
        recorder.ask(2, u32::from(runs), |next| SegmentEnd::Asks(timer, next));
        runs
    }

    fn choose(&mut self, stream: StreamId, weights: &[f64]) -> usize {
        let recorder = self.0.get_mut();
        if let Some(answer) = recorder.answer() {
            return answer as usize;
        }
        let answer = recorder.driver.choose(stream, weights);
        let first_weight = recorder.cache.weights.len() as u32;
        recorder.cache.weights.extend_from_slice(weights);
        let count = weights.len();
        recorder.ask(count, answer as u32, |next| SegmentEnd::Chooses {
            stream,
            first_weight,
            count: count as u32,
            next,
        });
        answer
    }
}
