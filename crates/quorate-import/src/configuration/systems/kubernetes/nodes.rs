//! The control-plane nodes and workers of a cluster, and their zones.

use super::objects::Fields;
use crate::configuration::draft::Draft;
use crate::configuration::intake::Intake;
use crate::configuration::item::Item;
use crate::configuration::machines::{bare, dedup, is_self, port_of};
use crate::configuration::site::{File, Host};
use std::collections::{BTreeMap, BTreeSet};

pub(super) const API_PORT: u16 = 6443;
/// The number of workers, zones and nodes of a managed control plane, where no file shows any.
const USUAL: usize = 3;
const OWN_NAMES: [&str; 5] = [
    "nodeRegistration.name",
    "staticPod.node",
    "localAPIEndpoint.advertiseAddress",
    "controlPlane.localAPIEndpoint.advertiseAddress",
    "staticPod.address",
];
const PEERS: &str = "etcd.local.extraArgs.initial-cluster";

#[derive(Default)]
pub(super) struct Nodes {
    pub control: Vec<usize>,
    /// The nodes that take pods.
    pub workers: Vec<usize>,
    /// Those that no file shows.
    pub guessed: Vec<usize>,
    /// By the names in manifests.
    named: BTreeMap<String, usize>,
}

/// The values at a path in all kubeadm files.
pub(super) fn stated<'a>(files: impl IntoIterator<Item = &'a File>, path: &str) -> Vec<&'a Item> {
    let own = files
        .into_iter()
        .filter(|file| file.format.name == "kubeadm");
    own.flat_map(|file| file.root.each(path)).collect()
}

/// Not a placeholder, nor what `kubeadm config print init-defaults` writes.
fn is_real(name: &&str) -> bool {
    !is_self(name) && !name.contains(['$', '{', '<']) && !["node", "1.2.3.4"].contains(name)
}

pub(super) fn own_names(host: &Host) -> Vec<&str> {
    let items = OWN_NAMES.iter().flat_map(|path| stated(&host.files, path));
    items
        .map(|item| item.value.as_str())
        .filter(is_real)
        .collect()
}

/// The address of the node that a file is for.
pub(super) fn instance(file: &File) -> Option<String> {
    let items = OWN_NAMES[2..].iter().flat_map(|path| stated([file], path));
    items
        .map(|item| item.value.as_str())
        .find(is_real)
        .map(bare)
}

/// The longest list of API servers that a load balancer has.
pub(super) fn balanced<'a>(files: impl IntoIterator<Item = &'a File>) -> Vec<&'a str> {
    let server = |item: &'a Item| match item.key.as_str() {
        "server" => item
            .words()
            .next()
            .filter(|one| port_of(one) == Some(API_PORT)),
        "real_server" => {
            let mut words = item.name.split([' ', ':']).chain(item.words());
            let address = words.next()?;
            (words.next()?.parse() == Ok(API_PORT)).then_some(address)
        }
        _ => None,
    };
    let sections = files.into_iter().flat_map(|file| {
        file.root
            .items
            .iter()
            .chain(file.root.descendants("upstream"))
    });
    let lists = sections.map(|section| Vec::from_iter(section.items.iter().filter_map(server)));
    lists.max_by_key(Vec::len).unwrap_or_default()
}

/// The members of stacked etcd by name. Each node lists only itself and those that joined before it.
fn peers<'a>(files: impl IntoIterator<Item = &'a File>) -> BTreeMap<&'a str, &'a str> {
    let members = stated(files, PEERS)
        .into_iter()
        .flat_map(|list| list.value.split(','));
    members
        .filter_map(|member| member.split_once('='))
        .collect()
}

/// Whether the files of kubeadm list the control-plane nodes, or a balancer lists others than these.
pub(super) fn knows_better(files: &[File], nodes: &[Item]) -> bool {
    let servers = BTreeSet::from_iter(balanced(files).into_iter().map(bare));
    let control = Vec::from_iter(nodes.iter().filter(|one| one.has("control")));
    let is_served = |one: &&Item| {
        one.text("address")
            .is_none_or(|address| servers.contains(address))
    };
    let agrees =
        servers.is_empty() || servers.len() == control.len() && control.iter().all(is_served);
    !agrees || peers(files).len() > 1 || !stated(files, "staticPod").is_empty()
}

