//! How the services of a design were read before.
//!
//! The services of one design mostly ask the same few signals, and those are mostly as they have been
//! before: to look at them once takes less time than to evaluate every service.

use crate::automaton::mix::mixed;
use crate::automaton::{Counter, SetId, State};
use crate::model::Model;
use crate::model::measure::{Condition, Reading, Service};
use crate::sort::OrderBy;

/// So many answers are kept, each at a place that its signals decide.
const ROWS: usize = 1024;
/// To look at a signal and compare it costs as much as a part of an evaluation.
const WORTH: usize = 3;

/// How a service is doing, and the number of the cause (see `Blame`) where it is down.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Found {
    pub reading: Reading,
    pub cause: usize,
}

impl Found {
    /// Evaluates a service.
    pub fn of<const W: usize>(service: &Service<W>, state: &State<W>) -> Found {
        let reading = service.read(state);
        let cause = match reading.is_down() {
            true => service.blame.cause(state),
            false => 0,
        };
        Found { reading, cause }
    }
}

/// What all services were found to be, by the signals that they depend on.
pub struct Readings {
    sets: Vec<SetId>,
    counters: Vec<Counter>,
    keys: Vec<u64>,
    /// The one that is looked for; its first word says that there is something.
    key: Vec<u64>,
    found: Vec<Found>,
}

impl Readings {
    /// Nothing is known yet; none where it would not be worth it.
    pub fn new<const W: usize>(model: &Model<W>) -> Option<Readings> {
        let mut sets = Vec::new();
        for service in model.services() {
            service.signals(&mut sets);
            sets.push(service.blame.alive());
        }
        let asked = sets.len();
        sets.order_by(Ord::cmp);
        sets.dedup();
        let behind = |set: &SetId| model.blueprint().level_behind(*set);
        let counters: Vec<Counter> = sets.iter().filter_map(behind).collect();
        let words = 1 + sets.len() * W + counters.len();
        let services = model.services().len();
        let nothing = Found {
            reading: Reading {
                condition: Condition::Up,
                success: 1.0,
            },
            cause: 0,
        };
        (asked >= WORTH * words).then(|| Readings {
            sets,
            counters,
            keys: vec![0; ROWS * words],
            key: vec![1; words],
            found: vec![nothing; ROWS * services],
        })
    }

    /// All services in this state, in the order of the scenario.
    pub fn look<const W: usize>(&mut self, model: &Model<W>, state: &State<W>) -> &[Found] {
        let (sets, counters) = self.key[1..].split_at_mut(self.sets.len() * W);
        for (place, set) in self.sets.iter().enumerate() {
            sets[place * W..][..W].copy_from_slice(&state.set(*set).words());
        }
        for (place, counter) in self.counters.iter().enumerate() {
            counters[place] = state.counter(*counter);
        }
        let hash = mixed(self.key.len(), |place| self.key[place]);
        // A product is best in its high bits.
        let row = (hash >> 32) as usize % ROWS;
        let (words, services) = (self.key.len(), model.services().len());
        let known = &mut self.keys[row * words..][..words];
        let found = &mut self.found[row * services..][..services];
        if *known != *self.key {
            known.copy_from_slice(&self.key);
            for (found, service) in found.iter_mut().zip(model.services()) {
                *found = Found::of(service, state);
            }
        }
        found
    }
}
