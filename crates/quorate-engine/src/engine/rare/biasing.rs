//! Importance sampling with balanced failure biasing, in a regenerative simulation.
//!
//! If every delay is exponential or zero, the model is a CTMC that regenerates at its initial
//! state. Steady-state unavailability is then the mean downtime of a cycle divided by the mean
//! cycle length. Downtime is estimated from biased cycles, weighted by their likelihood ratios:
//! failures get half the probability in each state, shared equally, until the service is down.
//! Cycle length is estimated from separate unbiased cycles. Sojourn times are replaced by their
//! means.
//!
//! Events enabled in the initial state count as failures, all others as repairs. States are
//! expanded on first visit, so a later step is a table lookup.
//!
//! References: Shahabuddin, "Importance sampling for the simulation of highly reliable Markovian
//! systems" (1994); Goyal, Shahabuddin, Heidelberger, Nicola and Glynn, "A unified framework for
//! simulating Markovian models of highly dependable systems" (1992).

use super::variates::Variates;
use crate::automaton::{Nanos, Timer};
use crate::engine::branch::{Overflow, Phases, SuccessorGenerator, TimedState, Wait, Waiting};
use crate::engine::readings::ServiceReading;
use crate::grouping::add_to_entry;
use crate::model::Model;
use crate::model::measure::{Condition, Reading};
use crate::sort::Sort;
use std::collections::HashMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

/// Total probability given to failures in a state that also has repairs. At 0.5, a repair at most
/// doubles the likelihood ratio.
const FAILURE_BIAS: f64 = 0.5;
/// Maximum number of stored states.
const MAX_STATES: usize = 1_000_000;
/// Maximum number of outcomes of one event; each state lists them all, at quadratic cost.
const MAX_ALTERNATIVES: usize = 1024;
/// Memory limit for the states of a cluster of more than 64 nodes, in bytes.
const MAX_BYTES: usize = 1 << 30;
/// Maximum number of steps in a cycle.
const MAX_STEPS: u64 = 10_000_000;
/// Steps between checks of the cancellation flag.
const CHECK_INTERVAL: u64 = 4096;
/// Maximum number of zero-delay events after one transition.
const MAX_AT_ONCE: usize = 10_000;

/// Reason why failure biasing does not apply.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NotBiased {
    /// The model is not a CTMC.
    #[error(
        "failure biasing needs times that are exponential or zero, and {0} is not. \
         Use the method `splitting`, which accepts any distribution"
    )]
    NotMarkov(String),
    /// The initial state is random.
    #[error(
        "failure biasing needs a single regeneration state, but this scenario can begin in \
         several. Use the method `splitting`"
    )]
    NoRegeneration,
    /// A cycle does not end.
    #[error(
        "failure biasing needs a regeneration state, but this scenario may never \
         return to its initial state. Use the method `splitting`, or give every failure a repair"
    )]
    NoReturn,
    /// The service is down in the initial state.
    #[error("the service is down in the initial state; use the engine `simulate`")]
    DownAtStart,
    /// The initial state has no transitions.
    #[error("nothing can fail in the initial state")]
    NothingFails,
    /// The state space exceeds the limits.
    #[error(
        "failure biasing visited more states than it can store. Use the method `splitting`, \
         which stores none"
    )]
    TooManyStates,
    /// The run was cancelled.
    #[error("stopped")]
    Stopped,
    /// The successors of a step cannot be enumerated.
    #[error("{0}")]
    Overflow(#[from] Overflow),
}

/// A transition of the continuous-time chain.
struct Rate {
    to: u32,
    is_failure: bool,
    per_s: f64,
}

/// A transition of the embedded chain.
#[derive(Clone, Copy)]
struct Transition {
    to: u32,
    probability: f64,
    /// Probability under failure biasing.
    biased: f64,
}

/// An expanded state.
struct Row {
    /// Mean sojourn time in seconds.
    sojourn_s: f64,
    transitions: Vec<Transition>,
    reading: Reading,
    cause: usize,
}

