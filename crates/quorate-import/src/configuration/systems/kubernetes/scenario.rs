//! The scenario of a Kubernetes cluster: its nodes, its workloads and the systems in its pods.

use super::balancers;
use super::control_plane::{self, setting};
use super::nodes::{API_PORT, Nodes, stated};
use super::objects::{Doubts, Fields};
use super::protocols::{Writer, is_beside};
use crate::configuration::draft::{Backend, Draft, Part, Protocol, quoted};
use crate::configuration::item::Item;
use crate::configuration::machines::free_name;
use crate::configuration::syntax::shape::is_among;
use crate::configuration::systems::parameters::literal;
use crate::configuration::systems::{ensemble, keepalived};
use crate::sort::Sort;
use std::collections::BTreeMap;

/// The most clusters, pods of one cluster, and clusters and workloads together that are simulated.
const MAX_CLUSTERS: usize = 6;
const MAX_MEMBERS: usize = 32;
const MAX_SERVICES: usize = 15;
/// The signals of the protocol, after which no workload can be named.
const SIGNALS: &str = "api reachable controller ready cordoned drained stranded out_of_service";
/// The process of the server of NFS volumes.
const STORAGE: &str = "nfs_volumes";
const TOLERATION: [&str; 3] = [
    "apiServer",
    "extraArgs",
    "default-unreachable-toleration-seconds",
];

/// The nodes that a cluster needs to have one member on each.
fn width(cluster: &Item) -> usize {
    let pods = |beside| {
        cluster
            .all("workload")
            .filter(|one| is_beside(one) == beside)
            .map(Item::replicas)
            .sum::<usize>()
    };
    pods(false).max(pods(true))
}

/// The clusters and the other workloads that are simulated.
fn choose<'a>(facts: &[&'a Item], doubts: &mut Doubts) -> (Vec<&'a Item>, Vec<&'a Item>) {
    let (mut clusters, mut workloads) = (Vec::new(), Vec::new());
    let mut all = Vec::from_iter(
        facts
            .iter()
            .copied()
            .filter(|fact| is_among(&fact.key, "cluster workload")),
    );
    // Stores come before the clusters that need them.
    all.order_by_key(|one| {
        (
            one.key != "cluster",
            one.has("store"),
            one.has("pools"),
            !one.has("proxy_of"),
            !one.has("system"),
            !one.has("served"),
        )
    });
    for one in all {
        let one = one
            .get("workload")
            .filter(|pods| pods.has("not_joined"))
            .unwrap_or(one);
        match one.key.as_str() {
            _ if one.has("add_on") => doubts.assume_about("kubernetes-add-ons", &one.name),
            "cluster" if clusters.len() < MAX_CLUSTERS && width(one) <= MAX_MEMBERS => {
                clusters.push(one)
            }
            "workload" if clusters.len() + workloads.len() < MAX_SERVICES => workloads.push(one),
            _ => doubts.assume_about("kubernetes-left-out", &one.name),
        }
    }
    (clusters, workloads)
}

pub(super) fn write(draft: &mut Draft<'_>) {
    let site = draft.site;
    let facts = Vec::from_iter(site.items("kubernetes"));
    let mut doubts = Doubts::default();
    let (clusters, workloads) = choose(&facts, &mut doubts);
    let has_nodes = site.has("kubeadm") || facts.iter().any(|fact| fact.key == "machine");
    if has_nodes || !clusters.is_empty() || !workloads.is_empty() {
        write_cluster(draft, &facts, &clusters, &workloads, &mut doubts);
    }
    balancers::place(draft);
    for (key, names) in doubts.joined() {
        draft.assume_about(key, names);
    }
}

