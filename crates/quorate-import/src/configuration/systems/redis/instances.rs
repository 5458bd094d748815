//! The running instances of Redis, and which of them an address means.

use crate::configuration::draft::{Draft, Protocol, quoted};
use crate::configuration::formats::redis::CONTAINER;
use crate::configuration::item::Item;
use crate::configuration::machines::{bare, is_address, is_self};
use crate::configuration::syntax::tokens::is_host;
use crate::configuration::systems::parameters;

/// The limit on the instances of one kind; matching addresses to them takes quadratic time.
pub const MAX_INSTANCES: usize = 1000;

/// One server or Sentinel.
pub struct Instance<'a> {
    /// The roots of its files, of which later ones override; none if only others name it.
    pub files: Vec<&'a Item>,
    pub host: usize,
    pub machine: usize,
    pub port: u16,
    pub is_container: bool,
}

impl<'a> Instance<'a> {
    /// A setting, under its present name or the one with `slave`.
    pub fn get(&self, key: &str) -> Option<&'a Item> {
        let old = key.replace("replica", "slave");
        self.items().rfind(|item| item.is(key) || item.is(&old))
    }

    pub fn items(&self) -> impl DoubleEndedIterator<Item = &'a Item> {
        self.files.iter().copied().flat_map(|root| &root.items)
    }

    pub fn replica_of(&self) -> Option<&'a Item> {
        self.get("replicaof")
            .filter(|item| !item.value.eq_ignore_ascii_case("no one"))
    }

    /// Whether an address that no machine is known by can be its own.
    pub fn may_be(&self, who: &str) -> bool {
        let is_other = is_address(who) && !is_self(who) && addresses(self.items()).any(is_address);
        self.is_container || !self.files.is_empty() && !is_other
    }

    /// Whether the name of its machine or file contains one of these words.
    pub fn is_called(&self, draft: &Draft<'_>, words: &[&str]) -> bool {
        let file = self.files.first().filter(|_| !self.is_container);
        let file = file.map_or("", |root| root.place.source.name());
        let name = format!("{} {file}", draft.machines.get(self.machine).name).to_lowercase();
        words.iter().any(|word| name.contains(word))
    }
}

/// The addresses that settings give to their own instance.
pub fn addresses<'a>(items: impl Iterator<Item = &'a Item>) -> impl Iterator<Item = &'a str> {
    let is_own = |item: &&Item| {
        item.is("bind")
            || ["announce-ip", "announce-hostname"]
                .iter()
                .any(|end| item.key.ends_with(end))
    };
    let words = items.filter(is_own).flat_map(Item::words);
    words
        .map(|word| word.trim_start_matches('-'))
        .filter(|who| is_host(who) && !is_self(who))
}

/// The port that a file sets. Port 0 turns plain TCP off.
pub fn port(root: &Item) -> Option<u16> {
    let number = |key: &&str| root.text(key)?.parse().ok().filter(|port| *port > 0);
    ["port", "tls-port"].iter().find_map(number)
}

/// Splits `HOST PORT` or `HOST:PORT`.
pub fn endpoint(text: &str) -> (&str, u16) {
    let parts = text
        .split_once(char::is_whitespace)
        .or_else(|| text.rsplit_once(':'));
    let (who, rest) = parts.unwrap_or((text, ""));
    let port = rest
        .split_whitespace()
        .next()
        .and_then(|port| port.parse().ok());
    (who.trim_matches(['"', '\'']), port.unwrap_or(6379))
}

/// The instances that the files of one format, and containers without any, stand for.
pub fn read<'a>(draft: &mut Draft<'a>, format: &'a str, default_port: u16) -> Vec<Instance<'a>> {
    let site = draft.site;
    let mut all: Vec<Instance<'a>> = Vec::new();
    for (index, host) in site.hosts.iter().enumerate() {
        let mut runs = host
            .items(CONTAINER.name)
            .filter(|item| item.is("runs"))
            .peekable();
        let is_container = runs.peek().is_some();
        if is_container && !runs.any(|item| item.value == format) {
            continue;
        }
        let roots: Vec<&Item> = host.of(format).map(|file| &file.root).collect();
        let has_one_port = roots.iter().filter_map(|root| port(root)).count() < 2;
        let starts = host
            .items(CONTAINER.name)
            .filter(|item| item.is("start") && item.value == format);
        let started = Vec::from_iter(
            starts.map(|start| Vec::from_iter(roots.first().copied().into_iter().chain([start]))),
        );
        let groups = match is_container && has_one_port {
            _ if !started.is_empty() => started,
            true => vec![roots],
            false => roots.into_iter().map(|root| vec![root]).collect(),
        };
        for files in groups {
            if all.len() == MAX_INSTANCES {
                draft.assume_about("redis-limit", MAX_INSTANCES);
                return all;
            }
            let port = files
                .iter()
                .rev()
                .find_map(|root| port(root))
                .unwrap_or(default_port);
            let machine = draft.machines.of_host(index);
            let mut new = Instance {
                files,
                host: index,
                machine,
                port,
                is_container,
            };
            if let Some(twin) = all
                .iter()
                .find(|one| (one.machine, one.port) == (machine, port))
            {
                let address = addresses(new.items()).next();
                if is_container || address.is_some() && address == addresses(twin.items()).next() {
                    continue;
                }
                // Two instances cannot listen on one port of one machine.
                let name = new
                    .files
                    .first()
                    .map_or(format, |root| root.place.source.name());
                new.machine = draft.machines.invent(name);
                draft.assume_that("redis-same-port");
            }
            all.push(new);
        }
    }
    all
}

