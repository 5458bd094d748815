//! Presents results to people and to scripts, independently of how they were computed.
//!
//! `text` has the wording, `document` its layout, `files` the machine-readable formats, `pictures`
//! the figures, and `page` the self-contained HTML report.

pub mod causes;
pub mod changes;
pub mod command_line;
pub mod document;
pub mod escape;
pub mod failovers;
pub mod files;
pub mod page;
#[cfg(feature = "pictures")]
pub mod pictures;
#[cfg_attr(not(feature = "terminal"), allow(dead_code))]
pub(crate) mod ranking;
mod series_styles;
pub mod settings;
pub mod text;
