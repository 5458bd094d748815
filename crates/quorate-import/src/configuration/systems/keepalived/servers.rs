//! What keepalived balances (LVS): `virtual_server` with its `real_server`s. The model of HAProxy
//! stands in for it: no retries, and the times of keepalived's checkers.

use crate::configuration::draft::{Draft, Part, Proxy, quoted};
use crate::configuration::item::Item;
use crate::configuration::machines::dedup;
use crate::configuration::site::ClusterConfig;
use crate::configuration::systems::pools::{self, behind};
use std::collections::BTreeSet;

/// Instances of the model at most.
const MOST: usize = 8;

/// Writes the pools, each once for all hosts that have it.
pub fn write(draft: &mut Draft<'_>) {
    let site = draft.site;
    let hosts = site
        .with("keepalived")
        .filter(|(_, host)| host.setting("keepalived", &["virtual_server"]).is_some());
    let hosts: Vec<usize> = hosts.map(|(place, _)| place).collect();
    let Some(&first) = hosts.first() else {
        return;
    };
    let pools = draft
        .host(first)
        .items("keepalived")
        .filter(|item| item.key == "virtual_server");
    let pools: Vec<&Item> = pools
        .filter(|pool| real_servers(pool).next().is_some() && !is_sample(site, pool))
        .collect();
    if pools.is_empty() {
        return;
    }
    let mut machines: Vec<usize> = hosts
        .iter()
        .map(|host| draft.machines.of_host(*host))
        .collect();
    machines.dedup();
    let machines = super::with_absent_peers(draft, first, machines);
    draft.process("keepalived", &machines);
    let listed = |host: usize| {
        let servers = site.hosts[host].items("keepalived").flat_map(real_servers);
        BTreeSet::from_iter(servers.map(|server| &server.name))
    };
    let expected = listed(first);
    if hosts.iter().any(|host| listed(*host) != expected) {
        draft.assume_about("proxy-servers-differ", "LVS");
    }
    if pools.len() > MOST {
        draft.assume_about("keepalived-servers-left-out", MOST);
    }
    for pool in pools.into_iter().take(MOST) {
        write_pool(draft, pool, first, &machines);
    }
}

/// The servers that receive new connections.
fn real_servers(pool: &Item) -> impl Iterator<Item = &Item> {
    pool.all("real_server")
        .filter(|server| server.text("weight") != Some("0"))
}

/// Whether it is left over from the sample file, on an address that no router holds.
fn is_sample(site: &ClusterConfig, pool: &Item) -> bool {
    let samples = ["192.168.200.100 443", "10.10.10.2 1358", "10.10.10.3 1358"];
    samples.contains(&pool.name.as_str())
        && site
            .hosts
            .iter()
            .any(|host| host.setting("keepalived", &["vrrp_instance"]).is_some())
        && !pool
            .name
            .split(' ')
            .any(|word| super::is_virtual(site, word))
}

fn write_pool(draft: &mut Draft<'_>, pool: &Item, host: usize, machines: &[usize]) {
    let servers: Vec<&Item> = real_servers(pool).collect();
    let port = |text: &str| {
        text.split_whitespace()
            .nth(1)
            .and_then(|port| port.parse().ok())
    };
    let at = port(&servers[0].name).unwrap_or(0);
    let addresses = servers.iter().map(|server| {
        let mut words = server.used("protocol.lvs.servers").name.split_whitespace();
        words.next().unwrap_or_default()
    });
    let mut all = pools::servers(draft, &Vec::from_iter(addresses), at, host);
    dedup(&mut all);
    let label = format!("port_{}", port(&pool.name).unwrap_or(at));
    let work = behind(draft, &label, at, &all);
    let name = draft.balancer_name("lvs", machines);
    let set = draft.set(&all);
    let mut protocol = draft.protocol(&name, "haproxy", machines);
    protocol.table.remark(
        "keepalived balances these itself (LVS), modelled as a load balancer without retries.",
    );
    protocol.put("process", quoted("keepalived"), "");
    protocol
        .table
        .put("servers", quoted(&set), &pool.place.to_string());
    protocol.put("retries", "0", "");
    protocol.put("check.ok", quoted(&format!("proc.{}", work.process)), "");
    let checkers = [
        "TCP_CHECK",
        "HTTP_GET",
        "SSL_GET",
        "SMTP_CHECK",
        "MISC_CHECK",
        "DNS_CHECK",
        "PING_CHECK",
        "UDP_CHECK",
    ];
    match checkers.iter().find_map(|kind| servers[0].get(kind)) {
        None => {
            protocol.put("check.inter", quoted("1y"), "no checker: no health checks");
        }
        Some(checker) => {
            checker.used(format!("protocol.{name}.check"));
            if checker.key == "TCP_CHECK" {
                protocol.put("check.layer", quoted("tcp"), "TCP_CHECK");
            }
            match pool.get("delay_loop") {
                Some(item) => protocol.time("check.inter", Some(item)),
                None => protocol.put("check.inter", quoted("60s"), "keepalived's default"),
            };
            let old = checker
                .get("nb_get_retry")
                .filter(|_| checker.key != "TCP_CHECK");
            let retries = checker.get("retry").or(old);
            protocol.time("check.timeout", checker.get("connect_timeout"));
            let retries = retries.map_or(1.0, |item| {
                item.used(format!("protocol.{name}.check.fall"))
                    .number()
                    .unwrap_or(1.0)
            });
            protocol.put(
                "check.fall",
                format!("{}", retries.clamp(0.0, 99.0).round() + 1.0),
                "the first failure plus the retries",
            );
            match checker.get("delay_before_retry") {
                Some(item) => protocol.time("check.fastinter", Some(item)),
                None => protocol.put(
                    "check.fastinter",
                    quoted("1s"),
                    "the default of delay_before_retry",
                ),
            };
            protocol.put("check.rise", "1", "");
        }
    }
    draft.add(Part::Protocols, protocol.table);
    let quorum = pool
        .get("quorum")
        .and_then(|item| Some((item, item.number()?)));
    let needs = quorum
        .filter(|(_, number)| *number > 1.0)
        .map(|(item, number)| {
            item.used(format!("service.{label}"));
            format!("count({name}.pool) >= {}", number.round())
        });
    draft.proxies.push(Proxy {
        name: label,
        balancer: name.clone(),
        machines: machines.to_vec(),
        // A firewall mark or a group stands for any address.
        binds: pool
            .name
            .split_whitespace()
            .take(1)
            .filter(|word| !["fwmark", "group"].contains(word))
            .map(str::to_owned)
            .collect(),
        writes: format!("{name}.pool & {}", work.writes),
        reads: None,
        needs: needs
            .into_iter()
            .chain(work.needs)
            .reduce(|a, b| format!("{a} and {b}")),
    });
}
