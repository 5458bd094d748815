//! `quorate report`: one HTML file from the results that other commands have saved.

pub(super) mod date;

use super::interrupted::marked_json;
use super::options::Format;
use super::output::{as_file, print};
use super::{Ending, Failure, Invocation, Outcome, say};
use crate::api::variants::price_list;
use clap::Args;
use clap::builder::PossibleValuesParser;
use quorate_analysis::report::escape;
use quorate_analysis::report::page::{self, LANGUAGES, Results, SavedFailures, Settings, kinds};
use quorate_core::diagnostic::{Diagnostic, Language, message};
use quorate_core::scenario::disk::read_text;
use serde_json::Value;
use std::path::{Path, PathBuf};

#[cfg(not(test))]
pub use super::compat::commands::report;

/// The figure that `compare` and `run` draw of availability.
const FIGURE: &str = "availability.svg";
/// Commands that save results which a report does not show.
const NOT_SHOWN: [&str; 3] = ["fit", "backtest", "gate"];

/// Arguments of `quorate report`.
#[derive(Clone, Debug, Args)]
pub struct ReportArguments {
    /// Folders written with --out by `run`, `compare`, `advise`, `plan`, `load`, `capacity`,
    /// `solve-for`, `slo`, `claims`, `explain` or `explore`
    #[arg(required = true, num_args = 1..=32)]
    folders: Vec<PathBuf>,
    /// The HTML file to write [default: stdout]
    #[arg(short, long, value_name = "FILE")]
    output: Option<PathBuf>,
    /// With json, write the data of the report instead of the HTML
    #[arg(long, value_enum, default_value = "human")]
    format: Format,
    /// The title [default: the name of the claims file, or the names of the designs]
    #[arg(long, value_name = "TEXT")]
    title: Option<String>,
    /// The language in which the report opens; readers can switch
    #[arg(long, value_name = "LANG", default_value = "en", value_parser = PossibleValuesParser::new(LANGUAGES))]
    lang: String,
    /// Recommend a design for this service alone [default: for all services]
    #[arg(long, value_name = "NAME")]
    service: Option<String>,
    /// A price list (TOML) for the cost of the servers [default: built-in example prices]
    #[arg(long, value_name = "FILE")]
    cost: Option<PathBuf>,
    /// The date on the report [default: SOURCE_DATE_EPOCH, or today in UTC]
    #[arg(long, value_name = "YYYY-MM-DD", value_parser = date::parse)]
    date: Option<String>,
}

/// Reads the results in the folders and writes the report.
pub(super) fn execute(arguments: &ReportArguments, invocation: &Invocation) -> Outcome {
    if matches!(arguments.format, Format::Csv | Format::Md) {
        say::diagnostic(&Diagnostic::warning("report-format-unused"));
    }
    let mut results = Results::default();
    let mut figures = Vec::new();
    for folder in &arguments.folders {
        add_folder(&mut results, folder)?;
        let drawn = folder.join(FIGURE);
        if drawn.is_file() {
            figures.push(read_text(&drawn)?);
        }
    }
    if results.is_empty() {
        let nothing = message("report-nothing-to-show").text(say::FLAGS);
        return Err(Failure::Other(nothing));
    }
    if let Some(warning) = results.earlier_model_warning() {
        say::warning(escape::terminal(&warning.text(invocation.wording())));
    }
    let language = LANGUAGES.into_iter().find(|code| *code == arguments.lang);
    let settings = Settings {
        title: arguments.title.clone(),
        language: language.unwrap_or(LANGUAGES[0]),
        service: arguments
            .service
            .clone()
            .filter(|service| is_known(&results, service)),
    };
    // One figure shows all designs of the page, or none does.
    let figure = match figures.as_slice() {
        [only] => Some(only.as_str()),
        _ => None,
    };
    let costs = arguments.cost.as_deref().map(|path| price_list(Some(path)));
    let costs = costs.transpose()?;
    let data = page::data_with(&results, figure, &settings, costs.as_ref(), say::FLAGS);
    let text = match (arguments.format, &arguments.date) {
        (Format::Json, _) => marked_json(&data),
        (_, Some(date)) => page::html(&data, settings.language, Some(date)),
        (_, None) => page::html(&data, settings.language, Some(&date::today()?)),
    };
    match arguments.output.as_deref().and_then(as_file) {
        None => print(&text)?,
        Some(path) => {
            super::overwrite::write(path, text.as_bytes())?;
            say::note(&written(&data, settings.language, path));
        }
    }
    Ok(Ending::Ok)
}

/// The report of one comparison, with the figure in its folder. It has no date, so
/// that the same seed gives the same bytes.
pub(super) fn of_comparison(results: &Results, folder: &Path, language: Language) -> String {
    let settings = Settings {
        title: None,
        language: language.code(),
        service: None,
    };
    let figure = std::fs::read_to_string(folder.join(FIGURE)).ok();
    let data = page::data_with(results, figure.as_deref(), &settings, None, say::FLAGS);
    page::html(&data, settings.language, None)
}

fn add_folder(results: &mut Results, folder: &Path) -> Result<(), Failure> {
    let location = folder.display().to_string();
    if !folder.is_dir() {
        return Err(Failure::Other(format!("{location} is not a folder")));
    }
    let files = kinds().map(|kind| (kind, folder.join(format!("{kind}.json"))));
    let files: Vec<_> = files.filter(|(_, path)| path.is_file()).collect();
    let others = NOT_SHOWN.map(|command| (command, folder.join(format!("{command}.json"))));
    let others = Vec::from_iter(others.into_iter().filter(|(_, path)| path.is_file()));
    for (command, path) in &others {
        let left_out = Diagnostic::warning("report-result-left-out").value("command", command);
        say::diagnostic(&left_out.value("file", path.display().to_string()));
    }
    if files.is_empty() && others.is_empty() {
        if folder.join("study.json").is_file() {
            let advice = message("report-of-study").value("folder", &location);
            return Err(Failure::Other(advice.text(say::FLAGS)));
        }
        let names: Vec<String> = kinds().map(|kind| format!("{kind}.json")).collect();
        return Err(Failure::Other(format!(
            "there is no result in {location} (none of {}); save one with, for example, \
             quorate run SCENARIO --out {location}",
            names.join(", "),
        )));
    }
    for (kind, path) in files {
        let added = results.add_from(&location, kind, &read_text(&path)?);
        added.map_err(|why| format!("{} cannot be used: {why}", path.display()))?;
    }
    let path = folder.join(SavedFailures::FILE);
    if path.is_file() {
        let failures = serde_json::from_str(&read_text(&path)?)
            .map_err(|why| format!("{} cannot be used: {why}", path.display()))?;
        results.add_failures(failures, Some(folder));
    }
    Ok(())
}

/// Whether the results have this service. Warns if not, because the report then covers all services.
fn is_known(results: &Results, service: &str) -> bool {
    let services = results.services();
    let is_known = services.is_empty() || services.contains(&service);
    if !is_known {
        let unknown = Diagnostic::warning("report-unknown-service").value("name", service);
        say::diagnostic(&unknown.value("known", services));
    }
    is_known
}

/// The verdict of the report and where it is, in one line.
fn written(data: &Value, language: &str, path: &Path) -> String {
    let line = message("report-written")
        .value("answer", page::headline(data, language))
        .value("file", path.display().to_string());
    let wording = say::FLAGS.in_language(Language::from_code(language).unwrap_or_default());
    escape::terminal(&line.text(wording)).into_owned()
}
