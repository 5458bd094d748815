//! Keepalived's VRRP election: master-down timers, takeover, and conflicts between masters.
//!
//! A master sends an advertisement every `advert_int`. A backup takes over when it has accepted
//! none for `master_down` (some intervals) plus its *skew*, which is shorter for a higher priority.
//!
//! Advertisements that arrive are not simulated: a backup that *follows* a master (hears and
//! accepts it) runs no timer. When it stops following, up to three timers run in turn:
//!
//! 1. `advert_due`, until the master's next advertisement would have come. It starts at
//!    `Delay::phase`, a uniform draw within the interval, and all backups of the master share it.
//! 2. `master_down`, for the remaining intervals.
//! 3. `skew`, after which the backup becomes master.
//!
//! Two masters *meet* at the first advertisement between them, and the lower one steps down.
//! `receives_from` holds the paths that work towards a node, and `reach` those that work both ways.

use super::Keepalived;
use crate::automaton::{Delay, Nanos, Node, NodeSet, Step};
use crate::world::step::StepExt;

/// The first advertisement between two masters that have come into each other's reach.
struct FirstAdvert {
    delay: Delay,
    /// Whether the higher master sends it.
    is_from_higher: bool,
}

impl<const W: usize> Keepalived<W> {
    /// The effective priority: the configured one, changed by the check script and tracked
    /// processes.
    pub(super) fn priority(&self, node: Node, step: &Step<'_, W>) -> u16 {
        let fails = self
            .script
            .as_ref()
            .is_some_and(|script| step.has(script.failing, node));
        self.settings
            .priority(node, fails, self.tracked.change(node, step))
    }

    /// The key by which masters compare: the priority, and then the position in the list of
    /// members, which stands for the IP address. The higher one stays master.
    pub(super) fn rank(&self, node: Node, step: &Step<'_, W>) -> (u16, u16) {
        (
            self.priority(node, step),
            self.settings.position[node.index()],
        )
    }

    /// Starts and stops the timers of all backups and masters to fit who hears whom, and then
    /// updates what depends on the election. Runs after every change.
    pub(super) fn update_election(&self, step: &mut Step<'_, W>) {
        // Tell the other instances of the `vrrp_sync_group` where this one has a fault.
        self.publish_to_group(step);
        let live = self.live(step);
        let advertising = step.get(self.signals.master) & live;
        for backup in step.get(self.signals.backup) & live {
            match self.accepted_master(backup, advertising, step) {
                Some(master) => self.follow_master(backup, master, step),
                None => self.run_master_down_timer(backup, step),
            }
        }
        for master in advertising {
            // A master's schedule is simulated only while a backup's timer depends on it.
            if step.is_armed(self.timers.advert_due.at(master))
                && self.timed_by(master, step).is_empty()
            {
                step.cancel(self.timers.advert_due.at(master));
            }
            self.schedule_meeting(master, advertising, step);
        }
        // Where a lower master cannot hear the higher one, both stay, and the higher repeats its
        // gratuitous ARP. That changes the clients' ARP caches, so they are updated last.
        self.repeat_garp_on_lower_advert(step);
        self.update_arp_caches(step);
    }

    /// The highest master that a backup hears, if the backup accepts it. It rejects one of lower
    /// priority in order to preempt it, unless `nopreempt` is set or `preempt_delay`, which is
    /// timed here, still runs.
    fn accepted_master(
        &self,
        backup: Node,
        advertising: NodeSet<W>,
        step: &mut Step<'_, W>,
    ) -> Option<Node> {
        let heard = advertising & step.get(self.receives_from.at(backup));
        let best = heard.iter().max_by_key(|node| self.rank(*node, step))?;
        let i = backup.index();
        if self.settings.nopreempt[i] {
            return Some(best);
        }
        let lower = self.priority(best, step) < self.priority(backup, step);
        if self.settings.preempt_delay[i].0 == 0 {
            return (!lower).then_some(best);
        }
        let preempt_timer = self.timers.preempt_delay.at(backup);
        if !lower {
            step.cancel(preempt_timer);
            step.remove(self.vars.may_preempt, backup);
        } else if step.has(self.vars.may_preempt, backup) {
            return None;
        } else if !step.is_armed(preempt_timer) {
            step.arm(preempt_timer, Delay::Fixed(self.settings.preempt_delay[i]));
        }
        Some(best)
    }

