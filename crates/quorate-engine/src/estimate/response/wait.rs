//! The distribution of the waiting time at a server with any service times and any balancing.
//!
//! The wait of a delayed call is a geometric sum of ladder heights (Pollaczek-Khinchine), which
//! comes out as a few exponential terms. With several workers, a ladder height is the time until
//! the first of `k` calls ends, where `k` falls from all workers in light traffic to one in heavy
//! traffic; both limits are exact. Timeouts and queue limits cut the distribution off. All of it is
//! exact for exponential service times. Times are in mean intervals between the departures of a
//! busy server.
//!
//! Reference: Tijms, *A First Course in Stochastic Models* (2003), chapter 9.

use super::Queue;
use crate::automaton::special::{exp, expm1, gamma_above, log, log1p, pow};
use crate::automaton::survival::{Survival, zero_of};
use crate::estimate::queueing::erlang_b;
use crate::scenario::service_time::{Balance, Ladder, Phase};

/// The formulas divide by zero at full utilisation, and keep this distance from it.
const NEAR_FULL: f64 = 1e-6;
/// Below this load, the wait of a delayed call is one ladder height.
const LIGHT: f64 = 1e-4;
/// How far least connections is from a shared queue towards a loss system; fitted to simulations.
const IDLING: f64 = 0.15;
/// The weight of a further worker against that of a place in the queue; likewise fitted.
const SCATTER: f64 = 0.3;
/// A limit that a share of less than `exp(-28)`, or 7e-13, of the delayed calls reaches is ignored.
const LOG_NEGLIGIBLE: f64 = -28.0;

const EXPONENTIAL: [Ladder; 1] = [Ladder::Gamma {
    mean: 1.0,
    shape: 1.0,
}];

/// The wait from which calls are lost.
#[derive(Clone, Copy, Debug)]
enum Barrier {
    None,
    Patience(f64),
    /// The time to serve a full queue, as a gamma distribution.
    Places {
        shape: f64,
        scale: f64,
    },
}

impl Barrier {
    /// The logarithm of the mean of `exp(-rate * barrier)`.
    fn log_transform(self, rate: f64) -> f64 {
        match self {
            Barrier::None => f64::NEG_INFINITY,
            Barrier::Patience(time) => -rate * time,
            Barrier::Places { shape, scale } => -shape * log1p(rate * scale),
        }
    }

    /// Its distribution when weighted by `exp(-rate * barrier)`.
    fn tilted(self, rate: f64) -> Barrier {
        match self {
            Barrier::Places { shape, scale } => Barrier::Places {
                shape,
                scale: scale / (1.0 + rate * scale),
            },
            other => other,
        }
    }

    fn mean(self) -> f64 {
        match self {
            Barrier::None => 0.0,
            Barrier::Patience(time) => time,
            Barrier::Places { shape, scale } => shape * scale,
        }
    }

    fn log_above(self, time: f64) -> f64 {
        match self {
            Barrier::Patience(patience) if time >= patience => f64::NEG_INFINITY,
            Barrier::None | Barrier::Patience(_) => 0.0,
            Barrier::Places { shape, scale } => {
                let x = time / scale;
                let above = gamma_above(shape, x);
                if above > 1e-280 {
                    return log(above);
                }
                // Near underflow, take the asymptotic form of the tail.
                shape * log(x) - x - libm::lgamma(shape) - log(x - shape + 1.0)
            }
        }
    }
}

/// The waiting time of the calls that are served.
#[derive(Clone, Debug)]
pub(super) struct Wait {
    /// Without a barrier, a wait exceeds `t` with the sum of `weight * exp(-rate * t)`.
    terms: Vec<Phase>,
    barrier: Barrier,
    /// A timeout that is longer than the wait in a full queue.
    patience: f64,
    /// The logarithm of a divisor that keeps the terms of an overload finite.
    shift: f64,
    /// The unit of time, in seconds.
    unit_s: f64,
    /// The share of calls that are never served.
    pub lost: f64,
}

