//! The latency of the designs that were run, and the verdict on their latency objectives.

use super::designs::Designs;
use super::{Composer, MAX_RESULTS};
use crate::diagnostic::{Diagnostic, message};
use crate::estimate::Estimate;
use crate::report::page::saved::{entries, estimate, has_ranges};
use crate::report::page::sheet::{Cell, Sheet, Table, Tone, Words, target};
use crate::report::text::{self, digits, forecast};
use serde_json::Value;

/// A longer table goes to the later pages.
const MAX_ROWS: usize = 6;
const PERCENTILES: [&str; 3] = ["p50", "p95", "p99"];

/// A saved latency objective in words, if `saved` is one.
pub fn objective(saved: &Value, words: Words) -> Option<Diagnostic> {
    let text = message("report-target-latency").value("target", target(saved["share"].as_f64()?));
    Some(text.value("time", words.time(saved["under_s"].as_f64()?)))
}

/// The header of a column of the requests that meet a saved objective.
pub fn in_time_header(saved: &Value, words: Words) -> Option<Diagnostic> {
    Some(message("target-column-in-time").value("time", words.time(saved["under_s"].as_f64()?)))
}

/// The share of requests that meet a saved objective, from the share that misses it.
pub fn in_time(missed: &Estimate, objective: &Value) -> String {
    let shown = digits::availability(missed);
    match objective["share"].as_f64() {
        Some(share) if missed.high <= 1.0 - share => text::target::not_below(shown, missed, share),
        _ => shown,
    }
}

/// A saved percentile, which is `null` if it has no bound.
pub fn seconds(saved: &Value, words: Words) -> String {
    match saved.as_f64() {
        Some(seconds) => words.duration(&forecast::rough(seconds)),
        None => words.text(message("report-latency-unbounded")),
    }
}

/// One service of one design.
struct Served<'a> {
    design: &'a str,
    service: &'a str,
    load: &'a Value,
    is_central: bool,
}

impl Served<'_> {
    fn objective(&self) -> &Value {
        &self.load["latency_objective"]
    }

    fn missed(&self) -> Option<Estimate> {
        estimate(&self.objective()["missed_share"])
    }

    /// The multiple of its error budget that it uses.
    fn budget_used(&self) -> Option<Estimate> {
        Some(
            self.missed()?
                .scaled(1.0 / (1.0 - self.objective()["share"].as_f64()?)),
        )
    }

    fn tone(&self) -> Tone {
        match self.budget_used() {
            None => Tone::Plain,
            Some(used) if used.high <= 1.0 => Tone::Good,
            Some(used) if used.low > 1.0 => Tone::Bad,
            Some(_) => Tone::Open,
        }
    }

    fn answer(&self, page: &Composer<'_>) -> Option<Cell> {
        let words = page.words;
        let text = match self.tone() {
            Tone::Good => message("report-latency-met"),
            Tone::Bad => message("report-latency-missed"),
            _ => message("report-latency-undecided"),
        };
        let text = (text.value("design", self.design))
            .value("service", page.named(self.service))
            .value("objective", objective(self.objective(), words)?)
            .value("in_time", in_time(&self.missed()?, self.objective()));
        Some(match (self.is_central, self.tone()) {
            (false, tone) => words.answer(tone, text),
            (true, tone) => words.answer(
                if tone == Tone::Good { Tone::Open } else { tone },
                message("report-at-central-values").value("text", text),
            ),
        })
    }
}

pub fn add(sheet: &mut Sheet, page: &Composer<'_>, designs: &Designs<'_>) {
    let words = page.words;
    let all = designs.all.iter().flat_map(|design| {
        entries(&design.run["services"]).map(|(service, found)| Served {
            design: &design.name,
            service,
            load: &found["load"],
            is_central: has_ranges(design.run),
        })
    });
    let all = Vec::from_iter(
        all.filter(|one| one.load["latency_s"].is_object() || one.missed().is_some()),
    );
    if all.is_empty() {
        return;
    }
    let mut judged = Vec::from_iter(all.iter().filter_map(|one| Some((one.budget_used()?, one))));
    judged.sort_by(|(a, _), (b, _)| b.estimate.total_cmp(&a.estimate));
    // Of the objectives that hold, the one with the least margin stands for all.
    let open = judged
        .iter()
        .filter(|(_, one)| one.tone() != Tone::Good)
        .count();
    let answers = judged.iter().take(open.clamp(1, MAX_RESULTS));
    (sheet.answers).extend(answers.filter_map(|(_, one)| one.answer(page)));

    let (compares, has_objective) = (designs.all.len() > 1, !judged.is_empty());
    let row = |one: &Served<'_>| {
        let mut cells = Vec::from_iter(compares.then(|| Cell::new(one.design)));
        cells.push(Cell::new(page.label(one.service)));
        let latency = &one.load["latency_s"];
        cells.extend(PERCENTILES.map(|key| Cell::new(seconds(&latency[key], words))));
        if has_objective {
            let dash = || Cell::new("\u{2013}");
            cells
                .push(objective(one.objective(), words).map_or_else(dash, |text| words.cell(text)));
            let reached = |missed| Cell::new(in_time(&missed, one.objective())).tone(one.tone());
            cells.push(one.missed().map_or_else(dash, reached));
        }
        cells
    };
    let mut header = Vec::from_iter(compares.then(|| words.cell(message("report-design"))));
    header.push(words.cell(message("column-service")));
    let text_columns = header.len();
    header.extend(PERCENTILES.map(Cell::new));
    let of_objective = [
        message("report-latency-objective"),
        message("report-latency-reached"),
    ];
    header.extend(
        of_objective
            .into_iter()
            .filter(|_| has_objective)
            .map(|one| words.cell(one)),
    );
    let legend = message("report-latency-legend");
    let legend = match all.iter().any(|one| one.is_central) {
        true => message("report-at-central-values").value("text", legend),
        false => legend,
    };
    let table = Table {
        title: words.text(message("report-latency")),
        header,
        text_columns,
        rows: all.iter().map(row).collect(),
        legend: vec![words.capitalised(words.sentence(legend))],
        ..Table::default()
    };
    match all.len() <= MAX_ROWS && sheet.tables.len() < 2 + usize::from(has_objective) {
        true => sheet.tables.push(table),
        false => sheet.appendix.push(table),
    }
}
