//! Evaluates the conditions of [traps](super::traps) on a scenario.

use crate::data::parameters::{self, Trap};
use crate::scenario::{ProtocolSpec, Scenario, facts};

/// The traps that the protocols of a scenario trigger.
pub fn triggered(scenario: &Scenario) -> Result<Vec<(&ProtocolSpec, &'static Trap)>, String> {
    let mut found = Vec::new();
    let environment = super::environment();
    for protocol in &scenario.protocols {
        let facts = facts::of(scenario, protocol);
        for trap in &parameters::of(&protocol.kind).trap {
            let when = environment.compile_expression(&trap.when);
            let when = when.map_err(|error| format!("rule {}: {error:#}", trap.code))?;
            // A value of another type than the rule expects, such as a distribution, is no finding.
            if when.eval(&facts).is_ok_and(|value| value.is_true()) {
                found.push((protocol, trap));
            }
        }
    }
    Ok(found)
}
