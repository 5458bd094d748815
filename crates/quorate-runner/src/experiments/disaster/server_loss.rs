//! What one destroyed server costs a healthy cluster: the writes that no other copy has yet.
//!
//! This follows from the replication flows of each *store* (a system that holds data), and not from a simulated
//! failover. So it also holds for a design that never fails over, and would lose nothing if the server came back.

use crate::estimators::forecaster::PlausibleInputs;
use crate::estimators::simulation::loss_sum::stores_of;
use crate::record::recovery::{DisasterCause, DisasterKind};
use quorate_core::automaton::{Flow, Nanos, NodeSet, Replication};
use quorate_core::scenario::data_set::{ASSUMED_DESTROYED, COVERED};
use quorate_core::scenario::{Scenario, units};
use quorate_core::sort::sort_numbers;
use quorate_engine::engine::loss::{self, Loss};
use quorate_engine::estimate::{Estimate, Moments, mean, sample_quantile};
use quorate_model::model::{Model, build, with_width};

/// The draws of the inputs. About a dozen lie beyond the 90th percentile of an uncertain lag.
const DRAWS: usize = 128;
/// The draws are the points of one Sobol sequence. Any of the independent sequences would do.
const SOBOL_SEQUENCE: usize = 0;
/// The level of all intervals.
const CONFIDENCE: f64 = 0.95;

/// What is lost with the server that matters most. The order is by severity.
#[derive(Clone, Copy, PartialEq, PartialOrd)]
enum Destroyed {
    /// This many seconds of writes; none if replication is synchronous.
    Lag(f64),
    OnlyCopy,
}

/// The store that would lose most, among those of some services.
struct Exposure {
    store: String,
    lost: Destroyed,
    /// The machines that it runs on.
    machines: Vec<usize>,
}

pub(super) struct ServerLoss<'a> {
    pub inputs: PlausibleInputs<'a>,
    pub services: &'a [String],
    /// The index of their data set, if they have one.
    pub data_set: Option<usize>,
}

