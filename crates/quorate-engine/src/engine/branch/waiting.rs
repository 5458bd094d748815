//! Finite representation of delays: short reactions become clocks, and everything else becomes a
//! phase-type distribution.
//!
//! Reference: Neuts, *Matrix-Geometric Solutions in Stochastic Models* (1981).

use crate::automaton::{Delay, Distribution, DistributionId, Nanos, TimerClass};
use crate::engine::delays::mean_of;
use crate::estimate::phase_type::{self, Aim, Kept, PhaseType};
use std::collections::BTreeMap;

/// Tail probability whose quantile represents an end of a distribution. At zero, the upper end of an
/// unbounded one would be infinite.
const TAIL_PROBABILITY: f64 = 1e-6;

/// Phase-type fit of a distribution.
#[derive(Clone, Debug)]
pub struct Fit {
    /// The phases.
    pub phases: PhaseType,
    /// Whether the fit equals the distribution rather than approximating it.
    pub exact: bool,
    /// Properties of the distribution that the fit preserves.
    pub kept: Kept,
    /// Description of the distribution, for messages.
    pub of: String,
    /// Mean in seconds.
    pub mean_s: f64,
    /// Index of the fit whose phases are traversed: this one, or the full lifetime if this is a
    /// residual lifetime.
    pub goes_as: u32,
}

/// Representation of a delay in a timed state.
#[derive(Clone, Debug)]
pub enum Treatment {
    /// The timer never expires.
    Never,
    /// A clock with one of these equally likely durations, and their mean.
    Clock(Vec<Nanos>, Nanos),
    /// A fixed time followed by the phase-type fit with this index.
    Stages(Nanos, u32),
}

/// Decides whether a delay becomes a clock or a phase-type distribution.
///
/// Phases forget their age, while clocks enlarge the state space. So only software reactions that
/// are short compared with all random events become clocks. Exponential delays are always a single
/// phase, which is exact.
#[derive(Clone, Debug)]
pub struct Waiting {
    distributions: Vec<Distribution>,
    /// Longest mean delay that becomes a clock.
    short: Nanos,
    /// Number of points that represent the distribution of a clock.
    points: usize,
    /// Whether to use the median and both ends instead of `points` quantiles.
    ends: bool,
    /// Settings of the phase-type fit.
    aim: Aim,
    /// Whether every reaction is a clock, as in an untimed search.
    untimed: bool,
    fits: Vec<Fit>,
    treatments: BTreeMap<(DelayKey, bool), Treatment>,
}

/// A delay as a map key.
type DelayKey = (u8, u64, u64);

fn key(delay: Delay) -> DelayKey {
    match delay {
        Delay::Fixed(time) => (0, time.0, 0),
        Delay::Uniform { low, high } => (1, low.0, high.0),
        Delay::Drawn(id) => (2, u64::from(id.0), 0),
        Delay::FixedThenDrawn(time, id) => (3, time.0, u64::from(id.0)),
    }
}

impl Waiting {
    /// Settings for a continuous-time chain. `short` is the longest reaction that becomes a clock,
    /// `points` the number of points per timer offset, and `max_stages` the maximum number of
    /// phases per delay.
    pub fn timed(
        distributions: &[Distribution],
        short: Nanos,
        points: usize,
        max_stages: usize,
    ) -> Waiting {
        Waiting {
            distributions: distributions.to_vec(),
            short,
            points,
            ends: false,
            aim: Aim {
                max_stages,
                horizon_s: f64::INFINITY,
                coarse: false,
            },
            untimed: false,
            fits: Vec::new(),
            treatments: BTreeMap::new(),
        }
    }

    /// Settings for a search that only needs the order of events. Reactions are clocks with
    /// `points` points, and random events fire only when the search fires them.
    pub fn untimed(distributions: &[Distribution], points: usize) -> Waiting {
        Waiting {
            untimed: true,
            ..Waiting::timed(distributions, Nanos::NEVER, points, 1)
        }
    }

    /// Sets the horizon in seconds that later fits aim at, and whether they are deliberately
    /// coarse.
    pub fn approximate(&mut self, horizon_s: f64, coarse: bool) {
        self.aim = Aim {
            horizon_s,
            coarse,
            ..self.aim
        };
    }

    /// Represents the distribution of later clocks by its median and both ends.
    pub fn take_ends(&mut self) {
        self.ends = true;
    }

    /// The fit with this index.
    pub fn fit(&self, number: u32) -> &Fit {
        &self.fits[number as usize]
    }

    /// All fits made so far.
    pub fn fits(&self) -> &[Fit] {
        &self.fits
    }

    /// Mean of a delay in seconds; infinite if it never expires.
    pub fn mean_s(&self, delay: Delay) -> f64 {
        match delay {
            Delay::Fixed(time) if time >= Nanos::NEVER => f64::INFINITY,
            _ => mean_of(delay, |id| self.distributions[id.0 as usize].mean()),
        }
    }

    /// Quantile of a delay at probability `u` in [0, 1).
    pub fn quantile(&self, delay: Delay, u: f64) -> Nanos {
        let drawn =
            |id: DistributionId| Nanos::from_seconds(self.distributions[id.0 as usize].quantile(u));
        match delay {
            Delay::Fixed(time) => time,
            Delay::Uniform { low, high } => Nanos(low.0 + ((high.0 - low.0) as f64 * u) as u64),
            Delay::Drawn(id) => drawn(id),
            Delay::FixedThenDrawn(time, id) => time + drawn(id),
        }
    }

