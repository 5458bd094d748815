//! Leader election among the controller managers.

use crate::automaton::{Delay, Nanos, Node, NodeSet, Registry, SetId, Step, Timer, Waits};
use crate::protocol::ProtocolContext;
use crate::scenario::error::Result;
use quorate_core::variables;

pub struct Election {
    lease_duration: Nanos,
    renew_deadline: Nanos,
    retry_period: Nanos,
    vars: Variables,
}

variables! {
    struct Variables {
        /// The node whose process believes that it holds the lease.
        leading: SetId,
        /// Candidates that have read the last renewal, and count from it.
        watching: SetId,
        /// Candidates for which the lease has expired.
        expired: SetId,
        renew: Waits,
        lease: Waits,
        acquire: Waits,
    }
}

impl Election {
    pub fn new<const W: usize>(
        ctx: &ProtocolContext<'_>,
        registry: &mut Registry<W>,
    ) -> Result<Self> {
        let params = ctx.parameters;
        Ok(Election {
            lease_duration: params.positive_duration("leader_elect.lease_duration")?,
            renew_deadline: params.positive_duration("leader_elect.renew_deadline")?,
            retry_period: params.positive_duration("leader_elect.retry_period")?,
            vars: Variables::register(ctx.name, registry),
        })
    }

    pub fn has_leader<const W: usize>(&self, step: &Step<'_, W>) -> bool {
        !step.get(self.vars.leading).is_empty()
    }

    pub fn acquire<const W: usize>(&self, node: Node, step: &mut Step<'_, W>) {
        step.put(self.vars.leading, NodeSet::single(node));
    }

    /// `able` can use an API server, and `ended` have lost their memory. Returns the active leader.
    pub fn reconcile<const W: usize>(
        &self,
        able: NodeSet<W>,
        ended: NodeSet<W>,
        step: &mut Step<'_, W>,
    ) -> NodeSet<W> {
        let (vars, retry) = (&self.vars, self.retry_period);
        step.remove_all(vars.leading, ended);
        let leading = step.get(vars.leading);
        let acting = leading & able;
        let renew = Delay::after(self.renew_deadline, retry);
        vars.renew.keep(leading - acting, renew, step);

        let watched = (step.get(vars.watching) - ended).when(acting.is_empty());
        let watching = (watched | able) - leading;
        step.put(vars.watching, watching);
        let candidates = watching.when(acting.is_empty());
        step.retain(vars.expired, candidates);
        let expired = step.get(vars.expired);
        // A candidate trusts only its own clock, so a new one waits for a whole lease.
        let lease = |node, _: &Step<'_, W>| {
            if watched.contains(node) {
                Delay::after(self.lease_duration.since(retry), retry.times(2))
            } else {
                Delay::Fixed(self.lease_duration)
            }
        };
        vars.lease.keep_each(candidates - expired, &lease, step);
        vars.acquire.keep(expired & able, Delay::phase(retry), step);
        acting
    }

    pub fn fire<const W: usize>(&self, timer: Timer, step: &mut Step<'_, W>) {
        let vars = &self.vars;
        if let Some(node) = vars.renew.over(timer, step) {
            step.remove(vars.leading, node);
        } else if let Some(node) = vars.lease.over(timer, step) {
            step.insert(vars.expired, node);
        } else if let Some(node) = vars.acquire.over(timer, step) {
            self.acquire(node, step);
        }
    }
}
