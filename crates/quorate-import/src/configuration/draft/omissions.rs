//! Compares the finished scenario with the input, so that what an importer has missed becomes a guess.

use super::Draft;
use crate::configuration::assumption::Assumption;
use crate::configuration::intake::abridged;
use crate::data::import;
use std::collections::{BTreeMap, BTreeSet};

impl Draft<'_> {
    /// `evidence` names the ways of replicating that the files show.
    pub(in crate::configuration) fn report_omissions(&mut self, evidence: &[&Assumption]) {
        if self.used.is_empty() {
            return;
        }
        for one in evidence {
            let name = one.about.split(" (").next().unwrap_or_default();
            let way = import::all().find_map(|data| data.replication.get(name));
            if !way.is_some_and(|way| {
                way.models
                    .split_whitespace()
                    .any(|model| self.accounts_for(model))
            }) {
                self.assume_about(one.key, &one.about);
            }
        }
        for (key, names) in [
            ("balancer-not-modelled", self.absent_balancers()),
            ("separate-instances", self.separate_instances()),
            ("placeholder-name", self.placeholders()),
        ] {
            if !names.is_empty() {
                self.assume_about(key, abridged(names));
            }
        }
    }

    /// Whether there is a guess or a kind of protocol of this name, or a protocol or process that begins
    /// with it is on several nodes.
    fn accounts_for(&self, model: &str) -> bool {
        if self.assumes(model)
            || self
                .tables
                .iter()
                .any(|(_, one)| one.value("kind") == model)
        {
            return true;
        }
        self.tables
            .iter()
            .any(|(_, one)| one.value("kind").starts_with(model) && one.value("on").contains(','))
            || self
                .processes
                .iter()
                .any(|one| one.name.starts_with(model) && one.machines.len() > 1)
    }

    /// Load balancers that have a file, and neither a process nor a guess that names them.
    fn absent_balancers(&self) -> BTreeSet<String> {
        let formats = BTreeSet::from_iter(self.site.files().map(|file| file.format.name));
        let guesses = self.assumptions.iter().filter_map(Assumption::as_guess);
        let said = String::from_iter(guesses.map(|one| one.text.to_lowercase()));
        let absent = formats.into_iter().filter(|format| {
            !said.contains(format)
                && !self
                    .processes
                    .iter()
                    .any(|one| one.name.starts_with(format))
        });
        absent
            .filter_map(|format| import::system_in(&[format]))
            .filter(|system| import::lists(|lists| &lists.balancers, system))
            .map(str::to_owned)
            .collect()
    }

    /// The servers of each system that has a lone one beside others.
    fn separate_instances(&self) -> BTreeSet<String> {
        let mut by_system: BTreeMap<&str, BTreeSet<&Vec<usize>>> = BTreeMap::new();
        for one in &self.backends {
            if let Some(system) = import::system_in(&Vec::from_iter(one.process.split('_'))) {
                by_system.entry(system).or_default().insert(&one.machines);
            }
        }
        let is_split = |groups: &BTreeSet<&Vec<usize>>| {
            let is_alone =
                |machine: &usize| groups.iter().filter(|one| one.contains(machine)).count() == 1;
            groups.len() > 1 && groups.iter().any(|one| one.len() == 1 && is_alone(&one[0]))
        };
        let groups = by_system.into_values().filter(is_split).flatten();
        groups
            .filter_map(|group| Some(self.machines.get(*group.first()?).name.clone()))
            .collect()
    }

    fn placeholders(&self) -> BTreeSet<String> {
        let containers = BTreeSet::from_iter(
            self.site
                .started()
                .filter_map(|(_, one)| self.machines.find(&one.name)),
        );
        let is_blank = |name: &&String| {
            let name = name.to_lowercase();
            name.ends_with("_ip")
                || name
                    .split('_')
                    .any(|word| import::placement(|lists| &lists.placeholders, word))
        };
        let is_reported = |name: &String| {
            self.assumptions
                .iter()
                .any(|one| one.key == "unresolved-name" && one.about == *name)
        };
        let names = self
            .used
            .difference(&containers)
            .map(|one| &self.machines.get(*one).name);
        names
            .filter(is_blank)
            .filter(|name| !is_reported(name))
            .cloned()
            .collect()
    }
}
