//! A fitted series of demand as text.

use super::digits::range;
use super::layout::{folded, plain_table};
use super::numbers::grouped;
use crate::analysis::fit::{Bounds, Ranged};
use crate::analysis::fit_demand::DemandFit;
use crate::diagnostic::numbers::length;
use crate::diagnostic::{Diagnostic, Language, Wording, message};
use crate::report::escape;
use crate::scenario::range::rounded;
use std::fmt;

pub(crate) const DAYS: [&str; 7] = ["Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"];
/// The most one-off peaks that are listed.
const LISTED_PEAKS: usize = 20;

/// Three significant digits: `4,120/s`.
pub(crate) fn rate(per_s: f64) -> String {
    match rounded(per_s, 3) {
        large if large >= 100.0 => format!("{}/s", grouped(large as u64)),
        small => format!("{small}/s"),
    }
}

/// `+40%`
pub(crate) fn growth(share: f64) -> String {
    match (100.0 * share).round() {
        0.0 => "0%".to_owned(),
        percent => format!("{percent:+}%"),
    }
}

pub(crate) fn growth_range(bounds: Bounds, language: Language) -> String {
    range(&growth(bounds.low), &growth(bounds.high), language)
}

pub(crate) fn last_day(fit: &DemandFit) -> &str {
    fit.days.last().map_or(&fit.to, |day| &day.date)
}

pub(crate) fn header() -> [Diagnostic; 3] {
    ["demand-quantity", "demand-estimate", "demand-range"].map(message)
}

pub(crate) fn rows(fit: &DemandFit, wording: Wording) -> Vec<Vec<String>> {
    let language = wording.language();
    let row =
        |label: Diagnostic, value: String, range: String| vec![label.text(wording), value, range];
    let ranged = |label, one: Ranged| {
        row(
            label,
            rate(one.estimate),
            range(&rate(one.low), &rate(one.high), language),
        )
    };
    let mut rows = vec![ranged(message("demand-row-mean"), fit.mean_per_s)];
    if fit.shape_step_hours == 1 {
        rows.push(row(
            message("demand-row-busiest"),
            rate(fit.busiest_per_s),
            String::new(),
        ));
    }
    let peak = message("demand-row-peak").value("window", round_length(fit.peak_window_s));
    rows.push(ranged(peak, fit.peak_per_s));
    let highest = message("demand-row-highest").value("time", &fit.highest_sample_at);
    rows.push(row(highest, rate(fit.highest_sample_per_s), String::new()));
    if let Some(found) = fit.growth {
        let recorded = growth_range(found.recorded, language);
        rows.push(row(
            message("demand-row-growth"),
            growth(found.estimate),
            recorded,
        ));
        let future = growth_range(found.future, language);
        rows.push(row(message("demand-row-future"), String::new(), future));
    }
    rows
}

/// `5 min`, without zeros after the point.
pub(crate) fn round_length(seconds: f64) -> String {
    length(seconds).replace(".00 ", " ").replace(".0 ", " ")
}

/// What was read, and as what.
pub(crate) fn source(fit: &DemandFit) -> Diagnostic {
    let unit = match fit.unit.as_str() {
        "count" => message("demand-as-count"),
        "counter" => message("demand-as-counter"),
        per => message("demand-as-rate").value("per", per),
    };
    let first = fit.from.split(' ').next();
    (message("demand-source").value("count", fit.samples))
        .value("step", round_length(fit.step_s))
        .value("from", first)
        .value("unit", unit)
}

/// The busiest hour of the day, and the weekend.
pub(crate) fn shape(fit: &DemandFit) -> Option<Diagnostic> {
    let of_day = 24 / fit.shape_step_hours;
    let factors = Vec::from_iter(fit.shape.iter().map(|slot| slot.estimate));
    let of_hour = |slot: &usize| factors.iter().skip(*slot).step_by(of_day).sum::<f64>();
    let busiest = (0..of_day).max_by(|a, b| of_hour(a).total_cmp(&of_hour(b)))?;
    let hour = (of_day > 1).then(|| {
        let time = format!("{:02}:00 {}", busiest * fit.shape_step_hours, fit.time_zone);
        message("demand-busiest-time").value("time", time)
    });
    let weekend = (factors.len() == 7 * of_day).then(|| {
        let (weekdays, weekend) = factors.split_at(5 * of_day);
        let share = 2.5 * weekend.iter().sum::<f64>() / weekdays.iter().sum::<f64>();
        message("demand-weekend").value("share", share)
    });
    let parts = Vec::from_iter(hour.into_iter().chain(weekend));
    (!parts.is_empty()).then(|| message("demand-shape").value("parts", parts))
}

