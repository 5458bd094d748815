//! The figure of causes of a comparison: each design's downtime, by a few groups of causes.

use super::plot::{Caption, CauseBars, Chart};
use crate::analysis::decision::Decision;
use crate::report::cause_groups;
use quorate_core::diagnostic::Language;
use quorate_runner::record::RunOutcome;

/// `runs` are the results of the designs of the decision, in its order. None if no design has a downtime.
pub(crate) fn chart(runs: &[RunOutcome], decision: &Decision, language: Language) -> Option<Chart> {
    let shown = cause_groups::of(runs, decision, language)?;
    let mut caption = Caption {
        title: shown.title,
        subtitle: shown.subtitle,
    };
    if decision.interrupted {
        caption.add(text!("figure-interrupted", language));
    }
    let figure = CauseBars {
        caption,
        groups: shown.groups,
        bars: shown.bars,
    };
    let chart = figure.chart().in_language(language);
    Some(match shown.note {
        Some(note) => chart.with_note(&note),
        None => chart,
    })
}
