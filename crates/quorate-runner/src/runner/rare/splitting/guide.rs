//! Splitting of many scenarios that differ only in their numbers. The cut sets are searched once,
//! and only the splitting factors are tuned for each.

use super::{Runner, failed, splitter};
use crate::engine::SimulationError;
use crate::engine::branch::{CutLimits, Cuts};
use crate::engine::rare::{Levels, Totals, TreeError};
use crate::model::{Model, with_width};
use crate::runner::{ProgressObserver, RunConfig, RunError};
use crate::scenario::{Files, Scenario};

/// The share of the events that the pilot run takes.
const PILOT_SHARE: f64 = 0.25;

/// The importance function of services that share their cut sets.
pub(in crate::runner) struct Guide {
    /// The services, by their index.
    pub services: Vec<usize>,
    /// Whether single events take them down too. Splitting samples those no better than simulation.
    pub has_single_causes: bool,
    needed: u128,
    levels: Levels,
    structure: (usize, usize),
}

/// Levels refer to timers and distributions by index, so their numbers must not change.
fn structure<const W: usize>(model: &Model<W>) -> (usize, usize) {
    let blueprint = model.blueprint();
    (blueprint.timer_count(), blueprint.distributions().len())
}

/// Guides towards the outages that need several events, for the services that have such outages.
pub(in crate::runner) fn guides(
    scenario: &Scenario,
    files: &dyn Files,
    config: &RunConfig,
    observer: &dyn ProgressObserver,
) -> Result<Vec<Guide>, RunError> {
    with_width!(scenario, W => Runner::<W>::new(scenario, files, config, observer)?.guides())
}

/// Simulates replications with these indices until about `events` events are spent. Also returns
/// the events of the pilot run. Returns none if one replication exceeds `config.max_events`.
pub(in crate::runner) fn guided(
    scenario: &Scenario,
    files: &dyn Files,
    guide: &Guide,
    replications: impl Iterator<Item = u64>,
    events: u64,
    (config, observer): (&RunConfig, &dyn ProgressObserver),
) -> Result<Option<(Vec<Totals>, u64)>, RunError> {
    with_width!(scenario, W => {
        Runner::<W>::new(scenario, files, config, observer)?.guided(guide, replications, events)
    })
}

impl<const W: usize> Runner<'_, W> {
    /// Where single events stop a cluster, sets of three or more add little and are slow to search.
    fn leading_cuts(&self, service: usize) -> Result<Cuts, RunError> {
        let all = CutLimits::default();
        if !self.scenario.protocols.is_empty() {
            let pairs = self.cuts(service, CutLimits { order: 2, ..all })?;
            if pairs.cuts.iter().any(|cut| cut.len() < 2) {
                return Ok(pairs);
            }
        }
        self.cuts(service, all)
    }

    fn guides(&self) -> Result<Vec<Guide>, RunError> {
        let mut guides = Vec::new();
        for mut group in self.groups(&|service| self.leading_cuts(service))? {
            let has_single_causes = group.cuts.cuts.iter().any(|cut| cut.len() < 2);
            group.cuts.cuts.retain(|cut| cut.len() > 1);
            if !group.cuts.cuts.is_empty() {
                let model = self.model(group.needed)?;
                guides.push(Guide {
                    levels: self.untuned(&group, &model),
                    structure: structure(&model),
                    services: group.services,
                    has_single_causes,
                    needed: group.needed,
                });
            }
        }
        Ok(guides)
    }

    fn guided(
        &self,
        guide: &Guide,
        replications: impl Iterator<Item = u64>,
        events: u64,
    ) -> Result<Option<(Vec<Totals>, u64)>, RunError> {
        let (model, stop) = (self.model(guide.needed)?, self.observer.stop());
        if structure(&model) != guide.structure {
            let message = "the structure of the model depends on its inputs";
            return Err(RunError::Rare(message.to_owned()));
        }
        let pilot_events = (PILOT_SHARE * events as f64) as u64;
        let pilot = splitter(&model, guide.levels.clone(), self.config).heeding(stop);
        let tuned = pilot.tune_within(pilot_events.max(1));
        let Some((levels, tuning_events)) = within_limit("the pilot run", tuned)? else {
            return Ok(None);
        };
        let splitter = splitter(&model, levels, self.config).heeding(stop);
        let mut splitter = splitter.tracing(self.sources.clone());
        let (mut all, mut spent) = (Vec::new(), pilot_events);
        for replication in replications {
            let result = splitter.replicate(replication);
            let Some(totals) = within_limit(&format!("replication {replication}"), result)? else {
                return Ok(None);
            };
            // A replication without events still takes time.
            spent += totals.events + 30;
            all.push(totals);
            if spent >= events {
                break;
            }
        }
        Ok(Some((all, tuning_events)))
    }
}

/// Turns the errors that mean too many events into none.
fn within_limit<T>(what: &str, result: Result<T, TreeError>) -> Result<Option<T>, RunError> {
    match result {
        Ok(value) => Ok(Some(value)),
        Err(
            TreeError::TooLarge { .. } | TreeError::Play(SimulationError::TooManyEvents { .. }),
        ) => Ok(None),
        Err(error) => Err(failed(what, error)),
    }
}
