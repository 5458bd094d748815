//! Results for people and for scripts. Knows results, not how they came about.
//!
//! `text` has what people read, `document` its layout,
//! `files` what programs read, `pictures` the figures, and
//! `page` everything in one file that can be mailed.

pub mod causes;
pub mod changes;
pub mod document;
pub mod escape;
pub mod failovers;
pub mod files;
pub mod page;
#[cfg(feature = "pictures")]
pub mod pictures;
#[cfg_attr(not(feature = "terminal"), allow(dead_code))]
pub(crate) mod ranking;
pub mod settings;
pub mod text;
