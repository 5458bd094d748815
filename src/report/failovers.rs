//! When failover times and other percentiles may be shown.
//!
//! Failover times cover only the faults that ended in a failover. A design that cannot fail over
//! still has a few, by coincidence, and they are short. So times are always shown with the share of
//! faults that they cover, and only where a failover is the usual outcome.

use crate::diagnostic::{Language, Wording, message};
use crate::runner::outcome::ServiceOutcome;
use serde_json::Value;

/// Fewer values than this give no percentile, no percentage and no curve.
pub(crate) const FEWEST: u64 = 20;

/// Whether `count` values support this quantile: the largest of them must bound it with 97.5%
/// confidence. That takes 36 values for p90, 72 for p95 and 368 for p99.
pub(crate) fn supports(count: u64, quantile: f64) -> bool {
    count >= FEWEST && libm::pow(quantile, count as f64) <= 0.025
}

/// What became of the faults that interrupted a service.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Failovers {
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
    pub(crate) fn of(service: &ServiceOutcome) -> Option<Failovers> {
        let times = service.failover_s;
        Failovers::new(
            service.outages_after_fault?,
            times.map_or(0, |times| times.count),
            [times.map(|times| times.p50), times.map(|times| times.p99)],
        )
    }

    /// The same from the JSON of a service. Earlier releases did not count faults, so their
    /// results give none.
    pub(crate) fn saved(service: &Value) -> Option<Failovers> {
        let times = &service["failover_s"];
        Failovers::new(
            service["outages_after_fault"].as_u64()?,
            times["count"].as_u64().unwrap_or(0),
            [times["p50"].as_f64(), times["p99"].as_f64()],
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

    /// The median and the share in one cell of a table.
    pub(crate) fn cell(&self, language: Language) -> String {
        let text = match self.p50 {
            Some(median) => message("failovers-median").value("median", two_digits(median)),
            None if self.faults < FEWEST || self.count >= self.faults.div_ceil(2) => {
                message("failovers-few")
            }
            None if self.count == 0 => message("failovers-none"),
            None => message("failovers-rare"),
        };
        text.value("share", self.share_text())
            .value("count", self.count)
            .value("faults", self.faults)
            .text(Wording::neutral(language))
    }
}

fn two_digits(seconds: f64) -> String {
    let (unit, name) = crate::diagnostic::numbers::unit_for(seconds);
    let number = crate::diagnostic::numbers::significant(seconds / unit, 2);
    format!("{number} {name}")
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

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
        for (faults, count, cell, has_p99) in [
            (27_000, 2, "rare (< 0.1% of faults)", false),
            (175_000, 2_295, "rare (1.3% of faults)", false),
            (500, 0, "none", false),
            (5, 3, "3 of 5 faults", false),
            (25, 19, "19 of 25 faults", false),
            (100, 99, "6.2 s (99% of faults)", false),
            (1_000, 999, "6.2 s (> 99% of faults)", true),
            (1_000, 1_000, "6.2 s (100% of faults)", true),
        ] {
            let found = failovers(faults, count);
            assert_eq!(found.cell(Language::English), cell);
            assert_eq!(found.p99.is_some(), has_p99, "{cell}");
        }
    }

    #[test]
    fn a_saved_result_without_the_count_of_faults_has_no_failover_times() {
        let mut service = json!({ "failover_s": { "count": 400, "p50": 6.17, "p99": 8.3 } });
        assert_eq!(Failovers::saved(&service), None);
        service["outages_after_fault"] = json!(410);
        assert_eq!(Failovers::saved(&service), Some(failovers(410, 400)));
    }
}
