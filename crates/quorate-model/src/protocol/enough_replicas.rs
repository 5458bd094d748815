//! `min-replicas-to-write` of Redis: a master refuses writes unless enough replicas have answered
//! recently. This limits the writes that an isolated master can lose.

use super::ProtocolContext;
use crate::automaton::{Delay, Nanos, Node, NodeSet, Registry, SetId, Step, Timer};
use crate::scenario::error::Result;

/// How many replicas a master needs, and how long a silent one counts.
pub struct EnoughReplicas {
    wanted: usize,
    lag: Delay,
}

/// The replicas of a master.
#[derive(Clone, Copy)]
pub struct Connected {
    /// Replicas that answer.
    pub linked: usize,
    /// Replicas that went silent. They count until their last answer is too old.
    pub silent: usize,
}

impl EnoughReplicas {
    pub fn read(ctx: &ProtocolContext<'_>) -> Result<Self> {
        let params = ctx.parameters;
        let lag = params.duration("min_replicas_max_lag")?;
        Ok(EnoughReplicas {
            // A lag of zero turns the check off.
            wanted: params.integer("min_replicas_to_write", 0, 1024)? as usize
                * usize::from(lag > Nanos::ZERO),
            // Replicas answer every second, and whole seconds are compared.
            lag: Delay::after(lag, Nanos::SECOND),
        })
    }

    /// Whether the check is enabled.
    pub fn matter(&self) -> bool {
        self.wanted > 0
    }

    /// Adds a master to the set that refuses writes, or removes it.
    #[doc(hidden)]
    pub fn reconcile<const W: usize>(
        &self,
        master: Node,
        replicas: Connected,
        (refusing, timer): (SetId, Timer),
        step: &mut Step<'_, W>,
    ) {
        if replicas.linked >= self.wanted {
            step.cancel(timer);
            step.remove(refusing, master);
        } else if replicas.linked + replicas.silent < self.wanted {
            step.cancel(timer);
            step.insert(refusing, master);
        } else if !step.has(refusing, master) && !step.is_armed(timer) {
            step.arm(timer, self.lag);
        }
    }

    #[doc(hidden)] // The released name.
    pub fn tend<const W: usize>(
        &self,
        master: Node,
        replicas: Connected,
        (refusing, timer): (SetId, Timer),
        step: &mut Step<'_, W>,
    ) {
        self.reconcile(master, replicas, (refusing, timer), step)
    }
}

/// The connections of a master to its replicas. The remaining ones are silent.
pub(super) struct Links<const W: usize> {
    /// Replicas that answer.
    pub linked: NodeSet<W>,
    /// Replicas that have closed their connection.
    pub closed: NodeSet<W>,
}

/// The replicas that each master counts (`refreshGoodSlavesCount` in replication.c): only those
/// that are connected to its process and have answered lately. Masters and replicas are nodes or
/// instances.
pub(super) struct GoodReplicas {
    enough: EnoughReplicas,
    /// For each master: its replicas when it last had enough. Empty if it needs none.
    last: Vec<SetId>,
}

impl GoodReplicas {
    /// `copies` exceeds the number of every master.
    pub fn new<const W: usize>(
        ctx: &ProtocolContext<'_>,
        copies: usize,
        registry: &mut Registry<W>,
    ) -> Result<Self> {
        let enough = EnoughReplicas::read(ctx)?;
        let name = format!("{}.good_replicas", ctx.name);
        let count = if enough.matter() { copies } else { 0 };
        let last = (0..count).map(|_| registry.private_set(&name)).collect();
        Ok(GoodReplicas { enough, last })
    }

    pub fn is_enabled(&self) -> bool {
        self.enough.matter()
    }

    /// A master begins anew: with the replicas that attach at its promotion, or with none after its
    /// process has ended.
    pub fn reset<const W: usize>(
        &self,
        master: Node,
        replicas: NodeSet<W>,
        refusing: SetId,
        lag_timer: Timer,
        step: &mut Step<'_, W>,
    ) {
        if let Some(last) = self.last.get(master.index()) {
            step.put_private(*last, replicas);
            step.cancel(lag_timer);
            step.remove(refusing, master);
        }
    }

    /// Decides whether a master refuses writes. Call it for a frozen master too, because
    /// its last answers age.
    pub fn reconcile<const W: usize>(
        &self,
        master: Node,
        Links { linked, closed }: Links<W>,
        refusing: SetId,
        lag_timer: Timer,
        step: &mut Step<'_, W>,
    ) {
        let last = self.last[master.index()];
        let waits = linked.len() < self.enough.wanted && !step.has(refusing, master);
        let silent = (step.get(last) - linked - closed).when(waits);
        step.put_private(last, linked | silent);
        let replicas = Connected {
            linked: linked.len(),
            silent: silent.len(),
        };
        self.enough
            .reconcile(master, replicas, (refusing, lag_timer), step);
    }
}
