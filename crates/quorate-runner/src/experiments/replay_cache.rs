//! Replays fault scripts for the checking of claims, and records the trajectory (the states over time) of one
//! service or condition. A claim is a statement about a design, such as that a service survives some fault.
//!
//! Each replay runs on a *sliced* model, which has only the parts that its subject depends on. Models and
//! trajectories are cached.

use super::event_loops;
use super::trajectory;
use crate::execution::pool::Pool;
use crate::execution::{RunError, parallel};
pub use crate::experiments::trajectory::{ServiceTrajectory, is_served};
use quorate_core::diagnostic::Diagnostic;
use quorate_core::scenario::error::Origin;
use quorate_core::scenario::expression::Condition;
use quorate_core::scenario::faults::FaultScript;
use quorate_core::scenario::gray::warnings;
use quorate_core::scenario::{Files, Scenario, ServiceSpec};
use quorate_engine::engine::event_loop::EventLoop;
use quorate_engine::engine::replay::Plan;
use quorate_engine::engine::solve::stop::check_cancelled;
use quorate_model::model::{Model, build, with_width};
use std::collections::HashMap;
use std::collections::hash_map::Entry;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

/// The index of the subject among the services of a sliced model, which has no other.
const SUBJECT: usize = 0;

/// A design that claims refer to, ready to run.
pub struct ReplayDesign<'a> {
    /// Its name in the claims.
    pub name: String,
    /// Its scenario.
    pub scenario: Scenario,
    /// Where the scenario finds its files.
    pub files: &'a dyn Files,
}

impl ReplayDesign<'_> {
    /// The names of the nodes that are not virtual machines. Those come first among the nodes.
    #[doc(hidden)]
    pub fn machines(&self) -> Vec<String> {
        self.nodes()[..self.scenario.machines()].to_vec()
    }

    /// Its nodes by name.
    #[doc(hidden)]
    pub fn nodes(&self) -> Vec<String> {
        let nodes = self.scenario.nodes.iter();
        nodes.map(|node| node.name.clone()).collect()
    }
}

/// What a replay observes.
pub enum ReplaySubject<'a> {
    /// A service of the scenario, by its index.
    Service(usize),
    /// A condition, and where it is written.
    Condition(&'a Condition, Origin),
}

impl ReplaySubject<'_> {
    /// A cache key that does not depend on where a condition is written.
    fn key(&self) -> String {
        match self {
            ReplaySubject::Service(index) => format!("service {index}"),
            ReplaySubject::Condition(_, origin) => origin.written().to_owned(),
        }
    }
}

/// A fault script with its text.
pub type Script<'s> = (&'s str, &'s FaultScript);

/// The design index, the subject, the script text and the number of replications. The seed is left out, because
/// each design is always replayed with the same one.
type Key = (usize, String, String, u64);

/// The trajectory of a script in each replication, and the warnings about its gray failures (faults that leave a
/// node half working, such as pauses and packet loss).
type Replayed = (Arc<Vec<ServiceTrajectory>>, Vec<Diagnostic>);

/// Sliced models by design index and subject.
type SlicedModels<const W: usize> = HashMap<(usize, String), SlicedModel<W>>;

/// Cached trajectories and models. The claims of one file repeat many replays, and variations of a claim run other
/// scripts on the same models.
pub struct ReplayCache<'a> {
    /// The warnings about all scripts that were asked for since it was last cleared.
    pub warnings: Vec<Diagnostic>,
    replays: HashMap<Key, Replayed>,
    /// The models whose node sets fit in one 64-bit word, and those of larger designs.
    small: SlicedModels<1>,
    large: SlicedModels<16>,
    pub stop: &'a AtomicBool,
}

