//! Fault injection without random events: powers nodes off and simulates until the cluster is
//! quiescent. See `docs/contributing/algorithms.md`.

mod timing;

use super::backtest::failover_failure_timers;
use super::causal_trace::CausalTrace;
use super::critical_path::Wait;
use super::event_loop::{EventLoop, SimulationError};
use super::replay::begin_round;
use crate::automaton::registry::StreamInfo;
use crate::automaton::{Command, Nanos, Node, NodeCommand, NodeSet, State, Timer};
use crate::engine::budget;
use crate::model::Model;
use crate::model::measure::Condition;
use std::sync::atomic::AtomicBool;
pub use timing::{AttendedOutage, Crash};

/// Timing of the loss of several nodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Loss {
    /// All at the same instant.
    AtOnce,
    /// One at a time in node order, each after the cluster has become quiescent.
    InSequence,
}

/// Earliest time of the first loss: one hour, by which the initial transient is over.
pub(super) const FIRST_LOSS: Nanos = Nanos(3_600_000_000_000);
/// Time allowed for reactions: one day. A cluster that is still cycling is read as it is then.
pub(super) const MAX_REACTION_TIME: Nanos = Nanos(86_400_000_000_000);
/// Time allowed for a round of maintenance: a week.
pub const ROUND: Nanos = Nanos(7 * MAX_REACTION_TIME.0);
/// Time allowed for operators to restart a lost cluster: a month, which is longer than any absence from work.
const MAX_MANUAL_RECOVERY: Nanos = Nanos(30 * MAX_REACTION_TIME.0);
/// A service that has recovered and then worked for this long has completed its failover.
const SETTLED: Nanos = Nanos(300_000_000_000);
/// Number of events after which a reaction counts as endless.
pub(super) const MAX_EVENTS: u64 = 10_000_000;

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
        .cancellable(stop);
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
    lose_and_return(&mut event_loop, lost, seed)?;
    Ok(event_loop.state().clone())
}

/// The services that stay read-only or worse after the nodes were lost in sequence and have all returned, although
/// the operators of the scenario act. An operator may watch something else, or take an action that does not help.
#[doc(hidden)]
pub fn services_left_down<const W: usize>(
    model: &Model<W>,
    lost: NodeSet<W>,
    seed: u64,
) -> Result<Vec<usize>, SimulationError> {
    let is_of_operator = |stream: &StreamInfo| stream.component.starts_with("operator.");
    let mut event_loop = EventLoop::new(model, false, MAX_EVENTS)
        .without_queues()
        .enabling(&working_hours_and(model, is_of_operator));
    let end = lose_and_return(&mut event_loop, lost, seed)? + MAX_MANUAL_RECOVERY;
    let services = model.services();
    let mut down = Vec::from_iter(0..services.len());
    loop {
        let state = event_loop.state();
        down.retain(|index| services[*index].read(state).condition >= Condition::ReadOnly);
        if down.is_empty() || event_loop.advance(end).is_none() {
            event_loop.failure()?;
            return Ok(down);
        }
    }
}

/// The random timers of working hours, and the others that are `wanted`.
fn working_hours_and<const W: usize>(
    model: &Model<W>,
    wanted: fn(&StreamInfo) -> bool,
) -> Vec<Timer> {
    let all = (0..).map(Timer).zip(model.registry().timer_streams());
    all.filter(|(_, stream)| stream.component == "calendar" || wanted(stream))
        .map(|(timer, _)| timer)
        .collect()
}

/// How a service came back after the loss of a node.
#[derive(Clone, Debug, Default)]
pub struct Recovery {
    /// From the loss until the service works again for good, or for five minutes; zero if it was not interrupted.
    pub time: Nanos,
    /// The critical path, which covers that time.
    pub waits: Vec<Wait>,
}

/// Loses nodes again and again, and measures the interruption of each service.
pub struct Injector<'m, const W: usize> {
    event_loop: EventLoop<'m, W>,
    trace: CausalTrace<W>,
    seed: u64,
    work: u64,
    roles: Vec<Vec<Command<W>>>,
    /// The timer of each node's failure and repair, once an attended crash has needed it.
    fates: Option<Vec<Timer>>,
}

