//! The designs of a report: their ranking, and the table of services by designs with their cost.

use super::{Composer, MAX_DESIGNS};
use crate::automaton::Nanos;
use crate::diagnostic::message;
use crate::estimate::Estimate;
use crate::report::page::found::Design;
use crate::report::page::saved::{
    description, entries, estimate, experienced, has_ranges, list, text,
};
use crate::report::page::sheet::{Cell, Table, Tone, Words, money, target};
use crate::report::page::uncertain::{self, judged_forecast, spread};
use crate::report::ranking::{Candidate, ClaimStatus, Ranking};
use crate::report::text::digits;
use crate::report::text::forecast::{self, Spread};
use crate::runner::analysis::decision::Decision;
use crate::scenario::advice::Costs;
use serde::Deserialize;
use serde_json::Value;

const MAX_SERVICES: usize = 8;
/// More designs leave no room for the confidence interval under a forecast.
const MAX_WITH_INTERVALS: usize = 3;

pub struct Designs<'a> {
    pub all: Vec<Design<'a>>,
    /// Those that fit on the first page.
    pub shown: Vec<usize>,
    /// The services that the commands were asked to show.
    pub services: Vec<&'a str>,
    /// The services in which downtime hides failed requests; they are ranked by these.
    pub by_requests: Vec<&'a str>,
    pub ranking: Ranking,
    /// The decision of their comparison, if it answers the question of the page.
    pub decision: Option<Decision>,
    pub costs: Option<Costs>,
    has_own_prices: bool,
}

impl<'a> Design<'a> {
    pub(super) fn service(&self, name: &str) -> &'a Value {
        &self.run["services"][name]
    }

    pub(super) fn unavailability(&self, service: &str) -> Option<Estimate> {
        estimate(&self.service(service)["unavailability"])
    }

    pub(super) fn forecast(&self, service: &str) -> Option<Spread> {
        spread(&self.service(service)["forecast"])
    }

    /// The probability that the claim of a service holds, if it has a forecast.
    pub(super) fn claim_probability(&self, service: &str) -> Option<f64> {
        self.service(service)["claim_probability"].as_f64()
    }

    pub(super) fn failed_share(&self, service: &str) -> Option<Estimate> {
        estimate(&self.service(service)["load"]["failed_share"])
    }

    /// The share of failed requests in words: its forecast if it has one.
    pub(super) fn failed_share_text(&self, service: &str, words: Words) -> Option<String> {
        match spread(&self.service(service)["request_forecast"]) {
            Some(forecast) => Some(forecast.percent(words.language())),
            None => Some(digits::percent(&self.failed_share(service)?)),
        }
    }

    /// Whether clearly more requests fail than the downtime explains.
    pub(super) fn hides_failures(&self, service: &str) -> bool {
        experienced(self.service(service)).is_some_and(|one| one.is_by_requests)
    }

    /// The claim that matters most: the highest of those with the worst status.
    pub(super) fn claim(&self) -> Option<(f64, ClaimStatus)> {
        let claims = self.claims().map(|(_, claimed, status)| (claimed, status));
        claims.max_by(by_importance)
    }

    pub(super) fn claims(&self) -> impl Iterator<Item = (&'a str, f64, ClaimStatus)> {
        let is_uncertain = has_ranges(self.run);
        entries(&self.run["services"]).filter_map(move |(name, service)| {
            let claimed = service["claimed"].as_f64()?;
            let judged = experienced(service)?;
            let status = match service["claim_probability"].as_f64() {
                Some(probability) => uncertain::status(probability),
                // The central values alone decide nothing.
                None if is_uncertain => ClaimStatus::Undecided,
                None => ClaimStatus::of(&judged.share, claimed),
            };
            Some((name, claimed, status))
        })
    }
}

