//! The nodes through which the requests of a service with a `path` pass: from the clients to
//! optional load balancers, to the first servers, and from those to each further service they call.

use super::{MAX_PAIRS, serving};
use quorate_core::automaton::evaluate::Test;
use quorate_core::automaton::{NodeSet, Registry, State};
use quorate_core::scenario::path;

pub(super) struct Route<const W: usize> {
    /// All empty while the service is down.
    pub steps: Vec<NodeSet<W>>,
    /// The index in `steps` of the first servers, which call each further step.
    servers: usize,
}

/// The route of a service whose up-condition is `test`; none if it has no path.
///
/// That condition is a conjunction in any order, so each part is recognised by the signals (named sets
/// of nodes) that it reads:
/// - `entry`: the load balancers;
/// - `target`: the first servers;
/// - `served` (a request gets through the whole path) and `net.clients` (the nodes that clients can
///   reach): requirements on the steps above, which add no step of their own;
/// - none of these: a further service that the first servers call.
pub(super) fn of<const W: usize>(
    service: &str,
    test: &Test<W>,
    state: &State<W>,
    registry: &Registry<W>,
) -> Option<Route<W>> {
    let Test::And(parts) = test else {
        return None;
    };
    let qualified = |name: &str| format!("{}.{name}", path::instance_name(service));
    let reads = |part: &Test<W>, name: &str| {
        let mut signals = Vec::new();
        part.signals(&mut signals);
        registry
            .signal_named(name)
            .is_some_and(|id| signals.contains(&id))
    };
    let [entry, target, served] = ["entry", "target", "served"].map(qualified);
    let balancers = parts.iter().find(|part| reads(part, &entry));
    let servers = parts.iter().find(|part| reads(part, &target))?;
    let path_signals = [entry.as_str(), &target, &served, "net.clients"];
    let calls = parts
        .iter()
        .filter(|part| !path_signals.iter().any(|name| reads(part, name)));
    let steps = balancers.into_iter().chain([servers]).chain(calls);
    Some(Route {
        steps: steps
            .map(|part| serving(part, state, registry).when(test.holds(state)))
            .collect(),
        servers: usize::from(balancers.is_some()),
    })
}

impl<const W: usize> Route<W> {
    /// Who passes requests to whom, after the users have reached the first step. The lab draws a
    /// line for each pair. A step with too many gets no lines, because a selection would suggest
    /// that the other servers are idle.
    pub fn calls(&self) -> Vec<[u16; 2]> {
        let mut pairs = Vec::new();
        for (index, callees) in self.steps.iter().enumerate().skip(1) {
            let callers = self.steps[(index - 1).min(self.servers)];
            for from in callers.when(callers.len() * callees.len() <= MAX_PAIRS) {
                pairs.extend(callees.without(from).iter().map(|to| [from.0, to.0]));
            }
        }
        pairs
    }
}
