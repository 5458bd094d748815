//! Layout that all text reports share: the table style, column widths and line wrapping.

use crate::diagnostic::wrap::wrapped_to;
pub use crate::diagnostic::wrap::{WIDTH, display_width, wrapped};
use crate::diagnostic::{Diagnostic, message};
use crate::runner::RunOutcome;
use comfy_table::{Cell, Column, ColumnConstraint, LineStyle, Table, TableStyle, Width};

/// Names in a sentence at most.
const LISTED: usize = 3;

/// The first few items, and the number of the others.
pub(crate) fn listed(items: &[impl serde::Serialize]) -> Diagnostic {
    match items.len().saturating_sub(LISTED) {
        0 | 1 => message("list-whole").value("items", items),
        more => (message("list-cut").value("items", &items[..LISTED])).value("more", more),
    }
}

/// Narrows the widest columns until the table is at most `width` characters wide.
///
/// A column with [`ColumnConstraint::ContentWidth`] is never wrapped, and one with a fixed
/// [`ColumnConstraint::UpperBoundary`] starts at that width. No column gets narrower than its
/// longest word, so a table of long names may exceed `width`. Set the padding first.
pub(crate) fn fit(table: &mut Table, width: u16) {
    let mut columns: Vec<Fitted> = (table.column_iter())
        .map(|column| Fitted::new(table, column))
        .collect();
    let padding = table.column_iter().map(Column::padding_width);
    let separators = columns.len().saturating_sub(1);
    let room =
        usize::from(width).saturating_sub(padding.map(usize::from).sum::<usize>() + separators);
    while columns.iter().map(|column| column.width).sum::<usize>() > room {
        let shrinkable = columns
            .iter_mut()
            .filter(|column| column.width > column.minimum);
        let Some(widest) = shrinkable.max_by_key(|column| column.width) else {
            break;
        };
        widest.wrap_at(widest.width - 1);
    }
    for (column, fitted) in table.column_iter_mut().zip(columns) {
        let width = u16::try_from(fitted.width).unwrap_or(u16::MAX);
        let padded = width.saturating_add(column.padding_width());
        column.set_constraint(ColumnConstraint::Absolute(Width::Fixed(padded)));
    }
}

/// A column while its width is chosen. Widths exclude the padding.
struct Fitted {
    /// The width of each word, for each line of each cell.
    lines: Vec<Vec<usize>>,
    minimum: usize,
    width: usize,
}

impl Fitted {
    fn new(table: &Table, column: &Column) -> Fitted {
        let cells = table.column_cells_with_header_iter(column.index).flatten();
        let contents: Vec<String> = cells.map(Cell::content).collect();
        let lines = contents.iter().flat_map(|content| content.lines());
        let mut fitted = Fitted {
            lines: lines.map(word_widths).collect(),
            minimum: 0,
            width: 0,
        };
        fitted.minimum = fitted.lines.iter().flatten().copied().fold(1, usize::max);
        fitted.wrap_at(usize::MAX);
        match column.constraint() {
            Some(ColumnConstraint::ContentWidth) => fitted.minimum = fitted.width,
            Some(ColumnConstraint::UpperBoundary(Width::Fixed(limit))) => {
                let limit = usize::from(limit.saturating_sub(column.padding_width()));
                fitted.wrap_at(limit.max(fitted.minimum));
            }
            _ => {}
        }
        fitted
    }

    /// Takes the width of the longest line that wrapping at `limit` leaves.
    fn wrap_at(&mut self, limit: usize) {
        self.width = self.minimum;
        for words in &self.lines {
            let mut line: Option<usize> = None;
            for word in words {
                let longer = line.map(|line| line + 1 + word);
                let length = longer.filter(|longer| *longer <= limit).unwrap_or(*word);
                self.width = self.width.max(length);
                line = Some(length);
            }
        }
    }
}

/// The display width of each word of a line. An indent counts as part of the first word.
fn word_widths(line: &str) -> Vec<usize> {
    let text = line.trim_start_matches(' ');
    let mut widths: Vec<usize> = text.split(' ').map(display_width).collect();
    widths[0] += line.len() - text.len();
    widths
}

/// Lines no longer than a table, broken between words; what is continued is indented.
pub fn folded(text: &str) -> String {
    folded_to(WIDTH.into(), text)
}

/// The same for lines of another length.
pub(in crate::report) fn folded_to(width: usize, text: &str) -> String {
    text.lines()
        .map(|line| wrapped_to(width, line, 0, 2) + "\n")
        .collect()
}

/// All service names in the order in which they first appear.
pub(in crate::report) fn all_services(designs: &[RunOutcome]) -> Vec<&str> {
    let mut names: Vec<&str> = Vec::new();
    for (name, _) in designs.iter().flat_map(|design| &design.services) {
        if !names.contains(&name.as_str()) {
            names.push(name);
        }
    }
    names
}

/// A table with a line under its header and at its ends.
pub fn plain_table() -> Table {
    let line = || LineStyle::none().fill('-').junction('-');
    let mut table = Table::new();
    table.load_style(
        TableStyle::new()
            .top_border(line())
            .header_separator(line())
            .bottom_border(line()),
    );
    table
}

#[cfg(test)]
mod tests {
    use super::*;

    fn fitted(row: [&str; 3], width: u16) -> String {
        let mut table = plain_table();
        table.set_header(["service", "availability", "remark"]);
        table.add_row(row);
        fit(&mut table, width);
        table.to_string()
    }

    #[test]
    fn words_stay_whole_at_every_width() {
        let row = [
            "웹서버-frontend",
            "99.9999999999%",
            "wraps between the words of a cell",
        ];
        for width in 1..=100 {
            let text = fitted(row, width);
            let printed: Vec<&str> = text.split_whitespace().collect();
            let words = row.iter().flat_map(|cell| cell.split(' '));
            for word in words.chain(["service", "availability", "remark"]) {
                assert!(printed.contains(&word), "{word} at {width}:\n{text}");
            }
            // The longest words are 15, 14 and 7 wide, with 6 of padding and 2 separators.
            let border = text.lines().next().expect("a border").len();
            assert!(border <= usize::from(width).max(44), "{width}:\n{text}");
        }
    }
}
