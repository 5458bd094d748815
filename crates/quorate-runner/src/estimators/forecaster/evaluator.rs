//! Evaluates some services of one design at a *point*, which is one draw of its uncertain inputs.
//!
//! Each input is a range, and its value is given by a standard normal *score*, with 0 at its centre. A
//! point is evaluated over the whole *horizon*, the period that a run covers. That is done by solving a
//! Markov chain, by plain simulation, or by sampling *incidents*: the periods from a fault until the
//! cluster is healthy again. All three give their result as [`IncidentTotals`].

use super::layout::Layout;
use crate::design::absorbing::LastingLosses;
use crate::design::part::for_incidents;
use crate::estimators::cause_names::Names;
use crate::estimators::incidents::{self, Replications};
use crate::estimators::solver;
use crate::execution::{ProgressObserver, RunConfig, RunError};
use crate::forecast::points::{Measure, ServiceShares};
use crate::plan::applicability;
use crate::record::breakdown::Breakdown;
use crate::record::main_cause;
use crate::record::precision::SMALLEST;
use quorate_core::scenario::{Files, Scenario, read};
use quorate_engine::engine::incidents::{Allocation, IncidentTotals, Stratum};
use quorate_engine::engine::rare::ServiceTotals;
use quorate_engine::engine::solve::Limits;
use quorate_model::model::with_width;

/// The largest chain that costs no more than a simulated point.
const MAX_STATES: usize = 200;
/// The steady state stands for the horizon if they differ by less than this fraction.
const MAX_TRANSIENT: f64 = 1e-3;
/// The most replications of one point. Each point owns a block of this many replication numbers.
pub(super) const MAX_ROUNDS: u64 = 1 << 8;

/// Gives an unbiased estimate for one model. The arguments are:
///
/// 1. the number of the point, which selects the random numbers;
/// 2. its weight (likelihood ratio), which only guides the allocation of incidents;
/// 3. the work to do.
pub(super) type Evaluate<'a> =
    dyn Fn(usize, f64, &Work) -> Result<PointResult, RunError> + Sync + 'a;

/// How the downtime of a point is computed.
#[derive(Clone)]
pub(super) enum Method {
    Solve,
    Incidents {
        /// The number of incidents for each stratum (class of incidents) in a round.
        allocation: Allocation,
        /// The number of replications that are averaged.
        rounds: u64,
        /// Whether a separate simulation decides between incidents and plain simulation. Where that
        /// choice is often close, making it from the result itself would bias the result.
        has_trial: bool,
    },
    Simulate,
}

/// The work at each point.
#[derive(Clone)]
pub(super) struct Work {
    pub method: Method,
    /// The replications of plain simulation, if that is the method or has to stand in for it.
    pub plain_rounds: u64,
}

pub(super) struct PointResult {
    pub services: Vec<ServiceShares>,
    pub totals: IncidentTotals,
    /// What the indices in `totals` stand for in the model of this point.
    pub layout: Layout,
    pub overlaps: OverlapProxies,
}

/// Two proxies for the downtime from overlapping faults. A small sample sees few such outages, so these
/// show in their place which inputs drive them.
#[derive(Clone, Copy)]
pub(super) struct OverlapProxies {
    /// The downtime if every overlap of two faults were a long outage, in seconds.
    pub any_two_faults_s: f64,
    /// The expected number of pairs of nodes that are under repair together.
    pub node_pairs_down: f64,
}

/// Reads a scenario again with its ranges at these scores, which are in the order of its ranges.
pub(super) fn at_scores(
    scenario: &Scenario,
    files: &dyn Files,
    scores: &[f64],
) -> Result<Scenario, RunError> {
    let score = |name: &str| {
        let index = scenario
            .ranges()
            .iter()
            .position(|range| range.name == name);
        // The reader asks by name. A range that the scenario does not list stays at its centre.
        index.map_or(0.0, |index| scores[index])
    };
    read::drawn(scenario, files, &score).map_err(RunError::Scenario)
}

pub(super) fn index_of(service: &str, scenario: &Scenario) -> usize {
    let index = scenario.service_index(service);
    index.expect("only services of the design are evaluated")
}

pub(super) struct PointEvaluator<'a> {
    pub scenario: &'a Scenario,
    pub files: &'a (dyn Files + Sync),
    pub services: Vec<String>,
    pub config: RunConfig,
    pub observer: &'a dyn ProgressObserver,
}

