//! Reads `time`, `variability` and `balance` of a demand or tier.

use super::shape::{Percentiles, Shape};
use super::{Balance, Basis, ServiceTime};
use crate::automaton::special::{exp, log, normal_below, normal_quantile};
use crate::automaton::survival::Survival;
use crate::scenario::document::{Item, Value};
use crate::scenario::error::{Origin, Result, ScenarioError};
use crate::scenario::reader::{self, Reader};
use crate::sort::Sort;
use std::sync::Arc;

/// The largest coefficient of variation.
const MAX_VARIABILITY: f64 = 20.0;
const MAX_PERCENTILES: usize = 32;
/// The shortest time in a table of percentiles, in seconds.
const MIN_TIME_S: f64 = 1e-9;
const EXAMPLE: &str = "write e.g. time = { p50 = \"12ms\", p99 = \"90ms\", p999 = \"200ms\" }";
const BALANCES: [(&str, Balance); 4] = [
    ("random", Balance::Random),
    ("round_robin", Balance::RoundRobin),
    ("least_connections", Balance::LeastConnections),
    ("shared_queue", Balance::SharedQueue),
];

impl ServiceTime {
    pub(in crate::scenario) fn read(table: &Reader<'_>) -> Result<ServiceTime> {
        let balance = table.word_if_any("balance", &BALANCES)?;
        let variability = table.item("variability");
        let (mean_s, shape) = match table.item("time") {
            Some(item) if matches!(item.value, Value::Table(_)) => {
                if let Some(other) = variability {
                    let message = "the percentiles in `time` already determine the variability";
                    return Err(
                        other.error(message, "remove this, or give only the mean as `time`")
                    );
                }
                let (mean_s, shape) = measured(item)?;
                (Some(mean_s), Some(shape))
            }
            time => (
                time.map(reader::duration_s).transpose()?,
                variability.map_or(Ok(None), gamma)?,
            ),
        };
        Ok(ServiceTime {
            mean_s,
            shape: shape.map(Arc::new),
            balance: balance.unwrap_or(Balance::Random),
            basis: Basis::Stated,
        })
    }
}

fn gamma(item: &Item) -> Result<Option<Shape>> {
    let variability = reader::number(item)?;
    if !(0.0..=MAX_VARIABILITY).contains(&variability) {
        let label = format!("must be from 0 to {MAX_VARIABILITY}");
        let help = "it is the standard deviation of the service time over its mean: \
                    0 for a constant time, 1 for an exponential one";
        return Err(item
            .error("`variability` is out of range", label)
            .help(help));
    }
    Ok((variability != 1.0).then(|| Shape::gamma(variability * variability)))
}

/// The share that a key such as `p50`, `p999` or `"p99.9"` names.
fn share_of(key: &str) -> Option<f64> {
    let digits = key.strip_prefix('p')?;
    if !digits.chars().all(|c| c.is_ascii_digit() || c == '.') {
        return None;
    }
    let percent: f64 = match digits.strip_prefix("99") {
        Some(decimals) if !digits.contains('.') => format!("99.{decimals}0").parse().ok()?,
        _ => digits.parse().ok()?,
    };
    (0.01..=99.9999)
        .contains(&percent)
        .then_some(percent / 100.0)
}

fn time_s(item: &Item) -> Result<f64> {
    if matches!(item.value, Value::Table(_)) {
        let help = "a key with a decimal point needs quotes: write \"p99.9\" or p999";
        return Err(item.error("a percentile is a time", "a table").help(help));
    }
    match reader::duration_s(item)? {
        seconds if seconds >= MIN_TIME_S => Ok(seconds),
        _ => Err(item.error(
            "a measured service time must be greater than zero",
            "leave out a percentile that is too short to measure",
        )),
    }
}

struct Percentile<'a> {
    share: f64,
    time_s: f64,
    key: &'a str,
    origin: &'a Origin,
}

