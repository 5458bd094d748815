//! Phase-type fits of lifetimes over a finite horizon.
//!
//! Moments say little about lifetimes that mostly exceed the horizon. These fits preserve the mean
//! and the probability of failure within the horizon: with a two-phase hyperexponential, or with an
//! Erlang mixture if early failures are rare. The CDF of a coarse fit is at least as far from that
//! of the fine fit as the fine fit is from the true one. So the change in a result between the two
//! fits estimates its approximation error.

use super::stages::{Aim, Kept, PhaseType, by_moments, by_other_moments, mixed_erlang};
use crate::automaton::Distribution;

/// From this horizon on, in means, moments are fitted: at least 90% of lifetimes end within it.
const LONG_HORIZON: f64 = 10.0;
/// Beyond this horizon, in means, the horizon is ignored: at most 2% of lifetimes exceed it.
const ENDLESS_HORIZON: f64 = 50.0;
/// Equidistant times at which CDFs are compared. A multiple of 4, to include a quarter horizon.
const GRID_POINTS: usize = 16;
/// Largest relative error of a hyperexponential fit's CDF at a quarter of the horizon.
const MAX_EARLY_ERROR: f64 = 0.1;
/// Smallest distance of a coarse fit, relative to the probability of failure within the horizon.
const MIN_COARSE_DISTANCE: f64 = 0.02;
/// Grid sizes of the search for the long phase's mean and probability.
const MEAN_STEPS: u32 = 48;
const SHARE_STEPS: u32 = 24;

/// A cumulative distribution function at equidistant times up to the horizon.
type Cdf = [f64; GRID_POINTS];

fn tabulate(cdf: impl Fn(f64) -> f64, horizon_s: f64) -> Cdf {
    std::array::from_fn(|i| cdf(horizon_s * (i + 1) as f64 / GRID_POINTS as f64))
}

/// Fits a distribution with these moments; `None` if the horizon is too long to matter.
pub(super) fn fit(
    distribution: &Distribution,
    moments: &[f64; 3],
    aim: &Aim,
) -> Option<(PhaseType, Kept)> {
    let (mean, horizon_s) = (moments[0], aim.horizon_s);
    if horizon_s > ENDLESS_HORIZON * mean {
        return None;
    }
    let exact = tabulate(|time_s| cdf(distribution, time_s), horizon_s);
    let kept = if horizon_s < LONG_HORIZON * mean {
        by_share(mean, &exact, aim)
    } else {
        None
    };
    let fine = match kept {
        Some(phases) => (phases, Kept::Share),
        None => (by_moments(moments, aim.max_stages), Kept::Moments),
    };
    if !aim.coarse {
        return Some(fine);
    }
    let candidates = [
        by_moments(moments, aim.max_stages),
        by_other_moments(moments, aim.max_stages),
        PhaseType::exponential(mean),
        PhaseType::erlang(2, mean),
        PhaseType::erlang(4, mean),
        PhaseType::balanced(mean, 2.0),
        PhaseType::balanced(mean, 5.0),
    ];
    Some((
        coarse_fit(&fine.0, &exact, candidates, horizon_s),
        Kept::Moments,
    ))
}

/// The nearest candidate that is as far from `fine` as that is from `exact`, or else the farthest.
fn coarse_fit(
    fine: &PhaseType,
    exact: &Cdf,
    candidates: [PhaseType; 7],
    horizon_s: f64,
) -> PhaseType {
    let cdf_of = |phases: &PhaseType| tabulate(|time_s| phases.share_within(time_s), horizon_s);
    let fine = cdf_of(fine);
    let mut fine_error = CdfDistance::between(&fine, exact);
    fine_error.max = fine_error
        .max
        .max(MIN_COARSE_DISTANCE * exact[GRID_POINTS - 1]);
    let scored = candidates.map(|phases| (CdfDistance::between(&fine, &cdf_of(&phases)), phases));
    let ratio = |distance: &CdfDistance| distance.min_ratio_to(&fine_error);
    let far_enough = scored.iter().filter(|(distance, _)| ratio(distance) >= 1.0);
    let nearest = far_enough.min_by(|(a, _), (b, _)| a.max.total_cmp(&b.max));
    let farthest = scored
        .iter()
        .max_by(|(a, _), (b, _)| ratio(a).total_cmp(&ratio(b)));
    let (_, phases) = nearest.or(farthest).expect("there are others");
    phases.clone()
}

/// Three measures of the distance between two CDFs.
struct CdfDistance {
    max: f64,
    of_means: f64,
    /// The square is the CDF of a redundant pair.
    of_mean_squares: f64,
}

impl CdfDistance {
    fn between(a: &Cdf, b: &Cdf) -> CdfDistance {
        let (mut max, mut means, mut squares) = (0f64, 0f64, 0f64);
        for (a, b) in a.iter().zip(b) {
            max = max.max((a - b).abs());
            means += (a - b) / GRID_POINTS as f64;
            squares += (a * a - b * b) / GRID_POINTS as f64;
        }
        CdfDistance {
            max,
            of_means: means.abs(),
            of_mean_squares: squares.abs(),
        }
    }

    fn min_ratio_to(&self, other: &CdfDistance) -> f64 {
        let ratio = |a: f64, b: f64| if b > 0.0 { a / b } else { f64::INFINITY };
        f64::INFINITY
            .min(ratio(self.max, other.max))
            .min(ratio(self.of_means, other.of_means))
            .min(ratio(self.of_mean_squares, other.of_mean_squares))
    }
}

