//! The nodes of a cluster according to its README, its scripts, eksctl's file or its Vagrantfile.

use super::daemons::has_word;
use super::objects::{Fields, Objects};
use crate::configuration::intake::{Intake, is_in_etc, label};
use crate::configuration::item::Item;
use crate::configuration::source::{Place, Source};
use crate::configuration::syntax::shape::{Shape, is_among};
use std::sync::Arc;

const MAX_NODES: usize = 32;
/// The bytes of all instructions, which are searched for each workload.
const MAX_BYTES: usize = 1 << 20;
/// The lines of one command.
const MAX_LINES: usize = 40;
const CONTROL: &str = "master kmaster control controlplane controller cp m";
const WORKERS: &str = "worker kworker node knode agent minion w n";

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
        if holds {
            facts.note(role, true);
        }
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
    let grows = [
        "add-node",
        "node add",
        "node create",
        "K3S_URL",
        "K3S_TOKEN",
    ]
    .iter()
    .any(|one| source.text.contains(one));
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
    clusters.take(MAX_NODES).collect()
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
    let nodes =
        table
            .iter()
            .flatten()
            .take(MAX_NODES)
            .map(|(name, is_control, version, number)| {
                // These distributions do not taint their control plane, and MicroK8s does not label it.
                let is_untainted = version.contains('+') || name.starts_with("minikube");
                let is_alone =
                    table.len() == 1 && !version.contains('-') && !name.starts_with("aks");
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

/// The machines of Vagrant, if their names tell the control plane from the workers.
fn of_guests(guests: &[Item]) -> Vec<Item> {
    let nodes = Vec::from_iter(guests.iter().filter_map(|guest| {
        let is_control = has_word(&guest.name, CONTROL);
        let mut facts = node(&guest.name, is_control, !is_control, &guest.place);
        facts.note("address", &guest.value);
        (is_control || has_word(&guest.name, WORKERS)).then_some(facts)
    }));
    let has_both = ["control", "worker"]
        .iter()
        .all(|role| nodes.iter().any(|one| one.has(role)));
    if has_both { nodes } else { Vec::new() }
}

/// Adds the best evidence of nodes that agrees with the manifests, unless these list the nodes.
pub(super) fn add_nodes(
    intake: &Intake<'_>,
    instructions: &[Arc<Source>],
    objects: &Objects<'_>,
    facts: &mut Vec<Item>,
) {
    let has_kubeadm = intake
        .files
        .iter()
        .any(|file| file.format.name == "kubeadm");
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
        workers > 0
            && workloads.iter().all(|one| {
                (one.word("anti_affinity") != "required" || one.replicas() <= workers)
                    && [one.each("node"), one.each("placed.node")]
                        .concat()
                        .iter()
                        .all(|name| nodes.iter().any(|node| node.word("node") == name.value))
            })
    };
    let evidence: [Vec<Vec<Item>>; 4] = [
        vec![of_guests(&intake.guests)],
        objects
            .of("ClusterConfig")
            .iter()
            .map(|one| of_eksctl(one))
            .collect(),
        instructions.iter().filter_map(of_listing).collect(),
        instructions
            .iter()
            .filter(|_| !has_kubeadm)
            .flat_map(of_commands)
            .collect(),
    ];
    let best = evidence
        .into_iter()
        .find_map(|all| all.into_iter().filter(fits).max_by_key(Vec::len));
    // The files of kubeadm and of its balancer know the control plane better.
    facts.extend(
        best.into_iter()
            .flatten()
            .filter(|one| !has_kubeadm || !one.has("control")),
    );
}
