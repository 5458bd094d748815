//! Composes the first page of a report from saved results. Each kind of result adds its answer.

mod assumptions;
mod claims;
mod decision;
mod designs;
mod findings;
mod forecasts;
mod latency;
mod services;
mod summaries;

use super::diagram;
use super::results::Results;
use super::saved::Header;
use super::sheet::{Diagram, Sheet, Words, quoted};
use crate::report::document::Tone;
use crate::report::text::decision::name;
pub(super) use designs::Designs;
use quorate_core::data::words::Text;
use quorate_core::diagnostic::{Diagnostic, Severity, message};
use quorate_core::grouping::{group_entry, push_new};
use quorate_core::scenario::advice::Costs;
use quorate_runner::design::description::Description;
use serde_json::{Map, Value};

/// Results of one kind that get a sentence on the first page.
const MAX_RESULTS: usize = 3;

/// Designs side by side on the first page.
const MAX_DESIGNS: usize = 6;
const MAX_CAUTIONS: usize = 4;

/// The kinds of result that answer a target, in the order of their answers.
const TARGET_KINDS: [&str; 5] = ["capacity", "plan", "solve-for", "load", "slo"];

#[derive(Clone, Copy, PartialEq)]
enum Remarks {
    Warnings,
    Notes,
}

/// What the parts of the first page share.
pub struct Composer<'a> {
    pub results: &'a Results,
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
        if let Some(decision) = &designs.decision {
            sheet.tables.push(decision::table(self, &designs, decision));
            sheet.appendix.extend(designs.table(self));
            sheet.panels = decision::panels(self, &designs, decision);
            let resized = decision
                .designs
                .iter()
                .filter(|design| design.size.is_some() || design.group_size.is_some());
            sheet.names = resized
                .map(|design| (design.name.clone(), self.words.text(name(design)).into()))
                .collect();
        } else {
            sheet.tables.extend(designs.table(self));
        }
        self.add_answers(&mut sheet, &designs);
        sheet.doubts = designs
            .decision
            .as_ref()
            .and_then(|decision| decision::doubts(self, decision));
        let subjects = self.subjects(&designs);
        if sheet.diagrams.is_empty() || !designs.all.is_empty() {
            let drawn = subjects.iter().filter_map(|(name, result)| {
                Some(self.diagram(name.clone(), result.design.clone()?))
            });
            sheet.diagrams.splice(0..0, drawn);
        }
        sheet.diagrams.truncate(MAX_DESIGNS);
        assumptions::add(&mut sheet, self, &designs, &subjects);
        // The list is capped here, so every part must have added its cautions by now.
        sheet.cautions = self.cautions(std::mem::take(&mut sheet.cautions));
        if let Some(warning) = self.results.earlier_model_warning() {
            sheet.cautions.insert(0, self.words.sentence(warning));
        }
        sheet.notes = [Remarks::Warnings, Remarks::Notes]
            .map(|kind| self.remarks(kind, &|_| true))
            .concat();
        sheet.labels = self.labels();
        sheet.service = designs.focus(self).map(|(_, service)| service.to_owned());
        sheet
    }

    /// Adds the answers in reading order, with their tables and cautions.
    fn add_answers(&self, sheet: &mut Sheet, designs: &Designs<'a>) {
        // One design is not a recommendation, so the answer to a target comes before it.
        let compares = designs.all.len() > 1;
        if compares {
            decision::add_verdict(sheet, self, designs);
        }
        for kind in TARGET_KINDS {
            summaries::add(sheet, self, kind);
        }
        if !compares {
            decision::add_verdict(sheet, self, designs);
        }
        summaries::add(sheet, self, "advise");
        latency::add(sheet, self, designs);
        claims::add(sheet, self);
        findings::add(sheet, self, designs);
        forecasts::add(sheet, self, designs);
        // These come last, since they depend on the answers above.
        if sheet.answers.is_empty() {
            let none = message("report-no-estimate");
            sheet.answers.push(self.words.answer(Tone::Neutral, none));
        }
        if self.results.all().any(|(_, result)| result.interrupted) {
            let partial =
                message("report-interrupted").value("answer", sheet.answers[0].text(self.words.0));
            sheet.answers[0] = self.words.answer(Tone::Undecided, partial);
        }
    }

    /// The display names of services, as far as any result has them.
    fn all_labels(&self) -> impl Iterator<Item = (&'a String, &'a Text)> {
        let services = self
            .results
            .designs()
            .into_iter()
            .flat_map(|design| &design.run.outcome.services);
        let of_runs = services.filter_map(|(name, service)| Some((name, service.label.as_ref()?)));
        let described = self
            .results
            .all()
            .filter_map(|(_, result)| result.design.as_ref());
        of_runs.chain(described.flat_map(|design| &design.labels))
    }

    fn labels(&self) -> Map<String, Value> {
        let mut labels = Map::new();
        for (name, label) in self.all_labels() {
            labels
                .entry(name)
                .or_insert(label.get(self.words.language()).into());
        }
        labels
    }

    fn label(&self, service: &str) -> String {
        let label = self.all_labels().find(|(name, _)| *name == service);
        label
            .map_or(service, |(_, label)| label.get(self.words.language()))
            .to_owned()
    }

    /// A text about one design, with its name if the page has others.
    fn about(&self, design: &str, text: &str) -> String {
        let has_others = self
            .results
            .all()
            .any(|(name, _)| !name.is_empty() && name != design);
        let designs = Vec::from_iter((has_others && !text.starts_with(design)).then_some(design));
        self.words.text(
            message("report-about")
                .value("designs", designs)
                .value("text", text),
        )
    }

    /// A service within a sentence.
    fn named(&self, service: &str) -> String {
        quoted(&self.label(service))
    }

    /// The designs that the page is about, each once, with a result that describes it.
    fn subjects(&self, designs: &Designs<'a>) -> Vec<(String, &'a Header)> {
        let shown = designs.shown.iter().map(|&index| &designs.all[index]);
        let mut subjects: Vec<_> = shown
            .map(|design| (design.name.clone(), &design.run.header))
            .collect();
        for (name, result) in self.results.all() {
            let is_same = |other: &Header| {
                other.scenario == result.scenario
                    && (result.design.is_none() || other.design == result.design)
            };
            let runs = designs.all.iter().map(|design| &design.run.header);
            let mut seen = runs.chain(subjects.iter().map(|(_, result)| *result));
            if result.scenario.is_some() && !seen.any(is_same) {
                subjects.push((name, result));
            }
        }
        subjects
    }

    pub(super) fn diagram(&self, title: String, design: Description) -> Diagram {
        let mut shared = Vec::new();
        for kind in ["switch", "power", "site", "region"] {
            let of_kind = design.components.iter().filter(|part| part.kind == kind);
            let count: u64 = of_kind.map(|part| part.count).sum();
            let is_drawn = kind == "site" && design.nodes.iter().any(|group| group.site.is_some());
            if count > 0 && !is_drawn {
                shared.push(self.words.text(assumptions::components(kind, count)));
            }
        }
        shared.extend(design.dependencies.iter().map(|dependency| {
            let text = message("dependency-named").value("name", &dependency.name);
            self.words.text(text)
        }));
        let shared = shared.join(", ");
        Diagram {
            svg: diagram::svg(&title, &design.nodes, &shared, self.words),
            title,
            nodes: design.nodes,
            shared,
        }
    }

    /// The notes or the warnings of all results, as far as they are `shown`. One that several designs
    /// share appears once.
    fn remarks(&self, kind: Remarks, shown: &dyn Fn(&Diagnostic) -> bool) -> Vec<String> {
        let notes = kind == Remarks::Notes;
        let mut remarks: Vec<(String, Vec<String>)> = Vec::new();
        for (name, result) in self.results.all() {
            let texts: Vec<String> = match &result.diagnostics {
                Some(all) => all
                    .iter()
                    .filter(|note| (note.severity == Severity::Note) == notes && shown(note))
                    .map(|note| self.words.text(note.clone()))
                    .collect(),
                None if notes => result.notes.clone(),
                None => result.warnings.clone(),
            };
            for text in texts {
                push_new(group_entry(&mut remarks, text), name.clone());
            }
        }
        let designs = self.results.designs();
        let sentences = remarks.into_iter().map(|(text, mut names)| {
            let is_shared =
                designs.len() > 1 && designs.iter().all(|design| names.contains(&design.name));
            names.retain(|name| !is_shared && !name.is_empty());
            let remark = message("report-about").value("designs", names);
            self.words.sentence(remark.value("text", text))
        });
        sentences.collect()
    }

    /// The cautions of the summaries, then the warnings that none of them has.
    fn cautions(&self, mut all: Vec<String>) -> Vec<String> {
        // These commands have no summary on the page, so nothing else shows their warnings.
        let mut kinds = Vec::new();
        for kind in ["reasons", "explain", "explore", "claims"] {
            let results = self.results.of_kind(kind);
            let diagnostics =
                results.flat_map(|(_, header, _)| header.diagnostics.iter().flatten());
            kinds.extend(diagnostics.map(|note| (kind, note)));
        }
        let is_in_no_summary =
            |note: &Diagnostic| match kinds.iter().find(|(_, other)| *other == note) {
                // `claims` also warns about variants that it invented, which are not on this page.
                Some(("claims", _)) => !note.is_about_input(),
                Some(_) => true,
                None => note.is_about_input(),
            };
        for warning in self.remarks(Remarks::Warnings, &is_in_no_summary) {
            push_new(&mut all, warning);
        }
        if all.len() > MAX_CAUTIONS {
            let more = message("report-more-warnings").value("count", all.len() - MAX_CAUTIONS + 1);
            all.truncate(MAX_CAUTIONS - 1);
            all.push(self.words.sentence(more));
        }
        all
    }
}
