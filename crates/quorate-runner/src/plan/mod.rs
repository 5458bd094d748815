//! Chooses the methods for a design, and their budget. Nothing here builds a model or simulates.
//!
//! 1. A [`Request`](request::Request) has the options as the user gave them.
//! 2. A [`Task`] fills in the defaults, and adds the [`Purpose`] of the caller. All designs of one
//!    command share it, so that they get the same effort and random numbers.
//! 3. [`Plan::new`] picks the methods for one scenario, because they differ in [`applicability`].
//!
//! An uncertain input is a *range*. A design's result, its *record*, has means at the central values of all
//! ranges, and a *forecast* of the means over the ranges. *Incident sampling* simulates only the periods
//! from a fault until the cluster is healthy again.
//!
//! See docs/contributing/algorithms.md#engine-selection.

pub mod applicability;
mod budget;
mod engine;
pub mod request;
mod sample_size;
mod task;

pub use budget::Budget;
pub use engine::{Engine, EngineChoice, VarianceReduction};
pub use sample_size::{PRECISION_LIMIT, RARE_REPLICATIONS, SampleSize};
pub use task::Purpose;
pub(crate) use task::Task;

use crate::record::assembly::DesignWarnings;
use quorate_core::scenario::Scenario;

/// How the record of one design is estimated.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Plan {
    pub central: CentralMethod,
    /// The budget for the means that `central` leaves imprecise. Without one, they stay as they are.
    pub refinement: Option<Budget>,
    pub ranges: RangeMethod,
    pub warnings: DesignWarnings,
}

/// The method for the means at the central values of the inputs.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum CentralMethod {
    /// Incident sampling, beside a short simulation for the distributions.
    Incidents(IncidentPrecision),
    /// The exact solution if the chain is small, else splitting if simulation would be too slow, else
    /// simulation.
    Automatic,
    /// `Automatic` if the exact chain has at most this many states.
    AutomaticIfSolvable {
        states: usize,
        otherwise: SingleEngine,
    },
    Single(SingleEngine),
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum IncidentPrecision {
    Full,
    /// For means that are only a detail beside a forecast.
    Coarse,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum SingleEngine {
    Simulate,
    Rare(VarianceReduction),
    Solve {
        states: usize,
        /// The distribution of yearly downtime is too slow to compute for many designs.
        with_yearly_downtime: bool,
    },
}

/// The method for the means over the ranges of the inputs.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum RangeMethod {
    /// No design has a range, or the caller reads no forecast.
    Skip,
    Forecast,
    /// A forecast, unless even the smallest would take minutes. A few plain runs then replace all else.
    ForecastIfAffordable,
}

impl Plan {
    pub fn new(task: &Task, scenario: &Scenario) -> Plan {
        Plan {
            central: central_method(task, scenario),
            refinement: task.refines().then_some(task.budget),
            ranges: match (task.needs_forecast, task.is_quick) {
                (false, _) => RangeMethod::Skip,
                (true, false) => RangeMethod::Forecast,
                (true, true) => RangeMethod::ForecastIfAffordable,
            },
            warnings: DesignWarnings {
                // The reports for these purposes list the design's diagnostics themselves.
                of_scenario: !matches!(task.purpose, Purpose::Baseline | Purpose::Periods),
                // The analyses of a baseline are about downtime, which overload affects only through queues.
                of_overload: task.purpose != Purpose::Baseline || scenario.follows_queues(),
            },
        }
    }
}