    /// Makes a backup follow a master. Each advertisement would restart its timer, so none runs.
    fn follow_master(&self, backup: Node, master: Node, step: &mut Step<'_, W>) {
        let heard = Some(master);
        if step.has(self.vars.following, backup)
            && step.node(self.vars.last_master.at(backup)) == heard
        {
            return;
        }
        self.stop_timers(backup, step);
        step.set_count(self.vars.skew_priority.at(backup), 0);
        step.insert(self.vars.following, backup);
        step.set_node(self.vars.last_master.at(backup), heard);
    }

    /// Starts the timer of a backup that accepts no master, unless it runs already.
    fn run_master_down_timer(&self, backup: Node, step: &mut Step<'_, W>) {
        if step.has(self.vars.following, backup) {
            step.remove(self.vars.following, backup);
            let master = step
                .node(self.vars.last_master.at(backup))
                .expect("set by `follow_master`");
            if self.is_lossy(master, backup, step)
                && !step.has(self.receives_from.at(backup), master)
            {
                // A silence from packet loss begins at the last advertisement that arrived, so the
                // whole timer starts now.
                return step.arm(
                    self.timers.master_down.at(backup),
                    Delay::Fixed(self.settings.master_down),
                );
            }
            // Any other loss of the master falls between two advertisements, and the timer has been
            // running since the last.
            step.insert(self.vars.awaiting_missed_advertisement, backup);
            let advert_due = self.timers.advert_due.at(master);
            step.arm_if_idle(advert_due, Delay::phase(self.settings.advert_int));
            return;
        }
        let is_timer_running = step.has(self.vars.awaiting_missed_advertisement, backup)
            || step.has(self.vars.overdue, backup)
            || step.is_armed(self.timers.master_down.at(backup))
            || step.is_armed(self.timers.skew.at(backup));
        if !is_timer_running {
            // It has just entered BACKUP, and starts with a full timer.
            step.set_node(self.vars.last_master.at(backup), None);
            step.arm(
                self.timers.master_down.at(backup),
                Delay::Fixed(self.settings.master_down),
            );
        }
    }

    /// Backups whose timer was set by an advertisement of this master.
    fn timed_by(&self, master: Node, step: &Step<'_, W>) -> NodeSet<W> {
        let runs = |backup: Node| {
            step.node(self.vars.last_master.at(backup)) == Some(master)
                && (step.has(self.vars.awaiting_missed_advertisement, backup)
                    || step.is_armed(self.timers.master_down.at(backup))
                    || step.is_armed(self.timers.skew.at(backup)))
        };
        step.get(self.signals.backup).filter(runs)
    }

    /// Handles the due time of a master's advertisement, whether or not it arrives. The schedule is
    /// simulated while any timer depends on it, so that backups which lose the master at different
    /// times share the same offset.
    pub(super) fn on_advert_due(&self, master: Node, step: &mut Step<'_, W>) {
        let timed = self.timed_by(master, step);
        let waiting = timed & step.get(self.vars.awaiting_missed_advertisement);
        step.remove_all(self.vars.awaiting_missed_advertisement, waiting);
        let rest = self.settings.master_down - self.settings.advert_int;
        for backup in waiting {
            step.arm(self.timers.master_down.at(backup), Delay::Fixed(rest));
        }
        if !timed.is_empty() {
            let interval = Delay::Fixed(self.settings.advert_int);
            step.arm(self.timers.advert_due.at(master), interval);
        }
    }

    /// Starts the skew timer of a backup. Of equal priorities the highest IP address must win, so a
    /// nanosecond is added for each higher position.
    pub(super) fn arm_skew(&self, backup: Node, step: &mut Step<'_, W>) {
        let priority = self.priority(backup, step);
        let lower_addresses = u64::from(self.settings.position[backup.index()]);
        let tie_break = Nanos((self.members.len() as u64).saturating_sub(lower_addresses));
        step.set_count(self.vars.skew_priority.at(backup), u64::from(priority));
        step.arm(
            self.timers.skew.at(backup),
            Delay::Fixed(self.settings.skew(priority) + tie_break),
        );
    }

