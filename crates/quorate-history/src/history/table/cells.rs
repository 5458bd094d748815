//! A table without its title: the header row, and the cells of the columns that may matter.

use super::header::{Header, Role};
use super::words;
use crate::diagnostic::Diagnostic;
use crate::history::selection::Selection;
use crate::history::time::{Stamp, duration, number, time_of_day_s};
use crate::history::{ReadOptions, read};
use csv::StringRecord;

/// The header is looked for in this many rows that are not empty.
pub(super) const TOP_ROWS: usize = 50;
/// The number of cells sampled to infer the kind of a column.
pub(super) const SAMPLE: usize = 200;

/// The most cells of a table that keeps all its columns.
const MAX_CELLS: usize = 10 * read::MAX_ROWS;

/// Where rows come from.
pub(super) trait Rows {
    /// Whether a row with more cells than the header has been split in the wrong places.
    const IS_DELIMITED: bool;

    /// Fills in the next row and returns its line.
    fn next_row(&mut self, row: &mut StringRecord) -> Result<Option<u32>, Diagnostic>;
}

/// How much a row looks like a header. More roles win, then more names.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Likeness {
    roles: usize,
    pub names: usize,
}

/// The first rows of a table.
pub(super) struct Top {
    rows: Vec<(u32, StringRecord)>,
    /// The row that is most like a header.
    header: usize,
    pub likeness: Likeness,
    /// Whether it names a start, and an end, a duration or a state.
    pub lists_outages: bool,
}

impl Top {
    pub fn of(source: &mut impl Rows, options: &ReadOptions) -> Result<Top, Diagnostic> {
        let mut top = Top {
            rows: Vec::new(),
            header: 0,
            likeness: Likeness::default(),
            lists_outages: false,
        };
        let mut row = StringRecord::new();
        while top.rows.len() < TOP_ROWS {
            let Some(line) = source.next_row(&mut row)? else {
                break;
            };
            let cells: Vec<&str> = row
                .iter()
                .map(trimmed)
                .filter(|cell| !cell.is_empty())
                .collect();
            if cells.is_empty() {
                continue;
            }
            // `From: 2023-01-01 | To: 2026-01-01` is a title, not a header.
            let has_dates = cells.iter().any(|cell| Stamp::parse(cell).is_some());
            let headers = cells
                .iter()
                .filter(|_| !has_dates)
                .map(|cell| Header::new(cell));
            let headers: Vec<Header> = headers.collect();
            let has = |role| headers.iter().any(|header| fits(header, role, options));
            let roles = Role::ALL.into_iter().filter(|role| has(*role)).count();
            let ends = [Role::End, Role::Duration, Role::State];
            let lists_outages = cells.len() > 1 && has(Role::Start) && ends.into_iter().any(has);
            let likeness = Likeness {
                roles: if cells.len() > 1 { roles } else { 0 },
                names: headers.len(),
            };
            if (lists_outages, likeness) > (top.lists_outages, top.likeness) {
                (top.header, top.likeness) = (top.rows.len(), likeness);
                top.lists_outages = lists_outages;
            }
            top.rows.push((line, row.clone()));
            if has_dates && top.lists_outages && top.likeness.roles > 2 {
                break;
            }
        }
        Ok(top)
    }
}

/// Whether a column may have a role, by its name or by an option.
fn fits(header: &Header, role: Role, options: &ReadOptions) -> bool {
    let is_named =
        |name: &str| header.is_named(name) || name.split('+').any(|part| header.is_named(part));
    role.option(options).1.is_some_and(is_named) || header.rank(role).is_some()
}

/// A cell without the spaces and quotes around it, and without what keeps a spreadsheet from
/// converting it: `="0012"`, `'0012`.
pub(super) fn trimmed(cell: &str) -> &str {
    let cell = cell.trim_matches(|c: char| c.is_whitespace() || c == '\u{feff}' || c == '\u{200b}');
    let quoted = cell.strip_prefix("=\"").or(cell.strip_prefix('"'));
    let quoted = quoted.and_then(|rest| rest.strip_suffix('"'));
    quoted.unwrap_or(cell).trim_matches(['\'', ' '])
}

/// Whether a cell is empty or part of a horizontal rule, as in Markdown.
pub(super) fn is_rule(cell: &str) -> bool {
    cell.bytes().all(|byte| b"-=:+".contains(&byte))
}

/// What most cells of a column hold.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    Empty,
    Text,
    Number,
    /// `1d 2h`
    Length,
    /// `2:57`: a time of day or a length.
    Clock,
    Date,
    DateAndTime,
}

