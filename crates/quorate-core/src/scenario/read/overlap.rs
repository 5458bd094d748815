//! `replaces`: whether a table stands in for a section of the environment, or adds to it.

use crate::diagnostic::Diagnostic;
use crate::scenario::document::Item;
use crate::scenario::reader;
use std::collections::BTreeMap;

pub(super) const REPLACES: &str = "replaces";

const ENVIRONMENT: &str = "environment";

/// The tables that have the key.
const TABLES: [&str; 7] = [
    "component",
    "shock",
    "partition",
    "maintenance",
    "human_error",
    "gray_failure",
    "zone",
];

/// The tables of a scenario and its profile, and what they have replaced.
pub(super) struct Overlaps {
    tables: Vec<Table>,
    has_environment: bool,
}

struct Table {
    /// `KIND.NAME`.
    path: String,
    stated: Option<bool>,
    is_of_profile: bool,
    /// The sections that it has replaced.
    replaced: Vec<&'static str>,
}

impl Overlaps {
    pub fn new(scenario: &Item, profile: Option<&Item>) -> Self {
        let mut tables = Vec::new();
        let documents = [(Some(scenario), false), (profile, true)];
        for (document, is_of_profile) in documents {
            for kind in TABLES {
                let members = document.into_iter().flat_map(|root| root.children(kind));
                tables.extend(members.map(|(name, item)| Table {
                    path: format!("{kind}.{name}"),
                    stated: stated(item),
                    is_of_profile,
                    replaced: Vec::new(),
                }));
            }
        }
        Overlaps {
            tables,
            has_environment: scenario.child(ENVIRONMENT).is_some(),
        }
    }

    /// Whether a table replaces a section that may describe the same cause. `by_default` holds if
    /// it does not say.
    pub fn replaces(
        &mut self,
        kind: &str,
        name: &str,
        section: &'static str,
        by_default: bool,
    ) -> bool {
        let path = format!("{kind}.{name}");
        let Some(table) = self.tables.iter_mut().find(|table| table.path == path) else {
            return by_default;
        };
        let replaces = table.stated.unwrap_or(by_default);
        if replaces && !table.replaced.contains(&section) {
            table.replaced.push(section);
        }
        replaces
    }

    /// Whether any of these tables replaces a section; by default each does.
    pub fn any_replaces<'n>(
        &mut self,
        kind: &str,
        names: impl Iterator<Item = &'n String>,
        section: &'static str,
    ) -> bool {
        // Not `any`: each call records a replacement.
        let replacing = names.filter(|name| self.replaces(kind, name, section, true));
        replacing.count() > 0
    }

    /// Warns of tables that replace something without saying so, and of those that say so in vain.
    pub fn warnings(&self) -> Vec<Diagnostic> {
        let local = || self.tables.iter().filter(|table| !table.is_of_profile);
        let mut silent: BTreeMap<&[&str], Vec<&str>> = BTreeMap::new();
        for table in local().filter(|table| table.stated.is_none() && !table.replaced.is_empty()) {
            silent.entry(&table.replaced).or_default().push(&table.path);
        }
        let mut warnings = Vec::from_iter(silent.into_iter().map(|(sections, tables)| {
            let sections = sections.iter().map(|key| format!("{ENVIRONMENT}.{key}"));
            let warning = Diagnostic::warning("design-replaces-environment");
            warning
                .value("tables", tables)
                .value("sections", Vec::from_iter(sections))
        }));
        let unused =
            local().filter(|table| table.stated == Some(true) && table.replaced.is_empty());
        let unused = Vec::from_iter(unused.map(|table| &table.path));
        if !unused.is_empty() && self.has_environment {
            warnings.push(Diagnostic::warning("design-replaces-nothing").value("tables", unused));
        }
        warnings
    }
}

/// The value of `replaces` in a table, which its reader has checked.
pub(super) fn stated(table: &Item) -> Option<bool> {
    reader::flag(table.child(REPLACES)?).ok()
}