impl Wait {
    /// `None` if the queue grows without bound.
    pub fn of(queue: &Queue<'_>) -> Option<Wait> {
        let queue = &queue.pooled();
        if queue.utilisation >= 1.0 && queue.places.is_none() && queue.patience_s.is_none() {
            return None;
        }
        let utilisation = match queue.utilisation {
            near if (near - 1.0).abs() < NEAR_FULL => 1.0 - NEAR_FULL,
            other => other,
        };
        let delayed = Delayed::of(queue, utilisation);
        let busy = all_busy(queue, utilisation, delayed.load);
        let unit_s = queue.delaying_s() / f64::from(queue.workers);
        let mut wait = Wait {
            terms: delayed.terms.clone(),
            barrier: Barrier::None,
            patience: f64::INFINITY,
            shift: 0.0,
            unit_s,
            lost: 0.0,
        };
        wait.terms.iter_mut().for_each(|term| term.weight *= busy);
        if let Some(patience) = queue.patience_s.map(|seconds| seconds / unit_s) {
            wait.barrier = Barrier::Patience(patience);
            wait.lost = wait.loss(utilisation, |rate| -rate * patience);
        }
        if let Some(places) = queue.places.map(f64::from) {
            // The distributional form of Little's law gives the length of the queue.
            let full = |rate: f64| -places * log((1.0 + rate / delayed.load).max(1e-3));
            wait.lost = wait.lost.max(wait.loss(utilisation, full));
            match wait.barrier {
                Barrier::Patience(patience) if patience < places => {}
                Barrier::Patience(patience) => {
                    (wait.barrier, wait.patience) = (delayed.barrier(queue, places), patience);
                }
                _ => wait.barrier = delayed.barrier(queue, places),
            }
        }
        wait.shift = wait.overflow_shift(|rate| wait.barrier.log_transform(rate));
        Some(wait)
    }

    /// The largest of the terms' exponents, at least zero. Subtracting it keeps `exp` finite.
    fn overflow_shift(&self, log: impl Fn(f64) -> f64) -> f64 {
        self.terms
            .iter()
            .map(|term| log(term.rate))
            .fold(0.0, f64::max)
    }

    /// The share of lost calls, from the share that would exceed the limit if there were none.
    fn loss(&self, utilisation: f64, log_beyond: impl Fn(f64) -> f64) -> f64 {
        let shift = self.overflow_shift(&log_beyond);
        let beyond = |term: &Phase| term.weight * exp(log_beyond(term.rate) - shift);
        let beyond: f64 = self.terms.iter().map(beyond).sum();
        ((1.0 - utilisation) * beyond / (exp(-shift) - utilisation * beyond)).clamp(0.0, 1.0)
    }

    /// The sum over the terms, as a mean over the served calls. `of` also gets the term's factor
    /// at the barrier.
    fn of_served(&self, of: impl Fn(f64, f64) -> f64) -> f64 {
        let (mut sum, mut served) = (0.0, exp(-self.shift));
        for term in &self.terms {
            let cut = exp(self.barrier.log_transform(term.rate) - self.shift);
            sum += term.weight * of(term.rate, cut);
            served -= term.weight * cut;
        }
        (sum / served).max(0.0)
    }

    /// The share of the calls within the barrier that wait longer than `time`.
    fn above_barrier(&self, time: f64) -> f64 {
        let open = self.barrier.log_above(time);
        let above = self.of_served(|rate, cut| {
            let later = if cut > 0.0 {
                cut * exp(self.barrier.tilted(rate).log_above(time))
            } else {
                0.0
            };
            exp(open - rate * time - self.shift) - later
        });
        above.min(1.0)
    }

    /// The share of served calls that wait longer than `seconds`.
    pub fn above(&self, seconds: f64) -> f64 {
        let above = self.above_barrier(seconds / self.unit_s);
        if self.patience.is_infinite() {
            return above;
        }
        let impatient = self.above_barrier(self.patience);
        ((above - impatient) / (1.0 - impatient)).max(0.0)
    }

    pub fn mean_s(&self) -> f64 {
        let mean = self.of_served(|rate, cut| {
            (exp(-self.shift) - cut) / rate - cut * self.barrier.tilted(rate).mean()
        });
        mean.min(self.patience) * self.unit_s
    }

    /// Multiplies all waits by a factor.
    pub fn stretched(mut self, factor: f64) -> Wait {
        self.unit_s *= factor;
        self
    }

    /// Whether the limits lose so few calls that the wait is the sum of its terms.
    fn is_unlimited(&self) -> bool {
        let is_far = |term: &Phase| self.barrier.log_transform(term.rate) < LOG_NEGLIGIBLE;
        self.terms.iter().all(is_far)
    }

