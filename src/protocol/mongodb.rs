//! A replica set of MongoDB.
//!
//! # Specification
//!
//! Sources: (D) the manual of MongoDB 5.0 on write concerns and rollbacks; (S) `repl_set_config.cpp`.
//! Nothing was measured. Replication itself is [`streaming`](super::streaming).
//!
//! A member that sees no primary, itself or through another member, stands after `election_timeout`
//! and needs a majority of all members, arbiters included. The winner first fetches what those in its
//! reach have more. A primary without a majority steps down after the same time; one that is stopped
//! hands over at once. A member of higher `priority` takes over when it has caught up; 0 never leads.
//!
//! **Write concern.** With `w = 1` an isolated primary acknowledges until it steps down, and that is
//! rolled back. `"majority"` counts arbiters in the majority, which confirm nothing: two servers and an
//! arbiter take no such write without one server. That is why the default there is 1 (D).
//!
//! # Not modelled
//!
//! Split votes, chained replication, members without a vote, delayed members, sharding.

use super::daemons::Daemons;
use super::streaming::{self, Diverged, Quorum, Streaming};
use super::{About, Protocol, Resolver, Site, by_node, names};
use crate::automaton::narration::{Narrator, Remark};
use crate::automaton::{
    Automaton, Blueprint, Command, Delay, Flow, Mark, Nanos, Node, NodeSet, Reason, Replication,
    SetId, State, Step, Timer, Waits,
};
use crate::scenario::error::Result;
use crate::variables;

/// One replica set.
pub struct Mongodb<const W: usize> {
    name: String,
    first: Node,
    voters: Daemons<W>,
    db: Streaming<W>,
    priority: Vec<u64>,
    quorum: Quorum<W>,
    /// Until a member stands, and until a primary steps down.
    election: Delay,
    patience: Delay,
    heartbeat: Delay,
    promote: Delay,
    waits: SetWaits,
}

/// What users are told of this protocol.
pub const ABOUT: About = About {
    system: "MongoDB replica set",
    version: "5.0",
    models: "elections, priorities, arbiters, write concern, rollback, oplog rollover",
    leaves_out: "split votes, chained replication, sharding",
    evidence: "documentation",
    faults: "`kill`, `stop`, `freeze` and `restart` of `process`; `cut`, `partition` and node \
             failure.",
    signals: &[("NAME", streaming::Signals::MEANINGS)],
    actions: &[(
        "resync",
        "Runs an initial sync on the named nodes, or by default on all in `broken`.",
    )],
};

const ACTIONS: [&str; 1] = names(ABOUT.actions);

variables! {
    struct SetWaits {
        election: Waits,
        promote: Waits,
        step_down: Waits,
        follow: Waits,
    }
}

impl<const W: usize> Mongodb<W> {
    /// Reads the parameters and registers what the instance needs.
    pub fn new(site: &Site<'_>, blueprint: &mut Blueprint<W>) -> Result<Self> {
        let p = site.parameters;
        let voters = Daemons::of(site, "process")?;
        let data = voters.members - site.nodes_or("arbiters", NodeSet::EMPTY, blueprint)?;
        let priority = by_node::numbers(site, blueprint, "priority", &site.nodes, 1000)?;
        let electable = site
            .nodes
            .iter()
            .rev()
            .filter(|node| data.contains(**node) && priority[node.index()] > 0);
        let first = electable.max_by_key(|node| priority[node.index()]);
        let majority = voters.members.len() / 2 + 1;
        let implicit = if data != voters.members && data.len() <= majority {
            1
        } else {
            majority
        };
        let copies = match p.text_if_any("w") {
            Some(_) => p.word(
                "w",
                &[
                    ("default", implicit),
                    ("majority", majority.min(data.len())),
                ],
            )?,
            None => p.integer("w", 1, data.len() as i64)? as usize,
        };
        let (timeout, heartbeat) = (
            p.positive_duration("election_timeout")?,
            p.positive_duration("heartbeat_interval")?,
        );
        Ok(Mongodb {
            name: site.name.to_owned(),
            first: *first.ok_or_else(|| p.error("priority", "no member may be the primary"))?,
            voters,
            db: Streaming::new(
                site,
                Daemons {
                    members: data,
                    ..voters
                },
                Diverged::Rewind,
                blueprint,
            )?,
            priority,
            quorum: Quorum {
                count: copies - 1,
                of: data,
            },
            election: Delay::after(
                timeout,
                Nanos::from_seconds(timeout.seconds() * p.share("election_offset")?),
            ),
            patience: Delay::Fixed(timeout),
            heartbeat: Delay::phase(heartbeat),
            promote: site.delay("promote", blueprint)?,
            waits: SetWaits::register(site.name, blueprint),
        })
    }

    fn has_majority(&self, node: Node, step: &Step<'_, W>) -> bool {
        2 * self.voters.answering(node, step).len() > self.voters.members.len()
    }

    /// Those that can win, of the highest priority among them.
    fn favourites(&self, step: &Step<'_, W>) -> NodeSet<W> {
        let sound = step.get(self.db.signals.readable) - step.get(self.db.signals.broken);
        // Who is being rolled back or copied votes, and has nothing to be fetched.
        let able = sound.filter(|node| {
            let busy = self.db.servers.answering(node, step) - step.get(self.db.signals.readable);
            self.has_majority(node, step) && self.db.ahead(node, busy, step).is_empty()
        });
        let highest = able.iter().map(|node| self.priority[node.index()]).max();
        able.filter(|node| Some(self.priority[node.index()]) == highest && highest > Some(0))
    }

