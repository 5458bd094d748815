//! The protocol of a replicated system whose members are pods. Each member stays on one node.

use super::nodes::Nodes;
use super::objects::{Doubts, Fields};
use super::parameters::{self, known};
use crate::configuration::draft::{Draft, Part, Protocol, list, quoted};
use crate::configuration::item::Item;
use crate::configuration::machines::free_name;
use crate::configuration::systems::{kafka, postgresql};
use crate::data::operations;
use crate::sort::Sort;
use std::collections::BTreeMap;

/// The most topics of one Kafka cluster that are simulated, each with different settings.
const MAX_TOPICS: usize = 3;

/// Whether the pods of a workload run another process than the members, and can share their nodes.
pub(super) fn is_beside(workload: &Item) -> bool {
    !workload.lists("role", "data") && !workload.lists("role", "arbiter")
}

/// Whether the scheduler has to spread the pods of a workload evenly.
fn must_spread(workload: &Item) -> bool {
    workload.word("anti_affinity") == "required"
        || workload.word("topology_spread.max_skew") == "1"
            && !workload.has("topology_spread.when_unsatisfiable")
}

/// The node of each pod of a cluster with its workload, and whether that is a guess.
fn place<'c>(
    draft: &mut Draft<'_>,
    nodes: &Nodes,
    cluster: &'c Item,
) -> (Vec<(usize, &'c Item)>, bool) {
    let pods = Vec::from_iter(
        cluster
            .all("workload")
            .flat_map(|one| (0..one.replicas()).map(move |index| (one, index))),
    );
    let all = nodes.all();
    let mut nodes_of = |name: &str, pods: usize| {
        let stated = draft
            .stated_members(name, &nodes.workers)
            .unwrap_or_default();
        if stated.len() > pods || stated.iter().any(|node| !all.contains(node)) {
            draft.assume_about("kubernetes-members-misfit", name);
        }
        stated
    };
    let stated = nodes_of(&cluster.name, pods.len());
    // Findings name the workloads, so each can be placed by itself.
    let parts = cluster
        .all("workload")
        .filter(|one| one.name != cluster.name);
    let parts =
        BTreeMap::from_iter(parts.map(|one| (&one.name, nodes_of(&one.name, one.replicas()))));
    let (mut found, mut is_guess) = (Vec::new(), false);
    let mut taken: Vec<(usize, &Item)> = Vec::new();
    for (number, (workload, index)) in pods.into_iter().enumerate() {
        let clashes = |other: &Item| {
            !is_beside(workload) && !is_beside(other)
                || workload
                    .all("role")
                    .any(|role| other.lists("role", &role.value))
        };
        let rivals = Vec::from_iter(
            taken
                .iter()
                .filter(|(_, other)| clashes(other))
                .map(|(node, _)| *node),
        );
        let load = |node: &usize| {
            let in_zone = rivals
                .iter()
                .filter(|one| draft.zones.get(one) == draft.zones.get(node));
            (
                rivals.iter().filter(|one| *one == node).count(),
                in_zone.count(),
            )
        };
        let mut eligible = nodes.eligible(draft, workload);
        if workload.has("self_affinity") && workload.replicas() > 1 {
            eligible.truncate(1);
        }
        let known = parts
            .get(&workload.name)
            .and_then(|own| own.iter().cycle().nth(index))
            .or(stated.iter().cycle().nth(number))
            .copied()
            .or(nodes.listed(workload, "placed.node").get(index).copied());
        is_guess |= known.is_none() && eligible.len() > 1 && !must_spread(workload);
        let Some(node) = known.or(eligible.into_iter().min_by_key(load)) else {
            continue;
        };
        let mut member = node;
        if let (earlier @ 1.., _) = load(&node) {
            member = draft.instance_on(node, &format!("pod{}", earlier + 1));
            if let Some(zone) = draft.zones.get(&node).cloned() {
                draft.zones.insert(member, zone);
            }
        }
        let is_twin = |(other, of): &(usize, &Item)| *other == node && of.name == workload.name;
        if workload.word("anti_affinity") == "required" && taken.iter().any(is_twin) {
            draft.assume_about("kubernetes-anti-affinity", &workload.name);
        }
        taken.push((node, workload));
        found.push((member, workload));
    }
    (found, is_guess && taken.len() > 1)
}

/// Writes the clusters of one Kubernetes cluster.
pub(super) struct Writer<'w, 'a> {
    pub draft: &'w mut Draft<'a>,
    pub doubts: &'w mut Doubts,
    pub nodes: &'w Nodes,
    /// The name of the protocol of Kubernetes.
    pub platform: &'w str,
    /// The protocols so far, by the names of their clusters.
    pub written: BTreeMap<String, String>,
}

/// A cluster with its pods on nodes.
struct Placed<'c> {
    cluster: &'c Item,
    name: String,
    pods: Vec<(usize, &'c Item)>,
    is_guess: bool,
}

impl Placed<'_> {
    fn with(&self, role: &str) -> Vec<usize> {
        let having = self
            .pods
            .iter()
            .filter(|(_, workload)| workload.lists("role", role));
        having.map(|(node, _)| *node).collect()
    }
}

