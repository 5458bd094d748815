//! Pools: the servers that a load balancer sends requests to, some of which may have failed without
//! its knowledge. The model derives the success share of a service from them.

use crate::automaton::evaluate::{Count, Set};
use crate::automaton::{Nanos, Node, SetId};
use crate::world::process::ProcessSignals;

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
        /// The signals by which a service says through which load balancers its requests come. The first
        /// implies that they have a server.
        entrances: Vec<SetId>,
        forwarding: Forwarding,
    },
    /// Instances, of which a node may have several.
    Instances { answering: Count<W>, all: Count<W> },
}

/// What load balancers do with a connection.
#[derive(Clone, Default)]
pub(crate) struct Forwarding {
    /// The name of their protocol instance.
    pub name: String,
    /// None for a library inside the application.
    pub process: Option<ProcessSignals>,
    /// The wait for a silent server before a retry on another, if there is one. A refusal is retried at once.
    pub detour: Option<Nanos>,
    /// The pause before they try a server again that has refused a connection.
    pub retry_pause: Option<Nanos>,
    pub retries: u64,
    /// Whether a retry can leave a server that has been marked down, if need be for one of the `backups`.
    pub redispatches: bool,
    pub backups: Vec<Node>,
    /// The servers of the pool whose requests all go to another one.
    pub bypassed: Option<SetId>,
    /// How long they wait for one server to accept a connection, retries included, and to answer on it.
    pub connect_timeout: Option<Nanos>,
    pub server_timeout: Option<Nanos>,
}

/// Where one load balancer sends requests.
#[derive(Clone)]
pub(crate) struct Route<const W: usize> {
    pub balancer: Node,
    /// Contains the load balancer while it takes requests.
    pub works: Set<W>,
    pub used: Set<W>,
    /// Requests to these servers fail.
    pub failing: Set<W>,
    /// Requests to these servers succeed on another one, after this delay.
    pub late: Option<(Set<W>, Nanos)>,
    /// Servers that it cannot use, although they may work and be reachable.
    pub unusable: Set<W>,
    /// Servers whose open connections it does not close.
    pub kept: Set<W>,
}
