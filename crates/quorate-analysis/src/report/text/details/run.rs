//! The details of `run` and `compare`.

use super::{
    by_cause, conclusions, data_loss, forecasts, labelled_services, maintenance, requests,
};
use crate::analysis::comparison::Comparison;
use crate::report::document::{Cell, Details, Document, cells, headings};
use crate::report::failovers::Failovers;
use crate::report::text::decision::table::failover_time;
use crate::report::text::disaster;
use crate::report::text::layout::all_services;
use crate::report::text::numbers::{self, intervals};
use quorate_core::automaton::Nanos;
use quorate_core::diagnostic::{Diagnostic, Wording, message};
use quorate_engine::estimate::Estimate;
use quorate_runner::record::{EngineKind, RunOutcome, ServiceOutcome, marks_static_model};
use std::slice;

/// A statistic with more levels than fit on a page shows only those up to the highest that was seen.
const MANY_LEVELS: usize = 50;

impl Details for RunOutcome {
    fn add_to(&self, document: &mut Document) {
        if self.services.is_empty() && self.tallies.is_empty() && self.data_loss.is_empty() {
            return document
                .line(message("details-run-no-service").value("design", &self.scenario));
        }
        let designs = slice::from_ref(self);
        add_method(document, self);
        add_tables(document, designs);
        add_statistics(document, self);
        add_remarks(document, designs);
    }
}

impl Details for Comparison {
    fn add_to(&self, document: &mut Document) {
        let Some(first) = self.designs.first() else {
            return;
        };
        if self
            .designs
            .iter()
            .all(|design| method(design) == method(first))
        {
            document.line(
                message("details-run-designs")
                    .value("count", self.designs.len())
                    .value("method", method(first)),
            );
        } else {
            self.designs
                .iter()
                .for_each(|design| add_method(document, design));
        }
        add_tables(document, &self.designs);
        add_differences(document, self);
        add_remarks(document, &self.designs);
        document.sentences(conclusions::more_is_worse(self, document.wording()));
    }
}

fn add_method(document: &mut Document, design: &RunOutcome) {
    let method = method(design).text(document.wording());
    document.line(format!("{}: {method}", design.scenario));
}

/// Adds the tables that one design and several have in common.
pub fn add_tables(document: &mut Document, designs: &[RunOutcome]) {
    forecasts::add(document, designs);
    add_services(document, designs);
    by_cause::add(document, designs);
    maintenance::add(document, designs);
    data_loss::add(document, designs);
    disaster::add_table(document, designs);
    requests::add(document, designs);
}

/// Adds the conclusions, the warnings, and the notes except those that nearly every run has.
pub fn add_remarks(document: &mut Document, designs: &[RunOutcome]) {
    document.sentences(designs.iter().flat_map(requests::hidden_failures));
    conclusions::add(document, designs);
    for design in designs {
        for note in design
            .remarks()
            .filter(|note| !marks_static_model(note) && !note.is("auto-took-simulate"))
        {
            document.sentence(
                message("details-run-note")
                    .value("design", &design.scenario)
                    .value("note", note),
            );
        }
    }
}

fn method(run: &RunOutcome) -> Diagnostic {
    let sample = message("details-run-sample")
        .value("runs", run.replications)
        .value("horizon", numbers::horizon(run.horizon_years))
        .value("seed", run.seed);
    let text = match run.engine_kind() {
        _ if run.replications == 0 => {
            message("details-run-without-runs").value("engine", run.engine)
        }
        EngineKind::Solve => message("details-run-solved"),
        EngineKind::Rare => message("details-run-rare"),
        _ => message("details-run-simulated"),
    };
    text.value("method", run.method.as_deref().unwrap_or_default())
        .value("sample", sample)
        .value("level", run.confidence)
}

