//! Keeps a comparison fair. It warns if the designs do not face the same faults, operators and costs, or are not
//! measured at the same point, and it holds them to the same RPO.
//!
//! Two kinds of design are special. A *static* model (`is_arithmetic`) is a k-of-n formula in which nothing reacts.
//! A scenario *without nodes* is a provider's service with a stated availability. A *gray failure* is a partial
//! one, such as a slow disk; the model of a system may lack a *rule* for how the software reacts to it.

use crate::api::{Diagnostic, RunOutcome};
use quorate_analysis::analysis::assumptions::{Assumed, has_correlated_nodes};
use quorate_core::data::operations;
use quorate_core::scenario::advice::Costs;
use quorate_core::scenario::gray::warnings::{substitute, substitutes};
use quorate_core::scenario::{ProtocolSpec, Scenario, path};

/// For each design, a warning of the failure causes that it omits but a rival models, which makes it look too good.
/// Each list has an entry for each design, and `assumed` says what that design leaves out.
pub(super) fn spared_causes(
    outcomes: &[RunOutcome],
    assumed: &[(String, Assumed)],
    scenarios: &[Scenario],
) -> Vec<Option<Diagnostic>> {
    // Static models compete only if all designs are static.
    let all_static = outcomes.iter().all(RunOutcome::is_arithmetic);
    let designs = outcomes.iter().zip(assumed).zip(scenarios);
    let designs =
        Vec::from_iter(
            designs.map(|((outcome, (_, assumed)), scenario)| ModelledCauses {
                scenario,
                assumed,
                is_ranked: all_static || !outcome.is_arithmetic(),
            }),
        );
    let warning = |design: &ModelledCauses<'_>| {
        // A provider's availability covers all causes, but it is only a claim beside simulated designs.
        if !design.scenario.has_nodes {
            let has_rival_with_nodes = scenarios.iter().any(|other| other.has_nodes);
            return has_rival_with_nodes
                .then(|| Diagnostic::warning("compare-availability-stated"));
        }
        let is_spared = |cause: &&Diagnostic| {
            is_omission(cause, design.scenario, scenarios)
                && designs.iter().any(|rival| rival.models(cause))
        };
        let spared = Vec::from_iter(design.assumed.missing_causes().filter(is_spared));
        (!spared.is_empty() && design.is_ranked)
            .then(|| Diagnostic::warning("compare-spared-causes").value("causes", spared))
    };
    designs.iter().map(warning).collect()
}

/// A design with the causes of failure that it models.
struct ModelledCauses<'a> {
    scenario: &'a Scenario,
    assumed: &'a Assumed,
    /// Whether it competes.
    is_ranked: bool,
}

impl ModelledCauses<'_> {
    /// Whether it competes, and faces a cause that another design leaves out.
    fn models(&self, cause: &Diagnostic) -> bool {
        self.is_ranked && can_face(self.scenario.machines(), cause) && self.assumed.faces(cause)
    }
}

/// Whether it is a gap in the model of `scenario` that it lacks a cause, and not a merit of its design.
fn is_omission(cause: &Diagnostic, scenario: &Scenario, all: &[Scenario]) -> bool {
    if !can_face(scenario.machines(), cause) {
        return false;
    }
    if cause.is("not-modelled-correlated-failures") {
        // A design that avoids a shared component, such as one power supply, really is better. So only bursts
        // that fail several nodes without such a component count as omitted.
        return all.iter().any(has_correlated_nodes);
    }
    if cause.is("not-modelled-partitions") {
        // Each link between sites is listed as a partition too. A single site has no such link, so it omits
        // something only if some design has further partitions.
        let has_further =
            |design: &Scenario| design.partitions.len() > design.environment.site_links.len();
        return scenario.sites().len() > 1 || all.iter().any(has_further);
    }
    true
}

/// Some causes need a second node, so it is no omission that a single one lacks them. That includes operator error,
/// which in the model means acting on the wrong node.
fn can_face(nodes: usize, cause: &Diagnostic) -> bool {
    let of_clusters = [
        "not-modelled-failed-failovers",
        "not-modelled-correlated-failures",
        "not-modelled-partitions",
        "not-modelled-operator-error",
    ];
    nodes > 1 || !of_clusters.iter().any(|code| cause.is(code))
}

/// The warning for a cluster that is measured at its servers, beside one that includes the path from its clients,
/// such as a load balancer, and so has more that can fail.
pub(super) fn missing_client_path(
    outcome: &RunOutcome,
    scenario: &Scenario,
    all: &[Scenario],
) -> Option<Diagnostic> {
    let has_path = |scenario: &Scenario| match scenario.main_service() {
        Some(main) => scenario.has_client_path(main),
        None => scenario
            .services
            .iter()
            .any(|service| scenario.has_client_path(service)),
    };
    let is_at_servers = scenario.nodes.len() > 1 && !has_path(scenario) && !outcome.is_arithmetic();
    (is_at_servers && all.iter().any(has_path))
        .then(|| Diagnostic::warning("compare-without-client-path"))
}

