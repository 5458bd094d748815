//! The summary of `compare`: claims, the best design, and a table of services by designs.

use super::claim::{Claim, to_explain, worst_first};
use super::design::{self, listed, marked, shortened};
use super::odds::Duel;
use super::{Summary, SummaryTable, Tone, digits};
use crate::diagnostic::{Diagnostic, Language, Wording, message};
use crate::estimate::Estimate;
use crate::report::causes;
use crate::report::ranking::{Candidate, ClaimStatus, Ranking, ServiceRanking, Verdict};
use crate::report::text::comparison::{Comparison, contested, excess, is_by_requests};
use crate::report::text::forecast::{DECISIVE, Spread};
use crate::report::text::layout::all_services;
use crate::runner::RunOutcome;
use crate::runner::main_service::MAIN;
use crate::runner::outcome::{DemandOutcome, ServiceOutcome};

const MAX_LINES: usize = 40;
const UNEQUAL: [&str; 4] = [
    "compare-spared-causes",
    "compare-without-client-path",
    "compare-main-service-guessed",
    "design-resized-differs",
];

/// A comparison with its ranking.
pub struct Ranked<'a> {
    designs: &'a [RunOutcome],
    ranking: Ranking,
}

impl<'a> Ranked<'a> {
    pub fn new(comparison: &'a Comparison) -> Ranked<'a> {
        let designs = comparison.designs.as_slice();
        let candidate = |design: &'a RunOutcome| Candidate {
            is_static: design.is_arithmetic(),
            services: (design.services.iter())
                .map(|(name, service)| {
                    let by_requests = is_by_requests(designs, name);
                    let result = match contested(design, name, by_requests) {
                        Some(forecast) => Spread::from(forecast).as_interval(),
                        None if by_requests => failed_share(service),
                        None => service.unavailability,
                    };
                    (name.as_str(), result)
                })
                .collect(),
        };
        let candidates: Vec<_> = designs.iter().map(candidate).collect();
        let ranking = Ranking::new(&candidates, |a, b, service| {
            let by_requests = is_by_requests(designs, service);
            match [a, b].map(|index| contested(&designs[index], service, by_requests)) {
                [Some(a), Some(b)] => return Some(excess(a, b).as_interval()),
                [None, None] => {}
                _ => return None,
            }
            let found = comparison.differences.iter().find(|one| {
                one.service == service
                    && one.a == designs[a].scenario
                    && one.b == designs[b].scenario
            })?;
            match by_requests {
                true => found.failed_share,
                false => Some(found.unavailability),
            }
        });
        Ranked { designs, ranking }
    }

    /// The claims of the competing designs with their indices, most important first.
    fn claims(&self) -> Vec<(usize, Claim<'a>)> {
        let competing = self.ranking.competing.iter();
        let claim = |&index: &usize| Some((index, Claim::of(&self.designs[index])?));
        let mut claims: Vec<_> = competing.filter_map(claim).collect();
        claims.sort_by(|(_, a), (_, b)| b.by_importance(a));
        claims
    }

    /// The competing designs, those that are best for most services first.
    fn by_merit(&self) -> Vec<usize> {
        let services = &self.ranking.services;
        let merit = |design: &usize| {
            let wins = services
                .iter()
                .filter(|one| one.best.contains(design))
                .count();
            let place = |one: &ServiceRanking| {
                let mut order = one.best.iter().chain(&one.worse);
                order
                    .position(|other| other == design)
                    .unwrap_or(self.designs.len())
            };
            (
                std::cmp::Reverse(wins),
                services.iter().map(place).sum::<usize>(),
            )
        };
        let mut designs = self.ranking.competing.clone();
        designs.sort_by_cached_key(merit);
        designs
    }

    /// The design to look at next, with its service: that of a refuted claim, else the best design
    /// with its least available service.
    pub fn focus(&self) -> Option<(usize, &'a (String, ServiceOutcome))> {
        if let Some((index, claim)) = self.claims().first()
            && claim.status == ClaimStatus::Fails
        {
            return Some((*index, to_explain(claim.design, &claim.services())?));
        }
        let worst = |index: usize| {
            let design = &self.designs[index];
            Some((index, to_explain(design, &worst_first(design))?))
        };
        self.by_merit().into_iter().find_map(worst)
    }

