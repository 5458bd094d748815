//! Estimates failure and repair rates from a history, and states them as a failure profile.
//!
//! See docs/contributing/readers.md#the-fitted-model.

mod belief;
mod causes;
mod checks;
mod model;
mod overlap;
mod periods;
mod profile;
mod repair;
mod result;

pub use result::{
    Bounds, CauseFit, Checks, CorrelatedFit, Drift, EventSize, Fit, Fitted, Ranged, RecordPeriod,
    RecurringFit, RepairFit, RepairPart, Series, SurvivalPoint, Together,
};

use belief::{Belief, EVENT_WINDOW_S, Sample, share_of};
use model::{Model, Recurring, Shock};
use overlap::{Frame, Levels};
use quorate_core::automaton::Nanos;
use quorate_core::diagnostic::Diagnosed;
use quorate_core::scenario::rate_sources::UNSEEN_COMMON_CAUSE;
use quorate_core::sort::Sort;
use quorate_history::history::time::Zone;
use quorate_history::history::{History, Outage};
use std::collections::BTreeMap;

const HOUR_S: f64 = 3600.0;
const YEAR_S: f64 = Nanos::SECONDS_PER_YEAR;
const YEAR_MINUTES: f64 = YEAR_S / 60.0;

/// The centre of the weak prior: the means of a node in a failure profile.
#[derive(Clone, Debug, PartialEq)]
pub struct Prior {
    pub name: String,
    pub mtbf_s: f64,
    pub mttr_s: f64,
}

/// Dates are shown in `zone`.
pub fn fit(history: &History, prior: &Prior, zone: &Zone) -> Fit {
    let frame = Frame::of(history);
    let affecting = history
        .outages
        .iter()
        .filter(|outage| outage.severity > 0.0);
    let (work, outages): (Vec<&Outage>, Vec<&Outage>) =
        affecting.partition(|outage| outage.is_planned);
    let all = Sample::of(outages.iter().copied(), frame.from_s);
    let observed_s = (frame.nodes as f64 * frame.length_s() - history.unobserved_s()).max(1.0);
    let planned_s: f64 = work
        .iter()
        .map(|outage| belief::down_s(outage, frame.from_s))
        .sum();
    let uptime_s = (observed_s - all.down_s - planned_s).max(1.0);

    let levels = Levels::of(frame, outages.iter().map(|outage| overlap::span(outage)));
    let model = Model::fit(history, &outages, &all, &levels, uptime_s, prior);
    let planned = model::planned(frame, &work, uptime_s);
    let rate = all.rate(uptime_s, 1.0 / prior.mtbf_s);
    let mean_s = all.mean_s(prior.mttr_s);
    let drifts = model.drifts;
    let (periods, rate_p_value) = periods::periods(history, &outages, &all, zone);
    let by_node = failures_by_node(&outages);
    let recorded_down = all.down_s / observed_s;
    let hours = |seconds: f64| seconds / HOUR_S;

    let mut fit = Fit {
        nodes: frame.nodes,
        from: zone.date(history.from_s),
        to: zone.date(history.to_s),
        is_service: history.is_service,
        prior: prior.name.clone(),
        node_years: uptime_s / YEAR_S,
        failures: all.failures,
        open_outages: all.open,
        nodes_without_failure: frame
            .nodes
            .saturating_sub(by_node.iter().filter(|count| **count > 0).count()),
        mtbf_hours: fitted(
            (all.failures > 0).then(|| hours(uptime_s / all.failures as f64)),
            rate.inverse(),
            drifts.rate,
            hours,
        ),
        mttr_hours: fitted(
            all.observed_mean_s().map(hours),
            mean_s,
            drifts.repair,
            hours,
        ),
        downtime_minutes_per_year: fitted(
            (all.repairs > 0 || all.open == 0).then_some(recorded_down * YEAR_MINUTES),
            mean_s.times(rate.centre).widened(rate.sigma),
            libm::hypot(drifts.rate, drifts.repair),
            |odds| share_of(odds) * YEAR_MINUTES,
        ),
        repair: RepairFit {
            parts: model.repair.parts(),
            median_hours: hours(model.repair.quantile_s(0.5)),
            p90_hours: hours(model.repair.quantile_s(0.9)),
            p99_hours: hours(model.repair.quantile_s(0.99)),
        },
        correlated: model
            .shocks
            .iter()
            .map(|shock| correlated(shock, model.rate))
            .collect(),
        fleet_wide: model.fleet_wide.map(|outages| recurring(&outages, 1.0)),
        planned: planned.map(|plan| recurring(&plan.work, plan.together)),
        causes: causes::causes(history, &outages, uptime_s, rate.centre, mean_s.centre),
        drift: drifts.described(),
        checks: Checks::default(),
        together: together(frame.nodes, recorded_down, &levels, &model),
        series: Series {
            repair_survival: model.lengths.survival(&model.repair),
            periods,
            sizes: sizes(&outages, frame),
        },
        profile: String::new(),
        diagnostics: Vec::new(),
        notes: Vec::new(),
        warnings: Vec::new(),
    };
    fit.checks = checks::checks(&fit, &all, model.lengths.completed, rate_p_value);
    let named = history.nodes.iter().map(String::as_str).zip(by_node);
    let worst = named.max_by_key(|(_, count)| *count);
    let warnings = checks::diagnostics(&fit, &model, &all, worst);
    fit.diagnose(history.diagnostics.iter().cloned().chain(warnings));
    fit.diagnose(profile::base_note(&fit, &model, planned.as_ref()));
    fit.profile = profile::profile(&fit, &model, planned.as_ref());
    fit
}

