//! The data files of the systems, `models/FOLDER/NAME`, built into the program.
//!
//! `build.rs` lists the folders. `models/common/` holds what belongs to no system, and each of its
//! files explains the keys of the files with the same name.

pub mod decisive;
pub(crate) mod departures;
pub mod design;
pub mod omissions;
pub mod operations;
pub mod parameters;
pub mod parts;
pub(crate) mod profiles;
pub mod revision;
pub mod words;

use serde::de::DeserializeOwned;

/// The folder with the data that belong to no system.
pub(crate) const COMMON: &str = "common";

/// One built-in file.
pub struct File {
    /// The kind of a protocol, the name of a system without a model, or `common`.
    pub folder: &'static str,
    pub name: &'static str,
    /// The path from the root of the package, for messages.
    pub path: &'static str,
    pub text: &'static str,
}

include!(concat!(env!("OUT_DIR"), "/model_files.rs"));

/// All files with this name: the common one first, then by folder.
pub(crate) fn files(name: &str) -> impl Iterator<Item = &'static File> {
    FILES.iter().filter(move |file| file.name == name)
}

/// The file with this name in one folder.
pub fn file(folder: &str, name: &str) -> Option<&'static File> {
    files(name).find(|file| file.folder == folder)
}

/// The text of a file, for constants: a missing file is then a compile error.
pub const fn text(folder: &str, name: &str) -> &'static str {
    let mut index = 0;
    while index < FILES.len() {
        let file = &FILES[index];
        // `==` is not available for strings in constants.
        if file.folder.eq_ignore_ascii_case(folder) && file.name.eq_ignore_ascii_case(name) {
            return file.text;
        }
        index += 1;
    }
    panic!("no such file in models/; after adding one, touch models/lib.rs")
}

impl File {
    /// The content as TOML.
    ///
    /// # Panics
    /// If the file is invalid. Tests read every file.
    pub fn parse<T: DeserializeOwned>(&self) -> T {
        // TOML's deserialiser compiles each struct several times over, and JSON's tree only twice.
        T::deserialize(&self.tree()).unwrap_or_else(|error| {
            // For contributors: TOML's error has the line.
            #[cfg(debug_assertions)]
            let error = toml::from_str::<T>(self.text)
                .map_or_else(|located| located.to_string(), |_| error.to_string());
            panic!("{}: {error}", self.path)
        })
    }

    fn tree(&self) -> serde_json::Value {
        toml::from_str(self.text).unwrap_or_else(|error| panic!("{}: {error}", self.path))
    }
}

/// The files with one name, each parsed at its first use: a run pays only for the systems in its
/// scenario.
struct PerFolder<T> {
    files: Vec<(&'static File, std::sync::OnceLock<T>)>,
    empty: T,
}

impl<T: DeserializeOwned + Default> PerFolder<T> {
    fn new(name: &'static str) -> Self {
        PerFolder {
            files: files(name).map(|file| (file, Default::default())).collect(),
            empty: T::default(),
        }
    }

    /// The content of a folder's file; empty if there is none.
    fn get(&self, folder: &str) -> &T {
        match self.files.iter().find(|(file, _)| file.folder == folder) {
            Some((file, content)) => content.get_or_init(|| file.parse()),
            None => &self.empty,
        }
    }
}

/// A `debug_assert!` about the built-in files, for the crates that CI builds without assertions.
#[doc(hidden)]
#[inline(never)]
pub fn debug_check(holds: bool, message: std::fmt::Arguments<'_>) {
    debug_assert!(holds, "{message}");
}

#[cfg(test)]
mod tests {
    use serde_json::Value;

    fn has_null(tree: &Value) -> bool {
        match tree {
            Value::Array(items) => items.iter().any(has_null),
            Value::Object(entries) => entries.values().any(has_null),
            other => other.is_null(),
        }
    }

    #[test]
    fn no_file_has_a_number_that_parsing_would_lose() {
        assert!(has_null(&toml::from_str("limit = [inf]").unwrap()));
        for file in quorate_model_files::of_simulator() {
            let file = super::file(&file.folder, &file.name).unwrap();
            if file.path.ends_with(".toml") {
                assert!(!has_null(&file.tree()), "{} has inf or nan", file.path);
            }
        }
    }

    #[test]
    fn every_file_is_embedded() {
        for file in quorate_model_files::of_simulator() {
            let embedded = super::file(&file.folder, &file.name);
            let path = file.path();
            assert!(
                embedded.is_some(),
                "{} is new: touch models/lib.rs",
                path.display()
            );
        }
    }
}