/// Adds the workers of which only /etc was copied, and the totals that audit rules need.
pub(super) fn survey(intake: &Intake<'_>, facts: &mut Vec<Item>) {
    let files = &intake.files;
    let machines = Vec::from_iter(facts.iter().filter(|fact| fact.key == "machine"));
    let anchors = [
        stated(files, "controlPlaneEndpoint"),
        stated(files, "staticPod"),
        machines.clone(),
    ]
    .concat();
    let Some(anchor) = anchors.first() else {
        return;
    };
    let mut totals = Item::at("nodes", "", &anchor.place);
    let count = |role| machines.iter().filter(|one| one.has(role)).count();
    // A single peer is only the first node of any number.
    let joined = Some(peers(files).len())
        .filter(|count| *count > 1)
        .unwrap_or(0);
    totals.note(
        "control_plane",
        count("control").max(balanced(files).len()).max(joined),
    );
    totals.note("workers", count("worker"));
    let announces = |text: &str| {
        text.contains("kube-vip") && (text.contains("cp_enable") || text.contains("--controlplane"))
    };
    if balanced(files).is_empty()
        && intake
            .tree
            .sources()
            .any(|(source, _)| announces(&source.text))
    {
        totals.note("kube_vip", true);
    }
    totals.note_if("stacked", stated(files, "etcd.external").is_empty());
    if machines.iter().all(|one| one.has("zone")) {
        totals.note(
            "zones",
            BTreeSet::from_iter(machines.iter().map(|one| one.word("zone"))).len(),
        );
    }
    if machines.is_empty() {
        let control = BTreeSet::from_iter(
            stated(files, "staticPod")
                .into_iter()
                .map(|pod| &pod.place.source.host),
        );
        for (path, host) in &intake.tree.hosts {
            if path.ends_with("etc/kubernetes/kubelet.conf") && !control.contains(host) {
                let mut worker = Item::at("machine", "", &totals.place);
                worker.note("node", host);
                worker.note("worker", true);
                facts.push(worker);
            }
        }
    }
    facts.push(totals);
}

impl Nodes {
    /// `needed` is the number of workers on which all pods that belong apart can be apart.
    pub fn find(
        draft: &mut Draft<'_>,
        facts: &[&Item],
        workloads: &[&Item],
        needed: usize,
    ) -> Nodes {
        let mut nodes = Nodes::default();
        let mut zones = BTreeMap::new();
        for fact in facts.iter().filter(|fact| fact.key == "machine") {
            let machine = nodes.meet(
                draft,
                fact.used("protocol.kubernetes.on").word("node"),
                fact.word("address"),
            );
            nodes.control.extend(fact.has("control").then_some(machine));
            nodes.workers.extend(fact.has("worker").then_some(machine));
            if let Some(zone) = fact.text("zone") {
                let zone = zones
                    .entry(zone)
                    .or_insert_with(|| draft.name(&format!("zone_{zone}")));
                draft.zones.insert(machine, zone.clone());
            }
        }
        nodes.find_control(draft);
        let hinted = facts.iter().find_map(|fact| fact.text("hinted_in"));
        let is_known = !nodes.workers.is_empty();
        for name in workloads
            .iter()
            .flat_map(|one| [one.each("node"), one.each("placed.node")].concat())
        {
            let machine = nodes.meet(draft, &name.value, "");
            if !nodes.control.contains(&machine) {
                nodes.workers.push(machine);
            }
        }
        dedup(&mut nodes.workers);
        if let Some(stated) = draft.stated_members("worker", &nodes.workers) {
            nodes.workers = stated;
        } else if let Some(file) = hinted {
            draft.assume_about("kubernetes-nodes-hinted", file);
        } else if !is_known && workloads.is_empty() && needed == 0 {
            draft.assume_that("kubernetes-no-workers");
        } else if !is_known {
            for _ in nodes.workers.len()..needed.max(USUAL) {
                let machine = draft.machines.invent("worker");
                nodes.workers.push(machine);
                nodes.guessed.push(machine);
            }
            draft.assume_about("kubernetes-workers", nodes.workers.len());
        }
        dedup(&mut nodes.workers);
        let mut zones = Vec::from_iter(zones.into_values());
        let uses_zones = |one: &&Item| {
            [
                one.word("anti_affinity_key"),
                one.word("topology_spread.topology_key"),
            ]
            .contains(&"zone")
        };
        if (!is_known || hinted.is_some() && nodes.is_managed())
            && zones.is_empty()
            && workloads.iter().any(uses_zones)
        {
            draft.assume_that("kubernetes-zones");
            zones.extend((1..=USUAL).map(|number| draft.name(&format!("zone{number}"))));
        }
        // An assumed control plane must not fail with a zone of the workers.
        let control = (!nodes.is_managed()).then_some(&nodes.control);
        for group in control.into_iter().chain([&nodes.workers]) {
            for (machine, zone) in group.iter().zip(zones.iter().cycle()) {
                draft.zones.entry(*machine).or_insert_with(|| zone.clone());
            }
        }
        nodes
    }

