//! Neyman allocation: the number of incidents of each stratum in a replication is proportional to
//! its standard deviation over the square root of its cost.

use super::totals::{Course, IncidentTotals, StratumTotals};
use super::variates::MAX_SAMPLES;
use crate::estimate::Moments;
use crate::sort::sort_numbers;
use std::collections::BTreeMap;

/// A short pilot misses rare outages. So each incident is assumed to have a long one with this
/// probability, on its usual course and after a deviation.
const UNSEEN: (f64, f64) = (2e-5, 3e-3);
/// That assumption gets at most this much work for each unit that the observed variance gets. In a
/// very reliable design it would otherwise take nearly all.
const MAX_UNSEEN_WORK: f64 = 0.5;
/// A few replications may agree by chance, so this share of the second moment counts as variance:
/// in a large replication, and in a small one.
const LEAST_VARIANCE: (f64, f64) = (0.03, 0.3);
/// A stratum gets at most this multiple of its count where its exposure is unusually large.
const MAX_MULTIPLE: f64 = 16.0;
/// The share of the work that is spread evenly over the strata.
const EVEN_SHARE: f64 = 0.15;
/// The weight of the number of lost-write events, beside that of a service's downtime.
const LOSS_WEIGHT: f64 = 0.1;
/// Rare losses get at most this much work for each unit that the downtime gets.
const MAX_LOSS_WORK: f64 = 0.3;
/// Deviations need enough different usual courses to start from.
const DEVIATIONS_PER_COURSE: f64 = 8.0;

/// How the variance of a stratum is estimated.
#[derive(Clone, Copy)]
enum Variance {
    /// Plus this share of the second moment.
    BetweenReplications(f64),
    /// The second moment alone, for replications with different inputs.
    PerExposure,
}

/// How many incidents each stratum gets in a replication.
#[derive(Clone, Debug, PartialEq)]
pub struct Allocation {
    /// By the name of the stratum.
    counts: BTreeMap<String, f64>,
    /// For a stratum that the pilot did not have.
    otherwise: f64,
    /// Where counts follow the inputs: the exposure for which each holds.
    exposures: BTreeMap<String, f64>,
}

impl Allocation {
    /// The same number for all strata.
    pub fn even(count: u32) -> Allocation {
        Allocation {
            counts: BTreeMap::new(),
            otherwise: f64::from(count),
            exposures: BTreeMap::new(),
        }
    }

    /// Divides this many events of a replication, from the replications of a pilot.
    pub fn neyman(pilot: &[IncidentTotals], events: f64) -> Allocation {
        Allocation::of(
            pilot,
            events,
            Variance::BetweenReplications(LEAST_VARIANCE.0),
        )
    }

    /// The same for a small replication that must show every cause. It gains less from stratified
    /// durations.
    pub fn small(pilot: &[IncidentTotals], events: f64) -> Allocation {
        Allocation::of(
            pilot,
            events,
            Variance::BetweenReplications(LEAST_VARIANCE.1),
        )
        .at_least_one()
    }

    /// The same for inputs that are drawn from their ranges, from weighted replications at such
    /// inputs. Each usual course is simulated at least once: other inputs may make it an outage.
    pub fn over_ranges(pilot: &[IncidentTotals], events: f64) -> Allocation {
        let mut allocation = Allocation::of(pilot, events, Variance::PerExposure);
        allocation.otherwise = allocation.otherwise.max(1.0);
        for totals in pilot.iter().flat_map(|totals| &totals.strata) {
            if let Some(count) = allocation.counts.get_mut(&totals.name) {
                *count = count.max(f64::from(totals.stratum.course == Course::Usual));
                *allocation.exposures.entry(totals.name.clone()).or_default() +=
                    totals.exposure / pilot.len() as f64;
            }
        }
        allocation
    }

    /// For drawn inputs with this likelihood ratio.
    #[must_use]
    pub fn weighted(&self, weight: f64) -> Allocation {
        let mut weighted = self.clone();
        weighted
            .exposures
            .values_mut()
            .for_each(|usual| *usual /= weight);
        weighted
    }