fn reachable(signal: &str) -> String {
    format!("any({signal} & net.clients)")
}

impl Writer<'_, '_> {
    /// Writes a cluster, and returns the names and conditions of its services.
    pub fn write(&mut self, cluster: &Item) -> Vec<(String, String)> {
        let (pods, is_guess) = place(self.draft, self.nodes, cluster);
        if is_guess {
            self.draft
                .assume_about("kubernetes-placement", &cluster.name);
        }
        self.draft.assume_that("kubernetes-members-stay");
        let name = self.draft.name(&cluster.name);
        for count in cluster.each("workload.replicas") {
            count.used(format!("protocol.{name}.on"));
        }
        self.written.insert(cluster.name.clone(), name.clone());
        let placed = Placed {
            cluster,
            name,
            pods,
            is_guess,
        };
        let signal = match cluster.word("system") {
            "kafka" => return self.kafka(&placed),
            "redis" => {
                let servers = placed.with("data");
                let process = self.process(&placed, "redis_server", &servers);
                self.primary(&process, &servers);
                format!(
                    "proc.{process} & {}",
                    self.draft.set(&servers[..servers.len().min(1)])
                )
            }
            "vault" => return vec![(cluster.name.clone(), self.vault(&placed))],
            system => self.protocol(&placed, system),
        };
        vec![(cluster.name.clone(), reachable(&signal))]
    }

    /// Adds a process that no other cluster has, and returns its name.
    fn process(&mut self, placed: &Placed<'_>, program: &str, nodes: &[usize]) -> String {
        let is_taken = |name: &str| self.draft.has_process(name);
        let name = match is_taken(program) {
            true => free_name(&format!("{program}_{}", placed.name), program, is_taken),
            false => program.to_owned(),
        };
        let process = self.draft.process(&name, nodes);
        if placed
            .pods
            .iter()
            .all(|(_, pod)| pod.has("never_restarted"))
        {
            process
                .settings
                .push(("restart", quoted("no"), "restartPolicy: Never"));
        } else if (placed.cluster.word("system"), program) != ("patroni", "postgres") {
            // Patroni starts PostgreSQL itself.
            process.settings.extend([
                (
                    "restart",
                    quoted("always"),
                    "the kubelet restarts containers",
                ),
                ("restart_delay", quoted("10s"), "its first back-off"),
            ]);
        }
        for node in nodes.iter().filter(|_| placed.is_guess) {
            self.draft.mark_guessed(&[*node], &name);
        }
        name
    }

    fn primary(&mut self, process: &str, servers: &[usize]) {
        self.draft
            .ranks(servers, process, 1, ["primary", "replica"]);
    }

    /// Adds an operator for the first state that a kind of protocol does not leave by itself.
    fn recover(&mut self, name: &str, kind: &str) {
        if let Some(recovery) = operations::of(kind).recovery.first() {
            self.draft
                .person(&recovery.when.replace("NAME", name), name, &recovery.action);
        }
    }

