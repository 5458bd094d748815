//! Memoisation of single automaton calls, keyed by a fingerprint of the automaton's view and the
//! cause (hash compaction).
//!
//! [`CallCache::step`] is [`Model::step`] with a cache lookup before each call. An automaton with a
//! low hit rate (all-to-all opinions) is called directly, while the others stay
//! memoised. Correctness requires that `reads()` and `writes()` are complete.
//!
//! Reference: Wolper and Leroy, "Reliable hashing without collision detection" (1993).

mod action;
mod commands;
mod fingerprint;
mod hit_rate;
mod recorder;
mod views;

use super::FingerprintTable;
use crate::automaton::{Delay, Disturbance, Driver, NodeSet, SetId, State, StreamId, Timer};
use crate::engine::replication_lag::LagTracker;
use crate::model::{Call, Cause, MAX_REACTIONS, Model};
use action::{Actions, CallEffects, EMPTY_ACTION};
use commands::{Commands, SharedCommand};
use fingerprint::{Fingerprint, Word};
use hit_rate::HitRatePolicy;
use recorder::{CallLog, CallRecorder};
use std::sync::Arc;
use views::{MAX_VIEWS, Scope, Views};

/// Approximate size in bytes at which the cache is cleared. Each thread has its own.
const MAX_BYTES: usize = 32 << 20;

pub struct CallCache<const W: usize> {
    views: Views<W>,
    /// Action index by the fingerprint of view, cause and choices so far.
    table: FingerprintTable,
    actions: Actions<W>,
    commands: Commands<W>,
    /// For each timer, its key as a cause and its automaton.
    fired: Vec<(Fingerprint, usize)>,
    automata: usize,
    hit_rate: [HitRatePolicy; MAX_VIEWS],
    is_worth_it: bool,
    /// For each automaton that is no longer memoised, the key of its last call if that was a
    /// command without effect. Such commands tend to be retried many times.
    last_no_op: [Option<Fingerprint>; MAX_VIEWS],
    /// Automata that still have to react in the current step.
    pending: u128,
    /// Combined effects of the current step.
    disturbance: Disturbance,
    /// Commands not yet delivered.
    orders: Vec<Arc<SharedCommand<W>>>,
    /// Log of the current call.
    log: CallLog,
    flips: Vec<(Word, u64)>,
}

/// A scheduler on which memoised calls can be replayed.
pub trait Scheduler: Driver {
    /// Arms a timer that is not disabled, and returns whether it is now pending.
    fn start(&mut self, timer: Timer, delay: &Delay, stream: StreamId) -> bool;
    /// Like [`Self::start`], for a timer known to be unarmed.
    #[inline(always)]
    fn start_idle(&mut self, timer: Timer, delay: &Delay, stream: StreamId) -> bool {
        self.start(timer, delay, stream)
    }
    /// Whether a timer is disabled.
    fn is_disabled(&self, _timer: Timer) -> bool {
        false
    }
    /// Whether cancelling this timer must be reported even if it is not armed.
    fn observes_cancel(&self, _timer: Timer) -> bool {
        false
    }
}

/// Result of a cache lookup and replay.
#[derive(Clone, Copy)]
enum Replayed {
    All,
    /// The inline part of the action with this index was replayed.
    InlinePart(u32),
    /// A timer operation diverged from the recording.
    Diverged,
    /// Cache miss.
    Miss,
}

/// The model, state and scheduler of a step.
struct StepContext<'a, const W: usize, C> {
    model: &'a Model<W>,
    state: &'a mut State<W>,
    clock: &'a mut C,
}

