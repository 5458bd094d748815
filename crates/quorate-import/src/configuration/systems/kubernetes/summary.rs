//! Replaces the manifests among the files by what they say about availability.

use super::objects::{Doubts, Fields, Objects, is_production, short};
use super::workloads::{self, Workload};
use super::{
    adoption, balancers, clusters, helm, inspection, kustomize, nodes, operators, pods,
    provisioning, scheduling, static_pods,
};
use crate::configuration::declared::Field;
use crate::configuration::formats::kubernetes::FORMAT;
use crate::configuration::intake::Intake;
use crate::configuration::item::Item;
use crate::configuration::limits::Limited;
use crate::configuration::site::File;
use crate::configuration::syntax::shape::is_among;
use std::collections::{BTreeMap, BTreeSet};

/// Objects are matched against each other, so their number is limited.
const MAX_OBJECTS: usize = 5000;
const MAX_WORKLOADS: usize = 300;
const MAX_NODES: usize = 500;
/// The host of all manifests, which is no machine.
const HOST: &str = "manifests";

/// Takes the manifests out of the intake, and returns their summaries.
pub(super) fn take(intake: &mut Intake<'_>) -> Vec<File> {
    let mut doubts = Doubts::default();
    let mut files = intake.take(FORMAT.name);
    helm::add_charts(intake, &mut files);
    let (mut all, mut invalid, mut control) = (Vec::new(), Vec::new(), Vec::new());
    for object in files
        .iter_mut()
        .flat_map(|file| std::mem::take(&mut file.root.items))
    {
        if object.key == "unread" {
            doubts.assume_about("kubernetes-unread", &object.place);
            invalid.extend(object.items);
        } else if let Some(file) = static_pods::read(&object) {
            intake.files.push(file);
            control.push(object);
        } else if object.place.source.path.contains("etc/kubernetes/")
            && (object.word("kind") == "Config" || object.id() == "kube-vip")
        {
            // Each host has its own, and the audit compares them.
            control.push(object);
        } else if all.len() == MAX_OBJECTS {
            doubts.assume_about("kubernetes-unread", object.place.source.name());
        } else {
            all.push(object);
        }
    }
    let mut all = kustomize::build(all, intake.tree, &mut doubts);
    pods::add_created_maps(&mut all, intake.tree);
    let mut all = distinct(all, &mut invalid, &mut doubts);
    // The fields of static pods are checked too, but they are no workloads.
    let applied = ..all.len();
    all.extend(control.into_iter().at_most(MAX_WORKLOADS, "static pods"));
    let objects = Objects::new(&all[applied]);
    let mut facts = machines(&objects, &mut doubts);
    let mut found = read_workloads(&all[applied], &objects, &mut doubts);
    let adopted = adoption::adopt_files(intake, &mut files, &mut found, &mut doubts);
    let instructions = provisioning::instructions(intake);
    for workload in &mut found {
        workloads::add_instructions(workload, &instructions);
        workloads::classify(workload, &objects);
        workloads::locate(workload, &objects);
    }
    facts.extend(workloads::link(&mut found, &objects));
    for one in found.extract_if(.., |one| one.facts.replicas() == 0) {
        if one.template.is_some() && !one.facts.has("add_on") {
            doubts.assume_about("kubernetes-no-replicas", &one.facts.name);
        }
    }
    clusters::mark_proxies(&mut found, &objects);
    facts.extend(clusters::gather(found, &objects, &mut doubts));
    clusters::link_proxies(&mut facts, &mut doubts);
    intake.declared = inspection::declare(&all, &objects, &facts, &adopted);
    let invalid = invalid
        .into_iter()
        .map(|one| (Field::of(one), minijinja::context! {}));
    intake.declared.objects.extend(invalid);
    if !facts.is_empty() {
        balancers::read_init(intake);
        nodes::survey(intake, &mut facts);
        provisioning::add_nodes(intake, &instructions, &objects, &mut facts);
    }
    for (key, names) in doubts.joined() {
        intake.assume_about(key, names);
    }
    // A static pod is listed once, with its host.
    let derived = BTreeSet::from_iter(intake.files.iter().map(File::path));
    files.retain(|file| !derived.contains(file.path()));
    with_facts(files, facts)
}

