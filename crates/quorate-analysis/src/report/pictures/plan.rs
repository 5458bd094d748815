//! The figure of `quorate plan`: availability by cost.

use crate::diagnostic::Language;
use crate::report::changes;
use crate::report::pictures::plot::{Caption, Chart, Front, FrontPoint};
use crate::report::text::forecast::Spread;
use crate::report::text::numbers::percent;
use crate::report::text::plan::{DesignReport, PlanReport};
use crate::report::text::target::Meaning;

/// A dearer design must save this share of the downtime to be drawn: less cannot be seen.
const VISIBLE: f64 = 0.05;

/// The Pareto front; none if it has fewer than two designs.
pub fn chart(report: &PlanReport, confidence: f64) -> Option<Chart> {
    let front = report.designs.iter().filter(|design| design.pareto);
    let mut front: Vec<_> = front.filter_map(|one| Some((point(one)?, one))).collect();
    if front.len() < 2 {
        return None;
    }
    front.dedup_by(|(dearer, design), (kept, other)| {
        design.meets == other.meets
            && dearer.unavailability >= (1.0 - VISIBLE) * kept.unavailability
    });
    let by_requests = report.target.means == Meaning::Requests;
    let forecasts = Vec::from_iter(front.iter().map(|(_, one)| {
        let found = one.forecast.as_ref()?;
        Some((
            Spread::from(found.design.of(by_requests)),
            found.target_probability,
        ))
    }));
    let points = front.into_iter().map(|(point, _)| point).collect();
    let (engine, seed) = (report.engine, Some(report.seed));
    let title = format!(
        "{}: {} of {} by cost (Pareto front)",
        report.scenario,
        report.target.means.name(),
        report.target.service
    );
    Front {
        caption: Caption::new(&title, engine, seed, report.replications),
        interval: format!("{} confidence interval", percent(confidence)),
        currency: report.currency.clone(),
        target: 1.0 - report.target.availability,
        points,
    }
    .chart_with(&forecasts)
}

/// The size of a design, and its changes in words.
fn name(design: &DesignReport) -> String {
    let name = design.name();
    let size = name.split(" + ").next().unwrap_or_default().to_owned();
    let title = |id: &String| {
        let title = changes::title(id, &design.set, Language::English);
        let mut title = title.unwrap_or_else(|| id.clone());
        // A title begins with a verb, which continues the name here.
        if let Some(first) = title.get_mut(..1) {
            first.make_ascii_lowercase();
        }
        title
    };
    let parts: Vec<String> = std::iter::once(size)
        .chain(design.changes.iter().map(title))
        .collect();
    parts.join(" + ")
}

fn point(design: &DesignReport) -> Option<FrontPoint> {
    let found = super::sweep::resolved(design.expected_share.or(design.judged())?);
    Some(FrontPoint {
        name: name(design),
        cost: design.cost_per_year,
        unavailability: found.estimate,
        low: found.low,
        high: found.high,
    })
}
