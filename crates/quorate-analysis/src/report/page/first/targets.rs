//! The answers to targets: `plan` and `slo`.

use super::{Composer, MAX_RESULTS, capacity, latency};
use crate::diagnostic::{Diagnostic, message, saved};
use crate::estimate::Estimate;
use crate::report::changes;
use crate::report::page::saved::{description, entries, estimate, has_ranges, list, text, texts};
use crate::report::page::sheet::{Cell, Sheet, Table, Tone, Words, money, quoted, target};
use crate::report::page::uncertain::{self, judged_forecast, spread};
use crate::report::text::forecast::{probability, probability_cell};
use crate::report::text::{digits, numbers};
use crate::runner::assumptions::Assumed;
use crate::runner::description::Description;
use serde_json::Value;

/// Designs of a plan on the first page.
const MAX_PLANNED: usize = 6;

/// A target as a share of time or of requests.
fn availability_target(share: &Value, means: &Value) -> Diagnostic {
    let text = match means == "requests" {
        true => message("report-target-requests"),
        false => message("report-target-time"),
    };
    text.value("target", target(share.as_f64().unwrap_or(f64::NAN)))
}

/// The availability target unless it is only implied, and the latency objective if there is one.
pub fn stated(share: &Value, means: &Value, objective: &Value, words: Words) -> Vec<Diagnostic> {
    let availability =
        (objective["is_only_target"] != true).then(|| availability_target(share, means));
    Vec::from_iter(
        availability
            .into_iter()
            .chain(latency::objective(objective, words)),
    )
}

/// The unavailability that a target is about.
pub fn judged(result: &Value) -> Option<Estimate> {
    estimate(&result["failed_share"]).or(estimate(&result["unavailability"]))
}

pub fn add_plans(sheet: &mut Sheet, page: &Composer<'_>) {
    for (name, result) in page.found.of_kind("plan") {
        let name = quoted(&name);
        let plan = Plan { page, name, result };
        let mut rows: Vec<&Value> = list(&result["designs"]).collect();
        rows.retain(|one| {
            plan.is_best(one) || (one["has_effect"] != false && judged(one).is_some())
        });
        let cost = |one: &Value| one["cost_per_year"].as_f64().unwrap_or(f64::INFINITY);
        rows.sort_by(|a, b| cost(a).total_cmp(&cost(b)));
        sheet.answers.extend(plan.answers(&rows));
        let has_room = sheet.tables.len() < 2;
        if !has_room || rows.len() > MAX_PLANNED {
            sheet.appendix.push(plan.table(&rows));
        }
        if has_room {
            sheet.tables.push(plan.table(&plan.nearest(&rows)));
        }
        if let Some((best, design)) = plan.best().zip(plan.best_design()) {
            let title = message("report-planned").value("design", plan.title(best));
            (sheet.diagrams).push(page.diagram(page.words.text(title), design));
        }
    }
}

struct Plan<'a, 'b> {
    page: &'b Composer<'a>,
    name: String,
    result: &'b Value,
}

