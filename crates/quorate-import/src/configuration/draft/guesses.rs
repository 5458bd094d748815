//! What an imported scenario contains although no file says it.

use super::{Draft, Line, Table, printable, quoted};
use crate::configuration::assumption::{ABSENT_HOSTS, Assumption, Guess};
use crate::configuration::formats::plain::IN_INVENTORY;
use crate::configuration::hints::{Hint, Members};
use crate::configuration::intake::abridged;
use crate::configuration::item::Item;
use crate::configuration::machines::is_self;
use crate::configuration::site::File;
use crate::data::import::{is_audit_only, placement};
use crate::diagnostic::Language;
use std::collections::BTreeSet;

/// All that a user should check in an imported scenario.
#[derive(Debug)]
pub struct Guesses {
    /// Those that change the answer.
    pub open: Vec<Guess>,
    /// The others.
    pub assumptions: Vec<Assumption>,
    /// The number of single values whose comment marks them as assumed.
    pub values: usize,
}

impl Draft<'_> {
    /// Records the assumption with this key, once.
    pub(crate) fn assume_that(&mut self, key: &'static str) {
        self.assume_about(key, "");
    }

    /// The same for an assumption that names something.
    pub(crate) fn assume_about(&mut self, key: &'static str, about: impl ToString) {
        let about = printable(&about.to_string());
        let assumption = Assumption { key, about };
        if !self.assumptions.contains(&assumption) {
            self.assume(assumption.text(Language::English));
            self.assumptions.push(assumption);
        }
    }

    /// The same for an assumption about machines, which thereby take part in the scenario.
    pub(crate) fn assume_about_nodes(&mut self, key: &'static str, machines: &[usize]) {
        let names = self.nodes(machines).join(", ");
        self.assume_about(key, names);
    }

    /// Removes an assumption that later evidence contradicts. Returns whether it was made.
    pub(crate) fn withdraw(&mut self, key: &str, about: &str) -> bool {
        let is_it = |one: &Assumption| one.key == key && one.about == about;
        let Some(index) = self.assumptions.iter().position(is_it) else {
            return false;
        };
        let text = self.assumptions.remove(index).text(Language::English);
        self.assumed.retain(|one| *one != text);
        true
    }

    /// Takes a system that is modelled after all out of the guess about those without a reader.
    pub(crate) fn withdraw_unread(&mut self, system: &str) {
        let key = "unread-no-reader";
        if let Some(one) = self.assumptions.iter().find(|one| one.key == key) {
            let about = one.about.clone();
            let others = Vec::from_iter(about.split(", ").filter(|one| !one.starts_with(system)));
            self.withdraw(key, &about);
            if !others.is_empty() {
                self.assume_about(key, others.join(", "));
            }
        }
    }

    pub(crate) fn assumes(&self, key: &str) -> bool {
        self.assumptions.iter().any(|one| one.key == key)
    }

    /// All members of a system, if the user states them. A count keeps the first of those `found`.
    pub(crate) fn stated_members(&mut self, system: &str, found: &[usize]) -> Option<Vec<usize>> {
        Some(match self.hints?.members.get(system)?.used() {
            Members::Named(names) => (names.iter())
                .map(|name| self.named_machine(name))
                .collect(),
            Members::Count(count) => (0..*count)
                .map(|index| match found.get(index) {
                    Some(machine) => *machine,
                    None => self.machines.invent(&format!("{system}{}", index + 1)),
                })
                .collect(),
        })
    }

    /// A machine by its name in the scenario, or by one that the files use.
    fn named_machine(&mut self, name: &str) -> usize {
        let known = (0..self.machines.count()).find(|one| self.machines.get(*one).name == name);
        known.unwrap_or_else(|| self.machines.meet(name, 0))
    }

    /// Records the hosts that have a daemon's file, or are in an inventory or in `copies`, but are not in the scenario.
    pub(in crate::configuration) fn report_absent_hosts(&mut self, copies: &[&Assumption]) {
        let mut expected =
            BTreeSet::from_iter(copies.iter().map(|one| self.machines.meet(&one.about, 0)));
        for (index, host) in self.site.hosts.iter().enumerate() {
            let daemons = Vec::from_iter(host.files.iter().filter(|file| is_of_machine(file)));
            // Files with an effect may stand for machines that have other names.
            let is_used = |item: &Item| item.used_as().is_some();
            let has_effect = daemons.iter().any(|file| file.root.any_inside(&is_used));
            if !daemons.is_empty() && !has_effect {
                expected.insert(self.machines.of_host(index));
            }
            let listed = host
                .items("hosts")
                .filter(|one| one.key == IN_INVENTORY && !is_self(&one.name));
            expected.extend(listed.map(|one| self.machines.meet(&one.name, index)));
        }
        let outer = BTreeSet::from_iter(self.inside.iter().map(|(_, outer)| *outer));
        expected.retain(|one| {
            !self.used.contains(one) && !outer.contains(one) && !self.machines.is_placeholder(*one)
        });
        if !expected.is_empty() && !self.used.is_empty() {
            let names = expected
                .into_iter()
                .map(|one| self.machines.final_name(one))
                .collect();
            self.assume_about(ABSENT_HOSTS, abridged(names));
        }
    }

    /// Records the settings that could not be interpreted.
    pub(super) fn assume_defaults(&mut self) {
        let places = self.tables.iter().flat_map(|(_, table)| &table.defaulted);
        let places = Vec::from_iter(BTreeSet::from_iter(places.map(String::as_str)));
        if !places.is_empty() {
            self.assume_about("default-for-unknown-value", places.join(", "));
        }
    }

    /// An assumption as a guess, unless it is routine or the user has confirmed it.
    fn open_guess(&self, assumption: &Assumption) -> Option<Guess> {
        let guess = assumption.as_guess()?;
        let mut accepted = self.hints.iter().flat_map(|hints| &hints.accepted);
        let hint = accepted.find(|hint| hint.value == guess.key);
        hint.map(Hint::used).is_none().then_some(guess)
    }

    pub(super) fn write_guesses(&self, text: &mut String) {
        for guess in self.guesses().open {
            let mut table = Table::element("guess");
            table
                .put("key", quoted(&guess.key), "")
                .put("text", quoted(&guess.text), "")
                .put("text_ko", quoted(&guess.text_ko), "")
                .put("settle", quoted(&guess.settle), "");
            table.write(text);
        }
    }

    pub(in crate::configuration) fn guesses(&self) -> Guesses {
        let lines = self.tables.iter().flat_map(|(_, table)| &table.lines);
        let is_assumed = |line: &&Line| line.comment.split(':').next() == Some("assumed");
        let mut guesses = Guesses {
            open: Vec::new(),
            assumptions: Vec::new(),
            values: lines.filter(is_assumed).count(),
        };
        for assumption in &self.assumptions {
            match self.open_guess(assumption) {
                Some(guess) => guesses.open.push(guess),
                None => guesses.assumptions.push(assumption.clone()),
            }
        }
        guesses
    }
}

