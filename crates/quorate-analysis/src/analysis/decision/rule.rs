//! The one rule by which every command chooses a design: the lowest yearly total cost of machines, downtime and
//! lost data.
//!
//! The caller offers only the designs that are safe and meet the goals. The total of a design depends on nothing
//! but that design. Its downtime and lost data are estimates, so a difference between two designs has a confidence
//! interval, and is *significant* if that excludes zero.

use super::prices::{DataLoss, Prices, exact, loses_clearly_more, sum};
use quorate_engine::estimate::Estimate;

/// A design that may be chosen.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Offer {
    /// The index by which the caller knows the design.
    pub design: usize,
    /// The yearly cost of the design's machines.
    pub cost: f64,
    /// The expected fraction of the year in which it is down.
    pub unavailability: f64,
    /// The data that it is expected to lose in a year.
    pub data: DataLoss,
    /// Whether it is the unchanged design: it overrides no setting with another value than the scenario already
    /// has.
    pub is_default: bool,
}

/// Estimates the unavailability of one design minus that of another, given their indices. It supplies the sampling
/// error, which the offers lack.
pub(super) type SampledDifference<'a> = dyn Fn(usize, usize) -> Estimate + 'a;

#[derive(Clone, Copy)]
pub(crate) struct Rule<'a> {
    pub prices: Prices,
    pub(super) sampled_difference: &'a SampledDifference<'a>,
}

/// The price of an hour of downtime at which two designs have the same total cost.
#[derive(Clone, Copy, Debug)]
pub(super) struct Crossing {
    /// None if the dearer design is not estimated to save anything.
    pub per_hour: Option<f64>,
    /// The ends of its interval. It has no high end if the saving is not significant.
    pub low: f64,
    pub high: Option<f64>,
}