    fn settle(&self, step: &mut Step<'_, W>) {
        let (db, w) = (&self.db, &self.waits);
        let newest = db.newest(step);
        let hands_over = (db.primaries(step) & db.servers.stopped(step)).contains(newest);
        let heirs = db.replicas(newest, step).when(hands_over);
        db.demote(db.servers.ended(step), step);
        db.tend(db.servers.live(step), step);
        db.acknowledge(&|_, _| self.quorum, step);
        let primaries = step.get(db.signals.primary);
        let alone = primaries.filter(|node| !self.has_majority(node, step));
        w.step_down.keep(alone, self.patience, step);
        let leads = (primaries - alone).contains(newest);
        w.follow.keep(
            (db.astray(step) & db.servers.answering(newest, step)).when(leads),
            self.heartbeat,
            step,
        );
        let favourites = self.favourites(step);
        let winner = ((w.promote.nodes(step) | heirs) & favourites)
            .at_most(1)
            .when(!leads);
        w.promote.keep(winner, self.promote, step);
        let standing = match leads {
            true => (favourites & db.replicas(newest, step)).when(!favourites.contains(newest)),
            false => favourites.when(winner.is_empty()),
        };
        w.election.keep(standing, self.election, step);
    }

    fn wins(&self, node: Node, step: &mut Step<'_, W>) {
        self.db
            .step_down(self.db.servers.answering(node, step), step);
        self.waits
            .promote
            .keep(NodeSet::single(node), self.promote, step);
    }

    fn promoted(&self, node: Node, step: &mut Step<'_, W>) {
        let seen = self.db.servers.answering(node, step);
        for other in seen {
            self.db.level_with(node, other, step);
        }
        self.db.promote(node, step);
        self.db.follow(seen, step);
    }

    fn tell(&self, step: &Step<'_, W>) -> Option<Reason<'_, W>> {
        let (live, all) = (self.voters.live(step), self.voters.members.len());
        let most = live
            .iter()
            .map(|node| self.voters.answering(node, step).len())
            .max()?;
        match 2 * most > all {
            true => self.db.why_commits_wait(self.quorum, step),
            false => Some(Reason::keyed("mongodb.no_majority", live).with([most, all])),
        }
    }
}

impl<const W: usize> Replication<W> for Mongodb<W> {
    fn watched(&self) -> Vec<SetId> {
        [
            self.db.watched(),
            self.voters.reads(),
            vec![self.waits.promote.set()],
        ]
        .concat()
    }

    fn flows(&self, state: &State<W>, found: &mut Vec<Flow<W>>) {
        self.db.flows(state, found);
        for winner in state.set(self.waits.promote.set()) {
            let seen =
                state.set(self.db.signals.readable) & state.set(self.voters.world.reach.at(winner));
            found.push(Flow::among(seen, NodeSet::EMPTY));
        }
    }

    fn lag(&self, copy: Node) -> Nanos {
        self.db.lag(copy)
    }

    fn flushed_to(&self, from: Node, state: &State<W>) -> NodeSet<W> {
        self.db.flushed_to(from, state)
    }
}

impl<const W: usize> Protocol<W> for Mongodb<W> {
    fn link(&mut self, resolve: &Resolver<'_, W>) -> Result<()> {
        self.db.link(resolve)
    }
}

impl<const W: usize> Narrator<W> for Mongodb<W> {
    fn split_brains(&self, state: &State<W>) -> Vec<Remark<'_, W>> {
        self.db.split_brains(state)
    }
}

impl<const W: usize> Automaton<W> for Mongodb<W> {
    fn name(&self) -> &str {
        &self.name
    }

    fn narrator(&self) -> Option<&dyn Narrator<W>> {
        Some(self)
    }

    fn reads(&self) -> Vec<SetId> {
        [self.voters.reads(), self.db.reads()].concat()
    }

    fn replication(&self) -> Option<&dyn Replication<W>> {
        Some(self)
    }

    fn begin(&self, step: &mut Step<'_, W>) {
        self.db.begin(self.first, step);
        self.settle(step);
    }

    fn react(&self, step: &mut Step<'_, W>) {
        self.settle(step);
    }

    fn fire(&self, timer: Timer, step: &mut Step<'_, W>) {
        let w = &self.waits;
        if let Some(node) = w.election.over(timer, step) {
            self.wins(node, step);
        } else if let Some(node) = w.promote.over(timer, step) {
            self.promoted(node, step);
        } else if let Some(node) = w.step_down.over(timer, step) {
            self.db.step_down(NodeSet::single(node), step);
        } else if let Some(node) = w.follow.over(timer, step) {
            self.db.follow(NodeSet::single(node), step);
        } else {
            self.db.fire(timer, step);
        }
        self.settle(step);
    }

    fn reasons(&self, step: &Step<'_, W>) -> Vec<Reason<'_, W>> {
        self.tell(step).into_iter().collect()
    }

    fn hears(&self, command: &Command<W>) -> bool {
        command.action_for(self.name()).is_some()
    }

    fn obey(&self, command: &Command<W>, step: &mut Step<'_, W>) {
        let Some((action, nodes)) = command.action_for(&self.name) else {
            return;
        };
        if action == "resync" {
            self.db.reinitialize(nodes, step);
            step.mark(Mark::Return);
        }
        self.settle(step);
    }

    fn actions(&self) -> &[&'static str] {
        &ACTIONS
    }
}
