//! Corosync: who belongs to the cluster, and who has quorum.

use super::descriptor::{Aliases, Program, Role, System};
use super::{ensemble, heartbeat};
use crate::configuration::amount;
use crate::configuration::draft::{Draft, Part, Protocol, quoted};
use crate::configuration::item::Item;
use crate::configuration::limits::Limited;
use crate::configuration::machines::{alias, bare, is_self};
use crate::configuration::site::Host;
use crate::sort::Sort;
use std::collections::{BTreeMap, BTreeSet};

pub const SYSTEM: System = System {
    // Its tables are written with those of Pacemaker.
    shares_disks: true,
    aliases: Aliases {
        rank: 10,
        find: aliases,
    },
    programs: &[Program {
        units: &["corosync"],
        role: Role::ClusterManager,
        ..Program::named("corosync")
    }],
    ..System::named("corosync")
};

/// The limit on the nodes that a number of votes adds.
const MOST_NODES: usize = 32;

/// What the nodes of a cluster are called in corosync.conf: their names, else their addresses.
fn members(list: &Item) -> Vec<&str> {
    let name = |node| Item::text(node, "name").or_else(|| Item::text(node, "ring0_addr"));
    list.all("node").filter_map(name).collect()
}

/// The machines of the cluster: from corosync.conf, else those that Pacemaker names, else the hosts
/// with such files.
pub fn machines(draft: &mut Draft<'_>, named: &[&str]) -> Vec<usize> {
    let site = draft.site;
    let with = |format| {
        site.with(format)
            .map(|(place, _)| place)
            .collect::<Vec<usize>>()
    };
    let hosts = [with("corosync"), with("pacemaker")]
        .into_iter()
        .find(|hosts| !hosts.is_empty())
        .unwrap_or_default();
    // Notes may set up several clusters.
    let ambiguous = site
        .files()
        .filter(|file| file.root.all("nodelist").count() > 1);
    let ambiguous = BTreeSet::from_iter(ambiguous.map(|file| file.path()));
    let list = said(draft)
        .filter(|item| item.is("nodelist"))
        .max_by_key(|list| {
            (
                !ambiguous.contains(list.place.source.path.as_str()),
                list.items.len(),
            )
        });
    let names = list.map(members).filter(|names| !names.is_empty());
    let names = names.unwrap_or_else(|| named.to_vec());
    let is_listed = !names.is_empty() && names.iter().all(|name| !name.contains(['$', '`']));
    for node in list.iter().flat_map(|list| list.all("node")) {
        node.used("protocol.corosync.on");
    }
    let names = if names.is_empty() {
        mentioned(draft)
    } else {
        names
    };
    let known: Vec<&str> = names
        .into_iter()
        .filter(|name| !name.contains(['$', '`']))
        .collect();
    let mut folders = site
        .hosts
        .iter()
        .enumerate()
        .filter(|(_, host)| !host.name.is_empty());
    if let (Some((only, host)), None) = (folders.next(), folders.next())
        && hosts.contains(&only)
        && !draft
            .hints
            .is_some_and(|hints| hints.named_hosts.contains(&host.name))
    {
        draft.machines.prefer_listed_name(only, &known);
    }
    let mut found = draft.machines.meet_all(&known, &hosts);
    if found.is_empty() {
        found = hosts
            .iter()
            .map(|host| draft.machines.of_host(*host))
            .collect();
    }
    found.order();
    found.dedup();
    if let Some(stated) = draft.stated_members("corosync", &found) {
        return stated;
    }
    match is_listed {
        true => note_other_clusters(draft, &found),
        false => complete(draft, &mut found),
    }
    found
}

/// Adds the nodes that `expected_votes` counts, where no file lists them.
fn complete(draft: &mut Draft<'_>, found: &mut Vec<usize>) {
    let votes = |item: &Item| match item.name.as_str() {
        "expected-quorum-votes" => item.number(),
        _ if item.get("two_node").is_some_and(Item::is_on) => Some(2.0),
        _ => item.get("expected_votes")?.number(),
    };
    let expected = said(draft).find_map(votes).map(|votes| {
        (0..votes as usize)
            .at_most(MOST_NODES, "Corosync nodes without a list")
            .count()
    });
    let count = expected.unwrap_or(2).max(found.len());
    match expected {
        None if found.len() == 1 => draft.assume_that("corosync-peer"),
        Some(expected) if expected == found.len() => {}
        _ => draft.assume_about("corosync-members", count),
    }
    while found.len() < count {
        let node = draft.machines.invent(&format!("node{}", found.len() + 1));
        draft.mark_guessed(&[node], "corosync");
        found.push(node);
    }
}

