//! The `demand` of a service: its rate, and the work that it makes in each tier.

use super::load::{MAX_CORES, MAX_NODES_OF_WORK, work};
use super::names::named_tables;
use super::overload;
use super::traffic::factor;
use crate::scenario::document::Item;
use crate::scenario::error::{Result, ScenarioError};
use crate::scenario::load::{Demand, LoadSettings, MAX_QUEUE, Work};
use crate::scenario::parameters::{LocatedSet, located_set};
use crate::scenario::reader::{self, Reader};
use crate::scenario::service_time::{Basis, ServiceTime};
use crate::scenario::traffic::{Behaviour, Serving, Tier};

const MAX_TIERS: usize = 16;
/// With one of these keys, a demand is itself its first tier.
const KEYS_OF_WORK: [&str; 6] = ["on", "busy", "time", "per_server", "memory", "each"];

/// A tier at the rate of its demand.
struct RawTier {
    on: Option<LocatedSet>,
    work: Work,
    each: Option<(LocatedSet, Work)>,
    places: Option<u32>,
    serving: Serving,
}

/// `{ rate = "50/s", busy = "25% of one node", on = "vip & web", ... }`.
pub(super) fn demand(
    item: &Item,
    load: &LoadSettings,
    states_cores: bool,
) -> Result<(Demand, Behaviour)> {
    let table = Reader::new(item, "a demand")?;
    let rate_per_s = mean_rate(&table, load)?;
    let timeout = table.duration_if_any("timeout")?;
    let named = named_tables(&table, "tiers")?;
    if let Some((_, origin, _)) = named.get(MAX_TIERS) {
        let label = format!("the limit is {MAX_TIERS}");
        return Err(ScenarioError::at(origin, "too many tiers", label));
    }
    let mut tiers = Vec::new();
    if named.is_empty() || KEYS_OF_WORK.iter().any(|key| table.item(key).is_some()) {
        tiers.push(tier(&table, "", rate_per_s, load)?);
    }
    let default_limit = queue_limit(&table)?;
    for (name, _, item) in named {
        let tier_table = Reader::new(item, "a tier")?;
        tier_table.required("on")?;
        let mut tier = tier(&tier_table, name, rate_per_s, load)?;
        tier_table.finish()?;
        tier.places = tier.places.or(default_limit);
        tiers.push(tier);
    }
    let has_timeout = timeout.is_some_and(|timeout| timeout.0 > 0);
    let clients = overload::clients(&table, load, has_timeout)?;
    table.finish()?;
    for RawTier { work, serving, .. } in &mut tiers {
        if work.cpu == 0.0 {
            serving.time.basis = Basis::NoWork;
        } else if !states_cores && serving.workers.or(serving.time.mean_s).is_none() {
            serving.time.basis = Basis::Guessed;
        }
    }
    let first = tiers.remove(0);
    let demand = Demand {
        rate_per_s,
        work: first.work,
        on: first.on,
        each: first.each,
        timeout,
        places: first.places,
    };
    let further = tiers
        .into_iter()
        .filter_map(|tier| tier.per_request(rate_per_s));
    let behaviour = Behaviour {
        first: first.serving,
        further: further.collect(),
        clients,
    };
    Ok((demand.scaled(load.scale), behaviour))
}

impl RawTier {
    fn per_request(self, rate_per_s: f64) -> Option<Tier> {
        let scale = if rate_per_s > 0.0 {
            1.0 / rate_per_s
        } else {
            0.0
        };
        Some(Tier {
            on: self.on?,
            work: self.work.times(scale),
            each: self.each.map(|(set, work)| (set, work.times(scale))),
            places: self.places,
            serving: self.serving,
        })
    }
}

/// `rate`, or what follows from `peak`: the rate of the busiest hour.
fn mean_rate(table: &Reader<'_>, load: &LoadSettings) -> Result<f64> {
    match (table.item("rate"), table.item("peak")) {
        (Some(_), Some(peak)) => {
            let message = "a demand takes `rate` (the mean) or `peak`, not both";
            let help = "their ratio belongs in [load], \
                        e.g. day = { shape = \"wave\", peak = 1.6, at = \"14h\" }";
            Err(peak.error(message, "remove one of the two").help(help))
        }
        (None, Some(peak)) => Ok(reader::rate(peak)? / load.peak_factor()),
        _ => reader::rate(table.required("rate")?),
    }
}

