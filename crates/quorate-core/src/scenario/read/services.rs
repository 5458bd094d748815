//! `[signals]`, `[service.NAME]`, `[tally.NAME]` and `[[claim]]`: the services
//! of a design, and the statistics and claims to evaluate.

use super::MAX_ENTRIES;
use super::clients::{self, Conditions};
use super::names::{Names, NodeNames, named_tables};
use crate::data::words::Text;
use crate::scenario::document::{Item, Value};
use crate::scenario::error::{Origin, Result, ScenarioError};
use crate::scenario::expression::{self, Condition, Name};
use crate::scenario::parameters::{in_expression, located_set, parsed};
use crate::scenario::reader::{self, Reader};
use crate::scenario::syntax::single_or;
use crate::scenario::traffic::Traffic;
use crate::scenario::{CLIENTS, Claim, ProtocolSpec, ServiceSpec, SignalSpec, TallySpec};
use crate::scenario::{LoadSettings, label, path};
use std::collections::BTreeMap;

/// Services and tallies together: the model keeps one bit for each in a word.
const MAX_MEASURES: usize = 64;
/// The longest id of a claim.
const MAX_ID: usize = 64;

/// Reads `[signals]`.
pub fn signals(reader: &Reader<'_>, names: &mut Names) -> Result<Vec<SignalSpec>> {
    let tables = named_tables(reader, "signals")?;
    let mut signals = Vec::new();
    for (index, (name, origin, item)) in tables.iter().enumerate() {
        names.claim(name, origin, "a signal")?;
        let located = located_set(item)?;
        let mut used = Vec::new();
        located.expression.names(&mut used);
        let later = |name: &&&Name| {
            tables[index..]
                .iter()
                .any(|(later, ..)| *later == name.text)
        };
        if let Some(late) = used.iter().find(later) {
            return Err(in_expression(
                &item.origin,
                &late.span,
                format!("`{name}` uses `{}`, which is not defined yet", late.text),
                Some("define each signal before the signals that use it".to_owned()),
            ));
        }
        signals.push(SignalSpec {
            name: (*name).to_owned(),
            expression: located.expression,
            origin: located.origin,
        });
    }
    Ok(signals)
}

/// Reads all `[service.NAME]` and `[tally.NAME]` tables.
pub fn services_and_tallies(
    reader: &Reader<'_>,
    resolver: &NodeNames<'_>,
    protocols: &[ProtocolSpec],
    load: &LoadSettings,
    traffic: &mut Traffic,
) -> Result<(Vec<ServiceSpec>, Vec<TallySpec>)> {
    let mut services: Vec<ServiceSpec> = Vec::new();
    for (name, _, item) in named_tables(reader, "service")? {
        services.push(service(name, item, resolver, protocols, load, traffic)?);
    }
    let mut tallies = Vec::new();
    for (name, origin, item) in named_tables(reader, "tally")? {
        if services.iter().any(|service| service.name == name) {
            let message = format!("`{name}` names both a service and a tally");
            return Err(ScenarioError::at(origin, message, "the tally")
                .help("rename the tally: results are listed by name"));
        }
        tallies.push(tally(name, item)?);
    }
    let total = services.len() + tallies.len();
    if total > MAX_MEASURES {
        let origin = ["tally", "service"]
            .iter()
            .find_map(|key| last_origin(reader, key));
        let message = format!("too many services and tallies: {total}");
        return Err(ScenarioError::at(
            origin.unwrap_or(reader.origin()),
            message,
            format!("the limit is {MAX_MEASURES} in total"),
        ));
    }
    Ok((services, tallies))
}

/// Reads the display names of services.
pub(super) fn labels(reader: &Reader<'_>) -> Result<BTreeMap<String, Text>> {
    let mut labels: BTreeMap<String, Text> = BTreeMap::new();
    let services = named_tables(reader, "service")?;
    for (name, _, item) in &services {
        if let Some(item) = Reader::new(item, "a service")?.item(label::KEY) {
            let label = label::read(item)?;
            for (other, ..) in services.iter().filter(|(other, ..)| other != name) {
                label::check_distinct(&label, item, other, labels.get(*other))?;
            }
            labels.insert((*name).to_owned(), label);
        }
    }
    Ok(labels)
}

/// The value of a key in each service that has it.
fn values_of<'a>(reader: &Reader<'a>, key: &str) -> Result<Vec<(&'a str, &'a Item)>> {
    let services = named_tables(reader, "service")?.into_iter();
    let values = services.filter_map(|(name, _, item)| Some((name, item.child(key)?)));
    Ok(values.collect())
}

/// Reads which service is the main one.
pub(super) fn marked(reader: &Reader<'_>) -> Result<Option<String>> {
    let mut main: Option<String> = None;
    for (name, item) in values_of(reader, "main")? {
        if reader::flag(item)?
            && let Some(first) = main.replace(name.to_owned())
        {
            let message = format!("both `{first}` and `{name}` are marked as the main service");
            return Err(item
                .error(message, "the second")
                .help("write main = false in one of them"));
        }
    }
    Ok(main)
}

pub(super) fn rpo_targets_s(reader: &Reader<'_>) -> Result<BTreeMap<String, f64>> {
    let mut targets = BTreeMap::new();
    for (name, item) in values_of(reader, "rpo")? {
        targets.insert(name.to_owned(), reader::duration_s(item)?);
    }
    Ok(targets)
}

