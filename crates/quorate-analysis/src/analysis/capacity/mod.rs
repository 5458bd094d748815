//! Capacity planning: headroom after the worst loss, the first shortfall under growth, and the
//! purchases that avoid it. See docs/contributing/load-model.md#capacity-planning.

mod cautions;
mod cluster;
mod designs;
pub mod latency_limits;
pub(super) mod ranges;
pub mod result;
mod schedule;
pub mod trend;

use crate::analysis::assumptions::Assumed;
use crate::analysis::capacity::trend::{DAYS_PER_YEAR, MAX_YEARS, Trend};
use cluster::{Ceiling, Cluster, Limit, limited, peak_per_s};
use designs::{Designs, Layout, ScalingOption};
use quorate_core::diagnostic::Diagnostic;
use quorate_core::grouping::push_new;
use quorate_core::scenario::Scenario;
use quorate_core::scenario::advice::{Costs, Variant};
use quorate_core::scenario::question::Lost;
use quorate_core::sort::sort_numbers;
use quorate_engine::engine::loss::Loss;
use quorate_runner::design::inventory::Inventory;
use quorate_runner::execution::RunError;
use quorate_runner::experiments::capacity_losses::LossTrial;
use quorate_runner::experiments::error::AnalysisError;
use ranges::{PlausibleCases, day_range, if_finite};
use result::{
    CapacityPlan, Headroom, LatencyHeadroom, LimitedResource, Purchase, RatePoint, ShortfallReason,
    TierHeadroom,
};
use schedule::{Planner, Step};
use std::sync::atomic::AtomicBool;

/// The default horizon, unless the first shortfall is later.
const USUAL_YEARS: f64 = 3.0;
/// The number of segments in the demand curve, apart from the corners of peaks.
const SEGMENTS: u32 = 48;
/// Each peak adds four points to the curve, and each point a pass over all plausible cases.
const MAX_DRAWN_PEAKS: usize = 200;
/// A moment before or after a peak begins, in days.
const MOMENT: f64 = 1e-6;

/// The parameters of a capacity plan.
pub struct Query<'a> {
    pub lost: Lost,
    pub how: Loss,
    pub years: Option<f64>,
    pub limit: f64,
    pub seed: u64,
    /// Each purchase covers this many days of growth.
    pub cover_days: f64,
    /// By node group.
    pub lead_times_days: Vec<f64>,
    pub costs: &'a Costs,
}

/// Plans the capacity of a design; `scenario` is `design`, already read.
pub fn plan(
    design: Variant<'_>,
    scenario: &Scenario,
    query: &Query<'_>,
    stop: &AtomicBool,
) -> Result<CapacityPlan, AnalysisError> {
    check(scenario, query.lost).map_err(AnalysisError::Refused)?;
    let trial = LossTrial {
        files: design.files,
        how: query.how,
        seed: query.seed,
        stop,
    };
    let designs = Designs::new(design, scenario, trial, query.limit)?;
    let healthy = designs.cluster(&designs.layout_today(), Lost::Nodes(0))?;
    if healthy.outage().is_none() && healthy.ceilings().is_empty() {
        return Err(AnalysisError::Refused(Diagnostic::error(
            "capacity-no-work",
        )));
    }
    let (inventory, costs) = (Inventory::of(scenario), query.costs);
    let items = Vec::from_iter(
        scenario
            .groups
            .iter()
            .map(|group| inventory.item(&group.name, costs)),
    );
    let prices = items
        .iter()
        .map(|item| costs.per_year(&[(item.clone(), 1.0)]));
    let traffic = &scenario.traffic;
    let planning = Planning {
        designs: &designs,
        query,
        trend: Trend::new(traffic.growth.unwrap_or(1.0), &trend::surges(traffic)),
        peak_per_s: peak_per_s(&designs.workload),
        prices: (prices.collect::<Result<_, _>>()).map_err(RunError::Effort)?,
        items,
    };
    Ok(planning.plan(&healthy)?)
}

