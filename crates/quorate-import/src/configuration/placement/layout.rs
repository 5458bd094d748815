//! Groups daemons by the machine that they run on.

use super::daemons::Daemon;
use super::paths::{is_like_machine, is_weak, label, shown};
use crate::configuration::container::words_of;
use crate::configuration::intake::Intake;
use crate::configuration::machines::{free_name, is_address};
use crate::configuration::site::File;
use crate::data::import::companions;
use std::collections::{BTreeMap, BTreeSet};

pub const LOCALHOST: &str = "localhost";

/// What a path says about the machine of a daemon.
#[derive(Clone)]
pub struct Tag {
    pub label: String,
    /// The same as a name for the machine.
    pub name: String,
    /// The folder of that machine, if it has one.
    pub folder: Option<Vec<String>>,
}

/// A daemon, and its machine as far as it is known.
#[derive(Clone)]
pub struct Placed {
    pub daemon: Daemon,
    pub tag: Option<Tag>,
    pub machine: usize,
}

pub struct Layout {
    pub all: Vec<Placed>,
}

/// The tag of a daemon's folder, if that looks like a machine's: by its name, because a file has that
/// name, or because a folder beside it has the same daemon.
pub fn folder_tag(one: &Daemon, all: &[Daemon]) -> Option<Tag> {
    let depth = one
        .folders
        .iter()
        .rposition(|name| !label(name).is_empty())?;
    let (name, own) = (&one.folders[depth], one.place.last()?);
    let first = name.split('.').next()?.to_lowercase();
    let is_sibling = |other: &Daemon| {
        other.is_like(one) && other.place.len() == one.place.len() && other.place != one.place
    };
    let is_machine = is_like_machine(own)
        || all
            .iter()
            .any(|other| is_sibling(other) || other.names.contains(&first));
    is_machine.then(|| Tag {
        label: one.place.join("-"),
        name: name.clone(),
        folder: Some(one.folders[..=depth].to_vec()),
    })
}

fn tag(one: &Daemon, all: &[Daemon]) -> Option<Tag> {
    let beside = || all.iter().filter(|other| other.place == one.place);
    let mut alike = beside()
        .filter(|other| other.is_like(one) && other.files != one.files)
        .peekable();
    let is_alone = alike.peek().is_none();
    let fit_one_machine =
        alike.all(|other| other.ports != one.ports && !other.has_other_address(one));
    let folder = folder_tag(one, all).filter(|_| fit_one_machine);
    folder.or_else(|| {
        let is_tagged = !is_alone
            || is_like_machine(&one.label) && !is_weak(&one.label)
            || all.iter().any(|other| other.names.contains(&one.label));
        let name = match one.label.starts_with(char::is_alphabetic) {
            true => one.label.clone(),
            false => format!("{}{}", one.format.name, one.label),
        };
        (is_tagged && !one.label.is_empty()).then(|| Tag {
            label: [&one.place[..], std::slice::from_ref(&one.label)]
                .concat()
                .join("-"),
            name,
            folder: None,
        })
    })
}

impl Placed {
    fn label(&self) -> Option<&str> {
        self.tag.as_ref().map(|tag| tag.label.as_str())
    }

    pub fn folder(&self) -> Option<&Vec<String>> {
        self.tag.as_ref()?.folder.as_ref()
    }

    fn has_role_folder(&self) -> bool {
        let is_role = |label: &str| label.starts_with(char::is_alphabetic) && is_weak(label);
        self.folder().is_some() && self.label().is_some_and(is_role)
    }

    /// Whether nothing ties its files to one machine.
    fn is_free(&self) -> bool {
        self.tag.is_none() && self.daemon.host.is_none() && self.daemon.names.is_empty()
    }
}

impl Layout {
    /// A machine for each daemon.
    pub fn new(daemons: &[Daemon]) -> Layout {
        let placed = |(machine, one): (usize, &Daemon)| Placed {
            daemon: one.clone(),
            tag: tag(one, daemons).filter(|_| one.host.is_none()),
            machine,
        };
        Layout {
            all: daemons.iter().enumerate().map(placed).collect(),
        }
    }

    pub fn on(&self, machine: usize) -> impl Iterator<Item = &Placed> + Clone {
        self.all.iter().filter(move |one| one.machine == machine)
    }

