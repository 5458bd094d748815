//! The one transition function: automata, signals and services, composed.
//!
//! [`Model::step`] takes a state and a cause, changes the state, and leaves timers and random
//! choices to a [`Driver`]. Simulation, replay, solving and exploration all use this function.

mod blame;
pub mod build;
pub mod demand;
pub mod derived;
pub mod measure;
mod pools;
pub mod reasons;
pub mod slice;

use crate::automaton::{
    Automaton, Command, Disturbance, Driver, Interest, Nanos, NodeCommand, NodeSet, Registry,
    Rights, SetId, State, Step, StreamId, Timer,
};
use crate::world::feedback::Feedback;
use crate::world::load::Load;
use crate::world::maintenance::RoundCounters;
pub use build::with_width;
use measure::{Replicated, Service, Tally};

/// At most this many automata in one model: the width of [`Interest::automata`].
pub const MAX_AUTOMATA: usize = 128;
/// At most this many services, tallies, and one more where there are demands: the width of [`Interest::measures`].
pub const MAX_MEASURES: usize = 64;
/// The largest value of a tally.
/// The time at each value is recorded, so a higher limit costs memory.
pub const MAX_TALLY: u64 = 100_000;
/// At most this many timers in one model; engines number them in 24 bits.
pub const MAX_TIMERS: usize = 1 << 24;
/// The number of reactions at one instant beyond which the model counts as livelocked.
/// It allows 78 for each of [`MAX_AUTOMATA`]; a higher limit only reports a livelock later.
pub const MAX_REACTIONS: u32 = 10_000;

/// Why the state changes.
#[derive(Clone, Copy, Debug)]
pub enum Cause<'a, const W: usize> {
    /// The state is initialised.
    Begin,
    /// A timer has expired.
    Fire(Timer),
    /// A command is issued.
    Obey(&'a Command<W>),
}

/// Why one automaton is called within a step.
#[derive(Clone, Copy)]
pub enum Call<'a, const W: usize> {
    Fire(Timer),
    React,
    Obey(&'a Command<W>),
}

/// What one call leaves to the rest of its step.
pub struct Called<const W: usize> {
    /// Automata that have to react, one bit each.
    pub pending: u128,
    pub disturbance: Disturbance,
    pub orders: Vec<Command<W>>,
}

impl<const W: usize> Called<W> {
    pub fn is_nothing(&self) -> bool {
        self.pending == 0 && self.disturbance == Disturbance::default() && self.orders.is_empty()
    }
}

/// The automata of a model react to each other without end at one instant.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error(
    "more than {MAX_REACTIONS} immediate reactions at one instant; `{automaton}` was still reacting"
)]
pub struct Runaway {
    /// The automaton that ran last.
    pub automaton: String,
}

/// What the engine needs to follow the queues of a model through time.
pub struct Followed<const W: usize> {
    pub feedback: Feedback,
    /// The services, ignoring overload.
    pub services: Vec<Service<W>>,
    /// The nodes that can serve each demand.
    pub servers: Vec<NodeSet<W>>,
    pub running: SetId,
}

/// A scenario made ready to run. It never changes while it runs; all that
/// changes is in the [`State`].
pub struct Model<const W: usize> {
    registry: Registry<W>,
    /// The automata in the order in which they react, each with the stream of
    /// its choices.
    automata: Vec<(Box<dyn Automaton<W>>, StreamId)>,
    /// The automaton of each timer.
    owners: Vec<u32>,
    interest: Vec<Interest>,
    rights: Rights,
    services: Vec<Service<W>>,
    tallies: Vec<Tally<W>>,
    /// The work of all demands; none in a scenario without any.
    load: Option<Load<W>>,
    followed: Option<Followed<W>>,
    replicated: Vec<Replicated>,
    /// By automaton; see [`Model::receivers`].
    receivers: Vec<(usize, Vec<SetId>)>,
    /// The signals that the scenario defines.
    derived: Vec<SetId>,
    node_up: SetId,
    clients: SetId,
    /// Not empty while what happens is planned; none without maintenance.
    planned: Option<SetId>,
    /// The rounds of each maintenance.
    rounds: Vec<(String, RoundCounters)>,
    /// See [`Model::slowest_repair`].
    slowest_repair: Nanos,
}