/// Sums over the biased cycles of one service, each weighted by its likelihood ratio.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Cycles {
    /// Number of biased cycles (not weighted).
    pub cycles: u64,
    /// Downtime in seconds.
    pub down_s: f64,
    /// Read-only time in seconds.
    pub read_only_s: f64,
    /// Failed fraction of requests integrated over time, in seconds.
    pub failed_s: f64,
    /// Number of outages.
    pub outages: f64,
    /// Number of cycles with an outage.
    pub with_outage: f64,
    /// Downtime by cause, in seconds.
    pub cause_s: Vec<f64>,
}

/// Sums over the unbiased cycles.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Lengths {
    /// Cycle length in seconds.
    pub length_s: f64,
    /// Time to the first outage or the end of the cycle, in seconds.
    pub up_to_outage_s: f64,
    /// Number of steps in cycles of both kinds.
    pub steps: u64,
}

/// Simulates regenerative cycles for one service.
pub struct ImportanceSampler<'m, const W: usize> {
    generator: SuccessorGenerator<'m, W>,
    service: usize,
    variates: Variates,
    seed: u64,
    numbers: HashMap<Arc<TimedState<W>>, u32>,
    situations: Vec<Arc<TimedState<W>>>,
    rows: Vec<Option<Row>>,
    /// The failures: timer and fit index of each event enabled in the initial state.
    failures: Vec<(Timer, u32)>,
    fits_checked: usize,
    stop: Option<&'m AtomicBool>,
}

impl<'m, const W: usize> ImportanceSampler<'m, W> {
    /// Prepares failure biasing for a service, or returns why it does not apply.
    pub fn new(model: &'m Model<W>, service: usize, seed: u64) -> Result<Self, NotBiased> {
        let distributions = model.registry().distributions();
        let waiting = Waiting::timed(distributions, Nanos::ZERO, 1, 1);
        let mut sampler = ImportanceSampler {
            generator: SuccessorGenerator::new(model, waiting, 0),
            service,
            variates: Variates::new(&[]),
            seed,
            numbers: HashMap::new(),
            situations: Vec::new(),
            rows: Vec::new(),
            failures: Vec::new(),
            fits_checked: 0,
            stop: None,
        };
        sampler
            .generator
            .set_phases(Phases::Every, MAX_ALTERNATIVES);
        let mut first: Vec<(TimedState<W>, f64)> = Vec::new();
        for successor in sampler.generator.begin()? {
            sampler.skip_vanishing(successor.situation, successor.probability, &mut first)?;
        }
        let [(start, _)] = &first[..] else {
            return Err(NotBiased::NoRegeneration);
        };
        sampler.failures = stages(start).map(|(timer, fit, _)| (timer, fit)).collect();
        sampler.intern(start.clone())?;
        sampler.expand(0)?;
        let row = sampler.row(0);
        if row.reading.is_down() {
            return Err(NotBiased::DownAtStart);
        }
        if row.transitions.is_empty() {
            return Err(NotBiased::NothingFails);
        }
        Ok(sampler)
    }

    /// Sets the cancellation flag, which ends a batch with [`NotBiased::Stopped`].
    #[doc(hidden)]
    pub fn cancellable(mut self, stop: &'m AtomicBool) -> Self {
        self.stop = Some(stop);
        self
    }

    #[doc(hidden)] // The released name.
    pub fn heeding(self, stop: &'m AtomicBool) -> Self {
        self.cancellable(stop)
    }

    fn check_cancelled(&self) -> Result<(), NotBiased> {
        match self.stop {
            Some(stop) if stop.load(Ordering::Relaxed) => Err(NotBiased::Stopped),
            _ => Ok(()),
        }
    }

    /// Number of states stored so far.
    pub fn states(&self) -> usize {
        self.situations.len()
    }