fn check(scenario: &Scenario, lost: Lost) -> Result<(), Diagnostic> {
    if scenario.services.iter().all(|spec| spec.demand.is_none()) {
        let service = scenario.services.first().map_or("NAME", |spec| &spec.name);
        return Err(Diagnostic::error("capacity-no-demand").value("service", service));
    }
    check_area(scenario, lost)
}

/// It is an error to lose a zone or a region of a design that has none.
pub fn check_area(scenario: &Scenario, lost: Lost) -> Result<(), Diagnostic> {
    match lost {
        Lost::Zone if scenario.zones().is_empty() => Err(Diagnostic::error("capacity-no-zones")),
        Lost::Region if scenario.regions().is_empty() => {
            Err(Diagnostic::error("capacity-no-regions"))
        }
        _ => Ok(()),
    }
}

/// No operator acts, and only the ranges that change the load count.
fn assumed(scenario: &Scenario, spread: Option<&PlausibleCases>) -> Assumed {
    let mut assumed = Assumed::of_capacity(scenario);
    let inputs = || spread.iter().flat_map(|spread| &spread.inputs);
    let is_used = |name: &serde_json::Value| inputs().any(|range| *name == *range.input);
    assumed
        .assumptions
        .retain(|entry| match entry.code.as_str() {
            "assumed-operator" | "assumed-central-values" => false,
            "assumed-range" => entry.values.get("name").is_some_and(is_used),
            _ => true,
        });
    assumed
}

struct Planning<'a> {
    designs: &'a Designs<'a>,
    query: &'a Query<'a>,
    trend: Trend,
    /// The demand of the busiest hour, without peaks.
    peak_per_s: f64,
    /// For each group, the yearly cost of a machine and its item in the price list.
    prices: Vec<f64>,
    items: Vec<String>,
}

