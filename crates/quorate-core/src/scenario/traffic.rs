//! What demands have beyond a rate and its work: tiers, clients that retry, defences against
//! overload, growth and one-off peaks. See docs/reference/scenario/load.md.

use super::Scenario;
use super::ServiceSpec;
use super::load::Work;
use super::parameters::LocatedSet;
use super::peaks::{Peak, Returns, WEEK, YEAR};
use super::service_time::ServiceTime;
use crate::automaton::Nanos;
use crate::diagnostic::Diagnostic;
use std::collections::BTreeMap;

/// The traffic of a scenario.
#[derive(Clone, Debug, Default)]
pub struct Traffic {
    /// The factor by which demand grows in a year.
    pub growth: Option<f64>,
    /// The time from today at which the demand is evaluated.
    pub after: Nanos,
    /// If the demand was measured, the date that stands for today, as `YYYY-MM-DD`.
    pub series_end: Option<String>,
    /// Whether the scenario gives `after`.
    pub states_after: bool,
    /// The peaks that are not over by day 0, which is `after` from today.
    pub peaks: Vec<Peak>,
    /// The dates of the peaks that are over by then.
    pub past_peaks: Vec<Nanos>,
    /// Whether the scenario gives `[load] cores`.
    pub states_cores: bool,
    /// Whether it gives `[load] limit`, which makes that a target.
    pub states_limit: bool,
    /// The queueing delay from which a node is in `load.unresponsive`, in seconds.
    pub unresponsive_s: Option<f64>,
    /// The capacity of each node, in standard servers.
    pub sizes: Vec<f64>,
    /// By the name of the service.
    pub demands: BTreeMap<String, Behaviour>,
    /// Follow the queues through time even where no setting needs it, as `replay` does.
    pub is_always_followed: bool,
}

/// The rest of a [`Demand`](super::load::Demand), whose public fields describe its first tier.
#[derive(Clone, Debug, Default)]
pub struct Behaviour {
    pub first: Serving,
    pub further: Vec<Tier>,
    pub clients: Clients,
}

/// What applies to the requests of a demand in all its tiers.
#[derive(Clone, Copy, Debug, Default)]
pub struct Clients {
    pub latency: Option<LatencyObjective>,
    pub retry: Retry,
    /// Servers still do the work of a request whose client has timed out.
    pub wastes_work: bool,
    /// Attempts that would take a node above this utilisation are rejected at once.
    pub shed: Option<f64>,
    pub operator: Option<Intervention>,
}

/// "99% under 300 ms".
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct LatencyObjective {
    pub under_s: f64,
    pub share: f64,
}

/// An operator who drops the queued requests and turns on load shedding.
#[derive(Clone, Copy, Debug)]
pub struct Intervention {
    pub after: Nanos,
    /// The utilisation up to which requests are admitted.
    pub sheds_to: f64,
}

/// A tier after the first.
#[derive(Clone, Debug)]
pub struct Tier {
    pub on: LocatedSet,
    /// The work at one request per second.
    pub work: Work,
    /// Likewise, what every member of a set does in full.
    pub each: Option<(LocatedSet, Work)>,
    /// The queue limit of one node.
    pub places: Option<u32>,
    pub serving: Serving,
}

/// How a tier serves its calls.
#[derive(Clone, Debug)]
pub struct Serving {
    /// Empty for the work that stands in the demand itself.
    pub name: String,
    /// Mean calls for each request.
    pub calls: f64,
    /// Calls that a standard server works on at a time, if not `[load] cores`.
    pub workers: Option<f64>,
    pub time: ServiceTime,
    /// The share of the work that every server repeats.
    pub writes: f64,
    /// Whether larger nodes get more calls.
    pub is_weighted: bool,
    pub cold: Option<Cold>,
    pub autoscale: Option<Autoscale>,
}

impl Default for Serving {
    fn default() -> Self {
        Serving {
            name: String::new(),
            calls: 1.0,
            workers: None,
            time: ServiceTime::default(),
            writes: 0.0,
            is_weighted: true,
            cold: None,
            autoscale: None,
        }
    }
}

/// More work while a cache is cold.
#[derive(Clone, Debug)]
pub struct Cold {
    pub factor: f64,
    pub warm_up_s: f64,
    /// A look-aside cache in front of the tier; otherwise each server has its own.
    pub cache: Option<LocatedSet>,
}

/// Standard servers that are added to a tier and removed again.
#[derive(Clone, Copy, Debug)]
pub struct Autoscale {
    /// The most servers in all.
    pub max: u32,
    pub target: f64,
    pub delay: Nanos,
}

