//! The level at which a forecast drew its uncertain inputs, as results record it.
//!
//! An *incident* lasts from a fault until the cluster is *healthy* again: it has recovered in full,
//! which takes longer than for the service to be up. Most inputs only scale a rate, a duration or a
//! probability, so each simulated incident can draw its own values within one model. That is preferred,
//! because it gives far more draws for the same work. It assumes that the cluster is usually healthy,
//! and that the downtime is a smooth function of the inputs. Otherwise each draw gets a model of its
//! own.

use serde::{Deserialize, Serialize};

/// Where the uncertain inputs were drawn.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum DrawLevel {
    /// Each incident drew its own, in one model.
    Incident,
    /// Some were drawn per incident, and the others per model.
    Both,
    /// Each draw had a model of its own, as in all results of earlier releases.
    #[default]
    Model,
}

/// Why inputs were drawn per model, instead of the cheaper way, per incident.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum LevelReason {
    /// Each model is solved exactly, so no incidents are sampled.
    Solved,
    /// The inputs change more than the rates, durations and probabilities that an incident can scale.
    ChangesModel,
    /// The downtime changes abruptly with the inputs, which a smooth fit to incidents would miss.
    Threshold,
    /// Much of the downtime lies at inputs that leave the cluster often unhealthy, whereas incidents
    /// start from a healthy one.
    OftenUnhealthy,
    /// Some faults stay unrepaired while the cluster counts as healthy, so the state from which an
    /// incident starts depends on the inputs too.
    LatentFaults,
    /// Some outages last for much of the horizon, so they are no brief, separate incidents.
    PermanentOutages,
    /// The mean is many times the value at the central inputs. It comes from extreme inputs, at which
    /// one shared model is a poor approximation.
    Skewed,
}

/// How a forecast drew its inputs.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
#[non_exhaustive]
pub struct InputLevel {
    /// Whether they were drawn per incident, per model, or both.
    pub level: DrawLevel,
    /// Why some or all were drawn per model.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reason: Option<LevelReason>,
    /// With both levels, the inputs that were drawn per model.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub per_model: Vec<String>,
    /// If incidents drew inputs: the share of the time in which the cluster is not healthy, averaged
    /// over the draws with their downtime as weight. The smaller it is, the better the assumption
    /// holds.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unhealthy_share: Option<f64>,
}
