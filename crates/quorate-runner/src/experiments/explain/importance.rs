//! Fussell-Vesely and Birnbaum importance of components, estimated from the simulated time during
//! which a component and the service were down together. Intervals of ratios use the delta method
//! over replications.
//!
//! Reference: M. Rausand and A. Høyland, *System Reliability Theory*, 2nd ed., 2004, chapter 5
//! (component importance).

use crate::design::waits::TimerRule;
use crate::execution::pool::Pool;
use crate::execution::{ProgressObserver, RunConfig, RunError, parallel};
use crate::experiments::event_loops;
use crate::serde_adapters::{self, Word};
use quorate_core::automaton::Timer;
use quorate_core::scenario::waits::WaitWords;
use quorate_core::scenario::{Files, Scenario};
use quorate_core::sort::Sort;
use quorate_engine::engine::SimulationError;
use quorate_engine::engine::components::Components;
use quorate_engine::engine::importance::{self, ComponentTimes};
use quorate_engine::engine::outage_timeline::Replication;
use quorate_engine::estimate::{Estimate, Moments, mean};
use quorate_model::model::{Model, build, with_width};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::Ordering;

/// The importance of one component for a service.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Importance {
    /// The component.
    pub component: String,
    /// `node`, `process`, `shared`, `network` or `dependency`.
    #[serde(deserialize_with = "serde_adapters::word")]
    pub kind: Word,
    /// Fussell-Vesely: the share of the downtime during which it was down as well.
    pub fussell_vesely: Estimate,
    /// Birnbaum: the service's unavailability while the component is down, minus that while it is
    /// up.
    pub birnbaum: Estimate,
}

/// A minimal cut sequence (a shortest order of faults that stops the service), and its share of the downtime.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Cut {
    /// The faults, in successive stages. The faults of one stage are simultaneous.
    pub stages: Vec<Vec<String>>,
    /// The share of the downtime during which all its components were down, having failed in this
    /// order. Shares of different sequences can overlap.
    pub share: Estimate,
}

/// The share of the downtime spent waiting for one kind of timer, such as a timeout or a repair.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Waited {
    /// The rule whose timer ran; none where the replication ended first.
    #[serde(flatten)]
    pub rule: Option<TimerRule>,
    /// The share of the downtime.
    pub share: Estimate,
}

/// The importance measures of one service.
#[derive(Clone, Debug, Default)]
pub struct ServiceImportance {
    /// Every component that was ever down, the most important first.
    pub components: Vec<Importance>,
    /// Minimal cut sequences, those with most of the downtime first.
    pub cuts: Vec<Cut>,
    /// The timers that it waited for while down, largest share first.
    pub waited: Vec<Waited>,
}

/// Estimates the importance of all components, and the share of each of the cut `sequences`. A sequence is a list
/// of stages, each with the names of simultaneous faults.
pub fn run(
    scenario: &Scenario,
    files: &dyn Files,
    service: &str,
    sequences: &[Vec<Vec<String>>],
    config: &RunConfig,
    progress: &dyn ProgressObserver,
) -> Result<ServiceImportance, RunError> {
    with_width!(scenario, W => run_with_width::<W>(scenario, files, service, sequences, config, progress))
}

fn run_with_width<const W: usize>(
    scenario: &Scenario,
    files: &dyn Files,
    service: &str,
    sequences: &[Vec<Vec<String>>],
    config: &RunConfig,
    progress: &dyn ProgressObserver,
) -> Result<ServiceImportance, RunError> {
    let model: Model<W> = build::model(scenario, files)?;
    let components = Components::new(&model, scenario);
    let position = model
        .services()
        .iter()
        .position(|spec| spec.name == service);
    let Some(index) = position else {
        return Err(RunError::Effort(format!("there is no service `{service}`")));
    };
    let pool = Pool::new(|| {
        event_loops::with_random_faults(&model, config.max_events).cancellable(progress.stop())
    });
    let simulate = |number: u64| {
        if progress.stop().load(Ordering::Relaxed) {
            return Ok(None);
        }
        let replication = Replication {
            seed: config.seed,
            number,
            warm_up: config.warm_up,
            end: config.warm_up + config.horizon,
        };
        match pool
            .with(|event_loop| importance::times(event_loop, &components, index, &replication))
        {
            Ok(times) => Ok(Some(times)),
            // Keep the replications that finished.
            Err(SimulationError::Stopped) => Ok(None),
            Err(error) => Err(RunError::of_replication(number, error)),
        }
    };
    let simulated = parallel::try_count(config.replications as usize, &|number| {
        simulate(number as u64)
    })?;
    let all: Vec<ComponentTimes> = simulated.into_iter().flatten().collect();
    let mut ranked: Vec<Importance> = (0..components.len())
        .filter(|component| all.iter().any(|times| times.failed_ns[*component] > 0))
        .map(|component| Importance {
            component: components.name(component).to_owned(),
            kind: components.kind_word(component),
            fussell_vesely: ratio(&all, config.confidence, |times| {
                (times.both_ns[component], times.down_ns)
            }),
            birnbaum: birnbaum(&all, config.confidence, component),
        })
        .collect();
    ranked.order_by(|a, b| {
        b.fussell_vesely
            .estimate
            .total_cmp(&a.fussell_vesely.estimate)
    });
    Ok(ServiceImportance {
        components: ranked,
        cuts: cuts(&components, sequences, &all, config.confidence),
        waited: waited(&model, scenario, &all, config.confidence)?,
    })
}

