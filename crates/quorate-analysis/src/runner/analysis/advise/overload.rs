//! Finds the tiers that are sometimes overloaded, for which `advise` and `plan` try the remedies of
//! the catalogue.

use crate::automaton::{Node, NodeSet};
use crate::engine::loss::{self, Loss};
use crate::model::{Model, build, with_width};
use crate::runner::analysis::modification::{Modification, diagnosis_config};
use crate::runner::analysis::objective::{failed_share, has_demand, with_demands_only};
use crate::runner::outcome::NodesOutcome;
use crate::runner::{self, ProgressObserver, RunConfig, RunError};
use crate::scenario::advice::{Catalogue, OverloadedDemand, TierFacts, Variant};
use crate::scenario::{Files, Scenario};
use crate::world::workload::Stage;

/// Remedies are tried if overload lasts long enough to explain this share of the failed requests.
const SIGNIFICANT: f64 = 0.01;

/// The remedies that apply to a design, by a short simulation. None unless overload matters to
/// `service`.
pub(crate) fn remedies(
    catalogue: &Catalogue,
    (design, scenario): (&Variant<'_>, &Scenario),
    service: &str,
    config: &RunConfig,
    progress: &dyn ProgressObserver,
) -> Result<Vec<Modification>, RunError> {
    let mut demands = scenario.services.iter().flat_map(|one| &one.demand);
    let gives_up = demands.any(|one| one.timeout.is_some() || one.places.is_some());
    // Otherwise overload only delays requests.
    if !has_demand(scenario, service) || !(gives_up || scenario.follows_queues()) {
        return Ok(Vec::new());
    }
    let (part, files) = (with_demands_only(scenario), design.files);
    let config = diagnosis_config(&part, files, config, progress)?;
    let run = runner::run(&part, files, &config, progress)?;
    let failed = run.service(service).and_then(failed_share);
    let Some((nodes, failed)) = run.load.as_ref().zip(failed) else {
        return Ok(Vec::new());
    };
    if nodes.overload.estimate <= SIGNIFICANT * failed.estimate {
        return Ok(Vec::new());
    }
    let demands = with_width!(&part, W => overloaded::<W>(&part, files, nodes, config.seed))?;
    let proposals = catalogue.remedies(&demands).map_err(RunError::Scenario)?;
    Ok(proposals.into_iter().map(Modification::from).collect())
}

/// Every demand with a tier on a node that was overloaded.
fn overloaded<const W: usize>(
    scenario: &Scenario,
    files: &dyn Files,
    nodes: &NodesOutcome,
    seed: u64,
) -> Result<Vec<OverloadedDemand>, RunError> {
    let model: Model<W> = build::model(scenario, files).map_err(RunError::Scenario)?;
    let Some(load) = model.load() else {
        return Ok(Vec::new());
    };
    let intact = loss::after(&model, NodeSet::EMPTY, Loss::AtOnce, seed)
        .map_err(|error| RunError::of_replication(0, error))?;
    let mut places = Vec::new();
    load.places(&intact, &mut places);
    let burden = load.burden(&places);
    let was_overloaded = |stage: &Stage| {
        let names = load.on(stage).domain(model.blueprint()).iter();
        let mut names = names.map(|node| model.blueprint().node_name(node));
        names.any(|name| (nodes.nodes.iter()).any(|(one, it)| one == name && it.cpu.peak >= 1.0))
    };
    let mut found = Vec::new();
    for (demand, stream) in load.demands.iter().zip(&load.workload().streams) {
        let mut tiers = Vec::new();
        for (index, stage) in stream.stages.iter().enumerate() {
            // A primary has idle replicas, and a single server behind the first tier holds data.
            let all_serve = places[stage.on].len() == stage.pool && (index == 0 || stage.pool > 1);
            // Autoscaling answers peaks and failures; a tier that is always short needs servers.
            let is_short = |node: Node| burden.is_above(node.index(), 1.0, 1.0);
            let fits_mean = !places[stage.on].iter().any(is_short);
            let service_s = stage.service_s(stream);
            tiers.extend(was_overloaded(stage).then(|| TierFacts {
                serving: &stage.serving,
                servers: stage.pool,
                scales_out: all_serve
                    && fits_mean
                    && stage.serving.writes == 0.0
                    && stage.each.is_none(),
                per_server: (service_s > 0.0).then(|| stage.workers / service_s),
                queue: stage.places,
            }));
        }
        let service = &scenario.services[demand.service];
        let behaviour = scenario.traffic.demands.get(&service.name);
        if let Some(behaviour) = behaviour.filter(|_| !tiers.is_empty()) {
            found.push(OverloadedDemand::new(scenario, service, behaviour, &tiers));
        }
    }
    Ok(found)
}
