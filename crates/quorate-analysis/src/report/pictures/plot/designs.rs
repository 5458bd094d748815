//! The designs of a run, each with a colour and a marker that it keeps in every chart.

use super::style::Style;
use quorate_core::grouping::distinct;

/// All designs of a run, whether a chart shows them or not.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Designs {
    /// The compared designs. The index selects the style.
    names: Vec<String>,
    /// The claims that they are compared with.
    claims: Vec<String>,
}

impl Designs {
    /// Designs in the order in which they first appear.
    pub fn new<'a>(names: impl Iterator<Item = &'a str>) -> Self {
        Designs {
            names: distinct(names).into_iter().map(str::to_owned).collect(),
            claims: Vec::new(),
        }
    }

    /// Adds a claim, which unlike a design has no colour.
    #[must_use]
    pub fn with_claim(mut self, name: &str) -> Self {
        self.claims.push(name.to_owned());
        self
    }

    pub(super) fn style(&self, name: &str) -> Style {
        match self.names.iter().position(|design| design == name) {
            Some(index) => Style::among(&self.names, index),
            None => Style::claim(),
        }
    }

    pub(super) fn has_claim(&self) -> bool {
        !self.claims.is_empty()
    }
}