impl<'m, const W: usize> Injector<'m, W> {
    /// An injector in which no failover fails by chance.
    pub fn new(model: &'m Model<W>, seed: u64, stop: &'m AtomicBool) -> Self {
        let mut injector = Injector::for_few_trials(model, seed, stop);
        injector.event_loop = injector.event_loop.remembering();
        injector
    }

    /// Like [`Self::new`], without the cache that only many trials pay for.
    #[doc(hidden)]
    pub fn for_few_trials(model: &'m Model<W>, seed: u64, stop: &'m AtomicBool) -> Self {
        let event_loop = EventLoop::new(model, false, MAX_EVENTS / 10).without_queues();
        Injector {
            event_loop: event_loop.cancellable(stop),
            trace: CausalTrace::default(),
            seed,
            work: 0,
            roles: Vec::new(),
            fates: None,
        }
    }

    /// Lets failovers fail with the probabilities of the scenario. Call it before the first trial.
    pub fn with_failed_failovers(mut self) -> Self {
        let timers = failover_failure_timers(self.event_loop.model());
        self.event_loop = self.event_loop.enabling(&timers);
        self
    }

    /// Sets the commands that place each role. Successive trials rotate through them.
    #[doc(hidden)]
    pub fn placing(self, roles: Vec<Vec<Command<W>>>) -> Self {
        Injector { roles, ..self }
    }

    /// The work of all trials so far, in units of the [budget].
    pub fn work(&self) -> u64 {
        self.work
    }

    /// Crashes a node of a healthy cluster. Returns the recovery of each service; None if it takes
    /// a repair or an operator. Each `trial` has its own offsets of the periodic timers.
    pub fn crash(
        &mut self,
        node: Node,
        trial: u64,
    ) -> Result<Vec<Option<Recovery>>, SimulationError> {
        let at = self.begin(trial)?;
        let recoveries = self.inject(at, NodeCommand::Crash, NodeSet::single(node))?;
        self.count_work();
        Ok(recoveries)
    }

    /// Powers off these sets, each after the cluster has become quiescent. Returns the longest recovery
    /// time of `service`; None if a loss takes a repair or an operator.
    pub fn power_off(
        &mut self,
        service: usize,
        rounds: &[NodeSet<W>],
        trial: u64,
    ) -> Result<Option<Nanos>, SimulationError> {
        let (mut at, mut longest) = (self.begin(trial)?, Some(Nanos::ZERO));
        for nodes in rounds {
            let Some(so_far) = longest else { break };
            let recoveries = self.inject(at, NodeCommand::PowerOff, *nodes)?;
            longest = recoveries[service]
                .as_ref()
                .map(|recovery| recovery.time.max(so_far));
            at = at + MAX_REACTION_TIME;
        }
        self.count_work();
        Ok(longest)
    }

    /// Powers off nodes after one round of each of these maintenances, which can leave roles and
    /// workloads elsewhere than at the start. Returns the recovery time of each service that was up.
    pub fn power_off_after(
        &mut self,
        maintenances: &[&str],
        nodes: NodeSet<W>,
    ) -> Result<Vec<(usize, Option<Nanos>)>, SimulationError> {
        let mut at = self.begin(0)?;
        for name in maintenances {
            self.event_loop.obey(at, &begin_round(name, false))?;
            at = stabilise(&mut self.event_loop, at + ROUND.since(MAX_REACTION_TIME))?;
        }
        let services = self.event_loop.model().services();
        let up = Vec::from_iter(
            (0..services.len())
                .filter(|index| !services[*index].read(self.event_loop.state()).is_down()),
        );
        let recoveries = self.inject(at, NodeCommand::PowerOff, nodes)?;
        self.count_work();
        let time = |index: usize| recoveries[index].as_ref().map(|recovery| recovery.time);
        Ok(up.into_iter().map(|index| (index, time(index))).collect())
    }