    /// Lets a backup take over at the end of its skew. A frozen one does so when it resumes.
    pub(super) fn on_skew_expired(&self, backup: Node, step: &mut Step<'_, W>) {
        if !step.has(self.process.works, backup) {
            step.insert(self.vars.overdue, backup);
            return;
        }
        let (before, now) = (
            step.count(self.vars.skew_priority.at(backup)),
            self.priority(backup, step),
        );
        if u64::from(now) < before {
            // The priority fell during the skew. The real daemon lengthens its running timer at
            // that moment, and the model adds the difference here. A rise would shorten the timer
            // by milliseconds, which is ignored.
            let longer = self.settings.skew(now) - self.settings.skew(before as u16);
            step.set_count(self.vars.skew_priority.at(backup), u64::from(now));
            step.arm(self.timers.skew.at(backup), Delay::Fixed(longer));
            return;
        }
        self.become_master(backup, step);
    }

    /// Makes a backup master. It advertises at once, so the masters in reach meet it immediately.
    /// The virtual IP is on its interface only after the delay `add_address`.
    fn become_master(&self, node: Node, step: &mut Step<'_, W>) {
        let rivals = self.advertising(step) & step.get(self.world.reach.at(node));
        let rank = self.rank(node, step);
        self.drop_roles_keep_advert_offset(node, step);
        if rivals.iter().any(|rival| self.rank(rival, step) > rank) {
            // A higher master answers at once, and it is a backup again.
            step.insert(self.signals.backup, node);
            return;
        }
        for rival in rivals {
            self.step_down(rival, step);
        }
        step.insert(self.signals.master, node);
        step.arm(self.timers.add_address.at(node), self.settings.add_address);
    }

    /// Turns a master into a backup without the virtual IP.
    pub(super) fn step_down(&self, node: Node, step: &mut Step<'_, W>) {
        self.drop_roles(node, step);
        step.remove(self.address, node);
        step.insert(self.signals.backup, node);
    }

    /// Lets a master resign with an advertisement of priority 0. The backups that receive it wait
    /// only for their skew.
    pub(super) fn send_priority_zero(&self, node: Node, step: &mut Step<'_, W>) {
        if !step.has(self.signals.master, node) {
            return;
        }
        step.remove(self.signals.master, node);
        for backup in step.get(self.signals.backup) & self.live(step) {
            if !self.arrives(node, backup, step) {
                continue;
            }
            self.stop_timers(backup, step);
            step.set_node(self.vars.last_master.at(backup), None);
            self.arm_skew(backup, step);
        }
    }

    /// Arms the timer until `master` meets a lower master in its reach, or cancels it if there is
    /// none.
    fn schedule_meeting(&self, master: Node, advertising: NodeSet<W>, step: &mut Step<'_, W>) {
        let rank = self.rank(master, step);
        let heard = (advertising & step.get(self.world.reach.at(master))).without(master);
        let lower = heard.iter().find(|rival| self.rank(*rival, step) < rank);
        let meeting = self.timers.masters_meet.at(master);
        match lower {
            None => step.cancel(meeting),
            Some(_) if step.is_armed(meeting) => {}
            Some(rival) => {
                let advert = self.draw_first_advert(master, rival, step);
                // If the higher one sends first, the rival steps down before it is ever heard.
                step.assign(self.vars.unheard, rival, advert.is_from_higher);
                step.arm(meeting, advert.delay);
            }
        }
    }

