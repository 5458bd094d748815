//! Counters and transitions: a stochastic Petri net beside the nodes, for what has no
//! system of its own here: queues of customers, models of coverage, software that ages.
//!
//! A transition is enabled while its condition holds, its pace is above 0, and no outcome would
//! take a counter below 0 or above its limit. Its timer then runs at that pace, and on expiry an
//! outcome is drawn. A disabled transition either restarts its timer later, or keeps its age.
//!
//! Sources: Ajmone Marsan, Balbo and Conte 1984 (generalised stochastic Petri nets;
//! enabling and age memory); Meyer, Movaghar and Sanders 1985 (activities with cases).

use super::pace::Factor;
use crate::automaton::evaluate::Test;
use crate::automaton::{
    Automaton, Command, Delay, Distribution, Level, Registry, SetId, Step, Timer, TimerClass,
};
use crate::scenario::transition::{CounterSpec, TransitionSpec};

/// All counters and transitions of a scenario.
pub struct Transitions<const W: usize> {
    counters: Vec<Place>,
    transitions: Vec<Transition<W>>,
}

/// A counter.
#[derive(Clone, Copy, Debug)]
pub struct Place {
    level: Level,
    start: u64,
    limit: u64,
}

struct Transition<const W: usize> {
    timer: Timer,
    after: Delay,
    when: Option<Test<W>>,
    pace: Option<Factor<W>>,
    keeps_age: bool,
    weights: Vec<f64>,
    /// What each outcome adds to counters.
    changes: Vec<Vec<(usize, i64)>>,
}

impl Place {
    /// Registers a counter; expressions can name it from then on.
    pub fn register<const W: usize>(registry: &mut Registry<W>, spec: &CounterSpec) -> Place {
        Place {
            level: registry.level(&spec.name, spec.limit),
            start: spec.start,
            limit: spec.limit,
        }
    }
}

impl<const W: usize> Transitions<W> {
    /// The net of a scenario; `rules` has the condition and the pace of each transition.
    pub fn new(
        registry: &mut Registry<W>,
        counters: Vec<Place>,
        specs: &[TransitionSpec],
        rules: Vec<(Option<Test<W>>, Option<Factor<W>>)>,
    ) -> Self {
        let transitions = specs
            .iter()
            .zip(rules)
            .map(|(spec, (when, pace))| Transition {
                timer: registry.timer(&spec.name, "happens", class(&spec.after)),
                after: registry.delay(&spec.after),
                when,
                pace,
                keeps_age: spec.keeps_age,
                weights: spec.outcomes.iter().map(|case| case.weight).collect(),
                changes: spec
                    .outcomes
                    .iter()
                    .map(|case| case.changes.clone())
                    .collect(),
            })
            .collect();
        Transitions {
            counters,
            transitions,
        }
    }

    fn after(&self, index: usize, by: i64, step: &Step<'_, W>) -> Option<u64> {
        let counter = self.counters[index];
        let value = step.level(counter.level).checked_add_signed(by)?;
        (value <= counter.limit).then_some(value)
    }

    /// The rate multiplier of a transition; 0 while it is disabled.
    fn pace(&self, transition: &Transition<W>, step: &Step<'_, W>) -> f64 {
        let allowed = transition.when.as_ref().is_none_or(|test| step.holds(test));
        let mut changes = transition.changes.iter().flatten();
        if !allowed || !changes.all(|&(index, by)| self.after(index, by, step).is_some()) {
            return 0.0;
        }
        let pace = transition.pace.as_ref();
        pace.map_or(1.0, |factor| factor.value(step.state()))
    }

    fn settle(&self, step: &mut Step<'_, W>) {
        for transition in &self.transitions {
            let pace = self.pace(transition, step);
            if pace == 0.0 && !transition.keeps_age {
                step.cancel(transition.timer);
                continue;
            }
            if !step.is_armed(transition.timer) {
                if pace == 0.0 {
                    continue;
                }
                step.arm(transition.timer, transition.after);
            }
            step.pace(transition.timer, pace);
        }
    }
}

/// Fixed and uniform delays count as reactions of the system, and all others as random events.
fn class(after: &Distribution) -> TimerClass {
    match after {
        Distribution::Deterministic { .. } | Distribution::Uniform { .. } => TimerClass::Reaction,
        _ => TimerClass::Chance,
    }
}

impl<const W: usize> Automaton<W> for Transitions<W> {
    fn name(&self) -> &str {
        "transition"
    }

    fn reads(&self) -> Vec<SetId> {
        let mut reads: Vec<SetId> = self
            .counters
            .iter()
            .map(|place| place.level.changed)
            .collect();
        for transition in &self.transitions {
            if let Some(test) = &transition.when {
                test.signals(&mut reads);
            }
            if let Some(factor) = &transition.pace {
                factor.signals(&mut reads);
            }
        }
        reads
    }

    fn writes(&self) -> Vec<SetId> {
        self.counters
            .iter()
            .map(|place| place.level.changed)
            .collect()
    }

    fn begin(&self, step: &mut Step<'_, W>) {
        for place in &self.counters {
            step.put_level(place.level, place.start);
        }
        self.settle(step);
    }

    fn react(&self, step: &mut Step<'_, W>) {
        self.settle(step);
    }

    fn fire(&self, timer: Timer, step: &mut Step<'_, W>) {
        let fired = self.transitions.iter().find(|other| other.timer == timer);
        if let Some(transition) = fired {
            let outcome = match transition.weights[..] {
                [_] => 0,
                _ => step.choose(&transition.weights),
            };
            for (index, by) in &transition.changes[outcome] {
                if let Some(value) = self.after(*index, *by, step) {
                    step.put_level(self.counters[*index].level, value);
                }
            }
        }
        self.settle(step);
    }

    fn hears(&self, _: &Command<W>) -> bool {
        false
    }
}
