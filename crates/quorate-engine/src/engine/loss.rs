//! Fault injection without random events: powers nodes off and simulates until the cluster is
//! quiescent. See `docs/explanation/methods.md`.

use super::event_loop::{EventLoop, SimulationError};
use crate::automaton::{Command, Nanos, NodeCommand, NodeSet, State};
use crate::engine::budget;
use crate::model::Model;
use std::sync::atomic::AtomicBool;

/// Timing of the loss of several nodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Loss {
    /// All at the same instant.
    AtOnce,
    /// One at a time in node order, each after the cluster has become quiescent.
    InSequence,
}

/// Earliest time of the first loss: one hour, by which the initial transient is over.
const FIRST_LOSS: Nanos = Nanos(3_600_000_000_000);
/// Time allowed for reactions: one day. A cluster that is still cycling is read as it is then.
const MAX_REACTION_TIME: Nanos = Nanos(86_400_000_000_000);
/// Number of events after which a reaction counts as endless.
const MAX_EVENTS: u64 = 10_000_000;

/// The quiescent state after the nodes `lost` lose power, without any repair.
pub fn after<const W: usize>(
    model: &Model<W>,
    lost: NodeSet<W>,
    how: Loss,
    seed: u64,
) -> Result<State<W>, SimulationError> {
    after_unless(model, lost, how, seed, &AtomicBool::new(false))
}

/// Like [`after`], but fails with [`SimulationError::Stopped`] soon after `stop` is set.
pub fn after_unless<const W: usize>(
    model: &Model<W>,
    lost: NodeSet<W>,
    how: Loss,
    seed: u64,
    stop: &AtomicBool,
) -> Result<State<W>, SimulationError> {
    after_with_work(model, lost, how, seed, stop).map(|(state, _)| state)
}

/// Like [`after_unless`], but also returns the work done, in units of the [budget].
pub fn after_with_work<const W: usize>(
    model: &Model<W>,
    lost: NodeSet<W>,
    how: Loss,
    seed: u64,
    stop: &AtomicBool,
) -> Result<(State<W>, u64), SimulationError> {
    let mut event_loop = EventLoop::new(model, false, MAX_EVENTS)
        .without_queues()
        .heeding(stop);
    lose(&mut event_loop, lost, how, seed)?;
    let work = (1 + event_loop.events()) * budget::of_transition(event_loop.state(), 0);
    Ok((event_loop.state().clone(), work))
}

/// The state after the nodes were lost in sequence and have all returned, without operator action.
pub fn after_return<const W: usize>(
    model: &Model<W>,
    lost: NodeSet<W>,
    seed: u64,
) -> Result<State<W>, SimulationError> {
    let mut event_loop = EventLoop::new(model, false, MAX_EVENTS).without_queues();
    let at = lose(&mut event_loop, lost, Loss::InSequence, seed)?;
    event_loop.obey(at, &Command::Nodes(NodeCommand::Start, lost))?;
    stabilise(&mut event_loop, at)?;
    Ok(event_loop.state().clone())
}

/// Loses nodes again and again, and measures the interruption of one service.
pub struct Injector<'m, const W: usize> {
    event_loop: EventLoop<'m, W>,
    service: usize,
    seed: u64,
    events: u64,
}

impl<'m, const W: usize> Injector<'m, W> {
    /// `service` is an index into those of the model.
    pub fn new(model: &'m Model<W>, service: usize, seed: u64, stop: &'m AtomicBool) -> Self {
        let event_loop = EventLoop::new(model, false, MAX_EVENTS / 10).without_queues();
        Injector {
            event_loop: event_loop.remembering().heeding(stop),
            service,
            seed,
            events: 0,
        }
    }

    /// The events of all trials so far.
    pub fn events(&self) -> u64 {
        self.events
    }

    /// Applies `fault` to one set after another. Returns the time from the last loss until the
    /// service works for good; None if it does not without a repair or an operator. Each `trial` has
    /// its own offsets of the periodic timers.
    pub fn interruption(
        &mut self,
        fault: NodeCommand,
        rounds: &[NodeSet<W>],
        trial: u64,
    ) -> Result<Option<Nanos>, SimulationError> {
        let event_loop = &mut self.event_loop;
        let service = &event_loop.model().services()[self.service];
        event_loop.begin(self.seed, trial)?;
        let mut at = stabilise(event_loop, Nanos::ZERO)?;
        let mut time = None;
        for nodes in rounds {
            event_loop.obey(at, &Command::Nodes(fault, *nodes))?;
            let (end, restorations) = (at + MAX_REACTION_TIME, event_loop.restorations());
            time = None;
            loop {
                time = match service.read(event_loop.state()).is_down() {
                    true => None,
                    false if time.is_some() || event_loop.restorations() != restorations => time,
                    false => Some(event_loop.now().since(at)),
                };
                if event_loop.advance(end).is_none() {
                    break;
                }
            }
            event_loop.failure()?;
            at = end;
            if time.is_none() {
                break;
            }
        }
        self.events += event_loop.events();
        Ok(time)
    }
}

/// Starts a replication and injects the losses. Returns a time by which the cluster is quiescent.
fn lose<const W: usize>(
    event_loop: &mut EventLoop<'_, W>,
    lost: NodeSet<W>,
    how: Loss,
    seed: u64,
) -> Result<Nanos, SimulationError> {
    event_loop.begin(seed, 0)?;
    let mut at = stabilise(event_loop, Nanos::ZERO)?.max(FIRST_LOSS);
    let rounds: Vec<NodeSet<W>> = match how {
        _ if lost.is_empty() => Vec::new(),
        Loss::AtOnce => vec![lost],
        Loss::InSequence => lost.iter().map(NodeSet::single).collect(),
    };
    for nodes in rounds {
        event_loop.obey(at, &Command::Nodes(NodeCommand::PowerOff, nodes))?;
        at = stabilise(event_loop, at)?;
    }
    Ok(at)
}

/// Simulates one day after `from` and returns the end time.
fn stabilise<const W: usize>(
    event_loop: &mut EventLoop<'_, W>,
    from: Nanos,
) -> Result<Nanos, SimulationError> {
    let end = from + MAX_REACTION_TIME;
    while event_loop.advance(end).is_some() {}
    event_loop.failure()?;
    Ok(end)
}
