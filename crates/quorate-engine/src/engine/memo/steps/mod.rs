//! Memoisation of whole steps, as a decision tree for each state and timer. It stores every state,
//! so it suits models with a few thousand states.
//!
//! Reference: Michie, "Memo functions and machine learning" (1968).

mod recorder;

use super::effect::Effect;
use crate::automaton::{DistributionId, Disturbance, Driver, State, StreamId, Timer};
use crate::engine::branch::hash::BuildWordHasher;
use crate::engine::event_queue::FEW_TIMERS;
pub use recorder::StepRecorder;
use std::collections::HashMap;
use std::sync::Arc;

/// Approximate size limit in bytes. Beyond the CPU caches, a lookup is slower than the step itself.
const MAX_BYTES: usize = 16 << 20;
/// Number of misses after which the hit rate is evaluated.
const TRIAL_MISSES: u64 = 1024;
/// Large states shorten the trial to this many bytes of new states, since a miss costs about three
/// state copies.
const TRIAL_BYTES: u64 = 4 << 20;
/// Minimum number of misses in a trial.
const MIN_TRIAL_MISSES: u64 = 32;
/// Hits per miss that a trial needs to succeed: a hit rate of 94%.
const MIN_HITS_PER_MISS: u64 = 16;
/// The cache is dropped when failed trials outnumber successful ones by this much, which allows for
/// its warm-up.
const MAX_FAILED_TRIALS: u32 = 4;

/// End of a segment.
#[derive(Clone, Copy, Debug)]
enum SegmentEnd {
    /// Not yet recorded.
    Unknown,
    /// The step ends with the outcome at this index.
    Done(u32),
    /// The step asks whether a timer is armed. It continues with this segment if not, and with the
    /// next one if so.
    Asks(Timer, u32),
    /// A random choice. Alternative `i` continues with the segment `next + i`.
    Chooses {
        stream: StreamId,
        first_weight: u32,
        count: u32,
        next: u32,
    },
}

/// Result of a step.
#[derive(Clone, Copy, Debug, Default)]
pub struct Outcome {
    /// Index of the new state.
    pub state: u32,
    /// Effects of the step on measures and fault tracking.
    pub disturbance: Disturbance,
}

/// A step that only re-arms its own timer and affects no service. Most steps of a model without
/// protocols are renewals.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Renewal {
    pub state: u32,
    pub law: DistributionId,
    pub stream: StreamId,
    pub restorations: u16,
    pub is_fault: bool,
}

/// A sequence of timer operations between two queries.
#[derive(Clone, Copy, Debug)]
struct Segment {
    /// The first effect, stored inline if it is [`Effect::ArmDrawn`], as in nearly every step.
    arms: Option<(Timer, DistributionId, StreamId)>,
    /// Range of the other effects.
    from: u32,
    to: u32,
    end: SegmentEnd,
}

impl Segment {
    const BLANK: Segment = Segment {
        arms: None,
        from: 0,
        to: 0,
        end: SegmentEnd::Unknown,
    };

    #[inline]
    fn others(&self) -> std::ops::Range<usize> {
        self.from as usize..self.to as usize
    }

    /// Number of effects.
    fn len(&self) -> u32 {
        u32::from(self.arms.is_some()) + self.to - self.from
    }
}

/// Cache of whole steps and the states between them.
pub struct StepCache<const W: usize> {
    states: Vec<Arc<State<W>>>,
    /// Index of each state.
    numbers: HashMap<Arc<State<W>>, u32, BuildWordHasher>,
    /// First segment of each step, by state and then timer; zero if not recorded.
    steps: Vec<u32>,
    /// Renewals by state and timer, grown on demand.
    renewals: Vec<[Option<Renewal>; FEW_TIMERS]>,
    timers: usize,
    /// Segment 0 is a placeholder.
    segments: Vec<Segment>,
    effects: Vec<Effect>,
    outcomes: Vec<Outcome>,
    weights: Vec<f64>,
    /// Answers replayed in the current step.
    answers: Vec<u32>,
    /// Number of effects replayed in the current step.
    done: u32,
    /// Misses in the current trial.
    misses: u64,
    /// Misses that end a trial.
    trial_length: u64,
    failed_trials: u32,
}

