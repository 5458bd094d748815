//! What a service's mean downtime consists of, and the writes that are lost with it.

use super::replications::Replications;
use super::risks::{self, Risk};
use crate::automaton::Nanos;
use crate::estimate::Estimate;
use crate::model::Model;
use crate::runner::causes::{Causes, Names};
use crate::runner::data_loss::{self, LostWrites};
use crate::runner::outcome::{CauseShare, ServiceOutcome};
use crate::runner::rare::attribution;
use crate::scenario::Scenario;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The components of a mean downtime. Its JSON keys match those of the central estimate.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Breakdown {
    #[serde(flatten)]
    pub causes: Causes,
    pub attribution: Vec<CauseShare>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub risks: Vec<Risk>,
    #[serde(flatten, skip_serializing_if = "Option::is_none")]
    pub lost_writes: Option<LostWrites>,
    /// The lost writes of each replicated system.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub data_loss: BTreeMap<String, LostWrites>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub planned_downtime_s_per_year: Option<Estimate>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub outages_per_year: Option<Estimate>,
}

impl Breakdown {
    pub(crate) fn of<const W: usize>(
        runs: Replications<'_>,
        service: usize,
        scenario: &Scenario,
        model: &Model<W>,
        names: &Names,
    ) -> Breakdown {
        let sum = runs.sum(service);
        let systems = data_loss::systems_of(model, service);
        Breakdown {
            causes: if sum.root_causes.0.is_empty() && sum.down_s > 0.0 {
                Causes::unknown()
            } else {
                names.causes(&sum.root_causes)
            },
            attribution: attribution(model.services()[service].blame.causes(), &sum.cause_s),
            outages_per_year: Some(runs.per_year(
                &|totals| totals.services[service].outages,
                runs.largest(|totals| totals.outages[service]),
            )),
            risks: risks::table(runs, service, scenario, names),
            lost_writes: (!systems.is_empty()).then(|| runs.lost_writes(&systems)),
            data_loss: systems
                .iter()
                .map(|system| {
                    (
                        model.replicated()[*system].name.clone(),
                        runs.lost_writes(&[*system]),
                    )
                })
                .collect(),
            planned_downtime_s_per_year: (!scenario.maintenances.is_empty()).then(|| {
                let largest_s = runs.largest(|totals| totals.failed[service].largest);
                runs.per_year(&|totals| totals.services[service].planned_s, largest_s)
            }),
        }
    }
}

/// These explain the headline: the mean over the ranges, or without a forecast the central estimate.
impl ServiceOutcome {
    #[doc(hidden)]
    pub fn expected_s_per_year(&self) -> Estimate {
        let forecast = self.expected.as_ref().and(self.forecast.as_ref());
        forecast.map_or(self.downtime_s_per_year, |forecast| {
            forecast
                .expected(self.unavailability.confidence)
                .scaled(Nanos::SECONDS_PER_YEAR)
        })
    }

    #[doc(hidden)]
    pub fn expected_causes(&self) -> &Causes {
        self.expected
            .as_ref()
            .map_or(&self.causes, |expected| &expected.causes)
    }

    #[doc(hidden)]
    pub fn expected_risks(&self) -> &[Risk] {
        self.expected
            .as_ref()
            .map_or(&self.risks, |expected| &expected.risks)
    }

    #[doc(hidden)]
    pub fn expected_lost_writes(&self) -> Option<LostWrites> {
        self.expected
            .as_ref()
            .and_then(|expected| expected.lost_writes)
            .or(self.lost_writes)
    }
}
