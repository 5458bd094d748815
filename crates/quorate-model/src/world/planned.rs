//! Classifies downtime as planned or unplanned.
//!
//! **Downtime is planned from a maintenance action on, as long as no unplanned fault is active.**
//! Such an action stops a node or a process, or starts it again. It marks nothing as planned during
//! a fault, and the first fault after it ends the planned period until the next action. So recovery
//! after the work (an address that fails back, a quorum that forms again) is planned too, while an
//! outage to which a fault contributed is not.
//!
//! An unplanned fault is active while a node is broken, frozen, without
//! power or out of the users' reach, while a process that should run does not work
//! on a node that runs and is not under maintenance, while a version that does not work
//! is installed, while an operator works on the wrong node, while a dependency is down, and
//! while a gray failure lasts. An overload is unplanned outside a round of maintenance.

use crate::automaton::Registry;
use crate::automaton::{Automaton, Command, NodeSet, SetId, Step, Timer};
use crate::scenario::maintenance::MaintenanceSpec;
use crate::world::sets::union_of;

/// The public signals of one maintenance.
#[derive(Clone, Copy, Debug)]
pub struct MaintenanceSignals {
    /// `maintenance.NAME`: nodes that are worked on and not yet back.
    pub at_work: SetId,
    /// `maintenance.NAME.bad`: nodes with a version that does not work.
    pub bad: SetId,
    /// The nodes in `at_work` that were stopped by mistake.
    pub wrong: SetId,
    /// Not empty while a round is under way.
    pub under_way: SetId,
}

impl MaintenanceSignals {
    /// Registers the signals of a maintenance.
    pub fn register<const W: usize>(registry: &mut Registry<W>, spec: &MaintenanceSpec) -> Self {
        let all = registry.all_nodes();
        let name = format!("maintenance.{}", spec.name);
        MaintenanceSignals {
            at_work: registry.signal(&name, all),
            bad: registry.signal(&format!("{name}.bad"), all),
            wrong: registry.private_set(&format!("{name}.wrong")),
            under_way: registry.private_set(&format!("{name}.under_way")),
        }
    }
}

/// The signals that show whether an unplanned fault is active.
#[derive(Clone, Debug)]
pub struct FaultSigns<const W: usize> {
    /// All nodes.
    pub all: NodeSet<W>,
    /// Nodes whose hardware works.
    pub healthy: SetId,
    /// Nodes that have power.
    pub powered: SetId,
    /// Nodes that hang.
    pub frozen: SetId,
    /// Nodes that users can reach.
    pub clients: SetId,
    /// Nodes whose kernel runs.
    pub up: SetId,
    /// Processes that are started at boot: where they belong, where they work.
    pub processes: Vec<(NodeSet<W>, SetId)>,
    /// The signals of every maintenance.
    pub maintenances: Vec<MaintenanceSignals>,
}

impl<const W: usize> FaultSigns<W> {
    /// Nodes under maintenance.
    pub fn touched(&self, step: &Step<'_, W>) -> NodeSet<W> {
        union_of(&self.maintenances, |task| step.get(task.at_work))
    }

    /// Whether a round of any maintenance is under way.
    pub fn round_under_way(&self, step: &Step<'_, W>) -> bool {
        let mut rounds = self.maintenances.iter();
        rounds.any(|task| !step.get(task.under_way).is_empty())
    }

    /// Whether an unplanned fault is active.
    pub fn at_work(&self, step: &Step<'_, W>) -> bool {
        let sound = step.get(self.healthy) & step.get(self.powered) & step.get(self.clients);
        if sound != self.all || !step.get(self.frozen).is_empty() {
            return true;
        }
        let went_wrong = |task: &MaintenanceSignals| {
            !step.get(task.bad).is_empty()
                || step.get(task.wrong).intersects(step.get(task.at_work))
        };
        if self.maintenances.iter().any(went_wrong) {
            return true;
        }
        let untouched = self.all - self.touched(step);
        let missing = |(nodes, active): &(NodeSet<W>, SetId)| {
            !(*nodes & (untouched - step.get(*active))).is_empty()
        };
        !(untouched - step.get(self.up)).is_empty() || self.processes.iter().any(missing)
    }

    /// The sets on which the answers depend.
    pub fn reads(&self) -> Vec<SetId> {
        let mut reads = vec![
            self.healthy,
            self.powered,
            self.frozen,
            self.clients,
            self.up,
        ];
        reads.extend(self.processes.iter().map(|(_, active)| *active));
        for task in &self.maintenances {
            reads.extend([task.at_work, task.bad, task.wrong, task.under_way]);
        }
        reads
    }
}

/// Ends the planned period when a fault occurs.
pub struct Watch<const W: usize> {
    trouble: FaultSigns<W>,
    planned: SetId,
    /// The signals of services that overload keeps down.
    overloads: Vec<SetId>,
}

impl<const W: usize> Watch<W> {
    /// A watch over the set `planned`, which acts of maintenance fill.
    pub fn new(trouble: FaultSigns<W>, planned: SetId) -> Self {
        Watch {
            trouble,
            planned,
            overloads: Vec::new(),
        }
    }

    pub(crate) fn with_overloads(self, overloads: Vec<SetId>) -> Self {
        Watch { overloads, ..self }
    }

    fn has_unplanned_overload(&self, step: &Step<'_, W>) -> bool {
        self.overloads
            .iter()
            .any(|signal| !step.get(*signal).is_empty())
            && !self.trouble.round_under_way(step)
    }
}

impl<const W: usize> Automaton<W> for Watch<W> {
    fn name(&self) -> &str {
        "maintenance"
    }

    fn reads(&self) -> Vec<SetId> {
        [self.trouble.reads(), self.overloads.clone()].concat()
    }

    fn writes(&self) -> Vec<SetId> {
        vec![self.planned]
    }

    fn begin(&self, _step: &mut Step<'_, W>) {}

    fn react(&self, step: &mut Step<'_, W>) {
        if !step.get(self.planned).is_empty()
            && (self.trouble.at_work(step) || self.has_unplanned_overload(step))
        {
            step.put(self.planned, NodeSet::EMPTY);
        }
    }

    fn fire(&self, _timer: Timer, _step: &mut Step<'_, W>) {}

    fn hears(&self, _: &Command<W>) -> bool {
        false
    }
}
