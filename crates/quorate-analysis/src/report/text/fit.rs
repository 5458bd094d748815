//! A fit as text: counts, fitted values with their ranges, and goodness of fit.

use super::digits::range;
use super::forecast::{number, percent};
use super::layout::{WIDTH, fit as fit_width, folded, plain_table};
use super::numbers::{grouped, significant};
use crate::analysis::fit::{Bounds, Fit, Fitted, Ranged, RecurringFit};
use crate::automaton::Nanos;
use crate::diagnostic::numbers::unit_for;
use crate::diagnostic::{Diagnostic, Language, message};
use crate::report::escape;
use std::fmt::{self, Write};

const HOUR_S: f64 = 3600.0;
/// Larger events are counted together.
const LISTED_SIZES: usize = 12;

/// A length of time with two digits, in years where that fits: `4.6 y`.
pub(super) fn hours(hours: f64) -> String {
    let (unit_s, unit) = match hours * HOUR_S {
        seconds if seconds >= Nanos::SECONDS_PER_YEAR => (Nanos::SECONDS_PER_YEAR, "y"),
        seconds => unit_for(seconds),
    };
    match hours * HOUR_S / unit_s {
        0.0 => "0".to_owned(),
        value if value < 1e-3 => "< 1 us".to_owned(),
        value => format!("{} {unit}", number(value)),
    }
}

pub(super) fn hours_range(Bounds { low, high }: Bounds, language: Language) -> String {
    range(&hours(low), &hours(high), language)
}

/// The header of [`rows`].
pub(super) fn header() -> [Diagnostic; 5] {
    [
        "fit-column-quantity",
        "fit-column-observed",
        "fit-column-estimate",
        "fit-column-recorded",
        "fit-column-future",
    ]
    .map(message)
}

/// The MTBF, the MTTR and the downtime, each with its label.
pub(super) fn rows(fit: &Fit, language: Language) -> [(Diagnostic, [String; 4]); 3] {
    let row = |label: &str, fitted: Fitted, unit_hours: f64| {
        let bounds = |Bounds { low, high }| {
            range(
                &hours(low * unit_hours),
                &hours(high * unit_hours),
                language,
            )
        };
        let observed = fitted.observed.map(|value| hours(value * unit_hours));
        let cells = [
            observed.unwrap_or("-".to_owned()),
            hours(fitted.estimate * unit_hours),
            bounds(fitted.recorded),
            bounds(fitted.future),
        ];
        (message(label), cells)
    };
    [
        row("fit-row-mtbf", fit.mtbf_hours, 1.0),
        row("fit-row-mttr", fit.mttr_hours, 1.0),
        row(
            "fit-row-downtime",
            fit.downtime_minutes_per_year,
            1.0 / 60.0,
        ),
    ]
}

/// What was fitted: `4 failures of 6 nodes from 2023-01-01 to 2026-01-01`.
pub(super) fn subject(fit: &Fit) -> Diagnostic {
    let subject = match fit.is_service {
        true => message("fit-subject-service"),
        false => message("fit-subject-nodes").value("nodes", fit.nodes),
    };
    (subject.value("failures", fit.failures))
        .value("from", &fit.from)
        .value("to", &fit.to)
}

/// Sentences on outages that are fitted apart from a node's failures.
pub(super) fn apart(fit: &Fit) -> Vec<Diagnostic> {
    let sentence = |code: &str, outages: RecurringFit| {
        (message(code).value("count", outages.count))
            .value("per_year", number(outages.per_year.estimate))
            .value("length", hours(outages.mean_hours.estimate))
    };
    let fleet_wide = fit.fleet_wide.filter(|outages| outages.count > 0);
    let fleet_wide = fleet_wide.map(|outages| sentence("fit-fleet-wide", outages));
    let planned = fit.planned.map(|outages| sentence("fit-planned", outages));
    fleet_wide.into_iter().chain(planned).collect()
}

