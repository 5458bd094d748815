//! Galera's state transfer: a *joiner* gets the missing write sets (IST) or a full copy (SST) from
//! a *donor*. An IST is possible while the donor's write-set cache (gcache) reaches back far
//! enough.
//!
//! A *primary view* is an agreed membership with quorum. Three flags describe a server:
//!
//! - `synced`: it is in the state Synced or Donor now. This ends when it leaves the primary view.
//! - `has_full_data`: its disk has all data of its last primary view. This survives a restart.
//! - `port_open`: it has opened its client port, which it does when first Synced. The port stays
//!   open until the process ends, also during a later transfer.

use super::Galera;
use crate::automaton::{KillTarget, Node, NodeSet, ProcessCommand, Step};

impl<const W: usize> Galera<W> {
    /// Handles a new primary view of `nodes`. The servers that are `up_to_date` become Synced, and
    /// the others queue for a donor unless their transfer is under way.
    pub(super) fn synchronise(
        &self,
        nodes: NodeSet<W>,
        up_to_date: NodeSet<W>,
        step: &mut Step<'_, W>,
    ) {
        let vars = &self.vars;
        let transfers = &self.transfers;
        let already_synced =
            (step.get(vars.synced) & step.get(vars.port_open) & step.get(vars.has_full_data))
                - step.get(transfers.needs_sst)
                - step.get(transfers.absent);
        // Skipping those for which nothing would change saves work in large clusters.
        for node in up_to_date - already_synced {
            self.become_synced(node, step);
        }
        let under_way = self.in_transfer(step);
        for node in (nodes & self.servers) - up_to_date {
            let donor = self.donor_of(node, step);
            if under_way.contains(node) && !nodes.contains(donor) {
                // gcs_group.cpp: the donor is no longer in the group, gu_abort().
                self.order_process(node, ProcessCommand::Kill(KillTarget::All), step);
            } else if !under_way.contains(node) {
                step.remove(vars.synced, node);
                step.remove(vars.has_full_data, node);
                step.insert(transfers.queued, node);
            }
        }
        // Arbitrators have no data to be behind with.
        let arbitrators = nodes - self.servers;
        step.put(
            vars.has_full_data,
            step.get(vars.has_full_data) | arbitrators,
        );
    }

    /// Makes a server Synced, because it has caught up.
    fn become_synced(&self, node: Node, step: &mut Step<'_, W>) {
        let vars = &self.vars;
        for id in [vars.synced, vars.port_open, vars.has_full_data] {
            step.insert(id, node);
        }
        self.end_absence(node, step);
    }

    /// Joiners that have a donor.
    fn in_transfer(&self, step: &Step<'_, W>) -> NodeSet<W> {
        let transfers = &self.transfers;
        step.get(transfers.preparing) | step.get(transfers.copying) | step.get(transfers.finishing)
    }

    fn donor_of(&self, joiner: Node, step: &Step<'_, W>) -> Node {
        Node(step.count(self.transfers.donor_of.at(joiner)) as u16)
    }

    /// The servers in the state Donor/Desynced. The `abandoned` ones still wait for a joiner that
    /// fell silent during an SST.
    pub(super) fn donors(&self, step: &Step<'_, W>) -> NodeSet<W> {
        self.donors_of(step.get(self.transfers.copying), step) | self.abandoned.donors(step)
    }

    #[inline]
    fn donors_of(&self, joiners: NodeSet<W>, step: &Step<'_, W>) -> NodeSet<W> {
        if joiners.is_empty() {
            return joiners;
        }
        let donors = joiners.iter().map(|joiner| self.donor_of(joiner, step));
        donors.collect()
    }

    /// The donors of an SST. They cannot write if `sst_blocks_donor` is set (rsync), which the
    /// caller checks.
    pub(super) fn blocked_donors(&self, step: &Step<'_, W>) -> NodeSet<W> {
        let transfers = &self.transfers;
        let joiners = step.get(transfers.copying) & step.get(transfers.by_sst);
        self.donors_of(joiners, step) | self.abandoned.donors(step)
    }

    /// Gives each queued joiner a Synced donor of its view that serves no other, if there is one.
    /// Galera prefers a donor in the same gmcast.segment.
    pub(super) fn match_donors(&self, step: &mut Step<'_, W>) {
        let transfers = &self.transfers;
        for joiner in step.get(transfers.queued) {
            let serving = step.get(transfers.preparing) | step.get(transfers.copying);
            let taken = self.donors_of(serving, step) | self.abandoned.donors(step);
            let eligible = (step.get(self.vars.synced) & step.get(self.vars.alive)) - taken;
            let eligible = eligible & self.view(joiner, step);
            let segment = |node: &Node| self.settings.segments[node.index()];
            let near = eligible.filter(|node| segment(&node) == segment(&joiner));
            let candidates = if near.is_empty() { eligible } else { near };
            let Some(donor) = self.pick_donor(joiner, candidates, step) else {
                continue;
            };
            step.remove(transfers.queued, joiner);
            step.insert(transfers.preparing, joiner);
            step.assign(
                transfers.by_sst,
                joiner,
                step.has(transfers.needs_sst, joiner),
            );
            step.set_count(transfers.donor_of.at(joiner), u64::from(donor.0));
            step.arm(self.timers.transfer.at(joiner), self.settings.prepare);
        }
    }

