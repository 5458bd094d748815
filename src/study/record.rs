//! The cells of a sweep's rows that take more than a simulation run: experiments with the design,
//! its cost, and its verdict (whether it meets its targets).
//!
//! A *point* is one design, with a row per service. Flags are stored as 1 and 0. If inputs are
//! uncertain, a figure named `expected_...` is taken over their ranges, and the plain one at their
//! central values. `..._high` is the upper end of a confidence interval.

use quorate_analysis::analysis::decision::candidate::{Candidate, Terms};
use quorate_analysis::analysis::decision::{DataLoss, TargetStatus, limits_status};
use quorate_analysis::analysis::figures::{Findings, Sources};
use quorate_analysis::analysis::load::year::YearLoad;
use quorate_analysis::analysis::stated_goals::{GoalStatuses, PeakAfterLoss};
use quorate_analysis::report::files::sweep::{Cells, Columns, Row};
use quorate_analysis::report::files::sweep_extras::Extras;
use quorate_analysis::report::files::sweep_extras::PRICE_OF_DOWNTIME;
use quorate_core::figures::Needs;
use quorate_core::scenario::advice::Costs;
use quorate_core::scenario::{Scenario, amount, safety};
use quorate_runner::design::Design;
use quorate_runner::design::inventory::Inventory;
use quorate_runner::execution::{RunConfig, RunError};
use quorate_runner::experiments::load::state::exceeds;
use quorate_runner::experiments::{after_losses, disaster, false_failovers};
use quorate_runner::record::RunOutcome;
use quorate_runner::record::data_loss::LostWrites;
use std::borrow::Cow;
use std::sync::LazyLock;
use std::sync::atomic::AtomicBool;

static PRICES: LazyLock<Costs> =
    LazyLock::new(|| Costs::built_in().expect("the built-in price list is valid"));

/// The example prices, in the currency and with the price of a server that the scenario states.
pub(super) fn price_list(scenario: &Scenario) -> Cow<'static, Costs> {
    let mut costs = Cow::Borrowed(&*PRICES);
    if let Some((code, rate)) = scenario.criteria.currency.and_then(amount::currency) {
        costs = Cow::Owned(costs.into_owned().converted(code, rate));
    }
    if let Some(per_year) = scenario.criteria.server_cost_per_year {
        // Example prices of a witness and of downtime keep their ratio to that of a server.
        let is_example_list = true;
        costs = Cow::Owned(
            costs
                .into_owned()
                .with_server_cost(per_year, is_example_list),
        );
    }
    costs
}

/// The cost and the targets by which a point is judged, for the `services` that have rows.
pub(super) fn terms(scenario: &Scenario, services: &[String]) -> Result<Terms, String> {
    let main = scenario.main_service().map(|main| &main.name);
    let costs = price_list(scenario);
    Ok(Terms {
        cost: Inventory::of(scenario).cost(&costs)?,
        listed_prices: costs.outage_prices(),
        limit: scenario.load.limit,
        downtime_cost_per_hour: scenario.downtime_cost_per_hour,
        targets: services
            .iter()
            .map(|name| scenario.targets.get(name).copied())
            .collect(),
        main_service: services.iter().position(|name| Some(name) == main),
        has_rpo: !scenario.rpo_targets_s.is_empty()
            || scenario
                .data_sets
                .iter()
                .any(|data| data.rpo_target_s.is_some()),
        rpo_s: disaster::common_rpo_s(scenario),
        data_risks: safety::data_risks(scenario).into(),
    })
}

fn status_cell(status: Option<TargetStatus>) -> Cells {
    Cells::Number(status.map(|status| f64::from(status == TargetStatus::Met)))
}

/// Adds the figures that need the design. A cell stays empty if the design is too large to examine.
pub(super) fn add_experiments(
    rows: &mut [Row],
    columns: &Columns,
    extras: Extras,
    design: Design<'_>,
    run: &RunOutcome,
    config: &RunConfig,
    stop: &AtomicBool,
) -> Result<(), RunError> {
    let Design { scenario, files } = design;
    let (mut load, mut year, mut false_failovers) = (None, None, Vec::new());
    let mut carries_peak = None;
    if extras.need(Needs::Load) {
        let peak = PeakAfterLoss::of(design, run.seed, stop);
        carries_peak = peak.map(|peak| peak.status == TargetStatus::Met);
        load = after_losses::utilisation(design, run.seed, stop)
            .ok()
            .flatten();
        year = YearLoad::of(scenario, files, run.seed, stop);
    }
    if extras.need(Needs::FalseFailovers) {
        false_failovers = false_failovers::per_year(scenario, files, config, stop)?;
    }
    let year = year.as_ref();
    let services = Vec::from_iter(run.services.iter().map(|(name, _)| name.clone()));
    // The *goals* are a limit on the failover time, and a loss of servers to survive.
    let goals = GoalStatuses::of(design, run, &services, stop).worst();
    for (row, (name, service)) in rows.iter_mut().zip(&run.services) {
        let tolerance = extras
            .need(Needs::Tolerance)
            .then(|| after_losses::tolerance(design, run, name, stop).ok()?)
            .flatten();
        let index = scenario.service_index(name);
        let findings = Findings {
            peak: load.as_ref(),
            utilisation_in_planning_year: year.and_then(|year| year.utilisation),
            tolerance: tolerance.as_ref(),
            carries_peak,
            false_failovers_per_year: index.and_then(|index| *false_failovers.get(index)?),
        };
        let sources = Sources {
            run,
            service,
            findings,
        };
        // The run has filled in the other figures already.
        let found = extras.figures().filter(|figure| {
            matches!(
                figure.needs,
                Needs::Tolerance | Needs::Load | Needs::FalseFailovers
            )
        });
        let mut figures = Vec::from_iter(
            found.map(|figure| (figure.key.as_str(), Cells::of(figure, sources.read(figure)))),
        );
        // The *limits* are those on latency, utilisation and recovery. One flag holds them and the
        // goals, so that a design can later be judged from its rows alone. Statuses are ordered
        // from met to missed, so `max` gives the worse.
        let limits = limits_status(scenario, run, year).max(goals);
        figures.push(("limits_met", status_cell(limits)));
        *row = row.with(columns, &figures);
    }
    Ok(())
}

