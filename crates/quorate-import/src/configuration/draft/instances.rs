//! Several instances of a daemon on one machine: each is a node that fails with that machine.

use super::Draft;
use crate::configuration::machines::port_of;
use crate::grouping::push_new;
use std::collections::{BTreeMap, BTreeSet};

impl Draft<'_> {
    /// The node of the instance with this label, usually its port, on a machine.
    pub(crate) fn instance_on(&mut self, outer: usize, label: &str) -> usize {
        let inner = self.machines.instance(outer, label);
        push_new(&mut self.inside, (inner, outer));
        inner
    }

    /// The node of each `ADDRESS:PORT` in a list of members that `host` has. A machine that occurs
    /// with several ports has an instance for each.
    pub(crate) fn instances_at(&mut self, endpoints: &[&str], host: usize) -> Vec<usize> {
        let found: Vec<(usize, Option<u16>)> = (endpoints.iter())
            .map(|who| (self.machines.meet(who, host), port_of(who)))
            .collect();
        let mut ports: BTreeMap<usize, BTreeSet<u16>> = BTreeMap::new();
        for (machine, port) in &found {
            ports.entry(*machine).or_default().extend(port);
        }
        let node = |(machine, port): (usize, Option<u16>)| match port {
            Some(port) if ports[&machine].len() > 1 => self.instance_on(machine, &port.to_string()),
            _ => machine,
        };
        found.into_iter().map(node).collect()
    }
}
