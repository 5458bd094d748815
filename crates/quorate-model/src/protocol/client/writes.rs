//! The servers to which the clients can send writes. Only there can writes be lost.

use super::Client;
use super::leg::{Caller, EntryKind, Leg};
use crate::automaton::{NodeSet, Step};
use crate::world::sets::union_of;

impl<const W: usize> Client<W> {
    /// Nothing tells a pooled connection that its primary has been replaced. Call it before the
    /// connection moves on.
    pub(super) fn keep_stale_connections(&self, step: &mut Step<'_, W>) {
        let leg = &self.first;
        for written in &leg.written {
            let Some(stale) = written.stale else { continue };
            let (entry, server) = self.ends(step);
            let connected = step.get(written.kept) | NodeSet::from_iter(server);
            let kept = (connected & step.get(stale)).filter(|server| {
                match (&leg.balancers, leg.entry_kind) {
                    (Some(_), _) => entry
                        .map_or_else(|| self.entries(step), NodeSet::single)
                        .iter()
                        .any(|entry| {
                            self.is_kept(entry, server, step)
                                && leg.behind(entry, step).contains(server)
                        }),
                    (None, EntryKind::Address) => leg.receiver(step).contains(server),
                    (None, _) => leg.reached(None, step).contains(server),
                }
            });
            step.put_private(written.kept, kept);
        }
    }

    /// `target` are the first servers that answer.
    pub(super) fn publish_receivers(&self, target: NodeSet<W>, step: &mut Step<'_, W>) {
        for written in &self.first.written {
            let is_settled = self.settings.is_pooled && !target.is_empty();
            let new = if is_settled {
                NodeSet::EMPTY
            } else {
                self.receivers(&self.first, None, step)
            };
            step.put(written.receivers, target | new | step.get(written.kept));
        }
        for leg in &self.calls {
            for written in &leg.written {
                let servers = union_of(target, |caller| self.receivers(leg, Some(caller), step));
                step.put(written.receivers, servers);
            }
        }
    }

    /// Where the new connections of a caller can end. It cannot tell a replaced primary from the current one.
    fn receivers(&self, leg: &Leg<W>, caller: Caller, step: &Step<'_, W>) -> NodeSet<W> {
        let open = leg.open(caller, step);
        let entries = match (&leg.balancers, leg.entry_kind, leg.discovery) {
            (_, EntryKind::Hosts, Some(_)) => return open & self.announced(step),
            (_, _, Some(discovery)) => return open & step.get(discovery.announced),
            (None, EntryKind::Any, _) => return open,
            (None, EntryKind::Hosts, _) => {
                let current = (open & leg.ok(step)).first();
                return open.filter(|host| current.is_none_or(|current| host <= current));
            }
            _ if caller.is_none() => self.entries(step),
            _ => leg.entries(caller, step),
        };
        union_of(entries, |entry| leg.spread(caller, entry, step).open)
    }
}
