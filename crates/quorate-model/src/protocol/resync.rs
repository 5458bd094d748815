//! Replicated data that has to be copied anew after a failure: two-phase repair and
//! the loss of data.
//!
//! # Specification
//!
//! Sources: (PGK) Patterson, Gibson and Katz 1988, mean time to data loss; (GP) Greenan,
//! Plank and Wylie 2010 for what it leaves out; (T) Trivedi 2002, two-phase repair.
//!
//! A copy is *current* as long as its node is alive. A node that comes back holds an old
//! copy, or an empty disk, and waits until the data have been copied from a current one:
//! `at_a_time` copies go on together, in the order of `on`, for a time of `copy` each.
//! Copying begins anew if the node goes down, or if no current copy is left to copy from.
//!
//! When the last current copy goes down, either nothing is lost, and those that went down
//! last are current again when they are back (`after_total_loss = "last"`), or it is the end
//! (`"lost"`), until somebody acts.
//!
//! With `damaged`, a copy that ends while a single other copy is current may have met a
//! damaged part of it (a latent sector error); then the data are lost as well.
//!
//! NOT modelled: copies that slow each other down, donors that are chosen, errors that are
//! found before they matter (scrubbing; lower `damaged` by it).

use super::optional_set::OptionalSet;
use super::{About, Protocol, ProtocolContext, Resolver, names};
use crate::automaton::{
    Automaton, Command, Delay, Mark, Node, NodeSet, Reason, Registry, SetId, Step, Timer, Timers,
};
use crate::scenario::error::Result;
use crate::world::sets::first_listed;
use crate::world::step::StepExt;
use quorate_core::{signals, variables};

#[derive(Clone, Copy, PartialEq, Eq)]
enum TotalLoss {
    Last,
    Lost,
}

const TOTAL_LOSS: [(&str, TotalLoss); 2] = [("last", TotalLoss::Last), ("lost", TotalLoss::Lost)];

/// Copies of the same data.
pub struct Resync<const W: usize> {
    name: String,
    members: NodeSet<W>,
    order: Vec<Node>,
    alive: OptionalSet<W>,
    copy: Delay,
    at_a_time: usize,
    total: TotalLoss,
    damaged: f64,
    signals: Signals,
    vars: Variables,
}

signals! {
    /// The signals that scenarios can use.
    struct Signals {
        /// Nodes with up-to-date data.
        current,
        /// Nodes that are being resynchronised.
        copying,
        /// Donors: one up-to-date node for each node that is being resynchronised, in node order.
        donating,
        /// All members, once the data is lost.
        lost,
    }
}

/// The user documentation of this protocol.
pub const ABOUT: About = About {
    system: "Resynchronisation after a repair",
    version: "",
    models: "two-phase repair, data loss",
    leaves_out: "contention between concurrent resynchronisations",
    evidence: "textbooks",
    faults: "Failure of nodes and components.",
    signals: &[("NAME", Signals::MEANINGS)],
    actions: &[(
        "restore",
        "Restores the data from a backup, which makes all live nodes up to date.",
    )],
};

const ACTIONS: [&str; 1] = names(ABOUT.actions);

variables! {
    struct Variables {
        /// The copies that were current just before the last one went down.
        last: SetId,
        copied: Timers = "copy",
    }
}

impl<const W: usize> Resync<W> {
    /// Reads the parameters and registers what the instance needs.
    pub fn new(ctx: &ProtocolContext<'_>, registry: &mut Registry<W>) -> Result<Self> {
        let params = ctx.parameters;
        let name = ctx.name;
        let members = ctx.members();
        let message = "`alive` is not set, so no node can hold a replica";
        let help = "name the nodes that can hold one, e.g. alive = \"node.up\"";
        let alive = OptionalSet::read_or_refuse(ctx, "alive", message, help)?;
        ctx.may_need_operator(registry);
        Ok(Resync {
            name: name.to_owned(),
            members,
            order: ctx.nodes.clone(),
            alive,
            copy: ctx.delay("copy", registry)?,
            at_a_time: params.integer("at_a_time", 1, 1024)? as usize,
            total: params.word("after_total_loss", &TOTAL_LOSS)?,
            damaged: params.share("damaged")?,
            signals: Signals::register(name, members, registry),
            vars: Variables::register(name, registry),
        })
    }

    fn alive(&self, step: &Step<'_, W>) -> NodeSet<W> {
        self.alive.value(step) & self.members
    }

