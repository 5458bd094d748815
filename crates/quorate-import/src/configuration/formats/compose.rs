//! Compose files.

use super::{Format, Looks, Reading};
use crate::configuration::amount::Unit;
use crate::configuration::item::Item;
use crate::configuration::source::{Problem, Source, file_name};
use crate::configuration::syntax::shape::Shape;
use crate::configuration::syntax::{flags, yaml};
use crate::data::import;
use std::sync::Arc;

/// Services of one Compose file: as many as a scenario has processes. Each is compared with all others.
pub const MAX_SERVICES: usize = 1000;

/// Keys that a resolved service gets: its original name, if its container has another.
pub const SERVICE: &str = "x-service";
/// The image that its Dockerfile builds on.
pub const BASE_IMAGE: &str = "x-base-image";
/// Marks a job, client or tool, which is no member of a cluster.
pub const AUXILIARY: &str = "x-auxiliary";
/// The host of which it is only a process.
pub const HOST: &str = "x-host";
/// Another service that a proxy names, as `NAME` or `NAME:PORT`.
pub(crate) const UPSTREAM: &str = "x-upstream";

pub const FORMAT: Format = Format {
    name: "compose",
    says: "Compose file",
    is: |looks: &Looks<'_>| looks.shape == Shape::Compose,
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

fn compose(source: &Arc<Source>) -> Reading {
    let (mut items, problems) = document(source);
    join_commands(&mut items);
    (items, problems)
}

/// Each service has its name, and its environment is one section, however it is written.
pub fn document(source: &Arc<Source>) -> Reading {
    let (mut items, mut problems) = yaml::read(source);
    let is_version_1 = !items
        .iter()
        .any(|item| item.is("services") || item.is("include"));
    if let Some(place) = items
        .first()
        .filter(|_| is_version_1)
        .map(|item| item.place.clone())
    {
        items.retain(|item| !item.items.is_empty());
        items = vec![Item::at("services", "", &place).with(items)];
    }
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
            as_section(&mut service.items, "environment");
            for item in &mut service.items {
                match item.key.as_str() {
                    "healthcheck" => join(&mut item.items, "test"),
                    "build" => as_section(&mut item.items, "args"),
                    _ => {}
                }
            }
        }
    }
    (items, problems)
}

/// Makes one item of each command, with its flags inside.
pub fn join_commands(top_level: &mut [Item]) {
    let services = top_level.iter_mut().filter(|item| item.key == "services");
    for service in services.flat_map(|item| &mut item.items) {
        join(&mut service.items, "command");
        join(&mut service.items, "entrypoint");
        service.items.iter_mut().for_each(command);
    }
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

/// Turns a list of `NAME=VALUE` into a mapping.
fn as_section(items: &mut Vec<Item>, key: &str) {
    let mut section: Option<Item> = None;
    for item in items.extract_if(.., |item| item.key == key) {
        let section = section.get_or_insert_with(|| Item::at(key, "", &item.place));
        if !item.value.is_empty() {
            let (name, value) = item.value.split_once('=').unwrap_or((&item.value, ""));
            section
                .items
                .push(Item::at(name.trim(), value, &item.place));
        }
        section.items.extend(item.items);
    }
    items.extend(section);
}

/// What may be relative paths of the files and folders that a Compose file refers to.
pub fn references(root: &Item) -> Vec<String> {
    let keys = "volumes source env_file include path file build context";
    let mut found = vec![".env".to_owned()];
    root.walk(&mut |_, item| {
        let path = item.value.split(':').next().unwrap_or_default();
        if keys.split(' ').any(|key| item.is(key)) && !path.is_empty() && !path.starts_with('/') {
            found.push(path.replace("${PWD}", ".").replace("$PWD", "."));
        }
    });
    found
}

/// The names and addresses of a service.
pub fn names(service: &Item) -> impl Iterator<Item = &str> {
    let own = [SERVICE, "container_name", "hostname"]
        .into_iter()
        .flat_map(|key| service.all(key));
    let networks = service.all("networks").flat_map(|item| &item.items);
    let in_networks = networks
        .flat_map(|network| &network.items)
        .filter(|item| ["aliases", "ipv4_address", "ipv6_address"].contains(&item.key.as_str()));
    let given = own.chain(in_networks).map(|item| item.value.as_str());
    std::iter::once(service.name.as_str()).chain(given)
}

/// Pairs of names that a service takes for the same: `db:database`, `database:10.0.0.1`.
pub fn links(service: &Item) -> impl Iterator<Item = [&str; 2]> {
    let all = service.all("links").chain(service.all("extra_hosts"));
    let listed = all
        .clone()
        .filter_map(|item| item.value.split_once([':', '=']))
        .map(<[&str; 2]>::from);
    listed.chain(
        all.flat_map(|item| &item.items)
            .map(|item| [item.key.as_str(), item.value.as_str()]),
    )
}

/// All names that a service makes resolvable.
pub fn resolvable(service: &Item) -> impl Iterator<Item = String> {
    names(service)
        .chain(links(service).flatten())
        .map(str::to_owned)
}

/// The words in the name and image of a service; none if it is a job, client or tool.
fn description(service: &Item) -> Vec<String> {
    let image = service
        .text(BASE_IMAGE)
        .or(service.text("image"))
        .unwrap_or_default();
    let image = file_name(image).split(':').next().unwrap_or_default();
    let text = format!("{} {image}", service.name).to_lowercase();
    let words = text.split(|c: char| !c.is_alphabetic());
    let is_tool = words
        .clone()
        .any(|word| import::lists(|lists| &lists.tools, word));
    words
        .filter(|_| !is_tool && service.get(AUXILIARY).is_none())
        .map(str::to_owned)
        .collect()
}

/// The clustered system or load balancer that a service seems to run.
pub fn system(service: &Item) -> Option<&'static str> {
    import::system_in(&Vec::from_iter(
        description(service).iter().map(String::as_str),
    ))
}

/// The word in its image or name that shows a service to be a proxy.
pub(crate) fn proxy(service: &Item) -> Option<String> {
    description(service).into_iter().rfind(|word| {
        import::lists(|lists| &lists.proxies, word)
            || import::lists(|lists| &lists.web_proxies, word)
    })
}