/// A belief about the recorded period with its drift, in the unit that `shown` converts to.
fn fitted(observed: Option<f64>, belief: Belief, drift: f64, shown: impl Fn(f64) -> f64) -> Fitted {
    let bounds = |belief: Belief| belief.mapped(&shown).bounds();
    Fitted {
        observed,
        estimate: shown(belief.centre),
        recorded: bounds(belief),
        future: bounds(belief.widened(drift)),
    }
}

fn correlated(Shock { burst, .. }: &Shock, node_rate: Belief) -> CorrelatedFit {
    CorrelatedFit {
        name: burst.name.to_owned(),
        is_recorded: burst.name != UNSEEN_COMMON_CAUSE,
        per_year: node_rate.centre * YEAR_S * burst.share / burst.hits,
        hits: burst.hits,
        share_of_failures: burst.share,
    }
}

fn recurring(outages: &Recurring, together: f64) -> RecurringFit {
    RecurringFit {
        count: outages.recorded,
        per_year: outages.rate.times(YEAR_S).ranged(),
        mean_hours: outages.mean_s.times(1.0 / HOUR_S).ranged(),
        together,
    }
}

fn failures_by_node(outages: &[&Outage]) -> Vec<usize> {
    let mut counts = Vec::new();
    for outage in outages {
        counts.resize(counts.len().max(outage.node as usize + 1), 0);
        counts[outage.node as usize] += 1;
    }
    counts
}

fn together(nodes: usize, unavailability: f64, levels: &Levels, model: &Model) -> Vec<Together> {
    let recorded = [1, 2, 3, 4].map(|group| match group {
        1 => unavailability,
        _ if group <= nodes => levels.all_down(group),
        _ => 0.0,
    });
    let independent = [1.0, 2.0, 3.0, 4.0].map(|group| libm::pow(unavailability, group));
    let fitted = model.all_down();
    let row = |(down, group): (usize, usize)| {
        let minutes = |all_down: [f64; 4]| {
            if down == group {
                all_down[group - 1] * YEAR_MINUTES
            } else {
                // At least two of three, by inclusion and exclusion.
                (3.0 * all_down[1] - 2.0 * all_down[2]) * YEAR_MINUTES
            }
        };
        Together {
            group,
            down,
            recorded: minutes(recorded),
            independent: minutes(independent),
            fitted: minutes(fitted),
        }
    };
    let groups = [(1, 1), (2, 2), (2, 3), (3, 3), (4, 4)].into_iter();
    groups
        .filter(|(_, group)| *group <= nodes)
        .map(row)
        .collect()
}

/// The number of different nodes in each event.
fn sizes(outages: &[&Outage], frame: Frame) -> Vec<EventSize> {
    let mut counts: BTreeMap<usize, usize> = BTreeMap::new();
    let mut rest = &outages[outages.partition_point(|outage| outage.start_s < frame.from_s)..];
    while let Some(first) = rest.first() {
        let length =
            rest.partition_point(|outage| outage.start_s - first.start_s <= EVENT_WINDOW_S);
        let (event, later) = rest.split_at(length.max(1));
        let mut nodes: Vec<u32> = event.iter().map(|outage| outage.node).collect();
        nodes.order();
        nodes.dedup();
        *counts.entry(nodes.len()).or_default() += 1;
        rest = later;
    }
    let size = |(nodes, events)| EventSize { nodes, events };
    counts.into_iter().map(size).collect()
}
