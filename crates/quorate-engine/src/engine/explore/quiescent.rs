//! Search for the quiescent states that follow an event.
//!
//! Timer offsets are enumerated while the reachability graph is small, and sampled otherwise.
//!
//! Reference: Baier and Katoen, *Principles of Model Checking* (2008). See also `docs/contributing/algorithms.md`.

use super::graph::{BottomComponent, EventFlags, Graph};
pub use super::watchdog::ExploreError;
use super::watchdog::Watchdog;
use crate::automaton::{Command, Nanos, SetId, Timer};
use crate::engine::branch::hash::BuildWordHasher;
use crate::engine::branch::{Overflow, Phases, SuccessorGenerator, TimedState, Wait, Waiting};
use crate::engine::streams::split_mix;
use crate::model::Model;
use crate::model::measure::Condition;
use crate::sort::Sort;
use std::collections::HashMap;
use std::sync::atomic::AtomicBool;

/// With sampled offsets, an event with more outcomes than this is sampled too.
const MAX_ENUMERATED: usize = 256;
/// Draws of such an event for each sample of the offsets. They find an outcome of probability 10% nine
/// times in ten, and each needs its own path to quiescence.
const SAMPLES: usize = 24;

/// Limits of an exploration.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Limits {
    /// Points per timer offset when all combinations are enumerated.
    pub points: usize,
    /// Maximum number of timed states between an event and quiescence for full enumeration.
    pub situations: usize,
    /// Number of offset combinations sampled beyond that limit.
    pub draws: usize,
    /// Number of timed states in one sample after which the cluster counts as never quiescent.
    pub restless: usize,
    /// Maximum number of quiescent states kept as starts for further events.
    pub rests: usize,
    /// Seed of the samples.
    pub seed: u64,
}

impl Default for Limits {
    fn default() -> Self {
        Limits {
            points: 3,
            situations: 500,
            draws: 12,
            restless: 5_000,
            rests: 12,
            seed: 1,
        }
    }
}

/// Set of conditions of a service in a quiescent state. It has several members if the cluster
/// cycles, e.g. through endless restarts of a unit.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct QuiescentConditions(u8);

/// All conditions, best first.
const CONDITIONS: [Condition; 4] = [
    Condition::Up,
    Condition::Degraded,
    Condition::ReadOnly,
    Condition::Down,
];

impl QuiescentConditions {
    /// Adds a condition.
    pub fn add(&mut self, condition: Condition) {
        self.0 |= 1 << condition as u8;
    }

    /// The worst condition in the set.
    pub fn worst(self) -> Condition {
        let worst = CONDITIONS.iter().rfind(|c| self.has(**c));
        worst.copied().unwrap_or(Condition::Up)
    }

    /// Whether the set contains a condition.
    pub fn has(self, condition: Condition) -> bool {
        self.0 >> condition as u8 & 1 == 1
    }

    /// The conditions in the set, best first.
    pub fn all(self) -> impl Iterator<Item = Condition> {
        CONDITIONS.into_iter().filter(move |c| self.has(*c))
    }
}

/// A quiescent state.
#[derive(Clone, Debug)]
pub struct QuiescentState<const W: usize> {
    /// Its probability, over timer offsets and random choices.
    pub probability: f64,
    /// The timed state, or one state of the cycle.
    pub situation: TimedState<W>,
    /// Conditions of each service, in the order of the explorer's services.
    pub seen: Vec<QuiescentConditions>,
}

/// The quiescent states that a cluster may reach.
#[derive(Clone, Debug)]
pub struct QuiescentStates<const W: usize> {
    /// The states, in the order of discovery.
    pub list: Vec<QuiescentState<W>>,
    /// Distribution of the service conditions, including those of states dropped from `list`.
    pub outcomes: Vec<(Vec<QuiescentConditions>, f64)>,
    /// Whether all offset combinations were enumerated, for this event and all earlier ones.
    pub every: bool,
    /// Whether states were dropped from `list`.
    pub thinned: bool,
    /// Longest time from the last event to quiescence.
    pub after: Nanos,
    /// Whether something broke in any alternative, with nothing restored before it.
    pub breaks: bool,
    /// Whether any step was planned maintenance.
    pub planned: bool,
    /// Number of events since the start.
    depth: u64,
}

impl<const W: usize> QuiescentStates<W> {
    /// Whether each of these states is among `others`.
    pub fn are_among(&self, others: &QuiescentStates<W>) -> bool {
        !self.thinned && self.each_has(others, |a, b| a.situation == b.situation)
    }

