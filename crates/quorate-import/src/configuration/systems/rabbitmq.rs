//! RabbitMQ: the nodes of a cluster, and the least available type of queue on it.

use super::descriptor::{Program, System};
use super::ensemble::{self, Doubt, Instance, Member, endpoint, is_literal};
use super::parameters;
use super::{haproxy, launch};
use crate::configuration::container::Container;
use crate::configuration::draft::{Backend, Draft, Part, Protocol, quoted};
use crate::configuration::formats::rabbitmq::{DEFINITIONS, FORMAT, terms};
use crate::configuration::item::Item;
use crate::configuration::machines::is_self;
use crate::configuration::site::{File, Host};
use crate::configuration::source::Source;
use std::collections::BTreeSet;
use std::sync::Arc;

const NAME: &str = "rabbitmq";
const JOIN: &str = "join_cluster";
const HANDLING: &str = "cluster_partition_handling";
const DISCOVERY: &str = "cluster_formation.peer_discovery_backend";
const TOOLS: [&str; 2] = ["rabbitmqctl", "rabbitmqadmin"];

pub const SYSTEM: System = System {
    write,
    own_names,
    instance,
    from_container,
    from_script,
    programs: &[Program {
        units: &["rabbitmq-server"],
        executables: &["beam.smp"],
        restart: "on-failure",
        restart_delay: "10s",
        start: "5s",
        port: Some(5672),
        ..Program::named(NAME)
    }],
    ..System::named(NAME)
};

/// Of the official image, Bitnami's, and the many that join `CLUSTER_WITH`.
const VARIABLES: [(&str, &str); 6] = [
    ("RABBITMQ_NODENAME", "nodename"),
    ("RABBITMQ_NODE_NAME", "nodename"),
    ("RABBITMQ_CLUSTER_NODE_NAME", JOIN),
    ("CLUSTER_WITH", JOIN),
    (
        "RABBITMQ_VM_MEMORY_HIGH_WATERMARK",
        "vm_memory_high_watermark",
    ),
    ("RABBITMQ_CLUSTER_PARTITION_HANDLING", HANDLING),
];

fn from_container(container: &Container) -> Vec<File> {
    let image = container.image_name();
    let is_image = image.ends_with(NAME)
        || [
            "rabbitmq-cluster",
            "rabbitmq-autocluster",
            "rabbitmq-ha",
            "rabbitmq-server",
            "rabbitmq-management",
            "rabbitmq-delayed-message-exchange",
        ]
        .contains(&image);
    let commands = launch::commands(container, &TOOLS);
    let (joins, mut setup): (Vec<Item>, Vec<Item>) = set_up(&commands)
        .into_iter()
        .partition(|item| item.is(JOIN) && item.items.is_empty());
    let mut files = Vec::new();
    let is_client = commands
        .iter()
        .flatten()
        .any(|word| launch::is_program(word, &TOOLS))
        && joins.is_empty();
    if is_image && !is_client
        || launch::daemon_options(container, &["rabbitmq-server"], is_image).is_some()
    {
        let mut items = launch::variables(container, &VARIABLES);
        for list in launch::variables(
            container,
            &[
                ("RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS", ""),
                ("RABBITMQ_SERVER_START_ARGS", ""),
            ],
        ) {
            items.extend(terms(&list.value, &list.place));
        }
        items.extend(joins);
        files.push(launch::daemon_file(container, &FORMAT, items));
    } else {
        setup.extend(joins);
    }
    files.extend((!setup.is_empty()).then(|| container.file(&DEFINITIONS, setup)));
    files
}

fn from_script(script: &Arc<Source>) -> Vec<File> {
    launch::setup_file(
        &DEFINITIONS,
        set_up(&launch::script_commands(script, &TOOLS)),
    )
}

