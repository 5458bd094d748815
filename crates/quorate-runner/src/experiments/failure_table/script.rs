//! The failures in the table of a decision record (a report on a chosen design), and the fault scripts that inject
//! them.

use quorate_core::scenario::Scenario;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

/// The time of the first fault, by which a cluster is running.
const FIRST_S: f64 = 60.0;
/// The time of a fault during patching, by which the patched server has shut down.
const SECOND_S: f64 = 600.0;
/// The end of every script: a day, which holds the daily peak and slow recoveries.
const UNTIL_S: f64 = 86_400.0;

/// What goes wrong. Variant and field names are JSON keys.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "kind", rename_all = "snake_case")]
pub enum DrilledFailure {
    /// A server loses power for good. It is `in_use` if its loss does much more harm than that of its peers, as
    /// with a primary.
    Server { server: String, in_use: bool },
    /// The same while another is shut down, which then starts again.
    DuringPatching { server: String, patched: String },
    /// A server is cut off from the others for a while.
    Partition { server: String },
    /// A site loses power for good.
    Site { site: String },
    /// All servers lose power for a while.
    AllServers,
}

impl DrilledFailure {
    /// How long a temporary failure lasts.
    pub const LASTS_S: f64 = 600.0;

    /// A name for its script, which is safe in a file name.
    pub fn id(&self) -> &'static str {
        match self {
            DrilledFailure::Server { .. } => "server",
            DrilledFailure::DuringPatching { .. } => "patching",
            DrilledFailure::Partition { .. } => "partition",
            DrilledFailure::Site { .. } => "site",
            DrilledFailure::AllServers => "all-servers",
        }
    }

    pub(super) fn is_permanent(&self) -> bool {
        matches!(
            self,
            DrilledFailure::Server { .. } | DrilledFailure::Site { .. }
        )
    }

    /// The fault script as TOML. It names physical machines only, because virtual machines share the fate of their
    /// hosts.
    pub(super) fn script(&self, scenario: &Scenario) -> String {
        // The physical machines come first among the nodes.
        let machines = scenario.nodes[..scenario.machines()].iter();
        let machines = Vec::from_iter(machines.map(|node| &node.name));
        let on = |at_s, action: &str, nodes: &[&String]| {
            fault(at_s, json!({ "do": action, "nodes": nodes }))
        };
        let faults = match self {
            DrilledFailure::Server { server, .. } => on(FIRST_S, "power_off", &[server]),
            DrilledFailure::DuringPatching { server, patched } => [
                on(FIRST_S, "stop", &[patched]),
                on(SECOND_S, "power_off", &[server]),
                on(SECOND_S + Self::LASTS_S, "start", &[patched]),
            ]
            .concat(),
            DrilledFailure::Partition { server } => {
                let cut = if machines.len() == scenario.nodes.len() {
                    let others = Vec::from_iter(machines.iter().filter(|name| **name != server));
                    json!({ "do": "partition", "groups": [[server], others] })
                } else {
                    // A partition would put the virtual machines, which it does not list, on a side of their own. A
                    // cut with `carrier` drops the server's packets but leaves its link up, so that it looks like a
                    // partition and not like a pulled cable.
                    json!({ "do": "cut", "nodes": [server], "carrier": true })
                };
                fault(FIRST_S, cut) + &fault(FIRST_S + Self::LASTS_S, json!({ "do": "heal" }))
            }
            DrilledFailure::Site { site } => {
                let sites = scenario.sites().into_iter();
                let members = sites
                    .filter(|it| it.name == *site)
                    .flat_map(|it| it.members);
                let names = Vec::from_iter(members.filter_map(|node| machines.get(node).copied()));
                on(FIRST_S, "power_off", &names)
            }
            DrilledFailure::AllServers => {
                on(FIRST_S, "power_off", &machines)
                    + &on(FIRST_S + Self::LASTS_S, "start", &machines)
            }
        };
        format!("until = \"{UNTIL_S}s\"\n{faults}")
    }
}

/// Formats a `[[fault]]` table. Its values have the same syntax in TOML as in JSON.
fn fault(at_s: f64, fields: Value) -> String {
    let fields = fields.as_object().into_iter().flatten();
    let lines = String::from_iter(fields.map(|(key, value)| format!("{key} = {value}\n")));
    format!("\n[[fault]]\nat = \"{at_s}s\"\n{lines}")
}
