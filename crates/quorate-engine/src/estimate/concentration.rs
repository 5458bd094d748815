//! Detects an unreliable mean: one whose sum comes from a few replications.

use super::Moments;
use crate::diagnostic::Diagnostic;
use std::cmp::Reverse;
use std::collections::BinaryHeap;

/// Below this many effective events a mean deserves a warning: its relative half-width at 95% is
/// then above a third.
const MIN_EFFECTIVE_EVENTS: f64 = 30.0;

/// Number of largest totals that [`Totals`] keeps. If a warning is due, half of the downtime hardly
/// ever comes from more replications than this.
const MAX_KEPT: usize = 4096;

/// How unevenly a total is spread over the replications.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Concentration {
    /// `(sum)^2 / sum of squares`: as many equally large replications would make the mean as
    /// uncertain (Kish's effective sample size). Between 1 and `replications_with_any`; 0 when
    /// nothing was seen.
    pub effective_events: f64,
    /// Share of the total, 0..1, that comes from the largest 1% of the replications (at least
    /// one replication); 0 when nothing was seen.
    pub share_of_top_percent: f64,
    /// Replications with anything above zero.
    pub replications_with_any: u64,
    /// The fewest replications that together hold half of the total; 0 when nothing was seen.
    pub replications_for_half: u64,
    /// All replications.
    pub replications: u64,
}

impl Concentration {
    /// From the total of each replication, in any unit. Values are taken as non-negative: others,
    /// and NaN, count as nothing.
    #[must_use]
    pub fn of(totals: &[f64]) -> Self {
        let mut positive: Vec<f64> = totals.iter().copied().filter(|&x| x > 0.0).collect();
        positive.sort_unstable_by(|a, b| b.total_cmp(a));
        // Shares of the largest do not overflow or underflow when squared.
        let largest = positive.first().copied().unwrap_or(1.0);
        positive.iter_mut().for_each(|x| *x /= largest);
        let sum: f64 = positive.iter().sum();
        let squares: f64 = positive.iter().map(|x| x * x).sum();
        let share = |top: usize| positive.iter().take(top).sum::<f64>() / sum;
        let seen = !positive.is_empty();
        Self {
            effective_events: if seen { sum * sum / squares } else { 0.0 },
            share_of_top_percent: if seen {
                share(totals.len().div_ceil(100))
            } else {
                0.0
            },
            replications_with_any: positive.len() as u64,
            replications_for_half: count_for_half(&positive, sum),
            replications: totals.len() as u64,
        }
    }

    /// One plain sentence about downtime when its mean should not be taken at face value: when
    /// none was seen, or when there are fewer than 30 effective events. `None` when all is well.
    #[must_use]
    pub fn warning(&self) -> Option<String> {
        self.diagnostic().map(|warning| warning.to_string())
    }

    /// [`Concentration::warning`] as data.
    #[doc(hidden)]
    pub fn diagnostic(&self) -> Option<Diagnostic> {
        let half = || Some(self.replications_for_half);
        diagnostic(self.replications, self.effective_events, half)
    }
}

/// `half` gives the number of replications that hold half of the total; none if it exceeds [`MAX_KEPT`].
fn diagnostic(
    replications: u64,
    effective_events: f64,
    half: impl FnOnce() -> Option<u64>,
) -> Option<Diagnostic> {
    if effective_events == 0.0 {
        return Some(Diagnostic::warning("no-downtime-seen").value("replications", replications));
    }
    (effective_events < MIN_EFFECTIVE_EVENTS).then(|| {
        let half = half();
        Diagnostic::warning("downtime-concentrated")
            .value("replications", replications)
            .value("half", half.unwrap_or(MAX_KEPT as u64))
            .value("half_is_more", half.is_none())
            .value("outages", (effective_events.round() as u64).max(1))
    })
}

/// Streaming summary of the totals of replications, in constant space.
#[derive(Clone, Debug, Default)]
pub struct Totals {
    all: Moments,
    /// The largest positive totals as `f64` bits, which sort in the same order.
    largest: BinaryHeap<Reverse<u64>>,
}

impl Totals {
    /// Adds the total of a replication.
    pub fn push(&mut self, total: f64) {
        self.all.push(total);
        if total > 0.0 {
            self.largest.push(Reverse(total.to_bits()));
        }
        if self.largest.len() > MAX_KEPT {
            self.largest.pop();
        }
    }

    /// The moments of the totals.
    #[must_use]
    pub fn moments(&self) -> &Moments {
        &self.all
    }

