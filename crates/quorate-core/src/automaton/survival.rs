//! Distributions of times as tables: survival functions that are exponential between knots.
//!
//! The exponential distribution and a constant are exact, and so is the integral that adds two
//! tables. Relative accuracy does not fall in the tail, as it would on a lattice.

use super::special::{exp, expm1, log};

/// The logarithm of the smallest probability that a table holds. That is 4e-18, which rounds away beside
/// 1.
const FLOOR: f64 = -40.0;
/// A tabulated function ends below this probability.
const NEGLIGIBLE: f64 = 1e-12;
/// The relative error of the logarithm at which a segment is split once more.
const TOLERANCE: f64 = 6e-3;
/// The relative width to which a jump is located.
const RESOLUTION: f64 = 1e-3;

#[derive(Clone, Copy, Debug, PartialEq)]
struct Knot {
    at: f64,
    /// The logarithm of the probability of a longer time.
    log: f64,
}

/// The distribution of a finite time. Two knots at one time are a jump.
#[derive(Clone, Debug, PartialEq)]
pub struct Survival {
    knots: Vec<Knot>,
}

impl Survival {
    /// From ascending times, each with the logarithm of the probability of a longer one.
    pub fn through(points: impl IntoIterator<Item = (f64, f64)>) -> Survival {
        let mut knots = vec![Knot { at: 0.0, log: 0.0 }];
        knots.extend(points.into_iter().map(|(at, log)| Knot { at, log }));
        Survival { knots }.closed()
    }

    /// Ends the table with a jump to [`FLOOR`].
    fn closed(mut self) -> Survival {
        let last = self.knots[self.knots.len() - 1];
        if last.log > FLOOR {
            self.knots.push(Knot { log: FLOOR, ..last });
        }
        self
    }

    pub fn constant(time: f64) -> Survival {
        Survival::through([(time, 0.0)])
    }

    pub fn exponential(mean: f64) -> Survival {
        Survival::through([(-FLOOR * mean, FLOOR)])
    }

    /// Tabulates a survival function by bisecting each segment until its logarithm is nearly
    /// linear. `scale` is a time of its order of magnitude.
    pub fn tabulate(scale: f64, above: &dyn Fn(f64) -> f64) -> Survival {
        let knot = |at: f64| {
            let share = above(at).min(1.0);
            let log = log(share.max(0.0)).max(FLOOR);
            Knot { at, log }
        };
        let (first, mut last) = (knot(0.0), knot(4.0 * scale));
        for _ in 0..64 {
            if last.log < log(NEGLIGIBLE) {
                break;
            }
            last = knot(2.0 * last.at);
        }
        last.log = last.log.min(first.log);
        let mut knots = Vec::with_capacity(128);
        knots.extend([Knot { at: 0.0, log: 0.0 }, first]);
        let mut right_ends = vec![last];
        while let Some(&to) = right_ends.last() {
            let from = knots[knots.len() - 1];
            let (width, drop) = (to.at - from.at, from.log - to.log);
            let is_narrow = width <= RESOLUTION * to.at || to.at <= 1e-7 * scale;
            if !is_narrow && drop > 1e-4 && from.log > log(NEGLIGIBLE) + 4.0 {
                let mut middle = knot(from.at + 0.5 * width);
                middle.log = middle.log.min(from.log).max(to.log);
                let error = (from.log - 0.5 * drop - middle.log).abs();
                // Deep in the tail, the time hardly depends on the probability.
                let allowed = TOLERANCE * (0.1 - middle.log + 0.1 * from.log * from.log);
                if error > allowed || (from.at == 0.0 && drop > 0.1) {
                    right_ends.push(middle);
                    continue;
                }
                knots.push(middle);
            }
            knots.extend(right_ends.pop());
        }
        Survival { knots }.closed()
    }

    /// The time multiplied by a factor.
    pub fn times(&self, factor: f64) -> Survival {
        self.mapped(factor, 1.0)
    }

    /// `count` times the shortest of `count` independent times.
    pub fn shortest_of(&self, count: f64) -> Survival {
        self.mapped(count, count)
    }

    fn mapped(&self, factor: f64, power: f64) -> Survival {
        let knot = |knot: &Knot| Knot {
            at: knot.at * factor,
            log: knot.log * power,
        };
        let knots = self.knots.iter().map(knot).collect();
        Survival { knots }
    }

    /// The probability of a time longer than `time`.
    pub fn above(&self, time: f64) -> f64 {
        match self.knots.partition_point(|knot| knot.at <= time) {
            0 => 1.0,
            next if next == self.knots.len() => 0.0,
            next => exp(log_between(self.knots[next - 1], self.knots[next], time)),
        }
    }

    /// The time that is exceeded with this probability.
    pub fn exceeded_by(&self, probability: f64) -> f64 {
        let level = log(probability).max(FLOOR);
        let next = self.knots.partition_point(|knot| knot.log > level).max(1);
        let (from, to) = (self.knots[next - 1], self.knots[next]);
        if from.log > level {
            from.at + (to.at - from.at) * (from.log - level) / (from.log - to.log)
        } else {
            from.at
        }
    }

    /// The integral of the survival function over an interval.
    pub fn integral(&self, from: f64, to: f64) -> f64 {
        let mut sum = to.min(0.0) - from.min(0.0);
        for pair in self.knots.windows(2) {
            let (low, high) = (pair[0].at.max(from), pair[1].at.min(to));
            if high > low {
                let log = |at| log_between(pair[0], pair[1], at);
                sum += (high - low) * mean_of_exp(log(low), log(high));
            }
        }
        sum
    }

    pub fn mean(&self) -> f64 {
        self.integral(0.0, f64::INFINITY)
    }

