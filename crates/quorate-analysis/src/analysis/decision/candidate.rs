//! Reduces a design to the figures that the decision rule reads, so that the rule also applies to the rows of a
//! sweep, and between them.
//!
//! The rule chooses the lowest total cost of machines, downtime and lost data among the designs that are safe, meet
//! their targets, and carry their peak demand after a loss of servers.

use super::downtime::Downtimes;
use super::prices::{DataLoss, Prices, exact, sum};
use super::{Decision, DesignFigures, TargetStatus};
use crate::analysis::stated_goals::PeakAfterLoss;
use quorate_core::scenario::advice::OutagePrices;
use quorate_core::scenario::safety::DataRisk;
use quorate_engine::estimate::Estimate;
use quorate_runner::design::inventory::Cost;
use quorate_runner::record::data_loss::LostWrites;
use quorate_runner::record::loss_sizes::RARE_PER_YEAR;
use std::sync::Arc;

/// What a scenario states for the decision. It takes no simulation.
#[derive(Clone, Debug, Default)]
pub struct Terms {
    pub cost: Cost,
    pub downtime_cost_per_hour: Option<f64>,
    /// The prices of downtime and lost data in the price list.
    pub listed_prices: OutagePrices,
    /// The availability target of each service.
    pub targets: Vec<Option<f64>>,
    pub main_service: Option<usize>,
    pub has_rpo: bool,
    /// The limit on the utilisation at the peak.
    pub limit: f64,
    /// The *common RPO*: one that applies to all data, with no other RPO or RTO stated.
    pub rpo_s: Option<f64>,
    /// The settings that put data at risk, and so make the design unsafe.
    pub data_risks: Arc<[DataRisk]>,
}

impl Terms {
    pub fn prices(&self) -> Prices {
        Prices::new(
            self.downtime_cost_per_hour,
            self.listed_prices,
            self.has_target(),
        )
    }

    pub(crate) fn has_target(&self) -> bool {
        self.targets.iter().any(Option::is_some)
    }

    /// Whether the shortest RPO that a design is shown to meet is within the common RPO. None without a common RPO.
    pub fn meets_rpo(&self, proven_rpo_s: Option<f64>) -> Option<bool> {
        self.rpo_s
            .map(|target_s| proven_rpo_s.is_some_and(|proven_s| proven_s <= target_s))
    }

    /// The terms between these and the `next`. The cost, the price of downtime and the targets are linear in the
    /// input that a sweep varies, so they are exact. The rest is taken from the nearer neighbour.
    fn interpolate(&self, next: &Terms, position: Position) -> Terms {
        let optional =
            |from: Option<f64>, to: Option<f64>| Some(position.linear_between(from?, to?));
        let mut terms = position.nearer(self, next).clone();
        terms.cost.per_year = position.linear_between(self.cost.per_year, next.cost.per_year);
        terms.downtime_cost_per_hour =
            optional(self.downtime_cost_per_hour, next.downtime_cost_per_hour);
        terms.listed_prices.downtime_per_hour = position.linear_between(
            self.listed_prices.downtime_per_hour,
            next.listed_prices.downtime_per_hour,
        );
        terms.rpo_s = optional(self.rpo_s, next.rpo_s);
        let targets = self.targets.iter().zip(&next.targets);
        terms.targets = targets.map(|(from, to)| optional(*from, *to)).collect();
        terms
    }
}

/// One design of a sweep: what its scenario states, and what was simulated.
#[derive(Clone, Debug)]
pub struct Candidate {
    pub terms: Terms,
    /// The expected unavailability of each service; with a demand, its share of failed requests.
    pub shares: Vec<Estimate>,
    pub data: DataLoss,
    /// The shortest RPO that it is shown to meet.
    pub proven_rpo_s: Option<f64>,
    /// The utilisation of the busiest node in the busiest hour of the year, with all nodes up.
    pub utilisation: Option<f64>,
    /// The utilisation of the busiest node at the daily peak, after the loss of one node.
    pub utilisation_one_lost: Option<f64>,
    /// Whether it is shown to carry its peak after a loss. None without a demand.
    pub carries_peak: Option<bool>,
    /// Whether it meets its limits on latency, utilisation and recovery, besides a common RPO. None without any.
    pub meets_limits: Option<bool>,
    pub failures_tolerated: Option<u64>,
}

