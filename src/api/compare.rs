//! [`compare`]: simulates several designs on common random numbers, and recommends one.
//!
//! The result of simulating a design is its *record*, a [`RunOutcome`]. A design is a scenario with overrides, of
//! which the *varied* ones are those that the user listed several values for.

mod candidates;
mod decisive;
mod fairness;
mod json;
mod judge;
mod names;
mod needed;
mod preview;
mod reversals;
mod sizes;
#[cfg(feature = "studies")]
mod variants;
mod warnings;

use super::design::find_service;
use super::observer::WithRows;
use super::variants::{check_downtime_cost, checked_price_list, stated_price_list};
use super::{
    Comparison, Design, DesignOptions, Diagnostic, Error, Progress, RunOutcome, Settings,
    SimulationOptions, ineffective, quantity, run, settings,
};
use candidates::Entrant;
use judge::Judge;
pub(super) use names::named_scenarios;
use preview::{Preview, Viewer};
use quorate_analysis::analysis::assumptions::{Assumed, Basis};
use quorate_analysis::analysis::decision::{self, Decision};
use quorate_analysis::report::document::{Details, plain_text};
use quorate_analysis::report::text::summary::{Summary, compare as summary};
use quorate_core::diagnostic::Wording;
use quorate_core::scenario::Scenario;
use quorate_core::scenario::question;
use quorate_core::scenario::study::axis::DOWNTIME_COST;
use quorate_runner::design::description::Description;
use quorate_runner::evaluation::Evaluator;
use quorate_runner::execution::{RunError, SplitProgress};
use quorate_runner::plan::Purpose;
use quorate_runner::record::main_service;
pub(crate) use reversals::ReversalSearch;
use serde::{Deserialize, Serialize};
use std::fmt;
use std::path::PathBuf;

/// Options of [`compare`].
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct CompareOptions {
    /// The services that count for the decision. Default: all. A design is judged by the main one among
    /// them, or else by its least available one.
    pub service: Vec<String>,
    /// The cost of an hour of downtime, in the currency of the price list. Default: the highest
    /// that a scenario states, or else the example of the price list.
    #[serde(with = "quantity::optional_per_hour")]
    pub downtime_cost: Option<f64>,
    /// The currency of that cost, such as `KRW`. The built-in prices are converted to it roughly.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub currency: Option<String>,
    /// A price list. Default: the built-in one, whose prices are assumptions.
    pub cost: Option<PathBuf>,
    /// Leaves out the search for the inputs that would change the choice, as quick effort does.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub no_reversals: bool,
    /// How much is simulated. What it leaves open comes from the first design.
    pub simulation: SimulationOptions,
}

impl CompareOptions {
    /// Checks all limits and conflicts.
    pub fn validate(&self) -> Result<(), Error> {
        check_downtime_cost(self.downtime_cost)?;
        self.simulation.validate()
    }
}

/// The result of [`compare`].
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Compared {
    /// The result of each design with its diagnostics, and the paired differences.
    pub comparison: Comparison,
    /// The design to choose, and the figures behind that. None if the designs have no service.
    pub decision: Option<Decision>,
    /// The sources, the overrides that all designs share, and the options that differ from their
    /// defaults. In JSON each design has them, as if it had been run alone.
    pub settings: Settings,
    /// The structure and failure model of each design, for reports.
    descriptions: Vec<Description>,
    /// What the designs assume and leave out. In JSON each design also has its own lists.
    pub assumed: Assumed,
    assumed_by_design: Vec<(String, Assumed)>,
    /// The designs as they were simulated, with any setting that a goal needs.
    pub(crate) designs: Vec<Design>,
    /// The services that count; empty for all.
    services: Vec<String>,
}

impl Compared {
    /// Whether it was stopped, so that replications or whole designs are missing.
    pub fn is_interrupted(&self) -> bool {
        self.comparison.designs.iter().any(|run| run.interrupted)
    }

    /// Whether an interval is wider than `rel_err` asked for.
    pub fn is_imprecise(&self) -> bool {
        self.comparison.designs.iter().any(run::is_imprecise)
    }

