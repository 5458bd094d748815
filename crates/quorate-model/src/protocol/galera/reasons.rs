//! Explains why Galera members cannot serve or write.
//!
//! A *component* is a set of members that reach each other, and a *primary view* is an agreed
//! membership with quorum. Once lost, it is restored automatically only if all members of the last
//! one are back and remember it: in memory (`remembers_primary`), or after a crash from
//! gvwstate.dat. If all of them were restarted, no other member may be present. In every other case
//! an operator must bootstrap the cluster.
//!
//! Members are servers, which hold data, or arbitrators (garbd), which only vote. A server is
//! *Synced* when it has caught up. One that has not gets a full copy (SST) from a *donor*, which
//! cannot write meanwhile if the copy uses rsync (`sst_blocks_donor`).

use super::Galera;
use crate::automaton::{Node, NodeSet, Reason, Step};
use crate::world::sets::first_largest;

/// How members without a primary component get one back.
enum Recovery<const W: usize> {
    /// Without help: the conditions in the header hold.
    Automatic,
    /// When the given members are back.
    Awaits(NodeSet<W>),
    /// Only by an operator's bootstrap.
    Manual,
}

impl<const W: usize> Galera<W> {
    /// The rules of Galera that block service now. Empty if the cluster is recovering by itself, or
    /// if it has no server that could serve.
    pub(super) fn explain(&self, step: &Step<'_, W>) -> Vec<Reason<'_, W>> {
        let in_primary = step.get(self.vars.alive) & step.get(self.vars.in_primary);
        if in_primary.intersects(self.servers) {
            self.explain_despite_primary(in_primary, step)
        } else {
            Vec::from_iter(self.explain_lost_primary(step))
        }
    }

    /// A primary view with a server exists. Reports servers that are cut off from it, and what
    /// blocks its writes.
    fn explain_despite_primary(
        &self,
        in_primary: NodeSet<W>,
        step: &Step<'_, W>,
    ) -> Vec<Reason<'_, W>> {
        let is_cut_off = |node: Node| !self.component(node, step).intersects(in_primary);
        let cut_off = ((step.get(self.vars.alive) & self.servers) - in_primary).filter(is_cut_off);
        let mut reasons = Vec::from_iter(self.no_majority(cut_off, step));
        // The signal `primary` holds only the servers of that view that are Synced or donors.
        let serving = step.get(self.signals.primary);
        let slow = self.throttling(serving, step);
        let writable = std::slice::from_ref(&self.signals.writable);
        let donors = self
            .blocked_donors(step)
            .when(self.settings.sst_blocks_donor);
        if !donors.is_empty() && serving.is_subset(donors) {
            reasons.push(Reason::keyed("galera.only_donor", donors).only_for(writable));
        }
        if !slow.is_empty() {
            reasons.push(Reason::keyed("galera.flow_control", slow).only_for(writable));
        }
        reasons
    }

    /// No server is in a primary view. Reports what the largest component lacks to restore one.
    fn explain_lost_primary(&self, step: &Step<'_, W>) -> Option<Reason<'_, W>> {
        // An arbitrator that is alone in a primary view makes every joining server abort.
        let lone = self.lone_arbitrators(step);
        if !lone.is_empty() {
            return Some(Reason::keyed("galera.arbitrator_alone", lone).needs_operator());
        }
        // If no member runs, consider the servers that could.
        let alive = step.get(self.vars.alive);
        let here = if alive.is_empty() {
            self.servers & step.get(self.node_up)
        } else {
            self.largest_component(alive, step)
        };
        let servers = here & self.servers;
        // No rule of Galera is then to blame. The timeline already shows that the servers are down.
        if servers.is_empty() {
            return None;
        }
        // An arbitrator that could not save gvwstate.dat restarts as a new member. The old one never
        // returns, so waiting for it is in vain, whoever else is back.
        let last = self.newest_remembered_primary(here, step);
        let forgotten = self.without_identity(last, step);
        if !forgotten.is_empty() {
            return Some(Reason::keyed("galera.arbitrator_forgot", forgotten).needs_operator());
        }
        match self.recovery(here, step) {
            Recovery::Automatic => None,
            Recovery::Awaits(missing) if self.needs_all_members(here, step) => {
                let returned = last.len() - missing.len();
                Some(Reason::keyed("galera.members_missing", missing).with([returned, last.len()]))
            }
            Recovery::Awaits(_) => self.no_majority(servers, step),
            Recovery::Manual => Some(self.needs_bootstrap(servers, step)),
        }
    }

    /// Whether "all members are required" explains the wait better than "no majority". That is so
    /// if all of `here` were restarted, because recovery from gvwstate.dat counts no votes, or if
    /// they are a majority that has reunited, which cannot know what the absent members did
    /// meanwhile.
    fn needs_all_members(&self, here: NodeSet<W>, step: &Step<'_, W>) -> bool {
        let last = self.newest_remembered_primary(here, step);
        let votes = |nodes| self.settings.votes(nodes);
        let restarted = (here & step.get(self.vars.remembers_primary)).is_empty();
        restarted || 2 * votes(here & last) > votes(last)
    }

    /// The component with most members.
    fn largest_component(&self, alive: NodeSet<W>, step: &Step<'_, W>) -> NodeSet<W> {
        let member = first_largest(alive, |node| self.component(node, step).len());
        member.map_or(NodeSet::EMPTY, |node| self.component(node, step))
    }

    /// How the members `here` can get a primary view back.
    fn recovery(&self, here: NodeSet<W>, step: &Step<'_, W>) -> Recovery<W> {
        let last = self.newest_remembered_primary(here, step);
        let missing = last - self.remembering_primary(here, step);
        let all_restarted = (here & step.get(self.vars.remembers_primary)).is_empty();
        let nobody_remembers = last.is_empty();
        let member_has_forgotten = missing.intersects(here);
        let outsider_blocks_recovery = all_restarted && !here.is_subset(last);
        if nobody_remembers || member_has_forgotten || outsider_blocks_recovery {
            Recovery::Manual
        } else if missing.is_empty() {
            Recovery::Automatic
        } else {
            Recovery::Awaits(missing)
        }
    }

    /// The reason "x of y votes is not a majority", with the votes in the component of the first of
    /// `nodes`. `None` if there are no nodes.
    fn no_majority(&self, nodes: NodeSet<W>, step: &Step<'_, W>) -> Option<Reason<'_, W>> {
        let first = nodes.first()?;
        let last = self.last_primary(first, step);
        let votes = |nodes| self.settings.votes(nodes) as usize;
        let here = votes(self.component(first, step) & last);
        Some(Reason::keyed("galera.no_majority", nodes).with([here, votes(last)]))
    }

    /// The reason that asks for a bootstrap. Unless a server has `safe_to_bootstrap: 1`, the
    /// operator must set that flag first.
    fn needs_bootstrap(&self, servers: NodeSet<W>, step: &Step<'_, W>) -> Reason<'_, W> {
        let safe = servers & step.get(self.vars.safe_to_bootstrap);
        let reason = if safe.is_empty() {
            Reason::keyed("galera.unsafe_to_bootstrap", servers).with([servers.len()])
        } else {
            Reason::keyed("galera.safe_to_bootstrap", safe)
        };
        reason.needs_operator()
    }
}
