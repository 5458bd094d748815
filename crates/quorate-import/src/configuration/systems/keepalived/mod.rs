//! Keepalived: an instance of the model for each address that moves, and one for each set of servers
//! that it balances.

mod image;
mod peers;
mod probes;
mod scripts;
mod served;
mod servers;

pub use peers::with_absent_peers;

use super::descriptor::{Program, Role, System};
use crate::configuration::draft::{Address, Draft, Part, Protocol, Proxy, quoted};
use crate::configuration::formats::compose;
use crate::configuration::item::Item;
use crate::configuration::machines::bare;
use crate::configuration::partners::together;
use crate::configuration::site::{ClusterConfig, File, Host};
use crate::sort::Sort;
use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;

pub const SYSTEM: System = System {
    prepare: peers::exchange_addresses,
    site_wide: |intake| {
        served::attach(intake);
        probes::attach(intake)
    },
    write,
    own_names,
    instance,
    from_container: image::from_container,
    programs: &[Program {
        units: &["keepalived"],
        start: "100ms",
        role: Role::ClusterManager,
        ..Program::named("keepalived")
    }],
    ..System::named("keepalived")
};

/// One `vrrp_instance` on one host.
struct Member<'a> {
    machine: usize,
    host: &'a Host,
    section: &'a Item,
    /// What the host is called in lines with `@name`.
    id: String,
}

impl<'a> Member<'a> {
    /// A setting that holds on this host.
    fn get(&self, key: &str) -> Option<&'a Item> {
        holds(self.section, key, &self.id)
    }

    fn priority(&self) -> i64 {
        let said = self.get("priority").and_then(Item::number);
        said.map_or(100, |number| number as i64).clamp(1, 254)
    }

    fn starts_as_master(&self) -> bool {
        self.get("state")
            .is_some_and(|item| item.value.eq_ignore_ascii_case("MASTER"))
    }

    /// What positive weights add to the priority while all checks pass.
    fn bonus(&self) -> i64 {
        let mut sum = 0;
        for (list, kind) in [
            ("track_script", "vrrp_script"),
            ("track_process", "vrrp_track_process"),
        ] {
            let weight = |tracked: &Item| {
                let check = self
                    .named(kind, tracked.words().next()?)
                    .filter(|check| check.get(probes::LATE).is_none())?;
                tracked
                    .get("weight")
                    .or(holds(check, "weight", &self.id))?
                    .number()
            };
            let tracked = self.section.all(list).flat_map(|block| &block.items);
            sum += tracked
                .filter_map(weight)
                .map(|one| (one as i64).clamp(0, 253))
                .sum::<i64>();
        }
        sum
    }

    /// How many scripts and processes it tracks.
    fn check_count(&self) -> usize {
        let lists = self
            .section
            .all("track_script")
            .chain(self.section.all("track_process"));
        lists.map(|list| list.items.len()).sum()
    }

    /// A section of the same host by its name: a script, a process.
    fn named(&self, kind: &str, name: &str) -> Option<&'a Item> {
        let mut all = self.host.items("keepalived");
        all.find(|item| item.key == kind && item.name == name)
    }
}

/// A setting, unless it is one of another host.
fn holds<'a>(section: &'a Item, key: &str, id: &str) -> Option<&'a Item> {
    let is_here = |item: &&Item| match item.only.as_deref() {
        None => true,
        Some(only) => match only.strip_prefix('^') {
            Some(other) => other != id,
            None => only == id,
        },
    };
    let mut items = section.items.iter();
    items.rfind(|item| item.is(key) && is_here(item))
}

/// An address with those who can have it, and its names in the scenario.
struct Router<'a> {
    members: Vec<Member<'a>>,
    machines: Vec<usize>,
    priorities: Vec<i64>,
    name: String,
    signal: String,
}

