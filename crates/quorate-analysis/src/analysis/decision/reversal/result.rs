//! What the search has found, as a decision stores it.

use quorate_core::diagnostic::Diagnostic;
use serde::{Deserialize, Serialize};

/// A condition on one input under which the rule chooses otherwise. Its field names are JSON keys.
/// Results of earlier releases have only the first two.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Reversal {
    pub condition: Condition,
    /// The design that wins beyond the value. None if none of those compared will do.
    pub choice: Option<String>,
    /// The value of the input in the comparison; of a range, its centre.
    #[serde(default)]
    pub assumed: Option<String>,
    /// The ends of that range. The comparison averages over it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub assumed_range: Option<[String; 2]>,
    /// The values between which sampling error leaves the boundary, as far as those were searched.
    #[serde(default)]
    pub interval: Option<[String; 2]>,
    /// Whether that interval goes on beyond the searched values.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_interval_cut: bool,
    #[serde(default)]
    pub reason: Option<Reason>,
    /// A command line that shows the designs on both sides of the value.
    #[serde(default)]
    pub command: Option<String>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Condition {
    /// The path of its override.
    pub input: String,
    /// As that override takes it.
    pub value: String,
    /// Whether the choice changes above the value, and not below it.
    pub above: bool,
    /// That the input lies beyond the value, if nine in ten of its values are plausible ones.
    pub probability: f64,
}

/// What changes for one design beyond the value.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Reason {
    pub design: String,
    pub change: Diagnostic,
}

/// An input whose plausible values were all searched.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct SearchedInput {
    pub input: String,
    pub between: [String; 2],
}

/// An input of the designs of which the search can say nothing.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct UnsearchedInput {
    pub input: String,
    pub reason: Diagnostic,
}

/// An assumption of a template that reverses its choice at a plausible value, with no other input changed.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct DecisiveDefault {
    /// The path of its override, or `item.` and the name of a price.
    pub input: String,
    pub assumed: String,
    pub value: String,
    /// The design that wins at that value.
    pub choice: String,
    /// The one that wins at the assumed value.
    pub instead_of: String,
    /// A command line that compares the two at that value.
    pub command: Option<String>,
}
