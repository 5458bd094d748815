//! An Ansible project: its inventory names the hosts, and its playbooks say which files each one has.

mod assumed;
mod containers;
mod dialect;
mod filters;
mod inventory;
mod lines;
mod loops;
mod plays;
mod registered;
mod runs;
mod scope;

pub(crate) use filters::UNKNOWN;
pub(crate) use runs::{Run, Runs};

use super::file::File;
use super::formats::{self, plain};
use super::intake::{Intake, folder, is_in_etc, joined, label};
use super::item::Item;
use super::source::Source;
use super::syntax::data;
use super::syntax::shape::{Shape, is_among};
use super::vagrant::Vagrant;
use super::{scripts, systems};
use crate::data::import;
use crate::sort::Sort;
use inventory::Inventory;
use plays::{Plays, variables_at};
use scope::Project;
use serde_json::{Value, json};
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;
use std::sync::Arc;

/// Words in the names of playbooks that change a running cluster instead of setting it up.
const OPERATIONS: &str = "clean cleanup delete destroy failover recover recovery remove reset restore rollback \
    switchover teardown uninstall upgrade";

/// What later steps need to know of the project.
#[derive(Default)]
pub(super) struct Deployment {
    /// The files that playbooks put on hosts.
    pub paths: BTreeSet<String>,
    /// The names of its groups and roles.
    pub names: BTreeSet<String>,
    pub runs: Runs,
}

/// Gives the hosts of the inventory, if there is one, their files.
pub(super) fn deploy(intake: &mut Intake<'_>, vagrant: &Vagrant) -> Deployment {
    let (mut inventories, mut playbooks) = (Vec::new(), Vec::new());
    for (source, shape) in intake
        .tree
        .sources()
        .filter(|(source, _)| !source.path.contains("/molecule/"))
    {
        if shape != Shape::Playbook {
            inventories
                .extend(Inventory::read(&source, shape).map(|inventory| (source, inventory)));
        } else if !source
            .name()
            .split(['-', '_', '.'])
            .any(|word| is_among(word, OPERATIONS))
        {
            let plays = data::parse(&source).filter(|all| {
                data::list(all)
                    .iter()
                    .any(|play| play.get("hosts").is_some_and(|hosts| hosts != "localhost"))
            });
            playbooks.extend(plays.map(|plays| (source, plays)));
        }
    }
    intake.files.retain(|file| {
        inventories
            .iter()
            .all(|(source, one)| source.path != file.path() || one.hosts.is_empty())
    });
    let mut inventories = join_parts(inventories);
    if inventories.is_empty() && !playbooks.is_empty() {
        inventories.extend(implied_inventory(intake, vagrant));
    }
    if inventories.is_empty() {
        inventories.extend(assumed::inventory(intake, &playbooks));
    }
    let Some((source, mut inventory)) = choose(intake, inventories) else {
        return Deployment::default();
    };
    let beside: BTreeSet<&str> = playbooks
        .iter()
        .map(|(source, _)| folder(&source.path))
        .collect();
    for base in [folder(&source.path)].into_iter().chain(beside) {
        let at = |path: String| variables_at(intake.tree, &joined(base, &path));
        for (name, group) in &mut inventory.groups {
            group.variables.extend(at(format!("group_vars/{name}")));
        }
        for host in &mut inventory.hosts {
            host.variables
                .extend(at(format!("host_vars/{}", host.name)));
        }
    }
    // Vagrant's machines are often listed by their forwarded ports.
    for guest in intake.guests.iter().filter(|one| !one.value.is_empty()) {
        let host = inventory
            .host(&guest.name)
            .map(|at| &mut inventory.hosts[at]);
        if let Some(host) = host.filter(|one| one.address() == one.name) {
            host.variables
                .insert("ansible_host".to_owned(), guest.value.as_str().into());
        }
    }
    let project = Project::new(inventory);
    let mut hosts = host_names(&project);
    merge_aliases(intake, &project.inventory, &mut hosts);
    intake.inventory = with_groups(&source, &project.inventory, &hosts);
    let mut plays = follow(intake, &project, &source, playbooks, vagrant);
    let groups = project
        .inventory
        .groups
        .iter()
        .filter(|(_, group)| !group.hosts.is_empty());
    let mut deployment = Deployment {
        runs: std::mem::take(&mut plays.runs),
        paths: plays
            .files
            .values()
            .map(|file| file.origin.clone())
            .collect(),
        names: groups
            .map(|(name, _)| name.clone())
            .chain(std::mem::take(&mut plays.applied))
            .collect(),
    };
    intake
        .files
        .retain(|file| !deployment.paths.contains(file.path()) && !file.path().contains("_vars/"));
    let projects = add_files(intake, plays, &hosts);
    deployment.runs.projects = super::compose::resolved(intake, &projects);
    remove_unused_templates(intake, &deployment.paths);
    assign_by_group(intake, &project, &hosts, &deployment);
    add_addresses(intake, &source, &project.inventory, &hosts);
    if project.inventory.is_truncated || project.spend(0).is_none() {
        intake.assume_about("inventory-limit", label(&source.path));
    }
    deployment
}

