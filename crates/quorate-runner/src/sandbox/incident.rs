//! A fault script for one row of the risk table. Of the ways in which its
//! cause can strike, it takes the one that keeps the service down longest.

use super::SandboxError;
use crate::experiments::event_loops;
use quorate_core::automaton::{Nanos, Timer};
use quorate_core::scenario::{Files, Hits, Scenario, faults};
use quorate_engine::engine::EventLoop;
use quorate_engine::engine::causes::{Kind, Sources};
use quorate_engine::engine::replay::{self, Plan, Witness};
use quorate_model::model::{Model, build, with_width};
use serde::Deserialize;
use serde_json::{Value, json};

/// More candidates for one fault would take too long in a large design.
const MAX_CANDIDATES: usize = 16;
/// The time of the first fault.
const FIRST_S: f64 = 10.0;
/// A second fault must come before a crashed process has restarted.
const SECOND_S: f64 = FIRST_S + 0.5;
/// How long a candidate is replayed: long enough for a round of maintenance to reach several nodes.
const WATCH_S: f64 = 3600.0;
/// The lab always shows the first replication of the scenario's seed.
const REPLICATION: u64 = 0;
/// A name that no group has, for which `on_each_node` takes every node.
const ALL_NODES: &str = "";

/// A row of the risk table, as `estimate` gives it.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RiskRow {
    service: String,
    kind: String,
    subject: String,
    with_second_fault: bool,
}

/// A fault script that shows the risk, if there is one.
pub fn script(
    scenario: &Scenario,
    files: &dyn Files,
    risk: &RiskRow,
) -> Result<Option<String>, SandboxError> {
    with_width!(scenario, W => {
        let model = build::model::<W>(scenario, files)?;
        let service = model.services().iter().position(|service| service.name == risk.service);
        Ok(service.and_then(|service| IncidentSearch { model: &model, scenario, service }.script(risk)))
    })
}

/// Formats a `[[fault]]` table. Its values have the same syntax in TOML as in JSON.
fn fault(at_s: f64, fields: Value) -> String {
    let fields = fields.as_object().into_iter().flatten();
    let lines = String::from_iter(fields.map(|(key, value)| format!("{key} = {value}\n")));
    format!("[[fault]]\nat = \"{at_s}s\"\n{lines}\n")
}

struct IncidentSearch<'a, const W: usize> {
    model: &'a Model<W>,
    scenario: &'a Scenario,
    service: usize,
}

