//! Differences between two runs by common random numbers: the variance that both runs share cancels
//! in the differences of paired replications. If the mean of a run was refined by another engine,
//! the difference is that of two independent estimates.
//!
//! A run has two kinds of samples that can be paired: its *rows*, the totals of each simulated replication,
//! and its *incidents*, a stratified sample of faults that may have replaced the mean of the rows.
//!
//! A sample may lack a rare, long outage. `open_difference` therefore widens the interval of a mean
//! difference by one unobserved outage. Its assumed length, `unseen_s`, is that of the slowest repair.
//!
//! Reference: Law, Simulation Modeling and Analysis, 5th edition, 2015.

use super::run::{EngineKind, RunOutcome};
use super::service::ServiceOutcome;
use quorate_core::automaton::Nanos;
use quorate_engine::engine::incidents::BadRequests;
use quorate_engine::estimate::{
    Concentration, Estimate, independent_difference, open_difference, unseen_share,
};

/// Relative tolerance for sums of the same numbers in a different order.
const ROUNDING: f64 = 1e-9;

/// Minimum sample size for judging a change. This and the thresholds below are heuristics, which trade
/// simulation time against the risk of stopping too early.
pub const FEWEST: u64 = 48;
/// Size of a pilot run, which suffices if [`is_even`] holds.
pub const GLANCE: u64 = 12;
/// Outages that a pilot run must contain. A Poisson count of this size varies by about 3%.
const MANY_OUTAGES: f64 = 1000.0;
/// A pilot's effective sample size must be this fraction of its replications: their coefficient of
/// variation is then at most 0.23.
const MIN_EFFECTIVE_SHARE: f64 = 0.95;
/// A saving is conclusive if its interval extends at most this fraction of it to each side. At 95%
/// confidence it is then about four standard errors from zero.
const CONCLUSIVE: f64 = 0.5;
/// An effect below this fraction of the downtime is negligible.
const NEGLIGIBLE: f64 = 0.1;
/// The first replications are representative if later, longer outages add at most this fraction of the
/// downtime. Half of a negligible effect leaves a margin for the error of the effect that was seen.
const MAX_UNREPRESENTED: f64 = NEGLIGIBLE / 2.0;
/// Minimum sample size for giving a change up as futile. That verdict extrapolates to all replications,
/// so it takes a larger sample than others; the factor is a heuristic.
const FEWEST_FOR_FUTILITY: u64 = 2 * FEWEST;
/// Runs count as equal if their replications differ by at most this fraction of the downtime.
const EQUAL: f64 = 0.01;

/// Unavailability of a service in `a` minus that in `b`; none where one of them does not
/// have the service.
pub fn unavailability(a: &RunOutcome, b: &RunOutcome, service: &str) -> Option<Estimate> {
    let (a, b) = (Side::of(a, service)?, Side::of(b, service)?);
    if let Some(difference) = by_incidents(&a, &b) {
        return Some(difference);
    }
    if !(a.is_sample_mean() && b.is_sample_mean()) {
        let (a, b) = (&a.outcome.unavailability, &b.outcome.unavailability);
        return Some(independent_difference(a, b));
    }
    Some(by_rows(&a, &b))
}

/// Share of failed requests of a service in `a` minus that in `b`; none unless it has a demand
/// in both.
pub fn failed_share(a: &RunOutcome, b: &RunOutcome, service: &str) -> Option<Estimate> {
    let (a, b) = (Side::of(a, service)?, Side::of(b, service)?);
    let (of_a, of_b) = (a.outcome.load.as_ref()?, b.outcome.load.as_ref()?);
    let by_rows = (a.has_simulated_rows() && b.has_simulated_rows())
        .then(|| of_pairs(&a, &b, a.failed_s().zip(b.failed_s())));
    Some(of_requests(
        [&a, &b],
        BadRequests::Failed,
        [of_a.failed_share, of_b.failed_share],
        by_rows,
    ))
}