/// Joins the files of a folder that complete each other, and leaves out inventories without hosts.
fn join_parts(mut all: Vec<(Arc<Source>, Inventory)>) -> Vec<(Arc<Source>, Inventory)> {
    all.dedup_by(|(source, part), (first, whole)| {
        let base = folder(&source.path);
        let is_part = base == folder(&first.path)
            && base
                .rsplit('/')
                .take(2)
                .any(|name| name.contains("inventor"))
            && whole.is_completed_by(part);
        if is_part {
            whole.absorb(std::mem::take(part));
        }
        is_part
    });
    all.retain(|(_, one)| !one.hosts.is_empty());
    all
}

/// The inventory of a project that keeps none: the one that Vagrant generates, or the README's example.
fn implied_inventory(
    intake: &mut Intake<'_>,
    vagrant: &Vagrant,
) -> Option<(Arc<Source>, Inventory)> {
    if let Some((source, hosts, groups)) = vagrant.inventory() {
        return Some((source, Inventory::of_vagrant(&hosts, &groups)?));
    }
    let example = intake
        .tree
        .sources()
        .filter(|(_, shape)| *shape == Shape::Document)
        .find_map(|(source, _)| {
            Inventory::in_document(&source.text).map(|inventory| (source, inventory))
        });
    example.inspect(|(source, _)| intake.assume_about("inventory-in-document", label(&source.path)))
}

/// Of several inventories, that of production or else the largest.
fn choose(
    intake: &mut Intake<'_>,
    mut all: Vec<(Arc<Source>, Inventory)>,
) -> Option<(Arc<Source>, Inventory)> {
    all.order_by_key(|(source, inventory)| {
        let has = |word: &str| {
            source
                .path
                .rsplit('/')
                .take(2)
                .any(|part| part.contains(word))
        };
        (
            has("ample") || has("test"),
            !has("prod"),
            Reverse(inventory.hosts.len()),
        )
    });
    let mut all = all.into_iter();
    let (source, inventory) = all.next()?;
    let names =
        |one: &Inventory| BTreeSet::from_iter(one.hosts.iter().map(|host| host.name.clone()));
    if all.any(|(_, other)| names(&other) != names(&inventory)) {
        let name = format!("{}/{}", label(folder(&source.path)), label(&source.path));
        intake.assume_about("inventory-chosen", name.trim_start_matches('/'));
    }
    Some((source, inventory))
}

