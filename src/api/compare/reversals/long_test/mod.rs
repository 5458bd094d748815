//! `.ci/long defaults`: finds the assumed defaults that reverse the choice of each template, and checks
//! that `models/*/*decisive.toml` records them. With `UPDATE_DECISIVE=1` it writes those files.
//!
//! See docs/contributing/algorithms.md#assumed-defaults.

mod defaults;
mod duel;
#[path = "../../../../../tests/support/shards.rs"]
mod shards;

use duel::Duel;
use quorate_core::data::decisive::DecisiveDefaults;
use quorate_core::scenario::template::{TEMPLATES, Template};
use std::fs;
use std::path::{Path, PathBuf};

const HEADER: &str = "# Written by `UPDATE_DECISIVE=1 .ci/long defaults`; see docs/contributing/algorithms.md#assumed-defaults.";

#[test]
#[ignore = "about a hundred forecasts of every template"]
fn every_default_that_reverses_a_choice_is_recorded() {
    let templates = TEMPLATES.iter().filter(|template| template.has_nodes());
    let mut outdated = Vec::new();
    for template in shards::shard(templates) {
        let duel = Duel::of(template);
        let (path, found) = (record_path(template), record(template, &duel));
        if std::env::var_os("UPDATE_DECISIVE").is_some() {
            fs::write(path, found).unwrap();
        } else if fs::read_to_string(&path).ok().as_ref() != Some(&found) {
            outdated.push(format!("{} should be:\n{found}", path.display()));
        }
    }
    assert!(outdated.is_empty(), "{}", outdated.join("\n"));
}

fn record(template: &Template, duel: &Duel) -> String {
    let [choice, rival] = duel.sizes().map(str::to_owned);
    let record = DecisiveDefaults {
        template: template.name.to_owned(),
        choice,
        rival,
        reversed_by: duel.reversing_defaults(),
    };
    format!("{HEADER}\n{}", toml::to_string(&record).unwrap())
}

/// The record lies beside the file of the template.
fn record_path(template: &Template) -> PathBuf {
    let entries = |folder: &Path| fs::read_dir(folder).into_iter().flatten();
    let models = Path::new(env!("CARGO_MANIFEST_DIR")).join("models");
    let files = entries(&models).flat_map(|folder| entries(&folder.unwrap().path()));
    let header = format!("{{#\nname = {:?}\n", template.name);
    let mut paths = files.map(|file| file.unwrap().path());
    let source =
        paths.find(|path| fs::read_to_string(path).is_ok_and(|text| text.starts_with(&header)));
    let source = source.expect("a template begins with its name");
    source
        .to_string_lossy()
        .replace("template.jinja", "decisive.toml")
        .into()
}
