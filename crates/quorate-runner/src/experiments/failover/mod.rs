//! Measures what the crash of the *active* node of a healthy cluster does to each service. That is the node whose
//! loss interrupts the service longest, such as a primary.
//!
//! Crashes are injected, so the result does not depend on the engine or on failure rates. A power loss could also
//! take the fence device, which is why nodes crash instead.
//!
//! 1. A pilot crashes every node, and finds the *victims* of each service: its active nodes, or without a failover
//!    the nodes that stop it.
//! 2. Trials crash the victims with every uncertain input at its central value. That gives the times and phases of
//!    automatic failovers.
//! 3. If the scenario gives inputs as ranges, further trials draw them from those. Verdicts and tables use these
//!    trials.
//!
//! See docs/contributing/algorithms.md#failover.

mod active;
mod phases;
mod sample;
mod trials;

use crate::design::Design;
use crate::design::inventory::Inventory;
use crate::estimators::forecaster::PlausibleInputs;
use crate::execution::{ProgressObserver, RunError};
use crate::experiments::error::as_run_error;
use crate::record::assembly::FailoverResult;
use crate::record::crash_outages::CrashOutages;
use crate::record::failover::{Crashes, FailoverTime};
use active::{PILOT, Pilot, Victims};
use quorate_core::automaton::Node;
use quorate_core::diagnostic::Diagnostic;
use quorate_core::scenario::question::FailoverLimit;
use quorate_core::scenario::{Files, Scenario};
use quorate_core::sort::sort_numbers;
use quorate_engine::engine::SimulationError;
use quorate_engine::engine::loss::Injector;
use quorate_engine::estimate::{sample_quantile, supports};
use quorate_model::model::{Model, build, with_width};
use sample::{MAX_WORK, ServiceSample};
use std::collections::BTreeMap;
use std::sync::atomic::AtomicBool;
use trials::CrashTrials;

/// Designs with more machines get no failover time, because the pilot crashes each of them several times.
const MAX_NODES: usize = 400;

/// The failover time of each service, for the record.
pub(crate) fn examine(
    design: Design<'_>,
    seed: u64,
    observer: &dyn ProgressObserver,
) -> FailoverResult {
    observer.about("failover time");
    of_services(design.scenario, design.files, seed, observer.stop()).map_err(not_examined)
}

/// The warning for a failed experiment. An interruption gets none: the result reports it.
pub fn not_examined(error: RunError) -> Vec<Diagnostic> {
    let warning = Diagnostic::warning("node-loss-not-examined").value("reason", error.to_string());
    Vec::from_iter((!matches!(error, RunError::Interrupted)).then_some(warning))
}

/// The crash trials by service; empty if the design is too large.
pub fn of_services(
    scenario: &Scenario,
    files: &dyn Files,
    seed: u64,
    stop: &AtomicBool,
) -> Result<BTreeMap<String, Crashes>, RunError> {
    let experiment = Experiment::new(scenario, files, seed, stop);
    with_width!(scenario, W => experiment.of_services::<W>())
}

/// As many crashes as it takes to judge one service against a limit. None if the design is too large.
pub fn against_limit(
    scenario: &Scenario,
    files: &dyn Files,
    (service, limit): (&str, FailoverLimit),
    seed: u64,
    stop: &AtomicBool,
) -> Result<Option<CrashOutages>, RunError> {
    let experiment = Experiment::new(scenario, files, seed, stop);
    with_width!(scenario, W => experiment.against_limit::<W>(service, limit))
}

struct Experiment<'a> {
    inputs: PlausibleInputs<'a>,
    stop: &'a AtomicBool,
}

impl<'a> Experiment<'a> {
    fn new(scenario: &'a Scenario, files: &'a dyn Files, seed: u64, stop: &'a AtomicBool) -> Self {
        let inputs = PlausibleInputs {
            scenario,
            files,
            seed,
        };
        Experiment { inputs, stop }
    }

    /// Takes the three steps of the module header for all services.
    fn of_services<const W: usize>(&self) -> Result<BTreeMap<String, Crashes>, RunError> {
        let scenario = self.inputs.scenario;
        let Some(model) = self.model::<W>()? else {
            return Ok(BTreeMap::new());
        };
        let trials = CrashTrials::new(self.inputs, &model, self.stop);
        // In this injector no failover fails by chance, so that luck does not choose the victims. The trials at
        // the central values use the same model, and take it over with the steps that it has memoised.
        let mut reliable = trials.reliable_injector();
        let Some(victims) = self.victims(&model, &mut reliable)? else {
            return Ok(BTreeMap::new());
        };
        let new_samples = || Vec::from_iter(victims.iter().enumerate().map(ServiceSample::new));
        let central = trials.at_central_values(reliable, new_samples())?;
        let over_ranges = (!scenario.ranges().is_empty())
            .then(|| trials.over_ranges(new_samples()))
            .transpose()?;
        let expected = over_ranges.as_ref().unwrap_or(&central);
        let samples = central.iter().zip(expected);
        let crashes =
            samples.map(|(central, expected)| summary(central, expected, &model, scenario));
        let names = model.services().iter().map(|service| service.name.clone());
        Ok(names.zip(crashes).collect())
    }