/// Fits the mean and the probability of failure within the horizon.
fn by_share(mean: f64, exact: &Cdf, aim: &Aim) -> Option<PhaseType> {
    let horizon_s = aim.horizon_s;
    let (ended, early) = (exact[GRID_POINTS - 1], exact[GRID_POINTS / 4 - 1]);
    let two_phases = hyperexponential_fit(mean, horizon_s, ended, early);
    if let Some((error, phases)) = &two_phases
        && *error <= MAX_EARLY_ERROR * early
    {
        return Some(phases.clone());
    }
    if horizon_s >= mean {
        return None;
    }
    let excess = |phases: &PhaseType| phases.share_within(horizon_s) - ended;
    if excess(&PhaseType::exponential(mean)) <= 0.0 {
        return two_phases.map(|(_, phases)| phases);
    }
    let narrowest = 1.0 / aim.max_stages.max(1) as f64;
    let spread = bisect(narrowest, 1.0, |c2| excess(&mixed_erlang(mean, c2)));
    Some(mixed_erlang(mean, spread.unwrap_or(narrowest)))
}

/// Fits two exponential phases to the mean and to the CDF `ended` at the horizon, as close as
/// possible to the CDF `early` at a quarter of it. Returns that error with the fit.
fn hyperexponential_fit(
    mean: f64,
    horizon_s: f64,
    ended: f64,
    early: f64,
) -> Option<(f64, PhaseType)> {
    // The long phase's mean runs over a logarithmic grid. For each, its probability is a root of
    // `excess`, and the short phase's mean follows from the overall mean.
    let longest = (16.0 * horizon_s.max(mean) / mean).ln();
    let mut best: Option<(f64, PhaseType)> = None;
    for mean_step in 0..MEAN_STEPS {
        let long_s =
            1.0001 * mean * (longest * f64::from(mean_step) / f64::from(MEAN_STEPS - 1)).exp();
        let max_share = mean / long_s * (1.0 - 1e-6);
        let mixture = |share: f64| {
            let short_s = (mean - share * long_s) / (1.0 - share);
            PhaseType::hyperexponential(&[(share, long_s), (1.0 - share, short_s)])
        };
        let excess = |share: f64| mixture(share).share_within(horizon_s) - ended;
        for step in 0..SHARE_STEPS {
            let at = |step: u32| max_share * f64::from(step) / f64::from(SHARE_STEPS);
            let (from, to) = (at(step), at(step + 1));
            let Some(share) = bisect(from, to, excess).or_else(|| bisect(from, to, |p| -excess(p)))
            else {
                continue;
            };
            let phases = mixture(share);
            let error = (phases.share_within(0.25 * horizon_s) - early).abs();
            if share > 0.0 && best.as_ref().is_none_or(|(min, _)| error < *min) {
                best = Some((error, phases));
            }
        }
    }
    best
}

/// The CDF at `time_s`, by bisection of the quantile function.
fn cdf(distribution: &Distribution, time_s: f64) -> f64 {
    let (mut below, mut above) = (0.0, 1.0);
    for _ in 0..50 {
        let middle = 0.5 * (below + above);
        if distribution.quantile(middle) <= time_s {
            below = middle;
        } else {
            above = middle;
        }
    }
    below
}

/// A root of a function that rises through zero between `low` and `high`.
fn bisect(low: f64, high: f64, function: impl Fn(f64) -> f64) -> Option<f64> {
    if function(low) > 0.0 || function(high) < 0.0 {
        return None;
    }
    let (mut low, mut high) = (low, high);
    for _ in 0..50 {
        let middle = 0.5 * (low + high);
        if function(middle) < 0.0 {
            low = middle;
        } else {
            high = middle;
        }
    }
    Some(0.5 * (low + high))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// For one unit and for a pair, the error of the fine fit is at most twice its distance from
    /// the coarse fit.
    #[test]
    fn the_fit_error_is_within_twice_the_gap_between_fine_and_coarse_fits() {
        let mean = 1000.0;
        let lives = [
            Distribution::weibull_with_mean(0.5, mean),
            Distribution::weibull_with_mean(0.7, mean),
            Distribution::weibull_with_mean(2.0, mean),
            Distribution::lognormal_with_mean(mean, 0.83),
            Distribution::lognormal_with_mean(mean, 1.0),
            Distribution::lognormal_with_mean(mean, 2.0),
            Distribution::Uniform {
                low: 0.0,
                high: 2.0 * mean,
            },
        ];
        for life in lives {
            let moments = [1, 2, 3].map(|order| life.raw_moment(order));
            for horizon_s in [5.0, 130.0, 600.0, 1500.0, 3000.0, 9000.0] {
                let [fine, coarse] = [false, true].map(|coarse| {
                    let aim = Aim {
                        max_stages: 16,
                        horizon_s,
                        coarse,
                    };
                    let (phases, _) = fit(&life, &moments, &aim).expect("a short horizon");
                    tabulate(|time_s| phases.share_within(time_s), horizon_s)
                });
                let exact = tabulate(|time_s| cdf(&life, time_s), horizon_s);
                for power in [1, 2] {
                    let mean = |cdf: &Cdf| {
                        cdf.iter().map(|p| p.powi(power)).sum::<f64>() / GRID_POINTS as f64
                    };
                    let [truth, fine, coarse] = [&exact, &fine, &coarse].map(mean);
                    let room = 2.0 * (fine - coarse).abs() + 5e-4 * fine;
                    assert!(
                        (truth - fine).abs() <= room,
                        "{life:?}, {horizon_s}: {truth} {fine} {coarse}"
                    );
                }
            }
        }
    }
}