    /// Updates the current copies. After a total outage, those that went down last become current
    /// when they return.
    fn follow_alive(&self, step: &mut Step<'_, W>) {
        let alive = self.alive(step);
        let before = step.get(self.signals.current);
        let mut current = before & alive;
        if current.is_empty() && !before.is_empty() {
            match self.total {
                TotalLoss::Last => step.put_private(self.vars.last, before),
                TotalLoss::Lost => step.put(self.signals.lost, self.members),
            }
        }
        let back = step.get(self.vars.last) & alive;
        if current.is_empty() && !back.is_empty() {
            current = back;
            step.put_private(self.vars.last, NodeSet::EMPTY);
        }
        step.put(self.signals.current, current);
    }

    fn follow_copies(&self, step: &mut Step<'_, W>) {
        let current = step.get(self.signals.current);
        let stale = if current.is_empty() {
            NodeSet::EMPTY
        } else {
            self.alive(step) - current
        };
        let before = step.get(self.signals.copying);
        step.cancel_all(self.vars.copied, before - stale);
        let kept = before & stale;
        let more = first_listed(
            &self.order,
            stale - kept,
            self.at_a_time.saturating_sub(kept.len()),
        );
        for node in more {
            step.arm(self.vars.copied.at(node), self.copy);
        }
        step.put(self.signals.copying, kept | more);
        step.put(
            self.signals.donating,
            first_listed(&self.order, current, (kept | more).len()),
        );
    }

    fn follow(&self, step: &mut Step<'_, W>) {
        self.follow_alive(step);
        self.follow_copies(step);
    }

    /// Completes a copy. A latent error on the donor loses the data if no second copy is current.
    fn finish_copy(&self, node: Node, step: &mut Step<'_, W>) {
        step.remove(self.signals.copying, node);
        let single = step.get(self.signals.current).len() == 1;
        if single && self.damaged > 0.0 && step.chance(self.damaged) {
            step.put(self.signals.current, NodeSet::EMPTY);
            step.put(self.signals.lost, self.members);
            step.mark(Mark::Fault);
        } else {
            step.insert(self.signals.current, node);
        }
    }

    fn restore(&self, step: &mut Step<'_, W>) {
        // A backup needs a live node to be restored to.
        if step.get(self.signals.current).is_empty() && !self.alive(step).is_empty() {
            step.put(self.signals.lost, NodeSet::EMPTY);
            step.put_private(self.vars.last, NodeSet::EMPTY);
            step.put(self.signals.current, self.alive(step));
            step.mark(Mark::Return);
            self.follow(step);
        }
    }
}

impl<const W: usize> Protocol<W> for Resync<W> {
    fn link(&mut self, resolve: &Resolver<'_, W>) -> Result<()> {
        self.alive.link(resolve)
    }
}

impl<const W: usize> Automaton<W> for Resync<W> {
    fn name(&self) -> &str {
        &self.name
    }

    fn reads(&self) -> Vec<SetId> {
        let mut reads = Vec::new();
        self.alive.signals(&mut reads);
        reads
    }

    fn begin(&self, step: &mut Step<'_, W>) {
        step.put(self.signals.current, self.alive(step));
    }

    fn begin_again(&self, step: &mut Step<'_, W>) {
        self.begin(step);
    }

    fn begun(&self, step: &mut Step<'_, W>) {
        self.follow(step);
    }

    /// Why no copy is current.
    fn reasons(&self, step: &Step<'_, W>) -> Vec<Reason<'_, W>> {
        if !step.get(self.signals.lost).is_empty() {
            return vec![Reason::keyed("resync.no_current_copy", self.members).needs_operator()];
        }
        let last = step.get(self.vars.last);
        if !step.get(self.signals.current).is_empty() || last.is_empty() {
            return Vec::new();
        }
        vec![Reason::keyed("resync.waiting_for_last_copy", last).with([1])]
    }

    fn react(&self, step: &mut Step<'_, W>) {
        self.follow(step);
    }

    fn fire(&self, timer: Timer, step: &mut Step<'_, W>) {
        if let Some(node) = self.vars.copied.node(timer) {
            self.finish_copy(node, step);
        }
        self.follow(step);
    }

    fn hears(&self, command: &Command<W>) -> bool {
        command.action_for(self.name()).is_some()
    }

    fn obey(&self, command: &Command<W>, step: &mut Step<'_, W>) {
        if let Some(("restore", _)) = command.action_for(&self.name) {
            self.restore(step);
        }
    }

    fn actions(&self) -> &[&'static str] {
        &ACTIONS
    }
}
