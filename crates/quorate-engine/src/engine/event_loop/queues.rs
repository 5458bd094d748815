//! The event loop of a model whose queues are followed through time: changes of the queues become
//! events, and events change the queues.

use super::{CallCache, EventLoop, Touched};
use crate::automaton::Nanos;
use crate::engine::load::dynamics::Fluid;
use crate::model::MAX_REACTIONS;

impl<'m, const W: usize> EventLoop<'m, W> {
    /// Leaves the queues out, for an analysis of the cluster at rest.
    pub(crate) fn without_queues(mut self) -> Self {
        self.dynamics = None;
        self
    }

    /// The queues, if they are followed.
    pub(crate) fn fluid(&self) -> Option<&Fluid<'m>> {
        self.dynamics.as_ref().map(|dynamics| &dynamics.fluid)
    }

    pub(crate) fn fluid_mut(&mut self) -> Option<&mut Fluid<'m>> {
        self.dynamics.as_mut().map(|dynamics| &mut dynamics.fluid)
    }

    /// [`EventLoop::advance`] with queues.
    #[inline(never)]
    pub(super) fn advance_with_queues(&mut self, end: Nanos) -> Option<Touched> {
        self.schedule_queues(end)?;
        let timer = self.begin_event(end)?;
        self.trace_queues();
        let is_traced = self.trace_before(timer);
        let owner = self.dynamics.as_ref().filter(|queues| queues.owns(timer));
        let queue_arming = owner.map(|dynamics| dynamics.arming);
        if let Some((tracer, arming)) = self.tracer.as_mut().zip(queue_arming) {
            tracer.was_armed_by(arming);
        }
        self.clock.queue.pop_firing(timer);
        let (model, state, clock) = (self.model, &mut self.state, &mut self.clock);
        let disturbance = CallCache::fire(self.calls.as_deref_mut(), model, state, clock, timer);
        self.clock.queue.end_event();
        let mut touched = self.apply_disturbance(disturbance);
        if queue_arming.is_some() || touched.measures & model.load_bit() != 0 {
            let more = self.follow_queues();
            touched.measures |= more.measures;
            touched.blames |= more.blames;
        }
        if is_traced {
            self.trace_after(timer, &disturbance);
        }
        Some(touched)
    }

    fn trace_queues(&mut self) {
        if let Some((tracer, dynamics)) = self.tracer.as_mut().zip(self.dynamics.as_ref()) {
            dynamics.trace(tracer, self.clock.queue.now(), &self.state);
        }
    }

    /// Lets the queues run up to the next event, and makes their first change an event.
    fn schedule_queues(&mut self, end: Nanos) -> Option<()> {
        let next = self.next_time().map_or(end, |time| time.min(end));
        let dynamics = self.dynamics.as_mut().filter(|_| self.failure.is_none())?;
        while dynamics.fluid.due() < next {
            let at = dynamics.fluid.due();
            if dynamics.fluid.wake() {
                let delay = at.since(self.clock.queue.now());
                self.clock.queue.arm(dynamics.timer(), delay);
                break;
            }
        }
        Some(())
    }

    /// Passes the state to the queues and their signals to the model, until both agree.
    pub(super) fn follow_queues(&mut self) -> Touched {
        let mut touched = Touched {
            measures: self.model.load_bit(),
            blames: 0,
        };
        for _ in 0..MAX_REACTIONS {
            let Some(dynamics) = &mut self.dynamics else {
                return touched;
            };
            let Some(timer) = dynamics.exchange(
                &mut self.state,
                &mut self.clock.queue,
                self.calls.as_deref_mut(),
            ) else {
                return touched;
            };
            let step = CallCache::fire(
                self.calls.as_deref_mut(),
                self.model,
                &mut self.state,
                &mut self.clock,
                timer,
            );
            let more = self.apply_disturbance(step);
            touched.measures |= more.measures;
            touched.blames |= more.blames;
        }
        let load = self.model.automata().position(|part| part.name() == "load");
        self.run_away(load.unwrap_or_default() as u8);
        touched
    }
}
