//! Best-first state-space generation: builds a semi-Markov chain from the reachable timed states,
//! most probable first, with truncation.
//!
//! Reference: Trivedi and Bobbio, *Reliability and Availability Engineering* (2017). See also
//! `docs/contributing/algorithms.md`.

use super::causes::{Edge, Trace};
use super::chain::{Chain, ServiceState, without_self_loop};
pub use super::diagnosis::GenerateError;
use super::diagnosis::{ChainError, approximations};
use super::stop::check_cancelled;
use crate::automaton::{Distribution, Nanos, Timer};
use crate::diagnostic::Diagnostic;
use crate::engine::branch::hash::{BuildWordHasher, Numbers, hash_of};
use crate::engine::branch::{Successor, SuccessorGenerator, Symmetry, TimedState, Wait, Waiting};
use crate::engine::budget;
use crate::engine::causes::Sources;
use crate::engine::solve::stationary;
use crate::model::Model;
use std::collections::{BinaryHeap, HashMap};
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

/// Number of states in the pilot that finds the shortest mean delay of any random event.
const PILOT_STATES: usize = 500;
/// Memory granted per state when the state limit is raised, in bytes: about the ratio of the
/// default limits, 2 GiB for a million states.
const BYTES_PER_STATE: usize = 2048;
/// When engines are compared, one work budget is granted per this many allowed states.
const STATES_PER_BUDGET: usize = 25_000;
/// Bookkeeping bytes per state, besides the timed state and its transitions.
const OVERHEAD_BYTES: usize = 160;

/// Size limits and approximation settings of state-space generation.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Limits {
    /// Maximum number of states.
    pub states: usize,
    /// Memory limit in bytes. Unless `exact` is set, it is raised to fit `states` states of typical
    /// size.
    pub bytes: usize,
    /// A reaction becomes a clock if its mean is at most this fraction of the shortest mean of any
    /// random event.
    pub short: f64,
    /// Number of points per timer offset.
    pub points: usize,
    /// Use the median and both ends of each offset instead, to expose results that depend on a
    /// race.
    pub ends: bool,
    /// Maximum number of phases per delay.
    pub stages: usize,
    /// A random event is deferred until a clock expires if the interruption is less probable than
    /// this. The probability includes the likeliest path to the state or to a symmetric one.
    pub patience: f64,
    /// Horizon in seconds. The fit of a lifetime that mostly exceeds it preserves the probability
    /// of failure within it.
    pub horizon_s: f64,
    /// Use deliberately coarser approximations. The change in the result estimates the
    /// approximation error.
    pub coarse: bool,
    /// Fail as soon as an approximation would be needed.
    pub exact: bool,
    /// The result will be compared with other engines: report the mean over the horizon wherever it
    /// can be computed, even if it is close to the steady state.
    pub compared: bool,
    /// Also compute the distribution of annual downtime, which takes about 100 times as long as the
    /// means of a small chain.
    pub years: bool,
}

impl Limits {
    /// Accepts only an exact chain of at most this many states.
    #[doc(hidden)]
    pub fn exact_within(states: usize) -> Limits {
        Limits {
            states,
            exact: true,
            ..Limits::default()
        }
    }
}

impl Default for Limits {
    fn default() -> Self {
        Limits {
            states: 1_000_000,
            bytes: 2 << 30,
            short: 0.02,
            points: 2,
            ends: false,
            stages: 16,
            patience: 1e-9,
            horizon_s: f64::INFINITY,
            coarse: false,
            exact: false,
            compared: false,
            years: false,
        }
    }
}

impl Limits {
    /// Effective memory limit in bytes.
    pub fn most_bytes(&self) -> usize {
        if self.exact {
            self.bytes
        } else {
            self.bytes.max(self.states.saturating_mul(BYTES_PER_STATE))
        }
    }

    /// Work limit of the generation. Only an explicit request for a chain has none.
    fn work(&self, budget: u64) -> u64 {
        match (self.exact, self.compared) {
            (true, _) => budget,
            (false, true) => budget.saturating_mul(self.states.div_ceil(STATES_PER_BUDGET) as u64),
            (false, false) => u64::MAX,
        }
    }

