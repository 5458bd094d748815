//! The simulation options as a user gives them. The scenario supplies whatever they leave out.
//!
//! See docs/contributing/algorithms.md#engine-selection.

use super::engine::{Engine, EngineChoice, VarianceReduction};
use super::sample_size::{RARE_REPLICATIONS, SampleSize};
use crate::execution::{RunConfig, RunError};
use crate::record::EngineKind;
use quorate_core::automaton::Nanos;
use quorate_core::scenario::Scenario;
use quorate_engine::engine::solve::Limits;
use serde::{Deserialize, Serialize};

/// The factor in replications from `quick` to `normal`, and from `normal` to `thorough`. Each step
/// narrows an interval by a factor of about three.
pub const STEP: u64 = 10;
/// Minimum sample size for a usable estimate of the variance. Student's 95% quantile is then within
/// 5% of the normal one.
const MIN_REPLICATIONS: u64 = 32;

/// A preset for the sample size.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "terminal", derive(clap::ValueEnum))]
#[serde(rename_all = "snake_case")]
pub enum Preset {
    /// A tenth of the simulation runs: confidence intervals three times as wide
    Quick,
    /// The scenario's number of simulation runs
    #[default]
    Normal,
    /// Ten times as many runs: confidence intervals a third as wide
    Thorough,
}

impl Preset {
    /// The sample size, given the scenario's own.
    pub fn of(self, usual: u64) -> u64 {
        match self {
            Preset::Quick => (usual / STEP).max(usual.min(MIN_REPLICATIONS)),
            Preset::Normal => usual,
            Preset::Thorough => usual.saturating_mul(STEP),
        }
    }
}

/// The engine, as users name it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "terminal", derive(clap::ValueEnum))]
#[serde(rename_all = "snake_case")]
pub enum EngineName {
    /// Chosen for the design: the solver if it is exact, incident sampling under a realistic
    /// profile, rare-event sampling if the requested precision needs it, or plain simulation
    #[default]
    Auto,
    /// Discrete-event simulation
    Simulate,
    /// Simulation with rare-event sampling
    Rare,
    /// Markov chain solver; exact if all times are exponential
    Solve,
}

/// The variance-reduction method of `rare`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "terminal", derive(clap::ValueEnum))]
#[serde(rename_all = "snake_case")]
pub enum RareMethod {
    /// Importance splitting: clones runs that come close to an outage; any distribution
    Splitting,
    /// Failure biasing (importance sampling); exponential times only
    Biasing,
}

impl EngineName {
    /// The engine that the results of compared designs name. `Auto` gives `simulate`, because
    /// comparisons start from simulation runs that pair with each other; other engines only refine
    /// single means later.
    pub fn in_results(self) -> &'static str {
        match self {
            EngineName::Auto | EngineName::Simulate => EngineKind::Simulate.name(),
            EngineName::Rare => EngineKind::Rare.name(),
            EngineName::Solve => EngineKind::Solve.name(),
        }
    }
}

/// Simulation options; each field is the option of the same name.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Request {
    pub seed: Option<u64>,
    pub replications: Option<u64>,
    /// The option `effort`.
    pub level: Preset,
    pub years: Option<f64>,
    pub horizon_ns: Option<u64>,
    /// The relative error at which sampling stops.
    pub rel_err: Option<f64>,
    pub max_replications: Option<u64>,
    pub engine: EngineName,
    pub method: Option<RareMethod>,
    /// The largest Markov chain that is solved.
    pub states: Option<usize>,
}

impl Request {
    /// The run configuration for a scenario. `cap` limits the scenario's number of replications,
    /// but not one that the user gave.
    pub fn effort(&self, scenario: &Scenario, cap: u64) -> RunConfig {
        let run = &scenario.run;
        let horizon = self.horizon_ns.map_or(run.horizon, Nanos);
        let from_years = self
            .years
            .map(|years| (years / horizon.years()).ceil().max(1.0) as u64);
        let from_file = match self.rel_err {
            // With a requested precision, this number is only the first batch, which grows as
            // needed. The scenario's is meant for plain simulation, and weighted replications often
            // need fewer.
            Some(_) if self.engine == EngineName::Rare => RARE_REPLICATIONS.min(run.replications),
            _ => run.replications,
        };
        // A number of runs wins over years, and both win over the preset.
        let replications = self
            .replications
            .or(from_years)
            .unwrap_or(self.level.of(from_file.min(cap)));
        // Only a run that aims at a precision grows, so `max_replications` applies to no other.
        let limit = match (self.sample_size(), self.max_replications) {
            (SampleSize::ForPrecision, Some(limit)) => limit,
            (size, _) => size.limit(replications),
        };
        RunConfig {
            relative_error: self.rel_err,
            limit,
            horizon,
            seed: self.seed.unwrap_or(run.seed),
            ..RunConfig::counted(run, replications)
        }
    }

    /// The engine, and whether the user gave a number of runs or years.
    pub fn asked(&self) -> Result<EngineChoice, RunError> {
        if self.method.is_some() && self.engine != EngineName::Rare {
            let message = "a method can only be chosen for the engine `rare`".to_owned();
            return Err(RunError::Effort(message));
        }
        let engine = match self.engine {
            EngineName::Auto => Engine::Auto,
            EngineName::Simulate => Engine::Simulate,
            EngineName::Rare => Engine::Rare(match self.method {
                None | Some(RareMethod::Splitting) => VarianceReduction::Splitting,
                Some(RareMethod::Biasing) => VarianceReduction::Biasing,
            }),
            EngineName::Solve => Engine::Solve {
                states: self.states.unwrap_or(Limits::default().states),
            },
        };
        let counted = self.is_counted();
        Ok(EngineChoice { engine, counted })
    }

    /// Who decides how much is simulated:
    ///
    /// - `ForPrecision`: sampling goes on until it reaches the user's relative error.
    /// - `Fixed`: exactly the configured replications are run. A named engine implies this too, because
    ///   no other method may then take their place.
    /// - `Open`: the replications only set the effort, which Quorate may spend on a better method.
    fn sample_size(&self) -> SampleSize {
        if self.rel_err.is_some() {
            SampleSize::ForPrecision
        } else if self.is_counted() || self.engine != EngineName::Auto {
            SampleSize::Fixed
        } else {
            SampleSize::Open
        }
    }

    /// Whether the user gave the number of runs, directly or as simulated years.
    fn is_counted(&self) -> bool {
        self.replications.is_some() || self.years.is_some()
    }
}