    /// The name that a service has in the scenario of a design.
    pub fn own_name(&self, design: usize, service: &'a str) -> &'a str {
        let repeated = self.designs[design].repeated_service();
        repeated.filter(|_| service == MAIN).unwrap_or(service)
    }

    /// Whether more simulation is needed to tell the designs apart.
    pub fn is_undecided(&self) -> bool {
        // More simulation does not narrow the ranges of the inputs.
        let mut remarks = self.designs.iter().flat_map(|one| &one.diagnostics);
        let can_help =
            !design::has_forecast(self.designs) || remarks.any(|one| one.is("forecast-imprecise"));
        can_help
            && self.ranking.verdict() == Verdict::NoDifference
            && !self.designs.iter().all(|one| one.exact)
    }

    fn names(&self, designs: &[usize]) -> Diagnostic {
        listed(&Vec::from_iter(
            designs.iter().map(|&index| &self.designs[index].scenario),
        ))
    }

    fn label(&self, service: &'a str, language: Language) -> &'a str {
        let labels = self
            .designs
            .iter()
            .map(|design| design.label(service, language));
        labels
            .into_iter()
            .find(|label| *label != service)
            .unwrap_or(service)
    }

    fn is_best(&self, design: usize, service: &str) -> bool {
        let ranked = self.ranking.service(service);
        ranked.is_some_and(|ranked| ranked.is_decided() && ranked.best.contains(&design))
    }
}

fn failed_share(service: &ServiceOutcome) -> Estimate {
    (service.load.as_ref()).map_or(service.unavailability, |load| load.failed_share)
}

fn has_demand(designs: &[RunOutcome], service: &str) -> bool {
    let mut results = designs.iter().filter_map(|design| design.service(service));
    results.any(|one| one.load.is_some())
}

/// The demands of a service whose latency is known.
fn timed<'a>(
    designs: &'a [RunOutcome],
    service: &'a str,
) -> impl Iterator<Item = &'a DemandOutcome> {
    let demands = designs
        .iter()
        .filter_map(move |design| design.service(service)?.load.as_ref());
    demands.filter(|load| load.latency_s().is_some())
}

/// Whether the latency of a service is shown: it has an objective, and is no guess.
fn has_latency(designs: &[RunOutcome], service: &str) -> bool {
    timed(designs, service).any(|load| load.latency_objective.is_some() && !is_guess(load))
}

fn is_guess(load: &DemandOutcome) -> bool {
    (load.latency_cautions.iter()).any(|one| one.is("latency-guessed"))
}

/// The 99th percentile of the latency.
fn latency_cell(service: &ServiceOutcome, language: Language) -> String {
    let load = service.load.as_ref().filter(|load| !is_guess(load));
    match load.and_then(DemandOutcome::latency_s) {
        None => "-".to_owned(),
        Some(found) if found.p99.is_infinite() => {
            message("compare-latency-unbounded").text(Wording::neutral(language))
        }
        // An upper end that allows for outages which were never seen says little.
        Some(found) => digits::duration(&Estimate {
            low: found.intervals.p99[0],
            high: found.intervals.p99[1].min(2.0 * found.p99 - found.intervals.p99[0]),
            ..digits::exact(found.p99)
        }),
    }
}

/// Downtime per year: its forecast range if there is one.
fn downtime_cell(service: &ServiceOutcome, language: Language) -> String {
    match &service.forecast {
        Some(forecast) => Spread::from(forecast).downtime(language),
        None => digits::duration(&service.downtime_s_per_year),
    }
}

/// The same for the share of failed requests.
fn requests_cell(service: &ServiceOutcome, language: Language) -> String {
    match service
        .request_forecast
        .as_ref()
        .or(service.forecast.as_ref())
    {
        Some(forecast) => Spread::from(forecast).percent(language),
        None => digits::percent(&failed_share(service)),
    }
}

