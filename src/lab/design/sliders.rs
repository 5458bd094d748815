//! The durations that sliders change: failure and repair times, and each system's main timeouts.

use super::Refusable;
use super::layout::Layout;
use crate::api::draft::Draft;
use quorate_core::automaton::Nanos;
use quorate_core::data::design;
use quorate_core::diagnostic::{Diagnostic, message};
use quorate_core::scenario::mean_times::{expanded_path, exponential_mean};
use quorate_core::scenario::{Component, reader, units};

const MINUTE: f64 = 60.0;
const HOUR: f64 = 60.0 * MINUTE;
const DAY: f64 = 24.0 * HOUR;
const YEAR: f64 = Nanos::SECONDS_PER_YEAR;
const MTBF_RANGE: [f64; 2] = [7.0 * DAY, 50.0 * YEAR];
const MTTR_RANGE: [f64; 2] = [5.0 * MINUTE, 14.0 * DAY];

/// A slider for a duration. All numbers are seconds.
pub(super) struct Slider {
    pub id: String,
    pub section: &'static str,
    pub label: Diagnostic,
    pub help: Diagnostic,
    pub value: f64,
    usual: [f64; 2],
    /// The resolution of a timeout.
    step: Option<f64>,
    /// The values that it sets.
    paths: Vec<String>,
}

impl Slider {
    /// The usual range, widened to include the current value.
    pub fn range(&self) -> [f64; 2] {
        [self.usual[0].min(self.value), self.usual[1].max(self.value)]
    }
}

pub(super) fn all(layout: &Layout) -> Vec<Slider> {
    let scenario = layout.scenario;
    let mut all = Vec::new();
    for group in &layout.groups {
        if let Some(node) = scenario
            .nodes
            .iter()
            .find(|node| group.machines.contains(&node.name))
        {
            let table = [format!("node.{}", group.name)];
            // With common-cause failures, a node's own rate is only a part of the written one.
            let mtbf = written_mean(layout, &format!("{}.mtbf", table[0]))
                .unwrap_or_else(|| node.failure.mean());
            all.extend(mean_times(
                "machines",
                &table[0],
                &group.name,
                &table,
                [mtbf, node.repair.mean()],
            ));
        }
    }
    all.extend(of_sites(layout));
    for spec in &scenario.protocols {
        for timeout in &design::of(spec.parameters.preset()).timeout {
            let Ok(value) = spec.parameters.duration(&timeout.parameter) else {
                continue;
            };
            let id = format!("protocol.{}.{}", spec.name, timeout.parameter);
            all.push(Slider {
                paths: vec![id.clone()],
                section: "timeouts",
                label: message("board-timeout")
                    .value("label", &timeout.label)
                    .value("name", &spec.name),
                help: message("board-timeout-help")
                    .value("help", &timeout.help)
                    .value("parameter", &timeout.parameter),
                value: value.seconds(),
                usual: [timeout.min_s, timeout.max_s],
                step: Some(timeout.step_s),
                id,
            });
        }
    }
    // A logarithmic scale has no place for "never" or zero.
    all.retain(|slider| slider.value.is_finite() && slider.value > 0.0);
    all
}

/// One pair of sliders if all sites have the same MTBF and MTTR, otherwise one for each.
fn of_sites(layout: &Layout) -> Vec<Slider> {
    let components = layout.scenario.components.iter();
    let sites: Vec<&Component> = components
        .filter(|part| layout.sites.iter().any(|site| site.name == part.name))
        .collect();
    let times = |site: &Component| [site.failure.mean(), site.repair.mean()];
    let mut owners = Vec::new();
    for site in sites {
        if layout.domains.iter().any(|domain| domain.name == site.name) {
            owners.push((format!("component.{}", site.name), site));
        } else if layout.scenario.placement.declares_zone(&site.name) {
            owners.push((format!("zone.{}", site.name), site));
        }
    }
    let are_equal = owners
        .windows(2)
        .all(|pair| times(pair[0].1) == times(pair[1].1));
    let mut sliders = Vec::new();
    for batch in owners.chunks(if are_equal { usize::MAX } else { 1 }) {
        let tables: Vec<String> = batch.iter().map(|(table, _)| table.clone()).collect();
        let names: Vec<&str> = batch.iter().map(|(_, site)| site.name.as_str()).collect();
        let id = if are_equal { "sites" } else { &tables[0] };
        sliders.extend(mean_times(
            "sites",
            id,
            &names.join(", "),
            &tables,
            times(batch[0].1),
        ));
    }
    sliders
}

fn mean_times(
    section: &'static str,
    id: &str,
    name: &str,
    tables: &[String],
    [mtbf, mttr]: [f64; 2],
) -> [Slider; 2] {
    let both = [
        ("mtbf", "board-mtbf", "board-mtbf-help", mtbf, MTBF_RANGE),
        ("mttr", "board-mttr", "board-mttr-help", mttr, MTTR_RANGE),
    ];
    both.map(|(key, label, help, value, usual)| Slider {
        id: format!("{id}.{key}"),
        section,
        label: message(label).value("name", name),
        help: message(help),
        value,
        usual,
        step: None,
        paths: tables
            .iter()
            .map(|table| format!("{table}.{key}"))
            .collect(),
    })
}

/// An MTBF or MTTR, if the scenario gives it as one exact, exponential mean.
fn written_mean(layout: &Layout, path: &str) -> Option<f64> {
    let mean = exponential_mean(layout.document.at(&expanded_path(path))?)?;
    units::mean_s(reader::text(mean).ok()?).ok()
}

pub(super) fn set(layout: &Layout, id: &str, value: f64, draft: &mut Draft) -> Refusable {
    let slider = all(layout).into_iter().find(|slider| slider.id == id);
    let slider = slider.ok_or_else(|| message("board-unknown").value("name", id))?;
    let [min, max] = slider.range();
    // The page computes the ends of its scale with rounding errors.
    if !(min * 0.999..=max * 1.001).contains(&value) {
        let refusal = message("board-out-of-range").value("name", &slider.label);
        return Err(refusal.value("min", min).value("max", max).into());
    }
    let text = written(
        slider
            .step
            .map_or(value, |step| (value / step).round().max(1.0) * step),
    );
    for path in &slider.paths {
        if slider.step.is_none() {
            draft.unset(&expanded_path(path));
            if let Some(table) = path.strip_suffix(".mtbf") {
                draft.unset(&format!("{table}.availability"));
            }
            if written_mean(layout, path).is_none() {
                draft.report(message("board-now-exponential").value("path", path));
            }
        }
        draft.set(path, text.as_str().into())?;
    }
    Ok(())
}

/// A whole number of some unit if there is a short one, otherwise two decimals of the largest unit.
fn written(seconds: f64) -> String {
    let units = [
        (YEAR, "y"),
        (DAY, "d"),
        (HOUR, "h"),
        (MINUTE, "min"),
        (1.0, "s"),
        (0.001, "ms"),
    ];
    let numbers = units.map(|(size, unit)| (seconds / size, unit));
    let mut fitting = numbers.into_iter().filter(|(number, _)| *number >= 1.0);
    let whole = fitting
        .clone()
        .find(|(number, _)| *number < 1000.0 && (number - number.round()).abs() < 1e-6);
    match whole.or_else(|| fitting.next()) {
        Some((number, unit)) => format!("{}{unit}", (number * 100.0).round() / 100.0),
        None => units::written(seconds),
    }
}
