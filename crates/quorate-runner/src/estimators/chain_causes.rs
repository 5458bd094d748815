//! Cause attribution on a Markov chain, from its state probabilities and transition frequencies.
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

/// A chain before lumping, with the trace that root causes are computed from.
pub(crate) struct Traced<const W: usize> {
    pub trace: Trace<W>,
    pub chain: Chain,
}

/// The note of a service whose chain is too large for root causes.
pub(super) fn unknown_note(service: &str) -> Diagnostic {
    Diagnostic::note("root-causes-unknown")
        .service(service)
        .value("max_states", MAX_STATES)
}

impl<const W: usize> Traced<W> {
    /// The root causes of `services`, each given as its index and whether its mean is over the
    /// horizon instead of the steady state. Solves the chain unless `solution` is given.
    pub fn causes(
        &self,
        model: &Model<W>,
        scenario: &Scenario,
        config: &RunConfig,
        solution: Option<(&SteadyState, Option<&Span>)>,
        services: &[(usize, bool)],
        stop: &AtomicBool,
    ) -> Result<BTreeMap<usize, Causes>, RunError> {
        let mut causes = BTreeMap::new();
        if services.is_empty() {
            return Ok(causes);
        }
        let (warm_up_s, horizon_s) = (config.warm_up.seconds(), config.horizon.seconds());
        let (new_run, new_span);
        let (run, span) = match solution {
            Some(solution) => solution,
            None => {
                new_run = stationary::long_run_cancellable(&self.chain, stop)?;
                new_span = if services.iter().any(|(_, over_horizon)| *over_horizon) {
                    transient::span_cancellable(&self.chain, &new_run, warm_up_s, horizon_s, stop)?
                } else {
                    None
                };
                (&new_run, new_span.as_ref())
            }
        };
        let names = Names::new(model, scenario, &self.trace.sources);
        for &(service, over_horizon) in services {
            let occupancy = match (over_horizon, span) {
                (false, _) => steady_state_occupancy(run),
                (true, None) => continue,
                (true, Some(span)) => Occupancy {
                    share: &span.share,
                    visits_per_s: &span.visits_per_s,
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

pub(super) fn steady_state_occupancy(run: &SteadyState) -> Occupancy<'_> {
    Occupancy {
        share: &run.share,
        visits_per_s: &run.visits_per_s,
        starts_per_s: 0.0,
    }
}

/// The steady-state root causes of one service, for failure biasing; none if the chain is too
/// large.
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
    let run = stationary::long_run_cancellable(&chain, stop).ok()?;
    let times = trace?.causes((model, &chain), service, steady_state_occupancy(&run), stop);
    Some(Names::new(model, scenario, &sources).causes(&times.ok()?))
}
