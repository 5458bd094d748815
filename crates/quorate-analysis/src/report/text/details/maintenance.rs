//! Planned and unplanned downtime side by side.

use super::labelled_services;
use crate::diagnostic::message;
use crate::report::document::{Document, cells, headings};
use crate::report::text::numbers;
use crate::runner::RunOutcome;

/// Adds nothing if no design has maintenance.
pub fn add(document: &mut Document, designs: &[RunOutcome]) {
    let rows = labelled_services(designs).filter_map(|(label, service)| {
        let parts = service.planned.as_ref()?;
        Some(cells![
            label,
            numbers::duration(&parts.planned_downtime_s_per_year),
            numbers::duration(&parts.unplanned_downtime_s_per_year),
            numbers::plain(&parts.planned_outages_per_year),
            numbers::plain(&parts.unplanned_outages_per_year)
        ])
    });
    document.table(
        headings([
            "heading-per-year",
            "heading-planned-downtime",
            "heading-unplanned-downtime",
            "heading-planned-outages",
            "heading-unplanned-outages",
        ]),
        rows,
    );
    for design in designs {
        for (name, rounds) in &design.maintenance {
            document.sentence(
                message("details-maintenance-rounds")
                    .value("name", name)
                    .value("design", &design.scenario)
                    .value("begun", numbers::plain(&rounds.begun_per_year).0)
                    .value("completed", numbers::plain(&rounds.completed_per_year).0)
                    .value("aborted", numbers::plain(&rounds.abandoned_per_year).0)
                    .value("postponed", numbers::plain(&rounds.postponed_per_year).0),
            );
        }
    }
}
