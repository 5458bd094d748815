//! The result of a run. Its field names are the JSON keys that docs/reference/output.md describes.

use super::RunConfig;
use super::causes::Causes;
use super::data_loss::{DataLossOutcome, LostWrites};
use super::disaster::DisasterRecovery;
use super::failover_time::Crashes;
use super::forecast::{Forecast, ForecastBasis};
use super::incidents::Breakdown;
use super::incidents::risks::Risk;
use super::incidents::sample::Sample;
use super::latency::{LatencyDistribution, LatencyObjectiveOutcome, LatencyQuantiles};
use super::method::MeanMethod;
use super::months::Months;
use super::node_losses::NodeLosses;
use crate::data::words::Text;
use crate::diagnostic::{Diagnosed, Diagnostic, Language, Severity};
use crate::engine::streams;
use crate::estimate::{Estimate, Quantiles};
use crate::runner::saved::{self, Word};
use crate::scenario::Scenario;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::sync::Arc;

/// The version of the JSON format.
pub const SCHEMA: u32 = 1;

/// The engine that computed a result.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum EngineKind {
    Simulate,
    Rare,
    Solve,
}

impl EngineKind {
    /// Its identifier in [`RunOutcome::engine`] and in saved results.
    pub const fn name(self) -> &'static str {
        match self {
            EngineKind::Simulate => "simulate",
            EngineKind::Rare => "rare",
            EngineKind::Solve => "solve",
        }
    }

    /// The engine with this identifier.
    pub fn named(name: &str) -> Option<EngineKind> {
        let all = [EngineKind::Simulate, EngineKind::Rare, EngineKind::Solve];
        all.into_iter().find(|kind| kind.name() == name)
    }
}

/// The result of one run.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct RunOutcome {
    /// Version of this format.
    pub schema: u32,
    /// Version of the program.
    #[serde(default, deserialize_with = "saved::word")]
    pub version: Word,
    /// The name of the scenario.
    pub scenario: String,
    /// Number of nodes.
    pub nodes: usize,
    /// The failure profile, if one was used.
    pub profile: Option<String>,
    /// Hash of everything that the result depends on besides the seed.
    pub fingerprint: String,
    /// The engine that made the numbers.
    #[serde(default, deserialize_with = "saved::word")]
    pub engine: Word,
    /// The engine's method, if it has several.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub method: Option<String>,
    /// Whether all means come from a chain that was solved without approximation.
    #[serde(skip)]
    pub exact: bool,
    /// The random number generator.
    #[serde(default, deserialize_with = "saved::word")]
    pub generator: Word,
    /// The seed of all streams.
    pub seed: u64,
    /// Replications that count.
    pub replications: u64,
    /// Simulated time of one replication in years.
    pub horizon_years: f64,
    /// Simulated time of all replications in years.
    pub simulated_years: f64,
    /// Events of all replications.
    pub events: u64,
    /// Events of refinements and forecasts.
    #[serde(skip)]
    pub(crate) further_events: u64,
    #[serde(skip)]
    pub(crate) node_losses: NodeLosses,
    /// Confidence level of all intervals.
    pub confidence: f64,
    /// Whether the run was stopped before it was complete.
    pub interrupted: bool,
    /// The services by name, in the order of the scenario.
    #[serde(serialize_with = "in_order")]
    #[serde(default, deserialize_with = "saved::in_order")]
    pub services: Vec<(String, ServiceOutcome)>,
    /// The rounds of each maintenance by its name.
    #[serde(skip_serializing_if = "Vec::is_empty", serialize_with = "in_order")]
    #[serde(skip_deserializing)]
    pub maintenance: Vec<(String, RoundsOutcome)>,
    /// The lost writes of each replicated system by name; only simulation measures them.
    #[serde(skip_serializing_if = "Vec::is_empty", serialize_with = "in_order")]
    #[serde(default, deserialize_with = "saved::in_order")]
    pub data_loss: Vec<(String, DataLossOutcome)>,
    /// RPO, RTO and permanent loss of each data set, as `run` and `compare` find them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub disaster_recovery: Vec<DisasterRecovery>,
    /// How busy nodes are; where there are demands.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub load: Option<NodesOutcome>,
    /// The tallies by name.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    #[serde(skip_deserializing)]
    pub tallies: BTreeMap<String, Vec<TallyLevel>>,
    /// The means of the tallies by name.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    #[serde(skip_deserializing)]
    pub tally_means: BTreeMap<String, TallyMean>,
    /// How the numbers were computed, in English; derived from `diagnostics`.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[serde(default)]
    pub notes: Vec<String>,
    /// Caveats about the numbers, in English; derived from `diagnostics`.
    pub warnings: Vec<String>,
    /// `notes` and `warnings` as data, and the diagnostics of the design.
    pub diagnostics: Vec<Diagnostic>,
    /// The totals of every replication, for paired differences and CSV.
    #[serde(skip)]
    pub per_replication: Vec<ReplicationRow>,
}

