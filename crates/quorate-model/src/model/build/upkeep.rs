//! Adds failover coverage, maintenance, human errors and operators' tasks.

use super::{Builder, Set};
use crate::automaton::{NodeSet, ProcessCommand, SetId};
use crate::grouping::group_entry;
use crate::scenario::environment::RECOVER;
use crate::scenario::error::{Result, ScenarioError};
use crate::scenario::expression::words;
use crate::scenario::hours::Hours;
use crate::scenario::maintenance::{MaintenanceSpec, Work};
use crate::scenario::{OperatorSpec, ProtocolSpec, Scenario, Target};
use crate::world::coverage::{Coverage, CoverageSignals};
use crate::world::human_error::HumanError;
use crate::world::maintenance::{Maintenance, MaintenanceContext, RoundCounters};
use crate::world::operator::Task;
use crate::world::planned::{FaultSigns, MaintenanceSignals, Watch};

/// Mean durations of interventions, rollbacks and maintenance, in seconds.
fn recovery_times(scenario: &Scenario) -> impl Iterator<Item = f64> {
    let coverages = scenario.coverages.iter().map(|spec| spec.intervenes.mean());
    let maintenances = scenario.maintenances.iter();
    let rollbacks = maintenances.clone().filter_map(|task| task.bad.as_ref());
    coverages
        .chain(rollbacks.map(|bad| bad.rollback.mean()))
        .chain(maintenances.map(|task| task.takes.mean()))
}

/// The longest finite mean time of any repair or intervention, in seconds.
pub(super) fn slowest_recovery_s(scenario: &Scenario) -> f64 {
    scenario
        .nodes
        .iter()
        .map(|node| node.repair.mean())
        .chain(scenario.components.iter().map(|spec| spec.repair.mean()))
        .chain(scenario.partitions.iter().map(|spec| spec.lasts.mean()))
        .chain(scenario.dependencies.iter().map(|spec| spec.repair.mean()))
        .chain(scenario.gray.random().map(|fault| fault.lasts.mean()))
        .chain(recovery_times(scenario))
        .chain(
            scenario
                .operators
                .iter()
                .map(|spec| spec.notices.mean() + spec.acts.mean()),
        )
        .filter(|mean| mean.is_finite())
        .fold(0.0, f64::max)
}

/// Working hours, each with the nodes that keep them, as indices.
pub(super) fn calendars(scenario: &Scenario) -> Vec<(Hours, Vec<usize>)> {
    let mut calendars: Vec<(Hours, Vec<usize>)> = Vec::new();
    for (index, node) in scenario.nodes.iter().enumerate() {
        let Some(hours) = &node.repair_hours else {
            continue;
        };
        group_entry(&mut calendars, hours.clone()).push(index);
    }
    calendars
}

