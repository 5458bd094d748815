//! Gives the machines of a Vagrantfile their addresses, and the files that their provisioners name.

mod links;
mod project;
mod provision;
mod ruby;

use super::draft::Draft;
use super::formats::plain;
use super::intake::{Intake, Tree, folder, joined, label};
use super::item::Item;
use super::machines::{alias, bare, is_self};
use super::placement::Declared;
use super::site::{ClusterConfig, File, Host};
use super::source::{Source, file_name};
use super::syntax::data;
use super::syntax::shape::{extension, is_among};
use super::{edits, scripts, systems};
use crate::configuration::limits::Limited;
use crate::data::import::placement;
use project::{Guest, Project, UNNAMED};
use provision::{MAX_BYTES, Machine, Provisioned};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// The key of a Vagrant machine among the entries of a hosts file.
const GUEST: &str = "guest";
/// Vagrantfiles of one machine each, and the data files that one may load.
const MAX_FILES: usize = 16;

/// The machines that are given each path.
type Receivers = BTreeMap<String, BTreeSet<String>>;

/// By playbook, the hosts that Vagrant limits it to, each with its `extra_vars`; None if it may run on any.
pub(super) type Limits = BTreeMap<String, Option<BTreeMap<usize, Value>>>;

/// The only Vagrantfile, or one for each machine.
pub(super) struct Vagrant {
    /// Empty if the machines cannot be determined.
    projects: Vec<(Arc<Source>, Project)>,
    is_present: bool,
}

/// What a Vagrantfile may load: the variables in `.env`, and the data files that it names.
fn surroundings(tree: &Tree<'_>, vagrantfile: &Source) -> ruby::Scope {
    let beside = |name: &str| tree.read("", &joined(folder(&vagrantfile.path), name));
    let mut scope = ruby::Scope::default();
    let variables = beside(".env").map_or(String::new(), |file| file.text.clone());
    let variables = variables
        .lines()
        .filter_map(data::pair)
        .map(|(name, value)| (name, data::text(&value)));
    scope
        .variables
        .insert("ENV".to_owned(), variables.collect());
    let names = vagrantfile
        .text
        .split(['"', '\'', '}'])
        .filter(|word| is_among(extension(word), "yml yaml json"));
    for file in names
        .at_most(MAX_FILES, "data files of a Vagrantfile")
        .filter_map(beside)
    {
        scope
            .files
            .extend(data::parse(&file).map(|value| (file.name().to_owned(), value)));
    }
    scope
}

impl Vagrant {
    pub fn read(tree: &Tree<'_>) -> Vagrant {
        let paths = Vec::from_iter(
            tree.hosts
                .keys()
                .filter(|path| file_name(path) == "Vagrantfile"),
        );
        let (mut addresses, mut names) = (BTreeSet::new(), BTreeSet::new());
        let projects = paths.iter().map(|path| {
            let source = tree.read("", path).filter(|_| paths.len() <= MAX_FILES)?;
            let mut project = Project::read(&source.text, surroundings(tree, &source))?;
            if paths.len() > 1 {
                // Vagrantfiles that share an address are alternatives.
                let (guest, name) = (project.guests.remove(UNNAMED)?, file_name(folder(path)));
                (addresses.insert(guest.addresses.first()?.clone()) && names.insert(name))
                    .then_some(())?;
                project.guests.insert(name.to_owned(), guest);
            }
            Some((source, project))
        });
        Vagrant {
            projects: projects.collect::<Option<_>>().unwrap_or_default(),
            is_present: !paths.is_empty(),
        }
    }

    /// Each machine, under its host name unless another has the same.
    fn guests(&self) -> impl Iterator<Item = (&String, &Guest, &(Arc<Source>, Project))> {
        let all = self.projects.iter().flat_map(|whole| {
            whole
                .1
                .guests
                .iter()
                .map(move |(name, guest)| (name, guest, whole))
        });
        let hostnames = Vec::from_iter(
            all.clone()
                .filter_map(|(_, one, _)| one.hostname.as_deref())
                .map(bare),
        );
        all.map(move |(name, guest, whole)| {
            let is_unique = |own: &&String| {
                hostnames
                    .iter()
                    .filter(|other| **other == bare(own))
                    .count()
                    == 1
            };
            (
                guest.hostname.as_ref().filter(is_unique).unwrap_or(name),
                guest,
                whole,
            )
        })
    }

    /// For each machine, an item with its name and its first address.
    pub fn names(&self) -> Vec<Item> {
        Vec::from_iter(self.guests().map(|(name, guest, (source, _))| {
            Item::at(
                GUEST,
                guest.addresses.first().map_or("", String::as_str),
                &source.unquoted(1),
            )
            .named(name)
        }))
    }

