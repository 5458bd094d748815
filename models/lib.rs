//! Lists and embeds the files of this folder, for the build scripts of `crates/`.
//!
//! The folder is a package because a Cargo package cannot contain files outside its own folder.

use std::fmt::Write;
use std::path::{Path, PathBuf};
use std::{env, fs};

/// The files that only `quorate-import` reads.
const IMPORTER: [&str; 4] = ["audit.toml", "import.toml", "keywords.toml", "schema.toml"];

/// The file `models/FOLDER/NAME`.
pub struct File {
    pub folder: String,
    pub name: String,
}

impl File {
    pub fn path(&self) -> PathBuf {
        folder().join(&self.folder).join(&self.name)
    }
}

/// This folder, as seen from a crate of `crates/`.
pub fn folder() -> PathBuf {
    locate("models", env!("CARGO_MANIFEST_DIR"))
}

/// The folder of a data package. In a checkout the path is relative, because Cargo does not
/// recompile `compiled_in` when the checkout is moved or copied.
pub fn locate(name: &str, compiled_in: &str) -> PathBuf {
    if Path::new(compiled_in).ends_with(name) {
        Path::new("../..").join(name)
    } else {
        compiled_in.into()
    }
}

/// The files for `quorate-core`.
pub fn of_simulator() -> Vec<File> {
    files(|name| !IMPORTER.contains(&name))
}

/// The files for `quorate-import`.
pub fn of_importer() -> Vec<File> {
    files(|name| IMPORTER.contains(&name))
}

/// Those of `common` come first, the others by folder and name.
fn files(is_wanted: fn(&str) -> bool) -> Vec<File> {
    let root = folder();
    let mut files = Vec::new();
    for folder in entries(&root) {
        let path = root.join(&folder);
        if !path.is_dir() {
            continue;
        }
        for name in entries(&path) {
            if (name.ends_with(".toml") || name.ends_with(".jinja")) && is_wanted(&name) {
                let folder = folder.clone();
                files.push(File { folder, name });
            }
        }
    }
    files.sort_by_key(|file| file.folder != "common");
    files
}

/// Generates `model_files.rs`, which defines `FILES`.
pub fn embed(files: &[File]) {
    let mut code = format!("static FILES: [File; {}] = [\n", files.len());
    for file @ File { folder, name } in files {
        let (path, text) = (format!("models/{folder}/{name}"), read(&file.path()));
        let _ = writeln!(
            code,
            "File {{ folder: {folder:?}, name: {name:?}, path: {path:?}, text: {text:?} }},"
        );
    }
    generate("model_files.rs", &(code + "];\n"));
}

/// The visible entries of a folder, sorted by name.
pub fn entries(folder: &Path) -> Vec<String> {
    let entries = fs::read_dir(folder).unwrap_or_else(|e| panic!("{}: {e}", folder.display()));
    let names = entries.filter_map(|entry| entry.ok()?.file_name().into_string().ok());
    let mut names: Vec<String> = names.filter(|name| !name.starts_with('.')).collect();
    names.sort();
    names
}

/// Reads a file, and has Cargo run the build script again when it changes.
pub fn read(path: &Path) -> String {
    println!("cargo::rerun-if-changed={}", path.display());
    fs::read_to_string(path).unwrap_or_else(|e| panic!("{}: {e}", path.display()))
}

/// Writes a source file into `OUT_DIR`.
pub fn generate(name: &str, code: &str) {
    let path = PathBuf::from(env::var_os("OUT_DIR").expect("Cargo sets OUT_DIR")).join(name);
    fs::write(&path, code).unwrap_or_else(|e| panic!("{}: {e}", path.display()));
}
