//! What a service's mean downtime consists of, and the writes that are lost with it.

use super::causes::CauseShare;
use super::causes::Causes;
use super::data_loss::LostWrites;
use super::loss_sizes::LossSizes;
use super::risks::Risk;
use quorate_engine::estimate::Estimate;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The components of a mean downtime, such as the mean over the uncertain inputs. Its JSON keys match
/// those of the estimate at their central values, so that programs read both alike.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Breakdown {
    /// The downtime by the event that began each outage, and by what the service then waited for.
    #[serde(flatten)]
    pub causes: Causes,
    /// The same downtime by symptom: the part of the service's up-condition that was false.
    pub attribution: Vec<CauseShare>,
    /// The risk table: for each kind of incident, its frequency and its downtime.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub risks: Vec<Risk>,
    /// The acknowledged writes that the service loses in a year, if they were counted.
    #[serde(flatten, skip_serializing_if = "Option::is_none")]
    pub lost_writes: Option<LostWrites>,
    /// The same losses by system, divided into usual and large ones.
    #[serde(flatten)]
    pub loss_sizes: LossSizes,
    /// The lost writes of each replicated system.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub data_loss: BTreeMap<String, LostWrites>,
    /// The part of the downtime that is planned maintenance.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub planned_downtime_s_per_year: Option<Estimate>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub outages_per_year: Option<Estimate>,
}
