//! The shape of a distribution of service times, with what queueing formulas need of it.
//! See docs/reference/scenario/load.md.

use super::hyperexponential::{self, Phase};
use crate::automaton::special::{exp, gamma_above, log, normal_above, normal_quantile, pow};
use crate::automaton::survival::{Survival, zero_of};

/// Ladder heights are fitted for 1, 2, 4 ... busy workers, this many times.
const LADDERS: usize = 9;
/// A lognormal tail ends at this normal score, one call in a million, or after the last percentile.
const LAST_SCORE: f64 = 4.75;
/// The largest lognormal parameter of the tail beyond the last percentile.
const MAX_SIGMA: f64 = 1.5;
/// The distance of knots, as a normal score.
const STEP: f64 = 0.15;
/// How far a stated mean may bend the curve between percentiles, as the logarithm of an exponent.
const MAX_BEND: f64 = 3.0;

/// A distribution with mean 1.
#[derive(Debug, PartialEq)]
pub struct Shape {
    pub survival: Survival,
    /// The squared coefficient of variation.
    pub scv: f64,
    /// For `2^index` workers: that many times the wait until the first of them finishes its call.
    pub ladders: Vec<Ladder>,
}

/// A ladder height: the waiting time is a sum of a geometric number of them.
#[derive(Debug, PartialEq)]
pub enum Ladder {
    /// With a shape of at least 1.
    Gamma { mean: f64, shape: f64 },
    /// By ascending rate.
    Hyperexponential(Vec<Phase>),
}

impl Ladder {
    fn fit(height: &Survival, mean: f64) -> Ladder {
        let scv = height.scv();
        let phases = (scv > 1.01).then(|| hyperexponential::fit(height, mean));
        match phases.filter(|phases| !phases.is_empty()) {
            Some(phases) => Ladder::Hyperexponential(phases),
            None => Ladder::Gamma {
                mean,
                shape: (1.0 / scv).clamp(1.0, 3.0),
            },
        }
    }

    pub fn mean(&self) -> f64 {
        match self {
            Ladder::Gamma { mean, .. } => *mean,
            Ladder::Hyperexponential(all) => {
                all.iter().map(|phase| phase.weight / phase.rate).sum()
            }
        }
    }
}

impl Shape {
    /// The gamma distribution with this squared coefficient of variation.
    pub fn gamma(scv: f64) -> Shape {
        let survival = if scv < 1e-5 {
            Survival::constant(1.0)
        } else {
            Survival::tabulate(1.0, &|time| gamma_above(1.0 / scv, time / scv))
        };
        Shape::new(survival, scv)
    }

    /// The shape of any distribution.
    pub fn of(times: &Survival) -> Shape {
        Shape::new(times.times(1.0 / times.mean()), times.scv())
    }

    fn new(survival: Survival, scv: f64) -> Shape {
        let mean = survival.mean();
        let rest = |time| survival.integral(time, f64::INFINITY) / mean;
        let residual = Survival::tabulate(1.0, &rest);
        let ladder = |index: usize| {
            let height = residual.shortest_of(f64::from(1u32 << index));
            // The first mean is known exactly, and gives the Pollaczek-Khinchine formula.
            let exact = (index == 0).then_some(0.5 * (1.0 + scv));
            Ladder::fit(&height, exact.unwrap_or_else(|| height.mean()))
        };
        Shape {
            ladders: (0..LADDERS).map(ladder).collect(),
            survival,
            scv,
        }
    }
}

/// Measured percentiles: at least two shares, ascending, with their times.
pub(super) struct Percentiles<'a>(pub &'a [(f64, f64)]);

/// A point of a normal probability plot, in which a lognormal distribution is a line of slope sigma.
#[derive(Clone, Copy)]
struct Point {
    score: f64,
    log_time: f64,
}

impl Percentiles<'_> {
    /// The distribution that is lognormal between neighbouring percentiles and beyond them.
    pub fn lognormal(&self) -> Survival {
        self.bent(0.0)
    }

    /// Like [`Self::lognormal`], bent to have this mean; or the means that are possible.
    pub fn with_mean(&self, mean: f64) -> Result<Survival, [f64; 2]> {
        let [min, max] = [MAX_BEND, -MAX_BEND].map(|bend| self.bent(bend).mean());
        if !(0.99 * min..=1.01 * max).contains(&mean) {
            return Err([min, max]);
        }
        let excess = |bend| self.bent(bend).mean() - mean.min(max).max(min);
        Ok(self.bent(zero_of(excess, -MAX_BEND, MAX_BEND, 1e-9)))
    }

    /// A positive `bend` shortens all times but the measured ones.
    fn bent(&self, bend: f64) -> Survival {
        let point = |(share, time): &(f64, f64)| Point {
            score: normal_quantile(*share),
            log_time: log(*time),
        };
        let points: Vec<Point> = self.0.iter().map(point).collect();
        let slope =
            |from: Point, to: Point| (to.log_time - from.log_time) / (to.score - from.score);
        let (first, last) = (points[0], points[points.len() - 1]);
        let power = exp(bend);
        let mut knots = Vec::new();
        let mut add_segment = |from: Point, to: f64, rise: f64, power: f64| {
            let steps = ((to - from.score) / STEP).ceil();
            for step in 0..=steps as u32 {
                let part = f64::from(step) / steps;
                let at = exp(from.log_time + rise * pow(part, power));
                knots.push((at, log(normal_above(from.score + part * (to - from.score)))));
            }
        };
        let begin = (first.score - 0.5).min(-3.0);
        let fall = slope(first, points[1]) * power * (first.score - begin);
        let start = Point {
            score: begin,
            log_time: first.log_time - fall,
        };
        add_segment(start, first.score, fall, 1.0);
        for pair in points.windows(2) {
            let (from, to) = (pair[0], pair[1]);
            add_segment(from, to.score, to.log_time - from.log_time, power);
        }
        // Nothing is known beyond the last percentile. A steep step before it, such as that to
        // a cache miss, must not be continued for ever.
        let overall = slope(first, last).min(MAX_SIGMA);
        let steepness = slope(points[points.len() - 2], last).min(overall) / power.max(1.0);
        let end = LAST_SCORE.max(last.score + 0.5);
        add_segment(last, end, steepness * (end - last.score), 1.0);
        // Keep the table monotonic despite rounding.
        for index in 1..knots.len() {
            let (previous_time, previous_log) = knots[index - 1];
            let (time, log_survival) = knots[index];
            knots[index] = (time.max(previous_time), log_survival.min(previous_log));
        }
        Survival::through(knots)
    }
}
