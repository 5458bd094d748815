//! Derives a record, the result of a design, from another: under another name, with fewer services, or
//! in the form that `quorate verify` needs to check that the intervals of all engines overlap.

use super::incident_means::IncidentEstimates;
use super::run::RunOutcome;
use quorate_core::diagnostic::Diagnostic;
use quorate_engine::estimate::Estimate;

impl RunOutcome {
    #[doc(hidden)]
    #[must_use]
    pub fn named(self, scenario: String) -> RunOutcome {
        RunOutcome { scenario, ..self }
    }

    /// This record for a design that differs only in its prices and targets, and so has the same
    /// figures and needs no simulation. `fingerprint` is the hash that identifies that design. Without
    /// an `rpo_target_s`, the targets stay as they are.
    #[doc(hidden)]
    #[must_use]
    pub fn for_twin(mut self, fingerprint: String, rpo_target_s: Option<f64>) -> RunOutcome {
        self.fingerprint = fingerprint;
        for data in &mut self.disaster_recovery {
            data.rpo_target_s = rpo_target_s.or(data.rpo_target_s);
            if let Some(expected) = &mut data.expected {
                expected.rpo_target_s = data.rpo_target_s;
            }
        }
        self
    }

    /// This record with only the services that `keeps` accepts by name.
    #[doc(hidden)]
    #[must_use]
    pub fn with_services(mut self, keeps: impl Fn(&str) -> bool) -> RunOutcome {
        self.services.retain(|(name, _)| keeps(name));
        self
    }

    /// This record with these diagnostics in place of its own, for a preview whose warnings would soon
    /// be obsolete.
    #[doc(hidden)]
    #[must_use]
    pub fn with_only_diagnostics(self, diagnostics: Vec<Diagnostic>) -> RunOutcome {
        RunOutcome {
            diagnostics,
            ..self
        }
    }

    /// Fills this empty record with the means of incident sampling, which injects each kind of fault
    /// into a healthy cluster, so that they can be checked like those of any engine. That method has
    /// only some figures, so each service starts as a copy from a `plain` simulation.
    #[doc(hidden)]
    #[must_use]
    pub fn with_incident_means(
        mut self,
        means: IncidentEstimates,
        plain: &RunOutcome,
    ) -> RunOutcome {
        self.method = Some(format!("stratified, {} incidents", means.incidents));
        for ((name, means), (_, service)) in means.services.into_iter().zip(&plain.services) {
            // A sample without downtime bounds nothing.
            if means.unavailability.estimate > 0.0 {
                let mut service = service.clone();
                service.put_downtime(means.unavailability);
                service.outages_per_year = means.outages_per_year;
                self.services.push((name, service));
            }
        }
        self
    }

    /// This record with the ends of its intervals for downtime and outages moved outwards by this
    /// fraction. That allows for a known bias when engines are checked: one that estimates the steady
    /// state differs from those that start with everything up.
    #[doc(hidden)]
    #[must_use]
    pub fn widened_by(mut self, fraction: f64) -> RunOutcome {
        let wider = |value: Estimate| Estimate {
            low: value.low * (1.0 - fraction),
            high: value.high * (1.0 + fraction),
            ..value
        };
        for (_, service) in &mut self.services {
            service.unavailability = wider(service.unavailability);
            service.outages_per_year = wider(service.outages_per_year);
        }
        self
    }
}
