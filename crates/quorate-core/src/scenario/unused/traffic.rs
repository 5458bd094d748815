//! Keys of demands and of `[load]` that have no effect, or less than they suggest.

use crate::diagnostic::Diagnostic;
use crate::scenario::document::Item;
use crate::scenario::expression::words;
use crate::scenario::traffic::Behaviour;
use crate::scenario::{Scenario, ServiceSpec, reader};
use std::collections::BTreeSet;

/// A tier with one of these keys does some work.
const KEYS_OF_WORK: [&str; 5] = ["per_server", "time", "busy", "memory", "each"];

/// `read` are the words of all expressions in `document`.
pub(super) fn warnings(
    scenario: &Scenario,
    document: &Item,
    read: &BTreeSet<&str>,
) -> Vec<Diagnostic> {
    if scenario.behaviours().next().is_none() {
        let has_sizes = scenario.traffic.sizes.iter().any(|size| *size != 1.0);
        let is_unused = has_sizes && scenario.load.base.is_empty();
        return Vec::from_iter(is_unused.then(|| Diagnostic::warning("design-size-unused")));
    }
    let mut warnings = Vec::new();
    let end = scenario.run.horizon + scenario.run.warm_up;
    for peak in scenario.traffic.peaks.iter().filter(|peak| peak.at >= end) {
        let warning = Diagnostic::warning("design-peak-too-late").value("at", peak.at.seconds());
        warnings.push(warning.value("end", end.seconds()));
    }
    let past = scenario.traffic.past_peaks.iter();
    warnings
        .extend(past.map(|at| Diagnostic::warning("design-peak-past").value("at", at.seconds())));
    warnings.extend(unresponsive(scenario, read));
    warnings.extend(
        scenario
            .services
            .iter()
            .filter_map(|service| tight_timeout(scenario, service)),
    );
    for (name, behaviour) in scenario.behaviours() {
        let service = document.child("service").and_then(|all| all.child(name));
        if let Some(demand) = service.and_then(|service| service.child("demand")) {
            let raised = of_demand(scenario, demand, behaviour).into_iter();
            warnings.extend(raised.map(|warning| warning.service(name)));
        }
    }
    warnings
}

fn unresponsive(scenario: &Scenario, read: &BTreeSet<&str>) -> Option<Diagnostic> {
    let delay_s = scenario.traffic.unresponsive_s?;
    if !read.contains("load.unresponsive") {
        return Some(Diagnostic::warning("design-unresponsive-unread"));
    }
    // A request that is cancelled leaves the queue, so no queue is longer than all timeouts.
    let mut longest_s: f64 = 0.0;
    for service in &scenario.services {
        if let Some(demand) = &service.demand {
            let cancels = !scenario
                .traffic
                .demands
                .get(&service.name)?
                .clients
                .wastes_work;
            longest_s = longest_s.max(demand.timeout.filter(|_| cancels)?.seconds());
        }
    }
    let warning = Diagnostic::warning("design-unresponsive-unreachable").value("delay", delay_s);
    (longest_s < delay_s).then(|| warning.value("timeout", longest_s))
}

/// Each call of a request gets the whole timeout, which matters if their sum comes near it.
fn tight_timeout(scenario: &Scenario, service: &ServiceSpec) -> Option<Diagnostic> {
    let time_s = scenario.service_time_near_timeout(service)?;
    let tiers = scenario.traffic.demands.get(&service.name)?.tiers();
    (tiers.map(|tier| tier.calls).sum::<f64>() > 1.0).then(|| {
        Diagnostic::warning("design-timeout-per-call")
            .service(&service.name)
            .value("time", time_s)
    })
}

fn of_demand(scenario: &Scenario, demand: &Item, behaviour: &Behaviour) -> Vec<Diagnostic> {
    let mut warnings = Vec::new();
    let is_flat = |hours: &[f64]| hours.iter().all(|factor| *factor == hours[0]);
    if demand.child("peak").is_some() && scenario.load.day.chunks(24).all(is_flat) {
        warnings.push(Diagnostic::note("design-peak-all-day"));
    }
    let retry = behaviour.clients.retry;
    let written = demand.entries_of("retry").map(|(key, _)| key);
    let (code, unused): (_, Vec<&str>) = match retry.attempts {
        1 => (
            "design-retry-unused",
            written.filter(|key| *key != "attempts").collect(),
        ),
        _ => {
            let scales =
                |key: &&str| (*key == "jitter" && retry.jitter > 0.0) || *key == "multiplier";
            let unused = written.filter(|key| retry.backoff_s == 0.0 && scales(key));
            ("design-backoff-missing", unused.collect())
        }
    };
    if !unused.is_empty() {
        let keys = Vec::from_iter(unused.iter().map(|key| format!("`retry.{key}`")));
        warnings.push(Diagnostic::warning(code).value("keys", keys));
    }
    for tier in behaviour.tiers() {
        let named = demand.child("tiers").and_then(|all| all.child(&tier.name));
        let item = named.unwrap_or(demand);
        if named.is_some() && KEYS_OF_WORK.iter().all(|key| item.child(key).is_none()) {
            warnings
                .push(Diagnostic::warning("design-tier-without-work").value("tier", &tier.name));
        }
        if let Some(autoscale) = tier.autoscale
            && let Some(count) = servers(scenario, item.child("on"))
            && (autoscale.max as usize) < count
        {
            let warning = Diagnostic::warning("design-autoscale-below-count");
            warnings.push(warning.value("max", autoscale.max).value("count", count));
        }
    }
    warnings
}

/// The servers of a tier while all is well, if groups and processes alone decide that.
fn servers(scenario: &Scenario, on: Option<&Item>) -> Option<usize> {
    let Some(on) = on else {
        let is_plain = scenario.groups.len() == 1 && scenario.protocols.is_empty();
        return is_plain.then_some(scenario.nodes.len());
    };
    let text = reader::text(on).ok()?;
    if text.contains(['|', '(']) || text.contains(" -") {
        return None;
    }
    let mut nodes = Vec::from_iter(0..scenario.nodes.len());
    for word in words(text).map(|span| &text[span]) {
        let group = scenario.groups.iter().find(|group| group.name == word);
        let process = scenario
            .processes
            .iter()
            .find(|spec| word.strip_prefix("proc.") == Some(&spec.name));
        match group
            .map(|group| &group.members)
            .or(process.map(|spec| &spec.nodes))
        {
            Some(members) => nodes.retain(|node| members.contains(node)),
            None if ["node.up", "node.running", "net.clients"].contains(&word) => {}
            None => return None,
        }
    }
    Some(nodes.len())
}
