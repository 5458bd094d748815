//! Cause attribution on a Markov chain (see [`crate::engine::causes`]).
//!
//! Given the current state, past and future are independent. So the time in a down state is split
//! by the product of two distributions. That of the root cause propagates forwards along the
//! transitions; that of the critical-path timer propagates backwards from the end of the outage.
//! Both are solved by Gauss-Seidel iteration, and mass that has not converged stays unknown.
//!
//! Reference: Stewart, *Introduction to the Numerical Solution of Markov Chains* (1994), chapter 3.

use super::chain::Chain;
use super::stop::{Stopped, check_cancelled};
use crate::automaton::{State, Timer};
use crate::engine::branch::{Successor, TimedState, Wait};
use crate::engine::causes::{CauseTimes, Kind, Mechanism, Origin, Root, Sources};
use crate::engine::why::RuleFinder;
use crate::model::Model;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

/// Maximum number of states for cause attribution, which solves the chain without lumping.
pub const MAX_STATES: usize = 20_000;
/// Maximum number of transitions for cause attribution.
const MAX_TRANSITIONS: usize = 1_000_000;
/// Maximum number of sweeps per distribution.
const MAX_SWEEPS: usize = 2_000;
/// Maximum number of multiplications per distribution.
const MAX_WORK: usize = 200_000_000;
/// Sweeps end when no probability changes by more than this.
const PRECISION: f64 = 1e-12;
/// Maximum number of firings in which an idle polling timer returns to the same state.
const POLL_CYCLE: usize = 4;

/// A transition of the chain, labelled with its timer.
pub(super) struct Edge {
    pub to: u32,
    pub probability: f64,
    /// The timer that stands for this one's row: its per-node instances share one label.
    timer: Timer,
    /// False if only one of the timer's phases ends.
    fires: bool,
    origin: Option<Origin>,
    /// Whether this is a failure that may stop nodes.
    is_node_fault: bool,
    /// Representatives of the timers that the transition arms.
    armed: Vec<Timer>,
}

impl Edge {
    /// Labels the transition of a timer. The caller sets `to` afterwards, because numbering the
    /// target state consumes `next`.
    pub fn new<const W: usize>(
        sources: &Sources<W>,
        from: &TimedState<W>,
        timer: Timer,
        next: &Successor<W>,
        probability: f64,
    ) -> Edge {
        let (disturbance, after) = (&next.disturbance, &next.situation);
        let wait = |state: &TimedState<W>, timer: Timer| {
            let result = state.pending.iter().find(|entry| entry.timer == timer);
            result.map(|entry| entry.wait)
        };
        let fires = match (wait(from, timer), wait(after, timer)) {
            (Some(Wait::Stage(fit, stage)), Some(Wait::Stage(same, later))) => {
                fit != same || later <= stage
            }
            (Some(Wait::ClockThenStage(_, fit)), Some(Wait::Stage(same, _))) => fit != same,
            _ => true,
        };
        let mut running: Vec<u32> = from.pending.iter().map(|entry| entry.timer.0).collect();
        running.sort_unstable();
        let timers = after.pending.iter().map(|entry| entry.timer);
        let armed = timers.filter(|id| *id == timer || running.binary_search(&id.0).is_err());
        let is_changed = from.state != after.state;
        let is_origin = match sources.kind(timer) {
            Kind::Load | Kind::Transition => is_changed,
            _ => sources.is_external(timer, disturbance),
        };
        let origin = || sources.origin(timer, &from.state);
        Edge {
            to: 0,
            probability,
            timer: sources.row(timer),
            fires,
            origin: is_origin
                .then(|| sources.complete(origin(), disturbance.fault(), &after.state)),
            is_node_fault: disturbance.fault() && sources.may_stop_nodes(timer, &from.state),
            armed: armed.map(|timer| sources.row(timer)).collect(),
        }
    }
}

/// Transition labels and timed states, which the chain itself does not keep.
pub struct Trace<const W: usize> {
    pub sources: Arc<Sources<W>>,
    /// Outgoing transitions of each state; empty if it was not expanded.
    pub(super) edges: Vec<Vec<Edge>>,
    pub(super) transitions: usize,
    pub(super) timed_states: Vec<Arc<TimedState<W>>>,
}

/// State occupancy of a chain.
#[derive(Clone, Copy)]
pub struct Occupancy<'a> {
    /// Share of time in each state.
    pub share: &'a [f64],
    /// Visits of each state per second.
    pub visits_per_s: &'a [f64],
    /// Starts per second: the reciprocal of the horizon, or 0 in steady state.
    pub starts_per_s: f64,
}

/// A distribution over some labels for each state. Label 0 means unknown.
struct LabelDistributions<L> {
    labels: Vec<L>,
    of_states: Vec<f64>,
}

