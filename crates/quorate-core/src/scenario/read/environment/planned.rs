//! `patching` and `deploys`: rolling maintenance tasks that wait for the cluster's health.

use super::conditions::{healthy, signal};
use super::{Expansion, free_name};
use crate::automaton::{Distribution, MAX_NODES};
use crate::data::operations;
use crate::scenario::document::Item;
use crate::scenario::error::Result;
use crate::scenario::expression::Condition;
use crate::scenario::maintenance::{BadVersion, LocatedCondition, MaintenanceSpec, Shows, Work};
use crate::scenario::reader::{self, Reader};
use crate::scenario::{ProtocolSpec, delay};

const NOW: Distribution = Distribution::Deterministic { value: 0.0 };
/// A round is abandoned if the cluster is not healthy for this long, and retried after as long.
const PATIENCE: Distribution = Distribution::Deterministic { value: 86_400.0 };

pub(super) fn patching(x: &mut Expansion<'_>, t: &Reader<'_>) -> Result<bool> {
    let every = delay::interval(t.required("every")?, x.files)?;
    let takes = x.duration(t, "takes")?;
    let wrong_node = t.share_if_any("wrong_node")?.unwrap_or(0.0);
    let mut nodes = x.managed_nodes();
    for own in x.own_tasks(Work::Reboot) {
        nodes.retain(|node| !own.nodes.contains(node));
    }
    let Some(mut task) = x.rolling("patching", t, every, nodes)? else {
        return Ok(false);
    };
    // On a fixed schedule, a simulation run begins anywhere between two rounds.
    if let Some(high) = task.every.constant() {
        task.first = Distribution::Uniform { low: 0.0, high };
    }
    let drains = |one: &&ProtocolSpec| operations::of(&one.kind).drains && one.nodes.len() > 1;
    let drained = x.scenario.protocols.iter().find(drains);
    task.drain = drained.map(|one| (one.name.clone(), t.origin().clone()));
    let enabled = x.scenario.processes.iter().filter(|one| one.enabled);
    task.processes = enabled.map(|one| one.name.clone()).collect();
    (task.takes, task.wrong_node) = (takes, wrong_node);
    x.scenario.maintenances.push(task);
    Ok(true)
}

pub(super) fn deploys(x: &mut Expansion<'_>, t: &Reader<'_>) -> Result<bool> {
    let every = x.interval(t, "every")?;
    let processes = x.named_processes(t)?.unwrap_or_else(|| x.deployed());
    let bad = t.item("bad").map(|item| x.bad_release(item, &processes));
    let bad = bad.transpose()?;
    let takes = (t.item("takes")).map_or(Ok(NOW), |item| delay::distribution(item, x.files))?;
    let has_own = |task: &MaintenanceSpec| task.work == Work::Restart || task.bad.is_some();
    let mut nodes = x.managed_nodes();
    if x.scenario.maintenances[..x.own_maintenances]
        .iter()
        .any(has_own)
    {
        nodes.clear();
    }
    if !processes.is_empty() {
        let all = x.scenario.processes.iter();
        let deployed = all.filter(|one| processes.contains(&one.name));
        nodes.retain(|node| deployed.clone().any(|one| one.nodes.contains(node)));
    }
    let Some(task) = x.rolling("deploys", t, every, nodes)? else {
        return Ok(false);
    };
    let task = match (processes.is_empty(), bad) {
        (false, bad) => restarting(MaintenanceSpec { takes, ..task }, processes, bad),
        (true, Some(bad)) => only_bad_releases(task, bad),
        (true, None) => return Ok(false),
    };
    x.scenario.maintenances.push(task);
    Ok(true)
}

/// A bad release is one that the health checks do not catch, so its round goes on.
fn restarting(
    mut task: MaintenanceSpec,
    processes: Vec<String>,
    bad: Option<BadVersion>,
) -> MaintenanceSpec {
    if let Some(check) = &mut task.check {
        let is_bad = Condition::Any(signal(&format!("maintenance.{}.bad", task.name)));
        check.expression = Condition::Or(vec![is_bad, check.expression.clone()]);
    }
    MaintenanceSpec {
        work: Work::Restart,
        processes,
        bad,
        ..task
    }
}

