//! What the summaries of simulated designs share: cells, the method line and cautions.

use super::Summary;
use super::screen::GRID;
use crate::analysis::spread::Spread;
use crate::report::settings;
use crate::report::text::fact::without_rule_code;
use crate::report::text::forecast;
pub(super) use crate::report::text::layout::listed;
use crate::report::text::layout::{NONE, WIDTH, display_width};
use crate::report::text::numbers::{self, trimmed_percent};
use quorate_core::diagnostic::{Diagnostic, Language, Severity, message};
use quorate_core::sort::Sort;
use quorate_engine::estimate::Estimate;
use quorate_runner::forecast::InputShare;
use quorate_runner::record::data_loss::LostWrites;
use quorate_runner::record::main_cause::whole_percent;
use quorate_runner::record::requests::ExcessFailures;
use quorate_runner::record::{EngineKind, RunOutcome, ServiceOutcome};

/// Columns of the longest name in a table.
const NAME_WIDTH: usize = 30;

/// Notes without which the figures would be misread.
pub(super) const IMPORTANT_NOTES: [&str; 4] = [
    "chain-unsolved",
    "chain-approximate",
    "refined-to-bounds",
    "design-resized",
];

/// Whether a warning from reading the design says that the load may be on the wrong nodes. Unlike
/// others of its kind, it casts doubt on the figures, so summaries repeat it.
pub(super) fn is_unplaced_demand(warning: &Diagnostic) -> bool {
    warning.is("design-demand-unplaced")
}

/// Whether a warning repeats a guess of `import`. The figures rest on it, so summaries repeat it too.
pub(super) fn is_guess(warning: &Diagnostic) -> bool {
    warning.is("design-guess")
}

/// Whether that guess is that a broken configuration works.
fn is_fatal_guess(warning: &Diagnostic) -> bool {
    is_guess(warning)
        && warning
            .values
            .get("key")
            .is_some_and(|key| key == "fatal-mistake")
}

/// Whether a warning says that the figures may not apply at all, so that no summary leaves it out.
pub(super) fn is_grave(warning: &Diagnostic) -> bool {
    is_unplaced_demand(warning) || is_fatal_guess(warning)
}

/// A name for a table. A long one loses its middle, because names tend to differ at their ends.
pub fn shortened(name: &str) -> String {
    clipped(name, NAME_WIDTH)
}

/// Names for one table. Long ones lose only words that all of them have in the same place.
pub(super) fn shortened_together(names: &[String]) -> Vec<String> {
    let words = Vec::from_iter(
        names
            .iter()
            .map(|name| Vec::from_iter(name.split_inclusive([' ', '=', '-', '/']))),
    );
    let is_shared =
        |(index, word): &(usize, &str)| words.iter().all(|tokens| tokens.get(*index) == Some(word));
    let shorten = |(name, tokens): (&String, &Vec<&str>)| {
        if display_width(name) <= NAME_WIDTH {
            return name.clone();
        }
        let numbered = Vec::from_iter(tokens.iter().copied().enumerate());
        let parts = numbered
            .chunk_by(|a, b| is_shared(a) == is_shared(b))
            .map(|run| {
                let text = String::from_iter(run.iter().map(|(_, word)| *word));
                if is_shared(&run[0]) {
                    shortened(&text)
                } else {
                    text
                }
            });
        parts.collect()
    };
    names.iter().zip(&words).map(shorten).collect()
}

fn clipped(name: &str, max_width: usize) -> String {
    if display_width(name) <= max_width {
        return name.to_owned();
    }
    // Keep a suffix in brackets: it distinguishes designs of the same name.
    if let Some(at) = name.rfind(" (").filter(|_| name.ends_with(')'))
        && let Some(room @ 6..) = max_width.checked_sub(display_width(&name[at..]))
    {
        return clipped(&name[..at], room) + &name[at..];
    }
    let half = |characters: &mut dyn Iterator<Item = char>| -> Vec<char> {
        let mut width = 0;
        let fits = |character: &char| {
            width += display_width(character.encode_utf8(&mut [0; 4]));
            width < max_width / 2
        };
        characters.take_while(fits).collect()
    };
    let (start, end) = (half(&mut name.chars()), half(&mut name.chars().rev()));
    start
        .into_iter()
        .chain(['…'])
        .chain(end.into_iter().rev())
        .collect()
}

