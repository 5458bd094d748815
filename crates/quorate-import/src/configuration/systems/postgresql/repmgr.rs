//! The settings of repmgrd.

use crate::configuration::draft::{Draft, Protocol, quoted};
use crate::configuration::formats::postgresql::WITNESS;
use crate::configuration::item::Item;
use crate::configuration::site::File;
use crate::configuration::source::Source;
use crate::configuration::syntax::shape::{extension, is_among};
use crate::configuration::systems::launch;
use crate::configuration::systems::parameters;
use std::sync::Arc;

/// `repmgr witness register` among the tasks of a host. A shell script does not tell where it runs.
pub(super) fn witness(script: &Arc<Source>) -> Vec<File> {
    if script.host.is_empty() || !is_among(extension(&script.path), "yml yaml") {
        return Vec::new();
    }
    let commands = launch::script_commands(script, &["repmgr"]);
    let roles = commands.iter().filter_map(|command| {
        let words = Vec::from_iter(command.iter().flat_map(Item::words));
        let pair = words.windows(2).find(|pair| pair[1] == "register")?;
        Some(Item::at("type", pair[0], &command[0].place))
    });
    let roles = Vec::from_iter(roles);
    // With several roles, the conditions of the tasks were not decided.
    match roles.iter().all(|role| role.value == "witness") {
        true => launch::setup_file(&WITNESS, roles),
        false => Vec::new(),
    }
}

/// Writes what the repmgr.conf of the database `hosts` and of the witnesses say.
pub(super) fn settings(
    draft: &mut Draft<'_>,
    protocol: &mut Protocol,
    name: &str,
    hosts: &[usize],
    servers: &[usize],
    witnesses: &[usize],
) {
    let site = draft.site;
    let said = |key: &str| {
        let mut all = hosts.iter();
        all.find_map(|host| site.hosts[*host].setting("repmgr", &[key]))
    };
    parameters::write(protocol, "repmgr", said);

    let command = "child_nodes_disconnect_command";
    if let Some(item) = said(command).filter(|item| !item.value.is_empty()) {
        // The command itself may contain a password.
        protocol.from(command, quoted("stop"), item);
        draft.assume_that("repmgr-command-fences");
        for key in [
            "child_nodes_connected_min_count",
            "child_nodes_disconnect_min_count",
        ] {
            protocol.number(key, said(key));
        }
        for key in [
            "child_nodes_disconnect_timeout",
            "child_nodes_check_interval",
        ] {
            protocol.time(key, said(key));
        }
        let witness = "child_nodes_connected_include_witness";
        protocol.flag(witness, said(witness));
    }

    let is_manual = |at: &&usize| {
        let own = |key: &str| site.hosts[**at].setting("repmgr", &[key]);
        own("failover").map_or(own("conninfo").is_some(), |item| item.value == "manual")
    };
    let manual = hosts
        .iter()
        .filter(is_manual)
        .map(|at| draft.machines.of_host(*at));
    let manual = Vec::from_iter(manual.filter(|one| servers.contains(one)));
    if !manual.is_empty() {
        draft.assume_about_nodes("repmgr-partly-manual", &manual);
    }

    let by_node = |key: &str| -> Vec<(usize, &Item)> {
        let found = site.with("repmgr").filter_map(|(place, host)| {
            let item = host.setting("repmgr", &[key])?;
            Some((
                draft.machines.of_host(place),
                item.used(format!("protocol.{name}")),
            ))
        });
        found
            .filter(|(one, _)| servers.contains(one) || witnesses.contains(one))
            .collect()
    };
    let (locations, priorities) = (by_node("location"), by_node("priority"));
    // Locations are numbered, because only their equality matters and their names may be private.
    let locations = locations.iter().map(|(machine, item)| {
        let first = locations.iter().position(|one| one.1.value == item.value);
        let name = match item.value.as_str() {
            "default" => "default".to_owned(),
            _ => format!("location{}", first.unwrap_or(0) + 1),
        };
        (*machine, quoted(&name))
    });
    let priorities = priorities.iter().filter_map(|(machine, item)| {
        let priority = (item.number()? as i32).max(0);
        (servers.contains(machine) && !manual.contains(machine))
            .then(|| (*machine, priority.to_string()))
    });
    let priorities = priorities.chain(manual.iter().map(|one| (*one, "0".to_owned())));
    for (key, values) in [
        ("locations", Vec::from_iter(locations)),
        ("priority", Vec::from_iter(priorities)),
    ] {
        let mut entries = Vec::new();
        for (machine, value) in values {
            entries.push(format!(
                "{} = {value}",
                quoted(&draft.nodes(&[machine]).concat())
            ));
        }
        if !entries.is_empty() {
            protocol.put(key, format!("{{ {} }}", entries.join(", ")), "repmgr.conf");
        }
    }
}
