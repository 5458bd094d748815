//! The VRRP election: master-down timers, skew, takeover, and conflicts between masters.

use super::Keepalived;
use crate::automaton::{Delay, Nanos, Node, NodeSet, Step};
use crate::world::step::StepExt;

impl<const W: usize> Keepalived<W> {
    pub(super) fn priority(&self, node: Node, step: &Step<'_, W>) -> u16 {
        let fails = self
            .script
            .as_ref()
            .is_some_and(|script| step.has(script.failing, node));
        self.settings
            .priority(node, fails, self.tracked.change(node, step))
    }

    /// Of two holders the one of higher rank stays.
    pub(super) fn rank(&self, node: Node, step: &Step<'_, W>) -> (u16, u16) {
        (
            self.priority(node, step),
            self.settings.position[node.index()],
        )
    }

    /// Brings every backup and every pair of holders in line with who hears whom.
    pub(super) fn settle(&self, step: &mut Step<'_, W>) {
        self.publish_to_group(step);
        let live = self.live(step);
        let speaking = step.get(self.signals.master) & live;
        for backup in step.get(self.signals.backup) & live {
            match self.accepted_master(backup, speaking, step) {
                Some(holder) => self.hold(backup, holder, step),
                None => self.release(backup, step),
            }
        }
        for holder in speaking {
            if step.is_armed(self.timers.beat.at(holder)) && self.timed_by(holder, step).is_empty()
            {
                step.cancel(self.timers.beat.at(holder));
            }
            self.notice_rivals(holder, speaking, step);
        }
        self.answer_rivals(step);
        self.follow_caches(step);
    }

