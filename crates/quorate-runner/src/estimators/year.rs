//! The distribution of the downtime in one year (interval availability), from a chain or from
//! simulated years.
//!
//! See docs/contributing/algorithms.md#measures.

use crate::execution::RunConfig;
use crate::record::YearOutcome;
use quorate_core::automaton::Nanos;
use quorate_core::sort::sort_numbers;
use quorate_engine::engine::solve::stationary::SteadyState;
use quorate_engine::engine::solve::stop::{Stopped, check_cancelled};
use quorate_engine::engine::solve::year::DownTime;
use quorate_engine::engine::solve::{Chain, transient};
use std::sync::atomic::AtomicBool;

/// The number of whole years in the horizon, the period that a run measures. None if it is under a
/// year.
fn years(config: &RunConfig) -> Option<u32> {
    let years = config.horizon.years().floor() as u32;
    (years > 0).then_some(years)
}

/// The distribution of a service's downtime in a year chosen at random from the horizon, computed from
/// a Markov chain. None if the chain is too large or truncated, or the horizon is shorter than a year.
pub fn solved(
    chain: &Chain,
    steady: &SteadyState,
    config: &RunConfig,
    service: usize,
    stop: &AtomicBool,
) -> Result<Option<YearOutcome>, Stopped> {
    // A truncated chain has a state `beyond` for all that it left out, whose downtime is unknown.
    let is_complete = chain.beyond.is_none();
    let Some(years) = years(config).filter(|_| is_complete) else {
        return Ok(None);
    };
    let (warm_up_s, year_s) = (config.warm_up.seconds(), Nanos::SECONDS_PER_YEAR);
    // The probability of each state at the start of a year, averaged over the years.
    let start = transient::starts(chain, steady, warm_up_s, year_s, years, stop)?;
    let down = start.and_then(|start| DownTime::of(chain, service, &start, year_s));
    let Some(down) = down else {
        return Ok(None);
    };
    // The downtime that a year exceeds with this probability. Each such quantile is slow to compute.
    let exceeded_with = |probability| {
        check_cancelled(stop)?;
        Ok(down.exceeded_with(probability))
    };
    // `clocks` marks each state that a timeout of fixed length ends. The method needs exponential times,
    // so it approximates such a timeout by an Erlang distribution.
    let has_fixed_timeouts = chain.clocks.contains(&true);
    let is_exact = chain.approximations.is_empty() && !has_fixed_timeouts;
    Ok(Some(YearOutcome {
        how: if is_exact { "exact" } else { "approximate" },
        no_downtime: 1.0 - down.any,
        any_downtime: down.any,
        p50_s: exceeded_with(0.5)?,
        p90_s: exceeded_with(0.1)?,
        p99_s: exceeded_with(0.01)?,
    }))
}

/// The empirical distribution of `down_s`, the downtime of each simulated year, with nearest-rank
/// quantiles. None without any whole year.
pub fn simulated(down_s: &[f64], config: &RunConfig) -> Option<YearOutcome> {
    years(config)?;
    let mut sorted = down_s.to_vec();
    sort_numbers(&mut sorted);
    let quantile = |p: f64| {
        let rank = (p * sorted.len() as f64).ceil() as usize;
        sorted.get(rank.max(1) - 1).copied()
    };
    let without = sorted.iter().take_while(|down| **down == 0.0).count();
    let share = |years: usize| years as f64 / sorted.len() as f64;
    Some(YearOutcome {
        how: "simulated",
        no_downtime: share(without),
        any_downtime: share(sorted.len() - without),
        p50_s: quantile(0.5)?,
        p90_s: quantile(0.9)?,
        p99_s: quantile(0.99)?,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quantiles_of_simulated_years_are_not_interpolated() {
        let config = RunConfig {
            replications: 10,
            relative_error: None,
            limit: 10,
            horizon: Nanos::from_seconds(10.0 * Nanos::SECONDS_PER_YEAR),
            warm_up: Nanos::ZERO,
            seed: 1,
            confidence: 0.95,
            max_events: 1,
        };
        let seen: Vec<f64> = (0..100)
            .map(|i| f64::from((i * 37) % 100 - 40).max(0.0))
            .collect();
        let year = simulated(&seen, &config).expect("years");
        assert_eq!(year.no_downtime, 0.41);
        assert_eq!((year.p50_s, year.p90_s, year.p99_s), (9.0, 49.0, 58.0));
        assert!(simulated(&[], &config).is_none());
        let hour = RunConfig {
            horizon: Nanos::from_seconds(3600.0),
            ..config
        };
        assert!(simulated(&seen, &hour).is_none());
    }
}
