//! Puts better means from another engine into the record of a run. Distributions stay as they were.
//!
//! The run is a plain simulation. The other engines are the exact solver of Markov chains, importance
//! splitting, a longer simulation, and *incident sampling*, which injects each kind of fault into a
//! healthy cluster. An *absorbing failure* is the loss of a whole cluster that no operator restarts.

use super::incident_means::IncidentEstimates;
use super::run::{EngineKind, RunOutcome, restrict_warnings};
use super::service::ServiceOutcome;
use quorate_core::automaton::Nanos;
use quorate_core::diagnostic::{Diagnosed, Diagnostic, Severity};
use quorate_engine::estimate::Estimate;

/// An absorbing failure gets a warning if it may add this fraction to the mean downtime.
const NOTABLE: f64 = 0.1;
/// Relative floating-point error of an exact solution.
const ROUNDING: f64 = 1e-9;

/// What one attempt at better means has found.
pub(crate) enum Refinement {
    /// Another engine's run, whose means of these services replace the present ones.
    Engine {
        better: Box<RunOutcome>,
        services: Vec<String>,
        horizon: Nanos,
    },
    Incidents(IncidentEstimates, IncidentRole),
    /// A bound on the unavailability from a failure that is too rare to occur in any sample.
    AbsorbingFailure {
        service: String,
        bound: f64,
    },
    /// Why the attempt gave nothing.
    Note(Diagnostic),
    Interrupted,
}

/// Why incidents were sampled, which decides when their means count.
#[derive(Clone, Copy)]
pub(crate) enum IncidentRole {
    /// They count where they are more precise than the simulation.
    FirstChoice,
    /// They count where the other engines have left a mean imprecise.
    LastResort,
    /// They count where splitting has missed outages.
    CheckOfSplitting,
}

impl RunOutcome {
    #[must_use]
    pub(crate) fn refined_by(mut self, all: impl IntoIterator<Item = Refinement>) -> RunOutcome {
        for refinement in all {
            match refinement {
                Refinement::Engine {
                    better,
                    services,
                    horizon,
                } => self.take_means(*better, &services, horizon),
                Refinement::Incidents(means, role) => {
                    self.further_events += means.events;
                    match role {
                        IncidentRole::FirstChoice => means.refine(&mut self),
                        IncidentRole::LastResort => means.refine_last(&mut self),
                        IncidentRole::CheckOfSplitting => means.correct_splitting(&mut self),
                    }
                }
                Refinement::AbsorbingFailure { service, bound } => {
                    allow_for_absorbing_failure(&mut self, &service, bound);
                }
                Refinement::Note(note) => self.diagnose([note]),
                Refinement::Interrupted => self.interrupted = true,
            }
        }
        self
    }

    /// This record with another estimate of one service's unavailability.
    #[doc(hidden)]
    #[must_use]
    pub fn with_unavailability(mut self, service: &str, unavailability: Estimate) -> RunOutcome {
        if let Some(service) = self.service_mut(service) {
            service.put_downtime(unavailability);
        }
        self
    }

    /// Copies the means of `services` from another engine's result, and replaces the warnings about them.
    fn take_means(&mut self, mut better: RunOutcome, services: &[String], horizon: Nanos) {
        let engine = better.engine_kind();
        self.further_events += better.events;
        better.services.retain(|(name, _)| services.contains(name));
        let note = refinement_note(&better, engine);
        let is_refined = |name: &String| note.services.contains(name);
        // Each service keeps the warnings of the engine whose means it ends up with.
        restrict_warnings(&mut better.diagnostics, is_refined);
        self.edit_diagnostics(|all| restrict_warnings(all, |name| !is_refined(name)));
        let warnings = better.diagnostics.into_iter().filter(is_warning);
        self.diagnose([note].into_iter().chain(warnings));
        for (name, means) in better.services {
            let Some(service) = self.service_mut(&name) else {
                continue;
            };
            // A steady-state mean ignores the initial transient, which lasts about one repair.
            // The simulation has stored the slowest repair as the length of an unobserved outage.
            let slowest_repair_s = service.months.unseen_s;
            let transient = slowest_repair_s / horizon.seconds();
            service.take_means(means);
            if engine == EngineKind::Solve {
                let error = service.unavailability.estimate * (ROUNDING + transient);
                service.widen(error, error);
            }
        }
    }
}