fn queue_limit(table: &Reader<'_>) -> Result<Option<u32>> {
    let limit = table.integer_if_any("queue", 0, i64::from(MAX_QUEUE))?;
    Ok(limit.map(|limit| limit as u32))
}

fn tier(table: &Reader<'_>, name: &str, rate_per_s: f64, load: &LoadSettings) -> Result<RawTier> {
    let weights = [("size", true), ("equal", false)];
    let mut serving = Serving {
        name: name.to_owned(),
        calls: table
            .item("calls")
            .map_or(Ok(1.0), |item| factor(item, 1e-6..=1000.0))?,
        workers: table
            .integer_if_any("workers", 1, MAX_CORES)?
            .map(|count| count as f64),
        time: ServiceTime::read(table)?,
        writes: table.share_if_any("writes")?.unwrap_or(0.0),
        is_weighted: table.word_if_any("weights", &weights)?.unwrap_or(true),
        cold: table.item("cold").map(overload::cold).transpose()?,
        autoscale: table
            .item("autoscale")
            .map(|item| overload::autoscale(item, load))
            .transpose()?,
    };
    let calls_per_s = rate_per_s * serving.calls;
    let mut work = work(table)?;
    if let Some(item) = table.item("per_server") {
        work.cpu = work_of_throughput(table, item, calls_per_s)?;
        serving.workers = workers_of_throughput(item, &serving)?;
    } else if let Some((item, time_s)) = table.item("time").zip(serving.time.mean_s) {
        refuse_busy(table, "time", "busy = rate x time / cores")?;
        let workers = serving.workers.unwrap_or(f64::from(load.cores));
        work.cpu = within_limit(item, calls_per_s * time_s / workers)?;
    }
    Ok(RawTier {
        on: table.item("on").map(located_set).transpose()?,
        work,
        each: table
            .item("each")
            .map(|item| each(item, calls_per_s))
            .transpose()?,
        places: queue_limit(table)?,
        serving,
    })
}

fn each(item: &Item, calls_per_s: f64) -> Result<(LocatedSet, Work)> {
    let table = Reader::new(item, "the work per request")?;
    let (on, mut work) = (located_set(table.required("on")?)?, work(&table)?);
    if let Some(item) = table.item("per_server") {
        work.cpu = work_of_throughput(&table, item, calls_per_s)?;
    }
    table.finish()?;
    Ok((on, work))
}

fn work_of_throughput(table: &Reader<'_>, per_server: &Item, calls_per_s: f64) -> Result<f64> {
    refuse_busy(table, "per_server", "busy = rate / per_server")?;
    match reader::rate(per_server)? {
        0.0 => Err(per_server.error(
            "a server must handle some requests",
            "must be greater than zero",
        )),
        rate => within_limit(per_server, calls_per_s / rate),
    }
}

/// The concurrency that a throughput and a service time imply (Little's law).
fn workers_of_throughput(per_server: &Item, serving: &Serving) -> Result<Option<f64>> {
    let Some(time_s) = serving.time.mean_s else {
        return Ok(serving.workers);
    };
    let implied = reader::rate(per_server)? * time_s;
    let refuse = |label: String, help: &str| {
        let message = format!("`per_server` and `time` imply {implied:.2} requests at a time");
        Err(per_server.error(message, label).help(help))
    };
    match serving.workers {
        Some(workers) if (implied / workers - 1.0).abs() > 0.01 => refuse(
            format!("but `workers` is {workers}"),
            "give two of `per_server`, `time` and `workers`: per_server = workers / time",
        ),
        // Rounded inputs such as "33/s" and "30ms" mean one worker.
        _ if !(0.9..=MAX_CORES as f64).contains(&implied) => refuse(
            format!("must be between 1 and {MAX_CORES}"),
            "`time` is the response time of an idle server, and `per_server` its highest throughput",
        ),
        _ => Ok(Some(implied)),
    }
}

fn refuse_busy(table: &Reader<'_>, other: &str, help: &str) -> Result<()> {
    table.item("busy").map_or(Ok(()), |busy| {
        let message = format!("a demand takes `busy` or `{other}`, not both");
        Err(busy.error(message, "remove one of the two").help(help))
    })
}

fn within_limit(item: &Item, nodes: f64) -> Result<f64> {
    if nodes <= MAX_NODES_OF_WORK {
        return Ok(nodes);
    }
    let message = format!("at this rate the demand needs {nodes:.0} nodes");
    Err(item.error(message, format!("the limit is {MAX_NODES_OF_WORK}")))
}
