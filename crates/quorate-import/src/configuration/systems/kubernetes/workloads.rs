//! Deployments, StatefulSets and DaemonSets, with the objects that refer to their pods.

use super::daemons::{self, Daemon, has_word};
use super::objects::{Doubts, Fields, Objects, label, selects, share_namespace, short};
use super::settings::Settings;
use super::{risks, scheduling, volumes};
use crate::configuration::item::Item;
use crate::configuration::source::Source;
use crate::configuration::syntax::shape::is_among;
use std::sync::Arc;

/// The most pods that the model takes for one workload.
const MAX_REPLICAS: usize = 10_000;
const KINDS: &str = "Deployment StatefulSet PetSet DaemonSet ReplicaSet ReplicationController DeploymentConfig Rollout Pod";
/// What follows the name of a workload in the names of its Services and budgets.
const SUFFIXES: &str =
    "-pdb -budget -svc -service -headless -hs -cs -client -lb -nodeport -external";
const ADD_ON_NAMESPACES: &str = "kube-system kube-flannel kubernetes-dashboard cert-manager metallb-system \
    calico-system local-path-storage flux-system cnpg-system longhorn-system";

/// A set of like pods.
pub(super) struct Workload<'a> {
    pub object: &'a Item,
    /// What the scenario and the audit rules read.
    pub facts: Item,
    /// The template of its pods, unless an operator creates them.
    pub template: Option<&'a Item>,
    pub daemon: Option<&'static Daemon>,
    /// The daemon's image, if its tag can be taken for the daemon's release.
    pub image: Option<&'a Item>,
    /// The replicated system that it is part of; empty if none.
    pub system: &'static str,
    /// The name of that cluster, where an operator's resource states it.
    pub cluster: String,
    pub settings: Settings,
}

impl<'a> Workload<'a> {
    /// `default` is the number of pods where `replicas` is missing.
    pub fn new(
        object: &'a Item,
        name: &str,
        kind: &str,
        replicas: Option<&Item>,
        default: usize,
    ) -> Workload<'a> {
        let mut facts = Item::at("workload", "", &object.place).named(&short(name));
        facts.note("kind", kind);
        facts.note("replicas", default);
        if let Some(item) = replicas {
            match item.value.parse::<usize>() {
                Ok(count) if count <= MAX_REPLICAS => facts.set("replicas", count, &item.place),
                _ => facts.set("replicas", "unknown", &item.place),
            }
        }
        Workload {
            object,
            facts,
            template: None,
            daemon: None,
            image: None,
            system: "",
            cluster: String::new(),
            settings: Settings::default(),
        }
    }

    pub fn join(&mut self, system: &'static str, roles: &str) {
        self.system = system;
        for role in roles.split_whitespace() {
            self.facts
                .items
                .push(Item::at("role", role, &self.object.place));
        }
    }
}

