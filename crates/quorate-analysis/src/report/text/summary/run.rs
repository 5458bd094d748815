//! The summary of `run`: the claim, the least available service, and a row for each service.

use super::claim::{self, Claim, worst_first};
use super::design::{self, listed, shortened};
use super::{AssumptionStyle, Shown, Summary, Topic, latency};
use crate::analysis::spread::Spread;
use crate::report::causes;
use crate::report::document::{Table, Tone};
use crate::report::text::disaster;
use crate::report::text::forecast;
use crate::report::text::numbers::{self, intervals};
use crate::report::text::{crashes, lost_writes};
use quorate_core::diagnostic::{Diagnostic, Language, Wording, message};
use quorate_runner::record::data_loss::LostWrites;
use quorate_runner::record::loss_sizes::StoreLosses;
use quorate_runner::record::{RunOutcome, ServiceOutcome};

/// With more services, only the details have the failovers.
const MAX_SERVICES_WITH_FAILOVER: usize = 4;

pub fn of(outcome: &RunOutcome, wording: Wording) -> Summary {
    let language = wording.language();
    let mut summary = Summary::new(wording).with_assumptions(AssumptionStyle::Short);
    if outcome.interrupted {
        summary.verdict(Tone::Undecided, &message("run-partial"));
    }
    let ranked = worst_first(outcome);
    match ranked.first().zip(claim::to_explain(outcome, &ranked)) {
        Some(((name, worst), (explained_name, explained))) => {
            let claim = Claim::of(outcome);
            if let Some(claim) = claim {
                summary.verdict(claim.tone(), &claim.sentence(language));
            }
            let is_stated = claim.is_some_and(|claim| claim.deciding().0 == *name);
            let (tone, sentence) = headline(outcome, name, worst, is_stated, language);
            latency::add_verdict(&mut summary, outcome);
            summary.verdict(tone, &sentence);
            summary.table(services(&summary, outcome));
            add_causes(&mut summary, outcome, explained_name, explained);
            let failover = failover(outcome, explained_name, explained, language);
            summary.add_facts(Topic::Outage, Shown::Always, failover);
            let uncertainty = design::largest_uncertainty(worst, language);
            summary.add_facts(Topic::Range, Shown::Always, uncertainty);
            let break_even = claim.and_then(|claim| claim.break_even(language));
            summary.add_facts(Topic::Range, Shown::Always, break_even);
        }
        None => without_services(&mut summary, outcome),
    }
    let of_latency = latency::add_findings(&mut summary, outcome);
    for recovery in &outcome.disaster_recovery {
        summary.add_facts(
            Topic::Data,
            Shown::Always,
            disaster::sentences(recovery, wording),
        );
    }
    other_findings(&mut summary, outcome);
    let cautions = design::cautions(outcome, language).into_iter();
    let (grave, cautions): (Vec<_>, Vec<_>) = cautions.partition(design::is_grave);
    summary.add_cautions(grave);
    if let Some(delayed) = design::delayed_without_limit(outcome) {
        summary.caution(&message("run-delayed").value("share", numbers::percentage(&delayed)));
    }
    summary.add_cautions(cautions.into_iter().chain(of_latency));
    if outcome.is_arithmetic() {
        summary.caution(&message("run-static-model"));
    }
    summary
}

/// The three figures of a service's failover, unless the table of services needs the lines.
fn failover(
    outcome: &RunOutcome,
    name: &str,
    service: &ServiceOutcome,
    language: Language,
) -> Option<Diagnostic> {
    let count = outcome.services.len();
    if outcome.is_arithmetic() || count > MAX_SERVICES_WITH_FAILOVER {
        return None;
    }
    let sentence = crashes::sentence(&service.expected_failovers()?, language)?;
    let label = (count > 1).then(|| outcome.label(name, language));
    Some((sentence.value("is_named", label.is_some())).value("service", label.unwrap_or_default()))
}

/// Adds the main causes of a service's failed requests and of its downtime.
fn add_causes(summary: &mut Summary, outcome: &RunOutcome, name: &str, explained: &ServiceOutcome) {
    let language = summary.language();
    let of_requests = cause_of_failed_requests(outcome, name, language);
    summary.add_facts(Topic::Cause, Shown::Always, of_requests);
    let of_downtime = causes::sentence_of_main_cause(explained.expected_causes(), language);
    summary.add_facts(Topic::Cause, Shown::Always, of_downtime);
}

