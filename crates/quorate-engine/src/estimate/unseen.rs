//! A bound on long events that a sample may have missed.
//!
//! The variance between replications reflects only observed events. One that is a thousand times as
//! long and comes once in three thousand replications is missing from both the mean and its
//! interval, with no sign of it in the data.

/// A possible event counts as unobserved if it exceeds the longest observed one by this factor. With a
/// small factor, the tail of the observed events would pass for another kind.
const MIN_LENGTH_RATIO: f64 = 10.0;
/// Unobserved events are reported if they could add more than this share of the total.
const MIN_SHARE: f64 = 0.1;

/// Events much longer than any that was seen.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Unseen {
    /// Events rarer than once in this many replications may have been missed.
    pub once_in: f64,
    /// What they may then add to the total of all replications, in its unit.
    pub may_add: f64,
}

impl Unseen {
    /// Bounds events of length `possible`, given the `total` and the `longest` event of all
    /// `replications`. The bound is that of [`rare_total`](super::rare_total) for zero events.
    /// Returns `None` if such events were observed, or would not matter.
    #[must_use]
    pub fn of(
        replications: u64,
        total: f64,
        longest: f64,
        possible: f64,
        confidence: f64,
    ) -> Option<Unseen> {
        let events = -super::distribution::tail_of(confidence).ln();
        let unseen = Unseen {
            once_in: replications as f64 / events,
            may_add: events * possible,
        };
        let other_kind = longest > 0.0 && longest * MIN_LENGTH_RATIO < possible;
        (other_kind && unseen.may_add > MIN_SHARE * total).then_some(unseen)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unobserved_long_outages_matter_until_there_are_enough_runs() {
        // Ten thousand years with 90,000 outages of four seconds: one of ten hours in
        // 271 replications of 1000 would have been seen.
        let hidden = Unseen::of(1000, 360_000.0, 4.6, 36_000.0, 0.95).expect("matters");
        assert!((hidden.once_in - 271.1).abs() < 0.1, "{hidden:?}");
        assert!((hidden.may_add - 132_800.0).abs() < 10.0, "{hidden:?}");
        assert!(Unseen::of(100_000, 3.6e7, 4.6, 36_000.0, 0.95).is_none());
    }

    #[test]
    fn observed_long_events_need_no_bound() {
        assert!(Unseen::of(1000, 360_000.0, 9000.0, 36_000.0, 0.95).is_none());
        assert!(Unseen::of(1000, 0.0, 0.0, 36_000.0, 0.95).is_none());
    }
}
