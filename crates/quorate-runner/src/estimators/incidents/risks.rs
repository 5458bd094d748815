//! The risk table: for each cause its incidents per year, the mean downtime of one, and their product.
//! The rows add up to the service's downtime.
//!
//! An *incident* lasts from a fault until the cluster is healthy again. Incidents are sampled in
//! *strata*, by their *initiator* (the source of the first event) and their *course*. The usual course
//! has no further mishap. A *deviation* has a second fault, or takes an unlikely branch such as a
//! failed failover.
//!
//! A replication that came from plain simulation has the single stratum [`Stratum::UNDIVIDED`]. Its
//! downtime goes to the rows by the root causes of its outages.

use super::replications::Replications;
use crate::estimators::cause_names::Names;
use crate::record::causes::RootName;
use crate::record::risks::{Risk, text};
use quorate_core::scenario::Scenario;
use quorate_core::scenario::maintenance::MaintenanceSpec;
use quorate_core::sort::Sort;
use quorate_engine::engine::incidents::{Course, Stratum, StratumTotals};
use quorate_engine::engine::rare::ServiceTotals;
use std::collections::BTreeMap;

/// A deviation has its own row if it makes an incident this many times as costly. Otherwise the row
/// would mostly show downtime that the incident has anyway.
const COSTLY: f64 = 3.0;

/// If the usual course is down for this share of its length, it is an outage by itself. A second fault then
/// mostly marks a long repair, and gets no row.
const MOSTLY_DOWN: f64 = 0.5;

/// What identifies a row.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct RiskKey {
    /// The identifier of the kind of cause, such as `server_crash`.
    kind: &'static str,
    /// The name in the scenario of what fails or acts; it may be empty.
    subject: String,
    with_second_fault: bool,
}

impl RiskKey {
    /// The row of a cause that no second fault follows.
    fn single((kind, subject): RootName) -> RiskKey {
        RiskKey {
            kind,
            subject,
            with_second_fault: false,
        }
    }
}

/// The weighted sums of one stratum.
#[derive(Clone, Copy, Default)]
struct Sums {
    incidents: f64,
    down_s: f64,
    /// The downtime that its incidents would have if each were one long outage.
    if_all_down_s: f64,
}

/// The sums of each stratum over all replications, without those of plain simulation.
fn sums_by_stratum<'a>(runs: &'a Replications<'_>, service: usize) -> BTreeMap<&'a Stratum, Sums> {
    let mut strata: BTreeMap<&Stratum, Sums> = BTreeMap::new();
    for totals in runs
        .strata()
        .filter(|totals| totals.stratum != Stratum::UNDIVIDED)
    {
        let sums = strata.entry(&totals.stratum).or_default();
        sums.incidents += totals.incidents;
        sums.down_s += totals.services[service].down_s;
        sums.if_all_down_s += totals.if_all_down_s();
    }
    strata
}

/// The share of each row in the downtime of a plain simulation, by the root causes of its outages.
fn shares_by_root(totals: &ServiceTotals, names: &Names) -> Vec<(RiskKey, f64)> {
    let traced_s: f64 = totals
        .root_causes
        .0
        .iter()
        .map(|(_, seconds)| seconds)
        .sum();
    if traced_s <= 0.0 {
        return vec![(RiskKey::single(("unknown", String::new())), 1.0)];
    }
    let causes = totals.root_causes.0.iter();
    causes
        .map(|((root, _), seconds)| (RiskKey::single(names.root(*root)), seconds / traced_s))
        .collect()
}

