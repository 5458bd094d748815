//! The designs of a plan that are worth showing.

use super::{DesignReport, PlanReport};

/// Designs of the Pareto front that are shown at most.
const FRONT: usize = 12;

/// The recommended or closest design, the Pareto front, and each size of each group without changes.
pub(crate) fn of(report: &PlanReport) -> Vec<&DesignReport> {
    let designs = &report.designs;
    let places = || 0..designs.len();
    let front = places().filter(|place| designs[*place].pareto).take(FRONT);
    let featured = report.featured();
    let featured =
        places().find(|place| featured.is_some_and(|it| std::ptr::eq(it, &designs[*place])));
    let with_spares = report.best_with_spares.iter().flatten().copied();
    let mut shown: Vec<usize> = front.chain(featured).chain(with_spares).collect();
    for size in designs.iter().flat_map(|design| &design.groups) {
        let has_it = |place: &usize| {
            designs[*place].changes.is_empty() && designs[*place].groups.contains(size)
        };
        if !shown.iter().any(has_it) {
            let by_downtime =
                |a: &usize, b: &usize| designs[*a].down().total_cmp(&designs[*b].down());
            let cheapest = places().filter(has_it).find(|place| designs[*place].meets);
            shown.extend(cheapest.or_else(|| places().filter(has_it).min_by(by_downtime)));
        }
    }
    let is_plain = |design: &DesignReport| design.groups.is_empty() && design.changes.is_empty();
    let shown = places().filter(|place| shown.contains(place) || is_plain(&designs[*place]));
    shown.map(|place| &designs[place]).collect()
}