impl<L: Ord + Copy> LabelDistributions<L> {
    fn unknown(states: usize, unknown: L, others: impl Iterator<Item = L>) -> Self {
        let mut labels: Vec<L> = others.filter(|label| *label != unknown).collect();
        labels.sort_by(Ord::cmp);
        labels.dedup();
        labels.insert(0, unknown);
        let mut of_states = vec![0.0; states * labels.len()];
        of_states
            .iter_mut()
            .step_by(labels.len())
            .for_each(|share| *share = 1.0);
        LabelDistributions { labels, of_states }
    }

    fn index(&self, label: L) -> usize {
        self.labels[1..]
            .binary_search(&label)
            .map_or(0, |position| position + 1)
    }

    fn of(&self, state: usize) -> &[f64] {
        &self.of_states[state * self.labels.len()..][..self.labels.len()]
    }

    /// Gauss-Seidel iteration over `states`, which have this many `transitions`. `update` sums the
    /// label weights of one state.
    fn sweep(
        &mut self,
        states: &[usize],
        transitions: usize,
        stop: &AtomicBool,
        update: impl Fn(&Self, usize, &mut [f64]),
    ) -> Result<(), Stopped> {
        let width = self.labels.len();
        let mut weights = vec![0.0; width];
        for _ in 0..MAX_SWEEPS.min(1 + MAX_WORK / (transitions * width).max(1)) {
            check_cancelled(stop)?;
            let mut change = 0.0f64;
            for &state in states {
                weights.fill(0.0);
                update(self, state, &mut weights);
                let total: f64 = weights.iter().sum();
                if total > 0.0 {
                    let shares = &mut self.of_states[state * width..][..width];
                    for (share, weight) in shares.iter_mut().zip(&weights) {
                        change = change.max((weight / total - *share).abs());
                        *share = weight / total;
                    }
                }
            }
            if change <= PRECISION {
                break;
            }
        }
        Ok(())
    }
}

impl<const W: usize> Trace<W> {
    pub(super) fn new(sources: Arc<Sources<W>>) -> Self {
        Trace {
            sources,
            edges: Vec::new(),
            transitions: 0,
            timed_states: Vec::new(),
        }
    }

    pub(super) fn is_too_large(&self) -> bool {
        self.edges.len() > MAX_STATES || self.transitions > MAX_TRANSITIONS
    }

    /// Unavailability of a service by root cause and mechanism. `chain` must be the unlumped chain
    /// generated with this trace.
    pub fn causes(
        &self,
        (model, chain): (&Model<W>, &Chain),
        service: usize,
        occupancy: Occupancy<'_>,
        stop: &AtomicBool,
    ) -> Result<CauseTimes, Stopped> {
        let down: Vec<bool> = (0..self.edges.len())
            .map(|state| chain.look(state, service).is_down())
            .collect();
        let stalled_on = self.waits_in_vain(model, service, &down);
        let roots = self.roots(chain, service, &down, occupancy, stop)?;
        let waits = self.waits(&down, &stalled_on, stop)?;
        let mut times = CauseTimes::default();
        fn likely<L: Ord + Copy>(
            table: &LabelDistributions<L>,
            state: usize,
        ) -> impl Iterator<Item = (L, f64)> {
            let all = table
                .labels
                .iter()
                .copied()
                .zip(table.of(state).iter().copied());
            // Drop the residue of the initial guess.
            all.filter(|(_, share)| *share > 1e3 * PRECISION)
        }
        for state in (0..down.len()).filter(|state| down[*state] && occupancy.share[*state] > 0.0) {
            for (root, root_share) in likely(&roots, state) {
                for (mechanism, wait_share) in likely(&waits, state) {
                    let mechanism = match mechanism {
                        Mechanism::Unknown => stalled_on[state].unwrap_or(mechanism),
                        other => other,
                    };
                    times.add(
                        (root, mechanism),
                        occupancy.share[state] * root_share * wait_share,
                    );
                }
            }
        }
        Ok(times)
    }

    /// For each down state in which recovery has stalled, the missing action.
    fn waits_in_vain(
        &self,
        model: &Model<W>,
        service: usize,
        down: &[bool],
    ) -> Vec<Option<Mechanism>> {
        let rules = RuleFinder::new(model);
        let mut scratch = model.registry().blank_state();
        let of_state = |(timed, down): (&Arc<TimedState<W>>, &bool)| {
            down.then(|| scratch.copy_from(&timed.state))?;
            let timer = rules.waits_in_vain(model, service, &mut scratch)?;
            Some(Mechanism::Timer(self.sources.row(timer)))
        };
        self.timed_states.iter().zip(down).map(of_state).collect()
    }

    /// Outgoing transitions without self-loops.
    fn leaving(&self, state: usize) -> impl Iterator<Item = &Edge> {
        let edges = self.edges[state].iter();
        edges.filter(move |edge| edge.to as usize != state)
    }

