//! The assumed defaults that decide between two sizes of a template. They are on record, and take no simulation.

use super::candidates::Entrant;
use super::{CompareOptions, is_one_scenario};
use quorate_analysis::analysis::decision::Decision;
use quorate_analysis::analysis::decision::reversal::DecisiveDefault;
use quorate_analysis::report::command_line::CommandLine;
use quorate_core::data::decisive::{self, PRICE_PREFIX, ReversingValue};
use quorate_core::scenario::question::NODES;
use quorate_core::scenario::template;

/// Empty unless both sizes of the record are compared, and one of them is recommended.
pub(super) fn defaults(
    entrants: &[Entrant],
    decision: &Decision,
    options: &CompareOptions,
) -> Vec<DecisiveDefault> {
    let source = entrants[0].design.source();
    let is_one_template =
        source.is_template() && is_one_scenario(entrants.iter().map(|entrant| &entrant.design));
    let name = template::spelling(source.name().trim_start_matches('@'));
    let record = is_one_template.then(|| decisive::of(&name)).flatten();
    let Some(record) = record.filter(|record| !record.reversed_by.is_empty()) else {
        return Vec::new();
    };
    let of_size = |size: &String| {
        let only_size = [(NODES.to_owned(), size.clone())];
        (entrants.iter()).find(|entrant| entrant.design.varied() == only_size)
    };
    let (Some(choice), Some(rival)) = (of_size(&record.choice), of_size(&record.rival)) else {
        return Vec::new();
    };
    let is_recommended = |one: &Entrant| decision.recommended.as_ref() == Some(&one.scenario.name);
    if !is_recommended(choice) && !is_recommended(rival) {
        return Vec::new();
    }

    // A value that the user has stated is no longer an assumption.
    let settings = Vec::from_iter([choice, rival].into_iter().flat_map(
        |Entrant { design, .. }| (design.variant().settings(design.scenario())).unwrap_or_default(),
    ));
    let is_price = |one: &ReversingValue| one.input.starts_with(PRICE_PREFIX);
    let is_in_force = |one: &&ReversingValue| {
        if is_price(one) {
            // The price of a server scales the other built-in prices.
            let server_cost = choice.scenario.criteria.server_cost_per_year;
            return options.cost.is_none() && server_cost.is_none();
        }
        let mut settings = settings.iter();
        settings.any(|setting| setting.path == one.input && setting.value == one.assumed)
    };
    let command = |one: &ReversingValue| {
        let mut line = CommandLine::new("compare", &[&name]);
        line.add_option(NODES, format!("{},{}", record.choice, record.rival));
        line.add_option("set", format!("{}={}", one.input, one.value));
        line.to_string()
    };
    let described = |one: &ReversingValue| DecisiveDefault {
        input: one.input.clone(),
        assumed: one.assumed.clone(),
        value: one.value.clone(),
        choice: rival.scenario.name.clone(),
        instead_of: choice.scenario.name.clone(),
        // Another price takes a file.
        command: (!is_price(one)).then(|| command(one)),
    };
    record
        .reversed_by
        .iter()
        .filter(is_in_force)
        .map(described)
        .collect()
}
