//! ZooKeeper ensembles.

use super::descriptor::{Program, Role, System};
use super::ensemble::{self, Doubt, Instance, Member, endpoint, entries, is_literal};
use super::launch;
use super::parameters;
use crate::configuration::container::Container;
use crate::configuration::draft::{Backend, Draft, Part, Protocol, quoted};
use crate::configuration::formats::zookeeper::{FORMAT, numbered};
use crate::configuration::item::Item;
use crate::configuration::machines::{bare, is_self};
use crate::configuration::site::{File, Host};
use crate::sort::Sort;
use std::collections::{BTreeMap, BTreeSet};

const NAME: &str = "zookeeper";
const PORT: u16 = 2181;

pub const SYSTEM: System = System {
    write,
    own_names,
    instance,
    from_container,
    programs: &[Program {
        units: &["zookeeper", "zookeeper-server", "confluent-zookeeper"],
        start: "3s",
        role: Role::Store,
        ..Program::named(NAME)
    }],
    ..System::named(NAME)
};

/// Of the official image, and those of Bitnami, Confluent and Debezium.
const VARIABLES: [(&str, &str); 17] = [
    ("MYID", "myid"),
    ("SERVER_ID", "myid"),
    ("ZOOKEEPER_ID", "myid"),
    ("ZOO_MY_ID", "myid"),
    ("ZOO_SERVER_ID", "myid"),
    ("ZOOKEEPER_SERVER_ID", "myid"),
    ("ZOO_PORT", "clientPort"),
    ("ZOO_PORT_NUMBER", "clientPort"),
    ("ZOOKEEPER_CLIENT_PORT", "clientPort"),
    ("ZOO_TICK_TIME", "tickTime"),
    ("ZOOKEEPER_TICK_TIME", "tickTime"),
    ("ZOO_INIT_LIMIT", "initLimit"),
    ("ZOOKEEPER_INIT_LIMIT", "initLimit"),
    ("ZOO_SYNC_LIMIT", "syncLimit"),
    ("ZOOKEEPER_SYNC_LIMIT", "syncLimit"),
    ("ZOO_PEER_TYPE", "peerType"),
    ("ZOOKEEPER_PEER_TYPE", "peerType"),
];

/// The servers that an image of one's own is given in some variable or argument: as `server.N=` entries,
/// or as a list of hosts that includes the container or is named `*SERVERS`.
fn custom_servers(container: &Container) -> Vec<Item> {
    let given = || container.environment.iter().chain(&container.command);
    let lines = given().flat_map(|item| {
        let pairs = item
            .value
            .split([' ', '\n', ','])
            .filter_map(|word| word.split_once('='));
        pairs.map(|(key, address)| numbered(Item::at(key, address, &item.place)))
    });
    let lines =
        Vec::from_iter(lines.filter(|one| one.is("server") && one.name.parse::<u64>().is_ok()));
    let is_own =
        |host: &str| host == container.name || container.value("HOSTNAME").as_deref() == Some(host);
    let is_list = |item: &&Item| {
        let is_named = item.key.ends_with("SERVERS") && !item.value.contains(':');
        item.value.contains(',')
            && !item.is("no_proxy")
            && (is_named || entries(&item.value).any(is_own))
    };
    match given().find(is_list).filter(|_| lines.is_empty()) {
        Some(list) => (entries(&list.value).zip(1_usize..))
            .map(|(host, id)| {
                Item::at("server", &format!("{host}:2888:3888"), &list.place).named(&id.to_string())
            })
            .collect(),
        None => lines,
    }
}

