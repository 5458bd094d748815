//! Coverage: the probability that a take-over works (Bouricius, Carter and
//! Schneider 1969; Trivedi's multiprocessor with reconfiguration and reboot).
//!
//! A coverage watches a set `of` whose members serve: the holder of an address, the members of a
//! quorum, the nodes of a pair. When a fault removes a member and a healthy node remains, a random
//! draw decides whether the takeover works. If so, no node serves during `switching`, and then the
//! members of `of` do. If not, none serves until an operator intervenes or, with [`Ends::Return`],
//! a lost node is in `of` again. A member that leaves `of` while healthy, or for maintenance, makes
//! a switchover, which always succeeds.
//!
//! Signals: `NAME` (those who serve), `NAME.switching` and `NAME.uncovered` (the lost
//! nodes, while a take-over goes on, and after one that did not work).
//! Actions: `intervene`, and `fail_next` (the next take-over does not work), for
//! fault scripts, in which every take-over works unless the script says otherwise.

use crate::automaton::evaluate::Set;
use crate::automaton::{
    Automaton, Command, Delay, Mark, Nanos, NodeSet, Probability, Registry, SetId, Step, Timer,
    TimerClass,
};
use crate::scenario::coverage::{CoverageSpec, Ends};
use crate::world::sets::union_of;

/// The signals of one coverage.
#[derive(Clone, Copy, Debug)]
pub struct CoverageSignals {
    /// The nodes that actually serve.
    pub serving: SetId,
    /// Lost nodes that are being replaced.
    pub switching: SetId,
    /// Lost nodes whose replacement did not work.
    pub uncovered: SetId,
}

impl CoverageSignals {
    /// Registers the signals of the coverage `name`.
    pub fn register<const W: usize>(registry: &mut Registry<W>, name: &str) -> Self {
        let all = registry.all_nodes();
        let mut signal = |suffix: &str| registry.signal(&format!("{name}{suffix}"), all);
        CoverageSignals {
            serving: signal(""),
            switching: signal(".switching"),
            uncovered: signal(".uncovered"),
        }
    }
}

/// One set of nodes that take over from each other.
pub struct Coverage<const W: usize> {
    name: String,
    of: Set<W>,
    healthy: Set<W>,
    /// Nodes that maintenance is working on.
    planned: Vec<SetId>,
    fails: Probability,
    ends: Ends,
    switching: Delay,
    intervenes: Delay,
    signals: CoverageSignals,
    /// The value of `of` at the last reaction.
    seen: SetId,
    /// Not empty if the next take-over is to fail.
    must_fail: SetId,
    switch: Timer,
    intervention: Timer,
    /// Never expires: it tells whether random events are enabled.
    luck: Timer,
    all: NodeSet<W>,
}

impl<const W: usize> Coverage<W> {
    /// A coverage with its sets looked up.
    pub fn new(
        registry: &mut Registry<W>,
        spec: &CoverageSpec,
        (of, healthy): (Set<W>, Set<W>),
        signals: CoverageSignals,
        planned: Vec<SetId>,
    ) -> Self {
        let name = &spec.name;
        Coverage {
            of,
            healthy,
            planned,
            fails: registry.probability(1.0 - spec.works),
            ends: spec.ends,
            switching: registry.delay(&spec.switching),
            intervenes: registry.delay(&spec.intervenes),
            signals,
            seen: registry.private_set(&format!("{name}.seen")),
            must_fail: registry.private_set(&format!("{name}.rigged")),
            switch: registry.timer(name, "switching", TimerClass::Reaction),
            intervention: registry.timer(name, "intervention", TimerClass::Chance),
            luck: registry.timer(name, "luck", TimerClass::Chance),
            all: registry.all_nodes(),
            name: name.clone(),
        }
    }

    /// Draws the outcome of a takeover from the `lost` members.
    fn take_over(&self, lost: NodeSet<W>, step: &mut Step<'_, W>) {
        let mut fails = !step.get(self.must_fail).is_empty();
        step.put_private(self.must_fail, NodeSet::EMPTY);
        if self.fails.value > 0.0 && step.chance_has_a_say(self.luck) {
            for _ in lost {
                fails |= step.happens(self.fails);
            }
        }
        if fails {
            step.cancel(self.switch);
            step.put(self.signals.switching, NodeSet::EMPTY);
            step.put(self.signals.uncovered, lost);
            step.arm(self.intervention, self.intervenes);
        } else if self.switching != Delay::Fixed(Nanos::ZERO) {
            step.insert_all(self.signals.switching, lost);
            step.arm(self.switch, self.switching);
        }
    }

    fn intervene(&self, step: &mut Step<'_, W>) {
        if !step.get(self.signals.uncovered).is_empty() {
            step.cancel(self.intervention);
            step.put(self.signals.uncovered, NodeSet::EMPTY);
            // A recovery by an operator is not counted as a failover.
            step.mark(Mark::Return);
            self.serve(step);
        }
    }

    fn serve(&self, step: &mut Step<'_, W>) {
        let lost = step.get(self.signals.uncovered) | step.get(self.signals.switching);
        let serving = if lost.is_empty() {
            step.value(&self.of)
        } else {
            NodeSet::EMPTY
        };
        step.put(self.signals.serving, serving);
    }
}

impl<const W: usize> Automaton<W> for Coverage<W> {
    fn name(&self) -> &str {
        &self.name
    }

    fn reads(&self) -> Vec<SetId> {
        let mut reads = Vec::new();
        self.of.signals(&mut reads);
        self.healthy.signals(&mut reads);
        reads.extend(&self.planned);
        reads
    }

    fn writes(&self) -> Vec<SetId> {
        let signals = &self.signals;
        vec![signals.serving, signals.switching, signals.uncovered]
    }

    fn begin(&self, step: &mut Step<'_, W>) {
        step.put_private(self.seen, step.value(&self.of));
        self.serve(step);
    }

    fn react(&self, step: &mut Step<'_, W>) {
        let now = step.value(&self.of);
        let healthy = step.value(&self.healthy);
        let planned = union_of(&self.planned, |id| step.get(*id));
        let lost = step.get(self.seen) - now - healthy - planned;
        step.put_private(self.seen, now);
        let uncovered = step.get(self.signals.uncovered);
        if uncovered.is_empty() {
            if !lost.is_empty() && !healthy.is_empty() {
                self.take_over(lost, step);
            }
        } else if self.ends == Ends::Return && now.intersects(uncovered) {
            step.cancel(self.intervention);
            step.put(self.signals.uncovered, NodeSet::EMPTY);
        }
        self.serve(step);
    }

    fn fire(&self, timer: Timer, step: &mut Step<'_, W>) {
        if timer == self.switch {
            step.put(self.signals.switching, NodeSet::EMPTY);
            self.serve(step);
        } else if timer == self.intervention {
            self.intervene(step);
        }
    }

    fn hears(&self, command: &Command<W>) -> bool {
        command.action_for(self.name()).is_some()
    }

    fn obey(&self, command: &Command<W>, step: &mut Step<'_, W>) {
        match command.action_for(&self.name) {
            Some(("intervene", _)) => self.intervene(step),
            Some(("fail_next", _)) => step.put_private(self.must_fail, self.all),
            _ => {}
        }
    }

    fn actions(&self) -> &[&'static str] {
        &["intervene", "fail_next"]
    }
}