impl Diagnosed for RunOutcome {
    fn diagnostic_fields(
        &mut self,
    ) -> (
        &mut Vec<Diagnostic>,
        &mut Vec<String>,
        Option<&mut Vec<String>>,
    ) {
        (
            &mut self.diagnostics,
            &mut self.notes,
            Some(&mut self.warnings),
        )
    }

    /// The numbers cannot be read without knowing where resized nodes were placed.
    fn is_listed(diagnostic: &Diagnostic) -> bool {
        !diagnostic.is_about_input() || diagnostic.is("design-resized")
    }
}

impl RunOutcome {
    /// A result without any numbers, for an engine to fill in.
    #[doc(hidden)]
    pub fn empty(scenario: &Scenario, config: &RunConfig, engine: EngineKind) -> RunOutcome {
        RunOutcome {
            schema: SCHEMA,
            version: env!("CARGO_PKG_VERSION"),
            scenario: scenario.name.clone(),
            nodes: scenario.nodes.len(),
            profile: scenario.profile.clone(),
            fingerprint: format!("{:016x}", scenario.fingerprint),
            engine: engine.name(),
            method: None,
            exact: false,
            generator: match engine {
                EngineKind::Simulate | EngineKind::Rare => streams::GENERATOR,
                EngineKind::Solve => "none",
            },
            seed: config.seed,
            replications: 0,
            horizon_years: config.horizon.years(),
            simulated_years: 0.0,
            events: 0,
            further_events: 0,
            node_losses: NodeLosses::default(),
            confidence: config.confidence,
            interrupted: false,
            services: Vec::new(),
            maintenance: Vec::new(),
            data_loss: Vec::new(),
            disaster_recovery: Vec::new(),
            load: None,
            tallies: BTreeMap::new(),
            tally_means: BTreeMap::new(),
            notes: Vec::new(),
            warnings: Vec::new(),
            diagnostics: Vec::new(),
            per_replication: Vec::new(),
        }
    }

    /// The engine that [`RunOutcome::engine`] names.
    #[doc(hidden)]
    pub fn engine_kind(&self) -> EngineKind {
        EngineKind::named(self.engine).unwrap_or(EngineKind::Simulate)
    }

    /// The number of incidents from which its means come, if they do.
    #[doc(hidden)]
    pub fn incidents(&self) -> Option<u64> {
        let note = self
            .diagnostics
            .iter()
            .find(|note| note.is("refined-by-incidents"))?;
        note.values.get("incidents")?.as_u64()
    }

    /// The diagnostics behind `warnings`, then those behind `notes`.
    #[doc(hidden)]
    pub fn remarks(&self) -> impl Iterator<Item = &Diagnostic> {
        let listed = || {
            self.diagnostics
                .iter()
                .filter(|entry| RunOutcome::is_listed(entry))
        };
        let is_note = |entry: &&Diagnostic| entry.severity == Severity::Note;
        listed()
            .filter(move |entry| !is_note(entry))
            .chain(listed().filter(is_note))
    }