    /// Simulates a batch with the given numbers of biased and unbiased cycles. The result depends
    /// only on the seed and `batch`.
    pub fn play(
        &mut self,
        batch: u64,
        biased: u64,
        unbiased: u64,
    ) -> Result<(Cycles, Lengths), NotBiased> {
        self.variates.seed(self.seed, batch);
        let causes = self.generator.model().services()[self.service]
            .blame
            .causes();
        let mut cycles = Cycles {
            cycles: biased,
            cause_s: vec![0.0; causes.len()],
            ..Cycles::default()
        };
        let mut lengths = Lengths::default();
        for _ in 0..biased {
            lengths.steps += self.biased_cycle(&mut cycles)?;
        }
        for _ in 0..unbiased {
            self.unbiased_cycle(&mut lengths)?;
        }
        Ok((cycles, lengths))
    }

    fn biased_cycle(&mut self, sums: &mut Cycles) -> Result<u64, NotBiased> {
        let mut at = 0;
        let mut weight = 1.0;
        let (mut biased, mut was_down) = (true, false);
        for step in 0..MAX_STEPS {
            if step % CHECK_INTERVAL == 0 {
                self.check_cancelled()?;
            }
            let u = self.variates.uniform();
            let row = self.row(at);
            let down = row.reading.is_down();
            if row.reading.condition != Condition::Up {
                let seconds = weight * row.sojourn_s;
                sums.failed_s += (1.0 - row.reading.success) * seconds;
                if down {
                    sums.down_s += seconds;
                    sums.cause_s[row.cause] += seconds;
                    if row.reading.condition == Condition::ReadOnly {
                        sums.read_only_s += seconds;
                    }
                }
            }
            if down && !was_down {
                sums.outages += weight;
                if biased {
                    sums.with_outage += weight;
                }
                biased = false;
            }
            was_down = down;
            let transition = if biased {
                let transition = pick(&row.transitions, u, |transition| transition.biased);
                weight *= transition.probability / transition.biased;
                transition
            } else {
                pick(&row.transitions, u, |transition| transition.probability)
            };
            at = transition.to;
            self.expand(at)?;
            if at == 0 {
                return Ok(step + 1);
            }
            if self.row(at).transitions.is_empty() {
                return Err(NotBiased::NoReturn);
            }
        }
        Err(NotBiased::NoReturn)
    }

    fn unbiased_cycle(&mut self, sums: &mut Lengths) -> Result<(), NotBiased> {
        let mut at = 0;
        let mut up = true;
        for step in 0..MAX_STEPS {
            if step % CHECK_INTERVAL == 0 {
                self.check_cancelled()?;
            }
            let u = self.variates.uniform();
            let row = self.row(at);
            up &= !row.reading.is_down();
            sums.length_s += row.sojourn_s;
            if up {
                sums.up_to_outage_s += row.sojourn_s;
            }
            sums.steps += 1;
            at = pick(&row.transitions, u, |transition| transition.probability).to;
            self.expand(at)?;
            if at == 0 {
                return Ok(());
            }
        }
        Err(NotBiased::NoReturn)
    }

    fn row(&self, state: u32) -> &Row {
        self.rows[state as usize]
            .as_ref()
            .expect("a state is expanded before it is read")
    }

    fn intern(&mut self, situation: TimedState<W>) -> Result<u32, NotBiased> {
        if let Some(number) = self.numbers.get(&situation) {
            return Ok(*number);
        }
        let bytes = self.situations.len() * situation.bytes();
        if self.situations.len() >= MAX_STATES || W > 1 && bytes > MAX_BYTES {
            return Err(NotBiased::TooManyStates);
        }
        let number = self.situations.len() as u32;
        let situation = Arc::new(situation);
        self.numbers.insert(situation.clone(), number);
        self.situations.push(situation);
        self.rows.push(None);
        Ok(number)
    }

