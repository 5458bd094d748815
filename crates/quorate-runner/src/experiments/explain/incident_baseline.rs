//! The downtime of a design (the *baseline*) and of its variants from paired incidents, for sensitivity analysis.
//!
//! Incident sampling simulates only the periods from a fault to the recovery, and an *allocation* says how many of
//! each kind. All variants share the allocation and the random numbers, so that small differences stand out. The
//! *central estimate* is the design's own, larger sample, which has been taken before.

use super::baseline::{BaselineSample, ReplicationDowntimes, ServiceModel};
use crate::estimators::incidents;
use crate::execution::{ProgressObserver, RunConfig, RunError};
use crate::record::incident_sample::IncidentSample;
use quorate_engine::engine::incidents::{Allocation, IncidentSampler};

/// Replications per variant. Together they cost an eighth of the central estimate.
const REPLICATIONS: u64 = 8;
/// A variant without effect is dropped after this many replications. That saves three quarters of its
/// work.
const SCREEN: usize = 2;
/// The share of the central estimate's incidents that one of these replications has.
const SHARE: f64 = 1.0 / 64.0;
/// A shift below this fraction of the downtime counts as no effect.
const NEGLIGIBLE: f64 = 1e-3;
/// The index of the service in the model, which the caller has cut down to that one.
const ONLY_SERVICE: usize = 0;

pub struct IncidentBaseline<'a> {
    config: &'a RunConfig,
    progress: &'a dyn ProgressObserver,
    allocation: Allocation,
    pub down: ReplicationDowntimes,
}

impl<'a> IncidentBaseline<'a> {
    /// Samples the baseline, with a scaled-down copy of the allocation of the `central` estimate.
    pub fn sample<const W: usize>(
        part: &ServiceModel<W>,
        central: &IncidentSample,
        config: &'a RunConfig,
        progress: &'a dyn ProgressObserver,
    ) -> Result<Self, RunError> {
        // The central estimate may have had more or fewer replications than `config` asks for. Scale its work to
        // that of `config` first, and then to one of the small replications here.
        let share_of_work = SHARE * central.relative_effort(config);
        let mut base = IncidentBaseline {
            config,
            progress,
            allocation: central.plan.for_points(share_of_work),
            down: without_margin(Vec::new()),
        };
        // The baseline is sampled like any variant. It is not screened, because `down` is still empty.
        base.down = base.of_variant(part)?;
        Ok(base)
    }

    /// Downtimes of a variant, or of the baseline if the first replications show no effect.
    pub fn of_variant<const W: usize>(
        &self,
        part: &ServiceModel<W>,
    ) -> Result<ReplicationDowntimes, RunError> {
        // Only the totals are needed, and not the causes of each outage.
        let traces_causes = false;
        let mut sampler: IncidentSampler<'_, W> = incidents::sampler(
            &part.scenario,
            &part.model,
            &part.sources,
            self.config,
            traces_causes,
        )
        .cancellable(self.progress.stop());
        let mut each_s = Vec::new();
        for replication in 0..REPLICATIONS {
            let totals = sampler.replicate(replication, &self.allocation);
            let totals = totals.map_err(|error| RunError::of_replication(replication, error))?;
            let Some(totals) = totals else {
                return self.simulate(part);
            };
            each_s.push(totals.sum(ONLY_SERVICE, |totals| totals.down_s));
            if each_s.len() == SCREEN && self.is_unchanged(&each_s) {
                return Ok(self.down.clone());
            }
        }
        Ok(without_margin(each_s))
    }

    /// Plain simulation of a variant that has no incidents because its service starts down.
    fn simulate<const W: usize>(
        &self,
        part: &ServiceModel<W>,
    ) -> Result<ReplicationDowntimes, RunError> {
        let config = RunConfig {
            replications: REPLICATIONS,
            ..*self.config
        };
        Ok(BaselineSample::simulate(part, &config, self.progress)?.down)
    }

    /// Whether each of these first downtimes equals that of the same replication of the baseline, within
    /// [`NEGLIGIBLE`].
    fn is_unchanged(&self, first_s: &[f64]) -> bool {
        let is_same = |(is, was): (&f64, &f64)| (is - was).abs() <= NEGLIGIBLE * was;
        !self.down.each_s.is_empty() && first_s.iter().zip(&self.down.each_s).all(is_same)
    }
}

/// Every value here is simulated, so the interval needs no margin for extrapolated ones.
fn without_margin(each_s: Vec<f64>) -> ReplicationDowntimes {
    ReplicationDowntimes {
        each_s,
        margin_s: 0.0,
    }
}