    /// The warnings about one service or about the whole run, then all notes.
    #[doc(hidden)]
    pub fn remarks_on(&self, service: &str) -> Vec<Diagnostic> {
        let applies =
            |entry: &&Diagnostic| entry.severity == Severity::Note || entry.concerns(service);
        self.remarks().filter(applies).cloned().collect()
    }

    #[doc(hidden)]
    pub fn service_mut(&mut self, name: &str) -> Option<&mut ServiceOutcome> {
        let named = self.services.iter_mut().find(|(key, _)| key == name);
        named.map(|(_, service)| service)
    }

    /// The result of the service with this name.
    pub fn service(&self, name: &str) -> Option<&ServiceOutcome> {
        let named = self.services.iter().find(|(key, _)| key == name);
        named.map(|(_, service)| service)
    }

    /// The display name of a service, or else its identifier.
    #[doc(hidden)]
    pub fn label<'a>(&'a self, service: &'a str, language: Language) -> &'a str {
        let label = self.service(service).and_then(|entry| entry.label.as_ref());
        label.map_or(service, |label| label.get(language))
    }

    /// Adds a note if the scenario is a static k-of-n model.
    pub fn of(mut self, scenario: &Scenario) -> RunOutcome {
        let is_static = is_static_model(scenario);
        if scenario.arithmetic.unwrap_or(is_static) {
            self.diagnose([if is_static {
                Diagnostic::note("static-model")
            } else {
                Diagnostic::note("declared-static-model")
            }]);
        }
        self
    }

    /// Whether the scenario is a static k-of-n model ("arithmetic"): nodes fail and are repaired,
    /// and nothing reacts. Comparisons show such a model for reference and do not rank it.
    pub fn is_arithmetic(&self) -> bool {
        self.diagnostics.iter().any(marks_static_model)
    }

    /// Whether it is such a model beside a real design, and so does not compete.
    #[doc(hidden)]
    pub fn is_claim_among(&self, designs: &[RunOutcome]) -> bool {
        self.is_arithmetic() && !designs.iter().all(RunOutcome::is_arithmetic)
    }

    /// The largest relative half width of all measures; infinite if a service was never seen down.
    /// Tally values that never occurred are ignored, because most of them are impossible.
    pub fn worst_relative_error(&self) -> f64 {
        let services = self
            .services
            .iter()
            .map(|(_, service)| service.unavailability);
        let levels = self.tallies.values().flatten().map(|level| level.share);
        worst_relative_error(services, levels)
    }
}

/// Keeps only some services in each warning, and drops a warning that loses all its services.
pub(super) fn restrict_warnings(diagnostics: &mut Vec<Diagnostic>, keep: impl Fn(&String) -> bool) {
    diagnostics.retain_mut(|entry| {
        if entry.severity != Severity::Warning || entry.services.is_empty() {
            return true;
        }
        entry.services.retain(&keep);
        !entry.services.is_empty()
    });
}

/// Whether a diagnostic says that its scenario is a static k-of-n model.
pub fn marks_static_model(diagnostic: &Diagnostic) -> bool {
    diagnostic.is("static-model") || diagnostic.is("declared-static-model")
}

/// Whether nothing in a scenario reacts to a failure. Zones and dependencies describe a design.
pub fn is_static_model(scenario: &Scenario) -> bool {
    if scenario.follows_queues() {
        return false;
    }
    scenario.protocols.is_empty()
        && scenario.processes.is_empty()
        && scenario.coverages.is_empty()
        && scenario.environment.failover.is_none()
        && scenario.gray.faults.is_empty()
        && scenario.transitions.is_empty()
        && scenario.operators.is_empty()
        && scenario.maintenances.is_empty()
        && scenario.human_errors.is_empty()
        && scenario.dependencies.is_empty()
        && scenario.vms.is_empty()
        && !scenario.placement.is_declared
}

/// The rule behind [`RunOutcome::worst_relative_error`], which the runner also needs
/// before there is an outcome.
pub(super) fn worst_relative_error(
    services: impl Iterator<Item = Estimate>,
    levels: impl Iterator<Item = Estimate>,
) -> f64 {
    services
        .chain(levels.filter(|share| share.estimate > 0.0))
        .map(|estimate| estimate.relative_half_width())
        .fold(0.0, f64::max)
}

