//! `ages`: the initial ages of parts.

use crate::scenario::ages::Ages;
use crate::scenario::document::Item;
use crate::scenario::error::Result;
use crate::scenario::reader::{self, Reader};

const AGES: [(&str, Ages); 2] = [("mixed", Ages::Mixed), ("new", Ages::New)];

/// Reads `ages` of a table, if it has it.
pub fn ages(table: &Reader<'_>) -> Result<Option<Ages>> {
    table.item("ages").map(word).transpose()
}

/// Reads the value of `ages`.
pub fn word(item: &Item) -> Result<Ages> {
    reader::word(item, &AGES)
}