/// Records a guess if files of one kind list different nodes.
fn note_other_clusters(draft: &mut Draft<'_>, found: &[usize]) {
    let differ = |format: &str| {
        let files = draft.site.files().filter(|file| file.format.name == format);
        let lists = files.flat_map(|file| {
            let nodes = Vec::from_iter(file.root.all("node").map(|node| node.name.as_str()));
            file.root.all("nodelist").map(members).chain([nodes])
        });
        let lists = lists.map(|names| BTreeSet::from_iter(names.into_iter().map(bare)));
        BTreeSet::from_iter(lists.filter(|list| !list.is_empty())).len() > 1
    };
    if differ("corosync") || differ("pacemaker") {
        draft.assume_about_nodes("corosync-several", found);
    }
}

/// What corosync.conf says, or the command that writes it.
fn said<'a>(draft: &Draft<'a>) -> impl Iterator<Item = &'a Item> + use<'a> {
    let hosts = draft.site.hosts.iter();
    hosts.flat_map(|host| host.items("corosync").chain(host.items("pacemaker")))
}

/// Nodes that resources are bound to, where nobody lists them: of DRBD, and of constraints.
fn mentioned<'a>(draft: &Draft<'a>) -> Vec<&'a str> {
    let hosts = || draft.site.hosts.iter();
    let disks = hosts().flat_map(|host| host.items("drbd"));
    let mut found: Vec<&str> = disks
        .flat_map(|item| item.all("on"))
        .map(|on| on.name.as_str())
        .collect();
    if found.is_empty() {
        // Corosync 1 lists unicast members in each ring.
        let ring = said(draft).find_map(|item| item.all("interface").next());
        let members = ring.into_iter().flat_map(|ring| ring.all("member"));
        found = members.filter_map(|one| one.text("memberaddr")).collect();
    }
    if found.is_empty() {
        let places = hosts()
            .flat_map(|host| host.items("pacemaker"))
            .filter(|item| item.key == "location");
        found = places
            .flat_map(|item| item.all("node"))
            .map(|node| node.value.as_str())
            .collect();
    }
    found.order();
    found.dedup();
    found
}

/// Writes the instance that Pacemaker asks, and returns its name.
/// `pairs_use_two_node` is true for pcs, and false for Proxmox.
pub fn write(draft: &mut Draft<'_>, machines: &[usize], pairs_use_two_node: bool) -> String {
    let name = draft.name("corosync");
    draft.process("corosync", machines);
    let all: Vec<&Item> = said(draft).collect();
    let section = |key: &str| {
        all.iter()
            .copied()
            .find(|item| item.is(key) && !item.items.is_empty())
    };
    let mut protocol = draft.protocol(&name, "corosync", machines);
    let second = section("nodelist")
        .and_then(|list| list.all("node").find_map(|node| node.get("ring1_addr")));
    let rings = section("totem").map(|totem| totem.all("interface").count());
    if rings.is_some_and(|rings| rings > 1) || second.is_some() {
        let item = second.or_else(|| section("totem")?.all("interface").last());
        let all = draft.set(machines);
        item.into_iter().for_each(|item| {
            protocol.from("second_link", quoted(&all), item);
        });
    }
    if let Some(totem) = section("totem") {
        for key in ["token", "token_coefficient", "consensus", "hold"] {
            protocol.time(key, totem.get(key));
        }
        protocol.number(
            "token_retransmits_before_loss_const",
            totem.get("token_retransmits_before_loss_const"),
        );
        let of_link = |key: &str| totem.all("interface").find_map(|link| link.get(key));
        protocol
            .time("knet.ping_interval", of_link("knet_ping_interval"))
            .time("knet.ping_timeout", of_link("knet_ping_timeout"))
            .number("knet.pong_count", of_link("knet_pong_count"));
    } else if let Some((item, seconds)) =
        heartbeat::setting(draft, "deadtime").and_then(|item| Some((item, item.seconds()?)))
    {
        // Pacemaker on Heartbeat. Corosync is sure after a token and its consensus, 1.2 times as long.
        let token = (seconds * 1000.0 / 2.2).round() / 1000.0;
        protocol.from("token", quoted(&amount::written(token)), item);
    }
    if let Some(list) = section("nodelist") {
        write_votes(draft, &mut protocol, list, machines);
    }
    let quorum = section("quorum");
    let two_node = quorum.and_then(|quorum| quorum.get("two_node"));
    // With more nodes Corosync passes over it, which `audit` tells.
    protocol.flag("quorum.two_node", two_node.filter(|_| machines.len() == 2));
    let is_decided = |quorum: &Item| {
        ["provider", "two_node", "device"]
            .iter()
            .any(|key| quorum.get(key).is_some())
            || quorum.get("auto_tie_breaker").is_some_and(Item::is_on)
    };
    if !quorum.is_some_and(is_decided) && machines.len() == 2 {
        // Corosync 1 left quorum to Pacemaker, and pcs sets two_node for two nodes.
        protocol.put(
            "quorum.two_node",
            "true",
            "assumed: two nodes without a `quorum` section",
        );
    } else if pairs_use_two_node && machines.len() > 2 {
        protocol.table.put(
            "quorum.two_node",
            "false",
            "becomes true if the cluster is resized to two nodes",
        );
    }
    if let Some(quorum) = quorum {
        if let Some(item) = quorum.get("wait_for_all") {
            protocol.from(
                "quorum.wait_for_all",
                quoted(if item.is_on() { "on" } else { "off" }),
                item,
            );
        }
        protocol.flag("quorum.last_man_standing", quorum.get("last_man_standing"));
        protocol.flag("quorum.auto_tie_breaker", quorum.get("auto_tie_breaker"));
        if let Some(device) = quorum.get("device") {
            write_device(draft, &mut protocol, device, machines);
        }
    }
    draft.add(Part::Protocols, protocol.table);
    name
}

