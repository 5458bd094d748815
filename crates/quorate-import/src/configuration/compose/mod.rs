//! Compose projects: which of them run, on which hosts, and whose each mounted file is.

mod dotenv;
mod entrypoints;
mod hosts;
mod image;
mod leftovers;
mod mounts;
mod project;
mod run;
mod service;
mod stack;
mod storage;
mod usage;

pub(super) use service::daemon_files;

use super::container::words_of;
use super::file::File;
use super::formats::compose;
use super::intake::{Intake, folder, label};
use super::item::Item;
use super::syntax::shape::Shape;
use super::systems;
use crate::configuration::limits::Limited;
use crate::configuration::source::file_name;
use crate::data::import;
use crate::sort::Sort;
use mounts::Mounts;
use service::Member;
use stack::Stack;
use std::collections::{BTreeMap, BTreeSet};
use std::net::Ipv4Addr;
use usage::DEFAULTS;

/// Compose files that are resolved. Each is compared with all others.
const MAX_PROJECTS: usize = 100;

/// Gives each container its files, and replaces the Compose files by what they resolve to.
pub(super) fn assign(intake: &mut Intake<'_>) {
    let is_compose = |file: &File| file.format.name == "compose";
    let files = intake.files.iter().filter(|file| is_compose(file));
    let mut sources: Vec<_> = files.map(|file| &file.root.place.source).collect();
    sources.order_by_key(|source| precedence(&source.path));
    let mut mounts = Mounts::new(intake);
    let mut stacks: Vec<Stack> = Vec::new();
    for source in sources.iter().take(MAX_PROJECTS) {
        if mounts.fits(0)
            && !stacks
                .iter()
                .any(|one| one.project.parts.contains(&source.path))
        {
            let project = project::load(
                intake,
                source,
                None,
                &mounts.usage.starts(&source.path),
                None,
            );
            stacks.retain(|one| !project.parts.contains(one.path()));
            stacks.push(Stack::new(project, &mut mounts));
        }
    }
    let (mut stacks, repeated) = repeat_all(intake, &mut mounts, stacks);
    let (key, scripts) = add_scripts(intake, &mut mounts, &mut stacks);
    let is_cut = sources.len() > MAX_PROJECTS || !mounts.fits(0);
    let has_merge_tags = (sources.iter())
        .any(|one| one.text.contains(": !reset") || one.text.contains(": !override"));
    let (visible, doubtful) = (mounts.visible, mounts.doubtful);
    intake.assume_about_files(key, &scripts);
    if has_merge_tags {
        intake.assume_about("compose-merge-tags", "`!reset`, `!override`");
    }
    if is_cut {
        intake.assume_about("compose-limit", service::MAX_REPLICAS);
    }
    let files = stacks.iter().flat_map(Stack::files);
    let taken: BTreeSet<(&str, &str)> = files.map(|file| (file.path(), file.format.name)).collect();
    intake.files.retain(|file| {
        // A script that starts containers may go on to join them.
        let is_setup = scripts.contains(file.path()) && systems::instance(file).is_none();
        !is_compose(file)
            && (is_setup || !taken.contains(&(file.path(), file.format.name)))
            && !stacks
                .iter()
                .any(|one| one.project.parts.contains(file.path()))
    });
    let stacks = select(intake, stacks);
    for (key, path) in repeated {
        if stacks.iter().any(|one| one.path() == path) {
            intake.assume_about(key, label(&path));
        }
    }
    stacks.iter().for_each(|stack| stack.report(intake));
    set_aside(intake, &stacks, &visible);
    place(intake, stacks);
    super::edits::report(intake, &doubtful);
}