fn from_container(container: &Container) -> Vec<File> {
    let is_image = container.image_name().ends_with(NAME);
    let programs = ["zkServer", "zookeeper-server-start", "start-zookeeper"];
    let has_id = ["ZOO_MY_ID", "ZOO_SERVER_ID", "ZOOKEEPER_SERVER_ID"]
        .iter()
        .any(|name| container.variable(name).is_some());
    let mut items = launch::variables(container, &VARIABLES);
    let custom = custom_servers(container);
    if !(has_id
        || container.image_name().contains(NAME) && !custom.is_empty()
        || is_image && !items.is_empty()
        || launch::daemon_options(container, &programs, is_image).is_some())
    {
        return Vec::new();
    }
    // The images write zoo.cfg only if there is none; Confluent's always does.
    let has_file = container
        .files
        .iter()
        .any(|file| file.format.name == NAME && file.root.get("server").is_some());
    if has_file && container.image_name() == NAME {
        items.retain(|item| item.is("myid"));
        return vec![launch::daemon_file(container, &FORMAT, items)];
    }
    for list in launch::variables(container, &[("ZOO_SERVERS", ""), ("ZOOKEEPER_SERVERS", "")]) {
        let servers = list
            .value
            .split([' ', '\n', ',', ';'])
            .filter(|one| one.matches(':').count() > 1);
        for (index, server) in servers.enumerate() {
            let position = (index + 1).to_string();
            items.push(match server.split_once('=') {
                Some((key, address)) => numbered(Item::at(key, address, &list.place)),
                None => {
                    let with_id = server
                        .rsplit_once("::")
                        .filter(|(_, id)| id.parse::<u64>().is_ok());
                    let (address, id) = with_id.unwrap_or((server, &position));
                    Item::at("server", address, &list.place).named(id)
                }
            });
        }
    }
    for variable in &container.environment {
        let id = variable
            .key
            .strip_prefix("ZOOKEEPER_SERVER_")
            .filter(|id| id.parse::<u64>().is_ok());
        items.extend(id.map(|id| Item::at("server", &variable.value, &variable.place).named(id)));
    }
    if !has_file && !items.iter().any(|item| item.is("server")) {
        items.extend(custom);
    }
    vec![launch::daemon_file(container, &FORMAT, items)]
}

fn instance(file: &File) -> Option<String> {
    let folder = file
        .root
        .text("dataDir")
        .filter(|_| file.format.name == NAME)?;
    let own = file.root.all("server").find(|one| is_wildcard(one));
    let port = file.root.text("clientPort").unwrap_or_default();
    Some(format!(
        "{port} {folder} {}",
        own.map_or("", |one| &one.name)
    ))
}

/// A server may list itself so.
fn is_wildcard(server: &Item) -> bool {
    server.value.starts_with("0.0.0.0")
}

/// The id in the `myid` file of a host that has only one.
fn host_id(host: &Host) -> Option<&str> {
    let mut ids = host.items("zookeeper-id");
    ids.next()
        .filter(|_| ids.next().is_none())
        .map(|id| id.value.as_str())
}

fn own_names(host: &Host) -> Vec<&str> {
    let id = host_id(host);
    let own = host
        .items(NAME)
        .filter(|one| one.is("server") && Some(one.name.as_str()) == id);
    own.map(|one| endpoint(&one.value).0).collect()
}

fn write(draft: &mut Draft<'_>) {
    let mut linked = Vec::new();
    let mut all = ensemble::instances(draft, NAME, instance);
    ensemble::drop_defaults(draft, NAME, &mut all, "server");
    for mut one in all {
        let servers = ensemble::limited(draft, one.all("server"));
        let id = one
            .get("myid")
            .map(|id| id.value.as_str())
            .or(host_id(draft.host(one.host)));
        one.id = id.filter(|id| is_literal(id)).or(servers
            .iter()
            .find(|one| is_wildcard(one))
            .map(|one| one.name.as_str()));
        let link = |server: &&Item| match ensemble::known(draft, &server.value) {
            Some(machine) => machine.to_string(),
            None if is_wildcard(server) => draft.machines.of_host(one.host).to_string(),
            None => format!("{}={}", server.name, bare(endpoint(&server.value).0)),
        };
        let links = servers.iter().map(link).collect();
        linked.push((one, links));
    }
    for (index, cluster) in ensemble::clusters(linked).iter().enumerate() {
        let label = ensemble::label(draft, NAME, index);
        write_ensemble(draft, &label, cluster);
    }
}

/// Whether several brokers, and no others, use one server on their own machine.
fn is_only_local(draft: &Draft<'_>) -> bool {
    let lists = Vec::from_iter(
        draft
            .site
            .files()
            .filter_map(|file| file.root.text("zookeeper.connect")),
    );
    lists.len() > 1
        && draft.site.with("kafka").count() == 1
        && lists
            .iter()
            .all(|list| !list.contains(',') && is_self(list))
}

