//! Where the pods of a workload may run, and how many of them a drain may evict.

use super::objects::{Fields, Objects, label, selects};
use crate::configuration::item::Item;
use crate::sort::Sort;
use std::collections::BTreeSet;

const REQUIRED: &str = "requiredDuringSchedulingIgnoredDuringExecution";
const PREFERRED: &str = "preferredDuringSchedulingIgnoredDuringExecution.podAffinityTerm";
const HOSTNAME: &str = "kubernetes.io/hostname";

fn topology(key: &str) -> &'static str {
    if key.ends_with("zone") {
        "zone"
    } else {
        "hostname"
    }
}

pub(super) fn keep_apart(facts: &mut Item, is_required: bool, key: &str) {
    facts.note(
        "anti_affinity",
        if is_required { "required" } else { "preferred" },
    );
    facts.note("anti_affinity_key", topology(key));
}

/// Reads a pod's specification. `template` has its labels, unless an operator sets them.
pub(super) fn read(facts: &mut Item, pod: &Item, template: Option<&Item>, objects: &Objects<'_>) {
    let is_own = |term: &Item| {
        template.is_none_or(|template| {
            term.get("labelSelector")
                .is_some_and(|one| selects(one, template))
        })
    };
    for strength in [PREFERRED, REQUIRED] {
        let sections = [
            "podAntiAffinity",
            "advanced.podAntiAffinity",
            "additionalPodAntiAffinity",
        ];
        let mut terms = sections
            .map(|section| pod.each(&format!("affinity.{section}.{strength}")))
            .concat();
        terms.order_by_key(|term| topology(term.word("topologyKey")));
        for term in terms {
            match is_own(term) {
                true => keep_apart(facts, strength == REQUIRED, term.word("topologyKey")),
                false => facts.set("avoids_others", true, &term.place),
            }
        }
    }
    // A selector that other workloads match too can be satisfied on several nodes.
    for term in pod.each(&format!("affinity.podAffinity.{REQUIRED}")) {
        let is_selected = |one: &&Item| {
            term.get("labelSelector")
                .zip(one.field("spec.template"))
                .is_some_and(|(selector, pods)| selects(selector, pods))
        };
        let workloads = ["Deployment", "StatefulSet", "DaemonSet"]
            .into_iter()
            .flat_map(|kind| objects.of(kind).iter().copied());
        if template.is_some()
            && term.word("topologyKey") == HOSTNAME
            && is_own(term)
            && workloads.filter(is_selected).nth(1).is_none()
        {
            facts.set("self_affinity", true, &term.place);
            facts.set("one_node", true, &term.place);
        }
    }
    // The model takes one constraint: a hard one before a soft one, and zones before nodes.
    let is_hard = |term: &Item| term.word("whenUnsatisfiable") != "ScheduleAnyway";
    let spreads = pod
        .all("topologySpreadConstraints")
        .filter(|term| is_own(term));
    if let Some(term) =
        spreads.max_by_key(|term| (is_hard(term), topology(term.word("topologyKey"))))
    {
        let mut spread = Item::at("topology_spread", "", &term.place);
        spread.note("max_skew", term.integer("maxSkew").unwrap_or(1));
        spread.note("topology_key", topology(term.word("topologyKey")));
        if !is_hard(term) {
            spread.note("when_unsatisfiable", "ScheduleAnyway");
        }
        if term.word("nodeTaintsPolicy") == "Honor" {
            spread.note("node_taints_policy", "Honor");
        }
        facts.items.push(spread);
    }
    for toleration in pod
        .all("tolerations")
        .filter(|one| one.word("key").ends_with("/unreachable"))
    {
        if let Some(seconds) = toleration.integer("tolerationSeconds") {
            facts.set("toleration", format!("{seconds}s"), &toleration.place);
        }
    }
    select_nodes(facts, pod, objects);
}