fn write_cluster(
    draft: &mut Draft<'_>,
    facts: &[&Item],
    clusters: &[&Item],
    workloads: &[&Item],
    doubts: &mut Doubts,
) {
    let all = Vec::from_iter(
        clusters
            .iter()
            .flat_map(|one| one.all("workload"))
            .chain(workloads.iter().copied()),
    );
    let apart = workloads
        .iter()
        .filter(|one| one.word("anti_affinity") == "required")
        .map(|one| one.replicas());
    let needed = apart
        .chain(clusters.iter().map(|one| width(one)))
        .max()
        // A toleration only shows its effect on pods, for which workers are then assumed.
        .unwrap_or(usize::from(setting(draft.site, &TOLERATION).is_some()));
    let nodes = Nodes::find(draft, facts, &all, needed.min(MAX_MEMBERS));
    for one in all.iter().filter(|one| one.word("eligible_nodes") == "0") {
        doubts.assume_about("kubernetes-no-node", &one.name);
    }
    let platform = draft.name("kubernetes");
    let mut protocol = control_plane::write(draft, &platform, &nodes, facts);
    if all.is_empty() && !nodes.workers.is_empty() {
        draft.assume_that("kubernetes-workload");
        protocol.put("workload.pods.replicas", "2", "assumed");
        protocol.time("workload.pods.toleration", setting(draft.site, &TOLERATION));
        draft.service("pods", format!("any({platform}.pods)"));
    }
    draft.add(Part::Protocols, protocol.table);
    let mut services: Vec<(String, String)> = Vec::new();
    let mut writer = Writer {
        draft,
        doubts,
        nodes: &nodes,
        platform: &platform,
        written: BTreeMap::new(),
    };
    for cluster in clusters {
        let mut own = writer.write(cluster);
        let store = clusters
            .iter()
            .filter(|one| one.name == cluster.word("store"));
        for one in store.chain([cluster]).flat_map(|one| one.all("workload")) {
            own.iter_mut()
                .for_each(|(_, up)| require_storage(writer.draft, one, up, writer.doubts));
        }
        if let Some(whole) = cluster.field("workload.shard_of") {
            own.into_iter()
                .for_each(|(_, up)| require(&mut services, &whole.value, up));
        } else if clusters
            .iter()
            .all(|other| other.word("store") != cluster.name)
        {
            services.extend(own);
        }
    }
    let mut names: Vec<String> = Vec::new();
    let mut proxies: BTreeMap<&str, Vec<String>> = BTreeMap::new();
    for workload in workloads {
        let name = free_name(&workload.name, "pods", |name| {
            is_among(name, SIGNALS) || names.iter().any(|one| one == name)
        });
        write_workload(
            draft,
            &nodes,
            workload,
            &format!("protocol.{platform}.workload.{name}"),
            doubts,
        );
        let mut up = format!("any({platform}.{name})");
        require_storage(draft, workload, &mut up, doubts);
        // A pooler is a second way to its database, which keeps its own service.
        if let Some(cluster) = workload.text("pools") {
            match services.iter().find(|(name, _)| name == cluster) {
                Some((_, database)) if !workload.has("for_reads") => {
                    up = format!("{up} and {database}")
                }
                _ => doubts.assume_about("kubernetes-pooler", &workload.name),
            }
        }
        match workload
            .text("proxy_of")
            .filter(|cluster| services.iter().any(|(name, _)| name == cluster))
        {
            Some(cluster) if workload.has("proxy") => proxies.entry(cluster).or_default().push(up),
            Some(cluster) => require(&mut services, cluster, up),
            None => services.push((workload.name.clone(), up)),
        }
        names.push(name);
    }
    for (cluster, ways) in proxies {
        require(&mut services, cluster, format!("({})", ways.join(" or ")));
    }
    if services.len() > 1 {
        draft.assume_that("kubernetes-dependencies");
    }
    draft.services.extend(services);
    for process in draft.processes.clone() {
        for machine in nodes
            .guessed
            .iter()
            .filter(|one| process.machines.contains(one))
        {
            draft.mark_guessed(&[*machine], &process.name);
        }
    }
    // No figure is given for a control plane that is only assumed.
    if !nodes.is_managed() {
        note_single_endpoint(draft, &nodes.control);
        let is_taken = draft.services.iter().any(|(name, _)| name == "api");
        let mut serving = format!("{platform}.api");
        if facts.iter().any(|fact| fact.has("kube_vip")) {
            draft.process("kube_vip", &nodes.control);
            draft.roles(&nodes.control, "kube_vip", "virtual IP");
            draft.assume_that("kubernetes-vip");
            serving += " & proc.kube_vip";
        }
        let api = Backend::new(
            if is_taken { "kubernetes_api" } else { "api" },
            API_PORT,
            nodes.control,
            "kube_apiserver",
            serving,
        );
        draft.backends.push(api);
    }
}

/// Warns if the endpoint of several API servers is the address of one of them.
fn note_single_endpoint(draft: &mut Draft<'_>, control: &[usize]) {
    let site = draft.site;
    for item in stated(site.files(), "controlPlaneEndpoint") {
        if let Some(machine) = ensemble::known(draft, &item.value)
            && control.len() > 1
            && control.contains(&machine)
            && !keepalived::is_virtual(site, &item.value)
        {
            let name = draft.nodes(&[machine]).concat();
            draft.assume_about("kubernetes-endpoint-is-node", name);
        }
    }
}

