//! How the processes, protocols and signals of a scenario relate to each other.

use super::expression::Name;
use super::{ProcessSpec, ProtocolSpec, Scenario, ServiceSpec, path, reader};
use crate::data::operations;
use std::collections::BTreeSet;

impl ProcessSpec {
    /// Whether it stands for the software of a pod, guest, clustered role or Pacemaker resource.
    /// Its name is then that of the part's signal, `PROTOCOL.PART`.
    #[doc(hidden)]
    pub fn is_hosted(&self) -> bool {
        self.name.contains('.')
    }
}

impl ProtocolSpec {
    /// The names of the processes that it consists of.
    #[doc(hidden)]
    pub fn daemons(&self) -> impl Iterator<Item = &str> {
        let further = &operations::of(&self.kind).daemons;
        let names = |path: &str| path.ends_with("process") || further.iter().any(|key| key == path);
        let values = self.parameters.iter().filter(move |(path, _)| names(path));
        let texts = values.filter_map(|(_, value)| reader::texts(&value.item).ok());
        texts.flatten().map(|(name, _)| name)
    }

    /// Its pods, guests, roles or resources: the name of the signal, and the prefix of the parameters.
    pub(super) fn hosted_parts(&self) -> impl Iterator<Item = (String, String)> {
        operations::of(&self.kind).hosts.iter().flat_map(|hosts| {
            self.parameters.names(&hosts.table).iter().map(|part| {
                let prefix = format!("{}.{part}.", hosts.table);
                (format!("{}.{part}", self.name), prefix)
            })
        })
    }

    /// Whether a name in an expression is one of its signals.
    pub(super) fn owns(&self, signal: &str) -> bool {
        let head = signal.split('.').next();
        let unprefixed = operations::of(&self.kind).signal.as_ref();
        head == Some(&self.name)
            || unprefixed.is_some_and(|path| self.parameters.text_if_any(path) == head)
    }
}

impl Scenario {
    /// The processes that its file declares. They precede the hosted ones.
    #[doc(hidden)]
    pub fn declared_processes(&self) -> &[ProcessSpec] {
        &self.processes[..self.processes.partition_point(|spec| !spec.is_hosted())]
    }

    /// The service that `main = true` marks, or the only one.
    #[doc(hidden)]
    pub fn main_service(&self) -> Option<&ServiceSpec> {
        let is_main = |spec: &&ServiceSpec| Some(&spec.name) == self.marked_service.as_ref();
        let only = self.services.first().filter(|_| self.services.len() == 1);
        self.services.iter().find(is_main).or(only)
    }

    /// Whether the availability of a service includes the way that clients find a working node.
    #[doc(hidden)]
    pub fn has_client_path(&self, service: &ServiceSpec) -> bool {
        let mut names = Vec::new();
        service.up.names(&mut names);
        let signals = self.signals_behind(names);
        let mut routing = self
            .protocols
            .iter()
            .filter(|spec| operations::of(&spec.kind).routes);
        routing.any(|protocol| signals.iter().any(|signal| protocol.owns(signal)))
    }

    /// The protocol instance that follows the path of a service, if it has one.
    #[doc(hidden)]
    pub fn clients_of(&self, service: &ServiceSpec) -> Option<&ProtocolSpec> {
        let name = path::instance_name(&service.name);
        self.protocols
            .iter()
            .find(|spec| spec.name == name && spec.kind == path::KIND)
    }

    /// The protocol instances that run on nodes: all but the clients.
    #[doc(hidden)]
    pub fn systems(&self) -> impl Iterator<Item = &ProtocolSpec> {
        self.protocols.iter().filter(|spec| spec.kind != path::KIND)
    }

    /// How the clients of a service with a path find its first node.
    #[doc(hidden)]
    pub fn entrance_of(&self, service: &ServiceSpec) -> Option<path::Entrance> {
        let steps = self.clients_of(service)?.parameters.item(path::KEY);
        Some(
            path::Path::read(steps, &self.protocols)
                .ok()?
                .first
                .entrance,
        )
    }

    /// Whether any service has a path.
    #[doc(hidden)]
    pub fn has_paths(&self) -> bool {
        self.protocols.iter().any(|spec| spec.kind == path::KIND)
    }

    /// Whether services use a protocol, and all of them through a path.
    #[doc(hidden)]
    pub fn is_on_paths(&self, protocol: &ProtocolSpec) -> bool {
        let uses = |service: &&ServiceSpec| {
            let mut names = Vec::new();
            service.up.names(&mut names);
            self.signals_behind(names)
                .iter()
                .any(|signal| protocol.owns(signal))
        };
        let mut users = self.services.iter().filter(uses).peekable();
        users.peek().is_some() && users.all(|spec| self.clients_of(spec).is_some())
    }

    /// These names, and those in the named signals and coverages among them, recursively.
    pub(super) fn signals_behind<'a>(&'a self, mut names: Vec<&'a Name>) -> BTreeSet<&'a str> {
        let mut seen = BTreeSet::new();
        while let Some(name) = names.pop() {
            if !seen.insert(name.text.as_str()) {
                continue;
            }
            let signals = self
                .signals
                .iter()
                .map(|spec| (&spec.name, &spec.expression));
            let coverages = self
                .coverages
                .iter()
                .map(|spec| (&spec.name, &spec.of.expression));
            for (_, set) in signals.chain(coverages).filter(|pair| *pair.0 == name.text) {
                set.names(&mut names);
            }
        }
        seen
    }
}