fn add_services(document: &mut Document, designs: &[RunOutcome]) {
    let mut rows = Vec::new();
    for (label, service) in labelled_services(designs) {
        rows.push(cells![
            &label,
            intervals::availability(&service.unavailability),
            intervals::nines(&service.unavailability),
            intervals::duration(&service.downtime_s_per_year),
            intervals::plain(&service.outages_per_year),
            failover(service, document.wording())
        ]);
        if let Some(failed) = service.failures_beyond_downtime() {
            rows.push(cells![
                forecasts::by_requests(&label),
                intervals::availability(&failed),
                intervals::nines(&failed)
            ]);
        }
    }
    let header = headings([
        "heading-service",
        "heading-availability",
        "heading-nines",
        "heading-downtime-year",
        "heading-outages-year",
        "heading-failover-p50-p99",
    ]);
    document.table(header, rows);
}

/// The median and the 99th percentile of the failover time, and the success rate.
fn failover(service: &ServiceOutcome, wording: Wording) -> Cell {
    let time = service
        .failover_time()
        .map_or("-".to_owned(), |time| failover_time(Some(time), wording));
    let failovers = Failovers::of(service).filter(|failovers| failovers.count > 0);
    let rate = failovers.map(|failovers| {
        message("details-run-succeed")
            .value("share", failovers.share_text())
            .text(wording)
    });
    Cell::figure(time, rate.unwrap_or_default())
}

/// Adds the paired difference of each design from the one before it.
fn add_differences(document: &mut Document, comparison: &Comparison) {
    let mut rows = Vec::new();
    for service in all_services(&comparison.designs) {
        for pair in comparison.designs.windows(2) {
            let (a, b) = (&pair[0].scenario, &pair[1].scenario);
            let Some(difference) = comparison
                .differences
                .iter()
                .find(|entry| entry.a == *a && entry.b == *b && entry.service == service)
            else {
                continue;
            };
            let mut row = cells![
                service,
                message("details-run-minus").value("a", a).value("b", b),
                intervals::signed_duration(
                    &difference.unavailability.scaled(-Nanos::SECONDS_PER_YEAR)
                )
            ];
            row.extend(
                difference
                    .failed_share
                    .map(|share| intervals::signed_percent(&share.scaled(-1.0)).into()),
            );
            rows.push(row);
        }
    }
    let mut header = headings([
        "heading-service",
        "heading-pair",
        "heading-difference-in-downtime-year",
        "heading-in-failed-requests",
    ]);
    header.truncate(rows.iter().map(Vec::len).max().unwrap_or(0));
    // Tables of means stand between this one and the first of its kind.
    let mut services = comparison.designs.iter().flat_map(|run| &run.services);
    if !rows.is_empty() && services.any(|(_, service)| service.forecast.is_some()) {
        document.line(super::at_central_values());
    }
    document.table(header, rows);
}

/// Adds a table for each time-weighted statistic.
fn add_statistics(document: &mut Document, run: &RunOutcome) {
    let row = |label: Cell, value: &Estimate, show: fn(f64) -> String| {
        cells![
            label,
            show(value.estimate),
            format!("{} .. {}", show(value.low), show(value.high))
        ]
    };
    let precise = |value| numbers::significant(value, 6);
    for (name, levels) in &run.tallies {
        let seen = levels.iter().filter(|level| level.share.estimate > 0.0);
        let highest = seen.map(|level| level.value).max().unwrap_or(0);
        let shown = levels.iter().rev().filter(|level| {
            level.share.high > 0.0 && (levels.len() <= MANY_LEVELS || level.value <= highest)
        });
        let mut rows: Vec<_> = shown
            .map(|level| row(level.value.to_string().into(), &level.share, precise))
            .collect();
        if let Some(means) = run.tally_means.get(name) {
            rows.push(row(message("heading-mean").into(), &means.mean, precise));
            rows.extend(
                means
                    .mean_time_s
                    .map(|time| row(message("heading-mean-time").into(), &time, numbers::length)),
            );
        }
        let header = cells![
            name,
            message("heading-share-of-time"),
            message("heading-confidence-interval")
        ];
        document.table(header, rows);
    }
}
