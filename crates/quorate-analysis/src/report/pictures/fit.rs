//! The figures of `quorate fit`: the record against the fitted model.

use super::calendar;
use super::plot::{Caption, Chart, Scale, Series, SeriesChart, Shape, Unit};
use crate::analysis::fit::{Fit, Together};
use crate::history::time::Zone;
use crate::report::text::numbers::{counted, grouped};

const HOUR_S: f64 = 3600.0;
/// Less time per year is not drawn.
const LEAST_S: f64 = 1e-6;
/// Whole numbers up to this one each have a tick.
const FEW: usize = 10;
/// With fewer failures, the prior shapes the fit as much as the record does.
const FEW_FAILURES: usize = 10;

/// Each figure by its name; none if the record has nothing to show in it.
pub fn charts(fit: &Fit, zone: &Zone) -> [(&'static str, Option<Chart>); 4] {
    [
        ("repair-times", repair_times(fit)),
        ("failures-over-time", failures_over_time(fit, zone)),
        ("simultaneous-failures", simultaneous_failures(fit)),
        ("nodes-down", nodes_down(fit)),
    ]
}

fn caption(fit: &Fit, title: &str) -> Caption {
    let subject = match fit.is_service {
        true => "one service".to_owned(),
        false => counted(fit.nodes, "node"),
    };
    let plural = if fit.failures == 1 { "" } else { "s" };
    let failures = grouped(fit.failures as u64);
    Caption {
        title: title.to_owned(),
        subtitle: format!(
            "{failures} failure{plural} of {subject} · {} to {}",
            fit.from, fit.to
        ),
    }
}

/// An axis of whole numbers, which has no ticks between them.
fn counts(name: &str, least: usize, most: usize) -> Option<Scale> {
    let levels = (least..=most.min(FEW)).map(|count| (count as f64, count.to_string()));
    let unit = match most <= FEW {
        true => Unit::Levels(levels.collect()),
        false => Unit::Number,
    };
    Scale::new(name, unit, &[least as f64, most as f64])
}

/// The survival function, whose log axes show the tail.
fn repair_times(fit: &Fit) -> Option<Chart> {
    let points = &fit.series.repair_survival;
    let recorded = points.iter().map(|one| (one.hours * HOUR_S, one.recorded));
    let recorded = Vec::from_iter(recorded.filter(|(_, share)| *share > 0.0));
    // The fitted tail goes on for ever; a decade below the data is enough.
    let floor = recorded.iter().fold(0.1, |least, one| one.1.min(least)) / 10.0;
    let fitted = points.iter().map(|one| (one.hours * HOUR_S, one.fitted));
    let fitted = Vec::from_iter(fitted.filter(|(_, share)| *share >= floor));
    let (times, mut shares): (Vec<f64>, Vec<f64>) = recorded.iter().chain(&fitted).copied().unzip();
    shares.push(1.0);
    let note =
        (fit.failures < FEW_FAILURES).then_some("With so few repairs, the fit leans on the prior.");
    let series = [
        ("record (Kaplan-Meier estimate)", 0, Shape::Points(recorded)),
        ("fitted distribution", 1, Shape::Line(fitted)),
    ];
    let chart = SeriesChart {
        caption: caption(fit, "Repair times: record and fit"),
        x: Scale::from_zero("time to repair", Unit::Seconds, &times)?,
        y: Scale::from_zero("share of repairs that take longer", Unit::Share, &shares)?,
        series: series.map(Series::from).into(),
        notes: note.map(str::to_owned).into_iter().collect(),
    };
    Some(chart.chart())
}

fn failures_over_time(fit: &Fit, zone: &Zone) -> Option<Chart> {
    if fit.failures == 0 {
        return None;
    }
    let periods = &fit.series.periods;
    let (from_s, to_s) = (periods.first()?.from_s, periods.last()?.to_s);
    let (mut band, mut expected, mut recorded) = (Vec::new(), Vec::new(), Vec::new());
    for period in periods {
        let (left, right) = (period.from_s - from_s, period.to_s - from_s);
        band.push([left, right, period.low, period.high]);
        expected.extend([(left, period.expected), (right, period.expected)]);
        recorded.push((left.midpoint(right), period.failures as f64));
    }
    let highest = periods
        .iter()
        .map(|one| one.failures.max(one.high.ceil() as usize));
    let days = (to_s - from_s) / periods.len() as f64 / (24.0 * HOUR_S);
    let name = match days {
        ..2.0 => format!("failures in {:.1} hours", 24.0 * days),
        _ => format!("failures in {days:.0} days"),
    };
    let note = (fit.checks.rate_is_constant == Some(false)).then_some(
        "The counts vary more than a constant rate explains. The ranges of the profile allow for drift.",
    );
    let series = [
        ("90% range at a constant rate", 1, Shape::Boxes(band)),
        ("expected", 1, Shape::Line(expected)),
        ("record", 0, Shape::Points(recorded)),
    ];
    let chart = SeriesChart {
        caption: caption(fit, "Failures over time: record and fit"),
        x: calendar::axis((from_s, to_s), zone)?,
        y: counts(&name, 0, highest.max()?.max(1))?,
        series: series.map(Series::from).into(),
        notes: note.map(str::to_owned).into_iter().collect(),
    };
    Some(chart.chart())
}

fn simultaneous_failures(fit: &Fit) -> Option<Chart> {
    let sizes = Vec::from_iter(fit.series.sizes.iter().filter(|one| one.events > 0));
    let largest = sizes
        .iter()
        .map(|one| one.nodes)
        .max()
        .filter(|_| fit.nodes > 1)?;
    let most = sizes.iter().map(|one| one.events).max()?;
    let points = sizes
        .iter()
        .map(|one| (one.nodes as f64, one.events as f64));
    let note = (largest == 1).then_some("No two nodes failed together.");
    let chart = SeriesChart {
        caption: caption(fit, "Sizes of simultaneous failures"),
        x: counts(
            "nodes that failed within ten minutes",
            1,
            largest.max(fit.nodes.min(4)),
        )?,
        y: counts("events", usize::from(most > 20), most)?,
        series: vec![Series::from(("record", 0, Shape::Points(points.collect())))],
        notes: note.map(str::to_owned).into_iter().collect(),
    };
    Some(chart.chart())
}

/// What correlation does to small clusters.
fn nodes_down(fit: &Fit) -> Option<Chart> {
    if fit.together.len() < 2 {
        return None;
    }
    let name = |one: &Together| format!("{} of {}", one.down, one.group);
    let points = |shift: f64, minutes: fn(&Together) -> f64| {
        let all = (0..)
            .zip(&fit.together)
            .map(|(x, one)| (f64::from(x) + shift, 60.0 * minutes(one)));
        Vec::from_iter(all.filter(|(_, seconds)| *seconds >= LEAST_S))
    };
    let series = [
        (
            "record, mean of all groups",
            0,
            points(-0.12, |one| one.recorded),
        ),
        ("fitted model", 1, points(0.0, |one| one.fitted)),
        (
            "if nodes failed independently",
            2,
            points(0.12, |one| one.independent),
        ),
    ];
    let values = Vec::from_iter(series.iter().flat_map(|one| &one.2).map(|point| point.1));
    let never = Vec::from_iter(
        fit.together
            .iter()
            .filter(|one| one.recorded <= 0.0)
            .map(name),
    );
    let note = (!never.is_empty()).then(|| format!("Never in the record: {}.", never.join(", ")));
    let names = Unit::Names(fit.together.iter().map(name).collect());
    let chart = SeriesChart {
        caption: caption(fit, "Nodes down at the same time: record and fit"),
        x: Scale::new("nodes of a group that are down", names, &[0.0])?,
        y: Scale::from_zero(
            "time per year, if at least 0.001 ms",
            Unit::Seconds,
            &values,
        )?,
        series: (series.map(|(name, style, all)| Series::from((name, style, Shape::Points(all)))))
            .into(),
        notes: note.into_iter().collect(),
    };
    Some(chart.chart())
}
