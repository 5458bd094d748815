//! The VRRP routers whose files are missing.

use crate::configuration::draft::Draft;
use crate::configuration::item::Item;
use crate::configuration::machines::is_self;
use crate::configuration::site::File;
use crate::grouping::push_new;
use std::collections::{BTreeMap, BTreeSet};

/// The machines of a daemon that runs beside the keepalived of `host`: those that are `known`, and the
/// other routers if only this one has a file.
pub fn with_absent_peers(draft: &mut Draft<'_>, host: usize, known: Vec<usize>) -> Vec<usize> {
    if !draft.self_balanced.is_empty() {
        return draft.self_balanced.clone();
    }
    let section = draft.host(host).setting("keepalived", &["vrrp_instance"]);
    let Some(section) = section.filter(|_| draft.site.with("keepalived").count() == 1) else {
        return known;
    };
    let ids = section.items.iter().filter_map(|item| item.only.as_deref());
    let ids = BTreeSet::from_iter(ids);
    if ids.len() > 1 && draft.machines.is_placeholder(draft.machines.of_host(host)) {
        return ids.iter().map(|id| draft.machines.meet(id, host)).collect();
    }
    routers(draft, &[section], known)
}

/// All routers of an address, given the machines that have these `vrrp_instance` sections.
pub fn routers(draft: &mut Draft<'_>, sections: &[&Item], mut machines: Vec<usize>) -> Vec<usize> {
    let lists = sections
        .iter()
        .flat_map(|section| section.all("unicast_peer"));
    let peers = lists
        .flat_map(|list| &list.items)
        .filter_map(|peer| peer.words().next());
    let peers = Vec::from_iter(peers.filter(|peer| !is_self(peer)));
    if machines.len() > 1 {
        draft.machines.pair(&peers, &machines, false);
    }
    // Routers that all have files list no more than each other, if under other addresses.
    let is_complete = machines.len() > 1 && peers.len() <= machines.len() * (machines.len() - 1);
    let may_list_itself = matches!(machines[..], [only] if draft.machines.is_placeholder(only))
        && peers.len() > 1
        && sections
            .iter()
            .all(|one| one.get("unicast_src_ip").is_none());
    for peer in peers.into_iter().filter(|_| !is_complete) {
        let machine = draft.machines.meet(peer, 0);
        push_new(&mut machines, machine);
    }
    if let Some(stated) = stated(draft, &machines) {
        return stated;
    }
    if may_list_itself {
        draft.assume_that("keepalived-not-among-peers");
    }
    match machines[..] {
        _ if !draft.self_balanced.is_empty() => draft.self_balanced.clone(),
        [only] => guess(draft, only),
        _ => machines,
    }
}

/// The routers that the user states. A count is filled with the same machines each time.
fn stated(draft: &mut Draft<'_>, known: &[usize]) -> Option<Vec<usize>> {
    let earlier = draft
        .processes
        .iter()
        .filter(|one| ["keepalived", "haproxy"].contains(&one.name.as_str()));
    let earlier = BTreeSet::from_iter(earlier.flat_map(|one| &one.machines));
    let others = earlier.into_iter().filter(|one| !known.contains(one));
    let found = Vec::from_iter(known.iter().chain(others).copied());
    draft.stated_members("keepalived", &found)
}

/// The routers of an address that only one machine is known to hold.
fn guess(draft: &mut Draft<'_>, only: usize) -> Vec<usize> {
    let is_container = |file: &File| file.format.name == "keepalived" && file.root.is_in_container;
    if draft.site.with("keepalived").count() > 1
        || draft.inside.iter().any(|(inner, _)| *inner == only)
        || draft.site.files().any(is_container)
    {
        let name = draft.machines.get(only).name.clone();
        draft.assume_about("keepalived-alone", name);
        return vec![only];
    }
    let is_around = |machines: &[usize]| machines.len() > 1 && machines.contains(&only);
    let cluster = draft
        .backends
        .iter()
        .rfind(|one| one.port > 0 && is_around(&one.machines));
    let proxy = draft.proxies.iter().find(|one| is_around(&one.machines));
    let group = cluster
        .map(|one| (one.name.clone(), one.machines.clone()))
        .or(proxy.map(|one| (one.balancer.clone(), one.machines.clone())));
    let machines = match group.filter(|_| draft.stand_in.is_none()) {
        Some((name, machines)) => {
            draft.assume_about("keepalived-on-members", name);
            machines
        }
        None => {
            draft.assume_that("keepalived-peer");
            vec![
                only,
                *draft
                    .stand_in
                    .get_or_insert_with(|| draft.machines.invent("backup")),
            ]
        }
    };
    for machine in machines.iter().filter(|one| **one != only) {
        draft.mark_guessed(&[*machine], "keepalived");
    }
    machines
}

/// Each of two routers has the address that the other names as its peer.
pub fn exchange_addresses(draft: &mut Draft<'_>) {
    let mut by_id: BTreeMap<Option<&str>, Vec<(usize, &str)>> = BTreeMap::new();
    for (place, host) in draft.site.with("keepalived") {
        for section in host.items("keepalived") {
            if let Some([peer]) = section.get("unicast_peer").map(|list| &list.items[..]) {
                let routers = by_id.entry(section.text("virtual_router_id")).or_default();
                routers.push((draft.machines.of_host(place), &peer.value));
            }
        }
    }
    for routers in by_id.into_values() {
        if let [first, second] = routers[..]
            && first.1 != second.1
        {
            draft.machines.assign(first.0, second.1);
            draft.machines.assign(second.0, first.1);
        }
    }
}
