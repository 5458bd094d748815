//! An external or managed service, which fails and recovers by itself.
//!
//! Its signal holds all nodes while it works, whatever their state, and none during an outage.

use crate::automaton::{
    Alike, Automaton, Command, Delay, Life, Mark, NodeSet, Registry, SetId, Step, StreamId, Timer,
    TimerClass,
};
use crate::scenario::dependency::Dependency;

/// The actions by which a fault script begins and ends an outage. Operators do not have them.
pub const STOP: &str = "stop";
pub const START: &str = "start";

pub(crate) struct ExternalService<const W: usize> {
    name: String,
    all: NodeSet<W>,
    works: SetId,
    /// The next outage while it works, the recovery while not.
    next_event: Timer,
    failure: Life,
    repair: Delay,
    repair_stream: StreamId,
}

impl<const W: usize> ExternalService<W> {
    pub fn new(registry: &mut Registry<W>, spec: &Dependency) -> Self {
        let (name, all) = (spec.signal(), registry.all_nodes());
        let works = registry.signal(&name, all);
        registry.mark_external(works);
        let purpose = if spec.is_data { "restore" } else { "failure" };
        ExternalService {
            name,
            all,
            works,
            next_event: registry.timer(&spec.name, purpose, TimerClass::Chance),
            failure: registry.life(&spec.failure, spec.ages),
            repair: registry.delay(&spec.repair),
            repair_stream: registry.stream(&spec.name, "repair"),
        }
    }

    fn is_down(&self, step: &Step<'_, W>) -> bool {
        step.get(self.works).is_empty()
    }

    fn toggle(&self, step: &mut Step<'_, W>) {
        if self.is_down(step) {
            step.put(self.works, self.all);
            step.arm(self.next_event, self.failure.next);
            step.mark(Mark::Return);
        } else {
            step.put(self.works, NodeSet::EMPTY);
            step.arm_from(self.next_event, &self.repair, self.repair_stream);
            step.mark(Mark::Fault);
        }
    }
}

impl<const W: usize> Automaton<W> for ExternalService<W> {
    fn name(&self) -> &str {
        &self.name
    }

    fn reads(&self) -> Vec<SetId> {
        Vec::new()
    }

    fn begin(&self, step: &mut Step<'_, W>) {
        step.put(self.works, self.all);
        step.arm(self.next_event, self.failure.first);
    }

    fn react(&self, _step: &mut Step<'_, W>) {}

    fn fire(&self, _timer: Timer, step: &mut Step<'_, W>) {
        self.toggle(step);
    }

    fn hears(&self, command: &Command<W>) -> bool {
        matches!(command, Command::Operator { protocol, .. } if *protocol == self.name)
    }

    fn obey(&self, command: &Command<W>, step: &mut Step<'_, W>) {
        let due = if self.is_down(step) { START } else { STOP };
        if matches!(command.action_for(&self.name), Some((action, _)) if action == due) {
            step.cancel(self.next_event);
            self.toggle(step);
        }
    }

    fn treats_alike(&self, alike: &mut Alike<W>, _: &Registry<W>) -> bool {
        alike.sets.push(self.works);
        true
    }
}
