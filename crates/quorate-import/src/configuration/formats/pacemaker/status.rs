//! The output of `pcs status`, `crm status` and `crm_mon`, as the configuration that it suggests.

use super::super::Reading;
use crate::configuration::item::Item;
use crate::configuration::limits::Limited;
use crate::configuration::source::{Place, Source};
use crate::configuration::syntax::shape::is_among;
use std::collections::BTreeMap;
use std::sync::Arc;

/// The limit on the lines of a report.
const MAX_LINES: usize = 2000;

#[derive(Default)]
struct Status {
    items: Vec<Item>,
    /// The indentation and index of the group or clone that is being listed.
    parent: Option<(usize, usize)>,
    /// By node, the resources and promoted instances that run only there.
    placed: BTreeMap<String, Vec<Item>>,
}

pub fn read(source: &Arc<Source>) -> Reading {
    let (mut status, mut start, mut reports) = (Status::default(), 0, 0);
    for line in source
        .text
        .split_inclusive('\n')
        .at_most(MAX_LINES, "lines of Pacemaker's status")
    {
        let place = Place::new(source, start..start + line.trim_end().len());
        start += line.len();
        reports += usize::from(line.contains("Current DC:"));
        // Later reports usually show a failover test.
        if reports == 1 {
            status.add_line(line, &place);
        }
    }
    (status.finish(), Vec::new())
}

fn primitive(id: &str, agent: &str, place: &Place) -> Item {
    let monitor = Item::at("op", "", place).named("monitor");
    Item::at("primitive", &agent.replace("::", ":"), place)
        .named(id)
        .with(vec![monitor])
}

impl Status {
    fn add_line(&mut self, line: &str, place: &Place) {
        let text = line.trim_start_matches([' ', '\t', '*']);
        let indent = line.len() - text.len();
        self.parent.take_if(|(outer, _)| indent <= *outer);
        let words = text.split(|c: char| c.is_whitespace() || "[]()".contains(c));
        let words = words.map(|word| word.trim_end_matches(':'));
        let words = Vec::from_iter(words.filter(|word| !word.is_empty()));
        let node = |name: &&str| Item::at("node", "", place).named(name);
        match &words[..] {
            ["Online" | "OFFLINE", names @ ..] if text.contains(": [") => {
                self.items.extend(names.iter().map(node));
            }
            ["Node", name, state @ ..]
                if state
                    .iter()
                    .any(|one| is_among(one, "online offline standby maintenance")) =>
            {
                self.items.push(node(name));
            }
            ["Resource", "Group", id] if self.parent.is_none() => {
                self.open(indent, Item::at("group", "", place).named(id));
            }
            [kind @ ("Clone" | "Master/Slave"), "Set", id, of, rest @ ..] => {
                let is_plain = *kind == "Clone" && !rest.contains(&"promotable");
                // The agent of a clone is not shown.
                let is_disk = !is_plain && of.to_lowercase().contains("drbd");
                self.items
                    .push(primitive(of, if is_disk { "drbd" } else { of }, place));
                let key = if is_plain { "clone" } else { "ms" };
                self.open(indent, Item::at(key, of, place).named(id));
            }
            ["Masters" | "Promoted", nodes @ ..] => self.promote(nodes, place),
            [id, agent, state @ ..] if is_agent(agent) && !state.contains(&"disabled") => {
                self.add_resource(primitive(id, agent, place), state);
            }
            _ => {}
        }
    }

    fn open(&mut self, indent: usize, parent: Item) {
        self.parent = Some((indent, self.items.len()));
        self.items.push(parent);
    }

    fn promote(&mut self, nodes: &[&str], place: &Place) {
        let Some((_, index)) = self.parent else {
            return;
        };
        let clone = &mut self.items[index];
        if clone.key == "group" {
            return;
        }
        // A promoted instance proves that its clone is promotable.
        "ms".clone_into(&mut clone.key);
        if let [node] = nodes {
            let member = Item::at("member", &format!("{}:Promoted", clone.name), place);
            self.placed
                .entry((*node).to_owned())
                .or_default()
                .insert(0, member);
        } else {
            let count = nodes.len().to_string();
            clone
                .items
                .push(Item::at("meta", &count, place).named("promoted-max"));
        }
    }

    fn add_resource(&mut self, resource: Item, state: &[&str]) {
        // A repeated line would colocate a resource with itself.
        let in_clone = self
            .parent
            .is_some_and(|(_, index)| self.items[index].key != "group");
        if !in_clone
            && self
                .items
                .iter()
                .any(|one| one.is("primitive") && one.name == resource.name)
        {
            return;
        }
        let mut is_leading = !resource.value.starts_with("stonith:");
        if let Some((_, index)) = self.parent {
            let parent = &mut self.items[index];
            if parent.key != "group" {
                if let ["Master" | "Promoted", node, ..] = state {
                    self.promote(&[node], &resource.place);
                }
                return;
            }
            is_leading &= parent.value.is_empty();
            parent.value.extend([&resource.name, " "]);
        }
        if is_leading && let ["Started", node, ..] = state {
            let member = Item::at("member", &resource.name, &resource.place);
            self.placed
                .entry((*node).to_owned())
                .or_default()
                .push(member);
        }
        self.items.push(resource);
    }

    /// Keeps together what runs on one node, and turns fencing off if it runs without a device.
    fn finish(mut self) -> Vec<Item> {
        for members in self.placed.values() {
            for member in &members[1..] {
                let pair = vec![member.clone(), members[0].clone()];
                self.items
                    .push(Item::at("colocation", "", &member.place).with(pair));
            }
        }
        let has_device = self
            .items
            .iter()
            .any(|one| one.value.starts_with("stonith:"));
        if let Some(first) = self.items.first().filter(|_| !has_device) {
            let off = Item::at("property", "false", &first.place).named("stonith-enabled");
            self.items.push(off);
        }
        self.items
    }
}

fn is_agent(word: &str) -> bool {
    word.split_once(':')
        .is_some_and(|(class, _)| is_among(class, "ocf lsb systemd service stonith heartbeat"))
}
