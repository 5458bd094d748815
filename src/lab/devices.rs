//! What the board draws beside the machines: virtual IPs and fence devices.

use quorate_core::data::{operations, words};
use quorate_core::scenario::{ProtocolSpec, Scenario};
use serde_json::{Value, json};

/// The signal of the nodes that hold the virtual IP of a protocol, if it has one.
pub(super) fn address(spec: &ProtocolSpec) -> Option<&str> {
    spec.parameters
        .text_if_any(operations::of(&spec.kind).signal.as_ref()?)
}

/// Each virtual IP, with the signal of the nodes that hold it.
pub(super) fn addresses(scenario: &Scenario) -> Vec<Value> {
    let held =
        |spec: &ProtocolSpec| Some(json!({ "protocol": spec.name, "signal": address(spec)? }));
    scenario.protocols.iter().filter_map(held).collect()
}

/// For each protocol that has fence devices: its nodes, and the signals of those being fenced and fenced.
pub(super) fn fences(scenario: &Scenario) -> Vec<Value> {
    let mut all = Vec::new();
    for spec in &scenario.protocols {
        let daemons = words::of(&spec.kind).daemons.iter();
        for fence in daemons.filter_map(|daemon| daemon.fence.as_ref()) {
            if !spec.parameters.names(&fence.devices).is_empty() {
                let [during, after] =
                    [&fence.during, &fence.after].map(|signal| format!("{}.{signal}", spec.name));
                all.push(json!({ "nodes": spec.nodes, "during": during, "after": after }));
            }
        }
    }
    all
}
