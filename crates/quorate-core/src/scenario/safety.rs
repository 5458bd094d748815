//! The audit rules that a scenario triggers: `[[trap]]` in `models/*/metadata.toml`.

use super::{ProtocolSpec, Scenario, facts};
use crate::data::parameters::{self, Trap};
use crate::data::words::Text;
use crate::diagnostic::{Diagnostic, message};
use serde::{Deserialize, Serialize};
use std::cell::LazyCell;

/// A setting of which `audit` warns that it puts data at risk.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct DataRisk {
    /// The code of the audit rule.
    pub code: String,
    /// The protocol instance that has the setting.
    pub system: String,
    text: Text,
    fix: Text,
}

impl DataRisk {
    /// What can happen, as a clause.
    #[doc(hidden)]
    pub fn consequence(&self) -> Diagnostic {
        message("data-risk")
            .value("rule", &self.code)
            .value("text", &self.text)
    }

    /// The sentence that says what to change.
    #[doc(hidden)]
    pub fn fix(&self) -> Diagnostic {
        message("data-risk-fix")
            .value("system", &self.system)
            .value("fix", &self.fix)
    }

    /// For an answer that keeps the setting.
    #[doc(hidden)]
    pub fn warning(&self) -> Diagnostic {
        Diagnostic::warning("design-risks-data")
            .value("risk", self.consequence())
            .value("fix", self.fix())
    }

    /// Whether the advice catalogue has a change that removes it.
    #[doc(hidden)]
    pub fn has_change(&self) -> bool {
        parameters::traps().any(|(_, trap)| trap.code == self.code && trap.change.is_some())
    }
}

pub fn triggered(scenario: &Scenario) -> Vec<(&ProtocolSpec, &'static Trap)> {
    triggered_among(scenario, |_| true)
}

pub fn data_risks(scenario: &Scenario) -> Vec<DataRisk> {
    let warnings = triggered_among(scenario, |trap| {
        trap.data && trap.severity.as_str() != Some("note")
    });
    let risk = |(protocol, trap): (&ProtocolSpec, &Trap)| DataRisk {
        code: trap.code.clone(),
        system: protocol.name.clone(),
        text: trap.text.clone(),
        fix: trap.write.clone(),
    };
    warnings.into_iter().map(risk).collect()
}

/// A risk of a scenario that is not among the `existing` ones.
pub fn new_risk(scenario: &Scenario, existing: &[DataRisk]) -> Option<DataRisk> {
    data_risks(scenario)
        .into_iter()
        .find(|risk| !existing.contains(risk))
}

fn triggered_among(
    scenario: &Scenario,
    is_wanted: fn(&Trap) -> bool,
) -> Vec<(&ProtocolSpec, &'static Trap)> {
    let mut traps = Vec::new();
    for protocol in &scenario.protocols {
        let facts = LazyCell::new(|| facts::of(scenario, protocol));
        for trap in &parameters::of(&protocol.kind).trap {
            // A value of another type than the rule expects, such as a distribution, is no finding.
            if is_wanted(trap) && facts::holds(&trap.when, &facts).unwrap_or(false) {
                traps.push((protocol, trap));
            }
        }
    }
    traps
}
