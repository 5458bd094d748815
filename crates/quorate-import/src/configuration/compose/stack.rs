//! A project with its containers, and how it relates to other projects.

use super::hosts::settings;
use super::mounts::Mounts;
use super::project::{self, Project};
use super::service::{self, Member};
use super::usage::DEFAULTS;
use crate::configuration::file::File;
use crate::configuration::formats::compose::{self, SERVICE};
use crate::configuration::intake::{Intake, folder};
use crate::configuration::item::Item;
use crate::configuration::machines::is_self;
use crate::configuration::source::file_name;
use crate::configuration::syntax::variables::references;
use crate::configuration::systems;
use crate::data::import;
use std::collections::{BTreeMap, BTreeSet};
use std::net::Ipv4Addr;

/// A project with its containers.
pub(super) struct Stack {
    pub project: Project,
    pub members: Vec<Member>,
    /// Services that no active profile starts.
    pub inactive: Vec<Item>,
    /// The number of containers that have files of each format.
    pub daemons: BTreeMap<&'static str, usize>,
    /// Whether its containers talk to other hosts.
    pub spans_hosts: bool,
    /// The shards and other parts of a sharded cluster that it has.
    pub parts: BTreeSet<String>,
    /// The names of files that its servers mount and that do not exist.
    pub missing: BTreeSet<String>,
}

impl Stack {
    pub fn new(project: Project, mounts: &mut Mounts<'_>) -> Stack {
        let needs = project
            .services
            .iter()
            .flat_map(|one| one.all("depends_on"));
        let jobs: BTreeSet<&String> = (needs.flat_map(|item| &item.items))
            .filter(|item| item.text("condition") == Some("service_completed_successfully"))
            .map(|item| &item.key)
            .collect();
        let profiles = active_profiles(&project);
        let (mut members, mut inactive) = (Vec::new(), Vec::new());
        for one in &project.services {
            let is_active = |item: &Item| profiles.contains(&*item.value) || profiles.contains("*");
            if members.len() >= compose::MAX_SERVICES || !mounts.fits(project::size(one)) {
                mounts.fits(usize::MAX);
            } else if one.get("profiles").is_none() || one.all("profiles").any(is_active) {
                members.extend(service::members(
                    mounts,
                    &project,
                    one,
                    jobs.contains(&one.name),
                ));
            } else {
                inactive.push(one.clone());
            }
        }
        let mut daemons = BTreeMap::new();
        for member in members.iter().filter(|one| !one.is_auxiliary()) {
            let formats: BTreeSet<_> = member.files.iter().map(|file| file.format.name).collect();
            for format in formats
                .into_iter()
                .filter(|name| import::system_in(&[name]).is_some())
            {
                *daemons.entry(format).or_default() += 1;
            }
        }
        let files = members.iter().flat_map(|one| &one.files);
        let tiers = files.filter(|file| !settings(file, |lists| &lists.tiers).is_empty());
        Stack {
            parts: tiers
                .flat_map(|file| settings(file, |lists| &lists.parts))
                .map(|item| item.value)
                .collect(),
            spans_hosts: spans_hosts(&members),
            missing: members
                .iter()
                .filter(|one| {
                    !one.is_auxiliary() && !one.files.is_empty()
                        || compose::system(&one.item).is_some()
                })
                .flat_map(|one| mounts.missing(&one.item))
                .collect(),
            project,
            members,
            inactive,
            daemons,
        }
    }

    pub fn path(&self) -> &str {
        &self.project.source.path
    }

    pub fn files(&self) -> impl Iterator<Item = &File> {
        self.members.iter().flat_map(|member| &member.files)
    }

    /// The values of the settings of its servers.
    pub fn values(&self) -> Vec<&str> {
        let mut values = Vec::new();
        for member in self.members.iter().filter(|one| !one.files.is_empty()) {
            member
                .item
                .walk(&mut |_, item| values.push(item.value.as_str()));
        }
        values
    }

