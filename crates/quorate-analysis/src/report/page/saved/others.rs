//! The parts of the results of `claims` and `explain` that a report puts into words.

use crate::analysis::claims::Verdict;
use crate::analysis::explain::uncertainty::TargetSource;
use crate::data::words::Text;
use crate::estimate::Estimate;
use crate::runner::causes::{Causes, MechanismShare, RootCause};
use crate::runner::forecast::{BreakEven, Forecast, InputShare};
use crate::runner::incidents::Breakdown;
use crate::runner::incidents::risks::Risk;
use crate::runner::outcome::CauseShare;
use serde::Deserialize;

#[derive(Clone, Debug, Deserialize)]
pub struct Claims {
    #[serde(default)]
    pub claims: Vec<Claim>,
}

#[derive(Clone, Debug, Deserialize)]
pub struct Claim {
    pub document: Option<String>,
    pub text: String,
    pub verdict: Verdict,
    pub reason: Option<Text>,
    /// The reason in English, which is all that earlier releases saved.
    pub because: Option<String>,
}

/// Why one service is down.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
pub struct Reasons {
    pub service: String,
    pub downtime_s_per_year: Option<Estimate>,
    pub forecast: Option<Forecast>,
    #[serde(flatten)]
    pub causes: Causes,
    pub risks: Vec<Risk>,
    pub expected: Option<Breakdown>,
    pub attribution: Vec<CauseShare>,
    pub uncertainty: Option<Uncertainty>,
    pub sensitivity: Vec<Setting>,
    pub flips: Vec<Setting>,
}

#[derive(Clone, Debug, Deserialize)]
pub struct Setting {
    pub parameter: String,
}

#[derive(Clone, Debug, Deserialize)]
pub struct Uncertainty {
    pub inputs: Vec<InputShare>,
    pub decision: TargetOdds,
}

#[derive(Clone, Debug, Deserialize)]
pub struct TargetOdds {
    pub target: f64,
    pub target_source: TargetSource,
    pub target_probability: f64,
    pub break_evens: Vec<BreakEven>,
}

/// One outage that `explain` has followed.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
pub struct Outage {
    pub service: String,
    pub outage: Option<OutageSpan>,
    pub root_cause: Option<RootCause>,
    pub waited_for: Vec<Wait>,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
pub struct OutageSpan {
    pub number: Option<u64>,
    pub lasted_s: Option<f64>,
    pub is_over: bool,
}

#[derive(Clone, Debug, Deserialize)]
pub struct Wait {
    pub words: Option<String>,
    #[serde(flatten)]
    pub mechanism: MechanismShare,
}
