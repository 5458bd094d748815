//! Where the pods of a workload keep their data.

use super::daemons::{has_word, image_name};
use super::objects::{Fields, Objects, selects};
use super::scheduling;
use super::settings::Settings;
use crate::configuration::item::Item;
use crate::configuration::syntax::shape::is_among;
use std::collections::BTreeSet;

/// Disks that attach to one node at a time.
const DISKS: &str = "awsElasticBlockStore gcePersistentDisk azureDisk cinder rbd iscsi";

/// Reads the specification of a claim, or an operator's short form of it.
pub(super) fn claim(facts: &mut Item, spec: &Item, objects: &Objects<'_>) {
    let keys = [
        "storageClassName",
        "storageClass",
        "class",
        "pvcTemplate.storageClassName",
    ];
    let name = spec.first_field(&keys).map_or("", |item| &item.value);
    let class = objects.named("StorageClass", name, spec);
    let is_bound = |volume: &&&Item| match spec.word("volumeName") {
        "" => {
            volume.word("spec.storageClassName") == name
                && spec.get("selector").is_none_or(|one| selects(one, volume))
        }
        wanted => volume.id() == wanted,
    };
    let volumes = Vec::from_iter(objects.of("PersistentVolume").iter().filter(is_bound));
    let is_local = match volumes.is_empty() {
        true => {
            has_word(name, "local hostpath")
                || class
                    .is_some_and(|class| has_word(class.word("provisioner"), "local hostpath no"))
        }
        false => volumes
            .iter()
            .all(|one| one.has("spec.local") || one.has("spec.hostPath")),
    };
    if let Some(zone) = class.and_then(|class| class.field("parameters.zone")) {
        facts.set("one_zone", true, &zone.place);
    }
    let is_shared = spec
        .each("accessModes")
        .iter()
        .any(|mode| mode.value.ends_with("Many"));
    if is_local {
        facts.set("volume", "local", &spec.place);
    } else if !is_shared && !facts.has("volume") {
        facts.set("volume", "network", &spec.place);
    }
    let mut unpinned = volumes
        .iter()
        .filter(|one| is_local && !one.has("spec.nodeAffinity"));
    if let Some(path) = unpinned.find_map(|one| one.field("spec.hostPath")) {
        facts.set("host_path", true, &path.place);
    }
    let servers = BTreeSet::from_iter(volumes.iter().map(|one| one.word("spec.nfs.server")));
    let is_nfs = match servers.first() {
        Some(server) => servers.len() == 1 && !server.is_empty(),
        None => {
            has_word(name, "nfs")
                || class.is_some_and(|class| has_word(class.word("provisioner"), "nfs"))
        }
    };
    note_server(facts, is_nfs, spec);
    let is_free = |volume: &&Item| {
        spec.has("volumeName")
            || volume
                .field("spec.claimRef.name")
                .is_none_or(|claim| claim.value.contains(&facts.name))
    };
    let free = Vec::from_iter(volumes.into_iter().copied().filter(is_free));
    scheduling::follow_volumes(facts, &free);
    note_deletion(facts, spec, "deleteClaim", "true");
    let mut paths = BTreeSet::new();
    let has_modes = |volume: &&Item| {
        let offered = volume.each("spec.accessModes");
        offered.is_empty()
            || spec
                .all("accessModes")
                .all(|mode| offered.iter().any(|one| one.value == mode.value))
    };
    let mut names = BTreeSet::new();
    for volume in free.into_iter().filter(has_modes) {
        if let Some(path) = volume.first_field(&["spec.hostPath.path", "spec.nfs.path"])
            && !volume.has("spec.nodeAffinity")
            && names.insert(volume.id())
            && !paths.insert((volume.word("spec.nfs.server"), &path.value))
        {
            facts.set("same_path", true, &path.place);
        }
        if volume.has("spec.capacity") && !volume.has("spec.accessModes") {
            facts.set("no_access_modes", true, &volume.place);
        }
        // `Delete` is left out, because it is the default of provisioned volumes.
        note_deletion(
            facts,
            volume,
            "spec.persistentVolumeReclaimPolicy",
            "Recycle",
        );
    }
}

/// Notes a setting under which data is deleted with its owner.
fn note_deletion(facts: &mut Item, object: &Item, path: &str, value: &str) {
    if let Some(item) = object.field(path).filter(|item| item.value == value) {
        facts.set("deletes_data", true, &item.place);
    }
}

/// Notes whether all volumes are on an NFS server. Beside another volume, NFS is usually for backups.
fn note_server(facts: &mut Item, is_nfs: bool, volume: &Item) {
    if facts.word("nfs") != "false" {
        facts.set("nfs", is_nfs, &volume.place);
    }
}

