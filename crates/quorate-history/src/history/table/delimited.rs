//! Tables as text: CSV, TSV and their relatives.

use super::cells::{Rows, Table, Top};
use super::outages;
use crate::diagnostic::Diagnostic;
use crate::history::{ReadOptions, Record};
use csv::{ReaderBuilder, StringRecord};

const SEPARATORS: [u8; 4] = *b",;\t|";

/// The record in a text with a header row.
pub(crate) fn read_text(
    file: &str,
    text: &str,
    options: &ReadOptions,
) -> Result<Record, Diagnostic> {
    // Excel's way to state the separator.
    let stated = match text.trim_start_matches('"').as_bytes() {
        [b's' | b'S', b'e' | b'E', b'p' | b'P', b'=', separator, ..] if separator.is_ascii() => {
            Some([*separator])
        }
        _ => None,
    };
    let separators = stated.as_ref().map_or(&SEPARATORS[..], |byte| &byte[..]);
    let likeness = |separator: &u8| {
        // An open quote is an error only once the separator is known.
        let top = Top::of(&mut Delimited::new(file, text, *separator, false), options).ok()?;
        Some((top.lists_outages, top.likeness))
    };
    let separator = separators.iter().rev().copied().max_by_key(likeness);
    let separator = separator.unwrap_or(b',');
    let mut rows = Delimited::new(file, text, separator, true);
    let top = Top::of(&mut rows, options)?;
    let table = Table::read(file, top, &mut rows, options)?;
    outages::record(&table, options, separator == b',')
}

pub(super) struct Delimited<'a> {
    file: &'a str,
    text: &'a [u8],
    reader: csv::Reader<&'a [u8]>,
    checks_quotes: bool,
    /// The offset of the next row, and the line there.
    offset: usize,
    line: usize,
}

impl<'a> Delimited<'a> {
    pub fn new(file: &'a str, text: &'a str, separator: u8, checks_quotes: bool) -> Delimited<'a> {
        let mut builder = ReaderBuilder::new();
        builder
            .delimiter(separator)
            .has_headers(false)
            .flexible(true);
        Delimited {
            file,
            text: text.as_bytes(),
            reader: builder.from_reader(text.as_bytes()),
            checks_quotes,
            offset: 0,
            line: 1,
        }
    }
}

impl Rows for Delimited<'_> {
    const IS_DELIMITED: bool = true;

    fn next_row(&mut self, row: &mut StringRecord) -> Result<Option<u32>, Diagnostic> {
        let unreadable = |_| Diagnostic::error("record-not-text").value("file", self.file);
        if !self.reader.read_record(row).map_err(unreadable)? {
            return Ok(None);
        }
        let end = (self.reader.position().byte() as usize).min(self.text.len());
        let raw = &self.text[self.offset.min(end)..end];
        let count = |bytes: &[u8], wanted| bytes.iter().filter(|byte| **byte == wanted).count();
        // The reader's own line numbers ignore the empty lines before a row.
        let blank = raw.iter().take_while(|byte| b"\r\n".contains(byte)).count();
        let line = self.line + count(&raw[..blank], b'\n');
        (self.offset, self.line) = (end, self.line + count(raw, b'\n'));
        // A quote that is never closed would swallow the rows after it.
        if self.checks_quotes && row.as_slice().contains('\n') && count(raw, b'"') % 2 == 1 {
            let error = Diagnostic::error("record-open-quote").value("file", self.file);
            return Err(error.value("line", line));
        }
        Ok(Some(line as u32))
    }
}
