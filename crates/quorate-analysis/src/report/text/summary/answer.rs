//! The parts of a summary: a verdict, one table, and labelled facts.

use crate::analysis::assumptions::Assumed;
use crate::report::document::{Cell, Details, Document, Table, Tone};
use crate::report::escape;
use crate::report::text::assumptions;
use crate::report::text::decision::sentences;
use crate::report::text::fact::{Fact, Shown, Topic, without_rule_code};
use quorate_core::diagnostic::{Diagnostic, Language, Wording, message};
use quorate_core::sort::Sort;
use serde::Serialize;
use std::borrow::Borrow;

/// The rows of a table in a terminal, unless the command sets another limit.
const USUAL_ROWS: usize = 12;
const GRAVE_CAUTIONS: usize = 3;

/// A [`Summary`] in one language, for a page that only lays it out.
#[derive(Clone, Debug, Serialize)]
pub struct Parts {
    pub tone: Tone,
    pub verdict: Vec<String>,
    pub table: Option<TableTexts>,
    /// The lines below the table, as a terminal shows them, but with every improvement.
    pub facts: Vec<LabelledLine>,
    /// All facts but the cautions, each after its label.
    pub findings: Vec<String>,
    pub cautions: Vec<String>,
}

#[derive(Clone, Debug, Serialize)]
pub struct TableTexts {
    pub header: Vec<String>,
    pub rows: Vec<Vec<String>>,
    /// The indices of the columns that hold numbers.
    pub numeric: Vec<usize>,
    /// The index of the column of the chosen design.
    pub chosen: Option<usize>,
    pub legend: Vec<String>,
}

#[derive(Clone, Debug, Serialize)]
pub struct LabelledLine {
    pub label: String,
    pub text: String,
}

/// How much a summary says of its assumptions.
#[derive(Clone, Debug)]
pub(super) enum AssumptionStyle {
    /// A line for each kind.
    Listed,
    /// The source of the failure rates and what is left out; the rest as far as it fits.
    Short,
    /// One line; the rest as far as it fits.
    OneLine {
        /// The price of an hour of downtime, if that is assumed.
        price: Option<String>,
        price_of_data: Option<Fact>,
        /// The design that the answer is about. The limits of the others can wait for the details.
        design: Option<String>,
    },
}

impl AssumptionStyle {
    pub const ONE_LINE: AssumptionStyle = AssumptionStyle::OneLine {
        price: None,
        price_of_data: None,
        design: None,
    };
}

/// The answer of a command.
#[derive(Clone, Debug)]
pub struct Summary {
    pub(super) wording: Wording,
    /// Each sentence with its tone. That of the first is the tone of the whole.
    pub(crate) verdict: Vec<(Tone, Diagnostic)>,
    pub(crate) table: Option<Table>,
    /// Follows the table, with all its rows.
    pub(super) second_table: Option<Table>,
    pub(super) max_rows: usize,
    pub(crate) kept_row: Option<usize>,
    /// In the order in which they were added.
    pub(super) facts: Vec<Fact>,
    /// What a search says on when to revisit the verdict. It takes no room from the other facts, because
    /// those may be printed before it is known.
    pub(super) found: Vec<Fact>,
    /// Whether lines are kept free for that.
    pub(super) has_room_for_search: bool,
    /// Topics that the next command covers too. A long summary leaves them out, in this order.
    pub(super) deferrable: &'static [Topic],
    assumption_style: AssumptionStyle,
}

impl Summary {
    pub fn new(wording: Wording) -> Summary {
        Summary {
            wording,
            verdict: Vec::new(),
            table: None,
            second_table: None,
            max_rows: USUAL_ROWS,
            kept_row: None,
            facts: Vec::new(),
            found: Vec::new(),
            has_room_for_search: false,
            deferrable: &[],
            assumption_style: AssumptionStyle::Listed,
        }
    }

    /// Sets how many rows of the table a terminal shows. The others are counted.
    #[must_use]
    pub fn with_max_rows(self, max_rows: usize) -> Summary {
        Summary { max_rows, ..self }
    }

    pub(super) fn with_assumptions(mut self, style: AssumptionStyle) -> Summary {
        self.assumption_style = style;
        self
    }

    pub fn language(&self) -> Language {
        self.wording.language()
    }

    /// The text of a label or a cell.
    pub fn text(&self, label: &Diagnostic) -> String {
        label.text(self.wording)
    }