/// Without processes a good release does nothing, and a bad one keeps all nodes down until the
/// rollback.
fn only_bad_releases(task: MaintenanceSpec, bad: BadVersion) -> MaintenanceSpec {
    let mean = task.every.mean() / bad.probability;
    let every = match mean.is_finite() {
        true => Distribution::Exponential { mean },
        false => Distribution::Never,
    };
    MaintenanceSpec {
        first: every.clone(),
        every,
        batch: task.nodes.len(),
        check: None,
        begins_if: None,
        bad: Some(BadVersion {
            probability: 1.0,
            ..bad
        }),
        ..task
    }
}

impl Expansion<'_> {
    fn own_tasks(&self, work: Work) -> impl Iterator<Item = &MaintenanceSpec> {
        let own = self.scenario.maintenances[..self.own_maintenances].iter();
        own.filter(move |task| task.work == work)
    }

    /// The nodes that the team maintains. In a design with software, a node without any is an
    /// external dependency.
    fn managed_nodes(&self) -> Vec<usize> {
        let scenario = &*self.scenario;
        let mut has_software = vec![false; scenario.nodes.len()];
        let processes = scenario.processes.iter().map(|one| &one.nodes);
        let protocols = scenario.protocols.iter().map(|one| &one.nodes);
        for node in processes.chain(protocols).flatten() {
            has_software[*node] = true;
        }
        let is_bare = !has_software.contains(&true);
        let nodes = self.nodes.iter().copied();
        nodes.filter(|n| is_bare || has_software[*n]).collect()
    }

    /// The application: the processes that belong to no protocol. Without any, a deploy is a change
    /// of the cluster software or its configuration.
    fn deployed(&self) -> Vec<String> {
        let protocols = self.scenario.protocols.iter();
        let values = protocols.flat_map(|one| one.parameters.iter());
        let texts = values.filter_map(|(_, value)| reader::texts(&value.item).ok());
        let daemons: Vec<&str> = texts.flatten().map(|(text, _)| text).collect();
        let is_daemon = |name: &str| {
            daemons.contains(&name) || self.scenario.protocols.iter().any(|one| one.kind == name)
        };
        let mut applications = self.processes();
        applications.retain(|name| !is_daemon(name));
        match applications.is_empty() {
            true => self.processes(),
            false => applications,
        }
    }

    fn bad_release(&self, item: &Item, processes: &[String]) -> Result<BadVersion> {
        let t = Reader::new(item, "a bad release")?;
        let bad = BadVersion {
            probability: reader::share(t.required("probability")?)?,
            shows: Shows::Useless,
            rollback: self.duration(&t, "rollback")?,
            processes: processes.to_vec(),
        };
        t.finish()?;
        Ok(bad)
    }

    /// A rolling reboot of `nodes`, if there are any, with the keys that both sections have.
    fn rolling(
        &self,
        wanted: &str,
        t: &Reader<'_>,
        every: Distribution,
        nodes: Vec<usize>,
    ) -> Result<Option<MaintenanceSpec>> {
        let pause =
            (t.item("pause")).map_or(Ok(NOW), |item| delay::distribution(item, self.files))?;
        let batch = t.integer_if_any("batch", 1, MAX_NODES as i64)?.unwrap_or(1);
        if nodes.is_empty() {
            return Ok(None);
        }
        let tasks = &self.scenario.maintenances;
        let name = free_name(wanted, |name| tasks.iter().any(|one| one.name == name));
        let check = LocatedCondition {
            expression: healthy(self.scenario, &nodes, &name)?,
            origin: t.origin().clone(),
        };
        Ok(Some(MaintenanceSpec {
            name,
            first: every.clone(),
            every,
            batch: nodes.len().min(batch as usize),
            nodes,
            work: Work::Reboot,
            processes: Vec::new(),
            takes: NOW,
            pause,
            begins_if: Some(check.clone()),
            check: Some(check),
            drain: None,
            gives_up: PATIENCE,
            postponed_for: PATIENCE,
            bad: None,
            wrong_node: 0.0,
        }))
    }
}
