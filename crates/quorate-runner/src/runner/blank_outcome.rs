//! The defaults from which every engine builds the result of a service.

use super::causes::Causes;
use super::method::MeanMethod;
use super::months::Months;
use super::outcome::{ServiceOutcome, unknown_share};
use crate::automaton::Nanos;
use crate::estimate::Estimate;

impl ServiceOutcome {
    /// A result with only its downtime, for an engine to fill in. The other estimates are NaN.
    pub(super) fn of_downtime(unavailability: Estimate, method: MeanMethod) -> ServiceOutcome {
        let unknown = unknown_share(unavailability.confidence);
        ServiceOutcome {
            availability: unavailability.complement(),
            unavailability,
            unavailability_method: Some(method),
            downtime_s_per_year: unavailability.scaled(Nanos::SECONDS_PER_YEAR),
            request_availability: unknown,
            outages_per_year: unknown,
            up_at_end: unknown,
            mttf_s: unknown,
            no_outage: unknown,
            mttf_assumes_constant_rate: false,
            label: None,
            fails_only_by_load: false,
            forecast: None,
            request_forecast: None,
            latency_forecast: None,
            claim_probability: None,
            has_ranges: false,
            forecast_basis: None,
            expected: None,
            read_only: None,
            planned: None,
            lost_writes: None,
            mean_outage_s: None,
            mean_time_between_outages_s: None,
            outage_s: None,
            crashes: None,
            failover_s: None,
            outages_after_fault: None,
            year: None,
            causes: Causes::default(),
            risks: Vec::new(),
            incidents: None,
            attribution: Vec::new(),
            nodes_down: Vec::new(),
            load: None,
            claimed: None,
            failover_steps: Vec::new(),
            outage_steps: Vec::new(),
            yearly_downtime_s: Vec::new(),
            months: Months::default(),
        }
    }
}