/// What fails most requests of a service, where that is not its downtime.
pub fn cause_of_failed_requests(
    outcome: &RunOutcome,
    service: &str,
    language: Language,
) -> Option<Diagnostic> {
    let excess = outcome.excess_failures(service)?;
    let label = outcome.label(service, language);
    Some(design::request_cause(excess, label))
}

/// The result of the least available service. `is_stated` says that the verdict on a claim has
/// given its availability.
fn headline(
    outcome: &RunOutcome,
    name: &str,
    service: &ServiceOutcome,
    is_stated: bool,
    language: Language,
) -> (Tone, Diagnostic) {
    let down = &service.unavailability;
    let subject = match outcome.services.len() {
        1 => message("run-only-service"),
        _ => message("run-worst-service"),
    };
    let subject = subject
        .value("design", &outcome.scenario)
        .value("service", outcome.label(name, language));
    if let Some(forecast) = &service.forecast {
        let time = Spread::from(forecast);
        let (tone, sentence, mean) = match service.forecast_beyond_downtime() {
            Some(failed) => {
                let range = Spread::from(failed).percent(language);
                let mean = forecast::mean_percent(failed);
                // Overload does not depend on failure rates, so it may leave no range.
                let sentence = if range == forecast::percent(failed.mean) {
                    message("run-requests-fail")
                } else {
                    message("run-forecast-requests")
                };
                (Tone::Bad, sentence.value("share", range), mean)
            }
            None => {
                let sentence = if is_stated {
                    message("run-forecast-downtime")
                } else {
                    message("run-forecast")
                };
                (Tone::Neutral, sentence, forecast::mean_downtime(forecast))
            }
        };
        let sentence = sentence
            .value("subject", subject)
            .value("mean", mean)
            .value("availability", time.availability(language))
            .value("downtime", time.downtime(language));
        return (tone, sentence);
    }
    let (tone, sentence) = match service.failures_beyond_downtime() {
        Some(failed) => {
            let sentence =
                message("run-requests-fail").value("share", numbers::percentage(&failed));
            (Tone::Bad, sentence)
        }
        None if down.estimate.is_nan() => (Tone::Undecided, message("run-no-result")),
        None if down.estimate == 0.0 && down.high > 0.0 => {
            (Tone::Undecided, message("run-upper-bound"))
        }
        None if is_stated => (Tone::Neutral, message("run-downtime")),
        None => (Tone::Neutral, message("run-availability")),
    };
    let downtime = numbers::duration(&service.downtime_s_per_year);
    let sentence = sentence
        .value("bound", downtime.trim_start_matches("< "))
        .value("subject", subject)
        .value("availability", numbers::availability(down))
        .value("downtime", &downtime);
    (tone, sentence)
}

/// The title of a column that only some results have, and its cell for a service.
type OptionalColumn = (
    Diagnostic,
    fn(&Summary, &ServiceOutcome, Language) -> Option<String>,
);

fn optional_columns() -> [OptionalColumn; 3] {
    [
        (
            message("column-failed-requests"),
            |_, service, language| match service.forecast_beyond_downtime() {
                Some(failed) => Some(Spread::from(failed).percent(language)),
                None => Some(numbers::percentage(&service.failures_beyond_downtime()?)),
            },
        ),
        (message("column-planned"), |_, service, _| {
            let central = service.planned.as_ref()?.planned_downtime_s_per_year;
            let expected = service
                .expected
                .as_ref()
                .and_then(|parts| parts.planned_downtime_s_per_year);
            Some(numbers::duration(&expected.unwrap_or(central)))
        }),
        (message("column-claim"), |summary, service, _| {
            let status = summary.text(&claim::status_text(forecast::claim_status(service)?));
            Some(match service.claim_probability {
                Some(p) => format!("{status} ({})", forecast::probability_cell(p)),
                None => status,
            })
        }),
    ]
}