impl PointEvaluator<'_> {
    /// A scenario with only these services, their requests and their lost writes.
    fn part(&self, scenario: &Scenario) -> Scenario {
        let mut part = for_incidents(scenario, &self.services);
        // A drawn scenario is read again from its file, which resets this switch. The caller's
        // setting has to hold.
        part.counts_data_loss = self.scenario.counts_data_loss;
        part
    }

    /// Whether the points can be solved. That needs a small exact chain, which is in its steady state
    /// for nearly all of the horizon, because only the steady state is solved at each point.
    pub fn is_solvable(&self) -> bool {
        let part = self.part(self.scenario);
        // With cluster software (`protocols`), finding out that the chain is too large can take longer
        // than a forecast. An `omission` is load or maintenance, which a chain cannot report.
        if !part.protocols.is_empty() || applicability::omission(&part).is_some() {
            return false;
        }
        let (config, limits) = (&self.config, &Limits::exact_within(MAX_STATES));
        let Ok(steady) = solver::steady_state(&part, self.files, config, limits, self.observer)
        else {
            return false;
        };
        solver::try_run(&part, self.files, config, limits, self.observer).is_ok_and(|full| {
            steady.iter().all(|(index, (shares, _))| {
                let down = full
                    .service(&part.services[*index].name)
                    .map_or(f64::NAN, |service| service.unavailability.estimate);
                (shares.down - down).abs() <= MAX_TRANSIENT * down + SMALLEST
            })
        })
    }

    /// Whether a service stays down for good after the loss of a whole cluster, because no operator
    /// restarts it.
    pub fn may_stay_down(&self) -> bool {
        let part = self.part(self.scenario);
        // An error shows when the points are evaluated.
        with_width!(&part, W => incidents::model::<W>(&part, self.files)
            .is_ok_and(|(model, _)| LastingLosses::of(&part, &model, &self.config).are_possible()))
    }

    /// The measures of a service, by its index in `services`. It has requests if the scenario gives it
    /// a demand or a rule for their success.
    pub fn measures(&self, service: usize) -> Vec<Measure> {
        let (scenario, name) = (self.scenario, &self.services[service]);
        let has_requests = scenario
            .services
            .iter()
            .any(|spec| spec.name == *name && (spec.demand.is_some() || spec.success.is_some()));
        let mut measures = vec![Measure::Downtime];
        if has_requests {
            measures.push(Measure::FailedRequests);
        }
        if self.allowed_misses(service).is_some() {
            measures.push(Measure::MissedLatency);
        }
        measures
    }

    /// The share of a service's requests that may miss its latency objective.
    pub fn allowed_misses(&self, service: usize) -> Option<f64> {
        let mut demands = self.scenario.behaviours();
        let (_, demand) = demands.find(|(name, _)| *name == self.services[service])?;
        Some(1.0 - demand.clients.latency?.share)
    }

    /// The scenario of these services, with its ranges at these scores.
    pub fn part_at(&self, scores: &[f64]) -> Result<Scenario, RunError> {
        Ok(self.part(&at_scores(self.scenario, self.files, scores)?))
    }

    /// The index of each service in the model of a point.
    pub fn service_indices(&self) -> Vec<usize> {
        let part = self.part(self.scenario);
        Vec::from_iter(self.services.iter().map(|name| index_of(name, &part)))
    }

    /// The totals over the horizon from the steady state of a point's chain. None if it has no small
    /// exact chain.
    pub fn solve(&self, part: &Scenario) -> Option<IncidentTotals> {
        let all = solver::steady_state(
            part,
            self.files,
            &self.config,
            &Limits::exact_within(MAX_STATES),
            self.observer,
        )
        .ok()?;
        let per_second = all
            .into_values()
            .map(|(shares, root_causes)| ServiceTotals {
                down_s: shares.down,
                failed_s: shares.failed,
                outages: shares.outages_per_s,
                cause_s: shares.causes,
                root_causes,
                ..ServiceTotals::default()
            });
        Some(IncidentTotals::exact(per_second.collect()).scaled(self.config.horizon.seconds()))
    }

    /// The indices in which [`Self::breakdowns`] expects its totals. Even the central point may have others, because
    /// its model is built from marked values.
    pub fn layout(&self) -> Result<Layout, RunError> {
        let part = self.part(self.scenario);
        with_width!(&part, W => {
            let (model, sources) = incidents::model::<W>(&part, self.files)?;
            Ok(Layout::of(&model, &sources))
        })
    }

    /// Divides the downtime of each service among named causes, from independent estimates of its mean
    /// over the inputs.
    ///
    /// A breakdown includes a table of *risks*: for each cause, its incidents per year and the downtime
    /// of one.
    pub fn breakdowns(&self, means: &[IncidentTotals]) -> Result<Vec<Breakdown>, RunError> {
        let part = self.part(self.scenario);
        let runs = Replications {
            all: means,
            config: &self.config,
        };
        // As in a run at the central values, risks are shown only if incident sampling is the first
        // choice for the whole design (`suits`). They also need sampled incidents, whereas the solver
        // and plain simulation put all downtime into the one stratum `UNDIVIDED`.
        let has_risks = applicability::suits(self.scenario, &self.config)
            && runs
                .strata()
                .any(|totals| totals.stratum != Stratum::UNDIVIDED);
        let mut all = with_width!(&part, W => {
            let (model, sources) = incidents::model::<W>(&part, self.files)?;
            let names = Names::new(&model, &part, &sources);
            let breakdown = |name: &String| {
                Breakdown::of(runs, index_of(name, &part), &part, &model, &names)
            };
            Vec::from_iter(self.services.iter().map(breakdown))
        });
        for (name, breakdown) in self.services.iter().zip(&mut all) {
            // Adds the texts that reports show for the causes.
            main_cause::describe(
                self.scenario,
                name,
                &mut breakdown.causes,
                &mut breakdown.attribution,
            );
            breakdown.risks.retain(|_| has_risks);
        }
        Ok(all)
    }
}
