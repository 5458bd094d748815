//! Distribution of interval downtime, by numerical inversion of a double Laplace transform.
//!
//! Let `C(x, t)` be the probability of more than `x` seconds of downtime within `t`, with transform
//! variables `u` and `s`. Let `g_i` be the transform of the sojourn time of state `i`, and
//! `z_i = s + u` if the service is down there, else `s`. Then
//!
//! `D_i = (1 - g_i(z_i)) (1/s - 1/z_i) + g_i(z_i) sum_j p_ij D_j`,
//!
//! and `D / u` is the transform of `C`. For each `s` and `u` the system is solved by GTH
//! elimination, with `1 - g` computed without subtraction, so downtime may be arbitrarily rare. The
//! elimination order is compiled once.
//!
//! References: Rubino and Sericola, *Markov Chains and Dependability Theory* (2014); Limnios and
//! Oprişan, *Semi-Markov Processes and Reliability* (2001); Abate and Whitt, "A unified framework
//! for numerically inverting Laplace transforms" (2006).

use super::chain::{Chain, support};
use crate::estimate::laplace::{Complex, invert, invert_complex};

/// Maximum number of states.
const MAX_STATES: usize = 500;
/// Maximum number of operations per solve. A point of the curve takes 1,225 solves and a quantile
/// about ten points: half a second.
const MAX_OPERATIONS: usize = 10_000;
/// Number of Erlang phases that replace a timeout, because the inversion cannot resolve jumps. It
/// must be a power of two, for repeated squaring; 16 gives a coefficient of variation of 0.25.
const TIMEOUT_PHASES: f64 = 16.0;
/// Relative tolerance of a quantile or of its probability. The inversion has about seven digits.
const PRECISION: f64 = 1e-5;

/// Distribution of a service's downtime within an interval.
pub struct DownTime {
    states: Vec<Sojourn>,
    program: Program,
    span_s: f64,
    /// The probability of any downtime.
    pub any: f64,
    /// The probability of being down for the whole interval.
    pub all: f64,
}

/// Sojourn time and service condition of a state.
struct Sojourn {
    mean_s: f64,
    is_clock: bool,
    is_down: bool,
}

impl DownTime {
    /// Prepares the distribution for an interval of `span_s` seconds from the initial distribution
    /// `start`. Returns `None` if the chain is too large.
    pub fn of(chain: &Chain, service: usize, start: &[f64], span_s: f64) -> Option<DownTime> {
        let states = (0..chain.len()).map(|state| Sojourn {
            mean_s: chain.sojourn_s[state],
            is_clock: chain.clocks[state],
            is_down: chain.look(state, service).is_down(),
        });
        let mut down_time = DownTime {
            states: states.collect(),
            program: Program::of(chain, start)?,
            span_s,
            any: 0.0,
            all: 0.0,
        };
        down_time.any = invert(span_s, |s| down_time.ever(true, s)).clamp(0.0, 1.0);
        // A probability below the inversion's precision is taken as zero.
        let all = 1.0 - invert(span_s, |s| down_time.ever(false, s));
        down_time.all = if all < PRECISION { 0.0 } else { all.min(1.0) };
        Some(down_time)
    }

    /// Probability of more than `down_s` seconds of downtime.
    pub fn more_than(&self, down_s: f64) -> f64 {
        if down_s >= self.span_s {
            return 0.0;
        }
        let at_span = |u: Complex| invert_complex(self.span_s, |s| self.transform(s, u)) / u;
        invert(down_s, at_span).clamp(0.0, self.any)
    }

    /// Downtime in seconds that is exceeded with this probability.
    pub fn exceeded_with(&self, probability: f64) -> f64 {
        if self.any <= probability {
            return 0.0;
        }
        if self.all >= probability {
            return self.span_s;
        }
        // Search from well below the shortest down sojourn to the whole interval.
        let down = self.states.iter().filter(|state| state.is_down);
        let shortest = down
            .map(|state| state.mean_s)
            .filter(|mean_s| *mean_s > 0.0);
        let shortest = shortest.fold(self.span_s, f64::min);
        let above = |log_s: f64| (self.more_than(log_s.exp()).max(1e-300) / probability).ln();
        find_root(above, (1e-4 * shortest).ln(), self.span_s.ln()).exp()
    }

