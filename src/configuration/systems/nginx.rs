//! nginx as a load balancer, for HTTP and for streams.

use super::descriptor::{Program, Role, System};
use super::haproxy::others::{Balancer, Server, Upstream};
use crate::configuration::amount::{self, Unit};
use crate::configuration::draft::{Protocol, quoted};
use crate::configuration::intake::{Intake, is_in_etc};
use crate::configuration::item::Item;
use crate::configuration::machines::{is_self, port_of, whole};
use crate::configuration::site::{File, Host};
use std::collections::{BTreeMap, BTreeSet};

pub const SYSTEM: System = System {
    site_wide: remove_unused,
    write: |draft| BALANCER.write(draft),
    programs: &[Program {
        units: &["nginx"],
        start: "200ms",
        role: Role::WebServer,
        ..Program::named("nginx")
    }],
    ..System::named("nginx")
};

const BALANCER: Balancer = Balancer {
    daemon: "nginx",
    upstreams,
    write_checks,
};

/// The `listen` lines that are read of one `server` block.
const MAX_BINDS: usize = 8;

/// Drops disabled sites, files without a choice of servers, and loose ones that HAProxy has replaced.
fn remove_unused(intake: &mut Intake<'_>) -> Vec<File> {
    let tree = intake.tree;
    let is_replaced = |file: &File| {
        let parts = file.path().split_once("sites-available/");
        parts.is_some_and(|(root, _)| {
            tree.starting_with(&format!("{root}sites-enabled/"))
                .next()
                .is_some()
        })
    };
    let has = |format: &str| intake.files.iter().any(|file| file.format.name == format);
    let is_entry = has("keepalived") && !has("haproxy");
    let pools = intake
        .files
        .iter()
        .filter(|file| file.format.name == "haproxy");
    let lines = pools.flat_map(|file| file.root.descendants("server"));
    let balanced = BTreeSet::from_iter(lines.map(|line| line.value.clone()));
    let is_plain = !has("compose");
    let balances = |file: &File| {
        let sections = file.root.descendants("upstream");
        let may_be_leftover = is_plain && !is_in_etc(file.root.place.source.installed_path());
        sections.into_iter().map(servers).any(|all| {
            all.len() > usize::from(!is_entry)
                && !(may_be_leftover && all.iter().all(|one| balanced.contains(&one.address)))
        })
    };
    intake
        .files
        .retain(|file| file.format.name != "nginx" || balances(file) && !is_replaced(file));
    Vec::new()
}

/// The servers of an upstream; none if all are local.
fn servers(section: &Item) -> Vec<Server<'_>> {
    let all = Vec::from_iter(section.all("server").filter_map(|line| {
        let has = |flag: &str| line.words().skip(1).any(|word| word == flag);
        let address = line.words().next()?;
        (!has("down") && !address.starts_with("unix:")).then(|| Server {
            line,
            address: address.to_owned(),
            is_backup: has("backup"),
        })
    }));
    match all.iter().all(|one| is_self(&one.address)) {
        true => Vec::new(),
        false => all,
    }
}

/// Where clients connect, by the target of each `proxy_pass` and its like.
fn routes(host: &Host) -> BTreeMap<String, Vec<String>> {
    let mut found: BTreeMap<String, Vec<String>> = BTreeMap::new();
    for block in host
        .of("nginx")
        .flat_map(|file| file.root.descendants("server"))
    {
        let listens = block.all("listen").filter_map(|line| line.words().next());
        let binds = Vec::from_iter(
            listens
                .take(MAX_BINDS)
                .map(|word| match word.parse::<u16>() {
                    Ok(port) => format!("*:{port}"),
                    Err(_) => word.to_owned(),
                }),
        );
        block.walk(&mut |_, item| {
            if item.key.ends_with("_pass") {
                let target = item.value.split('$').next().unwrap_or_default();
                found
                    .entry(whole(target))
                    .or_default()
                    .extend_from_slice(&binds);
            }
        });
    }
    found
}

fn upstreams(host: &Host) -> Vec<Upstream<'_>> {
    let routes = routes(host);
    let sections = host
        .of("nginx")
        .flat_map(|file| file.root.descendants("upstream"));
    let mut all = Vec::from_iter(sections.map(|section| {
        Upstream {
            name: &section.name,
            section,
            servers: servers(section),
            binds: routes
                .get(&whole(&section.name))
                .cloned()
                .unwrap_or_default(),
        }
    }));
    let mut seen = BTreeSet::new();
    all.retain(|one| !one.servers.is_empty() && !is_outside(one) && seen.insert(one.name));
    all
}

/// Whether it is one HTTPS site with a domain name, and so no machine of the cluster.
fn is_outside(upstream: &Upstream<'_>) -> bool {
    matches!(&upstream.servers[..], [only] if port_of(&only.address) == Some(443)
        && only.address.contains('.')
        && only.address.contains(char::is_alphabetic))
}

/// nginx judges servers by the requests of clients, for which frequent checks stand in.
fn write_checks(protocol: &mut Protocol, upstream: &Upstream<'_>) {
    let line = upstream.servers[0].line;
    let failures = line
        .connection("max_fails")
        .and_then(|text| text.parse::<u8>().ok());
    let pause = line
        .connection("fail_timeout")
        .and_then(|text| amount::seconds(text, Unit::Seconds));
    let pause = amount::written(pause.unwrap_or(10.0).max(1.0));
    protocol
        .put("check.layer", quoted("tcp"), "")
        .put(
            "check.inter",
            quoted("1s"),
            "assumed: a request every second",
        )
        .from("check.fall", failures.unwrap_or(1).max(1).to_string(), line)
        .from("check.downinter", quoted(&pause), line)
        .put("check.rise", "1", "");
}