/// The note that says where the means of the services in `better` come from.
fn refinement_note(better: &RunOutcome, engine: EngineKind) -> Diagnostic {
    // A probability too small for a float is solved as zero with a positive upper bound.
    let underflows = |(_, service): &(String, ServiceOutcome)| {
        service.unavailability.estimate == 0.0 && service.unavailability.high > 0.0
    };
    let sampled = |code| Diagnostic::note(code).value("replications", better.replications);
    let note = match engine {
        EngineKind::Solve if better.services.iter().all(underflows) => {
            Diagnostic::note("refined-to-bounds")
        }
        EngineKind::Solve => Diagnostic::note("refined-exactly"),
        EngineKind::Rare => sampled("refined-by-splitting"),
        EngineKind::Simulate => sampled("refined-by-simulation"),
    };
    note.services(better.services.iter().map(|(name, _)| name))
}

fn is_warning(diagnostic: &Diagnostic) -> bool {
    diagnostic.severity == Severity::Warning
}

/// Widens the interval by an absorbing failure, which is too rare to occur in any sample.
fn allow_for_absorbing_failure(outcome: &mut RunOutcome, name: &str, bound: f64) {
    let Some(service) = outcome.service_mut(name).filter(|_| bound > 0.0) else {
        return;
    };
    service.widen(0.0, bound);
    if bound > NOTABLE * service.unavailability.estimate {
        let warning = Diagnostic::warning("no-operator-bootstraps").service(name);
        outcome.diagnose([warning.value("possible_s_per_year", bound * Nanos::SECONDS_PER_YEAR)]);
    }
}

/// A simulation whose means are replaced by exact ones. Distributions remain as simulated.
pub(crate) fn with_exact_means(simulated: RunOutcome, exact: RunOutcome) -> RunOutcome {
    let services = simulated.services.into_iter().zip(exact.services);
    let mut outcome = RunOutcome {
        engine: exact.engine,
        method: exact.method,
        exact: exact.exact,
        services: services
            .map(|((name, seen), (_, exact))| (name, seen.with_exact_means(exact)))
            .collect(),
        tallies: exact.tallies,
        tally_means: exact.tally_means,
        ..simulated
    };
    // Warnings about the simulated means no longer apply. These two are about the run and the design:
    // it was stopped early, or the primary role keeps changing nodes.
    outcome.edit_diagnostics(|all| {
        all.retain(|note| note.is("run-interrupted") || note.is("primary-keeps-moving"))
    });
    outcome.diagnose(exact.diagnostics);
    outcome
}

impl ServiceOutcome {
    /// The exact result, with the distributions and the other figures that only a simulation has.
    fn with_exact_means(self, exact: ServiceOutcome) -> ServiceOutcome {
        ServiceOutcome {
            outage_s: self.outage_s,
            failover_s: self.failover_s,
            outages_after_fault: self.outages_after_fault,
            nodes_down: self.nodes_down,
            planned: self.planned,
            load: self.load,
            failover_steps: self.failover_steps,
            outage_steps: self.outage_steps,
            yearly_downtime_s: self.yearly_downtime_s,
            months: self.months,
            ..exact
        }
    }

    /// Takes the means of another result; distributions remain.
    fn take_means(&mut self, other: ServiceOutcome) {
        self.unavailability_method = other.unavailability_method;
        self.availability = other.availability;
        self.unavailability = other.unavailability;
        if self.load.is_none() {
            // Only the simulation knows what an overload does to requests.
            self.request_availability = other.request_availability;
        }
        self.read_only = other.read_only;
        self.downtime_s_per_year = other.downtime_s_per_year;
        self.outages_per_year = other.outages_per_year;
        self.causes = other.causes;
        self.attribution = other.attribution;
    }

    /// Extends the interval of the unavailability by these amounts.
    fn widen(&mut self, below: f64, above: f64) {
        let mut down = self.unavailability;
        down.low = (down.low - below).max(0.0);
        down.high = (down.high + above).min(1.0);
        self.put_downtime(down);
    }

    /// Sets the unavailability and the figures derived from it.
    pub(super) fn put_downtime(&mut self, unavailability: Estimate) {
        self.unavailability = unavailability;
        self.availability = unavailability.complement();
        self.downtime_s_per_year = unavailability.scaled(Nanos::SECONDS_PER_YEAR);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn warnings_of_refined_services_are_dropped() {
        let interrupted = Diagnostic::warning("run-interrupted");
        let concentrated = Diagnostic::warning("downtime-concentrated");
        let note = Diagnostic::note("cut-search-over-budget").service("write, fast: 1");
        let mut all = vec![
            interrupted.clone(),
            concentrated.clone().services(["read", "write, fast: 1"]),
            Diagnostic::warning("no-downtime-seen").service("write, fast: 1"),
            note.clone(),
        ];
        restrict_warnings(&mut all, |name| name != "write, fast: 1");
        assert_eq!(all, [interrupted, concentrated.service("read"), note]);
    }
}
