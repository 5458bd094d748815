//! A request with its defaults filled in, and what the caller needs the result for.
//!
//! A *record* is the result of one design. An uncertain input is a *range*, and a *forecast* gives the
//! means over the ranges. To *refine* a simulated mean is to replace it by a more precise one from
//! another engine.

use super::applicability;
use super::budget::Budget;
use super::engine::{Engine, EngineChoice};
use super::request::{Preset, Request};
use crate::execution::{RunConfig, RunError};
use quorate_core::scenario::Scenario;

/// Only searches among many variants cap the scenario's number of replications.
const NO_REPLICATION_CAP: u64 = u64::MAX;

/// What a record has to contain beside its means. Those are the same for every purpose, unless the
/// user fixes the sample size.
#[derive(Clone, Copy, PartialEq)]
pub enum Purpose {
    /// A single design, with all figures of its Markov chain if that is solved.
    Alone,
    /// Simulation runs that pair with those of other designs.
    Compared,
    /// A point of a sweep: like `Compared`, with all the configured replications.
    Point,
    /// Precise central values, from which the effects of changes are measured. They are refined also
    /// with a fixed sample size.
    Baseline,
    /// The months of all the configured replications. The means are refined also with a fixed sample
    /// size, but not if the user names an engine.
    Periods,
    /// The check of a stated availability: as for a comparison, but a small Markov chain is solved in
    /// full, also with a fixed sample size.
    Claim,
    /// The second attempt at a claim, which solves any chain that the command `run` would solve.
    UndecidedClaim,
}

/// What is asked of each design of one command.
#[derive(Clone, Copy)]
pub(crate) struct Task {
    pub choice: EngineChoice,
    pub config: RunConfig,
    pub budget: Budget,
    pub purpose: Purpose,
    /// Whether a few plain runs may replace the forecast of a large design, which would take minutes.
    pub is_quick: bool,
    /// Whether some design has a range, and the caller reads the means over the ranges.
    pub needs_forecast: bool,
}

impl Task {
    /// The `first` design of the command supplies the defaults of the request.
    pub fn new(request: &Request, first: &Scenario, purpose: Purpose) -> Result<Task, RunError> {
        let config = request.effort(first, NO_REPLICATION_CAP);
        Ok(Task {
            choice: request.asked()?,
            // Every record gets the full budget for refinement, so that all commands give the same
            // means. Only searches among many variants lower it later.
            budget: Budget {
                states: request.states.unwrap_or(Budget::ALONE.states),
                ..Budget::ALONE
            },
            purpose,
            // That shortcut changes the number of runs. So it is not for the row of a sweep, which
            // states its replications in advance. It also needs `takes_incidents`: the user has left
            // the sample size open, and a realistic failure profile makes the runs slow.
            is_quick: request.level == Preset::Quick
                && purpose != Purpose::Point
                && applicability::takes_incidents(first, &config),
            ..Task::of_baseline(&config)
        })
    }

    /// For callers that have a configuration but no request.
    pub fn of_baseline(config: &RunConfig) -> Task {
        Task {
            choice: EngineChoice {
                engine: Engine::Auto,
                counted: false,
            },
            config: *config,
            budget: Budget::ALONE,
            purpose: Purpose::Baseline,
            is_quick: false,
            needs_forecast: false,
        }
    }

    /// This task with this many replications. Its budgets for sampling grow by the same whole factor,
    /// so that refinement keeps up with the sample; they never shrink.
    #[must_use]
    pub fn sized(&self, replications: u64) -> Task {
        let times = (replications / self.config.replications).max(1);
        Task {
            config: RunConfig {
                replications,
                ..self.config
            },
            budget: Budget {
                split: times * self.budget.split,
                events: times * self.budget.events,
                ..self.budget
            },
            ..*self
        }
    }

    /// Whether other engines may improve on the means. As a rule, users who name an engine, a sample
    /// size or a precision get just that. Two purposes are exceptions.
    pub fn refines(&self) -> bool {
        let is_auto = self.choice.engine == Engine::Auto;
        match self.purpose {
            // The effect of every change is measured against these means, so they must be precise
            // whatever the options say.
            Purpose::Baseline => true,
            // The sample size is here the number of months to look at, and does not ask for a plain
            // mean. A named engine still does.
            Purpose::Periods => is_auto,
            _ => is_auto && !self.choice.counted && self.config.relative_error.is_none(),
        }
    }
}
