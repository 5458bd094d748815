//! Sentences on the least available service, and on what a larger design makes worse.

use crate::automaton::Nanos;
use crate::diagnostic::Language;
use crate::report::causes;
use crate::report::text::comparison::{Comparison, Difference, is_claim};
use crate::report::text::numbers;
use crate::runner::RunOutcome;
use crate::runner::causes::{RootCause, UNKNOWN};
use crate::runner::outcome::{CauseShare, ServiceOutcome};
use crate::sort::Sort;

/// From this share of a downtime on, a single lost server is what takes the service away.
const MOSTLY: f64 = 0.5;

/// The least available service of a design, with its root causes.
pub fn what_costs_most(outcome: &RunOutcome) -> Option<String> {
    let (name, service) = worst_service(outcome)?;
    let root_causes = causes::sentence(&service.causes)?;
    Some(format!(
        "Most downtime in {}: {name} is down {} a year. {root_causes}",
        outcome.scenario,
        numbers::length(service.downtime_s_per_year.estimate),
    ))
}

/// The distribution of yearly downtime of the least available service, where it was computed.
pub fn one_year(outcome: &RunOutcome) -> Option<String> {
    let (name, service) = worst_service(outcome)?;
    let year = service.year.filter(|year| year.how != "simulated")?;
    let mut text = format!(
        "Yearly downtime of {name}: {} of years have an outage",
        numbers::percent(year.any_downtime)
    );
    let quantiles = [
        (year.p50_s, "half of all years"),
        (year.p90_s, "one year in ten"),
        (year.p99_s, "one year in a hundred"),
    ];
    let mut more = "; downtime exceeds";
    for (seconds, years) in quantiles.into_iter().filter(|(seconds, _)| *seconds > 0.0) {
        text += &format!("{more} {} in {years}", numbers::length(seconds));
        more = ",";
    }
    Some(format!("{text} ({}).", year.how))
}

fn worst_service(outcome: &RunOutcome) -> Option<&(String, ServiceOutcome)> {
    outcome.services.iter().max_by(|(_, a), (_, b)| {
        a.unavailability
            .estimate
            .total_cmp(&b.unavailability.estimate)
    })
}

/// The result of each static k-of-n model, beside that of the best design.
pub fn arithmetic(designs: &[RunOutcome]) -> Vec<String> {
    let claims = designs.iter().filter(|design| is_claim(design, designs));
    claims
        .filter_map(|claim| {
            let (name, _) = worst_service(designs.iter().find(|d| !is_claim(d, designs))?)?;
            let promised = find(claim, name)?;
            let others = designs.iter().filter(|design| !is_claim(design, designs));
            let found = others.filter_map(|design| Some((design, find(design, name)?)));
            let unavailability = |service: &ServiceOutcome| service.unavailability.estimate;
            let (best, found) =
                found.min_by(|(_, a), (_, b)| unavailability(a).total_cmp(&unavailability(b)))?;
            let shows = claim.diagnostics.iter().any(|note| note.is("static-model"));
            let why = match shows {
                true => ": only nodes fail in it, and failover takes no time",
                false => "",
            };
            Some(format!(
                "{} is a static k-of-n model, not a design{why}. It predicts that {name} is down {} \
                 a year; the closest design is {}, with {}.",
                claim.scenario,
                numbers::yearly(&promised.downtime_s_per_year),
                best.scenario,
                numbers::yearly(&found.downtime_s_per_year),
            ))
        })
        .collect()
}

/// For each design with more servers than the one before it: which services it makes
/// significantly worse, and why.
pub fn more_is_worse(comparison: &Comparison) -> Vec<String> {
    let designs = &comparison.designs;
    let designs: Vec<&RunOutcome> = designs.iter().filter(|d| !is_claim(d, designs)).collect();
    let pairs = designs.windows(2);
    pairs
        .filter(|pair| pair[1].nodes > pair[0].nodes)
        .filter_map(|pair| worse(comparison, pair[0], pair[1]))
        .collect()
}

