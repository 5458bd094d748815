//! nginx as a load balancer, for HTTP and for streams.

use super::descriptor::{Program, Role, System};
use super::haproxy::others::{Balancer, Server, Upstream};
use crate::configuration::amount::{self, Unit};
use crate::configuration::draft::{Protocol, quoted};
use crate::configuration::intake::{Intake, is_in_etc, label};
use crate::configuration::item::Item;
use crate::configuration::limits::Limited;
use crate::configuration::machines::{is_address, is_self, port_of, whole};
use crate::configuration::site::{File, Host};
use crate::configuration::syntax::shape::is_among;
use crate::configuration::syntax::tokens::is_host;
use std::collections::{BTreeMap, BTreeSet};

pub const SYSTEM: System = System {
    site_wide: select_files,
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
/// The routes that are read of one host.
const MAX_ROUTES: usize = 1024;

/// The directives that pass requests on.
const PASSES: &str = "proxy_pass fastcgi_pass uwsgi_pass scgi_pass grpc_pass";

/// One of [`PASSES`].
struct Route<'a> {
    line: &'a Item,
    /// The blocks around it, the innermost first.
    scopes: Vec<&'a Item>,
}

impl<'a> Route<'a> {
    /// The name of an upstream, or `HOST[:PORT]`; empty for a variable.
    fn target(&self) -> &'a str {
        let url = self.line.value.trim_matches(['"', '\'']);
        let rest = url.split_once("://").map_or(url, |(_, rest)| rest);
        rest.split(['/', '$']).next().unwrap_or_default()
    }

    fn is_remote(&self) -> bool {
        self.target().is_empty() || !is_self(self.target()) && !self.target().starts_with("unix:")
    }

    /// Whether it names a machine. A name without a port may be an upstream or somebody else's site.
    fn is_direct(&self) -> bool {
        let target = self.target();
        self.is_remote()
            && is_host(target)
            && (is_address(target) || port_of(target).is_some_and(|port| port != 443))
    }

    fn binds(&self) -> impl Iterator<Item = String> {
        // The blocks around a server can be very long, and a file may be included into one.
        let server = self.scopes.iter().find(|block| block.is("server"));
        let scopes = server.map_or(&self.scopes[..], std::slice::from_ref);
        let lines = scopes.iter().flat_map(|block| block.all("listen"));
        let words = lines
            .filter_map(|line| line.words().next())
            .at_most(MAX_BINDS, "`listen` lines of an nginx server");
        words.map(|word| match word.parse::<u16>() {
            Ok(port) => format!("*:{port}"),
            Err(_) => word.to_owned(),
        })
    }
}

/// The routes in a block.
fn routes(block: &Item) -> Vec<Route<'_>> {
    let mut found =
        Vec::from_iter(
            block
                .items
                .iter()
                .flat_map(|line| match is_among(&line.key, PASSES) {
                    true => vec![Route {
                        line,
                        scopes: Vec::new(),
                    }],
                    false => routes(line),
                }),
        );
    for route in &mut found {
        route.scopes.push(block);
    }
    found
}

fn upstream_names(file: &File) -> impl Iterator<Item = String> {
    let sections = file.root.descendants("upstream").into_iter();
    sections.map(|section| whole(&section.name))
}

/// Drops the files that are not modelled, and reports the routes that the scenario lacks.
fn select_files(intake: &mut Intake<'_>) -> Vec<File> {
    remove_disabled(intake);
    let files = intake.of("nginx");
    let defined = BTreeSet::from_iter(files.clone().flat_map(upstream_names));
    let kept = modelled_paths(intake);
    let incomplete = files.filter(|file| {
        routes(&file.root).iter().any(|route| {
            let is_modelled = route.is_direct() && kept.contains(file.path());
            route.is_remote() && !is_modelled && !defined.contains(&whole(route.target()))
        })
    });
    let incomplete = incomplete.map(|file| label(file.path())).collect();
    intake.assume_about_all("proxy-route-left-out", incomplete);
    intake
        .files
        .retain(|file| file.format.name != "nginx" || kept.contains(file.path()));
    Vec::new()
}

fn remove_disabled(intake: &mut Intake<'_>) {
    let tree = intake.tree;
    let is_replaced = |file: &File| {
        let parts = file.path().split_once("sites-available/");
        parts.is_some_and(|(root, _)| {
            tree.starting_with(&format!("{root}sites-enabled/"))
                .next()
                .is_some()
        })
    };
    intake
        .files
        .retain(|file| file.format.name != "nginx" || !is_replaced(file));
}

