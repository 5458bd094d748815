//! The YAML documents of kubeadm.

use super::{Format, Looks, Reading};
use crate::configuration::amount::Unit;
use crate::configuration::item::Item;
use crate::configuration::source::Source;
use crate::configuration::syntax::yaml;
use std::sync::Arc;

pub const FORMAT: Format = Format {
    is: |looks: &Looks<'_>| {
        // An indented one is inside a ConfigMap or a patch.
        let is_own =
            |line: &str| line.starts_with("apiVersion") && line.contains("kubeadm.k8s.io/");
        looks.is_manifest() && looks.text.trim_start().lines().any(is_own)
    },
    read: kubeadm,
    times: &[
        ("heartbeat-interval", Unit::Milliseconds),
        ("election-timeout", Unit::Milliseconds),
        ("node-monitor-period", Unit::Seconds),
        ("node-monitor-grace-period", Unit::Seconds),
        ("leader-elect-lease-duration", Unit::Seconds),
        ("leader-elect-renew-deadline", Unit::Seconds),
        ("leader-elect-retry-period", Unit::Seconds),
        ("default-unreachable-toleration-seconds", Unit::Seconds),
        ("nodeLeaseDurationSeconds", Unit::Seconds),
    ],
    ..Format::named("kubeadm", "kubeadm configuration")
};

fn kubeadm(source: &Arc<Source>) -> Reading {
    let (mut items, problems) = yaml::read(source);
    extra_arguments(&mut items);
    (items, problems)
}

/// Since v1beta4 `extraArgs` is a list of names and values: it becomes the mapping that it was.
fn extra_arguments(items: &mut Vec<Item>) {
    for item in items.iter_mut() {
        match (item.key.as_str(), item.text("name"), item.get("value")) {
            ("extraArgs", Some(name), Some(value)) => {
                item.items = vec![Item::new(
                    name,
                    &value.value,
                    &value.place.source,
                    value.place.span.clone(),
                )];
            }
            _ => extra_arguments(&mut item.items),
        }
    }
    items.dedup_by(|next, first| {
        let both = first.key == "extraArgs" && next.key == first.key;
        if both {
            first.items.append(&mut next.items);
        }
        both
    });
}
