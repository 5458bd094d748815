//! Random hangs of processes. A hung process stays so until a watchdog, an operator, a restart or a
//! reboot ends it.

use crate::automaton::{
    Automaton, Command, Delay, NodeSet, ProcessCommand, Registry, SetId, Step, Timer, TimerClass,
    Timers,
};
use crate::world::step::StepExt;

/// The name of the automaton.
pub const HANGS: &str = "proc.hangs";

/// The hangs of all processes. Their timers run whether or not the process does, so restarts cost
/// nothing; a hang of a process that is not there has no effect.
pub(crate) struct Hangs<const W: usize> {
    every: Delay,
    processes: Vec<(String, NodeSet<W>, Timers)>,
}

impl<const W: usize> Hangs<W> {
    pub fn new(
        registry: &mut Registry<W>,
        every: Delay,
        processes: Vec<(String, NodeSet<W>)>,
    ) -> Self {
        let with_timers = |(name, nodes): (String, NodeSet<W>)| {
            let timers = registry.timers_per_node(&format!("{name}.hang"), TimerClass::Chance);
            (name, nodes, timers)
        };
        Hangs {
            every,
            processes: processes.into_iter().map(with_timers).collect(),
        }
    }
}

impl<const W: usize> Automaton<W> for Hangs<W> {
    fn name(&self) -> &str {
        HANGS
    }

    fn reads(&self) -> Vec<SetId> {
        Vec::new()
    }

    fn commands(&self) -> Vec<&str> {
        vec!["proc"]
    }

    fn begin(&self, step: &mut Step<'_, W>) {
        for (_, nodes, timers) in &self.processes {
            for node in *nodes {
                step.arm(timers.at(node), self.every);
            }
        }
    }

    fn react(&self, _: &mut Step<'_, W>) {}

    fn fire(&self, timer: Timer, step: &mut Step<'_, W>) {
        step.arm(timer, self.every);
        for (name, _, timers) in &self.processes {
            if let Some(node) = timers.node(timer) {
                let nodes = NodeSet::single(node);
                step.order_process(ProcessCommand::Freeze, name, nodes);
            }
        }
    }

    fn hears(&self, _: &Command<W>) -> bool {
        false
    }
}
