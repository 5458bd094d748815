//! What an automaton contributes to a timeline besides its [reasons](super::Reason): fencing, split
//! brain, and the processes that it restarts.
//!
//! Like reasons, all of this is queried from states. No step records anything, so simulation pays
//! nothing for it.

use super::{NodeSet, Reason, State, Step, Timer};

/// A sentence of `assets/diagnostics/timeline.toml`, with its values.
#[derive(Clone, Copy, Debug)]
pub struct Remark<'a, const W: usize> {
    #[doc(hidden)]
    pub code: &'static str,
    /// `{nodes}`: the nodes concerned.
    #[doc(hidden)]
    pub nodes: NodeSet<W>,
    /// `{by}`: the nodes that acted.
    #[doc(hidden)]
    pub by: NodeSet<W>,
    /// `{about}`: a resource or a virtual IP.
    #[doc(hidden)]
    pub about: &'a str,
}

impl<'a, const W: usize> Remark<'a, W> {
    #[doc(hidden)]
    pub fn new(code: &'static str, nodes: NodeSet<W>) -> Self {
        Remark {
            code,
            nodes,
            by: NodeSet::EMPTY,
            about: "",
        }
    }

    /// A remark if several nodes hold a role that is meant for one.
    #[doc(hidden)]
    pub fn if_several(code: &'static str, holders: NodeSet<W>) -> Option<Self> {
        (holders.len() > 1).then(|| Remark::new(code, holders))
    }

    #[doc(hidden)]
    pub fn by(self, by: NodeSet<W>) -> Self {
        Remark { by, ..self }
    }

    #[doc(hidden)]
    pub fn about(self, about: &'a str) -> Self {
        Remark { about, ..self }
    }
}

/// The questions that a timeline asks of an automaton.
pub trait Narrator<const W: usize> {
    /// The fencing that the expiry of one of its timers has carried out.
    fn fencing(
        &self,
        _timer: Timer,
        _before: &State<W>,
        _after: &State<W>,
    ) -> Option<Remark<'_, W>> {
        None
    }

    /// The exclusive roles that have too many holders. If there are none, the timeline looks for
    /// independent writers in the automaton's [flows](super::Replication::flows).
    fn split_brains(&self, _state: &State<W>) -> Vec<Remark<'_, W>> {
        Vec::new()
    }

    /// Where it sends writes while another automaton has several `primaries`.
    fn routing(&self, _primaries: NodeSet<W>, _state: &State<W>) -> Option<Remark<'_, W>> {
        None
    }

    /// The nodes on which it is going to start this process without an operator.
    fn restarts(&self, _process: &str, _state: &State<W>) -> NodeSet<W> {
        NodeSet::EMPTY
    }

    /// A reason for timelines only. Unlike [`Automaton::reasons`](super::Automaton::reasons), it
    /// has no part in the attribution of downtime.
    fn further_reason(&self, _step: &Step<'_, W>) -> Option<Reason<'_, W>> {
        None
    }
}
