//! `patching`, `deploys` and `upgrades`: rolling maintenance tasks that wait for the cluster's health.

use super::conditions::{healthy, signal};
use super::{Expansion, free_name};
use crate::automaton::{Distribution, MAX_NODES};
use crate::data::operations;
use crate::scenario::document::Item;
use crate::scenario::environment::Role;
use crate::scenario::error::Result;
use crate::scenario::expression::Condition;
use crate::scenario::maintenance::{BadVersion, LocatedCondition, MaintenanceSpec, Shows, Work};
use crate::scenario::read::maintenance::follows_runbook;
use crate::scenario::reader::{self, Reader};
use crate::scenario::{ProtocolSpec, delay};

/// A round is abandoned if the cluster is not healthy for this long, and retried after as long.
const HEALTH_TIMEOUT: Distribution = Distribution::Deterministic { value: 86_400.0 };

pub(super) fn patching(env: &mut Expansion<'_>, table: &Reader<'_>) -> Result<bool> {
    let every = delay::interval(table.required("every")?, env.files)?;
    let takes = env.duration(table, "takes")?;
    let wrong_node = table.share_if_any("wrong_node")?.unwrap_or(0.0);
    let mut nodes = env.managed_nodes();
    for task in &env.scenario.maintenances[..env.own_maintenances] {
        let overlaps =
            task.work == Work::Reboot && task.nodes.iter().any(|node| nodes.contains(node));
        if overlaps
            && env
                .overlaps
                .replaces("maintenance", &task.name, "patching", true)
        {
            nodes.retain(|node| !task.nodes.contains(node));
        }
    }
    let Some(mut task) = env.rolling("patching", table, every, nodes)? else {
        return Ok(false);
    };
    // On a fixed schedule, a simulation run begins anywhere between two rounds.
    if let Some(high) = task.every.constant() {
        task.first = Distribution::Uniform { low: 0.0, high };
    }
    let drains = |spec: &&ProtocolSpec| operations::of(&spec.kind).drains && spec.nodes.len() > 1;
    let drained = env.scenario.protocols.iter().find(drains);
    task.drain = drained.map(|spec| (spec.name.clone(), table.origin().clone()));
    let enabled = env.scenario.processes.iter().filter(|spec| spec.enabled);
    task.processes = enabled.map(|spec| spec.name.clone()).collect();
    task.takes = takes;
    if task.nodes.len() > 1 {
        task.wrong_node = wrong_node;
    }
    env.scenario.maintenances.push(task);
    Ok(true)
}

pub(super) fn deploys(env: &mut Expansion<'_>, table: &Reader<'_>) -> Result<bool> {
    Ok(releases(env, table, "deploys", Role::Application)?.is_some())
}

pub(super) fn upgrades(env: &mut Expansion<'_>, table: &Reader<'_>) -> Result<bool> {
    env.scenario.environment.upgrades = releases(env, table, "upgrades", Role::Platform)?;
    Ok(env.scenario.environment.upgrades.is_some())
}

