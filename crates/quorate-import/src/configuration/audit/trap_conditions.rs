//! Evaluates the conditions of [traps](super::traps) on a scenario.

use crate::data::parameters::{self, Trap};
use crate::scenario::document::{Item, Value as Toml};
use crate::scenario::{ProtocolSpec, Scenario, Target, units};
use minijinja::value::Serde;
use minijinja::{Value, context};
use serde_json::{Map, Value as Json};

/// The traps that the protocols of a scenario trigger.
pub fn triggered(scenario: &Scenario) -> Result<Vec<(&ProtocolSpec, &'static Trap)>, String> {
    let mut found = Vec::new();
    let environment = super::environment();
    for protocol in &scenario.protocols {
        let facts = facts(scenario, protocol);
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

/// What a condition can use.
fn facts(scenario: &Scenario, protocol: &ProtocolSpec) -> Value {
    let mut values = Json::Object(Map::new());
    for (path, parameter) in protocol.parameters.iter() {
        let mut at = &mut values;
        for key in path.split('.') {
            if !at.is_object() {
                *at = Json::Object(Map::new());
            }
            at = &mut at[key];
        }
        *at = amount(&parameter.item);
    }
    let target = Target::Protocol(protocol.name.clone());
    let operators = scenario.operators.iter().filter(|one| one.target == target);
    let release = protocol.parameters.release().cloned();
    let release_at_least =
        move |text: &str| release.as_ref().is_some_and(|own| own.is_at_least(text));
    context! {
        p => Value::from(Serde(values)),
        kind => protocol.parameters.preset(),
        nodes => protocol.nodes.len(),
        actions => Vec::from_iter(operators.map(|one| one.action.clone())),
        release_at_least => Value::from_function(release_at_least),
    }
}

/// A value with times in seconds and sizes in bytes.
fn amount(item: &Item) -> Json {
    match &item.value {
        Toml::Text(text) => {
            let number = units::duration_s(text).or_else(|_| units::bytes(text));
            match number.ok().filter(|number| number.is_finite()) {
                Some(number) => number.into(),
                None => text.as_str().into(),
            }
        }
        Toml::Integer(number) => (*number).into(),
        Toml::Float(number) => (*number).into(),
        Toml::Boolean(flag) => (*flag).into(),
        Toml::Array(items) => items.iter().map(amount).collect(),
        Toml::Table(table) => {
            let entries = table.entries.iter();
            Json::Object(
                entries
                    .map(|one| (one.key.clone(), amount(&one.item)))
                    .collect(),
            )
        }
    }
}
