//! Computes forecasts: evaluates a design at Sobol points of its uncertain inputs, fits a response
//! surface to the results, and takes the percentiles of that surface.
//!
//! Budgets count events and states, not seconds, so results do not depend on the machine. See
//! docs/explanation/methods.md#forecasts.

mod causes;
mod fitted;
mod sampler;
mod space;

use super::forecast::{Cases, Forecast, ForecastBasis};
use super::incidents::Sample;
use super::outcome::{EngineKind, RunOutcome};
use super::{ProgressObserver, RunConfig, RunError, rare, select, solve};
use crate::diagnostic::{Diagnosed, Diagnostic};
use crate::engine::solve::Limits;
use crate::estimate::surface::Surface;
use crate::model::with_width;
use crate::scenario::range::Range;
use crate::scenario::{Files, Scenario, ServiceSpec};
use crate::sort::Sort;
use causes::Sampled;
pub(crate) use fitted::ServiceForecast;
use fitted::{Fitted, Solved, error_of};
use sampler::{MAX_POINTS, Sampler, Samples};
use space::{Sequence, Space};
use std::collections::BTreeMap;
use std::sync::{Arc, OnceLock};

/// The cases at which surfaces are evaluated.
const CASES: usize = 4096;
/// Simulated points for up to [`FEW_INPUTS`] inputs; more inputs, or demands, get twice as many.
const POINTS: usize = 64;
const FEW_INPUTS: usize = 4;
/// No regression has fewer points.
const MIN_POINTS: usize = 32;
/// Points that measure the cost of a replication.
const PILOT_POINTS: usize = 8;
/// A forecast simulates this many times the events of the plain run. Tracing causes and building a
/// model for each point make each event dearer.
const RELATIVE_EVENTS: f64 = 1.0;
/// Events that take about a second, without and with cluster software.
const FREE_EVENTS: (u64, u64) = (8_000_000, 1_500_000);
/// With VMs among more than 64 nodes, an event takes about this many times as long.
const WIDE_COST: u64 = 8;
/// A very short plain run asks for a quick answer: those events are at most this multiple of its own.
const MAX_MULTIPLE: f64 = 200.0;
/// Splitting is given up at this multiple of the budget, or of [`FREE_EVENTS`] if that is more.
const MAX_OVERRUN: u64 = 4;
/// The most nodes of a cluster whose cut sets are quick to search.
const SMALL_CLUSTER: usize = 5;
/// States that take about a second to solve, and the fixed cost of a solution in states.
const FREE_STATES: (u64, u64) = (20_000, 50);
/// A chain with a smaller error needs no simulation.
const CHAIN_ERROR: f64 = 0.05;
/// A chain with a larger error is not used, even if simulation does worse.
const MAX_CHAIN_ERROR: f64 = 2.0;
/// A forecast whose ends have a larger relative error gets a warning.
const IMPRECISE: f64 = 0.35;

/// A scenario with the files that it names.
pub type Design<'a> = (&'a Scenario, &'a (dyn Files + Sync));

/// Forecasts designs with the same draws of their inputs and the same random numbers.
pub struct Forecaster<'a> {
    space: Space,
    /// The design that sets the sample size of all.
    largest: Design<'a>,
    config: RunConfig,
    /// The number of forecasts that share the work which is allowed whatever a plain run costs.
    sharing: u64,
    pilot: OnceLock<Pilot>,
}

/// Events of one replication.
#[derive(Clone, Copy)]
struct Pilot {
    median: u64,
    mean: u64,
}

/// The forecasts of one design. A service that was never seen down has none, and a warning.
#[derive(Clone, Debug, Default)]
pub struct Forecasts {
    pub services: BTreeMap<String, ServiceForecast>,
    pub diagnostics: Vec<Diagnostic>,
}

