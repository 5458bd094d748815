//! Memoisation of service and load readings.
//!
//! Services read a few signals, whose values mostly repeat, and most signal changes leave the
//! readings unchanged. See `docs/contributing/algorithms.md`.

use super::branch::hash::{Numbers, hash_of};
use super::load::work::Work;
use super::memo::FingerprintTable;
use crate::automaton::{Disturbance, State};
use crate::model::Model;
use crate::model::measure::{Reading, Service};

/// Number of distinct snapshots at which the cache is cleared.
const MAX_SNAPSHOTS: usize = 4096;
/// Size of the fingerprint table, in bytes, at which the cache is cleared.
const MAX_BYTES: usize = 4 << 20;

/// Reading of a service and, if it is down, the index of the cause (see `Blame`).
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct ServiceReading {
    pub reading: Reading,
    pub cause: usize,
}

impl ServiceReading {
    /// Evaluates a service.
    pub fn of<const W: usize>(service: &Service<W>, state: &State<W>) -> ServiceReading {
        let reading = service.read(state);
        let cause = if reading.is_down() {
            service.blame.cause(state)
        } else {
            0
        };
        ServiceReading { reading, cause }
    }
}

/// Snapshot of all services, in scenario order, and of the work placement.
#[derive(Clone, Default, PartialEq)]
pub struct Snapshot<const W: usize> {
    pub services: Vec<ServiceReading>,
    pub(super) work: Work<W>,
    is_planned: bool,
}

impl<const W: usize> Snapshot<W> {
    fn read(&mut self, model: &Model<W>, state: &State<W>) {
        self.services.clear();
        for service in model.services() {
            self.services.push(ServiceReading::of(service, state));
        }
        if let Some(load) = model.load() {
            self.work
                .read(load, state, |service| self.services[service].reading);
        }
        self.is_planned = model.is_planned(state);
    }

    fn hash(&self) -> u64 {
        let add = |hash, evaluated: &ServiceReading| {
            hash_of(&(hash, evaluated.cause, evaluated.reading.success.to_bits()))
        };
        self.services.iter().fold(self.work.fingerprint as u64, add)
    }
}

/// Clears the service and load bits of a step that left their readings unchanged.
pub fn clear_unchanged<const W: usize>(
    model: &Model<W>,
    step: &mut Disturbance,
    states: [&State<W>; 2],
) {
    let (mut old, mut new) = (Snapshot::default(), Snapshot::default());
    old.read(model, states[0]);
    new.read(model, states[1]);
    if old == new {
        step.measures &= !(model.service_bits() | model.load_bit());
        step.blames = 0;
    }
}

/// Cache of snapshots, keyed by the fingerprint of the signals that they depend on.
#[derive(Default)]
pub struct ReadingCache<const W: usize> {
    table: FingerprintTable,
    /// Distinct snapshots.
    snapshots: Vec<Snapshot<W>>,
    numbers: Numbers,
    draft: Snapshot<W>,
    /// Index of the most recent snapshot.
    last: Option<u32>,
}

impl<const W: usize> ReadingCache<W> {
    /// Starts a replication.
    pub fn begin(&mut self) {
        self.last = None;
    }

    /// Returns the snapshot for the fingerprint `served`, or `None` if it equals the previous one.
    #[inline]
    pub fn changed_snapshot(
        &mut self,
        model: &Model<W>,
        state: &State<W>,
        served: u128,
    ) -> Option<&Snapshot<W>> {
        let number = match self.table.get(served) {
            Some(number) => number,
            None => self.insert(model, state, served),
        };
        (self.last.replace(number) != Some(number)).then(|| &self.snapshots[number as usize])
    }

    #[inline(never)]
    fn insert(&mut self, model: &Model<W>, state: &State<W>, served: u128) -> u32 {
        if self.snapshots.len() == MAX_SNAPSHOTS || self.table.bytes() > MAX_BYTES {
            *self = ReadingCache::default();
        }
        self.draft.read(model, state);
        let hash = self.draft.hash();
        let existing = self
            .numbers
            .find(hash, |number| self.snapshots[number as usize] == self.draft);
        let number = existing.unwrap_or(self.snapshots.len() as u32);
        if existing.is_none() {
            self.numbers.insert(hash, number);
            self.snapshots.push(self.draft.clone());
        }
        self.table.insert(served, number);
        number
    }
}
