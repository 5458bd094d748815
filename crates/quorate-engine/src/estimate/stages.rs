//! Phase-type distributions, and their construction from moments. A *stage* is a phase.

/// One exponential phase.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Stage {
    /// Its exit rate, per second.
    pub rate_per_s: f64,
    /// The next phase; `None` for absorption.
    pub next: Option<u16>,
}

/// A phase-type distribution in which each phase has at most one successor.
#[derive(Clone, Debug, PartialEq)]
pub struct PhaseType {
    /// The initial phases, with probabilities that sum to 1.
    pub initial: Vec<(f64, u16)>,
    /// The stages.
    pub stages: Vec<Stage>,
}

impl PhaseType {
    /// One memoryless stage with this mean in seconds.
    pub fn exponential(mean_s: f64) -> PhaseType {
        PhaseType::erlang(1, mean_s)
    }

    /// `stages` equal stages with this mean in seconds altogether.
    pub fn erlang(stages: u16, mean_s: f64) -> PhaseType {
        let rate_per_s = f64::from(stages) / mean_s;
        PhaseType {
            initial: vec![(1.0, 0)],
            stages: chain(stages, rate_per_s),
        }
    }

    /// A two-phase hyperexponential with balanced means: each phase contributes half the mean.
    pub(super) fn balanced(mean: f64, squared_variation: f64) -> PhaseType {
        let tilt = ((squared_variation - 1.0) / (squared_variation + 1.0)).sqrt();
        let share = 0.5 * (1.0 + tilt);
        // Fall back if the variation is that of an exponential, or too large to represent.
        if tilt == 0.0 || 1.0 - share < 1e-9 {
            return PhaseType::exponential(mean);
        }
        PhaseType::hyperexponential(&[
            (share, 0.5 * mean / share),
            (1.0 - share, 0.5 * mean / (1.0 - share)),
        ])
    }

    /// The cumulative distribution function at `time_s`.
    pub fn share_within(&self, time_s: f64) -> f64 {
        let from = |start: u16| {
            let stage = self.stages[usize::from(start)];
            let expected = stage.rate_per_s * time_s;
            // All stages that follow each other have one rate: a Poisson process counts them.
            let mut weight = (-expected).exp();
            let mut survival = 0.0;
            let (mut at, mut passed) = (Some(start), 0.0);
            while let Some(stage) = at {
                survival += weight;
                passed += 1.0;
                weight *= expected / passed;
                at = self.stages[usize::from(stage)].next;
            }
            1.0 - survival
        };
        let initial = self.initial.iter();
        initial.map(|(p, start)| p * from(*start)).sum()
    }

    /// The equilibrium residual lifetime: it starts in each phase in proportion to the time spent
    /// there. A renewal process that starts with it has a constant rate.
    pub fn in_the_middle(&self) -> PhaseType {
        let mut times = vec![0.0; self.stages.len()];
        for (p, start) in &self.initial {
            let mut at = Some(*start);
            while let Some(stage) = at {
                let Stage { rate_per_s, next } = self.stages[usize::from(stage)];
                times[usize::from(stage)] += p / rate_per_s;
                at = next;
            }
        }
        let mean: f64 = times.iter().sum();
        let visited = times.iter().enumerate().filter(|(_, time)| **time > 0.0);
        PhaseType {
            initial: visited.map(|(i, time)| (time / mean, i as u16)).collect(),
            stages: self.stages.clone(),
        }
    }

    /// A mixture of exponential distributions, each given by probability and mean in seconds.
    pub(super) fn hyperexponential(parts: &[(f64, f64)]) -> PhaseType {
        PhaseType {
            initial: parts
                .iter()
                .enumerate()
                .map(|(i, (p, _))| (*p, i as u16))
                .collect(),
            stages: parts
                .iter()
                .map(|(_, mean_s)| Stage {
                    rate_per_s: 1.0 / mean_s,
                    next: None,
                })
                .collect(),
        }
    }
}

fn chain(stages: u16, rate_per_s: f64) -> Vec<Stage> {
    (1..=stages)
        .map(|next| Stage {
            rate_per_s,
            next: (next < stages).then_some(next),
        })
        .collect()
}

