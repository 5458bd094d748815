//! `docker run` and `docker service create` in scripts, as the services of a Compose file.

use crate::configuration::container::commands_in;
use crate::configuration::formats::compose::MAX_SERVICES;
use crate::configuration::intake::{Intake, folder, is_in_etc};
use crate::configuration::item::Item;
use crate::configuration::limits::Limited;
use crate::configuration::scripts::code_blocks;
use crate::configuration::source::{Source, file_name};
use crate::configuration::syntax::shape::{Shape, extension, is_among};
use std::collections::BTreeMap;
use std::sync::Arc;

/// Long options without a value.
const SWITCHES: &str = "--detach --rm --interactive --tty --privileged --init --read-only --publish-all \
    --no-healthcheck --oom-kill-disable --sig-proxy --quiet --replace --with-registry-auth";
/// Marks a container that keeps running after its command returns.
const DETACHED: &str = "x-detached";

/// The containers that the files of one shape start, grouped by the host that they seem to share.
pub fn projects(intake: &Intake<'_>, shape: Shape) -> Vec<Vec<Item>> {
    let scripts = intake.tree.sources().filter_map(|(source, own)| {
        if own != shape || is_in_etc(&source.path) {
            return None;
        }
        if shape == Shape::Script {
            return Some(source);
        }
        let is_readme = source.name().to_lowercase().starts_with("readme");
        is_readme.then(|| Source::new(&source.host, &source.path, code_blocks(&source.text)))
    });
    let mut all = Vec::from_iter(
        scripts
            .flat_map(|one| services(&one))
            .at_most(MAX_SERVICES, "`docker run` commands"),
    );
    // Scripts for Windows repeat those for the shell.
    let is_windows = |one: &Item| is_among(extension(path(one)), "bat cmd ps1");
    let names = Vec::from_iter(
        all.iter()
            .filter(|one| !is_windows(one))
            .map(|one| one.name.clone()),
    );
    all.retain(|one| !is_windows(one) || !names.contains(&one.name));
    let mut groups: BTreeMap<&str, Vec<Item>> = BTreeMap::new();
    for service in &all {
        let source = &service.place.source;
        let key = match intake.hints.named_hosts.contains(&source.host) {
            true => &source.host,
            false => group_of(service, &all),
        };
        let group = groups.entry(key).or_default();
        // A container is often started once to initialise it, and then for good.
        let permanence = |one: &Item| ["restart", DETACHED].map(|key| one.get(key).is_some());
        match group.iter_mut().find(|one| one.name == service.name) {
            Some(known) if permanence(service) > permanence(known) => known.clone_from(service),
            Some(_) => {}
            None => group.push(service.clone()),
        }
    }
    groups.into_values().collect()
}

fn path(service: &Item) -> &str {
    &service.place.source.path
}

/// Its script if each host has one, else its folder. Folders with one container each belong together.
fn group_of<'a>(service: &'a Item, all: &[Item]) -> &'a str {
    let own = path(service);
    // Scripts are told apart by a number or a letter.
    let pattern = |path: &str| -> String {
        let words = file_name(path).split(|c: char| !c.is_alphabetic());
        words.filter(|word| word.len() > 1).collect()
    };
    let is_twin = |one: &Item| {
        (one.name == service.name || service.text("network_mode") == Some("host"))
            && path(one) != own
            && pattern(path(one)) == pattern(own)
    };
    let is_beside = |one: &Item| one.name != service.name && folder(path(one)) == folder(own);
    if all.iter().any(is_twin) {
        own
    } else if all.iter().any(is_beside) {
        folder(own)
    } else {
        ""
    }
}

fn services(script: &Arc<Source>) -> Vec<Item> {
    let mut found = Vec::new();
    for line in commands_in(script) {
        let is_tool =
            |word: &Item| word.value.ends_with("docker") || word.value.ends_with("podman");
        let Some(at) = line
            .iter()
            .position(is_tool)
            .filter(|_| line[0].value != "echo")
        else {
            continue;
        };
        let verbs = Vec::from_iter(line[at + 1..].iter().map(|word| word.value.as_str()));
        let length = match verbs[..] {
            ["run" | "create", ..] => 2,
            ["container" | "service", "run" | "create", ..] => 3,
            _ => continue,
        };
        let mut service = Item::at("", "", &line[at].place);
        if verbs[0] == "service" {
            set(&mut service, &["deploy", "endpoint_mode"], "vip", &line[at]);
        }
        found.extend(read(
            service,
            arguments(&line[at + length..]),
            found.len() + 1,
        ));
    }
    found
}

