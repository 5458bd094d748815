//! The topics that programs create.

use super::NAME;
use crate::configuration::formats::kafka::TOPICS;
use crate::configuration::intake::Intake;
use crate::configuration::item::Item;
use crate::configuration::site::File;
use crate::configuration::source::Source;
use crate::configuration::syntax::shape::{Shape, contains_any};
use crate::configuration::systems::launch;
use regex::Regex;
use std::sync::{Arc, LazyLock};

/// Marks a topic of which only the replication factor is known.
pub(super) const IN_CODE: &str = "x-in-code";

/// A named argument, field or constant; Spring's builder; the third argument of `NewTopic`.
static FACTOR: LazyLock<Regex> = LazyLock::new(|| {
    let named = r#"replication[_-]?factor["']? *(?:: *[a-z]+ *=|:?=|=>|:|\()"#;
    let pattern = format!(
        r"(?i-u:{named}|\.replicas\(|NewTopic\((?u:[^,;]+,[^,;]+),) *(?:\(short\) *)?([1-9])(?:[^0-9]|$)"
    );
    Regex::new(&pattern).expect("a valid pattern")
});

/// One topic with the highest replication factor in any program, if no command creates topics.
pub(super) fn evidence(intake: &Intake<'_>) -> Vec<File> {
    let first = |format: &str| intake.files.iter().find(|file| file.format.name == format);
    let (Some(broker), None) = (first(NAME), first(TOPICS.name)) else {
        return Vec::new();
    };
    let programs = intake.tree.sources().filter(|(source, shape)| {
        (*shape == Shape::Code || source.name().starts_with("application"))
            && !source.name().to_lowercase().contains("test")
    });
    let factors = programs.filter_map(|(source, _)| highest_factor(&source));
    let topic = factors.max_by_key(|item| item.value.clone()).map(|factor| {
        let item = |key, value| Item::at(key, value, &factor.place);
        item("topic", "")
            .named("topic")
            .with(vec![item(IN_CODE, "true"), factor.clone()])
    });
    let files = launch::setup_file(&TOPICS, Vec::from_iter(topic));
    files
        .iter()
        .map(|file| file.on_host(&broker.root.place.source.host))
        .collect()
}

fn highest_factor(source: &Arc<Source>) -> Option<Item> {
    let text = Some(source.text.to_lowercase()).filter(|text| text.contains("topic"))?;
    let factors = text.lines().zip(1..).filter_map(|(line, number)| {
        let is_internal = contains_any(line, &["offset", "storage", "transaction", "keyspace"]);
        let is_read = !is_internal && !line.trim_start().starts_with(['#', '/', '*']);
        Some((
            FACTOR.captures(line).filter(|_| is_read)?.get(1)?.as_str(),
            number,
        ))
    });
    let (factor, number) = factors.max()?;
    Some(Item::at(
        "replication.factor",
        factor,
        &source.unquoted(number),
    ))
}
