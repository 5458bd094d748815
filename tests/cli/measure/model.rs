//! Quorate's answers, as JSON.

use quorate::api::{self, Design, DesignOptions, NoProgress, ReplayOptions, RunOptions, Source};
use serde_json::{Value, json};

fn design(scenario: &str, set: &[(&str, &str)]) -> Design {
    let mut options = DesignOptions::default();
    let owned = |(path, value): &(&str, &str)| ((*path).to_owned(), (*value).to_owned());
    options.set = set.iter().map(owned).collect();
    Design::load(Source::from_text("scenario.toml", scenario), &options)
        .unwrap_or_else(|error| panic!("{error}\n{scenario}"))
}

pub fn run(scenario: &str) -> Value {
    let (options, progress) = (RunOptions::default(), NoProgress::default());
    json!(api::run(&design(scenario, &[]), &options, &progress).expect("a result"))
}

pub fn replay(scenario: &str, set: &[(&str, &str)], script: &str) -> Value {
    let script = Source::from_text("faults.toml", script);
    let (options, progress) = (ReplayOptions::default(), NoProgress::default());
    json!(api::replay(&design(scenario, set), &script, &options, &progress).expect("a timeline"))
}