fn services(summary: &Summary, outcome: &RunOutcome) -> Table {
    let language = summary.language();
    let services = worst_first(outcome);
    let mut header = vec![message("column-service")];
    let has_forecast = design::has_forecast([outcome]);
    header.extend(if has_forecast {
        design::forecast_headers(outcome.confidence)
    } else {
        design::figure_headers(outcome.confidence)
    });
    let row = |(name, service): &&(String, ServiceOutcome)| {
        let name = shortened(outcome.label(name, language));
        let figures = if has_forecast {
            design::forecast_figures(summary, service)
        } else {
            design::figures(summary, service)
        };
        [vec![name], figures].concat()
    };
    let mut rows: Vec<Vec<String>> = services.iter().map(row).collect();
    for (title, cell) in optional_columns() {
        let cells: Vec<_> = services
            .iter()
            .map(|(_, service)| cell(summary, service, language))
            .collect();
        if cells.iter().any(Option::is_some) {
            header.push(title);
            rows.iter_mut()
                .zip(cells)
                .for_each(|(row, cell)| row.push(cell.unwrap_or_default()));
        }
    }
    rows.insert(0, summary.texts(&header));
    // If the line is too narrow, drop the nines, which repeat the availability, then the outages.
    // Each index applies after the removal before it.
    if !has_forecast {
        design::drop_to_fit(&mut rows, &[2, 4]);
    }
    Table {
        legend: design::method(summary, &[outcome]),
        ..Table::of_texts(rows.remove(0), rows)
    }
}

/// A scenario without services may still measure time-weighted statistics or lost writes.
fn without_services(summary: &mut Summary, outcome: &RunOutcome) {
    let design = &outcome.scenario;
    if outcome.tally_means.is_empty() {
        summary.verdict(
            Tone::Undecided,
            &message("run-no-service").value("design", design),
        );
        summary.finding(&Diagnostic::note("check-no-service"));
        return;
    }
    let verdict = message("run-only-statistics").value("design", design);
    summary.verdict(Tone::Neutral, &verdict);
    let header = [
        message("column-statistic"),
        message("column-mean"),
        design::interval_header(outcome.confidence),
    ];
    let rows = outcome.tally_means.iter();
    let rows = rows.map(|(name, tally)| {
        let (mean, interval) = intervals::plain(&tally.mean);
        vec![shortened(name), mean, interval]
    });
    summary.table(Table {
        legend: design::method(summary, &[outcome]),
        ..Table::of_texts(summary.texts(&header), rows.collect())
    });
}

/// What availability does not show: overload, lost writes and statistics.
fn other_findings(summary: &mut Summary, outcome: &RunOutcome) {
    let mut services = outcome.services.iter();
    let loses_requests = services.any(|(_, service)| service.failures_beyond_downtime().is_some());
    let overload = outcome.load.as_ref().map(|nodes| nodes.overload);
    if let Some(share) = overload.filter(|share| loses_requests && share.estimate > 0.0) {
        let sentence = message("run-overload").value("share", numbers::percentage(&share));
        summary.fact(Topic::Load.always(sentence));
    }
    let stores = StoreLosses::of_services(outcome.services.iter().map(|(_, service)| service));
    let loss = |(system, lost): (&str, LostWrites)| {
        let per_year = lost.data_loss_events;
        let without_size = if numbers::is_bound(&per_year) {
            message("run-rare-loss-of-system")
        } else {
            message("run-loss-of-system").value("frequency", numbers::frequency(&per_year))
        };
        let store = stores.iter().find(|store| store.store == system);
        (store.and_then(lost_writes::clause)).unwrap_or(without_size.value("system", system))
    };
    let losses: Vec<Diagnostic> = design::losses(outcome).into_iter().map(loss).collect();
    if !losses.is_empty() {
        let sentence = message("run-lost-writes").value("list", listed(&losses));
        summary.fact(Topic::Data.always(sentence));
    }
    if !outcome.services.is_empty() && !outcome.tally_means.is_empty() {
        let means = outcome.tally_means.iter();
        let means =
            means.map(|(name, tally)| format!("{name} {}", intervals::plain(&tally.mean).0));
        summary.finding(&message("run-means").value("list", listed(&Vec::from_iter(means))));
    }
}
