//! The designs of a plan that are worth showing.

use super::{DesignReport, PlanReport};

/// Designs of the Pareto front that are shown at most.
const FRONT: usize = 12;

/// The recommended or closest design, the Pareto front, and each size of each group without changes.
pub(crate) fn of(report: &PlanReport) -> Vec<&DesignReport> {
    let designs = &report.designs;
    let indices = || 0..designs.len();
    let front = indices().filter(|index| designs[*index].pareto).take(FRONT);
    let featured = report.featured();
    let featured = indices()
        .find(|index| featured.is_some_and(|design| std::ptr::eq(design, &designs[*index])));
    let with_spares = report.best_with_spares.iter().flatten().copied();
    let mut shown: Vec<usize> = front.chain(featured).chain(with_spares).collect();
    for size in designs.iter().flat_map(|design| &design.groups) {
        let has_size = |index: &usize| {
            designs[*index].changes.is_empty() && designs[*index].groups.contains(size)
        };
        if !shown.iter().any(has_size) {
            let by_downtime =
                |a: &usize, b: &usize| designs[*a].down().total_cmp(&designs[*b].down());
            let cheapest = indices()
                .filter(has_size)
                .find(|index| designs[*index].meets);
            shown.extend(cheapest.or_else(|| indices().filter(has_size).min_by(by_downtime)));
        }
    }
    let is_plain = |design: &DesignReport| design.groups.is_empty() && design.changes.is_empty();
    let shown = indices().filter(|index| shown.contains(index) || is_plain(&designs[*index]));
    shown.map(|index| &designs[index]).collect()
}