impl Rule<'_> {
    /// A rule that treats the unavailabilities of the offers as exact.
    pub fn new(prices: Prices) -> Rule<'static> {
        Rule {
            prices,
            sampled_difference: &|_, _| exact(0.0),
        }
    }

    /// The yearly cost of the machines, the downtime and the lost data of an offer.
    pub fn total(&self, offer: &Offer) -> f64 {
        offer.cost
            + self.prices.of_downtime(offer.unavailability)
            + self.prices.of_data(&offer.data).estimate
    }

    /// Chooses the design with the lowest total, and returns its index. None without offers.
    ///
    /// Between designs whose machines cost the same, sampling error alone could decide the lowest total. So
    /// among those that cost as much as the lowest one, only clear differences count:
    ///
    /// 1. Those whose total is significantly above that of any offer drop out.
    /// 2. The totals of the others cannot be told apart, but their parts may. Safety goes before availability,
    ///    so those that lose clearly more writes drop out next, and then those with significantly more downtime.
    /// 3. The unchanged design wins if it remains, as nothing justifies a change. Otherwise the lowest total does.
    pub fn choose(&self, offers: &[Offer]) -> Option<usize> {
        let lowest = self.lowest(offers)?;
        let mut tied = offers.to_vec();
        tied.retain(|offer| offer.cost == lowest.cost);
        if tied.len() > 1 {
            tied.retain(|offer| {
                offers
                    .iter()
                    .all(|other| self.total_difference(offer, other).low <= 0.0)
            });
            drop_beaten(&mut tied, |a, b| {
                loses_clearly_more(a.data.writes, b.data.writes)
            });
            drop_beaten(&mut tied, |a, b| {
                self.unavailability_difference(a, b).low > 0.0
            });
        }
        let default = tied.iter().find(|offer| offer.is_default);
        // Each pair has its own interval, so the tests need not be transitive, and may leave no offer.
        Some(default.or(self.lowest(&tied)).unwrap_or(lowest).design)
    }

    /// The offer with the lowest total. An exact tie goes to the one with less downtime, and then to the first.
    fn lowest<'o>(&self, offers: &'o [Offer]) -> Option<&'o Offer> {
        offers.iter().min_by(|a, b| {
            let by_total = self.total(a).total_cmp(&self.total(b));
            by_total.then(a.unavailability.total_cmp(&b.unavailability))
        })
    }

    /// The best other design whose total may be the lower one, within sampling error.
    pub(super) fn close_rival(&self, offers: &[Offer], chosen: &Offer) -> Option<usize> {
        let mut rivals = offers.to_vec();
        rivals.retain(|other| {
            other.design != chosen.design && self.total_difference(other, chosen).low < 0.0
        });
        Some(self.lowest(&rivals)?.design)
    }

    /// The total cost of `a` minus that of `b`.
    pub(super) fn total_difference(&self, a: &Offer, b: &Offer) -> Estimate {
        sum(
            exact(a.cost - b.cost),
            self.outage_cost_difference(self.prices, a, b),
        )
    }

    /// The price of an hour of downtime above which `dearer` has a lower total than `cheaper`. None if there is no
    /// such break-even price, because `dearer` costs no more even with free downtime, or certainly saves nothing.
    ///
    /// The difference of the totals is linear in the price: `extra_cost - price * saved_hours`. Lost data enters
    /// the first term if its price is fixed, and the second if it is priced as so many hours of downtime. The
    /// interval reflects only the sampling error of `saved_hours`.
    pub(super) fn crossing(&self, cheaper: &Offer, dearer: &Offer) -> Option<Crossing> {
        let fixed = self.outage_cost_difference(self.prices.at_free_downtime(), dearer, cheaper);
        let extra_cost = dearer.cost - cheaper.cost + fixed.estimate;
        // At one unit of money an hour, the saved cost equals the saved hours.
        let unit_prices = self.prices.rise_per_unit_of_downtime_price();
        let saved_hours = self.outage_cost_difference(unit_prices, cheaper, dearer);
        let price = |hours: f64| (hours > 0.0 && extra_cost > 0.0).then(|| extra_cost / hours);
        // A larger saving pays at a lower price, so the ends swap.
        Some(Crossing {
            per_hour: price(saved_hours.estimate),
            low: price(saved_hours.high)?,
            high: price(saved_hours.low),
        })
    }

    /// By how much the downtime and the lost data of `a` cost more than those of `b`.
    fn outage_cost_difference(&self, prices: Prices, a: &Offer, b: &Offer) -> Estimate {
        let downtime = self
            .unavailability_difference(a, b)
            .scaled(prices.of_year_down());
        sum(downtime, prices.of_more_data(&a.data, &b.data))
    }

    /// The unavailability of `a` minus that of `b`, with its confidence interval.
    fn unavailability_difference(&self, a: &Offer, b: &Offer) -> Estimate {
        // All designs get the same random numbers, so equal downtime means the same outages: a tie that no longer
        // run would break. Two zeros only mean that no outage was sampled yet, so they keep their interval.
        if a.design == b.design || a.unavailability == b.unavailability && a.unavailability > 0.0 {
            return exact(0.0);
        }
        // The sampled difference may come from another estimator than the offers, and so have another centre. Its
        // interval is shifted to the difference of the offers, so that it agrees with their totals.
        let (paired, estimate) = (
            (self.sampled_difference)(a.design, b.design),
            a.unavailability - b.unavailability,
        );
        Estimate {
            estimate,
            low: estimate - (paired.estimate - paired.low),
            high: estimate + (paired.high - paired.estimate),
            ..paired
        }
    }
}