    /// Runs the pilot, and then only the trials that a verdict uses: step 3 if there are ranges, and step 2
    /// otherwise.
    fn against_limit<const W: usize>(
        &self,
        service: &str,
        limit: FailoverLimit,
    ) -> Result<Option<CrashOutages>, RunError> {
        let scenario = self.inputs.scenario;
        let Some((model, index)) = self.model::<W>()?.zip(scenario.service_index(service)) else {
            return Ok(None);
        };
        let trials = CrashTrials::new(self.inputs, &model, self.stop);
        let mut reliable = trials.reliable_injector();
        let Some(victims) = self.victims(&model, &mut reliable)? else {
            return Ok(None);
        };
        let samples = vec![ServiceSample::new((index, &victims[index])).against(limit)];
        let samples = if scenario.ranges().is_empty() {
            trials.at_central_values(reliable, samples)?
        } else {
            trials.over_ranges(samples)?
        };
        Ok(samples.first().map(ServiceSample::outages))
    }

    /// None if the design is too large, or has no service.
    fn model<const W: usize>(&self) -> Result<Option<Model<W>>, RunError> {
        let PlausibleInputs {
            scenario, files, ..
        } = self.inputs;
        if scenario.machines() > MAX_NODES || scenario.services.is_empty() {
            return Ok(None);
        }
        Ok(Some(build::model(scenario, files)?))
    }

    /// The victims of each service. None if the pilot is too much work.
    fn victims<const W: usize>(
        &self,
        model: &Model<W>,
        reliable: &mut Injector<'_, W>,
    ) -> Result<Option<Vec<Victims>>, RunError> {
        let scenario = self.inputs.scenario;
        let machines = &scenario.nodes[..scenario.machines()];
        let groups = Vec::from_iter(machines.iter().map(|node| node.group));
        let pilots =
            pilots(reliable, groups.len(), model.services().len()).map_err(as_run_error)?;
        let clustered = clustered_groups(scenario, model);
        let of_service = |pilots: &Vec<Pilot>| Victims::of(pilots, &groups, &clustered);
        Ok(pilots.map(|pilots| pilots.iter().map(of_service).collect()))
    }
}

/// The groups that are meant to fail over: those of several nodes, and those that hold replicated data.
fn clustered_groups<const W: usize>(scenario: &Scenario, model: &Model<W>) -> Vec<usize> {
    let systems = scenario.protocols.iter().filter(|spec| {
        model
            .replicated()
            .iter()
            .any(|system| system.name == spec.name)
    });
    let with_data = systems
        .flat_map(|spec| &spec.nodes)
        .map(|node| scenario.nodes[*node].group);
    (0..scenario.groups.len())
        .filter(|group| scenario.groups[*group].members.len() > 1)
        .chain(with_data)
        .collect()
}

/// Crashes each node [`PILOT`] times. The result is indexed by service and then by node, or None if the work
/// exceeds [`MAX_WORK`].
fn pilots<const W: usize>(
    injector: &mut Injector<'_, W>,
    nodes: usize,
    services: usize,
) -> Result<Option<Vec<Vec<Pilot>>>, SimulationError> {
    let mut pilots = vec![vec![[None; PILOT]; nodes]; services];
    for node in 0..nodes {
        for trial in 0..PILOT {
            if injector.work() > MAX_WORK {
                return Ok(None);
            }
            let recoveries = injector.crash(Node(node as u16), trial as u64)?;
            for (pilots, recovery) in pilots.iter_mut().zip(recoveries) {
                pilots[node][trial] = recovery.map(|recovery| recovery.time.seconds());
            }
        }
    }
    Ok(Some(pilots))
}

/// The record of one service. Times of failovers come from the `central` sample, and the clients' outages from the
/// `expected` one, which is the sample over the ranges if there are any.
fn summary<const W: usize>(
    central: &ServiceSample<'_>,
    expected: &ServiceSample<'_>,
    model: &Model<W>,
    scenario: &Scenario,
) -> Crashes {
    let mut times_s = central.outages.automatic_s.clone();
    sort_numbers(&mut times_s);
    let count = times_s.len() as u64;
    // The record counts crashes of an active node. A service without a failover has none, and its trials only
    // measure the outage.
    let crashes = if central.victims.can_fail_over {
        central.crashes
    } else {
        0
    };
    // Only the point estimate is used, so the confidence level (0.95) has no effect.
    let quantile = |rank| sample_quantile(&times_s, rank, 0.95).estimate;
    let failover = (count > 0).then(|| FailoverTime {
        p50: Some(quantile(0.5)),
        // A small sample says nothing about its 99th percentile.
        p99: supports(count, 0.99).then(|| quantile(0.99)),
        count,
        mean: Some(times_s.iter().sum::<f64>() / count as f64),
        phases: Some(phases::mean(&central.recoveries, model, scenario)),
        success_rate: Some(count as f64 / central.crashes as f64),
    });
    // A design with several tiers (groups of servers, such as web and database) names the victims' tier, unless no
    // crash interrupts the service at all.
    let has_tier = times_s.last() != Some(&0.0) && Inventory::of(scenario).has_tiers();
    let group = central.victims.group.filter(|_| has_tier);
    let outages = expected.outages();
    Crashes {
        tier: group.map(|group| scenario.groups[group].name.clone()),
        failover: failover.unwrap_or_default(),
        expected: outages.figures(scenario.run.confidence),
        outages,
        count: crashes,
        is_any_fatal: central.is_any_fatal,
        times_s,
    }
}
