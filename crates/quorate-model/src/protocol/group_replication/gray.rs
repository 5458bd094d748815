//! Gray failures.
//!
//! **Network.** Members talk over TCP, so a one-way cut stops both directions. Loss stalls a connection,
//! which is then a broken path. A commit needs a round trip to a majority.
//!
//! **Disks.** Failure detection does not look at them (S `alive_task`), and a write to a full disk waits
//! for space (D, "How MySQL Handles a Full Disk"). A primary with such a disk therefore keeps its role and
//! commits nothing. A secondary stops commits only with `AFTER`: flow control delays a transaction by at
//! most a second, and its quota stays at 4.5% of the threshold or more (S `pipeline_stats.cc`).
//!
//! A member that refuses client connections stays in the group, but is no donor for a recovery.
//!
//! Not modelled: the backlog that a slow secondary builds up, and a server that aborts on a disk error.

use super::GroupReplication;
use super::settings::Consistency;
use crate::automaton::gray::{Channel, Detector, Transport};
use crate::automaton::{NodeSet, Registry, Step};
use crate::protocol::ProtocolContext;
use crate::scenario::error::Result;

/// The connections between the members.
pub(super) fn channel<const W: usize>(
    ctx: &ProtocolContext<'_>,
    registry: &mut Registry<W>,
) -> Result<Channel> {
    let detector = Detector {
        transport: Transport::Stream,
        interval: Detector::BUSY_INTERVAL,
        timeout: ctx
            .parameters
            .duration("detection")?
            .min(registry.gray.client_timeout),
    };
    Ok(ctx.channel("xcom", detector, ctx.members(), registry))
}

impl<const W: usize> GroupReplication<W> {
    /// The members with a failing disk that commits wait for.
    pub(super) fn awaited_disks(&self, step: &Step<'_, W>) -> NodeSet<W> {
        let awaited = match self.settings.consistency {
            Consistency::After => self.signals.online,
            _ => self.signals.primary,
        };
        self.gray.as_ref().map_or(NodeSet::EMPTY, |gray| {
            gray.disks_failing(step) & step.get(awaited)
        })
    }

    /// The primaries on which a disk or a delay holds a COMMIT for longer than a client waits.
    pub(super) fn held_up(&self, step: &Step<'_, W>) -> NodeSet<W> {
        let Some(gray) = &self.gray else {
            return NodeSet::EMPTY;
        };
        let (disks, size) = (self.awaited_disks(step), step.get(self.signals.view).len());
        step.get(self.signals.primary).filter(|node| {
            let heard = self.heard(node, step);
            let far = gray.too_far(node, heard, step);
            match self.settings.consistency {
                Consistency::After => !(disks | far).is_empty(),
                _ => disks.contains(node) || 2 * (heard - far).len() <= size,
            }
        })
    }
}
