//! The means from incident sampling, and the rules by which they replace those of a run.
//!
//! *Incident sampling* injects each kind of fault into a healthy cluster, and simulates until it is
//! healthy again. Its means are usually more precise than those of a *plain* run, an ordinary
//! simulation. A service keeps its sample of incidents, so that *variants*, changed designs with the
//! same random numbers, can be paired with it.
//!
//! Incidents are sampled as the first choice (`refine`), as the last resort (`refine_last`), or to
//! check importance splitting (`correct_splitting`).

use super::breakdown::Breakdown;
use super::data_loss::LostWrites;
use super::incident_sample::IncidentSample;
use super::method::MeanMethod;
use super::precision::{has_imprecise_losses, is_narrow};
use super::run::{RunOutcome, restrict_warnings};
use super::service::{NodesDown, PlannedOutcome, ServiceOutcome};
use quorate_core::automaton::Nanos;
use quorate_core::diagnostic::{Diagnosed, Diagnostic, message};
use quorate_engine::engine::incidents::BadRequests;
use quorate_engine::estimate::Estimate;
use std::sync::Arc;

/// The note that says which means come from incidents.
pub(super) const INCIDENTS_NOTE: &str = "refined-by-incidents";
/// A plain run contradicts the incidents if its interval would lie above theirs even when it
/// reached further down by this fraction. At 95% confidence that is about three standard errors.
const CONTRADICTION: f64 = 0.5;

/// The means of all services of a design.
pub struct IncidentEstimates {
    pub services: Vec<(String, IncidentMeans)>,
    /// The lost writes of each replicated system.
    pub(crate) losses: Vec<LostWrites>,
    pub incidents: u64,
    pub(crate) events: u64,
}

/// The means of one service.
pub struct IncidentMeans {
    pub unavailability: Estimate,
    /// The share of requests that fail if they arrive evenly. Under a stated demand, `sample` has that
    /// share.
    pub(crate) failed: Estimate,
    pub(crate) read_only: Estimate,
    pub outages_per_year: Estimate,
    pub(crate) planned: PlannedOutcome,
    pub(crate) breakdown: Breakdown,
    pub(crate) nodes_down: Vec<NodesDown>,
    pub sample: Arc<IncidentSample>,
}

impl IncidentEstimates {
    /// Replaces the means of a plain run's services, where these are the more precise, and says so.
    pub(super) fn refine(self, outcome: &mut RunOutcome) {
        let (mut refined, mut notes) = (Vec::new(), Vec::new());

        for (name, mut means) in self.services {
            let Some(service) = outcome.service_mut(&name) else {
                continue;
            };
            means.refine_requests(service);
            let (sampled, plain) = (&mut means.unavailability, service.unavailability);
            if !improves(sampled, &plain) {
                let reason = message("incidents-less-precise");
                let note = Diagnostic::note("incidents-not-used").value("reason", reason);
                notes.push(note.service(&name));
                continue;
            }
            // Samples are allocated by a pilot, so frequent faults that looked harmless there get few. The plain run
            // has thousands of those, and may have seen a harm that the sample misses.
            if contradicts(&plain, sampled) {
                sampled.high = plain.high;
                let warning = Diagnostic::warning("incidents-below-simulation").service(&name);
                let seconds = plain.estimate * Nanos::SECONDS_PER_YEAR;
                notes.push(warning.value("simulated_s_per_year", seconds));
            }

            means.replace_in(service);
            refined.push(name);
        }
        if refined.is_empty() {
            return outcome.diagnose(notes);
        }
        replace_losses_of_systems(outcome, &self.losses);
        // Warnings about the means that were replaced no longer apply.
        outcome.edit_diagnostics(|all| restrict_warnings(all, |name| !refined.contains(name)));
        // Incidents may be sampled more than once, for different services. The record states the size of the first
        // sample, and each note that of its own.
        outcome.incident_count.get_or_insert(self.incidents);
        let note = Diagnostic::note(INCIDENTS_NOTE).services(&refined);
        let note = note
            .value("incidents", self.incidents)
            .value("events", self.events);
        outcome.diagnose([note].into_iter().chain(notes));
    }

    /// Replaces the means that the other engines have left imprecise. A service whose downtime stays
    /// can still get better figures for its requests or its lost writes.
    pub(super) fn refine_last(mut self, outcome: &mut RunOutcome) {
        let (mut for_requests, mut for_losses) = (Vec::new(), Vec::new());
        self.services.retain_mut(|(name, means)| {
            let Some(service) = outcome.service_mut(name) else {
                return false;
            };
            let is_better = !is_narrow(&service.unavailability)
                && improves(&means.unavailability, &service.unavailability);
            if !is_better && means.refine_requests(service) {
                for_requests.push(name.clone());
            }
            if !is_better && has_imprecise_losses(service) {
                means.replace_lost_writes(service);
                for_losses.push(name.clone());
            }
            // The risk table (the downtime by kind of incident) is reported only where incidents are
            // the first choice. Here it would come and go with the precision that other engines happen
            // to reach.
            means.breakdown.risks.clear();
            is_better
        });
        if !for_requests.is_empty() {
            outcome.diagnose([Diagnostic::note("requests-by-incidents").services(&for_requests)]);
        }
        if !for_losses.is_empty() {
            replace_losses_of_systems(outcome, &self.losses);
            outcome.diagnose([Diagnostic::note("losses-by-incidents").services(&for_losses)]);
        }
        // `refine` drops the warnings about replaced means. The one that no operator restarts a lost
        // cluster is about the design, so it is set aside and put back.
        let mut kept = Vec::new();
        outcome.edit_diagnostics(|all| {
            kept.extend(all.extract_if(.., |warning| warning.is("no-operator-bootstraps")))
        });
        self.refine(outcome);
        outcome.diagnose(kept);
        // Variants of such a design are not sampled by incidents, so nothing pairs with these samples.
        outcome
            .services
            .iter_mut()
            .for_each(|(_, service)| service.incidents = None);
    }