/// The index of the only instance that passes a test.
pub fn only<'a>(all: &[Instance<'a>], test: impl Fn(&Instance<'a>) -> bool) -> Option<usize> {
    let mut passing = (0..all.len()).filter(|index| test(&all[*index]));
    passing.next().filter(|_| passing.next().is_none())
}

/// The container that publishes a port of a host.
pub fn published(draft: &Draft<'_>, all: &[Instance<'_>], who: &str, port: u16) -> Option<usize> {
    let machine = draft.machines.behind_port(who, port)?;
    only(all, |one| one.is_container && one.machine == machine)
}

/// The instance at an address in a file of `host`, if its machine or its port identifies it.
pub fn find(draft: &Draft<'_>, all: &[Instance<'_>], address: &str, host: usize) -> Option<usize> {
    let (who, port) = endpoint(address);
    let machine = match is_self(who) {
        true => Some(draft.machines.of_host(host)),
        false => draft.machines.find(who),
    };
    let is_there = |one: &Instance<'_>| Some(one.machine) == machine;
    let announces = |one: &Instance<'_>| addresses(one.items()).any(|own| bare(own) == bare(who));
    let is_open = machine.is_none() || is_self(who);
    only(all, |one| is_there(one) && one.port == port)
        .or_else(|| only(all, |one| announces(one) && one.port == port))
        // A container may be addressed by a published port.
        .or_else(|| published(draft, all, who, port).filter(|_| !is_self(who)))
        .or_else(|| {
            only(all, |one| {
                is_there(one) && one.is_container && !is_self(who)
            })
        })
        .or_else(|| {
            let index = only(all, |one| one.port == port)?;
            (is_open && all.len() > 1 && all[index].may_be(who)).then_some(index)
        })
}

/// Adds an instance whose files are missing, and returns its index.
pub fn add(all: &mut Vec<Instance<'_>>, machine: usize, port: u16) -> usize {
    let known = all
        .iter()
        .position(|one| (one.machine, one.port) == (machine, port));
    known.unwrap_or_else(|| {
        all.push(Instance {
            files: Vec::new(),
            host: 0,
            machine,
            port,
            is_container: false,
        });
        all.len() - 1
    })
}

/// A node for one instance, which fails with its machine.
pub fn part(draft: &mut Draft<'_>, instance: &Instance<'_>) -> usize {
    draft.instance_on(instance.machine, &instance.port.to_string())
}

/// The process of the server with this index among those of a node.
pub fn process(index: usize) -> String {
    match index {
        0 => "redis_server".to_owned(),
        _ => format!("redis_server{}", index + 1),
    }
}

/// Writes the persistence settings of a server.
pub fn persistence(protocol: &mut Protocol, one: &Instance<'_>) {
    parameters::write(protocol, "redis", |name| one.get(name));
    if one.get("appendonly").is_some_and(Item::is_on) {
        return;
    }
    // Save points add up, and `save ""` removes the earlier ones.
    let (mut points, mut last) = (Vec::new(), None);
    for item in one.items().filter(|item| item.is("save")) {
        let text = item.value.replace(['"', '\''], " ");
        let words = Vec::from_iter(text.split_whitespace());
        if words.len() % 2 == 1 || words.iter().any(|word| word.parse::<u64>().is_err()) {
            protocol.strange("save", item);
            return;
        }
        if words.is_empty() {
            points.clear();
        } else {
            points.push(words.join(" "));
        }
        last = Some(item);
    }
    if let Some(item) = last {
        protocol.from("save", quoted(&points.join(" ")), item);
    }
}
