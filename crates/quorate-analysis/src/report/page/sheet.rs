//! The first page of a report or a study: which sentences and tables stand where.
//!
//! A sheet is composed once for each language, from the texts in `assets/diagnostics/report*.toml`,
//! and then becomes JSON. It holds finished text, because the script only lays it out.

use crate::report::document::{Annotated, Cell, Table, Tone};
use crate::report::ranking::ClaimStatus;
use crate::report::text::decision::sentences;
use crate::report::text::numbers;
use quorate_core::automaton::Nanos;
use quorate_core::diagnostic::{Diagnostic, Language, Wording, message};
use quorate_engine::estimate::Estimate;
use quorate_runner::design::description::Nodes;
use serde::Serialize;
use serde_json::{Map, Value, json};

impl From<ClaimStatus> for Tone {
    fn from(status: ClaimStatus) -> Tone {
        match status {
            ClaimStatus::Holds => Tone::Good,
            ClaimStatus::Undecided => Tone::Undecided,
            ClaimStatus::Fails => Tone::Bad,
        }
    }
}

#[derive(Clone, Debug, Serialize)]
pub struct Diagram {
    pub title: String,
    pub nodes: Vec<Nodes>,
    /// The shared components in words; empty if there are none.
    pub shared: String,
    pub svg: String,
}

/// One figure of the designs in the first table: for each its text, and the length of its bar.
#[derive(Clone, Debug, Serialize)]
pub struct Panel {
    pub title: String,
    pub bars: Vec<(String, Option<f64>)>,
}

/// Forecasts on an axis of nines. The script draws them from `Sections::chart`.
#[derive(Clone, Debug, Serialize)]
pub struct Chart {
    pub title: String,
    /// The index of a design, and one of its services.
    pub bars: Vec<(usize, String)>,
}

#[derive(Clone, Debug, Default)]
pub struct List {
    pub title: String,
    pub items: Vec<Cell>,
    pub remark: String,
    /// A command line that follows the remark.
    pub command: String,
}

#[derive(Clone, Debug, Default)]
pub struct Sheet {
    /// The first is the headline.
    pub answers: Vec<Cell>,
    pub tables: Vec<Table>,
    pub chart: Option<Chart>,
    /// The figure of a decision, which takes the place of that chart.
    pub panels: Vec<Panel>,
    /// What the designs are called, by their saved names.
    pub names: Map<String, Value>,
    pub diagrams: Vec<Diagram>,
    pub lists: Vec<List>,
    /// What could change the choice.
    pub doubts: Option<List>,
    /// A term and its text.
    pub assumptions: Vec<(String, String)>,
    pub cautions: Vec<String>,
    /// Tables for the pages after the first.
    pub appendix: Vec<Table>,
    /// All assumptions and all causes that are left out, for the last page.
    pub all_assumptions: Vec<List>,
    /// All warnings and notes, for the last page.
    pub notes: Vec<String>,
    /// The display names of the services that have one.
    pub labels: Map<String, Value>,
    /// The service that the page is mainly about, which the later pages show first.
    pub service: Option<String>,
}

impl Sheet {
    /// The data that the script reads.
    pub fn json(&self, words: Words) -> Value {
        let tables = |all: &[Table]| Value::from_iter(all.iter().map(|one| table_json(one, words)));
        let lists = |all: &[List]| Value::from_iter(all.iter().map(|one| list_json(one, words)));
        json!({
            "answers": cells_json(&self.answers, words),
            "tables": tables(&self.tables),
            "chart": self.chart,
            "panels": self.panels,
            "names": self.names,
            "diagrams": self.diagrams,
            "lists": lists(&self.lists),
            "doubts": self.doubts.as_ref().map(|list| list_json(list, words)),
            "assumptions": self.assumptions,
            "cautions": self.cautions,
            "appendix": tables(&self.appendix),
            "all_assumptions": lists(&self.all_assumptions),
            "notes": self.notes,
            "labels": self.labels,
            "service": self.service,
        })
    }
}

fn table_json(table: &Table, words: Words) -> Value {
    let rows = |all: &[Vec<Cell>]| Value::from_iter(all.iter().map(|row| cells_json(row, words)));
    json!({
        "title": table.title,
        "header": cells_json(&table.header, words),
        "text_columns": table.text_columns(),
        "rows": rows(&table.rows),
        "foot": rows(&table.foot),
        "legend": table.legend,
    })
}

