//! Which software the services depend on, and whether it is an application.
//!
//! The search follows names from the services through signals, protocols and requirements. A daemon
//! of a protocol is a database or cluster software. Other software is an application if a service
//! names it, directly or through a protocol that forwards requests to it.

use super::KEY;
use crate::data::operations;
use crate::scenario::document::Item;
use crate::scenario::environment::Role;
use crate::scenario::error::Result;
use crate::scenario::unused::collect_words;
use crate::scenario::{ProtocolSpec, Scenario, reader};
use std::collections::{BTreeMap, BTreeSet};

/// The values of `role`.
const ROLES: [(&str, Option<Role>); 5] = [
    ("auto", None),
    ("application", Some(Role::Application)),
    ("database", Some(Role::Platform)),
    ("cluster", Some(Role::Platform)),
    ("none", Some(Role::None)),
];

/// What the services of a scenario depend on.
#[derive(Default)]
pub(super) struct Usage {
    /// Processes, and hosted parts as `PROTOCOL.PART`.
    pub software: BTreeMap<String, Role>,
    pub protocols: BTreeSet<String>,
}

impl Usage {
    /// `document` is what `scenario` was read from.
    pub fn of(scenario: &Scenario, document: &Item) -> Result<Usage> {
        let mut search = Search {
            scenario,
            document,
            seen: BTreeSet::new(),
            pending: Vec::new(),
            usage: Usage::default(),
        };
        search.begin();
        while let Some((word, role)) = search.pending.pop() {
            search.visit(&word, role);
        }
        let mut usage = search.usage;
        for daemon in scenario.protocols.iter().flat_map(ProtocolSpec::daemons) {
            usage
                .software
                .entry(daemon.to_owned())
                .and_modify(|role| *role = Role::Platform);
        }
        usage.state_roles(scenario, document)?;
        Ok(usage)
    }

    /// Whether the design has no software, so that its nodes stand for it.
    pub fn is_bare(&self) -> bool {
        self.software.is_empty() && self.protocols.is_empty()
    }

    /// Lays the roles that the scenario states over the defaults.
    fn state_roles(&mut self, scenario: &Scenario, document: &Item) -> Result<()> {
        for process in &scenario.processes {
            let item = document.at(&format!("process.{}.role", process.name));
            let stated = item.map(|item| reader::word(item, &ROLES)).transpose()?;
            if let Some((role, stated)) = self.software.get_mut(&process.name).zip(stated.flatten())
            {
                *role = stated;
            }
        }
        for protocol in &scenario.protocols {
            for (part, prefix) in protocol.hosted_parts() {
                let stated = protocol.parameters.word(&format!("{prefix}role"), &ROLES)?;
                if let Some(role) = stated.filter(|_| self.protocols.contains(&protocol.name)) {
                    self.software.insert(part, role);
                }
            }
        }
        for (section, role) in [("upgrades", Role::Platform), ("deploys", Role::Application)] {
            if let Some(item) = document.at(&format!("{KEY}.{section}.processes")) {
                let named = reader::texts(item)?.into_iter();
                self.software
                    .extend(named.map(|(name, _)| (name.to_owned(), role)));
            }
        }
        Ok(())
    }
}

struct Search<'a> {
    scenario: &'a Scenario,
    document: &'a Item,
    /// Names from expressions, each with the role of the software that it names.
    seen: BTreeSet<(String, Role)>,
    pending: Vec<(String, Role)>,
    usage: Usage,
}

impl Search<'_> {
    fn begin(&mut self) {
        let (scenario, document) = (self.scenario, self.document);
        if scenario.services.is_empty() && scenario.tallies.is_empty() {
            for process in &scenario.processes {
                self.add(format!("proc.{}", process.name), Role::Application);
            }
            for protocol in &scenario.protocols {
                self.add(protocol.name.clone(), Role::Platform);
            }
        }
        for (_, service) in document.entries_of("service") {
            for key in ["path", "up", "needs", "read_only", "success", "demand"] {
                self.add_words(service.child(key), Role::Application);
            }
        }
        self.add_words(document.child("tally"), Role::Application);
        for key in ["node", "load", "transition", "maintenance"] {
            self.add_words(document.child(key), Role::Platform);
        }
        for (_, operator) in document.entries_of("operator") {
            // Looking after a process does not make it matter.
            if operator.child("process").is_none() {
                self.add_words(operator.child("when"), Role::Platform);
            }
        }
    }

    fn add(&mut self, word: String, role: Role) {
        if self.seen.insert((word.clone(), role)) {
            self.pending.push((word, role));
        }
    }

    fn add_words(&mut self, item: Option<&Item>, role: Role) {
        let mut words = BTreeSet::new();
        if let Some(item) = item {
            collect_words(item, &mut words);
        }
        for word in words {
            self.add(word.to_owned(), role);
        }
    }

    fn visit(&mut self, word: &str, role: Role) {
        let mut parts = word.split('.');
        let (head, second) = (parts.next().unwrap_or(word), parts.next());
        if let ("proc", Some(name)) = (head, second) {
            return self.visit_process(name, role);
        }
        for table in ["signals", "coverage"] {
            self.add_words(self.document.at(&format!("{table}.{head}")), role);
        }
        for protocol in self
            .scenario
            .protocols
            .iter()
            .filter(|spec| spec.owns(word))
        {
            self.visit_protocol(protocol);
            let part = word.trim_end_matches(".available");
            if role == Role::Application && protocol.hosted_parts().any(|(name, _)| name == part) {
                self.usage.software.insert(part.to_owned(), role);
            }
        }
    }

    fn visit_process(&mut self, name: &str, role: Role) {
        let mut all = self.scenario.processes.iter();
        let Some(process) = all.find(|spec| spec.name == name) else {
            return;
        };
        let current = self.usage.software.entry(name.to_owned()).or_insert(role);
        *current = role.min(*current);
        for required in &process.requires {
            self.add(format!("proc.{required}"), role);
        }
        for key in ["ready", "heeds_stop", "failure_pace"] {
            let item = self.document.at(&format!("process.{name}.{key}"));
            self.add_words(item, Role::Platform);
        }
    }

    fn visit_protocol(&mut self, protocol: &ProtocolSpec) {
        if !self.usage.protocols.insert(protocol.name.clone()) {
            return;
        }
        for daemon in protocol.daemons() {
            self.add(format!("proc.{daemon}"), Role::Platform);
        }
        let backends = &operations::of(&protocol.kind).backends;
        for (path, parameter) in protocol.parameters.iter() {
            let role = if backends.iter().any(|key| path.ends_with(key)) {
                Role::Application
            } else {
                Role::Platform
            };
            self.add_words(Some(&parameter.item), role);
        }
    }
}