    /// The protocol of the store that a cluster needs, if the manifests have it.
    fn store(&mut self, cluster: &Item) -> Option<String> {
        let store = self.written.get(cluster.word("store")).cloned();
        if store.is_none() && cluster.has("store_kind") {
            self.doubts.assume_about("kubernetes-store", &cluster.name);
        }
        store
    }

    /// Returns the signal of the members that take writes.
    fn protocol(&mut self, placed: &Placed<'_>, system: &str) -> String {
        let (cluster, name, platform) = (placed.cluster, &placed.name, self.platform);
        let program = match system {
            "galera" => "mariadb",
            "group_replication" | "orchestrator" => "mysql",
            "postgresql" | "repmgr" | "cloudnativepg" => "postgres",
            "mongodb" => "mongod",
            "redis_sentinel" | "redis_cluster" => "redis_server",
            other => other,
        };
        let (mut members, arbiters, sentinels) = (
            placed.with("data"),
            placed.with("arbiter"),
            placed.with("sentinel"),
        );
        members.extend(arbiters.iter().filter(|_| system == "mongodb"));
        let process = self.process(placed, program, &members);
        let mut on = members.clone();
        on.extend(sentinels.iter().filter(|one| !members.contains(one)));
        let kind = if system == "mysql" {
            "failover_manager"
        } else {
            system
        };
        let mut protocol = self.draft.protocol(name, kind, &on);
        protocol.table.put("process", quoted(&process), "");
        let values = cluster.get("parameters");
        parameters::write(&mut protocol, &parameters::tables(system), values);
        match system {
            "postgresql" | "repmgr" | "patroni" => self.standbys(&mut protocol, values, &members),
            "redis_sentinel" | "redis_cluster"
                if cluster.word("parameters.appendonly") != "true" =>
            {
                protocol.text("save", known(values, "save"));
            }
            _ => {}
        }
        let mut signal = format!("{name}.writable");
        match system {
            "galera" => {
                let ready = quoted(&format!("{name}.ready"));
                let settings = ["ready", "heeds_stop"].map(|key| (key, ready.clone(), ""));
                self.draft.process(&process, &[]).settings.extend(settings);
                if !arbiters.is_empty() {
                    protocol.put(
                        "arbitrators",
                        quoted(&self.process(placed, "garbd", &arbiters)),
                        "",
                    );
                }
                self.recover(name, kind);
            }
            "group_replication" => self.recover(name, kind),
            "mysql" | "postgresql" => {
                self.primary(&process, &members);
                self.draft.assume_that("manual-promotion");
                self.recover(name, "failover_manager");
            }
            "repmgr" => {
                _ = protocol.put(
                    "managers",
                    quoted(&format!("proc.{process}")),
                    "repmgrd runs in the same container",
                )
            }
            "cloudnativepg" | "orchestrator" => {
                protocol.put(
                    "managers",
                    quoted(&format!("{platform}.controller")),
                    "assumed: as available as the control plane",
                );
                protocol.put("cordoned", quoted(&format!("{platform}.cordoned")), "");
                if system == "cloudnativepg" {
                    protocol.put("api_server", quoted(&format!("{platform}.reachable")), "");
                } else {
                    protocol.put("auto_rejoin", "true", "assumed");
                }
            }
            "patroni" => {
                let store = self
                    .store(cluster)
                    .map_or(format!("{platform}.reachable"), |store| {
                        format!("{store}.writable")
                    });
                protocol
                    .put("release", quoted("4.1"), "assumed")
                    .put("store", quoted(&store), "");
                protocol.put(
                    "postgres_process",
                    quoted(&self.process(placed, "postgres", &members)),
                    "",
                );
                // Operators archive by other means than a setting.
                if !["parameters.archive", "operated", "partial"]
                    .iter()
                    .any(|key| cluster.has(key))
                {
                    protocol.put("archive", "false", "no restore_command");
                }
                self.recover(name, kind);
            }
            "rabbitmq" => {
                if let Some(item) = known(values, "cluster_partition_handling") {
                    protocol.from(&item.key, quoted(&item.value), item);
                }
            }
            "mongodb" => {
                if !arbiters.is_empty() {
                    protocol.put("arbiters", quoted(&self.draft.set(&arbiters)), "");
                }
                self.draft.roles(&arbiters, &process, "arbiter");
                for (key, role) in [("votes", "nonvoting"), ("priority", "hidden")] {
                    let names = self.draft.nodes(&placed.with(role));
                    if !names.is_empty() {
                        protocol.put(key, format!("{{ {} = 0 }}", names.join(" = 0, ")), role);
                    }
                }
            }
            "redis_sentinel" => {
                self.primary(&process, &members);
                self.quorum(&mut protocol, cluster, sentinels.len());
                _ = protocol.put(
                    "sentinel_process",
                    quoted(&self.process(placed, "redis_sentinel", &sentinels)),
                    "",
                )
            }
            "redis_cluster" => {
                self.shards(&mut protocol, cluster, &process, &members);
                signal = format!("{name}.whole");
            }
            _ => {}
        }
        self.draft.add(Part::Protocols, protocol.table);
        if system == "rabbitmq" {
            self.doubts.assume_about("kubernetes-queue", &cluster.name);
            let queue = self.draft.name(&format!("{name}_queue"));
            let size = cluster
                .integer("parameters.initial_cluster_size")
                .unwrap_or(3);
            let on = &members[..size.max(1).min(members.len())];
            let mut protocol = self.draft.protocol(&queue, "quorum_queue", on);
            protocol.put("process", quoted(&process), "").put(
                "alive",
                quoted(&format!("{name}.running")),
                "",
            );
            self.draft.add(Part::Protocols, protocol.table);
            signal = format!("{queue}.writable");
        }
        signal
    }

