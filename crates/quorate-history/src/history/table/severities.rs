//! Severities in a record of nodes: a monitoring export lists alerts that are no outages.

use super::cells::{Column, Table};
use super::words;
use crate::diagnostic::{Diagnostic, message};
use crate::history::read;
use crate::sort::Sort;
use std::cmp::Reverse;
use std::collections::BTreeMap;

/// Severities that a message lists.
const LISTED: usize = 6;

pub(super) type Counts<'a> = BTreeMap<&'a str, usize>;

#[derive(Default)]
pub(super) struct Severities<'a> {
    kept: Counts<'a>,
    left_out: Counts<'a>,
}

impl<'a> Severities<'a> {
    /// Counts a row, and says whether it is an outage.
    pub fn keeps(&mut self, column: Option<&'a Column>, row: usize) -> bool {
        let Some(cell) = column.map(|column| column.cell(row)) else {
            return true;
        };
        let is_outage = !words::is_no_outage(cell);
        let counts = if is_outage {
            &mut self.kept
        } else {
            &mut self.left_out
        };
        *counts.entry(cell).or_default() += 1;
        is_outage
    }

    /// One warning for both findings, so that a summary shows them together. `is_named` says that
    /// the user chose the column, and so expects an effect.
    pub fn report(&self, table: &Table, is_named: bool) -> Result<Option<Diagnostic>, Diagnostic> {
        let diagnostic = match (self.left_out.len(), self.kept.len()) {
            (0, 0) => return Ok(None),
            (0, 1) if !is_named => return Ok(None),
            (0, _) => Diagnostic::warning("record-severities-all-count"),
            (_, 0) => Diagnostic::error("record-severities-no-outage"),
            (_, 1) => Diagnostic::warning("record-severities-left-out"),
            _ => Diagnostic::warning("record-severities-left-out-and-count"),
        };
        let diagnostic = table
            .about(diagnostic)
            .value("count", self.left_out.values().sum::<usize>())
            .value("left_out", listed(&self.left_out))
            .value("kept", listed(&self.kept));
        // Going on would present the record as one without failures.
        if self.kept.is_empty() {
            Err(diagnostic)
        } else {
            Ok(Some(diagnostic))
        }
    }
}

/// The most frequent cells with their counts.
pub(super) fn listed(counts: &Counts<'_>) -> Vec<Diagnostic> {
    let mut all = Vec::from_iter(counts);
    all.order_by_key(|(_, count)| Reverse(**count));
    let others: usize = all.iter().skip(LISTED).map(|(_, count)| **count).sum();
    let named = all.iter().take(LISTED).map(|(name, count)| {
        let text = if name.is_empty() {
            message("record-severity-empty")
        } else {
            message("record-severity-count").value("severity", read::excerpt(name))
        };
        text.value("count", count)
    });
    let others = (others > 0).then(|| message("record-severity-others").value("count", others));
    named.chain(others).collect()
}