    /// The [`Concentration::warning`] for these totals.
    #[must_use]
    pub fn warning(&self) -> Option<String> {
        self.diagnostic().map(|warning| warning.to_string())
    }

    /// [`Totals::warning`] as data.
    #[doc(hidden)]
    pub fn diagnostic(&self) -> Option<Diagnostic> {
        let sum = self.all.sum();
        let effective_events = if self.largest.is_empty() {
            0.0
        } else {
            sum * sum / self.all.sum_of_squares()
        };
        diagnostic(self.all.count(), effective_events, || {
            let largest = self.largest.iter().map(|bits| f64::from_bits(bits.0));
            let mut largest: Vec<f64> = largest.collect();
            largest.sort_unstable_by(|a, b| b.total_cmp(a));
            if largest.iter().sum::<f64>() < sum / 2.0 {
                None
            } else {
                Some(count_for_half(&largest, sum))
            }
        })
    }
}

/// How many of the values, largest first, reach half of `sum`.
fn count_for_half(descending: &[f64], sum: f64) -> u64 {
    let mut reached = 0.0;
    let before_half = descending.iter().take_while(|&&value| {
        let short = reached < sum / 2.0;
        reached += value;
        short
    });
    before_half.count() as u64
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    #[test]
    fn downtime_concentrated_in_three_runs_gives_a_warning() {
        let mut totals = vec![0.0; 1000];
        totals[10] = 500.0;
        totals[20] = 400.0;
        totals[30] = 300.0;
        totals[40..80].fill(1.0);
        let c = Concentration::of(&totals);
        assert_eq!((c.replications_with_any, c.replications_for_half), (43, 2));
        assert!((c.effective_events - 1240.0f64.powi(2) / 500_040.0).abs() < 1e-9);
        assert!((c.share_of_top_percent - 1207.0 / 1240.0).abs() < 1e-12);
        assert_eq!(
            c.warning().as_deref(),
            Some(
                "half of the downtime comes from 2 of 1000 simulation runs: the mean is as \
                 uncertain as an estimate from 3 equal outages; simulate more years"
            )
        );
    }

    #[test]
    fn zero_downtime_gives_a_warning() {
        let c = Concentration::of(&[0.0; 50]);
        assert_eq!((c.effective_events, c.replications_for_half), (0.0, 0));
        let warning = c.warning().expect("nothing was seen");
        assert!(warning.starts_with("no downtime was seen in 50 simulation runs"));
        assert!(Concentration::of(&[]).warning().is_some());
    }

    #[test]
    fn the_warning_gives_a_lower_bound_beyond_the_retained_runs() {
        let mut totals = Totals::default();
        totals.push(1.0);
        (0..1_000_000).for_each(|_| totals.push(3e-6));
        let warning = totals.warning().expect("one outage carries a quarter");
        assert!(warning.starts_with("half of the downtime comes from more than 4096 of 1000001"));
    }

    #[test]
    fn evenly_spread_downtime_gives_no_warning() {
        let c = Concentration::of(&[2.5; 40]);
        assert!((c.effective_events - 40.0).abs() < 1e-9);
        assert_eq!((c.replications_for_half, c.warning()), (20, None));
    }

    proptest! {
        #[test]
        fn streaming_and_batch_warnings_agree(totals in prop::collection::vec(prop_oneof![Just(0.0), 1e-3..1e3f64], 1..300)) {
            let mut each = Totals::default();
            totals.iter().for_each(|total| each.push(*total));
            prop_assert_eq!(each.warning(), Concentration::of(&totals).warning());
        }

        #[test]
        fn concentration_measures_are_bounded_and_scale_invariant(totals in prop::collection::vec(prop_oneof![Just(0.0), 1e-3..1e3f64], 1..300), exponent in -200i32..200) {
            let c = Concentration::of(&totals);
            let any = c.replications_with_any as f64;
            prop_assert!(c.effective_events <= any * (1.0 + 1e-9));
            prop_assert!(any == 0.0 || c.effective_events >= 1.0 - 1e-9);
            prop_assert!((0.0..=1.0 + 1e-9).contains(&c.share_of_top_percent));
            prop_assert!(c.replications_for_half <= c.replications_with_any.div_ceil(2));
            let scaled: Vec<f64> = totals.iter().map(|x| x * 10f64.powi(exponent)).collect();
            let s = Concentration::of(&scaled);
            prop_assert!((s.effective_events - c.effective_events).abs() <= 1e-9 * any);
        }
    }
}
