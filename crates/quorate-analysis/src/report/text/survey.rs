//! The recommended sizes of a sweep in words, and the prices or targets at which they change.

use super::summary::design::marked;
use super::{decision, forecast};
use crate::analysis::decision::DesignFigures;
use crate::analysis::decision::candidate::{Candidate, Choice};
use crate::analysis::decision::survey::{Input, Survey};
use crate::report::document::Table;
use crate::report::settings;
use crate::report::text::numbers;
use quorate_core::diagnostic::{Diagnostic, Language, Wording, message};
use quorate_core::scenario::size::Size;
use quorate_core::scenario::study::axis;
use quorate_core::scenario::units;
use quorate_runner::experiments::load::state::exceeds;
use std::collections::{BTreeMap, BTreeSet};

pub(crate) fn size_name(survey: &Survey, size: Option<usize>, language: Language) -> String {
    named(survey, size).text(Wording::neutral(language))
}

/// A size as `compare` names it.
fn named(survey: &Survey, size: Option<usize>) -> Diagnostic {
    let Some(size) = size else {
        return message("survey-none");
    };
    let name = |(path, value): &(String, String)| {
        let size = Size::parse(value);
        let nodes = size.map(|size| u64::from(size.nodes));
        let figures = DesignFigures {
            name: format!("{path}={value}"),
            size: nodes,
            group_size: path.split('.').nth(1).map(str::to_owned).zip(nodes),
            has_witness: size.is_some_and(|size| size.has_witness),
            ..DesignFigures::default()
        };
        decision::name(&figures)
    };
    message("decision-named").value("name", Vec::from_iter(survey.sizes[size].iter().map(name)))
}

/// The name of an input with its unit.
pub(crate) fn input_name(survey: &Survey, input: &Input, language: Language) -> String {
    let currency = if axis::only_judges(&input.path) {
        &survey.currency
    } else {
        ""
    };
    let unit = if input.is_continuous {
        input.unit()
    } else {
        ""
    };
    settings::with_unit(&input.path, currency, unit, language)
}

/// A coordinate to two digits, without that unit.
pub(crate) fn coordinate(input: &Input, at: f64, language: Language) -> String {
    match &input.values[0] {
        _ if input.is_availability => forecast::availability(1.0 - at),
        value if value.ends_with('%') => forecast::percent(at),
        value if units::mean_s(value).is_ok() => language.times(&forecast::duration(at)),
        _ => forecast::number(at),
    }
}

/// Which sizes win, and what else decides.
pub fn sentences(survey: &Survey) -> Vec<Diagnostic> {
    let choices = survey.all_choices();
    let winners = BTreeSet::from_iter(choices.iter().filter_map(|choice| choice.design));
    let names = Vec::from_iter(winners.iter().map(|size| named(survey, Some(*size))));
    let has_gaps = choices.iter().any(|choice| choice.design.is_none());
    let mut sentences = vec![match &names[..] {
        _ if choices.is_empty() => return Vec::new(),
        [] => message("survey-none-will-do"),
        [name] if !has_gaps => message("survey-always")
            .value("design", name)
            .value("count", choices.len()),
        _ => message("survey-depends")
            .value("list", &names)
            .value("gaps", has_gaps)
            .value(
                "inputs",
                Vec::from_iter(survey.inputs.iter().map(|input| &input.path)),
            ),
    }];
    if let count @ 1.. = survey.incomplete_cells() {
        sentences.insert(0, message("survey-incomplete").value("count", count));
    }
    if survey.choices().any(|(_, choice)| choice.is_close) {
        sentences.push(message("survey-close-call").value("count", choices.len()));
    }
    if let Some(Candidate {
        terms,
        meets_limits,
        ..
    }) = first_winner(survey)
        && terms.downtime_cost_per_hour.is_none()
        && !terms.has_target()
    {
        let has_targets = terms.has_rpo || meets_limits.is_some();
        sentences.push(decision::table::rule(
            &terms.prices(),
            false,
            has_targets,
            &survey.currency,
        ));
    }
    sentences.extend(reasons(survey, &choices));
    sentences
}

/// What decides besides cost and downtime, and the weaknesses of the winners.
pub(crate) fn reasons(survey: &Survey, choices: &[Choice]) -> Vec<Diagnostic> {
    let fragile = BTreeSet::from_iter(
        choices
            .iter()
            .filter(|choice| choice.tolerates_nothing)
            .map(|choice| choice.design),
    );
    let fragile = Vec::from_iter(fragile.into_iter().map(|size| named(survey, size)));
    let mut reasons = Vec::new();
    if let Some((size, risk)) = survey.unsafe_size() {
        let sentence = message("survey-unsafe").value("design", named(survey, Some(size)));
        reasons.push(sentence.value("rule", &risk.code));
    }
    if !fragile.is_empty() {
        reasons.push(message("survey-no-failover").value("list", &fragile));
    }
    if choices.iter().any(|choice| choice.has_overloaded) {
        let limits = Vec::from_iter(survey.limits().into_iter().map(numbers::utilisation));
        reasons.push(message("survey-overloaded").value("limits", limits));
    }
    reasons.extend(overload_with_one_lost(survey));
    if choices.iter().any(|choice| choice.is_by_lost_writes) {
        reasons.push(message("survey-by-lost-writes"));
    }
    if choices.iter().any(|choice| choice.loses_writes) {
        reasons.push(message("survey-loses-writes"));
    }
    reasons
}

fn first_winner(survey: &Survey) -> Option<&Candidate> {
    survey
        .choices()
        .find_map(|(key, choice)| survey.winner(key, choice))
}