fn write_ensemble<'a>(draft: &mut Draft<'a>, label: &str, cluster: &[Instance<'a>]) {
    let first = &cluster[0];
    let mut lines: Vec<&Item> = cluster.iter().flat_map(|one| one.all("server")).collect();
    lines.order_by_key(|line| !is_self(endpoint(&line.value).0));
    let by_id: BTreeMap<&str, &Item> = lines
        .into_iter()
        .map(|line| (line.name.as_str(), line))
        .collect();
    let mut members = ensemble::limited(
        draft,
        by_id
            .iter()
            .map(|(id, line)| Member::listed(Some(*id), &line.value)),
    );
    let unlisted = ensemble::pair(draft, &mut members, cluster);
    let is_short = |one: &Instance<'_>| {
        BTreeSet::from_iter(one.all("server").iter().map(|line| &line.name)).len() < by_id.len()
    };
    let doubt = if members.is_empty() {
        members.push(Member::of(first, ""));
        // A setup script may add the servers to the file.
        (!first.is_container() && !is_only_local(draft) || first.get("dynamicConfigFile").is_some())
            .then_some(Doubt::Unlisted)
    } else {
        let is_wrong = cluster.iter().any(is_short)
            || unlisted.iter().any(|one| one.id.is_some())
            || ensemble::has_strangers(draft, &members);
        is_wrong.then_some(Doubt::Contradictory)
    };
    let found = ensemble::place(draft, &members, first.host);
    let port = first.text("clientPort").parse().unwrap_or(PORT);
    let (name, machines, mut protocol) = begin(draft, label, &found, doubt, port);
    cluster
        .iter()
        .for_each(|one| one.mark(&["server", "myid", "clientPort", "image"], &name));
    let (mut observers, mut groups, mut weights) = (Vec::new(), Vec::new(), Vec::new());
    for machine in machines {
        let member = found
            .iter()
            .position(|one| *one == machine)
            .map(|index| &members[index]);
        if member.is_some_and(|one| one.address.contains(":observer")) {
            draft.role(machine, NAME, "observer");
            observers.push(machine);
        }
        let id = member.and_then(|one| one.id).unwrap_or_default();
        let group = first
            .all("group")
            .into_iter()
            .find(|group| group.value.split(':').any(|one| one == id));
        groups.push((machine, group.and_then(|group| group.name.parse().ok())));
        weights.push((
            machine,
            first
                .all("weight")
                .into_iter()
                .find(|one| one.name == id)
                .and_then(Item::number),
        ));
    }
    if !observers.is_empty() {
        protocol.put("learners", quoted(&draft.set(&observers)), "observers");
    }
    ensemble::by_node(draft, &mut protocol, "group", 1.0, &groups);
    ensemble::by_node(draft, &mut protocol, "weight", 1.0, &weights);
    parameters::write(&mut protocol, NAME, |name| first.get(name));
    draft.add(Part::Protocols, protocol.table);
}

/// Adds the process and backend of an ensemble. Returns its name, members and unfinished table.
fn begin(
    draft: &mut Draft<'_>,
    label: &str,
    found: &[usize],
    doubt: Option<Doubt>,
    port: u16,
) -> (String, Vec<usize>, Protocol) {
    let machines = ensemble::settle(draft, label, NAME, found, doubt);
    let name = draft.name("ensemble");
    draft.roles(&machines, NAME, "voter");
    draft.backends.push(Backend::new(
        NAME,
        port,
        machines.clone(),
        NAME,
        format!("{name}.writable"),
    ));
    let protocol = draft.protocol(&name, NAME, &machines);
    (name, machines, protocol)
}

/// The protocol of the ensemble in a client's connection string. It is written if it has no files.
pub fn connected(draft: &mut Draft<'_>, connect: &Item, host: usize) -> String {
    let members = ensemble::limited(
        draft,
        entries(&connect.value).map(|address| Member::listed(None, address)),
    );
    let is_local = members.iter().any(|one| is_self(endpoint(one.address).0));
    let mut named: Vec<usize> = members
        .iter()
        .filter_map(|one| ensemble::known(draft, one.address))
        .collect();
    named.extend(is_local.then(|| draft.machines.of_host(host)));
    let is_named = |machine: &usize| {
        named.contains(machine)
            || draft
                .inside
                .iter()
                .any(|(inner, outer)| inner == machine && named.contains(outer))
    };
    let stores: Vec<&Backend> = draft
        .backends
        .iter()
        .filter(|one| one.process == NAME)
        .collect();
    let exact = stores
        .iter()
        .find(|store| store.machines.iter().any(is_named));
    if let Some(store) = exact.or(stores.first()) {
        let name = store.writes.trim_end_matches(".writable").to_owned();
        if exact.is_none() && !is_local || members.len() > store.machines.len() {
            draft.assume_that("zookeeper-of-client");
        }
        return name;
    }
    let found = ensemble::place(draft, &members, host);
    let (name, _, protocol) = begin(draft, NAME, &found, Some(Doubt::Unlisted), PORT);
    connect.used(format!("protocol.{name}.on"));
    draft.add(Part::Protocols, protocol.table);
    name
}
