//! The table of failures in a decision record (a report on a chosen design): a few fault scripts, and what each
//! does to one service.
//!
//! Each script is replayed once, exactly as the `replay` command does by default, so that a user can reproduce its
//! row.

mod script;

use super::replay::{ReplayQuery, Timeline, play};
use crate::execution::{ProgressObserver, RunError};
use quorate_core::grouping::distinct;
use quorate_core::scenario::{Files, Scenario, faults};
use quorate_core::sort::Sort;
use quorate_engine::engine::chronicle::IncidentKind;
use quorate_model::model::measure::Condition;
pub use script::DrilledFailure;
use serde::{Deserialize, Serialize};

/// The most servers, or sites, whose loss is tried. Each costs a replay. Every role gets an equal share of the
/// servers.
const MAX_TRIED: usize = 64;
/// The most rows about the loss of one server, which keeps the table short.
const MAX_SINGLE_LOSSES: usize = 4;
/// A server counts as in use if its loss does this many times the harm of one with the same role.
const IN_USE_FACTOR: f64 = 2.0;
/// By this time, the burst of retries after a failover is over.
const STEADY_FROM_S: f64 = 3600.0;

/// One failure and its effect. Field names are JSON keys.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct FailureRow {
    pub failure: DrilledFailure,
    /// The fault script, as TOML.
    pub script: String,
    /// The time in which the service is down or read-only.
    pub outage_s: f64,
    /// The time in which only some of its requests succeed.
    pub degraded_s: f64,
    pub at_end: FinalState,
    /// None if no system of the design tracks its writes.
    pub lost_writes: Option<Vec<StoreLoss>>,
    pub has_split_brain: bool,
    /// The utilisation of the busiest node at the daily peak. It is given only if the design has a demand
    /// (requests), and after a permanent loss that the service survives.
    pub utilisation: Option<f64>,
}

/// The state of the service at the end of a script.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum FinalState {
    Up,
    Degraded,
    Down,
}

/// The seconds of acknowledged writes that one system loses.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct StoreLoss {
    pub store: String,
    pub lost_s: f64,
}

impl FailureRow {
    fn harm_s(&self) -> f64 {
        self.outage_s + self.degraded_s
    }
}

/// The rows of the table: losses of single servers; the worst of those during the patching of another server, and
/// as a partition; and the loss of a site, or else of all servers. Of the servers or sites that a failure can hit,
/// each row has the one that does the most harm to `service`.
pub fn of(
    scenario: &Scenario,
    files: &dyn Files,
    service: &str,
    progress: &dyn ProgressObserver,
) -> Result<Vec<FailureRow>, RunError> {
    let mut scenario = scenario.clone();
    // Simulate the request queues through time, as `replay` does. That also gives the samples of utilisation.
    scenario.traffic.is_always_followed = true;
    let runner = DrillRunner {
        scenario: &scenario,
        files,
        service,
        progress,
    };
    let losses = runner.single_losses()?;
    let mut rows = representative(&losses);
    // The other rows need a second server.
    let Some((worst, others)) = losses.split_first().filter(|(_, all)| !all.is_empty()) else {
        return Ok(rows);
    };
    let name = |loss: &SingleLoss| scenario.nodes[loss.node].name.clone();
    let during_patching = others.iter().map(|other| DrilledFailure::DuringPatching {
        server: name(worst),
        patched: name(other),
    });
    rows.extend(runner.worst_of(during_patching)?);
    rows.push(runner.replay(DrilledFailure::Partition {
        server: name(worst),
    })?);
    let sites = scenario.sites();
    // An "operator" who notices at once is really automation, such as a boot-time job that restarts the cluster.
    // Replays disable all operators, so the row for all servers would show an outage that this design does not
    // have.
    let has_automatic_operator = (scenario.operators.iter()).any(|it| it.notices.mean() == 0.0);
    if sites.len() > 1 {
        let tried = sites.into_iter().take(MAX_TRIED);
        rows.extend(runner.worst_of(tried.map(|site| DrilledFailure::Site { site: site.name }))?);
    } else if !has_automatic_operator {
        rows.push(runner.replay(DrilledFailure::AllServers)?);
    }
    Ok(rows)
}

/// The systems and processes of a server, as indices. Servers that run the same ones have the same role.
#[derive(Clone, PartialEq)]
struct ServerRole {
    systems: Vec<usize>,
    processes: Vec<usize>,
}

impl ServerRole {
    fn of(scenario: &Scenario, node: usize) -> ServerRole {
        let systems = scenario.systems().map(|spec| &spec.nodes);
        let processes = scenario.declared_processes().iter().map(|spec| &spec.nodes);
        let has_node =
            |(index, nodes): (usize, &Vec<usize>)| nodes.contains(&node).then_some(index);
        ServerRole {
            systems: systems.enumerate().filter_map(has_node).collect(),
            processes: processes.enumerate().filter_map(has_node).collect(),
        }
    }
}

struct SingleLoss {
    node: usize,
    role: ServerRole,
    row: FailureRow,
}

