//! Finds the points (simulated designs) of a sweep or study that must not be named as the best, because a safer one
//! is on offer.
//!
//! Three tests follow each other, each among the points that are left. None can rule out all of them.
//!
//! 1. A point has more *data risks*, which are settings that put data at risk, than the safest one.
//! 2. It misses an RPO or RTO, while another point meets its own.
//! 3. It leads in downtime only by losing clearly more writes.

use super::prices::{DataLoss, Prices, loses_clearly_more};
use super::rule::{Offer, Rule};
use quorate_core::diagnostic::{Diagnostic, message};
use quorate_core::scenario::advice::OutagePrices;
use quorate_core::scenario::safety::DataRisk;
use quorate_engine::estimate::Estimate;
use quorate_runner::record::data_loss::LostWrites;
use std::collections::{BTreeMap, BTreeSet};

/// Gathers what the tests need of the finished points, by the index of each.
#[derive(Default)]
pub struct Screening<'a> {
    /// The points that have a data risk.
    risks: BTreeMap<usize, &'a [DataRisk]>,
    /// Whether any point has none.
    has_safe: bool,
    /// Whether each point with an RPO or RTO meets it.
    recovery: BTreeMap<usize, bool>,
    /// The unavailability and lost writes of the points whose models track those. Their machines count as free.
    offers: BTreeMap<usize, Offer>,
}

#[derive(Default)]
pub struct RuledOut {
    pub points: BTreeSet<usize>,
    /// The sentences that say why.
    pub reasons: Vec<Diagnostic>,
}

impl<'a> Screening<'a> {
    pub fn add_risks(&mut self, point: usize, risks: &'a [DataRisk]) {
        self.has_safe |= risks.is_empty();
        self.risks
            .extend((!risks.is_empty()).then_some((point, risks)));
    }

    pub fn add_recovery(&mut self, point: usize, meets_targets: bool) {
        self.recovery.insert(point, meets_targets);
    }

    /// Adds the figures of one service of a point. The least available service stands for the point, and figures
    /// that are not finite cannot be ranked.
    pub fn add_losses(&mut self, point: usize, unavailability: Estimate, lost: LostWrites) {
        let unavailability = unavailability.estimate;
        let destroyed_data = None;
        if (unavailability + lost.data_loss_events.estimate).is_finite()
            && self
                .offers
                .get(&point)
                .is_none_or(|offer| offer.unavailability < unavailability)
        {
            self.offers.insert(
                point,
                Offer {
                    design: point,
                    unavailability,
                    data: DataLoss::new(Some(lost), destroyed_data),
                    ..Offer::default()
                },
            );
        }
    }

    /// Applies the three tests.
    pub fn finish(self) -> RuledOut {
        let mut result = RuledOut::default();
        self.rule_out_riskier(&mut result);
        self.rule_out_missed_recovery(&mut result);
        self.rule_out_lost_writes(&mut result);
        result
    }

    /// Test 1. If even the safest point has a risk, it also adds a caution about that.
    fn rule_out_riskier(&self, result: &mut RuledOut) {
        let fewest = self.risks.values().copied().min_by_key(|risks| risks.len());
        let of_safest = fewest.filter(|_| !self.has_safe).unwrap_or_default();
        if let Some(risk) = of_safest.first() {
            result
                .reasons
                .push(message("summary-caution").value("text", risk.warning()));
        }
        let riskier = self
            .risks
            .iter()
            .filter(|(_, risks)| risks.len() > of_safest.len());
        result
            .points
            .extend(riskier.clone().map(|(point, _)| point));
        // One risk that the safest point lacks serves as the example.
        if let Some(risk) = riskier
            .flat_map(|(_, risks)| *risks)
            .find(|risk| !of_safest.contains(risk))
        {
            result.reasons.push(
                message("points-unsafe")
                    .value("count", result.points.len())
                    .value("risk", risk.consequence()),
            );
        }
    }

    /// Test 2.
    fn rule_out_missed_recovery(&self, result: &mut RuledOut) {
        let left = self
            .recovery
            .iter()
            .filter(|(point, _)| !result.points.contains(point));
        let (met, missed): (Vec<_>, Vec<_>) = left.partition(|(_, meets)| **meets);
        if !met.is_empty() && !missed.is_empty() {
            result
                .points
                .extend(missed.iter().map(|(point, _)| **point));
            result.reasons.push(message("points-miss-recovery"));
        }
    }

    /// Test 3.
    fn rule_out_lost_writes(&self, result: &mut RuledOut) {
        let offers = self.offers.values().copied();
        let left = Vec::from_iter(offers.filter(|offer| !result.points.contains(&offer.design)));
        let losing = lead_only_by_losing_writes(&left);
        if !losing.is_empty() {
            result
                .reasons
                .push(message("points-lose-writes").value("count", losing.len()));
        }
        result.points.extend(losing);
    }
}

/// The points that have no more downtime than the one with the lowest total of downtime and lost writes, but
/// clearly more lost writes. Their lead in availability is bought with data.
fn lead_only_by_losing_writes(offers: &[Offer]) -> Vec<usize> {
    // With an empty price list, an hour of lost writes costs as much as an hour of downtime. Machines count as
    // free, so any price of that hour gives the same order.
    let rule = Rule::new(Prices::at_downtime_price(1.0, OutagePrices::default()));
    let Some(best) = (offers.iter()).min_by(|a, b| rule.total(a).total_cmp(&rule.total(b))) else {
        return Vec::new();
    };
    let losing = offers.iter().filter(|offer| {
        offer.unavailability <= best.unavailability
            && loses_clearly_more(offer.data.writes, best.data.writes)
    });
    losing.map(|offer| offer.design).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_core::automaton::Nanos;

    #[test]
    fn a_point_is_ruled_out_if_it_loses_more_seconds_of_writes_than_it_saves() {
        let exact = |value| Estimate::exact(value, 0.95);
        let ruled_out = |lost_s| {
            let mut screening = Screening::default();
            for (point, (down_s, lost_s)) in
                [(1000.0, lost_s), (1100.0, 0.0)].into_iter().enumerate()
            {
                let lost = LostWrites {
                    data_loss_events: exact(1.0),
                    lost_seconds: exact(lost_s),
                };
                screening.add_losses(point, exact(down_s / Nanos::SECONDS_PER_YEAR), lost);
            }
            Vec::from_iter(screening.finish().points)
        };
        assert_eq!([90.0, 110.0].map(ruled_out), [vec![], vec![0]]);
    }
}
