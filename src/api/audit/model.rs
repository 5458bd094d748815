//! The findings that come from the model: single points of failure, and services below 99%.

use super::costs::Costs;
use super::lines::Lines;
use crate::api::{Design, Diagnostic};
use crate::render::audit::{Cost, FindingReport};
use quorate_analysis::analysis::advise::Candidate;
use quorate_analysis::analysis::explore::harm::single_points::{Loss, SinglePoint, SinglePoints};
use quorate_core::automaton::{Distribution, Nanos};
use quorate_core::diagnostic::{Language, Wording, message};
use quorate_core::scenario::{CLIENTS, Scenario};
use quorate_core::sort::Sort;
use quorate_import::configuration::audit::Finding;
use quorate_import::configuration::audit::model_rules::{self as rules, ModelRule};
use quorate_import::configuration::draft::HOST_SUFFIX;

/// A service with a higher unavailability is a finding.
const MAX_UNAVAILABILITY: f64 = 0.01;

/// Losses of one kind that stop the same services for the same cause.
type Group = Vec<SinglePoint>;

pub(super) struct ModelAudit<'a> {
    scenario: &'a Scenario,
    groups: Vec<Group>,
    /// Why the search is incomplete.
    pub warning: Option<Diagnostic>,
}

impl<'a> ModelAudit<'a> {
    pub fn of(design: &'a Design) -> ModelAudit<'a> {
        let scenario = design.scenario();
        let (points, warning) = match SinglePoints::without_faults(scenario, design.files()) {
            Ok(mut search) => {
                search.search(&hosts(scenario), design.files());
                let warning =
                    Diagnostic::warning("audit-losses-untried").value("count", search.untried);
                (search.found, (search.untried > 0).then_some(warning))
            }
            Err(error) => (Vec::new(), Some(not_checked(error.to_string()))),
        };
        let mut groups: Vec<Group> = Vec::new();
        for point in points {
            match groups
                .iter_mut()
                .find(|group| is_same_group(&group[0], &point))
            {
                Some(group) => group.push(point),
                None => groups.push(vec![point]),
            }
        }
        ModelAudit {
            scenario,
            groups,
            warning,
        }
    }

    /// Drops each machine that matters only for one process, if a rule has reported that process.
    pub fn omit_reported(&mut self, is_reported: impl Fn(&str) -> bool) {
        let processes = &self.scenario.processes;
        self.groups.retain(|group| {
            let [point] = &group[..] else { return true };
            match (point.loss, &point.processes[..]) {
                (Loss::Machine(_), &[only]) => !is_reported(&processes[only].name),
                _ => true,
            }
        });
    }

    /// Whether the loss of a host with several instances stops a service.
    pub fn has_shared_host(&self) -> bool {
        self.groups
            .iter()
            .any(|group| matches!(group[0].loss, Loss::Host(_)))
    }

    /// For each group of machines, the design in which they never fail.
    pub fn fixes(&self) -> impl Iterator<Item = Candidate> {
        self.groups.iter().filter_map(|group| {
            let mut scenario = self.scenario.clone();
            for point in group {
                let failure = match point.loss {
                    Loss::Host(host) => &mut scenario.components[host].failure,
                    Loss::Site(site) => {
                        let name = &self.scenario.sites()[site].name;
                        &mut scenario
                            .components
                            .iter_mut()
                            .find(|part| part.name == *name)?
                            .failure
                    }
                    Loss::Storage(part) => &mut scenario.dependencies[part].failure,
                    Loss::Machine(node) => &mut scenario.nodes[node].failure,
                    _ => return None,
                };
                // A container fails only with its host, so this would measure nothing.
                if matches!(failure, Distribution::Never) {
                    return None;
                }
                *failure = Distribution::Never;
            }
            Some(Candidate {
                id: self.fix_id(group),
                text: String::new(),
                cost_per_year: None,
                scenario: Ok(scenario),
            })
        })
    }

    fn fix_id(&self, group: &Group) -> String {
        format!("no failures of {}", self.names(group).join(", "))
    }

    fn names(&self, group: &Group) -> Vec<String> {
        let name = |node: usize| self.scenario.nodes[node].name.as_str();
        let of_loss = |point: &SinglePoint| match point.loss {
            Loss::Nothing => String::new(),
            Loss::Site(site) => self.scenario.sites().swap_remove(site).name,
            Loss::Storage(part) => self.scenario.dependencies[part].name.clone(),
            Loss::Host(host) => self.scenario.components[host]
                .name
                .trim_end_matches(HOST_SUFFIX)
                .to_owned(),
            Loss::Machine(node) | Loss::Process { node, .. } => name(node).to_owned(),
            Loss::Path(a, b) => format!("{}–{}", name(a), b.map_or(CLIENTS, name)),
        };
        group.iter().map(of_loss).collect()
    }

    pub fn findings(&self, lines: &Lines<'_>, costs: &Costs) -> Vec<FindingReport> {
        let of_groups = self.groups.iter().filter_map(|group| {
            let point = &group[0];
            let (rule, problem, fix) = self.rule_for(point.loss);
            let problem = problem
                .services(&point.services)
                .value("names", self.names(group))
                .value("reason", &point.reason);
            let cost = match point.loss {
                Loss::Nothing => downtime(costs, &point.services[0]),
                Loss::Site(_) | Loss::Storage(_) | Loss::Host(_) | Loss::Machine(_) => {
                    costs.of_fix(&self.fix_id(group))
                }
                _ => None,
            };
            let report = self.report(rule, [problem, fix], lines, &self.tables(point))?;
            Some(FindingReport { cost, ..report })
        });
        of_groups
            .chain(self.low_availability(lines, costs))
            .collect()
    }

    /// The rule that a loss breaks, with the messages for the problem and its fix.
    fn rule_for(&self, loss: Loss) -> (&'static ModelRule, Diagnostic, Diagnostic) {
        match loss {
            Loss::Nothing => (
                &rules::AVAILABILITY,
                message("audit-never-up"),
                message("audit-fix-availability"),
            ),
            Loss::Host(_) => (
                &rules::MACHINE,
                message("audit-single-host"),
                message("audit-fix-host"),
            ),
            Loss::Site(_) => (
                &rules::MACHINE,
                message("audit-single-site"),
                message("audit-fix-site"),
            ),
            Loss::Storage(_) => (
                &rules::MACHINE,
                message("audit-single-storage"),
                message("audit-fix-storage"),
            ),
            Loss::Machine(_) => (
                &rules::MACHINE,
                message("audit-single-machine"),
                message("audit-fix-machine"),
            ),
            Loss::Process { process, .. } => {
                let name = &self.scenario.processes[process].name;
                (
                    &rules::PROCESS,
                    message("audit-single-process").value("process", name),
                    message("audit-fix-process"),
                )
            }
            Loss::Path(..) => (
                &rules::PATH,
                message("audit-single-path"),
                message("audit-fix-path"),
            ),
        }
    }

    fn low_availability(&self, lines: &Lines<'_>, costs: &Costs) -> Vec<FindingReport> {
        let low = costs
            .unavailability
            .iter()
            .filter(|(_, down)| down.estimate > MAX_UNAVAILABILITY);
        let findings = low.filter_map(|(service, down)| {
            let mut points = self.groups.iter().flatten();
            let point = points.find(|point| point.services.contains(service));
            if point.is_some_and(|point| point.loss == Loss::Nothing) {
                return None;
            }
            let problem = if down.low > MAX_UNAVAILABILITY {
                message("audit-low-availability")
            } else {
                message("audit-possibly-low-availability")
            };
            let problem = problem
                .service(service)
                .value("low", (1.0 - down.high).max(0.0))
                .value("high", 1.0 - down.low);
            let mut tables = point.map(|point| self.tables(point)).unwrap_or_default();
            tables.push(format!("service.{service}"));
            let texts = [problem, message("audit-fix-availability")];
            let report = self.report(&rules::AVAILABILITY, texts, lines, &tables)?;
            Some(FindingReport {
                cost: downtime(costs, service),
                ..report
            })
        });
        findings.collect()
    }

    /// The tables of the scenario that cause a single point of failure, the most specific first.
    fn tables(&self, point: &SinglePoint) -> Vec<String> {
        let scenario = self.scenario;
        let (nodes, processes) = match point.loss {
            Loss::Nothing | Loss::Site(_) | Loss::Storage(_) => (Vec::new(), Vec::new()),
            Loss::Host(host) => {
                // A member of a cluster is a better place to show than one of its clients.
                let mut nodes = scenario.components[host].nodes.clone();
                nodes.order_by_key(|node| {
                    !scenario.systems().any(|system| system.nodes.contains(node))
                });
                (nodes, Vec::new())
            }
            Loss::Machine(node) | Loss::Path(node, _) => (vec![node], point.processes.clone()),
            Loss::Process { process, node } => (vec![node], vec![process]),
        };
        let processes = || {
            processes
                .iter()
                .map(|index| &scenario.processes[*index].name)
        };
        let on_nodes = scenario
            .protocols
            .iter()
            .filter(|protocol| nodes.iter().any(|node| protocol.nodes.contains(node)));
        let protocols = point
            .part
            .iter()
            .chain(processes())
            .chain(on_nodes.map(|protocol| &protocol.name));
        let lost = nodes
            .iter()
            .filter(|_| matches!(point.loss, Loss::Host(_) | Loss::Machine(_)));
        lost.map(|node| format!("node.{}", scenario.nodes[*node].name))
            .chain(protocols.map(|name| format!("protocol.{name}")))
            .chain(processes().map(|name| format!("process.{name}")))
            .chain(point.services.iter().map(|name| format!("service.{name}")))
            .collect()
    }

    fn report(
        &self,
        rule: &ModelRule,
        [mut problem, fix]: [Diagnostic; 2],
        lines: &Lines<'_>,
        tables: &[String],
    ) -> Option<FindingReport> {
        if self
            .scenario
            .diagnostics
            .iter()
            .any(|note| note.is("design-guess"))
        {
            problem = message("audit-if-guessed-right").value("problem", problem);
        }
        let finding = Finding {
            code: rule.code.to_owned(),
            severity: rule.severity,
            place: lines.of(tables)?,
            message: problem.to_string(),
            write: fix.to_string(),
            mended_by: None,
            about_data: false,
        };
        Some(FindingReport {
            korean: Some([problem, fix].map(|text| text.text(Wording::neutral(Language::Korean)))),
            ..FindingReport::new(&finding, None)
        })
    }
}

pub(super) fn not_checked(reason: impl serde::Serialize) -> Diagnostic {
    Diagnostic::warning("audit-model-not-checked").value("reason", reason)
}

/// The components that an import wrote for hosts of several containers or instances.
fn hosts(scenario: &Scenario) -> Vec<usize> {
    let is_host = |index: &usize| {
        let host = &scenario.components[*index];
        host.name.ends_with(HOST_SUFFIX) && host.nodes.len() > 1
    };
    (0..scenario.components.len()).filter(is_host).collect()
}

fn is_same_group(a: &SinglePoint, b: &SinglePoint) -> bool {
    a.services == b.services
        && match (a.loss, b.loss) {
            (Loss::Machine(_), Loss::Machine(_)) => {
                (&a.part, &a.processes) == (&b.part, &b.processes)
            }
            (Loss::Process { process: a, .. }, Loss::Process { process: b, .. }) => a == b,
            (Loss::Site(_), Loss::Site(_))
            | (Loss::Host(_), Loss::Host(_))
            | (Loss::Path(..), Loss::Path(..)) => true,
            _ => false,
        }
}

/// All downtime of a service.
fn downtime(costs: &Costs, service: &str) -> Option<Cost> {
    let (service, down) = costs
        .unavailability
        .iter()
        .find(|(name, _)| name == service)?;
    Some(Cost {
        service: service.clone(),
        minutes_per_year: down.scaled(Nanos::SECONDS_PER_YEAR / 60.0),
    })
}