/// For each role, the worst loss of a server in use (such as a primary) and the worst loss of another (such as a
/// standby). `losses` has the worst first.
fn representative(losses: &[SingleLoss]) -> Vec<FailureRow> {
    let (mut seen, mut rows) = (Vec::new(), Vec::new());
    for loss in losses {
        let is_in_use = losses.iter().any(|other| {
            other.role == loss.role && loss.row.harm_s() > IN_USE_FACTOR * other.row.harm_s()
        });
        if seen.contains(&(&loss.role, is_in_use)) {
            continue;
        }
        seen.push((&loss.role, is_in_use));
        let mut row = loss.row.clone();
        if let DrilledFailure::Server { in_use, .. } = &mut row.failure {
            *in_use = is_in_use;
        }
        rows.push(row);
    }
    rows.truncate(MAX_SINGLE_LOSSES);
    rows
}

struct DrillRunner<'a> {
    scenario: &'a Scenario,
    files: &'a dyn Files,
    service: &'a str,
    progress: &'a dyn ProgressObserver,
}

impl DrillRunner<'_> {
    /// The loss of each server that is tried, the worst first.
    fn single_losses(&self) -> Result<Vec<SingleLoss>, RunError> {
        let scenario = self.scenario;
        let servers = (0..scenario.nodes.len()).filter(|node| scenario.is_server(*node));
        let servers = Vec::from_iter(servers.map(|node| (node, ServerRole::of(scenario, node))));
        let roles = distinct(servers.iter().map(|(_, role)| role));
        let mut losses = Vec::new();
        for role in &roles {
            let members = servers.iter().filter(|(_, other)| other == *role);
            for (node, role) in members.take(MAX_TRIED.div_ceil(roles.len())).cloned() {
                let row = self.replay(DrilledFailure::Server {
                    server: scenario.nodes[node].name.clone(),
                    // `representative` sets this, once it can compare the losses.
                    in_use: false,
                })?;
                losses.push(SingleLoss { node, role, row });
            }
        }
        losses.order_by(|a, b| worse_first(&a.row, &b.row));
        Ok(losses)
    }

    fn worst_of(
        &self,
        failures: impl Iterator<Item = DrilledFailure>,
    ) -> Result<Option<FailureRow>, RunError> {
        let rows = failures.map(|failure| self.replay(failure));
        let rows = rows.collect::<Result<Vec<_>, _>>()?;
        Ok(rows.into_iter().min_by(worse_first))
    }

    /// Replays the script of a failure once, and reads its row from the timeline.
    fn replay(&self, failure: DrilledFailure) -> Result<FailureRow, RunError> {
        let text = failure.script(self.scenario);
        let script = faults::script(failure.id(), &text)?;
        let query = ReplayQuery {
            seed: self.scenario.run.seed,
            replications: 0..1,
            services: Vec::new(),
            all_signals: false,
            data_loss: true,
        };
        let scenario = self.scenario.for_script(&script)?;
        let (timelines, _) = play(&scenario, self.files, &script, &query, self.progress)?;
        let timeline = timelines.first().ok_or(RunError::Interrupted)?;
        let course = timeline.course(self.service);
        let at_end = match timeline.changes_of(self.service).last() {
            Some(last) if last.is_outage() => FinalState::Down,
            Some(last) if last.state == Condition::Degraded.word() => FinalState::Degraded,
            _ => FinalState::Up,
        };
        let mut incidents = timeline.incidents().iter();
        Ok(FailureRow {
            script: text,
            outage_s: course.outage_s(),
            degraded_s: course.degraded_s,
            at_end,
            lost_writes: lost_writes(timeline),
            has_split_brain: incidents.any(|incident| incident.kind == IncidentKind::SplitBrain),
            utilisation: peak_utilisation(timeline)
                .filter(|_| failure.is_permanent() && at_end != FinalState::Down),
            failure,
        })
    }
}

/// The highest utilisation once the failover has settled.
fn peak_utilisation(timeline: &Timeline) -> Option<f64> {
    let samples = timeline.load().iter().flat_map(|(_, samples)| samples);
    let steady = samples.filter(|sample| sample.t_s >= STEADY_FROM_S);
    steady.map(|sample| sample.utilisation).reduce(f64::max)
}

fn worse_first(a: &FailureRow, b: &FailureRow) -> std::cmp::Ordering {
    let by_outage = b.outage_s.total_cmp(&a.outage_s);
    by_outage.then(b.degraded_s.total_cmp(&a.degraded_s))
}

/// Sums the lost writes of each store. None if no system tracks its writes.
fn lost_writes(timeline: &Timeline) -> Option<Vec<StoreLoss>> {
    let mut stores: Vec<StoreLoss> = Vec::new();
    for incident in timeline.incidents() {
        let Some(lost_s) = incident.lost_s else {
            continue;
        };
        match stores.iter_mut().find(|loss| loss.store == incident.part) {
            Some(loss) => loss.lost_s += lost_s,
            None => stores.push(StoreLoss {
                store: incident.part.clone(),
                lost_s,
            }),
        }
    }
    // `losses` has an entry for every system that tracks its writes, even if it has lost none.
    let tracks_writes = !timeline.losses().is_empty();
    (!stores.is_empty() || tracks_writes).then_some(stores)
}