/// The retry policy of clients.
#[derive(Clone, Copy, Debug)]
pub struct Retry {
    /// Including the first.
    pub attempts: u32,
    /// The wait before the first retry, in seconds.
    pub backoff_s: f64,
    pub multiplier: f64,
    /// The share of each wait that is random.
    pub jitter: f64,
    /// The most retries for each request.
    pub budget: f64,
}

impl Default for Retry {
    fn default() -> Self {
        Retry {
            attempts: 1,
            backoff_s: 0.0,
            multiplier: 2.0,
            jitter: 0.0,
            budget: f64::INFINITY,
        }
    }
}

impl Retry {
    /// Mean attempts for each request, if each fails independently with this probability.
    pub fn amplification(&self, failure: f64) -> f64 {
        let attempts = (1..self.attempts).fold(1.0, |sum, _| 1.0 + failure * sum);
        attempts.min(1.0 + self.budget)
    }

    /// The shortest and longest time from each attempt to the next, in seconds.
    pub fn intervals(&self, timeout_s: f64) -> impl Iterator<Item = [f64; 2]> {
        let waits =
            std::iter::successors(Some(self.backoff_s), |wait| Some(wait * self.multiplier));
        let waits = waits.take(self.attempts as usize - 1);
        waits.map(move |wait| [timeout_s + wait * (1.0 - self.jitter), timeout_s + wait])
    }

    /// The mean time for which a request outlasts an outage, in seconds.
    pub fn patience_s(&self, timeout_s: f64) -> f64 {
        let retrying: f64 = self.intervals(timeout_s).map(|[a, b]| 0.5 * (a + b)).sum();
        let retries = f64::from(self.attempts - 1).max(1.0);
        timeout_s + retrying * (self.budget / retries).min(1.0)
    }
}

impl Behaviour {
    pub fn tiers(&self) -> impl Iterator<Item = &Serving> {
        std::iter::once(&self.first).chain(self.further.iter().map(|tier| &tier.serving))
    }

    /// Whether its load depends on what happened earlier.
    fn has_memory(&self) -> bool {
        let changes = |tier: &Serving| tier.cold.is_some() || tier.autoscale.is_some();
        self.clients.wastes_work || self.clients.operator.is_some() || self.tiers().any(changes)
    }
}

impl Scenario {
    /// The behaviours of the services that have a demand.
    #[doc(hidden)]
    pub fn behaviours(&self) -> impl Iterator<Item = (&str, &Behaviour)> {
        let services = self.services.iter().filter(|spec| spec.demand.is_some());
        services
            .filter_map(|spec| Some((spec.name.as_str(), self.traffic.demands.get(&spec.name)?)))
    }

    /// The mean service time of a request in all tiers, in seconds, if it can plausibly reach the timeout.
    pub(super) fn service_time_near_timeout(&self, service: &ServiceSpec) -> Option<f64> {
        /// A timeout of this many mean service times fails one request in 500 million at an idle server.
        const AMPLE: f64 = 20.0;
        let demand = service.demand.as_ref()?;
        let behaviour = self.traffic.demands.get(&service.name)?;
        let per_request = std::iter::once(demand.work.cpu / demand.rate_per_s)
            .chain(behaviour.further.iter().map(|tier| tier.work.cpu));
        let time_s: f64 = behaviour
            .tiers()
            .zip(per_request)
            .map(|(tier, cpu)| cpu * tier.workers.unwrap_or(f64::from(self.load.cores)))
            .sum();
        (AMPLE * time_s > demand.timeout?.seconds()).then_some(time_s)
    }

    /// If the highest utilisation exceeds 1: whether servers are assumed to cancel timed-out requests.
    #[doc(hidden)]
    pub fn overload_warnings(&self, utilisation: f64) -> Vec<Diagnostic> {
        let queues_until_timeout = |service: &&ServiceSpec| {
            service
                .demand
                .as_ref()
                .is_some_and(|demand| demand.timeout.is_some() && demand.places.is_none())
        };
        let (mut cancelling, mut ordinary) = (Vec::new(), Vec::new());
        for service in self.services.iter().filter(queues_until_timeout) {
            match self
                .traffic
                .demands
                .get(&service.name)
                .map(|demand| &demand.clients)
            {
                Some(clients) if clients.shed.is_some() => {}
                Some(clients) if clients.wastes_work => ordinary.push(&service.name),
                _ => cancelling.push(&service.name),
            }
        }
        [
            (
                Diagnostic::warning("overload-assumes-cancelling"),
                cancelling,
            ),
            (Diagnostic::warning("overload-assumes-ordinary"), ordinary),
        ]
        .into_iter()
        .filter(|(_, names)| utilisation > 1.0 + 1e-9 && !names.is_empty())
        .map(|(warning, names)| warning.services(names))
        .collect()
    }