/// Goodness of fit in one sentence.
pub(super) fn goodness(fit: &Fit) -> Diagnostic {
    let checks = fit.checks;
    let all = [
        checks.rate_is_constant,
        checks.repair_fits,
        checks.downtime_fits,
    ];
    if all == [None; 3] {
        return message("fit-goodness-untested");
    }
    let [rate, repair, downtime] = all.map(|passed| match passed {
        Some(true) => message("fit-check-yes"),
        Some(false) => message("fit-check-no"),
        None => message("fit-check-unknown"),
    });
    (message("fit-goodness").value("rate", rate))
        .value("repair", repair)
        .value("downtime", downtime)
}

/// All tables and notes.
pub fn human(fit: &Fit) -> String {
    let mut text = String::new();
    paragraph(&mut text, &counts(fit));
    let rows = rows(fit, Language::English).map(|(label, cells)| {
        let label = std::iter::once(label.to_string());
        label.chain(cells).collect()
    });
    table(&mut text, header().map(|one| one.to_string()), rows);
    let drift = fit.drift;
    let source = match drift.from_record {
        true => "more than is usual, because the record itself varies",
        false => "as on other fleets",
    };
    paragraph(
        &mut text,
        &format!(
            "Ranges are the central 90%. Those for the future allow the MTBF to drift by a factor of {} and the MTTR by {}, {source}.",
            number(drift.mtbf_factor),
            number(drift.mttr_factor)
        ),
    );
    repair(&mut text, fit);
    if !fit.is_service {
        correlated(&mut text, fit);
    }
    for sentence in apart(fit) {
        paragraph(&mut text, &format!("\n{sentence}."));
    }
    causes(&mut text, fit);
    checks(&mut text, fit);
    for (kind, sentences) in [("note", &fit.notes), ("warning", &fit.warnings)] {
        for sentence in sentences {
            paragraph(
                &mut text,
                &format!("{kind}: {}", escape::terminal(sentence)),
            );
        }
    }
    text
}

impl fmt::Display for Fit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&human(self))
    }
}

/// One row for each of the three main quantities.
#[cfg(feature = "terminal")]
pub fn csv(fit: &Fit) -> String {
    let mut text =
        "quantity,observed,estimate,recorded_low,recorded_high,future_low,future_high\n".to_owned();
    for (name, one) in [
        ("mtbf_hours", fit.mtbf_hours),
        ("mttr_hours", fit.mttr_hours),
        ("downtime_minutes_per_year", fit.downtime_minutes_per_year),
    ] {
        let observed = one
            .observed
            .map_or(String::new(), |value| value.to_string());
        let _ = write!(text, "{name},{observed},{}", one.estimate);
        for Bounds { low, high } in [one.recorded, one.future] {
            let _ = write!(text, ",{low},{high}");
        }
        text.push('\n');
    }
    text
}

fn counts(fit: &Fit) -> String {
    format!(
        "{}.\nUptime: {} node-years. Open outages: {}. Nodes without a failure: {}. Prior: {}.",
        subject(fit),
        significant(fit.node_years, 3),
        grouped(fit.open_outages as u64),
        grouped(fit.nodes_without_failure as u64),
        escape::terminal(&fit.prior),
    )
}

fn repair(text: &mut String, fit: &Fit) {
    let repair = &fit.repair;
    let [median, p90, p99] = [repair.median_hours, repair.p90_hours, repair.p99_hours].map(hours);
    let title = format!("\nRepair times: median {median}, p90 {p90}, p99 {p99}. Lognormal parts:");
    paragraph(text, &title);
    let parts = repair.parts.iter();
    let rows = parts.map(|one| {
        vec![
            percent(one.weight),
            hours(one.median_hours),
            number(one.sigma),
        ]
    });
    table(text, ["Share", "Median", "Sigma"], rows);
}

