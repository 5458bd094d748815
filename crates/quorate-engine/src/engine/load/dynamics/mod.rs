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
//! Failures in Distributed Systems", HotOS 2021. See also `docs/explanation/methods.md`.

mod controls;
mod fluid;
mod outlook;
mod retries;

pub(crate) use fluid::Fluid;
pub use fluid::Sample;

use super::work::Work;
use crate::automaton::{Nanos, Node, NodeSet, State, Timer};
use crate::engine::memo::{Fingerprint, digest};
use crate::model::measure::{Reading, Service};
use crate::model::{Followed, Model};
use crate::world::feedback::Meaning;
use crate::world::load::Load;
use std::collections::BTreeMap;
use std::sync::Arc;

/// The most placements or outlooks that are cached. A full cache is cleared.
const MAX_CACHED: usize = 1024;

/// What the load reads of a state.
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
pub(crate) struct Dynamics<'m, const W: usize> {
    load: &'m Load<W>,
    followed: &'m Followed<W>,
    work: Work<W>,
    placements: BTreeMap<Fingerprint, Arc<Placement>>,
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
            placements: BTreeMap::new(),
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

    /// Takes note of a new state. Returns whether a service has come back up, overload aside.
    pub fn observe(&mut self, state: &State<W>, now: Nanos) -> bool {
        let placement = self.placement(state);
        self.fluid.observe(placement, now)
    }

    fn placement(&mut self, state: &State<W>) -> Arc<Placement> {
        let services: &[Service<W>] = &self.followed.services;
        (self.work).read(self.load, state, |service| services[service].read(state));
        let stopped = self.load.bearers() - state.set(self.followed.running);
        let fingerprint = digest(&(self.work.fingerprint, stopped));
        if self.placements.len() == MAX_CACHED {
            self.placements.clear();
        }
        let new = || Placement {
            members: Load::members(&self.work.places),
            readings: self.work.readings.clone(),
            stopped: stopped.iter().map(Node::index).collect(),
            fingerprint,
        };
        let known = self.placements.entry(fingerprint);
        Arc::clone(known.or_insert_with(|| Arc::new(new())))
    }

    /// The timer that stands for the fluid's last change.
    pub fn timer(&self) -> Timer {
        let demand = self.demand_timer().filter(|_| !self.is_failing);
        demand.unwrap_or(self.followed.feedback.queues)
    }

    /// The timer that stands for the demand, if the current backlog began with a change of it.
    pub fn demand_timer(&self) -> Option<Timer> {
        (self.fluid.follows_demand()).then_some(self.followed.feedback.demand)
    }

    /// Whether a timer is one of its own.
    pub fn owns(&self, timer: Timer) -> bool {
        [self.followed.feedback.demand, self.followed.feedback.queues].contains(&timer)
    }

    /// Leaves the current values of the signals in the state; returns whether any is new.
    pub fn post(&mut self, state: &mut State<W>) -> bool {
        self.is_failing = self.fluid.verdict().fails.contains(&true);
        let mut is_new = false;
        for output in &self.followed.feedback.outputs {
            let value = self.value(output.meaning);
            is_new |= state.set(output.pending) != value;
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
