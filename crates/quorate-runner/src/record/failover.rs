//! The failover time of a service, as `experiments::failover` measures it. Its field names are JSON keys.

use super::crash_outages::{CrashOutages, FailoverFigures};
use serde::{Deserialize, Serialize};

/// Seconds from the crash of the active node until the service works again. The figures are None if
/// the design cannot fail over.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct FailoverTime {
    /// The median.
    pub p50: Option<f64>,
    /// The 99th percentile, if enough failovers were simulated.
    pub p99: Option<f64>,
    /// The simulated failovers behind them.
    pub count: u64,
    /// The mean.
    pub mean: Option<f64>,
    /// The mean, split by what the service waited for.
    pub phases: Option<FailoverPhases>,
    /// The share of the crashes of the active node that end in a failover.
    pub success_rate: Option<f64>,
}

/// The mean seconds of a failover in each phase. They add up to the mean failover time.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct FailoverPhases {
    /// Until the cluster treats the node as lost.
    pub detection: f64,
    /// Agreeing on the membership and on a successor.
    pub election: f64,
    /// Making sure that the lost node has stopped.
    pub fencing: f64,
    /// Promoting the successor, or starting the service on it.
    pub promotion: f64,
    /// Until clients, proxies and load balancers use it.
    pub redirection: f64,
    /// Waits that belong to none of these.
    pub other: f64,
}

/// What crashes of single nodes do to one service.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Crashes {
    /// The times of the crashes that end in a failover, with every uncertain input at its central
    /// value.
    #[serde(flatten)]
    pub failover: FailoverTime,
    /// The figures of all crashes, including those that need an operator or a repair, with the
    /// uncertain inputs drawn from their ranges. None in the results of earlier releases.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub expected: Option<FailoverFigures>,
    /// The crashes behind `expected`.
    #[serde(skip)]
    pub outages: CrashOutages,
    /// In a design with several tiers, the one that fails over slowest, or not at all.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tier: Option<String>,
    /// The crashes of the active node; 0 if no node can be replaced.
    #[serde(skip)]
    pub count: u64,
    /// Whether the design itself has a fatal crash: one that leaves the service down even with the
    /// random failures of failovers switched off. Such a design does not tolerate the loss of a node.
    #[serde(skip)]
    pub is_any_fatal: bool,
    /// The failover times in seconds, ascending.
    #[serde(skip)]
    pub times_s: Vec<f64>,
}
