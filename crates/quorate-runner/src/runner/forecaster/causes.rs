//! Forecasts from incidents: samples each cause at the points of the input space, and fits its
//! frequency and its impact separately.

use super::fitted::Fitted;
use super::sampler::{Evaluation, Sample, Sampler, Samples};
use super::{Job, POINTS};
use crate::automaton::Nanos;
use crate::engine::causes::Mechanism;
use crate::engine::incidents::{Course, IncidentTotals, Stratum, StratumTotals};
use crate::estimate::surface::{Cause, Causes, Surface};
use crate::runner::incidents::{self, Incidents, Plan};
use crate::runner::outcome::EngineKind;
use crate::runner::{RunConfig, RunError};
use std::collections::BTreeMap;
use std::sync::Arc;

/// More forecasts than this that share a budget get fewer points, and variants fewer still: their
/// differences from the unchanged design are paired.
const FEW_FORECASTS: u64 = 4;
const FEWER_POINTS: usize = 48;
const VARIANT_POINTS: usize = 32;
/// The plain simulation of a point is cut to about this many events, but not below this share of
/// the horizon. The central run sets the level of each cause, so only the shape is affected.
const START_STATES: (f64, f64) = (1_500.0, 0.1);
/// The share of a central run's events that the incidents of one point get.
const EVENTS_PER_POINT: f64 = 1.0 / 48.0;

/// The estimate at the central values of each service whose incidents were sampled.
pub(super) type Sampled = BTreeMap<String, Arc<incidents::Sample>>;

impl Job<'_> {
    /// Fits the services that have a `central` estimate from incidents, by the same plan.
    pub(super) fn sample_incidents(
        &mut self,
        central: &Sampled,
        (sharing, is_variant): (u64, bool),
    ) -> Result<(), RunError> {
        let open = self.unfitted(&Vec::from_iter(central.keys().cloned()));
        let Some(first) = open.first() else {
            return Ok(());
        };
        let points = match sharing <= FEW_FORECASTS {
            true => POINTS,
            false if is_variant => VARIANT_POINTS,
            false => FEWER_POINTS,
        };
        let samples = (self.sampler).sample_incidents(points, &open, &central[first].plan)?;
        if !samples.failures.is_empty() {
            return Ok(());
        }
        for name in open {
            let (fraction, excess) = samples.failed_requests(&name, false);
            let causes = samples.causes(&name, &central[&name]);
            let points = samples.observations(Vec::new(), false);
            let fitted = Fitted {
                down: Surface::of_causes(points, &causes, &self.downtime_sigmas),
                requests: (fraction, Surface::fit(&excess, &self.sigmas)),
                engine: EngineKind::Simulate,
                solved: None,
            };
            self.fitted.insert(name, fitted);
        }
        Ok(())
    }

    /// Simulates what fails beyond the downtime, which incidents have given. That mostly follows the
    /// load of each day, so short replications suffice.
    pub(super) fn simulate_requests(&mut self, services: &[String]) -> Result<(), RunError> {
        let config = &mut self.sampler.config;
        config.horizon = config
            .horizon
            .min(Nanos::from_seconds(Nanos::SECONDS_PER_YEAR));
        let replications = (config.replications / 3).max(POINTS as u64);
        self.simulate(services, true, replications)
    }
}

impl Sampler<'_> {
    /// Samples the incidents of these services at the first `count` points, once at each.
    fn sample_incidents(
        &self,
        count: usize,
        services: &[String],
        plan: &Plan,
    ) -> Result<Samples, RunError> {
        let share = (START_STATES.0 / plan.plain_events()).clamp(START_STATES.1, 1.0);
        let config = RunConfig {
            horizon: Nanos::from_seconds(share * self.config.horizon.seconds()),
            ..self.config
        };
        let allocation = plan.over_ranges(EVENTS_PER_POINT);
        self.sample(count, &|point, drawn| {
            let part = self.part(drawn, services);
            let incidents = Incidents {
                scenario: &part,
                files: self.files,
                config: &config,
                observer: self.observer,
            };
            let totals = incidents.replicate(point as u64, &allocation)?;
            let totals = totals.map_err(|reason| RunError::Rare(reason.to_string()))?;
            let names = part.services.iter().map(|spec| spec.name.clone());
            Ok(evaluation(names, totals, config.horizon))
        })
    }
}

fn evaluation(
    services: impl Iterator<Item = String>,
    totals: IncidentTotals,
    horizon: Nanos,
) -> Evaluation {
    let sample = |(index, name): (usize, String)| {
        let mut sample = Sample::default();
        for service in totals.strata.iter().map(|one| &one.services[index]) {
            sample.add(&service.root_causes, service.failed_s);
        }
        sample.divide(horizon.seconds());
        sample.strata = Some((index, 1.0 / horizon.seconds()));
        (name, sample)
    };
    Evaluation {
        services: services.enumerate().map(sample).collect(),
        work: totals.events,
        strata: totals.strata,
    }
}

impl Samples {
    /// The causes of a service's downtime, whose replications at the central values are `central`.
    fn causes(&self, service: &str, central: &incidents::Sample) -> Causes {
        let zeros = || vec![0.0; self.evaluations.len()];
        let mut causes = Causes::new();
        let mut mechanisms: BTreeMap<(&str, Mechanism), Vec<f64>> = BTreeMap::new();
        for (point, evaluation) in self.evaluations.iter().enumerate() {
            let Some((index, per_second)) = evaluation.services[service].strata else {
                continue;
            };
            for one in &evaluation.strata {
                let cause = causes.entry(one.name.clone()).or_insert_with(|| Cause {
                    parent: parent(one, &evaluation.strata),
                    incidents: zeros(),
                    ..Cause::default()
                });
                cause.incidents[point] = one.incidents * per_second;
                for ((_, mechanism), seconds) in &one.services[index].root_causes.0 {
                    let values = mechanisms.entry((&one.name, *mechanism));
                    values.or_insert_with(zeros)[point] += seconds * per_second;
                }
            }
        }
        for ((name, _), values) in mechanisms {
            (causes.entry(name.to_owned()).or_default().mechanisms).push(values);
        }
        for (name, values) in &central.by_stratum {
            let cause = causes.entry(name.clone()).or_default();
            cause.central.clone_from(values);
            cause.central_incidents = central.incidents_per_s.get(name).copied().unwrap_or(0.0);
        }
        causes
    }
}

/// The name of the usual course from which a stratum deviates.
fn parent(one: &StratumTotals, all: &[StratumTotals]) -> Option<String> {
    let usual = Stratum {
        initiator: one.stratum.initiator,
        course: Course::Usual,
    };
    let parent = all.iter().find(|other| other.stratum == usual)?;
    (one.stratum != usual).then(|| parent.name.clone())
}