    fn standbys(&mut self, protocol: &mut Protocol, values: Option<&Item>, members: &[usize]) {
        let counted = known(values, "synchronous_number")
            .map(|count| Item::at("", &format!("FIRST {} (*)", count.value), &count.place));
        let names = known(values, "synchronous_standby_names").or(counted.as_ref());
        let commit = known(values, "synchronous_commit");
        postgresql::standbys(self.draft, protocol, members, names, commit);
    }

    fn quorum(&mut self, protocol: &mut Protocol, cluster: &Item, sentinels: usize) {
        let stated = cluster
            .field("parameters.quorum")
            .zip(cluster.integer("parameters.quorum"));
        if let Some((item, quorum)) = stated {
            if quorum > sentinels {
                self.doubts
                    .assume_about("kubernetes-sentinel-quorum", &cluster.name);
            }
            protocol.from("quorum", quorum.min(sentinels).to_string(), item);
        } else if sentinels > 0 {
            protocol.put(
                "quorum",
                (sentinels / 2 + 1).to_string(),
                "assumed: a majority",
            );
        }
    }

    /// The condition that Vault answers, with its own Raft or with Consul as its storage.
    fn vault(&mut self, placed: &Placed<'_>) -> String {
        let servers = placed.with("data");
        let process = self.process(placed, "vault", &servers);
        self.draft.assume_that("vault-unseal");
        if placed.cluster.has("store_kind") {
            let store = self
                .store(placed.cluster)
                .map(|store| format!(" and any({store}.writable)"));
            return reachable(&format!("proc.{process}")) + &store.unwrap_or_default();
        }
        let mut protocol = self.draft.protocol(&placed.name, "consul", &servers);
        protocol.put("process", quoted(&process), "").put(
            "autopilot.cleanup_dead_servers",
            "false",
            "Vault's default",
        );
        parameters::write(&mut protocol, &["vault"], placed.cluster.get("parameters"));
        self.draft.assume_about("consul-raft", &process);
        self.draft.add(Part::Protocols, protocol.table);
        reachable(&format!("{}.writable", placed.name))
    }

