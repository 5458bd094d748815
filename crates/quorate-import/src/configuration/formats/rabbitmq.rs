//! rabbitmq.conf, the classic Erlang format, rabbitmq-env.conf and exported definitions.

use super::plain::environment;
use super::{Format, Looks, Reading};
use crate::configuration::item::Item;
use crate::configuration::source::{Place, Source};
use crate::configuration::syntax::literals::{self, Reader, place_in, without_comments};
use std::sync::Arc;

/// In every syntax, each listed peer is a `cluster_nodes`.
pub const FORMAT: Format = Format {
    is,
    read,
    ..Format::named("rabbitmq", "RabbitMQ configuration")
};

/// Has a `queue_type` for each queue or policy, and the `join_cluster` commands of scripts.
pub const DEFINITIONS: Format = Format {
    is: |looks| looks.key(&["queues", "policies"]) && looks.text.contains("\"vhost\""),
    read: definitions,
    ..Format::named("rabbitmq-setup", "RabbitMQ definitions")
};

fn is(looks: &Looks<'_>) -> bool {
    let keys = [
        "cluster_formation.peer_discovery_backend",
        "cluster_formation.classic_config.nodes.1",
        "cluster_partition_handling",
        "listeners.tcp.default",
        "listeners.ssl.default",
        "listeners.tcp.1",
        "listeners.ssl.1",
        "loopback_users.guest",
        "default_queue_type",
        "management.load_definitions",
        "load_definitions",
    ];
    looks.directive(&keys)
        || ["rabbitmq.conf", "rabbitmq-env.conf"].contains(&looks.name)
            && looks.directive(&[
                "NODENAME",
                "RABBITMQ_NODENAME",
                "USE_LONGNAME",
                "RABBITMQ_USE_LONGNAME",
                "MNESIA_BASE",
                "RABBITMQ_MNESIA_BASE",
                "default_user",
                "loopback_users",
                "net_ticktime",
                "management.tcp.port",
                "mqtt.listeners.tcp.default",
                "vm_memory_high_watermark.relative",
                "disk_free_limit.absolute",
            ])
        || looks.name.ends_with(".config")
            && looks
                .text
                .replace(char::is_whitespace, "")
                .contains("{rabbit,[")
}

fn read(source: &Arc<Source>) -> Reading {
    if source.name().ends_with(".config") {
        return (terms(&source.text, &source.whole()), Vec::new());
    }
    let mut items = environment(source).0;
    for item in &mut items {
        item.value = item
            .value
            .split(" #")
            .next()
            .unwrap_or_default()
            .trim()
            .to_owned();
        if item
            .key
            .starts_with("cluster_formation.classic_config.nodes.")
        {
            item.key = "cluster_nodes".to_owned();
        } else if item.key.ends_with("NODENAME") {
            item.key = "nodename".to_owned();
        }
    }
    (items, Vec::new())
}

/// The clustering settings in Erlang terms, or in arguments such as `-rabbit cluster_nodes ...`.
pub fn terms(text: &str, whole: &Place) -> Vec<Item> {
    let text = without_comments(text, &["%"]);
    let mut items = Vec::new();
    for key in [
        "cluster_nodes",
        "cluster_partition_handling",
        "net_ticktime",
        "vm_memory_high_watermark",
        "peer_discovery_backend",
    ] {
        let Some(start) = text.find(key) else {
            continue;
        };
        let place = place_in(whole, &text, start..start + key.len());
        let value = text[start + key.len()..]
            .trim_start_matches(|c: char| c.is_whitespace() || ",{\"'".contains(c));
        let key = key.replace("peer_", "cluster_formation.peer_");
        for mut item in Reader::new(value, &place).value(&key, &place, 0) {
            item.value
                .truncate(item.value.find(' ').unwrap_or(item.value.len()));
            items.extend((!item.value.starts_with('%')).then_some(item));
        }
    }
    items
}

/// Reads only the types and durability of queues: the rest of the file has credentials.
fn definitions(source: &Arc<Source>) -> Reading {
    let all = literals::document(&source.text, &source.whole());
    let types = all.iter().filter_map(|item| {
        let (kind, origin) = match item.key.as_str() {
            "policies" => ("mirrored", item.below(&["definition", "ha-mode"])?),
            "vhosts" => {
                let kind = item
                    .below(&["metadata", "default_queue_type"])
                    .filter(|kind| kind.value == "quorum")?;
                ("quorum", kind)
            }
            "queues" => match item
                .below(&["arguments", "x-queue-type"])
                .or(item.get("type"))
            {
                Some(kind) if kind.value == "classic" => ("classic", kind),
                Some(kind) => ("quorum", kind),
                None => ("default", item),
            },
            _ => return None,
        };
        Some(Item::at("queue_type", kind, &origin.place))
    });
    let mut items: Vec<Item> = types.collect();
    let queues = all.iter().filter(|item| item.is("queues"));
    let flags = queues.filter_map(|queue| queue.get("durable"));
    items.extend(
        flags
            .filter(|flag| flag.value == "false")
            .map(|flag| Item::at("transient", "true", &flag.place)),
    );
    (items, Vec::new())
}
