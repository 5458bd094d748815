//! The nodes of a cluster according to its README, its scripts, eksctl's file, its inventory or its Vagrantfile.

use super::daemons::has_word;
use super::nodes::knows_better;
use super::objects::{Fields, Objects};
use crate::configuration::intake::{Intake, is_in_etc, label};
use crate::configuration::item::Item;
use crate::configuration::limits::Limited;
use crate::configuration::source::{Place, Source};
use crate::configuration::syntax::shape::{Shape, contains_any, is_among};
use std::collections::BTreeSet;
use std::net::Ipv4Addr;
use std::sync::Arc;

const MAX_NODES: usize = 32;
/// The bytes of all instructions, which are searched for each workload.
const MAX_BYTES: usize = 1 << 20;
/// The lines of one command.
const MAX_LINES: usize = 40;
const CONTROL: &str =
    "master masters kmaster smaster control controlplane controlplanes controller controllers cp m";
const WORKERS: &str = "worker workers kworker sworker node nodes knode snode agent agents minion minions slave slaves w n";
/// Words in the names of machines and groups that only serve the cluster.
const OUTSIDE: &str = "lb lbs loadbalancer loadbalancers balancer balancers haproxy keepalived vip etcd nfs ansible all";

/// The documents and scripts that may set the cluster up.
pub(super) fn instructions(intake: &Intake<'_>) -> Vec<Arc<Source>> {
    let all = intake.tree.sources().filter(|(source, shape)| {
        matches!(shape, Shape::Document | Shape::Script) && !is_in_etc(&source.path)
    });
    let mut bytes = 0;
    all.map(|(source, _)| source)
        .take_while(|source| {
            bytes += source.text.len();
            bytes <= MAX_BYTES
        })
        .collect()
}

fn node(name: &str, is_control: bool, is_worker: bool, place: &Place) -> Item {
    let mut facts = Item::at("machine", "", place);
    facts.note("node", name);
    facts.note("hinted_in", label(&place.source.path));
    for (role, holds) in [("control", is_control), ("worker", is_worker)] {
        facts.note_if(role, holds);
    }
    facts
}

/// `control` nodes, which take pods too, and further workers.
fn numbered(control: usize, workers: usize, place: &Place) -> Vec<Item> {
    Vec::from_iter(
        (1..=(control + workers).min(MAX_NODES))
            .map(|number| node(&format!("node{number}"), number <= control, true, place)),
    )
}

/// The control-plane nodes and further workers that a command creates. A cloud runs its own control plane.
fn created(command: &str) -> Option<(usize, usize)> {
    let words = Vec::from_iter(
        command
            .split([' ', '\t', '=', '"', '`', '\\'])
            .filter(|word| !word.is_empty()),
    );
    let has = |flags: &str| words.iter().any(|word| is_among(word, flags));
    let count = |flags: &str, default: usize| match words
        .windows(2)
        .find(|pair| flags.split(' ').any(|flag| flag == pair[0]))
    {
        Some(pair) => pair[1].parse::<u8>().ok().map(usize::from),
        None => Some(default),
    };
    if has("--config --config-file -f --without-nodegroup --fargate --node-locations") {
        return None;
    }
    (0..words.len()).find_map(|at| match words[at..] {
        ["minikube", "start", ..] => {
            let control = if has("--ha") { 3 } else { 1 };
            Some((control, count("--nodes -n", 1)?.saturating_sub(control)))
        }
        ["kind", "create", "cluster", ..]
        | ["https://get.k3s.io", "|", "sh", "-"]
        | ["microk8s", "install" | "start", ..]
        | ["snap", "install", "microk8s", ..] => Some((1, 0)),
        ["k3d", "cluster", "create", ..] if !has("-c") => {
            count("--servers -s", 1).zip(count("--agents -a", 0))
        }
        ["eksctl", "create", "cluster" | "nodegroup", ..] => Some((0, count("--nodes -N", 2)?)),
        ["az", "aks", "create", ..] => Some((0, count("--node-count -c", 3)?)),
        ["container", "clusters", "create", ..] => Some((
            0,
            count("--num-nodes", 3)? * if has("--region") { 3 } else { 1 },
        )),
        _ => None,
    })
}