    /// The wait in seconds as a mixture, whose weights may be negative.
    pub fn mixture(&self) -> Vec<(f64, Survival)> {
        if !self.is_unlimited() {
            let usual_s = self.mean_s().max(self.unit_s);
            return vec![(1.0, Survival::tabulate(usual_s, &|time| self.above(time)))];
        }
        let part = |term: &Phase| (term.weight, Survival::exponential(self.unit_s / term.rate));
        let delayed: f64 = self.terms.iter().map(|term| term.weight).sum();
        let prompt = (1.0 - delayed, Survival::constant(0.0));
        self.terms.iter().map(part).chain([prompt]).collect()
    }
}

/// The wait of a call that finds all workers busy, without limits.
struct Delayed {
    terms: Vec<Phase>,
    /// The utilisation of a single worker with random arrivals that has such waits.
    load: f64,
    /// The mean ladder height.
    height: f64,
}

impl Delayed {
    fn of(queue: &Queue<'_>, utilisation: f64) -> Delayed {
        let ladders = queue
            .shape()
            .map_or(&EXPONENTIAL[..], |shape| &shape.ladders);
        let spare = (1.0 - utilisation).max(0.0);
        // This is the `k` of the module's header. Ladders exist for powers of two, so the two nearest are mixed.
        let workers = 1.0 + f64::from(queue.workers - 1) * spare * spare;
        let position = libm::log2(workers).min((ladders.len() - 1) as f64);
        let mut mixed = Delayed {
            terms: Vec::new(),
            load: 0.0,
            height: 0.0,
        };
        let parts = [1.0 - position.fract(), position.fract()];
        for (ladder, part) in ladders[position as usize..].iter().zip(parts) {
            if part > 0.0 {
                let (load, terms) = solve(ladder, queue, utilisation);
                mixed.load += part * load;
                mixed.height += part * ladder.mean();
                mixed.terms.extend(terms.iter().map(|term| Phase {
                    weight: part * term.weight,
                    rate: term.rate,
                }));
            }
        }
        mixed
    }

    /// The barrier of a queue limit: exact for exponential service times.
    fn barrier(&self, queue: &Queue<'_>, places: f64) -> Barrier {
        if places == 0.0 {
            return Barrier::Patience(0.0);
        }
        // Over less than a service time, the departures of many workers are a Poisson stream.
        let others = SCATTER * f64::from(queue.workers - 1);
        let scv = ((2.0 * self.height - 1.0) * places + others) / (places + others);
        let scv = scv.max(0.01);
        let rate = self
            .terms
            .iter()
            .map(|term| term.rate)
            .fold(f64::INFINITY, f64::min);
        let scale = if rate > 0.0 {
            expm1((scv * log1p(rate / self.load)).min(50.0)) / rate
        } else {
            scv / (1.0 - rate * scv)
        };
        Barrier::Places {
            shape: places / scv,
            scale,
        }
    }
}

/// The probability that a call finds all workers of its server busy; continued beyond 1 in overload.
fn all_busy(queue: &Queue<'_>, utilisation: f64, load: f64) -> f64 {
    let erlang_c = |workers: u32, utilisation: f64, load: f64| {
        let blocked = erlang_b(workers, utilisation * f64::from(workers));
        blocked / (1.0 - load * (1.0 - blocked))
    };
    match queue.balance() {
        Balance::RoundRobin if utilisation < 1.0 => {
            // Regular arrivals help many workers by the square root of what they help one.
            let power = 0.5 + 0.5 / f64::from(queue.workers).sqrt();
            let spare = (1.0 - utilisation) * pow((1.0 - load) / (1.0 - utilisation), power);
            erlang_c(queue.workers, 1.0 - spare, 1.0 - spare)
        }
        Balance::LeastConnections => {
            // Between a loss system and a shared queue: a worker can idle while calls wait.
            let pooled = utilisation + (load - utilisation).min(0.0) * IDLING;
            erlang_c(queue.pool_workers(), utilisation, pooled)
        }
        _ => erlang_c(queue.workers, utilisation, utilisation),
    }
}

