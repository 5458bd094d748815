//! What the configuration files of real clusters say, and the scenario that follows from them.
//!
//! A file becomes [items](item) with their places ([`formats`] has one file for each daemon). The
//! files of a cluster are a [site](site); [`machines`] finds out who is who in them; `systems` writes
//! the tables of a scenario, into a [draft](draft). Each system has one file there, with the descriptor
//! that shared code reads; its lists of settings are in `models/KIND/import.toml`.

pub mod amount;
mod ansible;
mod assemble;
pub mod assumption;
pub mod audit;
pub mod cluster;
mod compose;
mod container;
mod declared;
pub(crate) mod disclosure;
pub mod discovery;
mod documents;
pub mod draft;
mod edits;
mod file;
pub mod formats;
pub mod hints;
mod import;
mod includes;
mod intake;
pub mod item;
mod limits;
pub mod listing;
pub mod machines;
mod partners;
mod placement;
mod script_index;
mod scripts;
pub mod secret;
pub mod site;
pub mod source;
mod sourced;
mod syntax;
mod systems;
mod templates;
mod unread;
mod vagrant;

pub use import::import_with;
pub use import::{Imported, import};
