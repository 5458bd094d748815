//! A load balancer's retries on a server that refuses new connections. A request fails with its last
//! retry, so the failures begin and end that much later, and none fails if the server is back by then.

use super::Client;
use super::leg::Spread;
use crate::automaton::{Delay, Nanos, Node, NodeSet, Registry, SetId, Step, Timer, Waits};
use quorate_core::variables;

variables! {
pub struct Retries {
    /// Servers in the pool that refuse, where no retry goes elsewhere at once.
    refusing: SetId,
    /// Servers on which no request has used up its retries yet; `exhausted` has the others.
    first_retries: Waits,
    exhausted: SetId,
    /// Servers that have left the pool, while retries still go to them.
    last_retries: Waits,
}
}

impl Retries {
    pub fn new<const W: usize>(name: &str, registry: &mut Registry<W>) -> Self {
        Retries::register(name, registry)
    }

    /// Returns whether this is one of its timers.
    pub fn fire<const W: usize>(&self, timer: Timer, step: &mut Step<'_, W>) -> bool {
        let exhausted = self.first_retries.over(timer, step);
        if let Some(server) = exhausted {
            step.insert_private(self.exhausted, server);
        }
        exhausted
            .or_else(|| self.last_retries.over(timer, step))
            .is_some()
    }
}

impl<const W: usize> Client<W> {
    pub(super) fn follow_retries(&self, entries: NodeSet<W>, step: &mut Step<'_, W>) {
        let Some((retries, balancers)) = self.retries.as_ref().zip(self.first.balancers.as_ref())
        else {
            return;
        };
        let forwarding = &balancers.forwarding;
        let Some(pause) = forwarding.retry_pause else {
            return;
        };
        let timely_retries = forwarding
            .retries
            .min(self.settings.timeout.0.saturating_sub(1) / pause.0);
        // Only the last retry may go to another server.
        if timely_retries == 0 || forwarding.redispatches && timely_retries < forwarding.retries {
            return;
        }
        let (mut refusing, mut open) = (NodeSet::EMPTY, NodeSet::EMPTY);
        for entry in entries {
            let spread = self.first.spread(None, entry, step);
            refusing |= (spread.used - spread.open - spread.vanished)
                .when(forwarding.detour.is_none() || spread.open.is_empty());
            open |= self.first.open(Some(entry), step);
        }
        let left_pool =
            ((step.get(retries.refusing) | retries.last_retries.nodes(step)) - refusing - open)
                .when(!forwarding.redispatches);
        let delay = Delay::Fixed(Nanos(pause.0 * timely_retries));
        step.put_private(retries.refusing, refusing);
        step.retain(retries.exhausted, refusing | left_pool);
        retries.last_retries.keep(left_pool, delay, step);
        retries.first_retries.keep(
            (refusing | left_pool) - step.get(retries.exhausted),
            delay,
            step,
        );
    }

    /// The servers on which the requests that complete now have had their last attempt.
    pub(super) fn after_retries(
        &self,
        entry: Node,
        mut spread: Spread<W>,
        step: &Step<'_, W>,
    ) -> Spread<W> {
        let Some(retries) = self.retries.as_ref().filter(|_| !spread.used.is_empty()) else {
            return spread;
        };
        let failing = retries.last_retries.nodes(step) & step.get(retries.exhausted);
        spread.used = ((spread.used - retries.first_retries.nodes(step)) | spread.open) | failing;
        let leg = &self.first;
        // With no server left, the last retry is redispatched to a backup.
        if spread.used.is_empty()
            && let Some(tier) = &leg.balancers
            && tier.forwarding.redispatches
        {
            let backups = NodeSet::<W>::from_iter(tier.forwarding.backups.iter().copied());
            spread.open = (backups & leg.open(Some(entry), step) & leg.ok(step)).at_most(1);
            spread.used = spread.open;
        }
        spread
    }
}
