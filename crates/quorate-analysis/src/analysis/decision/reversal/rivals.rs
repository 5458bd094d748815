//! Tells from the figures of a comparison which designs could beat its *winner* at another value of an input.
//!
//! Each rival gets a *floor*: the least that its total cost can be there. One whose floor is above the winner's
//! total needs no simulation. A value is *mild* if it causes fewer outages than the assumed one, and otherwise
//! *harsh*. If the input is an uncertain range, the figures of the comparison are means over that range.

use super::Varied;
use crate::analysis::decision::{Decision, DesignFigures};
use quorate_core::automaton::Nanos;
use quorate_core::scenario::question::knowable::Knowable;
use quorate_core::sort::Sort;
use quorate_engine::estimate::Estimate;
use quorate_runner::record::RunOutcome;

/// A [`Trend`] is only a fit, with all other inputs at their centres, so the downtime may be lower by this factor.
/// The value is a heuristic: a larger one simulates more rivals, and a smaller one may miss a reversal.
const TREND_MARGIN: f64 = 1.25;

/// How the downtime of a design follows the range of an input, as factors on its mean over that range.
#[derive(Clone, Copy, Debug)]
pub struct Trend {
    at_centre: f64,
    /// The factors at the low and at the high end of the range.
    at_ends: [f64; 2],
}

impl Trend {
    /// Reads the trend from the forecast of the deciding service, which fits its unavailability as a function of
    /// the ranges. `range` is the label of the input's range. None without a forecast, or without downtime.
    pub fn of(record: &RunOutcome, decision: &Decision, range: &str) -> Option<Trend> {
        let service = record.service(&decision.service)?;
        let (_, forecast) = service.measured(decision.is_by_requests);
        let (centre, shares) = (forecast?.central(), forecast?.input_shares());
        // A forecast lists only the inputs that have an effect.
        let listed = shares.iter().find(|share| share.input == range);
        let ends = listed.map_or([centre; 2], |share| share.unavailability);
        // The mean over the range, approximately: the three-point Gauss-Hermite rule, whose outer nodes lie near
        // its ends.
        let mean = (ends[0] + 4.0 * centre + ends[1]) / 6.0;
        (centre > 0.0).then(|| Trend {
            at_centre: centre / mean,
            at_ends: ends.map(|end| end / mean),
        })
    }

    /// The factor at `value`, by a power law from the centre to the end of the range on that side. A trend exists only
    /// for an input that is a range, and its plausible values are then the ends of that range.
    fn at(&self, value: f64, varied: &Varied) -> f64 {
        let (centre, [low, high]) = (varied.assumed.central, varied.assumed.plausible);
        let [at_low, at_high] = self.at_ends;
        let (end, at_end) = if value > centre {
            (high, at_high)
        } else {
            (low, at_low)
        };
        let fraction_of_way = libm::log(value / centre) / libm::log(end / centre);
        self.at_centre * libm::pow(at_end / self.at_centre, fraction_of_way)
    }
}

/// A design, and the least that its total can be at some value.
pub(super) struct Rival {
    pub design: usize,
    pub floor: f64,
}

/// The rivals that could win at `value`, the lowest floor first.
pub(super) fn at(value: f64, varied: &Varied, decision: &Decision, winner: usize) -> Vec<Rival> {
    let designs = &decision.designs;
    // No value helps a design that does not compete, has a setting that puts data at risk, or has one that the real
    // software would refuse or replace (`overridden`). Only another peak can cure a lack of capacity.
    let can_win = |design: &usize| {
        let figures = &designs[*design];
        *design != winner
            && figures.is_ranked
            && figures.data_risks.is_empty()
            && figures.overridden.is_none()
            && (varied.input == Knowable::Peak || !figures.lacks_capacity())
    };
    let mut rivals = Vec::from_iter((0..designs.len()).filter(can_win));
    if varied.is_mild(value) {
        // Milder conditions favour cheaper designs, so dearer ones are dropped. The best of them stays: this input
        // may be the very thing that held it back.
        let is_dearer =
            |design: usize| designs[design].cost_per_year > designs[winner].cost_per_year;
        let total = |design: &usize| designs[*design].total_cost_per_year.unwrap_or_default();
        let dearer = rivals.iter().copied().filter(|design| is_dearer(*design));
        let best = dearer.min_by(|a, b| total(a).total_cmp(&total(b)));
        rivals.retain(|design| !is_dearer(*design) || Some(*design) == best);
    }
    let rival = |design: usize| Rival {
        design,
        floor: floor(value, varied, decision, design),
    };
    let mut rivals = Vec::from_iter(rivals.into_iter().map(rival));
    rivals.order_by(|a, b| a.floor.total_cmp(&b.floor));
    rivals
}

/// The most that the total of a design can be at a mild value. Its outages cost no more than in the comparison, so
/// this is its total at the high ends of their confidence intervals.
pub(super) fn ceiling_if_mild(decision: &Decision, design: usize) -> f64 {
    let figures = &decision.designs[design];
    let outages = [downtime_cost(decision, figures), figures.data_cost_per_year];
    let at_most: f64 = outages.iter().flatten().map(|cost| cost.high).sum();
    figures.cost_per_year.unwrap_or_default() + at_most
}

/// The least that the total of a design can be at `value`: its machines, and the low ends of its costs of downtime
/// and lost data in the comparison, scaled by the most that the value can reduce them.
fn floor(value: f64, varied: &Varied, decision: &Decision, design: usize) -> f64 {
    let figures = &decision.designs[design];
    let machines = figures.cost_per_year.unwrap_or_default();
    // `relief` is the factor by which the value is milder than the harshest one in the comparison, as a mean over a
    // range is no worse than its harsh end. It is at least 1, as outages do not fall under harsher conditions.
    let references = varied.assumed.range.unwrap_or([varied.assumed.central; 2]);
    let [first, second] = references.map(|reference| varied.mildness(value, reference));
    let relief = first.max(second).max(1.0);
    if varied.input == Knowable::Peak && relief > 1.0 {
        // An overload can end altogether.
        return machines;
    }
    // An outage that takes k failures at once gets rarer by at most the kth power.
    let failures = figures.failures_tolerated.unwrap_or_default() + 1;
    let by_power = libm::pow(relief, failures as f64).recip();
    // The trend gives a second lower bound on the downtime, and the higher one counts. It says nothing about lost
    // data.
    let by_trend =
        varied.trends[design].map_or(0.0, |trend| trend.at(value, varied) / TREND_MARGIN);
    let at_least = |cost: Option<Estimate>| cost.map_or(0.0, |cost| cost.low.max(0.0));
    machines
        + at_least(downtime_cost(decision, figures)) * by_power.max(by_trend)
        + at_least(figures.data_cost_per_year) * by_power
}

/// The yearly cost of a design's failed requests if it has a demand, and otherwise of its time down.
fn downtime_cost(decision: &Decision, design: &DesignFigures) -> Option<Estimate> {
    let of_time =
        (design.downtime_s_per_year).map(|time| time.scaled(Nanos::SECONDS_PER_YEAR.recip()));
    let share = design.failed_share.or(of_time)?;
    Some(share.scaled(decision.prices?.of_year_down()))
}