/// Returns the number of incidents of each row, and the row of each stratum. A deviation that is not
/// costly shares the row of its usual course.
///
/// The count of a usual course includes the incidents that deviate from it, so those are subtracted.
fn assign_rows<'a>(
    strata: &BTreeMap<&'a Stratum, Sums>,
    scenario: &Scenario,
    names: &Names,
) -> (BTreeMap<RiskKey, f64>, BTreeMap<&'a Stratum, RiskKey>) {
    let (mut rows, mut row_of) = (BTreeMap::<RiskKey, f64>::new(), BTreeMap::new());
    for (stratum, sums) in strata {
        let usual = Stratum {
            initiator: stratum.initiator,
            course: Course::Usual,
        };
        let deviated = strata
            .iter()
            .filter(|(key, _)| key.initiator == usual.initiator && key.course != Course::Usual);
        let deviated: f64 = deviated.map(|(_, sums)| sums.incidents).sum();
        let (parent, of_parent) = (row(&usual, scenario, names), strata[&usual]);
        let usual_incidents = (of_parent.incidents - deviated).max(f64::MIN_POSITIVE);
        // Compares the mean downtime of one incident with that in the usual course.
        let is_costly = sums.down_s > COSTLY * of_parent.down_s * sums.incidents / usual_incidents;
        let is_long_outage = stratum.course == Course::SecondFault
            && of_parent.down_s > MOSTLY_DOWN * of_parent.if_all_down_s;
        let target = if is_costly && !is_long_outage {
            row(stratum, scenario, names)
        } else {
            parent.clone()
        };
        *rows.entry(target.clone()).or_default() += sums.incidents;
        if stratum.course != Course::Usual {
            *rows.entry(parent).or_default() -= sums.incidents;
        }
        row_of.insert(*stratum, target);
    }
    (rows, row_of)
}

/// The rows of one service, the largest first.
pub(super) fn table(
    runs: Replications<'_>,
    service: usize,
    scenario: &Scenario,
    names: &Names,
) -> Vec<Risk> {
    let (mut rows, row_of) = assign_rows(&sums_by_stratum(&runs, service), scenario, names);
    for totals in runs
        .strata()
        .filter(|totals| totals.stratum == Stratum::UNDIVIDED)
    {
        let plain = &totals.services[service];
        // Plain simulation has no incidents, so its outages are counted in their place.
        for (row, share) in shares_by_root(plain, names) {
            *rows.entry(row).or_default() += share * plain.outages;
        }
    }
    let years = runs.all.len() as f64 * runs.config.horizon.years();
    let risk = |(row, incidents): (RiskKey, f64)| {
        let is_in_row = |totals: &StratumTotals| row_of.get(&totals.stratum) == Some(&row);
        // The part of a stratum's `value` that belongs to this row.
        let of_row = |totals: &StratumTotals, value: f64| {
            if totals.stratum != Stratum::UNDIVIDED {
                return if is_in_row(totals) { value } else { 0.0 };
            }
            let shares = shares_by_root(&totals.services[service], names).into_iter();
            let shares = shares.filter(|(other, _)| *other == row);
            shares.fold(0.0, |sum, (_, share)| sum + share * value)
        };
        // The upper end of the interval allows for one more incident like the largest weighted one.
        // That is tracked for the seconds of failed requests, which include downtime.
        let largest = runs
            .strata()
            .map(|totals| of_row(totals, totals.failed[service].largest));
        let down_s = |totals: &StratumTotals| of_row(totals, totals.services[service].down_s);
        let downtime = runs.per_year(&down_s, largest.fold(0.0, f64::max));
        let strata = runs.strata().filter(|totals| is_in_row(totals));
        let strata = strata.map(|totals| totals.name.clone()).collect();
        let RiskKey {
            kind,
            subject,
            with_second_fault,
        } = row;
        // The hourly change of the load and timers without a known source also begin incidents. They are
        // no faults, so unlike a harmless fault they get a row only if they cause downtime.
        let is_routine = matches!(kind, "unknown" | "load") && downtime.estimate <= 0.0;
        (incidents > 0.0 && !is_routine).then(|| Risk {
            cause: text(kind, &subject, with_second_fault).en,
            per_year: incidents / years,
            downtime_s_each: downtime.estimate * years / incidents,
            downtime_s_per_year: downtime,
            rate_basis: scenario.rate_basis(kind, &subject),
            is_common_to_all_nodes: is_common(scenario, kind, &subject),
            kind,
            subject,
            with_second_fault,
            strata,
        })
    };
    let mut risks = Vec::from_iter(rows.into_iter().filter_map(risk));
    let downtime = |risk: &Risk| risk.downtime_s_per_year.estimate;
    risks.order_by(|a, b| downtime(b).total_cmp(&downtime(a)));
    risks
}

