//! The effect of changes on failed requests: paired comparisons with common random numbers, as in
//! the [parent module](super).
//!
//! Downtime does not show overload, so a design can be up all the time and still fail many
//! requests. Reference: A. M. Law, *Simulation Modeling and Analysis*, 5th ed., 2015.

use super::{Advice, Requests, pilot_config};
use crate::analysis::objective::{failed_share, with_demands_only};
use crate::runner::requests::ExcessFailures;
use crate::runner::select::Budget;
use crate::runner::{self, ProgressObserver, RunConfig, RunError, paired};
use crate::scenario::{Files, Scenario};

/// A smaller share of failed requests is rounding error.
const ROUNDING: f64 = 1e-12;

/// A design whose requests can be compared with those of the baseline.
pub(crate) struct Changed<'a> {
    pub scenario: Option<&'a Scenario>,
    /// Whether it may have another capacity.
    pub resizes: bool,
}

/// Adds request figures to the advice: for every change where downtime does not account for the
/// failed requests, else for those that change the capacity. `changed` follows `advice.tried`.
/// Returns the failed requests of the baseline that downtime does not explain.
pub(crate) fn add(
    advice: &mut Advice,
    service: &str,
    (baseline, changed): (&Scenario, &[Changed<'_>]),
    files: &dyn Files,
    (config, adaptive): (&RunConfig, bool),
    progress: &dyn ProgressObserver,
) -> Result<Option<ExcessFailures>, RunError> {
    let run = |scenario: &Scenario, config: &RunConfig| {
        let run = runner::run(&with_demands_only(scenario), files, config, progress)?;
        match run.interrupted {
            true => Err(RunError::Interrupted),
            false => Ok(run),
        }
    };
    let mut used = pilot_config(config, adaptive);
    let mut before = run(baseline, &used)?;
    let events = before.events / before.replications * config.replications;
    if used.replications < config.replications && events <= Budget::AMONG_MANY.events {
        (used, before) = (*config, run(baseline, config)?);
    }
    let Some(now) = before.service(service) else {
        return Ok(None);
    };
    // Load shedding turns the downtime of an overload into rejected requests, which only these show.
    let is_overloaded = (before.load.as_ref()).is_some_and(|nodes| nodes.overload.estimate > 0.0);
    // The allowance for unobserved downtime in this short run must not hide what fails while it is up.
    let fails_while_up = (now.load.as_ref())
        .is_some_and(|load| load.failed_while_up > 0.5 * load.failed_share.estimate.max(ROUNDING));
    let by_requests = now.failures_beyond_downtime().is_some()
        || fails_while_up
        || (baseline.follows_queues() && is_overloaded);
    advice.failed_share = failed_share(now);
    for (tried, changed) in advice.tried.iter_mut().zip(changed) {
        let is_wanted = tried.found.is_ok() && (by_requests || changed.resizes);
        let Some(scenario) = changed.scenario.filter(|_| is_wanted) else {
            continue;
        };
        progress.about(&format!("requests with {}", tried.id));
        let after = run(scenario, &used)?;
        let failed = after.service(service).and_then(failed_share);
        let both = failed.zip(paired::failed_share(&before, &after, service));
        tried.requests = both.map(|(failed_share, saved_share)| Requests {
            failed_share,
            saved_share,
        });
    }
    advice.ranks_by_requests = by_requests;
    before.put_into_words(baseline);
    Ok(before.excess_failures(service))
}
