//! Finds a typical outage for a row of the risk table, among the row's first incidents in plain
//! simulation: half of their downtime lies in shorter outages, and half in longer ones.
//!
//! An incident lasts from a fault until the cluster is healthy again. A row of the table covers some
//! classes (*strata*) of incidents.

use super::Evaluator;
use crate::design::Design;
use crate::design::part::Read;
use crate::execution::{ProgressObserver, RunConfig, RunError};
use crate::experiments::error::AnalysisError;
use crate::experiments::event_loops;
use crate::record::risks::Risk;
use quorate_core::automaton::Nanos;
use quorate_core::diagnostic::Diagnostic;
use quorate_core::scenario::{Files, Scenario};
use quorate_core::sort::Sort;
use quorate_engine::engine::causes::Sources;
use quorate_engine::engine::incidents::Classifier;
use quorate_engine::engine::outage_timeline::{self, Outage, Replication};
use quorate_engine::engine::solve::stop::check_cancelled;
use quorate_model::model::{build, with_width};

/// The search stops at this many candidates, at `ENOUGH_EVENTS` if it has any, and otherwise at
/// `MAX_EVENTS`.
const CANDIDATES: usize = 25;
const ENOUGH_EVENTS: u64 = 2_000_000;
const MAX_EVENTS: u64 = 10_000_000;

/// An outage of plain simulation.
#[derive(Clone, Copy)]
pub struct Typical {
    /// Counted from 1 through the replications.
    pub number: u64,
    pub replication: u64,
    length: Nanos,
}

/// Finds the typical outage of `row`, which counts from 1 in the table that `explain` shows with
/// this evaluator. Also returns a note that names the row.
pub fn outage(
    Design { scenario, files }: Design<'_>,
    service: &str,
    row: u64,
    evaluator: &Evaluator,
    progress: &dyn ProgressObserver,
) -> Result<(Typical, Diagnostic), AnalysisError> {
    // The risks come from the whole design, so that their rows are those that the user has seen. The search is faster
    // in the *slice*, the scenario cut down to what this service's downtime depends on. Strata and random streams are
    // identified by name, so the service has the same outages in both.
    let slice = &Read::downtime_of(service).with_causes().of(scenario, files);
    let (run, config) = (
        evaluator.availability(Design::new(scenario, files), progress)?,
        evaluator.config(),
    );
    let risks = run
        .service(service)
        .map_or(&[][..], |result| result.expected_risks());
    // The risks are sorted by downtime, and the table shows only those that have any.
    let harmful = risks.partition_point(|risk| risk.downtime_s_per_year.estimate > 0.0);
    let refusal = |code| Diagnostic::error(code).service(service).value("row", row);
    let Some(risk) = risks[..harmful].get((row as usize).wrapping_sub(1)) else {
        return Err(AnalysisError::Refused(match harmful {
            0 => refusal("no-risk-table"),
            rows => refusal("no-such-risk").value("rows", rows),
        }));
    };
    let outages =
        with_width!(slice, W => candidates::<W>(slice, files, service, risk, config, progress))?;
    let middle = median_by_downtime(outages);
    let too_rare = || AnalysisError::Refused(refusal("risk-too-rare").value("cause", risk.text()));
    let note = Diagnostic::note("outage-typical-of-risk")
        .value("row", row)
        .value("cause", risk.text())
        .value("each_s", risk.downtime_s_each);
    Ok((middle.ok_or_else(too_rare)?, note))
}

/// The length-weighted median: the outage at which the sum of the sorted lengths reaches half of the total.
fn median_by_downtime(mut outages: Vec<Typical>) -> Option<Typical> {
    outages.order_by_key(|outage| outage.length);
    let mut left_of_half: u64 = outages.iter().map(|outage| outage.length.0 / 2).sum();
    outages.into_iter().find(|outage| {
        left_of_half = left_of_half.saturating_sub(outage.length.0);
        left_of_half == 0
    })
}

/// The longest outage of each of the risk's first incidents that have one. It stands for its incident, since shorter
/// ones, such as the gap of a failback, would not show the user what the risk is.
///
/// Each replication is simulated twice, once to list its outages and once to classify its incidents.
/// The same seed and number give the same history, so the two lists can be matched by time.
fn candidates<const W: usize>(
    scenario: &Scenario,
    files: &dyn Files,
    service: &str,
    risk: &Risk,
    config: &RunConfig,
    progress: &dyn ProgressObserver,
) -> Result<Vec<Typical>, RunError> {
    let model = build::model::<W>(scenario, files)?;
    let service = scenario.service_index(service);
    let sources = Sources::new(&model, scenario);
    let mut classifier = Classifier::new(&model, &sources, config.max_events);
    let mut event_loop = event_loops::with_random_faults(&model, config.max_events);
    let (mut candidates, mut earlier_outages, mut events) = (Vec::new(), 0, 0);
    for number in 0.. {
        check_cancelled(progress.stop())?;
        let failed = |error| RunError::of_replication(number, error);
        let replication = Replication {
            seed: config.seed,
            number,
            // The classifier has no warm-up, and both lists must cover the same time.
            warm_up: Nanos::ZERO,
            end: config.horizon,
        };
        // The slice always has the service, since a risk of it was found.
        let outages = outage_timeline::outages(&mut event_loop, service.unwrap_or(0), &replication);
        let outages = outages.map_err(failed)?;
        let incidents = classifier.incidents(config.seed, number, config.horizon);
        let (incidents, spent) = incidents.map_err(failed)?;
        for incident in incidents
            .iter()
            .filter(|incident| risk.strata.contains(&incident.stratum))
        {
            let is_within = |(_, outage): &(u64, &Outage)| {
                (incident.began..incident.ended).contains(&outage.began)
            };
            let within = (earlier_outages + 1..).zip(&outages).filter(is_within);
            let typical = within.map(|(count, outage)| Typical {
                number: count,
                replication: number,
                length: outage.ended.since(outage.began),
            });
            candidates.extend(typical.max_by_key(|outage| outage.length));
        }
        earlier_outages += outages.len() as u64;
        // Count at least one event, so that the search ends even if nothing ever happens.
        events += spent.max(1);
        let limit = if candidates.is_empty() {
            MAX_EVENTS
        } else {
            ENOUGH_EVENTS
        };
        if candidates.len() >= CANDIDATES || events >= limit {
            break;
        }
    }
    Ok(candidates)
}