fn correlated(text: &mut String, fit: &Fit) {
    let sizes = &fit.series.sizes;
    let (listed, larger) = sizes.split_at(sizes.len().min(LISTED_SIZES));
    let events = |count: usize| grouped(count as u64);
    let mut counts =
        Vec::from_iter((listed.iter()).map(|one| format!("{}: {}", one.nodes, events(one.events))));
    if let (Some(first), Some(last)) = (larger.first(), larger.last()) {
        let count = events(larger.iter().map(|one| one.events).sum());
        counts.push(format!("{} to {}: {count}", first.nodes, last.nodes));
    }
    if !counts.is_empty() {
        let counts = counts.join("; ");
        paragraph(
            text,
            &format!("\nEvents by the number of nodes that failed within 10 min. {counts}."),
        );
    }
    paragraph(text, "\nCorrelated failures in the profile:");
    let rows = fit.correlated.iter().map(|one| {
        let source = if one.is_recorded {
            "record"
        } else {
            "assumption"
        };
        let shares = [one.hits, one.share_of_failures].map(percent);
        let first = [one.name.clone(), source.to_owned(), number(one.per_year)];
        first.into_iter().chain(shares).collect()
    });
    table(
        text,
        [
            "Name",
            "Source",
            "Events/year",
            "Nodes hit",
            "Share of failures",
        ],
        rows,
    );
    paragraph(
        text,
        "\nUnplanned downtime per year, averaged over all groups of nodes:",
    );
    let rows = fit.together.iter().map(|one| {
        let times =
            [one.recorded, one.fitted, one.independent].map(|minutes| hours(minutes / 60.0));
        let group = std::iter::once(format!("{} of {}", one.down, one.group));
        group.chain(times).collect()
    });
    table(
        text,
        ["Nodes down", "Recorded", "Fitted", "If independent"],
        rows,
    );
}

fn causes(text: &mut String, fit: &Fit) {
    if fit.causes.is_empty() {
        return;
    }
    let ranged = |one: Ranged, shown: fn(f64) -> String| {
        format!(
            "{} ({} to {})",
            shown(one.estimate),
            shown(one.low),
            shown(one.high)
        )
    };
    paragraph(text, "\nCauses, with ranges for the recorded period:");
    let rows = fit.causes.iter().map(|one| {
        vec![
            escape::terminal(one.name.as_deref().unwrap_or("(other or none)")).into_owned(),
            grouped(one.failures as u64),
            ranged(one.mtbf_hours, hours),
            ranged(one.mttr_hours, hours),
            ranged(one.downtime_share, percent),
        ]
    });
    table(
        text,
        ["Cause", "Failures", "MTBF", "MTTR", "Share of downtime"],
        rows,
    );
}

fn checks(text: &mut String, fit: &Fit) {
    let mut lines = format!("\n{}.", goodness(fit));
    if let Some(p_value) = fit.checks.rate_p_value {
        let counts = || fit.series.periods.iter().map(|one| one.failures as u64);
        let _ = write!(
            lines,
            "\nThe {} parts of the period have {} to {} failures (p {} for a constant rate).",
            counts().count(),
            grouped(counts().min().unwrap_or(0)),
            grouped(counts().max().unwrap_or(0)),
            if p_value < 0.001 {
                "< 0.001".to_owned()
            } else {
                format!("= {}", number(p_value))
            },
        );
    }
    if let Some(distance) = fit.checks.repair_distance {
        let points = number(100.0 * distance);
        let _ = write!(
            lines,
            "\nThe recorded and fitted distributions of repair times differ by at most {points} percentage points."
        );
    }
    paragraph(text, &lines);
}

fn paragraph(text: &mut String, sentences: &str) {
    let _ = writeln!(text, "{}", folded(sentences).trim_end());
}

fn table<const N: usize>(
    text: &mut String,
    header: [impl ToString; N],
    rows: impl IntoIterator<Item = Vec<String>>,
) {
    let mut table = plain_table();
    table.set_header(header.map(|one| one.to_string()));
    table.add_rows(rows);
    fit_width(&mut table, WIDTH);
    let _ = writeln!(text, "{}", table.trim_fmt());
}