    /// Whether each of these states matches one of `others` on the `visible` sets. Internal
    /// variables may differ.
    pub fn look_like(&self, others: &QuiescentStates<W>, visible: &[SetId]) -> bool {
        let matches = |a: &QuiescentState<W>, b: &QuiescentState<W>| {
            let (a, b) = (&a.situation.state, &b.situation.state);
            visible.iter().all(|id| a.set(*id) == b.set(*id))
        };
        self.each_has(others, matches)
    }

    fn each_has(
        &self,
        others: &QuiescentStates<W>,
        same: impl Fn(&QuiescentState<W>, &QuiescentState<W>) -> bool,
    ) -> bool {
        let has_match = |state: &QuiescentState<W>| {
            let mut others = others.list.iter();
            others.any(|other| other.seen == state.seen && same(state, other))
        };
        self.list.iter().all(has_match)
    }
}

/// An event injected by the search.
#[derive(Clone, Debug)]
pub enum Act<const W: usize> {
    /// A command.
    Order(Command<W>),
    /// Expiry of a random timer. It has no effect unless the timer is armed with this delay.
    Happen(Timer, Wait),
}

/// The timed states just after an event, with probabilities, and the event's flags.
type AfterEvent<const W: usize> = (Vec<(f64, TimedState<W>)>, EventFlags);

/// Computes the quiescent states that follow injected events.
#[derive(Clone)]
pub struct Explorer<'m, const W: usize> {
    generator: SuccessorGenerator<'m, W>,
    services: Vec<usize>,
    limits: Limits,
    watchdog: Watchdog<'m>,
}

impl<'m, const W: usize> Explorer<'m, W> {
    /// Creates an explorer for the services with these indices.
    pub fn new(model: &'m Model<W>, services: &[usize], limits: Limits) -> Self {
        let waiting = Waiting::untimed(model.registry().distributions(), limits.points);
        Explorer {
            generator: SuccessorGenerator::new(model, waiting, 0),
            services: services.to_vec(),
            limits,
            watchdog: Watchdog::default(),
        }
    }

    /// Sets the cancellation flag, which ends a search with [`ExploreError::Interrupted`].
    #[doc(hidden)]
    pub fn set_cancellation(&mut self, stop: &'m AtomicBool) {
        self.watchdog = Watchdog(Some(stop));
        self.generator.set_cancellation(stop, usize::MAX);
    }

    #[doc(hidden)] // The released name.
    pub fn heed(&mut self, stop: &'m AtomicBool) {
        self.set_cancellation(stop);
    }

    /// Allows `work` more units of the [budget](crate::engine::budget), after which a search ends
    /// with [`ExploreError::Interrupted`].
    #[doc(hidden)]
    pub fn allow(&mut self, work: u64) {
        self.generator.meter.allow(work);
    }

    /// The work done so far, in units of the budget.
    #[doc(hidden)]
    pub fn spent(&self) -> u64 {
        self.generator.meter.spent()
    }

    #[doc(hidden)]
    pub fn is_exhausted(&self) -> bool {
        self.generator.meter.is_exhausted()
    }

    /// The names of the events whose outcomes were sampled.
    #[doc(hidden)]
    pub fn sampled(&self) -> Vec<String> {
        let name = |timer: &Timer| self.model().registry().timer_info(*timer).name.clone();
        self.generator.sampled().1.iter().map(name).collect()
    }

    /// Number of transitions executed: a machine-independent measure of cost.
    pub fn work(&self) -> u64 {
        self.generator.steps()
    }

