//! Writes the command line that lets a user check a *reversal*: a value of an input beyond which a rival beats the
//! recommended design, the *winner*. The command runs the two at several values on both sides.

use super::ReversalSearch;
use crate::api::compare::candidates::Entrant;
use crate::api::settings;
use quorate_analysis::analysis::decision::Decision;
use quorate_analysis::analysis::decision::reversal::Found;
use quorate_analysis::report::command_line::CommandLine;
use quorate_core::grouping::distinct;
use quorate_core::scenario::advice::Overrides;
use quorate_core::scenario::overrides::WITNESS;
use quorate_core::scenario::question::knowable::{Assumed, Knowable};
use quorate_core::scenario::question::{DOWNTIME_COST, Input, NODES, hourly};

/// A command divides the plausible values of an input into this many steps of equal ratio: enough to show a trend
/// in a short line.
const STEPS: u8 = 4;
/// The significant digits of those values.
const DIGITS: usize = 2;

/// The input that a command varies.
struct ListedInput {
    path: String,
    /// Its values, with commas between them.
    values: String,
}

pub(super) struct Commands<'a> {
    pub search: &'a ReversalSearch,
    pub decision: &'a Decision,
    pub winner: usize,
}

impl Commands<'_> {
    /// Gives each reversal of an input its command, which spans the plausible values of that input.
    pub fn added(&self, found: Found, input: Knowable, assumed: Assumed) -> Found {
        let [low, high] = assumed.plausible;
        let value = |step| low * libm::pow(high / low, f64::from(step) / f64::from(STEPS));
        let values = Vec::from_iter((0..=STEPS).map(|step| input.text(value(step), DIGITS)));
        self.with_commands(found, &values, &|entrant| entrant.overrides_without(input))
    }

    /// The same for the price of downtime. The command has the two ends of the searched prices, and the assumed
    /// one.
    pub fn added_for_price(&self, found: Found) -> Found {
        let [low, high] = found.searched.between.clone();
        let assumed = found.reversals.first().and_then(|one| one.assumed.clone());
        let values = Vec::from_iter([Some(low), assumed, Some(high)].into_iter().flatten());
        self.with_commands(found, &values, &|entrant| {
            let mut set = entrant.design.options().set.clone();
            set.retain(|(path, _)| path != DOWNTIME_COST);
            set
        })
    }

    /// `others` gives the overrides of a design that the input does not replace.
    fn with_commands(
        &self,
        mut found: Found,
        values: &[String],
        others: &dyn Fn(&Entrant) -> Overrides,
    ) -> Found {
        let varied = ListedInput {
            path: found.searched.input.clone(),
            values: values.join(","),
        };
        for reversal in &mut found.reversals {
            let mut designs = self.decision.designs.iter();
            let rival = designs.position(|design| Some(&design.name) == reversal.choice.as_ref());
            let all = &self.search.entrants;
            let entrants = match rival {
                Some(rival) => vec![&all[self.winner], &all[rival]],
                // That no design will do is a statement about all of them.
                None => all.iter().collect(),
            };
            reversal.command = self.command(&entrants, others, &varied);
        }
        found
    }

    /// The command that runs these designs at the values of the `varied` input, with the options of the comparison.
    /// None if they do not override the same paths. Lists are crossed, so designs that differ in several paths come
    /// with the other combinations.
    fn command(
        &self,
        entrants: &[&Entrant],
        others: &dyn Fn(&Entrant) -> Overrides,
        varied: &ListedInput,
    ) -> Option<String> {
        let options = &self.search.options;
        let sources = distinct(
            entrants
                .iter()
                .map(|entrant| entrant.design.source().name()),
        );
        // A sweep takes only one scenario.
        let needs_compare = sources.len() != 1 || self.needs_compare(entrants, varied);
        let mut line = CommandLine::new(if needs_compare { "compare" } else { "sweep" }, &sources);

        let given = entrants
            .iter()
            .map(|entrant| without_needed_change(others(entrant), entrant));
        let mut set = as_lists(&Vec::from_iter(given))?;
        if let Some(price) = options
            .downtime_cost
            .filter(|_| varied.path != DOWNTIME_COST)
        {
            set.push((
                DOWNTIME_COST.to_owned(),
                hourly(price, &self.decision.currency),
            ));
        }
        add_overrides(&mut line, set, varied);

        // The command line has one failure profile for all designs.
        if let Some(profile) = &entrants[0].design.options().profile {
            line.add_option("profile", profile.clone());
        }
        if let Some(list) = &options.cost {
            line.add_option("cost", list.to_string_lossy().into_owned());
        }
        if !options.service.is_empty() {
            line.add_option("service", options.service.join(","));
        }
        // The options of the simulation that differ from their defaults, as JSON values. A string loses its quotes.
        for (flag, value) in settings::changed(&options.simulation) {
            let text = value
                .as_str()
                .map_or_else(|| value.to_string(), str::to_owned);
            line.add_option(&flag, text);
        }
        Some(line.to_string())
    }

    /// Whether designs of one scenario need something that only `compare` does. Otherwise `sweep` is used, which is
    /// the command for a range of values.
    fn needs_compare(&self, entrants: &[&Entrant], varied: &ListedInput) -> bool {
        let options = &self.search.options;
        // At a higher peak, only `compare` says which capacity is missing.
        let varies_peak = varied.path == Knowable::Peak.path();
        // Only `compare` takes a price list or a choice of services.
        let has_own_options = options.cost.is_some() || !options.service.is_empty();
        // Only `compare` adds the setting that a design needs to meet its RPO.
        let has_needed_change = entrants
            .iter()
            .any(|entrant| entrant.needed_change.is_some());
        varies_peak || has_own_options || has_needed_change
    }
}

/// Removes the overrides that the comparison gave a design so that it meets its RPO, which are its `needed_change`.
/// The command finds them again, and as options they would apply to all its designs.
fn without_needed_change(mut set: Overrides, entrant: &Entrant) -> Overrides {
    if let Some(change) = &entrant.needed_change {
        set.retain(|(path, value)| !change.set.contains(&format!("{path}={value}")));
    }
    set
}

/// Adds the overrides and then the varied input. A common input has a flag of its own, and the others use `--set`.
fn add_overrides(line: &mut CommandLine, mut set: Overrides, varied: &ListedInput) {
    let has_size = set.iter().any(|(path, _)| path == NODES);
    set.push((varied.path.clone(), varied.values.clone()));
    for (path, value) in set {
        match Input::named(&path) {
            Some(_) => line.add_option(&path.replace('_', "-"), value),
            // `--nodes` implies `witness=false`, unless a size says `+witness`.
            None if has_size && path == WITNESS && value == "false" => {}
            None => line.add_option("set", format!("{path}={value}")),
        }
    }
}

/// The overrides of several designs, each with the list of its values. None if their paths differ.
fn as_lists(sets: &[Overrides]) -> Option<Overrides> {
    let paths = |set: &Overrides| Vec::from_iter(set.iter().map(|(path, _)| path.clone()));
    let [common] = &distinct(sets.iter().map(paths))[..] else {
        return None;
    };
    let listed = |(index, path): (usize, &String)| {
        let values = distinct(sets.iter().map(|set| set[index].1.as_str()));
        (path.clone(), values.join(","))
    };
    Some(common.iter().enumerate().map(listed).collect())
}