impl<const W: usize> Model<W> {
    /// The transition function. Returns what it has disturbed: among others the
    /// measures that must be read again, services first, then tallies.
    // Inlined by force: where the cause is known, most of this goes away.
    #[inline(always)]
    pub fn step<'a>(
        &'a self,
        state: &'a mut State<W>,
        cause: Cause<'_, W>,
        driver: &'a mut dyn Driver,
    ) -> Disturbance {
        let mut step = Step::new(state, &self.interest, driver);
        match cause {
            Cause::Fire(timer) => {
                let owner = self.owner(timer);
                let (automaton, stream) = &self.automata[owner];
                step.run(owner, *stream, &self.rights);
                automaton.fire(timer, &mut step);
            }
            Cause::Begin => {
                self.each(&mut step, |automaton, step| automaton.begin(step));
                self.settle(&mut step, |automaton, step| automaton.begin_again(step));
                self.each(&mut step, |automaton, step| automaton.begun(step));
            }
            Cause::Obey(command) => self.order(command, &mut step),
        }
        if step.pending != 0 || step.orders.is_some() {
            self.settle(&mut step, |automaton, step| automaton.react(step));
        }
        step.disturbance
    }

    /// One call of [`Model::step`], for an engine that knows the outcome of the others.
    #[inline]
    #[doc(hidden)]
    pub fn call(
        &self,
        index: usize,
        call: Call<'_, W>,
        state: &mut State<W>,
        driver: &mut dyn Driver,
    ) -> Called<W> {
        let mut step = Step::new(state, &self.interest, driver);
        let (automaton, stream) = &self.automata[index];
        step.run(index, *stream, &self.rights);
        match call {
            Call::Fire(timer) => automaton.fire(timer, &mut step),
            Call::React => automaton.react(&mut step),
            Call::Obey(command) => automaton.obey(command, &mut step),
        }
        Called {
            pending: step.pending,
            disturbance: step.disturbance,
            orders: step.orders.unwrap_or_default(),
        }
    }

    /// The index of the automaton that owns a timer.
    #[inline]
    #[doc(hidden)]
    pub fn owner(&self, timer: Timer) -> usize {
        self.owners[timer.0 as usize] as usize
    }

    fn each<'a>(
        &'a self,
        step: &mut Step<'a, W>,
        act: impl Fn(&dyn Automaton<W>, &mut Step<'a, W>),
    ) {
        for (index, (automaton, stream)) in self.automata.iter().enumerate() {
            step.run(index, *stream, &self.rights);
            act(automaton.as_ref(), step);
        }
    }

    /// The command as each automaton gets it, if any of them
    /// [delays a shutdown](Automaton::delays_shutdown).
    #[doc(hidden)]
    #[inline]
    pub fn delayed(&self, command: &Command<W>, state: &State<W>) -> Option<Vec<Command<W>>> {
        let Command::Nodes(NodeCommand::Stop, nodes) = *command else {
            return None;
        };
        let delays = || {
            self.automata()
                .map(|automaton| automaton.delays_shutdown(nodes, state))
        };
        let delayed = delays().fold(NodeSet::EMPTY, |all, held| all | held);
        let with = |held| Command::Nodes(NodeCommand::Stop, (nodes - delayed) | held);
        (!delayed.is_empty()).then(|| delays().map(with).collect())
    }

    fn order<'a>(&'a self, command: &Command<W>, step: &mut Step<'a, W>) {
        let delayed = self.delayed(command, step.state());
        for (index, (automaton, stream)) in self.automata.iter().enumerate() {
            let command = delayed.as_ref().map_or(command, |each| &each[index]);
            step.run(index, *stream, &self.rights);
            if automaton.hears(command) {
                automaton.obey(command, step);
            }
        }
    }

    /// Delivers commands and runs pending automata, lowest index first, until none is pending.
    fn settle<'a>(
        &'a self,
        step: &mut Step<'a, W>,
        react: impl Fn(&dyn Automaton<W>, &mut Step<'a, W>),
    ) {
        let mut reactions = 0;
        loop {
            if let Some(orders) = step.orders.take() {
                for command in orders {
                    self.order(&command, step);
                }
            } else if step.pending != 0 {
                let index = step.pending.trailing_zeros() as usize;
                step.pending &= step.pending - 1;
                step.disturbance.wake(index);
                let (automaton, stream) = &self.automata[index];
                step.run(index, *stream, &self.rights);
                react(automaton.as_ref(), step);
                if reactions >= MAX_REACTIONS {
                    step.disturbance.run_away(index as u8);
                    return;
                }
            } else {
                return;
            }
            reactions += 1;
        }
    }

    /// The error for a step that exceeded [`MAX_REACTIONS`].
    pub fn runaway(&self, automaton: u8) -> Runaway {
        Runaway {
            automaton: self.automata[usize::from(automaton)].0.name().to_owned(),
        }
    }

    /// The registry of variables, timers and streams.
    #[doc(hidden)]
    pub fn registry(&self) -> &Registry<W> {
        &self.registry
    }

    #[doc(hidden)] // The released name.
    pub fn blueprint(&self) -> &Registry<W> {
        self.registry()
    }

    /// The services of the scenario, in its order.
    pub fn services(&self) -> &[Service<W>] {
        &self.services
    }

    /// The services among the measures (see [`Model::step`]), one bit each.
    #[inline]
    pub fn service_bits(&self) -> u64 {
        let others = u64::BITS - self.services.len() as u32;
        u64::MAX.checked_shr(others).unwrap_or(0)
    }

    /// The tallies among the measures.
    #[doc(hidden)]
    pub fn tally_bits(&self) -> u64 {
        let first = self.services.len();
        (first..first + self.tallies.len()).fold(0, |all, bit| all | 1 << bit)
    }

    /// The load among the measures, where there is one.
    #[inline]
    #[doc(hidden)]
    pub fn load_bit(&self) -> u64 {
        match self.load {
            Some(_) => 1 << (self.services.len() + self.tallies.len()),
            None => 0,
        }
    }

    /// Whether a service, its cause attribution or the load depends on a set.
    #[doc(hidden)]
    pub fn is_served_by(&self, set: SetId) -> bool {
        let interest = &self.interest[set.0 as usize];
        interest.blames != 0 || interest.measures & (self.service_bits() | self.load_bit()) != 0
    }

    /// The tallies of the scenario, in its order.
    pub fn tallies(&self) -> &[Tally<W>] {
        &self.tallies
    }

    /// The work of all demands, if there are any. As a measure it comes after the tallies.
    pub fn load(&self) -> Option<&Load<W>> {
        self.load.as_ref()
    }

    /// `None` unless queues are followed through time.
    #[doc(hidden)]
    pub fn followed(&self) -> Option<&Followed<W>> {
        self.followed.as_ref()
    }

    /// The systems whose lost writes are counted. As measures they come last.
    pub fn replicated(&self) -> &[Replicated] {
        &self.replicated
    }

    /// The sets of the nodes to which paths lead the writes of a replicated system; empty without a path.
    #[doc(hidden)]
    pub fn receivers(&self, system: &Replicated) -> &[SetId] {
        let entry = self
            .receivers
            .iter()
            .find(|(automaton, _)| *automaton == system.automaton);
        entry.map_or(&[], |(_, sets)| sets)
    }

    /// The automata in the order in which they react.
    pub fn automata(&self) -> impl Iterator<Item = &dyn Automaton<W>> {
        self.automata
            .iter()
            .map(|(automaton, _)| automaton.as_ref())
    }

    /// The names of the automata whose bits are set.
    #[doc(hidden)]
    pub fn names_in(&self, mask: u128) -> impl Iterator<Item = &str> {
        let automata = self.automata().enumerate();
        let selected = automata.filter(move |(index, _)| mask >> index & 1 == 1);
        selected.map(|(_, part)| part.name())
    }

    /// The automata that react to changes of a set, by the number of the set, one bit each.
    pub fn readers(&self, set: usize) -> u128 {
        self.interest[set].automata
    }

    /// The signal of the nodes that are up.
    pub fn node_up(&self) -> SetId {
        self.node_up
    }

    /// The signal of the nodes that clients reach.
    pub fn clients(&self) -> SetId {
        self.clients
    }

    /// Whether downtime in this state is planned. See [`crate::world::planned`].
    #[inline]
    pub fn is_planned(&self, state: &State<W>) -> bool {
        self.planned.is_some_and(|id| !state.set(id).is_empty())
    }

    /// The counters of each maintenance's rounds, in the scenario's order.
    pub fn rounds(&self) -> &[(String, RoundCounters)] {
        &self.rounds
    }

    /// The largest mean recovery time (of a repair, a partition, an operator), for bounds where no
    /// outage was seen.
    pub fn slowest_repair(&self) -> Nanos {
        self.slowest_repair
    }
}