    /// The model.
    pub fn model(&self) -> &'m Model<W> {
        self.generator.model()
    }

    /// Sets the maximum number of quiescent states kept as starts for further events.
    pub fn keep_rests(&mut self, count: usize) {
        self.limits.rests = count;
    }

    /// Indices of the explored services.
    pub fn services(&self) -> &[usize] {
        &self.services
    }

    /// The initial quiescent states.
    pub fn start(&mut self) -> Result<QuiescentStates<W>, ExploreError> {
        self.find(0, true, 1, |generator, _| {
            let after_event = generator.begin()?;
            let situations = after_event
                .into_iter()
                .map(|next| (next.probability, next.situation));
            Ok((situations.collect(), EventFlags::default()))
        })
    }

    /// The quiescent states after these events, injected in order at one instant.
    pub fn after(
        &mut self,
        from: &QuiescentStates<W>,
        acts: &[Act<W>],
    ) -> Result<QuiescentStates<W>, ExploreError> {
        let (watchdog, limit) = (self.watchdog, self.limits.situations);
        let mut states = self.find(
            from.depth + 1,
            from.every,
            from.list.len(),
            |generator, at| {
                let (chosen, limit) = match at {
                    Some(index) => (&from.list[index..=index], usize::MAX),
                    None => (&from.list[..], limit),
                };
                inject(generator, chosen, acts, limit, watchdog)
            },
        )?;
        states.thinned |= from.thinned;
        Ok(states)
    }

    /// Enumerates or samples the offset combinations. `begin` returns the states just after the
    /// event, from one of the `starts` or from all of them.
    fn find(
        &mut self,
        depth: u64,
        every: bool,
        starts: usize,
        begin: impl Fn(
            &mut SuccessorGenerator<'m, W>,
            Option<usize>,
        ) -> Result<AfterEvent<W>, ExploreError>,
    ) -> Result<QuiescentStates<W>, ExploreError> {
        let mut collector = Collector::default();
        let limit = self.limits.situations;
        self.watchdog.check()?;
        self.generator.set_phases(Phases::Every, limit);
        self.generator.set_samples(0);
        if let Some(graph) = self.enumerate(&begin)? {
            self.collect_ends(graph, 1.0, &mut collector);
            return Ok(collector.finish(depth, every, self.limits.rests));
        }
        self.generator.set_samples(SAMPLES);
        // Fewer starts get more draws each.
        let draws = (2 * self.limits.draws)
            .div_ceil(starts)
            .min(self.limits.draws);
        for draw in 0..draws {
            for start in 0..starts {
                let stream = (depth << 32) + ((start as u64) << 16) + draw as u64;
                let seed = split_mix(self.limits.seed ^ split_mix(stream));
                self.generator
                    .set_phases(Phases::Drawn(seed), MAX_ENUMERATED);
                let (sampled, _) = self.generator.sampled();
                let after_event = begin(&mut self.generator, Some(start))?;
                // Each sampled outcome needs its own path to quiescence.
                let ways = if self.generator.sampled().0 > sampled {
                    SAMPLES
                } else {
                    1
                };
                let limit = ways * self.limits.restless;
                let graph = Graph::list(&mut self.generator, after_event, limit, self.watchdog)?;
                self.collect_ends(graph, 1.0 / draws as f64, &mut collector);
            }
        }
        Ok(collector.finish(depth, false, self.limits.rests))
    }

    /// Adds the quiescent states of a graph that stands for this `share` of the offset combinations.
    fn collect_ends(&mut self, graph: Graph<W>, share: f64, collector: &mut Collector<W>) {
        collector.flags.join(graph.flags);
        let ends = if graph.cut_off {
            vec![graph.tail()]
        } else {
            graph.ends()
        };
        for end in ends {
            collector.add(&self.services, self.model(), &end, share);
        }
        graph.recycle(&mut self.generator);
    }

    /// The graph of all offset combinations; `None` if it exceeds the limit.
    fn enumerate(
        &mut self,
        begin: impl Fn(
            &mut SuccessorGenerator<'m, W>,
            Option<usize>,
        ) -> Result<AfterEvent<W>, ExploreError>,
    ) -> Result<Option<Graph<W>>, ExploreError> {
        let (limit, watchdog) = (self.limits.situations, self.watchdog);
        let listed = begin(&mut self.generator, None)
            .and_then(|after_event| Graph::list(&mut self.generator, after_event, limit, watchdog));
        match listed {
            Ok(graph) if graph.cut_off => {
                graph.recycle(&mut self.generator);
                Ok(None)
            }
            Ok(graph) => Ok(Some(graph)),
            Err(ExploreError::Overflow(Overflow::Alternatives(..))) => Ok(None),
            Err(error) => Err(error),
        }
    }
}

/// The timed states just after these events. Fails if there are more than `limit`.
fn inject<const W: usize>(
    generator: &mut SuccessorGenerator<'_, W>,
    from: &[QuiescentState<W>],
    acts: &[Act<W>],
    limit: usize,
    watchdog: Watchdog<'_>,
) -> Result<AfterEvent<W>, ExploreError> {
    let mut now: Vec<(f64, TimedState<W>)> = from
        .iter()
        .map(|state| (state.probability, state.situation.clone()))
        .collect();
    let mut flags = EventFlags::default();
    for act in acts {
        let mut next = Vec::new();
        for (probability, situation) in &now {
            watchdog.check()?;
            let successors = match act {
                Act::Order(command) => generator.obey(situation, command)?,
                Act::Happen(timer, wait) if waiting_for(situation, *timer) == Some(*wait) => {
                    generator.fire(situation, *timer)?
                }
                Act::Happen(..) => {
                    next.push((*probability, situation.clone()));
                    continue;
                }
            };
            for successor in successors {
                flags.add(&successor.disturbance);
                next.push((probability * successor.probability, successor.situation));
            }
            // Simultaneous events multiply their alternatives.
            if next.len() / 2 > limit {
                next = merged(next);
                if next.len() > limit {
                    let what = "several events at one instant".to_owned();
                    return Err(Overflow::Alternatives(what, limit).into());
                }
            }
        }
        now = next;
    }
    Ok((now, flags))
}

