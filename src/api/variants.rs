//! Helpers of the functions that compare variants of a design: `advise`, `plan` and `solve_for`.

use super::{Design, Diagnostic, EngineName, Error, Preset, Progress, SimulationOptions, Source};
use quorate_analysis::report::text::numbers;
use quorate_core::grouping::distinct;
use quorate_core::scenario::advice::{Costs, Variant};
use quorate_core::scenario::amount;
use quorate_runner::design as runner_design;
use quorate_runner::design::inventory::{self, Inventory};
use quorate_runner::design::{self};
use quorate_runner::evaluation::Evaluator;
use quorate_runner::plan::Purpose;
use std::path::Path;

/// Replications of each run of a search, unless the options say how many.
pub(super) const SEARCH_REPLICATIONS: u64 = 200;

impl Design {
    pub(crate) fn for_runner(&self) -> design::Design<'_> {
        design::Design::new(self.scenario(), self.files())
    }

    /// A warning that an option has no effect, if the design has no ranges.
    pub(super) fn lacks_ranges_for(&self, option: &str) -> Option<Diagnostic> {
        let warning = Diagnostic::warning("option-needs-ranges").value("option", option);
        self.scenario().ranges().is_empty().then_some(warning)
    }

    pub(crate) fn evaluator(
        &self,
        simulation: &SimulationOptions,
        purpose: Purpose,
    ) -> Result<Evaluator, Error> {
        Ok(Evaluator::new(
            &simulation.request(),
            &[runner_design::Design::new(self.scenario(), self.files())],
            purpose,
        )?)
    }

    /// The design as the base of its variants.
    pub(crate) fn variant(&self) -> Variant<'_> {
        let context = self.context();
        Variant {
            name: self.source().name(),
            text: self.text(),
            files: context.files,
            catalogue: context.catalogue,
            profile: context.profile,
            set: context.overrides.to_vec(),
        }
    }
}

impl SimulationOptions {
    /// Whether a search has to stay within the work of a few default runs.
    pub(super) fn is_quick(&self) -> bool {
        self.is_sized_by_effort() && self.effort == Preset::Quick
    }
}

/// Variants are compared with common random numbers, which only simulation has.
pub(super) fn validate_paired(simulation: &SimulationOptions) -> Result<(), Error> {
    match simulation.engine {
        EngineName::Auto | EngineName::Simulate => simulation.validate(),
        _ => Err(Error::invalid(Diagnostic::error(
            "variants-need-simulation",
        ))),
    }
}

/// The error for a required option that has no value.
pub(super) fn missing(option: &str) -> Error {
    Error::invalid(Diagnostic::error("option-is-required").value("option", option))
}

/// Checks the price of an hour of downtime.
pub(super) fn check_downtime_cost(price: Option<f64>) -> Result<(), Error> {
    if price.is_none_or(|price| price >= 0.0 && price.is_finite()) {
        Ok(())
    } else {
        Err(Error::invalid(Diagnostic::error(
            "decision-downtime-cost-invalid",
        )))
    }
}

/// The price list in a file, or the built-in one.
pub(crate) fn price_list(path: Option<&Path>) -> Result<Costs, Error> {
    Ok(match path.map(Source::from_path).transpose()? {
        Some(source) => Costs::read(source.name(), source.text())?,
        None => Costs::built_in()?,
    })
}

/// [`stated_price_list`] and the warnings about it, which `progress` is told at once.
pub(super) fn checked_price_list(
    path: Option<&Path>,
    currency: Option<&str>,
    designs: &[Design],
    progress: &dyn Progress,
) -> Result<(Costs, Vec<Diagnostic>), Error> {
    let costs = stated_price_list(path, currency, designs)?;
    let inventories = Vec::from_iter(
        designs
            .iter()
            .map(|design| Inventory::of(design.scenario())),
    );
    let mut warnings = inventory::price_warnings(&costs, &Costs::built_in()?, &inventories);
    let has_witness = |inventory: &Inventory| inventory.servers_and_witnesses().1 > 0;
    let prices_server = |design: &Design| design.scenario().criteria.server_cost_per_year.is_some();
    if path.is_none() && designs.iter().any(prices_server) && inventories.iter().any(has_witness) {
        warnings.extend(costs.of_witness().map(|per_year| {
            Diagnostic::note("price-of-witness-assumed")
                .value("price", numbers::money_in(per_year, &costs.currency))
        }));
    }
    warnings
        .iter()
        .for_each(|warning| progress.diagnostic(warning));
    Ok((costs, warnings))
}

/// The price list for these designs, with the currency and the price of a server that they state.
pub(super) fn stated_price_list(
    path: Option<&Path>,
    currency: Option<&str>,
    designs: &[Design],
) -> Result<Costs, Error> {
    let criteria = || designs.iter().map(|design| design.scenario().criteria);
    let mut costs = price_list(path)?;
    let currencies = distinct(
        currency
            .into_iter()
            .chain(criteria().filter_map(|stated| stated.currency)),
    );
    for (index, name) in currencies.into_iter().enumerate() {
        // Your own price list is never converted, and the example only once.
        costs = in_currency(costs, name, path.is_none() && index == 0)?;
    }
    let of_server = criteria().filter_map(|stated| stated.server_cost_per_year);
    if let Some(per_year) = of_server.reduce(f64::max) {
        costs = costs.with_server_cost(per_year, path.is_none());
    }
    Ok(costs)
}

fn in_currency(costs: Costs, name: &str, may_convert: bool) -> Result<Costs, Error> {
    match amount::currency(name) {
        _ if name == costs.currency => Ok(costs),
        typed if typed.is_some() && typed == amount::currency(&costs.currency) => Ok(costs),
        Some((code, rate)) if may_convert => Ok(costs.converted(code, rate)),
        _ => {
            let error = Diagnostic::error("currencies-differ").value("typed", name);
            Err(Error::invalid(error.value("listed", costs.currency)))
        }
    }
}
