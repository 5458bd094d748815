//! How the featured design differs from the one whose claim is refuted.

use super::Compared;
use crate::analysis::decision::{Decision, DesignFigures};
use crate::report::text::decision::name;
use quorate_core::diagnostic::{Diagnostic, message};

/// Servers share a load if losing one raises that of the busiest by more than this factor.
const SHARED_FROM: f64 = 1.01;

pub(super) fn sentences(
    compared: &Compared<'_>,
    decision: &Decision,
    chosen: &DesignFigures,
) -> Vec<Diagnostic> {
    let Some(index) = compared.refuted_design() else {
        return Vec::new();
    };
    let claimed = &decision.designs[index];
    let spreads_load = shares_load(chosen) == Some(true) && shares_load(claimed) == Some(false);
    let load = spreads_load.then(|| message("compare-spreads-load"));
    let named = |sentence: Diagnostic| {
        let sentence = sentence.value("design", name(chosen));
        sentence.value("claimed", name(claimed))
    };
    let all = software(chosen, claimed).into_iter().chain(load);
    all.map(named).collect()
}

fn software(chosen: &DesignFigures, claimed: &DesignFigures) -> Option<Diagnostic> {
    let only_in = |design: &DesignFigures, other: &DesignFigures| {
        let mut systems = design.systems.clone();
        systems.retain(|system| !other.systems.contains(system));
        systems
    };
    let (added, removed) = (only_in(chosen, claimed), only_in(claimed, chosen));
    let sentence = match (added.is_empty(), removed.is_empty()) {
        (true, true) => return None,
        (false, true) => message("compare-adds-systems"),
        (true, false) => message("compare-drops-systems"),
        (false, false) => message("compare-swaps-systems"),
    };
    Some(sentence.value("added", added).value("removed", removed))
}

/// None without a demand, or if the loss of a server stops the service.
fn shares_load(design: &DesignFigures) -> Option<bool> {
    Some(design.utilisation_one_lost? > SHARED_FROM * design.utilisation?)
}
