//! The software of a pod, guest, clustered role or Pacemaker resource, where `[environment]` lets it
//! crash, hang or be released.
//!
//! It is a process on every node of the protocol, and matters only where the part runs.

use super::ProtocolContext;
use crate::automaton::{KillTarget, NodeSet, ProcessCommand, SetId, Step};
use crate::world::process::ProcessSignals;
use crate::world::step::StepExt;

pub(crate) struct Software<const W: usize> {
    name: String,
    nodes: NodeSet<W>,
    process: ProcessSignals,
    running: SetId,
}

impl<const W: usize> Software<W> {
    /// The software of a part, if the scenario has it.
    pub fn of(ctx: &ProtocolContext<'_>, part: &str) -> Option<Self> {
        let name = format!("{}.{part}", ctx.name);
        let (_, process) = ctx.processes.iter().find(|(other, _)| *other == name)?;
        Some(Software {
            name,
            nodes: ctx.members(),
            process: *process,
            running: ctx.signals.running,
        })
    }

    pub fn reads(&self) -> [SetId; 6] {
        let ProcessSignals {
            works,
            present,
            active,
            frozen,
            stopped,
        } = self.process;
        [works, present, active, frozen, stopped, self.running]
    }

    /// The running nodes that are not in a signal of the process.
    fn lacking(&self, signal: SetId, step: &Step<'_, W>) -> NodeSet<W> {
        (self.nodes & step.get(self.running)) - step.get(signal)
    }

    /// Nodes on which it would not serve, for any reason.
    pub fn broken(&self, step: &Step<'_, W>) -> NodeSet<W> {
        self.lacking(self.process.works, step)
    }

    /// Nodes on which it has ended or is starting.
    pub fn inactive(&self, step: &Step<'_, W>) -> NodeSet<W> {
        self.lacking(self.process.active, step)
    }

    /// Nodes on which it has been stopped for a release.
    pub fn stopped(&self, step: &Step<'_, W>) -> NodeSet<W> {
        step.get(self.process.stopped)
    }

    pub fn hung(&self, step: &Step<'_, W>) -> NodeSet<W> {
        step.get(self.process.frozen)
    }

    /// Nodes on which it has crashed or hangs. A health check sees these, but no bad release.
    pub fn failed(&self, step: &Step<'_, W>) -> NodeSet<W> {
        (self.lacking(self.process.present, step) - self.stopped(step)) | self.hung(step)
    }

    /// Ends its crashes and hangs on nodes where the part is not running, or starts anew.
    pub fn reset(&self, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        let failed = self.failed(step) & nodes;
        if !failed.is_empty() {
            for order in [ProcessCommand::Kill(KillTarget::All), ProcessCommand::Start] {
                step.order_process(order, &self.name, failed);
            }
        }
    }

    /// Calls `reset` for all nodes on which the part is not running.
    pub fn reset_except(&self, running: NodeSet<W>, step: &mut Step<'_, W>) {
        self.reset(self.nodes - running, step);
    }
}
