//! What `redis-cli cluster nodes` prints, and the nodes.conf of a node.

use super::{Format, Looks, Reading};
use crate::configuration::item::Item;
use crate::configuration::source::{Place, Problem, Source};
use crate::configuration::syntax::statements::{Dialect, Statement, statements};
use std::sync::Arc;

pub const FORMAT: Format = Format {
    is,
    read,
    apart: true,
    ..Format::named("cluster-nodes", "Redis Cluster node list")
};

const DIALECT: Dialect = Dialect {
    line_comments: &['#'],
    ..Dialect::PLAIN
};

fn is_id(word: &str) -> bool {
    word.len() == 40 && word.bytes().all(|b| b.is_ascii_hexdigit())
}

fn is(looks: &Looks<'_>) -> bool {
    let mut lines = looks.text.lines().filter(|line| !line.trim().is_empty());
    lines.next().is_some_and(|line| {
        let mut words = line.split_whitespace();
        words.next().is_some_and(is_id) && words.next().is_some_and(|word| word.contains(':'))
    })
}

fn read(source: &Arc<Source>) -> Reading {
    let (found, mut problems) = statements(source, &DIALECT);
    let mut items = Vec::new();
    for statement in found.iter().filter(|statement| statement.word(0) != "vars") {
        let words = statement.words.len();
        let is_whole = words >= 7 || words >= 3 && !statement.word(2).contains("slave");
        if !is_id(statement.word(0)) || !is_whole {
            let place = Place::new(source, statement.span());
            problems.push(Problem::new(place, "not a valid line of `cluster nodes`"));
            continue;
        }
        let node = node(statement, source);
        if node.text("replica-of") == Some(&node.name) {
            let message = "a node cannot be its own replica";
            problems.push(Problem::new(node.place.clone(), message));
        }
        items.push(node);
    }
    (items, problems)
}

/// `ID HOST:PORT@BUS,NAME FLAGS MASTER PING PONG EPOCH LINK SLOT ...`
fn node(statement: &Statement, source: &Arc<Source>) -> Item {
    let (address, name) = statement
        .word(1)
        .split_once(',')
        .unwrap_or((statement.word(1), ""));
    let address = address.split('@').next().unwrap_or(address);
    let at = |place: usize| statement.words[place].span.clone();
    let mut inside = vec![Item::new("flags", statement.word(2), source, at(2))];
    if !name.is_empty() {
        inside.push(Item::new("hostname", name, source, at(1)));
    }
    if is_id(statement.word(3)) {
        inside.push(Item::new("replica-of", statement.word(3), source, at(3)));
    }
    // Releases before 3.0 leave out the master.
    let link = (3..statement.words.len()).find(|i| statement.word(*i).ends_with("connected"));
    if let Some(link) = link {
        inside.push(Item::new(
            "link-state",
            statement.word(link),
            source,
            at(link),
        ));
        let slots: Vec<&str> = (link + 1..statement.words.len())
            .map(|place| statement.word(place))
            .collect();
        let (moving, own): (Vec<&str>, Vec<&str>) =
            slots.iter().partition(|slot| slot.starts_with('['));
        if !own.is_empty() {
            inside.push(Item::new("slots", &own.join(" "), source, at(link + 1)));
        }
        for slot in moving {
            let key = if slot.contains("->-") {
                "migrating"
            } else {
                "importing"
            };
            inside.push(Item::new(key, slot, source, at(link)));
        }
    }
    Item::new("node", address, source, statement.span())
        .named(statement.word(0))
        .with(inside)
}