/// The work on one design.
struct Job<'a> {
    sampler: Sampler<'a>,
    sigmas: Vec<f64>,
    /// The same, with zero for the inputs that cannot affect downtime.
    downtime_sigmas: Vec<f64>,
    fitted: BTreeMap<String, Fitted>,
    /// Fits of rough chains, which are used if simulation turns out less precise.
    rough: BTreeMap<String, Fitted>,
    /// The downtime from overlapping failures, where splitting has estimated that alone.
    overlaps: BTreeMap<String, Surface>,
    /// For each latency objective, the requests that miss it and the share that may.
    missed: BTreeMap<String, (Surface, f64)>,
    diagnostics: Vec<Diagnostic>,
}

impl<'a> Forecaster<'a> {
    /// None if no design has a range. `config` is that of the plain runs, and sets the effort.
    pub fn new(designs: &[Design<'a>], config: &RunConfig) -> Option<Forecaster<'a>> {
        let space = Space::of(designs.iter().map(|(scenario, _)| *scenario));
        let largest = designs.iter().max_by_key(|(one, _)| one.nodes.len())?;
        (!space.is_empty()).then(|| Forecaster {
            space,
            largest: *largest,
            config: RunConfig {
                relative_error: None,
                ..*config
            },
            sharing: designs.len() as u64,
            pilot: OnceLock::new(),
        })
    }

    /// For this many forecasts, if they are more than the designs that it was made with.
    #[must_use]
    pub fn among(mut self, forecasts: usize) -> Forecaster<'a> {
        self.sharing = self.sharing.max(forecasts as u64);
        self
    }

    /// The design with its inputs at their `index`th plausible values.
    pub fn plausible(&self, design: Design<'_>, index: usize) -> Result<Scenario, RunError> {
        let silent = super::NoProgress::default();
        self.sampler(design, &silent).at(index)
    }

    /// Adds the forecasts of all services to the result of a design's plain run.
    pub fn complete(
        &self,
        outcome: &mut RunOutcome,
        design: Design<'_>,
        observer: &dyn ProgressObserver,
    ) -> Result<(), RunError> {
        (outcome.services.iter_mut()).for_each(|(_, service)| service.has_ranges = true);
        if outcome.interrupted {
            return Ok(());
        }
        let names: Vec<String> = outcome.services.iter().map(|(n, _)| n.clone()).collect();
        let mut forecasts = match self.forecast(design, &names, Some(outcome), observer) {
            Err(RunError::Interrupted) => {
                outcome.interrupted = true;
                outcome.diagnose_first(Diagnostic::warning("forecast-interrupted"));
                return Ok(());
            }
            forecasts => forecasts?,
        };
        for (name, service) in &mut outcome.services {
            if let Some(found) = forecasts.services.remove(name) {
                service.forecast_basis = Some(ForecastBasis {
                    engine: found.engine.name(),
                    sampling_error: found.unavailability.sampling_error(),
                    inputs: found.unavailability.input_shares(),
                });
                service.forecast = Some(found.unavailability);
                service.request_forecast = found.failed_requests;
                let judged = service.experienced_forecast().zip(service.claimed);
                // `1 - claimed` has lost digits.
                service.claim_probability = judged.map(|(forecast, claimed)| {
                    forecast.probability_within((1.0 - claimed) * (1.0 + 1e-6) + f64::EPSILON)
                });
            }
        }
        outcome.diagnose(forecasts.diagnostics);
        Ok(())
    }

    /// Forecasts these services of a design, which may be a variant of those that the forecaster
    /// was made with. `central` is its plain run: it chooses the engine and sharpens the level.
    pub fn forecast(
        &self,
        design: Design<'_>,
        services: &[String],
        central: Option<&RunOutcome>,
        observer: &dyn ProgressObserver,
    ) -> Result<Forecasts, RunError> {
        let sample =
            |name: &String| Some((name.clone(), central?.service(name)?.incidents.clone()?));
        let incidents = services.iter().filter_map(sample).collect();
        self.forecast_from(design, services, (central, &incidents), observer)
    }

    /// Forecasts a variant with the sampling error of `baseline`, the run of the unchanged design.
    /// That run chooses the engine, but does not set the level; the variant's `incidents` do.
    pub fn forecast_variant(
        &self,
        design: Design<'_>,
        service: &str,
        (baseline, incidents): (&RunOutcome, Option<Arc<Sample>>),
        observer: &dyn ProgressObserver,
    ) -> Result<Forecasts, RunError> {
        let services = [service.to_owned()];
        let incidents = Sampled::from_iter(incidents.map(|sample| (service.to_owned(), sample)));
        let mut choice = baseline.clone();
        choice.services.clear();
        choice.replications = 0;
        let all = self.forecast_from(design, &services, (Some(&choice), &incidents), observer)?;
        let is_unseen = (all.diagnostics.iter()).any(|one| one.is("forecast-without-outages"));
        if !is_unseen || choice.engine_kind() != EngineKind::Simulate {
            return Ok(all);
        }
        // A change can make outages too rare for the engine that suits the baseline.
        choice.engine = EngineKind::Rare.name();
        self.forecast(design, &services, Some(&choice), observer)
    }

    fn forecast_from(
        &self,
        design: Design<'_>,
        services: &[String],
        (central, incidents): (Option<&RunOutcome>, &Sampled),
        observer: &dyn ProgressObserver,
    ) -> Result<Forecasts, RunError> {
        observer.about("forecast");
        let scenario = design.0;
        let feeds_back = scenario.load_feeds_back();
        let downtime_sigma = |range: &Range| match range.is_of_load && !feeds_back {
            true => 0.0,
            false => range.sigma(),
        };
        let mut job = Job {
            sampler: self.sampler(design, observer),
            sigmas: scenario.ranges().iter().map(Range::sigma).collect(),
            downtime_sigmas: scenario.ranges().iter().map(downtime_sigma).collect(),
            fitted: BTreeMap::new(),
            rough: BTreeMap::new(),
            overlaps: BTreeMap::new(),
            missed: BTreeMap::new(),
            diagnostics: Vec::new(),
        };
        let is_wanted = |spec: &&ServiceSpec| services.contains(&spec.name);
        let wanted: Vec<&ServiceSpec> = scenario.services.iter().filter(is_wanted).collect();
        job.solve(services, central, FREE_STATES.0 / self.sharing)?;
        let is_variant = central.is_some_and(|run| run.services.is_empty());
        job.sample_incidents(incidents, (self.sharing, is_variant))?;
        let with_load = wanted.iter().any(|spec| spec.demand.is_some());
        if with_load && job.fitted.len() == wanted.len() && !incidents.is_empty() {
            job.simulate_requests(services)?;
        } else if with_load || job.fitted.len() < wanted.len() {
            let events = self.events(central, observer)?;
            let mut rare = job.unfitted(services);
            rare.retain(|name| is_rare(scenario, name, central));
            let split = job.split(&rare, events)?;
            let replications = (events - split).max(events / 2) / self.pilot(observer)?.mean;
            job.simulate(services, with_load, replications)?;
        }
        Ok(job.finish(&wanted, central))
    }

    fn sampler<'s>(&self, design: Design<'s>, observer: &'s dyn ProgressObserver) -> Sampler<'s> {
        Sampler {
            scenario: design.0,
            files: design.1,
            dimensions: self.space.dimensions(design.0),
            config: self.config,
            observer,
        }
    }

    /// The event budget of one forecast.
    fn events(
        &self,
        central: Option<&RunOutcome>,
        observer: &dyn ProgressObserver,
    ) -> Result<u64, RunError> {
        let free = free_events(self.largest.0);
        // A run with a target precision has chosen its own sample size.
        let replications = central.map_or(0, |run| run.replications);
        let plain = replications.max(self.config.replications) as f64;
        let plain = plain * self.pilot(observer)?.median as f64;
        let free = ((free / self.sharing) as f64).min(MAX_MULTIPLE * plain);
        Ok((RELATIVE_EVENTS * plain).max(free) as u64)
    }

    fn pilot(&self, observer: &dyn ProgressObserver) -> Result<Pilot, RunError> {
        if let Some(pilot) = self.pilot.get() {
            return Ok(*pilot);
        }
        let sampler = self.sampler(self.largest, observer);
        let services = self.largest.0.services.iter();
        let names: Vec<String> = services.map(|spec| spec.name.clone()).collect();
        let samples = sampler.sample(PILOT_POINTS, &|point, drawn| {
            sampler.simulate((point, drawn), (&names, false), 1)
        })?;
        let mut events: Vec<u64> = samples.evaluations.iter().map(|one| one.work).collect();
        events.order();
        // Starting a replication costs as much as a few dozen events.
        let start = 30 + self.largest.0.nodes.len() as u64;
        let pilot = Pilot {
            median: start + events.get(events.len() / 2).unwrap_or(&0),
            mean: start + events.iter().sum::<u64>() / events.len().max(1) as u64,
        };
        Ok(*self.pilot.get_or_init(|| pilot))
    }
}

fn free_events(scenario: &Scenario) -> u64 {
    let is_bare = scenario.protocols.is_empty() && scenario.processes.is_empty();
    match scenario.vms.is_empty() {
        true if is_bare => FREE_EVENTS.0,
        true => FREE_EVENTS.1,
        false => with_width!(scenario, narrow => FREE_EVENTS.1, wide => FREE_EVENTS.1 / WIDE_COST),
    }
}

/// Whether the plain run has shown that simulation sees too few of a service's outages.
fn is_rare(scenario: &Scenario, service: &str, central: Option<&RunOutcome>) -> bool {
    let Some(run) = central.filter(|_| select::can_split(scenario)) else {
        return false;
    };
    let says = |code| (run.diagnostics.iter()).any(|one| one.is(code) && one.concerns(service));
    let is_refined = run.engine_kind() != EngineKind::Simulate
        || says("refined-by-splitting")
        || says("refined-exactly")
        || says("refined-by-simulation");
    // Otherwise the plain run has not paid for a search of cut sets, which is slow in a large design.
    let is_small = scenario.protocols.is_empty()
        || (scenario.maintenances.is_empty() && scenario.nodes.len() <= SMALL_CLUSTER);
    is_refined
        || (is_small
            && run
                .service(service)
                .is_some_and(|one| !select::is_precise(one)))
}

impl Job<'_> {
    fn unfitted(&self, services: &[String]) -> Vec<String> {
        let open = services.iter().filter(|s| !self.fitted.contains_key(*s));
        open.cloned().collect()
    }

