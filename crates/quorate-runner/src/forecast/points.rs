//! The results of a design at drawn values of its uncertain inputs, and the measures that are read from
//! them.
//!
//! A [`Point`] is one draw that gets a model of its own. A drawn value is given as a *score* on the
//! standard normal scale, where 0 is the central value. A point is evaluated in one of two ways:
//!
//! - By sampling *incidents*, the periods from a fault until the cluster is healthy again. They are
//!   sampled in *strata*, one for each kind of cause. Some inputs are then drawn anew by each incident,
//!   and not by the point.
//! - *Plainly*, by ordinary simulation or a Markov solution. The result is then one undivided stratum.
//!
//! Downtime is also traced to its *root*, the event that began the outage, and to *mechanisms*, the
//! waits that it consists of.

use quorate_core::automaton::fnv::fnv1a;
use quorate_engine::engine::causes::{Mechanism, Root, Source};
use quorate_engine::engine::incidents::{Harm, Incident, IncidentTotals};
use std::collections::BTreeMap;
use std::sync::Arc;

/// A hash of the name of a cause, which other designs share, and one of its mechanisms. Each of
/// these is close to a power law in a few inputs, which their sum is not.
pub(crate) type Cause = (u64, Option<Mechanism>);

/// What no named cause accounts for: the requests that fail outside incidents, or everything in a
/// [`Series`] whose causes were pooled.
const OTHER: Cause = (Measure::OUTSIDE, None);
/// The two ways of evaluation count as mixed if each has this share of the weight of the points. The
/// value is a heuristic: a smaller share is taken not to disturb the fit.
const MIXED: f64 = 0.01;
/// Differences below this fraction are rounding errors.
const ROUNDING: f64 = 1e-6;

#[derive(Clone, Default)]
pub(crate) struct Point {
    /// Identifies its Sobol point and its random numbers.
    pub number: usize,
    /// The score of each input in its model. An input that incidents draw stays at 0 here.
    pub scores: Vec<f64>,
    /// Like `scores`, but with a drawn score for every input. These apply if the point has to be
    /// evaluated plainly, where no incidents draw anything.
    pub(crate) all_scores: Vec<f64>,
    /// The likelihood ratio of its inputs.
    pub weight: f64,
    pub(crate) services: Vec<ServiceShares>,
    /// Its harmful incidents; none from plain simulation or a solution.
    pub(crate) incidents: Arc<[Incident]>,
    /// The share of the time in which the cluster counts as healthy, but has an unrepaired fault.
    pub(crate) degraded_share: f64,
}

impl Point {
    /// Whether it was evaluated plainly, and not by incidents.
    pub(crate) fn is_plain(&self) -> bool {
        self.services.iter().any(|shares| shares.is_plain)
    }
}

/// One service at one point.
#[derive(Clone, Default)]
pub(crate) struct ServiceShares {
    /// For each [`Measure`], the shares of the time or of the requests.
    by_measure: [BTreeMap<Cause, f64>; 3],
    /// Whether they come from plain simulation or a solution, whose causes have other names.
    is_plain: bool,
}

impl ServiceShares {
    /// Divides each measure of a service among its causes, as shares of the horizon.
    ///
    /// `service` is its index in `totals`, and `demand` that of its stream of requests, if it has one.
    /// `sources` describes the events to which roots refer.
    pub fn of(
        totals: &IncidentTotals,
        service: usize,
        demand: Option<usize>,
        sources: &[Source],
        horizon_s: f64,
    ) -> ServiceShares {
        let is_plain = totals.is_undivided();
        let mut by_measure: [BTreeMap<Cause, f64>; 3] = Default::default();
        let mut add = |measure: usize, cause: Cause, seconds: f64| {
            if seconds > 0.0 {
                *by_measure[measure].entry(cause).or_default() += seconds / horizon_s;
            }
        };
        for stratum in &totals.strata {
            let (sums, name) = (&stratum.services[service], fnv1a(stratum.name.bytes()));
            // Requests count as seconds of full outage. Without a demand they arrive evenly, and have
            // no latency objective to miss.
            let [failed_s, missed_s] = demand.map_or([sums.failed_s, 0.0], |demand| {
                stratum.requests[demand].map(|bad| bad.sum)
            });
            let traced_s: f64 = sums.root_causes.0.iter().map(|(_, seconds)| seconds).sum();
            // In the order of `Measure`.
            for (measure, bad_s) in [sums.down_s, failed_s, missed_s].into_iter().enumerate() {
                for ((root, mechanism), seconds) in &sums.root_causes.0 {
                    // A stratum of incidents is a cause. The one stratum of a plain result is not, so
                    // the traced root takes its place.
                    let name = if is_plain {
                        root_name(*root, sources)
                    } else {
                        name
                    };
                    // Only downtime is traced. Each measure is divided in the same proportions, but a
                    // mechanism explains no more seconds than it lasted.
                    let explained_s = seconds * (bad_s / traced_s).min(1.0);
                    add(measure, (name, Some(*mechanism)), explained_s);
                }
                // The remainder, such as requests that fail while the service is up, has no mechanism.
                add(
                    measure,
                    (name, None),
                    excess(bad_s, traced_s).unwrap_or(0.0),
                );
            }
        }
        if let Some([failed_s, missed_s]) = demand.map(|demand| totals.healthy_requests_s[demand]) {
            add(Measure::FailedRequests as usize, OTHER, failed_s);
            add(Measure::MissedLatency as usize, OTHER, missed_s);
        }
        ServiceShares {
            by_measure,
            is_plain,
        }
    }

