//! The response to `compare`: the summary and the report of `quorate compare`, for the pinned designs
//! or for one design at several sizes.

use crate::api::{self, CompareOptions, Compared, Design};
use crate::lab::context::Context;
use crate::lab::failed::Failed;
use crate::lab::loaded::Subject;
use crate::render::FLAGS;
use quorate_analysis::report::cause_groups;
use quorate_analysis::report::files::json::FILES;
use quorate_analysis::report::page::{self, Results, Settings};
use quorate_analysis::report::text::summary::compare::rough;
use quorate_core::diagnostic::Wording;
use quorate_core::scenario::size::Size;
use quorate_engine::estimate::Estimate;
use quorate_runner::sandbox::rounding::{rounded, rounded_json};
use serde::Deserialize;
use serde_json::{Value, json};
use std::cell::Cell;

/// More designs do not fit side by side, and take too long.
const MAX_DESIGNS: usize = 12;
const MAX_PRICES: usize = 100;

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Comparison {
    designs: Vec<Side>,
    /// Takes each design at each of these values, as `--set PATH=A,B,C` does.
    vary: Option<(String, Vec<u16>)>,
    /// Takes each design at the usual sizes of the group that this path resizes.
    sizes: Option<String>,
    /// Also return the page of `quorate report`.
    #[serde(default)]
    report: bool,
    /// Return only a table of downtimes from a small sample.
    #[serde(default)]
    rough: bool,
    /// Also return the choice at each of these prices of an hour of downtime.
    #[serde(default)]
    prices: Vec<f64>,
}

/// A design, given directly or by its response to `estimate`.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct Side {
    /// Replaces the name in its scenario.
    name: Option<String>,
    /// The name under which it is saved, for the commands in the report.
    file: Option<String>,
    subject: Option<Subject>,
    estimate: Option<Estimated>,
}

#[derive(Debug, Deserialize)]
struct Estimated {
    subject: Subject,
}

impl Side {
    fn design(
        &self,
        varied: Vec<(String, String)>,
        context: &Context<'_>,
    ) -> Result<Design, Failed> {
        let subject = self
            .subject
            .as_ref()
            .or(self.estimate.as_ref().map(|sent| &sent.subject));
        let subject = subject.ok_or_else(|| Failed::says("each design needs a `subject`"))?;
        let name = self
            .name
            .iter()
            .map(|name| ("name".to_owned(), json!(name).to_string()));
        let loaded = context.design(subject, name.chain(varied.clone()).collect())?;
        Ok(loaded.into_design().varying(varied))
    }
}