/// How many leading columns of these rows fit on a line without wrapping.
pub fn fitting_columns(rows: &[Vec<String>]) -> usize {
    GRID.fitting_columns(rows, WIDTH)
}

/// A cell with the mark of the best result.
pub fn marked(cell: String, is_best: bool) -> String {
    if is_best { format!("{cell} *") } else { cell }
}

/// The header of a column of confidence intervals.
pub fn interval_header(confidence: f64) -> Diagnostic {
    message("column-interval").value("level", trimmed_percent(confidence))
}

/// The headers of [`figures`].
pub(super) fn figure_headers(confidence: f64) -> Vec<Diagnostic> {
    vec![
        message("column-availability"),
        message("column-nines"),
        message("column-downtime"),
        interval_header(confidence),
        message("column-outages"),
    ]
}

/// The main figures of a service.
pub(super) fn figures(summary: &Summary, service: &ServiceOutcome) -> Vec<String> {
    let language = summary.language();
    let downtime = &service.downtime_s_per_year;
    let interval = match numbers::duration_interval(downtime, language) {
        interval if interval.is_empty() && downtime.high.is_finite() => {
            summary.text(&message("cell-no-sampling-error"))
        }
        interval => interval,
    };
    vec![
        numbers::availability(&service.unavailability),
        numbers::nines(&service.unavailability),
        numbers::duration(downtime),
        interval,
        numbers::number(&service.outages_per_year),
    ]
}

/// Whether any service of these designs has a forecast.
pub(super) fn has_forecast<'a>(designs: impl IntoIterator<Item = &'a RunOutcome>) -> bool {
    let mut services = designs.into_iter().flat_map(|design| &design.services);
    services.any(|(_, service)| service.forecast.is_some())
}

/// The headers of [`forecast_figures`].
pub(super) fn forecast_headers(confidence: f64) -> Vec<Diagnostic> {
    vec![
        message("column-availability"),
        message("column-downtime"),
        interval_header(confidence),
        message("decision-range"),
    ]
}

/// The mean of a forecast with its interval, then its range.
pub(super) fn forecast_figures(summary: &Summary, service: &ServiceOutcome) -> Vec<String> {
    let language = summary.language();
    let Some(forecast) = &service.forecast else {
        let central =
            message("cell-central").value("time", numbers::duration(&service.downtime_s_per_year));
        return vec![
            NONE.to_owned(),
            summary.text(&central),
            NONE.to_owned(),
            summary.text(&message("cell-no-forecast")),
        ];
    };
    vec![
        numbers::availability(&service.expected_share(false)),
        forecast::mean_downtime(forecast),
        numbers::duration_interval(&service.expected_s_per_year(), language),
        Spread::from(forecast).downtime(language),
    ]
}

/// Removes these columns, one after the other, until the rows fit on a line.
pub(super) fn drop_to_fit(rows: &mut [Vec<String>], dispensable: &[usize]) {
    for column in dispensable {
        if fitting_columns(rows) < rows[0].len() {
            rows.iter_mut().for_each(|row| drop(row.remove(*column)));
        }
    }
}

