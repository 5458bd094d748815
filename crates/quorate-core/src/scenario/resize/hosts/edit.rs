//! Adds hosts to the values that name the members of a cluster, or takes one out of them.

use super::{Cluster, with_value};
use crate::diagnostic::Diagnostic;
use crate::grouping::push_new;
use crate::scenario::defaults::join;
use crate::scenario::document::{Entry, Item, Value};
use crate::scenario::error::{Origin, Result, ScenarioError};
use crate::scenario::expression::words;
use crate::scenario::reader;
use crate::scenario::resize::mention::PROSE;
use crate::scenario::resize::parameters::{members as nodes_of, whole_numbers};
use crate::scenario::vms::HOST_SUFFIX;

/// Keys under which a word is no host, even if a host has that name.
const OTHER_NAMES: [&str; 8] = [
    "guess",
    "label",
    "process",
    "server_process",
    "after",
    "members",
    "dcs",
    "role",
];
/// Parameters that only qualify the hosts they name, and so leave with them.
const QUALIFIERS: [&str; 5] = ["backup", "tags", "never_promoted", "learners", "location"];
/// The hosts of a fence device.
const TARGETS: &str = "targets";

pub(super) struct Edit<'a> {
    cluster: &'a Cluster,
    before: &'a Item,
    added: &'a [String],
    /// Empty when hosts are added.
    removed: &'a str,
    notes: Vec<Diagnostic>,
}

