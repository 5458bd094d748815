//! The risk table as rows of text, which multiply and add up as printed.

use crate::report::text::numbers;
use quorate_core::diagnostic::{Diagnostic, Wording, message};
use quorate_core::scenario::rate_sources::{RateBasis, UNSEEN_COMMON_CAUSE};
use quorate_engine::estimate::Estimate;
use quorate_runner::record::main_cause::whole_percent;
use quorate_runner::record::risks::Risk;

/// The columns that hold numbers.
#[cfg(feature = "terminal")]
pub(crate) const NUMERIC: [usize; 4] = [0, 2, 3, 4];

/// The column of the confidence intervals.
#[cfg(feature = "terminal")]
pub(crate) const INTERVAL: usize = 5;

pub(crate) fn header(wording: Wording) -> Vec<String> {
    let labels = [
        "risk-column-cause",
        "risk-column-frequency",
        "risk-column-each",
        "risk-column-downtime",
        "risk-column-interval",
        "risk-column-rate",
    ];
    let labels = labels.map(|code| message(code).text(wording));
    ["#".to_owned()].into_iter().chain(labels).collect()
}

/// The first `count` risks that cause any downtime, and one row for all others.
pub(crate) fn rows(risks: &[Risk], count: usize, wording: Wording) -> Vec<Vec<String>> {
    let harmful = risks.partition_point(|risk| risk.downtime_s_per_year.estimate > 0.0);
    let shown = harmful.min(count);
    let language = wording.language();
    let row = |(number, risk): (usize, &Risk)| {
        vec![
            number.to_string(),
            risk.text().get(language).to_owned(),
            frequency(risk.per_year),
            time(risk.downtime_s_each),
            time(risk.downtime_s_per_year.estimate),
            numbers::duration_interval(&risk.downtime_s_per_year, language),
            message(basis(risk.rate_basis)).text(wording),
        ]
    };
    let mut rows = Vec::from_iter((1..).zip(&risks[..shown]).map(row));
    let others = &risks[shown..];
    if !others.is_empty() {
        let per_year: f64 = others.iter().map(|risk| risk.per_year).sum();
        let label = message("risk-others").value("count", others.len());
        rows.push(vec![
            String::new(),
            label.text(wording),
            frequency(per_year),
            time(downtime_s(others.iter()) / per_year),
            time(downtime_s(others.iter())),
        ]);
    }
    rows
}

/// The sum of the table.
#[cfg(feature = "terminal")]
pub(crate) fn total(downtime: &Estimate, wording: Wording) -> Diagnostic {
    message("risk-total")
        .value("downtime", numbers::duration(downtime))
        .value(
            "interval",
            numbers::duration_interval(downtime, wording.language()),
        )
}

/// How much of the downtime no number of nodes can remove.
pub(crate) fn floor(risks: &[Risk]) -> Diagnostic {
    let common_s = downtime_s(risks.iter().filter(|risk| risk.is_common_to_all_nodes));
    if common_s > 0.0 {
        message("risk-floor")
            .value("downtime", time(common_s))
            .value("share", whole_percent(common_s / downtime_s(risks.iter())))
    } else {
        message("risk-no-floor")
    }
}

/// Points out the assumption of a fitted profile, which the table marks as the user's own rate.
pub(crate) fn fitted_assumption(risks: &[Risk]) -> Option<Diagnostic> {
    let is_assumed = |risk: &&Risk| risk.kind == "shock" && risk.subject == UNSEEN_COMMON_CAUSE;
    let assumed_s = downtime_s(risks.iter().filter(is_assumed));
    (assumed_s > 0.0).then(|| {
        message("risk-assumed-by-fit")
            .value("name", UNSEEN_COMMON_CAUSE)
            .value("share", whole_percent(assumed_s / downtime_s(risks.iter())))
    })
}

fn downtime_s<'a>(risks: impl Iterator<Item = &'a Risk>) -> f64 {
    risks.map(|risk| risk.downtime_s_per_year.estimate).sum()
}

/// With three digits, and without an exponent.
fn frequency(per_year: f64) -> String {
    let decimals = (2.0 - per_year.log10().floor()).clamp(0.0, 12.0) as usize;
    format!("{per_year:.decimals$}")
}

/// A duration with enough digits to check the arithmetic, which a narrow interval selects.
fn time(seconds: f64) -> String {
    numbers::duration(&Estimate {
        low: 0.997 * seconds,
        high: 1.003 * seconds,
        ..numbers::exact(seconds)
    })
}

fn basis(basis: RateBasis) -> &'static str {
    match basis {
        RateBasis::Measured => "risk-rate-measured",
        RateBasis::Cited => "risk-rate-cited",
        RateBasis::Assumed => "risk-rate-assumed",
        _ => "risk-rate-user",
    }
}