/// The outcome of the rule among some candidates.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Choice {
    /// None if every design is unsafe or lacks capacity, or is not shown to meet the targets.
    pub design: Option<usize>,
    /// Whether sampling error could change that.
    pub is_close: bool,
    /// Whether another design would win if lost data were free.
    pub is_by_lost_writes: bool,
    /// Whether the winner loses writes more than once a century, and no RPO allows that.
    pub loses_writes: bool,
    /// Whether any design is ruled out by its peak.
    pub has_overloaded: bool,
    /// Whether the failure of one node can stop the winner.
    pub tolerates_nothing: bool,
}

/// How far a value lies from one neighbour to the next, on a linear and on a logarithmic scale.
#[derive(Clone, Copy)]
pub(super) struct Position {
    pub linear: f64,
    pub logarithmic: f64,
}

impl Position {
    fn linear_between(self, from: f64, to: f64) -> f64 {
        from + self.linear * (to - from)
    }

    /// Interpolates on log-log axes, which is exact for a power law. A zero has no logarithm, so it is linear then.
    fn power_law_between(self, from: f64, to: f64) -> f64 {
        if from > 0.0 && to > 0.0 {
            from * libm::pow(to / from, self.logarithmic)
        } else {
            self.linear_between(from, to)
        }
    }

    fn estimate_between(self, from: &Estimate, to: &Estimate) -> Estimate {
        Estimate {
            estimate: self.power_law_between(from.estimate, to.estimate),
            low: self.power_law_between(from.low, to.low),
            high: self.power_law_between(from.high, to.high),
            ..*from
        }
    }

    /// The nearer of two neighbours, on the logarithmic scale.
    fn nearer<T>(self, from: T, to: T) -> T {
        if self.logarithmic < 0.5 { from } else { to }
    }
}

impl Candidate {
    /// The indices of the services by which the design is judged: its main one, or else all.
    fn judged_services(&self) -> impl Iterator<Item = usize> {
        (0..self.shares.len())
            .filter(|service| self.terms.main_service.is_none_or(|main| main == *service))
    }

    /// The unavailability of the least available of those services.
    pub(crate) fn share(&self) -> Option<Estimate> {
        self.judged_services()
            .map(|service| self.shares[service])
            .max_by(|a, b| a.estimate.total_cmp(&b.estimate))
    }

    /// The yearly cost of the design, of its downtime and of its lost data.
    pub fn total_cost(&self) -> Option<Estimate> {
        let prices = self.terms.prices();
        let downtime = self.share()?.scaled(prices.of_year_down());
        let outages = sum(downtime, prices.of_data(&self.data));
        Some(sum(outages, exact(self.terms.cost.per_year)))
    }

    /// The worst status of all its targets and limits, in the order met, undecided, missed. None without any.
    pub fn status(&self) -> Option<TargetStatus> {
        let services = self.shares.iter().zip(&self.terms.targets);
        let statuses =
            services.filter_map(|(share, target)| Some(TargetStatus::of(share, (*target)?)));
        let meets_rpo = self.terms.meets_rpo(self.proven_rpo_s);
        let limits = self.meets_limits.into_iter().chain(meets_rpo);
        statuses.chain(limits.map(status_of)).max()
    }

    /// The same design at a value of one input between this row of a sweep and the `next`. Downtime and lost data
    /// are taken to follow a power law in the input, as they nearly do in failure rates and repair times.
    pub(super) fn interpolate(&self, next: &Candidate, position: Position) -> Candidate {
        let estimate = |from: &Estimate, to: &Estimate| position.estimate_between(from, to);
        let nearer = position.nearer(self, next);
        Candidate {
            terms: self.terms.interpolate(&next.terms, position),
            shares: self
                .shares
                .iter()
                .zip(&next.shares)
                .map(|(from, to)| estimate(from, to))
                .collect(),
            data: DataLoss {
                writes: (self.data.writes.zip(next.data.writes)).map(|(from, to)| LostWrites {
                    data_loss_events: estimate(&from.data_loss_events, &to.data_loss_events),
                    lost_seconds: estimate(&from.lost_seconds, &to.lost_seconds),
                }),
                destroyed: (self.data.destroyed.zip(next.data.destroyed))
                    .map(|(from, to)| estimate(&from, &to)),
            },
            // Callers never interpolate along an input that changes the load, so the nearer row serves for these.
            carries_peak: nearer.carries_peak,
            utilisation: nearer.utilisation,
            utilisation_one_lost: nearer.utilisation_one_lost,
            // This count rules no design out, and only breaks exact ties.
            failures_tolerated: nearer.failures_tolerated,
            // These two rule designs out, and can jump anywhere between the rows, so the worse value holds.
            proven_rpo_s: self
                .proven_rpo_s
                .zip(next.proven_rpo_s)
                .map(|(from, to)| from.max(to)),
            meets_limits: self.meets_limits.min(next.meets_limits),
        }
    }

