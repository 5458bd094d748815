//! The `load.*` signals of a scenario whose queues are followed through time.
//!
//! Queue lengths are continuous and depend on the hour, so the engine computes them outside the
//! state (`engine/load/dynamics`). It leaves the value of each signal in a private set and fires a
//! timer of this automaton, which passes the values on to their readers.

use crate::automaton::{
    Automaton, Command, NodeSet, Reason, Registry, SetId, Step, Timer, TimerClass,
};

/// What a signal says about its members.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Meaning {
    /// Their utilisation is above the level with this index.
    Level(usize),
    /// Their queueing delay is longer than a health check waits.
    Unresponsive,
    /// They serve the demand with this index, and overload fails most of its requests.
    Failing(usize),
    /// Their queue is longer than the timeout of the demand with this index.
    Stalled(usize),
    /// They serve the demand with this index, and the operator sheds its load.
    Shedding(usize),
}

#[derive(Clone, Copy, Debug)]
pub struct Output {
    pub meaning: Meaning,
    pub signal: SetId,
    /// Where the engine leaves the next value.
    pub pending: SetId,
}

#[derive(Clone, Debug)]
pub struct Feedback {
    pub outputs: Vec<Output>,
    /// Fired for an effect of a change in demand.
    pub demand: Timer,
    /// Fired for any other change in the queues.
    pub queues: Timer,
    /// The signals on which the load depends.
    inputs: Vec<SetId>,
}

impl Feedback {
    pub fn new<const W: usize>(
        registry: &mut Registry<W>,
        signals: Vec<(Meaning, SetId)>,
        inputs: Vec<SetId>,
    ) -> Self {
        let output = |(index, (meaning, signal))| Output {
            meaning,
            signal,
            pending: registry.private_set(&format!("load.pending{index}")),
        };
        Feedback {
            outputs: signals.into_iter().enumerate().map(output).collect(),
            demand: registry.timer("load", "hour", TimerClass::Reaction),
            queues: registry.timer("load", "queues", TimerClass::Reaction),
            inputs,
        }
    }
}

impl<const W: usize> Automaton<W> for Feedback {
    fn name(&self) -> &str {
        "load"
    }

    fn reads(&self) -> Vec<SetId> {
        self.inputs.clone()
    }

    fn writes(&self) -> Vec<SetId> {
        self.outputs.iter().map(|output| output.signal).collect()
    }

    fn begin(&self, _: &mut Step<'_, W>) {}

    fn react(&self, _: &mut Step<'_, W>) {}

    fn fire(&self, _: Timer, step: &mut Step<'_, W>) {
        for output in &self.outputs {
            step.put(output.signal, step.get(output.pending));
        }
    }

    fn reasons(&self, step: &Step<'_, W>) -> Vec<Reason<'_, W>> {
        let value = |meaning: Meaning| {
            let output = self.outputs.iter().find(|output| output.meaning == meaning);
            output.map_or(NodeSet::EMPTY, |output| step.get(output.pending))
        };
        let mut reasons = Vec::new();
        for output in self
            .outputs
            .iter()
            .filter(|output| !value(output.meaning).is_empty())
        {
            let reason = match output.meaning {
                Meaning::Failing(demand) if !value(Meaning::Stalled(demand)).is_empty() => {
                    Reason::keyed("common.queues_stalled", value(Meaning::Stalled(demand)))
                }
                Meaning::Failing(demand) if !value(Meaning::Shedding(demand)).is_empty() => {
                    Reason::keyed("common.load_shed", NodeSet::EMPTY)
                }
                Meaning::Failing(_) => Reason::keyed("common.overloaded", NodeSet::EMPTY),
                Meaning::Unresponsive => {
                    Reason::keyed("common.unresponsive", value(output.meaning))
                }
                _ => continue,
            };
            reasons.push(reason.only_for(std::slice::from_ref(&output.signal)));
        }
        reasons
    }

    fn hears(&self, _: &Command<W>) -> bool {
        false
    }
}