/// The shortest RPO that a point is shown to meet: the upper confidence bound of its expected RPO.
/// Files of earlier releases lack that column, and give the bound at the inputs' central values.
fn proven_rpo_s(row: &Row) -> Option<f64> {
    if row.has_extra("expected_rpo_s_high") {
        row.extra("expected_rpo_s_high")
    } else {
        row.extra("rpo_s_high")
    }
}

/// Sets the cells that follow from prices and targets.
pub(super) fn add_verdict(rows: &mut [Row], columns: &Columns, terms: &Terms) {
    for row in rows.iter_mut() {
        if let Some(is_met) = terms.meets_rpo(proven_rpo_s(row)) {
            let cell = Cells::Number(Some(f64::from(is_met)));
            *row = row.with(columns, &[("recovery_targets_met", cell)]);
        }
    }
    let Some(candidate) = candidate(rows, terms) else {
        return;
    };
    // A cost of zero that comes only from missing prices is left empty.
    let is_priced = terms.cost.per_year > 0.0 || terms.cost.unpriced.is_empty();
    let figures = [
        (
            "cost_per_year",
            Cells::Number(is_priced.then_some(terms.cost.per_year)),
        ),
        (
            "total_cost_per_year",
            Cells::Estimate(candidate.total_cost().filter(|_| is_priced)),
        ),
        (
            PRICE_OF_DOWNTIME,
            Cells::Number(Some(terms.prices().downtime_per_hour)),
        ),
        ("targets_met", status_cell(candidate.status())),
    ];
    rows.iter_mut()
        .for_each(|row| *row = row.with(columns, &figures));
}

/// Whether the design carries its peak load after losing a server; `None` if its load was not
/// examined. Rows of earlier releases lack the flag, and are judged by their utilisation at the
/// daily peak with one node lost.
fn carries_peak(row: &Row, terms: &Terms) -> Option<bool> {
    let of_daily_peak = || {
        row.extra("utilisation")?;
        Some(
            row.extra("utilisation_one_lost")
                .is_some_and(|share| !exceeds(share, terms.limit)),
        )
    };
    row.extra("carries_peak")
        .map(|flag| flag == 1.0)
        .or_else(of_daily_peak)
}

/// A point as a candidate for the recommendation; `None` if its rows lack the figures, as those of
/// earlier releases do.
pub(super) fn candidate(rows: &[Row], terms: &Terms) -> Option<Candidate> {
    // `targets` has one entry per service. Figures of the whole design are the same in each row.
    let first = rows.first().filter(|_| rows.len() == terms.targets.len())?;
    let judged = terms.main_service.map_or(rows, |main| &rows[main..=main]);
    let losses = rows.iter().filter_map(|row| {
        Some(LostWrites {
            data_loss_events: row.extra_estimate("lost_writes_per_year")?,
            lost_seconds: row.extra_estimate("lost_seconds_per_year")?,
        })
    });
    Some(Candidate {
        terms: terms.clone(),
        // Each service's unavailability, or with a modelled load its share of failed requests.
        shares: rows
            .iter()
            .map(|row| row.extra_estimate("judged_share"))
            .collect::<Option<_>>()?,
        data: DataLoss {
            writes: LostWrites::most_frequent(losses),
            // The probability of a permanent loss, weighted by the share of the data that it takes.
            // Rows without that figure give the unweighted probability.
            destroyed: (first.extra_estimate("data_destroyed_per_year"))
                .or_else(|| first.extra_estimate("expected_permanent_loss_per_year")),
        },
        carries_peak: carries_peak(first, terms),
        proven_rpo_s: proven_rpo_s(first),
        utilisation: first
            .extra("utilisation_in_planning_year")
            .or(first.extra("utilisation")),
        utilisation_one_lost: first.extra("utilisation_one_lost"),
        failures_tolerated: judged
            .iter()
            .filter_map(|row| Some(row.extra("failures_tolerated")? as u64))
            .min(),
        meets_limits: first.extra("limits_met").map(|is_met| is_met == 1.0),
    })
}
