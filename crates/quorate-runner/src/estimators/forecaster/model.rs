//! Builds the model of one *point*, a draw of the uncertain inputs, and estimates its downtime.
//!
//! The inputs are given as standard normal *scores*. The method is one of three:
//!
//! - solving the model's Markov chain;
//! - sampling *incidents*, the periods from a fault until the cluster is healthy again;
//! - plain simulation, which also stands in where the others fail.
//!
//! Some inputs may be left to the incidents, each of which draws them anew. The [`Levels`] say which.
//! Plain simulation cannot draw those, so the caller notices such a result, and draws them for the
//! whole model instead.

use super::evaluator::{
    Evaluate, MAX_ROUNDS, Method, OverlapProxies, PointEvaluator, PointResult, Work, index_of,
};
use super::layout::Layout;
use super::levels::Levels;
use crate::estimators::incidents;
use crate::execution::pool::Pool;
use crate::execution::{RunConfig, RunError};
use crate::forecast::points::ServiceShares;
use quorate_core::scenario::Scenario;
use quorate_engine::engine::SimulationError;
use quorate_engine::engine::causes::Sources;
use quorate_engine::engine::incidents::{IncidentInputs, IncidentSampler, IncidentTotals};
use quorate_model::model::{Model, with_width};
use std::sync::Arc;

/// A node counts as often down if its MTTR exceeds this fraction of its MTBF. The limit is a heuristic
/// for where plain simulation begins to see enough outages.
const OFTEN_DOWN: f64 = 0.05;
/// The number of a replication selects its random numbers. Those of a forecast begin here, clear of
/// those used at the central values.
const FIRST_REPLICATION: u64 = 3 << 48;
/// Added to the replication numbers of a *trial*, a simulation that only chooses the method. A choice
/// by the result's own random numbers would bias it.
const TRIAL_OFFSET: u64 = 1 << 47;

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

impl PointEvaluator<'_> {
    /// Builds the model at these scores, and passes `body` a function that evaluates it. The model's
    /// type depends on `W`, the number of words in a node set, so it cannot be returned. Its samplers
    /// keep their caches from one call to the next.
    pub fn with_model<R>(
        &self,
        scores: &[f64],
        levels: &Levels,
        max_events: u64,
        body: impl FnOnce(&Evaluate<'_>) -> Result<R, RunError>,
    ) -> Result<R, RunError> {
        let mut part = self.part_at(scores)?;
        // Tags the rates, durations and probabilities that incidents rescale, so that the sampler finds
        // them in the model. That gives none if these scores have added or removed some, and the point
        // then gets plain simulation.
        let inputs = levels.mark(&mut part, self.files);
        with_width!(&part, W => {
            let (model, sources) = incidents::model::<W>(&part, self.files)?;
            let built = PointModel {
                evaluator: self,
                part: &part,
                model: &model,
                sources: &sources,
                inputs: inputs.as_ref(),
                config: self.config.limited_to(max_events),
            };
            let samplers = Pool::new(|| None);
            body(&|number, weight, work| {
                samplers.with(|sampler| built.evaluate(sampler, number, weight, work))
            })
        })
    }
}

/// The built model of a point. `part` is the scenario, reduced to the services that are forecast.
struct PointModel<'m, const W: usize> {
    evaluator: &'m PointEvaluator<'m>,
    part: &'m Scenario,
    model: &'m Model<W>,
    sources: &'m Arc<Sources<W>>,
    /// What its incidents draw; none if it must not be sampled by incidents.
    inputs: Option<&'m IncidentInputs>,
    /// Has the limit on events. Incidents that exceed it give way to plain simulation, and a plain
    /// simulation that exceeds it is an error.
    config: RunConfig,
}

