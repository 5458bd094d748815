//! `--set path=value`: changes one value of a scenario before it is checked.
//!
//! A path follows the tables of the file: `run.horizon`, `process.mariadb.start`,
//! `service.login.claimed`. Elements of lists are found by their name:
//! `node.server.count` (claims by their id). Two short forms save typing: `nodes` is the count of the
//! first node group or of an imported cluster, and the name of a protocol instance may come first:
//! `galera.evs.suspect_timeout`.

use super::document::{self, Entry, Item, Table, Value};
use super::error::{Origin, Result, ScenarioError, SourceText};
use super::nearest::suggestion;
use super::question::{self, Input, NODES};
use super::resize::{self, Cluster, Resize};
use super::size::{self, Size};
use super::{mean_times, range, short_paths, shorthand, witness};
use crate::diagnostic::{Diagnostic, message};

/// Whether the design has a witness.
pub const WITNESS: &str = "witness";
/// The maximum depth of a path.
const MAX_SEGMENTS: usize = 16;

/// Applies one override to the document of a scenario.
pub fn apply(scenario: &mut Item, path: &str, value: &str) -> Result<()> {
    let argument = argument(path, value);
    let mut item = document::parse_argument(path, value)?;
    let segments = full_path(scenario, path);
    match mean_times::at_path(path) {
        Some(_) => range::name_all(&mut item, path),
        None => range::name_all(&mut item, &segments.join(".")),
    }
    if let Some(time) = mean_times::at_path(path) {
        item = time.distribution(&item)?;
    }
    if segments.len() > MAX_SEGMENTS || segments.iter().any(String::is_empty) {
        let message = format!("`{path}` is not a valid path");
        return Err(ScenarioError::at(&argument, message, "this path")
            .advising(Diagnostic::note("help-override-path")));
    }
    set_at(scenario, &segments, item, &argument)?;
    // The value may be a whole table, with mean times of its own.
    mean_times::expand(scenario)
}

/// What a list of overrides did beside setting values.
#[derive(Default)]
pub struct Applied {
    /// The groups whose size changed.
    pub resizes: Vec<Resize>,
    /// Warnings about overrides that a later one replaces.
    pub superseded: Vec<Diagnostic>,
    /// What short paths and witnesses assume.
    pub remarks: Vec<Diagnostic>,
    /// The paths of overrides of `mtbf` and `mttr`, each with the value that it replaced.
    pub mean_times: Vec<(String, Option<Item>)>,
}

/// Applies overrides in their order. A new count resizes its group, so later overrides see the
/// resized design.
pub fn apply_all(scenario: &mut Item, overrides: &[(String, String)]) -> Result<Applied> {
    let overrides = &overrides
        .iter()
        .map(respelled)
        .collect::<Result<Vec<_>>>()?;
    let mut remarks = question::warnings(overrides);
    let full = spelled_out(scenario, overrides, &mut remarks)?;
    let applied = apply_in_order(scenario, &full)?;
    // The short form of a peak takes the place of a mean rate.
    if overrides.iter().any(|(path, _)| path == "peak") {
        for service in full
            .iter()
            .filter_map(|(path, _)| path.strip_suffix(".demand.peak"))
        {
            scenario.remove(&format!("{service}.demand.rate"));
        }
    }
    // `nodes=1` alone is a cluster of one member, as it is in stored results.
    if overrides.iter().any(|(path, _)| path == WITNESS)
        && !applied.resizes.is_empty()
        && witness::all(scenario).is_empty()
    {
        let edits = size::standalone(scenario);
        apply_edits(scenario, &edits)?;
        remarks.extend(edits.remarks);
    }
    remarks.extend(applied.remarks);
    Ok(Applied { remarks, ..applied })
}

/// An override whose value may be in ordinary words, such as `target=4 nines`, as a scenario would state it.
fn respelled((path, value): &(String, String)) -> Result<(String, String)> {
    let plain = match Input::named(path).map(|input| input.respelled(value)) {
        None => value.clone(),
        Some(plain) => plain.map_err(|why| {
            let message = format!("cannot set `{path}` to {value}");
            ScenarioError::at(&argument(path, value), message, "this input").advising(*why.0)
        })?,
    };
    Ok((path.clone(), plain))
}

