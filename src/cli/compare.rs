//! `quorate compare`: several designs on the same random numbers.

use super::decision_record::Finished;
use super::next::Next;
use super::options::{EffortOptions, Format, OutputOptions, ScenarioOptions, ServiceOptions};
use super::presentation::{self, Presenter};
use super::progress::Progress;
use super::run::ending_of;
use super::{Invocation, Outcome, common_inputs, designs, downtime_cost, output, say, terminal};
use crate::api::{self, CompareOptions, Compared, Comparison, Design};
use clap::Args;
use quorate_analysis::analysis::decision::ComparedDesign;
use quorate_analysis::report::document::Details;
use quorate_analysis::report::files::{csv, json};
use quorate_analysis::report::text::decision::reversals;
use quorate_analysis::report::text::summary::compare as summary;
use quorate_analysis::report::text::summary::compare::rough::{self, Sampled};
use std::path::PathBuf;

#[cfg(not(test))]
pub use super::compat::commands::compare;

/// Arguments of `quorate compare`.
#[derive(Clone, Debug, Args)]
#[command(args = presentation::options())]
pub struct CompareArguments {
    /// Scenario files, templates or stacks; the [run] settings of the first apply to all. One template,
    /// such as galera, is compared at its usual sizes; full-copy is the reference design
    #[arg(required = true, num_args = 1..=32)]
    scenarios: Vec<PathBuf>,
    #[command(flatten)]
    downtime_cost: downtime_cost::DowntimeCost,
    /// Your price list (TOML) [default: the assumed prices of models/common/cost.toml]
    #[arg(long, value_name = "FILE")]
    cost: Option<PathBuf>,
    /// Leave out the search for the inputs that would change the choice, as quick effort does
    #[arg(long)]
    no_reversals: bool,
    #[command(flatten)]
    change: ScenarioOptions,
    #[command(flatten)]
    effort: EffortOptions,
    #[command(flatten)]
    services: ServiceOptions,
    #[command(flatten)]
    output: OutputOptions,
}

impl CompareArguments {
    /// Replaces the name of the reference design by its variants and its services, and makes a list of prices
    /// one of the lists of conditions.
    fn spelled_out(&self) -> CompareArguments {
        let mut arguments = self.clone();
        arguments.change.set.splice(0..0, self.downtime_cost.list());
        if let [path] = &self.scenarios[..]
            && let Some(variants) = Design::reference_variants(path, &mut arguments.services.only)
        {
            arguments.scenarios = variants;
        }
        arguments
    }

    /// Records the command line, with the reference design written out.
    fn record(&self, settings: &mut json::Settings, invocation: &Invocation) {
        invocation.record(settings);
        common_inputs::record(self.downtime_cost.list().as_slice(), settings);
        let files = self.scenarios.iter().map(|path| path.to_string_lossy());
        settings.insert(json::FILES.to_owned(), files.collect());
        if !self.services.only.is_empty() && !settings.contains_key("service") {
            settings.insert("service".to_owned(), self.services.only.clone().into());
        }
    }
}

