//! Watchdogs (SBD): a node that has lost its quorum, or stands still, is reset by its own hardware,
//! so that the others need no device to believe that it is down.
//!
//! With `stonith_watchdog_timeout` (diskless) a node ends `sbd_watchdog_timeout` after its ring has
//! lost quorum, and the others take it for dead after the longer `stonith_watchdog_timeout`. With a
//! device of the agent `sbd` a node goes on as long as it reads the disk (sbd(8), Pacemaker
//! Explained).

use super::Pacemaker;
use super::device::{Agent, Device};
use crate::automaton::{Blueprint, Delay, Nanos, Node, NodeSet, Step, Timer, Timers};
use crate::protocol::Site;
use crate::scenario::error::Result;
use quorate_core::variables;

/// The watchdogs of all nodes.
pub struct Watchdog {
    /// After so long the others take a node for dead; None: they need a device.
    pub believed: Option<Delay>,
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
    pub fn read<const W: usize>(site: &Site<'_>, blueprint: &mut Blueprint<W>) -> Result<Self> {
        let p = site.parameters;
        let believed = p.duration("stonith_watchdog_timeout")?;
        Ok(Watchdog {
            believed: (believed > Nanos::ZERO).then_some(Delay::Fixed(believed)),
            resets: Delay::Fixed(p.positive_duration("sbd_watchdog_timeout")?),
            timers: WatchdogTimers::register(site.name, blueprint).watchdog,
        })
    }

    /// The node whose watchdog this timer is.
    pub(super) fn node(&self, timer: Timer) -> Option<Node> {
        self.timers.node(timer)
    }
}

impl<const W: usize> Pacemaker<W> {
    /// Does every node have a watchdog that somebody feeds?
    fn has_watchdogs(&self) -> bool {
        let disk = |device: &Device<W>| device.agent == Agent::Disk;
        let alone = self.watchdog.believed.is_some();
        self.settings.stonith && (alone || self.fencing.devices.iter().any(disk))
    }

    /// Nobody feeds the watchdog of a node without quorum, nor that of one that stands still.
    pub(super) fn tend_watchdogs(&self, step: &mut Step<'_, W>) {
        if !self.has_watchdogs() {
            return;
        }
        let still = step.get(self.world.up) - step.get(self.world.running);
        let mut read = NodeSet::EMPTY;
        for device in &self.fencing.devices {
            if device.agent == Agent::Disk {
                read |= device.works.value(step);
            }
        }
        // Who stops the cluster in good order tells the watchdog first.
        let in_use = (step.get(self.world.up) & step.get(self.own.had_quorum))
            - step.get(self.membership.left)
            - step.get(self.own.away);
        let fed = step.get(self.membership.quorate) | read;
        for node in self.members {
            let timer = self.watchdog.timers.at(node);
            let hungry = still.contains(node) || in_use.contains(node) && !fed.contains(node);
            if !hungry {
                step.cancel(timer);
            } else if !step.is_armed(timer) {
                step.arm(timer, self.watchdog.resets);
            }
        }
    }

    /// True if it was the watchdog of a node.
    pub(super) fn bites(&self, timer: Timer, step: &mut Step<'_, W>) -> bool {
        let node = self.watchdog.node(timer);
        if let Some(node) = node {
            self.switch_off(node, step);
            step.act_by_itself();
            self.power_on(NodeSet::single(node), step);
        }
        node.is_some()
    }
}