/// Where the overrides of `mtbf` or `mttr` belong among the `earlier` ones: before a machine is added or
/// removed, because they name the machines as they are written, and a new one copies its peers.
fn place_of_time(key: &str, earlier: &[(String, String)]) -> usize {
    let resize = (earlier.iter()).position(|(path, _)| path == WITNESS || path == NODES);
    // They must still replace an earlier time of their kind.
    let same = earlier.iter().rposition(|(path, _)| path.ends_with(key));
    resize
        .filter(|at| same < Some(*at))
        .unwrap_or(earlier.len())
}

/// Replaces short paths by full ones, and `nodes=2+witness` by its two steps.
fn spelled_out(
    scenario: &Item,
    overrides: &[(String, String)],
    remarks: &mut Vec<Diagnostic>,
) -> Result<Vec<(String, String)>> {
    let is_given = |key: &str| {
        overrides
            .iter()
            .any(|(path, _)| path.rsplit('.').next() == Some(key))
    };
    let mut all: Vec<(String, String)> = Vec::new();
    for (path, value) in overrides {
        let refused = |why: Box<Diagnostic>| refusal(path, value, *why);
        let is_count = path == NODES || path.starts_with("node.") && path.ends_with(".count");
        if path == NODES && scenario.child("node").is_none() && Size::parse(value).is_some() {
            remarks.push(Diagnostic::warning("design-nodes-unused"));
        } else if let Some(size) = Size::parse(value).filter(|size| is_count && size.has_witness) {
            check_tier(scenario, path, size).map_err(refused)?;
            // A witness that is there already keeps its name and its site.
            all.retain(|(path, _)| path != WITNESS);
            all.extend([
                (path.clone(), size.nodes.to_string()),
                (WITNESS.to_owned(), true.to_string()),
            ]);
        } else if path == WITNESS && value == "false" && witness::all(scenario).is_empty() {
            all.retain(|(path, _)| path != WITNESS);
        } else if let Some(expansion) =
            short_paths::expand(scenario, path, value, &is_given).map_err(refused)?
        {
            let at = match path.as_str() {
                "mtbf" | "mttr" => place_of_time(path, &all),
                _ => all.len(),
            };
            all.splice(at..at, expansion.overrides);
            remarks.retain(|remark| !expansion.assumptions.contains(remark));
            remarks.extend(expansion.assumptions);
        } else {
            all.push((path.clone(), value.clone()));
        }
    }
    Ok(all)
}

/// Refuses a witness for the size of a group whose software has no use for one.
fn check_tier(scenario: &Item, path: &str, size: Size) -> std::result::Result<(), Box<Diagnostic>> {
    let (segments, peers) = (full_path(scenario, path), witness::peers(scenario));
    let resized = segments.get(1).map(String::as_str);
    match peers.last() {
        Some(group)
            if group.child("count").is_some()
                && peers.iter().all(|peer| peer.name() != resized) =>
        {
            let name = group.name().unwrap_or_default();
            Err(message("witness-of-other-tier")
                .value("group", name)
                .value("first", resized)
                .value("size", format!("node.{name}.count={size}"))
                .into())
        }
        _ => Ok(()),
    }
}

fn refusal(path: &str, value: &str, why: Diagnostic) -> Box<ScenarioError> {
    let message = format!("cannot set `{path}` to {value}");
    ScenarioError::at(
        &argument(path, value),
        message,
        "not possible in this design",
    )
    .advising(why)
}

fn apply_edits(scenario: &mut Item, edits: &witness::Edits) -> Result<()> {
    for (path, value) in &edits.list {
        match (path.strip_suffix(".name"), value) {
            (Some(table), Some(name)) => apply(scenario, table, &format!("{{ name = {name} }}"))?,
            (None, Some(value)) => apply(scenario, path, value)?,
            (_, None) => scenario.remove(path),
        }
    }
    Ok(())
}

