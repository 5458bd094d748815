//! The figure of a claim: from the claimed availability, through the services, to the result.

use super::plot::{Caption, Chart, ClaimStep, ClaimSteps, SECONDS_PER_YEAR, StepKind};
use crate::analysis::decision::Decision;
use crate::report::causes;
use crate::report::ranking::ClaimStatus;
use crate::report::text::decision::DecisionText;
use crate::report::text::summary::claim::Claim;
use crate::report::text::{forecast, numbers};
use quorate_core::diagnostic::{Language, Wording};
use quorate_core::sort::Sort;
use quorate_engine::estimate::Estimate;
use quorate_model::model::measure::EVERY_NODE_DOWN;
use quorate_runner::record::{RunOutcome, ServiceOutcome};

/// With more services, the figure has the best and the worst ones.
const MAX_SERVICES: usize = 8;

/// The figure of the claim that matters most. `runs` are in the order of the decision, if there is one.
pub(crate) fn chart(
    runs: &[RunOutcome],
    decision: Option<&Decision>,
    language: Language,
) -> Option<Chart> {
    let real = runs
        .iter()
        .enumerate()
        .filter(|(_, run)| !run.is_claim_among(runs));
    let claims = real.filter_map(|(index, run)| Some((index, Claim::of(run)?)));
    let (index, claim) = claims.max_by(|(_, a), (_, b)| a.by_importance(b))?;
    let text = decision.map(|decision| DecisionText::of(decision, Wording::neutral(language)));
    let name_of = |index: usize| {
        let named = text.as_ref().and_then(|text| text.designs.get(index));
        named.unwrap_or(&runs[index].scenario)
    };

    // The claim says nothing about the other services.
    let mut services = Vec::from_iter(claim.design.services.iter());
    services.retain(|(_, service)| service.claimed == Some(claim.availability));
    let shown = |service| numbers::shown_value(&share(service));
    services.order_by(|(_, a), (_, b)| shown(a).total_cmp(&shown(b)));
    let (worst_name, worst) = services.last()?;
    let claimed = format!("{}%", numbers::trimmed_percent(claim.availability));
    let allowed = 1.0 - claim.availability;
    let mut steps = vec![ClaimStep {
        kind: StepKind::Claim,
        name: text!("figure-claim-row", language, claim = claimed),
        cause: String::new(),
        unavailability: allowed,
        downtime: language.times(&forecast::downtime(allowed)),
    }];
    let omitted = services.len().saturating_sub(MAX_SERVICES);
    for (name, service) in services[..1].iter().chain(&services[1 + omitted..]) {
        let is_result = name == worst_name && claim.status == ClaimStatus::Fails;
        let kind = if is_result {
            StepKind::Result
        } else {
            StepKind::Service
        };
        let label = claim.design.label(name, language).to_owned();
        steps.push(step(kind, label, service, language));
    }
    let all = Vec::from_iter(services.iter().map(|(_, service)| service));
    steps.extend(together(&all, language));
    let chosen = text.as_ref().and_then(|text| text.chosen);
    if let Some(chosen) = chosen.filter(|chosen| *chosen != index)
        && let Some(service) = runs.get(chosen).and_then(|run| run.service(worst_name))
    {
        let name = text!(
            "figure-claim-recommended",
            language,
            design = name_of(chosen)
        );
        let name = format!("{name} ({})", runs[chosen].label(worst_name, language));
        steps.push(step(StepKind::Recommended, name, service, language));
    }

    let code = match claim.status {
        ClaimStatus::Holds => "figure-claim-holds",
        ClaimStatus::Undecided => "figure-claim-undecided",
        ClaimStatus::Fails => "figure-claim-fails",
    };
    let (design, reached) = (name_of(index), numbers::availability(&share(worst)));
    let mut caption = Caption {
        title: text!(code, language, design, reached, claim = claimed),
        subtitle: text!("figure-claim-subtitle", language),
    };
    if omitted > 0 {
        caption.add(text!("figure-claim-more", language, count = omitted));
    }
    if claim.design.interrupted {
        caption.add(text!("figure-interrupted", language));
    }
    Some(ClaimSteps { caption, steps }.chart().in_language(language))
}

/// The share by which a claim is judged: that of failed requests where downtime hides them.
fn share(service: &ServiceOutcome) -> Estimate {
    service.expected_share(service.hides_failures())
}

fn step(kind: StepKind, name: String, service: &ServiceOutcome, language: Language) -> ClaimStep {
    let share = share(service);
    ClaimStep {
        kind,
        name,
        cause: main_cause(service, language),
        unavailability: numbers::shown_value(&share),
        downtime: language.times(&numbers::duration(&share.scaled(SECONDS_PER_YEAR))),
    }
}

/// The largest root cause, and the condition that fails for most of the downtime.
fn main_cause(service: &ServiceOutcome, language: Language) -> String {
    if share(service).estimate > 2.0 * service.expected_share(false).estimate {
        return text!("figure-claim-overload", language);
    }
    let root = service.expected_causes().root_causes.first();
    let condition = service.attribution.first().filter(|it| it.share > 0.5);
    let parts = [
        root.map(|root| causes::root(root, language)),
        condition.map(|condition| causes::condition(condition, language)),
    ];
    Vec::from_iter(parts.into_iter().flatten()).join(" · ")
}

/// The time in which any of these services, the worst last, is down. It is not simulated, so this has
/// its Fréchet bounds. None if the worst stands for all, because it fails for the main reason of each.
fn together(services: &[&ServiceOutcome], language: Language) -> Option<ClaimStep> {
    let (worst, others) = services.split_last()?;
    let is_covered = |other: &&ServiceOutcome| {
        // Each service has servers of its own, so that cause is not the same in two.
        let main = other
            .attribution
            .first()
            .filter(|it| it.cause != EVERY_NODE_DOWN);
        main.is_some_and(|main| worst.attribution.iter().any(|it| it.cause == main.cause))
    };
    let shares = || services.iter().map(|service| share(service));
    if others.iter().all(is_covered) || numbers::is_bound(&share(worst)) {
        return None;
    }
    let sum = shares().map(|it| numbers::shown_value(&it)).sum::<f64>();
    let [low, high] = [share(worst).estimate, sum.min(1.0)].map(forecast::downtime);
    let downtime = if low == high {
        low
    } else {
        numbers::range(&low, &high, language)
    };
    Some(ClaimStep {
        kind: StepKind::Service,
        name: text!("figure-claim-together", language),
        cause: text!("figure-claim-together-bounds", language),
        unavailability: sum.min(1.0),
        downtime: language.times(&downtime),
    })
}