/// The input that contributes most to the forecast of a service.
pub(super) fn largest_uncertainty(
    service: &ServiceOutcome,
    language: Language,
) -> Option<Diagnostic> {
    let forecast = service.experienced_forecast()?;
    let shares = forecast.input_shares();
    let name = |input: &InputShare| settings::input(&input.input, language);
    match InputShare::leading(&shares)[..] {
        _ if !forecast.has_significant_width() => None,
        [largest] => {
            let sentence = message("run-largest-uncertainty")
                .value("input", forecast::input(&name(largest), &largest.between));
            Some(sentence.value("share", forecast::input_share(largest, language)))
        }
        // With more tied inputs, the sample supports no ranking.
        ref tied @ ([_, _] | [_, _, _]) => {
            let shares = tied.iter().map(|input| {
                let share = forecast::input_share(input, language);
                format!("{} ({share})", name(input))
            });
            Some(message("run-largest-uncertainties").value("inputs", Vec::from_iter(shares)))
        }
        _ => None,
    }
}

/// How the figures were obtained.
pub(super) fn method(summary: &Summary, designs: &[&RunOutcome]) -> Vec<String> {
    let is_sampled = |design: &&&RunOutcome| design.engine_kind() != EngineKind::Solve;
    let sampled = designs.iter().filter(is_sampled);
    let how = match sampled.min_by_key(|design| design.replications) {
        _ if has_forecast(designs.iter().copied()) => message("forecast-legend"),
        None => message("method-solved"),
        Some(design) if design.engine_kind() == EngineKind::Rare => message("method-rare"),
        Some(design) => {
            let runs = simulated(design.replications, design.horizon_years);
            match design.incidents() {
                Some(count) => message("method-incidents")
                    .value("count", count)
                    .value("runs", runs),
                None => runs,
            }
        }
    };
    vec![format!("{}.", summary.text(&how))]
}

/// The size of a simulation.
pub fn simulated(runs: u64, horizon_years: f64) -> Diagnostic {
    let horizon = if horizon_years >= 1.0 {
        message("horizon-years").value("years", (horizon_years * 100.0).round() / 100.0)
    } else {
        message("horizon-short").value(
            "time",
            numbers::duration(&yearly(numbers::exact(horizon_years))),
        )
    };
    message("method-simulated")
        .value("runs", runs)
        .value("horizon", horizon)
}

/// A share of time as seconds per year.
pub(super) fn yearly(share: Estimate) -> Estimate {
    share.scaled(quorate_core::automaton::Nanos::SECONDS_PER_YEAR)
}

/// The warnings and important notes about the services that `design` shows, in short forms.
pub(super) fn cautions(design: &RunOutcome, language: Language) -> Vec<Diagnostic> {
    let is_shown = |note: &&Diagnostic| {
        note.services.is_empty() || design.services.iter().any(|(name, _)| note.concerns(name))
    };
    let matters = |note: &&Diagnostic| {
        note.severity != Severity::Note || IMPORTANT_NOTES.contains(&note.code.as_str())
    };
    // The verdict says that a run was interrupted.
    let remarks = design.remarks().filter(|note| !note.is("run-interrupted"));
    let of_input =
        |test: fn(&Diagnostic) -> bool| design.diagnostics.iter().filter(move |it| test(it));
    let grave = of_input(is_grave);
    let guesses = of_input(|note| is_guess(note) && !is_fatal_guess(note));
    let remarks = remarks.filter(|note| !is_superseded(note, design));
    let merged = merge_by_code(
        (grave.chain(remarks).chain(guesses))
            .filter(is_shown)
            .filter(matters),
    );
    let shorten = |remark: Diagnostic| {
        let services = design
            .services
            .iter()
            .filter(|(name, _)| remark.concerns(name));
        let labels: Vec<&str> = services
            .map(|(name, _)| design.label(name, language))
            .collect();
        let subject = match labels.len() {
            1 | 2 => listed(&labels),
            count => message("count-of-services").value("count", count),
        };
        match short_form(&remark).filter(|_| !labels.is_empty()) {
            Some(short) => short.value("subject", subject),
            None => without_rule_code(remark),
        }
    };
    merged.into_iter().map(shorten).collect()
}