/// Writes named results as a table, in their order.
pub fn in_order<S: serde::Serializer, T: Serialize>(
    named: &[(String, T)],
    serializer: S,
) -> Result<S::Ok, S::Error> {
    serializer.collect_map(named.iter().map(|(name, value)| (name, value)))
}

/// What became of the rounds of a maintenance, each per year of 8766 h.
#[derive(Clone, Debug, Serialize)]
pub struct RoundsOutcome {
    /// Rounds that began.
    pub begun_per_year: Estimate,
    /// Rounds that came to their end.
    pub completed_per_year: Estimate,
    /// Rounds that were broken off.
    pub abandoned_per_year: Estimate,
    /// Times that a round was put off.
    pub postponed_per_year: Estimate,
}

/// Downtime and outages that were planned, and those that were not; together they
/// are all.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct PlannedOutcome {
    /// Seconds of planned downtime per year.
    pub planned_downtime_s_per_year: Estimate,
    /// Seconds of all other downtime per year.
    pub unplanned_downtime_s_per_year: Estimate,
    /// Outages per year all of which was planned.
    pub planned_outages_per_year: Estimate,
    /// All other outages per year.
    pub unplanned_outages_per_year: Estimate,
}

/// The result of one service.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct ServiceOutcome {
    /// The display name, if the scenario gives one.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[doc(hidden)]
    pub label: Option<Text>,
    /// Whether it is known to have no `success` share, which fails requests at any load.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) fails_only_by_load: bool,
    /// Share of time in which the service is up.
    pub availability: Estimate,
    /// Share of time in which it is not, summed as such.
    pub unavailability: Estimate,
    /// The method behind `unavailability`; unknown in older results.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[doc(hidden)]
    pub unavailability_method: Option<MeanMethod>,
    /// The range of the expected unavailability over the uncertain inputs, if there are any.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub forecast: Option<Forecast>,
    /// The forecast of the share of failed requests, with a demand or a `success` share.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub request_forecast: Option<Forecast>,
    /// The forecast of the share that misses the latency objective, and the allowed share.
    #[serde(skip)]
    #[doc(hidden)]
    pub latency_forecast: Option<(Forecast, f64)>,
    /// The share of plausible cases in which the service meets `claimed`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub claim_probability: Option<f64>,
    /// Whether inputs are uncertain, even if no forecast could be made.
    #[serde(skip)]
    #[doc(hidden)]
    pub has_ranges: bool,
    /// How `forecast` was computed, and which inputs make it wide.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub forecast_basis: Option<ForecastBasis>,
    /// The causes, risks and lost writes behind the mean of `forecast`.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[doc(hidden)]
    pub expected: Option<Breakdown>,
    /// Share of requests that succeed. With a demand it is the complement of
    /// [`DemandOutcome::failed_share`], overload included; without one, requests come evenly.
    pub request_availability: Estimate,
    /// Share of time in which it is not up but can be read.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub read_only: Option<Estimate>,
    /// Seconds of downtime per year of 8766 h.
    pub downtime_s_per_year: Estimate,
    /// Outages per year.
    pub outages_per_year: Estimate,
    /// Downtime and outages split into planned and unplanned, if there is maintenance.
    #[serde(flatten, skip_serializing_if = "Option::is_none")]
    pub planned: Option<PlannedOutcome>,
    /// Writes lost by the replicated systems that the service depends on, if they were counted.
    #[serde(flatten, skip_serializing_if = "Option::is_none")]
    pub lost_writes: Option<LostWrites>,
    /// Probability that it is up at the horizon.
    pub up_at_end: Estimate,
    /// Mean time to the first outage (MTTF), in seconds. If some replications saw none, it is the
    /// exposure time divided by the number of first outages, which assumes a constant failure rate.
    pub mttf_s: Estimate,
    /// Whether `mttf_s` rests on that assumption.
    pub mttf_assumes_constant_rate: bool,
    /// Probability that there is no outage from the start to the end of the horizon.
    pub no_outage: Estimate,
    /// Mean length of an outage in seconds, where it was computed and not observed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub mean_outage_s: Option<Estimate>,
    /// Mean time in seconds from the end of an outage to the next one, if it was computed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub mean_time_between_outages_s: Option<Estimate>,
    /// Lengths of the outages; none if there were none.
    pub outage_s: Option<Quantiles>,
    /// What crashes of the active node do; see [`ServiceOutcome::failover_time`].
    #[serde(rename = "failover_time", skip_serializing_if = "Option::is_none")]
    #[doc(hidden)]
    pub crashes: Option<Crashes>,
    /// Automatic recovery time: from any fault until the service is restored, for outages that
    /// needed no repair. Unlike [`ServiceOutcome::failover_time`], it includes the loss of a replica.
    pub failover_s: Option<Quantiles>,
    /// Number of simulated outages that began with a fault, unlike those of a failback or a rejoin.
    /// `failover_s` covers the ones that ended automatically.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub outages_after_fault: Option<u64>,
    /// The distribution of yearly downtime, if the horizon is a year or more.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[serde(skip_deserializing)]
    pub year: Option<YearOutcome>,
    /// Downtime by root cause and by mechanism.
    #[serde(flatten)]
    pub causes: Causes,
    /// The risk table, largest downtime first; empty unless incidents were sampled.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[serde(default)]
    pub risks: Vec<Risk>,
    /// The replications behind the means, if those come from incidents.
    #[serde(skip)]
    #[doc(hidden)]
    pub incidents: Option<Arc<Sample>>,
    /// Downtime by the part of the service's expression that was false, largest share first.
    pub attribution: Vec<CauseShare>,
    /// Downtime by the number of nodes that were down when its outage began.
    #[serde(skip_deserializing)]
    pub nodes_down: Vec<NodesDown>,
    /// Requests, where the scenario says how many there are.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub load: Option<DemandOutcome>,
    /// The availability that the scenario claims.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub claimed: Option<f64>,
    /// Steps of the distribution of automatic recovery times.
    #[serde(skip)]
    pub failover_steps: Vec<(f64, f64)>,
    /// Steps of the distribution of outage lengths, for plots.
    #[serde(skip)]
    pub outage_steps: Vec<(f64, f64)>,
    /// Downtime in seconds of each simulated year, for plots.
    #[serde(skip)]
    pub yearly_downtime_s: Vec<f64>,
    /// Downtime and outages of each simulated month, for service level objectives.
    #[serde(skip)]
    pub months: Months,
}

