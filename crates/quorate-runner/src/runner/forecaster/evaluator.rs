//! Evaluates some services of one design at given inputs, over the full horizon.

use super::layout::Layout;
use super::points::ServiceShares;
use crate::engine::SimulationError;
use crate::engine::causes::Sources;
use crate::engine::incidents::{Allocation, IncidentTotals, Stratum};
use crate::engine::rare::ServiceTotals;
use crate::engine::simulate::Simulator;
use crate::engine::solve::Limits;
use crate::model::{Model, with_width};
use crate::runner::causes::Names;
use crate::runner::incidents::{self, Breakdown, Replications};
use crate::runner::part::for_incidents;
use crate::runner::{ProgressObserver, RunConfig, RunError, main_cause, solve};
use crate::scenario::{Files, Scenario, read};
use std::sync::Arc;

/// The largest chain that costs no more than a simulated point.
const MAX_STATES: usize = 200;
/// The steady state stands for the horizon if they differ by less than this fraction.
const MAX_TRANSIENT: f64 = 1e-3;
/// A node is often down from this ratio of MTTR to MTBF on.
const OFTEN_DOWN: f64 = 0.05;
/// The first replication number of a forecast, clear of those used at the central values.
const FIRST_REPLICATION: u64 = 3 << 48;
/// Added to the replication numbers of trials, to give them independent random numbers.
const TRIAL_OFFSET: u64 = 1 << 47;
/// The most replications of one point.
pub(super) const MAX_ROUNDS: u64 = 1 << 8;

type Built<'a, const W: usize> = (&'a Scenario, &'a Model<W>, &'a Arc<Sources<W>>);

/// How the downtime of a point is computed.
#[derive(Clone)]
pub(super) enum Method {
    Solve,
    Incidents {
        allocation: Allocation,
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
    /// The replications of any plain simulation.
    pub rounds: u64,
    /// Incidents with more events give way to plain simulation, and that to an error.
    pub max_events: u64,
}

pub(super) struct Evaluation {
    pub services: Vec<ServiceShares>,
    pub totals: IncidentTotals,
    pub layout: Layout,
    /// Proxies for the downtime from overlaps: of any two faults, and of two node failures.
    pub overlaps: [f64; 2],
}

/// A scenario with its ranges at these scores.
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
        index.map_or(0.0, |index| scores[index])
    };
    read::drawn(scenario, files, &score).map_err(RunError::Scenario)
}

fn often_down_nodes(scenario: &Scenario) -> usize {
    scenario
        .nodes
        .iter()
        .filter(|node| node.repair.mean() > OFTEN_DOWN * node.failure.mean())
        .count()
}

/// The expected number of pairs of nodes that are under repair together.
fn pairs_down(scenario: &Scenario) -> f64 {
    let shares = scenario
        .nodes
        .iter()
        .map(|node| node.repair.mean() / (node.failure.mean() + node.repair.mean()));
    let (mut single, mut pairs) = (0.0, 0.0);
    for share in shares.filter(|share| share.is_finite()) {
        pairs += single * share;
        single += share;
    }
    pairs
}

