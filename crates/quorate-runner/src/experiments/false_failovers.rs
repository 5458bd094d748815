//! False failovers: a system gives up a node that has not failed, because a pause or packet loss made it look dead.
//! Such faults are *gray* faults, and one occurrence is an *episode*.
//!
//! They are counted in a simulation without any other fault, so that every failover in it is a false one. A
//! failover shows as a change of a *signal*, which is a named set of nodes in the model.

use super::event_loops;
use crate::design::part::without_requests;
use crate::design::without_causes;
use crate::execution::{RunConfig, RunError};
use crate::experiments::error::as_run_error;
use quorate_core::automaton::{NodeSet, SetId, State};
use quorate_core::data::operations::{self, Failover};
use quorate_core::scenario::gray::{Effect, GrayFault};
use quorate_core::scenario::{Files, Scenario};
use quorate_engine::engine::SimulationError;
use quorate_engine::estimate::{Estimate, Moments, rare_total};
use quorate_model::model::{Model, build, with_width};
use std::sync::atomic::AtomicBool;

/// No further run begins after this many episodes: if a tenth of them end in a failover, the standard error is then
/// 5%.
const ENOUGH_EPISODES: u64 = 4_000;
/// No further run begins after this many events either. It bounds the cost where episodes are rare.
const MAX_EVENTS: u64 = 20_000_000;
/// Frequent episodes still get the runs that an interval needs.
const MIN_RUNS: u64 = 8;
/// If no failover is observed, the upper bound assumes that a run with any would have this many.
const ASSUMED_PER_RUN: f64 = 1.0;

/// The random faults that leave a node alive, but can make it look dead.
pub fn causes(scenario: &Scenario) -> impl Iterator<Item = &GrayFault> {
    let faults = scenario.gray.occurring().map(|(fault, _)| fault);
    faults.filter(|fault| matches!(fault.effect, Effect::Pause { .. } | Effect::Degrade { .. }))
}

/// False failovers per year of each service, at the central values. None for a service that depends
/// on a system whose failovers are not counted.
pub fn per_year(
    scenario: &Scenario,
    files: &dyn Files,
    config: &RunConfig,
    stop: &AtomicBool,
) -> Result<Vec<Option<Estimate>>, RunError> {
    let mut noisy = without_requests(scenario);
    without_causes::remove(
        &mut noisy,
        &without_causes::spontaneous_transitions(scenario, files)?,
    );
    // That has removed the gray faults too. Put them all back, because expressions may read their signals, but let
    // only the causes of false failovers occur.
    let is_cause = |fault: &GrayFault| causes(scenario).any(|cause| cause == fault);
    noisy
        .gray
        .faults
        .extend(scenario.gray.faults.iter().map(|fault| GrayFault {
            arrival: fault.arrival.clone().filter(|_| is_cause(fault)),
            ..fault.clone()
        }));
    with_width!(&noisy, W => {
        let model = build::model::<W>(&noisy, files)?;
        count(&noisy, &model, config, stop).map_err(as_run_error)
    })
}

/// The change of a signal that a [`Watch`] looks for.
#[derive(Clone, Copy, PartialEq)]
enum Change {
    /// A role, such as the primary, goes to another node than its last holder.
    Takeover,
    /// A node enters the set, such as that of the fenced nodes.
    Entry,
    /// A node leaves the set, such as that of the members.
    Exit,
}

/// Follows a set of nodes from event to event.
struct Watch<const W: usize> {
    set: SetId,
    change: Change,
    before: NodeSet<W>,
}

impl<const W: usize> Watch<W> {
    fn new(model: &Model<W>, name: &str, change: Change) -> Option<Self> {
        let registry = model.registry();
        let set = registry.set_named(name)?;
        Some(Watch {
            set,
            change,
            before: NodeSet::EMPTY,
        })
    }

    /// Whether the watched change has occurred since the last call.
    fn has_changed(&mut self, state: &State<W>) -> bool {
        let (before, now) = (self.before, state.set(self.set));
        // A role remembers its last single holder while it is vacant or shared with earlier holders. Otherwise a
        // holder that returns from a pause would look like a takeover.
        if self.change != Change::Takeover || now.len() == 1 || !(now - before).is_empty() {
            self.before = now;
        }
        match self.change {
            Change::Exit => !(before - now).is_empty(),
            Change::Entry | Change::Takeover => !(now - before).is_empty(),
        }
    }
}

