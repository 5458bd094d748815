//! Composes the first page of a report from saved results. Each kind of result adds its answer.

mod assumptions;
mod capacity;
mod claims;
mod decision;
mod designs;
mod findings;
mod forecasts;
mod latency;
mod purchases;
mod solutions;
mod targets;
mod verdict;

use super::found::Results;
use super::saved::{description, entries, texts};
use super::sheet::{Diagram, Sheet, Tone, Words, quoted};
use crate::diagnostic::{Diagnostic, Severity, message, saved};
use crate::report::causes;
use crate::runner::description::Description;
use crate::scenario::advice::Costs;
use designs::Designs;
use serde_json::{Map, Value};

/// Results of one kind that get a sentence on the first page.
const MAX_RESULTS: usize = 3;

/// Designs side by side on the first page.
const MAX_DESIGNS: usize = 6;
const MAX_CAUTIONS: usize = 3;

/// What the parts of the first page share.
pub struct Composer<'a> {
    pub found: &'a Results,
    pub words: Words,
    /// The service that the recommendation is for; without it, all.
    pub service: Option<&'a str>,
    /// The user's price list, if there is one.
    pub costs: Option<&'a Costs>,
}

impl<'a> Composer<'a> {
    pub fn sheet(&self) -> Sheet {
        let mut sheet = Sheet::default();
        let designs = Designs::new(self);
        // One design is not a recommendation, so the answer to a target comes before it.
        let compares = designs.all.len() > 1;
        if let Some(decision) = &designs.decision {
            decision::add(&mut sheet, self, &designs, decision);
            verdict::add_claim(&mut sheet, self, &designs);
            sheet.appendix.extend(designs.table(self));
        } else {
            if compares {
                verdict::add(&mut sheet, self, &designs);
            }
            sheet.tables.extend(designs.table(self));
        }
        purchases::add(&mut sheet, self);
        targets::add_plans(&mut sheet, self);
        solutions::add(&mut sheet, self);
        capacity::add(&mut sheet, self);
        targets::add_objectives(&mut sheet, self);
        if !compares {
            verdict::add(&mut sheet, self, &designs);
        }
        latency::add(&mut sheet, self, &designs);
        claims::add(&mut sheet, self);
        findings::add(&mut sheet, self, &designs);
        forecasts::add(&mut sheet, self, &designs);
        if sheet.answers.is_empty() {
            let none = message("report-no-estimate");
            sheet.answers.push(self.words.answer(Tone::Plain, none));
        }
        if (self.found.all()).any(|(_, result)| result["interrupted"] == true) {
            let partial = message("report-interrupted").value("answer", &sheet.answers[0].text);
            sheet.answers[0] = self.words.answer(Tone::Open, partial);
        }
        let subjects = self.subjects(&designs);
        if sheet.diagrams.is_empty() || !designs.all.is_empty() {
            let drawn = subjects.iter().filter_map(|(name, result)| {
                Some(self.diagram(name.clone(), description(result)?))
            });
            sheet.diagrams.splice(0..0, drawn);
        }
        sheet.diagrams.truncate(MAX_DESIGNS);
        assumptions::add(&mut sheet, self, &designs, &subjects);
        let is_note = |one: &Diagnostic| one.severity == Severity::Note;
        let of_kind = |notes: bool| move |one: Diagnostic| (is_note(&one) == notes).then_some(one);
        sheet.cautions = self.cautions();
        sheet.notes = self.remarks("warnings", &of_kind(false));
        sheet.notes.extend(self.remarks("notes", &of_kind(true)));
        sheet.labels = self.labels();
        sheet
    }

    /// The display names of all services that have one.
    fn labels(&self) -> Map<String, Value> {
        let services = (self.found.all()).flat_map(|(_, result)| entries(&result["services"]));
        let mut labels = Map::new();
        for (name, service) in services {
            let label = causes::saved::label(name, service, self.words.language());
            if label != name {
                labels.entry(name).or_insert(label.into());
            }
        }
        labels
    }

    fn label(&self, service: &str) -> String {
        let mut results = self.found.all().map(|(_, one)| &one["services"][service]);
        let labelled = results.find(|one| !one["label"].is_null());
        let labelled = labelled.unwrap_or(&Value::Null);
        causes::saved::label(service, labelled, self.words.language())
    }

