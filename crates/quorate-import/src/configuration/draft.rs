//! A scenario while it is written: tables in their order, each value with the place that it comes
//! from, and what no file says.

mod data_sets;
pub mod guesses;
mod instances;
mod nodes;
mod omissions;
pub mod overview;
mod protocol;
mod refused;

pub use protocol::Protocol;

use super::assumption::Assumption;
use super::formats::compose;
use super::hints::Hints;
use super::item::Item;
use super::machines::{Machines, free_name, is_of_world};
use super::site::{ClusterConfig, Host};
use crate::data::import;
use crate::grouping::push_new;
use crate::scenario::library;
use crate::scenario::template::replications;
use crate::sort::Sort;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write;

/// Ends the name of the component that stands for a shared host.
pub const HOST_SUFFIX: &str = crate::scenario::vms::HOST_SUFFIX;

/// Where a table stands in a scenario.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Part {
    Machines,
    Processes,
    Protocols,
    People,
    Services,
}

/// What stands above each part.
const HEADLINES: [(Part, &str); 5] = [
    (Part::Machines, "nodes"),
    (Part::Processes, "processes"),
    (Part::Protocols, "cluster protocols"),
    (Part::People, "operators"),
    (Part::Services, "services"),
];

/// A line of a table.
struct Line {
    key: String,
    value: String,
    comment: String,
}

/// A table of a scenario.
pub struct Table {
    /// Its header, without brackets: `protocol.keepalived`.
    header: String,
    is_list: bool,
    remarks: Vec<String>,
    lines: Vec<Line>,
    /// The places of settings that could not be interpreted.
    defaulted: Vec<String>,
}

impl Table {
    /// `[header]`
    pub fn new(header: impl Into<String>) -> Table {
        Table {
            header: header.into(),
            is_list: false,
            remarks: Vec::new(),
            lines: Vec::new(),
            defaulted: Vec::new(),
        }
    }

    /// `[[header]]`
    pub fn element(header: &str) -> Table {
        let is_list = true;
        Table {
            is_list,
            ..Table::new(header)
        }
    }

    /// A line above the table.
    pub fn remark(&mut self, text: impl Into<String>) -> &mut Table {
        self.remarks.push(text.into());
        self
    }

    /// A value that is assumed, or made out of several.
    pub fn put(&mut self, key: &str, value: impl Into<String>, comment: &str) -> &mut Table {
        self.lines.push(Line {
            key: key.to_owned(),
            value: value.into(),
            comment: comment.to_owned(),
        });
        self
    }

    /// A value that was made from a setting.
    pub fn from(&mut self, key: &str, value: impl Into<String>, item: &Item) -> &mut Table {
        item.used(format!("{}.{key}", self.header));
        self.put(key, value, &item.place.to_string())
    }

    /// An operator with mean detection and response times of half an hour each.
    pub fn person(&mut self, protocol: &str, action: &str) -> &mut Table {
        let half_an_hour = "{ dist = \"exponential\", mean = \"30min\" }";
        self.put("notices", half_an_hour, "assumed: detection time")
            .put("acts", half_an_hour, "assumed: response time")
            .put("protocol", quoted(protocol), "")
            .put("action", quoted(action), "")
    }

    /// `protocol.keepalived`
    pub fn header(&self) -> &str {
        &self.header
    }

    /// The value of a key without its quotes; empty if it has none.
    fn value(&self, key: &str) -> &str {
        let line = self.lines.iter().find(|line| line.key == key);
        line.map_or("", |line| line.value.trim_matches('"'))
    }

    /// What it says, but for these keys: tables that say the same are the same.
    pub fn said(&self, except: &[&str]) -> String {
        let lines = self
            .lines
            .iter()
            .filter(|line| !except.contains(&line.key.as_str()));
        lines
            .map(|line| format!("{}={};", line.key, line.value))
            .collect()
    }

