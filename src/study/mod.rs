//! Many designs, their rows and the folder that keeps them: the machinery behind `api::sweep`,
//! `api::study` and `api::merge`.
//!
//! [`points`] enumerates the designs, [`batch`] computes them, [`store`] saves their rows so that a
//! run can resume, and [`publish`] makes figures and a page. A study adds a [`manifest`] of its
//! inputs, by which its [`shard`]s are merged.

mod assumptions;
pub mod batch;
pub(crate) mod choice;
mod compute;
mod demands;
mod fingerprints;
pub(crate) mod grid;
pub mod history;
pub mod manifest;
pub mod opened;
pub mod points;
pub mod publish;
mod record;
mod released;
mod remarks;
pub(crate) mod screening;
pub mod shard;
mod spool;
pub mod store;
pub(crate) mod twins;

use quorate_core::diagnostic::{Diagnostic, Severity};

/// The observer of a batch.
pub trait Host: quorate_runner::execution::ProgressObserver {
    /// Receives an informational message.
    fn note(&self, text: &str);

    /// Receives a warning. A host that hides notes must override this, so that warnings still show.
    fn warn(&self, text: &str) {
        self.note(&format!("warning: {text}"));
    }

    /// Receives every note and warning. By default its English text goes to `note` or `warn`.
    fn tell(&self, diagnostic: &Diagnostic) {
        match diagnostic.severity {
            Severity::Note => self.note(&format!("note: {diagnostic}")),
            _ => self.warn(&diagnostic.to_string()),
        }
    }
}