    /// Galera takes the first candidate in the order of the members' UUIDs. In a new cluster that is the
    /// order in which they started. Restarts shuffle it, so a donor is no likelier than any other member
    /// to be the one that the clients use. That matters only if it is blocked.
    fn pick_donor(
        &self,
        joiner: Node,
        candidates: NodeSet<W>,
        step: &mut Step<'_, W>,
    ) -> Option<Node> {
        let blocks = self.settings.sst_blocks_donor && step.has(self.transfers.needs_sst, joiner);
        if self.settings.is_new_cluster || !blocks || candidates.len() < 2 {
            return candidates.first();
        }
        let index = step.choose(&vec![1.0; candidates.len()]);
        candidates.iter().nth(index)
    }

    /// Moves a joiner to the next stage of its transfer: handshake, copy, catching up, Synced.
    pub(super) fn advance_transfer(&self, joiner: Node, step: &mut Step<'_, W>) {
        let transfers = &self.transfers;
        let settings = &self.settings;
        let is_sst = step.has(transfers.by_sst, joiner);
        let timer = self.timers.transfer.at(joiner);
        if step.has(transfers.preparing, joiner) {
            step.remove(transfers.preparing, joiner);
            step.insert(transfers.copying, joiner);
            if is_sst {
                // From here on the old data is gone.
                step.insert(transfers.needs_sst, joiner);
            }
            step.arm(
                timer,
                if is_sst {
                    settings.sst_copy
                } else {
                    settings.ist_copy
                },
            );
        } else if step.has(transfers.copying, joiner) {
            step.remove(transfers.copying, joiner);
            step.insert(transfers.finishing, joiner);
            let finish = if is_sst {
                settings.sst_finish
            } else if step.has(self.vars.port_open, joiner) {
                // The server has kept running, so it need not finish its start-up.
                settings.ist_finish_running
            } else {
                settings.ist_finish
            };
            step.arm(timer, finish);
        } else {
            self.clear_transfer(joiner, step);
            self.become_synced(joiner, step);
        }
    }

    fn clear_transfer(&self, joiner: Node, step: &mut Step<'_, W>) {
        let transfers = &self.transfers;
        for id in [
            transfers.queued,
            transfers.preparing,
            transfers.copying,
            transfers.finishing,
            transfers.by_sst,
        ] {
            step.remove(id, joiner);
        }
        step.set_count(transfers.donor_of.at(joiner), 0);
        step.cancel(self.timers.transfer.at(joiner));
    }

    /// The running hosts whose kernel would answer a packet from `node`.
    pub(super) fn hosts_reached(&self, node: Node, step: &Step<'_, W>) -> NodeSet<W> {
        step.get(self.reach.at(node)) & step.get(self.node_running)
    }

    /// Ends the transfer of a joiner that has died or left the primary view. Its donor may stay
    /// blocked.
    pub(super) fn drop_transfer(&self, joiner: Node, step: &mut Step<'_, W>) {
        if self.leaves_donor_waiting(joiner, step) {
            self.abandoned
                .begin(self.donor_of(joiner, step), joiner, step);
        }
        if (self.in_transfer(step) | step.get(self.transfers.queued)).contains(joiner) {
            self.clear_transfer(joiner, step);
        }
    }

    /// Whether a joiner has fallen silent during a copy that blocks its donor.
    fn leaves_donor_waiting(&self, joiner: Node, step: &Step<'_, W>) -> bool {
        let copying_all = step.get(self.transfers.copying) & step.get(self.transfers.by_sst);
        // A graceful shutdown closes the connection before the node goes down.
        self.settings.sst_blocks_donor
            && copying_all.contains(joiner)
            && !step.has(self.mariadb.stopped, joiner)
            && !self
                .hosts_reached(self.donor_of(joiner, step), step)
                .contains(joiner)
    }

    /// Starts the `gcache_window` timer of a server that is missing from the new primary view. When
    /// it expires, the cache has dropped write sets that the server lacks, and it needs an SST.
    /// Without a window the cache covers any absence.
    pub(super) fn begin_absence(&self, node: Node, step: &mut Step<'_, W>) {
        let transfers = &self.transfers;
        let Some(window) = self.settings.gcache_window else {
            return;
        };
        if !step.has(transfers.absent, node) && !step.has(transfers.needs_sst, node) {
            step.insert(transfers.absent, node);
            step.arm(self.timers.gcache_window.at(node), window);
        }
    }

    fn end_absence(&self, node: Node, step: &mut Step<'_, W>) {
        let transfers = &self.transfers;
        step.remove(transfers.needs_sst, node);
        step.remove(transfers.absent, node);
        step.cancel(self.timers.gcache_window.at(node));
    }

    /// Pauses (pace 0) or resumes (pace 1) the timers of the absent servers, because the cache
    /// fills only while a primary view takes writes.
    pub(super) fn pause_gcache_windows(&self, pause: bool, step: &mut Step<'_, W>) {
        let id = self.vars.gcache_window_paused;
        let (absent, paused) = (step.get(self.transfers.absent), step.get(id));
        if pause && paused.is_empty() {
            for node in absent {
                step.pace(self.timers.gcache_window.at(node), 0.0);
            }
            step.put(id, absent);
        } else if !pause && !paused.is_empty() {
            for node in paused & absent {
                step.pace(self.timers.gcache_window.at(node), 1.0);
            }
            step.put(id, NodeSet::EMPTY);
        }
    }
}
