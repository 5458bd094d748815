//! Work placement and service readings: the cache key of a daily profile. See `docs/contributing/algorithms.md`.

use crate::automaton::{NodeSet, State};
use crate::engine::memo::{Fingerprint, digest};
use crate::model::measure::Reading;
use crate::world::load::Load;

#[derive(Clone, Default)]
pub(crate) struct Work<const W: usize> {
    pub places: Vec<NodeSet<W>>,
    /// Service reading of each demand.
    pub readings: Vec<Reading>,
    pub fingerprint: Fingerprint,
    /// Scratch buffer for the next placement.
    next: Vec<NodeSet<W>>,
}

impl<const W: usize> Work<W> {
    /// Reads the placement from a state; `of` returns the reading of a service.
    pub fn read(&mut self, load: &Load<W>, state: &State<W>, of: impl Fn(usize) -> Reading) {
        let readings = || load.demands.iter().map(|demand| of(demand.service));
        load.places(state, &mut self.next);
        if self.next == self.places && readings().eq(self.readings.iter().copied()) {
            return;
        }
        std::mem::swap(&mut self.places, &mut self.next);
        self.readings.clear();
        self.fingerprint = digest(&self.places);
        for reading in readings() {
            let words = (reading.condition as u8, reading.success.to_bits());
            self.fingerprint = digest(&(self.fingerprint, words));
            self.readings.push(reading);
        }
    }
}

impl<const W: usize> PartialEq for Work<W> {
    fn eq(&self, other: &Self) -> bool {
        self.fingerprint == other.fingerprint
    }
}