    /// Whether it is the version with single servers of a cluster that the other has.
    pub fn is_reduced(&self, other: &Stack) -> bool {
        let path = self.path().to_lowercase();
        let is_named = ["standalone", "single"]
            .iter()
            .any(|word| path.contains(word) && !other.path().contains(word));
        let is_repeated =
            |(name, count): (&&str, &usize)| *count > 1 && self.daemons.contains_key(*name);
        !self.is_redundant()
            && !self.complements(other)
            && other.daemons.iter().any(is_repeated)
            && (is_named
                || !self.spans_hosts
                    && !self.has_external_network()
                    && folder(self.path()) != folder(other.path())
                    && (other.is_closed() || self.refers_to(self)))
    }

    /// Whether both have different parts of one sharded cluster. A whole one has three or more.
    fn complements(&self, other: &Stack) -> bool {
        (1..3).contains(&self.parts.len().min(other.parts.len()))
            && self.parts.is_disjoint(&other.parts)
    }

    /// Whether they are such parts, with ports that are chosen to fit on one host.
    pub fn fits_beside(&self, other: &Stack) -> bool {
        let [own, others] = [self, other].map(|stack| {
            let ports = stack.members.iter().flat_map(|one| one.item.all("ports"));
            BTreeSet::from_iter(ports.map(|item| &item.value))
        });
        self.complements(other)
            && (self.is_redundant() || other.is_redundant())
            && own.is_disjoint(&others)
            && !project::name_two_hosts(self.path(), other.path())
    }

    pub fn is_redundant(&self) -> bool {
        self.daemons.values().any(|count| *count > 1)
    }

    pub fn is_above(&self, path: &str) -> bool {
        std::path::Path::new(path).starts_with(folder(self.path()))
    }

    pub fn shares_daemon(&self, other: &Stack) -> bool {
        self.daemons
            .keys()
            .any(|name| other.daemons.contains_key(name))
    }

    /// Whether the settings of its daemons name a container of the other.
    pub fn refers_to(&self, other: &Stack) -> bool {
        let names = other
            .members
            .iter()
            .flat_map(|one| compose::names(&one.item));
        let names = BTreeSet::from_iter(names);
        let refers = |item: &Item| {
            let mut words = item.value.split([',', ':', '/', '@', ' ']);
            words.any(|word| names.contains(word))
        };
        self.files().any(|file| file.root.any_inside(&refers))
    }

    pub fn has_external_network(&self) -> bool {
        let mut networks = self
            .project
            .top
            .all("networks")
            .flat_map(|item| &item.items);
        networks.any(|one| {
            one.get("external")
                .is_some_and(|item| item.value != "false")
        })
    }

    /// Whether it has fixed addresses in a network that other projects of its host can join.
    pub fn has_shared_subnet(&self) -> bool {
        let networks = self.members.iter().flat_map(|one| one.item.all("networks"));
        self.has_external_network()
            && networks
                .flat_map(|item| &item.items)
                .any(|one| one.get("ipv4_address").is_some())
    }

    /// Whether it holds a whole cluster.
    pub fn is_closed(&self) -> bool {
        self.is_redundant() && !self.spans_hosts && !self.has_external_network()
    }

    /// Whether `other` is a variant of it or another cluster, and not a further part of its cluster.
    pub fn excludes(&self, other: &Stack) -> bool {
        let is_beside = folder(self.path()) == folder(other.path());
        let is_default = DEFAULTS.contains(&file_name(self.path()));
        let spans = self.spans_hosts || other.spans_hosts;
        let instances = |stack: &Stack| -> BTreeSet<_> {
            stack
                .files()
                .filter_map(|file| Some((file.format.name, systems::instance(file)?)))
                .collect()
        };
        let names = |stack: &Stack| -> BTreeSet<_> {
            stack
                .members
                .iter()
                .map(|one| one.item.name.clone())
                .collect()
        };
        let pattern = |stack: &Stack| stack.path().replace(char::is_numeric, "");
        let is_numbered = pattern(self) == pattern(other);
        let repeats = !is_numbered && !names(self).is_disjoint(&names(other));
        if self.complements(other) && !repeats {
            return false;
        }
        if !self.shares_daemon(other) {
            let is_linked = self.refers_to(other) || other.refers_to(self);
            return is_beside && (repeats || is_default && !self.daemons.is_empty() && !is_linked);
        }
        self.is_closed()
            || other.is_closed()
            || is_beside && (is_default || repeats && !spans)
            || self.is_redundant()
                && repeats
                && (!spans || !instances(self).is_disjoint(&instances(other)))
    }

