//! Assembles the recovery figures of one data set, or of a service that has an RPO and no data set.
//!
//! Writes are lost by three kinds of cause: hazards (disasters such as the loss of a site), one destroyed server,
//! and failovers. The first two are computed once, here. Failovers are sampled by the caller, perhaps repeatedly,
//! and their RPO is the *century loss*: the loss that is exceeded once in a hundred years.
//!
//! A *fallback* data set is one that a built-in template supplies because the user has described none. Figures
//! exist at the central values of the uncertain inputs, and as means over their ranges.

use super::failover_loss::{FailoverLosses, Sampled};
use super::mean_rates::{self, MeanRates};
use super::server_loss::ServerLoss;
use super::{hazards, services_without_data};
use crate::estimators::forecaster::PlausibleInputs;
use crate::record::loss_sizes::RARE_PER_YEAR;
use crate::record::recovery::{
    DataFacts, DisasterCause, DisasterKind, DisasterRecovery, NEGLIGIBLE_PER_YEAR, Objective,
};
use quorate_core::diagnostic::Diagnostic;
use quorate_core::scenario::data_set::DataSet;
use quorate_engine::estimate::Estimate;
use std::sync::atomic::AtomicBool;

/// The level of the intervals of recovery figures.
const CONFIDENCE: f64 = 0.95;

/// A data set or service, with its targets and all its figures except the losses of failovers.
pub(super) struct ProtectedData {
    name: String,
    pub services: Vec<String>,
    rpo_target_s: Option<f64>,
    rto_target_s: Option<f64>,
    /// What reports say about the data set. None for a service without one.
    facts: Option<DataFacts>,
    is_fallback: bool,
    pub central: Calculated,
    /// Equal to `central` if the scenario has no ranges.
    pub over_ranges: Calculated,
}

/// The figures at the central values, or over the ranges.
#[derive(Clone)]
pub(super) struct Calculated {
    hazards: Vec<DisasterCause>,
    server_loss: Option<DisasterCause>,
    /// The yearly probability that the data is lost for good. None for a service.
    permanent_loss: Option<Estimate>,
    /// A warning if most of that probability comes from inputs beyond the stated ends of their ranges.
    beyond_ranges: Option<Diagnostic>,
}

impl ProtectedData {
    /// Each data set, and then each service that has an RPO and no data set. The scenario must count lost writes.
    pub fn all(inputs: PlausibleInputs<'_>, stop: &AtomicBool) -> Vec<ProtectedData> {
        let scenario = inputs.scenario;
        let means = mean_rates::of_each(inputs).into_iter().enumerate();
        let of_data =
            means.map(|(index, means)| ProtectedData::of_data(index, means, inputs, stop));
        let services = services_without_data(scenario).into_iter();
        let of_services =
            services.map(|(name, rpo_s)| ProtectedData::of_service(name, *rpo_s, inputs));
        of_data.chain(of_services).collect()
    }

    /// The data set with this index. `means` has its rates over the ranges, if there are any.
    fn of_data(
        index: usize,
        means: Option<MeanRates>,
        inputs: PlausibleInputs<'_>,
        stop: &AtomicBool,
    ) -> ProtectedData {
        let PlausibleInputs {
            scenario,
            files,
            seed,
        } = inputs;
        let data = &scenario.data_sets[index];
        let server_loss = ServerLoss {
            inputs,
            services: &data.services,
            data_set: Some(index),
        };
        let cause = |hazard| hazards::cause(scenario, files, data, hazard, seed, stop);
        // `destroyed` is the share of node failures that destroy the replica. The loss of an only copy is already
        // among the hazards.
        let of_server =
            (data.copies > 1 && data.destroyed > 0.0).then(|| server_loss.at_central_values());
        let central = Calculated {
            hazards: data.hazards.iter().map(cause).collect(),
            server_loss: of_server
                .flatten()
                // The cause is `ServerLoss` if a lagging replica survives, and `OnlyCopy` if some store of the
                // services has no replica. A user's data set states its copies, which overrules the latter. A
                // fallback covers only one store, so an only copy in another must still be reported.
                .filter(|cause| cause.cause == DisasterKind::ServerLoss || data.is_fallback),
            permanent_loss: Some(Estimate::exact(data.permanent_loss_per_year(), CONFIDENCE)),
            beyond_ranges: None,
        };
        let of_services = data
            .services
            .iter()
            .filter_map(|name| scenario.rpo_targets_s.get(name));
        ProtectedData {
            name: data.name.clone(),
            services: data.services.clone(),
            // The strictest target of the data set and of its services applies.
            rpo_target_s: of_services
                .copied()
                .chain(data.rpo_target_s)
                .reduce(f64::min),
            rto_target_s: data.rto_target_s,
            facts: Some(DataFacts {
                copies: data.copies,
                backups: data.backups.len(),
                counts_disasters: data.has_disasters(),
                rebuild_s: data.rebuild_s,
                adds_downtime: data.adds_downtime,
                negligible_per_year: negligible_per_year(data),
            }),
            is_fallback: data.is_fallback,
            over_ranges: central.over_ranges(means, &server_loss),
            central,
        }
    }

    /// A service without a data set has no hazards or backups, so only a destroyed server is calculated.
    fn of_service(name: &str, rpo_target_s: f64, inputs: PlausibleInputs<'_>) -> ProtectedData {
        let services = vec![name.to_owned()];
        let server_loss = ServerLoss {
            inputs,
            services: &services,
            data_set: None,
        };
        let central = Calculated {
            hazards: Vec::new(),
            server_loss: server_loss.at_central_values(),
            permanent_loss: None,
            beyond_ranges: None,
        };
        ProtectedData {
            over_ranges: central.over_ranges(None, &server_loss),
            central,
            name: name.to_owned(),
            services,
            rpo_target_s: Some(rpo_target_s),
            rto_target_s: None,
            facts: None,
            is_fallback: false,
        }
    }

