//! The CIB: XML, as `cibadmin --query` prints it and reports of a cluster contain it.

use super::super::Reading;
use crate::configuration::item::Item;
use crate::configuration::source::{Place, Problem, Source};
use roxmltree::{Document, Node};
use std::collections::HashSet;
use std::sync::Arc;

/// What may stand in `<resources>`.
const RESOURCES: [&str; 6] = [
    "primitive",
    "template",
    "group",
    "clone",
    "master",
    "bundle",
];

pub fn read(source: &Arc<Source>) -> Reading {
    let mut problems = Vec::new();
    let text = source.text.as_str();
    let (items, error) = match Document::parse(text) {
        Ok(document) => (items(&document, source, &mut problems), None),
        Err(error) => {
            // What is whole before the place where the file ends is read.
            let closed = closed(text);
            let document = Document::parse(&closed);
            let found = document.map(|document| items(&document, source, &mut problems));
            (found.unwrap_or_default(), Some(error))
        }
    };
    if let Some(error) = error {
        let at = source.at(
            error.pos().row as usize,
            (error.pos().col as usize).saturating_sub(1),
        );
        let at = at.min(text.trim_end().len());
        let message = format!("invalid or truncated XML: {error}");
        problems.push(Problem::new(Place::new(source, at..at), message));
    }
    (items, problems)
}

/// The text up to its last whole tag, with the ends of all elements that are open there.
fn closed(text: &str) -> String {
    let mut open: Vec<&str> = Vec::new();
    let mut end = 0;
    let mut at = 0;
    while let Some(from) = text[at..].find('<').map(|found| at + found) {
        let rest = &text[from..];
        let close = if rest.starts_with("<!--") { "-->" } else { ">" };
        let Some(length) = rest.find(close).map(|found| found + close.len()) else {
            break;
        };
        let tag = &rest[1..length - 1];
        let name = tag
            .trim_start_matches('/')
            .split(|c: char| c.is_whitespace() || c == '/')
            .next();
        if tag.starts_with('/') {
            if open.pop() != name {
                break;
            }
        } else if !tag.starts_with(['!', '?']) && !tag.ends_with('/') {
            open.extend(name);
        }
        at = from + length;
        end = at;
    }
    let ends = open.iter().rev().map(|name| format!("</{name}>"));
    text[..end].to_owned() + &ends.collect::<String>()
}

fn items(document: &Document<'_>, source: &Arc<Source>, problems: &mut Vec<Problem>) -> Vec<Item> {
    let reader = Reader { source };
    let mut found = Vec::new();
    let mut ids = HashSet::new();
    for node in document.descendants().filter(Node::is_element) {
        // What the cluster is doing is no configuration.
        if node.ancestors().any(|above| above.has_tag_name("status")) {
            continue;
        }
        let id = node.attribute("id").unwrap_or_default();
        let mut wrong = |message: String| {
            let place = Place::new(source, reader.begin(node));
            problems.push(Problem::new(place, message));
        };
        // The only elements with an id that others may have as well.
        let refers = ["obj_ref", "resource_ref"]
            .iter()
            .any(|tag| node.has_tag_name(*tag));
        if !id.is_empty() && !refers && !ids.insert(id) {
            wrong(format!("duplicate id {id}: Pacemaker rejects this"));
        }
        let in_resources = node
            .parent()
            .is_some_and(|above| above.has_tag_name("resources"));
        if in_resources && !RESOURCES.contains(&node.tag_name().name()) {
            let tag = node.tag_name().name();
            wrong(format!("<{tag}> is not a resource: Pacemaker rejects this"));
        }
        let needs_provider =
            node.has_tag_name("primitive") && node.attribute("class") == Some("ocf");
        if needs_provider && node.attribute("provider").is_none() {
            wrong(format!("{id} has no provider: Pacemaker rejects this"));
        }
        reader.add(node, id, &mut found);
    }
    found
}

struct Reader<'a> {
    source: &'a Arc<Source>,
}