/// Whether a warning that the plain run saw few outages concerns only services whose forecast, which
/// leads the summary, does not rest on that run.
fn is_superseded(warning: &Diagnostic, design: &RunOutcome) -> bool {
    let is_unseen = warning.code.starts_with("no-downtime-");
    let has_own_basis = |name: &String| {
        design
            .service(name)
            .is_some_and(|service| service.forecast.is_some())
    };
    // Without such a note, the user may have asked for that very run.
    let is_automatic = design
        .diagnostics
        .iter()
        .any(|note| note.code.starts_with("auto-took-") || note.code.starts_with("refined-"));
    (is_unseen || is_automatic && warning.code.starts_with("downtime-concentrated"))
        && !warning.services.is_empty()
        && warning.services.iter().all(has_own_basis)
}

/// Merges the warnings that have a [`short_form`] and the same code into one for all their services.
pub(super) fn merge_by_code<'a>(warnings: impl Iterator<Item = &'a Diagnostic>) -> Vec<Diagnostic> {
    let mut merged: Vec<Diagnostic> = Vec::new();
    for warning in warnings {
        let same_code = merged.iter_mut().find(|other| other.code == warning.code);
        match same_code.filter(|_| short_form(warning).is_some()) {
            Some(other) => other.services.extend(warning.services.iter().cloned()),
            None => merged.push(warning.clone()),
        }
    }
    merged
}

/// A one-line form of a long warning. It takes the services as `subject`.
pub(super) fn short_form(warning: &Diagnostic) -> Option<Diagnostic> {
    Some(match warning.code.as_str() {
        "no-downtime-seen" | "no-downtime-in-cycles" => message("short-no-downtime"),
        "downtime-concentrated" | "downtime-concentrated-in-cycles" => message("short-few-outages"),
        "long-outage-unobserved" => message("short-long-outage"),
        "no-operator-bootstraps" => message("short-no-bootstrap"),
        _ => return None,
    })
}

/// What fails most requests of a service, where that is not its downtime.
pub(crate) fn request_cause(excess: ExcessFailures, service: &str) -> Diagnostic {
    let cause = if excess.is_overload {
        message("requests-fail-by-overload")
    } else {
        message("requests-fail-while-up")
    };
    cause
        .value("share", whole_percent(excess.share))
        .value("service", service)
}

/// The largest share of requests that an overload delays without any limit, if there is one.
pub(super) fn delayed_without_limit(design: &RunOutcome) -> Option<Estimate> {
    design
        .load
        .as_ref()
        .filter(|nodes| nodes.overload.estimate > 0.0)?;
    let demands = design
        .services
        .iter()
        .filter_map(|(_, service)| service.load.as_ref());
    let delayed = demands
        .filter(|load| load.waits_without_limit)
        .map(|load| load.delayed_share);
    delayed
        .filter(|share| share.estimate > 0.0)
        .max_by(|a, b| a.estimate.total_cmp(&b.estimate))
}

/// The systems that lost acknowledged writes, with their losses per year, most frequent first.
pub(super) fn losses(design: &RunOutcome) -> Vec<(&str, LostWrites)> {
    let per_year = design.data_loss.iter().filter_map(|(name, loss)| {
        let expected = design
            .services
            .iter()
            .find_map(|(_, service)| service.expected.as_ref()?.data_loss.get(name));
        let lost = *expected.unwrap_or(&loss.per_year);
        let events = lost.data_loss_events;
        (loss.rpo_s.is_some() || !numbers::is_bound(&events) && events.estimate > 0.0)
            .then_some((name.as_str(), lost))
    });
    let mut losses = Vec::from_iter(per_year);
    losses.order_by(|(_, a), (_, b)| {
        b.data_loss_events
            .estimate
            .total_cmp(&a.data_loss_events.estimate)
    });
    losses
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_shortened_name_keeps_what_differs() {
        let name = shortened("redis-sentinel (4 nodes + witness)");
        assert_eq!(name, "redi…inel (4 nodes + witness)");
    }
}