/// The files with a choice of servers, unless HAProxy has replaced them, and those behind a virtual IP.
fn modelled_paths(intake: &Intake<'_>) -> BTreeSet<String> {
    let of = |format: &'static str| {
        intake
            .files
            .iter()
            .filter(move |file| file.format.name == format)
    };
    let host = |file: &File| file.root.place.source.host.clone();
    let is_installed = |file: &File| is_in_etc(file.root.place.source.installed_path());
    let routers = BTreeSet::from_iter(of("keepalived").map(host));
    let is_entry = !routers.is_empty() && of("haproxy").next().is_none();
    let lines = of("haproxy").flat_map(|file| file.root.descendants("server"));
    let balanced = BTreeSet::from_iter(lines.map(|line| &line.value));
    let is_plain = of("compose").next().is_none();
    let balances = |file: &&File| {
        let may_be_leftover = is_plain && !is_installed(file);
        file.root
            .descendants("upstream")
            .into_iter()
            .any(|section| {
                let all = servers(section);
                let is_leftover =
                    may_be_leftover && all.iter().all(|one| balanced.contains(&one.address));
                !all.is_empty() && !is_leftover && (is_entry || section.all("server").count() > 1)
            })
    };
    let balancers = BTreeSet::from_iter(of("nginx").filter(balances).map(host));
    let kept = of("nginx").filter(|file| {
        balances(file)
            || is_installed(file) && balancers.contains(&host(file))
            || (is_entry || is_installed(file))
                && routers.contains(&host(file))
                && routes(&file.root).iter().any(Route::is_direct)
    });
    kept.map(|file| file.path().to_owned()).collect()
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

/// The upstreams of a host, and one more for each server that a route names directly.
fn upstreams(host: &Host) -> Vec<Upstream<'_>> {
    let mut by_target: BTreeMap<String, Vec<Route<'_>>> = BTreeMap::new();
    for route in host
        .of("nginx")
        .flat_map(|file| routes(&file.root))
        .at_most(MAX_ROUTES, "nginx routes")
    {
        by_target
            .entry(route.target().to_lowercase())
            .or_default()
            .push(route);
    }
    let direct = BTreeSet::from_iter(by_target.keys().map(|target| whole(target)));
    let (mut all, mut seen) = (Vec::new(), BTreeSet::new());
    for section in host
        .of("nginx")
        .flat_map(|file| file.root.descendants("upstream"))
    {
        let routes = by_target
            .remove(&section.name.to_lowercase())
            .unwrap_or_default();
        let servers = servers(section);
        // A variable, whose target is empty, may name any upstream.
        let is_bypassed = routes.is_empty()
            && !direct.contains("")
            && servers
                .iter()
                .any(|one| direct.contains(&whole(&one.address)));
        if seen.insert(whole(&section.name)) && !is_bypassed {
            all.push(upstream(&section.name, section, servers, &routes));
        }
    }
    for (address, routes) in by_target {
        let line = routes[0].line;
        if routes[0].is_direct() && !seen.contains(&whole(&address)) {
            let server = Server {
                line,
                address,
                is_backup: false,
            };
            all.push(upstream("direct", line, vec![server], &routes));
        }
    }
    all.retain(|one| !one.servers.is_empty() && !is_outside(one));
    all
}

fn upstream<'a>(
    name: &'a str,
    section: &'a Item,
    servers: Vec<Server<'a>>,
    routes: &[Route<'a>],
) -> Upstream<'a> {
    Upstream {
        name,
        section,
        servers,
        binds: routes.iter().flat_map(Route::binds).collect(),
        scopes: routes
            .first()
            .map(|one| one.scopes.clone())
            .unwrap_or_default(),
    }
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
    // These servers are never suspended, so they serve as soon as they return.
    let pause = match failures == Some(0) || upstream.section.all("server").count() < 2 {
        true => amount::written(1.0),
        false => amount::written(pause.unwrap_or(10.0).max(1.0)),
    };
    write_retries(protocol, &upstream.scopes);
    protocol
        .put(
            "check.inter",
            quoted("1s"),
            "assumed: a request every second",
        )
        .from("check.fall", failures.unwrap_or(1).max(1).to_string(), line)
        .from("check.downinter", quoted(&pause), line)
        .put("check.rise", "1", "");
}

/// A request goes to the next server after a refusal or a timeout. Only HTTP notices a server that hangs.
fn write_retries(protocol: &mut Protocol, scopes: &[&Item]) {
    let setting = |key: &str| scopes.iter().find_map(|block| block.get(key));
    let says = |key: &str, value: &str| setting(key).is_some_and(|item| item.value == value);
    let mut timeout = |parameter: &str, key: &str| {
        match setting(key).filter(|item| item.seconds() > Some(0.0)) {
            Some(item) => protocol.time(parameter, Some(item)),
            None => protocol.put(parameter, quoted("60s"), "assumed: nginx's default"),
        };
    };
    timeout("timeout.connect", "proxy_connect_timeout");
    if scopes.iter().any(|block| block.is("location")) {
        timeout("check.timeout", "proxy_read_timeout");
    } else {
        protocol.put("check.layer", quoted("tcp"), "");
    }
    match says("proxy_next_upstream", "off") || says("proxy_next_upstream_tries", "1") {
        true => protocol.put("retries", "0", "proxy_next_upstream"),
        false => protocol.put("redispatch", "true", "proxy_next_upstream"),
    };
}
