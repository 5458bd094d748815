//! The check script that each daemon runs beside the election.
//!
//! A run starts every `interval`, counted from start to start (KS
//! vrrp_script_thread). It passes, fails, or hangs; a hanging run gets SIGTERM
//! after `timeout` (unset: `interval`) and counts as one failure, so a hang costs
//! one interval more than a failure (M 3h, 3). From 2.3.3 on a run that is due while
//! the last one still runs is left out: with `timeout` unset a hang is a failure in
//! every second interval (`overlap`, vrrp_scheduler.c). `fall` failures in a row make the
//! script count as failed, `rise` successes in a row as passing; at the start of
//! a daemon the first result decides either way (KS vrrp_init_script).
//!
//! With a weight the effective priority changes, between 1 and 254: by a
//! negative weight while it fails, by a positive one while it passes. The state
//! never becomes FAULT, and with `nopreempt` nothing moves at all (M 3n). Without
//! a weight a failure is FAULT, and a holder takes its leave (M 3w).
//!
//! Runs are only simulated while the belief differs from the truth or results in a row are being
//! counted; the phase of the first run is then unknown, U(0, interval). A daemon that was frozen
//! starts a new phase. The time that a run takes when it does not hang is not modelled (some tens
//! of ms).
//!
//! If the checked process recovers during a hanging run, the real script would return at once. To
//! save an event, the model lets the run last until its time-out, and takes its result from the
//! state at that time.
//!
//! KS cites keepalived's source, and M an experiment of this project's lab.

use super::Keepalived;
use crate::automaton::{Counters, Delay, Nanos, Node, NodeSet, Registry, SetId, Step, Timers};
use crate::protocol::optional_set::OptionalSet;
use crate::protocol::{ProtocolContext, Resolver};
use crate::scenario::error::Result;
use crate::world::step::StepExt;
use quorate_core::variables;

/// The script, and what each daemon believes of it.
pub struct Script<const W: usize> {
    /// Where a run passes, unless it hangs.
    ok: OptionalSet<W>,
    hang: OptionalSet<W>,
    interval: Nanos,
    timeout: Nanos,
    /// From the end of a hung run to the next one.
    rest: Nanos,
    fall: u64,
    rise: u64,
    pub weightless: bool,
    /// Nodes whose daemon believes that the script fails.
    pub failing: SetId,
    pub runs: Runs,
}