/// The row that a stratum would have by itself.
fn row(stratum: &Stratum, scenario: &Scenario, names: &Names) -> RiskKey {
    if let Course::Branch(automaton) = &stratum.course
        && let Some(cause) = cause_of_branch(automaton, scenario)
    {
        return RiskKey::single(cause);
    }
    let (mut kind, subject) = names.initiator(stratum.initiator.source);
    let mut tasks = scenario
        .maintenances
        .iter()
        .filter(|task| task.name == subject);
    if kind == "maintenance" && tasks.any(is_always_bad) {
        kind = "bad_release";
    }
    RiskKey {
        kind,
        subject,
        with_second_fault: stratum.course == Course::SecondFault,
    }
}

/// The risk that an unlikely branch of an automaton (a state machine of the model) stands for. Automata
/// are named `FAMILY.NAME` or `NAME`. None for a branch inside the cluster software, which is part of the
/// fault that it reacts to.
fn cause_of_branch(automaton: &str, scenario: &Scenario) -> Option<RootName> {
    let (family, name) = automaton.split_once('.').unwrap_or((automaton, ""));
    let task = scenario.maintenances.iter().find(|task| task.name == name);
    match (family, task) {
        ("maintenance", Some(task)) => {
            // The stratum does not tell which mishap it was, so a task that can have both gets a general name.
            let (may_be_bad, may_hit_wrong_node) = (task.bad.is_some(), task.wrong_node > 0.0);
            let kind = match (may_be_bad, may_hit_wrong_node) {
                (true, false) => "bad_release",
                (false, _) => "wrong_node",
                (true, true) => "failed_maintenance",
            };
            Some((kind, name.to_owned()))
        }
        ("human_error", _) => Some(("human_error", name.to_owned())),
        // A *coverage* is a takeover that works only with some probability. The built-in one, and the
        // restart of VMs on another host, have no name in the scenario to give as the subject.
        ("coverage" | "vm", _) => Some(("failed_failover", String::new())),
        // A coverage that the scenario declares has one.
        _ if scenario.coverages.iter().any(|spec| spec.name == automaton) => {
            Some(("failed_failover", automaton.to_owned()))
        }
        _ => None,
    }
}

/// Whether every round of a maintenance is a bad release. Such a task restarts no real processes, and
/// exists only to model those releases.
fn is_always_bad(task: &MaintenanceSpec) -> bool {
    task.bad.as_ref().is_some_and(|bad| bad.probability >= 1.0)
}

/// Whether a cause strikes all nodes alike, so that adding nodes in the same place cannot prevent it.
fn is_common(scenario: &Scenario, kind: &str, subject: &str) -> bool {
    match kind {
        "dependency" => true,
        "component" => {
            // An external dependency counts, and so does a single component that all nodes need.
            let mut components = scenario.components.iter();
            scenario
                .dependencies
                .iter()
                .any(|spec| spec.name == subject)
                || components.any(|spec| {
                    spec.name == subject
                        && spec.redundancy.is_none()
                        && scenario.is_under_all_nodes(spec)
                })
        }
        // A rolling release may be rolled back before it reaches the last of many nodes, so only one that updates them
        // all in one `batch` counts. With a single node, a batch of one does that too, but the release would become
        // rolling if nodes were added. So it counts only if the task is always bad, and has no rollout to stop.
        "bad_release" => scenario.maintenances.iter().any(|task| {
            let is_at_once =
                task.batch >= task.nodes.len() && (task.batch > 1 || is_always_bad(task));
            task.name == subject && is_at_once
        }),
        _ => false,
    }
}