pub fn of(ranked: &Ranked<'_>, wording: Wording) -> Summary {
    let (designs, language) = (ranked.designs, wording.language());
    let services = all_services(designs);
    if designs.len() == 1 || services.is_empty() {
        return super::run::of(&designs[0], wording);
    }
    let mut summary = Summary::new(wording, MAX_LINES);
    if designs.iter().any(|design| design.interrupted) {
        summary.verdict(Tone::Undecided, &message("compare-partial"));
    }
    let claims = ranked.claims();
    if let Some((_, claim)) = claims.first() {
        summary.verdict(claim.tone(), &claim.sentence(language));
    }
    let (tone, sentence) = verdict(ranked, language);
    summary.verdict(tone, &sentence);
    let duels = Duel::all(designs, &ranked.ranking);
    for duel in &duels {
        let label = (services.len() > 1).then(|| ranked.label(duel.service, language));
        summary.verdict(tone, &duel.outcome(label));
    }
    let mut remarks = designs.iter().flat_map(RunOutcome::remarks);
    if remarks.any(|one| one.is("compare-spared-causes")) {
        summary.verdict(tone, &message("compare-unequal-causes"));
    }
    for finding in duels
        .iter()
        .take(1)
        .flat_map(|duel| duel.findings(language))
    {
        summary.finding(&finding);
    }
    let mut table = match services[..] {
        [only] => one_service(&summary, ranked, only, language),
        _ => matrix(&summary, ranked, &services, language),
    };
    table.legend.extend(legend(&summary, ranked, &services));
    summary.table(table);
    if let Some((index, (name, service))) = ranked.focus() {
        let focus = &designs[index];
        let mut finding = message("compare-main-cause").value("design", &focus.scenario);
        if let Some(excess) = focus.excess_failures(name) {
            let cause = design::request_cause(excess, focus.label(name, language));
            summary.finding(&finding.value("cause", cause));
            finding = message("run-main-cause-of-downtime");
        }
        if let Some(cause) = causes::main_cause(&service.causes, language) {
            summary.finding(&finding.value("cause", cause));
        }
        if let Some(finding) = design::largest_uncertainty(service) {
            summary.finding(&finding);
        }
    }
    let others = claims.iter().skip(1).map(|(_, claim)| claim);
    let refuted = others.filter(|claim| claim.status == ClaimStatus::Fails);
    let others: Vec<_> = refuted.map(Claim::brief).collect();
    if !others.is_empty() {
        summary.finding(&message("compare-other-claims").value("list", listed(&others)));
    }
    lost_writes(&mut summary, designs);
    cautions(&mut summary, ranked, language);
    summary
}

fn verdict(ranked: &Ranked<'_>, language: Language) -> (Tone, Diagnostic) {
    let ranking = &ranked.ranking;
    let neutral = |sentence| (Tone::Neutral, sentence);
    let has_forecast = design::has_forecast(ranked.designs);
    match (ranking.verdict(), &ranking.services[..]) {
        (Verdict::NoDifference, _) if has_forecast => (
            Tone::Undecided,
            message("compare-no-clear-winner").value("level", DECISIVE),
        ),
        (Verdict::Best(best), _) if has_forecast && best.len() > 1 => {
            neutral(message("compare-no-clear-winner-among").value("designs", ranked.names(&best)))
        }
        (Verdict::Best(best), [only]) => {
            let result = ranked.designs[best[0]].service(&only.service);
            let mut figure = match is_by_requests(ranked.designs, &only.service) {
                true => message("compare-figure-requests")
                    .value("value", result.map(|one| requests_cell(one, language))),
                false => message("compare-figure-downtime")
                    .value("value", result.map(|one| downtime_cell(one, language))),
            };
            if result.is_some_and(|one| one.forecast.is_some()) {
                figure = message("compare-figure-forecast").value("figure", figure);
            }
            let sentence = match best.len() {
                1 => message("compare-best-for-service").value("figure", figure),
                _ => message("compare-tied-for-service"),
            };
            let service = ranked.label(&only.service, language);
            neutral(
                sentence
                    .value("designs", ranked.names(&best))
                    .value("service", service),
            )
        }
        (Verdict::Best(best), services) => {
            let is_outright = services
                .iter()
                .all(|one| one.is_decided() && one.best == best);
            let sentence = match best.len() {
                1 if is_outright => message("compare-best"),
                1 => message("compare-best-or-tied"),
                _ => message("compare-tied"),
            };
            let is_complete = services.iter().all(|one| one.best.contains(&best[0]));
            let scope = match is_complete {
                true => message("compare-every-service"),
                false => message("compare-shared-services"),
            };
            neutral(
                sentence
                    .value("designs", ranked.names(&best))
                    .value("scope", scope),
            )
        }
        (Verdict::Disagree, _) => neutral(disagreement(ranked, language)),
        (Verdict::NoDifference, _) => (Tone::Undecided, message("compare-no-difference")),
        (Verdict::Incomparable, _) => (Tone::Undecided, message("compare-incomparable")),
        (Verdict::Alone, _) => {
            neutral(message("compare-alone").value("designs", ranked.names(&ranking.competing)))
        }
    }
}

