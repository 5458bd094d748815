//! Tells the `[[node]]` tables of virtual machines from those of physical nodes.

use crate::automaton::Distribution;
use crate::scenario::document::{Item, Value};
use crate::scenario::error::Result;
use crate::scenario::reader::Reader;
use crate::sort::Sort;

pub(super) const HOSTS: &str = "hosts";
/// The keys that only a VM has.
const OF_VMS: [&str; 9] = [
    "replicate_every",
    "priority",
    "anti_affinity",
    "restart_after",
    "manager",
    "migrate",
    "failback",
    "storage",
    "storage_timeout",
];
/// The keys that only a physical node has.
const OF_SERVERS: [&str; 4] = ["overcommit", "zones", "regions", "beta"];
pub(super) const SIZES: [&str; 2] = ["memory", "cores"];

/// Assumed: the boot of a guest, which has no firmware to test.
pub(super) const BOOT: Distribution = Distribution::Deterministic { value: 30.0 };

pub(super) fn is_vm(table: &Item) -> bool {
    table.child(HOSTS).is_some()
}

/// Moves the tables of VMs behind the others, so that `nodes=N` and every analysis find the
/// physical nodes first.
pub(super) fn put_last(scenario: &mut Item) {
    if let Some(Value::Array(tables)) = scenario.at_mut("node").map(|list| &mut list.value) {
        tables.order_by_key(is_vm);
    }
}

/// Accepts these keys in a `[[node]]` table, and refuses those of the other kind of node.
pub(super) fn check_keys(table: &Reader<'_>) -> Result<()> {
    let present = |keys: &[&'static str]| {
        Vec::from_iter(keys.iter().filter_map(|key| Some((*key, table.item(key)?))))
    };
    let (of_vms, of_servers, _) = (present(&OF_VMS), present(&OF_SERVERS), present(&SIZES));
    let (misplaced, kind, help) = match table.item(HOSTS) {
        Some(_) => (of_servers, "hosts", "move it to the table of its hosts"),
        None => (
            of_vms,
            "virtual machines",
            "add hosts = \"GROUP\" to run these nodes on another group",
        ),
    };
    misplaced.first().map_or(Ok(()), |(key, item)| {
        let message = format!("`{key}` applies only to {kind}");
        Err(item.error(message, "does not apply").help(help))
    })
}
