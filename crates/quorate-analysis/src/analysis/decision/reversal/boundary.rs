//! Narrows down the value of an input at which the *winner*, the recommended design, loses to a rival.
//!
//! A *probe* makes the choice at one value, and a *bracket* is a probe at which the winner holds with one at which
//! it loses. Where the total costs of two designs cross, the saving of one over the other follows nearly a power
//! law in the input, so interpolation finds the value in one or two steps. Where a goal decides, only bisection is
//! left.

use super::probe::{Bracket, Probe, Prober, Simulator, WinnerAndRival};
use super::reason;
use super::trial::Entry;
use quorate_core::diagnostic::Diagnostic;

/// Bisection ends when the ends are within this factor, so that their middle is within 5% of both.
const NARROW: f64 = 1.1;
/// Each step takes simulations. Six are enough to bisect a range of a factor of 400 down to [`NARROW`].
const MAX_STEPS: usize = 6;
/// Interpolation ends when a saving is within about this fraction of the cost that it has to pay for. The value is
/// a heuristic: a smaller one takes more probes for digits that are not reported.
const NEAR: f64 = 0.03;

pub(super) struct Boundary {
    pub value: f64,
    /// The values between which the boundary may lie, given the sampling error and the width of the last bracket.
    pub interval: [f64; 2],
    /// Whether the winner loses above the value.
    pub is_above: bool,
    /// The design that takes over.
    pub choice: Option<usize>,
    /// The index of a design, and what changes for it at the boundary.
    pub reason: Option<(usize, Diagnostic)>,
}

/// The boundaries next to the assumed value, at most one on each side. The ends of the plausible values are probed
/// first: if the winner holds at both, it is taken to hold between them.
pub(super) fn all<S: Simulator>(prober: &mut Prober<'_, S>) -> Result<Vec<Boundary>, S::Error> {
    let [low, high] = prober.varied.assumed.plausible;
    let ends = [prober.probe(low)?, prober.probe(high)?];
    let (holding, losing): (Vec<_>, Vec<_>) = ends.into_iter().partition(|end| prober.holds(end));
    if losing.is_empty() {
        return Ok(Vec::new());
    }
    let centre = prober.probe(prober.varied.assumed.central)?;
    let brackets = match holding.into_iter().next() {
        _ if prober.holds(&centre) => Vec::from_iter(losing.into_iter().map(|losing| Bracket {
            holding: centre.clone(),
            losing,
        })),
        // If the scenario states the input as a range, the comparison averages over it. The winner can be best on
        // average, but not at the centre.
        Some(holding) => vec![Bracket {
            holding,
            losing: centre,
        }],
        None => return Ok(on_both_sides(&centre)),
    };
    let boundaries = brackets.into_iter().map(|bracket| within(prober, bracket));
    boundaries.collect()
}

/// The winner is chosen at no value that was tried, so it is best only because the input is unknown.
fn on_both_sides(centre: &Probe) -> Vec<Boundary> {
    let boundary = |is_above| Boundary {
        value: centre.value,
        interval: [centre.value; 2],
        is_above,
        choice: centre.trial.choice,
        reason: None,
    };
    vec![boundary(true), boundary(false)]
}

/// Narrows the bracket `widest`, and describes the boundary in it.
fn within<S: Simulator>(prober: &mut Prober<'_, S>, widest: Bracket) -> Result<Boundary, S::Error> {
    let (bracket, crossing) = narrowed(prober, widest.clone())?;
    let [low, high] = bracket.ends();
    let (value, interval) = match crossing {
        Some(EqualTotals {
            value,
            margin,
            is_settled,
        }) => {
            // A settled crossing is uncertain only by its sampling error. Any other may lie anywhere in the bracket.
            let [low, high] = if is_settled { [value; 2] } else { [low, high] };
            (value, [low.min(value / margin), high.max(value * margin)])
        }
        None => (bracket.middle(), [low, high]),
    };
    let is_above = bracket.losing.value > bracket.holding.value;
    // If the scenario states one value and no range, the comparison itself ran at that value, which is the holding
    // end of `widest`. Unless it was a close call, it has shown that the winner holds there, so the interval of the
    // boundary must not reach past that value.
    let has_one_value = prober.varied.assumed.range.is_none();
    let is_shown_to_hold = has_one_value && prober.decision.close_rival.is_none();
    let ([low, high], assumed) = (interval, widest.holding.value);
    let interval = if !is_shown_to_hold {
        interval
    } else if is_above {
        [low.max(assumed), high]
    } else {
        [low, high.min(assumed)]
    };
    Ok(Boundary {
        value,
        interval,
        is_above,
        choice: bracket.losing.trial.choice,
        reason: reason::of(prober, &bracket, &widest)?,
    })
}

/// Shrinks a bracket by probing at the interpolated crossing of the totals, or in its middle if there is none.
/// Returns the last bracket with its crossing.
fn narrowed<S: Simulator>(
    prober: &mut Prober<'_, S>,
    mut bracket: Bracket,
) -> Result<(Bracket, Option<EqualTotals>), S::Error> {
    let mut crossing = EqualTotals::in_bracket(prober, &bracket)?;
    for _ in 0..MAX_STEPS {
        let [low, high] = bracket.ends();
        let probe = match &crossing {
            _ if high / low <= NARROW => break,
            Some(crossing) if crossing.is_settled => break,
            // Totals change smoothly, so a design that cannot beat the winner at the losing end does not do so nearer
            // by, and is left out.
            Some(crossing) => {
                let designs = bracket.losing.trial.winner_and_challengers(prober.winner);
                prober.probe_among(crossing.value, &designs)?
            }
            // Without a crossing, a goal decides. Any design may begin to meet it inside the bracket, so all take part.
            None => prober.probe(bracket.middle())?,
        };
        if prober.holds(&probe) {
            bracket.holding = probe;
        } else {
            bracket.losing = probe;
        }
        crossing = EqualTotals::in_bracket(prober, &bracket)?;
    }
    Ok((bracket, crossing))
}

