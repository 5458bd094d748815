//! A typical inventory for playbooks or a role that come without one.

use super::data;
use super::inventory::Inventory;
use crate::configuration::intake::Intake;
use crate::configuration::scripts::OF_HOST;
use crate::configuration::source::Source;
use crate::configuration::syntax::shape::{Shape, is_among};
use serde_json::Value;
use std::collections::BTreeSet;
use std::sync::Arc;

/// With more groups than this, too little is known of how they overlap.
const MAX_GROUPS: usize = 6;
/// Words in the names of groups that usually have one host, and two. Any other has three.
const SINGLE: &str = "master primary leader bootstrap first arbiter witness";
const FOLLOWERS: &str =
    "slave slaves replica replicas standby standbys secondary secondaries backup";
const BALANCERS: &str =
    "lb lbs lbservers loadbalancer loadbalancers balancer balancers proxy proxies";

fn is_in_name(c: char) -> bool {
    c.is_ascii_alphanumeric() || c == '_' || c == '-'
}

fn is_called(group: &str, list: &str) -> bool {
    group.split(['_', '-']).any(|word| is_among(word, list))
}

/// The groups in `groups['NAME']` and `groups.NAME`.
fn mentioned(text: &str) -> impl Iterator<Item = String> {
    let code = text
        .lines()
        .filter(|line| line.contains('{') || line.contains("when:"));
    code.flat_map(|line| line.split("groups").skip(1))
        .filter_map(|rest| {
            let rest = ["['", "[\"", "."]
                .iter()
                .find_map(|open| rest.strip_prefix(open))?;
            let (name, after) = rest.split_at(rest.find(|c| !is_in_name(c)).unwrap_or(rest.len()));
            (!after.starts_with('(')).then(|| name.to_owned())
        })
}

/// The section of a group: its hosts, or the groups for its roles, as `db_master` is for `db`.
fn section(group: &str, all: &BTreeSet<String>) -> String {
    let is_role = |name: &str| is_called(name, SINGLE) || is_called(name, FOLLOWERS);
    let is_only =
        all.iter().filter(|one| !is_role(one)).count() == 1 && !is_called(group, BALANCERS);
    let is_part = |one: &&str| {
        !is_role(group)
            && is_role(one)
            && (is_only || one.split(['_', '-']).next() == group.split(['_', '-']).next())
    };
    let parts = Vec::from_iter(all.iter().map(String::as_str).filter(is_part));
    let hosts = match () {
        () if parts.iter().any(|one| is_called(one, FOLLOWERS)) => String::new(),
        () if group.ends_with(char::is_numeric) || is_called(group, SINGLE) => format!("{group}-1"),
        () if is_role(group) || is_called(group, BALANCERS) || !parts.is_empty() => {
            format!("{group}-[1:2]")
        }
        () => format!("{group}-[1:3]"),
    };
    format!(
        "[{group}]\n{hosts}\n[{group}:children]\n{}\n",
        parts.join("\n")
    )
}

/// None if other files than templates describe the cluster, or if nothing says which roles go together.
pub fn inventory(
    intake: &mut Intake<'_>,
    playbooks: &[(Arc<Source>, Value)],
) -> Option<(Arc<Source>, Inventory)> {
    let tree = intake.tree;
    let roles = Vec::from_iter(
        tree.hosts
            .keys()
            .filter(|path| path.contains("/tasks/main.y") && path.ends_with("ml")),
    );
    let source = match (playbooks, &roles[..]) {
        ([(first, _), ..], _) => Arc::clone(first),
        (_, [only]) => tree.read("", only)?,
        _ => return None,
    };
    if !intake
        .files
        .iter()
        .all(|file| file.path().contains("templates/") || is_among(file.format.name, OF_HOST))
    {
        return None;
    }
    let plays = playbooks.iter().flat_map(|(_, plays)| data::list(plays));
    let patterns = plays
        .flat_map(|play| data::list(&play["hosts"]))
        .filter_map(Value::as_str);
    let names = patterns
        .filter(|one| !one.contains(['{', '.']))
        .flat_map(|one| one.split(|c| !is_in_name(c)));
    let mut groups = BTreeSet::from_iter(names.map(str::to_owned));
    for (file, _) in tree
        .sources()
        .filter(|(_, shape)| !matches!(shape, Shape::Code | Shape::Document))
    {
        groups.extend(mentioned(&file.text));
    }
    groups.retain(|name| {
        name.starts_with(char::is_alphabetic) && !is_among(name, "all localhost local ungrouped")
    });
    if groups.is_empty() {
        groups.insert("node".to_owned());
    } else if groups.len() > MAX_GROUPS {
        return None;
    }
    let mut inventory = Inventory::of_ini(&String::from_iter(
        groups.iter().map(|group| section(group, &groups)),
    ))?;
    inventory.is_assumed = true;
    let sizes = groups
        .iter()
        .map(|group| format!("{group} ({})", inventory.select(group).len()));
    intake.assume_about("inventory-assumed", Vec::from_iter(sizes).join(", "));
    Some((source, inventory))
}