    fn transform(&self, s: Complex, u: Complex) -> Complex {
        self.program.run(|state| {
            let sojourn = &self.states[state];
            if !sojourn.is_down {
                return sojourn.end(s);
            }
            let z = s + u;
            let end = sojourn.end(z);
            Coefficients {
                constant: end.complement * u / (s * z),
                ..end
            }
        })
    }

    /// Transform of the probability of ever having been down (or up).
    fn ever(&self, down: bool, s: Complex) -> Complex {
        self.program.run(|state| {
            let sojourn = &self.states[state];
            // Vanishing states do not count.
            if sojourn.is_down == down && sojourn.mean_s > 0.0 {
                return Coefficients {
                    transform: Complex::default(),
                    complement: Complex::real(1.0),
                    constant: Complex::real(1.0) / s,
                };
            }
            sojourn.end(s)
        })
    }
}

/// Transform coefficients of one state.
#[derive(Clone, Copy, Default)]
struct Coefficients {
    /// `g`, the factor of the successor terms.
    transform: Complex,
    /// `1 - g`.
    complement: Complex,
    /// The constant term of the state's equation.
    constant: Complex,
}

/// Root of a decreasing function between `low` and `high`, by the Illinois variant of regula falsi
/// (Dowell and Jarratt 1971).
fn find_root(function: impl Fn(f64) -> f64, mut low: f64, mut high: f64) -> f64 {
    let (mut at_low, mut at_high) = (function(low), function(high));
    if at_low <= 0.0 {
        return low;
    }
    let mut last_was_low = None;
    while high - low > PRECISION {
        let part = (at_low / (at_low - at_high)).clamp(0.01, 0.99);
        let middle = low + part * (high - low);
        let value = function(middle);
        if value.abs() < PRECISION {
            return middle;
        }
        let is_low = value > 0.0;
        // An end that stays twice in a row has its value halved.
        let damping = if last_was_low == Some(is_low) {
            0.5
        } else {
            1.0
        };
        if is_low {
            (low, at_low) = (middle, value);
            at_high *= damping;
        } else {
            (high, at_high) = (middle, value);
            at_low *= damping;
        }
        last_was_low = Some(is_low);
    }
    0.5 * (low + high)
}

impl Sojourn {
    /// `g(z)` and `1 - g(z)`, neither by subtraction.
    fn end(&self, z: Complex) -> Coefficients {
        let unit = Complex::real(1.0);
        let (transform, complement) = match (self.mean_s, self.is_clock) {
            (0.0, _) => (unit, Complex::default()),
            (f64::INFINITY, _) => (Complex::default(), unit),
            (mean_s, false) => {
                let x = z.scaled(mean_s);
                (unit / (unit + x), x / (unit + x))
            }
            (mean_s, true) => {
                // q^16 - 1 = (q - 1) (q + 1) (q^2 + 1) (q^4 + 1) (q^8 + 1).
                let x = z.scaled(mean_s / TIMEOUT_PHASES);
                let mut power = unit + x;
                let mut difference = x;
                for _ in 0..TIMEOUT_PHASES.log2() as u32 {
                    difference = difference * (power + unit);
                    power = power * power;
                }
                (unit / power, difference / power)
            }
        };
        Coefficients {
            transform,
            complement,
            constant: Complex::default(),
        }
    }
}

/// Symbolic GTH elimination: an operation sequence for any values with the same sparsity pattern.
struct Program {
    /// Source state and initial probability of each matrix entry.
    entries: Vec<(u32, f64)>,
    /// The states in elimination order.
    pivots: Vec<Pivot>,
    /// Number of states, which is also the index of the start row.
    states: usize,
}

/// Elimination of one state.
struct Pivot {
    state: u32,
    /// Entry indices of its outgoing transitions.
    row: Vec<u32>,
    /// Predecessors: state, entry of the incoming transition, and the entries that receive the
    /// fill-in. `NOWHERE` marks a self-loop, which is not stored.
    predecessors: Vec<(u32, u32, Vec<u32>)>,
}

