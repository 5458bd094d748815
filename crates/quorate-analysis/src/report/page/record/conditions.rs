//! What a choice relies on, and when to revisit it.

use crate::analysis::assumptions::software::SETTING;
use crate::analysis::decision::{Decision, DesignFigures, PriceBoundary};
use crate::report::page::saved::Header;
use crate::report::text::decision::table::has_ranges;
use crate::report::text::decision::{name, reversals};
use crate::report::text::forecast;
use quorate_core::diagnostic::{Diagnostic, Language, message};
use quorate_core::scenario::question::DOWNTIME_COST;

/// Of the inputs that were searched, and of the assumed defaults.
const MAX_REVERSALS: usize = 4;

/// The settings of a design that differ from the packaged defaults.
pub fn settings(design: &DesignFigures, header: &Header) -> Vec<Diagnostic> {
    let needed = design.needed_change.iter();
    let needed =
        needed.map(|it| message("report-record-needed-setting").value("settings", &it.set));
    let assumptions = header.assumed.iter().flat_map(|it| &it.assumptions);
    let relied_on = assumptions.filter(|entry| entry.is(SETTING)).map(|entry| {
        message("report-record-setting")
            .value("name", entry.values.get("name"))
            .value("otherwise", entry.values.get("otherwise"))
    });
    let mut all = Vec::from_iter(needed.chain(relied_on));
    all.push(if all.is_empty() {
        message("report-record-no-settings")
    } else {
        message("report-record-other-settings")
    });
    all
}

/// The values of inputs at which another design wins, and what was not examined.
pub fn revisit(decision: &Decision, chosen: &DesignFigures, language: Language) -> Vec<Diagnostic> {
    let mut all = price_band(decision);
    // The band has the reversals by the price of downtime.
    let mut others = decision.clone();
    if let Some(reversals) = others.reversals.as_mut().filter(|_| !all.is_empty()) {
        reversals.retain(|reversal| reversal.condition.input != DOWNTIME_COST);
        others
            .searched_inputs
            .retain(|it| it.input != DOWNTIME_COST);
    }
    all.extend(reversals::listed(&others, MAX_REVERSALS, language));
    all.extend(decisive_defaults(decision, language));
    let doubts = [
        (
            decision.searched_inputs.is_empty(),
            message("report-record-not-searched"),
        ),
        (!has_ranges(decision), message("report-doubt-rates")),
        (decision.has_example_prices, message("report-doubt-prices")),
        (
            chosen.load_factor_one_lost.is_some(),
            message("report-doubt-demand"),
        ),
    ];
    all.extend(
        doubts
            .into_iter()
            .filter_map(|(holds, doubt)| holds.then_some(doubt)),
    );
    all
}

fn price_band(decision: &Decision) -> Vec<Diagnostic> {
    let Some(band) = &decision.price_band else {
        return Vec::new();
    };
    let sentence = |sentence: Diagnostic, boundary: &PriceBoundary, price| {
        sentence
            .value("price", forecast::number(price))
            .value("currency", &decision.currency)
            .value("design", decision.design(&boundary.design).map(name))
    };
    let below = (band.from.as_ref()).and_then(|from| {
        Some(sentence(
            message("report-record-price-below"),
            from,
            from.per_hour?,
        ))
    });
    let above = band.to.as_ref().map(|to| {
        let above = message("report-record-price-above").value("is_measured", to.high.is_some());
        sentence(above, to, to.known_per_hour())
    });
    below.into_iter().chain(above).collect()
}

fn decisive_defaults(decision: &Decision, language: Language) -> Vec<Diagnostic> {
    // The user's inputs may have reversed the template's choice already.
    let defaults = (decision.decisive_defaults.iter())
        .filter(|default| decision.recommended.as_ref() != Some(&default.choice));
    let sentences = defaults.take(MAX_REVERSALS).map(|default| {
        reversals::with_default(message("report-record-default"), default, language)
            .value("design", decision.design(&default.choice).map(name))
    });
    sentences.collect()
}