/// What these Compose files resolve to, without a place in the cluster.
pub(super) fn resolved(intake: &Intake<'_>, files: &[File]) -> Vec<File> {
    if files.is_empty() {
        return Vec::new();
    }
    let mut mounts = Mounts::new(intake);
    let resolve = |file: &File| {
        let project = project::load(intake, &file.root.place.source, None, &[], None);
        let stack = Stack::new(project, &mut mounts);
        let services = stack.members.into_iter().map(|one| one.item);
        as_file(stack.project, services.chain(stack.inactive).collect())
    };
    files
        .iter()
        .at_most(MAX_PROJECTS, "Compose files")
        .map(resolve)
        .collect()
}

fn as_file(project: project::Project, services: Vec<Item>) -> File {
    let mut root = project.top;
    let place = services.first().unwrap_or(&root).place.clone();
    root.items
        .push(Item::at("services", "", &place).with(services));
    compose::join_commands(&mut root.items);
    let mut file = File::derived(&compose::FORMAT, &root.place, root.items);
    file.problems = project.problems;
    file.root.is_in_container = true;
    file
}

/// Replaces each project that runs on several hosts by a copy for each. Also returns the keys of
/// these guesses, with the paths that they are about.
fn repeat_all(
    intake: &Intake<'_>,
    mounts: &mut Mounts<'_>,
    stacks: Vec<Stack>,
) -> (Vec<Stack>, Vec<(&'static str, String)>) {
    let copies = Vec::from_iter(stacks.iter().map(|stack| {
        let source = &stack.project.source;
        let is_placed = intake.hints.named_hosts.contains(&source.host)
            || intake.tree.hosts.get(&source.path) != Some(&source.host);
        let parts = stacks
            .iter()
            .filter(|one| one.shares_daemon(stack) && !one.is_closed());
        (!is_placed && !stack.is_redundant() && parts.count() == 1)
            .then(|| repeat(intake, mounts, stack))?
    }));
    let (mut all, mut guesses) = (Vec::new(), Vec::new());
    for (stack, copies) in stacks.into_iter().zip(copies) {
        match copies {
            Some((key, copies)) => {
                guesses.push((key, stack.path().to_owned()));
                all.extend(copies.into_iter().map(|one| Stack {
                    spans_hosts: true,
                    ..one
                }));
            }
            None => all.push(stack),
        }
    }
    (all, guesses)
}

/// A copy of a project for each of its environment files, or else for each member that it lists.
fn repeat(
    intake: &Intake<'_>,
    mounts: &mut Mounts<'_>,
    stack: &Stack,
) -> Option<(&'static str, Vec<Stack>)> {
    let mut copy = |host: &str, environment: Option<&str>| {
        let (source, starts) = (
            stack.project.source.on_host(host),
            mounts.usage.starts(stack.path()),
        );
        let project = project::load(intake, &source, None, &starts, environment);
        Stack::new(project, mounts)
    };
    let environments = hosts::environments(intake, &stack.project);
    let copies = Vec::from_iter(
        environments
            .iter()
            .map(|(host, path)| copy(host, Some(path))),
    );
    let mut peers = hosts::peers(intake, &copies.first().unwrap_or(stack).members);
    if copies
        .windows(2)
        .any(|pair| pair[0].values() != pair[1].values())
        && (!peers.is_empty() || environments.keys().all(|name| hosts::is_host_name(name)))
    {
        return Some(("compose-each-environment", copies));
    }
    if !copies.is_empty() {
        peers = hosts::peers(intake, &stack.members);
    }
    let copies = peers.iter().enumerate().map(|(index, peer)| {
        let mut one = copy(&peer.host, None);
        for file in one.members.iter_mut().flat_map(|member| &mut member.files) {
            hosts::personalise(file, &peers, index);
        }
        one
    });
    (!peers.is_empty()).then(|| ("compose-each-peer", copies.collect()))
}

/// Adds the containers that scripts start, or else those of a README, if they are the cluster.
/// Returns the key of the guess, and the paths that it is about.
fn add_scripts(
    intake: &Intake<'_>,
    mounts: &mut Mounts<'_>,
    stacks: &mut Vec<Stack>,
) -> (&'static str, BTreeSet<String>) {
    let is_free = stacks.iter().all(|one| one.daemons.is_empty());
    let mut unread = BTreeSet::new();
    for shape in [Shape::Script, Shape::Document] {
        let visible = mounts.visible.clone();
        let mut found = Vec::new();
        for services in run::projects(intake, shape)
            .into_iter()
            .at_most(MAX_PROJECTS, "Compose files")
        {
            let source = services[0].place.source.clone();
            found.push(Stack::new(
                project::load(intake, &source, Some(services), &[], None),
                mounts,
            ));
        }
        let servers = found.iter().flat_map(|one| &one.members).filter(|one| {
            !one.is_auxiliary() && !one.files.is_empty() || compose::system(&one.item).is_some()
        });
        let paths = servers
            .clone()
            .map(|one| one.item.place.source.path.clone());
        let paths = BTreeSet::from_iter(paths);
        let count = |daemon: &str| -> usize {
            found.iter().filter_map(|one| one.daemons.get(daemon)).sum()
        };
        // Several files that no container mounts describe the cluster better than the commands.
        let rivals = intake.files.iter().filter(|file| {
            file.root.place.span.is_empty()
                && !mounts.visible.contains(file.path())
                && (shape == Shape::Document || count(file.format.name) > 0)
        });
        if is_free
            && rivals.count() <= usize::from(shape == Shape::Script)
            && servers.clone().all(|one| !one.item.name.contains('$'))
            && found
                .iter()
                .flat_map(|one| one.daemons.keys())
                .any(|daemon| count(daemon) > 1)
        {
            stacks.extend(found);
            return ("docker-run", paths);
        }
        mounts.visible = visible;
        if shape == Shape::Script {
            unread = paths;
        }
    }
    ("script-containers", unread)
}

/// Files nearer to the root come first, then those that Compose takes by default.
fn precedence(path: &str) -> (usize, usize) {
    let rank = DEFAULTS.iter().position(|name| *name == file_name(path));
    (path.matches('/').count(), rank.unwrap_or(DEFAULTS.len()))
}

/// Whether a file lists two members at one address, with different ports.
fn repeats_address(file: &File) -> bool {
    let address = |item: &Item| item.value.split_once(':')?.0.parse::<Ipv4Addr>().ok();
    file.root.items.windows(2).any(|pair| {
        pair[0].key == pair[1].key
            && pair[0].value != pair[1].value
            && address(&pair[0]).is_some_and(|one| address(&pair[1]) == Some(one))
    })
}

/// The projects that run together.
fn select(intake: &mut Intake<'_>, mut stacks: Vec<Stack>) -> Vec<Stack> {
    let reduced = stacks
        .iter()
        .filter(|one| stacks.iter().any(|other| one.is_reduced(other)));
    let reduced = BTreeSet::from_iter(reduced.map(|one| one.path().to_owned()));
    stacks.order_by_key(|one| {
        let daemons: usize = one.daemons.values().sum();
        (
            daemons == 0,
            reduced.contains(one.path()),
            precedence(one.path()),
            usize::MAX - daemons,
        )
    });
    let (mut chosen, mut others) = (Vec::<Stack>::new(), Vec::new());
    for stack in stacks {
        let host = &stack.project.source.host;
        let is_named = intake.hints.named_hosts.contains(host);
        let mut rivals = chosen
            .iter()
            .filter(|one| !is_named || one.project.source.host == *host);
        match rivals.find(|one| {
            one.path() != stack.path() && (one.excludes(&stack) || stack.is_reduced(one))
        }) {
            None => chosen.push(stack),
            Some(rival) => {
                intake.files.retain(|file| file.path() != stack.path());
                let mut services = stack.project.services.iter();
                if !stack.daemons.is_empty() || services.any(|one| compose::system(one).is_some()) {
                    let common = rival.path().split('/').zip(stack.path().split('/'));
                    let rest = stack
                        .path()
                        .split('/')
                        .skip(common.take_while(|(a, b)| a == b).count());
                    others.push(Vec::from_iter(rest).join("/"));
                }
            }
        }
    }
    others.dedup();
    if !others.is_empty() {
        intake.assume_about("compose-alternatives", others.join(", "));
    }
    chosen
}

/// Takes out the files that no container reads although containers run their daemon. They would
/// otherwise become further members.
fn set_aside(intake: &mut Intake<'_>, stacks: &[Stack], visible: &BTreeSet<String>) {
    let (mut unused, mut spare) = (BTreeSet::new(), BTreeSet::new());
    for file in std::mem::take(&mut intake.files) {
        let (source, daemon) = (&file.root.place.source, file.format.name);
        let is_visible = visible.contains(&source.path);
        let members = || stacks.iter().flat_map(|stack| &stack.members);
        let is_omitted = |stack: &Stack| {
            let text = &stack.project.source.text;
            let mut images = stack
                .members
                .iter()
                .filter_map(|one| one.item.text("image"));
            folder(stack.path()) == folder(&source.path)
                && images.any(|image| words_of(image).any(|word| word == daemon))
                && !text.contains(source.name())
                && !text.contains("build:")
                && !stack
                    .files()
                    .any(|one| one.format.name == daemon && !one.root.is_from_variable)
        };
        let is_replaced = |stack: &Stack| {
            let is_below = stack.is_above(&source.path);
            let is_version = |one: &File| {
                one.format.name == daemon
                    && file_name(one.path()) == source.name()
                    && systems::instance(one)
                        .is_some_and(|name| Some(name) == systems::instance(&file))
            };
            stack.daemons.contains_key(daemon)
                && (is_visible
                    || stack.is_redundant() && stack.files().any(is_version)
                    || is_below && (stack.is_redundant() || !stack.spans_hosts))
        };
        let below = stacks.iter().filter(|one| {
            one.daemons.contains_key(daemon) && folder(folder(one.path())) == folder(&source.path)
        });
        // A folder with the name of a container holds its files, unless it mounts others.
        let is_owner = |one: &Member| {
            one.item.name == source.host
                && !one
                    .files
                    .iter()
                    .any(|own| own.format.name == daemon && !own.root.is_from_variable)
        };
        let is_from_script = !file.root.place.span.is_empty();
        if intake.hints.named_hosts.contains(&source.host)
            || is_from_script
            || !is_visible && members().any(is_owner)
        {
            intake.files.push(file);
        } else if !is_visible && import::runs_in_container(daemon) && stacks.iter().any(is_omitted)
        {
            intake.left_out.push(file);
        } else if stacks.iter().any(is_replaced)
            || below.count() > 1
            || members().any(|one| is_owner(one) && !one.files.is_empty())
        {
            // A file that names an instance may be that of a member outside the containers.
            let mut own = stacks.iter().flat_map(Stack::files);
            let has_own = own.any(|one| one.format.name == daemon && !one.root.is_from_variable);
            // A script that no container runs may set up another cluster.
            let is_script = source.name().ends_with(".sh");
            let list = if has_own
                && !is_script
                && !file.format.apart
                && systems::instance(&file).is_none()
            {
                &mut spare
            } else {
                &mut unused
            };
            list.extend((!is_visible).then(|| source.name().to_owned()));
        } else {
            intake.files.push(file);
        }
    }
    unused.extend(leftovers::remove(intake, stacks));
    intake.assume_about_all("compose-unused-files", unused);
    intake.assume_about_all("compose-spare-files", spare);
}

/// The name of the host of one of several projects: what tells its path from the others.
fn host_of(stack: &Stack, all: &[Stack]) -> String {
    let candidates: [fn(&Stack) -> String; 4] = [
        |one| one.project.source.host.clone(),
        |one| file_name(folder(one.path())).to_owned(),
        |one| {
            let is_own =
                |word: &&str| !["docker", "compose", "yml", "yaml", "run", "sh"].contains(word);
            Vec::from_iter(words_of(file_name(one.path())).filter(is_own)).join("-")
        },
        |one| file_name(folder(folder(one.path()))).to_owned(),
    ];
    let distinct = candidates.iter().find_map(|name| {
        let own = name(stack);
        let mut twins = all
            .iter()
            .filter(|one| one.path() != stack.path() && one.shares_daemon(stack));
        (!own.is_empty() && twins.all(|one| name(one) != own)).then_some(own)
    });
    let number = all
        .iter()
        .take_while(|one| one.path() != stack.path())
        .count()
        + 1;
    distinct.unwrap_or_else(|| format!("host{number}"))
}

/// Adds the files of all containers. Where each host has its own project with one instance of each
/// daemon, the containers are processes of that host; otherwise each is a host itself.
fn place(intake: &mut Intake<'_>, stacks: Vec<Stack>) {
    let is_named = |one: &Stack| intake.hints.named_hosts.contains(&one.project.source.host);
    let is_per_host = stacks.iter().enumerate().any(|(at, one)| {
        let is_remote = |other: &Stack| {
            let is_bridged = one.has_external_network() || other.has_external_network();
            is_named(one)
                || one.shares_daemon(other)
                    && !one.fits_beside(other)
                    && !one.has_shared_subnet()
                    && !other.has_shared_subnet()
                    && (one.spans_hosts
                        || other.spans_hosts
                        || !is_bridged
                        || project::name_two_hosts(one.path(), other.path()))
        };
        stacks[..at].iter().any(is_remote)
    });
    let is_doubtful = |one: &Stack| {
        !one.daemons.is_empty()
            && !is_named(one)
            && (one.has_external_network() || one.files().any(repeats_address))
    };
    let is_shown = stacks.iter().any(|one| one.spans_hosts || is_named(one));
    if is_per_host && (!is_shown || stacks.iter().any(is_doubtful)) {
        intake.assume_about("compose-hosts", stacks.len());
    }
    let host = |one: &Stack| match is_per_host {
        true => host_of(one, &stacks),
        false => stacks[0].project.source.host.clone(),
    };
    let hosts: Vec<String> = stacks.iter().map(host).collect();
    let mut uses: BTreeMap<String, usize> = BTreeMap::new();
    for member in stacks.iter().flat_map(|stack| &stack.members) {
        *uses.entry(member.item.name.clone()).or_default() += 1;
    }
    for (number, (stack, mut host)) in stacks.into_iter().zip(hosts).enumerate() {
        let is_flat = is_per_host && !stack.is_redundant();
        if !is_flat && uses.contains_key(&host) {
            host.push_str("-host");
        }
        // A container in the network of another is reached as that one.
        let names: BTreeSet<String> = stack
            .members
            .iter()
            .map(|one| one.item.name.clone())
            .collect();
        let unique = |name: &str| match (uses[name], is_per_host) {
            (1, _) => name.to_owned(),
            (_, true) => format!("{}-{name}", host.replace('.', "-")),
            (_, false) => format!("{name}-{}", number + 1),
        };
        let mut services = Vec::new();
        for Member {
            mut item, files, ..
        } in stack.members
        {
            let partner = item
                .text("network_mode")
                .and_then(|mode| mode.strip_prefix("service:"));
            let owner = match partner.filter(|name| names.contains(*name)) {
                _ if is_flat => host.clone(),
                Some(partner) => unique(partner),
                None => unique(&item.name),
            };
            if is_flat || partner.is_some() {
                item.items
                    .push(Item::at(compose::HOST, &owner, &item.place));
            } else if owner != item.name {
                Member::rename(&mut item, owner.clone());
            }
            for file in files {
                let mut file = file.on_host(&owner);
                file.root.is_in_container = true;
                intake.files.push(file);
            }
            item.items.retain(|one| one.key != "profiles");
            services.push(item);
        }
        services.extend(stack.inactive);
        let file = as_file(stack.project, services);
        intake.files.push(file.on_host(&host));
    }
}
