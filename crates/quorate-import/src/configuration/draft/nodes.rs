//! The nodes of an imported scenario, and the hosts that containers and instances share.

use super::{Draft, HOST_SUFFIX, Part, Table, list, quoted};
use crate::scenario::library;
use crate::scenario::mean_times::{MTBF, MTTR};
use std::collections::BTreeSet;

impl Draft<'_> {
    /// Adds the tables of all machines.
    pub(super) fn write_machines(&mut self, profile: &toml::Table) {
        let used = std::mem::take(&mut self.used);
        let shared = self.inside.iter().filter(|(inner, _)| used.contains(inner));
        let hosts: BTreeSet<usize> = shared.map(|(_, outer)| *outer).collect();
        for machine in &used {
            let mut table = Table::element("node");
            table.put("name", quoted(&self.machines.get(*machine).name), "");
            if hosts.contains(machine) || self.inside.iter().any(|(inner, _)| inner == machine) {
                table.put("failure", quoted("never"), "fails only with its host");
            }
            if let Some(zone) = self.zones.get(machine) {
                table.put("zones", quoted(zone), "");
            }
            self.add(Part::Machines, table);
        }
        let node = profile.get("node").and_then(toml::Value::as_table);
        let node = node.cloned().unwrap_or_default();
        for host in hosts {
            let inner = self.inside.iter();
            let inner = inner.filter(|(inner, outer)| *outer == host && used.contains(inner));
            let mut inner: BTreeSet<usize> = inner.map(|(inner, _)| *inner).collect();
            inner.extend(used.get(&host));
            self.write_host(host, &inner, &node);
        }
    }

    /// A host fails like a machine of the profile, and takes all that runs on it along.
    fn write_host(&mut self, host: usize, inner: &BTreeSet<usize>, node: &toml::Table) {
        let name = self.name(&format!("{}{HOST_SUFFIX}", self.machines.get(host).name));
        let inner = inner.iter().map(|one| &self.machines.get(*one).name);
        let mut table = Table::element("component");
        table
            .remark(
                "These nodes share one physical host. To simulate them as independent servers, remove",
            )
            .remark("this table and their `failure = \"never\"`.")
            .put("name", quoted(&name), "")
            .put("kind", quoted("power"), "")
            .put("nodes", list(inner), "");
        let from_profile = "copied from the profile's [node]";
        let lacks = |keys: &[&str]| keys.iter().all(|key| !node.contains_key(*key));
        if lacks(&["mtbf", "failure", "availability"]) {
            table.put("mtbf", quoted("never"), "the profile has none");
        }
        for key in ["mtbf", "failure", "availability", "mttr", "repair", "ages"] {
            if let Some(value) = node.get(key) {
                let (key, value) = as_mean_time(key, value).unwrap_or((key, value));
                table.put(key, value.to_string(), from_profile);
            }
        }
        if lacks(&["mttr", "repair"]) {
            table.put("repair", quoted("0s"), "the profile has none");
        }
        self.add(Part::Machines, table);
        self.assume_that("shared-host");
        if node.contains_key("repair_hours") {
            // A component has no working hours, so the host's downtime is too short.
            self.assume_that("shared-host-repair-hours");
        }
    }
}

/// The top-level values of a failure profile, with those of the built-in profiles that it extends.
pub(super) fn with_bases(text: &str) -> toml::Table {
    let mut own: toml::Table = toml::from_str(text).unwrap_or_default();
    let base = own.get("extends").and_then(toml::Value::as_str);
    let Some(mut merged) = base.and_then(library::profile).map(with_bases) else {
        return own;
    };
    if let (Some(toml::Value::Table(below)), Some(toml::Value::Table(node))) =
        (merged.get("node"), own.get_mut("node"))
    {
        for keys in [
            &["mtbf", "failure", "availability"][..],
            &["mttr", "repair"],
        ] {
            if keys.iter().all(|key| !node.contains_key(*key)) {
                let inherited = below.iter().filter(|(key, _)| keys.contains(&key.as_str()));
                node.extend(inherited.map(|(key, value)| (key.clone(), value.clone())));
            }
        }
    }
    merged.extend(own);
    merged
}

/// The short form of an exponential `failure` or `repair` that is given by its mean.
fn as_mean_time<'v>(key: &str, value: &'v toml::Value) -> Option<(&'static str, &'v toml::Value)> {
    let time = [MTBF, MTTR]
        .into_iter()
        .find(|time| time.expands_to == key)?;
    let is_exponential = value.get("dist")?.as_str()? == "exponential";
    Some((time.key, value.get("mean").filter(|_| is_exponential)?))
}
