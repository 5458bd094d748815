//! The assumed defaults that reverse the choice of a template: `models/*/*decisive.toml`.
//!
//! `.ci/long defaults` writes these files. See docs/contributing/algorithms.md#assumed-defaults.

use super::{FILES, File};
use serde::{Deserialize, Serialize};

/// The `input` of a price is this, and the name of its item in the price list.
pub const PRICE_PREFIX: &str = "item.";

#[derive(Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct DecisiveDefaults {
    pub template: String,
    /// The size that wins with all defaults, as `--nodes` takes it.
    pub choice: String,
    /// The size with the next lowest total.
    pub rival: String,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub reversed_by: Vec<ReversingValue>,
}

/// A plausible value of one default, at which the rival wins.
#[derive(Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ReversingValue {
    /// The path of its override, or a price.
    pub input: String,
    /// The default; of a range, its centre.
    pub assumed: String,
    pub value: String,
}

/// The record of the template with this name.
pub fn of(template: &str) -> Option<DecisiveDefaults> {
    // Most files need no parsing to be ruled out.
    let candidates = files().filter(|file| file.text.contains(template));
    let mut records = candidates.map(File::parse::<DecisiveDefaults>);
    records.find(|record| record.template == template)
}

fn files() -> impl Iterator<Item = &'static File> {
    FILES
        .iter()
        .filter(|file| file.name.ends_with("decisive.toml"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::template::Template;

    #[test]
    fn every_record_belongs_to_a_template() {
        let records = Vec::from_iter(files().map(File::parse));
        assert!(!records.is_empty());
        for DecisiveDefaults { template, .. } in records {
            assert!(Template::named(&template).is_some(), "{template}");
        }
    }
}