    fn points(&self, with_load: bool) -> usize {
        POINTS << usize::from(with_load || self.sigmas.len() > FEW_INPUTS)
    }

    /// Solves the services at each point, if their chains are small and accurate enough.
    fn solve(
        &mut self,
        services: &[String],
        central: Option<&RunOutcome>,
        budget: u64,
    ) -> Result<(), RunError> {
        let Sampler { scenario, .. } = self.sampler;
        let is_exact = central.is_some_and(|run| run.exact);
        // Finding out that the chain of a protocol is too large can take longer than a forecast.
        let is_simple = scenario.protocols.is_empty() && scenario.maintenances.is_empty();
        let part = self.sampler.part(scenario, services);
        if !(is_exact || is_simple) || solve::omission(&part).is_some() {
            return Ok(());
        }
        let fewest = (4 * self.sigmas.len() + 8).clamp(MIN_POINTS / 2, MAX_POINTS);
        let limits = Limits {
            states: 2 * FREE_STATES.0 as usize / fewest,
            ..Limits::default()
        };
        let Sampler {
            files,
            config,
            observer,
            ..
        } = &self.sampler;
        let Ok(first) = self.sampler.solve(scenario, services, &limits) else {
            return Ok(());
        };
        if first.work * fewest as u64 > 2 * FREE_STATES.0 {
            return Ok(());
        }
        let Ok(solved) = solve::try_run(&part, *files, config, &limits, *observer) else {
            return Ok(());
        };
        let bias = |name: &str| {
            let Some(full) = solved.service(name).map(|one| &one.unavailability) else {
                return f64::INFINITY;
            };
            let ratio =
                (first.services[name].down() + solve::SMALLEST) / (full.estimate + solve::SMALLEST);
            error_of(full) + libm::log(ratio).abs()
        };
        let is_usable = |name: &&String| bias(name) <= MAX_CHAIN_ERROR;
        let services: Vec<String> = services.iter().filter(is_usable).cloned().collect();
        if services.is_empty() {
            return Ok(());
        }
        let points = ((budget / (first.work + FREE_STATES.1)) as usize).clamp(fewest, MAX_POINTS);
        let samples = (self.sampler).sample(points, &|_, drawn| {
            self.sampler.solve(drawn, &services, &limits)
        })?;
        if samples.failures.is_empty() {
            for name in &services {
                let solved = Solved {
                    unavailability: first.services[name].down(),
                    error: bias(name),
                };
                let fitted = self.fit(name, &samples, EngineKind::Solve, Some(solved));
                match solved.error <= CHAIN_ERROR {
                    true => self.fitted.insert(name.clone(), fitted),
                    false => self.rough.insert(name.clone(), fitted),
                };
            }
        }
        Ok(())
    }