/// Chooses incident sampling where it suits, and otherwise by what the caller needs:
///
/// - `Alone`: one design, with the best method that the user's options allow.
/// - `Compared` and `Point` (of a sweep): simulation runs that pair with those of other designs.
/// - `Baseline`: the unchanged design, against which changes are measured.
/// - `Periods`: the downtime of single months, for service level objectives.
/// - `Claim` and `UndecidedClaim`: the first and second pass of a check of stated availabilities.
fn central_method(task: &Task, scenario: &Scenario) -> CentralMethod {
    // Incident sampling cuts the simulation short, so it is not for those who read all its runs.
    let needs_all_runs = matches!(task.purpose, Purpose::Point | Purpose::Periods);
    // `refines` means that the user leaves the method for the means open.
    if task.refines()
        && !needs_all_runs
        && applicability::starts_with_incidents(scenario, &task.config)
    {
        let has_forecast = task.needs_forecast && !scenario.ranges().is_empty();
        // The effects of changes are measured from a baseline's central values.
        let precision = if has_forecast && task.purpose != Purpose::Baseline {
            IncidentPrecision::Coarse
        } else {
            IncidentPrecision::Full
        };
        return CentralMethod::Incidents(precision);
    }
    let requested = match task.choice.engine {
        Engine::Auto | Engine::Simulate => SingleEngine::Simulate,
        Engine::Rare(method) => SingleEngine::Rare(method),
        Engine::Solve { states } => SingleEngine::Solve {
            states,
            with_yearly_downtime: task.purpose == Purpose::Alone,
        },
    };
    let has_fixed_sample_size = task.choice.counted;
    let is_left_open = task.choice.engine == Engine::Auto && !has_fixed_sample_size;
    match task.purpose {
        Purpose::Alone if is_left_open => CentralMethod::Automatic,
        // The first pass has left the claim undecided, so it now gets the best method, whatever was
        // requested.
        Purpose::UndecidedClaim => CentralMethod::Automatic,
        // The first pass covers many designs and must be cheap. A small chain is cheap too, and its
        // exact answer decides a claim that no sample could, so it overrides the request.
        Purpose::Claim => CentralMethod::AutomaticIfSolvable {
            states: Budget::AMONG_MANY.states,
            otherwise: requested,
        },
        // Designs that are compared need simulation runs, which pair with each other.
        _ => CentralMethod::Single(requested),
    }
}

#[cfg(test)]
mod tests {
    use super::request::{EngineName, Preset, Request};
    use super::*;
    use crate::testing;

    const EXACT: &str = "schema = 1\nname = 't'\nservice.s.up = 'any(node.up)'\n\
                         node = [{ name = 'n', count = 2, mtbf = '1y', mttr = '8h' }]";
    const WITH_PROFILE: &str = "schema = 1\nname = 't'\nprofile = 'data-centre'\n\
                                service.s.up = 'any(node.up)'\nnode = [{ name = 'n', count = 2 }]";

    fn plan(text: &str, request: Request, purpose: Purpose) -> Plan {
        let scenario = testing::scenario(text);
        let task = Task {
            needs_forecast: !scenario.ranges().is_empty(),
            ..Task::new(&request, &scenario, purpose).unwrap()
        };
        Plan::new(&task, &scenario)
    }

    #[test]
    fn a_single_design_may_be_solved_but_compared_ones_are_simulated() {
        let central = |purpose| plan(EXACT, Request::default(), purpose).central;
        assert_eq!(central(Purpose::Alone), CentralMethod::Automatic);
        assert_eq!(
            central(Purpose::Compared),
            CentralMethod::Single(SingleEngine::Simulate)
        );
    }

    #[test]
    fn central_values_are_coarse_beside_a_forecast_unless_changes_are_measured_from_them() {
        for (purpose, precision) in [
            (Purpose::Compared, IncidentPrecision::Coarse),
            (Purpose::Baseline, IncidentPrecision::Full),
        ] {
            let plan = plan(WITH_PROFILE, Request::default(), purpose);
            assert_eq!(plan.central, CentralMethod::Incidents(precision));
            assert_eq!(plan.ranges, RangeMethod::Forecast);
        }
    }

    #[test]
    fn a_fixed_sample_size_or_engine_gets_plain_simulation_without_refinement() {
        let counted = Request {
            replications: Some(20_000_000),
            level: Preset::Quick,
            ..Request::default()
        };
        let named = Request {
            engine: EngineName::Simulate,
            ..Request::default()
        };
        for request in [counted, named] {
            let plan = plan(WITH_PROFILE, request, Purpose::Alone);
            assert_eq!(plan.central, CentralMethod::Single(SingleEngine::Simulate));
            assert_eq!(
                (plan.refinement, plan.ranges),
                (None, RangeMethod::Forecast)
            );
        }
    }
}