    /// Records what its files leave open.
    pub fn report(&self, intake: &mut Intake<'_>) {
        let project = &self.project;
        let counts = project.services.iter().filter_map(service::replicas);
        let is_too_many = |item: &Item| item.number() > Some(service::MAX_REPLICAS as f64);
        if project.is_cut || counts.clone().any(is_too_many) {
            intake.assume_about("compose-limit", service::MAX_REPLICAS);
        }
        let mut open: BTreeSet<&str> = counts.flat_map(|item| references(&item.value)).collect();
        for member in self.members.iter().filter(|one| !one.is_auxiliary()) {
            for file in &member.files {
                file.root
                    .walk(&mut |_, item| open.extend(references(&item.value)));
            }
            if compose::system(&member.item).is_none() && member.files.is_empty() {
                continue;
            }
            let image = file_name(member.item.text("image").unwrap_or_default());
            open.extend(references(image).take(usize::from(
                image.starts_with('$') && member.files.is_empty(),
            )));
            if let Some(script) = &member.unevaluated {
                intake.assume_about("compose-script-setting", script);
            }
            let service = member.item.text(SERVICE).unwrap_or(&member.item.name);
            if let Some(name) = project.missing.get(service) {
                intake.assume_about("compose-missing-file", name);
            }
        }
        for name in open
            .into_iter()
            .filter(|name| project.unset.contains(*name))
        {
            let last = name.rsplit('_').next().unwrap_or_default().to_lowercase();
            if !import::lists(|lists| &lists.harmless, &last) {
                intake.assume_about("compose-variable", name);
            }
        }
        for name in project.samples.iter().filter(|_| !self.daemons.is_empty()) {
            intake.assume_about("compose-sample", name);
        }
        for name in &project.commands {
            intake.assume_about("compose-command", name);
        }
        for name in self.missing.iter().chain(&project.missing_for_include) {
            intake.assume_about("compose-missing-file", name);
        }
        let idle = self
            .inactive
            .iter()
            .filter(|one| compose::system(one).is_some());
        let profiles: BTreeSet<&str> = idle.filter_map(|one| one.text("profiles")).collect();
        if project.profiles.is_none() && !profiles.is_empty() {
            intake.assume_about("compose-profiles", Vec::from_iter(profiles).join(","));
        }
    }
}

/// The stated profiles. If every server needs a profile, the one that starts most of them.
fn active_profiles(project: &Project) -> BTreeSet<&str> {
    if let Some(stated) = &project.profiles {
        return stated.split(',').map(str::trim).collect();
    }
    let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
    for server in project
        .services
        .iter()
        .filter(|one| compose::system(one).is_some())
    {
        if server.get("profiles").is_none() {
            return BTreeSet::new();
        }
        for profile in server.all("profiles") {
            *counts.entry(&profile.value).or_default() += 1;
        }
    }
    let most = counts.into_iter().max_by_key(|(_, count)| *count);
    most.map(|(name, _)| name).into_iter().collect()
}

/// Whether daemons use the host's network, or addresses that no container of the project has.
fn spans_hosts(members: &[Member]) -> bool {
    let own: BTreeSet<&str> = members
        .iter()
        .flat_map(|one| compose::names(&one.item))
        .collect();
    let is_foreign = |item: &Item| {
        let mut words = item.value.split(|c: char| !c.is_ascii_digit() && c != '.');
        words.any(|word| {
            word.parse::<Ipv4Addr>().is_ok()
                && !word.ends_with(".0")
                && !is_self(word)
                && !own.contains(word)
        })
    };
    members
        .iter()
        .filter(|one| !one.files.is_empty())
        .any(|member| {
            member.item.text("network_mode") == Some("host")
                || member.item.all("extra_hosts").any(is_foreign)
                || (member.files.iter()).any(|file| file.root.any_inside(&is_foreign))
        })
}