/// The nodes of each command in a text that creates a cluster, unless others are added later.
fn of_commands(source: &Arc<Source>) -> Vec<Vec<Item>> {
    let lines = Vec::from_iter(source.text.lines().map(str::trim));
    let grows = contains_any(
        &source.text,
        &[
            "add-node",
            "node add",
            "node create",
            "K3S_URL",
            "K3S_TOKEN",
        ],
    );
    let starts = (0..lines.len()).filter(|at| !grows && !lines[*at].starts_with('#'));
    let clusters = starts.filter_map(|at| {
        let rest = &lines[at..lines.len().min(at + MAX_LINES)];
        let (control, workers) = created(
            &rest
                .split_inclusive(|line| !line.ends_with('\\'))
                .next()?
                .join(" "),
        )?;
        Some(numbered(control, workers, &source.unquoted(at + 1)))
    });
    clusters.at_most(MAX_NODES, "Kubernetes nodes").collect()
}

/// The longest output of `kubectl get nodes` in a document.
fn of_listing(source: &Arc<Source>) -> Option<Vec<Item>> {
    let rows =
        Vec::from_iter(source.text.lines().zip(1..).map(|(line, number)| {
            match Vec::from_iter(line.split_whitespace().take(5))[..] {
                [name, "Ready" | "NotReady", roles, _, version] if version.starts_with("v1.") => {
                    Some((name, has_word(roles, CONTROL), version, number))
                }
                _ => None,
            }
        }));
    let table = rows
        .split(Option::is_none)
        .max_by_key(|table| table.len())?;
    let has_workers = table
        .iter()
        .flatten()
        .any(|(_, is_control, ..)| !is_control);
    let nodes = table
        .iter()
        .flatten()
        .at_most(MAX_NODES, "Kubernetes nodes")
        .map(|(name, is_control, version, number)| {
            // These distributions do not taint their control plane, and MicroK8s does not label it.
            let is_untainted = version.contains('+') || name.starts_with("minikube");
            let is_alone = table.len() == 1 && !version.contains('-') && !name.starts_with("aks");
            node(
                name,
                *is_control || is_alone,
                !is_control || !has_workers || is_untainted,
                &source.unquoted(*number),
            )
        });
    Some(nodes.collect())
}

fn of_eksctl(cluster: &Item) -> Vec<Item> {
    let groups = cluster
        .all("nodeGroups")
        .chain(cluster.all("managedNodeGroups"));
    let sizes = groups.map(|one| {
        one.integer("desiredCapacity")
            .or(one.integer("minSize"))
            .unwrap_or(2)
    });
    numbered(0, sizes.sum(), &cluster.place)
}

/// The hosts whose groups, or else names, give them a role; none without a control plane.
fn of_hosts(hosts: &[Item]) -> Vec<Item> {
    let nodes = hosts.iter().filter_map(|host| {
        let name = host.name.split('.').next()?;
        let means = |name, role| has_word(name, role) && !has_word(name, OUTSIDE);
        let is_in = |role| host.all("group").any(|group| means(&group.value, role));
        let is_control = is_in(CONTROL) || means(name, CONTROL);
        let is_worker = (is_in(WORKERS) || means(name, WORKERS) && !host.has("group"))
            && !has_word(name, OUTSIDE);
        let mut facts = node(&host.name, is_control, !is_control, &host.place);
        facts.note("address", &host.value);
        (is_control || is_worker).then_some(facts)
    });
    let nodes = Vec::from_iter(nodes.at_most(MAX_NODES, "Kubernetes nodes"));
    if nodes.iter().any(|one| one.has("control")) {
        nodes
    } else {
        Vec::new()
    }
}

