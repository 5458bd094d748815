//! Checks and requests under packet loss and delay.
//!
//! Each check opens a TCP connection, so a one-way cut is a black hole, and under loss checks fail
//! independently. For a server in full health only the time to its next failed check is drawn.
//! Checks and clients have different timeouts: a slow server can be UP and useless, or DOWN and
//! usable.

use super::servers::ServerStates;
use super::{Haproxy, View};
use crate::automaton::gray::{Gray, Path, Wired, suspects};
use crate::automaton::{Delay, Distribution, Node, NodeSet, Registry, SetId, Step, Timer};
use crate::protocol::ProtocolContext;
use crate::protocol::pair_timers::PairTimers;
use crate::world::gray::per_path::PerPath;

/// A check whose outcome is this close to certain is not drawn.
/// A smaller value would keep timers running for outcomes rarer than one in a million checks.
const NEGLIGIBLE: f64 = 1e-6;

/// Exists only if the network can have gray failures.
pub(super) struct Impaired<const W: usize> {
    gray: Gray<W>,
    wired: Wired,
    /// By balancer and server: the next check that is lost.
    losses: PairTimers,
    /// An exponential wait with the check interval as its mean.
    interval: Delay,
}

impl<const W: usize> Impaired<W> {
    pub fn new(
        ctx: &ProtocolContext<'_>,
        servers: &[Node],
        inter_s: f64,
        registry: &mut Registry<W>,
    ) -> Option<Self> {
        Some(Impaired {
            wired: registry.gray.wired?,
            gray: registry.gray.clone(),
            losses: PairTimers::register(ctx.name, "lost_check_by", &ctx.nodes, servers, registry),
            interval: registry.delay(&Distribution::Exponential { mean: inter_s }),
        })
    }

    pub fn reads(&self, views: &[View]) -> Vec<SetId> {
        let paths = views.iter().map(|view| self.wired.reach.at(view.node));
        paths.chain(self.gray.network_reads()).collect()
    }
}

impl<const W: usize> Haproxy<W> {
    fn path(&self, view: usize, server: Node, step: &Step<'_, W>) -> Path {
        self.impaired.as_ref().map_or(Path::default(), |net| {
            net.gray
                .path(Some(self.views[view].node), Some(server), step)
        })
    }

    /// The probability that the network makes a check time out.
    pub(super) fn check_loss(&self, view: usize, server: Node, step: &Step<'_, W>) -> f64 {
        self.check_loss_on(&self.path(view, server, step))
    }

    /// [`Self::check_loss`] in a loop over servers.
    fn next_check_loss(
        &self,
        losses: &PerPath<f64>,
        view: usize,
        server: Node,
        step: &Step<'_, W>,
    ) -> f64 {
        losses.get_or(&self.path(view, server, step), |path| {
            self.check_loss_on(path)
        })
    }

    fn check_loss_on(&self, path: &Path) -> f64 {
        if path.is_healthy() {
            0.0
        } else {
            1.0 - self.checks.in_time(path, self.behind.connects_only)
        }
    }

    /// `usable`: the servers that answer most requests before the client gives up.
    pub(super) fn impaired_states(
        &self,
        net: &Impaired<W>,
        view: usize,
        usable: NodeSet<W>,
        step: &Step<'_, W>,
    ) -> ServerStates<W> {
        let balancer = self.views[view].node;
        let wired = step.get(net.wired.reach.at(balancer));
        let suspects = suspects(balancer, self.all_servers, net.gray.impaired(step));
        let cut = suspects.filter(|server| self.path(view, server, step).round_trip().loss >= 1.0);
        let reachable = (self.all_servers & wired & step.get(self.world.running)) - cut;
        let actual = self.behind.actual(self.all_servers, reachable, step);
        let losses = PerPath::default();
        let late = (actual.answers & suspects)
            .filter(|server| self.next_check_loss(&losses, view, server, step) > 1.0 - NEGLIGIBLE);
        ServerStates {
            answers: actual.answers - late,
            mute: actual.mute | late,
            good: actual.good & usable,
            silent: actual.silent | (actual.open - usable),
            ..actual
        }
    }

    /// Waits for the next lost check of each server whose checks are not being simulated. The wait
    /// is memoryless, so it may start again.
    pub(super) fn await_lost_checks(&self, step: &mut Step<'_, W>) {
        let Some(net) = &self.impaired else { return };
        let (impaired, losses) = (net.gray.impaired(step), PerPath::default());
        for (view, balancer) in self.views.iter().enumerate() {
            let suspects = suspects(balancer.node, self.all_servers, impaired);
            for server in self.all_servers {
                let pair = self.pair(view, server);
                let timer = net.losses.nth(pair);
                let loss = if suspects.contains(server) {
                    self.next_check_loss(&losses, view, server, step)
                } else {
                    0.0
                };
                if loss > NEGLIGIBLE
                    && self.works(view, step)
                    && step.has(balancer.answers, server)
                    && !step.is_armed(self.timer(pair))
                {
                    step.arm(timer, net.interval);
                    step.pace(timer, loss);
                } else {
                    step.cancel(timer);
                }
            }
        }
    }

    /// The balancer and server whose check is lost at this timer; none for another timer.
    pub(super) fn lost_check(&self, timer: Timer) -> Option<(usize, Node)> {
        let (view, server) = self.impaired.as_ref()?.losses.ends(timer)?;
        Some((view, self.servers[server]))
    }
}
