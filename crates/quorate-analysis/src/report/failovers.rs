//! When failover times and other percentiles may be shown.
//!
//! Failover times cover only the faults that ended in a failover. A design that cannot fail over
//! still has a few, by coincidence, and they are short. So times are always shown with the share of
//! faults that they cover, and only where a failover is the usual outcome.

use crate::runner::outcome::ServiceOutcome;

/// Fewer values than this give no percentile, no percentage and no curve.
pub(crate) const FEWEST: u64 = 20;

/// Whether `count` values support this quantile: the largest of them must bound it with 97.5%
/// confidence. That takes 36 values for p90, 72 for p95 and 368 for p99.
pub(crate) fn supports(count: u64, quantile: f64) -> bool {
    count >= FEWEST && libm::pow(quantile, count as f64) <= 0.025
}

/// What became of the faults that interrupted a service.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Failovers {
    /// Outages that began with a fault, at least 1.
    pub faults: u64,
    /// Those that ended in a failover.
    pub count: u64,
    /// Their median in seconds, if it may be shown.
    pub p50: Option<f64>,
    /// Their 99th percentile in seconds, if it may be shown.
    pub p99: Option<f64>,
}

impl Failovers {
    /// Keeps the percentiles that may be shown; none without a fault.
    pub(crate) fn new(faults: u64, count: u64, [p50, p99]: [Option<f64>; 2]) -> Option<Failovers> {
        let is_usual = count >= faults.div_ceil(2);
        (faults > 0).then(|| Failovers {
            faults,
            count: count.min(faults),
            p50: p50.filter(|_| is_usual && supports(count, 0.5)),
            p99: p99.filter(|_| is_usual && supports(count, 0.99)),
        })
    }

    /// None if the service was not simulated, or no fault interrupted it.
    pub fn of(service: &ServiceOutcome) -> Option<Failovers> {
        let times = service.failover_s;
        Failovers::new(
            service.outages_after_fault?,
            times.map_or(0, |times| times.count),
            [times.map(|times| times.p50), times.map(|times| times.p99)],
        )
    }

    /// The share of faults that ended in a failover: `99%`, `1.3%`, or `3/5` if there are few. It
    /// is `0%` or `100%` only if it is exactly that.
    pub(crate) fn share_text(&self) -> String {
        let Failovers { count, faults, .. } = *self;
        match 100.0 * count as f64 / faults as f64 {
            _ if faults < FEWEST => format!("{count}/{faults}"),
            _ if count == 0 => "0%".to_owned(),
            _ if count == faults => "100%".to_owned(),
            ..0.1 => "< 0.1%".to_owned(),
            percent @ ..9.95 if faults >= 1000 => format!("{percent:.1}%"),
            ..1.0 => "< 1%".to_owned(),
            percent @ ..99.5 => format!("{percent:.0}%"),
            _ => "> 99%".to_owned(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn failovers(faults: u64, count: u64) -> Failovers {
        Failovers::new(faults, count, [Some(6.17), Some(8.3)]).unwrap()
    }

    #[test]
    fn a_higher_percentile_needs_more_values() {
        let least = |quantile| (0..).find(|count| supports(*count, quantile));
        assert_eq!(
            [0.5, 0.9, 0.95, 0.99].map(least),
            [20, 36, 72, 368].map(Some)
        );
    }

    #[test]
    fn times_are_shown_only_where_failovers_are_usual_and_many() {
        for (faults, count, share, shown) in [
            (27_000, 2, "< 0.1%", [false, false]),
            (175_000, 2_295, "1.3%", [false, false]),
            (500, 0, "0%", [false, false]),
            (5, 3, "3/5", [false, false]),
            (25, 19, "76%", [false, false]),
            (100, 99, "99%", [true, false]),
            (1_000, 999, "> 99%", [true, true]),
            (1_000, 1_000, "100%", [true, true]),
        ] {
            let found = failovers(faults, count);
            assert_eq!(found.share_text(), share);
            assert_eq!(
                [found.p50, found.p99].map(|time| time.is_some()),
                shown,
                "{share}"
            );
        }
    }
}
