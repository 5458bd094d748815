//! Joins the workloads that form one replicated system into an item `cluster`.

use super::daemons::{RAFT, has_word, image_name};
use super::objects::{Doubts, Fields, Objects, label, share_namespace, short, words};
use super::settings::Settings;
use super::workloads::Workload;
use super::{parameters, risks};
use crate::configuration::item::Item;
use crate::configuration::source::Place;
use crate::configuration::syntax::shape::is_among;
use crate::configuration::systems::kafka;
use crate::configuration::systems::parameters::release;
use crate::data::import::{self, Containers};
use crate::sort::Sort;
use std::collections::BTreeMap;

/// Words that tell the workloads of one cluster apart.
const ROLES: &str = "master primary leader source slave slaves replica replicas secondary follower standby worker \
    read arbiter arb garb garbd sentinels controller controllers broker brokers node server seed \
    deployment deploy statefulset sts rc";
/// Images that can promote a replica, and whose settings are not read.
const MANAGERS: &str = "orchestrator maxscale pgpool mha xenon failover";
/// Systems that other systems depend on, and that therefore get their protocol even with one member.
const STORES: &str = "zookeeper etcd consul";
/// Settings of a replica set that is part of a sharded cluster.
const SHARDS: &[&str] = &["shardsvr", "configsvr", "citus_group"];
/// Systems that are hardly ever run as one pod.
const GROUPS: &str = "galera group_replication patroni repmgr redis_cluster";

/// Proxies, the port by which HAProxy does the same, and the systems behind them.
const PROXIES: [(&str, &str, &str); 5] = [
    (
        "proxysql maxscale mysqlrouter router",
        " 3306 ",
        "mysql galera group_replication orchestrator",
    ),
    (
        "pgpool pgbouncer pgcat odyssey",
        " 5432 ",
        "postgresql patroni repmgr cloudnativepg",
    ),
    ("predixy", " 6379 ", "redis redis_sentinel redis_cluster"),
    ("amqproxy", " 5672 ", "rabbitmq"),
    ("mongos", " 27017 ", "mongodb"),
];

/// What the names of the workloads of one cluster have in common.
fn stem(workload: &Workload<'_>) -> String {
    let Some(daemon) = workload.daemon else {
        return workload.cluster.clone();
    };
    let sets =
        ["replset", "replsetname", "replica_set_name"].map(|key| workload.settings.value(key));
    if let Some(set) = sets
        .into_iter()
        .find(|set| set.starts_with(char::is_alphabetic))
    {
        return set.to_owned();
    }
    let name = &workload.facts.name;
    let is_common = |word: &&str| !is_among(word, ROLES) && !is_among(word, daemon.words);
    // Numbers and single letters distinguish single pods; in larger workloads they distinguish clusters.
    match workload.facts.replicas() {
        1 => words(name)
            .filter(|word| word.len() > 1)
            .filter(is_common)
            .collect(),
        _ => name.split('-').filter(is_common).collect(),
    }
}

