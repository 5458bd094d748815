//! All files of a cluster, by the host that they come from.

pub use super::file::File;
use super::formats::compose;
use super::item::Item;
use crate::sort::Sort;

/// A machine whose files are there.
pub struct Host {
    /// Its name, as the folder with its files has it; empty for files that belong to nobody.
    pub name: String,
    /// Its files, by their paths.
    pub files: Vec<File>,
}

impl Host {
    /// Its files of one format.
    pub fn of<'a>(&'a self, format: &'a str) -> impl Iterator<Item = &'a File> {
        self.files
            .iter()
            .filter(move |file| file.format.name == format)
    }

    /// Whether it has a file of this format.
    pub(crate) fn has(&self, format: &str) -> bool {
        self.of(format).next().is_some()
    }

    /// What a path of keys leads to in the last of its files of one format that has it.
    pub fn setting<'a>(&'a self, format: &'a str, path: &[&str]) -> Option<&'a Item> {
        self.of(format)
            .filter_map(|file| file.root.below(path))
            .last()
    }

    /// The services of its Compose files.
    pub fn containers(&self) -> impl Iterator<Item = &Item> {
        let services = self.items("compose").filter(|item| item.key == "services");
        services.flat_map(|item| &item.items)
    }

    /// What all its files of one format say, in the order of their paths.
    pub fn items<'a>(&'a self, format: &'a str) -> impl Iterator<Item = &'a Item> {
        self.of(format).flat_map(|file| &file.root.items)
    }
}

/// The files of a cluster.
#[derive(Default)]
pub struct ClusterConfig {
    /// The hosts, by name.
    pub hosts: Vec<Host>,
    /// Formats of files that are there, and could not be read.
    pub unread: Vec<&'static str>,
    /// Files that no container is given, although one runs their daemon.
    pub left_out: Vec<File>,
}

impl ClusterConfig {
    /// Groups files by the host of their source.
    pub(super) fn by_host(files: Vec<File>, left_out: Vec<File>) -> ClusterConfig {
        let mut site = ClusterConfig {
            left_out,
            ..ClusterConfig::default()
        };
        for file in files {
            let name = &file.root.place.source.host;
            let known = site.hosts.iter().position(|host| host.name == *name);
            let place = known.unwrap_or_else(|| {
                let (name, files) = (name.clone(), Vec::new());
                site.hosts.push(Host { name, files });
                site.hosts.len() - 1
            });
            site.hosts[place].files.push(file);
        }
        site.hosts.order_by(|a, b| a.name.cmp(&b.name));
        for host in &mut site.hosts {
            // Variables and flags override files, and keep the order in which they were derived.
            host.files
                .sort_by_cached_key(|file| match file.root.is_from_variable {
                    true => (true, 0, String::new()),
                    false => (false, file.root.drop_in_order, file.path().to_owned()),
                });
        }
        site
    }

    /// Do containers of several hosts have this name? Then it is no name for one of them.
    pub fn is_shared(&self, container: &str) -> bool {
        let has = |host: &&Host| host.containers().any(|one| one.name == container);
        self.hosts.iter().filter(has).count() > 1
    }

    /// The containers that are started, each with the place of the host of its Compose file.
    #[doc(hidden)]
    pub fn started(&self) -> impl Iterator<Item = (usize, &Item)> {
        let hosts = self.hosts.iter().enumerate();
        let all = hosts.flat_map(|(at, host)| host.containers().map(move |one| (at, one)));
        all.filter(|(_, one)| one.get("profiles").is_none())
    }

    /// Groups of names and addresses that mean one container. A name of several means the first.
    pub(crate) fn container_aliases(&self) -> Vec<Vec<&str>> {
        let mut taken = std::collections::BTreeSet::new();
        let mut groups = Vec::new();
        for (_, service) in self.started() {
            let host = service.text(compose::HOST);
            let is_ambiguous = |name: &str| host.is_some() && self.is_shared(name);
            let names =
                compose::names(service).filter(|name| !is_ambiguous(name) && taken.insert(*name));
            groups.push(names.chain([host.unwrap_or(&service.name)]).collect());
        }
        let links = self.started().flat_map(|(_, one)| compose::links(one));
        groups.extend(
            links
                .filter(|pair| pair[1] != "host-gateway")
                .map(Vec::from),
        );
        groups
    }

    /// All files.
    pub fn files(&self) -> impl Iterator<Item = &File> {
        self.hosts.iter().flat_map(|host| &host.files)
    }

    /// The top-level settings of all files of a format.
    pub(crate) fn items<'a>(&'a self, format: &'a str) -> impl Iterator<Item = &'a Item> {
        self.hosts.iter().flat_map(move |host| host.items(format))
    }

    /// A setting on the first host that has it.
    pub(crate) fn setting<'a>(&'a self, format: &'a str, path: &[&str]) -> Option<&'a Item> {
        self.hosts
            .iter()
            .find_map(|host| host.setting(format, path))
    }

    /// Whether any host has a file of this format.
    pub(crate) fn has(&self, format: &str) -> bool {
        self.hosts.iter().any(|host| host.has(format))
    }

    /// Hosts with files of one format, by their places.
    pub fn with<'a>(&'a self, format: &'a str) -> impl Iterator<Item = (usize, &'a Host)> {
        let hosts = self.hosts.iter().enumerate();
        hosts.filter(move |(_, host)| host.has(format))
    }
}
