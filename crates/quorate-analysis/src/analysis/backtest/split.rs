//! The forecast that a backtest is compared with: the design, with fitted node failures as its only
//! cause of downtime.

use quorate_core::automaton::Distribution;
use quorate_core::scenario::range::{Scores, Uncertainty};
use quorate_core::scenario::read::{self, ReadContext};
use quorate_core::scenario::{Files, Scenario};
use quorate_model::protocol::registered;
use quorate_runner::design::{Design, without_causes};
use quorate_runner::evaluation::Evaluator;
use quorate_runner::execution::{ProgressObserver, RunError};
use quorate_runner::plan::Purpose;
use quorate_runner::plan::request::Request;
use quorate_runner::record::RunOutcome;
use std::sync::Arc;

const PROFILE: &str = "fitted.toml";
/// A short period is simulated at most this many times as often as the scenario's own horizon.
const MAX_REPEATS: f64 = 10.0;

/// The text of the fitted profile, as the only file.
struct Profile(String);

impl Files for Profile {
    fn read(&self, _path: &str) -> Result<String, String> {
        Ok(self.0.clone())
    }
}

/// Forecasts all services. `request` has the length of the period as its horizon.
pub(super) fn forecast(
    Design { scenario, files }: Design<'_>,
    profile: &str,
    transitions: &[String],
    request: &Request,
    progress: &dyn ProgressObserver,
) -> Result<RunOutcome, RunError> {
    let mut fitted = with_profile(scenario, files, profile, transitions)?;
    let horizon = request.effort(&fitted, u64::MAX).horizon;
    let repeats = (scenario.run.horizon.years() / horizon.years()).min(MAX_REPEATS);
    fitted.run.replications = ((fitted.run.replications as f64 * repeats) as u64).max(2);
    let design = Design::new(&fitted, files);
    Evaluator::new(request, &[design], Purpose::Alone)?.availability(design, progress)
}

/// The design with the profile's failures in place of all its own causes. It keeps the ranges that
/// still have an effect, such as the response time of an operator.
fn with_profile(
    design: &Scenario,
    files: &dyn Files,
    profile: &str,
    transitions: &[String],
) -> Result<Scenario, RunError> {
    let profile = Profile(profile.to_owned());
    let text = format!(
        "schema = 1\nname = \"fleet\"\n[[node]]\nname = \"server\"\ncount = {}\n\
         [service.one]\nup = \"any(node.up)\"\n",
        design.machines()
    );
    let context = ReadContext {
        files: &profile,
        catalogue: registered::catalogue(),
        profile: Some(PROFILE),
        overrides: &[],
    };
    let nodes = read::scenario("fleet.toml", &text, &context).map_err(RunError::Scenario)?;
    let (mut ranges, design_ranges) = (nodes.ranges().to_vec(), design.ranges());
    let (design, transitions) = (design.clone(), transitions.to_vec());
    let draw = move |files: &dyn Files, scores: Scores<'_>| {
        let mut drawn = read::drawn(&design, files, scores)?;
        without_causes::remove(&mut drawn, &transitions);
        take_failures(&mut drawn, read::drawn(&nodes, &profile, scores)?);
        Ok(drawn)
    };
    let mut central = draw(files, &|_| 0.0).map_err(RunError::Scenario)?;
    let unchanged = format!("{central:?}");
    for range in design_ranges {
        let has_effect = || {
            let moved = draw(files, &|name| f64::from(name == range.name));
            !moved.is_ok_and(|moved| format!("{moved:?}") == unchanged)
        };
        if ranges.iter().all(|other| other.name != range.name) && has_effect() {
            ranges.push(range.clone());
        }
    }
    central.uncertainty = Some(Arc::new(Uncertainty::derived(ranges, Box::new(draw))));
    Ok(central)
}

fn take_failures(design: &mut Scenario, fitted: Scenario) {
    for (node, fitted) in design.nodes.iter_mut().zip(fitted.nodes) {
        (node.failure, node.ages, node.repair) = (fitted.failure, fitted.ages, fitted.repair);
        // Recorded outages include the boot.
        node.boot = Distribution::Deterministic { value: 0.0 };
    }
    design.shocks = fitted.shocks;
    for mut component in fitted.components {
        while design
            .components
            .iter()
            .any(|existing| existing.name == component.name)
        {
            component.name.insert_str(0, "fitted_");
        }
        design.components.push(component);
    }
    (design.uncertainty, design.fingerprint) = (None, 0);
    design.diagnostics.clear();
}