impl Edit<'_> {
    /// Returns a note on each value in which the members differ.
    pub fn apply(
        cluster: &Cluster,
        scenario: &mut Item,
        added: &[String],
        removed: &str,
    ) -> Result<Vec<Diagnostic>> {
        let (before, notes) = (&scenario.clone(), Vec::new());
        let mut edit = Edit {
            cluster,
            before,
            added,
            removed,
            notes,
        };
        edit.visit(scenario, "")?;
        Ok(edit.notes)
    }

    fn is_member(&self, name: &str) -> bool {
        self.cluster.members.iter().any(|member| member == name)
    }

    fn is_host(&self, name: &str) -> bool {
        super::table(self.before, name).is_some()
    }

    fn note(&mut self, code: &str, path: &str, value: &str) {
        let note = Diagnostic::note(code).value("parameter", path.trim_start_matches("protocol."));
        let note = note.value("value", value);
        push_new(&mut self.notes, note);
    }

    fn refusal(&self, path: &str, origin: &Origin, why: &str) -> Box<ScenarioError> {
        self.cluster.refusal(origin, &format!("`{path}` {why}"))
    }

    /// Returns whether the value remains.
    fn visit(&mut self, item: &mut Item, path: &str) -> Result<bool> {
        let (origin, is_parameter) = (&item.origin, path.starts_with("protocol."));
        let remains = match &mut item.value {
            Value::Text(text) => self.text(text, path, origin)?,
            Value::Array(items) => self.list(items, path, origin)?,
            Value::Table(table) => {
                let is_of_host =
                    |entry: &Entry| self.is_host(&entry.key) && reader::number(&entry.item).is_ok();
                if is_parameter && table.entries.iter().all(is_of_host) {
                    self.edit_values_by_name(&mut table.entries, path)
                } else {
                    self.table(&mut table.entries, path)?
                }
                true
            }
            _ => true,
        };
        if !remains {
            if !is_parameter || !path.split('.').skip(2).any(|key| QUALIFIERS.contains(&key)) {
                let why = format!(
                    "needs `{}`, and no other member can be spared",
                    self.removed
                );
                return Err(self.refusal(path, origin, &why));
            }
            self.note("design-resized-role-dropped", path, self.removed);
        }
        Ok(remains)
    }

    fn table(&mut self, entries: &mut Vec<Entry>, path: &str) -> Result<()> {
        let is_section = !path.contains('.');
        for mut entry in std::mem::take(entries) {
            let key = entry.key.as_str();
            // In a section such as `process`, keys are the user's names.
            let is_field = !is_section || path.is_empty() && key != "process";
            let is_skipped = is_field && (PROSE.contains(&key) || OTHER_NAMES.contains(&key));
            let targets = entry
                .item
                .child(TARGETS)
                .and_then(|item| reader::text(item).ok());
            let target = targets.unwrap_or_default().trim_matches(['{', '}', ' ']);
            if self.is_member(target) {
                if target != self.removed {
                    entries.push(entry.clone());
                }
                if self
                    .cluster
                    .members
                    .last()
                    .is_some_and(|last| last == target)
                {
                    self.copy_device(&entry, entries, path);
                }
            } else if is_skipped || self.visit(&mut entry.item, &join(path, key))? {
                entries.push(entry);
            }
        }
        Ok(())
    }

    /// Gives each new host a copy of a fence device.
    fn copy_device(&mut self, device: &Entry, devices: &mut Vec<Entry>, path: &str) {
        for host in self.added {
            devices.push(Entry {
                key: format!("{}_{host}", device.key),
                key_origin: device.key_origin.clone(),
                item: with_value(&device.item, TARGETS, Value::Text(format!("{{{host}}}"))),
            });
            self.note("design-resized-device-copied", path, &device.key);
        }
    }

    /// If `server` is the component that hosts one member's container, pushes it, without the removed
    /// member, and its copies for new members to `components`. Returns whether it is such a host.
    fn edit_container_host(&self, server: &Item, components: &mut Vec<Item>) -> bool {
        let is_server = server
            .name()
            .is_some_and(|name| name.ends_with(HOST_SUFFIX));
        let guests = server
            .child("nodes")
            .filter(|_| is_server)
            .and_then(|list| reader::texts(list).ok());
        let mut guests = Vec::from_iter(
            guests
                .into_iter()
                .flatten()
                .map(|(name, _)| name.to_owned()),
        );
        let named = self.named_members(&guests);
        if named.len() != 1 || self.cluster.members.len() == 1 {
            return false;
        }
        guests.retain(|guest| guest != self.removed);
        if !guests.is_empty() {
            components.push(with_value(
                server,
                "nodes",
                Value::Array(texts(guests, &server.origin)),
            ));
        }
        for host in self
            .added
            .iter()
            .filter(|_| named.last() == self.cluster.members.last())
        {
            let copy = with_value(server, "name", Value::Text(format!("{host}{HOST_SUFFIX}")));
            components.push(with_value(
                &copy,
                "nodes",
                Value::Array(texts(vec![host.clone()], &server.origin)),
            ));
        }
        true
    }

    fn list(&mut self, items: &mut Vec<Item>, path: &str, origin: &Origin) -> Result<bool> {
        let names = items.iter().filter_map(|item| reader::text(item).ok());
        let names = Vec::from_iter(names.map(str::to_owned));
        if names.iter().any(|name| self.is_member(name)) {
            let named = self.named_members(&names);
            // One member may run something besides, but a new host needs its failure domains.
            let is_role = named.len() == 1 && path.ends_with(".on");
            if path.ends_with(".masters") {
                return Err(self.refusal(path, origin, "gives each of them a different shard"));
            }
            if named.len() < self.cluster.members.len() && !is_role {
                return Err(self.refusal(path, origin, &format!("has only {}", named.join(", "))));
            }
            *items = texts(self.edit_set(names, path), origin);
            return Ok(!items.is_empty());
        }
        self.edit_values_by_position(items, path);
        for mut item in std::mem::take(items) {
            let path = item.name().map_or(path.to_owned(), |name| join(path, name));
            if !self.edit_container_host(&item, items) && self.visit(&mut item, &path)? {
                items.push(item);
            }
        }
        Ok(true)
    }

    /// The members among these names, each once.
    fn named_members(&self, names: &[String]) -> Vec<String> {
        let mut members = self.cluster.members.clone();
        members.retain(|member| names.contains(member));
        members
    }

    /// New hosts follow the last member.
    fn end_of_members(&self, names: &[String]) -> usize {
        names
            .iter()
            .rposition(|name| self.is_member(name))
            .map_or(0, |last| last + 1)
    }

    /// New hosts join what all members are in, and the backups of a single active server.
    fn edit_set(&mut self, mut names: Vec<String>, path: &str) -> Vec<String> {
        let named = self.named_members(&names);
        let missing = self.cluster.members.len() - named.len();
        if missing == 0 || missing == 1 && path.ends_with(".backup") {
            let end = self.end_of_members(&names);
            names = [&names[..end], self.added, &names[end..]].concat();
        } else {
            self.note_role(path, &named);
        }
        names.retain(|name| name != self.removed);
        names
    }

    fn note_role(&mut self, path: &str, members: &[String]) {
        if !self.added.is_empty() && !members.is_empty() {
            self.note("design-resized-role-stays", path, &members.join(", "));
        }
    }

    /// Rewrites each `{a, b}`. A name outside braces is a role.
    fn text(&mut self, text: &mut String, path: &str, origin: &Origin) -> Result<bool> {
        let (mut rewritten, mut roles, mut remains) = (String::new(), Vec::new(), true);
        for piece in text.split_inclusive(['{', '}']) {
            let names = Vec::from_iter(words(piece).map(|span| piece[span].to_owned()));
            let named = self.named_members(&names);
            if piece.ends_with('}') && !named.is_empty() {
                // The threshold may stand for a majority, or for all but one.
                if named.len() > 1 && text.contains("count(") {
                    return Err(self.refusal(
                        path,
                        origin,
                        "needs a fixed number of them, which is unknown for another size",
                    ));
                }
                let names = self.edit_set(names, path);
                remains &= !names.is_empty();
                rewritten += &(names.join(", ") + "}");
            } else {
                self.note_role(path, &named);
                remains &= !named.iter().any(|name| name == self.removed);
                rewritten += piece;
            }
            if named.len() < self.cluster.members.len() || !piece.ends_with('}') {
                roles.extend(named);
            }
        }
        // New hosts would have no part in such a condition.
        let is_each_named = roles.len() > 1 && self.named_members(&roles) == self.cluster.members;
        if is_each_named && !path.ends_with(".location") {
            return Err(self.refusal(path, origin, "has a separate condition for each member"));
        }
        *text = rewritten;
        Ok(remains)
    }

    /// A table with a number for each host. Hosts that it omits have the default.
    fn edit_values_by_name(&mut self, entries: &mut Vec<Entry>, path: &str) {
        let of_members = entries.iter().filter(|entry| self.is_member(&entry.key));
        let values = Vec::from_iter(of_members.map(|entry| &entry.item));
        let new_values = self.values_of_new_hosts(&values, path);
        for (host, item) in self.added.iter().zip(new_values) {
            entries.push(Entry::generated(host, item));
        }
        entries.retain(|entry| entry.key != self.removed);
    }

    /// A list with a number for each host of its protocol.
    fn edit_values_by_position(&mut self, items: &mut Vec<Item>, path: &str) -> Option<()> {
        let name = path.strip_prefix("protocol.")?.split('.').next()?;
        let protocol = self.before.child("protocol")?.child(name)?;
        let hosts = nodes_of(self.before, protocol);
        // Arbitrators are not in `on`, and come last.
        let surplus = whole_numbers(items.iter())?
            .len()
            .checked_sub(hosts.len())?;
        if surplus > 0 {
            protocol.child("arbitrators")?;
        }
        let of_members = items
            .iter()
            .zip(&hosts)
            .filter(|(_, host)| self.is_member(host));
        let added =
            self.values_of_new_hosts(&Vec::from_iter(of_members.map(|(item, _)| item)), path);
        for (index, item) in (self.end_of_members(&hosts)..).zip(added) {
            items.insert(index, item);
        }
        items.remove(hosts.iter().position(|host| host == self.removed)?);
        Some(())
    }

    /// New hosts get the members' lowest positive value; zero would switch them off. Where
    /// priorities rank all members, each new host ranks one lower, down to 1.
    fn values_of_new_hosts(&mut self, values: &[&Item], path: &str) -> Vec<Item> {
        if values.len() < self.cluster.members.len() || self.added.is_empty() {
            return Vec::new();
        }
        let numbers = Vec::from_iter(values.iter().filter_map(|item| reader::number(item).ok()));
        let positive = numbers.iter().copied().filter(|number| *number > 0.0);
        let mut number = positive.reduce(f64::min).unwrap_or(0.0).ceil() as i64;
        let are_distinct = (1..numbers.len()).all(|at| !numbers[..at].contains(&numbers[at]));
        let (mut items, mut stated) = (Vec::new(), Vec::new());
        for host in self.added {
            if are_distinct && path.ends_with("priority") && number > 1 {
                number -= 1;
            }
            items.push(Item::new(Value::Integer(number), &values[0].origin));
            stated.push(format!("{host} = {number}"));
        }
        self.note("design-resized-values-added", path, &stated.join(", "));
        items
    }
}

fn texts(names: Vec<String>, origin: &Origin) -> Vec<Item> {
    let item = |name| Item::new(Value::Text(name), origin);
    names.into_iter().map(item).collect()
}
