//! How demand changes over weeks and years, and the sizes of nodes.

use crate::automaton::Nanos;
use crate::scenario::document::{Item, Value};
use crate::scenario::error::Result;
use crate::scenario::peaks::{Peak, Returns};
use crate::scenario::reader::{self, Reader};
use crate::scenario::series::HOURS_OF_WEEK;
use crate::scenario::traffic::Traffic;
use std::ops::RangeInclusive;

/// Hours of a day.
pub(super) const HOURS: usize = 24;
const DAYS: usize = 7;
const MAX_PEAKS: usize = 100;
/// The largest factor of a peak, a day of the week, or a year's growth.
const MAX_FACTOR: f64 = 1e6;
/// A recurring peak returns no sooner, in seconds.
const MIN_PERIOD_S: f64 = 60.0;

/// Reads the keys of `[load]` that belong to the traffic.
pub(super) fn traffic(table: &Reader<'_>) -> Result<Traffic> {
    let peaks = table.list_up_to("peaks", MAX_PEAKS)?;
    let peaks: Vec<Peak> = peaks.iter().map(peak).collect::<Result<_>>()?;
    let after = table.duration_if_any("after")?;
    let ahead = |peak: &Peak| peak.seen_from(after.unwrap_or(Nanos::ZERO));
    let past = peaks.iter().filter(|peak| ahead(peak).is_none());
    Ok(Traffic {
        growth: table.item("growth").map(reader::growth).transpose()?,
        after: after.unwrap_or(Nanos::ZERO),
        states_after: after.is_some(),
        peaks: peaks.iter().filter_map(ahead).collect(),
        past_peaks: past.map(|peak| peak.at).collect(),
        unresponsive_s: table.item("unresponsive").map(positive_s).transpose()?,
        states_cores: table.item("cores").is_some(),
        states_limit: table.item("limit").is_some(),
        ..Traffic::default()
    })
}

/// A duration above zero, in seconds.
pub(super) fn positive_s(item: &Item) -> Result<f64> {
    match reader::duration_s(item)? {
        seconds if seconds >= 1e-6 => Ok(seconds),
        _ => Err(item.error(
            "this duration must be greater than zero",
            "at least a microsecond",
        )),
    }
}

/// `"150%"` is 1.5; none where it is no percentage.
pub(super) fn percent(text: &str) -> Option<f64> {
    let number = text.trim().strip_suffix('%')?;
    Some(number.trim().parse::<f64>().ok()? / 100.0)
}

/// A number or a percentage within a range.
pub(super) fn factor(item: &Item, allowed: RangeInclusive<f64>) -> Result<f64> {
    let value = match &item.value {
        Value::Text(text) => percent(text),
        _ => Some(reader::number(item)?),
    };
    value
        .filter(|value| allowed.contains(value))
        .ok_or_else(|| {
            let (low, high) = allowed.into_inner();
            let label = format!("must be a number or percentage from {low} to {high}");
            item.error("this value is out of range", label)
        })
}

/// The factor by which demand has grown at the time `after`.
pub(super) fn grown(table: &Reader<'_>, traffic: &Traffic) -> Result<f64> {
    let Some(item) = table.item("after") else {
        return Ok(1.0);
    };
    let years = reader::duration(item)?.years();
    let factor = traffic.growth.map(|growth| libm::pow(growth, years));
    match factor {
        Some(factor) if (1.0 / MAX_FACTOR..=MAX_FACTOR).contains(&factor) => Ok(factor),
        Some(factor) => Err(item.error(
            format!("by then the demand would be {factor:.1e} times today's"),
            "too far ahead",
        )),
        None if table.item("peaks").is_some() => Ok(1.0),
        None => Err(item
            .error("`after` needs a growth rate", "no growth")
            .help("add e.g. growth = \"40%/y\" to [load]")),
    }
}

fn peak(item: &Item) -> Result<Peak> {
    let table = Reader::new(item, "a peak")?;
    let every = table.duration_if_any("every")?;
    let peak = Peak {
        factor: factor(table.required("factor")?, 0.0..=MAX_FACTOR)?,
        at: reader::duration(table.required("at")?)?,
        lasts: Nanos::from_seconds(positive_s(table.required("for")?)?),
        returns: every.map_or(Returns::Never, Returns::Every),
    };
    if let Some((every, item)) = every.zip(table.item("every"))
        && (every <= peak.lasts || every.seconds() < MIN_PERIOD_S)
    {
        let message = "this peak recurs too often";
        return Err(item.error(message, "must be longer than `for`, and at least a minute"));
    }
    table.finish()?;
    Ok(peak)
}

/// The hourly factors of a week from Monday: as written, or from 7 days with the shape `day`.
pub(super) fn week(item: &Item, day: &[f64]) -> Result<Vec<f64>> {
    let weight = |item| factor(item, 0.0..=MAX_FACTOR);
    let weights: Vec<f64> = match &item.value {
        Value::Array(items) => items.iter().map(weight).collect::<Result<_>>()?,
        _ => {
            let table = Reader::new(item, "a weekly profile")?;
            let weekend = weight(table.required("weekend")?)?;
            table.finish()?;
            vec![1.0, 1.0, 1.0, 1.0, 1.0, weekend, weekend]
        }
    };
    let mean = weights.iter().sum::<f64>() / weights.len() as f64;
    if ![DAYS, HOURS_OF_WEEK].contains(&weights.len()) || mean == 0.0 {
        let message =
            "a weekly profile needs 7 daily or 168 hourly values from Monday, not all zero";
        return Err(item
            .error(message, format!("{} numbers", weights.len()))
            .help("or give the weekend's share of a weekday: week = { weekend = 0.5 }"));
    }
    if weights.len() == HOURS_OF_WEEK {
        if day.len() > 1 {
            let message = "a week of 168 hours already has a daily shape";
            return Err(item
                .error(message, "hourly values")
                .help("remove `day`, or give `week` one value for each day"));
        }
        return Ok(weights.iter().map(|weight| weight / mean).collect());
    }
    let hours = || day.iter().cycle().take(HOURS);
    let days = weights
        .iter()
        .map(|daily| hours().map(move |hourly| hourly * daily / mean));
    Ok(days.flatten().collect())
}

/// The `size` of the nodes of a `[[node]]` table.
pub(super) fn size(table: &Reader<'_>) -> Result<f64> {
    table
        .item("size")
        .map_or(Ok(1.0), |item| factor(item, 0.001..=1000.0))
}
