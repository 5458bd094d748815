//! Outages as a file records them, and the cleaned history of a fleet.
//!
//! Times are seconds since 1970-01-01 00:00 UTC.

use crate::diagnostic::Diagnostic;

/// One outage of one node.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Outage {
    /// Index of the node's name.
    pub node: u32,
    pub start_s: f64,
    pub end_s: f64,
    /// Whether it had not ended when the observation did: its length is then a lower bound.
    pub is_open: bool,
    /// Index of the cause's name, if one is recorded.
    pub cause: Option<u32>,
    /// Whether it is planned work.
    pub is_planned: bool,
    /// The fraction of the service that was affected: 1 for a node, less on a status page.
    pub severity: f32,
}

impl Outage {
    /// An unplanned outage without a known cause.
    pub(super) fn failure(node: u32, start_s: f64, end_s: f64) -> Outage {
        Outage {
            node,
            start_s,
            end_s,
            is_open: end_s.is_infinite(),
            cause: None,
            is_planned: false,
            severity: 1.0,
        }
    }
}

/// A time in which nothing is known about a node. It is neither uptime nor downtime.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Unobserved {
    pub node: u32,
    pub from_s: f64,
    pub to_s: f64,
}

/// What one file says, before it is cleaned. An open outage has an infinite end.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Record {
    /// The nodes that it names. The record of a whole service has one.
    pub nodes: Vec<String>,
    pub causes: Vec<String>,
    pub outages: Vec<Outage>,
    /// Whether `nodes` includes those that never failed, as in a query of monitoring data.
    pub lists_all_nodes: bool,
    /// Whether it is the record of a whole service, such as a status page.
    pub is_service: bool,
    /// The period that it covers, if the file itself tells.
    pub period_s: Option<(f64, f64)>,
    /// Gaps within that period.
    pub unobserved: Vec<Unobserved>,
    /// Assumptions that were made, and rows that were left out.
    pub diagnostics: Vec<Diagnostic>,
}

/// The outages of a fleet in one period.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct History {
    /// The number of nodes, including those that never failed.
    pub fleet: usize,
    /// The names of the first nodes of the fleet; the others have no outage and no known name.
    pub nodes: Vec<String>,
    pub causes: Vec<String>,
    pub from_s: f64,
    pub to_s: f64,
    /// Sorted by start. Those of one node do not overlap, and each ends by `to_s`. One that began
    /// before `from_s` keeps its start: it is downtime of this period, but not a failure in it.
    pub outages: Vec<Outage>,
    /// Gaps within the period. A node's gaps overlap neither each other nor its outages.
    pub unobserved: Vec<Unobserved>,
    /// Whether it is the record of a whole service, such as a status page.
    pub is_service: bool,
    pub diagnostics: Vec<Diagnostic>,
}

impl History {
    /// The time without observation, summed over the nodes.
    pub fn unobserved_s(&self) -> f64 {
        let lengths = self.unobserved.iter().map(|gap| gap.to_s - gap.from_s);
        lengths.fold(0.0, |sum, length| sum + length)
    }

    /// The history of a part of the period. Outages that outlast it become open.
    pub fn between(&self, from_s: f64, to_s: f64) -> History {
        let overlaps = |outage: &&Outage| {
            outage.start_s < to_s && (outage.start_s >= from_s || outage.end_s > from_s)
        };
        let censored = |outage: &Outage| Outage {
            end_s: outage.end_s.min(to_s),
            is_open: outage.is_open || outage.end_s > to_s,
            ..*outage
        };
        let clipped = self.unobserved.iter().map(|gap| Unobserved {
            from_s: gap.from_s.max(from_s),
            to_s: gap.to_s.min(to_s),
            ..*gap
        });
        History {
            nodes: self.nodes.clone(),
            causes: self.causes.clone(),
            from_s,
            to_s,
            outages: self.outages.iter().filter(overlaps).map(censored).collect(),
            unobserved: clipped.filter(|gap| gap.from_s < gap.to_s).collect(),
            diagnostics: Vec::new(),
            ..*self
        }
    }
}
