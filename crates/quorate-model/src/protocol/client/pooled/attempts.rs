//! What becomes of an attempt to open a pooled connection.

use super::{Client, Door, Ends, Phase, frozen};
use crate::automaton::{Nanos, Node, NodeSet, Step};

/// What an attempt to connect would do now.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Attempt {
    /// At this entry.
    Succeeds(Node),
    Fails,
    Waits(Ends),
}

impl<const W: usize> Client<W> {
    /// The servers behind `entry` on which a new connection would be of use.
    pub(super) fn useful(&self, entry: Node, step: &Step<'_, W>) -> NodeSet<W> {
        let leg = &self.first;
        let answering = leg.spread(None, entry, step).open - leg.unusable(entry, step);
        let ok = (answering & leg.ok(step)).filter(|one| self.calls_succeed(one, step) > 0.0);
        match ok.is_empty() {
            true => answering & leg.stalling(step),
            false => ok,
        }
    }

    /// The servers behind `entry` on which a new connection would wait.
    fn unresponsive(&self, entry: Node, step: &Step<'_, W>) -> NodeSet<W> {
        let spread = self.first.spread(None, entry, step);
        spread.vanished | (spread.open & self.first.unusable(entry, step))
    }

    /// Makes an attempt. A load balancer with good and bad servers sends it to any of them.
    pub(super) fn draw_attempt(&self, step: &mut Step<'_, W>) -> Attempt {
        let attempt = self.attempt(step);
        let Attempt::Succeeds(entry) = attempt else {
            return attempt;
        };
        let waits = |server| self.wait((Some(entry), Some(server)), step).is_some();
        let bad = self.unresponsive(entry, step).filter(waits);
        let all = bad | self.useful(entry, step);
        match step.chance(bad.len() as f64 / all.len() as f64) {
            true => Attempt::Waits((Some(entry), bad.first())),
            false => attempt,
        }
    }

    pub(super) fn attempt(&self, step: &Step<'_, W>) -> Attempt {
        let leg = &self.first;
        let entries = match leg.door {
            Door::Hosts => {
                let (silent, found) = (self.silent_hosts(step), leg.entries(None, step));
                let skipped = step.get(self.pooled.skipped).when(!found.is_empty());
                ((silent - skipped) | found).at_most(1)
            }
            _ => self.entries(step),
        };
        let mut reached = (entries & leg.reached(None, step)).iter();
        if let Some(entry) = reached.find(|entry| !self.useful(*entry, step).is_empty()) {
            return Attempt::Succeeds(entry);
        }
        let entry = entries.first();
        let behind = entry.and_then(|entry| self.unresponsive(entry, step).first());
        let has_address = matches!(leg.door, Door::Address | Door::Dns);
        match self.wait((entry, behind), step) {
            Some(_) if entry.is_some() || has_address => Attempt::Waits((entry, behind)),
            _ => Attempt::Fails,
        }
    }

    /// How long an attempt at these ends waits in vain; none if it does not.
    pub(super) fn wait(&self, (entry, server): Ends, step: &Step<'_, W>) -> Option<Nanos> {
        let (leg, timeout) = (&self.first, self.settings.connect_timeout);
        let Some(entry) = entry else {
            return self.entries(step).is_empty().then_some(timeout);
        };
        if !(leg.reached(None, step) - frozen(leg.front(), step)).contains(entry) {
            return Some(timeout);
        }
        let (server, all) = server.zip(leg.balancers.as_ref())?;
        let forwarding = &all.forwarding;
        let own = match leg.reached(Some(entry), step).contains(server) {
            false => forwarding.connect_timeout,
            true if leg.unusable(entry, step).contains(server) => forwarding.server_timeout,
            true => return None,
        };
        let forwards = leg.forwarding(None, step).contains(entry);
        (forwards && self.is_kept(entry, server, step))
            .then(|| own.map_or(timeout, |own| own.min(timeout)))
    }

    pub(super) fn is_kept(&self, entry: Node, server: Node, step: &Step<'_, W>) -> bool {
        let route = (self.first.balancers.as_ref()).and_then(|all| all.route(entry));
        route.is_none_or(|route| step.value(&route.kept).contains(server))
    }

    /// A load balancer that pauses after a refusal, if it is the first since the last connection.
    pub(super) fn pausing(&self, step: &Step<'_, W>) -> Option<Node> {
        let leg = &self.first;
        leg.balancers.as_ref()?.forwarding.retry_pause?;
        let is_refused = |entry: &Node| {
            let spread = leg.spread(None, *entry, step);
            !(spread.used - spread.open - spread.vanished).is_empty()
        };
        let entry = self.entries(step).first().filter(is_refused);
        entry.filter(|_| matches!(self.phase(step), Phase::Open | Phase::Unanswered))
    }
}
