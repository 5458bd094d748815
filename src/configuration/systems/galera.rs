//! MariaDB Galera.

use super::descriptor::{Script, System};
use super::mysql::{option, port};
use super::processes;
use crate::configuration::draft::{Backend, Draft, Part, Table, quoted};
use crate::configuration::site::Host;

pub const SYSTEM: System = System {
    write,
    own_names,
    check_script,
    ..System::named("galera")
};

/// Options of the provider that the model has, all of them times.
const TIMES: [&str; 8] = [
    "evs.suspect_timeout",
    "evs.inactive_timeout",
    "evs.inactive_check_period",
    "evs.keepalive_period",
    "evs.install_timeout",
    "evs.join_retrans_period",
    "gmcast.peer_timeout",
    "pc.wait_prim_timeout",
];
const FLAGS: [&str; 3] = ["pc.recovery", "pc.ignore_quorum", "pc.ignore_sb"];

fn is_member(host: &Host) -> bool {
    let is_off = option(host, "wsrep_on").is_some_and(|item| !item.is_on());
    let address = option(host, "wsrep_cluster_address");
    let provider = option(host, "wsrep_provider").filter(|item| item.value != "none");
    !is_off && (address.is_some() || provider.is_some())
}

/// Writes the cluster, if there is one.
fn write(draft: &mut Draft<'_>) {
    let site = draft.site;
    let hosts: Vec<usize> = site
        .with("mysql")
        .filter(|(_, host)| is_member(host))
        .map(|(at, _)| at)
        .collect();
    let Some(&first) = hosts.first() else {
        return;
    };
    let host = draft.host(first);
    let mut machines: Vec<usize> = Vec::new();
    let address = hosts
        .iter()
        .filter_map(|at| option(draft.host(*at), "wsrep_cluster_address"));
    if let Some(item) = address.max_by_key(|item| item.value.len()) {
        let list = item
            .value
            .trim_start_matches("gcomm://")
            .split('?')
            .next()
            .unwrap_or_default();
        let members: Vec<&str> = list
            .split(',')
            .filter(|one| !one.trim().is_empty())
            .collect();
        machines = draft.machines.meet_all(&members, &hosts);
        item.used("protocol.galera.on");
    }
    for host in &hosts {
        for machine in draft.running(*host, "galera") {
            if !machines.contains(&machine) {
                machines.push(machine);
            }
        }
    }
    if machines.len() < 2 {
        draft.assume_that("galera-single-node");
    }
    machines.sort_unstable();
    let arbitrators: Vec<usize> = (site.with("garb"))
        .filter(|(place, _)| !hosts.contains(place))
        .map(|(place, _)| draft.machines.of_host(place))
        .collect();
    machines.retain(|machine| !arbitrators.contains(machine));
    let name = draft.name("galera");
    let process = draft.process("mariadb", &machines);
    process.settings.extend([
        (
            "ready",
            quoted(&format!("{name}.ready")),
            "opens its port only in a Primary Component",
        ),
        ("heeds_stop", quoted(&format!("{name}.ready")), ""),
    ]);
    let mut protocol = draft.protocol(&name, "galera", &machines);
    if !arbitrators.is_empty() {
        draft.process("garbd", &arbitrators);
        protocol.put(
            "arbitrators",
            quoted("garbd"),
            "arbitrator: votes, but has no data",
        );
    }
    if let Some(options) = option(host, "wsrep_provider_options") {
        for key in TIMES {
            protocol.time(key, options.get(key));
        }
        for key in FLAGS {
            protocol.flag(key, options.get(key));
        }
        if let Some(item) = options.get("gcache.size")
            && let Some(size) = size(&item.value)
        {
            protocol.from("gcache.size", quoted(&size), item);
        }
    }
    if let Some(weights) = by_member(draft, &hosts, &machines, arbitrators.len(), "pc.weight") {
        protocol.put("pc.weight", weights, "wsrep_provider_options");
    }
    if let Some(item) = option(host, "wsrep_sst_method") {
        let blocks =
            !["mariabackup", "xtrabackup", "xtrabackup-v2", "clone"].contains(&item.value.as_str());
        protocol.from("sst.blocks_donor", blocks.to_string(), item);
    }
    draft.add(Part::Protocols, protocol.table);
    write_operator(draft, &name, &machines);
    let port = port(host, 3306);
    draft.backends.push(Backend {
        writes: format!("{name}.writable"),
        reads: Some(format!("{name}.primary")),
        ..Backend::new(
            "database",
            port,
            machines,
            "mariadb",
            format!("{name}.primary"),
        )
    });
}

/// A cluster that has lost its quorum waits for somebody who bootstraps it.
fn write_operator(draft: &mut Draft<'_>, name: &str, machines: &[usize]) {
    let all = draft.set(machines);
    let mut table = Table::new("operator.dba");
    table.remark("After a loss of quorum, an operator has to run galera_new_cluster.");
    table.put(
        "when",
        quoted(&format!("any(node.up & {all}) and not any({name}.primary)")),
        "",
    );
    table.person(name, "bootstrap");
    draft.add(Part::People, table);
    draft.assume_that("galera-operator");
}

/// `300M` as scenarios write it.
fn size(text: &str) -> Option<String> {
    let digits = text
        .find(|c: char| !c.is_ascii_digit())
        .unwrap_or(text.len());
    let (number, unit) = text.split_at(digits);
    let unit = match unit.trim().to_ascii_uppercase().as_str() {
        "" => "B",
        "K" => "KiB",
        "M" => "MiB",
        "G" => "GiB",
        "T" => "TiB",
        _ => return None,
    };
    number
        .parse::<u64>()
        .ok()
        .map(|number| format!("{number}{unit}"))
}

/// An option that may differ from member to member, in the order of the members; arbitrators come last.
fn by_member(
    draft: &Draft<'_>,
    hosts: &[usize],
    machines: &[usize],
    arbitrators: usize,
    key: &str,
) -> Option<String> {
    let of = |machine: &usize| {
        let host = hosts
            .iter()
            .find(|host| draft.machines.of_host(**host) == *machine)?;
        let item = option(draft.host(*host), "wsrep_provider_options")?.get(key)?;
        item.used(format!("protocol.galera.{key}")).number()
    };
    let found: Vec<Option<f64>> = machines.iter().map(of).collect();
    let is_said = found
        .iter()
        .any(|one| one.is_some_and(|number| number != 1.0));
    let numbers = found.iter().map(|one| one.unwrap_or(1.0).to_string());
    let numbers = numbers.chain(std::iter::repeat_n("1".to_owned(), arbitrators));
    is_said.then(|| format!("[{}]", numbers.collect::<Vec<_>>().join(", ")))
}

fn own_names(host: &Host) -> Vec<&str> {
    let names = host
        .items("mysql")
        .flat_map(|group| ["wsrep_node_address", "wsrep_node_name"].map(|key| group.get(key)));
    names.flatten().map(|item| item.value.as_str()).collect()
}

/// A script that asks for the state of the cluster passes where the database is healthy.
fn check_script(draft: &mut Draft<'_>, script: &Script<'_>) -> Option<String> {
    if !script.mentions(&["clustercheck", "galera", "wsrep", "mysqlchk", "pxc"]) {
        return None;
    }
    let database = draft.backends.iter().find(|one| {
        one.healthy != format!("proc.{}", one.process) && script.runs_on(&one.machines)
    });
    Some(match database {
        Some(database) => database.healthy.clone(),
        None => format!(
            "proc.{}",
            processes::of_program(draft, "mariadb", script.machines)
        ),
    })
}
