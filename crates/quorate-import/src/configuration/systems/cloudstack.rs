//! Management servers of CloudStack, and the databases that they name.

use super::descriptor::{Program, System};
use crate::configuration::draft::Draft;
use crate::configuration::item::Item;
use crate::configuration::site::Host;

pub const SYSTEM: System = System {
    write,
    own_names,
    programs: &[Program {
        units: &["cloudstack-management", "mold-management"],
        restart: "on-failure",
        start: "60s",
        ..Program::named("management")
    }],
    ..System::named("cloudstack")
};

/// Writes the management, if there is one.
fn write(draft: &mut Draft<'_>) {
    let site = draft.site;
    let hosts: Vec<usize> = site.with("cloudstack").map(|(place, _)| place).collect();
    let Some(&first) = hosts.first() else {
        return;
    };
    let machines: Vec<usize> = hosts
        .iter()
        .map(|host| draft.machines.of_host(*host))
        .collect();
    draft.process("management", &machines);
    let setting = |key: &str| {
        site.hosts[first]
            .items("cloudstack")
            .filter(|item| item.is(key))
            .last()
    };
    let has_copies = setting("db.ha.enabled").is_some_and(Item::is_on);
    let copies = setting("db.cloud.replicas")
        .or_else(|| setting("db.cloud.slaves"))
        .filter(|_| has_copies);
    let named = setting("db.cloud.host").into_iter().chain(copies);
    let named: Vec<&str> = named
        .flat_map(|item| item.used("process.mariadb.on").value.split(','))
        .collect();
    // An address that moves leads to a cluster that is known already.
    let moves = |who: &&&str| super::keepalived::is_virtual(site, who);
    let behind = named.iter().find(moves).and_then(|_| {
        let mut known = draft.backends.iter();
        known.find(|backend| backend.port == 3306).cloned()
    });
    if let Some(backend) = behind {
        draft.service(
            "management",
            format!(
                "any(proc.management & net.clients) and any({})",
                backend.writes
            ),
        );
        return;
    }
    let mut databases: Vec<usize> = named
        .iter()
        .map(|who| draft.machines.meet(who, first))
        .collect();
    databases.dedup();
    let set = draft.set(&databases);
    let database = match databases.is_empty() {
        true => String::new(),
        false => {
            draft.process("mariadb", &databases);
            format!(" and any(proc.mariadb & {set})")
        }
    };
    draft.service(
        "management",
        format!("any(proc.management & net.clients){database}"),
    );
}

fn own_names(host: &Host) -> Vec<&str> {
    host.items("cloudstack")
        .filter(|item| item.key == "cluster.node.IP")
        .map(|item| item.value.as_str())
        .collect()
}