/// Follows the playbooks. Without any, each role is applied to the group with its name.
fn follow<'a>(
    intake: &mut Intake<'a>,
    project: &Arc<Project>,
    inventory: &Arc<Source>,
    mut playbooks: Vec<(Arc<Source>, Value)>,
    vagrant: &Vagrant,
) -> Plays<'a> {
    let mut plays = Plays::new(intake.tree, project);
    if playbooks.is_empty() {
        let implied = plays.roles.keys().map(|role| {
            let hosts = if project.inventory.is_assumed {
                "all"
            } else {
                role
            };
            json!({ "hosts": hosts, "roles": [role] })
        });
        playbooks.push((Arc::clone(inventory), implied.collect()));
    }
    // Of two versions of a file, that of the main playbook stays, or else that for a group.
    playbooks.order_by_key(|(source, plays)| {
        let stem = source.name().split('.').next().unwrap_or_default();
        (
            !stem.contains("bootstrap"),
            is_among(stem, "site main playbook deploy"),
            data::list(plays).iter().any(|play| play["hosts"] != "all"),
        )
    });
    let find = |who: &str| {
        let mut hosts = project.inventory.hosts.iter();
        hosts.position(|host| host.name == who || host.address() == who)
    };
    let limits = vagrant.limits(find).unwrap_or_default();
    let is_for_all = |(source, plays): &(Arc<Source>, Value)| {
        !limits.contains_key(&source.path)
            && data::list(plays).iter().all(|play| play["hosts"] == "all")
    };
    let (hosts, groups) = (&project.inventory.hosts, &project.inventory.groups);
    let has_tiers = groups
        .values()
        .any(|group| (1..hosts.len()).contains(&group.hosts.len()));
    if has_tiers && playbooks.len() > 1 && playbooks.iter().all(is_for_all) {
        let names = playbooks.iter().map(|(source, _)| label(&source.path));
        intake.assume_about_all("playbooks-for-all", names.collect());
    }
    for (source, all) in &playbooks {
        let limit = limits.get(&source.path).and_then(Option::as_ref);
        for play in data::list(all) {
            plays.play(source, play, limit);
        }
    }
    plays
}

/// The name of each host. One that is listed by its address is named after its group.
fn host_names(project: &Project) -> Vec<String> {
    let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
    let mut names = Vec::new();
    for (index, host) in project.inventory.hosts.iter().enumerate() {
        let mut name = host.name.clone();
        while host.name.parse::<IpAddr>().is_ok()
            && (project.inventory.host(&name).is_some() || names.contains(&name))
        {
            let group = project.group_of(index);
            let count = counts.entry(group).or_default();
            *count += 1;
            name = format!("{group}{count}");
        }
        names.push(name);
    }
    names
}

/// Gives one name to the hosts that Ansible reaches at the same address and port. Hosts of one group
/// stay apart: they are instances of a daemon, or their address is an example.
fn merge_aliases(intake: &mut Intake<'_>, inventory: &Inventory, names: &mut [String]) {
    let mut by_endpoint: BTreeMap<_, Vec<usize>> = BTreeMap::new();
    for (index, host) in inventory.hosts.iter().enumerate() {
        if host.address().contains(['.', ':']) {
            let endpoint = (host.address(), host.port());
            by_endpoint.entry(endpoint).or_default().push(index);
        }
    }
    let mut apart = BTreeSet::new();
    for aliases in by_endpoint.values().filter(|aliases| aliases.len() > 1) {
        if inventory.share_a_group(aliases) {
            apart.extend(aliases.iter().map(|host| label(&names[*host])));
        } else {
            for host in &aliases[1..] {
                names[*host] = names[aliases[0]].clone();
            }
        }
    }
    intake.assume_about_all("inventory-shared-address", apart);
}

fn with_groups(source: &Source, inventory: &Inventory, names: &[String]) -> Vec<Item> {
    let place = source.unquoted(1);
    let hosts = inventory.hosts.iter().zip(names);
    let mut hosts =
        Vec::from_iter(hosts.map(|(host, name)| Item::at("", host.address(), &place).named(name)));
    // Aliases have one name, and are one host with the groups of all.
    let first = BTreeMap::from_iter(names.iter().enumerate().rev().map(|(at, name)| (name, at)));
    for (name, group) in inventory
        .groups
        .iter()
        .filter(|(name, _)| !is_among(name, "all ungrouped"))
    {
        for host in &group.hosts {
            hosts[first[&names[*host]]]
                .items
                .push(Item::at("group", name, &place));
        }
    }
    let mut seen = BTreeSet::new();
    hosts.retain(|host| seen.insert(host.name.clone()));
    hosts
}

