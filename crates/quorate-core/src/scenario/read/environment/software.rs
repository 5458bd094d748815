//! `crashes` and `hangs` of the scenario's processes.

use super::Expansion;
use crate::scenario::environment::Hangs;
use crate::scenario::error::Result;
use crate::scenario::read::maintenance::known_processes;
use crate::scenario::reader::Reader;

impl Expansion<'_> {
    /// The processes that start at boot on any of its nodes.
    pub(super) fn processes(&self) -> Vec<String> {
        let all = self.scenario.processes.iter();
        all.filter(|one| one.enabled && one.nodes.iter().any(|node| self.covers(*node)))
            .map(|one| one.name.clone())
            .collect()
    }

    /// The processes that a section names, if it does.
    pub(super) fn named_processes(&self, t: &Reader<'_>) -> Result<Option<Vec<String>>> {
        let named = t.item("processes");
        (named.map(|item| known_processes(item, &self.scenario.processes))).transpose()
    }
}

pub(super) fn crashes(x: &mut Expansion<'_>, t: &Reader<'_>) -> Result<bool> {
    let failure = x.interval(t, "mtbf")?;
    let chosen = x.named_processes(t)?.unwrap_or_else(|| x.processes());
    let mut is_applied = false;
    for process in &mut x.scenario.processes {
        if chosen.contains(&process.name) && !x.with_own_crashes.contains(&process.name.as_str()) {
            process.failure = failure.clone();
            is_applied = true;
        }
    }
    Ok(is_applied)
}

pub(super) fn hangs(x: &mut Expansion<'_>, t: &Reader<'_>) -> Result<bool> {
    let every = x.interval(t, "mtbf")?;
    let processes = x.named_processes(t)?.unwrap_or_else(|| x.processes());
    let is_applied = !processes.is_empty();
    if is_applied && !every.is_never() {
        x.scenario.environment.hangs = Some(Hangs { every, processes });
    }
    Ok(is_applied)
}
