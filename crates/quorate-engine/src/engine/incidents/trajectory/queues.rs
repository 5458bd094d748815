//! Queues that are followed through time. A fault may be forced at any time before the next event, so the
//! queues never run ahead of the clock: each of their steps is an event.

use super::{CallCache, IncidentDriver, Snapshot, Trajectory};
use crate::automaton::{Disturbance, Nanos};
use crate::engine::SimulationError;
use crate::model::MAX_REACTIONS;

impl<const W: usize> Trajectory<'_, W> {
    /// Makes the next step of the queues an event.
    #[inline]
    pub fn schedule_queues(&mut self) {
        let Some(queues) = &self.current.queues else {
            return;
        };
        let events = &mut self.current.timers.queue;
        let (timer, due) = (queues.queue_timer(), queues.fluid.due());
        if due == Nanos::NEVER {
            events.cancel(timer);
        } else if events.time_of(timer) != Some(due) {
            events.arm(timer, due.since(events.now()));
        }
    }

    /// Passes the state to the queues and their signals to the model, until both agree.
    pub(super) fn follow_queues(&mut self) -> Result<Disturbance, SimulationError> {
        let (mut effects, mut reactions) = (Disturbance::default(), 0);
        let Snapshot {
            state,
            timers,
            queues,
            ..
        } = &mut self.current;
        while let Some(timer) = queues
            .as_mut()
            .and_then(|queues| queues.exchange(state, &mut timers.queue, self.calls.as_deref_mut()))
        {
            reactions += 1;
            if reactions > MAX_REACTIONS {
                return Err(SimulationError::Runaway {
                    at: timers.queue.now(),
                    runaway: self.model.runaway(self.model.owner(timer) as u8),
                });
            }
            let mut driver = IncidentDriver {
                timers,
                sampling: &mut self.sampling,
                background: &self.background,
            };
            let calls = self.calls.as_deref_mut();
            let step = CallCache::fire(calls, self.model, state, &mut driver, timer);
            effects.join(step);
        }
        self.checked(effects)
    }
}
