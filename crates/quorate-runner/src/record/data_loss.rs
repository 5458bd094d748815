//! The writes that replicated systems lose. Field names are JSON keys.

use quorate_engine::estimate::{Estimate, Quantiles};
use serde::{Deserialize, Serialize};

/// Acknowledged writes that are lost in a year of 8766 h.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct LostWrites {
    /// Events per year that lose writes.
    pub data_loss_events: Estimate,
    /// Seconds of writes lost per year.
    pub lost_seconds: Estimate,
}

impl LostWrites {
    /// The losses of a whole design: those of the service that loses writes most often. Services share
    /// replicated systems, so their losses cannot be added up.
    #[doc(hidden)]
    pub fn most_frequent(of_services: impl Iterator<Item = LostWrites>) -> Option<LostWrites> {
        of_services
            // An interval without an upper end comes from a sample that tells nothing, such as a run
            // without replications. That is no figure to report.
            .filter(|lost| lost.data_loss_events.high.is_finite())
            .max_by(|a, b| {
                a.data_loss_events
                    .estimate
                    .total_cmp(&b.data_loss_events.estimate)
            })
    }
}

/// The lost writes and write interruptions of one replicated system.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct DataLossOutcome {
    #[serde(flatten)]
    pub per_year: LostWrites,
    /// Seconds of writes that one event loses; none if there was none.
    pub rpo_s: Option<Quantiles>,
    /// Lengths of the periods without writes, in seconds; none if there was none.
    pub rto_s: Option<Quantiles>,
}