    /// Draws when the next advertisement of either master comes, and whose it is.
    fn draw_first_advert(&self, higher: Node, lower: Node, step: &mut Step<'_, W>) -> FirstAdvert {
        let took_over_from =
            |new: Node, old: Node| step.node(self.vars.last_master.at(new)) == Some(old);
        let successor = if took_over_from(lower, higher) {
            lower
        } else if took_over_from(higher, lower) {
            higher
        } else {
            // Their schedules are independent: take the earlier of two uniform offsets.
            return FirstAdvert {
                delay: self.settings.first_advert,
                is_from_higher: step.chance(0.5),
            };
        };
        // The successor took over whole intervals plus its skew after an advertisement of the old
        // master. So each interval has two gaps, which end with an advertisement of either.
        let interval = self.settings.advert_int;
        let priority = step.count(self.vars.skew_priority.at(successor)) as u16;
        let gap_to_successor = Nanos(self.settings.skew(priority).0 % interval.0);
        let gap_to_old_master = interval - gap_to_successor;
        // The present moment falls into a gap with a probability proportional to its length.
        let weights = [gap_to_successor.seconds(), gap_to_old_master.seconds()];
        let successor_sends_first = step.choose(&weights) == 0;
        let (gap, is_from_higher) = if successor_sends_first {
            (gap_to_successor, successor == higher)
        } else {
            (gap_to_old_master, successor != higher)
        };
        FirstAdvert {
            delay: Delay::phase(gap),
            is_from_higher,
        }
    }

    /// Lets a master that resumes after a freeze meet the other masters after `delay`.
    ///
    /// If only the daemon was frozen, the kernel has queued their advertisements, and it hears
    /// them. If the whole machine was frozen, nothing is queued, and it sends its overdue
    /// advertisement first. If it is the highest, the others then step down unheard.
    pub(super) fn schedule_meeting_after_thaw(
        &self,
        node: Node,
        delay: Delay,
        step: &mut Step<'_, W>,
    ) {
        let machine_was_frozen = step.has(self.seen.frozen_nodes, node);
        let advertising = self.advertising(step) & step.get(self.world.reach.at(node));
        if advertising.len() > 1
            && let Some(best) = advertising
                .iter()
                .max_by_key(|other| self.rank(*other, step))
        {
            for rival in advertising.without(best) {
                step.assign(self.vars.unheard, rival, machine_was_frozen && best == node);
            }
            step.arm(self.timers.masters_meet.at(best), delay);
        }
    }

    /// Handles a meeting: the masters below `master` step down. Only if it has heard one of them
    /// does it know of the conflict, and send a gratuitous ARP that turns the clients back to it.
    pub(super) fn resolve_masters(&self, master: Node, step: &mut Step<'_, W>) {
        let advertising = self.advertising(step);
        if !advertising.contains(master) {
            return;
        }
        let heard = advertising & step.get(self.world.reach.at(master));
        let rank = self.rank(master, step);
        let mut has_heard_rival = false;
        for rival in heard {
            if self.rank(rival, step) < rank {
                has_heard_rival |= !step.has(self.vars.unheard, rival);
                self.step_down(rival, step);
            }
        }
        if has_heard_rival {
            self.send_garp(master, step);
        }
    }

    /// Stops a backup's countdown to a takeover, and its following of a master.
    fn stop_timers(&self, backup: Node, step: &mut Step<'_, W>) {
        step.cancel(self.timers.master_down.at(backup));
        step.cancel(self.timers.skew.at(backup));
        for id in [
            self.vars.following,
            self.vars.awaiting_missed_advertisement,
            self.vars.overdue,
        ] {
            step.remove(id, backup);
        }
    }

    /// Ends the MASTER or BACKUP state with its timers. Keeps `last_master` and `skew_priority`,
    /// from which `draw_first_advert` derives the schedule of a backup that has become master.
    fn drop_roles_keep_advert_offset(&self, node: Node, step: &mut Step<'_, W>) {
        self.stop_timers(node, step);
        let vars = &self.vars;
        for id in [
            self.signals.master,
            self.signals.backup,
            vars.may_preempt,
            vars.unheard,
            vars.notify_started,
        ] {
            step.remove(id, node);
        }
        for timers in [
            self.timers.add_address,
            self.timers.masters_meet,
            self.timers.preempt_delay,
        ] {
            step.cancel(timers.at(node));
        }
    }

    /// Ends the MASTER or BACKUP state, and forgets everything about it.
    pub(super) fn drop_roles(&self, node: Node, step: &mut Step<'_, W>) {
        self.drop_roles_keep_advert_offset(node, step);
        step.set_node(self.vars.last_master.at(node), None);
        step.set_count(self.vars.skew_priority.at(node), 0);
    }
}