/// Where the totals of the winner and of a rival are estimated to be equal.
#[derive(Debug)]
struct EqualTotals {
    value: f64,
    /// The factor by which sampling error may have moved it.
    margin: f64,
    /// Whether an end of the bracket is so near that another probe would add nothing.
    is_settled: bool,
}

/// By how much a rival's total is below the winner's at one value of the input.
#[derive(Clone, Copy)]
struct Lead {
    value: f64,
    amount: f64,
    /// Half the width of the confidence interval of `amount`.
    error: f64,
}

impl EqualTotals {
    /// The crossing with the rival that is chosen at the losing end. None unless both designs are eligible (they
    /// meet the goals and carry the peak) at both ends, since otherwise the totals are not what decides.
    fn in_bracket<S: Simulator>(
        prober: &mut Prober<'_, S>,
        Bracket { holding, losing }: &Bracket,
    ) -> Result<Option<EqualTotals>, S::Error> {
        let Some(rival) = losing.trial.choice else {
            return Ok(None);
        };
        let Some((winner, beyond)) = both_eligible(prober.pair(losing, rival)?) else {
            return Ok(None);
        };
        let Some((_, before)) = both_eligible(prober.pair(holding, rival)?) else {
            return Ok(None);
        };
        let lead = |probe: &Probe, entry: &Entry| {
            entry.lead.map(|lead| Lead {
                value: probe.value,
                amount: lead.estimate,
                error: lead.half_width(),
            })
        };
        let leads = lead(holding, &before).zip(lead(losing, &beyond));
        let extra_cost = beyond.machine_cost - winner.machine_cost;
        Ok(leads.and_then(|(before, beyond)| EqualTotals::between(before, beyond, extra_cost)))
    }

    /// Interpolates the value at which the rival's lead is zero, from its leads `before` and `beyond` the boundary.
    /// `extra_cost` is what its machines cost more than the winner's. None if the lead does not change sign, as
    /// where a tie is broken.
    fn between(before: Lead, beyond: Lead, extra_cost: f64) -> Option<EqualTotals> {
        if before.amount >= 0.0 || beyond.amount <= 0.0 {
            return None;
        }
        // The saving in outages is the lead plus the extra cost. Its ratio to that cost is 1 at the crossing.
        let ratio = |lead: Lead| (lead.amount + extra_cost) / extra_cost;
        let is_power_law = extra_cost != 0.0 && ratio(before) > 0.0 && ratio(beyond) > 0.0;
        // A power law is a straight line in log-log axes, and the log of the ratio is zero at the crossing. Near
        // there, its error is that of the ratio. If the ratio has no logarithm, the lead itself is interpolated.
        let straightened = |lead: Lead| {
            if !is_power_law {
                return lead;
            }
            Lead {
                amount: libm::log(ratio(lead)),
                error: lead.error / extra_cost.abs(),
                ..lead
            }
        };
        let (first, second) = (straightened(before), straightened(beyond));
        let slope = (second.amount - first.amount) / libm::log(second.value / first.value);
        // The end nearer to the crossing gives its error: an error in the lead, divided by the slope, is one in the
        // log of the value.
        let (nearer, nearer_in_money) = if first.amount.abs() < second.amount.abs() {
            (first, before)
        } else {
            (second, beyond)
        };
        Some(EqualTotals {
            value: first.value * libm::exp(-first.amount / slope),
            margin: libm::exp(nearer.error / slope.abs()),
            is_settled: nearer_in_money.amount.abs()
                <= nearer_in_money.error.max(NEAR * extra_cost.abs()),
        })
    }
}

fn both_eligible(WinnerAndRival { winner, rival }: WinnerAndRival) -> Option<(Entry, Entry)> {
    let both = winner.zip(rival);
    both.filter(|(winner, rival)| winner.is_eligible && rival.is_eligible)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A rival whose machines cost `extra_cost` more, and that saves as much at the value 2.
    fn crossing(values: [f64; 2], extra_cost: f64, power: f64, error: f64) -> EqualTotals {
        let [before, beyond] = values.map(|value| Lead {
            value,
            amount: extra_cost * libm::pow(value / 2.0, power) - extra_cost,
            error,
        });
        EqualTotals::between(before, beyond, extra_cost).unwrap()
    }

    #[test]
    fn a_power_law_is_solved_in_one_step() {
        let dearer = crossing([1.0, 9.0], 3000.0, 2.0, 0.0);
        let cheaper = crossing([5.0, 0.5], -3000.0, 1.0, 0.0);
        for found in [dearer, cheaper] {
            assert!((found.value - 2.0).abs() < 1e-9, "{found:?}");
            assert!(!found.is_settled);
        }
    }

    #[test]
    fn a_steeper_saving_gives_a_narrower_interval() {
        // An error of a tenth of the extra cost moves the crossing by a tenth, divided by the power.
        for power in [1.0, 2.0] {
            let found = crossing([1.95, 9.0], 3000.0, power, 300.0);
            assert!((libm::log(found.margin) - 0.1 / power).abs() < 1e-9);
            assert!(found.is_settled);
        }
    }
}