/// Says that services disagree, with two that have different sole winners if there are such.
fn disagreement(ranked: &Ranked<'_>, language: Language) -> Diagnostic {
    let services = ranked.ranking.services.iter();
    let mut won = services.filter(|one| one.is_decided() && one.best.len() == 1);
    let first = won.next();
    let second = won.find(|other| first.is_some_and(|first| first.best != other.best));
    let Some((first, second)) = first.zip(second) else {
        return message("compare-disagree");
    };
    message("compare-disagree-example")
        .value("design", ranked.names(&first.best))
        .value("service", ranked.label(&first.service, language))
        .value("other_design", ranked.names(&second.best))
        .value("other_service", ranked.label(&second.service, language))
}

/// The designs in the order of a table's rows: the best first, since the end may be cut.
fn row_order(ranked: &Ranked<'_>) -> Vec<usize> {
    let mut order = ranked.by_merit();
    order.extend((0..ranked.designs.len()).filter(|one| !ranked.ranking.competing.contains(one)));
    order
}

/// A row for each design, with all figures of the only service.
fn one_service(
    summary: &Summary,
    ranked: &Ranked<'_>,
    service: &str,
    language: Language,
) -> SummaryTable {
    let by_requests = is_by_requests(ranked.designs, service);
    let mut header = vec![message("column-design")];
    let has_forecast = design::has_forecast(ranked.designs);
    header.extend(match has_forecast {
        true => design::forecast_headers(ranked.designs[0].confidence),
        false => design::figure_headers(ranked.designs[0].confidence),
    });
    let has_requests = by_requests || has_demand(ranked.designs, service);
    if by_requests {
        header.pop();
    }
    header.extend(has_requests.then(|| message("column-failed-requests")));
    let has_latency = has_latency(ranked.designs, service);
    header.extend(has_latency.then(|| message("compare-column-latency")));
    let row = |index: usize| {
        let design = &ranked.designs[index];
        let mut row = vec![shortened(&design.scenario)];
        if let Some(result) = design.service(service) {
            row.extend(match has_forecast {
                true => design::forecast_figures(summary, result, language),
                false => design::figures(summary, result, language),
            });
            if by_requests {
                row.pop();
            }
            row.extend(has_requests.then(|| requests_cell(result, language)));
            row.extend(has_latency.then(|| latency_cell(result, language)));
            let ranked_column = if by_requests { 5 } else { 3 };
            row[ranked_column] = marked(row[ranked_column].clone(), ranked.is_best(index, service));
        }
        row.resize(header.len(), "-".to_owned());
        row
    };
    let mut rows = vec![header.iter().map(|title| summary.text(title)).collect()];
    rows.extend(row_order(ranked).into_iter().map(row));
    // Each index counts the columns that are left: availability, median and nines; or nines and outages.
    let dispensable: &[usize] = match (has_forecast, has_requests, by_requests) {
        (true, true, _) => &[1, 3, 1],
        (true, false, _) => &[1],
        (false, true, true) => &[2],
        (false, true, false) => &[2, 4],
        (false, false, _) => &[],
    };
    design::drop_to_fit(&mut rows, dispensable);
    SummaryTable {
        header: rows.remove(0),
        rows,
        ..SummaryTable::default()
    }
}

