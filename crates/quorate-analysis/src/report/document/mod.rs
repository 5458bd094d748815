//! A result as typed blocks of text and tables, of which summaries and reports are also made.
//!
//! 1. A command says what the result contains, without a width or a format.
//! 2. A layout arranges the blocks: [`Document::terminal_at`], [`Document::markdown`], or the
//!    report's script. The user's text is escaped only there, because each format has its own rules.

mod cell;
mod columns;
mod markdown;
mod page;
mod table;
mod terminal;

pub(in crate::report) use cell::Annotated;
pub(crate) use cell::cells;
pub use cell::{Cell, Tone, headings};
pub(in crate::report) use columns::Grid;
pub use table::Table;
pub(in crate::report) use terminal::{Layout, Line};

use crate::report::escape::shell_word;
use quorate_core::diagnostic::{Diagnostic, Language, Severity, Wording, message};

/// A result, or a part of one, that can be written out in full.
pub trait Details {
    fn add_to(&self, document: &mut Document);
}

impl Details for Diagnostic {
    fn add_to(&self, document: &mut Document) {
        document.sentence(self.clone());
    }
}

impl Details for String {
    fn add_to(&self, document: &mut Document) {
        document.line(self);
    }
}

impl<T: Details> Details for Vec<T> {
    fn add_to(&self, document: &mut Document) {
        self.iter().for_each(|part| part.add_to(document));
    }
}

impl<T: Details> Details for Option<T> {
    fn add_to(&self, document: &mut Document) {
        self.iter().for_each(|part| part.add_to(document));
    }
}

pub struct Document {
    wording: Wording,
    blocks: Vec<Block>,
}

pub(in crate::report) enum Block {
    Heading(String),
    Paragraph(String),
    /// A sentence of the answer of a command. It stands out if it has a tone.
    Verdict {
        tone: Option<Tone>,
        text: String,
    },
    /// A line of a summary. A terminal wraps the text beside the label, which is padded already.
    Fact {
        label: String,
        text: String,
        role: Role,
    },
    /// A paragraph that few need to read, such as a legend.
    Aside(String),
    /// A report collects these on its last page.
    Note(String),
    ListItem(String),
    /// A line of an outline, at a depth from 1. A terminal wraps the text beside the label, which may be empty.
    Indented {
        depth: usize,
        label: String,
        text: String,
    },
    /// The cells of a table. [`Table::into_blocks`] gives its title and legend blocks of their own.
    Table(Table),
    /// A table whose last cells are too long for columns in a terminal.
    Records(Table),
    /// Lines that are never wrapped, such as a command to copy.
    Verbatim(String),
    /// An empty line in a terminal, where paragraphs have none between them.
    Gap,
}

/// How a terminal shows a [`Block::Fact`].
#[derive(Clone, Copy, PartialEq, Eq)]
pub(in crate::report) enum Role {
    Plain,
    /// A reason to distrust the answer.
    Caution,
    /// What few need to read.
    Aside,
    /// A command to copy, which is never wrapped.
    Command,
}

/// The parts of a result as English text for a terminal, which is what `Display` gives.
pub fn plain_text(parts: &[&dyn Details]) -> String {
    Document::of_all(parts, Wording::NEUTRAL).terminal()
}

impl Document {
    pub fn new(wording: Wording) -> Document {
        Document {
            wording,
            blocks: Vec::new(),
        }
    }

    pub fn of(result: &dyn Details, wording: Wording) -> Document {
        Document::new(wording).with(result)
    }

    pub fn of_all(parts: &[&dyn Details], wording: Wording) -> Document {
        parts
            .iter()
            .copied()
            .fold(Document::new(wording), Document::with)
    }

    #[must_use]
    pub fn with(mut self, part: &dyn Details) -> Document {
        part.add_to(&mut self);
        self
    }

    pub fn wording(&self) -> Wording {
        self.wording
    }

    pub fn language(&self) -> Language {
        self.wording.language()
    }

    pub fn heading(&mut self, text: impl Into<Cell>) {
        self.blocks
            .push(Block::Heading(text.into().text(self.wording)));
    }

    /// Adds a paragraph as it is, unless it is empty.
    pub fn line(&mut self, text: impl Into<Cell>) {
        let text = text.into().text(self.wording);
        self.blocks
            .extend((!text.is_empty()).then_some(Block::Paragraph(text)));
    }

    /// Adds a paragraph that ends with a full stop.
    pub fn sentence(&mut self, text: impl Into<Cell>) {
        self.line(format!(
            "{}.",
            text.into().text(self.wording).trim_end_matches('.')
        ));
    }

    pub fn sentences(&mut self, all: impl IntoIterator<Item = impl Into<Cell>>) {
        all.into_iter().for_each(|text| self.sentence(text));
    }

    pub fn gap(&mut self) {
        self.blocks.push(Block::Gap);
    }

    pub fn list_item(&mut self, text: impl Into<Cell>) {
        self.blocks
            .push(Block::ListItem(text.into().text(self.wording)));
    }

    /// Adds a line of an outline, unless it is empty. `depth` begins at 1.
    pub fn indented(&mut self, depth: usize, text: impl Into<Cell>) {
        let text = text.into().text(self.wording);
        if !text.is_empty() {
            let label = String::new();
            self.blocks.push(Block::Indented { depth, label, text });
        }
    }

