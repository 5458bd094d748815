//! Explains the lost writes in the record (result) of a run. Field names are JSON keys.
//!
//! The losses of a store (a replicated system) fall into two classes: the *usual* ones, and the rarer *large* ones.
//! This module gives the causes of each class, and a fault script for the large one. Frequencies and sizes stay
//! those of the record.
//!
//! See docs/reference/systems.md#lost-writes.

use super::loss_script::{self, LossScript};
use super::loss_search::WantedLoss;
use crate::design::Design;
use crate::design::part::without_requests;
use crate::estimators::incidents;
use crate::estimators::loss_causes::CauseEstimator;
use crate::execution::{ProgressObserver, RunConfig, RunError};
use crate::record::causes::UNKNOWN;
use crate::record::loss_sizes::{LossCause, LossCauses, LossClass, MIN_LARGE_S, StoreLosses};
use quorate_engine::engine::incidents::Allocation;
use quorate_engine::engine::solve::stop::check_cancelled;
use quorate_engine::estimate::Estimate;
use quorate_model::model::{build, with_width};
use serde::{Deserialize, Serialize};

/// Causes are sampled separately if the record lacks those of more than this share of a kind of loss.
const MAX_UNKNOWN: f64 = 0.25;
/// The replications of that sample. More would narrow the intervals of the shares, and take longer.
const REPLICATIONS: u64 = 16;
/// The incidents (periods from a fault to the recovery) of each kind in one replication.
const INCIDENTS: u32 = 32;

/// Why one replicated system loses acknowledged writes.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct ExplainedLosses {
    /// Its usual and its large loss, as in the result of `run`.
    #[serde(flatten)]
    pub losses: StoreLosses,
    /// The causes of the usual loss, the most frequent first.
    pub usual_causes: Vec<LossCause>,
    /// The causes of the large loss, the most frequent first.
    pub large_causes: Vec<LossCause>,
    /// Whether some shares are those at the central values, although the design has ranges.
    pub are_shares_central: bool,
    /// Reproduces the large loss, or without one a usual loss of over a minute. None if none was found.
    pub example: Option<LossScript>,
}

/// Whether the design has a replicated system whose lost writes are counted.
pub fn has_stores(design: Design<'_>) -> Result<bool, RunError> {
    let Design { scenario, files } = design;
    Ok(!scenario.protocols.is_empty()
        && with_width!(scenario, W => !build::model::<W>(scenario, files)?.replicated().is_empty()))
}

/// Explains the losses of one store, which a run of this design has estimated.
pub fn explain(
    design: Design<'_>,
    losses: StoreLosses,
    config: &RunConfig,
    progress: &dyn ProgressObserver,
) -> Result<ExplainedLosses, RunError> {
    let LossCauses { usual, large } = &losses.causes;
    let (mut usual_causes, mut large_causes) = (usual.clone(), large.clone());
    let mut classes = Vec::from_iter(losses.large.map(|class| (class, &mut large_causes)));
    classes.insert(0, (losses.usual, &mut usual_causes));
    let mut is_resampled = false;
    if classes.iter().any(|(_, causes)| are_unknown(causes)) {
        let LossCauses { usual, large } = sample_causes(design, &losses, config, progress)?;
        for ((class, causes), sampled) in classes.into_iter().zip([usual, large]) {
            if are_unknown(causes) && !sampled.is_empty() {
                *causes = Vec::from_iter(sampled.into_iter().map(|cause| cause.scaled_to(&class)));
                is_resampled = true;
            } else if causes.is_empty() {
                causes.push(LossCause::unknown(&class));
            }
        }
    }
    let wanted = |class: LossClass, causes, above_s| WantedLoss {
        store: &losses.store,
        causes,
        above_s,
        median_s: class.median_s.estimate,
    };
    let wanted = match losses.large {
        Some(large) => Some(wanted(large, &large_causes, losses.large_above_s)),
        None => (losses.usual.median_s.estimate > MIN_LARGE_S)
            .then(|| wanted(losses.usual, &usual_causes, MIN_LARGE_S)),
    };
    let example = wanted.map(|wanted| loss_script::find(design, &wanted, progress));
    Ok(ExplainedLosses {
        example: example.transpose()?.flatten(),
        are_shares_central: is_resampled && !design.scenario.ranges().is_empty(),
        usual_causes,
        large_causes,
        losses,
    })
}

/// Whether too many causes are missing. That happens after plain simulation, which counts losses without their
/// causes.
fn are_unknown(causes: &[LossCause]) -> bool {
    let is_mostly = |cause: &LossCause| cause.kind == UNKNOWN && cause.share.estimate > MAX_UNKNOWN;
    causes.is_empty() || causes.iter().any(is_mostly)
}

/// Finds the causes by incident sampling, with each uncertain input at its central value. Empty if that method does
/// not apply.
fn sample_causes(
    design: Design<'_>,
    losses: &StoreLosses,
    config: &RunConfig,
    progress: &dyn ProgressObserver,
) -> Result<LossCauses, RunError> {
    // Only lost writes are measured, so the costly simulation of requests is left out.
    let scenario = &without_requests(design.scenario);
    with_width!(scenario, W => {
        let (model, sources) = incidents::model::<W>(scenario, design.files)?;
        // The cause of a loss is the fault that began its incident, which is known without tracing each event.
        let traces_events = false;
        let mut sampler = incidents::sampler(scenario, &model, &sources, config, traces_events)
            .cancellable(progress.stop());
        let allocation = Allocation::even(INCIDENTS);
        let replicate = |number| sampler.replicate(number, &allocation).ok().flatten();
        let all: Option<Vec<_>> = (0..REPLICATIONS).map(replicate).collect();
        check_cancelled(progress.stop())?;
        Ok(all.map_or_else(LossCauses::default, |all| {
            CauseEstimator::new(&all, scenario, &model, config).estimate(losses)
        }))
    })
}

impl LossCause {
    /// Sets the frequency of this cause to its share of the class's frequency. The two come from different samples,
    /// and the interval covers both errors.
    fn scaled_to(self, class: &LossClass) -> LossCause {
        LossCause {
            per_year: Estimate {
                estimate: self.share.estimate * class.per_year.estimate,
                low: self.share.low * class.per_year.low,
                high: self.share.high * class.per_year.high,
                confidence: class.per_year.confidence,
            },
            ..self
        }
    }

    /// A placeholder that stands for all losses of a class without any known cause.
    fn unknown(class: &LossClass) -> LossCause {
        let all = Estimate::exact(1.0, class.per_year.confidence);
        let (subject, with_second_fault) = (String::new(), false);
        LossCause::new((UNKNOWN, subject), with_second_fault, *class, all)
    }
}
