//! A report: the results of several commands in one HTML file that needs nothing else, in two
//! languages.
//!
//! The first page (`first`, `study`), the decision `record` and the `sections` are composed here as finished text. The script
//! in `assets/report/script/` lays them out, and draws the interactive parts from the embedded
//! results. It never turns text into markup.

mod assumed;
mod commands;
mod comparison;
mod diagram;
mod document;
mod first;
mod names;
mod phrases;
mod record;
mod results;
mod saved;
mod sections;
mod sheet;
#[cfg(feature = "studies")]
pub mod study;
mod uncertain;

pub use record::{FigureFiles, Record, SavedFailures};
#[cfg(feature = "terminal")]
pub use results::kinds;
pub use results::{KINDS, Results};

use document::Document;
use quorate_core::diagnostic::{Language, Wording};
use quorate_core::scenario::advice::Costs;
use serde_json::{Value, json};

/// The languages of a page.
pub const LANGUAGES: [&str; 2] = ["en", "ko"];

/// The options of a report.
#[derive(Clone, Debug)]
pub struct Settings {
    /// Its title; without it the names of the designs.
    pub title: Option<String>,
    /// The language in which it opens: one of [`LANGUAGES`].
    pub language: &'static str,
    /// The service that the recommendation is for; without it all services count.
    pub service: Option<String>,
}

/// All that the page shows, as data.
pub fn data(results: &Results, figure: Option<&str>, settings: &Settings) -> Value {
    data_with(results, figure, settings, None, Wording::NEUTRAL)
}

/// The page as text, from the results and a figure of the comparison (SVG), if there is one. It
/// has no date of its own, and shows the day on which it is opened.
pub fn render(results: &Results, figure: Option<&str>, settings: &Settings) -> String {
    html(&data(results, figure, settings), settings.language, None)
}

/// Like [`data`], with a price list and a spelling of options.
pub fn data_with(
    results: &Results,
    figure: Option<&str>,
    settings: &Settings,
    costs: Option<&Costs>,
    wording: Wording,
) -> Value {
    let mut data = results.data();
    let title = settings.title.clone().unwrap_or_else(|| results.title());
    data.insert("title".to_owned(), json!(title));
    data.insert("commands".to_owned(), json!(results.commands()));
    data.insert("old".to_owned(), json!(results.has_old()));
    data.insert("service".to_owned(), json!(settings.service));
    data.insert("figure".to_owned(), json!(figure));
    for (key, language) in [("english", Language::English), ("korean", Language::Korean)] {
        let phrases = phrases::of(results.bodies(), language);
        data.insert(key.to_owned(), Value::Object(phrases));
    }
    let composer = |words| first::Composer {
        results,
        words,
        service: settings.service.as_deref(),
        costs,
    };
    let sheets = sheet::in_each_language(wording, |words| composer(words).sheet().json(words));
    data.insert("summary".to_owned(), sheets);
    let records = sheet::in_each_language(wording, |words| Record::of(&composer(words)));
    data.insert("record".to_owned(), records);
    let sections = sheet::in_each_language(wording, |words| sections::of(results, words.0));
    data.insert("sections".to_owned(), sections);
    Value::Object(data)
}

/// The decision record of a comparison, as it was saved. None without a decision among several designs.
pub fn saved_record(results: &Results, wording: Wording) -> Option<Record> {
    Record::of(&first::Composer {
        results,
        words: sheet::Words(wording),
        service: None,
        costs: None,
    })
}

/// The page of such data. The date is no part of the data, so that they stay the same every day.
pub fn html(data: &Value, language: &str, date: Option<&str>) -> String {
    let document = Document {
        data,
        language,
        date,
        figures: &figures(data, Language::from_code(language).unwrap_or_default()),
    };
    document.html()
}

/// Demand against capacity for each result of `capacity`, as SVG. Drawing it again keeps the
/// markup of saved files out of the page.
#[cfg(feature = "terminal")]
fn figures(data: &Value, language: Language) -> Vec<String> {
    let drawn = results::results_in(data, "capacity").filter_map(|result| {
        let plan = serde_json::from_value(result.clone()).ok()?;
        crate::report::pictures::capacity::chart(&plan, language)?
            .svg()
            .ok()
    });
    drawn.collect()
}

#[cfg(not(feature = "terminal"))]
fn figures(_: &Value, _: Language) -> Vec<String> {
    Vec::new()
}

/// The first sentence of the page with these data.
pub fn headline<'a>(data: &'a Value, language: &str) -> &'a str {
    data["summary"][language]["answers"][0]["text"]
        .as_str()
        .unwrap_or_default()
}
