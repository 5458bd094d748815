//! Reads from a model what the lab draws: the parts of a cluster, and their states over time.

mod countdowns;
mod frames;
pub mod gray;
pub mod incident;
pub mod load;
pub mod rounding;
pub mod scene;
pub mod text;
mod writes;
pub mod year;

use quorate_core::diagnostic::Language;
use quorate_core::scenario::error::ScenarioError;
use quorate_core::scenario::fault_words::FaultWords;
use quorate_core::scenario::faults::FaultScript;
use quorate_core::scenario::waits::WaitWords;
use quorate_core::scenario::{Files, Scenario};
use quorate_engine::engine::SimulationError;
use quorate_engine::engine::replay::Plan;
use quorate_model::model::{build, with_width};
use scene::{Scene, numbers};
use serde_json::{Value, json};

/// Why there is nothing to draw.
#[derive(Debug, thiserror::Error)]
pub enum SandboxError {
    #[error(transparent)]
    Scenario(#[from] Box<ScenarioError>),
    #[error(transparent)]
    Simulation(#[from] SimulationError),
}

/// The parts of a cluster that only its model knows.
pub struct ModelParts {
    /// For each protocol of the scenario, the actions of an operator.
    pub actions: Vec<Vec<String>>,
    /// The name of each signal, and of the automaton that owns it.
    pub signals: Vec<(String, String)>,
    /// The processes that protocols manage.
    pub processes: Vec<Value>,
    pub daemons: Value,
    pub quorums: Value,
}

pub fn parts(
    scenario: &Scenario,
    files: &dyn Files,
    language: Language,
) -> Result<ModelParts, SandboxError> {
    with_width!(scenario, W => {
        let model = build::model::<W>(scenario, files)?;
        let registry = model.registry();
        let actions = scenario.protocols.iter().map(|spec| {
            let automaton = model.automata().find(|automaton| automaton.name() == spec.name);
            let actions = automaton.map_or(&[][..], |automaton| automaton.actions());
            actions.iter().map(ToString::to_string).collect()
        });
        let signals = registry.signals().map(|(name, id)| {
            let owner = model.automata().nth(registry.set_info(id).owner.0 as usize);
            (name.to_owned(), owner.map_or("", |owner| owner.name()).to_owned())
        });
        let processes = model.automata().flat_map(|automaton| automaton.processes());
        let processes = processes.map(|(name, nodes)| json!({ "name": name, "nodes": numbers(nodes) }));
        let scene = Scene::new(&model, scenario, language);
        Ok(ModelParts {
            actions: actions.collect(),
            signals: signals.collect(),
            processes: processes.collect(),
            daemons: scene.daemons(),
            quorums: scene.quorums(),
        })
    })
}

/// One simulation of a fault script.
pub struct Playback {
    pub until_s: f64,
    pub faults: Vec<FaultWords>,
    pub frames: Vec<Value>,
    pub waits: Vec<Value>,
    /// Which nodes have which writes, for each shard of replicated data.
    pub writes: Vec<Value>,
    /// None without a demand.
    pub load: Option<Value>,
}

/// `scenario` must come from [`Scenario::for_script`].
pub fn play(
    scenario: &Scenario,
    files: &dyn Files,
    script: &FaultScript,
    language: Language,
    wait_words: &WaitWords,
) -> Result<Playback, SandboxError> {
    with_width!(scenario, W => {
        let model = build::model::<W>(scenario, files)?;
        let plan = Plan::new(script, &model, scenario)?;
        let recorded = frames::play(&model, scenario, &plan, language, wait_words)?;
        let load = model.load().map(|_| load::over_time(&model, scenario, &plan));
        Ok(Playback {
            until_s: plan.until().seconds(),
            faults: (0..plan.faults()).map(|index| plan.fault_words(index).clone()).collect(),
            frames: recorded.frames,
            waits: recorded.waits,
            writes: recorded.writes,
            load: load.transpose()?,
        })
    })
}
