//! Whether the objects, volumes and DNS names that a manifest refers to exist.

use super::objects::{Fields, Objects, bytes, is_unfilled, selects, share_namespace};
use crate::configuration::item::Item;

/// The key of a field, the path to the name in it, and the kind that it names (empty: its own `kind`).
const REFERENCES: [(&str, &str, &str); 21] = [
    ("configMap", "name", "ConfigMap"),
    ("configMapRef", "name", "ConfigMap"),
    ("configMapKeyRef", "name", "ConfigMap"),
    ("secret", "secretName", "Secret"),
    ("secret", "name", "Secret"),
    ("secretRef", "name", "Secret"),
    ("secretKeyRef", "name", "Secret"),
    ("superuserSecret", "name", "Secret"),
    ("accessKeyId", "name", "Secret"),
    ("secretAccessKey", "name", "Secret"),
    (
        "persistentVolumeClaim",
        "claimName",
        "PersistentVolumeClaim",
    ),
    ("spec", "volumeName", "PersistentVolume"),
    ("spec", "storageClassName", "StorageClass"),
    ("spec", "serviceAccountName", "ServiceAccount"),
    ("spec", "cluster.name", "Cluster"),
    ("parameters", "barmanObjectName", "ObjectStore"),
    ("backend", "serviceName", "Service"),
    ("backend", "service.name", "Service"),
    ("scaleTargetRef", "name", ""),
    ("roleRef", "name", ""),
    ("subjects", "name", ""),
];
/// The most references of one object that are resolved.
const MAX_REFERENCES: usize = 200;

/// An item `reference` for each, with `kind`, `name` and `state`: found, no_key, elsewhere or missing.
pub(super) fn resolve(object: &Item, objects: &Objects<'_>) -> Vec<Item> {
    let mut found = Vec::new();
    object.walk(&mut |_, item| {
        for (_, path, kind) in REFERENCES.iter().filter(|(key, ..)| *key == item.key) {
            let kind = if kind.is_empty() {
                item.word("kind")
            } else {
                kind
            };
            if let Some(name) = item
                .field(path)
                .filter(|name| !name.value.is_empty() && !is_unfilled(&name.value))
                && item.word("optional") != "true"
                && found.len() < MAX_REFERENCES
            {
                let mut reference = Item::at("reference", "", &name.place);
                reference.note("kind", kind);
                reference.note("name", &name.value);
                let owner = if item.has("namespace") {
                    &Item::at("", "", &item.place).with(vec![
                        Item::at("metadata", "", &item.place).with(item.items.clone()),
                    ])
                } else {
                    object
                };
                let state = match objects.named(kind, &name.value, owner) {
                    Some(target) if lacks_key(item, target) => "no_key",
                    Some(_) => "found",
                    None if objects.of(kind).iter().any(|one| one.id() == name.value) => {
                        "elsewhere"
                    }
                    None => "missing",
                };
                reference.note("state", state);
                found.push(reference);
            }
        }
    });
    found
}

fn lacks_key(reference: &Item, target: &Item) -> bool {
    let sections = ["data", "stringData", "binaryData"]
        .map(|key| target.each(key))
        .concat();
    let keys = || {
        sections
            .iter()
            .flat_map(|one| &one.items)
            .map(|one| &one.key)
    };
    // A generated ConfigMap has no apiVersion, and not all its keys are known.
    target.has("apiVersion")
        && keys().next().is_some()
        && ["key", "items.key"]
            .iter()
            .flat_map(|path| reference.each(path))
            .any(|wanted| !is_unfilled(&wanted.value) && keys().all(|key| *key != wanted.value))
}

fn class(object: &Item) -> &str {
    let old = object.below(&[
        "metadata",
        "annotations",
        "volume.beta.kubernetes.io/storage-class",
    ]);
    old.map_or(object.word("spec.storageClassName"), |item| &item.value)
}