    /// Builds the delay approximation for these settings.
    fn waiting(&self, distributions: &[Distribution], short: Nanos) -> Waiting {
        let mut waiting = Waiting::timed(distributions, short, self.points, self.stages);
        waiting.approximate(self.horizon_s, self.coarse);
        if self.ends {
            waiting.take_ends();
        }
        waiting
    }
}

/// The result of state-space generation.
pub struct Generated<const W: usize> {
    pub chain: Chain,
    /// The trace for cause attribution, if it was requested and the chain is small enough.
    pub trace: Option<Trace<W>>,
    /// [`Chain::approximations`] as data.
    pub approximations: Vec<Diagnostic>,
}

/// Generates the chain, most probable states first. States beyond the limit are merged into
/// [`Chain::beyond`].
pub fn generate<const W: usize>(
    model: &Model<W>,
    limits: &Limits,
    stop: &AtomicBool,
) -> Result<Chain, GenerateError> {
    Ok(generate_traced(model, None, limits, stop)?.chain)
}

/// Like [`generate`], but also returns the trace for cause attribution, if `sources` is given and
/// the chain is small enough.
pub fn generate_traced<const W: usize>(
    model: &Model<W>,
    sources: Option<Arc<Sources<W>>>,
    limits: &Limits,
    stop: &AtomicBool,
) -> Result<Generated<W>, ChainError> {
    let distributions = model.registry().distributions();
    let pilot = Waiting::timed(distributions, Nanos::ZERO, 1, 1);
    let mut pilot = ChainBuilder::new(SuccessorGenerator::new(model, pilot, 0), limits, stop);
    pilot.patience = 0.0;
    pilot.exact = false;
    pilot.explore(PILOT_STATES)?;
    let short = Nanos::from_seconds(limits.short * pilot.generator.shortest_chance_s());
    drop(pilot);
    let waiting = limits.waiting(distributions, short);
    let mut builder = ChainBuilder::new(SuccessorGenerator::new(model, waiting, 1), limits, stop);
    builder.trace = sources.map(Trace::new);
    builder.explore(limits.states)?;
    if limits.exact && builder.rows.iter().any(Option::is_none) {
        return Err(if builder.bytes > builder.max_bytes {
            ChainError::out_of_memory(builder.max_bytes)
        } else {
            ChainError::too_many_states(limits.states)
        });
    }
    let mut trace = builder.trace.take();
    if let Some(trace) = &mut trace {
        trace.timed_states.clone_from(&builder.timed_states);
    }
    Ok(Generated {
        approximations: builder.approximations(),
        chain: builder.finish(),
        trace,
    })
}

/// Frontier entry: a state with the probability of its likeliest path.
#[derive(PartialEq)]
struct FrontierEntry {
    weight: f64,
    state: u32,
}

impl Eq for FrontierEntry {}

impl PartialOrd for FrontierEntry {
    fn partial_cmp(&self, other: &Self) -> Option<std::cmp::Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for FrontierEntry {
    /// Higher probability first; ties go to the state that was found first.
    fn cmp(&self, other: &Self) -> std::cmp::Ordering {
        self.weight
            .total_cmp(&other.weight)
            .then(other.state.cmp(&self.state))
    }
}

/// Outgoing transitions and mean sojourn time of a state.
struct Row {
    sojourn_s: f64,
    /// Whether the sojourn usually ends with a clock.
    is_clock: bool,
    next: Vec<(u32, f64)>,
}

struct ChainBuilder<'m, const W: usize> {
    generator: SuccessorGenerator<'m, W>,
    /// Symmetry reduction, if the model has interchangeable nodes.
    symmetry: Option<Symmetry<W>>,
    numbers: Numbers,
    timed_states: Vec<Arc<TimedState<W>>>,
    /// Probability of the likeliest path to each state.
    weights: Vec<f64>,
    /// Class of each state. States that differ by a permutation of nodes share a class.
    classes: Vec<u32>,
    class_indices: HashMap<u64, u32, BuildWordHasher>,
    /// Largest weight in each class. States are expanded in order of weight, so it is final before
    /// the first member is expanded.
    class_weights: Vec<f64>,
    rows: Vec<Option<Row>>,
    /// Last position of each state in a row; shocks make rows too long to search.
    row_positions: Vec<u32>,
    frontier: BinaryHeap<FrontierEntry>,
    start: Vec<(u32, f64)>,
    interrupted_clocks: bool,
    patience: f64,
    /// Whether any approximation is an error.
    exact: bool,
    /// Memory used, in bytes.
    bytes: usize,
    max_bytes: usize,
    /// Whether each state defers its random events until a clock expires.
    defers_events: Vec<bool>,
    trace: Option<Trace<W>>,
    stop: &'m AtomicBool,
}