/// Queue types, and joins with the `node` that joins if the command names it.
fn set_up(commands: &[Vec<Item>]) -> Vec<Item> {
    let mut items = Vec::new();
    for command in commands {
        // Splitting also opens the argument of `sh -c`.
        let words: Vec<&str> = command
            .iter()
            .flat_map(Item::words)
            .map(|word| word.trim_matches([';', '"', '\'']))
            .collect();
        let after = |keys: &[&str]| {
            words
                .iter()
                .skip_while(|word| !keys.contains(word))
                .skip(1)
                .find(|word| !word.starts_with('-'))
        };
        let mentions = |part: &str| words.iter().any(|word| word.contains(part));
        let item = |key: &str, value: &str| Item::at(key, value, &command[0].place);
        if let Some(target) = after(&[JOIN]).filter(|_| mentions(TOOLS[0])) {
            let node = after(&["-n", "--node"])
                .or(after(&["exec", "ssh"]))
                .filter(|node| !node.contains(TOOLS[0]));
            let local = after(&["-n", "--node"]).and_then(|node| on_one_host(node, target));
            items.push(match local {
                Some([node, target]) => item(JOIN, &target).with(vec![item("node", &node)]),
                None => {
                    item(JOIN, target).with(Vec::from_iter(node.map(|node| item("node", node))))
                }
            });
        }
        if mentions("ha-mode") {
            items.push(item("queue_type", "mirrored"));
        } else if mentions("declare") && mentions("quorum") {
            items.push(item("queue_type", "quorum"));
        }
    }
    items
}

/// The full names of a node that is named without its host, and of one on the same host that it joins.
fn on_one_host(node: &str, target: &str) -> Option<[String; 2]> {
    let (name, host) = target.split_once('@').unwrap_or((target, ""));
    let is_local =
        is_self(host) || host.starts_with(['$', '`']) && host.to_lowercase().contains("hostname");
    let host = if is_local { "localhost" } else { host };
    (is_literal(node) && !node.contains('@') && (is_local || name != "rabbit"))
        .then(|| [node, name].map(|name| format!("{name}@{host}")))
}

/// The machine of a node, also by the name `PROJECT_SERVICE_1` that Compose gives its container.
fn machine_of(draft: &Draft<'_>, node: &str) -> Option<usize> {
    ensemble::known(draft, node).or_else(|| {
        let name = node.strip_suffix("_1").or(node.strip_suffix("-1"))?;
        name.match_indices(['_', '-'])
            .take(8)
            .find_map(|(at, _)| draft.machines.find(&name[at + 1..]))
    })
}

fn instance(file: &File) -> Option<String> {
    file.root
        .text("nodename")
        .filter(|_| file.format.name == NAME)
        .map(str::to_owned)
}

fn own_names(host: &Host) -> Vec<&str> {
    let names = host.items(NAME).filter(|item| item.is("nodename"));
    names
        .filter_map(|item| Some(item.value.split_once('@')?.1))
        .collect()
}

fn is_node(name: &str) -> bool {
    is_literal(name) && !endpoint(name).0.is_empty()
}

/// Whether a node finds its peers in DNS, Consul, Kubernetes or the like.
fn discovers(node: &Instance<'_>) -> bool {
    node.get(DISCOVERY)
        .is_some_and(|backend| !backend.value.contains("classic"))
}

/// The nodes that a node lists or joins.
fn peers<'a>(draft: &mut Draft<'a>, node: &Instance<'a>, joins: &[&'a Item]) -> Vec<&'a str> {
    let own = Some(draft.machines.of_host(node.host));
    let mut items = [node.all("cluster_nodes"), node.all(JOIN)].concat();
    // A host of an inventory is a node of its own, and no template for the one that it joins.
    let listed = draft.site.items("hosts");
    let name = listed
        .map(|item| item.name.as_str())
        .find(|name| node.roots.is_empty() && ensemble::known(draft, name) == own);
    for join in joins {
        match join.get("node") {
            Some(who) if !node.is_container() => items.extend([*join, who]),
            Some(who) if machine_of(draft, &who.value) == own => items.push(join),
            None if !node.is_container() => items.push(join),
            _ => {}
        }
    }
    ensemble::limited(
        draft,
        items
            .into_iter()
            .map(|item| item.value.as_str())
            .chain(name)
            .filter(|name| is_node(name)),
    )
}

