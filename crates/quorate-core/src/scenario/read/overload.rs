//! The keys of a demand that say what clients and servers do in an overload.

use super::traffic::{factor, percent, positive_s};
use crate::automaton::{MAX_NODES, Nanos};
use crate::scenario::document::{Item, Value};
use crate::scenario::error::Result;
use crate::scenario::load::LoadSettings;
use crate::scenario::parameters::located_set;
use crate::scenario::reader::{self, Reader};
use crate::scenario::traffic::{Autoscale, Clients, Cold, Intervention, LatencyObjective, Retry};
use crate::scenario::units;

const MAX_ATTEMPTS: i64 = 20;
/// The longest wait between two attempts, in seconds.
const MAX_BACKOFF_S: f64 = 30.0 * 86_400.0;

/// `has_timeout`: whether the demand has a timeout above zero.
pub(super) fn clients(
    table: &Reader<'_>,
    load: &LoadSettings,
    has_timeout: bool,
) -> Result<Clients> {
    let wastes_work = table.flag_if_any("cancels")? == Some(false);
    if let Some(item) = table
        .item("cancels")
        .filter(|_| wastes_work && !has_timeout)
    {
        let message = "`cancels = false` needs a `timeout`: without one no client gives up";
        return Err(item
            .error(message, "no timeout")
            .help("add the clients' timeout to the demand, e.g. timeout = \"1s\""));
    }
    Ok(Clients {
        latency: table.item("latency").map(latency).transpose()?,
        retry: table.item("retry").map_or(Ok(Retry::default()), retry)?,
        wastes_work,
        shed: match table.item("shed") {
            Some(item) if matches!(item.value, Value::Boolean(_)) => {
                reader::flag(item)?.then_some(load.limit)
            }
            other => other.map(utilisation).transpose()?,
        },
        operator: table
            .item("operator")
            .map(|item| operator(item, load))
            .transpose()?,
    })
}

fn utilisation(item: &Item) -> Result<f64> {
    factor(item, 0.01..=1.0)
}

/// `"99% under 300ms"` or `{ share = "99%", under = "300ms" }`.
fn latency(item: &Item) -> Result<LatencyObjective> {
    let parsed = match &item.value {
        Value::Text(text) => text.split_once("under").and_then(|(share, time)| {
            Some((percent(share)?, units::duration_s(time.trim()).ok()?))
        }),
        _ => {
            let table = Reader::new(item, "a latency objective")?;
            let share = reader::share(table.required("share")?)?;
            let under_s = positive_s(table.required("under")?)?;
            table.finish()?;
            Some((share, under_s))
        }
    };
    match parsed {
        Some((share, under_s)) if share > 0.0 && share < 1.0 && under_s > 0.0 => {
            Ok(LatencyObjective { under_s, share })
        }
        _ => {
            let message = "a latency objective needs a share between 0 and 100%, and a time";
            Err(item
                .error(message, "invalid objective")
                .help("write e.g. latency = \"99% under 300ms\""))
        }
    }
}

fn retry(item: &Item) -> Result<Retry> {
    let table = Reader::new(item, "a retry policy")?;
    let default = Retry::default();
    let retry = Retry {
        attempts: reader::integer(table.required("attempts")?, 1, MAX_ATTEMPTS)? as u32,
        backoff_s: table
            .item("backoff")
            .map_or(Ok(default.backoff_s), reader::duration_s)?,
        multiplier: table
            .item("multiplier")
            .map_or(Ok(default.multiplier), |item| factor(item, 1.0..=100.0))?,
        jitter: table.item("jitter").map_or(Ok(default.jitter), jitter)?,
        budget: table
            .item("budget")
            .map_or(Ok(default.budget), |item| factor(item, 0.0..=100.0))?,
    };
    table.finish()?;
    if retry.intervals(0.0).any(|[_, wait]| wait > MAX_BACKOFF_S) {
        let message = "the wait before the last attempt would be longer than 30 days";
        return Err(item
            .error(message, "the backoff grows with each attempt")
            .help("allow fewer attempts, or set multiplier = 1 for a constant backoff"));
    }
    Ok(retry)
}

fn jitter(item: &Item) -> Result<f64> {
    match &item.value {
        Value::Boolean(is_full) => Ok(f64::from(*is_full)),
        Value::Text(text) if !text.contains('%') => {
            reader::word(item, &[("none", 0.0), ("equal", 0.5), ("full", 1.0)]).map_err(|error| {
                error.help("write a share of the backoff (\"50%\"), \"full\" or \"none\"")
            })
        }
        _ => reader::share(item),
    }
}

fn operator(item: &Item, load: &LoadSettings) -> Result<Intervention> {
    let table = Reader::new(item, "the operator of a demand")?;
    let operator = Intervention {
        after: Nanos::from_seconds(positive_s(table.required("after")?)?),
        sheds_to: table.item("sheds_to").map_or(Ok(load.limit), utilisation)?,
    };
    table.finish()?;
    Ok(operator)
}

pub(super) fn cold(item: &Item) -> Result<Cold> {
    let table = Reader::new(item, "a cold cache")?;
    let cold = Cold {
        factor: factor(table.required("factor")?, 1.0..=10_000.0)?,
        warm_up_s: positive_s(table.required("for")?)?,
        cache: table.item("cache").map(located_set).transpose()?,
    };
    table.finish()?;
    Ok(cold)
}

pub(super) fn autoscale(item: &Item, load: &LoadSettings) -> Result<Autoscale> {
    let table = Reader::new(item, "autoscaling")?;
    let autoscale = Autoscale {
        max: reader::integer(table.required("max")?, 1, MAX_NODES as i64)? as u32,
        target: table.item("target").map_or(Ok(load.limit), utilisation)?,
        delay: Nanos::from_seconds(positive_s(table.required("delay")?)?),
    };
    table.finish()?;
    Ok(autoscale)
}
