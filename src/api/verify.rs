//! `verify`: checks the engines against each other on one design.

use super::options::{STATES, check_range, check_replications};
use super::{Design, Error, Preset, Progress, SimulationOptions, Verification, settings};
use quorate_analysis::analysis::assumptions::{Assumed, Basis};
use quorate_analysis::analysis::verify as analysis;
use serde::{Deserialize, Serialize};

/// Options of [`verify`].
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct VerifyOptions {
    /// The seed of all random streams. Default: the scenario's.
    pub seed: Option<u64>,
    /// Replications of the simulating engines, from 1 to 10⁹. Default: the scenario's, scaled by
    /// `effort`.
    pub replications: Option<u64>,
    /// Scales the default number of replications.
    pub effort: Preset,
    /// The largest state space of the engine `solve`, from 1 to 10⁸. Default: 50,000.
    pub states: usize,
}

impl Default for VerifyOptions {
    fn default() -> VerifyOptions {
        VerifyOptions {
            seed: None,
            replications: None,
            effort: Preset::default(),
            states: 50_000,
        }
    }
}

impl VerifyOptions {
    /// Checks all limits.
    pub fn validate(&self) -> Result<(), Error> {
        check_replications(self.replications)?;
        check_range("states", Some(self.states), STATES)
    }
}

/// Runs a design with every applicable engine and compares their confidence intervals.
///
/// A disagreement is a result, not an error: see [`Verification::agrees`].
pub fn verify(
    design: &Design,
    options: &VerifyOptions,
    progress: &dyn Progress,
) -> Result<Verification, Error> {
    options.validate()?;
    let (scenario, files) = (design.scenario(), design.files());
    let simulation = SimulationOptions {
        seed: options.seed,
        replications: options.replications,
        effort: options.effort,
        ..SimulationOptions::default()
    };
    let config = simulation.request().effort(scenario, u64::MAX);
    let mut verification = analysis::verify(scenario, files, &config, options.states, progress)?;
    verification.diagnostics = design.diagnostics().to_vec();
    verification.assumed = Assumed::of(design.scenario(), Basis::Central);
    verification.settings = settings::of(design, options);
    Ok(verification)
}
