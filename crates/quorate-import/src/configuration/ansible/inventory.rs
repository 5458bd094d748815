//! Inventories in INI and YAML form: hosts, groups and their variables.

use super::data::{self, Variables};
use crate::configuration::limits::Limited;
use crate::configuration::machines::is_self;
use crate::configuration::source::Source;
use crate::configuration::syntax::shape::{Shape, contains_any, extension, is_among};
use crate::grouping::push_new;
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// Limits on hosts and groups, and on the bytes of names and variables that ranges repeat.
const MAX_HOSTS: usize = 1000;
const MAX_GROUPS: usize = 500;
const MAX_BYTES: usize = 1 << 20;
const MAX_NAME: usize = 255;

#[derive(Default)]
pub struct Inventory {
    pub hosts: Vec<Host>,
    pub groups: BTreeMap<String, Group>,
    /// Whether a limit was reached.
    pub is_truncated: bool,
    /// Whether no file shows it.
    pub is_assumed: bool,
    bytes: usize,
}

pub struct Host {
    pub name: String,
    pub variables: Variables,
}

#[derive(Default)]
pub struct Group {
    /// Its hosts, followed by those of its children.
    pub hosts: Vec<usize>,
    pub variables: Variables,
    /// The number of groups that contain it. Variables of a deeper group win.
    pub depth: usize,
    children: Vec<String>,
}

impl Host {
    /// The address at which Ansible reaches it, unless that is a forwarded port.
    pub fn address(&self) -> &str {
        let keys = ["ansible_host", "ansible_ssh_host"];
        let given = keys
            .iter()
            .find_map(|key| self.variables.get(*key)?.as_str());
        given
            .filter(|address| !is_self(address) && !address.contains(['{', '<', '$']))
            .filter(|address| !address.is_empty() && !address.to_lowercase().contains("x.x"))
            .unwrap_or(&self.name)
    }

    pub fn port(&self) -> String {
        let keys = ["ansible_port", "ansible_ssh_port"];
        let given = keys.iter().find_map(|key| self.variables.get(*key));
        given.map_or("22".to_owned(), data::text)
    }
}

impl Inventory {
    /// Whether two of these hosts, which are sorted, are in a group that has no groups inside.
    pub fn share_a_group(&self, hosts: &[usize]) -> bool {
        let mut groups = self.groups.iter();
        groups.any(|(name, group)| {
            let among = group
                .hosts
                .iter()
                .filter(|host| hosts.binary_search(host).is_ok());
            name != "all" && group.children.is_empty() && among.count() > 1
        })
    }

    /// Reads a file if it is an inventory, or a part of one without hosts.
    pub fn read(source: &Arc<Source>, shape: Shape) -> Option<Inventory> {
        let mut last = source.path.rsplit('/').take(3);
        let is_likely = last.any(|part| part.contains("inventor"))
            || contains_any(source.name(), &["host", "prod", "stag"])
            || contains_any(&source.text, &["ansible_", ":children]", ":vars]"]);
        let mut inventory = Inventory::default();
        match shape {
            _ if !is_likely || is_among(extension(&source.path), "bak old orig cnf conf") => {
                return None;
            }
            Shape::Lines => inventory.ini(&source.text)?,
            Shape::Yaml | Shape::Template
                if source.text.contains("hosts:") || source.text.contains("vars:") =>
            {
                let document = data::parse(source)?;
                for (name, group) in data::entries(&document) {
                    inventory.yaml(name, group)?;
                }
            }
            _ => return None,
        }
        inventory.flatten();
        Some(inventory)
    }

    /// Whether the two fill different groups, which alternatives such as staging and production do not.
    pub(super) fn is_completed_by(&self, other: &Inventory) -> bool {
        let fills = |one: &Inventory, name: &str| {
            !is_among(name, "all ungrouped")
                && one
                    .groups
                    .get(name)
                    .is_some_and(|group| !group.hosts.is_empty())
        };
        let is_linked = other.hosts.iter().any(|one| self.host(&one.name).is_some());
        (is_linked || self.hosts.is_empty() || other.hosts.is_empty())
            && !other
                .groups
                .keys()
                .any(|name| fills(self, name) && fills(other, name))
    }

    pub(super) fn absorb(&mut self, other: Inventory) {
        self.is_truncated |= other.is_truncated;
        for host in &other.hosts {
            self.add("all", &host.name, &Value::Object(host.variables.clone()));
        }
        for (name, group) in other.groups {
            for host in group.hosts {
                self.add(&name, &other.hosts[host].name, &Value::Null);
            }
            self.group(&name).variables.extend(group.variables);
            self.group(&name).children.extend(group.children);
        }
        self.groups.values_mut().for_each(|group| group.depth = 0);
        self.flatten();
    }