/// The saved decision, if it is between the designs of the page, for its service and its prices.
fn saved_decision(page: &Composer<'_>, designs: &[Design<'_>]) -> Option<Decision> {
    let decision = Decision::deserialize(&page.found.get("compare")?["decision"]).ok()?;
    let document = designs.first()?.document;
    let is_whole = designs.len() == decision.designs.len()
        && designs.iter().all(|one| one.document == document);
    let is_asked = page.costs.is_none() && page.service.is_none_or(|name| name == decision.service);
    (is_whole && is_asked && designs.len() > 1).then_some(decision)
}

pub fn by_importance(a: &(f64, ClaimStatus), b: &(f64, ClaimStatus)) -> std::cmp::Ordering {
    a.1.cmp(&b.1).then(a.0.total_cmp(&b.0))
}

impl<'a> Designs<'a> {
    pub fn new(page: &Composer<'a>) -> Designs<'a> {
        let all = page.found.designs();
        let mut services: Vec<&str> = Vec::new();
        for design in &all {
            let asked: Vec<&str> = list(&design.run["settings"]["service"]).map(text).collect();
            for (name, _) in entries(&design.run["services"]) {
                let is_asked = asked.is_empty() || asked.contains(&name);
                if (is_asked || page.service == Some(name)) && !services.contains(&name) {
                    services.push(name);
                }
            }
        }
        let mut by_requests = services.clone();
        by_requests.retain(|name| all.iter().any(|design| design.hides_failures(name)));
        let mut designs = Designs {
            shown: Vec::new(),
            decision: saved_decision(page, &all),
            ranking: Ranking::new(&[], |_, _, _| None),
            costs: page.costs.cloned().or_else(|| Costs::built_in().ok()),
            has_own_prices: page.costs.is_some(),
            all,
            services,
            by_requests,
        };
        designs.ranking = designs.ranked(&designs.services);
        let mut shown: Vec<usize> = (0..designs.all.len()).collect();
        shown.sort_by_key(|&index| std::cmp::Reverse(designs.wins(index)));
        shown.truncate(MAX_DESIGNS);
        shown.sort_unstable();
        Designs { shown, ..designs }
    }

    /// Whether a design is recommended, and the number of services in which it is best or tied.
    pub fn wins(&self, design: usize) -> (bool, usize) {
        let is_chosen =
            |one: &Decision| one.recommended.as_ref() == Some(&one.designs[design].name);
        let services = self.ranking.services.iter();
        let count = services.filter(|one| one.best.contains(&design)).count();
        (self.decision.as_ref().is_some_and(is_chosen), count)
    }

    pub fn has_forecasts(&self) -> bool {
        let has =
            |one: &Design<'_>| (self.services.iter()).any(|name| one.forecast(name).is_some());
        self.all.iter().any(has)
    }

    /// The ranking for the chosen service, or else for all.
    pub fn ranking_for(&self, page: &Composer<'a>) -> Ranking {
        let chosen = page.service.filter(|name| self.services.contains(name));
        chosen.map_or_else(|| self.ranking.clone(), |name| self.ranked(&[name]))
    }

    /// The share of time or of requests by which a service is ranked: its forecast if it has one.
    fn measure(&self, design: &Design<'_>, service: &str) -> Option<Estimate> {
        let by_requests = self.by_requests.contains(&service);
        let forecast = judged_forecast(design.service(service), by_requests);
        let failed = design.failed_share(service).filter(|_| by_requests);
        let central = failed.or(design.unavailability(service));
        forecast.map(Spread::as_interval).or(central)
    }

    /// The entry of `differences` for `a` minus `b`, if the two were compared in this order.
    fn paired(&self, a: usize, b: usize, service: &str) -> Option<&'a Value> {
        let (a, b) = (&self.all[a], &self.all[b]);
        list(a.differences).find(|one| {
            a.document == b.document
                && (one["a"] == a.run["scenario"] && one["b"] == b.run["scenario"])
                && one["service"] == service
        })
    }