/// Runs all designs and prints them side by side, with paired differences.
pub(super) fn execute(arguments: &CompareArguments, invocation: &Invocation) -> Outcome {
    arguments.effort.start_threads()?;
    let arguments = &arguments.spelled_out();
    let designs = Design::to_compare(designs::load(
        &arguments.scenarios,
        &arguments.change,
        invocation,
    )?);
    arguments
        .services
        .check_designs(&Vec::from_iter(&designs))?;
    if let Some(first) = designs.first() {
        arguments.effort.describe(first);
    }
    if designs.len() == 1 {
        say::diagnostic(&api::Diagnostic::note("compare-one-design"));
    }
    let format = arguments.output.format;
    let mut presenter = Presenter::of(&arguments.output, invocation)?;
    let progress = Progress::start("compare", arguments.output.no_progress);
    let (downtime_cost, currency) = arguments.downtime_cost.price();
    let options = CompareOptions {
        service: arguments.services.only.clone(),
        downtime_cost,
        currency,
        cost: arguments.cost.clone(),
        no_reversals: arguments.no_reversals,
        simulation: arguments.effort.simulation(),
    };
    let show = |designs: &[ComparedDesign<'_>], sampled: &[Sampled]| {
        let table = rough::of(designs, sampled, invocation.wording());
        progress.show_above(&table.render(None, terminal::stderr()));
    };
    let viewer = progress.is_visible().then_some(&show as _);
    let compared = api::compare_before_search(&designs, &options, &progress, viewer);
    progress.finish(arguments.effort.level_in_force());
    let (mut compared, search) = compared?;
    arguments.record(&mut compared.settings, invocation);
    if format == Format::Csv {
        // Only the other formats have room for warnings.
        let diagnostics = compared.diagnostics();
        diagnostics
            .filter(|note| note.is("compare-interrupted"))
            .for_each(say::diagnostic);
    }
    let comparison = Comparison {
        designs: summary::shown(&compared.comparison.designs, &options.service),
        ..compared.comparison.clone()
    };
    let add_reversals = |compared: &mut Compared| {
        let progress =
            Progress::start("what would change the choice", arguments.output.no_progress);
        search.run(compared, &progress);
        progress.clear();
    };
    let is_brief = !invocation.wants_details;
    let next = |compared: &Compared| {
        let shown = summary::Compared {
            designs: &comparison.designs,
            decision: compared.decision.as_ref(),
        };
        next(arguments, &compared.designs, &shown, invocation)
    };
    match format {
        Format::Human if is_brief => {
            // The search takes longer than the comparison, so the table does not wait for it.
            let summary = compared.summary(invocation.wording());
            let summary = invocation.completed(summary, &compared.assumed);
            output::print(&summary.opening(terminal::stdout()))?;
            add_reversals(&mut compared);
            let decisions = compared.decision.iter();
            let found = decisions.flat_map(|one| reversals::brief(one, invocation.language));
            let found = Vec::from_iter(found);
            let next = next(&compared).map(|next| next.to_string());
            output::print(&summary.closing(&found, next.as_deref(), terminal::stdout()))?;
        }
        // The table of replications has no place for reversals.
        Format::Csv if arguments.output.out.is_none() => {}
        _ => add_reversals(&mut compared),
    }
    let finished = Finished::new(&compared, &comparison.designs, invocation);
    match format {
        Format::Md if is_brief => finished.print(arguments.output.out.as_deref())?,
        Format::Human | Format::Md if !is_brief => {
            let summary = compared.summary(invocation.wording());
            let cautions = summary.parts().cautions;
            let details: [&dyn Details; 3] = [&compared.decision, &cautions, &comparison];
            presenter.text(&details, &compared.assumed, |_| summary, || next(&compared))?;
        }
        _ => {}
    }
    presenter.json("compare.json", &compared)?;
    presenter.csv("replications.csv", || {
        csv::replications(&compared.comparison.designs)
    })?;
    if let Some(output) = presenter.save()? {
        finished.write_to(output, presenter.saved_json())?;
    }
    Ok(ending_of(
        compared.is_interrupted(),
        compared.is_imprecise(),
    ))
}

/// A longer comparison if this one decides nothing, else advice on the design to build.
fn next(
    arguments: &CompareArguments,
    designs: &[Design],
    compared: &summary::Compared<'_>,
    invocation: &Invocation,
) -> Option<Next> {
    let (paths, change) = (&arguments.scenarios, &arguments.change);
    let level = arguments.effort.level_in_force();
    let can_grow = level.is_some_and(|level| level.preset() != api::Preset::Thorough);
    // A list of prices is among the overrides.
    let has_price_list = arguments.downtime_cost.list().is_some();
    let prices: &[&str] = if has_price_list {
        &["cost"]
    } else {
        &["downtime-cost", "cost"]
    };
    let next = if compared.is_undecided() && can_grow {
        let (last, others) = paths.split_last()?;
        let again = Next::new("compare", invocation).paths(others);
        let again = again.scenario(last, change).option("effort", "thorough");
        let again = again.options("service", &arguments.services.only);
        again
            .keeping(&["seed", "horizon", "engine", "method"])
            .keeping(prices)
    } else {
        let (design, (name, service)) = compared.to_improve()?;
        let name = compared.own_name(design, name);
        let options = ScenarioOptions {
            profile: change.profile.clone(),
            set: designs[design].options().set.clone(),
        };
        let about = |command| {
            Next::new(command, invocation)
                .scenario(designs::path_of(design, paths, designs), &options)
        };
        // `advise` tries one change at a time, and does not judge failovers.
        let scenario = designs[design].scenario();
        let has_goal = scenario.criteria.failover.is_some() || scenario.targets.contains_key(name);
        let misses_goal = has_goal
            && compared
                .first_case()
                .is_some_and(|decision| decision.closest.is_some());
        match service.failures_beyond_downtime() {
            Some(_) => about("load"),
            None if misses_goal => about("plan").option("service", name).keeping(prices),
            None => about("advise")
                .option("service", name)
                .keeping(&["effort"])
                .keeping(prices),
        }
    };
    Some(next)
}