/// Like [`failed_share`], for the requests that miss the latency objective.
pub fn missed_share(a: &RunOutcome, b: &RunOutcome, service: &str) -> Option<Estimate> {
    let (a, b) = (Side::of(a, service)?, Side::of(b, service)?);
    let [of_a, of_b] = [&a, &b].map(|side| side.outcome.load.as_ref()?.latency_objective.as_ref());
    let both = [of_a?, of_b?];
    // The rows do not have the misses, but the objective keeps them for each month, as seconds of full
    // outage. Those months are always simulated, whichever engine made the rows, so they always pair.
    let [runs_a, runs_b] = both.map(|slo| slo.months.replications().map(|run| run.iter().sum()));
    let by_rows = of_pairs(&a, &b, runs_a.zip(runs_b));
    Some(of_requests(
        [&a, &b],
        BadRequests::Missed,
        both.map(|slo| slo.missed_share),
        Some(by_rows),
    ))
}

/// The difference of two shares of requests, `a` minus `b`. It is paired by incidents if those gave
/// both shares, and else it is `by_rows`. The unpaired difference wins if it is narrower, as when the
/// shares are more precise than the rows.
fn of_requests(
    sides: [&Side<'_>; 2],
    kind: BadRequests,
    [a, b]: [Estimate; 2],
    by_rows: Option<Estimate>,
) -> Estimate {
    let [of_a, of_b] = sides.map(|side| side.outcome.incidents.as_ref()?.requests(kind));
    let sampled = of_a
        .zip(of_b)
        .filter(|(of_a, of_b)| [of_a.mean, of_b.mean] == [a, b]);
    let unpaired = independent_difference(&a, &b);
    sampled
        .map(|(of_a, of_b)| of_a.minus(of_b))
        .or(by_rows)
        .filter(|paired| paired.half_width() <= unpaired.half_width())
        .unwrap_or(unpaired)
}

/// The difference of the unavailabilities, if both come from incidents.
fn by_incidents(a: &Side<'_>, b: &Side<'_>) -> Option<Estimate> {
    Some(
        a.outcome
            .incidents
            .as_ref()?
            .minus(b.outcome.incidents.as_ref()?),
    )
}

fn by_rows(a: &Side<'_>, b: &Side<'_>) -> Estimate {
    of_pairs(a, b, a.down_s().zip(b.down_s()))
}

/// The mean difference of seconds in each replication, as a share of the horizon. Either design may
/// have the unobserved outage, so the longer one counts.
fn of_pairs(a: &Side<'_>, b: &Side<'_>, pairs: impl Iterator<Item = (f64, f64)>) -> Estimate {
    let horizon_s = a.run.horizon_years * Nanos::SECONDS_PER_YEAR;
    let paired = pairs.map(|(x, y)| x - y);
    let unseen_s = a.outcome.months.unseen_s.max(b.outcome.months.unseen_s);
    let difference = open_difference(paired, unseen_s, a.run.confidence);
    difference.scaled(1.0 / horizon_s).clamped(-1.0, 1.0)
}

/// Whether a saving is conclusive, so that more replications would not change the advice: measured
/// precisely, negligible beside the unavailability `before`, or significantly negative.
pub fn is_clear(saved: &Estimate, before: f64) -> bool {
    let extent = (saved.high - saved.estimate).max(saved.estimate - saved.low);
    // A significant saving is listed with its size however small it is, so it has to be measured precisely. Only one
    // that may be zero can be dismissed.
    let is_negligible = saved.low <= 0.0 && extent <= NEGLIGIBLE * before;
    is_negligible || saved.high < 0.0 || extent <= CONCLUSIVE * saved.estimate
}

/// Whether all replications have nearly the same downtime, so that a pilot run of [`GLANCE`]
/// measures it.
pub fn is_even(run: &RunOutcome, service: &str) -> bool {
    Side::of(run, service).is_some_and(|side| side.is_sample_mean() && side.is_even())
}

/// The effect of a change, estimated from paired replications alone.
pub struct Seen {
    /// The share of time in which the service is down with the change.
    pub down: Estimate,
    /// The share of time that the change saves.
    pub saved: Estimate,
    /// Whether the estimate is conclusive.
    pub is_clear: bool,
}

/// An interim analysis of the `first` replications of a changed design against the design `before`.
/// None if outages are so rare that those replications could not show a change.
pub fn first_look(before: &RunOutcome, first: &RunOutcome, service: &str) -> Option<Seen> {
    let (a, b) = (Side::of(before, service)?, Side::of(first, service)?);
    let (was, is): (Vec<f64>, Vec<f64>) = a.down_s().zip(b.down_s()).unzip();
    // `Concentration` gives a warning if the total rests on only a few replications.
    let has_seen_enough = a.is_even() || Concentration::of(&was).diagnostic().is_none();
    if !(a.is_sample_mean() && has_seen_enough) {
        return None;
    }
    let saved = by_rows(&a, &b);
    let down = &a.outcome.unavailability;
    let differ: f64 = was.iter().zip(&is).map(|(was, is)| (was - is).abs()).sum();
    let is_equal = differ <= EQUAL * was.iter().sum::<f64>();
    let all: Vec<f64> = a.down_s().collect();
    let has_no_effect =
        is_equal || is_futile(&all, &is, a.outcome.months.unseen_s, before.confidence);
    let is_clear =
        has_no_effect && are_representative(&was, &all) || is_clear(&saved, down.estimate);
    let down = remaining(down, &saved, &b.outcome.unavailability);
    // Once the common outages are gone, the rare ones remain, which a pilot run does not show. So a
    // pilot suffices only if the remaining downtime can be little higher than it seems. Its own
    // interval bounds that error, and so does the amount by which the saving may be lower; the tighter
    // bound counts.
    let possible_excess = (down.high - down.estimate).min(saved.estimate - saved.low);
    let is_precise = first.replications >= FEWEST || possible_excess <= NEGLIGIBLE * down.estimate;
    Some(Seen {
        down,
        saved,
        is_clear: is_clear && is_precise,
    })
}

/// Whether the first replications are representative. A change may have no effect in them and still
/// remove the long outages of later ones.
fn are_representative(first_s: &[f64], all_s: &[f64]) -> bool {
    let worst_s = first_s.iter().copied().fold(0.0, f64::max);
    let beyond_s: f64 = all_s.iter().map(|down| (down - worst_s).max(0.0)).sum();
    beyond_s <= MAX_UNREPRESENTED * all_s.iter().sum::<f64>()
}

/// Futility rule: whether the effect is too small to become significant with all replications,
/// whose interval still allows for an unobserved outage. `all_s` has the downtimes of all
/// replications without the change, `changed_s` those of the first ones with it.
fn is_futile(all_s: &[f64], changed_s: &[f64], unseen_s: f64, confidence: f64) -> bool {
    if (changed_s.len() as u64) < FEWEST_FOR_FUTILITY {
        return false;
    }
    let saved_s = all_s.iter().zip(changed_s).map(|(was, is)| was - is);
    // The interval of the effect seen so far. `open_difference` also allows for skew, which is wanted here, whereas its
    // allowance for an unobserved outage is not. So that outage gets the smallest positive length; zero would mean that
    // its length is unknown.
    let seen = open_difference(saved_s, f64::MIN_POSITIVE, confidence);
    // The allowance that remains with all replications. No smaller effect can become significant.
    let resolution_s = unseen_share(unseen_s, all_s.len(), confidence);
    // A possible benefit is judged by its upper bound, so that none is missed. A harm is not worth
    // recommending either way, so its estimate suffices. The half width shows that the sample is
    // precise enough to tell.
    [seen.high, -seen.estimate, seen.half_width()]
        .iter()
        .all(|effect| *effect <= resolution_s)
}

/// The unavailability with a change: `before` minus `saved`, or the direct estimate `seen`,
/// whichever is more precise. The errors of `before` and `saved` are treated as independent.
fn remaining(before: &Estimate, saved: &Estimate, seen: &Estimate) -> Estimate {
    let remaining = independent_difference(before, saved).clamped(0.0, f64::INFINITY);
    if seen.half_width() < remaining.half_width() {
        *seen
    } else {
        remaining
    }
}

/// A service of one of the two runs.
struct Side<'a> {
    run: &'a RunOutcome,
    index: usize,
    outcome: &'a ServiceOutcome,
}

