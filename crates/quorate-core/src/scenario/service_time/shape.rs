//! The shape of a distribution of service times, with what queueing formulas need of it.
//! See docs/reference/latency.md.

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
        let survival = match scv < 1e-5 {
            true => Survival::constant(1.0),
            false => Survival::tabulate(1.0, &|time| gamma_above(1.0 / scv, time / scv)),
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
        let point = |(share, time): &(f64, f64)| (normal_quantile(*share), log(*time));
        let points: Vec<(f64, f64)> = self.0.iter().map(point).collect();
        let slope = |pair: &[(f64, f64)]| (pair[1].1 - pair[0].1) / (pair[1].0 - pair[0].0);
        let (first, last) = (points[0], points[points.len() - 1]);
        let power = exp(bend);
        let mut knots = Vec::new();
        let mut add = |from: (f64, f64), to: f64, rise: f64, power: f64| {
            let steps = ((to - from.0) / STEP).ceil();
            for step in 0..=steps as u32 {
                let part = f64::from(step) / steps;
                let at = exp(from.1 + rise * pow(part, power));
                knots.push((at, log(normal_above(from.0 + part * (to - from.0)))));
            }
        };
        let begin = (first.0 - 0.5).min(-3.0);
        let fall = slope(&points) * power * (first.0 - begin);
        add((begin, first.1 - fall), first.0, fall, 1.0);
        for pair in points.windows(2) {
            add(pair[0], pair[1].0, pair[1].1 - pair[0].1, power);
        }
        // Nothing is known beyond the last percentile. A steep step before it, such as that to
        // a cache miss, must not be continued for ever.
        let overall = slope(&[first, last]).min(MAX_SIGMA);
        let steepness = slope(&points[points.len() - 2..]).min(overall) / power.max(1.0);
        let end = LAST_SCORE.max(last.0 + 0.5);
        add(last, end, steepness * (end - last.0), 1.0);
        for index in 1..knots.len() {
            let before = knots[index - 1];
            knots[index] = (knots[index].0.max(before.0), knots[index].1.min(before.1));
        }
        Survival::through(knots)
    }
}
