//! Lays blocks out for a terminal of a given width.
//!
//! A text is escaped, then wrapped, and coloured last: escaping changes its width, and the only
//! control sequences that reach the terminal must be the colours.

use super::{Block, Cell, Document, Grid, Role, Table, Tone};
use crate::report::escape;
use anstyle::{AnsiColor, Style};
use quorate_core::diagnostic::Wording;
use quorate_core::diagnostic::wrap::{WIDTH, display_width, wrapped_to};

/// The indentation of the long cells of a record.
const RECORD_INDENT: usize = 4;
/// Stands for a space at which no line may break.
const GLUE: char = '\u{a0}';
const UNITS: [&str; 12] = [
    "ms", "s", "min", "h", "d", "y", "year", "years", "node", "nodes", "MB", "GB",
];

impl Document {
    /// The text at the standard [`WIDTH`], for a reader whose terminal is unknown.
    pub fn terminal(&self) -> String {
        self.terminal_at(WIDTH)
    }

    /// The text without colours, for a terminal of `width` columns.
    pub fn terminal_at(&self, width: u16) -> String {
        let layout = Layout {
            width,
            wording: self.wording,
            grid: Grid::Ruled,
        };
        // Tables and headings stand apart; paragraphs follow each other directly.
        let groups = self.blocks.chunk_by(|a, b| {
            !matches!(
                (a, b),
                (Block::Table(_), _) | (_, Block::Table(_) | Block::Heading(_))
            )
        });
        let text = |group| layout.lines(group).iter().map(Line::plain).collect();
        groups.map(text).collect::<Vec<String>>().join("\n")
    }
}

/// A line of a terminal, escaped and wrapped.
pub(in crate::report) struct Line {
    style: Style,
    text: String,
}

impl Line {
    pub fn plain(&self) -> String {
        format!("{}\n", self.text)
    }

    pub fn coloured(&self) -> String {
        let Line { style, text } = self;
        format!("{style}{text}{style:#}\n")
    }
}

/// Everything but the blocks that decides their lines.
#[derive(Clone, Copy)]
pub(in crate::report) struct Layout {
    pub width: u16,
    pub wording: Wording,
    pub grid: Grid,
}

impl Layout {
    pub fn lines(self, blocks: &[Block]) -> Vec<Line> {
        let mut lines = Vec::new();
        for block in blocks {
            if matches!(block, Block::Records(table) if table.rows.is_empty()) {
                continue;
            }
            for (index, text) in self.text(block).split('\n').enumerate() {
                let (style, text) = (style(block, index), text.to_owned());
                lines.push(Line { style, text });
            }
        }
        lines
    }

    /// The lines of a block, without a line feed after the last.
    fn text(self, block: &Block) -> String {
        match block {
            Block::Heading(text)
            | Block::Paragraph(text)
            | Block::Aside(text)
            | Block::Note(text) => self.paragraph("", text, 0),
            Block::Verdict { text, .. } => self.sentence(&escape::terminal(text), 0),
            Block::Fact { label, text, role } => self.fact(label, text, *role),
            Block::ListItem(text) => self.paragraph("- ", text, 0),
            Block::Indented { depth, label, text } => self.paragraph(label, text, 2 * depth),
            Block::Table(table) => self.table(table),
            Block::Records(table) => self.records(table),
            Block::Verbatim(text) => escape::without_controls(text.trim_end()).into_owned(),
            Block::Gap => String::new(),
        }
    }

    /// Later lines begin where the label ends, and at least two columns deeper than the first.
    fn paragraph(self, label: &str, text: &str, indent: usize) -> String {
        let line = format!("{label}{text}");
        let hanging = indent + display_width(label).max(2);
        let lines = wrapped_to(self.width.into(), &escape::terminal(&line), indent, hanging);
        format!("{:indent$}{lines}", "")
    }

    fn fact(self, label: &str, text: &str, role: Role) -> String {
        let (text, indent) = (escape::terminal(text), display_width(label));
        if role == Role::Command {
            return format!("{label}{text}");
        }
        label.to_owned() + &self.sentence(&text, indent)
    }

    /// Wraps an escaped text that begins and continues at `indent`. A number stays with its unit.
    fn sentence(self, text: &str, indent: usize) -> String {
        let (mut joined, mut before) = (String::new(), None);
        for word in text.split(' ') {
            joined.extend(before.map(|before| {
                if belong_together(before, word) {
                    GLUE
                } else {
                    ' '
                }
            }));
            joined.push_str(word);
            before = Some(word);
        }
        wrapped_to(self.width.into(), &joined, indent, indent).replace(GLUE, " ")
    }