    /// A service within a sentence.
    fn named(&self, service: &str) -> String {
        quoted(&self.label(service))
    }

    /// The designs that the page is about, each once, with a result that describes it.
    fn subjects(&self, designs: &Designs<'a>) -> Vec<(String, &'a Value)> {
        let shown = designs.shown.iter().map(|&index| &designs.all[index]);
        let mut subjects: Vec<_> = shown.map(|one| (one.name.clone(), one.run)).collect();
        for (name, result) in self.found.all() {
            let is_same = |known: &Value| {
                let is_described = result.get("design").is_some();
                known["scenario"] == result["scenario"]
                    && (!is_described || known["design"] == result["design"])
            };
            let runs = designs.all.iter().map(|design| design.run);
            let mut known = runs.chain(subjects.iter().map(|(_, result)| *result));
            if result["scenario"].is_string() && !known.any(is_same) {
                subjects.push((name, result));
            }
        }
        subjects
    }

    fn diagram(&self, title: String, design: Description) -> Diagram {
        let mut shared = Vec::new();
        for kind in ["switch", "power", "site", "region"] {
            let of_kind = design.components.iter().filter(|one| one.kind == kind);
            let count: u64 = of_kind.map(|one| one.count).sum();
            let is_drawn = kind == "site" && design.nodes.iter().any(|one| one.site.is_some());
            if count > 0 && !is_drawn {
                shared.push(self.words.text(assumptions::components(kind, count)));
            }
        }
        shared.extend(design.dependencies.iter().map(|one| {
            let text = message("dependency-named").value("name", &one.name);
            self.words.text(text)
        }));
        Diagram {
            title,
            nodes: design.nodes,
            shared: shared.join(", "),
        }
    }

    /// The diagnostics of all results that `shown` keeps, or the texts under `key` in results that
    /// have none. One that several designs share appears once.
    fn remarks(&self, key: &str, shown: &dyn Fn(Diagnostic) -> Option<Diagnostic>) -> Vec<String> {
        let mut remarks: Vec<(String, Vec<String>)> = Vec::new();
        for (name, result) in self.found.all() {
            let texts: Vec<String> = match result.get("diagnostics") {
                Some(_) => (saved::diagnostics(result).into_iter().filter_map(shown))
                    .map(|one| self.words.text(one))
                    .collect(),
                None => texts(&result[key]),
            };
            for text in texts {
                match remarks.iter_mut().find(|(known, _)| *known == text) {
                    Some((_, names)) if names.contains(&name) => {}
                    Some((_, names)) => names.push(name.clone()),
                    None => remarks.push((text, vec![name.clone()])),
                }
            }
        }
        let designs = self.found.designs();
        let sentences = remarks.into_iter().map(|(text, mut names)| {
            let is_shared =
                designs.len() > 1 && designs.iter().all(|one| names.contains(&one.name));
            names.retain(|name| !is_shared && !name.is_empty());
            let remark = message("report-about").value("designs", names);
            self.words.sentence(remark.value("text", text))
        });
        sentences.collect()
    }

    /// The warnings, with those about precision merged.
    fn cautions(&self) -> Vec<String> {
        // `claims` also warns about variants that it invented, which are not on this page.
        let of_claims = self.found.of_kind("claims");
        let of_claims: Vec<_> = (of_claims.flat_map(|(_, one)| saved::diagnostics(one))).collect();
        let warnings = self.remarks("warnings", &|one| match one.code.as_str() {
            _ if one.severity == Severity::Note => None,
            _ if one.is_about_input() && of_claims.contains(&one) => None,
            "no-downtime-seen" | "no-downtime-in-cycles" => Some(message("report-no-downtime")),
            "downtime-concentrated" | "downtime-concentrated-in-cycles" => {
                Some(message("report-few-outages"))
            }
            _ => Some(one),
        });
        if warnings.len() <= MAX_CAUTIONS {
            return warnings;
        }
        let (shown, hidden) = warnings.split_at(MAX_CAUTIONS - 1);
        let more = message("report-more-warnings").value("count", hidden.len());
        [shown, &[self.words.sentence(more)]].concat()
    }
}