/// Returns one copy of each Compose file that was replaced by the files of its daemons.
fn add_files(intake: &mut Intake<'_>, plays: Plays<'_>, hosts: &[String]) -> Vec<File> {
    // A copy of a host's /etc shows what the playbook has really done.
    let copied = intake
        .files
        .iter()
        .filter(|file| is_in_etc(file.path()) && hosts.contains(&file.root.place.source.host));
    let copied: BTreeSet<&str> = copied.map(|file| file.format.name).collect();
    let (mut partial, mut seen) = (BTreeSet::new(), BTreeSet::new());
    let is_of_daemon = |file: &File| !is_among(file.format.name, scripts::OF_HOST);
    let mut undecided = BTreeSet::new();
    let mut projects = BTreeMap::new();
    let mut receivers: BTreeMap<String, BTreeSet<usize>> = BTreeMap::new();
    for ((host, _), deployed) in &plays.files {
        receivers
            .entry(deployed.origin.clone())
            .or_default()
            .insert(*host);
    }
    let mut written = BTreeSet::new();
    for ((host, target), deployed) in plays.files {
        // Tasks for all hosts write a file once for each alias of a machine.
        if !written.insert((&hosts[host], target.clone(), deployed.origin.clone())) {
            continue;
        }
        let is_task = deployed.content.is_paraphrase;
        let is_process = is_task || receivers[&deployed.origin].len() > 1;
        let source = deployed.content.into_source(&hosts[host], &deployed.origin);
        let mut files = Vec::from_iter(File::read(&source));
        if is_process && source.shape() == Shape::Compose {
            let daemons = files.first().and_then(containers::daemons);
            if let Some(daemons) = daemons.filter(|all| is_task || !all.is_empty()) {
                let project = std::mem::replace(&mut files, daemons);
                if !is_task {
                    projects.entry(source.path.clone()).or_insert(project);
                }
            }
        }
        if matches!(source.shape(), Shape::Script | Shape::Code) {
            // Commands about the whole cluster count once, on however many hosts they run.
            if !seen.insert(source.text.clone()) {
                files.clear();
            }
            files.extend(systems::from_script(&source));
            files.extend(scripts::written(&source));
        } else if (source.is_partial() || deployed.lacks_values) && files.iter().any(is_of_daemon) {
            partial.insert(label(&source.path));
        }
        // A rendered template may differ from Ansible's in white space, so a syntax error is not certain.
        for file in files.iter_mut().filter(|file| !file.problems.is_empty()) {
            file.problems.clear();
            partial.insert(label(&source.path));
        }
        files.retain(|file| !copied.contains(file.format.name));
        if plays.undecided.contains(&(host, target)) && files.iter().any(is_of_daemon) {
            undecided.insert(label(&source.path));
        }
        intake.files.extend(files);
    }
    intake.assume_about_all("task-condition", undecided);
    intake.assume_about_all("template-incomplete", partial);
    let templates = plays
        .failed
        .iter()
        .filter_map(|path| intake.tree.read("", path));
    let of_daemons = templates.filter(|source| {
        let lines = source
            .text
            .lines()
            .map(|line| line.split('{').next().unwrap_or_default());
        formats::recognise(
            source.name().trim_end_matches(".j2"),
            &Vec::from_iter(lines).join("\n"),
        )
        .is_some()
    });
    let names = of_daemons.map(|source| label(&source.path)).collect();
    intake.assume_about_all("unread-template", names);
    projects.into_values().flatten().collect()
}

