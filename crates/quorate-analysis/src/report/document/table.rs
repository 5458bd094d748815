//! The table of all documents, summaries and reports.

use super::{Block, Cell};
use quorate_core::diagnostic::Wording;

#[derive(Clone, Debug, Default)]
pub struct Table {
    /// May be empty.
    pub title: String,
    pub header: Vec<Cell>,
    /// A row may be shorter than the header. Long tables are cut from the end, so put important
    /// rows first.
    pub rows: Vec<Vec<Cell>>,
    /// Rows at the end, which a report sets apart.
    pub foot: Vec<Vec<Cell>>,
    /// The indices of the columns that are aligned to the right, in ascending order.
    pub numeric: Vec<usize>,
    /// The length of a bar for each row, from 0 to 1; empty for a plain table.
    pub bars: Vec<f64>,
    /// Lines directly below the table: marks, units, sample size.
    pub legend: Vec<String>,
}

impl Table {
    pub fn new(header: Vec<Cell>, rows: Vec<Vec<Cell>>) -> Table {
        Table {
            header,
            rows,
            ..Table::default()
        }
    }

    /// A table with a finished header, whose rows may have units of time that are not yet translated.
    pub fn of_texts(header: Vec<String>, rows: Vec<Vec<String>>) -> Table {
        let cells = |row: Vec<String>| row.into_iter().map(Cell::from).collect();
        Table::new(
            header.into_iter().map(Cell::new).collect(),
            rows.into_iter().map(cells).collect(),
        )
    }

    /// Makes all columns numeric but the first `count`.
    pub(crate) fn with_text_columns(mut self, count: usize) -> Table {
        self.numeric = (count..self.header.len()).collect();
        self
    }

    /// The number of columns before the first numeric one. The first column always has words.
    pub(crate) fn text_columns(&self) -> usize {
        let first_numeric = self.numeric.first().copied();
        first_numeric.unwrap_or(self.header.len()).max(1)
    }

    /// Whether a cell has the mark ` *`, which the legend then has to explain.
    pub fn has_marks(&self) -> bool {
        let mut cells = self.rows.iter().flatten();
        cells.any(|cell| cell.text(Wording::NEUTRAL).ends_with(" *"))
    }

    /// Only the first `count` rows, but in any case the one that is `kept`, in place of the last.
    pub(crate) fn first_rows(&self, count: usize, kept: Option<usize>) -> Table {
        let last = kept.unwrap_or_default().max(count - 1);
        self.filtered(|row| row < count - 1 || row == last)
    }

    /// Only the rows whose index passes a test.
    pub(crate) fn filtered(&self, is_kept: impl Fn(usize) -> bool) -> Table {
        let kept = || (0..self.rows.len()).filter(|row| is_kept(*row));
        Table {
            rows: kept().map(|row| self.rows[row].clone()).collect(),
            bars: kept()
                .filter_map(|row| self.bars.get(row).copied())
                .collect(),
            ..self.clone()
        }
    }

    /// With its rows as columns. All rows must be as long as the header.
    pub(crate) fn transposed(self) -> Table {
        let line = |column: usize| {
            let lines = [&self.header].into_iter().chain(&self.rows);
            Vec::from_iter(lines.map(|cells| cells[column].clone()))
        };
        Table {
            legend: self.legend.clone(),
            ..Table::new(line(0), (1..self.header.len()).map(line).collect())
        }
    }

    /// The rows, and then the foot.
    pub(super) fn body(&self) -> impl Iterator<Item = &Vec<Cell>> {
        self.rows.iter().chain(&self.foot)
    }

    /// The title, the cells, a `remark` on the rows, and the legend, for a layout that flows.
    pub(in crate::report) fn into_blocks(mut self, remark: Option<String>) -> Vec<Block> {
        let title = std::mem::take(&mut self.title);
        let legend = std::mem::take(&mut self.legend);
        let mut blocks = Vec::from_iter((!title.is_empty()).then_some(Block::Paragraph(title)));
        blocks.push(Block::Table(self));
        blocks.extend(remark.map(Block::Paragraph));
        let legend = legend.into_iter().filter(|line| !line.is_empty());
        blocks.extend(legend.map(Block::Aside));
        blocks
    }
}