/// The hosts that run `join_cluster` themselves, or else the one that holds the commands.
fn joining_hosts(draft: &mut Draft<'_>) -> Vec<usize> {
    let site = draft.site;
    let joins = |host: &Host| {
        host.items(DEFINITIONS.name)
            .any(|item| item.is(JOIN) && item.items.is_empty())
    };
    let own = site.with(DEFINITIONS.name).filter(|(_, host)| joins(host));
    let mut hosts = ensemble::limited(draft, own);
    if hosts.is_empty() {
        hosts.extend(site.with(DEFINITIONS.name).next());
    }
    hosts.into_iter().map(|(index, _)| index).collect()
}

fn write(draft: &mut Draft<'_>) {
    let site = draft.site;
    let setup: Vec<&Item> = site.items(DEFINITIONS.name).collect();
    let joins = ensemble::limited(draft, setup.iter().copied().filter(|item| item.is(JOIN)));
    let mut nodes = ensemble::instances(draft, NAME, instance);
    if nodes.iter().any(Instance::is_container) {
        ensemble::drop_defaults(draft, NAME, &mut nodes, "cluster_nodes");
    }
    if nodes.is_empty() && joins.iter().any(|join| is_node(&join.value)) {
        nodes.extend(joining_hosts(draft).into_iter().map(|host| Instance {
            host,
            roots: Vec::new(),
            id: None,
            port: None,
        }));
    }
    let mut linked = Vec::new();
    for node in &nodes {
        let peers = peers(draft, node, &joins);
        let link = |peer: &&str| {
            ensemble::known(draft, peer).map_or((*peer).to_owned(), |machine| machine.to_string())
        };
        let mut links: BTreeSet<String> = peers.iter().map(link).collect();
        links.insert(draft.machines.of_host(node.host).to_string());
        links.extend(discovers(node).then(|| format!("discovery {}", node.text("cluster_name"))));
        linked.push((node.clone(), links));
    }
    let mut clusters = ensemble::clusters(linked);
    if nodes
        .iter()
        .filter(|one| !one.is_like_client(draft))
        .count()
        > 1
    {
        clusters.retain(|cluster| !matches!(&cluster[..], [one] if one.is_like_client(draft)));
        nodes = clusters.concat();
    }
    // Nodes are often joined by hand, which leaves no trace in their files, or one example in a README.
    let has_example = matches!(joins[..], [join] if join.place.source.is_readme());
    if clusters.len() > 1 && clusters[usize::from(has_example)].len() == 1 {
        return write_cluster(draft, NAME, &nodes, (&setup, &joins), Some(Doubt::Unlisted));
    }
    for (index, cluster) in clusters.iter().enumerate() {
        let label = ensemble::label(draft, NAME, index);
        write_cluster(draft, &label, cluster, (&setup, &joins), None);
    }
}

