//! The rows of a decision on lost writes: how often, and the usual and the large loss.

use super::{FigureRows, Plain, Weight, both, safety};
use crate::analysis::decision::{Decision, DesignFigures, loses_clearly_more};
use crate::report::text::{lost_writes, numbers};
use quorate_core::diagnostic::message;
use quorate_core::grouping::distinct;
use quorate_runner::record::loss_sizes::{LossClass, RARE_PER_YEAR, StoreLosses};

/// Lost writes decide if they make up this share of the gap between two totals.
const DECIDING_SHARE: f64 = 0.25;

/// Whether the writes that a design loses are a main reason for or against it.
fn decides_against(design: &DesignFigures, other: &DesignFigures) -> bool {
    let data_cost = |design: &DesignFigures| Some(design.data_cost_per_year?.estimate);
    let is_large = || {
        let gap = design.total_cost_per_year? - other.total_cost_per_year?;
        Some(data_cost(design)? - data_cost(other)? >= DECIDING_SHARE * gap.abs())
    };
    safety::loses_writes_often(design)
        && loses_clearly_more(design.lost_writes(), other.lost_writes())
        && is_large() != Some(false)
        // An RPO has a row of its own.
        && design.rpo_status().is_none()
}

/// Whether lost writes set the featured design apart from another, which gives them a row in the summary.
pub(crate) fn lost_writes_decide(decision: &Decision) -> bool {
    decision.featured().is_some_and(|(_, subject)| {
        let differs = |design| decides_against(design, subject) || decides_against(subject, design);
        decision.designs.iter().any(differs)
    })
}

impl FigureRows<'_> {
    pub(super) fn add_lost_writes(&mut self) {
        let wording = self.wording;
        let weight = Weight::decisive_if(lost_writes_decide(self.decision));
        self.add(weight, both(message("decision-lost-writes")), |design| {
            let text = match design.lost_writes_per_year? {
                per_year if per_year.estimate > 0.0 => numbers::brief_frequency(&per_year),
                _ => message("decision-none-seen"),
            };
            Some(text.text(wording))
        });
        self.add_loss_sizes(weight);
    }

    /// Each row shows the store that has most of such losses. It is named if several stores lose writes.
    fn add_loss_sizes(&mut self, weight: Weight) {
        let wording = self.wording;
        let stores = self.decision.designs.iter().flat_map(frequent_stores);
        let is_named = distinct(stores.map(|store| store.store.as_str())).len() > 1;
        let named = |text: String, store: &StoreLosses| {
            if is_named {
                format!("{} ({})", wording.language().times(&text), store.store)
            } else {
                text
            }
        };
        let title = message("decision-usual-loss");
        self.add(weight, both(title.clone()), |design| {
            usual(design).map(|(size, store)| named(size, store))
        });
        self.narrow(&title, |design| usual(design).map(|(size, _)| size));

        self.add(Plain, both(message("decision-large-loss")), |design| {
            let large = most_frequent_large(design)?;
            let frequency = numbers::brief_frequency(&large.per_year).text(wording);
            let size = wording.language().times(&lost_writes::size(&large));
            Some(format!("{size}, {frequency}"))
        });
    }
}

fn usual(design: &DesignFigures) -> Option<(String, &StoreLosses)> {
    let store = frequent_stores(design).find(|store| lost_writes::is_known(&store.usual))?;
    Some((lost_writes::size(&store.usual), store))
}

/// The stores that lose writes at least once a century. The sizes of rarer losses rest on a handful of them.
fn frequent_stores(design: &DesignFigures) -> impl Iterator<Item = &StoreLosses> {
    let stores = design.lost_writes_by_store.iter();
    stores.filter(|store| store.usual.per_year.estimate > RARE_PER_YEAR)
}

fn most_frequent_large(design: &DesignFigures) -> Option<LossClass> {
    let large = frequent_stores(design).filter_map(|store| store.large);
    let known = large.filter(lost_writes::is_known);
    known.max_by(|a, b| a.per_year.estimate.total_cmp(&b.per_year.estimate))
}
