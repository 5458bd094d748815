//! Fits the columns of a table to the width of a terminal.
//!
//! Each column starts at its full width. The widest is then wrapped, one step at a time, until the
//! table fits, so that short columns such as numbers stay on one line. A table that still does not
//! fit continues below, with its first column repeated.

use comfy_table::{CellAlignment, ColumnConstraint, LineStyle, TableStyle, Width};
use quorate_core::diagnostic::wrap::display_width;

/// A cell of at most this width, such as `99.9 to 100 h`, is a figure, and is not wrapped in a summary.
const FIGURE_WIDTH: usize = 13;

/// How the cells of a table are set apart.
#[derive(Clone, Copy, Debug)]
pub(in crate::report) enum Grid {
    /// Narrow gaps, for the many columns of details, and a rule below the header.
    Ruled,
    /// Wide gaps and no rule, which would cost a summary a line.
    Open,
}

impl Grid {
    /// The spaces between columns.
    fn gap(self) -> u16 {
        match self {
            Grid::Ruled => 2,
            Grid::Open => 3,
        }
    }

    fn style(self) -> TableStyle {
        match self {
            Grid::Ruled => TableStyle::new().header_separator(LineStyle::none().fill('-')),
            Grid::Open => TableStyle::new(),
        }
    }

    fn fits(self, column_widths: impl ExactSizeIterator<Item = usize>, width: u16) -> bool {
        // A style with rules counts one more space in each gap.
        let gap = self.gap() + u16::from(matches!(self, Grid::Ruled));
        let gaps = usize::from(gap) * column_widths.len().saturating_sub(1);
        column_widths.sum::<usize>() + gaps <= width.into()
    }

    /// Whether all columns of escaped `rows` fit without wrapping.
    pub(super) fn fits_unwrapped(self, rows: &[Vec<String>], width: u16) -> bool {
        self.fits(self.columns(rows).iter().map(|column| column.width), width)
    }

    /// How many leading columns fit with each cell on one line.
    pub(in crate::report) fn fitting_columns(self, rows: &[Vec<String>], width: u16) -> usize {
        let widest = |column: usize| {
            let widths = rows.iter().map(|row| display_width(&row[column]));
            widths.max().unwrap_or(0)
        };
        let fits = |count: &usize| self.fits((0..*count).map(widest), width);
        let all = rows.first().map_or(0, Vec::len);
        (1..=all).take_while(fits).count()
    }

    /// Lays out escaped `rows`, of which the first is the header. No column gets narrower than its
    /// longest word, so a table of long names may stay too wide.
    pub(super) fn lines(self, rows: &[Vec<String>], numeric: &[usize], width: u16) -> Vec<String> {
        let columns = self.columns(rows);
        let fits = |part: &[usize]| {
            let min_widths = part.iter().map(|index| columns[*index].min_width);
            self.fits(min_widths, width)
        };
        let mut parts = vec![vec![0]];
        for index in 1..columns.len() {
            let last = parts.len() - 1;
            let longer = [&parts[last][..], &[index]].concat();
            // A new part is of no use if the column does not fit there either.
            if fits(&longer) || !fits(&[0, index]) {
                parts[last] = longer;
            } else {
                parts.push(vec![0, index]);
            }
        }
        let lines_of = |part: &Vec<usize>| {
            let cells = |row: &Vec<String>| {
                Vec::from_iter(part.iter().filter_map(|index| row.get(*index).cloned()))
            };
            let numeric = (0..part.len()).filter(|position| numeric.contains(&part[*position]));
            let rows = Vec::from_iter(rows.iter().map(cells));
            self.lines_of_part(&rows, &Vec::from_iter(numeric), width)
        };
        Vec::from_iter(parts.iter().map(lines_of)).join(&String::new())
    }

    fn lines_of_part(self, rows: &[Vec<String>], numeric: &[usize], width: u16) -> Vec<String> {
        let mut columns = self.columns(rows);
        while !self.fits(columns.iter().map(|column| column.width), width) {
            let shrinkable = columns
                .iter_mut()
                .filter(|column| column.width > column.min_width);
            let Some(widest) = shrinkable.max_by_key(|column| column.width) else {
                break;
            };
            widest.wrap_at(widest.width - 1);
        }
        let mut table = comfy_table::Table::new();
        table.load_style(self.style());
        table.set_header(&rows[0]).add_rows(&rows[1..]);
        for (index, column) in table.column_iter_mut().enumerate() {
            let padding = if index + 1 == columns.len() {
                0
            } else {
                self.gap()
            };
            let width = u16::try_from(columns[index].width).unwrap_or(u16::MAX);
            column.set_padding((0, padding));
            column.set_constraint(ColumnConstraint::Absolute(Width::Fixed(
                width.saturating_add(padding),
            )));
            if numeric.contains(&index) {
                column.set_cell_alignment(CellAlignment::Right);
            }
        }
        table
            .lines()
            .map(|line| line.trim_end().to_owned())
            .collect()
    }

    /// The columns at their full widths.
    fn columns(self, rows: &[Vec<String>]) -> Vec<Column> {
        let column = |index: usize| {
            let cells = || rows.iter().filter_map(|row| row.get(index));
            let lines = Vec::from_iter(cells().flat_map(|cell| cell.lines()).map(word_widths));
            let figures = cells().map(|cell| display_width(cell));
            let figures =
                figures.filter(|width| matches!(self, Grid::Open) && *width <= FIGURE_WIDTH);
            let unbroken = lines.iter().flatten().copied().chain(figures);
            let mut column = Column {
                min_width: unbroken.fold(1, usize::max),
                lines,
                width: 0,
            };
            column.wrap_at(usize::MAX);
            column
        };
        let count = rows.iter().map(Vec::len).max().unwrap_or(0);
        (0..count).map(column).collect()
    }
}

/// A column while its width is chosen.
struct Column {
    /// The width of each word, for each line of each cell.
    lines: Vec<Vec<usize>>,
    min_width: usize,
    width: usize,
}

impl Column {
    /// Takes the width of the longest line that wrapping at `limit` leaves.
    fn wrap_at(&mut self, limit: usize) {
        self.width = self.min_width;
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_table_that_is_too_wide_continues_below_with_its_first_column() {
        let row = |title: &str, cell: &str| {
            let cells = (0..8).map(|number| format!("{number} {cell}"));
            Vec::from_iter([title.to_owned()].into_iter().chain(cells))
        };
        let rows = [row("write", "nodes"), row("Downtime", "minutes")];
        let lines = Grid::Open.lines(&rows, &[], 60);
        assert!(lines.iter().all(|line| display_width(line) <= 60));
        assert_eq!(lines.len(), 5, "{lines:?}");
        assert!(lines[4].starts_with("Downtime   4 minutes") && lines[4].ends_with("7 minutes"));
    }

    #[test]
    fn words_stay_whole_at_every_width() {
        for taken in 1..=100 {
            let row = [
                &"x".repeat(taken),
                "웹서버-frontend",
                "99.9999999999%",
                "wraps between the words of a cell",
            ];
            let rows = [["x", "service", "availability", "remark"], row]
                .map(|row| row.map(str::to_owned).to_vec());
            let text = Grid::Open.lines(&rows, &[], 100).join("\n");
            for word in rows.iter().flatten().flat_map(|cell| cell.split(' ')) {
                assert!(
                    text.split_whitespace().any(|printed| printed == word),
                    "{text}"
                );
            }
            // The longest words of the other columns take 15, 14 and 7, and the gaps 9.
            assert!(
                text.lines()
                    .all(|line| display_width(line) <= (taken + 45).max(100)),
                "{text}"
            );
        }
    }
}
