//! The language of crm: `primitive ip IPaddr2 params ip=10.0.0.1 op monitor interval=10s`.

use super::super::Reading;
use super::{amend, definition, pair};
use crate::configuration::item::Item;
use crate::configuration::source::{Place, Problem, Source};
use crate::configuration::syntax::statements::{Dialect, Statement, Word, statements};
use std::sync::Arc;

const DIALECT: Dialect = Dialect {
    line_comments: &['#'],
    quotes: &['"', '\''],
    joins: true,
    ..Dialect::PLAIN
};

/// Commands that set nothing.
const SILENT: [&str; 16] = [
    "show",
    "delete",
    "verify",
    "commit",
    "up",
    "end",
    "exit",
    "quit",
    "_test",
    ".",
    "configure",
    "edit",
    "refresh",
    "node_attribute",
    "resource",
    "cib",
];

pub fn read(source: &Arc<Source>) -> Reading {
    let (found, mut problems) = statements(source, &DIALECT);
    let mut items: Vec<Item> = Vec::new();
    // `crm configure <<EOF` in a shell script, in which other lines are nobody's business here.
    let is_script = source.text.starts_with("#!") || source.text.contains("<<");
    for statement in &found {
        let words = strip(&statement.words);
        match apply(words, source, &mut items) {
            Some(()) => {}
            None if words
                .first()
                .is_none_or(|word| SILENT.contains(&word.text.as_str())) => {}
            None if is_script => {}
            None => lost(statement, &mut items, &mut problems, source),
        }
    }
    (items, problems)
}

/// `crm configure primitive ...` from a shell.
pub fn strip(words: &[Word]) -> &[Word] {
    let is_shell = |word: &&Word| {
        ["crm", "sudo"].contains(&word.text.as_str())
            || word.text.starts_with("crm(")
            || is_configure(&word.text)
    };
    &words[words.iter().take_while(is_shell).count()..]
}

/// crm takes any beginning of its words that has one meaning.
pub fn is_configure(word: &str) -> bool {
    word.len() >= 3 && "configure".starts_with(word)
}

/// A line that begins in the middle of a command: the backslash before it is missing. crm refuses
/// it; what it sets is shown where it was meant.
fn lost(
    statement: &Statement,
    items: &mut [Item],
    problems: &mut Vec<Problem>,
    source: &Arc<Source>,
) {
    let place = Place::new(source, statement.span());
    let (Some(last), true) = (items.last_mut(), statement.word(0).contains('=')) else {
        problems.push(Problem::new(place, "unknown crm command"));
        return;
    };
    let message = "unexpected continuation: the previous line does not end with a backslash";
    problems.push(Problem::new(place, message));
    let (more, _) = definition(&statement.words, source);
    last.items.extend(more);
}

/// Whether a line of a script can only be input for crm, given the resources defined before it.
pub fn is_unmistakable(words: &[Word], known: &[Item]) -> bool {
    let text = |at: usize| words.get(at).map_or("", |word| word.text.as_str());
    match text(0) {
        "primitive" => text(2).contains(':') || is_part(text(3)),
        "property" | "rsc_defaults" | "op_defaults" => {
            text(1).contains('=') || text(2).contains('=')
        }
        "order" | "colocation" | "location" => words.iter().any(|word| word.text.ends_with(':')),
        "group" | "clone" | "ms" => {
            words.len() > 2 && known.iter().any(|item| item.name == text(2))
        }
        _ => false,
    }
}

/// Carries out one command of `crm configure`; none if it is unknown.
pub fn apply(words: &[Word], source: &Arc<Source>, items: &mut Vec<Item>) -> Option<()> {
    match words {
        // `monitor ID[:ROLE] INTERVAL[:TIMEOUT]`
        [verb, resource, times] if verb.text == "monitor" => {
            let mut parts = resource.text.split(':');
            let id = parts.next()?;
            let new =
                |(key, value): (&str, &str)| Item::new(key, value, source, times.span.clone());
            let settings = ["interval", "timeout"]
                .into_iter()
                .zip(times.text.split(':'));
            let settings = settings.chain(parts.map(|role| ("role", role))).map(new);
            amend(
                items,
                id,
                vec![new(("op", "")).named("monitor").with(settings.collect())],
            );
        }
        _ => items.extend(command(words, source)?),
    }
    Some(())
}

/// What one command of `crm configure` defines; none if it is none.
fn command(words: &[Word], source: &Arc<Source>) -> Option<Vec<Item>> {
    let key = words.first()?.text.as_str();
    if ["property", "rsc_defaults", "op_defaults"].contains(&key) {
        let mut found = Vec::new();
        let is_pair = |word: &&Word| !word.text.ends_with(':') && !word.text.starts_with('$');
        let pairs = words.iter().skip(1).filter(is_pair);
        pairs.for_each(|word| pair(word, &mut found, key, source));
        return Some(found);
    }
    definition_of(words, key, source).map(|item| vec![item])
}

