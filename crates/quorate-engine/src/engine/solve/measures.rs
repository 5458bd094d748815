//! Reward measures of a chain: availability, outage frequency, MTTF, reliability and tally
//! distributions.
//!
//! Reference: Trivedi and Bobbio, *Reliability and Availability Engineering* (2017).

use super::chain::{Chain, positions};
use super::stationary::{Components, SteadyState, class_rows, visits};
use super::stop::{NEVER_CANCELLED, Stopped};
use super::transient::{self, Span};
use crate::grouping::add_to_entry;
use crate::model::measure::Condition;
use crate::sort::Sort;
use std::sync::atomic::AtomicBool;

/// Measures of a service under a given state occupancy.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Shares {
    /// Share of time not up.
    pub down: f64,
    /// Share of time not up, but readable.
    pub read_only: f64,
    /// Share of time up with some requests failing.
    pub degraded: f64,
    /// Share of requests that fail.
    pub failed: f64,
    /// Share of time down, by cause index.
    pub causes: Vec<f64>,
    /// Outages that begin per second.
    pub outages_per_s: f64,
}

/// Measures of one service.
#[derive(Clone, Debug, PartialEq)]
pub struct ServiceAnswer {
    /// Steady-state measures.
    pub steady: Shares,
    /// Steady-state probability of the truncated states.
    pub beyond: f64,
    /// Means over the requested horizon, if they could be computed.
    pub span: Option<Shares>,
    /// Point availability at the end of the horizon.
    pub up_at_end: Option<f64>,
    /// Mean time to the first outage in seconds; infinite if an outage is not certain.
    pub mttf_s: f64,
    /// Reliability: the probability of no outage up to the end of the horizon, if it could be
    /// computed.
    pub no_outage: Option<f64>,
}

/// The share of time at each level of a tally.
#[derive(Clone, Debug, PartialEq)]
pub struct TallyAnswer {
    /// Steady-state distribution.
    pub steady: Vec<f64>,
    /// Distribution over the horizon, if it could be computed.
    pub span: Option<Vec<f64>>,
}

/// Steady-state measures of a service that has `causes` causes.
pub fn steady(chain: &Chain, run: &SteadyState, service: usize, causes: usize) -> Shares {
    shares(chain, &run.share, &run.visits_per_s, service, causes)
}

/// All measures of a service that has `causes` causes. `total_s` is the warm-up plus the horizon,
/// in seconds.
pub fn service(
    chain: &Chain,
    run: &SteadyState,
    span: Option<&Span>,
    service: usize,
    causes: usize,
    total_s: f64,
) -> ServiceAnswer {
    let answer = service_cancellable(chain, run, span, service, causes, total_s, &NEVER_CANCELLED);
    answer.expect("never cancelled")
}

/// Cancellable form of [`service`].
pub fn service_cancellable(
    chain: &Chain,
    run: &SteadyState,
    span: Option<&Span>,
    service: usize,
    causes: usize,
    total_s: f64,
    stop: &AtomicBool,
) -> Result<ServiceAnswer, Stopped> {
    let up_at_end = span.map(|span| {
        (0..chain.len())
            .filter(|state| !chain.look(*state, service).is_down())
            .map(|state| span.at_end[state])
            .sum()
    });
    Ok(ServiceAnswer {
        steady: steady(chain, run, service, causes),
        beyond: chain.beyond.map_or(0.0, |state| run.share[state as usize]),
        span: span.map(|span| shares(chain, &span.share, &span.visits_per_s, service, causes)),
        up_at_end,
        mttf_s: mean_time_to_failure_s(chain, service, stop)?,
        no_outage: reliability(chain, service, total_s, stop)?,
    })
}

/// Probability of no outage within `time_s`, from the chain with absorbing down states. `None` if
/// that would take too long.
fn reliability(
    chain: &Chain,
    service: usize,
    time_s: f64,
    stop: &AtomicBool,
) -> Result<Option<f64>, Stopped> {
    let down = |state: u32| chain.look(state as usize, service).is_down();
    let up: Vec<u32> = (0..chain.len() as u32)
        .filter(|state| !down(*state))
        .collect();
    let absorbing = up.len() as u32;
    let position = positions(&up, chain.len(), absorbing);
    let into = |steps: &[(u32, f64)]| -> Vec<(u32, f64)> {
        let to_up = steps.iter().filter(|(to, _)| !down(*to));
        let ends = steps.iter().filter(|(to, _)| down(*to)).map(|(_, p)| p);
        let ends: f64 = ends.sum();
        let ends = (ends > 0.0).then_some((absorbing, ends));
        to_up
            .map(|(to, p)| (position[*to as usize], *p))
            .chain(ends)
            .collect()
    };
    let mut until_down = Chain {
        start: into(&chain.start),
        ..Chain::default()
    };
    for state in &up {
        let state = *state as usize;
        until_down.push_row(chain.sojourn_s[state], into(chain.next(state)));
    }
    until_down.push_row(f64::INFINITY, []);
    let at_end = transient::after(&until_down, time_s, stop)?;
    Ok(at_end.map(|at_end| at_end[..up.len()].iter().fold(0.0, |sum, p| sum + p)))
}

/// Reads a tally that has levels up to `limit`.
pub fn tally(
    chain: &Chain,
    run: &SteadyState,
    span: Option<&Span>,
    tally: usize,
    limit: u64,
) -> TallyAnswer {
    let levels = |share: &[f64]| {
        let mut levels = vec![0.0; limit as usize + 1];
        for (state, share) in share.iter().enumerate() {
            levels[chain.level(state, tally) as usize] += share;
        }
        levels
    };
    TallyAnswer {
        steady: levels(&run.share),
        span: span.map(|span| levels(&span.share)),
    }
}