    /// The verdict, the table and the cautions that every front end shows.
    pub(crate) fn summary(&self, wording: Wording) -> Summary {
        self.summary_of(self.decision.as_ref(), wording)
    }

    /// [`Self::summary`] with another decision on the same figures.
    pub(crate) fn summary_of(&self, decision: Option<&Decision>, wording: Wording) -> Summary {
        let compared = summary::Compared {
            designs: &summary::shown(&self.comparison.designs, &self.services),
            decision,
        };
        summary::of(&compared, wording)
    }

    /// The decision on the same figures at another price of downtime.
    pub(crate) fn at_price(&self, per_hour: f64) -> Option<Decision> {
        let (decision, outcomes) = (self.decision.as_ref()?, &self.comparison.designs);
        decision::at_price(decision, &self.descriptions, outcomes, per_hour)
    }

    /// The diagnostics of all designs, in their order.
    pub fn diagnostics(&self) -> impl Iterator<Item = &Diagnostic> {
        let designs = self.comparison.designs.iter();
        designs.flat_map(|design| &design.diagnostics)
    }
}

/// The text that the command line prints.
impl fmt::Display for Compared {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let parts: [&dyn Details; 3] = [&self.decision, &self.comparison, &self.assumed];
        f.write_str(&plain_text(&parts))
    }
}

/// Runs each design on the same random numbers, estimates the differences between all pairs, and
/// recommends one.
///
/// If any design has a range, all get forecasts from the same plausible cases, and the JSON of each
/// difference has the probability that `a` is better.
///
/// If no service is in all designs, each result repeats its main service under the name `main`.
///
/// Designs that differ in a condition or a goal, such as `mtbf` or `target`, do not compete. The decision
/// then has a case for each value.
///
/// Designs from `Design::variants` are named after their values, such as `nodes=3`. Designs of the
/// same name get what differs between them, such as `(3 nodes)`. If `progress` stops the comparison,
/// the result has the designs that were begun.
///
/// After a recommendation, it searches for the data size, write rate, MTBF, repair time, peak demand and
/// price at which another design would win.
pub fn compare(
    designs: &[Design],
    options: &CompareOptions,
    progress: &dyn Progress,
) -> Result<Compared, Error> {
    let (mut compared, search) = compare_before_search(designs, options, progress, None)?;
    // The comparison has filled the progress bar, which must not fall back. So the search reports on a full one.
    let shares = designs.len() + 1;
    let complete = SplitProgress::new(progress, shares, shares);
    search.run(&mut compared, &complete.aside("reversals"));
    Ok(compared)
}