impl ServerLoss<'_> {
    /// The loss with each uncertain input at its central value. None if no system of the services tracks its
    /// writes.
    pub fn at_central_values(&self) -> Option<DisasterCause> {
        let scenario = self.inputs.scenario;
        let exposure = self.exposure(scenario)?;
        let per_year = self.per_year(scenario, &exposure);
        Some(match exposure.lost {
            Destroyed::Lag(lag_s) => DisasterCause {
                rpo_s: Some(lag_s),
                ..DisasterCause::new(DisasterKind::ServerLoss, per_year)
            },
            Destroyed::OnlyCopy => DisasterCause {
                store: Some(exposure.store),
                needs_backup: true,
                permanent_loss: 1.0,
                ..DisasterCause::new(DisasterKind::OnlyCopy, per_year)
            },
        })
    }

    /// The `central` cause over the ranges of the inputs: with its mean rate, and with the 90th percentile of the
    /// lag. `known` is that rate if the caller has it already.
    pub fn over_ranges(&self, central: &DisasterCause, known: Option<Estimate>) -> DisasterCause {
        let mut cause = central.clone();
        if let Some(per_year) = known.or_else(|| self.mean_per_year()) {
            cause.set_rate(per_year);
        }
        let lag_s = |case: usize| match self.exposure(&self.drawn(case)?)?.lost {
            Destroyed::Lag(lag_s) => Some(lag_s),
            Destroyed::OnlyCopy => None,
        };
        // One draw of all inputs shows whether any of them changes the lag.
        if central.rpo_s.is_some_and(|rpo_s| rpo_s > 0.0) && lag_s(0) != central.rpo_s {
            let mut lags_s = Vec::from_iter((0..DRAWS).filter_map(lag_s));
            sort_numbers(&mut lags_s);
            let rpo_s = sample_quantile(&lags_s, COVERED, CONFIDENCE);
            let [low_s, estimate_s, high_s] = [rpo_s.low, rpo_s.estimate, rpo_s.high]
                .map(|seconds| seconds.is_finite().then_some(seconds));
            (cause.rpo_s, cause.rpo_interval_s) = (estimate_s, Some([low_s, high_s]));
        }
        cause
    }

    /// The scenario at the draw of its inputs with this number. None if that is invalid.
    fn drawn(&self, case: usize) -> Option<Scenario> {
        self.inputs
            .at(&self.inputs.scores(SOBOL_SEQUENCE, case))
            .ok()
    }

    /// How often the least reliable server is destroyed. Without a data set that states it, a default share of its
    /// failures is taken to destroy it.
    fn per_year(&self, scenario: &Scenario, exposure: &Exposure) -> f64 {
        if let Some(index) = self.data_set {
            return scenario.data_sets[index].destroyed_per_year;
        }
        let destroyed = units::share(ASSUMED_DESTROYED).expect("the default is a share");
        destroyed * Nanos::SECONDS_PER_YEAR / scenario.shortest_life_s(&exposure.machines)
    }

    fn mean_per_year(&self) -> Option<Estimate> {
        let exposure = self.exposure(self.inputs.scenario)?;
        let rates =
            (0..DRAWS).filter_map(|case| Some(self.per_year(&self.drawn(case)?, &exposure)));
        Some(mean(&Moments::from_iter(rates), CONFIDENCE).clamped(0.0, f64::INFINITY))
    }

    fn exposure(&self, scenario: &Scenario) -> Option<Exposure> {
        with_width!(scenario, W => self.exposure_with_width::<W>(scenario))
    }

    fn exposure_with_width<const W: usize>(&self, scenario: &Scenario) -> Option<Exposure> {
        let model: Model<W> = build::model(scenario, self.inputs.files).ok()?;
        // Simulating the loss of no node gives the settled, healthy cluster.
        let healthy = loss::after(&model, NodeSet::EMPTY, Loss::AtOnce, self.inputs.seed).ok()?;
        let services = self
            .services
            .iter()
            .filter_map(|name| scenario.service_index(name));
        let stores = services.flat_map(|service| stores_of(&model, service));
        let stores = stores.map(|index| &model.replicated()[index]);
        let exposures = stores.filter_map(|store| {
            let system = model.automata().nth(store.automaton)?.replication()?;
            let mut flows = Vec::new();
            system.flows(&healthy, &mut flows);
            let written = flows.iter().filter(|flow| !flow.writers.is_empty());
            let nodes = nodes_of(&store.name, scenario);
            let of_flows = written.map(|flow| lost_of(flow, system)).reduce(worse);
            // A store on one node has no flows, but is an only copy. A larger one without written flows is skipped.
            let lost = of_flows.or((nodes.len() == 1).then_some(Destroyed::OnlyCopy))?;
            // The disk of a virtual machine on shared storage outlives its server.
            let is_safe = lost == Destroyed::OnlyCopy && is_on_shared_storage(&nodes, scenario);
            let machines = nodes
                .iter()
                .map(|node| scenario.machine_of(*node))
                .collect();
            (!is_safe).then(|| Exposure {
                store: store.name.clone(),
                lost,
                machines,
            })
        });
        exposures.reduce(|worst, next| if next.lost > worst.lost { next } else { worst })
    }
}

fn worse(first: Destroyed, second: Destroyed) -> Destroyed {
    if second > first { second } else { first }
}

/// What a flow of writes loses with the server that takes them.
fn lost_of<const W: usize>(flow: &Flow<W>, system: &dyn Replication<W>) -> Destroyed {
    // The synchronous copies have each write when it is acknowledged. They include that server, so it takes two to
    // lose nothing.
    if flow.synchronous.len() > 1 {
        return Destroyed::Lag(0.0);
    }
    // A system that copies at intervals, instead of streaming, is up to one `period` behind.
    let lag = |copy| system.period().unwrap_or_else(|| system.lag(copy));
    // The replica that is least behind has the most writes.
    let least = (flow.to - flow.synchronous).iter().map(lag).min();
    least.map_or(Destroyed::OnlyCopy, |lag| Destroyed::Lag(lag.seconds()))
}

/// The nodes of a protocol. The disks of VMs, which are no protocol, may be on any machine.
fn nodes_of(store: &str, scenario: &Scenario) -> Vec<usize> {
    let protocol = scenario.protocols.iter().find(|spec| spec.name == store);
    protocol.map_or_else(
        || Vec::from_iter(0..scenario.machines()),
        |spec| spec.nodes.clone(),
    )
}

fn is_on_shared_storage(nodes: &[usize], scenario: &Scenario) -> bool {
    nodes.iter().all(|node| {
        let group = scenario.vms.group_of(*node);
        group.is_some_and(|vms| vms.storage.is_some())
    })
}
