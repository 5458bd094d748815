//! Gives a template the setting that its RPO needs, such as synchronous commits.
//!
//! A template is a built-in design that stands for a technology, whose settings are part of the answer. A user's
//! own design stays as it is given.

use super::candidates::{Entrant, is_same_path};
use crate::api::observer::WithRows;
use crate::api::{Error, Progress};
use quorate_analysis::analysis::decision::{Remedy, TargetStatus, loses_clearly_more, remedy};
use quorate_core::scenario::advice::{Costs, Overrides};
use quorate_runner::evaluation::Evaluator;
use quorate_runner::execution::RunError;
use quorate_runner::record::RunOutcome;
use quorate_runner::record::data_loss::LostWrites;
use quorate_runner::record::recovery::Objective;

/// The design with a change that helps it towards its RPO, and the simulated record of that. None if it is no
/// template, has no RPO, meets it already, or if no change helps.
///
/// The changes are tried from the cheapest on. The first that meets the RPO is taken. Failing that, it is the
/// first that turns a missed RPO into an undecided one (within sampling error), or else the first that loses clearly
/// fewer writes.
pub(super) fn with_change(
    entrant: &Entrant,
    record: &RunOutcome,
    costs: &Costs,
    evaluator: &Evaluator,
    progress: &dyn Progress,
) -> Result<Option<(Entrant, RunOutcome)>, Error> {
    let design = &entrant.design;
    // No setting replaces a missing copy of the data, or a backup.
    let lacks_copies =
        (record.disaster_recovery.iter()).any(|data| data.lack_of_backup().is_some());
    let needs_no_change = matches!(rpo_status(record), None | Some(TargetStatus::Met));
    if !design.source().is_template() || needs_no_change || lacks_copies {
        return Ok(None);
    }
    let (mut undecided, mut nearer) = (None, None);
    for (change, set) in remedy::for_lost_writes(&design.variant(), design.scenario(), costs)? {
        let Some(changed) = changed(entrant, change, set) else {
            continue;
        };
        // `WithRows` keeps the result of every run, which the paired differences between designs need.
        let after = match evaluator.record(changed.for_runner(), &WithRows(progress)) {
            Ok(after) if !after.interrupted => after,
            // An interruption ends the search, and keeps what it has found.
            Ok(_) | Err(RunError::Interrupted) => break,
            Err(error) => return Err(error.into()),
        };
        if rpo_status(&after) == Some(TargetStatus::Met) {
            return Ok(Some((changed, after)));
        }
        // Statuses are ordered met, undecided, missed.
        if rpo_status(&after) < rpo_status(record) {
            undecided.get_or_insert((changed, after));
        } else if nearer.is_none() && loses_clearly_more(lost_writes(record), lost_writes(&after)) {
            nearer = Some((changed, after));
        }
    }
    Ok(undecided.or(nearer))
}

/// The entrant with a `change`, which consists of the overrides `added`. None if that would undo a setting of the
/// user, or if the design is invalid with it; the next change is then tried.
fn changed(entrant: &Entrant, change: Remedy, added: Overrides) -> Option<Entrant> {
    let given = &entrant.design.options().set;
    let is_given = |path: &str| given.iter().any(|(other, _)| is_same_path(other, path));
    if added.iter().any(|(path, _)| is_given(path)) {
        return None;
    }
    let all = [&given[..], &added].concat();
    // The second argument marks the added ones as derived, so that results do not list them as the user's.
    let changed = entrant.with_overrides(all, added).ok()?;
    Some(Entrant {
        needed_change: Some(change),
        ..changed
    })
}

/// The worst status of the RPOs of its data sets. None if it states no RPO.
fn rpo_status(record: &RunOutcome) -> Option<TargetStatus> {
    let all = record.disaster_recovery.iter();
    all.filter_map(|data| Some(data.status(Objective::Rpo, data.rpo_target_s?)))
        .max()
}

/// How often and how much the design loses writes, taken from the service that loses them most often. Services
/// share their stores, so a sum would count losses twice. The decision reads the same figure.
fn lost_writes(record: &RunOutcome) -> Option<LostWrites> {
    let services = record.services.iter();
    LostWrites::most_frequent(services.filter_map(|(_, service)| service.expected_lost_writes()))
}