    /// Adds a line of an outline in two columns. The caller pads all labels to one width.
    pub fn labelled(&mut self, label: String, text: impl Into<Cell>) {
        let text = text.into().text(self.wording);
        self.blocks.push(Block::Indented {
            depth: 1,
            label,
            text,
        });
    }

    pub fn notes(&mut self, all: impl IntoIterator<Item = impl serde::Serialize>) {
        for text in all {
            let note = message("details-note").value("text", text);
            self.blocks.push(Block::Note(note.text(self.wording)));
        }
    }

    /// Adds each as a note or a warning.
    pub fn diagnostics<'a>(&mut self, all: impl IntoIterator<Item = &'a Diagnostic>) {
        for diagnostic in all {
            match diagnostic.severity {
                Severity::Note => self.notes([diagnostic]),
                _ => self.line(message("details-warning").value("text", diagnostic)),
            }
        }
    }

    /// Adds a table, unless it has no rows. A row may be shorter than the header.
    pub fn table<C: Into<Cell>>(
        &mut self,
        header: impl IntoIterator<Item = impl Into<Cell>>,
        rows: impl IntoIterator<Item = Vec<C>>,
    ) {
        let header = header.into_iter().map(Into::into).collect();
        let rows: Vec<Vec<Cell>> = rows
            .into_iter()
            .map(|row| row.into_iter().map(Into::into).collect())
            .collect();
        self.add_table(Table::new(header, rows));
    }

    fn add_table(&mut self, table: Table) {
        if !table.rows.is_empty() {
            self.blocks.extend(table.into_blocks(None));
        }
    }

    /// Adds a table whose rows each have a share of a whole, which a report draws as a bar.
    pub fn ranking(&mut self, header: Vec<Cell>, rows: impl Iterator<Item = (Vec<Cell>, f64)>) {
        let (rows, bars): (Vec<_>, _) = rows.unzip();
        self.add_table(Table {
            bars,
            ..Table::new(header, rows)
        });
    }

    /// Adds a table with a title, or neither if it has no rows.
    pub fn titled_table(
        &mut self,
        title: Diagnostic,
        header: Vec<Cell>,
        rows: impl IntoIterator<Item = Vec<Cell>>,
    ) {
        self.add_table(Table {
            title: title.text(self.wording),
            ..Table::new(header, rows.into_iter().collect())
        });
    }

    /// Adds rows whose last column has any number of cells. A terminal indents those below the others.
    pub fn records(&mut self, header: Vec<Cell>, rows: Vec<Vec<Cell>>) {
        self.blocks.push(Block::Records(Table::new(header, rows)));
    }

    /// Adds lines that keep their layout, unless there are none.
    pub fn verbatim(&mut self, text: impl Into<String>) {
        let text = text.into();
        if !text.is_empty() {
            self.blocks.push(Block::Verbatim(text));
        }
    }

    /// Adds the options that apply these `PATH=VALUE` overrides, if there are any.
    pub fn overrides(&mut self, purpose: &Diagnostic, overrides: &[String]) {
        let options: Vec<_> = overrides
            .iter()
            .map(|text| self.wording.option("set", Some(&shell_word(text))))
            .collect();
        if !options.is_empty() {
            self.verbatim(format!(
                "{}: {}",
                purpose.text(self.wording),
                options.join(" ")
            ));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn table_with(name: &str) -> Document {
        let mut document = Document::new(Wording::NEUTRAL);
        document.table(
            ["name", "time"],
            [cells![name, ("5 s".to_owned(), "4..6".to_owned())]],
        );
        document
    }

    #[test]
    fn only_a_label_changes_the_hanging_indent() {
        let text = format!("two  spaces {}", "word ".repeat(30));
        let mut document = Document::new(Wording::NEUTRAL);
        document.indented(1, text.as_str());
        document.labelled("label   ".to_owned(), text.as_str());
        let printed = document.terminal();
        let indents = printed
            .lines()
            .map(|line| line.len() - line.trim_start().len());
        assert_eq!(Vec::from_iter(indents), [2, 4, 2, 10]);
    }

    #[test]
    fn an_interval_moves_below_its_value_only_if_the_table_is_too_wide() {
        assert_eq!(
            table_with("a").terminal(),
            "name  time\n----------------\na     5 s (4..6)\n"
        );
        assert!(table_with(&"a".repeat(90)).terminal().contains("a  5 s\n"));
        assert_eq!(
            table_with("a").markdown(),
            "| name | time |\n| --- | --- |\n| a | 5 s (4..6) |\n"
        );
    }

    #[test]
    fn user_text_stays_text_in_every_kind_of_block() {
        let hostile = "# a|b\u{1b}[2J```";
        let mut document = table_with(hostile);
        document.heading(hostile);
        document.line(hostile);
        document.list_item(hostile);
        document.indented(2, hostile);
        document.records(cells!["id", "reason"], vec![cells![hostile, hostile]]);
        assert!(!document.markdown().contains("a|b") && !document.markdown().contains("\n# "));
        document.verbatim(hostile);
        assert!(document.markdown().ends_with("\n````\n"));
        assert!(!(document.terminal() + &document.markdown()).contains('\u{1b}'));
    }
}
