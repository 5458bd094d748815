//! The load of a model, and the signals through which it acts on the rest.

use super::environment::and;
use super::{Builder, Service, Set, Test, demand};
use crate::automaton::SetId;
use crate::model::Followed;
use crate::scenario::ServiceSpec;
use crate::scenario::error::Result;
use crate::world::feedback::{Feedback, Meaning};
use crate::world::overload::Overload;

/// The signal that keeps a service down while overload fails most of its requests.
fn failing(service: &ServiceSpec) -> String {
    format!("load.{}.failing", service.name)
}

impl<const W: usize> Builder<'_, W> {
    /// Registers the signals `load.*`, so that expressions can name them.
    pub(super) fn name_load(&mut self) {
        let scenario = self.scenario;
        let levels = scenario.load.levels.iter().enumerate();
        let levels =
            levels.map(|(index, level)| (Meaning::Level(index), format!("load.{}", level.name)));
        let mut signals: Vec<(Meaning, String)> = levels.collect();
        if scenario.traffic.unresponsive_s.is_some() {
            signals.push((Meaning::Unresponsive, "load.unresponsive".to_owned()));
        }
        let is_followed = scenario.follows_queues();
        let services = scenario.services.iter();
        for (index, spec) in services
            .filter(|spec| is_followed && spec.demand.is_some())
            .enumerate()
        {
            signals.push((Meaning::Failing(index), failing(spec)));
            let behaviour = scenario.traffic.demands.get(&spec.name);
            if behaviour.is_some_and(|demand| demand.clients.wastes_work) {
                signals.push((
                    Meaning::Stalled(index),
                    format!("load.{}.stalled", spec.name),
                ));
            }
            if behaviour.is_some_and(|demand| demand.clients.operator.is_some()) {
                signals.push((
                    Meaning::Shedding(index),
                    format!("load.{}.shedding", spec.name),
                ));
            }
        }
        let all = self.registry.all_nodes();
        for (meaning, name) in signals {
            self.load_signals
                .push((meaning, self.registry.signal(&name, all)));
        }
    }

    pub(super) fn overload_signals(&self) -> Vec<SetId> {
        let failing = self
            .load_signals
            .iter()
            .filter(|(meaning, _)| matches!(meaning, Meaning::Failing(_)));
        failing.map(|(_, signal)| *signal).collect()
    }

    /// Places the demands. Unless queues are followed, an automaton maintains the load levels.
    pub(super) fn link_load(&mut self) -> Result<()> {
        let ids: Vec<SetId> = self.load_signals.iter().map(|(_, id)| *id).collect();
        let (scenario, running) = (self.scenario, self.signals.running);
        self.load = demand::load(scenario, &self.registry, &self.groups, running, &ids)?;
        if let Some(load) = &mut self.load {
            self.pools.record_tiers(scenario, load);
            load.reroute(&|on| self.pools.loaded(on), |on| self.pools.silent(on));
        }
        let has_levels = !scenario.load.levels.is_empty() && !scenario.follows_queues();
        if let Some(load) = self.load.clone().filter(|_| has_levels) {
            self.claim_owner();
            let utilisations = scenario.load.levels.iter().map(|level| level.utilisation);
            let levels = ids.into_iter().zip(utilisations).collect();
            let overload = Overload::new(&mut self.registry, load, levels);
            self.add(overload);
        }
        Ok(())
    }

    /// Adds the automaton through which queues act, if they are followed. Call it last.
    pub(super) fn link_queues(&mut self) -> Result<Option<Followed<W>>> {
        let Some(load) = self
            .load
            .as_ref()
            .filter(|_| self.scenario.follows_queues())
        else {
            return Ok(None);
        };
        let services: Vec<Service<W>> = self.services(false)?;
        let mut inputs = vec![self.signals.running];
        load.signals(&mut inputs);
        load.demands
            .iter()
            .for_each(|demand| services[demand.service].signals(&mut inputs));
        let demands = 0..load.demands.len();
        let servers = demands
            .map(|demand| load.servers(demand, &self.registry))
            .collect();
        self.claim_owner();
        let feedback = Feedback::new(&mut self.registry, self.load_signals.clone(), inputs);
        self.add(feedback.clone());
        Ok(Some(Followed {
            feedback,
            services,
            servers,
            running: self.signals.running,
        }))
    }

    /// The condition of a service, which also requires that overload does not fail most requests.
    pub(super) fn unless_overloaded(&self, service: &ServiceSpec, up: Test<W>) -> Test<W> {
        self.unless_any(&failing(service), up)
    }

    /// A condition that also requires the signal of this name, if there is one, to be empty.
    pub(super) fn unless_any(&self, name: &str, up: Test<W>) -> Test<W> {
        let Some(signal) = self.registry.signal_named(name) else {
            return up;
        };
        and(up, Test::Not(Box::new(Test::Any(Set::Signal(signal)))))
    }
}