fn count(group: &[Workload<'_>], role: &str) -> usize {
    let having = group.iter().filter(|one| one.facts.lists("role", role));
    having.map(|one| one.facts.replicas()).sum()
}

fn is_joined(workload: &Workload<'_>) -> bool {
    workload.daemon.is_none_or(|daemon| {
        workload.system != daemon.name || workload.settings.mentions(daemon.joins)
    })
}

/// Whether a workload has several primaries: pods of a known image that are given no source.
fn are_independent(workload: &Workload<'_>) -> bool {
    let (facts, settings) = (&workload.facts, &workload.settings);
    let is_primary = match settings.value("replication_mode") {
        "" => {
            facts.has("official_image") && !is_joined(workload) && !facts.lists("role", "replica")
        }
        mode => is_among(mode, "master primary") && facts.lists("role", "primary"),
    };
    is_among(workload.system, "mysql postgresql redis")
        && is_primary
        && facts.replicas() > 1
        && !settings.is_partial
        && !facts.has("joined_by_hand")
}

/// The items of all workloads: clusters with their workloads inside, and the others alone.
pub(super) fn gather(
    workloads: Vec<Workload<'_>>,
    objects: &Objects<'_>,
    doubts: &mut Doubts,
) -> Vec<Item> {
    let has_manager = workloads
        .iter()
        .filter_map(|one| one.template)
        .flat_map(|one| one.each("spec.containers.image"))
        .any(|image| has_word(&image.value, MANAGERS));
    let (mut found, mut groups) = (Vec::new(), BTreeMap::<_, Vec<Workload<'_>>>::new());
    for mut one in workloads {
        if one.system.is_empty() || one.facts.has("add_on") {
            found.push(one.facts);
            continue;
        }
        one.facts.note("system", one.system);
        let family = one
            .daemon
            .filter(|_| one.system != "redis_cluster")
            .map_or(one.system, |daemon| daemon.name);
        let namespace =
            Some(one.object.word("metadata.namespace")).filter(|name| *name != "default");
        groups
            .entry((family, namespace.unwrap_or_default(), stem(&one)))
            .or_default()
            .push(one);
    }
    let (mut groups, voters): (Vec<_>, Vec<_>) = groups
        .into_values()
        .partition(|group| count(group, "data") > 0);
    // Sentinels, controllers and arbiters with an unrelated name go to the largest cluster of their daemon.
    for group in voters {
        let family = |group: &[Workload<'_>]| group[0].daemon.map(|daemon| daemon.name);
        let near = groups.iter_mut().filter(|other| {
            family(&group).is_some()
                && family(other) == family(&group)
                && share_namespace(other[0].object, group[0].object)
        });
        match near.max_by_key(|other| count(other, "data")) {
            Some(other) => other.extend(group),
            None => {
                doubts.assume_about("kubernetes-any-pod", &group[0].facts.name);
                found.extend(group.into_iter().map(|one| one.facts));
            }
        }
    }
    join_replicas(&mut groups);
    join_single_pods(&mut groups, doubts);
    let stores = Vec::from_iter(
        groups
            .iter()
            .filter(|group| is_among(group[0].system, STORES))
            .map(|group| (group[0].system, group[0].object, name(group))),
    );
    for mut group in groups {
        group.order_by_key(|one| {
            let is = |role| one.facts.lists("role", role);
            (!is("data"), !is("primary"), is("replica"))
        });
        if !is_cluster(&mut group, doubts) {
            found.extend(group.into_iter().map(|one| one.facts));
            continue;
        }
        let mut cluster = describe(&group, objects, doubts);
        let is_managed = match cluster.word("system") {
            "mysql" | "postgresql" => has_manager,
            "redis" => group
                .iter()
                .any(|one| one.settings.mentions(&["sentinel monitor"])),
            _ => false,
        };
        if is_managed {
            cluster.note("partial", true);
            doubts.assume_about("kubernetes-manager", &cluster.name);
        }
        let object = group[0].object;
        let fitting = stores
            .iter()
            .filter(|(system, ..)| *system == cluster.word("store_kind"));
        let nearest = fitting.max_by_key(|(_, other, _)| {
            (std::ptr::eq(*other, object), share_namespace(other, object))
        });
        if let Some((.., name)) = nearest {
            cluster.note("store", name);
        }
        for mut one in group {
            one.facts.note("member", true);
            if one.settings.mentions(SHARDS) {
                one.facts
                    .note("shard_of", format!("{}-sharded", one.system));
            }
            cluster.items.push(one.facts);
        }
        found.push(cluster);
    }
    found
}

/// Adds replicas with an unrelated name to the only other group of their system.
fn join_replicas(groups: &mut Vec<Vec<Workload<'_>>>) {
    for at in (0..groups.len()).rev() {
        let first = &groups[at][0];
        if !is_among(first.system, "mysql postgresql redis") || count(&groups[at], "primary") > 0 {
            continue;
        }
        let are_replicas = count(&groups[at], "replica") == count(&groups[at], "data");
        let is_replicating = groups[at].len() == 1 && is_joined(first);
        let alike = (0..groups.len()).filter(|other| {
            *other != at
                && groups[*other].iter().any(|one| {
                    one.system == first.system
                        && one.facts.replicas() == 1
                        && (are_replicas
                            || is_replicating
                                && groups[*other].len() == 1
                                && one.facts.lists("role", "primary"))
                        && share_namespace(one.object, first.object)
                })
        });
        if let [other] = Vec::from_iter(alike)[..] {
            let replicas = groups.remove(at);
            groups[other - usize::from(other > at)].extend(replicas);
        }
    }
}

/// Adds each lone pod of a clustered system to its like. Other lone pods beside their like are a guess.
fn join_single_pods(groups: &mut Vec<Vec<Workload<'_>>>, doubts: &mut Doubts) {
    for at in (0..groups.len()).rev() {
        let [pod] = &groups[at][..] else { continue };
        let Some(daemon) = pod.daemon.filter(|_| pod.facts.replicas() == 1) else {
            continue;
        };
        let alike = (0..groups.len()).filter(|other| {
            *other != at
                && groups[*other][0]
                    .daemon
                    .is_some_and(|one| one.name == daemon.name)
        });
        let fits = |other: &usize| {
            let other = &groups[*other][0];
            is_among(pod.system, GROUPS)
                && other.system == pod.system
                && share_namespace(other.object, pod.object)
        };
        match alike.max_by_key(fits) {
            Some(other) if fits(&other) => {
                let pod = groups.remove(at);
                groups[other - usize::from(other > at)].extend(pod);
            }
            Some(other) => {
                doubts.assume_about("separate-instances", &pod.facts.name);
                doubts.assume_about("separate-instances", name(&groups[other]));
            }
            None => {}
        }
    }
}

/// Notes as `proxy` the systems, if known, in front of which a workload may stand.
pub(super) fn mark_proxies(workloads: &mut [Workload<'_>], objects: &Objects<'_>) {
    let (others, members): (Vec<_>, Vec<_>) =
        workloads.iter_mut().partition(|one| one.system.is_empty());
    let names = members.iter().flat_map(|one| {
        words(&one.facts.name)
            .take(1)
            .chain(one.daemon.map(|daemon| daemon.name))
    });
    let names = Vec::from_iter(names);
    for one in others
        .into_iter()
        .filter(|one| !members.is_empty() && !one.facts.has("proxy_of"))
    {
        let Some(pod) = one.template.and_then(|template| template.get("spec")) else {
            continue;
        };
        let called = Vec::from_iter(
            pod.all("containers")
                .map(image_name)
                .chain([one.facts.name.as_str()]),
        )
        .join(" ");
        let is =
            |list: fn(&Containers) -> &str| words(&called).any(|word| import::lists(list, word));
        let settings = &mut one.settings;
        settings.add_pod(pod, one.object, objects);
        let leads_there =
            settings.is_partial && !one.facts.has("add_on") || settings.mentions(&names);
        if is(|lists| &lists.proxies) || is(|lists| &lists.web_proxies) && leads_there {
            let fronted = PROXIES.iter().filter(|(proxies, port, _)| {
                has_word(&called, proxies)
                    || has_word(&called, "haproxy") && settings.mentions(&[port])
            });
            one.facts.note(
                "proxy",
                Vec::from_iter(fronted.map(|(.., systems)| *systems)).join(" "),
            );
        }
    }
}

/// Puts each proxy in front of the only cluster whose protocol it speaks. Any other is a guess.
pub(super) fn link_proxies(facts: &mut [Item], doubts: &mut Doubts) {
    let (clusters, others): (Vec<_>, Vec<_>) =
        facts.iter_mut().partition(|one| one.key == "cluster");
    for proxy in others.into_iter().filter(|one| one.has("proxy")) {
        let fitting = clusters
            .iter()
            .filter(|one| is_among(one.word("system"), proxy.word("proxy")));
        let mut services = Vec::from_iter(fitting.map(|one| {
            one.field("workload.shard_of")
                .map_or(&one.name, |whole| &whole.value)
        }));
        services.dedup();
        match services[..] {
            [service] if !proxy.has("add_on") => {
                proxy.note("proxy_of", service);
                doubts.assume_about("kubernetes-proxy", &proxy.name);
            }
            _ => doubts.assume_about("proxy-not-modelled", &proxy.name),
        }
    }
}

fn name(group: &[Workload<'_>]) -> String {
    match (group[0].daemon, group) {
        (None, _) => group[0].cluster.clone(),
        (_, [only]) => only.facts.name.clone(),
        (Some(daemon), _) => {
            let is_shared = |part: &&str| {
                group
                    .iter()
                    .all(|one| one.facts.name.split('-').any(|other| other == *part))
            };
            let shared = Vec::from_iter(group[0].facts.name.split('-').filter(is_shared)).join("-");
            if shared.is_empty() {
                daemon.name.to_owned()
            } else {
                shared
            }
        }
    }
}

/// Whether the pods get the protocol of their system. Where the manifests leave that open, it is a guess.
fn is_cluster(group: &mut [Workload<'_>], doubts: &mut Doubts) -> bool {
    let pods: usize = group.iter().map(|one| one.facts.replicas()).sum();
    if pods == 1 {
        return is_among(group[0].system, STORES) || group[0].system == "kafka";
    }
    if let [_, _, ..] = group
        && let Some(masters) = group.iter_mut().find(|one| are_independent(one))
    {
        masters.facts.note("not_joined", true);
        doubts.assume_about("kubernetes-several-primaries", &masters.facts.name);
        return false;
    }
    if group.iter().any(is_joined) {
        if group.len() > 1 && group[0].daemon.is_some() {
            let names = Vec::from_iter(group.iter().map(|one| one.facts.name.as_str()));
            doubts.assume_about("kubernetes-one-cluster", names.join(" + "));
        }
        return true;
    }
    if let [only] = group
        && only.facts.has("official_image")
        && !only.settings.is_partial
        && !only.facts.has("joined_by_hand")
    {
        only.facts.note("not_joined", true);
        // The audit still checks the settings of what was meant as a cluster.
        return only.facts.word("kind") == "StatefulSet";
    }
    let is_meant = count(group, "replica") > 0
        || group
            .iter()
            .any(|one| one.facts.replicas() > 1 && one.facts.word("kind") == "StatefulSet");
    match is_meant {
        true => doubts.assume_about("kubernetes-replication", name(group)),
        false => doubts.assume_about("kubernetes-any-pod", name(group)),
    }
    is_meant
}

fn describe(group: &[Workload<'_>], objects: &Objects<'_>, doubts: &mut Doubts) -> Item {
    let first = &group[0];
    let special = group
        .iter()
        .find(|one| one.daemon.is_some_and(|daemon| daemon.name != one.system));
    let system = special.unwrap_or(first).system;
    let line = |one: &Workload<'_>| {
        one.facts
            .get("replicas")
            .unwrap_or(one.object)
            .place
            .clone()
    };
    let mut cluster = Item::at("cluster", "", &line(first)).named(&name(group));
    let members = count(group, "data");
    cluster.note("system", system);
    if group
        .iter()
        .all(|one| one.facts.integer("replicas").is_some())
    {
        cluster.note("members", members);
        let (role, voters) = match system {
            "kafka" => ("controller", count(group, "controller")),
            "redis_sentinel" => ("sentinel", count(group, "sentinel")),
            "vault" if !first.settings.mentions(RAFT) => ("", 0),
            "etcd" | "zookeeper" | "consul" | "vault" | "galera" | "group_replication"
            | "mongodb" | "rabbitmq" => (
                "data",
                members + count(group, "arbiter") - count(group, "nonvoting"),
            ),
            _ => ("", 0),
        };
        if let Some(voting) = group.iter().find(|one| one.facts.lists("role", role)) {
            cluster.set("voters", voters, &line(voting));
            if let Some(budget) = voting.facts.get("max_unavailable") {
                cluster.set("evictions", &budget.value, &budget.place);
            }
        }
    }
    if first.daemon.is_none() {
        cluster.note("operated", true);
        doubts.assume_about("kubernetes-operator", &cluster.name);
    }
    if group.iter().any(|one| one.settings.is_partial) {
        cluster.note("partial", true);
        doubts.assume_about("kubernetes-settings", &cluster.name);
    }
    let settings = Vec::from_iter(group.iter().map(|one| &one.settings));
    let tables = match system {
        "kafka" => [
            &kafka::tables(count(group, "controller") == 0)[..],
            &["kraft"],
        ]
        .concat(),
        _ => parameters::tables(system),
    };
    let mut values = parameters::read(&tables, &settings, doubts);
    values.extend(first.image.and_then(|image| {
        Some(Item::at(
            "release",
            &release(system, &image.value)?,
            &image.place,
        ))
    }));
    if !values.is_empty() {
        cluster
            .items
            .push(Item::at("parameters", "", &cluster.place).with(values));
    }
    let mentions = |parts: &[&str]| settings.iter().any(|one| one.mentions(parts));
    if count(group, "arbiter") == 0
        && mentions(&[
            "arbiteronly true",
            "rs_addarb",
            " votes 0 ",
            " 3888 observer",
        ])
    {
        doubts.assume_about("kubernetes-voters", &cluster.name);
    }
    risks::of_cluster(&mut cluster, &first.settings);
    if count(group, "arbiter") > 0 || mentions(&["arbiteronly true", "rs_addarb"]) {
        cluster.note("has_arbiter", true);
    }
    if mentions(SHARDS) {
        doubts.assume_about("kubernetes-shards", &cluster.name);
    }
    match system {
        "kafka" => {
            if count(group, "controller") == 0 {
                cluster.note("store_kind", "zookeeper");
            }
            let topics = topics(&cluster, first.object, objects, doubts);
            cluster.items.extend(topics);
        }
        "patroni"
            if first.daemon.is_some()
                && !mentions(&["patroni_kubernetes", "enable_kubernetes_api"]) =>
        {
            if let Some(store) = STORES.split(' ').find(|store| mentions(&[store])) {
                cluster.note("store_kind", store);
            }
        }
        "vault" if !mentions(RAFT) => cluster.note("store_kind", "consul"),
        "zookeeper" => {
            let uses = ["purgeinterval", "purge_interval", "autopurge_interval"]
                .map(|key| first.settings.after(key));
            if let Some((_, place)) = uses
                .concat()
                .first()
                .filter(|(rest, _)| rest.starts_with("0 "))
            {
                cluster.set("no_purge", true, place);
            }
        }
        "redis_cluster" => {
            if let Ok(copies) = first.settings.value("cluster_replicas").parse::<u8>() {
                cluster.note("cluster_replicas", copies);
            }
        }
        _ => {}
    }
    if let Some((listed, place)) = listed_voters(system, &first.settings).filter(|(listed, _)| {
        cluster
            .integer("voters")
            .is_some_and(|voters| voters != *listed)
    }) {
        cluster.set("listed_voters", listed, place);
        doubts.assume_about("kubernetes-voters", &cluster.name);
    }
    cluster
}

/// The number of voters in the daemon's own settings, if they state it without variables.
fn listed_voters<'a>(system: &str, settings: &'a Settings) -> Option<(usize, &'a Place)> {
    let (key, mark) = match system {
        "zookeeper" => ("servers", " 2888 "),
        "etcd" => ("initial_cluster", " 2380 "),
        "kafka" => ("quorum_voters", "@"),
        _ => return None,
    };
    let [(list, place)] = settings.after(key)[..] else {
        return None;
    };
    let stated = list.split(' ').next()?.parse().ok();
    // A list may go on in further lines.
    let is_whole = settings
        .words()
        .filter(|word| word.contains(mark.trim()))
        .count()
        == list.matches(mark).count();
    let listed = (is_whole && !list.contains('$')).then(|| list.matches(mark).count());
    Some((stated.or(listed).filter(|count| *count > 0)?, place))
}

/// The KafkaTopics of a cluster, with the brokers' defaults filled in.
fn topics(cluster: &Item, kafka: &Item, objects: &Objects<'_>, doubts: &mut Doubts) -> Vec<Item> {
    let mut found = Vec::new();
    for object in objects.near("KafkaTopic", kafka) {
        if label(object, "strimzi.io/cluster") != Some(kafka.id()) {
            continue;
        }
        let mut topic =
            Item::at("topic", "", &object.place).named(&short(&object.id().replace('.', "-")));
        let mut settings = Settings::default();
        settings.add_all(object.field("spec.config"));
        if let Some(item) = object.field("spec.replicas") {
            settings.add("default_replication_factor", &item.value, &item.place);
        }
        topic.note("brokers", cluster.integer("members").unwrap_or(1));
        let replicas = object.field("spec.replicas").unwrap_or(object);
        for default in cluster.all("parameters").flat_map(|all| &all.items) {
            topic.set(&default.key, &default.value, &replicas.place);
        }
        for own in parameters::read(&["kafka"], &[&settings], doubts) {
            topic.set(&own.key, &own.value, &own.place);
        }
        found.push(topic);
    }
    found
}