/// Templates for other versions of a deployed daemon describe no further machine.
fn remove_unused_templates(intake: &mut Intake<'_>, deployed: &BTreeSet<String>) {
    let used = intake
        .files
        .iter()
        .filter(|file| deployed.contains(file.path()));
    let used = BTreeSet::from_iter(used.map(|file| file.format.name));
    let unused = intake.files.extract_if(.., |file| {
        file.path().contains("/templates/")
            && !deployed.contains(file.path())
            && used.contains(file.format.name)
    });
    let names = unused
        .filter(|file| !is_among(file.format.name, scripts::OF_HOST))
        .map(|file| label(file.path()))
        .collect();
    intake.assume_about_all("versions-left-out", names);
}

/// Gives the only file of a daemon to all hosts of the group that is named after its folder or the daemon.
fn assign_by_group(
    intake: &mut Intake<'_>,
    project: &Project,
    hosts: &[String],
    deployment: &Deployment,
) {
    let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
    for file in &intake.files {
        *counts.entry(file.format.name).or_default() += 1;
    }
    for file in std::mem::take(&mut intake.files) {
        let (format, source) = (file.format.name, &file.root.place.source);
        let is_shared = counts[format] == 1
            && !deployment.paths.contains(file.path())
            && !hosts.contains(&source.host)
            && !intake.hints.named_hosts.contains(&source.host)
            && systems::instance(&file).is_none();
        let is_its = |group: &str| {
            let mut signs = import::signs().filter(|(_, sign)| is_among(format, &sign.formats));
            folder(file.path()).rsplit('/').next() == Some(group)
                || signs.any(|(_, sign)| sign.is_named_in(group) || is_among(group, &sign.groups))
        };
        let groups = project
            .inventory
            .groups
            .iter()
            .filter(|(name, _)| is_shared && is_its(name));
        let members: BTreeSet<usize> = groups.flat_map(|(_, group)| group.hosts.clone()).collect();
        if members.is_empty() {
            intake.files.push(file);
            continue;
        }
        intake.assume_about("file-on-group", label(file.path()));
        let members = members
            .iter()
            .filter(|_| project.spend(source.text.len()).is_some());
        intake
            .files
            .extend(members.map(|host| file.on_host(&hosts[*host])));
    }
}

/// Adds the names and addresses of the inventory as the hosts file that would say the same.
fn add_addresses(
    intake: &mut Intake<'_>,
    source: &Arc<Source>,
    inventory: &Inventory,
    names: &[String],
) {
    let mut owners = intake.files.iter().map(|file| &file.root.place.source.host);
    let source = source.on_host(
        owners
            .find(|host| names.contains(host))
            .unwrap_or(&source.host),
    );
    let mut entries = Vec::new();
    for (host, name) in inventory.hosts.iter().zip(names) {
        let others = host.variables.iter().filter(|(key, _)| {
            !key.contains("vip")
                && key
                    .rsplit('_')
                    .take(2)
                    .all(|word| is_among(word, "ip address addr private internal node host local"))
        });
        let others = others
            .filter_map(|(_, value)| value.as_str())
            .filter(|value| value.parse::<IpAddr>().is_ok());
        let at = source.text.find(&host.name).unwrap_or_default();
        let alias = Some(host.name.as_str()).filter(|own| own != name);
        let addresses = BTreeSet::from_iter(others.chain([host.address()]).chain(alias));
        entries.extend(
            addresses.into_iter().map(|address| {
                Item::new(plain::IN_INVENTORY, name, &source, at..at).named(address)
            }),
        );
    }
    // Hosts behind one gateway share its address.
    entries.order_by(|a, b| a.name.cmp(&b.name));
    entries.dedup_by(|a, b| a.name == b.name && a.value == b.value);
    let unique: Vec<Item> = entries
        .chunk_by(|a, b| a.name == b.name)
        .filter(|same| same.len() == 1)
        .flatten()
        .cloned()
        .collect();
    if let Some(place) = unique
        .first()
        .map(|item| item.place.clone())
        .filter(|_| !intake.files.is_empty())
    {
        intake
            .files
            .push(File::derived(&plain::HOSTS, &place, unique));
    }
}
