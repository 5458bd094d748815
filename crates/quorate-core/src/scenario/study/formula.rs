//! Conditions and costs of a study. Paths stand for their values: numbers, times in seconds, shares,
//! texts.

use super::Dimension;
use crate::scenario::document::Item;
use crate::scenario::error::Result;
use crate::scenario::{reader, units};
use minijinja::{Environment, UndefinedBehavior, Value};
use std::collections::BTreeMap;

/// The longest formula, in characters. Compiling one takes time by the square of its length.
const MAX_LENGTH: usize = 10_000;

/// Evaluates a formula at each point. `what` names it in errors.
pub(super) fn at_points(
    item: &Item,
    what: &str,
    dimensions: &[Dimension],
    points: &[Box<[u32]>],
) -> Result<Vec<Value>> {
    let paths: Vec<&str> = dimensions.iter().map(|dim| dim.path.as_str()).collect();
    let to_error = |error: minijinja::Error| {
        let help = format!(
            "use numbers and the paths that the study varies: {}",
            paths.join(", ")
        );
        item.error(format!("this is not a valid {what}: {error}"), "here")
            .help(help)
    };
    let text = reader::text(item)?;
    let length = text.chars().count();
    if length > MAX_LENGTH {
        let message = format!("this {what} has {length} characters; the limit is {MAX_LENGTH}");
        return Err(item
            .error(message, "too long")
            .help("test many values at once with `PATH in [1, 2, 3]`, or split the study"));
    }
    let written = with_variables(text, &paths);
    let mut environment = Environment::new();
    environment.set_undefined_behavior(UndefinedBehavior::Strict);
    let formula = environment.compile_expression(&written).map_err(to_error)?;
    let at = |point: &[u32]| {
        let mut values = BTreeMap::new();
        for (index, (value, dim)) in point.iter().zip(dimensions).enumerate() {
            let text = &dim.values[*value as usize];
            let other = || {
                text.parse::<bool>()
                    .map_or_else(|_| text.into(), Value::from)
            };
            values.insert(
                format!("value_{index}"),
                amount(text).map_or_else(other, Value::from),
            );
        }
        formula.eval(values).map_err(to_error)
    };
    points.iter().map(|point| at(point)).collect()
}

/// The formula with a variable for each path that is a word of its own, outside of quotes.
fn with_variables(mut rest: &str, paths: &[&str]) -> String {
    let in_word = |sign: char| sign.is_alphanumeric() || "_.".contains(sign);
    let mut written = String::new();
    while let Some(first) = rest.chars().next() {
        let fits = |index: &usize| {
            let after = rest
                .strip_prefix(paths[*index])
                .filter(|_| !paths[*index].is_empty());
            after.is_some_and(|after| !after.starts_with(in_word))
        };
        if let Some(index) = (0..paths.len())
            .filter(fits)
            .max_by_key(|index| paths[*index].len())
        {
            written += &format!("value_{index}");
            rest = &rest[paths[index].len()..];
            continue;
        }
        let end = match first {
            '"' | '\'' => rest[1..].find(first).map(|inner| inner + 2),
            _ if in_word(first) => rest.find(|sign| !in_word(sign)),
            _ => Some(first.len_utf8()),
        };
        let (word, after) = rest.split_at(end.unwrap_or(rest.len()));
        written += word;
        rest = after;
    }
    written
}

/// A value as a number: a time in seconds, a percentage as a share.
pub fn amount(text: &str) -> Option<f64> {
    let number = text.parse::<f64>().ok().filter(|number| number.is_finite());
    let number = number.or_else(|| units::mean_s(text).ok());
    number.or_else(|| units::share(text).ok())
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    #[test]
    fn only_whole_paths_outside_string_literals_become_variables() {
        let text = "nodes>2 and scenario == 'three-nodes.toml' or a.nodes";
        let written = with_variables(text, &["nodes", "scenario", "a"]);
        assert_eq!(
            written,
            "value_0>2 and value_1 == 'three-nodes.toml' or a.nodes"
        );
    }

    proptest! {
        #[test]
        fn nothing_but_paths_is_changed(text in "[ab서.'\" <≥-]{0,24}") {
            let written = with_variables(&text, &["a.b", "서", ""]);
            prop_assert_eq!(written.replace("value_0", "a.b").replace("value_1", "서"), text);
        }
    }
}
