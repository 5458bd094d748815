//! Facts that only the audit rules read.

use super::objects::{Fields, Objects};
use super::settings::Settings;
use crate::configuration::item::Item;
use crate::configuration::syntax::shape::is_among;

/// A fact, the setting that shows it, and the values with which it does.
const SETTINGS: [(&str, &str, &str); 11] = [
    ("writable_replicas", "slave_read_only", "no"),
    ("writable_replicas", "replica_read_only", "no"),
    ("no_fsync", "fsync", "off"),
    ("no_fsync", "synchronous_commit", "off"),
    ("no_fsync", "sync_binlog", "0"),
    ("skips_errors", "skip_errors", "all"),
    ("no_rejoin", "group_replication_start_on_boot", "off"),
    (
        "discards_wal",
        "archive_command",
        "true /bin/true /usr/bin/true",
    ),
    ("no_fsync", "forcesync", "no"),
    ("no_fsync", "innodb_flush_log_at_trx_commit", "0 2"),
    (
        "one_transaction_log",
        "transaction_state_log_replication_factor",
        "1",
    ),
];

/// Notes risky settings of a replicated system.
pub(super) fn of_cluster(cluster: &mut Item, settings: &Settings) {
    for (fact, key, values) in SETTINGS {
        if let Some((_, place)) = settings.after(key).first()
            && is_among(settings.value(key), values)
        {
            cluster.set(fact, true, place);
        }
    }
    // The quotes of `save ""` are not kept.
    if let [("", place)] = settings.after("save")[..]
        && settings
            .after("appendonly")
            .iter()
            .all(|(rest, _)| rest.starts_with("no "))
    {
        cluster.set("no_persistence", true, place);
    }
    if settings.mentions(&["synchronous_standby_names", "semi_sync", "semisync"]) {
        cluster.note("may_wait", true);
    }
}

/// Notes risks in the specification of a pod. `daemon` is the container that keeps data.
pub(super) fn of_pod(facts: &mut Item, pod: &Item, daemon: Option<&Item>, objects: &Objects<'_>) {
    facts.note_if("no_liveness_probe", !pod.has("containers.livenessProbe"));
    let resources = [
        "resources",
        "containers.resources",
        "initContainers.resources",
    ]
    .map(|path| pod.each(path))
    .concat();
    if resources.iter().all(|one| one.items.is_empty()) && objects.of("LimitRange").is_empty() {
        facts.note("best_effort", true);
    }
    if let Some(item) = pod
        .field("terminationGracePeriodSeconds")
        .filter(|item| item.value == "0")
    {
        facts.set("no_grace", true, &item.place);
    }
    if let Some(image) = daemon.and_then(|one| one.field("image"))
        && (image.value.ends_with(":latest") || !image.value.contains([':', '$', '{', '<']))
    {
        facts.set("unpinned", true, &image.place);
    }
}

/// Notes probes of etcd's `/health`, which fails without a quorum.
pub(super) fn of_quorum_probes(facts: &mut Item, container: &Item, settings: &Settings) {
    let is_static = !settings.is_partial
        && !settings.mentions(&["member add", "existing"])
        && settings
            .after("initial_cluster")
            .iter()
            .any(|(rest, _)| rest.matches("//").count() > 1);
    for (fact, probe, applies) in [
        ("ready_needs_quorum", "readinessProbe", is_static),
        ("live_needs_quorum", "livenessProbe", true),
    ] {
        if let Some(path) = container.below(&[probe, "httpGet", "path"])
            && path.value == "/health"
            && applies
        {
            facts.set(fact, true, &path.place);
        }
    }
}

/// Notes a Service of a pod that targets only port names which the pod does not have.
pub(super) fn of_service(facts: &mut Item, service: &Item, pod: &Item) {
    let is_unknown = |port: &&Item| {
        let name = port.word("targetPort");
        name.starts_with(char::is_lowercase)
            && !pod.lists("containers.ports.name", name)
            && !pod.lists("initContainers.ports.name", name)
    };
    let ports = service.each("spec.ports");
    if let Some(target) = service.field("spec.ports.targetPort")
        && service.word("spec.clusterIP") != "None"
        && service.id().starts_with(&facts.name)
        && ports.iter().all(is_unknown)
    {
        facts.set("unknown_port", true, &target.place);
    }
}

/// Notes an anti-affinity whose `strimzi.io/name` is none that Strimzi gives to a pod.
pub(super) fn of_strimzi_affinity(facts: &mut Item, pod: &Item) {
    let (mut selectors, mut names) = (0, Vec::new());
    for affinity in pod.each("affinity.podAntiAffinity") {
        affinity.walk(&mut |_, item| {
            selectors += usize::from(item.key == "labelSelector");
            if item.key == "strimzi.io/name" {
                names.push(item);
            } else if item.word("key") == "strimzi.io/name" && item.word("operator") == "In" {
                names.extend(item.all("values"));
            }
        });
    }
    let may_exist = |name: &&Item| {
        name.value.ends_with("-kafka")
            || name.value.ends_with("-zookeeper")
            || name.value.contains(['$', '{', '<'])
    };
    if let Some(first) = names.first()
        && selectors == 1
        && !names.iter().any(may_exist)
    {
        facts
            .items
            .retain(|fact| !fact.key.starts_with("anti_affinity"));
        facts.set("avoids_others", true, &first.place);
    }
}

/// Notes that an operator's resource asks for no backups, or for no regular ones.
pub(super) fn of_backups(facts: &mut Item, object: &Item, objects: &Objects<'_>) {
    let has = |paths: &[&str]| {
        object
            .get("spec")
            .and_then(|spec| spec.first_field(paths))
            .is_some()
    };
    // These schedules become those of CronJobs.
    for path in [
        "spec.logicalBackupSchedule",
        "spec.backupSchedules.schedule",
        "spec.backups.pgbackrest.repos.schedules.full",
    ] {
        for item in object.each(path) {
            if item.words().count() > 5 && !item.value.contains(['=', '{', '$']) {
                facts.set("invalid_schedule", true, &item.place);
            }
        }
    }
    let kind = object.word("kind");
    let (is_set_up, is_scheduled) = match kind {
        "Cluster" => (
            has(&["backup", "plugins"]),
            !objects.of("ScheduledBackup").is_empty(),
        ),
        "InnoDBCluster" => (
            has(&["backupProfiles", "backupSchedules"]),
            has(&["backupSchedules"]),
        ),
        "PostgresCluster" | "PerconaPGCluster" => (
            has(&["backups"]),
            has(&["backups.pgbackrest.repos.schedules"]),
        ),
        _ if kind.starts_with("Percona") => (
            has(&["backup"]) && object.word("spec.backup.enabled") != "false",
            has(&["backup.schedule", "backup.tasks"]),
        ),
        // Zalando's operator can also set up the archive, for all its clusters.
        "postgresql" => {
            let mut settings = Settings::default();
            for one in objects
                .of("OperatorConfiguration")
                .iter()
                .chain(objects.of("ConfigMap"))
                .chain([&object])
            {
                settings.add_all(Some(one));
            }
            let signs = [
                "enablelogicalbackup true",
                "wal_s3",
                "wal_gs",
                "wal_az",
                "walg_",
                "wale_",
                "pod_environment_",
                "archive_command",
            ];
            (settings.is_partial || settings.mentions(&signs), true)
        }
        _ => return,
    };
    if !is_set_up {
        facts.note("no_backup", true);
    } else if !is_scheduled && objects.of("CronJob").is_empty() {
        facts.note("no_schedule", true);
    }
}
