//! Packet loss stalls a pooled connection while one retransmission after another is lost. Only stalls
//! that outlast a request's timeout are simulated, on the worse side of a load balancer.

use super::Client;
use super::pooled::Phase;
use crate::automaton::gray::{Detector, Gray, Path, Transport};
use crate::automaton::{
    Delay, Distribution, Mark, Nanos, Node, NodeSet, Registry, SetId, Step, Timer,
};
use quorate_core::variables;

/// Exists only if the network can lose packets.
pub struct Loss<const W: usize> {
    gray: Gray<W>,
    detector: Detector,
    /// An exponential delay with a mean of 1 s, which is scaled to the rate of stalls.
    unit: Delay,
    vars: Variables,
}

variables! {
    struct Variables {
        /// The entry, while retransmissions are lost.
        losing: SetId,
        /// The start of the next stall, or the last loss of this one.
        loss: Timer,
    }
}

impl<const W: usize> Loss<W> {
    pub fn new(name: &str, timeout: Nanos, registry: &mut Registry<W>) -> Option<Self> {
        registry.gray.wired?;
        Some(Loss {
            gray: registry.gray.clone(),
            detector: Detector {
                transport: Transport::Request,
                interval: Detector::BUSY_INTERVAL,
                timeout,
            },
            unit: registry.delay(&Distribution::Exponential { mean: 1.0 }),
            vars: Variables::register(name, registry),
        })
    }

    /// The lossier of the paths before and behind the entry.
    fn worse_hop(&self, entry: Node, server: Node, step: &Step<'_, W>) -> Path {
        let [before, behind] = [(None, entry), (Some(entry), server)]
            .map(|(from, to)| self.gray.path(from, Some(to), step));
        if behind.round_trip().loss > before.round_trip().loss {
            behind
        } else {
            before
        }
    }

    /// Whether the path from a load balancer to this server is impaired.
    pub fn impairs(&self, entry: Node, server: Node, step: &Step<'_, W>) -> bool {
        !self.gray.path(Some(entry), Some(server), step).is_healthy()
    }

    fn is_unimpaired(&self, step: &Step<'_, W>) -> bool {
        self.gray
            .impairments
            .iter()
            .all(|impairment| step.get(impairment.nodes).is_empty())
    }

    pub fn forget(&self, step: &mut Step<'_, W>) {
        step.cancel(self.vars.loss);
        step.put_private(self.vars.losing, NodeSet::EMPTY);
    }
}

impl<const W: usize> Client<W> {
    pub(super) fn is_losing(&self, step: &Step<'_, W>) -> bool {
        self.loss
            .as_ref()
            .is_some_and(|loss| !step.get(loss.vars.losing).is_empty())
    }

    pub(super) fn watch_loss(&self, step: &mut Step<'_, W>) {
        let Some(loss) = &self.loss else { return };
        if loss.is_unimpaired(step) {
            return loss.forget(step);
        }
        let is_losing = self.is_losing(step);
        let (entry, server) = self.ends(step);
        let ends = entry
            .zip(server)
            .filter(|_| is_losing || self.phase(step) == Phase::Open);
        let silences =
            |(entry, server)| loss.detector.silences(&loss.worse_hop(entry, server, step));
        match ends.and_then(silences) {
            None => loss.forget(step),
            Some(_) if is_losing => {}
            Some(stalls) => {
                super::keep(loss.vars.loss, Some(loss.unit), step);
                step.pace(loss.vars.loss, stalls.rate);
            }
        }
    }

    /// Begins or ends the losses of a stall, if this is their timer.
    pub(super) fn lose(&self, timer: Timer, step: &mut Step<'_, W>) -> bool {
        let Some(loss) = self.loss.as_ref().filter(|loss| timer == loss.vars.loss) else {
            return false;
        };
        if self.is_losing(step) {
            loss.forget(step);
            step.mark(Mark::Return);
        } else if let (Some(entry), Some(server)) = self.ends(step)
            && let Some(stalls) = loss.detector.silences(&loss.worse_hop(entry, server, step))
        {
            let length = Nanos::from_seconds(stalls.draw(step)) - loss.detector.interval;
            step.insert_private(loss.vars.losing, entry);
            step.arm(timer, Delay::Fixed(length));
            step.mark(Mark::Fault);
        }
        true
    }
}