/// Services by designs, or designs by services if the designs do not fit side by side.
fn matrix(
    summary: &Summary,
    ranked: &Ranked<'_>,
    services: &[&str],
    language: Language,
) -> SummaryTable {
    let designs = ranked.designs;
    let names = designs.iter().map(|design| shortened(&design.scenario));
    let corner = summary.text(&message("column-downtime-per-year"));
    let mut rows = vec![Vec::from_iter([corner].into_iter().chain(names))];
    let mut services = services.to_vec();
    // A table that will be cut keeps the services in which the designs differ.
    if services.len() > MAX_LINES / 2 {
        services.sort_by_key(|name| {
            !ranked
                .ranking
                .service(name)
                .is_some_and(ServiceRanking::is_decided)
        });
    }
    let has_room = services.len() <= 2;
    for service in services {
        let label = shortened(ranked.label(service, language));
        let row =
            |title: String, is_ranked: bool, cell: fn(&ServiceOutcome, Language) -> String| {
                let cells = designs.iter().enumerate().map(|(index, design)| {
                    let text = design
                        .service(service)
                        .map_or("-".to_owned(), |one| cell(one, language));
                    marked(text, is_ranked && ranked.is_best(index, service))
                });
                Vec::from_iter([title].into_iter().chain(cells))
            };
        let by_requests = is_by_requests(designs, service);
        rows.push(row(label.clone(), !by_requests, downtime_cell));
        if by_requests || (has_room && has_demand(designs, service)) {
            let title = summary.text(&message("compare-row-requests").value("service", &label));
            rows.push(row(title, by_requests, requests_cell));
        }
        if has_latency(designs, service) {
            let title = summary.text(&message("compare-row-latency").value("service", &label));
            rows.push(row(title, false, latency_cell));
        }
    }
    let mut legend = Vec::new();
    if design::fitting_columns(&rows) <= designs.len() {
        let columns = [0]
            .into_iter()
            .chain(row_order(ranked).into_iter().map(|index| index + 1));
        let column = |index: usize| Vec::from_iter(rows.iter().map(|row| row[index].clone()));
        rows = columns.map(column).collect();
        let fitting = design::fitting_columns(&rows).max(2);
        if let hidden @ 1.. = rows[0].len() - fitting {
            legend.push(format!(
                "{}.",
                summary.text(&message("compare-more-columns").value("count", hidden))
            ));
        }
        rows.iter_mut().for_each(|row| row.truncate(fitting));
    }
    SummaryTable {
        header: rows.remove(0),
        rows,
        numeric: Vec::new(),
        legend,
    }
}

fn legend(summary: &Summary, ranked: &Ranked<'_>, services: &[&str]) -> Vec<String> {
    let (designs, ranking) = (ranked.designs, &ranked.ranking);
    let mut lines = Vec::new();
    if ranking.services.iter().any(ServiceRanking::is_decided) {
        lines.push(match design::has_forecast(designs) {
            true => message("compare-legend-best-forecast").value("level", DECISIVE),
            false => message("compare-legend-best").value("level", designs[0].confidence),
        });
    }
    if designs
        .iter()
        .any(|design| design.services.len() < services.len())
    {
        lines.push(message("compare-legend-missing"));
    }
    let repeated = designs.iter().filter_map(|design| {
        let main = message("compare-main-of").value("design", &design.scenario);
        Some(main.value("service", design.repeated_service()?))
    });
    let repeated = Vec::from_iter(repeated);
    if services.contains(&MAIN) && !repeated.is_empty() {
        lines.push(message("compare-legend-main").value("list", repeated));
    }
    if services.iter().any(|service| has_latency(designs, service)) {
        lines.push(message("compare-legend-latency"));
    }
    let unranked =
        Vec::from_iter((0..designs.len()).filter(|one| !ranking.competing.contains(one)));
    if !unranked.is_empty() {
        let line = message("compare-legend-static").value("count", unranked.len());
        lines.push(line.value("designs", ranked.names(&unranked)));
    }
    let lines = lines.iter().map(|line| format!("{}.", summary.text(line)));
    lines
        .chain(design::method(summary, &Vec::from_iter(designs)))
        .collect()
}

