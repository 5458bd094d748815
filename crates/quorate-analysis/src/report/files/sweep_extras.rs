//! The optional columns at the end of a sweep's rows. A file has those that apply to any of its points.

use super::csv::{FORECAST_COLUMNS, forecast_values};
use crate::automaton::Nanos;
use crate::estimate::{Estimate, sample_quantile};
use crate::runner::RunOutcome;
use crate::runner::disaster::{DisasterRecovery, Objective};
use crate::runner::outcome::ServiceOutcome;
use crate::runner::target::TargetStatus;

const UNKNOWN: [f64; 3] = [f64::NAN; 3];

/// A group of optional columns.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Extra {
    /// Percentiles over the ranges.
    Forecast,
    Latency,
    /// Means over the ranges.
    Expected,
    Failover,
    /// The worst of all data sets.
    Recovery,
}

/// In the order of their columns. A new group comes last.
const ALL: [Extra; 5] = [
    Extra::Forecast,
    Extra::Latency,
    Extra::Expected,
    Extra::Failover,
    Extra::Recovery,
];

impl Extra {
    /// Its figures, and the suffixes of the columns of each.
    fn layout(self) -> (&'static [&'static str], &'static [&'static str]) {
        let (plain, with_interval) = (&[""], &["", "_low", "_high"]);
        match self {
            Extra::Forecast => (&FORECAST_COLUMNS, plain),
            Extra::Latency => (
                &[
                    "latency_p50_s",
                    "latency_p95_s",
                    "latency_p99_s",
                    "latency_missed_share",
                ],
                with_interval,
            ),
            Extra::Expected => (
                &[
                    "expected_unavailability",
                    "expected_downtime_s_per_year",
                    "expected_failed_share",
                ],
                with_interval,
            ),
            Extra::Failover => (
                &["failover_time_p50_s", "failover_time_p99_s"],
                with_interval,
            ),
            Extra::Recovery => (
                &[
                    "rpo_s",
                    "rto_s",
                    "permanent_loss_per_year",
                    "recovery_targets_met",
                ],
                plain,
            ),
        }
    }

    fn values(self, run: &RunOutcome, service: &ServiceOutcome) -> Vec<f64> {
        match self {
            Extra::Forecast => forecast_values(service),
            Extra::Latency => latency(service).concat(),
            Extra::Expected if service.has_ranges && service.forecast.is_none() => {
                [UNKNOWN; 3].concat()
            }
            Extra::Expected => {
                let [down, failed] =
                    [false, true].map(|by_requests| service.expected_share(by_requests));
                [&down, &down.scaled(Nanos::SECONDS_PER_YEAR), &failed]
                    .map(ends)
                    .concat()
            }
            Extra::Failover => {
                let times_s = service
                    .crashes
                    .as_ref()
                    .map_or(&[][..], |crashes| &crashes.times_s);
                let time = service.failover_time().unwrap_or_default();
                [(time.p50, 0.5), (time.p99, 0.99)]
                    .map(|(known, rank)| {
                        known.map_or(UNKNOWN, |_| {
                            ends(&sample_quantile(times_s, rank, run.confidence))
                        })
                    })
                    .concat()
            }
            Extra::Recovery => recovery(&run.disaster_recovery).into(),
        }
    }
}

/// A set of groups.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Extras(u8);

impl Extras {
    pub fn those(is_wanted: impl Fn(Extra) -> bool) -> Extras {
        Extras(
            ALL.into_iter()
                .map(|extra| u8::from(is_wanted(extra)) << extra as u8)
                .sum(),
        )
    }

    pub(super) fn in_header(header: &::csv::StringRecord) -> Extras {
        Extras::those(|extra| header.iter().any(|column| column == extra.layout().0[0]))
    }

    pub fn has(self, extra: Extra) -> bool {
        self.0 >> extra as u8 & 1 == 1
    }

    #[must_use]
    pub fn union(self, other: Extras) -> Extras {
        Extras(self.0 | other.0)
    }

    fn iter(self) -> impl Iterator<Item = Extra> {
        ALL.into_iter().filter(move |extra| self.has(*extra))
    }

    /// The figure and the suffix of each column.
    pub(super) fn columns(self) -> impl Iterator<Item = (&'static str, &'static str)> {
        self.iter()
            .map(Extra::layout)
            .flat_map(|(names, suffixes)| {
                names
                    .iter()
                    .flat_map(move |name| suffixes.iter().map(move |suffix| (*name, *suffix)))
            })
    }

    pub(super) fn values(
        self,
        run: &RunOutcome,
        service: &ServiceOutcome,
    ) -> impl Iterator<Item = f64> {
        self.iter()
            .flat_map(move |extra| extra.values(run, service))
    }
}

pub(super) fn ends(found: &Estimate) -> [f64; 3] {
    [found.estimate, found.low, found.high]
}

fn latency(service: &ServiceOutcome) -> [[f64; 3]; 4] {
    let load = service.load.as_ref();
    let found = load.and_then(|load| load.latency_s());
    let [p50, p95, p99] = found.map_or([UNKNOWN; 3], |found| {
        found
            .with_intervals()
            .map(|(at, [low, high])| [at, low, high])
    });
    let objective = load.and_then(|load| load.latency_objective.as_ref());
    let missed = objective.map_or(UNKNOWN, |one| ends(&one.missed_share));
    [p50, p95, p99, missed]
}

fn recovery(all: &[DisasterRecovery]) -> [f64; 4] {
    let worst =
        |figure: &dyn Fn(&DisasterRecovery) -> f64| all.iter().map(figure).fold(f64::NAN, f64::max);
    let [rpo_s, rto_s] = Objective::BOTH
        .map(|objective| worst(&|data| data.value_s(objective).unwrap_or(f64::INFINITY)));
    let status = all
        .iter()
        .flat_map(DisasterRecovery::targets)
        .map(|(.., status)| status)
        .max();
    [
        rpo_s,
        rto_s,
        worst(&|data| data.permanent_loss_per_year),
        status.map_or(f64::NAN, |status| f64::from(status == TargetStatus::Met)),
    ]
}