/// The nodes of a control plane without manifests. It is known only after documents have been read.
pub(super) fn without_manifests(intake: &Intake<'_>) -> Vec<File> {
    let mut facts = Vec::new();
    let has_facts = |file: &File| file.format.name == FORMAT.name && !file.root.items.is_empty();
    if intake.has("kubeadm") && !intake.files.iter().any(has_facts) {
        nodes::survey(intake, &mut facts);
        provisioning::add_nodes(
            intake,
            &provisioning::instructions(intake),
            &Objects::new(&[]),
            &mut facts,
        );
    }
    with_facts(Vec::new(), facts)
}

/// Puts each fact in the summary of the file that it comes from.
fn with_facts(files: Vec<File>, facts: Vec<Item>) -> Vec<File> {
    let mut files =
        BTreeMap::from_iter(files.into_iter().map(|file| (file.path().to_owned(), file)));
    let mut seen = BTreeSet::new();
    for fact in facts {
        let file = files
            .entry(fact.place.source.path.clone())
            .or_insert_with(|| File::derived(&FORMAT, &fact.place, Vec::new()));
        hide_mixed_lines(&fact, &mut seen, &mut file.root.items);
        file.root.items.push(fact);
    }
    files.values().map(|file| file.on_host(HOST)).collect()
}

/// A finding quotes its line unless that has a redacted setting. This adds one to each line that
/// holds more than a key and a word, because the rest of it is not in the summary.
fn hide_mixed_lines(fact: &Item, seen: &mut BTreeSet<(String, usize)>, found: &mut Vec<Item>) {
    let (source, number) = (&fact.place.source, fact.place.line());
    if seen.insert((source.path.clone(), number)) {
        let line = source.text[source.at(number, 0)..]
            .lines()
            .next()
            .unwrap_or_default();
        let line = line
            .trim_start_matches([' ', '-'])
            .trim_end_matches([' ', ',', '{', '}']);
        if line.contains(['{', '[', '=', ','])
            || line.starts_with("value")
            || line.split_whitespace().count() > 2
        {
            found.push(Item::at("content", "other fields", &fact.place));
        }
    }
    fact.items
        .iter()
        .for_each(|item| hide_mixed_lines(item, seen, found));
}

fn is_same(a: &Item, b: &Item) -> bool {
    a.key == b.key
        && a.value == b.value
        && a.items.len() == b.items.len()
        && a.items.iter().zip(&b.items).all(|(a, b)| is_same(a, b))
}

/// Keeps one of the objects that have the same kind, namespace and name. Notes in `invalid` where one
/// file has two of them.
fn distinct(mut all: Vec<Item>, invalid: &mut Vec<Item>, doubts: &mut Doubts) -> Vec<Item> {
    // A patch has no image, and must not displace the object that it is for.
    all.sort_by_cached_key(|one| {
        (
            !one.has("spec.template.spec.containers.image"),
            !is_production(&one.place.source.path),
        )
    });
    let (mut kept, mut index, mut nodes) = (Vec::<Item>::new(), BTreeMap::new(), 0);
    for object in all {
        let kind = object.word("kind");
        nodes += usize::from(kind == "Node");
        if kind == "Node" && nodes > MAX_NODES {
            doubts.assume_about("kubernetes-unread", object.place.source.name());
            continue;
        }
        let namespace = Some(object.word("metadata.namespace")).filter(|name| *name != "default");
        // Controllers of different kinds with one name are alternatives too.
        let class = if is_among(kind, "StatefulSet ReplicationController") {
            "Deployment"
        } else {
            kind
        };
        let key = [class, namespace.unwrap_or_default(), object.id()].map(str::to_owned);
        let at = *index.entry(key).or_insert(kept.len());
        if kept.get(at).is_some_and(|first| {
            first.place.source.path == object.place.source.path
                && first.word("kind") == kind
                && !first.id().is_empty()
                && !is_same(first, &object)
        }) {
            invalid.push(Item::at(
                "repeated_object",
                &short(object.id()),
                &object.place,
            ));
        }
        match kept.get(at) {
            None => kept.push(object),
            Some(first)
                if object.has("spec")
                    && !is_among(kind, "Service Ingress Job Pod")
                    && !is_same(first, &object) =>
            {
                doubts.assume_about(
                    "kubernetes-alternatives",
                    format!("{} ({})", short(first.id()), first.place),
                );
            }
            Some(_) => {}
        }
    }
    kept
}

