//! Warns if a stated MTBF is misleading. It sets only the failures of single servers, but a failure profile may
//! have most of its failures in bursts: *shocks*, which fail several nodes at once.

use crate::diagnostic::Diagnostic;
use crate::scenario::{Hits, Scenario, Shock};

/// The warning that the user overrides `mtbf`, but that shocks fail a node more often than it fails alone. It gives
/// the MTBF that results from both.
pub(in crate::scenario) fn warning(
    scenario: &Scenario,
    overrides: &[(String, String)],
) -> Option<Diagnostic> {
    overrides.iter().find(|(path, _)| path == "mtbf")?;
    // The override gives every physical server the same MTBF, and a warning needs only one example. So the first
    // node stands for all.
    let node = 0;
    let single_per_s = scenario.nodes.get(node)?.failure.mean().recip();
    let reaching = scenario
        .shocks
        .iter()
        .filter(|shock| shock.nodes.contains(&node));
    let in_bursts_per_s: f64 = reaching
        .map(|shock| share_hit(shock) / shock.every.mean())
        .sum();
    (in_bursts_per_s > single_per_s).then(|| {
        let mtbf_s = (single_per_s + in_bursts_per_s).recip();
        Diagnostic::warning("design-mtbf-beside-bursts").value("mtbf_s", mtbf_s)
    })
}

/// The probability that a shock fails a given node in its reach.
fn share_hit(shock: &Shock) -> f64 {
    let reach = shock.nodes.len();
    match &shock.hits {
        Hits::Each(probability) => *probability,
        // The shock draws its number of victims by these weights, and picks them evenly from its reach.
        Hits::Sizes(sizes) => {
            let hit: f64 = sizes
                .iter()
                .map(|(size, weight)| *size.min(&reach) as f64 * weight)
                .sum();
            let weights: f64 = sizes.iter().map(|(_, weight)| weight).sum();
            hit / (weights * reach as f64)
        }
    }
}
