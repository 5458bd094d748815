//! The sentences on the values of inputs at which another design would be chosen.

use super::{name, sentences};
use crate::analysis::decision::Decision;
use crate::analysis::decision::reversal::{DecisiveDefault, Reversal, SearchedInput};
use crate::report::document::Document;
use crate::report::settings;
use crate::report::text::fact::{Fact, Topic};
use crate::report::text::numbers;
use quorate_core::data::decisive::PRICE_PREFIX;
use quorate_core::diagnostic::{Diagnostic, Language, message};
use quorate_core::scenario::advice::{DATA_LOSS, LOST_WRITES_HOUR, WITNESS};
use quorate_core::scenario::question::DOWNTIME_COST;
use quorate_core::scenario::range::rounded;
use quorate_core::scenario::units;

/// The likeliest reversal, or that there is none. The verdict has the prices already.
pub fn brief(decision: &Decision, language: Language) -> Vec<Fact> {
    let mut reversals = decision.reversals.iter().flatten();
    let likeliest = reversals.find(|reversal| reversal.condition.input != DOWNTIME_COST);
    let finding = match likeliest {
        Some(reversal) => Some(Topic::Revisit.always(sentence(decision, reversal, language))),
        None => holds(decision, language, |input| input != DOWNTIME_COST)
            .map(|text| Topic::Checked.always(text)),
    };
    let gap = interruption(decision).map(|text| Topic::Checked.always(text));
    finding.into_iter().chain(gap).collect()
}

/// Up to `count` reversals, and the inputs that have none.
pub(crate) fn listed(decision: &Decision, count: usize, language: Language) -> Vec<Diagnostic> {
    let reversals = decision.reversals.iter().flatten().take(count);
    reversals
        .map(|reversal| sentence(decision, reversal, language))
        .chain(holds(decision, language, |_| true))
        .chain(gaps(decision, language))
        .collect()
}

pub(super) fn add_details(decision: &Decision, document: &mut Document) {
    let has_search =
        !decision.searched_inputs.is_empty() || !gaps(decision, document.language()).is_empty();
    if has_search || !decision.decisive_defaults.is_empty() {
        document.heading(message("report-doubts"));
    }
    if has_search {
        add_search(decision, document);
    }
    add_decisive_defaults(decision, document);
}

/// All reversals with their intervals and commands, and the values that were searched.
fn add_search(decision: &Decision, document: &mut Document) {
    let (wording, language) = (document.wording(), document.language());
    for reversal in decision.reversals.iter().flatten() {
        let shown = |text| value(&reversal.condition.input, text, decision);
        let ends = reversal.interval.as_ref().filter(|[low, high]| low != high);
        let interval = ends.map(|[low, high]| {
            message("reversal-interval")
                .value("low", shown(low))
                .value("high", shown(high))
                .value("is_cut", reversal.is_interval_cut)
        });
        let all = Vec::from_iter(
            [sentence(decision, reversal, language)]
                .into_iter()
                .chain(interval),
        );
        document.line(sentences(&all, wording));
        document.verbatim(reversal.command.clone().unwrap_or_default());
    }
    let span = |SearchedInput { input, between }: &SearchedInput| {
        message("reversal-span")
            .value("input", input_name(input, language))
            .value("low", value(input, &between[0], decision))
            .value("high", value(input, &between[1], decision))
    };
    let spans = Vec::from_iter(decision.searched_inputs.iter().map(span));
    let searched = (!spans.is_empty()).then(|| message("reversal-searched").value("list", spans));
    let closing = holds(decision, language, |_| true)
        .into_iter()
        .chain(searched)
        .chain(gaps(decision, language));
    document.line(sentences(&Vec::from_iter(closing), wording));
}

fn add_decisive_defaults(decision: &Decision, document: &mut Document) {
    let Some(first) = decision.decisive_defaults.first() else {
        return;
    };
    let wording = document.wording();
    let named = |design: &String| decision.design(design).map(name);
    let opening = message("reversal-defaults")
        .value("choice", named(&first.choice))
        .value("usual", named(&first.instead_of));
    document.line(opening.text(wording));
    for default in &decision.decisive_defaults {
        let line = with_default(message("reversal-default"), default, document.language());
        document.line(line.text(wording));
        document.verbatim(default.command.clone().unwrap_or_default());
    }
}