/// An item `supply` that counts the PersistentVolumes of a claim's `class`, and those that are `fitting`.
pub(super) fn supply(claim: &Item, objects: &Objects<'_>) -> Item {
    let volumes = objects.of("PersistentVolume").iter();
    let offered = Vec::from_iter(volumes.filter(|one| match claim.word("spec.volumeName") {
        "" => class(one) == class(claim),
        name => one.id() == name,
    }));
    let wanted = bytes(claim.word("spec.resources.requests.storage"));
    let fitting = offered.iter().filter(|one| {
        let sizes = bytes(one.word("spec.capacity.storage")).zip(wanted);
        sizes.is_none_or(|(size, wanted)| size >= wanted)
            && claim
                .field("spec.selector")
                .is_none_or(|selector| selects(selector, one))
            && claim.each("spec.accessModes").iter().all(|mode| {
                !one.has("spec.accessModes") || one.lists("spec.accessModes", &mode.value)
            })
    });
    let mut supply = Item::at("supply", "", &claim.place);
    supply.note("class", class(claim));
    supply.note("offered", offered.len());
    supply.note("fitting", fitting.count());
    supply.note("claim", claim.id());
    supply.note(
        "is_selective",
        claim.has("spec.selector") || claim.has("spec.volumeName"),
    );
    supply
}

/// Why a name in a line does not resolve, although it means a pod or Service of the manifests.
pub(super) fn unresolved(line: &str, objects: &Objects<'_>) -> Option<&'static str> {
    let names = line.split(|c: char| !c.is_ascii_alphanumeric() && !"-._${}()<>%".contains(c));
    names.filter(|name| name.contains('.')).find_map(|name| {
        let labels = Vec::from_iter(name.trim_end_matches(['}', ')', '.']).split('.'));
        let is_qualified = labels.contains(&"svc");
        match labels.split(|label| *label == "svc").next()? {
            [service, namespace] if is_qualified => wrong_namespace(service, namespace, objects),
            [pod, service]
                if line.contains(&format!("{name}:"))
                    || objects.of("Service").iter().any(|one| one.id() == *service) =>
            {
                wrong_pod(pod, service, objects)
            }
            [pod, service, namespace] if is_qualified => wrong_pod(pod, service, objects)
                .or_else(|| wrong_namespace(service, namespace, objects)),
            _ => None,
        }
    })
}

fn wrong_namespace(service: &str, namespace: &str, objects: &Objects<'_>) -> Option<&'static str> {
    let named = objects
        .of("Service")
        .iter()
        .filter(|one| one.id() == service);
    let stated = Vec::from_iter(named.map(|one| one.word("metadata.namespace")));
    let differs = |one: &&str| !one.is_empty() && !is_unfilled(one) && *one != namespace;
    (!is_unfilled(namespace) && !stated.is_empty() && stated.iter().all(differs))
        .then_some("its Service is in another namespace")
}

fn wrong_pod(pod: &str, service: &str, objects: &Objects<'_>) -> Option<&'static str> {
    let (name, ordinal) = pod.rsplit_once('-')?;
    let ordinal: usize = ordinal.parse().ok()?;
    let services = objects.of("Service");
    if is_unfilled(service) || services.iter().any(|one| one.id() == pod) {
        return None;
    }
    let sets = Vec::from_iter(
        objects
            .of("StatefulSet")
            .iter()
            .filter(|one| one.id() == name),
    );
    let [set] = sets[..] else {
        let is_deployment = objects.of("Deployment").iter().any(|one| one.id() == name);
        return (sets.is_empty() && is_deployment)
            .then_some("the pods of a Deployment have no numbered names");
    };
    let governing = set.word("spec.serviceName");
    if governing != service && !is_unfilled(governing) {
        // A serviceName that names no Service has its own rule.
        let exists = services
            .iter()
            .any(|one| one.id() == governing && share_namespace(one, set));
        (exists || governing.is_empty()).then_some("the StatefulSet has another serviceName")
    } else {
        (ordinal >= set.integer("spec.replicas")? && !set.has("spec.ordinals"))
            .then_some("the StatefulSet has fewer replicas")
    }
}
