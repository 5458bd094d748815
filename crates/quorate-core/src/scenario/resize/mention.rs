//! Finds the values of a scenario that name single members of a group.

use super::Resize;
use crate::grouping::distinct;
use crate::scenario::defaults::join;
use crate::scenario::document::{Item, Value};
use crate::scenario::expression::words;
use crate::scenario::reader;

/// Fields whose text is prose, a path or a label.
pub(super) const PROSE: [&str; 10] = [
    "zones",
    "regions",
    "name",
    "description",
    "claim",
    "profile",
    "file",
    "column",
    "redundancy",
    "kind",
];

/// A value that names members.
#[derive(Clone, Debug)]
pub(super) struct Mention {
    /// Its path, as `--set` takes it.
    pub path: String,
    /// Its position in the document, one index for each level.
    pub position: Vec<usize>,
    pub item: Item,
    /// The members that it names, each once, in its order.
    pub members: Vec<usize>,
    pub form: Form,
    pub role: Role,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Form {
    /// A list of names, or one name in its place.
    List,
    /// An expression that names members in one `{a, b}` only.
    Literal,
    /// Any other text.
    Text,
    /// A table with a value for each node.
    Keys,
}

#[derive(Clone, Debug, PartialEq)]
pub(super) enum Role {
    /// A failure domain, with its kind: a site, a switch, a power feed, a shock.
    Domain(String),
    /// One side of a network partition.
    Side,
    Other,
}

/// All mentions, outer and earlier values first.
pub(super) fn find(scenario: &Item, resize: &Resize) -> Vec<Mention> {
    let mut search = Search {
        resize,
        position: Vec::new(),
        mentions: Vec::new(),
    };
    search.visit(scenario, "", &Role::Other, false);
    search.mentions
}

struct Search<'a> {
    resize: &'a Resize,
    position: Vec<usize>,
    mentions: Vec<Mention>,
}

impl Search<'_> {
    /// `takes_list`: the field reads a single text as a list of one.
    fn visit(&mut self, item: &Item, path: &str, role: &Role, takes_list: bool) {
        match &item.value {
            Value::Text(text) => {
                let form = if takes_list {
                    Form::List
                } else {
                    self.form_of(text)
                };
                let names = words(text).map(|span| &text[span]);
                self.add(item, path, names, form, role);
            }
            Value::Array(items) => {
                let is_name = |text: &&str| words(text).next() == Some(0..text.len());
                let name = |item| reader::text(item).ok().filter(is_name);
                let names: Option<Vec<&str>> = items.iter().map(name).collect();
                // The `groups` of a partition are a list of lists.
                match names.filter(|_| *role != Role::Side || takes_list) {
                    Some(names) => self.add(item, path, names.into_iter(), Form::List, role),
                    None => {
                        for (index, element) in items.iter().enumerate() {
                            let named = element.name().map(|name| join(path, name));
                            let path = named.as_deref().unwrap_or(path);
                            self.descend(index, element, path, role, *role == Role::Side);
                        }
                    }
                }
            }
            Value::Table(table) => {
                // Elsewhere keys are names of processes, services and the like.
                if path.starts_with("protocol.") {
                    let keys = table.entries.iter().map(|entry| entry.key.as_str());
                    self.add(item, path, keys, Form::Keys, role);
                }
                let top = path.split('.').next().unwrap_or_default();
                for (index, entry) in table.entries.iter().enumerate() {
                    let key = entry.key.as_str();
                    let role = match (top, key) {
                        ("component", "nodes") => {
                            let kind = table.get("kind").and_then(|kind| reader::text(kind).ok());
                            Role::Domain(kind.unwrap_or(top).to_owned())
                        }
                        ("shock", "nodes") => Role::Domain(top.to_owned()),
                        ("partition", "groups") => Role::Side,
                        _ => Role::Other,
                    };
                    // Deeper down, and in a demand, `on` is an expression.
                    let is_part = path.matches('.').count() == 1;
                    if !PROSE.contains(&key) {
                        let takes_list = is_part && ["on", "nodes"].contains(&key);
                        let takes_list = takes_list && top != "load";
                        self.descend(index, &entry.item, &join(path, key), &role, takes_list);
                    }
                }
            }
            Value::Integer(_) | Value::Float(_) | Value::Boolean(_) => {}
        }
    }

    fn descend(&mut self, index: usize, item: &Item, path: &str, role: &Role, takes_list: bool) {
        self.position.push(index);
        self.visit(item, path, role, takes_list);
        self.position.pop();
    }

    fn form_of(&self, text: &str) -> Form {
        let is_member = |span: &std::ops::Range<usize>| self.resize.index(&text[span.clone()]);
        let mut braces = words(text)
            .filter(|span| is_member(span).is_some())
            .map(|span| {
                let before = &text[..span.start];
                before
                    .rfind(['{', '}'])
                    .filter(|at| before[*at..].starts_with('{'))
            });
        match braces.next() {
            Some(Some(first)) if braces.all(|other| other == Some(first)) => Form::Literal,
            _ => Form::Text,
        }
    }

    fn add<'n>(
        &mut self,
        item: &Item,
        path: &str,
        names: impl Iterator<Item = &'n str>,
        form: Form,
        role: &Role,
    ) {
        let members = distinct(names.filter_map(|name| self.resize.index(name)));
        if !members.is_empty() {
            self.mentions.push(Mention {
                path: path.to_owned(),
                position: self.position.clone(),
                item: item.clone(),
                members,
                form,
                role: role.clone(),
            });
        }
    }
}
