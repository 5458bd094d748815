//! Adds external dependencies, and the hangs and failed failovers of `[environment]`.

use super::{Builder, Set, Test, locate};
use crate::automaton::{NodeSet, SetId};
use crate::scenario::environment::{FAILED_FAILOVER, RECOVER};
use crate::scenario::error::Result;
use crate::scenario::maintenance::{MaintenanceSpec, Work};
use crate::scenario::{OperatorSpec, ProcessSpec, ServiceSpec, Target};
use crate::world::dependency::ExternalService;
use crate::world::failover::Failovers;
use crate::world::hang::Hangs;

impl<const W: usize> Builder<'_, W> {
    pub(super) fn dependencies(&mut self) {
        for spec in &self.scenario.dependencies {
            self.claim_owner();
            let service = ExternalService::new(&mut self.registry, spec);
            self.add(service);
        }
    }

    pub(super) fn link_hangs(&mut self) {
        let Some(spec) = &self.scenario.environment.hangs else {
            return;
        };
        let processes = self.scenario.processes.iter();
        let hanging = processes.filter(|process| spec.processes.contains(&process.name));
        let hanging = hanging.map(|spec| (spec.name.clone(), NodeSet::of_indices(&spec.nodes)));
        self.claim_owner();
        let every = self.registry.delay(&spec.every);
        let hangs = Hangs::new(&mut self.registry, every, hanging.collect());
        self.add(hangs);
    }

    pub(super) fn link_failovers(&mut self) -> Result<()> {
        let scenario = self.scenario;
        let Some(spec) = &scenario.environment.failover else {
            return Ok(());
        };
        self.claim_owner();
        let planned = self.maintenances.iter().map(|task| task.at_work).collect();
        let healthy = self.healthy_nodes();
        let mut failovers = Failovers::new(&mut self.registry, spec, healthy, planned);
        let groups = self.for_clients();
        for service in &scenario.services {
            let mut sets = Vec::new();
            for set in scenario.failover_sets(&service.up) {
                let set = Set::compile(set, &self.registry, &groups)
                    .map_err(|error| locate(error, &service.up_origin))?;
                if set.domain(&self.registry).len() > 1 && !set.is_external(&self.registry) {
                    sets.push(set);
                }
            }
            if !sets.is_empty() {
                failovers.watch(&mut self.registry, &failed_failover(service), sets);
            }
        }
        self.add(failovers);
        Ok(())
    }

    /// The condition of a service, which also requires that no failover of it has failed.
    pub(super) fn unless_failover_failed(&self, service: &ServiceSpec, up: Test<W>) -> Test<W> {
        self.unless_any(&failed_failover(service), up)
    }

    /// The condition of a service, which also requires that its data is not being restored.
    pub(super) fn unless_restoring(&self, service: &ServiceSpec, up: Test<W>) -> Test<W> {
        let data_sets = self.scenario.data_sets.iter();
        let needed = data_sets.filter(|data| data.services.contains(&service.name));
        let signal = |name: &str| self.registry.signal_named(&format!("component.{name}"));
        let intact = needed.filter_map(|data| signal(&data.name));
        intact.fold(up, |up, signal| and(up, Test::Any(Set::Signal(signal))))
    }

    /// The `frozen` signal of the process that this operator kills before starting it.
    pub(super) fn killed_by(&self, operator: &OperatorSpec) -> Option<SetId> {
        let Target::Process(name) = &operator.target else {
            return None;
        };
        let mut processes = self.scenario.processes.iter().zip(&self.process_signals);
        let (_, signals) = processes.find(|(process, _)| process.name == *name)?;
        (operator.action == RECOVER).then_some(signals.frozen)
    }

    /// Whether no service depends on a process, so that its state is no fault and delays no work.
    pub(super) fn is_unused(&self, process: &ProcessSpec) -> bool {
        self.scenario.environment.unused.contains(&process.name)
    }

    /// The nodes that run any software of a restart task, if that changes because it is hosted.
    pub(super) fn occupied(&self, task: &MaintenanceSpec) -> Option<Set<W>> {
        let all = self.scenario.processes.iter();
        let restarted = all.filter(|spec| task.processes.contains(&spec.name));
        let nodes = |spec: &ProcessSpec| {
            let part = self.registry.signal_named(&spec.name);
            part.filter(|_| spec.is_hosted())
                .map_or(Set::Fixed(NodeSet::of_indices(&spec.nodes)), Set::Signal)
        };
        let varies = task.work == Work::Restart && restarted.clone().any(ProcessSpec::is_hosted);
        varies.then(|| Set::Join(restarted.map(nodes).collect()))
    }

    /// Running nodes that clients can reach, with all their processes working.
    fn healthy_nodes(&self) -> Set<W> {
        let signals = [self.signals.running, self.signals.clients];
        let mut parts: Vec<Set<W>> = signals.map(Set::Signal).into();
        for (process, signals) in self.scenario.processes.iter().zip(&self.process_signals) {
            let elsewhere = self.registry.all_nodes() - NodeSet::of_indices(&process.nodes);
            if process.enabled && !self.is_unused(process) {
                let works = Set::Signal(signals.works);
                parts.push(Set::Join(vec![works, Set::Fixed(elsewhere)]));
            }
        }
        Set::Meet(parts)
    }
}

/// A conjunction with one more part.
pub(super) fn and<const W: usize>(test: Test<W>, further: Test<W>) -> Test<W> {
    let mut parts = match test {
        Test::And(parts) => parts,
        single => vec![single],
    };
    parts.push(further);
    Test::And(parts)
}

fn failed_failover(service: &ServiceSpec) -> String {
    format!("{}.{FAILED_FAILOVER}", service.name)
}