    fn write(&self, text: &mut String) {
        for remark in &self.remarks {
            let _ = writeln!(text, "# {}", printable(remark));
        }
        let (open, close) = if self.is_list {
            ("[[", "]]")
        } else {
            ("[", "]")
        };
        let _ = writeln!(text, "{open}{}{close}", self.header);
        let written: Vec<String> = (self.lines.iter())
            .map(|line| format!("{} = {}", line.key, line.value))
            .collect();
        // Comments begin below each other, but for lines that are long anyway.
        let with_comment = self
            .lines
            .iter()
            .zip(&written)
            .filter(|(line, _)| !line.comment.is_empty());
        let lengths = with_comment.map(|(_, written)| written.chars().count());
        let width = lengths.filter(|length| *length <= 60).max().unwrap_or(0);
        for (line, written) in self.lines.iter().zip(&written) {
            let _ = match line.comment.as_str() {
                "" => writeln!(text, "{written}"),
                comment => writeln!(text, "{written:width$}  # {}", printable(comment)),
            };
        }
        text.push('\n');
    }
}

/// `"text"`, whatever is in it.
pub fn quoted(text: &str) -> String {
    toml::Value::String(text.to_owned()).to_string()
}

/// `["a", "b"]`
pub fn list<T: AsRef<str>>(texts: impl IntoIterator<Item = T>) -> String {
    let texts = texts.into_iter().map(|text| quoted(text.as_ref()));
    format!("[{}]", texts.collect::<Vec<_>>().join(", "))
}

/// Something that does work behind an entrance.
#[derive(Clone, Debug)]
pub struct Backend {
    /// A short name, for the service.
    pub name: String,
    /// The port on which it answers.
    pub port: u16,
    /// Its machines.
    pub machines: Vec<usize>,
    /// The process that takes connections.
    pub process: String,
    /// Who can do everything, and who can be read from, if that is something else.
    pub writes: String,
    pub reads: Option<String>,
    /// Who answers the check that asks more than whether a process is there.
    pub healthy: String,
    /// Who acknowledges writes, if that includes servers which will lose them.
    pub acknowledges: Option<String>,
    /// What must hold besides.
    pub needs: Option<String>,
    /// Where it takes writes, if that is not everywhere.
    pub writers: Vec<usize>,
}

impl Backend {
    /// One of which all can do everything that the check asks for.
    pub fn new(
        name: &str,
        port: u16,
        machines: Vec<usize>,
        process: &str,
        works: String,
    ) -> Backend {
        Backend {
            name: name.to_owned(),
            port,
            machines,
            process: process.to_owned(),
            writes: works.clone(),
            reads: None,
            healthy: works,
            acknowledges: None,
            needs: None,
            writers: Vec::new(),
        }
    }
}

/// An address that moves between machines, or several that move together.
#[derive(Clone, Debug)]
pub struct Address {
    /// Who has it.
    pub signal: String,
    /// The addresses themselves.
    pub addresses: Vec<String>,
    /// Who can have it.
    pub machines: Vec<usize>,
}

/// Defaults of the models, by the kind of protocol.
pub type Catalogue<'a> = &'a [(&'a str, &'a str)];