impl<'m, const W: usize> ChainBuilder<'m, W> {
    fn new(
        mut generator: SuccessorGenerator<'m, W>,
        limits: &Limits,
        stop: &'m AtomicBool,
    ) -> Self {
        let max_bytes = limits.most_bytes();
        generator.set_cancellation(stop, max_bytes);
        let budget = budget::of_model(generator.model());
        generator.meter.allow(limits.work(budget));
        ChainBuilder {
            symmetry: Symmetry::of(generator.model()),
            generator,
            numbers: Numbers::default(),
            timed_states: Vec::new(),
            weights: Vec::new(),
            classes: Vec::new(),
            class_indices: HashMap::default(),
            class_weights: Vec::new(),
            rows: Vec::new(),
            row_positions: Vec::new(),
            frontier: BinaryHeap::new(),
            start: Vec::new(),
            interrupted_clocks: false,
            patience: limits.patience,
            exact: limits.exact,
            bytes: 0,
            max_bytes,
            defers_events: Vec::new(),
            trace: None,
            stop,
        }
    }

    fn explore(&mut self, limit: usize) -> Result<(), ChainError> {
        match self.explore_within_budget(limit) {
            Err(ChainError::Interrupted) if self.generator.meter.is_exhausted() => Err(
                ChainError::Inexact(Diagnostic::note("states-exceed-budget")),
            ),
            listed => listed,
        }
    }

    fn explore_within_budget(&mut self, limit: usize) -> Result<(), ChainError> {
        for successor in self.generator.begin()? {
            let state = self.intern(successor.situation, successor.probability);
            self.start.push((state, successor.probability));
        }
        loop {
            self.expand_frontier(limit)?;
            if self.is_full(limit) || !self.reopen_clock_cycles() {
                return Ok(());
            }
        }
    }

    fn is_full(&self, limit: usize) -> bool {
        self.timed_states.len() >= limit || self.bytes > self.max_bytes
    }

    fn expand_frontier(&mut self, limit: usize) -> Result<(), ChainError> {
        while let Some(FrontierEntry { state, weight }) = self.frontier.pop() {
            let done = self.rows[state as usize].is_some();
            // Stale entry: a likelier path was found after it was pushed.
            if done || weight < self.weights[state as usize] {
                continue;
            }
            if self.is_full(limit) {
                return Ok(());
            }
            check_cancelled(self.stop)?;
            let row = self.expand(state)?;
            self.bytes += size_of_val(&row.next[..]);
            self.rows[state as usize] = Some(row);
            if self.exact
                && let Some(reason) = self.approximations().into_iter().next()
            {
                return Err(ChainError::Inexact(reason));
            }
        }
        Ok(())
    }

    /// Reopens states on a cycle of clocks, which would defer random events for ever. Returns
    /// whether there were any.
    fn reopen_clock_cycles(&mut self) -> bool {
        let rows: Vec<Vec<(u32, f64)>> = self
            .rows
            .iter()
            .zip(&self.defers_events)
            .map(|(row, defers_events)| match row {
                Some(row) if *defers_events => row.next.clone(),
                _ => Vec::new(),
            })
            .collect();
        let mut any = false;
        for state in stationary::states_on_cycles(&rows) {
            self.defers_events[state as usize] = false;
            self.set_weight(state, 1.0);
            self.rows[state as usize] = None;
            self.frontier.push(FrontierEntry { weight: 1.0, state });
            any = true;
        }
        any
    }

