//! Standby: spares that stand in for active nodes, k of n.
//!
//! # Specification
//!
//! Sources: (T) Trivedi, "Probability and statistics with reliability, queuing and
//! computer science applications", 2nd ed. 2002, chapters 3 and 8; (B) Birolini,
//! "Reliability engineering", chapter 6.
//!
//! `active` nodes work, the others that are alive are spares (T). When an active node is
//! lost, the first spare in the order of `on` is called. It works with the probability
//! `starts`, after `takes_over`; one that does not start has failed, is switched off to be
//! repaired, and the next spare is called (B: failures on demand). A node that is back is a
//! spare; with `preempt` the nodes that come first in `on` are active as soon as they can be,
//! and the node that they replace works until then.
//!
//! Whether spares are hot, warm or cold is said by the nodes: `failure_pace`. A switch
//! whose failure stops everything is a `[coverage]` of `NAME.active`.
//!
//! NOT modelled: spares that fail unseen, time to switch back.

use super::optional_set::OptionalSet;
use super::{About, Protocol, ProtocolContext, Resolver};
use crate::automaton::{
    Automaton, Command, Delay, Nanos, Node, NodeCommand, NodeSet, Reason, Registry, SetId, Step,
    Timer, TimerClass, Timers,
};
use crate::scenario::error::Result;
use crate::world::sets::first_listed;
use quorate_core::signals;

/// Active nodes and their spares.
pub struct Standby<const W: usize> {
    name: String,
    members: NodeSet<W>,
    /// The members in the order in which they are called.
    order: Vec<Node>,
    wanted: usize,
    alive: OptionalSet<W>,
    takes_over: Delay,
    starts: f64,
    preempt: bool,
    signals: Signals,
    /// The end of each take-over.
    take_over: Timers,
    /// Never expires: it tells whether random events are enabled.
    luck: Timer,
}

signals! {
    /// The signals that scenarios can use.
    struct Signals {
        /// Active nodes.
        active,
        /// Spares that are being activated.
        starting,
        /// Spares that are available to replace an active node.
        spare,
    }
}

/// The user documentation of this protocol.
pub const ABOUT: About = About {
    system: "Active nodes with standby spares",
    version: "",
    models: "k-of-n redundancy; hot, warm and cold standby; failure on demand",
    leaves_out: "undetected failures of spares",
    evidence: "textbooks",
    faults: "Node failure.",
    signals: &[("NAME", Signals::MEANINGS)],
    actions: &[],
};

impl<const W: usize> Standby<W> {
    /// Reads the parameters and registers what the instance needs.
    pub fn new(ctx: &ProtocolContext<'_>, registry: &mut Registry<W>) -> Result<Self> {
        let params = ctx.parameters;
        let name = ctx.name;
        let members = ctx.members();
        let wanted = params.integer("active", 1, 1024)? as usize;
        if wanted > members.len() {
            let message = format!("{wanted} nodes cannot be active among {}", members.len());
            return Err(params.error("active", message));
        }
        let message = "`alive` is not set, so no node can be active";
        let help = "name the nodes that can be active, e.g. alive = \"node.up\"";
        let alive = OptionalSet::read_or_refuse(ctx, "alive", message, help)?;
        Ok(Standby {
            name: name.to_owned(),
            members,
            order: ctx.nodes.clone(),
            wanted,
            alive,
            takes_over: ctx.delay("takes_over", registry)?,
            starts: params.share("starts")?,
            preempt: params.flag("preempt")?,
            signals: Signals::register(name, members, registry),
            take_over: registry.timers_per_node(&format!("{name}.take_over"), TimerClass::Reaction),
            luck: registry.timer(name, "luck", TimerClass::Chance),
        })
    }

    fn alive(&self, step: &Step<'_, W>) -> NodeSet<W> {
        self.alive.value(step) & self.members
    }

    fn start_succeeds(&self, step: &mut Step<'_, W>) -> bool {
        !step.chance_has_a_say(self.luck) || step.chance(self.starts)
    }

