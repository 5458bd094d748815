//! Searches for the values of inputs at which a comparison would choose another design.
//!
//! The search is a step of its own, so that the command line can print the verdict before it begins.

mod changed;
mod command;
#[cfg(test)]
mod long_test;
mod simulator;

use super::candidates::Entrant;
use super::{CompareOptions, Compared};
use crate::api::Progress;
use command::Commands;
use quorate_analysis::analysis::decision::reversal::{self, Found, Trend, UnsearchedInput, Varied};
use quorate_core::diagnostic::message;
use quorate_core::grouping::distinct;
use quorate_core::scenario::advice::Costs;
use quorate_core::scenario::question::knowable::{Assumed, Knowable, NoSingleValue};
use simulator::Simulations;
use std::sync::atomic::Ordering;

/// What the search needs of a comparison that has its verdict.
pub(crate) struct ReversalSearch {
    pub(super) entrants: Vec<Entrant>,
    pub(super) costs: Costs,
    pub(super) options: CompareOptions,
}

impl ReversalSearch {
    /// Adds the reversals to the decision, if that has a recommendation. After an interruption, those are
    /// the ones found so far.
    pub fn run(&self, compared: &mut Compared, progress: &dyn Progress) {
        let is_wanted = !self.options.no_reversals && !self.options.simulation.is_quick();
        let Some(decision) = compared.decision.as_mut().filter(|_| is_wanted) else {
            return;
        };
        let Some(winner) = decision
            .reversible_choice()
            .filter(|_| self.have_same_targets())
        else {
            return;
        };
        let commands = Commands {
            search: self,
            decision,
            winner,
        };
        let mut all: Vec<Found> = Vec::new();
        all.extend(reversal::along_price(decision).map(|found| commands.added_for_price(found)));
        let (mut inputs, mut unsearched) = (Vec::new(), Vec::new());
        let left_out = |input: Knowable, reason| UnsearchedInput {
            input: input.path().to_owned(),
            reason,
        };
        for input in Knowable::ALL {
            match self.assumed(input, winner) {
                Ok(assumed) => inputs.push((input, assumed)),
                Err(NoSingleValue::Several) => {
                    unsearched.push(left_out(input, message("reversal-several-values")));
                }
                Err(NoSingleValue::Absent) => {}
            }
        }
        let is_stopped = || progress.stop().load(Ordering::Relaxed);
        let mut is_interrupted = false;
        for (done, (input, assumed)) in inputs.iter().copied().enumerate() {
            progress.about(input.path());
            progress.progress(done as u64, inputs.len() as u64);
            let simulations = Simulations::new(self, input, winner, progress);
            let trend = |(entrant, record): (&Entrant, _)| {
                Trend::of(
                    record,
                    decision,
                    &input.range_label(assumed, &entrant.scenario)?,
                )
            };
            let records = self.entrants.iter().zip(&compared.comparison.designs);
            let varied = Varied {
                input,
                assumed,
                trends: records.map(trend).collect(),
            };
            let found = reversal::along(decision, winner, &varied, simulations);
            // A signal cuts experiments short without an error, so their figures cannot be trusted.
            if is_stopped() {
                is_interrupted = true;
                break;
            }
            match found {
                Ok(found) => all.push(commands.added(found, input, assumed)),
                // The verdict stands, even if a design is refused at another value.
                Err(_) => unsearched.push(left_out(input, message("reversal-value-failed"))),
            }
        }
        decision.set_reversals(all, unsearched, is_interrupted);
    }

    /// The value of the winner, if all designs that have the input assume the same of it.
    fn assumed(&self, input: Knowable, winner: usize) -> Result<Assumed, NoSingleValue> {
        let of = |entrant: &Entrant| {
            input.assumed_by(&entrant.design.variant(), entrant.design.scenario())
        };
        let assumed = of(&self.entrants[winner])?;
        let agrees = |entrant| match of(entrant) {
            Ok(other) => other.is_same_as(&assumed),
            Err(why) => why == NoSingleValue::Absent,
        };
        if self.entrants.iter().all(agrees) {
            Ok(assumed)
        } else {
            Err(NoSingleValue::Several)
        }
    }

    /// A design without a target gets that of the others, and would lose it where those are not simulated.
    fn have_same_targets(&self) -> bool {
        let targets = |entrant: &Entrant| distinct(entrant.scenario.targets.values().copied());
        distinct(self.entrants.iter().map(targets)).len() == 1
    }
}