    fn at_least_one(mut self) -> Allocation {
        let counts = self.counts.values_mut();
        (counts.chain([&mut self.otherwise])).for_each(|count| *count = count.max(1.0));
        self
    }

    fn of(pilot: &[IncidentTotals], events: f64, variance: Variance) -> Allocation {
        let mut strata: BTreeMap<&str, Vec<&StratumTotals>> = BTreeMap::new();
        for one in pilot.iter().flat_map(|totals| &totals.strata) {
            strata.entry(&one.name).or_default().push(one);
        }
        strata.retain(|_, samples| samples.iter().any(|one| one.samples > 0));
        let scales = Scales::of(pilot);
        let strata = Vec::from_iter(strata.values().map(|all| Pilot::of(all, &scales, variance)));
        let work = |variance: fn(&Pilot<'_>) -> f64| -> f64 {
            strata
                .iter()
                .map(|pilot| (variance(pilot) * pilot.cost).sqrt())
                .sum()
        };
        let limited = |variance, most: f64| {
            let ratio = most * work(|pilot| pilot.variance) / work(variance);
            if ratio > 0.0 {
                (ratio * ratio).min(1.0)
            } else {
                1.0
            }
        };
        let of_unseen = limited(|pilot| pilot.unseen, MAX_UNSEEN_WORK);
        let of_losses = limited(|pilot| pilot.losses, MAX_LOSS_WORK);
        let effort = |pilot: &Pilot<'_>| {
            ((pilot.variance + of_unseen * pilot.unseen + of_losses * pilot.losses) * pilot.cost)
                .sqrt()
        };
        let total: f64 = strata.iter().map(effort).sum();
        let even = 1.0 / strata.len() as f64;
        let wanted = |one: &Pilot<'_>| {
            let share = if total > 0.0 {
                effort(one) / total
            } else {
                even
            };
            (EVEN_SHARE * even + (1.0 - EVEN_SHARE) * share) * events / one.cost
        };
        let mut deviations = BTreeMap::new();
        for one in strata.iter().filter(|one| !one.is_usual()) {
            *deviations.entry(one.first.stratum.initiator).or_default() += wanted(one);
        }
        let counts = strata.iter().map(|one| {
            let deviations = deviations.get(&one.first.stratum.initiator);
            let least = deviations
                .filter(|_| one.is_usual())
                .map_or(0.0, |count: &f64| {
                    (count / DEVIATIONS_PER_COURSE).max(count.min(1.0))
                });
            (one.first.name.clone(), rounded(wanted(one).max(least)))
        });
        let counts = BTreeMap::from_iter(counts);
        let mut sorted = Vec::from_iter(counts.values().copied());
        sort_numbers(&mut sorted);
        Allocation {
            otherwise: sorted.get(sorted.len() / 2).copied().unwrap_or(1.0),
            counts,
            exposures: BTreeMap::new(),
        }
    }

    /// A power of two. Below one it is the probability of a single incident.
    pub(super) fn count(&self, stratum: &str, exposure: f64) -> f64 {
        let count = *self.counts.get(stratum).unwrap_or(&self.otherwise);
        self.exposures.get(stratum).map_or(count, |usual| {
            // Half the work follows the exposure, as the mean asks. Percentiles need the other half.
            let multiple = (0.5 + 0.5 * exposure / usual).min(MAX_MULTIPLE);
            rounded(count * multiple).max(count.min(1.0))
        })
    }
}

/// The nearest power of two. Sobol sequences are balanced at these, and similar designs then get
/// the same counts, which keeps their incidents paired.
pub(super) fn rounded(count: f64) -> f64 {
    libm::exp2(libm::round(libm::log2(count))).clamp(1.0 / 1024.0, f64::from(MAX_SAMPLES))
}

/// The pilot's totals in a replication, by which errors are made relative.
struct Scales {
    replications: usize,
    /// By [`StratumTotals::measure`].
    failed_s: Vec<f64>,
    losses: f64,
}

