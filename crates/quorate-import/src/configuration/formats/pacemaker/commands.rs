//! Shell scripts that set a cluster up with pcs or crm.

use super::super::Reading;
use super::{amend, crm, definition, pair};
use crate::configuration::item::Item;
use crate::configuration::source::{Source, file_name};
use crate::configuration::syntax::shape::is_among;
use crate::configuration::syntax::shell;
use crate::configuration::syntax::statements::{Word, statements};
use std::collections::BTreeSet;
use std::ops::Range;
use std::sync::Arc;

pub fn read(source: &Arc<Source>) -> Reading {
    let (found, mut problems) = statements(source, &shell::DIALECT);
    // Notes mix commands with prose, and no shell reads them.
    problems.retain(|_| !source.path.ends_with(".txt"));
    let mut items = Vec::new();
    // The word that ends `crm configure <<EOF`.
    let mut end: Option<String> = None;
    for line in shell::commands(&found) {
        let Some(first) = line.first() else {
            continue;
        };
        if end.take_if(|end| *end == first.text).is_some() {
            continue;
        }
        let bare = crm::strip(&line);
        let has_mark = line.iter().any(|word| word.text.starts_with("<<"));
        if end.is_some() || !has_mark && crm::is_unmistakable(bare, &items) {
            crm::apply(arguments(bare), source, &mut items);
        } else if has_mark && line.iter().any(|word| program(word) == "crm") {
            end = end_mark(&line);
        } else if !is_message(&first.text) {
            let line = Vec::from_iter(line.iter().flat_map(unquoted));
            for words in line.split(|word| is_among(&word.text, "&& || ; |")) {
                run(arguments(words), source, &mut items);
            }
        }
    }
    (items, problems)
}

fn program(word: &Word) -> &str {
    file_name(&word.text)
}

fn is_message(command: &str) -> bool {
    let parts = [
        "echo", "print", "log", "info", "warn", "err", "die", "msg", "grep",
    ];
    parts.iter().any(|part| command.starts_with(part))
}

fn end_mark(line: &[Word]) -> Option<String> {
    let rest = line.iter().skip_while(|word| !word.text.starts_with("<<"));
    let mut marks = rest.map(|word| word.text.trim_matches(['<', '-', '"', '\'']));
    marks.find(|mark| !mark.is_empty()).map(str::to_owned)
}

/// The words of a quoted command, as in `ssh node "pcs ..."`. Any other word stays whole.
fn unquoted(word: &Word) -> Vec<Word> {
    if !word.text.contains("pcs ") && !word.text.contains("crm ") {
        return vec![word.clone()];
    }
    let text = word
        .text
        .replace("\\\n", " ")
        .replace("; ", "\n")
        .replace(";\n", "\n");
    let lines = text
        .lines()
        .map(str::trim)
        .filter(|line| !line.starts_with('#') && !is_message(line));
    let parts = lines.flat_map(|line| {
        shlex::split(line)
            .into_iter()
            .flatten()
            .chain([";".to_owned()])
    });
    parts
        .map(|text| Word {
            text,
            span: word.span.clone(),
        })
        .collect()
}

/// A command without its redirections.
fn arguments(words: &[Word]) -> &[Word] {
    let is_argument = |word: &&Word| {
        !word
            .text
            .trim_start_matches(['1', '2', '&'])
            .starts_with('>')
    };
    &words[..words.iter().take_while(is_argument).count()]
}

fn run(words: &[Word], source: &Arc<Source>, items: &mut Vec<Item>) -> Option<()> {
    let start = words
        .iter()
        .position(|word| is_among(program(word), "pcs crm crm_attribute"))?;
    let rest = &words[start + 1..];
    match program(&words[start]) {
        "crm" => {
            let at = rest.iter().position(|word| crm::is_configure(&word.text))?;
            crm::apply(&rest[at + 1..], source, items);
        }
        "crm_attribute" => items.push(attribute(rest, source)?),
        _ => {
            let words = &without_options(rest);
            Command { words, source }.apply(items);
        }
    }
    Some(())
}