/// Whether any watch has seen its change. It does not short-circuit, because each watch must see each state.
fn any_changed<const W: usize>(watches: &mut [Watch<W>], state: &State<W>) -> bool {
    watches
        .iter_mut()
        .fold(false, |any, watch| watch.has_changed(state) | any)
}

/// The watches of the systems that a service depends on. None if one of them declares no signals of failover.
///
/// A *coordinator* is a system such as etcd, which other systems use to elect their own primary. A new leader there
/// is no failover of those systems, so it counts only for a service that uses nothing but coordinators.
fn watches<const W: usize>(
    scenario: &Scenario,
    model: &Model<W>,
    service: usize,
) -> Option<Vec<Watch<W>>> {
    let read = model.read_by(service);
    let is_read = |name: &str| model.names_in(read).any(|other| other == name);
    let (mut direct, mut of_coordinators) = (Vec::new(), Vec::new());
    for system in scenario.systems().filter(|system| is_read(&system.name)) {
        let Failover {
            role,
            enters,
            leaves,
            is_coordinator,
        } = operations::of(&system.kind).failover.as_ref()?;
        let list = if *is_coordinator {
            &mut of_coordinators
        } else {
            &mut direct
        };
        for (signal, change) in [
            (role, Change::Takeover),
            (enters, Change::Entry),
            (leaves, Change::Exit),
        ] {
            if let Some(signal) = signal {
                list.push(Watch::new(
                    model,
                    &format!("{}.{signal}", system.name),
                    change,
                )?);
            }
        }
    }
    Some(if direct.is_empty() {
        of_coordinators
    } else {
        direct
    })
}

struct FalseFailoverCounter<const W: usize> {
    watches: Vec<Watch<W>>,
    /// Whether the latest episode has yet to cause a failover. A failback is not a second one.
    is_armed: bool,
    in_this_run: f64,
    per_run: Moments,
}

/// Simulates runs until there are enough episodes, and estimates the yearly failovers of each service. Each episode
/// counts at most once for a service.
fn count<const W: usize>(
    scenario: &Scenario,
    model: &Model<W>,
    config: &RunConfig,
    stop: &AtomicBool,
) -> Result<Vec<Option<Estimate>>, SimulationError> {
    // A node enters this signal when an episode begins on it.
    let onset =
        |fault: &GrayFault| Watch::new(model, &format!("gray.{}.begun", fault.name), Change::Entry);
    let mut onsets = Vec::from_iter(causes(scenario).filter_map(onset));
    let counter = |service| {
        Some(FalseFailoverCounter {
            watches: watches(scenario, model, service)?,
            is_armed: false,
            in_this_run: 0.0,
            per_run: Moments::new(),
        })
    };
    let mut counters = Vec::from_iter((0..model.services().len()).map(counter));
    let mut event_loop =
        event_loops::with_random_faults(model, scenario.run.max_events).cancellable(stop);
    let (mut episodes, mut events) = (0, 0);
    for run in 0..config.replications {
        if episodes > ENOUGH_EPISODES && run >= MIN_RUNS || events > MAX_EVENTS {
            break;
        }
        event_loop.begin(config.seed, run)?;
        loop {
            let state = event_loop.state();
            let has_begun = any_changed(&mut onsets, state);
            episodes += u64::from(has_begun);
            for counter in counters.iter_mut().flatten() {
                counter.is_armed |= has_begun;
                if any_changed(&mut counter.watches, state) && std::mem::take(&mut counter.is_armed)
                {
                    counter.in_this_run += 1.0;
                }
            }
            if event_loop.advance(config.horizon).is_none() {
                break;
            }
        }
        event_loop.failure()?;
        events += event_loop.events();
        for counter in counters.iter_mut().flatten() {
            counter.is_armed = false;
            counter
                .per_run
                .push(std::mem::take(&mut counter.in_this_run));
        }
    }
    let yearly = |counter: FalseFailoverCounter<W>| {
        rare_total(&counter.per_run, ASSUMED_PER_RUN, config.confidence)
            .scaled(1.0 / config.horizon.years())
    };
    Ok(counters
        .into_iter()
        .map(|counter| counter.map(yearly))
        .collect())
}
