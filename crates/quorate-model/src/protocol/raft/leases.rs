//! The leases of etcd's clients, which last `lease_ttl` and are renewed after a third of it.
//!
//! Only a committing leader expires leases, and a new one extends them by an election timeout. A
//! lease that is renewed through a member without contact to the leader expires.
//!
//! A leader that hangs in a disk write does not learn that it was deposed, and sees no renewals.
//! Before 3.4.31 and 3.5.13 it then revokes every lease, which takes effect when its disk returns
//! (etcd issue 15247, `ensureLeadership` in `server.go`; measured on 3.4.23). A release without a
//! patch number stands for its latest patch. Clients get a new lease at their next renewal.

use super::Raft;
use crate::automaton::gray::Gray;
use crate::automaton::{Delay, Nanos, Reason, Registry, SetId, Step, Timer, Waits};
use crate::protocol::ProtocolContext;
use quorate_core::{signals, variables};

pub(super) struct Leases<const W: usize> {
    gray: Gray<W>,
    /// Whether a deposed leader revokes leases.
    revokes: bool,
    pub signals: Signals,
    vars: Variables,
}

signals! {
    /// The signals that scenarios can use.
    pub(super) struct Signals {
        /// etcd only: voters through which clients have kept their leases (`lease_ttl`). It is
        /// empty while all leases are revoked.
        pub leases,
    }
}

variables! {
    struct Variables {
        /// The committing leaders at the last reaction.
        lessor: SetId,
        /// Voters whose clients have lost their leases.
        expired: SetId,
        /// Leaders that hang in a disk write, and those of them that have queued the revocations.
        stuck: SetId,
        revoking: SetId,
        lease_expiry: Waits,
        stale_expiry: Waits,
        lease_grant: Waits,
    }
}

impl<const W: usize> Leases<W> {
    /// None unless the scenario names the signal or has disk faults.
    pub fn new(ctx: &ProtocolContext<'_>, registry: &mut Registry<W>) -> Option<Self> {
        let gray = registry.gray.clone();
        let has_bug = |numbers: &[u32]| match *numbers {
            [3, 4, patch, ..] => patch < 31,
            [3, 5, patch, ..] => patch < 13,
            [3, minor, ..] => minor < 4,
            _ => false,
        };
        (gray.has_signals || !gray.disk_reads().is_empty()).then(|| Leases {
            gray,
            revokes: ctx
                .parameters
                .release()
                .is_some_and(|release| has_bug(release.order().1)),
            signals: Signals::register(ctx.name, ctx.members(), registry),
            vars: Variables::register(ctx.name, registry),
        })
    }

    pub fn why_revoked(&self, step: &Step<'_, W>) -> Option<Reason<'_, W>> {
        let expired = step.get(self.vars.expired);
        let is_revoked = self.revokes && step.get(self.signals.leases).is_empty();
        is_revoked.then(|| Reason::keyed("raft.leases_revoked", expired))
    }

    pub fn fire(&self, timer: Timer, step: &mut Step<'_, W>) {
        let vars = &self.vars;
        if let Some(node) = vars.lease_expiry.over(timer, step) {
            step.insert(vars.expired, node);
        } else if let Some(node) = vars.stale_expiry.over(timer, step) {
            step.insert(vars.revoking, node);
        } else if let Some(node) = vars.lease_grant.over(timer, step) {
            step.remove(vars.expired, node);
        }
    }
}

impl<const W: usize> Raft<W> {
    pub(super) fn follow_leases(&self, leases: &Leases<W>, step: &mut Step<'_, W>) {
        let (vars, ttl) = (&leases.vars, leases.gray.lease_ttl);
        let (voters, writable) = (
            step.get(self.signals.voter),
            step.get(self.signals.writable),
        );
        let (before, lessor) = (step.get(vars.lessor), step.get(self.signals.committing));
        step.put(vars.lessor, lessor);
        let renewal = Nanos(ttl.0 / 3);
        let remaining = Delay::after(ttl.since(renewal), renewal);

        if leases.revokes {
            let present = step.get(self.process.present);
            let blocked = leases.gray.disks_slower_than(ttl, step) & present;
            let stuck = (step.get(vars.stuck) | before) & blocked;
            step.put(vars.stuck, stuck);
            let revoking = step.get(vars.revoking) & present;
            step.insert_all(vars.expired, voters.when(revoking.intersects(writable)));
            step.put(vars.revoking, revoking - writable);
            let deposed = (stuck - lessor - revoking).when(!lessor.is_empty());
            vars.stale_expiry.keep(deposed, remaining, step);
        }

        step.retain(vars.expired, voters);
        let expired = step.get(vars.expired);
        let expiry = if before == lessor {
            remaining
        } else {
            Delay::Fixed(ttl + self.timing.timeout)
        };
        let unrenewed = (voters - writable - expired).when(!lessor.is_empty());
        vars.lease_expiry.keep(unrenewed, expiry, step);
        vars.lease_grant
            .keep(expired & writable, Delay::Fixed(renewal), step);
        step.put(leases.signals.leases, voters - expired);
    }
}