fn lost_writes(summary: &mut Summary, designs: &[RunOutcome]) {
    let most_frequent = |design| Some((design, *design::losses(design).first()?));
    let mut losses: Vec<(&RunOutcome, _)> = designs.iter().filter_map(most_frequent).collect();
    losses.sort_by(|(_, (_, a)), (_, (_, b))| b.estimate.total_cmp(&a.estimate));
    let described = losses.iter().map(|(design, (system, per_year))| {
        let frequency = digits::frequency(per_year);
        let how_often = message("compare-loss-in-system").value("frequency", frequency);
        (&design.scenario, how_often.value("system", system))
    });
    let described = Vec::from_iter(described);
    let losses = described.chunk_by(|a, b| a.1 == b.1).map(|alike| {
        let names = Vec::from_iter(alike.iter().map(|(name, _)| name));
        message("compare-loss-of-design")
            .value("designs", listed(&names))
            .value("count", names.len())
            .value("frequency", &alike[0].1)
    });
    let losses: Vec<Diagnostic> = losses.collect();
    if !losses.is_empty() {
        summary.finding(&message("run-lost-writes").value("list", listed(&losses)));
    }
}

fn cautions(summary: &mut Summary, ranked: &Ranked<'_>, language: Language) {
    let (designs, order) = (ranked.designs, row_order(ranked));
    let is_missing_designs = |one: &&Diagnostic| one.is("compare-interrupted");
    let remarks = designs.iter().flat_map(RunOutcome::remarks);
    remarks
        .filter(is_missing_designs)
        .for_each(|one| summary.caution(one));
    let is_certain = |index: &usize| {
        let mut services = designs[*index].services.iter();
        services.all(|(_, one)| {
            one.experienced_forecast()
                .is_some_and(|range| range.low == range.high)
        })
    };
    let (certain, uncertain): (Vec<_>, Vec<_>) = ranked
        .ranking
        .competing
        .iter()
        .copied()
        .partition(is_certain);
    if !certain.is_empty() && design::has_forecast(uncertain.iter().map(|index| &designs[*index])) {
        summary
            .caution(&message("compare-without-ranges").value("designs", ranked.names(&certain)));
    }
    // Designs with the same caution share a line.
    let mut cautions: Vec<(Diagnostic, Vec<usize>)> = Vec::new();
    for index in order {
        let own = design::cautions(&designs[index], language).into_iter();
        for caution in own.filter(|one| !is_missing_designs(&one)) {
            match cautions.iter_mut().find(|(known, _)| *known == caution) {
                Some((_, concerned)) => concerned.push(index),
                None => cautions.push((caution, vec![index])),
            }
        }
    }
    let line = |(caution, concerned): &(Diagnostic, Vec<usize>)| {
        let line = message("compare-caution").value("designs", ranked.names(concerned));
        line.value("text", caution)
    };
    // These say that the designs do not answer the same question.
    let (unequal, others): (Vec<_>, Vec<_>) = cautions.into_iter().partition(|(one, _)| {
        design::is_unplaced_demand(one) || UNEQUAL.iter().any(|code| one.is(code))
    });
    unequal
        .iter()
        .for_each(|one| summary.grave_caution(&line(one)));
    let is_delayed = |index: &usize| design::delayed_without_limit(&designs[*index]).is_some();
    let delayed = Vec::from_iter((0..designs.len()).filter(is_delayed));
    if !delayed.is_empty() {
        summary.caution(&message("compare-delayed").value("designs", ranked.names(&delayed)));
    }
    others.iter().for_each(|one| summary.caution(&line(one)));
    let mut said: Vec<&Diagnostic> = Vec::new();
    for service in all_services(designs) {
        let shown = timed(designs, service).filter(|load| !is_guess(load));
        for caution in shown.flat_map(|load| &load.latency_cautions) {
            if !said.contains(&caution) {
                summary.caution(caution);
                said.push(caution);
            }
        }
    }
}
