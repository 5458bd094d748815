//! Validates names, keeps them unique, and resolves them to nodes.

use super::MAX_ENTRIES;
use crate::scenario::document::Item;
use crate::scenario::error::{Origin, Result, ScenarioError};
use crate::scenario::expression::RESERVED;
use crate::scenario::reader::{self, Reader};
use crate::scenario::{Group, NodeSpec};
use std::collections::BTreeMap;

/// The longest name.
const MAX_LENGTH: usize = 64;
/// Reserved names: the first three prefix built-in signals, and the others name built-in parts.
pub const WORLD: [&str; 9] = [
    "node",
    "net",
    "proc",
    "component",
    "shock",
    "partition",
    "operator",
    "maintenance",
    "load",
];

/// The names that share one space, because expressions look them up or because
/// random streams are keyed by them: two parts of one name would fail together.
#[derive(Default)]
pub struct Names {
    taken: BTreeMap<String, (&'static str, Origin)>,
}

impl Names {
    /// Takes a name for a node or a group.
    pub fn claim_node(&mut self, name: &str, origin: &Origin, what: &'static str) -> Result<()> {
        check_name(name, origin)?;
        if name == crate::scenario::CLIENTS {
            let message = format!("`{name}` cannot be the name of a node");
            return Err(ScenarioError::at(origin, message, "reserved")
                .help("fault scripts reserve this name for the location of the clients"));
        }
        match self.taken.get(name) {
            None => {
                self.taken.insert(name.to_owned(), (what, origin.clone()));
                Ok(())
            }
            Some((other, first)) => Err(ScenarioError::at(
                origin,
                format!(
                    "the name `{name}` is already used by {other} in {}",
                    first.line()
                ),
                format!("{what} of the same name"),
            )
            .help(
                "nodes, groups, components, protocols and signals share one namespace: rename one",
            )),
        }
    }

    pub(super) fn is_taken(&self, name: &str) -> bool {
        self.taken.contains_key(name)
    }

    /// Takes a name for anything else.
    pub fn claim(&mut self, name: &str, origin: &Origin, what: &'static str) -> Result<()> {
        if WORLD.contains(&name) {
            let message = format!("`{name}` cannot be the name of {what}");
            return Err(ScenarioError::at(origin, message, "reserved").help(format!(
                "these names are reserved for built-in signals: {}",
                WORLD.join(", ")
            )));
        }
        self.claim_node(name, origin, what)
    }

    /// Takes the name in the `name` field of a table.
    pub fn claim_field(&mut self, table: &Reader<'_>, what: &'static str) -> Result<String> {
        let item = table.required("name")?;
        let name = reader::text(item)?;
        self.claim(name, &item.origin, what)?;
        Ok(name.to_owned())
    }
}

/// Names must be usable in expressions and as parts of a `--set` path.
pub fn check_name(name: &str, origin: &Origin) -> Result<()> {
    let invalid =
        |why: String| ScenarioError::at(origin, format!("`{name}` cannot be used as a name"), why);
    if RESERVED.contains(&name) {
        return Err(invalid("a keyword of the expression language".to_owned()));
    }
    if name.len() > MAX_LENGTH {
        return Err(invalid(format!("longer than {MAX_LENGTH} characters")));
    }
    let first_ok = name.starts_with(|c: char| c.is_ascii_alphabetic() || c == '_');
    let odd = name
        .chars()
        .find(|c| !(c.is_ascii_alphanumeric() || *c == '_'));
    let help = "a name starts with a letter and contains only letters, digits and _";
    match odd {
        Some(c) => {
            Err(invalid(format!("`{}` is not allowed in a name", c.escape_debug())).help(help))
        }
        None if !first_ok => Err(invalid("does not begin with a letter".to_owned()).help(help)),
        None => Ok(()),
    }
}

/// The tables under `[key.NAME]`, their names checked.
pub fn named_tables<'a>(
    reader: &Reader<'a>,
    key: &str,
) -> Result<Vec<(&'a str, &'a Origin, &'a Item)>> {
    let Some(item) = reader.item(key) else {
        return Ok(Vec::new());
    };
    let outer = Reader::new(item, &format!("[{key}]"))?;
    let entries: Vec<_> = outer.entries().collect();
    if let Some((_, origin, _)) = entries.get(MAX_ENTRIES) {
        let message = format!("[{key}] has {} entries", entries.len());
        return Err(ScenarioError::at(
            origin,
            message,
            format!("the limit is {MAX_ENTRIES}"),
        ));
    }
    for (name, origin, _) in &entries {
        check_name(name, origin)?;
    }
    Ok(entries)
}

/// Looks up nodes and groups by name.
pub struct NodeNames<'a> {
    /// All nodes.
    pub nodes: &'a [NodeSpec],
    /// All groups.
    pub groups: &'a [Group],
}

impl NodeNames<'_> {
    /// Whether it names a node or a group.
    pub fn knows(&self, name: &str) -> bool {
        self.groups.iter().any(|group| group.name == name)
            || self.nodes.iter().any(|node| node.name == name)
    }

    /// The nodes that a text or a list of texts names; all where there is none.
    pub fn resolve(&self, item: Option<&Item>) -> Result<Vec<usize>> {
        let Some(item) = item else {
            return Ok((0..self.nodes.len()).collect());
        };
        let mut members = Vec::new();
        let mut seen = vec![false; self.nodes.len()];
        for (name, origin) in reader::texts(item)? {
            for member in self.members_of(name, origin)? {
                if seen[member] {
                    let message = format!("`{}` is listed twice", self.nodes[member].name);
                    return Err(ScenarioError::at(origin, message, "duplicate"));
                }
                seen[member] = true;
                members.push(member);
            }
        }
        if members.is_empty() {
            return Err(item
                .error("at least one node is needed here", "empty")
                .help("omit the field to select all nodes"));
        }
        Ok(members)
    }

    fn members_of(&self, name: &str, origin: &Origin) -> Result<Vec<usize>> {
        if let Some(group) = self.groups.iter().find(|group| group.name == name) {
            return Ok(group.members.clone());
        }
        if let Some(index) = self.nodes.iter().position(|node| node.name == name) {
            return Ok(vec![index]);
        }
        let groups = self.groups.iter().map(|group| group.name.as_str());
        let candidates = groups.chain(self.nodes.iter().map(|node| node.name.as_str()));
        Err(ScenarioError::no_such(
            origin,
            "node or group",
            name,
            "unknown",
            candidates,
        ))
    }
}

/// `wanted`, with a number if the scenario already uses that name.
pub(super) fn free_name(wanted: &str, is_taken: impl Fn(&str) -> bool) -> String {
    let mut name = wanted.to_owned();
    let mut number = 1;
    while is_taken(&name) {
        number += 1;
        name = format!("{wanted}_{number}");
    }
    name
}