/// `b`, which has more servers, beside `a`.
fn worse(comparison: &Comparison, a: &RunOutcome, b: &RunOutcome) -> Option<String> {
    let is_shown = |d: &Difference| find(b, &d.service).is_some();
    let mut found: Vec<&Difference> = comparison
        .differences
        .iter()
        .filter(|d| d.a == a.scenario && d.b == b.scenario && is_shown(d))
        .filter(|d| d.unavailability.high < 0.0)
        .collect();
    found.order_by(|x, y| {
        x.unavailability
            .estimate
            .total_cmp(&y.unavailability.estimate)
    });
    let worst = found.first()?;
    let names: Vec<&str> = found.iter().map(|d| d.service.as_str()).collect();
    let (before, after) = (find(a, &worst.service)?, find(b, &worst.service)?);
    let more = worst.unavailability.scaled(-Nanos::SECONDS_PER_YEAR);
    let (_, interval) = numbers::signed_duration(&more);
    Some(format!(
        "{} worse: {} is down {} a year instead of {}, {} ({interval}) more.{}{}",
        subject(a, b, &names),
        worst.service,
        numbers::length(after.downtime_s_per_year.estimate),
        numbers::length(before.downtime_s_per_year.estimate),
        numbers::length(more.estimate),
        grown_root_cause(before, after).unwrap_or_default(),
        reason(before, after, b.nodes).unwrap_or_default(),
    ))
}

fn find<'a>(outcome: &'a RunOutcome, service: &str) -> Option<&'a ServiceOutcome> {
    let mut services = outcome.services.iter();
    services.find(|(name, _)| name == service).map(|(_, s)| s)
}

fn subject(a: &RunOutcome, b: &RunOutcome, services: &[&str]) -> String {
    let services = list(services);
    match b.nodes - a.nodes {
        1 => format!("The {} server makes {services}", ordinal(b.nodes)),
        _ => format!(
            "{} ({} servers, {} has {}) makes {services}",
            b.scenario, b.nodes, a.scenario, a.nodes
        ),
    }
}

/// The root cause whose downtime has grown most, as a sentence with a space before it.
fn grown_root_cause(before: &ServiceOutcome, after: &ServiceOutcome) -> Option<String> {
    let growth = |root: &RootCause| {
        let mut earlier = before.causes.root_causes.iter();
        let earlier = earlier.find(|other| other.cause == root.cause);
        root.share * after.downtime_s_per_year.estimate
            - earlier.map_or(0.0, |other| {
                other.share * before.downtime_s_per_year.estimate
            })
    };
    let is_known = |of: &ServiceOutcome| {
        of.causes
            .root_causes
            .iter()
            .all(|root| root.kind != UNKNOWN)
    };
    let roots = after.causes.root_causes.iter();
    let root = roots.max_by(|a, b| growth(a).total_cmp(&growth(b)))?;
    (is_known(before) && is_known(after))
        .then(|| format!(" Root cause: {}.", causes::with_mechanism(root)))
}

/// The failing condition whose downtime has grown most, and whether one lost server is enough for
/// it, as sentences with a space before them.
fn reason(before: &ServiceOutcome, after: &ServiceOutcome, servers: usize) -> Option<String> {
    let seconds = |service: &ServiceOutcome, cause: &str| {
        let found = service.attribution.iter().find(|c| c.cause == cause);
        found.map_or(0.0, |c| c.share * service.downtime_s_per_year.estimate)
    };
    let growth = |one: &CauseShare| seconds(after, &one.cause) - seconds(before, &one.cause);
    let cause = (after.attribution.iter()).max_by(|x, y| growth(x).total_cmp(&growth(y)))?;
    let condition = causes::condition(cause, Language::English);
    let mut text = format!(" The service fails because {condition}.");
    let alone = after.nodes_down.iter().find(|level| level.nodes == 1);
    if let Some(level) = alone.filter(|level| level.share >= MOSTLY) {
        text += &format!(
            " {} of its downtime begins with only one of the {servers} servers down.",
            numbers::percent(level.share),
        );
    }
    Some(text)
}

fn list(names: &[&str]) -> String {
    match names {
        [] => String::new(),
        [only] => (*only).to_owned(),
        [first @ .., last] => format!("{} and {last}", first.join(", ")),
    }
}

fn ordinal(number: usize) -> String {
    const WORDS: [&str; 6] = ["first", "second", "third", "fourth", "fifth", "sixth"];
    if let Some(word) = number.checked_sub(1).and_then(|at| WORDS.get(at)) {
        return (*word).to_owned();
    }
    let ending = match (number % 100, number % 10) {
        (11..=13, _) => "th",
        (_, 1) => "st",
        (_, 2) => "nd",
        (_, 3) => "rd",
        _ => "th",
    };
    format!("{number}{ending}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lists_and_ordinals_read_aloud() {
        assert_eq!(list(&["a"]), "a");
        assert_eq!(list(&["a", "b"]), "a and b");
        assert_eq!(list(&["a", "b", "c"]), "a, b and c");
        assert_eq!(
            [2, 4, 12, 21, 113].map(ordinal),
            ["second", "fourth", "12th", "21st", "113th"]
        );
    }
}
