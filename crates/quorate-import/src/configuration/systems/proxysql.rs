//! ProxySQL: a balancer that knows who takes writes.

use super::descriptor::{Program, Role, System};
use super::mysql::routed;
use super::mysql::routers::Router;
use crate::configuration::container::Container;
use crate::configuration::draft::{Draft, Part, quoted};
use crate::configuration::formats::proxysql::FORMAT;
use crate::configuration::machines::port_of;
use crate::configuration::site::File;

pub const SYSTEM: System = System {
    write,
    from_container,
    programs: &[Program {
        units: &["proxysql"],
        restart: "on-failure",
        start: "500ms",
        role: Role::Balancer,
        ..Program::named("proxysql")
    }],
    ..System::named("proxysql")
};

/// The tables that move servers between host groups.
const MONITORED: [&str; 4] = [
    "mysql_replication_hostgroups",
    "mysql_galera_hostgroups",
    "mysql_group_replication_hostgroups",
    "scheduler",
];

/// A container without a file of its own runs with the defaults, and is configured by SQL.
fn from_container(container: &Container) -> Vec<File> {
    let is_one = ["proxysql", "proxysql2"].contains(&container.image_name());
    let has_file = container.has_file(FORMAT.name);
    Vec::from_iter((is_one && !has_file).then(|| container.file(&FORMAT, Vec::new())))
}

/// Writes a router for each database behind ProxySQL.
fn write(draft: &mut Draft<'_>) {
    let site = draft.site;
    let hosts: Vec<usize> = site.with("proxysql").map(|(index, _)| index).collect();
    let mut rows = routed::rows(site, "mysql_servers");
    rows.retain(|row| {
        !row.text("status")
            .is_some_and(|status| status.to_lowercase().starts_with("offline"))
    });
    let first = hosts.first().copied().unwrap_or(0);
    let variable = |name: &str| {
        site.hosts
            .get(first)?
            .setting("proxysql", &["mysql_variables", name])
    };
    let port = variable("interfaces").and_then(|item| item.value.split(';').find_map(port_of));
    let router = Router {
        name: "proxysql",
        ports: vec![port.unwrap_or(6033)],
    };
    if hosts.is_empty()
        && rows.is_empty()
        && (routed::databases(draft).is_empty() || router.containers(draft).is_empty())
    {
        return;
    }
    let databases = routed::behind(draft, &routed::addresses(rows.iter().copied()), first);
    if databases.is_empty() {
        return draft.assume_about("mysql-proxy-left-out", "proxysql");
    }
    if rows.is_empty() {
        draft.assume_that("proxysql-servers");
    }
    routed::check_alike(
        draft,
        "proxysql",
        &[&["mysql_servers"][..], &MONITORED].concat(),
        &[
            "address",
            "hostname",
            "port",
            "status",
            "hostgroup",
            "hostgroup_id",
            "writer_hostgroup",
        ],
    );
    routed::check_ports(
        draft,
        &rows,
        databases.iter().map(|(_, servers)| servers.len()).sum(),
    );
    let machines = router.start(
        draft,
        &routed::addresses(routed::rows(site, "proxysql_servers")),
    );
    for (work, servers) in databases {
        let name = draft.name("proxysql");
        let mut protocol = draft.protocol(&name, "proxysql", &machines);
        protocol.put("server_process", quoted(&work.process), "");
        for row in &rows {
            row.used(format!("protocol.{name}.servers"));
        }
        let origin = rows
            .first()
            .map_or("assumed".to_owned(), |row| row.place.to_string());
        protocol.put("servers", quoted(&draft.set(&servers)), &origin);
        let check = match (
            routed::rows(site, MONITORED[1]),
            routed::rows(site, MONITORED[2]),
        ) {
            (galera, _) if !galera.is_empty() => "galera_healthcheck",
            (_, group) if !group.is_empty() => "groupreplication_healthcheck",
            _ => "read_only",
        };
        let of_check = |name: &str| {
            variable(&format!("monitor_{check}_{name}"))
                .or_else(|| variable(&format!("monitor_read_only_{name}")))
        };
        protocol
            .time("retry", of_check("interval"))
            .time("check_timeout", of_check("timeout"))
            .number("failed_checks", of_check("max_timeout_count"));
        let mut primary = routed::primary(&work).to_owned();
        let fixed = fixed_writers(draft, &servers);
        if !fixed.is_empty() && fixed != servers && fixed != work.writers {
            draft.assume_that("proxysql-fixed-writers");
            primary = format!("{primary} & {}", draft.set(&fixed));
        }
        protocol.put("primary", quoted(&primary), "");
        draft.add(Part::Protocols, protocol.table);
        draft.proxies.push(router.offer(name, &machines, work));
    }
}

/// The servers of the writer host group, unless a monitor or a scheduler moves servers between groups.
fn fixed_writers(draft: &Draft<'_>, servers: &[usize]) -> Vec<usize> {
    if MONITORED
        .iter()
        .any(|table| !routed::rows(draft.site, table).is_empty())
    {
        return Vec::new();
    }
    let writers = routed::writers(draft.site);
    let is_writer = |one: &usize| {
        writers
            .iter()
            .any(|who| draft.machines.is_known_as(*one, who))
    };
    servers.iter().copied().filter(is_writer).collect()
}