impl<const W: usize> StepCache<W> {
    /// Creates an empty cache for a model with `timers` timers.
    pub fn new(timers: usize) -> StepCache<W> {
        StepCache {
            states: Vec::new(),
            numbers: HashMap::default(),
            steps: Vec::new(),
            renewals: Vec::new(),
            timers,
            segments: vec![Segment::BLANK],
            effects: Vec::new(),
            outcomes: Vec::new(),
            weights: Vec::new(),
            answers: Vec::new(),
            done: 0,
            misses: 0,
            trial_length: TRIAL_MISSES,
            failed_trials: 0,
        }
    }

    /// Empties the cache but keeps the trial counters.
    pub fn clear(&mut self) {
        *self = StepCache {
            misses: self.misses,
            failed_trials: self.failed_trials,
            ..StepCache::new(self.timers)
        };
    }

    /// The state with this index.
    #[inline]
    pub fn state(&self, number: u32) -> &State<W> {
        &self.states[number as usize]
    }

    /// Interns a state and returns its index.
    pub fn number(&mut self, state: &State<W>) -> u32 {
        if let Some(number) = self.numbers.get(state) {
            return *number;
        }
        let number = self.states.len() as u32;
        let fit = TRIAL_BYTES / state.bytes().max(1) as u64;
        self.trial_length = fit.clamp(MIN_TRIAL_MISSES, TRIAL_MISSES);
        let state = Arc::new(state.clone());
        self.states.push(state.clone());
        self.steps.resize(self.states.len() * self.timers, 0);
        self.numbers.insert(state, number);
        number
    }

    /// Fast path: replays a cached step that makes no queries.
    // The outcome is read in place after the effects: an earlier copy would be spilled and
    // reloaded.
    #[inline(always)]
    pub fn play(&mut self, state: u32, timer: Timer, driver: &mut impl Driver) -> Option<&Outcome> {
        let first = self.steps[self.step_index(state, timer)];
        let segment = &self.segments[first as usize];
        let SegmentEnd::Done(outcome) = segment.end else {
            return None;
        };
        self.apply(segment, driver);
        Some(&self.outcomes[outcome as usize])
    }

    /// Applies the timer operations of a segment.
    #[inline(always)]
    fn apply(&self, segment: &Segment, driver: &mut impl Driver) {
        if let Some((timer, delay, stream)) = segment.arms {
            driver.arm_drawn(timer, delay, stream);
        }
        for index in segment.others() {
            self.effects[index].apply(driver);
        }
    }

    #[inline]
    fn step_index(&self, state: u32, timer: Timer) -> usize {
        state as usize * self.timers + timer.0 as usize
    }

    /// Replays a step as far as it is cached. Returns its outcome, or the first unknown segment.
    pub fn play_on(
        &mut self,
        state: u32,
        timer: Timer,
        driver: &mut impl Driver,
    ) -> Result<Outcome, u32> {
        let index = self.step_index(state, timer);
        self.answers.clear();
        self.done = 0;
        if self.steps[index] == 0 {
            self.steps[index] = self.blank(1);
        }
        let mut at = self.steps[index];
        loop {
            let segment = self.segments[at as usize];
            self.done += segment.len();
            self.apply(&segment, driver);
            let (answer, next) = match segment.end {
                SegmentEnd::Done(outcome) => return Ok(self.outcomes[outcome as usize]),
                SegmentEnd::Asks(timer, next) => (u32::from(driver.is_armed(timer)), next),
                SegmentEnd::Chooses {
                    stream,
                    first_weight,
                    count,
                    next,
                } => {
                    let weights = &self.weights[first_weight as usize..][..count as usize];
                    (driver.choose(stream, weights) as u32, next)
                }
                SegmentEnd::Unknown => return Err(at),
            };
            self.answers.push(answer);
            at = next + answer;
        }
    }

    fn blank(&mut self, count: usize) -> u32 {
        let first = self.segments.len();
        self.segments.resize(first + count, Segment::BLANK);
        first as u32
    }