/// A share or probability that was not computed: anything from 0 to 1.
pub(super) fn unknown_share(confidence: f64) -> Estimate {
    Estimate {
        estimate: f64::NAN,
        low: 0.0,
        high: 1.0,
        confidence,
    }
}

/// The downtime of a single year, taken at random from the horizon.
#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
pub struct YearOutcome {
    /// `exact`, `approximate` or `simulated`.
    pub how: &'static str,
    /// Probability of a year without downtime.
    pub no_downtime: f64,
    /// Probability of a year with some, which keeps its digits where that is rare.
    pub any_downtime: f64,
    /// Seconds that half of the years do not exceed.
    pub p50_s: f64,
    /// Seconds that nine years of ten do not exceed.
    pub p90_s: f64,
    /// Seconds that 99 years of a hundred do not exceed.
    pub p99_s: f64,
}

/// A cause and its share of the downtime.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct CauseShare {
    /// The part of the service's expression that was false.
    pub cause: String,
    /// Its share of the downtime, 0 to 1.
    pub share: f64,
    /// The cause in words.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[doc(hidden)]
    pub text: Option<Text>,
}

/// The share of the downtime that lies in outages which began with so many nodes down.
#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
pub struct NodesDown {
    /// Nodes down when the outage began; 3 stands for three or more.
    pub nodes: usize,
    /// The share of the downtime, 0 to 1.
    pub share: f64,
}