variables! {
    pub struct Runs {
        /// Nodes where a run hangs at this moment.
        hung: SetId,
        /// Nodes whose daemon has had no result yet.
        untried: SetId,
        /// Results in a row that contradict the belief.
        contrary: Counters,
        /// The start of the next run, or the time-out of a hung one.
        pub check: Timers,
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Outcome {
    Pass,
    Fail,
    Hang,
}

impl<const W: usize> Script<W> {
    /// Registers the script, if the scenario has one. `NAME.demoted` exists either way.
    pub fn read(
        ctx: &ProtocolContext<'_>,
        registry: &mut Registry<W>,
        members: NodeSet<W>,
    ) -> Result<Option<Self>> {
        let params = ctx.parameters;
        let name = ctx.name;
        let interval = params.positive_duration("track_script.interval")?;
        let timeout = match params.text("track_script.timeout") {
            Ok(text) if text.trim().is_empty() => interval,
            _ => params.positive_duration("track_script.timeout")?,
        };
        let skips = params.word("track_script.overlap", &[("run", false), ("skip", true)])?;
        if timeout > interval && !skips {
            let message = "a timeout longer than `interval` is not modelled";
            return Err(params
                .error("track_script.timeout", message)
                .help("omit it, so that it equals the interval, or write release = \"2.3.3\""));
        }
        let (fall, rise) = (
            params.integer("track_script.fall", 1, 1000)?,
            params.integer("track_script.rise", 1, 1000)?,
        );
        let weight = params.integer("track_script.weight", -253, 253)?;
        let hang = OptionalSet::read(ctx, "track_script.hang", NodeSet::EMPTY)?;
        let failing = registry.signal(&format!("{name}.demoted"), members);
        let ok = OptionalSet::read(ctx, "track_script.ok", members)?;
        if !ok.is_given() {
            if hang.is_given() {
                let message = "a script that can hang needs `track_script.ok`";
                return Err(params
                    .error("track_script.hang", message)
                    .help("name the nodes where it passes, e.g. ok = \"proc.nginx\""));
            }
            return Ok(None);
        }
        Ok(Some(Script {
            ok,
            hang,
            interval,
            timeout,
            rest: if skips {
                interval.times(timeout.0 / interval.0 + 1) - timeout
            } else {
                interval - timeout
            },
            fall: fall as u64,
            rise: rise as u64,
            weightless: weight == 0,
            failing,
            runs: Runs::register(name, registry),
        }))
    }

    pub fn link(&mut self, resolve: &Resolver<'_, W>) -> Result<()> {
        self.ok.link(resolve)?;
        self.hang.link(resolve)
    }

    pub fn signals(&self, signals: &mut Vec<SetId>) {
        self.ok.signals(signals);
        self.hang.signals(signals);
    }

    pub fn hanging(&self, step: &Step<'_, W>) -> NodeSet<W> {
        self.hang.value(step)
    }

    pub fn passing(&self, step: &Step<'_, W>) -> NodeSet<W> {
        self.ok.value(step) - self.hanging(step)
    }

    fn outcome(&self, node: Node, step: &Step<'_, W>) -> Outcome {
        if self.hanging(step).contains(node) {
            Outcome::Hang
        } else if self.ok.value(step).contains(node) {
            Outcome::Pass
        } else {
            Outcome::Fail
        }
    }

    /// Whether another run has to be simulated.
    fn undecided(&self, node: Node, step: &Step<'_, W>) -> bool {
        let passes = self.outcome(node, step) == Outcome::Pass;
        passes == step.has(self.failing, node) || step.count(self.runs.contrary.at(node)) > 0
    }

    /// A run has ended. True if the belief has changed, or is the first one.
    fn count(&self, node: Node, passed: bool, step: &mut Step<'_, W>) -> bool {
        let contrary = self.runs.contrary.at(node);
        let fails = step.has(self.failing, node);
        let first = step.has(self.runs.untried, node);
        step.remove(self.runs.untried, node);
        if passed != fails {
            step.set_count(contrary, 0);
            return first;
        }
        let in_a_row = step.count(contrary) + 1;
        let needed = if fails { self.rise } else { self.fall };
        if !first && in_a_row < needed {
            step.set_count(contrary, in_a_row);
            return false;
        }
        step.set_count(contrary, 0);
        step.assign(self.failing, node, !passed);
        true
    }

    pub fn forget(&self, node: Node, step: &mut Step<'_, W>) {
        for id in [self.failing, self.runs.hung, self.runs.untried] {
            step.remove(id, node);
        }
        step.set_count(self.runs.contrary.at(node), 0);
        step.cancel(self.runs.check.at(node));
    }
}

impl<const W: usize> Keepalived<W> {
    /// Whether a script without weight, a tracked process or the sync group keeps the node in
    /// FAULT.
    pub(super) fn checks_force_fault(&self, node: Node, step: &Step<'_, W>) -> bool {
        self.process_or_group_forces_fault(node, step)
            || self.script.as_ref().is_some_and(|script| {
                script.weightless
                    && (step.has(script.failing, node) || step.has(script.runs.untried, node))
            })
    }

    /// The first run of a new daemon: its result decides at once.
    pub(super) fn first_check(&self, node: Node, step: &mut Step<'_, W>) {
        let Some(script) = &self.script else { return };
        match script.outcome(node, step) {
            Outcome::Pass => {}
            Outcome::Fail => step.insert(script.failing, node),
            Outcome::Hang => {
                step.insert(script.runs.untried, node);
                step.insert(script.runs.hung, node);
                step.arm(script.runs.check.at(node), Delay::Fixed(script.timeout));
            }
        }
    }

    /// Schedules runs on each node whose daemon's belief differs from the truth.
    pub(super) fn watch_checks(&self, step: &mut Step<'_, W>) {
        let Some(script) = &self.script else { return };
        for node in self.live(step) & (self.daemons(step) - step.get(self.vars.starting)) {
            let check = script.runs.check.at(node);
            if script.undecided(node, step) {
                step.arm_if_idle(check, Delay::phase(script.interval));
            } else if !step.has(script.runs.hung, node) {
                step.cancel(check);
            }
        }
    }

    /// Handles the timer of the check script: a run starts, or a hung one has been stopped.
    pub(super) fn checked(&self, script: &Script<W>, node: Node, step: &mut Step<'_, W>) {
        let was_hung = step.has(script.runs.hung, node);
        step.remove(script.runs.hung, node);
        // `self.process` is the keepalived daemon. While it is frozen it runs no script, and its
        // checks start anew when it resumes.
        if !step.has(self.process.works, node) {
            return;
        }
        let check = script.runs.check.at(node);
        if was_hung {
            self.count_result(script, node, step);
            if !script.undecided(node, step) {
                return;
            }
            if script.rest > Nanos::ZERO {
                step.arm(check, Delay::Fixed(script.rest));
                return;
            }
        }
        if script.outcome(node, step) == Outcome::Hang {
            step.insert(script.runs.hung, node);
            step.arm(check, Delay::Fixed(script.timeout));
            return;
        }
        self.count_result(script, node, step);
        if script.undecided(node, step) {
            step.arm(check, Delay::Fixed(script.interval));
        }
    }

    fn count_result(&self, script: &Script<W>, node: Node, step: &mut Step<'_, W>) {
        let passed = script.outcome(node, step) == Outcome::Pass;
        if !script.count(node, passed, step) || !script.weightless {
            return;
        }
        if step.has(script.failing, node) {
            self.enter_fault(node, step);
        } else if step.has(self.signals.fault, node)
            && step.has(self.world.carrier, node)
            && !self.process_or_group_forces_fault(node, step)
        {
            step.remove(self.signals.fault, node);
            step.insert(self.signals.backup, node);
        }
    }
}