/// The scenario as far as it is written.
pub struct Draft<'a> {
    pub site: &'a ClusterConfig,
    pub machines: Machines,
    catalogue: Catalogue<'a>,
    tables: Vec<(Part, Table)>,
    /// Machines that have a part in it.
    used: BTreeSet<usize>,
    /// Machines that are parts of another one: containers, or several daemons of one kind.
    pub inside: Vec<(usize, usize)>,
    /// The availability zone of each machine that has one.
    pub(crate) zones: BTreeMap<usize, String>,
    names: BTreeSet<String>,
    /// What no file says, and what is assumed in its place.
    pub assumed: Vec<String>,
    assumptions: Vec<Assumption>,
    pub(crate) hints: Option<&'a Hints>,
    /// By machine and process.
    roles: BTreeMap<(usize, String), String>,
    guessed: BTreeSet<(usize, String)>,
    /// A machine that no file tells of: somebody has to take the address.
    pub stand_in: Option<usize>,
    /// Servers that are assumed to run their own load balancer and virtual IP.
    pub(crate) self_balanced: Vec<usize>,
    /// Files of systems that no model knows.
    pub unknown: Vec<String>,
    pub backends: Vec<Backend>,
    /// The `writes` of the backends whose template gives its clients a list of hosts.
    pub(crate) host_lists: BTreeSet<String>,
    pub addresses: Vec<Address>,
    /// The conditions of finished services, by their virtual IP.
    pub(crate) offered: BTreeMap<String, String>,
    /// The conditions of distributed file systems, by volume.
    pub(crate) volumes: BTreeMap<String, String>,
    /// What balancers offer to users.
    pub proxies: Vec<Proxy>,
    /// Services that need nothing else to be found: their names and conditions.
    pub services: Vec<(String, String)>,
    pub processes: Vec<Process>,
}

/// What a balancer offers to users.
#[derive(Clone, Debug)]
pub struct Proxy {
    /// A short name, for the service.
    pub name: String,
    /// The protocol instance that balances.
    pub balancer: String,
    /// Where it runs.
    pub machines: Vec<usize>,
    /// The addresses that it listens on.
    pub binds: Vec<String>,
    /// Servers that can do everything, and those that can be read from, if that is something else.
    pub writes: String,
    pub reads: Option<String>,
    /// What must hold besides.
    pub needs: Option<String>,
}

impl Proxy {
    /// What the protocol `name`, of the kind `router`, offers of a database.
    pub fn router(name: String, machines: Vec<usize>, work: Backend) -> Proxy {
        Proxy {
            name: work.name,
            writes: format!("{name}.target & {}", work.writes),
            reads: Some(work.reads.unwrap_or(work.writes)),
            balancer: name,
            machines,
            binds: Vec::new(),
            needs: None,
        }
    }
}

/// A daemon, and where it runs.
#[derive(Clone, Debug, Default)]
pub struct Process {
    pub name: String,
    pub machines: BTreeSet<usize>,
    /// What its protocol says about it: key, value, comment.
    pub settings: Vec<(&'static str, String, &'static str)>,
}

