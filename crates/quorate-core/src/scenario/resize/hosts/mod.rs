//! Resizes a cluster whose members have a `[[node]]` table each, as imported ones do. Unlike the
//! nodes of a group, they keep their names.

mod edit;
mod members;

use super::{Resize, quorums};
use crate::automaton::MAX_NODES;
use crate::diagnostic::Diagnostic;
use crate::scenario::document::{Item, Value};
use crate::scenario::error::{Origin, Result, ScenarioError};
use crate::scenario::expression::words;
use crate::scenario::reader;
use crate::sort::Sort;
use edit::Edit;
pub(in crate::scenario) use members::Cluster;

impl Cluster {
    /// Gives the cluster `count` members. At its present size the scenario stays as it is.
    pub fn resize(mut self, scenario: &mut Item, count: &Item) -> Result<Option<Resize>> {
        let from = self.members.len();
        let to = reader::integer(count, 1, MAX_NODES as i64)? as usize;
        if from == to {
            return Ok(None);
        }
        self.check_tables(scenario)?;
        let before = scenario.clone();
        let adjusted = if to > from {
            self.grow(scenario, to)?
        } else {
            self.shrink(scenario, to)?
        };
        let mut resize = Resize {
            group: self.name,
            hosts: self.members,
            from,
            to,
            adjusted,
            rewritten: vec!["node".to_owned()],
        };
        for (path, value) in quorums(&before, scenario) {
            resize.set_parameter(scenario, path, value);
        }
        Ok(Some(resize))
    }

    fn refusal(&self, origin: &Origin, why: &str) -> Box<ScenarioError> {
        let message = format!(
            "cannot resize the cluster of {}: {why}",
            self.members.join(", ")
        );
        ScenarioError::at(origin, message, "depends on the members")
            .advising(Diagnostic::note("help-resize-unlike-hosts"))
    }

    /// Members may differ only in their names and zones.
    fn check_tables(&self, scenario: &Item) -> Result<()> {
        for pair in self.members.windows(2) {
            for (host, other) in [(&pair[0], &pair[1]), (&pair[1], &pair[0])] {
                for (key, item) in table(scenario, host).into_iter().flat_map(Item::entries) {
                    let value = item.toml();
                    if !["name", "zones"].contains(&key) && field(scenario, other, key) != value {
                        let why = format!("`{host}` has {key} = {value}, and `{other}` does not");
                        return Err(self.refusal(&item.origin, &why));
                    }
                }
            }
        }
        Ok(())
    }

    /// The members, those in the emptiest zone first.
    fn by_crowding(&self, scenario: &Item) -> Vec<String> {
        let zones = Vec::from_iter(
            self.members
                .iter()
                .map(|host| field(scenario, host, "zones")),
        );
        let crowding = |zone| zones.iter().filter(|other| *other == zone).count();
        let mut order = Vec::from_iter(zones.iter().map(crowding).zip(0..zones.len()));
        order.order();
        order
            .iter()
            .map(|(_, member)| self.members[*member].clone())
            .collect()
    }

    fn grow(&mut self, scenario: &mut Item, to: usize) -> Result<Vec<Diagnostic>> {
        let added = self.new_names(scenario, to);
        let mut notes = Edit::apply(self, scenario, &added, "")?;
        notes.insert(
            0,
            Diagnostic::note("design-resized-hosts-added").value("nodes", &added),
        );
        for host in added {
            let source = table(scenario, &self.by_crowding(scenario)[0]);
            let copy = source.map(|table| with_value(table, "name", Value::Text(host.clone())));
            tables(scenario).extend(copy);
            self.members.push(host);
        }
        Ok(notes)
    }

    /// Removes the last members of the fullest zones, passing over those that a role needs.
    fn shrink(&mut self, scenario: &mut Item, to: usize) -> Result<Vec<Diagnostic>> {
        let (mut removed, mut notes) = (Vec::new(), Vec::new());
        while self.members.len() > to {
            let mut candidates = self.by_crowding(scenario);
            while let Some(host) = candidates.pop() {
                let mut smaller = scenario.clone();
                match Edit::apply(self, &mut smaller, &[], &host) {
                    Ok(effects) => notes.extend(effects),
                    Err(error) if candidates.is_empty() => return Err(error),
                    Err(_) => continue,
                }
                *scenario = smaller;
                tables(scenario).retain(|table| table.name() != Some(&host));
                self.members.retain(|member| *member != host);
                removed.insert(0, host);
                break;
            }
        }
        notes.insert(
            0,
            Diagnostic::note("design-resized-hosts-removed").value("nodes", removed),
        );
        Ok(notes)
    }

    /// `db04` follows `db03`. The fourth of hosts without numbers is `node4`.
    fn new_names(&self, scenario: &Item, to: usize) -> Vec<String> {
        let from = self.members.len();
        let last = &self.members[from - 1];
        let stem = last.trim_end_matches(|c: char| c.is_ascii_digit());
        let (stem, width, number) = match last[stem.len()..].parse::<u32>() {
            Ok(number) => (stem, last.len() - stem.len(), u64::from(number)),
            Err(_) => ("node", 1, from as u64),
        };
        let text = scenario.toml();
        let names = (number + 1..).map(|number| format!("{stem}{number:0width$}"));
        let free = names.filter(|name| words(&text).all(|span| text[span] != **name));
        free.take(to - from).collect()
    }
}

fn table<'a>(scenario: &'a Item, host: &str) -> Option<&'a Item> {
    scenario.child("node")?.child(host)
}

/// A value of a host's table as it is written; empty if there is none.
fn field(scenario: &Item, host: &str, key: &str) -> String {
    let item = table(scenario, host).and_then(|table| table.child(key));
    item.map(Item::toml).unwrap_or_default()
}

fn tables(scenario: &mut Item) -> &mut Vec<Item> {
    match scenario.at_mut("node").map(|list| &mut list.value) {
        Some(Value::Array(tables)) => tables,
        _ => unreachable!("the members were found in this list"),
    }
}

/// A copy of a table with another value under one of its keys.
fn with_value(table: &Item, key: &str, value: Value) -> Item {
    let mut copy = table.clone();
    if let Some(item) = copy.at_mut(key) {
        item.value = value;
    }
    copy
}
