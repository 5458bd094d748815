//! `[maintenance.NAME]`: planned work on nodes, one after the other or at once.

use super::ReadContext;
use super::names::{NodeNames, named_tables};
use super::overlap::REPLACES;
use super::services::changing_condition;
use crate::automaton::Distribution;
use crate::scenario::document::Item;
use crate::scenario::error::{Result, ScenarioError};
use crate::scenario::maintenance::{BadVersion, LocatedCondition, MaintenanceSpec, Shows, Work};
use crate::scenario::reader::{self, Reader};
use crate::scenario::{ProcessSpec, delay};

const WORKS: [(&str, Work); 2] = [("restart", Work::Restart), ("reboot", Work::Reboot)];
/// The values of `mode`, and whether all nodes are taken at once.
const MODES: [(&str, bool); 2] = [("rolling", false), ("parallel", true)];
const SHOWS: [(&str, Shows); 2] = [("useless", Shows::Useless), ("crash", Shows::Crash)];

/// Whether the key `procedure` asks for the runbook.
pub(super) fn follows_runbook(table: &Reader<'_>) -> Result<Option<bool>> {
    table.word_if_any("procedure", &[("runbook", true), ("in-order", false)])
}

/// The names of the tasks that follow a runbook.
pub(super) fn runbooks(reader: &Reader<'_>) -> Result<Vec<String>> {
    let mut names = Vec::new();
    for (name, _, item) in named_tables(reader, "maintenance")? {
        if follows_runbook(&Reader::new(item, "a maintenance")?)? == Some(true) {
            names.push(name.to_owned());
        }
    }
    Ok(names)
}

/// Reads all `[maintenance.NAME]` tables.
pub fn maintenances(
    reader: &Reader<'_>,
    resolver: &NodeNames<'_>,
    processes: &[ProcessSpec],
    context: &ReadContext<'_>,
) -> Result<Vec<MaintenanceSpec>> {
    named_tables(reader, "maintenance")?
        .into_iter()
        .map(|(name, _, item)| maintenance(name, item, resolver, processes, context))
        .collect()
}

fn maintenance(
    name: &str,
    item: &Item,
    resolver: &NodeNames<'_>,
    processes: &[ProcessSpec],
    context: &ReadContext<'_>,
) -> Result<MaintenanceSpec> {
    let table = Reader::new(item, "a maintenance")?;
    let time = |key: &str, default: Distribution| match table.item(key) {
        Some(item) => delay::distribution(item, context.files),
        None => Ok(default),
    };
    let now = Distribution::Deterministic { value: 0.0 };
    let every = delay::interval(table.required("every")?, context.files)?;
    let nodes = resolver.resolve(table.item("nodes"))?;
    let work = reader::word(table.required("do")?, &WORKS)?;
    let names = match table.item("processes") {
        Some(item) => named_processes(item, work, processes)?,
        None => enabled(processes),
    };
    if work == Work::Restart && names.is_empty() {
        let message = "there is no process to restart";
        return Err(table
            .error(message, "this maintenance has nothing to do")
            .help("add processes to the scenario, or write do = \"reboot\""));
    }
    let check = condition(&table, "check", resolver)?;
    let drain = match table.item("drain") {
        Some(item) => Some((reader::text(item)?.to_owned(), item.origin.clone())),
        None => None,
    };
    let spec = MaintenanceSpec {
        name: name.to_owned(),
        first: time("first", every.clone())?,
        every,
        batch: batch(&table, nodes.len())?,
        nodes,
        work,
        takes: time("takes", now.clone())?,
        pause: time("pause", now)?,
        gives_up: gives_up(&table, check.is_some() || drain.is_some(), context)?,
        drain,
        begins_if: condition(&table, "begins_if", resolver)?.or_else(|| check.clone()),
        check,
        postponed_for: match table.item("postponed_for") {
            Some(item) => delay::interval(item, context.files)?,
            None => Distribution::Deterministic { value: 86_400.0 },
        },
        bad: table
            .item("bad")
            .map(|item| bad_version(item, &names, processes, context))
            .transpose()?,
        wrong_node: table.share_if_any("wrong_node")?.unwrap_or(0.0),
        processes: names,
    };
    follows_runbook(&table)?;
    table.flag_if_any(REPLACES)?;
    table.finish()?;
    Ok(spec)
}

fn batch(table: &Reader<'_>, nodes: usize) -> Result<usize> {
    let parallel = table.word_if_any("mode", &MODES)?.unwrap_or(false);
    match table.item("batch") {
        Some(item) if parallel => Err(item.error(
            "`batch` does not apply to parallel maintenance, which takes all nodes at once",
            "does not apply",
        )),
        Some(item) => reader::integer(item, 1, nodes as i64).map(|n| n as usize),
        None => Ok(if parallel { nodes } else { 1 }),
    }
}

fn gives_up(table: &Reader<'_>, checked: bool, context: &ReadContext<'_>) -> Result<Distribution> {
    match table.item("gives_up") {
        Some(item) if !checked => {
            let message = "`gives_up` is a timeout, but there is no `check` to wait for";
            Err(item.error(message, "does not apply").help(
                "add the health check to pass before the next node: check = \"all(proc.nginx)\"",
            ))
        }
        Some(item) => delay::distribution(item, context.files),
        None => Ok(Distribution::Never),
    }
}

fn condition(
    table: &Reader<'_>,
    key: &str,
    resolver: &NodeNames<'_>,
) -> Result<Option<LocatedCondition>> {
    let Some(item) = table.item(key) else {
        return Ok(None);
    };
    Ok(Some(LocatedCondition {
        expression: changing_condition(item, resolver)?,
        origin: item.origin.clone(),
    }))
}

fn enabled(processes: &[ProcessSpec]) -> Vec<String> {
    let started = processes.iter().filter(|process| process.enabled);
    started.map(|process| process.name.clone()).collect()
}

fn named_processes(item: &Item, work: Work, processes: &[ProcessSpec]) -> Result<Vec<String>> {
    if work == Work::Reboot {
        let message = "`processes` does not apply to a reboot, which stops every process";
        return Err(item
            .error(message, "does not apply")
            .help("remove `processes`, or write do = \"restart\""));
    }
    known_processes(item, processes)
}

pub(super) fn known_processes(item: &Item, processes: &[ProcessSpec]) -> Result<Vec<String>> {
    let mut names = Vec::new();
    for (name, origin) in reader::texts(item)? {
        if !processes.iter().any(|process| process.name == name) {
            let candidates = processes.iter().map(|process| process.name.as_str());
            return Err(ScenarioError::no_such(
                origin,
                "process",
                name,
                "unknown process",
                candidates,
            ));
        }
        names.push(name.to_owned());
    }
    Ok(names)
}

fn bad_version(
    item: &Item,
    installed: &[String],
    processes: &[ProcessSpec],
    context: &ReadContext<'_>,
) -> Result<BadVersion> {
    let table = Reader::new(item, "a bad release")?;
    let bad = BadVersion {
        probability: reader::share(table.required("probability")?)?,
        shows: table
            .word_if_any("shows", &SHOWS)?
            .unwrap_or(Shows::Useless),
        rollback: delay::distribution(table.required("rollback")?, context.files)?,
        processes: match table.item("processes") {
            Some(item) => known_processes(item, processes)?,
            None => installed.to_vec(),
        },
    };
    table.finish()?;
    Ok(bad)
}
