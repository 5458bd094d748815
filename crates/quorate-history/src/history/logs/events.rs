//! JSON objects that are events: each begins or ends an outage.

use super::event_keys::{EventKeys, Key};
use super::finished;
use super::json::{Json, List, object};
use crate::automaton::fnv::fnv1a;
use crate::diagnostic::Diagnostic;
use crate::history::events::{Event, Kind, paired};
use crate::history::read::{Names, examples, excerpt};
use crate::history::read_options::{MAX_UNIX_S, UNIX_FROM_S};
use crate::history::table::header::Header;
use crate::history::time::{DateOrder, Stamp};
use crate::history::{ReadOptions, Record};
use serde_json::Value;
use std::collections::BTreeMap;

const USED_OPTIONS: [&str; 6] = [
    "select",
    "state_column",
    "node_column",
    "start_column",
    "cause_column",
    "planned_column",
];

/// Reads and pairs the events. With `by_list`, the name of each list is that of its node.
pub(super) fn read(
    json: Json<'_>,
    lists: &[List],
    by_list: bool,
    mut keys: EventKeys,
    options: &ReadOptions,
) -> Result<Record, Diagnostic> {
    let file = json.file;
    if keys.node.is_none() && !by_list && !options.is_service {
        return Err(Diagnostic::error("json-no-node").value("file", file));
    }
    let options = &with_date_order(json, lists, &keys.time, options)?;
    let (mut nodes, mut causes) = (Names::default(), Names::default());
    // Each value of the kind, with its meaning and whether it names planned work.
    let mut kinds: BTreeMap<String, Option<(Kind, bool)>> = BTreeMap::new();
    let mut events = Vec::new();
    let mut ignored = 0;
    for (list, at) in lists
        .iter()
        .flat_map(|list| list.starts.iter().map(move |at| (list, *at)))
    {
        let object = object(json, at)?;
        if !keys
            .selection
            .keeps(|key| key.text(&object).unwrap_or_default())
        {
            continue;
        }
        let text = |key: &Option<Key>| key.as_ref()?.text(&object);
        let word = keys.kind.text(&object).unwrap_or_default();
        if !kinds.contains_key(&*word) {
            let sample = keys.kind_values.iter().map(String::as_str);
            let meaning = Kind::in_log(keys.kind.last(), &word, sample)
                .map(|kind| (kind, options.is_planned(&word)));
            kinds.insert(word.to_string(), meaning);
        }
        let Some((kind, is_planned)) = kinds[&*word] else {
            ignored += 1;
            continue;
        };
        let error = |error: Diagnostic, key: &Key| {
            let value = key.value(&object).unwrap_or(&Value::Null).to_string();
            let error = error.value("file", file).value("line", json.line(at));
            error
                .value("key", excerpt(&key.name()))
                .value("text", excerpt(&value))
        };
        let (time, is_number) = time(&object, &keys.time, options)
            .ok_or_else(|| error(Diagnostic::error("json-bad-time"), &keys.time))?;
        let node = match &keys.node {
            Some(key) => match key.text(&object) {
                Some(name) => nodes.index(&name),
                None if options.is_service => nodes.index(""),
                None => return Err(error(Diagnostic::error("json-bad-node"), key)),
            },
            None => nodes.index(&list.name),
        };
        let details = keys.details.iter().filter_map(|key| key.text(&object));
        let is_yes = |word: &str| {
            ["true", "yes", "y", "1"]
                .iter()
                .any(|yes| yes.eq_ignore_ascii_case(word))
        };
        events.push(Event {
            time,
            is_number,
            node,
            kind,
            cause: text(&keys.cause)
                .filter(|_| kind.begins())
                .map(|cause| causes.index(&cause)),
            is_planned: is_planned
                || text(&keys.planned)
                    .is_some_and(|word| is_yes(&word) || options.is_planned(&word)),
            fault_keys: [
                text(&keys.id).unwrap_or_default().into_owned(),
                details.collect(),
            ]
            .map(|mark: String| fnv1a(mark.bytes())),
        });
    }
    let relative = to_seconds(file, &mut events, &keys.time, options)?;
    let pairs = paired(events);

    let words = |begins: Option<bool>| {
        let all = kinds
            .iter()
            .filter(|(_, meaning)| meaning.map(|(kind, _)| kind.begins()) == begins);
        examples(all.map(|(word, _)| word.as_str()))
    };
    let name = |key: &Option<Key>| {
        key.as_ref()
            .map_or("-".to_owned(), |key| excerpt(&key.name()))
    };
    let read = Diagnostic::note("json-events")
        .value("starts", words(Some(true)))
        .value("ends", words(Some(false)))
        .value("time", excerpt(&keys.time.name()))
        .value("node", name(&keys.node))
        .value("cause", name(&keys.cause));
    let counted = |diagnostic: Diagnostic, count: usize| {
        (count > 0).then(|| diagnostic.value("count", count))
    };
    let notes = [
        Some(read),
        relative,
        counted(
            Diagnostic::warning("json-events-ignored").value("kinds", words(None)),
            ignored,
        ),
    ];
    let notes = notes.into_iter().flatten().chain(pairs.warnings());
    let mut diagnostics = Vec::from_iter(notes.map(|note| note.value("file", file)));
    diagnostics.extend(keys.selection.report(file)?);
    if pairs.outages.is_empty() && pairs.lone_ends > 0 {
        return Err(Diagnostic::error("json-only-ends").value("file", file));
    }
    let record = Record {
        nodes: nodes.into_vec(),
        causes: causes.into_vec(),
        outages: pairs.outages,
        diagnostics,
        ..Record::default()
    };
    Ok(finished(file, record, options, &USED_OPTIONS))
}