/// The equivalent load and the terms of the wait of a delayed call.
fn solve(ladder: &Ladder, queue: &Queue<'_>, utilisation: f64) -> (f64, Vec<Phase>) {
    let (peers, variance) = (queue.peers, 2.0 * ladder.mean());
    let (load, stages) = match (queue.balance(), utilisation < 1.0) {
        (Balance::RoundRobin, true) => (utilisation, peers),
        (Balance::RoundRobin, false) => {
            let faster = variance / ((variance - 1.0).max(0.0) + 1.0 / peers);
            (1.0 + faster * (utilisation - 1.0), 1.0)
        }
        // The shortest queue grows by one when all have.
        (Balance::LeastConnections, true) => (pow(utilisation, peers), 1.0),
        (Balance::LeastConnections, false) => (1.0 + peers * (utilisation - 1.0), 1.0),
        _ => (utilisation, 1.0),
    };
    let load = load.max(LIGHT);
    // The rates solve `transform of the ladder height = 1 / arrivals(rate)`. Round robin makes the
    // intervals between arrivals a sum of `stages` exponential times.
    let arrivals = |rate: f64| {
        if stages > 1.0 && rate > 0.0 {
            rate / expm1((stages * log1p(rate / (stages * load))).min(20.0))
        } else {
            load
        }
    };
    match *ladder {
        Ladder::Gamma { mean, shape } if stages > 1.0 => {
            let inverse = |rate: f64| pow((1.0 - rate * mean / shape).max(0.0), shape);
            let rate = zero_of(|x| inverse(x) - arrivals(x), 0.0, shape / mean, 1e-11);
            let load = inverse(rate).max(LIGHT);
            (load, of_gamma(mean, shape, load))
        }
        Ladder::Gamma { mean, shape } => (load, of_gamma(mean, shape, load)),
        Ladder::Hyperexponential(ref phases) => of_hyperexponential(phases, load, arrivals),
    }
}

/// The Cramér-Lundberg term, and a second that corrects the start and the mean.
fn of_gamma(mean: f64, shape: f64, load: f64) -> Vec<Phase> {
    if shape < 1.001 {
        let rate = (1.0 - load) / mean;
        return vec![Phase { weight: 1.0, rate }];
    }
    let rate = -shape / mean * expm1(log(load) / shape);
    let weight = (1.0 - load) * pow(load, 1.0 / shape - 1.0) / (rate * mean);
    let by_mean = (weight - 1.0) / (weight / rate - mean / (1.0 - load));
    let second = Phase {
        weight: 1.0 - weight,
        // Near full load the mean hardly depends on it; the density then starts at zero.
        rate: if load < 0.99 && by_mean > rate {
            by_mean
        } else {
            weight * rate / (weight - 1.0)
        },
    };
    vec![Phase { weight, rate }, second]
}

/// One rate lies below each rate of the phases; partial fractions give the weights.
fn of_hyperexponential(
    phases: &[Phase],
    load: f64,
    arrivals: impl Fn(f64) -> f64,
) -> (f64, Vec<Phase>) {
    // The transform of the ladder height is a fraction; multiplying it out removes its poles.
    let polynomial = |rate: f64| {
        let (mut numerator, mut denominator) = (0.0, 1.0);
        for phase in phases {
            let factor = 1.0 - rate / phase.rate;
            numerator = numerator * factor + phase.weight * denominator;
            denominator *= factor;
        }
        denominator - numerator * arrivals(rate)
    };
    let fastest = phases[phases.len() - 1].rate;
    let (mut low, mut sign) = (-(load - 1.0).max(0.0) * 2.0 * fastest, 1.0);
    let mut rates = Vec::with_capacity(phases.len());
    for phase in phases {
        rates.push(zero_of(|x| sign * polynomial(x), low, phase.rate, 1e-13));
        (low, sign) = (phase.rate, -sign);
    }
    let term = |(index, &rate): (usize, &f64)| {
        let factors = phases.iter().zip(&rates).enumerate();
        let factors = factors.map(|(other, (phase, root))| {
            if other == index {
                1.0 - rate / phase.rate
            } else {
                (1.0 - rate / phase.rate) / (1.0 - rate / root)
            }
        });
        let weight = factors.product();
        Phase { weight, rate }
    };
    let mut terms: Vec<Phase> = rates.iter().enumerate().map(term).collect();
    let delayed: f64 = terms.iter().map(|term| term.weight).sum();
    terms.iter_mut().for_each(|term| term.weight /= delayed);
    (delayed, terms)
}