    /// Its part about the forecasts by which the service is ranked.
    pub fn paired_forecast(&self, a: usize, b: usize, service: &str) -> Option<&'a Value> {
        let paired = self.paired(a, b, service)?;
        Some(match self.by_requests.contains(&service) {
            true => &paired["requests"],
            false => paired,
        })
    }

    pub fn ranked(&self, services: &[&'a str]) -> Ranking {
        let candidates = self.all.iter().map(|design| Candidate {
            is_static: design.is_static,
            services: (services.iter())
                .filter_map(|&name| Some((name, self.measure(design, name)?)))
                .collect(),
        });
        Ranking::new(&candidates.collect::<Vec<_>>(), |a, b, service| {
            // A difference at the central values does not decide between uncertain designs.
            if [a, b]
                .iter()
                .any(|one| self.all[*one].forecast(service).is_some())
            {
                let difference = spread(&self.paired_forecast(a, b, service)?["forecast"]);
                return difference.map(Spread::as_interval);
            }
            let paired = self.paired(a, b, service)?;
            estimate(match self.by_requests.contains(&service) {
                true => &paired["failed_share"],
                false => &paired["unavailability"],
            })
        })
    }

    /// The services of a design, with their unavailability, the worst for users first; of equal ones
    /// the last.
    pub fn worst_services(&self, design: &Design<'_>) -> Vec<(&'a str, Estimate)> {
        let measured = |name: &&'a str| Some((*name, design.unavailability(name)?));
        let mut services: Vec<_> = self.services.iter().rev().filter_map(measured).collect();
        let lost = |name| {
            let forecast = judged_forecast(design.service(name), design.hides_failures(name));
            let central = experienced(design.service(name)).map(|one| one.share.estimate);
            forecast.map(|one| one.median).or(central).unwrap_or(0.0)
        };
        services.sort_by(|(a, _), (b, _)| lost(b).total_cmp(&lost(a)));
        services
    }

    /// The yearly cost of the nodes, by the rule of `plan`.
    pub fn cost(&self, design: &Design<'_>) -> Option<f64> {
        if let Some(decision) = &self.decision {
            return decision
                .design(text(&design.run["scenario"]))?
                .cost_per_year;
        }
        let costs = self.costs.as_ref().filter(|_| !design.is_static)?;
        let cost = match description(design.run) {
            Some(described) => described.cost_per_year(costs),
            // Without the groups, prices for single groups cannot be applied.
            None if self.has_own_prices => return None,
            None => costs.per_year(&[("node".to_owned(), design.run["nodes"].as_f64()?)]),
        };
        cost.ok()
    }

    pub fn cost_text(&self, design: &Design<'_>) -> Option<String> {
        let currency = match &self.decision {
            Some(decision) => &decision.currency,
            None => &self.costs.as_ref()?.currency,
        };
        Some(money(self.cost(design)?, currency))
    }

    pub fn table(&self, page: &Composer<'_>) -> Option<Table> {
        let words = page.words;
        let (services, hidden) = self.listed_services(page.service);
        let mut table = match self.all.as_slice() {
            [] => return None,
            [only] if self.has_forecasts() => self.forecasts_of_one(page, only, &services),
            [only] => self.table_of_one(page, only, &services),
            _ => self.table_of_several(page, &services),
        };
        table.foot = self.foot(page);
        if self.has_forecasts() {
            (table.legend).insert(0, words.sentence(message("report-legend-forecast")));
        }
        let more_designs = self.all.len() - self.shown.len();
        let omitted = [
            (hidden, message("report-more-services")),
            (more_designs, message("report-more-designs")),
        ];
        for (count, text) in omitted.into_iter().filter(|(count, _)| *count > 0) {
            table
                .legend
                .push(words.sentence(text.value("count", count)));
        }
        Some(table)
    }

    /// The services with the most downtime in their own order, and the number of the others.
    fn listed_services(&self, chosen: Option<&str>) -> (Vec<&'a str>, usize) {
        let worst = |name: &str| {
            let all = self.all.iter().filter_map(|one| self.measure(one, name));
            let bonus = f64::from(u8::from(chosen == Some(name)));
            bonus + all.map(|down| down.estimate).fold(0.0, f64::max)
        };
        let mut kept = self.services.clone();
        kept.sort_by(|a, b| worst(b).total_cmp(&worst(a)));
        kept.truncate(MAX_SERVICES);
        let mut listed = self.services.clone();
        listed.retain(|name| kept.contains(name));
        (listed, self.services.len() - kept.len())
    }

    fn table_of_one(&self, page: &Composer<'_>, design: &Design<'_>, services: &[&str]) -> Table {
        let words = page.words;
        let row = |name: &&str| {
            let down = design.unavailability(name)?;
            let outages = estimate(&design.service(name)["outages_per_year"]);
            Some(vec![
                Cell::new(page.label(name)),
                match self.cell(page, design, name) {
                    cell if self.by_requests.contains(name) => cell,
                    cell => cell.note(""),
                },
                Cell::new(words.duration_interval(&down.scaled(Nanos::SECONDS_PER_YEAR))),
                Cell::new(digits::availability(&down)),
                outages.map_or_else(Cell::default, |one| words.cell(digits::frequency(&one))),
            ])
        };
        let confidence = design.run["confidence"].as_f64().unwrap_or(0.95);
        let header = [
            message("report-service"),
            message("report-downtime"),
            message("report-interval").value("level", target(confidence)),
            message("report-availability"),
            message("report-outages"),
        ];
        Table {
            title: words.text(message("report-table-of-one").value("design", &design.name)),
            header: header.map(|label| words.cell(label)).to_vec(),
            text_columns: 1,
            rows: services.iter().filter_map(row).collect(),
            ..Table::default()
        }
    }

    fn forecasts_of_one(
        &self,
        page: &Composer<'_>,
        design: &Design<'_>,
        services: &[&str],
    ) -> Table {
        let words = page.words;
        let row = |name: &&str| {
            let down = design.unavailability(name)?;
            let outages = estimate(&design.service(name)["outages_per_year"]);
            let (downtime, availability) = match design.forecast(name) {
                Some(forecast) => (
                    uncertain::downtime(forecast, words),
                    forecast.availability(words.language()),
                ),
                None => (words.text(message("report-no-forecast")), String::new()),
            };
            let failed = self.failed_requests(page, design, name);
            Some(vec![
                Cell::new(page.label(name)),
                Cell::new(downtime).note(failed.unwrap_or_default()),
                Cell::new(availability),
                Cell::new(words.downtime(&down))
                    .note(words.duration_interval(&down.scaled(Nanos::SECONDS_PER_YEAR))),
                outages.map_or_else(Cell::default, |one| words.cell(digits::frequency(&one))),
            ])
        };
        let confidence = design.run["confidence"].as_f64().unwrap_or(0.95);
        let level = message("report-interval").value("level", target(confidence));
        let label = |text, note| words.cell(text).note(words.text(note));
        Table {
            title: words.text(message("report-table-of-one").value("design", &design.name)),
            header: vec![
                words.cell(message("report-service")),
                label(message("report-downtime"), message("report-forecast")),
                label(message("report-availability"), message("report-forecast")),
                label(message("report-central-estimate"), level),
                label(message("report-outages"), message("report-central-values")),
            ],
            text_columns: 1,
            rows: services.iter().filter_map(row).collect(),
            ..Table::default()
        }
    }

    fn table_of_several(&self, page: &Composer<'_>, services: &[&str]) -> Table {
        let words = page.words;
        let row = |name: &&str| {
            let ranked = self.ranking.service(name).filter(|one| one.is_decided());
            let cell = |index: &usize| {
                let cell = self.cell(page, &self.all[*index], name);
                match ranked.is_some_and(|one| one.best.contains(index)) {
                    true => cell.tone(Tone::Best),
                    false => cell,
                }
            };
            let label = [Cell::new(page.label(name))].into_iter();
            label.chain(self.shown.iter().map(cell)).collect()
        };
        let heading = |index: &usize| match &self.all[*index] {
            one if one.is_static => Cell::new(&one.name).note(words.text(message("report-static"))),
            one => Cell::new(&one.name),
        };
        let first = [words.cell(message("report-service"))].into_iter();
        let is_marked = self.ranking.services.iter().any(|one| one.is_decided());
        let (title, legend) = match self.has_forecasts() {
            true => (
                message("report-table-of-forecasts"),
                message("report-legend-likely-best"),
            ),
            false => (
                message("report-table-of-several"),
                message("report-legend-best"),
            ),
        };
        let legend = is_marked.then(|| words.sentence(legend));
        Table {
            title: words.text(title),
            header: first.chain(self.shown.iter().map(heading)).collect(),
            text_columns: 1,
            rows: services.iter().map(row).collect(),
            foot: Vec::new(),
            legend: legend.into_iter().collect(),
        }
    }

    fn cell(&self, page: &Composer<'_>, design: &Design<'_>, service: &str) -> Cell {
        let Some(down) = design.unavailability(service) else {
            return Cell::new("\u{2013}");
        };
        let (words, failed) = (page.words, self.failed_requests(page, design, service));
        let Some(forecast) = design.forecast(service) else {
            let cell = Cell::new(words.downtime(&down));
            return cell.note(failed.unwrap_or(digits::availability(&down)));
        };
        let interval = words.duration_interval(&down.scaled(Nanos::SECONDS_PER_YEAR));
        let central = match interval.is_empty() || self.shown.len() > MAX_WITH_INTERVALS {
            true => message("report-central"),
            false => message("report-central-with-interval").value("interval", interval),
        };
        let central = words.text(central.value("downtime", words.downtime(&down)));
        Cell::new(uncertain::downtime(forecast, words)).note(failed.unwrap_or(central))
    }

    /// The share of failed requests, where the service is ranked by it.
    fn failed_requests(
        &self,
        page: &Composer<'_>,
        design: &Design<'_>,
        service: &str,
    ) -> Option<String> {
        self.by_requests.contains(&service).then_some(())?;
        let share = design.failed_share_text(service, page.words)?;
        Some(
            page.words
                .text(message("report-failed").value("share", share)),
        )
    }

    /// The rows of claims and costs.
    fn foot(&self, page: &Composer<'_>) -> Vec<Vec<Cell>> {
        let words = page.words;
        let shown = || self.shown.iter().map(|&index| &self.all[index]);
        let claim = |design: &Design<'_>| {
            let Some((claimed, status)) = design.claim().filter(|_| !design.is_static) else {
                return Cell::new("\u{2013}");
            };
            let (tone, verdict) = match status {
                ClaimStatus::Holds => (Tone::Good, message("report-holds")),
                ClaimStatus::Undecided => (Tone::Open, message("report-undecided")),
                ClaimStatus::Fails => (Tone::Bad, message("report-fails")),
            };
            let deciding = design.claims().filter(|(_, own, _)| *own == claimed);
            let probabilities = deciding.filter_map(|(name, ..)| design.claim_probability(name));
            let verdict = match probabilities.reduce(f64::min) {
                Some(least) if uncertain::status(least) == status => {
                    message("report-likely").value("probability", forecast::probability_cell(least))
                }
                _ => verdict,
            };
            let is_one_claim = design.claims().all(|(_, own, _)| own == claimed);
            match is_one_claim {
                true => Cell::new(target(claimed))
                    .note(words.text(verdict))
                    .tone(tone),
                false => words.cell(verdict).tone(tone),
            }
        };
        let cost = |design: &Design<'_>| {
            let nodes = message("report-servers").value("count", &design.run["nodes"]);
            let cost = match self.cost_text(design) {
                Some(cost) => Cell::new(cost),
                None if design.is_static => Cell::new("\u{2013}"),
                None => words.cell(message("report-unknown")),
            };
            cost.note(words.text(nodes))
        };
        let mut rows: Vec<Vec<Cell>> = Vec::new();
        if shown().any(|design| !design.is_static && design.claim().is_some()) {
            let label = [words.cell(message("report-claim"))].into_iter();
            rows.push(label.chain(shown().map(claim)).collect());
        }
        let label = [words.cell(message("report-cost-assumed"))].into_iter();
        rows.push(label.chain(shown().map(cost)).collect());
        rows
    }
}