fn definition_of(words: &[Word], key: &str, source: &Arc<Source>) -> Option<Item> {
    let name = words.get(1).map_or("", |word| word.text.as_str());
    let span = words[0].span.start..words[words.len() - 1].span.end;
    let item = |key: &str, value: &str| Item::new(key, value, source, span.clone()).named(name);
    let rest = |from: usize| words.get(from..).unwrap_or_default();
    let joined = |words: &[Word]| {
        let texts: Vec<&str> = words.iter().map(|word| word.text.as_str()).collect();
        texts.join(" ")
    };
    Some(match key {
        "node" => {
            // `node 1: alpha`, `node $id="1" alpha`, or `node alpha`
            let id = name.strip_suffix(':').or(name.strip_prefix("$id="));
            let id = id.filter(|_| words.len() > 2);
            let name = if id.is_some() { &words[2].text } else { name };
            let mut attributes = Vec::new();
            for word in rest(2).iter().filter(|word| word.text.contains('=')) {
                pair(word, &mut attributes, "attributes", source);
            }
            item(key, id.unwrap_or_default().trim_matches('"'))
                .named(name.trim_end_matches(':'))
                .with(attributes)
        }
        "primitive" | "rsc_template" => {
            let agent = words.get(2).map_or("", |word| word.text.as_str());
            item(key, agent).with(definition(rest(3), source).0)
        }
        "group" | "clone" | "ms" | "master" => {
            let members = rest(2)
                .iter()
                .take_while(|word| !is_part(&word.text))
                .count();
            let (members, more) = rest(2).split_at(members);
            let more = definition(more, source).0;
            let promotable = super::is_promotable(&more);
            let key = match key {
                "master" => "ms",
                "clone" if promotable => "ms",
                key => key,
            };
            item(key, &joined(members)).with(more)
        }
        "location" => {
            // `location ID RSC [role=..] SCORE: NODE`, or with a rule
            let mut inside = Vec::new();
            let colon = (3..words.len()).find(|i| words[*i].text.ends_with(':'));
            if let Some(rsc) = words.get(2) {
                inside.push(Item::new("rsc", &rsc.text, source, rsc.span.clone()));
            }
            let mut prefers = |score: &Word, node: &Word| {
                let value = score.text.trim_end_matches(':');
                inside.push(Item::new("score", value, source, score.span.clone()));
                inside.push(Item::new("node", &node.text, source, node.span.clone()));
            };
            // `rule 200: #uname eq node1`
            let mut rule = None;
            for (at, word) in words.iter().enumerate().skip(3) {
                if word.text.ends_with(':') {
                    rule = Some(word);
                } else if word.text == "#uname"
                    && words.get(at + 1).is_some_and(|next| next.text == "eq")
                {
                    rule.zip(words.get(at + 2))
                        .into_iter()
                        .for_each(|(score, node)| prefers(score, node));
                }
            }
            let is_plain = !words.iter().any(|word| word.text == "rule");
            if let Some((score, node)) = colon
                .filter(|_| is_plain)
                .and_then(|i| Some((&words[i], words.get(i + 1)?)))
            {
                prefers(score, node);
            }
            item(key, &joined(rest(2))).with(inside)
        }
        "order" | "colocation" => {
            let mut inside = Vec::new();
            let mut members = rest(2).iter();
            if let Some(first) = rest(2).first().filter(|word| word.text.ends_with(':')) {
                let value = first.text.trim_end_matches(':');
                let is_kind = ["Mandatory", "Optional", "Serialize"]
                    .iter()
                    .any(|kind| value.eq_ignore_ascii_case(kind));
                let key = if is_kind { "kind" } else { "score" };
                inside.push(Item::new(key, value, source, first.span.clone()));
                members.next();
            }
            for word in members.filter(|word| !["(", ")", "[", "]"].contains(&word.text.as_str())) {
                match word.text.split_once('=') {
                    Some((key, value)) => {
                        inside.push(Item::new(key, value, source, word.span.clone()))
                    }
                    None => inside.push(Item::new("member", &word.text, source, word.span.clone())),
                }
            }
            let from = if rest(2).first().is_some_and(|word| word.text.ends_with(':')) {
                3
            } else {
                2
            };
            item(key, &joined(rest(from))).with(inside)
        }
        "fencing_topology" | "tag" | "alert" | "bundle" | "rsc_ticket" | "role" | "acl_target"
        | "user" => item(key, &joined(rest(2))),
        _ => return None,
    })
}

fn is_part(word: &str) -> bool {
    ["meta", "params", "op"].contains(&word)
}
