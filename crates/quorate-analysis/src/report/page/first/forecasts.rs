//! What only forecasts can say: how likely one design is to beat another, and what to measure next.

use super::Composer;
use super::designs::Designs;
use crate::diagnostic::{Diagnostic, message};
use crate::report::page::saved::{list, text};
use crate::report::page::sheet::{Cell, Chart, Sheet, Table, Tone, quoted, target};
use crate::report::page::uncertain;
use crate::report::ranking::{ClaimStatus, Ranking};
use crate::report::text::forecast::{probability, probability_cell};
use serde_json::Value;

/// Rivals that a sentence names; the full table has all.
const NAMED_RIVALS: usize = 3;
/// Rows of the chart.
const MAX_BARS: usize = 6;

/// The design and the service that the first page is mainly about.
#[derive(Clone, Copy)]
struct Focus<'a> {
    design: usize,
    service: &'a str,
}

impl<'a> Designs<'a> {
    /// The best design with the chosen service, or else with its weakest one that decides anything.
    fn focus(&self, page: &Composer<'a>, ranking: &Ranking) -> Option<Focus<'a>> {
        let wins = |design: &usize| {
            let services = ranking.services.iter();
            services.filter(|one| one.best.contains(design)).count()
        };
        let leader = ranking.competing.iter().copied().rev().max_by_key(wins)?;
        let mut services = self.worst_services(&self.all[leader]);
        services.sort_by_key(|(name, _)| {
            let is_decided = ranking.service(name).is_some_and(|one| one.is_decided());
            (page.service != Some(name), !is_decided)
        });
        let (service, _) = *services.first()?;
        let best = &ranking.service(service)?.best;
        let mut equals = best.iter().filter(|design| wins(design) == wins(&leader));
        let design = *equals.next().or(best.first())?;
        Some(Focus { design, service })
    }

    /// The probability that `a` beats `b` in a service, and the break-even values of the two.
    fn odds(&self, a: usize, b: usize, service: &str) -> Option<(f64, &'a Value)> {
        let of = |a, b| {
            let pair = self.paired_forecast(a, b, service)?;
            Some((pair["probability_a_better"].as_f64()?, &pair["break_evens"]))
        };
        of(a, b).or_else(|| of(b, a).map(|(other, flips)| (1.0 - other, flips)))
    }
}

/// How likely the best design is to beat the others, the closest rival first.
pub fn rivals<'a>(
    page: &Composer<'a>,
    designs: &Designs<'a>,
    ranking: &Ranking,
) -> Vec<(Tone, Diagnostic)> {
    let focus = designs.focus(page, ranking);
    let Some(Focus { design, service }) = focus.filter(|_| designs.has_forecasts()) else {
        return Vec::new();
    };
    let others = ranking.competing.iter().filter(|other| **other != design);
    let odds = |other: &usize| Some((*other, designs.odds(design, *other, service)?));
    let mut rivals = Vec::from_iter(others.clone().filter_map(odds));
    rivals.sort_by(|(_, (a, _)), (_, (b, _))| a.total_cmp(b));
    let mut answers = Vec::new();
    if let Some((_, (closest, flips))) = rivals.first() {
        let part = |(other, (p, _)): &(usize, (f64, &Value))| {
            (message("report-beats").value("design", &designs.all[*other].name))
                .value("probability", probability(*p))
        };
        let parts = Vec::from_iter(rivals.iter().take(NAMED_RIVALS).map(part));
        let odds = message("report-odds").value("design", &designs.all[design].name);
        answers.push((odds.value("service", page.named(service))).value("parts", parts));
        let is_open = uncertain::status(*closest) != ClaimStatus::Holds;
        let flip = uncertain::break_even(&flips[0], page.words).filter(|_| is_open);
        answers.extend(flip.map(|flip| message("report-order-flips").value("condition", flip)));
    }
    let mut unpaired = others.filter(|other| odds(other).is_none());
    if unpaired.any(|other| designs.all[*other].unavailability(service).is_some()) {
        answers.push(message("report-not-paired"));
    }
    answers.into_iter().map(|one| (Tone::Plain, one)).collect()
}

/// Adds the chart, the input to measure next, and their full tables.
pub fn add<'a>(sheet: &mut Sheet, page: &Composer<'a>, designs: &Designs<'a>) {
    let ranking = designs.ranking_for(page);
    let focus = designs.focus(page, &ranking);
    let focus = focus.filter(|_| designs.has_forecasts());
    sheet.chart = focus.map(|focus| chart(page, designs, focus));
    let of_design = focus.map(|Focus { design, service }| {
        let design = &designs.all[design];
        let inputs = &design.service(service)["forecast_basis"]["inputs"];
        (design.name.clone(), service, inputs)
    });
    let explained = page.found.of_kind("reasons");
    let explained =
        explained.map(|(name, one)| (name, text(&one["service"]), &one["uncertainty"]["inputs"]));
    let mut subjects = of_design.into_iter().chain(explained);
    if let Some((design, service, inputs)) = subjects.find(|(.., all)| all[0].is_object()) {
        let next = measure_next(page, &inputs[0]);
        let next = next.map(|text| text.value("service", page.named(service)));
        (sheet.answers).extend(next.map(|text| page.words.answer(Tone::Plain, text)));
        sheet.appendix.push(shares(page, &design, service, inputs));
    }
    for (name, result) in page.found.of_kind("reasons").take(1) {
        sheet.answers.extend(decision(page, &name, result));
    }
    sheet.appendix.extend(pairs(page, designs));
}