    /// The spares to start: with preemption those among the first `wanted` live nodes, and
    /// otherwise one for each missing active node.
    fn next_spares(&self, step: &Step<'_, W>) -> NodeSet<W> {
        let alive = self.alive(step);
        let busy = step.get(self.signals.active) | step.get(self.signals.starting);
        if self.preempt {
            return first_listed(&self.order, alive, self.wanted) - busy;
        }
        first_listed(
            &self.order,
            alive - busy,
            self.wanted.saturating_sub(busy.len()),
        )
    }

    /// Starts a spare. One that fails on demand crashes at once.
    fn start_spare(&self, node: Node, step: &mut Step<'_, W>) {
        if self.starts < 1.0 && !self.start_succeeds(step) {
            let failed = NodeSet::single(node);
            step.order(Command::Nodes(NodeCommand::Crash, failed));
        } else if self.takes_over == Delay::Fixed(Nanos::ZERO) {
            self.activate(node, step);
        } else {
            step.insert(self.signals.starting, node);
            step.arm(self.take_over.at(node), self.takes_over);
        }
    }

    /// Activates a node, which displaces the last in order if there are too many.
    fn activate(&self, node: Node, step: &mut Step<'_, W>) {
        step.remove(self.signals.starting, node);
        step.insert(self.signals.active, node);
        let kept = first_listed(&self.order, step.get(self.signals.active), self.wanted);
        step.put(self.signals.active, kept);
    }

    fn follow(&self, step: &mut Step<'_, W>) {
        let alive = self.alive(step);
        for node in step.get(self.signals.starting) - alive {
            step.cancel(self.take_over.at(node));
            step.remove(self.signals.starting, node);
        }
        let active = step.get(self.signals.active) & alive;
        step.put(self.signals.active, active);
        for node in self.next_spares(step) {
            self.start_spare(node, step);
        }
        let busy = step.get(self.signals.active) | step.get(self.signals.starting);
        step.put(self.signals.spare, alive - busy);
    }
}

impl<const W: usize> Protocol<W> for Standby<W> {
    fn link(&mut self, resolve: &Resolver<'_, W>) -> Result<()> {
        self.alive.link(resolve)
    }
}

impl<const W: usize> Automaton<W> for Standby<W> {
    fn name(&self) -> &str {
        &self.name
    }

    fn reads(&self) -> Vec<SetId> {
        let mut reads = Vec::new();
        self.alive.signals(&mut reads);
        reads
    }

    fn commands(&self) -> Vec<&str> {
        if self.starts < 1.0 {
            vec!["node"]
        } else {
            Vec::new()
        }
    }

    fn begin(&self, step: &mut Step<'_, W>) {
        let alive = self.alive(step);
        let active = first_listed(&self.order, alive, self.wanted);
        step.put(self.signals.active, active);
        step.put(self.signals.spare, alive - active);
    }

    fn begin_again(&self, step: &mut Step<'_, W>) {
        self.begin(step);
    }

    fn begun(&self, step: &mut Step<'_, W>) {
        self.follow(step);
    }

    /// Why fewer nodes work than should.
    fn reasons(&self, step: &Step<'_, W>) -> Vec<Reason<'_, W>> {
        let busy = step.get(self.signals.active) | step.get(self.signals.starting);
        if busy.len() >= self.wanted || !step.get(self.signals.spare).is_empty() {
            return Vec::new();
        }
        let lost = self.members - self.alive(step);
        vec![Reason::keyed("standby.no_spare", lost).with([busy.len(), self.wanted])]
    }

    fn react(&self, step: &mut Step<'_, W>) {
        self.follow(step);
    }

    fn fire(&self, timer: Timer, step: &mut Step<'_, W>) {
        if let Some(node) = self.take_over.node(timer) {
            self.activate(node, step);
        }
        self.follow(step);
    }

    fn hears(&self, _: &Command<W>) -> bool {
        false
    }
}