    /// Assigns masters and replicas as `redis-cli --cluster create` does.
    fn shards(
        &mut self,
        protocol: &mut Protocol,
        cluster: &Item,
        process: &str,
        members: &[usize],
    ) {
        let copies = cluster.integer("cluster_replicas").unwrap_or_else(|| {
            self.doubts
                .assume_about("kubernetes-redis-shards", &cluster.name);
            usize::from(members.len() >= 6)
        });
        let names = self.draft.nodes(members);
        let (masters, replicas) = names.split_at(names.len() / (copies + 1));
        self.draft
            .ranks(members, process, masters.len(), ["master", "replica"]);
        let pairs = replicas.iter().zip(masters.iter().cycle().skip(1));
        let pairs = Vec::from_iter(
            pairs.map(|(replica, master)| format!("{replica} = {}", quoted(master))),
        );
        protocol.put("masters", list(masters), "").put(
            "replicas",
            format!("{{ {} }}", pairs.join(", ")),
            "",
        );
    }

    fn kafka(&mut self, placed: &Placed<'_>) -> Vec<(String, String)> {
        let (cluster, name) = (placed.cluster, &placed.name);
        let (brokers, mut controllers) = (placed.with("data"), placed.with("controller"));
        let process = self.process(placed, "kafka", &brokers);
        self.draft.roles(&brokers, &process, "broker");
        let (store, tables) = (self.store(cluster), kafka::tables(controllers.is_empty()));
        let controller = if let Some(store) = store {
            self.doubts
                .assume_about("kubernetes-kafka-zookeeper", &cluster.name);
            format!("{store}.committing")
        } else if controllers.is_empty() {
            format!("{}.controller", self.platform)
        } else {
            controllers.order();
            let own = match cluster.all("workload").any(is_beside) {
                true => self.process(placed, "kafka_controller", &controllers),
                false => process.clone(),
            };
            for node in &controllers {
                let is_both = own == process && brokers.contains(node);
                self.draft.role(
                    *node,
                    &own,
                    if is_both {
                        "broker, controller"
                    } else {
                        "controller"
                    },
                );
            }
            let mut protocol = self.draft.protocol(name, "kraft", &controllers);
            protocol.put("process", quoted(&own), "");
            parameters::write(&mut protocol, &["kraft"], cluster.get("parameters"));
            self.draft.add(Part::Protocols, protocol.table);
            format!("{name}.committing")
        };
        let defaults = Item::at("", "", &cluster.place);
        let mut topics = cluster.each("topic");
        if topics.is_empty() {
            topics.push(cluster.get("parameters").unwrap_or(&defaults));
            if brokers.len() > 1 && !cluster.has("parameters.default_replication_factor") {
                self.doubts.assume_about("kubernetes-topics", &cluster.name);
            }
        }
        let shape = |topic: &&Item| {
            ["default_replication_factor", "min_insync_replicas"]
                .map(|key| topic.integer(key).unwrap_or(1))
        };
        topics.order_by_key(shape);
        let count = topics.len();
        topics.dedup_by_key(|topic| shape(topic));
        if topics.len() < count {
            self.doubts
                .assume_about("kubernetes-equal-topics", &cluster.name);
        }
        let mut services = Vec::new();
        for (index, topic) in topics.into_iter().enumerate() {
            if index >= MAX_TOPICS {
                self.doubts.assume_about("kubernetes-left-out", &topic.name);
                continue;
            }
            let [factor, in_sync] = shape(&topic);
            let copies = factor.max(1).min(brokers.len());
            let title = if topic.name.is_empty() {
                &cluster.name
            } else {
                &topic.name
            };
            if factor.max(in_sync) > copies {
                self.doubts.assume_about("kubernetes-topic-size", title);
            }
            let partition = self.draft.name(&format!("{title}_partition"));
            let mut protocol = self.draft.protocol(&partition, "kafka", &brokers[..copies]);
            protocol.put("process", quoted(&process), "").put(
                "controller",
                quoted(&controller),
                "",
            );
            if let Some(item) = known(Some(topic), "min_insync_replicas") {
                protocol.from(&item.key, in_sync.min(copies).to_string(), item);
            }
            parameters::write(&mut protocol, &tables, Some(topic));
            self.draft.add(Part::Protocols, protocol.table);
            services.push((title.clone(), reachable(&format!("{partition}.writable"))));
        }
        services
    }
}