    /// The candidate in the form that the rule reads, with the number `design` as its name. These figures are never
    /// shown.
    fn figures(&self, design: usize) -> DesignFigures {
        let lost = self.data.writes;
        // The rule reads the status, and whether there is a utilisation: none would mean that the loss stops the
        // service. So the kind of loss and the value of the utilisation are placeholders.
        let peak = |is_carried: bool| PeakAfterLoss {
            lost: Default::default(),
            limit: self.terms.limit,
            utilisation: self.utilisation,
            status: status_of(is_carried),
        };
        let mut figures = DesignFigures {
            name: design.to_string(),
            is_ranked: true,
            failures_tolerated: self.failures_tolerated,
            data_risks: self.terms.data_risks.to_vec(),
            targets: self.status(),
            utilisation_in_planning_year: self.utilisation,
            peak_after_loss: self.carries_peak.map(peak),
            share_destroyed: self.data.destroyed,
            lost_writes_per_year: lost.map(|lost| lost.data_loss_events),
            lost_seconds_per_year: lost.map(|lost| lost.lost_seconds),
            ..DesignFigures::default()
        };
        figures.set_cost(&self.terms.cost);
        figures
    }
}

fn status_of(is_met: bool) -> TargetStatus {
    if is_met {
        TargetStatus::Met
    } else {
        TargetStatus::Missed
    }
}

/// Chooses as `compare` does among designs, each with the number by which the caller knows it. None without two of
/// them, or if the choice depends on a part that has no price.
pub(super) fn choose(candidates: &[(usize, Candidate)]) -> Option<Choice> {
    let [(_, first), _, ..] = candidates else {
        return None;
    };
    // The designs come from one scenario, so the first speaks for the services and prices of all. The rule tells
    // services apart by name, for which their indices serve.
    let names = Vec::from_iter((0..first.shares.len()).map(|service| service.to_string()));
    let judged = Vec::from_iter(first.judged_services().map(|service| {
        let shares = candidates
            .iter()
            .map(|(_, candidate)| candidate.shares.get(service).copied());
        Downtimes::from_unavailabilities(&names[service], shares.collect())
    }));
    let designs = candidates
        .iter()
        .map(|(design, candidate)| candidate.figures(*design));
    let mut decision = Decision::before_choice(
        designs.collect(),
        first.terms.downtime_cost_per_hour,
        first.terms.listed_prices,
        first.terms.has_target(),
    );
    // A sweep needs only the choice, and no figures of the services that do not decide.
    let services_to_report = [];
    decision.choose(&services_to_report, &judged);
    let chosen = (decision.recommended_index()).map(|index| (index, &decision.designs[index]));
    decision.needs_price.is_none().then(|| Choice {
        design: chosen.map(|(index, _)| {
            let (number, _) = candidates[index];
            number
        }),
        is_close: !decision.in_doubt().is_empty(),
        is_by_lost_writes: (decision.designs.iter()).any(|design| design.loses_by_lost_writes),
        loses_writes: chosen
            .and_then(|(_, design)| design.lost_writes_per_year)
            .is_some_and(|events| events.estimate > RARE_PER_YEAR && !first.terms.has_rpo),
        tolerates_nothing: chosen.is_some_and(|(_, design)| design.failures_tolerated == Some(0)),
        has_overloaded: decision.designs.iter().any(DesignFigures::lacks_capacity),
    })
}
