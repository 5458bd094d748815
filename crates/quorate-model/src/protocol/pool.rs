//! Pools: the servers that a load balancer sends requests to, some of which may have failed without
//! its knowledge. The model derives the success share of a service from them.

use crate::automaton::evaluate::{Count, Set};
use crate::automaton::{Nanos, Node, SetId};

/// A signal on which a demand can be placed, and how requests to it fail.
pub struct Pool<const W: usize> {
    pub(crate) signal: SetId,
    pub(crate) members: Members<W>,
}

/// What requests are divided among.
pub(crate) enum Members<const W: usize> {
    /// Servers, of which each load balancer has its own view.
    Servers {
        routes: Vec<Route<W>>,
        /// The signals by which a service says through which load balancers its requests come.
        entrances: Vec<SetId>,
    },
    /// Instances, of which a node may have several.
    Instances { answering: Count<W>, all: Count<W> },
}

/// Where one load balancer sends requests.
pub(crate) struct Route<const W: usize> {
    pub balancer: Node,
    /// Contains the load balancer while it takes requests.
    pub works: Set<W>,
    pub used: Set<W>,
    /// Requests to these servers fail.
    pub failing: Set<W>,
    /// Requests to these servers succeed on another one, after this delay.
    pub late: Vec<(Set<W>, Nanos)>,
}
