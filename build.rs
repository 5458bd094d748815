//! Lists the data files that are built into the program, so that a new file needs no registration.
//!
//! Cargo runs this script again when anything in one of these folders changes.

use std::fmt::Write;
use std::path::{Path, PathBuf};
use std::{env, fs};

/// The folder of `models/` with the data that belong to no system.
const COMMON: &str = "common";
/// The folder of `models/` with the failure profiles, which are no system.
const PROFILES: &str = "profiles";

fn main() {
    // The last three are embedded by `include_dir!`, which does not notice new files by itself.
    for folder in [
        "models",
        "scenarios",
        "assets/diagnostics",
        "exercises",
        "course",
    ] {
        println!("cargo::rerun-if-changed={folder}");
    }
    let mut models = files_in_subfolders("models");
    models.retain(|(folder, name)| {
        folder != PROFILES && (name.ends_with(".toml") || name.ends_with(".jinja"))
    });
    models.sort_by_key(|(folder, _)| folder != COMMON);
    write("model_files.rs", &model_files(&models));
    write("templates.rs", &templates(&models));
    write("scenario_files.rs", &scenario_files());
}

/// The visible entries of a folder, sorted by name.
fn entries(folder: &Path) -> Vec<String> {
    let entries = fs::read_dir(folder).unwrap_or_else(|e| panic!("{}: {e}", folder.display()));
    let names = entries.filter_map(|entry| entry.ok()?.file_name().into_string().ok());
    let mut names: Vec<String> = names.filter(|name| !name.starts_with('.')).collect();
    names.sort();
    names
}

/// Folder and name of every file `root/FOLDER/NAME`.
fn files_in_subfolders(root: &str) -> Vec<(String, String)> {
    let mut files = Vec::new();
    for folder in entries(Path::new(root)) {
        let path = Path::new(root).join(&folder);
        if path.is_dir() {
            let names = entries(&path).into_iter();
            let names = names.filter(|name| path.join(name).is_file());
            files.extend(names.map(|name| (folder.clone(), name)));
        }
    }
    files
}

/// The `.toml` files below a folder, at any depth.
fn toml_files(folder: &str, paths: &mut Vec<String>) {
    for name in entries(Path::new(folder)) {
        let path = format!("{folder}/{name}");
        if Path::new(&path).is_dir() {
            toml_files(&path, paths);
        } else if name.ends_with(".toml") {
            paths.push(path);
        }
    }
}

/// An expression for the text of a file of the package.
fn include(path: &str) -> String {
    format!("include_str!(concat!(env!(\"CARGO_MANIFEST_DIR\"), \"/\", {path:?}))")
}

fn model_files(files: &[(String, String)]) -> String {
    let mut code = format!("static FILES: [File; {}] = [\n", files.len());
    for (folder, name) in files {
        let path = format!("models/{folder}/{name}");
        let text = include(&path);
        let _ = writeln!(
            code,
            "File {{ folder: {folder:?}, name: {name:?}, path: {path:?}, text: {text} }},"
        );
    }
    code + "];\n"
}

/// Only the `.toml` files: the program has no use for the READMEs beside them.
fn scenario_files() -> String {
    let mut paths = Vec::new();
    toml_files("scenarios", &mut paths);
    let mut code = format!("static SCENARIOS: [(&str, &str); {}] = [\n", paths.len());
    for path in paths {
        let name = &path["scenarios/".len()..];
        let _ = writeln!(code, "({name:?}, {}),", include(&path));
    }
    code + "];\n"
}

/// `TEMPLATES` is a public constant, so the header of each template is read here and not at run time.
fn templates(files: &[(String, String)]) -> String {
    let mut templates = Vec::new();
    let is_template = |(_, name): &&(String, String)| name.ends_with("template.jinja");
    for (folder, name) in files.iter().filter(is_template) {
        let path = format!("models/{folder}/{name}");
        let text = fs::read_to_string(&path).unwrap_or_else(|e| panic!("{path}: {e}"));
        let optional = |key: &str| {
            let header = text.lines().take_while(|line| line.trim() != "#}");
            let mut pairs = header.filter_map(|line| line.split_once('='));
            Some(pairs.find(|(known, _)| known.trim() == key)?.1.trim())
        };
        let required = |key: &str| {
            optional(key).unwrap_or_else(|| panic!("{path}: the header lacks `{key} = ...`"))
        };
        let order = optional("order").map_or(u32::MAX, |order| {
            (order.parse()).unwrap_or_else(|_| panic!("{path}: `order` is not a whole number"))
        });
        // The values are quoted texts and whole numbers, which are also Rust literals.
        let [name, en, ko, nodes, min, max] =
            ["name", "en", "ko", "nodes", "min_nodes", "max_nodes"].map(required);
        let code = format!(
            "Template {{ name: {name}, about: {en}, about_korean: {ko}, nodes: {nodes}, \
             range: ({min}, {max}), max_zones: {}, text: {} }},\n",
            optional("max_zones").map_or("None".to_owned(), |most| format!("Some({most})")),
            include(&path)
        );
        templates.push((order, code));
    }
    templates.sort_by_key(|(order, _)| *order);
    let count = templates.len();
    let code: String = templates.into_iter().map(|(_, code)| code).collect();
    format!(
        "/// All templates, the simplest first.\npub const TEMPLATES: [Template; {count}] = [\n{code}];\n"
    )
}

fn write(name: &str, code: &str) {
    let path = PathBuf::from(env::var_os("OUT_DIR").expect("Cargo sets OUT_DIR")).join(name);
    fs::write(&path, code).unwrap_or_else(|e| panic!("{}: {e}", path.display()));
}