    /// The share of a measure that lies outside incidents.
    pub fn outside(&self, measure: Measure) -> f64 {
        let shares = &self.by_measure[measure as usize];
        shares.get(&OTHER).copied().unwrap_or(0.0)
    }

    pub fn total(&self, measure: Measure) -> f64 {
        self.by_measure[measure as usize]
            .values()
            .fold(0.0, |sum, share| sum + share)
    }
}

/// A hash of what failed, how, and whether it overlapped another fault. Unlike the index of the source,
/// it is the same in other designs.
fn root_name(root: Root, sources: &[Source]) -> u64 {
    let Source { kind, subject, .. } = &sources[root.source as usize];
    fnv1a(
        subject
            .bytes()
            .chain([*kind as u8, u8::from(root.overlaps)]),
    )
}

/// `whole` minus `part`, unless that is a rounding error, which would become a spurious cause.
fn excess(whole: f64, part: f64) -> Option<f64> {
    Some(whole - part).filter(|excess| *excess > ROUNDING * whole)
}

/// What is counted: time down, requests that fail, or requests that miss the latency objective.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Measure {
    Downtime,
    FailedRequests,
    MissedLatency,
}

impl Measure {
    /// The name of the cause of the bad requests outside incidents.
    pub const OUTSIDE: u64 = 0;

    /// The seconds of it in one incident.
    pub fn of(self, harm: &Harm) -> f64 {
        match self {
            Measure::Downtime => harm.down_s,
            Measure::FailedRequests => harm.failed_s,
            Measure::MissedLatency => harm.missed_s,
        }
    }
}

/// One measure of one service at each of some points.
pub(crate) struct Series {
    pub causes: BTreeMap<Cause, Vec<f64>>,
    /// The sums over the causes.
    pub totals: Vec<f64>,
    /// The share of requests that is bad at every point, as in a permanent overload. The mean takes
    /// this part unweighted, because the noise of the weights would dominate it. Zero for downtime,
    /// whose weighted causes must add up to its mean.
    pub floor: f64,
    /// The standard deviations of the inputs on the log scale; zero for those without effect.
    pub sigmas: Vec<f64>,
}

impl Series {
    pub(crate) fn of(
        points: &[Point],
        service: usize,
        measure: Measure,
        sigmas: Vec<f64>,
    ) -> Series {
        // Plain points and those with incidents name their causes differently. In a mix, each cause
        // would seem to vanish where the other way takes over, so all causes are pooled.
        let is_mixed = [false, true].into_iter().all(|is_plain| {
            let same = points.iter().filter(|point| point.is_plain() == is_plain);
            same.map(|point| point.weight).sum::<f64>() > MIXED * points.len() as f64
        });
        let mut causes = BTreeMap::new();
        for (index, point) in points.iter().enumerate() {
            for (cause, share) in &point.services[service].by_measure[measure as usize] {
                let values = causes.entry(if is_mixed { OTHER } else { *cause });
                values.or_insert_with(|| vec![0.0; points.len()])[index] += share;
            }
        }
        let totals = Vec::from_iter(
            points
                .iter()
                .map(|point| point.services[service].total(measure)),
        );
        let minimum = totals.iter().copied().reduce(f64::min);
        Series {
            causes,
            floor: minimum
                .filter(|_| measure != Measure::Downtime)
                .unwrap_or(0.0),
            totals,
            sigmas,
        }
    }
}
