//! `crashes` and `hangs` of the scenario's processes.

use super::Expansion;
use crate::diagnostic::Diagnostic;
use crate::scenario::ProcessSpec;
use crate::scenario::environment::{Hangs, Role};
use crate::scenario::error::Result;
use crate::scenario::read::maintenance::known_processes;
use crate::scenario::reader::Reader;

impl Expansion<'_> {
    /// The processes that services depend on and that start at boot on any of its nodes, if their
    /// role is wanted.
    pub(super) fn processes(&self, is_wanted: impl Fn(Role) -> bool) -> Vec<String> {
        let role = |name: &String| self.usage.software.get(name).copied();
        let all = self.scenario.processes.iter();
        all.filter(|one| one.enabled && one.nodes.iter().any(|node| self.covers(*node)))
            .filter(|one| role(&one.name).is_some_and(&is_wanted))
            .map(|one| one.name.clone())
            .collect()
    }

    fn unused(&self) -> impl Iterator<Item = &ProcessSpec> {
        let all = self.scenario.processes.iter();
        all.filter(|one| !self.usage.software.contains_key(&one.name))
    }

    pub(super) fn unused_warning(&self) -> Option<Diagnostic> {
        let protocols = self.scenario.protocols.iter();
        let daemons = Vec::from_iter(protocols.flat_map(|one| one.daemons()));
        let unused = self.unused().map(|one| one.name.as_str());
        let names = Vec::from_iter(unused.filter(|name| !daemons.contains(name)));
        let warning = Diagnostic::warning("design-process-unused");
        (!names.is_empty()).then(|| warning.value("names", names))
    }

    pub(super) fn record_roles(&mut self) {
        let changed = self.processes(|role| role != Role::None).into_iter();
        let roles = changed.map(|name| (name.clone(), self.usage.software[&name]));
        self.scenario.environment.roles = roles.collect();
        self.scenario.environment.unused = self.unused().map(|one| one.name.clone()).collect();
    }

    /// The processes that a section names, or else all that can fail.
    fn failing_processes(&self, t: &Reader<'_>) -> Result<Vec<String>> {
        let named = self.named_processes(t)?;
        Ok(named.unwrap_or_else(|| self.processes(|role| role != Role::None)))
    }

    /// The processes that a section names, if it does.
    pub(super) fn named_processes(&self, t: &Reader<'_>) -> Result<Option<Vec<String>>> {
        let named = t.item("processes");
        (named.map(|item| known_processes(item, &self.scenario.processes))).transpose()
    }
}

pub(super) fn crashes(x: &mut Expansion<'_>, t: &Reader<'_>) -> Result<bool> {
    let failure = x.interval(t, "mtbf")?;
    let chosen = x.failing_processes(t)?;
    let mut is_applied = false;
    for process in &mut x.scenario.processes {
        if chosen.contains(&process.name) && !x.with_own_crashes.contains(&process.name) {
            process.failure = failure.clone();
            is_applied = true;
        }
    }
    Ok(is_applied)
}

pub(super) fn hangs(x: &mut Expansion<'_>, t: &Reader<'_>) -> Result<bool> {
    let every = x.interval(t, "mtbf")?;
    let processes = x.failing_processes(t)?;
    let is_applied = !processes.is_empty();
    if is_applied && !every.is_never() {
        x.scenario.environment.hangs = Some(Hangs { every, processes });
    }
    Ok(is_applied)
}