/// Everything, in English.
pub fn human(fit: &DemandFit) -> String {
    let wording = Wording::NEUTRAL;
    let files = escape::terminal(&fit.files.join(", ")).into_owned();
    let title = format!(
        "Demand in {files}, {} to {} ({})",
        fit.from, fit.to, fit.time_zone
    );
    let mut estimates = plain_table();
    estimates.set_header(header().map(|label| label.text(wording)));
    estimates.add_rows(rows(fit, wording));
    let sentences = [
        Some(source(fit)),
        shape(fit),
        Some(message("demand-legend")),
    ];
    let sentences = sentences.iter().flatten().map(|one| one.text(wording));
    let sentences = sentences.map(|text| format!("{}.", text.trim_end_matches('.')));
    let mut blocks = vec![folded(&title), estimates.to_string()];
    blocks.push(folded(&Vec::from_iter(sentences).join("\n")));
    blocks.extend(shape_table(fit).into_iter().chain(peak_table(fit)));
    let notes = fit.notes.iter().map(|note| format!("note: {note}"));
    let remarks = notes.chain(fit.warnings.iter().map(|one| format!("warning: {one}")));
    let remarks = Vec::from_iter(remarks.map(|line| escape::terminal(&line).into_owned()));
    blocks.push(folded(&remarks.join("\n")));
    let blocks = blocks
        .iter()
        .map(|block| block.trim_end())
        .filter(|block| !block.is_empty());
    Vec::from_iter(blocks).join("\n\n") + "\n"
}

impl fmt::Display for DemandFit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&human(self))
    }
}

fn shape_table(fit: &DemandFit) -> Option<String> {
    let of_day = Some(24 / fit.shape_step_hours).filter(|_| fit.shape.len() > 1)?;
    let days: &[&str] = if fit.shape.len() > of_day {
        &DAYS
    } else {
        &["Any day"]
    };
    let mut table = plain_table();
    table.set_header(["From"].iter().chain(days));
    for slot in 0..of_day {
        let factors = fit.shape.iter().skip(slot).step_by(of_day);
        let cells = factors.map(|factor| format!("{:.2}", factor.estimate));
        let time = format!("{:02}:00", slot * fit.shape_step_hours);
        table.add_row([time].into_iter().chain(cells));
    }
    Some(format!("Demand as a multiple of the mean\n{table}"))
}

fn peak_table(fit: &DemandFit) -> Option<String> {
    let count = fit.one_off_peaks.len();
    let mut table = plain_table();
    table.set_header([
        "Start",
        "Length",
        "Highest",
        "Times the usual",
        "Times today's peak",
    ]);
    for peak in fit.one_off_peaks.iter().take(LISTED_PEAKS) {
        let [factor, times] = [peak.factor, peak.times_peak].map(|one| format!("{one:.1}"));
        let (length, highest) = (round_length(peak.length_s), rate(peak.highest_per_s));
        table.add_row([peak.start.clone(), length, highest, factor, times]);
    }
    (count > 0).then(|| format!("One-off peaks ({count}), the highest first\n{table}"))
}

/// One row for each estimate.
pub fn csv(fit: &DemandFit) -> String {
    let rates = [
        ("mean_per_s", fit.mean_per_s),
        ("peak_per_s", fit.peak_per_s),
    ];
    let mut rows = Vec::from_iter(rates.map(|(name, one)| (name, one.estimate, one.low, one.high)));
    if let Some(growth) = fit.growth {
        let ranges = [
            ("growth", growth.recorded),
            ("future_growth", growth.future),
        ];
        rows.extend(ranges.map(|(name, one)| (name, growth.estimate, one.low, one.high)));
    }
    let row = |(name, estimate, low, high)| format!("{name},{estimate},{low},{high}");
    let rows = Vec::from_iter(rows.into_iter().map(row));
    format!("quantity,estimate,low,high\n{}\n", rows.join("\n"))
}