/// Reads the availability targets of services.
pub(super) fn targets(reader: &Reader<'_>) -> Result<BTreeMap<String, f64>> {
    let mut targets = BTreeMap::new();
    for (name, item) in values_of(reader, "target")? {
        let target = reader::share(item)?;
        if target <= 0.0 || target >= 1.0 {
            let message = "an availability target must be above 0% and below 100%";
            return Err(item
                .error(message, "out of range")
                .help("write the availability that the service must reach, e.g. \"99.9%\""));
        }
        targets.insert(name.to_owned(), target);
    }
    Ok(targets)
}

/// Where the last entry of a table is written, if there is one.
pub fn last_origin<'a>(reader: &Reader<'a>, key: &str) -> Option<&'a Origin> {
    match &reader.item(key)?.value {
        Value::Table(table) => table.entries.last().map(|entry| &entry.key_origin),
        _ => None,
    }
}

/// A condition that can change: one that names nodes alone, and no signal,
/// holds always or never, which is a mistake.
pub fn changing_condition(item: &Item, resolver: &NodeNames<'_>) -> Result<Condition> {
    let condition = parsed(item, expression::parse_condition)?;
    let mut names = Vec::new();
    condition.names(&mut names);
    match names.first() {
        Some(first) if names.iter().all(|name| resolver.knows(&name.text)) => Err(in_expression(
            &item.origin,
            &first.span,
            format!(
                "`{}` names nodes whether they are up or not: this condition would never change",
                first.text
            ),
            Some(format!(
                "for those that are running, write `node.up & {}`",
                first.text
            )),
        )),
        _ => Ok(condition),
    }
}

fn service(
    name: &str,
    item: &Item,
    resolver: &NodeNames<'_>,
    protocols: &[ProtocolSpec],
    load: &LoadSettings,
    traffic: &mut Traffic,
) -> Result<ServiceSpec> {
    let table = Reader::new(item, "a service")?;
    let path = table.item(path::KEY);
    let path = path
        .map(|steps| Conditions::read(name, steps, protocols))
        .transpose()?;
    let needs = table
        .item("needs")
        .map(|item| changing_condition(item, resolver))
        .transpose()?;
    let with_needs = |mut parts: Vec<Condition>| {
        parts.extend(needs.clone());
        single_or(parts, Condition::And)
    };
    let (up, up_origin) = match (&path, table.item("up")) {
        (Some(path), None) => (path.up(), path.origin.clone()),
        (Some(_), Some(up)) => {
            let message = "`path` and `up` both say when the service is available";
            return Err(up
                .error(message, "set a second time")
                .help("keep one of them; further conditions of a path belong in `needs`"));
        }
        (None, _) => {
            let up = table.required("up")?;
            (vec![changing_condition(up, resolver)?], up.origin.clone())
        }
    };
    // `labels`, `targets`, `marked` and `clients` read these.
    let _ = [label::KEY, "target", "rpo", "main", CLIENTS].map(|key| table.item(key));
    let read_only = match table.item("read_only") {
        Some(item) => {
            let parts = match clients::read_only(item, path.as_ref(), resolver)? {
                Some(parts) => parts,
                None => vec![changing_condition(item, resolver)?],
            };
            Some((with_needs(parts), item.origin.clone()))
        }
        None => None,
    };
    let success = match table.item("success") {
        Some(item) => Some((parsed(item, expression::parse_share)?, item.origin.clone())),
        None => None,
    };
    let demand = table
        .item("demand")
        .map(|item| super::demand::demand(item, load, traffic.states_cores));
    let (mut demand, behaviour) = demand.transpose()?.unzip();
    if let Some((demand, path)) = demand.as_mut().zip(path) {
        demand.on.get_or_insert_with(|| path.servers());
    }
    traffic
        .demands
        .extend(behaviour.map(|demand| (name.to_owned(), demand)));
    let service = ServiceSpec {
        name: name.to_owned(),
        up: with_needs(up),
        up_origin,
        read_only,
        success,
        demand,
        claimed: table.share_if_any("claimed")?,
    };
    table.finish()?;
    Ok(service)
}

fn tally(name: &str, item: &Item) -> Result<TallySpec> {
    let table = Reader::new(item, "a tally")?;
    let of = table.required("of")?;
    let tally = TallySpec {
        name: name.to_owned(),
        of: parsed(of, expression::parse_count)?,
        origin: of.origin.clone(),
        flow_per_s: table.item("flow").map(flow).transpose()?,
    };
    table.finish()?;
    Ok(tally)
}

/// The arrival rate for Little's law.
fn flow(item: &Item) -> Result<f64> {
    match reader::rate(item)? {
        0.0 => Err(item.error(
            "the arrival rate must be positive to give a mean time in the system",
            "zero",
        )),
        rate => Ok(rate),
    }
}

/// Reads all `[[claim]]` tables.
pub fn claims(reader: &Reader<'_>) -> Result<Vec<Claim>> {
    let mut claims: Vec<Claim> = Vec::new();
    for item in reader.list_up_to("claim", MAX_ENTRIES)? {
        let table = Reader::new(item, "a claim")?;
        let id_item = table.required("id")?;
        let id = reader::text(id_item)?.to_owned();
        if id.is_empty() || id.len() > MAX_ID || id.chars().any(char::is_control) {
            let message = "a claim id must be one short line";
            return Err(id_item.error(message, format!("1 to {MAX_ID} bytes")));
        }
        if claims.iter().any(|claim| claim.id == id) {
            return Err(id_item.error(format!("two claims have the id `{id}`"), "duplicate"));
        }
        let text = table.text("text")?.to_owned();
        claims.push(Claim { id, text });
        table.finish()?;
    }
    Ok(claims)
}
