//! The configuration of a Consul agent, in JSON or HCL.

use super::{Format, Looks};
use crate::configuration::item::Item;
use crate::configuration::source::Source;
use crate::configuration::syntax::literals;
use std::sync::Arc;

pub const FORMAT: Format = Format {
    name: "consul",
    says: "Consul agent configuration",
    is,
    read: |source| (items(source), Vec::new()),
    apart: false,
    times: &[],
};

/// The options of one `consul agent` in a script, until it is known whether they add an agent.
pub const COMMAND: Format = Format::derived("consul-command", "Consul agent options");

fn items(source: &Arc<Source>) -> Vec<Item> {
    literals::document(&source.text, &source.whole())
}

fn is(looks: &Looks<'_>) -> bool {
    if !looks.name.ends_with(".hcl") && !looks.name.ends_with(".json") {
        return false;
    }
    let items = items(&Source::new("", looks.path, looks.text.to_owned()));
    let has = |keys: &[&str], is_block: bool| {
        items
            .iter()
            .any(|item| keys.contains(&item.key.as_str()) && item.items.is_empty() != is_block)
    };
    // Nomad and Vault have some of the same settings.
    if has(&["server", "client", "consul", "advertise"], true) || looks.name.contains("nomad") {
        return false;
    }
    let is_fragment = has(&["server", "node_name", "datacenter"], false)
        || has(&["performance", "autopilot"], true);
    has(&["bootstrap_expect", "retry_join", "start_join"], false)
        || has(&["data_dir", "datacenter"], false)
            && has(&["server", "node_name", "client_addr", "encrypt"], false)
        || is_fragment && looks.path.contains("consul.d/")
}
