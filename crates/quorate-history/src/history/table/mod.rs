//! Tables of outages as ticket systems and spreadsheets save them.
//!
//! A source gives rows. [`cells`] finds the header and keeps the columns that may matter,
//! [`layout`] says which holds what, [`conventions`] decides how dates and numbers are written, and
//! [`outages`] reads the rows. [`samples`] reads tables of values over time from the same sources,
//! and [`probes`] a client's log.

mod cautions;
mod cells;
mod conventions;
mod delimited;
pub(super) mod header;
mod layout;
mod outages;
mod probes;
mod sample_columns;
mod samples;
mod severities;
mod states;
#[cfg(test)]
mod tests;
mod times;
mod words;
mod workbook;

pub(super) use delimited::read_text;
pub(super) use probes::text_probes;
pub(super) use samples::{text_samples, workbook_samples};
pub(super) use words::{is_success, names_present};
pub(super) use workbook::{is_workbook, read_workbook};