/// The words before any redirection, with each `$(...)` as one.
fn arguments(line: &[Item]) -> Vec<Item> {
    let mut words: Vec<Item> = Vec::new();
    let mut is_open = false;
    for word in line {
        let text = word.value.replace("$(pwd)", ".").replace("`pwd`", ".");
        match words.last_mut().filter(|_| is_open) {
            Some(last) => last.value.extend([" ", &text]),
            None if text.trim_start_matches(['1', '2', '&']).starts_with('>') => break,
            None => words.push(Item::at("", &text, &word.place)),
        }
        is_open = match text.rsplit_once("$(") {
            Some((_, rest)) => !rest.contains(')'),
            None => is_open && !text.contains(')'),
        };
    }
    words
}

/// Fills a service from the arguments of its command; none for a one-off command.
fn read(mut service: Item, words: Vec<Item>, number: usize) -> Option<Item> {
    let mut words = words.into_iter().peekable();
    let is_option = |word: &Item| word.value.starts_with('-');
    let image = loop {
        let word = words.next()?;
        let text = word.value.as_str();
        if text.is_empty() || text.starts_with('$') && words.peek().is_some_and(is_option) {
            continue;
        }
        if !is_option(&word) {
            break word;
        }
        let (name, value, is_detached) = if text.starts_with("--") {
            let (name, value) = text.split_once('=').unwrap_or((text, ""));
            (name, value, name == "--detach")
        } else {
            let rest = text.trim_start_matches(['-', 'd', 'i', 't', 'P', 'q']);
            let (name, value) = rest.split_at_checked(1).unwrap_or_default();
            (
                name,
                value.trim_start_matches('='),
                text[..text.len() - rest.len()].contains('d'),
            )
        };
        if is_detached {
            set(&mut service, &[DETACHED], "true", &word);
        }
        if !value.is_empty() {
            option(&mut service, name, value, &word);
        } else if !name.is_empty()
            && !is_among(name, SWITCHES)
            && let Some(next) = words.next_if(|next| !is_option(next))
        {
            option(&mut service, name, &next.value, &next);
        }
    };
    let stays = ["container_name", "hostname", "volumes", "ports", DETACHED];
    if image.value.contains(['=', ' ']) || stays.iter().all(|key| service.get(key).is_none()) {
        return None;
    }
    service.name = match service.text("container_name").or(service.text("hostname")) {
        Some(name) => name.to_owned(),
        None => format!("{}-{number}", file_name(&image.value).split(':').next()?),
    };
    set(&mut service, &["image"], &image.value, &image);
    service
        .items
        .extend(words.map(|word| Item::at("command", &word.value, &word.place)));
    Some(service)
}

fn option(service: &mut Item, name: &str, value: &str, word: &Item) {
    let keys: &[&str] = match name {
        "e" | "--env" => {
            let inherited = format!("${{{value}}}");
            let (name, value) = value.split_once('=').unwrap_or((value, &inherited));
            return set(service, &["environment", name], value, word);
        }
        "--mount" => {
            let field = |names: &str| {
                let mut fields = value.split(',').filter_map(|one| one.split_once('='));
                fields
                    .find(|(key, _)| is_among(key, names))
                    .unwrap_or_default()
                    .1
            };
            let volume = [field("source src"), field("target destination dst")].join(":");
            return set(service, &["volumes"], &volume, word);
        }
        "--net" | "--network" if value == "host" || value.starts_with("container:") => {
            return set(
                service,
                &["network_mode"],
                &value.replace("container:", "service:"),
                word,
            );
        }
        "--name" => &["container_name"],
        "h" | "--hostname" => &["hostname"],
        "v" | "--volume" => &["volumes"],
        "p" | "--publish" => &["ports"],
        "--volumes-from" => &["volumes_from"],
        "--env-file" => &["env_file"],
        "--entrypoint" => &["entrypoint"],
        "--restart" => &["restart"],
        "--link" => &["links"],
        "--add-host" => &["extra_hosts"],
        "--ip" => &["networks", "default", "ipv4_address"],
        "--ip6" => &["networks", "default", "ipv6_address"],
        "--net-alias" | "--network-alias" => &["networks", "default", "aliases"],
        "--replicas" => &["deploy", "replicas"],
        "--mode" => &["deploy", "mode"],
        "--constraint" => &["deploy", "placement", "constraints"],
        "--restart-condition" => &["deploy", "restart_policy", "condition"],
        // Kept as free-form data, so that a line with a password in it is never quoted.
        _ => &["labels"],
    };
    set(service, keys, value, word);
}

/// Adds a setting, and the sections that lead to it.
fn set(section: &mut Item, keys: &[&str], value: &str, word: &Item) {
    match keys {
        [] => {}
        [key] => section.items.push(Item::at(key, value, &word.place)),
        [key, rest @ ..] => {
            let mut inner = match section.items.iter().rposition(|one| one.key == *key) {
                Some(at) => section.items.remove(at),
                None => Item::at(key, "", &word.place),
            };
            set(&mut inner, rest, value, word);
            section.items.push(inner);
        }
    }
}