    /// Computes the transitions of a state on its first visit.
    #[inline]
    fn expand(&mut self, state: u32) -> Result<(), NotBiased> {
        match self.rows[state as usize] {
            Some(_) => Ok(()),
            None => self.expand_now(state),
        }
    }

    #[cold]
    fn expand_now(&mut self, state: u32) -> Result<(), NotBiased> {
        self.check_cancelled()?;
        let situation = self.situations[state as usize].clone();
        let mut total = 0.0;
        let mut transitions: Vec<Rate> = Vec::new();
        let running: Vec<(Timer, u32, f64)> = stages(&situation)
            .map(|(timer, fit, stage)| {
                let stages = &self.generator.waiting().fit(fit).phases.stages;
                (timer, fit, stages[usize::from(stage)].rate_per_s)
            })
            .collect();
        for (timer, fit, rate_per_s) in running {
            let pending = situation.pending.iter().find(|p| p.timer == timer);
            let rate = rate_per_s * pending.map_or(1.0, |pending| pending.pace());
            if rate == 0.0 {
                continue;
            }
            total += rate;
            let is_failure = self.failures.contains(&(timer, fit));
            let mut next = Vec::new();
            for successor in self.generator.end_stage(&situation, timer, Nanos::ZERO)? {
                self.skip_vanishing(successor.situation, successor.probability, &mut next)?;
            }
            for (situation, probability) in next {
                let to = self.intern(situation)?;
                let per_s = rate * probability;
                let is_same = |other: &&mut Rate| other.to == to && other.is_failure == is_failure;
                match transitions.iter_mut().find(is_same) {
                    Some(existing) => existing.per_s += per_s,
                    None => transitions.push(Rate {
                        to,
                        is_failure,
                        per_s,
                    }),
                }
            }
        }
        let model = self.generator.model();
        let service = &model.services()[self.service];
        let ServiceReading { reading, cause } = ServiceReading::of(service, &situation.state);
        self.rows[state as usize] = Some(Row {
            sojourn_s: 1.0 / total,
            transitions: bias(&transitions, total),
            reading,
            cause,
        });
        if total == 0.0 {
            return Err(NotBiased::NoReturn);
        }
        Ok(())
    }

    /// Follows zero-delay events through vanishing states and collects the tangible states reached.
    fn skip_vanishing(
        &mut self,
        from: TimedState<W>,
        probability: f64,
        tangible: &mut Vec<(TimedState<W>, f64)>,
    ) -> Result<(), NotBiased> {
        let mut open = vec![(from, probability)];
        for _ in 0..MAX_AT_ONCE {
            let Some((situation, probability)) = open.pop() else {
                return self.check_fits();
            };
            match situation.next_clock() {
                None => add_to_entry(tangible, situation, probability),
                Some((Nanos::ZERO, _)) => {
                    for next in self.generator.run_clock(&situation)? {
                        open.push((next.situation, probability * next.probability));
                    }
                }
                Some((left, pending)) => {
                    let name = self.timer_name(pending.timer);
                    return Err(NotBiased::NotMarkov(format!("`{name}` ({left})")));
                }
            }
        }
        Err(NotBiased::NoReturn)
    }

    fn timer_name(&self, timer: Timer) -> &str {
        &self.generator.model().registry().timer_info(timer).name
    }

    /// Rejects delays whose phase-type fit is not exact.
    fn check_fits(&mut self) -> Result<(), NotBiased> {
        let fits = self.generator.waiting().fits();
        if let Some(fit) = fits[self.fits_checked..].iter().find(|fit| !fit.exact) {
            return Err(NotBiased::NotMarkov(fit.of.clone()));
        }
        self.fits_checked = fits.len();
        Ok(())
    }
}

/// Timer, fit and phase of each phase-type delay in a timed state.
fn stages<const W: usize>(situation: &TimedState<W>) -> impl Iterator<Item = (Timer, u32, u16)> {
    situation
        .pending
        .iter()
        .filter_map(|pending| match pending.wait {
            Wait::Stage(fit, stage) => Some((pending.timer, fit, stage)),
            _ => None,
        })
}