    /// Estimates by importance splitting the outages that need several failures. Returns the events
    /// that it took from the budget.
    fn split(&mut self, services: &[String], events: u64) -> Result<u64, RunError> {
        if services.is_empty() {
            return Ok(0);
        }
        let part = self.sampler.part(self.sampler.scenario, services);
        let Sampler {
            files,
            config,
            observer,
            ..
        } = &self.sampler;
        let guides = match rare::guides(&part, *files, config, *observer) {
            Ok(guides) => guides,
            Err(RunError::Interrupted) => return Err(RunError::Interrupted),
            Err(_) => return Ok(0),
        };
        let points = self.points(false) / 2;
        let limit = MAX_OVERRUN * events.max(free_events(&part)) / guides.len().max(1) as u64;
        let needs_simulation = guides.iter().any(|guide| guide.has_single_causes);
        let events = events / if needs_simulation { 3 } else { 1 };
        let each = events / (points * guides.len().max(1)) as u64;
        for guide in &guides {
            let names = guide.services.iter().map(|at| &part.services[*at].name);
            let names = names.filter(|name| services.contains(name));
            let Some(samples) = self.sampler.split(points, (services, guide), each, limit)? else {
                let warning =
                    |name| Diagnostic::warning("forecast-without-splitting").service(name);
                self.diagnostics.extend(names.map(warning));
                continue;
            };
            if let Some(reason) = samples.failures.first() {
                let warning = Diagnostic::warning("forecast-splitting-failed");
                let warning = warning.value("reason", reason.to_string());
                (self.diagnostics).extend(names.map(|name| warning.clone().service(name)));
                continue;
            }
            for name in names {
                if guide.has_single_causes {
                    let overlaps = samples.downtime(name, false, |root| root.overlaps);
                    (self.overlaps)
                        .insert(name.clone(), Surface::fit(&overlaps, &self.downtime_sigmas));
                } else {
                    let fitted = self.fit(name, &samples, EngineKind::Rare, None);
                    self.fitted.insert(name.clone(), fitted);
                }
            }
        }
        Ok(if guides.is_empty() { 0 } else { events })
    }

