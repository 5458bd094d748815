//! A daemon that exits when it cannot join its cluster in time after a start.
//!
//! Where systemd restarts it, that repeats for as long as the cluster is missing. Only the first exit
//! is simulated. When the daemon can join again, its place in the cycle is drawn.

use super::ProtocolContext;
use super::daemons::Daemons;
use crate::automaton::{
    Delay, Nanos, Node, NodeSet, ProcessCommand, Registry, SetId, Step, Timer, Waits,
};
use crate::scenario::error::Result;
use crate::scenario::{ProcessSpec, RestartRule};
use crate::world::step::StepExt;
use quorate_core::variables;

/// The time limit on the start of a protocol's `process`.
pub(crate) struct StartDeadline<const W: usize> {
    process: String,
    daemons: Daemons<W>,
    limit: Nanos,
    /// From an exit until the daemon waits again, if systemd restarts it without end.
    absence: Option<Nanos>,
    vars: Variables,
}

variables! {
    struct Variables {
        /// Nodes whose last start ran out of time.
        exited: SetId,
        /// Nodes whose exits and restarts are being skipped.
        cycling: SetId,
        start_deadline: Waits,
        relaunch: Waits,
    }
}

impl<const W: usize> StartDeadline<W> {
    pub fn new(
        ctx: &ProtocolContext<'_>,
        daemons: Daemons<W>,
        limit: Nanos,
        registry: &mut Registry<W>,
    ) -> Result<Self> {
        Ok(StartDeadline {
            process: ctx.parameters.text("process")?.to_owned(),
            daemons,
            limit,
            absence: None,
            vars: Variables::register(ctx.name, registry),
        })
    }

    /// Learns from the unit what follows an exit.
    pub fn read_unit(&mut self, units: &[ProcessSpec]) {
        let unit = units.iter().find(|unit| unit.name == self.process);
        self.absence = unit.and_then(|unit| {
            let absence = unit.restart_delay.seconds() + unit.start.mean();
            let burst = f64::from(unit.start_limit_burst) * (absence + self.limit.seconds());
            let is_limited = burst > 0.0 && burst <= unit.start_limit_interval.seconds();
            let restarts = matches!(unit.restart, RestartRule::OnFailure | RestartRule::Always);
            (restarts && !is_limited && absence.is_finite()).then(|| Nanos::from_seconds(absence))
        });
    }

    /// The limit in whole seconds, for reasons.
    pub fn seconds(&self) -> usize {
        self.limit.seconds() as usize
    }

    /// Nodes whose last start ran out of time, whether or not they were started again.
    pub fn exited(&self, step: &Step<'_, W>) -> NodeSet<W> {
        step.get(self.vars.exited)
    }

    /// Runs the limit for the `waiting` nodes, and returns those among `able` that join now. Every exit of
    /// the `hopeful` nodes is simulated, because their next start can succeed.
    pub fn admit(
        &self,
        waiting: NodeSet<W>,
        able: NodeSet<W>,
        hopeful: NodeSet<W>,
        step: &mut Step<'_, W>,
    ) -> NodeSet<W> {
        let vars = &self.vars;
        let mut absent = vars.relaunch.nodes(step) & able;
        let absence = self.absence.unwrap_or(Nanos::ZERO);
        for node in (step.get(vars.cycling) & able).when(absence > Nanos::ZERO) {
            if step.chance(absence.seconds() / (absence + self.limit).seconds()) {
                absent.insert(node);
            }
        }
        vars.relaunch.keep(absent, Delay::phase(absence), step);
        let (blocked, joining) = (waiting - able, able - absent);
        step.retain(vars.exited, step.get(self.daemons.world.running) - joining);
        let cycling = ((blocked & self.exited(step)) - hopeful).when(self.absence.is_some());
        step.put(vars.cycling, cycling);
        vars.start_deadline
            .keep(blocked - cycling, Delay::Fixed(self.limit), step);
        joining
    }

    /// Handles a timer if it is one of these; returns the node whose time has run out.
    pub fn expire(&self, timer: Timer, step: &mut Step<'_, W>) -> Option<Node> {
        self.vars.relaunch.over(timer, step);
        self.vars.start_deadline.over(timer, step)
    }

    /// The daemon exits with an error.
    pub fn exit(&self, node: Node, step: &mut Step<'_, W>) {
        step.insert(self.vars.exited, node);
        self.order(ProcessCommand::Exit, NodeSet::single(node), step);
    }

    /// Sends a command to its unit.
    pub fn order(&self, command: ProcessCommand, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        step.order_process(command, &self.process, nodes);
    }
}
