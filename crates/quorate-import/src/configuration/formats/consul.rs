//! The configuration of a Consul agent, in JSON or HCL.

use super::{Format, Looks};
use crate::configuration::source::Source;

pub const FORMAT: Format = Format {
    is,
    read: super::plain::document,
    ..Format::named("consul", "Consul agent configuration")
};

/// The options of one `consul agent` in a script, until it is known whether they add an agent.
pub const COMMAND: Format = Format::named("consul-command", "Consul agent options");

fn is(looks: &Looks<'_>) -> bool {
    if !looks.name.ends_with(".hcl") && !looks.name.ends_with(".json") {
        return false;
    }
    let (items, _) = super::plain::document(&Source::new("", looks.path, looks.text.to_owned()));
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
