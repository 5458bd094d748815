//! The recommended sizes of a sweep in words, and the prices or targets at which they change.

use super::layout::listed;
use super::summary::SummaryTable;
use super::{decision, digits, forecast};
use crate::analysis::decision::DesignFigures;
use crate::analysis::decision::candidate::Choice;
use crate::analysis::decision::survey::{Input, Survey};
use crate::diagnostic::{Diagnostic, Language, Wording, message};
use crate::report::settings;
use crate::scenario::size::Size;
use crate::scenario::study::axis;
use crate::scenario::units;
use std::collections::{BTreeMap, BTreeSet};

/// A size as `compare` names it.
pub(crate) fn size_name(survey: &Survey, size: Option<usize>, language: Language) -> String {
    let wording = Wording::neutral(language);
    let Some(size) = size else {
        return message("survey-none").text(wording);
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
        decision::name(&figures).text(wording)
    };
    Vec::from_iter(survey.sizes[size].iter().map(name)).join(" + ")
}

/// The name of an input with its unit.
pub(crate) fn input_name(survey: &Survey, input: &Input, language: Language) -> String {
    let currency = if axis::only_judges(&input.path) {
        &survey.currency
    } else {
        ""
    };
    settings::with_unit(&input.path, (currency, input.unit()), language)
}

/// A coordinate to two digits, without that unit.
pub(crate) fn coordinate(input: &Input, at: f64, language: Language) -> String {
    match &input.values[0] {
        _ if input.is_availability => forecast::availability(1.0 - at),
        value if value.ends_with('%') => forecast::percent(at),
        value if units::mean_s(value).is_ok() => {
            language.times(&digits::duration(&forecast::rough(at)))
        }
        _ => forecast::number(at),
    }
}

/// Which sizes win how often.
pub fn sentences(survey: &Survey, language: Language) -> Vec<Diagnostic> {
    let (mut wins, mut close) = (BTreeMap::<_, usize>::new(), 0_usize);
    for (_, choice) in survey.choices() {
        *wins.entry(choice.design).or_default() += 1;
        close += usize::from(choice.is_close);
    }
    let name = |size: Option<usize>| size_name(survey, size, language);
    let all: usize = wins.values().sum();
    let mut sentences = vec![match Vec::from_iter(wins)[..] {
        [] => return Vec::new(),
        [(None, _)] => message("survey-none-will-do"),
        [(size, _)] => message("survey-always")
            .value("design", name(size))
            .value("count", all),
        ref wins => {
            let list = wins.iter().map(|(size, count)| {
                message("survey-wins")
                    .value("design", name(*size))
                    .value("count", *count)
            });
            message("survey-depends")
                .value("list", listed(&Vec::from_iter(list)))
                .value("count", all)
        }
    }];
    if close > 0 {
        sentences.push(if all == 1 {
            message("survey-close-call")
        } else {
            message("survey-close-calls").value("count", close)
        });
    }
    sentences.extend(reasons(survey, language));
    sentences
}

/// What decides besides cost and downtime, and whether a winner loses writes.
pub(crate) fn reasons(survey: &Survey, language: Language) -> Vec<Diagnostic> {
    let choices = Vec::from_iter(survey.choices().map(|(_, choice)| choice));
    let if_any = |holds: fn(&Choice) -> bool, sentence: Diagnostic| {
        choices.iter().any(holds).then_some(sentence)
    };
    let risk = survey.unsafe_size().map(|(size, risk)| {
        message("survey-unsafe")
            .value("design", size_name(survey, Some(size), language))
            .value("rule", &risk.code)
    });
    [
        risk,
        if_any(|choice| choice.has_overloaded, message("survey-overloaded")),
        if_any(
            |choice| choice.is_by_lost_writes,
            message("survey-by-lost-writes"),
        ),
        if_any(|choice| choice.loses_writes, message("survey-loses-writes")),
    ]
    .into_iter()
    .flatten()
    .collect()
}

/// For each combination of the other inputs, the price or target from which each size wins. None if
/// neither is varied.
pub fn boundaries(survey: &Survey, max_rows: usize, wording: Wording) -> Option<SummaryTable> {
    let (along, inputs, language) = (survey.exact_input()?, &survey.inputs, wording.language());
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
    let columns = BTreeSet::from_iter(
        rows.iter()
            .flat_map(|(_, cells)| cells.keys().map(|size| (size.is_none(), *size))),
    );
    let mut legend =
        vec![message("survey-legend").value("input", input_name(survey, &inputs[along], language))];
    if rows
        .iter()
        .flat_map(|(_, cells)| cells.values())
        .any(|cell| cell.contains('*'))
    {
        legend.push(message("survey-legend-close"));
    }
    legend.extend(
        (keys.len() > max_rows)
            .then(|| message("survey-legend-more").value("count", keys.len() - max_rows)),
    );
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
    (!rows.is_empty()).then(|| SummaryTable {
        header: others()
            .map(|input| inputs[input].path.clone())
            .chain(names)
            .collect(),
        rows: rows.iter().map(row).collect(),
        numeric: Vec::new(),
        legend: vec![decision::sentences(&legend, wording)],
    })
}

/// The cell of each size that wins somewhere. Every boundary is a close call, so the mark is for a
/// size that is still one in the middle of its range.
fn cells(
    survey: &Survey,
    along: usize,
    key: &[usize],
    language: Language,
) -> BTreeMap<Option<usize>, String> {
    let mut at = Vec::from_iter(
        survey
            .inputs
            .iter()
            .zip(key)
            .map(|(input, value)| input.coordinates[*value]),
    );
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
            .or_insert(coordinate(input, *from, language) + if is_close { " *" } else { "" });
    }
    cells
}
