//! Envoy's static clusters.

use super::descriptor::{Program, Role, System};
use super::haproxy::others::{Balancer, Server, Upstream};
use crate::configuration::draft::{Protocol, quoted};
use crate::configuration::intake::Intake;
use crate::configuration::item::Item;
use crate::configuration::site::{File, Host};

pub const SYSTEM: System = System {
    site_wide: remove_sidecars,
    write: |draft| BALANCER.write(draft),
    programs: &[Program {
        units: &["envoy"],
        start: "1s",
        role: Role::Balancer,
        ..Program::named("envoy")
    }],
    ..System::named("envoy")
};

const BALANCER: Balancer = Balancer {
    daemon: "envoy",
    upstreams: |host: &Host| host.of("envoy").flat_map(clusters).collect(),
    write_checks,
};

/// Drops the files without a choice of endpoints.
fn remove_sidecars(intake: &mut Intake<'_>) -> Vec<File> {
    intake.files.retain(|file| {
        file.format.name != "envoy" || clusters(file).any(|one| one.servers.len() > 1)
    });
    Vec::new()
}

fn clusters(file: &File) -> impl Iterator<Item = Upstream<'_>> {
    let sections = file
        .root
        .all("static_resources")
        .flat_map(|all| all.all("clusters"));
    let all = sections.map(|section| Upstream {
        name: section.text("name").unwrap_or(&section.name),
        section,
        servers: endpoints(section),
        binds: Vec::new(),
        scopes: Vec::new(),
    });
    all.filter(|one| !one.servers.is_empty())
}

fn endpoints(cluster: &Item) -> Vec<Server<'_>> {
    let mut found = Vec::new();
    for group in cluster.all("hosts").chain(cluster.descendants("endpoints")) {
        found.extend(
            group
                .descendants("socket_address")
                .into_iter()
                .filter_map(|socket| {
                    let (line, port) = (socket.get("address")?, socket.text("port_value")?);
                    let address = match line.value.contains(':') {
                        true => format!("[{}]:{port}", line.value),
                        false => format!("{}:{port}", line.value),
                    };
                    let is_backup = group.get("priority").and_then(Item::number) > Some(0.0);
                    Some(Server {
                        line,
                        address,
                        is_backup,
                    })
                }),
        );
    }
    found
}

fn write_checks(protocol: &mut Protocol, cluster: &Upstream<'_>) {
    let section = cluster.section;
    protocol.time("timeout.connect", section.get("connect_timeout"));
    let check = section.get("health_checks");
    if check.is_none_or(|one| one.get("tcp_health_check").is_some()) {
        protocol.put("check.layer", quoted("tcp"), "");
    }
    match (check, section.get("outlier_detection")) {
        (Some(check), _) => protocol
            .time("check.inter", check.get("interval"))
            .time("check.timeout", check.get("timeout"))
            .number("check.fall", check.get("unhealthy_threshold"))
            .number("check.rise", check.get("healthy_threshold")),
        (None, Some(outliers)) => protocol
            .number("check.fall", outliers.get("consecutive_5xx"))
            .time("check.downinter", outliers.get("base_ejection_time"))
            .put("check.rise", "1", ""),
        (None, None) => protocol.put("check.inter", quoted("1y"), "no health checks"),
    };
}
