//! Fence devices.

use super::{Writer, agent, is_fence_device};
use crate::configuration::amount::{self, Unit};
use crate::configuration::draft::{Draft, Part, Protocol, quoted};
use crate::configuration::intake::label;
use crate::configuration::machines::free_name;
use crate::configuration::site::File;
use crate::configuration::syntax::shape::contains_any;
use std::collections::BTreeSet;

/// Parts of the names of agents that ask a controller inside the machine.
const ON_BOARD: [&str; 8] = [
    "ipmi", "ilo", "drac", "imm", "redfish", "rsa", "ribcl", "amt",
];

fn sbd_file<'a>(draft: &Draft<'a>) -> Option<&'a File> {
    draft.site.files().find(|file| file.format.name == "sbd")
}

pub(super) fn report_unused_sbd(draft: &mut Draft<'_>) {
    if let Some(file) = sbd_file(draft).filter(|file| file.root.used_as().is_none()) {
        draft.assume_about("sbd-unused", label(file.path()));
    }
}

impl Writer<'_, '_> {
    /// The timeouts of SBD, if the cluster fences with it.
    pub(super) fn write_watchdog(&self, draft: &Draft<'_>, protocol: &mut Protocol) {
        let sbd = sbd_file(draft).map(|file| &file.root);
        let reset = sbd.and_then(|sbd| sbd.get("SBD_WATCHDOG_TIMEOUT"));
        let wait = self
            .configuration
            .setting("property", &["stonith-watchdog-timeout"]);
        let wait = wait.filter(|item| item.seconds().is_some_and(|time| time > 0.0));
        let mut devices = self.configuration.of("primitive");
        if wait.is_some() || devices.any(|one| agent(one).contains("sbd")) {
            protocol.time("stonith_watchdog_timeout", wait);
            protocol.time("sbd_watchdog_timeout", reset);
            if let Some(sbd) = sbd {
                sbd.used(format!("protocol.{}", self.name));
            }
        }
    }

    /// What the nodes are called, where the configuration lists them.
    fn nodes(&self) -> Vec<&str> {
        let nodes = self.configuration.of("node");
        nodes.map(|node| node.name.as_str()).collect()
    }

    pub(super) fn write_fencing(&self, draft: &mut Draft<'_>) {
        let mut names = BTreeSet::new();
        for device in self
            .configuration
            .of("primitive")
            .filter(|item| is_fence_device(item))
        {
            let name = free_name(&device.name, "fence", |name| names.contains(name));
            names.insert(name.clone());
            let header = format!("protocol.{}.stonith.{name}", self.name);
            let mut table = Protocol::part(draft, "pacemaker", &header, "stonith");
            let parameter = |name: &str| device.one("params", name);
            if agent(device).contains("sbd") {
                table.put("agent", quoted("sbd"), &device.place.to_string());
            }
            if !contains_any(agent(device), &ON_BOARD) && !agent(device).contains("sbd") {
                table.put(
                    "shared_power",
                    "false",
                    "works even when the node has no power",
                );
            }
            let lists = ["pcmk_host_list", "hostlist", "hostname", "pcmk_host_map"];
            if let Some(item) = lists.iter().find_map(|name| parameter(name)) {
                let words = item
                    .value
                    .split([' ', ',', ';'])
                    .filter(|word| !word.is_empty());
                let names = words.map(|word| word.split([':', '=']).next().unwrap_or(word));
                let names: Vec<&str> = names.collect();
                // Pacemaker compares names: `a` is not the node `a.example.org`.
                let nodes: Vec<&str> = self.nodes();
                let is_node = |name: &str| nodes.iter().any(|node| node.eq_ignore_ascii_case(name));
                let is_known = |name: &&str| name.contains('$') || is_node(name);
                if nodes.len() > 1 && !names.is_empty() && !names.iter().any(is_known) {
                    draft.assume_about("pacemaker-fences-nothing", name);
                    continue;
                }
                let machines = names.iter().map(|name| draft.machines.meet(name, 0));
                let machines: Vec<usize> =
                    machines.filter(|one| self.machines.contains(one)).collect();
                if !machines.is_empty() && machines.len() < self.machines.len() {
                    let targets = draft.set(&machines);
                    table.from("targets", quoted(&targets), item);
                }
            }
            table.time("pcmk_delay_max", parameter("pcmk_delay_max"));
            table.number("pcmk_reboot_retries", parameter("pcmk_reboot_retries"));
            if let Some(item) = parameter("pcmk_delay_base").or(parameter("delay")) {
                // `node1:5s;node2:0s`: the longest, because one of two has to be later.
                let parts = item
                    .value
                    .split(';')
                    .map(|part| part.rsplit(':').next().unwrap_or(part));
                let seconds = parts.filter_map(|part| amount::seconds(part, Unit::Seconds));
                if let Some(longest) = seconds.reduce(f64::max) {
                    table.from("pcmk_delay_base", quoted(&amount::written(longest)), item);
                }
            }
            device.used(header);
            draft.add(Part::Protocols, table.table);
        }
    }
}