    /// The machine with this name. Clouds put a node's address in its name, which a scenario must not hold.
    fn meet(&mut self, draft: &mut Draft<'_>, name: &str, address: &str) -> usize {
        *self.named.entry(name.to_owned()).or_insert_with(|| {
            let has_address = name
                .split(['-', '.'])
                .filter(|part| part.parse::<u8>().is_ok())
                .count()
                >= 4;
            match (has_address, address) {
                (true, "") => draft.machines.invent("node"),
                (true, _) => draft.machines.meet(address, 0),
                (false, _) => draft.machines.introduce(name, address, 0),
            }
        })
    }

    fn find_control(&mut self, draft: &mut Draft<'_>) {
        let site = draft.site;
        let has_nodes = !self.control.is_empty();
        let (mut hosts, mut joining) = (Vec::new(), Vec::new());
        for (at, host) in site.with("kubeadm") {
            let says = |path, value| {
                stated(&host.files, path)
                    .iter()
                    .any(|item| item.value == value)
            };
            if says("staticPod.kind", "kube-apiserver") {
                self.control
                    .extend((!has_nodes).then(|| draft.machines.of_host(at)));
                hosts.push(at);
            } else if says("kind", "JoinConfiguration")
                && !says("kind", "ClusterConfiguration")
                && stated(&host.files, "controlPlane").is_empty()
            {
                joining.push(at);
            } else if !says("staticPod.kind", "etcd") {
                hosts.push(at);
            }
        }
        let shown = self.control.len();
        if !has_nodes {
            if stated(site.files(), "etcd.external").is_empty() {
                for (name, address) in peers(site.files()) {
                    let machine = self.meet(draft, name, address);
                    self.control.push(machine);
                }
            }
            let named = joining
                .iter()
                .filter(|at| !site.hosts[**at].name.is_empty());
            self.workers
                .extend(named.map(|at| draft.machines.of_host(*at)));
        }
        let addresses = balanced(site.files());
        for item in [
            stated(site.files(), PEERS),
            stated(site.files(), "controlPlaneEndpoint"),
        ]
        .concat()
        {
            item.used("protocol.dcs.on");
        }
        if !has_nodes {
            self.control
                .extend(draft.machines.meet_all(&addresses, &hosts));
        }
        // A configuration that names no node is that of the listed ones.
        let is_listed = !self.control.is_empty();
        let mut is_sure = has_nodes || !addresses.is_empty();
        for at in hosts {
            let machine = draft.machines.of_host(at);
            if !is_listed {
                self.control.push(machine);
            } else if has_nodes
                && addresses.is_empty()
                && draft.machines.is_placeholder(machine)
                && !self.all().contains(&machine)
            {
                draft.machines.absorb(self.control[0], machine);
            } else if !has_nodes && !own_names(&site.hosts[at]).is_empty() {
                is_sure &= self.control.contains(&machine);
            }
        }
        dedup(&mut self.control);
        is_sure |= shown >= USUAL && shown == self.control.len();
        // Without an endpoint, kubeadm lets no second node join the control plane.
        is_sure |= self.control.len() == 1
            && stated(site.files(), "controlPlaneEndpoint").is_empty()
            && stated(site.files(), "kind")
                .iter()
                .any(|kind| kind.value == "ClusterConfiguration");
        if let Some(stated) = draft.stated_members("control-plane", &self.control) {
            self.control = stated;
            dedup(&mut self.control);
        } else if self.control.is_empty() {
            draft.assume_that("kubernetes-managed");
            self.control
                .resize_with(USUAL, || draft.machines.invent("control"));
            self.guessed.extend(&self.control);
        } else if !is_sure {
            draft.assume_about("kubernetes-control-plane", self.control.len());
        }
    }

    /// Whether the control plane is only assumed.
    pub fn is_managed(&self) -> bool {
        self.control.iter().all(|one| self.guessed.contains(one))
    }

    pub fn all(&self) -> Vec<usize> {
        Vec::from_iter(BTreeSet::from_iter(
            self.control.iter().chain(&self.workers).copied(),
        ))
    }

    /// The nodes of the cluster that a workload names at a path.
    pub fn listed(&self, workload: &Item, path: &str) -> Vec<usize> {
        let named = workload
            .each(path)
            .into_iter()
            .filter_map(|name| self.named.get(&name.value).copied());
        named
            .filter(|one| self.workers.contains(one) || self.control.contains(one))
            .collect()
    }

    /// The nodes that may take the pods of a workload.
    pub fn eligible(&self, draft: &Draft<'_>, workload: &Item) -> Vec<usize> {
        let mut found = self.listed(workload, "node");
        if found.is_empty() {
            let zone = self
                .workers
                .first()
                .and_then(|first| draft.zones.get(first));
            found.extend(
                self.workers
                    .iter()
                    .filter(|one| !workload.has("one_zone") || draft.zones.get(one) == zone),
            );
        }
        dedup(&mut found);
        found
    }
}
