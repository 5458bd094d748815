//! What kubeadm leaves behind, as the configuration that would produce it.

use super::objects::Fields;
use crate::configuration::formats::{kubeadm, kubernetes::relocate};
use crate::configuration::item::Item;
use crate::configuration::machines::is_self;
use crate::configuration::site::File;
use crate::configuration::source::Source;
use crate::configuration::syntax::flags;
use crate::configuration::syntax::shape::is_among;
use std::path::Path;

/// The flags that matter besides those that are times.
const FLAGS: &str = "initial-cluster pre-vote strict-reconfig-check node-eviction-rate \
    secondary-node-eviction-rate unhealthy-zone-threshold large-cluster-size-threshold \
    disable-force-detach-on-timeout leader-elect force-new-cluster unsafe-no-fsync \
    quota-backend-bytes listen-peer-urls listen-client-urls bind-address secure-port \
    service-cluster-ip-range cluster-cidr encryption-provider-config etcd-prefix \
    etcd-compaction-interval etcd-servers service-account-issuer controllers max-requests-inflight \
    max-mutating-requests-inflight node-cidr-mask-size node-cidr-mask-size-ipv4";

fn nested(path: &str, items: Vec<Item>, object: &Item) -> Vec<Item> {
    path.rsplit('.').fold(items, |items, key| {
        vec![Item::at(key, "", &object.place).with(items)]
    })
}

/// The file for a pod of the control plane, or for the ConfigMap `kubeadm-config`.
pub(super) fn read(object: &Item) -> Option<File> {
    let items = match object.field("data.ClusterConfiguration") {
        Some(text) => {
            let mut items = kubeadm::FORMAT
                .items(&Source::new("", "", text.value.clone()))
                .0;
            relocate(&mut items, &|_| text.place.clone());
            items
        }
        None => pod(object)?,
    };
    Some(File::derived(&kubeadm::FORMAT, &object.place, items))
}

/// The `hostPath` of the directory that `flag` names, or `ephemeral` if it is lost with the pod.
fn storage(object: &Item, container: &Item, directory: &str, flag: &Item) -> Option<Item> {
    let mounts = container.all("volumeMounts").filter_map(|mount| {
        let rest = Path::new(directory)
            .strip_prefix(mount.text("mountPath")?)
            .ok()?;
        Some((mount, rest.to_str()?))
    });
    let Some((mount, rest)) = mounts.min_by_key(|(_, rest)| rest.len()) else {
        return directory
            .starts_with('/')
            .then(|| Item::at("ephemeral", "true", &flag.place));
    };
    let mut volumes = object.each("spec.volumes").into_iter();
    let volume = volumes.find(|one| one.word("name") == mount.word("name"))?;
    Some(match volume.field("hostPath.path") {
        Some(path) => {
            let whole = format!("{}/{rest}", path.value.trim_end_matches('/'));
            Item::at("hostPath", &whole, &path.place)
        }
        None => Item::at("ephemeral", "true", &volume.get("emptyDir")?.place),
    })
}

fn pod(object: &Item) -> Option<Vec<Item>> {
    let is_static = object.word("metadata.namespace") == "kube-system"
        || object.place.source.path.contains("etc/kubernetes/");
    let container = *object
        .each("spec.containers")
        .first()
        .filter(|_| is_static)?;
    let component = container.word("name");
    let section = match component {
        "etcd" => "etcd.local.extraArgs",
        "kube-apiserver" => "apiServer.extraArgs",
        "kube-controller-manager" => "controllerManager.extraArgs",
        "kube-scheduler" => "scheduler.extraArgs",
        _ => return None,
    };
    let (mut items, mut arguments) = (Vec::new(), Vec::new());
    let mut pod = Item::at("staticPod", "", &object.place);
    pod.note("kind", component);
    for word in container.all("command").chain(container.all("args")) {
        for flag in flags::of(&word.value) {
            match flag.key {
                "name" => pod.set("node", flag.value, &word.place),
                "advertise-address" | "initial-advertise-peer-urls" => {
                    pod.set("address", flag.value, &word.place)
                }
                "data-dir" if component == "etcd" => pod
                    .items
                    .extend(storage(object, container, flag.value, word)),
                "etcd-servers" if !flag.value.split(',').all(is_self) => {
                    let endpoints = flag
                        .value
                        .split(',')
                        .map(|one| Item::at("endpoints", one, &word.place));
                    items.extend(nested("etcd.external", endpoints.collect(), word));
                }
                key if is_among(key, FLAGS)
                    || kubeadm::FORMAT.times.iter().any(|(time, _)| *time == key) =>
                {
                    let value = if flag.value.is_empty() {
                        "true"
                    } else {
                        flag.value
                    };
                    arguments.push(Item::at(key, value, &word.place));
                }
                _ => {}
            }
        }
    }
    if let Some(item) = object.field("spec.hostNetwork") {
        pod.set("hostNetwork", &item.value, &item.place);
    }
    if let Some(node) = object.field("spec.nodeName") {
        pod.set("node", &node.value, &node.place);
    }
    if let Some((_, tag)) = container.word("image").split_once("kube-apiserver:") {
        items.push(Item::at(
            "kubernetesVersion",
            tag,
            &container.get("image")?.place,
        ));
    }
    if let Some(image) = container.get("image").filter(|_| component == "etcd") {
        pod.set("image", &image.value, &image.place);
    }
    items.push(pod);
    // Even if empty: without it, the pods of one node look like copies of one file for several nodes.
    items.extend(nested(section, arguments, object));
    Some(items)
}
