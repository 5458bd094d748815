//! Node-pressure eviction: a kubelet whose disk is full ends its pods, whatever their disruption
//! budget, and admits none. The node stays Ready. Evictions are assumed to free no space.

use crate::automaton::gray::union;
use crate::automaton::{Delay, Nanos, NodeSet, Registry, SetId, Step, Timer, Waits};
use quorate_core::variables;

/// How often the kubelet checks its eviction thresholds.
const CHECK_PERIOD: Nanos = Nanos(10_000_000_000);
/// `--eviction-pressure-transition-period`: how long the condition outlasts its cause.
const TRANSITION: Nanos = Nanos(300_000_000_000);

pub(super) struct Pressure {
    pub full_disks: Vec<SetId>,
    vars: Variables,
}

variables! {
    struct Variables {
        pressured: SetId,
        disk_check: Waits,
        pressure_transition: Waits,
    }
}

impl Pressure {
    /// None if no disk can fill.
    pub fn new<const W: usize>(name: &str, registry: &mut Registry<W>) -> Option<Self> {
        let full_disks = registry.gray.full_disks.clone();
        (!full_disks.is_empty()).then(|| Pressure {
            full_disks,
            vars: Variables::register(name, registry),
        })
    }

    /// The nodes with the condition DiskPressure.
    pub fn nodes<const W: usize>(&self, step: &Step<'_, W>) -> NodeSet<W> {
        step.get(self.vars.pressured)
    }

    /// `kubelets` are those that work.
    pub fn reconcile<const W: usize>(&self, kubelets: NodeSet<W>, step: &mut Step<'_, W>) {
        let (vars, full, pressured) = (&self.vars, union(&self.full_disks, step), self.nodes(step));
        vars.disk_check.keep(
            (full & kubelets) - pressured,
            Delay::phase(CHECK_PERIOD),
            step,
        );
        vars.pressure_transition
            .keep(pressured - full, Delay::Fixed(TRANSITION), step);
    }

    pub fn fire<const W: usize>(&self, timer: Timer, step: &mut Step<'_, W>) {
        if let Some(node) = self.vars.disk_check.over(timer, step) {
            step.insert(self.vars.pressured, node);
        } else if let Some(node) = self.vars.pressure_transition.over(timer, step) {
            step.remove(self.vars.pressured, node);
        }
    }
}
