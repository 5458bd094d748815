//! The runbook of a maintenance task, from the `operations.toml` of the systems that it interrupts.

use super::Builder;
use crate::automaton::{Delay, Nanos};
use crate::data::operations;
use crate::scenario::ProtocolSpec;
use crate::scenario::expression::words;
use crate::scenario::maintenance::{MaintenanceSpec, Work};
use crate::scenario::reader;
use crate::world::runbook::{Balancer, Role, Runbook};

impl<const W: usize> Builder<'_, W> {
    pub(super) fn runbook(&mut self, task: &MaintenanceSpec) -> Option<Runbook<W>> {
        if !self.scenario.environment.runbooks.contains(&task.name) {
            return None;
        }
        let name = format!("maintenance.{}", task.name);
        let processes = self
            .scenario
            .processes
            .iter()
            .zip(self.scenario.stopped_by(task));
        let stopped = Vec::from_iter(
            processes
                .filter(|(_, is_stopped)| *is_stopped)
                .map(|(process, _)| process.name.as_str()),
        );
        let (mut roles, mut balancers, mut timeout_s) = (Vec::new(), Vec::new(), 0.0);
        for system in &self.scenario.protocols {
            let ops = operations::of(&system.kind);
            let signal = |name: &str| {
                self.registry
                    .signal_named(&format!("{}.{name}", system.name))
            };
            let stops_backends = task.work == Work::Reboot || self.stops_backends(&stopped, system);
            if let Some((actions, pool)) = ops
                .disables
                .as_ref()
                .zip(ops.balancer.as_ref().and_then(|pool| signal(&pool.servers)))
                && stops_backends
            {
                balancers.push(Balancer {
                    protocol: system.name.clone(),
                    servers: self.registry.set_info(pool).domain,
                    actions,
                });
            }
            if let Some(switchover) = &ops.switchover
                && let Some((active, ready)) =
                    signal(&switchover.active).zip(signal(&switchover.ready))
                && (stops_backends || stops(&stopped, system))
            {
                timeout_s = switchover.patience_s.max(timeout_s);
                roles.push(Role {
                    protocol: system.name.clone(),
                    action: &switchover.action,
                    is_sharded: switchover.is_sharded,
                    members: self.registry.set_info(active).domain,
                    active,
                    ready,
                    requested: self.registry.private_set(&format!("{name}.asked")),
                });
            }
        }
        let timeout = Delay::Fixed(Nanos::from_seconds(timeout_s));
        (roles.len() + balancers.len() > 0)
            .then(|| Runbook::new(&name, roles, balancers, timeout, &mut self.registry))
    }

    /// Whether the `stopped` processes include the software to which a system sends requests.
    fn stops_backends(&self, stopped: &[&str], system: &ProtocolSpec) -> bool {
        let is_stopped = |signal: &str| {
            let mut parts = signal.split('.');
            match parts.next() {
                Some("proc") => parts.next().is_some_and(|name| stopped.contains(&name)),
                head => self
                    .scenario
                    .systems()
                    .any(|other| Some(other.name.as_str()) == head && stops(stopped, other)),
            }
        };
        let keys = operations::of(&system.kind).backends.iter();
        let mut texts = keys.filter_map(|key| {
            system
                .parameters
                .get(key)
                .map(|_| system.parameters.item(key).toml())
        });
        texts.any(|text| words(&text).any(|span| is_stopped(&text[span])))
    }
}

/// Whether the `stopped` processes include a daemon of a system.
fn stops(stopped: &[&str], system: &ProtocolSpec) -> bool {
    let listener = operations::of(&system.kind).listener.as_deref();
    let keys = listener
        .into_iter()
        .chain(["process"])
        .filter(|key| system.parameters.get(key).is_some());
    let daemons = keys.filter_map(|key| reader::texts(system.parameters.item(key)).ok());
    daemons.flatten().any(|(name, _)| stopped.contains(&name))
}
