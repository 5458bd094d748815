//! Request availability beside time availability, for services with a demand.

use crate::estimate::Estimate;
use crate::report::escape::markdown_cell;
use crate::report::text::comparison::Comparison;
use crate::report::text::layout::{all_services, plain_table};
use crate::report::text::numbers::{self, TwoLines, percent, significant};
use crate::runner::RunOutcome;
use crate::runner::outcome::DemandOutcome;
use std::fmt::Write;

/// A share of failed requests in percent, or its upper bound where none was seen.
pub(crate) fn failed(share: &Estimate) -> String {
    match share.estimate {
        0.0 => format!("< {}", percent(share.high)),
        // The tail of a formula, not something that was seen.
        share if share < 1e-9 => "< 0.0000001%".to_owned(),
        share => percent(share),
    }
}

/// A sentence for each service whose time availability hides failed or hopelessly late requests.
pub(crate) fn headlines(design: &RunOutcome) -> Vec<String> {
    let overload = design
        .load
        .as_ref()
        .map_or(0.0, |nodes| nodes.overload.estimate);
    let cause = match overload > 0.0 {
        true => format!(" A node is overloaded {} of the time.", percent(overload)),
        false => String::new(),
    };
    let mut sentences = Vec::new();
    for (name, service) in &design.services {
        let Some(load) = &service.load else {
            continue;
        };
        let scenario = &design.scenario;
        if let Some(share) = service.failures_beyond_downtime() {
            sentences.push(format!(
                "Failed requests in {scenario}: {name} is up {} of the time, but {} of its requests \
                 fail (request availability {}).{cause}",
                numbers::availability(&service.unavailability).0,
                failed(&share),
                numbers::availability(&share).0,
            ));
        }
        if load.waits_without_limit && overload > 0.0 && load.delayed_share.estimate > 0.0 {
            sentences.push(format!(
                "Delayed requests in {scenario}: {name} has no `timeout` or `queue`, so requests \
                 that wait in an overload count as served, however late; {} are delayed.",
                failed(&load.delayed_share),
            ));
        }
    }
    sentences
}

/// The designs in which a service has a demand.
fn demands<'a>(
    designs: &'a [RunOutcome],
    service: &'a str,
) -> impl Iterator<Item = (&'a RunOutcome, &'a DemandOutcome)> {
    let all = designs.iter();
    all.filter_map(move |design| Some((design, design.service(service)?.load.as_ref()?)))
}

/// Requests of several designs, with the paired difference to the design before.
pub(crate) fn comparison(comparison: &Comparison) -> String {
    let mut table = plain_table();
    table.set_header([
        "design",
        "request\navailability",
        "failed",
        "delayed",
        "more failed than\nthe design above",
    ]);
    for service in all_services(&comparison.designs) {
        let mut before: Option<&str> = None;
        for (design, load) in demands(&comparison.designs, service) {
            if before.is_none() {
                table.add_row([service]);
            }
            let mut differences = comparison.differences.iter();
            let difference = differences
                .find(|d| Some(&*d.a) == before && d.b == design.scenario && d.service == service)
                .and_then(|d| d.failed_share);
            let lines = |(value, interval): TwoLines| format!("{value}\n{interval}");
            table.add_row([
                format!(" {}", design.scenario),
                lines(numbers::availability(&load.failed_share)),
                failed(&load.failed_share),
                failed(&load.delayed_share),
                difference.map_or(String::new(), |less| {
                    lines(signed_percent(&less.scaled(-1.0)))
                }),
            ]);
            before = Some(&design.scenario);
        }
    }
    for column in table.column_iter_mut() {
        column.set_padding((0, 2));
    }
    match table.is_empty() {
        true => String::new(),
        false => format!("{table}\n"),
    }
}

fn signed_percent(share: &Estimate) -> TwoLines {
    let one = |share: f64| {
        let sign = if share > 0.0 { "+" } else { "" };
        format!("{sign}{}", significant(100.0 * share, 3))
    };
    (
        format!("{}%", one(share.estimate)),
        format!("{}..{}", one(share.low), one(share.high)),
    )
}

/// A Markdown table of the requests; nothing where no service has a demand.
pub(crate) fn markdown(designs: &[RunOutcome]) -> String {
    let mut rows = String::new();
    for service in all_services(designs) {
        for (design, load) in demands(designs, service) {
            let (value, interval) = numbers::availability(&load.failed_share);
            let _ = writeln!(
                rows,
                "| {} | {} | {value} ({interval}) | {} | {} |",
                markdown_cell(&design.scenario),
                markdown_cell(service),
                failed(&load.failed_share),
                failed(&load.delayed_share),
            );
        }
    }
    match rows.is_empty() {
        true => rows,
        false => format!(
            "\n| design | service | request availability | failed | delayed |\n\
             | --- | --- | --- | --- | --- |\n{rows}"
        ),
    }
}
