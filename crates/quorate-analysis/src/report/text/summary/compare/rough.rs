//! The table that a terminal shows while a comparison runs.

use crate::analysis::decision::{ComparedDesign, DesignFigures};
use crate::report::document::{Table, Tone};
use crate::report::text::decision::name;
use crate::report::text::layout::NONE;
use crate::report::text::numbers;
use crate::report::text::summary::{Summary, design};
use quorate_core::diagnostic::{Wording, message};
use quorate_engine::estimate::Estimate;

/// What is known of a design so far.
#[derive(Clone, Copy, Default)]
pub struct Sampled {
    /// The statistic of the final table: with ranges, the mean over the plausible cases.
    pub downtime_s_per_year: Option<Estimate>,
    /// Whether it has had its full sample.
    pub is_refined: bool,
}

/// `sampled` has an entry for each design.
pub fn of(designs: &[ComparedDesign<'_>], sampled: &[Sampled], wording: Wording) -> Summary {
    let mut summary = Summary::new(wording);
    summary.verdict(Tone::Undecided, &message("compare-rough"));
    let Some(first) = sampled.iter().find_map(|one| one.downtime_s_per_year) else {
        return summary;
    };
    let header = [
        message("column-design"),
        message("decision-downtime-brief"),
        design::interval_header(first.confidence),
        message("compare-column-sample"),
    ];
    let row = |(candidate, rough): (&ComparedDesign<'_>, &Sampled)| {
        let mut figures = DesignFigures::default();
        figures.name.clone_from(&candidate.scenario.name);
        figures.set_size(candidate);
        let name = design::shortened(&summary.text(&name(&figures)));
        let Some(downtime) = rough.downtime_s_per_year else {
            return vec![name, NONE.to_owned()];
        };
        vec![
            name,
            numbers::duration(&downtime),
            numbers::duration_interval(&downtime, wording.language()),
            summary.text(&message("compare-sample").value("is_full", rough.is_refined)),
        ]
    };
    let rows = designs.iter().zip(sampled).map(row);
    let table = Table::of_texts(summary.texts(&header), rows.collect());
    summary.table(table);
    summary
}