    /// For each state, the distribution of the last external event; in an outage, of the last one
    /// before it.
    fn roots(
        &self,
        chain: &Chain,
        service: usize,
        down: &[bool],
        occupancy: Occupancy<'_>,
        stop: &AtomicBool,
    ) -> Result<LabelDistributions<Root>, Stopped> {
        // Inflows of each state. One without its own root cause inherits that of its source.
        let mut inflows: Vec<Vec<(usize, f64, Option<Root>)>> = vec![Vec::new(); down.len()];
        for (state, probability) in &chain.start {
            let flow = probability * occupancy.starts_per_s;
            inflows[*state as usize].push((0, flow, Some(Root::START)));
        }
        for from in 0..down.len() {
            let leaves: f64 = self.leaving(from).map(|edge| edge.probability).sum();
            for edge in self.leaving(from) {
                let to = edge.to as usize;
                let counts = match self.sources.kind(edge.timer) {
                    Kind::Load => !down[from] && down[to],
                    _ => !(down[from] && down[to]),
                };
                let origin = edge.origin.filter(|_| counts);
                let root = origin.map(|origin| self.sources.root(origin, service));
                let flow = occupancy.visits_per_s[from] * edge.probability / leaves;
                inflows[to].push((from, flow, root));
            }
        }
        let all = || inflows.iter().flatten();
        let labels = all().filter_map(|(_, _, root)| *root);
        let mut roots = LabelDistributions::unknown(down.len(), Root::UNKNOWN, labels);
        let states: Vec<usize> = (0..down.len()).collect();
        roots.sweep(&states, all().count(), stop, |roots, state, weights| {
            for (from, flow, root) in &inflows[state] {
                match root {
                    Some(root) => weights[roots.index(*root)] += flow,
                    None => weights
                        .iter_mut()
                        .zip(roots.of(*from))
                        .for_each(|(weight, share)| *weight += flow * share),
                }
            }
        })?;
        Ok(roots)
    }

    /// For each down state, the distribution of the timer on the critical path.
    fn waits(
        &self,
        down: &[bool],
        stalled_on: &[Option<Mechanism>],
        stop: &AtomicBool,
    ) -> Result<LabelDistributions<Mechanism>, Stopped> {
        let states: Vec<usize> = (0..down.len()).rev().filter(|state| down[*state]).collect();
        let edges = || states.iter().flat_map(|state| &self.edges[*state]);
        let labels = edges().map(|edge| Mechanism::Timer(edge.timer));
        let labels = labels.chain(stalled_on.iter().flatten().copied());
        let mut waits = LabelDistributions::unknown(down.len(), Mechanism::Unknown, labels);
        let idle: Vec<Vec<Timer>> = (0..down.len())
            .map(|state| self.idle_polls(state, down))
            .collect();
        waits.sweep(&states, edges().count(), stop, |waits, state, weights| {
            for edge in self.leaving(state) {
                let label = waits.index(Mechanism::Timer(edge.timer));
                if !down[edge.to as usize] {
                    weights[label] += edge.probability;
                    continue;
                }
                let later = waits.of(edge.to as usize).iter().enumerate();
                for (next, share) in later.filter(|(_, share)| **share > 0.0) {
                    let follows = match waits.labels[next] {
                        Mechanism::Timer(timer) if !idle[state].contains(&edge.timer) => {
                            edge.armed.contains(&timer) || idle[state].contains(&timer)
                        }
                        _ => false,
                    };
                    let waited = match (follows, edge.is_node_fault) {
                        (false, _) => next,
                        (true, false) => label,
                        (true, true) => stalled_on[state].map_or(next, |stall| waits.index(stall)),
                    };
                    weights[waited] += edge.probability * share;
                }
            }
        })?;
        Ok(waits)
    }

    /// Timers that poll without effect in a down state: a health check, or an operator who cannot
    /// help yet.
    fn idle_polls(&self, state: usize, down: &[bool]) -> Vec<Timer> {
        let state_of = |number: usize| -> &State<W> { &self.timed_states[number].state };
        let is_idle = |timer: &Timer| {
            let (mut at, mut has_fired) = (state, false);
            for _ in 0..POLL_CYCLE {
                let edge = self.edges[at].iter().find(|edge| edge.timer == *timer);
                let Some(edge) = edge.filter(|e| down[e.to as usize] && e.armed.contains(timer))
                else {
                    return false;
                };
                (at, has_fired) = (edge.to as usize, has_fired || edge.fires);
                if has_fired && state_of(at) == state_of(state) {
                    return true;
                }
            }
            false
        };
        let timers = self.edges[state].iter().map(|edge| edge.timer);
        let reactions = timers.filter(|timer| self.sources.kind(*timer) == Kind::Unknown);
        reactions.filter(|_| down[state]).filter(is_idle).collect()
    }
}
