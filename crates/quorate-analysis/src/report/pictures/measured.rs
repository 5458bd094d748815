//! The figure of a replay against a client's log: predicted and measured outages over time.

use super::plot::{Caption, Chart, Scale, Series, Shape, Stacked, Unit};
use crate::analysis::measured::{
    Agreement, MeasuredReplay, OutageComparison, OutageSpan, ScriptStep,
};

const PREDICTED: usize = 0;
const MEASURED: usize = 1;
const NOT_RECOVERED: usize = 6;

/// The outages in two lanes, above the downtime after each fault. `None` if no time is compared.
pub fn chart(result: &MeasuredReplay) -> Option<Chart> {
    let found = &result.comparison;
    if found.from_s >= found.to_s {
        return None;
    }
    let runs = Caption::new("", "replay", Some(result.seed), result.replications as u64).subtitle;
    let guessed = match result.script_start_guessed {
        true => " (alignment guessed)",
        false => "",
    };
    let (scenario, service) = (&result.scenario, &result.service);
    let stacked = Stacked {
        caption: Caption {
            title: format!("{scenario}: predicted and measured outages of {service}"),
            subtitle: format!("log: {}{guessed} · {runs}", result.log),
        },
        x: Scale::new(
            "time in the script",
            Unit::Seconds,
            &[found.from_s, found.to_s],
        )?
        .linear(),
        panels: [lanes(found), downtimes(found)]
            .into_iter()
            .flatten()
            .collect(),
        marks: marks(found),
    };
    Some(stacked.chart())
}

fn lanes(found: &OutageComparison) -> Option<(Scale, Vec<Series>)> {
    let lanes = [
        (&found.predicted_outages, 1.0),
        (&found.measured_outages, 0.0),
    ];
    let bars = |(outages, y): (&Vec<OutageSpan>, f64)| {
        let bar = |one: &OutageSpan| [one.start_s, one.end_s, y - 0.25, y + 0.25];
        Shape::Boxes(outages.iter().map(bar).collect())
    };
    let open = lanes.iter().filter_map(|(outages, y)| {
        let last = outages.last().filter(|one| !one.recovered)?;
        Some((last.end_s, *y))
    });
    let series = vec![
        ("outage in the median run", PREDICTED, bars(lanes[0])).into(),
        ("outage in the log", MEASURED, bars(lanes[1])).into(),
        (
            "not recovered",
            NOT_RECOVERED,
            Shape::Points(open.collect()),
        )
            .into(),
    ];
    let names = Unit::Names(vec!["measured".to_owned(), "predicted".to_owned()]);
    Some((Scale::new("outages", names, &[0.0])?, series))
}

fn downtimes(found: &OutageComparison) -> Option<(Scale, Vec<Series>)> {
    // Side by side, so that markers that agree do not hide each other, unless pairs would mix.
    let aside_s = match found.rows.len() {
        ..=20 => (found.to_s - found.from_s) / 120.0,
        _ => 0.0,
    };
    let (mut predicted, mut measured, mut values) = (Vec::new(), Vec::new(), vec![0.0]);
    for row in &found.rows {
        let (at_s, range) = (row.step.at_s.max(found.from_s), row.predicted);
        predicted.push([at_s - aside_s, range.low_s, range.median_s, range.high_s]);
        measured.push((at_s + aside_s, row.measured_s));
        values.extend([range.high_s, row.measured_s]);
    }
    let scale = Scale::from_zero("downtime after each fault", Unit::Seconds, &values)?;
    let name = "predicted median, 5th to 95th percentile";
    let series = vec![
        (name, PREDICTED, Shape::Intervals(predicted)).into(),
        ("measured", MEASURED, Shape::Points(measured)).into(),
    ];
    (!found.rows.is_empty()).then_some((scale, series))
}

/// All faults. Of many, only those with the worst rows are explained.
fn marks(found: &OutageComparison) -> Vec<(f64, String)> {
    let is_shown = |step: &&ScriptStep| (found.from_s..=found.to_s).contains(&step.at_s);
    let steps = Vec::from_iter(found.steps.iter().filter(is_shown));
    let mut worst = found.worst_first();
    worst.retain(|row| row.agreement != Agreement::Agrees);
    worst.truncate(Stacked::MAX_MARKS);
    let mark = |step: &&ScriptStep| {
        let is_worst = worst.iter().any(|row| row.step == **step);
        match is_worst || steps.len() <= Stacked::MAX_MARKS {
            true => (
                step.at_s,
                format!("{:.1} s: {}", step.at_s, step.faults.join("; ")),
            ),
            false => (step.at_s, String::new()),
        }
    };
    steps.iter().map(mark).collect()
}
