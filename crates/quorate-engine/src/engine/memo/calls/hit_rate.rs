//! Hit-rate policy: decides whether memoising an automaton pays. Cost is counted in calls, not
//! seconds, so the decision is the same on every machine. See `docs/contributing/algorithms.md`.

/// Cost of a miss, in units of the time that a hit saves.
const MISS_COST: u64 = 2;
/// A miss also copies and compares all that its automaton may write. For this many bytes, that takes
/// about the time that a hit saves.
const BYTES_PER_HIT: usize = 8 << 10;
/// Debt allowed while the cache warms up, in the same units: 8,000 misses of a small automaton in a
/// row.
const WARM_UP_DEBT: u64 = 16_000;

#[derive(Clone, Copy, Default)]
pub struct HitRatePolicy {
    /// Number of calls.
    pub calls: u64,
    /// Number of calls at the last miss.
    calls_at_last_miss: u64,
    /// Cost of misses that hits have not yet repaid.
    debt: u64,
    /// What a miss costs beyond [`MISS_COST`].
    snapshot_cost: u64,
}

impl HitRatePolicy {
    /// The policy for an automaton that may write so many bytes.
    pub fn new(snapshot_bytes: usize) -> Self {
        HitRatePolicy {
            snapshot_cost: (snapshot_bytes / BYTES_PER_HIT) as u64,
            ..HitRatePolicy::default()
        }
    }

    /// Records that the last call was a miss.
    pub fn record_miss(&mut self) {
        let hits = self.calls - std::mem::replace(&mut self.calls_at_last_miss, self.calls) - 1;
        self.debt = self.debt.saturating_sub(hits) + MISS_COST + self.snapshot_cost;
    }

    #[inline]
    pub fn is_bypassed(&self) -> bool {
        self.debt > WARM_UP_DEBT
    }
}

/// Whether more than an eighth of all calls go to memoised automata, which pays for tracking the
/// others.
pub fn is_cache_useful(all: &[HitRatePolicy]) -> bool {
    let kept = all.iter().filter(|policy| !policy.is_bypassed());
    8 * kept.map(|policy| policy.calls).sum::<u64>() > all.iter().map(|policy| policy.calls).sum()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn is_kept(mut hit_rate: HitRatePolicy, one_new_in: u64) -> bool {
        for _ in 0..100_000 {
            hit_rate.calls += one_new_in;
            hit_rate.record_miss();
        }
        !hit_rate.is_bypassed()
    }

    #[test]
    fn a_low_hit_rate_bypasses_the_cache() {
        let small = HitRatePolicy::default();
        assert!(is_kept(small, 4) && !is_kept(small, 1));
    }

    #[test]
    fn a_large_automaton_needs_a_higher_hit_rate() {
        let large = HitRatePolicy::new(10 * BYTES_PER_HIT);
        assert!(is_kept(large, 20) && !is_kept(large, 4));
    }
}
