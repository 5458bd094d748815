//! Gives files their hosts by what they say, with the names of folders and files as a hint.
//!
//! Files are grouped into running daemons, and daemons into machines.

mod alternatives;
mod daemons;
mod layout;
mod paths;
mod samples;

use super::intake::Intake;
use super::machines::{instance_host, is_address, is_self, placeholder_host, whole};
use super::site::{File, Host};
use super::systems;
use crate::configuration::container::words_of;
use crate::data::import::placement;
use daemons::Daemon;
use layout::{LOCALHOST, Layout, Placed, folder_tag};
use std::collections::{BTreeMap, BTreeSet};

/// Files are compared in pairs. With more than this many, folders alone decide.
const MOST_FILES: usize = 500;
/// The limit on the bytes of all copies of files that several hosts share.
const MOST_COPIED: usize = 16 << 20;

/// The hosts of each file, by its index.
type Owners = BTreeMap<usize, BTreeSet<String>>;

/// What an earlier step knows about the machines.
#[derive(Default)]
pub(super) struct Declared {
    /// Those that keep the files that they were given.
    pub hosts: BTreeSet<String>,
    /// The names and addresses of each.
    pub aliases: Vec<BTreeSet<String>>,
}

/// Assigns the files that no earlier step has assigned.
pub(super) fn assign(intake: &mut Intake<'_>, declared: &Declared) {
    let copies = &copies_of_hosts(intake) | &declared.hosts;
    let (tree, hints) = (intake.tree, intake.hints);
    let host = |file: &File| file.root.place.source.host.clone();
    let is_kept =
        |file: &File| copies.contains(&host(file)) || hints.named_hosts.contains(&host(file));
    let is_open = |file: &File| {
        let is_auxiliary = placement(|lists| &lists.auxiliary, file.format.name);
        (tree.hosts.get(file.path()) == Some(&host(file)) || declared.hosts.contains(&host(file)))
            && !file.root.is_in_container
            && file.format.name != "compose"
            && !(is_auxiliary && is_kept(file))
    };
    if intake.files.iter().filter(|file| is_open(file)).count() > MOST_FILES {
        if intake
            .files
            .iter()
            .any(|file| is_open(file) && !is_kept(file))
        {
            intake.assume_about("hosts-by-folder", MOST_FILES);
        }
        return;
    }
    let common = paths::common_length(intake.files.iter().map(File::path));
    let mut open: Vec<File>;
    (open, intake.files) = std::mem::take(&mut intake.files)
        .into_iter()
        .partition(is_open);
    samples::remove(intake, &mut open);
    let alone = |file: File| Host {
        name: host(&file),
        files: vec![file],
    };
    let open: Vec<Host> = open.into_iter().map(alone).collect();
    let part = |(index, one): (usize, &Host)| Daemon {
        host: is_kept(&one.files[0]).then(|| one.name.clone()),
        ..Daemon::of(one, index, common)
    };
    let mut parts = Vec::from_iter(open.iter().enumerate().map(part));
    for (part, one) in parts.iter_mut().zip(&open) {
        // Drop-in files that are installed on one machine configure one daemon.
        let is_drop_in = one.files[0]
            .root
            .place
            .source
            .installed_path()
            .contains(".d/");
        part.instance
            .take_if(|_| is_drop_in && declared.hosts.contains(&one.name));
    }
    let owners = owners(intake, declared, &open, parts);
    let size = |(index, hosts): (&usize, &BTreeSet<String>)| {
        open[*index].files[0].root.place.source.text.len() * hosts.len().saturating_sub(1)
    };
    let is_too_large = owners.iter().map(size).sum::<usize>() > MOST_COPIED;
    if is_too_large {
        intake.assume_about("hosts-by-folder", MOST_FILES);
    }
    for (index, file) in open.into_iter().flat_map(|one| one.files).enumerate() {
        let hosts = owners.get(&index).into_iter().flatten();
        match is_too_large || hosts.clone().eq([&host(&file)]) {
            true => intake.files.push(file),
            false => intake.files.extend(hosts.map(|host| file.on_host(host))),
        }
    }
}

