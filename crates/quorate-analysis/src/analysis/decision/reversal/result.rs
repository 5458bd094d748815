//! The results of the search for the inputs that would change the choice among designs, as a decision stores them.
//!
//! Each input is searched alone, over its *plausible* values: the range that the scenario states, or else a wide
//! one around the assumed value. Values are texts with units, as an override (`--set PATH=VALUE`) takes them.

use quorate_core::diagnostic::Diagnostic;
use serde::{Deserialize, Serialize};

/// A condition on one input under which another design is chosen. Its field names are JSON keys. Results of earlier
/// releases have only the first two.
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
    /// The confidence interval of the threshold, cut to the values that were searched.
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

/// A threshold on one input, and the side of it on which the choice changes.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Condition {
    /// The path by which an override sets the input.
    pub input: String,
    /// The threshold.
    pub value: String,
    /// Whether the choice changes above the value, and not below it.
    pub above: bool,
    /// The probability that the true value of the input lies on that side, by which reversals are ranked. It
    /// assumes a lognormal distribution whose 5th and 95th percentiles are the ends of the plausible values.
    pub probability: f64,
}

/// Why the choice changes: what happens to one design beyond the threshold.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Reason {
    pub design: String,
    pub change: Diagnostic,
}

/// An input whose plausible values were all searched. Without a reversal, the choice holds at both of their ends.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct SearchedInput {
    pub input: String,
    /// The lowest and the highest plausible value.
    pub between: [String; 2],
}

/// An input that could not be searched. It is reported, so that silence is not taken for a robust choice.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct UnsearchedInput {
    pub input: String,
    pub reason: Diagnostic,
}

/// A default of a template (a built-in design) that changes the choice at another plausible value, with no other
/// input changed. These are found in advance, and recorded with the template.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct DecisiveDefault {
    /// The path of its override, or `item.` and the name of a price.
    pub input: String,
    /// The default value.
    pub assumed: String,
    /// The value that changes the choice.
    pub value: String,
    /// The design that wins at that value.
    pub choice: String,
    /// The one that wins at the assumed value.
    pub instead_of: String,
    /// A command line that compares the two at that value.
    pub command: Option<String>,
}