fn write_cluster<'a>(
    draft: &mut Draft<'a>,
    label: &str,
    nodes: &[Instance<'a>],
    (setup, joins): (&[&'a Item], &[&'a Item]),
    doubt: Option<Doubt>,
) {
    let first = nodes
        .iter()
        .find(|one| one.get(HANDLING).is_some())
        .unwrap_or(&nodes[0]);
    let names: BTreeSet<&str> = nodes
        .iter()
        .flat_map(|node| peers(draft, node, joins))
        .collect();
    let mut members = ensemble::limited(
        draft,
        names.into_iter().map(|name| Member::listed(None, name)),
    );
    let mut seen = BTreeSet::new();
    members.retain(|one| {
        let (prefix, host) = one
            .address
            .split_once('@')
            .unwrap_or(("rabbit", one.address));
        seen.insert((
            ensemble::known(draft, host).ok_or(host),
            if first.is_container() { "" } else { prefix },
        ))
    });
    let rest = ensemble::pair(draft, &mut members, nodes);
    let has_list = nodes.iter().any(|one| {
        one.get("cluster_nodes")
            .is_some_and(|item| is_node(&item.value))
    });
    let is_open = !(has_list || first.is_container() || discovers(first))
        || nodes.len() == 1 && discovers(first);
    let doubt = doubt
        .or(ensemble::has_strangers(draft, &members).then_some(Doubt::Contradictory))
        .or(is_open.then_some(Doubt::Unlisted));
    if first.is_container() || nodes.len() > members.len() {
        members.extend(rest.iter().map(|one| Member::of(one, "")));
    }
    let mut found = ensemble::place(draft, &members, first.host);
    let port = first.text("listeners.tcp.default").parse().unwrap_or(5672);
    if is_open && !first.is_container() {
        haproxy::members::complete(draft, &mut found, port);
    }
    let machines = ensemble::settle(draft, label, NAME, &found, doubt);
    let name = draft.name("rabbit_cluster");
    let mut protocol = draft.protocol(&name, NAME, &machines);
    write_partition_handling(draft, &mut protocol, first, &machines);
    parameters::write(&mut protocol, NAME, |name| first.get(name));
    nodes
        .iter()
        .for_each(|one| one.mark(&["cluster_nodes", JOIN, DISCOVERY, "image"], &name));
    draft.add(Part::Protocols, protocol.table);
    let running = format!("{name}.running");
    let needs = (machines.len() > 1)
        .then(|| write_queue(draft, first, setup, &machines, &running))
        .flatten();
    draft.backends.push(Backend {
        needs,
        ..Backend::new(label, port, machines, NAME, running)
    });
}

fn write_partition_handling(
    draft: &mut Draft<'_>,
    protocol: &mut Protocol,
    node: &Instance<'_>,
    machines: &[usize],
) {
    let prefix = format!("{HANDLING}.pause_if_all_down");
    let listed = node
        .roots
        .iter()
        .flat_map(|root| &root.items)
        .filter(|item| item.key.starts_with(&prefix));
    let listed: Vec<usize> = listed
        .filter_map(|item| ensemble::known(draft, &item.value))
        .filter(|one| machines.contains(one))
        .collect();
    let words =
        ["ignore", "autoheal", "pause_minority", "pause_if_all_down"].map(|word| (word, word));
    if listed.is_empty() {
        protocol.word(HANDLING, node.get(HANDLING), &words[..3]);
    } else {
        protocol.word(HANDLING, node.get(HANDLING), &words);
        protocol.put("pause_if_all_down.nodes", quoted(&draft.set(&listed)), "");
        protocol.word(
            "pause_if_all_down.recover",
            node.get(&format!("{prefix}.recover")),
            &words[..2],
        );
    }
}

/// What a queue needs besides a running node.
fn write_queue(
    draft: &mut Draft<'_>,
    node: &Instance<'_>,
    setup: &[&Item],
    machines: &[usize],
    running: &str,
) -> Option<String> {
    let has = |kind: &str| {
        node.text("default_queue_type") == kind
            || setup
                .iter()
                .any(|item| item.is("queue_type") && item.value == kind)
    };
    let is_mirrored = has("mirrored") && !node.text("image").contains(":4");
    if !is_mirrored && (has("classic") || (has("default") || has("mirrored")) && !has("quorum")) {
        draft.assume_that("rabbitmq-classic-queue");
        return Some(format!("any({running} & {})", draft.set(&machines[..1])));
    }
    if !has("quorum") {
        if is_mirrored {
            draft.assume_that("rabbitmq-mirrored-queue");
            return None;
        }
        draft.assume_that("rabbitmq-queue-type");
    }
    let size = node
        .text("quorum_queue.initial_cluster_size")
        .parse()
        .unwrap_or(3_usize);
    let name = draft.name("queue");
    let mut protocol = draft.protocol(
        &name,
        "quorum_queue",
        &machines[..size.clamp(1, machines.len())],
    );
    protocol.put("alive", quoted(running), "");
    draft.add(Part::Protocols, protocol.table);
    Some(format!("any({name}.writable & net.clients)"))
}
