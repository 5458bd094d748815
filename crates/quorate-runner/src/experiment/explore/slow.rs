//! Losses after which a service works again by itself, but only after hours. The search sees the
//! quiescent state alone, so these are simulated.

use super::outcome::{Findings, Survival};
use crate::automaton::NodeSet;
use crate::diagnostic::Diagnostic;
use crate::engine::explore::survive::LossOrder;
use crate::engine::loss::{Injector, LONGEST_FAILOVER};
use crate::model::Model;
use crate::model::measure::Condition;
use crate::sort::Sort;
use std::sync::atomic::AtomicBool;

/// The losses that are simulated for each service, the smallest first.
const MAX_TRIALS: usize = 100;

/// A warning about the smallest such loss of each service.
pub(super) fn warnings<const W: usize>(
    model: &Model<W>,
    found: &Findings,
    stop: &AtomicBool,
) -> Vec<Diagnostic> {
    let may_be_slow = |row: &&Survival| {
        row.how == LossOrder::AtOnce.words() && row.rests_within_s > LONGEST_FAILOVER.seconds()
    };
    let mut rows = Vec::from_iter(found.survivability.iter().filter(may_be_slow));
    rows.order_by_key(|row| row.lost.len());
    if rows.is_empty() {
        return Vec::new();
    }
    let mut injector = Injector::new(model, found.seed, stop);
    let node = |name: &String| model.blueprint().node_named(name);
    let mut warnings = Vec::new();
    for (index, service) in model.services().iter().enumerate() {
        let recovers = |row: &&&Survival| {
            (row.worst(&service.name)).is_some_and(|one| one < Condition::ReadOnly)
        };
        let slow = rows.iter().filter(recovers).take(MAX_TRIALS).find(|row| {
            let lost = NodeSet::from_iter(row.lost.iter().filter_map(node));
            injector
                .survives(index, &[lost], 0)
                .is_ok_and(|survives| !survives)
        });
        warnings.extend(slow.map(|row| {
            let warning = Diagnostic::warning("explore-slow-recovery").service(&service.name);
            warning
                .value("nodes", &row.lost)
                .value("count", row.lost.len())
        }));
    }
    warnings
}
