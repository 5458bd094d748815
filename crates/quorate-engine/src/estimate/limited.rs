//! Stages for lives that are watched for a limited time.
//!
//! Moments say little of lives that mostly outlast what is asked about. Of those the mean is
//! kept, and how many end within the horizon: by two exponential lives, a short and a long
//! one, or by equal stages where few end early. A coarse fit is one that is as far from the
//! better one as that is from the distribution, in how many have ended by any time and in
//! the mean of that: so what changes with it is what the better one may be off.

use super::stages::{Aim, Kept, PhaseType, by_moments, by_other_moments, mixed_erlang};
use crate::automaton::Distribution;

/// A horizon of more than so many means is long: moments tell more.
const LONG: f64 = 10.0;
/// A horizon of more than so many means is endless.
const ENDLESS: f64 = 50.0;
/// Times at which a fit is held against its distribution, evenly up to the horizon.
const TIMES: usize = 16;
/// Two exponential lives fit if they are off by no more than this part early on.
const FITS: f64 = 0.1;
/// A coarse fit differs by this part of those that end within the horizon at least.
const LEAST: f64 = 0.02;
/// Long lives that are tried, and shares of them.
const LIVES: u32 = 48;
const SHARES: u32 = 24;

/// The share of lives that have ended, at even times up to the horizon.
type Course = [f64; TIMES];

fn course(ended_by: impl Fn(f64) -> f64, horizon_s: f64) -> Course {
    std::array::from_fn(|i| ended_by(horizon_s * (i + 1) as f64 / TIMES as f64))
}

/// The fit of a distribution with these moments, where the horizon is short enough to
/// matter.
pub(super) fn fit(
    distribution: &Distribution,
    moments: &[f64; 3],
    aim: &Aim,
) -> Option<(PhaseType, Kept)> {
    let (mean, horizon_s) = (moments[0], aim.horizon_s);
    if horizon_s > ENDLESS * mean {
        return None;
    }
    let exact = course(|time_s| ended_by(distribution, time_s), horizon_s);
    let kept = match horizon_s < LONG * mean {
        true => by_share(mean, &exact, aim),
        false => None,
    };
    let fine = match kept {
        Some(phases) => (phases, Kept::Share),
        None => (by_moments(moments, aim.max_stages), Kept::Moments),
    };
    if !aim.coarse {
        return Some(fine);
    }
    let others = [
        by_moments(moments, aim.max_stages),
        by_other_moments(moments, aim.max_stages),
        PhaseType::exponential(mean),
        PhaseType::erlang(2, mean),
        PhaseType::erlang(4, mean),
        PhaseType::balanced(mean, 2.0),
        PhaseType::balanced(mean, 5.0),
    ];
    Some((
        other_than(&fine.0, &exact, others, horizon_s),
        Kept::Moments,
    ))
}

/// The nearest of some fits that is as far from the better one as that is from the truth.
fn other_than(
    fine: &PhaseType,
    exact: &Course,
    others: [PhaseType; 7],
    horizon_s: f64,
) -> PhaseType {
    let of = |phases: &PhaseType| course(|time_s| phases.share_within(time_s), horizon_s);
    let fine = of(fine);
    let mut wrong = apart(&fine, exact);
    wrong[0] = wrong[0].max(LEAST * exact[TIMES - 1]);
    let far = others.map(|phases| {
        let apart = apart(&fine, &of(&phases));
        let times = apart.iter().zip(wrong);
        let times = times.map(|(other, own)| {
            if own > 0.0 {
                other / own
            } else {
                f64::INFINITY
            }
        });
        (times.fold(f64::INFINITY, f64::min), apart[0], phases)
    });
    let enough = far.iter().filter(|(times, ..)| *times >= 1.0);
    let nearest = enough.min_by(|a, b| a.1.total_cmp(&b.1));
    let farthest = far.iter().max_by(|a, b| a.0.total_cmp(&b.0));
    let (.., phases) = nearest.or(farthest).expect("there are others");
    phases.clone()
}

