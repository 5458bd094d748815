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
    name: "kafka-setup",
    says: "Kafka topics",
    is: |looks| {
        let is_topic =
            |line: &str| line.starts_with("Topic:") && line.contains("ReplicationFactor:");
        looks.text.lines().take(8).any(is_topic)
    },
    read: described,
    apart: false,
    times: &[],
};

/// What a script sets with `sed` in the server.properties of the distribution.
pub const EDITS: Format = Format::derived("kafka-edits", "edits of Kafka's settings");

/// The settings of a broker that a topic overrides, as far as they are modelled.
pub const TOPIC_SETTINGS: [&str; 2] = ["min.insync.replicas", "unclean.leader.election.enable"];

fn described(source: &Arc<Source>) -> Reading {
    let lines = statements(source, &Dialect::PLAIN).0;
    let topics = lines.iter().filter_map(|line| {
        let text = line.rest(0, source);
        let field = |key: &str| {
            text.split_once(key)?
                .1
                .trim_start()
                .split([' ', '\t', ','])
                .next()
        };
        let item = |key: &str, value: &str| Item::new(key, value, source, line.span());
        let mut settings = vec![
            item("replication.factor", field("ReplicationFactor:")?),
            item("partitions", field("PartitionCount:")?),
        ];
        settings.extend(
            TOPIC_SETTINGS
                .iter()
                .filter_map(|key| Some(item(key, field(&format!("{key}="))?))),
        );
        Some(item("topic", "").named(field("Topic:")?).with(settings))
    });
    let partitions = lines.iter().filter_map(|line| {
        let text = line.rest(0, source);
        let count = |key: &str| {
            let list = text
                .split_once(key)?
                .1
                .split_whitespace()
                .next()
                .unwrap_or_default();
            Some(
                list.split(',')
                    .filter(|id| id.parse::<u32>().is_ok())
                    .count(),
            )
        };
        (count("Isr:")? < count("Replicas:")?)
            .then(|| Item::new("under-replicated", "true", source, line.span()))
    });
    (topics.chain(partitions.take(1)).collect(), Vec::new())
}