/// The designs that are built on other technologies than this one, and not merely on more or fewer: each of the two
/// runs a system that the other lacks. A system is known by its preset, and the path from the clients is none.
fn other_technologies<'a>(
    scenario: &'a Scenario,
    all: &'a [Scenario],
) -> impl Iterator<Item = &'a Scenario> {
    let has_own_system = |one: &Scenario, other: &Scenario| {
        let is_shared = |own: &ProtocolSpec| {
            let mut presets = other.protocols.iter().map(|spec| spec.parameters.preset());
            presets.any(|preset| preset == own.parameters.preset())
        };
        one.protocols
            .iter()
            .any(|spec| spec.kind != path::KIND && !is_shared(spec))
    };
    all.iter()
        .filter(move |other| has_own_system(scenario, other) && has_own_system(other, scenario))
}

/// The name of each system that lacks a rule for a gray failure of its scenario, with a message for each kind of
/// failure. The message says what the model does instead. It depends only on the kind, so it also identifies that.
fn lacking_rules(scenario: &Scenario) -> Vec<(&str, Vec<Diagnostic>)> {
    let faults = Vec::from_iter(scenario.gray.occurring().map(|(fault, _)| fault));
    substitutes(&faults, scenario)
}

/// Whether a kind of gray failure, identified by its message, occurs in a scenario whose systems all have a rule
/// for it.
fn has_rule_for(kind: &Diagnostic, scenario: &Scenario) -> bool {
    let mut occurring = (scenario.gray.occurring()).filter_map(|(fault, _)| fault.effect.kind());
    let lacking = lacking_rules(scenario);
    occurring.any(|other| substitute(other) == *kind)
        && lacking.iter().all(|(_, kinds)| !kinds.contains(kind))
}

/// A warning for each system that lacks a rule for a kind of gray failure, while a rival technology meets that kind
/// and has the rule. The two models then react to different things.
pub(super) fn missing_rules(scenario: &Scenario, all: &[Scenario]) -> Vec<Diagnostic> {
    let is_covered_in_a_rival = |kind: &Diagnostic| {
        other_technologies(scenario, all).any(|rival| has_rule_for(kind, rival))
    };
    let warning = |(system, mut faults): (&str, Vec<Diagnostic>)| {
        faults.retain(is_covered_in_a_rival);
        let warning = Diagnostic::warning("compare-missing-rules").value("system", system);
        (!faults.is_empty()).then(|| warning.value("faults", faults))
    };
    lacking_rules(scenario)
        .into_iter()
        .filter_map(warning)
        .collect()
}

/// The names of the systems that have a quorum, by whether an operator restores it.
struct Quorums<'a> {
    restored: Vec<&'a str>,
    left_to_repair: Vec<&'a str>,
}

impl<'a> Quorums<'a> {
    fn of(scenario: &'a Scenario) -> Self {
        let (mut restored, mut left_to_repair) = (Vec::new(), Vec::new());
        for protocol in scenario.protocols.iter().filter(|it| it.nodes.len() > 1) {
            let Some(actions) = &operations::of(&protocol.kind).restores_quorum else {
                continue;
            };
            // The operator may act through a system on top of this one, as on Proxmox for Corosync.
            let mut operators = scenario.operators.iter();
            if operators.any(|operator| actions.contains(&operator.action)) {
                restored.push(protocol.name.as_str())
            } else {
                left_to_repair.push(protocol.name.as_str())
            }
        }
        Quorums {
            restored,
            left_to_repair,
        }
    }
}

/// The warning for a design that waits for repairs after a loss of quorum, while another technology has an operator.
pub(super) fn missing_operator(scenario: &Scenario, all: &[Scenario]) -> Option<Diagnostic> {
    let waiting = Quorums::of(scenario).left_to_repair;
    let mut rivals = other_technologies(scenario, all).map(Quorums::of);
    let is_unequal = !waiting.is_empty()
        && rivals.any(|rival| rival.left_to_repair.is_empty() && !rival.restored.is_empty());
    is_unequal.then(|| Diagnostic::warning("compare-missing-operator").value("systems", waiting))
}

/// The warning for a design with operators beside a provider's service. The cost of a design never includes staff, but
/// the provider's price does. The warning quotes the yearly cost of one person on call if the price list has that item.
pub(super) fn unpaid_staff(
    scenario: &Scenario,
    all: &[Scenario],
    costs: &Costs,
) -> Option<Diagnostic> {
    // Operators come from the scenario, or from the section `on_call` of its failure profile.
    let has_staff =
        !scenario.operators.is_empty() || scenario.environment.applied.contains(&"on_call");
    if !scenario.has_nodes || !has_staff || all.iter().all(|other| other.has_nodes) {
        return None;
    }
    let one_person_on_call = [("on_call".to_owned(), 1.0)];
    Some(match costs.per_year(&one_person_on_call) {
        Ok(per_year) => Diagnostic::warning("compare-unpaid-on-call")
            .value("cost", per_year.round())
            .value("currency", &costs.currency),
        Err(_) => Diagnostic::warning("compare-unpaid-staff"),
    })
}

/// Gives a service without an RPO the strictest that another design states for it, so that none wins by stating
/// none.
pub(super) fn share_rpo_targets(scenarios: &mut [Scenario]) {
    let stated = Vec::from_iter(
        scenarios
            .iter()
            .flat_map(|scenario| scenario.rpo_targets_s.clone()),
    );
    for scenario in scenarios {
        for service in &scenario.services {
            let targets_s = stated
                .iter()
                .filter_map(|(name, target_s)| (*name == service.name).then_some(*target_s));
            if let Some(strictest_s) = targets_s.reduce(f64::min) {
                scenario
                    .rpo_targets_s
                    .entry(service.name.clone())
                    .or_insert(strictest_s);
            }
        }
    }
}