fn write_votes(draft: &mut Draft<'_>, protocol: &mut Protocol, list: &Item, machines: &[usize]) {
    let stated = BTreeMap::from_iter(list.all("node").filter_map(|node| {
        let name = node.text("name").or_else(|| node.text("ring0_addr"))?;
        let (machine, item) = (draft.machines.find(name)?, node.get("quorum_votes")?);
        let votes = item.value.parse::<u16>().ok().filter(|votes| *votes != 1)?;
        item.used("protocol.corosync.quorum.votes");
        Some((machine, f64::from(votes)))
    }));
    let votes = Vec::from_iter(machines.iter().map(|one| (*one, stated.get(one).copied())));
    ensemble::by_node(draft, protocol, "quorum.votes", 1.0, &votes);
}

fn write_device(draft: &mut Draft<'_>, protocol: &mut Protocol, device: &Item, machines: &[usize]) {
    let net = device.get("net");
    let algorithm = net.and_then(|net| net.get("algorithm"));
    match algorithm {
        Some(item) => protocol.from("qdevice.algorithm", quoted(&item.value), item),
        None => {
            // ffsplit cannot be had with an odd number of nodes.
            let suits = if machines.len().is_multiple_of(2) {
                "ffsplit"
            } else {
                "lms"
            };
            protocol.put(
                "qdevice.algorithm",
                quoted(suits),
                "the usual algorithm for this number of nodes",
            )
        }
    };
    let keeps = "keep_active_partition_tie_breaker";
    protocol.flag(
        &format!("qdevice.{keeps}"),
        net.and_then(|net| net.get(keeps)),
    );
    protocol.number("qdevice.votes", device.get("votes"));
    protocol.time("qdevice.timeout", device.get("timeout"));
    protocol.time("qdevice.sync_timeout", device.get("sync_timeout"));
    if let Some(host) = net
        .and_then(|net| net.get("host"))
        .filter(|host| !is_self(&host.value))
    {
        let machine = draft.machines.meet(&host.value, 0);
        if !machines.contains(&machine) {
            draft.role(machine, "qnetd", "quorum device");
        }
        let names = draft.nodes(&[machine]);
        protocol.from("qdevice.host", quoted(&names[0]), host);
    }
}

fn aliases(host: &Host) -> Vec<BTreeSet<String>> {
    let lists = host.items("corosync").filter(|item| item.is("nodelist"));
    let nodes = host.items("pacemaker").filter(|item| item.key == "node");
    let by_id = BTreeMap::from_iter(nodes.map(|node| (node.value.as_str(), node.name.as_str())));
    let of_node = |node: &Item| {
        // Pacemaker has the name of a node that is only an address here.
        let id = node.text("nodeid").filter(|_| node.get("name").is_none());
        let name = id.and_then(|id| by_id.get(id).copied());
        let names = node
            .items
            .iter()
            .filter(|item| item.key == "name" || item.key.ends_with("_addr"));
        alias(names.map(|item| item.value.as_str()).chain(name))
    };
    lists
        .flat_map(|list| list.all("node"))
        .filter_map(of_node)
        .collect()
}
