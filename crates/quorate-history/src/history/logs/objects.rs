//! Finds the objects of a JSON file that describe outages, and the reader for them.

use super::event_keys::{EventKeys, Key, Sample};
use super::json::{Json, List, MAX_OBJECT_BYTES, object};
use super::prometheus::{self, Series};
use super::{events, finished, journal};
use crate::diagnostic::Diagnostic;
use crate::history::read::{MAX_ROWS, excerpt, quoted, too_many_rows};
use crate::history::table::header::{Role, words};
use crate::history::{ReadOptions, Record, table};

/// Keys are looked for in this many objects, spread over the file.
const SAMPLE: usize = 2000;
/// Arrays are looked for under this many keys.
const MAX_DEPTH: usize = 3;

pub(super) fn read(file: &str, text: &str, options: &ReadOptions) -> Result<Record, Diagnostic> {
    let json = Json { file, text };
    let documents = json.documents()?;
    if is_prometheus_reply(json, documents[0]) {
        return replies(json, &documents, options);
    }
    let lists = lists(json, &documents)?;
    let starts = || lists.iter().flat_map(|list| list.starts.iter().copied());
    let Some(first) = starts().next() else {
        return Ok(Record {
            diagnostics: vec![Diagnostic::warning("json-empty").value("file", file)],
            ..Record::default()
        });
    };
    if starts().count() > MAX_ROWS {
        return Err(too_many_rows(file));
    }
    let has = |key| json.member(first, key).is_some();
    if has("metric") && (has("values") || has("value")) {
        return series(json, starts(), options);
    }
    if has("boot_id") && has("first_entry") {
        let mut boots: Vec<journal::Boot> = Vec::new();
        let (mut line, mut counted) = (1, 0);
        for at in starts() {
            line += text[counted..at].matches('\n').count();
            counted = at;
            let mut boot: journal::Boot = json.value(at)?.0;
            boot.line = line;
            boots.push(boot);
        }
        return Ok(finished(file, journal::record(file, boots)?, options, &[]));
    }
    let sample = sample(json, starts(), starts().count())?;
    // Several arrays of objects that name no node are those of several nodes.
    let names_differ = lists.iter().any(|list| list.name != lists[0].name);
    let by_list =
        names_differ && sample.best(Role::Node).is_none() && options.columns.node.is_none();
    let mut record = match EventKeys::find(file, &sample, options)? {
        Some(keys) => events::read(json, &lists, by_list, keys, options)?,
        None if sample.has_times() || options.columns.start.is_some() => {
            as_table(json, &lists, by_list, &sample, options)?
        }
        None => {
            let names: Vec<String> = sample.keys.iter().map(Key::name).collect();
            let error = Diagnostic::error("json-no-outages").value("file", file);
            return Err(error.value("keys", quoted(names.iter().map(String::as_str), 20)));
        }
    };
    if by_list && !options.is_service {
        let names = quoted(lists.iter().map(|list| list.name.as_str()), 3);
        let warning = Diagnostic::warning("json-arrays-as-nodes").value("file", file);
        record.diagnostics.push(warning.value("names", names));
    }
    Ok(record)
}

pub(super) fn is_prometheus_reply(json: Json<'_>, at: usize) -> bool {
    let is_data = |at| json.member(at, "resultType").is_some();
    json.members(at)
        .any(|(key, at)| key == "errorType" || (key == "data" && is_data(at)))
}

/// Replies of the HTTP API, one after the other.
fn replies(
    json: Json<'_>,
    documents: &[usize],
    options: &ReadOptions,
) -> Result<Record, Diagnostic> {
    let (starts, warning) = matrix(json, documents, &|why| prometheus::refusal(json.file, why))?;
    let mut record = series(json, starts.into_iter(), options)?;
    record.diagnostics.extend(warning);
    Ok(record)
}

/// Where each series of some replies begins, and the server's first warning.
pub(super) fn matrix(
    json: Json<'_>,
    documents: &[usize],
    refusal: &dyn Fn(Diagnostic) -> Diagnostic,
) -> Result<(Vec<usize>, Option<Diagnostic>), Diagnostic> {
    let (mut starts, mut warnings) = (Vec::new(), Vec::new());
    for &document in documents {
        for (key, at) in json.members(document) {
            match key.as_str() {
                "error" => {
                    let (text, _) = json.value::<String>(at)?;
                    let text: String = text.chars().filter(|c| !c.is_control()).take(200).collect();
                    return Err(refusal(
                        Diagnostic::note("prometheus-error").value("text", text),
                    ));
                }
                "warnings" => warnings.extend(json.value::<Option<Vec<String>>>(at)?.0),
                "data" => {
                    let kind = json
                        .member(at, "resultType")
                        .map(|at| json.value::<String>(at));
                    if kind.transpose()?.is_some_and(|(kind, _)| kind != "matrix") {
                        return Err(refusal(Diagnostic::note("prometheus-instant")));
                    }
                    let result = json
                        .member(at, "result")
                        .filter(|at| json.byte_at(*at) == Some(b'['));
                    starts.extend(result.into_iter().flat_map(|at| json.elements(at)));
                }
                _ => {}
            }
        }
    }
    let warning = warnings.concat().first().map(|text| {
        let warning = Diagnostic::warning("prometheus-warned").value("file", json.file);
        warning.value("text", excerpt(text))
    });
    Ok((starts, warning))
}