/// The workload that an object of a built-in kind describes.
pub(super) fn read<'a>(object: &'a Item, objects: &Objects<'_>) -> Option<Workload<'a>> {
    let (kind, name) = (object.word("kind"), object.id());
    let template = if kind == "Pod" {
        object
    } else {
        object.field("spec.template")?
    };
    let pod = template
        .get("spec")
        .filter(|pod| is_among(kind, KINDS) && pod.has("containers.image"))?;
    let modelled = match kind {
        "StatefulSet" | "PetSet" | "Pod" => "StatefulSet",
        "DaemonSet" => kind,
        _ => "Deployment",
    };
    let mut replicas = object.field("spec.replicas");
    for (scaler, key) in [
        ("ScaledObject", "spec.minReplicaCount"),
        ("HorizontalPodAutoscaler", "spec.minReplicas"),
    ] {
        let scales = |one: &&Item| {
            one.word("spec.scaleTargetRef.name") == name
                && ["", kind].contains(&one.word("spec.scaleTargetRef.kind"))
        };
        if let Some(scaler) = objects.near(scaler, object).into_iter().find(scales) {
            replicas = scaler.field(key).filter(|item| item.value != "0");
        }
    }
    let mut workload = Workload::new(object, name, modelled, replicas, 1);
    let daemon = daemons::find(name, pod, kind == "StatefulSet");
    (workload.template, workload.daemon) = (Some(template), daemon.map(|(daemon, _)| daemon));
    workload.image = daemon
        .filter(|(daemon, container)| daemon.is_plain(daemons::image_name(container)))
        .and_then(|(_, container)| container.get("image"));
    let facts = &mut workload.facts;
    scheduling::read(facts, pod, Some(template), objects);
    volumes::read(
        facts,
        object,
        pod,
        daemon.map(|(_, container)| container),
        objects,
    );
    risks::of_pod(facts, pod, daemon.map(|(_, container)| container), objects);
    let serves = |service: &&Item| {
        service
            .field("spec.selector")
            .is_some_and(|one| !one.items.is_empty() && selects(one, template))
    };
    let services = Vec::from_iter(objects.near("Service", object).into_iter().filter(serves));
    let is_served = !services.is_empty();
    for service in services {
        risks::of_service(facts, service, pod);
    }
    let is_add_on = daemon.is_none()
        && (is_among(object.word("metadata.namespace"), ADD_ON_NAMESPACES)
            || has_word(name, "operator provisioner exporter")
            || has_word(pod.word("containers.image"), "provisioner")
            || name.ends_with("controller-manager"));
    for (key, holds) in [
        ("served", is_served),
        (
            "add_on",
            is_add_on
                || !is_served && (kind == "DaemonSet" || kind == "Pod" && !facts.has("keeps_data")),
        ),
        ("bare_pod", kind == "Pod"),
        (
            "never_restarted",
            kind == "Pod" && pod.word("restartPolicy") == "Never",
        ),
        ("no_readiness_probe", !pod.has("containers.readinessProbe")),
        (
            "official_image",
            daemon.is_some_and(|(_, one)| daemons::is_official(one)),
        ),
    ] {
        facts.note_if(key, holds);
    }
    if let Some(governing) = object.field("spec.serviceName").filter(|_| is_served)
        && objects.named("Service", &governing.value, object).is_none()
    {
        facts.set("service_missing", true, &governing.place);
    }
    if kind == "Pod" {
        // Nothing replaces a bare pod, so it waits for its node.
        facts.note("volume", "local");
    }
    for (key, path, values) in [
        (
            "pod_management_policy",
            "spec.podManagementPolicy",
            "Parallel",
        ),
        ("strategy", "spec.strategy.type", "Recreate"),
        ("no_surge", "spec.strategy.rollingUpdate.maxSurge", "0 0%"),
        (
            "removed_api",
            "apiVersion",
            "extensions/v1beta1 apps/v1beta1 apps/v1beta2",
        ),
    ] {
        if let Some(item) = object
            .field(path)
            .filter(|item| is_among(&item.value, values))
        {
            facts.set(key, &item.value, &item.place);
        }
    }
    if let Some(item) = object.field("spec.strategy.rollingUpdate.maxUnavailable")
        && (item.value == "100%"
            || item
                .value
                .parse()
                .is_ok_and(|count: usize| count >= facts.replicas()))
    {
        facts.set("strategy", "Recreate", &item.place);
    }
    Some(workload)
}

/// Notes what the commands of a README or script do to the pods of a daemon after their start.
pub(super) fn add_instructions(workload: &mut Workload<'_>, instructions: &[Arc<Source>]) {
    // Other daemons cannot be joined without a setting.
    let Some(daemon) = workload
        .daemon
        .filter(|one| is_among(one.name, "mysql postgresql redis rabbitmq"))
    else {
        return;
    };
    for text in instructions.iter().map(|source| &source.text) {
        if daemon
            .joins
            .iter()
            .chain(&["addInstance"])
            .any(|word| text.contains(word) || text.contains(&word.to_uppercase()))
        {
            workload.facts.note("joined_by_hand", true);
        }
        if let Some(count) = text
            .split_once("--cluster-replicas ")
            .and_then(|(_, rest)| rest.get(..1))
        {
            workload
                .settings
                .add("cluster_replicas", count, &workload.object.place);
        }
    }
}

/// Finds the system and roles of a workload with a daemon, once its image's files are in its settings.
pub(super) fn classify(workload: &mut Workload<'_>, objects: &Objects<'_>) -> Option<()> {
    let (object, pod) = (workload.object, workload.template?.get("spec")?);
    let (daemon, container) =
        daemons::find(object.id(), pod, object.word("kind") == "StatefulSet")?;
    // These systems are often joined by a Job that runs their client.
    for job in objects
        .near("Job", object)
        .into_iter()
        .filter(|_| is_among(daemon.name, "mysql redis"))
    {
        if let Some(setup) = job
            .field("spec.template.spec")
            .filter(|one| has_word(one.word("containers.image"), daemon.words))
        {
            workload.settings.add_pod(setup, job, objects);
        }
    }
    let defaults = daemons::image_defaults(container);
    workload.settings.add("", defaults, &container.place);
    workload.settings.add_pod(pod, object, objects);
    if let Some((rest, place)) = workload.settings.after("force_new_cluster").first()
        && rest
            .split_whitespace()
            .next()
            .is_none_or(|word| !is_among(word, "false 0 no ?") && !word.starts_with('$'))
    {
        workload.facts.set("forces_new_cluster", true, place);
    }
    volumes::check_data_directory(
        &mut workload.facts,
        daemon.name,
        container,
        &workload.settings,
    );
    if daemon.name == "vault" && !workload.settings.mentions(daemons::RAFT) {
        workload.facts.items.retain(|fact| fact.key != "ephemeral");
    }
    if daemon.name == "etcd" {
        risks::of_quorum_probes(&mut workload.facts, container, &workload.settings);
    }
    let (system, roles) =
        daemons::classify(daemon, object.id(), pod, container, &workload.settings)?;
    workload.join(system, roles);
    Some(())
}