/// Drops the options that any command of pcs takes, wherever they stand.
fn without_options(words: &[Word]) -> Vec<Word> {
    let switches =
        "--force --start --enable --wait --no-keys-sync --local --debug --all --yes --overwrite";
    let (mut kept, mut words) = (Vec::new(), words.iter());
    while let Some(word) = words.next() {
        match word.text.split_once('=').unwrap_or((&word.text, "")) {
            ("-f" | "-u" | "-p", _) => _ = words.next(),
            (option, _) if is_among(option, switches) => {}
            (option @ ("--group" | "--name"), value) if !value.is_empty() => {
                kept.extend([option, value].map(|text| Word {
                    text: text.to_owned(),
                    span: word.span.clone(),
                }));
            }
            _ => kept.push(word.clone()),
        }
    }
    // `create --group G ID` means `create ID --group G`.
    if let Some(at) = kept.iter().take(4).position(|word| word.text == "--group")
        && at + 2 <= kept.len()
    {
        kept[at..].rotate_left(2);
    }
    kept
}

/// `crm_attribute --name stonith-enabled --update false`, unless it is about a node.
fn attribute(words: &[Word], source: &Arc<Source>) -> Option<Item> {
    let parts = Vec::from_iter(words.iter().flat_map(|word| word.text.splitn(2, '=')));
    let option = |names: &[&str]| {
        parts
            .windows(2)
            .find(|pair| names.contains(&pair[0]))
            .map(|pair| pair[1])
    };
    let key = match option(&["-t", "--type"]) {
        _ if option(&["-N", "--node", "-l", "--lifetime"]).is_some() => return None,
        None | Some("crm_config") => "property",
        Some(key @ ("rsc_defaults" | "op_defaults")) => key,
        Some(_) => return None,
    };
    let (name, value) = (
        option(&["-n", "--name", "--attr-name"])?,
        option(&["-v", "--update", "--attr-value"])?,
    );
    Some(Item::new(key, value, source, words.first()?.span.clone()).named(name))
}

/// Groups and quorum options grow over several commands.
fn add(item: Item, items: &mut Vec<Item>) {
    if is_among(&item.key, "group quorum")
        && let Some(known) = items
            .iter_mut()
            .find(|one| one.key == item.key && one.name == item.name)
    {
        let added = BTreeSet::from_iter(item.words());
        let kept = known.words().filter(|id| !added.contains(id));
        known.value = Vec::from_iter(kept.chain(item.words())).join(" ");
        known.items.extend(item.items);
    } else {
        items.push(item);
    }
}

/// What stands behind `pcs`.
struct Command<'a> {
    words: &'a [Word],
    source: &'a Arc<Source>,
}

