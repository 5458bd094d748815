//! Groups files by the running daemon that they configure.

use super::paths::{address_in, is_like_machine, is_variant, is_weak, label};
use crate::configuration::formats::Format;
use crate::configuration::machines::{
    bare, is_address, is_distinctive, is_loopback, own_ports, port_of, whole,
};
use crate::configuration::site::{File, Host};
use crate::configuration::systems;
use crate::data::import::placement;
use crate::sort::Sort;
use std::collections::BTreeSet;
use std::net::IpAddr;

/// One running daemon, with what its files and their paths say about its machine.
#[derive(Clone)]
pub struct Daemon {
    pub format: &'static Format,
    /// The indices of its files.
    pub files: Vec<usize>,
    /// The host that keeps it, whatever the files say.
    pub host: Option<String>,
    /// The folders of its first file below the common ones, and the name of that file.
    pub folders: Vec<String>,
    pub file_name: String,
    /// The labels of those folders, and of that name.
    pub place: Vec<String>,
    pub label: String,
    pub instance: Option<String>,
    /// All that it calls itself, its member name first.
    pub names: Vec<String>,
    /// Those of its names that can be connected to.
    pub addresses: BTreeSet<String>,
    pub ports: BTreeSet<u16>,
    pub is_on_loopback: bool,
    /// The ports that it names with a loopback address.
    pub local_ports: BTreeSet<u16>,
    /// The other machines that it names with a port.
    pub targets: BTreeSet<String>,
    /// The key paths of its settings.
    pub settings: BTreeSet<String>,
    /// The words of its values, without ports and domains.
    pub mentions: BTreeSet<String>,
}

impl Daemon {
    /// The daemon of the one file in `alone`, whose path has `common` bytes in common with all others.
    pub fn of(alone: &Host, index: usize, common: usize) -> Daemon {
        let file: &File = &alone.files[0];
        let path = file.path().get(common..).unwrap_or_default();
        let mut folders: Vec<String> = path.split('/').map(str::to_owned).collect();
        let file_name = folders.pop().unwrap_or_default();
        let own = systems::own_names(alone);
        let mut names = Vec::from_iter(own.iter().copied().filter(|name| is_distinctive(name)));
        if !names.iter().any(|name| is_address(name)) {
            names.extend(address_in(path));
        }
        let addresses = names
            .iter()
            .filter(|name| is_address(name) || port_of(name).is_some());
        let (mut settings, mut mentions) = (BTreeSet::new(), BTreeSet::new());
        let (mut local_ports, mut targets) = (BTreeSet::new(), BTreeSet::new());
        file.root.walk(&mut |path, item| {
            settings.insert(path.replace('-', "_"));
            for text in [&item.name, &item.value] {
                for word in text.split([' ', ',', '=', '@']) {
                    mentions.insert(bare(word));
                    targets.extend(
                        (port_of(word).is_some() && is_distinctive(word)).then(|| whole(word)),
                    );
                    local_ports.extend(port_of(word).filter(|_| is_loopback(word)));
                }
            }
        });
        let labels = folders.iter().map(|name| label(name));
        Daemon {
            format: file.format,
            files: vec![index],
            host: None,
            place: labels.filter(|label| !label.is_empty()).collect(),
            // A document is named for its topic, not for a machine.
            label: if file_name.ends_with(".md") {
                String::new()
            } else {
                label(&file_name)
            },
            folders,
            file_name,
            instance: systems::instance(file),
            addresses: addresses.map(|name| whole(name)).collect(),
            names: names.into_iter().map(whole).collect(),
            ports: own_ports(file, &own),
            is_on_loopback: own.iter().any(|name| is_loopback(name)),
            local_ports,
            targets,
            settings,
            mentions,
        }
    }

    pub fn is_anonymous(&self) -> bool {
        self.instance.is_none() && self.names.is_empty()
    }

    /// Whether its files show that a machine exists to run it.
    pub fn needs_machine(&self) -> bool {
        let name = self.format.name;
        let is_auxiliary = placement(|lists| &lists.auxiliary, name) && self.is_anonymous();
        !is_auxiliary && !placement(|lists| &lists.cluster_wide, name)
    }

    /// Whether its importer tells several instances on one host apart.
    pub fn is_told_by_port(&self) -> bool {
        placement(|lists| &lists.by_port, self.format.name)
    }

    pub fn mentions_loopback(&self) -> bool {
        self.mentions.iter().any(|word| is_loopback(word))
    }

    pub fn is_like(&self, other: &Daemon) -> bool {
        self.format.name == other.format.name
    }

    pub fn is_other_instance(&self, other: &Daemon) -> bool {
        self.instance.is_some() && other.instance.is_some() && self.instance != other.instance
    }

    pub fn has_other_address(&self, other: &Daemon) -> bool {
        !self.addresses.is_empty()
            && !other.addresses.is_empty()
            && self.addresses.is_disjoint(&other.addresses)
    }

    /// The share of the larger set of settings that both have.
    pub fn overlap(&self, other: &Daemon) -> f64 {
        let shared = self.settings.intersection(&other.settings).count();
        shared as f64 / self.settings.len().max(other.settings.len()).max(1) as f64
    }