/// Adds where the pods of a workload are running, as `placed.node`.
pub(super) fn locate(workload: &mut Workload<'_>, objects: &Objects<'_>) {
    let prefix = format!("{}-", workload.facts.name);
    let selector = workload
        .template
        .and(workload.object.field("spec.selector"));
    let mut placed = Item::at("placed", "", &workload.object.place);
    for pod in objects.near("Pod", workload.object) {
        let is_own = pod
            .id()
            .strip_prefix(&prefix)
            .is_some_and(|rest| match selector {
                Some(selector) => selects(selector, pod),
                None => rest.parse::<u16>().is_ok(),
            });
        if is_own
            && pod.has("spec.nodeName")
            && !is_among(pod.word("status.phase"), "Failed Succeeded")
        {
            placed
                .items
                .push(Item::at("node", pod.word("spec.nodeName"), &placed.place));
        }
    }
    if let [first, _, ..] = &placed.items[..]
        && placed.items.iter().all(|one| one.value == first.value)
    {
        workload.facts.note("together", true);
    }
    if !placed.items.is_empty() {
        workload.facts.items.push(placed);
    }
}

/// Applies the disruption budgets. Returns the budgets and Services that miss the pods they are named after.
pub(super) fn link(workloads: &mut [Workload<'_>], objects: &Objects<'_>) -> Vec<Item> {
    let mut found = Vec::new();
    for object in objects
        .of("PodDisruptionBudget")
        .iter()
        .chain(objects.of("Service"))
    {
        let (Some(spec), Some(selector)) = (object.get("spec"), object.field("spec.selector"))
        else {
            continue;
        };
        let is_budget = object.word("kind") != "Service";
        let covers = |one: &Workload<'_>| {
            share_namespace(one.object, object)
                && one
                    .template
                    .is_some_and(|template| selects(selector, template))
        };
        if !workloads.iter().any(covers) {
            // Controllers add labels at run time, so only a stated label or a name is certain.
            let wanted = selector.get("matchLabels").unwrap_or(selector);
            let is_meant = |one: &Workload<'_>| {
                let labels = one
                    .template
                    .and_then(|template| template.field("metadata.labels"));
                let suffix = object.id().strip_prefix(one.object.id());
                (suffix.is_some_and(|rest| rest.is_empty() || is_among(rest, SUFFIXES))
                    || one.object.word("spec.serviceName") == object.id())
                    && labels.is_some_and(|labels| {
                        wanted.items.iter().all(|one| {
                            labels.get(&one.key).is_some() || is_among(&one.key, "app name run")
                        })
                    })
            };
            if workloads.iter().any(is_meant) {
                let mut facts =
                    Item::at("unmatched", "", &selector.place).named(&short(object.id()));
                facts.note("kind", object.word("kind"));
                found.push(facts);
            }
        } else if is_budget {
            let pods = workloads
                .iter()
                .filter(|one| covers(one))
                .map(|one| one.facts.replicas())
                .sum();
            for one in workloads.iter_mut().filter(|one| covers(one)) {
                scheduling::budget(&mut one.facts, spec, pods);
            }
        }
    }
    found
}

/// Records an object that seems to run pods and is not read.
pub(super) fn report_unread(object: &Item, objects: &Objects<'_>, doubts: &mut Doubts) {
    let kind = object.word("kind");
    let counts = |item: &Item| {
        is_among(
            &item.key,
            "replicas instances members size clusterSize nodeSets",
        )
    };
    let fields = object.get("spec").map_or(&[][..], |spec| &spec.items);
    let runs_pods = fields
        .iter()
        .any(|one| counts(one) || one.items.iter().any(counts))
        || is_among(kind, KINDS)
        || is_among(
            kind,
            "HelmRelease HelmChart Template Kafka MariaDB MaxScale Redis ClickHouseInstallation",
        )
        || kind.ends_with("Cluster")
        || object.has("spec.source.chart");
    let is_part = kind == "KafkaTopic"
        || objects
            .named(
                "RedisReplication",
                object.word("spec.redisSentinelConfig.redisReplicationName"),
                object,
            )
            .is_some()
        || kind == "KafkaNodePool"
            && label(object, "strimzi.io/cluster")
                .is_some_and(|name| objects.named("Kafka", name, object).is_some());
    if runs_pods && !is_part {
        doubts.assume_about(
            "kubernetes-resources",
            format!("{} {}", short(kind), short(object.id())),
        );
    }
}
