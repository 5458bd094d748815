//! Gives the machines of a Vagrantfile their addresses, and the files that their provisioners name.

mod project;
mod ruby;

use super::draft::Draft;
use super::formats::plain;
use super::intake::{Intake, Tree, folder, joined, label};
use super::item::Item;
use super::machines::{alias, bare, is_self};
use super::placement::Declared;
use super::site::{File, Host, Site};
use super::source::{Source, file_name};
use super::syntax::shape::Shape;
use super::systems;
use crate::data::import::placement;
use project::Project;
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};

/// The key of a Vagrant machine among the entries of a hosts file.
const GUEST: &str = "guest";
/// The limit on the bytes of the provisioners and their files, summed over all machines.
const MAX_BYTES: usize = 16 << 20;

/// The machines that are given each path.
type Receivers = BTreeMap<String, BTreeSet<String>>;

/// Assigns the files whose machines are clear. Also returns a hosts file that lists the machines.
pub(super) fn assign(intake: &mut Intake<'_>) -> Option<(Declared, File)> {
    let tree = intake.tree;
    let paths = Vec::from_iter(
        tree.hosts
            .keys()
            .filter(|path| file_name(path) == "Vagrantfile"),
    );
    let source = tree.read("", paths.first()?)?;
    if !intake.files.iter().any(|file| is_open(intake, file)) {
        return None;
    }
    let Some(project) = Project::read(&source.text).filter(|_| paths.len() == 1) else {
        intake.assume_about("vagrant-unread", source.name());
        return None;
    };
    let (mut declared, mut entries) = (Declared::default(), Vec::new());
    let (mut receivers, mut bytes) = (Receivers::new(), 0);
    for (name, guest) in &project.guests {
        let is_unique = |own: &&String| {
            let all = project
                .guests
                .values()
                .filter_map(|one| one.hostname.as_deref());
            all.filter(|other| bare(other) == bare(own)).count() == 1
        };
        let host = guest.hostname.as_ref().filter(is_unique).unwrap_or(name);
        let names = Vec::from_iter(guest.addresses.iter().chain([host]).map(String::as_str));
        entries.push(Item::new(GUEST, &names[1..].join(" "), &source, 0..0).named(names[0]));
        declared.aliases.extend(alias(names));
        let text = format!("{}{}", project.shared.provisioners, guest.provisioners);
        for path in named_files(tree, &source, host, text, &mut bytes) {
            receivers.entry(path).or_default().insert(host.clone());
        }
    }
    if !project.has_open_provisioner && bytes <= MAX_BYTES {
        for format in BTreeSet::from_iter(intake.files.iter().map(|file| file.format.name)) {
            declared
                .hosts
                .extend(install(intake, format, &receivers, entries.len()));
        }
    }
    Some((
        declared,
        File::derived(&plain::HOSTS, &source.whole(), entries),
    ))
}

/// The hosts with their variables, and the groups, that a Vagrantfile passes to its Ansible provisioner.
pub(super) fn inventory(source: &Source) -> Option<(Value, Value)> {
    if source.name() != "Vagrantfile" || !source.text.contains(".playbook") {
        return None;
    }
    let mut project =
        Project::read(&source.text).filter(|one| !one.ansible.values().any(Value::is_null))?;
    let given = project.ansible.remove("host_vars").unwrap_or_default();
    let hosts = project.guests.iter().map(|(name, guest)| {
        let mut variables = given[name].as_object().cloned().unwrap_or_default();
        if let Some(address) = guest.addresses.first() {
            variables.insert("ansible_host".to_owned(), address.as_str().into());
        }
        (name, variables)
    });
    Some((
        hosts.collect(),
        project.ansible.remove("groups").unwrap_or_default(),
    ))
}

/// By playbook, the hosts that Vagrant limits it to, each with its `extra_vars`; None if it may run on any.
pub(super) type Limits = BTreeMap<String, Option<BTreeMap<usize, Value>>>;

/// The limits that the only Vagrantfile sets. `find` gives the host with a name or address.
pub(super) fn limits(tree: &Tree<'_>, find: impl Fn(&str) -> Option<usize>) -> Option<Limits> {
    let mut paths = tree
        .hosts
        .keys()
        .filter(|path| file_name(path) == "Vagrantfile");
    let path = paths.next().filter(|_| paths.next().is_none())?;
    let project = Project::read(&tree.read("", path)?.text)?;
    let hosts = BTreeMap::from_iter(project.guests.iter().filter_map(|(name, guest)| {
        let mut names = [name].into_iter().chain(&guest.addresses);
        Some((name, names.find_map(|one| find(one))?))
    }));
    let mut limits = Limits::new();
    for playbook in project.playbooks {
        let host = playbook.guest.and_then(|name| hosts.get(&name).copied());
        let limit = limits
            .entry(joined(folder(path), &playbook.path?))
            .or_insert(Some(BTreeMap::new()));
        match limit.as_mut().zip(host) {
            Some((all, host)) => _ = all.insert(host, playbook.variables),
            None => *limit = None,
        }
    }
    Some(limits)
}

