//! Facts that only the audit rules read.

use super::objects::{Fields, Objects};
use super::settings::Settings;
use crate::configuration::item::Item;
use crate::configuration::syntax::shape::is_among;

/// A fact, the setting that shows it, and the values with which it does.
const SETTINGS: [(&str, &str, &str); 6] = [
    ("writable_replicas", "slave_read_only", "no"),
    ("writable_replicas", "replica_read_only", "no"),
    ("no_fsync", "fsync", "off"),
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
    if !pod.has("containers.livenessProbe") {
        facts.note("no_liveness_probe", true);
    }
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

/// Notes that an operator's resource asks for no backups, or for no regular ones.
pub(super) fn of_backups(facts: &mut Item, object: &Item, objects: &Objects<'_>) {
    let has = |paths: &[&str]| {
        object
            .get("spec")
            .and_then(|spec| spec.first_field(paths))
            .is_some()
    };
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
