//! The results of commands that only print a host's own name or address.

use super::filters::UNKNOWN;
use super::scope::Scope;
use crate::configuration::syntax::shape::contains_any;
use serde_json::{Value, json};

const PRINT_ADDRESS: [&str; 5] = ["hostname -i", "ip a", "ip -4 a", "ip -o -4 a", "ifconfig"];

/// Sets the variable that a task registers, if its value follows from the inventory.
pub(super) fn set(task: &Value, command: &str, scope: &Scope) -> Option<()> {
    let name = task["register"].as_str()?;
    let command = command.trim().to_lowercase();
    let is_extracted = contains_any(&command, &["hostname", "awk", "cut"]);
    let is_address = contains_any(&command, &["hostname", "inet"])
        && PRINT_ADDRESS.iter().any(|start| command.starts_with(start));
    let fact = match command.as_str() {
        "hostname" | "hostname -s" => "{{ ansible_hostname }}",
        "hostname -f" | "hostname --fqdn" => "{{ ansible_fqdn }}",
        _ if is_address && is_extracted => "{{ ansible_default_ipv4.address }}",
        _ => "",
    };
    // Any other result replaces an earlier one under the same name.
    let result = match fact {
        "" => UNKNOWN.into(),
        _ => json!({ "stdout": fact, "stdout_lines": [fact], "rc": 0 }),
    };
    scope.set(name, result);
    Some(())
}