/// The designs side by side for one service, or the weakest services of one design.
fn chart<'a>(page: &Composer<'a>, designs: &Designs<'a>, focus: Focus<'a>) -> Chart {
    let (title, bars) = match designs.all.as_slice() {
        [only] => {
            let services = designs.worst_services(only).into_iter().take(MAX_BARS);
            let bars = services.map(|(name, _)| (0, name.to_owned()));
            (message("report-chart-of-one"), bars.collect())
        }
        _ => {
            let mut shown = designs.shown.clone();
            shown.retain(|index| designs.all[*index].unavailability(focus.service).is_some());
            let bars = shown.iter().map(|index| (*index, focus.service.to_owned()));
            let title = message("report-chart-of-several");
            (
                title.value("service", page.named(focus.service)),
                bars.collect(),
            )
        }
    };
    let title = page.words.text(title);
    Chart { title, bars }
}

/// The downtime at the two ends of an input's range, the smaller first.
fn effect(page: &Composer<'_>, input: &Value) -> Option<String> {
    let ends = &input["unavailability"];
    let (a, b) = (ends[0].as_f64()?, ends[1].as_f64()?);
    Some(uncertain::downtime_between(a.min(b), a.max(b), page.words))
}

fn measure_next(page: &Composer<'_>, input: &Value) -> Option<Diagnostic> {
    let name = uncertain::input_name(input["input"].as_str()?, page.words);
    let text = (message("report-measure-next").value("input", name))
        .value("range", uncertain::input_range(input, page.words))
        .value("share", probability(input["share"].as_f64()?));
    Some(text.value("downtime", effect(page, input)?))
}

/// How likely the service of `explain` is to meet the target that the user gave or claimed.
fn decision(page: &Composer<'_>, name: &str, result: &Value) -> Option<Cell> {
    let decision = &result["uncertainty"]["decision"];
    let p = decision["target_probability"].as_f64()?;
    let is_judged = decision["target_source"] == "claimed" && !page.found.designs().is_empty();
    if is_judged || decision["target_source"] == "nines" {
        return None;
    }
    let mut answer = (message("report-target-probability").value("design", name))
        .value("service", page.named(text(&result["service"])))
        .value("target", target(decision["target"].as_f64()?))
        .value("probability", probability(p));
    if let Some(flip) = uncertain::break_even(&decision["break_evens"][0], page.words) {
        answer = (message("report-verdict-flips").value("text", answer)).value("condition", flip);
    }
    Some(page.words.answer(uncertain::tone(p), answer))
}

fn shares(page: &Composer<'_>, design: &str, service: &str, inputs: &Value) -> Table {
    let words = page.words;
    let row = |input: &Value| {
        Some(vec![
            Cell::new(uncertain::input_name(input["input"].as_str()?, words)),
            Cell::new(uncertain::input_range(input, words)),
            Cell::new(probability_cell(input["share"].as_f64()?)),
            Cell::new(effect(page, input)?),
        ])
    };
    let header = [
        message("report-input"),
        message("report-range"),
        message("report-share-of-uncertainty"),
        message("report-downtime-over-range"),
    ];
    let title = message("report-shares").value("design", quoted(design));
    Table {
        title: words.text(title.value("service", page.named(service))),
        header: header.map(|label| words.cell(label)).to_vec(),
        text_columns: 1,
        rows: list(inputs).filter_map(row).collect(),
        legend: vec![words.sentence(message("report-shares-legend"))],
        ..Table::default()
    }
}

/// For each service, each shown design against each that it probably beats.
fn pairs(page: &Composer<'_>, designs: &Designs<'_>) -> Option<Table> {
    let (words, mut rows) = (page.words, Vec::new());
    let mut shown = designs.shown.clone();
    shown.retain(|index| designs.ranking.competing.contains(index));
    for service in &designs.services {
        for (place, &a) in shown.iter().enumerate() {
            for &b in &shown[place + 1..] {
                let Some((p, _)) = designs.odds(a, b, service) else {
                    continue;
                };
                let [better, worse] = if p >= 0.5 { [a, b] } else { [b, a] };
                rows.push(vec![
                    Cell::new(page.label(service)),
                    Cell::new(&designs.all[better].name),
                    Cell::new(&designs.all[worse].name),
                    Cell::new(probability_cell(p.max(1.0 - p))),
                ]);
            }
        }
    }
    let header = [
        message("report-service"),
        message("report-design"),
        message("report-beaten"),
        message("report-plausible-cases"),
    ];
    (!rows.is_empty()).then(|| Table {
        title: words.text(message("report-pairs")),
        header: header.map(|label| words.cell(label)).to_vec(),
        text_columns: 3,
        rows,
        legend: vec![words.sentence(message("report-pairs-legend"))],
        ..Table::default()
    })
}