impl<'a> Draft<'a> {
    /// A scenario in which nothing stands yet.
    pub(super) fn with_machines(
        site: &'a ClusterConfig,
        machines: Machines,
        catalogue: Catalogue<'a>,
    ) -> Draft<'a> {
        Draft {
            site,
            inside: machines.outer.clone().into_iter().collect(),
            machines,
            catalogue,
            tables: Vec::new(),
            used: BTreeSet::new(),
            zones: BTreeMap::new(),
            names: BTreeSet::new(),
            assumed: Vec::new(),
            assumptions: Vec::new(),
            hints: None,
            roles: BTreeMap::new(),
            guessed: BTreeSet::new(),
            stand_in: None,
            self_balanced: Vec::new(),
            unknown: Vec::new(),
            backends: Vec::new(),
            host_lists: BTreeSet::new(),
            addresses: Vec::new(),
            offered: BTreeMap::new(),
            volumes: BTreeMap::new(),
            proxies: Vec::new(),
            services: Vec::new(),
            processes: Vec::new(),
        }
    }

    /// A host by its place.
    pub fn host(&self, place: usize) -> &'a Host {
        &self.site.hosts[place]
    }

    /// The files of a machine, if any were given.
    pub(crate) fn files_of(&self, machine: usize) -> Option<&'a Host> {
        Some(self.host(self.machines.get(machine).host?))
    }

    /// The first backend that this process serves.
    pub(crate) fn backend_of(&self, process: &str) -> Option<&Backend> {
        self.backends
            .iter()
            .find(|backend| backend.process == process)
    }

    /// Whether the scenario has a process of this name.
    pub(crate) fn has_process(&self, name: &str) -> bool {
        self.processes.iter().any(|process| process.name == name)
    }

    /// The condition that clients reach one of these machines on which `signal` holds.
    pub(crate) fn reachable(&mut self, signal: &str, machines: &[usize]) -> String {
        format!("any({signal} & {} & net.clients)", self.set(machines))
    }

    /// Adds a service with the condition under which it is up.
    pub(crate) fn service(&mut self, name: impl Into<String>, up: String) {
        self.services.push((name.into(), up));
    }

    /// A name for a protocol, a signal or a component that nothing else has.
    pub fn name(&mut self, wanted: &str) -> String {
        let machines = 0..self.machines.count();
        let nodes: BTreeSet<&str> = machines
            .map(|at| self.machines.get(at).name.as_str())
            .collect();
        let name = free_name(wanted, "part", |name| {
            is_of_world(name) || self.names.contains(name) || nodes.contains(name)
        });
        self.names.insert(name.clone());
        name
    }

    /// The same for a balancer. The fix for a lone one numbers its node, so `haproxy1` must stay free.
    pub(crate) fn balancer_name(&mut self, wanted: &str, machines: &[usize]) -> String {
        match machines {
            [only] if self.machines.get(*only).name == wanted => {
                self.name(&format!("{wanted}_pool"))
            }
            _ => self.name(wanted),
        }
    }

    /// Adds a table.
    pub fn add(&mut self, part: Part, mut table: Table) {
        // People of a second instance need a name of their own.
        let is_taken = |header: &str| {
            let mut known = self.tables.iter();
            known.any(|(_, one)| !one.is_list && one.header == header)
        };
        if !table.is_list && is_taken(&table.header) {
            let numbered = (2..).map(|number| format!("{}{number}", table.header));
            let mut numbered = numbered.filter(|header| !is_taken(header));
            table.header = numbered.next().unwrap_or_default();
        }
        self.tables.push((part, table));
    }

    /// Somebody who does what a protocol does not do by itself.
    pub fn person(&mut self, when: &str, protocol: &str, action: &str) {
        let mut table = Table::new(format!("operator.{action}"));
        table.put("when", quoted(when), "").person(protocol, action);
        self.add(Part::People, table);
    }

    /// Says what is assumed where no file says anything; once.
    pub fn assume(&mut self, text: impl Into<String>) {
        let text = text.into();
        push_new(&mut self.assumed, text);
    }

    /// The names of machines, which are part of the cluster from now on.
    pub fn nodes(&mut self, machines: &[usize]) -> Vec<String> {
        self.used.extend(machines);
        let name = |place: &usize| self.machines.final_name(*place);
        machines.iter().map(name).collect()
    }

    /// How many machines have a part in the cluster.
    pub fn machine_count(&self) -> usize {
        self.used.len()
    }

    /// Has a machine a part in the scenario?
    pub fn takes_part(&self, machine: usize) -> bool {
        self.used.contains(&machine)
    }

    /// `{a, b}` for expressions.
    pub fn set(&mut self, machines: &[usize]) -> String {
        format!("{{{}}}", self.nodes(machines).join(", "))
    }

    /// The machine that a container is, or of which it is a process.
    pub fn container(&mut self, service: &Item, host: usize) -> usize {
        let name = service.text(compose::HOST).unwrap_or(&service.name);
        match self.site.hosts.iter().position(|one| one.name == name) {
            Some(own) => self.machines.of_host(own),
            None => self.machines.meet(name, host),
        }
    }

    /// Where a daemon runs whose files a host has: on the host, or in those containers of a Compose file
    /// beside them that look like the daemon and have no files themselves.
    pub fn running(&mut self, host: usize, daemon: &str) -> Vec<usize> {
        let (site, system) = (self.site, import::system_in(&[daemon]));
        let is_loose = self
            .host(host)
            .files
            .iter()
            .any(|file| !file.root.is_in_container);
        let mut machines = Vec::new();
        for (_, service) in site.started().filter(|(at, _)| *at == host && is_loose) {
            let has_files = site.hosts.iter().any(|one| one.name == service.name);
            if system.is_some() && compose::system(service) == system && !has_files {
                machines.push(self.container(service, host));
            }
        }
        machines.dedup();
        if machines.is_empty() {
            machines.push(self.machines.of_host(host));
        }
        machines
    }

    /// A table of a protocol on these machines.
    pub fn protocol(&mut self, name: &str, kind: &str, machines: &[usize]) -> Protocol {
        let mut table = Table::new(format!("protocol.{name}"));
        let on = list(self.nodes(machines));
        table.put("kind", quoted(kind), "").put("on", on, "");
        let text = self.catalogue.iter().find(|(known, _)| *known == kind);
        let defaults = text.and_then(|(_, text)| toml::from_str(text).ok());
        Protocol {
            table,
            defaults: defaults.unwrap_or_default(),
            marks: true,
        }
    }

    /// A daemon runs on these machines. Its table is written when all are known.
    pub fn process(&mut self, name: &str, machines: &[usize]) -> &mut Process {
        let known = self
            .processes
            .iter()
            .position(|process| process.name == name);
        let place = known.unwrap_or_else(|| {
            self.processes.push(Process {
                name: name.to_owned(),
                ..Process::default()
            });
            self.processes.len() - 1
        });
        self.used.extend(machines);
        self.processes[place].machines.extend(machines);
        &mut self.processes[place]
    }

    /// The whole text, with a built-in failure profile.
    pub fn write(&mut self, title: &str, profile: &str) -> String {
        self.write_with(
            title,
            profile,
            library::profile(profile).unwrap_or_default(),
            &|_| None,
        )
    }

    /// The same with any profile, given by its name or path and its text.
    pub(super) fn write_with(
        &mut self,
        title: &str,
        profile: &str,
        profile_text: &str,
        refused_line: &dyn Fn(&str) -> Option<usize>,
    ) -> String {
        let nodes = self.machine_count();
        let inherited = nodes::with_bases(profile_text);
        self.write_machines(&inherited);
        self.write_data_sets();
        self.assume_defaults();
        let runs = inherited
            .contains_key("environment")
            .then(|| format!("[run]\nreplications = {}\n\n", replications(nodes)));
        let runs = runs.unwrap_or_default();
        self.without_refused_values(|draft| draft.text(title, profile, &runs), refused_line)
    }

    fn text(&mut self, title: &str, profile: &str, runs: &str) -> String {
        let mut text = String::new();
        let _ = writeln!(
            text,
            "# Generated by `quorate import`. Comments give the source of each value."
        );
        if !self.assumed.is_empty() {
            text.push_str("#\n# Assumed, because the configuration files do not say:\n");
        }
        for one in &self.assumed {
            let _ = writeln!(text, "# - {}.", printable(one));
        }
        let _ = writeln!(text, "schema = 1\nname = {}", quoted(title));
        let _ = writeln!(text, "profile = {}", quoted(profile));
        text.push_str("ages = \"mixed\"\n\n");
        text.push_str(runs);
        self.write_guesses(&mut text);
        self.tables.order_by_key(|(part, _)| *part);
        let mut above = None;
        for (part, table) in &self.tables {
            if above != Some(*part) {
                let headline = HEADLINES.iter().find(|(one, _)| one == part);
                let headline = headline.map_or("", |(_, headline)| headline);
                let _ = writeln!(
                    text,
                    "# --- {headline} {}\n",
                    "-".repeat(74 - headline.len())
                );
                above = Some(*part);
            }
            table.write(&mut text);
        }
        text.truncate(text.trim_end().len());
        text.push('\n');
        text
    }
}

/// A TOML comment cannot have control characters, but a quoted setting may.
fn printable(comment: &str) -> String {
    comment.replace(char::is_control, " ")
}
