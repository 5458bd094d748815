//! Dynamic voting and its relatives: a quorum that follows the failures.
//!
//! # Specification
//!
//! Sources: (JM) Jajodia and Mutchler, "Dynamic voting algorithms for maintaining the
//! consistency of a replicated database", ACM TODS 15(2), 1990; (BGS) Bernstein and
//! Goodman 1984 and (LP) Long and Paris 1988 for available copies.
//!
//! The *electorate* is the group of copies that served last. A group of copies that
//! are alive and reach each other may serve, and becomes the electorate, if it has a
//! quorum of the electorate. Views change at the instant of a failure, a repair or a
//! partition; a repaired copy is up to date at once when it joins. `rule` says what a
//! quorum is:
//!
//! * `dynamic` (JM): more than half of the electorate;
//! * `dynamic_linear` (JM): or exactly half, with the electorate's first copy in the
//!   order of `on`;
//! * `hybrid` (JM): dynamic-linear, but the electorate never falls below three: two
//!   of its last three copies serve without becoming the electorate themselves;
//! * `available_copy` (LP): any of the electorate: after a total failure the copy that
//!   failed last is waited for (or any of those that failed last together). Presumes a
//!   network that never splits, and pays no heed to it;
//! * `naive_available_copy` (LP): the same without a record of who failed last: after a
//!   total failure all copies are waited for;
//! * `primary_component`: more than half of the electorate as long as somebody serves;
//!   once nobody does, all of the electorate must be there.
//!
//! NOT modelled: time to agree on a view or to copy data, witnesses, votes of
//! different weight (static ones: `majority(votes(...))`), data lost by a bootstrap.

use super::optional_set::OptionalSet;
use super::{About, Protocol, ProtocolContext, Resolver, names};
use crate::automaton::voting::{Ballot, Voting};
use crate::automaton::{
    Automaton, Command, Mark, Node, NodeSet, Reason, Registry, SetId, Sets, Step, Timer,
};
use crate::scenario::error::Result;
use quorate_core::signals;

/// The smallest electorate of the hybrid rule.
const HYBRID_MIN: usize = 3;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Rule {
    Dynamic,
    DynamicLinear,
    Hybrid,
    AvailableCopy,
    NaiveAvailableCopy,
    PrimaryComponent,
}

const RULES: [(&str, Rule); 6] = [
    ("dynamic", Rule::Dynamic),
    ("dynamic_linear", Rule::DynamicLinear),
    ("hybrid", Rule::Hybrid),
    ("available_copy", Rule::AvailableCopy),
    ("naive_available_copy", Rule::NaiveAvailableCopy),
    ("primary_component", Rule::PrimaryComponent),
];

/// Copies that vote on who may serve.
pub struct DynamicVoting<const W: usize> {
    name: String,
    rule: Rule,
    members: NodeSet<W>,
    /// The members in the order of `on`: earlier ones decide ties.
    order: Vec<Node>,
    alive: OptionalSet<W>,
    reach: Sets,
    signals: Signals,
}

signals! {
    /// The signals that scenarios can use.
    struct Signals {
        /// Replicas that are serving; all of them are up to date.
        primary,
        /// Replicas that served most recently. A quorum of them is needed to serve.
        electorate,
    }
}

/// The user documentation of this protocol.
pub const ABOUT: About = About {
    system: "Dynamic voting",
    version: "",
    models: "dynamic-linear, hybrid, available copies, primary components",
    leaves_out: "agreement and copy times, witnesses",
    evidence: "papers",
    faults: "Node failure and `partition`.",
    signals: &[("NAME", Signals::MEANINGS)],
    actions: &[(
        "bootstrap",
        "If no replica is serving, makes the largest live group the electorate, among those with \
         a named node if any is named. A tie goes to the group with the first replica.",
    )],
};

const ACTIONS: [&str; 1] = names(ABOUT.actions);

impl<const W: usize> DynamicVoting<W> {
    /// Reads the parameters, and registers signals, variables and timers.
    pub fn new(ctx: &ProtocolContext<'_>, registry: &mut Registry<W>) -> Result<Self> {
        let params = ctx.parameters;
        let name = ctx.name;
        let members = ctx.members();
        let message = "`alive` is not set, so no replica can serve";
        let help = "name the nodes that can take part, e.g. alive = \"node.running\"";
        let alive = OptionalSet::read_or_refuse(ctx, "alive", message, help)?;
        Ok(DynamicVoting {
            name: name.to_owned(),
            rule: params.word("rule", &RULES)?,
            members,
            order: ctx.nodes.clone(),
            alive,
            reach: ctx.signals.reach,
            signals: Signals::register(name, members, registry),
        })
    }

    fn alive(&self, step: &Step<'_, W>) -> NodeSet<W> {
        self.alive.value(step) & self.members
    }

    /// Whether the rule assumes that the network never splits.
    fn ignores_partitions(&self) -> bool {
        matches!(self.rule, Rule::AvailableCopy | Rule::NaiveAvailableCopy)
    }

    /// The copies that are alive, in groups that reach each other.
    fn groups(&self, step: &Step<'_, W>) -> Vec<NodeSet<W>> {
        let mut rest = self.alive(step);
        let mut groups = Vec::new();
        while let Some(first) = rest.first() {
            let group = if self.ignores_partitions() {
                rest
            } else {
                self.group_of(first, rest, step)
            };
            rest -= group;
            groups.push(group);
        }
        groups
    }

    fn group_of(&self, first: Node, among: NodeSet<W>, step: &Step<'_, W>) -> NodeSet<W> {
        let mut group = NodeSet::single(first);
        loop {
            let reached = group
                .iter()
                .fold(group, |all, node| all | step.get(self.reach.at(node)));
            let grown = reached & among;
            if grown == group {
                return group;
            }
            group = grown;
        }
    }

