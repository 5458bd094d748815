//! Queues through time: retry storms, health checks under load, cold caches, autoscaling, operators
//! who shed load, and one-off peaks.
//!
//! | file | content |
//! | --- | --- |
//! | `fluid` | the backlog of each node, and the time of its next change |
//! | `outlook` | the steady states of one placement, by the hour |
//! | `retries` | the lag between failures and their retries |
//! | `controls` | cold caches and autoscaling |
//!
//! This is a hybrid simulation. The continuous part lives here, outside the model's state, and
//! reaches the model through the signals of `world/feedback.rs`.
//!
//! References: Newell, *Applications of Queueing Theory* (1982); Bronson et al., "Metastable
//! Failures in Distributed Systems", HotOS 2021. See also `docs/contributing/algorithms.md`.

mod cache;
mod controls;
mod fluid;
mod outlook;
mod retries;

pub(crate) use fluid::Fluid;
pub use fluid::Sample;
pub use outlook::OUTAGE_SHARE;

use super::work::Work;
use crate::automaton::{Nanos, Node, NodeSet, State, Timer};
use crate::engine::causes::Tracer;
use crate::engine::event_queue::EventQueue;
use crate::engine::memo::{CallCache, Fingerprint, digest};
use crate::model::measure::{Reading, Service};
use crate::model::{Followed, Model};
use crate::world::feedback::Meaning;
use crate::world::load::Load;
use cache::SharedCache;
use std::sync::Arc;

/// The part of a cluster state that the load depends on.
#[derive(Debug, Default)]
pub(crate) struct Placement {
    pub members: Vec<Vec<usize>>,
    /// The reading of the service of each demand, apart from overload.
    pub readings: Vec<Reading>,
    /// The nodes that are off or hang, and so have no queue.
    stopped: Vec<usize>,
    fingerprint: Fingerprint,
}

/// Connects the fluid to a model.
#[derive(Clone)]
pub(crate) struct Dynamics<'m, const W: usize> {
    load: &'m Load<W>,
    followed: &'m Followed<W>,
    work: Work<W>,
    placements: SharedCache<Arc<Placement>>,
    pub fluid: Fluid<'m>,
    /// The arming that stands for the current overload on a critical path.
    pub arming: u64,
    /// Whether the model has been told that overload keeps a service down.
    is_failing: bool,
}

impl<'m, const W: usize> Dynamics<'m, W> {
    /// `None` for a model whose queues are not followed.
    pub fn of(model: &'m Model<W>, by_chance: bool) -> Option<Box<Self>> {
        let (load, followed) = model.load().zip(model.followed())?;
        Some(Box::new(Dynamics {
            load,
            followed,
            work: Work::default(),
            placements: SharedCache::default(),
            fluid: Fluid::new(load.workload(), by_chance),
            arming: 0,
            is_failing: false,
        }))
    }

    pub fn begin(&mut self, state: &State<W>, seed: u64, replication: u64) {
        let placement = self.placement(state);
        (self.arming, self.is_failing) = (0, false);
        self.fluid
            .begin(placement, digest(&(seed, replication)) as u64);
    }

    /// Takes note of a new state, and leaves the values of the signals in it. If any is new, returns the
    /// timer that must fire to pass them on.
    pub fn exchange(
        &mut self,
        state: &mut State<W>,
        queue: &mut EventQueue,
        calls: Option<&mut CallCache<W>>,
    ) -> Option<Timer> {
        let (timer, placement) = (self.timer(), self.placement(state));
        if self.fluid.observe(placement, queue.now()) {
            // From here on an outage waits for the queues, not for the cluster.
            queue.arm(timer, Nanos::SECOND);
            queue.cancel(timer);
            self.arming = queue.armings();
        }
        self.post(state, calls).then_some(timer)
    }

    fn placement(&mut self, state: &State<W>) -> Arc<Placement> {
        let services: &[Service<W>] = &self.followed.services;
        self.work
            .read(self.load, state, |service| services[service].read(state));
        let stopped = self.load.bearers() - state.set(self.followed.running);
        let fingerprint = digest(&(self.work.fingerprint, stopped));
        let new = || Placement {
            members: Load::members(&self.work.places),
            readings: self.work.readings.clone(),
            stopped: stopped.iter().map(Node::index).collect(),
            fingerprint,
        };
        self.placements
            .get_or_insert_with(fingerprint, || Arc::new(new()))
    }

    /// The timer of the changes that the demand has not caused.
    pub fn queue_timer(&self) -> Timer {
        self.followed.feedback.queues
    }

    pub fn trace(&self, tracer: &mut Tracer<'m, W>, now: Nanos, state: &State<W>) {
        tracer.follow_queues(self.fluid.is_overloaded(), self.demand_timer(), now, state);
    }

    /// The timer that stands for the fluid's last change.
    pub fn timer(&self) -> Timer {
        let demand = self.demand_timer().filter(|_| !self.is_failing);
        demand.unwrap_or(self.followed.feedback.queues)
    }

    /// The timer that stands for the demand, if the current backlog began with a change of it.
    fn demand_timer(&self) -> Option<Timer> {
        self.fluid
            .follows_demand()
            .then_some(self.followed.feedback.demand)
    }

    /// Whether a timer stands for the queues or the demand.
    pub fn owns(&self, timer: Timer) -> bool {
        [self.followed.feedback.demand, self.followed.feedback.queues].contains(&timer)
    }

    /// Leaves the current values of the signals in the state; returns whether any is new.
    fn post(&mut self, state: &mut State<W>, mut calls: Option<&mut CallCache<W>>) -> bool {
        self.is_failing = self.fluid.verdict().fails.contains(&true);
        let mut is_new = false;
        for output in &self.followed.feedback.outputs {
            let value = self.value(output.meaning);
            is_new |= state.set(output.pending) != value;
            if let Some(calls) = &mut calls {
                calls.toggle(output.pending, state.set(output.pending) ^ value);
            }
            state.replace_set(output.pending, value);
        }
        is_new
    }

    fn value(&self, meaning: Meaning) -> NodeSet<W> {
        let set = |nodes: &[usize]| nodes.iter().map(|node| Node(*node as u16)).collect();
        let servers = |demand: usize| self.followed.servers[demand];
        match meaning {
            Meaning::Level(level) => set(&self.fluid.verdict().levels[level]),
            Meaning::Unresponsive => set(self.fluid.unresponsive()),
            Meaning::Failing(demand) => servers(demand).when(self.fluid.verdict().fails[demand]),
            Meaning::Stalled(demand) => set(&self.fluid.regime().streams[demand].stalled),
            Meaning::Shedding(demand) => {
                servers(demand).when(self.fluid.regime().streams[demand].is_shedding)
            }
        }
    }
}
