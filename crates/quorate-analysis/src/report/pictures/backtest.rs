//! The figures of `quorate backtest`: replayed downtime beside the forecast, and outages over time.

use super::calendar;
use super::plot::{Caption, Chart, SECONDS_PER_YEAR, Scale, Series, SeriesChart, Shape, Unit};
use crate::analysis::backtest::{Backtest, BacktestMethod, BacktestService};
use crate::report::text::backtest::{members, method};

/// More services cannot be told apart in the figure of outages.
const MAX_SERVICES: usize = 4;

/// Each figure by its name; none if it would be empty.
pub fn charts(result: &Backtest) -> [(&'static str, Option<Chart>); 2] {
    [
        ("backtest", downtime(result)),
        ("backtest-outages", outages(result)),
    ]
}

fn caption(result: &Backtest, what: &str) -> Caption {
    let (from, to) = result.dates();
    Caption {
        title: format!("{}: {what}, {from} to {to}", result.scenario),
        subtitle: format!(
            "{} · seed {}",
            method(result).to_string().trim_end_matches('.'),
            result.seed
        ),
    }
}

fn downtime(result: &Backtest) -> Option<Chart> {
    let services = result.ranked();
    let (mut ranges, mut medians) = (Vec::new(), Vec::new());
    let (mut replayed, mut worst, mut spared) = (Vec::new(), Vec::new(), Vec::new());
    for (x, (name, service)) in (0..).map(f64::from).zip(&services) {
        if let Some(range) = service.forecast.as_ref().filter(|range| range.low > 0.0) {
            let [low, median, high] =
                [range.low, range.median, range.high].map(|u| u * SECONDS_PER_YEAR);
            ranges.push([x - 0.2, x + 0.2, low, high]);
            medians.push((x - 0.1, median));
        }
        let down = match result.split {
            Some(_) => service.unplanned_unavailability.scaled(SECONDS_PER_YEAR),
            None => service.downtime_s_per_year,
        };
        if down.estimate == 0.0 {
            spared.push(name.as_str());
            continue;
        }
        replayed.push([
            x,
            down.low.max(down.estimate / 100.0),
            down.estimate,
            down.high,
        ]);
        if result.method != BacktestMethod::Named {
            worst.push((x, service.example.downtime_s / result.years));
        }
    }
    let mut values: Vec<f64> = ranges.iter().flat_map(|one| [one[2], one[3]]).collect();
    values.extend(replayed.iter().flat_map(|one| [one[1], one[3]]));
    values.extend(worst.iter().map(|one| one.1));
    let mut notes = Vec::new();
    if !spared.is_empty() {
        notes.push(format!("No downtime in any run: {}.", spared.join(", ")));
    }
    if result.split.is_some() {
        let note = "The forecast is of the expected downtime, without planned outages. A few groups \
                    over a short time scatter around it.";
        notes.push(note.to_owned());
    }
    let names = services.iter().map(|(name, _)| name.clone()).collect();
    let series = [
        ("90% range of the forecast", 1, Shape::Boxes(ranges)),
        ("its median", 1, Shape::Points(medians)),
        (
            "replayed, with confidence interval",
            0,
            Shape::Intervals(replayed),
        ),
        ("worst replayed group", 2, Shape::Points(worst)),
    ];
    let chart = SeriesChart {
        caption: caption(result, "downtime with recorded outages"),
        x: Scale::new("service", Unit::Names(names), &[0.0])?,
        y: Scale::from_zero("downtime per year", Unit::Seconds, &values)?,
        series: series.map(Series::from).into(),
        notes,
    };
    Some(chart.chart())
}

/// The outages of the median run of named nodes, or of the worst group.
fn outages(result: &Backtest) -> Option<Chart> {
    let mut services = result.ranked();
    services.retain(|(_, service)| service.example.outage_count > 0);
    let others: Vec<&str> = services
        .iter()
        .skip(MAX_SERVICES)
        .map(|one| one.0.as_str())
        .collect();
    services.truncate(MAX_SERVICES);
    let series = |(style, (name, service)): (usize, &&(String, BacktestService))| {
        let (run, from_s) = (&service.example, result.period_s.0);
        let points = run
            .outages
            .iter()
            .map(|one| (one.start_s - from_s, one.duration_s));
        let mut name = match result.method {
            BacktestMethod::Named => name.clone(),
            _ => format!("{name} on {}", members(run)),
        };
        if run.outages.len() < run.outage_count {
            name += &format!(
                " (the longest {} of {})",
                run.outages.len(),
                run.outage_count
            );
        }
        Series::from((name, style, Shape::Points(points.collect())))
    };
    let outages = services.iter().flat_map(|(_, one)| &one.example.outages);
    let lengths: Vec<f64> = outages.map(|one| one.duration_s).collect();
    let what = match result.method {
        BacktestMethod::Named => "outages in the median run",
        _ => "outages of the worst group",
    };
    let note = (!others.is_empty()).then(|| format!("Not shown: {}.", others.join(", ")));
    let chart = SeriesChart {
        caption: caption(result, what),
        x: calendar::axis(result.period_s, &result.zone)?,
        y: Scale::from_zero("length of the outage", Unit::Seconds, &lengths)?,
        series: services.iter().enumerate().map(series).collect(),
        notes: note.into_iter().collect(),
    };
    Some(chart.chart())
}
