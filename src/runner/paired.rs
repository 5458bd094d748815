//! Differences between two runs on the same random numbers.
//!
//! Replication by replication both had the same luck, so the difference is estimated
//! from the differences within the replications, and the luck cancels. That tells of what
//! the replications have seen. Where the mean of a run comes from another engine, because they
//! have not seen enough, so does the difference.

use super::RunOutcome;
use super::outcome::ServiceOutcome;
use crate::automaton::Nanos;
use crate::estimate::{
    Concentration, Estimate, independent_difference, open_difference, unseen_share,
};

/// Sums of the same numbers in another order differ by less than this part.
const ROUNDING: f64 = 1e-9;

/// Fewer replications of a change than this say little.
pub const FEWEST: u64 = 48;
/// But so few do where they have so many outages, and so much alike a downtime that they count for this
/// part of as many equal ones.
pub const GLANCE: u64 = 12;
const MANY_OUTAGES: f64 = 1000.0;
const EVEN: f64 = 0.95;
/// What a change saves is clear when its interval reaches no further than this part of it, or when
/// it is nothing within this part of the downtime.
const CLEAR: f64 = 0.5;
const NOTHING: f64 = 0.1;
/// Runs are alike when their replications differ by no more than this part of the downtime.
const ALIKE: f64 = 0.01;

/// Unavailability of a service in `a` minus that in `b`; none where one of them does not
/// have the service.
pub fn unavailability(a: &RunOutcome, b: &RunOutcome, service: &str) -> Option<Estimate> {
    let (a, b) = (Side::of(a, service)?, Side::of(b, service)?);
    if !(a.is_of_its_rows() && b.is_of_its_rows()) {
        let (a, b) = (&a.found.unavailability, &b.found.unavailability);
        return Some(independent_difference(a, b));
    }
    Some(by_rows(&a, &b))
}

/// Share of failed requests of a service in `a` minus that in `b`; none unless it has a demand
/// in both.
pub fn failed_share(a: &RunOutcome, b: &RunOutcome, service: &str) -> Option<Estimate> {
    let (a, b) = (Side::of(a, service)?, Side::of(b, service)?);
    let (of_a, of_b) = (a.found.load.as_ref()?, b.found.load.as_ref()?);
    // Where nothing fails, as in a pure capacity study, both shares are exact.
    let is_exact = [of_a, of_b]
        .iter()
        .all(|one| one.failed_share.low == one.failed_share.high);
    if is_exact || !(a.has_simulated_rows() && b.has_simulated_rows()) {
        return Some(independent_difference(
            &of_a.failed_share,
            &of_b.failed_share,
        ));
    }
    Some(of_pairs(&a, &b, a.failed_s().zip(b.failed_s())))
}

fn by_rows(a: &Side<'_>, b: &Side<'_>) -> Estimate {
    of_pairs(a, b, a.down_s().zip(b.down_s()))
}

/// The mean difference of seconds in each replication, as a share of the horizon.
fn of_pairs(a: &Side<'_>, b: &Side<'_>, pairs: impl Iterator<Item = (f64, f64)>) -> Estimate {
    let horizon_s = a.run.horizon_years * Nanos::SECONDS_PER_YEAR;
    let paired = pairs.map(|(x, y)| x - y);
    let unseen_s = a.found.months.unseen_s.max(b.found.months.unseen_s);
    let found = open_difference(paired, unseen_s, a.run.confidence);
    found.scaled(1.0 / horizon_s).clamped(-1.0, 1.0)
}

/// Is it clear that a change saves much of what there was `before`, next to nothing, or less than
/// nothing?
pub fn is_clear(saved: &Estimate, before: f64) -> bool {
    let off = (saved.high - saved.estimate).max(saved.estimate - saved.low);
    let is_nothing = saved.low <= 0.0 && off <= NOTHING * before;
    is_nothing || saved.high < 0.0 || off <= CLEAR * saved.estimate
}

/// Does a [`GLANCE`] show the downtime of a service, because every replication has much the same?
pub fn is_even(run: &RunOutcome, service: &str) -> bool {
    Side::of(run, service).is_some_and(|side| side.is_of_its_rows() && side.is_even())
}

/// What replications alone tell of a change.
pub struct Seen {
    /// The share of time in which the service is down with the change.
    pub down: Estimate,
    /// The share of time that the change saves.
    pub saved: Estimate,
    /// Would more replications only tell the same?
    pub is_clear: bool,
}

/// What the `first` replications of a changed design tell, where its replications have shown what is
/// known of the design `before`. None where outages are so rare that few or none were seen: then
/// they would not show in a change either.
pub fn first_look(before: &RunOutcome, first: &RunOutcome, service: &str) -> Option<Seen> {
    let (a, b) = (Side::of(before, service)?, Side::of(first, service)?);
    let (was, is): (Vec<f64>, Vec<f64>) = a.down_s().zip(b.down_s()).unzip();
    let has_seen_enough = a.is_even() || Concentration::of(&was).warning().is_none();
    if !(a.is_of_its_rows() && has_seen_enough) {
        return None;
    }
    let saved = by_rows(&a, &b);
    let down = &a.found.unavailability;
    let differ: f64 = was.iter().zip(&is).map(|(was, is)| (was - is).abs()).sum();
    let is_alike = differ <= ALIKE * was.iter().sum::<f64>();
    let all: Vec<f64> = a.down_s().collect();
    let is_idle = is_alike || is_futile(&all, &is, a.found.months.unseen_s, before.confidence);
    let is_clear = is_idle && stand_for_all(&was, &all) || is_clear(&saved, down.estimate);
    let down = left(down, &saved, &b.found.unavailability);
    // What is left when the usual outages are gone is rare, and not seen at a glance.
    let open = (down.high - down.estimate).min(saved.estimate - saved.low);
    let is_known = first.replications >= FEWEST || open <= NOTHING * down.estimate;
    Some(Seen {
        down,
        saved,
        is_clear: is_clear && is_known,
    })
}