    /// Simulates the services that have no surface yet, and the requests of all.
    fn simulate(
        &mut self,
        services: &[String],
        with_load: bool,
        replications: u64,
    ) -> Result<(), RunError> {
        let open = self.unfitted(services);
        if open.is_empty() && !with_load {
            return Ok(());
        }
        let points = (replications as usize).clamp(MIN_POINTS, self.points(with_load));
        let rounds = (replications / points as u64).max(1);
        let samples = self.sampler.sample(points, &|point, drawn| {
            (self.sampler).simulate((point, drawn), (&open, with_load), rounds)
        })?;
        if let Some(reason) = samples.failures.first() {
            let is_usable = 2 * samples.failures.len() < points;
            let warning = match is_usable {
                true => Diagnostic::warning("forecast-cases-left-out"),
                false => Diagnostic::warning("forecast-impossible"),
            };
            let share = samples.failures.len() as f64 / points as f64;
            let warning = warning.value("share", share);
            (self.diagnostics).push(warning.value("reason", reason.to_string()));
            if !is_usable {
                return Ok(());
            }
        }
        for (name, demand) in self.sampler.scenario.behaviours() {
            let is_wanted = services.iter().any(|one| one == name);
            if let Some(objective) = demand.clients.latency.filter(|_| is_wanted) {
                let surface = Surface::fit(&samples.missed_requests(name), &self.sigmas);
                (self.missed).insert(name.to_owned(), (surface, 1.0 - objective.share));
            }
        }
        for name in services {
            if open.contains(name) {
                let fitted = self.fit(name, &samples, EngineKind::Simulate, None);
                self.fitted.insert(name.clone(), fitted);
            } else if let Some(fitted) = self.fitted.get_mut(name).filter(|_| with_load) {
                let (fraction, excess) = samples.failed_requests(name, false);
                fitted.requests = (fraction, Surface::fit(&excess, &self.sigmas));
            }
        }
        Ok(())
    }

