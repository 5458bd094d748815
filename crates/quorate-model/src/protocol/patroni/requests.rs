//! Requests to the store over paths with loss, delay or a one-way cut.
//!
//! Patroni divides `retry_timeout` among three attempts (S `dcs/etcd.py`). The first uses the open
//! connection; a timeout closes it, and the others have to connect in half of their time. A loop in
//! which all three fail cuts the member off until it has connected again. Other stores are assumed to
//! behave like etcd.

use crate::automaton::gray::{Channel, Detector, Gray, Path, Transport};
use crate::automaton::{
    Delay, Distribution, Mark, Nanos, Node, NodeSet, Registry, SetId, Step, Timer, Timers, Waits,
};
use crate::protocol::ProtocolContext;
use libm::{log1p, pow};
use quorate_core::variables;

/// One for each of three endpoints, or three for a single one (S `_calculate_timeouts`).
const ATTEMPTS: u64 = 3;
/// Requests in a loop that can lose the connection: the lease, the status and the member key. This
/// count and the next were chosen with the measurements at 30% and 60% loss in view.
const LOOP_REQUESTS: f64 = 3.0;
/// Connections that a member needs after a failed loop: one for requests, one for its watch.
const RECONNECTIONS: f64 = 2.0;
/// A smaller probability that a loop fails, or that it succeeds, counts as zero.
const NEGLIGIBLE: f64 = 1e-10;

variables! {
    struct Variables {
        /// Members whose requests arrive although no answer does.
        unanswered: SetId,
        failed_loop: Timers,
        reconnect: Waits,
        /// Members whose attempt to connect again has just ended.
        tried: SetId,
    }
}

pub(super) struct Requests<const W: usize> {
    gray: Gray<W>,
    all: NodeSet<W>,
    /// Has no heartbeats, so it lacks only the directions that lose every packet.
    packets: Channel,
    loop_wait: Nanos,
    attempt: Nanos,
    reconnect: Delay,
    /// An exponential `loop_wait`, which is scaled to the rate of failed loops.
    unit: Delay,
    vars: Variables,
}

impl<const W: usize> Requests<W> {
    /// None if no path can be impaired.
    pub fn new(
        ctx: &ProtocolContext<'_>,
        loop_wait: Nanos,
        retry_timeout: Nanos,
        registry: &mut Registry<W>,
    ) -> Option<Self> {
        let detector = Detector {
            transport: Transport::Datagram,
            interval: loop_wait,
            timeout: loop_wait + retry_timeout,
        };
        let attempt = Nanos(retry_timeout.0 / ATTEMPTS).max(Nanos::SECOND);
        (!registry.gray.impairments.is_empty()).then(|| Requests {
            gray: registry.gray.clone(),
            all: registry.all_nodes(),
            packets: ctx.channel("store", detector, NodeSet::EMPTY, registry),
            loop_wait,
            attempt,
            reconnect: Delay::after(retry_timeout.max(loop_wait), attempt),
            unit: registry.delay(&Distribution::Exponential {
                mean: loop_wait.seconds(),
            }),
            vars: Variables::register(ctx.name, registry),
        })
    }

    pub fn reads(&self) -> Vec<SetId> {
        let Channel { reach, hears, .. } = self.packets;
        let paths = self
            .all
            .iter()
            .flat_map(|node| [reach.at(node), hears.at(node)]);
        paths.chain(self.gray.network_reads()).collect()
    }

    /// The probabilities that a loop fails, and that a member then fails to connect again.
    fn failures(&self, path: &Path) -> [f64; 2] {
        if path.is_healthy() {
            return [0.0; 2];
        }
        let (limit, attempts) = (self.attempt.seconds(), ATTEMPTS as f64);
        let closed = 1.0 - pow(path.answers_within(limit), LOOP_REQUESTS);
        let missed = 1.0 - path.connects_in_stages((limit / 2.0).max(1.0), limit);
        let reconnected = pow(1.0 - pow(missed, attempts), RECONNECTIONS);
        [closed * pow(missed, attempts - 1.0), 1.0 - reconnected]
    }

    /// The `members` of a cluster that are `live` and get answers from a node in `store`.
    pub fn reaching(
        &self,
        members: NodeSet<W>,
        live: NodeSet<W>,
        store: NodeSet<W>,
        step: &mut Step<'_, W>,
    ) -> NodeSet<W> {
        let vars = &self.vars;
        let (mut reaching, mut failing) = (NodeSet::EMPTY, vars.reconnect.nodes(step));
        for node in members {
            let store = store.when(live.contains(node));
            // Patroni stays with an endpoint that answers, so it ends up at the best one.
            let [fails, fails_again] = (store & step.get(self.packets.reach.at(node)))
                .iter()
                .map(|to| self.failures(&self.gray.path(Some(node), Some(to), step)))
                .min_by(|a, b| a[0].total_cmp(&b[0]))
                .unwrap_or([1.0; 2]);
            let is_cut = fails > 1.0 - NEGLIGIBLE;
            let is_lossy = !is_cut && fails > NEGLIGIBLE;
            let is_heard = store
                .iter()
                .any(|to| step.has(self.packets.hears.at(to), node));
            step.assign(vars.unanswered, node, is_cut && is_heard);
            if !is_lossy {
                failing = failing.without(node);
            } else if step.has(vars.tried, node) && step.chance(fails_again) {
                failing.insert(node);
            }
            if !is_cut && !failing.contains(node) {
                reaching.insert(node);
            }
            let timer = vars.failed_loop.at(node);
            if is_lossy && reaching.contains(node) {
                // The wait is memoryless, so it may start again.
                step.arm(timer, self.unit);
                step.pace(timer, -log1p(-fails));
            } else {
                step.cancel(timer);
            }
        }
        step.remove_all(vars.tried, members);
        vars.reconnect.keep(failing, self.reconnect, step);
        reaching
    }

    /// Handles the request timers. Returns the member in whose loop the requests begin to fail.
    pub fn fire(&self, timer: Timer, step: &mut Step<'_, W>) -> Option<Node> {
        let vars = &self.vars;
        if let Some(node) = vars.reconnect.over(timer, step) {
            step.insert(vars.tried, node);
        }
        let node = vars.failed_loop.node(timer)?;
        vars.reconnect
            .keep(vars.reconnect.nodes(step).with(node), self.reconnect, step);
        step.mark(Mark::Fault);
        Some(node)
    }

    /// A member that gets no answers still renews its lease once, over the open connection (M).
    pub fn extension(&self, node: Node, step: &Step<'_, W>) -> Nanos {
        self.loop_wait
            .times(u64::from(step.has(self.vars.unanswered, node)))
    }

    /// Whether a gray failure keeps the clients from writing to a member.
    pub fn has_lost_clients(&self, node: Node, step: &Step<'_, W>) -> bool {
        !self
            .gray
            .path(None, Some(node), step)
            .is_usable(self.gray.client_timeout)
    }
}