pub(super) struct Column {
    pub header: Header,
    /// Its position in the file, counting dropped columns.
    pub index: usize,
    pub kind: Kind,
    /// All cells in one allocation, and where each ends.
    text: String,
    ends: Vec<usize>,
}

impl Column {
    pub fn cell(&self, row: usize) -> &str {
        let start = row.checked_sub(1).map_or(0, |before| self.ends[before]);
        &self.text[start..self.ends[row]]
    }

    /// The cells that are not empty, with their rows.
    pub fn filled(&self) -> impl Iterator<Item = (usize, &str)> {
        let cells = (0..self.ends.len()).map(|row| (row, self.cell(row)));
        cells.filter(|(_, cell)| !cell.is_empty())
    }

    fn find_kind(&mut self, shapes: &[Shape]) {
        let is_data = |(row, cell): &(usize, &str)| {
            shapes[*row] == Shape::Data && !words::is_missing(cell) && !words::is_open(cell)
        };
        let mut has_time = false;
        let mut kind_of = |cell| match Stamp::parse(cell) {
            Some(stamp) => {
                has_time |= stamp.time_of_day_s.is_some_and(|time_s| time_s > 0.0);
                Kind::Date
            }
            None if number::any(cell).is_some() => Kind::Number,
            None if time_of_day_s(cell).is_some() => Kind::Clock,
            None if duration::seconds(cell).is_some() => Kind::Length,
            None => Kind::Text,
        };
        let sample = self.filled().filter(is_data).take(SAMPLE);
        let kinds: Vec<Kind> = sample.map(|(_, cell)| kind_of(cell)).collect();
        // A few readable cells are enough: the others are then errors, with their lines.
        let weight = |kind: &Kind| {
            let count = kinds.iter().filter(|other| *other == kind).count();
            count * if *kind == Kind::Text { 1 } else { 4 }
        };
        self.kind = match kinds.iter().copied().max_by_key(weight) {
            Some(Kind::Date) if has_time => Kind::DateAndTime,
            Some(kind) => kind,
            None => Kind::Empty,
        };
    }
}

/// What a row looks like before its times are read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Shape {
    Data,
    /// It begins with a word such as `Total`.
    Total,
    /// It has a single cell, as a subtitle or a footer does.
    Remark,
}

pub(super) struct Table<'a> {
    /// The file, and the sheet if there are several.
    pub file: &'a str,
    /// The names of all columns, including dropped ones.
    pub names: Vec<String>,
    pub columns: Vec<Column>,
    pub lines: Vec<u32>,
    pub shapes: Vec<Shape>,
    /// The columns by their index.
    pub selection: Selection<usize>,
}

