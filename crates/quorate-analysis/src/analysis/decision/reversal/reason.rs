//! Says why the *winner*, the recommended design, loses to a rival beyond some value of an input.
//!
//! A *bracket* is two simulated values around that boundary: the winner is chosen at `holding`, and not at
//! `losing`. At each value, a design has no entry if it is too small for the peak demand, and is not eligible if it
//! misses a goal.

use super::probe::{Bracket, Prober, Simulator, WinnerAndRival};
use super::trial::{Entry, Loss};
use quorate_core::diagnostic::{Diagnostic, message};

/// The index of a design, and what changes for it at the boundary. The first of these that applies is the reason:
///
/// 1. The winner becomes too small, or misses a goal.
/// 2. The rival becomes large enough, or meets the goals.
/// 3. Some part of the cost of outages shifts in favour of the rival.
///
/// The first two are jumps, and are read at the `narrow` bracket in which the search ended. Costs are compared over
/// the `widest` one, in which it began, where their changes stand out from the sampling error.
pub(super) fn of<S: Simulator>(
    prober: &mut Prober<'_, S>,
    narrow: &Bracket,
    widest: &Bracket,
) -> Result<Option<(usize, Diagnostic)>, S::Error> {
    let (winner, beyond) = (prober.winner, &narrow.losing.trial);
    match beyond.entry(winner) {
        None => return Ok(Some((winner, message("reversal-too-small")))),
        Some(entry) if !entry.is_eligible => {
            return Ok(Some((winner, message("reversal-misses-goals"))));
        }
        Some(_) => {}
    }
    let Some(rival) = beyond.choice else {
        return Ok(None);
    };
    match prober.pair(&narrow.holding, rival)?.rival {
        None => return Ok(Some((rival, message("reversal-large-enough")))),
        Some(entry) if !entry.is_eligible => {
            return Ok(Some((rival, message("reversal-meets-goals"))));
        }
        Some(_) => {}
    }
    let before = prober.pair(&widest.holding, rival)?;
    let after = prober.pair(&widest.losing, rival)?;
    // Under harsher conditions the winner suffers more, and under milder ones the rival suffers less.
    let is_harsher = prober
        .varied
        .mildness(widest.losing.value, widest.holding.value)
        < 1.0;
    let design = if is_harsher { winner } else { rival };
    let loss = most_changed_loss(&before, &after);
    // The message says "more" of the winner, and "less" of the rival.
    Ok(loss.map(|loss| (design, described(loss).value("more", is_harsher))))
}

/// The part of the cost of outages in which the winner's excess over its rival grows most from `before` to `after`.
fn most_changed_loss<'a>(
    before: &'a WinnerAndRival,
    after: &'a WinnerAndRival,
) -> Option<&'a Loss> {
    let cost = |entry: &Option<Entry>, loss: &Loss| -> f64 {
        let losses = entry.iter().flat_map(|entry| &entry.losses);
        let same = losses.filter(|(other, _)| other == loss);
        same.map(|(_, cost)| cost).sum()
    };
    let excess = |pair: &WinnerAndRival, loss| cost(&pair.winner, loss) - cost(&pair.rival, loss);
    let change = |loss| excess(after, loss) - excess(before, loss);
    // The change is (winner after - rival after) - (winner before - rival before). Only the winner after and the
    // rival before add to it, so a loss that neither of them has cannot grow.
    let entries = after.winner.iter().chain(&before.rival);
    let losses = entries
        .flat_map(|entry| &entry.losses)
        .map(|(loss, _)| loss);
    losses.max_by(|a, b| change(a).total_cmp(&change(b)))
}

/// The message for a loss: downtime spent waiting for something, failed requests, or lost data.
fn described(loss: &Loss) -> Diagnostic {
    match loss {
        Loss::Wait(wait) => message("reversal-waits").value("wait", wait),
        Loss::Requests => message("reversal-requests"),
        Loss::Data => message("reversal-data"),
    }
}
