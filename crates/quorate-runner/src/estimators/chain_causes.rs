//! Cause attribution on a Markov chain: divides a service's downtime among its *root causes*, the
//! external events that begin its outages.
//!
//! While the chain is generated, a [`Trace`] records the event behind each transition. The shares then
//! follow from the chain's [`Occupancy`]: the share of the time in each state, and the visits per
//! second. That is taken either in the steady state, or as the mean over the *horizon*, the finite
//! period that a run covers.
//!
//! See docs/contributing/algorithms.md#cause-attribution.

use super::cause_names::Names;
use crate::execution::{RunConfig, RunError};
use crate::record::causes::Causes;
use quorate_core::diagnostic::Diagnostic;
use quorate_core::scenario::Scenario;
use quorate_engine::engine::causes::Sources;
use quorate_engine::engine::solve::causes::{MAX_STATES, Occupancy, Trace};
use quorate_engine::engine::solve::generate::{Generated, generate_traced};
use quorate_engine::engine::solve::stationary::{self, SteadyState};
use quorate_engine::engine::solve::transient::{self, Span};
use quorate_engine::engine::solve::{Chain, Limits};
use quorate_model::model::Model;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

/// A chain with its trace. It is kept before lumping, which merges states whose causes differ.
pub(crate) struct Traced<const W: usize> {
    pub trace: Trace<W>,
    pub chain: Chain,
}

/// A service whose root causes are wanted.
pub(crate) struct CausesWanted {
    pub service: usize,
    /// Whether its reported downtime is the mean over the horizon, and not the steady state. Its causes
    /// have to cover the same period.
    pub is_over_horizon: bool,
}

/// The note of a service whose chain is too large for root causes.
pub(super) fn unknown_note(service: &str) -> Diagnostic {
    Diagnostic::note("root-causes-unknown")
        .service(service)
        .value("max_states", MAX_STATES)
}

impl<const W: usize> Traced<W> {
    /// The root causes of the `services`, by their index.
    ///
    /// `solution` has the steady state of this chain and its means over the horizon (a [`Span`]), if
    /// the caller has them already. There is no span if the chain is too large for a transient
    /// analysis. A service that needs one is then missing from the result, and the caller reports its
    /// causes as unknown.
    pub fn causes(
        &self,
        model: &Model<W>,
        scenario: &Scenario,
        config: &RunConfig,
        solution: Option<(&SteadyState, Option<&Span>)>,
        services: &[CausesWanted],
        stop: &AtomicBool,
    ) -> Result<BTreeMap<usize, Causes>, RunError> {
        let mut causes = BTreeMap::new();
        if services.is_empty() {
            return Ok(causes);
        }
        let (warm_up_s, horizon_s) = (config.warm_up.seconds(), config.horizon.seconds());
        let (new_steady, new_span);
        let (steady, span) = match solution {
            Some(solution) => solution,
            None => {
                new_steady = stationary::long_run_cancellable(&self.chain, stop)?;
                new_span = if services.iter().any(|wanted| wanted.is_over_horizon) {
                    transient::span_cancellable(
                        &self.chain,
                        &new_steady,
                        warm_up_s,
                        horizon_s,
                        stop,
                    )?
                } else {
                    None
                };
                (&new_steady, new_span.as_ref())
            }
        };
        let names = Names::new(model, scenario, &self.trace.sources);
        for &CausesWanted {
            service,
            is_over_horizon,
        } in services
        {
            let occupancy = match (is_over_horizon, span) {
                (false, _) => steady_state_occupancy(steady),
                (true, None) => continue,
                (true, Some(span)) => Occupancy {
                    share: &span.share,
                    visits_per_s: &span.visits_per_s,
                    // The chain enters its initial state once per horizon. That start is the cause of
                    // any outage that is under way from the beginning.
                    starts_per_s: 1.0 / horizon_s,
                },
            };
            let times = self
                .trace
                .causes((model, &self.chain), service, occupancy, stop)?;
            causes.insert(service, names.causes(&times));
        }
        Ok(causes)
    }
}

/// The occupancy of a chain in its steady state.
pub(super) fn steady_state_occupancy(steady: &SteadyState) -> Occupancy<'_> {
    Occupancy {
        share: &steady.share,
        visits_per_s: &steady.visits_per_s,
        // The single entry into the initial state has no weight in an endless run.
        starts_per_s: 0.0,
    }
}

/// The steady-state root causes of one service, from a chain that is generated for this purpose. The
/// failure-biasing engine reports these, because it traces no causes itself. None if the chain is too
/// large or inexact, or the run is cancelled.
pub(super) fn long_run_causes<const W: usize>(
    model: &Model<W>,
    scenario: &Scenario,
    service: usize,
    stop: &AtomicBool,
) -> Option<Causes> {
    let limits = Limits::exact_within(MAX_STATES);
    let sources = Arc::new(Sources::for_chain(model, scenario));
    let generated = generate_traced(model, Some(sources.clone()), &limits, stop);
    let Generated { chain, trace, .. } = generated.ok()?;
    let steady = stationary::long_run_cancellable(&chain, stop).ok()?;
    let times = trace?.causes(
        (model, &chain),
        service,
        steady_state_occupancy(&steady),
        stop,
    );
    Some(Names::new(model, scenario, &sources).causes(&times.ok()?))
}