    fn intern(&mut self, mut situation: TimedState<W>, weight: f64) -> u32 {
        if let Some(symmetry) = &self.symmetry {
            symmetry.settle(&mut situation);
        }
        let hash = hash_of(&situation);
        let is_equal = |state: u32| *self.timed_states[state as usize] == situation;
        if let Some(state) = self.numbers.find(hash, is_equal) {
            if weight > self.weights[state as usize] {
                self.set_weight(state, weight);
                if self.rows[state as usize].is_none() {
                    self.frontier.push(FrontierEntry { weight, state });
                }
            }
            return state;
        }
        let state = self.timed_states.len() as u32;
        let next_class = self.class_weights.len() as u32;
        let class = *self
            .class_indices
            .entry(situation.kind())
            .or_insert(next_class);
        if class == next_class {
            self.class_weights.push(0.0);
        }
        situation.pending.shrink_to_fit();
        self.bytes += situation.bytes() + OVERHEAD_BYTES;
        self.numbers.insert(hash, state);
        self.timed_states.push(Arc::new(situation));
        self.weights.push(weight);
        self.classes.push(class);
        self.set_weight(state, weight);
        self.rows.push(None);
        self.row_positions.push(0);
        self.defers_events.push(false);
        if let Some(trace) = &mut self.trace {
            trace.edges.push(Vec::new());
        }
        self.frontier.push(FrontierEntry { weight, state });
        state
    }

    /// Records a likelier path to a state.
    fn set_weight(&mut self, state: u32, weight: f64) {
        self.weights[state as usize] = weight;
        let class_weight = &mut self.class_weights[self.classes[state as usize] as usize];
        *class_weight = class_weight.max(weight);
    }

    fn class_weight(&self, state: u32) -> f64 {
        self.class_weights[self.classes[state as usize] as usize]
    }

    fn expand(&mut self, state: u32) -> Result<Row, ChainError> {
        let situation = self.timed_states[state as usize].clone();
        let clock = situation.next_clock().map(|(left, _)| left);
        let mut rates = if clock == Some(Nanos::ZERO) {
            Vec::new()
        } else {
            rates(&self.generator, &situation)
        };
        if let Some(symmetry) = &self.symmetry {
            rates = symmetry.join(&situation, rates);
        }
        let mut total = total(&rates);
        if let Some(left) = clock
            && self.class_weight(state) * total * left.seconds() < self.patience
        {
            self.defers_events[state as usize] = !rates.is_empty();
            rates.clear();
            total = 0.0;
        }
        let race = Race::new(total, clock.map(Nanos::seconds));
        let mut next: Vec<(u32, f64)> = Vec::new();
        if let Some(trace) = &mut self.trace {
            trace.edges[state as usize].clear();
        }
        if let Some((_, first)) = situation.next_clock() {
            for successor in self.generator.run_clock(&situation)? {
                let probability = race.clock_first * successor.probability;
                self.step_to(successor, probability, state, first.timer, &mut next);
            }
            self.interrupted_clocks |= !rates.is_empty();
        }
        for (timer, rate) in rates {
            let share = race.stage_first * rate / total;
            for successor in self.generator.end_stage(&situation, timer, race.passed)? {
                let probability = share * successor.probability;
                self.step_to(successor, probability, state, timer, &mut next);
            }
        }
        let (sojourn_s, next) = without_self_loop(state, race.sojourn_s, next);
        Ok(Row {
            sojourn_s,
            is_clock: race.clock_first > 0.5,
            next,
        })
    }

    fn step_to(
        &mut self,
        successor: Successor<W>,
        probability: f64,
        from: u32,
        timer: Timer,
        next: &mut Vec<(u32, f64)>,
    ) {
        if probability == 0.0 {
            return;
        }
        let weight = self.weights[from as usize] * probability;
        let before = &self.timed_states[from as usize];
        let edge = self
            .trace
            .as_ref()
            .map(|trace| Edge::new(&trace.sources, before, timer, &successor, probability));
        let to = self.intern(successor.situation, weight);
        if let (Some(trace), Some(mut edge)) = (&mut self.trace, edge) {
            edge.to = to;
            trace.edges[from as usize].push(edge);
            trace.transitions += 1;
        }
        self.trace.take_if(|trace| trace.is_too_large());
        let index = &mut self.row_positions[to as usize];
        match next.get_mut(*index as usize) {
            Some((target, sum)) if *target == to => *sum += probability,
            _ => {
                *index = next.len() as u32;
                next.push((to, probability));
            }
        }
    }

    /// The approximations made so far.
    fn approximations(&self) -> Vec<Diagnostic> {
        let mut all = approximations(self.generator.waiting(), self.interrupted_clocks);
        if self.generator.phases_race() && !self.interrupted_clocks {
            all.push(Diagnostic::note("racing-offsets"));
        }
        all
    }

