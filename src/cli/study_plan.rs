//! `quorate study plan`: estimates the size and run time of a study from a few trial points.

use super::interrupted::marked_json;
use super::options::EffortOptions;
use super::progress::Progress;
use super::{Ending, Outcome, output};
use crate::api::{self, Source, StudyOptions};
use clap::Args;
use std::path::PathBuf;

/// Arguments of `quorate study plan`.
#[derive(Clone, Debug, Args)]
pub struct PlanArguments {
    /// Study file (TOML)
    study: PathBuf,
    #[command(flatten)]
    effort: EffortOptions,
    /// Output format
    #[arg(long, default_value = "human", value_parser = ["human", "json"])]
    format: String,
}

/// Prints the estimated size and run time of a study.
pub fn plan(arguments: &PlanArguments) -> Outcome {
    arguments.effort.start_threads()?;
    let options = StudyOptions {
        simulation: arguments.effort.simulation(),
        ..StudyOptions::default()
    };
    let source = Source::from_path(&arguments.study)?;
    let cost = api::study_cost(&source, &options, &Progress::start("", true))?;
    output::print(&match arguments.format.as_str() {
        "json" => marked_json(&cost),
        _ => cost.to_string(),
    })?;
    Ok(Ending::Ok)
}