/// Whether a file shows that its host runs a daemon. Containers and instances on ports are left to their readers.
fn is_of_machine(file: &File) -> bool {
    let format = file.format.name;
    !(file.root.is_in_container
        || format == "compose"
        || is_audit_only(format)
        || placement(|lists| &lists.by_port, format)
        || placement(|lists| &lists.auxiliary, format)
        || placement(|lists| &lists.cluster_wide, format))
}

#[cfg(test)]
mod tests {
    use crate::data::import::assumption;
    use std::path::Path;

    fn sources(path: &Path) -> String {
        match std::fs::read_dir(path) {
            Ok(entries) => entries.flatten().map(|e| sources(&e.path())).collect(),
            Err(_) => std::fs::read_to_string(path).expect("source"),
        }
    }

    #[test]
    fn every_assumption_has_a_sentence_in_both_languages() {
        let code = sources(&Path::new(env!("CARGO_MANIFEST_DIR")).join("src/configuration"));
        let mut seen = 0;
        for (method, has_name) in [("that", false), ("about", true)] {
            for call in code.split(&format!(".assume_{method}(\"")).skip(1) {
                let text = assumption(call.split('"').next().expect("a key"));
                for sentence in [&text.en, &text.ko] {
                    assert_eq!(sentence.contains("{name}"), has_name, "{sentence}");
                }
                seen += 1;
            }
        }
        assert!(seen > 35, "{seen}");
    }
}