    fn by_format(&self) -> BTreeMap<&'static str, Vec<usize>> {
        let mut found: BTreeMap<&str, Vec<usize>> = BTreeMap::new();
        for (index, one) in self.all.iter().enumerate() {
            found.entry(one.daemon.format.name).or_default().push(index);
        }
        found
    }

    /// Puts two daemons on one machine, unless two of a kind would then have the same ports. Different
    /// addresses prevent it too, unless the evidence `is_firm`. Returns whether anything changed.
    fn unite(&mut self, a: usize, b: usize, is_firm: bool) -> bool {
        let (kept, gone) = (self.all[a].machine, self.all[b].machine);
        let clash = |a: &Daemon, b: &Daemon| match (&a.host, &b.host) {
            (Some(a), Some(b)) => a != b,
            _ => {
                a.is_like(b) && a.ports == b.ports
                    || !is_firm && (a.is_like(b) || a.has_other_address(b))
            }
        };
        if kept == gone
            || self
                .on(gone)
                .any(|a| self.on(kept).any(|b| clash(&a.daemon, &b.daemon)))
        {
            return false;
        }
        for one in self.all.iter_mut().filter(|one| one.machine == gone) {
            one.machine = kept;
        }
        true
    }

    fn unite_by<K: Ord>(&mut self, is_firm: bool, keys: impl Fn(&Placed) -> Vec<K>) {
        let mut first = BTreeMap::new();
        for index in 0..self.all.len() {
            for key in keys(&self.all[index]) {
                self.unite(*first.entry(key).or_insert(index), index, is_firm);
            }
        }
    }

    /// Daemons of one kind that state no address and differ in their ports share a machine.
    pub fn find_local(&mut self, intake: &mut Intake<'_>) {
        let mut is_any_local = false;
        for (format, mut members) in self.by_format() {
            members.retain(|at| {
                self.all[*at].daemon.host.is_none() && self.all[*at].daemon.addresses.is_empty()
            });
            let all = || members.iter().map(|at| &self.all[*at]);
            let ports = BTreeSet::from_iter(all().map(|one| &one.daemon.ports));
            let is_stated = all().all(|one| one.daemon.is_on_loopback);
            let is_likely = all().any(|one| one.daemon.mentions_loopback());
            let has_folders =
                all().all(|one| one.folder().is_some() && !one.label().is_some_and(is_weak));
            if members.len() < 2 || ports.len() < members.len() || has_folders && !is_likely {
                continue;
            }
            if !is_stated && !all().all(|one| one.daemon.mentions_loopback()) {
                intake.assume_about("instances-on-one-machine", format);
            }
            is_any_local = true;
            for at in members {
                self.all[at].daemon.addresses.insert(LOCALHOST.to_owned());
            }
        }
        for one in self
            .all
            .iter_mut()
            .filter(|one| is_any_local && one.tag.is_none())
        {
            let daemon = &mut one.daemon;
            if daemon.host.is_none() && daemon.addresses.is_empty() && daemon.mentions_loopback() {
                daemon.addresses.insert(LOCALHOST.to_owned());
            }
        }
    }

    /// Unites daemons with the same host, address, folder or name, in that order of trust. `aliases`
    /// maps a name or an address to the one that stands for its machine.
    pub fn unite_known(&mut self, aliases: &BTreeMap<String, String>) {
        let key = |name: &String| aliases.get(name).unwrap_or(name).to_lowercase();
        self.unite_by(true, |one| Vec::from_iter(one.daemon.host.clone()));
        self.unite_by(true, |one| one.daemon.addresses.iter().map(key).collect());
        self.unite_by(true, |one| Vec::from_iter(one.folder().cloned()));
        self.unite_by(false, |one| {
            let label = one
                .tag
                .iter()
                .map(|tag| &tag.label)
                .filter(|label| !is_weak(label));
            let names = one.daemon.names.iter().chain(&one.daemon.host);
            names.chain(label).map(key).collect()
        });
        // The only daemon on a port is where others reach that port on the loopback address.
        for client in 0..self.all.len() {
            let own = &self.all[client].daemon;
            for port in &own.local_ports - &own.ports {
                let servers =
                    (0..self.all.len()).filter(|at| self.all[*at].daemon.ports.contains(&port));
                if let [server] = Vec::from_iter(servers)[..] {
                    self.unite(client, server, false);
                }
            }
        }
    }

    /// Puts daemons that only make sense beside another one on its machines.
    pub fn unite_companions(&mut self, intake: &mut Intake<'_>, files: &[&File]) {
        for format in self.by_format().into_keys() {
            let tiers = self.tiers(format);
            for tier in &tiers {
                for one in &mut self.all {
                    // The folder of a tier is not that of a machine.
                    one.tag
                        .take_if(|tag| tag.folder.is_some() && tag.label == *tier);
                }
                self.unite_with_partner(intake, files, format, &|one| {
                    one.place.first() == Some(tier)
                });
            }
            self.unite_with_partner(intake, files, format, &|one| {
                one.place.first().is_none_or(|name| !tiers.contains(name))
            });
        }
    }

    /// The labels of the top folders that have a daemon on several machines, and a companion of it.
    fn tiers(&self, format: &str) -> BTreeSet<String> {
        let loose = || self.all.iter().filter(|one| one.daemon.host.is_none());
        let mut labels =
            BTreeSet::from_iter(loose().filter_map(|one| one.daemon.place.first().cloned()));
        labels.retain(|label| {
            let mut inside = loose().filter(|one| one.daemon.place.first() == Some(label));
            let own = inside
                .clone()
                .filter(|one| one.daemon.format.name == format);
            BTreeSet::from_iter(own.map(|one| one.machine)).len() > 1
                && inside.any(|one| companions(format).any(|name| name == one.daemon.format.name))
        });
        labels
    }

    /// Puts the daemons of a format beside their most likely companion, within a part of the input.
    fn unite_with_partner(
        &mut self,
        intake: &mut Intake<'_>,
        files: &[&File],
        format: &str,
        is_inside: &dyn Fn(&Daemon) -> bool,
    ) {
        let mut formats = self.by_format();
        formats.retain(|_, members| {
            members.retain(|at| is_inside(&self.all[*at].daemon));
            !members.is_empty()
        });
        let Some(own) = formats.get(format) else {
            return;
        };
        let mut said = String::new();
        for file in own.iter().flat_map(|at| &self.all[*at].daemon.files) {
            files[*file]
                .root
                .walk(&mut |_, item| said.extend([&item.name, " ", &item.value, " "]));
        }
        said.make_ascii_lowercase();
        let mut present = companions(format).filter(|name| formats.contains_key(name));
        let is_named = |name: &&str| words_of(&said).any(|word| word.contains(name));
        let named = present.clone().find(is_named);
        // Scripts keep their names when they are copied, so only a whole word rules out the usual partner.
        let has_usual = companions(format)
            .next()
            .is_some_and(|name| formats.contains_key(name));
        let rules_out = |name: &str| match has_usual {
            true => said
                .split([' ', '"', '\''])
                .any(|word| word.starts_with(name) && !word.contains(['_', '-'])),
            false => is_named(&name),
        };
        if named.is_none() && companions(format).any(rules_out) {
            return;
        }
        let Some(partner) = named.or_else(|| present.next()) else {
            return;
        };
        let lacking = |members: &[usize], other: &str| {
            let lacks = |at: &usize| {
                self.on(self.all[*at].machine)
                    .all(|one| one.daemon.format.name != other)
            };
            Vec::from_iter(members.iter().copied().filter(lacks))
        };
        let (first, second) = (lacking(own, partner), lacking(&formats[partner], format));
        let is_shared = |all: &[usize]| matches!(all, [one] if self.all[*one].is_free());
        let is_guess = if first.is_empty() || second.is_empty() {
            false
        } else if is_shared(&formats[partner]) {
            self.share(second[0], &first);
            named.is_none()
        } else if is_shared(own) {
            self.share(first[0], &second);
            true
        } else {
            let (by_label, by_order) = self.pair(first, second);
            by_order || by_label && named.is_none()
        };
        let is_stated =
            intake.hints.members.contains_key(format) || intake.hints.members.contains_key(partner);
        if is_guess && !is_stated {
            intake.assume_about("same-machines", format!("{format} + {partner}"));
        }
    }

    /// Runs one daemon beside each of the others.
    fn share(&mut self, shared: usize, others: &[usize]) {
        let machines = BTreeSet::from_iter(others.iter().map(|at| self.all[*at].machine));
        let original = self.all.remove(shared);
        let copy = |machine| Placed {
            machine,
            ..original.clone()
        };
        self.all.extend(machines.into_iter().map(copy));
    }

    /// Pairs daemons by their labels, then in order. Returns whether each way had an effect.
    fn pair(&mut self, mut first: Vec<usize>, mut second: Vec<usize>) -> (bool, bool) {
        let count = first.len();
        let is_even = count == second.len();
        first.retain(|a| {
            let same = second
                .iter()
                .position(|b| self.all[*a].label() == self.all[*b].label());
            let same = same.filter(|at| self.unite(*a, second[*at], false));
            same.map(|at| second.remove(at)).is_none()
        });
        let mut by_order = false;
        for (a, b) in first.iter().zip(second).filter(|_| is_even) {
            let parent = |at: usize| Some(self.all[at].folder()?.split_last()?.1);
            // Folders side by side are different machines.
            if parent(*a).is_none() || parent(*a) != parent(b) {
                by_order |= self.unite(*a, b, false);
            }
        }
        (first.len() < count, by_order)
    }

    /// Records the machines that exist only because a file has another name than its like.
    pub fn note_doubts(&self, intake: &mut Intake<'_>) {
        for members in self.by_format().into_values() {
            let all = || members.iter().map(|at| &self.all[*at]);
            let is_doubtful = |one: &&Placed| {
                let daemon = &one.daemon;
                let mut others = all()
                    .filter(|other| {
                        other.machine != one.machine && other.daemon.files != daemon.files
                    })
                    .peekable();
                daemon.host.is_none()
                    && others.peek().is_some()
                    && self.on(one.machine).all(|one| one.daemon.is_anonymous())
                    && !(one.label().is_some_and(is_like_machine)
                        && others.any(|other| {
                            other.daemon.overlap(daemon) >= 0.5
                                || one.has_role_folder() && other.has_role_folder()
                        }))
            };
            let name = |one: &Placed| {
                shown(
                    one.folder()
                        .and_then(|path| path.last())
                        .unwrap_or(&one.daemon.file_name),
                )
            };
            let names = BTreeSet::from_iter(all().filter(is_doubtful).map(name));
            if !names.is_empty() {
                intake.assume_about("machine-for-each-file", Vec::from_iter(names).join(", "));
            }
        }
    }

    /// The best name that the daemons of a machine and their paths offer.
    pub fn name(&self, machine: usize) -> Option<String> {
        let all = self.on(machine);
        let address = || {
            all.clone()
                .find_map(|one| one.daemon.addresses.first().cloned())
        };
        if let Some(host) = all.clone().find_map(|one| one.daemon.host.clone()) {
            return Some(host);
        }
        let tags = all.clone().filter_map(|one| one.tag.as_ref());
        let tags = tags.filter(|tag| tag.name.starts_with(char::is_alphabetic));
        let formats = BTreeSet::from_iter(all.clone().map(|one| one.daemon.format.name));
        if formats.len() < all.clone().count() {
            let names = Vec::from_iter(BTreeSet::from_iter(tags.map(|tag| &tag.name)));
            return match names[..] {
                [name] if all.clone().all(|one| one.folder().is_some()) => Some(name.clone()),
                _ => address(),
            };
        }
        let folder = tags.clone().find(|tag| {
            tag.folder.is_some()
                && !is_weak(&tag.label)
                && !["server", "client", "agent"].contains(&tag.label.as_str())
        });
        let mut own = all.clone().flat_map(|one| &one.daemon.names);
        let name = (folder.map(|tag| &tag.name))
            .or_else(|| own.find(|name| !is_address(name)))
            .or_else(|| tags.clone().map(|tag| &tag.name).next());
        let numbered = || {
            let one = all.clone().find(|one| one.tag.is_some())?;
            Some(free_name(one.label()?, one.daemon.format.name, |_| false))
        };
        name.cloned().or_else(address).or_else(numbered)
    }
}
