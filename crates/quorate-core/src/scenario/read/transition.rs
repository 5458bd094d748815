//! `[counter.NAME]` and `[transition.NAME]`.

use super::names::{Names, named_tables};
use super::{ReadContext, pace};
use crate::scenario::delay;
use crate::scenario::document::{Item, Value};
use crate::scenario::error::{Origin, Result, ScenarioError};
use crate::scenario::nearest::suggestion;
use crate::scenario::reader::{self, Reader};
use crate::scenario::transition::{CounterSpec, OutcomeSpec, TransitionSpec};

/// The largest value of a counter.
const MAX_LEVEL: i64 = 100_000;
/// Outcomes of one transition.
const MAX_OUTCOMES: usize = 100;

/// Reads all `[counter.NAME]` tables.
pub fn counters(reader: &Reader<'_>, names: &mut Names) -> Result<Vec<CounterSpec>> {
    let mut specs = Vec::new();
    for (name, origin, item) in named_tables(reader, "counter")? {
        names.claim(name, origin, "a counter")?;
        let table = Reader::new(item, "a counter")?;
        let limit = reader::integer(table.required("limit")?, 1, MAX_LEVEL)?;
        let start = table.integer_if_any("start", 0, limit)?.unwrap_or(0);
        table.finish()?;
        specs.push(CounterSpec {
            name: name.to_owned(),
            start: start as u64,
            limit: limit as u64,
        });
    }
    Ok(specs)
}

/// Reads all `[transition.NAME]` tables.
pub fn transitions(
    reader: &Reader<'_>,
    counters: &[CounterSpec],
    names: &mut Names,
    context: &ReadContext<'_>,
) -> Result<Vec<TransitionSpec>> {
    let mut specs = Vec::new();
    for (name, origin, item) in named_tables(reader, "transition")? {
        names.claim(name, origin, "a transition")?;
        let table = Reader::new(item, "a transition")?;
        specs.push(TransitionSpec {
            name: name.to_owned(),
            after: delay::distribution(table.required("after")?, context.files)?,
            when: table.item("if").map(pace::condition).transpose()?,
            pace: table.item("pace").map(pace::times).transpose()?,
            keeps_age: table.flag_if_any("keeps_age")?.unwrap_or(false),
            outcomes: outcomes(&table, counters)?,
            origin: origin.clone(),
        });
        table.finish()?;
    }
    Ok(specs)
}

fn outcomes(table: &Reader<'_>, counters: &[CounterSpec]) -> Result<Vec<OutcomeSpec>> {
    match (table.item("changes"), table.item("outcomes")) {
        (Some(item), None) => Ok(vec![OutcomeSpec {
            weight: 1.0,
            changes: changes(item, counters)?,
        }]),
        (None, Some(item)) => weighted_outcomes(item, counters),
        (Some(_), Some(item)) => Err(item.error(
            "a transition has `changes` or `outcomes`, not both",
            "remove one of the two",
        )),
        (None, None) => {
            let message = "a transition needs `changes` or `outcomes`";
            Err(table
                .error(message, "`changes` is missing here")
                .help("write e.g. changes = { customers = 1 }, or `outcomes` for a random choice"))
        }
    }
}

fn weighted_outcomes(item: &Item, counters: &[CounterSpec]) -> Result<Vec<OutcomeSpec>> {
    let mut specs = Vec::new();
    for part in reader::list_up_to(item, MAX_OUTCOMES)? {
        let table = Reader::new(part, "an outcome")?;
        let weight = reader::positive(table.required("weight")?)?;
        let changes = match table.item("changes") {
            Some(item) => changes(item, counters)?,
            None => Vec::new(),
        };
        table.finish()?;
        specs.push(OutcomeSpec { weight, changes });
    }
    if specs.is_empty() {
        return Err(item.error("a transition needs at least one outcome", "empty"));
    }
    Ok(specs)
}

fn changes(item: &Item, counters: &[CounterSpec]) -> Result<Vec<(usize, i64)>> {
    let Value::Table(table) = &item.value else {
        return Err(item
            .error("`changes` must be a table of counters", "not a table")
            .help("write e.g. changes = { customers = 1, servers = -1 }"));
    };
    let entries = table.entries.iter();
    entries
        .map(|entry| {
            let index = counter_named(&entry.key, &entry.key_origin, counters)?;
            let by = reader::integer(&entry.item, -MAX_LEVEL, MAX_LEVEL)?;
            Ok((index, by))
        })
        .collect()
}

fn counter_named(name: &str, origin: &Origin, counters: &[CounterSpec]) -> Result<usize> {
    let names = || counters.iter().map(|counter| counter.name.as_str());
    names().position(|other| other == name).ok_or_else(|| {
        let help = suggestion(name, names())
            .unwrap_or_else(|| format!("add a counter: [counter.{name}] limit = 10"));
        let message = format!("there is no counter `{name}`");
        ScenarioError::at(origin, message, "unknown counter").help(help)
    })
}