impl Scales {
    fn of(pilot: &[IncidentTotals]) -> Scales {
        let strata = || pilot.iter().flat_map(|totals| &totals.strata);
        let mean = |value: &dyn Fn(&StratumTotals) -> f64| {
            strata().map(value).sum::<f64>() / pilot.len() as f64
        };
        let mut all = IncidentTotals::default();
        pilot
            .iter()
            .for_each(|totals| all.add(totals, 1.0 / pilot.len() as f64));
        let services = strata().next().map_or(0, |one| one.services.len());
        let healthy_s =
            std::iter::repeat_n(&0.0, services).chain(all.healthy_requests_s.as_flattened());
        Scales {
            replications: pilot.len(),
            failed_s: healthy_s
                .enumerate()
                .map(|(at, healthy_s)| healthy_s + mean(&|totals| totals.measure(at).sum))
                .collect(),
            losses: mean(&losses),
        }
    }
}

fn losses(totals: &StratumTotals) -> f64 {
    totals.losses.iter().map(|one| one.events).sum()
}

/// What the pilot has shown of one stratum.
struct Pilot<'a> {
    first: &'a StratumTotals,
    /// The relative variance that the stratum would add with one incident per replication.
    variance: f64,
    /// The same for the outages that the pilot may have missed, and for lost writes.
    unseen: f64,
    losses: f64,
    /// Events per incident.
    cost: f64,
}

impl<'a> Pilot<'a> {
    fn of(all: &[&'a StratumTotals], scales: &Scales, method: Variance) -> Pilot<'a> {
        let sum =
            |value: &dyn Fn(&StratumTotals) -> f64| all.iter().map(|one| value(one)).sum::<f64>();
        let samples: f64 = sum(&|one| f64::from(one.samples));
        let (each, replications) = (samples / all.len() as f64, scales.replications as f64);
        let second_moment = |squares: &dyn Fn(&StratumTotals) -> f64| match method {
            Variance::BetweenReplications(_) => each * sum(squares) / replications,
            Variance::PerExposure => {
                let per_exposure = sum(&|totals| {
                    totals.count * squares(totals) / totals.exposure.max(f64::MIN_POSITIVE)
                });
                per_exposure * sum(&|totals| totals.exposure) / (replications * replications)
            }
        };
        let variance = |value: &dyn Fn(&StratumTotals) -> f64, second_moment: f64| {
            let Variance::BetweenReplications(least) = method else {
                return second_moment;
            };
            let absent = (all.len()..scales.replications).map(|_| 0.0);
            let totals = Moments::from_iter(all.iter().map(|one| value(one)).chain(absent));
            each * totals.variance() + least * second_moment
        };
        let unseen = match all[0].stratum.course {
            Course::Usual => UNSEEN.0,
            _ => UNSEEN.1,
        };
        let of_long_outages = second_moment(&|totals| totals.unseen.squares);
        let unseen = unseen * of_long_outages;
        let (mut total, mut total_unseen, mut of_losses) = (0.0, 0.0, 0.0);
        for (at, scale) in (scales.failed_s.iter().enumerate()).filter(|(_, one)| **one > 0.0) {
            let seen = variance(
                &|one| one.measure(at).sum,
                second_moment(&|one| one.measure(at).squares),
            );
            // Over wide ranges a few points hold most of the variance, and may have had no outage. All
            // points tell how much of a long outage an incident has.
            let severity = sum(&|totals| {
                (totals.measure(at).squares / totals.unseen.squares.max(f64::MIN_POSITIVE)).min(1.0)
            });
            let seen = match method {
                Variance::PerExposure => seen.max(of_long_outages * severity / all.len() as f64),
                Variance::BetweenReplications(_) => seen,
            };
            total += seen / (scale * scale);
            total_unseen += unseen / (scale * scale);
        }
        if scales.failed_s.iter().all(|scale| *scale <= 0.0) {
            total_unseen = unseen;
        } else if scales.losses > 0.0 {
            let seen = variance(&losses, second_moment(&|one| one.lost_events.squares));
            of_losses = LOSS_WEIGHT * seen / (scales.losses * scales.losses);
        }
        Pilot {
            first: all[0],
            variance: total,
            unseen: total_unseen,
            losses: of_losses,
            cost: sum(&|one| one.work as f64) / samples,
        }
    }

    fn is_usual(&self) -> bool {
        self.first.stratum.course == Course::Usual
    }
}