impl<'b> Plan<'_, 'b> {
    fn best(&self) -> Option<&'b Value> {
        self.result["designs"].get(self.result["best"].as_u64()? as usize)
    }

    fn is_best(&self, design: &Value) -> bool {
        self.best().is_some_and(|best| std::ptr::eq(best, design))
    }

    /// The chosen design, where it differs from the scenario only in the sizes of uniform groups.
    fn best_design(&self) -> Option<Description> {
        let best = self
            .best()
            .filter(|best| list(&best["changes"]).count() == 0)?;
        let mut design = description(self.result)?;
        let has_shared_parts_only = design.components.iter().all(|one| one.count == 1);
        if !has_shared_parts_only || design.nodes.len() != entries(&best["groups"]).count() {
            return None;
        }
        for nodes in &mut design.nodes {
            nodes.count = best["groups"][&nodes.group].as_u64()?;
        }
        Some(design)
    }

    /// The size of a design and its changes.
    fn title(&self, design: &Value) -> String {
        let words = self.page.words;
        let groups: Vec<_> = entries(&design["groups"]).collect();
        let size = match groups.len() {
            0 | 1 => words.text(message("report-servers").value("count", &design["nodes"])),
            _ => (groups
                .iter()
                .map(|(group, n)| format!("{group} \u{d7} {n}")))
            .collect::<Vec<_>>()
            .join(", "),
        };
        let mut parts = Vec::new();
        let set = texts(&design["set"]);
        for (index, id) in list(&design["changes"]).map(text).enumerate() {
            let saved = design["change_texts"][index].as_str().unwrap_or(id);
            let title = changes::title(id, &set, words.language());
            let title = title.unwrap_or_else(|| saved.to_owned());
            parts.push(match changes::risk(id, words.language()) {
                Some(risk) => format!("{title}: {risk}"),
                None => title,
            });
        }
        if parts.is_empty() {
            return size;
        }
        let changed = message("report-with-changes").value("size", size);
        words.text(changed.value("changes", parts))
    }

    fn cost(&self, design: &Value) -> String {
        let cost = design["cost_per_year"].as_f64().unwrap_or(f64::NAN);
        money(cost, text(&self.result["currency"]))
    }

    fn answers(&self, rows: &[&Value]) -> Vec<Cell> {
        let (words, goal) = (self.page.words, &self.result["target"]);
        let mut targets = stated(
            &goal["availability"],
            &goal["means"],
            &self.result["latency"],
            words,
        );
        if let Some(lost) = self.result["latency_lost"].as_u64() {
            targets.push(message("plan-latency-at-peak").value("lost", lost));
        }
        if let Some(seconds) = goal["failover_p99_s"].as_f64() {
            targets.push(message("report-target-failover").value("time", words.time(seconds)));
        }
        if let Some(limit) = goal["utilisation"].as_f64() {
            let text = message("report-target-utilisation").value("limit", target(limit));
            let lost = goal["lost"].as_u64().unwrap_or_default() as usize;
            targets.push(text.value("nodes", capacity::lost_servers(self.result, lost)));
        }
        let best = self.best();
        let price = |one: &Value| one["cost_per_year"].as_f64();
        let is_cheaper = |one: &Value| best.is_none_or(|best| price(one) < price(best));
        let is_open = |one: &&&Value| one["verdict"] == "unknown" && is_cheaper(one);
        let open = rows.iter().filter(is_open).count();
        let (tone, answer) = match best {
            Some(best) => {
                let text = message("report-plan-best").value("design", self.title(best));
                (Tone::Good, text.value("cost", self.cost(best)))
            }
            None if open > 0 => (Tone::Open, message("report-plan-unconfirmed")),
            None => (Tone::Bad, message("report-plan-none")),
        };
        let odds = best.and_then(|best| best["target_probability"].as_f64());
        // Without a required probability, the search judges designs at the central values.
        let is_doubtful = |p: f64| {
            self.result["required_probability"].is_null() && uncertain::tone(p) != Tone::Good
        };
        let is_central = odds.map_or(best.is_some() && has_ranges(self.result), is_doubtful);
        let (tone, answer) = match is_central {
            true => {
                let text = message("report-at-central-values");
                (
                    Tone::Open,
                    text.value("text", answer.value("name", &self.name)),
                )
            }
            false => (tone, answer),
        };
        let required = self.result["required_probability"].as_f64();
        let goal = (message("report-plan-targets").value("targets", targets))
            .value("service", self.page.named(text(&goal["service"])));
        let goal = match required {
            Some(p) => (message("report-plan-required").value("text", goal))
                .value("probability", target(p)),
            None => goal,
        };
        let mut answers = vec![
            words.answer(tone, answer.value("name", &self.name)),
            words.answer(Tone::Plain, goal),
        ];
        if let Some((p, forecast)) = odds.zip(best.and_then(|best| spread(&best["forecast"]))) {
            let text = match self.result["latency"].is_object() {
                true => message("plan-odds-with-latency"),
                false => message("report-plan-odds"),
            };
            let text = text.value("probability", probability(p));
            let text = text.value("downtime", uncertain::downtime(forecast, words));
            answers.push(words.answer(
                if is_doubtful(p) {
                    Tone::Open
                } else {
                    Tone::Plain
                },
                text,
            ));
        }
        answers.extend(later_demand(self.result, words));
        answers.extend(self.spares());
        answers.extend(unreachable(self.result, words));
        answers.extend(capacity::untested(self.result, self.page));
        if best.is_some() && open > 0 {
            let cheaper = message("report-plan-cheaper-undecided").value("count", open);
            answers.push(words.answer(Tone::Open, cheaper));
        }
        answers
    }

    /// The cheapest designs with N+0, N+1 and N+2 in the busiest hour.
    fn with_spares(&self) -> impl Iterator<Item = Option<&'b Value>> {
        let design = |at: &Value| self.result["designs"].get(at.as_u64()? as usize);
        list(&self.result["best_with_spares"]).map(design)
    }

    /// What it takes to get through a failover in the busiest hour.
    fn spares(&self) -> Option<Cell> {
        let best = self.best().filter(|best| best["busiest_hour"].is_array())?;
        let option = |(spares, design): (usize, Option<&Value>)| match design {
            Some(design) => message("report-spares-design")
                .value("spares", spares)
                .value("design", self.title(design))
                .value("cost", self.cost(design)),
            None => message("plan-spares-none").value("spares", spares),
        };
        let options = Vec::from_iter(self.with_spares().enumerate().skip(1).map(option));
        let (tone, text) = match best["spares"].as_u64() >= Some(1) {
            true => (Tone::Plain, message("plan-spares")),
            false => (Tone::Open, message("report-spares-lacking")),
        };
        Some(self.page.words.answer(tone, text.value("options", options)))
    }

    /// The 99th percentile in the busiest hour with `lost` nodes lost, and the N+k of a design.
    fn peak_cells(&self, design: &Value, lost: usize) -> [Cell; 2] {
        let (words, hour) = (self.page.words, &design["busiest_hour"][lost]);
        if !design["busiest_hour"].is_array() {
            return [Cell::new("\u{2013}"), Cell::new("\u{2013}")];
        }
        let p99 = match (
            hour["is_up"] == true,
            hour["utilisation"].as_f64() < Some(1.0),
        ) {
            (true, true) => Cell::new(latency::seconds(&hour["latency_p99_s"], words)),
            (true, false) => words.cell(message("plan-peak-overloaded")),
            (false, _) => words.cell(message("plan-peak-down")),
        };
        let spares = design["spares"]
            .as_u64()
            .map(|k| Cell::new(format!("N+{k}")));
        [
            p99.tone(if hour["holds"] == true {
                Tone::Plain
            } else {
                Tone::Bad
            }),
            spares.unwrap_or_else(|| words.cell(message("plan-no-spares"))),
        ]
    }

    /// The chosen design, those with spare nodes, the sizes without changes, then the best trade-offs; by cost.
    fn nearest<'c>(&self, rows: &[&'c Value]) -> Vec<&'c Value> {
        let down = |one: &Value| judged(one).map_or(1.0, |down| down.estimate);
        let leading = (rows.iter().copied()).min_by(|a, b| down(a).total_cmp(&down(b)));
        let anchor = self.best().or(leading);
        let at = (rows.iter()).position(|one| anchor.is_some_and(|best| std::ptr::eq(best, *one)));
        let at = at.unwrap_or_default();
        let mut kept: Vec<usize> = (0..rows.len()).collect();
        kept.sort_by_key(|&index| {
            let is_changed = list(&rows[index]["changes"]).count() > 0;
            let is_dominated = rows[index]["pareto"] != true;
            let has_spares = self
                .with_spares()
                .flatten()
                .any(|one| std::ptr::eq(one, rows[index]));
            (
                index != at,
                !has_spares,
                is_changed,
                is_dominated,
                index.abs_diff(at),
            )
        });
        kept.truncate(MAX_PLANNED);
        kept.sort_unstable();
        kept.into_iter().map(|index| rows[index]).collect()
    }

    fn table(&self, rows: &[&Value]) -> Table {
        let (words, goal) = (self.page.words, &self.result["target"]);
        let has_limit = goal["utilisation"].is_number();
        let has_odds = rows.iter().any(|one| one["target_probability"].is_number());
        let (objective, shows_peak) =
            (&self.result["latency"], self.with_spares().next().is_some());
        let lost = self.result["latency_lost"].as_u64().unwrap_or(1) as usize;
        let row = |design: &&Value| {
            let odds = design["target_probability"].as_f64();
            let is_sure = odds.is_some_and(|p| uncertain::tone(p) == Tone::Good);
            let is_central = has_ranges(self.result)
                && !is_sure
                && self.result["required_probability"].is_null();
            let (tone, verdict) = match text(&design["verdict"]) {
                _ if is_central && (self.is_best(design) || design["meets"] == true) => {
                    let tone = if self.is_best(design) {
                        Tone::Best
                    } else {
                        Tone::Open
                    };
                    (tone, message("report-met-at-central-values"))
                }
                _ if self.is_best(design) => (Tone::Best, message("report-met")),
                _ if design["meets"] == true => (Tone::Good, message("report-met")),
                "unknown" => (Tone::Open, message("report-undecided")),
                _ => (Tone::Bad, message("report-missed")),
            };
            let shown = |value: Option<String>| Cell::new(value.unwrap_or("\u{2013}".to_owned()));
            let mut cells = vec![
                Cell::new(self.title(design)),
                Cell::new(self.cost(design)),
                shown(judged(design).map(|down| digits::availability(&down))),
                shown(estimate(&design["unavailability"]).map(|down| words.downtime(&down))),
            ];
            if let Some(forecast) = spread(&design["forecast"]) {
                let judged = judged_forecast(design, goal["means"] == "requests");
                let central = message("report-central").value("downtime", &cells[3].text);
                cells[2] = shown(judged.map(|one| one.availability(words.language())));
                cells[3] =
                    Cell::new(uncertain::downtime(forecast, words)).note(words.text(central));
            } else if has_odds {
                cells[3].note = words.text(message("report-central-values"));
            }
            if objective.is_object() {
                let missed = estimate(&design["missed_share"]);
                let central = missed.map(|missed| latency::in_time(&missed, objective));
                let range = spread(&design["latency_forecast"]);
                cells[3] = shown(
                    range
                        .map(|one| one.availability(words.language()))
                        .or(central),
                );
            }
            if shows_peak {
                cells.extend(self.peak_cells(design, lost));
            }
            cells.extend(has_odds.then(|| shown(odds.map(probability_cell))));
            let utilisation = design["utilisation"].as_f64().map(numbers::percent);
            cells.extend(has_limit.then(|| shown(utilisation)));
            cells.push(words.cell(verdict).tone(tone));
            cells
        };
        let mut header = vec![
            message("report-design"),
            message("report-cost-assumed"),
            match goal["means"] == "requests" {
                true => message("report-request-availability"),
                false => message("report-availability"),
            },
            latency::in_time_header(objective, words).unwrap_or(message("report-downtime")),
        ];
        if shows_peak {
            header.push(message("report-peak-latency").value("lost", lost));
            header.push(message("plan-column-spares"));
        }
        header.extend(has_odds.then(|| message("report-target-odds")));
        header.extend(has_limit.then(|| message("report-peak-utilisation")));
        header.push(message("report-targets"));
        let of_peak = message("plan-legend-peak").value("lost", lost);
        let legend = [
            has_odds.then(|| message("report-legend-forecast")),
            shows_peak.then(|| of_peak.value("by_latency", objective.is_object())),
        ];
        Table {
            title: words.text(message("report-plan-table").value("name", &self.name)),
            header: header.into_iter().map(|label| words.cell(label)).collect(),
            text_columns: 1,
            rows: rows.iter().map(row).collect(),
            legend: Vec::from_iter(legend.into_iter().flatten().map(|one| words.sentence(one))),
            ..Table::default()
        }
    }
}

