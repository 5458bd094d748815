//! Compose files.

use super::{Format, Looks, Reading};
use crate::configuration::amount::Unit;
use crate::configuration::item::Item;
use crate::configuration::source::{Problem, Source};
use crate::configuration::syntax::{flags, yaml};
use std::sync::Arc;

/// Services of one Compose file: as many as a scenario has processes. Each is compared with all others.
const MAX_SERVICES: usize = 1000;

pub const FORMAT: Format = Format {
    name: "compose",
    says: "Compose file",
    is: |looks: &Looks<'_>| {
        looks.any(&["services"])
            && ["image:", "build:", "extends:"]
                .iter()
                .any(|key| looks.text.contains(key))
    },
    read: compose,
    apart: true,
    times: &[
        ("interval", Unit::Seconds),
        ("timeout", Unit::Seconds),
        ("start_period", Unit::Seconds),
        ("stop_grace_period", Unit::Seconds),
        ("delay", Unit::Seconds),
        ("window", Unit::Seconds),
    ],
};

/// Each service has its name, and its environment is one of settings, however it is written.
fn compose(source: &Arc<Source>) -> Reading {
    let (mut items, mut problems) = yaml::read(source);
    let mut room = MAX_SERVICES;
    for services in items.iter_mut().filter(|item| item.key == "services") {
        if let Some(first) = services.items.get(room) {
            let why = format!(
                "a Compose file may have at most {MAX_SERVICES} services; this one and later ones are ignored"
            );
            problems.push(Problem::new(first.place.clone(), why));
            services.items.truncate(room);
        }
        room -= services.items.len();
        for service in &mut services.items {
            service.name = std::mem::take(&mut service.key);
            join(&mut service.items, "command");
            join(&mut service.items, "entrypoint");
            for check in service
                .items
                .iter_mut()
                .filter(|item| item.key == "healthcheck")
            {
                join(&mut check.items, "test");
            }
            service.items.iter_mut().for_each(environment);
            service.items.iter_mut().for_each(command);
        }
    }
    (items, problems)
}

/// `["redis-server", "--port", "7000"]` is one command.
fn join(items: &mut Vec<Item>, key: &str) {
    let words = items.iter().filter(|item| item.key == key);
    let words: Vec<&str> = words.map(|item| item.value.as_str()).collect();
    let whole = words.join(" ");
    let mut is_first = true;
    items.retain_mut(|item| {
        let stays = item.key != key || std::mem::take(&mut is_first);
        if stays && item.key == key {
            item.value.clone_from(&whole);
        }
        stays
    });
}

/// What a service is told when it starts.
fn command(item: &mut Item) {
    if ["command", "entrypoint"].contains(&item.key.as_str()) {
        let (source, span) = (Arc::clone(&item.place.source), item.place.span.clone());
        let flags = flags::of(&item.value).into_iter();
        let flags = flags.map(|flag| Item::new(flag.key, flag.value, &source, span.clone()));
        item.items = flags.collect();
    }
}

fn environment(item: &mut Item) {
    if item.key == "environment"
        && let Some((key, value)) = item.value.split_once('=')
    {
        let (key, value) = (key.to_owned(), value.to_owned());
        item.items = vec![Item::new(
            &key,
            &value,
            &item.place.source,
            item.place.span.clone(),
        )];
        item.value.clear();
    }
}