/// Settings of a phase-type fit.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Aim {
    /// Maximum number of phases, unless the distribution is phase-type itself.
    pub max_stages: usize,
    /// The horizon of the analysis, in seconds.
    pub horizon_s: f64,
    /// Whether to make a deliberately worse fit, whose effect estimates the approximation error.
    pub coarse: bool,
}

/// The properties of a distribution that its fit preserves.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kept {
    /// The fit is exact.
    Everything,
    /// Up to three moments.
    Moments,
    /// The mean, and the probability of ending within the horizon.
    Share,
}

/// Fits the first raw moments: Erlang phases below the variance of an exponential distribution, and
/// a hyperexponential above it.
pub(super) fn by_moments(moments: &[f64; 3], max_stages: usize) -> PhaseType {
    let [mean, second, third] = *moments;
    let squared_variation = second / (mean * mean) - 1.0;
    if !squared_variation.is_finite() {
        return PhaseType::exponential(mean);
    }
    let max = max_stages.clamp(1, usize::from(u16::MAX)) as u16;
    if squared_variation * f64::from(max) <= 1.0 {
        return PhaseType::erlang(max, mean);
    }
    if squared_variation < 1.0 {
        return mixed_erlang(mean, squared_variation);
    }
    three_moments(mean, second, third)
        .unwrap_or_else(|| PhaseType::balanced(mean, squared_variation))
}

/// A coarse fit with the same mean and another variance: a quarter more for a narrow distribution,
/// half the excess over exponential for a wide one, and double if `max_stages` limits it.
pub(super) fn by_other_moments(moments: &[f64; 3], max_stages: usize) -> PhaseType {
    let [mean, second, _] = *moments;
    let squared_variation = second / (mean * mean) - 1.0;
    let narrowest = 1.0 / max_stages.max(1) as f64;
    match squared_variation {
        c2 if !c2.is_finite() => PhaseType::balanced(mean, 10.0),
        c2 if c2 <= narrowest => mixed_erlang(mean, (2.0 * narrowest).min(1.0)),
        c2 if c2 < 0.8 => mixed_erlang(mean, 1.25 * c2),
        c2 if c2 < 1.25 => mixed_erlang(mean, 0.75),
        c2 => PhaseType::balanced(mean, 1.0 + 0.5 * (c2 - 1.0)),
    }
}

/// `k - 1` or `k` stages of one rate.
pub(super) fn mixed_erlang(mean: f64, squared_variation: f64) -> PhaseType {
    let c2 = squared_variation;
    let k = (1.0 / c2).ceil().max(2.0);
    let root = (k * (1.0 + c2) - k * k * c2).max(0.0).sqrt();
    let fewer = ((k * c2 - root) / (1.0 + c2)).clamp(0.0, 1.0);
    let stages = k as u16;
    let mut initial = vec![(1.0 - fewer, 0)];
    if fewer > 0.0 {
        initial.push((fewer, 1));
    }
    PhaseType {
        initial,
        stages: chain(stages, (k - fewer) / mean),
    }
}

/// Two exponential distributions with these three moments, where they exist.
fn three_moments(mean: f64, second: f64, third: f64) -> Option<PhaseType> {
    // The k-th moment over k! is the k-th moment of the two phases' means. These are the roots of a
    // quadratic, whose coefficients are their sum and product.
    let (a, b, c) = (mean, second / 2.0, third / 6.0);
    let spread = b - a * a;
    if !c.is_finite() || spread <= 1e-9 * b || a * c <= b * b {
        return None;
    }
    let sum = (c - a * b) / spread;
    let product = (a * c - b * b) / spread;
    let root = (sum * sum - 4.0 * product).max(0.0).sqrt();
    let long = 0.5 * (sum + root);
    let short = product / long;
    let share = (a - short) / (long - short);
    let kept = share * long + (1.0 - share) * short;
    let is_valid = long > short && (0.0..=1.0).contains(&share) && (kept / a - 1.0).abs() < 1e-9;
    is_valid.then(|| PhaseType::hyperexponential(&[(share, long), (1.0 - share, short)]))
}
