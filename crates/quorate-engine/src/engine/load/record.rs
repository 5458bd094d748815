//! Load results of one replication. See `docs/contributing/algorithms.md`.

use super::chart::NODE_COLUMNS;
pub use super::served::Served;

/// A disruption of a service. It starts when the service is not fully up or a serving node is
/// overloaded, and ends when neither holds and the backlog has drained.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Disruption {
    /// Requests that failed.
    pub failed: f64,
    /// Requests that were served late.
    pub delayed: f64,
    /// Peak backlog, in requests.
    pub queued: f64,
}

/// One demand in one replication.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct DemandRecord {
    /// Requests that arrived.
    pub requests: f64,
    /// Requests that failed.
    pub failed: f64,
    /// Requests that were served late.
    pub delayed: f64,
    /// Total waiting time of all requests, in seconds.
    pub waited_s: f64,
    /// Completed disruptions.
    pub troubles: Vec<Disruption>,
    /// Requests that failed, by the month in which they arrived.
    pub failed_by_month: Vec<f64>,
    /// Requests that failed or missed the latency objective, if there is one.
    pub missed: f64,
    /// `missed` by month; empty without an objective.
    pub missed_by_month: Vec<f64>,
    /// The response times of the served requests.
    pub served: Served,
}

/// One node in one replication.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct NodeRecord {
    /// Utilisation of processors and of memory, integrated over time, in seconds.
    pub busy_s: [f64; NODE_COLUMNS],
    /// Largest utilisation of processors and of memory.
    pub peak: [f64; NODE_COLUMNS],
}

/// The load of one replication.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct LoadRecord {
    /// The demands, in the order of the services.
    pub demands: Vec<DemandRecord>,
    /// The nodes that can serve requests, in node order.
    pub nodes: Vec<NodeRecord>,
    /// Time in which a node is above the utilisation limit, in seconds.
    pub above_limit_s: f64,
    /// Time in which a node is overloaded, in seconds.
    pub overload_s: f64,
}