/// The hosts whose folder is a copy of their file system.
fn copies_of_hosts(intake: &Intake<'_>) -> BTreeSet<String> {
    let is_copy = |(path, host): &(&String, &String)| {
        path.split('/')
            .any(|name| ["etc", "sos_commands"].contains(&name))
            && !words_of(host).all(|word| placement(|lists| &lists.folders, word))
    };
    let hosts = intake.tree.hosts.iter().filter(is_copy);
    hosts.map(|(_, host)| host.clone()).collect()
}

fn owners(
    intake: &mut Intake<'_>,
    declared: &Declared,
    open: &[Host],
    mut parts: Vec<Daemon>,
) -> Owners {
    alternatives::choose(intake, &mut parts);
    release_collections(intake, &mut parts);
    let aliases = aliases(
        intake,
        declared,
        parts.iter().map(|one| &open[one.files[0]]),
    );
    let (parts, others): (Vec<_>, Vec<_>) = parts.into_iter().partition(Daemon::needs_machine);
    let (daemons, versions) = daemons::join(parts);
    let names = BTreeSet::from_iter(versions.iter().map(|one| paths::shown(&one.file_name)));
    if !names.is_empty() {
        intake.assume_about("versions-left-out", Vec::from_iter(names).join(", "));
    }
    let contained = intake.files.iter().filter(|file| file.root.is_in_container);
    let contained = BTreeSet::from_iter(contained.map(|file| file.format.name));
    let loose = daemons.iter().filter(|one| one.host.is_none());
    for format in &contained & &BTreeSet::from_iter(loose.map(|one| one.format.name)) {
        intake.assume_about("containers-and-machines", format);
    }
    let mut layout = Layout::new(&daemons);
    layout.find_local(intake);
    layout.unite_known(&aliases);
    layout.unite_companions(
        intake,
        &Vec::from_iter(open.iter().flat_map(|one| &one.files)),
    );
    layout.note_doubts(intake);
    let hosts = host_names(&layout);
    let mut owners = Owners::new();
    for (one, host) in &hosts {
        for file in &one.daemon.files {
            owners.entry(*file).or_default().insert(host.clone());
        }
    }
    for one in &others {
        owners.insert(one.files[0], holders(one, &others, &hosts));
    }
    owners
}

/// A folder with an `etc` is no copy of a host if it has members that cannot share a machine.
fn release_collections(intake: &Intake<'_>, parts: &mut [Daemon]) {
    let clash = |a: &Daemon, b: &Daemon| {
        let is_override = a.place == b.place && a.folders != b.folders
            || a.folders.last().is_some_and(|name| name.ends_with(".d"));
        a.host == b.host
            && a.is_like(b)
            && a.is_other_instance(b)
            && a.ports == b.ports
            && !is_override
    };
    let clashing = parts.iter().filter(|a| parts.iter().any(|b| clash(a, b)));
    let hosts = BTreeSet::from_iter(clashing.filter_map(|one| one.host.clone()));
    for part in parts {
        part.host
            .take_if(|host| hosts.contains(host) && !intake.hints.named_hosts.contains(host));
    }
}

/// For each name and address that has aliases, the one that stands for all of them.
fn aliases<'a>(
    intake: &Intake<'_>,
    declared: &Declared,
    files: impl Iterator<Item = &'a Host>,
) -> BTreeMap<String, String> {
    let stated = intake.hints.addresses.iter().map(|hint| &hint.value);
    let stated = stated.map(|(name, address)| BTreeSet::from([whole(name), whole(address)]));
    let mut found: BTreeMap<String, String> = BTreeMap::new();
    for mut group in stated
        .chain(declared.aliases.iter().cloned())
        .chain(files.flat_map(systems::aliases))
    {
        group.retain(|name| !is_self(name));
        // Two systems may use one member name for different addresses.
        let known = |name: &String| found.get(name).cloned();
        let address = group.iter().find(|name| is_address(name));
        let first = match address {
            Some(address) => known(address).or(Some(address.clone())),
            None => group.iter().find_map(known).or(group.first().cloned()),
        };
        for name in group {
            found
                .entry(name)
                .or_insert_with(|| first.clone().unwrap_or_default());
        }
    }
    found
}