    /// Representation of a delay for a timer of this class.
    pub fn treat(&mut self, delay: Delay, class: TimerClass) -> Treatment {
        let reaction = class == TimerClass::Reaction;
        let key = (key(delay), reaction);
        if let Some(cached) = self.treatments.get(&key) {
            return cached.clone();
        }
        let treatment = self.decide(delay, reaction);
        self.treatments.insert(key, treatment.clone());
        treatment
    }

    fn decide(&mut self, delay: Delay, reaction: bool) -> Treatment {
        let mean_s = self.mean_s(delay);
        if !mean_s.is_finite() {
            return Treatment::Never;
        }
        if mean_s == 0.0 {
            return clock(vec![Nanos::ZERO]);
        }
        if self.untimed && !reaction {
            return self.stage_of(Distribution::Exponential { mean: mean_s });
        }
        let short = reaction && mean_s <= self.short.seconds();
        match delay {
            Delay::Drawn(id) if !self.untimed => {
                let distribution = self.distributions[id.0 as usize].clone();
                let memoryless = matches!(distribution, Distribution::Exponential { .. });
                if short && !memoryless {
                    return clock(self.points_of(&distribution));
                }
                self.stage_of(distribution)
            }
            Delay::FixedThenDrawn(time, id) if !self.untimed && short => {
                let distribution = self.distributions[id.0 as usize].clone();
                match self.stage_of(distribution) {
                    Treatment::Stages(_, fit) => Treatment::Stages(time, fit),
                    other => other,
                }
            }
            _ if short || self.untimed => clock(self.points(delay)),
            Delay::Fixed(time) => self.stage_of(Distribution::Deterministic {
                value: time.seconds(),
            }),
            Delay::Uniform { low, high } => self.stage_of(Distribution::Uniform {
                low: low.seconds(),
                high: high.seconds(),
            }),
            Delay::Drawn(id) => self.stage_of(self.distributions[id.0 as usize].clone()),
            Delay::FixedThenDrawn(time, id) => {
                let distribution = self.distributions[id.0 as usize].clone();
                self.shifted_stage_of(time.seconds(), &distribution)
            }
        }
    }

    fn points(&self, delay: Delay) -> Vec<Nanos> {
        let drawn = |id: DistributionId| self.points_of(&self.distributions[id.0 as usize]);
        match delay {
            Delay::Fixed(time) => vec![time],
            Delay::Uniform { low, high } => self.points_of(&Distribution::Uniform {
                low: low.seconds(),
                high: high.seconds(),
            }),
            Delay::Drawn(id) => drawn(id),
            Delay::FixedThenDrawn(time, id) => drawn(id).into_iter().map(|t| t + time).collect(),
        }
    }

    /// Discretises a distribution into the midpoint quantiles of equal-probability intervals.
    fn points_of(&self, distribution: &Distribution) -> Vec<Nanos> {
        if let Some(value) = distribution.constant() {
            return vec![Nanos::from_seconds(value)];
        }
        let shares: Vec<f64> = if self.ends {
            vec![TAIL_PROBABILITY, 0.5, 1.0 - TAIL_PROBABILITY]
        } else {
            (0..self.points)
                .map(|i| (i as f64 + 0.5) / self.points as f64)
                .collect()
        };
        shares
            .into_iter()
            .map(|u| Nanos::from_seconds(distribution.quantile(u)))
            .collect()
    }

    fn stage_of(&mut self, distribution: Distribution) -> Treatment {
        // A residual lifetime shares the phases of the full lifetime.
        let whole = match &distribution {
            Distribution::Residual(rest) => Some(self.add_fit_of(rest.life(), None)),
            _ => None,
        };
        Treatment::Stages(Nanos::ZERO, self.add_fit_of(&distribution, whole))
    }

    fn add_fit_of(&mut self, distribution: &Distribution, whole: Option<u32>) -> u32 {
        let (phases, kept) = phase_type::fit_for(distribution, &self.aim);
        let fit = Fit {
            phases,
            exact: kept == Kept::Everything,
            kept,
            mean_s: distribution.mean(),
            of: distribution.describe(),
            goes_as: 0,
        };
        self.add(fit, whole)
    }

    fn shifted_stage_of(&mut self, shift_s: f64, distribution: &Distribution) -> Treatment {
        let phases = phase_type::fit_shifted(shift_s, distribution, &self.aim);
        let fit = Fit {
            phases,
            exact: false,
            kept: Kept::Moments,
            mean_s: shift_s + distribution.mean(),
            of: format!("{shift_s} s and then {}", distribution.describe()),
            goes_as: 0,
        };
        Treatment::Stages(Nanos::ZERO, self.add(fit, None))
    }

    /// Interns a fit, so that equivalent states compare equal.
    fn add(&mut self, fit: Fit, whole: Option<u32>) -> u32 {
        let same = |other: &Fit| other.phases == fit.phases && other.exact == fit.exact;
        if let Some(number) = self.fits.iter().position(same) {
            return number as u32;
        }
        let number = self.fits.len() as u32;
        self.fits.push(Fit {
            goes_as: whole.unwrap_or(number),
            ..fit
        });
        number
    }
}

fn clock(points: Vec<Nanos>) -> Treatment {
    let total: f64 = points.iter().map(|point| point.seconds()).sum();
    let mean = Nanos::from_seconds(total / points.len() as f64);
    Treatment::Clock(points, mean)
}
