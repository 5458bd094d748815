//! Brokers and topics in the variables and commands of containers, and in scripts.

use crate::configuration::container::Container;
use crate::configuration::formats::kafka::{EDITS, FORMAT, TOPIC_SETTINGS, TOPICS};
use crate::configuration::item::Item;
use crate::configuration::site::File;
use crate::configuration::source::Source;
use crate::configuration::syntax::sed::{Call, Edit};
use crate::configuration::syntax::shape::{Shape, is_among};
use crate::configuration::systems::ensemble::{entries, is_literal};
use crate::configuration::systems::launch;
use std::sync::Arc;

/// The settings that are taken from variables, besides times. Others may be credentials.
const SETTINGS: &str = "node.id broker.id process.roles controller.quorum.voters \
    controller.quorum.bootstrap.servers zookeeper.connect listeners advertised.listeners \
    advertised.host.name inter.broker.listener.name log.dirs num.partitions default.replication.factor \
    offsets.topic.replication.factor transaction.state.log.replication.factor \
    transaction.state.log.min.isr min.insync.replicas unclean.leader.election.enable \
    auto.create.topics.enable auto.leader.rebalance.enable controlled.shutdown.enable \
    controller.listener.names listener.security.protocol.map security.inter.broker.protocol \
    advertised.port log.retention.hours log.retention.minutes log.retention.ms \
    log.retention.bytes log.cleaner.enable log.cleanup.policy message.max.bytes \
    offsets.retention.minutes broker.rack inter.broker.protocol.version";
const TOOL: [&str; 1] = ["kafka-topics"];

pub fn from_container(container: &Container) -> Vec<File> {
    let mut topics = created(&launch::commands(container, &TOOL));
    // wurstmeister/kafka: `NAME:PARTITIONS:REPLICAS,...`
    for list in launch::variables(container, &[("KAFKA_CREATE_TOPICS", "")]) {
        for topic in entries(&list.value) {
            let item = |key: &str, value: &str| Item::at(key, value, &list.place);
            if let [name, partitions, factor, ..] = topic.split(':').collect::<Vec<_>>()[..] {
                topics.push(item("topic", "").named(name).with(vec![
                    item("partitions", partitions),
                    item("replication.factor", factor),
                ]));
            }
        }
    }
    let mut files = Vec::from_iter(broker(container));
    files.extend((!topics.is_empty()).then(|| container.file(&TOPICS, topics)));
    files
}

fn broker(container: &Container) -> Option<File> {
    let image = container.image_name();
    let is_image = image.ends_with("kafka")
        || ["kafka", "broker"]
            .iter()
            .any(|word| image.contains(word) || container.name.contains(word))
            && container
                .first_variable(&["BROKER_ID", "KAFKA_BROKER_ID"])
                .is_some_and(|id| id.number().is_some())
        || ["cp-server", "kafka-native", "confluent-local"].contains(&image);
    let options = launch::daemon_options(container, &["kafka-server-start"], is_image);
    let keys = || {
        SETTINGS
            .split(' ')
            .chain(FORMAT.times.iter().map(|(key, _)| *key))
    };
    let mut items = Vec::new();
    if options.is_some() {
        // Debezium's image has these without a prefix.
        items = launch::variables(
            container,
            &[
                ("BROKER_ID", "broker.id"),
                ("NODE_ID", "node.id"),
                ("ZOOKEEPER_CONNECT", "zookeeper.connect"),
            ],
        );
    }
    for key in keys() {
        let name = key.to_uppercase().replace('.', "_");
        items.extend(launch::variables(
            container,
            &[
                (&format!("KAFKA_{name}"), key),
                (&format!("KAFKA_CFG_{name}"), key),
            ],
        ));
    }
    for option in options
        .iter()
        .flatten()
        .filter(|option| option.is("override"))
    {
        let setting = option
            .value
            .split_once('=')
            .filter(|(key, _)| keys().any(|known| known == *key));
        items.extend(setting.map(|(key, value)| Item::at(key, value, &option.place)));
    }
    // Containers that only run Kafka's tools often have its image, and dummy values for these two.
    let has = |keys: &[&str]| items.iter().any(|item| keys.contains(&item.key.as_str()));
    let is_configured = has(&["listeners", "advertised.listeners", "advertised.host.name"])
        && has(&["zookeeper.connect", "controller.quorum.voters"]);
    (options.is_some() || is_configured || has(&["process.roles"]))
        .then(|| launch::daemon_file(container, &FORMAT, items))
}

pub fn from_script(script: &Arc<Source>) -> Vec<File> {
    let mut files = launch::setup_file(&TOPICS, created(&launch::script_commands(script, &TOOL)));
    if script.shape() == Shape::Script && !script.name().contains("Dockerfile") {
        let commands = launch::script_commands(script, &["server.properties"]);
        let edits = commands
            .iter()
            .filter(|words| words.first().is_some_and(|word| word.value == "sed"));
        files.extend(launch::setup_file(
            &EDITS,
            edits.flat_map(|words| edited(words)).collect(),
        ));
    }
    files
}

/// The settings that a `sed` command writes.
fn edited(words: &[Item]) -> Vec<Item> {
    let call = Call::of(&Vec::from_iter(
        words[1..].iter().map(|word| word.value.as_str()),
    ));
    let place = words[0].place.source.unquoted(words[0].place.line());
    let edits = call
        .expressions
        .iter()
        .filter_map(|one| Edit::all(one, call.is_extended));
    let settings = edits.flatten().filter_map(|edit| {
        let (key, value) = edit.replacement.split_once('=')?;
        is_among(key, SETTINGS).then(|| Item::at(key, &value.replace("$$", "$"), &place))
    });
    settings.collect()
}

/// The topics of `kafka-topics --create`.
fn created(commands: &[Vec<Item>]) -> Vec<Item> {
    let calls = commands
        .iter()
        .flat_map(|words| words.split(|word| launch::is_program(word, &TOOL)).skip(1));
    let topics = calls.filter_map(|words| {
        let options = Item::at("", "", &words.first()?.place).with(launch::options(words));
        let name = options.get("create").and(options.get("topic"))?;
        let settings = options.items.iter().filter_map(|option| {
            let (key, value) = match option.key.as_str() {
                "partitions" => ("partitions", option.value.as_str()),
                "replication-factor" => ("replication.factor", option.value.as_str()),
                "config" => option
                    .value
                    .split_once('=')
                    .filter(|(key, _)| TOPIC_SETTINGS.contains(key))?,
                _ => return None,
            };
            Some(Item::at(key, value, &option.place))
        });
        let label = if is_literal(&name.value) {
            name.value.as_str()
        } else {
            "topic"
        };
        Some(
            Item::at("topic", "", &name.place)
                .named(label)
                .with(settings.collect()),
        )
    });
    topics.collect()
}