impl Planning<'_> {
    fn plan(&self, healthy: &Cluster) -> Result<CapacityPlan, RunError> {
        let (designs, lost) = (self.designs, self.query.lost);
        let (today, scenario) = (designs.layout_today(), &designs.today);
        let planned = self.headroom(lost)?;
        let first = planned.shortfall_days;
        let needed_years = first.map_or(0.0, |days| (days / DAYS_PER_YEAR).floor() + 1.0);
        let years = self
            .query
            .years
            .unwrap_or(needed_years.clamp(USUAL_YEARS, MAX_YEARS));
        let horizon_days = years * DAYS_PER_YEAR;
        let planner = Planner {
            horizon_days,
            cover_days: self.query.cover_days,
            ..self.planner(lost, &self.trend)
        };
        let schedule = planner.schedule()?;

        let after = designs.cluster(&today, lost)?;
        let mut diagnostics = Vec::new();
        if let Some((days, why)) = &schedule.end {
            diagnostics.push(why.clone().value("days", days.floor()));
        }
        diagnostics.extend(cautions::of_resizing(designs, &schedule.steps));
        diagnostics.extend(cautions::of_design(designs, [healthy, &after], lost)?);
        diagnostics.extend(cautions::of_choices(
            designs,
            healthy,
            &schedule.steps,
            &self.items,
        )?);
        let mut layouts = vec![&today];
        layouts.extend(schedule.steps.iter().map(|step| &step.after));
        let spread = PlausibleCases::of(designs, &layouts, lost, &mut diagnostics)?;
        let spread = spread.as_ref();
        let shortfalls = spread.map(|spread| spread.shortfalls(0, |_| true));
        let within = |days: &Vec<f64>| {
            days.iter().filter(|day| **day <= horizon_days).count() as f64 / days.len() as f64
        };

        let losses = self.headroom_by_loss(&planned)?;
        let purchases = self.purchases(&schedule.steps, horizon_days, spread)?;
        let mut plan = CapacityPlan {
            schema: quorate_runner::record::SCHEMA,
            scenario: scenario.name.clone(),
            lost,
            years,
            series_end: scenario.traffic.series_end.clone(),
            after_days: trend::days(scenario.traffic.after),
            limit: self.query.limit,
            peak_per_s: self.peak_per_s * self.trend.at(0.0),
            growth_per_year: scenario.traffic.growth.map(|factor| factor - 1.0),
            first_shortfall_days: first.filter(|days| *days <= horizon_days),
            first_shortfall_reason: self.reason(&planned, horizon_days),
            shortfall_probability: shortfalls.as_ref().map(within),
            first_shortfall_range_days: shortfalls.map(|days| day_range(days, 0.0)),
            headroom: planned.headroom,
            bottleneck: planned.bottleneck,
            losses,
            capacity: self.capacity(&layouts, &purchases, spread)?,
            purchases,
            unmet_from_days: schedule.end.map(|(days, _)| days),
            currency: self.query.costs.currency.clone(),
            has_assumed_prices: false,
            is_load_of_vms: false,
            retry_storms: cautions::retry_storms(healthy, &after, &self.trend),
            inputs: spread.map_or_else(Vec::new, |spread| spread.inputs.clone()),
            demand: self.demand(horizon_days, spread),
            diagnostics: Vec::new(),
            design: None,
            settings: serde_json::Map::new(),
            assumed: assumed(scenario, spread).for_any_date(),
        };
        // The reason why the schedule ends stays first. The other diagnostics follow those of the plan.
        let ended = diagnostics.drain(..usize::from(plan.unmet_from_days.is_some()));
        plan.diagnostics = ended.chain(cautions::of_plan(&plan)).collect();
        for diagnostic in diagnostics {
            push_new(&mut plan.diagnostics, diagnostic);
        }
        Ok(plan)
    }

    /// The headroom with 0, 1 and 2 nodes lost, with the `planned` loss in its place among them.
    fn headroom_by_loss(&self, planned: &Headroom) -> Result<Vec<Headroom>, RunError> {
        let others = (0..=2)
            .map(Lost::Nodes)
            .filter(|kind| *kind != planned.lost);
        let mut rows = others
            .map(|kind| self.headroom(kind))
            .collect::<Result<Vec<_>, _>>()?;
        let position = match planned.lost {
            Lost::Nodes(count) => count.min(rows.len()),
            _ => rows.len(),
        };
        rows.insert(position, planned.clone());
        Ok(rows)
    }

    /// A planner for today alone, until the caller extends its horizon.
    fn planner<'a>(&'a self, lost: Lost, trend: &'a Trend) -> Planner<'a> {
        Planner {
            designs: self.designs,
            lost,
            trend,
            horizon_days: 0.0,
            cover_days: 0.0,
            prices: &self.prices,
        }
    }

    fn reason(&self, row: &Headroom, horizon_days: f64) -> ShortfallReason {
        let resource = row.bottleneck.as_ref().map(|limit| limit.resource);
        let is_beyond = |days: Option<f64>| days.is_none_or(|days| days > horizon_days);
        match (row.shortfall_days, resource) {
            _ if !row.down.is_empty() => ShortfallReason::ServiceDown,
            (days, _) if is_beyond(days) && self.designs.today.traffic.growth.is_none() => {
                ShortfallReason::UnknownGrowth
            }
            (None, _) if !self.trend.grows() => ShortfallReason::NoGrowth,
            (days, _) if is_beyond(days) => ShortfallReason::BeyondHorizon,
            (_, Some(LimitedResource::Latency)) => ShortfallReason::Latency,
            _ => ShortfallReason::Utilisation,
        }
    }

    fn headroom(&self, lost: Lost) -> Result<Headroom, RunError> {
        let cluster = self.designs.cluster(&self.designs.layout_today(), lost)?;
        // A demand that is exactly at the limit fits today, although it grows.
        let flat = self.trend.without_growth();
        let needs = self.planner(lost, &flat).schedule()?;
        let expansion = |step: &Step| {
            self.designs
                .expansion(step.option, &step.before, &step.after)
        };
        let steps = needs.steps.iter().map(expansion);
        let mut row = Headroom {
            lost,
            lost_nodes: Vec::new(),
            is_sampled: cluster.losses.is_sampled,
            down: Vec::new(),
            headroom: None,
            capacity_per_s: None,
            bottleneck: None,
            shortfall_days: None,
            tiers: Vec::new(),
            latency: Vec::new(),
            needs_today: needs
                .end
                .is_none()
                .then_some(steps.collect::<Result<_, _>>()?),
        };
        if let Some(case) = cluster.outage() {
            row.lost_nodes = cluster.names(&case.lost);
            row.down = case
                .down
                .iter()
                .map(|stream| cluster.service(*stream))
                .collect();
            row.shortfall_days = Some(0.0);
            return Ok(row);
        }
        let (ceilings, today) = (cluster.ceilings(), self.trend.at(0.0));
        if let Some((limit, ceiling)) = ceilings.first() {
            row.lost_nodes = cluster.names(&cluster.losses.cases[ceiling.case].lost);
            row.headroom = Some(ceiling.capacity / today - 1.0);
            row.capacity_per_s = Some(ceiling.capacity * self.peak_per_s);
            row.bottleneck = Some(cluster.bottleneck(*limit, ceiling));
            row.shortfall_days = if_finite(self.trend.exceeds(ceiling.capacity));
        }
        self.add_tiers_and_latency(&mut row, &cluster, &ceilings);
        Ok(row)
    }

    /// Adds the headroom of each tier and of each latency objective.
    fn add_tiers_and_latency(
        &self,
        row: &mut Headroom,
        cluster: &Cluster,
        ceilings: &[(Limit, Ceiling)],
    ) {
        let today = self.trend.at(0.0);
        for (index, stream) in cluster.workload.streams.iter().enumerate() {
            row.tiers.extend(stream.stages.iter().filter_map(|stage| {
                let ceiling = cluster.tier_ceiling(stage)?;
                Some(TierHeadroom {
                    service: cluster.service(index),
                    tier: cluster.tier_name(stage, ceiling.node),
                    node: cluster.scenario.nodes[ceiling.node].name.clone(),
                    resource: limited(ceiling.resource),
                    utilisation: cluster.utilisation(&ceiling, today),
                    headroom: ceiling.capacity / today - 1.0,
                    shortfall_days: if_finite(self.trend.exceeds(ceiling.capacity)),
                })
            }));
            let ceiling = ceilings
                .iter()
                .find(|(limit, _)| *limit == Limit::Latency(index));
            if let Some(((_, ceiling), objective)) = ceiling.zip(stream.clients.latency) {
                let latency = cluster.route(ceiling.case, index, today).latency();
                row.latency.push(LatencyHeadroom {
                    service: cluster.service(index),
                    share: objective.share,
                    under_s: objective.under_s,
                    latency_s: if_finite(latency.percentile(objective.share)),
                    headroom: ceiling.capacity / today - 1.0,
                    shortfall_days: if_finite(self.trend.exceeds(ceiling.capacity)),
                });
            }
        }
    }

    fn purchases(
        &self,
        steps: &[Step],
        horizon_days: f64,
        spread: Option<&PlausibleCases>,
    ) -> Result<Vec<Purchase>, RunError> {
        let (mut purchases, mut cumulative_cost) = (Vec::new(), 0.0);
        for (index, step) in steps.iter().enumerate() {
            let group = self.designs.group(step.option)?;
            let lead_time_days = match step.option {
                ScalingOption::Autoscale(..) => 0.0,
                _ => self.query.lead_times_days[group],
            };
            let price = self.price(step);
            let years = (horizon_days - step.day.max(lead_time_days)).max(0.0) / DAYS_PER_YEAR;
            let cost = price.map(|(once, per_year)| once + per_year * years);
            cumulative_cost += cost.unwrap_or(0.0);
            // The limits of other groups have purchases of their own.
            let counts = |limit: Limit| {
                let is_cause = step.cause.as_ref().is_some_and(|cause| cause.0 == limit);
                is_cause || limit == Limit::Group(group) || matches!(limit, Limit::Latency(_))
            };
            let days = spread.map(|spread| match step.cause {
                Some(_) => spread.shortfalls(index, counts),
                None => vec![0.0],
            });
            purchases.push(Purchase {
                expansion: self
                    .designs
                    .expansion(step.option, &step.before, &step.after)?,
                bottleneck: step.cause.as_ref().map(|cause| cause.1.clone()),
                needed_days: step.day,
                needed_range_days: days.clone().map(|days| day_range(days, 0.0)),
                lead_time_days,
                order_days: step.day - lead_time_days,
                order_range_days: days.map(|days| day_range(days, lead_time_days)),
                cost_once: price.map(|price| price.0),
                cost_per_year: price.map(|price| price.1),
                cost,
                cumulative_cost,
            });
        }
        Ok(purchases)
    }

    /// The purchase price and the additional running costs, in proportion to the size of a server.
    fn price(&self, step: &Step) -> Option<(f64, f64)> {
        let (ScalingOption::Nodes(group) | ScalingOption::Size(group)) = step.option else {
            return None;
        };
        let mut prices = self.query.costs.prices.iter();
        let (_, price) = prices.find(|(name, _)| *name == self.items[group])?;
        let servers = |all: &Layout| {
            all.level(ScalingOption::Nodes(group)) * all.level(ScalingOption::Size(group))
        };
        let added = (servers(&step.after) - servers(&step.before)) as f64;
        let bought = match step.option {
            ScalingOption::Size(_) => servers(&step.after) as f64,
            _ => added,
        };
        Some((bought * price.once, added * price.per_year))
    }

    fn demand(&self, horizon_days: f64, spread: Option<&PlausibleCases>) -> Vec<RatePoint> {
        let changes = self.trend.changes().take(2 * MAX_DRAWN_PEAKS);
        let changes = changes.take_while(|day| *day + MOMENT < horizon_days);
        let corners = changes.flat_map(|day| [(day - MOMENT).max(0.0), day + MOMENT]);
        let even = (0..=SEGMENTS).map(|part| horizon_days * f64::from(part) / f64::from(SEGMENTS));
        let mut all = Vec::from_iter(even.chain(corners));
        sort_numbers(&mut all);
        let point = |days: f64| RatePoint {
            days,
            per_s: self.peak_per_s * self.trend.at(days),
            range_per_s: spread.map(|all| all.band(|case| case.peak_per_s * case.trend.at(days))),
        };
        all.into_iter().map(point).collect()
    }

    /// A purchase that is ordered too late counts from its delivery.
    fn capacity(
        &self,
        layouts: &[&Layout],
        purchases: &[Purchase],
        spread: Option<&PlausibleCases>,
    ) -> Result<Vec<RatePoint>, RunError> {
        let deliveries = purchases
            .iter()
            .map(|order| order.needed_days.max(order.lead_time_days));
        let (mut steps, mut days) = (Vec::<RatePoint>::new(), 0f64);
        for (index, delivery) in std::iter::once(0.0).chain(deliveries).enumerate() {
            days = days.max(delivery);
            let cluster = self.designs.cluster(layouts[index], self.query.lost)?;
            let capacities = cluster
                .limits()
                .into_iter()
                .map(|limit| cluster.capacity(limit));
            let band = |all: &PlausibleCases| {
                all.band(|case| case.peak_per_s * all.capacity(case, index, |_| true))
            };
            if index > 1 {
                steps.pop_if(|last| last.days == days);
            }
            steps.push(RatePoint {
                days,
                per_s: self.peak_per_s * capacities.fold(f64::INFINITY, f64::min),
                range_per_s: spread.map(band),
            });
        }
        Ok(steps)
    }
}
