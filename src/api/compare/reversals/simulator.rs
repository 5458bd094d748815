//! The compared designs at the values of one input that the search asks for.

use super::ReversalSearch;
use super::changed::ChangedDesigns;
use crate::api::compare::candidates::Entrant;
use crate::api::{Error, Progress};
use quorate_analysis::analysis::decision::reversal::{MAX_DIGITS, Simulator, Trial};
use quorate_core::scenario::question::knowable::Knowable;
use std::collections::btree_map::{BTreeMap, Entry};

pub(super) struct Simulations<'a> {
    search: &'a ReversalSearch,
    input: Knowable,
    winner: usize,
    progress: &'a dyn Progress,
    /// By the text of their value.
    points: BTreeMap<String, ChangedDesigns<'a>>,
}

impl<'a> Simulations<'a> {
    pub fn new(
        search: &'a ReversalSearch,
        input: Knowable,
        winner: usize,
        progress: &'a dyn Progress,
    ) -> Simulations<'a> {
        Simulations {
            search,
            input,
            winner,
            progress,
            points: BTreeMap::new(),
        }
    }

    fn designs_at(&mut self, value: f64) -> Result<&mut ChangedDesigns<'a>, Error> {
        let (input, path) = (self.input, self.input.path());
        let place = match self.points.entry(input.text(value, MAX_DIGITS)) {
            Entry::Occupied(known) => return Ok(known.into_mut()),
            Entry::Vacant(place) => place,
        };
        let overrides = |entrant: &Entrant| {
            let mut set = entrant.overrides_without(input);
            set.push((path.to_owned(), place.key().clone()));
            set
        };
        let name = format!("{path}={}", place.key());
        let designs = ChangedDesigns::new(self.search, name, &overrides, self.progress)?;
        Ok(place.insert(designs))
    }
}

impl Simulator for Simulations<'_> {
    type Error = Error;

    fn carries_peak(&mut self, value: f64, design: usize) -> Result<bool, Error> {
        Ok(self.designs_at(value)?.carries_peak(design))
    }

    fn trial(&mut self, value: f64, designs: &[usize]) -> Result<Trial, Error> {
        let (winner, costs) = (self.winner, &self.search.costs);
        self.designs_at(value)?.trial(designs, winner, costs)
    }
}