    /// The squared coefficient of variation.
    pub fn scv(&self) -> f64 {
        let (mut mean, mut square) = (0.0, 0.0);
        for pair in self.knots.windows(2) {
            let (width, drop) = (pair[1].at - pair[0].at, pair[0].log - pair[1].log);
            // The centroid of the segment, as a fraction of its width. The series avoids cancellation.
            let centre = if drop < 1e-3 {
                0.5 - drop / 12.0
            } else {
                1.0 / drop - 1.0 / expm1(drop)
            };
            let area = width * mean_of_exp(pair[0].log, pair[1].log);
            mean += area;
            square += 2.0 * area * (pair[0].at + centre * width);
        }
        if mean > 0.0 {
            (square / (mean * mean) - 1.0).max(0.0)
        } else {
            0.0
        }
    }

    /// The probability that this time and an independent one add up to more than `time`.
    /// The convolution is integrated exactly over each interval in which both tables are exponential.
    pub fn sum_above(&self, other: &Survival, time: f64) -> f64 {
        let others = &other.knots;
        let mut next = others.partition_point(|knot| knot.at < time);
        let mut sum = self.above(time);
        for pair in self.knots.windows(2).take_while(|pair| pair[0].at <= time) {
            let (from, to) = (pair[0], pair[1]);
            if from.log == to.log {
                continue;
            }
            if from.at == to.at {
                sum += (exp(from.log) - exp(to.log)) * other.above(time - from.at);
                continue;
            }
            let hazard = (from.log - to.log) / (to.at - from.at);
            let (mut at, end) = (from.at, to.at.min(time));
            while at < end {
                while next > 1 && time - others[next - 1].at <= at {
                    next -= 1;
                }
                let until = end.min(time - others[next - 1].at);
                if let Some(&right) = others.get(next) {
                    let log = |at: f64| {
                        let log_self = from.log - hazard * (at - from.at);
                        log_self + log_between(others[next - 1], right, time - at)
                    };
                    sum += hazard * (until - at) * mean_of_exp(log(at), log(until));
                }
                at = until;
            }
        }
        sum.min(1.0)
    }

    /// The sum of this time and an independent one.
    pub fn plus(&self, other: &Survival) -> Survival {
        let scale = self.mean() + other.mean();
        Survival::tabulate(scale, &|time| self.sum_above(other, time))
    }

    /// The sum of so many independent times, at least one.
    pub fn repeated(&self, count: u32) -> Survival {
        if count <= 1 {
            return self.clone();
        }
        let half = self.repeated(count / 2);
        let even = half.plus(&half);
        if count % 2 == 1 {
            even.plus(self)
        } else {
            even
        }
    }
}

fn log_between(from: Knot, to: Knot, at: f64) -> f64 {
    from.log + (to.log - from.log) * ((at - from.at) / (to.at - from.at)).min(1.0)
}

/// The mean of the exponential function between two arguments.
fn mean_of_exp(a: f64, b: f64) -> f64 {
    let square = (a - b) * (a - b);
    if a.max(b) < FLOOR {
        0.0
    } else if square < 0.25 {
        // sinh(x) / x at x = (a - b) / 2, because the difference below would cancel.
        let series = 1.0 / 24.0 + square * (1.0 / 1920.0 + square * (1.0 / 322_560.0));
        exp(0.5 * (a + b)) * (1.0 + square * series)
    } else {
        (exp(a) - exp(b)) / (a - b)
    }
}

/// The zero of a function that is positive at `low` and not at `high`, to a relative `tolerance`:
/// the Illinois method, with bisection where that is slow.
pub fn zero_of(f: impl Fn(f64) -> f64, mut low: f64, mut high: f64, tolerance: f64) -> f64 {
    let (mut at_low, mut at_high) = (f(low), f(high));
    let (mut moved_low, mut width) = (None, high - low);
    for step in 1..=300 {
        let min_step = 0.4 * tolerance * low.abs().max(high.abs());
        if high - low <= 2.5 * min_step {
            break;
        }
        let mut at = low + (high - low) * at_low / (at_low - at_high);
        // Four steps should narrow the bracket to a quarter.
        let mut is_slow = false;
        if step % 4 == 0 {
            is_slow = high - low > 0.25 * width;
            width = high - low;
        }
        if is_slow || !(low..=high).contains(&at) {
            at = 0.5 * (low + high);
        }
        at = at.max(low + min_step).min(high - min_step);
        let value = f(at);
        let moves_same_end = moved_low.replace(value > 0.0) == Some(value > 0.0);
        let damping = if moves_same_end { 0.5 } else { 1.0 };
        if value > 0.0 {
            (low, at_low, at_high) = (at, value, at_high * damping);
        } else {
            (high, at_high, at_low) = (at, value, at_low * damping);
        }
    }
    0.5 * (low + high)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::automaton::special::gamma_above;

    #[test]
    fn sums_of_exponential_times_are_erlang() {
        let stage = Survival::exponential(2.0);
        for time in [0.1, 3.0, 30.0] {
            let exact = gamma_above(2.0, time / 2.0);
            assert!((stage.sum_above(&stage, time) / exact - 1.0).abs() < 1e-9);
            let exact = gamma_above(7.0, time / 2.0);
            assert!((stage.repeated(7).above(time) / exact - 1.0).abs() < 0.03);
        }
        assert!((stage.scv() - 1.0).abs() < 1e-9);
    }

    #[test]
    fn constants_add_up() {
        let sum = Survival::constant(3.0).plus(&Survival::constant(4.0));
        assert!((sum.exceeded_by(0.5) - 7.0).abs() < 0.01);
        assert!(sum.above(6.9) == 1.0 && sum.above(7.1) < 1e-15);
    }
}