impl<const W: usize> IncidentSearch<'_, W> {
    /// Greedy search: picks the worst first fault and then, if the risk has one, the worst second.
    fn script(&self, risk: &RiskRow) -> Option<String> {
        let first = self.worst(self.first_faults(risk))?;
        let second = match risk.kind.as_str() {
            // In both, a person stops a healthy node by mistake while the first one is down.
            "wrong_node" | "human_error" => "stop",
            _ if risk.with_second_fault => "crash",
            _ => return Some(first),
        };
        let second_faults = self.on_each_node(SECOND_S, second, ALL_NODES);
        let scripts = second_faults.iter().map(|fault| first.clone() + fault);
        self.worst(scripts.collect())
    }

    /// The candidates for the first fault of a risk, each as the text of a script.
    fn first_faults(&self, RiskRow { kind, subject, .. }: &RiskRow) -> Vec<String> {
        let once = |fields| vec![fault(FIRST_S, fields)];
        match kind.as_str() {
            "server_crash" => self.on_each_node(FIRST_S, "crash", subject),
            // A human error happens during a repair, so it begins with the crash that is repaired.
            "human_error" => self.on_each_node(FIRST_S, "crash", ALL_NODES),
            // Maintenance hits the wrong node while the right one is stopped as planned.
            "wrong_node" => self.on_each_node(FIRST_S, "stop", ALL_NODES),
            "maintenance" => once(json!({ "do": "maintain", "name": subject })),
            "bad_release" | "failed_maintenance" => {
                once(json!({ "do": "maintain", "name": subject, "bad": true }))
            }
            "dependency" => once(json!({ "do": "stop", "dependency": subject })),
            // Tell every part that supports it to fail its next failover, then crash a node to cause one.
            "failed_failover" => {
                let able = self
                    .model
                    .automata()
                    .filter(|part| part.actions().contains(&"fail_next"));
                let arming = able.map(|part| {
                    fault(
                        FIRST_S - 1.0,
                        json!({ "do": "operator", "protocol": part.name(), "action": "fail_next" }),
                    )
                });
                let arming = String::from_iter(arming);
                let crashes = self.on_each_node(FIRST_S, "crash", ALL_NODES).into_iter();
                crashes
                    .filter(|_| !arming.is_empty())
                    .map(|crash| arming.clone() + &crash)
                    .collect()
            }
            "component" => self.events(Kind::Component, subject),
            "shock" => self.shocks(subject),
            "partition" => self.events(Kind::Partition, subject),
            "gray_failure" => self.events(Kind::Gray, subject),
            "process_crash" => self.events(Kind::Process, subject),
            "process_hang" => self.events(Kind::Hang, subject),
            "protocol_fault" => self.events(Kind::Protocol, subject),
            "transition" => self.events(Kind::Transition, subject),
            // The queues of the sandbox show it without a fault.
            "load" => vec![String::new()],
            _ => Vec::new(),
        }
    }

    /// An action on each node of a group, or on every node if there is no such group.
    fn on_each_node(&self, at_s: f64, action: &str, group: &str) -> Vec<String> {
        let group = self.scenario.groups.iter().find(|spec| spec.name == group);
        let nodes = self.scenario.nodes.iter().enumerate();
        let nodes =
            nodes.filter(|(index, _)| group.is_none_or(|group| group.members.contains(index)));
        nodes
            .map(|(_, node)| fault(at_s, json!({ "do": action, "nodes": [node.name] })))
            .collect()
    }

    /// The candidates for a shock, a correlated failure of randomly picked nodes. If the nodes that it
    /// picks with this seed do no harm, adds for each group a crash of as many members as it can hit.
    fn shocks(&self, name: &str) -> Vec<String> {
        let drawn = self.events(Kind::Shock, name);
        let does_harm = |script: &String| self.downtime(script) > Some(Nanos::ZERO);
        let shock = self.scenario.shocks.iter().find(|spec| spec.name == name);
        let Some(shock) = shock.filter(|_| !drawn.iter().any(does_harm)) else {
            return drawn;
        };
        let max_hits = match &shock.hits {
            Hits::Each(_) => shock.nodes.len(),
            Hits::Sizes(sizes) => sizes.iter().map(|(size, _)| *size).max().unwrap_or(0),
        };
        let crashes = self.scenario.groups.iter().map(|group| {
            let hit = group.members.iter().filter(|at| shock.nodes.contains(at));
            let names = Vec::from_iter(hit.take(max_hits).map(|at| &self.scenario.nodes[*at].name));
            fault(FIRST_S, json!({ "do": "crash", "nodes": names }))
        });
        drawn.iter().cloned().chain(crashes).collect()
    }

    /// A script for each random event of a cause that can happen in the healthy initial state, which is
    /// so if its timer runs there.
    fn events(&self, kind: Kind, subject: &str) -> Vec<String> {
        let (registry, sources) = (
            self.model.registry(),
            Sources::new(self.model, self.scenario),
        );
        let mut healthy = event_loops::with_random_faults(self.model, self.scenario.run.max_events);
        let has_begun = healthy.begin(self.scenario.run.seed, REPLICATION).is_ok();
        let is_match = |timer: &Timer| {
            let source = &sources.list()[sources.source_of(*timer) as usize];
            let can_happen = registry.is_random(*timer) && healthy.time_of(*timer).is_some();
            has_begun && can_happen && source.kind == kind && source.subject == subject
        };
        let timers = registry.timers().filter(is_match);
        timers
            .map(|timer| {
                fault(
                    FIRST_S,
                    json!({ "do": "happen", "event": registry.timer_info(timer).name }),
                )
            })
            .collect()
    }

    /// The first of the valid scripts with the most downtime.
    fn worst(&self, scripts: Vec<String>) -> Option<String> {
        let tried = scripts
            .into_iter()
            .take(MAX_CANDIDATES)
            .filter_map(|script| Some((self.downtime(&script)?, script)));
        tried
            .reduce(|worst, next| if next.0 > worst.0 { next } else { worst })
            .map(|(_, script)| script)
    }

    /// The service's downtime in a replay of this script; none if the script is invalid or fails.
    fn downtime(&self, text: &str) -> Option<Nanos> {
        let mut script = match text {
            "" => faults::calm(),
            _ => faults::script("the incident", text).ok()?,
        };
        script.until = Nanos::from_seconds(WATCH_S);
        let plan = Plan::new(&script, self.model, self.scenario).ok()?;
        let mut event_loop =
            event_loops::without_random_faults(self.model, self.scenario.run.max_events);
        event_loop.begin(self.scenario.run.seed, REPLICATION).ok()?;
        let mut watch = ServiceDowntime {
            service: self.service,
            since: None,
            total: Nanos::ZERO,
        };
        replay::play(&mut event_loop, &plan, &mut watch).ok()?;
        // An outage that is still open lasts to the end of the replay.
        Some(watch.total + script.until.since(watch.since.unwrap_or(script.until)))
    }
}

struct ServiceDowntime {
    service: usize,
    /// The time of the last observation, if the service was down then. `total` counts up to it.
    since: Option<Nanos>,
    total: Nanos,
}

impl<const W: usize> Witness<W> for ServiceDowntime {
    fn fault(&mut self, event_loop: &EventLoop<'_, W>, _: usize, _: bool) {
        self.event(event_loop, None);
    }

    fn event(&mut self, event_loop: &EventLoop<'_, W>, _: Option<(Timer, u64)>) {
        let (now, service) = (
            event_loop.now(),
            &event_loop.model().services()[self.service],
        );
        self.total = self.total + now.since(self.since.unwrap_or(now));
        self.since = service.read(event_loop.state()).is_down().then_some(now);
    }
}
