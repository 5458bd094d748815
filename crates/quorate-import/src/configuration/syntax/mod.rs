//! Families of syntax: how text becomes words, and words become items.

mod arithmetic;
mod branches;
mod chains;
pub(crate) mod data;
pub mod flags;
pub(crate) mod literals;
pub mod options;
pub(crate) mod placeholders;
pub mod redirects;
pub(crate) mod sed;
pub mod shape;
pub mod shell;
pub mod statements;
pub mod tokens;
pub mod variables;
pub mod yaml;