/// What happens to the requests of a service.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct DemandOutcome {
    /// The arrival rate in requests per second, averaged over a day.
    pub requests_per_s: f64,
    /// Requests per year that fail: refused, timed out, beyond the capacity, or outside the
    /// `success` share.
    pub failed_requests_per_year: Estimate,
    /// Requests per year that are served after a long wait.
    pub delayed_requests_per_year: Estimate,
    /// Failed requests as a share of all requests.
    pub failed_share: Estimate,
    /// Delayed requests as a share of all requests.
    pub delayed_share: Estimate,
    /// Mean wait in seconds of a request that is served.
    pub mean_wait_s: Option<Estimate>,
    /// Requests that failed in one disruption: from when the service is not fully up, or one of its
    /// nodes is overloaded, until it has recovered and the backlog is gone.
    #[serde(skip_deserializing)]
    pub failed_per_outage: Option<Quantiles>,
    /// Requests that one disruption delayed.
    #[serde(skip_deserializing)]
    pub delayed_per_outage: Option<Quantiles>,
    /// The largest backlog in one disruption.
    #[serde(skip_deserializing)]
    pub queued_per_outage: Option<Quantiles>,
    /// Whether the demand has neither a timeout nor a queue limit. A request that waits in an
    /// overload then counts as served, however late.
    pub waits_without_limit: bool,
    /// The share of requests that fail on a server while the service is up, whatever the load.
    #[serde(default)]
    #[doc(hidden)]
    pub failed_while_up: f64,
    /// Failed requests of each simulated month, as seconds of full outage.
    #[serde(skip)]
    pub months: Months,
    /// The response times of served requests; see [`DemandOutcome::latency_s`].
    #[serde(rename = "latency_s")]
    pub latency: LatencyDistribution,
    /// The latency objective of the demand, if it has one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub latency_objective: Option<LatencyObjectiveOutcome>,
    /// Why the latency may be far off, such as a service time that the scenario does not state.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[serde(default)]
    pub latency_cautions: Vec<Diagnostic>,
}

impl DemandOutcome {
    /// The percentiles of the response time; `None` if no request was served, or requests make no
    /// work.
    pub fn latency_s(&self) -> Option<&LatencyQuantiles> {
        self.latency.quantiles()
    }
}

/// How busy the nodes are.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct NodesOutcome {
    /// The utilisation that should not be exceeded.
    pub limit: f64,
    /// Share of time in which a node is above that.
    pub above_limit: Estimate,
    /// Share of time in which a node has more work than it can do.
    pub overload: Estimate,
    /// The serving nodes, in the order of the scenario.
    #[serde(serialize_with = "in_order")]
    #[serde(skip_deserializing)]
    pub nodes: Vec<(String, NodeLoad)>,
}

/// Utilisation of one node.
#[derive(Clone, Debug, Serialize)]
pub struct NodeLoad {
    /// Processors.
    pub cpu: Utilisation,
    /// Memory.
    pub memory: Utilisation,
}

/// Utilisation as a fraction of a node's capacity. It exceeds 1 in an overload.
#[derive(Clone, Debug, Serialize)]
pub struct Utilisation {
    /// Mean over all time, down or not.
    pub mean: Estimate,
    /// The largest that was seen.
    pub peak: f64,
}

/// The share of time at one value of a tally.
#[derive(Clone, Debug, Serialize)]
pub struct TallyLevel {
    /// The value of the count.
    pub value: u64,
    /// Share of time.
    pub share: Estimate,
}

/// The mean of a tally over time.
#[derive(Clone, Debug, Serialize)]
pub struct TallyMean {
    /// The mean value.
    pub mean: Estimate,
    /// The mean sojourn time in seconds by Little's law, if the scenario gives an arrival rate.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub mean_time_s: Option<Estimate>,
}

/// One replication in numbers.
#[derive(Clone, Debug, PartialEq)]
pub struct ReplicationRow {
    /// For each service: seconds down, seconds of failed requests, and outages. Under importance
    /// splitting they are weighted sums over the clones.
    pub services: Vec<(f64, f64, f64)>,
    /// Events.
    pub events: u64,
}
