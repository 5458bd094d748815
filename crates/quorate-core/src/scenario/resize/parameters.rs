//! Protocol parameters that depend on the number of members.

use super::{Resize, size};
use crate::data::parameters::{self, Quorum, Rule};
use crate::scenario::defaults::join;
use crate::scenario::document::{Item, Value};
use crate::scenario::error::{Origin, Result};
use crate::scenario::reader;

/// The nodes that a protocol or process is `on`, in order.
pub(in crate::scenario) fn members(scenario: &Item, part: &Item) -> Vec<String> {
    let tables = scenario.list_at("node");
    let expand = |name: &str| -> Vec<String> {
        let table = tables.iter().find(|table| table.name() == Some(name));
        let group = table.filter(|table| table.child("count").is_some());
        match group.and_then(size) {
            Some(count) => (1..=count).map(|i| format!("{name}{i}")).collect(),
            None => vec![name.to_owned()],
        }
    };
    match part.child("on").map(reader::texts) {
        Some(names) => names
            .unwrap_or_default()
            .iter()
            .flat_map(|(name, _)| expand(name))
            .collect(),
        None => tables
            .iter()
            .filter_map(Item::name)
            .flat_map(expand)
            .collect(),
    }
}

/// The number of nodes that a quorum refers to: the members, or those that run the voting process.
fn voters(scenario: &Item, protocol: &Item, quorum: &Quorum) -> usize {
    let mut voters = members(scenario, protocol);
    let process = quorum.voters.as_ref().and_then(|process| {
        let name = protocol.child(&process.parameter).map(reader::text);
        let name = name.and_then(Result::ok).unwrap_or(&process.default);
        scenario.child("process")?.child(name)
    });
    if let Some(process) = process {
        let running = members(scenario, process);
        voters.retain(|node| running.contains(node));
    }
    voters.len()
}

pub(super) fn kind(protocol: &Item) -> Option<&str> {
    reader::text(protocol.child("kind")?).ok()
}

/// Adapts quorums, and lists that have one number for each member.
pub(super) fn adapt(
    before: &Item,
    after: &mut Item,
    sources: &[usize],
    stated: &dyn Fn(&str) -> bool,
    resize: &mut Resize,
) -> Result<()> {
    for (name, old) in before.entries_of("protocol") {
        let prefix = join("protocol", name);
        let Some(new) = after.at(&prefix) else {
            continue;
        };
        let mut changes = quorums_of(&prefix, before, old, after, new);
        let (old_nodes, new_nodes) = (members(before, old), members(after, new));
        let mut lists = Vec::new();
        number_lists(old, &prefix, old_nodes.len(), &mut lists);
        for (path, list) in lists
            .into_iter()
            .filter(|_| old_nodes.len() != new_nodes.len())
        {
            // A list on the command line is meant as typed, whatever the size.
            if !stated(&path) && !list.origin.is_typed() {
                let value = by_member(list, &path, &old_nodes, &new_nodes, sources, resize)?;
                changes.push((path, value));
            }
        }
        for (path, value) in changes.into_iter().filter(|(path, _)| !stated(path)) {
            resize.set_parameter(after, path, value);
        }
    }
    Ok(())
}

/// The value for the new number of members, if it changes.
fn resized_quorum(
    protocol: &Item,
    path: &str,
    rule: Rule,
    from: usize,
    to: usize,
) -> Option<Value> {
    let count = |members: usize| match rule {
        Rule::Majority => members as i64 / 2 + 1,
        Rule::All | Rule::AtMost | Rule::TwoNode => members as i64,
    };
    let has_tie_breaker =
        protocol.child("qdevice").is_some() || protocol.is_true("quorum.auto_tie_breaker");
    match (rule, &protocol.at(path)?.value) {
        (Rule::TwoNode, Value::Boolean(on)) => {
            let follows = *on == (from == 2) && *on != (to == 2) && !has_tie_breaker;
            follows.then_some(Value::Boolean(to == 2))
        }
        (Rule::AtMost, Value::Integer(written)) => {
            (*written > count(to)).then_some(Value::Integer(count(to)))
        }
        (Rule::Majority | Rule::All, Value::Integer(written)) => {
            let follows = *written == count(from) && *written != count(to);
            follows.then_some(Value::Integer(count(to)))
        }
        _ => None,
    }
}