impl<const W: usize> Builder<'_, W> {
    /// Registers the coverages' signals.
    pub(super) fn name_coverages(&mut self) -> Result<()> {
        for spec in &self.scenario.coverages {
            self.check_new_name(&spec.name, &spec.origin)?;
            let signals = CoverageSignals::register(&mut self.registry, &spec.name);
            self.coverages.push(signals);
        }
        Ok(())
    }

    /// Restricts the domain of each `serving` signal to that of the covered set.
    pub(super) fn narrow_coverages(&mut self) -> Result<()> {
        for (spec, signals) in self.scenario.coverages.iter().zip(self.coverages.clone()) {
            let of = self.compile_set(&spec.of)?;
            let domain = of.domain(&self.registry);
            self.registry.set_domain(signals.serving, domain);
        }
        Ok(())
    }

    pub(super) fn link_coverages(&mut self) -> Result<()> {
        for (spec, signals) in self.scenario.coverages.iter().zip(self.coverages.clone()) {
            let of = self.compile_set(&spec.of)?;
            let healthy = match &spec.healthy {
                Some(located) => self.compile_set(located)?,
                None => Set::Signal(self.signals.running),
            };
            let mut reads = Vec::new();
            of.signals(&mut reads);
            if reads.is_empty() || reads.contains(&signals.serving) {
                let message = format!("`of` of `{}` must name a signal", spec.name);
                return Err(ScenarioError::at(
                    &spec.of.origin,
                    message,
                    "there is no failover to cover",
                )
                .help("name the signal of the active node, e.g. of = \"vip\""));
            }
            self.claim_owner();
            let sets = (of, healthy);
            let planned = self.maintenances.iter().map(|task| task.at_work).collect();
            let coverage = Coverage::new(&mut self.registry, spec, sets, signals, planned);
            self.add(coverage);
        }
        Ok(())
    }

    /// Registers the signals of all maintenance tasks.
    pub(super) fn name_maintenances(&mut self) {
        for spec in &self.scenario.maintenances {
            let signals = MaintenanceSignals::register(&mut self.registry, spec);
            self.maintenances.push(signals);
        }
        if !self.maintenances.is_empty() {
            self.planned = Some(self.registry.private_set("maintenance.planned"));
        }
    }

    /// Whether a bad release of this process can be rolled out.
    pub(super) fn may_be_spoilt(&self, process: &str) -> bool {
        let mut versions = self
            .scenario
            .maintenances
            .iter()
            .filter_map(|task| task.bad.as_ref());
        versions.any(|bad| bad.processes.iter().any(|name| name == process))
    }

    pub(super) fn link_maintenances(&mut self) -> Result<()> {
        let (Some(planned), Some(signs)) = (self.planned, self.fault_signs()) else {
            return Ok(());
        };
        self.claim_owner();
        self.add(Watch::new(signs.clone(), planned).with_overloads(self.overload_signals()));
        for (index, spec) in self.scenario.maintenances.iter().enumerate() {
            let compile = |test| self.compile_test(test);
            let check = spec.check.as_ref().map(compile).transpose()?;
            let begins_if = spec.begins_if.as_ref().map(compile).transpose()?;
            self.claim_owner();
            let rounds = RoundCounters::register(&mut self.registry);
            self.rounds.push((spec.name.clone(), rounds));
            let context = MaintenanceContext {
                own: self.maintenances[index],
                rounds,
                planned,
                trouble: signs.clone(),
                affected: self.affected(spec),
            };
            let tests = (check, begins_if);
            let mut maintenance = Maintenance::new(&mut self.registry, spec, tests, context);
            maintenance.follow_runbook(self.runbook(spec));
            maintenance.skip_all_but(self.occupied(spec));
            maintenance.wait_for(self.guests.filter(|_| spec.work == Work::Reboot));
            let is_affected = self.is_affected(spec);
            if let Some(processes) = &mut self.processes {
                let dead = format!("maintenance.{}.dead", spec.name);
                let dead = self.registry.private_set(&dead);
                processes.watch_dead(dead, &is_affected);
                maintenance.give_up_on(dead);
            }
            if let Some((protocol, origin)) = &spec.drain {
                let drained = self.registry.signal_named(&format!("{protocol}.drained"));
                let drained = drained.ok_or_else(|| {
                    let message = format!("`{protocol}` is not a protocol that can drain a node");
                    ScenarioError::at(origin, message, "here").help(
                        "name a protocol that has the action `drain`; quorate protocols lists them",
                    )
                })?;
                maintenance.drain_by(protocol, drained, &mut self.registry);
                for (nodes, drained) in self.following_drains(protocol) {
                    maintenance.also_drained(nodes, drained);
                }
            }
            self.add(maintenance);
        }
        Ok(())
    }

    /// The replicated databases that move their primary off the nodes which a protocol cordons. The
    /// disruption budget of CloudNativePG's primary holds up a drain until then.
    fn following_drains(&self, protocol: &str) -> Vec<(NodeSet<W>, SetId)> {
        let cordoned = format!("{protocol}.cordoned");
        let drained = |spec: &ProtocolSpec| {
            let text = spec.parameters.text_if_any("cordoned")?;
            words(text).find(|span| text[span.clone()] == cordoned)?;
            let signal = self
                .registry
                .signal_named(&format!("{}.drained", spec.name))?;
            let nodes = self.registry.set_info(signal).domain;
            (nodes.len() > 1).then_some((nodes, signal))
        };
        self.scenario.protocols.iter().filter_map(drained).collect()
    }

    pub(super) fn link_human_errors(&mut self) {
        let Some(healthy) = self.healthy else {
            return;
        };
        for spec in &self.scenario.human_errors {
            self.claim_owner();
            let sets = (healthy, self.signals.up);
            let error = HumanError::new(&mut self.registry, spec, sets);
            self.add(error);
        }
    }

    /// The task of an operator. The scenario reader has checked that a target process exists.
    pub(super) fn task(&self, spec: &OperatorSpec) -> Option<Task<W>> {
        let name = match &spec.target {
            Target::Protocol(name) => {
                return Some(Task::Protocol(name.clone(), spec.action.clone()));
            }
            Target::Process(name) => name,
        };
        let mut processes = self.scenario.processes.iter().zip(&self.process_signals);
        let (process, signals) = processes.find(|(process, _)| process.name == *name)?;
        Some(Task::Process {
            name: name.clone(),
            command: match spec.action.as_str() {
                "start" | RECOVER => ProcessCommand::Start,
                _ => ProcessCommand::Restart,
            },
            nodes: NodeSet::of_indices(&process.nodes),
            works: signals.works,
            running: self.signals.running,
        })
    }

    fn fault_signs(&self) -> Option<FaultSigns<W>> {
        let specs = self.scenario.processes.iter().zip(&self.process_signals);
        let all = self.registry.all_nodes();
        // An outage of a dependency, or a gray failure, is like a process missing on every node.
        let dependencies = self
            .scenario
            .dependencies
            .iter()
            .filter_map(|spec| Some((all, self.registry.signal_named(&spec.signal())?)));
        Some(FaultSigns {
            all,
            healthy: self.healthy?,
            powered: self.powered?,
            frozen: self.signals.frozen,
            clients: self.signals.clients,
            up: self.signals.up,
            processes: specs
                .filter(|(spec, _)| spec.enabled && !self.is_unused(spec))
                .map(|(spec, signals)| (NodeSet::of_indices(&spec.nodes), signals.works))
                .chain(dependencies)
                .chain(self.gray.calm.map(|calm| (all, calm)))
                .collect(),
            maintenances: self.maintenances.clone(),
        })
    }

    /// For each process, whether a maintenance stops it and waits for its return.
    fn is_affected(&self, spec: &MaintenanceSpec) -> Vec<bool> {
        let processes = self.scenario.processes.iter();
        processes
            .zip(self.scenario.stopped_by(spec))
            .map(|(process, hit)| hit && (spec.work == Work::Restart || !self.is_unused(process)))
            .collect()
    }

    /// The processes that a maintenance stops, with their nodes and where they are active.
    fn affected(&self, spec: &MaintenanceSpec) -> Vec<(String, NodeSet<W>, SetId)> {
        let specs = self.scenario.processes.iter().zip(&self.process_signals);
        specs
            .zip(self.is_affected(spec))
            .filter(|(_, is_affected)| *is_affected)
            .map(|((process, signals), _)| {
                (
                    process.name.clone(),
                    NodeSet::of_indices(&process.nodes),
                    signals.active,
                )
            })
            .collect()
    }
}
