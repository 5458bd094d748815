//! MySQL Router: follows the metadata of an InnoDB Cluster, or a fixed list of servers.

use super::descriptor::{Program, Role, System};
use super::mysql::options::facts;
use super::mysql::peers::MAX_PEERS;
use super::mysql::routers::Router;
use super::mysql::{names, routed};
use crate::configuration::container::Container;
use crate::configuration::draft::{Draft, Part, quoted};
use crate::configuration::formats::mysql::ROUTER;
use crate::configuration::item::Item;
use crate::configuration::limits::Limited;
use crate::configuration::site::File;

const NAME: &str = "mysqlrouter";

pub const SYSTEM: System = System {
    write,
    from_container,
    programs: &[Program {
        units: &[NAME],
        restart: "on-failure",
        start: "1s",
        role: Role::Balancer,
        ..Program::named(NAME)
    }],
    ..System::named(NAME)
};

/// Oracle's image bootstraps from `MYSQL_HOST` once the cluster has the stated number of members.
fn from_container(container: &Container) -> Vec<File> {
    let is_router = container.image.contains("mysql") && container.image_name().contains("router")
        || names::has_word(&container.name, "router mysqlrouter")
            && names::has_word(container.image_name(), "mysql innodb")
        || container.programs().any(|name| name == NAME);
    if !is_router || container.has_file(NAME) {
        return Vec::new();
    }
    let variables = [
        ("bootstrap_server_addresses", "MYSQL_HOST"),
        ("members", "MYSQL_INNODB_NUM_MEMBERS"),
        ("members", "MYSQL_INNODB_CLUSTER_MEMBERS"),
    ];
    let items = variables.iter().filter_map(|(key, name)| {
        container
            .variable(name)
            .map(|item| Item::at(key, &item.value, &item.place))
    });
    let cache = Item::at("metadata_cache", "", &container.place).with(items.collect());
    vec![container.file(&ROUTER, vec![cache])]
}

fn write(draft: &mut Draft<'_>) {
    let site = draft.site;
    let (first, host) = site.with(NAME).next().unzip();
    let sections = || host.into_iter().flat_map(|host| host.items(NAME));
    if host.is_none() && facts(site, "router").next().is_none() {
        return;
    }
    let fixed = routed::destinations(site);
    let databases = routed::behind(draft, &fixed, first.unwrap_or(0));
    let Some((work, servers)) = databases.into_iter().next() else {
        return draft.assume_about("mysql-proxy-left-out", NAME);
    };
    let ports = sections()
        .at_most(MAX_PEERS, "routes of MySQL Router")
        .filter_map(|route| route.text("bind_port")?.parse().ok());
    let router = Router {
        name: NAME,
        ports: ports.chain([6446, 6447]).collect(),
    };
    let machines = router.start(draft, &[]);
    routed::check_alike(draft, NAME, &["routing"], &["destinations"]);
    // Routes to the roles of one cluster differ only in their query.
    let mut targets = sections().filter_map(|route| route.text("destinations")?.split('?').next());
    if targets
        .next()
        .is_some_and(|first| targets.any(|other| other != first))
    {
        draft.assume_that("mysql-router-routes");
    }
    let name = draft.name("mysql_router");
    let mut protocol = draft.protocol(&name, "mysql_router", &machines);
    protocol.put("server_process", quoted(&work.process), "");
    protocol.put("servers", quoted(&draft.set(&servers)), "");
    match fixed.is_empty() {
        true => protocol.put("primary", quoted(routed::primary(&work)), ""),
        false => protocol
            .put(
                "primary",
                quoted(&format!("proc.{}", work.process)),
                "fixed destinations: any server that answers",
            )
            .put("monitors", "false", ""),
    };
    let ttl = host.and_then(|host| host.setting(NAME, &["metadata_cache", "ttl"]));
    protocol.time("retry", ttl.filter(|item| item.value != "0"));
    draft.add(Part::Protocols, protocol.table);
    draft.proxies.push(router.offer(name, &machines, work));
}
