//! The command line that shows the winner and its rival on both sides of a reversal.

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

/// The values of the input in a command are so many steps apart from end to end.
const STEPS: u8 = 4;
const DIGITS: usize = 2;

pub(super) struct Commands<'a> {
    pub search: &'a ReversalSearch,
    pub decision: &'a Decision,
    pub winner: usize,
}

impl Commands<'_> {
    /// Gives each reversal of an input its command.
    pub fn added(&self, found: Found, input: Knowable, assumed: Assumed) -> Found {
        let [low, high] = assumed.plausible;
        let value = |step| low * libm::pow(high / low, f64::from(step) / f64::from(STEPS));
        let values = Vec::from_iter((0..=STEPS).map(|step| input.text(value(step), DIGITS)));
        self.with_commands(found, &values, &|entrant| entrant.overrides_without(input))
    }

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
        let varied = (found.searched.input.clone(), values.join(","));
        for reversal in &mut found.reversals {
            let mut designs = self.decision.designs.iter();
            let rival = designs.position(|design| Some(&design.name) == reversal.choice.as_ref());
            let all = &self.search.entrants;
            let entrants = match rival {
                Some(rival) => vec![&all[self.winner], &all[rival]],
                // That no design will do is a statement about all of them.
                None => all.iter().collect(),
            };
            reversal.command = self.command(&entrants, others, varied.clone());
        }
        found
    }

    /// None if no command can name just these designs.
    fn command(
        &self,
        entrants: &[&Entrant],
        others: &dyn Fn(&Entrant) -> Overrides,
        varied: (String, String),
    ) -> Option<String> {
        let options = &self.search.options;
        let sources = distinct(entrants.iter().map(|one| one.design.source().name()));
        // Only `compare` takes several scenarios, a price list or a service, finds the setting for an RPO,
        // and says which capacity is missing.
        let can_sweep = sources.len() == 1
            && varied.0 != Knowable::Peak.path()
            && options.cost.is_none()
            && options.service.is_empty()
            && entrants.iter().all(|one| one.needed_change.is_none());
        let mut line = CommandLine::new(if can_sweep { "sweep" } else { "compare" }, &sources);
        let mut add = |name: &str, value: String| line.add_option(name, value);
        let given = |entrant: &&Entrant| {
            let mut set = others(entrant);
            let needed = entrant.needed_change.iter().flat_map(|change| &change.set);
            set.retain(|(path, value)| needed.clone().all(|one| *one != format!("{path}={value}")));
            set
        };
        let mut set = as_lists(&Vec::from_iter(entrants.iter().map(given)))?;
        if let Some(price) = options.downtime_cost.filter(|_| varied.0 != DOWNTIME_COST) {
            set.push((
                DOWNTIME_COST.to_owned(),
                hourly(price, &self.decision.currency),
            ));
        }
        let has_size = set.iter().any(|(path, _)| path == NODES);
        for (path, value) in set.into_iter().chain([varied]) {
            match Input::named(&path) {
                Some(_) => add(&path.replace('_', "-"), value),
                // The flag for the size says so too.
                None if has_size && path == WITNESS && value == "false" => {}
                None => add("set", format!("{path}={value}")),
            }
        }
        if let Some(profile) = &entrants[0].design.options().profile {
            add("profile", profile.clone());
        }
        if let Some(list) = &options.cost {
            add("cost", list.to_string_lossy().into_owned());
        }
        if !options.service.is_empty() {
            add("service", options.service.join(","));
        }
        for (flag, value) in settings::changed(&options.simulation) {
            add(
                &flag,
                value
                    .as_str()
                    .map_or_else(|| value.to_string(), str::to_owned),
            );
        }
        Some(line.to_string())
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