/// Merges equal states, keeping their order.
fn merged<const W: usize>(all: Vec<(f64, TimedState<W>)>) -> Vec<(f64, TimedState<W>)> {
    let mut indices: HashMap<TimedState<W>, usize, BuildWordHasher> = HashMap::default();
    let mut merged: Vec<(f64, TimedState<W>)> = Vec::new();
    for (probability, situation) in all {
        match indices.get(&situation) {
            Some(index) => merged[*index].0 += probability,
            None => {
                indices.insert(situation.clone(), merged.len());
                merged.push((probability, situation));
            }
        }
    }
    merged
}

/// Remaining delay of a timer that is armed and not suspended.
pub fn waiting_for<const W: usize>(situation: &TimedState<W>, timer: Timer) -> Option<Wait> {
    situation.wait_of(timer)
}

/// Accumulates distinct quiescent states.
#[derive(Default)]
struct Collector<const W: usize> {
    flags: EventFlags,
    numbers: HashMap<TimedState<W>, usize, BuildWordHasher>,
    list: Vec<QuiescentState<W>>,
    after: Nanos,
}

impl<const W: usize> Collector<W> {
    fn add(
        &mut self,
        services: &[usize],
        model: &Model<W>,
        end: &BottomComponent<'_, W>,
        share: f64,
    ) {
        if end.probability == 0.0 {
            return;
        }
        let mut seen = vec![QuiescentConditions::default(); services.len()];
        for situation in &end.situations {
            for (seen, service) in seen.iter_mut().zip(services) {
                seen.add(model.services()[*service].read(&situation.state).condition);
            }
        }
        self.after = self.after.max(end.after);
        let situation = end.situations[0];
        let probability = end.probability * share;
        if let Some(&index) = self.numbers.get(situation)
            && self.list[index].seen == seen
        {
            self.list[index].probability += probability;
            return;
        }
        self.numbers.insert(situation.clone(), self.list.len());
        self.list.push(QuiescentState {
            probability,
            situation: situation.clone(),
            seen,
        });
    }

    fn finish(self, depth: u64, every: bool, limit: usize) -> QuiescentStates<W> {
        let mut outcomes: Vec<(Vec<QuiescentConditions>, f64)> = Vec::new();
        for state in &self.list {
            match outcomes.iter_mut().find(|(seen, _)| *seen == state.seen) {
                Some((_, probability)) => *probability += state.probability,
                None => outcomes.push((state.seen.clone(), state.probability)),
            }
        }
        let thinned = self.list.len() > limit;
        QuiescentStates {
            list: if thinned {
                thin(self.list, limit)
            } else {
                self.list
            },
            outcomes,
            every,
            thinned,
            after: self.after,
            breaks: self.flags.fault && !self.flags.restored_first,
            planned: self.flags.planned,
            depth,
        }
    }
}

/// Keeps the likeliest state of each outcome, then the likeliest overall up to `limit`.
/// Probabilities are rescaled so that each outcome keeps its total.
fn thin<const W: usize>(list: Vec<QuiescentState<W>>, limit: usize) -> Vec<QuiescentState<W>> {
    let mut order: Vec<usize> = (0..list.len()).collect();
    order.order_by(|a, b| list[*b].probability.total_cmp(&list[*a].probability));
    let mut kept: Vec<usize> = Vec::new();
    for &index in &order {
        if !kept.iter().any(|k| list[*k].seen == list[index].seen) {
            kept.push(index);
        }
    }
    for &index in &order {
        if kept.len() < limit && !kept.contains(&index) {
            kept.push(index);
        }
    }
    kept.order();
    let mass = |includes: &dyn Fn(usize) -> bool, seen: &[QuiescentConditions]| -> f64 {
        (0..list.len())
            .filter(|i| includes(*i) && list[*i].seen == seen)
            .map(|i| list[i].probability)
            .sum()
    };
    kept.iter()
        .map(|&index| {
            let state = &list[index];
            let all = mass(&|_| true, &state.seen);
            let kept_mass = mass(&|i| kept.contains(&i), &state.seen);
            QuiescentState {
                probability: state.probability * all / kept_mass,
                ..state.clone()
            }
        })
        .collect()
}
