//! Changes the number of nodes in a group and keeps the meaning of the design.
//!
//! Each node of the resized group is a copy of one that the scenario describes (`spread`), and
//! every value that names single nodes (`mention`) is rewritten to match. Protocol parameters
//! that depend on the number of members follow (`parameters`). What cannot be decided is
//! refused, with the value to write.

mod hosts;
mod mention;
mod parameters;
mod rewrite;
mod spread;
mod summary;

use super::document::{Item, Value};
use super::error::{Origin, Result, ScenarioError};
use super::read::zones;
use super::reader;
use crate::automaton::MAX_NODES;
use crate::diagnostic::Diagnostic;
pub(super) use hosts::Cluster;
use mention::{Mention, Role};
pub(super) use parameters::members;
pub use parameters::quorums;
use spread::Spread;

/// A group whose size was changed.
#[derive(Clone, Debug)]
pub struct Resize {
    group: String,
    /// Its members at the new size, if they have a table each.
    hosts: Vec<String>,
    from: usize,
    to: usize,
    /// Parameters that were changed with the size, and components that lost all their nodes.
    adjusted: Vec<Diagnostic>,
    /// The values that were rewritten.
    pub rewritten: Vec<String>,
}

impl Resize {
    /// The name of a member, counted from 0.
    fn node(&self, index: usize) -> String {
        format!("{}{}", self.group, index + 1)
    }

    /// The index of the member with this name; it may be beyond the size of the group.
    fn index(&self, name: &str) -> Option<usize> {
        let digits = name.strip_prefix(&self.group)?;
        let index = digits.parse::<usize>().ok()?.checked_sub(1)?;
        (self.node(index) == name).then_some(index)
    }

    fn set_parameter(&mut self, scenario: &mut Item, path: String, value: Value) {
        if let Some(item) = scenario.at_mut(&path) {
            item.value = value;
            let short = path.trim_start_matches("protocol.");
            let note = Diagnostic::note("design-resized-parameter").value("parameter", short);
            self.adjusted.push(note.value("value", item.toml()));
            self.rewritten.push(path);
        }
    }

    fn refusal(&self, path: &str, origin: &Origin, why: String) -> Box<ScenarioError> {
        let Resize {
            group, from, to, ..
        } = self;
        let message = format!("cannot resize `{group}` from {from} to {to} nodes: {why}");
        let advice = Diagnostic::note("help-resize-by-hand")
            .value("group", group.to_string())
            .value("nodes", *to)
            .value("count", format!("node.{group}.count={to}"))
            .value("value", format!("{path}=..."));
        ScenarioError::at(origin, message, "depends on the number of nodes").advising(advice)
    }
}

/// The number of nodes that a `[[node]]` table stands for.
fn size(node: &Item) -> Option<usize> {
    let Value::Table(table) = &node.value else {
        return None;
    };
    table.get("count").map_or(Some(1), valid_count)
}

fn valid_count(item: &Item) -> Option<usize> {
    let count = reader::integer(item, 1, MAX_NODES as i64).ok()?;
    Some(count as usize)
}

/// Rewrites `after`, which is `before` with another count for `group`. `stated` says whether the
/// user gives the value at a path for the new size. `None` where the size stays, or is not valid:
/// the reader reports that.
pub(super) fn adapt(
    before: &Item,
    after: &mut Item,
    group: &str,
    stated: &dyn Fn(&str) -> bool,
) -> Result<Option<Resize>> {
    let table = before.child("node").and_then(|list| list.child(group));
    let new = after.child("node").and_then(|list| list.child(group));
    let (Some(from), Some(to)) = (table.and_then(size), new.and_then(size)) else {
        return Ok(None);
    };
    if from == to {
        return Ok(None);
    }
    let mut resize = Resize {
        group: group.to_owned(),
        hosts: Vec::new(),
        from,
        to,
        adjusted: Vec::new(),
        rewritten: Vec::new(),
    };
    // The name of a single node becomes that of the group, so all values stay right.
    let is_numbered = table.is_some_and(|table| table.child("count").is_some());
    let mut mentions = if is_numbered {
        mention::find(before, &resize)
    } else {
        Vec::new()
    };
    let is_stated = |mention: &Mention| {
        stated(&mention.path) || mention.members.iter().any(|member| *member >= from)
    };
    let stated_domains: Vec<Role> = mentions
        .iter()
        .filter(|mention| is_stated(mention) && matches!(mention.role, Role::Domain(_)))
        .map(|mention| mention.role.clone())
        .collect();
    // If the user states one domain of a larger group, leave all domains of that kind to them.
    mentions.retain(|mention| {
        !(is_stated(mention) || to > from && stated_domains.contains(&mention.role))
    });
    let spread = Spread::new(
        &mentions,
        from,
        table.map_or(1, |table| zones::period(before, table)),
    );
    let sources = if to > from {
        spread.grow(&resize)?
    } else {
        spread.shrink(to)
    };
    rewrite::all(after, &mentions, &sources, &mut resize)?;
    parameters::adapt(before, after, &sources, stated, &mut resize)?;
    Ok(Some(resize))
}
