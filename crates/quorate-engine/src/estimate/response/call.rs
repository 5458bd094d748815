//! The response time of one call at one server: waiting plus service.

use super::Queue;
use super::wait::Wait;
use crate::automaton::special::{exp, expm1, gamma_above};
use crate::automaton::survival::Survival;
use crate::scenario::load::Discipline;

/// Under processor sharing, the service times are cut into this many classes. The largest then holds 6%
/// of the calls.
const CLASSES: u32 = 64;

/// The classes end at the service time that a share of `exp(-TAIL_LOG)` of the calls exceeds.
const TAIL_LOG: f64 = 20.0;

/// The correction for repeated visits fades at this multiple of the share of lost calls, so it ends at 5%.
const FADE_PER_LOSS: f64 = 20.0;

/// The distribution over the calls that are served.
#[derive(Clone, Debug)]
pub(super) struct Call {
    service: Survival,
    /// The wait as a mixture: the weight and the distribution of each part.
    waits: Vec<(f64, Survival)>,
    /// The part of the calls that share the processor instead.
    sharing: Vec<Class>,
    pub mean_s: f64,
}

/// Calls of one size under processor sharing. Their delay has a gamma distribution.
#[derive(Clone, Copy, Debug)]
struct Class {
    /// The bounds of their service times, in seconds, and their share of all calls.
    service_s: [f64; 2],
    share: f64,
    /// The share of them that is delayed at all.
    delayed: f64,
    shape: f64,
    /// As a multiple of the service time.
    scale: f64,
}

impl Call {
    /// `None` if the queue grows without bound. A request makes `visits` calls to this queue.
    pub fn at(queue: &Queue<'_>, visits: f64) -> Option<Call> {
        let service = match queue.time.shape.as_ref() {
            Some(shape) => shape.survival.times(queue.service_s),
            None => Survival::exponential(queue.service_s),
        };
        let mut call = Call {
            service,
            waits: vec![(1.0, Survival::constant(0.0))],
            sharing: Vec::new(),
            mean_s: queue.service_s,
        };
        if queue.delaying_s() > 0.0 {
            // Requests that return to a queue take turns, as under processor sharing, so that the
            // variability of their calls matters less.
            let scv = queue.shape().map_or(1.0, |shape| shape.scv);
            let shared = 1.0 + (scv - 1.0) * 2.0 / (1.0 + visits);
            let wait = Wait::of(queue)?;
            let stretch = (1.0 + shared) / (1.0 + scv);
            // The waits of a full queue are those of its limit.
            let part = (1.0 - FADE_PER_LOSS * wait.lost).max(0.0);
            let wait = wait.stretched(1.0 + part * (stretch - 1.0));
            call.mean_s += wait.mean_s();
            call.waits = wait.mixture();
            if queue.discipline == Discipline::ProcessorSharing {
                call.share_processor(queue, wait.mean_s());
            }
        }
        Some(call)
    }

    /// The mean delay is exact for random balancing, and for one worker and exponential times so is
    /// the variance (Coffman, Muntz and Trotter 1970). Limits act as in a queue, which takes over to
    /// the extent that they shorten the delay.
    fn share_processor(&mut self, queue: &Queue<'_>, limited_s: f64) {
        let mut unlimited = *queue;
        (unlimited.places, unlimited.patience_s) = (None, None);
        let Some(wait) = Wait::of(&unlimited).filter(|wait| wait.mean_s() > 1e-9 * queue.service_s)
        else {
            return;
        };
        let part = (limited_s / wait.mean_s()).min(1.0);
        self.waits.iter_mut().for_each(|wait| wait.0 *= 1.0 - part);
        // The number of other calls beyond the workers is geometric.
        let (busy, mean) = (wait.above(0.0), wait.mean_s() / queue.service_s);
        let workers = f64::from(queue.pooled().workers);
        let spare = (busy / (mean * workers)).min(1.0);
        let variance = mean * mean * ((2.0 - spare) / busy - 1.0);
        let correlation_time =
            0.5 * (1.0 + queue.time.scv()) / (spare * (1.0 + (workers - 1.0) * spare));
        let (mut from_s, mut above) = (0f64, 1.0);
        for class in 1..=CLASSES {
            // Equal classes at first, then ever smaller ones.
            let next = exp(-TAIL_LOG * (f64::from(class) / f64::from(CLASSES)).powi(2));
            let to_s = self.service.exceeded_by(next);
            let middle_s = self.service.exceeded_by(0.5 * (above + next));
            // A long call averages over the changes in their number.
            let span = (middle_s / queue.service_s / correlation_time).max(1e-4);
            let class_variance = variance * 2.0 * (span + expm1(-span)) / (span * span);
            // Match the mean and this variance with an atom at zero and a gamma distribution.
            let ratio = class_variance / (mean * mean);
            let delayed = busy.max((2.0 - spare) / (1.0 + ratio)).min(1.0);
            let scv = (delayed * (1.0 + ratio) - 1.0).max(1e-3);
            self.sharing.push(Class {
                service_s: [from_s.max(2.0 * middle_s - to_s), to_s],
                share: part * (above - next),
                delayed,
                shape: 1.0 / scv,
                scale: mean / delayed * scv,
            });
            (from_s, above) = (to_s, next);
        }
    }

    /// The share of calls that take longer than `seconds`.
    pub fn above(&self, seconds: f64) -> f64 {
        let queued =
            |(weight, wait): &(f64, Survival)| weight * self.service.sum_above(wait, seconds);
        let queued: f64 = self.waits.iter().map(queued).sum();
        let shared: f64 = self.sharing.iter().map(|class| class.above(seconds)).sum();
        (queued + shared).clamp(0.0, 1.0)
    }
}

impl Class {
    fn above(&self, seconds: f64) -> f64 {
        let [from_s, to_s] = self.service_s;
        if seconds < from_s {
            return self.share;
        }
        // Service times are uniform within the class. Those not `longer` already need a delay to be late.
        let (longer, service_s) = if seconds < to_s {
            ((to_s - seconds) / (to_s - from_s), 0.5 * (from_s + seconds))
        } else {
            (0.0, 0.5 * (from_s + to_s))
        };
        let delay = (seconds / service_s - 1.0) / self.scale;
        let late = if delay < 100.0 + 3.0 * self.shape {
            self.delayed * gamma_above(self.shape, delay)
        } else {
            0.0
        };
        self.share * (longer + (1.0 - longer) * late)
    }
}