/// The percentiles of a table by ascending share, each with its time in seconds.
fn percentiles(table: &Reader<'_>) -> Result<Vec<(f64, f64)>> {
    let mut points = Vec::new();
    for (key, origin, item) in table.entries().filter(|(key, ..)| *key != "mean") {
        let Some(share) = share_of(key) else {
            let message = format!("`{key}` is neither a percentile nor `mean`");
            return Err(ScenarioError::at(origin, message, "p0.01 to p99.9999").help(EXAMPLE));
        };
        if points.len() == MAX_PERCENTILES {
            let label = format!("the limit is {MAX_PERCENTILES}");
            return Err(ScenarioError::at(origin, "too many percentiles", label));
        }
        let time_s = time_s(item)?;
        points.push(Percentile {
            share,
            time_s,
            key,
            origin,
        });
    }
    points.order_by(|a, b| a.share.total_cmp(&b.share));
    for pair in points.windows(2) {
        let (lower, higher) = (&pair[0], &pair[1]);
        let (what, label) = if higher.share - lower.share < 1e-9 {
            ("is the same percentile as", "remove one of the two")
        } else if higher.time_s < lower.time_s {
            ("is shorter than", "a higher percentile cannot be shorter")
        } else {
            continue;
        };
        let message = format!("`{}` {what} `{}`", higher.key, lower.key);
        return Err(ScenarioError::at(higher.origin, message, label));
    }
    Ok(points
        .iter()
        .map(|point| (point.share, point.time_s))
        .collect())
}

/// The mean in seconds and the shape of a table of percentiles.
fn measured(item: &Item) -> Result<(f64, Shape)> {
    let table = Reader::new(item, "a table of percentiles")?;
    let mean = table.item("mean");
    let mean_s = mean.map(time_s).transpose()?;
    let times = match (percentiles(&table)?.as_slice(), mean.zip(mean_s)) {
        (all @ [_, _, ..], None) => Percentiles(all).lognormal(),
        (all @ [_, _, ..], Some((mean, mean_s))) => {
            Percentiles(all).with_mean(mean_s).map_err(|possible| {
                let [min, max] = possible.map(|seconds| 1e3 * seconds);
                let label = format!("they allow {min:.3} ms to {max:.3} ms");
                mean.error("the mean does not fit the percentiles", label)
                    .help("add a higher percentile, such as p999, or leave out the mean")
            })?
        }
        (&[only], Some((mean, mean_s))) => fit_lognormal(only, mean_s).ok_or_else(|| {
            let label = "no lognormal distribution has both";
            mean.error("the mean does not fit the percentile", label)
                .help("add a second percentile, such as p50")
        })?,
        _ => {
            let message = "`time` needs two percentiles, or one and the mean";
            return Err(item.error(message, "too few values").help(EXAMPLE));
        }
    };
    let variability = times.scv().sqrt();
    if variability > MAX_VARIABILITY {
        return Err(item.error(format!("these percentiles imply a variability of {variability:.0}"),
            format!("the limit is {MAX_VARIABILITY}"),
        )
        .help("add a higher percentile, such as p9999, or make the slow requests a service of their own"));
    }
    Ok((mean_s.unwrap_or_else(|| times.mean()), Shape::of(&times)))
}

/// The narrowest lognormal distribution with one percentile and a mean.
fn fit_lognormal((share, time_s): (f64, f64), mean_s: f64) -> Option<Survival> {
    let score = normal_quantile(share);
    // ln(time / mean) = score * sigma - sigma^2 / 2, solved for sigma.
    let root = (score * score - 2.0 * log(time_s / mean_s)).sqrt();
    let sigma = [score - root, score + root]
        .into_iter()
        .find(|sigma| *sigma >= 0.0)?;
    let below = (normal_below(score - 1.0), time_s * exp(-sigma));
    Percentiles(&[below, (share, time_s)])
        .with_mean(mean_s)
        .ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn percentiles_have_their_usual_names() {
        for (key, share) in [
            ("p5", 0.05),
            ("p99", 0.99),
            ("p999", 0.999),
            ("p99.5", 0.995),
        ] {
            assert!((share_of(key).expect(key) - share).abs() < 1e-12);
        }
        for key in ["p", "p0", "p100", "p500", "pinf", "max", "p9.9.9"] {
            assert_eq!(share_of(key), None);
        }
    }

    #[test]
    fn fitting_a_mean_preserves_the_measured_percentiles() {
        let all = [(0.5, 0.012), (0.9, 0.03), (0.99, 0.09)];
        for mean_s in [0.014, 0.02] {
            let times = Percentiles(&all).with_mean(mean_s).expect("possible");
            assert!((times.mean() / mean_s - 1.0).abs() < 1e-6);
            for (share, time_s) in all {
                assert!((times.exceeded_by(1.0 - share) / time_s - 1.0).abs() < 1e-3);
            }
        }
        assert!(Percentiles(&all).with_mean(0.005).is_err());
    }
}
