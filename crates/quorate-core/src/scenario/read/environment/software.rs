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
        all.filter(|spec| spec.enabled && spec.nodes.iter().any(|node| self.covers(*node)))
            .filter(|spec| role(&spec.name).is_some_and(&is_wanted))
            .map(|spec| spec.name.clone())
            .collect()
    }

    fn unused(&self) -> impl Iterator<Item = &ProcessSpec> {
        let all = self.scenario.processes.iter();
        all.filter(|spec| !self.usage.software.contains_key(&spec.name))
    }

    pub(super) fn unused_warning(&self) -> Option<Diagnostic> {
        let protocols = self.scenario.protocols.iter();
        let daemons = Vec::from_iter(protocols.flat_map(|spec| spec.daemons()));
        let unused = self.unused().map(|spec| spec.name.as_str());
        let names = Vec::from_iter(unused.filter(|name| !daemons.contains(name)));
        let warning = Diagnostic::warning("design-process-unused");
        (!names.is_empty()).then(|| warning.value("names", names))
    }

    pub(super) fn record_roles(&mut self) {
        let changed = self.processes(|role| role != Role::None).into_iter();
        let roles = changed.map(|name| (name.clone(), self.usage.software[&name]));
        self.scenario.environment.roles = roles.collect();
        self.scenario.environment.unused = self.unused().map(|spec| spec.name.clone()).collect();
    }

    /// The processes that a section names, or else all that can fail.
    fn failing_processes(&self, table: &Reader<'_>) -> Result<Vec<String>> {
        let named = self.named_processes(table)?;
        Ok(named.unwrap_or_else(|| self.processes(|role| role != Role::None)))
    }

    /// The processes that a section names, if it does.
    pub(super) fn named_processes(&self, table: &Reader<'_>) -> Result<Option<Vec<String>>> {
        let named = table.item("processes");
        named
            .map(|item| known_processes(item, &self.scenario.processes))
            .transpose()
    }
}

pub(super) fn crashes(env: &mut Expansion<'_>, table: &Reader<'_>) -> Result<bool> {
    let failure = env.interval(table, "mtbf")?;
    let chosen = env.failing_processes(table)?;
    let mut is_applied = false;
    for process in &mut env.scenario.processes {
        if chosen.contains(&process.name) && !env.with_own_crashes.contains(&process.name) {
            process.failure = failure.clone();
            is_applied = true;
        }
    }
    Ok(is_applied)
}

pub(super) fn hangs(env: &mut Expansion<'_>, table: &Reader<'_>) -> Result<bool> {
    let every = env.interval(table, "mtbf")?;
    let processes = env.failing_processes(table)?;
    let is_applied = !processes.is_empty();
    if is_applied && !every.is_never() {
        env.scenario.environment.hangs = Some(Hangs { every, processes });
    }
    Ok(is_applied)
}
