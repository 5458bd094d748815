//! The selection of rows by the text in any column.

use super::read::{examples, excerpt};
use super::time::folded;
use crate::diagnostic::Diagnostic;
use std::collections::BTreeSet;

/// The cells of a column that are kept for a message.
const EXAMPLES: usize = 6;

/// `COLUMN=A,B` or `COLUMN!=A,B`. Case and accents do not matter, and `*` stands for any text.
#[derive(Clone, Debug)]
pub struct Condition {
    pub(super) column: String,
    is_negated: bool,
    patterns: Vec<String>,
}

impl Condition {
    pub fn parse_all(texts: &[String]) -> Result<Vec<Condition>, Diagnostic> {
        texts.iter().map(|text| Condition::parse(text)).collect()
    }

    fn parse(text: &str) -> Result<Condition, Diagnostic> {
        let invalid = || Diagnostic::error("record-select-invalid").value("value", excerpt(text));
        let (left, values) = text.split_once('=').ok_or_else(invalid)?;
        let column = left.trim_end_matches('!').trim();
        if column.is_empty() {
            return Err(invalid());
        }
        // A value may hold a comma itself.
        let patterns = values.split(',').chain([values]);
        Ok(Condition {
            column: column.to_owned(),
            is_negated: left.ends_with('!'),
            patterns: patterns
                .map(|value| folded(value.trim()).collect())
                .collect(),
        })
    }
}

fn matches(pattern: &str, text: &str) -> bool {
    let Some((first, others)) = pattern.split_once('*') else {
        return pattern == text;
    };
    let (middle, last) = others.rsplit_once('*').unwrap_or(("", others));
    let inner = text
        .strip_prefix(first)
        .and_then(|rest| rest.strip_suffix(last));
    let mut parts = middle.split('*');
    inner.is_some_and(|inner| {
        parts
            .try_fold(inner, |rest, part| Some(rest.split_once(part)?.1))
            .is_some()
    })
}

/// Applies conditions to the rows of one file. `C` says where a column is.
pub(super) struct Selection<C> {
    conditions: Vec<Applied<C>>,
    kept: usize,
    left_out: usize,
}

struct Applied<C> {
    condition: Condition,
    column: C,
    is_matched: Vec<bool>,
    cells: BTreeSet<String>,
}

impl<C> Selection<C> {
    /// `find` gives the column of a name, or the error that there is none.
    pub fn new(
        conditions: &[Condition],
        find: impl Fn(&str) -> Result<C, Diagnostic>,
    ) -> Result<Selection<C>, Diagnostic> {
        let apply = |condition: &Condition| {
            Ok(Applied {
                column: find(&condition.column)?,
                is_matched: vec![false; condition.patterns.len()],
                cells: BTreeSet::new(),
                condition: condition.clone(),
            })
        };
        Ok(Selection {
            conditions: conditions.iter().map(apply).collect::<Result<_, _>>()?,
            kept: 0,
            left_out: 0,
        })
    }

    pub fn columns(&self) -> impl Iterator<Item = &C> {
        self.conditions.iter().map(|applied| &applied.column)
    }

    /// Counts a row, and says whether it is selected.
    pub fn keeps<T: AsRef<str>>(&mut self, cell: impl Fn(&C) -> T) -> bool {
        let mut is_kept = true;
        for applied in &mut self.conditions {
            let cell = cell(&applied.column);
            let text: String = folded(cell.as_ref()).collect();
            let mut is_listed = false;
            for (pattern, is_matched) in applied
                .condition
                .patterns
                .iter()
                .zip(&mut applied.is_matched)
            {
                let fits = matches(pattern, &text);
                *is_matched |= fits;
                is_listed |= fits;
            }
            if applied.cells.len() < EXAMPLES {
                applied.cells.insert(cell.as_ref().to_owned());
            }
            is_kept &= is_listed != applied.condition.is_negated;
        }
        self.kept += usize::from(is_kept);
        self.left_out += usize::from(!is_kept);
        is_kept
    }

    /// Says what was left out, and warns of values that no row has. It is an error if no row is
    /// left, because the record would look like one without failures.
    pub fn report(&self, file: &str) -> Result<Vec<Diagnostic>, Diagnostic> {
        let unmatched = self.conditions.iter().filter_map(|applied| {
            let (is_whole, is_matched) = applied.is_matched.split_last()?;
            let mut values = applied.condition.patterns.iter().zip(is_matched);
            let (value, _) = values.find(|(_, is_matched)| !**is_matched && !is_whole)?;
            let warning = Diagnostic::warning("record-select-unmatched").value("file", file);
            let warning = warning.value("column", excerpt(&applied.condition.column));
            let cells = examples(applied.cells.iter().map(String::as_str));
            Some(warning.value("value", excerpt(value)).value("cells", cells))
        });
        let mut diagnostics = Vec::from_iter(unmatched.filter(|_| self.kept + self.left_out > 0));
        let about = |note: Diagnostic| note.value("file", file).value("count", self.left_out);
        match (self.kept, self.left_out) {
            (_, 0) => {}
            (0, _) => {
                let none = about(Diagnostic::note("record-select-no-row"));
                let why = diagnostics.first().unwrap_or(&none);
                return Err(Diagnostic::error("record-select-none").value("why", why));
            }
            _ => diagnostics.push(about(Diagnostic::note("record-unselected"))),
        }
        Ok(diagnostics)
    }
}