/// Writes all addresses and what is balanced.
fn write(draft: &mut Draft<'_>) {
    let mut routers: Vec<Router<'_>> = Vec::new();
    // The same number in another network, or with other unicast peers, is another router.
    let all = members(draft).into_values();
    for members in all.flat_map(|all| together(all, |one| one.section)) {
        let place = routers.len();
        routers.push(router(draft, members, place));
    }
    // Members of a vrrp_sync_group have their addresses together or not at all.
    let groups = sync_groups(draft, &routers);
    for (place, router) in routers.iter().enumerate() {
        let group = groups.iter().find(|group| group.contains(&place));
        let others = group.into_iter().flatten().filter(|one| **one != place);
        let others: Vec<String> = others
            .map(|one| format!("{}.sound", routers[*one].name))
            .collect();
        write_router(draft, router, &others.join(" & "));
    }
    let alone = (0..routers.len()).filter(|one| !groups.iter().any(|group| group.contains(one)));
    let alone: Vec<Vec<usize>> = alone.map(|one| vec![one]).collect();
    for group in groups.iter().chain(&alone) {
        let signals: Vec<&str> = group
            .iter()
            .map(|one| routers[*one].signal.as_str())
            .collect();
        let addresses = group.iter().flat_map(|one| addresses(&routers[*one]));
        draft.addresses.push(Address {
            signal: signals.join(" & "),
            addresses: addresses.collect(),
            machines: routers[group[0]].machines.clone(),
        });
    }
    servers::write(draft);
    report_unread(draft);
    for router in &routers {
        served::write(draft, router.members[0].section, &router.machines);
    }
}

/// Names the containers of keepalived that are in the scenario only for another daemon.
fn report_unread(draft: &mut Draft<'_>) {
    let site = draft.site;
    for (host, service) in site
        .started()
        .filter(|(_, one)| compose::system(one) == Some("keepalived"))
    {
        let machine = draft.container(service, host);
        if draft.takes_part(machine) && !site.has("keepalived") {
            draft.assume_about("unread-system", "Keepalived");
        }
    }
}

/// The instances of all hosts, by the number that they have in common.
fn members<'a>(draft: &mut Draft<'a>) -> BTreeMap<String, Vec<Member<'a>>> {
    let site = draft.site;
    let mut routers: BTreeMap<String, Vec<Member<'_>>> = BTreeMap::new();
    // By virtual IP: the first number given to it, and the last host that had it.
    let mut numbers: BTreeMap<IpAddr, (String, usize)> = BTreeMap::new();
    let count = site.with("keepalived").count();
    for (place, host) in site.with("keepalived") {
        let machine = draft.running(place, "keepalived")[0];
        let label = host.name.split('.').next().unwrap_or_default().to_owned();
        let instances = host
            .items("keepalived")
            .filter(|item| item.key == "vrrp_instance");
        for section in instances {
            // `@high`, `@low`: one file for hosts that are started under different names.
            let mut ids: Vec<&str> = section
                .items
                .iter()
                .filter_map(|item| item.only.as_deref())
                .collect();
            ids.order();
            ids.dedup();
            let is_named = ids.contains(&label.as_str()) || count > 1 || ids.len() < 2;
            let router = section.get("virtual_router_id");
            let router = router.map(|item| item.used("protocol.keepalived").value.clone());
            let mut router = router.unwrap_or(section.name.clone());
            if let Some(address) = first_address(section) {
                let (number, last) = numbers.entry(address).or_insert((router.clone(), place));
                if *last != place && *number != router {
                    draft.assume_that("keepalived-ids-differ");
                    router.clone_from(number);
                }
                *last = place;
            }
            let members = routers.entry(router).or_default();
            let mut add = |machine: usize, id: &str| {
                members.push(Member {
                    machine,
                    host,
                    section,
                    id: id.to_owned(),
                });
            };
            match is_named {
                true => add(machine, &label),
                false => ids
                    .iter()
                    .for_each(|id| add(draft.machines.meet(id, place), id)),
            }
        }
    }
    routers
}

fn first_address(section: &Item) -> Option<IpAddr> {
    let line = section.get("virtual_ipaddress")?.items.first()?;
    line.words().next()?.split('/').next()?.parse().ok()
}