    /// Returns a time by which the healthy cluster is quiescent.
    fn begin(&mut self, trial: u64) -> Result<Nanos, SimulationError> {
        self.event_loop.begin(self.seed, trial)?;
        let mut at = stabilise(&mut self.event_loop, Nanos::ZERO)?;
        let mut turn = trial as usize;
        for placements in &self.roles {
            self.event_loop
                .obey(at, &placements[turn % placements.len()])?;
            at = stabilise(&mut self.event_loop, at)?;
            turn += turn / placements.len();
        }
        Ok(at)
    }

    fn inject(
        &mut self,
        at: Nanos,
        fault: NodeCommand,
        nodes: NodeSet<W>,
    ) -> Result<Vec<Option<Recovery>>, SimulationError> {
        let mut recoveries = vec![None; self.event_loop.model().services().len()];
        self.event_loop.obey(at, &Command::Nodes(fault, nodes))?;
        // A failover includes partial failure, but a loss is survived once the service is up.
        self.follow(
            at + MAX_REACTION_TIME,
            fault == NodeCommand::Crash,
            &mut recoveries,
        )?;
        Ok(recoveries)
    }

    fn count_work(&mut self) {
        // Starting a replication costs about one transition for each node.
        let transitions =
            self.event_loop.events() + self.event_loop.model().registry().nodes() as u64;
        self.work += transitions * budget::of_transition(self.event_loop.state(), 0);
    }

    /// Simulates from a loss until `end`.
    fn follow(
        &mut self,
        end: Nanos,
        with_partial_failure: bool,
        recoveries: &mut [Option<Recovery>],
    ) -> Result<(), SimulationError> {
        let (event_loop, trace) = (&mut self.event_loop, &mut self.trace);
        let (model, restorations) = (event_loop.model(), event_loop.restorations());

        trace.begin(event_loop);
        // A settled recovery, set aside while its service is down again.
        let mut completed = vec![None; recoveries.len()];
        // The success share, while it has been below 1 ever since the failover.
        let mut partial = vec![1.0; recoveries.len()];
        loop {
            let time = event_loop.now().since(trace.began());
            let is_settled =
                |last: &Recovery| last.time > Nanos::ZERO && time.since(last.time) > SETTLED;
            let is_recent = |last: &Recovery| time.since(last.time) <= SETTLED;
            let is_unaided = event_loop.restorations() == restorations;
            let recovered_now = || Recovery {
                time,
                waits: trace.waits(model),
            };
            for (index, service) in model.services().iter().enumerate() {
                let (recovery, completed) = (&mut recoveries[index], &mut completed[index]);
                let reading = service.read(event_loop.state());
                // A failover lasts as long as the share of successful requests keeps rising.
                let has_improved = with_partial_failure && reading.success > partial[index];
                if recovery.is_some() && has_improved && is_unaided {
                    *recovery = Some(recovered_now());
                }
                if partial[index] < 1.0 || recovery.as_ref().is_none_or(is_recent) {
                    partial[index] = reading.success;
                }
                if reading.is_down() {
                    *completed = recovery.take().filter(is_settled).or(completed.take());
                } else if recovery.is_none() && is_unaided {
                    *recovery = Some(completed.take().unwrap_or_else(recovered_now));
                }
            }
            if !trace.advance(event_loop, end) {
                return event_loop.failure();
            }
        }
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

/// Loses the nodes in sequence, and then starts them all. Returns a time by which the cluster is quiescent.
fn lose_and_return<const W: usize>(
    event_loop: &mut EventLoop<'_, W>,
    lost: NodeSet<W>,
    seed: u64,
) -> Result<Nanos, SimulationError> {
    let at = lose(event_loop, lost, Loss::InSequence, seed)?;
    event_loop.obey(at, &Command::Nodes(NodeCommand::Start, lost))?;
    stabilise(event_loop, at)
}

/// Simulates one day after `from` and returns the end time.
fn stabilise<const W: usize>(
    event_loop: &mut EventLoop<'_, W>,
    from: Nanos,
) -> Result<Nanos, SimulationError> {
    let end = from + MAX_REACTION_TIME;
    timing::run_until(event_loop, end)?;
    Ok(end)
}
