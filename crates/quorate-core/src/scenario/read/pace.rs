//! `failure_pace`, `repair_pace` and the `pace` of transitions.

use crate::scenario::document::{Item, Value};
use crate::scenario::error::Result;
use crate::scenario::expression;
use crate::scenario::maintenance::LocatedCondition;
use crate::scenario::pace::{Applies, FactorSpec, PaceRule};
use crate::scenario::parameters::{in_expression, located_set, parsed};
use crate::scenario::reader::{self, Reader};

/// The largest constant rate multiplier.
const MAX_MULTIPLIER: f64 = 1e6;
/// The maximum number of rules in one list.
const MAX_RULES: usize = 100;

/// Reads a list of rules: `[{ in = "pair.spare", times = 0.1 }, ...]`.
pub fn rules(table: &Reader<'_>, key: &str) -> Result<Vec<PaceRule>> {
    let Some(item) = table.item(key) else {
        return Ok(Vec::new());
    };
    if !matches!(item.value, Value::Array(_)) {
        return Ok(vec![PaceRule {
            applies: Applies::Always,
            times: times(item)?,
        }]);
    }
    let list = reader::list_up_to(item, MAX_RULES)?;
    list.iter().map(rule).collect()
}

fn rule(item: &Item) -> Result<PaceRule> {
    let table = Reader::new(item, "a rate multiplier")?;
    let applies = match (table.item("in"), table.item("if")) {
        (Some(set), None) => Applies::In(located_set(set)?),
        (None, Some(test)) => Applies::If(condition(test)?),
        (None, None) => Applies::Always,
        (Some(_), Some(test)) => {
            let message = "a rate multiplier takes `in` (which nodes) or `if` (when), not both";
            return Err(test
                .error(message, "remove one of the two")
                .help("write two rules: the factors of all rules that apply are multiplied"));
        }
    };
    let rule = PaceRule {
        applies,
        times: times(table.required("times")?)?,
    };
    table.finish()?;
    Ok(rule)
}

/// Reads a condition with its place.
pub fn condition(item: &Item) -> Result<LocatedCondition> {
    Ok(LocatedCondition {
        expression: parsed(item, expression::parse_condition)?,
        origin: item.origin.clone(),
    })
}

/// Reads a rate multiplier: a number, a count, or a quotient of counts.
pub fn times(item: &Item) -> Result<FactorSpec> {
    let Value::Text(text) = &item.value else {
        let number = reader::number(item)?;
        if (0.0..=MAX_MULTIPLIER).contains(&number) {
            return Ok(FactorSpec::Number(number));
        }
        let message = format!("a rate multiplier of {number} is out of range");
        return Err(item.error(message, format!("must be between 0 and {MAX_MULTIPLIER:e}")));
    };
    let count = |part: &str, offset: usize| {
        expression::parse_count(part).map_err(|error| {
            let span = error.span.start + offset..error.span.end + offset;
            in_expression(&item.origin, &span, error.message, error.help)
        })
    };
    let (top, bottom) = match text.split_once('/') {
        Some((top, bottom)) => (count(top, 0)?, Some(count(bottom, top.len() + 1)?)),
        None => (count(text, 0)?, None),
    };
    Ok(FactorSpec::Counts(top, bottom, item.origin.clone()))
}
