//! Gray failures (partial ones, such as a lossy link or a slow disk) in the form that the board, the
//! lab's picture of the cluster, draws. A frame is the JSON of one instant of its animation.

use quorate_core::automaton::{Registry, SetId};
use quorate_core::scenario::gray::{Direction, Disk, Effect, GrayFault, Peer, ProcessFault};
use quorate_core::scenario::{CLIENTS, Scenario};
use serde_json::{Value, json};
use std::collections::BTreeMap;

/// The table and key of a frame under which each private set appears.
pub(super) type Entries = BTreeMap<SetId, (&'static str, String)>;

/// Finds the model's sets for two tables of a frame. `gray` has the nodes of each fault. `wired` has
/// the network without its gray failures, so that the board can tell a cut cable from one that is too
/// lossy to use.
pub(super) fn entries<const W: usize>(registry: &Registry<W>, scenario: &Scenario) -> Entries {
    let sets = || registry.sets();
    let name = |id: &SetId| registry.set_info(*id).name.as_str();
    let mut entries = Entries::new();
    let begun = sets().filter(|id| name(id).starts_with("gray.") && name(id).ends_with(".begun"));
    for (index, (fault, begun)) in scenario.gray.faults.iter().zip(begun).enumerate() {
        // The model registers two sets for each fault, one directly after the other: the nodes on which
        // an episode has begun, and those of them on which it is in effect right now.
        let in_effect = SetId(begun.0 + 1);
        // A fault that cycles on and off, like a flapping link, stays marked during its whole episode.
        // Any other is marked only where it is in effect, since it may reach its nodes one by one.
        let id = if fault.effect.cycle().is_some() {
            begun
        } else {
            in_effect
        };
        entries.insert(id, ("gray", index.to_string()));
    }
    // There is one such set for each node, in the order of the nodes.
    let reach = sets().filter(|id| name(id) == "net.wired_reach");
    for (node, id) in reach.enumerate() {
        entries.insert(id, ("wired", node.to_string()));
    }
    let clients = sets().find(|id| name(id) == "net.wired_clients");
    entries.extend(clients.map(|id| (id, ("wired", CLIENTS.to_owned()))));
    entries
}

/// The kind, parameters and targets of a fault, as JSON for the board.
pub fn describe(fault: &GrayFault) -> Value {
    let mut json = match fault.effect {
        Effect::Cut(_) => json!({ "kind": "cut" }),
        Effect::Degrade { loss, delay_s, .. } => {
            json!({ "kind": "degrade", "loss": loss, "delay_s": delay_s })
        }
        Effect::Flap { .. } => json!({ "kind": "flap" }),
        Effect::Disk(Disk::Slow { latency_s }) => {
            json!({ "kind": "disk_slow", "delay_s": latency_s })
        }
        Effect::Disk(Disk::Stalled) => json!({ "kind": "disk_stalled" }),
        Effect::Disk(Disk::Full) => json!({ "kind": "disk_full" }),
        Effect::Pause { cycle: None, .. } => json!({ "kind": "pause" }),
        Effect::Pause { .. } => json!({ "kind": "pauses" }),
        Effect::Process { fault, .. } => json!({ "kind": match fault {
            ProcessFault::FailsToStart => "fail_start",
            ProcessFault::CrashLoop => "crash_loop",
            ProcessFault::Refuses => "refuse",
            ProcessFault::ExpiredCertificate => "expire",
            ProcessFault::BadConfiguration => "misconfigure",
        } }),
    };
    json["nodes"] = json!(fault.nodes);
    json["process"] = json!(fault.effect.process());
    json["direction"] = json!(fault.effect.direction().map(|way| match way {
        Direction::Both => "both",
        Direction::Outgoing => "outgoing",
        Direction::Incoming => "incoming",
    }));
    json["peer"] = match fault.peer {
        Peer::All => Value::Null,
        Peer::Node(node) => node.into(),
        Peer::Clients => CLIENTS.into(),
    };
    json
}
