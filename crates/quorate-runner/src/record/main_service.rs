//! The main service of a design: the one that is marked, or else the least available. Under the
//! name `main` it compares designs whose services have different names.

use super::run::RunOutcome;
use quorate_core::diagnostic::{Diagnosed, Diagnostic};

/// The name under which each design repeats its main service.
pub const MAIN: &str = "main";

/// The note that names the service which `main` repeats.
pub(super) const MAIN_SERVICE_NOTE: &str = "compare-main-service";

/// A service with this share of the worst one's downtime is as bad.
const AS_BAD: f64 = 0.99;

/// The index of the least available service, given the downtimes in the order of the scenario. Near
/// ties go to the first. A service that combines others is listed after them, and if it is hardly
/// worse than one of its parts, that part is the more telling choice.
pub fn least_available(mut downtimes: impl Iterator<Item = f64> + Clone) -> Option<usize> {
    let worst = downtimes.clone().fold(0.0, f64::max);
    downtimes.position(|downtime| downtime >= AS_BAD * worst)
}

/// Repeats the main service of each design as `main`, unless all designs share a service. `stated`
/// has the one that each scenario marks.
pub fn added<'a>(
    mut outcomes: Vec<RunOutcome>,
    stated: impl Iterator<Item = Option<&'a str>>,
) -> Vec<RunOutcome> {
    let has_services = outcomes.iter().all(|run| !run.services.is_empty());
    let is_shared = |name: &String| outcomes.iter().all(|run| run.service(name).is_some());
    let mut names = outcomes.iter().take(1).flat_map(|run| &run.services);
    if !has_services || names.any(|(name, _)| is_shared(name)) {
        return outcomes;
    }
    for (outcome, stated) in outcomes.iter_mut().zip(stated) {
        if outcome.service(MAIN).is_none() {
            outcome.repeat_as_main(stated);
        }
    }
    outcomes
}

impl RunOutcome {
    /// Copies the repeated service again, after its result has changed.
    pub(super) fn with_main_renewed(mut self) -> RunOutcome {
        let repeated = self.repeated_service().and_then(|name| self.service(name));
        if let Some((result, main)) = repeated.cloned().zip(self.service_mut(MAIN)) {
            *main = result;
            // As in `repeat_as_main`, the copy has no display name.
            main.label = None;
        }
        self
    }

    /// Appends a copy of the `stated` service as `main`, with a note that names it. Without a stated
    /// one, the least available service is taken, with a warning that this is a guess.
    fn repeat_as_main(&mut self, stated: Option<&str>) {
        let worst = least_available(
            self.services
                .iter()
                .map(|(_, service)| service.unavailability.estimate),
        );
        let mut names = self.services.iter().map(|(name, _)| name.as_str());
        let Some(index) = names.position(|name| Some(name) == stated).or(worst) else {
            return;
        };
        let (name, mut result) = self.services[index].clone();
        // The label is the display name of one design's service. `main` stands for a different service
        // in each design, so reports show it under that common name.
        result.label = None;
        self.services.push((MAIN.to_owned(), result));
        // Each replication has one entry for each service, and paired differences need one for the
        // copy.
        for row in &mut self.per_replication {
            row.services.extend(row.services.get(index).copied());
        }
        let guess = Diagnostic::warning("compare-main-service-guessed").value("name", &name);
        let note = Diagnostic::note(MAIN_SERVICE_NOTE).value("name", &name);
        self.repeated_service = Some(name);
        self.diagnose([note].into_iter().chain(stated.is_none().then_some(guess)));
    }

    /// The service that `main` repeats, if it was added.
    #[doc(hidden)]
    pub fn repeated_service(&self) -> Option<&str> {
        self.repeated_service.as_deref()
    }

    /// The name that a service has in the scenario.
    #[doc(hidden)]
    pub fn own_name<'a>(&'a self, service: &'a str) -> &'a str {
        let repeated = self.repeated_service().filter(|_| service == MAIN);
        repeated.unwrap_or(service)
    }

    /// This result for display, with `main` alone, which takes over the diagnostics of the service that
    /// it repeats. The entries of single replications are not cut down, so it is not for paired
    /// differences.
    #[doc(hidden)]
    pub fn only_main(&self) -> RunOutcome {
        let mut only = self.clone();
        only.services.retain(|(name, _)| name == MAIN);
        let names = only
            .diagnostics
            .iter_mut()
            .flat_map(|note| &mut note.services);
        for name in names.filter(|name| Some(name.as_str()) == self.repeated_service()) {
            MAIN.clone_into(name);
        }
        only
    }
}