fn list_json(list: &List, words: Words) -> Value {
    json!({
        "title": list.title,
        "items": cells_json(&list.items, words),
        "remark": list.remark,
        "command": list.command,
    })
}

fn cells_json(cells: &[Cell], words: Words) -> Value {
    let cell = |cell: &Cell| {
        let Annotated { text, note } = cell.annotated(words.0);
        json!({ "text": text, "note": note, "tone": class(cell.tone) })
    };
    cells.iter().map(cell).collect()
}

/// The name of a tone in the report's style sheet.
fn class(tone: Tone) -> &'static str {
    match tone {
        Tone::Neutral => "plain",
        Tone::Good => "good",
        Tone::Bad => "bad",
        Tone::Undecided => "open",
        Tone::Best => "best",
        Tone::Chosen => "chosen",
    }
}

/// A part of the page for each language, by its code.
pub fn in_each_language<T: Serialize>(wording: Wording, part: impl Fn(Words) -> T) -> Value {
    let of = |language| part(Words(wording.in_language(language)));
    json!({ "en": of(Language::English), "ko": of(Language::Korean) })
}

/// Puts messages and quantities into one language.
#[derive(Clone, Copy)]
pub struct Words(pub Wording);

impl Words {
    pub fn language(self) -> Language {
        self.0.language()
    }

    pub fn text(self, message: Diagnostic) -> String {
        message.text(self.0)
    }

    pub fn cell(self, message: Diagnostic) -> Cell {
        Cell::new(self.text(message))
    }

    /// A table whose first column has words, and the others numbers.
    pub fn table(self, title: Diagnostic, header: &[Diagnostic], rows: Vec<Vec<Cell>>) -> Table {
        Table {
            title: self.text(title),
            header: header
                .iter()
                .map(|label| self.cell(label.clone()))
                .collect(),
            rows,
            ..Table::default()
        }
        .with_text_columns(1)
    }

    pub fn sentence(self, message: Diagnostic) -> String {
        sentences(&[message], self.0)
    }

    /// English starts with a capital. In Korean, a leading Latin letter belongs to a name.
    pub fn capitalised(self, mut text: String) -> String {
        let is_english = self.language() == Language::English;
        if let Some(first) = text.get_mut(..1).filter(|_| is_english) {
            first.make_ascii_uppercase();
        }
        text
    }

    pub fn answer(self, tone: Tone, message: Diagnostic) -> Cell {
        Cell::new(self.sentence(message)).tone(tone)
    }

    pub fn duration(self, seconds: &Estimate) -> String {
        self.with_unit(numbers::duration(seconds))
    }

    pub fn duration_interval(self, seconds: &Estimate) -> String {
        self.with_unit(numbers::duration_interval(seconds, self.language()))
    }

    /// The downtime per year of an unavailability.
    pub fn downtime(self, unavailability: &Estimate) -> String {
        self.duration(&unavailability.scaled(Nanos::SECONDS_PER_YEAR))
    }

    /// A time that is an input, such as an MTBF.
    pub fn time(self, seconds: f64) -> String {
        match seconds / Nanos::SECONDS_PER_YEAR {
            years if years >= 0.995 => {
                self.with_unit(format!("{} y", numbers::exact_number(years)))
            }
            _ => self.duration(&numbers::exact(seconds)),
        }
    }

    /// Spells out the unit at the end of a quantity.
    pub fn with_unit(self, quantity: String) -> String {
        let Some((value, unit)) = quantity.rsplit_once(' ') else {
            return quantity;
        };
        let unit = match unit {
            "y" => message("report-years"),
            "d" => message("report-days"),
            "h" => message("report-hours"),
            "min" => message("report-minutes"),
            "s" => message("report-seconds"),
            "us" => return "< 1 ms".to_owned(),
            _ => return quantity,
        };
        let is_one = value.trim_start_matches("< ") == "1";
        self.text(unit.value("value", value).value("one", is_one))
    }
}

/// A name within a sentence, where it could be read as an ordinary word.
pub fn quoted(name: &str) -> String {
    format!("\u{201c}{name}\u{201d}")
}

/// A target or a claim, as it was typed.
pub fn target(share: f64) -> String {
    format!("{}%", numbers::trimmed_percent(share))
}

pub fn money(value: f64, currency: &str) -> String {
    let sign = if value < 0.0 { "\u{2212}" } else { "" };
    format!("{sign}{}", numbers::money_in(value.abs(), currency))
}
