//! Assembles the record of a design from the values of its estimators and experiments.
//!
//! The *record* is the whole result of a design. An uncertain input is a *range*. Figures "at the
//! central values" take each range at its centre, and a *forecast* averages over the ranges.

use super::failover::Crashes;
use super::forecasts::ForecastResult;
use super::recovery::DisasterRecovery;
use super::run::RunOutcome;
use quorate_core::diagnostic::{Diagnosed, Diagnostic};
use quorate_core::scenario::Scenario;
use std::collections::BTreeMap;

/// Which warnings about the design itself a record lists.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct DesignWarnings {
    /// Those from reading the scenario, and the note that it is a static k-of-n model, in which nothing
    /// reacts to a failure.
    pub of_scenario: bool,
    /// What the model assumes about an overload, if one occurred.
    pub of_overload: bool,
}

/// The crash trials by service, or the warnings that say why there are none.
pub(crate) type FailoverResult = Result<BTreeMap<String, Crashes>, Vec<Diagnostic>>;

/// The RPO, RTO and permanent loss of each data set, with the warnings about them.
#[derive(Default)]
pub(crate) struct RecoveryResult {
    pub data_sets: Vec<DisasterRecovery>,
    pub cautions: Vec<Diagnostic>,
}

/// All that was found out about a design. What the caller did not ask for is none.
pub(crate) struct RecordParts {
    pub central: RunOutcome,
    pub forecasts: Option<ForecastResult>,
    pub failover: Option<FailoverResult>,
}

impl RunOutcome {
    /// The diagnostics of the parts keep this order, so the most basic come first.
    pub(crate) fn assemble(
        parts: RecordParts,
        scenario: &Scenario,
        warnings: DesignWarnings,
    ) -> RunOutcome {
        let mut record = parts.central.described(scenario, warnings);
        if let Some(forecasts) = parts.forecasts {
            record = record.with_forecasts(forecasts);
        }
        let was_overloaded =
            (record.load.as_ref()).is_some_and(|load| load.overload.estimate > 0.0);
        if warnings.of_overload && was_overloaded {
            // These warnings apply at any utilisation above 1, so the true peak is not needed.
            let peak_utilisation = f64::INFINITY;
            record.diagnose(scenario.overload_warnings(peak_utilisation));
        }
        match parts.failover {
            Some(Ok(mut crashes)) => {
                for (name, service) in &mut record.services {
                    service.crashes = crashes.remove(name);
                }
            }
            Some(Err(warnings)) => record.diagnose(warnings),
            None => {}
        }
        record
    }

    /// An assembled record with the recovery of its data, which draws on its lost writes.
    #[must_use]
    pub(crate) fn with_recovery(mut self, recovery: RecoveryResult) -> RunOutcome {
        self.disaster_recovery = recovery.data_sets;
        self.diagnose(recovery.cautions);
        self
    }

    /// A run at the central values with its labels and the sentences on its main causes of downtime.
    /// This must follow any refinement of the means, which can change those causes.
    #[must_use]
    pub(crate) fn described(self, scenario: &Scenario, warnings: DesignWarnings) -> RunOutcome {
        let record = self.in_words(scenario);
        if warnings.of_scenario {
            let of_scenario = scenario.diagnostics.iter().cloned();
            // `of` adds the note on a static k-of-n model, if the scenario is one.
            record.with_diagnostics(of_scenario).of(scenario)
        } else {
            record
        }
    }

    /// This record, with those of the diagnostics appended that it does not have yet.
    #[doc(hidden)]
    #[must_use]
    pub fn with_diagnostics(mut self, more: impl IntoIterator<Item = Diagnostic>) -> RunOutcome {
        self.diagnose(more);
        self
    }

    /// This record, with these diagnostics before all others.
    #[doc(hidden)]
    #[must_use]
    pub fn with_first_diagnostics(
        mut self,
        first: impl IntoIterator<Item = Diagnostic>,
    ) -> RunOutcome {
        self.edit_diagnostics(|all| drop(all.splice(0..0, first)));
        self
    }

    /// This record, marked as stopped before it was complete. The `warning` says what is missing.
    #[doc(hidden)]
    #[must_use]
    pub fn cut_short(self, warning: Option<Diagnostic>) -> RunOutcome {
        let record = RunOutcome {
            interrupted: true,
            ..self
        };
        record.with_first_diagnostics(warning)
    }
}