impl<'a> Side<'a> {
    fn of(run: &'a RunOutcome, service: &str) -> Option<Side<'a>> {
        let index = run.services.iter().position(|(name, _)| name == service)?;
        let outcome = &run.services[index].1;
        Some(Side {
            run,
            index,
            outcome,
        })
    }

    /// Seconds down in each replication.
    fn down_s(&self) -> impl Iterator<Item = f64> + use<'a> {
        let index = self.index;
        let rows = self.run.per_replication.iter();
        rows.map(move |row| row.services[index].0)
    }

    /// Failed requests in each replication, as seconds of full outage.
    fn failed_s(&self) -> impl Iterator<Item = f64> + use<'a> {
        let index = self.index;
        let rows = self.run.per_replication.iter();
        rows.map(move |row| row.services[index].1)
    }

    /// Only plain simulation records load in its rows.
    fn has_simulated_rows(&self) -> bool {
        self.run.engine_kind() == EngineKind::Simulate && !self.run.per_replication.is_empty()
    }

    /// Whether a pilot run would contain many outages, spread almost equally over its replications.
    fn is_even(&self) -> bool {
        let outages =
            self.outcome.outages_per_year.estimate * self.run.horizon_years * GLANCE as f64;
        let all: Vec<f64> = self.down_s().collect();
        outages >= MANY_OUTAGES
            && Concentration::of(&all).effective_events >= MIN_EFFECTIVE_SHARE * all.len() as f64
    }

    /// Whether the reported mean is that of the replications, and was not refined.
    fn is_sample_mean(&self) -> bool {
        let rows = self.run.per_replication.len() as f64;
        let horizon_s = self.run.horizon_years * Nanos::SECONDS_PER_YEAR;
        let mean = self.down_s().sum::<f64>() / horizon_s / rows;
        let reported = self.outcome.unavailability.estimate;
        rows > 0.0 && (mean - reported).abs() <= ROUNDING * mean.max(reported)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn about(estimate: f64, extent: f64) -> Estimate {
        Estimate {
            estimate,
            low: estimate - extent,
            high: estimate + extent,
            confidence: 0.95,
        }
    }

    #[test]
    fn remaining_downtime_is_the_more_precise_of_two_estimates() {
        let small = remaining(&about(10.0, 0.3), &about(1.0, 0.4), &about(8.0, 5.0));
        assert!((small.estimate - 9.0).abs() < 1e-12 && (small.half_width() - 0.5).abs() < 1e-12);
        let nearly_all = remaining(&about(10.0, 0.3), &about(9.9, 0.4), &about(0.1, 0.01));
        assert_eq!(nearly_all, about(0.1, 0.01));
    }

    #[test]
    fn only_an_effect_too_small_for_the_full_run_is_futile() {
        // An unobserved outage of 600 in 500 replications leaves an uncertainty of about 6.
        let futile = |played: usize, saved: &dyn Fn(usize) -> f64| {
            let changed: Vec<f64> = (0..played).map(|i| 100.0 - saved(i)).collect();
            is_futile(&[100.0; 500], &changed, 600.0, 0.95)
        };
        assert!(futile(100, &|_| 3.0) && futile(100, &|_| -3.0));
        assert!(!futile(50, &|_| 3.0), "a first look is too little");
        assert!(!futile(100, &|_| 8.0) && !futile(100, &|_| -8.0));
        assert!(
            !futile(100, &|i| if i < 3 { 100.0 } else { 0.0 }),
            "seldom, and then much"
        );
        assert!(
            !futile(100, &|i| if i == 0 { -400.0 } else { 0.0 }),
            "one long outage more"
        );
    }

    #[test]
    fn a_sample_that_misses_a_long_outage_is_not_representative() {
        let mut all: Vec<f64> = (0..500).map(|i| f64::from(60 + i % 70)).collect();
        assert!(are_representative(&all[..50], &all));
        all[300] = 10_000.0;
        assert!(!are_representative(&all[..50], &all));
        assert!(are_representative(&all[..400], &all));
    }

    #[test]
    fn a_saving_with_a_narrow_interval_is_conclusive() {
        assert!(is_clear(&about(2.0, 0.5), 10.0), "it saves a part");
        assert!(is_clear(&about(-3.0, 1.0), 10.0), "it makes worse");
        assert!(is_clear(&about(0.1, 0.5), 10.0), "next to nothing");
        assert!(!is_clear(&about(2.0, 1.9), 10.0));
        assert!(!is_clear(&about(0.0, 4.0), 10.0));
    }
}