    /// The hosts with their variables, and the groups, that are passed to the Ansible provisioner.
    pub fn inventory(&self) -> Option<(Arc<Source>, Value, Value)> {
        let [(source, project)] = &self.projects[..] else {
            return None;
        };
        if !source.text.contains(".playbook") || project.ansible.values().any(Value::is_null) {
            return None;
        }
        let given = |key: &str| project.ansible.get(key).unwrap_or(&Value::Null);
        let hosts = project.guests.iter().map(|(name, guest)| {
            let mut variables = data::variables(&given("host_vars")[name]);
            if let Some(address) = guest.addresses.first() {
                variables.insert("ansible_host".to_owned(), address.as_str().into());
            }
            (name, variables)
        });
        Some((Arc::clone(source), hosts.collect(), given("groups").clone()))
    }

    /// `find` gives the host with a name or address.
    pub fn limits(&self, find: impl Fn(&str) -> Option<usize>) -> Option<Limits> {
        let [(source, project)] = &self.projects[..] else {
            return None;
        };
        let hosts = BTreeMap::from_iter(project.guests.iter().filter_map(|(name, guest)| {
            let mut names = [name].into_iter().chain(&guest.addresses);
            Some((name, names.find_map(|one| find(one))?))
        }));
        let mut limits = Limits::new();
        for playbook in &project.playbooks {
            let host = playbook
                .guest
                .as_ref()
                .and_then(|name| hosts.get(name).copied());
            let limit = limits
                .entry(joined(folder(&source.path), playbook.path.as_ref()?))
                .or_insert(Some(BTreeMap::new()));
            match limit.as_mut().zip(host) {
                Some((all, host)) => _ = all.insert(host, playbook.variables.clone()),
                None => *limit = None,
            }
        }
        Some(limits)
    }

    /// What is done on each machine; none if that depends on something unknown, or exceeds the limit.
    fn provision(&self, tree: &Tree<'_>) -> Option<BTreeMap<String, Provisioned>> {
        let (mut all, mut bytes, mut room) = (BTreeMap::new(), 0, edits::MAX_BYTES);
        for (name, guest, (source, project)) in self.guests() {
            let mut machine = Machine {
                tree,
                vagrantfile: &source.path,
                name,
                address: guest.addresses.first(),
                folders: project
                    .shared
                    .folders
                    .clone()
                    .into_iter()
                    .chain(guest.folders.clone())
                    .collect(),
                bytes: &mut bytes,
                done: Provisioned::default(),
            };
            for provisioner in project
                .shared
                .provisioners
                .iter()
                .chain(&guest.provisioners)
            {
                machine.provision(provisioner);
            }
            all.insert(name.clone(), machine.finish(&mut room));
            if project.has_open_provisioner || bytes > MAX_BYTES {
                return None;
            }
        }
        Some(all)
    }
}

/// Assigns the files whose machines are clear. Also returns a hosts file that lists the machines.
pub(super) fn assign(intake: &mut Intake<'_>, vagrant: &Vagrant) -> Option<(Declared, File)> {
    let mut machines = vagrant.provision(intake.tree).unwrap_or_default();
    for (_, project) in &vagrant.projects {
        intake.assume_about_files("vagrant-autostart", &project.optional);
        intake.assume_about_files("vagrant-address-conflict", &project.conflicting);
    }
    let mut written = take_written(intake, &machines);
    written.extend(take_edited(intake, &mut machines));
    written.extend(of_packages(intake, &machines, &written));
    links::hide_arguments(&mut written, &machines);
    let has_links = links::assign(intake, &machines);
    if !vagrant.is_present
        || !has_links
            && written.is_empty()
            && !intake.files.iter().any(|file| is_open(intake, file))
    {
        return None;
    }
    let Some((source, _)) = vagrant.projects.first() else {
        intake.assume_about("vagrant-unread", "Vagrantfile");
        return None;
    };
    let (mut declared, mut entries, mut receivers) =
        (Declared::default(), Vec::new(), Receivers::new());
    for (host, guest, _) in vagrant.guests() {
        let names = Vec::from_iter(guest.addresses.iter().chain([host]).map(String::as_str));
        entries.push(Item::new(GUEST, &names[1..].join(" "), source, 0..0).named(names[0]));
        declared.aliases.extend(alias(names));
    }
    for (host, done) in &machines {
        for path in &done.named {
            receivers
                .entry(path.clone())
                .or_default()
                .insert(host.clone());
        }
    }
    for (path, host) in sole_copiers(&machines) {
        receivers
            .entry(path.clone())
            .or_insert_with(|| [host.clone()].into());
    }
    for format in BTreeSet::from_iter(intake.files.iter().map(|file| file.format.name)) {
        declared
            .hosts
            .extend(install(intake, format, &receivers, entries.len()));
    }
    declared.hosts.extend(
        written
            .iter()
            .map(|file| file.root.place.source.host.clone()),
    );
    intake.files.extend(written);
    edits::report(
        intake,
        &machines
            .into_values()
            .flat_map(|done| done.edited.doubtful)
            .collect(),
    );
    Some((
        declared,
        File::derived(&plain::HOSTS, &source.whole(), entries),
    ))
}

