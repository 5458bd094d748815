//! What `pcs config` prints: what is inside something stands further to the right.

use super::super::Reading;
use super::pair;
use crate::configuration::item::Item;
use crate::configuration::source::Source;
use crate::configuration::syntax::statements::Word;
use std::sync::Arc;

pub fn read(source: &Arc<Source>) -> Reading {
    let mut reader = Reader {
        source,
        found: Vec::new(),
        open: Vec::new(),
        section: "",
        part: "",
        subject: String::new(),
    };
    let mut at = 0;
    let indent = |line: &str| line.len() - line.trim_start_matches([' ', '\t']).len();
    let lines = source.text.lines().filter(|line| !line.trim().is_empty());
    // As it stands on pages and in tickets.
    let common = lines.map(indent).min().unwrap_or(0);
    for line in source.text.split_inclusive('\n') {
        let left = line.trim_start_matches([' ', '\t']);
        let indent = line.len() - left.len();
        reader.line(left.trim_end(), indent.saturating_sub(common), at + indent);
        at += line.len();
    }
    (reader.found, Vec::new())
}

struct Reader<'a> {
    source: &'a Arc<Source>,
    found: Vec<Item>,
    /// Resources around the line, with how far to the right they stand and their places.
    open: Vec<(usize, usize)>,
    /// The headline above.
    section: &'a str,
    /// What the lines of a resource are about: its parameters, operations, ...
    part: &'static str,
    /// Of a location constraint.
    subject: String,
}

/// What stands before the colon, and what it says about the words behind it.
const PARTS: [(&str, &str); 7] = [
    ("Attributes", "params"),
    ("Meta Attributes", "meta"),
    ("Meta Attrs", "meta"),
    ("Operations", "op"),
    ("Utilization", "utilization"),
    ("Options", "params"),
    ("Node Attributes", "params"),
];

/// Headlines that are known wherever a page has moved them to.
const HEADLINES: [&str; 10] = [
    "Stonith Devices",
    "Fencing Levels",
    "Location Constraints",
    "Ordering Constraints",
    "Colocation Constraints",
    "Ticket Constraints",
    "Cluster Properties",
    "Resources Defaults",
    "Operations Defaults",
    "Alerts",
];

/// Headlines behind which newer releases name a set.
const SECTIONS: [&str; 4] = [
    "Cluster Properties",
    "Resources Defaults",
    "Resource Defaults",
    "Operations Defaults",
];

impl<'a> Reader<'a> {
    fn line(&mut self, line: &'a str, indent: usize, at: usize) {
        if line.is_empty() {
            return;
        }
        let (head, rest) = line.split_once(':').unwrap_or(("", line));
        let is_headline = indent == 0 && (rest.is_empty() || SECTIONS.contains(&head));
        if is_headline || rest.is_empty() && HEADLINES.contains(&head) {
            (self.section, self.part) = (head, "");
            self.open.clear();
            return;
        }
        let behind = at + line.len() - rest.len();
        let kinds = ["Resource", "Group", "Clone", "Master", "Bundle"];
        if kinds.contains(&head) && !self.section.contains("Constraints") {
            return self.resource(head, rest.trim(), indent, at);
        }
        if head == "Cluster Name" {
            let span = at..at + line.len();
            let item = Item::new("property", rest.trim(), self.source, span);
            return self.found.push(item.named("cluster-name"));
        }
        match self.section {
            "Corosync Nodes" | "Pacemaker Nodes" => self.nodes(line, at),
            "Cluster Properties" => self.properties(line, at, "property"),
            "Resources Defaults" | "Resource Defaults" => self.defaults(line, at, "rsc_defaults"),
            "Operations Defaults" => self.defaults(line, at, "op_defaults"),
            "Location Constraints" => self.location(line, at),
            "Ordering Constraints" | "Order Constraints" => self.order(line, at),
            "Colocation Constraints" => self.colocation(line, at),
            // `monitor: web-monitor-interval-30s`, with the settings below it.
            _ if self.part == "op"
                && !head.is_empty()
                && !head.contains(['=', ' ', '('])
                && !PARTS.iter().any(|(name, _)| *name == head) =>
            {
                self.settings(&line[..head.len()], at);
            }
            _ => match PARTS.iter().find(|(name, _)| *name == head) {
                Some((_, part)) => {
                    self.part = part;
                    self.settings(rest, behind);
                }
                None => self.settings(line, at),
            },
        }
    }

