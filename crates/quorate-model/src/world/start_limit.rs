//! systemd's limit of starts: `StartLimitBurst` within `StartLimitIntervalSec`, a window that begins
//! with its first start.
//!
//! The windows that a boot opens end together. They share a timer: one event, and not one for each unit.

use crate::automaton::{
    Counters, Delay, Nanos, Node, Registry, SetId, Step, Timer, TimerClass, Timers,
};
use crate::scenario::ProcessSpec;
use crate::world::step::StepExt;

/// Fewer units with one interval do not pay for another row of timers.
const MIN_SHARING_UNITS: usize = 3;

/// The timers of the windows that begin with a boot, for the commonest interval.
#[derive(Clone, Copy)]
pub struct BootWindow {
    timers: Timers,
    interval: Nanos,
}

impl BootWindow {
    pub fn new<const W: usize>(registry: &mut Registry<W>, specs: &[ProcessSpec]) -> Option<Self> {
        let intervals = || {
            specs
                .iter()
                .filter(|spec| spec.enabled)
                .filter_map(interval_of)
        };
        let units = |interval: &Nanos| intervals().filter(|other| other == interval).count();
        let interval = intervals().max_by_key(units)?;
        (units(&interval) >= MIN_SHARING_UNITS).then(|| BootWindow {
            timers: registry.timers_per_node("every unit.start_limit", TimerClass::Reaction),
            interval,
        })
    }
}

/// None where starts are not limited.
fn interval_of(spec: &ProcessSpec) -> Option<Nanos> {
    Some(spec.start_limit_interval).filter(|time| spec.start_limit_burst > 0 && *time > Nanos::ZERO)
}

/// The limit of one unit.
pub struct StartLimit {
    burst: u64,
    interval: Option<Nanos>,
    /// Starts in the open window; none without one.
    starts: Counters,
    window: Timers,
    /// The timers of a [`BootWindow`], and the nodes where the open window is that one.
    boot: Option<(Timers, SetId)>,
}

impl StartLimit {
    pub fn new<const W: usize>(
        registry: &mut Registry<W>,
        spec: &ProcessSpec,
        boot: Option<BootWindow>,
    ) -> Self {
        let (name, interval) = (&spec.name, interval_of(spec));
        let boot = boot.filter(|boot| Some(boot.interval) == interval);
        StartLimit {
            burst: u64::from(spec.start_limit_burst),
            interval,
            starts: registry.counters(registry.nodes()),
            window: registry.timers_per_node(&format!("{name}.start_limit"), TimerClass::Reaction),
            boot: boot.map(|boot| {
                (
                    boot.timers,
                    registry.private_set(&format!("proc.{name}.booted")),
                )
            }),
        }
    }

    /// Counts a start, unless it is one too many.
    pub fn admits<const W: usize>(
        &self,
        node: Node,
        at_boot: bool,
        step: &mut Step<'_, W>,
    ) -> bool {
        let Some(interval) = self.interval else {
            return true;
        };
        let starts = step.count(self.starts.at(node));
        if starts >= self.burst {
            return false;
        }
        step.set_count(self.starts.at(node), starts + 1);
        if starts == 0 {
            let mut timer = self.window.at(node);
            if let Some((timers, booted)) = self.boot.filter(|_| at_boot) {
                step.insert_private(booted, node);
                timer = timers.at(node);
            }
            step.arm_if_idle(timer, Delay::Fixed(interval));
        }
        true
    }

    /// Closes the window that ends with this timer, if there is one.
    pub fn fire<const W: usize>(&self, timer: Timer, step: &mut Step<'_, W>) {
        if let Some(node) = self.window.node(timer) {
            step.set_count(self.starts.at(node), 0);
        } else if let Some((timers, booted)) = self.boot
            && let Some(node) = timers.node(timer)
            && step.has(booted, node)
        {
            step.remove_private(booted, node);
            step.set_count(self.starts.at(node), 0);
        }
    }

    /// The machine is down.
    pub fn forget<const W: usize>(&self, node: Node, step: &mut Step<'_, W>) {
        step.cancel(self.window.at(node));
        step.set_count(self.starts.at(node), 0);
        if let Some((timers, booted)) = self.boot {
            step.cancel(timers.at(node));
            step.remove_private(booted, node);
        }
    }
}