/// The comparison with its verdict, and the search for reversals that may follow. The two are apart so that a front
/// end can show the verdict while the search runs. A `viewer` gets rough figures of all designs first, and then each
/// refined one.
pub(crate) fn compare_before_search(
    designs: &[Design],
    options: &CompareOptions,
    progress: &dyn Progress,
    viewer: Option<Viewer<'_>>,
) -> Result<(Compared, ReversalSearch), Error> {
    options.validate()?;
    let Some(first) = designs.first() else {
        return Err(Error::invalid(Diagnostic::error("compare-without-designs")));
    };
    let request = options.simulation.request();
    let mut entrants = entrants(designs, options)?;
    let (price_file, currency) = (options.cost.as_deref(), options.currency.as_deref());
    // The price list for all designs together, with warnings about doubtful prices.
    let (costs, price_warnings) = checked_price_list(price_file, currency, designs, progress)?;
    // For each design, warnings about overrides and options that have no effect.
    let diagnostics = ineffective::of_all(designs, &options.simulation, progress);

    // Simulate each design, and again with a setting such as synchronous commits if it misses its RPO.
    let evaluator = evaluator(&entrants, options)?;
    let mut preview =
        viewer.map(|viewer| Preview::new(viewer, &entrants, &options.service, &costs));
    if let Some(preview) = &mut preview {
        preview.sample_all(&evaluator, progress)?;
    }
    // Each design gets an equal share of the progress. The decision takes about as long as one more design.
    let shares = SplitProgress::new(progress, 0, designs.len() + 1);
    let mut outcomes = evaluate_all(&evaluator, &entrants, &shares, preview)?;
    for (entrant, outcome) in entrants.iter_mut().zip(&mut outcomes) {
        let share = shares.aside("with a setting for the RPO");
        if let Some(changed) = needed::with_change(entrant, outcome, &costs, &evaluator, &share)? {
            (*entrant, *outcome) = changed;
        }
    }

    // Add the warnings to the records. After an interruption there are fewer records than designs.
    let completed = |(outcome, diagnostics)| run::completed(outcome, diagnostics, request.rel_err);
    let outcomes = Vec::from_iter(outcomes.into_iter().zip(diagnostics).map(completed));
    let scenarios = Vec::from_iter(entrants.iter().map(|entrant| entrant.scenario.clone()));
    let descriptions = Vec::from_iter(scenarios.iter().map(Description::of));
    let outcomes =
        warnings::with_warnings_of_the_whole(outcomes, designs, &scenarios, price_warnings);
    let assumed = |scenario: &Scenario| {
        (
            scenario.name.clone(),
            Assumed::of(scenario, Basis::Forecast),
        )
    };
    let assumed_by_design = Vec::from_iter(scenarios.iter().take(outcomes.len()).map(assumed));
    // Designs without a common service are compared by their main ones, which each record repeats as `main`.
    let main_services = descriptions
        .iter()
        .map(|design| design.main_service.as_deref());
    let outcomes = main_service::added(outcomes, main_services);
    let mut outcomes =
        warnings::with_warnings_of_fairness(outcomes, &assumed_by_design, &scenarios, &costs);

    // Decide among the designs of each case, which are those with the same conditions and goals.
    let begun = designs.iter().take(outcomes.len());
    let conditions = Vec::from_iter(begun.map(|design| question::conditions(design.varied())));
    let mut decision = decision::by_case(&conditions, |_, indices| {
        let of_case = Vec::from_iter(indices.iter().map(|index| designs[*index].clone()));
        let judge = Judge {
            entrants: indices.iter().map(|index| &entrants[*index]).collect(),
            descriptions: indices.iter().map(|index| &descriptions[*index]).collect(),
            // The price of a server may be one of the conditions, so each case needs its own price list.
            costs: stated_price_list(price_file, currency, &of_case)?,
            options,
            evaluator: &evaluator,
            progress: &shares,
        };
        let records = indices.iter().map(|index| outcomes[*index].clone());
        let judged = judge.decide(records.collect())?;
        // In a close call the judge simulates more. The result must show the figures that it decided by.
        for (index, refined) in indices.iter().zip(judged.outcomes) {
            outcomes[*index] = refined;
        }
        Ok::<_, Error>(judged.decision)
    })?;
    if outcomes.iter().all(|outcome| !outcome.interrupted) {
        // Completes the last share of the progress.
        shares.begin("decision").end();
    }
    if let Some(decision) = &mut decision {
        // For a built-in template, it is on record which of its default values would change the choice.
        decision.set_decisive_defaults(decisive::defaults(&entrants, decision, options));
    }

    let sources = Vec::from_iter(designs.iter().map(|design| design.source().name()));
    let compared = Compared {
        decision,
        assumed: Assumed::merged(&assumed_by_design),
        assumed_by_design,
        services: options.service.clone(),
        designs: Vec::from_iter(entrants.iter().map(|entrant| entrant.design.clone())),
        comparison: Comparison::new(outcomes),
        descriptions,
        settings: settings::of_sources(&sources, &shared_options(first, designs), options),
    };
    let search = ReversalSearch {
        entrants,
        costs,
        options: options.clone(),
    };
    Ok((compared, search))
}

/// Only gives the `viewer` its rough figures. `designs` must not be empty.
pub(crate) fn compare_roughly(
    designs: &[Design],
    options: &CompareOptions,
    progress: &dyn Progress,
    viewer: Viewer<'_>,
) -> Result<(), Error> {
    let entrants = entrants(designs, options)?;
    let costs = stated_price_list(
        options.cost.as_deref(),
        options.currency.as_deref(),
        designs,
    )?;
    Preview::new(viewer, &entrants, &options.service, &costs)
        .sample_all(&evaluator(&entrants, options)?, progress)
}