    /// `Resource: web (class=ocf provider=heartbeat type=apache)`
    fn resource(&mut self, kind: &str, rest: &str, indent: usize, at: usize) {
        while self.open.last().is_some_and(|(above, _)| *above >= indent) {
            self.open.pop();
        }
        let (name, agent) = rest.split_once(' ').unwrap_or((rest, ""));
        let agent = agent.trim_matches(['(', ')']).split(' ');
        let agent: Vec<&str> = agent.filter_map(|part| part.split('=').nth(1)).collect();
        let key = match kind {
            "Resource" => "primitive",
            "Group" => "group",
            "Master" => "ms",
            "Clone" => "clone",
            _ => "bundle",
        };
        if let Some((_, around)) = self.open.last() {
            let members = &mut self.found[*around].value;
            *members = format!("{members} {name}").trim().to_owned();
        }
        let span = at..at + kind.len() + 1 + rest.len();
        let item = Item::new(key, &agent.join(":"), self.source, span).named(name);
        self.open.push((indent, self.found.len()));
        self.found.push(item);
        self.part = "";
    }

    /// `a=b c=d`, or `monitor interval=30s (id)`, in one line or below each other.
    fn settings(&mut self, text: &str, at: usize) {
        let Some((_, place)) = self.open.last() else {
            return;
        };
        let resource = &mut self.found[*place];
        for word in words(text, at) {
            if word.text.starts_with('(') || word.text.ends_with(')') && !word.text.contains('=') {
                continue;
            }
            match self.part {
                "" => {}
                "op" if !word.text.contains('=') => {
                    let name = word.text.trim_end_matches(':');
                    let op = Item::new("op", "", self.source, word.span).named(name);
                    resource.items.push(op);
                }
                "op" => {
                    if let Some(op) = resource.items.iter_mut().rfind(|item| item.key == "op") {
                        pair(&word, &mut op.items, "", self.source);
                    }
                }
                // Newer releases name the set first: `Attributes: web-instance_attributes`.
                part if !word.text.contains('=')
                    && (resource.get(part).is_none() || word.text.ends_with("_attributes")) => {}
                part => pair(&word, &mut resource.items, part, self.source),
            }
        }
        let promotable = super::is_promotable(&resource.items);
        if resource.key == "clone" && promotable {
            "ms".clone_into(&mut resource.key);
        }
    }

    fn nodes(&mut self, line: &str, at: usize) {
        for word in words(line, at) {
            let is_known = self
                .found
                .iter()
                .any(|item| item.key == "node" && item.name == word.text);
            if !is_known {
                let node = Item::new("node", "", self.source, word.span).named(&word.text);
                self.found.push(node);
            }
        }
    }

    /// `stonith-enabled: true`, or with `=`.
    fn properties(&mut self, line: &str, at: usize, key: &str) {
        if let Some((name, value)) = line.split_once([':', '=']) {
            let span = at..at + line.len();
            let value = value.trim().trim_end_matches("(default)").trim();
            if !value.is_empty() && !value.contains("cib-bootstrap-options") {
                let item = Item::new(key, value, self.source, span).named(name.trim());
                self.found.push(item);
            }
        }
    }

    fn defaults(&mut self, line: &str, at: usize, key: &str) {
        // pcs 0.9: `resource-stickiness: 100`
        let head = line.split(':').next().unwrap_or_default();
        if !line.contains('=') && !PARTS.iter().any(|(name, _)| *name == head) {
            return self.properties(line, at, key);
        }
        for word in words(line, at).filter(|word| word.text.contains('=')) {
            pair(&word, &mut self.found, key, self.source);
        }
    }

