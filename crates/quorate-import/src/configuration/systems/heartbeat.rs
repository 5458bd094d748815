//! Heartbeat: what haresources lists moves when its node has been silent for `deadtime`.

use super::descriptor::{Program, Role, System};
use super::processes;
use crate::configuration::amount;
use crate::configuration::draft::{Address, Draft, Part, quoted};
use crate::configuration::item::Item;

pub const SYSTEM: System = System {
    write,
    programs: &[Program {
        role: Role::ClusterManager,
        ..Program::named("heartbeat")
    }],
    ..System::named("heartbeat")
};

/// What Heartbeat takes where ha.cf says nothing, in seconds.
const KEEPALIVE: f64 = 1.0;
const DEADTIME: f64 = 30.0;

/// A setting of ha.cf; of several the last.
pub fn setting<'a>(draft: &Draft<'a>, key: &str) -> Option<&'a Item> {
    let hosts = draft.site.hosts.iter();
    let all = hosts.flat_map(|host| host.items("heartbeat"));
    all.filter(|item| item.is(key)).last()
}

/// Writes an instance for each line of haresources.
fn write(draft: &mut Draft<'_>) {
    let site = draft.site;
    let hosts: Vec<usize> = site.with("heartbeat").map(|(place, _)| place).collect();
    let Some(&first) = hosts.first() else {
        return;
    };
    let all = || site.hosts[first].items("heartbeat");
    let groups: Vec<&Item> = all()
        .filter(|item| item.is("haresources") && !item.items.is_empty())
        .collect();
    if groups.is_empty() {
        return;
    }
    let names = all().filter(|item| item.is("node"));
    let names: Vec<&str> = names
        .map(|item| item.used("protocol.heartbeat.on").value.as_str())
        .collect();
    let mut machines = draft.machines.meet_all(&names, &hosts);
    if machines.is_empty() {
        machines = hosts.iter().map(|at| draft.machines.of_host(*at)).collect();
    }
    if let Some(stated) = draft.stated_members("heartbeat", &machines) {
        machines = stated;
    } else if machines.len() == 1 {
        draft.assume_that("heartbeat-peer");
        machines.push(draft.machines.invent("node2"));
        draft.mark_guessed(&[machines[1]], "heartbeat");
    }
    draft.unknown.push("Heartbeat".to_owned());
    draft.process("heartbeat", &machines);
    for group in groups {
        write_group(draft, group, first, &machines);
    }
}

/// The addresses of a group: `IPaddr::10.0.0.9/24/eth0`, or without its kind.
fn addresses(group: &Item) -> Vec<String> {
    let address = |item: &Item| {
        let is_address = item.name.is_empty() || item.name.to_lowercase().starts_with("ipaddr");
        let address = item.value.split('/').next().unwrap_or_default();
        let is_one = address.parse::<std::net::IpAddr>().is_ok();
        (is_address && is_one).then(|| address.to_owned())
    };
    group.items.iter().filter_map(address).collect()
}

fn write_group(draft: &mut Draft<'_>, group: &Item, host: usize, machines: &[usize]) {
    let preferred = draft.machines.meet(&group.name, host);
    draft.role(preferred, "heartbeat", "preferred");
    for program in group
        .items
        .iter()
        .filter_map(|item| processes::named(&item.value))
    {
        draft.process(program, machines);
    }
    let name = draft.name("heartbeat");
    let signal = draft.name("floating");
    let mut protocol = draft.protocol(&name, "keepalived", machines);
    let remark = "Heartbeat is modelled as keepalived with Heartbeat's timeouts.";
    protocol.table.remark(remark);
    protocol.put("process", quoted("heartbeat"), "");
    protocol.put("address", quoted(&signal), &group.place.to_string());
    let priorities = draft.nodes(machines).into_iter().zip(machines);
    let priorities = priorities.map(|(node, machine)| {
        let priority = if *machine == preferred { 100 } else { 99 };
        format!("{node} = {priority}")
    });
    let priorities = format!("{{ {} }}", priorities.collect::<Vec<_>>().join(", "));
    let first = format!("{} comes first in haresources", group.name);
    protocol.put("priority", priorities, &first);
    protocol.put("state.first", quoted("BACKUP"), "");
    let stays = setting(draft, "auto_failback").filter(|item| !item.is_on());
    if let Some(item) = stays.filter(|item| item.value != "legacy") {
        protocol.from("nopreempt", "true", item);
    }
    let keepalive = setting(draft, "keepalive");
    let deadtime = setting(draft, "deadtime");
    let seconds = |item: Option<&Item>, otherwise| {
        let said = item.and_then(Item::seconds).filter(|said| *said > 0.0);
        said.unwrap_or(otherwise)
    };
    let pause = seconds(keepalive, KEEPALIVE);
    let pauses = (seconds(deadtime, DEADTIME) / pause).round();
    match keepalive {
        Some(item) => protocol.from("advert_int", quoted(&amount::written(pause)), item),
        None => protocol.put("advert_int", quoted("1s"), "Heartbeat's default"),
    };
    let pauses = format!("{}", pauses.clamp(1.0, 100.0));
    match deadtime {
        Some(item) => protocol.from("down_timer_adverts", pauses, item),
        None => protocol.put("down_timer_adverts", pauses, "Heartbeat's default"),
    };
    draft.add(Part::Protocols, protocol.table);
    draft.addresses.push(Address {
        signal,
        addresses: addresses(group),
        machines: machines.to_vec(),
    });
}