impl Command<'_> {
    fn word(&self, place: usize) -> &str {
        self.words.get(place).map_or("", |word| word.text.as_str())
    }

    fn rest(&self, from: usize) -> &[Word] {
        self.words.get(from..).unwrap_or_default()
    }

    fn span(&self) -> Range<usize> {
        self.words[0].span.start..self.words[self.words.len() - 1].span.end
    }

    fn item(&self, key: &str, value: &str, name: &str) -> Item {
        Item::new(key, value, self.source, self.span()).named(name)
    }

    fn texts(&self, from: usize) -> Vec<&str> {
        self.rest(from)
            .iter()
            .map(|word| word.text.as_str())
            .collect()
    }

    fn pairs(&self, from: usize, key: &str) -> Vec<Item> {
        let mut found = Vec::new();
        let words = self
            .rest(from)
            .iter()
            .filter(|word| word.text.contains('='));
        words.for_each(|word| pair(word, &mut found, key, self.source));
        found
    }

    /// Marks a change that may be just a failover test, until a later command undoes it.
    fn track_unapplied(&self, items: &mut Vec<Item>) {
        let mut undo = |verbs: &str, target: &str| {
            items.retain(|one| {
                one.key != "unapplied"
                    || !is_among(&one.value, verbs)
                    || !target.is_empty() && one.name != target
            });
        };
        match [self.word(0), self.word(1), self.word(2)] {
            ["node" | "cluster", "unstandby", node] => undo("standby", node),
            ["resource", "clear", id] => undo("ban move move-with-constraint", id),
            ["resource", "manage", id] => undo("unmanage", id),
            ["resource" | "stonith", "enable" | "create", id] => undo("disable delete remove", id),
            ["node" | "cluster", verb @ "standby", target]
            | ["cluster", verb @ "node", target @ ("add" | "remove" | "delete")]
            | ["resource" | "stonith", verb @ ("ban" | "move" | "move-with-constraint" | "unmanage" | "disable" | "delete" | "remove"), target]
                // A script that has set nothing up is one for maintenance or removal.
                if !items.is_empty() => items.push(self.item("unapplied", verb, target)),
            _ => {}
        }
    }

    /// Adds what the command creates, or changes what an earlier one has created.
    fn apply(&self, items: &mut Vec<Item>) {
        self.track_unapplied(items);
        let settings = |from| definition(self.rest(from), self.source).0;
        match [self.word(0), self.word(1), self.word(2)] {
            ["resource" | "stonith", "update", id] => amend(items, id, settings(3)),
            ["resource" | "stonith", "meta", id] => amend(items, id, self.pairs(3, "meta")),
            ["resource" | "stonith", "op", "add"] | ["resource", "add_operation", _] => {
                let id = if self.word(1) == "op" { 3 } else { 2 };
                let operation = self
                    .item("op", "", self.word(id + 1))
                    .with(self.pairs(id + 2, ""));
                amend(items, self.word(id), vec![operation]);
            }
            ["resource" | "stonith", "enable", id] => {
                amend(items, id, vec![self.item("meta", "Started", "target-role")]);
            }
            _ => self.items().into_iter().for_each(|item| add(item, items)),
        }
    }

    fn items(&self) -> Vec<Item> {
        match [self.word(0), self.word(1), self.word(2)] {
            ["cluster", "setup", _] => self.nodes(),
            ["quorum", "update", _] => vec![self.item("quorum", "", "").with(self.pairs(2, ""))],
            ["quorum", "device", "add"] => {
                let net = self.item("net", "", "").with(self.pairs(3, ""));
                let device = self.item("device", "", "").with(vec![net]);
                vec![self.item("quorum", "", "").with(vec![device])]
            }
            ["property", "set", _] => self.pairs(2, "property"),
            ["property", first, _] if first.contains('=') => self.pairs(1, "property"),
            ["resource", "defaults", "op"] => self.pairs(3, "op_defaults"),
            ["resource", "defaults", _] => self.pairs(2, "rsc_defaults"),
            ["resource" | "stonith", "op", "defaults"] => self.pairs(3, "op_defaults"),
            ["resource" | "stonith", "create", name] => self.create(name),
            ["resource", "group", "add"] => {
                let members = self
                    .texts(4)
                    .into_iter()
                    .take_while(|id| !id.starts_with("--"));
                let members = Vec::from_iter(members).join(" ");
                vec![self.item("group", &members, self.word(3))]
            }
            ["resource", "master", first] => {
                let second = self.word(3);
                let (id, of) = match second.is_empty() || second.contains('=') {
                    true => (format!("{first}-master"), first),
                    false => (first.to_owned(), second),
                };
                vec![self.item("ms", of, &id).with(self.pairs(3, "meta"))]
            }
            ["resource", kind @ ("clone" | "promotable"), of] => {
                let meta = self.pairs(3, "meta");
                let promotable = super::is_promotable(&meta);
                let key = if kind == "clone" && !promotable {
                    "clone"
                } else {
                    "ms"
                };
                let id = match self.word(3) {
                    id if id.is_empty() || id == "meta" || id.contains('=') => {
                        format!("{of}-clone")
                    }
                    id => id.to_owned(),
                };
                vec![self.item(key, of, &id).with(meta)]
            }
            [
                "constraint",
                _,
                "" | "show" | "config" | "list" | "remove" | "delete" | "--full",
            ] => Vec::new(),
            ["constraint", "colocation", "set"] => vec![self.colocation_set()],
            ["constraint", "location", "add"] => {
                let parts = [("rsc", 4), ("node", 5), ("score", 6)];
                let parts = parts.map(|(key, at)| {
                    self.item(key, self.word(at).trim_start_matches("score="), "")
                });
                vec![self.item("location", "", self.word(3)).with(parts.into())]
            }
            ["constraint", "order", _] => vec![self.order()],
            ["constraint", "colocation", "add"] => vec![self.colocation()],
            ["constraint", "location", _] => vec![self.location()],
            _ => Vec::new(),
        }
    }

    /// `pcs cluster setup --name NAME a b`, or `pcs cluster setup NAME a addr=... b transport knet
    /// totem token=5000`: nodes, and what corosync.conf will say.
    fn nodes(&self) -> Vec<Item> {
        let mut words = Vec::from_iter(self.rest(2));
        if let Some(at) = words.iter().position(|word| word.text == "--name") {
            words.remove(at);
            if let Some(up_to_name) = words.get_mut(..=at) {
                up_to_name.rotate_right(1);
            }
        }
        let mut words = words.into_iter().peekable();
        let name = words.next();
        let new = |key: &str, value: &str, word: &Word| {
            Item::new(key, value, self.source, word.span.clone())
        };
        let mut found: Vec<Item> = name
            .map(|word| new("property", &word.text, word).named("cluster-name"))
            .into_iter()
            .collect();
        let (mut nodes, mut totem, mut quorum): (Vec<Item>, Vec<Item>, Vec<Item>) =
            Default::default();
        let mut part = "nodes";
        while let Some(word) = words.next() {
            match (part, word.text.split_once('=')) {
                (_, None)
                    if [
                        "transport",
                        "totem",
                        "quorum",
                        "link",
                        "compression",
                        "crypto",
                    ]
                    .contains(&word.text.as_str()) =>
                {
                    part = &word.text
                }
                (_, None) if word.text.starts_with("--") => {
                    // `--token 5000`, of old releases.
                    let value = words.next_if(|next| !next.text.starts_with('-'));
                    let key = word.text.trim_start_matches('-');
                    let item = new(key, value.map_or("", |value| &value.text), word);
                    if key.contains("wait_for_all") {
                        quorum.push(item)
                    } else {
                        totem.push(item)
                    }
                }
                ("transport", None) => totem.push(new("transport", &word.text, word)),
                ("nodes", None) => {
                    // pcs 0.9 takes the address on the second ring after a comma.
                    let (name, second) = word.text.split_once(',').unwrap_or((&word.text, ""));
                    let mut inside = vec![new("name", name, word)];
                    inside.extend((!second.is_empty()).then(|| new("ring1_addr", second, word)));
                    found.push(new("node", "", word).named(name));
                    nodes.push(new("node", "", word).with(inside));
                }
                ("nodes", Some(("addr", address))) => {
                    if let Some(node) = nodes.last_mut() {
                        let ring = node.items.len() - 1;
                        node.items
                            .push(new(&format!("ring{ring}_addr"), address, word));
                    }
                }
                ("totem", Some((key, value))) => totem.push(new(key, value, word)),
                ("quorum", Some((key, value))) => quorum.push(new(key, value, word)),
                _ => {}
            }
        }
        let at = &self.words[1];
        for (key, items) in [("nodelist", nodes), ("totem", totem), ("quorum", quorum)] {
            if !items.is_empty() {
                found.push(new(key, "", at).with(items));
            }
        }
        found
    }

    /// `pcs resource create ID AGENT a=b op monitor interval=10s --group G`
    fn create(&self, name: &str) -> Vec<Item> {
        let (inside, rest) = definition(self.rest(4), self.source);
        let agent = match self.word(0) {
            "stonith" => format!("stonith:{}", self.word(3)),
            _ => self.word(3).to_owned(),
        };
        let mut found = vec![self.item("primitive", &agent, name).with(inside)];
        if !found[0]
            .items
            .iter()
            .any(|item| item.key == "op" && item.name == "monitor")
        {
            // pcs adds the one that the agent asks for.
            let agent = &self.words[3.min(self.words.len() - 1)];
            let monitor = Item::new("op", "", self.source, agent.span.clone()).named("monitor");
            found[0].items.push(monitor);
        }
        let mut rest = rest.into_iter();
        while let Some(word) = rest.next() {
            let of = |key: &str, id: &str| {
                Item::new(key, name, self.source, word.span.clone()).named(id)
            };
            match word.text.trim_start_matches('-') {
                "clone" => found.push(of("clone", &format!("{name}-clone"))),
                "master" => found.push(of("ms", &format!("{name}-master"))),
                "promotable" => found.push(of("ms", &format!("{name}-clone"))),
                "group" => {
                    let group = rest.next().map_or("", |word| word.text.as_str());
                    found.push(of("group", group));
                }
                _ => continue,
            }
            let flag = Item::new(&word.text, "", self.source, word.span.clone());
            found[0].items.push(flag);
        }
        // What follows `clone` or `master` is about that.
        if let [first, .., last] = found.as_mut_slice()
            && ["clone", "ms"].contains(&last.key.as_str())
        {
            let (more, own) = std::mem::take(&mut first.items)
                .into_iter()
                .partition(|item| {
                    item.place.span.start > last.place.span.start && item.key == "meta"
                });
            (last.items, first.items) = (more, own);
        }
        found
    }

    /// `pcs constraint order promote A then start B kind=Optional`
    fn order(&self) -> Item {
        let mut inside = Vec::new();
        let mut action: Option<&Word> = None;
        for word in self.rest(2) {
            match word.text.as_str() {
                "then" | "set" | "setoptions" => {}
                "start" | "promote" | "demote" | "stop" => action = Some(word),
                text if text.contains('=') => pair(word, &mut inside, "", self.source),
                text => {
                    let does = action
                        .take()
                        .map(|action| format!("{text}:{}", action.text));
                    let does = does.unwrap_or(text.to_owned());
                    inside.push(Item::new("member", &does, self.source, word.span.clone()));
                }
            }
        }
        self.item("order", &self.texts(2).join(" "), "")
            .with(inside)
    }

    /// `pcs constraint colocation add A with master B INFINITY with-rsc-role=Master`
    fn colocation(&self) -> Item {
        let mut inside: Vec<Item> = Vec::new();
        let mut role: Option<&str> = None;
        for word in self.rest(3) {
            match word.text.as_str() {
                "with" => {}
                text @ ("master" | "Master" | "promoted" | "Promoted") => role = Some(text),
                text if is_among(text, "slave started unpromoted") => {}
                text if text.contains('=') => pair(word, &mut inside, "", self.source),
                text if inside.iter().filter(|item| item.key == "member").count() == 2 => {
                    inside.push(Item::new("score", text, self.source, word.span.clone()));
                }
                text => {
                    let member = role.take().map(|_| format!("{text}:Promoted"));
                    let member = member.unwrap_or(text.to_owned());
                    inside.push(Item::new("member", &member, self.source, word.span.clone()));
                }
            }
        }
        let promoted = inside.iter().any(|item| {
            item.is("with-rsc-role") && ["Master", "Promoted"].contains(&item.value.as_str())
        });
        let with = inside.iter_mut().filter(|item| item.key == "member").nth(1);
        if let Some(with) = with.filter(|with| promoted && !with.value.contains(':')) {
            with.value.push_str(":Promoted");
        }
        self.item("colocation", &self.texts(3).join(" "), "")
            .with(inside)
    }

    /// `pcs constraint colocation set A B setoptions score=INFINITY`
    fn colocation_set(&self) -> Item {
        let mut inside: Vec<Item> = Vec::new();
        for word in self.rest(3) {
            match word.text.split_once('=') {
                Some(("role", role)) if is_among(role, "master promoted") => {
                    if let Some(member) = inside.iter_mut().rfind(|one| one.is("member")) {
                        member.value.push_str(":Promoted");
                    }
                }
                Some(_) => pair(word, &mut inside, "", self.source),
                None if is_among(&word.text, "set setoptions") => {}
                None => inside.push(self.item("member", &word.text, "")),
            }
        }
        // In a set the second follows the first, and in a pair the first follows the second.
        let is_one_set = !self.texts(3).contains(&"set");
        if is_one_set && inside.iter().filter(|one| one.is("member")).count() == 2 {
            inside.reverse();
        }
        self.item("colocation", &self.texts(3).join(" "), "")
            .with(inside)
    }

    /// `pcs constraint location A prefers node1=100 node2`
    fn location(&self) -> Item {
        let mut inside = Vec::new();
        if let Some(word) = self.words.get(2) {
            inside.push(Item::new("rsc", &word.text, self.source, word.span.clone()));
        }
        let avoids = self.word(3) == "avoids";
        for word in self
            .rest(4)
            .iter()
            .filter(|_| avoids || self.word(3) == "prefers")
        {
            let (node, score) = word
                .text
                .split_once('=')
                .unwrap_or((&word.text, "INFINITY"));
            let score = if avoids {
                format!("-{score}")
            } else {
                score.to_owned()
            };
            inside.push(Item::new("node", node, self.source, word.span.clone()));
            inside.push(Item::new("score", &score, self.source, word.span.clone()));
        }
        self.item("location", &self.texts(2).join(" "), "")
            .with(inside)
    }
}
