//! The downtime of several designs, cause by cause.

use super::layout::{self, WIDTH, all_services, plain_table};
use crate::runner::RunOutcome;
use crate::runner::causes::RootCause;
use crate::runner::outcome::ServiceOutcome;
use crate::sort::Sort;
use std::fmt::Write;

/// More columns do not fit.
const MAX_DESIGNS: usize = 7;
/// A cause below this share of every design's downtime counts as "other causes".
const MIN_SHARE: f64 = 0.02;

/// One table for each service that several designs have.
pub(super) fn tables(designs: &[RunOutcome]) -> String {
    let mut text = String::new();
    for service in all_services(designs) {
        let results = designs.iter().filter_map(|design| {
            let result = design.service(service)?;
            (!result.causes.root_causes.is_empty()).then_some((design.scenario.as_str(), result))
        });
        let results = Vec::from_iter(results);
        for part in results.chunks(MAX_DESIGNS).filter(|_| results.len() > 1) {
            let _ = writeln!(text, "{}", table(service, part));
        }
    }
    text
}

fn table(service: &str, results: &[(&str, &ServiceOutcome)]) -> comfy_table::Table {
    let totals = results
        .iter()
        .map(|(_, one)| one.downtime_s_per_year.estimate / 60.0);
    let totals = Vec::from_iter(totals);
    let mut rows: Vec<(&str, Vec<f64>)> = Vec::new();
    for (column, (_, result)) in results.iter().enumerate() {
        for root in &result.causes.root_causes {
            let row = rows.iter().position(|(known, _)| *known == label(root));
            let row = row.unwrap_or_else(|| {
                rows.push((label(root), vec![0.0; results.len()]));
                rows.len() - 1
            });
            rows[row].1[column] += root.share * totals[column];
        }
    }
    rows.retain(|(_, minutes)| (minutes.iter().zip(&totals)).any(|(m, all)| *m >= MIN_SHARE * all));
    let sum = |minutes: &[f64]| minutes.iter().sum::<f64>();
    rows.order_by(|(_, a), (_, b)| sum(b).total_cmp(&sum(a)));
    let listed = |column: usize| rows.iter().map(|(_, row)| row[column]).sum::<f64>();
    let others = (0..results.len()).map(|column| (totals[column] - listed(column)).max(0.0));
    let others = others.collect();
    rows.extend([("other causes", others), ("total", totals)]);
    let mut table = plain_table();
    let names = results.iter().map(|(name, _)| (*name).to_owned());
    table.set_header([format!("{service}: min/year")].into_iter().chain(names));
    for (label, minutes) in rows {
        let cells = minutes.iter().map(|minutes| format!("{minutes:.1}"));
        table.add_row([label.to_owned()].into_iter().chain(cells));
    }
    layout::fit(&mut table, WIDTH);
    table
}

/// Nodes and processes have other names in each design, so their causes share a row.
fn label(root: &RootCause) -> &str {
    match root.kind {
        "server_crash" | "primary_crash" | "active_crash" | "server_return" => {
            "failure of one node"
        }
        "overlapping_crashes" => "overlapping node failures",
        "process_crash" => "crash of a process",
        "process_hang" => "hang of a process",
        _ => &root.cause,
    }
}