    /// The first inventory that a document shows in a code block.
    pub fn in_document(text: &str) -> Option<Inventory> {
        text.split("```").skip(1).step_by(2).find_map(|block| {
            let text = block.split_once('\n')?.1;
            let as_yaml =
                || Inventory::read(&Source::new("", "inventory", text.to_owned()), Shape::Yaml);
            Inventory::of_ini(text)
                .or_else(as_yaml)
                .filter(|one| one.hosts.len() > 1)
        })
    }

    pub fn of_ini(text: &str) -> Option<Inventory> {
        let mut inventory = Inventory::default();
        inventory.ini(text)?;
        inventory.flatten();
        Some(inventory)
    }

    /// The inventory that Vagrant generates from its machines and `ansible.groups`.
    pub fn of_vagrant(hosts: &Value, groups: &Value) -> Option<Inventory> {
        let mut inventory = Inventory::default();
        for (host, variables) in data::entries(hosts) {
            inventory.add("all", host, variables)?;
        }
        for (header, members) in data::entries(groups) {
            let mut names = data::list(members).iter().map(data::text);
            match header.split_once(':') {
                Some((name, "vars")) => inventory.group(name).variables = data::variables(members),
                Some((name, _)) => inventory.group(name).children.extend(names),
                None => names.try_for_each(|host| inventory.add(header, &host, &Value::Null))?,
            }
        }
        inventory.flatten();
        // Vagrant leaves out the members of a group that are not among its machines.
        let machines = data::entries(hosts).count();
        (machines > 0 && inventory.hosts.len() == machines).then_some(inventory)
    }

    fn group(&mut self, name: &str) -> &mut Group {
        let is_full = self.groups.len() >= MAX_GROUPS && !self.groups.contains_key(name);
        self.is_truncated |= is_full;
        self.groups
            .entry(if is_full { "ungrouped" } else { name }.to_owned())
            .or_default()
    }

    fn ini(&mut self, text: &str) -> Option<()> {
        let (mut group, mut kind) = ("ungrouped", "");
        for line in text
            .lines()
            .map(str::trim)
            .filter(|line| !line.is_empty() && !line.starts_with(['#', ';']))
        {
            let (first, rest) = line.split_once(char::is_whitespace).unwrap_or((line, ""));
            if let Some(header) = first
                .strip_prefix('[')
                .and_then(|rest| rest.strip_suffix(']'))
            {
                (group, kind) = header.split_once(':').unwrap_or((header, ""));
                self.group(group);
            } else if kind == "vars" {
                self.group(group).variables.extend(data::pair(line));
            } else if kind == "children" {
                self.group(group).children.push(first.to_owned());
            } else {
                let next = rest.split_whitespace().next();
                if next.is_some_and(|word| {
                    !word.starts_with(['#', ';']) && word.find('=').is_none_or(|at| at == 0)
                }) {
                    return None;
                }
                // A placeholder such as `<db1-ip>` still stands for one host.
                let name = first
                    .strip_prefix('<')
                    .and_then(|rest| rest.strip_suffix('>'));
                self.add(
                    group,
                    name.unwrap_or(first),
                    &Value::Object(data::pairs(rest)),
                )?;
            }
        }
        (group != "ungrouped" || text.contains("ansible_")).then_some(())
    }

    fn yaml(&mut self, name: &str, group: &Value) -> Option<()> {
        if !group.is_null()
            && !group
                .as_object()?
                .keys()
                .all(|key| is_among(key, "hosts vars children"))
        {
            return None;
        }
        self.group(name)
            .variables
            .extend(data::variables(&group["vars"]));
        if let Some(host) = group["hosts"].as_str() {
            self.add(name, host, &Value::Null)?;
        }
        for (host, variables) in data::entries(&group["hosts"]) {
            self.add(name, host, variables)?;
        }
        for (child, inner) in data::entries(&group["children"]) {
            self.group(name).children.push(child.clone());
            self.yaml(child, inner)?;
        }
        Some(())
    }

    /// Adds the hosts of a pattern such as `db[01:03]`; none if it is no such pattern.
    fn add(&mut self, group: &str, pattern: &str, variables: &Value) -> Option<()> {
        if pattern.len() > MAX_NAME
            || !pattern
                .chars()
                .all(|c| c.is_alphanumeric() || "._-:[]".contains(c))
        {
            return None;
        }
        self.bytes += pattern.len() + variables.to_string().len();
        self.is_truncated |= self.bytes > MAX_BYTES;
        if let Some((before, rest)) = pattern.split_once('[') {
            let (inside, after) = rest.split_once(']')?;
            for part in range(inside)? {
                if self.is_truncated {
                    break;
                }
                self.add(group, &format!("{before}{part}{after}"), variables)?;
            }
            return Some(());
        }
        let name = pattern
            .split_once(':')
            .filter(|(_, port)| !port.contains(':'))
            .map_or(pattern, |(name, _)| name);
        if is_self(name) || self.is_truncated {
            return Some(());
        }
        let index = self.host(name).unwrap_or(self.hosts.len());
        if index == MAX_HOSTS {
            self.is_truncated = true;
            return Some(());
        }
        if index == self.hosts.len() {
            self.hosts.push(Host {
                name: name.to_owned(),
                variables: Variables::new(),
            });
        }
        self.hosts[index]
            .variables
            .extend(data::variables(variables));
        let members = &mut self.group(group).hosts;
        push_new(members, index);
        Some(())
    }