    /// Whether the files of both cannot be parts of one configuration.
    fn excludes(&self, other: &Daemon) -> bool {
        let is_drop_in = |one: &Daemon| {
            one.folders.last().is_some_and(|name| name.ends_with(".d"))
                || placement(|lists| &lists.by_site, one.format.name)
                    && self.file_name != other.file_name
                    && !is_like_machine(&one.label)
        };
        let is_repeated = (self.label != other.label || self.file_name == other.file_name)
            && !is_drop_in(self)
            && !is_drop_in(other)
            && self.overlap(other) > 0.5;
        let is_role =
            |one: &Daemon| one.label.starts_with(char::is_alphabetic) && is_weak(&one.label);
        let mut sections = self
            .settings
            .intersection(&other.settings)
            .filter(|path| !path.contains('.'));
        self.format.apart
            || is_role(self) && is_role(other) && self.label != other.label
            || sections.any(|name| placement(|lists| &lists.main_sections, name))
            || self.is_other_instance(other)
            || self.has_other_address(other)
            || is_repeated
    }

    /// Whether both are versions of the file of one instance.
    fn is_version_of(&self, other: &Daemon) -> bool {
        self.place == other.place
            && (self.label == other.label || !self.addresses.is_empty())
            && (&self.instance, &self.names, &self.ports)
                == (&other.instance, &other.names, &other.ports)
            && self.excludes(other)
    }

    /// Whether its name marks it as an example beside another file, or as another way of reaching the
    /// servers of the file with the usual name.
    fn is_variant_in(&self, all: &[Daemon]) -> bool {
        let is_example = |one: &Daemon| {
            is_variant(&one.label)
                && one.label.chars().all(char::is_alphabetic)
                && !one.label.starts_with("prod")
        };
        let is_flavour = self.is_anonymous()
            && !self.label.is_empty()
            && !is_like_machine(&self.label)
            && !self.is_told_by_port()
            && all
                .iter()
                .all(|one| one.is_like(self) || one.label != self.label);
        let mut beside = all
            .iter()
            .filter(|one| one.is_like(self) && one.place == self.place);
        self.host.is_none()
            && beside.any(|one| {
                (is_example(self) && !is_example(one)
                    || is_flavour
                        && one.label.is_empty()
                        && !one.targets.is_disjoint(&self.targets))
                    && self.excludes(one)
            })
    }

    /// Whether it is the stock file beside members that have every address that they refer to.
    fn is_template_of(&self, all: &[Daemon]) -> bool {
        let members = || {
            all.iter()
                .filter(|one| one.is_like(self) && !one.addresses.is_empty())
        };
        let mentions = members().flat_map(|one| &one.mentions);
        let mut peers =
            mentions.filter(|word| word.parse::<IpAddr>().is_ok() && is_distinctive(word));
        self.is_anonymous()
            && self.place.is_empty()
            && !is_like_machine(&self.label)
            && members().count() > 1
            && peers.all(|peer| members().any(|one| one.addresses.contains(peer)))
    }

    fn add(&mut self, part: &Daemon) {
        self.files.extend(&part.files);
        self.instance = self.instance.take().or(part.instance.clone());
        self.names.extend(part.names.iter().cloned());
        self.addresses.extend(part.addresses.iter().cloned());
        self.mentions.extend(part.mentions.iter().cloned());
        self.is_on_loopback |= part.is_on_loopback;
        if self.ports.is_empty() {
            self.ports.clone_from(&part.ports);
        }
    }
}

/// Joins the files that configure one daemon. A fragment goes to each daemon in or below its folder.
/// Also returns the second versions of files, which are left out.
pub fn join(mut parts: Vec<Daemon>) -> (Vec<Daemon>, Vec<Daemon>) {
    parts.order_by_key(|one| {
        let depth = std::cmp::Reverse(one.place.len());
        (
            one.instance.is_none(),
            one.names.is_empty(),
            depth,
            one.label.is_empty(),
        )
    });
    let (mut versions, parts): (Vec<Daemon>, Vec<Daemon>) = parts
        .iter()
        .cloned()
        .partition(|one| one.is_variant_in(&parts));
    let mut all: Vec<Daemon> = Vec::new();
    for part in parts {
        let is_peer = |one: &Daemon| one.is_like(&part) && one.host == part.host;
        if part.host.is_none()
            && all
                .iter()
                .any(|one| is_peer(one) && part.is_version_of(one))
        {
            versions.push(part);
            continue;
        }
        let fits = |one: &Daemon| match part.host {
            Some(_) => !one.is_other_instance(&part),
            None if part.is_anonymous() => {
                one.place.starts_with(&part.place) && !one.excludes(&part)
            }
            None => one.place == part.place && !one.excludes(&part),
        };
        let is_template = part.host.is_none() && part.is_template_of(&all);
        let mut owners = Vec::from_iter(all.iter_mut().filter(|one| is_peer(one) && fits(one)));
        if !part.label.is_empty() && owners.iter().any(|one| one.label == part.label) {
            owners.retain(|one| one.label == part.label);
        }
        match owners.is_empty() {
            true if is_template => versions.push(part),
            true => all.push(part),
            false => owners.into_iter().for_each(|one| one.add(&part)),
        }
    }
    all.order_by_key(|one| one.files[0]);
    (all, versions)
}