/// Gives a sentence the values `input`, `value` and `assumed`.
pub(crate) fn with_default(
    sentence: Diagnostic,
    default: &DecisiveDefault,
    language: Language,
) -> Diagnostic {
    let shown = |value: &str| match value.parse() {
        // The record has the currency of the built-in prices.
        Ok(amount) if default.input.starts_with(PRICE_PREFIX) => numbers::money_in(amount, "EUR"),
        // The centre of a range of percentages is a plain number.
        Ok(share) if default.value.ends_with('%') => format!("{}%", rounded(100.0 * share, 2)),
        // A parameter takes a rate of bytes without its "/s".
        _ if default.input.ends_with("rate") && value.ends_with('B') => format!("{value}/s"),
        _ => settings::value(value),
    };
    sentence
        .value("input", default_name(&default.input, language))
        .value("value", shown(&default.value))
        .value("assumed", shown(&default.assumed))
}

fn default_name(input: &str, language: Language) -> Diagnostic {
    match Vec::from_iter(input.split('.'))[..] {
        ["item", WITNESS] => message("reversal-witness-price"),
        ["item", LOST_WRITES_HOUR] => message("reversal-lost-writes-price"),
        ["item", DATA_LOSS] => message("reversal-data-loss-price"),
        ["data", name, "destroyed"] => message("reversal-destroyed").value("name", name),
        _ => message("decision-named").value("name", settings::name(input, language)),
    }
}

fn sentence(decision: &Decision, reversal: &Reversal, language: Language) -> Diagnostic {
    let named = |design: &String| decision.design(design).map(name);
    let condition = &reversal.condition;
    let shown = |text| value(&condition.input, text, decision);
    let mut when = message("reversal-condition")
        .value("input", input_name(&condition.input, language))
        .value("above", condition.above)
        .value("value", shown(&condition.value));
    if let Some(assumed) = &reversal.assumed {
        let sentence = match &reversal.assumed_range {
            Some([low, high]) => message("reversal-with-range")
                .value("low", shown(low))
                .value("high", shown(high)),
            None => message("reversal-with-assumed"),
        };
        when = sentence
            .value("condition", when)
            .value("assumed", shown(assumed));
    }
    let outcome = match reversal.choice.as_ref().and_then(named) {
        // If the interval reaches the end of the search, the rival may not win at any plausible value.
        Some(design) => message("reversal-choose")
            .value("design", design)
            .value("is_sure", !reversal.is_interval_cut),
        None => message("reversal-none-will-do"),
    };
    let outcome = outcome.value("condition", when);
    let Some(reason) = &reversal.reason else {
        return outcome;
    };
    let sentence = if Some(&reason.design) == reversal.choice.as_ref() {
        message("reversal-with-own-reason")
    } else {
        message("reversal-with-reason").value("design", named(&reason.design))
    };
    sentence
        .value("outcome", outcome)
        .value("change", &reason.change)
}

/// Names the searched inputs without a reversal, as far as they pass the test.
fn holds(
    decision: &Decision,
    language: Language,
    is_wanted: impl Fn(&str) -> bool,
) -> Option<Diagnostic> {
    let reverses = |input: &str| {
        let mut reversals = decision.reversals.iter().flatten();
        reversals.any(|reversal| reversal.condition.input == input)
    };
    let inputs = decision
        .searched_inputs
        .iter()
        .map(|one| one.input.as_str());
    let inputs = inputs.filter(|input| is_wanted(input) && !reverses(input));
    let names = Vec::from_iter(inputs.map(|input| input_name(input, language)));
    (!names.is_empty()).then(|| message("reversal-holds").value("inputs", names))
}

/// What the search has left open.
fn gaps(decision: &Decision, language: Language) -> Vec<Diagnostic> {
    let unsearched = decision.unsearched_inputs.iter().map(|one| {
        message("reversal-unsearched")
            .value("input", input_name(&one.input, language))
            .value("reason", &one.reason)
    });
    unsearched.chain(interruption(decision)).collect()
}

fn interruption(decision: &Decision) -> Option<Diagnostic> {
    (decision.is_search_interrupted).then(|| message("reversal-interrupted"))
}

/// The value of an override for people. That of a price leaves out the usual currency.
fn value(input: &str, text: &str, decision: &Decision) -> String {
    match units::money_per_hour(text) {
        Ok((amount, _)) if input == DOWNTIME_COST => {
            format!("{}/h", numbers::money_in(amount, &decision.currency))
        }
        _ => settings::value(text),
    }
}

fn input_name(input: &str, language: Language) -> Diagnostic {
    match input {
        "data_size" => message("setting-data-size"),
        "write_rate" => message("setting-write-rate"),
        "mtbf" => message("reversal-mtbf"),
        "mttr" => message("reversal-mttr"),
        "peak" => message("setting-peak"),
        DOWNTIME_COST => message("reversal-price"),
        // Earlier releases named any range.
        range => message("decision-named").value("name", settings::name(range, language)),
    }
}