    /// Completes the recording of a step that ended in `segment`.
    pub fn learnt(&mut self, segment: u32, outcome: Outcome) {
        self.segments[segment as usize].end = SegmentEnd::Done(self.outcomes.len() as u32);
        self.outcomes.push(outcome);
        self.misses += 1;
    }

    /// Also stores a recorded step as a renewal, if it is one. It may touch the measures in
    /// `harmless`.
    pub(crate) fn note_renewal(&mut self, from: u32, timer: Timer, harmless: u64) {
        let segment = self.segments[self.steps[self.step_index(from, timer)] as usize];
        let (Some((armed, law, stream)), SegmentEnd::Done(outcome)) = (segment.arms, segment.end)
        else {
            return;
        };
        let Outcome { state, disturbance } = self.outcomes[outcome as usize];
        let is_quiet = disturbance.measures & !harmless | disturbance.blames == 0
            && !disturbance.planned()
            && disturbance.runaway().is_none();
        if armed == timer
            && segment.len() == 1
            && is_quiet
            && let Ok(restorations) = disturbance.restorations().try_into()
        {
            self.renewals.resize(self.states.len(), [None; FEW_TIMERS]);
            self.renewals[from as usize][timer.0 as usize] = Some(Renewal {
                state,
                law,
                stream,
                restorations,
                is_fault: disturbance.fault(),
            });
        }
    }

    /// Renewals by state and timer.
    pub(crate) fn renewals(&self) -> &[[Option<Renewal>; FEW_TIMERS]] {
        &self.renewals
    }

    /// Whether a trial has ended, so that [`StepCache::is_worth_it`] is due.
    pub fn is_on_trial(&self) -> bool {
        self.misses >= self.trial_length
    }

    /// Whether the cache pays, given the number of `steps` since the last evaluation.
    pub fn is_worth_it(&mut self, steps: u64) -> bool {
        let hits = steps.saturating_sub(self.misses);
        // With fewer hits than misses, give up at once.
        let hopeless = hits < self.misses;
        let worth = hits >= MIN_HITS_PER_MISS * self.misses;
        self.misses = 0;
        self.failed_trials = if worth {
            self.failed_trials.saturating_sub(1)
        } else {
            self.failed_trials + 1
        };
        self.failed_trials < MAX_FAILED_TRIALS && !hopeless
    }

    /// Whether the cache exceeds its size limit.
    pub fn is_full(&self) -> bool {
        let state = self.states.first().map_or(0, |state| state.bytes());
        let states =
            state * self.states.len() + self.numbers.capacity() * size_of::<(Arc<State<W>>, u32)>();
        let steps = self.segments.len() * size_of::<Segment>()
            + self.effects.len() * size_of::<Effect>()
            + self.outcomes.len() * size_of::<Outcome>()
            + size_of_val(&self.renewals[..])
            + self.weights.len() * size_of::<f64>()
            + self.steps.len() * size_of::<u32>();
        states + steps > MAX_BYTES
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::automaton::Delay;

    struct Log(Vec<Timer>);

    impl Driver for Log {
        fn arm(&mut self, timer: Timer, _: Delay, _: StreamId) {
            self.0.push(timer);
        }
        fn cancel(&mut self, timer: Timer) {
            self.0.push(timer);
        }
        fn pace(&mut self, timer: Timer, _: f64) {
            self.0.push(timer);
        }
        fn is_armed(&self, _: Timer) -> bool {
            true
        }
        fn choose(&mut self, _: StreamId, _: &[f64]) -> usize {
            0
        }
    }

    #[test]
    fn a_recorded_step_is_replayed() {
        let (mut cache, mut log) = (StepCache::<1>::new(2), Log(Vec::new()));
        let state = cache.number(&State::new(1, 1));
        let segment = cache.play_on(state, Timer(0), &mut log).unwrap_err();
        let mut recorder = StepRecorder::new(&mut cache, &mut log, segment);
        assert!(recorder.is_armed(Timer(1)));
        recorder.cancel(Timer(1));
        let segment = recorder.segment();
        cache.learnt(segment, Outcome::default());
        assert!(cache.play_on(state, Timer(0), &mut log).is_ok());
        assert_eq!(log.0, [Timer(1); 2]);
    }
}