/// How far two courses are apart: at most, in their mean, and in that of their squares,
/// which is what two of a kind make of it.
fn apart(a: &Course, b: &Course) -> [f64; 3] {
    let mut apart = [0.0f64; 3];
    for (a, b) in a.iter().zip(b) {
        apart[0] = apart[0].max((a - b).abs());
        apart[1] += (a - b) / TIMES as f64;
        apart[2] += (a * a - b * b) / TIMES as f64;
    }
    apart.map(f64::abs)
}

/// This mean, and as many ended within the horizon.
fn by_share(mean: f64, exact: &Course, aim: &Aim) -> Option<PhaseType> {
    let horizon_s = aim.horizon_s;
    let (ended, early) = (exact[TIMES - 1], exact[TIMES / 4 - 1]);
    let two = two_lives(mean, horizon_s, ended, early);
    if let Some((wrong, phases)) = &two
        && *wrong <= FITS * early
    {
        return Some(phases.clone());
    }
    if horizon_s >= mean {
        return None;
    }
    let off = |phases: &PhaseType| phases.share_within(horizon_s) - ended;
    if off(&PhaseType::exponential(mean)) <= 0.0 {
        return two.map(|(_, phases)| phases);
    }
    let narrowest = 1.0 / aim.max_stages.max(1) as f64;
    let spread = zero(narrowest, 1.0, |c2| off(&mixed_erlang(mean, c2)));
    Some(mixed_erlang(mean, spread.unwrap_or(narrowest)))
}

/// A short and a long exponential life with this mean, of which so many end within the
/// horizon, and as nearly as can be so many within a quarter of it; and how nearly.
fn two_lives(mean: f64, horizon_s: f64, ended: f64, early: f64) -> Option<(f64, PhaseType)> {
    let longest = (16.0 * horizon_s.max(mean) / mean).ln();
    let mut best: Option<(f64, PhaseType)> = None;
    for life in 0..LIVES {
        let long_s = 1.0001 * mean * (longest * f64::from(life) / f64::from(LIVES - 1)).exp();
        let most = mean / long_s * (1.0 - 1e-6);
        let of = |share: f64| {
            let short_s = (mean - share * long_s) / (1.0 - share);
            PhaseType::hyperexponential(&[(share, long_s), (1.0 - share, short_s)])
        };
        let off = |share: f64| of(share).share_within(horizon_s) - ended;
        for step in 0..SHARES {
            let at = |step: u32| most * f64::from(step) / f64::from(SHARES);
            let (from, to) = (at(step), at(step + 1));
            let Some(share) = zero(from, to, off).or_else(|| zero(from, to, |p| -off(p))) else {
                continue;
            };
            let phases = of(share);
            let wrong = (phases.share_within(0.25 * horizon_s) - early).abs();
            if share > 0.0 && best.as_ref().is_none_or(|(least, _)| wrong < *least) {
                best = Some((wrong, phases));
            }
        }
    }
    best
}

/// The share of times that are over by `time_s`.
fn ended_by(distribution: &Distribution, time_s: f64) -> f64 {
    let (mut below, mut above) = (0.0, 1.0);
    for _ in 0..50 {
        let middle = 0.5 * (below + above);
        match distribution.quantile(middle) <= time_s {
            true => below = middle,
            false => above = middle,
        }
    }
    below
}

/// Where a function that goes from below zero to above is zero.
fn zero(low: f64, high: f64, function: impl Fn(f64) -> f64) -> Option<f64> {
    if function(low) > 0.0 || function(high) < 0.0 {
        return None;
    }
    let (mut low, mut high) = (low, high);
    for _ in 0..50 {
        let middle = 0.5 * (low + high);
        match function(middle) < 0.0 {
            true => low = middle,
            false => high = middle,
        }
    }
    Some(0.5 * (low + high))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Two fits, and what one and two of a kind make of them: the truth is as near to the
    /// better one as twice the other.
    #[test]
    fn the_truth_is_within_twice_the_difference() {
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
                    course(|time_s| phases.share_within(time_s), horizon_s)
                });
                let exact = course(|time_s| ended_by(&life, time_s), horizon_s);
                for power in [1, 2] {
                    let mean = |course: &Course| {
                        course.iter().map(|p| p.powi(power)).sum::<f64>() / TIMES as f64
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