impl<const W: usize> CallCache<W> {
    /// Creates an empty cache, to be initialised with [`CallCache::synchronise`]. Returns `None` if
    /// the model has too many automata.
    pub fn new(model: &Model<W>) -> Option<Box<CallCache<W>>> {
        let automata = model.automata().count();
        let timers = model.registry().timers();
        (automata < MAX_VIEWS).then(|| {
            let views = Views::new(model);
            let mut hit_rate = [HitRatePolicy::default(); MAX_VIEWS];
            for (automaton, policy) in hit_rate[..automata].iter_mut().enumerate() {
                *policy = HitRatePolicy::new(views.snapshot_bytes(automaton));
            }
            Box::new(CallCache {
                views,
                table: FingerprintTable::default(),
                actions: Actions::new(),
                commands: Commands::default(),
                fired: timers
                    .map(|timer| (fingerprint::of_fired(timer), model.owner(timer)))
                    .collect(),
                hit_rate,
                automata,
                is_worth_it: true,
                last_no_op: [None; MAX_VIEWS],
                pending: 0,
                disturbance: Disturbance::default(),
                orders: Vec::new(),
                log: CallLog::default(),
                flips: Vec::new(),
            })
        })
    }

    /// Recomputes the fingerprints after the state or timers changed outside [`CallCache::step`].
    pub fn synchronise(&mut self, model: &Model<W>, state: &State<W>, clock: &impl Driver) {
        self.views.synchronise(model, state, clock);
        self.last_no_op[..self.automata].fill(None);
    }

    /// Takes note that these members of a set were toggled outside a step.
    pub fn toggle(&mut self, set: SetId, members: NodeSet<W>) {
        self.views.flip_members(set.0 as usize, &members);
    }

    /// Saves the fingerprints for a clone, which must have the same armed timers.
    pub fn save(&self, views: &mut Vec<Fingerprint>) {
        views.clear();
        views.extend_from_slice(&self.views.fingerprints[..=self.automata]);
    }

    /// Restores the fingerprints saved for a clone.
    pub fn restore(&mut self, views: &[Fingerprint]) {
        self.views.fingerprints[..=self.automata].copy_from_slice(views);
        self.last_no_op[..self.automata].fill(None);
    }

    /// Fingerprint of all signals that services and load depend on.
    #[inline]
    pub fn served(&self) -> Fingerprint {
        self.views.fingerprints[self.automata]
    }

    /// False if nearly all calls go to automata that are no longer memoised.
    pub fn is_worth_it(&self) -> bool {
        self.is_worth_it
    }

    /// Executes the step of an expired timer, through the cache if there is one.
    #[inline(always)]
    pub fn fire(
        cache: Option<&mut Self>,
        model: &Model<W>,
        state: &mut State<W>,
        clock: &mut impl Scheduler,
        timer: Timer,
    ) -> Disturbance {
        match cache {
            Some(calls) => calls.step(
                &mut StepContext {
                    model,
                    state,
                    clock,
                },
                timer,
            ),
            None => model.step(state, Cause::Fire(timer), clock),
        }
    }

    #[inline(always)]
    fn step(
        &mut self,
        context: &mut StepContext<'_, W, impl Scheduler>,
        timer: Timer,
    ) -> Disturbance {
        self.disturbance = Disturbance::default();
        let (cause, owner) = self.fired[timer.0 as usize];
        self.call(context, owner, || Call::Fire(timer), cause);
        let mut reactions = 0;
        loop {
            if !self.orders.is_empty() {
                self.deliver_commands(context);
            } else if self.pending != 0 {
                let automaton = self.pending.trailing_zeros() as usize;
                self.pending &= self.pending - 1;
                self.disturbance.wake(automaton);
                self.call(context, automaton, || Call::React, 0);
                if reactions >= MAX_REACTIONS {
                    self.run_away(automaton);
                }
            } else {
                return self.disturbance;
            }
            reactions += 1;
        }
    }

    #[inline(never)]
    fn deliver_commands(&mut self, context: &mut StepContext<'_, W, impl Scheduler>) {
        let mut orders = std::mem::take(&mut self.orders);
        for order in orders.drain(..) {
            let delayed = context.model.delayed(&order.command, context.state);
            for &automaton in &order.subscribers {
                let specific = delayed
                    .as_ref()
                    .map(|each| self.commands.intern(&each[automaton], context.model));
                let order = specific.as_ref().unwrap_or(&order);
                self.call(
                    context,
                    automaton,
                    || Call::Obey(&order.command),
                    order.fingerprint,
                );
            }
        }
        if self.orders.is_empty() {
            self.orders = orders;
        }
    }