/// Gives the design a witness or none, and returns the remarks on that.
fn set_witness(scenario: &mut Item, value: &str) -> Result<Vec<Diagnostic>> {
    let before = scenario.clone();
    let edits = match (value, witness::all(scenario).first()) {
        ("true", None) => witness::add(scenario),
        ("false", Some(machine)) => Ok(witness::remove(scenario, machine)),
        ("true", _) if witness::is_misfit(scenario) => {
            Err(message("board-witness-needs-even").into())
        }
        ("true" | "false", _) => return Ok(Vec::new()),
        _ => Err(message("witness-invalid").into()),
    };
    let mut edits = edits.map_err(|why| refusal(WITNESS, value, *why))?;
    apply_edits(scenario, &edits)?;
    for (path, value) in resize::quorums(&before, scenario) {
        if let Some(quorum) = scenario.at_mut(&path) {
            quorum.value = value;
        }
    }
    if value == "false" {
        edits.remarks.extend(set_witness(scenario, value)?);
    } else if short_paths::lists_sites(scenario) {
        edits
            .remarks
            .push(Diagnostic::warning("design-witness-unplaced"));
    }
    Ok(edits.remarks)
}

fn apply_in_order(scenario: &mut Item, overrides: &[(String, String)]) -> Result<Applied> {
    let full = |(path, _): &(String, String)| {
        if path == NODES && Cluster::find(scenario).is_some() {
            path.clone()
        } else {
            full_path(scenario, path).join(".")
        }
    };
    let paths: Vec<String> = overrides.iter().map(full).collect();
    let mut applied = Applied::default();
    for (index, (path, value)) in overrides.iter().enumerate() {
        if path == WITNESS {
            applied.remarks.extend(set_witness(scenario, value)?);
            continue;
        }
        let (target, later) = (&paths[index], &overrides[index + 1..]);
        // The index in `later` of the first override that replaces the value at a path.
        let replacing = |path: &str| {
            paths[index + 1..]
                .iter()
                .position(|other| contains(other, path))
        };
        let group = target
            .strip_prefix("node.")
            .and_then(|rest| rest.strip_suffix(".count"));
        if let Some(offset) = replacing(target) {
            // A replaced count still matters if an override in between names the group.
            let is_used = |group| {
                later[..offset]
                    .iter()
                    .any(|(_, value)| value.contains(group))
            };
            if !group.is_some_and(is_used) {
                let (by, other) = &later[offset];
                if other != value {
                    let warning = Diagnostic::warning("design-override-superseded")
                        .value("path", path)
                        .value("value", value)
                        .value("later_path", by)
                        .value("later_value", other);
                    applied.superseded.push(warning);
                }
                // Two resizes in a row could lose a site that one keeps.
                if group.is_some() || target == NODES {
                    continue;
                }
            }
        }
        if mean_times::at_path(path).is_some() && value != "never" {
            applied
                .mean_times
                .push((path.clone(), scenario.at(target).cloned()));
        }
        if target == NODES
            && let Some(cluster) = Cluster::find(scenario)
        {
            let count = document::parse_argument(path, value)?;
            applied.resizes.extend(cluster.resize(scenario, &count)?);
            continue;
        }
        let Some(group) = group else {
            apply(scenario, path, value)?;
            continue;
        };
        let before = scenario.clone();
        apply(scenario, path, value)?;
        let stated = |path: &str| replacing(path).is_some();
        applied
            .resizes
            .extend(resize::adapt(&before, scenario, group, &stated)?);
    }
    Ok(applied)
}

/// Whether the path `inner` equals `outer` or lies below it.
fn contains(outer: &str, inner: &str) -> bool {
    inner
        .strip_prefix(outer)
        .is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
}

fn argument(path: &str, value: &str) -> Origin {
    let argument = format!("{path}={value}");
    let source = SourceText::of_option("set", &argument);
    let start = source.text.len() - argument.len();
    Origin {
        source,
        span: start..start + path.len(),
    }
}

fn full_path(scenario: &Item, path: &str) -> Vec<String> {
    let expanded = match mean_times::at_path(path) {
        Some(_) => mean_times::expanded_path(path),
        None => path.to_owned(),
    };
    let mut segments: Vec<String> = expanded.split('.').map(str::to_owned).collect();
    let Value::Table(table) = &scenario.value else {
        return segments;
    };
    if path == NODES
        && let Some(Value::Array(groups)) = table.get("node").map(|item| &item.value)
        && let Some(name) = groups.first().and_then(Item::name)
    {
        return vec!["node".to_owned(), name.to_owned(), "count".to_owned()];
    }
    if let Some(Value::Table(protocols)) = table.get("protocol").map(|item| &item.value)
        && table.get(&segments[0]).is_none()
        && protocols.get(&segments[0]).is_some()
    {
        segments.insert(0, "protocol".to_owned());
    }
    segments
}