/// Finds out who can have an address.
fn router<'a>(draft: &mut Draft<'a>, mut members: Vec<Member<'a>>, place: usize) -> Router<'a> {
    // The model has one weight for all routers, so what a router has more goes into its priority.
    let common = members.iter().map(Member::bonus).min().unwrap_or(0);
    if members.iter().any(|member| member.bonus() > common) {
        draft.assume_that("keepalived-weights");
    }
    let priority = |member: &Member<'_>| (member.priority() + member.bonus() - common).min(254);
    members.sort_by_cached_key(|member| {
        std::cmp::Reverse((priority(member), member.starts_as_master()))
    });
    let mut seen = BTreeSet::new();
    members.retain(|member| seen.insert(member.machine));
    let own: Vec<usize> = members.iter().map(|member| member.machine).collect();
    let sections = Vec::from_iter(members.iter().map(|member| member.section));
    let mut machines = peers::routers(draft, &sections, own.clone());
    // The model expects the highest priority first.
    machines.order_by_key(|machine| {
        own.iter()
            .position(|one| one == machine)
            .unwrap_or(own.len())
    });
    let has_roles = draft
        .processes
        .iter()
        .any(|one| one.name == "keepalived" && machines.iter().any(|at| one.machines.contains(at)));
    let mut priorities: Vec<i64> = Vec::new();
    for (index, machine) in machines.iter().enumerate() {
        let member = members.iter().find(|member| member.machine == *machine);
        let below = priorities.last().map_or(100, |lowest| (lowest - 1).max(1));
        priorities.push(member.or(members.get(index)).map_or(below, priority));
        if place == 0 || !has_roles {
            draft.role(
                *machine,
                "keepalived",
                if index == 0 { "master" } else { "backup" },
            );
        }
    }
    draft.process("keepalived", &machines);
    let numbered = |name: &str| {
        if place == 0 {
            name.to_owned()
        } else {
            format!("{name}{}", place + 1)
        }
    };
    let signal = if place == 0 {
        "vip".to_owned()
    } else {
        draft.name(&numbered("vip"))
    };
    Router {
        members,
        machines,
        priorities,
        name: draft.name(&numbered("keepalived")),
        signal,
    }
}

/// Routers that are in a group together, by their places.
fn sync_groups(draft: &Draft<'_>, routers: &[Router<'_>]) -> Vec<Vec<usize>> {
    let Some((_, host)) = draft.site.with("keepalived").next() else {
        return Vec::new();
    };
    let groups = host
        .items("keepalived")
        .filter(|item| item.key == "vrrp_sync_group");
    let places = groups.map(|group| {
        let names = group.all("group").flat_map(|list| &list.items);
        let place = |name: &Item| {
            let is_it = |router: &Router<'_>| router.members[0].section.name == name.value;
            routers.iter().position(is_it).inspect(|place| {
                name.used(format!("protocol.{}.sync_group", routers[*place].name));
            })
        };
        names.filter_map(place).collect::<Vec<usize>>()
    });
    places.filter(|group| group.len() > 1).collect()
}

/// Does an address move between machines?
pub fn is_virtual(site: &ClusterConfig, who: &str) -> bool {
    holders(site, who).next().is_some()
}

/// The hosts that can hold a virtual address.
pub fn holders(site: &ClusterConfig, who: &str) -> impl Iterator<Item = usize> {
    (0..site.hosts.len()).filter(move |host| {
        let routers = site.hosts[*host].items("keepalived");
        let lists = routers.flat_map(|item| item.all("virtual_ipaddress"));
        let lines = lists.flat_map(|list| &list.items);
        lines
            .filter_map(|line| line.words().next())
            .any(|one| bare(one) == bare(who))
    })
}

/// The hosts that can hold the first virtual IP of this one.
pub fn sharing_address(site: &ClusterConfig, host: usize) -> impl Iterator<Item = usize> {
    let lists = site.hosts[host]
        .items("keepalived")
        .filter_map(|item| item.get("virtual_ipaddress"));
    let address = lists
        .flat_map(|list| &list.items)
        .find_map(|line| line.words().next());
    address.into_iter().flat_map(move |one| holders(site, one))
}

/// The machines that share a host's virtual IP, have no file of a daemon, and are not `known` to run it.
pub fn peers_without(draft: &Draft<'_>, host: usize, daemon: &str, known: &[usize]) -> Vec<usize> {
    sharing_address(draft.site, host)
        .filter(|peer| !draft.host(*peer).has(daemon))
        .map(|peer| draft.machines.of_host(peer))
        .filter(|machine| !known.contains(machine))
        .collect()
}

fn addresses(router: &Router<'_>) -> Vec<String> {
    let lists = router.members[0].section.all("virtual_ipaddress");
    let lines = lists.flat_map(|list| &list.items);
    let address = |item: &Item| {
        item.used(format!("protocol.{}.address", router.name));
        item.words().next().map(str::to_owned)
    };
    lines.filter_map(address).collect()
}