/// The name and address with which a line of a hosts file or a row of a table begins.
fn row(line: &str) -> Option<(&str, &str)> {
    let cells = line
        .split([' ', '\t', '|', '`', '*', '"', '\''])
        .filter(|cell| cell.len() > 1);
    let cells = Vec::from_iter(cells.take(4));
    let is_address = |cell: &&str| cell.parse::<Ipv4Addr>().is_ok_and(|one| !one.is_loopback());
    let at = cells
        .iter()
        .take(3)
        .position(is_address)
        .filter(|_| !line.starts_with('#'))?;
    let beside = cells.iter().take(at + 2).skip(at.saturating_sub(1));
    let names = beside.filter(|cell| {
        cell.starts_with(char::is_alphabetic)
            && cell
                .chars()
                .all(|c| c.is_ascii_alphanumeric() || "-.".contains(c))
            && (has_word(cell, CONTROL) || has_word(cell, WORKERS))
    });
    // The other cell may be the role, which has no number.
    Some((
        names.min_by_key(|name| !name.contains(char::is_numeric))?,
        cells[at],
    ))
}

/// The longest list of nodes with addresses in a hosts file, document or script.
fn of_tables(intake: &Intake<'_>, instructions: &[Arc<Source>]) -> Vec<Item> {
    let files = intake.of("hosts");
    let sources = files
        .map(|file| &file.root.place.source)
        .chain(instructions);
    let lists = sources.map(|source| {
        let mut seen = BTreeSet::new();
        let rows = source
            .text
            .lines()
            .filter_map(row)
            .filter(|(name, address)| seen.insert(*address) && seen.insert(*name));
        of_hosts(&Vec::from_iter(rows.map(|(name, address)| {
            Item::at("", address, &source.unquoted(1)).named(name)
        })))
    });
    lists.max_by_key(Vec::len).unwrap_or_default()
}

/// Whether a list of hosts has control-plane nodes.
pub(super) fn lists_nodes(intake: &Intake<'_>) -> bool {
    !of_hosts(&intake.inventory).is_empty()
        || !of_hosts(&intake.guests).is_empty()
        || of_tables(intake, &instructions(intake)).len() > 1
}

/// Adds the best evidence of nodes that agrees with the manifests, unless these list the nodes.
pub(super) fn add_nodes(
    intake: &Intake<'_>,
    instructions: &[Arc<Source>],
    objects: &Objects<'_>,
    facts: &mut Vec<Item>,
) {
    let has_kubeadm = intake.has("kubeadm");
    let workloads = facts
        .iter()
        .flat_map(|fact| fact.items.iter().chain([fact]));
    let workloads =
        Vec::from_iter(workloads.filter(|one| one.key == "workload" && !one.has("add_on")));
    if facts.iter().any(|fact| fact.key == "machine")
        || workloads.is_empty() && !has_kubeadm
        || intake.hints.members.contains_key("worker")
    {
        return;
    }
    let fits = |nodes: &Vec<Item>| {
        let workers = nodes.iter().filter(|one| one.has("worker")).count();
        (workers > 0 || workloads.is_empty() && !nodes.is_empty())
            && workloads.iter().all(|one| {
                (one.word("anti_affinity") != "required" || one.replicas() <= workers)
                    && [one.each("node"), one.each("placed.node")]
                        .concat()
                        .iter()
                        .all(|name| nodes.iter().any(|node| node.word("node") == name.value))
            })
    };
    let evidence: [Vec<Vec<Item>>; 6] = [
        vec![of_hosts(&intake.inventory)],
        vec![of_hosts(&intake.guests)],
        objects
            .of("ClusterConfig")
            .iter()
            .map(|one| of_eksctl(one))
            .collect(),
        instructions.iter().filter_map(of_listing).collect(),
        Vec::from_iter(has_kubeadm.then(|| of_tables(intake, instructions))),
        instructions
            .iter()
            .filter(|_| !has_kubeadm)
            .flat_map(of_commands)
            .collect(),
    ];
    let best = evidence
        .into_iter()
        .find_map(|all| all.into_iter().filter(fits).max_by_key(Vec::len));
    let mut best = best.unwrap_or_default();
    if has_kubeadm && knows_better(&intake.files, &best) {
        best.retain(|one| !one.has("control"));
    }
    facts.extend(best);
}