impl<'m, const W: usize> PointModel<'m, W> {
    fn new_sampler(&self, inputs: &IncidentInputs) -> IncidentSampler<'m, W> {
        // The forecast fits the downtime of each cause separately.
        let traces_causes = true;
        incidents::sampler(
            self.part,
            self.model,
            self.sources,
            &self.config,
            traces_causes,
        )
        .measuring(incidents::mask(self.part, &self.evaluator.services))
        .cancellable(self.evaluator.observer.stop())
        .drawing(inputs)
    }

    /// An unbiased estimate of the model, by the method of `work`.
    ///
    /// The `number` of the point selects its block of replication numbers. Its `weight` is the
    /// likelihood ratio with which it enters the forecast's mean. The `sampler` is built when it is
    /// first needed.
    fn evaluate(
        &self,
        sampler: &mut Option<IncidentSampler<'m, W>>,
        number: usize,
        weight: f64,
        work: &Work,
    ) -> Result<PointResult, RunError> {
        let first = FIRST_REPLICATION + number as u64 * MAX_ROUNDS;
        let totals = match work.method {
            Method::Solve => self.evaluator.solve(self.part),
            Method::Simulate => None,
            _ if !self.draws_inputs() && self.has_common_long_outages(first, work) => None,
            // An error is dropped here, because plain simulation takes over and reports it if it meets
            // it too.
            _ => self.incidents(sampler, first, weight, work).ok().flatten(),
        };
        let totals = totals.map_or_else(|| self.simulate(first, work), Ok)?;
        let shares = |name: &String| {
            let service = index_of(name, self.part);
            ServiceShares::of(
                &totals,
                service,
                incidents::demand_of(self.model, service),
                self.sources.list(),
                self.config.horizon.seconds(),
            )
        };
        Ok(PointResult {
            services: self.evaluator.services.iter().map(shares).collect(),
            layout: Layout::of(self.model, self.sources),
            // These show the caller which inputs make faults overlap, even if no such outage was sampled.
            overlaps: OverlapProxies {
                any_two_faults_s: totals.overlap_s(),
                node_pairs_down: pairs_down(self.part),
            },
            totals,
        })
    }

    /// Whether its incidents draw some inputs. Plain simulation would leave those at their central values.
    fn draws_inputs(&self) -> bool {
        (self.inputs).is_some_and(|inputs| !inputs.scalings.is_empty())
    }

    /// Whether plain simulation is more precise than incidents at this point. Incidents were chosen at the central
    /// values, so only a point at which more nodes are often down can overturn that choice. An outage that needs many
    /// of them can still be rare, so a trial also has to see the downtime of one such outage in every service.
    fn has_common_long_outages(&self, first: u64, work: &Work) -> bool {
        // All of n nodes are down together for 1/n of a repair.
        let repair = self.model.slowest_repair().min(self.config.horizon);
        let outage_s = repair.seconds() / self.part.nodes.len() as f64;
        let has_outages = |trial: IncidentTotals| {
            self.evaluator.services.iter().all(|name| {
                let down_s = trial.sum(index_of(name, self.part), |totals| totals.down_s);
                down_s * work.plain_rounds as f64 >= outage_s
            })
        };
        often_down_nodes(self.part) > often_down_nodes(self.evaluator.scenario)
            && self
                .simulate(first + TRIAL_OFFSET, work)
                .is_ok_and(has_outages)
    }

    /// The mean of plain replications, numbered from `first`, in the same form as that of incidents.
    fn simulate(&self, first: u64, work: &Work) -> Result<IncidentTotals, RunError> {
        let simulator = self
            .config
            .simulator(self.model, self.evaluator.observer.stop());
        let mut simulator = simulator.tracing(self.sources.clone());
        let mut totals = IncidentTotals::default();
        for replication in first..first + work.plain_rounds {
            let record = simulator
                .replicate(replication)
                .map_err(|error| RunError::of_replication(replication, error))?;
            totals.add(
                &IncidentTotals::of_plain(&record, self.config.horizon),
                1.0 / work.plain_rounds as f64,
            );
        }
        Ok(totals)
    }

    /// The mean of some rounds of incidents. Each round takes its start states from a plain simulation
    /// of its own (`begin`). None if the work has another method, or if the cluster is too seldom
    /// healthy to supply start states.
    fn incidents(
        &self,
        sampler: &mut Option<IncidentSampler<'m, W>>,
        first: u64,
        weight: f64,
        work: &Work,
    ) -> Result<Option<IncidentTotals>, SimulationError> {
        let (
            Method::Incidents {
                allocation,
                rounds,
                has_trial,
            },
            Some(inputs),
        ) = (&work.method, self.inputs)
        else {
            return Ok(None);
        };
        let sampler = sampler.get_or_insert_with(|| self.new_sampler(inputs));
        // Plain replications count up from `first`, and rounds count down from its complement. So the
        // plain simulation that may take their place never shares their random numbers.
        let number_of = |round: u64| !first - round;
        // One round decides whether the cluster is healthy enough. Where that is a close call, deciding by a
        // round that is then averaged would bias the mean, so a trial takes the first unused round.
        let deciding_round = if *has_trial { *rounds } else { 0 };
        let is_healthy_enough = sampler.begin(number_of(deciding_round))?;
        if !is_healthy_enough {
            return Ok(None);
        }
        // A point with a larger weight matters more to the mean, and so gets more incidents.
        let allocation = allocation.weighted(weight);
        let mut totals = IncidentTotals::default();
        let share = 1.0 / *rounds as f64;
        for round in 0..*rounds {
            // The deciding round has begun already. The others count however healthy they are.
            if round != deciding_round {
                sampler.begin(number_of(round))?;
            }
            let mut sample = sampler.sample(number_of(round), &allocation)?;
            totals.add(&sample, share);
            sample
                .incidents
                .iter_mut()
                .for_each(|incident| incident.weight *= share);
            totals.incidents.append(&mut sample.incidents);
            // This lists the rates whose faults seldom overlap. A list cannot be averaged, and all
            // rounds have the same model, so the last one stands for all.
            totals.rare_rates = sample.rare_rates;
        }
        Ok(Some(totals))
    }
}
