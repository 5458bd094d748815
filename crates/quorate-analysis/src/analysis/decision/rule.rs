//! The rules that choose a design from costs and expected downtimes.

use crate::automaton::Nanos;
use crate::estimate::Estimate;

/// A design is materially worse than another if it has this much more downtime, both as a share of
/// the other's and in seconds per year.
pub(crate) const MATERIAL_SHARE: f64 = 0.25;
pub(crate) const MATERIAL_S: f64 = 60.0;

/// For two unavailabilities.
pub(super) fn is_materially_worse(share: f64, other: f64) -> bool {
    share - other > (MATERIAL_SHARE * other).max(MATERIAL_S / Nanos::SECONDS_PER_YEAR)
}

/// A design that may be chosen.
#[derive(Clone, Copy, Debug)]
pub(super) struct Offer {
    pub design: usize,
    pub cost: f64,
    /// Its expected unavailability.
    pub share: f64,
}

#[derive(Clone, Copy, Debug)]
pub(super) enum Rule {
    Cheapest,
    NotMateriallyWorse,
    /// With the cost of a whole year of downtime.
    TotalCost(f64),
}

impl Rule {
    /// Of equal offers it takes the one with less downtime, then the first.
    pub fn choose(self, offers: &[Offer]) -> Option<usize> {
        let best = offers.iter().map(|one| one.share).reduce(f64::min)?;
        let price = |offer: &Offer| match self {
            Rule::NotMateriallyWorse if is_materially_worse(offer.share, best) => f64::INFINITY,
            Rule::Cheapest | Rule::NotMateriallyWorse => offer.cost,
            Rule::TotalCost(per_year) => offer.cost + per_year * offer.share,
        };
        let order = |a: &&Offer, b: &&Offer| {
            (price(a).total_cmp(&price(b))).then(a.share.total_cmp(&b.share))
        };
        offers.iter().min_by(order).map(|offer| offer.design)
    }

    /// Another design that is chosen if one `excess` over the chosen design lies at an end of its
    /// interval.
    pub fn close_rival(
        self,
        offers: &[Offer],
        excess: impl Fn(usize) -> Estimate,
    ) -> Option<usize> {
        let chosen = self.choose(offers)?;
        let mut others = (0..offers.len()).filter(|place| offers[*place].design != chosen);
        others.find_map(|place| {
            let excess = excess(offers[place].design);
            // Equal downtime on the same random numbers is a tie, which no longer run would break.
            if excess.estimate == 0.0 && offers[place].share > 0.0 {
                return None;
            }
            [excess.low, excess.high].into_iter().find_map(|end| {
                let mut shifted = offers.to_vec();
                shifted[place].share += end - excess.estimate;
                self.choose(&shifted).filter(|other| *other != chosen)
            })
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const MINUTE: f64 = 60.0 / Nanos::SECONDS_PER_YEAR;

    fn offers(minutes: &[f64]) -> Vec<Offer> {
        let offer = |(design, minutes): (usize, &f64)| Offer {
            design,
            cost: 1000.0 * (design + 1) as f64,
            share: minutes * MINUTE,
        };
        minutes.iter().enumerate().map(offer).collect()
    }

    #[test]
    fn only_a_material_difference_buys_a_node() {
        let choice = |minutes: &[f64]| Rule::NotMateriallyWorse.choose(&offers(minutes));
        assert_eq!(choice(&[126.0, 100.0, 110.0]), Some(1));
        assert_eq!(choice(&[124.0, 100.0, 110.0]), Some(0));
        assert_eq!(choice(&[0.9, 0.001]), Some(0));
        assert_eq!(choice(&[1.1, 0.001]), Some(1));
        assert_eq!(choice(&[]), None);
    }

    #[test]
    fn the_total_cost_changes_sides_at_the_break_even_price() {
        let choice =
            |per_minute: f64| Rule::TotalCost(per_minute / MINUTE).choose(&offers(&[150.0, 50.0]));
        assert_eq!([9.9, 10.1].map(choice), [Some(0), Some(1)]);
    }

    #[test]
    fn an_interval_across_the_threshold_is_a_close_call() {
        let rival = |error: f64| {
            let excess = |_| Estimate {
                low: (30.0 - error) * MINUTE,
                high: (30.0 + error) * MINUTE,
                ..Estimate::exact(30.0 * MINUTE, 0.95)
            };
            Rule::NotMateriallyWorse.close_rival(&offers(&[130.0, 100.0]), excess)
        };
        assert_eq!([4.0, 6.0].map(rival), [None, Some(0)]);
    }
}