    fn fit(
        &mut self,
        service: &str,
        samples: &Samples,
        engine: EngineKind,
        solved: Option<Solved>,
    ) -> Fitted {
        let is_exact = solved.is_some();
        let (fraction, excess) = samples.failed_requests(service, is_exact);
        let downtime = |keep| {
            Surface::fit(
                &samples.downtime(service, is_exact, keep),
                &self.downtime_sigmas,
            )
        };
        Fitted {
            down: match self.overlaps.remove(service) {
                Some(overlaps) => downtime(|root| !root.overlaps).plus(overlaps),
                None => downtime(|_| true),
            },
            requests: (fraction, Surface::fit(&excess, &self.sigmas)),
            engine,
            solved,
        }
    }

    fn finish(mut self, wanted: &[&ServiceSpec], central: Option<&RunOutcome>) -> Forecasts {
        let dimensions = self.sampler.dimensions;
        let scores = (0..CASES).map(|case| space::scores(Sequence::Cases, case, &dimensions));
        let cases = Arc::new(Cases {
            ranges: self.sampler.scenario.ranges().to_vec(),
            scores: scores.collect(),
            dimensions,
        });
        let mut services = BTreeMap::new();
        for spec in wanted {
            let fits = [
                self.fitted.remove(&spec.name),
                self.rough.remove(&spec.name),
            ];
            if fits.iter().all(Option::is_none) {
                continue;
            }
            let plain = central.and_then(|run| run.service(&spec.name));
            let plain = plain.map(|service| &service.unavailability);
            let all =
                (fits.into_iter().flatten()).filter_map(|fit| fit.forecast(spec, plain, &cases));
            let error = |one: &ServiceForecast| one.unavailability.sampling_error();
            let Some(mut forecast) = all.min_by(|a, b| error(a).total_cmp(&error(b))) else {
                let warning = Diagnostic::warning("forecast-without-outages");
                self.diagnostics.push(warning.service(&spec.name));
                continue;
            };
            forecast.missed_latency = (self.missed.remove(&spec.name))
                .map(|(surface, allowed)| (Forecast::new(surface, 0.0, cases.clone()), allowed));
            let error = error(&forecast);
            if error > IMPRECISE {
                let warning = Diagnostic::warning("forecast-imprecise").service(&spec.name);
                self.diagnostics.push(warning.value("factor", 1.0 + error));
            }
            services.insert(spec.name.clone(), forecast);
        }
        Forecasts {
            services,
            diagnostics: self.diagnostics,
        }
    }
}