/// The worst case in which the recommended size lacks N+1 capacity, with its demand.
fn overload_with_one_lost(survey: &Survey) -> Option<Diagnostic> {
    let cases = survey.choices().filter_map(|(key, choice)| {
        Some((
            survey.winner(key, choice)?.utilisation_one_lost?,
            key,
            choice.design,
        ))
    });
    let (utilisation, key, size) = cases.max_by(|a, b| a.0.total_cmp(&b.0))?;
    let mut case = vec![numbers::utilisation(utilisation)];
    let inputs = survey
        .inputs
        .iter()
        .zip(key)
        .filter(|(input, _)| input.changes_load);
    case.extend(inputs.map(|(input, value)| format!("{}={}", input.path, input.values[*value])));
    let sentence = message("decision-overloaded-one-lost").value("design", named(survey, size));
    exceeds(utilisation, 1.0).then(|| sentence.value("share", case))
}

/// Which size wins where.
pub fn table(survey: &Survey, max_rows: usize, wording: Wording) -> Table {
    let (mut table, count) = match survey.exact_input() {
        Some(along) => boundaries(survey, along, max_rows, wording),
        None => (cases(survey, max_rows, wording), survey.choices().count()),
    };
    let has_close = table.has_marks();
    let mut add_legend = |text| table.legend.push(decision::sentences(&[text], wording));
    if has_close {
        add_legend(message("survey-legend-close"));
    }
    if count > max_rows {
        add_legend(message("survey-legend-more").value("count", count - max_rows));
    }
    table
}

/// A row for each case, with its winner.
fn cases(survey: &Survey, max_rows: usize, wording: Wording) -> Table {
    let row = |(key, choice): (&[usize], Choice)| {
        let winner = survey.winner(key, choice);
        let availability = winner.and_then(|winner| Some(numbers::availability(&winner.share()?)));
        let cost = winner.map(|winner| {
            let total = winner
                .total_cost()
                .map(|cost| numbers::supported(cost.estimate, cost.half_width()));
            numbers::money_in(
                total.unwrap_or(winner.terms.cost.per_year),
                &survey.currency,
            )
        });
        let values = survey
            .inputs
            .iter()
            .zip(key)
            .map(|(input, value)| input.values[*value].clone());
        let name = marked(named(survey, choice.design).text(wording), choice.is_close);
        values
            .chain([Some(name), availability, cost].map(|cell| cell.unwrap_or("-".to_owned())))
            .collect()
    };
    let availability = match first_winner(survey).and_then(|winner| winner.utilisation) {
        Some(_) => message("target-column-request-availability"),
        None => message("column-availability"),
    };
    let titles = [
        message("survey-column-size"),
        availability,
        message("survey-column-cost"),
    ];
    Table::of_texts(
        survey
            .inputs
            .iter()
            .map(|input| input.path.clone())
            .chain(titles.map(|title| title.text(wording)))
            .collect(),
        survey.choices().take(max_rows).map(row).collect(),
    )
}

/// For each combination of the other inputs, the price or target from which each size wins; and the
/// number of those combinations.
fn boundaries(survey: &Survey, along: usize, max_rows: usize, wording: Wording) -> (Table, usize) {
    let (inputs, language) = (&survey.inputs, wording.language());
    let others = || (0..inputs.len()).filter(move |input| *input != along);
    let keys = BTreeSet::from_iter(
        survey
            .choices()
            .map(|(key, _)| [&key[..along], &[0], &key[along + 1..]].concat()),
    );
    let rows = Vec::from_iter(
        keys.iter()
            .take(max_rows)
            .map(|key| (key, cells(survey, along, key, language))),
    );
    // The flag sorts the column "none will do" last.
    let columns = BTreeSet::from_iter(
        rows.iter()
            .flat_map(|(_, cells)| cells.keys().map(|size| (size.is_none(), *size))),
    );
    let legend =
        [message("survey-legend").value("input", input_name(survey, &inputs[along], language))];
    let names = columns
        .iter()
        .map(|(_, size)| size_name(survey, *size, language));
    let row = |(key, cells): &(&Vec<usize>, BTreeMap<Option<usize>, String>)| {
        let values = others().map(|input| inputs[input].values[key[input]].clone());
        values
            .chain(
                columns
                    .iter()
                    .map(|(_, size)| cells.get(size).map_or("-", String::as_str).to_owned()),
            )
            .collect()
    };
    let table = Table {
        legend: vec![decision::sentences(&legend, wording)],
        ..Table::of_texts(
            others()
                .map(|input| inputs[input].path.clone())
                .chain(names)
                .collect(),
            rows.iter().map(row).collect(),
        )
    };
    (table, keys.len())
}

/// The cell of each size that wins somewhere. Every boundary is a close call, so the mark is for a
/// size that is still one in the middle of its range.
fn cells(
    survey: &Survey,
    along: usize,
    key: &[usize],
    language: Language,
) -> BTreeMap<Option<usize>, String> {
    let mut at = survey.coordinates(key);
    let (input, boundaries) = (&survey.inputs[along], survey.boundaries(along, &at));
    let ends = boundaries
        .iter()
        .skip(1)
        .map(|(from, _)| *from)
        .chain(input.ascending().pop());
    let mut cells = BTreeMap::new();
    for ((from, size), to) in boundaries.iter().zip(ends) {
        at[along] = (from * to).sqrt();
        let is_close = survey.choice_at(&at).is_some_and(|choice| choice.is_close);
        cells
            .entry(*size)
            .or_insert(marked(coordinate(input, *from, language), is_close));
    }
    cells
}