/// Lists of `length` whole numbers. Those that sum to 1 may be probabilities and are left to the
/// protocol, which rejects a list of the wrong length.
fn number_lists<'a>(
    item: &'a Item,
    path: &str,
    length: usize,
    lists: &mut Vec<(String, &'a Item)>,
) {
    match &item.value {
        Value::Table(table) => {
            for entry in &table.entries {
                number_lists(&entry.item, &join(path, &entry.key), length, lists);
            }
        }
        Value::Array(list) if list.len() == length => {
            let numbers = whole_numbers(list.iter());
            if numbers.is_some_and(|numbers| numbers.iter().sum::<i64>() != 1) {
                lists.push((path.to_owned(), item));
            }
        }
        _ => {}
    }
}

pub(super) fn whole_numbers<'a>(items: impl Iterator<Item = &'a Item>) -> Option<Vec<i64>> {
    let max = i64::from(u32::MAX);
    items
        .map(|item| reader::integer(item, -max, max).ok())
        .collect()
}

/// A list with one number for each member, for the new members.
fn by_member(
    list: &Item,
    path: &str,
    old_nodes: &[String],
    new_nodes: &[String],
    sources: &[usize],
    resize: &Resize,
) -> Result<Value> {
    let values = reader::list(list)?;
    let value_of = |name: &str| {
        old_nodes
            .iter()
            .position(|old| old == name)
            .map(|at| &values[at])
    };
    // A single node without a number is the first of the group that it becomes.
    let of_member = |index: usize| value_of(&resize.node(index)).or(value_of(&resize.group));
    let existing: Vec<&Item> = (0..resize.from).filter_map(of_member).collect();
    let mut added = if resize.to > resize.from {
        extrapolate(&existing, resize, path, &list.origin)?.into_iter()
    } else {
        Vec::new().into_iter()
    };
    let value = |name: &String| match resize.index(name).filter(|node| *node < resize.to) {
        Some(node) if node >= resize.from => added.next(),
        Some(node) => of_member(sources[node]).cloned(),
        None => value_of(name).cloned(),
    };
    Ok(Value::Array(new_nodes.iter().filter_map(value).collect()))
}

/// The values of the new nodes, where those of the members are equal or differ by a constant step.
pub(super) fn extrapolate(
    values: &[&Item],
    resize: &Resize,
    path: &str,
    origin: &Origin,
) -> Result<Vec<Item>> {
    let added = resize.to - resize.from;
    let numbers = whole_numbers(values.iter().copied()).unwrap_or_default();
    let steps: Vec<i64> = numbers.windows(2).map(|pair| pair[1] - pair[0]).collect();
    if let (Some(last), Some(item)) = (numbers.last(), values.last()) {
        let step = steps.first().copied().unwrap_or(0);
        let number = |more: usize| last + step * more as i64;
        if steps.iter().all(|other| *other == step) && (step == 0 || number(added) > 0) {
            let item = |more| Item::new(Value::Integer(number(more)), &item.origin);
            return Ok((1..=added).map(item).collect());
        }
    }
    let why =
        format!("`{path}` has a value for each node, and values for new nodes cannot be derived");
    Err(resize.refusal(path, origin, why))
}

/// The paths and new values of all quorum settings that follow a change of members.
pub fn quorums(before: &Item, after: &Item) -> Vec<(String, Value)> {
    let mut changes = Vec::new();
    for (name, old) in before.entries_of("protocol") {
        let prefix = join("protocol", name);
        if let Some(new) = after.at(&prefix) {
            changes.extend(quorums_of(&prefix, before, old, after, new));
        }
    }
    changes
}

/// The quorum changes of one protocol, whose table is `old` in `before` and `new` in `after`.
fn quorums_of(
    prefix: &str,
    before: &Item,
    old: &Item,
    after: &Item,
    new: &Item,
) -> Vec<(String, Value)> {
    let mut changes = Vec::new();
    for quorum in &parameters::of(kind(old).unwrap_or_default()).quorum {
        let (from, to) = (voters(before, old, quorum), voters(after, new, quorum));
        let value = resized_quorum(old, &quorum.parameter, quorum.rule, from, to);
        changes.extend(value.map(|value| (join(prefix, &quorum.parameter), value)));
    }
    changes
}