    /// `Resource: web`, `Node: db1 (score:50) (id:...)`; or `resource 'web' prefers node 'db1' with
    /// score 50`.
    fn location(&mut self, line: &str, at: usize) {
        let bare = line.replace('\'', "");
        let parts: Vec<&str> = bare.split_whitespace().collect();
        let span = at..at + line.len();
        let found = match parts.as_slice() {
            ["Resource:", name, ..] => {
                (*name).clone_into(&mut self.subject);
                return;
            }
            ["Node:", node, ..] | ["Enabled" | "Disabled", "on:", node, ..] => {
                Some((self.subject.clone(), *node, in_brackets(&bare, "score")))
            }
            [
                "resource" | "Resource",
                name,
                does @ ("prefers" | "avoids"),
                "node",
                node,
                "with",
                "score",
                score,
                ..,
            ] => {
                let sign = if *does == "avoids" { "-" } else { "" };
                Some(((*name).to_owned(), *node, Some(format!("{sign}{score}"))))
            }
            _ => None,
        };
        let Some((subject, node, score)) = found else {
            return;
        };
        let id = in_brackets(&bare, "id").unwrap_or_default();
        let inside = [
            ("rsc", subject),
            ("node", node.to_owned()),
            ("score", score.unwrap_or("INFINITY".to_owned())),
        ];
        let inside = inside.map(|(key, value)| Item::new(key, &value, self.source, span.clone()));
        let item = Item::new("location", line, self.source, span.clone());
        self.found.push(item.named(&id).with(inside.into()));
    }

    /// `promote A then start B (kind:Mandatory) (id:...)`
    fn order(&mut self, line: &str, at: usize) {
        let bare = line.replace(['\'', '"'], "").replace("resource ", "");
        let span = at..at + line.len();
        let words = bare.split(" (").next().unwrap_or_default();
        let mut inside: Vec<Item> = Vec::new();
        for part in words.split(" then ") {
            let member = match part.trim().split_once(' ') {
                Some(("start", who)) => who.to_owned(),
                Some((action, who)) => format!("{who}:{action}"),
                None => part.trim().to_owned(),
            };
            inside.push(Item::new("member", &member, self.source, span.clone()));
        }
        let kind = in_brackets(&bare, "kind");
        inside.extend(kind.map(|kind| Item::new("kind", &kind, self.source, span.clone())));
        self.constraint("order", line, span, inside);
    }

    /// `A with B (score:INFINITY) (with-rsc-role:Promoted) (id:...)`
    fn colocation(&mut self, line: &str, at: usize) {
        let bare = line
            .replace('\'', "")
            .replace("resource ", "")
            .replace("Started ", "");
        let span = at..at + line.len();
        let words = bare.split(" (").next().unwrap_or_default();
        let Some((who, with)) = words.split_once(" with ") else {
            return;
        };
        let role = in_brackets(&bare, "with-rsc-role").filter(|role| role != "Started");
        let with = match with.trim().split_once(' ') {
            Some((role @ ("Promoted" | "Master"), with)) => format!("{with}:{role}"),
            _ => role.map_or(with.trim().to_owned(), |role| {
                format!("{}:{role}", with.trim())
            }),
        };
        let score = in_brackets(&bare, "score").unwrap_or("INFINITY".to_owned());
        let inside = [
            ("member", who.trim().to_owned()),
            ("member", with),
            ("score", score),
        ];
        let inside = inside.map(|(key, value)| Item::new(key, &value, self.source, span.clone()));
        self.constraint("colocation", line, span, inside.into());
    }

    fn constraint(
        &mut self,
        key: &str,
        line: &str,
        span: std::ops::Range<usize>,
        inside: Vec<Item>,
    ) {
        let id = in_brackets(line, "id").unwrap_or_default();
        let item = Item::new(key, line, self.source, span);
        self.found.push(item.named(&id).with(inside));
    }
}

/// `(score:50)` or `score=50`.
fn in_brackets(line: &str, key: &str) -> Option<String> {
    let after = [":", "="].iter().find_map(|sign| {
        let (_, after) = line.split_once(&format!("({key}{sign}"))?;
        Some(after)
    });
    after
        .and_then(|after| after.split(')').next())
        .map(str::to_owned)
}

fn words(text: &str, at: usize) -> impl Iterator<Item = Word> {
    let parts = text.split_inclusive(' ').scan(at, |at, part| {
        let from = *at;
        *at += part.len();
        Some((from, part.trim()))
    });
    let words = parts.filter(|(_, word)| !word.is_empty());
    words.map(|(from, word)| Word {
        text: word.to_owned(),
        span: from..from + word.len(),
    })
}