/// Makes a condition depend on the NFS server, if a workload has its volumes there.
fn require_storage(draft: &mut Draft<'_>, workload: &Item, up: &mut String, doubts: &mut Doubts) {
    if workload.word("nfs") != "true" {
        return;
    }
    doubts.assume_about("kubernetes-nfs", &workload.name);
    if draft.processes.iter().all(|one| one.name != STORAGE) {
        let servers = draft
            .stated_members("nfs", &[])
            .unwrap_or_else(|| vec![draft.machines.invent("nfs")]);
        draft.process(STORAGE, &servers);
    }
    let condition = format!(" and any(proc.{STORAGE})");
    if !up.contains(&condition) {
        up.push_str(&condition);
    }
}

/// Adds a condition to a service, which is created if it is missing.
fn require(services: &mut Vec<(String, String)>, service: &str, condition: String) {
    match services.iter_mut().find(|(name, _)| name == service) {
        Some((_, up)) => *up = format!("{up} and {condition}"),
        None => services.push((service.to_owned(), condition)),
    }
}

fn write_workload(
    draft: &mut Draft<'_>,
    nodes: &Nodes,
    workload: &Item,
    header: &str,
    doubts: &mut Doubts,
) {
    let mut protocol = Protocol::part(draft, "kubernetes", header, "workload");
    let (kind, mut eligible) = (workload.word("kind"), nodes.eligible(draft, workload));
    let placed = nodes.listed(workload, "placed.node");
    if workload.word("volume") == "local" && !placed.is_empty() {
        eligible.retain(|one| placed.contains(one));
    }
    protocol.table.from("kind", quoted(kind), workload);
    if eligible != nodes.workers || eligible.iter().any(|one| nodes.control.contains(one)) {
        protocol.put("on", quoted(&draft.set(&eligible)), "");
    }
    let pods = if kind == "DaemonSet" {
        eligible.len()
    } else {
        workload.replicas()
    };
    if workload.has("not_joined") {
        doubts.assume_about("kubernetes-standalone", &workload.name);
    } else if pods > 1 && (kind == "StatefulSet" || workload.has("system")) {
        doubts.assume_about("kubernetes-any-pod", &workload.name);
    }
    let shown = format!("pods/{}", workload.name);
    let what = workload
        .text("system")
        .or(workload.has("bare_pod").then_some("Pod"))
        .unwrap_or(kind);
    let role = match workload.has("not_joined") {
        true => format!("{pods} standalone {what}"),
        false => format!("{what} of {pods}"),
    };
    for node in &eligible {
        draft.role(*node, &shown, &role);
        if nodes.guessed.contains(node) {
            draft.mark_guessed(&[*node], &shown);
        }
    }
    let has_zones = eligible.iter().any(|one| draft.zones.contains_key(one));
    // Pods that share a ReadWriteOnce claim or require each other share a node, and fail like one pod.
    let is_one = (workload.has("exclusive_claim") || workload.has("self_affinity")) && pods > 1;
    for fact in workload.items.iter().filter(|_| kind != "DaemonSet") {
        match (fact.key.as_str(), fact.value.as_str()) {
            ("replicas", _) if is_one => {
                doubts.assume_about("kubernetes-shared-claim", &workload.name)
            }
            ("max_unavailable", _) if is_one => {}
            (_, "unknown") => {}
            (_, "zone") if !has_zones => {}
            ("anti_affinity", _) if workload.has("together") => {}
            ("together", _) => _ = protocol.from("anti_affinity", quoted("none"), fact),
            ("volume", "network") if has_zones => {
                _ = protocol.from("volume", quoted("zonal"), fact)
            }
            (
                "replicas"
                | "volume"
                | "anti_affinity"
                | "anti_affinity_key"
                | "max_unavailable"
                | "pod_management_policy",
                _,
            ) => {
                protocol.from(&fact.key, literal(&fact.value), fact);
            }
            ("topology_spread", _) if has_zones || fact.word("topology_key") != "zone" => {
                for item in &fact.items {
                    protocol.from(
                        &format!("topology_spread.{}", item.key),
                        literal(&item.value),
                        item,
                    );
                }
            }
            _ => {}
        }
    }
    protocol.time(
        "toleration",
        workload
            .get("toleration")
            .or(setting(draft.site, &TOLERATION)),
    );
    draft.add(Part::Protocols, protocol.table);
}
