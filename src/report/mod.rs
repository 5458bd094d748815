//! Results for people and for scripts. Knows results, not how they came about.
//!
//! `text` has what people read in a terminal, `files` what programs read, `pictures` the figures, and
//! `page` everything in one file that can be mailed.

pub(crate) mod causes;
pub mod escape;
pub mod files;
pub mod page;
#[cfg(feature = "pictures")]
pub mod pictures;
pub mod text;

#[cfg(feature = "files")]
pub use files::replace;
pub use files::{csv, json, markdown, sweep, trace};
#[cfg(feature = "pictures")]
pub use pictures::plot;
pub use text::{
    advise, audit, claims, comparison, explain, explore, load, numbers, plan, planned, protocols,
    replay, sentence, slo, solve_for, table, verify,
};

// As programs have known them.
#[cfg(feature = "pictures")]
pub use pictures::{
    designs as figures, load as load_figure, plan as front, sweep as sweep_figures,
};
pub use text::explain as reasons;
pub use text::explain::story;
pub use text::{
    explore as survivability, load as load_table, replay as timeline, sweep as sweep_table,
    verify as verification,
};