/// Marks a self-loop, which has no matrix entry.
const NOWHERE: u32 = u32::MAX;

impl Program {
    fn of(chain: &Chain, start: &[f64]) -> Option<Program> {
        let count = chain.len();
        if count > MAX_STATES {
            return None;
        }
        let mut entries = Vec::new();
        // For each state and the start: target state and entry index.
        let mut rows: Vec<Vec<(u32, u32)>> = Vec::with_capacity(count + 1);
        let mut row_of = |from: usize, steps: &mut dyn Iterator<Item = (u32, f64)>| {
            let row = steps.map(|(to, p)| {
                entries.push((from as u32, p));
                (to, entries.len() as u32 - 1)
            });
            row.collect::<Vec<_>>()
        };
        for state in 0..count {
            rows.push(row_of(state, &mut chain.next(state).iter().copied()));
        }
        rows.push(row_of(count, &mut support(start)));
        let mut pivots = Vec::with_capacity(count);
        let mut operations = 0;
        let mut left: Vec<u32> = (0..count as u32).collect();
        while !left.is_empty() {
            let cost = |state: &u32| {
                let incoming = rows
                    .iter()
                    .filter(|row| row.iter().any(|(to, _)| to == state));
                (incoming.count() * rows[*state as usize].len(), *state)
            };
            let (at, _) = left
                .iter()
                .enumerate()
                .min_by_key(|(_, state)| cost(state))?;
            let state = left.swap_remove(at);
            let pivot = Pivot::of(state, &mut rows, &mut entries);
            operations += pivot.predecessors.len() * (pivot.row.len() + 2);
            if operations > MAX_OPERATIONS {
                return None;
            }
            pivots.push(pivot);
        }
        Some(Program {
            entries,
            pivots,
            states: count,
        })
    }

    /// Solves the system for the given state coefficients and returns the value at the start.
    fn run(&self, state: impl Fn(usize) -> Coefficients) -> Complex {
        let mut ends: Vec<Coefficients> = (0..self.states).map(state).collect();
        ends.push(Coefficients {
            transform: Complex::real(1.0),
            ..Coefficients::default()
        });
        let values = self.entries.iter();
        let values = values.map(|(from, p)| ends[*from as usize].transform.scaled(*p));
        let mut values: Vec<Complex> = values.collect();
        for pivot in &self.pivots {
            let here = ends[pivot.state as usize];
            let mut complement = here.complement;
            for index in &pivot.row {
                complement += values[*index as usize];
            }
            for (predecessor, index, targets) in &pivot.predecessors {
                let share = values[*index as usize] / complement;
                for (target, index) in targets.iter().zip(&pivot.row) {
                    if *target != NOWHERE {
                        let more = share * values[*index as usize];
                        values[*target as usize] += more;
                    }
                }
                let end = &mut ends[*predecessor as usize];
                end.complement += share * here.complement;
                end.constant += share * here.constant;
            }
        }
        ends[self.states].constant
    }
}