/// Whether two sequences consist of the same faults.
fn same_faults(a: &[Vec<String>], b: &[Vec<String>]) -> bool {
    let faults = |stages: &[Vec<String>]| {
        let mut all: Vec<String> = stages.iter().flatten().cloned().collect();
        all.order();
        all
    };
    faults(a) == faults(b)
}

/// Whether the failure order `order` contains the stages of `cut` in sequence. Both hold indices of components.
fn in_order(cut: &[Vec<u16>], order: &[u16]) -> bool {
    let mut from = 0;
    cut.iter().all(|stage| {
        let positions: Option<Vec<usize>> = stage
            .iter()
            .map(|component| order.iter().position(|failed| failed == component))
            .collect();
        let Some(positions) = positions else {
            return false;
        };
        let follows = positions.iter().all(|at| *at >= from);
        from = positions.into_iter().max().map_or(from, |last| last + 1);
        follows
    })
}

/// The share of the downtime of each sequence.
fn cuts(
    components: &Components,
    sequences: &[Vec<Vec<String>>],
    all: &[ComponentTimes],
    confidence: f64,
) -> Vec<Cut> {
    // A simultaneous cut matches its faults in any order, so it would only repeat the downtime of the sequences with
    // the same faults. It is omitted if there are any.
    let is_reported = |stages: &&Vec<Vec<String>>| {
        stages.len() > 1
            || !sequences
                .iter()
                .any(|other| other.len() > 1 && same_faults(other, stages))
    };
    let mut cuts: Vec<Cut> = sequences
        .iter()
        .filter(is_reported)
        .filter_map(|stages| {
            // `rack1.failure` and `network.partition` are events of components.
            let of_event = |name: &str| components.named(name.rsplit_once('.')?.0);
            let index_of = |name: &String| components.named(name).or_else(|| of_event(name));
            let stage = |stage: &Vec<String>| -> Option<Vec<u16>> {
                stage
                    .iter()
                    .map(|name| index_of(name).map(|index| index as u16))
                    .collect()
            };
            // A fault that is not a component, such as a shock, has no down time to measure.
            let cut: Vec<Vec<u16>> = stages.iter().map(stage).collect::<Option<_>>()?;
            let together = |times: &ComponentTimes| {
                // `down_with_ns` divides the downtime by the components that were down, in the order of their
                // failure.
                let with = times
                    .down_with_ns
                    .iter()
                    .filter(|(order, _)| in_order(&cut, order));
                (with.map(|(_, length)| length).sum(), times.down_ns)
            };
            Some(Cut {
                stages: stages.clone(),
                share: ratio(all, confidence, together),
            })
        })
        .collect();
    cuts.order_by(|a, b| b.share.estimate.total_cmp(&a.share.estimate));
    cuts
}

/// The share of the downtime spent waiting for each rule.
fn waited<const W: usize>(
    model: &Model<W>,
    scenario: &Scenario,
    all: &[ComponentTimes],
    confidence: f64,
) -> Result<Vec<Waited>, RunError> {
    let words = WaitWords::built_in()?;
    let timers: BTreeSet<Option<Timer>> = all
        .iter()
        .flat_map(|times| times.waited_ns.keys().copied())
        .collect();
    let mut rules: BTreeMap<Option<TimerRule>, Vec<Option<Timer>>> = BTreeMap::new();
    for timer in timers {
        let rule = timer.map(|timer| TimerRule::of(model, scenario, &words, timer));
        rules.entry(rule).or_default().push(timer);
    }
    let mut waits: Vec<Waited> = rules
        .into_iter()
        .map(|(rule, timers)| {
            let of_rule = |times: &ComponentTimes| {
                let waited = timers.iter().filter_map(|timer| times.waited_ns.get(timer));
                (waited.sum(), times.down_ns)
            };
            Waited {
                rule,
                share: ratio(all, confidence, of_rule),
            }
        })
        .collect();
    waits.order_by(|a, b| b.share.estimate.total_cmp(&a.share.estimate));
    Ok(waits)
}