/// Computes the true and biased probability of each transition. If repairs are possible, no failure
/// is made less likely, because likelihood ratios would then grow without bound along a path of
/// many failures.
fn bias(rates: &[Rate], total: f64) -> Vec<Transition> {
    let probability = |rate: &Rate| rate.per_s / total;
    let failures = || rates.iter().filter(|rate| rate.is_failure).map(probability);
    let repairs: f64 = rates
        .iter()
        .filter(|rate| !rate.is_failure)
        .map(probability)
        .sum();
    let min = if repairs > 0.0 {
        if failures().sum::<f64>() < FAILURE_BIAS {
            min_failure_probability(failures().collect())
        } else {
            0.0
        }
    } else {
        // Only failures are possible: make them equally likely.
        1.0 / rates.len() as f64
    };
    let biased_probability = |natural: f64| if repairs > 0.0 { natural.max(min) } else { min };
    let for_failures: f64 = failures().map(biased_probability).sum();
    rates
        .iter()
        .map(|rate| Transition {
            to: rate.to,
            probability: probability(rate),
            biased: if rate.is_failure {
                biased_probability(probability(rate))
            } else {
                (1.0 - for_failures) * probability(rate) / repairs
            },
        })
        .collect()
}

/// Minimum biased probability of a failure, such that all failures sum to [`FAILURE_BIAS`].
fn min_failure_probability(mut natural: Vec<f64>) -> f64 {
    natural.order_by(|a, b| b.total_cmp(a));
    let mut left = FAILURE_BIAS;
    for (larger, share) in natural.iter().enumerate() {
        let even = left / (natural.len() - larger) as f64;
        if *share <= even {
            return even;
        }
        left -= share;
    }
    0.0
}

/// Selects a transition by inversion of the uniform number `u`.
#[inline]
fn pick(transitions: &[Transition], u: f64, share: impl Fn(&Transition) -> f64) -> Transition {
    let mut left = u;
    for transition in transitions {
        left -= share(transition);
        if left < 0.0 {
            return *transition;
        }
    }
    *transitions.last().expect("a state with a way out")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn biased(transitions: &[(bool, f64)]) -> Vec<f64> {
        let total = transitions.iter().map(|(_, rate)| rate).sum();
        let transitions: Vec<_> = transitions
            .iter()
            .map(|&(is_failure, per_s)| Rate {
                to: 1,
                is_failure,
                per_s,
            })
            .collect();
        let biased = bias(&transitions, total);
        assert!(
            (biased
                .iter()
                .map(|transition| transition.biased)
                .sum::<f64>()
                - 1.0)
                .abs()
                < 1e-12
        );
        biased.iter().map(|transition| transition.biased).collect()
    }

    #[test]
    fn biasing_gives_rare_failures_half_of_the_probability() {
        let actual = biased(&[(true, 1e-6), (true, 1e-3), (false, 1.0)]);
        for (actual, expected) in actual.iter().zip([0.25, 0.25, 0.5]) {
            assert!((actual - expected).abs() < 1e-12, "{actual} {expected}");
        }
        assert_eq!(biased(&[(true, 1.0), (true, 3.0)]), [0.5, 0.5]);
        assert_eq!(biased(&[(false, 1.0), (false, 3.0)]), [0.25, 0.75]);
    }

    #[test]
    fn likely_failures_keep_their_probability() {
        let likely = biased(&[(true, 8.0), (false, 2.0)]);
        let unlike = biased(&[(true, 4.0), (true, 0.1), (false, 5.9)]);
        let actual = likely.iter().chain(&unlike);
        for (actual, expected) in actual.zip([0.8, 0.2, 0.4, 0.1, 0.5]) {
            assert!((actual - expected).abs() < 1e-12, "{actual} {expected}");
        }
    }
}
