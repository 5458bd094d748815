//! Warns of two sorts of node loss that the state-space search counts as survived, although they are not:
//!
//! - The service recovers, but only after the scenario's recovery deadline.
//! - The loss is fatal after a *round* of maintenance: one pass over the nodes, such as a rolling reboot, which can
//!   leave roles on other nodes.
//!
//! The search neither times each service nor runs maintenance, so the simultaneous power losses in its table are
//! simulated here.

use super::outcome::{Findings, Survival};
use crate::execution::RunError;
use crate::experiments::error::as_run_error;
use crate::experiments::node_loss;
use quorate_core::diagnostic::Diagnostic;
use quorate_core::scenario::Scenario;
use quorate_core::sort::Sort;
use quorate_engine::engine::explore::survive::LossOrder;
use quorate_engine::engine::loss::Injector;
use quorate_model::model::Model;
use quorate_model::model::measure::Condition;
use std::collections::BTreeSet;
use std::sync::atomic::AtomicBool;

/// The most losses of each service that are simulated for a late recovery, the smallest first. More would take
/// longer, and only the first late one is reported.
const MAX_TRIALS: usize = 100;

/// For each service, a warning about its smallest loss of either sort.
pub(super) fn warnings<const W: usize>(
    scenario: &Scenario,
    model: &Model<W>,
    findings: &Findings,
    stop: &AtomicBool,
) -> Result<Vec<Diagnostic>, RunError> {
    let is_power_loss = |row: &&Survival| row.how == LossOrder::AtOnce.words();
    let mut rows = Vec::from_iter(findings.survivability.iter().filter(is_power_loss));
    rows.order_by_key(|row| row.lost.len());

    let mut injector = Injector::new(model, findings.seed, stop);
    let mut warnings = late_recoveries(&mut injector, scenario, model, &rows)?;
    warnings.extend(fatal_after_maintenance(
        &mut injector,
        scenario,
        model,
        &rows,
    )?);
    Ok(warnings)
}

/// For each service, a warning about the first of `rows` from which it recovers only after the deadline.
fn late_recoveries<const W: usize>(
    injector: &mut Injector<'_, W>,
    scenario: &Scenario,
    model: &Model<W>,
    rows: &[&Survival],
) -> Result<Vec<Diagnostic>, RunError> {
    let mut warnings = Vec::new();
    for (index, service) in model.services().iter().enumerate() {
        let may_be_late = |row: &&Survival| {
            let recovers = row
                .worst(&service.name)
                .is_some_and(|worst| worst < Condition::ReadOnly);
            // The search knows only when the whole cluster has settled. A service is back by then at the latest.
            recovers && row.rests_within_s > scenario.recovery_deadline.seconds()
        };
        let suspects = rows.iter().copied().filter(may_be_late).take(MAX_TRIALS);
        let losses = Vec::from_iter(suspects.map(|row| lost_nodes(model, row)));
        warnings.extend(node_loss::first_late(injector, scenario, index, &losses)?);
    }
    Ok(warnings)
}

/// For each service, a warning about the first of `rows` that it survives at the start, but not after a round of
/// maintenance.
fn fatal_after_maintenance<const W: usize>(
    injector: &mut Injector<'_, W>,
    scenario: &Scenario,
    model: &Model<W>,
    rows: &[&Survival],
) -> Result<Vec<Diagnostic>, RunError> {
    let losses = Vec::from_iter(rows.iter().map(|row| lost_nodes(model, row)));
    let (mut warnings, mut warned) = (Vec::new(), BTreeSet::new());
    // `after_rounds` tries a limited sample of its losses, on all services at once. Each size gets a sample of its
    // own, so that the many large losses do not crowd out the few small ones.
    for same_size in losses.chunk_by(|a, b| a.len() == b.len()) {
        let fatal = node_loss::after_rounds(injector, scenario, same_size).map_err(as_run_error)?;
        for (loss, service) in fatal {
            if warned.insert(service) {
                warnings.push(node_loss::fatal_after_rounds_warning(
                    scenario,
                    service,
                    &same_size[loss],
                ));
            }
        }
    }
    Ok(warnings)
}

/// The indices of the nodes that a row loses.
fn lost_nodes<const W: usize>(model: &Model<W>, row: &Survival) -> Vec<usize> {
    let index = |name: &String| Some(model.registry().node_named(name)?.index());
    row.lost.iter().filter_map(index).collect()
}