fn series(
    json: Json<'_>,
    starts: impl Iterator<Item = usize>,
    options: &ReadOptions,
) -> Result<Record, Diagnostic> {
    let all = starts.map(|at| Series::new(json.file, json.value(at)?.0));
    let record = prometheus::record(json.file, all.collect::<Result<_, _>>()?, options)?;
    Ok(finished(json.file, record, options, &["node_column"]))
}

fn lists(json: Json<'_>, documents: &[usize]) -> Result<Vec<List>, Diagnostic> {
    let unnamed = |starts| List {
        name: String::new(),
        starts,
    };
    if json.byte_at(documents[0]) == Some(b'[') {
        let arrays = documents
            .iter()
            .filter(|at| json.byte_at(**at) == Some(b'['));
        let elements = arrays.flat_map(|at| json.elements(*at));
        return Ok(vec![unnamed(elements.take(MAX_ROWS + 1).collect())]);
    }
    // An incident in JSON Lines may have an array of updates, and a wrapper may state its period.
    let is_entry = json.is_within(documents[0], MAX_OBJECT_BYTES)
        && sample(json, documents[..1].iter().copied(), 1)?.has_times();
    let mut candidates = Vec::new();
    if !is_entry || documents.len() == 1 {
        for &document in documents {
            arrays(json, document, 1, &mut candidates);
        }
    }
    let mut usable = Vec::new();
    for list in &candidates {
        let sample = sample(json, list.starts.iter().copied().take(50), 50)?;
        usable.push(sample.describes_outages());
    }
    if usable.contains(&true) {
        let mut usable = usable.into_iter();
        candidates.retain(|_| usable.next() == Some(true));
        return Ok(candidates);
    }
    // Keys of unknown names may be given as options.
    let longest = candidates.into_iter().max_by_key(|list| list.starts.len());
    let longest =
        longest.filter(|list| !is_entry && (documents.len() == 1 || list.starts.len() > 1));
    Ok(vec![longest.unwrap_or_else(|| unnamed(documents.to_vec()))])
}

/// Adds the arrays of objects in an object.
fn arrays(json: Json<'_>, at: usize, depth: usize, lists: &mut Vec<List>) {
    for (name, at) in json.members(at) {
        if json.byte_at(at) == Some(b'[') {
            let starts: Vec<usize> = json.elements(at).take(MAX_ROWS + 1).collect();
            if starts
                .first()
                .is_none_or(|at| json.byte_at(*at) == Some(b'{'))
            {
                lists.push(List { name, starts });
            }
        } else if depth < MAX_DEPTH {
            arrays(json, at, depth + 1, lists);
        }
    }
}

fn sample(
    json: Json<'_>,
    starts: impl Iterator<Item = usize>,
    count: usize,
) -> Result<Sample, Diagnostic> {
    // Samples runs of ten objects, because starts and ends may alternate.
    let stride = count.div_ceil(SAMPLE);
    let mut sample = Sample::default();
    for (_, at) in starts
        .enumerate()
        .filter(|(index, _)| (index / 10).is_multiple_of(stride))
    {
        sample.add(&object(json, at)?);
    }
    sample.name_columns();
    Ok(sample)
}

/// Objects with a start and an end are the rows of a table, and are read as one.
fn as_table(
    json: Json<'_>,
    lists: &[List],
    by_list: bool,
    sample: &Sample,
    options: &ReadOptions,
) -> Result<Record, Diagnostic> {
    let mut csv = String::new();
    let mut header: Vec<String> = sample.headings(options);
    if by_list {
        header.push("node".to_owned());
    }
    add_row(&mut csv, header.iter());
    // Programs write the end of an open incident as the year 1.
    let is_unset = |key: &Key, text: &str| {
        text.starts_with("0001-01-01")
            || (text == "0"
                && words(&key.name())
                    .iter()
                    .any(|word| word.starts_with("end")))
    };
    for list in lists {
        for &at in &list.starts {
            let object = object(json, at)?;
            let cell = |key: &Key| {
                key.text(&object)
                    .filter(|text| !is_unset(key, text))
                    .unwrap_or_default()
            };
            let cells = sample.keys.iter().map(cell);
            add_row(
                &mut csv,
                cells.chain(by_list.then(|| list.name.as_str().into())),
            );
        }
    }
    let counting = Diagnostic::note("json-as-table").value("file", json.file);
    let mut record = table::read_text(json.file, &csv, options).map_err(|error| {
        let whole = Diagnostic::error("json-table-error").value("error", &error);
        whole.value("counting", &counting)
    })?;
    record.diagnostics.push(counting);
    Ok(record)
}

pub(super) fn add_row(csv: &mut String, cells: impl Iterator<Item = impl AsRef<str>>) {
    for cell in cells {
        csv.push('"');
        let plain = |c: char| match c {
            '"' => '\'',
            _ if c.is_control() => ' ',
            _ => c,
        };
        csv.extend(cell.as_ref().chars().take(200).map(plain));
        csv.push_str("\",");
    }
    csv.pop();
    csv.push('\n');
}