/// Whether it is a daemon's file, and nothing has decided its host yet.
fn is_open(intake: &Intake<'_>, file: &File) -> bool {
    let host = &file.root.place.source.host;
    intake.tree.hosts.get(file.path()) == Some(host)
        && !intake.hints.named_hosts.contains(host)
        && !file.root.is_in_container
        && file.format.name != "compose"
        && !placement(|lists| &lists.auxiliary, file.format.name)
}

/// The files that the provisioners of a machine name, directly or through scripts.
fn named_files(
    tree: &Tree<'_>,
    vagrantfile: &Source,
    host: &str,
    text: String,
    bytes: &mut usize,
) -> BTreeSet<String> {
    let (mut found, mut seen, mut pending) = (BTreeSet::new(), BTreeSet::new(), vec![text]);
    while let Some(mut text) = pending.pop() {
        for own in ["${HOSTNAME}", "$HOSTNAME", "$(hostname)", "`hostname`"] {
            text = text.replace(own, host);
        }
        *bytes += text.len();
        let lines = text
            .lines()
            .map(str::trim)
            .filter(|line| !line.starts_with('#'));
        // What follows a comparison may be meant for other machines.
        let lines = lines.take_while(|line| !selects_machine(line, host));
        for word in lines
            .flat_map(|line| line.split(|c: char| c.is_whitespace() || "\"'=,;()[]<>".contains(c)))
        {
            if *bytes > MAX_BYTES {
                return found;
            }
            let relative = word.strip_prefix("/vagrant/").unwrap_or(word);
            let path = joined(folder(&vagrantfile.path), relative);
            if !relative.starts_with('/')
                && word.contains(['.', '/'])
                && seen.insert(path.clone())
                && path != vagrantfile.path
                && let Some(file) = tree.read("", &path)
            {
                *bytes += file.text.len();
                let is_script = file.shape() == Shape::Script;
                pending.extend(is_script.then(|| file.text.clone()));
                if !is_script
                    || !file
                        .text
                        .lines()
                        .any(|line| selects_machine(line.trim(), host))
                {
                    found.insert(path);
                }
            }
        }
    }
    found
}

/// Whether a line of a script may branch on the name or the role of its machine.
fn selects_machine(line: &str, host: &str) -> bool {
    let compares = line.contains('$')
        && !line.contains("$?")
        && ["=", " -eq ", " -ne ", " -gt "]
            .iter()
            .any(|one| line.contains(one));
    line.starts_with("case ")
        || (line.starts_with("if ") || line.starts_with("[ ") || line.starts_with("[[ "))
            && (compares || line.contains(host) || line.contains("hostname"))
}

/// Whether a file can serve several machines unchanged, because it has no id or address of its own.
fn is_general(file: &File) -> bool {
    let alone = Host {
        name: String::new(),
        files: vec![file.on_host("")],
    };
    systems::instance(file).is_none() && systems::own_names(&alone).into_iter().all(is_self)
}

/// Assigns all open files of a format or none, and returns their hosts.
fn install(
    intake: &mut Intake<'_>,
    format: &str,
    receivers: &Receivers,
    guests: usize,
) -> BTreeSet<String> {
    let (files, others): (Vec<File>, Vec<File>) = std::mem::take(&mut intake.files)
        .into_iter()
        .partition(|file| file.format.name == format && is_open(intake, file));
    intake.files = others;
    let hosts_of = |file: &File| receivers.get(file.path()).into_iter().flatten();
    let hosts = BTreeSet::from_iter(files.iter().flat_map(hosts_of).cloned());
    let has_one_each = files.iter().flat_map(hosts_of).count() == hosts.len();
    let names = BTreeSet::from_iter(receivers.keys().map(|path| file_name(path)));
    let is_clear = |file: &File| match hosts_of(file).count() {
        0 => guests > 1 && hosts.len() == guests && names.contains(file_name(file.path())),
        1 => true,
        _ => has_one_each && is_general(file),
    };
    if placement(|lists| &lists.cluster_wide, format) || !files.iter().all(is_clear) {
        intake.files.extend(files);
        return BTreeSet::new();
    }
    for file in &files {
        match hosts_of(file).count() {
            0 => intake.assume_about("versions-left-out", label(file.path())),
            1 => {}
            _ => intake.assume_about("vagrant-shared", label(file.path())),
        }
        intake
            .files
            .extend(hosts_of(file).map(|host| file.on_host(host)));
    }
    hosts
}

/// Records a guess if the scenario has more or fewer machines than the Vagrantfile.
pub(super) fn compare(site: &Site, draft: &mut Draft<'_>) {
    let entries = site.hosts.iter().flat_map(|host| host.items("hosts"));
    let guests = entries.filter(|one| one.is(GUEST));
    let guests = Vec::from_iter(guests.map(|one| label(one.words().last().unwrap_or(&one.name))));
    let machines = draft
        .overview()
        .into_iter()
        .map(|one| one.runs_on.unwrap_or(one.name));
    if !guests.is_empty() && BTreeSet::from_iter(machines).len() != guests.len() {
        draft.assume_about("vagrant-machines", guests.join(", "));
    }
}
