//! Whether NetworkPolicies let the pods of a replicated system reach each other.

use super::objects::{Fields, Objects, is_unfilled, label, selects};
use crate::configuration::item::Item;

/// The usual port of the traffic between members.
fn peer_port(system: &str) -> Option<&'static str> {
    Some(match system {
        "zookeeper" => "2888",
        "etcd" => "2380",
        "consul" => "8300",
        "galera" => "4567",
        "rabbitmq" => "25672",
        "redis_cluster" => "16379",
        _ => return None,
    })
}

/// Whether an entry of `from` or `to` may mean these pods, which can get further labels at run time.
fn may_mean(peer: &Item, object: &Item, template: &Item) -> bool {
    let wanted = |path: &str| peer.each(path).into_iter().flat_map(|labels| &labels.items);
    let differs = |own: &str, wanted: &Item| {
        own != wanted.value && !own.is_empty() && !is_unfilled(own) && !is_unfilled(&wanted.value)
    };
    let mut names = wanted("namespaceSelector.matchLabels")
        .filter(|one| one.key == "name" || one.key.ends_with("metadata.name"));
    !names.any(|name| differs(object.word("metadata.namespace"), name))
        && !wanted("podSelector.matchLabels")
            .any(|one| differs(label(template, &one.key).unwrap_or_default(), one))
}

fn may_open(entry: &Item, port: &str) -> bool {
    entry.integer("port").is_none() || entry.has("endPort") || entry.word("port") == port
}

/// A field `blocked_peers` at a policy that isolates the pods, if no policy admits their own traffic.
pub(super) fn blocked_peers(object: &Item, system: &str, objects: &Objects<'_>) -> Option<Item> {
    let template = object
        .field("spec.template")
        .filter(|one| one.word("spec.hostNetwork") != "true")?;
    let port = peer_port(system).filter(|port| object.place.source.text.contains(port));
    let policies = objects
        .near("NetworkPolicy", object)
        .into_iter()
        .filter_map(|one| one.get("spec"));
    let policies = Vec::from_iter(policies.filter(|spec| may_mean(spec, object, template)));
    [("Ingress", "ingress", "from"), ("Egress", "egress", "to")]
        .into_iter()
        .find_map(|(kind, rules, peers)| {
            let isolating = policies.iter().find(|spec| {
                spec.get("podSelector")
                    .is_none_or(|one| selects(one, template))
                    && (spec.lists("policyTypes", kind)
                        || !spec.has("policyTypes") && (kind == "Ingress" || spec.has(rules)))
            })?;
            let is_admitted = policies
                .iter()
                .flat_map(|spec| spec.all(rules))
                .any(|rule| {
                    (!rule.has(peers)
                        || rule.all(peers).any(|peer| may_mean(peer, object, template)))
                        && port.is_none_or(|port| {
                            !rule.has("ports") || rule.all("ports").any(|one| may_open(one, port))
                        })
                });
            (!is_admitted).then(|| {
                Item::at(
                    "blocked_peers",
                    rules,
                    &isolating.get(rules).unwrap_or(isolating).place,
                )
            })
        })
}
