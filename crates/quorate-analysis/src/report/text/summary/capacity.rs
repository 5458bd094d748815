//! The summary of `capacity`: when the capacity runs out, the purchases, and the headroom today.

use super::Summary;
use super::targets;
use crate::analysis::capacity::result::CapacityPlan;
use crate::report::document::{Table, Tone};
use crate::report::text::capacity as text;
use crate::report::text::forecast::DECISIVE;
use quorate_core::diagnostic::Wording;

pub fn of(plan: &CapacityPlan, wording: Wording) -> Summary {
    let design = &plan.design.clone().unwrap_or_default();
    let mut summary = Summary::new(wording);
    let is_sampled = plan.planned_loss().is_some_and(|row| row.is_sampled);
    let is_late = plan.purchases.iter().any(|order| order.order_days < 0.0);
    let tone = match plan.first_shortfall_days {
        Some(days) if days == 0.0 || is_late => Tone::Bad,
        _ if is_sampled => Tone::Undecided,
        None if plan
            .shortfall_probability
            .is_some_and(|share| share > 1.0 - DECISIVE) =>
        {
            Tone::Undecided
        }
        None if plan.growth_per_year.is_none() => Tone::Undecided,
        Some(_) => Tone::Neutral,
        None => Tone::Good,
    };
    summary.add_verdicts(tone, text::answer(plan));
    let (header, rows) = text::schedule(plan, wording);
    summary.table(Table {
        numeric: (1..header.len()).collect(),
        legend: text::legend(plan)
            .iter()
            .map(|line| summary.text(line))
            .collect(),
        ..Table::of_texts(header, rows)
    });
    summary.finding(&text::basis(plan));
    summary.add_findings(text::findings(plan));
    targets::caution_if_demand_unplaced(&mut summary, &plan.diagnostics);
    targets::add_warnings(&mut summary, &plan.diagnostics, design);
    summary
}