/// Ratio estimator: the quotient of two times summed over replications, with an interval from the
/// residuals.
fn ratio(
    all: &[ComponentTimes],
    confidence: f64,
    of: impl Fn(&ComponentTimes) -> (u64, u64),
) -> Estimate {
    let (numerator, denominator) = sum(all, &of);
    if denominator == 0 {
        return unobserved(confidence);
    }
    let value = numerator as f64 / denominator as f64;
    let residuals: Moments = all
        .iter()
        .map(|times| {
            let (part, whole) = of(times);
            part as f64 - value * whole as f64
        })
        .collect();
    with_interval(value, &residuals, denominator as f64, all.len(), confidence).clamped(0.0, 1.0)
}

/// The estimate of a share when no downtime was observed: anything from 0 to 1.
fn unobserved(confidence: f64) -> Estimate {
    Estimate {
        high: 1.0,
        ..Estimate::exact(0.0, confidence)
    }
}

/// Sums two times over replications, in 128 bits because the sums can overflow `u64`.
fn sum(all: &[ComponentTimes], of: &dyn Fn(&ComponentTimes) -> (u64, u64)) -> (u128, u128) {
    let wide = |times| {
        let (part, whole) = of(times);
        (u128::from(part), u128::from(whole))
    };
    all.iter()
        .map(wide)
        .fold((0, 0), |(a, b), (x, y)| (a + x, b + y))
}

/// Unavailability of the service while the component is down, less that while it works.
fn birnbaum(all: &[ComponentTimes], confidence: f64, component: usize) -> Estimate {
    let down = |times: &ComponentTimes| (times.both_ns[component], times.failed_ns[component]);
    let works = |times: &ComponentTimes| {
        let both = times.both_ns[component];
        (
            times.down_ns - both,
            times.all_ns - times.failed_ns[component],
        )
    };
    let (down_with, time_failed) = sum(all, &down);
    let (down_without, time_working) = sum(all, &works);
    if down_with + down_without == 0 {
        return unobserved(confidence);
    }
    let share = |part: f64, whole: u128| if whole == 0 { 0.0 } else { part / whole as f64 };
    let with = share(down_with as f64, time_failed);
    let without = share(down_without as f64, time_working);
    let residual = |(part, whole): (u64, u64), ratio: f64| part as f64 - ratio * whole as f64;
    let residuals: Moments = all
        .iter()
        .map(|times| {
            share(residual(down(times), with), time_failed)
                - share(residual(works(times), without), time_working)
        })
        .collect();
    with_interval(with - without, &residuals, 1.0, all.len(), confidence).clamped(-1.0, 1.0)
}

/// An estimate whose interval comes from the residuals of the replications, each divided by
/// `whole`.
fn with_interval(
    value: f64,
    residuals: &Moments,
    whole: f64,
    replications: usize,
    confidence: f64,
) -> Estimate {
    let spread = mean(residuals, confidence);
    let half = spread.half_width() * replications as f64 / whole;
    Estimate {
        estimate: value,
        low: value - half,
        high: value + half,
        confidence,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn times(all_ns: u64, down_ns: u64, failed: u64, both: u64) -> ComponentTimes {
        ComponentTimes {
            all_ns,
            down_ns,
            failed_ns: vec![failed],
            both_ns: vec![both],
            down_with_ns: BTreeMap::new(),
            waited_ns: BTreeMap::new(),
        }
    }

    #[test]
    fn a_failure_order_must_contain_the_cut_stages_in_sequence() {
        assert!(in_order(&[vec![1], vec![2]], &[1, 7, 2]));
        assert!(!in_order(&[vec![1], vec![2]], &[2, 1]));
        assert!(in_order(&[vec![1, 2]], &[2, 1]), "at once: in any order");
        assert!(!in_order(&[vec![1], vec![2]], &[1]));
    }

    #[test]
    fn a_component_down_in_every_outage_has_full_importance() {
        let all = [times(1000, 10, 20, 10), times(1000, 30, 50, 30)];
        let fv = ratio(&all, 0.95, |times| (times.both_ns[0], times.down_ns));
        assert_eq!((fv.estimate, fv.low, fv.high), (1.0, 1.0, 1.0));
        let b = birnbaum(&all, 0.95, 0);
        assert!((b.estimate - 40.0 / 70.0).abs() < 1e-12, "{b:?}");
        assert!(b.low < b.estimate && b.estimate < b.high);
    }
}