fn write_router(draft: &mut Draft<'_>, router: &Router<'_>, together_with: &str) {
    let first = &router.members[0];
    for member in &router.members {
        member.section.used(format!("protocol.{}.on", router.name));
    }
    let names = draft.nodes(&router.machines);
    if router
        .members
        .iter()
        .any(|one| one.check_count() != first.check_count())
    {
        let name = draft.machines.get(first.machine).name.clone();
        draft.assume_about("keepalived-checks-differ", name);
    }
    let mut protocol = draft.protocol(&router.name, "keepalived", &router.machines);
    if router.signal != "vip" {
        protocol.put("address", quoted(&router.signal), "");
    }
    let pairs = names
        .iter()
        .zip(&router.priorities)
        .map(|(name, priority)| format!("{name} = {priority}"));
    let written = format!("{{ {} }}", pairs.collect::<Vec<_>>().join(", "));
    let place = |item: Option<&Item>| {
        item.map_or("keepalived's default".to_owned(), |item| {
            item.place.to_string()
        })
    };
    for item in router
        .members
        .iter()
        .filter_map(|member| member.get("priority"))
    {
        item.used(format!("protocol.{}.priority", router.name));
    }
    protocol.put("priority", written, &place(first.get("priority")));
    // The first is the one with the highest priority.
    for (key, member) in [
        ("state.first", router.members.first()),
        ("state.others", router.members.get(1)),
    ] {
        let item = member.and_then(|member| member.get("state"));
        let is_master = item.is_some_and(|item| {
            item.used(format!("protocol.{}.state", router.name))
                .value
                .eq_ignore_ascii_case("MASTER")
        });
        protocol.put(
            key,
            quoted(if is_master { "MASTER" } else { "BACKUP" }),
            &place(item),
        );
    }
    protocol.flag_if("nopreempt", first.get("nopreempt"));
    write_times(&mut protocol, first);
    if first.get("garp_master_refresh").is_none() && serves_databases(draft, &router.machines) {
        draft.assume_that("keepalived-linux-clients");
        // Fitted to the stale entries in tests/measure, nine in ten of which lasted 23 to 51 s.
        let expiry = r#"{ dist = "lognormal", median = "31s", sigma = 0.3 }"#;
        protocol.put(
            "arp_cache",
            expiry,
            "assumed: Linux clients on the same subnet",
        );
    }
    if !together_with.is_empty() {
        protocol.put("sync_group", quoted(together_with), "vrrp_sync_group");
    }
    scripts::write(draft, &mut protocol, first, &router.machines);
    draft.add(Part::Protocols, protocol.table);
}

/// Whether the balancers on these machines lead only to databases, whose clients are servers too.
fn serves_databases(draft: &Draft<'_>, machines: &[usize]) -> bool {
    let is_here = |one: &&Proxy| one.machines.iter().any(|at| machines.contains(at));
    let is_database = |proxy: &Proxy| {
        let mut backends = draft.backends.iter();
        backends.any(|one| one.writes.ends_with(".writable") && proxy.writes.ends_with(&one.writes))
    };
    draft.proxies.iter().filter(is_here).map(is_database).min() == Some(true)
}

fn write_times(protocol: &mut Protocol, first: &Member<'_>) {
    let globals = first
        .host
        .items("keepalived")
        .find(|item| item.key == "global_defs");
    let version = first
        .get("version")
        .or_else(|| globals.and_then(|all| all.get("vrrp_version")));
    protocol.number("version", version);
    let advert = first.get("advert_int").and_then(Item::seconds);
    let is_short = advert.is_some_and(|seconds| seconds.fract() != 0.0);
    if is_short && version.is_none_or(|item| item.value != "3") {
        protocol.put("version", "3", "sub-second intervals need VRRP 3");
    }
    // 0 is refused, and the default taken.
    protocol.time(
        "advert_int",
        first.get("advert_int").filter(|_| advert != Some(0.0)),
    );
    protocol.number("down_timer_adverts", first.get("down_timer_adverts"));
    protocol.time("preempt_delay", first.get("preempt_delay"));
    protocol.time("garp_master_refresh", first.get("garp_master_refresh"));
}

fn own_names(host: &Host) -> Vec<&str> {
    host.items("keepalived")
        .filter_map(|item| item.get("unicast_src_ip").or(item.get("mcast_src_ip")))
        .filter(|item| item.only.is_none())
        .map(|item| item.value.as_str())
        .collect()
}

/// The routers of one address differ in their state or priority.
fn instance(file: &File) -> Option<String> {
    // Drop-ins of one host have an address each.
    let section = file
        .root
        .all("vrrp_instance")
        .next()
        .filter(|_| !file.path().contains(".d/"))?;
    let addresses = section
        .all("virtual_ipaddress")
        .flat_map(|list| &list.items);
    let settings = section
        .all("state")
        .chain(section.all("priority"))
        .chain(addresses);
    Some(Vec::from_iter(settings.map(|item| item.value.as_str())).join(" "))
}