pub(crate) fn compare(request: &Comparison, context: &Context<'_>) -> Result<Value, Failed> {
    let language = context.language;
    let variants = match &request.vary {
        Some((path, values)) => Vec::from_iter(
            values
                .iter()
                .map(|value| vec![(path.clone(), value.to_string())]),
        ),
        None => vec![Vec::new()],
    };
    let per_design = variants.len() * request.sizes.as_ref().map_or(1, |_| Size::usual().len());
    if !(2..=MAX_DESIGNS).contains(&(request.designs.len() * per_design)) {
        return Err(Failed::says(format!(
            "a comparison takes 2 to {MAX_DESIGNS} designs"
        )));
    }
    if request.prices.len() > MAX_PRICES || request.prices.iter().any(|price| *price < 0.0) {
        return Err(Failed::says(format!(
            "`prices` takes at most {MAX_PRICES} prices, none of them negative"
        )));
    }
    let (mut designs, mut files) = (Vec::new(), Vec::new());
    for side in &request.designs {
        for varied in &variants {
            let design = side.design(varied.clone(), context)?;
            let file = json!(side.file.as_deref().unwrap_or(design.source().name()));
            match &request.sizes {
                Some(path) => designs.extend(design.usual_sizes_of(path)),
                None => designs.push(design),
            }
            files.resize(designs.len(), file);
        }
    }
    // On the board, the sliders show what other values would change.
    let options = CompareOptions {
        no_reversals: true,
        ..CompareOptions::default()
    };
    // The page shows the command that gives the same, to which the options in hints apply.
    let wording = FLAGS.in_language(language.of_texts());
    if request.rough {
        return rough_table(&designs, &options, wording, context);
    }
    let mut compared = api::compare(&designs, &options, context.progress)?;
    compared.settings.insert(FILES.to_owned(), files.into());
    let summary = compared
        .summary(wording)
        .assuming(&compared.assumed)
        .parts();
    let names = Vec::from_iter(compared.comparison.designs.iter().map(|run| &run.scenario));
    let recommended = compared
        .decision
        .as_ref()
        .and_then(|decision| decision.recommended.as_ref());
    let verdict = verdict(&compared);
    let choices = request.prices.iter().filter_map(|&price| {
        let decision = compared.at_price(price)?;
        let said = compared.summary_of(Some(&decision), wording).parts();
        Some(json!({
            "price": price, "recommended": decision.recommended,
            "tone": said.tone, "verdict": said.verdict, "table": said.table,
        }))
    });
    let runs = &compared.comparison.designs;
    let causes = (compared.decision.as_ref())
        .and_then(|decision| cause_groups::of(runs, decision, language.of_texts()));
    let figures = compared
        .decision
        .iter()
        .flat_map(|decision| &decision.designs);
    Ok(json!({
        "names": names,
        "values": Vec::from_iter(designs.iter().flat_map(Design::varied).map(|(_, value)| value)),
        "verdict": verdict,
        "better": names.iter().position(|name| Some(*name) == recommended).filter(|_| verdict == "better"),
        "says": summary.verdict.join(" "),
        "summary": summary,
        "downtime_s_per_year": intervals(figures.map(|design| design.downtime_s_per_year)),
        "causes": rounded_json(json!(causes)),
        "choices": choices.collect::<Value>(),
        "report": request.report.then(|| report(&compared, language.code())).transpose()?,
    }))
}

/// The table that a terminal shows first. It is null if the full sample is hardly larger.
fn rough_table(
    designs: &[Design],
    options: &CompareOptions,
    wording: Wording,
    context: &Context<'_>,
) -> Result<Value, Failed> {
    let last = Cell::new(json!({ "summary": null }));
    api::compare_roughly(designs, options, context.progress, &|designs, sampled| {
        last.set(json!({
            "summary": rough::of(designs, sampled, wording).parts(),
            "downtime_s_per_year": intervals(sampled.iter().map(|one| one.downtime_s_per_year)),
        }));
    })?;
    Ok(last.into_inner())
}

/// Each estimate with the ends of its confidence interval.
fn intervals(estimates: impl Iterator<Item = Option<Estimate>>) -> Value {
    let ends = |value: Estimate| [value.estimate, value.low, value.high].map(rounded);
    estimates.map(|value| json!(value.map(ends))).collect()
}

/// The HTML report. It has no date, so that the same request gives the same bytes.
fn report(compared: &Compared, language: &'static str) -> Result<String, String> {
    let mut results = Results::default();
    results.add("compare", &json!(compared).to_string())?;
    let settings = Settings {
        title: None,
        language,
        service: None,
    };
    Ok(page::render(&results, None, &settings))
}

/// Classifies the decision for the page.
fn verdict(compared: &Compared) -> &'static str {
    let is_unequal = compared
        .diagnostics()
        .any(|note| note.is("compare-spared-causes"));
    match compared.decision.as_ref().filter(|_| !is_unequal) {
        None => "incomparable",
        Some(choice)
            if choice
                .other_services
                .iter()
                .any(|other| other.prefers.is_some()) =>
        {
            "mixed"
        }
        Some(choice) if choice.recommended.is_none() || choice.close_rival.is_some() => "undecided",
        Some(_) => "better",
    }
}