    /// Builds the chain from the generated states.
    fn finish(mut self) -> Chain {
        self.numbers = Numbers::default();
        let model = self.generator.model();
        let approximations = self.approximations();
        let frontier = self.rows.iter().any(Option::is_none);
        let mut chain = Chain {
            start: self.start,
            services: model.services().len(),
            tallies: model.tallies().len(),
            beyond: frontier.then_some(self.timed_states.len() as u32),
            ..Chain::default()
        };
        let restart = chain.start.clone();
        for (row, situation) in self.rows.into_iter().zip(&self.timed_states) {
            for service in model.services() {
                let reading = service.read(&situation.state);
                let mut reading = ServiceState {
                    condition: reading.condition,
                    success: reading.success,
                    cause: 0,
                };
                if reading.is_down() {
                    reading.cause = service.blame.cause(&situation.state) as u16;
                }
                chain.looks.push(reading);
            }
            let tallies = model.tallies().iter();
            chain
                .levels
                .extend(tallies.map(|tally| tally.of.value(&situation.state) as u32));
            match row {
                Some(row) => {
                    chain.push_row(row.sojourn_s, row.next);
                    chain.clocks[chain.sojourn_s.len() - 1] = row.is_clock;
                }
                // An unexpanded state leads at once to the truncation state.
                None => chain.push_row(0.0, chain.beyond.map(|beyond| (beyond, 1.0))),
            }
        }
        if chain.beyond.is_some() {
            // The truncation state lasts as long as the slowest repair and returns to the start.
            let first = chain.looks[..chain.services].to_vec();
            chain.looks.extend(first);
            let first = chain.levels[..chain.tallies].to_vec();
            chain.levels.extend(first);
            chain.push_row(model.slowest_repair().seconds().max(1.0), restart);
        }
        chain.approximations = approximations.iter().map(ToString::to_string).collect();
        chain
    }
}

/// Timers in an exponential phase, with their rates per second.
pub(super) fn rates<const W: usize>(
    generator: &SuccessorGenerator<'_, W>,
    situation: &TimedState<W>,
) -> Vec<(Timer, f64)> {
    let fits = generator.waiting();
    let pending = situation.pending.iter();
    pending
        .filter_map(|pending| match pending.wait {
            Wait::Stage(fit, stage) => {
                let stage = fits.fit(fit).phases.stages[usize::from(stage)];
                Some((pending.timer, stage.rate_per_s * pending.pace()))
            }
            _ => None,
        })
        .filter(|(_, rate)| *rate > 0.0)
        .collect()
}

/// Sum of the rates. An empty sum is 0.0, where `Iterator::sum` gives -0.0.
pub(super) fn total(rates: &[(Timer, f64)]) -> f64 {
    rates.iter().fold(0.0, |sum, (_, rate)| sum + rate)
}

/// Race between the earliest clock and the exponential phases.
struct Race {
    clock_first: f64,
    stage_first: f64,
    /// Mean sojourn time in seconds.
    sojourn_s: f64,
    /// Mean elapsed time, given that a phase ends first.
    passed: Nanos,
}

impl Race {
    fn new(total_rate: f64, clock_s: Option<f64>) -> Race {
        let Some(clock_s) = clock_s else {
            return Race {
                clock_first: 0.0,
                stage_first: 1.0,
                sojourn_s: 1.0 / total_rate,
                passed: Nanos::ZERO,
            };
        };
        if total_rate == 0.0 {
            return Race {
                clock_first: 1.0,
                stage_first: 0.0,
                sojourn_s: clock_s,
                passed: Nanos::ZERO,
            };
        }
        let x = total_rate * clock_s;
        let stage_first = -(-x).exp_m1();
        let (sojourn_s, passed_s) = if x < 1e-4 {
            // Taylor series, because the closed forms below suffer from cancellation.
            (
                clock_s * (1.0 - x / 2.0 + x * x / 6.0),
                clock_s * (0.5 - x / 12.0),
            )
        } else {
            (
                stage_first / total_rate,
                1.0 / total_rate - clock_s * (1.0 - stage_first) / stage_first,
            )
        };
        Race {
            clock_first: (-x).exp(),
            stage_first,
            sojourn_s,
            passed: Nanos::from_seconds(passed_s),
        }
    }
}
