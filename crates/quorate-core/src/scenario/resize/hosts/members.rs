//! Finds the cluster that `nodes` means where each host has its own `[[node]]` table.

use crate::data::operations;
use crate::scenario::document::{Item, Value};
use crate::scenario::expression::words;
use crate::scenario::resize::parameters::{kind, members as nodes_of};
use crate::scenario::{Group, NodeSpec, reader, zones};

/// The hosts that do the work of the main service, without balancers and witnesses.
pub(in crate::scenario) struct Cluster {
    pub(super) name: String,
    pub(super) members: Vec<String>,
}

impl Cluster {
    /// None where `nodes` is the count of the first table.
    pub fn find(scenario: &Item) -> Option<Cluster> {
        let list = scenario.child("node")?;
        let tables = reader::list(list).ok()?;
        let is_single = |table: &Item| table.child("count").is_none();
        let first = tables.first().filter(|table| is_single(table))?.name()?;
        let (system, mut members) = main_system(scenario).unwrap_or_else(|| {
            let mut namesakes = nodes_of(scenario, list);
            namesakes.retain(|name| stem(name) == stem(first));
            (first, namesakes)
        });
        members.retain(|name| !zones::is_witness_name(name));
        let is_cluster = match &members[..] {
            [] => false,
            [only] => only != first && tables.iter().all(is_single),
            _ => true,
        };
        if !is_cluster
            || !members
                .iter()
                .all(|name| list.child(name).is_some_and(is_single))
        {
            return None;
        }
        let common = stem(&members[0]);
        let is_common = members.iter().all(|name| stem(name) == common);
        let name = if is_common { common } else { system }.to_owned();
        Some(Cluster { name, members })
    }

    pub fn group(&self, nodes: &[NodeSpec]) -> Group {
        let is_member = |node: &usize| self.members.contains(&nodes[*node].name);
        Group {
            name: self.name.clone(),
            members: (0..nodes.len()).filter(is_member).collect(),
        }
    }
}

fn stem(name: &str) -> &str {
    name.trim_end_matches(|c: char| c.is_ascii_digit() || c == '_')
}

/// The protocol or process at the end of the main service's path, or the first in its condition.
fn main_system(scenario: &Item) -> Option<(&str, Vec<String>)> {
    let section = |key| Vec::from_iter(scenario.entries_of(key));
    let services = section("service");
    let main = services
        .iter()
        .find(|(_, service)| service.is_true("main"))
        .or(services.first());
    let condition = main.and_then(|(_, service)| service.child("path").or(service.child("up")));
    let texts = condition
        .and_then(|item| reader::texts(item).ok())
        .unwrap_or_default();
    let mut signals = Vec::new();
    for (text, _) in texts.into_iter().rev() {
        signals.extend(words(text).map(|span| &text[span]));
    }
    let protocols = section("protocol");
    let mut candidates = signals.iter().chain(protocols.iter().map(|(name, _)| name));
    candidates.find_map(|signal| {
        let mut parts = signal.split('.');
        let (owner, part) = (parts.next()?, parts.next().unwrap_or_default());
        if owner == "proc" {
            return Some((part, hosts_of_process(scenario, part)?));
        }
        let is_balancer = |protocol: &Item| protocol.child("servers").is_some();
        let (_, first) = protocols
            .iter()
            .find(|(name, protocol)| *name == owner && !is_balancer(protocol))?;
        // The shards or partitions of a service are one cluster.
        let mut members = Vec::new();
        for (name, protocol) in protocols
            .iter()
            .filter(|(_, other)| kind(other) == kind(first))
        {
            if *name == owner || signals.contains(&format!("{name}.{part}").as_str()) {
                let mut more = providers(scenario, protocol, part);
                more.retain(|host| !members.contains(host));
                members.extend(more);
            }
        }
        Some((owner, members))
    })
}

fn hosts_of_process(scenario: &Item, process: &str) -> Option<Vec<String>> {
    Some(nodes_of(
        scenario,
        scenario.child("process")?.child(process)?,
    ))
}

/// The members of a protocol that provide its `signal`.
fn providers(scenario: &Item, protocol: &Item, signal: &str) -> Vec<String> {
    let mut members = nodes_of(scenario, protocol);
    // This flag makes the last member a witness.
    if protocol.is_true("arbiter") {
        members.pop();
    }
    remove_witnesses(scenario, protocol, &mut members);
    let process = &operations::of(kind(protocol).unwrap_or_default()).server_process;
    if let Some(servers) = process
        .as_ref()
        .and_then(|name| hosts_of_process(scenario, name))
    {
        // A workload runs beside the servers that manage it.
        let is_workload = protocol.at(&format!("workload.{signal}")).is_some();
        let works = |name: &String| servers.contains(name) != is_workload;
        if members.iter().any(works) {
            members.retain(works);
        }
    }
    members
}

fn remove_witnesses(scenario: &Item, parameters: &Item, members: &mut Vec<String>) {
    for (key, item) in parameters.entries() {
        let Value::Text(text) = &item.value else {
            remove_witnesses(scenario, item, members);
            continue;
        };
        let auxiliary = words(text).filter(|_| ["diskless", "learners"].contains(&key));
        for witness in zones::witnesses_in(key, text).chain(auxiliary.map(|span| &text[span])) {
            let hosts = hosts_of_process(scenario, witness).unwrap_or_default();
            members.retain(|name| name != witness && !hosts.contains(name));
        }
    }
}