    /// Corrects the means of splitting that lie below these: splitting misses the outages that it does
    /// not steer towards, so it errs only downwards. Significantly higher means take their place, and
    /// others widen their intervals.
    pub(super) fn correct_splitting(self, outcome: &mut RunOutcome) {
        for (name, means) in self.services {
            let sampled = means.unavailability;
            let Some(service) = outcome
                .service_mut(&name)
                .filter(|service| sampled.estimate > service.unavailability.high)
            else {
                continue;
            };
            if sampled.low > service.unavailability.estimate {
                means.replace_in(service);
                // Variants of this design are not sampled by incidents, so nothing pairs with these.
                service.incidents = None;
                outcome.diagnose([Diagnostic::note("splitting-below-incidents").service(&name)]);
            } else {
                service.put_downtime(Estimate {
                    high: sampled.high,
                    ..service.unavailability
                });
            }
        }
    }
}

/// Replaces the lost writes of each replicated system, except where the sample has none and so bounds
/// nothing.
fn replace_losses_of_systems(outcome: &mut RunOutcome, sampled: &[LostWrites]) {
    let pairs = outcome.data_loss.iter_mut().zip(sampled);
    for ((_, system), losses) in pairs.filter(|(_, losses)| is_observed(losses)) {
        system.per_year = *losses;
    }
}

/// Whether the sampled estimate is at least as precise. A sample without any failure bounds nothing.
/// The widths are relative, because the lower of two equally precise estimates has the narrower
/// interval, and taking it would be a bias.
fn improves(sampled: &Estimate, plain: &Estimate) -> bool {
    sampled.estimate > 0.0
        && sampled.half_width() * plain.estimate <= plain.half_width() * sampled.estimate
}

fn contradicts(plain: &Estimate, sampled: &Estimate) -> bool {
    plain.low - sampled.high > CONTRADICTION * (plain.estimate - plain.low)
}

impl IncidentMeans {
    /// Replaces the simulated shares of bad requests where these are more precise. Tells whether that of
    /// failed requests is.
    fn refine_requests(&self, service: &mut ServiceOutcome) -> bool {
        let Some(load) = &mut service.load else {
            return false;
        };
        let refine = |kind, share: &mut Estimate| {
            let sampled = self.sample.requests(kind).map(|sample| sample.mean);
            let better =
                sampled.filter(|sampled| improves(sampled, share) && !contradicts(share, sampled));
            *share = better.unwrap_or(*share);
            better.is_some()
        };
        if let Some(objective) = &mut load.latency_objective {
            refine(BadRequests::Missed, &mut objective.missed_share);
        }
        let is_refined = refine(BadRequests::Failed, &mut load.failed_share);
        if is_refined {
            load.failed_requests_per_year = load
                .failed_share
                .scaled(load.requests_per_s * Nanos::SECONDS_PER_YEAR);
            service.request_availability = load.failed_share.complement();
        }
        is_refined
    }

    /// Incidents without any loss bound nothing, so the plain run's figures then remain.
    fn replace_lost_writes(&self, service: &mut ServiceOutcome) {
        let sampled = self.breakdown.lost_writes.filter(is_observed);
        if sampled.and(service.lost_writes).is_some() {
            service.lost_writes = sampled;
            service.loss_sizes.clone_from(&self.breakdown.loss_sizes);
        }
    }

    /// Puts these means into the service. An optional figure is replaced only if the service has it.
    fn replace_in(self, service: &mut ServiceOutcome) {
        self.replace_lost_writes(service);
        service.put_downtime(self.unavailability);
        service.unavailability_method = Some(MeanMethod::Incidents);
        // With a demand, `refine_requests` decides this figure.
        if service.load.is_none() {
            service.request_availability = self.failed.complement();
        }
        service.read_only = service.read_only.and(Some(self.read_only));
        service.outages_per_year = self.outages_per_year;
        service.planned = service.planned.take().and(Some(self.planned));
        service.causes = self.breakdown.causes;
        service.attribution = self.breakdown.attribution;
        service.nodes_down = self.nodes_down;
        service.risks = self.breakdown.risks;
        service.incidents = Some(self.sample);
    }
}

fn is_observed(lost: &LostWrites) -> bool {
    lost.data_loss_events.estimate > 0.0 && lost.lost_seconds.estimate > 0.0
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_estimate_is_not_preferred_for_being_low() {
        let within = |estimate: f64, error: f64| Estimate {
            estimate,
            low: estimate * (1.0 - error),
            high: estimate * (1.0 + error),
            confidence: 0.95,
        };
        assert!(!improves(&within(0.8, 0.13), &within(1.0, 0.12)));
        assert!(improves(&within(1.2, 0.11), &within(1.0, 0.12)));
    }
}
