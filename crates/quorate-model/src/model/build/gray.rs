//! Adds the gray failures of a scenario to its model. Their automata react before the protocols,
//! but are built after them, once the protocols have registered their channels and disk rules.

use super::{Builder, Placeholder};
use crate::automaton::gray::{DiskRule, Impairment, Quality, Wired};
use crate::automaton::{Nanos, NodeSet, Owner, SetId};
use crate::scenario::gray::{Direction, Disk, Effect, GrayFault, Peer, ProcessFault};
use crate::world::WorldSignals;
use crate::world::gray::faults::Faults;
use crate::world::gray::paths::Paths;
use crate::world::gray::symptoms::{Affected, Causes, Symptoms};

/// The parts that are registered before the protocols are built.
#[derive(Default)]
pub(super) struct GrayParts {
    /// The signals of the network below its gray failures, if it has any.
    wired: Option<WorldSignals>,
    in_effect: Vec<SetId>,
    pub calm: Option<SetId>,
    /// The index of the placeholder that `link_gray_failures` replaces with `Symptoms`.
    symptoms: Option<usize>,
}

impl<const W: usize> Builder<'_, W> {
    /// The signals that the network's automaton writes.
    pub(super) fn wired_network(&mut self) -> WorldSignals {
        let mut faults = self.scenario.gray.faults.iter();
        self.gray.wired = faults
            .any(|fault| fault.effect.is_of_network())
            .then(|| WorldSignals {
                carrier: self.registry.private_set("net.wired_carrier"),
                clients: self.registry.private_set("net.wired_clients"),
                reach: self.registry.private_sets("net.wired_reach"),
                severed: self.registry.private_set("net.wired_severed"),
                ..self.signals
            });
        self.gray.wired.unwrap_or(self.signals)
    }

    pub(super) fn gray_failures(&mut self) {
        let spec = &self.scenario.gray;
        self.registry.gray.client_timeout = spec.client_timeout;
        self.registry.gray.lease_ttl = spec.lease_ttl;
        self.registry.gray.commit_rate = spec.commit_rate;
        self.registry.gray.has_signals = spec.has_signals;
        if !spec.faults.is_empty() {
            self.claim_owner();
            let faults = Faults::new(&spec.faults, &mut self.registry);
            for (fault, nodes) in spec.faults.iter().zip(faults.in_effect()) {
                let nodes = match self.vms.as_mut().filter(|_| fault.effect.is_of_network()) {
                    Some((_, vms)) => vms.with_guests(nodes, &mut self.registry),
                    None => nodes,
                };
                self.gray.in_effect.push(nodes);
                self.declare(fault, nodes);
            }
            self.gray.calm = Some(faults.calm);
            self.add(faults);
        }
        // Automata react in list order, so reserve positions ahead of the protocols.
        if let Some(WorldSignals { reach, clients, .. }) = self.gray.wired {
            self.registry.gray.wired = Some(Wired { reach, clients });
            self.registry.subscriptions.paths = Some(Owner(self.claim_owner() as u32));
            self.add(Placeholder);
        }
        if spec.has_signals
            || spec
                .faults
                .iter()
                .any(|fault| !fault.effect.is_of_network())
        {
            self.gray.symptoms = Some(self.claim_owner());
            self.add(Placeholder);
            self.name_refusals();
        }
    }

    /// Lets protocols ask about a fault.
    fn declare(&mut self, fault: &GrayFault, nodes: SetId) {
        let all = self.registry.all_nodes();
        let gray = &mut self.registry.gray;
        let quality = match fault.effect {
            Effect::Disk(Disk::Slow { latency_s }) => {
                return gray
                    .slow_disks
                    .push((nodes, Nanos::from_seconds(latency_s)));
            }
            Effect::Disk(Disk::Stalled) => return gray.stalled_disks.push(nodes),
            Effect::Disk(Disk::Full) => return gray.full_disks.push(nodes),
            Effect::Pause { .. } => return gray.pauses.push(nodes),
            Effect::Process { .. } => return,
            Effect::Degrade { loss, delay_s, .. } => Quality { loss, delay_s },
            Effect::Cut(_) | Effect::Flap { .. } => Quality {
                loss: 1.0,
                delay_s: 0.0,
            },
        };
        gray.impairments.push(Impairment {
            nodes,
            peers: match fault.peer {
                Peer::All => all,
                Peer::Node(peer) => NodeSet::of_indices(&[peer]),
                Peer::Clients => NodeSet::EMPTY,
            },
            includes_clients: !matches!(fault.peer, Peer::Node(_)),
            outgoing: fault.effect.direction() != Some(Direction::Incoming),
            incoming: fault.effect.direction() != Some(Direction::Outgoing),
            quality,
        });
    }

    fn name_refusals(&mut self) {
        for (index, spec) in self.scenario.processes.iter().enumerate() {
            let refuses = !self.causes(index).refusal.is_empty();
            if refuses {
                let set = self
                    .registry
                    .private_set(&format!("gray.{}.refusing", spec.name));
                self.registry
                    .gray
                    .refusals
                    .push((self.process_signals[index].works, set));
            }
            if refuses || self.scenario.gray.has_signals {
                let name = format!("proc.{}.accepting", spec.name);
                self.registry
                    .signal(&name, NodeSet::of_indices(&spec.nodes));
            }
        }
    }

    /// The nodes of each fault whose effect passes the test.
    fn in_effect(&self, test: impl Fn(&Effect) -> bool) -> Vec<SetId> {
        let faults = self.scenario.gray.faults.iter().zip(&self.gray.in_effect);
        let chosen = faults.filter(|(fault, _)| test(&fault.effect));
        chosen.map(|(_, nodes)| *nodes).collect()
    }

    fn causes(&self, process: usize) -> Causes {
        let name = self.scenario.processes[process].name.as_str();
        let rules = &self.registry.subscriptions.disk_rules;
        let has = |rule| rules.contains(&(self.process_signals[process].works, rule));
        let mut causes = Causes::default();
        for (fault, nodes) in self.scenario.gray.faults.iter().zip(&self.gray.in_effect) {
            let list = match &fault.effect {
                Effect::Disk(Disk::Stalled) if has(DiskRule::HangsWhenStalled) => &mut causes.pause,
                Effect::Disk(Disk::Full) if has(DiskRule::CrashesWhenFull) => &mut causes.crash,
                other if other.process() != Some(name) => continue,
                Effect::Process { fault, .. } => match fault {
                    ProcessFault::FailsToStart => &mut causes.failed_start,
                    ProcessFault::CrashLoop => &mut causes.crash,
                    ProcessFault::Refuses => &mut causes.refusal,
                    ProcessFault::ExpiredCertificate | ProcessFault::BadConfiguration => {
                        &mut causes.failed_requests
                    }
                },
                _ => &mut causes.pause,
            };
            list.push(*nodes);
        }
        causes
    }

    pub(super) fn link_gray_failures(&mut self) {
        if let Some((owner, wired)) = self.registry.subscriptions.paths.zip(self.gray.wired) {
            self.registry.set_owner(owner);
            let unplugged =
                self.in_effect(|effect| matches!(effect, Effect::Flap { carrier: false, .. }));
            let paths = Paths::new(wired, self.signals, unplugged, &mut self.registry);
            self.automata[owner.0 as usize] = Box::new(paths);
        }
        if let Some(owner) = self.gray.symptoms {
            self.registry.set_owner(Owner(owner as u32));
            let affected =
                (0..self.scenario.processes.len()).filter_map(|index| self.impaired_process(index));
            let affected = affected.collect();
            let pauses =
                self.in_effect(|effect| matches!(effect, Effect::Pause { process: None, .. }));
            let symptoms = Symptoms::new(self.signals, pauses, affected, &mut self.registry);
            self.automata[owner] = Box::new(symptoms);
        }
        // Signals that are named next belong to the last automaton, as without gray failures.
        self.registry
            .set_owner(Owner(self.automata.len() as u32 - 1));
    }

    fn impaired_process(&mut self, process: usize) -> Option<Affected> {
        let causes = self.causes(process);
        if causes.all().is_empty() && !self.scenario.gray.has_signals {
            return None;
        }
        let (spec, signals) = (
            &self.scenario.processes[process],
            self.process_signals[process],
        );
        let affected = Affected::new(spec, signals, causes, &mut self.registry);
        self.processes
            .as_mut()?
            .impair(process, affected.impaired());
        Some(affected)
    }
}