    fn records(self, table: &Table) -> String {
        let mut paragraphs = Vec::new();
        for row in table.body() {
            let texts = Vec::from_iter(row.iter().map(|cell| cell.text(self.wording)));
            let (short, long) = texts.split_at(table.header.len() - 1);
            paragraphs.push(self.paragraph("", &short.join("  "), 0));
            paragraphs.extend(
                long.iter()
                    .map(|cell| self.paragraph("", cell, RECORD_INDENT)),
            );
        }
        paragraphs.join("\n")
    }

    /// In a table that is too wide, intervals move below their values before any words are wrapped.
    fn table(self, table: &Table) -> String {
        let texts = |lines_of: &dyn Fn(&Cell) -> Vec<String>| -> Vec<Vec<String>> {
            let text = |cell: &Cell| {
                let lines = lines_of(cell);
                let text =
                    Vec::from_iter(lines.iter().map(|line| escape::terminal(line))).join("\n");
                // The choice must be found without colour.
                if cell.tone == Tone::Chosen {
                    format!("[{text}]")
                } else {
                    text
                }
            };
            let rows = [&table.header].into_iter().chain(table.body());
            rows.map(|row| row.iter().map(text).collect()).collect()
        };
        let mut rows = texts(&|cell| vec![cell.text(self.wording)]);
        if !self.grid.fits_unwrapped(&rows, self.width) {
            rows = texts(&|cell| cell.narrow_lines(self.wording));
        }
        self.grid
            .lines(&rows, &table.numeric, self.width)
            .join("\n")
    }
}

/// Whether two words are a figure with its unit or currency, or part of a size such as `2 + witness`.
fn belong_together(first: &str, second: &str) -> bool {
    let unit = second.split(|c: char| !c.is_ascii_alphabetic()).next();
    let unit = unit.unwrap_or_default();
    let is_currency = unit.len() == 3 && unit.chars().all(|c| c.is_ascii_uppercase());
    let is_unit = is_currency || second == "+" || UNITS.contains(&unit);
    first == "+" || is_unit && first.ends_with(|c: char| c.is_ascii_digit())
}

/// The style of the line of a block with this index.
fn style(block: &Block, line: usize) -> Style {
    match block {
        Block::Verdict {
            tone: Some(tone), ..
        } => Style::new().bold().fg_color(colour(*tone).map(Into::into)),
        Block::Table(_) if line == 0 => Style::new().bold(),
        Block::Aside(_) => Style::new().dimmed(),
        Block::Fact { role, .. } => match role {
            Role::Plain => Style::new(),
            Role::Caution => AnsiColor::Yellow.on_default(),
            Role::Aside => Style::new().dimmed(),
            Role::Command => AnsiColor::Cyan.on_default(),
        },
        _ => Style::new(),
    }
}

fn colour(tone: Tone) -> Option<AnsiColor> {
    match tone {
        Tone::Neutral => None,
        Tone::Good | Tone::Best | Tone::Chosen => Some(AnsiColor::Green),
        Tone::Bad => Some(AnsiColor::Red),
        Tone::Undecided => Some(AnsiColor::Yellow),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::report::document::cells;

    #[test]
    fn an_outline_entry_continues_after_its_label() {
        let long = "x".repeat(90);
        let mut document = Document::new(Wording::NEUTRAL);
        document.labelled("db    ".to_owned(), format!("{long} etcd"));
        assert_eq!(
            document.terminal_at(100),
            format!("  db    {long}\n        etcd\n")
        );
    }

    #[test]
    fn a_paragraph_and_a_table_follow_the_width() {
        let mut document = Document::new(Wording::NEUTRAL);
        document.line("가용성 ".repeat(40));
        document.table(["service", "remark"], [cells!["web", "word ".repeat(40)]]);
        for (width, narrower) in [(60, 40), (120, 100)] {
            let text = document.terminal_at(width);
            let (paragraph, table) = text.split_once("\n\n").expect("two blocks");
            for block in [paragraph, table] {
                let widest = block.lines().map(display_width).max().unwrap_or(0);
                assert!(widest > narrower && widest <= width.into(), "{text}");
            }
        }
        assert_ne!(document.terminal_at(60), document.terminal_at(120));
    }
}