/// The designs as they take part: under distinct names, and held to the same RPO. Fails for an unknown service.
fn entrants(designs: &[Design], options: &CompareOptions) -> Result<Vec<Entrant>, Error> {
    let mut scenarios = named_scenarios(designs);
    fairness::share_rpo_targets(&mut scenarios);
    for name in &options.service {
        find_service(name, &Vec::from_iter(&scenarios))?;
    }
    let entrant = |(design, scenario): (&Design, Scenario)| Entrant {
        design: design.clone(),
        scenario,
        needed_change: None,
    };
    Ok(designs.iter().zip(scenarios).map(entrant).collect())
}

/// One evaluator for all designs, so that they get the same random numbers.
fn evaluator(entrants: &[Entrant], options: &CompareOptions) -> Result<Evaluator, RunError> {
    let named = Vec::from_iter(entrants.iter().map(Entrant::for_runner));
    Evaluator::new(&options.simulation.request(), &named, Purpose::Compared)
}

/// Evaluates the designs in turn, and shows each result in the `preview`. After an interruption, it returns those
/// that were begun, which are at least one.
fn evaluate_all(
    evaluator: &Evaluator,
    entrants: &[Entrant],
    shares: &SplitProgress<'_>,
    mut preview: Option<Preview<'_>>,
) -> Result<Vec<RunOutcome>, Error> {
    let mut outcomes: Vec<RunOutcome> = Vec::new();
    for entrant in entrants {
        let scenario = &entrant.scenario;
        let share = shares.begin(&scenario.name);
        let mut earlier = entrants.iter().zip(&outcomes);
        let twin = earlier.find(|(other, _)| differ_only_in_prices(&other.design, &entrant.design));
        let outcome = match twin {
            Some((_, record)) => relabelled(record, scenario),
            // `WithRows` keeps the result of every run, from which the paired differences are computed.
            None => match evaluator.record(entrant.for_runner(), &WithRows(&share)) {
                Err(RunError::Interrupted) if !outcomes.is_empty() => break,
                outcome => outcome?,
            },
        };
        if let Some(preview) = &mut preview {
            preview.show_refined(outcomes.len(), &outcome)?;
        }
        let is_interrupted = outcome.interrupted;
        outcomes.push(outcome);
        if is_interrupted {
            break;
        }
        share.end();
    }
    Ok(outcomes)
}

/// A copy of a record for a `scenario` that differs only in prices, under its own name and fingerprint.
fn relabelled(record: &RunOutcome, scenario: &Scenario) -> RunOutcome {
    let fingerprint = format!("{:016x}", scenario.fingerprint);
    let other_rpo_target_s = None;
    let copy = record.clone().for_twin(fingerprint, other_rpo_target_s);
    copy.named(scenario.name.clone())
}

/// Whether two designs differ only in the listed price of downtime or of a server. Prices change no simulation, so
/// one record serves both.
fn differ_only_in_prices(first: &Design, second: &Design) -> bool {
    let simulated = |design: &Design| {
        let mut options = design.options().clone();
        options
            .set
            .retain(|(path, _)| ![DOWNTIME_COST, question::SERVER_COST].contains(&path.as_str()));
        options
    };
    let is_one_source =
        first.source().name() == second.source().name() && first.text() == second.text();
    // Only a list of prices makes such twins. Designs that the user gave one by one are each simulated, even if they
    // are equal.
    is_one_source && first.varied() != second.varied() && simulated(first) == simulated(second)
}

/// Whether all designs are variants of the same scenario file or template.
fn is_one_scenario<'a>(designs: impl IntoIterator<Item = &'a Design>) -> bool {
    let mut names = designs.into_iter().map(|design| design.source().name());
    let first = names.next();
    names.all(|name| Some(name) == first)
}

/// The overrides and the failure profile that all designs have in common.
fn shared_options(first: &Design, designs: &[Design]) -> DesignOptions {
    let mut shared = first.options().clone();
    for options in designs.iter().map(Design::options) {
        shared.set.retain(|setting| options.set.contains(setting));
        shared
            .profile
            .take_if(|profile| options.profile.as_ref() != Some(profile));
    }
    shared
}
