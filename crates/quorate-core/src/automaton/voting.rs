//! How a protocol counts votes, for the lab's vote meter. It is queried from states, so simulation
//! pays nothing for it.

use super::{Node, NodeSet, SetId, Step};

/// The votes of a node or a witness.
#[derive(Clone, PartialEq)]
pub struct Voter {
    pub node: Option<Node>,
    /// What it is, unless it is an ordinary member: a key of `[votes]` in `words.toml`.
    pub kind: Option<&'static str>,
    pub votes: u64,
    pub counts: bool,
}

/// The votes as one member can count them.
#[derive(Clone, Default, PartialEq)]
pub struct Ballot {
    #[doc(hidden)]
    pub voters: Vec<Voter>,
    #[doc(hidden)]
    pub needed: u64,
    #[doc(hidden)]
    pub quorate: bool,
    /// The special rule that applies: a key of `[votes]` in `words.toml`.
    #[doc(hidden)]
    pub note: Option<&'static str>,
}

impl Ballot {
    /// A simple majority of `voters`, of which those in `here` count.
    #[doc(hidden)]
    pub fn majority<const W: usize>(voters: NodeSet<W>, here: NodeSet<W>) -> Ballot {
        Ballot::weighted(voters, here, &|_| 1)
    }

    /// A weighted majority of `voters`, of which those in `here` count.
    #[inline(never)]
    #[doc(hidden)]
    pub fn weighted<const W: usize>(
        voters: NodeSet<W>,
        here: NodeSet<W>,
        weight: &dyn Fn(Node) -> u64,
    ) -> Ballot {
        let mut ballot = Ballot::default();
        for node in voters {
            ballot.voters.push(Voter {
                node: Some(node),
                kind: None,
                votes: weight(node),
                counts: here.contains(node),
            });
        }
        ballot.by_majority()
    }

    /// A majority with one more voter, unless that has no votes.
    #[doc(hidden)]
    pub fn with(mut self, voter: Voter) -> Ballot {
        if voter.votes > 0 {
            self.voters.push(voter);
        }
        self.by_majority()
    }

    fn by_majority(self) -> Ballot {
        let needed = self.total() / 2 + 1;
        self.needing(needed)
    }

    /// Sets another threshold.
    #[doc(hidden)]
    pub fn needing(self, needed: u64) -> Ballot {
        Ballot {
            needed,
            quorate: self.votes() >= needed,
            ..self
        }
    }

    /// Sets the protocol's own verdict. `rule` explains it if the numbers say otherwise.
    #[doc(hidden)]
    pub fn decided(self, quorate: bool, rule: &'static str) -> Ballot {
        let differs = quorate != self.quorate;
        Ballot { quorate, ..self }.noting(differs, rule)
    }

    /// Adds a note, unless there is one already.
    #[doc(hidden)]
    pub fn noting(mut self, applies: bool, note: &'static str) -> Ballot {
        self.note = self.note.or(applies.then_some(note));
        self
    }

    /// The votes that count.
    #[doc(hidden)]
    pub fn votes(&self) -> u64 {
        self.voters
            .iter()
            .filter(|voter| voter.counts)
            .map(|voter| voter.votes)
            .sum()
    }

    #[doc(hidden)]
    pub fn total(&self) -> u64 {
        self.voters.iter().map(|voter| voter.votes).sum()
    }

    #[doc(hidden)]
    pub fn is_tie(&self) -> bool {
        2 * self.votes() == self.total()
    }
}

/// A protocol with a quorum. Answers must follow from the state alone, not from running timers.
pub trait Voting<const W: usize> {
    /// The running members that count votes.
    fn observers(&self, step: &Step<'_, W>) -> NodeSet<W>;

    /// The votes that one of them reaches now, out of those of its current configuration.
    fn ballot(&self, observer: Node, step: &Step<'_, W>) -> Ballot;

    /// The node of an observer, if a node can have several instances.
    fn host(&self, observer: Node) -> Node {
        observer
    }

    /// The nodes on which an instance of this process has this role, if a node can have several.
    fn hosts_with(&self, _role: &str, _process: SetId, _step: &Step<'_, W>) -> NodeSet<W> {
        NodeSet::EMPTY
    }
}