    /// Joins its calculated `figures` and the `sampled` losses of failovers, both at the central values or both
    /// over the ranges. The worst cause gives the RPO and the RTO.
    pub fn recovery(&self, figures: &Calculated, sampled: &Sampled) -> DisasterRecovery {
        // The default has no century loss, which means unknown and leaves every target undecided.
        let unknown = FailoverLosses::default();
        let worst = match sampled {
            Ok(all) => worst_of(self.services.iter().filter_map(|name| all.get(name))),
            Err(_) => Some(unknown),
        };
        // The sample lacks a service if none of its systems tracks lost writes. Without a data set either, nothing
        // is known about its RPO.
        let is_of_service = self.facts.is_none();
        let losses = worst.or(is_of_service.then_some(unknown));
        let mut causes = figures.hazards.clone();
        // Programs that read a template's result expect its failovers first, as they are for a service.
        let at = if self.is_fallback { 0 } else { causes.len() };
        causes.splice(at..at, losses.map(cause_of_failovers));
        causes.extend(figures.server_loss.clone());
        let mut recovery = DisasterRecovery {
            data: self.name.clone(),
            rpo_s: None,
            rto_s: None,
            rpo_target_s: self.rpo_target_s,
            rto_target_s: self.rto_target_s,
            permanent_loss_per_year: figures
                .permanent_loss
                .map_or(f64::NAN, |loss| loss.estimate),
            permanent_loss_interval: (figures.permanent_loss)
                .filter(|loss| loss.low < loss.high)
                .map(|loss| [loss.low, loss.high]),
            causes,
            facts: self.facts,
            expected: None,
            failure: sampled.as_ref().err().cloned(),
            beyond_ranges: figures.beyond_ranges.clone(),
        };
        // Without any cause that counts, nothing is lost and no time is needed.
        let [rpo_s, rto_s] = Objective::BOTH.map(|objective| {
            let worst = recovery.worst(objective);
            worst.map_or(Some(0.0), |cause| objective.of(cause))
        });
        // A service or a fallback may describe no disaster at all. An RTO of zero would then promise too much, so
        // none is given unless a target asks for it.
        let has_rto = recovery.worst(Objective::Rto).is_some()
            || self.rto_target_s.is_some()
            || !(is_of_service || self.is_fallback);
        (recovery.rpo_s, recovery.rto_s) = (rpo_s, rto_s.filter(|_| has_rto));
        recovery
    }
}

impl Calculated {
    /// These central figures, with each replaced by its mean over the ranges, where that exists.
    fn over_ranges(&self, means: Option<MeanRates>, server_loss: &ServerLoss<'_>) -> Calculated {
        let mut figures = self.clone();
        if !server_loss.inputs.scenario.ranges().is_empty() {
            let per_year = means.as_ref().map(|means| means.destroyed_per_year);
            figures.server_loss = (self.server_loss.as_ref())
                .map(|central| server_loss.over_ranges(central, per_year));
        }
        let Some(means) = means else {
            return figures;
        };
        for (cause, mean) in figures.hazards.iter_mut().zip(&means.hazards) {
            cause.set_rate(mean.per_year);
            if let Some(restore) = mean.restore {
                (cause.rpo_s, cause.rto_s) = (restore.rpo_s, restore.rto_s);
                let is_uncertain = |[low, high]: &[Option<f64>; 2]| low != high;
                cause.rpo_interval_s = Some(restore.rpo_interval_s).filter(is_uncertain);
            }
        }
        figures.permanent_loss = Some(means.permanent_loss);
        figures.beyond_ranges = means.beyond_ranges;
        figures
    }
}

/// The yearly rate below which a cause does not decide the RPO and the RTO.
///
/// For disasters it is once in 10,000 years ([`NEGLIGIBLE_PER_YEAR`]). Two copies are both lost at about that rate,
/// so similar templates would get different verdicts by accident. Until the user describes disasters, a replicated
/// fallback therefore has the limit of failovers: once in a century ([`RARE_PER_YEAR`]).
fn negligible_per_year(data: &DataSet) -> f64 {
    if data.is_fallback && data.copies > 1 && !data.has_disasters() {
        RARE_PER_YEAR
    } else {
        NEGLIGIBLE_PER_YEAR
    }
}

/// The losses of the service whose century loss may be the longest: by its upper bound, and then by its estimate.
/// An unknown value counts as the longest.
fn worst_of<'a>(all: impl Iterator<Item = &'a FailoverLosses>) -> Option<FailoverLosses> {
    let rank = |losses: &FailoverLosses| {
        let (high_s, estimate_s) = (losses.century.high_s, losses.century.estimate_s);
        [high_s, estimate_s].map(|end_s| end_s.unwrap_or(f64::INFINITY))
    };
    all.copied().reduce(|worst, next| {
        if rank(&next) > rank(&worst) {
            next
        } else {
            worst
        }
    })
}

/// Failovers as a cause of loss, whose RPO is the century loss.
fn cause_of_failovers(losses: FailoverLosses) -> DisasterCause {
    let century = losses.century;
    DisasterCause {
        rpo_s: century.estimate_s,
        rpo_interval_s: Some([century.low_s, century.high_s]),
        mean_loss_s: losses.mean_s,
        ..DisasterCause::new(DisasterKind::Failover, losses.per_year)
    }
}
