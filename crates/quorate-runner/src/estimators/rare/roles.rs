//! Cut sets for every placement of roles. A *cut set* is a set of failures that together stop a
//! service. Importance splitting clones a run that comes close to one.
//!
//! The cut-set search starts from the initial state, in which the first node is the master and the pods
//! run on the first workers. After a failover other nodes matter. Where roles stay where a failover has
//! put them, the cut sets are therefore repeated for all *peers*, the nodes that run the same
//! protocols. A set that is no cut set in the state at hand costs clones but adds no bias.
//!
//! See docs/contributing/algorithms.md#importance-splitting.

use quorate_core::automaton::{Node, NodeSet, Timer};
use quorate_core::grouping::group_entry;
use quorate_core::scenario::Scenario;
use quorate_core::sort::Sort;
use quorate_engine::engine::branch::{CutLimits, Event};
use quorate_engine::engine::loss;
use quorate_model::model::Model;

/// Nodes that run the same protocols, each with the event of its failure.
type Peers = Vec<(Node, Event)>;

/// For each group of peers, the failover of at most this many nodes is simulated to see whether roles
/// move. Each probe costs a simulation, and one moved role is enough.
const PROBES: usize = 4;

/// The random seed of the probes. Any fixed one serves, as long as the runs that are compared share it.
const PROBE_SEED: u64 = 0;

/// The cut sets and their images under exchanges of peers, the shortest first.
pub(super) fn for_every_placement<const W: usize>(
    cuts: &[Vec<Event>],
    scenario: &Scenario,
    model: &Model<W>,
) -> Vec<Vec<Event>> {
    let mut all = cuts.to_vec();
    for peers in peer_groups(scenario, model) {
        let more = with_exchanges(&all, &peers);
        if more.len() > all.len() && roles_move(cuts, &peers, model) {
            all = more;
        }
    }
    all.order_by_key(Vec::len);
    all
}

/// Groups the nodes by the protocols that they run. Nodes that run none or never fail are left out.
fn peer_groups<const W: usize>(scenario: &Scenario, model: &Model<W>) -> Vec<Peers> {
    let mut groups: Vec<(Vec<bool>, Peers)> = Vec::new();
    let registry = model.registry();
    for (timer, stream) in registry.timer_streams().iter().enumerate() {
        // The stream "fate" of a node draws its time to failure.
        if stream.purpose != "fate" {
            continue;
        }
        let Some(node) = registry.node_named(&stream.component) else {
            continue;
        };
        let event = Event {
            timer: Timer(timer as u32),
            mean_s: scenario.nodes[node.index()].failure.mean(),
        };
        let protocols = scenario.protocols.iter();
        let runs: Vec<bool> = protocols
            .map(|spec| spec.nodes.contains(&node.index()))
            .collect();
        if !runs.contains(&true) || !event.mean_s.is_finite() {
            continue;
        }
        group_entry(&mut groups, runs).push((node, event));
    }
    groups.into_iter().map(|(_, peers)| peers).collect()
}

/// Adds the sets that come from replacing one peer by another, again and again, up to the number
/// of cut sets that a search may return.
fn with_exchanges(cuts: &[Vec<Event>], peers: &Peers) -> Vec<Vec<Event>> {
    let has = |cut: &[Event], event: &Event| cut.iter().any(|item| item.timer == event.timer);
    let failures: Vec<Event> = peers.iter().map(|(_, event)| *event).collect();
    let mut all = cuts.to_vec();
    let mut next = 0;
    while let Some(cut) = all.get(next).cloned() {
        next += 1;
        for index in (0..cut.len()).filter(|index| has(&failures, &cut[*index])) {
            for other in failures.iter().filter(|other| !has(&cut, other)) {
                if all.len() >= CutLimits::default().cuts {
                    return all;
                }
                let mut image = cut.clone();
                image[index] = *other;
                // A set that contains a known cut set is not minimal, and adds nothing.
                if !(all.iter()).any(|set| set.iter().all(|event| has(&image, event))) {
                    all.push(image);
                }
            }
        }
    }
    all
}

/// Whether the loss and return of a peer that is in a cut set leaves the cluster in another state.
fn roles_move<const W: usize>(cuts: &[Vec<Event>], peers: &Peers, model: &Model<W>) -> bool {
    // A simulation that fails, as when the software never settles, gives None, which is compared like a
    // state. The answer only steers the cloning, so a wrong one costs work or precision but adds no
    // bias.
    let after = |lost| loss::after_return(model, lost, PROBE_SEED).ok();
    let untouched = after(NodeSet::EMPTY);
    peers
        .iter()
        .filter(|(_, failure)| {
            cuts.iter()
                .flatten()
                .any(|item| item.timer == failure.timer)
        })
        .take(PROBES)
        .any(|(node, _)| after(NodeSet::single(*node)) != untouched)
}
