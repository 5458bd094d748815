//! The files of `models/` that only `import` and `audit` read. They are embedded here, so that
//! editing a rule rebuilds no other library.

pub mod import;

pub(crate) use quorate_core::data::{File, operations, parameters};

include!(concat!(env!("OUT_DIR"), "/model_files.rs"));

/// All files with this name: the common one first, then by folder.
pub(crate) fn files(name: &str) -> impl Iterator<Item = &'static File> {
    FILES.iter().filter(move |file| file.name == name)
}