    /// The best holder whose advertisements a backup hears and accepts.
    fn accepted_master(
        &self,
        backup: Node,
        speaking: NodeSet<W>,
        step: &mut Step<'_, W>,
    ) -> Option<Node> {
        let heard = speaking & step.get(self.hears.at(backup));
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

    /// A backup hears an accepted holder: its timer starts again and again.
    fn hold(&self, backup: Node, holder: Node, step: &mut Step<'_, W>) {
        let heard = Some(holder);
        if step.has(self.vars.held, backup) && step.node(self.vars.heard.at(backup)) == heard {
            return;
        }
        self.stop_timers(backup, step);
        step.set_count(self.vars.skewed_by.at(backup), 0);
        step.insert(self.vars.held, backup);
        step.set_node(self.vars.heard.at(backup), heard);
    }

    /// A backup hears nobody whom it accepts: its timer runs. It was set by the last
    /// advertisement of the holder, one interval before the next one is due.
    fn release(&self, backup: Node, step: &mut Step<'_, W>) {
        if step.has(self.vars.held, backup) {
            step.remove(self.vars.held, backup);
            let holder = step
                .node(self.vars.heard.at(backup))
                .expect("set by `hold`");
            if self.is_lossy(holder, backup, step) && !step.has(self.hears.at(backup), holder) {
                return step.arm(
                    self.timers.wait.at(backup),
                    Delay::Fixed(self.settings.down),
                );
            }
            step.insert(self.vars.awaiting_missed_advertisement, backup);
            let beat = self.timers.beat.at(holder);
            step.arm_if_idle(beat, Delay::phase(self.settings.advert_int));
            return;
        }
        let waits = step.has(self.vars.awaiting_missed_advertisement, backup)
            || step.has(self.vars.overdue, backup)
            || step.is_armed(self.timers.wait.at(backup))
            || step.is_armed(self.timers.skew.at(backup));
        if !waits {
            step.set_node(self.vars.heard.at(backup), None);
            step.arm(
                self.timers.wait.at(backup),
                Delay::Fixed(self.settings.down),
            );
        }
    }

    /// Backups whose timer was set by an advertisement of this holder.
    fn timed_by(&self, holder: Node, step: &Step<'_, W>) -> NodeSet<W> {
        let runs = |backup: Node| {
            step.node(self.vars.heard.at(backup)) == Some(holder)
                && (step.has(self.vars.awaiting_missed_advertisement, backup)
                    || step.is_armed(self.timers.wait.at(backup))
                    || step.is_armed(self.timers.skew.at(backup)))
        };
        step.get(self.signals.backup).filter(runs)
    }

    /// Handles the due time of a holder's advertisement, whether or not it arrives. The schedule is
    /// simulated while any timer depends on it, so that backups which lose the holder at different
    /// times share the same offset.
    pub(super) fn on_advert_due(&self, holder: Node, step: &mut Step<'_, W>) {
        let timed = self.timed_by(holder, step);
        let waiting = timed & step.get(self.vars.awaiting_missed_advertisement);
        step.remove_all(self.vars.awaiting_missed_advertisement, waiting);
        let rest = self.settings.down - self.settings.advert_int;
        for backup in waiting {
            step.arm(self.timers.wait.at(backup), Delay::Fixed(rest));
        }
        if !timed.is_empty() {
            let interval = Delay::Fixed(self.settings.advert_int);
            step.arm(self.timers.beat.at(holder), interval);
        }
    }

    /// Of equal backups the highest address wins the race, by a nanosecond.
    pub(super) fn arm_skew(&self, backup: Node, step: &mut Step<'_, W>) {
        let priority = self.priority(backup, step);
        let lower_addresses = u64::from(self.settings.position[backup.index()]);
        let tie_break = Nanos((self.members.len() as u64).saturating_sub(lower_addresses));
        step.set_count(self.vars.skewed_by.at(backup), u64::from(priority));
        step.arm(
            self.timers.skew.at(backup),
            Delay::Fixed(self.settings.skew(priority) + tie_break),
        );
    }

    pub(super) fn skew_is_over(&self, backup: Node, step: &mut Step<'_, W>) {
        if !step.has(self.process.works, backup) {
            step.insert(self.vars.overdue, backup);
            return;
        }
        let (before, now) = (
            step.count(self.vars.skewed_by.at(backup)),
            self.priority(backup, step),
        );
        if u64::from(now) < before {
            // The priority fell meanwhile, and the running timer was shifted.
            let longer = self.settings.skew(now) - self.settings.skew(before as u16);
            step.set_count(self.vars.skewed_by.at(backup), u64::from(now));
            step.arm(self.timers.skew.at(backup), Delay::Fixed(longer));
            return;
        }
        self.become_master(backup, step);
    }

    /// A backup becomes holder and advertises at once.
    fn become_master(&self, node: Node, step: &mut Step<'_, W>) {
        let rivals = self.advertising(step) & step.get(self.world.reach.at(node));
        let rank = self.rank(node, step);
        self.drop_roles_keep_timing(node, step);
        if rivals.iter().any(|rival| self.rank(rival, step) > rank) {
            // A better one answers at once.
            step.insert(self.signals.backup, node);
            return;
        }
        for rival in rivals {
            self.step_down(rival, step);
        }
        step.insert(self.signals.master, node);
        step.arm(self.timers.take.at(node), self.settings.take);
    }

    pub(super) fn step_down(&self, node: Node, step: &mut Step<'_, W>) {
        self.drop_roles(node, step);
        step.remove(self.address, node);
        step.insert(self.signals.backup, node);
    }

    /// A holder leaves with priority 0: the backups that hear it wait for their skew only.
    pub(super) fn leave(&self, node: Node, step: &mut Step<'_, W>) {
        if !step.has(self.signals.master, node) {
            return;
        }
        step.remove(self.signals.master, node);
        for backup in step.get(self.signals.backup) & self.live(step) {
            if !self.arrives(node, backup, step) {
                continue;
            }
            self.stop_timers(backup, step);
            step.set_node(self.vars.heard.at(backup), None);
            self.arm_skew(backup, step);
        }
    }

    /// Two holders that can hear each other will do so at the next
    /// advertisement of either.
    fn notice_rivals(&self, holder: Node, speaking: NodeSet<W>, step: &mut Step<'_, W>) {
        let rank = self.rank(holder, step);
        let heard = (speaking & step.get(self.world.reach.at(holder))).without(holder);
        let lower = heard.iter().find(|rival| self.rank(*rival, step) < rank);
        let meet = self.timers.meet.at(holder);
        match lower {
            None => step.cancel(meet),
            Some(_) if step.is_armed(meet) => {}
            Some(rival) => {
                let (delay, unheard) = self.next_advert(holder, rival, step);
                step.assign(self.vars.unheard, rival, unheard);
                step.arm(meet, delay);
            }
        }
    }

    /// The time to the next advertisement of either holder, and whether it is that of the better
    /// one, who then never hears the other. Where one took over after the silence of the other,
    /// its advertisements come its skew later, so the gaps are the skew and the rest of the
    /// interval.
    fn next_advert(&self, holder: Node, rival: Node, step: &mut Step<'_, W>) -> (Delay, bool) {
        let follows =
            |later: Node, first: Node| step.node(self.vars.heard.at(later)) == Some(first);
        let later = if follows(rival, holder) {
            rival
        } else if follows(holder, rival) {
            holder
        } else {
            return (self.settings.first_advert, step.chance(0.5));
        };
        let interval = self.settings.advert_int;
        let priority = step.count(self.vars.skewed_by.at(later)) as u16;
        let offset = Nanos(self.settings.skew(priority).0 % interval.0);
        let gaps = [offset, interval - offset];
        let gap = step.choose(&[gaps[0].seconds(), gaps[1].seconds()]);
        // The first gap ends with the later one's.
        (Delay::phase(gaps[gap]), (gap == 0) == (later == holder))
    }

    /// A holder that was frozen meets the others when it has read what was queued; a machine that
    /// stood still has nothing to read, and sends what is overdue.
    pub(super) fn meet_after(&self, node: Node, delay: Delay, step: &mut Step<'_, W>) {
        let node_was_frozen = step.has(self.seen.frozen, node);
        let speaking = self.advertising(step) & step.get(self.world.reach.at(node));
        if speaking.len() > 1
            && let Some(best) = speaking.iter().max_by_key(|other| self.rank(*other, step))
        {
            for rival in speaking.without(best) {
                step.assign(self.vars.unheard, rival, node_was_frozen && best == node);
            }
            step.arm(self.timers.meet.at(best), delay);
        }
    }

    /// Holders have heard each other: the lower ones step down.
    pub(super) fn resolve_masters(&self, holder: Node, step: &mut Step<'_, W>) {
        let speaking = self.advertising(step);
        if !speaking.contains(holder) {
            return;
        }
        let heard = speaking & step.get(self.world.reach.at(holder));
        let rank = self.rank(holder, step);
        let mut hears = false;
        for rival in heard {
            if self.rank(rival, step) < rank {
                hears |= !step.has(self.vars.unheard, rival);
                self.step_down(rival, step);
            }
        }
        if hears {
            self.announce(holder, step);
        }
    }

    fn stop_timers(&self, backup: Node, step: &mut Step<'_, W>) {
        step.cancel(self.timers.wait.at(backup));
        step.cancel(self.timers.skew.at(backup));
        for id in [
            self.vars.held,
            self.vars.awaiting_missed_advertisement,
            self.vars.overdue,
        ] {
            step.remove(id, backup);
        }
    }

    fn drop_roles_keep_timing(&self, node: Node, step: &mut Step<'_, W>) {
        self.stop_timers(node, step);
        let vars = &self.vars;
        for id in [
            self.signals.master,
            self.signals.backup,
            vars.may_preempt,
            vars.unheard,
            vars.notified,
        ] {
            step.remove(id, node);
        }
        for timers in [
            self.timers.take,
            self.timers.meet,
            self.timers.preempt_delay,
        ] {
            step.cancel(timers.at(node));
        }
    }

    /// Neither holder nor backup any more, and no timer of either runs.
    pub(super) fn drop_roles(&self, node: Node, step: &mut Step<'_, W>) {
        self.drop_roles_keep_timing(node, step);
        step.set_node(self.vars.heard.at(node), None);
        step.set_count(self.vars.skewed_by.at(node), 0);
    }
}