fn index_of(service: &str, scenario: &Scenario) -> usize {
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
        // A drawn scenario is read again, without what the caller has switched off.
        part.counts_data_loss = self.scenario.counts_data_loss;
        part
    }

    /// Whether the design has a small exact chain, which is in its steady state for nearly all of
    /// the horizon.
    pub fn is_solvable(&self) -> bool {
        let part = self.part(self.scenario);
        // Finding out that the chain of a protocol is too large can take longer than a forecast.
        if !part.protocols.is_empty() || solve::omission(&part).is_some() {
            return false;
        }
        let (config, limits) = (&self.config, &Limits::exact_within(MAX_STATES));
        let Ok(steady) = solve::steady_state(&part, self.files, config, limits, self.observer)
        else {
            return false;
        };
        solve::try_run(&part, self.files, config, limits, self.observer).is_ok_and(|full| {
            steady.iter().all(|(index, (shares, _))| {
                let down = full
                    .service(&part.services[*index].name)
                    .map_or(f64::NAN, |service| service.unavailability.estimate);
                (shares.down - down).abs() <= MAX_TRANSIENT * down + solve::SMALLEST
            })
        })
    }

    /// An unbiased estimate at these scores. `number` selects the random numbers, and `weight` only
    /// guides the allocation.
    pub fn evaluate(
        &self,
        scores: &[f64],
        number: usize,
        weight: f64,
        work: &Work,
    ) -> Result<Evaluation, RunError> {
        let scenario = at_scores(self.scenario, self.files, scores)?;
        let part = self.part(&scenario);
        let first = FIRST_REPLICATION + number as u64 * MAX_ROUNDS;
        with_width!(&part, W => self.evaluate_part::<W>(&part, first, weight, work))
    }

    fn evaluate_part<const W: usize>(
        &self,
        part: &Scenario,
        first: u64,
        weight: f64,
        work: &Work,
    ) -> Result<Evaluation, RunError> {
        let (model, sources) = incidents::model::<W>(part, self.files)?;
        let solved = matches!(work.method, Method::Solve).then(|| self.solve(part));
        let totals = match solved.flatten() {
            Some(solved) => solved,
            None => self.sample((part, &model, &sources), first, weight, work)?,
        };
        let shares = |name: &String| {
            let service = index_of(name, part);
            ServiceShares::of(
                &totals,
                service,
                incidents::demand_of(&model, service),
                sources.list(),
                self.config.horizon.seconds(),
            )
        };
        Ok(Evaluation {
            services: self.services.iter().map(shares).collect(),
            layout: Layout::of(&model, &sources),
            overlaps: [totals.overlap_s(), pairs_down(part)],
            totals,
        })
    }

    fn solve(&self, part: &Scenario) -> Option<IncidentTotals> {
        let all = solve::steady_state(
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

    fn simulator<'m, const W: usize>(
        &'m self,
        model: &'m Model<W>,
        max_events: u64,
    ) -> Simulator<'m, W> {
        self.config
            .limited_to(max_events)
            .simulator(model, self.observer.stop())
    }

    fn sample<const W: usize>(
        &self,
        design: Built<'_, W>,
        first: u64,
        weight: f64,
        work: &Work,
    ) -> Result<IncidentTotals, RunError> {
        // Plain simulation also reports an error of the model if it meets it too.
        if !self.has_common_long_outages(design, first, work)
            && let Ok(Some(totals)) = self.incidents(design, first, weight, work)
        {
            return Ok(totals);
        }
        self.simulate(design, first, work)
    }

    /// Whether the inputs keep nodes down so often that plain simulation is the more precise. An outage
    /// that needs many of them can still be rare, so a trial with its own random numbers has to see some.
    fn has_common_long_outages<const W: usize>(
        &self,
        design: Built<'_, W>,
        first: u64,
        work: &Work,
    ) -> bool {
        let (part, model, _) = design;
        // All of n nodes are down together for 1/n of a repair.
        let outage_s =
            model.slowest_repair().min(self.config.horizon).seconds() / part.nodes.len() as f64;
        matches!(work.method, Method::Incidents { .. })
            && often_down_nodes(part) > often_down_nodes(self.scenario)
            && self
                .simulate(design, first + TRIAL_OFFSET, work)
                .is_ok_and(|trial| {
                    self.services.iter().all(|name| {
                        trial.sum(index_of(name, part), |totals| totals.down_s) * work.rounds as f64
                            >= outage_s
                    })
                })
    }

    fn simulate<const W: usize>(
        &self,
        (_, model, sources): Built<'_, W>,
        first: u64,
        work: &Work,
    ) -> Result<IncidentTotals, RunError> {
        let mut simulator = self
            .simulator(model, work.max_events)
            .tracing(sources.clone());
        let mut totals = IncidentTotals::default();
        for replication in first..first + work.rounds {
            let record = simulator
                .replicate(replication)
                .map_err(|error| RunError::of_replication(replication, error))?;
            totals.add(
                &IncidentTotals::of_plain(&record, self.config.horizon),
                1.0 / work.rounds as f64,
            );
        }
        Ok(totals)
    }

    /// Samples incidents; none with another method, or if the cluster is seldom healthy here.
    fn incidents<const W: usize>(
        &self,
        (part, model, sources): Built<'_, W>,
        first: u64,
        weight: f64,
        work: &Work,
    ) -> Result<Option<IncidentTotals>, SimulationError> {
        let Method::Incidents {
            allocation,
            rounds,
            has_trial,
        } = &work.method
        else {
            return Ok(None);
        };
        // Other random numbers than those of the plain simulation that may take its place.
        let first = !first;
        let config = self.config.limited_to(work.max_events);
        let mut sampler = incidents::sampler(part, model, sources, &config, true)
            .measuring(incidents::mask(part, &self.services))
            .cancellable(self.observer.stop());
        if !sampler.begin(first - rounds * u64::from(*has_trial))? {
            return Ok(None);
        }
        let (allocation, mut totals) = (allocation.weighted(weight), IncidentTotals::default());
        for round in 0..*rounds {
            if round > 0 || *has_trial {
                sampler.begin(first - round)?;
            }
            totals.add(
                &sampler.sample(first - round, &allocation)?,
                1.0 / *rounds as f64,
            );
        }
        Ok(Some(totals))
    }

    /// Names the causes and risks of each service, from independent means over the inputs.
    pub fn breakdowns(&self, means: &[IncidentTotals]) -> Result<Vec<Breakdown>, RunError> {
        let part = self.part(self.scenario);
        let runs = Replications {
            all: means,
            config: &self.config,
        };
        let has_risks = incidents::suits(self.scenario, &self.config)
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