impl Pivot {
    /// Eliminates a state from the rows, allocating zero entries for the fill-in.
    fn of(state: u32, rows: &mut [Vec<(u32, u32)>], entries: &mut Vec<(u32, f64)>) -> Pivot {
        let outgoing = std::mem::take(&mut rows[state as usize]);
        let mut predecessors = Vec::new();
        for (predecessor, row) in rows.iter_mut().enumerate() {
            let Some(at) = row.iter().position(|(to, _)| *to == state) else {
                continue;
            };
            let (_, index) = row.swap_remove(at);
            let mut targets = Vec::with_capacity(outgoing.len());
            for (to, _) in &outgoing {
                let entry = row.iter().find(|(other, _)| other == to);
                targets.push(match entry {
                    _ if *to as usize == predecessor => NOWHERE,
                    Some((_, target)) => *target,
                    None => {
                        let target = entries.len() as u32;
                        entries.push((predecessor as u32, 0.0));
                        row.push((*to, target));
                        target
                    }
                });
            }
            predecessors.push((predecessor as u32, index, targets));
        }
        Pivot {
            state,
            row: outgoing.into_iter().map(|(_, index)| index).collect(),
            predecessors,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::solve::chain::ServiceState;
    use crate::model::measure::Condition;

    fn unit(fails: f64, repair_rate: f64) -> Chain {
        let mut chain = Chain {
            services: 1,
            start: vec![(0, 1.0)],
            ..Chain::default()
        };
        chain.push_row(1.0 / fails, [(1, 1.0)]);
        chain.push_row(1.0 / repair_rate, [(0, 1.0)]);
        for condition in [Condition::Up, Condition::Down] {
            chain.looks.push(ServiceState {
                condition,
                success: 1.0,
                cause: 0,
            });
        }
        chain
    }

    /// Barlow and Hunter (1961): downtime in `t` is at most `x` if the failures in `t - x` of
    /// uptime take at most `x` to repair.
    fn barlow_hunter(fails: f64, repair_rate: f64, t: f64, x: f64) -> f64 {
        let (a, b) = (fails * (t - x), repair_rate * x);
        let mut failures = (-a).exp();
        let mut shorter = 1.0; // n repairs take no longer than x
        let mut repairs = (-b).exp();
        let mut sum = 0.0;
        for n in 1..400 {
            sum += failures * shorter;
            failures *= a / f64::from(n);
            shorter -= repairs;
            repairs *= b / f64::from(n);
        }
        sum
    }

    #[test]
    fn yearly_downtime_of_one_unit_matches_barlow_hunter() {
        let (fails, repair_rate, year) = (1.0 / 990.0, 0.1, 8766.0);
        let down = DownTime::of(&unit(fails, repair_rate), 0, &[1.0, 0.0], year).expect("small");
        assert!((down.any - 1.0 + (-fails * year).exp()).abs() < 1e-7);
        for x in [1.0, 20.0, 60.0, 90.0, 200.0, 400.0] {
            let exact = 1.0 - barlow_hunter(fails, repair_rate, year, x);
            assert!((down.more_than(x) - exact).abs() < 1e-6, "{x}");
        }
        for p in [0.5, 0.1, 0.01] {
            let x = down.exceeded_with(p);
            let exact = 1.0 - barlow_hunter(fails, repair_rate, year, x);
            assert!((exact / p - 1.0).abs() < 1e-4, "{p}: {x} {exact}");
        }
    }

    #[test]
    fn rare_downtime_keeps_its_relative_accuracy() {
        // One failure in 1e9 years: downtime exceeds x if the single repair is longer than x and
        // starts at least x before the year ends.
        let (fails, repair_rate, year) = (1.0 / 8.766e12, 0.1, 8766.0);
        let down = DownTime::of(&unit(fails, repair_rate), 0, &[1.0, 0.0], year).expect("small");
        assert!(
            (down.any / (fails * year) - 1.0).abs() < 1e-6,
            "{}",
            down.any
        );
        let x = 10.0;
        let exact = fails * (year - x) * (-repair_rate * x).exp();
        assert!((down.more_than(x) / exact - 1.0).abs() < 1e-6);
        assert_eq!(down.exceeded_with(0.01), 0.0);
    }

    #[test]
    fn a_timeout_adds_less_variance_than_a_repair() {
        let mut chain = unit(1.0, 1.0);
        let wide = DownTime::of(&chain, 0, &[1.0, 0.0], 100.0).expect("small");
        chain.clocks[1] = true;
        let narrow = DownTime::of(&chain, 0, &[1.0, 0.0], 100.0).expect("small");
        let spread = |d: &DownTime| d.exceeded_with(0.05) - d.exceeded_with(0.95);
        // Renewal theory: the variance per second is m a^2 (c2_up + c2_down), with
        // m cycles per second and a half of the cycle on each side.
        let ratio = (1.0f64 + 1.0 / 16.0).sqrt() / 2f64.sqrt();
        assert!((spread(&narrow) / spread(&wide) / ratio - 1.0).abs() < 0.02);
    }
}