    fn has_quorum(&self, group: NodeSet<W>, step: &Step<'_, W>) -> bool {
        let electorate = step.get(self.signals.electorate);
        let serving = !step.get(self.signals.primary).is_empty();
        let here = group & electorate;
        let majority = 2 * here.len() > electorate.len();
        match self.rule {
            Rule::Dynamic => majority,
            Rule::DynamicLinear | Rule::Hybrid => {
                let half = 2 * here.len() == electorate.len();
                let first = self.order.iter().find(|node| electorate.contains(**node));
                majority || half && first.is_some_and(|node| here.contains(*node))
            }
            Rule::AvailableCopy => !here.is_empty(),
            Rule::NaiveAvailableCopy if serving => !here.is_empty(),
            Rule::NaiveAvailableCopy => group == self.members,
            Rule::PrimaryComponent if serving => majority,
            Rule::PrimaryComponent => electorate.is_subset(group),
        }
    }

    fn serve(&self, group: NodeSet<W>, step: &mut Step<'_, W>) {
        let before = step.get(self.signals.electorate);
        let kept =
            self.rule == Rule::Hybrid && before.len() == HYBRID_MIN && group.len() < HYBRID_MIN;
        if !kept {
            step.put(self.signals.electorate, group);
        }
        step.put(self.signals.primary, group);
    }

    fn vote(&self, step: &mut Step<'_, W>) {
        let groups = self.groups(step);
        match groups.iter().find(|group| self.has_quorum(**group, step)) {
            Some(group) => self.serve(*group, step),
            None => {
                step.put(self.signals.primary, NodeSet::EMPTY);
                if self.rule == Rule::NaiveAvailableCopy {
                    // This rule keeps no record; a canonical value avoids duplicate states.
                    step.put(self.signals.electorate, self.members);
                }
            }
        }
    }

    fn bootstrap(&self, named: NodeSet<W>, step: &mut Step<'_, W>) {
        if !step.get(self.signals.primary).is_empty() {
            return;
        }
        let mut groups = self.groups(step);
        groups.retain(|group| named.is_empty() || group.intersects(named));
        // The first of the largest.
        let largest = groups.iter().rev().max_by_key(|group| group.len());
        if let Some(group) = largest {
            step.put(self.signals.electorate, *group);
            step.put(self.signals.primary, *group);
            step.mark(Mark::Return);
        }
    }
}

impl<const W: usize> Protocol<W> for DynamicVoting<W> {
    fn link(&mut self, resolve: &Resolver<'_, W>) -> Result<()> {
        self.alive.link(resolve)
    }
}

impl<const W: usize> Automaton<W> for DynamicVoting<W> {
    fn name(&self) -> &str {
        &self.name
    }

    fn voting(&self) -> Option<&dyn Voting<W>> {
        (!self.ignores_partitions()).then_some(self)
    }

    fn reads(&self) -> Vec<SetId> {
        let mut reads = Vec::new();
        self.alive.signals(&mut reads);
        if !self.ignores_partitions() {
            reads.extend(self.reach.of(self.members));
        }
        reads
    }

    fn begin(&self, step: &mut Step<'_, W>) {
        step.put(self.signals.electorate, self.members);
        step.put(self.signals.primary, self.alive(step));
    }

    fn begin_again(&self, step: &mut Step<'_, W>) {
        self.begin(step);
    }

    fn begun(&self, step: &mut Step<'_, W>) {
        self.vote(step);
    }

    /// Why no group of copies serves.
    fn reasons(&self, step: &Step<'_, W>) -> Vec<Reason<'_, W>> {
        if !step.get(self.signals.primary).is_empty() {
            return Vec::new();
        }
        let electorate = step.get(self.signals.electorate);
        let groups = self.groups(step);
        let max_votes = groups.iter().map(|group| (*group & electorate).len()).max();
        let key = match self.rule {
            Rule::NaiveAvailableCopy | Rule::PrimaryComponent => "dynamic_voting.not_all_copies",
            _ => "dynamic_voting.no_quorum",
        };
        vec![Reason::keyed(key, electorate).with([max_votes.unwrap_or(0), electorate.len()])]
    }

    fn react(&self, step: &mut Step<'_, W>) {
        self.vote(step);
    }

    fn fire(&self, _timer: Timer, step: &mut Step<'_, W>) {
        self.vote(step);
    }

    fn hears(&self, command: &Command<W>) -> bool {
        command.action_for(self.name()).is_some()
    }

    fn obey(&self, command: &Command<W>, step: &mut Step<'_, W>) {
        if let Some(("bootstrap", named)) = command.action_for(&self.name) {
            self.bootstrap(named, step);
        }
    }

    fn actions(&self) -> &[&'static str] {
        &ACTIONS
    }
}

impl<const W: usize> Voting<W> for DynamicVoting<W> {
    fn observers(&self, step: &Step<'_, W>) -> NodeSet<W> {
        self.alive(step)
    }

    fn ballot(&self, node: Node, step: &Step<'_, W>) -> Ballot {
        let (electorate, alive) = (step.get(self.signals.electorate), self.alive(step));
        let ballot = Ballot::majority(electorate, self.group_of(node, alive, step));
        let breaks_tie = ballot.is_tie() && matches!(self.rule, Rule::DynamicLinear | Rule::Hybrid);
        ballot
            .noting(breaks_tie, "first_replica")
            .decided(step.has(self.signals.primary, node), "all_needed")
            .noting(electorate != self.members, "shrunk")
    }
}