/// The options, with the order of day and month if the dates of the file allow only one.
fn with_date_order(
    json: Json<'_>,
    lists: &[List],
    key: &Key,
    options: &ReadOptions,
) -> Result<ReadOptions, Diagnostic> {
    let mut options = options.clone();
    let mut orders = DateOrder::ALL.to_vec();
    for &at in lists.iter().flat_map(|list| &list.starts) {
        if options.date_order.is_some() {
            break;
        }
        let object = object(json, at)?;
        let Some(text) = key.text(&object) else {
            continue;
        };
        let Some(stamp) = Stamp::parse(&text).filter(|stamp| !stamp.is_ordered()) else {
            break;
        };
        orders.retain(|order| !stamp.is_dotted || *order != DateOrder::Mdy);
        orders.retain(|order| stamp.wall_s(*order).is_some());
        if let [order] = orders[..] {
            options.date_order = Some(order);
        }
    }
    Ok(options)
}

/// The time of an event, and whether it is a bare number.
fn time(object: &Value, key: &Key, options: &ReadOptions) -> Option<(f64, bool)> {
    let value = key.value(object)?;
    let number = value
        .as_f64()
        .or_else(|| value.as_str()?.trim().parse().ok());
    match number {
        Some(number) => number.is_finite().then_some((number, true)),
        None => Some((options.time(value.as_str()?.trim())?, false)),
    }
}

/// Converts times that are numbers. Returns a note if they count from an origin of their own.
fn to_seconds(
    file: &str,
    events: &mut [Event],
    key: &Key,
    options: &ReadOptions,
) -> Result<Option<Diagnostic>, Diagnostic> {
    let numbers = events
        .iter()
        .filter(|event| event.is_number)
        .map(|event| event.time);
    let Some(largest) = numbers.reduce(f64::max) else {
        return Ok(None);
    };
    let about = |diagnostic: Diagnostic| {
        let diagnostic = diagnostic
            .value("file", file)
            .value("key", excerpt(&key.name()));
        diagnostic.value("largest", largest)
    };
    let unknown = || about(Diagnostic::error("json-time-unit"));
    let stated_s = Header::new(&key.name()).unit_s;
    let times = options
        .numbers_as_times(largest)
        .or_else(|| options.numbers_in_unit(largest, stated_s));
    let (origin_s, unit_s) = times.ok_or_else(unknown)?;
    for event in events.iter_mut().filter(|event| event.is_number) {
        event.time = origin_s + event.time * unit_s;
        if event.time.abs() > MAX_UNIX_S {
            return Err(unknown());
        }
    }
    let note = about(Diagnostic::note("json-times-relative")).value("unit", unit_s);
    let is_relative = largest * unit_s < UNIX_FROM_S;
    Ok(is_relative.then(|| note.value("origin", options.zone.date(origin_s))))
}