    /// The texts of a header or a legend.
    pub fn texts<'a>(&self, labels: impl IntoIterator<Item = &'a Diagnostic>) -> Vec<String> {
        labels.into_iter().map(|label| self.text(label)).collect()
    }

    /// Adds a sentence to the answer. The first sets the tone.
    pub fn verdict(&mut self, tone: Tone, sentence: &Diagnostic) {
        self.verdict.push((tone, sentence.clone()));
    }

    /// [`Self::verdict`] for each sentence of a list or an `Option`.
    pub fn add_verdicts(&mut self, tone: Tone, all: impl IntoIterator<Item: Borrow<Diagnostic>>) {
        for sentence in all {
            self.verdict(tone, sentence.borrow());
        }
    }

    pub fn table(&mut self, table: Table) {
        self.table = Some(table);
    }

    /// Sets a table that a terminal shows below the first.
    pub fn second_table(&mut self, table: Table) {
        self.second_table = Some(table);
    }

    /// Names the row of the table that must not be cut.
    pub(super) fn keep_row(&mut self, row: Option<usize>) {
        self.kept_row = row;
    }

    /// Adds a line below the table, unless the summary has it already.
    pub fn fact(&mut self, mut fact: Fact) {
        fact.sentence = without_rule_code(fact.sentence);
        let text = self.text(&fact.sentence);
        let is_same = |other: &Fact| self.text(&other.sentence) == text;
        if fact.shown != Shown::InDetails && !self.facts.iter().any(is_same) {
            self.facts.push(fact);
        }
    }

    /// [`Self::fact`] for each sentence of a list or an `Option`.
    pub fn add_facts(
        &mut self,
        topic: Topic,
        shown: Shown,
        all: impl IntoIterator<Item: Borrow<Diagnostic>>,
    ) {
        for sentence in all {
            self.fact(topic.with(shown, sentence.borrow().clone()));
        }
    }

    /// Adds a fact that fits no other topic.
    pub fn finding(&mut self, sentence: &Diagnostic) {
        self.add_findings([sentence]);
    }

    pub fn add_findings(&mut self, all: impl IntoIterator<Item: Borrow<Diagnostic>>) {
        self.add_facts(Topic::Note, Shown::Always, all);
    }

    /// Adds a reason to distrust the answer, most important first. A terminal counts those that do not fit.
    pub fn caution(&mut self, caution: &Diagnostic) {
        self.add_cautions([caution]);
    }

    pub fn add_cautions(&mut self, all: impl IntoIterator<Item: Borrow<Diagnostic>>) {
        self.add_facts(Topic::Caution, Shown::IfRoom, all);
    }

    /// Adds a caution that is shown however many others there are, up to a few of these.
    pub fn grave_caution(&mut self, caution: &Diagnostic) {
        let has_room = self.cautions_shown(Shown::Always).count() < GRAVE_CAUTIONS;
        let shown = Shown::always_if(has_room, Shown::IfRoom);
        self.add_facts(Topic::Caution, shown, [caution]);
    }

    /// For a page that shows the causes elsewhere.
    pub fn without_causes(mut self) -> Summary {
        self.facts.retain(|fact| fact.topic != Topic::Cause);
        self
    }

    /// All cautions, the most important first.
    pub fn cautions(&self) -> impl Iterator<Item = &Diagnostic> {
        (self.cautions_shown(Shown::Always)).chain(self.cautions_shown(Shown::IfRoom))
    }

    pub(super) fn cautions_shown(&self, shown: Shown) -> impl Iterator<Item = &Diagnostic> {
        let is_wanted = move |fact: &&Fact| fact.topic == Topic::Caution && fact.shown == shown;
        let cautions = self.facts.iter().filter(is_wanted);
        cautions.map(|fact| &fact.sentence)
    }

    /// All other facts, each after its label unless that is only "Note".
    pub(crate) fn findings(&self) -> Vec<Diagnostic> {
        let mut facts = Vec::from_iter(self.facts.iter().chain(&self.found));
        facts.retain(|fact| fact.topic != Topic::Caution);
        facts.order_by_key(|fact| fact.topic);
        let finding = |fact: &Fact| match fact.topic {
            Topic::Note => fact.sentence.clone(),
            topic => labelled(topic, &fact.sentence),
        };
        facts.into_iter().map(finding).collect()
    }

    pub(crate) fn tone(&self) -> Tone {
        self.verdict
            .first()
            .map_or(Tone::Neutral, |(tone, _)| *tone)
    }

    pub(super) fn verdict_sentences(&self) -> Vec<String> {
        self.sentences(self.verdict.iter().map(|(_, sentence)| sentence))
    }

    /// The verdict, its reasons and its uncertainty as one paragraph, for details and Markdown.
    pub(crate) fn lead(&self) -> String {
        let qualifies = |fact: &&Fact| {
            matches!(fact.topic, Topic::Why | Topic::Outage | Topic::Range)
                && fact.shown == Shown::Always
        };
        let reasons = self.facts.iter().filter(qualifies);
        let reasons = self.sentences(reasons.map(|fact| &fact.sentence));
        [self.verdict_sentences(), reasons].concat().join(" ")
    }

    /// All of it as finished text.
    pub fn parts(&self) -> Parts {
        let table = |table: &Table| TableTexts {
            header: self.cell_texts(&table.header),
            rows: table.rows.iter().map(|row| self.cell_texts(row)).collect(),
            numeric: table.numeric.clone(),
            chosen: (table.header.iter()).position(|cell| cell.tone == Tone::Chosen),
            legend: table.legend.clone(),
        };
        let line = |fact: &Fact| LabelledLine {
            label: self.text(&fact.topic.label()),
            text: self.sentence(&fact.sentence),
        };
        let mut on_page = self.shown_facts();
        let is_improvement = |fact: &Fact| fact.topic == Topic::Improve;
        on_page.retain(|fact| !is_improvement(fact));
        on_page.extend(
            self.facts
                .iter()
                .filter(|fact| is_improvement(fact))
                .cloned(),
        );
        on_page.order_by_key(|fact| fact.topic);
        Parts {
            tone: self.tone(),
            verdict: self.verdict_sentences(),
            table: self.table.as_ref().map(table),
            facts: on_page.iter().chain(&self.found).map(line).collect(),
            findings: self.sentences(&self.findings()),
            cautions: self.caution_sentences(),
        }
    }

    /// Adds what the result assumes and leaves out, in brief.
    pub fn assuming(mut self, assumed: &Assumed) -> Summary {
        let (facts, design) = match &self.assumption_style {
            AssumptionStyle::Listed => (
                assumptions::brief(assumed, Shown::Always, self.wording),
                None,
            ),
            AssumptionStyle::Short => (
                assumptions::brief(assumed, Shown::IfRoom, self.wording),
                None,
            ),
            AssumptionStyle::OneLine {
                price,
                price_of_data,
                design,
            } => {
                let mut facts = assumptions::one_line(assumed, price.as_deref(), self.wording);
                facts.extend(price_of_data.clone());
                (facts, design.clone())
            }
        };
        for limit in assumptions::effects(assumed, design.as_deref()) {
            self.grave_caution(&limit);
        }
        // Those that are cautions already are not repeated.
        self.add_facts(
            Topic::Note,
            Shown::IfRoom,
            assumptions::effects(assumed, None),
        );
        facts.into_iter().for_each(|fact| self.fact(fact));
        self
    }

    /// Adds the inputs as they were read.
    #[must_use]
    pub fn with_inputs(mut self, inputs: Vec<Diagnostic>) -> Summary {
        if !inputs.is_empty() {
            self.fact(Topic::Inputs.always(message("inputs-as-read").value("list", inputs)));
        }
        self
    }

    pub(super) fn sentence(&self, sentence: &Diagnostic) -> String {
        escape::terminal(&sentences(std::slice::from_ref(sentence), self.wording)).into_owned()
    }

    fn sentences<'a>(&self, all: impl IntoIterator<Item = &'a Diagnostic>) -> Vec<String> {
        all.into_iter().map(|text| self.sentence(text)).collect()
    }

    fn cell_texts(&self, row: &[Cell]) -> Vec<String> {
        row.iter().map(|cell| cell.text(self.wording)).collect()
    }

    fn caution_sentences(&self) -> Vec<String> {
        let sentence = |text| self.sentence(&labelled(Topic::Caution, text));
        self.cautions().map(sentence).collect()
    }
}

fn labelled(topic: Topic, sentence: &Diagnostic) -> Diagnostic {
    message("summary-labelled")
        .value("label", topic.label())
        .value("text", sentence)
}

/// A summary as a section of a document, with nothing cut.
impl Details for Summary {
    fn add_to(&self, document: &mut Document) {
        document.sentences(self.verdict_sentences());
        if let Some(table) = &self.table {
            let rows = table.rows.iter().map(|row| self.cell_texts(row));
            document.table(self.cell_texts(&table.header), rows);
            document.sentences(&table.legend);
        }
        document.sentences(self.sentences(&self.findings()));
        document.sentences(self.caution_sentences());
    }
}
