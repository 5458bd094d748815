//! Operators: one notices that a condition holds, and acts after a delay, unless the condition
//! clears first. An operator who only inspects periodically (a monthly check) notices it at the
//! next inspection, however long it has held.

use crate::automaton::evaluate::Test;
use crate::automaton::{
    Automaton, Command, Delay, KillTarget, Mark, NodeSet, ProcessCommand, Registry, SetId, Step,
    StreamId, Timer, TimerClass,
};
use crate::scenario::{Notice, OperatorSpec};
use crate::world::step::StepExt;

/// One operator role.
pub struct Operator<const W: usize> {
    name: String,
    when: Test<W>,
    /// Noticing, then acting.
    timer: Timer,
    notices: Delay,
    /// The next inspection, for an operator who is not alerted.
    inspection: Option<Timer>,
    acts: Delay,
    acts_stream: StreamId,
    /// Not empty once the trouble has been noticed.
    noticed: SetId,
    task: Task<W>,
    /// Where the process of the task hangs, if the operator kills it first.
    hung: Option<SetId>,
    all: NodeSet<W>,
}

/// What an operator does.
pub enum Task<const W: usize> {
    /// An action of a protocol: (instance, action).
    Protocol(String, String),
    /// A process is started where it does no work on a running node.
    Process {
        /// Its name.
        name: String,
        /// `systemctl start` or `restart`.
        command: ProcessCommand,
        /// Where it belongs.
        nodes: NodeSet<W>,
        /// Where it works.
        works: SetId,
        /// Running nodes.
        running: SetId,
    },
}

impl<const W: usize> Task<W> {
    fn order(&self, step: &Step<'_, W>) -> Command<W> {
        match self {
            Task::Protocol(protocol, action) => Command::Operator {
                protocol: protocol.clone(),
                action: action.clone(),
                nodes: NodeSet::EMPTY,
            },
            Task::Process {
                name,
                command,
                nodes,
                works,
                running,
            } => {
                let idle = *nodes & (step.get(*running) - step.get(*works));
                Command::Process(*command, name.clone(), idle)
            }
        }
    }
}

impl<const W: usize> Operator<W> {
    /// An operator; `when` is the compiled condition of the specification.
    pub fn new(
        registry: &mut Registry<W>,
        spec: &OperatorSpec,
        when: Test<W>,
        task: Task<W>,
    ) -> Self {
        let name = format!("operator.{}", spec.name);
        Operator {
            when,
            timer: registry.timer(&name, "notice", TimerClass::Chance),
            notices: match &spec.notices {
                Notice::After(time) | Notice::Looking(time) => registry.delay(time),
            },
            inspection: match spec.notices {
                Notice::After(_) => None,
                Notice::Looking(_) => Some(registry.timer(&name, "look", TimerClass::Chance)),
            },
            acts: registry.delay(&spec.acts),
            acts_stream: registry.stream(&name, "act"),
            noticed: registry.private_set(&format!("{name}.knows")),
            task,
            hung: None,
            all: registry.all_nodes(),
            name,
        }
    }
    /// Makes the operator first kill the process on the nodes of `hung`: it may ignore SIGTERM.
    pub(crate) fn killing(self, hung: Option<SetId>) -> Self {
        Operator { hung, ..self }
    }

    fn notice(&self, step: &mut Step<'_, W>) {
        step.put(self.noticed, self.all);
        step.arm_from(self.timer, &self.acts, self.acts_stream);
    }
}

impl<const W: usize> Automaton<W> for Operator<W> {
    fn name(&self) -> &str {
        &self.name
    }

    fn reads(&self) -> Vec<SetId> {
        let mut signals = Vec::new();
        self.when.signals(&mut signals);
        if let Task::Process { works, running, .. } = &self.task {
            signals.extend([*works, *running].into_iter().chain(self.hung));
        }
        signals
    }

    fn commands(&self) -> Vec<&str> {
        match &self.task {
            Task::Protocol(protocol, _) => vec![protocol],
            Task::Process { .. } => vec!["proc"],
        }
    }

    fn begin(&self, step: &mut Step<'_, W>) {
        if let Some(inspection) = self.inspection {
            step.arm(inspection, self.notices);
        }
    }

    fn react(&self, step: &mut Step<'_, W>) {
        let trouble = step.holds(&self.when);
        if !trouble {
            step.cancel(self.timer);
            step.put(self.noticed, NodeSet::EMPTY);
        } else if self.inspection.is_none() && !step.is_armed(self.timer) {
            step.arm(self.timer, self.notices);
        }
    }

    fn fire(&self, timer: Timer, step: &mut Step<'_, W>) {
        if self.inspection == Some(timer) {
            step.arm(timer, self.notices);
            if step.holds(&self.when) && step.get(self.noticed).is_empty() {
                self.notice(step);
            }
            return;
        }
        if step.get(self.noticed).is_empty() {
            self.notice(step);
            return;
        }
        step.put(self.noticed, NodeSet::EMPTY);
        // A recovery by an operator is not counted as a failover.
        step.mark(Mark::Return);
        if let (Some(hung), Task::Process { name, .. }) = (self.hung, &self.task) {
            let kill = ProcessCommand::Kill(KillTarget::All);
            step.order_process(kill, name, step.get(hung));
        }
        step.order(self.task.order(step));
        if self.inspection.is_none() {
            // The operator tries again if the condition persists.
            step.arm(self.timer, self.notices);
        }
    }

    fn hears(&self, _: &Command<W>) -> bool {
        false
    }
}