fn is_kind_cluster(object: &Item) -> bool {
    object.word("apiVersion").starts_with("kind.")
}

/// The Nodes, or else those that a configuration of kind creates.
fn machines(objects: &Objects<'_>, doubts: &mut Doubts) -> Vec<Item> {
    let mut found = Vec::from_iter(objects.of("Node").iter().map(|node| scheduling::node(node)));
    if let Some(cluster) = objects
        .of("Cluster")
        .iter()
        .find(|one| found.is_empty() && is_kind_cluster(one))
    {
        if cluster.has("nodes") {
            doubts.assume_about("kubernetes-kind", cluster.place.source.name());
        }
        let (has_workers, mut numbers) = (cluster.lists("nodes.role", "worker"), [0, 0]);
        for node in cluster.all("nodes").at_most(MAX_NODES, "Kubernetes nodes") {
            let is_worker = node.word("role") == "worker";
            let (role, number) = (
                if is_worker { "worker" } else { "control" },
                &mut numbers[usize::from(is_worker)],
            );
            *number += 1;
            let mut facts = Item::at("machine", "", &node.place);
            facts.note("node", format!("{role}{number}"));
            facts.note(role, true);
            facts.note_if("worker", !has_workers);
            if let Some(zone) = node.below(&["labels", "topology.kubernetes.io/zone"]) {
                facts.note("zone", &zone.value);
            }
            found.push(facts);
        }
    }
    found
}

/// Whether a pod's labels name its operator's resource. Trimmed listings lack `ownerReferences`.
fn is_pod_of_operator(object: &Item, objects: &Objects<'_>) -> bool {
    let owners = [
        ("cnpg.io/cluster", "Cluster"),
        ("cluster-name", "postgresql"),
        ("strimzi.io/cluster", "Kafka"),
    ];
    let labels = object.field("metadata.labels");
    object.word("kind") == "Pod"
        && owners.iter().any(|(label, kind)| {
            let name = labels.and_then(|all| all.text(label));
            name.is_some_and(|name| objects.named(kind, name, object).is_some())
        })
}

fn read_workloads<'a>(
    all: &'a [Item],
    objects: &Objects<'a>,
    doubts: &mut Doubts,
) -> Vec<Workload<'a>> {
    let mut found: Vec<Workload<'a>> = Vec::new();
    let (owned, free): (Vec<&Item>, Vec<&Item>) = all
        .iter()
        .partition(|one| one.has("metadata.ownerReferences"));
    for object in free.into_iter().chain(owned) {
        if let Some(owner) = object.field("metadata.ownerReferences") {
            // The owner of a pod is often a ReplicaSet, whose name begins with that of its Deployment.
            let is_read = found.iter().any(|one| match object.word("kind") {
                "Pod" => owner.word("name").starts_with(one.object.id()),
                _ => owner.word("name") == one.object.id(),
            });
            if is_read
                || is_among(owner.word("kind"), "Job Node")
                || object.word("metadata.namespace") == "kube-system"
            {
                continue;
            }
            if object.word("kind") == "Pod" {
                if objects
                    .named(owner.word("kind"), owner.word("name"), object)
                    .is_none()
                {
                    doubts.assume_about("kubernetes-resources", short(owner.word("name")));
                }
                continue;
            }
        }
        if is_pod_of_operator(object, objects) {
            continue;
        }
        let before = found.len();
        if before < MAX_WORKLOADS {
            found.extend(workloads::read(object, objects));
            found.extend(operators::read(object, objects, doubts));
        }
        if found.len() == before && !is_kind_cluster(object) {
            workloads::report_unread(object, objects, doubts);
        }
    }
    for count in found
        .iter()
        .filter_map(|one| one.facts.get("replicas"))
        .filter(|item| item.value == "unknown")
    {
        doubts.assume_about("default-for-unknown-value", &count.place);
    }
    found
}