/// Says that a result is for a later demand, since others on the page may be for today's.
pub fn later_demand(result: &Value, words: Words) -> Option<Cell> {
    let mut entries = Assumed::saved(result)?.assumptions.into_iter();
    Some(
        words.answer(
            Tone::Plain,
            entries.find(|one| {
                one.is("assumed-demand-after") || one.is("assumed-demand-series-after")
            })?,
        ),
    )
}

/// Says that the service time alone breaks a latency objective, if it does.
pub fn unreachable(result: &Value, words: Words) -> Option<Cell> {
    let mut diagnostics = saved::diagnostics(result).into_iter();
    Some(words.answer(
        Tone::Bad,
        diagnostics.find(|one| one.is("latency-unreachable"))?,
    ))
}

/// The objective that is most likely to be missed.
pub fn add_objectives(sheet: &mut Sheet, page: &Composer<'_>) {
    for (name, result) in page.found.of_kind("slo").take(MAX_RESULTS) {
        let all = entries(&result["services"]).flat_map(|(service, one)| {
            let availability = availability_target(&one["target"], &one["measure"]);
            let latency = latency::objective(&one["latency"], page.words);
            let odds = &one["latency_forecast"]["probability"];
            let latency = latency.map(|goal| (service, &one["latency"], goal, odds));
            [(service, one, availability, &one["target_probability"])]
                .into_iter()
                .chain(latency)
        });
        let risks = all.filter_map(|(service, objective, goal, odds)| {
            let month = &objective["month"];
            let breach = estimate(&objective["over_ranges"]["month_breach_probability"])
                .or(estimate(&month["breach_probability"]))?;
            Some((
                service,
                (goal, odds.as_f64()),
                breach,
                estimate(&month["budget_used"])?,
            ))
        });
        let worst = risks.max_by(|a, b| a.2.estimate.total_cmp(&b.2.estimate));
        let Some((service, (goal, odds), breach, used)) = worst else {
            continue;
        };
        let answer = match odds {
            Some(p) => message("report-objective-odds").value("probability", probability(p)),
            None => message("report-objective"),
        };
        let answer = (answer.value("design", name))
            .value("service", page.named(service))
            .value("target", goal)
            .value("breach", digits::percent(&breach))
            .value("used", digits::percent(&used));
        let tone = match odds {
            Some(p) => uncertain::tone(p),
            None if used.low > 1.0 => Tone::Bad,
            None => Tone::Plain,
        };
        sheet.answers.push(page.words.answer(tone, answer));
        sheet.answers.extend(later_demand(result, page.words));
        sheet.answers.extend(unreachable(result, page.words));
    }
}