fn set_at(at: &mut Item, segments: &[String], value: Item, argument: &Origin) -> Result<()> {
    let Some((first, rest)) = segments.split_first() else {
        *at = value;
        return Ok(());
    };
    match &mut at.value {
        Value::Array(items) if rest.is_empty() && is_new_element(items, first, &value) => {
            items.push(value);
            Ok(())
        }
        Value::Array(items) => set_at(element(items, first, argument)?, rest, value, argument),
        Value::Table(table) => {
            shorthand::displace(table, first);
            in_table(table, first, rest, value, argument)
        }
        other => Err(ScenarioError::at(
            argument,
            format!("cannot set `{first}` inside {}", other.kind()),
            "this path is too long",
        )),
    }
}

/// A table that states the name at the end of its path is added where the list has none of that name.
fn is_new_element(items: &[Item], name: &str, value: &Item) -> bool {
    value.name() == Some(name) && items.iter().all(|item| item.name() != Some(name))
}

fn in_table(
    table: &mut Table,
    first: &str,
    rest: &[String],
    value: Item,
    argument: &Origin,
) -> Result<()> {
    match table.get_mut(first) {
        Some(item) if rest.is_empty() => *item = value,
        Some(item) => set_at(item, rest, value, argument)?,
        None => {
            let mut item = Item::new(Value::Table(Table::default()), argument);
            set_at(&mut item, rest, value, argument)?;
            table.entries.push(Entry {
                key: first.to_owned(),
                key_origin: argument.clone(),
                item,
            });
        }
    }
    Ok(())
}

fn element<'a>(items: &'a mut [Item], name: &str, argument: &Origin) -> Result<&'a mut Item> {
    let names: Vec<String> = items
        .iter()
        .filter_map(Item::name)
        .map(str::to_owned)
        .collect();
    items
        .iter_mut()
        .find(|item| item.name() == Some(name))
        .ok_or_else(|| {
            let message = format!("the list has no element named `{name}`");
            ScenarioError::at(argument, message, "this path").maybe_help(suggestion(name, names))
        })
}

#[cfg(test)]
mod tests {
    use super::*;

    const TEXT: &str = r#"
        [[node]]
        name = "server"
        count = 2
        [protocol.galera]
        kind = "galera"
        evs.suspect_timeout = "5s"
        [[claim]]
        id = "c1"
        text = "all is well"
    "#;

    fn changed(path: &str, value: &str) -> Result<Item> {
        let mut item = document::parse("test.toml", TEXT)?;
        apply(&mut item, path, value)?;
        Ok(item)
    }

    fn value_at(item: &Item, path: &[&str]) -> Value {
        path.iter()
            .fold(item, |item, key| match &item.value {
                Value::Table(table) => table.get(key).unwrap(),
                Value::Array(items) => &items[key.parse::<usize>().unwrap()],
                _ => panic!("no {key}"),
            })
            .value
            .clone()
    }

    #[test]
    fn overrides_accept_shorthand_and_full_paths() {
        let value = value_at(&changed("nodes", "3").unwrap(), &["node", "0", "count"]);
        assert!(matches!(value, Value::Integer(3)));
        let value = value_at(
            &changed("node.server.count", "4").unwrap(),
            &["node", "0", "count"],
        );
        assert!(matches!(value, Value::Integer(4)));
        let path = ["protocol", "galera", "evs", "suspect_timeout"];
        let value = value_at(&changed("galera.evs.suspect_timeout", "2s").unwrap(), &path);
        assert!(matches!(value, Value::Text(text) if text == "2s"));
        let value = value_at(
            &changed("run.horizon", "\"1y\"").unwrap(),
            &["run", "horizon"],
        );
        assert!(matches!(value, Value::Text(text) if text == "1y"));
        let value = value_at(
            &changed("claim.c1.text", "no").unwrap(),
            &["claim", "0", "text"],
        );
        assert!(matches!(value, Value::Text(text) if text == "no"));
    }

    #[test]
    fn invalid_paths_are_refused() {
        for path in [
            "",
            ".",
            "node..count",
            "node.sever.count",
            "protocol.galera.kind.x",
            &"a.".repeat(100_000),
        ] {
            assert!(changed(path, "1").is_err(), "{path}");
        }
        assert!(changed("node.server.failure", "{dist=").is_err());
    }
}