/// Do the first replications show what all do? A change may do nothing in them and yet end the long
/// outages of later ones.
fn stand_for_all(first_s: &[f64], all_s: &[f64]) -> bool {
    let worst_s = first_s.iter().copied().fold(0.0, f64::max);
    let beyond_s: f64 = all_s.iter().map(|one| (one - worst_s).max(0.0)).sum();
    beyond_s <= NOTHING / 2.0 * all_s.iter().sum::<f64>()
}

/// Is a change too small to be told from chance by all replications, whose interval will still allow for an
/// outage that nobody has seen? Of the design there are all downtimes, with the change the first ones.
fn is_futile(all_s: &[f64], changed_s: &[f64], unseen_s: f64, confidence: f64) -> bool {
    if (changed_s.len() as u64) < 2 * FEWEST {
        return false;
    }
    let saved_s = all_s.iter().zip(changed_s).map(|(was, is)| was - is);
    // Without that allowance, but with the skew of a few large differences.
    let seen = open_difference(saved_s, f64::MIN_POSITIVE, confidence);
    let least_s = unseen_share(unseen_s, all_s.len(), confidence);
    // What may still be advised is played on; of what does harm the estimate decides.
    [seen.high, -seen.estimate, seen.half_width()]
        .iter()
        .all(|one| *one <= least_s)
}

/// What is left of a downtime that is well known when a change saves a part of it, or what was `seen`
/// with the change, whichever is known better. The errors of the first two have little to do with each
/// other: that of the part comes from the change alone.
fn left(before: &Estimate, saved: &Estimate, seen: &Estimate) -> Estimate {
    let left = independent_difference(before, saved).clamped(0.0, f64::INFINITY);
    if seen.half_width() < left.half_width() {
        *seen
    } else {
        left
    }
}

/// A service of one of the two runs.
struct Side<'a> {
    run: &'a RunOutcome,
    place: usize,
    found: &'a ServiceOutcome,
}

impl<'a> Side<'a> {
    fn of(run: &'a RunOutcome, service: &str) -> Option<Side<'a>> {
        let place = run.services.iter().position(|(name, _)| name == service)?;
        let found = &run.services[place].1;
        Some(Side { run, place, found })
    }

    /// Seconds down in each replication.
    fn down_s(&self) -> impl Iterator<Item = f64> + use<'a> {
        let place = self.place;
        let rows = self.run.per_replication.iter();
        rows.map(move |row| row.services[place].0)
    }

    /// Failed requests in each replication, as seconds of full outage.
    fn failed_s(&self) -> impl Iterator<Item = f64> + use<'a> {
        let place = self.place;
        let rows = self.run.per_replication.iter();
        rows.map(move |row| row.services[place].1)
    }

    /// The rows of other engines know nothing of load.
    fn has_simulated_rows(&self) -> bool {
        self.run.engine == "simulate" && !self.run.per_replication.is_empty()
    }

    fn is_even(&self) -> bool {
        let outages = self.found.outages_per_year.estimate * self.run.horizon_years * GLANCE as f64;
        let all: Vec<f64> = self.down_s().collect();
        outages >= MANY_OUTAGES
            && Concentration::of(&all).effective_events >= EVEN * all.len() as f64
    }

    /// Is the mean that of the replications?
    fn is_of_its_rows(&self) -> bool {
        let rows = self.run.per_replication.len() as f64;
        let horizon_s = self.run.horizon_years * Nanos::SECONDS_PER_YEAR;
        let mean = self.down_s().sum::<f64>() / horizon_s / rows;
        let told = self.found.unavailability.estimate;
        rows > 0.0 && (mean - told).abs() <= ROUNDING * mean.max(told)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn about(estimate: f64, off: f64) -> Estimate {
        Estimate {
            estimate,
            low: estimate - off,
            high: estimate + off,
            confidence: 0.95,
        }
    }

    #[test]
    fn what_is_left_is_known_by_the_change_or_by_itself() {
        let small = left(&about(10.0, 0.3), &about(1.0, 0.4), &about(8.0, 5.0));
        assert!((small.estimate - 9.0).abs() < 1e-12 && (small.half_width() - 0.5).abs() < 1e-12);
        let nearly_all = left(&about(10.0, 0.3), &about(9.9, 0.4), &about(0.1, 0.01));
        assert_eq!(nearly_all, about(0.1, 0.01));
    }

    #[test]
    fn only_what_all_replications_could_not_tell_is_given_up() {
        // One unseen outage of 600 in 500 replications leaves about 6 open.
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
    fn first_replications_do_not_stand_for_a_long_outage_in_a_later_one() {
        let mut all: Vec<f64> = (0..500).map(|i| f64::from(60 + i % 70)).collect();
        assert!(stand_for_all(&all[..50], &all));
        all[300] = 10_000.0;
        assert!(!stand_for_all(&all[..50], &all));
        assert!(stand_for_all(&all[..400], &all));
    }

    #[test]
    fn a_change_is_clear_when_its_size_is() {
        assert!(is_clear(&about(2.0, 0.5), 10.0), "it saves a part");
        assert!(is_clear(&about(-3.0, 1.0), 10.0), "it makes worse");
        assert!(is_clear(&about(0.1, 0.5), 10.0), "next to nothing");
        assert!(!is_clear(&about(2.0, 1.9), 10.0));
        assert!(!is_clear(&about(0.0, 4.0), 10.0));
    }
}
