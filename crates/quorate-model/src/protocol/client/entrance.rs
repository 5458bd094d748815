//! Where the clients' new connections go, if they use a DNS name or a list of hosts.

use super::Client;
use super::leg::{Door, frozen};
use crate::automaton::{NodeSet, Step};

impl<const W: usize> Client<W> {
    /// The nodes at which a new connection arrives in time.
    pub(super) fn entries(&self, step: &Step<'_, W>) -> NodeSet<W> {
        match self.first.door {
            Door::Dns => step.get(self.own.named) & self.first.reached(None, step),
            Door::Hosts => {
                let found = self.first.entries(None, step).at_most(1);
                let ahead = (self.silent_hosts(step)).filter(|host| Some(host) < found.first());
                let wait = self.settings.connect_timeout.times(ahead.len() as u64);
                found.when(wait < self.settings.timeout)
            }
            Door::Any | Door::Address => self.first.entries(None, step),
        }
    }

    /// The hosts of a list on which an attempt lasts until its timeout.
    pub(super) fn silent_hosts(&self, step: &Step<'_, W>) -> NodeSet<W> {
        let leg = &self.first;
        let listed = leg.balancers.as_ref().map_or(leg.domain, |all| all.members);
        listed - (leg.reached(None, step) - frozen(leg.front(), step))
    }

    /// The silent hosts that use up a request's time before it gets to one that works.
    pub(super) fn hosts_in_the_way(&self, step: &Step<'_, W>) -> NodeSet<W> {
        let is_list = self.first.door == Door::Hosts && !self.settings.is_pooled;
        let works = self.first.entries(None, step).first();
        let ahead = (self.silent_hosts(step)).filter(|host| Some(host) < works);
        ahead.when(is_list && self.entries(step).is_empty())
    }

    /// Points the DNS name at a healthy node, if there is one.
    pub(super) fn rename(&self, step: &mut Step<'_, W>) {
        let healthy = self.first.entries(None, step);
        if self.first.door == Door::Dns && !healthy.is_empty() {
            step.put_private(self.own.named, healthy.at_most(1));
        }
    }

    pub(super) fn watch_name(&self, step: &mut Step<'_, W>) {
        if self.first.door == Door::Dns {
            let healthy = self.first.entries(None, step);
            let is_wrong = !healthy.is_empty() && !healthy.intersects(step.get(self.own.named));
            super::keep(self.own.dns, is_wrong.then_some(self.settings.dns), step);
        }
    }
}