fn shares(chain: &Chain, share: &[f64], visits: &[f64], service: usize, causes: usize) -> Shares {
    let mut sums = Shares {
        causes: vec![0.0; causes],
        ..Shares::default()
    };
    // Sum in ascending order, so that rare states are not lost to rounding.
    let mut states: Vec<usize> = (0..chain.len()).collect();
    states.order_by(|a, b| share[*a].total_cmp(&share[*b]));
    for state in states {
        let reading = chain.look(state, service);
        let time = share[state];
        sums.failed += time * (1.0 - reading.success);
        match reading.condition {
            Condition::Up => {}
            Condition::Degraded => sums.degraded += time,
            Condition::ReadOnly | Condition::Down => {
                sums.down += time;
                sums.causes[usize::from(reading.cause)] += time;
                if reading.condition == Condition::ReadOnly {
                    sums.read_only += time;
                }
            }
        }
        if !reading.is_down() {
            let to_outage = chain.next(state).iter();
            let to_outage = to_outage.filter(|(to, _)| chain.look(*to as usize, service).is_down());
            sums.outages_per_s += visits[state] * to_outage.map(|(_, p)| p).sum::<f64>();
        }
    }
    sums
}

/// MTTF, computed as the time per outage of the chain that restarts at each outage.
fn mean_time_to_failure_s(
    chain: &Chain,
    service: usize,
    stop: &AtomicBool,
) -> Result<f64, Stopped> {
    let down = |state: u32| chain.look(state as usize, service).is_down();
    let start: Vec<(u32, f64)> = chain
        .start
        .iter()
        .copied()
        .filter(|(state, _)| !down(*state))
        .collect();
    let begins_up: f64 = start.iter().map(|(_, p)| p).sum();
    if begins_up == 0.0 {
        return Ok(0.0);
    }
    let mut to_outage = vec![0.0; chain.len()];
    let rows: Vec<Vec<(u32, f64)>> = (0..chain.len())
        .map(|state| {
            renewed_row(
                chain,
                state,
                &start,
                begins_up,
                &down,
                &mut to_outage[state],
            )
        })
        .collect();
    let Some(part) = reachable_class(&rows, start[0].0) else {
        return Ok(f64::INFINITY);
    };
    if let [only] = part[..] {
        return Ok(begins_up * chain.sojourn_s[only as usize] / to_outage[only as usize]);
    }
    let solved = visits(class_rows(&rows, &part), stop)?;
    let (mut time_s, mut outages) = (0.0, 0.0);
    for (state, visits) in part.iter().zip(solved.visits) {
        let state = *state as usize;
        // The rows omit self-loops, which lengthen the sojourn accordingly.
        let leaves = 1.0 - self_loop_probability(chain, state, &start, begins_up, to_outage[state]);
        time_s += visits * chain.sojourn_s[state] / leaves;
        outages += visits * to_outage[state] / leaves;
    }
    Ok(if outages == 0.0 {
        f64::INFINITY
    } else {
        begins_up * time_s / outages
    })
}

/// Probability that an outage restarts the chain in the same state.
fn self_loop_probability(
    chain: &Chain,
    state: usize,
    start: &[(u32, f64)],
    total: f64,
    to_outage: f64,
) -> f64 {
    if chain.next(state).is_empty() {
        return 0.0;
    }
    let here = start.iter().find(|(to, _)| *to as usize == state);
    here.map_or(0.0, |(_, p)| to_outage * p / total)
}

/// Row of the chain that restarts at each outage, without its self-loop. Adds the probability of an
/// outage to `to_outage`.
fn renewed_row(
    chain: &Chain,
    state: usize,
    start: &[(u32, f64)],
    total: f64,
    down: &impl Fn(u32) -> bool,
    to_outage: &mut f64,
) -> Vec<(u32, f64)> {
    if down(state as u32) {
        return Vec::new();
    }
    let mut row: Vec<(u32, f64)> = Vec::new();
    for (to, p) in chain.next(state) {
        if down(*to) {
            *to_outage += p;
        } else {
            row.push((*to, *p));
        }
    }
    if *to_outage > 0.0 {
        for (to, p) in start {
            let p = *to_outage * p / total;
            add_to_entry(&mut row, *to, p);
        }
    }
    row.retain(|(to, _)| *to as usize != state);
    let leaves: f64 = row.iter().map(|(_, p)| p).sum();
    row.iter_mut().for_each(|(_, p)| *p /= leaves);
    row
}

/// The closed class of `from`, if it is the only one reachable. Otherwise the service may stay up
/// for ever.
fn reachable_class(rows: &[Vec<(u32, f64)>], from: u32) -> Option<Vec<u32>> {
    let mut seen = vec![false; rows.len()];
    let mut open = vec![from];
    seen[from as usize] = true;
    while let Some(state) = open.pop() {
        for (to, _) in &rows[state as usize] {
            if !std::mem::replace(&mut seen[*to as usize], true) {
                open.push(*to);
            }
        }
    }
    let parts = Components::of(rows).closed.into_iter();
    let mut reached = parts.filter(|part| seen[part[0] as usize]);
    let part = reached.next()?;
    (reached.next().is_none() && part.contains(&from)).then_some(part)
}