    /// The services with a tier that autoscales.
    #[doc(hidden)]
    pub fn autoscaled_services(&self) -> Vec<&str> {
        let scales = |demand: &Behaviour| demand.tiers().any(|tier| tier.autoscale.is_some());
        let all = self.behaviours().filter(|(_, demand)| scales(demand));
        all.map(|(name, _)| name).collect()
    }

    /// Whether queues are followed through time. Overload then causes downtime, which only
    /// simulation can compute.
    #[doc(hidden)]
    pub fn follows_queues(&self) -> bool {
        let traffic = &self.traffic;
        let has_levels = !self.load.levels.is_empty();
        let applies_to_all = traffic.is_always_followed
            || traffic.unresponsive_s.is_some()
            || !traffic.peaks.is_empty();
        self.behaviours().any(|(_, demand)| {
            let moves_levels = demand.clients.retry.attempts > 1 || demand.clients.shed.is_some();
            applies_to_all || demand.has_memory() || (has_levels && moves_levels)
        })
    }

    /// The services whose overload a search of states cannot see. It sees only levels of load.
    #[doc(hidden)]
    pub fn unsearched_demands(&self) -> Vec<&str> {
        let is_unseen = self.load.levels.is_empty() || self.follows_queues();
        let services = self.services.iter();
        let services = services.filter(|spec| is_unseen && spec.demand.is_some());
        services.map(|spec| spec.name.as_str()).collect()
    }

    /// Whether demands can affect failures and downtime.
    #[doc(hidden)]
    pub fn load_feeds_back(&self) -> bool {
        !self.load.levels.is_empty() || self.follows_queues()
    }
}

impl Traffic {
    /// The factor by which demand grows during the planning year. `after` fixes the demand.
    pub fn growth_in_planning_year(&self) -> f64 {
        self.growth.filter(|_| !self.states_after).unwrap_or(1.0)
    }

    /// The peaks that begin after the planning year.
    pub fn later_peaks(&self) -> impl Iterator<Item = &Peak> {
        self.peaks.iter().filter(|peak| peak.at >= YEAR)
    }

    /// The peaks of the planning year as simulations see them, each with the growth until its date.
    pub fn simulated_peaks(&self) -> Vec<Peak> {
        let growth = self.growth_in_planning_year();
        let mut all = Vec::new();
        for peak in self.peaks.iter().filter(|peak| peak.at < YEAR) {
            let period = match peak.returns {
                Returns::Every(period) if period <= WEEK || (period < YEAR && growth == 1.0) => {
                    all.push(*peak);
                    continue;
                }
                Returns::Every(period) => period,
                Returns::Never | Returns::Yearly => YEAR,
            };
            let starts = (0..).map(|round| peak.at + period.times(round));
            all.extend(starts.take_while(|at| *at < YEAR).map(|at| Peak {
                factor: peak.factor * libm::pow(growth, at.years()),
                at,
                lasts: peak.lasts.min(YEAR - at),
                returns: Returns::Yearly,
            }));
        }
        all
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_budget_caps_the_attempts() {
        let mut retry = Retry {
            attempts: 3,
            ..Retry::default()
        };
        assert_eq!(retry.amplification(0.5), 1.75);
        retry.budget = 0.25;
        assert_eq!(retry.amplification(0.5), 1.25);
    }

    #[test]
    fn client_patience_is_the_sum_of_timeouts_and_backoff() {
        let retry = Retry {
            attempts: 3,
            backoff_s: 2.0,
            jitter: 1.0,
            ..Retry::default()
        };
        assert_eq!(retry.patience_s(10.0), 30.0 + 1.0 + 2.0);
        assert_eq!(Retry::default().patience_s(10.0), 10.0);
    }

    #[test]
    fn only_the_peaks_of_the_planning_year_are_simulated_and_they_grow_until_their_date() {
        let half = Nanos(YEAR.0 / 2);
        let mut traffic = Traffic {
            growth: Some(4.0),
            peaks: Vec::from([half, YEAR].map(|at| Peak {
                factor: 2.0,
                at,
                lasts: WEEK,
                returns: Returns::Never,
            })),
            ..Traffic::default()
        };
        let factors = |traffic: &Traffic| {
            Vec::from_iter(traffic.simulated_peaks().iter().map(|peak| peak.factor))
        };
        assert_eq!(factors(&traffic), [4.0]);
        traffic.states_after = true;
        assert_eq!(factors(&traffic), [2.0]);
    }
}