/// The host of each daemon: its machine, or an instance on it.
fn host_names(layout: &Layout) -> Vec<(&Placed, String)> {
    let machines = BTreeSet::from_iter(layout.all.iter().map(|one| one.machine));
    let names = Vec::from_iter(machines.iter().map(|machine| layout.name(*machine)));
    let nameless = names.iter().filter(|name| name.is_none()).count();
    let mut taken =
        BTreeSet::from_iter(layout.all.iter().filter_map(|one| one.daemon.host.clone()));
    let mut unique = |name: String| {
        let stem = if is_address(&name) {
            "server"
        } else {
            name.split('.').next().unwrap_or_default()
        };
        let mut names = std::iter::once(name.clone()).chain((2..).map(|n| format!("{stem}-{n}")));
        names
            .find(|name| taken.insert(name.clone()))
            .unwrap_or_default()
    };
    let mut found = Vec::new();
    for (machine, name) in machines.into_iter().zip(names) {
        let all = Vec::from_iter(layout.on(machine));
        let name = match name {
            Some(name) if all.iter().any(|one| one.daemon.host.is_some()) => name,
            Some(name) => unique(name),
            None if nameless == 1 => String::new(),
            None => unique(placeholder_host(all[0].daemon.format.name)),
        };
        for one in &all {
            let daemon = &one.daemon;
            let has_sibling = all
                .iter()
                .any(|other| other.daemon.is_like(daemon) && other.daemon.ports != daemon.ports);
            let host = match has_sibling && !daemon.is_told_by_port() {
                true => instance_host(&unique(instance_name(daemon)), &name),
                false => name.clone(),
            };
            found.push((*one, host));
        }
    }
    found
}

fn instance_name(daemon: &Daemon) -> String {
    let own = daemon
        .names
        .iter()
        .find(|name| !daemon.addresses.contains(*name));
    own.cloned().unwrap_or_else(|| {
        let port = daemon
            .ports
            .first()
            .map_or("default".to_owned(), u16::to_string);
        format!("{}-{port}", daemon.format.name)
    })
}

/// The hosts of a file that adds no machine: that of its folder, or those whose daemon it is about.
fn holders(file: &Daemon, others: &[Daemon], hosts: &[(&Placed, String)]) -> BTreeSet<String> {
    let those = |fits: &dyn Fn(&Placed) -> bool| {
        let found = hosts.iter().filter(|(one, _)| fits(one));
        Some(BTreeSet::from_iter(found.map(|(_, host)| host.clone()))).filter(|all| !all.is_empty())
    };
    let only = |host: String| BTreeSet::from([host]);
    let is_about = |one: &Placed| match file.format.name {
        "systemd" => (file.folders.last().into_iter().chain([&file.file_name])).any(|name| {
            let mut processes = systems::processes_of(one.daemon.format.name);
            name.contains(one.daemon.format.name)
                || processes.any(|process| name.starts_with(process))
        }),
        name => name == "sysctl",
    };
    (file.host.clone().map(only))
        .or_else(|| those(&|one| one.folder().is_some() && one.daemon.place == file.place))
        .or_else(|| folder_tag(file, others).map(|tag| only(tag.name)))
        .or_else(|| those(&is_about))
        .or_else(|| {
            those(&|one| file.mentions_loopback() && one.daemon.addresses.contains(LOCALHOST))
        })
        .unwrap_or_else(|| only(String::new()))
}