/// Removes each offer that is worse than any other. Removed ones still count as others, so the order does not
/// matter.
fn drop_beaten(offers: &mut Vec<Offer>, is_worse: impl Fn(&Offer, &Offer) -> bool) {
    let all = offers.clone();
    offers.retain(|offer| !all.iter().any(|other| is_worse(offer, other)));
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use quorate_core::automaton::Nanos;
    use quorate_core::scenario::advice::OutagePrices;
    use quorate_runner::record::data_loss::LostWrites;

    const HOUR: f64 = 3600.0 / Nanos::SECONDS_PER_YEAR;

    fn prices(per_hour: f64) -> Prices {
        Prices::new(Some(per_hour), OutagePrices::default(), false)
    }

    /// Each costs 1,000 more than the one before.
    fn offers(hours: &[f64]) -> Vec<Offer> {
        let offer = |(design, hours): (usize, &f64)| Offer {
            design,
            cost: 1000.0 * (design + 1) as f64,
            unavailability: hours * HOUR,
            ..Offer::default()
        };
        hours.iter().enumerate().map(offer).collect()
    }

    fn losing(events: f64, seconds: f64) -> DataLoss {
        let writes = LostWrites {
            data_loss_events: exact(events),
            lost_seconds: exact(seconds),
        };
        DataLoss::new(Some(writes), None)
    }

    /// Every difference of downtime is known to within half an hour.
    fn noisy(prices: Prices) -> Rule<'static> {
        Rule {
            prices,
            sampled_difference: &|_, _| Estimate {
                low: -0.5 * HOUR,
                high: 0.5 * HOUR,
                ..exact(0.0)
            },
        }
    }

    #[test]
    fn the_choice_switches_where_the_totals_cross() {
        let both = offers(&[3.0, 1.0]);
        let choice = |per_hour| Rule::new(prices(per_hour)).choose(&both);
        assert_eq!([499.0, 501.0].map(choice), [Some(0), Some(1)]);
        let crossing = noisy(prices(1.0)).crossing(&both[0], &both[1]).unwrap();
        let found = [
            crossing.low,
            crossing.per_hour.unwrap(),
            crossing.high.unwrap(),
        ];
        assert_eq!(found.map(f64::round), [400.0, 500.0, 667.0]);
    }

    #[test]
    fn an_hour_of_writes_costs_an_hour_and_all_data_two_hundred() {
        let total = |data| {
            let offer = Offer {
                data,
                ..Offer::default()
            };
            Rule::new(prices(10.0)).total(&offer).round()
        };
        assert_eq!(total(losing(1.0, 3600.0)), 10.0);
        assert_eq!(total(DataLoss::new(None, [exact(0.01), exact(0.02)])), 60.0);
    }

    #[test]
    fn an_insignificant_gap_is_a_close_call() {
        let rival = |hours| {
            let both = offers(&[hours, 1.0]);
            noisy(prices(1000.0)).close_rival(&both, &both[1])
        };
        assert_eq!([2.6, 2.4].map(rival), [None, Some(0)]);
    }

    #[test]
    fn at_equal_cost_it_goes_to_fewer_lost_writes_and_then_to_the_default() {
        let choice = |hours: f64, default_loses: f64| {
            let mut both = offers(&[1.0, hours]);
            both[0].data = losing(0.0, 0.0);
            (both[1].cost, both[1].is_default) = (both[0].cost, true);
            both[1].data = losing(default_loses, default_loses);
            noisy(prices(1000.0)).choose(&both)
        };
        assert_eq!(choice(1.4, 0.0), Some(1));
        assert_eq!(choice(1.6, 0.0), Some(0));
        assert_eq!(choice(0.6, 2.0), Some(0));
        assert_eq!(choice(0.4, 2.0), Some(1));
    }

    fn any_offers() -> impl Strategy<Value = Vec<Offer>> {
        let figures = (1..4u8, 0.5..4.0, -3.0..1.0, -1.0..4.0, any::<bool>());
        prop::collection::vec(figures, 1..7).prop_map(|all| {
            let offer = |(design, (servers, hours, events, seconds, is_default)): (
                _,
                (u8, f64, _, _, bool),
            )| Offer {
                design,
                cost: 1000.0 * f64::from(servers),
                unavailability: hours * HOUR,
                data: losing(libm::exp10(events), libm::exp10(seconds)),
                is_default: is_default && design == 0,
            };
            all.into_iter().enumerate().map(offer).collect()
        })
    }

    proptest! {
        #[test]
        fn the_order_does_not_matter(shuffled in any_offers().prop_shuffle(), price in 1.0..5e3) {
            let mut sorted = shuffled.clone();
            sorted.sort_by_key(|offer| offer.design);
            let rule = noisy(prices(price));
            prop_assert!(rule.choose(&sorted).is_some());
            prop_assert_eq!(rule.choose(&sorted), rule.choose(&shuffled));
        }

        #[test]
        fn no_third_design_makes_a_significantly_worse_one_win(offers in any_offers(), price in 1.0..5e3) {
            let rule = noisy(prices(price));
            let chosen = &offers[rule.choose(&offers).unwrap()];
            prop_assert!(offers.iter().all(|other| rule.total_difference(chosen, other).low <= 0.0));
        }

        #[test]
        fn downtime_that_all_share_does_not_matter(offers in any_offers(), price in 1.0..5e3, hours in 0.0..50.0) {
            let more = Vec::from_iter(offers.iter().map(|offer| Offer { unavailability: offer.unavailability + hours * HOUR, ..*offer }));
            let rule = noisy(prices(price));
            prop_assert_eq!(rule.choose(&offers), rule.choose(&more));
        }

        #[test]
        fn a_higher_price_never_selects_a_cheaper_design(offers in any_offers(), price in 1.0..5e3) {
            let cost = |price| offers[Rule::new(prices(price)).choose(&offers).unwrap()].cost;
            prop_assert!(cost(2.0 * price) >= cost(price));
        }
    }
}