    #[cold]
    fn run_away(&mut self, automaton: usize) {
        self.disturbance.run_away(automaton as u8);
        self.pending = 0;
        self.orders.clear();
    }

    /// Replays a call as far as it is cached and executes the rest. `call` is evaluated only off
    /// the fast path.
    #[inline(always)]
    fn call<'c>(
        &mut self,
        context: &mut StepContext<'_, W, impl Scheduler>,
        automaton: usize,
        call: impl FnOnce() -> Call<'c, W>,
        cause: Fingerprint,
    ) {
        let automaton = automaton % MAX_VIEWS;
        self.hit_rate[automaton].calls += 1;
        let key = self.views.fingerprints[automaton] ^ cause;
        if self.hit_rate[automaton].is_bypassed() {
            return self.call_directly(context, automaton, call(), key);
        }
        match self.replay(context, automaton, key) {
            Replayed::All => {}
            part => self.finish_call(context, automaton, call(), key, part),
        }
    }

    #[inline(always)]
    fn replay(
        &mut self,
        context: &mut StepContext<'_, W, impl Scheduler>,
        automaton: usize,
        key: Fingerprint,
    ) -> Replayed {
        let number = match self.table.get(key) {
            Some(EMPTY_ACTION) => return Replayed::All,
            Some(number) => number,
            None => return Replayed::Miss,
        };
        let action = self.actions.get(number);
        for operation in &action.operations {
            if !operation.repeat(context.clock) {
                self.log.log_divergence(&action.operations, operation);
                return Replayed::Diverged;
            }
        }
        action.flip(context.state);
        self.views.fingerprints[automaton % MAX_VIEWS] ^= action.view_change;
        if action.affects_others {
            action.change_views(&mut self.views.fingerprints);
            self.pending |= action.pending;
            self.disturbance.join(action.disturbance);
        }
        match action.spill {
            None => Replayed::All,
            Some(_) => Replayed::InlinePart(number),
        }
    }

    /// Completes a call that the fast path left unfinished.
    #[inline(never)]
    fn finish_call(
        &mut self,
        context: &mut StepContext<'_, W, impl Scheduler>,
        automaton: usize,
        call: Call<'_, W>,
        mut key: Fingerprint,
        mut replayed: Replayed,
    ) {
        while let Replayed::InlinePart(number) = replayed {
            let action = self.actions.get(number);
            let spill = action.spill.as_deref().expect("it has one");
            spill.flip(context.state);
            spill.change_views(&mut self.views.fingerprints);
            self.orders.extend_from_slice(&spill.orders);
            let Some((stream, weights)) = &spill.choice else {
                break;
            };
            let answer = context.clock.choose(*stream, weights);
            key ^= self.log.answer(&action.operations, answer);
            replayed = self.replay(context, automaton, key);
        }
        match replayed {
            Replayed::Miss => self.record(context, automaton, call, Some(key)),
            Replayed::Diverged => self.record(context, automaton, call, None),
            Replayed::All | Replayed::InlinePart(_) => {}
        }
        self.log.clear();
    }

    /// Executes a call and caches its new part under `key`. There is no key if a replay diverged.
    #[inline(never)]
    fn record(
        &mut self,
        context: &mut StepContext<'_, W, impl Scheduler>,
        automaton: usize,
        call: Call<'_, W>,
        key: Option<Fingerprint>,
    ) {
        let (model, answered) = (context.model, self.log.answers.len());
        self.views.snapshot(automaton, Scope::Viewed, context.state);
        let flows = LagTracker::sources(model, automaton, context.state);
        let mut recorder = CallRecorder::new(&mut self.log, context.clock, &mut self.actions);
        let outcome = model.call(automaton, call, context.state, &mut recorder);
        let CallRecorder { since, choices, .. } = recorder;

        let mut disturbance = outcome.disturbance;
        // The lag tracker needs no update after a call that leaves the write flows as they were.
        if let Some(before) = &flows
            && flows == LagTracker::sources(model, automaton, context.state)
        {
            disturbance.measures &= !before.bit;
        }
        let mut switched = self.log.change_of_timers();
        if let Call::Fire(timer) = call {
            switched ^= fingerprint::of_running(timer);
        }
        self.views
            .compare(automaton, Scope::Viewed, context.state, &mut self.flips);
        let effects = CallEffects {
            author: (!self.flips.is_empty()).then_some(automaton),
            flips: &self.flips,
            switched,
            operations: &self.log.operations[since..],
            pending: outcome.pending,
            disturbance,
            orders: &outcome.orders,
        };
        let last = self
            .actions
            .ending(&effects, &self.views, &mut self.commands, model);

        // State and timers are up to date; fingerprints and subscribers are not yet.
        let action = self.actions.get(last);
        self.views.fingerprints[automaton] ^= action.view_change;
        action.change_views(&mut self.views.fingerprints);
        self.pending |= action.pending;
        self.disturbance.join(action.disturbance);
        if let Some(spill) = &action.spill {
            spill.change_views(&mut self.views.fingerprints);
            self.orders.extend_from_slice(&spill.orders);
        }

        if let Some(mut key) = key {
            for (index, number) in (answered..).zip(choices) {
                self.table.insert(key, number);
                key ^= fingerprint::of_answer(index, self.log.answers[index]);
            }
            self.table.insert(key, last);
        }
        self.record_miss(automaton);
    }

    /// Executes a call of an automaton that is no longer memoised.
    #[inline(never)]
    fn call_directly(
        &mut self,
        context: &mut StepContext<'_, W, impl Scheduler>,
        automaton: usize,
        call: Call<'_, W>,
        key: Fingerprint,
    ) {
        if self.last_no_op[automaton] == Some(key) {
            return;
        }
        self.last_no_op[automaton] = None;
        let is_command = matches!(call, Call::Obey(_));
        let scope = if is_command {
            Scope::All
        } else {
            Scope::Viewed
        };
        self.views.snapshot(automaton, scope, context.state);
        let outcome = if is_command {
            let mut recorder = CallRecorder::new(&mut self.log, context.clock, &mut self.actions);
            context
                .model
                .call(automaton, call, context.state, &mut recorder)
        } else {
            context
                .model
                .call(automaton, call, context.state, context.clock)
        };
        self.views
            .compare(automaton, scope, context.state, &mut self.flips);
        if is_command {
            let is_no_op = self.log.is_empty() && outcome.is_nothing() && self.flips.is_empty();
            self.last_no_op[automaton] = is_no_op.then_some(key);
            self.log.clear();
        }
        for &(word, bits) in &self.flips {
            self.views.flip(word, bits);
        }
        self.pending |= outcome.pending;
        self.disturbance.join(outcome.disturbance);
        for command in outcome.orders {
            self.orders
                .push(self.commands.intern(&command, context.model));
        }
    }

    /// Accounts for the time and memory cost of a miss.
    fn record_miss(&mut self, automaton: usize) {
        self.hit_rate[automaton].record_miss();
        if self.hit_rate[automaton].is_bypassed() {
            self.views.close(automaton);
            self.is_worth_it = hit_rate::is_cache_useful(&self.hit_rate);
        }
        if self.table.bytes() + self.actions.bytes() > MAX_BYTES {
            (self.table, self.actions) = (FingerprintTable::default(), Actions::new());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::automaton::{Command, Nanos, Node, NodeCommand};
    use crate::engine::clock::Clock;
    use crate::engine::testing;
    use crate::model::build;
    use crate::scenario::NoFiles;

    const MONTHLY_REBOOT: &str =
        "[maintenance.reboot]\nevery = '30d'\ndo = 'reboot'\ntakes = '1min'\n";

    /// A model with these tables and one service.
    fn model<const W: usize>(tables: &str) -> Model<W> {
        let scenario = testing::scenario(&format!("{tables}\n[service.s]\nup = 'any(node.up)'"));
        build::model(&scenario, &NoFiles).expect("a model")
    }

    fn servers(count: usize, mtbf: &str) -> String {
        format!("[[node]]\nname = 'server'\ncount = {count}\nmtbf = '{mtbf}'\nmttr = '1h'\n")
    }

    /// A bare event loop, with or without a cache.
    struct Run<'m, const W: usize> {
        model: &'m Model<W>,
        state: State<W>,
        clock: Clock,
        cache: Option<Box<CallCache<W>>>,
    }

    impl<'m, const W: usize> Run<'m, W> {
        fn new(model: &'m Model<W>, mut cache: Option<Box<CallCache<W>>>) -> Self {
            let mut state = model.registry().blank_state();
            let mut clock = Clock::new(model.registry(), true);
            clock.streams.seed(1, 0);
            model.step(&mut state, Cause::Begin, &mut clock);
            if let Some(cache) = &mut cache {
                cache.synchronise(model, &state, &clock);
            }
            Run {
                model,
                state,
                clock,
                cache,
            }
        }

        fn until(&mut self, years: f64) -> &State<W> {
            let end = Nanos::from_seconds(years * Nanos::SECONDS_PER_YEAR);
            while let Some((time, timer)) = self.clock.queue.peek_before(end) {
                self.clock.queue.begin_event(time, timer);
                self.clock.queue.pop_firing(timer);
                let cache = self.cache.as_deref_mut();
                CallCache::fire(cache, self.model, &mut self.state, &mut self.clock, timer);
                self.clock.queue.end_event();
            }
            &self.state
        }

        fn cache(&self) -> &CallCache<W> {
            self.cache.as_deref().expect("it is memoised")
        }
    }

    /// Checks that later rounds add nothing to the cache, and are still counted.
    fn rounds_are_recorded_once<const W: usize>(nodes: usize) {
        let model = model::<W>(&(servers(nodes, "1000000y") + MONTHLY_REBOOT));
        let mut run = Run::new(&model, CallCache::new(&model));
        run.until(1.0);
        let bytes = run.cache().table.bytes();
        let state = run.until(10.0).clone();
        assert_eq!(run.cache().table.bytes(), bytes);
        assert!(state.counter(model.rounds()[0].1.completed) >= 120);
        assert!(state == *Run::new(&model, None).until(10.0));
    }

    #[test]
    fn maintenance_rounds_are_recorded_once() {
        rounds_are_recorded_once::<1>(3);
    }

    #[test]
    fn calls_are_memoised_above_64_nodes() {
        rounds_are_recorded_once::<16>(70);
    }

    #[test]
    fn wide_sets_keep_their_values_and_fingerprints_under_failures() {
        let model = model::<16>(&(servers(150, "100d") + MONTHLY_REBOOT));
        let mut cached = Run::new(&model, CallCache::new(&model));
        let mut plain = Run::new(&model, None);
        for hundredths in 1..100 {
            let years = f64::from(hundredths) / 100.0;
            assert!(cached.until(years) == plain.until(years));
            let mut fresh = Views::new(&model);
            fresh.synchronise(&model, &cached.state, &cached.clock);
            assert_eq!(cached.cache().views.fingerprints, fresh.fingerprints);
        }
    }

    #[test]
    fn a_command_is_interned_once() {
        let (model, mut commands) = (model::<1>(&servers(2, "1y")), Commands::default());
        let [first, other, again] = [0, 1, 0].map(|node| {
            let command = Command::Nodes(NodeCommand::Stop, NodeSet::single(Node(node)));
            commands.intern(&command, &model)
        });
        assert!(Arc::ptr_eq(&first, &again) && first.command != other.command);
    }
}
