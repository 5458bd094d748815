//! A [`Decision`] in words: its verdict and its table. The terminal, Markdown, the report and
//! Python only lay this document out.

mod band;
mod capacity;
mod cases;
pub(crate) mod floor;
pub mod reversals;
mod safety;
mod steps;
pub(crate) mod table;
mod verdict;

pub(crate) use safety::{is_tempting, loses_writes_often};

use crate::analysis::decision::{Decision, DesignFigures};
use crate::report::document::{Details, Document};
use crate::report::text::fact::Fact;
use quorate_core::data::words::Text;
use quorate_core::diagnostic::{Diagnostic, Language, Wording, message};

/// More designs do not fit side by side in plain text.
const MAX_COLUMNS: usize = 6;

/// What a verdict means for the reader.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Standing {
    /// One design is the choice.
    Clear,
    /// The choice depends on more than the result tells.
    Open,
    /// No design is good enough.
    Missed,
}

/// Which tables have a row.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Weight {
    /// The summary and the details.
    Decisive,
    /// Only the summary: the details have the figures behind it.
    Digest,
    /// Only the details.
    Plain,
    /// Only the details, where it says more about the row above.
    Detail,
}

impl Weight {
    fn decisive_if(is_decisive: bool) -> Weight {
        if is_decisive {
            Weight::Decisive
        } else {
            Weight::Plain
        }
    }
}

/// What a decision says.
#[derive(Clone, Debug)]
pub struct Verdict {
    pub standing: Standing,
    /// The answer, and what qualifies it.
    pub lead: Vec<Diagnostic>,
    pub facts: Vec<Fact>,
}

impl Verdict {
    pub fn of(decision: &Decision, wording: Wording) -> Verdict {
        if decision.cases.is_empty() {
            verdict::of(decision, wording)
        } else {
            cases::verdict(decision, wording)
        }
    }

    /// One that chooses nothing, and needs no reasons.
    fn open(lead: Vec<Diagnostic>) -> Verdict {
        Verdict {
            standing: Standing::Open,
            lead,
            facts: Vec::new(),
        }
    }

    /// All of it, the answer first.
    fn into_sentences(self) -> Vec<Diagnostic> {
        let facts = self.facts.into_iter().map(|fact| fact.sentence);
        self.lead.into_iter().chain(facts).collect()
    }
}

/// One figure of all designs.
#[derive(Clone, Debug)]
pub struct Row {
    pub title: String,
    /// Its title in a summary.
    pub brief: String,
    pub weight: Weight,
    /// Whether its cells are amounts of money.
    pub is_cost: bool,
    pub cells: Vec<String>,
    /// Its cells in a summary, if they differ.
    pub narrow: Vec<String>,
    /// The length of its bars, if it is a panel of the figure in a report.
    pub length: Option<fn(&DesignFigures) -> Option<f64>>,
}

#[derive(Clone, Debug)]
pub struct DecisionText {
    /// Sentences, the recommendation first.
    pub verdict: Vec<Diagnostic>,
    /// The deciding service, and the names of the designs.
    pub service: String,
    pub designs: Vec<String>,
    /// The index of the recommended design.
    pub chosen: Option<usize>,
    pub rows: Vec<Row>,
    /// Sentences on the rule and on the figures.
    pub legend: Vec<Diagnostic>,
}

impl DecisionText {
    pub fn of(decision: &Decision, wording: Wording) -> DecisionText {
        let mut rows = table::rows(decision, wording);
        rows.retain(|row| row.weight != Weight::Digest);
        let names = decision
            .designs
            .iter()
            .map(|design| name(design).text(wording));
        DecisionText {
            verdict: Verdict::of(decision, wording).into_sentences(),
            service: label(&decision.service, &decision.label, wording.language()),
            designs: names.collect(),
            chosen: decision.recommended_index(),
            rows,
            legend: [
                table::rules(decision),
                table::limits(decision, |_, _| true),
                table::scope(decision),
            ]
            .concat(),
        }
    }
}

impl Details for Decision {
    fn add_to(&self, document: &mut Document) {
        let wording = document.wording();
        if self
            .cases
            .iter()
            .any(|case| case.decision.designs.len() > 1)
        {
            for case in &self.cases {
                let title =
                    message("decision-case-title").value("conditions", cases::title(case, wording));
                document.line(title.text(wording));
                case.decision.add_to(document);
            }
            return;
        }
        let text = DecisionText::of(self, wording);
        document.line(sentences(&text.verdict, wording));
        for (part, designs) in text.designs.chunks(MAX_COLUMNS).enumerate() {
            let rows = text.rows.iter().map(|row| {
                let cells = row.cells.iter().skip(part * MAX_COLUMNS).take(MAX_COLUMNS);
                [&row.title].into_iter().chain(cells).collect()
            });
            document.table([&text.service].into_iter().chain(designs), rows);
        }
        document.line(sentences(&text.legend, wording));
        reversals::add_details(self, document);
    }
}

/// Sentences with their full stops, on one line.
pub fn sentences(all: &[Diagnostic], wording: Wording) -> String {
    let sentence = |text: &Diagnostic| format!("{}.", text.text(wording).trim_end_matches('.'));
    Vec::from_iter(all.iter().map(sentence)).join(" ")
}

/// A design by what sets it apart: `3 nodes`, `3 web nodes`, or its name.
pub(crate) fn name(design: &DesignFigures) -> Diagnostic {
    match (design.size, &design.group_size) {
        (Some(count), None) if design.has_witness => {
            message("decision-with-witness").value("size", count)
        }
        (_, Some((group, count))) if design.has_witness => {
            message("decision-with-witness").value("size", format!("{count} {group}"))
        }
        (Some(count), None) => message("plan-size").value("count", count),
        (_, Some((group, count))) => message("decision-group-size")
            .value("count", *count)
            .value("group", group),
        _ => message("decision-named").value("name", &design.name),
    }
}

pub(crate) fn label(service: &str, label: &Option<Text>, language: Language) -> String {
    let label = label.as_ref().map(|label| label.get(language));
    label.unwrap_or(service).to_owned()
}