/// The volumes that a server, and not a shell for tests, mounts as its data directory.
fn data_volumes(pod: &Item) -> BTreeSet<&str> {
    let servers = pod
        .all("containers")
        .filter(|one| !is_among(image_name(one), "busybox alpine ubuntu debian centos"));
    servers
        .flat_map(|one| one.all("volumeMounts"))
        .filter(|mount| {
            mount.word("readOnly") != "true" && has_word(mount.word("mountPath"), "data")
        })
        .map(|mount| mount.word("name"))
        .collect()
}

/// Reads the volumes of a pod. `daemon` is the container that keeps data, if one is known.
pub(super) fn read(
    facts: &mut Item,
    object: &Item,
    pod: &Item,
    daemon: Option<&Item>,
    objects: &Objects<'_>,
) {
    let (mut lasting, data) = (Vec::new(), data_volumes(pod));
    for template in object.each("spec.volumeClaimTemplates") {
        claim(facts, template.get("spec").unwrap_or(template), objects);
        lasting.push(template.id());
        let policy = "spec.persistentVolumeClaimRetentionPolicy.whenDeleted";
        note_deletion(facts, object, policy, "Delete");
    }
    for volume in pod.all("volumes") {
        let name = volume.word("name");
        // A claim template replaces a volume of its name.
        if lasting.contains(&name)
            || [
                "emptyDir",
                "configMap",
                "secret",
                "projected",
                "downwardAPI",
            ]
            .iter()
            .any(|key| volume.get(key).is_some())
        {
            continue;
        }
        lasting.push(name);
        let is_data = data.contains(name);
        facts.note_if("keeps_data", is_data);
        if let Some(wanted) = volume.field("persistentVolumeClaim.claimName") {
            let spec = objects
                .named("PersistentVolumeClaim", &wanted.value, object)
                .and_then(|one| one.get("spec"));
            claim(facts, spec.unwrap_or(volume), objects);
            if spec.is_some_and(|spec| {
                spec.all("accessModes")
                    .all(|mode| mode.value.contains("Once"))
            }) {
                facts.set("exclusive_claim", true, &wanted.place);
            }
        } else if volume
            .items
            .iter()
            .any(|source| is_among(&source.key, DISKS))
        {
            facts.set("volume", "network", &volume.place);
        } else if volume.has("nfs") && is_data {
            note_server(facts, true, volume);
        } else if volume.has("hostPath")
            && (daemon.is_some() || is_data)
            && !volume.word("hostPath.path").starts_with("/etc")
            && !has_word(
                volume.word("hostPath.path"),
                "sys zoneinfo proc dev log logs",
            )
        {
            facts.set("volume", "local", &volume.place);
            facts.set("host_path", true, &volume.place);
        }
    }
    if daemon.is_some_and(|one| {
        !one.all("volumeMounts")
            .any(|mount| lasting.contains(&mount.word("name")))
    }) {
        let place = pod
            .field("volumes.emptyDir")
            .map_or(&object.place, |item| &item.place);
        facts.set("ephemeral", true, place);
    }
}

/// Notes a server whose volumes are all mounted where neither its image nor a setting puts the data.
pub(super) fn check_data_directory(
    facts: &mut Item,
    daemon: &str,
    container: &Item,
    settings: &Settings,
) {
    let image = container.word("image");
    let is_official = facts.has("official_image");
    // Words of the paths that may hold the data, and the settings that move it.
    let (usual, moves): (&str, &[&str]) = match daemon {
        "mysql" | "postgresql" => (
            "var bitnami home opt pgdata mysql postgres postgresql",
            &["pgdata", " _d "],
        ),
        "etcd" if image.contains("coreos/") || image.contains("etcd-development/") => {
            ("default", &["config_file", "_sh ", " cd "])
        }
        "mongodb" if is_official => ("data", &["dbpath", "config", " _f "]),
        "redis" if is_official => ("data", &[" dir ", " cd ", "sentinel"]),
        "zookeeper" if is_official => ("data conf", &[]),
        "rabbitmq" if is_official => ("var", &["mnesia"]),
        "kafka" if image.contains("confluentinc/") => ("var", &["log_dir"]),
        _ if image.contains("bitnami") => ("bitnami", &["dir ", "dirs ", "dbpath"]),
        _ => return,
    };
    let mounts = container.each("volumeMounts.mountPath");
    let may_hold_data = |path: &&Item| {
        !path.value.starts_with("/etc") && has_word(&path.value, usual)
            || path.value.ends_with(".etcd")
    };
    let is_moved = settings.is_partial
        || container.has("envFrom")
        || container.has("workingDir")
        || settings.mentions(&["datadir", "data_dir"])
        || settings.mentions(moves);
    if let Some(first) = mounts.first()
        && !is_moved
        && !facts.has("ephemeral")
        && !mounts.iter().any(may_hold_data)
    {
        facts.set("data_elsewhere", true, &first.place);
    }
}