/// Adds a `node` for each node that may take the pods, if they are known.
fn select_nodes(facts: &mut Item, pod: &Item, objects: &Objects<'_>) {
    // CloudNativePG has these fields inside `affinity`.
    let either = |key: &str| [pod.each(key), pod.each(&format!("affinity.{key}"))].concat();
    let (selectors, tolerations) = (either("nodeSelector"), either("tolerations"));
    let terms = either(&format!("nodeAffinity.{REQUIRED}.nodeSelectorTerms"));
    let allowed = |suffix: &str| {
        let plain = selectors
            .iter()
            .flat_map(|one| &one.items)
            .filter(|one| one.key.ends_with(suffix));
        let tests = terms.iter().flat_map(|term| term.all("matchExpressions"));
        let tests = tests
            .filter(|test| test.word("key").ends_with(suffix) && test.word("operator") == "In");
        Vec::from_iter(plain.chain(tests.flat_map(|test| test.all("values"))))
    };
    let fixed = pod.field("nodeName").filter(|name| !name.value.is_empty());
    let named = fixed.map_or_else(|| allowed(HOSTNAME), |name| vec![name]);
    if let [zone] = allowed("/zone")[..] {
        facts.set("one_zone", true, &zone.place);
    }
    if let [node] = named[..] {
        facts.set("one_node", true, &node.place);
    }
    if objects.of("Node").is_empty() || fixed.is_some() {
        facts.items.extend(
            named
                .iter()
                .map(|name| Item::at("node", &name.value, &name.place)),
        );
        return;
    }
    let is_tolerated = |taint: &&Item| {
        let covers = |one: &&Item| {
            ["key", "effect"]
                .iter()
                .all(|key| ["", taint.word(key)].contains(&one.word(key)))
        };
        !repels(taint) || tolerations.iter().any(covers)
    };
    let fits = |node: &&&Item| {
        selectors.iter().all(|one| selects(one, node))
            && (terms.is_empty() || terms.iter().any(|term| selects(term, node)))
            && node.each("spec.taints").iter().all(is_tolerated)
    };
    let nodes = Vec::from_iter(objects.of("Node").iter().filter(fits));
    facts.note("eligible_nodes", nodes.len());
    for node in nodes {
        facts.items.push(Item::at("node", node.id(), &facts.place));
    }
}

/// The only node that can use a PersistentVolume.
fn home(volume: &Item) -> Option<&Item> {
    let tests = volume.each("spec.nodeAffinity.required.nodeSelectorTerms.matchExpressions");
    let tests = tests
        .into_iter()
        .filter(|test| test.word("key") == HOSTNAME && test.word("operator") == "In");
    match Vec::from_iter(tests.flat_map(|test| test.all("values")))[..] {
        [node] if !node.value.is_empty() && !node.value.contains(['$', '{', '<']) => Some(node),
        _ => None,
    }
}

/// Confines pods to the nodes of the volumes that their claims can bind, if each volume has one.
pub(super) fn follow_volumes(facts: &mut Item, volumes: &[&Item]) {
    let homes: Option<Vec<&Item>> = volumes.iter().map(|one| home(one)).collect();
    let mut homes = homes.unwrap_or_default();
    let allowed = BTreeSet::from_iter(facts.all("node").map(|node| &node.value));
    homes.retain(|node| allowed.is_empty() || allowed.contains(&node.value));
    if homes.len() < facts.replicas().max(1) {
        return;
    }
    let nodes = BTreeSet::from_iter(homes.iter().map(|node| &node.value));
    if nodes.len() == 1 {
        facts.set("one_node", true, &homes[0].place);
    } else if nodes.len() == homes.len() && facts.word("anti_affinity") != "required" {
        // A volume takes one claim, so no node has room for a second pod.
        keep_apart(facts, true, HOSTNAME);
    }
    facts.items.retain(|fact| fact.key != "node");
    for node in nodes {
        facts.items.push(Item::at("node", node, &facts.place));
    }
}

/// Whether a taint keeps pods away for good. Those for the conditions of a node pass.
fn repels(taint: &Item) -> bool {
    taint.word("effect") != "PreferNoSchedule"
        && !taint.word("key").starts_with("node.kubernetes.io/")
}

/// Reads the specification of a disruption budget that covers `pods` pods.
pub(super) fn budget(facts: &mut Item, spec: &Item, pods: usize) {
    facts.note("budget", true);
    let Some(item) = spec.field("maxUnavailable").or(spec.field("minAvailable")) else {
        return;
    };
    let Ok(number) = item
        .value
        .trim_end_matches('%')
        .parse::<u16>()
        .map(usize::from)
    else {
        return;
    };
    let count = if item.value.ends_with('%') {
        (number * pods).div_ceil(100)
    } else {
        number
    };
    let evictions = if item.key == "minAvailable" {
        pods.saturating_sub(count)
    } else {
        count
    };
    facts.set("max_unavailable", evictions.min(pods), &item.place);
}

/// The role and the zone of a Node.
pub(super) fn node(object: &Item) -> Item {
    let mut facts = Item::at("machine", "", &object.place);
    facts.note("node", object.id());
    let has_role = |role: &str| label(object, &format!("node-role.kubernetes.io/{role}")).is_some();
    let is_control = ["control-plane", "controlplane", "master"]
        .into_iter()
        .any(has_role);
    facts.note_if("control", is_control);
    if !is_control || !object.each("spec.taints").into_iter().any(repels) {
        facts.note("worker", true);
    }
    let zones = [
        "topology.kubernetes.io/zone",
        "failure-domain.beta.kubernetes.io/zone",
    ];
    if let Some(zone) = zones.iter().find_map(|key| label(object, key)) {
        facts.note("zone", zone);
    }
    if let Some(address) = object
        .each("status.addresses")
        .iter()
        .find(|one| one.word("type") == "InternalIP")
    {
        facts.note("address", address.word("address"));
    }
    if let Some(version) = object.field("status.nodeInfo.kubeletVersion") {
        facts.set("version", &version.value, &version.place);
    }
    facts
}