/// The paths that just one of several machines copies with their folder, each with that machine.
fn sole_copiers(
    machines: &BTreeMap<String, Provisioned>,
) -> impl Iterator<Item = (&String, &String)> {
    let mut all = BTreeMap::<_, Option<_>>::new();
    for (host, done) in machines.iter().filter(|_| machines.len() > 1) {
        for path in &done.copied {
            all.entry(path)
                .and_modify(|only| *only = None)
                .or_insert(Some(host));
        }
    }
    all.into_iter()
        .filter_map(|(path, only)| Some((path, only?)))
}

/// The daemons' files that scripts write on each machine. Removes those read without a machine.
fn take_written(intake: &mut Intake<'_>, machines: &BTreeMap<String, Provisioned>) -> Vec<File> {
    let key = |file: &File| (file.path().to_owned(), file.format.name);
    let undecided = BTreeSet::from_iter(machines.values().flat_map(|done| &done.undecided));
    let formats = BTreeSet::from_iter(intake.files.iter().map(|file| file.format.name));
    let open = BTreeSet::from_iter(
        intake
            .files
            .iter()
            .filter(|file| is_open(intake, file))
            .map(key),
    );
    let run = machines
        .values()
        .flat_map(|done| &done.scripts)
        .filter(|script| !undecided.contains(&script.path));
    let mut files = Vec::from_iter(run.flat_map(|script| {
        systems::from_script(script)
            .into_iter()
            .chain(scripts::written(script))
    }));
    files.retain(|file| {
        let format = file.format.name;
        // What a real file has displaced stays out.
        (open.contains(&key(file)) || !formats.contains(format))
            && format != "compose"
            && !placement(|lists| &lists.auxiliary, format)
            && !placement(|lists| &lists.cluster_wide, format)
    });
    let replaced = BTreeSet::from_iter(files.iter().map(key));
    intake.files.retain(|file| !replaced.contains(&key(file)));
    files
}

/// Each machine's version of the files that any machine edits. Removes the originals.
fn take_edited(intake: &mut Intake<'_>, machines: &mut BTreeMap<String, Provisioned>) -> Vec<File> {
    let mut paths = BTreeSet::from_iter(
        machines
            .values()
            .flat_map(|done| done.edited.files.keys().cloned()),
    );
    for file in intake.files.iter().filter(|file| !is_open(intake, file)) {
        paths.remove(file.path());
    }
    let originals = Vec::from_iter(
        intake
            .files
            .extract_if(.., |file| paths.contains(file.path())),
    );
    let mut all = Vec::new();
    for (host, done) in machines {
        let named = originals
            .iter()
            .filter(|file| done.named.contains(file.path()));
        let mut files = Vec::from_iter(named.map(|file| file.on_host(host)));
        done.edited.files.retain(|path, _| paths.contains(path));
        done.edited.replace(&mut files);
        all.extend(files);
    }
    all
}

/// The edited files of packages, for daemons of which there is no other file.
fn of_packages(
    intake: &Intake<'_>,
    machines: &BTreeMap<String, Provisioned>,
    written: &[File],
) -> Vec<File> {
    let known = BTreeSet::from_iter(
        intake
            .files
            .iter()
            .chain(written)
            .map(|file| file.format.name),
    );
    let (mut files, mut formats) = (Vec::new(), BTreeMap::new());
    let sources = Vec::from_iter(machines.iter().flat_map(|(host, done)| {
        done.settings
            .iter()
            .map(|((script, _), text)| text.clone().into_source(host, script))
    }));
    // One script's edits may be too few to recognise the file.
    for source in &sources {
        formats.extend(File::read(source).map(|file| (source.installed_path(), file.format)));
    }
    formats.retain(|_, format| {
        !known.contains(format.name) && !is_among(format.name, scripts::OF_HOST)
    });
    for source in &sources {
        files.extend(formats.get(source.installed_path()).map(|format| File {
            problems: Vec::new(),
            ..File::read_as(format, source)
        }));
    }
    files
}

/// Whether it is a daemon's file, and nothing has decided its host yet.
fn is_open(intake: &Intake<'_>, file: &File) -> bool {
    intake.is_unassigned(file)
        && file.format.name != "compose"
        && !placement(|lists| &lists.auxiliary, file.format.name)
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
pub(super) fn compare(site: &ClusterConfig, draft: &mut Draft<'_>) {
    let entries = site.items("hosts");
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