impl Reader<'_> {
    /// The first line of an element.
    fn begin(&self, node: Node<'_, '_>) -> std::ops::Range<usize> {
        let range = node.range();
        let text = &self.source.text;
        let start = range.start.min(text.len());
        let end = text[start..range.end.clamp(start, text.len())].find('>');
        start..end.map_or(start, |end| start + end + 1)
    }

    fn item(&self, node: Node<'_, '_>, key: &str, value: &str, name: &str) -> Item {
        Item::new(key, value, self.source, self.begin(node)).named(name)
    }

    fn add(&self, node: Node<'_, '_>, id: &str, found: &mut Vec<Item>) {
        let attribute = |name: &str| node.attribute(name).unwrap_or_default();
        let children = || node.children().filter(Node::is_element);
        let resources = || {
            let kinds = ["primitive", "group", "clone", "master"];
            let inside = children().filter(|child| kinds.contains(&child.tag_name().name()));
            let ids: Vec<&str> = inside.filter_map(|child| child.attribute("id")).collect();
            ids.join(" ")
        };
        match node.tag_name().name() {
            "node" if !attribute("uname").is_empty() => {
                let attributes = children().flat_map(|set| self.pairs(set, "attributes"));
                let item = self.item(node, "node", attribute("id"), attribute("uname"));
                found.push(item.with(attributes.collect()));
            }
            "cluster_property_set" => found.extend(self.pairs(node, "property")),
            "rsc_defaults" | "op_defaults" => {
                let sets = children().flat_map(|set| self.pairs(set, node.tag_name().name()));
                found.extend(sets);
            }
            "primitive" | "template" => {
                let parts = [attribute("class"), attribute("provider"), attribute("type")];
                let parts: Vec<&str> = parts.into_iter().filter(|part| !part.is_empty()).collect();
                let item = self.item(node, "primitive", &parts.join(":"), id);
                found.push(item.with(self.inside(node)));
            }
            tag @ ("bundle" | "tag") => found.push(self.item(node, tag, &resources(), id)),
            "group" => found.push(
                self.item(node, "group", &resources(), id)
                    .with(self.inside(node)),
            ),
            tag @ ("clone" | "master") => {
                let inside = self.inside(node);
                let promotable = super::is_promotable(&inside);
                let key = if tag == "master" || promotable {
                    "ms"
                } else {
                    "clone"
                };
                found.push(self.item(node, key, &resources(), id).with(inside));
            }
            "rsc_location" => {
                let names = ["rsc", "rsc-pattern", "node", "score", "role"];
                let mut inside = self.attributes(node, &names);
                for rule in node.children().filter(|child| child.has_tag_name("rule")) {
                    let names = rule
                        .children()
                        .filter(|one| one.attribute("attribute") == Some("#uname"));
                    for name in names.filter(|one| one.attribute("operation") == Some("eq")) {
                        let score = rule.attribute("score").unwrap_or_default();
                        inside.push(self.item(rule, "score", score, ""));
                        inside.push(self.item(
                            name,
                            "node",
                            name.attribute("value").unwrap_or_default(),
                            "",
                        ));
                    }
                }
                found.push(self.item(node, "location", "", id).with(inside));
            }
            "rsc_order" => {
                let names = ["kind", "score", "symmetrical"];
                let mut inside = self.attributes(node, &names);
                inside.extend(self.members(
                    node,
                    ["first", "then"],
                    ["first-action", "then-action"],
                ));
                found.push(self.item(node, "order", "", id).with(inside));
            }
            "rsc_colocation" => {
                let mut inside = self.attributes(node, &["score"]);
                inside.extend(self.members(
                    node,
                    ["rsc", "with-rsc"],
                    ["rsc-role", "with-rsc-role"],
                ));
                found.push(self.item(node, "colocation", "", id).with(inside));
            }
            "fencing-level" => {
                let names = ["target", "target-pattern", "index", "devices"];
                found.push(
                    self.item(node, "fencing_topology", "", id)
                        .with(self.attributes(node, &names)),
                );
            }
            _ => {}
        }
    }

    fn pairs(&self, set: Node<'_, '_>, key: &str) -> Vec<Item> {
        let pairs = set.children().filter(|pair| pair.has_tag_name("nvpair"));
        let item = |pair: Node<'_, '_>| {
            let value = pair.attribute("value").unwrap_or_default();
            self.item(pair, key, value, pair.attribute("name").unwrap_or_default())
        };
        pairs.map(item).collect()
    }

    fn attributes(&self, node: Node<'_, '_>, names: &[&str]) -> Vec<Item> {
        let found = names
            .iter()
            .filter_map(|name| Some((name, node.attribute(*name)?)));
        found
            .map(|(name, value)| self.item(node, name, value, ""))
            .collect()
    }

    /// Who is meant, and what it does or is: `A:promote`, `B:Master`.
    fn members(&self, node: Node<'_, '_>, names: [&str; 2], roles: [&str; 2]) -> Vec<Item> {
        let mut found = Vec::new();
        for (name, role) in names.into_iter().zip(roles) {
            let Some(who) = node.attribute(name) else {
                continue;
            };
            let role = node
                .attribute(role)
                .filter(|role| !["start", "Started"].contains(role));
            let member = role.map_or(who.to_owned(), |role| format!("{who}:{role}"));
            found.push(self.item(node, "member", &member, ""));
        }
        let sets = node
            .children()
            .filter(|set| set.has_tag_name("resource_set"));
        for reference in sets.flat_map(|set| set.children()) {
            if let Some(id) = reference.attribute("id") {
                found.push(self.item(reference, "member", id, ""));
            }
        }
        found
    }

    /// Parameters, meta attributes and operations of a resource.
    fn inside(&self, node: Node<'_, '_>) -> Vec<Item> {
        let mut found = Vec::new();
        for part in node.children().filter(Node::is_element) {
            match part.tag_name().name() {
                "instance_attributes" => found.extend(self.pairs(part, "params")),
                "meta_attributes" => found.extend(self.pairs(part, "meta")),
                "operations" => {
                    for op in part.children().filter(|op| op.has_tag_name("op")) {
                        let names = [
                            "interval",
                            "timeout",
                            "role",
                            "on-fail",
                            "enabled",
                            "start-delay",
                        ];
                        let name = op.attribute("name").unwrap_or_default();
                        found.push(
                            self.item(op, "op", "", name)
                                .with(self.attributes(op, &names)),
                        );
                    }
                }
                _ => {}
            }
        }
        found
    }
}