impl<'a> ReplayCache<'a> {
    /// An empty cache. Setting `stop` cancels a replay.
    pub fn new(stop: &'a AtomicBool) -> ReplayCache<'a> {
        ReplayCache {
            warnings: Vec::new(),
            replays: HashMap::new(),
            small: HashMap::new(),
            large: HashMap::new(),
            stop,
        }
    }

    /// Returns the trajectories of `observed` for each script, replaying those not yet cached.
    pub fn play(
        &mut self,
        (index, design): (usize, &ReplayDesign<'_>),
        observed: &ReplaySubject<'_>,
        scripts: &[Script<'_>],
        seed: u64,
        replications: u64,
    ) -> Result<Vec<Arc<Vec<ServiceTrajectory>>>, RunError> {
        let key = |script: &Script<'_>| (index, observed.key(), script.0.to_owned(), replications);
        let new: Vec<Script<'_>> = scripts
            .iter()
            .filter(|script| !self.replays.contains_key(&key(script)))
            .copied()
            .collect();
        if !new.is_empty() {
            let only: Vec<&FaultScript> = new.iter().map(|(_, script)| *script).collect();
            let task = ReplayTask {
                seed,
                replications,
                stop: self.stop,
            };
            let results = with_width!(
                &design.scenario,
                narrow => task.play(&mut self.small, index, design, observed, &only),
                wide => task.play(&mut self.large, index, design, observed, &only),
            )?;
            self.replays.extend(new.iter().map(key).zip(results));
        }
        let results = scripts.iter().map(|script| &self.replays[&key(script)]);
        self.warnings
            .extend(results.clone().flat_map(|(_, warnings)| warnings.clone()));
        Ok(results
            .map(|(trajectories, _)| trajectories.clone())
            .collect())
    }
}

/// A model restricted to the components that one subject depends on.
struct SlicedModel<const W: usize> {
    scenario: Scenario,
    model: Model<W>,
}

impl<const W: usize> SlicedModel<W> {
    /// Builds the model for `observed`, with the gray failures that these scripts inject.
    fn new(
        design: &ReplayDesign<'_>,
        observed: &ReplaySubject<'_>,
        scripts: &[&FaultScript],
    ) -> Result<SlicedModel<W>, RunError> {
        let mut scenario = observing(&design.scenario, observed);
        for script in scripts {
            scenario.add_script(script)?;
        }
        let model = build::model(&scenario, design.files)?;
        let needed = model.needed_by(SUBJECT);
        Ok(SlicedModel {
            model: model.restricted_to(needed),
            scenario,
        })
    }

    /// The warnings about a script's gray failures, except for systems outside the slice.
    fn warnings(&self, script: &FaultScript) -> Vec<Diagnostic> {
        let injections = script.faults.iter().filter_map(|fault| fault.action.gray());
        let faults = Vec::from_iter(injections.filter_map(|gray| gray.fault(&self.scenario).ok()?));
        let mut all = warnings::all(&Vec::from_iter(&faults), &self.scenario);
        all.retain(|warning| {
            let system = warning.values.get("system").and_then(|name| name.as_str());
            system.is_none_or(|name| self.model.automata().any(|part| part.name() == name))
        });
        all
    }
}

/// The cached model of a design and subject, which is built on first use.
fn sliced_model<'s, const W: usize>(
    models: &'s mut SlicedModels<W>,
    index: usize,
    design: &ReplayDesign<'_>,
    observed: &ReplaySubject<'_>,
) -> Result<&'s SlicedModel<W>, RunError> {
    match models.entry((index, observed.key())) {
        Entry::Occupied(cached) => Ok(cached.into_mut()),
        Entry::Vacant(new) => Ok(new.insert(SlicedModel::new(design, observed, &[])?)),
    }
}

/// The settings of a batch of replays.
struct ReplayTask<'t> {
    seed: u64,
    replications: u64,
    stop: &'t AtomicBool,
}

impl ReplayTask<'_> {
    /// Replays each script once per replication, in parallel.
    fn play<const W: usize>(
        &self,
        models: &mut SlicedModels<W>,
        index: usize,
        design: &ReplayDesign<'_>,
        observed: &ReplaySubject<'_>,
        scripts: &[&FaultScript],
    ) -> Result<Vec<Replayed>, RunError> {
        // Gray failures must be built into the model, so a batch with any gets a model of its own, which is not
        // cached.
        let mut faults = scripts.iter().flat_map(|script| &script.faults);
        let sliced = if faults.any(|fault| fault.action.gray().is_some()) {
            &SlicedModel::new(design, observed, scripts)?
        } else {
            sliced_model(models, index, design, observed)?
        };
        let SlicedModel { scenario, model } = sliced;
        let plans = scripts
            .iter()
            .map(|script| Plan::new(script, model, scenario));
        let plans: Vec<Plan<W>> = plans.collect::<Result<_, _>>()?;
        // `remembering` memoises the steps of the model, which pays when scripts are replayed many times.
        let pool = Pool::new(|| {
            event_loops::without_random_faults(model, scenario.run.max_events).remembering()
        });
        let trajectories = parallel::try_map(&plans, |plan| {
            parallel::try_count(self.replications as usize, &|number| {
                pool.with(|event_loop| self.replay_once(event_loop, plan, number as u64))
            })
        })?;
        let warnings = scripts.iter().map(|script| sliced.warnings(script));
        Ok(trajectories
            .into_iter()
            .map(Arc::new)
            .zip(warnings)
            .collect())
    }

    fn replay_once<const W: usize>(
        &self,
        event_loop: &mut EventLoop<'_, W>,
        plan: &Plan<W>,
        replication: u64,
    ) -> Result<ServiceTrajectory, RunError> {
        check_cancelled(self.stop)?;
        Ok(trajectory::play(event_loop, plan, self.seed, replication)?.swap_remove(SUBJECT))
    }
}

/// The scenario with `observed` as its only service. Tallies (further measures) and the demand (requests) are
/// dropped, because only the state of that service is recorded.
fn observing(scenario: &Scenario, observed: &ReplaySubject<'_>) -> Scenario {
    let mut changed = scenario.clone();
    changed.tallies.clear();
    let mut service = match observed {
        ReplaySubject::Service(index) => scenario.services[*index].clone(),
        ReplaySubject::Condition(condition, origin) => ServiceSpec {
            name: "condition".to_owned(),
            up: (*condition).clone(),
            up_origin: origin.clone(),
            read_only: None,
            success: None,
            demand: None,
            claimed: None,
        },
    };
    service.demand = None;
    changed.services = vec![service];
    changed
}
