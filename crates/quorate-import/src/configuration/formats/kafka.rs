//! Kafka's server.properties, and the output of `kafka-topics --describe`.

use super::{Format, Reading};
use crate::configuration::amount::Unit;
use crate::configuration::item::Item;
use crate::configuration::source::Source;
use crate::configuration::syntax::options::{self, PROPERTIES};
use crate::configuration::syntax::statements::{Dialect, statements};
use std::sync::Arc;

pub const FORMAT: Format = Format {
    name: "kafka",
    says: "Kafka server.properties",
    // Old consumers have `zookeeper.connect` too, and meta.properties has `broker.id`.
    is: |looks| {
        looks.directive(&["process.roles", "controller.quorum.voters"])
            || looks.directive(&["zookeeper.connect"])
                && looks.directive(&["broker.id", "log.dirs", "log.dir"])
            || looks.directive(&["broker.id"]) && looks.directive(&["log.dirs", "listeners"])
    },
    read: |source| (options::read(source, &PROPERTIES).0, Vec::new()),
    apart: true,
    times: &[
        ("broker.session.timeout.ms", Unit::Milliseconds),
        ("broker.heartbeat.interval.ms", Unit::Milliseconds),
        ("replica.lag.time.max.ms", Unit::Milliseconds),
        ("zookeeper.session.timeout.ms", Unit::Milliseconds),
        ("controller.quorum.election.timeout.ms", Unit::Milliseconds),
        ("controller.quorum.fetch.timeout.ms", Unit::Milliseconds),
    ],
};

/// Has a `topic` for each topic, with `partitions`, `replication.factor` and its own settings, and
/// `under-replicated` at the first partition that has a replica out of sync.
pub const TOPICS: Format = Format {
    is: |looks| {
        let is_topic =
            |line: &str| line.starts_with("Topic:") && line.contains("ReplicationFactor:");
        looks.text.lines().take(8).any(is_topic)
    },
    read: described,
    ..Format::named("kafka-setup", "Kafka topics")
};

/// What a script sets with `sed` in the server.properties of the distribution.
pub const EDITS: Format = Format::named("kafka-edits", "edits of Kafka's settings");

/// The settings of a broker that a topic overrides, as far as they are modelled.
pub const TOPIC_SETTINGS: [&str; 2] = ["min.insync.replicas", "unclean.leader.election.enable"];

/// The word after a label, in a line of `kafka-topics --describe`.
fn field<'a>(line: &'a str, label: &str) -> Option<&'a str> {
    let rest = line.split_once(label)?.1;
    Some(rest.split_whitespace().next().unwrap_or_default())
}

/// The ids of the brokers in such a field.
fn brokers<'a>(line: &'a str, label: &str) -> Option<Vec<&'a str>> {
    let ids = field(line, label)?.split(',');
    Some(ids.filter(|id| id.parse::<u32>().is_ok()).collect())
}

fn described(source: &Arc<Source>) -> Reading {
    let (mut items, mut overrides, mut lagging) = (Vec::new(), Vec::new(), None);
    for line in &statements(source, &Dialect::PLAIN).0 {
        let text = line.rest(0, source);
        let item = |key: &str, value: &str| Item::new(key, value, source, line.span());
        let setting =
            |key: &str, label: &str| Some(item(key, field(text, label)?.split(',').next()?));
        let Some(name) = field(text, "Topic:") else {
            continue;
        };
        if let Some(factor) = setting("replication.factor", "ReplicationFactor:")
            && let Some(count) = setting("partitions", "PartitionCount:")
        {
            overrides = Vec::from_iter(
                TOPIC_SETTINGS
                    .iter()
                    .filter_map(|key| setting(key, &format!("{key}="))),
            );
            items.push(
                item("topic", "")
                    .named(name)
                    .with([vec![factor, count], overrides.clone()].concat()),
            );
        } else if let Some(replicas) = brokers(text, "Replicas:") {
            if brokers(text, "Isr:").is_some_and(|in_sync| in_sync.len() < replicas.len()) {
                lagging.get_or_insert_with(|| item("under-replicated", "true"));
            }
            let mut settings = vec![item("of", name), item("replicas", &replicas.join(" "))];
            settings.extend(
                overrides
                    .iter()
                    .filter_map(|one| Some(item(&one.key, &one.number()?.to_string()))),
            );
            items.push(
                item("partition", "")
                    .named(&items.len().to_string())
                    .with(settings),
            );
        }
    }
    items.extend(lagging);
    (items, Vec::new())
}
