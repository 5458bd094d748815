//! What an outage waited for: from the event that ended it back to the one that began it.
//!
//! The event that ends an outage was armed by an earlier event, that one by another, and so
//! on: the chain of timers without any of which the outage would have ended sooner (the
//! critical path of a project plan). A timer that only asks again and again, as a health
//! check does, hides what it was waiting for; where the event that armed it has changed
//! nothing, the chain goes on with the last event that changed something its owner reads.
//!
//! An outage may also end by accident: a process that nothing starts again runs once more
//! because its machine happens to fail and is repaired. Before that accident nothing was under
//! way, so the service waited for somebody to start the process, not for the accident
//! ([`RuleFinder::waits_in_vain`]).

use super::play::Player;
use super::why::RuleFinder;
use crate::automaton::{Nanos, State, Timer, TimerClass};
use crate::model::Model;
use crate::model::measure::Condition;

/// One event during an outage.
#[derive(Clone, Copy, Debug)]
struct Entry {
    at: Nanos,
    timer: Timer,
    /// The number of the arming that has run out.
    arming: u64,
    /// The number of the first arming of this event, if it makes any.
    first_arming: u64,
    /// Has it changed any set?
    changed: bool,
    /// The automata that read what it has changed, one bit each.
    readers: u128,
    /// It took machines down by chance while nothing was under way that would have ended the
    /// outage: the timer that stands for what was waited for.
    accident: Option<Timer>,
}

/// A part of an outage, and the timer that ran all the while.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Wait {
    /// The timer; where nothing was under way, the one that stands for what somebody should
    /// have done.
    pub timer: Timer,
    /// The beginning of the part.
    pub from: Nanos,
    /// Its end, when the timer ran out.
    pub to: Nanos,
}

/// The events since an outage began.
pub struct Trail<const W: usize> {
    log: Vec<Entry>,
    began: Nanos,
    /// The state before the event that is played.
    before: Option<State<W>>,
    why: Option<RuleFinder<W>>,
    /// The service that is out; none: whichever is.
    service: Option<usize>,
}

impl<const W: usize> Default for Trail<W> {
    fn default() -> Self {
        Trail {
            log: Vec::new(),
            began: Nanos::ZERO,
            before: None,
            why: None,
            service: None,
        }
    }
}

/// The timer that stands for what a service waits for in vain, or any that is down.
fn in_vain<const W: usize>(
    why: &mut Option<RuleFinder<W>>,
    model: &Model<W>,
    service: Option<usize>,
    state: &mut State<W>,
) -> Option<Timer> {
    let why = why.get_or_insert_with(|| RuleFinder::new(model));
    let mut services = 0..model.services().len();
    services.find_map(|index| {
        let is_meant = service.is_none_or(|service| service == index);
        let is_down = model.services()[index].read(state).condition > Condition::Degraded;
        let waits = is_meant && is_down;
        waits
            .then(|| why.waits_in_vain(model, index, state))
            .flatten()
    })
}

impl<const W: usize> Trail<W> {
    /// The trail of one service. [`Trail::default`] asks of all that are down what they wait for
    /// where nothing is under way.
    pub fn of(service: usize) -> Self {
        Trail {
            service: Some(service),
            ..Trail::default()
        }
    }

    /// An outage has begun with the event just played.
    pub fn begin(&mut self, player: &Player<'_, W>) {
        self.log.clear();
        self.began = player.now();
    }

    /// When the outage began.
    pub fn began(&self) -> Nanos {
        self.began
    }

    /// Plays the next event of an outage and remembers it; false where there is none.
    pub fn advance(&mut self, player: &mut Player<'_, W>, end: Nanos) -> bool {
        let next = player.next_arming();
        let first_arming = player.armings() + 1;
        let blank = || player.model().blueprint().blank_state();
        let before = self.before.get_or_insert_with(blank);
        before.copy_from(player.state());
        if player.advance(end).is_none() {
            return false;
        }
        let Some((timer, arming)) = next else {
            return false;
        };
        let model = player.model();
        let (mut any, mut readers) = (false, 0);
        before.each_difference(player.state(), |set| {
            any = true;
            readers |= model.readers(set);
        });
        let by_chance = model.blueprint().timer_info(timer).class == TimerClass::Chance;
        let lost = before.set(model.node_up()) - player.state().set(model.node_up());
        let accident = match by_chance && !lost.is_empty() {
            true => in_vain(&mut self.why, model, self.service, before),
            false => None,
        };
        self.log.push(Entry {
            accident,
            at: player.now(),
            timer,
            arming,
            first_arming,
            changed: any,
            readers,
        });
        true
    }

    /// What an outage waits for that is not over, where nothing is under way that would end it.
    pub fn in_vain(&mut self, player: &Player<'_, W>) -> Option<Timer> {
        let mut state = player.state().clone();
        in_vain(&mut self.why, player.model(), self.service, &mut state)
    }

    /// What the outage waited for, the last first; it is over with the last event played.
    pub fn waits(&self, model: &Model<W>) -> Vec<Wait> {
        let mut waits = Vec::new();
        let mut place = self.log.len().checked_sub(1);
        while let Some(index) = place {
            let event = &self.log[index];
            place = match event.accident {
                Some(_) => None,
                None => self.cause(index, model),
            };
            let wait = Wait {
                timer: event.accident.unwrap_or(event.timer),
                from: place.map_or(self.began, |cause| self.log[cause].at),
                to: event.at,
            };
            if wait.from < wait.to {
                waits.push(wait);
            }
        }
        waits
    }

    /// The event since which this one was waited for; none where that was before the outage.
    fn cause(&self, index: usize, model: &Model<W>) -> Option<usize> {
        let event = &self.log[index];
        let info = model.blueprint().timer_info(event.timer);
        let earlier = &self.log[..index];
        let armed = earlier
            .partition_point(|other| other.first_arming <= event.arming)
            .checked_sub(1);
        let asks_again = match armed {
            Some(armed) => !self.log[armed].changed,
            // A repair that began before the outage waits for nothing else.
            None => info.class == TimerClass::Reaction,
        };
        if !asks_again {
            return armed;
        }
        let since = armed.map_or(0, |armed| armed + 1);
        let heard = self.log[since..index].iter().rposition(|other| {
            let owner = model.blueprint().timer_info(other.timer).owner;
            owner != info.owner && other.readers >> info.owner.0 & 1 == 1
        });
        heard.map(|heard| since + heard).or(armed)
    }
}
