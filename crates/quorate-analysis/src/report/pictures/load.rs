//! The figure of `quorate load`.

use crate::analysis::load::CapacityAnalysis;
use crate::experiment::load::{Busy, Row};
use crate::report::pictures::plot::{Caption, Chart, Load, LoadPanel, LoadPoint};
use crate::report::text::numbers::percent;

/// Load over the number of lost nodes; none without any load.
pub fn chart(survey: &CapacityAnalysis) -> Option<Chart> {
    let mut panels = vec![panel("CPU", survey, |row| &row.cpu)];
    if survey.rows.iter().any(|row| row.memory.worst > 0.0) {
        panels.push(panel("Memory", survey, |row| &row.memory));
    }
    let hour = match survey.peak_factor > 1.0 {
        true => " · mean, extended to the peak hour",
        false => "",
    };
    Load {
        caption: Caption {
            title: format!("{}: utilisation after node failures", survey.scenario),
            subtitle: format!(
                "nodes fail {} · {} requests/s{hour}",
                survey.how,
                crate::report::text::numbers::significant(survey.requests_per_s, 3),
            ),
        },
        limit: survey.limit,
        limit_name: format!("limit {}", percent(survey.limit)),
        panels,
    }
    .chart()
}

/// The same for several designs, with a panel of CPU utilisation for each.
pub fn side_by_side(surveys: &[CapacityAnalysis]) -> Option<Chart> {
    let first = surveys.first()?;
    Load {
        caption: Caption {
            title: "CPU utilisation after node failures".to_owned(),
            subtitle: format!("nodes fail {} · mean, extended to the peak hour", first.how),
        },
        limit: first.limit,
        limit_name: format!("limit {}", percent(first.limit)),
        panels: surveys
            .iter()
            .map(|one| panel(&one.scenario, one, |row| &row.cpu))
            .collect(),
    }
    .chart()
}

fn panel(name: &str, survey: &CapacityAnalysis, of: fn(&Row) -> &Busy) -> LoadPanel {
    LoadPanel {
        name: name.to_owned(),
        points: survey
            .rows
            .iter()
            .map(|row| {
                let busy = of(row);
                LoadPoint {
                    lost: row.lost,
                    mean: busy.mean,
                    worst: busy.worst,
                    peak: [busy.peak_mean, busy.peak_worst],
                    documented: busy.documented,
                }
            })
            .collect(),
    }
}
