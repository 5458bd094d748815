//! Watchdogs (SBD): a node that has lost quorum, or hangs, is reset by its own hardware, so the
//! others can assume that it is down without a fence device.
//!
//! With `stonith_watchdog_timeout` (diskless) a node ends `sbd_watchdog_timeout` after its ring has
//! lost quorum, and the others take it for dead after the longer `stonith_watchdog_timeout`. With a
//! device of the agent `sbd` a node goes on as long as it reads the disk (sbd(8), Pacemaker
//! Explained).

use super::Pacemaker;
use super::device::{Agent, Device};
use crate::automaton::{Delay, Nanos, Node, NodeSet, Registry, Step, Timer, Timers};
use crate::protocol::ProtocolContext;
use crate::scenario::error::Result;
use crate::world::step::StepExt;
use quorate_core::variables;

/// The watchdogs of all nodes.
pub struct Watchdog {
    /// The time after which the others assume that a node is down; `None`: they need a device.
    pub assumed_down: Option<Delay>,
    /// From the loss of quorum, or the last sign of the kernel, to the reset.
    resets: Delay,
    timers: Timers,
}

variables! {
    struct WatchdogTimers {
        watchdog: Timers,
    }
}

impl Watchdog {
    pub fn read<const W: usize>(
        ctx: &ProtocolContext<'_>,
        registry: &mut Registry<W>,
    ) -> Result<Self> {
        let params = ctx.parameters;
        let timeout = params.duration("stonith_watchdog_timeout")?;
        Ok(Watchdog {
            assumed_down: (timeout > Nanos::ZERO).then_some(Delay::Fixed(timeout)),
            resets: Delay::Fixed(params.positive_duration("sbd_watchdog_timeout")?),
            timers: WatchdogTimers::register(ctx.name, registry).watchdog,
        })
    }

    /// The node whose watchdog this timer is.
    pub(super) fn node(&self, timer: Timer) -> Option<Node> {
        self.timers.node(timer)
    }
}

impl<const W: usize> Pacemaker<W> {
    /// Whether SBD is in use, with or without a disk.
    fn has_watchdogs(&self) -> bool {
        let disk = |device: &Device<W>| device.agent == Agent::Disk;
        let diskless = self.watchdog.assumed_down.is_some();
        self.settings.stonith && (diskless || self.fencing.devices.iter().any(disk))
    }

    /// Runs the watchdog timers of nodes that hang, or have neither quorum nor the SBD disk.
    pub(super) fn update_watchdogs(&self, step: &mut Step<'_, W>) {
        if !self.has_watchdogs() {
            return;
        }
        let frozen = step.get(self.world.up) - step.get(self.world.running);
        let mut reads_disk = NodeSet::EMPTY;
        for device in &self.fencing.devices {
            if device.agent == Agent::Disk {
                reads_disk |= device.works.value(step);
            }
        }
        // A clean stop of the cluster disarms the watchdog first.
        let in_use = (step.get(self.world.up) & step.get(self.vars.had_quorum))
            - step.get(self.membership.left)
            - step.get(self.vars.away);
        let fed = step.get(self.membership.quorate) | reads_disk;
        for node in self.members {
            let timer = self.watchdog.timers.at(node);
            let is_unfed = frozen.contains(node) || in_use.contains(node) && !fed.contains(node);
            step.arm_while(timer, is_unfed, self.watchdog.resets);
        }
    }

    /// Resets the node whose watchdog has expired. Returns false for any other timer.
    pub(super) fn watchdog_timer(&self, timer: Timer, step: &mut Step<'_, W>) -> bool {
        let node = self.watchdog.node(timer);
        if let Some(node) = node {
            self.switch_off(node, step);
            step.act_by_itself();
            self.power_on(NodeSet::single(node), step);
        }
        node.is_some()
    }
}
