//! Warns of a time between failures that is drawn from a handful of recorded gaps.
//!
//! Gaps between failures leave out the time before the first and after the last one, and the nodes
//! that never failed. With few failures, that is most of the time observed.

use super::Scenario;
use crate::automaton::Distribution;
use crate::diagnostic::Diagnostic;
use crate::grouping::push_new;

/// With fewer samples, the standard error of the mean of exponential times is above 18%.
const MIN_SAMPLES: usize = 30;

pub(super) fn warnings(scenario: &Scenario) -> Vec<Diagnostic> {
    let nodes = scenario
        .nodes
        .iter()
        .map(|node| (&scenario.groups[node.group].name, &node.failure));
    let components = scenario
        .components
        .iter()
        .map(|spec| (&spec.name, &spec.failure));
    let processes = scenario
        .processes
        .iter()
        .map(|spec| (&spec.name, &spec.failure));
    let shocks = scenario
        .shocks
        .iter()
        .map(|shock| (&shock.name, &shock.every));
    let partitions = scenario
        .partitions
        .iter()
        .map(|spec| (&spec.name, &spec.every));
    let dependencies = scenario
        .dependencies
        .iter()
        .map(|spec| (&spec.name, &spec.failure));
    let gray = scenario
        .gray
        .occurring()
        .map(|(fault, arrival)| (&fault.name, &arrival.every));
    let all = nodes.chain(components).chain(processes).chain(dependencies);
    let mut warnings = Vec::new();
    for (name, time) in all.chain(shocks).chain(partitions).chain(gray) {
        if let Some(samples) = min_sample_count(time).filter(|&samples| samples < MIN_SAMPLES) {
            let warning = Diagnostic::warning("design-few-failure-samples")
                .value("name", name)
                .value("samples", samples);
            push_new(&mut warnings, warning);
        }
    }
    warnings
}

fn min_sample_count(time: &Distribution) -> Option<usize> {
    match time {
        Distribution::Empirical { sorted } => Some(sorted.len()),
        Distribution::Scaled { base, .. } => min_sample_count(base),
        Distribution::Mixture { parts } => parts
            .iter()
            .filter_map(|(_, part)| min_sample_count(part))
            .min(),
        _ => None,
    }
}