/// Adds one task for all software with a role, so that its rate does not depend on how many
/// processes a technology has. Returns the name of the task.
fn releases(
    env: &mut Expansion<'_>,
    table: &Reader<'_>,
    section: &'static str,
    role: Role,
) -> Result<Option<String>> {
    let every = env.interval(table, "every")?;
    let named = env.named_processes(table)?;
    let mut processes = named.unwrap_or_else(|| env.processes(|other| other == role));
    let mut is_of_nodes = env.role_of_nodes() == Some(role);
    for task in &env.scenario.maintenances[..env.own_maintenances] {
        let is_release = task.work == Work::Restart || task.bad.is_some();
        let overlaps = is_of_nodes || processes.iter().any(|name| task.processes.contains(name));
        let can_be_bad = task.bad.is_some();
        if is_release
            && overlaps
            && env
                .overlaps
                .replaces("maintenance", &task.name, section, can_be_bad)
        {
            processes.retain(|name| !task.processes.contains(name));
            is_of_nodes = false;
        }
    }
    let bad = table
        .item("bad")
        .map(|item| env.bad_release(item, &processes));
    let bad = bad.transpose()?;
    let takes = delay::or_now(table, "takes", env.files)?;
    let all = env.scenario.processes.iter();
    let released = all.filter(|spec| processes.contains(&spec.name));
    let mut nodes = env.managed_nodes();
    nodes.retain(|node| is_of_nodes || released.clone().any(|spec| spec.nodes.contains(node)));
    let Some(task) = env.rolling(section, table, every, nodes)? else {
        return Ok(None);
    };
    let task = match (is_of_nodes, bad) {
        (false, bad) => restarting(MaintenanceSpec { takes, ..task }, processes, bad),
        (true, Some(bad)) => only_bad_releases(task, bad),
        (true, None) => return Ok(None),
    };
    let name = task.name.clone();
    env.scenario.maintenances.push(task);
    Ok(Some(name))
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
    let every = if mean.is_finite() {
        Distribution::Exponential { mean }
    } else {
        Distribution::Never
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
    /// In a design without processes, the nodes stand for the software: for that of its protocols,
    /// or for the hypervisor, or else for an application.
    fn role_of_nodes(&self) -> Option<Role> {
        let mut protocols = self.used_protocols();
        let forwards = protocols.all(|spec| !operations::of(&spec.kind).backends.is_empty());
        let role = if forwards && self.scenario.vms.is_empty() {
            Role::Application
        } else {
            Role::Platform
        };
        self.usage.software.is_empty().then_some(role)
    }

    fn used_protocols(&self) -> impl Iterator<Item = &ProtocolSpec> {
        let all = self.scenario.protocols.iter();
        all.filter(|spec| self.usage.protocols.contains(&spec.name))
    }

    /// The nodes that the team maintains. In a design with software, a node without any is an
    /// external dependency. A VM without software belongs to a tenant.
    fn managed_nodes(&self) -> Vec<usize> {
        let (scenario, machines) = (&*self.scenario, self.scenario.machines());
        let is_managed =
            |node| node < machines && self.usage.is_bare() || scenario.vms.is_host(node);
        let mut has_software = Vec::from_iter((0..scenario.nodes.len()).map(is_managed));
        let processes = self.scenario.processes.iter();
        let used = processes.filter(|spec| self.usage.software.contains_key(&spec.name));
        let protocols = self.used_protocols().map(|spec| &spec.nodes);
        for node in used.map(|spec| &spec.nodes).chain(protocols).flatten() {
            has_software[*node] = true;
        }
        let nodes = self.nodes.iter().copied();
        nodes.filter(|node| has_software[*node]).collect()
    }

    fn bad_release(&self, item: &Item, processes: &[String]) -> Result<BadVersion> {
        let table = Reader::new(item, "a bad release")?;
        let bad = BadVersion {
            probability: reader::share(table.required("probability")?)?,
            shows: Shows::Useless,
            rollback: self.duration(&table, "rollback")?,
            processes: processes.to_vec(),
        };
        table.finish()?;
        Ok(bad)
    }

    /// A rolling reboot of `nodes`, if there are any, with the keys that all these sections have.
    fn rolling(
        &mut self,
        wanted: &str,
        table: &Reader<'_>,
        every: Distribution,
        nodes: Vec<usize>,
    ) -> Result<Option<MaintenanceSpec>> {
        let pause = delay::or_now(table, "pause", self.files)?;
        let batch = table
            .integer_if_any("batch", 1, MAX_NODES as i64)?
            .unwrap_or(1);
        let has_runbook = follows_runbook(table)?.unwrap_or(true);
        if nodes.is_empty() {
            return Ok(None);
        }
        let tasks = &self.scenario.maintenances;
        let name = free_name(wanted, |name| tasks.iter().any(|task| task.name == name));
        if has_runbook {
            self.scenario.environment.runbooks.push(name.clone());
        }
        let watched = self.scenario.vms.with_guests(&nodes);
        let check = LocatedCondition {
            expression: healthy(self.scenario, &self.usage, &watched, &name)?,
            origin: table.origin().clone(),
        };
        Ok(Some(MaintenanceSpec {
            name,
            first: every.clone(),
            every,
            batch: nodes.len().min(batch as usize),
            nodes,
            work: Work::Reboot,
            processes: Vec::new(),
            takes: delay::NOW,
            pause,
            begins_if: Some(check.clone()),
            check: Some(check),
            drain: None,
            gives_up: HEALTH_TIMEOUT,
            postponed_for: HEALTH_TIMEOUT,
            bad: None,
            wrong_node: 0.0,
        }))
    }
}
