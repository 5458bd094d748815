//! From the bytes of files to a history. The content of a file decides how it is read, not its name.

use super::read::{MAX_BYTES, MAX_ROWS, too_large, too_many_rows, unused};
use super::samples::{Measured, SampleOptions};
use super::{History, ProbeLog, ReadOptions, Record, clean, logs, table};
use crate::diagnostic::Diagnostic;
use crate::scenario::encoding;
use crate::sort::Sort;
use encoding_rs::{EUC_KR, WINDOWS_1252};
use std::borrow::Cow;

/// Reads, merges and cleans files, each given by its name and its content.
pub fn history<'a>(
    files: impl IntoIterator<Item = (&'a str, &'a [u8])>,
    options: &ReadOptions,
) -> Result<History, Diagnostic> {
    let mut records = Vec::new();
    let (mut outages, mut archives) = (0, logs::Archives::default());
    for (name, bytes) in files {
        if bytes.len() as u64 > MAX_BYTES {
            return Err(too_large(name));
        }
        if bytes.starts_with(b"[") && text(bytes).is_some_and(|text| archives.add(name, &text)) {
            continue;
        }
        for record in records_of(name, bytes, options)? {
            outages += record.outages.len();
            records.push(record);
        }
        if outages > MAX_ROWS {
            return Err(too_many_rows(name));
        }
    }
    for (name, text) in archives.joined() {
        records.extend(records_of(name, text.as_bytes(), options)?);
    }
    clean::history(records, options)
}

/// What a file says: one record, or one for each sheet of a workbook.
fn records_of(name: &str, bytes: &[u8], options: &ReadOptions) -> Result<Vec<Record>, Diagnostic> {
    if table::is_workbook(bytes) {
        return table::read_workbook(name, bytes, options);
    }
    let text =
        text(bytes).ok_or_else(|| Diagnostic::error("record-not-text").value("file", name))?;
    let log = logs::read(name, &text, options);
    let mut record = log.unwrap_or_else(|| table::read_text(name, &text, options))?;
    if options.sheet.is_some() {
        record.diagnostics.push(unused(name, "sheet"));
    }
    Ok(vec![record])
}

/// The time series in a file.
pub fn samples(name: &str, bytes: &[u8], options: &SampleOptions) -> Result<Measured, Diagnostic> {
    if bytes.len() as u64 > MAX_BYTES {
        return Err(too_large(name));
    }
    if table::is_workbook(bytes) {
        return table::workbook_samples(name, bytes, options);
    }
    let text =
        text(bytes).ok_or_else(|| Diagnostic::error("record-not-text").value("file", name))?;
    let query = logs::read_samples(name, &text, options);
    let mut measured = query.unwrap_or_else(|| table::text_samples(name, &text, options))?;
    if options.read.sheet.is_some() {
        measured.diagnostics.push(unused(name, "sheet"));
    }
    Ok(measured)
}

/// The probes in a table or a saved query. The `value_column` is that of the success.
pub fn probes(
    name: &str,
    bytes: &[u8],
    options: &SampleOptions,
    timeout_s: f64,
) -> Result<ProbeLog, Diagnostic> {
    if bytes.len() as u64 > MAX_BYTES {
        return Err(too_large(name));
    }
    let text =
        text(bytes).ok_or_else(|| Diagnostic::error("probes-no-table").value("file", name))?;
    let query = logs::read_probes(name, &text, options);
    let mut log = query.unwrap_or_else(|| table::text_probes(name, &text, options, timeout_s))?;
    log.probes.order_by(|a, b| a.0.total_cmp(&b.0));
    match log.probes[..] {
        [(first_s, _), .., (last_s, _)] if first_s < last_s => Ok(log),
        _ => Err(Diagnostic::error("probes-too-few").value("file", name)),
    }
}

/// The text of a file in UTF-8, UTF-16, CP949 or CP1252; none if it is not text.
fn text(bytes: &[u8]) -> Option<Cow<'_, str>> {
    let bytes = bytes.strip_prefix(b"\xef\xbb\xbf").unwrap_or(bytes);
    let is_wide = matches!(
        bytes,
        [0xff, 0xfe, ..] | [0xfe, 0xff, ..] | [0, ..] | [_, 0, ..]
    );
    let text = match std::str::from_utf8(bytes) {
        _ if is_wide => Cow::Owned(encoding::text(bytes.to_vec()).ok()?),
        Ok(text) => Cow::Borrowed(text),
        Err(error) => in_code_page(bytes, error.valid_up_to()),
    };
    let is_binary = text.bytes().take(4096).any(|byte| byte == 0);
    // Classic Mac OS ends lines with a lone CR.
    let text = if !text.contains('\n') && text.contains('\r') {
        Cow::Owned(text.replace('\r', "\n"))
    } else {
        text
    };
    (!is_binary).then_some(text)
}

/// Trying each code page in turn would hold several copies of a large file, so the bytes decide:
/// a Korean syllable is two high bytes, and an accented letter is one among plain ones.
fn in_code_page(bytes: &[u8], valid_as_utf_8: usize) -> Cow<'_, str> {
    let high = |bytes: &[u8]| bytes.iter().filter(|byte| !byte.is_ascii()).count();
    if high(&bytes[..valid_as_utf_8]) >= 8 {
        return String::from_utf8_lossy(bytes);
    }
    let runs = bytes.split(u8::is_ascii).filter(|run| run.len() > 1);
    let is_paired = 2 * runs.map(<[u8]>::len).sum::<usize>() > high(bytes);
    let korean = || EUC_KR.decode_without_bom_handling_and_without_replacement(bytes);
    let korean = is_paired.then(korean).flatten();
    korean.unwrap_or_else(|| WINDOWS_1252.decode_without_bom_handling(bytes).0)
}
