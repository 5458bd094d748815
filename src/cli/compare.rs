//! `quorate compare`: several designs on the same random numbers.

use super::next::Next;
use super::options::{self, EffortOptions, Format, OutputOptions, ScenarioOptions, ServiceOptions};
use super::output::{self, Output};
use super::progress::Progress;
use super::run::{ending_of, load};
use super::{Failure, Outcome, invocation, presentation, say, sweep};
use crate::api::{self, CompareOptions, Comparison, Design, RunOutcome, Source, SweepValues};
use clap::Args;
use quorate_analysis::report::files::{csv, markdown};
use quorate_analysis::report::text::summary::compare::{self as summary, Ranked};
use quorate_analysis::report::text::table;
use std::path::{Path, PathBuf};

/// Arguments of `quorate compare`.
#[derive(Clone, Debug, Args)]
#[command(args = presentation::options())]
pub struct CompareArguments {
    /// Scenario files (TOML); the [run] settings of the first apply to all. A list such as
    /// --set nodes=2,3,4 compares a scenario at each value
    #[arg(required = true, num_args = 1..=32)]
    scenarios: Vec<PathBuf>,
    #[command(flatten)]
    change: ScenarioOptions,
    #[command(flatten)]
    effort: EffortOptions,
    #[command(flatten)]
    services: ServiceOptions,
    #[command(flatten)]
    output: OutputOptions,
}

/// Runs all designs and prints them side by side, with paired differences.
pub fn compare(arguments: &CompareArguments) -> Outcome {
    arguments.effort.start_threads()?;
    let designs = designs(arguments)?;
    arguments
        .services
        .check_designs(&Vec::from_iter(&designs))?;
    if let Some(first) = designs.first() {
        arguments.effort.describe(first);
    }
    let format = arguments.output.format;
    let output = arguments.output.out.as_deref();
    let output = output.map(Output::new).transpose()?;
    let progress = Progress::new("compare", arguments.output.no_progress);
    let options = CompareOptions {
        simulation: arguments.effort.simulation(),
    };
    let compared = api::compare(&designs, &options, &progress);
    progress.finish(arguments.effort.level_in_force());
    let compared = compared?;
    if matches!(format, Format::Csv | Format::Md) {
        // Only the other formats have room for warnings.
        let diagnostics = compared.diagnostics();
        (diagnostics.filter(|one| one.is("compare-interrupted"))).for_each(say::diagnostic);
    }
    let shown = shown(&compared.comparison, &arguments.services);
    let rows = || csv::replications(&compared.comparison.designs);
    output::print(&match format {
        Format::Human => {
            let ranked = Ranked::new(&shown);
            presentation::human_assuming(
                &compared.assumed,
                |wording| summary::of(&ranked, wording),
                next(arguments, &designs, &ranked),
                |wording| table::comparison_worded(&shown, wording),
            )
        }
        Format::Json => output::json(&compared),
        Format::Csv => rows(),
        Format::Md => markdown::designs_worded(&shown.designs, presentation::wording()),
    })?;
    if let Some(output) = output {
        output.text("compare.json", &output::json(&compared))?;
        output.text("replications.csv", &rows())?;
        output.plots(&shown.designs)?;
    }
    Ok(ending_of(
        compared.is_interrupted(),
        compared.is_imprecise(),
    ))
}

/// The design of each scenario, or one for each value if an override is a list.
fn designs(arguments: &CompareArguments) -> Result<Vec<Design>, Failure> {
    let (paths, change) = (&arguments.scenarios, &arguments.change);
    let is_list = |one| !matches!(sweep::values(one), Ok((_, SweepValues::Fixed(_))));
    if !change.set.iter().any(is_list) {
        return paths.iter().map(|path| load(path, change)).collect();
    }
    let sources = paths.iter().map(Source::from_path);
    let sources = sources.collect::<Result<Vec<_>, _>>()?;
    // A comma may also be part of one value, such as a description.
    let whole = |source: &Source| {
        let design = Design::load(source.clone(), &change.design_options());
        design.ok().filter(Design::builds)
    };
    let designs = match sources.iter().map(whole).collect() {
        Some(designs) => designs,
        None => {
            let set = change.set.iter().map(sweep::values);
            let set = set.collect::<Result<Vec<_>, _>>()?;
            Design::variants(&sources, change.profile.as_deref(), &set)?
        }
    };
    for (index, design) in designs.iter().enumerate() {
        options::announce(path_of(index, paths, &designs), design);
    }
    Ok(designs)
}

/// The scenario file of a design. Each file gives the same number of designs.
fn path_of<'a>(design: usize, paths: &'a [PathBuf], designs: &[Design]) -> &'a Path {
    &paths[design * paths.len() / designs.len()]
}

/// A longer comparison if this one decides nothing, else advice on the design in focus.
fn next(arguments: &CompareArguments, designs: &[Design], ranked: &Ranked<'_>) -> Option<Next> {
    let (paths, change) = (&arguments.scenarios, &arguments.change);
    let is_default_size = arguments.effort.level_in_force().is_some();
    let can_grow = is_default_size && invocation::value("effort") != Some("thorough");
    let next = if ranked.is_undecided() && can_grow {
        let (last, others) = paths.split_last()?;
        let again = others
            .iter()
            .fold(Next::new("compare"), |next, path| next.path(path));
        let again = again.scenario(last, change).option("effort", "thorough");
        let services = arguments.services.only.iter();
        let again = services.fold(again, |next, name| next.option("service", name));
        again.keeping(&["seed", "horizon", "engine", "method"])
    } else {
        let (design, (name, service)) = ranked.focus()?;
        let name = ranked.own_name(design, name);
        let own = ScenarioOptions {
            profile: change.profile.clone(),
            set: designs[design].options().set.clone(),
        };
        let about = |command| Next::new(command).scenario(path_of(design, paths, designs), &own);
        match service.failures_beyond_downtime() {
            Some(_) => about("load"),
            None => about("advise").option("service", name).keeping(&["effort"]),
        }
    };
    Some(next.keeping(&["lang"]))
}

/// The comparison with the services that are to be shown.
fn shown(comparison: &Comparison, services: &ServiceOptions) -> Comparison {
    let designs = comparison.designs.iter();
    let is_by_main =
        services.only.is_empty() && designs.clone().any(|one| one.repeated_service().is_some());
    let shown = |design: &RunOutcome| match is_by_main {
        true => design.only_main(),
        false => services.shown(design),
    };
    Comparison {
        designs: designs.map(shown).collect(),
        ..comparison.clone()
    }
}