impl<'a> Table<'a> {
    pub fn read<R: Rows>(
        file: &'a str,
        top: Top,
        source: &mut R,
        options: &ReadOptions,
    ) -> Result<Table<'a>, Diagnostic> {
        if top.rows.is_empty() {
            return Err(Diagnostic::error("record-empty").value("file", file));
        }
        if top.likeness.names < 2 {
            return Err(Diagnostic::error("record-no-header").value("file", file));
        }
        let names = top.rows[top.header].1.iter().map(trimmed);
        let names: Vec<String> = names.map(str::to_owned).collect();
        let mut table = Table::empty(file, names, options)?;
        let may_matter = |column: &Column| {
            let mut cells = top.rows.iter().filter_map(|(_, row)| row.get(column.index));
            Role::ALL
                .iter()
                .any(|role| fits(&column.header, *role, options))
                || cells.any(|cell| Stamp::parse(trimmed(cell)).is_some())
        };
        table.columns.retain(may_matter);
        // Without these columns, all that follows is the error that says so.
        let is_strict = R::IS_DELIMITED && top.lists_outages;
        for (line, row) in &top.rows[top.header + 1..] {
            table.push(*line, row, is_strict)?;
        }
        let mut row = StringRecord::new();
        while top.lists_outages
            && let Some(line) = source.next_row(&mut row)?
        {
            table.push(line, &row, is_strict)?;
        }
        for column in &mut table.columns {
            column.find_kind(&table.shapes);
        }
        Ok(table)
    }

    /// A table with all its columns. `first` are the rows that were read to find the header.
    pub fn whole<R: Rows>(
        file: &'a str,
        names: Vec<String>,
        first: &[(u32, StringRecord)],
        source: &mut R,
        options: &ReadOptions,
    ) -> Result<Table<'a>, Diagnostic> {
        let mut table = Table::empty(file, names, options)?;
        for (line, row) in first {
            table.push(*line, row, R::IS_DELIMITED)?;
        }
        let mut row = StringRecord::new();
        while let Some(line) = source.next_row(&mut row)? {
            if table.lines.len() * table.columns.len() > MAX_CELLS {
                let error = table.about(Diagnostic::error("series-too-many-cells"));
                return Err(error.value("limit", MAX_CELLS));
            }
            table.push(line, &row, R::IS_DELIMITED)?;
        }
        for column in &mut table.columns {
            column.find_kind(&table.shapes);
        }
        Ok(table)
    }

    fn empty(
        file: &'a str,
        names: Vec<String>,
        options: &ReadOptions,
    ) -> Result<Table<'a>, Diagnostic> {
        let column = |(index, name): (usize, &String)| Column {
            header: Header::new(name),
            index,
            kind: Kind::Empty,
            text: String::new(),
            ends: Vec::new(),
        };
        let columns = Vec::from_iter(names.iter().enumerate().map(column));
        let find = |name: &str| {
            let index = columns
                .iter()
                .position(|column| column.header.is_named(name));
            index.ok_or_else(|| {
                let error = Diagnostic::error("record-no-such-column").value("file", file);
                let error = error
                    .value("option", "select")
                    .value("name", read::excerpt(name));
                error.value("columns", listed(&names))
            })
        };
        Ok(Table {
            file,
            selection: Selection::new(&options.select, find)?,
            columns,
            names,
            lines: Vec::new(),
            shapes: Vec::new(),
        })
    }

    fn push(&mut self, line: u32, row: &StringRecord, is_strict: bool) -> Result<(), Diagnostic> {
        let mut filled = row.iter().map(trimmed).filter(|cell| !is_rule(cell));
        let Some(first) = filled.next() else {
            return Ok(());
        };
        // Exports that were joined repeat their header.
        if row
            .iter()
            .map(trimmed)
            .eq(self.names.iter().map(String::as_str))
        {
            return Ok(());
        }
        let is_one_cell = filled.next().is_none();
        let mut pieces = first.split([',', ';', '\t', '|']).map(trimmed);
        let is_time =
            |piece| Stamp::parse(piece).is_some_and(|stamp| stamp.time_of_day_s.is_some());
        if is_strict && is_one_cell && pieces.clone().count() > 2 && pieces.any(is_time) {
            let error = self.about(Diagnostic::error("record-row-not-split"));
            return Err(error.value("line", line));
        }
        let shape = if words::is_total(first) {
            Shape::Total
        } else if is_one_cell || first.starts_with("# ") || first.starts_with("//") {
            Shape::Remark
        } else {
            Shape::Data
        };
        let mut beyond = row.iter().skip(self.names.len());
        if is_strict && shape == Shape::Data && beyond.any(|cell| !trimmed(cell).is_empty()) {
            return Err(Diagnostic::error("record-row-too-long")
                .value("file", self.file)
                .value("line", line)
                .value("cells", row.len())
                .value("columns", self.names.len()));
        }
        let cell = |index: &usize| trimmed(row.get(*index).unwrap_or_default());
        if shape == Shape::Data && !self.selection.keeps(cell) {
            return Ok(());
        }
        if self.lines.len() == read::MAX_ROWS {
            return Err(read::too_many_rows(self.file));
        }
        for column in &mut self.columns {
            column.text += cell(&column.index);
            column.ends.push(column.text.len());
        }
        self.lines.push(line);
        self.shapes.push(shape);
        Ok(())
    }

    /// Adds the file.
    pub fn about(&self, diagnostic: Diagnostic) -> Diagnostic {
        diagnostic.value("file", self.file)
    }

    /// Adds the file, the line, the column and the text of a cell.
    pub fn at(&self, diagnostic: Diagnostic, column: &Column, row: usize) -> Diagnostic {
        self.about(diagnostic)
            .value("line", self.lines[row])
            .value("column", read::excerpt(&column.header.name))
            .value("text", read::excerpt(column.cell(row)))
    }

    /// Adds the file and the names of its columns.
    pub fn listing(&self, diagnostic: Diagnostic) -> Diagnostic {
        self.about(diagnostic).value("columns", listed(&self.names))
    }
}

fn listed(names: &[String]) -> Vec<String> {
    let names = names.iter().filter(|name| !name.is_empty());
    read::quoted(names.map(String::as_str), 40)
}