    pub fn host(&self, name: &str) -> Option<usize> {
        self.hosts.iter().position(|host| host.name == name)
    }

    /// Gives each group the hosts of its descendants, and its depth.
    fn flatten(&mut self) {
        let names: Vec<String> = self.groups.keys().cloned().collect();
        let all = self.groups.entry("all".to_owned()).or_default();
        all.hosts = (0..self.hosts.len()).collect();
        for name in names.iter().filter(|name| *name != "all") {
            let (mut hosts, mut is_member) = (Vec::new(), vec![false; self.hosts.len()]);
            let (mut pending, mut seen) = (vec![name.clone()], BTreeSet::from([name.clone()]));
            while let Some(next) = pending.pop() {
                if let Some(group) = self.groups.get_mut(&next) {
                    group.depth += 1;
                    hosts.extend(
                        group
                            .hosts
                            .iter()
                            .copied()
                            .filter(|host| !std::mem::replace(&mut is_member[*host], true)),
                    );
                    pending.extend(
                        group
                            .children
                            .iter()
                            .rev()
                            .filter(|child| seen.insert((*child).clone()))
                            .cloned(),
                    );
                }
            }
            self.group(name).hosts = hosts;
        }
    }

    /// The hosts of a play: `db:lb`, `all:!lb`, `db[0]`, `db[1:]`, `db*`.
    pub fn select(&self, patterns: &str) -> Vec<usize> {
        let mut is_subscript = false;
        let terms = patterns.split(|c| {
            is_subscript = c == '[' || is_subscript && c != ']';
            !is_subscript && ",: ".contains(c)
        });
        let mut hosts = Vec::new();
        for term in terms.at_most(MAX_GROUPS, "terms of a host pattern") {
            let mut named = self
                .term(term.trim_start_matches(['!', '&']))
                .unwrap_or_default();
            if term.starts_with(['!', '&']) {
                hosts.retain(|host| named.contains(host) == term.starts_with('&'));
            } else {
                named.retain(|host| !hosts.contains(host));
                hosts.extend(named);
            }
        }
        hosts
    }

    fn term(&self, term: &str) -> Option<Vec<usize>> {
        if let Some((name, subscript)) = term.trim_end_matches(']').split_once('[') {
            let hosts = &self.groups.get(name)?.hosts;
            let last = hosts.len().checked_sub(1)?;
            let (from, to) = subscript.split_once(':').unwrap_or((subscript, subscript));
            let from = if from == "-1" {
                last
            } else {
                from.parse().unwrap_or(0)
            };
            return Some(
                hosts
                    .get(from..=to.parse().unwrap_or(last).min(last))?
                    .to_vec(),
            );
        }
        if let Some(group) = self.groups.get(term) {
            return Some(group.hosts.clone());
        }
        let pattern = glob::Pattern::new(term).ok()?;
        let groups = self.groups.iter().filter(|(name, _)| pattern.matches(name));
        let mut hosts: BTreeSet<usize> =
            groups.flat_map(|(_, group)| group.hosts.clone()).collect();
        hosts.extend((0..self.hosts.len()).filter(|host| pattern.matches(&self.hosts[*host].name)));
        Some(Vec::from_iter(hosts))
    }
}

/// The values of `01:10`, `1:9:2` or `a:c`.
fn range(text: &str) -> Option<Box<dyn Iterator<Item = String>>> {
    let mut parts = text.split(':');
    let (first, last) = (parts.next()?, parts.next()?);
    let step = parts
        .next()
        .map_or(Some(1), |step| step.parse().ok().filter(|step| *step > 0))?;
    let width = first.len();
    Some(match (first.parse::<u64>(), last.parse::<u64>()) {
        (Ok(first), Ok(last)) => Box::new(
            (first..=last)
                .step_by(step)
                .map(move |number| format!("{number:0width$}")),
        ),
        _ => Box::new(
            (first.parse::<char>().ok()?..=last.parse().ok()?)
                .step_by(step)
                .map(String::from),
        ),
    })
}
