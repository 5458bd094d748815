//! The response time of a request: its calls to each tier one after the other, and its retries.

use super::Queue;
use super::call::Call;
use crate::automaton::special::log;
use crate::automaton::survival::{Survival, zero_of};
use crate::scenario::service_time::{Balance, ServiceTime};
use std::hash::{Hash, Hasher};

/// The correlation of successive waits in one full queue; fitted to simulations.
const PERSISTENCE: f64 = 0.85;
/// Lets a [`Pool`] own its queues, which otherwise borrow their service time.
static PLACEHOLDER_TIME: ServiceTime = ServiceTime::EXPONENTIAL;

/// The servers of a tier, as far as the response time depends on them.
#[derive(Clone, Debug)]
pub struct Pool {
    /// Mean calls for each request.
    calls: f64,
    /// A call that takes longer has failed, in seconds.
    deadline_s: Option<f64>,
    time: ServiceTime,
    /// With their shares of the served calls. `time` stands for that of the queues.
    queues: Vec<(f64, Queue<'static>)>,
}

impl Pool {
    /// `queues` come with their numbers of served calls, in any unit, and have one service time.
    pub fn new(calls: f64, deadline_s: Option<f64>, queues: &[(f64, Queue<'_>)]) -> Pool {
        let total: f64 = queues.iter().map(|(served, _)| served).sum();
        let time = &PLACEHOLDER_TIME;
        let normalise =
            |(served, queue): &(f64, Queue<'_>)| (served / total, queue.with_time(time));
        Pool {
            calls,
            deadline_s,
            time: queues.first().map_or(time, |(_, queue)| queue.time).clone(),
            queues: queues
                .iter()
                .filter(|(served, _)| *served > 0.0)
                .map(normalise)
                .collect(),
        }
    }

    /// How far a further call meets the same queue. Balancing makes the queues move together.
    fn same_queue(&self, queue: &Queue<'_>) -> f64 {
        match self.time.balance {
            Balance::Random => 1.0 / queue.peers.max(1.0),
            Balance::RoundRobin => 1.0 / queue.peers.max(1.0).sqrt(),
            Balance::LeastConnections | Balance::SharedQueue => 1.0,
        }
    }

    fn one_call(&self) -> Mixture {
        let call = |(share, queue): &(f64, Queue<'_>)| {
            let visits = 1.0 + (self.calls - 1.0).max(0.0) * self.same_queue(queue);
            let call = Call::at(&queue.with_time(&self.time), visits)?;
            let late = self.deadline_s.map_or(0.0, |seconds| call.above(seconds));
            (late < 1.0).then_some(ServerCall {
                share: *share,
                call,
                late,
            })
        };
        Mixture(self.queues.iter().filter_map(call).collect())
    }

    /// The time that a request spends in all its calls.
    fn all_calls(&self) -> Survival {
        let call = self.one_call().table();
        let (whole, part) = (self.calls as u32, self.calls.fract());
        let correlation = self.correlation(&call).sqrt();
        // The sum of equally correlated gamma variates, as one of independent ones.
        let sum = |count: u32| match count {
            0 => Survival::constant(0.0),
            1 => call.clone(),
            _ => {
                let common = call.times(1.0 + f64::from(count - 1) * correlation);
                common.plus(&call.repeated(count - 1).times(1.0 - correlation))
            }
        };
        if part == 0.0 {
            return sum(whole);
        }
        let (fewer, more) = (sum(whole), sum(whole + 1));
        let above = |time| (1.0 - part) * fewer.above(time) + part * more.above(time);
        Survival::tabulate(more.mean(), &above)
    }

    /// The correlation of the response times of two calls of a request, which meet the same queue.
    fn correlation(&self, call: &Survival) -> f64 {
        let variance = call.scv() * call.mean().powi(2);
        if self.calls <= 1.0 || variance <= 0.0 {
            return 0.0;
        }
        let of_queue = |(share, queue): &(f64, Queue<'_>)| {
            let of_waits = 1.0 - self.time.scv() * queue.service_s.powi(2) / variance;
            share
                * of_waits.max(0.0)
                * self.same_queue(queue)
                * PERSISTENCE
                * queue.utilisation.min(1.0).sqrt()
        };
        self.queues.iter().map(of_queue).sum::<f64>().min(1.0)
    }
}

impl Hash for Pool {
    /// Equal for equal queues of one tier.
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.queues.len().hash(state);
        for (share, queue) in &self.queues {
            let numbers = [
                *share,
                queue.utilisation,
                queue.mixed_s,
                queue.service_s,
                queue.peers,
            ];
            (numbers.map(f64::to_bits), queue.workers).hash(state);
        }
    }
}

/// The call at one kind of server.
#[derive(Clone, Debug)]
struct ServerCall {
    /// Its share of the tier's served calls.
    share: f64,
    call: Call,
    /// The probability that it misses the deadline.
    late: f64,
}

/// A call at any server of a tier, given that it meets its deadline.
#[derive(Clone, Debug)]
struct Mixture(Vec<ServerCall>);

impl Mixture {
    fn mean(&self, of: impl Fn(&Call, f64) -> f64) -> f64 {
        let total: f64 = self.0.iter().map(|part| part.share).sum();
        let weighted = |part: &ServerCall| part.share / total * of(&part.call, part.late);
        self.0.iter().map(weighted).sum()
    }

    fn above(&self, seconds: f64) -> f64 {
        self.mean(|call, late| (call.above(seconds) - late).max(0.0) / (1.0 - late))
    }

    fn usual_s(&self) -> f64 {
        self.mean(|call, _| call.mean_s)
    }

    fn table(&self) -> Survival {
        Survival::tabulate(self.usual_s(), &|seconds| self.above(seconds))
    }
}

/// Requests that first spend a uniformly distributed time in failed attempts and backoff.
#[derive(Clone, Copy, Debug)]
pub struct Retried {
    /// Their share of the served requests.
    pub share: f64,
    pub between_s: [f64; 2],
}

#[derive(Clone, Debug)]
enum Attempt {
    Call(Mixture),
    /// The time in all tiers but the last, and in the last.
    Sum(Survival, Survival),
}

/// The distribution over the requests that are served by queues with a steady state.
#[derive(Clone, Debug)]
pub struct Response {
    attempt: Attempt,
    /// The classes of retried requests, and the survival function of their last attempt.
    retried: Option<(Vec<Retried>, Survival)>,
    /// The share that misses the deadline, and is left out.
    late: f64,
    /// A typical response time in seconds, which sets the scale of searches and tables.
    pub usual_s: f64,
}

impl Response {
    pub fn new(pools: &[Pool], retried: &[Retried]) -> Response {
        let (attempt, usual_s) = match pools {
            [only] if only.calls == 1.0 => {
                let call = only.one_call();
                let usual_s = call.usual_s();
                (Attempt::Call(call), usual_s)
            }
            _ => {
                let nothing = || Survival::constant(0.0);
                let mut tiers = pools.iter().map(Pool::all_calls);
                let last = tiers.next_back().unwrap_or_else(nothing);
                let others = tiers.reduce(|a, b| a.plus(&b)).unwrap_or_else(nothing);
                let usual_s = others.mean() + last.mean();
                (Attempt::Sum(others, last), usual_s)
            }
        };
        let mut response = Response {
            attempt,
            retried: None,
            late: 0.0,
            usual_s,
        };
        if !retried.is_empty() {
            let last = Survival::tabulate(usual_s, &|seconds| response.above(seconds));
            response.retried = Some((retried.to_vec(), last));
        }
        response
    }

    /// Conditions the distribution of redispatched requests on an answer within the deadline.
    pub(crate) fn within(mut self, deadline_s: Option<f64>) -> Response {
        self.late = deadline_s.map_or(0.0, |seconds| self.above(seconds));
        self
    }

    /// The share of requests that take longer than `seconds`.
    pub fn above(&self, seconds: f64) -> f64 {
        let attempt = match &self.attempt {
            Attempt::Call(call) => call.above(seconds),
            Attempt::Sum(first, second) => first.sum_above(second, seconds),
        };
        let Some((retried, last)) = &self.retried else {
            return attempt;
        };
        let more = |class: &Retried| {
            let [from, to] = class.between_s.map(|spent| seconds - spent);
            let above = if from > to {
                last.integral(to, from) / (from - to)
            } else {
                last.above(from)
            };
            class.share * (above - attempt)
        };
        let above = attempt + retried.iter().map(more).sum::<f64>();
        ((above - self.late) / (1.0 - self.late)).clamp(0.0, 1.0)
    }
}

/// The time at which a survival function falls to `share`; infinite if it never does. `usual_s` is
/// a time of its order of magnitude.
pub fn exceeded_by(share: f64, usual_s: f64, above: impl Fn(f64) -> f64) -> f64 {
    if above(0.0) <= share {
        return 0.0;
    }
    let (mut low, mut high) = (0.0, usual_s.max(1e-9));
    while above(high) > share {
        if high > 1e12 {
            return f64::INFINITY;
        }
        (low, high) = (high, 4.0 * high);
    }
    zero_of(|time| log(above(time).max(1e-30) / share), low, high, 1e-9)
}
